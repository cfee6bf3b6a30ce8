// SPDX-License-Identifier: GPL-2.0-or-later
/* Decides which classes a round may leave out. Safety rests on ring_fence_holds(), not on this file. */
#include <kv/gc/gc_priv.h>

#include <overlay/ring/arc_wire.h>

#define TICK_NS (250 * ENV_MS)

static uint32_t other_classes(const struct gc *gc)
{
	const struct ring_arc *arc = ring_arc(gc->home.ring);
	uint32_t replicas = ring_replicas(gc->home.ring);

	/* With fewer than three classes there are no leases, and a majority needs all of them. */
	return arc && replicas >= 3 ? ((1U << replicas) - 1) & ~(1U << arc->class) : 0;
}

/* Time counts only while this node has a lease. Without one, it may be the one that is cut off. */
static void absence_tick(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_absence *a = &gc->absence;
	struct ring *ring = gc->home.ring;
	uint32_t silent = other_classes(gc) & ~ring_classes_present(ring, RING_HOLDS | RING_FENCED);

	env_timer_set(gc->home.env, &a->timer, silent ? TICK_NS : 4 * TICK_NS);
	a->overdue = 0;
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (!(silent >> c & 1))
			a->silent_ns[c] = 0;
		else if (a->silent_ns[c] >= gc->cfg.fence_ns || MUTANT(fence_at_once))
			a->overdue |= 1U << c;
		else if (ring_leased(ring) || MUTANT(fence_counts_outage))
			a->silent_ns[c] += TICK_NS;
	}
	if (a->overdue)
		a->overdue &= MUTANT(fence_never) ? 0 : ~ring_classes_unfenceable(ring);
}

void gc_absence_start(struct gc *gc)
{
	gc->absence.timer = (struct env_timer){ .fire = absence_tick, .ctx = gc };
	env_timer_set(gc->home.env, &gc->absence.timer, TICK_NS);
}

/* Is there a class that does not renew this node's lease, and that a round cannot leave out? */
bool gc_class_awaited(const struct gc *gc)
{
	return other_classes(gc) & ~gc->absence.overdue &
	       ~ring_classes_present(gc->home.ring, RING_GRANTS | RING_FENCED);
}

/* The classes that are fenced at @key, or due to be. */
uint32_t gc_absent_at(const struct gc *gc, struct bytes key)
{
	return ring_classes_at(gc->home.ring, key, RING_FENCED) |
	       (gc->absence.overdue & ~ring_classes_at(gc->home.ring, key, RING_HOLDS));
}

/* An owner's part in the phases probe and exclude. Return: 0 or a negative errno. */
int gc_exclude_serve(struct gc *gc, const struct wire_gc_collect *q)
{
	struct ring_arc range, allowed, both;
	int err;

	if (!q->has_range || !gc_ready(gc) || q->absent & ~gc_absent_at(gc, q->from) ||
	    !ring_fence_range(gc->home.ring, q->absent, q->from, &allowed))
		return -EBUSY;
	ring_arc_get(&range, &q->range);
	if (!ring_arc_cut(&range, &allowed, &both) || !ring_arc_same(&both, &range))
		return -EBUSY;
	if (q->phase == WIRE_GC_PHASE_PROBE)
		return 0;
	err = ring_fence_record(gc->home.ring, q->absent, &range);
	gc->count.fences += !err;
	return err;
}
