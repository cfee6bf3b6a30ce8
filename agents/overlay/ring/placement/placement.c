// SPDX-License-Identifier: GPL-2.0-or-later
/* A node's own change of class, and its messages to and from the coordinator. */
#include <overlay/ring/placement/placement_priv.h>

#include <overlay/ring/space/classes.h>
#include <overlay/ring/stream/counters.h>

#define GRACE_NS   (20 * ENV_SEC)
#define ROUND_NS   (300 * ENV_MS)
/* A node whose copy makes no progress for this long lets other moves go first. */
#define STALL_NS   (20 * ENV_SEC)
/* A move needs two copies. Beyond this many, copying again is no progress. */
#define COPIES_MAX 8

size_t placement_size(const struct ring_config *cfg)
{
	return sizeof(struct ring_placement) + 64 +
	       members_max(cfg) * (sizeof(struct planned_node) + sizeof(struct placement_move));
}

/* The hard state has been loaded. */
void placement_init(struct ring *ring, struct arena *arena)
{
	struct ring_placement *p = arena_alloc(arena, sizeof(*p));

	ring->placement = p;
	p->target = PLAN_NO_CLASS;
	p->restarted = ring->hard.grid;
	p->started_ns = env_now(ring->env);
	p->max = members_max(&ring->cfg);
	p->plan.v = arena_alloc(arena, p->max * sizeof(*p->plan.v));
	p->coordinator.moves = arena_alloc(arena, p->max * sizeof(*p->coordinator.moves));
	p->grace_ns = GRACE_NS;
	p->enabled = true;
}

void placement_configure(struct ring *ring, uint64_t grace_ns, bool enabled)
{
	ring->placement->grace_ns = grace_ns;
	ring->placement->enabled = enabled;
	ring->claim.rebuild_ns = grace_ns;
}

void placement_pause(struct ring *ring, bool paused)
{
	ring->placement->paused = paused;
	if (paused && ring->placement->expires_ns)
		placement_move(ring, PLAN_NO_CLASS);
}

uint8_t placement_target(const struct ring *ring)
{
	return ring->placement->target;
}

const struct placement_counters *placement_counters(const struct ring *ring)
{
	return &ring->placement->count;
}

/* Does this node own an arc that it should hand over in order to change class? */
bool placement_departing(const struct ring *ring)
{
	uint8_t target = ring->placement->target;

	return ring->state == RING_OWNER && target != PLAN_NO_CLASS &&
	       target != ring->hard.arc.class;
}

void placement_move(struct ring *ring, uint8_t class)
{
	struct ring_placement *p = ring->placement;

	p->expires_ns = 0;
	if (p->target == class)
		return;
	p->target = class;
	p->copies = 0;
	p->active_ns = env_now(ring->env);
	if (placement_departing(ring))
		env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "moving from replica class %u to %u",
			ring->hard.arc.class, class);
}

static bool is_automatic(const struct ring *ring)
{
	return ring->placement->enabled && !ring->placement->paused && ring->hard.complete;
}

/* Would every class still have a node without this one? */
bool placement_can_replace(struct ring *ring)
{
	const struct class_plan *plan = placement_plan(ring, ring->hard.replicas, &ring->hard.id);

	for (int c = 0; c < plan->classes; c++) {
		if (!plan->size[c])
			return false;
	}
	return is_automatic(ring);
}

/* Can the class hold the keys without this node, if necessary after other nodes have moved to it? */
bool placement_leave_fits(struct ring *ring)
{
	const struct member *self = members_by_id(ring, &ring->hard.id);
	const struct class_space space = class_space_get(ring);
	uint64_t needed = class_space_needed(&space);
	uint8_t class = ring->hard.arc.class;
	const struct class_plan *plan;

	if (!needed || !self || space.capacity[class] >= needed + self->disk.capacity)
		return true;
	plan = placement_plan(ring, ring->hard.replicas, &ring->hard.id);
	for (int c = 0; c < plan->classes; c++) {
		if (plan->capacity[c] < needed &&
		    (c == class || plan->capacity[c] < space.capacity[c]))
			return false;
	}
	return is_automatic(ring);
}

/* Is @m to be replaced? With fewer than three classes no node can replace a stalled one. */
bool placement_member_lost(const struct ring *ring, const struct member *m)
{
	uint64_t now = env_now(ring->env), grace_ns = ring->placement->grace_ns;
	bool few = ring->hard.replicas && ring->hard.replicas < 3;

	return m->state == MEMBER_RETIRED ||
	       (m->state == MEMBER_DOWN && members_down_ns(ring, m) >= grace_ns) ||
	       (m->disk.stalled && !few && now - m->stalled_ns >= grace_ns);
}

static bool can_coordinate(const struct ring *ring, const struct member *m)
{
	return m && members_alive(ring, m) && !placement_member_lost(ring, m);
}

/* Any possible coordinator of lower rank than @than. Ranks are random, so most searches are short. */
static const struct member *outranked_by(const struct ring *ring, const struct member *than)
{
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		if (m->rank < than->rank && can_coordinate(ring, m))
			return m;
	}
	return NULL;
}

static bool is_coordinator(const struct ring *ring, const struct xos_id *id)
{
	const struct member *m = members_by_id(ring, id);

	return members_ready(ring) && can_coordinate(ring, m) && !outranked_by(ring, m);
}

static void request_replacement(struct ring *ring)
{
	const struct wire_placement_leaving request = { .grid = ring->hard.grid };
	const struct member *coordinator = NULL;

	for (const struct member *m = members_by_id(ring, &ring->hard.id); m;
	     m = outranked_by(ring, m))
		coordinator = m;
	if (coordinator)
		ring_link_send(ring->link, &wire_placement_leaving_msg, &request,
			       &coordinator->peer, false);
}

static bool copy_advanced(struct ring *ring)
{
	struct ring_placement *p = ring->placement;
	const struct ring_counters *c = &ring->count;
	uint64_t items = c->items_sent + c->items_taken + c->claim_items + c->items_purged +
			 copy_counters(ring)->items_matched;
	uint64_t copy = ring->give.t.id + ring->take.t.id + c->claims;

	if (p->given != c->transfers_given)
		p->copies = 0;
	p->given = c->transfers_given;
	if (items == p->items)
		return false;
	p->items = items;
	p->copies += copy != p->copy;
	p->copy = copy;
	return p->copies <= COPIES_MAX;
}

static void move_tick(struct ring *ring, uint64_t now)
{
	struct ring_placement *p = ring->placement;

	if (copy_advanced(ring))
		p->active_ns = now;
	if (ring->state == RING_OWNER && p->target == ring->hard.arc.class) {
		p->count.moves++;
		placement_move(ring, PLAN_NO_CLASS);
	} else if (p->expires_ns && now >= p->expires_ns) {
		placement_move(ring, PLAN_NO_CLASS);
	}
	if (ring->state == RING_OWNER && (ring->shift.leaving || placement_departing(ring)))
		env_timer_set(ring->env, &ring->shift.timer, 0);
}

void placement_tick(struct ring *ring)
{
	struct ring_placement *p = ring->placement;
	uint64_t now = env_now(ring->env);

	if (now < p->round_ns)
		return;
	p->round_ns = now + ROUND_NS;
	move_tick(ring, now);
	if (ring->state == RING_OWNER && ring->shift.leaving)
		request_replacement(ring);
	if (is_automatic(ring) && is_coordinator(ring, &ring->hard.id))
		coordinator_round(ring);
	else
		coordinator_resign(ring);
}

/* A takeover starts again when one of its sources leaves. */
static bool supplies_takeover(const struct ring *ring)
{
	for (uint32_t i = 0; i < ring->grantor.given.n; i++) {
		const struct ring_lease *l = &ring->grantor.given.v[i];

		if (l->claim && l->arc.epoch && l->until_ns > env_now(ring->env))
			return true;
	}
	return false;
}

static bool may_move(const struct ring *ring, uint8_t class)
{
	const struct ring_placement *p = ring->placement;

	if (!is_automatic(ring) || class >= ring->hard.replicas || ring->cfg.client ||
	    ring->disk.stalled || ring->shift.leaving ||
	    (ring->state == RING_LEFT && !ring->shift.rejoin) ||
	    (p->target != PLAN_NO_CLASS && !p->expires_ns))
		return false;
	if (ring->state != RING_OWNER || p->target == class)
		return true;
	return class != ring->hard.arc.class && ring_leased(ring) && !supplies_takeover(ring);
}

static void move_requested(struct ring *ring, const struct env_peer *from, uint8_t class)
{
	struct wire_placement_move_response response = { .grid = ring->hard.grid, .class = class };

	if (may_move(ring, class) && is_coordinator(ring, &from->id)) {
		placement_move(ring, class);
		ring->placement->expires_ns = placement_expiry(ring);
		/* A stalled node keeps its target: it may be waiting for another of its machine. */
		response.accepted = env_now(ring->env) - ring->placement->active_ns < STALL_NS;
	}
	ring->placement->count.declined += !response.accepted;
	ring_link_send(ring->link, &wire_placement_move_response_msg, &response, from, false);
}

bool placement_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_placement_move_response response;
	struct wire_placement_leaving leaving;
	struct wire_placement_move move;

	if (h->type == WIRE_PLACEMENT_MOVE && !wire_placement_move_body_decode(h, &move)) {
		if (ring_grid_ok(ring, move.grid))
			move_requested(ring, from, move.class);
	} else if (h->type == WIRE_PLACEMENT_MOVE_RESPONSE &&
		   !wire_placement_move_response_body_decode(h, &response)) {
		if (ring_grid_ok(ring, response.grid))
			coordinator_response(ring, &from->id, response.class, response.accepted);
	} else if (h->type == WIRE_PLACEMENT_LEAVING &&
		   !wire_placement_leaving_body_decode(h, &leaving)) {
		if (ring_grid_ok(ring, leaving.grid))
			coordinator_leaving(ring, &from->id);
	} else {
		return false;
	}
	return true;
}
