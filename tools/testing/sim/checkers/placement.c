// SPDX-License-Identifier: GPL-2.0-or-later
#include "checkers/placement.h"

#include <stdio.h>

#include <overlay/ring/placement/placement.h>
#include <overlay/ring/placement/tests/oracle.h>

#include "checkers/check.h"

#define POLL_NS (500 * ENV_MS)

/* From 1 to @choices, or 0 for none. */
static uint32_t label_of(const struct machine *m, enum domain_level level, uint32_t choices)
{
	struct rng r;

	rng_seed(&r, m->sim->plan.seed << 20 ^ machine_host(m) << 2 ^ level);
	return choices ? 1 + (uint32_t)rng_below(&r, choices) : 0;
}

static uint32_t site_of(const struct machine *m)
{
	const struct plan *p = &m->sim->plan;

	return p->net.wan.sites ? 1 + machine_host(m) % p->net.wan.sites :
				  label_of(m, DOMAIN_SITE, p->topology.sites);
}

static uint32_t rack_of(const struct machine *m)
{
	return label_of(m, DOMAIN_RACK, m->sim->plan.topology.racks);
}

void topology_label(const struct machine *m, struct node_config *cfg)
{
	if (site_of(m))
		snprintf(cfg->site, sizeof(cfg->site), "s%u", site_of(m) - 1);
	if (rack_of(m))
		snprintf(cfg->rack, sizeof(cfg->rack), "r%u", rack_of(m) - 1);
}

void topology_configure(struct machine *m)
{
	const struct plan_topology *t = &m->sim->plan.topology;

	if (t->rebuild_ms || t->frozen)
		placement_configure(node_ring(m->node), t->rebuild_ms * ENV_MS, !t->frozen);
}

static bool is_placed(struct sim *s, char *why)
{
	struct topology t = { .classes = (uint8_t)s->plan.replicas };
	uint32_t best;

	if (!check_ring(s, why))
		return false;
	for (const struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (!machine_is_member(m) || m->view.leaving)
			continue;
		t.site[machine_host(m)] = site_of(m);
		t.rack[machine_host(m)] = rack_of(m);
		t.host[t.n] = machine_host(m);
		t.class[t.n++] = m->view.arc.class;
	}
	best = best_key(&t);
	snprintf(why, SIM_REASON_MAX, "spread %u of a possible %u, or uneven sizes",
		 worst_key(&t, 0, 0), best);
	return !best || (worst_key(&t, 0, 0) == best && sizes_even(&t, best));
}

void check_placement(struct sim *s)
{
	uint64_t until = s->now_ns + 2ULL * s->plan.heal_ms * ENV_MS;
	char why[SIM_REASON_MAX];

	while (s->plan.topology.rebuild_ms && s->plan.nodes <= TOPOLOGY_MAX && !s->failed &&
	       !is_placed(s, why)) {
		if (s->now_ns >= until)
			sim_fail(s, "ring", "the placement does not converge: %s", why);
		sim_run_until(s, s->now_ns + POLL_NS);
	}
	s->plan.topology.frozen = true;
	for (struct machine *m = s->machines; m < s->machines + s->plan.nodes; m++) {
		if (m->node)
			topology_configure(m);
	}
}
