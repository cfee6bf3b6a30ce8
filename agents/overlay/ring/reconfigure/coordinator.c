// SPDX-License-Identifier: GPL-2.0-or-later
/* The node that has received the command takes all nodes through the steps. It stores nothing. */
#include <overlay/ring/reconfigure/state.h>
#include <overlay/ring/reconfigure/refound.h>

#define ATTEMPTS_MAX 3
/* A change is refused when an obstacle has lasted this long; see change_obstacle_passes(). */
#define OBSTACLE_NS  (2 * ENV_SEC)
#define PASSING_NS   (8 * ENV_SEC)
/* Time for the learners of a failed attempt to join again. */
#define REJOIN_NS    (600 * ENV_SEC)
/* Time that the nodes may prepare without moving any keys. */
#define STUCK_NS     (40 * ENV_SEC)
/* Interval of reconfigure-progress. */
#define PUBLISH_NS   ENV_SEC
/* Time to freeze the arcs and verify them. */
#define FREEZE_NS    (20 * ENV_SEC)
/* Clients time out after 5 seconds, so a longer pause than this and 8 round trips cancels the attempt. */
#define PAUSE_NS     (3500 * ENV_MS)
#define RTT_MAX_MS   500
/* Time for all nodes to serve after the commit; the change has succeeded anyway. */
#define RESUME_NS    (10 * ENV_SEC)

static struct change_coordinator *coordinator_of(const struct ring *ring)
{
	return ring->reconfigure->coordinator;
}

static void requests_send(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);
	struct wire_reconfigure_request q = { .grid = ring->hard.grid,
					      .plan = change_plan_wire(&c->plan),
					      .streamed = true,
					      .step = c->status.step };

	for (struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++) {
		q.ticket = n->ticket;
		q.role = n->role;
		q.class = n->class;
		ring_link_send(ring->link, &wire_reconfigure_request_msg, &q, &n->peer, true);
	}
}

static void step_begin(struct ring *ring, uint8_t step)
{
	struct change_coordinator *c = coordinator_of(ring);

	/* No step is skipped, and only the commit leads to the last one. */
	xassert(c->status.running && c->status.step != STEP(RESUME));
	xassert(step == STEP(NONE) || step == c->status.step + 1);
	xassert(step != STEP(RESUME) || ring->link->record.change == c->plan.change);
	ring_walk_stop(ring, &c->walk);
	c->status.step = step;
	c->step_ns = c->fine_ns = env_now(ring->env);
	c->proposed = false;
	if (step == STEP(PAUSE))
		c->paused_ns = c->step_ns;
	requests_send(ring);
}

static void finish(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	xassert(c->status.step == (c->status.obstacle ? STEP(NONE) : STEP(RESUME)));
	if (c->status.step == STEP(RESUME))
		c->status.pause_ns = env_now(ring->env) - c->paused_ns;
	ring->reconfigure->count.refused += c->status.obstacle != RECONFIGURE_FINE;
	c->status.running = false;
	ring_walk_stop(ring, &c->walk);
	env_timer_cancel(ring->env, &c->timer);
	change_progress_publish(ring);
}

/* @n: the node that has caused it, or NULL. */
static void attempt_cancel(struct ring *ring, enum reconfigure_obstacle why,
			   const struct change_node *n)
{
	struct change_coordinator *c = coordinator_of(ring);

	change_blame(&c->status, why, n ? &n->peer.addr : NULL, n ? n->machine : "");
	if (c->status.step != STEP(NONE))
		step_begin(ring, STEP(NONE));
	if (++c->attempts == ATTEMPTS_MAX || why == RECONFIGURE_CANCELLED ||
	    why == RECONFIGURE_NODE_STUCK)
		finish(ring);
}

static void attempt_begin(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	c->plan = (struct change_plan){ .change = env_random(ring->env) | 1,
					.replicas = c->status.replicas,
					.vacant = (uint8_t)change_coverage_vacant(
						&c->roster.coverage, ring),
					.recovered = ring->link->record.recovered };
	change_roster_assign(&c->roster, ring, &c->plan, &c->status);
	if (c->status.obstacle) {
		finish(ring);
		return;
	}
	for (struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++)
		n->heard_ns = env_now(ring->env);
	step_begin(ring, STEP(CHECK));
}

static void survey_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct change_coordinator *c = coordinator_of(walk->ctx);

	change_roster_add(&c->roster, walk->ctx, m, &c->found);
}

static void survey_done(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;
	struct change_coordinator *c = coordinator_of(ring);
	struct reconfigure_status *s = &c->status;
	uint64_t now = env_now(ring->env);

	*s = c->found;
	if (walk->status || !change_roster_find(&c->roster, &ring->hard.id))
		change_blame(s, RECONFIGURE_NODE_MOVING, NULL, "");
	change_roster_check(&c->roster, ring, s);
	if (change_obstacle_passes(s->obstacle))
		c->fine_ns = now;
	if (!s->obstacle)
		attempt_begin(ring);
	else if (s->obstacle == RECONFIGURE_MANY_NODES || now - c->fine_ns > OBSTACLE_NS ||
		 now - c->step_ns > (c->attempts ? REJOIN_NS : PASSING_NS))
		finish(ring);
}

static void survey_begin(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	c->found = (struct reconfigure_status){ .command = c->status.command,
						.running = true,
						.replicas = c->status.replicas };
	c->roster.n = 0;
	c->roster.coverage = (struct change_coverage){ 0 };
	c->walk = (struct ring_walk){ .member = survey_member, .done = survey_done, .ctx = ring };
	ring_walk_start(ring, &c->walk);
}

static void verify_member(struct ring_walk *walk, const struct ring_member *m)
{
	struct change_coordinator *c = coordinator_of(walk->ctx);
	const struct change_node *n = change_roster_find(&c->roster, &m->id);

	if (!m->reachable)
		return;
	change_coverage_add(&c->roster.coverage, &m->arc);
	if (!n || n->role != ROLE(OWNER))
		c->roster.strangers++;
	else if (!m->arc.start.len)
		c->plan.head[m->arc.class] = (struct wire_node){ .id = m->id, .addr = m->addr };
}

/* A vacant class gets the head of its substitute. If it is dropped, any node fills its entry. */
static void heads_complete(struct change_plan *plan, uint8_t classes)
{
	plan->head_n = (uint32_t)max_u64(plan->replicas, classes);
	for (uint8_t c = plan->replicas; c < classes; c++)
		plan->head[change_class_after(plan, c)] = plan->head[c];
	for (uint8_t c = plan->replicas; c < classes; c++) {
		if (plan->vacant >> c & 1)
			plan->head[c] = plan->head[0];
	}
}

/* The frozen arcs must be all arcs: a node may have joined since the survey. */
static void verify_done(struct ring_walk *walk)
{
	struct ring *ring = walk->ctx;
	struct change_coordinator *c = coordinator_of(ring);
	uint32_t owners = 0;

	for (struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++)
		owners += n->role == ROLE(OWNER);
	if (c->roster.strangers && !MUTANT(reconfigure_owners_unverified)) {
		attempt_cancel(ring, RECONFIGURE_NODE_MOVING, NULL);
	} else if (!walk->status && walk->count >= owners &&
		   change_coverage_vacant(&c->roster.coverage, ring) == c->plan.vacant) {
		heads_complete(&c->plan, ring->hard.replicas);
		step_begin(ring, STEP(COPY));
	}
}

static void verify_start(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	c->roster.strangers = 0;
	c->roster.coverage = (struct change_coverage){ 0 };
	c->walk = (struct ring_walk){ .member = verify_member, .done = verify_done, .ctx = ring };
	ring_walk_start(ring, &c->walk);
}

/* Return: a node that has not completed the current step, or NULL. */
static const struct change_node *straggler(struct change_coordinator *c)
{
	for (struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++) {
		if (n->completed < c->status.step)
			return n;
	}
	return NULL;
}

static void step_completed(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	switch (c->status.step) {
	case STEP(CHECK):
		c->plan.rtt_ms =
			(uint16_t)min_u64((env_now(ring->env) - c->step_ns) / ENV_MS, RTT_MAX_MS);
		step_begin(ring, STEP(PREPARE));
		break;
	case STEP(FREEZE):
		if (!c->walk.state)
			verify_start(ring);
		break;
	case STEP(SEAL):
		c->proposed = true;
		if (ring->reconfigure->part.plan.change == c->plan.change)
			change_decide(ring, true);
		break;
	case STEP(RESUME):
		finish(ring);
		break;
	default:
		step_begin(ring, c->status.step + 1);
	}
}

void change_report_recv(struct ring *ring, const struct env_peer *from,
			const struct wire_reconfigure_report *r)
{
	struct change_coordinator *c = coordinator_of(ring);
	struct change_node *n = change_roster_find(&c->roster, &from->id);
	uint8_t step = c->status.step;

	if (!n || !c->status.running || !step || r->change != c->plan.change || c->proposed)
		return;
	if (r->completed == STEP(NONE) && step != STEP(RESUME)) {
		attempt_cancel(ring, RECONFIGURE_NODE_WITHDREW, n);
		return;
	}
	n->heard_ns = env_now(ring->env);
	if (r->moved > n->moved) {
		n->moved = r->moved;
		c->fine_ns = n->heard_ns;
	}
	n->completed = (uint8_t)max_u64(n->completed, r->completed);
	if (step == STEP(CHECK))
		n->ticket = r->ticket;
	/* All nodes must be sealed with the same plan. */
	if (step < STEP(SEAL)) {
		c->plan.epoch = max_u64(c->plan.epoch, ((r->epoch >> 32) + 1) << 32);
		c->plan.recovered = max_u64(c->plan.recovered, r->recovered);
		c->status.copied += r->copied - n->copied;
		n->copied = r->copied;
	}
	if (!straggler(c))
		step_completed(ring);
}

static void attempt_check(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);
	const struct change_node *late = straggler(c);
	uint64_t now = env_now(ring->env);
	uint8_t step = c->status.step;

	for (struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++) {
		if (now - n->heard_ns > change_patience_ns(&c->plan, step)) {
			attempt_cancel(ring, RECONFIGURE_NODE_DOWN, n);
			return;
		}
	}
	/* A handover takes as long as its data needs, so the progress names the node instead. */
	if (step == STEP(PREPARE) && late)
		change_blame(&c->status, RECONFIGURE_FINE, &late->peer.addr, late->machine);
	if (step == STEP(PREPARE) && now - c->fine_ns > STUCK_NS)
		attempt_cancel(ring, RECONFIGURE_NODE_STUCK, late);
	else if ((step == STEP(FREEZE) && now - c->step_ns > FREEZE_NS) ||
		 (step >= STEP(PAUSE) &&
		  now - c->paused_ns > PAUSE_NS + 8 * ENV_MS * c->plan.rtt_ms))
		attempt_cancel(ring, RECONFIGURE_NODE_SLOW, late);
	else
		requests_send(ring);
}

static void coordinator_fire(void *ctx)
{
	struct ring *ring = ctx;
	struct change_coordinator *c = coordinator_of(ring);

	env_timer_set(ring->env, &c->timer, RECONFIGURE_REPEAT_NS);
	if (env_now(ring->env) >= c->publish_ns) {
		c->publish_ns = env_now(ring->env) + PUBLISH_NS;
		change_progress_publish(ring);
	}
	if (c->status.step == STEP(RESUME)) {
		requests_send(ring);
		if (env_now(ring->env) - c->step_ns > RESUME_NS)
			finish(ring);
	} else if (c->proposed && ring->link->record.change == c->plan.change) {
		step_begin(ring, STEP(RESUME));
	} else if (ring->link->record.generation != c->generation) {
		/* Another coordinator was faster. */
		attempt_cancel(ring, RECONFIGURE_CANCELLED, NULL);
	} else if (c->proposed) {
		if (ring->reconfigure->part.plan.change != c->plan.change)
			attempt_cancel(ring, RECONFIGURE_NODE_SLOW, NULL);
	} else if (c->status.step != STEP(NONE)) {
		attempt_check(ring);
	} else if (!c->walk.state && !ring->reconfigure->part.step) {
		survey_begin(ring);
	}
}

/* This node's own part has ended. */
void change_coordinator_wake(struct ring *ring)
{
	struct change_coordinator *c = coordinator_of(ring);

	if (c->status.running)
		env_timer_set(ring->env, &c->timer,
			      c->status.step ? 0 : env_random_below(ring->env, ENV_SEC));
}

/* Return: false if the commit has been proposed. */
bool change_coordinator_cancel(struct ring *ring)
{
	const struct change_coordinator *c = coordinator_of(ring);

	if (c->proposed || c->status.step == STEP(RESUME))
		return false;
	attempt_cancel(ring, RECONFIGURE_CANCELLED, NULL);
	return true;
}

int reconfigure_start(struct ring *ring, uint8_t replicas)
{
	struct change_coordinator *c = coordinator_of(ring);

	if (!replicas || replicas > RING_CLASSES_MAX)
		return -EINVAL;
	if (replicas == reconfigure_target(ring))
		return 0;
	if (replicas == ring->hard.replicas &&
	    change_cancel(ring, reconfigure_progress(ring)->command))
		return 0;
	if (reconfigure_target(ring))
		return -EBUSY;
	if (replicas != ring->hard.replicas &&
	    (!ring_complete(ring) || ring->state == RING_FAILED ||
	     (ring->state == RING_LEFT && !ring->shift.rejoin)))
		return -EAGAIN;
	memset(c, 0, offsetof(struct change_coordinator, timer));
	ring->reconfigure->remote.until_ns = 0;
	c->status.command = env_random(ring->env) | 1;
	c->status.replicas = replicas;
	c->status.running = replicas != ring->hard.replicas;
	c->generation = ring->link->record.generation;
	c->step_ns = c->fine_ns = env_now(ring->env);
	if (c->status.running)
		env_timer_set(ring->env, &c->timer, 0);
	return 0;
}

static struct grid_record refound_record(const struct ring *ring)
{
	const struct change_coordinator *c = coordinator_of(ring);

	return (struct grid_record){ .grid = ring->hard.grid,
				     .change = c->status.command,
				     .generation = c->generation + 1,
				     .replicas = c->status.replicas,
				     .level = FEATURE_LEVEL_MIN };
}

static void refound_saved(struct ring *ring)
{
	const struct grid_record record = refound_record(ring);

	coordinator_of(ring)->status.running = false;
	ring->give.save.busy = false;
	ring->reconfigure->part.plan.change = record.change;
	change_adopt(ring, &record);
}

/* Store the result first: a node that has adopted it must never meet a founder that has lost it. */
static int refound_save(struct ring *ring)
{
	const struct grid_record record = ring->link->record;
	struct ring_hard *h = &ring->hard, old = *h;
	int err;

	ring->link->record = refound_record(ring);
	h->replicas = ring->link->record.replicas;
	h->custody = (uint8_t)((1U << h->replicas) - 2);
	h->complete = !h->custody;
	h->granted_n = 0;
	ring_map_restart(ring, h->arc.epoch);
	err = ring_save_start(ring, &ring->misc, refound_saved);
	ring->link->record = record;
	*h = old;
	ring_map_restart(ring, h->arc.epoch);
	return err;
}

int reconfigure_refound(struct ring *ring, uint8_t replicas)
{
	struct change_coordinator *c = coordinator_of(ring);
	int err;

	if (!replicas || replicas > RING_CLASSES_MAX)
		return -EINVAL;
	if (!ring->hard.custody || ring->state != RING_OWNER)
		return -EAGAIN;
	if (ring->misc.busy || ring->give.save.busy)
		return -EINPROGRESS;
	memset(c, 0, offsetof(struct change_coordinator, timer));
	c->status.command = env_random(ring->env) | 1;
	c->status.replicas = replicas;
	c->generation = ring->link->record.generation;
	err = refound_save(ring);
	/* Until it is stored, the change cannot be cancelled and no class is granted. */
	c->status.running = c->proposed = ring->give.save.busy = !err;
	return err;
}

const struct reconfigure_status *reconfigure_status(const struct ring *ring)
{
	return &coordinator_of(ring)->status;
}

size_t change_coordinator_size(void)
{
	return sizeof(struct change_coordinator);
}

void change_coordinator_init(struct ring *ring, struct arena *arena)
{
	struct change_coordinator *c = arena_alloc(arena, sizeof(*c));

	ring->reconfigure->coordinator = c;
	c->timer = (struct env_timer){ .fire = coordinator_fire, .ctx = ring };
}
