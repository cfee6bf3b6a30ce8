// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Service of a virtual node: an SQL database. SQLite itself is the unchanged
 * library of the distribution, with its own mutexes, clock and random numbers.
 *
 *   sql STATEMENTS     answers rows, a line each, columns separated by tabs; values are escaped
 *   query STATEMENT    the same for one statement that changes nothing
 *   execute, query, request JSON
 *                      statements with parameters and JSON results (sqlite/json.c)
 *   load DUMP          runs the output of ".dump", or takes a database file
 *   backup             answers the database file
 *
 * The configuration text "foreign_keys=on" enforces foreign keys from the start.
 *
 * All clients share one connection, and a snapshot holds only the database and two
 * settings. So a request is one transaction, and whatever else would outlive it in
 * the connection (an open transaction, a setting, a temporary table, an attached
 * database) is refused. A reply may still show the connection or the library, as that of
 * EXPLAIN does, so replicas compare the rows that are written instead of the replies.
 *
 * Links: -lsqlite3 -ljansson
 */
#define SQLITE_ENABLE_PREUPDATE_HOOK
#include <errno.h>
#include <sqlite3.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "sqlite/sample.h"

#define RELOAD_SCHEMA "PRAGMA writable_schema=RESET; SELECT 1 FROM sqlite_master LIMIT 0"

/**
 * struct request - the request that holds the connection
 * @query: it must change nothing
 * @loading: it loads a dump
 * @checked: the statement being prepared is the client's
 * @begun: the client's BEGIN has had no COMMIT yet
 * @strict: revision 4 applies; earlier requests must replay with the same results and locks
 * @reload: it may have changed the schema or the statistics
 * @verb: "BEGIN", "COMMIT" or "ROLLBACK" if the statement is one of these
 * @savepoints: the names of the client's savepoints, each ended by NUL; NULL before revision 5
 * @refusal: why the statement is not allowed
 * @settings: what the statement sets them to
 * @is_setting: it does nothing else
 * @unenforced: another statement has run with foreign keys off
 * @error: why the transaction failed
 * @changes_before: sqlite3_total_changes64() at its start
 */
struct request {
	bool query;
	bool loading;
	bool checked;
	bool begun;
	bool strict;
	bool reload;
	const char *verb;
	sqlite3_str *savepoints;
	const char *refusal;
	unsigned int settings;
	bool is_setting;
	bool unenforced;
	char error[SQL_ERROR_MAX];
	sqlite3_int64 changes_before;
};

sqlite3 *db;
static unsigned int configured;
/* These are guarded by the mutex of the connection. */
static struct request current;
static bool unchecked_ran;
static bool temp_in_memory;

/* Each row that is written is compared between the replicas. */
static void digest_row(void *ctx, sqlite3 *conn, int op, const char *schema, const char *table,
		       sqlite3_int64 old_key, sqlite3_int64 new_key)
{
	sqlite3_value *value;
	const void *bytes;

	xos_vnode_digest(table, strlen(table));
	for (int i = 0; op != SQLITE_DELETE && i < sqlite3_preupdate_count(conn); i++) {
		if (sqlite3_preupdate_new(conn, i, &value))
			continue;
		bytes = sqlite3_value_blob(value);
		xos_vnode_digest(bytes, (size_t)sqlite3_value_bytes(value));
	}
}

/* --- what a statement may do ----------------------------------------------------------- */

static bool listed(const char *const *list, const char *word)
{
	while (*list && sqlite3_stricmp(*list, word))
		list++;
	return *list != NULL;
}

static const char *check_pragma(const char *name, const char *value)
{
	static const char *const inspect[] = {
		"foreign_key_check", "foreign_key_list", "index_info",	"index_list",
		"index_xinfo",	     "integrity_check",	 "quick_check", "table_info",
		"table_list",	     "table_xinfo",	 NULL
	};
	static const char *const readable[] = { "application_id", "data_version",
						"encoding",	  "foreign_keys",
						"freelist_count", "page_count",
						"page_size",	  "recursive_triggers",
						"user_version",	  NULL };
	/* These are stored in the database, or end with the transaction. */
	static const char *const writable[] = { "application_id", "defer_foreign_keys",
						"user_version", NULL };

	if (listed(inspect, name) || (!value && listed(readable, name)) ||
	    (!current.query && listed(writable, name)) ||
	    (current.loading && !sqlite3_stricmp(name, "writable_schema")))
		return NULL;
	return "this PRAGMA is not supported: all clients share the connection";
}

/* SQLite ignores foreign_keys in a transaction. Return: false if this is no such setting. */
static bool take_setting(const char *name, const char *value)
{
	static const char *const on[] = { "1", "on", "true", "yes", NULL };
	static const char *const off[] = { "0", "off", "false", "no", NULL };
	unsigned int bit = setting_named(name);

	if (!bit || !value || current.query || !(listed(on, value) || listed(off, value)))
		return false;
	current.settings = listed(on, value) ? current.settings | bit : current.settings & ~bit;
	current.is_setting = true;
	return true;
}

/* Their rows depend on the history of the connection, and a statement could store them. */
static const char *check_read(const char *table)
{
	static const char *const local[] = { "pragma_data_version", "sqlite_dbpage",
					     "sqlite_memstat", "sqlite_stmt", NULL };

	if (current.query || !listed(local, table))
		return NULL;
	return "this table differs between the replicas; read it with the operation 'query'";
}

static bool changes_schema(int action, const char *table)
{
	/* The first use of a virtual table also reports an update of sqlite_master. */
	if (action == SQLITE_UPDATE)
		return !sqlite3_strnicmp(table, "sqlite_stat", strlen("sqlite_stat"));
	if (action == SQLITE_INSERT || action == SQLITE_DELETE)
		return !sqlite3_strnicmp(table, "sqlite_", strlen("sqlite_"));
	return action == SQLITE_ANALYZE || action == SQLITE_ALTER_TABLE;
}

static const char *check(int action, const char *a, const char *b, const char *schema)
{
	switch (action) {
	case SQLITE_ATTACH:
	case SQLITE_DETACH:
		return "ATTACH and DETACH are not supported: only the main database is replicated";
	case SQLITE_PRAGMA:
		return check_pragma(a, b);
	case SQLITE_TRANSACTION:
	case SQLITE_SAVEPOINT:
		return current.query ? "a query cannot begin or end a transaction" : NULL;
	case SQLITE_READ:
		return current.strict ? check_read(a) : NULL;
	case SQLITE_FUNCTION:
		return sqlite3_stricmp(b, "fts3_tokenizer") ? NULL :
							      "fts3_tokenizer() is not supported";
	case SQLITE_INSERT:
		/* Every temporary object begins with a row in the schema table of "temp". */
		if (schema && sqlite3_stricmp(schema, "main"))
			return "temporary tables, views and triggers are not supported; use WITH";
		return NULL;
	default:
		return NULL;
	}
}

static int authorize(void *ctx, int action, const char *a, const char *b, const char *schema,
		     const char *trigger)
{
	const char *refusal;

	current.reload |= current.checked && changes_schema(action, a);
	if (current.checked && action == SQLITE_PRAGMA && take_setting(a, b))
		return SQLITE_IGNORE;
	refusal = current.checked ? check(action, a, b, schema) : NULL;
	if (refusal) {
		current.refusal = refusal;
		return SQLITE_DENY;
	}
	if (current.savepoints && action == SQLITE_SAVEPOINT && current.checked && *a == 'B')
		sqlite3_str_append(current.savepoints, b, (int)strlen(b) + 1);
	if (!current.checked || action != SQLITE_TRANSACTION)
		return SQLITE_OK;
	current.verb = a;
	return SQLITE_IGNORE;
}

/* total_changes() and changes() count this request only. */
static void total_changes(sqlite3_context *ctx, int n, sqlite3_value **args)
{
	sqlite3_result_int64(ctx, sqlite3_total_changes64(db) - current.changes_before);
}

static void changes(sqlite3_context *ctx, int n, sqlite3_value **args)
{
	bool any = sqlite3_total_changes64(db) != current.changes_before;

	sqlite3_result_int64(ctx, any ? sqlite3_changes64(db) : 0);
}

static int start(void **state, const char *config)
{
	/* serialized: SQLite locks for itself, any thread may use the connection */
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_FULLMUTEX;
	int text = SQLITE_UTF8 | SQLITE_INNOCUOUS;

	configured = sqlite3_stricmp(config, "foreign_keys=on") ? 0 : SETTING_FOREIGN_KEYS;
	if (locks_install() || sqlite3_open_v2(":memory:", &db, flags, NULL) ||
	    sqlite3_set_authorizer(db, authorize, NULL) ||
	    sqlite3_create_function(db, "changes", 0, text, NULL, changes, NULL, NULL) ||
	    sqlite3_create_function(db, "total_changes", 0, text, NULL, total_changes, NULL, NULL))
		return -EIO;
	settings_start(configured);
	temp_in_memory = false;
	sqlite3_preupdate_hook(db, digest_row, NULL);
	return 0;
}

/* --- requests -------------------------------------------------------------------------- */

int refuse(int err, const char *why)
{
	sqlite3_snprintf(sizeof(current.error), current.error, "%s", why);
	return err;
}

int failed(void)
{
	return refuse(current.refusal && current.query ? EROFS : EINVAL,
		      current.refusal ? current.refusal : sqlite3_errmsg(db));
}

static int column(const char *value, bool last)
{
	if (!value)
		value = "NULL";
	return xos_vnode_reply(value, strlen(value)) || xos_vnode_reply(last ? "\n" : "\t", 1);
}

static int reply_escape(unsigned char byte)
{
	static const char special[] = "\\\t\n\r", letters[] = "\\tnr";
	const char *at = byte ? strchr(special, byte) : NULL;
	char text[8];

	if (at)
		sqlite3_snprintf(sizeof(text), text, "\\%c", letters[at - special]);
	else
		sqlite3_snprintf(sizeof(text), text, "\\x%02x", byte);
	return xos_vnode_reply(text, strlen(text));
}

/* No value can end its column or row, or be read as NULL. Bytes of a blob need not be UTF-8. */
static int escaped_column(sqlite3_stmt *stmt, int i, bool last)
{
	int type = sqlite3_column_type(stmt, i);
	const unsigned char *value = type == SQLITE_BLOB ? sqlite3_column_blob(stmt, i) :
							   sqlite3_column_text(stmt, i);
	size_t len = (size_t)sqlite3_column_bytes(stmt, i), sent = 0;
	bool like_null = len == 4 && !memcmp(value, "NULL", 4);

	if (!len)
		return column(type == SQLITE_NULL ? NULL : "", last);
	for (size_t at = 0; at < len; at++) {
		unsigned char byte = value[at];

		if (byte >= ' ' && byte != '\\' && byte != 0x7f &&
		    (byte < 0x80 || type != SQLITE_BLOB) && (at || !like_null))
			continue;
		if (xos_vnode_reply(value + sent, at - sent) || reply_escape(byte))
			return 1;
		sent = at + 1;
	}
	return xos_vnode_reply(value + sent, len - sent) || column("", last);
}

int own(const char *text)
{
	bool checked = current.checked;
	int code;

	current.checked = false;
	code = sqlite3_exec(db, text, NULL, NULL, NULL);
	current.checked = checked;
	return code ? failed() : 0;
}

/* The client's transaction is a savepoint in that of the request. */
static int transaction(char verb)
{
	if (current.begun == (verb == 'B'))
		return refuse(EINVAL, current.begun ?
					      "cannot start a transaction within a transaction" :
					      "no transaction is active: each request is its own");
	if (verb == 'R' && current.loading && xos_vnode_revision() >= 5)
		return refuse(EINVAL, "the dump ends with ROLLBACK, so its database was damaged");
	current.begun = verb == 'B';
	if (verb == 'B')
		return own("SAVEPOINT xos_client");
	return own(verb == 'C' ? "RELEASE xos_client" :
				 "ROLLBACK TO xos_client; RELEASE xos_client");
}

/* SQLite does not list the open savepoints, but it can release only those. */
static int check_released(void)
{
	const char *names = sqlite3_str_value(current.savepoints);
	size_t len = (size_t)sqlite3_str_length(current.savepoints);
	int code = sqlite3_str_errcode(current.savepoints) ?: SQLITE_ERROR;

	for (size_t at = 0; at < len && code == SQLITE_ERROR; at += strlen(names + at) + 1) {
		char *release = sqlite3_mprintf("RELEASE \"%w\"", names + at);

		code = release ? sqlite3_exec(db, release, NULL, NULL, NULL) : SQLITE_NOMEM;
		sqlite3_free(release);
	}
	if (code == SQLITE_ERROR)
		return 0;
	if (code)
		return refuse(ENOMEM, sqlite3_errstr(code));
	return refuse(EINVAL,
		      "SAVEPOINT without RELEASE: send the whole transaction in one request");
}

static int real_column(sqlite3_stmt *stmt, int i, bool last)
{
	char text[REAL_TEXT_MAX];

	return column(real_text(sqlite3_column_double(stmt, i), text), last);
}

/* Before revision 5 nothing was escaped, and reals were rounded to 15 digits. */
static int text_column(sqlite3_stmt *stmt, int i, bool last)
{
	if (xos_vnode_revision() < 5)
		return column((const char *)sqlite3_column_text(stmt, i), last);
	if (sqlite3_column_type(stmt, i) == SQLITE_FLOAT)
		return real_column(stmt, i, last);
	return escaped_column(stmt, i, last);
}

static int step_as_text(sqlite3_stmt *stmt, void *ctx)
{
	int code, n;

	if (sqlite3_bind_parameter_count(stmt) && xos_vnode_revision() >= 5)
		return refuse(EINVAL, "a parameter has no value; give values with 'execute'");
	while ((code = sqlite3_step(stmt)) == SQLITE_ROW) {
		n = sqlite3_column_count(stmt);
		for (int i = 0; i < n; i++) {
			if (text_column(stmt, i, i + 1 == n))
				return refuse(EINVAL, "the result is too long");
		}
	}
	return code == SQLITE_DONE ? 0 : failed();
}

static const char *skip_blanks(const char *text)
{
	return text + strspn(text, " \t\r\n;");
}

static void note_statement()
{
	current.unenforced |= !(settings_get() & SETTING_FOREIGN_KEYS);
}

int statements(const char *text, step_fn step, void *ctx)
{
	sqlite3_stmt *stmt;
	int err = 0;

	while (!err && *text) {
		current.verb = current.refusal = NULL;
		current.settings = settings_get();
		current.is_setting = false;
		if (sqlite3_prepare_v2(db, text, -1, &stmt, &text)) {
			note_statement();
			return failed();
		}
		if (stmt && !current.is_setting)
			note_statement();
		if (stmt && current.query && (!sqlite3_stmt_readonly(stmt) || *skip_blanks(text)))
			err = refuse(EROFS, "a query is one statement that changes nothing");
		else if (stmt && current.verb && !sqlite3_stmt_isexplain(stmt))
			err = transaction(current.verb[0]);
		else if (stmt)
			err = step(stmt, ctx);
		sqlite3_finalize(stmt);
		settings_set(current.settings);
	}
	return err;
}

int in_transaction(int (*fn)(void *ctx), void *ctx)
{
	unsigned int settings = settings_get();
	/* What revision 1 left open was acknowledged. A read must leave it as it is. */
	bool inherited = !sqlite3_get_autocommit(db);
	int err = own(inherited ? "SAVEPOINT xos_request" : "BEGIN");

	if (err)
		return err;
	current.checked = true;
	current.begun = false;
	current.savepoints = xos_vnode_revision() >= 5 ? sqlite3_str_new(NULL) : NULL;
	err = fn(ctx);
	if (!err && current.begun)
		err = refuse(EINVAL,
			     "BEGIN without COMMIT: send the whole transaction in one request");
	current.checked = false;
	current.refusal = NULL;
	if (current.savepoints) {
		err = err ?: check_released();
		sqlite3_free(sqlite3_str_finish(current.savepoints));
		current.savepoints = NULL;
	}
	/* No snapshot could be written of a schema that a dump has damaged. */
	if (!err && current.loading && current.strict)
		err = own(RELOAD_SCHEMA);
	if (!err && !current.query)
		err = own("COMMIT");
	/* A query is rolled back too: a function of a virtual table may have written. */
	if (!sqlite3_get_autocommit(db))
		own(inherited ? "ROLLBACK TO xos_request; RELEASE xos_request" : "ROLLBACK");
	/* A dump turns foreign keys off, and may write the schema. */
	if (err || current.loading)
		settings_set(settings);
	if (current.loading)
		sqlite3_exec(db, "PRAGMA writable_schema=RESET", NULL, NULL, NULL);
	return err;
}

const char *last_error(void)
{
	return current.error;
}

bool is_vacuum(const char *text)
{
	text = skip_blanks(text);
	return !sqlite3_strnicmp(text, "VACUUM", 6) && !*skip_blanks(text + 6);
}

/* End what requests of revision 1 left in the connection, so that no rollback can undo it. */
static void leave_unchecked(void)
{
	unchecked_ran = false;
	if (!sqlite3_get_autocommit(db) && sqlite3_exec(db, "COMMIT", NULL, NULL, NULL))
		sqlite3_exec(db, "ROLLBACK", NULL, NULL, NULL);
	settings_set(configured);
}

static int text_statements(void *text)
{
	return statements(text, step_as_text, NULL);
}

/* VACUUM is atomic by itself, and cannot run in a transaction. */
int vacuum(void)
{
	note_statement();
	return own("VACUUM");
}

/* SQLite stops at a NUL. Those that only terminate or pad a text lose nothing. */
static bool has_inner_nul(const char *text, size_t len)
{
	if (!*text)
		return len > 1;
	while (!text[len - 1])
		len--;
	return strlen(text) < len;
}

int check_nul(const char *text, size_t len)
{
	if (current.strict && has_inner_nul(text, len))
		return refuse(EINVAL, "the text has a NUL byte: it is damaged, or not UTF-8");
	return 0;
}

static int dispatch(const struct xos_vnode_request *r, char *text)
{
	const char *op = r->operation;

	if (!strcmp(op, "backup"))
		return state_backup();
	if (current.loading && state_is_file(text, r->len))
		return state_load(text, r->len, current.strict);
	if (check_nul(text, r->len))
		return EINVAL;
	if (!strcmp(op, "execute") || !strcmp(op, "request") ||
	    (current.query && json_wanted(r, text)))
		return json_request(r, text);
	return !current.query && is_vacuum(text) ? vacuum() : in_transaction(text_statements, text);
}

static int sql(const struct xos_vnode_request *r, char *text, bool query)
{
	bool strict = xos_vnode_revision() >= 4, enforced;
	sqlite3_int64 rowid;
	int err;

	sqlite3_mutex_enter(sqlite3_db_mutex(db));
	locks_skip(strict);
	if (unchecked_ran && !query)
		leave_unchecked();
	/* A service cannot create files. Not in start(): revision 1 must replay as it first ran. */
	if (!unchecked_ran && !temp_in_memory)
		temp_in_memory = !sqlite3_exec(db, "PRAGMA temp_store=MEMORY", NULL, NULL, NULL);
	rowid = sqlite3_last_insert_rowid(db);
	/* random numbers of a request come from the request, not from those before it */
	sqlite3_randomness(0, NULL);
	sqlite3_set_last_insert_rowid(db, 0);
	current = (struct request){ .query = query,
				    .loading = !strcmp(r->operation, "load"),
				    .strict = strict,
				    .changes_before = sqlite3_total_changes64(db) };
	enforced = xos_vnode_revision() >= 5 && settings_get() & SETTING_FOREIGN_KEYS;
	err = dispatch(r, text);
	/* A script that turns foreign keys off for itself does not do so for other clients. */
	if (enforced && current.unenforced)
		settings_set(settings_get() | SETTING_FOREIGN_KEYS);
	/* Query plans must be those of a replica that loads the schema from a snapshot. */
	if (current.strict && current.reload && !query)
		sqlite3_exec(db, RELOAD_SCHEMA, NULL, NULL, NULL);
	if (err)
		xos_vnode_reply(current.error, strlen(current.error));
	/* The default for this error is 500, which makes clients and proxies retry. */
	if (err == EROFS)
		xos_vnode_set_status(400);
	current = (struct request){ .query = false };
	sqlite3_set_last_insert_rowid(db, rowid);
	locks_skip(false);
	sqlite3_mutex_leave(sqlite3_db_mutex(db));
	return err;
}

/* --- requests of revision 1, which must replay as they first ran ------------------------ */

static int unchecked_row(void *ctx, int n, char **values, char **names)
{
	for (int i = 0; i < n; i++) {
		if (column(values[i], i + 1 == n))
			return 1;
	}
	return 0;
}

static bool unchecked_writes(const char *text)
{
	sqlite3_stmt *stmt = NULL;
	const char *rest = "";
	bool writes = !sqlite3_prepare_v2(db, text, -1, &stmt, &rest) && stmt &&
		      (!sqlite3_stmt_readonly(stmt) || rest[strspn(rest, " ;\n")]);

	sqlite3_finalize(stmt);
	return writes;
}

static int unchecked_sql(const char *text, bool query)
{
	char *error = NULL;
	int code;

	if (query && unchecked_writes(text))
		return EROFS;
	sqlite3_mutex_enter(sqlite3_db_mutex(db));
	unchecked_ran = true;
	sqlite3_randomness(0, NULL);
	code = sqlite3_exec(db, text, unchecked_row, NULL, &error);
	if (code && !sqlite3_get_autocommit(db))
		sqlite3_exec(db, "ROLLBACK", NULL, NULL, NULL);
	sqlite3_mutex_leave(sqlite3_db_mutex(db));
	if (error)
		xos_vnode_reply(error, strlen(error));
	sqlite3_free(error);
	return code ? EINVAL : 0;
}

/* --- the service ----------------------------------------------------------------------- */

static int invoke(void *state, const struct xos_vnode_request *r)
{
	static const char *const later[] = { "execute", "request", "load", "backup", NULL };
	static const char *const methods[] = { "GET", "HEAD", "POST", NULL };
	bool query = !strcmp(r->operation, "query") || !strcmp(r->operation, "backup");
	bool checked = xos_vnode_revision() > 1;
	char *text;
	int err;

	if (strcmp(r->operation, "query") && strcmp(r->operation, "sql") &&
	    !(checked && listed(later, r->operation)))
		return ENOSYS;
	if (r->http && !listed(methods, r->http->method)) {
		xos_vnode_set_status(405);
		return EOPNOTSUPP;
	}
	text = malloc(r->len + 1);
	if (!text)
		return ENOMEM;
	if (r->len)
		memcpy(text, r->args, r->len);
	text[r->len] = '\0';
	if (checked)
		err = sql(r, text, query);
	else
		err = unchecked_sql(text, query);
	free(text);
	return err;
}

static void stop(void *state)
{
	sqlite3_close(db);
}

static const struct xos_vnode_operation operations[] = {
	{ "query", XOS_VNODE_READ_ONLY },
	{ "backup", XOS_VNODE_READ_ONLY },
	{ NULL, 0 },
};

const struct xos_vnode_service xos_vnode_service = {
	.abi = XOS_VNODE_ABI,
	.name = "sqlite",
	.start = start,
	.invoke = invoke,
	.snapshot = state_snapshot,
	.restore = state_restore,
	.stop = stop,
	.operations = operations,
	.flags = XOS_VNODE_HTTP | XOS_VNODE_REPLIES_VARY,
	.fingerprint = state_fingerprint,
};
