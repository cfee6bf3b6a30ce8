// SPDX-License-Identifier: GPL-2.0-or-later
/* Reads a response from the server, and forwards it. */
#include "internal.h"

#define MALFORMED "the response of the server is malformed, or its header is too long"

static void forward_body(void *exchange, struct bytes data)
{
	struct exchange *x = exchange;

	x->body_bytes += data.len;
	x->down->body(x, data);
}

void proxy_response_expect(struct exchange *x)
{
	http1_init(&x->in.parser,
		   head_method_is(&x->request, "HEAD") ? HTTP1_HEAD_RESPONSE : HTTP1_RESPONSE,
		   &x->response, (struct http1_sink){ forward_body, x });
	x->in.parser.trailer = &x->in.trailer;
}

static bool closed(const struct upstream *u)
{
	return u->conn.eof || u->conn.dead;
}

bool proxy_response_wanted(const struct exchange *x)
{
	return conn_can_read(&x->upstream->conn) &&
	       conn_input(&x->upstream->conn).len < PROXY_WINDOW;
}

void proxy_response_ready(void *exchange, int events)
{
	struct exchange *x = exchange;
	struct conn *conn = &x->upstream->conn;
	size_t before = conn_input(conn).len, n;

	proxy_client_wake(x->client);
	if (!(events & ENV_UV_READ) || !proxy_response_wanted(x))
		return;
	do {
		conn_read(conn);
		n = conn_input(conn).len - before;
	} while (conn->in.len == conn->in.cap && n < 2 * PROXY_WINDOW && conn_can_read(conn));
}

static void complete(struct exchange *x)
{
	bool reusable = x->in.parser.keep_alive && x->out.done && !x->out.eof && !x->tunnel;

	upstream_put(x->upstream, reusable && login_reserve(x));
	x->upstream = NULL;
	x->delivered = true;
	x->state = EXCHANGE_DONE;
	head_drop_hop_fields(&x->in.trailer);
}

static void forward_head(struct exchange *x)
{
	const struct proxy_ops *ops = x->client->proxy->ops;
	unsigned int status = x->response.status;
	bool final = status >= 200 || status == 101, has_body = x->in.parser.state == HTTP1_BODY;
	uint32_t attempt = x->attempts;

	if (status < 100 || (status == 101 && !x->out.upgrade)) {
		exchange_fail(x, 502, MALFORMED);
		return;
	}
	head_drop_hop_fields(&x->response);
	if (status < 200 || status == 204)
		x->response.has_length = false;
	if (final && ops->response)
		ops->response(x);
	if (!x->upstream || x->attempts != attempt)
		return;
	x->tunnel = status == 101;
	if (final) {
		x->state = EXCHANGE_RESPONDING;
		queue_drop(&x->out.replay, &x->client->proxy->spares);
	}
	if (final && ops->head)
		ops->head(x);
	if (!x->continued && x->down->head(x, has_body))
		exchange_fail(x, 502, MALFORMED);
	else if (!final)
		proxy_response_expect(x);
	else if (!has_body && !x->tunnel)
		complete(x);
}

static void connection_ended(struct exchange *x)
{
	const struct upstream *u = x->upstream;
	/* A server that refuses a body without reading it causes a reset when it closes. */
	bool refused = x->response.status >= 300 && (x->out.chunked || x->request.length);
	bool orderly = !u->conn.dead && !u->write_closed;

	if (x->state == EXCHANGE_RESPONDING && !u->grpc && (orderly || refused))
		http1_eof(&x->in.parser);
	if (x->in.parser.state == HTTP1_DONE)
		complete(x);
	else
		exchange_lost(x);
}

static size_t client_space(struct exchange *x)
{
	if (x->continued && x->state == EXCHANGE_WAITING)
		return PROXY_WINDOW;
	return x->client->paused ? 0 : proxy_space(x->down->queued(x));
}

bool proxy_response_step(struct exchange *x)
{
	struct bytes in = conn_input(&x->upstream->conn);
	struct http1 *p = &x->in.parser;
	size_t space;
	ssize_t used;

	if (!in.len && !closed(x->upstream))
		return false;
	space = client_space(x);
	if (!in.len && space) {
		connection_ended(x);
		return true;
	}
	in.len = MIN(in.len, space);
	if (!in.len)
		return false;
	used = (ssize_t)in.len;
	if (x->tunnel)
		forward_body(x, in);
	else if (x->upstream->grpc)
		used = grpc_read(x->upstream->grpc, in);
	else
		used = (ssize_t)http1_parse(p, in);
	if (used < 0) {
		exchange_lost(x);
		return true;
	}
	conn_consume(&x->upstream->conn, (size_t)used);
	x->in.consumed += (size_t)used;
	if (p->state == HTTP1_BAD)
		exchange_fail(x, 502, MALFORMED);
	else if (x->state == EXCHANGE_WAITING && p->state != HTTP1_HEAD)
		forward_head(x);
	else if (p->state == HTTP1_DONE && !x->tunnel)
		complete(x);
	return true;
}
