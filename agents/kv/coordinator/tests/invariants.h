/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the transactions that a node decides. They hold between events. */
#ifndef _XOS_KV_COORDINATOR_TESTS_INVARIANTS_H
#define _XOS_KV_COORDINATOR_TESTS_INVARIANTS_H

#include <kv/coordinator/txn_priv.h>

static inline void txn_check(struct txn *txn)
{
	bool queued = txn->admit.queue && !cds_list_empty(&txn->admit.waits);
	uint32_t ops = 0, reading = 0;
	const struct txn_op *op;

	cds_list_for_each_entry(op, &txn->exec.ops, node) {
		xassert(op->state != TOP_READY);
		reading += op->state == TOP_READING;
		ops++;
	}
	cds_list_for_each_entry(op, &txn->exec.ready, node) {
		xassert(op->state == TOP_READY && env_timer_armed(&txn->exec.ops_timer));
		ops++;
	}
	xassert(ops == txn->exec.op_n && reading == txn->exec.reading);
	/* After the client's last step, a timer ends every wait except that for admission. */
	xassert(txn->phase == TXN_OPEN || (!ops && env_timer_armed(&txn->timer) == !queued));
	xassert(!txn_recovers(txn) ||
		(!txn->commit && !txn->admit.queue && env_timer_armed(&txn->timer)));
}

/* The windows, pools and counters hold exactly what the transactions have taken. */
static inline void txns_check(struct txns *t)
{
	uint32_t left = t->cfg.txns_max - t->spare_n, ops = 0, legs = 0, large = 0, recovering = 0;
	size_t bytes[TXN_QUEUES] = { 0 }, blocked[TXN_QUEUES] = { 0 };

	for (struct txn *txn = t->txn; left; txn++) {
		xassert(txn < t->txn + t->cfg.txns_max);
		if (!txn->used)
			continue;
		left--;
		txn_check(txn);
		ops += txn->exec.op_n;
		large += txn->large != NULL;
		recovering += txn_recovers(txn);
		for (uint32_t i = 0; i < txn->part_n; i++)
			legs += txn->part[i].leg[0] ? txn->classes : 0;
		if (txn->admit.queue && cds_list_empty(&txn->admit.waits)) {
			bytes[txn->admit.queue - t->queue] += txn->admit.queue_bytes;
			blocked[txn->admit.queue - t->queue] += txn->admit.blocked_bytes;
		} else if (txn->admit.queue) {
			xassert(txn->phase == TXN_PAUSED && txn->commit && txn->admit.queue->bytes);
		}
	}
	xassert(ops == t->ops.used && legs == t->legs.used);
	xassert(large == t->large_n && recovering == t->settlers[0] + t->settlers[1]);
	for (uint32_t i = 0; i < TXN_QUEUES; i++)
		xassert(bytes[i] == t->queue[i].bytes && blocked[i] == t->queue[i].blocked);
}

#endif
