/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The real planners of vnoded and handoffd, over models of what they control. A Raft group has a
 * leader while a majority is connected, and changes its members through a learner. A vip has a
 * contact node, whose role passes to the standby. xos-sim tests those two protocols themselves.
 */
#ifndef _XOS_SERVICE_RIG_H
#define _XOS_SERVICE_RIG_H

#include "machine_rig.h"

#include <common/wire/generated/dserver.h>
#include <handoffd/planner/tests/invariants.h>
#include <vnode/lifecycle/core/tests/invariants.h>

#define GROUPS	 2
#define NO_ONE	 UINT32_MAX
#define VIP_NAME "fd01::1"
/* How long a leader may follow a spec that has been replaced. */
#define LAG_NS	 (8 * ENV_SEC)

/* The sets have a bit for each machine. @stored: those with a replica on their disk. */
struct raft_model {
	char name[4];
	uint32_t voters;
	uint32_t learners;
	uint32_t stored;
	uint32_t leader;
	uint32_t adding;
	uint32_t removing;
	uint64_t change_ns;
	/* A change that has begun, or a transfer of the leadership, makes no progress. */
	bool stalled;
	uint32_t hand_overs;
	uint64_t heard_ns[NODES_MAX];
	/* When the spec last asked for each number of replicas. */
	uint64_t wanted_ns[WIRE_VN_MEMBERS_MAX + 1];
	struct replica_grid grid[NODES_MAX];
};

struct planners {
	struct reconciler *reconciler;
	struct planner *vip;
	struct desired_watch watch[AGENTS];
};

static struct raft_model groups[GROUPS];
static struct planners planners[NODES_MAX];
static uint64_t replace_after_s, replace_drained_after_s;
static uint32_t vip_contact;
static uint64_t vip_generation;

#define for_each_group(g) for (struct raft_model * (g) = groups; (g) < groups + GROUPS; (g)++)

static inline uint32_t size_of(uint32_t set)
{
	return (uint32_t)__builtin_popcount(set);
}

static inline bool has(uint32_t set, uint32_t machine)
{
	return machine != NO_ONE && set >> machine & 1;
}

static inline bool is_majority(uint32_t set, uint32_t voters)
{
	return size_of(set & voters) > size_of(voters) / 2;
}

/* --- virtual nodes ----------------------------------------------------------------------- */

static inline uint32_t replicas_near(const struct raft_model *g, uint32_t machine)
{
	uint32_t set = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		set |= (uint32_t)reaches(machine, i) << i;
	return set & g->stored;
}

static inline uint32_t undrained_vnodeds(void)
{
	uint32_t set = 0;

	for_each_machine(m)
		set |= (uint32_t)(m->up && !desired_drained(m->agent[VNODED].desired)) << m->index;
	return set;
}

static inline void raft_describe(const struct raft_model *g, uint32_t at, struct order_info *info)
{
	*info = (struct order_info){ .id = (uint64_t)(g - groups) + 1,
				     .tag = at + 1,
				     .role = g->leader == at ? ORDER_LEADER : ORDER_FOLLOWER,
				     .leader = has(replicas_near(g, at), g->leader) ?
						       g->leader + 1 :
						       0 };
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (!has(g->voters | g->learners, i))
			continue;
		info->heard_ns[info->members.n] = net->now_ns - g->heard_ns[i];
		info->members.v[info->members.n++] =
			(struct order_member){ .addr = agent_addr(i, VNODED),
					       .tag = i + 1,
					       .roles = has(g->voters, i) ? ORDER_VOTER : 0 };
	}
}

static inline bool raft_next(void *ctx, struct reconcile_group *out)
{
	uint32_t at = ((struct machine *)ctx)->index;

	for_each_group(g) {
		if (!has(g->stored, at) || (out->grid && &g->grid[at] <= out->grid))
			continue;
		*out = (struct reconcile_group){ .grid = &g->grid[at],
						 .name = g->name,
						 .leads = g->leader == at,
						 .occupied = g->change_ns };
		raft_describe(g, at, &out->info);
		return true;
	}
	return false;
}

static inline bool raft_suspected(void *ctx, const struct xos_id *node)
{
	return false;
}

static inline struct raft_model *group_of(const struct replica_grid *grid, uint32_t at)
{
	struct raft_model *g = groups;

	while (&g->grid[at] != grid)
		g++;
	return g;
}

static inline void raft_change(void *ctx, struct replica_grid *grid, const struct wire_vn_change *m,
			       bool repair)
{
	uint32_t at = ((struct machine *)ctx)->index;
	struct raft_model *g = group_of(grid, at);
	bool asked = false;

	assert_true(g->leader == at && !g->change_ns);
	g->adding = m->has_add ? 1U << index_at(&m->add) : 0;
	g->removing = m->has_remove ? 1U << index_at(&m->remove) : 0;
	g->change_ns = net->now_ns + (m->has_add ? draw(3000) * ENV_MS : 0);
	trace("%s: voters %#x, add %#x, remove %#x", g->name, g->voters, g->adding, g->removing);
	for (uint32_t n = 1; n < size_of(g->voters); n++)
		asked |= g->wanted_ns[n] && net->now_ns - g->wanted_ns[n] < LAG_NS;
	if (!m->has_add && g->removing & g->voters && !repair && !asked &&
	    g->removing & replicas_near(g, at))
		fail_msg("%s loses a replica that is wanted", g->name);
}

static inline void raft_hand_over(void *ctx, struct replica_grid *grid, uint64_t tag)
{
	uint32_t at = ((struct machine *)ctx)->index, next = (uint32_t)tag - 1;
	struct raft_model *g = group_of(grid, at);

	assert_true(g->leader == at && next != at && has(g->voters, next));
	g->hand_overs++;
	if (g->stalled || !has(replicas_near(g, at), next))
		return;
	g->leader = next;
	for (uint32_t i = 0; i < NODES_MAX; i++)
		g->heard_ns[i] = net->now_ns;
}

static inline void raft_claim(void *ctx, const struct listing *l)
{
	fail_msg("%s is registered for another group", l->name);
}

static inline void raft_elect(struct raft_model *g)
{
	uint32_t able = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		able |= (uint32_t)is_majority(replicas_near(g, i), g->voters) << i;
	able &= g->voters & g->stored;
	able = able & undrained_vnodeds() ?: able;
	if (has(able, g->leader))
		return;
	g->change_ns = 0;
	g->leader = draw(NODES_MAX);
	g->leader = has(able, g->leader) ? g->leader : NO_ONE;
	for (uint32_t i = 0; i < NODES_MAX; i++)
		g->heard_ns[i] = net->now_ns;
}

static inline void raft_advance(struct raft_model *g)
{
	uint32_t next = (g->voters | g->adding) & ~g->removing;
	struct order_info info;

	for_each_machine(m) {
		if (has(g->adding & ~g->learners, m->index) && reaches(g->leader, m->index) &&
		    !desired_retiring(m->agent[VNODED].desired)) {
			g->learners |= g->adding;
			g->stored |= g->adding;
		}
	}
	if (net->now_ns < g->change_ns)
		return;
	g->change_ns = 0;
	if (g->adding & ~(g->learners & replicas_near(g, g->leader)) ||
	    !is_majority(replicas_near(g, g->leader), next))
		return;
	raft_describe(g, g->leader, &info);
	if (!plan_may_promote(&info, g->removing, g->adding & ~undrained_vnodeds())) {
		g->learners &= ~g->adding;
		return;
	}
	g->voters = next;
	g->learners &= ~(g->adding | g->removing);
}

static inline void raft_tick(struct raft_model *g)
{
	struct vnode_spec spec;

	if (vnode_spec_find(latest(), g->name, &spec))
		g->wanted_ns[spec.replicas] = net->now_ns;
	raft_elect(g);
	if (g->leader == NO_ONE)
		return;
	if (g->change_ns && !g->stalled)
		raft_advance(g);
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (has(replicas_near(g, g->leader), i))
			g->heard_ns[i] = net->now_ns;
	}
	g->stored &= g->voters | g->learners | ~replicas_near(g, g->leader);
}

static inline bool vnoded_busy(void *ctx, char why[DESIRED_BUSY_MAX])
{
	struct machine *m = ctx;
	struct order_info info;

	why[0] = '\0';
	for_each_group(g) {
		uint32_t successors = replicas_near(g, m->index) & g->voters & undrained_vnodeds();

		raft_describe(g, m->index, &info);
		if (has(g->stored, m->index) && (desired_retiring(m->agent[VNODED].desired) ||
						 plan_drain_obstacle(&info, size_of(successors))))
			reason_add(why, DESIRED_BUSY_MAX, "%s", g->name);
	}
	return *why;
}

void vnoded_respond(struct call *c)
{
	for_each_group(g) {
		if (c->type == WIRE_VCTL_SHOW && has(g->stored, c->machine->index))
			CALL_ITEM(c, vctl_item, .name = bytes_str(g->name),
				  .policy = WIRE_VN_POLICY_ACTIVE,
				  .leader = g->leader == c->machine->index);
	}
	call_end(c, 0);
}

/* --- the vip ----------------------------------------------------------------------------- */

static inline uint64_t vip_placement_of(const struct desired_state *s, struct vip_placement *out)
{
	const struct desired_entry *e = desired_find(s, VIP_PLACEMENT_KIND, VIP_NAME);

	memset(out, 0, sizeof(*out));
	if (e)
		assert_int_equal(vip_placement_decode(e->value, out), 0);
	return e ? e->version : 0;
}

static inline bool vip_member_fit(const struct vip_placement *p, uint32_t i)
{
	const struct xos_addr addr = agent_addr(i, HANDOFFD);
	const struct wire_vip_member *m = vip_placement_find(p, &addr);

	return m && !m->leaving && machines[i].up &&
	       !desired_drained(machines[i].agent[HANDOFFD].desired);
}

static inline void vip_tick(void)
{
	struct vip_placement p;

	vip_placement_of(latest(), &p);
	if (p.generation > vip_generation) {
		vip_generation = p.generation;
		vip_contact = index_at(&p.contact);
	}
	if (p.standby.port && !vip_member_fit(&p, vip_contact) &&
	    vip_member_fit(&p, index_at(&p.standby)))
		vip_contact = index_at(&p.standby);
}

static inline void vip_plan(struct machine *m)
{
	const struct desired_state *s = desired_current(m->agent[HANDOFFD].desired);
	const struct desired_entry *e = desired_find(s, VIP_KIND, VIP_NAME);
	struct vip_placement p;
	struct vip_spec spec;
	struct planner_view v = { .spec = &spec,
				  .placement = &p,
				  .self = agent_addr(m->index, HANDOFFD),
				  .announced = true };

	if (!e || vip_spec_decode(e->value, &spec))
		return;
	v.spec_version = e->version;
	v.placement_version = vip_placement_of(s, &p);
	v.generation = p.generation;
	v.serves = vip_placement_find(&p, &v.self);
	v.contact = v.serves && vip_contact == m->index;
	v.orphaned = !v.serves || vip_contact == NO_ONE || !reaches(m->index, vip_contact);
	for (uint32_t i = 0; i < p.n; i++) {
		uint32_t at = index_at(&p.members[i].addr);

		v.members[i].alive = reaches(m->index, at);
		v.members[i].failed = !v.members[i].alive;
		v.members[i].state = v.members[i].failed    ? WIRE_VIP_STATE_DOWN :
				     vip_member_fit(&p, at) ? WIRE_VIP_STATE_SERVING :
							      WIRE_VIP_STATE_DRAINED;
	}
	planner_step(planners[m->index].vip, &v);
}

static inline bool handoffd_busy(void *ctx, char why[DESIRED_BUSY_MAX])
{
	snprintf(why, DESIRED_BUSY_MAX, "contact node");
	return vip_contact == ((struct machine *)ctx)->index;
}

/* --- both -------------------------------------------------------------------------------- */

static inline void services_start(struct machine *m)
{
	static const struct reconcile_ops ops = { raft_next, raft_suspected, raft_change,
						  raft_hand_over, raft_claim };
	struct planners *p = &planners[m->index];
	struct xos_addr vip;

	assert_int_equal(xos_addr_parse(VIP_NAME, 0, &vip), 0);
	p->vip = planner_create(m->agent[HANDOFFD].desired, &vip);
	p->reconciler = reconciler_create(
		&(struct reconcile_config){ .ops = &ops,
					    .ctx = m,
					    .desired = m->agent[VNODED].desired,
					    .self = agent_addr(m->index, VNODED),
					    .replace_after_s = &replace_after_s,
					    .replace_drained_after_s = &replace_drained_after_s });
	p->watch[VNODED] = (struct desired_watch){ .busy = vnoded_busy, .ctx = m };
	p->watch[HANDOFFD] = (struct desired_watch){ .busy = handoffd_busy, .ctx = m };
	for (int i = VNODED; i < AGENTS; i++)
		desired_watch(m->agent[i].desired, &p->watch[i]);
	for_each_group(g)
		g->grid[m->index] = (struct replica_grid){ .turn_ns = 0 };
}

static inline void services_stop(struct machine *m)
{
	reconciler_destroy(planners[m->index].reconciler);
	planner_destroy(planners[m->index].vip);
}

static inline bool ask_in_flight(void *machine, const struct ask *ask)
{
	const struct call *c;

	cds_list_for_each_entry(c, &((struct machine *)machine)->calls, node) {
		if (c->ask == ask)
			return true;
	}
	return false;
}

static inline void services_tick(void)
{
	for_each_group(g)
		raft_tick(g);
	vip_tick();
	for_each_machine(m) {
		if (!m->up)
			continue;
		syskeys_check(m->hub.syskeys);
		reconciler_poll(planners[m->index].reconciler);
		reconciler_check(planners[m->index].reconciler, ask_in_flight, m);
		vip_plan(m);
		planner_check(planners[m->index].vip, ask_in_flight, m);
	}
}

#endif
