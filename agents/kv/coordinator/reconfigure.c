// SPDX-License-Identifier: GPL-2.0-or-later
/* Connects the key store to changes of the replica count, and restarts what is in flight across one. */
#include <kv/coordinator/txn_priv.h>

#include <kv/coordinator/read/dht_priv.h>
#include <overlay/ring/reconfigure/reconfigure.h>

static bool has_requests(const struct txn *txn)
{
	return txn->used && txn->phase != TXN_OPEN && txn->phase != TXN_DEAD &&
	       (txn->phase != TXN_PAUSED || txn->large);
}

static bool committing(void *ctx)
{
	const struct txns *t = ctx;

	for (const struct txn *txn = t->txn; txn < t->txn + t->cfg.txns_max; txn++) {
		if (has_requests(txn) && txn->phase != TXN_LOCATE && txn->phase != TXN_CHECK)
			return true;
	}
	return false;
}

/*
 * All votes were decided before the change. If this manager has not decided, only recovery can have
 * committed the transaction. The owners then still had its votes, and the grid record covers its counter.
 */
static int outcome(const struct txn *txn)
{
	const struct txns *t = txn->txns;
	int status = txn->status;

	if ((txn->large && txn_large_decided(txn, &status)) || txn->phase == TXN_DECIDE)
		return status;
	if (txn->phase == TXN_LOCATE || txn->phase == TXN_CHECK || !txn->vote.prepare_ns ||
	    MUTANT(reconfigure_recovered_repeated))
		return -ECANCELED;
	if (txn->id.counter <= reconfigure_record(t->ring)->recovered ||
	    env_now(t->env) - txn->vote.prepare_ns > TXN_CLAIM_NS)
		return -ETIMEDOUT;
	return -ECANCELED;
}

static void read_restart(struct dht_task *task)
{
	for (uint32_t i = 0; i < task->replicas; i++)
		dht_rpc_release(&task->leg[i].rpc);
	dht_leg_init(task, ring_replicas(task->dht->ring));
	if (task->lookup)
		dht_owners_begin(task);
	else if (task->range)
		dht_range_restart(task);
	else if (!task->gather)
		dht_read_restart(task);
}

/*
 * The pause must not use up default timeouts. A client agent does not know when it began, and new leases
 * and conflicts follow it, so each request in flight gets the default time once more.
 */
static void deadlines_extend(struct txns *t)
{
	const struct dht_reads *reads = t->dht->reads;

	for (struct dht_task *task = reads->task; task < reads->task + reads->task_n; task++) {
		if (task->used && !task->dead && task->op && !task->op->timeout_ns)
			task->deadline_ns += t->dht->cfg.op_ns;
	}
	for (struct txn *txn = t->txn; txn < t->txn + t->cfg.txns_max; txn++) {
		if (txn->used && txn->exec.patient && txn->deadline_ns != UINT64_MAX)
			txn_extend(txn, t->cfg.txn_ns);
		/* Redis commands and topics add this to the time for their further attempts. */
		if (txn->used && txn->commit)
			txn->commit->queued_ns += t->cfg.txn_ns;
	}
}

static void adopted(void *ctx)
{
	struct txns *t = ctx;
	const struct dht_reads *reads = t->dht->reads;
	uint64_t last = t->gen;

	if (!MUTANT(reconfigure_pause_counts))
		deadlines_extend(t);
	rpc_discard(t->dht->rpc);
	dht_cache_clear(t->dht);
	for (struct dht_task *task = reads->task; task < reads->task + reads->task_n; task++) {
		if (task->used && !task->dead && !MUTANT(reconfigure_reads_continue))
			read_restart(task);
	}
	/* A client may begin its next attempt from within txn_end(). */
	for (struct txn *txn = t->txn; txn < t->txn + t->cfg.txns_max; txn++) {
		if (has_requests(txn) && txn->op >> 16 <= last &&
		    !MUTANT(reconfigure_commits_continue))
			txn_end(txn, outcome(txn));
	}
}

static bool drained(void *ctx, uint64_t *recovered)
{
	return replica_drained(((struct txns *)ctx)->dht->replica, recovered);
}

static int merge(void *ctx, struct bytes key, struct bytes have, struct bytes other, bool served,
		 struct buf *out)
{
	return replica_item_merge(((struct txns *)ctx)->dht->replica, key, have, other, served,
				  out);
}

void txn_reconfigure_init(struct txns *t)
{
	reconfigure_user_set(t->ring,
			     &(struct reconfigure_user){ t, committing, drained, merge, adopted });
}
