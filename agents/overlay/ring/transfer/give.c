// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The giver's side of a transfer. Until its record is durable the giver is the
 * owner and may give up at any time; from then on the joiner is, and the
 * record stays until the joiner says that it holds its own.
 */
#include <overlay/ring/stream/source.h>

#include <overlay/ring/reconfigure/reconfigure.h>

void ring_give_abort(struct ring *ring)
{
	struct ring_give *g = &ring->give;

	xassert(g->active && !g->granting);
	g->active = false;
	env_timer_cancel(ring->env, &g->timer);
	ring->count.transfers_aborted++;
}

static void give_fire(void *ctx)
{
	struct ring *ring = ctx;

	xassert(ring->give.active);
	if (ring->give.granting)
		return;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"a node stopped responding; the key transfer to it is aborted");
	ring_give_abort(ring);
}

/*
 * Let another node have a part of what this one holds, or all of it: it is frozen until
 * the copy starts (live.c), and stays this node's until the other one has copied it and that is written down.
 */
void ring_give_offer(struct ring *ring, const struct env_peer *to, const struct ring_arc *arc)
{
	struct ring_give *g = &ring->give;

	xassert(!g->active && ring->hard.granted_n < RING_GRANTED_MAX);
	g->active = true;
	g->granting = false;
	g->sent = 0;
	ring_live_offer(ring);
	usage_transfer_starts(ring);
	g->t = (struct ring_transfer){ .peer = *to, .arc = *arc };
	while (!g->t.id)
		g->t.id = env_random(ring->env);
	env_timer_set(ring->env, &g->timer, RING_GIVE_NS);
}

/* Which part of what this node holds the sender of @q would get. */
static enum wire_ring_status give_choose(struct ring *ring, const struct wire_ring_join *q,
					 struct ring_arc *out)
{
	const struct ring_hard *h = &ring->hard;
	uint8_t class = q->class;
	struct ring_arc basis;

	xassert(h->has_arc);
	memset(out, 0, sizeof(*out));
	out->class = class;
	if (h->custody & (1u << class)) {
		out->open = true;
		out->epoch = RING_EPOCH_FIRST;
		return WIRE_RING_STATUS_OK;
	}
	/* Nothing is split before every class has a node. */
	if (!h->complete || class != h->arc.class)
		return WIRE_RING_STATUS_NO_CLASS;
	ring_arc_get(&basis, &q->basis);
	if (q->has_basis && ring_basis_part(ring, &basis, out) &&
	    usage_part_fits(ring, out, q->capacity))
		return WIRE_RING_STATUS_OK;
	if (!usage_split(ring, q->capacity, &out->start))
		return WIRE_RING_STATUS_NO_CLASS;
	out->open = h->arc.open;
	out->end = h->arc.end;
	/* By consent: what the old owner took, the new one holds. The epoch stays. */
	out->epoch = h->arc.epoch;
	return WIRE_RING_STATUS_OK;
}

/*
 * A joiner that was given something earlier, and now has nothing, has lost it:
 * its arc was taken over, or will be.
 */
static void give_forget(struct ring *ring, const struct xos_id *id)
{
	struct ring_hard *h = &ring->hard;
	uint32_t i = 0;

	xassert(h->granted_n <= RING_GRANTED_MAX);
	if (ring->give.granting)
		return;
	while (i < h->granted_n) {
		if (!xos_id_eq(&h->granted[i].peer.id, id)) {
			i++;
			continue;
		}
		h->granted[i] = h->granted[--h->granted_n];
		ring->misc_dirty = true;
	}
}

static enum wire_ring_status give_begin(struct ring *ring, const struct env_peer *from,
					const struct wire_ring_join *q)
{
	struct ring_give *g = &ring->give;
	struct ring_arc arc;
	enum wire_ring_status status;

	xassert(q->class < RING_CLASSES_MAX);
	if (!bytes_eq(q->grid_name, bytes_str(ring->cfg.grid)))
		return WIRE_RING_STATUS_WRONG_GRID;
	if (ring->state != RING_OWNER)
		return WIRE_RING_STATUS_NOT_JOINED;
	if (ring->hard.replicas >= 3)
		give_forget(ring, &from->id);
	for (uint32_t i = 0; i < ring->hard.granted_n; i++) {
		if (xos_id_eq(&ring->hard.granted[i].peer.id, &from->id))
			return WIRE_RING_STATUS_MEMBER;
	}
	for (uint32_t i = 0; i < ring->near.succ_n; i++) {
		if (xos_id_eq(&ring->near.succ[i].id, &from->id))
			return WIRE_RING_STATUS_MEMBER;
	}
	if (g->active && !g->granting && xos_id_eq(&g->t.peer.id, &from->id)) {
		/* It begins anew: so does the transfer, under another number. */
		ring_give_abort(ring);
	}
	/* Who wants to leave takes joiners, too: it may need one to leave to. */
	if (g->active || ring->hard.granted_n == RING_GRANTED_MAX ||
	    reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_PREPARE) ||
	    ring->claim.phase != CLAIM_NONE || ring->take.phase != TAKE_NONE ||
	    ring->hard.has_was ||
	    (ring->repair.status.lost.n && !MUTANT(repair_loss_transferred))) {
		ring->count.transfers_refused++;
		return WIRE_RING_STATUS_BUSY;
	}
	status = give_choose(ring, q, &arc);
	if (status)
		return status;
	if (ring_live_guarded(ring, &arc)) {
		ring->count.transfers_refused++;
		return WIRE_RING_STATUS_BUSY;
	}
	ring_give_offer(ring, from, &arc);
	return WIRE_RING_STATUS_OK;
}

static void give_join(struct ring *ring, const struct env_peer *from,
		      const struct wire_ring_join *q)
{
	struct wire_ring_join_answer a = {
		.grid = ring->hard.grid,
		.query_id = q->query_id,
		.replicas = ring->hard.replicas,
	};

	a.status = (uint8_t)give_begin(ring, from, q);
	a.has_replicas = ring->hard.replicas != 0;
	if (!a.status) {
		xassert(ring->give.active);
		a.transfer = ring->give.t.id;
		a.arc = ring_arc_wire(&ring->give.t.arc);
		a.has_transfer = true;
		a.has_arc = true;
	}
	ring_link_send(ring->link, &wire_ring_join_answer_msg, &a, from, false);
}

static bool give_matches(const struct ring *ring, const struct env_peer *from, uint64_t transfer)
{
	xassert(from);
	return ring->give.active && ring->give.t.id == transfer &&
	       xos_id_eq(&ring->give.t.peer.id, &from->id);
}

static void give_pull(struct ring *ring, const struct env_peer *from,
		      const struct wire_ring_pull *q)
{
	struct wire_ring_chunk a = { .query_id = q->query_id, .transfer = q->transfer };
	const struct copy_envelope envelope = { &wire_ring_chunk_msg, &a, &a.stream,
						&a.has_stream };
	struct copy_job job = { ring, from, q->query_id,
				.page = { .from = q->from, .changes = q->changes } };
	uint8_t horizon[RING_HORIZON_LEN];
	int err;

	if (ring->state != RING_OWNER)
		return;
	if (!give_matches(ring, from, q->transfer) || ring->give.granting ||
	    !ring_arc_has(&ring->give.t.arc, q->from)) {
		a.status = WIRE_RING_STATUS_UNKNOWN;
		ring_link_send(ring->link, &wire_ring_chunk_msg, &a, from, true);
		return;
	}
	err = copy_job_begin(&job, q->stream);
	if (err > 0)
		err = ring_live_chunk(&job, q);
	if (err == -EIO)
		ring_fail(ring, "cannot read the store");
	if (err)
		return;
	env_timer_set(ring->env, &ring->give.timer, RING_GIVE_NS + job.request.patience * ENV_MS);
	a.horizon = ring_horizon_wire(ring, horizon);
	a.has_horizon = true;
	ring->give.sent += copy_job_respond(&job, &envelope);
}

static void give_answer(struct ring *ring, const struct env_peer *to, uint64_t query_id,
			uint64_t transfer, enum wire_ring_status status, const struct ring_arc *arc)
{
	struct wire_ring_epoch map[RING_SEGS_MAX];
	struct wire_ring_peer succ[RING_SUCC_MAX];
	uint8_t progress[PROGRESS_LIST_MAX];
	struct history_wire history;
	struct wire_ring_grant a = {
		.query_id = query_id,
		.transfer = transfer,
		.status = (uint8_t)status,
		.complete = ring->hard.complete,
		.succ = { .v = succ, .n = ring_succ_wire(ring, succ) },
		.map = { .v = map },
		.confirmed = ring_history_export(ring, &ring->history.confirmed, history.confirmed),
		.sealed = ring_history_export(ring, &ring->history.sealed, history.sealed),
		.progress = ring_progress_export(&ring->link->progress, progress),
		.has_progress = !MUTANT(progress_not_passed_on),
	};
	struct ring_peer self;

	xassert(ring->state != RING_IDLE);
	if (ring->state == RING_OWNER) {
		self = ring_self(ring);
		a.self = ring_peer_wire(&self);
		a.has_self = true;
	}
	if (arc && !MUTANT(ring_map_not_given))
		a.map.n = ring_map_wire(ring, arc, map);
	ring_link_send(ring->link, &wire_ring_grant_msg, &a, to, false);
}

/* The record is durable: the joiner owns the arc. */
static void give_granted(struct ring *ring)
{
	struct ring_give *g = &ring->give;
	struct ring_peer p = { .id = g->t.peer.id, .addr = g->t.peer.addr };

	if (!g->granting)
		return;
	xassert(g->active);
	g->active = false;
	g->granting = false;
	ring->count.transfers_given++;
	give_answer(ring, &g->t.peer, g->commit_id, g->t.id, WIRE_RING_STATUS_OK, &g->t.arc);
	p.class = g->t.arc.class;
	p.key = g->t.arc.start;
	/* The node before this one got the first keys: that is not where it begins. */
	if (!ring->hard.has_arc || p.class != ring->hard.arc.class ||
	    bytes_cmp(ring_key_bytes(&p.key), ring_key_bytes(&ring->hard.arc.start)) > 0)
		ring_offer(ring, &p, true);
	members_heard(ring, &p.id, &p.addr);
	ring->items = ring_arc_count(ring);
	ring_purge_start(ring, NULL);
	ring_stabilize_soon(ring);
	ring_renew_soon(ring);
}

/* A part of the arc is gone, or all of it. */
static void give_cut(struct ring_hard *h, const struct ring_arc *part)
{
	xassert(h->has_arc && part->class == h->arc.class);
	if (!ring_arc_without(&h->arc, part)) {
		h->has_arc = false;
		h->has_was = false;
	}
	/*
	 * What this node took last is its own long since, whether or not its giver knows. After a restart
	 * it must not ask for that again, which would now be the part that is gone.
	 */
	if (h->has_taken)
		h->taken.arc = h->arc;
}

/* Write down that the arc belongs to the joiner: the point of no return. */
static void give_grant(struct ring *ring, uint64_t query_id)
{
	struct ring_give *g = &ring->give;
	struct ring_hard *h = &ring->hard, old;

	xassert(g->active && !g->granting && h->granted_n < RING_GRANTED_MAX);
	if (g->save.busy)
		return;
	g->live.frozen = g->live.closed = true;
	old = *h;
	h->granted[h->granted_n++] = g->t;
	if (h->custody & (1u << g->t.arc.class)) {
		h->custody &= (uint8_t) ~(1u << g->t.arc.class);
		h->complete = !h->custody;
	} else {
		give_cut(h, &g->t.arc);
		ring->basis.kept &= h->has_arc;
	}
	if (ring_save_start(ring, &g->save, give_granted)) {
		*h = old;
		return;
	}
	ring->changes++;
	if (MUTANT(ring_giver_keeps_serving)) {
		h->arc = old.arc;
		h->has_arc = true;
	}
	if (!h->has_arc)
		ring_left(ring);
	g->granting = true;
	g->commit_id = query_id;
	env_timer_cancel(ring->env, &g->timer);
	if (MUTANT(ring_grant_before_durable))
		give_answer(ring, &g->t.peer, query_id, g->t.id, WIRE_RING_STATUS_OK, &g->t.arc);
}

/* Who has no arc any more still has to answer for what it gave away. */
static bool give_speaks(const struct ring *ring)
{
	xassert(ring->hard.granted_n <= RING_GRANTED_MAX);
	if (ring->state == RING_LEFT && MUTANT(ring_leaver_silent))
		return false;
	return ring->state == RING_OWNER || ring->state == RING_LEFT || ring->hard.granted_n;
}

static void give_commit(struct ring *ring, const struct env_peer *from,
			const struct wire_ring_commit *q)
{
	xassert(from);
	if (!give_speaks(ring))
		return;
	if (give_matches(ring, from, q->transfer)) {
		if (ring->give.granting)
			ring->give.commit_id = q->query_id;
		else
			give_grant(ring, q->query_id);
		return;
	}
	for (uint32_t i = 0; i < ring->hard.granted_n; i++) {
		const struct ring_transfer *t = &ring->hard.granted[i];

		if (t->id == q->transfer && xos_id_eq(&t->peer.id, &from->id)) {
			give_answer(ring, from, q->query_id, q->transfer, WIRE_RING_STATUS_OK,
				    &t->arc);
			return;
		}
	}
	give_answer(ring, from, q->query_id, q->transfer, WIRE_RING_STATUS_UNKNOWN, NULL);
}

void ring_granted_drop(struct ring *ring, uint64_t transfer, const struct xos_id *target)
{
	struct ring_hard *h = &ring->hard;

	xassert(h->granted_n <= RING_GRANTED_MAX);
	for (uint32_t i = 0; i < h->granted_n; i++) {
		if (h->granted[i].id != transfer || !xos_id_eq(&h->granted[i].peer.id, target))
			continue;
		h->granted[i] = h->granted[--h->granted_n];
		ring->misc_dirty = true;
		break;
	}
	if (ring->state == RING_LEFT && !h->granted_n)
		ring_left_end(ring);
}

static void give_settled(struct ring *ring)
{
	const struct ring_give *g = &ring->give;
	struct wire_ring_settle_answer a = { .query_id = g->settled_id, .transfer = g->settled.id };

	xassert(!g->save.busy);
	ring_link_send(ring->link, &wire_ring_settle_answer_msg, &a, &g->settled.peer, false);
}

/*
 * The joiner holds its record: this node's is no longer needed. Once answered nobody settles it again,
 * so it must not come back with a restart.
 */
static void give_settle(struct ring *ring, const struct env_peer *from,
			const struct wire_ring_settle *q)
{
	struct wire_ring_settle_answer a = { .query_id = q->query_id, .transfer = q->transfer };
	struct ring_give *g = &ring->give;

	if (!give_speaks(ring) || (g->granting && give_matches(ring, from, q->transfer)))
		return;
	ring_granted_drop(ring, q->transfer, &from->id);
	if (!ring->misc_dirty && !ring->misc.busy && !g->save.busy) {
		ring_link_send(ring->link, &wire_ring_settle_answer_msg, &a, from, false);
		return;
	}
	/* While another record is being written the joiner has to ask again. */
	if (g->save.busy || ring_save_start(ring, &g->save, give_settled))
		return;
	ring->misc_dirty = false;
	g->settled_id = q->query_id;
	g->settled = (struct ring_transfer){ .id = q->transfer, .peer = *from };
}

/* The arc is lost: so is the transfer. */
void ring_give_stop(struct ring *ring)
{
	struct ring_give *g = &ring->give;

	xassert(g->timer.fire);
	g->active = false;
	g->granting = false;
	env_timer_cancel(ring->env, &g->timer);
}

void ring_give_init(struct ring *ring)
{
	xassert(!ring->give.active);
	ring->give.timer.fire = give_fire;
	ring->give.timer.ctx = ring;
}

bool ring_give_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_ring_join join;
		struct wire_ring_pull pull;
		struct wire_ring_commit commit;
		struct wire_ring_settle settle;
	} m;
	int err;

	xassert(from && h);
	switch (h->type) {
	case WIRE_RING_JOIN:
		err = wire_ring_join_body_decode(h, &m.join);
		if (!err && level_admits(ring, from, m.join.level))
			give_join(ring, from, &m.join);
		break;
	case WIRE_RING_PULL:
		err = wire_ring_pull_body_decode(h, &m.pull);
		if (!err)
			give_pull(ring, from, &m.pull);
		break;
	case WIRE_RING_COMMIT:
		err = wire_ring_commit_body_decode(h, &m.commit);
		if (!err)
			give_commit(ring, from, &m.commit);
		break;
	case WIRE_RING_SETTLE:
		err = wire_ring_settle_body_decode(h, &m.settle);
		if (!err)
			give_settle(ring, from, &m.settle);
		break;
	default:
		return false;
	}
	if (err)
		ring->count.strange++;
	return true;
}
