// SPDX-License-Identifier: GPL-2.0-or-later
#include <glob.h>
#include <signal.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include <common/store/page_sum.h>
#include <common/store/store_disk.h>

#include "test_disk.h"

#define MIB (1024 * 1024L)

static struct store_disk *disk;
/* The size and the free space that the file system reports; 0: it reports none. */
static _Atomic long disk_size, disk_free;
static uint64_t sqlite_max;

int statvfs(const char *file, struct statvfs *out)
{
	*out = (struct statvfs){ .f_frsize = 1, .f_blocks = disk_size, .f_bavail = disk_free };
	return 0;
}

static int try_open(char *reason)
{
	struct store_disk_config config = { .folder = dir,
					    .table_max = 1024 * 1024,
					    .sqlite_max = sqlite_max,
					    .wakeup = on_wakeup };
	int err;

	store_disk_close(disk);
	disk = NULL;
	err = store_disk_open(&config, &disk, reason);
	return err;
}

static void reopen(void)
{
	char reason[STORE_REASON_MAX];

	assert_int_equal(try_open(reason), 0);
}

static int setup(void **state)
{
	disk_make("store.db");
	disk_size = 0;
	sqlite_max = 0;
	return 0;
}

static int teardown(void **state)
{
	store_disk_close(disk);
	disk = NULL;
	return disk_remove();
}

static void work(void)
{
	store_disk_poll(disk);
}

static void set(int key, const char *value)
{
	struct store_op op = { .key = bytes_of(&key, sizeof(key)), .value = bytes_str(value) };
	struct probe p;

	probe_init(&p);
	assert_int_equal(store_submit(store_disk_store(disk), &op, 1, &p.ticket), 0);
	probe_wait(&p, work);
	assert_int_equal(p.status, 0);
}

static void assert_value(int key, const char *want)
{
	uint8_t mem[1024];
	struct buf b = buf_of(mem, sizeof(mem));

	assert_int_equal(store_get(store_disk_store(disk), bytes_of(&key, sizeof(key)), &b), 0);
	assert_true(bytes_eq(buf_bytes(&b), bytes_str(want)));
}

/* Enough to be moved to the database several times, by a process that is killed in the middle. */
static void test_killed(void **state)
{
	static char value[901];
	int keys = 2000, status, ready[2];
	char one;
	pid_t pid;

	memset(value, 'v', sizeof(value) - 1);
	assert_int_equal(pipe(ready), 0);
	pid = fork();
	if (!pid) {
		reopen();
		for (int i = 0; i < keys; i++)
			set(i, i % 7 ? value : "short");
		assert_int_equal(write(ready[1], "1", 1), 1);
		for (int i = keys;; i++)
			set(i, value);
	}
	assert_int_equal(read(ready[0], &one, 1), 1);
	kill(pid, SIGKILL);
	assert_int_equal(waitpid(pid, &status, 0), pid);
	reopen();
	for (int i = 0; i < keys; i++)
		assert_value(i, i % 7 ? value : "short");
	set(1, "after");
	reopen();
	assert_value(1, "after");
	close(ready[0]);
	close(ready[1]);
}

/* A database of the version without a log is taken; then that version must leave it alone. */
static void test_upgrade(void **state)
{
	struct store_sqlite_config old = { .path = path, .wakeup = on_wakeup };
	struct store_op op = { .key = bytes_of(&(int){ 5 }, sizeof(int)),
			       .value = bytes_str("old") };
	char reason[STORE_REASON_MAX];
	struct store_sqlite *db;
	struct probe p;

	assert_int_equal(store_sqlite_open(&old, &db, reason), 0);
	probe_init(&p);
	assert_int_equal(store_submit(store_sqlite_store(db), &op, 1, &p.ticket), 0);
	store_sqlite_close(db);
	reopen();
	assert_value(5, "old");
	set(5, "new");
	store_disk_close(disk);
	disk = NULL;
	assert_int_equal(store_sqlite_open(&old, &db, reason), -EPROTO);
	assert_non_null(strstr(reason, "format 3"));
	reopen();
	assert_value(5, "new");
}

static void test_lost_log(void **state)
{
	char reason[STORE_REASON_MAX], cmd[128], value[901];

	memset(value, 'v', sizeof(value));
	value[900] = 0;
	reopen();
	for (int i = 0; i < 1200; i++)
		set(i, value);
	store_disk_close(disk);
	disk = NULL;
	snprintf(cmd, sizeof(cmd), "rm -r %s/store.log", dir);
	assert_int_equal(system(cmd), 0);
	assert_int_equal(try_open(reason), -EBADMSG);
	assert_non_null(strstr(reason, "store.log"));
}

/* One bit of a key is wrong, wherever that stands: the key is not taken for one that is not there. */
static void test_wrong_key(void **state)
{
	static uint8_t file[4 << 20];
	const int key = 0x59454b81;
	char value[901] = "";
	struct buf b = buf_of(value, sizeof(value));
	size_t len;
	FILE *f;

	memset(value, 'v', sizeof(value) - 1);
	reopen();
	set(key, value);
	for (int i = 0; i < 1200; i++)
		set(i, value);
	store_disk_close(disk);
	disk = NULL;
	reopen();
	f = fopen(path, "r+");
	len = fread(file, 1, sizeof(file), f);
	for (uint8_t *at; (at = memmem(file, len, &key, sizeof(key)));)
		at[3] ^= 1;
	rewind(f);
	assert_int_equal(fwrite(file, 1, len, f), len);
	fclose(f);
	assert_false(store_disk_damaged(disk));
	assert_int_equal(store_get(store_disk_store(disk), bytes_of(&key, sizeof(key)), &b), -EIO);
	assert_true(store_disk_damaged(disk));
}

static off_t db_size(void)
{
	struct stat s;

	assert_int_equal(stat(path, &s), 0);
	return s.st_size;
}

/* Look as the daemon does, until the idle store has brought the file to a size in this range. */
static void wait_for_size(off_t least, off_t most)
{
	for (int i = 0; i < 60000 && (db_size() < least || db_size() > most); i++) {
		store_disk_look(disk);
		store_disk_poll(disk);
		usleep(1000);
	}
	assert_in_range(db_size(), least, most);
}

/* A file of release 0.1.0 cannot release pages in place. */
static void make_older(void)
{
	sqlite3 *db;

	store_disk_close(disk);
	disk = NULL;
	assert_int_equal(sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, page_sum_vfs()), 0);
	assert_int_equal(sqlite3_exec(db, "PRAGMA auto_vacuum = NONE; VACUUM", NULL, NULL, NULL),
			 0);
	sqlite3_close(db);
	reopen();
}

static void assert_shrinks(bool older_file)
{
	static char value[20001];

	memset(value, 'v', sizeof(value) - 1);
	reopen();
	if (older_file)
		make_older();
	for (int i = 0; i < 100; i++)
		set(i, value);
	wait_for_size(1900000, 4000000);
	for (int i = 0; i < 100; i++)
		set(i, "short");
	wait_for_size(1, 400000);
	for (int i = 0; i < 100; i++)
		assert_value(i, "short");
	reopen();
	for (int i = 0; i < 100; i++)
		assert_value(i, "short");
	assert_false(store_disk_damaged(disk));
}

static void test_shrinks(void **state)
{
	assert_shrinks(false);
}

static void test_older_file_shrinks(void **state)
{
	assert_shrinks(true);
}

static int grow(void)
{
	struct store_op op = { .key = bytes_str("new"), .value = bytes_str("data") };
	struct probe p;
	int err;

	store_disk_look(disk);
	probe_init(&p);
	p.ticket.grows = true;
	err = store_submit(store_disk_store(disk), &op, 1, &p.ticket);
	if (!err)
		probe_wait(&p, work);
	return err;
}

/* The disk has no space for a compaction, so the file cannot shrink. */
static void test_full_disk_uses_free_pages(void **state)
{
	static char value[20001];

	memset(value, 'v', sizeof(value) - 1);
	reopen();
	make_older();
	for (int i = 0; i < 1200; i++)
		set(i, value);
	wait_for_size(23 * MIB, 30 * MIB);
	disk_free = 14 * MIB;
	disk_size = 64 * MIB;
	assert_int_equal(grow(), -ENOSPC);
	for (int i = 0; i < 600; i++)
		set(i, "");
	for (int i = 0; grow(); i++) {
		assert_true(i < 60000);
		store_disk_poll(disk);
		usleep(1000);
	}
	assert_int_equal(store_disk_space(disk).compactions, 0);
	assert_true(db_size() >= 23 * MIB);
}

/* Look this many times. Return: the segments of the log afterwards. */
static size_t segments_after(int looks)
{
	char pattern[128];
	size_t n;
	glob_t g;

	for (int i = 0; i < looks; i++) {
		store_disk_look(disk);
		usleep(5000);
		store_disk_poll(disk);
	}
	snprintf(pattern, sizeof(pattern), "%s/store.log/*.log", dir);
	assert_int_equal(glob(pattern, 0, NULL, &g), 0);
	n = g.gl_pathc;
	globfree(&g);
	return n;
}

static void test_segments_outlast_a_pause(void **state)
{
	struct store_disk_config config = { .folder = dir, .wakeup = on_wakeup };
	char reason[STORE_REASON_MAX];
	static char value[40001];
	size_t n;

	disk_size = disk_free = 4096 * MIB;
	assert_int_equal(store_disk_open(&config, &disk, reason), 0);
	for (int i = 0; i < 600; i++) {
		memset(value, 'a' + i % 26, sizeof(value) - 1);
		set(0, value);
	}
	n = segments_after(1);
	assert_true(n >= 5);
	/* One may have become the spare segment. */
	assert_true(segments_after(50) >= n - 1);
	for (int i = 0; segments_after(1) > 1; i++)
		assert_true(i < 6000);
}

/* Rewrite one key until the next move begins. Return: the bytes that this took. */
static long bytes_until_move(void)
{
	static char value[20001];
	uint64_t moved;
	long bytes = 0;

	for (int i = 0; store_disk_stats(disk).unmoved; i++) {
		assert_true(i < 60000);
		store_disk_look(disk);
		usleep(1000);
		store_disk_poll(disk);
	}
	store_disk_look(disk);
	moved = store_disk_stats(disk).moved;
	for (int i = 0; store_disk_stats(disk).moved == moved; i++, bytes += sizeof(value)) {
		assert_true(i < 1000);
		memset(value, 'a' + i % 26, sizeof(value) - 1);
		set(0, value);
	}
	set(0, value);
	return bytes;
}

/* The table's limit is 1 MiB, and a move begins at five eighths of it. */
static void test_log_grows_with_database(void **state)
{
	static char value[901];

	disk_size = disk_free = 4096 * MIB;
	reopen();
	assert_in_range(bytes_until_move(), MIB, MIB + MIB / 8);
	memset(value, 'v', sizeof(value) - 1);
	for (int i = 1; i <= 500; i++)
		set(i, value);
	assert_in_range(bytes_until_move(), 3 * MIB + MIB / 2, 4 * MIB);
	disk_size = disk_free = 32 * MIB;
	assert_in_range(bytes_until_move(), 2 * MIB - MIB / 8, 2 * MIB + MIB / 8);
}

/* Close the store, and run a statement on its database. Return: the number that it yields. */
static int64_t query(const char *sql)
{
	sqlite3_stmt *stmt;
	int64_t number;
	sqlite3 *db;

	store_disk_close(disk);
	disk = NULL;
	assert_int_equal(sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE, page_sum_vfs()), 0);
	assert_int_equal(sqlite3_prepare_v2(db, sql, -1, &stmt, NULL), 0);
	number = sqlite3_step(stmt) == SQLITE_ROW ? sqlite3_column_int64(stmt, 0) : -1;
	sqlite3_finalize(stmt);
	sqlite3_close(db);
	reopen();
	return number;
}

#define LONG_LEN 20000

/* Fill one key for each character of @what: '-' deletes it, '.' is short, ' ' skips it. Then flush. */
static void write_long(const char *what)
{
	static char value[LONG_LEN];

	for (int i = 0; what[i]; i++) {
		struct store_op op = { .key = bytes_of(&i, sizeof(i)),
				       .value = bytes_of(value, what[i] == '.' ? 1 : LONG_LEN),
				       .del = what[i] == '-' };
		struct probe p;

		if (what[i] == ' ')
			continue;
		memset(value, what[i], sizeof(value));
		probe_init(&p);
		assert_int_equal(store_submit(store_disk_store(disk), &op, 1, &p.ticket), 0);
		probe_wait(&p, work);
	}
	for (int i = 0; store_disk_stats(disk).unmoved; i++) {
		assert_true(i < 60000);
		store_disk_look(disk);
		store_disk_poll(disk);
		usleep(1000);
	}
}

static bool last_byte(void *ctx, struct bytes key, struct bytes value)
{
	assert_int_equal(value.len, value.data[0] == '.' ? 1 : LONG_LEN);
	return !buf_append(ctx, value.data + value.len - 1, 1);
}

static void assert_long(const char *want)
{
	char have[16] = "";
	struct buf b = buf_of(have, sizeof(have) - 1);

	assert_int_equal(
		store_scan(store_disk_store(disk), bytes_str(""), bytes_str(""), last_byte, &b), 0);
	assert_string_equal(have, want);
}

static void test_long_values(void **state)
{
	reopen();
	write_long("a.");
	assert_int_equal(query("PRAGMA user_version"), 3);
	write_long("  cdef");
	assert_long("a.cdef");
	assert_int_equal(query("PRAGMA user_version"), 5);
	assert_int_equal(query("SELECT count(*) FROM long_values"), 4);
	/* Each kind of row is replaced by each other kind, and no value stays behind. */
	write_long("ABC.-");
	assert_int_equal(query("SELECT count(*) FROM long_values"), 4);
	assert_long("ABC.f");
}

/* Write @n keys with values of @len bytes. */
static void fill(uint32_t n, size_t len)
{
	static const uint8_t value[2048];
	struct store_op ops[64];
	uint32_t keys[64];
	struct probe p;

	for (uint32_t at = 0; at < n; at += 64) {
		for (uint32_t i = 0; i < 64; i++) {
			keys[i] = at + i;
			ops[i] = (struct store_op){ .key = bytes_of(&keys[i], sizeof(*keys)),
						    .value = bytes_of(value, len) };
		}
		probe_init(&p);
		for (int i = 0; store_submit(store_disk_store(disk), ops, 64, &p.ticket); i++) {
			assert_true(i < 60000);
			usleep(1000);
			work();
		}
		probe_wait(&p, work);
	}
}

static void test_many_rows_convert(void **state)
{
	static struct store_op ops[STORE_BATCH_MAX];
	static uint32_t keys[STORE_BATCH_MAX];
	struct probe p;

	reopen();
	for (uint32_t round = 0; round < 3; round++) {
		for (uint32_t i = 0; i < STORE_BATCH_MAX; i++) {
			keys[i] = round * STORE_BATCH_MAX + i;
			ops[i] = (struct store_op){ .key = bytes_of(&keys[i], sizeof(*keys)),
						    .value = bytes_str(".") };
		}
		probe_init(&p);
		assert_int_equal(
			store_submit(store_disk_store(disk), ops, STORE_BATCH_MAX, &p.ticket), 0);
		probe_wait(&p, work);
	}
	write_long("");
	assert_int_equal(query("PRAGMA user_version"), 5);
}

/* Replace the database by one of @format, with the same rows and without page checksums. */
static void checksums_remove(int format)
{
	char old[256], sql[1024];
	sqlite3 *db;

	store_disk_close(disk);
	disk = NULL;
	snprintf(old, sizeof(old), "%s.old", path);
	assert_int_equal(rename(path, old), 0);
	snprintf(sql, sizeof(sql),
		 "PRAGMA journal_mode = WAL; PRAGMA application_id = 0x584f5353;"
		 "PRAGMA user_version = %d; ATTACH '%s' AS old;"
		 "CREATE TABLE kv(k BLOB PRIMARY KEY NOT NULL, v BLOB NOT NULL, c INTEGER NOT NULL)"
		 " WITHOUT ROWID; INSERT INTO kv SELECT * FROM old.kv;",
		 format, old);
	assert_int_equal(sqlite3_open(path, &db), 0);
	assert_int_equal(sqlite3_exec(db, sql, NULL, NULL, NULL), 0);
	sqlite3_close(db);
	assert_int_equal(unlink(old), 0);
}

static void plain_make(void)
{
	const struct store_sqlite_config config = { .path = path, .wakeup = on_wakeup };
	struct store_op op = { .key = bytes_of(&(int){ 5 }, sizeof(int)),
			       .value = bytes_str("in the database") };
	char reason[STORE_REASON_MAX];
	struct store_sqlite *db;
	struct probe p;

	assert_int_equal(store_sqlite_open(&config, &db, reason), 0);
	probe_init(&p);
	assert_int_equal(store_submit(store_sqlite_store(db), &op, 1, &p.ticket), 0);
	store_sqlite_close(db);
}

static void test_format_1_without_checksums(void **state)
{
	plain_make();
	checksums_remove(1);
	reopen();
	assert_value(5, "in the database");
	assert_int_equal(query("PRAGMA user_version"), 3);
}

static void test_format_2(void **state)
{
	char copy[256], reason[STORE_REASON_MAX];

	plain_make();
	reopen();
	set(6, "in the log");
	checksums_remove(2);
	/* A copy that cannot be made leaves the old file in use. */
	snprintf(copy, sizeof(copy), "%s.compact", path);
	assert_int_equal(mkdir(copy, 0700), 0);
	assert_int_not_equal(try_open(reason), 0);
	assert_non_null(strstr(reason, "cannot convert"));
	assert_int_equal(rmdir(copy), 0);
	/* The copy of an interrupted conversion is discarded. */
	assert_int_equal(mknod(copy, S_IFREG | 0600, 0), 0);
	reopen();
	assert_int_equal(query("PRAGMA user_version"), 3);
	assert_value(5, "in the database");
	assert_value(6, "in the log");
}

static void test_format_4(void **state)
{
	reopen();
	write_long("ab");
	query("PRAGMA user_version = 4");
	assert_int_equal(query("PRAGMA user_version"), 5);
	assert_long("ab");
}

static void test_lost_long_value(void **state)
{
	static char value[LONG_LEN];
	struct buf b = buf_of(value, sizeof(value));

	reopen();
	write_long("ab");
	query("DELETE FROM long_values WHERE id = 2");
	assert_int_equal(store_get(store_disk_store(disk), bytes_of(&(int){ 0 }, sizeof(int)), &b),
			 0);
	assert_int_equal(b.len, LONG_LEN);
	assert_int_equal(store_get(store_disk_store(disk), bytes_of(&(int){ 1 }, sizeof(int)), &b),
			 -EIO);
	assert_true(store_disk_damaged(disk));
}

/* Without free space for a copy, a conversion fails at once, which shows that it was requested. */
static bool conversion_requested(int looks)
{
	disk_size = 4096 * MIB;
	disk_free = 512 * MIB;
	for (int i = 0; i < looks && !store_disk_space(disk).convert_error; i++) {
		store_disk_look(disk);
		usleep(10000);
		work();
	}
	assert_false(store_disk_space(disk).rocksdb);
	return store_disk_space(disk).convert_error == -ENOSPC;
}

static void test_short_rows_leave_sqlite(void **state)
{
	sqlite_max = MIB;
	reopen();
	fill(16384, 200);
	assert_true(conversion_requested(3000));
}

static void test_long_rows_stay_in_sqlite(void **state)
{
	sqlite_max = MIB;
	reopen();
	fill(16384, 2048);
	assert_false(conversion_requested(100));
}

static void test_small_database_stays_in_sqlite(void **state)
{
	sqlite_max = 16 * MIB;
	reopen();
	fill(16384, 200);
	assert_false(conversion_requested(100));
}

static void test_idle_database_stays_in_sqlite(void **state)
{
	reopen();
	fill(16384, 200);
	sqlite_max = MIB;
	reopen();
	assert_false(conversion_requested(100));
}

static void test_usage(void **state)
{
	const uint64_t mib = 1024 * 1024;
	struct store_disk_usage before;

	reopen();
	assert_int_equal(store_disk_usage(disk).capacity, 0);
	disk_size = 1000 * mib;
	disk_free = 564 * mib;
	before = store_disk_usage(disk);
	assert_in_range(before.capacity, 500 * mib, 501 * mib);
	set(1, "only in the log");
	assert_true(store_disk_usage(disk).used > before.used);
	disk_free = 10 * mib;
	assert_int_equal(store_disk_usage(disk).capacity, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_killed, setup, teardown),
		cmocka_unit_test_setup_teardown(test_usage, setup, teardown),
		cmocka_unit_test_setup_teardown(test_upgrade, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lost_log, setup, teardown),
		cmocka_unit_test_setup_teardown(test_wrong_key, setup, teardown),
		cmocka_unit_test_setup_teardown(test_shrinks, setup, teardown),
		cmocka_unit_test_setup_teardown(test_older_file_shrinks, setup, teardown),
		cmocka_unit_test_setup_teardown(test_full_disk_uses_free_pages, setup, teardown),
		cmocka_unit_test_setup_teardown(test_segments_outlast_a_pause, setup, teardown),
		cmocka_unit_test_setup_teardown(test_log_grows_with_database, setup, teardown),
		cmocka_unit_test_setup_teardown(test_long_values, setup, teardown),
		cmocka_unit_test_setup_teardown(test_many_rows_convert, setup, teardown),
		cmocka_unit_test_setup_teardown(test_format_1_without_checksums, setup, teardown),
		cmocka_unit_test_setup_teardown(test_format_2, setup, teardown),
		cmocka_unit_test_setup_teardown(test_format_4, setup, teardown),
		cmocka_unit_test_setup_teardown(test_lost_long_value, setup, teardown),
		cmocka_unit_test_setup_teardown(test_short_rows_leave_sqlite, setup, teardown),
		cmocka_unit_test_setup_teardown(test_long_rows_stay_in_sqlite, setup, teardown),
		cmocka_unit_test_setup_teardown(test_small_database_stays_in_sqlite, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_idle_database_stays_in_sqlite, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
