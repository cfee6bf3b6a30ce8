// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Handing an arc to a neighbour, by the same transfer as to a joiner: the neighbour
 * is offered it, copies it, and owns both when the giver has written down that it
 * does. This is how a node leaves or changes class, and how borders move (balance.c).
 *
 * The two parts may have different epochs. The sum has the greater one; until it holds
 * a lease with that, the owner says which part had a lower one before (@was), so that
 * it does not undo a takeover of that part that it has not heard of.
 */
#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/ring_priv.h>

#include <common/base/minmax.h>
#include <overlay/ring/reconfigure/reconfigure.h>
#include <overlay/ring/transfer/leave.h>

/* Time between two attempts, and for the answer to an offer. */
#define SHIFT_AGAIN_NS (400 * ENV_MS)
#define OFFER_NS       (1000 * ENV_MS)
/* Pause after an offer to a neighbour that is silent or not adjacent. The other one gets its turn. */
#define RETRY_NS       (2 * OFFER_NS)
/* A leave hands over no less than this part of the smaller disk, except at its end. */
#define PART_MIN_DIV   128
/* A blocked leave ends after the first time if the keys no longer fit, or else after the second. */
#define BLOCKED_NS     (30 * ENV_SEC)
#define BLOCKED_MAX_NS (600 * ENV_SEC)
/* Time for the client that polls the leave to get the error. */
#define CANCELLED_NS   (5 * ENV_SEC)

/* Does the arc contain what was taken last? Else its giver has not granted it yet. */
bool ring_taken_whole(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;

	xassert(h->has_arc && h->has_taken);
	return ring_arc_has(&h->arc, ring_key_bytes(&h->taken.arc.start));
}

static bool key_eq(const struct ring_key *a, const struct ring_key *b)
{
	xassert(a && b);
	return bytes_eq(ring_key_bytes(a), ring_key_bytes(b));
}

/* Add to the node's arc what lies right before or right behind it. */
void ring_arc_add(struct ring *ring, const struct ring_arc *part)
{
	struct ring_hard *h = &ring->hard;
	struct ring_arc mine = h->arc;

	xassert(h->has_arc && part->class == mine.class);
	if (part->epoch != mine.epoch && h->replicas >= 3) {
		h->has_was = true;
		h->was = part->epoch > mine.epoch ? mine : *part;
	}
	if (part->epoch > mine.epoch)
		h->arc.epoch = part->epoch;
	if (!part->open && key_eq(&part->end, &mine.start)) {
		h->arc.start = part->start;
	} else {
		h->arc.open = part->open;
		h->arc.end = part->end;
	}
	ring->changes++;
	ring_serving_notify(ring, true);
	/* What the giver has promised to others is not known here. */
	ring->grantor.claims_ns = env_now(ring->env) + ring_lease_wait(ring);
	ring_cover_stop(&ring->lease.renew);
}

/*
 * Who gave a lease had noted no takeover of the old part, and notes none below the new
 * epoch: with floor(r/2) of them there was none, and there will be none.
 */
void ring_was_tick(struct ring *ring)
{
	struct ring_hard *h = &ring->hard;

	xassert(ring->state == RING_OWNER);
	if (!h->has_was || ring->take.save.busy || !ring_leased(ring))
		return;
	h->has_was = false;
	ring->misc_dirty = true;
}

/* Has somebody taken over a part that is now said to have another epoch by consent? */
bool ring_was_passed(const struct ring *ring, const struct ring_note *q,
		     const struct ring_arc *both)
{
	struct ring_arc part;
	struct bytes at;
	uint64_t known;

	xassert(q->arc.class < RING_CLASSES_MAX);
	if (q->claim || !q->has_was || !ring_arc_cut(&q->was, both, &part))
		return false;
	at = ring_key_bytes(&part.start);
	do {
		known = ring_map_get(&ring->map, q->arc.class, at);
		if (known > q->was.epoch && known != q->arc.epoch)
			return true;
	} while (ring_map_next(&ring->map, q->arc.class, at, &at) && ring_arc_has(&part, at));
	return false;
}

/* The neighbour in the same class on the side of the @first keys, or of the last. NULL: none is known. */
static const struct ring_peer *neighbour(const struct ring *ring, bool first)
{
	const struct ring_peer *p = first ? &ring->near.pred : &ring->near.succ[0];
	const struct ring_arc *a = &ring->hard.arc;
	int order;

	xassert(ring->hard.has_arc);
	if (!(first ? ring->near.has_pred : ring->near.succ_n) || p->class != a->class)
		return NULL;
	order = bytes_cmp(ring_key_bytes(&p->key), ring_key_bytes(&a->start));
	return (first ? order < 0 : order > 0) ? p : NULL;
}

/* That neighbour, if it is worth an offer now. */
const struct ring_peer *ring_shift_target(const struct ring *ring, bool first)
{
	const struct ring_peer *p = neighbour(ring, first);
	const struct ring_arc *a = &ring->hard.arc;

	if (!p || env_now(ring->env) < ring->shift.retry_ns[first])
		return NULL;
	return first || (!a->open && key_eq(&p->key, &a->end)) ? p : NULL;
}

/*
 * Is the node free to begin a transfer in which it has a say? Without a lease its arc may have
 * been taken over: by the very neighbour that would get it again, in the same epoch, when
 * somebody else has it by now.
 */
bool ring_shift_free(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;

	xassert(ring->state == RING_OWNER);
	return h->complete && !h->has_taken && !h->has_was && h->granted_n < RING_GRANTED_MAX &&
	       ring->take.phase == TAKE_NONE && !ring->give.active && !ring->give.save.busy &&
	       ring->claim.phase == CLAIM_NONE && !ring->claim.save.busy && ring_leased(ring) &&
	       !ring->repair.status.lost.n &&
	       !reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE);
}

/* Offer @arc, all of the node's or one end of it, with items of @size. */
void ring_shift_offer(struct ring *ring, const struct ring_peer *to, const struct ring_arc *arc,
		      uint64_t size)
{
	struct env_peer peer = { .id = to->id, .addr = to->addr };
	struct wire_ring_offer m = { .grid = ring->hard.grid };

	xassert(ring_shift_free(ring) && !ring->shift.call.active);
	ring_give_offer(ring, &peer, arc);
	m.bytes = usage_bytes_of(ring, size);
	m.has_bytes = m.bytes;
	m.transfer = ring->give.t.id;
	m.arc = ring_arc_wire(&ring->give.t.arc);
	m.query_id = ring_call_start(&ring->shift.call, WIRE_RING_OFFER_ANSWER, OFFER_NS);
	ring_link_send(ring->link, &wire_ring_offer_msg, &m, &peer, true);
}

static void shift_answered(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	const struct wire_ring_offer_answer *a = answer;
	struct ring *ring = call->ctx;

	xassert(ring->state != RING_IDLE);
	if ((a && a->status == WIRE_RING_STATUS_OK) || !ring->give.active || ring->give.granting)
		return;
	if (!a || a->status == WIRE_RING_STATUS_NO_CLASS) {
		const struct ring_peer *pred = neighbour(ring, true);

		ring->shift.retry_ns[pred && xos_id_eq(&pred->id, &ring->give.t.peer.id)] =
			env_now(ring->env) + RETRY_NS;
	}
	ring_give_abort(ring);
}

/* Nobody needs the word of this node any more. */
void ring_left_end(struct ring *ring)
{
	xassert(ring->state == RING_LEFT && !ring->hard.granted_n);
	ring->near.succ_n = 0;
	ring_watch_none(ring);
	if (!ring->shift.rejoin)
		return;
	ring->shift.rejoin = false;
	ring_enter(ring, RING_SEEKING);
	ring_purge_start(ring, ring_join_start);
}

/*
 * Who took the arc does not say that it has it. By now it has given up waiting for this
 * node, or is lost, and then somebody else takes the arc over.
 */
static void left_forget(struct ring *ring)
{
	xassert(ring->state == RING_LEFT);
	if (ring->hard.replicas < 3 || ring->give.active)
		return;
	ring->hard.granted_n = 0;
	ring->misc_dirty = true;
	ring_left_end(ring);
}

/*
 * The bytes that a neighbour gets of a node that hands over its arc: UINT64_MAX for all, or else half of
 * its free space, so that it can pass keys on before it is full. One that is leaving too gets no part.
 */
static uint64_t handover_bytes(const struct ring *ring, bool first)
{
	const struct ring_peer *to = ring_shift_target(ring, first);
	const struct ring_load *load = to ? ring_balance_load(ring, to) : NULL;
	const struct ring_disk disk = usage_disk(ring);
	uint64_t free;

	if (!load)
		return to ? UINT64_MAX : 0;
	free = space_below(&load->disk, SPACE_LIMIT);
	if (free && disk.used <= max_u64(space_below(&load->disk, SPACE_PLANNED), free / 2))
		return UINT64_MAX;
	if (!load->known || free / 2 < min_u64(disk.capacity, load->disk.capacity) / PART_MIN_DIV)
		return 0;
	return free / 2;
}

/* Return: false if no neighbour can take anything now. */
static bool handover_step(struct ring *ring)
{
	bool first = handover_bytes(ring, true) >= handover_bytes(ring, false);
	uint64_t bytes = handover_bytes(ring, first), size = usage_size_of(ring, bytes);
	struct ring_arc part = ring->hard.arc;

	/* Once the rate is known, the neighbours have reported their disks after the last part. */
	if (bytes != UINT64_MAX &&
	    (!size || !ring_demand_known(ring) || !ring_arc_end(ring, size, first, &part) ||
	     ring_live_guarded(ring, &part)))
		return false;
	ring_shift_offer(ring, ring_shift_target(ring, first), &part, size);
	return true;
}

static bool lacks_space(const struct ring *ring, bool first)
{
	return ring_shift_target(ring, first) && handover_bytes(ring, first) != UINT64_MAX;
}

static void leave_blocked(struct ring *ring)
{
	struct ring_shift *s = &ring->shift;
	uint64_t now = env_now(ring->env);

	s->blocked_ns = s->blocked_ns ?: now;
	if (now - s->blocked_ns < (placement_leave_fits(ring) ? BLOCKED_MAX_NS : BLOCKED_NS))
		return;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"the leave is cancelled because the neighbours have no disk space for this node's "
		"keys; add a machine or delete keys");
	ring->placement->count.no_space++;
	s->leaving = false;
	s->cancelled_until_ns = now + CANCELLED_NS;
}

static void shift_fire(void *ctx)
{
	struct ring *ring = ctx;

	if (ring->state == RING_LEFT)
		left_forget(ring);
	if (ring->state != RING_OWNER || !(ring->shift.leaving || placement_departing(ring)))
		return;
	env_timer_set(ring->env, &ring->shift.timer,
		      SHIFT_AGAIN_NS / 2 + env_random_below(ring->env, SHIFT_AGAIN_NS));
	if (!ring_shift_free(ring) || ring->shift.call.active)
		return;
	if (handover_step(ring))
		ring->shift.blocked_ns = 0;
	else if (ring->shift.leaving && (lacks_space(ring, true) || lacks_space(ring, false)))
		leave_blocked(ring);
}

/* Does a member that is down or has a hung disk, and has not been replaced, own the keys on this side? */
static bool side_failed(const struct ring *ring, bool first)
{
	const struct ring_arc *a = &ring->hard.arc;
	struct bytes boundary = ring_key_bytes(first ? &a->start : &a->end);
	bool failed = false;

	for (uint32_t i = 0; i < members_count(ring) && boundary.len; i++) {
		const struct member *m = members_at(ring, i);

		if (m->class != a->class || (m->state != MEMBER_OWNER && m->state != MEMBER_DOWN) ||
		    !bytes_eq(member_bytes(m, first ? MEMBER_END : MEMBER_START), boundary))
			continue;
		if (m->state == MEMBER_OWNER && !m->disk.stalled)
			return false;
		failed = true;
	}
	return failed;
}

static bool neighbours_failed(const struct ring *ring)
{
	bool before = side_failed(ring, true), after = side_failed(ring, false);

	return (before || after) && (before || !ring->hard.arc.start.len) &&
	       (after || ring->hard.arc.open);
}

int ring_leave(struct ring *ring)
{
	/* It could not record the handover. */
	if (ring->disk.stalled && !ring->shift.leaving && ring->state != RING_LEFT)
		return -EIO;
	ring->shift.rejoin = false;
	/* Between two classes, it completes the join first. */
	if (ring->state < RING_OWNER && placement_target(ring) != PLAN_NO_CLASS)
		ring->shift.leaving = true;
	/* Its arc may have been taken over meanwhile: then it has nothing to hand over. */
	if (ring->state == RING_LEFT || (ring->state < RING_OWNER && ring->shift.leaving))
		return 0;
	if (ring->state != RING_OWNER || !ring->hard.complete)
		return -EAGAIN;
	xassert(ring->hard.has_arc);
	if (neighbours_failed(ring) && !ring->give.active) {
		ring->shift.leaving = false;
		return -EHOSTDOWN;
	}
	if (!neighbour(ring, true) && !neighbour(ring, false) && !placement_can_replace(ring)) {
		ring->shift.leaving = false;
		return -EBUSY;
	}
	if (ring->shift.leaving)
		return 0;
	if (env_now(ring->env) < ring->shift.cancelled_until_ns || !placement_leave_fits(ring)) {
		ring->placement->count.no_space++;
		return -ENOSPC;
	}
	env_timer_set(ring->env, &ring->shift.timer, 0);
	ring->shift.blocked_ns = 0;
	ring->shift.leaving = true;
	return 0;
}

int ring_leave_cancel(struct ring *ring)
{
	if (ring->state == RING_LEFT && !ring->shift.rejoin)
		return -EALREADY;
	if (ring->shift.leaving && ring->give.active && !ring->give.granting)
		ring_give_abort(ring);
	ring->shift.leaving = false;
	return 0;
}

bool ring_skip_join(struct ring *ring)
{
	bool founds = ring->cfg.create && !ring->hard.grid;

	if (ring->hard.has_arc || ring->hard.has_taken || founds || ring->cfg.client)
		return false;
	ring->cfg.client = true;
	return true;
}

/* The arc is a neighbour's, or will be when the record of that is durable. */
void ring_left(struct ring *ring)
{
	xassert(!ring->hard.has_arc);
	ring->shift.rejoin = !ring->shift.leaving;
	env_log(ring->env, ENV_INFO, ENV_SUB_OVERLAY, "%s",
		ring->shift.rejoin ? "has handed over its arc" : "has left the ring");
	ring_enter(ring, RING_LEFT);
	ring->shift.leaving = false;
	ring->changes++;
	ring_call_stop(&ring->shift.call);
	ring_cover_stop(&ring->lease.renew);
	ring->lease.held.n = 0;
	ring->grantor.given.n = 0;
	ring->near.has_pred = false;
	ring->near.finger_n = 0;
	env_timer_set(ring->env, &ring->shift.timer, 2 * RING_PENDING_NS);
}

/* May this node have what it is offered? It takes one range at a time, which reserves the space. */
static uint8_t offer_judge(struct ring *ring, const struct ring_arc *arc, uint64_t bytes)
{
	const struct ring_disk disk = usage_disk(ring);
	const struct ring_arc *mine = &ring->hard.arc;

	xassert(ring->state != RING_IDLE);
	if (ring->state != RING_OWNER)
		return WIRE_RING_STATUS_NOT_JOINED;
	if (arc->class != mine->class ||
	    (!arc->open && !key_eq(&arc->end, &mine->start) &&
	     (mine->open || !key_eq(&mine->end, &arc->start))) ||
	    (arc->open && (mine->open || !key_eq(&mine->end, &arc->start))))
		return WIRE_RING_STATUS_NO_CLASS;
	if (!ring_shift_free(ring) || ring->purge.active || ring->take.save.busy)
		return WIRE_RING_STATUS_BUSY;
	if (bytes >= space_below(&disk, SPACE_LIMIT)) {
		ring->placement->count.no_space++;
		return WIRE_RING_STATUS_BUSY;
	}
	return WIRE_RING_STATUS_OK;
}

static void offer_take(struct ring *ring, const struct env_peer *from,
		       const struct wire_ring_offer *q)
{
	struct wire_ring_offer_answer a = { .grid = ring->hard.grid, .query_id = q->query_id };
	struct ring_transfer *t = &ring->take.t;
	struct ring_arc arc;

	ring_arc_get(&arc, &q->arc);
	if (ring->take.phase == TAKE_NONE || t->id != q->transfer ||
	    !xos_id_eq(&t->peer.id, &from->id)) {
		a.status = offer_judge(ring, &arc, q->bytes);
		if (a.status == WIRE_RING_STATUS_OK) {
			*t = (struct ring_transfer){ .id = q->transfer, .peer = *from, .arc = arc };
			ring_copy_start(ring);
		}
	}
	xassert(a.status || ring->take.phase != TAKE_NONE);
	ring_link_send(ring->link, &wire_ring_offer_answer_msg, &a, from, true);
}

void ring_shift_init(struct ring *ring)
{
	xassert(!ring->shift.leaving);
	ring->shift.timer.fire = shift_fire;
	ring->shift.timer.ctx = ring;
	ring_call_init(&ring->shift.call, ring, shift_answered, ring);
}

bool ring_shift_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ring_offer_answer a;
	struct wire_ring_offer q;

	xassert(from);
	if (h->type == WIRE_RING_OFFER) {
		if (wire_ring_offer_body_decode(h, &q))
			ring->count.strange++;
		else if (ring_grid_ok(ring, q.grid))
			offer_take(ring, from, &q);
		return true;
	}
	if (h->type == WIRE_RING_OFFER_ANSWER) {
		if (wire_ring_offer_answer_body_decode(h, &a))
			ring->count.strange++;
		else if (ring_grid_ok(ring, a.grid))
			ring_call_answer(ring, a.query_id, h->type, from, &a);
		return true;
	}
	return false;
}
