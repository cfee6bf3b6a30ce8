// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/shrink.h>

#include <stddef.h>

#include <common/store/writer.h>

/* Less free space than this is left for later writes. */
#define FREE_MIN	(256ULL * 1024)
/* SQLite may search the whole list of free pages for each one that it releases, so the list is kept short. */
#define FREE_MAX	(256ULL * 1024 * 1024)
/* With more than that free, a file with at most this much data is copied. */
#define SPARSE_DATA_MAX (64ULL * 1024 * 1024)
/* The pages that one transaction moves need space in the write-ahead log. */
#define VACUUM_SQL	"PRAGMA incremental_vacuum(512)"
#define CHECKPOINT_SQL	"PRAGMA wal_checkpoint(TRUNCATE)"

static uint64_t pragma_number(sqlite3 *db, const char *sql)
{
	sqlite3_stmt *stmt;
	uint64_t value = 0;

	if (sqlite3_prepare_v2(db, sql, -1, &stmt, NULL))
		return 0;
	if (sqlite3_step(stmt) == SQLITE_ROW)
		value = (uint64_t)sqlite3_column_int64(stmt, 0);
	sqlite3_finalize(stmt);
	return value;
}

struct shrink_size shrink_measure(sqlite3 *db)
{
	uint64_t page = pragma_number(db, "PRAGMA page_size");
	uint64_t pages = pragma_number(db, "PRAGMA page_count");
	uint64_t free = pragma_number(db, "PRAGMA freelist_count");

	if (free > pages)
		return (struct shrink_size){ 0 };
	return (struct shrink_size){ .used = (pages - free) * page,
				     .free = free * page,
				     .incremental = pragma_number(db, "PRAGMA auto_vacuum") == 2 };
}

/* A copy is made once, when it frees a quarter of the file. */
static bool copy_pays(const struct shrink_size *size)
{
	return size->free >= FREE_MIN && size->free >= size->used / 3;
}

bool shrink_wanted(const struct shrink_size *size, bool eager)
{
	if (!size->incremental)
		return copy_pays(size) && size->used <= SHRINK_COPY_MAX;
	return size->free >= FREE_MIN &&
	       (eager || size->free >= size->used / 3 || size->free >= FREE_MAX);
}

static bool run(sqlite3 *db, const char *sql)
{
	return !sqlite3_exec(db, sql, NULL, NULL, NULL);
}

/* The statement returns a row for each page, and commits when it is finalized. */
static bool vacuum_until(sqlite3 *db, uint64_t end_ns)
{
	sqlite3_stmt *stmt;

	if (sqlite3_prepare_v2(db, VACUUM_SQL, -1, &stmt, NULL))
		return false;
	while (sqlite3_step(stmt) == SQLITE_ROW && store_clock_ns() < end_ns)
		;
	return !sqlite3_finalize(stmt);
}

static bool copy(sqlite3 *db)
{
	return run(db, "PRAGMA auto_vacuum = INCREMENTAL; VACUUM");
}

void shrink_convert(sqlite3 *db)
{
	struct shrink_size size = shrink_measure(db);

	if (!size.incremental && size.used > SHRINK_COPY_MAX && copy_pays(&size)) {
		copy(db);
		run(db, CHECKPOINT_SQL);
	}
}

/* A copy costs what the data costs, however many pages are free. It may fail for lack of space. */
static bool copy_if_sparse(sqlite3 *db, const struct shrink_size *size, struct shrink_pace *pace)
{
	if (size->free < FREE_MAX) {
		pace->copies_failed = 0;
		return false;
	}
	if (size->used > SPARSE_DATA_MAX >> pace->copies_failed)
		return false;
	if (copy(db))
		return true;
	pace->copies_failed++;
	return false;
}

static bool pages_release(sqlite3 *db, struct shrink_pace *pace, uint64_t end_ns)
{
	struct shrink_size size = shrink_measure(db);

	if (!size.incremental)
		return !shrink_wanted(&size, true) || copy(db);
	if (copy_if_sparse(db, &size, pace))
		return true;
	while (size.free >= FREE_MIN) {
		if (!run(db, CHECKPOINT_SQL) || !vacuum_until(db, end_ns))
			return false;
		if (store_clock_ns() >= end_ns)
			break;
		size = shrink_measure(db);
	}
	return true;
}

bool shrink_step(sqlite3 *db, struct shrink_pace *pace, bool eager)
{
	uint64_t start = store_clock_ns(), took;
	bool ok;

	if (start < pace->next_ns)
		return true;
	ok = pages_release(db, pace, start + pace->step_ns);
	ok = run(db, CHECKPOINT_SQL) && ok;
	took = store_clock_ns() - start;
	if (took >= pace->step_ns)
		pace->next_ns = start + took + (eager ? took / 2 : 3 * took);
	return ok;
}
