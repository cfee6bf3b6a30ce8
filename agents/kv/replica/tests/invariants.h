/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of a replica's votes and locks. They hold between events. */
#ifndef _XOS_KV_REPLICA_TESTS_INVARIANTS_H
#define _XOS_KV_REPLICA_TESTS_INVARIANTS_H

#include <kv/replica/owner.h>

/* A vote is listed once, and a prepared write excludes all other prepared votes for its key. */
static inline void replica_check_lock(const struct replica *rp, uint32_t i)
{
	const struct txn_held *h = &rp->held[i];

	for (uint32_t k = 0; k < i; k++) {
		const struct txn_held *other = &rp->held[k];

		if (rp->held_node[k].hash != rp->held_node[i].hash ||
		    !bytes_eq(ring_key_bytes(&h->key), ring_key_bytes(&other->key)))
			continue;
		xassert(!txn_id_eq(&h->id, &other->id));
		if (h->state == WIRE_DHT_VOTE_STATE_PREPARED && other->state == h->state)
			xassert(!h->write && !other->write);
	}
}

static inline void replica_check(const struct replica *rp)
{
	const struct ring_arc *arc = ring_arc(rp->ring);
	bool current = arc && rp->held_for && rp->held_changes == ring_changes(rp->ring);
	uint32_t ranges = 0;

	xassert(!rp->staged && (!current || rp->held_class == arc->class));
	xassert(rp->held_index.n == rp->held_n);
	xassert(!(rp->held_n + rp->group_n) || env_timer_armed(&rp->sweep));
	for (uint32_t i = 0; i < rp->held_n; i++) {
		const struct txn_held *h = &rp->held[i];

		ranges += h->range;
		xassert(h->due_ns && h->reading == rp->held_reading);
		xassert(!h->managed || h->state == WIRE_DHT_VOTE_STATE_COMMITTED);
		xassert(!current || ring_arc_has(arc, ring_key_bytes(&h->key)));
		replica_check_lock(rp, i);
	}
	xassert(ranges == rp->held_ranges);
	for (uint32_t i = 0; i < rp->group_n; i++)
		xassert(rp->group[i].votes);
}

#endif
