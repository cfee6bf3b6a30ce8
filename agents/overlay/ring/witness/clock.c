// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/witness/clock.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>

static int64_t distance(int64_t a, int64_t b)
{
	return a > b ? a - b : b - a;
}

static int64_t now_us(const struct ring_clock *c)
{
	return (int64_t)(env_now(c->env) / 1000);
}

static int64_t wall_us(const struct ring_clock *c)
{
	return (int64_t)(env_wall(c->env) / 1000);
}

void ring_clock_init(struct ring_clock *c, struct env *env)
{
	*c = (struct ring_clock){ .env = env };
	c->own_us = wall_us(c) - now_us(c);
}

uint64_t ring_clock_time(const struct ring_clock *c)
{
	int64_t wall = wall_us(c), reference = now_us(c) + c->reference_us;

	if (c->state == RING_CLOCK_UNCHECKED)
		return (uint64_t)wall;
	if (c->state == RING_CLOCK_OK &&
	    (distance(wall, reference) <= RING_CLOCK_AGREE_US || MUTANT(clock_step_followed)))
		return (uint64_t)wall;
	return reference > 0 ? (uint64_t)reference : 0;
}

int64_t ring_clock_poll(struct ring_clock *c)
{
	int64_t before = c->own_us;

	c->own_us = wall_us(c) - now_us(c);
	if (distance(c->own_us, before) <= RING_CLOCK_AGREE_US)
		return 0;
	c->confirmed = false;
	return c->own_us - before;
}

enum ring_clock_rank ring_clock_rank(const struct ring_clock *c)
{
	if (c->confirmed)
		return RING_CLOCK_CONFIRMED;
	if (now_us(c) + c->own_us + RING_CLOCK_WRONG_US < (int64_t)c->latest_us)
		return RING_CLOCK_SET_BACK;
	return RING_CLOCK_PLAIN;
}

static bool agree(const struct ring_clock_vote *a, const struct ring_clock_vote *b, int64_t within)
{
	return distance(a->base_us, b->base_us) <= within + a->error_us + b->error_us;
}

static bool has_majority(const struct ring_clock_vote *v, const struct ring_clock_vote *all,
			 uint32_t n, int64_t within)
{
	uint32_t support = 0;

	for (uint32_t i = 0; i < n; i++)
		support += agree(v, &all[i], within);
	return 2 * support > n;
}

/* The lower median of the votes with the highest weight. */
static const struct ring_clock_vote *reference_of(const struct ring_clock_vote *all, uint32_t n,
						  int64_t within)
{
	const struct ring_clock_vote *best[RING_CLOCK_VOTES] = { all };
	uint32_t best_n = 0, top = 0;

	for (const struct ring_clock_vote *v = all; v < all + n; v++) {
		uint32_t weight = MUTANT(clock_rank_ignored) ? 0 : v->rank, at;

		if (has_majority(v, all, n, within))
			weight = UINT32_MAX;
		if (weight < top)
			continue;
		if (weight > top)
			best_n = 0;
		top = weight;
		for (at = best_n++; at && best[at - 1]->base_us > v->base_us; at--)
			best[at] = best[at - 1];
		best[at] = v;
	}
	return best[best_n ? (best_n - 1) / 2 : 0];
}

static bool is_jump(int64_t from_us, int64_t to_us)
{
	return to_us - from_us > RING_CLOCK_WRONG_US;
}

/* A node that has just started reports its wall clock as its time, but cannot be confirmed yet. */
static bool has_decided(const struct ring_clock_vote *v)
{
	return v->rank == RING_CLOCK_CONFIRMED ||
	       distance(v->correction_us, 0) > RING_CLOCK_AGREE_US;
}

/* Nodes that start during a jump must not confirm each other: the whole grid would follow them. */
static bool stays_open(struct ring_clock *c, const struct ring_clock_vote *peers, uint32_t n)
{
	if (c->state == RING_CLOCK_UNCHECKED && n)
		c->open_us = now_us(c) + RING_CLOCK_OPEN_US;
	for (uint32_t i = 0; i < n; i++) {
		if (has_decided(&peers[i]))
			c->open_us = 0;
	}
	if (now_us(c) >= c->open_us)
		c->open_us = 0;
	return c->open_us;
}

/*
 * A wrong time server moves all clocks. Following them would expire keys early, and leave versions
 * from the future. @base_us is the previous reference, or the new one after a start; the node then
 * takes the previous one from its peers. Return: true if it stays in use.
 */
static bool holds(struct ring_clock *c, const struct ring_clock_vote *peers, uint32_t n,
		  int64_t *base_us)
{
	for (const struct ring_clock_vote *p = peers; p < peers + n; p++) {
		int64_t used_us = p->base_us + p->correction_us;

		if (!has_decided(p))
			continue;
		if (!is_jump(used_us, c->reference_us))
			return false;
		if (!is_jump(*base_us, c->reference_us) && !is_jump(p->base_us, c->reference_us))
			*base_us = used_us;
	}
	c->held_us = c->held_us ?: now_us(c);
	return n && is_jump(*base_us, c->reference_us) &&
	       now_us(c) - c->held_us < RING_CLOCK_HOLD_US && !MUTANT(clock_jump_followed);
}

void ring_clock_decide(struct ring_clock *c, const struct ring_clock_vote *peers, uint32_t n,
		       bool votes)
{
	const struct ring_clock_vote own = { .base_us = c->own_us, .rank = ring_clock_rank(c) };
	/* Hysteresis: a clock at the limit does not change its state with every sample. */
	int64_t within = RING_CLOCK_AGREE_US / (c->state > RING_CLOCK_OK ? 2 : 1);
	bool started = c->state == RING_CLOCK_UNCHECKED || c->open_us;
	bool open = stays_open(c, peers, n);
	struct ring_clock_vote all[RING_CLOCK_VOTES];
	const struct ring_clock_vote *reference;
	int64_t before_us = c->reference_us;
	bool majority;

	xassert(n < RING_CLOCK_VOTES && (n || votes));
	for (uint32_t i = 0; i < n; i++)
		all[i] = peers[i];
	if (votes)
		all[n++] = own;
	majority = has_majority(&own, all, n, within);
	reference = reference_of(all, n, RING_CLOCK_AGREE_US);
	if (majority || agree(&own, reference, within) || MUTANT(clock_majority_ignored)) {
		c->state = RING_CLOCK_OK;
		c->confirmed |= majority && !open;
		c->reference_us = own.base_us;
	} else {
		c->state = agree(&own, reference, RING_CLOCK_WRONG_US) ? RING_CLOCK_SKEWED :
									 RING_CLOCK_WRONG;
		c->confirmed = false;
		c->reference_us = reference->base_us;
	}
	if (started)
		before_us = c->reference_us;
	if (votes && (started || is_jump(before_us, c->reference_us)) &&
	    holds(c, peers, n - 1, &before_us)) {
		c->reference_us = before_us;
		c->state = distance(own.base_us, before_us) <= RING_CLOCK_AGREE_US ?
				   RING_CLOCK_OK :
				   RING_CLOCK_SKEWED;
	} else {
		c->held_us = 0;
	}
	c->latest_us = ring_clock_time(c);
}
