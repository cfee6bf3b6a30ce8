// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The time of a group. Timestamps never decrease, so one taken from a clock that is far ahead
 * would stay with the group. Members therefore send their wall clocks with votes and heartbeat
 * replies, and the leader goes no further than a majority of the clocks has reached. The votes
 * give it a majority of reports before its first entry.
 *
 * If the log is ahead nevertheless, time continues on the monotonic clock, slightly slowed so
 * that the wall clocks catch up.
 */
#include <vnode/order/order_priv.h>

#define WARN_INTERVAL_NS (600 * ENV_SEC)
/* Delayed replies make clocks appear late, so smaller offsets are not reported. */
#define WARN_OFFSET_NS	 (10 * ENV_SEC)

/* A majority of the clocks shows at least @low, and a majority at most @high. */
struct bounds {
	uint64_t low;
	uint64_t high;
};

static uint64_t later(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static uint64_t distance(uint64_t a, uint64_t b)
{
	return a > b ? a - b : b - a;
}

void oclock_report(struct order_group *g, uint64_t tag, uint64_t wall_ns)
{
	struct oprogress *p = progress_of(g, tag);

	if (p)
		p->clock = (struct oclock_report){ .offset_ns = wall_ns - env_now(g->o->env),
						   .replied = true };
}

static struct bounds majority_bounds(const struct order_group *g, uint64_t now, uint64_t wall)
{
	uint64_t clocks[ORDER_MEMBERS_MAX] = { 0 }, inverted[ORDER_MEMBERS_MAX] = { 0 };

	for (uint32_t i = 0; i < g->members.n; i++) {
		const struct oclock_report *r = &g->progress[i].clock;

		if (!r->replied && g->members.v[i].tag != g->tag &&
		    !MUTANT(order_time_counts_silent))
			continue;
		clocks[i] = r->replied ? now + r->offset_ns : wall;
		inverted[i] = ~clocks[i];
	}
	return (struct bounds){ .low = members_reached(&g->members, clocks),
				.high = ~members_reached(&g->members, inverted) };
}

/* The last known time, advanced at the full rate up to @limit and at the slowed rate at least. */
static uint64_t continued(const struct oclock *c, uint64_t now, uint64_t limit)
{
	uint64_t elapsed = now - c->at_ns, full = c->time_ns + elapsed;

	if (!c->time_ns || MUTANT(order_time_freezes))
		return c->time_ns;
	return later(full - elapsed / ORDER_CLOCK_SLEW, full < limit ? full : limit);
}

void oclock_observe(struct order_group *g, uint64_t time_ns)
{
	uint64_t now = env_now(g->o->env);

	if (time_ns <= continued(&g->clock, now, 0))
		return;
	g->clock.time_ns = time_ns;
	g->clock.at_ns = now;
}

static uint64_t last_timestamp(const struct order_group *g)
{
	return g->log.last >= g->log.first ? olog_at(&g->log, g->log.last)->time : g->snap.time;
}

uint64_t order_time(struct order_group *g)
{
	uint64_t now = env_now(g->o->env), wall = env_wall(g->o->env);
	struct oclock *c = &g->clock;
	struct bounds b;

	if (g->role != ORDER_LEADER)
		return c->read_ns && !MUTANT(order_read_local_time) ? c->read_ns : wall;
	b = majority_bounds(g, now, wall);
	if (distance(wall, b.low) <= ORDER_CLOCK_TOLERANCE_NS || MUTANT(order_time_unbounded))
		b.low = b.high = wall;
	if (!MUTANT(order_time_ignores_log))
		oclock_observe(g, last_timestamp(g) + 1);
	c->time_ns = later(b.low, continued(c, now, b.high));
	c->at_ns = now;
	c->read_ns = c->time_ns;
	return c->time_ns;
}

uint64_t oclock_stamp(struct order_group *g)
{
	struct env *env = g->o->env;
	uint64_t time = order_time(g), wall = env_wall(env);

	if (distance(time, wall) <= ORDER_CLOCK_TOLERANCE_NS)
		return time;
	g->o->stats.clock_overruled++;
	if (distance(time, wall) < WARN_OFFSET_NS || env_now(env) < g->clock.warn_ns)
		return time;
	g->clock.warn_ns = env_now(env) + WARN_INTERVAL_NS;
	env_log(env, ENV_WARN, ENV_SUB_STORE,
		"order: group %016llx: the local clock is %llu s %s the time of the group;"
		" check the time synchronization of its machines",
		(unsigned long long)g->id, (unsigned long long)(distance(time, wall) / ENV_SEC),
		wall > time ? "ahead of" : "behind");
	return time;
}
