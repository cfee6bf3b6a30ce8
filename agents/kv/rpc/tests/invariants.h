/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the batches and waves. They hold between events. */
#ifndef _XOS_KV_RPC_TESTS_INVARIANTS_H
#define _XOS_KV_RPC_TESTS_INVARIANTS_H

#include <kv/rpc/rpc_priv.h>

/* Each entry of a batch waits for a pending wave. Return: the length of @list. */
static inline uint32_t rpc_check_batches(const struct rpc *rpc, const struct cds_list_head *list)
{
	const struct rpc_batch *b;
	uint32_t n = 0;

	cds_list_for_each_entry(b, list, node) {
		xassert(b->peer->batch[b->direction] == b && b->n && b->entries.len);
		xassert(b->when && !(b->when & ~rpc->pending));
		xassert((b->when >> RPC_NOW & 1) == (list == &rpc->urgent));
		n++;
	}
	return n;
}

static inline void rpc_check(const struct rpc *rpc)
{
	uint32_t urgent = rpc_check_batches(rpc, &rpc->urgent);

	xassert(urgent + rpc_check_batches(rpc, &rpc->waiting) == rpc->batches.used);
	xassert(env_timer_armed(&rpc->timer) == (rpc->due_ns != UINT64_MAX));
	xassert(!rpc->pending || env_timer_armed(&rpc->timer));
	xassert(!(rpc->pending >> RPC_NOW & 1) || !rpc->due_ns);
	for (uint32_t i = 0; i < RPC_WAVES; i++)
		xassert(rpc->wave[i].queued <= rpc->wave[i].active);
}

#endif
