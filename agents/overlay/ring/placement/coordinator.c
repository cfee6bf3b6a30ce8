// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The coordinator plans when the membership has changed, and requests the moves a few at a time. It
 * keeps a plan to its end, because a rack that has half moved looks worse than before or after.
 */
#include <overlay/ring/placement/placement_priv.h>

#include <common/base/minmax.h>
#include <common/base/siphash.h>
#include <overlay/ring/space/classes.h>

/* A plan waits until the membership has been stable for the first time, but at most the second. */
#define SETTLE_NS      (4 * ENV_SEC)
#define SETTLE_MAX_NS  (20 * ENV_SEC)
/* Pause before a move is requested again that the node has declined or ignored. */
#define RETRY_NS       (2 * ENV_SEC)
/* After this many attempts a machine is excluded, for a period that doubles each time. */
#define ATTEMPTS_MAX   4
#define EXCLUDE_NS     (10 * ENV_SEC)
#define EXCLUDE_MAX_NS (320 * ENV_SEC)
/* A plan in which no move proceeds for this long is replaced. */
#define STUCK_NS       (20 * ENV_SEC)
/* One node in this many may be moving. */
#define MOVING_DIV     8
/* Only vacant classes are filled while more than one member in this many is absent. */
#define ABSENT_DIV     16
/* A grid of this size is always changing, so it follows the old plan until there is a new one. */
#define LARGE_GRID     64
/* A new plan is due when the capacity of a class has differed by this part for this long. */
#define DRIFT_DIV      8
#define DRIFT_NS       (60 * ENV_SEC)
/* In a tag: the node is already moving. */
#define TAG_MOVING     (1U << 31)

/**
 * struct census - the member table in one round
 * @members: digest of the members that count, with their labels
 * @classes: digest of their classes
 * @listed: a bit for each class that has an entry in any state
 * @absent: members that count but are down or stalled
 * @counted: members that count, in each class
 * @staying: owners in each class that are alive and not moving
 * @arriving: nodes that are moving to each class
 * @moving: all nodes that are moving
 * @space: of the classes
 * @remaining: capacity of the @staying owners of each class
 */
struct census {
	uint64_t members;
	uint64_t classes;
	uint32_t listed;
	uint32_t absent;
	uint32_t counted[RING_CLASSES_MAX];
	int32_t staying[RING_CLASSES_MAX];
	uint32_t arriving[RING_CLASSES_MAX];
	uint32_t moving;
	struct class_space space;
	uint64_t remaining[RING_CLASSES_MAX];
};

static bool is_leaving(const struct ring *ring, const struct xos_id *id)
{
	const struct placement_leaving *all = ring->placement->coordinator.leaving;

	for (int i = 0; i < PLACEMENT_LEAVING_MAX; i++) {
		if (xos_id_eq(&all[i].id, id) && all[i].until_ns > env_now(ring->env))
			return true;
	}
	return false;
}

void coordinator_leaving(struct ring *ring, const struct xos_id *id)
{
	struct placement_leaving *all = ring->placement->coordinator.leaving, *slot = NULL;

	for (int i = 0; i < PLACEMENT_LEAVING_MAX; i++) {
		if (xos_id_eq(&all[i].id, id) || (!slot && all[i].until_ns <= env_now(ring->env)))
			slot = &all[i];
	}
	if (slot)
		*slot = (struct placement_leaving){ *id, placement_expiry(ring) };
	else
		ring->placement->count.full++;
}

/* A node that is switched off right after it has left stays in the table as down. */
static bool has_handed_over(const struct ring *ring, const struct member *down)
{
	struct bytes start = member_bytes(down, MEMBER_START);

	for (uint32_t i = members_after(ring, down->class, start); i--;) {
		const struct member *m = members_at(ring, i);

		if (m->state == MEMBER_OWNER)
			return m->class == down->class &&
			       (m->open || bytes_cmp(start, member_bytes(m, MEMBER_END)) < 0);
	}
	return false;
}

/* With fewer than three classes no other node can rebuild the arc of a member that is down. */
static bool counts(const struct ring *ring, const struct member *m)
{
	if (m->state == MEMBER_DOWN)
		return (ring->hard.replicas < 3 && !has_handed_over(ring, m)) ||
		       !placement_member_lost(ring, m);
	return !placement_member_lost(ring, m) && !is_leaving(ring, &m->peer.id);
}

static bool is_present(const struct ring *ring, const struct member *m)
{
	return members_alive(ring, m) && !m->disk.stalled;
}

/* Are so many members expected back that optional moves should wait? */
bool placement_awaits_members(const struct ring *ring)
{
	uint32_t absent = 0;

	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);

		absent += !is_present(ring, m) && !placement_member_lost(ring, m);
	}
	return absent > members_count(ring) / ABSENT_DIV;
}

static bool is_excluded(const struct ring *ring, uint64_t machine)
{
	const struct placement_excluded *all = ring->placement->coordinator.excluded;

	for (int i = 0; i < PLACEMENT_EXCLUDED_MAX; i++) {
		if (all[i].machine == machine)
			return all[i].until_ns > env_now(ring->env);
	}
	return false;
}

static void exclude(struct ring *ring, uint64_t machine)
{
	struct placement_excluded *all = ring->placement->coordinator.excluded, *slot = all;
	uint64_t now = env_now(ring->env), period_ns = EXCLUDE_NS;

	for (int i = 1; i < PLACEMENT_EXCLUDED_MAX && slot->machine != machine; i++) {
		if (all[i].machine == machine || all[i].until_ns < slot->until_ns)
			slot = &all[i];
	}
	ring->placement->count.full += slot->until_ns > now;
	if (slot->machine == machine && now < slot->until_ns + EXCLUDE_MAX_NS)
		period_ns = min_u64(2 * slot->period_ns, EXCLUDE_MAX_NS);
	*slot = (struct placement_excluded){ machine, period_ns, now + period_ns };
}

static bool has_vacancy(const struct ring *ring, const struct census *s)
{
	for (int i = 0; i < ring->hard.replicas; i++) {
		if (!s->counted[i])
			return true;
	}
	return false;
}

/* Keep absent and excluded nodes in their classes, and also the last owner of such a class. */
static void pin_unavailable(struct ring *ring, struct census *s)
{
	struct class_plan *plan = &ring->placement->plan;
	bool affected[RING_CLASSES_MAX] = { false };

	for (struct planned_node *node = plan->v; node < plan->v + plan->n; node++) {
		if (!is_present(ring, members_at(ring, node->tag)) ||
		    is_excluded(ring, node->machine))
			node->fixed = affected[node->class] = true;
	}
	for (struct planned_node *node = plan->v; node < plan->v + plan->n; node++) {
		const struct member *m = members_at(ring, node->tag);

		node->fixed |= affected[m->class] && m->state == MEMBER_OWNER &&
			       s->staying[m->class] <= 1;
		s->members += node->fixed ? m->rank : 0;
	}
}

/* Also fills the input of the planner. */
static void census_take(struct ring *ring, struct census *s)
{
	*s = (struct census){ .members = ring->hard.replicas, .space = class_space_get(ring) };
	placement_input_start(ring, ring->hard.replicas)->needed = class_space_needed(&s->space);
	for (uint32_t i = 0; i < members_count(ring); i++) {
		const struct member *m = members_at(ring, i);
		const struct planned_node *node;
		uint64_t key[2];

		s->listed |= 1U << m->class;
		if (!counts(ring, m))
			continue;
		node = placement_input_member(ring, i);
		key[0] = m->rank ^ node->machine ^ (node->capacity != 0);
		key[1] = (uint64_t)node->site << 32 | node->rack;
		s->members += siphash(key, "", 0);
		s->classes += m->rank * (m->class + 1U);
		s->counted[m->class]++;
		s->absent += !is_present(ring, m);
		if (is_present(ring, m) && m->state == MEMBER_OWNER) {
			s->staying[m->class]++;
			s->remaining[m->class] += m->disk.capacity;
		}
	}
	if (has_vacancy(ring, s))
		pin_unavailable(ring, s);
}

static struct placement_move *move_find(struct placement_coordinator *c, const struct xos_id *id)
{
	for (uint32_t i = 0; i < c->n; i++) {
		if (xos_id_eq(&c->moves[i].id, id))
			return &c->moves[i];
	}
	return NULL;
}

void coordinator_response(struct ring *ring, const struct xos_id *from, uint8_t class,
			  bool accepted)
{
	struct placement_coordinator *c = &ring->placement->coordinator;
	struct placement_move *move = move_find(c, from);

	if (!move || move->class != class)
		return;
	move->until_ns = accepted ? placement_expiry(ring) : env_now(ring->env);
	if (accepted)
		c->progress_ns = env_now(ring->env);
}

/* A class that the keys have outgrown counts as empty, so that this causes a new plan too. */
static uint64_t useful_capacity(const struct census *s, int class)
{
	return s->space.capacity[class] < s->space.data ? 0 : s->space.capacity[class];
}

/* A node that is moving is planned as if it had arrived. */
static void replan(struct ring *ring, const struct census *s, uint64_t now)
{
	struct placement_coordinator *c = &ring->placement->coordinator;
	struct class_plan *plan = &ring->placement->plan;

	for (struct planned_node *node = plan->v; node < plan->v + plan->n; node++) {
		const struct placement_move *move =
			move_find(c, &members_at(ring, node->tag)->peer.id);

		if (move && move->until_ns > now) {
			node->class = move->class;
			node->tag |= TAG_MOVING;
		}
	}
	class_plan_make(plan);
	c->n = 0;
	for (const struct planned_node *node = plan->v; node < plan->v + plan->n; node++) {
		const struct member *m = members_at(ring, node->tag & ~TAG_MOVING);
		uint64_t until_ns = node->tag & TAG_MOVING ? placement_expiry(ring) : 0;

		if (node->target != m->class || until_ns)
			c->moves[c->n++] = (struct placement_move){ m->peer.id, node->machine,
								    until_ns, node->target, 0 };
	}
	c->planned = s->members;
	c->classes = s->classes;
	for (int i = 0; i < RING_CLASSES_MAX; i++)
		c->capacity[i] = useful_capacity(s, i);
	c->current_ns = c->progress_ns = c->steady_ns = now;
	ring->placement->count.plans++;
}

static bool capacity_changed(struct placement_coordinator *c, const struct census *s, uint64_t now)
{
	for (int i = 0; i < RING_CLASSES_MAX; i++) {
		uint64_t least = min_u64(c->capacity[i], useful_capacity(s, i));

		if (max_u64(c->capacity[i], useful_capacity(s, i)) - least > least / DRIFT_DIV)
			return now - c->steady_ns >= DRIFT_NS;
	}
	c->steady_ns = now;
	return false;
}

static bool plan_is_due(struct ring *ring, const struct census *s, uint64_t now)
{
	struct placement_coordinator *c = &ring->placement->coordinator;

	if (s->members != c->seen) {
		c->seen = s->members;
		c->seen_ns = now;
	}
	if (s->members == c->planned) {
		c->current_ns = now;
		if (c->n)
			return now - c->progress_ns >= STUCK_NS;
		return s->classes != c->classes || capacity_changed(c, s, now);
	}
	if (has_vacancy(ring, s) && now - c->seen_ns >= SETTLE_NS / 4)
		return true;
	return now - c->seen_ns >= SETTLE_NS || now - c->current_ns >= SETTLE_MAX_NS;
}

static void request(struct ring *ring, struct census *s, const struct placement_move *move)
{
	const struct wire_placement_move msg = { .grid = ring->hard.grid, .class = move->class };
	const struct member *m = members_by_id(ring, &move->id);

	s->moving++;
	s->arriving[move->class]++;
	s->staying[m->class] -= m->state == MEMBER_OWNER;
	if (m->state == MEMBER_OWNER)
		s->remaining[m->class] -= min_u64(s->remaining[m->class], m->disk.capacity);
	ring_link_send(ring->link, &wire_placement_move_msg, &msg, &m->peer, false);
}

/* Drop the moves that have ended, and repeat the requests of those in progress. */
static void continue_moves(struct ring *ring, struct census *s, uint64_t now)
{
	struct placement_coordinator *c = &ring->placement->coordinator;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < c->n; i++) {
		const struct placement_move move = c->moves[i];
		const struct member *m = members_by_id(ring, &move.id);

		if (!m || !counts(ring, m) || (m->state == MEMBER_OWNER && m->class == move.class))
			continue;
		c->moves[kept++] = move;
		if (move.until_ns > now)
			request(ring, s, &move);
	}
	/* The node of a dropped move may soon be back in its old class, so plan again at the end. */
	if (kept < c->n)
		c->classes = 0;
	c->n = kept;
}

/* Return: false if the machine of @move is excluded, or has now used up its attempts. */
static bool attempt_begin(struct ring *ring, struct placement_move *move)
{
	if (is_excluded(ring, move->machine))
		return false;
	if (move->attempts++ == ATTEMPTS_MAX) {
		move->attempts = 0;
		exclude(ring, move->machine);
		return false;
	}
	ring->placement->coordinator.progress_ns = env_now(ring->env);
	return true;
}

/* A vacant class goes to a machine that can hold it alone, or else to several that can together. */
static bool rebuild_fits(const struct ring *ring, uint8_t class, uint64_t capacity, uint64_t needed)
{
	const struct placement_coordinator *c = &ring->placement->coordinator;
	uint64_t sum = 0, largest = 0;

	for (uint32_t i = 0; i < c->n; i++) {
		const struct member *m = members_by_id(ring, &c->moves[i].id);

		if (c->moves[i].class == class) {
			sum += m->disk.capacity;
			largest = max_u64(largest, m->disk.capacity);
		}
	}
	return capacity >= needed || (largest < needed && sum >= needed);
}

/* Can the classes hold the keys after the moves of one machine? */
static bool machine_fits(struct ring *ring, const struct census *s,
			 const struct placement_move *first, const struct placement_move *end)
{
	uint64_t needed = class_space_needed(&s->space), departing[RING_CLASSES_MAX] = { 0 },
		 sum = 0;
	bool fits = true;

	for (const struct placement_move *move = first; needed && move < end; move++) {
		const struct member *m = members_by_id(ring, &move->id);

		sum += m->disk.capacity;
		if (m->state == MEMBER_OWNER) {
			departing[m->class] += m->disk.capacity;
			fits &= s->remaining[m->class] >= needed + departing[m->class];
		}
	}
	if (!s->counted[first->class] && !s->arriving[first->class])
		fits &= rebuild_fits(ring, first->class, sum, needed);
	ring->placement->count.no_space += !fits;
	return fits;
}

/* The nodes of a machine move together, because none joins before all have left. */
static void start_machine(struct ring *ring, struct census *s, struct placement_move *first,
			  const struct placement_move *end, bool may_begin)
{
	int32_t departing[RING_CLASSES_MAX] = { 0 };
	uint64_t now = env_now(ring->env);
	/* Nodes that follow share this expiry, so unconfirmed requests cannot prolong each other. */
	uint64_t moving_until_ns = 0;

	for (const struct placement_move *move = first; move < end; move++) {
		const struct member *m = members_by_id(ring, &move->id);

		if (move->until_ns > now)
			moving_until_ns = move->until_ns;
		else if (!is_present(ring, m) || (m->state == MEMBER_OWNER &&
						  ++departing[m->class] >= s->staying[m->class]))
			return;
		else if (move->until_ns && now - move->until_ns < RETRY_NS)
			may_begin = false;
	}
	if (!moving_until_ns &&
	    !(may_begin && machine_fits(ring, s, first, end) && attempt_begin(ring, first)))
		return;
	for (struct placement_move *move = first; move < end; move++) {
		if (move->until_ns > now)
			continue;
		move->until_ns = moving_until_ns ?: placement_expiry(ring);
		request(ring, s, move);
	}
}

/* Start moves while fewer than @limit nodes are moving. The first into a vacant class never waits. */
static void start_moves(struct ring *ring, struct census *s, uint32_t limit)
{
	struct placement_coordinator *c = &ring->placement->coordinator;
	struct placement_move *end = c->moves;

	for (struct placement_move *first = end; first < c->moves + c->n; first = end) {
		bool vacant = !s->counted[first->class] && !s->arriving[first->class];

		while (end < c->moves + c->n && end->machine == first->machine)
			end++;
		start_machine(ring, s, first, end, vacant || s->moving < limit);
	}
}

/* After a restart of the whole grid, the table lacks the members that are still booting. */
static bool awaits_boots(const struct ring *ring, const struct census *s, uint64_t now)
{
	const struct ring_placement *p = ring->placement;
	uint64_t uptime_ns = now - p->started_ns;

	return p->restarted && uptime_ns < p->grace_ns &&
	       (uptime_ns < SETTLE_MAX_NS || ring_bits(s->listed) < ring->hard.replicas);
}

void coordinator_round(struct ring *ring)
{
	struct ring_placement *p = ring->placement;
	uint64_t now = env_now(ring->env);
	struct census s;

	census_take(ring, &s);
	if (plan_is_due(ring, &s, now))
		replan(ring, &s, now);
	continue_moves(ring, &s, now);
	if (awaits_boots(ring, &s, now) ||
	    (s.members != p->coordinator.planned && p->plan.n < LARGE_GRID))
		return;
	start_moves(ring, &s, 0);
	if (s.absent <= p->plan.n / ABSENT_DIV)
		start_moves(ring, &s, p->plan.n / MOVING_DIV ?: 1);
}

void coordinator_resign(struct ring *ring)
{
	struct placement_coordinator *c = &ring->placement->coordinator;

	c->n = 0;
	c->seen = c->planned = 0;
	c->current_ns = env_now(ring->env);
}
