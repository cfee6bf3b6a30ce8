// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Neighbours of one class move the border between them until they weigh about the same, by
 * size and by requests: the heavier one hands over a part, by the transfer of a leave. Little
 * at a time, so that loads are measured again in between. One weight for both, so that neither
 * undoes what the other has done.
 */
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/transfer/balance.h>

/* Time between two attempts. */
#define BALANCE_NS	 (2 * ENV_SEC)
/* ... after one that found nothing light enough. */
#define BALANCE_VAIN_NS	 (60 * ENV_SEC)
/* Neighbours are equal when they differ by less than one part in so many. */
#define BALANCE_EQUAL	 64
/* One transfer may take this size, or this part of a larger arc. */
#define BALANCE_SIZE	 4096
#define BALANCE_SIZE_DIV 16
/* Requests a second that weigh nothing; and by so great a part of the rest rates differ by chance. */
#define BALANCE_IDLE	 100
#define BALANCE_NOISE	 4

static uint64_t load_weight(const struct ring *ring, uint64_t requests)
{
	return requests > BALANCE_IDLE ? (requests - BALANCE_IDLE) * ring->cfg.balance_load : 0;
}

/* How much weight should a neighbour get? */
static uint64_t balance_excess(const struct ring *ring, const struct ring_load *other)
{
	uint64_t load = load_weight(ring, ring->demand.rate), size = ring_arc_size(ring);
	uint64_t mine = size + load, theirs = other->size + load_weight(ring, other->requests);
	uint64_t average = ring->items ? size / ring->items : 1;

	xassert(ring->cfg.balance_min);
	/* A neighbour that only counts items would hand them back. */
	if (!other->sized && size != ring->items)
		return 0;
	if (mine < theirs + ring->cfg.balance_min * average ||
	    mine < theirs + size / BALANCE_EQUAL + load / BALANCE_NOISE)
		return 0;
	return (mine - theirs) / 2;
}

/*
 * The size of the first items that weigh no more than @most. Each sampled request adds its share of
 * @load to the first item from its key on. A binary search finds the sample at which the limit is reached.
 */
static uint64_t size_within(struct ring *ring, uint64_t most, uint64_t load)
{
	struct bytes sample[RING_SAMPLES];
	uint32_t n = ring_demand_sorted(ring, sample), low = 0, high = n;
	uint64_t before = 0, used;

	xassert(n);
	while (low < high) {
		uint32_t mid = (low + high) / 2;
		uint64_t rank = ring_arc_rank(ring, sample[mid]);

		if (rank + load * mid / n > most) {
			high = mid;
		} else {
			low = mid + 1;
			before = rank;
		}
	}
	used = load * low / n;
	return most > used + before ? most - used : before;
}

/* The size of the first items, or of the last, that weigh no more than this. A hot key is not passed to and fro. */
static uint64_t size_weighing(struct ring *ring, uint64_t weight, bool first)
{
	uint64_t load = load_weight(ring, ring->demand.rate), all = ring_arc_size(ring), front;

	if (!load)
		return weight;
	front = size_within(ring, first ? weight : all + load - weight, load);
	if (front >= all)
		return 0;
	return first ? front : all - front - 1;
}

/* Hand the first items to the node before this one, or the last ones to the one behind it. */
static void balance_give(struct ring *ring, const struct ring_peer *to, uint64_t weight, bool first)
{
	uint64_t n = size_weighing(ring, weight, first), all = ring_arc_size(ring);
	uint64_t most = all / BALANCE_SIZE_DIV;
	struct ring_arc part = ring->hard.arc;
	struct ring_key at;

	/* Weighing reads the store, which may fail. */
	if (ring->state != RING_OWNER)
		return;
	most = most > BALANCE_SIZE ? most : BALANCE_SIZE;
	n = n < most ? n : most;
	if (!n) {
		ring_balance_hold(ring, BALANCE_VAIN_NS);
		return;
	}
	xassert(n < all);
	/* An item that does not fit stays, or the neighbour would return it. */
	if (!ring_arc_cut_at(ring, first ? n : all - n, !first, &at))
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
	    ring->purge.active || !ring_shift_free(ring) || !ring_demand_known(ring))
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

void ring_balance_configure(struct ring *ring, const struct ring_config *cfg)
{
	ring->cfg.balance_min = cfg->balance_min;
	ring->cfg.balance_load = cfg->balance_load;
	ring->cfg.move_rate = cfg->move_rate;
}
