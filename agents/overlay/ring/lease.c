// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Leases. Who owns an arc asks the owners of the same keys in the other
 * classes, again and again, to grant nobody else its keys for a while; it
 * serves only as long as floor(r/2) of these classes have said so and know the
 * same epochs. To take over, one needs one class more: so the two have one in
 * common, which keeps the promise. Leases are in memory only; epochs are
 * durable before they are granted.
 */
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>

/* A lease is renewed so many times while it holds. */
#define RENEWALS       3
/* First pause before a renewal is repeated that has left the arc without a lease after a change. */
#define RETRY_NS       (10 * ENV_MS)
/* Between two warnings about clocks. */
#define DRIFT_QUIET_NS (60 * ENV_SEC)

/* How long a promise binds, by the clock of who gave it: longer than any clock of its holder. */
uint64_t ring_lease_wait(const struct ring *ring)
{
	uint64_t ns = ring->cfg.lease_ns;

	xassert(ns);
	if (MUTANT(ring_no_drift_margin))
		return ns + ENV_MS;
	return ns + ns / 1000000 * 3 * ring->cfg.drift_ppm + ENV_MS;
}

size_t ring_lease_size(void)
{
	return 2 * RING_LEASES_MAX * sizeof(struct ring_lease) + RING_MAP_ARENA_SIZE + 64;
}

/* How long an entry is still of use after it has expired. */
static uint64_t lease_retention(const struct ring *ring, const struct ring_leases *t,
				const struct ring_lease *l)
{
	if (t->n == RING_LEASES_MAX)
		return 0;
	/* It names the grantor. A lookup would delay the next round until further leases expire. */
	if (t == &ring->lease.held)
		return ring->cfg.lease_ns;
	/* A probe blocks the renewals of an owner whose disk hangs. */
	return l->claim && !l->arc.epoch ? ring_lease_wait(ring) : 0;
}

/* @part: the keys of a partial lease, which has an entry of its own; else NULL. */
struct ring_lease *ring_lease_get(struct ring *ring, struct ring_leases *t, uint8_t class,
				  const struct xos_id *id, bool claim, const struct ring_arc *part)
{
	uint64_t now = env_now(ring->env);
	struct ring_lease *l = NULL;

	xassert(t->n <= RING_LEASES_MAX);
	for (uint32_t i = 0; i < t->n; i++) {
		if (t->v[i].class == class && t->v[i].claim == claim &&
		    xos_id_eq(&t->v[i].peer.id, id) && t->v[i].partial == !!part &&
		    (!part || ring_arc_same(&t->v[i].arc, part)))
			return &t->v[i];
		if (t->v[i].until_ns + lease_retention(ring, t, &t->v[i]) <= now)
			l = &t->v[i];
	}
	if (!l && t->n < RING_LEASES_MAX)
		l = &t->v[t->n++];
	if (!l) {
		ring->count.lease_room++;
		return NULL;
	}
	memset(l, 0, sizeof(*l));
	l->class = class;
	l->claim = claim;
	l->partial = part;
	l->peer.id = *id;
	return l;
}

/* Who owned a key in another class when it was last heard of. */
const struct ring_lease *ring_lease_peer(const struct ring *ring, uint8_t class, struct bytes key)
{
	const struct ring_lease *newest = NULL;

	xassert(class < RING_CLASSES_MAX);
	for (uint32_t i = 0; i < ring->lease.held.n; i++) {
		const struct ring_lease *l = &ring->lease.held.v[i];

		if (l->class == class && ring_arc_has(&l->arc, key) &&
		    (!newest || l->until_ns > newest->until_ns))
			newest = l;
	}
	return newest;
}

void ring_lease_drop(struct ring *ring, uint8_t class, const struct xos_id *id)
{
	struct ring_leases *t = &ring->lease.held;
	uint32_t i = 0;

	xassert(id);
	/* A promise holds although its giver does not answer: only its address is no longer used. */
	while (i < t->n) {
		struct ring_lease *l = &t->v[i];

		if (l->class == class && xos_id_eq(&l->peer.id, id) &&
		    l->until_ns <= env_now(ring->env))
			*l = t->v[--t->n];
		else
			i++;
	}
}

/* Which classes, but for those with a bit in @but, have a lease that counts at a key; and as far as these reach. */
static uint32_t leased_at(const struct ring *ring, struct bytes at, uint32_t but,
			  const struct ring_lease **end)
{
	const struct ring_hard *h = &ring->hard;
	uint64_t now = env_now(ring->env);
	uint32_t classes = 0;

	xassert(h->has_arc);
	*end = NULL;
	for (uint32_t i = 0; i < ring->lease.held.n; i++) {
		const struct ring_lease *l = &ring->lease.held.v[i];

		if (l->until_ns <= now || !ring_lease_counts(ring, l) || but >> l->class & 1 ||
		    !ring_arc_has(&l->arc, at))
			continue;
		classes |= 1u << l->class;
		if (!*end || (!l->arc.open && ((*end)->arc.open ||
					       bytes_cmp(ring_key_bytes(&l->arc.end),
							 ring_key_bytes(&(*end)->arc.end)) < 0)))
			*end = l;
	}
	return classes;
}

bool ring_leased_without(const struct ring *ring, const struct ring_arc *a, uint32_t but)
{
	uint32_t need = quorum_others(ring->hard.replicas);
	struct bytes at = ring_key_bytes(&a->start);
	const struct ring_lease *end;

	xassert(ring->hard.replicas);
	if (ring->hard.replicas < 3 || MUTANT(ring_lease_not_needed))
		return true;
	for (;;) {
		if (ring_bits(leased_at(ring, at, but, &end)) < need || !end)
			return false;
		if (end->arc.open)
			return true;
		at = ring_key_bytes(&end->arc.end);
		if (!a->open && bytes_cmp(at, ring_key_bytes(&a->end)) >= 0)
			return true;
	}
}

/* Does the node hold a lease for a part of its arc now, by a clock that is read now? */
bool ring_leased_range(const struct ring *ring, const struct ring_arc *a)
{
	return ring_leased_without(ring, a, 0);
}

/* The same of a key alone, as it is asked for with each message. */
bool ring_leased_key(const struct ring *ring, struct bytes key)
{
	const struct ring_lease *end;

	xassert(ring->hard.has_arc);
	if (ring->hard.replicas < 3 || MUTANT(ring_lease_not_needed))
		return true;
	return ring_bits(leased_at(ring, key, 0, &end)) >= quorum_others(ring->hard.replicas);
}

/* Other classes whose leases hold for all of the arc. */
uint8_t ring_leases(const struct ring *ring)
{
	const struct ring_arc *a = &ring->hard.arc;
	uint32_t classes = UINT32_MAX;
	const struct ring_lease *end;
	struct bytes at;

	if (ring->state != RING_OWNER || !ring->hard.has_arc)
		return 0;
	xassert(ring->hard.replicas <= RING_CLASSES_MAX);
	for (at = ring_key_bytes(&a->start);; at = ring_key_bytes(&end->arc.end)) {
		classes &= leased_at(ring, at, 0, &end);
		if (!end)
			return 0;
		if (end->arc.open || (!a->open && bytes_cmp(ring_key_bytes(&end->arc.end),
							    ring_key_bytes(&a->end)) >= 0))
			return (uint8_t)ring_bits(classes);
	}
}

bool ring_leased(const struct ring *ring)
{
	xassert(ring);
	return ring->state == RING_OWNER && ring->hard.has_arc &&
	       ring_leased_range(ring, &ring->hard.arc);
}

/* Where the epochs that another node told of this class, in @both, first pass this node's, and where last. */
static bool passed_part(const struct ring *ring, const struct wire_ring_epoch_list *list,
			const struct ring_arc *both, struct ring_arc *part)
{
	const struct ring_arc *a = &ring->hard.arc;
	struct wire_ring_epoch e;
	bool found = false, before = false;
	size_t pos = 0;

	xassert(ring->hard.has_arc);
	while (wire_ring_epoch_list_next(list, &pos, &e)) {
		bool passed = e.class == a->class && e.epoch > a->epoch;

		if (passed && !found) {
			*part = *both;
			ring_key_set(&part->start, e.start);
		} else if (before && !passed && e.class == a->class) {
			part->open = false;
			ring_key_set(&part->end, e.start);
		}
		found |= passed;
		before = passed;
	}
	return found;
}

/*
 * Somebody else has taken a part of the arc over: keep what is before it, or else what is behind it.
 * Return: false when nothing is left, or more than this is going on with the arc.
 */
static bool retreat(struct ring *ring, const struct wire_ring_epoch_list *list,
		    const struct ring_arc *both)
{
	struct ring_hard *h = &ring->hard;
	struct ring_arc part;

	if (ring->give.active || ring->claim.phase != CLAIM_NONE || ring->take.phase != TAKE_NONE ||
	    h->has_taken || !passed_part(ring, list, both, &part))
		return false;
	xassert(part.class == h->arc.class);
	/* Each grantor reports only its own keys, so a whole arc is often lost in steps. */
	ring_basis_keep(ring, &h->arc);
	if (!ring_arc_without(&h->arc, &part))
		return false;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"a part of the arc of class %u was taken over while this node was away",
		h->arc.class);
	ring->count.passed++;
	ring->misc_dirty = true;
	ring_own(ring);
	return true;
}

/* A lease is worth nothing when the clocks of its giver and of its holder do not keep pace. */
static void clocks_compare(struct ring *ring, struct ring_lease *l, uint64_t asked_ns,
			   const struct wire_ring_renew_answer *a)
{
	uint64_t now = env_now(ring->env);
	struct drift_reading reading = { a->life, asked_ns, now, a->clock };
	char addr[XOS_ADDR_STR_MAX];
	int64_t off;

	if (!a->has_clock || !a->has_life || !a->life)
		return;
	off = drift_check(&l->drift, &reading, ring->cfg.drift_ppm);
	ring->count.clock_drifts += off != 0;
	if (!off || now < ring->lease.drift_quiet_ns)
		return;
	ring->lease.drift_quiet_ns = now + DRIFT_QUIET_NS;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the clock of %s has %s more against this one than grid.drift-ppm allows: leases are not safe",
		xos_addr_format(&l->peer.addr, addr), off > 0 ? "gained" : "lost");
}

/* The keys of @rest, up to the next takeover, in which the sender of @a is not superseded. */
bool ring_grantor_current(const struct ring *ring, const struct wire_ring_renew_answer *a,
			  const struct ring_arc *rest, struct ring_arc *part)
{
	struct ring_arc arc, was;

	ring_arc_get(&arc, &a->arc);
	if (a->has_was)
		ring_arc_get(&was, &a->was);
	*part = *rest;
	return ring_map_current(ring, &arc, a->has_was ? &was : NULL, part);
}

/* Adopt the epochs of a reply for @part of @both, and record the lease that it grants there. */
static void part_renewed(const struct ring_cover *c, uint64_t sent_ns, const struct env_peer *from,
			 const struct wire_ring_renew_answer *a, const struct ring_arc *both,
			 struct ring_arc part)
{
	struct ring *ring = c->ring;
	bool claim = c->what != COVER_RENEW;
	bool same = ring_map_hear(ring, &a->map, both, &part, claim);
	struct ring_arc granted, heard = part;
	struct ring_lease *l;

	if (a->has_granted) {
		ring_arc_get(&granted, &a->granted);
		if (!ring_arc_cut(&heard, &granted, &part))
			return;
		same = ring_map_hear(ring, &a->map, both, &part, claim);
	} else if (a->status != WIRE_RING_STATUS_OK) {
		return;
	}
	l = ring_lease_get(ring, &ring->lease.held, a->arc.class, &from->id, claim,
			   ring_arc_same(&part, both) ? NULL : &part);
	/* The response to a later request may have overtaken this one. */
	if (!l || (!claim && l->until_ns > sent_ns + ring->cfg.lease_ns))
		return;
	l->peer = *from;
	l->arc = part;
	l->until_ns = (MUTANT(ring_lease_from_answer) ? env_now(ring->env) : sent_ns) +
		      ring->cfg.lease_ns;
	l->map_ver = same ? ring->map_ver : 0;
	ring->lease.was_leased = true;
	ring_serving_notify(ring, false);
	if (!claim)
		clocks_compare(ring, l, sent_ns, a);
}

/* The answer to a question for a lease, or for the note of an epoch. */
void ring_renewed(const struct ring_cover *c, uint64_t sent_ns, const struct env_peer *from,
		  const struct wire_ring_renew_answer *a, const struct ring_arc *both)
{
	struct ring *ring = c->ring;
	bool claim = c->what != COVER_RENEW;
	struct ring_arc rest = *both, part;

	xassert(both->class == c->arc.class);
	if (claim && !ring->hard.grid)
		ring->hard.grid = a->grid;
	if (!claim && a->status == WIRE_RING_STATUS_PASSED && a->owned) {
		if (!retreat(ring, &a->map, both))
			ring_disown(ring);
		return;
	}
	if (!claim && a->status == WIRE_RING_STATUS_PASSED)
		ring->resume.refused_ns = env_now(ring->env);
	/*
	 * An owner that is being replaced may know of a takeover in another class that ended half-way.
	 * To believe it would leave two classes without a lease, and nobody to take anything over.
	 */
	while (ring_grantor_current(ring, a, &rest, &part)) {
		if (!claim && a->status == WIRE_RING_STATUS_PASSED &&
		    (ring_arc_same(&part, both) || !ring_leased_range(ring, &part)))
			ring->lease.passed_ns = env_now(ring->env);
		part_renewed(c, sent_ns, from, a, both, part);
		if (!ring_arc_after(&rest, &part))
			break;
	}
}

bool ring_may_renew(const struct ring *ring)
{
	return ring->hard.complete && ring->hard.replicas >= 3 && ring->claim.phase != CLAIM_SAVE &&
	       !ring->take.save.busy;
}

static void renew_start(struct ring *ring)
{
	struct ring_cover *c = &ring->lease.renew;

	xassert(ring->hard.has_arc);
	if (!ring_may_renew(ring))
		return;
	c->arc = ring->hard.arc;
	c->what = COVER_RENEW;
	for (uint8_t i = 0; i < ring->hard.replicas; i++) {
		if (i != ring->hard.arc.class && !c->pass[i].active)
			ring_pass_start(&c->pass[i]);
	}
}

static void renew_fire(void *ctx)
{
	struct ring *ring = ctx;
	uint64_t ns = ring->cfg.lease_ns / RENEWALS;

	if (ring->state != RING_OWNER)
		return;
	if (env_tick_divides(ring->env, ns))
		env_timer_set_aligned(ring->env, &ring->lease.timer, ns);
	else
		env_timer_set(ring->env, &ring->lease.timer,
			      ns - ns / 8 + env_random_below(ring->env, ns / 8));
	renew_start(ring);
}

/* A grantor that learns of a change after this node does has replied with a lease that does not count. */
static void retry_fire(void *ctx)
{
	struct ring *ring = ctx;

	if (ring->state != RING_OWNER || ring_leased(ring))
		return;
	ring->lease.retry_ns *= 2;
	if (ring->lease.retry_ns < ring->cfg.lease_ns / RENEWALS / 2)
		env_timer_set(ring->env, &ring->lease.retry, ring->lease.retry_ns);
	renew_start(ring);
}

/* The arc, its epoch or the map have changed. */
void ring_renew_soon(struct ring *ring)
{
	xassert(ring->lease.timer.fire);
	if (ring->state != RING_OWNER)
		return;
	/* What is under way asks for what is no longer so. */
	ring_cover_stop(&ring->lease.renew);
	ring_overdue_restart(ring);
	env_timer_set(ring->env, &ring->lease.timer, ENV_MS);
	ring->lease.retry_ns = RETRY_NS;
	env_timer_set(ring->env, &ring->lease.retry, RETRY_NS);
}

/* The node has become the owner of an arc, or of more than before. */
void ring_lease_own(struct ring *ring)
{
	xassert(ring->hard.has_arc);
	ring->changes++;
	ring_serving_notify(ring, true);
	/* Whoever spoke for these keys before may have given leases that nobody here knows of. */
	ring->grantor.claims_ns = env_now(ring->env) + ring_lease_wait(ring);
	ring_renew_soon(ring);
}

static void disown_purged(struct ring *ring)
{
	xassert(!ring->hard.has_arc);
	if (ring->shift.leaving)
		ring_left(ring);
	else
		ring_join_start(ring);
}

/* Somebody else has taken the arc over, with all that was acknowledged: begin anew. */
void ring_disown(struct ring *ring)
{
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the arc of class %u was taken over while this node was away; joining again",
		ring->hard.arc.class);
	ring->count.passed++;
	ring_rejoin(ring);
}

/* Drop the arc, keep its items as a basis, and join again. */
void ring_rejoin(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;

	env_timer_cancel(ring->env, &ring->join.timer);
	ring_repair_reset(ring);
	ring_claim_stop(ring);
	ring_cover_stop(&ring->lease.renew);
	ring_copy_stop(ring);
	ring_basis_keep(ring, &h->arc);
	ring->basis.kept = h->has_arc && !ring->cfg.client && !ring->shift.leaving;
	ring_give_stop(ring);
	ring->take.phase = TAKE_NONE;
	h->has_arc = false;
	h->has_taken = false;
	h->has_was = false;
	h->granted_n = 0;
	ring->lease.held.n = 0;
	ring->grantor.given.n = 0;
	ring->items = 0;
	ring->changes++;
	ring_serving_notify(ring, true);
	ring->near.succ_n = 0;
	ring->near.finger_n = 0;
	ring->near.has_pred = false;
	ring_map_anew(ring, h->replicas);
	ring->misc_dirty = true;
	ring_enter(ring, RING_SEEKING);
	ring_watch_none(ring);
	ring_purge_start(ring, disown_purged);
}

void ring_lease_init(struct ring *ring, struct arena *arena)
{
	ring->grantor.given.v = arena_alloc(arena, RING_LEASES_MAX * sizeof(struct ring_lease));
	ring->lease.held.v = arena_alloc(arena, RING_LEASES_MAX * sizeof(struct ring_lease));
	xassert(ring->grantor.given.v && ring->lease.held.v);
	ring_map_init(&ring->map, arena);
	ring->map_ver = 1;
	ring->map_synced = 1;
	ring->lease.timer.fire = renew_fire;
	ring->lease.timer.ctx = ring;
	ring->lease.retry = (struct env_timer){ .fire = retry_fire, .ctx = ring };
	ring_cover_init(ring, &ring->lease.renew, NULL);
}
