// SPDX-License-Identifier: GPL-2.0-or-later
/* Damaged databases of both engines: each row survives a rebuild or lies in one of its gaps. */
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <sys/stat.h>

#include <common/base/crc32c.h>
#include <common/store/page_sum.h>
#include <common/store/repair/rebuild.h>
#include <common/store/repair/scrub.h>
#include <common/store/rocksdb/rocks.h>
#include <common/store/sqlite/db.h>
#include <common/store/tests/test_disk.h>

#define ROWS  3000
#define BLOCK 4096L

static char target[PATH_MAX], reason[STORE_REASON_MAX];
static bool accounted[ROWS];

static struct bytes key_of(uint32_t row)
{
	static char key[32];

	snprintf(key, sizeof(key), "item/%06u", row * 7);
	return bytes_str(key);
}

/* A few values are long, so they have a table of their own. */
static struct bytes value_of(uint32_t row)
{
	static uint8_t value[3000];

	memset(value, 'a' + (int)(row % 26), sizeof(value));
	return bytes_of(value, row % 500 == 250 ? sizeof(value) : 30);
}

static struct kv_db *db_create(void)
{
	const struct store_sqlite_config config = { .path = path, .journal = true };
	struct kv_db *db;

	assert_int_equal(kv_db_open(&config, KV_DB_WRITER, &db, reason), 0);
	return db;
}

static void sqlite_fill(void)
{
	struct kv_db *db = db_create();

	assert_int_equal(kv_db_convert(db, UINT64_MAX) ?: kv_db_run(db, db->begin), 0);
	for (uint32_t i = 0; i < ROWS; i++) {
		struct kv_row row = { .key = key_of(i), .value = value_of(i) };

		row.crc =
			crc32c(crc32c(0, row.key.data, row.key.len), row.value.data, row.value.len);
		assert_int_equal(kv_db_put(db, &row), 0);
	}
	assert_int_equal(kv_db_run(db, db->commit), 0);
	kv_db_close(db);
}

/* @table: result, the file that has all rows. */
static void rocks_fill(char *table)
{
	struct kv_db *db = db_create();
	struct rocks *rocks;
	glob_t found;

	assert_int_equal(kv_db_exec(db, "PRAGMA user_version = 6"), 0);
	kv_db_close(db);
	assert_int_equal(rocks_open(path, true, &rocks, reason), 0);
	for (uint32_t i = 0; i < ROWS; i++)
		rocks_put(rocks, key_of(i), value_of(i));
	assert_int_equal(rocks_commit(rocks), 0);
	rocks_reclaim(rocks, true, true);
	rocks_close(rocks);
	snprintf(table, PATH_MAX, "%s" ROCKS_SUFFIX "/*.sst", path);
	assert_int_equal(glob(table, 0, NULL, &found), 0);
	assert_int_equal(found.gl_pathc, 1);
	snprintf(table, PATH_MAX, "%s", found.gl_pathv[0]);
	globfree(&found);
}

static void bits_flip(const char *file, off_t at, uint8_t bits)
{
	int fd = open(file, O_RDWR);
	uint8_t byte;

	assert_int_equal(pread(fd, &byte, 1, at), 1);
	byte ^= bits;
	assert_int_equal(pwrite(fd, &byte, 1, at), 1);
	close(fd);
}

static off_t size_of(const char *file)
{
	struct stat st;

	assert_int_equal(stat(file, &st), 0);
	return st.st_size;
}

static struct store_sqlite *db_open(const char *file)
{
	const struct store_sqlite_config config = { .path = file, .journal = true };
	struct store_sqlite *db;

	assert_int_equal(store_sqlite_open(&config, &db, reason), 0);
	return db;
}

static bool row_account(void *ctx, struct bytes key, struct bytes value)
{
	struct store_gap gap = store_gap_decode(value);
	char text[32] = "";
	uint32_t row;

	if (bytes_cmp(key, STORE_GAPS_TO) < 0) {
		for (row = 0; row < ROWS; row++)
			accounted[row] |= bytes_in_range(key_of(row), gap.from, gap.to);
		return true;
	}
	memcpy(text, key.data, key.len);
	row = (uint32_t)strtoul(text + strlen("item/"), NULL, 10) / 7;
	assert_true(bytes_eq(key, key_of(row)) && bytes_eq(value, value_of(row)));
	assert_false(accounted[row]);
	accounted[row] = true;
	return true;
}

/* Return: the rows that are lost; all if the rebuild has refused. */
static uint64_t rebuild_checked(void)
{
	struct store_rebuild r = { .source = path,
				   .target = target,
				   .essential = { bytes_str("r/"), bytes_str("r0") } };
	int err = store_rebuild(&r, reason);
	struct store_sqlite *db;

	if (err) {
		assert_int_equal(err, -EBADMSG);
		return ROWS;
	}
	memset(accounted, 0, sizeof(accounted));
	db = db_open(target);
	assert_int_equal(store_scan(store_sqlite_store(db), bytes_str(""), bytes_str(""),
				    row_account, NULL),
			 0);
	store_sqlite_close(db);
	assert_null(memchr(accounted, 0, sizeof(accounted)));
	return ROWS - r.rows;
}

/* Only headers, indexes and the first and last rows cost more than their own block. */
static void each_block_damage(const char *file)
{
	uint32_t small = 0, large = 0;

	for (off_t at = BLOCK / 2; at < size_of(file); at += BLOCK) {
		uint64_t lost;

		bits_flip(file, at, 0xff);
		lost = rebuild_checked();
		bits_flip(file, at, 0xff);
		small += lost && lost <= 120;
		large += lost > 120;
	}
	assert_true(small >= 30);
	assert_in_range(large, 2, 6);
}

static void test_each_page_of_sqlite(void **state)
{
	sqlite_fill();
	each_block_damage(path);
}

static void test_each_block_of_rocksdb(void **state)
{
	char table[PATH_MAX];

	rocks_fill(table);
	each_block_damage(table);
}

static void test_several_gaps(void **state)
{
	char table[PATH_MAX];

	rocks_fill(table);
	for (int i = 1; i < 5; i++)
		bits_flip(table, size_of(table) / 5 * i, 1);
	assert_in_range(rebuild_checked(), 4, 4 * 120);
}

static void test_single_bits_are_corrected(void **state)
{
	off_t pages;

	sqlite_fill();
	pages = size_of(path) / BLOCK;
	for (off_t i = 0; i < pages; i++)
		bits_flip(path, i * BLOCK + (i == 5 ? BLOCK - 2 : (20 + i * 997) % BLOCK),
			  (uint8_t)(1 << i % 8));
	assert_int_equal(page_sum_correct(path), pages);
	assert_int_equal(rebuild_checked(), 0);
	bits_flip(path, 9 * BLOCK + 100, 3);
	assert_int_equal(page_sum_correct(path), 0);
}

static void test_scrub_finds_damage(void **state)
{
	struct store_scrub scrub = { 0 };
	struct store_sqlite *db;

	sqlite_fill();
	db = db_open(path);
	for (int i = 0; i < 100 && !scrub.passes; i++)
		store_scrub_step(&scrub, db);
	assert_false(store_sqlite_damaged(db));
	bits_flip(path, size_of(path) - 100, 1);
	for (int i = 0; i < 100; i++)
		store_scrub_step(&scrub, db);
	assert_true(store_sqlite_damaged(db));
	assert_int_equal(scrub.passes, 1);
	store_sqlite_close(db);
}

static int setup(void **state)
{
	disk_make("store.db");
	snprintf(target, sizeof(target), "%s/rebuilt.db", dir);
	return 0;
}

static int teardown(void **state)
{
	return disk_remove();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_each_page_of_sqlite, setup, teardown),
		cmocka_unit_test_setup_teardown(test_each_block_of_rocksdb, setup, teardown),
		cmocka_unit_test_setup_teardown(test_several_gaps, setup, teardown),
		cmocka_unit_test_setup_teardown(test_single_bits_are_corrected, setup, teardown),
		cmocka_unit_test_setup_teardown(test_scrub_finds_damage, setup, teardown),
	};

	return cmocka_run_group_tests_name("rebuild of a damaged database", tests, NULL, NULL);
}
