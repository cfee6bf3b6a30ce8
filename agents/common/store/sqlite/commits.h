/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Numbered commits, which show whether a database file and its write-ahead log belong together. SQLite
 * applies any valid prefix of any log to any file, and the resulting mix of pages has valid checksums.
 *
 * Each transaction writes its number, and the checkpoint position of the file (page_sum.h), to the only
 * row of the table "commits". A database that passes the checks is in a state that it once had. Its
 * journal shows whether that is recent enough; without a journal, a file beside it does (durable.h).
 */
#ifndef _XOS_STORE_SQLITE_COMMITS_H
#define _XOS_STORE_SQLITE_COMMITS_H

#include <sqlite3.h>

#include <common/store/page_sum.h>
#include <common/store/database.h>

struct kv_db;

/**
 * struct commits - the state of a writing connection
 * @last: number of the last commit; 0 in a database of release 0.2.0 or earlier
 * @rows: times that this connection has written the row
 * @file: state of the file layer; NULL with another layer than page_sum_vfs()
 * @update: writes the row; NULL until the table is known to exist
 * @durable_fd: the file with STORE_SQLITE_DURABLE, or -1
 */
struct commits {
	uint64_t last;
	int64_t rows;
	struct page_sum_file *file;
	sqlite3_stmt *update;
	int durable_fd;
};

/* Call before SQLite opens the file, which would replace a lost one. Return: as kv_db_open(). */
int commits_open(struct commits *c, const struct store_sqlite_config *config, char *reason);
/* Call before the first write. Return: as kv_db_open(). */
int commits_check(struct kv_db *db, const struct store_sqlite_config *config, char *reason);
/* Commit the open transaction under the next number. Return: as kv_db_error(). */
[[nodiscard]] int commits_add(struct kv_db *db);
/* The same for a transaction without other changes. */
[[nodiscard]] int commits_add_empty(struct kv_db *db);
void commits_close(struct commits *c);

#endif
