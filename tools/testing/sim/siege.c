// SPDX-License-Identifier: GPL-2.0-or-later
#include "siege.h"

#include <common/base/assert.h>
#include <common/env/level.h>
#include <common/wire/generated/overlay.h>

#include "chance.h"
#include "faults.h"
#include "machine.h"

/* Time in which the neighbours of the victim find out that they hear nothing of it. */
#define NOTICED_NS (4 * ENV_SEC)
/* How late the last answers are: less than who asks waits for them. */
#define LATE_NS	   (380 * ENV_MS)
/* A process that ends comes back after so long at most. */
#define BACK_NS	   (50 * ENV_MS)
#define LEASES	   4
/* Takeovers in a series, at most. */
#define SERIES_MAX 8

static uint64_t lease_ns(const struct sim *s)
{
	return s->plan.lease_ms * ENV_MS;
}

/* Half of the sieges go step by step as the file says; the others have steps of any length. */
static uint64_t step_ns(struct sim *s, uint64_t ns)
{
	return s->siege.loose ?
		       chance_between(&s->rng, 1, 2 * (NOTICED_NS + LEASES * lease_ns(s))) :
		       ns;
}

static bool is_owner(const struct machine *m)
{
	return m->node && m->view.state == RING_OWNER && m->view.complete;
}

/* The owner whose clock is the slowest, or any. Return: NULL when there is none. */
static struct machine *pick_victim(struct sim *s)
{
	bool slow = rng_below(&s->rng, 2);
	struct machine *best = NULL;
	uint32_t from = (uint32_t)rng_below(&s->rng, s->plan.nodes);

	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		struct machine *m = &s->machines[(from + i) % s->plan.nodes];

		if (is_owner(m) && (!best || (slow && m->clock.drift_ppm < best->clock.drift_ppm)))
			best = m;
	}
	return best;
}

/* An owner of another class. Return: NULL when there is none. */
static struct machine *pick_witness(struct sim *s, const struct machine *victim)
{
	uint32_t from = (uint32_t)rng_below(&s->rng, s->plan.nodes);

	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		struct machine *m = &s->machines[(from + i) % s->plan.nodes];

		if (is_owner(m) && m->view.arc.class != victim->view.arc.class)
			return m;
	}
	return NULL;
}

static void siege_end(void *ctx, uint64_t arg)
{
	struct sim *s = ctx;

	if (!s->siege.on)
		return;
	sim_say(s, (int)s->siege.victim, "siege ends");
	net_mend(s, &s->siege.cut);
	s->siege.on = false;
	xassert(!arg);
}

static void witness_back(void *ctx, uint64_t boots)
{
	struct machine *m = ctx;

	if (!m->node && m->boots == boots && !m->gone)
		machine_boot(m);
}

static void siege_close(void *ctx, uint64_t arg)
{
	struct sim *s = ctx;
	struct siege *g = &s->siege;
	struct machine *w = &s->machines[g->witness];

	if (!g->on)
		return;
	sim_say(s, (int)g->victim, "is cut off");
	net_mend(s, &g->cut);
	for (uint32_t i = 0; i < s->plan.nodes; i++)
		g->cut.side[i] = i == g->victim ? CUT_NEAR : CUT_FAR;
	net_cut(s, &g->cut);
	if (g->alone && w->node && rng_below(&s->rng, 2)) {
		machine_crash(w, rng_below(&s->rng, 2));
		sim_after(s, chance_between(&s->rng, 1, BACK_NS), witness_back, w, w->boots);
	}
	sim_after(s, step_ns(s, NOTICED_NS + LEASES * lease_ns(s)), siege_end, s, arg);
}

/* From now on the answers to the victim are late. */
static void siege_late(void *ctx, uint64_t arg)
{
	struct sim *s = ctx;
	uint64_t ns = chance_between(&s->rng, 1, LATE_NS);

	if (!s->siege.on)
		return;
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		if (i != s->siege.victim)
			net_link(s, i, s->siege.victim)->clogged_until_ns = s->now_ns + ns;
	}
	sim_after(s, ns + ENV_MS, siege_close, s, arg);
}

void siege_begin(struct sim *s)
{
	struct siege *g = &s->siege;
	struct machine *v = pick_victim(s), *w = v ? pick_witness(s, v) : NULL;

	if (g->on || !w)
		return;
	*g = (struct siege){ .on = true, .victim = v->index, .witness = w->index };
	g->alone = rng_below(&s->rng, 2);
	g->loose = rng_below(&s->rng, 2);
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		const struct machine *m = &s->machines[i];
		bool mate = m->view.arc.class == v->view.arc.class;

		g->cut.side[i] = g->alone ? (m == w ? CUT_NONE : CUT_FAR) :
					    (mate ? CUT_FAR : CUT_NONE);
	}
	g->cut.side[v->index] = CUT_NEAR;
	sim_say(s, (int)v->index, "siege begins, n%02u is its witness%s", w->index,
		g->alone ? ", the only one" : "");
	s->stats.sieges++;
	net_cut(s, &g->cut);
	sim_after(s, step_ns(s, NOTICED_NS + chance_between(&s->rng, 1, LEASES * lease_ns(s))),
		  siege_late, s, 0);
}

/* Request a new epoch for the victim's keys between two keys of the workload. */
static void request_takeover(struct sim *s, const struct ring_arc *victim)
{
	struct env_peer from = { .id.b = { 0xff }, .addr = net_addr(s->plan.nodes) };
	uint32_t first = (uint32_t)rng_below(&s->rng, s->plan.work.keys);
	uint32_t end = first + 1 + (uint32_t)rng_below(&s->rng, 3);
	struct ring_arc keys = { .open = end >= s->plan.work.keys }, arc, both;
	struct wire_ring_renew q = {
		.query_id = UINT64_MAX, .claim = true, .level = FEATURE_LEVEL_MAX, .has_level = true
	};
	uint8_t mem[4 * RING_KEY_MAX];

	ring_key_set(&keys.start, history_key(&s->history, first));
	if (!keys.open)
		ring_key_set(&keys.end, history_key(&s->history, end));
	if (!ring_arc_cut(victim, &keys, &arc))
		return;
	/* In every other run, no takeover gets as far as its confirmation. */
	q.step = s->plan.seed & 4 || rng_below(&s->rng, 2) ? WIRE_RING_STEP_RECORD :
							     WIRE_RING_STEP_FINAL;
	q.has_step = true;
	s->unwithdrawn |= q.step == WIRE_RING_STEP_FINAL;
	from.id.b[1] = (uint8_t)rng_next(&s->rng);
	q.arc = (struct wire_ring_arc){ .class = arc.class,
					.epoch = ((arc.epoch >> 32) + 1) << 32 |
						 rng_next(&s->rng) >> 32,
					.start = ring_key_bytes(&arc.start),
					.end = ring_key_bytes(&arc.end),
					.has_end = !arc.open };
	sim_say(s, (int)s->siege.victim, "interrupted takeover of keys %u to %u", first, end - 1);
	for (struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		struct buf b = buf_of(mem, sizeof(mem));

		if (!is_owner(m) || m->paused_until_ns > s->now_ns || !rng_below(&s->rng, 3) ||
		    !ring_arc_cut(&arc, &m->view.arc, &both))
			continue;
		q.at = ring_key_bytes(&both.start);
		if (wire_ring_renew_encode(&q, &b))
			continue;
		s->unwithdrawn |= !m->seen.history;
		machine_enter(m);
		node_recv(m->node, &from, ENV_DGRAM, buf_bytes(&b));
		machine_leave(m);
	}
}

static void series_next(struct sim *s, uint64_t left);

static void series_step(void *ctx, uint64_t left)
{
	struct sim *s = ctx;
	const struct machine *v = &s->machines[s->siege.victim];

	if (!s->siege.on)
		return;
	if (is_owner(v))
		request_takeover(s, &v->view.arc);
	siege_over(s);
	series_next(s, left - 1);
}

/* A victim that stays connected to some nodes lets the owners disagree on who is superseded. */
static void series_next(struct sim *s, uint64_t left)
{
	struct machine *v = &s->machines[rng_below(&s->rng, s->plan.nodes)];
	struct siege *g = &s->siege;

	if (!left)
		return;
	*g = (struct siege){ .on = true, .victim = v->index };
	for (uint32_t i = 0; i < s->plan.nodes; i++)
		g->cut.side[i] = rng_below(&s->rng, 6) ? CUT_FAR : CUT_NONE;
	g->cut.side[v->index] = CUT_NEAR;
	net_cut(s, &g->cut);
	sim_after(s, chance_between(&s->rng, lease_ns(s), 2 * lease_ns(s)), series_step, s, left);
}

void siege_interrupt(struct sim *s)
{
	if (!s->siege.on)
		series_next(s, chance_between(&s->rng, 2, SERIES_MAX));
}

void siege_absence(struct sim *s)
{
	const struct machine *v = pick_victim(s);
	uint32_t replicas = s->plan.replicas, classes;
	struct siege *g = &s->siege;

	if (g->on || !v || replicas < 3 || !v->view.leased)
		return;
	classes = (uint32_t)chance_between(&s->rng, 1, (replicas - 1) / 2);
	*g = (struct siege){ .on = true, .victim = v->index };
	for (uint32_t i = 0; i < s->plan.nodes; i++) {
		uint32_t after = s->machines[i].view.arc.class + replicas - v->view.arc.class;

		g->cut.side[i] = after % replicas < classes ? CUT_NEAR : CUT_FAR;
	}
	sim_say(s, (int)v->index, "%u classes are cut off, starting with its own", classes);
	net_cut(s, &g->cut);
	sim_after(s, lease_ns(s) + chance_between(&s->rng, NOTICED_NS, 4 * NOTICED_NS), siege_end,
		  s, 0);
}

void siege_over(struct sim *s)
{
	net_mend(s, &s->siege.cut);
	s->siege.on = false;
}
