// SPDX-License-Identifier: GPL-2.0-or-later
/* Admits clients, and logs their requests. */
#include "frontd.h"

#include <stdlib.h>
#include <unistd.h>

#include <common/daemon/conf/prefixes.h>

#define TOO_MANY "too many connections; raise [front] clients"

void front_log(struct client *c, const char *what)
{
	ratelimit_refused(&c->port->f->limit, client_env(c), c->http.address, what);
}

/* --- requests ------------------------------------------------------------------------ */

static void response_begins(struct exchange *x)
{
	static const char differs[] =
		"cannot continue a download: this member's ETag for it differs";

	if (x->continued)
		move_continued(x, download_matches(x) ? NULL : differs);
	else
		front_responds(x);
}

static void request_ended(struct exchange *x)
{
	struct client *c = client_of(x->client);
	struct frontd *f = c->port->f;

	if (x->error && (x->state == EXCHANGE_BROKEN || x->response.status > 501))
		front_log(c, x->error);
	if (f->log.env && !c->move.arriving)
		access_log_add(&f->log, x, request_origin(x), request_of(x)->site);
	request_free(x);
}

/* --- connections --------------------------------------------------------------------- */

/* Everything but its socket. */
void front_free(struct client *c)
{
	proxy_client_exit(&c->http);
	env_timer_cancel(client_env(c), &c->move.keep);
	cds_list_del(&c->move.parked);
	front_keys_put(c->keys);
	front_keys_put(c->site_keys);
	cds_list_del(&c->node);
	slot_release(&c->slot);
	free(c);
}

static void front_close(struct proxy_client *http)
{
	struct client *c = client_of(http);
	int fd = c->fd;
	bool parked = xos_service_remove(c->port->service, fd) == -EBUSY;

	if (http->conn.guest && guest_failure(http->conn.guest))
		front_log(c, guest_failure(http->conn.guest));
	front_free(c);
	if (!parked)
		close(fd);
}

static uint64_t idle_ns(void *ctx)
{
	struct client *c = ctx;

	if (c->http.exchanges || c->http.paused || conn_sending(&c->http.conn))
		return 0;
	return env_now(client_env(c)) - c->http.active_ns + 1;
}

static void displaced(void *ctx)
{
	struct client *c = ctx;

	c->port->f->clients_full++;
	front_log(c, TOO_MANY);
	if (idle_ns(c))
		conn_kill(&c->http.conn);
	else
		proxy_client_reset(&c->http);
}

/* Return: a client that does not use @fd before front_serve(); NULL without memory. */
struct client *front_new(struct front_port *port, int fd, const struct xos_addr *from)
{
	struct client *c = calloc(1, sizeof(*c));
	struct frontd *f = port->f;

	if (!c)
		return NULL;
	c->port = port;
	c->fd = fd;
	c->from = *from;
	c->since_ns = env_now(client_env(c));
	proxy_client_init(&c->http, &f->proxy, from);
	if (conf_prefixes_contain(&f->config.trusted, from))
		c->http.forwarded = PROXY_FORWARDED_APPEND;
	CDS_INIT_LIST_HEAD(&c->move.parked);
	cds_list_add_tail(&c->node, &f->clients);
	c->slot.ctx = c;
	if (slots_add(&f->slots, &c->slot, bytes_of(from->ip, sizeof(from->ip))))
		return c;
	front_free(c);
	return NULL;
}

int front_serve(struct client *c)
{
	int err = proxy_client_start(&c->http, c->fd);

	return err ? err : xos_service_add(c->port->service, c->fd, c);
}

/* Each site has its own ticket keys, so a change of one ends no session of another. */
static gnutls_certificate_credentials_t choose(const struct guest_site *tls, const char *name)
{
	struct client *c = caa_container_of(tls, struct client, tls);
	const struct guest_site *site;

	if (!c->site_keys && (c->site_keys = routes_keys(c->port->f->routes, name))) {
		site = front_keys_get(c->site_keys);
		memcpy(c->tls.ticket_key, site->ticket_key, sizeof(site->ticket_key));
	}
	return front_keys_choose(c->site_keys ?: c->keys, name);
}

static int begin_tls(struct client *c)
{
	c->keys = c->port->f->keys;
	c->tls = *front_keys_get(c->keys);
	c->tls.choose = choose;
	c->tls.http2 = c->port->f->config.http2;
	return conn_tls_site(&c->http.conn, &c->tls, &c->from);
}

void front_accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct front_port *port = ctx;
	bool admitted = slots_reclaim(&port->f->slots, bytes_of(from->ip, sizeof(from->ip)));
	struct client *c = front_new(port, fd, from);

	if (c && !admitted)
		displaced(c);
	if (!c)
		close(fd);
	else if (!admitted || (port->tls && begin_tls(c)) || front_serve(c))
		front_close(&c->http);
}

void frontd_configure(struct frontd *f)
{
	const struct frontd_config *c = &f->config;

	f->configured.servers_n = !xos_addr_parse(c->server, 0, f->configured.servers);
	f->configured_route.site = &f->configured;
	f->proxy.idle_ns = f->proxy.stall_ns = c->timeout_s * ENV_SEC;
	f->proxy.http2 = c->http2;
	f->upstreams.idle_max = (uint32_t)c->server_keep_alive;
	f->slots.limit = (uint32_t)c->clients;
}

void frontd_init(struct frontd *f)
{
	static const struct proxy_ops ops = { .request = front_forward,
					      .failed = front_failed,
					      .response = response_begins,
					      .head = request_add_headers,
					      .ended = request_ended,
					      .before_io = move_if_wanted,
					      .closed = front_close };
	const struct frontd_config *c = &f->config;

	CDS_INIT_LIST_HEAD(&f->clients);
	CDS_INIT_LIST_HEAD(&f->parked);
	f->proxy.ops = &ops;
	proxy_init(&f->proxy, f->env);
	upstream_pool_init(&f->upstreams, f->env, 0);
	upstream_pool_init(&f->relays, f->env, 0);
	slots_init(&f->slots, (uint32_t)c->clients,
		   &(struct slots_policy){ idle_ns, 1, displaced });
	frontd_configure(f);
}

void frontd_exit(struct frontd *f)
{
	struct client *c, *next;

	cds_list_for_each_entry_safe(c, next, &f->clients, node) {
		if (!idle_ns(c))
			proxy_client_reset(&c->http);
		front_close(&c->http);
	}
	upstream_pool_flush(&f->upstreams);
	routes_free(f->routes);
	proxy_exit(&f->proxy);
}
