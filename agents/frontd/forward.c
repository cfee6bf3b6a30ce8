// SPDX-License-Identifier: GPL-2.0-or-later
/* Sends each request to the server of its site. Every attempt uses the routes of its own moment. */
#include "frontd.h"

#include <stdlib.h>

#include <common/base/minmax.h>
#include <common/env/socket.h>
#include <grid/desired/site_files.h>
#include <grid/desired/sites.h>

/* Attempts at other members; vnoded tries all of them in each. */
constexpr uint32_t RELAYS_MAX = 2;
/* Without "connect-timeout", a site's next server gets the request after this time at most. */
constexpr uint64_t NEXT_SERVER_NS = 5 * ENV_SEC;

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

/* Return: NULL, or why the request calls for status 400. */
static const char *match(const struct exchange *x, struct site_match *m, struct route **r)
{
	struct frontd *f = client_of(x->client)->port->f;
	const struct head *h = &x->request;
	const char *path;
	struct bytes host = host_of(h, &path), unused;
	bool clear = routes_match(f, host, bytes_of(path, strcspn(path, "?")), m, r);

	if (!routes_have_sites(f->routes))
		return NULL;
	if (!head_split_target(head_get(h, h->target), &unused, &unused))
		return "the target of the request is malformed";
	if (names_two_hosts(h))
		return "the target and the Host header name different hosts";
	return clear ? NULL :
		       "the path is ambiguous; send it in UTF-8, without \"..\" and repeated slashes";
}

static struct route *route_of(const struct exchange *x)
{
	struct site_match m;
	struct route *r;

	return match(x, &m, &r) ? NULL : r;
}

/* Redirect to the same path and query. @scheme ends with "://" or is empty; @port may be 0. */
static void redirect(struct exchange *x, const char *scheme, struct bytes host, uint16_t port)
{
	char suffix[sizeof(":65535")] = "", *url;
	const char *path;

	host_of(&x->request, &path);
	if (port)
		sprintf(suffix, ":%u", port);
	if (asprintf(&url, "%s%.*s%s%s", scheme, (int)host.len, host.data, suffix, path) < 0) {
		exchange_fail(x, 503, "out of memory");
		return;
	}
	exchange_field(x, "Location", bytes_str(url));
	exchange_respond(x, 308, bytes_str(""));
	free(url);
}

static const char *client_scheme(const struct exchange *x)
{
	struct bytes scheme = bytes_str(x->client->conn.guest ? "https" : "http");

	if (x->client->forwarded == PROXY_FORWARDED_APPEND)
		head_find(&x->request, "x-forwarded-proto", &scheme);
	return head_is(scheme, "https") ? "https://" : "http://";
}

/* Respond to a request that goes to no server. @r may be NULL. */
static void respond(struct exchange *x, const struct site_match *m, const struct route *r)
{
	const char *path;

	if (r && r->m.elsewhere && !r->m.excluded)
		redirect(x, "https://", host_of(&x->request, &path),
			 r->m.elsewhere == SITE_HTTPS_PORT ? 0 : r->m.elsewhere);
	else if (r && !r->m.excluded)
		redirect(x,
			 memchr(r->site->redirect.data, '/', r->site->redirect.len) ?
				 "" :
				 client_scheme(x),
			 r->site->redirect, 0);
	else if (!r && m->n)
		exchange_fail(x, 404, "no site has this path");
	else
		exchange_fail(x, x->client->conn.guest ? 421 : 404,
			      r ? "this site has another port or address" :
				  "no site has this host name");
}

/* vnoded carries the request to a program, or to the server of another member. */
static struct upstream *relay(struct exchange *x, const struct site *s)
{
	struct client *c = client_of(x->client);
	struct wire_vip_relay m = { .host = bytes_str(s->name),
				    .client = c->from,
				    .http2 = x->out.grpc };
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

static uint32_t untried(const struct front_request *q, const struct route *r)
{
	return r->site->servers_n ? site_all_servers(r->site) & ~q->tried : 0;
}

static bool may_relay(const struct front_request *q, const struct route *r)
{
	return r->site->servers_n ? r->m.others && q->relays < RELAYS_MAX : !q->relays;
}

/* The servers take turns, but a client that has logged in to one stays there. */
static uint32_t pick_server(const struct exchange *x, struct route *r, uint32_t candidates)
{
	const struct upstream *login = x->client->login;
	uint32_t i;

	for (i = 0; login && i < r->site->servers_n; i++) {
		if (candidates >> i & 1 && xos_addr_eq(&login->to, &r->site->servers[i]))
			return i;
	}
	i = (uint32_t)__builtin_ctz(candidates >> r->turn << r->turn ?: candidates);
	r->turn = i + 1;
	return i;
}

static uint64_t next_server_ns(const struct frontd *f, uint32_t timeout_s)
{
	return min_u64(NEXT_SERVER_NS, (timeout_s ?: f->config.timeout_s) * ENV_SEC / 2);
}

/* In this order: this member's healthy servers, other members, and servers that fail their check. */
static void attempt(struct exchange *x, const struct site_match *m, struct route *r)
{
	struct frontd *f = client_of(x->client)->port->f;
	struct upstream_pool *pool = &f->upstreams;
	struct front_request *q = request_of(x);
	uint32_t healthy = untried(q, r) & ~r->m.failing, timeout_s = 0, connect_s = 0, i;
	uint64_t connect_ns;
	struct upstream *u;

	for (i = 0; i < m->n; i++) {
		timeout_s = timeout_s ?: m->v[i]->timeout_s;
		connect_s = connect_s ?: m->v[i]->connect_timeout_s;
	}
	if (!healthy && (may_relay(q, r) || !untried(q, r))) {
		q->relays++;
		exchange_send(x, relay(x, r->site));
		exchange_limit(x, timeout_s * ENV_SEC, 0);
		return;
	}
	i = pick_server(x, r, healthy ?: untried(q, r));
	q->last = 1U << i;
	q->tried |= q->last;
	u = x->attempts ? NULL : exchange_idle(x, pool, &r->site->servers[i]);
	exchange_send(x, u ?: upstream_connect(pool, &r->site->servers[i]));
	connect_ns = untried(q, r) ? next_server_ns(f, timeout_s) : 0;
	exchange_limit(x, timeout_s * ENV_SEC, connect_s ? connect_s * ENV_SEC : connect_ns);
}

static bool is_allowed(const struct exchange *x, const struct site_match *m)
{
	struct xos_addr origin;

	if (!m->guards)
		return true;
	origin = request_origin(x);
	return site_match_allows(m, &origin);
}

void front_forward(struct exchange *x)
{
	bool first = !x->attempts && !x->continued;
	struct site_match m;
	struct route *r;
	const char *fault = match(x, &m, &r);
	bool allowed = !fault && is_allowed(x, &m);
	bool served = allowed && r && !r->m.elsewhere && !r->site->redirect.len;

	request_set_sites(x, &m);
	if (first && front_challenge(x))
		return;
	if (served && first && r->site->program.len && r->m.failing) {
		exchange_fail(x, 503, "the program of this site does not exist");
	} else if (served) {
		attempt(x, &m, r);
	} else if (!first) {
		request_of(x)->refused = true;
		exchange_send(x, NULL);
	} else if (fault) {
		exchange_fail(x, 400, fault);
	} else if (!allowed) {
		exchange_fail(x, 403, "this site does not allow your address");
	} else {
		respond(x, &m, r);
	}
}

/* Another member may reach a server where the relay of this one does not. */
void front_responds(struct exchange *x)
{
	const struct route *r;

	if (x->upstream->pool != &client_of(x->client)->port->f->relays ||
	    (x->response.status != 502 && x->response.status != 503))
		return;
	r = route_of(x);
	if (r && r->site->servers_n)
		proxy_client_drain(x->client);
}

void front_failed(struct exchange *x)
{
	const char *why = x->delivered ? "the server closed the connection without a response" :
					 "cannot connect to the server";
	struct front_request *q = request_of(x);
	const struct route *r = route_of(x);

	/* The server may have closed an idle connection just as it was used. */
	if (x->reused)
		q->tried &= ~q->last;
	if (exchange_may_retry(x) && !q->refused && r && (untried(q, r) || may_relay(q, r))) {
		front_forward(x);
	} else if (x->continued) {
		move_continued(x, why);
	} else {
		/* The client's next connection goes to a member whose server passes its check. */
		if (!x->delivered || (r && r->m.failing == site_all_servers(r->site)))
			proxy_client_drain(x->client);
		exchange_fail(x, 502, why);
	}
}
