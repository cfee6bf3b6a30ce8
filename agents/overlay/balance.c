// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Neighbours of one class move the border between them until they hold about as
 * many items: the heavier one hands over a part, by the transfer of a leave. Little
 * at a time, for what moves takes no writes in its class.
 */
#include <overlay/ring_priv.h>

/* Time between two attempts. */
#define BALANCE_NS	  (2 * ENV_SEC)
/* Neighbours are equal when they differ by less than one part in so many. */
#define BALANCE_EQUAL	  16
/* Least items that one transfer may take, and the part of all that it may take of more. */
#define BALANCE_ITEMS	  4096
#define BALANCE_ITEMS_DIV 16

/* How many items should a neighbour get that holds @theirs? */
static uint64_t balance_excess(const struct ring *ring, const struct ring_load *theirs)
{
	uint64_t mine = ring->items, more, most = mine / BALANCE_ITEMS_DIV;

	xassert(ring->cfg.balance_min);
	if (!theirs->known || mine <= theirs->items)
		return 0;
	more = mine - theirs->items;
	if (more < ring->cfg.balance_min || more < mine / BALANCE_EQUAL)
		return 0;
	if (most < BALANCE_ITEMS)
		most = BALANCE_ITEMS;
	return more / 2 < most ? more / 2 : most;
}

/* Hand the first @n items to the node before this one, or the last @n to the one behind it. */
static void balance_give(struct ring *ring, const struct ring_peer *to, uint64_t n, bool first)
{
	struct ring_arc part = ring->hard.arc;
	struct ring_key at;

	xassert(n && n < ring->items);
	if (!ring_arc_cut_at(ring, first ? n : ring->items - n, &at))
		return;
	/* A vote for a range that reaches over the border would lie on one side of it only. */
	if (ring->guard && ring->guard(ring->guard_ctx, ring_key_bytes(&at)))
		return;
	if (first) {
		part.open = false;
		part.end = at;
	} else {
		part.start = at;
	}
	ring->count.borders_moved++;
	ring_shift_offer(ring, to, &part);
}

static bool is_load_of(const struct ring_load *l, const struct ring_peer *p,
		       const struct ring *ring)
{
	xassert(p);
	return l->known && xos_id_eq(&l->id, &p->id) && p->class == ring->hard.arc.class;
}

void ring_balance_tick(struct ring *ring)
{
	const struct ring_arc *a = &ring->hard.arc;
	struct ring_balance *b = &ring->balance;
	uint64_t now = env_now(ring->env), before = 0, behind = 0;

	xassert(ring->state == RING_OWNER);
	/* Who lacks versions first gets them. */
	if (!ring->cfg.balance_min || now < b->next_ns || ring->behind || ring->shift.leaving ||
	    ring->purge.active || !ring_shift_free(ring))
		return;
	b->next_ns = now + BALANCE_NS / 2 + env_random_below(ring->env, BALANCE_NS);
	if (ring->has_pred && is_load_of(&b->pred, &ring->pred, ring) &&
	    bytes_cmp(ring_key_bytes(&ring->pred.key), ring_key_bytes(&a->start)) < 0)
		before = balance_excess(ring, &b->pred);
	if (ring->succ_n && is_load_of(&b->succ, &ring->succ[0], ring) && !a->open &&
	    bytes_eq(ring_key_bytes(&ring->succ[0].key), ring_key_bytes(&a->end)))
		behind = balance_excess(ring, &b->succ);
	if (before > behind)
		balance_give(ring, &ring->pred, before, true);
	else if (behind)
		balance_give(ring, &ring->succ[0], behind, false);
}

void ring_balance_hold(struct ring *ring, uint64_t ns)
{
	xassert(ns);
	ring->balance.next_ns = env_now(ring->env) + ns;
}

void ring_load_heard(struct ring_load *l, const struct xos_id *id, bool known, uint64_t items)
{
	xassert(l && id);
	*l = (struct ring_load){ .id = *id, .known = known, .items = items };
}
