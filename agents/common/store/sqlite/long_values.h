/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Long values of an SQLite store. SQLite reads a whole row of the table "kv" to compare its key, so a
 * search among values of 60 KiB would read a megabyte. From format 5 on, a long value may be in the
 * table "long_values" instead, and its row in "kv" has the integer id in place of the blob.
 *
 * The functions return SQLite's result codes.
 */
#ifndef _XOS_STORE_LONG_VALUES_H
#define _XOS_STORE_LONG_VALUES_H

#include <sqlite3.h>
#include <stdbool.h>

#include <common/base/bytes.h>

#define LONG_VALUES_FORMAT 5

/*
 * The use of the table by one connection. Its statements are prepared when they are first needed.
 * @replaced: the id that the SQL function replaced() has seen, or 0.
 */
struct long_values {
	sqlite3 *db;
	sqlite3_stmt *insert;
	sqlite3_stmt *remove;
	sqlite3_stmt *select;
	sqlite3_int64 replaced;
};

/* Would the row overflow its page, mostly because of the value? */
static inline bool value_is_long(size_t key_len, size_t value_len)
{
	return key_len + value_len > 980 && value_len > 256;
}

/* A statement that overwrites or deletes a row of "kv" must have the condition "replaced(v)". */
int long_values_open(struct long_values *l, sqlite3 *db);
void long_values_close(struct long_values *l);

/* Convert a database of format 3, in a transaction of its own. Its rows stay as they are. */
int long_values_create(struct long_values *l);

int long_value_insert(struct long_values *l, struct bytes value, sqlite3_int64 *id);

/* Run such a statement, and remove the long value that it replaces. */
int long_value_replace(struct long_values *l, sqlite3_stmt *stmt);

/* @value is valid until the next call or long_value_release(). A missing row is SQLITE_CORRUPT. */
int long_value_read(struct long_values *l, sqlite3_int64 id, struct bytes *value);
void long_value_release(struct long_values *l);

#endif
