// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Neighbours of one class move the border between them until they weigh about the same, by
 * size and by requests: the heavier one hands over a part, by the transfer of a leave. Little
 * at a time, so that loads are measured again in between. One weight for both, so that neither
 * undoes what the other has done.
 *
 * Sizes count in proportion to the capacities of the disks. A disk that is short of space sheds keys by
 * its bytes alone, and no other move fills a disk that far (space/fit.h).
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
/* The same for unequal disks. It exceeds the step that space_equal() makes in the proportion. */
#define BALANCE_UNEQUAL	 8
/* Two measurements of the same free space differ by less than this part. */
#define SHARED_DIV	 32
/* A move is urgent if it would free this part of the disk. Its transfers are this many times as large. */
#define URGENT_DIV	 8
#define URGENT_TIMES	 4
/* A full disk with less capacity keeps no keys. */
#define CAPACITY_MIN	 (1024 * 1024UL)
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

/**
 * struct share - what a neighbour should get
 * @to: the neighbour
 * @first: it precedes this node
 * @capacity: of its disk
 * @weight: by size and load together
 * @size: by size alone
 * @most: the size that its disk allows
 * @urgent: the size that it should get at once, because this node's disk is filling
 * @all: it should get all keys, also those that this node could not store
 */
struct share {
	const struct ring_peer *to;
	bool first;
	uint64_t capacity;
	uint64_t weight;
	uint64_t size;
	uint64_t most;
	uint64_t urgent;
	bool all;
};

static uint64_t load_weight(const struct ring *ring, uint64_t requests)
{
	return requests > BALANCE_IDLE ? (requests - BALANCE_IDLE) * ring->cfg.balance_load : 0;
}

/* What @size on a disk of @capacity amounts to on the larger of that disk and one of @other. */
static uint64_t on_larger(uint64_t size, uint64_t capacity, uint64_t other)
{
	return capacity > other || space_equal(capacity, other) ?
		       size :
		       space_scale(size, other, capacity);
}

/*
 * The capacities of nodes that share a file system differ only by their keys, and their free space is
 * the same. They count as equal disks.
 */
static uint64_t tolerance_div(const struct ring *ring, const struct ring_disk *other)
{
	const struct ring_disk disk = usage_disk(ring);
	uint64_t here = space_below(&disk, SPACE_MARKS), there = space_below(other, SPACE_MARKS);
	bool shared = max_u64(here, there) - min_u64(here, there) < here / SHARED_DIV;

	return shared || space_equal(disk.capacity, other->capacity) ? BALANCE_EQUAL :
								       BALANCE_UNEQUAL;
}

/* How much weight should a neighbour get? */
static uint64_t balance_excess(const struct ring *ring, const struct ring_load *other, bool by_load)
{
	uint64_t here = usage_disk(ring).capacity, there = other->disk.capacity;
	uint64_t load = by_load ? load_weight(ring, ring->demand.rate) : 0,
		 size = on_larger(ring_arc_size(ring), here, there);
	uint64_t mine = size + load, theirs = on_larger(other->size, there, here) +
					      (by_load ? load_weight(ring, other->requests) : 0);
	uint64_t average = ring->items ? ring_arc_size(ring) / ring->items : 1, twice;
	uint64_t equal = size / tolerance_div(ring, &other->disk);

	xassert(ring->cfg.balance_min);
	if (mine < theirs + equal + load / BALANCE_NOISE)
		return 0;
	twice = space_part(2 * (mine - theirs), min_u64(here, there), max_u64(here, there));
	return twice < ring->cfg.balance_min * average ? 0 : twice / 2;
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
	uint64_t all = ring_arc_size(ring), step = max_u64(all / BALANCE_SIZE_DIV, BALANCE_SIZE);
	uint64_t n = s->urgent ?: size_weighing(ring, s->weight, s->first);
	struct ring_arc part;

	n = min_u64(min_u64(n, s->most), all - 1);
	/* Weighing reads the store, which may fail. */
	if (!n || ring->state != RING_OWNER)
		return 0;
	if (s->urgent)
		return min_u64(n, URGENT_TIMES * step);
	if (s->size)
		n = min_u64(n, s->size);
	else if (!ring_arc_end(ring, n, s->first, &part) || !part_relieves(ring, &part))
		return 0;
	return min_u64(n, step);
}

/* Items with a size of @n move because of load. That changes the sizes on both sides. */
static void shed_add(struct ring *ring, const struct share *s, uint64_t n)
{
	struct ring_balance *b = &ring->balance;
	uint64_t here = usage_disk(ring).capacity;
	uint64_t both = on_larger(n, here, s->capacity) + on_larger(n, s->capacity, here);
	uint64_t rate = max_u64(b->shed_rate, BALANCE_IDLE) + both / ring->cfg.balance_load + 1;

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

/* Does this node take part? After a restart it seems too small until it has caught up. */
bool ring_balance_open(const struct ring *ring)
{
	return ring_demand_known(ring) && !ring->disk.stalled && !ring->shift.leaving &&
	       !placement_departing(ring) &&
	       (ring->balance.caught_up || !ring->placement->restarted || ring->disk.full);
}

/* The last report of @p, which is the predecessor or the first successor; NULL if there is none. */
const struct ring_load *ring_balance_load(const struct ring *ring, const struct ring_peer *p)
{
	const struct ring_load *l = p == &ring->near.pred ? &ring->balance.pred :
							    &ring->balance.succ;

	return xos_id_eq(&l->id, &p->id) ? l : NULL;
}

static bool is_urgent(const struct share *s)
{
	return s->urgent || s->all;
}

/* Hand the first items to the node before this one, or the last ones to the next. Return: true if offered. */
static bool balance_give(struct ring *ring, const struct share *s)
{
	bool for_load = !s->size && !is_urgent(s);
	uint64_t n = ring_arc_size(ring);
	struct ring_arc part;

	if (ring->state != RING_OWNER || (!is_urgent(s) && (!s->weight || ring->behind)) ||
	    (for_load && ring->balance.heavier < BALANCE_LASTING))
		return false;
	if (!s->all || !ring_arc_nearly_all(&ring->hard.arc, s->first, &part)) {
		n = s->urgent || s->weight ? share_step(ring, s) : 0;
		if (!n || !ring_arc_end(ring, n, s->first, &part))
			return false;
	}
	/* A vote for a range that reaches over the border would lie on one side of it only. */
	if (ring_live_guarded(ring, &part))
		return false;
	if (for_load)
		shed_add(ring, s, n);
	ring->count.borders_moved++;
	ring_shift_offer(ring, s->to, &part, n);
	return true;
}

static struct share share_of(const struct ring *ring, bool first)
{
	struct share s = { .to = ring_shift_target(ring, first), .first = first };
	const struct ring_load *load = s.to ? ring_balance_load(ring, s.to) : NULL;
	const struct ring_disk disk = usage_disk(ring);

	if (!load || !load->known)
		return s;
	s.capacity = load->disk.capacity;
	s.all = disk.full && disk.capacity && disk.capacity < CAPACITY_MIN &&
		disk.used < space_below(&load->disk, SPACE_PLANNED);
	s.most = usage_size_of(ring, space_allowed(&disk, &load->disk));
	s.urgent = usage_size_of(ring, space_to_shed(&disk, &load->disk));
	/* A neighbour at its limit would get a few items whenever its measurement varies. */
	if (s.most <= min_u64(ring_arc_size(ring), load->size) / BALANCE_EQUAL)
		return s;
	s.weight = balance_excess(ring, load, true);
	s.size = balance_excess(ring, load, false);
	if (disk.capacity &&
	    usage_bytes_of(ring, min_u64(s.size, s.weight)) > disk.capacity / URGENT_DIV)
		s.urgent = max_u64(s.urgent, min_u64(s.size, s.weight));
	return s;
}

static void balance_attempt(struct ring *ring, uint64_t now)
{
	const struct share side[2] = { share_of(ring, true), share_of(ring, false) };
	bool urgent = is_urgent(&side[0]) || is_urgent(&side[1]);
	bool lighter = urgent ? side[1].urgent >= side[0].urgent : side[1].weight >= side[0].weight;
	struct ring_balance *b = &ring->balance;
	bool failed = b->aborted != ring->count.transfers_aborted;

	/* A node first fetches the writes that it missed, unless it lacks the space for them. */
	if (ring->behind && !urgent)
		return;
	b->aborted = ring->count.transfers_aborted;
	/* A full disk may be unable to record a transfer, and each attempt freezes the range. */
	if (failed && ring->disk.full && ring->give.live.closed) {
		ring_balance_hold(ring, BALANCE_VAIN_NS);
		return;
	}
	b->next_ns = now + BALANCE_NS / 2 + env_random_below(ring->env, BALANCE_NS);
	/* The requests of a member that is rebooting go to other nodes. */
	b->heavier = side[lighter].weight && !placement_awaits_members(ring) ? b->heavier + 1 : 0;
	if (balance_give(ring, &side[lighter]) || balance_give(ring, &side[!lighter])) {
		b->heavier = 0;
		if (urgent)
			b->next_ns = now;
	} else if (b->heavier >= BALANCE_LASTING) {
		b->heavier = 0;
		ring_balance_hold(ring, BALANCE_VAIN_NS);
	}
}

void ring_balance_tick(struct ring *ring)
{
	uint64_t now = env_now(ring->env);

	xassert(ring->state == RING_OWNER);
	shed_expire(ring, now);
	ring->balance.caught_up |= !ring->behind;
	if (ring->cfg.balance_min && now >= ring->balance.next_ns && ring_balance_open(ring) &&
	    !ring->placement->paused && (!ring->purge.active || ring->disk.full) &&
	    ring_shift_free(ring) && !ring->shift.call.active)
		balance_attempt(ring, now);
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
