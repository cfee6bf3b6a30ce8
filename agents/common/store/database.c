// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/database.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/store/batch.h>
#include <common/store/convert.h>

#define PENDING_BYTES_MAX (16ULL * 1024 * 1024)
#define LAZY_NS		  (5 * 1000000ULL)
/* Calls of store_sqlite_shrink() that are ignored after a failed attempt. */
#define SHRINK_BACKOFF	  60

/*
 * @pending, the uncommitted rows, belongs to the event loop, which also sets the @effort of reclaiming.
 * The writer publishes @usage, and makes the loop skip @backoff steps. Either thread may set @error
 * and find the database @damaged. @lock protects @usage and @error.
 */
struct store_sqlite {
	struct store store;
	struct store_writer writer;
	struct store_map pending;
	uint64_t next_seq;
	struct engines *engines;
	bool journal;
	_Atomic bool damaged;
	_Atomic bool patches;
	_Atomic uint32_t backoff;
	_Atomic enum store_shrink effort;
	pthread_mutex_t lock;
	struct engine_usage usage;
	char error[STORE_REASON_MAX];
};

static struct store_sqlite *database_of(struct store *store)
{
	return caa_container_of(store, struct store_sqlite, store);
}

static void error_record(void *ctx, int err, const char *reason)
{
	struct store_sqlite *s = ctx;

	pthread_mutex_lock(&s->lock);
	snprintf(s->error, sizeof(s->error), "%.*s", STORE_REASON_MAX - 1, reason);
	pthread_mutex_unlock(&s->lock);
	if (err == -EBADMSG)
		s->damaged = true;
}

/* --- the writer's thread --------------------------------------------------------- */

/* After a commit, an eager step can at least empty the engine's own log. */
static void usage_publish(struct store_sqlite *s, bool committed)
{
	struct engine *engine = engines_writer(s->engines);
	struct engine_usage usage;

	if (!s->journal)
		return;
	usage = engine->ops->usage(engine);
	usage.useful |= committed;
	/* The journal checks this for every write, so it is not under the lock. */
	s->patches = usage.patches;
	pthread_mutex_lock(&s->lock);
	s->usage = usage;
	pthread_mutex_unlock(&s->lock);
}

static int reclaim(struct store_sqlite *s)
{
	int err = engines_reclaim(s->engines, s->effort);

	if (err != -EAGAIN)
		return err;
	s->backoff = SHRINK_BACKOFF;
	return 0;
}

/* store_sqlite_shrink() wakes the writer without jobs. */
static int database_commit(void *ctx, struct cds_list_head *jobs)
{
	struct store_sqlite *s = ctx;
	struct engine *engine = engines_writer(s->engines);
	int err = cds_list_empty(jobs) ? reclaim(s) : engine->ops->commit(engine, jobs);

	if (!err)
		usage_publish(s, !cds_list_empty(jobs));
	return err;
}

/* --- the loop's thread ----------------------------------------------------------- */

static void batch_free(struct engine_batch *b)
{
	for (uint32_t i = 0; i < b->n; i++)
		store_item_put(b->items[i]);
	free(b);
}

/* The database shows the batch by now: take out of the map what no later batch wrote again. */
static void database_release(void *ctx, struct store_job *job)
{
	struct engine_batch *b = caa_container_of(job, struct engine_batch, job);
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

static int database_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_sqlite *s = database_of(store);
	const struct store_item *item;
	struct engine *engine;

	if (store_writer_failed(&s->writer))
		return -EIO;
	item = store_map_get(&s->pending, key);
	if (item)
		return item->del ? -ENOENT :
				   buf_append(value, store_item_value(item).data, item->value_len);
	engine = engines_reader(s->engines);
	return engine->ops->get(engine, key, value);
}

static int database_scan(struct store *store, struct bytes from, struct bytes to,
			 store_visit_fn visit, void *ctx)
{
	struct store_sqlite *s = database_of(store);
	struct store_merge m = { .map = { &s->pending }, .to = to, .visit = visit, .ctx = ctx };
	struct engine *engine;
	int err;

	if (store_writer_failed(&s->writer))
		return -EIO;
	store_merge_from(&m, from);
	engine = engines_reader(s->engines);
	err = engine->ops->scan(engine, from, &m);
	if (err)
		return err;
	store_merge_rest(&m);
	return 0;
}

static int database_submit(struct store *store, const struct store_op *ops, uint32_t n,
			   struct store_ticket *ticket)
{
	struct store_sqlite *s = database_of(store);
	struct engine_batch *b;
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

static const struct store_ops database_ops = {
	.get = database_get,
	.scan = database_scan,
	.submit = database_submit,
};

/* --- opening and closing ----------------------------------------------------------- */

static void db_close(struct store_sqlite *s)
{
	engines_close(s->engines);
	pthread_mutex_destroy(&s->lock);
	free(s);
}

int store_sqlite_open(const struct store_sqlite_config *config, struct store_sqlite **out,
		      char *reason)
{
	struct store_writer_config writer = {
		.commit = database_commit,
		.release = database_release,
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
	s->store.ops = &database_ops;
	s->next_seq = 1;
	pthread_mutex_init(&s->lock, NULL);
	s->journal = config->journal;
	err = engines_open(config, &(struct engine_errors){ error_record, s }, &s->engines, reason);
	if (!err) {
		usage_publish(s, true);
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
	/* A checkpoint in the last commit would wait for an open read transaction. */
	engines_refresh(s->engines);
	store_writer_stop(&s->writer);
	store_map_clear(&s->pending);
	db_close(s);
}

bool store_sqlite_had_journal(const struct store_sqlite *s)
{
	return engines_had_journal(s->engines);
}

struct store *store_sqlite_store(struct store_sqlite *s)
{
	return &s->store;
}

void store_sqlite_poll(struct store_sqlite *s)
{
	/* What leaves the map is read from the database, as it is now. */
	engines_refresh(s->engines);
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
	pthread_mutex_lock(&s->lock);
	memcpy(reason, s->error, sizeof(s->error));
	pthread_mutex_unlock(&s->lock);
	return *reason;
}

int store_sqlite_full(struct store_sqlite *s)
{
	return store_writer_full(&s->writer);
}

static struct engine_usage usage_of(struct store_sqlite *s)
{
	struct engine_usage usage;

	pthread_mutex_lock(&s->lock);
	usage = s->usage;
	pthread_mutex_unlock(&s->lock);
	return usage;
}

void store_sqlite_shrink(struct store_sqlite *s, enum store_shrink effort)
{
	struct engine_usage usage = usage_of(s);
	bool due = usage.wanted || (effort != STORE_SHRINK_ROUTINE && usage.useful) ||
		   engines_pending(s->engines);

	s->effort = effort;
	if (s->backoff)
		s->backoff--;
	else if (due && !store_writer_full(&s->writer))
		store_writer_kick(&s->writer);
}

void store_sqlite_uncache(struct store_sqlite *s)
{
	engines_uncache(s->engines);
}

void store_sqlite_convert(struct store_sqlite *s)
{
	engines_convert(s->engines);
}

bool store_sqlite_converted(struct store_sqlite *s)
{
	return s->patches;
}

struct store_sqlite_space store_sqlite_space(struct store_sqlite *s)
{
	struct engine_usage usage = usage_of(s);
	struct store_sqlite_space space = { .used = usage.used,
					    .free = usage.free,
					    .rows = usage.rows };

	engines_describe(s->engines, &space);
	return space;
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
