// SPDX-License-Identifier: GPL-2.0-or-later
/* A client's connection: its events, its choice of protocol, and how it ends. */
#include "internal.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* After the last response, input is discarded until it pauses (RFC 9112, section 9.6). */
#define LINGER_NS     (2 * ENV_SEC)
#define LINGER_MAX_NS (30 * ENV_SEC)
/* A drain waits longer for a first request, which clients do not retry. */
#define DRAIN_NEW_NS  (10 * ENV_SEC)
#define H2_PREFACE    "PRI * HTTP/2"

static const struct conn_limits limits = { .buffer_min = CONN_READ_MAX,
					   .buffer_keep = 2 * PROXY_WINDOW,
					   .keep_all_max = 32UL * 1024 * 1024,
					   .in_max = 2 * PROXY_WINDOW,
					   .out_max = 512UL * 1024,
					   .half_close = true };

void proxy_init(struct proxy *p, struct env_uv *env)
{
	p->buffers = (struct conn_pool){ .env = env, .limits = &limits };
}

void proxy_exit(struct proxy *p)
{
	queue_spares_free(&p->spares);
}

void proxy_client_wake(struct proxy_client *c)
{
	c->again = true;
	conn_wake(&c->conn);
}

void proxy_client_reset(struct proxy_client *c)
{
	const struct linger at_once = { .l_onoff = 1 };

	if (!c->paused)
		setsockopt(c->conn.fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	conn_kill(&c->conn);
}

/* Input to a closed socket causes a reset, which destroys what the client has not read. */
static bool must_linger(const struct proxy_client *c, uint64_t now)
{
	int unacknowledged = 0;

	/* The FIN counts as one. */
	if (!ioctl(c->conn.fd, SIOCOUTQ, &unacknowledged) && unacknowledged > 1)
		return now - c->active_ns < c->proxy->idle_ns;
	/* An HTTP/2 client sends window updates while it reads. */
	return now - c->served_ns < LINGER_MAX_NS && (c->h2 || now - c->input_ns < LINGER_NS);
}

static void expired(void *ctx)
{
	struct proxy_client *c = ctx;
	uint64_t now = env_now(proxy_env(c)), limit = c->proxy->idle_ns, next = LINGER_NS;
	uint64_t quiet = c->paused || c->exchanges ? 0 : now - c->active_ns;

	if (c->draining && !c->h1 && !conn_sending(&c->conn))
		limit = MIN(limit, (uint64_t)(c->served_ns ? PROXY_DRAIN_IDLE_NS : DRAIN_NEW_NS));
	if (c->conn.ended) {
		if (!must_linger(c, now))
			conn_kill(&c->conn);
	} else if (quiet < limit) {
		next = c->draining ? MIN(next, limit - quiet) : limit - quiet;
	} else if (conn_sending(&c->conn)) {
		proxy_client_reset(c);
	} else {
		if (c->h2)
			h2_goaway(c);
		c->last = true;
		proxy_client_wake(c);
	}
	env_timer_set(proxy_env(c), &c->timer, next);
}

/* After the last response: end the output, and close when the client has. */
static bool finish(struct proxy_client *c)
{
	if (!c->last || c->exchanges || c->paused || c->conn.dead || conn_sending(&c->conn))
		return false;
	if (c->conn.guest)
		guest_end(c->conn.guest);
	if (conn_sending(&c->conn))
		return true;
	if (c->conn.eof) {
		c->conn.dead = true;
	} else if (!c->conn.ended) {
		conn_end(&c->conn);
		env_timer_set(proxy_env(c), &c->timer, LINGER_NS);
	}
	return false;
}

static bool step(struct proxy_client *c)
{
	struct bytes in = conn_input(&c->conn), preface = bytes_str(H2_PREFACE);
	const struct guest *tls = c->conn.guest;

	if (!c->served_ns && !c->h1 && !c->h2 && c->proxy->http2 && !c->paused) {
		if (tls ? guest_http2(tls) : bytes_has_prefix(in, preface))
			c->conn.dead = h2_begin(c) != 0;
		else if (!tls && !c->conn.eof && bytes_has_prefix(preface, in))
			return false;
	}
	return !c->conn.dead && (c->h2 ? h2_step(c) : h1_step(c));
}

/* Do all that is possible without waiting. */
static void run(struct proxy_client *c)
{
	const struct proxy_ops *ops = c->proxy->ops;

	for (c->again = true; c->again && !c->conn.dead;) {
		c->again = false;
		if (ops->before_io && !c->paused)
			ops->before_io(c);
		if (!c->paused && conn_sending(&c->conn) && conn_flush(&c->conn))
			c->active_ns = env_now(proxy_env(c));
		if (!c->conn.dead && (step(c) || finish(c)))
			c->again = true;
	}
}

static void ready(void *ctx, int events)
{
	struct proxy_client *c = ctx;

	if (events & ENV_UV_READ && !c->paused && conn_can_read(&c->conn)) {
		conn_read(&c->conn);
		c->input_ns = env_now(proxy_env(c));
		if (c->conn.guest && guest_failure(c->conn.guest))
			c->conn.dead = true;
	}
	run(c);
	if (c->conn.dead && !c->paused) {
		c->proxy->ops->closed(c);
		return;
	}
	if (!c->paused)
		conn_watch(&c->conn, conn_can_read(&c->conn), conn_sending(&c->conn));
	if (c->h2)
		h2_watch(c);
	else if (c->h1)
		exchange_watch(proxy_client_exchange(c));
}

void proxy_client_init(struct proxy_client *c, struct proxy *p, const struct xos_addr *from)
{
	struct xos_addr ip = *from;

	ip.port = 0;
	xos_addr_format(&ip, c->address);
	c->proxy = p;
	c->paused = true;
	c->timer = (struct env_timer){ .fire = expired, .ctx = c };
	conn_init(&c->conn, &p->buffers, -1, ready, c);
	c->active_ns = env_now(proxy_env(c));
	env_timer_set(proxy_env(c), &c->timer, p->idle_ns);
}

int proxy_client_start(struct proxy_client *c, int fd)
{
	int err = 0;

	if (!c->conn.poll) {
		conn_set_socket(&c->conn, fd);
		err = conn_start(&c->conn);
	}
	if (err)
		return err;
	c->paused = false;
	if (c->conn.dead)
		proxy_client_reset(c);
	proxy_client_wake(c);
	return 0;
}

void proxy_client_pause(struct proxy_client *c)
{
	c->paused = true;
	if (c->conn.poll)
		env_uv_poll_events(c->conn.poll, 0);
}

void proxy_client_drain(struct proxy_client *c)
{
	if (c->draining)
		return;
	c->draining = true;
	env_timer_set(proxy_env(c), &c->timer, 0);
	proxy_client_wake(c);
}

void proxy_client_exit(struct proxy_client *c)
{
	h1_exit(c);
	h2_exit(c);
	env_timer_cancel(proxy_env(c), &c->timer);
	conn_exit(&c->conn);
}
