/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the collector. They hold between events. */
#ifndef _XOS_KV_GC_TESTS_INVARIANTS_H
#define _XOS_KV_GC_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <kv/gc/gc_priv.h>

/* A call searches for the owner, or waits for it with a timeout. Return: 1 if it does either. */
static inline uint32_t gc_check_call(const struct gc_call *call)
{
	xassert(env_timer_armed(&call->timer) == (call->op != 0));
	xassert(!call->op || !call->route.active);
	return call->op || call->route.active;
}

/* A round waits either for owners or for its timer. */
static inline void gc_check_round(const struct gc_round *r)
{
	uint32_t calls = 0;
	size_t bytes = 0;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		calls |= gc_check_call(&r->call[c]) << c;
	for (uint32_t i = 0; i < r->n; i++) {
		xassert(r->record[i].counter <= r->horizon);
		bytes += r->record[i].key.len;
	}
	xassert(bytes == r->keys.len && !(calls & r->absent));
	xassert(env_timer_armed(&r->timer) == !calls || MUTANT(gc_never_collects));
	xassert(r->n ? r->first < r->n && r->waiting == ring_bits(calls) : !calls);
	if (r->n && r->phase != WIRE_GC_PHASE_PROBE && r->phase != WIRE_GC_PHASE_EXCLUDE) {
		xassert(r->first < r->end && r->end <= r->n);
		xassert(calls || (r->phase == WIRE_GC_PHASE_CHECK && r->checks == 1));
	}
}

static inline void gc_check_census(struct gc_census *s)
{
	uint32_t calls = 0;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		calls += gc_check_call(&s->tally[c].call);
	xassert(calls == s->running);
	xassert(s->attempts || (!calls && cds_list_empty(&s->served)));
	if (s->attempts || !cds_list_empty(&s->waiting))
		xassert(calls || env_timer_armed(&s->timer));
}

static inline void gc_check(struct gc *gc, bool started)
{
	const struct gc_seal *s = &gc->seal;

	gc_check_census(&gc->census);
	xassert(gc_check_call(&s->call) + env_timer_armed(&s->timer) == (s->step != SEAL_IDLE));
	if (s->step == SEAL_INSPECT || s->step == SEAL_DRAIN)
		xassert(s->call.class < s->epochs.n && !(s->absent >> s->call.class & 1));
	if (!started)
		return;
	gc_check_round(&gc->round);
	xassert(env_timer_armed(&gc->tick) && env_timer_armed(&gc->absence.timer));
	xassert(gc->ids.n || env_timer_armed(&gc->ids.timer));
}

#endif
