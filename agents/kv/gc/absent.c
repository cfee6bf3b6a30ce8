// SPDX-License-Identifier: GPL-2.0-or-later
/* Decides which classes a round may leave out. Safety rests on ring_fence_holds(), not on this file. */
#include <kv/gc/gc_priv.h>

#include <overlay/ring/arc_wire.h>

#define TICK_NS		(250 * ENV_MS)
/* The disk space of a deleted key, roughly. */
#define TOMBSTONE_BYTES 128

static uint32_t other_classes(const struct gc *gc)
{
	const struct ring_arc *arc = ring_arc(gc->home.ring);
	uint32_t replicas = ring_replicas(gc->home.ring);

	/* With fewer than three classes there are no leases, and a majority needs all of them. */
	return arc && replicas >= 3 ? ((1U << replicas) - 1) & ~(1U << arc->class) : 0;
}

static bool is_overdue(const struct gc *gc, const struct gc_silence *s)
{
	return s->ns >= gc->cfg.fence_ns || MUTANT(fence_at_once);
}

static bool silence_covers(const struct gc_silence *s, const struct gc_silence *part)
{
	struct ring_arc both;

	return s->class == part->class && s->ns >= part->ns &&
	       ring_arc_cut(&s->range, &part->range, &both) && ring_arc_same(&both, &part->range);
}

/* Append @s, unless an entry implies it. Remove the entries that it implies. */
static void silence_add(struct gc_absence *a, const struct gc_silence *s)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < a->n; i++) {
		if (silence_covers(&a->silence[i], s))
			return;
	}
	for (uint32_t i = 0; i < a->n; i++) {
		if (!silence_covers(s, &a->silence[i]))
			memmove(&a->silence[n++], &a->silence[i], sizeof(*s));
	}
	if (n < GC_SILENCES_MAX)
		a->silence[n++] = *s;
	a->n = n;
}

/* An entry only shrinks. Keys that fall silent later get a new one, whose time starts at 0. */
static void silences_update(struct gc *gc, uint32_t classes)
{
	const struct ring *ring = gc->home.ring;
	struct gc_absence *a = &gc->absence;
	uint32_t n = a->n;
	struct gc_silence s;

	a->n = 0;
	for (uint32_t i = 0; i < n; i++) {
		s = a->silence[i];
		if (classes >> s.class & 1 &&
		    ring_arc_cut(&a->silence[i].range, ring_arc(ring), &s.range) &&
		    ring_silent_range(ring, s.class, &s.range))
			silence_add(a, &s);
	}
	for (uint8_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (!(classes >> c & 1))
			continue;
		s = (struct gc_silence){ .class = c, .range = *ring_arc(ring) };
		for (struct ring_arc rest = s.range; ring_silent_range(ring, c, &s.range);
		     s.range = rest) {
			silence_add(a, &s);
			if (!ring_arc_after(&rest, &s.range))
				break;
		}
	}
}

/* Time counts only while this node has a lease. Without one, it may be the one that is cut off. */
static void absence_tick(void *ctx)
{
	struct gc *gc = ctx;
	struct gc_absence *a = &gc->absence;
	struct ring *ring = gc->home.ring;
	uint32_t silent = other_classes(gc) & ~ring_classes_present(ring, RING_HOLDS | RING_FENCED);

	if (silent)
		env_timer_set(gc->home.env, &a->timer, TICK_NS);
	else
		env_timer_set_aligned(gc->home.env, &a->timer, 4 * TICK_NS);
	a->overdue = 0;
	silences_update(gc, silent);
	for (struct gc_silence *s = a->silence; s < a->silence + a->n; s++) {
		if (is_overdue(gc, s))
			a->overdue |= 1U << s->class;
		else if (ring_leased(ring) || MUTANT(fence_counts_outage))
			s->ns += TICK_NS;
	}
	if (MUTANT(fence_never))
		a->overdue = 0;
}

void gc_absence_start(struct gc *gc)
{
	gc->absence.timer = (struct env_timer){ .fire = absence_tick, .ctx = gc };
	env_timer_set(gc->home.env, &gc->absence.timer, TICK_NS);
}

uint32_t gc_overdue(const struct gc *gc)
{
	return gc->absence.overdue;
}

/* A fenced replica must compare all its keys before it serves again, so a fence needs a reason. */
bool gc_fence_pays(struct gc *gc)
{
	const struct ring_disk *d = ring_disk(gc->home.ring);
	uint64_t spare = d->capacity - min_u64(d->used, d->capacity);

	return gc->cfg.fence_always || MUTANT(fence_without_need) ||
	       gc_load(gc).tombstones * TOMBSTONE_BYTES >= spare / 100 * GC_FENCE_PERCENT;
}

/* Is there a class that does not renew this node's lease, and that a round cannot leave out? */
bool gc_class_awaited(const struct gc *gc)
{
	return other_classes(gc) & ~gc->absence.overdue &
	       ~ring_classes_present(gc->home.ring, RING_GRANTS | RING_FENCED);
}

/* Return: the keys around @key at which @class is due to be fenced, or NULL. */
static const struct ring_arc *overdue_range(const struct gc *gc, uint32_t class, struct bytes key)
{
	const struct gc_absence *a = &gc->absence;

	for (uint32_t i = a->overdue >> class & 1 ? a->n : 0; i; i--) {
		const struct gc_silence *s = &a->silence[i - 1];

		if (s->class == class && is_overdue(gc, s) && ring_arc_has(&s->range, key))
			return &s->range;
	}
	return NULL;
}

/* The classes that are fenced at @key, or due to be. */
uint32_t gc_absent_at(const struct gc *gc, struct bytes key)
{
	uint32_t due = 0;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		due |= overdue_range(gc, c, key) ? 1U << c : 0;
	return ring_classes_at(gc->home.ring, key, RING_FENCED) |
	       (due & ~ring_classes_at(gc->home.ring, key, RING_HOLDS));
}

/* As ring_fence_range(), without the keys whose owners have not been silent for long enough. */
bool gc_fence_range(const struct gc *gc, uint32_t classes, struct bytes key, struct ring_arc *out)
{
	uint32_t unfenced = classes & ~ring_classes_at(gc->home.ring, key, RING_FENCED);

	if (!ring_fence_range(gc->home.ring, classes, key, out))
		return false;
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		const struct ring_arc *due = overdue_range(gc, c, key);
		struct ring_arc so_far = *out;

		if (unfenced >> c & 1 && (!due || !ring_arc_cut(&so_far, due, out)))
			return false;
	}
	return true;
}

/* An owner's part in the phases probe and exclude. Return: 0 or a negative errno. */
int gc_exclude_serve(struct gc *gc, const struct wire_gc_collect *q)
{
	struct ring_arc range, allowed, both;
	int err;

	if (!q->has_range || !gc_ready(gc) || q->absent & ~gc_absent_at(gc, q->from) ||
	    !gc_fence_range(gc, q->absent, q->from, &allowed))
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
