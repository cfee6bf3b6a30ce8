// SPDX-License-Identifier: GPL-2.0-or-later
/* A client's connection: its socket, TLS and time limits. */
#include "frontd.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <unistd.h>

/* After the last response a client may go on sending for this long (RFC 9112, section 9.6). */
#define LINGER_NS (2 * ENV_SEC)
#define TOO_MANY  "too many connections; raise [front] clients"

static struct env *env_of(const struct client *c)
{
	return env_uv_env(c->port->f->env);
}

void front_log(struct client *c, const char *what)
{
	char text[XOS_ADDR_STR_MAX];

	ratelimit_refused(&c->port->f->limit, env_of(c), xos_addr_format(&c->from, text), what);
}

/* Everything but its socket. */
void front_free(struct client *c)
{
	proxy_end(c);
	env_timer_cancel(env_of(c), &c->timer);
	env_timer_cancel(env_of(c), &c->keep);
	conn_exit(&c->conn);
	front_keys_put(c->keys);
	cds_list_del(&c->node);
	slot_release(&c->slot);
	free(c);
}

void front_close(struct client *c)
{
	int fd = c->conn.fd;

	xos_service_remove(c->port->service, fd);
	front_free(c);
	close(fd);
}

/* The client must not take what it has for a complete response. */
void front_reset(struct client *c, const char *why)
{
	const struct linger at_once = { .l_onoff = 1 };

	front_log(c, why);
	setsockopt(c->conn.fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	conn_kill(&c->conn);
}

static void progress(struct client *c)
{
	c->progress_ns = env_now(env_of(c));
	env_timer_set(env_of(c), &c->timer, c->port->f->config.timeout_s * ENV_SEC);
}

static uint64_t idle_ns(void *ctx)
{
	struct client *c = ctx;

	return c->x || conn_sending(&c->conn) ? 0 : env_now(env_of(c)) - c->progress_ns + 1;
}

static void displaced(void *ctx)
{
	struct client *c = ctx;

	if (!idle_ns(c)) {
		front_reset(c, TOO_MANY);
		return;
	}
	front_log(c, TOO_MANY);
	conn_kill(&c->conn);
}

void front_slots_init(struct frontd *f)
{
	slots_init(&f->slots, (uint32_t)f->config.clients,
		   &(struct slots_policy){ idle_ns, 1, displaced });
}

static void expired(void *ctx)
{
	struct client *c = ctx;

	if (c->x && c->x->request_done && !c->x->responding) {
		proxy_fail(c, 504, "the server did not respond in time");
		env_timer_set(env_of(c), &c->timer, LINGER_NS);
	} else if (c->x) {
		front_reset(c, "the exchange makes no progress");
	} else {
		conn_kill(&c->conn);
	}
	conn_wake(&c->conn);
}

/* After the last response: end the output, and close when the client has. */
static void finish(struct client *c)
{
	if (c->conn.guest) {
		conn_seal(&c->conn);
		guest_end(c->conn.guest);
		conn_flush(&c->conn);
	}
	if (conn_sending(&c->conn))
		return;
	if (!c->conn.ended) {
		conn_end(&c->conn);
		env_timer_set(env_of(c), &c->timer, LINGER_NS);
	}
	c->conn.dead = c->conn.dead || c->conn.eof;
}

/* Do all that is possible without waiting. @c may be gone afterwards. */
void front_run(struct client *c)
{
	bool more = true;

	while (more && !c->conn.dead) {
		if (move_if_wanted(c))
			return;
		more = conn_flush(&c->conn);
		if (c->x || !c->last) {
			more |= proxy_step(c);
			/* Input alone is no progress: a head must be complete within the limit. */
			if (more && !c->keys)
				progress(c);
		}
	}
	/* Pipelined requests may still be waiting for the output to drain. */
	c->last = c->last || (c->conn.eof && !c->x && !conn_sending(&c->conn));
	if (c->last && !c->x && !c->conn.dead)
		finish(c);
	if (c->conn.dead) {
		front_close(c);
		return;
	}
	conn_watch(&c->conn, conn_can_read(&c->conn), conn_sending(&c->conn));
	if (c->x)
		conn_watch(&c->x->server, conn_can_read(&c->x->server) && !conn_sending(&c->conn),
			   conn_sending(&c->x->server) && !c->x->server.dead);
}

static void receive(struct client *c)
{
	if (conn_read(&c->conn)) {
		front_keys_put(c->keys);
		c->keys = NULL;
	}
	if (c->conn.guest && guest_failure(c->conn.guest)) {
		front_log(c, guest_failure(c->conn.guest));
		conn_kill(&c->conn);
	}
}

static void ready(void *ctx, int events)
{
	struct client *c = ctx;

	if (events & ENV_UV_READ && conn_can_read(&c->conn))
		receive(c);
	front_run(c);
}

/* Return: the client, or NULL; @fd is still the caller's then. */
struct client *front_new(struct front_port *port, int fd)
{
	struct client *c = calloc(1, sizeof(*c));
	struct sockaddr_in6 sa = { 0 };
	socklen_t len = sizeof(sa);
	struct frontd *f = port->f;

	if (!c)
		return NULL;
	getpeername(fd, (struct sockaddr *)&sa, &len);
	memcpy(c->from.ip, &sa.sin6_addr, sizeof(c->from.ip));
	c->port = port;
	c->timer = (struct env_timer){ .fire = expired, .ctx = c };
	conn_init(&c->conn, &f->pool, fd, ready, c);
	cds_list_add_tail(&c->node, &f->clients);
	c->slot.ctx = c;
	if (!slots_add(&f->slots, &c->slot, bytes_of(c->from.ip, sizeof(c->from.ip))) ||
	    conn_start(&c->conn) || xos_service_add(port->service, fd, c)) {
		front_free(c);
		return NULL;
	}
	progress(c);
	return c;
}

static int begin_tls(struct client *c)
{
	struct frontd *f = c->port->f;
	const struct guest_site site = { f->keys->tls, f->priority, "http/1.1" };

	c->keys = f->keys;
	c->keys->users++;
	return conn_tls_site(&c->conn, &site, &c->from) || guest_movable(c->conn.guest);
}

void front_accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct front_port *port = ctx;
	bool admitted = slots_reclaim(&port->f->slots, bytes_of(from->ip, sizeof(from->ip)));
	struct client *c = front_new(port, fd);

	if (!c) {
		close(fd);
	} else if (!admitted) {
		front_log(c, TOO_MANY);
		front_close(c);
	} else if (port->tls && begin_tls(c)) {
		front_close(c);
	}
}
