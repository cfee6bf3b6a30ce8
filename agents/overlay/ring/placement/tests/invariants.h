/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the placement. They hold between events. */
#ifndef _XOS_OVERLAY_RING_PLACEMENT_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_RING_PLACEMENT_TESTS_INVARIANTS_H

#include <overlay/ring/placement/placement_priv.h>

/* A node has one move and a machine one exclusion. Every request of a coordinator expires. */
static inline void placement_check(const struct ring *ring)
{
	const struct ring_placement *p = ring->placement;
	const struct placement_coordinator *c = &p->coordinator;
	uint64_t expiry_ns = placement_expiry(ring);

	xassert(!p->expires_ns || (p->target != PLAN_NO_CLASS && !p->paused));
	xassert(p->expires_ns <= expiry_ns && c->n <= p->max && (!c->n || c->planned));
	for (const struct placement_move *m = c->moves; m < c->moves + c->n; m++) {
		xassert(m->class < PLAN_NO_CLASS && m->until_ns <= expiry_ns);
		xassert(!m->attempts || m->until_ns);
		for (const struct placement_move *other = c->moves; other < m; other++)
			xassert(!xos_id_eq(&other->id, &m->id));
	}
	for (uint32_t i = 0; i < PLACEMENT_EXCLUDED_MAX; i++) {
		for (uint32_t k = 0; k < i && c->excluded[i].until_ns; k++)
			xassert(c->excluded[k].machine != c->excluded[i].machine);
	}
}

#endif
