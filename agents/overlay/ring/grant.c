// SPDX-License-Identifier: GPL-2.0-or-later
/* The grantor's side of leases and takeovers. An epoch is durable before the grantor responds. */
#include <overlay/ring/ring_priv.h>

#include <overlay/ring/reconfigure/reconfigure.h>

/*
 * Return: when the last promise ends that conflicts with the request in @a, or 0. A takeover conflicts
 * with all promises in its class and with other takeovers, and a renewal only with a probe.
 */
static uint64_t given_binds(const struct ring *ring, const struct ring_note *q,
			    const struct ring_arc *a)
{
	uint64_t now = env_now(ring->env);
	uint64_t until = 0;
	struct ring_arc both;

	xassert(q->arc.class < RING_CLASSES_MAX);
	for (uint32_t i = 0; i < ring->grantor.given.n; i++) {
		const struct ring_lease *l = &ring->grantor.given.v[i];
		bool binds = q->claim ? l->class == q->arc.class || l->claim :
					l->class == q->arc.class && l->claim && !l->arc.epoch;
		/* After a probe, the leases of an owner whose disk hangs must run out at all grantors. */
		uint64_t end = l->until_ns + (q->stalled && !q->claim ? ring_lease_wait(ring) : 0);

		/* A basis is copied beside an owner whose disk hangs. An owner overrides a takeover. */
		if (q->step == WIRE_RING_STEP_PREPARE ?
			    l->stalled :
			    q->step == WIRE_RING_STEP_RESUME && l->claim)
			continue;
		if (binds && end > now && !xos_id_eq(&l->peer.id, &q->from.id) &&
		    ring_arc_cut(&l->arc, a, &both) && end > until)
			until = end;
	}
	return until;
}

/* Does an owner with a working disk, other than @but, hold a lease from this node in @a? */
bool ring_owner_present(const struct ring *ring, const struct xos_id *but, const struct ring_arc *a)
{
	struct ring_arc both;

	for (const struct ring_lease *l = ring->grantor.given.v;
	     l < ring->grantor.given.v + ring->grantor.given.n; l++) {
		if (l->class == a->class && !l->claim && !l->stalled &&
		    l->until_ns > env_now(ring->env) && !xos_id_eq(&l->peer.id, but) &&
		    ring_arc_cut(&l->arc, a, &both))
			return true;
	}
	return false;
}

/* Does a full replica, other than the requester, hold a lease with an epoch above @epoch? */
static bool given_above(const struct ring *ring, const struct xos_id *asks,
			const struct ring_arc *a, uint64_t epoch)
{
	uint64_t now = env_now(ring->env);
	struct ring_arc both;

	xassert(a->class < RING_CLASSES_MAX);
	for (uint32_t i = 0; i < ring->grantor.given.n; i++) {
		const struct ring_lease *l = &ring->grantor.given.v[i];

		if (l->class == a->class && !l->claim && l->until_ns > now &&
		    !xos_id_eq(&l->peer.id, asks) && l->arc.epoch > epoch &&
		    ring_arc_cut(&l->arc, a, &both))
			return true;
	}
	return false;
}

/*
 * Has this node recorded the takeover @arc in @part, and does its promise still last? An epoch from a
 * third node's map does not count, because the old owner may still have a lease from this node.
 */
bool ring_noted_for(const struct ring *ring, const struct xos_id *id, const struct ring_arc *arc,
		    const struct ring_arc *part)
{
	uint64_t now = env_now(ring->env);
	struct ring_arc cut;

	xassert(part->class == arc->class);
	for (uint32_t i = 0; i < ring->grantor.given.n; i++) {
		const struct ring_lease *l = &ring->grantor.given.v[i];

		if (l->claim && l->class == arc->class && l->arc.epoch == arc->epoch &&
		    l->until_ns > now && xos_id_eq(&l->peer.id, id) &&
		    ring_arc_cut(part, &l->arc, &cut) && ring_arc_same(&cut, part))
			return true;
	}
	return false;
}

/* This node needs no lease for it, because it may be the only other replica that runs. */
static uint8_t resume_judge(const struct ring *ring, const struct ring_note *q,
			    const struct ring_arc *both)
{
	const struct ring_map *confirmed = ring_history_confirmed(ring);
	struct ring_arc raised;

	if ((ring_map_range(confirmed, both->class, both, NULL) > q->base ||
	     (q->has_was && ring_arc_cut(&q->was, both, &raised) &&
	      ring_map_range(confirmed, both->class, &raised, NULL) > q->was.epoch)) &&
	    !MUTANT(takeover_resumes_confirmed))
		return WIRE_RING_STATUS_PASSED;
	/* The epoch could not become durable, and a successful probe keeps the owner from copying. */
	if (ring->disk.stalled || (ring->misc_dirty && ring->misc_refused))
		return WIRE_RING_STATUS_NO_LEASE;
	return given_binds(ring, q, both) ? WIRE_RING_STATUS_LEASED : WIRE_RING_STATUS_OK;
}

/* May a takeover's epoch be recorded, as far as the state of this node goes? */
static uint8_t record_judge(const struct ring *ring, const struct ring_note *q,
			    const struct ring_arc *both)
{
	/* Recording voids the lease from the node that is replaced, so this node needs another one. */
	if (q->step == WIRE_RING_STEP_CONFIRM || ring->disk.stalled ||
	    !ring_leased_without(ring, both, 1u << q->arc.class))
		return WIRE_RING_STATUS_NO_LEASE;
	if (env_now(ring->env) < ring->grantor.claims_ns && !MUTANT(ring_no_wait_after_restart))
		return WIRE_RING_STATUS_LEASED;
	return WIRE_RING_STATUS_OK;
}

static uint8_t renew_judge(const struct ring *ring, const struct ring_note *q, bool probe,
			   struct ring_arc *both)
{
	const struct ring_hard *h = &ring->hard;
	bool resume = q->step == WIRE_RING_STEP_RESUME;
	uint8_t status;
	uint64_t most;

	xassert(q);
	if (ring->state != RING_OWNER || !h->complete || q->arc.class >= h->replicas)
		return WIRE_RING_STATUS_NOT_JOINED;
	if (q->arc.class == h->arc.class || !ring_arc_has(&q->arc, ring_key_bytes(&q->at)) ||
	    !ring_arc_has(&h->arc, ring_key_bytes(&q->at)) || !ring_arc_cut(&q->arc, &h->arc, both))
		return WIRE_RING_STATUS_NO_CLASS;
	if (q->step == WIRE_RING_STEP_WITHDRAW)
		return WIRE_RING_STATUS_OK;
	if (q->claim && reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE) &&
	    !MUTANT(reconfigure_allows_takeover))
		return WIRE_RING_STATUS_NO_LEASE;
	if (reconfigure_excludes(ring, q->arc.class))
		return WIRE_RING_STATUS_NO_LEASE;
	/* A part of the arc that is not durably owned yet speaks for nobody. */
	if (ring->claim.phase == CLAIM_SAVE || ring_loss_forbids(ring, both, q->claim && !resume))
		return WIRE_RING_STATUS_NO_LEASE;
	most = ring_map_range(&ring->map, q->arc.class, both, NULL);
	if (!probe && (most > q->arc.epoch || ring_was_passed(ring, q, both)) &&
	    !MUTANT(ring_renews_passed))
		return WIRE_RING_STATUS_PASSED;
	if (resume)
		return resume_judge(ring, q, both);
	if (q->claim && !probe && ring_noted_for(ring, &q->from.id, &q->arc, both))
		return WIRE_RING_STATUS_OK;
	status = q->claim ? record_judge(ring, q, both) : WIRE_RING_STATUS_OK;
	if (status != WIRE_RING_STATUS_OK)
		return status;
	if (given_binds(ring, q, both) && !MUTANT(ring_claim_over_lease))
		return WIRE_RING_STATUS_LEASED;
	return WIRE_RING_STATUS_OK;
}

/* Milliseconds until nothing binds this node any more, if nobody renews. */
static uint32_t lease_left(const struct ring *ring, const struct ring_note *q,
			   const struct ring_arc *both)
{
	uint64_t until = given_binds(ring, q, both);
	uint64_t now = env_now(ring->env);

	xassert(both->class == q->arc.class);
	if (q->claim && ring->grantor.claims_ns > until)
		until = ring->grantor.claims_ns;
	return until > now ? (uint32_t)((until - now) / ENV_MS + 1) : 1;
}

static void lease_promise(struct ring *ring, struct ring_lease *l, const struct ring_note *q,
			  const struct ring_arc *arc)
{
	xassert(l->class == arc->class);
	l->peer = q->from;
	l->arc = *arc;
	l->stalled = q->stalled && !q->claim;
	l->until_ns = env_now(ring->env) + ring_lease_wait(ring);
}

/*
 * A takeover has superseded the requester in some of the keys @part: grant it a lease for others.
 * Two interrupted takeovers of different keys could otherwise leave no lease to complete either.
 * Return: true, and @part narrowed, if a lease was granted.
 */
static bool grant_part(struct ring *ring, const struct ring_note *q, struct ring_arc *part)
{
	struct ring_lease *l;
	uint64_t least;

	part->start = q->at;
	if (q->claim || ring->map_synced != ring->map_ver ||
	    !ring_map_current(ring, &q->arc, q->has_was ? &q->was : NULL, part) ||
	    given_binds(ring, q, part))
		return false;
	ring_map_range(&ring->map, q->arc.class, part, &least);
	if (least != q->arc.epoch)
		return false;
	/* The requester may still rely on an earlier promise for other keys. */
	l = ring_lease_get(ring, &ring->grantor.given, q->arc.class, &q->from.id, false,
			   MUTANT(ring_promise_narrowed) ? NULL : part);
	if (l)
		lease_promise(ring, l, q, part);
	return l;
}

static void renew_say(struct ring *ring, const struct ring_note *q, uint8_t status,
		      const struct ring_arc *both)
{
	struct wire_ring_epoch map[RING_SEGS_MAX];
	struct history_wire history;
	struct wire_ring_renew_answer a = {
		.grid = ring->hard.grid,
		.query_id = q->query_id,
		.status = status,
		.map = { .v = map },
		.clock = env_now(ring->env),
		.has_clock = true,
		.life = ring->grantor.life,
		.has_life = true,
	};
	struct ring_arc part = *both;

	xassert(q->query_id);
	if (ring->state == RING_OWNER) {
		a.has_arc = true;
		a.arc = ring_arc_wire(&ring->hard.arc);
		a.has_was = ring->hard.has_was && !MUTANT(ring_raised_epoch_adopted);
		a.was = ring_arc_wire(&ring->hard.was);
	}
	if (status == WIRE_RING_STATUS_LEASED) {
		a.left = lease_left(ring, q, both);
		a.has_left = true;
	}
	if (status == WIRE_RING_STATUS_PASSED)
		a.owned = given_above(ring, &q->from.id, both, q->arc.epoch) ||
			  (ring_was_passed(ring, q, both) &&
			   given_above(ring, &q->from.id, &q->was, q->was.epoch));
	a.has_granted = status == WIRE_RING_STATUS_PASSED && !a.owned && grant_part(ring, q, &part);
	a.granted = ring_arc_wire(&part);
	if (status != WIRE_RING_STATUS_NOT_JOINED && status != WIRE_RING_STATUS_NO_CLASS)
		a.map.n = ring_map_wire(ring, both, map);
	a.has_confirmed = q->step && a.map.n && ring->history.kept;
	a.confirmed = a.has_confirmed ? ring_history_highest(ring, both) : 0;
	if (q->step == WIRE_RING_STEP_RESUME && a.has_confirmed) {
		a.sealed = ring_history_export(ring, &ring->history.sealed, history.sealed);
		a.successors =
			ring_history_export(ring, &ring->history.confirmed, history.confirmed);
	}
	ring_link_send(ring->link, &wire_ring_renew_answer_msg, &a, &q->from, false);
}

static void renew_grant(struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	struct ring_lease *l;

	if (q->step == WIRE_RING_STEP_RESUME || q->step == WIRE_RING_STEP_WITHDRAW) {
		renew_say(ring, q, WIRE_RING_STATUS_OK, both);
		return;
	}
	l = ring_lease_get(ring, &ring->grantor.given, q->arc.class, &q->from.id, q->claim, NULL);
	if (!l) {
		ring->count.leases_refused++;
		renew_say(ring, q, WIRE_RING_STATUS_BUSY, both);
		return;
	}
	lease_promise(ring, l, q, both);
	ring->count.leases_given++;
	renew_say(ring, q, WIRE_RING_STATUS_OK, both);
}

static void notes_saved(struct ring *ring);

static void withdraw(struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	ring_history_withdraw(ring, both, q->base);
	/* Without the promise, a delayed confirmation is refused. */
	for (struct ring_lease *l = ring->grantor.given.v;
	     l < ring->grantor.given.v + ring->grantor.given.n; l++) {
		if (l->claim && l->class == both->class && l->arc.epoch == both->epoch)
			l->until_ns = 0;
	}
}

/* Return: 1 if the effect of the request is durable, 0 if not yet, or -ENOBUFS. */
static int renew_apply(struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	int err = 0;

	if (q->step == WIRE_RING_STEP_WITHDRAW)
		withdraw(ring, q, both);
	else
		err = ring_map_note(&ring->map, q->arc.class, both, q->arc.epoch);
	if (err < 0)
		return err;
	if (err)
		ring_map_changed(ring);
	if (q->claim && (q->step == WIRE_RING_STEP_FINAL || q->step == WIRE_RING_STEP_CONFIRM))
		ring_history_confirm(ring, both);
	if (q->claim && ring->history.synced != ring->history.ver &&
	    !MUTANT(takeover_confirm_unsynced))
		return 0;
	return ring->map_synced == ring->map_ver || MUTANT(ring_epoch_unsynced);
}

/* Grant when all that is known of epochs is durable. */
static void renew_note(struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	struct ring_note *n = NULL;
	int err = renew_apply(ring, q, both);

	if (err > 0) {
		renew_grant(ring, q, both);
		return;
	}
	for (uint32_t i = 0; i < RING_NOTES_MAX && err >= 0 && !n; i++) {
		if (!ring->grantor.note[i].used)
			n = &ring->grantor.note[i];
	}
	if (!n) {
		ring->count.lease_room++;
		renew_say(ring, q, WIRE_RING_STATUS_BUSY, both);
		return;
	}
	xassert(!n->save.busy);
	*n = *q;
	n->used = !ring_save_start(ring, &n->save, notes_saved);
}

/* Grant no lease between the probe and the record, so that all grantors record the epoch or none. */
static void probe_hold(struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	uint64_t ns = ring->cfg.lease_ns / 2, now = env_now(ring->env);
	struct ring_lease *l =
		ring_lease_get(ring, &ring->grantor.given, q->arc.class, &q->from.id, true, NULL);

	if (!l || (l->until_ns > now && l->arc.epoch))
		return;
	l->peer = q->from;
	l->arc = *both;
	l->arc.epoch = 0;
	l->until_ns = now + min_u64(ns, ring_timeout_ns(ring, NULL));
	xassert(l->claim);
}

/* Is only the lease of an owner whose disk hangs in the way of a successor that has its basis? */
static bool evicts(const struct ring *ring, const struct ring_note *q, const struct ring_arc *both)
{
	struct ring_note lenient = *q;

	lenient.step = WIRE_RING_STEP_PREPARE;
	return q->step == WIRE_RING_STEP_RECORD && given_binds(ring, q, both) &&
	       !given_binds(ring, &lenient, both);
}

/* Without the history, the first probe is the only one. */
static bool precedes_record(const struct ring *ring, const struct ring_note *q)
{
	return q->step != WIRE_RING_STEP_RESUME &&
	       (q->step != WIRE_RING_STEP_PREPARE || !ring->history.kept);
}

static void renew_take(struct ring *ring, const struct ring_note *q, bool probe)
{
	struct ring_arc both = q->arc;
	uint8_t status = renew_judge(ring, q, probe, &both);

	xassert(ring->state != RING_IDLE);
	if (status == WIRE_RING_STATUS_OK && !probe) {
		renew_note(ring, q, &both);
		return;
	}
	if (status == WIRE_RING_STATUS_OK ?
		    precedes_record(ring, q) :
		    probe && status == WIRE_RING_STATUS_LEASED && evicts(ring, q, &both))
		probe_hold(ring, q, &both);
	ring->count.leases_refused += !probe;
	renew_say(ring, q, status, &both);
}

/* What waited for the store is judged again: much may have happened meanwhile. */
static void notes_saved(struct ring *ring)
{
	xassert(ring->map_synced);
	for (uint32_t i = 0; i < RING_NOTES_MAX; i++) {
		struct ring_note *n = &ring->grantor.note[i];
		struct ring_note q = *n;

		if (!n->used || n->save.busy)
			continue;
		n->used = false;
		renew_take(ring, &q, false);
	}
}

bool ring_lease_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct ring_note q = { .from = *from };
	struct wire_ring_renew m;

	if (h->type != WIRE_RING_RENEW)
		return false;
	if (wire_ring_renew_body_decode(h, &m) || m.step > WIRE_RING_STEP_RESUME ||
	    (m.step && !m.claim) || (m.step == WIRE_RING_STEP_PREPARE && !m.probe)) {
		ring->count.strange++;
	} else if (ring_grid_ok(ring, m.grid) && level_admits(ring, from, m.level)) {
		xassert(m.arc.class < RING_CLASSES_MAX);
		q.query_id = m.query_id;
		q.claim = m.claim;
		q.stalled = m.stalled && ring->history.kept;
		q.step = m.step;
		q.base = m.base;
		q.has_was = m.has_was;
		if (m.has_was)
			ring_arc_get(&q.was, &m.was);
		ring_arc_get(&q.arc, &m.arc);
		ring_key_set(&q.at, m.at);
		renew_take(ring, &q, m.probe);
	}
	return true;
}
