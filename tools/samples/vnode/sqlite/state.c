// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The state of vn-sqlite.so. A snapshot is the database file. One byte with the settings follows
 * it if they differ from the configured ones; a file has an even length.
 */
#include "sample.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* See "Database File Format" in the SQLite documentation. */
#define MAGIC	    "SQLite format 3"
#define HEADER_LEN  100
#define AT_JOURNAL  18
#define AT_PAGES    28
#define AT_COOKIE   40
/* The low byte of the field. */
#define AT_ENCODING 59

static unsigned int configured, settings;
/* Of the last file that was loaded or restored. */
static int encoding = SQLITE_UTF8;

/* --- settings --------------------------------------------------------------------------- */

unsigned int setting_named(const char *name)
{
	if (!sqlite3_stricmp(name, "foreign_keys"))
		return SETTING_FOREIGN_KEYS;
	return sqlite3_stricmp(name, "recursive_triggers") ? 0 : SETTING_RECURSIVE_TRIGGERS;
}

void settings_start(unsigned int bits)
{
	configured = settings = bits;
	sqlite3_db_config(db, SQLITE_DBCONFIG_ENABLE_FKEY, !!(bits & SETTING_FOREIGN_KEYS), NULL);
}

unsigned int settings_get(void)
{
	return settings;
}

void settings_set(unsigned int bits)
{
	unsigned int changed = bits ^ settings;

	settings = bits;
	sqlite3_db_config(db, SQLITE_DBCONFIG_ENABLE_FKEY, !!(bits & SETTING_FOREIGN_KEYS), NULL);
	if (changed & SETTING_RECURSIVE_TRIGGERS)
		own(bits & SETTING_RECURSIVE_TRIGGERS ? "PRAGMA recursive_triggers=ON" :
							"PRAGMA recursive_triggers=OFF");
}

/* --- whole files ------------------------------------------------------------------------ */

bool state_is_file(const void *data, size_t len)
{
	return len >= HEADER_LEN && !memcmp(data, MAGIC, sizeof(MAGIC));
}

static int encoding_of(const unsigned char *file)
{
	return file[AT_ENCODING] & 3 ?: SQLITE_UTF8;
}

static int page_size_of(const unsigned char *file)
{
	return file[16] << 8 | file[17] << 16;
}

/* SQLite notices missing pages, but fills up a partial one with zeros. */
static bool ends_in_a_page(const unsigned char *file, size_t len)
{
	uint64_t page_size = (uint64_t)page_size_of(file);
	uint32_t pages;

	memcpy(&pages, file + AT_PAGES, sizeof(pages));
	return len < ntohl(pages) * page_size && len % page_size;
}

static void set_number(const char *pragma, int value)
{
	char text[64];

	sqlite3_snprintf(sizeof(text), text, "PRAGMA %s=%d", pragma, value);
	sqlite3_exec(db, text, NULL, NULL, NULL);
}

static int is_not_ok(void *ctx, int n, char **values, char **columns)
{
	return !values[0] || strcmp(values[0], "ok") != 0;
}

/* Other errors are no damage: the file may need a collation or a module that is not here. */
static bool is_damaged(sqlite3 *source)
{
	int code = sqlite3_exec(source, "PRAGMA ignore_check_constraints=ON; PRAGMA quick_check(1)",
				is_not_ok, NULL, NULL);

	return code == SQLITE_ABORT || code == SQLITE_CORRUPT;
}

/*
 * Copy a file into the connection. A deserialised one would grow by reallocation of the whole,
 * so that memory-max would hit requests after a restore that it does not hit before.
 */
static int copy_in(unsigned char *file, size_t len, bool check)
{
	sqlite3_backup *backup;
	sqlite3 *source;
	int code;

	/* A file in WAL mode cannot be opened in memory. */
	file[AT_JOURNAL] = file[AT_JOURNAL + 1] = 1;
	code = sqlite3_open(":memory:", &source);
	if (!code)
		code = sqlite3_deserialize(source, "main", file, (sqlite3_int64)len,
					   (sqlite3_int64)len, SQLITE_DESERIALIZE_READONLY);
	if (!code && check)
		code = sqlite3_exec(source, "SELECT count(*) FROM sqlite_schema", NULL, NULL, NULL);
	if (!code && check && xos_vnode_revision() >= 5 && is_damaged(source))
		code = SQLITE_CORRUPT;
	if (!code) {
		set_number("page_size", page_size_of(file));
		backup = sqlite3_backup_init(db, "main", source, "main");
		sqlite3_backup_step(backup, backup ? -1 : 0);
		code = backup ? sqlite3_backup_finish(backup) : SQLITE_ERROR;
	}
	if (!code)
		encoding = encoding_of(file);
	sqlite3_close(source);
	return code;
}

static int is_not_zero(void *ctx, int n, char **values, char **columns)
{
	return strcmp(values[0], "0") != 0;
}

/* A connection that has had a table keeps its encoding, and could not read a file with another. */
static bool encoding_fits(const unsigned char *file)
{
	return encoding_of(file) == encoding ||
	       !sqlite3_exec(db, "PRAGMA schema_version", is_not_zero, NULL, NULL);
}

int state_load(void *file, size_t len, bool strict)
{
	int code;

	if (strict && ends_in_a_page(file, len))
		return refuse(EINVAL, "the file is truncated");
	if (strict && !encoding_fits(file))
		return refuse(EINVAL,
			      "the file has another text encoding than the database; load a dump");
	code = copy_in(file, len, true);
	if (code == SQLITE_READONLY)
		return refuse(EINVAL,
			      "the file has another page size than the database; load a dump");
	return code ? refuse(EINVAL, sqlite3_errstr(code)) : 0;
}

static int write_file(xos_vnode_write_fn write, void *ctx)
{
	sqlite3_int64 size;
	unsigned char *file = sqlite3_serialize(db, "main", &size, 0);
	int err;

	/* A database that was never written to has no pages. */
	if (!file)
		return size ? -ENOMEM : 0;
	err = write(ctx, file, (size_t)size);
	sqlite3_free(file);
	return err;
}

static int write_reply(void *ctx, const void *data, size_t len)
{
	return xos_vnode_reply(data, len);
}

int state_backup(void)
{
	int err = write_file(write_reply, NULL);

	if (err)
		return refuse(-err,
			      "the database is too large for a reply; use xosctl vnode backup");
	xos_vnode_set_header("Content-Type", "application/vnd.sqlite3");
	return 0;
}

int state_snapshot(void *state, xos_vnode_write_fn write, void *ctx)
{
	unsigned char last = (unsigned char)settings;
	int err = write_file(write, ctx);

	return err || settings == configured ? err : write(ctx, &last, 1);
}

static unsigned char *read_all(xos_vnode_read_fn read, void *ctx, size_t *len)
{
	size_t cap = 1 << 20;
	unsigned char *data = malloc(cap), *more;
	long n;

	for (*len = 0; data && (n = read(ctx, data + *len, cap - *len)) > 0;) {
		*len += (size_t)n;
		if (*len < cap)
			continue;
		cap *= 2;
		more = realloc(data, cap);
		if (!more)
			free(data);
		data = more;
	}
	return data;
}

int state_restore(void *state, xos_vnode_read_fn read, void *ctx)
{
	size_t len;
	unsigned char *file = read_all(read, ctx, &len);
	int err = 0;

	if (!file)
		return -ENOMEM;
	if (len % 2)
		settings_set(file[--len]);
	/* A journal needs a random number, and XOS warns about those in a restore. */
	sqlite3_exec(db, "PRAGMA journal_mode=OFF", NULL, NULL, NULL);
	if (len && (!state_is_file(file, len) || copy_in(file, len, false)))
		err = -EBADMSG;
	/* The copy has changed it. */
	if (len && !err)
		set_number("schema_version",
			   (file[AT_COOKIE] & 0x7f) << 24 | file[AT_COOKIE + 1] << 16 |
				   file[AT_COOKIE + 2] << 8 | file[AT_COOKIE + 3]);
	/* The mode needs the schema, which another version of SQLite may be unable to parse. */
	if (sqlite3_exec(
		    db,
		    "PRAGMA writable_schema=ON; PRAGMA journal_mode=MEMORY; PRAGMA writable_schema=RESET",
		    NULL, NULL, NULL))
		err = -EIO;
	free(file);
	return err;
}

/* --- the fingerprint: the rows, because unused parts of equal files may differ ------------ */

static int write_rows(const char *sql, xos_vnode_write_fn write, void *ctx)
{
	sqlite3_stmt *stmt;

	if (!sql || sqlite3_prepare_v2(db, sql, -1, &stmt, NULL))
		return -EINVAL;
	while (sqlite3_step(stmt) == SQLITE_ROW) {
		for (int i = 0; i < sqlite3_column_count(stmt); i++) {
			struct {
				sqlite3_int64 type, integer;
				double real;
			} value = { .type = sqlite3_column_type(stmt, i) };
			const void *data = NULL;

			if (value.type == SQLITE_FLOAT)
				value.real = sqlite3_column_double(stmt, i);
			else if (value.type == SQLITE_INTEGER)
				value.integer = sqlite3_column_int64(stmt, i);
			else if ((data = sqlite3_column_blob(stmt, i)) != NULL)
				value.integer = sqlite3_column_bytes(stmt, i);
			write(ctx, &value, sizeof(value));
			if (data)
				write(ctx, data, (size_t)value.integer);
		}
	}
	return sqlite3_finalize(stmt) ? -EIO : 0;
}

static int write_table(const char *columns, const unsigned char *name, xos_vnode_write_fn write,
		       void *ctx)
{
	char *sql = sqlite3_mprintf("SELECT %s FROM \"%w\" NOT INDEXED", columns, name);
	int err = write_rows(sql, write, ctx);

	sqlite3_free(sql);
	return err;
}

int state_fingerprint(void *state, xos_vnode_write_fn write, void *ctx)
{
	static const char list[] = "SELECT name FROM sqlite_schema WHERE type='table' AND rootpage";
	sqlite3_stmt *tables = NULL;
	int err = write(ctx, &settings, sizeof(settings));

	if (err || write_rows("SELECT name, sql FROM sqlite_schema", write, ctx) ||
	    write_rows("PRAGMA user_version", write, ctx) ||
	    sqlite3_prepare_v2(db, list, -1, &tables, NULL))
		return -EIO;
	while (!err && sqlite3_step(tables) == SQLITE_ROW) {
		err = write_table("_rowid_, *", sqlite3_column_text(tables, 0), write, ctx);
		/* It is a table WITHOUT ROWID. */
		if (err == -EINVAL)
			err = write_table("*", sqlite3_column_text(tables, 0), write, ctx);
	}
	sqlite3_finalize(tables);
	return err;
}
