// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Asking everybody who owns a part of a range in the other classes: for a
 * lease, for the note of a new epoch, for items. Each class by itself, owner
 * after owner in the order of their keys.
 */
#include <overlay/ring/stream/stream.h>

/* Questions to one place of a class before it counts as a gap. */
#define PASS_TRIES_MAX 3
/* Time for the response to a survey. */
#define SURVEY_NS      (1000 * ENV_MS)
/* A page that is refused is requested again so many times, with this pause. */
#define REFUSALS_MAX   50
#define REFUSED_NS     (100 * ENV_MS)

static void pass_step(struct ring_pass *p);

uint32_t ring_classes_beside(const struct ring *ring, const struct ring_arc *arc)
{
	return ((1U << ring->hard.replicas) - 1) & ~(1U << arc->class);
}

uint32_t ring_cover_agreed(const struct ring_cover *c)
{
	uint32_t classes = 0;

	xassert(!c->running);
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++)
		classes |= (uint32_t)c->pass[i].ok << i;
	return classes;
}

/* Is the request of use for some keys even if others have no owner? */
static bool counts_by_key(const struct ring_cover *c)
{
	return c->what == COVER_RENEW || c->step == WIRE_RING_STEP_RESUME ||
	       c->step == WIRE_RING_STEP_WITHDRAW;
}

static void pass_stop(struct ring_pass *p)
{
	ring_route_stop(&p->route);
	ring_call_stop(&p->call);
	ring_gather_stop(p);
	env_timer_cancel(p->cover->ring->env, &p->pause);
	p->active = false;
}

void ring_pass_end(struct ring_pass *p, bool ok)
{
	struct ring_cover *cover = p->cover;

	xassert(p->active && cover->running);
	pass_stop(p);
	p->ok = p->ok && ok;
	ring_gather_leave(p);
	if (!--cover->running && cover->done)
		cover->done(cover->ring);
}

/* Everything below @next is done. */
void ring_pass_on(struct ring_pass *p, bool open, const struct ring_key *next)
{
	const struct ring_arc *a = &p->cover->arc;

	xassert(p->active);
	if (open || (!a->open && bytes_cmp(ring_key_bytes(next), ring_key_bytes(&a->end)) >= 0)) {
		ring_pass_end(p, true);
		return;
	}
	p->at = *next;
	p->tries = 0;
	p->refusals = 0;
	pass_step(p);
}

/* Most refusals are brief. If each restarted the copy, a long one would never end. */
void ring_pass_refused(struct ring_pass *p)
{
	struct ring *ring = p->cover->ring;

	ring_gather_stop(p);
	if (bytes_eq(ring_key_bytes(&p->at), ring_key_bytes(&p->cover->arc.start))) {
		ring_pass_end(p, false);
	} else if (++p->refusals > REFUSALS_MAX) {
		ring_claim_stalled(ring);
		ring_pass_end(p, false);
	} else {
		env_timer_set(ring->env, &p->pause, REFUSED_NS);
	}
}

static void pass_resume(void *ctx)
{
	pass_step(ctx);
}

void ring_renew_send(const struct ring_cover *c, const struct ring_key *at,
		     const struct env_peer *to, uint64_t id)
{
	struct wire_ring_renew m = {
		.grid = c->ring->hard.grid,
		.arc = ring_arc_wire(&c->arc),
		.query_id = id,
		.at = ring_key_bytes(at),
		.claim = c->what != COVER_RENEW,
		.probe = c->what == COVER_PROBE,
		.level = FEATURE_LEVEL_MAX,
		.has_level = true,
		.was = ring_arc_wire(&c->ring->hard.was),
		.has_was = (c->what == COVER_RENEW || c->step == WIRE_RING_STEP_RESUME) &&
			   c->ring->hard.has_was,
		.step = c->step,
		.has_step = c->step,
		.base = c->base,
		.has_base = c->base,
		.stalled = c->ring->disk.stalled,
	};

	xassert(c->what != COVER_FETCH);
	ring_link_send(c->ring->link, &wire_ring_renew_msg, &m, to, false);
}

static void pass_renew(struct ring_pass *p)
{
	uint64_t id = ring_call_to(&p->call, WIRE_RING_RENEW_ANSWER, &p->peer.addr);

	ring_renew_send(p->cover, &p->at, &p->peer, id);
}

struct wire_ring_fetch ring_pass_fetch_request(const struct ring_pass *p)
{
	const struct ring_cover *c = p->cover;
	const struct ring_claim *claim = &c->ring->claim;
	bool measure = claim->phase == CLAIM_MEASURE;
	struct wire_ring_fetch m = {
		.grid = c->ring->hard.grid,
		.arc = ring_arc_wire(&c->arc),
		.from = ring_key_bytes(&p->at),
		.takes_horizon = true,
		.repair = c->ring->repair.phase != REPAIR_IDLE,
		.survey = c->ring->repair.phase == REPAIR_SURVEY || measure,
		.basis = claim->phase == CLAIM_BASIS || measure,
		.bytes = claim->measure.limit - claim->measure.bytes,
		.has_bytes = measure,
		.lost_epoch = c->ring->repair.status.lost_epoch,
		.has_lost_epoch = c->ring->repair.status.lost_epoch,
	};

	xassert(c->what == COVER_FETCH);
	return m;
}

static void pass_fetch(struct ring_pass *p)
{
	struct wire_ring_fetch m = ring_pass_fetch_request(p);
	const struct ring_cover *c = p->cover;

	if (!m.survey) {
		ring_gather_start(p);
		return;
	}
	m.query_id = ring_call_start(&p->call, WIRE_RING_FETCH_ANSWER, SURVEY_NS);
	ring_link_send(c->ring->link, &wire_ring_fetch_msg, &m, &p->peer, false);
}

static void pass_ask(struct ring_pass *p)
{
	xassert(p->active && !p->call.active);
	/* A lease counts from before the question, whenever its answer comes. */
	p->sent_ns = env_now(p->cover->ring->env);
	if (p->cover->what == COVER_FETCH)
		pass_fetch(p);
	else
		pass_renew(p);
}

/* Ask the owner of @at: one that is known, or look for it. */
static void pass_step(struct ring_pass *p)
{
	const struct ring_lease *known;

	xassert(p->active && !p->route.active);
	known = ring_lease_peer(p->cover->ring, p->class, ring_key_bytes(&p->at));
	if (known && !p->tries) {
		p->peer = known->peer;
		pass_ask(p);
		return;
	}
	ring_route_start(&p->route, p->class, ring_key_bytes(&p->at), false, NULL);
}

/* Nobody is there: look for who comes next, and leave a gap. */
static void pass_gap(struct ring_pass *p)
{
	p->ok = false;
	if (!counts_by_key(p->cover)) {
		/* What is not complete is of no use. */
		ring_pass_end(p, false);
		return;
	}
	xassert(!p->route.active);
	ring_route_start(&p->route, p->class, ring_key_bytes(&p->at), true, NULL);
}

static void pass_again(struct ring_pass *p)
{
	xassert(p->active);
	if (++p->tries < PASS_TRIES_MAX)
		pass_step(p);
	else
		pass_gap(p);
}

/* The first node of the class behind @at, of those that the answer names. */
static bool pass_next(const struct ring_pass *p, const struct wire_ring_find_answer *a,
		      struct ring_key *next)
{
	struct wire_ring_peer peer;
	bool found = false;
	size_t pos = 0;

	xassert(next);
	while (wire_ring_peer_list_next(&a->succ, &pos, &peer)) {
		if (peer.class != p->class || bytes_cmp(peer.key, ring_key_bytes(&p->at)) <= 0 ||
		    (found && bytes_cmp(peer.key, ring_key_bytes(next)) >= 0))
			continue;
		ring_key_set(next, peer.key);
		found = true;
	}
	return found;
}

static void pass_routed(struct ring_route *route, int status, const struct env_peer *from,
			const struct wire_ring_find_answer *a)
{
	struct ring_pass *p = route->ctx;
	struct ring_key next;

	xassert(p->active);
	if (route->before) {
		if (status || !pass_next(p, a, &next))
			ring_pass_end(p, false);
		else
			ring_pass_on(p, false, &next);
	} else if (status) {
		pass_gap(p);
	} else {
		p->peer = *from;
		pass_ask(p);
	}
}

static void pass_renewed(struct ring_pass *p, const struct env_peer *from,
			 const struct wire_ring_renew_answer *a)
{
	struct ring_arc arc, both;

	if (a->has_arc)
		ring_arc_get(&arc, &a->arc);
	if (!a->has_arc || arc.class != p->class || !ring_arc_has(&arc, ring_key_bytes(&p->at)) ||
	    !ring_arc_cut(&p->cover->arc, &arc, &both)) {
		/* It owns something else by now. */
		ring_lease_drop(p->cover->ring, p->class, &from->id);
		pass_again(p);
		return;
	}
	xassert(p->active);
	if (p->cover->step == WIRE_RING_STEP_RESUME) {
		ring_resume_answered(p->cover->ring, a, &both);
	} else if (p->cover->step != WIRE_RING_STEP_WITHDRAW) {
		ring_renewed(p->cover, p->sent_ns, from, a, &both);
		if (p->cover->what != COVER_RENEW && !ring_claim_answered(p->cover, a, &both))
			p->ok = false;
	}
	if (!p->active)
		return;
	if (a->status != WIRE_RING_STATUS_OK)
		p->ok = false;
	/* A reply grants one range. The same node may grant more after it. */
	if (a->has_granted && a->granted.has_end && ring_arc_has(&both, a->granted.end) &&
	    bytes_cmp(a->granted.end, ring_key_bytes(&p->at)) > 0 &&
	    !MUTANT(ring_leases_first_range)) {
		both.open = false;
		ring_key_set(&both.end, a->granted.end);
	}
	ring_pass_on(p, both.open, &both.end);
}

void ring_pass_silent(struct ring_pass *p)
{
	ring_lease_drop(p->cover->ring, p->class, &p->peer.id);
	pass_again(p);
}

static void pass_ended(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	struct ring_pass *p = call->ctx;

	xassert(p->active);
	if (!answer || !xos_id_eq(&from->id, &p->peer.id)) {
		ring_pass_silent(p);
	} else if (p->cover == &p->cover->ring->repair.cover) {
		ring_repair_fetched(p, answer);
	} else if (p->cover->what == COVER_FETCH && p->cover->ring->claim.phase == CLAIM_MEASURE) {
		claim_measured(p, answer);
	} else if (p->cover->what == COVER_FETCH) {
		ring_fetched(p, answer);
	} else {
		pass_renewed(p, from, answer);
	}
}

void ring_pass_start(struct ring_pass *p)
{
	xassert(!p->active);
	p->active = true;
	p->ok = true;
	p->at = p->cover->arc.start;
	p->tries = 0;
	p->cover->running++;
	pass_step(p);
}

/* Begin: @classes has the bit of each class to ask. */
void ring_cover_start(struct ring_cover *cover, enum ring_cover_what what,
		      const struct ring_arc *arc, uint32_t classes)
{
	xassert(!cover->running && !(classes >> arc->class & 1));
	cover->what = what;
	cover->arc = *arc;
	cover->leader = NULL;
	cover->frontier = arc->start;
	cover->covered = false;
	/* One more, so that it cannot end before all have begun. */
	cover->running = 1;
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		cover->pass[c].ok = false;
		if (classes >> c & 1)
			ring_pass_start(&cover->pass[c]);
	}
	if (!--cover->running && cover->done)
		cover->done(cover->ring);
}

void ring_cover_stop(struct ring_cover *cover)
{
	xassert(cover->ring);
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		struct ring_pass *p = &cover->pass[c];

		if (!p->active)
			continue;
		pass_stop(p);
		p->ok = false;
	}
	cover->running = 0;
}

void ring_cover_init(struct ring *ring, struct ring_cover *cover, void (*done)(struct ring *ring))
{
	xassert(!cover->running);
	cover->ring = ring;
	cover->done = done;
	for (uint32_t c = 0; c < RING_CLASSES_MAX; c++) {
		struct ring_pass *p = &cover->pass[c];

		p->cover = cover;
		p->class = (uint8_t)c;
		p->pause = (struct env_timer){ .fire = pass_resume, .ctx = p };
		ring_route_init(&p->route, ring, pass_routed, p);
		ring_call_init(&p->call, ring, pass_ended, p);
	}
}

static void pass_dispatch(struct ring *ring, uint64_t id, uint16_t type,
			  const struct env_peer *from, const void *answer)
{
	const struct copy_stream *s = type == WIRE_RING_FETCH_ANSWER ? stream_find(ring, from, id) :
								       NULL;
	struct ring_pass *p = s && s != stream_at(ring, STREAM_TRANSFER) ? s->task.ctx : NULL;

	if (p)
		pass_ended(&p->call, from, answer);
	else if (type != WIRE_RING_RENEW_ANSWER || !ring_overdue_recv(ring, from, answer))
		ring_call_answer(ring, id, type, from, answer);
}

bool ring_pass_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_ring_renew_answer renew;
		struct wire_ring_fetch_answer fetch;
	} m;
	uint64_t id = 0, grid = 0;
	int err;

	xassert(from && h);
	if (h->type == WIRE_RING_RENEW_ANSWER) {
		err = wire_ring_renew_answer_body_decode(h, &m.renew);
		id = err ? 0 : m.renew.query_id;
		grid = err ? 0 : m.renew.grid;
	} else if (h->type == WIRE_RING_FETCH_ANSWER) {
		err = wire_ring_fetch_answer_body_decode(h, &m.fetch);
		id = err ? 0 : m.fetch.query_id;
		grid = err ? 0 : m.fetch.grid;
	} else {
		return false;
	}
	if (err)
		ring->count.strange++;
	else if (ring_grid_ok(ring, grid))
		pass_dispatch(ring, id, h->type, from, &m);
	return true;
}
