/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Starting and ending a scenario, and the conditions that scenarios wait for. */
#ifndef _XOS_SCENARIO_RIG_H
#define _XOS_SCENARIO_RIG_H

#include "admin_rig.h"

#include <grid/roster/roster_priv.h>

#define drain(at, target, wait_s)  command(at, machine_drain_step, target, wait_s)
#define retire(at, target, wait_s) command(at, machine_retire_step, target, wait_s)
#define must(admin)		   assert_int_equal(result(admin), MACHINE_DONE)

static struct raft_model *const db = &groups[0];

static inline uint64_t option(const char *name, uint64_t otherwise)
{
	const char *text = getenv(name);

	return text ? strtoull(text, NULL, 0) : otherwise;
}

static inline uint32_t running(void)
{
	uint32_t set = 0;

	for_each_machine(m)
		set |= (uint32_t)m->up << m->index;
	return set;
}

static inline uint32_t one_of(uint32_t set)
{
	uint32_t i;

	xassert(set);
	do
		i = draw(NODES_MAX);
	while (!has(set, i));
	return i;
}

static inline uint32_t marked(const char *kind)
{
	uint32_t set = 0;

	for_each_machine(m)
		set |= (uint32_t)(m->installed && desired_find(latest(), kind, m->name))
		       << m->index;
	return set;
}

/* The machines on which this agent reports the problem. */
static inline uint32_t reporting(int agent, enum health_id problem)
{
	uint32_t set = 0;

	for_each_machine(m)
		set |= (uint32_t)(m->up && m->agent[agent].health.problems[problem].level)
		       << m->index;
	return set;
}

static inline bool ring_whole(void)
{
	for_each_machine(m) {
		if (m->up && (!node_leased(m->node) || !desired_fresh(m->hub.desired) ||
			      placement_target(node_ring(m->node)) != PLAN_NO_CLASS ||
			      !feature_level_reached(m->env, FEATURE_LEVEL_MAX) ||
			      roster_count(m->roster, PRESENCE_UP) != size_of(running())))
			return false;
	}
	return !reporting(XOSD, HEALTH_under_replicated) && !reporting(XOSD, HEALTH_node_down);
}

static inline uint32_t matching(const struct vnode_spec *spec)
{
	uint32_t set = 0;

	for (const char *digit = spec->where; *digit; digit++)
		set |= 1U << (*digit - '0');
	return running() & (set ?: ~0U);
}

/* The groups are as wanted, as far as the machines allow. Their entries and problems say so. */
static inline bool groups_settled(void)
{
	uint32_t short_of_machines = 0;
	struct vnode_spec spec;
	struct listing l;

	for_each_group(g) {
		uint32_t listed = 0;

		if (!g->voters)
			continue;
		if (g->leader == NO_ONE || g->change_ns || g->stored != g->voters ||
		    !listing_find(machines[g->leader].hub.desired, bytes_str(g->name), &l))
			return false;
		for (uint32_t i = 0; i < l.n; i++)
			listed |= (uint32_t)l.members[i].in_roster << index_at(&l.members[i].addr);
		if (listed != g->voters)
			return false;
		if (!vnode_spec_find(latest(), g->name, &spec) ||
		    (size_of(g->voters) == spec.replicas && !(g->voters & ~matching(&spec))))
			continue;
		if (matching(&spec) & ~g->voters || size_of(g->voters) > spec.replicas)
			return false;
		short_of_machines |= 1U << g->leader;
	}
	return reporting(VNODED, HEALTH_vnode_placement) == short_of_machines;
}

static inline bool vip_settled(uint32_t eligible)
{
	const struct desired_entry *e = desired_find(latest(), VIP_KIND, VIP_NAME);
	struct vip_placement p;
	struct vip_spec spec;

	xassert(e);
	assert_int_equal(vip_spec_decode(e->value, &spec), 0);
	vip_placement_of(latest(), &p);
	for (uint32_t i = 0; i < p.n; i++) {
		if (p.members[i].state != WIRE_VIP_STATE_SERVING ||
		    !has(eligible, index_at(&p.members[i].addr)))
			return false;
	}
	return p.n == (spec.members ?: size_of(eligible)) && index_at(&p.contact) == vip_contact;
}

static inline void deploy(struct raft_model *g, uint32_t voters, bool by_hand)
{
	g->voters = g->stored = voters;
	if (!by_hand)
		must(place(0, g, size_of(voters), ""));
	WITHIN(30, groups_settled());
}

static inline int teardown(void **state)
{
	if (!net)
		return 0;
	for_each_machine(m)
		scrap(m);
	grid_free(net);
	net = NULL;
	return 0;
}

static inline void begin_seed(uint32_t n, uint64_t seed)
{
	net = grid_new(seed);
	founded = false;
	cut_off = undecided = vip_generation = 0;
	vip_contact = NO_ONE;
	replace_after_s = 20;
	replace_drained_after_s = 40;
	for_each_group(g)
		*g = (struct raft_model){ .name = { 'v', (char)('0' + (g - groups)) },
					  .leader = NO_ONE };
	for_each_machine(m) {
		m->index = (uint32_t)(m - machines);
		snprintf(m->name, sizeof(m->name), "m%c", '0' + m->index);
		if (m->index < n)
			power_on(m);
	}
	WITHIN(120, ring_whole());
	fill(net, KEYS);
}

static inline void begin(uint32_t n)
{
	begin_seed(n, option("XOS_SEED", 1));
}

#endif
