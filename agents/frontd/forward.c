// SPDX-License-Identifier: GPL-2.0-or-later
/* Sends each request to the server of its site. Every attempt uses the routes of its own moment. */
#include "frontd.h"

#include <stdlib.h>

#include <common/env/socket.h>
#include <grid/desired/site_files.h>
#include <grid/desired/sites.h>

/* An idle connection, a new one, and another member. */
#define ATTEMPTS_MAX 3

/* A target in absolute form overrides the Host field (RFC 9112, section 3.2.2). */
static struct bytes host_of(const struct head *h, const char **path)
{
	const char *target = (const char *)head_get(h, h->target).data;
	const char *authority = *target == '/' ? NULL : strstr(target, "://");
	struct bytes host = bytes_str("");

	*path = *target == '/' ? target : "";
	if (authority) {
		authority += strlen("://");
		host = bytes_of(authority, strcspn(authority, "/?"));
		*path = authority + host.len;
	} else {
		head_find(h, "host", &host);
	}
	return head_next_part(&host, ':');
}

/* Sites may share a server, and that may select by either name. */
static bool names_two_hosts(const struct head *h)
{
	const char *path, *target = (const char *)head_get(h, h->target).data;
	struct bytes host = host_of(h, &path), field = host;

	if (*target == '/')
		return false;
	head_find(h, "host", &field);
	return !head_same(host, head_next_part(&field, ':')) ||
	       memchr(target, '@', strlen(target) - strlen(path));
}

static const struct wire_vip_route *route_of(const struct exchange *x)
{
	struct frontd *f = client_of(x->client)->port->f;
	const struct wire_vip_route *r = NULL;
	const char *path;

	if (f->routes)
		r = routes_find(f->routes, host_of(&x->request, &path));
	return r || !f->configured.has_server ? r : &f->configured;
}

static void redirect(struct exchange *x, uint16_t port)
{
	char suffix[sizeof(":65535")] = "", *url;
	const char *path;
	struct bytes host = host_of(&x->request, &path);

	if (port != SITE_HTTPS_PORT)
		sprintf(suffix, ":%u", port);
	if (asprintf(&url, "https://%.*s%s%s", (int)host.len, host.data, suffix, path) < 0) {
		exchange_fail(x, 503, "out of memory");
		return;
	}
	exchange_field(x, "Location", bytes_str(url));
	exchange_respond(x, 308, bytes_str(""));
	free(url);
}

/* vnoded carries the request to a program, or to the server of another member. */
static struct upstream *relay(struct exchange *x, const struct wire_vip_route *r)
{
	struct client *c = client_of(x->client);
	struct wire_vip_relay m = { .host = r->host, .client = c->from, .http2 = x->out.grpc };
	uint8_t memory[WIRE_VIP_RELAY_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct frontd *f = c->port->f;
	int fd;

	socket_local(c->fd, &m.vip);
	fd = wire_vip_relay_encode(&m, &b) ? -1 : site_relay_connect(f->config.run_dir);
	if (fd >= 0 && site_relay_send(fd, buf_bytes(&b)))
		return upstream_adopt(&f->relays, fd);
	if (fd >= 0)
		close(fd);
	/* handoffd has the client's next connection sent to another member. */
	proxy_client_drain(&c->http);
	return NULL;
}

/* A server that fails its check is the last resort. One that has just failed is not tried again. */
static bool is_relayed(const struct exchange *x, const struct wire_vip_route *r)
{
	if (!r->has_server)
		return true;
	return r->others && (r->down ? x->attempts < ATTEMPTS_MAX - 1 : x->attempts && !x->reused);
}

void front_forward(struct exchange *x)
{
	struct frontd *f = client_of(x->client)->port->f;
	const struct wire_vip_route *r = route_of(x);
	bool served = r && !r->redirect;
	struct upstream *u;

	if (!x->attempts && !x->continued && front_challenge(x))
		return;
	if (!served && (x->continued || x->attempts)) {
		exchange_send(x, NULL);
	} else if (routes_have_sites(f->routes) && !x->continued && names_two_hosts(&x->request)) {
		exchange_fail(x, 400, "the target and the Host header name different hosts");
	} else if (!served && r && !site_route_excluded(r)) {
		redirect(x, r->redirect);
	} else if (!served) {
		exchange_fail(x, x->client->conn.guest ? 421 : 404,
			      r ? "this site has another port" : "no site has this host name");
	} else if (r->down && !r->has_server && !x->continued && !x->attempts) {
		exchange_fail(x, 503, "the program of this site does not exist");
	} else if (is_relayed(x, r)) {
		exchange_send(x, relay(x, r));
	} else {
		u = x->attempts ? NULL : exchange_idle(x, &f->upstreams, &r->server);
		exchange_send(x, u ?: upstream_connect(&f->upstreams, &r->server));
	}
}

/* Another member may reach a server where the relay of this one does not. */
void front_responds(struct exchange *x)
{
	const struct wire_vip_route *r;

	if (x->upstream->pool != &client_of(x->client)->port->f->relays ||
	    (x->response.status != 502 && x->response.status != 503))
		return;
	r = route_of(x);
	if (r && r->has_server)
		proxy_client_drain(x->client);
}

void front_failed(struct exchange *x)
{
	const char *why = x->delivered ? "the server closed the connection without a response" :
					 "cannot connect to the server";
	const struct wire_vip_route *r = route_of(x);

	/* The server may have closed an idle connection just as it was used. */
	if (exchange_may_retry(x) && x->attempts < ATTEMPTS_MAX &&
	    (x->reused || (r && r->others))) {
		front_forward(x);
	} else if (x->continued) {
		move_continued(x, why);
	} else {
		/* The client's next connection goes to a member whose server passes its check. */
		if (!x->delivered || (r && r->down))
			proxy_client_drain(x->client);
		exchange_fail(x, 502, why);
	}
}
