// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * HTTP connections at the vip outlive their machine. Another member gets a copy before a request is
 * forwarded and before a response is written, and continues from the stage in that copy.
 */
#include "web.h"

#include <unistd.h>

#include <common/base/assert.h>
#include <dserver/grid/entry.h>
#include <libxos/service_attach.h>
#include <vnoded/http/http.h>

/*
 * The backup can reset a client only if it knows all that the client has received. Pieces of a
 * response up to this size are therefore copied; doing so for a bulk transfer would slow it down.
 */
#define COPIED_PIECE_MAX 4096

/* --- copies -------------------------------------------------------------------------- */

static size_t request_bytes(const struct web_client *c)
{
	return c->backup.copy->raw_len + conn_input(&c->http.conn).len;
}

static enum wire_gw_stage stage_of(const struct web_client *c)
{
	const struct exchange *x = proxy_client_exchange(&c->http);

	if (!x && c->http.last)
		return WIRE_GW_STAGE_CLOSING;
	if (x && x->state > EXCHANGE_WAITING)
		return WIRE_GW_STAGE_RESPONSE;
	if (c->backup.stage == WIRE_GW_STAGE_UPLOAD ||
	    request_bytes(c) + conn_output(&c->http.conn).len > XOS_SERVICE_COPY_MAX)
		return WIRE_GW_STAGE_UPLOAD;
	return request_bytes(c) || c->replayed ? WIRE_GW_STAGE_REQUEST : WIRE_GW_STAGE_IDLE;
}

/* Grows with each change that needs a new copy within a stage. */
static uint64_t position_of(const struct web_client *c, enum wire_gw_stage stage)
{
	const struct exchange *x = proxy_client_exchange(&c->http);
	size_t unsent = conn_output(&c->http.conn).len;

	if (stage == WIRE_GW_STAGE_RESPONSE && (!unsent || unsent > COPIED_PIECE_MAX))
		return c->backup.position;
	return (x ? x->in.consumed : 0) + (stage == WIRE_GW_STAGE_REQUEST ? request_bytes(c) : 0);
}

static void resume(void *ctx)
{
	struct web_client *c = ctx;

	proxy_client_start(&c->http, c->http.conn.fd);
}

static void make_copy(struct web_client *c)
{
	const struct wire_gw_http m = { .stage = stage_of(c) };
	struct bytes input = conn_input(&c->http.conn);
	uint8_t memory[WIRE_GW_HTTP_SIZE_MAX];
	struct buf state = buf_of(memory, sizeof(memory));
	struct web_backup *b = &c->backup;

	b->stage = m.stage;
	b->position = position_of(c, m.stage);
	b->outdated = false;
	if (m.stage != WIRE_GW_STAGE_REQUEST) {
		http_copy_answered(b->copy);
		input.len = 0;
	}
	xassert(!wire_gw_http_encode(&m, &state));
	proxy_client_pause(&c->http);
	http_copy_send(b->copy, buf_bytes(&state), input, conn_output(&c->http.conn), resume);
}

void rescue_update(struct web_client *c)
{
	const struct web_backup *b = &c->backup;

	if (b->copy &&
	    (b->outdated || b->stage != stage_of(c) || b->position != position_of(c, b->stage)))
		make_copy(c);
}

void rescue_consumed(struct proxy_client *http, struct bytes data)
{
	const struct web_backup *b = &web_client_of(http)->backup;

	if (b->copy && b->stage == WIRE_GW_STAGE_REQUEST)
		http_copy_input(b->copy, data);
}

void rescue_request_ended(struct web_client *c)
{
	if (!c->backup.copy)
		return;
	http_copy_answered(c->backup.copy);
	c->backup.stage = WIRE_GW_STAGE_IDLE;
	c->backup.outdated = true;
}

static void end_copies(struct web_client *c)
{
	http_copy_free(c->backup.copy);
	c->backup.copy = NULL;
}

void rescue_add(struct web_client *c)
{
	const struct gateway *g = c->web->gateway;
	struct web_backup *b = &c->backup;

	if (!g->vip.service || !xos_addr_eq(&c->to, &g->vip.addr))
		return;
	b->copy = http_copy_create(g->program->d->http, g->vip.service, c->http.conn.fd);
	b->outdated = true;
	if (b->copy && !xos_service_add(g->vip.service, c->http.conn.fd, c))
		b->copy->ctx = c;
	else
		end_copies(c);
}

void rescue_remove(struct web_client *c)
{
	if (c->backup.copy)
		xos_service_remove(c->backup.copy->vip, c->http.conn.fd);
	end_copies(c);
}

/* --- requests of handoffd ------------------------------------------------------------ */

static void copied(void *ctx, int fd, void *data, uint64_t number, int err)
{
	struct web_client *c = data;

	if (!http_copy_made(c->backup.copy, number, err)) {
		make_copy(c);
	} else if (c->backup.copy->gone) {
		proxy_client_reset(&c->http);
		resume(c);
	}
}

/* A busy connection may never be found idle, so it ends after its response instead of moving. */
static ssize_t release(void *ctx, int fd, void *data, void *state, size_t max)
{
	const struct wire_gw_http m = { .stage = WIRE_GW_STAGE_IDLE };
	struct buf b = buf_of(state, max);
	struct web_client *c = data;

	if (!web_client_idle(c) || c->http.last || c->http.conn.dead ||
	    wire_gw_http_encode(&m, &b)) {
		proxy_client_drain(&c->http);
		return -EAGAIN;
	}
	end_copies(c);
	web_client_free(c);
	return (ssize_t)b.len;
}

static int take_over(struct gateway *g, int fd, struct bytes state, size_t missing)
{
	const struct xos_addr from = gateway_address(fd, true);
	struct wire_gw_http m;
	struct web_client *c;

	if (wire_gw_http_decode(state, &m))
		return -EBADMSG;
	c = web_accept(g->web, fd, &from);
	if (!c)
		return 0;
	if (m.stage <= WIRE_GW_STAGE_REQUEST && !missing)
		c->replayed = m.stage == WIRE_GW_STAGE_REQUEST;
	else if (m.stage == WIRE_GW_STAGE_IDLE)
		proxy_client_refuse(&c->http, 503,
				    "the server failed before it read this request; try again");
	else if (m.stage <= WIRE_GW_STAGE_UPLOAD)
		proxy_client_refuse(&c->http, 502, WEB_UNKNOWN);
	else if (m.stage == WIRE_GW_STAGE_CLOSING)
		c->http.last = true;
	else
		proxy_client_reset(&c->http);
	return 0;
}

static int adopt(void *ctx, int fd, const void *state, size_t len)
{
	return take_over(ctx, fd, bytes_of(state, len), 0);
}

static int rescue(void *ctx, int fd, const void *state, size_t len, size_t missing)
{
	struct gateway *g = ctx;

	g->program->d->http->counters.rescued++;
	return take_over(g, fd, bytes_of(state, len), missing);
}

static void dispatch(void *service, int events)
{
	xos_service_dispatch(service);
}

void rescue_open(struct gateway *g)
{
	static const struct xos_service_ops ops = { release, adopt, copied, rescue };
	struct vnoded *d = g->program->d;
	struct gateway_vip *v = &g->vip;
	char address[XOS_ADDR_STR_MAX];
	const struct xos_service_config config = { .address = vip_entry_name(&v->addr, address),
						   .port = v->addr.port,
						   .run_dir = d->config.agent.run_dir,
						   .name = "vnoded",
						   .ops = &ops,
						   .ctx = g };

	/* It has the counters of copies. */
	d->http = d->http ?: http_server_create(d);
	if (!d->http || service_attach(&config, &v->service) ||
	    env_uv_poll_add(d->agent.env, xos_service_fd(v->service), ENV_UV_READ, dispatch,
			    v->service, &v->poll))
		rescue_close(g);
}

bool rescue_drain(struct gateway *g)
{
	return g->vip.service && xos_service_drain(g->vip.service) == -EINPROGRESS;
}

void rescue_close(struct gateway *g)
{
	struct web_client *c, *next;

	env_uv_poll_del(g->vip.poll);
	xos_service_close(g->vip.service);
	g->vip.poll = NULL;
	g->vip.service = NULL;
	cds_list_for_each_entry_safe(c, next, &g->web->clients, node) {
		int fd = c->http.conn.fd;

		if (!c->backup.copy)
			continue;
		end_copies(c);
		web_client_free(c);
		close(fd);
	}
}
