// SPDX-License-Identifier: GPL-2.0-or-later
/* Compares the member tables and a walk of the ring with the true state of the machines. */
#include "large.h"

#include <stdio.h>

#include <overlay/ring/members/records.h>

#include "checkers/check.h"

#define WAIT_NS	       (180 * ENV_SEC)
#define POLL_NS	       (500 * ENV_MS)
/* Comparing all tables would take n * n steps each time. */
#define TABLES_CHECKED 32

static bool is_reachable(const struct machine *m)
{
	return m->node && site_of(m) != caa_container_of(m->sim, struct large, sim)->lost_site;
}

static bool entry_is_right(const struct ring *at, const struct machine *m)
{
	const struct member_record *r = members_record(at, &m->id);
	const struct member *e = members_by_id(at, &m->id);

	return is_reachable(m) == (e && e->state < MEMBER_DOWN) &&
	       is_reachable(m) == (r && r->presence <= PRESENCE_JOINING);
}

static bool entry_is_final(const struct ring *at, const struct machine *m)
{
	const struct member *e = members_by_id(at, &m->id);

	return !m->node ||
	       (e && e->state == MEMBER_OWNER && e->leased && !e->behind && !e->claiming);
}

static bool tables_check(struct sim *s, char *why,
			 bool (*holds)(const struct ring *at, const struct machine *m))
{
	for (uint32_t i = 0; i < TABLES_CHECKED; i++) {
		const struct machine *at = &s->machines[rng_below(&s->rng, s->plan.nodes)];

		for (uint32_t k = 0; k < s->plan.nodes && is_reachable(at); k++) {
			if (holds(node_ring(at->node), &s->machines[k]))
				continue;
			snprintf(why, SIM_REASON_MAX, "n%u has an outdated entry for n%u",
				 at->index, k);
			return false;
		}
	}
	return true;
}

/* Do the nodes know which members run? */
bool tables_are_right(struct sim *s, char *why)
{
	return tables_check(s, why, entry_is_right);
}

/* Do they know that all members have finished starting? */
bool tables_are_final(struct sim *s, char *why)
{
	return tables_check(s, why, entry_is_final);
}

void large_wait(struct large *g, bool (*holds)(struct sim *s, char *why))
{
	uint64_t until_ns = g->sim.now_ns + WAIT_NS;
	char why[SIM_REASON_MAX];

	while (!g->sim.failed && !holds(&g->sim, why)) {
		if (g->sim.now_ns >= until_ns)
			sim_fail(&g->sim, "timeout", "%s", why);
		large_run(g, POLL_NS);
	}
}

/* No two nodes serve a key in one class. A check after each event would be too slow. */
void verify_holders(void *ctx, uint64_t arg)
{
	struct sim *s = ctx;

	for (struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (m->node)
			check_holders(m);
	}
	sim_after(s, POLL_NS, verify_holders, s, 0);
}

void verify_no_walks(struct large *g, const struct machine *m)
{
	if (m->node && members_counters(node_ring(m->node))->walks > (m == g->walker))
		sim_fail(&g->sim, "walks", "n%u has walked the ring by itself", m->index);
}

static void member_visited(struct ring_walk *walk, const struct ring_member *m)
{
}

static void walk_done(struct ring_walk *walk)
{
	struct large *g = walk->ctx;
	uint32_t owners = 0;

	for (const struct machine *m = g->sim.machines; m < g->sim.machines + g->started; m++)
		owners += is_reachable(m) && ring_arc(node_ring(m->node));
	/* A walk misses the few nodes that change their class meanwhile. */
	if (walk->status || walk->count < owners - owners / 10)
		sim_fail(&g->sim, "walks", "a walk found %u of %u owners, status %d", walk->count,
			 owners, walk->status);
}

/* Walk the ring as xosctl status does. */
void verify_walk(struct large *g)
{
	struct ring_walk walk = { .member = member_visited, .done = walk_done, .ctx = g };
	uint64_t started_ns = g->sim.now_ns;
	struct machine *m = g->sim.machines;

	if (g->sim.failed)
		return;
	while (!is_reachable(m))
		m++;
	g->walker = m;
	machine_enter(m);
	if (node_walk(m->node, &walk))
		sim_fail(&g->sim, "walks", "n%u cannot start a walk", m->index);
	machine_leave(m);
	while (walk.state && sim_step(&g->sim))
		;
	printf("  a walk visits %u nodes in %.1f s\n", walk.count,
	       (double)(g->sim.now_ns - started_ns) / ENV_SEC);
}
