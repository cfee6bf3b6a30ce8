// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Admission of commits. Owners refuse writes beyond what their logs and send queues buffer, so more
 * bytes in flight only turn into retries and timeouts. A manager therefore lets commits wait, oldest
 * first, before they lock anything. Short ones never wait, and those that take several batches
 * have a queue of their own, so neither waits for a much longer one.
 */
#include <kv/txn/txn_priv.h>

/* What a vote adds to a key and its value in an owner's log. */
#define VOTE_BYTES	 256
/* A commit is short if this many of its size are within the limit. */
#define SHORT_SHARE	 128
/* Commits of the second queue that run at once. */
#define LONG_MAX_RUNNING 4

static size_t commit_bytes(struct txn *txn)
{
	if (!txn_writes(txn))
		return 0;
	return txn->write_bytes + txn->key_bytes + (size_t)txn->key_n * VOTE_BYTES +
	       txn_scopes_bytes(txn);
}

static void queue_run(struct txns *t, struct txn_queue *q)
{
	while (!cds_list_empty(&q->waiting)) {
		struct txn *txn = cds_list_first_entry(&q->waiting, struct txn, waits);

		if (q->bytes + txn->queue_bytes > t->cfg.commit_bytes)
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
	struct txn_queue *q = &t->queue[is_long];

	if (txn->queue || bytes <= limit / SHORT_SHARE)
		return true;
	txn->queue = q;
	txn->queue_bytes = is_long ? limit / LONG_MAX_RUNNING : bytes;
	if (cds_list_empty(&q->waiting) && q->bytes + txn->queue_bytes <= limit) {
		CDS_INIT_LIST_HEAD(&txn->waits);
		q->bytes += txn->queue_bytes;
		return true;
	}
	t->count.queued++;
	txn_phase_set(txn, TXN_PAUSED);
	queue_insert(q, txn);
	return false;
}

/* A transaction with a queue ends. */
void txn_admit_end(struct txn *txn)
{
	if (cds_list_empty(&txn->waits))
		txn->queue->bytes -= txn->queue_bytes;
	cds_list_del(&txn->waits);
	queue_run(txn->txns, txn->queue);
}
