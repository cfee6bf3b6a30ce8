// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/database.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/store/batch.h>
#include <common/store/merge.h>
#include <common/store/rocksdb/rocks.h>
#include <common/store/sqlite/shrink.h>
#include <common/store/writer.h>

#define PENDING_BYTES_MAX (16ULL * 1024 * 1024)
#define LAZY_NS		  (5 * 1000000ULL)
/* Calls of store_sqlite_shrink() that are ignored after a failed attempt. */
#define SHRINK_BACKOFF	  60
#define SHRINK_STEP_NS	  (200 * 1000000ULL)
/* Bytes of an SQLite file for each row, to estimate their number. */
#define ROW_BYTES	  256

/* A batch: its items are shared with the map of what is not committed. */
struct sqlite_batch {
	struct store_job job;
	uint64_t seq;
	uint64_t long_bytes;
	uint32_t n;
	struct store_item *items[];
};

/*
 * @reader and @pending belong to the loop's thread, @db and @shrink to the writer's. @turn ends
 * the transaction that reads of one turn of the loop share: it is @reading while that is open. Either
 * thread may find it @damaged. The writer publishes @used_bytes, @free_bytes, @rows, @converted, and
 * whether shrinking is @wanted, is @useful at all, or must wait for @backoff more calls.
 *
 * After a compaction the writer opens @new_reader. The loop exchanges its reader for that one, and leaves
 * @old_reader to the writer, which frees the old file; gradually, unless that is @linked elsewhere.
 *
 * With @rocks, both threads use that instead of their connections. It has all committed rows when it is
 * set. What an interrupted conversion has left is @swept by the first step, and not when the store is
 * opened: if the file was lost, the journal must refuse the start before any rows are deleted.
 */
struct store_sqlite {
	struct store store;
	struct store_sqlite_config config;
	struct store_writer writer;
	struct store_map pending;
	uint64_t next_seq;
	struct kv_db *reader;
	struct kv_db *_Atomic new_reader;
	struct kv_db *_Atomic old_reader;
	struct env_timer turn;
	bool reading;
	_Atomic bool damaged;
	_Atomic uint64_t used_bytes;
	_Atomic uint64_t free_bytes;
	_Atomic uint64_t rows;
	_Atomic bool converted;
	_Atomic bool wanted;
	_Atomic bool useful;
	_Atomic uint32_t backoff;
	_Atomic enum store_shrink effort;
	struct kv_db *db;
	struct rocks *_Atomic rocks;
	bool switching;
	bool swept;
	struct shrink shrink;
	bool linked;
	bool had_journal;
	pthread_mutex_t error_lock;
	char error[STORE_REASON_MAX];
	char path[PATH_MAX];
};

static struct store_sqlite *sqlite_of(struct store *store)
{
	return caa_container_of(store, struct store_sqlite, store);
}

/* Record an error and its @reason, which names the file. */
static int io_error(struct store_sqlite *s, int err, const char *reason)
{
	pthread_mutex_lock(&s->error_lock);
	snprintf(s->error, sizeof(s->error), "%.*s", STORE_REASON_MAX - 1, reason);
	pthread_mutex_unlock(&s->error_lock);
	if (err == -EBADMSG)
		s->damaged = true;
	return -EIO;
}

/* @err: of kv_db_error(). */
static int db_error(struct store_sqlite *s, int err, const struct kv_db *db)
{
	char reason[PATH_MAX + STORE_REASON_MAX];

	snprintf(reason, sizeof(reason), "%s: %s", s->path, db->error);
	return io_error(s, err, reason);
}

static int read_error(struct store_sqlite *s, int err)
{
	return s->rocks ? io_error(s, err, rocks_error()) : db_error(s, err, s->reader);
}

/* --- the writer's thread --------------------------------------------------------- */

static int commit_jobs(struct kv_db *db, struct cds_list_head *jobs)
{
	struct sqlite_batch *b = cds_list_first_entry(jobs, struct sqlite_batch, job.node);
	int err = kv_db_convert(db, b->long_bytes) ?: kv_db_run(db, db->begin);

	cds_list_for_each_entry(b, jobs, job.node) {
		for (uint32_t i = 0; i < b->n && !err; i++)
			err = kv_db_write(db, b->items[i]);
	}
	return err ?: commits_add(db);
}

static int commit_to_rocks(struct store_sqlite *s, struct cds_list_head *jobs)
{
	struct sqlite_batch *b;
	int err;

	cds_list_for_each_entry(b, jobs, job.node) {
		for (uint32_t i = 0; i < b->n; i++)
			rocks_write(s->rocks, b->items[i]);
	}
	err = rocks_commit(s->rocks);
	return !err || store_may_retry(err) ? err : io_error(s, err, rocks_error());
}

static void size_publish(struct store_sqlite *s, bool wal_used)
{
	struct shrink_size size;

	if (!s->config.journal)
		return;
	s->converted = s->db->format >= LONG_VALUES_FORMAT;
	if (s->rocks) {
		s->used_bytes = rocks_bytes(s->rocks);
		s->free_bytes = 0;
		s->rows = rocks_rows(s->rocks);
		s->wanted = true;
		return;
	}
	size = shrink_measure(s->db);
	s->used_bytes = size.used;
	s->free_bytes = size.free;
	s->rows = size.used / ROW_BYTES;
	s->wanted = shrink_wanted(&s->shrink, &size, false);
	s->useful = wal_used || shrink_wanted(&s->shrink, &size, true);
}

static int writer_open(struct store_sqlite *s, char *reason)
{
	int err = s->db ? 0 : kv_db_open(&s->config, KV_DB_WRITER, &s->db, reason);
	struct rocks *rocks;

	if (err || s->rocks || s->db->format != ROCKSDB_FORMAT)
		return err;
	err = rocks_open(sqlite3_db_filename(s->db->sql, "main"), false, &rocks, reason);
	if (!err)
		s->rocks = rocks;
	return err;
}

/* A compaction has replaced the file. There is no way back, so this is repeated, or the store fails. */
static int files_switch(struct store_sqlite *s)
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
		return store_may_retry(err) ? err : io_error(s, err, reason);
	s->switching = false;
	s->new_reader = reader;
	size_publish(s, false);
	return 0;
}

/* The writer was woken without jobs. */
static int sqlite_shrink(struct store_sqlite *s)
{
	bool eager = s->effort != STORE_SHRINK_ROUTINE;
	enum shrink_result result;
	struct stat file;

	if (s->switching)
		return files_switch(s);
	if (s->new_reader || (s->old_reader && !s->linked && !compact_trim_old(s->old_reader)))
		return 0;
	compact_close_old(atomic_exchange(&s->old_reader, NULL));
	if (s->rocks) {
		rocks_reclaim(s->rocks, eager, s->effort == STORE_SHRINK_FULL);
		size_publish(s, false);
		return 0;
	}
	if (!s->swept)
		rocks_remove(s->path);
	s->swept = true;
	s->linked = stat(s->path, &file) || file.st_nlink != 1;
	result = shrink_step(&s->shrink, s->db, eager);
	if (result == SHRINK_REPLACED)
		return files_switch(s);
	if (s->shrink.converting && s->shrink.convert_error == -EIO && *rocks_error())
		io_error(s, -EIO, rocks_error());
	if (result == SHRINK_FAILED)
		s->backoff = SHRINK_BACKOFF;
	if (result == SHRINK_DAMAGED)
		db_error(s, -EBADMSG, s->db);
	size_publish(s, false);
	return 0;
}

static int sqlite_commit(void *ctx, struct cds_list_head *jobs)
{
	struct store_sqlite *s = ctx;
	struct sqlite_batch *b;
	int err;

	if (cds_list_empty(jobs))
		return sqlite_shrink(s);
	if (s->rocks)
		return commit_to_rocks(s, jobs);
	err = commit_jobs(s->db, jobs);
	if (store_may_retry(err)) {
		shrink_abandon(&s->shrink);
		/* With no room for all of it the database is as it was. */
		return sqlite3_get_autocommit(s->db->sql) || !kv_db_exec(s->db, "ROLLBACK") ? err :
											      -EIO;
	}
	if (err)
		return db_error(s, err, s->db);
	cds_list_for_each_entry(b, jobs, job.node)
		shrink_committed(&s->shrink, s->db, b->items, b->n);
	size_publish(s, true);
	return 0;
}

/* --- the loop's thread ----------------------------------------------------------- */

static void batch_free(struct sqlite_batch *b)
{
	for (uint32_t i = 0; i < b->n; i++)
		store_item_put(b->items[i]);
	free(b);
}

/* Not for longer: the log of the database cannot begin anew while somebody reads. */
static void read_end(void *ctx)
{
	struct store_sqlite *s = ctx;

	if (!s->reading)
		return;
	env_timer_cancel(s->config.env, &s->turn);
	kv_db_run(s->reader, s->reader->commit);
	s->reading = false;
}

/* The old file lacks the batches that were committed after a compaction. */
static void reader_update(struct store_sqlite *s)
{
	if (!s->new_reader)
		return;
	read_end(s);
	s->old_reader = s->reader;
	s->reader = atomic_exchange(&s->new_reader, NULL);
}

/* Each read of its own would lock and unlock a file. */
static struct kv_db *read_begin(struct store_sqlite *s)
{
	reader_update(s);
	if (s->config.env && !s->reading && !kv_db_run(s->reader, s->reader->begin)) {
		s->reading = true;
		env_timer_set(s->config.env, &s->turn, 0);
	}
	return s->reader;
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

static int row_get(struct kv_db *db, struct bytes key, struct buf *value)
{
	struct kv_row row;
	int err;

	kv_db_seek(db->get, key);
	err = kv_db_next(db, db->get, &row) ?: kv_db_value(db, db->get, &row);
	if (!err)
		err = buf_append(value, row.value.data, row.value.len);
	kv_db_reset(db, db->get);
	return err;
}

static int sqlite_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_sqlite *s = sqlite_of(store);
	const struct store_item *item;
	int err;

	if (store_writer_failed(&s->writer))
		return -EIO;
	item = store_map_get(&s->pending, key);
	if (item)
		return item->del ? -ENOENT :
				   buf_append(value, store_item_value(item).data, item->value_len);
	err = s->rocks ? rocks_get(s->rocks, key, value) : row_get(read_begin(s), key, value);
	return !err || err == -ENOENT || err == -EMSGSIZE ? err : read_error(s, err);
}

/* The end is looked for here: SQLite would read all of a long row to compare its key. */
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

static int rows_scan(struct kv_db *db, struct bytes from, struct store_merge *m)
{
	int err;

	kv_db_seek(db->scan, from);
	err = merge_rows(db, m);
	kv_db_reset(db, db->scan);
	return err;
}

static bool merge_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct store_merge *m = ctx;

	if (store_merge_row(m, key))
		store_merge_visit(m, key, value);
	return !m->ended;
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
	err = s->rocks ? rocks_scan(s->rocks, from, to, merge_visit, &m) :
			 rows_scan(read_begin(s), from, &m);
	if (err)
		return read_error(s, err);
	store_merge_rest(&m);
	return 0;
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

static int db_setup(struct store_sqlite *s, char *reason)
{
	int err = writer_open(s, reason);

	if (err)
		return err;
	/* A compaction must replace the file itself, not a symbolic link to it. */
	snprintf(s->path, sizeof(s->path), "%s", sqlite3_db_filename(s->db->sql, "main"));
	s->config.path = s->path;
	s->had_journal = s->db->had_journal;
	/* Only now is it certain that no other process has the database. */
	compact_clean(s->path);
	size_publish(s, true);
	return kv_db_open(&s->config, KV_DB_READER, &s->reader, reason);
}

static void db_close(struct store_sqlite *s)
{
	shrink_abandon(&s->shrink);
	reader_update(s);
	compact_close_old(s->old_reader);
	/* After a failure this may be a reader of a file that has been replaced. */
	compact_close_old(s->reader);
	rocks_close(s->rocks);
	kv_db_close(s->db);
	pthread_mutex_destroy(&s->error_lock);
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
	pthread_mutex_init(&s->error_lock, NULL);
	s->config = *config;
	s->shrink = (struct shrink){ .config = &s->config, .step_ns = SHRINK_STEP_NS };
	s->turn = (struct env_timer){ .fire = read_end, .ctx = s };
	err = db_setup(s, reason);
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

void store_sqlite_remove(const char *path)
{
	static const char *const ends[] = { STORE_SQLITE_DURABLE, "-wal", "" };
	char name[PATH_MAX];

	for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++) {
		snprintf(name, sizeof(name), "%s%s", path, ends[i]);
		unlink(name);
	}
}

bool store_sqlite_had_journal(const struct store_sqlite *s)
{
	return s->had_journal;
}

struct store *store_sqlite_store(struct store_sqlite *s)
{
	return &s->store;
}

void store_sqlite_poll(struct store_sqlite *s)
{
	/* What leaves the map is read from the database, as it is now. */
	read_end(s);
	reader_update(s);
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

bool store_sqlite_error(struct store_sqlite *s, char *reason)
{
	pthread_mutex_lock(&s->error_lock);
	memcpy(reason, s->error, sizeof(s->error));
	pthread_mutex_unlock(&s->error_lock);
	return *reason;
}

int store_sqlite_full(struct store_sqlite *s)
{
	return store_writer_full(&s->writer);
}

void store_sqlite_shrink(struct store_sqlite *s, enum store_shrink effort)
{
	bool due = s->wanted || (effort != STORE_SHRINK_ROUTINE && s->useful) || s->old_reader ||
		   s->shrink.convert;

	s->effort = effort;
	if (s->backoff)
		s->backoff--;
	else if (due && !store_writer_full(&s->writer))
		store_writer_kick(&s->writer);
}

void store_sqlite_uncache(struct store_sqlite *s)
{
	sqlite3_db_release_memory(s->reader->sql);
}

void store_sqlite_convert(struct store_sqlite *s)
{
	s->shrink.convert = true;
}

bool store_sqlite_converted(struct store_sqlite *s)
{
	return s->converted;
}

struct store_sqlite_space store_sqlite_space(struct store_sqlite *s)
{
	return (struct store_sqlite_space){ .used = s->used_bytes,
					    .free = s->free_bytes,
					    .rows = s->rows,
					    .compactions = s->shrink.compacted,
					    .compactions_failed = s->shrink.abandoned,
					    .rocksdb = s->rocks,
					    .convert_error = s->shrink.convert_error };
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
