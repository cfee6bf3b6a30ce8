// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Repair of lost ranges. The node raises its epoch, so that no quorum forms with the replies that
 * it sent before the loss. Then it takes one range after another through two phases: it finds
 * out how far enough sources have the range, and replaces what is left of that part by a copy.
 */
#include <overlay/ring/ring_priv.h>

#include <common/store/repair/gap.h>
#include <overlay/ring/items/fence.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

static void range_next(struct ring *ring);

/* A sealed source alone has all that this node had stored as part of a quorum. */
static bool sources_suffice(const struct ring *ring, uint32_t classes)
{
	if (ring->repair.accepted || MUTANT(repair_from_minority))
		return classes;
	return classes & ring->repair.sealed ||
	       ring_bits(classes) >= quorum_majority(ring->hard.replicas);
}

/* The next round of ring maintenance starts again with the first range. */
static void round_end(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	ring_cover_stop(&r->cover);
	if (r->phase != REPAIR_IDLE)
		ring_cover_stop(&ring->claim.keep);
	r->phase = REPAIR_IDLE;
}

/* The node has no lost ranges any more, or no arc. */
void ring_repair_reset(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	round_end(ring);
	ring->misc_dirty |= r->status.lost.n || r->status.rolled_back;
	r->status.lost.n = 0;
	r->status.rolled_back = false;
	r->status.waiting = false;
	r->status.lost_epoch = 0;
	r->fenced = false;
	r->accepted = false;
}

void ring_repair_accept_loss(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	if (!r->status.lost.n || r->accepted)
		return;
	round_end(ring);
	r->accepted = true;
	r->status.rolled_back = false;
}

/* Return: false, and end the round, if the arc has changed since the range was chosen. */
static bool round_valid(struct ring *ring)
{
	if (ring->state == RING_OWNER && ring->repair.changes == ring->changes)
		return true;
	round_end(ring);
	return false;
}

/* Continue after r->range. */
static void range_leave(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	r->cursor = r->range.end;
	if (r->range.open || !(r->fenced || r->status.rolled_back))
		round_end(ring);
	else
		range_next(ring);
}

/* Joining two lost ranges loses the keys between them, which the node may have served meanwhile. */
static void merges_check(struct ring_repair *r, uint64_t merged)
{
	if (r->status.lost.merged == merged)
		return;
	r->status.lost_epoch = 0;
	r->fenced = false;
}

/*
 * The record must precede the first write to the range. After a crash the node would otherwise replace
 * that write by the copy of a sealed source, which may lack it.
 */
static bool range_release(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;
	uint64_t merged = r->status.lost.merged;

	ring_lost_remove(&r->status.lost, &r->range);
	merges_check(r, merged);
	if (MUTANT(seal_repair_unsaved) ||
	    (!r->save.busy && !ring_save_start(ring, &r->save, NULL)))
		return true;
	ring_lost_add(&r->status.lost, &r->range);
	merges_check(r, merged);
	return false;
}

static void range_repaired(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	if (!range_release(ring)) {
		round_end(ring);
		return;
	}
	r->status.repaired++;
	r->status.waiting = false;
	ring->items = ring_arc_count(ring);
	ring->changes++;
	ring->misc_dirty = true;
	if (!r->status.lost.n)
		ring_repair_reset(ring);
	ring_save_misc(ring);
	range_leave(ring);
}

/* --- copying ----------------------------------------------------------------------- */

static void copy_start(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	r->phase = REPAIR_COPY;
	r->map_ver = ring->map_ver;
	/* Pages are merged as for the takeover of another node's keys. */
	ring->claim.attempt = env_random(ring->env) | 1;
	ring->claim.own = false;
	ring->claim.parting = false;
	ring_cover_start(&r->cover, COVER_FETCH, &r->range, r->sources);
}

static void copy_done(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;
	uint32_t copies = ring_cover_agreed(&r->cover);

	if ((r->accepted ? copies == r->sources : sources_suffice(ring, copies)) &&
	    r->map_ver == ring->map_ver)
		range_repaired(ring);
	else
		range_leave(ring);
}

/* --- deleting ---------------------------------------------------------------------- */

/* Delete a batch of the rows in [@from, @to). Return: their number, or a negative errno. */
static int rows_delete(struct ring *ring, struct bytes from, struct bytes to)
{
	struct ring_repair *r = &ring->repair;
	int n = page_removals(ring->store, from, to, buf_of(ring->page.mem, PAGE_ROOM), ring->ops,
			      NULL);

	if (n > 0)
		n = store_submit(ring->store, ring->ops, (uint32_t)n, &r->ticket) ?: n;
	r->deleting = n > 0;
	return n;
}

static void rows_deleted(void *ctx, int status)
{
	struct ring *ring = ctx;

	ring->repair.deleting = false;
	if (status)
		ring_fail(ring, "a removal could not be stored");
}

/* --- surveying --------------------------------------------------------------------- */

static void end_lower(struct ring_arc *range, struct bytes end)
{
	if (!ring_arc_has(range, end) || bytes_eq(end, ring_key_bytes(&range->start)))
		return;
	range->open = false;
	ring_key_set(&range->end, end);
}

/* A response to a survey. The range ends at the first key where any source changes its answer. */
static void surveyed(struct ring_pass *p, const struct wire_ring_fetch_answer *a)
{
	struct ring_repair *r = &p->cover->ring->repair;
	bool first = bytes_eq(ring_key_bytes(&p->at), ring_key_bytes(&r->range.start));
	bool intact = a->status == WIRE_RING_STATUS_OK;

	/* A fenced owner would pass the survey, but its pages would disagree on the epochs. */
	if (!r->status.rolled_back && !MUTANT(fence_source_of_repair) &&
	    ring_classes_at(p->cover->ring, ring_key_bytes(&p->at), RING_FENCED) >> p->class & 1) {
		ring_pass_end(p, false);
		return;
	}
	if (first && intact && a->sealed)
		r->sealed |= 1U << p->class;
	if (intact && a->sealed == (r->sealed >> p->class & 1) &&
	    (!a->has_next || bytes_cmp(a->next, ring_key_bytes(&p->at)) > 0)) {
		r->sources |= 1U << p->class;
		ring_key_set(&p->next, a->has_next ? a->next : bytes_of(NULL, 0));
		ring_pass_on(p, !a->has_next, &p->next);
		return;
	}
	if (first && a->status == WIRE_RING_STATUS_LOST) {
		r->lacking = true;
		if (a->has_next)
			end_lower(&r->range, a->next);
	} else if (first) {
		r->undecided = true;
	}
	ring_pass_end(p, false);
}

/* The arc and the epochs of a node that was rolled back are outdated, so it starts as a new one. */
static void rollback_surveyed(struct ring *ring)
{
	struct ring_arc rest = ring->hard.arc;

	if (ring_arc_after(&rest, &ring->repair.range)) {
		range_leave(ring);
		return;
	}
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the other replicas have all keys of this node; discarding its outdated data and joining again");
	ring->hard.custody = 0;
	ring_rejoin(ring);
}

static void survey_done(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;
	bool enough;

	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		if (r->sources >> c & 1 && !r->cover.pass[c].ok)
			end_lower(&r->range, ring_key_bytes(&r->cover.pass[c].at));
	}
	/* Without a lease, this node may not know that the source has been fenced too. */
	if (!ring_leased_range(ring, &r->range))
		r->sealed = 0;
	enough = sources_suffice(ring, r->sources) && !(r->accepted && r->undecided);
	r->status.waiting = !enough;
	if (r->status.rolled_back && enough) {
		rollback_surveyed(ring);
	} else if (r->status.rolled_back) {
		round_end(ring);
	} else if (enough) {
		copy_start(ring);
	} else if (r->accepted && r->lacking && !r->undecided) {
		/* No reachable replica has more than this one. */
		range_repaired(ring);
	} else {
		range_leave(ring);
	}
}

static void range_next(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;
	const struct ring_arc *lost = ring_lost_from(&r->status.lost, ring_key_bytes(&r->cursor));

	if (!lost || ring->state != RING_OWNER || !ring_arc_cut(&ring->hard.arc, lost, &r->range)) {
		round_end(ring);
		return;
	}
	if (ring_arc_has(&r->range, ring_key_bytes(&r->cursor)))
		r->range.start = r->cursor;
	r->phase = REPAIR_SURVEY;
	r->changes = ring->changes;
	r->sources = 0;
	r->sealed = 0;
	r->lacking = false;
	r->undecided = false;
	ring_cover_start(&r->cover, COVER_FETCH, &r->range, ring_classes_beside(ring, &r->range));
}

/* --- rounds ------------------------------------------------------------------------ */

void ring_repair_fetched(struct ring_pass *p, const struct wire_ring_fetch_answer *a)
{
	struct ring *ring = p->cover->ring;

	if (!round_valid(ring))
		return;
	if (ring->repair.phase == REPAIR_SURVEY)
		surveyed(p, a);
	else
		ring_fetched(p, a);
}

static void cover_done(struct ring *ring)
{
	if (!round_valid(ring))
		return;
	if (ring->repair.phase == REPAIR_SURVEY)
		survey_done(ring);
	else
		copy_done(ring);
}

/* The new epoch is below that of any takeover, so it can override none. Renewals spread it. */
static void fence(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;
	uint64_t step = ring->hard.replicas >= 3 && !MUTANT(repair_keeps_epoch);

	ring->hard.arc.epoch += step;
	r->fenced = !ring_save_start(ring, &ring->claim.save, NULL);
	if (!r->fenced) {
		ring->hard.arc.epoch -= step;
		return;
	}
	ring->changes++;
	ring_renew_soon(ring);
}

/* Neither the arc nor its epoch is about to change. */
static bool arc_stable(const struct ring *ring)
{
	return !ring->hard.has_taken && !ring->hard.has_was && ring->take.phase == TAKE_NONE &&
	       !ring->give.active;
}

static void round_start(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	if (!r->status.rolled_back) {
		uint64_t merged = r->status.lost.merged;

		if (!arc_stable(ring))
			return;
		ring_lost_clip(&r->status.lost, &ring->hard.arc);
		merges_check(r, merged);
		/* An incomplete grid has no keys, and a single replica has no sources. */
		if (!r->status.lost.n ||
		    (r->accepted && (!ring->hard.complete || ring->hard.replicas == 1))) {
			ring->misc_dirty = true;
			ring_repair_reset(ring);
			return;
		}
		if (!r->fenced) {
			fence(ring);
			return;
		}
	}
	r->cursor = ring->hard.arc.start;
	range_next(ring);
}

/* In each round of ring maintenance, after the hard state has been submitted. */
void ring_repair_tick(struct ring *ring)
{
	struct ring_repair *r = &ring->repair;

	if (r->phase != REPAIR_IDLE) {
		round_valid(ring);
		return;
	}
	if (r->gaps && !r->deleting && !ring->misc_dirty)
		r->gaps = rows_delete(ring, STORE_GAPS_FROM, STORE_GAPS_TO) != 0;
	if (!ring->hard.has_arc && !ring->hard.has_taken)
		ring_repair_reset(ring);
	if (r->status.lost.n && ring->state == RING_OWNER && !r->gaps && !ring->claim.save.busy &&
	    !r->deleting && !ring->take.save.busy && ring->claim.phase == CLAIM_NONE &&
	    !reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE))
		round_start(ring);
}

/* A takeover goes first: without it the node may have no epoch under which to repair. */
bool ring_repair_yield(struct ring *ring, const struct ring_arc *takeover)
{
	struct ring_arc own;

	if (ring->repair.status.rolled_back ||
	    (ring->repair.phase > REPAIR_SURVEY && !ring_arc_cut(takeover, &ring->hard.arc, &own)))
		return false;
	round_end(ring);
	return true;
}

void ring_repair_init(struct ring *ring)
{
	ring_cover_init(ring, &ring->repair.cover, cover_done);
	ring->repair.ticket = (struct store_ticket){ .done = rows_deleted, .ctx = ring };
}
