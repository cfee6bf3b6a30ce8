/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One connection to the database of an SQLite store: its formats, and access to its rows. */
#ifndef _XOS_STORE_DB_H
#define _XOS_STORE_DB_H

#include <common/store/map.h>
#include <common/store/sqlite/commits.h>
#include <common/store/sqlite/long_values.h>
#include <common/store/database.h>

/* "XOSS" */
#define KV_DB_APPLICATION_ID 0x584f5353

/* The file has no rows: another engine has them (convert.h). Its journal may have patches. */
#define EXPORTED_FORMAT 6

/**
 * enum kv_db_role - what a connection is for
 * @KV_DB_WRITER: creates the database or checks its format; commits are durable
 * @KV_DB_READER: reads a database that has a writer
 * @KV_DB_SCRATCH: as a writer, for a file that is discarded after a crash or an error
 */
enum kv_db_role { KV_DB_WRITER, KV_DB_READER, KV_DB_SCRATCH };

/*
 * @format, @had_journal (before it was opened) and @commits are not set for a reader. @get and @scan take
 * a key, and yield the columns k, v and c. @error describes the last error.
 */
struct kv_db {
	sqlite3 *sql;
	int64_t format;
	bool had_journal;
	char error[STORE_REASON_MAX / 2];
	struct commits commits;
	struct long_values longs;
	sqlite3_stmt *begin;
	sqlite3_stmt *commit;
	sqlite3_stmt *get;
	sqlite3_stmt *scan;
	sqlite3_stmt *set;
	sqlite3_stmt *del;
};

/* A row, borrowed until its statement advances or kv_db_reset(). */
struct kv_row {
	struct bytes key;
	struct bytes value;
	uint32_t crc;
};

/* Return: as store_sqlite_open(). */
int kv_db_open(const struct store_sqlite_config *config, enum kv_db_role role, struct kv_db **out,
	       char *reason);
/* @db may be NULL. */
void kv_db_close(struct kv_db *db);

/* The last error: -ENOSPC, -EMFILE, -EBADMSG for damage, or -EIO. The functions below return it. */
int kv_db_error(struct kv_db *db);
/* The same while @path is being opened, with a message in @reason. */
int kv_db_fail(struct kv_db *db, const char *path, char *reason);

int kv_db_exec(struct kv_db *db, const char *sql);
/* Run a statement that yields no row. */
int kv_db_run(struct kv_db *db, sqlite3_stmt *stmt);
/* Return: the result of a pragma, or 0 after an error. */
uint64_t kv_db_number(struct kv_db *db, const char *pragma);

/* Do the pages have checksums? */
bool kv_db_summed(struct kv_db *db);
/* Check the whole file. Without page checksums, damage could make a row read as absent. */
int kv_db_verify(struct kv_db *db, const char *path, char *reason);

/* Convert to LONG_VALUES_FORMAT if that is worth it, for the rows so far or for @long_bytes more. */
[[nodiscard]] int kv_db_convert(struct kv_db *db, uint64_t long_bytes);
[[nodiscard]] int kv_db_put(struct kv_db *db, const struct kv_row *row);
/* Set or delete the key of @item. */
[[nodiscard]] int kv_db_write(struct kv_db *db, const struct store_item *item);

/* Start @stmt, which is @db->get or @db->scan. @key must last until kv_db_reset(). */
void kv_db_seek(sqlite3_stmt *stmt, struct bytes key);
/* Advance, and set @row->key. Return: also -ENOENT after the last row. */
int kv_db_next(struct kv_db *db, sqlite3_stmt *stmt, struct kv_row *row);
/* Read and check the rest of that row. */
int kv_db_value(struct kv_db *db, sqlite3_stmt *stmt, struct kv_row *row);
void kv_db_reset(struct kv_db *db, sqlite3_stmt *stmt);

#endif
