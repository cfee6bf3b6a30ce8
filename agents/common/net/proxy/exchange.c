// SPDX-License-Identifier: GPL-2.0-or-later
/* The life of an exchange: its attempts, failures and time limits. */
#include "internal.h"

/*
 * A client that has closed its side may be gone, or may wait for the response. Many servers assume
 * the former, so they get this long to respond before they see the same.
 */
#define HALF_CLOSED_NS ENV_SEC

/*
 * A gRPC stream or a WebSocket may be quiet for as long as both ends agree, unless bytes wait for
 * one of them. TCP keepalives end the connection of a client that is gone.
 */
static bool may_be_quiet(struct exchange *x)
{
	if (!x->upstream || x->down->queued(x))
		return false;
	return x->out.grpc || (x->tunnel && !x->out.eof && !conn_sending(&x->upstream->conn));
}

static uint64_t stall_limit(const struct exchange *x)
{
	return x->stall_ns ?: x->client->proxy->stall_ns;
}

/* Set the timer to the earliest limit. */
static void arm(struct exchange *x, uint64_t now)
{
	uint64_t due = x->progress_ns + stall_limit(x);

	if (x->connect_by_ns)
		due = MIN(due, x->connect_by_ns);
	env_timer_set(proxy_env(x->client), &x->timer, due - MIN(due, now));
}

/* A socket takes no output before it is connected. */
static void check_connect(struct exchange *x, uint64_t now)
{
	if (!x->connect_by_ns || now < x->connect_by_ns)
		return;
	x->connect_by_ns = 0;
	if (x->state != EXCHANGE_WAITING || !x->upstream || x->upstream->sent)
		return;
	exchange_detach(x);
	x->unreachable = true;
	x->progress_ns = now;
}

static void expired(void *ctx)
{
	struct exchange *x = ctx;
	struct proxy_client *c = x->client;
	uint64_t now = env_now(proxy_env(c)), limit = stall_limit(x);

	proxy_client_wake(c);
	if (x->out.eof)
		x->out.shutdown = true;
	if (!limit)
		return;
	check_connect(x, now);
	/* An HTTP/2 stream may have to wait for streams of higher priority. */
	if (x->down->queued(x))
		x->progress_ns = MAX(x->progress_ns, c->h2 ? c->data_ns : c->active_ns);
	if (c->paused || may_be_quiet(x))
		x->progress_ns = now;
	if (now - x->progress_ns >= limit) {
		c->proxy->totals.timeouts++;
		x->progress_ns = now;
		if (x->state == EXCHANGE_DONE)
			x->state = EXCHANGE_BROKEN;
		else if (x->state != EXCHANGE_WAITING)
			exchange_fail(x, 504, "the response made no progress in time");
		else if (!x->out.done && proxy_request_space(x))
			exchange_fail(x, 408, "the body of the request did not arrive in time");
		else
			exchange_fail(x, 504, "the server did not respond in time");
	}
	arm(x, now);
}

void exchange_limit(struct exchange *x, uint64_t stall_ns, uint64_t connect_ns)
{
	uint64_t now;

	if (!stall_ns && !connect_ns)
		return;
	now = env_now(proxy_env(x->client));
	x->stall_ns = stall_ns;
	x->connect_by_ns = connect_ns ? now + connect_ns : 0;
	if (x->out.eof)
		env_timer_set(proxy_env(x->client), &x->timer, HALF_CLOSED_NS);
	else
		arm(x, now);
}

void exchange_open(struct exchange *x)
{
	struct proxy_client *c = x->client;

	c->exchanges++;
	c->proxy->totals.requests++;
	x->state = EXCHANGE_WAITING;
	x->begun_ns = x->progress_ns = env_now(proxy_env(c));
	x->stall_ns = 0;
	x->timer = (struct env_timer){ .fire = expired, .ctx = x };
	if (c->proxy->stall_ns)
		env_timer_set(proxy_env(c), &x->timer, c->proxy->stall_ns);
}

void exchange_begin(struct exchange *x)
{
	const char *host_fault = head_host_fault(&x->request);

	exchange_open(x);
	if (host_fault)
		exchange_refuse(x, 400, host_fault);
	else if (proxy_request_head(x))
		exchange_refuse(x, 431, "the request header is too long");
	else
		x->client->proxy->ops->request(x);
}

void exchange_refuse(struct exchange *x, int status, const char *why)
{
	if (x->state == EXCHANGE_UNUSED)
		exchange_open(x);
	x->client->proxy->totals.malformed++;
	exchange_fail(x, status, why);
}

void exchange_detach(struct exchange *x)
{
	x->unreachable = false;
	x->connect_by_ns = 0;
	if (!x->upstream)
		return;
	x->delivered = x->delivered || upstream_delivered(x->upstream);
	upstream_put(x->upstream, false);
	x->upstream = NULL;
}

static bool can_send(const struct exchange *x)
{
	return x->state == EXCHANGE_WAITING && !x->out.overflowed;
}

bool exchange_may_retry(const struct exchange *x)
{
	const struct head *h = &x->request;

	return can_send(x) && !x->upstream &&
	       (!x->delivered || head_method_is(h, "GET") || head_method_is(h, "HEAD") ||
		head_method_is(h, "OPTIONS") || head_method_is(h, "TRACE"));
}

void exchange_send(struct exchange *x, struct upstream *u)
{
	exchange_detach(x);
	if (!can_send(x)) {
		if (u)
			upstream_put(u, u->reused);
		exchange_fail(x, 502, "the server failed, and the request cannot be sent again");
		return;
	}
	x->client->proxy->totals.retries += x->attempts++ > 0;
	x->upstream = u;
	x->unreachable = !u;
	x->reused = u && u->reused;
	if (u) {
		u->ready = proxy_response_ready;
		u->ctx = x;
		if (x->out.grpc)
			grpc_begin(x);
		else
			conn_write(&u->conn, queue_bytes(&x->out.replay));
		proxy_response_expect(x);
	}
	proxy_client_wake(x->client);
}

void exchange_skip_body(struct exchange *x)
{
	x->out.skipped = true;
	proxy_client_wake(x->client);
}

/* The server connection has ended before the response did. */
void exchange_lost(struct exchange *x)
{
	const struct proxy_ops *ops = x->client->proxy->ops;

	exchange_detach(x);
	if (x->state == EXCHANGE_WAITING && ops->failed)
		ops->failed(x);
	else
		exchange_fail(x, 502,
			      "the server connection ended before the response was complete");
}

void exchange_client_eof(struct exchange *x)
{
	if (x->out.eof)
		return;
	x->out.eof = true;
	env_timer_set(proxy_env(x->client), &x->timer, x->tunnel ? 0 : HALF_CLOSED_NS);
}

bool exchange_step(struct exchange *x)
{
	bool progress;

	if (x->unreachable) {
		exchange_lost(x);
		return true;
	}
	progress = x->upstream && proxy_request_step(x);
	while (x->upstream && proxy_response_step(x))
		progress = true;
	if (progress)
		x->progress_ns = env_now(proxy_env(x->client));
	return progress;
}

void exchange_watch(struct exchange *x)
{
	struct upstream *u = x->upstream;

	if (u)
		conn_watch(&u->conn, proxy_response_wanted(x),
			   conn_sending(&u->conn) && !u->write_closed && !u->conn.dead);
}

/* May be called more than once. */
void exchange_exit(struct exchange *x)
{
	struct proxy_client *c = x->client;

	if (x->state != EXCHANGE_UNUSED) {
		exchange_detach(x);
		c->exchanges--;
		c->active_ns = c->served_ns = env_now(proxy_env(c));
		if (c->proxy->ops->ended)
			c->proxy->ops->ended(x);
		env_timer_cancel(proxy_env(c), &x->timer);
		x->state = EXCHANGE_UNUSED;
	}
	queue_drop(&x->out.replay, &c->proxy->spares);
	head_clear(&x->request);
	head_clear(&x->response);
	head_clear(&x->in.trailer);
}
