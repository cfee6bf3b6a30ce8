// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The JSON operations of vn-sqlite.so, in the formats of rqlite's data API. A request is an array
 * of statements. Each is a string, or an array of a string and its parameters:
 *
 *   ["CREATE TABLE t(a, b)", ["INSERT INTO t VALUES(?, ?)", 1, null],
 *    ["SELECT * FROM t WHERE a = :a", {"a": 1}]]
 *
 * The reply has one result for each statement, with its rows, its changes or its error.
 */
#include "sample.h"

#include <ctype.h>
#include <errno.h>
#include <jansson.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/**
 * struct batch - a request
 * @list: its statements
 * @next: index of the one that runs
 * @out: the results so far
 * @result: that of the statement that runs
 * @associative: rows are objects instead of arrays
 * @blob_array: blobs are arrays of bytes instead of base64
 * @error: that of the first statement that has failed, or 0
 * @undone: the whole list was rolled back
 */
struct batch {
	json_t *list;
	size_t next;
	sqlite3_str *out;
	sqlite3_str *result;
	bool associative;
	bool blob_array;
	int error;
	bool undone;
};

/* --- the query string ------------------------------------------------------------------- */

/* Return: what follows the name of the parameter, or NULL. */
static const char *parameter(const struct xos_vnode_request *r, const char *name)
{
	size_t len = strlen(name);

	for (const char *at = r->http ? r->http->query : NULL; at; at = strchr(at, '&')) {
		at += *at == '&';
		if (!strncmp(at, name, len) && (!at[len] || at[len] == '&' || at[len] == '='))
			return at + len;
	}
	return NULL;
}

static bool option(const struct xos_vnode_request *r, const char *name)
{
	const char *value = parameter(r, name);

	return value && strncmp(value, "=false", 6) != 0 && strncmp(value, "=0", 2) != 0;
}

/* A misspelt "transaction" would commit a part of the list. The others are rqlite's, and have no effect. */
static int check_parameters(const struct xos_vnode_request *r)
{
	static const char known[] =
		" associative blob_array q transaction "
		"db_timeout freshness freshness_strict level linearizable_timeout "
		"noleader noparse norwrandom norwtime pretty qualify_columns queue "
		"raft_index redirect retries timeout timings wait ";
	const char *at = r->http && xos_vnode_revision() >= 5 ? r->http->query : NULL;

	for (; at && *at; at += strcspn(at, "&"), at += *at == '&') {
		int len = (int)strcspn(at, "&=");
		char text[SQL_ERROR_MAX];

		snprintf(text, sizeof(text), " %.*s ", len, at);
		if (!len || strstr(known, text))
			continue;
		snprintf(text, sizeof(text), "unknown parameter '%.*s'", len, at);
		return refuse(EINVAL, text);
	}
	return 0;
}

static int hex_byte(const char *at)
{
	if (!isxdigit((unsigned char)at[0]) || !isxdigit((unsigned char)at[1]))
		return -1;
	return (int)strtol((char[]){ at[0], at[1], '\0' }, NULL, 16);
}

/* The list for "?q=STATEMENT". */
static json_t *list_of(const char *value)
{
	char *text = malloc(strlen(value) + 1), *to = text;
	json_t *list;

	if (!text)
		return NULL;
	for (value += *value == '='; *value && *value != '&'; value++) {
		int byte = *value == '%' ? hex_byte(value + 1) : -1;

		*to++ = (char)(byte >= 0 ? byte : *value == '+' ? ' ' : *value);
		value += byte >= 0 ? 2 : 0;
	}
	list = json_pack("[s%]", text, (size_t)(to - text));
	free(text);
	return list;
}

static bool is_plain_text(const struct xos_vnode_request *r)
{
	const char *type = r->http ? xos_vnode_header("Content-Type") : NULL;

	return type && !sqlite3_strnicmp(type, "text/plain", strlen("text/plain"));
}

/* Editors may save JSON with a byte order mark. Before revision 4 that was an error. */
static size_t bom_length(const char *text)
{
	return xos_vnode_revision() >= 4 && !strncmp(text, "\xef\xbb\xbf", 3) ? 3 : 0;
}

bool json_wanted(const struct xos_vnode_request *r, const char *text)
{
	text += bom_length(text);
	return parameter(r, "q") || text[strspn(text, " \t\r\n")] == '[';
}

/* --- parameters ------------------------------------------------------------------------- */

static int bind_bytes(sqlite3_stmt *stmt, int at, const json_t *array)
{
	size_t len = json_array_size(array);
	unsigned char *blob = malloc(len + 1);

	if (!blob)
		return SQLITE_NOMEM;
	for (size_t i = 0; i < len; i++) {
		const json_t *byte = json_array_get(array, i);

		if (!json_is_integer(byte) || json_integer_value(byte) & ~0xff) {
			free(blob);
			return SQLITE_MISMATCH;
		}
		blob[i] = (unsigned char)json_integer_value(byte);
	}
	return sqlite3_bind_blob64(stmt, at, blob, len, free);
}

/* Before revision 5 a string of the form x'CAFE' was a blob, and such requests are replayed. */
static int bind_string(sqlite3_stmt *stmt, int at, const char *text, size_t len)
{
	unsigned char *blob;

	if (xos_vnode_revision() >= 5 || len < 3 || len % 2 == 0 ||
	    strncasecmp(text, "x'", 2) != 0 || text[len - 1] != '\'' ||
	    strspn(text + 2, "0123456789abcdefABCDEF") != len - 3)
		return sqlite3_bind_text64(stmt, at, text, len, SQLITE_STATIC, SQLITE_UTF8);
	blob = malloc(len / 2);
	if (!blob)
		return SQLITE_NOMEM;
	for (size_t i = 0; i < len / 2 - 1; i++)
		blob[i] = (unsigned char)hex_byte(text + 2 + 2 * i);
	return sqlite3_bind_blob64(stmt, at, blob, len / 2 - 1, free);
}

static int bind_value(sqlite3_stmt *stmt, int at, const json_t *value)
{
	switch (json_typeof(value)) {
	case JSON_NULL:
		return sqlite3_bind_null(stmt, at);
	case JSON_TRUE:
	case JSON_FALSE:
		return sqlite3_bind_int(stmt, at, json_is_true(value));
	case JSON_INTEGER:
		return sqlite3_bind_int64(stmt, at, json_integer_value(value));
	case JSON_REAL:
		return sqlite3_bind_double(stmt, at, json_real_value(value));
	case JSON_STRING:
		return bind_string(stmt, at, json_string_value(value), json_string_length(value));
	case JSON_ARRAY:
		return bind_bytes(stmt, at, value);
	default:
		return SQLITE_MISMATCH;
	}
}

static int bind_all(sqlite3_stmt *stmt, const json_t *item)
{
	const json_t *named = json_array_get(item, 1);
	size_t given = json_is_array(item) ? json_array_size(item) - 1 : 0;
	int count = sqlite3_bind_parameter_count(stmt);

	if (!json_is_object(named) && given != (size_t)count)
		return refuse(EINVAL, "the number of parameters does not match the statement");
	if (json_is_object(named) && given > 1 && xos_vnode_revision() >= 5)
		return refuse(EINVAL,
			      "a statement takes one object of named parameters, and no others");
	for (int at = 1; at <= count; at++) {
		const char *name = sqlite3_bind_parameter_name(stmt, at);
		const json_t *value = json_array_get(item, (size_t)at);

		if (json_is_object(named))
			value = name ? json_object_get(named, name + 1) : NULL;
		if (!value)
			return refuse(EINVAL, "a named parameter has no value");
		if (bind_value(stmt, at, value))
			return refuse(
				EINVAL,
				"a parameter must be null, a boolean, a number, a string or an array of bytes");
	}
	return 0;
}

/* --- results ---------------------------------------------------------------------------- */

static int append(const char *data, size_t len, void *out)
{
	sqlite3_str_append(out, data, (int)len);
	return 0;
}

static void put_base64(sqlite3_str *out, const unsigned char *data, size_t len)
{
	static const char digits[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

	sqlite3_str_appendchar(out, 1, '"');
	for (size_t i = 0; i < len; i += 3) {
		unsigned int bits = 0;
		char quad[4];

		for (size_t j = 0; j < 3; j++)
			bits = bits << 8 | (i + j < len ? data[i + j] : 0);
		for (size_t j = 0; j < 4; j++)
			quad[j] = (char)(i + j <= len ? digits[bits >> (18 - 6 * j) & 63] : '=');
		sqlite3_str_append(out, quad, 4);
	}
	sqlite3_str_appendchar(out, 1, '"');
}

/* Return: false, with nothing written, if @text is not UTF-8. */
static bool put_utf8(sqlite3_str *out, const char *text, size_t len)
{
	json_t *string = json_stringn(text ? text : "", len);

	if (!string)
		return false;
	json_dump_callback(string, append, out, JSON_ENCODE_ANY);
	json_decref(string);
	return true;
}

/* A JSON string cannot hold text that is not UTF-8. Before revision 5 that looked like a blob. */
static void put_text(sqlite3_str *out, const char *text, size_t len)
{
	bool marked = xos_vnode_revision() >= 5;

	if (put_utf8(out, text, len))
		return;
	sqlite3_str_appendall(out, marked ? "{\"base64\":" : "");
	put_base64(out, (const unsigned char *)text, len);
	sqlite3_str_appendall(out, marked ? "}" : "");
}

/* A name or a message must be a string. If it is not UTF-8, bytes above ASCII become \xNN. */
static void put_string(sqlite3_str *out, const char *text)
{
	sqlite3_str *ascii;

	if (!text || xos_vnode_revision() < 5) {
		put_text(out, text, text ? strlen(text) : 0);
		return;
	}
	if (put_utf8(out, text, strlen(text)))
		return;
	ascii = sqlite3_str_new(NULL);
	for (const unsigned char *at = (const unsigned char *)text; *at; at++)
		sqlite3_str_appendf(ascii, *at < 0x80 ? "%c" : "\\x%02x", *at);
	put_text(out, sqlite3_str_value(ascii), (size_t)sqlite3_str_length(ascii));
	sqlite3_free(sqlite3_str_finish(ascii));
}

const char *real_text(double value, char text[static REAL_TEXT_MAX])
{
	int digits = 15, len;

	/* Neither JSON nor SQL has a word for infinity. */
	if (isinf(value))
		return value < 0 ? "-9e999" : "9e999";
	do
		len = snprintf(text, REAL_TEXT_MAX, "%.*g", digits, value);
	while (digits++ < 17 && strtod(text, NULL) != value);
	if (!strpbrk(text, ".e"))
		memcpy(text + len, ".0", sizeof(".0"));
	return text;
}

static void put_value(struct batch *b, sqlite3_stmt *stmt, int i)
{
	int type = sqlite3_column_type(stmt, i);
	bool bytes = type == SQLITE_TEXT || type == SQLITE_BLOB;
	/* The database may store text as UTF-16. */
	bool converts = type == SQLITE_TEXT && xos_vnode_revision() >= 5;
	const unsigned char *data = converts ? sqlite3_column_text(stmt, i) :
				    bytes    ? sqlite3_column_blob(stmt, i) :
					       NULL;
	size_t len = bytes ? (size_t)sqlite3_column_bytes(stmt, i) : 0;
	char real[REAL_TEXT_MAX];

	if (type == SQLITE_NULL) {
		sqlite3_str_appendall(b->result, "null");
	} else if (type == SQLITE_INTEGER) {
		sqlite3_str_appendf(b->result, "%lld", sqlite3_column_int64(stmt, i));
	} else if (type == SQLITE_FLOAT) {
		sqlite3_str_appendall(b->result, real_text(sqlite3_column_double(stmt, i), real));
	} else if (type == SQLITE_TEXT) {
		put_text(b->result, (const char *)data, len);
	} else if (!b->blob_array) {
		put_base64(b->result, data, len);
	} else {
		sqlite3_str_appendall(b->result, "[");
		for (size_t at = 0; at < len; at++)
			sqlite3_str_appendf(b->result, at ? ",%d" : "%d", data[at]);
		sqlite3_str_appendall(b->result, "]");
	}
}

/* The declared type in lower case, or else that of the first row. */
static void put_type(struct batch *b, sqlite3_stmt *stmt, int i)
{
	static const char *const names[] = { "", "integer", "real", "text", "blob", "" };
	const char *declared = sqlite3_column_decltype(stmt, i);
	char *type = strdup(declared ? declared : names[sqlite3_column_type(stmt, i)]);

	for (char *c = type; c && *c; c++)
		*c = (char)tolower((unsigned char)*c);
	put_string(b->result, type);
	free(type);
}

static void put_name(struct batch *b, sqlite3_stmt *stmt, int i)
{
	put_string(b->result, sqlite3_column_name(stmt, i));
}

static void put_columns(struct batch *b, const char *before, sqlite3_stmt *stmt,
			void (*put)(struct batch *b, sqlite3_stmt *stmt, int i))
{
	sqlite3_str_appendf(b->result, "%s%c", before, b->associative ? '{' : '[');
	for (int i = 0; i < sqlite3_column_count(stmt); i++) {
		sqlite3_str_appendall(b->result, i ? "," : "");
		if (b->associative) {
			put_name(b, stmt, i);
			sqlite3_str_appendall(b->result, ":");
		}
		put(b, stmt, i);
	}
	sqlite3_str_appendall(b->result, b->associative ? "}" : "]");
}

/* Return: the last result of sqlite3_step(). */
static int put_rows(struct batch *b, sqlite3_stmt *stmt, int code)
{
	if (!b->associative)
		put_columns(b, "\"columns\":", stmt, put_name);
	put_columns(b, b->associative ? "\"types\":" : ",\"types\":", stmt, put_type);
	sqlite3_str_appendall(b->result, b->associative ? ",\"rows\":[" : ",\"values\":[");
	for (const char *comma = ""; code == SQLITE_ROW; comma = ",") {
		put_columns(b, comma, stmt, put_value);
		if (sqlite3_str_length(b->out) + sqlite3_str_length(b->result) > XOS_VNODE_BODY_MAX)
			return SQLITE_TOOBIG;
		code = sqlite3_step(stmt);
	}
	sqlite3_str_appendall(b->result, "]");
	return code;
}

/* A string with several statements gives the result of the last one. */
static int step_as_json(sqlite3_stmt *stmt, void *ctx)
{
	struct batch *b = ctx;
	sqlite3_int64 before = sqlite3_total_changes64(db);
	int err = bind_all(stmt, json_array_get(b->list, b->next)), code;

	if (err)
		return err;
	sqlite3_str_reset(b->result);
	code = sqlite3_step(stmt);
	if (sqlite3_column_count(stmt))
		code = put_rows(b, stmt, code);
	if (code == SQLITE_TOOBIG)
		return refuse(EINVAL, "the result is too long");
	if (code != SQLITE_DONE)
		return failed();
	if (!sqlite3_stmt_readonly(stmt))
		sqlite3_str_appendf(
			b->result, "%s\"last_insert_id\":%lld,\"rows_affected\":%lld",
			sqlite3_column_count(stmt) ? "," : "", sqlite3_last_insert_rowid(db),
			sqlite3_total_changes64(db) == before ? 0 : sqlite3_changes64(db));
	return 0;
}

static void put_result(struct batch *b, int err)
{
	b->error = b->error ?: err;
	sqlite3_str_appendall(b->out, sqlite3_str_length(b->out) ? ",{" : "{");
	if (err) {
		sqlite3_str_appendall(b->out, "\"error\":");
		put_string(b->out, last_error());
	} else if (sqlite3_str_length(b->result)) {
		sqlite3_str_appendall(b->out, sqlite3_str_value(b->result));
	}
	sqlite3_str_appendall(b->out, "}");
	sqlite3_str_reset(b->result);
}

/* --- requests --------------------------------------------------------------------------- */

static const json_t *statement_of(const json_t *item)
{
	return json_is_array(item) ? json_array_get(item, 0) : item;
}

static const char *text_of(const json_t *item)
{
	return json_string_value(statement_of(item));
}

static int run_one(void *ctx)
{
	struct batch *b = ctx;

	return statements(text_of(json_array_get(b->list, b->next)), step_as_json, b);
}

static int run_all(void *ctx)
{
	struct batch *b = ctx;

	for (; b->next < json_array_size(b->list); b->next++) {
		int err = run_one(b);

		if (err)
			return err;
		put_result(b, 0);
	}
	return 0;
}

/* Before revision 5 the statements after a BEGIN of its own were committed one by one. */
static bool is_transaction(const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list) && xos_vnode_revision() >= 5; i++) {
		if (spans_transaction(text_of(json_array_get(list, i))))
			return true;
	}
	return false;
}

/*
 * The results so far may include a COMMIT, or a statement outside of BEGIN and COMMIT, so each
 * becomes an error. The first also has the cause, because many clients show only that one.
 */
static void put_undone(struct batch *b, int err)
{
	bool at_end = b->next == json_array_size(b->list);
	char cause[SQL_ERROR_MAX];

	sqlite3_snprintf(sizeof(cause), cause, "%s", last_error());
	sqlite3_str_reset(b->out);
	for (size_t i = 0; i < b->next; i++) {
		char text[SQL_ERROR_MAX] = "rolled back";

		if (!i && at_end)
			sqlite3_snprintf(sizeof(text), text, "rolled back: %s", cause);
		else if (!i)
			sqlite3_snprintf(sizeof(text), text,
					 "rolled back, because statement %d failed: %s",
					 (int)b->next + 1, cause);
		put_result(b, refuse(err, text));
	}
	refuse(err, cause);
	if (!at_end)
		put_result(b, err);
}

static void run(struct batch *b, bool requested, bool query)
{
	bool atomic = requested || (!query && is_transaction(b->list));
	int err = atomic ? in_transaction(run_all, b) : 0;

	b->undone = err && xos_vnode_revision() >= 5;
	if (b->undone && !query)
		put_undone(b, err);
	else if (err)
		put_result(b, err);
	for (; !atomic && b->next < json_array_size(b->list); b->next++) {
		bool alone = !query && is_vacuum(text_of(json_array_get(b->list, b->next)));

		put_result(b, alone ? vacuum() : in_transaction(run_one, b));
	}
}

static int check_list(const json_t *list)
{
	bool valid = json_is_array(list);

	for (size_t i = 0; valid && i < json_array_size(list); i++) {
		const json_t *statement = statement_of(json_array_get(list, i));

		valid = json_is_string(statement);
		if (valid && check_nul(json_string_value(statement), json_string_length(statement)))
			return EINVAL;
	}
	return valid ? 0 : refuse(EINVAL, "a JSON array of statements is expected");
}

static int reply(struct batch *b)
{
	char *text = sqlite3_mprintf("{\"results\":[%s]}\n", sqlite3_str_value(b->out));
	int err = text && !sqlite3_str_errcode(b->out) ? xos_vnode_reply(text, strlen(text)) :
							 -ENOMEM;

	sqlite3_free(text);
	if (err && b->undone)
		return b->error;
	if (err)
		return refuse(-err, "the statements were executed, but their results are too long");
	xos_vnode_set_header("Content-Type", "application/json");
	return 0;
}

int json_request(const struct xos_vnode_request *r, const char *text)
{
	struct batch b = { .associative = option(r, "associative"),
			   .blob_array = option(r, "blob_array") };
	bool query = !strcmp(r->operation, "query");
	const char *q = query ? parameter(r, "q") : NULL;
	json_error_t error = { .text = "the statement is not UTF-8" };
	size_t bom = bom_length(text);
	int err;

	/* Otherwise the first request after each start would draw a random number. */
	json_object_seed(1);
	if (q)
		b.list = list_of(q);
	else if (is_plain_text(r) && !json_wanted(r, text))
		b.list = json_pack("[s%]", text, r->len);
	else
		b.list = json_loadb(text + bom, r->len - bom, JSON_ALLOW_NUL, &error);
	err = b.list ? check_list(b.list) : refuse(EINVAL, error.text);
	if (!err && !query)
		err = check_parameters(r);
	if (!err) {
		b.out = sqlite3_str_new(NULL);
		b.result = sqlite3_str_new(NULL);
		run(&b, option(r, "transaction"), query);
		err = reply(&b);
		/* Over HTTP the status is 200, as with rqlite. The reply has the texts of the errors. */
		if (!err && b.error && !r->http && xos_vnode_revision() >= 5)
			err = refuse(b.error, "");
		sqlite3_free(sqlite3_str_finish(b.out));
		sqlite3_free(sqlite3_str_finish(b.result));
	}
	json_decref(b.list);
	return err;
}
