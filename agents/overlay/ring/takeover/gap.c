// SPDX-License-Identifier: GPL-2.0-or-later
/* Decides when an owner takes over keys next to its arc. A wrong decision is refused by the grantors. */
#include <overlay/ring/placement/placement_priv.h>

static bool same_key(struct bytes a, const struct ring_key *b)
{
	return bytes_eq(a, ring_key_bytes(b));
}

static struct ring_arc arc_of(const struct member *m)
{
	struct ring_arc a = { .class = m->class, .open = m->open };

	ring_key_set(&a.start, member_bytes(m, MEMBER_START));
	ring_key_set(&a.end, member_bytes(m, MEMBER_END));
	return a;
}

/* The entry of a neighbour in this node's class, or NULL. */
static const struct member *neighbour(const struct ring *ring, const struct ring_peer *p)
{
	const struct member *m = members_by_id(ring, &p->id);

	return m && m->state == MEMBER_OWNER && m->class == ring->hard.arc.class ? m : NULL;
}

/* Keys after this node's arc that seem to have no owner, or one whose disk hangs. */
static bool gap_above(const struct ring *ring, struct ring_arc *gap)
{
	const struct ring_arc *a = &ring->hard.arc;
	const struct ring_peer *s = &ring->near.succ[0];
	const struct member *m;
	int cmp;

	if (a->open || !ring->near.succ_n)
		return false;
	*gap = (struct ring_arc){ .class = a->class, .open = true, .start = a->end };
	if (s->class != a->class)
		return true;
	cmp = bytes_cmp(ring_key_bytes(&s->key), ring_key_bytes(&a->end));
	if (cmp > 0) {
		gap->open = false;
		gap->end = s->key;
		return true;
	}
	m = neighbour(ring, s);
	if (m && m->disk.stalled && same_key(member_bytes(m, MEMBER_START), &a->end)) {
		*gap = arc_of(m);
		return true;
	}
	return bytes_cmp(ring_key_bytes(&s->key), ring_key_bytes(&a->start)) < 0;
}

static bool lacks_space(const struct member *m)
{
	return !space_below(&m->disk, SPACE_SHORT);
}

/* Does a node with enough space own the keys up to @key? It goes first. */
static bool has_space_before(const struct ring *ring, struct bytes key)
{
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->class == ring->hard.arc.class && m->state == MEMBER_OWNER && !m->open &&
		    bytes_eq(member_bytes(m, MEMBER_END), key))
			return !lacks_space(m);
	}
	return false;
}

/* The same before its arc, if no node takes them from the other side. */
static bool gap_below(const struct ring *ring, struct ring_arc *gap)
{
	const struct ring_arc *a = &ring->hard.arc;
	const struct member *m;

	*gap = (struct ring_arc){ .class = a->class, .end = a->start };
	if (!a->start.len || !ring->near.has_pred)
		return false;
	if (ring->near.pred.class != a->class)
		return true;
	m = neighbour(ring, &ring->near.pred);
	if (!m || m->open || !lacks_space(m))
		return false;
	if (m->disk.stalled && same_key(member_bytes(m, MEMBER_END), &a->start)) {
		*gap = arc_of(m);
		return !has_space_before(ring, ring_key_bytes(&gap->start));
	}
	ring_key_set(&gap->start, member_bytes(m, MEMBER_END));
	return ring_arc_has(gap, ring_key_bytes(&gap->start));
}

/*
 * Narrow @gap to the keys next to this node whose owners have had their time to return. A member
 * that was removed or has lost its arc gets none. Return: false if there are no such keys.
 */
static bool gap_due(const struct ring *ring, struct ring_arc *gap, bool below, uint64_t seen_ns)
{
	uint64_t now = env_now(ring->env), wait_ns = ring->claim.rebuild_ns;
	struct ring_arc arc, both;

	if (now - seen_ns >= wait_ns || MUTANT(takeover_at_once))
		return true;
	/* After a restart of all nodes, the table lacks those that are still down. */
	if (!members_all_listed(ring) && now - ring->placement->started_ns < wait_ns)
		return false;
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->class != gap->class || m->state == MEMBER_JOINING ||
		    placement_member_lost(ring, m))
			continue;
		arc = arc_of(m);
		if (!ring_arc_cut(gap, &arc, &both))
			continue;
		if (below) {
			gap->start = both.end;
		} else {
			gap->open = false;
			gap->end = both.start;
		}
		if (!ring_arc_has(gap, ring_key_bytes(&gap->start)))
			return false;
	}
	return true;
}

static bool arc_rests(const struct ring *ring)
{
	return !ring->give.active && !ring->purge.active && ring->take.phase == TAKE_NONE &&
	       !ring->hard.has_taken;
}

/* Can the node's arc be extended over @keys now, and do they seem to have no owner? */
bool ring_gap_adjoins(const struct ring *ring, const struct ring_arc *keys)
{
	const struct ring_arc *a = &ring->hard.arc;
	bool above = !a->open && same_key(ring_key_bytes(&keys->start), &a->end);
	bool below = !keys->open && same_key(ring_key_bytes(&keys->end), &a->start);
	struct ring_arc gap, both;

	return keys->class == a->class && arc_rests(ring) &&
	       (above ? gap_above(ring, &gap) : below && gap_below(ring, &gap)) &&
	       ring_arc_cut(keys, &gap, &both) && ring_arc_same(&both, keys);
}

/* Return: true if @gap has been the same for a lease period, and the node's arc is not changing. */
static bool gap_lasts(struct ring *ring, const struct ring_arc *gap)
{
	struct ring_claim *c = &ring->claim;
	uint64_t now = env_now(ring->env);

	if (!c->gap_ns || !ring_arc_same(gap, &c->gap)) {
		c->gap = *gap;
		c->gap_ns = now;
	}
	return now - c->gap_ns >= ring->cfg.lease_ns && arc_rests(ring);
}

static bool is_due(const struct ring *ring, struct ring_arc gap, bool below)
{
	return gap_due(ring, &gap, below, env_now(ring->env));
}

static void gap_take(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	struct ring_arc gap, lower;
	bool above = gap_above(ring, &gap), below = gap_below(ring, &lower);

	if (above && below)
		below = !is_due(ring, gap, false) && is_due(ring, lower, true);
	if (below)
		gap = lower;
	if (!above && !below)
		c->gap_ns = 0;
	else if (gap_lasts(ring, &gap) && ring_leased(ring) && !ring->hard.has_was &&
		 gap_due(ring, &gap, below, c->gap_ns) &&
		 placement_gap_limit(ring, &gap, env_now(ring->env) - c->gap_ns))
		ring_claim_start(ring, &gap);
}

void ring_takeover_tick(struct ring *ring)
{
	xassert(ring->state == RING_OWNER);
	if (!ring->hard.complete || ring->hard.replicas < 3)
		return;
	ring_history_tick(ring);
	if (ring_resume_tick(ring) || ring->claim.phase != CLAIM_NONE)
		return;
	if (!ring->lease.passed_ns ||
	    env_now(ring->env) - ring->lease.passed_ns >= ring->cfg.lease_ns)
		gap_take(ring);
	else if (gap_lasts(ring, &ring->hard.arc))
		ring_claim_back(ring);
}
