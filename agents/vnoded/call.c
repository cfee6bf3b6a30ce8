// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Calls of clients. The vnoded that a client speaks to brings the call to the
 * leader of the group and tries again as long as that is safe: while nothing was
 * done, or always with a session, whose requests take effect once. A client's key does
 * the same for its lifetime, and a key without one until the log may have evicted it.
 */
#include "call_impl.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <vnode/lifecycle/lifecycle.h>

static void call_try(void *ctx);

/* Tickets are random, but their lowest bit is set. */
static uint64_t ticket_hash(uint64_t ticket)
{
	return ticket >> 1;
}

/* Applied index of the local replica, or the highest that a member has reported; else 0. */
static uint64_t applied(const struct call *c)
{
	struct replica *r = replica_by_id(c->d, c->q.group);
	const struct place *p = r ? NULL : place_by_group(c->d, c->q.group);

	return r ? replica_applied(r) : p ? p->applied : 0;
}

static uint8_t *keep(uint8_t *at, struct bytes *text, size_t missing)
{
	if (text->len)
		memcpy(at, text->data, text->len);
	*text = bytes_of(at, text->len + missing);
	return at + text->len;
}

/* @missing: bytes of the arguments that a peer has yet to send. */
static struct call *call_new(struct vnoded *d, const struct call_request *q, size_t missing)
{
	size_t args = q->args.len + missing, large = args > WIRE_VH_ARGS_MAX ? args : 0;
	size_t len = args + q->operation.len + q->http.len + q->name.len;
	bool fits = d->by_ticket.n < VNODED_CALLS_MAX &&
		    d->call_bytes + large <= VNODED_CALL_BYTES_MAX;
	struct call *c = fits ? calloc(1, sizeof(*c) + len) : NULL;
	uint8_t *at;

	if (!c) {
		d->calls_full++;
		return NULL;
	}
	c->d = d;
	c->q = *q;
	c->q.extended = q->extended || large;
	at = keep(keep(c->memory, &c->q.args, missing), &c->q.operation, 0);
	keep(keep(at, &c->q.http, 0), &c->q.name, 0);
	c->large = (struct call_large){ .bytes = large,
					.missing = missing,
					.progress_ns = env_now(env_of(c)) };
	d->call_bytes += large;
	/* never the number of a call of an earlier life of this or of another vnoded */
	c->ticket = env_random(env_uv_env(d->agent.env)) | 1;
	c->since_ns = env_now(env_of(c));
	c->started_ns = c->since_ns;
	c->timer.fire = call_try;
	c->timer.ctx = c;
	c->first = q->session & ORDER_KEY ? applied(c) : 0;
	cds_list_add_tail(&c->node, &d->calls);
	index_add(&d->by_ticket, &c->by_ticket, ticket_hash(c->ticket));
	return c;
}

void call_free(struct call *c)
{
	env_timer_cancel(env_of(c), &c->timer);
	if (c->ordered)
		order_cancel(&c->op);
	if (c->client)
		control_client_put(c->client);
	cds_list_del(&c->node);
	index_del(&c->d->by_ticket, &c->by_ticket);
	if (c->of_peer)
		index_del(&c->d->by_peer_ticket, &c->by_peer_ticket);
	if (!c->d->by_ticket.n) {
		index_clear(&c->d->by_ticket);
		index_clear(&c->d->by_peer_ticket);
	}
	c->d->call_bytes -= c->large.bytes;
	call_drop_reply(c);
	free(c);
}

static uint8_t answer_room[WIRE_VH_REPLY_MAX + 1024];

static void answer_client(void *ctx, const struct wire_vn_answer *a)
{
	struct buf b = buf_of(answer_room, sizeof(answer_room));
	struct call *c = ctx;
	struct wire_vctl_reply m = { .seq = c->seq,
				     .index = a->index,
				     .result = a->result,
				     .error = a->error,
				     .data = a->data,
				     .reply_dropped = a->reply_dropped };

	if (a->result == WIRE_VN_RESULT_NO_GROUP && c->q.name.len) {
		control_done(c->client, c->seq, -ENOENT, VNODED_NOT_FOUND);
		return;
	}
	/* An HTTP client may have used the same key first. */
	call_response(&m.error, &m.data, &(struct wire_vh_response){ .status = 0 });
	if (m.data.len > WIRE_VH_REPLY_MAX) {
		m.data.len = 0;
		m.error = EMSGSIZE;
	}
	xassert(!wire_vctl_reply_encode(&m, &b));
	if (!control_send(c->client, buf_bytes(&b)))
		control_done(c->client, c->seq, 0, NULL);
}

void call_answer_peer(struct vnoded *d, const struct env_peer *peer, const struct wire_vn_answer *a)
{
	struct buf b = buf_of(answer_room, sizeof(answer_room));

	xassert(!wire_vn_answer_encode(a, &b));
	env_send(env_uv_env(d->agent.env), &peer->addr, ENV_STREAM, buf_bytes(&b));
}

static void call_end(struct call *c, const struct wire_vn_answer *a)
{
	struct wire_vn_answer to_peer = *a;

	if (!c->done && a->data.len > WIRE_VH_REPLY_MAX) {
		if (call_offer_reply(c, a))
			return;
		to_peer = (struct wire_vn_answer){ .index = a->index, .error = ENOBUFS };
	}
	to_peer.ticket = c->peer_ticket;
	if (c->done)
		histogram_add(&c->d->call_latency, env_now(env_of(c)) - c->started_ns);
	if (c->done)
		c->done(c->ctx, a);
	else
		call_answer_peer(c->d, &c->peer, &to_peer);
	call_free(c);
}

void call_result(struct call *c, enum wire_vn_result result)
{
	struct wire_vn_answer a = { .result = result };

	call_end(c, &a);
}

/* --- at the leader ---------------------------------------------------------------------- */

static enum wire_vn_result result_of(enum order_status s)
{
	switch (s) {
	case ORDER_OK:
	case ORDER_FORGOTTEN:
		return WIRE_VN_RESULT_OK;
	case ORDER_NOT_LEADER:
		return WIRE_VN_RESULT_NOT_LEADER;
	case ORDER_BUSY:
	case ORDER_KEYS_FULL:
		return WIRE_VN_RESULT_BUSY;
	case ORDER_NO_SESSION:
		return WIRE_VN_RESULT_NO_SESSION;
	case ORDER_STALE:
	case ORDER_GAP:
	case ORDER_REUSED:
	case ORDER_NOT_OWNER:
	case ORDER_BAD:
	case ORDER_TOO_LARGE:
		return WIRE_VN_RESULT_BAD;
	default:
		return WIRE_VN_RESULT_UNKNOWN;
	}
}

static uint32_t error_of(enum order_status s)
{
	switch (s) {
	case ORDER_FORGOTTEN:
		return EMSGSIZE;
	case ORDER_KEYS_FULL:
		return EDQUOT;
	case ORDER_REUSED:
		return EEXIST;
	case ORDER_NOT_OWNER:
		return EACCES;
	default:
		return 0;
	}
}

/* Each key that is forgotten took an entry; half of them are for what was not heard of here. */
bool call_key_kept(const struct vnoded *d, uint64_t before, uint64_t now)
{
	return now < before + (d->config.keys_max + 1) / 2;
}

static bool has_client_key(const struct call *c)
{
	return c->q.session & ORDER_KEY && !c->q.own_key;
}

static bool key_lasts(const struct call *c)
{
	const struct replica *r = replica_by_id(c->d, c->q.group);

	return has_client_key(c) && r && revision_keeps_keys(r, c->first);
}

/* May it be asked again when it may have been ordered? */
static bool safe(const struct call *c)
{
	bool forgotten = c->q.session & ORDER_KEY && !key_lasts(c) &&
			 !call_key_kept(c->d, c->first, applied(c));

	return call_repeatable(c) && !forgotten;
}

/* This try did nothing. */
static bool in_vain(enum wire_vn_result result)
{
	return result == WIRE_VN_RESULT_NOT_LEADER || result == WIRE_VN_RESULT_BUSY;
}

/* A change of the members takes its time; only when there is no leader it is given up. */
static void found_leader(struct call *c)
{
	if (c->q.kind == CALL_CHANGE)
		c->since_ns = env_now(env_of(c));
}

/* Is it safe, and of use, to try again? */
static bool again(const struct call *c, enum wire_vn_result result)
{
	if ((!c->done && !c->relayed) || env_now(env_of(c)) - c->since_ns > GIVE_UP_NS)
		return false;
	/* A leader that has removed its own replica: the one here will hear of the next. */
	if (result == WIRE_VN_RESULT_NO_GROUP && replica_by_id(c->d, c->q.group))
		result = WIRE_VN_RESULT_NOT_LEADER;
	return (in_vain(result) || result == WIRE_VN_RESULT_UNKNOWN) && (!c->maybe || safe(c));
}

void call_settle(struct call *c, const struct wire_vn_answer *a)
{
	struct wire_vn_answer last = *a;

	c->sent = false;
	c->large.term = 0;
	c->maybe = c->maybe || a->result == WIRE_VN_RESULT_UNKNOWN;
	if (a->error != ENOTRECOVERABLE && a->error != EDQUOT && again(c, a->result)) {
		env_timer_set(env_of(c), &c->timer, RETRY_NS);
		return;
	}
	/* the last try did nothing, but one before may have */
	if ((in_vain(a->result) || a->result == WIRE_VN_RESULT_NO_GROUP) && c->maybe &&
	    !c->read_only && c->q.kind != CALL_READ)
		last.result = WIRE_VN_RESULT_UNKNOWN;
	call_end(c, &last);
}

/* Should another one lead before it is done the reply may be given there. */
static void nested_ordered(struct call *c)
{
	struct replica *r = replica_by_id(c->d, c->q.group);

	if (!c->q.chain.n || !r)
		return;
	c->term = r->term;
	env_timer_set(env_of(c), &c->timer, AGAIN_NS);
}

/* Return: true when it is being done here. */
static bool nested_waits(struct call *c, const struct replica *r)
{
	if (!c->term || c->term != r->term || r->role != ORDER_LEADER) {
		c->term = 0;
		return false;
	}
	env_timer_set(env_of(c), &c->timer, AGAIN_NS);
	return true;
}

static void ordered(struct order_op *op, enum order_status status, uint64_t index,
		    struct bytes reply)
{
	struct wire_vn_answer a = { .index = index, .result = result_of(status) };
	struct call *c = op->ctx;
	struct wire_vn_reply m;
	size_t len;

	c->ordered = false;
	/* it is ordered; call_replied() has the rest */
	if (status == ORDER_OK && call_is_request(c) && !c->q.session) {
		nested_ordered(c);
		return;
	}
	a.reply_dropped = status == ORDER_FORGOTTEN;
	a.error = error_of(status);
	if (status == ORDER_OK && call_is_request(c) && !wire_frame_len(reply, &len) &&
	    len <= reply.len && !wire_vn_reply_decode(bytes_of(reply.data, len), &m)) {
		a.result = m.result;
		a.error = m.error;
		a.data = len < reply.len ? bytes_of(reply.data + len, reply.len - len) : m.data;
	}
	call_settle(c, &a);
}

/* Does a request of this very virtual node wait for it? */
static bool calls_back(const struct call *c)
{
	for (uint32_t i = 0; i < c->q.chain.n; i++) {
		if (c->q.chain.v[i].group == c->q.group)
			return true;
	}
	return false;
}

/* Members of revision 1 would ignore the head. */
static struct bytes http_of(const struct call *c, const struct replica *r)
{
	return vnode_keyed(r->core) ? c->q.http : bytes_of(NULL, 0);
}

static bool is_get(const struct call *c, const struct replica *r)
{
	return c->q.kind == CALL_READ && http_of(c, r).len;
}

static struct order_keep keep_of(const struct call *c, const struct replica *r)
{
	const struct vnoded_config *config = &c->d->config;

	if (!has_client_key(c) || !revision_keeps_keys(r, replica_applied(r)))
		return (struct order_keep){};
	return (struct order_keep){ .seconds = (uint32_t)config->idempotency_minutes * 60,
				    .limit = (uint32_t)config->idempotency_keys,
				    .caller = c->q.caller };
}

static struct order_ident ident_of(const struct call *c, const struct replica *r)
{
	if (!c->q.owner || !revision_keeps_keys(r, replica_applied(r)))
		return (struct order_ident){};
	return (struct order_ident){ c->q.owner, order_print(c->q.operation, c->q.args) };
}

static enum order_status call_order(struct call *c, struct replica *r)
{
	enum order_status status = c->large.bytes ? call_upload(c, r) : ORDER_OK;
	struct wire_vn_request m = { .ticket = c->ticket,
				     .operation = c->q.operation,
				     .args = c->large.bytes ? bytes_of(NULL, 0) : c->q.args,
				     .http = http_of(c, r),
				     .has_http = http_of(c, r).len != 0,
				     .upload = c->large.upload,
				     .has_upload = c->large.bytes != 0,
				     .length = (uint32_t)c->q.args.len,
				     .has_length = c->large.bytes != 0,
				     .callers = { .v = c->q.chain.v, .n = c->q.chain.n },
				     .has_ended_before = c->q.chain.n,
				     .ended_before = c->q.chain.ended_before };
	static uint8_t room[WIRE_VH_PENDING_MAX];
	struct buf b = buf_of(room, sizeof(room));
	struct order_request q = { .session = c->q.session,
				   .seq = c->q.number,
				   .data = c->q.args,
				   .room = calls_back(c) ? ORDER_ROOM_INNER : ORDER_ROOM_NEW };

	if (status != ORDER_OK)
		return status;
	memset(&c->op, 0, sizeof(c->op));
	c->op.done = ordered;
	c->op.ctx = c;
	if (c->q.kind == CALL_SESSION)
		return order_session_open(r->group, ident_of(c, r).owner, &c->op);
	if (call_is_request(c)) {
		if (!c->large.bytes && !vnode_admit(r->core))
			return ORDER_BUSY;
		if (wire_vn_request_encode(&m, &b))
			return ORDER_TOO_LARGE;
		q.data = buf_bytes(&b);
		q.keep = keep_of(c, r);
		q.ident = ident_of(c, r);
	}
	return order_propose(r->group, &q, &c->op);
}

struct call *call_find(struct vnoded *d, uint64_t ticket)
{
	struct call *c;

	index_for_each_hash(c, &d->by_ticket, ticket_hash(ticket), by_ticket) {
		if (c->ticket == ticket)
			return c;
	}
	return NULL;
}

void call_replied(struct vnoded *d, const struct vnode_answer *a)
{
	struct wire_vn_answer m = {
		.index = a->index, .result = a->result, .error = a->error, .data = a->data
	};
	struct call *c = call_find(d, a->ticket);

	if (c && !c->large.reply)
		call_end(c, &m);
}

/* --- read-only operations, at any replica ------------------------------------------------ */

/* What was committed when the call came is applied here. */
static void read_ready(struct order_op *op, enum order_status status, uint64_t index,
		       struct bytes reply)
{
	struct wire_vn_answer a = { .result = WIRE_VN_RESULT_NOT_LEADER };
	struct call *c = op->ctx;
	struct replica *r = replica_by_id(c->d, c->q.group);

	c->ordered = false;
	if (status != ORDER_OK || !r) {
		call_settle(c, &a);
		return;
	}
	if (vnode_read(r->core, c->ticket, c->q.operation, is_get(c, r))) {
		hostio_hurry(&r->host);
		return;
	}
	c->by_log = true;
	env_timer_set(env_of(c), &c->timer, 0);
}

/* Return: true when it is tried here. */
static bool call_read(struct call *c, struct replica *r)
{
	if (!call_is_request(c) || c->q.session)
		return false;
	c->read_only = vnode_read_only(r->core, c->q.operation, is_get(c, r));
	if (c->by_log || c->sent || c->q.extended || absence_holds(r) ||
	    !vnode_reads(r->core, c->q.operation, is_get(c, r)))
		return false;
	memset(&c->op, 0, sizeof(c->op));
	c->op.done = read_ready;
	c->op.ctx = c;
	c->ordered = order_read(r->group, &c->op) == ORDER_OK;
	return c->ordered;
}

bool call_read_get(struct vnoded *d, uint64_t ticket, struct vnode_query *query)
{
	struct call *c = call_find(d, ticket);

	if (!c)
		return false;
	*query = (struct vnode_query){ c->q.operation, c->q.args,
				       http_of(c, replica_by_id(d, c->q.group)) };
	return true;
}

void call_read_done(struct vnoded *d, const struct vnode_answer *a)
{
	struct call *c = call_find(d, a->ticket);

	if (!c)
		return;
	if (a->result != WIRE_VN_RESULT_BUSY) {
		call_replied(d, a);
		return;
	}
	/* not from inside the container */
	c->by_log = true;
	env_timer_set(env_of(c), &c->timer, 0);
}

/* --- on the way to the leader ----------------------------------------------------------- */

void call_send(struct call *c, const struct xos_addr *to)
{
	struct wire_vn_call m = {
		.ticket = c->ticket,
		.group = c->q.group,
		.kind = c->q.extended && c->q.kind == CALL_REQUEST ? CALL_EXTENDED : c->q.kind,
		.session = c->q.session,
		.number = c->q.number,
		.operation = c->q.operation,
		.args = bytes_of(c->q.args.data, c->large.bytes ? WIRE_VH_ARGS_MAX : c->q.args.len),
		.length = (uint32_t)c->q.args.len,
		.has_length = c->large.bytes != 0,
		.http = c->q.http,
		.has_http = c->q.http.len != 0,
		.relay = c->first,
		.has_relay = c->q.name.len != 0,
		.repeated = c->q.name.len && c->maybe,
		.first = c->first,
		.has_first = c->expires,
		.caller = c->q.caller,
		.has_caller = has_client_key(c),
		.own_key = c->q.own_key,
		.owner = c->q.owner,
		.has_owner = c->q.owner != 0,
		.callers = { .v = c->q.chain.v, .n = c->q.chain.n },
		.has_ended_before = c->q.chain.n,
		.ended_before = c->q.chain.ended_before,
	};
	static uint8_t room[WIRE_VH_PENDING_MAX];
	struct buf b = buf_of(room, sizeof(room));

	if (wire_vn_call_encode(&m, &b)) {
		call_result(c, WIRE_VN_RESULT_BAD);
		return;
	}
	c->sent = !env_send(env_of(c), to, ENV_STREAM, buf_bytes(&b));
	c->sent_to = *to;
	env_timer_set(env_of(c), &c->timer, c->sent ? AGAIN_NS : RETRY_NS);
}

/* To send it again could have it done again; whoever has it says when it is not there. */
void call_ask_whether(struct call *c)
{
	struct wire_vn_check m = { .ticket = c->ticket };
	uint8_t room[64];
	struct buf b = buf_of(room, sizeof(room));

	xassert(!wire_vn_check_encode(&m, &b));
	env_send(env_of(c), &c->sent_to, ENV_STREAM, buf_bytes(&b));
	env_timer_set(env_of(c), &c->timer, AGAIN_NS);
}

/* It was sent on and nothing came back yet. Return: true when it has to go on waiting, or ended. */
static bool call_waits(struct call *c, const struct order_member *leader, bool known)
{
	bool same = known && xos_addr_eq(&leader->addr, &c->sent_to);

	if (!c->sent)
		return false;
	if (same && (!safe(c) || c->q.kind == CALL_CHANGE)) {
		found_leader(c);
		call_ask_whether(c);
		return true;
	}
	c->maybe = true;
	if (safe(c))
		return false;
	/* another one leads, and nobody knows what the first one did */
	call_result(c, WIRE_VN_RESULT_UNKNOWN);
	return true;
}

static void call_change(struct call *c, struct replica *r)
{
	struct wire_vn_change m;

	if (r->role != ORDER_LEADER) {
		struct wire_vn_answer a = { .result = WIRE_VN_RESULT_NOT_LEADER };

		call_settle(c, &a);
	} else if (wire_vn_change_decode(c->q.args, &m) || (!m.has_add && !m.has_remove)) {
		call_result(c, WIRE_VN_RESULT_BAD);
	} else {
		/* it waits here now, not for a leader of before */
		c->sent = false;
		change_begin(r, c->ticket, &m);
	}
}

/* Return: true when the operation may change something, or nobody knows yet. */
static bool call_changes(struct call *c, struct replica *r)
{
	struct wire_vn_answer a = { .result = WIRE_VN_RESULT_BUSY };

	if (c->q.kind != CALL_READ || vnode_read_only(r->core, c->q.operation, is_get(c, r)))
		return false;
	if (vnode_described(r->core))
		a.result = WIRE_VN_RESULT_CHANGES;
	call_settle(c, &a);
	return true;
}

/*
 * Revision 1 knows no HTTP heads or long bodies, and only from revision 5 do keys have a lifetime
 * and sessions an owner.
 * Return: true while the leader moves the group on.
 */
static bool call_too_new(struct call *c, struct replica *r)
{
	bool needs_secret = (c->q.http.len || c->q.extended) && !vnode_keyed(r->core);

	if (!needs_secret && !((has_client_key(c) || c->q.owner) && revision_pending(r)))
		return false;
	call_settle(c, &(struct wire_vn_answer){ .result = WIRE_VN_RESULT_BUSY });
	return true;
}

/*
 * This copy may have waited in a hung machine while another one was executed. The index lets a
 * sender that has sent no other copy try again. Return: true if the call has ended.
 */
static bool call_expired(struct call *c)
{
	if (!c->expires || safe(c))
		return false;
	call_end(c, &(struct wire_vn_answer){ .result = c->maybe ? WIRE_VN_RESULT_UNKNOWN :
								   WIRE_VN_RESULT_NOT_LEADER,
					      .index = applied(c) });
	return true;
}

static void call_try(void *ctx)
{
	struct wire_vn_answer a = { .result = WIRE_VN_RESULT_NOT_LEADER };
	struct call *c = ctx;
	struct replica *r = replica_by_id(c->d, c->q.group);
	struct order_member leader;
	enum order_status s;
	bool known;

	if (call_transfer(c))
		return;
	if (c->lost) {
		c->lost = false;
		a.result = WIRE_VN_RESULT_UNKNOWN;
		call_settle(c, &a);
		return;
	}
	if (!r) {
		call_remote(c);
		return;
	}
	if (nested_waits(c, r))
		return;
	known = order_leader(r->group, &leader);
	if (call_waits(c, &leader, known) || call_expired(c) || call_read(c, r))
		return;
	if (r->role != ORDER_LEADER && (c->done || c->relayed) && known) {
		call_send(c, &leader.addr);
		return;
	}
	if (c->q.kind == CALL_CHANGE) {
		call_change(c, r);
		return;
	}
	if (r->role == ORDER_LEADER && leader_refuses(r, &c->q, &a)) {
		call_settle(c, &a);
		return;
	}
	if (r->role == ORDER_LEADER && (call_too_new(c, r) || call_changes(c, r)))
		return;
	s = call_order(c, r);
	c->ordered = s == ORDER_OK;
	/* what was asked of a leader before is of no interest any more: nothing may begin it again */
	c->sent = false;
	a.result = result_of(s);
	a.error = error_of(s);
	if (c->ordered)
		c->large.term = 0;
	else if (!c->large.bytes || s != ORDER_BUSY || !call_upload_waits(c))
		call_settle(c, &a);
}

void call_from_client(struct vnoded *d, struct control_client *client, uint32_t seq,
		      const struct call_request *q)
{
	struct call *c = call_new(d, q, 0);

	if (!c) {
		control_done(client, seq, -ENOBUFS, "too many calls are in progress; try again");
		return;
	}
	c->done = answer_client;
	c->ctx = c;
	c->client = control_client_get(client);
	c->seq = seq;
	call_try(c);
}

struct call *call_begin(struct vnoded *d, const struct call_request *q, call_done_fn done,
			void *ctx)
{
	struct wire_vn_answer busy = { .result = WIRE_VN_RESULT_BUSY };
	struct call *c = call_new(d, q, 0);
	uint64_t ticket;

	if (!c) {
		done(ctx, &busy);
		return NULL;
	}
	c->done = done;
	c->ctx = ctx;
	ticket = c->ticket;
	call_try(c);
	return call_find(d, ticket);
}

void call_cancel(struct call *c)
{
	call_free(c);
}

struct call *call_of_peer(struct vnoded *d, const struct env_peer *from, uint64_t ticket)
{
	struct call *c;

	index_for_each_hash(c, &d->by_peer_ticket, ticket_hash(ticket), by_peer_ticket) {
		if (c->peer_ticket == ticket && xos_id_eq(&c->peer.id, &from->id))
			return c;
	}
	return NULL;
}

void call_check(struct vnoded *d, const struct env_peer *from, const struct wire_vn_check *m)
{
	struct wire_vn_answer unknown = { .ticket = m->ticket, .result = WIRE_VN_RESULT_UNKNOWN };
	struct call *c = call_of_peer(d, from, m->ticket);

	if (c)
		call_offer_again(c);
	else
		call_answer_peer(d, from, &unknown);
}

void call_from_peer(struct vnoded *d, const struct env_peer *from, const struct wire_vn_call *m)
{
	struct call_request q = { .kind = m->kind == CALL_EXTENDED ? CALL_REQUEST : m->kind,
				  .extended = m->kind == CALL_EXTENDED,
				  .http = m->http,
				  .group = m->group,
				  .session = m->session,
				  .number = m->number,
				  .owner = m->owner,
				  .caller = m->caller,
				  .own_key = m->own_key,
				  .operation = m->operation,
				  .args = m->args };
	struct wire_vn_answer busy = { .ticket = m->ticket, .result = WIRE_VN_RESULT_BUSY };
	size_t missing = m->length > m->args.len ? m->length - m->args.len : 0, pos = 0;
	struct call *c = call_of_peer(d, from, m->ticket);

	/* It is sent again while nothing comes back. */
	if (c) {
		call_offer_again(c);
		return;
	}
	while (q.chain.n < WIRE_VH_CALLERS_MAX &&
	       wire_vh_caller_list_next(&m->callers, &pos, &q.chain.v[q.chain.n]))
		q.chain.n++;
	q.chain.ended_before = m->ended_before;
	if (m->kind <= CALL_PROGRAM &&
	    m->length <= (m->kind == CALL_EXTENDED ? WIRE_VH_BODY_MAX : 0))
		c = call_new(d, &q, missing);
	if (!c) {
		call_answer_peer(d, from, &busy);
		return;
	}
	c->peer = *from;
	c->peer_ticket = m->ticket;
	c->of_peer = true;
	index_add(&d->by_peer_ticket, &c->by_peer_ticket, ticket_hash(m->ticket));
	c->relayed = m->has_relay;
	c->maybe = m->repeated;
	/* A long call takes many entries, and a hung machine cannot fetch the rest of it later. */
	c->expires = (m->has_relay || m->has_first) && m->session & ORDER_KEY && !c->large.bytes;
	if (m->repeated || c->expires)
		c->first = m->has_relay ? m->relay : m->first;
	if (c->maybe && !safe(c))
		call_result(c, WIRE_VN_RESULT_UNKNOWN);
	else
		call_try(c);
}

void call_answered(struct vnoded *d, const struct wire_vn_answer *m)
{
	struct call *c = call_find(d, m->ticket);
	struct wire_vn_answer a = *m;

	if (!c || !c->sent)
		return;
	if (m->has_length) {
		call_fetch_reply(c, m);
		return;
	}
	call_drop_reply(c);
	call_remote_answered(c, &a);
	call_settle(c, &a);
}

void calls_of_client_end(struct vnoded *d, struct control_client *client)
{
	struct call *c, *next;

	cds_list_for_each_entry_safe(c, next, &d->calls, node) {
		if (c->client == client)
			call_free(c);
	}
}

void calls_again(struct vnoded *d, uint64_t group)
{
	struct call *c;

	cds_list_for_each_entry(c, &d->calls, node) {
		if (c->sent && c->q.group == group)
			env_timer_set(env_of(c), &c->timer, 0);
	}
}

/* Each is told by its timer: this comes from inside the log, or the container. */
void calls_lost(struct vnoded *d, uint64_t group)
{
	struct call *c;

	cds_list_for_each_entry(c, &d->calls, node) {
		if (c->q.group != group || c->sent || env_timer_armed(&c->timer) ||
		    c->q.kind == CALL_CHANGE)
			continue;
		if (c->ordered)
			order_cancel(&c->op);
		c->ordered = false;
		c->lost = true;
		env_timer_set(env_of(c), &c->timer, 0);
	}
}

void calls_changed(struct vnoded *d, uint64_t group, const struct wire_vn_answer *a)
{
	struct call *c, *next;

	cds_list_for_each_entry_safe(c, next, &d->calls, node) {
		if (c->q.kind != CALL_CHANGE || c->q.group != group || c->sent ||
		    env_timer_armed(&c->timer))
			continue;
		found_leader(c);
		call_settle(c, a);
	}
}

void calls_end(struct vnoded *d, uint64_t group)
{
	struct call *c, *next;

	cds_list_for_each_entry_safe(c, next, &d->calls, node) {
		if (!group || c->q.group == group)
			call_result(c, WIRE_VN_RESULT_UNKNOWN);
	}
}
