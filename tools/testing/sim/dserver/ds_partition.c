// SPDX-License-Identifier: GPL-2.0-or-later
/* The grid's network splits while the clients' network, which carries the beacons, stays whole. */

#include "chance.h"
#include "ds.h"

#define ROUNDS	  3
#define PASS_NS	  (250 * ENV_MS)
#define SETTLE_NS (5 * ENV_SEC)
#define REJOIN_NS (15 * ENV_SEC)

/* A machine that is dead or cut off from all others does not reach the clients' network either. */
static bool on_lan(const struct ds_node *a, const struct ds_node *b)
{
	return a != b && !a->dead && !b->dead;
}

void ds_beacon(void *ctx, const struct xos_addr *vip, struct bytes msg)
{
	struct ds_node *self = ctx;

	for (struct ds_node *n = self->w->node; n < self->w->node + DS_NODES; n++) {
		if (n->core && on_lan(n, self))
			dserver_beacon_recv(n->core, msg);
	}
}

void ds_locate(void *ctx, const struct xos_addr *vip)
{
	struct ds_node *self = ctx;

	for (struct ds_node *n = self->w->node; n < self->w->node + DS_NODES; n++) {
		if (on_lan(n, self) && n->holds)
			dserver_address_answers(self->core, vip);
	}
}

/* What handoffd does. A node with @side is in the minority, which has no store and no leader. */
static void pass(void *ctx, uint64_t program)
{
	const struct xos_addr vip = ds_vip();
	struct ds_node *n = ctx;
	struct ds_world *w = n->w;

	dserver_health_set(n->core, &vip,
			   &(struct group_health){ .served = { 80 },
						   .program = program,
						   .leaderless = program && n->side });
	if (!n->side)
		dserver_roles_set(n->core, &vip, &w->roles);
	n->holds &= dserver_view(n->core, &vip).ours;
	if (dserver_view(n->core, &vip).pair_lost)
		w->roles = (struct dserver_roles){ .generation = w->roles.generation + 1,
						   .contact = ds_addr(n->index) };
	ds_leave(n);
	ds_after(w, PASS_NS, pass, n, program);
}

/* After @settle_ns, one node of the majority has the address and keeps it. */
static void expect_one_holder(struct ds_world *w, uint64_t settle_ns)
{
	uint32_t holder;

	ds_run_until(w, w->now_ns + settle_ns);
	holder = w->front;
	for (uint64_t ns = 0; ns < SETTLE_NS; ns += PASS_NS) {
		for (const struct ds_node *n = w->node; n < w->node + DS_NODES; n++) {
			if (n->holds != (n->index == holder) || (n->holds && n->side))
				ds_fail(w, "ds-front", "n%u of the %s %s the address", n->index,
					n->side ? "minority" : "majority",
					n->holds ? "has" : "lacks");
		}
		ds_run_until(w, w->now_ns + PASS_NS);
	}
}

static void partition(struct ds_world *w)
{
	struct ds_node *contact = &w->node[w->front];
	uint32_t standby = (w->front + 1 + (uint32_t)rng_below(&w->rng, DS_NODES - 1)) % DS_NODES;
	bool restart = !rng_below(&w->rng, 4);

	w->roles = (struct dserver_roles){ w->roles.generation + 1, ds_addr(w->front),
					   ds_addr(standby) };
	expect_one_holder(w, rng_below(&w->rng, SETTLE_NS));
	w->node[rng_below(&w->rng, 2) ? w->front : standby].side = true;
	w->node[rng_below(&w->rng, DS_NODES)].side = true;
	for (uint32_t i = 0; i < DS_NODES; i++)
		ds_say(w, "n%u is on side %d", i, w->node[i].side);
	/* The address outlasts a short restart of the agent. */
	if (restart) {
		ds_run_until(w, w->now_ns + rng_below(&w->rng, SETTLE_NS));
		ds_crash(contact);
		ds_boot(contact);
	}
	expect_one_holder(w, restart ? REJOIN_NS : SETTLE_NS);
	for (uint32_t i = 0; i < DS_NODES; i++)
		w->node[i].side = false;
	expect_one_holder(w, REJOIN_NS);
}

void ds_partitions(struct ds_world *w)
{
	bool program = rng_below(&w->rng, 2);

	w->delay_max_ns = chance_between(&w->rng, ENV_MS, DSERVER_PROBE_NS);
	w->roles = (struct dserver_roles){ .generation = 1, .contact = ds_addr(0) };
	for (struct ds_node *n = w->node; n < w->node + DS_NODES; n++) {
		/* Each side may declare the other failed. */
		n->died = true;
		ds_boot(n);
		pass(n, program);
		ds_member_state(w, n->index, WIRE_DS_MEMBER_STATE_ACTIVE);
		ds_run_until(w, w->now_ns + rng_below(&w->rng, ENV_SEC));
	}
	for (int i = 0; i < ROUNDS && !w->failed; i++)
		partition(w);
}
