// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Divides a wide range without an owner among many nodes. One node would have neither the disk space
 * nor the lease table for it. Width is measured in arcs of the other classes, from the member table.
 */
#include <overlay/ring/placement/placement_priv.h>

/* A gap is narrow if it overlaps at most this many arcs of each class, */
#define NARROW_ARCS   6
/* or if at most this many members owned it. */
#define NARROW_OWNERS 3
/* Arcs that a node takes of a wide gap at a time. */
#define SLICE_ARCS    4
/* An owner with this many grantors takes nothing of a wide gap. */
#define GRANTORS_MAX  (RING_LEASES_MAX / 2)

/* The entries of the member table from @first to before @end, and the owners among them. */
struct entries {
	uint32_t first;
	uint32_t end;
	uint32_t owners;
};

static bool is_owner(const struct ring *ring, const struct member *m)
{
	return m->state == MEMBER_OWNER && members_alive(ring, m) &&
	       !placement_member_lost(ring, m);
}

/* The members of @class whose arcs start inside @range, after its first key. */
static struct entries starting_in(const struct ring *ring, uint8_t class,
				  const struct ring_arc *range)
{
	struct entries e = { .first = members_after(ring, class, ring_key_bytes(&range->start)) };

	for (e.end = e.first; e.end < members_count(ring); e.end++) {
		const struct member *m = members_at(ring, e.end);

		if (m->class != class || !ring_arc_has(range, member_bytes(m, MEMBER_START)))
			break;
		e.owners += is_owner(ring, m);
	}
	return e;
}

/* The same for the other class that divides @range most finely. */
static struct entries boundaries_in(const struct ring *ring, const struct ring_arc *range)
{
	struct entries most = { 0 };

	for (uint8_t c = 0; c < RING_CLASSES_MAX; c++) {
		struct entries e = starting_in(ring, c, range);

		if (c != range->class && e.owners > most.owners)
			most = e;
	}
	return most;
}

/* In a small class a single arc is wide, and no other node will come for it. */
static bool had_few_owners(const struct ring *ring, const struct ring_arc *gap)
{
	struct entries e = starting_in(ring, gap->class, gap);
	const struct member *last = e.end ? members_at(ring, e.end - 1) : NULL;

	return e.end - e.first < NARROW_OWNERS && last && last->class == gap->class &&
	       !is_owner(ring, last);
}

/* The number of slices of a wide gap; 0 for a narrow one. */
static uint32_t slices_of(const struct ring *ring, const struct ring_arc *gap)
{
	uint32_t boundaries = boundaries_in(ring, gap).owners;

	if (boundaries < NARROW_ARCS || had_few_owners(ring, gap) ||
	    MUTANT(placement_takes_wide_gap))
		return 0;
	return boundaries / SLICE_ARCS + 1;
}

/* Narrow @gap to one of its slices. Outdated entries may start at the same key. */
static void cut_slice(const struct ring *ring, struct ring_arc *gap, uint32_t slice)
{
	struct entries e = boundaries_in(ring, gap);
	uint32_t passed = 0;

	for (uint32_t i = e.first; i < e.end; i++) {
		struct bytes key = member_bytes(members_at(ring, i), MEMBER_START);

		if (!is_owner(ring, members_at(ring, i)))
			continue;
		if (++passed == slice * SLICE_ARCS)
			ring_key_set(&gap->start, key);
		if (passed >= (slice + 1) * SLICE_ARCS &&
		    !bytes_eq(key, ring_key_bytes(&gap->start))) {
			ring_key_set(&gap->end, key);
			gap->open = false;
			return;
		}
	}
}

/*
 * Narrow a gap next to this node's arc to what it should take over now. A wide gap is left to joining
 * nodes at first, and for longer the more this node has already. Return: false to take nothing.
 */
bool placement_gap_limit(struct ring *ring, struct ring_arc *gap, uint64_t age_ns)
{
	uint32_t slices = slices_of(ring, gap), own = boundaries_in(ring, &ring->hard.arc).owners;
	bool below = bytes_cmp(ring_key_bytes(&gap->start), ring_key_bytes(&ring->hard.arc.start)) <
		     0;

	if (!slices)
		return true;
	if (age_ns < (own + SLICE_ARCS) * ring->cfg.lease_ns ||
	    own * (ring->hard.replicas - 1U) >= GRANTORS_MAX)
		return false;
	cut_slice(ring, gap, below ? slices - 1 : 0);
	ring->placement->count.takeovers_limited++;
	return true;
}

/* Reservoir sampling: @slice is a random one of the @seen slices so far. */
static void sample_gap(struct ring *ring, const struct ring_arc *gap, uint32_t *seen,
		       struct ring_arc *slice)
{
	uint32_t slices = slices_of(ring, gap), drawn;

	if (!slices)
		return;
	*seen += slices;
	drawn = (uint32_t)env_random_below(ring->env, *seen);
	if (drawn < slices) {
		ring_arc_copy(slice, gap);
		cut_slice(ring, slice, drawn);
	}
}

/* For a joining node: a random slice of the wide gaps of @class. Return: false if it has none. */
bool placement_gap_slice(struct ring *ring, uint8_t class, struct ring_arc *slice)
{
	struct ring_arc gap = { .class = class };
	bool ended = false;
	uint32_t seen = 0;

	for (uint32_t i = 0; i < members_count(ring) && !ended; i++) {
		const struct member *m = members_at(ring, i);

		if (m->class != class || !is_owner(ring, m))
			continue;
		ring_key_set(&gap.end, member_bytes(m, MEMBER_START));
		if (ring_arc_has(&gap, ring_key_bytes(&gap.start)))
			sample_gap(ring, &gap, &seen, slice);
		if (bytes_cmp(member_bytes(m, MEMBER_END), ring_key_bytes(&gap.start)) > 0)
			ring_key_set(&gap.start, member_bytes(m, MEMBER_END));
		ended = m->open;
	}
	gap.open = true;
	gap.end.len = 0;
	if (!ended)
		sample_gap(ring, &gap, &seen, slice);
	ring->placement->count.takeovers_limited += seen != 0;
	return seen;
}
