// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An owner that a takeover or a fence has superseded continues with a new epoch if floor(r/2) other
 * classes have confirmed no successor. They record that epoch, so no earlier takeover can complete.
 * Its records stay valid, except where a seal shows that deleted keys may have been collected.
 */
#include <overlay/ring/ring_priv.h>

#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* Failures in a row after which the node also tries to take its arc back by a copy. */
#define FAILURES_MAX 6

/* The lowest epoch that the node may have for any of its keys. */
static uint64_t own_epoch(const struct ring *ring)
{
	return ring->hard.has_was ? ring->hard.was.epoch : ring->hard.arc.epoch;
}

static bool may_resume(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;

	return ring->state == RING_OWNER && ring->history.kept && !ring->disk.stalled &&
	       !ring->repair.status.rolled_back && !MUTANT(takeover_never_resumes) &&
	       ring_map_range(&ring->history.confirmed, h->arc.class, &h->arc, NULL) <=
		       h->arc.epoch &&
	       !reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE);
}

/* A takeover of a neighbour's keys can be abandoned; these changes cannot. */
static bool arc_changing(const struct ring *ring)
{
	return ring->give.active || ring->take.phase != TAKE_NONE || ring->hard.has_taken ||
	       ring->claim.phase == CLAIM_SAVE || ring->resume.save.busy;
}

/* Where the grantor has raised its epoch by itself, the lower one shows whether it has been replaced. */
static void grant_record(struct ring_map *granted, const struct wire_ring_renew_answer *a,
			 const struct ring_arc *both)
{
	struct ring_arc was;

	ring_map_note(granted, a->arc.class, both, a->arc.epoch);
	if (!a->has_was)
		return;
	ring_arc_get(&was, &a->was);
	if (ring_map_lower(granted, a->arc.class, &was, was.epoch) < 0)
		ring_map_reset(granted, RING_CLASSES_MAX, 0);
}

void ring_resume_answered(struct ring *ring, const struct wire_ring_renew_answer *a,
			  const struct ring_arc *both)
{
	struct ring_resume *r = &ring->resume;
	struct wire_ring_epoch e;
	struct ring_arc keys = *both;

	if (r->changes != ring->changes)
		return;
	for (size_t pos = 0; wire_ring_epoch_list_next(&a->map, &pos, &e);) {
		if (e.class == both->class)
			r->highest = max_u64(r->highest, e.epoch);
	}
	if (a->status != WIRE_RING_STATUS_OK || !a->successors.n)
		return;
	for (keys.class = 0; keys.class < ring->hard.replicas; keys.class ++) {
		if (keys.class != a->arc.class &&
		    ring_history_merge(&r->confirmed, &a->successors, keys.class, &keys))
			return;
	}
	keys.class = a->arc.class;
	if (!ring_history_merge(&r->sealed, &a->sealed, both->class, &keys))
		grant_record(&r->granted, a, both);
}

/*
 * Narrow @part to its first keys with the same responses. Return: true if enough grantors whose seals
 * are at most @seal_max have agreed there.
 */
static bool is_granted(const struct ring *ring, struct ring_arc *part, uint64_t seal_max)
{
	const struct ring_resume *r = &ring->resume;
	const struct ring_map *const maps[] = { &r->granted, &r->sealed, &r->confirmed,
						&ring->history.confirmed };
	uint32_t n = 0;

	for (uint8_t c = 0; c < ring->hard.replicas; c++) {
		enum { GRANTED, SEALED, THEIRS, OWN, MAPS };
		uint64_t epoch[MAPS];

		for (int i = 0; i < MAPS; i++) {
			*part = ring_map_first(maps[i], c, part);
			epoch[i] = part->epoch;
		}
		/* A grantor that may have been replaced does not know what its successor has confirmed. */
		n += epoch[GRANTED] && epoch[SEALED] <= seal_max &&
		     (epoch[GRANTED] >= max_u64(epoch[THEIRS], epoch[OWN]) ||
		      MUTANT(takeover_stale_grantor));
	}
	return n >= quorum_others(ring->hard.replicas);
}

static bool all_granted(const struct ring *ring)
{
	struct ring_arc rest = ring->hard.arc, part;

	do {
		part = rest;
		if (!is_granted(ring, &part, UINT64_MAX))
			return false;
	} while (ring_arc_after(&rest, &part));
	return true;
}

/* A collection needs the seals of floor(r/2) + 1 other classes. */
static void sealed_ranges_lose(struct ring *ring)
{
	struct ring_arc rest = ring->hard.arc, part;

	do {
		part = rest;
		if (!is_granted(ring, &part, own_epoch(ring)) && !MUTANT(seal_ignored))
			ring_loss_fenced(ring, &part);
	} while (ring_arc_after(&rest, &part));
}

/* Whatever the node stores under the new epoch becomes durable after this record. */
static void resume_save(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;
	struct ring_resume *r = &ring->resume;
	uint64_t epoch = h->arc.epoch;
	bool had_was = h->has_was;

	xassert(r->cover.arc.epoch > epoch);
	ring_claim_stop(ring);
	sealed_ranges_lose(ring);
	h->arc.epoch = r->cover.arc.epoch;
	h->has_was = false;
	ring->changes++;
	if (ring_save_start(ring, &r->save, NULL)) {
		h->arc.epoch = epoch;
		h->has_was = had_was;
		return;
	}
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY,
		"resuming the arc of class %u, because no other node has replaced this one",
		h->arc.class);
	ring->count.resumed++;
	ring->lease.passed_ns = r->refused_ns = 0;
	ring_renew_soon(ring);
}

static void round_start(struct ring *ring, enum ring_cover_what what, uint64_t epoch)
{
	struct ring_resume *r = &ring->resume;
	struct ring_arc arc = ring->hard.arc;

	r->changes = ring->changes;
	r->cover.base = r->highest = arc.epoch;
	arc.epoch = epoch;
	ring_map_reset(&r->granted, ring->hard.replicas, 0);
	ring_map_reset(&r->sealed, ring->hard.replicas, 0);
	ring_map_reset(&r->confirmed, ring->hard.replicas, 0);
	ring_cover_start(&r->cover, what, &arc, ring_classes_beside(ring, &arc));
}

/*
 * The new epoch supersedes this node in its whole arc until it is saved, and taking keys back rules
 * out that save. End such an attempt, and start none until resuming has failed FAILURES_MAX times.
 */
static void record_start(struct ring *ring)
{
	struct ring_resume *r = &ring->resume;

	if (!MUTANT(takeover_races_resumption)) {
		ring_claim_stop(ring);
		r->failures = 0;
	}
	round_start(ring, COVER_CLAIM, claim_epoch_above(ring, r->highest));
}

static void round_done(struct ring *ring)
{
	struct ring_resume *r = &ring->resume;

	if (r->changes != ring->changes || !may_resume(ring) || arc_changing(ring))
		return;
	if (!all_granted(ring))
		r->failures++;
	else if (r->cover.what == COVER_PROBE)
		record_start(ring);
	else
		resume_save(ring);
}

static bool is_recent(const struct ring *ring, uint64_t at_ns)
{
	return at_ns && env_now(ring->env) - at_ns < ring->cfg.lease_ns;
}

/* Return: true if no takeover should start meanwhile. */
bool ring_resume_tick(struct ring *ring)
{
	struct ring_resume *r = &ring->resume;

	/* The only grantor that runs may seem to be superseded too. */
	if (!is_recent(ring, ring->lease.passed_ns) &&
	    (!is_recent(ring, r->refused_ns) || ring_leased(ring))) {
		r->failures = 0;
		return false;
	}
	if (!may_resume(ring))
		return false;
	if (!r->cover.running && !arc_changing(ring))
		round_start(ring, COVER_PROBE, 0);
	return r->failures < FAILURES_MAX;
}

void ring_resume_init(struct ring *ring, struct arena *arena)
{
	ring_map_init(&ring->resume.granted, arena);
	ring_map_init(&ring->resume.sealed, arena);
	ring_map_init(&ring->resume.confirmed, arena);
	ring_cover_init(ring, &ring->resume.cover, round_done);
	ring->resume.cover.step = WIRE_RING_STEP_RESUME;
}
