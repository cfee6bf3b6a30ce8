// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How a node finds its place: it walks the ring, takes the replica class of its
 * machine, when that has nodes already, or else one that has few nodes and many of them
 * in its rack, and asks the node with the most items there for a part of its arc. So
 * the replicas of a key come to lie on different machines, and in different racks.
 */
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>

/* Time for the answer of the giver. */
#define ASK_NS	   (1000 * ENV_MS)
/* Questions to one giver before the ring is walked again. */
#define ASK_MAX	   4
/* A busy giver of this size is not asked again: by then another one may have the most. */
#define LOADED_MIN 64
/* Givers that differ by less than this part of their size are equal. */
#define LOT_DIV	   32
/* A class may have so great a part more nodes than another. */
#define CROWD_DIV  8
/* Delays between attempts. */
#define AGAIN_NS   (400 * ENV_MS)
#define BUSY_NS	   (100 * ENV_MS)
#define REFUSED_NS (3 * ENV_SEC)

static void join_ask(struct ring *ring)
{
	struct ring_join *j = &ring->join;
	struct wire_ring_join m = { .grid_name = bytes_str(ring->cfg.grid), .class = j->want };

	xassert(ring->state == RING_SEEKING && j->asked);
	m.query_id = ring_call_start(&j->call, WIRE_RING_JOIN_ANSWER, ASK_NS);
	ring_link_send(ring->link, &wire_ring_join_msg, &m, &j->giver, true);
}

/* Whatever happens next happens after a delay, half of it drawn, so that joiners do not go in step. */
void ring_join_again(struct ring *ring, uint64_t delay_ns)
{
	xassert(delay_ns);
	env_timer_set(ring->env, &ring->join.timer,
		      delay_ns / 2 + env_random_below(ring->env, delay_ns));
}

static void class_count(struct ring *ring, struct ring_class *c, const struct ring_member *m)
{
	uint64_t width = ring_arc_width(&m->arc);
	/* Half of it is about to go to another joiner. */
	uint64_t size = m->moving ? m->size / 2 : m->size;

	xassert(m->reachable);
	/* Equal ones by lot: when joiners halve one stretch of a class, borders have far to move. */
	size += size < LOADED_MIN ? 0 : env_random_below(ring->env, size / LOT_DIV);
	if (c->best.addr.port && !c->held &&
	    (size < c->size || (size == c->size && width <= c->width)))
		return;
	if (c->held)
		return;
	c->best = (struct env_peer){ .id = m->id, .addr = m->addr };
	c->size = size;
	c->width = width;
}

static void join_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct ring *ring = walk->ctx;
	struct ring_join *j = &ring->join;

	xassert(m->arc.class < RING_CLASSES_MAX);
	j->class[m->arc.class].members++;
	if (!m->reachable)
		return;
	j->class[m->arc.class].alive++;
	j->class[m->arc.class].rack += ring->cfg.rack[0] && !strcmp(m->rack, ring->cfg.rack);
	class_count(ring, &j->class[m->arc.class], m);
	if (ring->cfg.machine[0] && !strcmp(m->machine, ring->cfg.machine))
		j->machine_class = m->arc.class;
	for (uint8_t i = 0; i < RING_CLASSES_MAX; i++) {
		if (!(m->custody & (1u << i)))
			continue;
		j->class[i].held = true;
		j->class[i].best = (struct env_peer){ .id = m->id, .addr = m->addr };
	}
}

/* By the part of the nodes that is in the joiner's rack, greatest first, and then by fewest nodes. */
static int class_cmp(const struct ring_class *a, const struct ring_class *b)
{
	uint64_t x = (uint64_t)a->rack * (b->members ? b->members : 1);
	uint64_t y = (uint64_t)b->rack * (a->members ? a->members : 1);

	if (x != y)
		return x > y ? -1 : 1;
	return (a->members > b->members) - (a->members < b->members);
}

/* A class with more nodes than this gets no other one. */
static uint32_t crowd(const struct ring_join *j, const bool *open, uint8_t replicas)
{
	uint32_t least = UINT32_MAX;

	for (int i = 0; i < replicas; i++) {
		if (open[i] && j->class[i].members < least)
			least = j->class[i].members;
	}
	return least == UINT32_MAX ? least : least + least / CROWD_DIV;
}

/* The best class that somebody can be asked in; equal ones by lot. */
static int join_choose(struct ring *ring, uint8_t replicas)
{
	const struct ring_join *j = &ring->join;
	bool held = false, open[RING_CLASSES_MAX];
	uint64_t equal = 0;
	uint32_t most;
	int best = -1;

	xassert(replicas <= RING_CLASSES_MAX);
	for (int i = 0; i < replicas; i++)
		held |= j->class[i].held;
	for (int i = 0; i < replicas; i++)
		open[i] = j->class[i].best.addr.port && (!held || j->class[i].held);
	if (j->machine_class >= 0 && j->class[j->machine_class].best.addr.port)
		return open[j->machine_class] ? j->machine_class : -1;
	most = crowd(j, open, replicas);
	for (int i = 0; i < replicas; i++) {
		int c = best < 0 ? -1 : class_cmp(&j->class[i], &j -> class[best]);

		if (!open[i] || j->class[i].members > most || c > 0)
			continue;
		equal = c < 0 ? 1 : equal + 1;
		if (c < 0 || !env_random_below(ring->env, equal))
			best = i;
	}
	return best;
}

/*
 * A class of which no node answers: nobody is left there to take it over, so
 * the joiner does. Return: false when there is none.
 */
static bool join_claim(struct ring *ring, const struct ring_walk *walk)
{
	struct ring_arc all = { .open = true };
	struct ring_join *j = &ring->join;
	uint32_t alive = 0;
	bool held = false;
	int class = -1;

	xassert(walk->replicas <= RING_CLASSES_MAX);
	for (int i = 0; i < walk->replicas; i++) {
		held |= j->class[i].held;
		alive += j->class[i].alive != 0;
		if (!j->class[i].alive && (j->machine_class < 0 || j->machine_class == i))
			class = i;
	}
	if (walk->status || class < 0 || held || walk->replicas < 3)
		return false;
	ring_map_anew(ring, walk->replicas);
	all.class = (uint8_t) class;
	j->obstacle = alive >= quorum_majority(walk->replicas) ? RING_OBSTACLE_BUSY :
								 RING_OBSTACLE_MAJORITY;
	/* A place elsewhere would leave the class without a node: rather wait. */
	if (alive >= quorum_majority(walk->replicas) && ring_claim_start(ring, &all))
		ring->state = RING_COPYING;
	else
		ring_join_again(ring, AGAIN_NS);
	return true;
}

/* A client only has to know which grid it is, and that it serves: that it hears in a later walk. */
static void client_walked(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;

	if (ring->state != RING_SEEKING)
		return;
	if (walk->count && !ring->hard.grid) {
		ring->hard.grid = walk->grid;
		ring_map_anew(ring, walk->replicas);
	}
	ring->join.obstacle = walk->count ? RING_OBSTACLE_INCOMPLETE : RING_OBSTACLE_NO_CONTACT;
	if (ring->hard.complete)
		ring->state = RING_LEFT;
	else
		ring_join_again(ring, AGAIN_NS);
}

static void join_walked(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;
	struct ring_join *j = &ring->join;
	int class = walk->status ? -1 : join_choose(ring, walk->replicas);

	if (ring->state != RING_SEEKING)
		return;
	xassert(!j->call.active);
	if (join_claim(ring, walk))
		return;
	if (class < 0) {
		j->obstacle = !walk->count			     ? RING_OBSTACLE_NO_CONTACT :
			      !walk->status && j->machine_class >= 0 ? RING_OBSTACLE_MACHINE :
								       RING_OBSTACLE_BUSY;
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	j->want = (uint8_t) class;
	j->giver = j->class[class].best;
	j->asked = 1;
	join_ask(ring);
}

void ring_join_start(struct ring *ring)
{
	struct ring_join *j = &ring->join;

	xassert(!ring->hard.has_arc && !ring->hard.has_taken);
	ring->state = RING_SEEKING;
	j->asked = 0;
	/* Of a transfer that ended with the loss of the arc. */
	if (j->chunk_busy || j->save.busy) {
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	/* One from before this node had, and lost, an arc. */
	ring_walk_stop(ring, &j->walk);
	memset(j->class, 0, sizeof(j->class));
	j->machine_class = -1;
	j->walk.member = join_member;
	j->walk.done = ring->cfg.client ? client_walked : join_walked;
	j->walk.ctx = ring;
	j->walk.sample = RING_SAMPLE_MAX;
	if (ring_walk_start(ring, &j->walk))
		ring_join_again(ring, AGAIN_NS);
}

static void join_refused(struct ring *ring, uint8_t status)
{
	struct ring_join *j = &ring->join;

	xassert(status);
	if (status == WIRE_RING_STATUS_BUSY && j->asked < ASK_MAX &&
	    j->class[j->want].size < LOADED_MIN) {
		j->asked++;
		ring_join_again(ring, BUSY_NS * j->asked);
		return;
	}
	j->asked = 0;
	j->obstacle = RING_OBSTACLE_BUSY;
	if (status == WIRE_RING_STATUS_WRONG_GRID || status == WIRE_RING_STATUS_MEMBER) {
		j->obstacle = status == WIRE_RING_STATUS_MEMBER ? RING_OBSTACLE_IDENTITY :
								  RING_OBSTACLE_GRID_NAME;
		env_log(ring->env, ENV_ERR, ENV_SUB_OVERLAY, "cannot join: %s",
			status == WIRE_RING_STATUS_MEMBER ?
				"the grid has, or had, a member with this identity" :
				"the grid has another name");
		ring_join_again(ring, REFUSED_NS);
		return;
	}
	ring_join_again(ring, AGAIN_NS);
}

static void join_answered(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	const struct wire_ring_join_answer *a = answer;
	struct ring *ring = call->ctx;
	struct ring_join *j = &ring->join;

	if (ring->state != RING_SEEKING)
		return;
	xassert(j->asked);
	if (!a || a->status) {
		join_refused(ring, a ? a->status : WIRE_RING_STATUS_BUSY);
		return;
	}
	if (!a->has_arc || !a->has_transfer || !a->has_replicas || !a->grid ||
	    a->arc.class != j->want) {
		ring->count.strange++;
		join_refused(ring, WIRE_RING_STATUS_UNKNOWN);
		return;
	}
	j->obstacle = RING_OBSTACLE_NONE;
	ring->hard.grid = a->grid;
	ring_map_anew(ring, a->replicas);
	memset(&j->t, 0, sizeof(j->t));
	j->t.id = a->transfer;
	j->t.peer = *from;
	ring_arc_get(&j->t.arc, &a->arc);
	ring_copy_start(ring);
}

static void join_fire(void *ctx)
{
	struct ring *ring = ctx;

	xassert(!ring->join.call.active);
	if (ring->state == RING_SEEKING && ring->join.asked)
		join_ask(ring);
	else if (ring->state == RING_SEEKING)
		ring_join_start(ring);
	else if (ring->state == RING_COPYING || ring->state == RING_PENDING || ring->take)
		ring_copy_again(ring);
}

void ring_join_init(struct ring *ring)
{
	struct ring_join *j = &ring->join;

	xassert(!j->timer.fire);
	j->timer.fire = join_fire;
	j->timer.ctx = ring;
	ring_call_init(&j->call, ring, join_answered, ring);
}

bool ring_join_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ring_join_answer a;

	xassert(from && h);
	if (h->type != WIRE_RING_JOIN_ANSWER)
		return false;
	if (wire_ring_join_answer_body_decode(h, &a))
		ring->count.strange++;
	else
		ring_call_answer(ring, a.query_id, h->type, from, &a);
	return true;
}
