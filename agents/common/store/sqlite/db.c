// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/db.h>

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/store/migrate/migrate.h>
#include <common/store/page_sum.h>
#include <common/store/writer.h>

#define FORMAT_PLAIN	 1
/* It has a journal, and page checksums. */
#define FORMAT_SUMMED	 3
/* A batch with this many bytes of long values converts FORMAT_SUMMED; a small store gains nothing. */
#define CONVERT_BYTES	 (32 * 1024ULL)
/* So does this number of changed rows, because patches are worth it for a busy node. */
#define CONVERT_ROWS	 8192
#define READER_BUSY_MS	 1000
#define WRITER_BUSY_MS	 10000

static int damage(struct kv_db *db, const char *what)
{
	snprintf(db->error, sizeof(db->error), "%s", what);
	return -EBADMSG;
}

int kv_db_error(struct kv_db *db)
{
	int rc = sqlite3_extended_errcode(db->sql), kind = rc & 0xff;
	int cause =
		kind == SQLITE_IOERR || kind == SQLITE_CANTOPEN ? sqlite3_system_errno(db->sql) : 0;

	if (rc == SQLITE_IOERR_DATA)
		return damage(db, "a page has a wrong checksum");
	if (kind == SQLITE_CORRUPT || rc == SQLITE_NOTADB || rc == SQLITE_IOERR_CORRUPTFS)
		return damage(db, sqlite3_errmsg(db->sql));
	snprintf(db->error, sizeof(db->error), "%s%s%s", sqlite3_errmsg(db->sql), cause ? ": " : "",
		 cause ? strerror(cause) : "");
	if (kind == SQLITE_FULL || (kind == SQLITE_IOERR && store_no_space(-cause)))
		return -ENOSPC;
	return cause == EMFILE || cause == ENFILE ? -EMFILE : -EIO;
}

int kv_db_exec(struct kv_db *db, const char *sql)
{
	return sqlite3_exec(db->sql, sql, NULL, NULL, NULL) ? kv_db_error(db) : 0;
}

int kv_db_run(struct kv_db *db, sqlite3_stmt *stmt)
{
	int rc = sqlite3_step(stmt);

	return sqlite3_reset(stmt) || rc != SQLITE_DONE ? kv_db_error(db) : 0;
}

static int pragma_int(struct kv_db *db, const char *sql, int64_t *value)
{
	sqlite3_stmt *stmt;
	int rc = sqlite3_prepare_v2(db->sql, sql, -1, &stmt, NULL);

	if (rc)
		return rc;
	rc = sqlite3_step(stmt);
	if (rc == SQLITE_ROW)
		*value = sqlite3_column_int64(stmt, 0);
	sqlite3_finalize(stmt);
	return rc == SQLITE_ROW ? 0 : rc;
}

uint64_t kv_db_number(struct kv_db *db, const char *pragma)
{
	int64_t value = 0;

	return pragma_int(db, pragma, &value) ? 0 : (uint64_t)value;
}

/* --- rows -------------------------------------------------------------------------- */

/* An empty key is bound as an empty blob, which is not NULL. */
static void bind_bytes(sqlite3_stmt *stmt, int index, struct bytes b)
{
	int rc = sqlite3_bind_blob(stmt, index, b.len ? (const void *)b.data : "", (int)b.len,
				   SQLITE_STATIC);

	xassert(rc == SQLITE_OK);
}

int kv_db_convert(struct kv_db *db, uint64_t long_bytes)
{
	if (db->format != FORMAT_SUMMED ||
	    (long_bytes < CONVERT_BYTES &&
	     sqlite3_total_changes(db->sql) - db->commits.rows < CONVERT_ROWS))
		return 0;
	if (long_values_create(&db->longs))
		return kv_db_error(db);
	db->format = LONG_VALUES_FORMAT;
	return 0;
}

int kv_db_put(struct kv_db *db, const struct kv_row *row)
{
	int rc = SQLITE_OK;
	sqlite3_int64 id;

	bind_bytes(db->set, 1, row->key);
	if (db->format == LONG_VALUES_FORMAT && value_is_long(row->key.len, row->value.len))
		rc = long_value_insert(&db->longs, row->value, &id) ?:
			     sqlite3_bind_int64(db->set, 2, id);
	else
		bind_bytes(db->set, 2, row->value);
	if (rc || sqlite3_bind_int64(db->set, 3, row->crc) ||
	    long_value_replace(&db->longs, db->set))
		return kv_db_error(db);
	return 0;
}

int kv_db_write(struct kv_db *db, const struct store_item *item)
{
	const struct kv_row row = { store_item_key(item), store_item_value(item), item->crc };

	if (!item->del)
		return kv_db_put(db, &row);
	bind_bytes(db->del, 1, row.key);
	return long_value_replace(&db->longs, db->del) ? kv_db_error(db) : 0;
}

void kv_db_seek(sqlite3_stmt *stmt, struct bytes key)
{
	bind_bytes(stmt, 1, key);
}

static struct bytes column_bytes(sqlite3_stmt *stmt, int column)
{
	const void *data = sqlite3_column_blob(stmt, column);

	return bytes_of(data, (size_t)sqlite3_column_bytes(stmt, column));
}

int kv_db_next(struct kv_db *db, sqlite3_stmt *stmt, struct kv_row *row)
{
	int rc = sqlite3_step(stmt);

	if (rc != SQLITE_ROW)
		return rc == SQLITE_DONE ? -ENOENT : kv_db_error(db);
	row->key = column_bytes(stmt, 0);
	return 0;
}

int kv_db_value(struct kv_db *db, sqlite3_stmt *stmt, struct kv_row *row)
{
	uint32_t crc = crc32c(0, row->key.data, row->key.len);
	int rc = SQLITE_OK;

	row->crc = (uint32_t)sqlite3_column_int64(stmt, 2);
	if (sqlite3_column_type(stmt, 1) == SQLITE_INTEGER)
		rc = long_value_read(&db->longs, sqlite3_column_int64(stmt, 1), &row->value);
	else
		row->value = column_bytes(stmt, 1);
	if (rc)
		return rc == SQLITE_CORRUPT ? damage(db, "a long value is missing") :
					      kv_db_error(db);
	crc = crc32c(crc, row->value.data, row->value.len);
	return crc == row->crc ? 0 : damage(db, "a row has a wrong checksum");
}

void kv_db_reset(struct kv_db *db, sqlite3_stmt *stmt)
{
	long_value_release(&db->longs);
	sqlite3_reset(stmt);
}

/* --- opening and closing ----------------------------------------------------------- */

/* The statements are valid for every known format, so SQLITE_ERROR means a damaged header or schema. */
int kv_db_fail(struct kv_db *db, const char *path, char *reason)
{
	int err = kv_db_error(db);

	snprintf(reason, STORE_REASON_MAX, "%s: %s", path, db->error);
	return sqlite3_errcode(db->sql) == SQLITE_ERROR ? -EBADMSG : err;
}

/* Bytes of each page that SQLite leaves alone; @wanted, unless negative, holds for an empty database. */
static int db_reserve(struct kv_db *db, int wanted)
{
	sqlite3_file_control(db->sql, "main", SQLITE_FCNTL_RESERVE_BYTES, &wanted);
	return wanted;
}

bool kv_db_summed(struct kv_db *db)
{
	return db_reserve(db, -1) == PAGE_SUM_LEN;
}

int kv_db_verify(struct kv_db *db, const char *path, char *reason)
{
	struct kv_row row = { 0 };
	int64_t sound = 0;
	int err;

	if (pragma_int(db, "SELECT quick_check = 'ok' FROM pragma_quick_check", &sound))
		return kv_db_fail(db, path, reason);
	err = sound ? 0 : damage(db, "the structure of the file is damaged");
	kv_db_seek(db->scan, bytes_of(NULL, 0));
	while (!err)
		err = kv_db_next(db, db->scan, &row) ?: kv_db_value(db, db->scan, &row);
	kv_db_reset(db, db->scan);
	if (err == -ENOENT)
		return 0;
	snprintf(reason, STORE_REASON_MAX, "%s: %s", path, db->error);
	return err;
}

/* A database is ours, or it is empty and becomes ours. */
static int db_format(struct kv_db *db, const struct store_sqlite_config *config, char *reason)
{
	static const char setup[] =
		"BEGIN IMMEDIATE;"
		"PRAGMA application_id = 0x584f5353;"
		"PRAGMA user_version = 1;"
		"CREATE TABLE kv(k BLOB PRIMARY KEY NOT NULL, v BLOB NOT NULL, c INTEGER NOT NULL)"
		" WITHOUT ROWID;"
		"COMMIT;";
	int64_t app = 0, version = 0, pages = 0, wanted = FORMAT_PLAIN, current;
	char sql[32];
	bool empty;
	int err;

	if (pragma_int(db, "PRAGMA application_id", &app) ||
	    pragma_int(db, "PRAGMA user_version", &version) ||
	    pragma_int(db, "PRAGMA schema_version", &pages))
		return kv_db_fail(db, config->path, reason);
	current = migrate_sqlite4(version);
	if (config->journal && current == EXPORTED_FORMAT)
		wanted = EXPORTED_FORMAT;
	else if (config->journal)
		wanted = current < LONG_VALUES_FORMAT ? FORMAT_SUMMED : LONG_VALUES_FORMAT;
	db->format = wanted;
	db->had_journal = version > FORMAT_PLAIN;
	empty = !app && !version && !pages;
	if (empty) {
		app = KV_DB_APPLICATION_ID;
		version = current = FORMAT_PLAIN;
	}
	/* A plain database gets a journal by the change of its number. */
	if (app != KV_DB_APPLICATION_ID || (current != wanted && current != FORMAT_PLAIN) ||
	    (config->journal && !kv_db_summed(db))) {
		snprintf(reason, STORE_REASON_MAX,
			 "%s: not a store of this program, or of format %lld instead of %lld",
			 config->path, (long long)version, (long long)wanted);
		return -EPROTO;
	}
	err = commits_check(db, config, reason);
	if (err)
		return err;
	snprintf(sql, sizeof(sql), "PRAGMA user_version = %d", (int)wanted);
	if ((empty && kv_db_exec(db, setup)) || (version != wanted && kv_db_exec(db, sql)))
		return kv_db_fail(db, config->path, reason);
	return 0;
}

static int writer_setup(struct kv_db *db, const struct store_sqlite_config *config, bool scratch,
			char *reason)
{
	/* Debian's SQLite writes zeros to all pages that become free, unless told otherwise. */
	static const char pragmas[] = "PRAGMA secure_delete = FAST;"
				      "PRAGMA synchronous = FULL;"
				      "PRAGMA wal_autocheckpoint = 4096;"
				      "PRAGMA cache_size = -4096;"
				      "PRAGMA journal_size_limit = 67108864;";
	struct stat file;
	/* Checksums and incremental shrinking can be chosen only before the first page is written. */
	bool fresh = !stat(config->path, &file) && file.st_size <= 1;

	if (fresh && !config->vfs)
		db_reserve(db, PAGE_SUM_LEN);
	if ((fresh && config->journal && kv_db_exec(db, "PRAGMA auto_vacuum = INCREMENTAL")) ||
	    kv_db_exec(db, scratch ? "PRAGMA journal_mode = OFF" : "PRAGMA journal_mode = WAL") ||
	    kv_db_exec(db, pragmas))
		return kv_db_fail(db, config->path, reason);
	return db_format(db, config, reason);
}

static int db_prepare(struct kv_db *db, enum kv_db_role role)
{
	const struct {
		const char *sql;
		sqlite3_stmt **stmt;
	} all[] = {
		{ role == KV_DB_READER ? "BEGIN" : "BEGIN IMMEDIATE", &db->begin },
		{ "COMMIT", &db->commit },
		{ "SELECT k, v, c FROM kv WHERE k = ?1", &db->get },
		{ "SELECT k, v, c FROM kv WHERE k >= ?1 ORDER BY k", &db->scan },
		{ "INSERT INTO kv VALUES(?1, ?2, ?3) ON CONFLICT(k) DO UPDATE SET v = ?2, c = ?3"
		  " WHERE replaced(v)",
		  &db->set },
		{ "DELETE FROM kv WHERE k = ?1 AND replaced(v)", &db->del },
	};
	int rc = long_values_open(&db->longs, db->sql);

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]) && !rc; i++)
		rc = sqlite3_prepare_v3(db->sql, all[i].sql, -1, SQLITE_PREPARE_PERSISTENT,
					all[i].stmt, NULL);
	return rc;
}

static int db_setup(struct kv_db *db, const struct store_sqlite_config *config,
		    enum kv_db_role role, char *reason)
{
	bool reader = role == KV_DB_READER;
	int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | (reader ? 0 : SQLITE_OPEN_CREATE);
	int err = reader ? 0 : commits_open(&db->commits, config, reason);

	if (err)
		return err;
	if (sqlite3_open_v2(config->path, &db->sql, flags, config->vfs ?: page_sum_vfs()))
		return kv_db_fail(db, config->path, reason);
	sqlite3_extended_result_codes(db->sql, 1);
	if (reader && kv_db_exec(db, "PRAGMA query_only = ON"))
		return kv_db_fail(db, config->path, reason);
	err = reader ? 0 : writer_setup(db, config, role == KV_DB_SCRATCH, reason);
	if (err)
		return err;
	/*
	 * Each may hold the other up for a moment: a restart of the WAL the reader; the
	 * writer a reader that met a header being written, and takes the lock to read it again.
	 */
	sqlite3_busy_timeout(db->sql, reader ? READER_BUSY_MS : WRITER_BUSY_MS);
	if (db_prepare(db, role))
		return kv_db_fail(db, config->path, reason);
	if (!reader && !kv_db_summed(db))
		return kv_db_verify(db, config->path, reason);
	return 0;
}

int kv_db_open(const struct store_sqlite_config *config, enum kv_db_role role, struct kv_db **out,
	       char *reason)
{
	struct kv_db *db = calloc(1, sizeof(*db));
	int err;

	if (!db) {
		snprintf(reason, STORE_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	db->commits.durable_fd = -1;
	err = db_setup(db, config, role, reason);
	/* A checkpoint would write a log that was refused into the file. */
	if (err && db->sql)
		sqlite3_db_config(db->sql, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	if (err)
		kv_db_close(db);
	else
		*out = db;
	return err;
}

void kv_db_close(struct kv_db *db)
{
	if (!db)
		return;
	sqlite3_finalize(db->begin);
	sqlite3_finalize(db->commit);
	sqlite3_finalize(db->get);
	sqlite3_finalize(db->scan);
	sqlite3_finalize(db->set);
	sqlite3_finalize(db->del);
	commits_close(&db->commits);
	long_values_close(&db->longs);
	sqlite3_close(db->sql);
	free(db);
}
