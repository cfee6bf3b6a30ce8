// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/sqlite/engine.h>

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <common/store/migrate/migrate.h>
#include <common/store/space.h>

#define SHRINK_STEP_NS (200 * 1000000ULL)
/* Bytes of an SQLite file for each row, to estimate their number. */
#define ROW_BYTES      256

static struct sqlite_engine *sqlite_of(struct engine *e)
{
	return caa_container_of(e, struct sqlite_engine, engine);
}

/* @err: of kv_db_error(). */
static int db_error(struct sqlite_engine *s, int err, const struct kv_db *db)
{
	char reason[PATH_MAX + STORE_REASON_MAX];

	snprintf(reason, sizeof(reason), "%s: %s", s->path, db->error);
	return engine_fail(&s->engine, err, reason);
}

/* --- the writer's thread --------------------------------------------------------- */

static uint64_t long_bytes(const struct engine_batch *b)
{
	uint64_t bytes = 0;

	for (uint32_t i = 0; i < b->n; i++) {
		const struct store_item *item = b->items[i];

		if (!item->del && value_is_long(store_item_key(item).len, item->value_len))
			bytes += item->value_len;
	}
	return bytes;
}

static int commit_jobs(struct kv_db *db, struct cds_list_head *jobs)
{
	struct engine_batch *b = cds_list_first_entry(jobs, struct engine_batch, job.node);
	int err = kv_db_convert(db, long_bytes(b)) ?: kv_db_run(db, db->begin);

	cds_list_for_each_entry(b, jobs, job.node) {
		for (uint32_t i = 0; i < b->n && !err; i++)
			err = kv_db_write(db, b->items[i]);
	}
	return err ?: commits_add(db);
}

/*
 * A checkpoint may grow the database by the size of the write-ahead log, and SQLite's automatic one
 * waits for 16 MiB. On a nearly full disk that is too late. After a failure the log stays valid.
 */
static void checkpoint_while_it_fits(struct sqlite_engine *s)
{
	struct stat wal;

	if (stat(sqlite3_filename_wal(sqlite3_db_filename(s->db->sql, "main")), &wal) ||
	    store_space_at(s->path).free >= 2 * (uint64_t)wal.st_size)
		return;
	sqlite3_wal_checkpoint_v2(s->db->sql, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
}

static int op_commit(struct engine *e, struct cds_list_head *jobs)
{
	struct sqlite_engine *s = sqlite_of(e);
	struct engine_batch *b;
	int err;

	checkpoint_while_it_fits(s);
	err = commit_jobs(s->db, jobs);
	if (store_may_retry(err)) {
		shrink_abandon(&s->shrink);
		/* Without space for all of it, the database is as it was. */
		return sqlite3_get_autocommit(s->db->sql) || !kv_db_exec(s->db, "ROLLBACK") ? err :
											      -EIO;
	}
	if (err)
		return db_error(s, err, s->db);
	cds_list_for_each_entry(b, jobs, job.node)
		shrink_committed(&s->shrink, s->db, b->items, b->n);
	return 0;
}

static struct engine_usage op_usage(struct engine *e)
{
	struct sqlite_engine *s = sqlite_of(e);
	struct shrink_size size = shrink_measure(s->db);

	return (struct engine_usage){ .used = size.used,
				      .free = size.free,
				      .rows = size.used / ROW_BYTES,
				      .patches = s->db->format >= LONG_VALUES_FORMAT,
				      .wanted = shrink_wanted(&s->shrink, &size, false),
				      .useful = shrink_wanted(&s->shrink, &size, true) };
}

static int writer_open(struct sqlite_engine *s, char *reason)
{
	int err = s->db ? 0 : kv_db_open(&s->config, KV_DB_WRITER, &s->db, reason);

	return err ?: s->opened(s, s->db->format, reason);
}

/* A compaction has replaced the file. There is no way back, so this is repeated, or the store fails. */
static int files_switch(struct sqlite_engine *s)
{
	char reason[PATH_MAX + STORE_REASON_MAX];
	struct kv_db *reader;
	int err;

	if (!s->switching) {
		compact_close_old(s->db);
		s->db = NULL;
		s->switching = true;
	}
	err = compact_sync_directory(s->path);
	if (err)
		snprintf(reason, sizeof(reason), "the directory of %s: %s", s->path,
			 strerror(-err));
	else
		err = writer_open(s, reason) ?:
					       kv_db_open(&s->config, KV_DB_READER, &reader, reason);
	if (err)
		return store_may_retry(err) ? err : engine_fail(&s->engine, err, reason);
	s->switching = false;
	s->new_reader = reader;
	return 0;
}

int sqlite_engine_replace(struct sqlite_engine *s)
{
	if (s->switching)
		return files_switch(s) ?: 1;
	if (s->new_reader || (s->old_reader && !s->linked && !compact_trim_old(s->old_reader)))
		return 1;
	compact_close_old(atomic_exchange(&s->old_reader, NULL));
	return 0;
}

static int op_reclaim(struct engine *e, enum store_shrink effort)
{
	struct sqlite_engine *s = sqlite_of(e);
	enum shrink_result result;
	struct stat file;

	s->linked = stat(s->path, &file) || file.st_nlink != 1;
	result = shrink_step(&s->shrink, s->db, effort != STORE_SHRINK_ROUTINE);
	if (result == SHRINK_REPLACED)
		return files_switch(s);
	if (result == SHRINK_DAMAGED)
		db_error(s, -EBADMSG, s->db);
	return result == SHRINK_FAILED ? -EAGAIN : 0;
}

/* --- the event loop -------------------------------------------------------------- */

/* The write-ahead log cannot restart during a read transaction, so that is kept short. */
static void read_end(void *ctx)
{
	struct sqlite_engine *s = ctx;

	if (!s->reading)
		return;
	env_timer_cancel(s->config.env, &s->read_timer);
	kv_db_run(s->reader, s->reader->commit);
	s->reading = false;
}

void sqlite_engine_follow(struct sqlite_engine *s)
{
	if (!s->new_reader)
		return;
	read_end(s);
	s->old_reader = s->reader;
	s->reader = atomic_exchange(&s->new_reader, NULL);
}

/* Each read of its own would lock and unlock a file. */
static struct kv_db *read_begin(struct sqlite_engine *s)
{
	if (s->config.env && !s->reading && !kv_db_run(s->reader, s->reader->begin)) {
		s->reading = true;
		env_timer_set(s->config.env, &s->read_timer, 0);
	}
	return s->reader;
}

void sqlite_engine_refresh(struct sqlite_engine *s)
{
	read_end(s);
	sqlite_engine_follow(s);
}

void sqlite_engine_uncache(struct sqlite_engine *s)
{
	sqlite3_db_release_memory(s->reader->sql);
}

static int op_get(struct engine *e, struct bytes key, struct buf *value)
{
	struct kv_db *db = read_begin(sqlite_of(e));
	struct kv_row row;
	int err;

	kv_db_seek(db->get, key);
	err = kv_db_next(db, db->get, &row) ?: kv_db_value(db, db->get, &row);
	if (!err)
		err = buf_append(value, row.value.data, row.value.len);
	kv_db_reset(db, db->get);
	return engine_read_failed(err) ? db_error(sqlite_of(e), err, db) : err;
}

/* The end is checked here: SQLite would read all of a long row to compare its key. */
static int merge_rows(struct kv_db *db, struct store_merge *m)
{
	struct kv_row row;
	int err;

	while (!(err = kv_db_next(db, db->scan, &row))) {
		if (m->to.len && bytes_cmp(row.key, m->to) >= 0)
			break;
		if (store_merge_row(m, row.key)) {
			err = kv_db_value(db, db->scan, &row);
			if (err)
				return err;
			store_merge_visit(m, row.key, row.value);
		}
		if (m->ended)
			return 0;
	}
	return err == -ENOENT ? 0 : err;
}

static int op_scan(struct engine *e, struct bytes from, struct store_merge *merge)
{
	struct kv_db *db = read_begin(sqlite_of(e));
	int err;

	kv_db_seek(db->scan, from);
	err = merge_rows(db, merge);
	kv_db_reset(db, db->scan);
	return err ? db_error(sqlite_of(e), err, db) : 0;
}

/* --- opening and closing ----------------------------------------------------------- */

static void op_close(struct engine *e)
{
	struct sqlite_engine *s = sqlite_of(e);

	shrink_abandon(&s->shrink);
	sqlite_engine_refresh(s);
	compact_close_old(s->old_reader);
	/* After a failure this may be a reader of a file that has been replaced. */
	compact_close_old(s->reader);
	kv_db_close(s->db);
}

static const struct engine_ops ops = { op_get, op_scan, op_commit, op_reclaim, op_usage, op_close };

int sqlite_engine_open(struct sqlite_engine *s, const struct store_sqlite_config *config,
		       char *reason)
{
	int err;

	s->engine.ops = &ops;
	s->config = *config;
	s->shrink = (struct shrink){ .config = &s->config, .step_ns = SHRINK_STEP_NS };
	s->read_timer = (struct env_timer){ .fire = read_end, .ctx = s };
	err = kv_db_open(config, KV_DB_WRITER, &s->db, reason);
	if (err == -EPROTO) {
		err = migrate_sqlite2(config, reason);
		err = err ?: kv_db_open(config, KV_DB_WRITER, &s->db, reason);
	}
	if (err)
		return err;
	/* A compaction must replace the file itself, not a symbolic link to it. */
	snprintf(s->path, sizeof(s->path), "%s", sqlite3_db_filename(s->db->sql, "main"));
	s->config.path = s->path;
	s->had_journal = s->db->had_journal;
	/* Only now is it certain that no other process has the database. */
	compact_clean(s->path);
	return writer_open(s, reason) ?: kv_db_open(&s->config, KV_DB_READER, &s->reader, reason);
}
