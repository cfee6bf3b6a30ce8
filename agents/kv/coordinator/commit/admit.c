// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Admission of commits. Owners refuse writes beyond what their logs and send queues buffer, so more
 * bytes in flight only turn into retries and timeouts. A manager therefore lets commits wait, oldest
 * first, before they lock anything. There are three queues by size, so no commit waits for a much
 * longer one.
 *
 * Any number of managers may share an owner, so the limit is a congestion window, as in TCP: it grows
 * while votes arrive quickly, and is halved when they do not.
 *
 * A key takes a limited number of read locks, and commits that exceed it abort each other. Those that read
 * such a crowded key go through a fourth queue, whose window is also halved when an owner reports that.
 */
#include <kv/coordinator/txn_priv.h>

#include <common/base/crc32c.h>

/* What a vote adds to a key and its value in an owner's log. */
#define VOTE_BYTES	   256
/* A commit is short if this many of its size are within the limit. */
#define SHORT_SHARE	   128
/* Long commits that run at once. */
#define LONG_MAX_RUNNING   4
/* Shares of the largest window: the first one, and the smallest, which is also the growth per round trip. */
#define FIRST_SHARE	   8
#define STEP_SHARE	   32
/* Votes are slow if they take this much more than twice the shortest time, which counts up to FASTEST_NS. */
#define SLOW_NS		   (100 * ENV_MS)
#define FASTEST_NS	   (200 * ENV_MS)
/* After this time without commits, a window says nothing about the owners' load. */
#define IDLE_NS		   ENV_SEC
/* A commit that reads a crowded key takes at least this share of the limit; the step of that window. */
#define CROWDED_SHARE	   64
#define CROWDED_STEP_SHARE (4 * CROWDED_SHARE)
/* Votes may also take these round trips, in which TCP repairs losses, but at most this time. */
#define SLOW_ROUND_TRIPS   8
#define SLOW_DISTANT_NS	   ENV_SEC

static bool is_crowded_queue(const struct txn *txn)
{
	return txn->admit.queue == &txn->txns->queue[TXN_QUEUE_CROWDED];
}

/* Over a longer path, the same load on the owners takes more bytes in flight. A key's locks are as few. */
static size_t window_scale(const struct txn *txn)
{
	if (is_crowded_queue(txn))
		return 1;
	return min_u64(1 + 2 * txn->txns->dht->farthest_ns / DHT_DISTANT_NS, FIRST_SHARE);
}

/* A key stays crowded until no commit has had to wait, or was refused, for IDLE_NS. */
static bool reads_crowded_key(struct txn *txn)
{
	struct txns *t = txn->txns;

	for (uint32_t i = 0; i < txn->table.key_n; i++) {
		const struct txn_part *p = txn_part_at(txn, i);
		struct txn_hot *hot;
		uint32_t mark;

		if (p->write)
			continue;
		mark = crc32c(0, p->key.data, p->key.len);
		hot = &t->crowded[mark % TXN_LEADS];
		if (hot->mark != mark || env_now(t->env) >= hot->until_ns)
			continue;
		if (!cds_list_empty(&t->queue[TXN_QUEUE_CROWDED].waiting))
			hot->until_ns = env_now(t->env) + IDLE_NS;
		return true;
	}
	return false;
}

static size_t commit_bytes(struct txn *txn)
{
	if (!txn_writes(txn))
		return 0;
	return txn->table.write_bytes + txn->table.key_bytes +
	       (size_t)txn->table.key_n * VOTE_BYTES + txn_scopes_bytes(txn);
}

static bool queue_fits(const struct txn_queue *q, const struct txn *txn)
{
	size_t active = q->bytes - q->blocked;

	return q->bytes + txn->admit.queue_bytes <= txn->txns->cfg.commit_bytes &&
	       (!active || active + txn->admit.queue_bytes <= q->window);
}

static void queue_run(struct txns *t, struct txn_queue *q)
{
	while (!cds_list_empty(&q->waiting)) {
		struct txn *txn = cds_list_first_entry(&q->waiting, struct txn, admit.waits);

		if (!queue_fits(q, txn))
			return;
		cds_list_del_init(&txn->admit.waits);
		q->bytes += txn->admit.queue_bytes;
		/* The wait counts toward the deadline only while no commit succeeds. */
		if (q->progress_ns > txn->vote.phase_ns) {
			txn->commit->queued_ns = q->progress_ns - txn->vote.phase_ns;
			txn_extend(txn, txn->commit->queued_ns);
		}
		env_timer_set(t->env, &txn->timer, 0);
	}
}

/* A further attempt keeps its age, so what it has read does not become stale in the queue. */
static void queue_insert(struct txn_queue *q, struct txn *txn)
{
	struct cds_list_head *after = q->waiting.prev;

	while (after != &q->waiting &&
	       cds_list_entry(after, struct txn, admit.waits)->age > txn->age)
		after = after->prev;
	cds_list_add(&txn->admit.waits, after);
}

static void queue_choose(struct txn *txn, size_t bytes)
{
	size_t limit = txn->txns->cfg.commit_bytes;
	enum txn_queue_kind kind = bytes > limit / SHORT_SHARE ? TXN_QUEUE_MEDIUM : TXN_QUEUE_SHORT;

	if (bytes > limit / 2) {
		kind = TXN_QUEUE_LONG;
		bytes = limit / LONG_MAX_RUNNING;
	} else if (txn->table.key_n > 1 && reads_crowded_key(txn)) {
		kind = TXN_QUEUE_CROWDED;
		bytes = bytes > limit / CROWDED_SHARE ? bytes : limit / CROWDED_SHARE;
	}
	txn->admit.queue = &txn->txns->queue[kind];
	txn->admit.queue_bytes = bytes;
}

/* Return: false if the commit has to wait. It then continues with txn_commit_on(). */
bool txn_admit(struct txn *txn)
{
	size_t bytes = commit_bytes(txn);
	struct txns *t = txn->txns;
	size_t limit = t->cfg.commit_bytes;
	struct txn_queue *q;

	if (txn->admit.queue || !bytes)
		return true;
	queue_choose(txn, bytes);
	q = txn->admit.queue;
	if (!q->window)
		q->fastest_ns = FASTEST_NS;
	if (!q->window || (!q->bytes && env_now(t->env) > q->progress_ns + IDLE_NS))
		q->window = limit / FIRST_SHARE * window_scale(txn);
	if (cds_list_empty(&q->waiting) && queue_fits(q, txn)) {
		CDS_INIT_LIST_HEAD(&txn->admit.waits);
		q->bytes += txn->admit.queue_bytes;
		return true;
	}
	t->count.queued++;
	txn_phase_set(txn, TXN_PAUSED);
	queue_insert(q, txn);
	return false;
}

static void blocked_set(struct txn *txn, size_t bytes)
{
	txn->admit.queue->blocked += bytes - txn->admit.blocked_bytes;
	txn->admit.blocked_bytes = bytes;
}

/* An admitted commit is still waiting. If its own keys are the cause, others may use its share. */
void txn_admit_waits(struct txn *txn)
{
	struct txns *t = txn->txns;

	if ((!txn->vote.conflict || is_crowded_queue(txn)) &&
	    env_now(t->env) - txn->vote.phase_ns < t->cfg.ask_ns)
		return;
	blocked_set(txn, txn->admit.queue_bytes);
	queue_run(t, txn->admit.queue);
}

static size_t window_step(const struct txn *txn)
{
	return txn->txns->cfg.commit_bytes /
	       (is_crowded_queue(txn) ? CROWDED_STEP_SHARE : STEP_SHARE);
}

static void window_halve(const struct txn *txn)
{
	struct txn_queue *q = txn->admit.queue;
	size_t least = window_step(txn);

	/* Fewer short commits in flight would only make the messages smaller, and each of them dearer. */
	if (q == &txn->txns->queue[TXN_QUEUE_SHORT])
		least = txn->txns->cfg.commit_bytes / FIRST_SHARE;
	q->window = max_u64(q->window / 2, least);
	q->halved_ns = env_now(txn->txns->env);
}

/* An owner has no space for the transaction's read lock on @key. */
void txn_admit_crowded(struct txn *txn, struct bytes key)
{
	uint32_t mark = crc32c(0, key.data, key.len);
	struct txns *t = txn->txns;

	t->crowded[mark % TXN_LEADS] = (struct txn_hot){ mark, env_now(t->env) + IDLE_NS };
	if (!is_crowded_queue(txn) || txn->vote.phase_ns < txn->admit.queue->halved_ns)
		return;
	window_halve(txn);
	t->count.crowded++;
}

/* An admitted commit no longer waits for the votes that it requested at @txn->vote.phase_ns. */
void txn_admit_voted(struct txn *txn)
{
	struct txn_queue *q = txn->admit.queue;
	struct txns *t = txn->txns;
	size_t limit = t->cfg.commit_bytes, step = window_step(txn) * window_scale(txn);
	uint64_t took = env_now(t->env) - txn->vote.phase_ns;

	blocked_set(txn, 0);
	/* Earlier requests were sent with the larger window. */
	if (txn->vote.phase_ns < q->halved_ns || !took)
		return;
	/* Its keys are locked or their owners are down. That must not slow the commits of other keys. */
	if (txn->vote.conflict ? took >= SLOW_NS :
				 took >= max_u64(txn->vote.patience_ns, TXN_PATIENCE_NS))
		return;
	q->fastest_ns = took < q->fastest_ns ? took : q->fastest_ns;
	if (took > SLOW_NS + 2 * q->fastest_ns +
			   min_u64(SLOW_ROUND_TRIPS * t->dht->farthest_ns, SLOW_DISTANT_NS)) {
		window_halve(txn);
		t->dht->congested_ns = env_now(t->env);
		t->count.slowdowns++;
	} else if (2 * q->bytes >= q->window || !cds_list_empty(&q->waiting)) {
		q->window += (size_t)((uint64_t)step * txn->admit.queue_bytes / q->bytes);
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
	if (cds_list_empty(&txn->admit.waits))
		txn->admit.queue->bytes -= txn->admit.queue_bytes;
	cds_list_del(&txn->admit.waits);
	queue_run(txn->txns, txn->admit.queue);
}
