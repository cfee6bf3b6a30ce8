// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/ring_priv.h>

static const struct ring_arc all_keys = { .open = true };

void ring_history_init(struct ring *ring, struct arena *arena)
{
	ring_map_init(&ring->history.confirmed, arena);
	ring_map_init(&ring->history.sealed, arena);
}

/* @result: as of ring_map_note(). Forgetting the history is always safe, so a full map does that. */
static void changed(struct ring *ring, int result)
{
	if (!result)
		return;
	if (result < 0) {
		ring->history.kept = false;
		ring->count.lease_room++;
	}
	ring->history.ver++;
	ring->misc_dirty = true;
}

static void history_begin(struct ring *ring)
{
	ring->history.kept = true;
	ring_map_reset(&ring->history.confirmed, ring->hard.replicas, 0);
	ring_map_reset(&ring->history.sealed, ring->hard.replicas, 0);
}

static void confirm_known(struct ring *ring, uint8_t class, const struct ring_arc *a)
{
	struct ring_arc rest = *a, part;

	do {
		part = ring_map_first(&ring->map, class, &rest);
		ring_history_confirm(ring, &part);
	} while (ring_arc_after(&rest, &part));
}

void ring_history_assume(struct ring *ring, const struct ring_arc *a)
{
	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		if (c != a->class)
			confirm_known(ring, c, a);
	}
}

void ring_history_tick(struct ring *ring)
{
	if (ring->history.kept || ring->hard.replicas < 3)
		return;
	history_begin(ring);
	/* In its own class, the map has the epoch of any unfinished attempt to take its arc back. */
	for (uint8_t c = 0; c < ring->hard.replicas; c++)
		confirm_known(ring, c, &all_keys);
}

const struct ring_map *ring_history_confirmed(const struct ring *ring)
{
	return ring->history.kept ? &ring->history.confirmed : &ring->map;
}

uint64_t ring_history_highest(const struct ring *ring, const struct ring_arc *a)
{
	const struct ring_history *h = &ring->history;

	return max_u64(ring_map_range(ring_history_confirmed(ring), a->class, a, NULL),
		       h->kept ? ring_map_range(&h->sealed, a->class, a, NULL) : 0);
}

uint64_t ring_history_sealed(const struct ring *ring, const struct ring_arc *a)
{
	uint64_t least = 0;

	xassert(a->class < ring->hard.replicas);
	if (ring->history.kept)
		ring_map_range(&ring->history.sealed, a->class, a, &least);
	return least;
}

void ring_history_confirm(struct ring *ring, const struct ring_arc *a)
{
	if (ring->history.kept)
		changed(ring, ring_map_note(&ring->history.confirmed, a->class, a, a->epoch));
}

void ring_history_withdraw(struct ring *ring, const struct ring_arc *a, uint64_t earlier)
{
	struct ring_map *m = &ring->history.confirmed;

	if (ring->history.kept &&
	    (ring_map_range(m, a->class, a, NULL) == a->epoch || MUTANT(takeover_withdraws_later)))
		changed(ring, ring_map_lower(m, a->class, a, earlier));
}

void ring_history_seal(struct ring *ring, const struct ring_arc *a)
{
	if (ring->history.kept)
		changed(ring, ring_map_note(&ring->history.sealed, a->class, a, a->epoch));
}

int ring_history_merge(struct ring_map *m, const struct wire_ring_epoch_list *list, uint8_t class,
		       const struct ring_arc *a)
{
	struct wire_ring_epoch e, next = { 0 };
	struct ring_arc entry = { 0 }, part;
	size_t pos = 0;

	for (bool more = wire_ring_epoch_list_next(list, &pos, &e); more; e = next) {
		more = wire_ring_epoch_list_next(list, &pos, &next);
		entry.open = !more || next.class != e.class;
		ring_key_set(&entry.start, e.start);
		ring_key_set(&entry.end, entry.open ? bytes_of(NULL, 0) : next.start);
		if (e.class == class && ring_arc_cut(&entry, a, &part) &&
		    ring_map_note(m, a->class, &part, e.epoch) < 0)
			return -ENOBUFS;
	}
	return 0;
}

void ring_history_import(struct ring *ring, const struct ring_arc *a,
			 const struct wire_ring_epoch_list *confirmed,
			 const struct wire_ring_epoch_list *sealed)
{
	struct ring_history *h = &ring->history;
	struct ring_arc keys = *a;

	if (!confirmed->n) {
		ring_history_assume(ring, a);
		return;
	}
	if (ring->state != RING_OWNER)
		history_begin(ring);
	if (MUTANT(takeover_history_lost))
		return;
	for (keys.class = 0; keys.class < ring->hard.replicas && h->kept; keys.class ++)
		changed(ring, ring_history_merge(&h->confirmed, confirmed, keys.class, &keys) ?:
				      ring_history_merge(&h->sealed, sealed, keys.class, &keys));
}

struct wire_ring_epoch_list ring_history_export(const struct ring *ring, const struct ring_map *m,
						struct wire_ring_epoch *mem)
{
	uint32_t n = ring->history.kept ? m->n : 0;

	for (uint32_t i = 0; i < n; i++)
		mem[i] = (struct wire_ring_epoch){ .class = m->seg[i].class,
						   .start = ring_key_bytes(&m->seg[i].start),
						   .epoch = m->seg[i].epoch };
	return (struct wire_ring_epoch_list){ .v = mem, .n = n };
}

void ring_history_trim(struct ring *ring)
{
	if (!ring->history.kept)
		return;
	ring_map_trim(&ring->history.confirmed, &ring->hard.arc);
	ring_map_trim(&ring->history.sealed, &ring->hard.arc);
}
