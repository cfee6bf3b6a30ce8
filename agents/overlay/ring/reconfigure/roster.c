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

/* A walk reports the arcs in the order of their classes and keys. */
void change_coverage_add(struct change_coverage *c, const struct ring_arc *arc)
{
	if (c->classes >> arc->class & 1)
		c->broken |= c->last.open || c->last.class != arc->class ||
			     !bytes_eq(ring_key_bytes(&c->last.end), ring_key_bytes(&arc->start));
	else
		c->broken |= arc->start.len || (c->classes && !c->last.open);
	c->classes |= 1U << arc->class;
	c->last = *arc;
}

/* Return: a bit for each class without any owner, or -1 if another class is not complete. */
int change_coverage_vacant(const struct change_coverage *c, const struct ring *ring)
{
	if (c->broken || !c->last.open)
		return -1;
	return (int)(((1U << ring->hard.replicas) - 1) & ~c->classes);
}

/* Is it usual for a few seconds after a node has joined? */
bool change_obstacle_passes(enum reconfigure_obstacle obstacle)
{
	return obstacle == RECONFIGURE_NODE_MOVING;
}

/* Record an obstacle. One that ends by itself hides no other. */
void change_blame(struct reconfigure_status *s, enum reconfigure_obstacle obstacle,
		  const struct xos_addr *addr, const char *machine)
{
	if (s->obstacle && change_obstacle_passes(obstacle))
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
	const struct member *listed = members_by_id(ring, &m->id);
	bool increase = s->replicas > ring->hard.replicas;

	if (!m->reachable && listed && listed->state == MEMBER_RETIRED)
		return;
	if (!m->reachable || change_roster_find(r, &m->id)) {
		change_blame(s, RECONFIGURE_NODE_MOVING, &m->addr, m->machine);
		return;
	}
	if (r->n == (increase ? RECONFIGURE_NODES_MAX : RECONFIGURE_ROSTER_MAX)) {
		change_blame(s, RECONFIGURE_MANY_NODES, NULL, "");
		return;
	}
	if (m->claiming)
		change_blame(s, RECONFIGURE_NODE_REBUILDING, &m->addr, m->machine);
	if (!ring_disk_writable(&m->disk))
		change_blame(s, m->disk.stalled ? RECONFIGURE_NODE_STALLED : RECONFIGURE_NODE_FULL,
			     &m->addr, m->machine);
	change_coverage_add(&r->coverage, &m->arc);
	r->n++;
	*n = (struct change_node){ .peer = { m->id, m->addr },
				   .class = m->arc.class,
				   .old_class = m->arc.class,
				   .disk = m->disk };
	memcpy(n->machine, m->machine, sizeof(n->machine));
	while (!same_machine(first, n))
		first++;
	s->machines += first == n;
}

static void classes_check(const struct change_roster *r, const struct ring *ring,
			  struct reconfigure_status *s)
{
	uint32_t present = ring_bits(r->coverage.classes);
	int vacant = change_coverage_vacant(&r->coverage, ring);

	if (vacant >= 0 && present < quorum_majority(ring->hard.replicas))
		s->obstacle = RECONFIGURE_NO_MAJORITY;
	else if (vacant >= 0 && present < s->replicas && s->machines < s->replicas)
		s->obstacle = RECONFIGURE_FEW_MACHINES;
	else if (vacant < 0 || (vacant && (present < s->replicas || !members_ready(ring) ||
					   !members_all_listed(ring))))
		s->obstacle = RECONFIGURE_NODE_MOVING;
}

/* Look for members and keys that the walk has not found. */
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
	if (!s->obstacle)
		classes_check(r, ring, s);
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

/* Bytes of one replica. The smallest class has the least garbage. */
static uint64_t replica_bytes(const struct change_roster *r)
{
	uint64_t used[RING_CLASSES_MAX] = { 0 }, least = 0;

	for (const struct change_node *n = r->node; n < r->node + r->n; n++)
		used[n->class] += n->disk.used;
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (used[c] && (!least || used[c] < least))
			least = used[c];
	}
	return least;
}

/*
 * Return: the free space of the nearest node in the direction of @step that keeps its arc in the class
 * of @candidate. The keys of the nodes before that one are added to *@moving.
 */
static uint64_t space_beside(const struct change_roster *r, const struct change_node *candidate,
			     int step, uint64_t *moving)
{
	for (uint32_t i = (uint32_t)(candidate - r->node) + step;
	     i < r->n && r->node[i].old_class == candidate->old_class; i += step) {
		const struct change_node *n = &r->node[i];

		if (n->role == ROLE(OWNER) && !same_machine(n, candidate))
			return space_below(&n->disk, SPACE_PLANNED);
		*moving += n->disk.used;
	}
	return 0;
}

/*
 * Can @candidate store @bytes, and can its neighbours store its keys? Balancing pauses during a change, so
 * no other node can. The roster is in the order of the ring, and an unknown capacity suffices.
 */
static bool learner_fits(const struct change_roster *r, const struct change_node *candidate,
			 uint64_t bytes)
{
	uint64_t rest = 0, moving = candidate->disk.used;
	uint64_t before = space_beside(r, candidate, -1, &moving);
	uint64_t after = space_beside(r, candidate, 1, &moving);

	for (const struct change_node *n = r->node; n < r->node + r->n; n++) {
		if (n->class == candidate->class && !same_machine(n, candidate))
			rest += n->disk.capacity ?: bytes;
	}
	return rest >= bytes && (!bytes || after >= moving - min_u64(before, moving)) &&
	       space_below(&(struct ring_disk){ .capacity = candidate->disk.capacity },
			   SPACE_PLANNED) >= bytes;
}

/* A node that placement would put into the new @class, or else any that the others can do without. */
static struct change_node *learner_choose(struct change_roster *r, struct ring *ring, uint8_t class,
					  uint8_t classes, uint64_t bytes)
{
	const struct class_plan *plan = placement_plan(ring, classes, NULL);
	struct change_node *n;

	for (const struct planned_node *p = plan->v; p < plan->v + plan->n; p++) {
		n = change_roster_find(r, &members_at(ring, p->tag)->peer.id);
		if (n && p->target == class && machine_dispensable(r, n, class) &&
		    learner_fits(r, n, bytes))
			return n;
	}
	for (n = r->node; n < r->node + r->n; n++) {
		if (machine_dispensable(r, n, class) && learner_fits(r, n, bytes))
			return n;
	}
	return NULL;
}

/* No node can be the learner of @class: name the smallest one that could give up its arc. */
static void learner_blame(const struct change_roster *r, uint8_t class,
			  struct reconfigure_status *s)
{
	const struct change_node *small = NULL;

	for (const struct change_node *n = r->node; n < r->node + r->n; n++) {
		if (machine_dispensable(r, n, class) &&
		    (!small || n->disk.capacity < small->disk.capacity))
			small = n;
	}
	if (small)
		change_blame(s, RECONFIGURE_NODE_SMALL, &small->peer.addr, small->machine);
	else
		change_blame(s, RECONFIGURE_FEW_MACHINES, NULL, "");
}

/* Choose a learner for each new class and check the disk space, or record an obstacle. */
void change_roster_assign(struct change_roster *r, struct ring *ring, struct change_plan *plan,
			  struct reconfigure_status *s)
{
	uint64_t bytes = replica_bytes(r);

	/* A substitute stores its keys in both classes until the commit. */
	for (const struct change_node *n = r->node; n < r->node + r->n; n++) {
		if (change_class_after(plan, n->class) != n->class && n->disk.capacity &&
		    n->disk.used > n->disk.capacity / 2)
			change_blame(s, RECONFIGURE_NODE_SMALL, &n->peer.addr, n->machine);
	}
	for (uint8_t c = ring->hard.replicas; c < plan->replicas; c++) {
		struct change_node *learner = learner_choose(r, ring, c, plan->replicas, bytes);

		if (!learner) {
			learner_blame(r, c, s);
			return;
		}
		for (struct change_node *n = r->node; n < r->node + r->n; n++) {
			if (!same_machine(n, learner))
				continue;
			n->role = n == learner ? ROLE(LEARNER) : ROLE(SPARE);
			n->class = c;
		}
		plan->head[c] =
			(struct wire_node){ .id = learner->peer.id, .addr = learner->peer.addr };
	}
}
