// SPDX-License-Identifier: GPL-2.0-or-later
/* This node's epoch map (epochs.h), and its exchange with other nodes. */
#include <overlay/ring/ring_priv.h>

/* The grid has so many classes, and the node knows no epoch of any. */
void ring_map_anew(struct ring *ring, uint8_t replicas)
{
	const struct grid_record *record = &ring->link->record;

	xassert(replicas <= RING_CLASSES_MAX);
	/* The caller may have the number from before a change. */
	if (record->generation && (!ring->hard.grid || ring->hard.grid == record->grid))
		replicas = record->replicas;
	ring->hard.replicas = replicas;
	ring_map_restart(ring, 0);
	ring->map_ver++;
}

/* All classes have @epoch. */
void ring_map_restart(struct ring *ring, uint64_t epoch)
{
	ring_map_reset(&ring->map, ring->hard.replicas, epoch);
	ring->history.kept = false;
}

/* The first keys of @a that have one epoch in @class, with that class and epoch. */
struct ring_arc ring_map_first(const struct ring_map *m, uint8_t class, const struct ring_arc *a)
{
	struct bytes start = ring_key_bytes(&a->start), end;
	struct ring_arc part = *a;

	part.class = class;
	part.epoch = ring_map_get(m, class, start);
	if (ring_map_next(m, class, start, &end) && ring_arc_has(a, end)) {
		part.open = false;
		ring_key_set(&part.end, end);
	}
	return part;
}

void ring_map_changed(struct ring *ring)
{
	xassert(ring->map.n);
	ring->map_ver++;
	ring_serving_notify(ring, true);
	ring->misc_dirty |= !MUTANT(ring_epoch_unsynced);
	/* No lease counts before its giver has agreed with this. */
	ring_renew_soon(ring);
}

/* Epochs over a range, as this node knows them; its own class with its own epoch. */
uint32_t ring_map_wire(const struct ring *ring, const struct ring_arc *a,
		       struct wire_ring_epoch *out)
{
	const struct ring_map *m = &ring->map;
	uint32_t n = 0;

	xassert(ring->hard.replicas <= RING_CLASSES_MAX);
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		bool own = ring->hard.has_arc && c == ring->hard.arc.class;

		out[n].class = c;
		out[n].start = ring_key_bytes(&a->start);
		out[n].epoch = own ? ring->hard.arc.epoch : ring_map_get(m, c, out[n].start);
		n++;
		for (uint32_t i = 0; i < m->n && !own; i++) {
			struct bytes start = ring_key_bytes(&m->seg[i].start);

			if (m->seg[i].class != c || !ring_arc_has(a, start) ||
			    bytes_eq(start, ring_key_bytes(&a->start)))
				continue;
			out[n].class = c;
			out[n].start = start;
			out[n++].epoch = m->seg[i].epoch;
		}
	}
	xassert(n <= RING_SEGS_MAX);
	return n;
}

/* Hear one epoch. Return: 1 it says less than is known, 0 it does not, -ENOBUFS. */
static int hear_one(struct ring *ring, const struct wire_ring_epoch *e, const struct ring_arc *a)
{
	uint64_t least, most;
	int n = ring_map_note(&ring->map, e->class, a, e->epoch);

	xassert(e->class < RING_CLASSES_MAX);
	if (n > 0)
		ring_map_changed(ring);
	most = ring_map_range(&ring->map, e->class, a, &least);
	return n < 0 ? n : least != e->epoch || most != e->epoch;
}

/*
 * Merge what another node knows of the epochs in range @a, but only for the keys in @within.
 * @own: also those of this node's class. Return: true if both now know the same there.
 */
bool ring_map_hear(struct ring *ring, const struct wire_ring_epoch_list *list,
		   const struct ring_arc *a, const struct ring_arc *within, bool own)
{
	struct wire_ring_epoch e, next;
	uint8_t self = ring->hard.has_arc ? ring->hard.arc.class : a->class;
	struct ring_arc part, cut;
	bool more, same = true;
	uint32_t seen = 0;
	size_t pos = 0;

	more = wire_ring_epoch_list_next(list, &pos, &e);
	while (more) {
		more = wire_ring_epoch_list_next(list, &pos, &next);
		part = *a;
		ring_key_set(&part.start, e.start);
		if (more && next.class == e.class) {
			part.open = false;
			ring_key_set(&part.end, next.start);
		}
		xassert(ring->hard.replicas <= RING_CLASSES_MAX);
		if (e.class >= ring->hard.replicas || !ring_arc_has(a, e.start) ||
		    (!part.open && bytes_cmp(e.start, ring_key_bytes(&part.end)) >= 0))
			return false;
		seen |= 1u << e.class;
		if ((e.class != self || own) && ring_arc_cut(&part, within, &cut))
			same &= !hear_one(ring, &e, &cut);
		e = next;
	}
	return same && seen == (1u << ring->hard.replicas) - 1;
}

/*
 * This node is taking @a back, and a source in @class has a lease for @epoch there. No takeover with
 * a higher epoch has replaced that source, so discard those that this node has recorded.
 */
void ring_map_discard(struct ring *ring, uint8_t class, const struct ring_arc *a, uint64_t epoch)
{
	if (MUTANT(ring_dead_epoch_kept) || ring_map_lower(&ring->map, class, a, epoch) <= 0)
		return;
	ring_map_changed(ring);
	/* One that is still running must be recorded again: the source may get a lease from here. */
	for (struct ring_lease *l = ring->grantor.given.v;
	     l < ring->grantor.given.v + ring->grantor.given.n; l++) {
		if (l->claim && l->class == class && !MUTANT(ring_discarded_still_recorded))
			l->until_ns = 0;
	}
}

/* Has a takeover superseded @owner in the map's entry at @key? */
static bool superseded(const struct ring_map *m, const struct ring_arc *owner,
		       const struct ring_arc *was, struct bytes key)
{
	uint64_t known = ring_map_get(m, owner->class, key);
	struct bytes end;

	if (!was || known >= owner->epoch || known <= was->epoch)
		return known > owner->epoch;
	if (bytes_cmp(key, ring_key_bytes(&was->start)) >= 0)
		return ring_arc_has(was, key);
	return !ring_map_next(m, owner->class, key, &end) ||
	       bytes_cmp(end, ring_key_bytes(&was->start)) > 0;
}

/*
 * Narrow @a to its first stretch in which no takeover has superseded @owner. @was: the keys whose
 * epoch that owner has raised by itself, or NULL. Return: false if there is no such stretch.
 */
bool ring_map_current(const struct ring *ring, const struct ring_arc *owner,
		      const struct ring_arc *was, struct ring_arc *a)
{
	const struct ring_map *m = &ring->map;
	struct bytes start = ring_key_bytes(&a->start), end;

	while (superseded(m, owner, was, start)) {
		if (!ring_map_next(m, owner->class, start, &start) || !ring_arc_has(a, start))
			return false;
	}
	for (end = start; ring_map_next(m, owner->class, end, &end) && ring_arc_has(a, end);) {
		if (superseded(m, owner, was, end)) {
			a->open = false;
			ring_key_set(&a->end, end);
		}
	}
	if (start.data != a->start.b)
		ring_key_set(&a->start, start);
	return true;
}
