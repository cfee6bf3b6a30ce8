// SPDX-License-Identifier: GPL-2.0-or-later
/* Generations: a node adopts a newer grid record, and refuses the requests of an older one. */
#include <overlay/ring/reconfigure/reconfigure_priv.h>

/* Without this, lookups would find the new classes only after several rounds of maintenance. */
static void neighbours_update(struct ring *ring, const struct change_plan *plan)
{
	struct ring_peer succ[RING_SUCC_MAX];
	uint32_t n = ring->near.succ_n;

	/* Substitutes change their position, and with it the order of the list. */
	memcpy(succ, ring->near.succ, n * sizeof(*succ));
	ring->near.succ_n = 0;
	for (struct ring_peer *p = succ; p < succ + n; p++) {
		if (plan->vacant >> p->class & 1)
			continue;
		p->class = change_class_after(plan, p->class);
		ring_offer(ring, p, true);
	}
	ring->near.finger_n = 0;
	ring->near.has_pred &= ring->near.pred.class < plan->replicas && !plan->vacant;
	for (uint8_t c = 0; c < plan->replicas; c++) {
		const struct ring_peer head = { .id = plan->head[c].id,
						.addr = plan->head[c].addr,
						.class = c };

		ring_offer(ring, &head, true);
	}
}

/* All arcs get one new epoch, as in a new grid. With fewer than three classes nothing would spread epochs. */
static void arc_renew(struct ring *ring, const struct change_part *p)
{
	struct ring_hard *h = &ring->hard;

	if (p->role != ROLE(OWNER))
		h->arc = (struct ring_arc){ .class = p->class, .open = true };
	h->arc.class = change_class_after(&p->plan, h->arc.class);
	if ((p->role == ROLE(SPARE) || p->damaged) && !MUTANT(reconfigure_damage_served))
		ring_lost_add(&ring->repair.status.lost, &(struct ring_arc){ .open = true });
	h->has_arc = true;
	h->arc.epoch = p->plan.epoch;
	ring_map_restart(ring, p->plan.epoch);
	ring->lease.held.n = 0;
	ring->grantor.given.n = 0;
	ring->lease.passed_ns = 0;
	ring->claim.gap_ns = 0;
	ring_own(ring);
	if (p->role == ROLE(SPARE) && p->promised == UINT64_MAX)
		ring_loss_rollback(ring);
	neighbours_update(ring, &p->plan);
}

/* The founder of a grid that has never served takes all other classes back, and their nodes join again. */
static void founder_renew(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;

	xassert(h->has_arc && !h->arc.class && !h->complete);
	ring_give_stop(ring);
	h->custody = (uint8_t)((1U << h->replicas) - 2);
	h->complete = !h->custody;
	ring_map_restart(ring, h->arc.epoch);
	ring->lease.held.n = 0;
	ring->grantor.given.n = 0;
	ring->near.succ_n = 0;
	ring->near.finger_n = 0;
	ring->near.has_pred = false;
	ring_watch_none(ring);
	ring_own(ring);
}

/* Every owner takes part in a change, so the arc of any other node has been taken over or was vacant. */
static bool owns_after(const struct ring *ring, const struct change_part *p,
		       const struct grid_record *record)
{
	if (p->step != STEP(SEAL) || p->plan.change != record->change)
		return false;
	/* A damaged learner leaves its class to a takeover. Two classes have none, so it owns a lost range. */
	if (p->role == ROLE(SPARE))
		return record->replicas < 3 &&
		       xos_id_eq(&p->plan.head[p->class].id, &ring->hard.id);
	return p->role == ROLE(LEARNER) ||
	       (ring->hard.has_arc &&
		change_class_after(&p->plan, ring->hard.arc.class) < record->replicas);
}

/* The node acts before this is durable: after a crash it is sealed again, and adopts the record again. */
void change_adopt(struct ring *ring, const struct grid_record *record)
{
	struct ring_reconfigure *rc = ring->reconfigure;
	struct ring_hard *h = &ring->hard;
	struct change_part part;

	ring_link_drain(ring->link);
	if (record->level > FEATURE_LEVEL_MAX)
		ring_fail(ring, "the grid needs a later release; upgrade this node");
	if (ring->state == RING_FAILED)
		return;
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "the replica count is %u (generation %u)",
		record->replicas, record->generation);
	part = rc->part;
	change_part_clear(ring);
	rc->count.adopted++;
	ring->link->record = *record;
	ring_map_anew(ring, record->replicas);
	h->granted_n = 0;
	if (part.plan.change == record->change && h->custody)
		founder_renew(ring);
	else if (owns_after(ring, &part, record))
		arc_renew(ring, &part);
	else if (ring->state == RING_LEFT)
		ring_left_end(ring);
	else if ((part.step || !MUTANT(reconfigure_stale_arc_kept)) &&
		 (h->has_arc || part.parked || ring->state != RING_SEEKING))
		ring_rejoin(ring);
	/* No purge may spare outdated items that a later learner of their class would merge into. */
	if (ring->basis.kept && ring->basis.range.class >= record->replicas)
		ring->basis.kept = false;
	ring->misc_dirty = true;
	ring_save_misc(ring);
	rc->user.adopted(rc->user.ctx);
}

void change_notify(struct ring *ring, const struct env_peer *to)
{
	const struct wire_reconfigure_notice m = { .grid = ring->hard.grid };

	ring_link_send(ring->link, &wire_reconfigure_notice_msg, &m, to, true);
}

bool reconfigure_heard(struct ring *ring, struct wire_header *h)
{
	const struct grid_record theirs = ring_link_record_take(h);
	struct grid_record *own = &ring->link->record;
	uint64_t grid = ring->hard.grid;

	if (!theirs.generation && !own->generation)
		return true;
	/* The node has heard of one grid, and then joined another. */
	if (grid && own->grid != grid)
		*own = (struct grid_record){ 0 };
	/* The handlers detect and report a second grid. */
	if (grid && theirs.generation && theirs.grid != grid)
		return true;
	if (theirs.generation > own->generation && theirs.replicas &&
	    theirs.replicas <= RING_CLASSES_MAX && ring->state != RING_IDLE)
		change_adopt(ring, &theirs);
	return theirs.generation == own->generation || MUTANT(reconfigure_old_requests);
}

void reconfigure_outdated(struct ring *ring, const struct env_peer *from,
			  const struct wire_header *h)
{
	if (h->type == WIRE_RING_FIND || h->type == WIRE_RING_DESCRIBE) {
		ring_recv(ring, from, h);
	} else if (ring->state != RING_FAILED && h->type != WIRE_RECONFIGURE_NOTICE) {
		ring->reconfigure->count.outdated++;
		change_notify(ring, from);
	}
}
