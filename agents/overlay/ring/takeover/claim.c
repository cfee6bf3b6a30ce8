// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Takeover of keys whose owner has failed, by its neighbour or by a joining node. The node first
 * copies a basis (prepare.c). Then floor(r/2)+1 other classes record a new epoch, supply what
 * differs, and confirm the epoch. Until they confirm, the owner can resume (resume.c). The keys
 * count in no quorum before the node has saved them, and a restart cancels the takeover.
 *
 * An owner whose confirmed successor is gone takes its arc back in the same way. If a
 * source is itself superseded in other keys, the owner takes back only the ranges without a lease.
 */
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

/* How often others are asked to note an epoch, and copying may begin anew as epochs have changed. */
#define RESTARTS_MAX 50
/* The same for copies that have waited for a page in vain. */
#define STALLS_MAX   4
/* Pause before a restart. */
#define RESTART_NS   (200 * ENV_MS)
/* Probes that wait for a lease once the basis is complete, and requests for confirmations. */
#define REPEATS_MAX  3

#define TO(phase) (1U << CLAIM_##phase)

/* The phases that may follow each phase, besides CLAIM_NONE. */
static const uint32_t next_phases[] = {
	[CLAIM_NONE] = TO(CHECK) | TO(COPY),
	[CLAIM_CHECK] = TO(MEASURE) | TO(BASIS) | TO(PROBE) | TO(NOTE),
	[CLAIM_MEASURE] = TO(MEASURE) | TO(BASIS),
	[CLAIM_BASIS] = TO(PROBE),
	[CLAIM_PROBE] = TO(PROBE) | TO(NOTE),
	[CLAIM_NOTE] = TO(COPY),
	[CLAIM_COPY] = TO(CONFIRM) | TO(PAUSE) | TO(SAVE),
	[CLAIM_CONFIRM] = TO(PAUSE) | TO(SAVE),
	[CLAIM_PAUSE] = TO(PROBE) | TO(SAVE),
	[CLAIM_SAVE] = TO(COPY),
};

void claim_enter(struct ring *ring, enum ring_claim_phase phase)
{
	xassert(next_phases[ring->claim.phase] >> phase & 1);
	ring->claim.phase = phase;
}

/* Other classes that have to take part. */
static uint32_t claim_need(const struct ring *ring)
{
	xassert(ring->hard.replicas >= 3);
	return MUTANT(ring_claim_of_one) ? 1 : quorum_majority(ring->hard.replicas);
}

/* Is it the node's own arc, whose epoch somebody else had begun to pass? */
static bool claim_own(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;

	xassert(ring->claim.phase != CLAIM_NONE);
	return h->has_arc && ring->claim.own;
}

bool ring_claim_has(const struct ring *ring, uint8_t class, struct bytes key)
{
	const struct ring_claim *c = &ring->claim;

	xassert(class < RING_CLASSES_MAX);
	/* Its own arc it serves as long as it holds a lease, and has all of it. */
	return c->phase >= CLAIM_PROBE && !claim_own(ring) && c->arc.class == class &&
	       ring_arc_has(&c->arc, key);
}

/* Forget it; what was copied goes when the node looks after its store. */
void ring_claim_stop(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	xassert(c->cover.ring);
	ring_cover_stop(&c->cover);
	ring_cover_stop(&c->keep);
	env_timer_cancel(ring->env, &c->timer);
	if (c->confirming)
		claim_withdraw(ring);
	c->confirming = false;
	c->phase = CLAIM_NONE;
	c->gap_ns = 0;
}

/* A grantor has responded for the keys @both. Return: false if it does not count. */
bool ring_claim_answered(const struct ring_cover *cover, const struct wire_ring_renew_answer *a,
			 const struct ring_arc *both)
{
	struct ring_claim *c = &cover->ring->claim;
	struct ring_arc current;

	if (a->status == WIRE_RING_STATUS_LEASED && a->has_left)
		c->wait_ns = max_u64(c->wait_ns, a->left * ENV_MS);
	if (c->phase == CLAIM_CHECK)
		c->stepwise |= a->has_confirmed;
	if (cover->what == COVER_CLAIM && a->status == WIRE_RING_STATUS_OK && !c->confirming)
		c->earlier = max_u64(c->earlier, a->has_confirmed ? a->confirmed : UINT64_MAX);
	return cover->step != WIRE_RING_STEP_CONFIRM ||
	       (ring_grantor_current(cover->ring, a, both, &current) &&
		ring_arc_same(&current, both));
}

/*
 * A page was refused for seconds. The source may be bound by a competing takeover, which in turn
 * waits for a source of this one. Only giving up resolves that, so it must not take RESTARTS_MAX such waits.
 */
void ring_claim_stalled(struct ring *ring)
{
	ring->claim.restarts += RESTARTS_MAX / STALLS_MAX;
}

/* Try again when the lease that was in the way may have run out. */
static void claim_later(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	uint64_t seen_ns = c->gap_ns, most = 2 * ring_lease_wait(ring);
	uint64_t ns = c->wait_ns < most ? c->wait_ns : most;

	xassert(ns);
	ring_claim_stop(ring);
	c->gap_ns = seen_ns;
	ns += env_random_below(ring->env, 5 * ENV_MS);
	c->next_ns = env_now(ring->env) + ns;
	env_timer_set(ring->env, &c->timer, ns);
}

static void claim_abort(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	bool probed = c->phase == CLAIM_CHECK || c->phase == CLAIM_PROBE;
	uint64_t ns = ring->cfg.lease_ns;

	xassert(c->phase != CLAIM_NONE && c->phase != CLAIM_SAVE);
	c->whole_refused = c->own && !c->partial && probed;
	if (probed && c->wait_ns && ring->state == RING_OWNER) {
		claim_later(ring);
		return;
	}
	ring_claim_stop(ring);
	c->next_ns = env_now(ring->env) + ns / 2 + env_random_below(ring->env, ns);
	if (ring->hard.has_arc) {
		ring_purge_start(ring, NULL);
	} else {
		ring_enter(ring, RING_SEEKING);
		ring->join.asked = 0;
		ring_purge_start(ring, ring_join_start);
	}
}

static void claim_ask(struct ring *ring, struct ring_cover *cover, enum ring_cover_what what,
		      enum wire_ring_step step)
{
	const struct ring_claim *c = &ring->claim;

	cover->step = step == WIRE_RING_STEP_RECORD && !c->stepwise ? WIRE_RING_STEP_FINAL : step;
	ring_cover_start(cover, what, &c->arc, ring_classes_beside(ring, &c->arc));
}

/* The arc that the node will own: what it claims, and what it has already. */
struct ring_arc claim_sum(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;
	struct ring_arc sum = ring->claim.arc;

	if (!h->has_arc)
		return sum;
	xassert(sum.class == h->arc.class);
	if (claim_own(ring)) {
		sum = h->arc;
		sum.epoch = ring->claim.arc.epoch;
		return sum;
	}
	if (!h->arc.open && bytes_eq(ring_key_bytes(&h->arc.end), ring_key_bytes(&sum.start))) {
		sum.start = h->arc.start;
	} else {
		sum.open = h->arc.open;
		sum.end = h->arc.end;
	}
	return sum;
}

static void claim_saved(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	if (c->phase != CLAIM_SAVE)
		return;
	xassert(ring->hard.has_arc);
	ring_claim_stop(ring);
	ring->count.claims_done++;
	if (!ring->hard.granted_n) {
		ring_map_trim(&ring->map, &ring->hard.arc);
		ring_history_trim(ring);
	}
	ring_own(ring);
}

/* All is copied and durable: own it. */
static void claim_save(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	struct ring_hard *h = &ring->hard, old = *h;

	xassert(!c->save.busy);
	/* The epoch is new for the old part, too, and nobody has noted it there. */
	h->has_was = h->has_arc && (!claim_own(ring) || c->partial);
	h->was = old.arc;
	h->arc = claim_sum(ring);
	h->has_arc = true;
	h->complete = true;
	ring_history_assume(ring, c->own ? &h->arc : &c->arc);
	claim_enter(ring, CLAIM_SAVE);
	ring->changes++;
	ring_cover_stop(&c->keep);
	ring_cover_stop(&ring->lease.renew);
	env_timer_cancel(ring->env, &c->timer);
	if (!ring_save_start(ring, &c->save, claim_saved)) {
		c->confirming &= MUTANT(takeover_withdraws_saved);
		return;
	}
	*h = old;
	claim_enter(ring, CLAIM_COPY);
	claim_abort(ring);
}

static void claim_copy(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	xassert(c->phase == CLAIM_COPY && !c->cover.running);
	c->map_ver = ring->map_ver;
	c->attempt = c->own && !c->emptied ? 0 : env_random(ring->env) | 1;
	claim_ask(ring, &c->cover, COVER_FETCH, WIRE_RING_STEP_RECORD);
}

uint64_t claim_epoch_above(struct ring *ring, uint64_t epoch)
{
	return ((epoch >> 32) + 1) << 32 | env_random(ring->env) >> 32;
}

static void claim_note(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	uint64_t most = ring_map_range(&ring->map, c->arc.class,
				       c->partial ? &ring->hard.arc : &c->arc, NULL);

	if (ring->hard.has_arc && ring->hard.arc.epoch > most)
		most = ring->hard.arc.epoch;
	/* All ranges of a partial takeover get the epoch of the first. */
	if (!c->arc.epoch)
		c->arc.epoch = claim_epoch_above(ring, most);
	claim_enter(ring, CLAIM_NOTE);
	/* The copy may destroy this node's records, so it must never resume with its present epoch. */
	if (c->own && !MUTANT(takeover_resumes_emptied)) {
		ring_history_confirm(ring, &c->arc);
		ring_save_misc(ring);
	}
	claim_ask(ring, &c->cover, COVER_CLAIM, WIRE_RING_STEP_RECORD);
}

/* The phase has to be done again. */
static void claim_again(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	xassert(c->phase == CLAIM_NOTE || c->phase == CLAIM_COPY);
	c->restarts++;
	c->parting = false;
	if (c->restarts <= RESTARTS_MAX)
		env_timer_set(ring->env, &c->timer, RESTART_NS);
	else
		claim_abort(ring);
}

/* Advance @at to the next key at which a lease begins or ends. Return: false at the end of @a. */
static bool next_boundary(const struct ring *ring, const struct ring_arc *a, struct bytes *at)
{
	struct bytes from = *at;
	bool found = false;

	for (uint32_t i = 0; i < 2 * ring->lease.held.n; i++) {
		const struct ring_arc *lease = &ring->lease.held.v[i / 2].arc;
		struct bytes key = ring_key_bytes(i % 2 ? &lease->end : &lease->start);

		if (bytes_cmp(key, from) > 0 && ring_arc_has(a, key) &&
		    (!found || bytes_cmp(key, *at) < 0)) {
			*at = key;
			found = true;
		}
	}
	return found;
}

/* Narrow @a to its first range without a lease. Return: false if there is none. */
static bool first_unleased(const struct ring *ring, struct ring_arc *a)
{
	const struct ring_arc all = *a;
	struct bytes at = ring_key_bytes(&all.start);

	while (ring_leased_key(ring, at)) {
		if (!next_boundary(ring, &all, &at))
			return false;
	}
	ring_key_set(&a->start, at);
	while (next_boundary(ring, a, &at)) {
		if (ring_leased_key(ring, at)) {
			a->open = false;
			ring_key_set(&a->end, at);
		}
	}
	return true;
}

/* A range is copied. What the node has learned meanwhile has voided its leases; let it renew them. */
static void claim_pause(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	ring_cover_stop(&c->keep);
	claim_enter(ring, CLAIM_PAUSE);
	env_timer_set(ring->env, &c->timer, ring->cfg.lease_ns / 3);
}

static void claim_range_set(struct ring_claim *c, const struct ring_arc *arc, uint64_t epoch)
{
	c->arc = *arc;
	c->arc.epoch = epoch;
	c->restarts = 0;
	c->wait_ns = 0;
	c->earlier = 0;
	c->confirming = false;
	c->parting = false;
	c->emptied = false;
}

static void claim_probe(struct ring *ring)
{
	claim_enter(ring, CLAIM_PROBE);
	ring->claim.wait_ns = 0;
	claim_ask(ring, &ring->claim.cover, COVER_PROBE, WIRE_RING_STEP_RECORD);
}

/* A lease proves that the node is still the owner of a key, so the key needs no copy. */
static void claim_next_range(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	struct ring_arc rest = ring->hard.arc;

	if (ring_arc_after(&rest, &c->arc) && first_unleased(ring, &rest)) {
		claim_range_set(c, &rest, c->arc.epoch);
		claim_probe(ring);
	} else {
		claim_save(ring);
	}
}

/* The sources have served every page, so they can do without this node's outdated items. */
static void claim_discard(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;
	struct ring_arc unleased = c->arc;

	/* Keys that the node serves cannot be replaced in place. */
	if (!c->partial &&
	    !(first_unleased(ring, &unleased) && ring_arc_same(&unleased, &c->arc))) {
		ring_disown(ring);
		return;
	}
	c->parting = false;
	c->emptied = true;
	ring->changes++;
	env_timer_set(ring->env, &c->timer, 0);
}

static void prepared(struct ring *ring, int result)
{
	if (result < 0) {
		claim_abort(ring);
	} else if (result) {
		ring->claim.restarts = 0;
		claim_probe(ring);
	}
}

static void checked(struct ring *ring, bool enough)
{
	if (!enough)
		claim_abort(ring);
	else if (!ring->claim.stepwise)
		claim_note(ring);
	else
		prepared(ring, ring->claim.own || MUTANT(takeover_without_basis) ?
				       1 :
				       claim_prepare(ring));
}

static void probed(struct ring *ring, bool enough)
{
	struct ring_claim *c = &ring->claim;

	if (enough)
		claim_note(ring);
	else if (c->wait_ns && !c->own && c->restarts++ < REPEATS_MAX)
		env_timer_set(ring->env, &c->timer, min_u64(c->wait_ns, 2 * ring_lease_wait(ring)));
	else
		claim_abort(ring);
}

static void recorded(struct ring *ring, bool enough)
{
	struct ring_claim *c = &ring->claim;

	/* An epoch that only some have noted is in everybody's way: go on. */
	if (!enough || (c->own && ring->history.synced != ring->history.ver)) {
		claim_again(ring);
		return;
	}
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "taking over keys of class %u, epoch %llu",
		c->arc.class, (unsigned long long)(c->arc.epoch >> 32));
	claim_enter(ring, CLAIM_COPY);
	c->restarts = 0;
	env_timer_set(ring->env, &c->timer, ring->cfg.lease_ns / 3);
	claim_copy(ring);
}

static void range_done(struct ring *ring)
{
	if (ring->claim.partial)
		claim_pause(ring);
	else
		claim_save(ring);
}

static void copied(struct ring *ring, bool enough)
{
	struct ring_claim *c = &ring->claim;

	if (c->parting && enough) {
		claim_discard(ring);
	} else if (c->parting) {
		claim_abort(ring);
	} else if (!MUTANT(ring_claim_skips_copy) && (!enough || c->map_ver != ring->map_ver)) {
		claim_again(ring);
	} else if (!c->stepwise) {
		range_done(ring);
	} else {
		claim_enter(ring, CLAIM_CONFIRM);
		c->confirming = true;
		c->restarts = 0;
		claim_ask(ring, &c->cover, COVER_CLAIM, WIRE_RING_STEP_CONFIRM);
	}
}

/* Some grantors may already refuse the owner, so this step is withdrawn unless it succeeds soon. */
static void confirmed(struct ring *ring, bool enough)
{
	struct ring_claim *c = &ring->claim;

	if (enough || MUTANT(takeover_saves_unconfirmed))
		range_done(ring);
	else if (++c->restarts >= REPEATS_MAX)
		claim_abort(ring);
}

static void claim_step(struct ring *ring)
{
	static void (*const ended[CLAIM_SAVE])(struct ring *, bool) = {
		[CLAIM_CHECK] = checked, [CLAIM_PROBE] = probed,      [CLAIM_NOTE] = recorded,
		[CLAIM_COPY] = copied,	 [CLAIM_CONFIRM] = confirmed,
	};
	struct ring_claim *c = &ring->claim;

	xassert(c->phase != CLAIM_NONE && c->phase < CLAIM_PAUSE);
	/* Has the owner resumed, or another node taken over a part of these keys? */
	if (c->phase >= CLAIM_NOTE &&
	    ring_map_range(&ring->map, c->arc.class, &c->arc, NULL) > c->arc.epoch)
		claim_abort(ring);
	else if (ended[c->phase])
		ended[c->phase](ring, ring_bits(ring_cover_agreed(&c->cover)) >= claim_need(ring));
	else
		prepared(ring, claim_prepare(ring));
}

/* Ask again; or keep the lease of the new epoch, and copy again when that went wrong. */
static void claim_fire(void *ctx)
{
	struct ring *ring = ctx;
	struct ring_claim *c = &ring->claim;

	if (c->phase == CLAIM_NONE) {
		if (ring->state == RING_OWNER)
			ring_takeover_tick(ring);
		return;
	}
	if (c->phase == CLAIM_PROBE) {
		claim_probe(ring);
		return;
	}
	if (c->phase == CLAIM_PAUSE) {
		claim_next_range(ring);
		return;
	}
	if (c->phase == CLAIM_NOTE) {
		claim_ask(ring, &c->cover, COVER_CLAIM, WIRE_RING_STEP_RECORD);
		return;
	}
	xassert(c->phase == CLAIM_COPY || c->phase == CLAIM_CONFIRM);
	env_timer_set(ring->env, &c->timer, ring->cfg.lease_ns / 3);
	if (!c->keep.running)
		claim_ask(ring, &c->keep, COVER_CLAIM, WIRE_RING_STEP_RECORD);
	if (c->phase == CLAIM_COPY && !c->cover.running)
		claim_copy(ring);
	else if (!c->cover.running)
		claim_ask(ring, &c->cover, COVER_CLAIM, WIRE_RING_STEP_CONFIRM);
}

static bool claim_start(struct ring *ring, const struct ring_arc *arc, bool own, bool partial)
{
	struct ring_claim *c = &ring->claim;

	if (c->phase != CLAIM_NONE || c->save.busy || ring->hard.replicas < 3 ||
	    !ring->hooks.merge || env_now(ring->env) < c->next_ns || ring->disk.stalled ||
	    MUTANT(ring_never_takes_over) ||
	    (reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE) &&
	     !MUTANT(reconfigure_allows_takeover)) ||
	    !ring_repair_yield(ring, arc))
		return false;
	xassert(!c->cover.running && !c->keep.running);
	env_timer_cancel(ring->env, &c->timer);
	c->own = own;
	c->partial = partial;
	c->whole_refused = false;
	c->stepwise = false;
	ring->count.claims++;
	claim_range_set(c, arc, 0);
	claim_enter(ring, CLAIM_CHECK);
	claim_ask(ring, &c->cover, COVER_PROBE, WIRE_RING_STEP_PREPARE);
	return true;
}

/* Begin to take over as much of @arc as fits. Return: false when the node cannot now. */
bool ring_claim_start(struct ring *ring, const struct ring_arc *arc)
{
	return claim_budget(ring) && claim_start(ring, arc, false, false);
}

/* Add @arc, which has its new epoch, to the node's arc without any grantor's consent. */
void ring_claim_impose(struct ring *ring, const struct ring_arc *arc)
{
	struct ring_claim *c = &ring->claim;

	ring_claim_stop(ring);
	c->own = false;
	c->partial = false;
	claim_range_set(c, arc, arc->epoch);
	claim_enter(ring, CLAIM_COPY);
	claim_save(ring);
}

/* Begin to take this node's own arc back. */
void ring_claim_back(struct ring *ring)
{
	struct ring_arc arc = ring->hard.arc;
	/* Raising the epoch of the other keys is safe if each takeover involves all other classes. */
	bool partial = ring->claim.whole_refused && claim_need(ring) == ring->hard.replicas - 1U &&
		       !MUTANT(ring_takes_back_whole_arc) && first_unleased(ring, &arc) &&
		       !ring_arc_same(&arc, &ring->hard.arc);

	claim_start(ring, &arc, true, partial);
}

void ring_claim_init(struct ring *ring)
{
	struct ring_claim *c = &ring->claim;

	xassert(c->phase == CLAIM_NONE);
	ring_cover_init(ring, &c->cover, claim_step);
	ring_cover_init(ring, &c->keep, NULL);
	c->timer.fire = claim_fire;
	c->timer.ctx = ring;
	claim_withdrawal_init(ring);
}
