// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Admission of commits. Owners refuse writes beyond what their logs and send queues buffer, so more
 * bytes in flight only turn into retries and timeouts. A manager therefore lets commits wait, oldest
 * first, before they lock anything. There are three queues by size, so no commit waits for a much
 * longer one.
 *
 * Any number of managers may share an owner, so the limit is a congestion window, as in TCP: it grows
 * while votes arrive quickly, and is halved when they do not.
 */
#include <kv/txn/txn_priv.h>

/* What a vote adds to a key and its value in an owner's log. */
#define VOTE_BYTES	 256
/* A commit is short if this many of its size are within the limit. */
#define SHORT_SHARE	 128
/* Long commits that run at once. */
#define LONG_MAX_RUNNING 4
/* Shares of the largest window: the first one, and the smallest, which is also the growth per round trip. */
#define FIRST_SHARE	 8
#define STEP_SHARE	 32
/* Votes are slow if they take this much more than twice the shortest time, which counts up to FASTEST_NS. */
#define SLOW_NS		 (100 * ENV_MS)
#define FASTEST_NS	 (200 * ENV_MS)
/* After this time without commits, a window says nothing about the owners' load. */
#define IDLE_NS		 ENV_SEC

static size_t commit_bytes(struct txn *txn)
{
	if (!txn_writes(txn))
		return 0;
	return txn->write_bytes + txn->key_bytes + (size_t)txn->key_n * VOTE_BYTES +
	       txn_scopes_bytes(txn);
}

static bool queue_fits(const struct txn_queue *q, const struct txn *txn)
{
	size_t active = q->bytes - q->blocked;

	return q->bytes + txn->queue_bytes <= txn->txns->cfg.commit_bytes &&
	       (!active || active + txn->queue_bytes <= q->window);
}

static void queue_run(struct txns *t, struct txn_queue *q)
{
	while (!cds_list_empty(&q->waiting)) {
		struct txn *txn = cds_list_first_entry(&q->waiting, struct txn, waits);

		if (!queue_fits(q, txn))
			return;
		cds_list_del_init(&txn->waits);
		q->bytes += txn->queue_bytes;
		/* The wait counts toward the deadline only while no commit succeeds. */
		if (q->progress_ns > txn->phase_ns) {
			txn->commit->queued_ns = q->progress_ns - txn->phase_ns;
			txn_extend(txn, txn->commit->queued_ns);
		}
		env_timer_set(t->env, &txn->timer, 0);
	}
}

/* A further attempt keeps its age, so what it has read does not become stale in the queue. */
static void queue_insert(struct txn_queue *q, struct txn *txn)
{
	struct cds_list_head *after = q->waiting.prev;

	while (after != &q->waiting && cds_list_entry(after, struct txn, waits)->age > txn->age)
		after = after->prev;
	cds_list_add(&txn->waits, after);
}

/* Return: false if the commit has to wait. It then continues with txn_commit_on(). */
bool txn_admit(struct txn *txn)
{
	size_t bytes = commit_bytes(txn);
	struct txns *t = txn->txns;
	size_t limit = t->cfg.commit_bytes;
	bool is_long = bytes > limit / 2;
	struct txn_queue *q = &t->queue[TXN_QUEUE_SHORT];

	if (txn->queue || !bytes)
		return true;
	if (bytes > limit / SHORT_SHARE)
		q = &t->queue[is_long ? TXN_QUEUE_LONG : TXN_QUEUE_MEDIUM];
	txn->queue = q;
	txn->queue_bytes = is_long ? limit / LONG_MAX_RUNNING : bytes;
	if (!q->window)
		q->fastest_ns = FASTEST_NS;
	if (!q->window || (!q->bytes && env_now(t->env) > q->progress_ns + IDLE_NS))
		q->window = limit / FIRST_SHARE;
	if (cds_list_empty(&q->waiting) && queue_fits(q, txn)) {
		CDS_INIT_LIST_HEAD(&txn->waits);
		q->bytes += txn->queue_bytes;
		return true;
	}
	t->count.queued++;
	txn_phase_set(txn, TXN_PAUSED);
	queue_insert(q, txn);
	return false;
}

static void blocked_set(struct txn *txn, size_t bytes)
{
	txn->queue->blocked += bytes - txn->blocked_bytes;
	txn->blocked_bytes = bytes;
}

/* An admitted commit is still waiting. If its own keys are the cause, others may use its share. */
void txn_admit_waits(struct txn *txn)
{
	struct txns *t = txn->txns;

	if (!txn->conflict && env_now(t->env) - txn->phase_ns < t->cfg.ask_ns)
		return;
	blocked_set(txn, txn->queue_bytes);
	queue_run(t, txn->queue);
}

/* An admitted commit no longer waits for the votes that it requested at @txn->phase_ns. */
void txn_admit_voted(struct txn *txn)
{
	struct txn_queue *q = txn->queue;
	struct txns *t = txn->txns;
	size_t limit = t->cfg.commit_bytes, step = limit / STEP_SHARE;
	uint64_t now = env_now(t->env), took = now - txn->phase_ns;

	blocked_set(txn, 0);
	/* Earlier requests were sent with the larger window. */
	if (txn->phase_ns < q->halved_ns || !took)
		return;
	/* Its keys are locked or their owners are down. That must not slow the commits of other keys. */
	if (took >= (txn->conflict ? SLOW_NS : TXN_PATIENCE_NS))
		return;
	q->fastest_ns = took < q->fastest_ns ? took : q->fastest_ns;
	if (took > SLOW_NS + 2 * q->fastest_ns) {
		q->window = q->window / 2 > step ? q->window / 2 : step;
		q->halved_ns = now;
		t->count.slowdowns++;
	} else if (2 * q->bytes >= q->window || !cds_list_empty(&q->waiting)) {
		q->window += (size_t)((uint64_t)step * txn->queue_bytes / q->bytes);
		q->window = q->window < limit ? q->window : limit;
		queue_run(t, q);
	}
}

/* A transaction with a queue ends. */
void txn_admit_end(struct txn *txn)
{
	if (txn->phase == TXN_PREPARE)
		txn_admit_voted(txn);
	blocked_set(txn, 0);
	if (cds_list_empty(&txn->waits))
		txn->queue->bytes -= txn->queue_bytes;
	cds_list_del(&txn->waits);
	queue_run(txn->txns, txn->queue);
}
