// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Every file of a store is removed, truncated, changed by one bit, and replaced by each earlier version of
 * itself. The store must then have exactly the acknowledged rows, or report damage.
 */
#include <fcntl.h>
#include <ftw.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>

#include <common/base/be.h>
#include <common/store/page_sum.h>
#include <common/store/store_disk.h>

#include "test_disk.h"

#define RUNS	    6
#define RUN_KEYS    600
#define BATCH	    50
#define VALUE_BYTES 200
#define FILES_MAX   32
#define POLLS	    60000

/* PLAIN has no journal. UNSUMMED is the same without page checksums, as releases up to 0.2.0 made it. */
enum engine { PLAIN, UNSUMMED, SQLITE, ROCKSDB };

/* How a run of the writing process ends. RECLAIMED is a kill after a checkpoint or a memtable flush. */
enum ending { KILLED, CLOSED, RECLAIMED, KILLED_IN_CHECKPOINT };

/* Only zeros follow the first @used bytes. */
struct file {
	char name[64];
	uint8_t *data;
	size_t used;
	size_t size;
};

/* The directory after a run. */
struct image {
	struct file files[FILES_MAX];
	int n;
};

static enum engine engine;
static struct image images[RUNS];
static uint32_t run;
static struct store_disk *disk;
static struct store_sqlite *plain;
static struct store *store;
static char reason[STORE_REASON_MAX];
static int trials, reported;

/* No test here cuts the power or fills the disk. */
int fsync(int fd)
{
	return 0;
}

int fdatasync(int fildes)
{
	return 0;
}

int statvfs(const char *file, struct statvfs *buf)
{
	*buf = (struct statvfs){ 0 };
	return 0;
}

static int store_open(void)
{
	const struct store_sqlite_config p = { .path = path, .wakeup = on_wakeup };
	const struct store_disk_config d = { .folder = dir,
					     .table_max = 512 * 1024ULL,
					     .segment_bytes = STORE_LOG_SEGMENT_MIN,
					     .wakeup = on_wakeup };
	int err = engine < SQLITE ? store_sqlite_open(&p, &plain, reason) :
				    store_disk_open(&d, &disk, reason);

	if (!err)
		store = disk ? store_disk_store(disk) : store_sqlite_store(plain);
	return err;
}

static void store_close(void)
{
	store_disk_close(disk);
	store_sqlite_close(plain);
	disk = NULL;
	plain = NULL;
}

static void work(void)
{
	if (disk)
		store_disk_poll(disk);
	else
		store_sqlite_poll(plain);
}

static void pause_bounded(int polls)
{
	assert_true(polls < POLLS);
	usleep(1000);
	work();
}

/* --- writing: each run adds keys, and deletes the first half of those of the run before --- */

static void submit(const struct store_op *ops, uint32_t n)
{
	struct probe p;

	probe_init(&p);
	for (int i = 0; store_submit(store, ops, n, &p.ticket); i++)
		pause_bounded(i);
	probe_wait(&p, work);
	assert_int_equal(p.status, 0);
}

static void keys_change(uint32_t first, uint32_t n, bool del)
{
	uint8_t keys[BATCH][4], values[BATCH][VALUE_BYTES];
	struct store_op ops[BATCH];

	for (uint32_t at = first; at < first + n; at += BATCH) {
		for (uint32_t i = 0; i < BATCH; i++) {
			be32_store(keys[i], at + i);
			memset(values[i], (uint8_t)(at + i), VALUE_BYTES);
			ops[i] = (struct store_op){ .key = bytes_of(keys[i], 4),
						    .value = bytes_of(values[i], VALUE_BYTES),
						    .del = del };
		}
		submit(ops, BATCH);
	}
}

/* Fill half a segment without adding a row, so that the log does not keep all runs. */
static void log_advance(void)
{
	static const uint8_t value[16384];
	const struct store_op ops[] = {
		{ .key = bytes_str("filler"), .value = bytes_of(value, sizeof(value)) },
		{ .key = bytes_str("filler"), .del = true },
	};

	for (int i = 0; i < 32; i++)
		submit(ops, 2);
}

static void convert(void)
{
	const struct store_sqlite_config config = { .path = path,
						    .journal = true,
						    .wakeup = on_wakeup };

	assert_int_equal(store_sqlite_open(&config, &plain, reason), 0);
	store_sqlite_convert(plain);
	for (int i = 0; !store_sqlite_space(plain).rocksdb; i++) {
		store_sqlite_shrink(plain, STORE_SHRINK_EAGER);
		pause_bounded(i);
	}
	store_close();
}

/* The tenth page is torn. */
static ssize_t pwrite_until_killed(int fd, const void *data, size_t len, off_t at)
{
	static int pages;

	if (len == 4096 && ++pages == 10)
		_exit(pwrite(fd, data, 512, at) != 512);
	return pwrite(fd, data, len, at);
}

static void run_write(enum ending ending)
{
	sqlite3_vfs *vfs;

	if (engine == ROCKSDB && run == 1)
		convert();
	assert_int_equal(store_open(), 0);
	if (disk)
		log_advance();
	if (run)
		keys_change((run - 1) * RUN_KEYS, RUN_KEYS / 2, true);
	keys_change(run * RUN_KEYS, RUN_KEYS - BATCH, false);
	for (int i = 0; disk && !store_disk_stats(disk).moves; i++)
		pause_bounded(i);
	for (int i = 0; disk && ending == RECLAIMED && (i < 100 || store_disk_stats(disk).unmoved);
	     i++) {
		store_disk_look(disk);
		pause_bounded(i);
	}
	keys_change((run + 1) * RUN_KEYS - BATCH, BATCH, false);
	if (ending == KILLED_IN_CHECKPOINT) {
		vfs = sqlite3_vfs_find("unix");
		vfs->xSetSystemCall(vfs, "pwrite", (sqlite3_syscall_ptr)pwrite_until_killed);
		vfs->xSetSystemCall(vfs, "pwrite64", (sqlite3_syscall_ptr)pwrite_until_killed);
	}
	if (ending == CLOSED || ending == KILLED_IN_CHECKPOINT)
		store_close();
	_exit(ending == KILLED_IN_CHECKPOINT);
}

/* --- images ------------------------------------------------------------------------ */

static int file_save(const char *name, const struct stat *st, int type, struct FTW *at)
{
	struct file *f;
	int fd;

	if (type != FTW_F)
		return 0;
	assert_true(images[run].n < FILES_MAX);
	f = &images[run].files[images[run].n++];
	snprintf(f->name, sizeof(f->name), "%s", name + strlen(dir) + 1);
	f->used = f->size = (size_t)st->st_size;
	/* RocksDB's reserve of disk space. */
	if (strstr(name, "spare-space"))
		f->used = 0;
	f->data = malloc(f->used + 1);
	fd = open(name, O_RDONLY);
	assert_int_equal(read(fd, f->data, f->used), f->used);
	while (f->used && !f->data[f->used - 1])
		f->used--;
	return close(fd);
}

static void images_make(enum engine with, const enum ending *endings)
{
	engine = with;
	for (run = 0; run < RUNS; run++) {
		pid_t pid = fork();
		int status;

		if (!pid) {
			setenv("CMOCKA_TEST_ABORT", "1", 1);
			run_write(endings[run]);
		}
		assert_int_equal(waitpid(pid, &status, 0), pid);
		assert_int_equal(status, 0);
		assert_int_equal(nftw(dir, file_save, 4, FTW_PHYS), 0);
	}
}

static const char *path_of(const char *name)
{
	static char full[128];

	snprintf(full, sizeof(full), "%s/%s", dir, name);
	return full;
}

static void file_restore(const struct file *f)
{
	int fd = open(path_of(f->name), O_WRONLY | O_CREAT | O_TRUNC, 0600);

	assert_int_equal(write(fd, f->data, f->used), f->used);
	assert_int_equal(ftruncate(fd, (off_t)f->size), 0);
	close(fd);
}

static int file_remove(const char *name, const struct stat *st, int type, struct FTW *at)
{
	return type == FTW_F ? unlink(name) : 0;
}

static void image_restore(void)
{
	assert_int_equal(nftw(dir, file_remove, 4, FTW_PHYS), 0);
	for (int i = 0; i < images[run].n; i++)
		file_restore(&images[run].files[i]);
}

static void bit_flip(const char *name, size_t at, unsigned int bit)
{
	int fd = open(path_of(name), O_RDWR);
	uint8_t byte;

	assert_int_equal(pread(fd, &byte, 1, (off_t)at), 1);
	byte ^= 1U << bit;
	assert_int_equal(pwrite(fd, &byte, 1, (off_t)at), 1);
	close(fd);
}

/* --- checking ---------------------------------------------------------------------- */

/* *@ctx: the key after the last one, or UINT32_MAX after a wrong row. */
static bool row_check(void *ctx, struct bytes key, struct bytes value)
{
	uint8_t wanted[VALUE_BYTES];
	uint32_t *next = ctx;
	bool right;

	if (*next % RUN_KEYS == 0 && *next < run * RUN_KEYS)
		*next += RUN_KEYS / 2;
	memset(wanted, (uint8_t)*next, sizeof(wanted));
	right = key.len == 4 && be32_load(key.data) == *next &&
		bytes_eq(value, bytes_of(wanted, sizeof(wanted)));
	*next = right ? *next + 1 : UINT32_MAX;
	return right;
}

/* Return: 0 if the store has the right rows and accepts a write; -EILSEQ for wrong rows; or its error. */
static int store_check(void)
{
	uint32_t next = 0;
	int err;

	*reason = 0;
	err = store_open();
	if (err)
		return err;
	err = store_scan(store, bytes_str(""), bytes_str(""), row_check, &next);
	if (next == UINT32_MAX || (!err && next != (run + 1) * RUN_KEYS))
		err = -EILSEQ;
	else if (err && disk && store_disk_damaged(disk))
		err = store_disk_error(disk, reason) ? -EBADMSG : err;
	else if (err && plain && store_sqlite_damaged(plain))
		err = store_sqlite_error(plain, reason) ? -EBADMSG : err;
	if (!err && disk)
		keys_change(run * RUN_KEYS, 1, false);
	store_close();
	return err;
}

/* A second start must not accept what the first one has refused. */
static void fault_check(const char *name, const char *fault, size_t number)
{
	int err = store_check();

	trials++;
	if (err == -EBADMSG) {
		reported++;
		err = store_check();
	}
	if (err && (err != -EBADMSG || !strstr(reason, path_of("store."))))
		fail_msg("run %u, %s %s %zu: %s (%d)", run, name, fault, number,
			 err == -EILSEQ ? "wrong rows" : reason, err);
	image_restore();
}

static void file_faults(const struct file *f, size_t steps)
{
	const size_t cuts[] = { 0, f->used - 1, f->size - 40 };
	const size_t flips[] = { 7, f->used - 1 };

	assert_int_equal(unlink(path_of(f->name)), 0);
	fault_check(f->name, "removed, of size", f->size);
	for (size_t i = 0; i < 2 + steps; i++) {
		size_t at = i < 3 ? cuts[i] : f->used * (i - 2) / steps;

		if (at >= f->size)
			continue;
		assert_int_equal(truncate(path_of(f->name), (off_t)at), 0);
		fault_check(f->name, "cut at", at);
	}
	for (size_t i = 0; i < 1 + steps; i++) {
		size_t at = i < 2 ? flips[i] : f->used * (i - 1) / steps;

		if (at >= f->used)
			continue;
		bit_flip(f->name, at, at % 8);
		fault_check(f->name, "flipped at", at);
	}
}

static bool image_has(const struct image *image, const struct file *f)
{
	for (const struct file *g = image->files; g < image->files + image->n; g++) {
		if (!strcmp(f->name, g->name))
			return bytes_eq(bytes_of(f->data, f->used), bytes_of(g->data, g->used));
	}
	return false;
}

/* This also brings back files that have been deleted since. */
static void older_files(uint32_t older)
{
	for (int i = 0; i < images[older].n; i++) {
		const struct file *f = &images[older].files[i];

		if (image_has(&images[older + 1], f))
			continue;
		file_restore(f);
		fault_check(f->name, "from run", older);
	}
}

/* XOS_FAULT_STEPS=N damages each file at N places, and after every run instead of those in @runs. */
static void images_check(const char *runs)
{
	const char *steps = getenv("XOS_FAULT_STEPS");

	for (run = 0; run < RUNS; run++) {
		image_restore();
		assert_int_equal(store_check(), 0);
		if (!strchr(runs, '0' + (int)run) && !steps)
			continue;
		image_restore();
		for (int i = 0; i < images[run].n; i++)
			file_faults(&images[run].files[i], steps ? strtoul(steps, NULL, 10) : 2);
		for (uint32_t older = 0; older < run; older++)
			older_files(older);
	}
	print_message("%d faults, %d reported as damage, the others harmless\n", trials, reported);
	assert_true(reported > 0);
}

/* --- tests ------------------------------------------------------------------------- */

static const enum ending sqlite_endings[RUNS] = {
	KILLED, RECLAIMED, CLOSED, KILLED, KILLED_IN_CHECKPOINT, CLOSED
};

static void sql_run(const char *sql, const char *vfs)
{
	sqlite3 *db;

	assert_int_equal(
		sqlite3_open_v2(path, &db, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs), 0);
	assert_int_equal(sqlite3_exec(db, sql, NULL, NULL, NULL), 0);
	sqlite3_close(db);
}

static void test_faults_without_journal(void **state)
{
	images_make(PLAIN, sqlite_endings);
	images_check("012345");
}

static void test_faults_without_page_checksums(void **state)
{
	sql_run("PRAGMA journal_mode = WAL", NULL);
	images_make(UNSUMMED, sqlite_endings);
	images_check("345");
}

static void test_faults_with_sqlite(void **state)
{
	images_make(SQLITE, sqlite_endings);
	images_check("345");
}

/* Image 2 has the first commits in two write-ahead logs. Image 5 has two logs after a flush. */
static void test_faults_with_rocksdb(void **state)
{
	static const enum ending endings[RUNS] = {
		CLOSED, KILLED, CLOSED, RECLAIMED, KILLED, CLOSED
	};

	images_make(ROCKSDB, endings);
	images_check("25");
}

static void test_header_bits(void **state)
{
	images_make(PLAIN, sqlite_endings);
	run = RUNS - 1;
	for (size_t at = 0; at < 108; at++) {
		for (unsigned int bit = at % 2; bit < 8; bit += 3) {
			bit_flip("store.db", at, bit);
			fault_check("store.db", "flipped at", at);
		}
	}
}

static void test_newer_format_is_not_damage(void **state)
{
	const char *layers[] = { page_sum_vfs(), NULL };

	images_make(SQLITE, sqlite_endings);
	run = RUNS - 1;
	for (size_t i = 0; i < 2; i++) {
		sql_run("PRAGMA user_version = 7", layers[i]);
		assert_int_equal(store_check(), -EPROTO);
		sql_run("PRAGMA user_version = 3", layers[i]);
		assert_int_equal(store_check(), 0);
	}
	/* The same change, from 3 to 7, by a bad bit. */
	image_restore();
	bit_flip("store.db", 63, 2);
	assert_int_equal(store_check(), -EBADMSG);
}

static void test_log_lost_before_first_flush(void **state)
{
	engine = SQLITE;
	assert_int_equal(store_open(), 0);
	keys_change(0, BATCH, false);
	store_close();
	assert_int_equal(nftw(path_of("store.log"), file_remove, 4, FTW_PHYS), 0);
	assert_int_equal(rmdir(path_of("store.log")), 0);
	assert_int_equal(store_open(), -EBADMSG);
}

/* The file has pages of two states. Its header must show that, whichever rows are read later. */
static void assert_mix_refused(void)
{
	assert_int_equal(unlink(path_of("store.db" STORE_SQLITE_DURABLE)), 0);
	assert_int_equal(store_open(), -EBADMSG);
	assert_non_null(strstr(reason, "store.db-wal"));
}

static void test_mixed_pages_are_refused(void **state)
{
	images_make(PLAIN, sqlite_endings);
	for (int i = 0; i < images[3].n; i++) {
		if (strstr(images[3].files[i].name, "-wal"))
			file_restore(&images[3].files[i]);
	}
	assert_mix_refused();

	/* An interrupted checkpoint without its log. SQLite itself notices only if the file is too short. */
	run = 4;
	image_restore();
	assert_int_equal(unlink(path_of("store.db-wal")), 0);
	assert_int_equal(truncate(path, 4L << 20), 0);
	assert_mix_refused();
}

/* A changed key would read as absent, and the checkpoint would give its page a valid checksum. */
static void test_wal_damaged_while_open(void **state)
{
	const struct store_op op = { .key = bytes_str("the key") };
	struct buf value = buf_of(reason, sizeof(reason));
	struct stat wal;

	engine = PLAIN;
	assert_int_equal(store_open(), 0);
	submit(&op, 1);
	assert_int_equal(stat(path_of("store.db-wal"), &wal), 0);
	/* The commit has three frames, and the second one ends with the key and two checksums. */
	bit_flip("store.db-wal", (size_t)wal.st_size - 4120 - 12, 0);
	assert_int_equal(store_get(store, op.key, &value), -EIO);
	assert_true(store_sqlite_damaged(plain));
	store_close();
	assert_int_equal(store_open(), -EBADMSG);
}

static int setup(void **state)
{
	disk_make("store.db");
	trials = reported = 0;
	return 0;
}

static int teardown(void **state)
{
	store_close();
	for (struct image *image = images; image < images + RUNS; image++) {
		while (image->n)
			free(image->files[--image->n].data);
	}
	return disk_remove();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_faults_without_journal, setup, teardown),
		cmocka_unit_test_setup_teardown(test_faults_without_page_checksums, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_faults_with_sqlite, setup, teardown),
		cmocka_unit_test_setup_teardown(test_header_bits, setup, teardown),
		cmocka_unit_test_setup_teardown(test_newer_format_is_not_damage, setup, teardown),
		cmocka_unit_test_setup_teardown(test_log_lost_before_first_flush, setup, teardown),
		cmocka_unit_test_setup_teardown(test_wal_damaged_while_open, setup, teardown),
		cmocka_unit_test_setup_teardown(test_mixed_pages_are_refused, setup, teardown),
		/* Last, because its threads outlive it, and the others fork. */
		cmocka_unit_test_setup_teardown(test_faults_with_rocksdb, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
