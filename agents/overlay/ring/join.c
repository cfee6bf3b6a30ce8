// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How a node finds its place: it surveys the ring and chooses a replica class (placement/). It takes
 * over keys there that no neighbour will, or else requests a part of the arc of a large node.
 */
#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* Time for the answer of the giver. */
#define ASK_NS	    (1000 * ENV_MS)
/* Attempts that follow each other quickly. */
#define QUICK_MAX   4
/* Sources below this size are compared exactly. */
#define LOADED_MIN  64
/* Givers that differ by less than this part of their size are equal. */
#define LOT_DIV	    32
/* Members from the table that are considered as sources, so that joining nodes choose different ones. */
#define SOURCES_MAX 24
/* One attempt in this many ignores gaps, which an outdated member table may show wrongly. */
#define SPLIT_EVERY 4
/* Delays between attempts. */
#define AGAIN_NS    (400 * ENV_MS)
#define BUSY_NS	    (100 * ENV_MS)
#define REFUSED_NS  (3 * ENV_SEC)

static void join_ask(struct ring *ring)
{
	struct ring_join *j = &ring->join;
	struct wire_ring_join m = { .grid_name = bytes_str(ring->cfg.grid),
				    .class = j->want,
				    .level = FEATURE_LEVEL_MAX,
				    .has_level = true };

	xassert(ring->state == RING_SEEKING && j->asked);
	m.basis = ring_arc_wire(&ring->basis.range);
	m.has_basis = ring->basis.kept;
	m.capacity = ring->disk.capacity;
	m.has_capacity = m.capacity;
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
	size = space_part(2 * size, ring->disk.capacity, m->disk.capacity);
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

static void source_consider(struct ring *ring, const struct ring_member *m)
{
	struct ring_class *c = &ring->join.class[m->arc.class];

	ring_basis_consider(ring, m);
	if (!c->best.addr.port || !m->cached ||
	    env_random_below(ring->env, members_count(ring)) < SOURCES_MAX)
		class_count(ring, c, m);
}

static void join_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct ring *ring = walk->ctx;
	struct ring_join *j = &ring->join;
	const struct member *listed = members_by_id(ring, &m->id);

	xassert(m->arc.class < RING_CLASSES_MAX);
	if (!m->reachable)
		return;
	/* A survey reports all members and its end in one event. */
	if (walk->count == 1)
		placement_input_start(ring, 0);
	if (m->disk.stalled && listed && placement_member_lost(ring, listed))
		return;
	placement_input_surveyed(ring, m);
	j->class[m->arc.class].alive++;
	/* A stalled disk cannot record a transfer. */
	if (!m->disk.stalled)
		source_consider(ring, m);
	if (ring->cfg.machine[0] && !strcmp(m->machine, ring->cfg.machine))
		j->machine_classes |= 1U << m->arc.class;
	for (uint8_t i = 0; i < RING_CLASSES_MAX; i++) {
		if (!(m->custody & (1u << i)))
			continue;
		j->class[i].held = true;
		j->class[i].best = (struct env_peer){ .id = m->id, .addr = m->addr };
	}
}

/* The classes that this node may join, a bit for each. */
static uint32_t join_allowed(const struct ring *ring, uint8_t replicas)
{
	const struct ring_join *j = &ring->join;
	uint32_t all = (1U << replicas) - 1, held = 0, vacant = 0, sources = 0;
	uint8_t target = placement_target(ring);

	for (int i = 0; i < replicas; i++) {
		held |= (uint32_t)j->class[i].held << i;
		vacant |= (uint32_t)!j->class[i].alive << i;
		sources |= (uint32_t)(j->class[i].best.addr.port != 0) << i;
	}
	if (held)
		return j->machine_classes ? 0 : held;
	/* Wait until the other nodes of this machine have left their class too. */
	if (target < replicas && (replicas >= 3 || j->class[target].alive))
		return j->machine_classes & ~(1U << target) && !MUTANT(placement_splits_machine) ?
			       0 :
			       1U << target;
	if (j->machine_classes)
		return j->machine_classes & all;
	return vacant && replicas >= 3 ? vacant : sources;
}

/* A copy that cannot finish would freeze the source's range. A basis makes way for the copy. */
static bool can_store(const struct ring *ring)
{
	return !ring->disk.stalled && (!ring->disk.full || ring_basis(ring));
}

/* Return: the class, or -1 to try again later. */
static int join_choose(struct ring *ring, uint8_t replicas)
{
	uint32_t allowed = join_allowed(ring, replicas);
	int class;

	if (!allowed || !can_store(ring))
		return -1;
	class = ring_bits(allowed) > 1 ? placement_join_class(ring, replicas) : 0;
	return allowed >> class & 1 ? class : __builtin_ctz(allowed);
}

/* Take over a class of which no node responds, or a slice of a wide gap. Return: false if neither. */
static bool join_claim(struct ring *ring, uint8_t class, uint8_t replicas)
{
	struct ring_arc arc = { .class = class, .open = true };
	struct ring_join *j = &ring->join;
	bool vacant = !j->class[class].alive;
	uint32_t others = 0;

	if (j->class[class].held || replicas < 3 || (!vacant && j->attempts % SPLIT_EVERY == 0))
		return false;
	if (!placement_gap_slice(ring, class, &arc) && !vacant)
		return false;
	for (int i = 0; i < replicas; i++)
		others += i != class && j->class[i].alive;
	ring_map_anew(ring, replicas);
	j->obstacle = others >= quorum_majority(replicas) ? RING_OBSTACLE_BUSY :
							    RING_OBSTACLE_MAJORITY;
	/* A place elsewhere would leave the keys without a node: rather wait. */
	if (others >= quorum_majority(replicas) && ring_claim_start(ring, &arc))
		ring_enter(ring, RING_COPYING);
	else
		ring_join_again(ring, vacant ? AGAIN_NS : ring->cfg.lease_ns);
	return true;
}

/* Return: true if the walk has found a grid that this release must not join, and will be repeated. */
static bool grid_too_old(struct ring *ring, const struct ring_walk *walk)
{
	if (!walk->count || level_of_grid(ring) >= FEATURE_LEVEL_MIN)
		return false;
	ring->join.obstacle = RING_OBSTACLE_LEVEL;
	ring_join_again(ring, AGAIN_NS);
	return true;
}

/* A client only has to know which grid it is, and that it serves: that it hears in a later walk. */
static void client_walked(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;

	if (ring->state != RING_SEEKING || grid_too_old(ring, walk))
		return;
	if (walk->count && !ring->hard.grid) {
		ring->hard.grid = walk->grid;
		ring_map_anew(ring, walk->replicas);
	}
	ring->join.obstacle = walk->count ? RING_OBSTACLE_INCOMPLETE : RING_OBSTACLE_NO_CONTACT;
	if (ring->hard.complete)
		ring_enter(ring, RING_LEFT);
	else
		ring_join_again(ring, AGAIN_NS);
}

static void join_walked(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;
	struct ring_join *j = &ring->join;
	int class;

	if (ring->state != RING_SEEKING || grid_too_old(ring, walk))
		return;
	xassert(!j->call.active);
	j->attempts++;
	class = walk->status || !walk->count ? -1 : join_choose(ring, walk->replicas);
	if (class < 0) {
		j->obstacle = !walk->count ? RING_OBSTACLE_NO_CONTACT :
			      j->machine_classes && !ring->hard.complete ? RING_OBSTACLE_MACHINE :
									   RING_OBSTACLE_BUSY;
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	j->want = (uint8_t) class;
	if (join_claim(ring, j->want, walk->replicas))
		return;
	j->giver = j->class[class].best;
	ring_basis_source(ring, j->want, &j->giver);
	if (!j->giver.addr.port) {
		j->obstacle = RING_OBSTACLE_BUSY;
		ring_join_again(ring, REFUSED_NS);
		return;
	}
	j->asked = 1;
	join_ask(ring);
}

void ring_join_start(struct ring *ring)
{
	struct ring_join *j = &ring->join;

	xassert(!ring->hard.has_arc && !ring->hard.has_taken);
	ring_enter(ring, RING_SEEKING);
	j->asked = 0;
	/* Of a transfer that ended with the loss of the arc. */
	if (ring->take.save.busy) {
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	if (reconfigure_defers_join(ring))
		return;
	/* One from before this node had, and lost, an arc. */
	ring_walk_stop(ring, &j->walk);
	memset(j->class, 0, sizeof(j->class));
	ring->basis.shared = 0;
	j->machine_classes = 0;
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
	j->asked = 0;
	j->obstacle = RING_OBSTACLE_BUSY;
	/* The source still lists this node at the position that it has just left. */
	if (status == WIRE_RING_STATUS_MEMBER &&
	    (placement_target(ring) != PLAN_NO_CLASS || ring_basis(ring)))
		status = WIRE_RING_STATUS_BUSY;
	/* Another node is joining, which may change the best class: survey again. */
	if (status == WIRE_RING_STATUS_BUSY && j->attempts < QUICK_MAX) {
		ring_join_again(ring, BUSY_NS * (j->attempts + 1));
		return;
	}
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
	memset(&ring->take.t, 0, sizeof(ring->take.t));
	ring->take.t.id = a->transfer;
	ring->take.t.peer = *from;
	ring_arc_get(&ring->take.t.arc, &a->arc);
	ring_copy_start(ring);
}

static void join_fire(void *ctx)
{
	struct ring *ring = ctx;

	xassert(!ring->join.call.active);
	if (ring->state == RING_SEEKING)
		ring_join_start(ring);
	else if (ring->state == RING_COPYING || ring->state == RING_PENDING || ring->take.phase)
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
