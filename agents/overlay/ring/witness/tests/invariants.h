/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of a node's witnesses and generation. They hold between events. */
#ifndef _XOS_OVERLAY_RING_WITNESS_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_RING_WITNESS_TESTS_INVARIANTS_H

#include <overlay/ring/witness/witness_priv.h>

/* No node counts twice as a witness, or has two records. */
static inline void witness_check_tables(const struct witness *w)
{
	for (const struct witness_peer *p = w->peer; p < w->peer + WITNESS_PEERS; p++) {
		xassert(p->answered || !p->sample_ns);
		for (const struct witness_peer *o = w->peer; o < p && p->place.addr.port; o++) {
			xassert(!xos_addr_eq(&o->place.addr, &p->place.addr));
			xassert(xos_id_is_zero(&p->id) || !xos_id_eq(&o->id, &p->id));
		}
	}
	for (uint32_t i = 0; i < w->records_n; i++) {
		for (uint32_t k = 0; k < i; k++)
			xassert(!xos_id_eq(&w->record[k].id, &w->record[i].id));
	}
}

static inline void witness_check(const struct witness *w)
{
	const struct ring *ring = w->ring;
	const struct ring_progress *p = &ring->link->progress;
	uint64_t generation = w->saving ? w->saving_generation : w->self.generation;

	witness_check_tables(w);
	xassert(w->base <= w->self.generation && generation - w->self.generation <= 1);
	xassert(!p->announced || (p->begun && p->announced == p->runs[p->runs_n - 1].run));
	xassert(ring->stopped == (w->phase > WITNESS_RUNNING));
	if (ring->state == RING_FAILED)
		return;
	xassert(env_timer_armed(&w->timer));
	xassert(w->phase == (ring->state == RING_IDLE ? WITNESS_CHECKING : WITNESS_RUNNING));
	/* Only an admitted node raises its generation, which makes all earlier copies stale. */
	if (w->phase == WITNESS_CHECKING)
		xassert(generation == w->base && !w->saving && !p->begun);
	else
		xassert((generation > w->base || w->advance) &&
			(p->begun || w->rollback == ROLLBACK_FOUND));
}

#endif
