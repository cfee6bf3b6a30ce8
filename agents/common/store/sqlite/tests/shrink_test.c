// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/store/sqlite/shrink.h>

#define PAGE 4096

/* A temporary database with one row, after @mib of free pages. */
static sqlite3 *with_free(int mib)
{
	sqlite3 *db;

	assert_int_equal(sqlite3_open("", &db), 0);
	assert_int_equal(
		sqlite3_exec(
			db,
			"PRAGMA auto_vacuum = INCREMENTAL; PRAGMA secure_delete = OFF; CREATE TABLE t(v)",
			NULL, NULL, NULL),
		0);
	for (int i = 0; i <= mib; i++)
		assert_int_equal(sqlite3_exec(db, "INSERT INTO t VALUES(zeroblob(1 << 20))", NULL,
					      NULL, NULL),
				 0);
	assert_int_equal(sqlite3_exec(db, "DELETE FROM t WHERE rowid < last_insert_rowid()", NULL,
				      NULL, NULL),
			 0);
	return db;
}

static void test_step_ends_at_its_time_limit(void **state)
{
	struct shrink_pace pace = { .step_ns = 0 };
	sqlite3 *db = with_free(4);
	uint64_t free = shrink_measure(db).free;

	assert_true(shrink_step(db, &pace, false));
	assert_int_equal(shrink_measure(db).free, free - PAGE);
	assert_true(sqlite3_get_autocommit(db));
	assert_true(pace.next_ns > 0);

	pace.next_ns = UINT64_MAX;
	assert_true(shrink_step(db, &pace, false));
	assert_int_equal(shrink_measure(db).free, free - PAGE);
	sqlite3_close(db);
}

static void test_sparse_file_is_copied(void **state)
{
	struct shrink_pace pace = { .step_ns = 0 };
	sqlite3 *db = with_free(257);
	uint64_t free = shrink_measure(db).free;

	/* VACUUM attaches a database. */
	sqlite3_limit(db, SQLITE_LIMIT_ATTACHED, 0);
	assert_true(shrink_step(db, &pace, true));
	assert_int_equal(pace.copies_failed, 1);
	assert_int_equal(shrink_measure(db).free, free - PAGE);

	sqlite3_limit(db, SQLITE_LIMIT_ATTACHED, 1);
	pace.next_ns = 0;
	assert_true(shrink_step(db, &pace, true));
	assert_int_equal(shrink_measure(db).free, 0);
	assert_in_range(shrink_measure(db).used, 1 << 20, 2 << 20);
	assert_true(shrink_measure(db).incremental);
	sqlite3_close(db);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_step_ends_at_its_time_limit),
		cmocka_unit_test(test_sparse_file_is_copied),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
