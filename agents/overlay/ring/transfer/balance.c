// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Neighbours of one class move the border between them until they weigh about the same, by
 * size and by requests: the heavier one hands over a part, by the transfer of a leave. Little
 * at a time, so that loads are measured again in between. One weight for both, so that neither
 * undoes what the other has done.
 *
 * Load changes faster than keys can move. So it moves a boundary only if the difference lasts and the
 * move relieves the node, and a pause of the load does not bring the keys back.
 */
#include <common/base/minmax.h>
#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/transfer/balance.h>

/* Time between two attempts. */
#define BALANCE_NS	 (2 * ENV_SEC)
/* ... after several that found nothing to move. */
#define BALANCE_VAIN_NS	 (10 * ENV_SEC)
/* Neighbours are equal when they differ by less than one part in so many. */
#define BALANCE_EQUAL	 64
/* One transfer may take this size, or this part of a larger arc. */
#define BALANCE_SIZE	 4096
#define BALANCE_SIZE_DIV 16
/* Requests a second that weigh nothing; and by so great a part of the rest rates differ by chance. */
#define BALANCE_IDLE	 100
#define BALANCE_NOISE	 4
/* Attempts for which a difference in load must last: longer than the period of the rates. */
#define BALANCE_LASTING	 5
/* A move for load must take at least one in this many requests with it. */
#define BALANCE_RELIEF	 16
/* Keys that moved for load stay this long after it has ended. */
#define BALANCE_SHED_NS	 (300 * ENV_SEC)

/* What a neighbour should get: by size and load together, and by size alone. */
struct share {
	const struct ring_peer *to;
	bool first;
	uint64_t weight;
	uint64_t size;
};

static uint64_t load_weight(const struct ring *ring, uint64_t requests)
{
	return requests > BALANCE_IDLE ? (requests - BALANCE_IDLE) * ring->cfg.balance_load : 0;
}

/* How much weight should a neighbour get? */
static uint64_t balance_excess(const struct ring *ring, const struct ring_load *other, bool by_load)
{
	uint64_t load = by_load ? load_weight(ring, ring->demand.rate) : 0,
		 size = ring_arc_size(ring);
	uint64_t mine = size + load,
		 theirs = other->size + (by_load ? load_weight(ring, other->requests) : 0);
	uint64_t average = ring->items ? size / ring->items : 1;

	xassert(ring->cfg.balance_min);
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

/* The end of the arc with a size of @n. An item that does not fit stays, or the neighbour would return it. */
static bool part_cut(struct ring *ring, uint64_t n, bool first, struct ring_arc *part)
{
	uint64_t all = ring_arc_size(ring);

	xassert(n < all);
	*part = ring->hard.arc;
	part->open &= !first;
	return ring_arc_cut_at(ring, first ? n : all - n, !first,
			       first ? &part->end : &part->start);
}

/* Moving the idle keys around a hot one would cost transfers and gain nothing. */
static bool part_relieves(const struct ring *ring, const struct ring_arc *part)
{
	const struct ring_demand *d = &ring->demand;
	uint32_t inside = 0;

	for (uint32_t i = 0; i < d->n; i++)
		inside += ring_arc_has(part, ring_key_bytes(&d->sample[i]));
	return inside && inside * BALANCE_RELIEF >= d->n;
}

/* The size of the next transfer to a neighbour; 0 for none. */
static uint64_t share_step(struct ring *ring, const struct share *s)
{
	uint64_t n = size_weighing(ring, s->weight, s->first);
	struct ring_arc part;

	/* Weighing reads the store, which may fail. */
	if (!n || ring->state != RING_OWNER)
		return 0;
	if (s->size)
		n = min_u64(n, s->size);
	else if (!part_cut(ring, n, s->first, &part) || !part_relieves(ring, &part))
		return 0;
	return min_u64(n, max_u64(ring_arc_size(ring) / BALANCE_SIZE_DIV, BALANCE_SIZE));
}

/* Items with a size of @n move because of load. The sizes then differ by twice as much more. */
static void shed_add(struct ring *ring, uint64_t n)
{
	struct ring_balance *b = &ring->balance;
	uint64_t rate = max_u64(b->shed_rate, BALANCE_IDLE) + 2 * n / ring->cfg.balance_load + 1;

	b->shed_rate = min_u64(rate, ring->demand.rate);
	b->shed_until_ns = env_now(ring->env) + BALANCE_SHED_NS;
}

static void shed_expire(struct ring *ring, uint64_t now)
{
	struct ring_balance *b = &ring->balance;

	if (ring->demand.rate >= max_u64(b->shed_rate / 2, BALANCE_IDLE))
		b->shed_until_ns = now + BALANCE_SHED_NS;
	else if (now >= b->shed_until_ns)
		b->shed_rate = 0;
}

/* The rate of requests that this node reports to its neighbours. */
uint64_t ring_balance_rate(const struct ring *ring)
{
	return max_u64(ring->demand.rate, ring->balance.shed_rate);
}

/* Hand the first items to the node before this one, or the last ones to the next. Return: true if offered. */
static bool balance_give(struct ring *ring, const struct share *s)
{
	struct ring_arc part;
	uint64_t n;

	if (!s->weight || ring->state != RING_OWNER ||
	    (!s->size && ring->balance.heavier < BALANCE_LASTING))
		return false;
	n = share_step(ring, s);
	if (!n || !part_cut(ring, n, s->first, &part))
		return false;
	/* A vote for a range that reaches over the border would lie on one side of it only. */
	if (ring->guard &&
	    ring->guard(ring->guard_ctx, ring_key_bytes(s->first ? &part.end : &part.start)))
		return false;
	if (!s->size)
		shed_add(ring, n);
	ring->count.borders_moved++;
	ring_shift_offer(ring, s->to, &part);
	return true;
}

static struct share share_of(const struct ring *ring, const struct ring_peer *to,
			     const struct ring_load *load)
{
	return (struct share){ .to = to,
			       .first = to == &ring->pred,
			       .weight = balance_excess(ring, load, true),
			       .size = balance_excess(ring, load, false) };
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
	uint64_t now = env_now(ring->env);
	struct share side[2] = { 0 };
	bool lighter;

	xassert(ring->state == RING_OWNER);
	shed_expire(ring, now);
	/* Who lacks versions first gets them. */
	if (!ring->cfg.balance_min || now < b->next_ns || ring->behind || ring->shift.leaving ||
	    ring->placement->paused || placement_departing(ring) || ring->purge.active ||
	    !ring_shift_free(ring) || !ring_demand_known(ring))
		return;
	b->next_ns = now + BALANCE_NS / 2 + env_random_below(ring->env, BALANCE_NS);
	if (ring->has_pred && is_load_of(&b->pred, &ring->pred, ring) &&
	    bytes_cmp(ring_key_bytes(&ring->pred.key), ring_key_bytes(&a->start)) < 0)
		side[0] = share_of(ring, &ring->pred, &b->pred);
	if (ring->succ_n && is_load_of(&b->succ, &ring->succ[0], ring) && !a->open &&
	    bytes_eq(ring_key_bytes(&ring->succ[0].key), ring_key_bytes(&a->end)))
		side[1] = share_of(ring, &ring->succ[0], &b->succ);
	lighter = side[1].weight >= side[0].weight;
	b->heavier = side[lighter].weight ? b->heavier + 1 : 0;
	if (balance_give(ring, &side[lighter]) || balance_give(ring, &side[!lighter])) {
		b->heavier = 0;
	} else if (b->heavier >= BALANCE_LASTING) {
		b->heavier = 0;
		ring_balance_hold(ring, BALANCE_VAIN_NS);
	}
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
