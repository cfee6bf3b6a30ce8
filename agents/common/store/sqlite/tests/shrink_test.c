// SPDX-License-Identifier: GPL-2.0-or-later
#include <errno.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include <common/base/rng.h>
#include <common/store/convert.h>
#include <common/store/rocksdb/rocks.h>
#include <common/store/sqlite/shrink.h>
#include <common/store/tests/test_disk.h>

#define PAGE	 4096
#define KEYS	 300
#define LONG_LEN 3000
#define OLDER	 "PRAGMA auto_vacuum = NONE; VACUUM;"

static struct store_sqlite_config config = { .path = path, .journal = true, .wakeup = on_wakeup };
static struct store_sqlite *store;
static struct kv_db *db;
static struct shrink shrink;
/* The last write of each key. Those divisible by 5 delete it, and odd ones are long. */
static uint32_t written[KEYS];
static _Atomic uint64_t disk_free;

int statvfs(const char *file, struct statvfs *out)
{
	*out = (struct statvfs){ .f_frsize = 1, .f_blocks = UINT32_MAX, .f_bavail = disk_free };
	return 0;
}

static void db_open(void)
{
	char reason[STORE_REASON_MAX];

	assert_int_equal(kv_db_open(&config, KV_DB_WRITER, &db, reason), 0);
}

static void store_open(void)
{
	char reason[STORE_REASON_MAX];

	kv_db_close(db);
	db = NULL;
	store_sqlite_close(store);
	assert_int_equal(store_sqlite_open(&config, &store, reason), 0);
}

static int setup(void **state)
{
	disk_make("store.db");
	disk_free = UINT32_MAX;
	memset(written, 0, sizeof(written));
	shrink = (struct shrink){ .config = &config };
	db_open();
	return 0;
}

static int teardown(void **state)
{
	shrink_abandon(&shrink);
	kv_db_close(db);
	store_sqlite_close(store);
	db = NULL;
	store = NULL;
	return disk_remove();
}

static struct store_op op_of(uint32_t key, uint32_t number)
{
	static uint32_t value[LONG_LEN / 4];
	static char name[16];

	snprintf(name, sizeof(name), "%05u", key);
	for (size_t i = 0; i < LONG_LEN / 4; i++)
		value[i] = number;
	return (struct store_op){ .key = bytes_str(name),
				  .value = bytes_of(value, number % 2 ? LONG_LEN : 4),
				  .del = number % 5 == 0 };
}

static void db_write(uint32_t key, uint32_t number)
{
	struct store_op op = op_of(key, number);
	struct store_item *item = store_item_alloc(op.key, op.value, op.del, 1);

	assert_int_equal(kv_db_write(db, item), 0);
	shrink_committed(&shrink, db, &item, 1);
	store_item_put(item);
	written[key] = number;
}

/* Write all keys, after @mib of free pages. */
static void fill(const char *sql, int mib)
{
	assert_int_equal(kv_db_exec(db, sql), 0);
	assert_int_equal(kv_db_exec(db, "BEGIN; CREATE TABLE t(v)"), 0);
	for (int i = 0; i < mib; i++)
		assert_int_equal(kv_db_exec(db, "INSERT INTO t VALUES(zeroblob(1 << 20))"), 0);
	for (uint32_t key = 0; key < KEYS; key++)
		db_write(key, 1);
	assert_int_equal(kv_db_exec(db, "DROP TABLE t"), 0);
	assert_int_equal(commits_add(db), 0);
}

static enum shrink_result step(void)
{
	shrink.next_ns = 0;
	return shrink_step(&shrink, db, true);
}

static bool has_write(uint32_t key, uint32_t number)
{
	static uint8_t mem[LONG_LEN];
	struct buf b = buf_of(mem, sizeof(mem));
	struct store_op op = op_of(key, number);
	int err = store_get(store_sqlite_store(store), op.key, &b);

	return op.del ? err == -ENOENT : !err && bytes_eq(buf_bytes(&b), op.value);
}

static void assert_written(void)
{
	for (uint32_t key = 0; key < KEYS; key++)
		assert_true(has_write(key, written[key]));
}

static bool copy_exists(void)
{
	char name[sizeof(path) + 16];

	snprintf(name, sizeof(name), "%s.compact", path);
	return !access(name, F_OK);
}

static void reopen_compacted(void)
{
	compact_close_old(db);
	db_open();
	assert_true(shrink_measure(db).incremental);
	assert_false(copy_exists());
}

static void test_step_ends_at_its_time_limit(void **state)
{
	uint64_t free;

	fill("", 4);
	free = shrink_measure(db).free;
	assert_int_equal(shrink_step(&shrink, db, false), SHRINK_OK);
	assert_int_equal(shrink_measure(db).free, free - PAGE);
	assert_true(sqlite3_get_autocommit(db->sql));
	assert_true(shrink.next_ns > 0);

	shrink.next_ns = UINT64_MAX;
	assert_int_equal(shrink_step(&shrink, db, false), SHRINK_OK);
	assert_int_equal(shrink_measure(db).free, free - PAGE);
}

static void test_sparse_file_is_compacted(void **state)
{
	uint64_t free;

	fill("", 258);
	free = shrink_measure(db).free;
	disk_free = shrink_measure(db).used;
	assert_int_equal(step(), SHRINK_OK);
	assert_false(copy_exists());
	assert_int_equal(shrink_measure(db).free, free - PAGE);

	disk_free = UINT32_MAX;
	shrink.step_ns = 1000 * ENV_SEC;
	assert_int_equal(step(), SHRINK_REPLACED);
	reopen_compacted();
	assert_int_equal(shrink_measure(db).free, 0);
	store_open();
	assert_written();
}

/* Each step copies one row. Writes go before, to and after that row, and the format changes. */
static void test_writes_during_compaction(void **state)
{
	uint32_t steps = 0;
	struct rng rng;

	rng_seed(&rng, 1);
	fill(OLDER, 2);
	while (step() != SHRINK_REPLACED) {
		assert_true(++steps < 2 * KEYS && copy_exists());
		if (steps == KEYS / 2)
			assert_int_equal(kv_db_convert(db, UINT64_MAX), 0);
		db_write((steps + (uint32_t)rng_below(&rng, 4)) % KEYS, 2 * steps);
		db_write((uint32_t)rng_below(&rng, KEYS), 2 * steps + 1);
	}
	assert_true(steps > KEYS / 2);
	reopen_compacted();
	assert_int_equal(db->format, LONG_VALUES_FORMAT);
	store_open();
	assert_written();
}

static void test_compaction_yields_the_disk(void **state)
{
	fill(OLDER, 2);
	assert_int_equal(step(), SHRINK_OK);
	assert_true(copy_exists());
	disk_free = PAGE;
	assert_int_equal(step(), SHRINK_OK);
	assert_false(copy_exists());
	assert_int_equal(shrink.abandoned, 1);

	disk_free = UINT32_MAX;
	assert_int_equal(step(), SHRINK_OK);
	assert_false(copy_exists());
	shrink.retry_ns = 0;
	assert_int_equal(step(), SHRINK_OK);
	assert_true(copy_exists());
}

static void test_damaged_row_is_not_installed(void **state)
{
	fill(OLDER, 2);
	assert_int_equal(kv_db_exec(db, "UPDATE kv SET c = c + 1 WHERE k = CAST('00100' AS BLOB)"),
			 0);
	shrink.step_ns = 1000 * ENV_SEC;
	assert_int_equal(step(), SHRINK_DAMAGED);
	assert_false(copy_exists());
	assert_false(shrink_measure(db).incremental);
}

static void poll_store(void)
{
	store_sqlite_poll(store);
}

static void store_write(uint32_t key, uint32_t number)
{
	struct store_op op = op_of(key, number);
	struct probe p;

	probe_init(&p);
	assert_int_equal(store_submit(store_sqlite_store(store), &op, 1, &p.ticket), 0);
	probe_wait(&p, poll_store);
	assert_int_equal(p.status, 0);
	written[key] = number;
}

static int deleted_files_open(void)
{
	char name[32], target[256];
	int n = 0;

	for (int fd = 0; fd < 64; fd++) {
		ssize_t len;

		snprintf(name, sizeof(name), "/proc/self/fd/%d", fd);
		len = readlink(name, target, sizeof(target) - 1);
		target[len > 0 ? len : 0] = 0;
		n += strstr(target, dir) && strstr(target, "(deleted)");
	}
	return n;
}

/* Write until the file has been replaced, and for as long as the old one is open. */
static void write_through_compaction(void)
{
	for (uint32_t n = 2; !store_sqlite_space(store).compactions || deleted_files_open(); n++) {
		assert_true(n < 100000);
		store_sqlite_shrink(store, STORE_SHRINK_EAGER);
		store_write(n % KEYS, n);
		assert_true(has_write(n % KEYS, n));
	}
}

static void test_reads_follow_the_new_file(void **state)
{
	fill(OLDER, 70);
	store_open();
	write_through_compaction();
	store_write(0, 7);
	assert_written();
	store_open();
	assert_written();
}

static void test_hard_link_keeps_the_old_file(void **state)
{
	char name[sizeof(path) + 16];
	struct stat file;

	fill(OLDER, 70);
	snprintf(name, sizeof(name), "%s.link", path);
	store_open();
	assert_int_equal(link(path, name), 0);
	write_through_compaction();
	assert_int_equal(stat(name, &file), 0);
	assert_true(file.st_size > 70 << 20);
}

static void run_and_kill(void (*child)(void))
{
	int status;
	pid_t pid;

	kv_db_close(db);
	db = NULL;
	pid = fork();
	if (!pid) {
		child();
		raise(SIGKILL);
	}
	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
}

static void compact_while_writing(void)
{
	store_open();
	write_through_compaction();
	store_write(0, 777777);
}

/* Closing the old file must not delete the write-ahead log of the new one. */
static void test_killed_after_compaction(void **state)
{
	fill(OLDER, 2);
	run_and_kill(compact_while_writing);
	store_open();
	assert_true(has_write(0, 777777));
}

static void test_killed_during_compaction(void **state)
{
	pid_t pid;

	fill(OLDER, 2);
	kv_db_close(db);
	db = NULL;
	pid = fork();
	if (!pid) {
		db_open();
		step();
		raise(SIGKILL);
	}
	assert_int_equal(waitpid(pid, NULL, 0), pid);
	assert_true(copy_exists());
	store_open();
	assert_false(copy_exists());
	assert_written();
}

/* --- conversion to RocksDB ----------------------------------------------------------- */

static bool rocksdb_exists(void)
{
	char name[sizeof(path) + 16];

	snprintf(name, sizeof(name), "%s" ROCKS_SUFFIX, path);
	return !access(name, F_OK);
}

static void conversion_begin(void)
{
	shrink.convert = &convert_to_rocksdb;
	assert_int_equal(step(), SHRINK_OK);
	assert_true(rocksdb_exists());
}

static void convert_one_row(void)
{
	db_open();
	conversion_begin();
}

static void convert_while_writing(void)
{
	store_open();
	store_sqlite_convert(store);
	write_through_compaction();
	assert_true(store_sqlite_space(store).rocksdb);
	store_write(0, 777777);
}

static void test_killed_during_conversion(void **state)
{
	fill("", 0);
	run_and_kill(convert_one_row);
	store_open();
	assert_false(store_sqlite_space(store).rocksdb);
	assert_true(rocksdb_exists());
	assert_written();
	for (uint32_t n = 2; rocksdb_exists(); n++) {
		assert_true(n < 100000);
		store_sqlite_shrink(store, STORE_SHRINK_EAGER);
		store_write(0, n);
	}
}

static void test_killed_after_conversion(void **state)
{
	fill("", 0);
	run_and_kill(convert_while_writing);
	store_open();
	assert_true(store_sqlite_space(store).rocksdb && has_write(0, 777777));
}

static void test_writes_during_conversion(void **state)
{
	uint32_t steps = 0;
	struct rng rng;

	rng_seed(&rng, 1);
	fill("", 0);
	conversion_begin();
	while (step() != SHRINK_REPLACED) {
		assert_true(++steps < 2 * KEYS);
		db_write((steps + (uint32_t)rng_below(&rng, 4)) % KEYS, 2 * steps);
		db_write((uint32_t)rng_below(&rng, KEYS), 2 * steps + 1);
	}
	assert_true(steps > KEYS / 2);
	reopen_compacted();
	assert_int_equal(db->format, EXPORTED_FORMAT);
	assert_int_equal(kv_db_number(db, "SELECT count(*) FROM kv"), 0);
	store_open();
	assert_written();
}

static void test_reads_follow_the_conversion(void **state)
{
	fill(OLDER, 70);
	convert_while_writing();
	assert_written();
	store_open();
	assert_true(store_sqlite_converted(store));
	assert_written();
}

static void test_conversion_leaves_the_reserve(void **state)
{
	fill("", 0);
	disk_free = 2 * ROCKS_RESERVE;
	shrink.convert = &convert_to_rocksdb;
	assert_int_equal(step(), SHRINK_OK);
	assert_false(rocksdb_exists());
	assert_int_equal(shrink.convert_error, -ENOSPC);

	disk_free = UINT32_MAX;
	conversion_begin();
	disk_free = ROCKS_RESERVE;
	assert_int_equal(step(), SHRINK_OK);
	assert_false(rocksdb_exists() || copy_exists());
	store_open();
	assert_written();
}

static void test_damaged_row_is_not_converted(void **state)
{
	fill("", 0);
	assert_int_equal(kv_db_exec(db, "UPDATE kv SET c = c + 1 WHERE k = CAST('00100' AS BLOB)"),
			 0);
	conversion_begin();
	shrink.step_ns = 1000 * ENV_SEC;
	assert_int_equal(step(), SHRINK_DAMAGED);
	assert_false(rocksdb_exists());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_step_ends_at_its_time_limit, setup, teardown),
		cmocka_unit_test_setup_teardown(test_sparse_file_is_compacted, setup, teardown),
		cmocka_unit_test_setup_teardown(test_writes_during_compaction, setup, teardown),
		cmocka_unit_test_setup_teardown(test_compaction_yields_the_disk, setup, teardown),
		cmocka_unit_test_setup_teardown(test_damaged_row_is_not_installed, setup, teardown),
		cmocka_unit_test_setup_teardown(test_reads_follow_the_new_file, setup, teardown),
		cmocka_unit_test_setup_teardown(test_hard_link_keeps_the_old_file, setup, teardown),
		cmocka_unit_test_setup_teardown(test_killed_after_compaction, setup, teardown),
		cmocka_unit_test_setup_teardown(test_killed_during_compaction, setup, teardown),
		/* These two fork, so they come before RocksDB has started its threads. */
		cmocka_unit_test_setup_teardown(test_killed_during_conversion, setup, teardown),
		cmocka_unit_test_setup_teardown(test_killed_after_conversion, setup, teardown),
		cmocka_unit_test_setup_teardown(test_writes_during_conversion, setup, teardown),
		cmocka_unit_test_setup_teardown(test_reads_follow_the_conversion, setup, teardown),
		cmocka_unit_test_setup_teardown(test_conversion_leaves_the_reserve, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_damaged_row_is_not_converted, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
