// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A node's steps in a change. Until it is sealed it stores nothing about the change and may withdraw,
 * which prevents the commit. A sealed node serves nothing until it knows the outcome (decide.c).
 */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

#include <overlay/ring/placement/placement.h>
#include <overlay/ring/stream/counters.h>

/* Interval at which a step is checked for completion, before and while clients wait. */
#define POLL_NS	       (50 * ENV_MS)
#define POLL_PAUSED_NS (4 * ENV_MS)
/* Time for the commits in flight to end before the fence aborts them. */
#define COMMITS_NS     (500 * ENV_MS)
/* Time that an owner may lack its lease or some of its keys while the nodes prepare. */
#define UNSERVED_NS    (10 * ENV_SEC)

bool reconfigure_reached(const struct ring *ring, enum wire_reconfigure_step step)
{
	return ring->reconfigure->part.step >= step;
}

bool reconfigure_defers_join(struct ring *ring)
{
	struct change_part *p = &ring->reconfigure->part;

	p->parked = p->step != STEP(NONE);
	return p->parked;
}

/* Does this owner copy its keys into a vacant class? */
bool change_part_substitutes(const struct ring *ring)
{
	const struct change_part *p = &ring->reconfigure->part;

	return p->role == ROLE(OWNER) && ring->hard.has_arc &&
	       change_class_after(&p->plan, ring->hard.arc.class) != ring->hard.arc.class;
}

bool reconfigure_defers_purge(const struct ring *ring)
{
	return reconfigure_reached(ring, STEP(FREEZE)) && change_part_substitutes(ring) &&
	       !MUTANT(reconfigure_substitute_purged);
}

bool reconfigure_excludes(const struct ring *ring, uint8_t class)
{
	return reconfigure_reached(ring, STEP(FREEZE)) &&
	       ring->reconfigure->part.plan.vacant >> class & 1 &&
	       !MUTANT(reconfigure_vacant_leased);
}

/* A learner or substitute with an incomplete copy must not serve it; see owns_after(). */
void reconfigure_damaged(struct ring *ring, bool rolled_back)
{
	struct change_part *p = &ring->reconfigure->part;

	if (p->step != STEP(SEAL))
		return;
	if (p->role == ROLE(LEARNER))
		p->role = ROLE(SPARE);
	p->damaged = change_part_substitutes(ring);
	if (rolled_back)
		p->promised = UINT64_MAX;
	ring->misc_dirty = true;
}

static void report(struct ring *ring, const struct env_peer *to, uint64_t change, uint8_t completed)
{
	const struct ring_reconfigure *rc = ring->reconfigure;
	struct wire_reconfigure_report r = { .change = change,
					     .completed = completed,
					     .ticket = rc->ticket,
					     .epoch = ring->hard.arc.epoch,
					     .recovered = rc->part.recovered,
					     .moved = ring->count.items_sent +
						      ring->count.items_purged +
						      copy_counters(ring)->items_matched,
					     .has_moved = true,
					     .copied = change_feeds_items(ring) };

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++)
		r.epoch = max_u64(r.epoch, ring->horizon.latest.epoch[c]);
	ring_link_send(ring->link, &wire_reconfigure_report_msg, &r, to, true);
}

/* The new ticket keeps a delayed request from enrolling the node again. */
void change_part_clear(struct ring *ring)
{
	struct ring_reconfigure *rc = ring->reconfigure;

	placement_move(ring, PLAN_NO_CLASS);
	placement_pause(ring, false);
	change_feeds_stop(ring);
	change_decision_stop(ring);
	env_timer_cancel(ring->env, &rc->timer);
	ring->misc_dirty |= rc->part.step == STEP(SEAL);
	rc->part = (struct change_part){ 0 };
	rc->ticket += !MUTANT(reconfigure_enrols_again);
	change_coordinator_wake(ring);
}

/* The change cannot commit, or this node is not sealed and withdraws. */
void change_part_cancel(struct ring *ring)
{
	struct ring_reconfigure *rc = ring->reconfigure;
	bool parked = rc->part.parked, has_copy = reconfigure_defers_purge(ring);

	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "the change to %u replicas is cancelled",
		rc->part.plan.replicas);
	rc->cancelled = rc->part.plan.change;
	rc->count.cancelled++;
	change_part_clear(ring);
	ring_serving_notify(ring, false);
	if (parked)
		ring_purge_start(ring, ring_join_start);
	else if (has_copy)
		ring_purge_start(ring, NULL);
}

/* Items that a cancelled attempt has left at a substitute may have been deleted since. */
static bool arc_settled(const struct ring *ring)
{
	return ring->state == RING_OWNER && ring_shift_free(ring) &&
	       !(change_part_substitutes(ring) && ring->purge.active);
}

static bool votes_drained(struct ring_reconfigure *rc)
{
	return rc->user.drained(rc->user.ctx, &rc->part.recovered) || MUTANT(reconfigure_no_drain);
}

/* With more classes, the old majority and the learners are a new majority. With fewer, all copy. */
static void copy_start(struct ring *ring)
{
	const struct change_part *p = &ring->reconfigure->part;
	struct ring_arc arc = ring->hard.arc;

	arc.class = change_class_after(&p->plan, arc.class);
	if (p->role == ROLE(LEARNER))
		change_feeds_start(ring, &(struct ring_arc){ .class = p->class, .open = true });
	else if (p->role == ROLE(OWNER) && p->plan.replicas < ring->hard.replicas &&
		 arc.class < p->plan.replicas)
		change_feeds_start(ring, &arc);
}

/* Begin the requested step, unless its precondition does not hold yet. */
static void step_enter(struct ring *ring)
{
	struct change_part *p = &ring->reconfigure->part;

	xassert(p->completed == p->step && p->requested == p->step + 1);
	if (p->requested == STEP(PREPARE)) {
		placement_pause(ring, true);
		placement_move(ring, p->role == ROLE(OWNER) ? PLAN_NO_CLASS : p->class);
	}
	if (p->requested == STEP(FREEZE) && p->role == ROLE(OWNER)) {
		if (!arc_settled(ring))
			return;
		p->arc_changes = ring->changes;
		change_source_start(ring);
	}
	/* A late ballot may have added a vote since the fence was reported. */
	if (p->requested == STEP(SEAL) && !votes_drained(ring->reconfigure))
		return;
	if (p->requested == STEP(COPY))
		copy_start(ring);
	p->step = p->requested;
	p->step_ns = env_now(ring->env);
}

static void seal_saved(struct ring *ring)
{
	struct change_part *p = &ring->reconfigure->part;

	p->seal_durable = p->seal_saving;
}

static bool step_complete(struct ring *ring)
{
	struct ring_reconfigure *rc = ring->reconfigure;
	struct change_part *p = &rc->part;

	switch (p->step) {
	case STEP(PREPARE):
		return p->role == ROLE(OWNER) ? arc_settled(ring) : p->parked;
	case STEP(COPY):
		/* A removed node may still run, with a lease from before the freeze. */
		if (p->plan.vacant && env_now(ring->env) - p->step_ns < ring_lease_wait(ring) &&
		    !MUTANT(reconfigure_lease_outlasts))
			return false;
		return change_feeds_poll(ring) >= CHANGE_COPY_FOLLOWS;
	case STEP(PAUSE):
		return !rc->user.committing(rc->user.ctx) ||
		       env_now(ring->env) - p->step_ns > COMMITS_NS + 2 * ENV_MS * p->plan.rtt_ms;
	case STEP(FENCE):
		return votes_drained(rc);
	case STEP(SEAL):
		if (!p->seal_saving && !rc->save.busy)
			p->seal_saving = !ring_save_start(ring, &rc->save, seal_saved);
		return p->seal_durable && (change_feeds_poll(ring) == CHANGE_COPY_FINAL ||
					   MUTANT(reconfigure_skips_last_changes));
	default:
		return true;
	}
}

static bool can_continue(struct ring *ring)
{
	const struct change_part *p = &ring->reconfigure->part;

	if (env_now(ring->env) - p->heard_ns > change_patience_ns(&p->plan, p->step) ||
	    change_feeds_poll(ring) == CHANGE_COPY_STALLED)
		return false;
	if (p->step < STEP(SEAL) && !ring_disk_writable(ring_disk(ring)))
		return false;
	if (ring->shift.leaving || (ring->state == RING_LEFT && !ring->shift.rejoin))
		return false;
	if (p->step == STEP(PREPARE) && env_now(ring->env) - p->served_ns > UNSERVED_NS &&
	    !MUTANT(reconfigure_prepares_forever))
		return false;
	if (p->role != ROLE(OWNER))
		return true;
	return ring->state == RING_OWNER &&
	       (p->step < STEP(FREEZE) ||
		(p->arc_changes == ring->changes && !change_source_failed(ring)));
}

void change_part_poll(void *ctx)
{
	struct ring *ring = ctx;
	struct change_part *p = &ring->reconfigure->part;

	if (ring->state == RING_FAILED)
		return;
	if (ring->state != RING_OWNER || (ring_leased(ring) && !ring->repair.status.lost.n))
		p->served_ns = env_now(ring->env);
	if (!can_continue(ring)) {
		if (p->step == STEP(SEAL) && !MUTANT(reconfigure_seal_expires))
			change_decide(ring, false);
		else
			change_part_cancel(ring);
		return;
	}
	if (p->step < p->requested)
		step_enter(ring);
	if (p->completed < p->step && step_complete(ring)) {
		p->completed = p->step;
		report(ring, &p->coordinator, p->plan.change, p->completed);
	}
	env_timer_set(ring->env, &ring->reconfigure->timer,
		      p->step >= STEP(PAUSE) ? POLL_PAUSED_NS : POLL_NS);
}

static bool request_valid(const struct ring *ring, const struct wire_reconfigure_request *q)
{
	if (q->plan.vacant >> ring->hard.replicas ||
	    ring_bits(q->plan.vacant) >= quorum_veto(ring->hard.replicas))
		return false;
	if (q->role != ROLE(OWNER) &&
	    (q->class < ring->hard.replicas || q->class >= q->plan.replicas))
		return false;
	return q->ticket == ring->reconfigure->ticket && q->step <= STEP(SEAL) &&
	       (q->step < STEP(COPY) ||
		q->plan.heads.n == max_u64(q->plan.replicas, ring->hard.replicas));
}

/* Return: the step to report. */
static uint8_t request_apply(struct ring *ring, const struct env_peer *from,
			     const struct wire_reconfigure_request *q)
{
	struct change_part *p = &ring->reconfigure->part;
	bool available = !p->step && ring->state == RING_OWNER && ring->hard.complete &&
			 !ring->repair.status.lost.n;

	if (q->step == STEP(RESUME))
		return ring->state != RING_OWNER || ring_leased(ring) ? STEP(RESUME) : STEP(SEAL);
	if (!available && p->plan.change != q->plan.change)
		return STEP(NONE);
	if (q->step == STEP(CHECK))
		return STEP(CHECK);
	if (!request_valid(ring, q) || (available && q->step != STEP(PREPARE)))
		return STEP(NONE);
	if (available)
		*p = (struct change_part){ .coordinator = *from,
					   .role = q->role,
					   .class = q->class,
					   .served_ns = env_now(ring->env),
					   .step = STEP(CHECK),
					   .completed = STEP(CHECK) };
	p->heard_ns = env_now(ring->env);
	if (q->step == p->completed + 1 && q->step > p->requested && q->step > p->step) {
		p->requested = q->step;
		change_plan_get(&p->plan, &q->plan);
		change_part_poll(ring);
	}
	return p->completed;
}

void change_part_request(struct ring *ring, const struct env_peer *from,
			 const struct wire_reconfigure_request *q)
{
	if (q->grid != ring->hard.grid)
		return;
	if (q->step != STEP(NONE))
		report(ring, from, q->plan.change, request_apply(ring, from, q));
	else if (q->plan.change == ring->reconfigure->part.plan.change)
		change_part_cancel(ring);
}
