// SPDX-License-Identifier: GPL-2.0-or-later
/* Runs the planner on the member table, or on the survey of a joining node. */
#include <overlay/ring/placement/placement_priv.h>

struct class_plan *placement_input_start(struct ring *ring, uint8_t classes)
{
	struct class_plan *plan = &ring->placement->plan;

	*plan = (struct class_plan){ .v = plan->v, .classes = classes };
	return plan;
}

/* In a full plan the node replaces the last one. */
static struct planned_node *add(struct ring_placement *p, struct planned_node node, uint8_t class)
{
	if (p->plan.n < p->max)
		p->plan.n++;
	else
		p->count.full++;
	node.class = class;
	p->plan.v[p->plan.n - 1] = node;
	return &p->plan.v[p->plan.n - 1];
}

struct planned_node *placement_input_member(struct ring *ring, uint32_t index)
{
	const struct member *m = members_at(ring, index);
	struct planned_node node = planned_node_of(&m->peer.id, member_name(m, MEMBER_SITE),
						   member_name(m, MEMBER_RACK),
						   member_name(m, MEMBER_MACHINE));

	node.tag = index;
	node.capacity = m->disk.capacity;
	return add(ring->placement, node, m->class);
}

const struct class_plan *placement_plan(struct ring *ring, uint8_t classes,
					const struct xos_id *without)
{
	struct class_plan *plan = placement_input_start(ring, classes);

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (members_alive(ring, m) && !placement_member_lost(ring, m) &&
		    !(without && xos_id_eq(&m->peer.id, without)))
			placement_input_member(ring, i);
	}
	class_plan_make(plan);
	return plan;
}

void placement_input_surveyed(struct ring *ring, const struct ring_member *m)
{
	struct planned_node node = planned_node_of(&m->id, m->site, m->rack, m->machine);

	node.capacity = m->disk.capacity;
	add(ring->placement, node, m->arc.class);
}

static uint8_t former_class(const struct ring *ring)
{
	const struct member *self = members_by_id(ring, &ring->hard.id);

	if (ring->basis.shared)
		return ring_basis(ring)->class;
	return self && self->state != MEMBER_RETIRED ? self->class : PLAN_NO_CLASS;
}

/*
 * The class for this node among the surveyed ones. A returning node keeps its class whatever the
 * sizes are: it may still have the items, and it cannot see the others that return with it.
 */
uint8_t placement_join_class(struct ring *ring, uint8_t classes)
{
	const struct ring_config *cfg = &ring->cfg;
	struct class_plan *plan = &ring->placement->plan;
	struct planned_node self =
		planned_node_of(&ring->hard.id, cfg->site, cfg->rack, cfg->machine);
	uint32_t i = 0;

	self.tag = 1;
	self.capacity = ring->disk.capacity;
	add(ring->placement, self, former_class(ring));
	plan->classes = classes;
	plan->keep_sizes = true;
	/* Nodes of one machine that join at once must break a tie in the same way. */
	plan->salt = (uint8_t)(self.machine % classes);
	class_plan_make(plan);
	while (!plan->v[i].tag)
		i++;
	return plan->v[i].target;
}
