// SPDX-License-Identifier: GPL-2.0-or-later
/* The coordinator's list of nodes: whether a change can begin, and which nodes become the learners. */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <overlay/ring/members/members.h>
#include <overlay/ring/placement/placement.h>

struct change_node *change_roster_find(struct change_roster *r, const struct xos_id *id)
{
	for (struct change_node *n = r->node; n < r->node + r->n; n++) {
		if (xos_id_eq(&n->peer.id, id))
			return n;
	}
	return NULL;
}

/* Record an obstacle. One that ends by itself hides no other. */
void change_blame(struct reconfigure_status *s, enum reconfigure_obstacle obstacle,
		  const struct xos_addr *addr, const char *machine)
{
	if (s->obstacle && obstacle == RECONFIGURE_NODE_MOVING)
		return;
	s->obstacle = obstacle;
	s->addr = addr ? *addr : (struct xos_addr){ 0 };
	memset(s->machine, 0, sizeof(s->machine));
	memcpy(s->machine, machine, min_u64(strlen(machine), sizeof(s->machine) - 1));
}

static bool same_machine(const struct change_node *a, const struct change_node *b)
{
	return a == b || (a->machine[0] && !strcmp(a->machine, b->machine));
}

void change_roster_add(struct change_roster *r, const struct ring *ring,
		       const struct ring_member *m, struct reconfigure_status *s)
{
	struct change_node *n = r->node + r->n, *first = r->node;
	bool increase = s->replicas > ring->hard.replicas;

	if (!m->reachable || change_roster_find(r, &m->id)) {
		change_blame(s, RECONFIGURE_NODE_MOVING, &m->addr, m->machine);
		return;
	}
	if (r->n == (increase ? RECONFIGURE_NODES_MAX : RECONFIGURE_ROSTER_MAX)) {
		change_blame(s, RECONFIGURE_MANY_NODES, NULL, "");
		return;
	}
	r->n++;
	*n = (struct change_node){ .peer = { m->id, m->addr }, .class = m->arc.class };
	memcpy(n->machine, m->machine, sizeof(n->machine));
	while (!same_machine(first, n))
		first++;
	s->machines += first == n;
}

/* Look for members that the walk has not found. */
void change_roster_check(struct change_roster *r, const struct ring *ring,
			 struct reconfigure_status *s)
{
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->state != MEMBER_RETIRED && !change_roster_find(r, &m->peer.id))
			change_blame(s,
				     members_alive(ring, m) ? RECONFIGURE_NODE_MOVING :
							      RECONFIGURE_NODE_DOWN,
				     &m->peer.addr, member_name(m, MEMBER_MACHINE));
	}
}

/* Would each of the first @classes still have a node without the machine of @candidate? */
static bool machine_dispensable(const struct change_roster *r, const struct change_node *candidate,
				uint8_t classes)
{
	uint32_t left = 0;

	for (const struct change_node *n = r->node; n < r->node + r->n; n++) {
		if (!same_machine(n, candidate))
			left |= 1U << n->class;
	}
	return ring_bits(left) == classes;
}

/* A node that placement would put into the new @class, or else any that the others can do without. */
static struct change_node *learner_choose(struct change_roster *r, struct ring *ring, uint8_t class,
					  uint8_t classes)
{
	const struct class_plan *plan = placement_plan(ring, classes, NULL);
	struct change_node *n;

	for (const struct planned_node *p = plan->v; p < plan->v + plan->n; p++) {
		n = change_roster_find(r, &members_at(ring, p->tag)->peer.id);
		if (n && p->target == class && machine_dispensable(r, n, class))
			return n;
	}
	for (n = r->node; n < r->node + r->n; n++) {
		if (machine_dispensable(r, n, class))
			return n;
	}
	return NULL;
}

/* Choose a learner for each new class. Return: false if there are too few machines. */
bool change_roster_assign(struct change_roster *r, struct ring *ring, struct change_plan *plan)
{
	for (uint8_t c = ring->hard.replicas; c < plan->replicas; c++) {
		struct change_node *learner = learner_choose(r, ring, c, plan->replicas);

		if (!learner)
			return false;
		for (struct change_node *n = r->node; n < r->node + r->n; n++) {
			if (!same_machine(n, learner))
				continue;
			n->role = n == learner ? ROLE(LEARNER) : ROLE(SPARE);
			n->class = c;
		}
		plan->head[c] =
			(struct wire_node){ .id = learner->peer.id, .addr = learner->peer.addr };
	}
	return true;
}
