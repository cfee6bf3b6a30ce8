// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/runner/session.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <kv/runner/contention.h>
#include <kv/runner/runner.h>

/* What a key adds to its length toward TXN_SMALL_KEY_BYTES. */
#define KEY_OVERHEAD   16
/* When a write fails because of an outage, so do those that have waited this long. */
#define OUTAGE_WAIT_NS ENV_SEC
/* A batch is split when it has waited this long for others. */
#define BATCH_WAIT_NS  (250 * ENV_MS)

_Static_assert(WRITE_BATCH_MAX <= TXN_SMALL_KEYS && WRITE_BATCH_BYTES <= TXN_SMALL_BYTES,
	       "a batch must be a small transaction");

/**
 * struct write_batch - puts and deletes that commit together
 * @request: waits for other batches
 * @job: holds the keys; the attempts are those of @run
 * @session: where it belongs
 * @writes: the first one has the slot
 * @bytes: their sum
 * @hashes: of the keys of @steps
 * @reservations: one for each write, after @steps
 * @run: the transaction
 * @steps: the last write of each key
 */
struct write_batch {
	struct kv_request request;
	struct kv_job job;
	struct kv_session *session;
	struct cds_list_head writes;
	size_t bytes;
	uint64_t hashes[WRITE_BATCH_MAX];
	struct kv_reservation *reservations;
	struct txn_run run;
	struct txn_step steps[];
};

static struct kv_write *first_of(struct cds_list_head *list)
{
	return cds_list_first_entry(list, struct kv_write, node);
}

static struct env *env_of(const struct kv_session *s)
{
	return s->all->combiner.env;
}

static bool is_outage(int status)
{
	return status == -ETIMEDOUT || status == -EHOSTUNREACH || status == -EAGAIN ||
	       status == -ETIME;
}

static bool may_start(const struct kv_session *s, bool txn)
{
	return !s->running || (txn && (s->txns || MUTANT(session_txn_passes)));
}

static bool is_full(const struct kv_session *s)
{
	return s->count >= WRITE_QUEUE_MAX || s->bytes >= WRITE_QUEUE_BYTES;
}

static void schedule(struct kv_session *s)
{
	if (s->count && !env_timer_armed(&s->timer))
		env_timer_set(env_of(s), &s->timer, 0);
}

static void write_remove(struct kv_write *w)
{
	struct kv_session *s = w->session;
	bool was_full = is_full(s);

	cds_list_del(&w->node);
	s->bytes -= w->bytes;
	if (!--s->count)
		env_timer_cancel(env_of(s), &s->timer);
	if (was_full && !is_full(s))
		s->all->ops->full(s, false);
}

/* End the batch, and return its writes to the head of the queue. */
static void batch_dissolve(struct kv_session *s)
{
	struct combiner *c = &s->all->combiner;
	struct write_batch *b = s->batch;

	s->batch = NULL;
	cds_list_splice(&b->writes, MUTANT(session_split_to_tail) ? s->queue.prev : &s->queue);
	txn_run_stop(s->all->txns, &b->run);
	txn_retry_cancel(&b->job.retry);
	combine_plug(c);
	combine_cancel(&b->request);
	combine_end(&b->job);
	combine_unplug(c);
	s->all->ops->free(b);
	kv_session_leave(s);
}

/* The batch has changed nothing. */
static void batch_split(void *ctx)
{
	struct write_batch *b = ctx;
	struct kv_session *s = b->session;
	struct kv_write *w;

	s->all->batches_split++;
	cds_list_for_each_entry(w, &b->writes, node)
		w->kind = KV_ALONE;
	s->all->ops->release(first_of(&b->writes));
	batch_dissolve(s);
}

static void batch_done(struct txn_run *run)
{
	struct write_batch *b = run->ctx;
	struct kv_session *s = b->session;
	const struct kv_session_ops *ops = s->all->ops;

	if (run->status && !is_outage(run->status)) {
		batch_split(b);
		return;
	}
	ops->pin(s, true);
	kv_session_failed(s, run->status);
	while (!cds_list_empty(&b->writes)) {
		struct kv_write *w = first_of(&b->writes);

		s->all->batched += !run->status;
		write_remove(w);
		ops->end(w, run->status, true);
	}
	batch_dissolve(s);
	ops->pin(s, false);
}

static struct write_batch *batch_of(struct kv_request *request)
{
	return caa_container_of(request, struct write_batch, request);
}

static void batch_keys(struct kv_request *request, struct key_visit *visit)
{
	const struct write_batch *b = batch_of(request);

	for (uint32_t i = 0; i < b->run.steps_n; i++) {
		if (!combine_declare(visit, b->hashes[i], KEY_WRITE))
			return;
	}
}

static struct kv_job *batch_open(struct kv_request *request)
{
	return &batch_of(request)->job;
}

static struct kv_reservation *batch_reservation(struct kv_job *job)
{
	return &caa_container_of(job, struct write_batch, job)->reservations[job->reservations_n];
}

static void batch_wait(struct kv_request *request)
{
	struct write_batch *b = batch_of(request);

	if (env_timer_armed(&b->job.retry.timer))
		return;
	b->session->all->batches_waited++;
	txn_retry_after(&b->job.retry, BATCH_WAIT_NS, batch_split);
}

static void batch_admit(struct kv_job *job)
{
	struct write_batch *b = caa_container_of(job, struct write_batch, job);

	txn_retry_cancel(&job->retry);
	b->session->all->ops->admit(first_of(&b->writes), b->bytes);
}

/* Batches do not join each other: an outage of one session's keys would fail the writes of another. */
static const struct combine_ops batch_ops = {
	.keys = batch_keys,
	.open = batch_open,
	.reservation = batch_reservation,
	.wait = batch_wait,
	.start = batch_admit,
};

/* A write replaces an earlier one of its key, which no reader could see. */
static void batch_add(struct write_batch *b, struct kv_write *w)
{
	uint64_t hash = contention_hash(w->key);
	uint32_t i = 0;

	while (i < b->run.steps_n && (b->hashes[i] != hash || !bytes_eq(b->steps[i].key, w->key)))
		i++;
	if (i == b->run.steps_n)
		b->run.steps_n++;
	b->hashes[i] = hash;
	b->steps[i].kind = w->kind == KV_PUT ? TXN_WRITE : TXN_DELETE;
	b->steps[i].key = w->key;
	b->steps[i].value = w->value;
	b->steps[i].codec = runner_codec(b->session->all->txns);
	b->bytes += w->bytes;
	cds_list_del(&w->node);
	cds_list_add_tail(&w->node, &b->writes);
}

/* Return: how many writes at the head of the queue fit into a batch. */
static uint32_t batch_measure(struct kv_session *s)
{
	size_t bytes = 0, key_bytes = 0;
	struct kv_write *w;
	uint32_t n = 0;

	cds_list_for_each_entry(w, &s->queue, node) {
		bytes += w->bytes;
		key_bytes += w->key.len + KEY_OVERHEAD;
		if (w->kind > KV_DELETE || w->value.len > DHT_INLINE_MAX || n == WRITE_BATCH_MAX ||
		    key_bytes > TXN_SMALL_KEY_BYTES || bytes > WRITE_BATCH_BYTES)
			break;
		n++;
	}
	return n;
}

/* Return: false if the first write of the queue has to run alone. */
static bool batch_start(struct kv_session *s)
{
	uint32_t n = batch_measure(s);
	size_t each = sizeof(struct txn_step) + sizeof(struct kv_reservation);
	struct write_batch *b = n > 1 ? s->all->ops->alloc(1, sizeof(*b) + n * each) : NULL;

	if (!b)
		return false;
	b->session = s;
	b->reservations = (struct kv_reservation *)&b->steps[n];
	b->run =
		(struct txn_run){ .done = batch_done, .ctx = b, .steps = b->steps, .strict = true };
	txn_retry_init(&b->job.retry, env_of(s), b);
	CDS_INIT_LIST_HEAD(&b->writes);
	for (uint32_t i = 0; i < n; i++)
		batch_add(b, first_of(&s->queue));
	s->batch = b;
	kv_session_enter(s, false);
	combine_submit(&s->all->combiner, &b->request);
	return true;
}

/* Otherwise each write of the queue would take a timeout of its own, one after the other. */
static void queue_fail(struct kv_session *s)
{
	int status = s->failed;

	s->failed = 0;
	while (!cds_list_empty(&s->queue)) {
		struct kv_write *w = first_of(&s->queue);

		if (is_outage(status) && env_now(env_of(s)) - w->since_ns < OUTAGE_WAIT_NS)
			return;
		s->all->abandoned++;
		write_remove(w);
		s->all->ops->end(w, status, false);
	}
}

static void queue_run(void *ctx)
{
	struct kv_session *s = ctx;
	const struct kv_session_ops *ops = s->all->ops;

	ops->pin(s, true);
	while (!cds_list_empty(&s->queue)) {
		struct kv_write *w = first_of(&s->queue);

		if (s->failed) {
			queue_fail(s);
		} else if (!may_start(s, w->kind == KV_TXN)) {
			break;
		} else if (!batch_start(s)) {
			cds_list_del_init(&w->node);
			kv_session_enter(s, w->kind == KV_TXN);
			ops->admit(w, 0);
		}
	}
	s->failed = 0;
	ops->pin(s, false);
}

/* Does it wait for a slot to run alone? It is in no list then, and counts as running. */
static bool awaits_slot(struct kv_write *w)
{
	return cds_list_empty(&w->node);
}

void kv_session_admitted(struct kv_write *w)
{
	struct kv_session *s = w->session;
	const struct kv_session_ops *ops = s->all->ops;

	if (!awaits_slot(w)) {
		xassert(w == first_of(&s->batch->writes));
		if (txn_run_start(s->all->txns, &s->batch->run))
			batch_split(s->batch);
		return;
	}
	ops->pin(s, true);
	write_remove(w);
	ops->start(w);
	kv_session_leave(s);
	ops->pin(s, false);
}

void kv_session_cancel(struct kv_write *w)
{
	struct kv_session *s = w->session;

	if (awaits_slot(w)) {
		kv_session_leave(s);
	} else if (s->batch) {
		s->all->ops->release(first_of(&s->batch->writes));
		batch_dissolve(s);
	}
	write_remove(w);
	if (!MUTANT(session_gap))
		kv_session_failed(s, -ECONNRESET);
}

bool kv_session_ready(const struct kv_session *s, bool txn)
{
	return !s->count && may_start(s, txn);
}

void kv_session_submit(struct kv_sessions *all, struct kv_session *s, struct kv_write *w)
{
	bool was_full = is_full(s);

	if (!s->count) {
		s->all = all;
		s->failed = 0;
		s->timer = (struct env_timer){ .fire = queue_run, .ctx = s };
		CDS_INIT_LIST_HEAD(&s->queue);
	}
	w->session = s;
	w->since_ns = env_now(env_of(s));
	cds_list_add_tail(&w->node, &s->queue);
	s->count++;
	s->bytes += w->bytes;
	if (!was_full && is_full(s))
		all->ops->full(s, true);
	if (may_start(s, w->kind == KV_TXN))
		schedule(s);
}

void kv_session_enter(struct kv_session *s, bool txn)
{
	s->running++;
	s->txns = txn;
}

void kv_session_leave(struct kv_session *s)
{
	xassert(s->running);
	if (!--s->running)
		schedule(s);
}

void kv_session_failed(struct kv_session *s, int status)
{
	if (status == -ECONNRESET || (is_outage(status) && !s->failed)) {
		s->failed = status;
		schedule(s);
	}
}

void kv_sessions_init(struct kv_sessions *all, struct env *env, struct txns *txns,
		      const struct kv_session_ops *ops)
{
	all->ops = ops;
	all->txns = txns;
	combine_init(&all->combiner, env, &batch_ops, all->bucket, SESSION_BUCKETS);
}
