// SPDX-License-Identifier: GPL-2.0-or-later
/* Nodes join, leave, die and reboot. No key loses two replicas at once, which three cannot survive. */
#include "large.h"

#include "chance.h"

#define SPARED_NS   (20 * ENV_SEC)
#define DOWN_MAX_NS (15 * ENV_SEC)
#define POLL_NS	    (100 * ENV_MS)
/* A takeover also needs the owners of the neighbouring arcs. */
#define MARGIN_KEYS (SITES * KEYS_PER_NODE)

enum change { JOIN, LEAVE, DIE, REBOOT, CHANGES };

/* The number of keys below @bound. */
static uint32_t keys_below(const struct large *g, const struct ring_key *bound)
{
	char name[KEY_LEN + 1];
	uint32_t n = 0;

	for (uint32_t step = 1U << 20; step; step /= 2) {
		if (n + step <= g->keys_n &&
		    bytes_cmp(key_name(n + step - 1, name), ring_key_bytes(bound)) < 0)
			n += step;
	}
	return n;
}

/* Return: false if another owner of the keys of @m has been removed recently. */
static bool keys_reserve(struct large *g, const struct machine *m)
{
	const struct ring_arc *arc = ring_arc(node_ring(m->node));
	uint32_t first = keys_below(g, &arc->start);
	uint32_t end = arc->open ? g->keys_n : keys_below(g, &arc->end);

	for (uint32_t i = first > MARGIN_KEYS ? first - MARGIN_KEYS : 0;
	     i < end + MARGIN_KEYS && i < g->keys_n; i++) {
		if (g->sim.now_ns < g->keys[i].spared_ns)
			return false;
	}
	for (uint32_t i = first; i <= end && i < g->keys_n; i++)
		g->keys[i].spared_ns = g->sim.now_ns + SPARED_NS;
	return true;
}

/* Any node but the seed. */
static struct machine *victim_pick(struct large *g)
{
	for (uint32_t i = 0; i < g->started * 8; i++) {
		struct machine *m =
			&g->sim.machines[chance_between(&g->sim.rng, 1, g->started - 1)];

		if (m->node && node_serving(m->node) && keys_reserve(g, m))
			return m;
	}
	sim_fail(&g->sim, "churn", "no node can be removed");
	return NULL;
}

static void reboot(void *ctx, uint64_t index)
{
	struct large *g = ctx;

	machine_boot(&g->sim.machines[index]);
}

static void remove_when_left(void *ctx, uint64_t index)
{
	struct large *g = ctx;
	struct machine *m = &g->sim.machines[index];

	m->gone = node_has_left(m->node);
	if (m->gone)
		large_crash(g, m);
	else
		sim_after(&g->sim, POLL_NS, remove_when_left, g, index);
}

static void change_make(struct large *g, enum change change)
{
	struct machine *m = change == JOIN ? large_join(g) : victim_pick(g);

	if (!m || change == JOIN)
		return;
	if (change == LEAVE) {
		machine_enter(m);
		if (node_leave(m->node))
			sim_fail(&g->sim, "churn", "n%u refuses to leave", m->index);
		machine_leave(m);
		remove_when_left(g, m->index);
		return;
	}
	large_crash(g, m);
	m->gone = change == DIE;
	if (change == REBOOT)
		sim_after(&g->sim, rng_below(&g->sim.rng, DOWN_MAX_NS), reboot, g, m->index);
}

/* Make @each changes of each kind within @ns. */
void churn_run(struct large *g, uint32_t each, uint64_t ns)
{
	for (uint32_t i = 0; i < each * CHANGES && !g->sim.failed; i++) {
		change_make(g, i % CHANGES);
		large_run(g, ns / each / CHANGES);
	}
}
