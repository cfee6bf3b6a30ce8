// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/shrink.h>

#include <stddef.h>

/* Less free space than this is left for later writes. */
#define FREE_MIN       (256ULL * 1024)
/* Transactions in one step. Each moves up to 512 pages, which need space in the write-ahead log. */
#define STEP_VACUUMS   16
#define VACUUM_SQL     "PRAGMA incremental_vacuum(512)"
#define CHECKPOINT_SQL "PRAGMA wal_checkpoint(TRUNCATE)"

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
	return size->free >= FREE_MIN && (eager || size->free >= size->used / 3);
}

static bool run(sqlite3 *db, const char *sql)
{
	return !sqlite3_exec(db, sql, NULL, NULL, NULL);
}

bool shrink_step(sqlite3 *db, bool opening)
{
	struct shrink_size size = shrink_measure(db);
	bool ok = true;

	if (!size.incremental && (opening ? copy_pays(&size) : shrink_wanted(&size, true)))
		ok = run(db, "PRAGMA auto_vacuum = INCREMENTAL; VACUUM");
	for (int i = 0; i < STEP_VACUUMS && ok && size.incremental && size.free >= FREE_MIN; i++) {
		ok = run(db, CHECKPOINT_SQL) && run(db, VACUUM_SQL);
		size = shrink_measure(db);
	}
	return run(db, CHECKPOINT_SQL) && ok;
}
