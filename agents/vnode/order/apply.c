// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What becomes of committed entries, and of the operations that wait for them.
 */
#include <vnode/order/order_priv.h>
#include <vnode/order/replay.h>

/* --- operations ------------------------------------------------------------------ */

bool op_begin(struct order_group *g, struct order_op *op, enum oop_state state)
{
	struct order *o = g->o;

	xassert(op->done && op->state == OOP_IDLE);
	if (o->ops == o->cfg.ops_max) {
		o->stats.refused++;
		return false;
	}
	o->ops++;
	op->group = g;
	op->state = (uint8_t)state;
	op->index = 0;
	op->session = 0;
	op->seq = 0;
	cds_list_add_tail(&op->node, &g->ops);
	return true;
}

void op_finish(struct order_op *op, enum order_status status, uint64_t index)
{
	struct order_group *g = op->group;

	cds_list_del(&op->node);
	op->state = OOP_DONE;
	op->status = (uint8_t)status;
	op->index = index;
	cds_list_add_tail(&op->node, &g->o->done);
	order_touch(g);
}

static void tell(struct order_op *op, enum order_status status, struct bytes reply)
{
	struct order *o = op->group->o;

	cds_list_del(&op->node);
	o->ops--;
	op->state = OOP_IDLE;
	op->done(op, status, op->index, reply);
}

/* The end of a request that its session has seen, with what is remembered of it. */
static void tell_reply(struct order_op *op)
{
	struct orequest r;

	/* A key that is gone was applied all the same. */
	if (!session_request(op->group, op->session, op->group->applied.time, &r))
		tell(op, op->session & ORDER_KEY ? ORDER_FORGOTTEN : ORDER_NO_SESSION,
		     bytes_of(NULL, 0));
	else if (r.seq != op->seq)
		tell(op, ORDER_STALE, bytes_of(NULL, 0));
	else if (r.state != OSESSION_REPLIED)
		tell(op, ORDER_FORGOTTEN, bytes_of(NULL, 0));
	else
		tell(op, ORDER_OK, r.reply);
}

void ops_tell(struct order *o)
{
	while (!cds_list_empty(&o->done)) {
		struct order_op *op = cds_list_first_entry(&o->done, struct order_op, node);

		if (op->status == ORDER_OK && op->session)
			tell_reply(op);
		else
			tell(op, (enum order_status)op->status, bytes_of(NULL, 0));
	}
}

void ops_abort(struct order_group *g, bool all, enum order_status status)
{
	struct order_op *op, *next;

	cds_list_for_each_entry_safe(op, next, &g->ops, node) {
		bool entry = op->state == OOP_APPLY || op->state == OOP_CHANGE;

		if (all || (entry && op->index > g->commit) || op->state == OOP_CHANGE)
			op_finish(op, status, 0);
	}
}

void ops_replaced(struct order_group *g)
{
	struct order_op *op, *next;

	cds_list_for_each_entry_safe(op, next, &g->ops, node) {
		if (op->state == OOP_APPLY || op->state == OOP_REPLY || op->state == OOP_CHANGE)
			op_finish(op, ORDER_UNKNOWN, 0);
	}
}

void order_cancel(struct order_op *op)
{
	if (op->state == OOP_IDLE)
		return;
	cds_list_del(&op->node);
	op->group->o->ops--;
	op->state = OOP_IDLE;
}

static struct order_op *op_at(struct order_group *g, uint64_t index)
{
	struct order_op *op;

	cds_list_for_each_entry(op, &g->ops, node) {
		if (op->state == OOP_APPLY && op->index == index)
			return op;
	}
	return NULL;
}

/* --- proposals ------------------------------------------------------------------- */

/* What is new leaves a quarter of the entries and half of the bytes to what is under way. */
bool apply_room(const struct order_group *g, size_t bytes, enum order_room room)
{
	uint64_t entries = ORDER_RESERVE_ENTRIES, data = ORDER_RESERVE_BYTES + 2 * ORDER_DATA_MAX;

	if (room == ORDER_ROOM_NEW) {
		entries += (g->o->cfg.log_entries - entries) / 4;
		data += (g->log.size - data) / 2;
	} else if (room == ORDER_ROOM_LAST) {
		entries /= 2;
		data -= ORDER_DATA_MAX;
	}
	return olog_room(&g->log, bytes, entries, data);
}

/*
 * Have enough of the others room as well? Each makes its own snapshots. One that is silent, or
 * is sent a snapshot, takes no part in commits.
 */
static bool others_have_room(const struct order_group *g)
{
	uint64_t now = env_now(g->o->env), patience = 2 * order_election_ns(g);
	uint32_t bits = 0;

	for (uint32_t i = 0; i < g->members.n; i++) {
		const struct oprogress *p = &g->progress[i];
		bool counts = !p->full && p->send != OSEND_SNAPSHOT && now - p->heard_ns < patience;

		bits |= (uint32_t)(p->tag == g->tag || counts) << i;
	}
	return members_quorum(&g->members, bits);
}

bool order_roomy(const struct order_group *g)
{
	return apply_room(g, 0, ORDER_ROOM_NEW) && others_have_room(g);
}

static enum order_status may_propose(struct order_group *g, size_t bytes, enum order_room room)
{
	struct order *o = g->o;

	if (MUTANT(order_clients_fill_log))
		room = ORDER_ROOM_INNER;
	if (!g->open)
		return ORDER_CLOSED;
	if (g->role != ORDER_LEADER)
		return ORDER_NOT_LEADER;
	if (bytes > ORDER_DATA_MAX)
		return ORDER_TOO_LARGE;
	if (!apply_room(g, bytes, room) || (room == ORDER_ROOM_NEW && !others_have_room(g))) {
		o->stats.log_full++;
		snap_want(g);
		return ORDER_BUSY;
	}
	if (g->lead.transfer || o->read_only ||
	    (g->uncommitted && g->uncommitted + bytes > o->cfg.uncommitted_bytes)) {
		o->stats.refused++;
		return ORDER_BUSY;
	}
	return ORDER_OK;
}

void order_append_own(struct order_group *g, uint8_t kind, const struct order_request *r)
{
	struct oentry e = {
		.term = g->term,
		.session = r->session,
		.seq = r->seq,
		.ident = r->ident,
		.keep = r->keep,
		.kind = kind,
	};

	e.time = oclock_stamp(g);
	olog_push(&g->log, &e, r->data);
	g->uncommitted += r->data.len;
	g->batch.urgent = true;
	order_touch(g);
}

static enum order_status propose(struct order_group *g, uint8_t kind, const struct order_request *r,
				 struct order_op *op)
{
	enum order_status status = may_propose(g, r->data.len, r->room);
	bool urgent = g->batch.urgent || r->room != ORDER_ROOM_NEW;

	if (status != ORDER_OK)
		return status;
	if (!op_begin(g, op, OOP_APPLY))
		return ORDER_BUSY;
	order_append_own(g, kind, r);
	g->batch.urgent = urgent;
	g->o->stats.proposed++;
	op->index = g->log.last;
	op->session = r->session;
	op->seq = r->seq;
	op->ident = r->ident;
	return ORDER_OK;
}

uint64_t order_append(struct order_group *g, struct bytes data)
{
	bool urgent = g->batch.urgent;

	if (may_propose(g, data.len, ORDER_ROOM_NEW) != ORDER_OK)
		return 0;
	order_append_own(g, WIRE_ORDER_KIND_DATA, &(struct order_request){ .data = data });
	g->batch.urgent = urgent;
	g->o->stats.proposed++;
	return g->log.last;
}

enum order_status order_session_open(struct order_group *g, uint64_t owner, struct order_op *op)
{
	return propose(g, WIRE_ORDER_KIND_SESSION, &(struct order_request){ .ident.owner = owner },
		       op);
}

enum order_status order_propose(struct order_group *g, const struct order_request *r,
				struct order_op *op)
{
	enum order_status status;
	struct orequest last;

	if (!g->open)
		return ORDER_CLOSED;
	if (r->session && !r->seq)
		return ORDER_BAD;
	xassert(!r->keep.seconds || (r->session & ORDER_KEY && g->o->cfg.keytab.capacity));
	if (!r->session || g->snaps.restoring ||
	    !session_request(g, r->session, r->keep.seconds ? order_time(g) : g->applied.time,
			     &last) ||
	    last.state == OSESSION_NEW)
		return propose(g, WIRE_ORDER_KIND_DATA, r, op);
	status = session_check(session_find(g, r->session), r->seq, r->ident);
	if (status != ORDER_OK)
		return status;
	if (r->session & ORDER_KEY && r->seq != last.seq)
		return ORDER_STALE;
	if (r->seq > last.seq)
		return propose(g, WIRE_ORDER_KIND_DATA, r, op);
	if (r->seq < last.seq)
		return ORDER_STALE;
	/* It was applied: there is, or will be, a reply. */
	if (!op_begin(g, op, OOP_REPLY))
		return ORDER_BUSY;
	g->o->stats.duplicates++;
	op->session = r->session;
	op->seq = r->seq;
	if (last.state != OSESSION_WORKING)
		op_finish(op, ORDER_OK, 0);
	return ORDER_OK;
}

/* --- applying -------------------------------------------------------------------- */

/*
 * An operation whose entry has not been applied may be another request with the same number.
 * Unless the session shows that it is not, its own entry decides.
 */
static bool takes_reply(const struct order_op *op)
{
	const struct osession *s;

	if (op->state != OOP_APPLY || !op->ident.print)
		return op->state == OOP_APPLY || op->state == OOP_REPLY;
	s = session_find(op->group, op->session);
	return s && s->seq == op->seq && session_check(s, op->seq, op->ident) == ORDER_OK;
}

static struct order_op *op_of_request(struct order_group *g, uint64_t session, uint64_t seq)
{
	struct order_op *op;

	cds_list_for_each_entry(op, &g->ops, node) {
		if (op->session == session && op->seq == seq && takes_reply(op))
			return op;
	}
	return NULL;
}

static void remember(const struct order_group *g, struct osession *s, struct bytes reply)
{
	s->state = OSESSION_REPLIED;
	s->reply_len = (uint32_t)reply.len;
	if (reply.len > g->o->cfg.reply_max) {
		s->state = OSESSION_FORGOTTEN;
		s->reply_len = 0;
	} else if (reply.len) {
		memcpy(s->reply, reply.data, reply.len);
	}
}

void order_reply(struct order_group *g, uint64_t session, uint64_t seq, struct bytes reply)
{
	struct osession *s = session ? session_find(g, session) : NULL;
	struct order_op *op;

	if (!session)
		return;
	if (s && s->seq == seq && s->state == OSESSION_WORKING)
		remember(g, s, reply);
	if (session & ORDER_KEY)
		keytab_reply(&g->keytab, session, seq, reply);
	/*
	 * Also when the log has forgotten the session meanwhile, or it went on. Whoever is told
	 * may begin and cancel others.
	 */
	while ((op = op_of_request(g, session, seq)))
		tell(op, ORDER_OK, reply);
}

/* What becomes of a request with a session; ORDER_BUSY: the service is. */
static enum order_status apply_request(struct order_group *g, const struct order_entry *e,
				       struct order_ident ident)
{
	struct osession *s = session_find(g, e->session), was;
	enum order_status status = session_check(s, e->seq, ident);
	bool key = e->session & ORDER_KEY;

	if (status != ORDER_OK)
		return status;
	if (!s && key)
		s = session_open_key(g, e->session, e->index);
	if (!s)
		return ORDER_NO_SESSION;
	s->used = e->index;
	if (e->seq == s->seq && !MUTANT(order_no_dedupe)) {
		g->o->stats.duplicates++;
		return ORDER_OK;
	}
	if (key ? s->state != OSESSION_NEW : e->seq < s->seq)
		return ORDER_STALE;
	if (!key && e->seq > s->seq + 1)
		return ORDER_GAP;
	was = *s;
	s->seq = e->seq;
	s->ident.print = ident.print;
	s->state = OSESSION_WORKING;
	if (g->service->apply(g->ctx, e))
		return ORDER_OK;
	*s = was;
	return ORDER_BUSY;
}

static enum order_status apply_keyed(struct order_group *g, const struct order_entry *e,
				     const struct order_keep *keep)
{
	struct keytab *t = &g->keytab;
	struct orequest r;

	if (keep->seconds && !t->started)
		session_move_keys(g, keep, e->time_ns);
	if (keytab_find(t, e->session, e->time_ns, &r) && !MUTANT(order_no_dedupe)) {
		g->o->stats.duplicates += r.seq == e->seq;
		return r.seq == e->seq ? ORDER_OK : ORDER_STALE;
	}
	if (!keep->seconds || session_find(g, e->session))
		return apply_request(g, e, (struct order_ident){});
	if (!keytab_admits(t, keep, e->time_ns)) {
		g->o->stats.keys_refused++;
		return ORDER_KEYS_FULL;
	}
	r = (struct orequest){ .seq = e->seq, .state = OSESSION_WORKING };
	keytab_add(t, e->session, &r, keep, e->time_ns);
	if (g->service->apply(g->ctx, e))
		return ORDER_OK;
	keytab_undo(t, e->session);
	return ORDER_BUSY;
}

static enum order_status apply_data(struct order_group *g, const struct oentry *e, uint64_t index)
{
	struct order_entry shown = {
		.index = index,
		.term = e->term,
		.time_ns = e->time,
		.session = e->session,
		.seq = e->seq,
		.data = olog_data(&g->log, e),
	};

	if (e->session & ORDER_KEY && e->seq && g->o->cfg.keytab.capacity)
		return apply_keyed(g, &shown, &e->keep);
	if (e->session)
		return apply_request(g, &shown, e->ident);
	return g->service->apply(g->ctx, &shown) ? ORDER_OK : ORDER_BUSY;
}

static void apply_members(struct order_group *g, const struct oentry *e, uint64_t index)
{
	struct order_members m;
	struct order_op *op, *next;

	xassert(!members_decode(olog_data(&g->log, e), &m));
	members_committed(g, &m, index);
	cds_list_for_each_entry_safe(op, next, &g->ops, node) {
		if (op->state == OOP_CHANGE && op->index <= index && !members_joint(&m))
			op_finish(op, ORDER_OK, index);
	}
}

/* The operation that brought the entry, when it was ordered here. */
static void applied_op(struct order_group *g, const struct oentry *e, uint64_t index,
		       enum order_status status)
{
	struct order_op *op = op_at(g, index);
	struct orequest r;

	if (!op)
		return;
	if (status == ORDER_OK && e->session && session_request(g, e->session, e->time, &r) &&
	    r.state == OSESSION_WORKING)
		op->state = OOP_REPLY;
	else
		op_finish(op, status, index);
}

static bool apply_one(struct order_group *g)
{
	uint64_t index = g->applied.index + 1;
	const struct oentry *e = olog_at(&g->log, index);
	enum order_status status = ORDER_OK;

	if (e->kind == WIRE_ORDER_KIND_DATA)
		status = apply_data(g, e, index);
	else if (e->kind == WIRE_ORDER_KIND_SESSION)
		session_open(g, index, e->ident.owner);
	else if (e->kind == WIRE_ORDER_KIND_MEMBERS)
		apply_members(g, e, index);
	if (status == ORDER_BUSY)
		return false;
	g->applied.index = index;
	g->applied.term = e->term;
	g->applied.time = e->time;
	g->o->stats.applied++;
	keytab_reap(&g->keytab, &e->keep, e->time);
	applied_op(g, e, index, status);
	return true;
}

void apply_run(struct order_group *g)
{
	uint32_t n = 0;

	if (g->applied.paused || g->install.diverged || !g->open)
		return;
	if (g->snaps.restoring && !snap_restore_run(g))
		return;
	xassert(g->commit <= g->log.last);
	while (g->applied.index < g->commit && !g->install.diverged && n++ < ORDER_APPLY_TURN) {
		if (!apply_one(g)) {
			g->applied.paused = true;
			return;
		}
		/* A service that is seldom still may be so between any two entries. */
		if (!apply_room(g, 0, ORDER_ROOM_NEW))
			snap_want(g);
	}
	if (g->applied.index < g->commit)
		order_touch(g);
	if (g->applied.index > g->snaps.wanted_at + g->o->cfg.log_entries / 8 || snap_due(g))
		snap_want(g);
}

void order_resume(struct order_group *g)
{
	g->applied.paused = false;
	order_touch(g);
}

bool order_entry_data(const struct order_group *g, uint64_t index, struct bytes *data)
{
	const struct oentry *e;

	if (index < g->log.first || index > g->log.last)
		return false;
	e = olog_at(&g->log, index);
	*data = e->kind == WIRE_ORDER_KIND_DATA && !e->session ? olog_data(&g->log, e) :
								 bytes_of(NULL, 0);
	return true;
}

bool order_peek(const struct order_group *g, uint64_t index, struct bytes *data)
{
	*data = bytes_of(NULL, 0);
	if (index > g->commit || g->snaps.restoring)
		return false;
	return index <= g->applied.index || order_entry_data(g, index, data);
}
