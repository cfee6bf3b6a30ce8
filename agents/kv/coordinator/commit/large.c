// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Transactions whose keys cannot all vote at once. They go through the ordinary phases one batch of keys
 * at a time, so their cost is linear and other requests are served in between.
 *
 * One that writes is anchored: its outcome is that of a single hidden key, the anchor.
 *
 *  1. Every key is locked by votes at a majority of its owners. These votes name only the anchor.
 *  2. The anchor is written, by Paxos Commit for that one key. This is the commit point.
 *  3. Every key is released: its owners apply the decision and delete their votes.
 *  4. When a majority has done so for every key, the anchor is deleted.
 *
 * An owner whose manager has failed (anchored.c) runs a ballot on the anchor alone, which aborts the
 * transaction unless step 2 has happened, and then does step 3 for the keys that it has votes for.
 */
#include <kv/coordinator/txn_priv.h>

#include <common/base/be.h>

/* Values in the batches of all large transactions of a node, in bytes. */
#define BATCH_BYTES    ((size_t)1024 * 1024)
/* Keys that a batch gets even if other large transactions use their share of the requests. */
#define BATCH_KEYS_MIN 8
/* Pause while the node has no free requests. */
#define BATCH_PAUSE_NS (2 * ENV_MS)
/* The last replica may lag this far, once. Otherwise its send queue would overflow. */
#define BATCH_SLACK_NS (250 * ENV_MS)
/* The send queue has space for a transaction of up to these keys and BATCH_BYTES. */
#define UNPACED_KEYS   (4 * TXN_BATCH_KEYS)

enum large_pass { PASS_CHECK, PASS_LOCK, PASS_ANCHOR, PASS_RELEASE };

/**
 * struct txn_large - progress of a large transaction
 * @pass: what is being done
 * @first: position of the current batch in the table of keys
 * @next: position of the next one
 * @asked: keys that were asked to vote
 * @status: result for the client, from PASS_RELEASE on
 * @anchor: memory of the anchor's key
 * @scan: for a recovery coordinator, which has no table of keys
 */
struct txn_large {
	enum large_pass pass;
	uint32_t first;
	uint32_t next;
	uint32_t asked;
	int status;
	uint8_t anchor[TXN_ANCHOR_LEN];
	struct txn_vote_scan *scan;
};

/* Does the transaction go at the speed of the slowest replica, however distant? */
bool txn_large_paced(const struct txn *txn)
{
	return txn->table.key_n > UNPACED_KEYS || txn->table.write_bytes > BATCH_BYTES;
}

static uint64_t batch_slack_ns(const struct txn *txn)
{
	return txn_recovers(txn) || txn->table.chunked || txn->table.key_n > TXN_BATCH_KEYS ?
		       BATCH_SLACK_NS :
		       TXN_GRACE_NS;
}

/* Make the anchor the only key that votes. */
static void anchor_load(struct txn *txn)
{
	txn_legs_put(txn);
	txn->vote.batching = false;
	txn->vote.slack_ns = TXN_GRACE_NS;
	txn->vote.patience_ns = TXN_PATIENCE_NS;
	txn->part[0] = (struct txn_part){ .key = bytes_of(txn->large->anchor, TXN_ANCHOR_LEN),
					  .value = bytes_str(""),
					  .write = true,
					  .split = true };
	txn->part_n = 1;
}

/* Return: 0 or -E2BIG. */
static int large_init(struct txn *txn, enum large_pass pass)
{
	struct txn_large *l = txn_mem(txn, sizeof(*l));
	const size_t at = sizeof(TXN_ANCHOR) - 1;

	if (!l || txn_parts_detach(txn))
		return -E2BIG;
	*l = (struct txn_large){ .pass = pass };
	memcpy(l->anchor, TXN_ANCHOR, at);
	be64_store(l->anchor + at, txn->id.counter);
	be64_store(l->anchor + at + 8, txn->id.writer);
	txn->large = l;
	txn->txns->large_n++;
	txn->part[0] =
		(struct txn_part){ .key = bytes_of(l->anchor, TXN_ANCHOR_LEN), .write = true };
	txn->part_n = 1;
	return txn_scope_make(txn);
}

/* Large transactions leave half of the node's requests, and most of an owner's writes, to the others. */
static uint32_t batch_keys(const struct txns *t)
{
	uint32_t half = t->legs.limit / 2, classes = ring_replicas(t->ring);
	uint32_t n = t->legs.used < half ? (half - t->legs.used) / classes : 0;

	n = n < t->cfg.writes_max / 4 ? n : t->cfg.writes_max / 4;
	return n < BATCH_KEYS_MIN ? BATCH_KEYS_MIN : n < TXN_BATCH_KEYS ? n : TXN_BATCH_KEYS;
}

/* Batches shrink with the congestion window (admit.c). */
static size_t batch_bytes(const struct txn *txn)
{
	const struct txns *t = txn->txns;
	uint64_t sharing = 1;

	/* A release sends no values, so a window that a distant link has narrowed does not apply to it. */
	if (txn->admit.queue != &t->queue[TXN_QUEUE_LONG] ||
	    (txn->large->pass == PASS_RELEASE && t->dht->farthest_ns))
		return BATCH_BYTES / t->large_n;
	/* One that has sent its last release has no values in flight. */
	for (const struct txn *other = t->txn; other < t->txn + t->cfg.txns_max; other++)
		sharing += other != txn && other->used && other->large && !other->vote.lazy;
	return (size_t)(BATCH_BYTES / sharing * txn->admit.queue->window / t->cfg.commit_bytes);
}

/* Copy the next keys of the table into @txn->part. */
static void batch_fill(struct txn *txn, uint32_t keys)
{
	struct txn_large *l = txn->large;
	uint32_t end = l->pass == PASS_RELEASE ? l->asked : txn->table.key_n, ranges = 0;
	size_t bytes = 0, most = batch_bytes(txn);

	l->first = l->next;
	while (l->next < end && txn->part_n < keys && bytes <= most) {
		const struct txn_part *p = txn_part_at(txn, l->next++);

		txn->part[txn->part_n++] = *p;
		bytes += p->key.len + (l->pass == PASS_CHECK ? 0 : p->value.len);
		if (l->pass == PASS_LOCK || l->status)
			bytes += p->deleted;
		/* An owner scans each range without a pause. */
		if (!p->range || l->pass == PASS_RELEASE)
			continue;
		bytes += p->of->scanned;
		if (++ranges == BATCH_KEYS_MIN)
			break;
	}
}

static void pause_for(struct txn *txn, uint64_t ns)
{
	txn_phase_set(txn, TXN_PAUSED);
	env_timer_set(txn->txns->env, &txn->timer, ns);
}

static void batch_ask(struct txn *txn)
{
	static const enum txn_phase phase[] = {
		[PASS_CHECK] = TXN_CHECK, [PASS_LOCK] = TXN_PREPARE, [PASS_RELEASE] = TXN_DECIDE
	};
	static const uint8_t what[] = { [PASS_CHECK] = WIRE_TXN_WHAT_CHECK,
					[PASS_LOCK] = WIRE_TXN_WHAT_PREPARE,
					[PASS_RELEASE] = WIRE_TXN_WHAT_DECIDE };
	struct txn_large *l = txn->large;

	txn->vote.batching = true;
	txn->vote.patience_ns = txn->txns->cfg.txn_ns;
	txn_phase_set(txn, phase[l->pass]);
	txn->vote.conflict = false;
	txn->deadline_ns = txn->vote.phase_ns + txn->vote.patience_ns;
	/* It ends by its patience, with an abort. */
	if (l->pass == PASS_LOCK)
		txn->deadline_ns = UINT64_MAX;
	/* The client's next request follows the last release to the owners, so it need not wait. */
	txn->vote.lazy = l->pass == PASS_RELEASE && !txn->vote.abort && !txn_recovers(txn) &&
			 l->next == l->asked;
	if (txn_ask(txn, what[l->pass])) {
		l->next = l->first;
		pause_for(txn, BATCH_PAUSE_NS);
		return;
	}
	if (l->pass == PASS_LOCK && l->next > l->asked)
		l->asked = l->next;
	if (txn->vote.lazy)
		txn_tell(txn, 0);
}

static void anchor_commit(struct txn *txn)
{
	anchor_load(txn);
	txn_phase_set(txn, TXN_PREPARE);
	txn->vote.prepare_ns = txn->vote.phase_ns;
	txn->deadline_ns = txn->vote.phase_ns + txn->txns->cfg.txn_ns;
	if (txn_ask(txn, WIRE_TXN_WHAT_PREPARE))
		pause_for(txn, BATCH_PAUSE_NS);
	else
		txn->large->pass = PASS_ANCHOR;
}

/* Nothing refers to the anchor any more: end the transaction and delete it. */
static void anchor_delete(struct txn *txn)
{
	struct txns *t = txn->txns;
	uint8_t key[TXN_ANCHOR_LEN];
	uint64_t counter = txn->id.counter;

	memcpy(key, txn->large->anchor, sizeof(key));
	txn_put(txn);
	txn_delete_hidden(t, bytes_of(key, sizeof(key)), counter);
}

static void pass_end(struct txn *txn)
{
	struct txn_large *l = txn->large;

	if (l->pass == PASS_CHECK) {
		txn_end(txn, 0);
	} else if (l->pass == PASS_LOCK) {
		anchor_commit(txn);
	} else if (txn->vote.abort || txn_recovers(txn)) {
		txn_end(txn, l->status);
	} else {
		txn_tell(txn, 0);
		anchor_delete(txn);
	}
}

static void lock_failed(struct txn *txn, int status)
{
	txn->vote.abort = true;
	txn_large_release(txn, status);
}

/* Begin the next batch, or what follows the last one. */
void txn_large_resume(struct txn *txn)
{
	struct txn_large *l = txn->large;
	bool more = false;

	txn_legs_put(txn);
	txn->part_n = 0;
	if (l->scan)
		more = txn_vote_scan_next(l->scan, batch_keys(txn->txns));
	else
		batch_fill(txn, batch_keys(txn->txns));
	if (txn->part_n)
		batch_ask(txn);
	else if (more)
		pause_for(txn, 0);
	else
		pass_end(txn);
}

/* Enough owners of each key of the batch have done what was asked. */
void txn_large_batch_done(struct txn *txn)
{
	bool all = true;

	for (uint32_t i = 0; i < txn->part_n; i++)
		all &= txn_answered(txn, i) == txn->classes;
	txn->vote.slack_ns = all ? batch_slack_ns(txn) : TXN_GRACE_NS;
	txn_progressed(txn);
	txn_large_resume(txn);
}

/* The outcome is certain: @status is for the client, and @txn->vote.abort for the owners. */
void txn_large_release(struct txn *txn, int status)
{
	struct txn_large *l = txn->large;

	l->pass = PASS_RELEASE;
	l->status = status;
	l->next = 0;
	txn->vote.slack_ns = batch_slack_ns(txn);
	if (MUTANT(txn_anchor_ignored) && txn_recovers(txn))
		txn->vote.abort = true;
	if (MUTANT(txn_anchor_dropped_early) && !txn->vote.abort && !txn_recovers(txn))
		txn_delete_hidden(txn->txns, bytes_of(l->anchor, TXN_ANCHOR_LEN), txn->id.counter);
	txn_large_resume(txn);
}

/* Key @bad of the batch is not locked at a majority, and the wait for that is over. */
void txn_large_refused(struct txn *txn, uint32_t bad)
{
	struct txn_large *l = txn->large;
	int err = 0;

	if (MUTANT(txn_anchor_early)) {
		txn_large_resume(txn);
		return;
	}
	if (txn->vote.no_space) {
		lock_failed(txn, -ENOSPC);
		return;
	}
	if (!txn->vote.regrow) {
		/* One refusal ends the wait early, when the other owners may only be slow. */
		bool early = !txn_votes_overdue(txn);
		bool reached = txn_answered(txn, bad) >= txn->majority || txn->vote.conflict;

		lock_failed(txn, early || reached ? -ECANCELED : -EHOSTUNREACH);
		return;
	}
	/* Owners want old chunks deleted too: add these, and repeat the batch. */
	txn->vote.regrow = false;
	for (uint32_t i = 0; i < txn->part_n && !err; i++) {
		struct txn_part *p = txn_part_at(txn, l->first + i);

		p->old_chunks = txn->part[i].old_chunks;
		err = txn_part_split(txn, p);
	}
	l->next = l->first;
	if (err)
		lock_failed(txn, txn_mem_status(txn, err));
	else
		txn_large_resume(txn);
}

/* Return: true, and the result for the client in @status, if the keys are being released. */
bool txn_large_decided(const struct txn *txn, int *status)
{
	if (txn->large->pass == PASS_RELEASE)
		*status = txn->large->status;
	return txn->large->pass == PASS_RELEASE;
}

/* A batch has passed its deadline. The owners recover what is left. */
void txn_large_late(struct txn *txn)
{
	txn_end(txn, txn->large->pass == PASS_RELEASE ? txn->large->status : -ETIMEDOUT);
}

/* The client has gone. Locks are not left behind: they would block others for seconds. */
void txn_large_abandon(struct txn *txn)
{
	if (txn->large->pass == PASS_CHECK)
		txn_put(txn);
	else if (txn->large->pass == PASS_LOCK)
		lock_failed(txn, -ECANCELED);
}

/* Commit a transaction that is not small. Return: 0 or -E2BIG. */
int txn_large_start(struct txn *txn, bool writes)
{
	int err;

	txn_legs_put(txn);
	/* Reading the ranges has put their owners into the cache. */
	while (txn_ranges_cut(txn))
		;
	if (writes && txn->table.piece_n > TXN_RANGES_MAX)
		return -E2BIG;
	if (txn->exec.doomed)
		return -ECANCELED;
	err = large_init(txn, writes ? PASS_LOCK : PASS_CHECK);
	if (err)
		return err;
	txn->txns->count.large++;
	txn->vote.slack_ns = batch_slack_ns(txn);
	txn_large_resume(txn);
	return 0;
}

static void vote_found(void *ctx, struct bytes key, bool write)
{
	struct txn *txn = ctx;

	txn->part[txn->part_n++] = (struct txn_part){ .key = key, .write = write };
}

/* Recover an anchored transaction for the keys that this node has votes for. */
void txn_large_settle(struct txn *txn)
{
	if (large_init(txn, PASS_ANCHOR)) {
		txn_put(txn);
		return;
	}
	anchor_load(txn);
	if (txn_legs_get(txn)) {
		txn_put(txn);
		return;
	}
	/* It fits into the slot of a transaction that has nothing else. */
	txn->large->scan = txn_mem(txn, txn_vote_scan_size());
	txn_vote_scan_init(txn->large->scan, txn->txns->dht->replica, &txn->id, vote_found, txn);
	txn_promise(txn, 2);
}
