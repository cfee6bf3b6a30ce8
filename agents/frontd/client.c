// SPDX-License-Identifier: GPL-2.0-or-later
/* A client's connection: its socket, TLS and time limits. */
#include "frontd.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/secure/tls_record.h>

/* After the last response a client may go on sending for this long (RFC 9112, section 9.6). */
#define LINGER_NS (2 * ENV_SEC)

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
	tls_io_exit(&c->tls);
	front_keys_put(c->keys);
	cds_list_del(&c->node);
	c->port->f->client_count--;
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

void front_send(struct client *c, struct bytes data)
{
	if (!c->port->tls)
		conn_write(&c->conn, data);
	else if (tls_io_send(&c->tls, data))
		conn_kill(&c->conn);
}

void front_consume(struct client *c, size_t len)
{
	c->in_len -= len;
	memmove(c->in, c->in + len, c->in_len);
}

static int tls_output(void *ctx, struct bytes data)
{
	struct client *c = ctx;

	conn_write(&c->conn, data);
	return c->conn.dead ? -EPIPE : 0;
}

static void decrypt(struct client *c)
{
	ssize_t n;

	if (c->keys) {
		n = tls_io_handshake(&c->tls);
		if (n > 0) {
			gnutls_deinit(c->tls.tls);
			c->tls.tls = NULL;
			front_keys_put(c->keys);
			c->keys = NULL;
		}
	} else {
		n = tls_io_recv(&c->tls, c->in + c->in_len, TLS_RECORD_MAX);
		c->in_len += n > 0 ? (size_t)n : 0;
		c->eof = !n;
	}
	if (n >= 0 || n == GNUTLS_E_AGAIN)
		return;
	front_log(c, gnutls_strerror((int)n));
	/* An alert may say why. */
	conn_flush(&c->conn);
	conn_kill(&c->conn);
}

/* Move input from the socket's buffer to @c->in. Return: whether there was any. */
static bool take_input(struct client *c)
{
	struct bytes in = conn_input(&c->conn);
	size_t len = in.len < TLS_RECORD_MAX ? in.len : TLS_RECORD_MAX;

	c->eof = c->eof || (c->conn.eof && !in.len);
	if (!in.data || !in.len || c->eof || c->in_len > HEAD_MAX)
		return false;
	if (c->port->tls) {
		c->tls.in = in;
		decrypt(c);
		len = in.len - c->tls.in.len;
	} else {
		memcpy(c->in + c->in_len, in.data, len);
		c->in_len += len;
	}
	conn_consume(&c->conn, len);
	return true;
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
	if (c->tls.record && !c->keys) {
		tls_io_end(&c->tls);
		tls_io_exit(&c->tls);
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
				env_timer_set(env_of(c), &c->timer,
					      c->port->f->config.timeout_s * ENV_SEC);
			more = more || take_input(c);
		}
	}
	c->last = c->last || (c->eof && !c->x);
	if (c->last && !c->x && !c->conn.dead)
		finish(c);
	if (c->conn.dead) {
		front_close(c);
		return;
	}
	conn_watch(&c->conn,
		   conn_can_read(&c->conn) && (c->conn.ended || !conn_input(&c->conn).len),
		   conn_sending(&c->conn));
	if (c->x)
		conn_watch(&c->x->server, conn_can_read(&c->x->server) && !conn_sending(&c->conn),
			   conn_sending(&c->x->server) && !c->x->server.dead);
}

static void ready(void *ctx, int events)
{
	struct client *c = ctx;

	if (events & ENV_UV_READ && conn_can_read(&c->conn))
		conn_read(&c->conn);
	front_run(c);
}

/* Return: the client, or NULL; @fd is still the caller's then. */
struct client *front_new(struct front_port *port, int fd)
{
	struct client *c = malloc(sizeof(*c));
	struct sockaddr_in6 sa = { 0 };
	socklen_t len = sizeof(sa);
	struct frontd *f = port->f;

	if (!c)
		return NULL;
	memset(c, 0, offsetof(struct client, in));
	getpeername(fd, (struct sockaddr *)&sa, &len);
	memcpy(c->from.ip, &sa.sin6_addr, sizeof(c->from.ip));
	c->port = port;
	c->tls = (struct tls_io){ .output = tls_output, .ctx = c };
	c->timer = (struct env_timer){ .fire = expired, .ctx = c };
	conn_init(&c->conn, &f->pool, fd, ready, c);
	cds_list_add_tail(&c->node, &f->clients);
	f->client_count++;
	if (conn_start(&c->conn) || xos_service_add(port->service, fd, c)) {
		front_free(c);
		return NULL;
	}
	env_timer_set(env_of(c), &c->timer, f->config.timeout_s * ENV_SEC);
	return c;
}

static int begin_tls(struct client *c)
{
	static const gnutls_datum_t http = { (uint8_t *)"http/1.1", 8 };
	struct frontd *f = c->port->f;

	c->keys = f->keys;
	c->keys->users++;
	return tls_io_init(&c->tls, GNUTLS_SERVER | GNUTLS_NO_TICKETS, f->priority) ||
	       tls_record_want(&c->tls) || gnutls_alpn_set_protocols(c->tls.tls, &http, 1, 0) ||
	       gnutls_credentials_set(c->tls.tls, GNUTLS_CRD_CERTIFICATE, c->keys->tls);
}

void front_accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct front_port *port = ctx;
	struct client *c = front_new(port, fd);

	if (!c) {
		close(fd);
	} else if (port->f->client_count > port->f->config.clients) {
		front_log(c, "too many connections; raise [front] clients");
		front_close(c);
	} else if (port->tls && begin_tls(c)) {
		front_close(c);
	}
}
