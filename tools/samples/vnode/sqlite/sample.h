/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the parts of vn-sqlite.so share. The caller holds the mutex of the connection. */
#ifndef _XOS_SAMPLES_SQLITE_SAMPLE_H
#define _XOS_SAMPLES_SQLITE_SAMPLE_H

#include <sqlite3.h>
#include <stdbool.h>

#include <xos_vnode.h>

#pragma GCC visibility push(hidden)

extern sqlite3 *db;

/* --- vn-sqlite.c: these return 0 or a positive errno, with a text for last_error() ------- */

typedef int (*step_fn)(sqlite3_stmt *stmt, void *ctx);

/* Run @fn in a transaction, which is rolled back if it fails. */
int in_transaction(int (*fn)(void *ctx), void *ctx);

/* Prepare each statement of @text and pass it to @step, unless it controls the transaction. */
int statements(const char *text, step_fn step, void *ctx);

/* Run statements of the service's own, without checks. */
int own(const char *text);

/* Refuse a text that SQLite would read only in part. @text[@len] is NUL. */
int check_nul(const char *text, size_t len);

bool is_vacuum(const char *text);
int vacuum(void);

constexpr size_t SQL_ERROR_MAX = 512;

/* Fail with this text, or with the error of the connection. */
int refuse(int err, const char *why);
int failed(void);
const char *last_error(void);

/* --- json.c ----------------------------------------------------------------------------- */

/* Does a query ask for JSON? @text: the arguments, ended by NUL. */
bool json_wanted(const struct xos_vnode_request *r, const char *text);
int json_request(const struct xos_vnode_request *r, const char *text);

/* The fewest digits that read back as the same number. Return: @text, or a constant. */
constexpr size_t REAL_TEXT_MAX = 40;
const char *real_text(double value, char text[static REAL_TEXT_MAX]);

/* --- scan.c ----------------------------------------------------------------------------- */

/* Does @text leave a transaction or savepoint open, or refer to one that it has not begun? */
bool spans_transaction(const char *text);

/* --- locks.c ---------------------------------------------------------------------------- */

/* Before any other use of SQLite. Return: an SQLite result code. */
int locks_install(void);

/* Skip the lock operations of this thread, or stop doing so. */
void locks_skip(bool skip);

/* --- state.c ---------------------------------------------------------------------------- */

/* Settings of the connection that are part of the state. */
#define SETTING_FOREIGN_KEYS	   1U
#define SETTING_RECURSIVE_TRIGGERS 2U

/* The bit of a PRAGMA, or 0. */
unsigned int setting_named(const char *name);
void settings_start(unsigned int bits);
unsigned int settings_get(void);
void settings_set(unsigned int bits);

int state_snapshot(void *state, xos_vnode_write_fn write, void *ctx);
int state_restore(void *state, xos_vnode_read_fn read, void *ctx);
int state_fingerprint(void *state, xos_vnode_write_fn write, void *ctx);

/* Operations on whole database files. Return: as above. */
bool state_is_file(const void *data, size_t len);
int state_load(void *file, size_t len, bool strict);
int state_backup(void);

#pragma GCC visibility pop

#endif
