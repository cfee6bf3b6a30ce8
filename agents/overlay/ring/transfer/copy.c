// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The joiner's side of a transfer: copy, make durable, ask for the arc, own
 * it, let the giver forget. From the moment that its record of the transfer is
 * durable only the giver can say how it ended, and the joiner asks until it does.
 */
#include <overlay/ring/stream/stream.h>

/* Time for one answer of the giver, and the pause before the next question. */
#define PULL_NS	  (1000 * ENV_MS)
#define COMMIT_NS (500 * ENV_MS)
#define AGAIN_NS  (300 * ENV_MS)

/* A transfer fails if the store is full for this long. The pause before the next one. */
#define FULL_MAX_NS (30 * ENV_SEC)
#define STALLED_NS  (30 * ENV_SEC)

/* The pause after a page, in percent of that in a takeover: here no replica is missing meanwhile. */
#define YIELD_PERCENT 150

/* An owner may copy, too: what its neighbour hands over. It serves its own arc meanwhile. */
static bool copying(const struct ring *ring)
{
	xassert(ring->take.phase == TAKE_NONE || ring->state == RING_OWNER ||
		ring->state == RING_FAILED);
	return ring->state == RING_COPYING ||
	       (ring->state == RING_OWNER && ring->take.phase == TAKE_COPY);
}

static bool pending(const struct ring *ring)
{
	xassert(ring->state != RING_IDLE);
	return ring->state == RING_PENDING ||
	       (ring->state == RING_OWNER && ring->take.phase == TAKE_PENDING);
}

static void copy_purged(struct ring *ring)
{
	xassert(!ring->hard.has_arc);
	ring_enter(ring, RING_SEEKING);
	ring->join.asked = 0;
	ring_join_again(ring, AGAIN_NS);
}

void ring_copy_stop(struct ring *ring)
{
	ring->take.copied = false;
	ring_call_stop(&ring->take.call);
	stream_stop(stream_at(ring, STREAM_TRANSFER));
}

/* The transfer is off. A joining node keeps what it has copied as its basis, and starts again. */
static void copy_abandon(struct ring *ring)
{
	xassert(!ring->hard.has_taken);
	ring_copy_stop(ring);
	if (ring->hard.has_arc) {
		ring->take.phase = TAKE_NONE;
		ring_purge_start(ring, NULL);
		return;
	}
	ring_enter(ring, RING_SEEKING);
	ring->join.asked = 0;
	ring_purge_start(ring, copy_purged);
}

static void copy_pull(struct copy_stream *s, struct bytes from, struct bytes request)
{
	struct wire_ring_pull m = {
		.query_id = s->now.id,
		.transfer = s->ring->take.t.id,
		.from = from,
		.changes = s->task.changes,
		.has_changes = true,
		.stream = request,
		.has_stream = request.len,
	};

	xassert(copying(s->ring));
	ring_link_send(s->ring->link, &wire_ring_pull_msg, &m, &s->task.source, true);
}

static void copy_commit(struct ring *ring)
{
	struct ring_transfer *t = &ring->hard.taken;
	struct wire_ring_commit m = { .transfer = t->id };

	xassert(pending(ring) && ring->hard.has_taken);
	members_address(ring, &t->peer);
	m.query_id = ring_call_start(&ring->take.call, WIRE_RING_GRANT, COMMIT_NS);
	ring_link_send(ring->link, &wire_ring_commit_msg, &m, &t->peer, true);
}

void ring_pending_start(struct ring *ring)
{
	xassert(ring->state != RING_IDLE);
	/* An owner may have lost its arc while this was stored, and all that belongs to it. */
	if (!ring->hard.has_taken)
		return;
	if (ring->hard.has_arc)
		ring->take.phase = TAKE_PENDING;
	else
		ring_enter(ring, RING_PENDING);
	ring->take.copied = false;
	ring->take.heard_ns = env_now(ring->env);
	ring_route_stop(&ring->take.route);
	ring->take.elsewhere = false;
	copy_commit(ring);
}

/* All items are durable: so must be the record of the transfer, before the giver hears of it. */
static void copy_done(struct ring *ring)
{
	struct ring_take *take = &ring->take;

	xassert(copying(ring) && take->copied);
	if (MUTANT(ring_joiner_serves_early) && !ring->hard.has_arc) {
		ring->hard.arc = take->t.arc;
		ring->hard.has_arc = true;
		ring_own(ring);
		return;
	}
	ring->hard.taken = take->t;
	ring->hard.has_taken = true;
	if (MUTANT(ring_taker_serves_early) && ring->hard.has_arc)
		ring_arc_add(ring, &take->t.arc);
	if (ring_save_start(ring, &take->save, ring_pending_start)) {
		ring->hard.has_taken = false;
		ring_join_again(ring, AGAIN_NS);
	}
}

/* The source times out. Each new transfer would freeze its range again, so none starts for a while. */
static void copy_stalled(const struct copy_stream *s)
{
	struct ring *ring = s->ring;

	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"a key transfer to this node is aborted because its store is full or does not sync; "
		"check the disk");
	env_timer_set(ring->env, &ring->join.timer, stream_timeout_ns(s) + STALLED_NS);
}

static void copy_streamed(struct copy_stream *s, int status)
{
	struct ring *ring = s->ring;

	ring->take.copied = !status;
	if (!status)
		copy_done(ring);
	else if (status == -ENOSPC)
		copy_stalled(s);
	else if (status == -EIO)
		ring_fail(ring, "the store refuses copied items");
	else
		copy_abandon(ring);
}

static void copy_chunk(struct ring *ring, const struct env_peer *from,
		       const struct wire_ring_chunk *a)
{
	struct copy_stream *s = stream_at(ring, STREAM_TRANSFER);
	struct wire_copy_page page;

	if (stream_find(ring, from, a->query_id) != s)
		return;
	if (a->status || a->transfer != ring->take.t.id) {
		copy_abandon(ring);
		return;
	}
	if (stream_receive(s, a->stream, &page))
		stream_accept(s, &page, a->horizon);
}

static void copy_owned(struct ring *ring)
{
	/* Between the two the arc may have been lost. */
	if (!ring->hard.has_arc || !ring->hard.has_taken)
		return;
	ring->take.phase = TAKE_NONE;
	ring->take.heard_ns = env_now(ring->env);
	ring_own(ring);
	xassert(ring->state == RING_OWNER || ring->state == RING_FAILED);
	if (ring->state == RING_OWNER)
		ring_settle_start(ring);
}

static void copy_disowned(struct ring *ring)
{
	xassert(!ring->hard.has_taken);
	if (pending(ring))
		copy_abandon(ring);
}

/* What the node owns with what it has got. */
static void copy_add(struct ring *ring, const struct wire_ring_grant *a)
{
	struct ring_hard *h = &ring->hard;

	xassert(h->has_taken);
	if (!h->has_arc) {
		ring_map_anew(ring, h->replicas);
	}
	ring_map_hear(ring, &a->map, &h->taken.arc, &h->taken.arc, true);
	ring_history_import(ring, &h->taken.arc, &a->confirmed, &a->sealed);
	if (h->has_arc) {
		ring_arc_add(ring, &h->taken.arc);
		return;
	}
	h->arc = h->taken.arc;
	h->has_arc = true;
}

/* The node before this one, or the one that has nothing any more. */
static void copy_meet(struct ring *ring, const struct wire_ring_grant *a)
{
	struct ring_peer p;

	xassert(ring->hard.has_arc);
	ring_complete_heard(ring, a->complete);
	if (a->has_self) {
		ring_peer_get(&p, &a->self);
		ring_offer(ring, &p, true);
		if (ring_pos_cmp(p.class, ring_key_bytes(&p.key), ring->hard.arc.class,
				 ring_key_bytes(&ring->hard.arc.start)) < 0)
			ring_pred_set(ring, &p);
	} else {
		ring_drop(ring, &ring->hard.taken.peer.id, true);
	}
	ring_offer_list(ring, &a->succ);
}

static void copy_granted(struct ring *ring, const struct wire_ring_grant *a)
{
	struct ring_hard *h = &ring->hard, old = *h;

	xassert(h->has_taken);
	if (a->status != WIRE_RING_STATUS_OK) {
		h->has_taken = false;
		if (!ring_save_start(ring, &ring->take.save, copy_disowned))
			return;
		h->has_taken = true;
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	ring_progress_import(&ring->link->progress, a->progress);
	copy_add(ring, a);
	if (ring_save_start(ring, &ring->take.save, copy_owned)) {
		*h = old;
		ring_join_again(ring, AGAIN_NS);
		return;
	}
	copy_meet(ring, a);
}

static void copy_found(struct ring_route *route, int status, const struct env_peer *from,
		       const struct wire_ring_find_answer *a)
{
	struct ring *ring = route->ctx;

	if (!status && pending(ring) && !xos_id_eq(&from->id, &ring->hard.taken.peer.id))
		ring->take.elsewhere = true;
}

/*
 * May the node do without the word of a giver that is silent? With three classes somebody takes over
 * what was granted and has no lease. With fewer nobody does; so when a third node owns the keys, the
 * giver has handed them to that one instead, and may have left since.
 */
static bool giver_needless(struct ring *ring)
{
	const struct ring_arc *a = &ring->hard.taken.arc;
	struct ring_take *take = &ring->take;

	if (env_now(ring->env) - take->heard_ns <= RING_PENDING_NS)
		return false;
	if (ring->hard.replicas >= 3 || take->elsewhere)
		return true;
	if (!take->route.active)
		ring_route_start(&take->route, a->class, ring_key_bytes(&a->start), false, NULL);
	return false;
}

static void copy_forsaken(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;

	xassert(h->has_taken);
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY, "the source of a key transfer has failed");
	h->has_taken = false;
	if (!ring_save_start(ring, &ring->take.save, copy_disowned))
		return;
	h->has_taken = true;
	ring_join_again(ring, AGAIN_NS);
}

static void copy_ended(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	struct ring *ring = call->ctx;
	struct ring_take *take = &ring->take;

	xassert(ring->state != RING_IDLE);
	if (pending(ring) && !take->save.busy) {
		const struct wire_ring_grant *a = answer;

		if (a && a->transfer == ring->hard.taken.id &&
		    xos_id_eq(&from->id, &ring->hard.taken.peer.id))
			copy_granted(ring, a);
		else if (giver_needless(ring))
			copy_forsaken(ring);
		else
			ring_join_again(ring, AGAIN_NS);
	}
}

/* A node that joins by a takeover is copying too, but has no transfer. */
static bool is_stalled(struct ring *ring)
{
	return stream_at(ring, STREAM_TRANSFER)->error == -ENOSPC &&
	       (ring->take.phase == TAKE_COPY || ring->claim.phase == CLAIM_NONE);
}

/* The pause is over. */
void ring_copy_again(struct ring *ring)
{
	struct ring_take *take = &ring->take;

	if (take->save.busy || ring->take.call.active || (!copying(ring) && !pending(ring)))
		return;
	xassert(ring->state != RING_FAILED);
	if (pending(ring))
		copy_commit(ring);
	else if (take->copied)
		copy_done(ring);
	else if (is_stalled(ring))
		copy_abandon(ring);
}

void ring_copy_start(struct ring *ring)
{
	static const struct stream_ops ops = { .send = copy_pull, .ended = copy_streamed };
	struct ring_take *take = &ring->take;
	const struct stream_task task = {
		.ops = &ops,
		.source = take->t.peer,
		.range = take->t.arc,
		.first = take->t.arc.start,
		.mode = STREAM_REPLACE,
		.rate = ring->cfg.move_rate,
		.yield_percent = YIELD_PERCENT,
		.patience_ns = RING_GIVE_NS,
		.full_max_ns = FULL_MAX_NS,
		.stored = &ring->count.items_taken,
	};

	if (ring->hard.has_arc) {
		ring->take.phase = TAKE_COPY;
	} else {
		ring_enter(ring, RING_COPYING);
		ring_basis_keep(ring, &take->t.arc);
		ring_purge_start(ring, NULL);
	}
	ring_copy_stop(ring);
	stream_start(ring, stream_at(ring, STREAM_TRANSFER), &task);
}

/* Tell the giver that it may forget the transfer, until it says that it has. */
void ring_settle_start(struct ring *ring)
{
	struct wire_ring_settle m = { .transfer = ring->hard.taken.id };

	xassert(ring->state == RING_OWNER && ring->hard.has_taken);
	members_address(ring, &ring->hard.taken.peer);
	m.query_id = ring_call_start(&ring->take.call, WIRE_RING_SETTLE_ANSWER, 2 * PULL_NS);
	ring_link_send(ring->link, &wire_ring_settle_msg, &m, &ring->hard.taken.peer, true);
}

static void settle_ended(struct ring *ring, const struct wire_ring_settle_answer *a)
{
	if (!ring->hard.has_taken)
		return;
	xassert(ring->hard.has_arc);
	/* A source that has left never replies. One that returns recovers by itself (remind.c). */
	if ((!a || a->transfer != ring->hard.taken.id) &&
	    env_now(ring->env) - ring->take.heard_ns < RING_PENDING_NS) {
		ring_settle_start(ring);
		return;
	}
	ring->hard.has_taken = false;
	ring->misc_dirty = true;
}

static void call_ended(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	struct ring *ring = call->ctx;

	xassert(ring->state != RING_IDLE);
	if (ring->state == RING_OWNER && ring->take.phase == TAKE_NONE)
		settle_ended(ring, answer);
	else
		copy_ended(call, from, answer);
}

void ring_copy_init(struct ring *ring)
{
	xassert(!ring->take.call.active);
	ring_call_init(&ring->take.call, ring, call_ended, ring);
	ring_route_init(&ring->take.route, ring, copy_found, ring);
}

bool ring_copy_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_ring_chunk chunk;
		struct wire_ring_grant grant;
		struct wire_ring_settle_answer settle;
	} m;
	uint64_t id;
	int err;

	xassert(from && h);
	switch (h->type) {
	case WIRE_RING_CHUNK:
		err = wire_ring_chunk_body_decode(h, &m.chunk);
		id = m.chunk.query_id;
		break;
	case WIRE_RING_GRANT:
		err = wire_ring_grant_body_decode(h, &m.grant);
		id = m.grant.query_id;
		if (!err && m.grant.status == WIRE_RING_STATUS_OK)
			ring_reminded(ring, from, m.grant.transfer);
		break;
	case WIRE_RING_SETTLE_ANSWER:
		err = wire_ring_settle_answer_body_decode(h, &m.settle);
		id = m.settle.query_id;
		break;
	default:
		return false;
	}
	if (err)
		ring->count.strange++;
	else if (h->type == WIRE_RING_CHUNK)
		copy_chunk(ring, from, &m.chunk);
	else
		ring_call_answer(ring, id, h->type, from, &m);
	return true;
}
