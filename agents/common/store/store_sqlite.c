// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/store_sqlite.h>

#include <errno.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/store/batch.h>
#include <common/store/sqlite/long_values.h>
#include <common/store/map.h>
#include <common/store/merge.h>
#include <common/store/page_sum.h>
#include <common/store/sqlite/shrink.h>
#include <common/store/writer.h>

#define PENDING_BYTES_MAX (16ULL * 1024 * 1024)
#define LAZY_NS		  (5 * 1000000ULL)
#define APPLICATION_ID	  0x584f5353 /* "XOSS" */
#define FORMAT_PLAIN	  1
#define FORMAT_JOURNAL	  2
/* As FORMAT_JOURNAL, with checksums of pages, which an older version would not keep up. */
#define FORMAT_SUMMED	  3
/* As LONG_VALUES_FORMAT, without patches in the journal. */
#define FORMAT_UNPATCHED  4
/* A batch with this many bytes of long values converts FORMAT_SUMMED, which older releases can read. */
#define CONVERT_BYTES	  (32 * 1024ULL)
#define READER_BUSY_MS	  1000
#define WRITER_BUSY_MS	  10000
/* Calls of store_sqlite_shrink() that are ignored after a failed attempt. */
#define SHRINK_BACKOFF	  60
#define SHRINK_STEP_NS	  (200 * 1000000ULL)

/* A batch: its items are shared with the map of what is not committed. */
struct sqlite_batch {
	struct store_job job;
	uint64_t seq;
	uint64_t long_bytes;
	uint32_t n;
	struct store_item *items[];
};

/*
 * @reader and @pending belong to the loop's thread, @db and its statements to the writer's. @turn ends
 * the transaction that reads of one turn of the loop share: it is @reading while that is open. Either
 * thread may find it @damaged. The writer publishes @used_bytes, and whether shrinking is @wanted, is
 * @useful at all, or must wait for @backoff more calls.
 */
struct store_sqlite {
	struct store store;
	struct store_writer writer;
	struct store_map pending;
	uint64_t next_seq;
	sqlite3 *reader;
	struct env *env;
	struct env_timer turn;
	bool reading;
	_Atomic bool damaged;
	_Atomic uint64_t used_bytes;
	_Atomic bool wanted;
	_Atomic bool useful;
	_Atomic uint32_t backoff;
	_Atomic bool eager;
	struct shrink_pace pace;
	bool shrinks;
	sqlite3_stmt *read;
	sqlite3_stmt *read_end;
	sqlite3_stmt *get;
	sqlite3_stmt *scan;
	struct long_values long_reads;
	sqlite3 *db;
	_Atomic int64_t format;
	struct long_values long_writes;
	sqlite3_stmt *begin;
	sqlite3_stmt *commit;
	sqlite3_stmt *set;
	sqlite3_stmt *del;
};

static struct store_sqlite *sqlite_of(struct store *store)
{
	return caa_container_of(store, struct store_sqlite, store);
}

/* Was its last error that the disk gave something else than was written? */
static bool db_damaged(sqlite3 *db)
{
	int rc = sqlite3_extended_errcode(db);

	return rc == SQLITE_IOERR_DATA || (rc & 0xff) == SQLITE_CORRUPT || rc == SQLITE_NOTADB;
}

/* SQLite has a code for ENOSPC only from write(2); a sync or a quota gives an I/O error. */
static bool db_full(sqlite3 *db)
{
	int rc = sqlite3_errcode(db) & 0xff;

	return rc == SQLITE_FULL ||
	       (rc == SQLITE_IOERR && !db_damaged(db) && store_no_space(-sqlite3_system_errno(db)));
}

static int io_error(struct store_sqlite *s, bool damaged)
{
	if (damaged)
		s->damaged = true;
	return -EIO;
}

/* --- the writer's thread --------------------------------------------------------- */

static int db_error(sqlite3 *db)
{
	return db_full(db) ? -ENOSPC : -EIO;
}

static int step_done(sqlite3_stmt *stmt)
{
	int rc = sqlite3_step(stmt);
	int rc2 = sqlite3_reset(stmt);

	if (rc == SQLITE_DONE && rc2 == SQLITE_OK)
		return 0;
	return db_error(sqlite3_db_handle(stmt));
}

/* An empty key is bound as an empty blob, which is not NULL. */
static void bind_bytes(sqlite3_stmt *stmt, int index, struct bytes b)
{
	xassert(!sqlite3_bind_blob(stmt, index, b.len ? (const void *)b.data : "", (int)b.len,
				   SQLITE_STATIC));
}

/* Return: a result code of SQLite. */
static int bind_value(struct store_sqlite *s, const struct store_item *item)
{
	sqlite3_int64 id;
	int rc = SQLITE_OK;

	if (s->format == LONG_VALUES_FORMAT && value_is_long(item->key_len, item->value_len))
		rc = long_value_insert(&s->long_writes, store_item_value(item), &id) ?:
			     sqlite3_bind_int64(s->set, 2, id);
	else
		bind_bytes(s->set, 2, store_item_value(item));
	return rc ?: sqlite3_bind_int64(s->set, 3, item->crc);
}

static int write_item(struct store_sqlite *s, const struct store_item *item)
{
	sqlite3_stmt *stmt = item->del ? s->del : s->set;

	bind_bytes(stmt, 1, store_item_key(item));
	if ((!item->del && bind_value(s, item)) || long_value_replace(&s->long_writes, stmt))
		return db_error(s->db);
	return 0;
}

static int format_convert(struct store_sqlite *s, const struct cds_list_head *jobs)
{
	const struct sqlite_batch *b = cds_list_entry(jobs->next, struct sqlite_batch, job.node);

	if (s->format != FORMAT_SUMMED || b->long_bytes < CONVERT_BYTES)
		return 0;
	if (long_values_create(&s->long_writes))
		return db_error(s->db);
	s->format = LONG_VALUES_FORMAT;
	return 0;
}

static int commit_jobs(struct store_sqlite *s, struct cds_list_head *jobs)
{
	struct store_job *job;
	int err;

	err = format_convert(s, jobs) ?: step_done(s->begin);
	cds_list_for_each_entry(job, jobs, node) {
		struct sqlite_batch *b = caa_container_of(job, struct sqlite_batch, job);

		for (uint32_t i = 0; i < b->n && !err; i++)
			err = write_item(s, b->items[i]);
	}
	return err ? err : step_done(s->commit);
}

static void size_publish(struct store_sqlite *s, bool wal_used)
{
	struct shrink_size size = shrink_measure(s->db);

	s->used_bytes = size.used;
	s->wanted = shrink_wanted(&size, false);
	s->useful = wal_used || shrink_wanted(&size, true);
}

/* The writer was woken without jobs. */
static int sqlite_shrink(struct store_sqlite *s)
{
	if (!shrink_step(s->db, &s->pace, s->eager))
		s->backoff = SHRINK_BACKOFF;
	size_publish(s, false);
	return 0;
}

static int sqlite_commit(void *ctx, struct cds_list_head *jobs)
{
	struct store_sqlite *s = ctx;
	int err = cds_list_empty(jobs) ? sqlite_shrink(s) : commit_jobs(s, jobs);

	if (!err && !cds_list_empty(jobs) && s->shrinks)
		size_publish(s, true);
	if (err == -EIO)
		return io_error(s, db_damaged(s->db));
	/* With no room for all of it the database is as it was. */
	if (err == -ENOSPC && !sqlite3_get_autocommit(s->db) &&
	    sqlite3_exec(s->db, "ROLLBACK", NULL, NULL, NULL))
		err = -EIO;
	return err;
}

/* --- the loop's thread ----------------------------------------------------------- */

static void batch_free(struct sqlite_batch *b)
{
	for (uint32_t i = 0; i < b->n; i++)
		store_item_put(b->items[i]);
	free(b);
}

/* Each read of its own would lock and unlock a file. */
static void read_begin(struct store_sqlite *s)
{
	if (!s->env || s->reading || step_done(s->read))
		return;
	s->reading = true;
	env_timer_set(s->env, &s->turn, 0);
}

/* Not for longer: the log of the database cannot begin anew while somebody reads. */
static void read_end(void *ctx)
{
	struct store_sqlite *s = ctx;

	if (!s->reading)
		return;
	env_timer_cancel(s->env, &s->turn);
	step_done(s->read_end);
	s->reading = false;
}

/* The database shows the batch by now: take out of the map what no later batch wrote again. */
static void sqlite_release(void *ctx, struct store_job *job)
{
	struct sqlite_batch *b = caa_container_of(job, struct sqlite_batch, job);
	struct store_sqlite *s = ctx;

	for (uint32_t i = 0; i < b->n; i++) {
		bool found;
		struct store_place at =
			store_map_find(&s->pending, store_item_key(b->items[i]), &found);

		if (found && store_map_at(&s->pending, at)->seq == b->seq)
			store_map_remove(&s->pending, at);
	}
	batch_free(b);
}

static int row_value(struct store_sqlite *s, sqlite3_stmt *stmt, struct bytes key, int column,
		     struct bytes *value)
{
	uint32_t crc = (uint32_t)sqlite3_column_int64(stmt, column + 1);

	if (sqlite3_column_type(stmt, column) == SQLITE_INTEGER) {
		int rc = long_value_read(&s->long_reads, sqlite3_column_int64(stmt, column), value);

		if (rc)
			return io_error(s, rc == SQLITE_CORRUPT || db_damaged(s->reader));
	} else {
		value->data = sqlite3_column_blob(stmt, column);
		value->len = (size_t)sqlite3_column_bytes(stmt, column);
	}
	if (crc32c(crc32c(0, key.data, key.len), value->data, value->len) != crc)
		return io_error(s, true);
	return 0;
}

static int sqlite_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_sqlite *s = sqlite_of(store);
	const struct store_item *item;
	struct bytes v;
	int rc, err;

	if (store_writer_failed(&s->writer))
		return -EIO;
	item = store_map_get(&s->pending, key);
	if (item) {
		v = store_item_value(item);
		return item->del ? -ENOENT : buf_append(value, v.data, v.len);
	}
	read_begin(s);
	bind_bytes(s->get, 1, key);
	rc = sqlite3_step(s->get);
	if (rc == SQLITE_ROW) {
		err = row_value(s, s->get, key, 0, &v);
		if (!err)
			err = buf_append(value, v.data, v.len);
	} else {
		err = rc == SQLITE_DONE ? -ENOENT : io_error(s, db_damaged(s->reader));
	}
	long_value_release(&s->long_reads);
	sqlite3_reset(s->get);
	return err;
}

/* The end is looked for here: SQLite would read all of a long row to compare its key. */
static int merge_rows(struct store_sqlite *s, struct store_merge *m, sqlite3_stmt *stmt)
{
	struct bytes key, value;
	int rc;

	for (;;) {
		rc = sqlite3_step(stmt);
		if (rc != SQLITE_ROW)
			break;
		key.data = sqlite3_column_blob(stmt, 0);
		key.len = (size_t)sqlite3_column_bytes(stmt, 0);
		if (m->to.len && bytes_cmp(key, m->to) >= 0) {
			rc = SQLITE_DONE;
			break;
		}
		if (store_merge_row(m, key)) {
			if (row_value(s, stmt, key, 1, &value))
				return -EIO;
			store_merge_visit(m, key, value);
		}
		if (m->ended)
			return 0;
	}
	if (rc != SQLITE_DONE)
		return io_error(s, db_damaged(s->reader));
	store_merge_rest(m);
	return 0;
}

static int sqlite_scan(struct store *store, struct bytes from, struct bytes to,
		       store_visit_fn visit, void *ctx)
{
	struct store_sqlite *s = sqlite_of(store);
	struct store_merge m = { .map = { &s->pending }, .to = to, .visit = visit, .ctx = ctx };
	int err;

	if (store_writer_failed(&s->writer))
		return -EIO;
	store_merge_from(&m, from);
	read_begin(s);
	bind_bytes(s->scan, 1, from);
	err = merge_rows(s, &m, s->scan);
	long_value_release(&s->long_reads);
	sqlite3_reset(s->scan);
	return err;
}

static int sqlite_submit(struct store *store, const struct store_op *ops, uint32_t n,
			 struct store_ticket *ticket)
{
	struct store_sqlite *s = sqlite_of(store);
	struct sqlite_batch *b;
	uint64_t bytes;
	int err;

	err = store_batch_check(ops, n, &bytes);
	if (!err)
		err = store_writer_check(&s->writer, bytes, false);
	if (!err && store_map_reserve(&s->pending, n))
		err = -ENOSPC;
	if (err)
		return err;
	b = calloc(1, sizeof(*b) + n * sizeof(struct store_item *));
	if (!b)
		return -ENOSPC;
	for (b->seq = s->next_seq; b->n < n; b->n++) {
		const struct store_op *op = &ops[b->n];

		b->items[b->n] = store_item_alloc(op->key, op->value, op->del, b->seq);
		if (!b->items[b->n]) {
			batch_free(b);
			return -ENOSPC;
		}
		if (!op->del && value_is_long(op->key.len, op->value.len))
			b->long_bytes += op->value.len;
	}
	for (uint32_t i = 0; i < n; i++)
		store_map_set(&s->pending, b->items[i]);
	ticket->seq = s->next_seq++;
	b->job.ticket = ticket;
	b->job.bytes = bytes;
	b->job.lazy = ticket->lazy;
	store_writer_submit(&s->writer, &b->job);
	return 0;
}

static const struct store_ops sqlite_ops = {
	.get = sqlite_get,
	.scan = sqlite_scan,
	.submit = sqlite_submit,
};

/* --- opening and closing ----------------------------------------------------------- */

static int db_fail(sqlite3 *db, const char *path, char *reason)
{
	snprintf(reason, STORE_REASON_MAX, "%s: %s", path,
		 db ? sqlite3_errmsg(db) : "out of memory");
	if (db && db_full(db))
		return -ENOSPC;
	return db && db_damaged(db) ? -EBADMSG : -EIO;
}

static int db_open(const struct store_sqlite_config *config, int flags, sqlite3 **db, char *reason)
{
	int rc = sqlite3_open_v2(config->path, db, flags | SQLITE_OPEN_NOMUTEX,
				 config->vfs ?: page_sum_vfs());

	if (rc)
		return db_fail(*db, config->path, reason);
	sqlite3_extended_result_codes(*db, 1);
	return 0;
}

static int pragma_int(sqlite3 *db, const char *sql, int64_t *value)
{
	sqlite3_stmt *stmt;
	int rc = sqlite3_prepare_v2(db, sql, -1, &stmt, NULL);

	if (rc)
		return rc;
	rc = sqlite3_step(stmt);
	if (rc == SQLITE_ROW)
		*value = sqlite3_column_int64(stmt, 0);
	sqlite3_finalize(stmt);
	return rc == SQLITE_ROW ? 0 : rc;
}

/* Bytes of each page that SQLite leaves alone; @wanted, unless negative, holds for an empty database. */
static int db_reserve(sqlite3 *db, int wanted)
{
	sqlite3_file_control(db, "main", SQLITE_FCNTL_RESERVE_BYTES, &wanted);
	return wanted;
}

/* A database is ours, or it is empty and becomes ours. */
static int db_format(sqlite3 *db, const struct store_sqlite_config *config, _Atomic int64_t *format,
		     char *reason)
{
	static const char setup[] =
		"BEGIN IMMEDIATE;"
		"PRAGMA application_id = 0x584f5353;"
		"PRAGMA user_version = 1;"
		"CREATE TABLE kv(k BLOB PRIMARY KEY NOT NULL, v BLOB NOT NULL, c INTEGER NOT NULL)"
		" WITHOUT ROWID;"
		"COMMIT;";
	int64_t wanted = config->journal ? FORMAT_JOURNAL : FORMAT_PLAIN;
	int64_t app = 0, version = 0, pages = 0;
	char sql[32];
	bool older;

	if (pragma_int(db, "PRAGMA application_id", &app) ||
	    pragma_int(db, "PRAGMA user_version", &version) ||
	    pragma_int(db, "PRAGMA schema_version", &pages))
		return db_fail(db, config->path, reason);
	if (config->journal && db_reserve(db, -1) == PAGE_SUM_LEN)
		wanted = version < FORMAT_UNPATCHED ? FORMAT_SUMMED : LONG_VALUES_FORMAT;
	*format = wanted;
	if (!app && !version && !pages) {
		if (sqlite3_exec(db, setup, NULL, NULL, NULL))
			return db_fail(db, config->path, reason);
		app = APPLICATION_ID;
		version = FORMAT_PLAIN;
	}
	older = version == FORMAT_PLAIN ||
		(version == FORMAT_UNPATCHED && wanted == LONG_VALUES_FORMAT);
	if (app != APPLICATION_ID || (version != wanted && !older)) {
		snprintf(reason, STORE_REASON_MAX,
			 "%s: not a store of this program, or of format %lld instead of %lld",
			 config->path, (long long)version, (long long)wanted);
		return -EPROTO;
	}
	snprintf(sql, sizeof(sql), "PRAGMA user_version = %d", (int)wanted);
	if (version != wanted && sqlite3_exec(db, sql, NULL, NULL, NULL))
		return db_fail(db, config->path, reason);
	return 0;
}

static int db_prepare(struct store_sqlite *s, const char *path, char *reason)
{
	const struct {
		sqlite3 *db;
		const char *sql;
		sqlite3_stmt **stmt;
	} all[] = {
		{ s->reader, "SELECT v, c FROM kv WHERE k = ?1", &s->get },
		{ s->reader, "SELECT k, v, c FROM kv WHERE k >= ?1 ORDER BY k", &s->scan },
		{ s->reader, "BEGIN", &s->read },
		{ s->reader, "COMMIT", &s->read_end },
		{ s->db, "BEGIN IMMEDIATE", &s->begin },
		{ s->db, "COMMIT", &s->commit },
		{ s->db,
		  "INSERT INTO kv VALUES(?1, ?2, ?3) ON CONFLICT(k) DO UPDATE SET v = ?2, c = ?3"
		  " WHERE replaced(v)",
		  &s->set },
		{ s->db, "DELETE FROM kv WHERE k = ?1 AND replaced(v)", &s->del },
	};

	if (long_values_open(&s->long_reads, s->reader))
		return db_fail(s->reader, path, reason);
	if (long_values_open(&s->long_writes, s->db))
		return db_fail(s->db, path, reason);
	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
		if (sqlite3_prepare_v3(all[i].db, all[i].sql, -1, SQLITE_PREPARE_PERSISTENT,
				       all[i].stmt, NULL))
			return db_fail(all[i].db, path, reason);
	}
	return 0;
}

static int db_setup(struct store_sqlite *s, const struct store_sqlite_config *config, char *reason)
{
	/* Debian's SQLite writes zeros to all pages that become free, unless told otherwise. */
	static const char pragmas[] = "PRAGMA journal_mode = WAL;"
				      "PRAGMA secure_delete = FAST;"
				      "PRAGMA synchronous = FULL;"
				      "PRAGMA wal_autocheckpoint = 4096;"
				      "PRAGMA cache_size = -4096;"
				      "PRAGMA journal_size_limit = 67108864;";
	int err = db_open(config, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, &s->db, reason);
	struct stat file;

	if (err)
		return err;
	if (config->journal && !config->vfs && !stat(config->path, &file) && !file.st_size)
		db_reserve(s->db, PAGE_SUM_LEN);
	/* This takes effect only before the first page is written; shrink.c converts older files. */
	s->shrinks = config->journal;
	if (s->shrinks && !stat(config->path, &file) && !file.st_size &&
	    sqlite3_exec(s->db, "PRAGMA auto_vacuum = INCREMENTAL", NULL, NULL, NULL))
		return db_fail(s->db, config->path, reason);
	if (sqlite3_exec(s->db, pragmas, NULL, NULL, NULL))
		return db_fail(s->db, config->path, reason);
	err = db_format(s->db, config, &s->format, reason);
	if (!err && s->shrinks) {
		s->pace.step_ns = SHRINK_STEP_NS;
		shrink_convert(s->db);
		size_publish(s, true);
	}
	if (!err)
		err = db_open(config, SQLITE_OPEN_READWRITE, &s->reader, reason);
	if (!err && sqlite3_exec(s->reader, "PRAGMA query_only = ON", NULL, NULL, NULL))
		err = db_fail(s->reader, config->path, reason);
	/*
	 * Each may hold the other up for a moment: a restart of the WAL the reader; the
	 * writer a reader that met a header being written, and takes the lock to read it again.
	 */
	if (!err) {
		sqlite3_busy_timeout(s->reader, READER_BUSY_MS);
		sqlite3_busy_timeout(s->db, WRITER_BUSY_MS);
	}
	return err ? err : db_prepare(s, config->path, reason);
}

static void db_close(struct store_sqlite *s)
{
	sqlite3_stmt *const stmts[] = { s->read,  s->read_end, s->get, s->scan,
					s->begin, s->commit,   s->set, s->del };

	for (size_t i = 0; i < sizeof(stmts) / sizeof(stmts[0]); i++)
		sqlite3_finalize(stmts[i]);
	long_values_close(&s->long_reads);
	long_values_close(&s->long_writes);
	sqlite3_close(s->reader);
	sqlite3_close(s->db);
	free(s);
}

int store_sqlite_open(const struct store_sqlite_config *config, struct store_sqlite **out,
		      char *reason)
{
	struct store_writer_config writer = {
		.commit = sqlite_commit,
		.release = sqlite_release,
		.wakeup = config->wakeup,
		.wakeup_ctx = config->wakeup_ctx,
		.pending_bytes_max = config->pending_bytes_max ? config->pending_bytes_max :
								 PENDING_BYTES_MAX,
		.lazy_ns = config->lazy_ns ? config->lazy_ns : LAZY_NS,
		.bulk = config->journal,
	};
	struct store_sqlite *s = calloc(1, sizeof(*s));
	int err;

	if (!s) {
		snprintf(reason, STORE_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	s->store.ops = &sqlite_ops;
	s->next_seq = 1;
	s->env = config->env;
	s->turn = (struct env_timer){ .fire = read_end, .ctx = s };
	err = db_setup(s, config, reason);
	if (!err) {
		writer.ctx = s;
		err = store_writer_start(&s->writer, &writer);
		if (err)
			snprintf(reason, STORE_REASON_MAX, "cannot start a thread: %s",
				 strerror(-err));
	}
	if (err) {
		db_close(s);
		return err;
	}
	*out = s;
	return 0;
}

void store_sqlite_close(struct store_sqlite *s)
{
	if (!s)
		return;
	store_writer_stop(&s->writer);
	read_end(s);
	store_map_clear(&s->pending);
	db_close(s);
}

struct store *store_sqlite_store(struct store_sqlite *s)
{
	return &s->store;
}

void store_sqlite_poll(struct store_sqlite *s)
{
	/* What leaves the map is read from the database, as it is now. */
	read_end(s);
	store_writer_poll(&s->writer);
}

bool store_sqlite_failed(struct store_sqlite *s)
{
	return store_writer_failed(&s->writer);
}

bool store_sqlite_damaged(struct store_sqlite *s)
{
	return s->damaged;
}

bool store_sqlite_full(struct store_sqlite *s)
{
	return store_writer_full(&s->writer);
}

void store_sqlite_shrink(struct store_sqlite *s, bool eager)
{
	s->eager = eager;
	if (s->backoff)
		s->backoff--;
	else if ((s->wanted || (eager && s->useful)) && !store_writer_full(&s->writer))
		store_writer_kick(&s->writer);
}

bool store_sqlite_converted(struct store_sqlite *s)
{
	return s->format == LONG_VALUES_FORMAT;
}

uint64_t store_sqlite_bytes(struct store_sqlite *s)
{
	return s->used_bytes;
}

uint32_t store_sqlite_stalled(struct store_sqlite *s)
{
	return store_writer_stalled(&s->writer);
}

uint64_t store_sqlite_groups(struct store_sqlite *s)
{
	uint64_t groups;

	pthread_mutex_lock(&s->writer.lock);
	groups = s->writer.groups;
	pthread_mutex_unlock(&s->writer.lock);
	return groups;
}
