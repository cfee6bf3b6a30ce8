// SPDX-License-Identifier: GPL-2.0-or-later
#include <errno.h>
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <cmocka.h>

#include <common/store/rocksdb/rocks.h>
#include <common/store/database.h>

#define MIB	(1024ULL * 1024)
#define KEYS	5000
#define LONG	16384
/* Bounds the wait for background work. */
#define POLLS	6000
#define POLL_US 10000

static char directory[32], db_file[64];
static struct rocks *rocks;
static uint8_t value[LONG];

/* The free space that the file system reports; 0: it reports none. */
static _Atomic uint64_t disk_free;

int statvfs(const char *file, struct statvfs *buf)
{
	*buf = (struct statvfs){ .f_frsize = 1,
				 .f_blocks = disk_free ? UINT32_MAX : 0,
				 .f_bavail = disk_free };
	return 0;
}

static int reopen(bool create)
{
	char reason[STORE_REASON_MAX];

	rocks_close(rocks);
	rocks = NULL;
	return rocks_open(db_file, create, &rocks, reason);
}

static int setup(void **state)
{
	disk_free = 0;
	snprintf(directory, sizeof(directory), "/tmp/xos-rocks-XXXXXX");
	assert_non_null(mkdtemp(directory));
	snprintf(db_file, sizeof(db_file), "%s/store.db", directory);
	return reopen(true);
}

static int teardown(void **state)
{
	rocks_close(rocks);
	rocks = NULL;
	rocks_remove(db_file);
	return rmdir(directory);
}

static struct bytes key_of(uint32_t n)
{
	static char name[16];

	snprintf(name, sizeof(name), "%08u", n);
	return bytes_str(name);
}

/* Set the keys from @first up to @end, or with a negative @len delete them. */
static void change(uint32_t first, uint32_t end, int len)
{
	for (uint32_t n = first; n < end; n++) {
		struct store_item *item =
			store_item_alloc(key_of(n), bytes_of(value, len < 0 ? 0 : len), len < 0, 1);

		rocks_write(rocks, item);
		store_item_put(item);
		if (n % 256 == 255 || n == end - 1)
			assert_int_equal(rocks_commit(rocks), 0);
	}
}

/* Return: the length of the value, or an error. */
static int length_of(struct bytes key)
{
	static uint8_t mem[LONG];
	struct buf b = buf_of(mem, sizeof(mem));

	return rocks_get(rocks, key, &b) ?: (int)b.len;
}

static bool count_three(void *ctx, struct bytes key, struct bytes row)
{
	return ++*(int *)ctx != 3;
}

/* Return: the rows from @from up to @to, at most three, or an error. */
static int rows_in(const char *from, const char *to)
{
	int n = 0;

	return rocks_scan(rocks, bytes_str(from), bytes_str(to), count_three, &n) ?: n;
}

static void reclaim_until(uint64_t least, uint64_t most, bool full)
{
	for (int n = 0; rocks_bytes(rocks) < least || rocks_bytes(rocks) > most; n++) {
		assert_true(n < POLLS);
		rocks_reclaim(rocks, true, full);
		usleep(POLL_US);
	}
}

static void reclaim_while_full(void)
{
	for (int n = 0; n < 50; n++) {
		rocks_reclaim(rocks, true, true);
		usleep(POLL_US);
	}
}

/* All rows are in table files afterwards. */
static void fill(void)
{
	change(0, KEYS, LONG);
	reclaim_until((uint64_t)KEYS * LONG, 82 * MIB, true);
	reclaim_while_full();
}

static void test_reads(void **state)
{
	struct buf small = buf_of(value, 1);

	change(1, 6, 2);
	change(2, 3, -1);
	rocks_put(rocks, bytes_of(NULL, 0), bytes_of(NULL, 0));
	assert_int_equal(length_of(bytes_of(NULL, 0)), -ENOENT);
	assert_int_equal(rocks_commit(rocks), 0);
	assert_int_equal(reopen(false), 0);

	assert_int_equal(length_of(bytes_of(NULL, 0)), 0);
	assert_int_equal(length_of(key_of(1)), 2);
	assert_int_equal(length_of(key_of(2)), -ENOENT);
	assert_int_equal(rocks_get(rocks, key_of(1), &small), -EMSGSIZE);
	assert_int_equal(rows_in("00000001", "00000004"), 2);
	assert_int_equal(rows_in("00000004", "00000001"), 0);
	assert_int_equal(rows_in("00000005", ""), 1);
	assert_int_equal(rows_in("", ""), 3);
}

static void test_deletes_free_space(void **state)
{
	fill();
	change(1, KEYS, -1);
	reclaim_until(1, MIB, false);
	assert_int_equal(length_of(key_of(0)), LONG);
	assert_int_equal(rows_in("", ""), 1);
}

static void test_deletes_before_a_restart_free_space(void **state)
{
	fill();
	change(1, KEYS, -1);
	assert_int_equal(reopen(false), 0);
	reclaim_until(1, MIB, false);
}

/* As of a queue whose elements were removed before they reached the database. */
static void test_deletes_of_absent_keys_go_away(void **state)
{
	uint64_t before;

	fill();
	before = rocks_bytes(rocks);
	change(KEYS, 1000000, -1);
	reclaim_until(1, before + 2 * MIB, false);
	assert_int_equal(rows_in("00004999", ""), 1);
}

/* One compaction rewrites all rows. The deletes of all but the last then have to wait. */
static void deletes_wait(void)
{
	fill();
	change(0, 1, -1);
	change(KEYS, 2 * KEYS, -1);
	for (int n = 0; rocks_rows(rocks) != KEYS - 1; n++) {
		assert_true(n < 10 * POLLS);
		rocks_reclaim(rocks, false, false);
		usleep(POLL_US / 10);
	}
	change(1, KEYS - 1, -1);
	for (int n = 0; n < 4; n++) {
		rocks_reclaim(rocks, false, false);
		usleep(25 * POLL_US);
	}
	assert_true(rocks_bytes(rocks) > 70 * MIB);
}

static void test_compactions_pause_until_idle(void **state)
{
	deletes_wait();
	reclaim_until(1, MIB, false);
}

static void test_writes_end_the_pause(void **state)
{
	deletes_wait();
	change(KEYS, KEYS + 2700, LONG);
	for (int n = 0; rocks_bytes(rocks) > 50 * MIB; n++) {
		assert_true(n < POLLS);
		usleep(POLL_US);
	}
}

/* Compactions could not write either, so the pause lasts until there is space again. */
static void test_pause_ends_after_a_full_disk(void **state)
{
	deletes_wait();
	disk_free = 8 * MIB;
	reclaim_while_full();
	assert_true(rocks_bytes(rocks) > 70 * MIB);
	disk_free = 32 * MIB;
	reclaim_until(1, MIB, true);
}

static void test_full_disk_frees_overwritten_rows(void **state)
{
	fill();
	change(0, KEYS, 1);
	reclaim_until(1, MIB, true);
	assert_int_equal(length_of(key_of(KEYS - 1)), 1);
}

static void test_nothing_is_written_to_a_full_disk(void **state)
{
	disk_free = 8 * MIB;
	rocks_put(rocks, key_of(0), key_of(0));
	assert_int_equal(rocks_commit(rocks), -ENOSPC);
	disk_free = 4096;
	assert_int_equal(reopen(false), -ENOSPC);
	disk_free = 32 * MIB;
	assert_int_equal(reopen(false), 0);
	change(1, 2, 1);
	assert_int_equal(rows_in("", ""), 1);
}

static void tables_close(glob_t *tables)
{
	char pattern[128];

	fill();
	rocks_close(rocks);
	rocks = NULL;
	snprintf(pattern, sizeof(pattern), "%s" ROCKS_SUFFIX "/*.sst", db_file);
	assert_int_equal(glob(pattern, 0, NULL, tables), 0);
}

static void test_changed_byte_is_damage(void **state)
{
	glob_t tables;

	tables_close(&tables);
	for (size_t i = 0; i < tables.gl_pathc; i++) {
		FILE *table = fopen(tables.gl_pathv[i], "r+");

		assert_non_null(table);
		assert_int_equal(fseek(table, LONG + LONG / 2, SEEK_SET), 0);
		assert_int_equal(fputc('X', table), 'X');
		assert_int_equal(fclose(table), 0);
	}
	globfree(&tables);
	assert_int_equal(reopen(false), 0);
	assert_int_equal(length_of(key_of(1)), -EBADMSG);
	assert_int_equal(rows_in("", ""), -EBADMSG);
}

static void test_missing_file_is_damage(void **state)
{
	glob_t tables;

	tables_close(&tables);
	for (size_t i = 0; i < tables.gl_pathc; i++)
		assert_int_equal(unlink(tables.gl_pathv[i]), 0);
	globfree(&tables);
	assert_int_equal(reopen(false), -EBADMSG);
	rocks_remove(db_file);
	assert_int_equal(reopen(false), -EBADMSG);
}

/* With each further descriptor, a later step of starting a log or of a flush fails. */
static void test_writes_resume_with_descriptors(void **state)
{
	struct rlimit all, few;
	uint32_t n = 0;

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &all), 0);
	for (int spare = 0; spare < 2; spare++) {
		int next, err = 0;

		assert_int_equal(reopen(false), 0);
		next = dup(STDERR_FILENO);
		close(next);
		few = (struct rlimit){ next + spare, all.rlim_max };
		assert_int_equal(setrlimit(RLIMIT_NOFILE, &few), 0);
		while (!err && n < 2 * KEYS) {
			for (uint32_t i = 0; i < 64; i++)
				rocks_put(rocks, key_of(n + i), bytes_of(value, LONG));
			err = rocks_commit(rocks);
			n += err ? 0 : 64;
		}
		assert_int_equal(setrlimit(RLIMIT_NOFILE, &all), 0);
		assert_int_equal(err, -EMFILE);
		assert_non_null(strstr(rocks_error(), "Too many open files"));
		for (int i = 0; err; i++) {
			assert_true(i < 3);
			rocks_put(rocks, key_of(n), bytes_of(value, LONG));
			err = rocks_commit(rocks);
		}
	}
	assert_int_equal(reopen(false), 0);
	for (uint32_t i = 0; i <= n; i++)
		assert_int_equal(length_of(key_of(i)), LONG);
}

/* Rows of an earlier conversion must not return. */
static void test_existing_database_is_not_created(void **state)
{
	assert_int_equal(reopen(true), -EIO);
}

/* Return: the nice value of the only thread with this name. */
static int nice_of(const char *name)
{
	int nice = 0, found = 0;
	glob_t threads;

	assert_int_equal(glob("/proc/self/task/*/comm", 0, NULL, &threads), 0);
	for (size_t i = 0; i < threads.gl_pathc; i++) {
		const char *path = threads.gl_pathv[i];
		FILE *comm = fopen(path, "r");
		char line[32];

		if (comm && fgets(line, sizeof(line), comm) && !strncmp(line, name, strlen(name))) {
			nice = getpriority(PRIO_PROCESS,
					   strtoul(path + strlen("/proc/self/task/"), NULL, 10));
			found++;
		}
		assert_true(!comm || !fclose(comm));
	}
	globfree(&threads);
	assert_int_equal(found, 1);
	return nice;
}

static void test_only_compactions_have_low_priority(void **state)
{
	int own = getpriority(PRIO_PROCESS, 0);

	assert_int_equal(reopen(false), 0);
	assert_int_equal(getpriority(PRIO_PROCESS, 0), own);
	assert_int_equal(nice_of("rocksdb:high"), own);
	assert_int_equal(nice_of("rocksdb:low"), own < 10 ? own + 10 : 19);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_reads, setup, teardown),
		cmocka_unit_test_setup_teardown(test_deletes_free_space, setup, teardown),
		cmocka_unit_test_setup_teardown(test_deletes_before_a_restart_free_space, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_deletes_of_absent_keys_go_away, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_compactions_pause_until_idle, setup, teardown),
		cmocka_unit_test_setup_teardown(test_writes_end_the_pause, setup, teardown),
		cmocka_unit_test_setup_teardown(test_pause_ends_after_a_full_disk, setup, teardown),
		cmocka_unit_test_setup_teardown(test_full_disk_frees_overwritten_rows, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_nothing_is_written_to_a_full_disk, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_changed_byte_is_damage, setup, teardown),
		cmocka_unit_test_setup_teardown(test_missing_file_is_damage, setup, teardown),
		cmocka_unit_test_setup_teardown(test_writes_resume_with_descriptors, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_existing_database_is_not_created, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_only_compactions_have_low_priority, setup,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
