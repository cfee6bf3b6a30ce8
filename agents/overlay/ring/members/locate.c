// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The member table as a routing table. It usually names the owner of a position, and it leads across
 * any number of failed nodes. Successors and fingers remain for the cases in which it is outdated.
 */
#include <overlay/ring/members/locate.h>

#include <common/base/minmax.h>
#include <overlay/ring/members/members_priv.h>

/* A position is near the edge of a run of failed nodes up to this depth. Counting ends at the maximum. */
#define EDGE_DEPTH 3ULL
#define DEPTH_MAX  128

/* In a small ring the successor list has all nodes, and is more recent. */
static bool is_useful(const struct ring *ring)
{
	return members_count(ring) > RING_SUCC_MAX + 1;
}

static bool is_running_owner(const struct ring *ring, const struct member *m)
{
	return m->state == MEMBER_OWNER && members_alive(ring, m) &&
	       !ring_buried(ring, &m->peer.id);
}

/* The members of @class in a row that are down, from entry @i on in the direction of @step. */
static uint32_t down_run(const struct ring *ring, uint8_t class, uint32_t i, int step)
{
	uint32_t n = 0;

	for (; i < members_count(ring) && n < DEPTH_MAX; i += step) {
		const struct member *m = members_at(ring, i);

		if (m->class != class || m->state == MEMBER_OWNER)
			break;
		n += m->state == MEMBER_DOWN;
	}
	return n;
}

/*
 * All lookups for the keys of a lost site would end at the one node before it. The deeper a position
 * lies in a run of failed nodes, the fewer go there; the sum is independent of the length of the run.
 * Some always do, so that an outdated table only delays a lookup.
 */
static bool spares_edge(const struct ring *ring, uint8_t class, uint32_t after)
{
	uint64_t depth =
		min_u64(down_run(ring, class, after - 1, -1), down_run(ring, class, after, 1));

	return depth > EDGE_DEPTH &&
	       env_random_below(ring->env, depth * depth) >= EDGE_DEPTH * EDGE_DEPTH;
}

static bool covers(const struct member *m, uint8_t class, struct bytes key)
{
	return m->class == class && (m->open || bytes_cmp(key, member_bytes(m, MEMBER_END)) < 0);
}

struct member_location members_locate(const struct ring *ring, uint8_t class, struct bytes key,
				      bool before)
{
	uint32_t n = members_count(ring), after = members_after(ring, class, key);
	struct member_location l = { 0 };

	if (!is_useful(ring))
		return l;
	for (uint32_t i = 1; i <= n && l.n < LOCATION_MEMBERS; i++) {
		const struct member *m = members_at(ring, (after + n - i) % n);

		if (is_running_owner(ring, m) &&
		    !(before && m->class == class && bytes_eq(member_bytes(m, MEMBER_START), key)))
			l.member[l.n++] = m;
	}
	/* The former owner is queried, because it may just have returned. */
	if (l.n && !covers(l.member[0], class, key) && spares_edge(ring, class, after))
		return (struct member_location){ 1, { members_at(ring, after - 1) }, true };
	return l;
}

const struct member *members_successor(const struct ring *ring)
{
	const struct ring_arc *arc = &ring->hard.arc;
	uint32_t after = members_after(ring, arc->class, ring_key_bytes(&arc->start));
	uint32_t n = is_useful(ring) ? members_count(ring) : 0;

	for (uint32_t i = 0; i < n; i++) {
		const struct member *m = members_at(ring, (after + i) % n);

		if (is_running_owner(ring, m) && !xos_id_eq(&m->peer.id, &ring->hard.id))
			return m;
	}
	return NULL;
}
