// SPDX-License-Identifier: GPL-2.0-or-later
/* Admits HTTP clients, connects each request to the primary, and decides on retries. */
#include "web.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/conf/prefixes.h>

#include "relay.h"

#define IDLE_NS	     (300 * ENV_SEC)
/* The request itself may be what crashes the program. */
#define ATTEMPTS_MAX 3

static struct program_stats *stats_of(const struct web_client *c)
{
	return &c->web->gateway->program->d->programs.stats;
}

/* --- requests ------------------------------------------------------------------------ */

/* Return: the stream of the current attempt, which no longer calls back; or NULL. */
static struct stream *detach_stream(struct web_client *c)
{
	struct stream *s = c->stream;

	if (s)
		s->owner = NULL;
	if (c->stream_fd >= 0)
		close(c->stream_fd);
	c->stream = NULL;
	c->stream_fd = -1;
	return s;
}

static void end_attempt(struct web_client *c, bool complete)
{
	struct stream *s = detach_stream(c);

	if (s && complete && s->connected)
		stream_finish(s);
	else if (s)
		stream_reset(s);
}

static void begin_attempt(struct web_client *c, struct exchange *x)
{
	struct stream *s = NULL;
	int ends[2];

	if (!socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends)) {
		c->stream_fd = ends[0];
		s = c->stream = stream_create(c->web->gateway, ends[1], 0);
	}
	if (!s) {
		exchange_fail(x, 503, "the gateway has too many requests; try again");
		return;
	}
	s->owner = c;
	s->request = true;
	s->to = c->destination;
	s->client = c->from;
	s->server = c->to;
	gateway_connect(s);
}

void web_stream_connected(struct web_client *c)
{
	c->destination = c->stream->to;
	exchange_send(proxy_client_exchange(&c->http),
		      upstream_adopt(&c->web->upstreams, c->stream_fd));
	c->stream_fd = -1;
}

void web_stream_closed(struct web_client *c)
{
	struct exchange *x = proxy_client_exchange(&c->http);

	if (c->stream_fd >= 0)
		exchange_fail(
			x, 503,
			"the server is unavailable, and this request had no effect; try again");
	else if (x->upstream && !c->stream->in.end_written)
		upstream_abort(x->upstream);
	detach_stream(c);
}

static void request_failed(struct exchange *x)
{
	struct web_client *c = web_client_of(x->client);

	end_attempt(c, false);
	if (exchange_may_retry(x) && x->attempts < ATTEMPTS_MAX) {
		stats_of(c)->requests_retried++;
		relay_retarget(c->web->gateway, &c->to, &c->destination);
		begin_attempt(c, x);
		return;
	}
	stats_of(c)->requests_unknown++;
	/* The body of a replayed request is still unread. before_io() responds after it. */
	if (!x->attempts && x->request.length <= PROXY_REPLAY_MAX &&
	    !head_find(&x->request, "expect", NULL))
		exchange_skip_body(x);
	else
		exchange_fail(x, 502, WEB_UNKNOWN);
}

static void request_arrived(struct exchange *x)
{
	struct web_client *c = web_client_of(x->client);

	stats_of(c)->requests++;
	x->delivered = c->replayed;
	if (c->replayed)
		request_failed(x);
	else
		begin_attempt(c, x);
}

/* An upgraded connection has no end that a planned stop could wait for. */
static void response_begins(struct exchange *x)
{
	struct stream *s = web_client_of(x->client)->stream;

	if (!s || x->response.status != 101)
		return;
	s->request = false;
	stream_flush(s, true);
}

static void request_ended(struct exchange *x)
{
	struct web_client *c = web_client_of(x->client);

	end_attempt(c, x->state == EXCHANGE_DONE && x->out.done && !x->error);
	c->replayed = false;
	rescue_request_ended(c);
}

static void before_io(struct proxy_client *http)
{
	struct exchange *x = proxy_client_exchange(http);

	if (x && x->out.skipped && x->out.done)
		exchange_fail(x, 502, WEB_UNKNOWN);
	rescue_update(web_client_of(http));
}

/* --- connections --------------------------------------------------------------------- */

void web_client_free(struct web_client *c)
{
	proxy_client_exit(&c->http);
	cds_list_del(&c->node);
	slot_release(&c->slot);
	free(c);
}

static void client_closed(struct proxy_client *http)
{
	struct web_client *c = web_client_of(http);
	int fd = http->conn.fd;

	rescue_remove(c);
	web_client_free(c);
	close(fd);
}

bool web_client_idle(const struct web_client *c)
{
	return !c->http.h1 && !c->http.paused && !c->replayed && !conn_buffered(&c->http.conn);
}

static void evict(void *http)
{
	struct web_client *c = web_client_of(http);

	stats_of(c)->connections_full++;
	proxy_client_reset(&c->http);
}

struct web_client *web_accept(struct web *w, int fd, const struct xos_addr *from)
{
	const struct xos_addr shown =
		source_of(from, w->gateway->program->spec.source == WIRE_PROG_SOURCE_CLIENT);
	struct web_client *c = calloc(1, sizeof(*c));

	xassert(c);
	c->web = w;
	c->from = *from;
	c->to = gateway_address(fd, false);
	c->stream_fd = -1;
	c->slot.ctx = &c->http;
	cds_list_add_tail(&c->node, &w->clients);
	proxy_client_init(&c->http, &w->proxy, &shown);
	if (conf_prefixes_contain(&w->gateway->program->d->config.trusted_proxies, from))
		c->http.forwarded = PROXY_FORWARDED_APPEND;
	if (proxy_client_start(&c->http, fd) ||
	    !slots_take(&w->slots, &c->slot, bytes_of(from->ip, sizeof(from->ip)))) {
		stats_of(c)->connections_full++;
		client_closed(&c->http);
		return NULL;
	}
	rescue_add(c);
	return c;
}

bool web_drained(struct web *w)
{
	bool drained = true;
	struct web_client *c;

	cds_list_for_each_entry(c, &w->clients, node) {
		const struct exchange *x = proxy_client_exchange(&c->http);

		if (c->destination.target)
			continue;
		proxy_client_drain(&c->http);
		drained &= c->http.conn.ended || (x && x->tunnel);
	}
	return drained;
}

struct web *web_create(struct gateway *g)
{
	static const struct proxy_ops ops = { .request = request_arrived,
					      .failed = request_failed,
					      .response = response_begins,
					      .ended = request_ended,
					      .before_io = before_io,
					      .consumed = rescue_consumed,
					      .closed = client_closed };
	struct env_uv *env = g->program->d->agent.env;
	struct web *w = calloc(1, sizeof(*w));

	xassert(w);
	w->gateway = g;
	w->proxy.ops = &ops;
	w->proxy.idle_ns = IDLE_NS;
	proxy_init(&w->proxy, env);
	upstream_pool_init(&w->upstreams, env, 0);
	slots_init(&w->slots, GATEWAY_CLIENTS_MAX,
		   &(struct slots_policy){ proxy_client_idle_ns, 1, evict });
	CDS_INIT_LIST_HEAD(&w->clients);
	return w;
}

void web_destroy(struct web *w)
{
	struct web_client *c, *next;

	cds_list_for_each_entry_safe(c, next, &w->clients, node) {
		if (!web_client_idle(c))
			proxy_client_reset(&c->http);
		client_closed(&c->http);
	}
	upstream_pool_flush(&w->upstreams);
	proxy_exit(&w->proxy);
	free(w);
}
