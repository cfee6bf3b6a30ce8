// SPDX-License-Identifier: GPL-2.0-or-later
/* Each control connection is a session of the runner (kv/runner/session.h). This file keeps its messages. */
#include "write_order.h"

#include <errno.h>
#include <stdlib.h>

#include <common/base/bounds.h>

/* @hold keeps the connection from being read while @session is full. */
struct write_order {
	struct kv_session session;
	struct control_client *client;
	struct control_wait hold;
};

_Static_assert(sizeof(struct write_order) <= CONTROL_STATE_BYTES, "it is the client's state");

/* A write that its handler has not seen. */
struct queued_write {
	struct request req;
	struct kv_write write;
	const struct dispatch_row *row;
	size_t len;
	uint8_t msg[] counted_by(len);
};

static struct write_order *order_of(struct kv_session *s)
{
	return caa_container_of(s, struct write_order, session);
}

static struct queued_write *queued_of(struct kv_write *w)
{
	return caa_container_of(w, struct queued_write, write);
}

static void write_admitted(void *ctx)
{
	struct queued_write *q = ctx;

	kv_session_admitted(&q->write);
}

static void write_admit(struct kv_write *w, size_t batch_bytes)
{
	struct queued_write *q = queued_of(w);

	request_move(&q->req, request_queue_of(QUEUE_WRITE, batch_bytes ?: q->len), 1,
		     write_admitted);
}

static void write_release(struct kv_write *w)
{
	budget_return(&queued_of(w)->req.claim);
}

static void write_start(struct kv_write *w)
{
	struct queued_write *q = queued_of(w);

	request_dispatch(&q->req, q->row, bytes_of(q->msg, q->len));
}

static void write_end(struct kv_write *w, int status, bool started)
{
	static const char abandoned[] =
		"an earlier write of this connection failed while this one waited for it; "
		"nothing was done; see 'xosctl status'";

	request_end(&queued_of(w)->req, status, started ? request_key_text(status) : abandoned);
}

/* A write is cancelled only at shutdown, or while it or its batch waits for admission. */
static void write_cancel(struct request *req)
{
	kv_session_cancel(&((struct queued_write *)req)->write);
}

/* A full queue is dropped with its client, because nothing accounts for its memory any more. */
static void closed_while_full(void *ctx)
{
	kv_session_failed(ctx, -ECONNRESET);
}

static void session_full(struct kv_session *s, bool full)
{
	struct write_order *o = order_of(s);

	if (full) {
		o->hold = (struct control_wait){ .drained = closed_while_full, .ctx = s };
		control_hold(o->client, &o->hold);
	} else if (o->hold.node.next) {
		control_release(o->client, &o->hold);
	}
}

static void session_pin(struct kv_session *s, bool pinned)
{
	if (pinned)
		control_client_get(order_of(s)->client);
	else
		control_client_put(order_of(s)->client);
}

void write_order_init(struct requests *all)
{
	static const struct kv_session_ops ops = {
		.admit = write_admit,
		.release = write_release,
		.start = write_start,
		.end = write_end,
		.full = session_full,
		.pin = session_pin,
		.alloc = calloc,
		.free = free,
	};

	kv_sessions_init(&all->sessions, env_uv_env(all->env), node_txns(all->node), &ops);
}

/* A write runs alone if its handler would refuse it, or has to give its value a header. */
static enum kv_write_kind write_decode(struct queued_write *q, uint16_t type)
{
	struct bytes msg = bytes_of(q->msg, q->len);
	struct kv_write *w = &q->write;
	struct wire_ctl_key_put put;
	struct wire_ctl_key_del del;

	if (type == WIRE_CTL_TXN)
		return KV_TXN;
	if (type == WIRE_CTL_KEY_PUT && !wire_ctl_key_put_decode(msg, &put)) {
		w->key = put.key;
		w->value = put.value;
	} else if (type == WIRE_CTL_KEY_DEL && !wire_ctl_key_del_decode(msg, &del)) {
		w->key = del.key;
	}
	if (!w->key.len || dht_key_reserved(w->key) ||
	    request_write_denied(q->req.client, w->key) ||
	    value_stored_len(w->key, w->value) != w->value.len)
		return KV_ALONE;
	return type == WIRE_CTL_KEY_PUT ? KV_PUT : KV_DELETE;
}

void write_order_admit(struct requests *all, struct control_client *client,
		       const struct dispatch_row *row, struct bytes msg)
{
	struct write_order *o = control_client_state(client);
	bool txn = row->msg->type == WIRE_CTL_TXN;
	struct queued_write *q;

	/* If it waits for admission, the connection is not read, so no later write can pass it. */
	if (kv_session_ready(&o->session, txn) || (txn && !request_txn_writes(msg))) {
		request_admit(all, client, QUEUE_WRITE, row, msg);
		return;
	}
	q = request_new(all, client, control_number(msg), sizeof(*q) + msg.len, write_cancel,
			false);
	if (!q)
		return;
	q->req.ordered = true;
	q->row = row;
	q->len = msg.len;
	memcpy(q->msg, msg.data, msg.len);
	q->write.kind = write_decode(q, row->msg->type);
	/* A request that came in fragments fills the queue: the hold keeps its claim on the server's memory. */
	q->write.bytes = msg.len > CONTROL_MSG_MAX ? WRITE_QUEUE_BYTES : msg.len;
	o->client = client;
	kv_session_submit(&all->sessions, &o->session, &q->write);
}

void write_order_enter(struct request *req, bool txn)
{
	struct write_order *o = control_client_state(req->client);

	req->ordered = true;
	req->session = &o->session;
	kv_session_enter(req->session, txn);
}
