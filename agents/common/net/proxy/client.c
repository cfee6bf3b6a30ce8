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
					   .keep_all_max = 8UL * 1024 * 1024,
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

static void phase_update(struct proxy_client *c)
{
	enum proxy_phase phase = c->h1 ? PROXY_REQUEST : PROXY_IDLE;

	/* A forwarded exchange has its own time limit. */
	if (conn_sending(&c->conn) && (c->exchanges ? c->whole != NULL : !c->h1))
		phase = PROXY_REPLY;
	else if (c->exchanges || c->delayed)
		phase = PROXY_BUSY;
	if (c->conn.guest && !c->conn.link && !guest_open(c->conn.guest))
		phase = PROXY_HANDSHAKE;
	if (phase == c->phase || c->conn.ended)
		return;
	c->phase_ns = env_now(proxy_env(c));
	/* The time that the client has waited for the server does not count against it. */
	if (c->phase == PROXY_BUSY)
		c->active_ns = c->phase_ns;
	c->phase = phase;
	if (c->proxy->phase_ns[phase])
		env_timer_set(proxy_env(c), &c->timer, c->proxy->phase_ns[phase]);
}

uint64_t proxy_client_idle_ns(void *client)
{
	struct proxy_client *c = client;

	if (c->exchanges || conn_sending(&c->conn))
		return 0;
	return env_now(proxy_env(c)) - (c->whole ? MAX(c->active_ns, c->phase_ns) : c->active_ns) +
	       1;
}

static void expired(void *ctx)
{
	struct proxy_client *c = ctx;
	uint64_t now = env_now(proxy_env(c)), fixed = c->proxy->phase_ns[c->phase];
	uint64_t since = fixed ? MAX(c->phase_ns, c->served_ns) : c->active_ns;
	uint64_t quiet = c->paused || c->phase == PROXY_BUSY ? 0 : now - since;
	uint64_t limit = fixed ?: c->proxy->idle_ns, next = LINGER_NS;

	if (c->draining && !c->h1 && !conn_sending(&c->conn))
		limit = MIN(limit, (uint64_t)(c->served_ns ? PROXY_DRAIN_IDLE_NS : DRAIN_NEW_NS));
	if (c->conn.ended) {
		if (!must_linger(c, now))
			conn_kill(&c->conn);
	} else if (quiet < limit) {
		next = c->draining ? MIN(next, limit - quiet) : limit - quiet;
	} else if (c->proxy->ops->late) {
		c->proxy->ops->late(c);
		conn_kill(&c->conn);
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
	/* The agents' own TLS sessions may run on an I/O thread, or have a copy at a backup. */
	if (c->conn.guest && !c->whole)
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
		bool sent;

		c->again = false;
		if (ops->before_io && !c->paused)
			ops->before_io(c);
		sent = !c->paused && (c->conn.link || conn_sending(&c->conn)) &&
		       conn_flush(&c->conn);
		if (sent)
			c->active_ns = env_now(proxy_env(c));
		if (ops->flushed)
			ops->flushed(c, sent);
		if (!c->conn.dead && (step(c) || finish(c)))
			c->again = true;
	}
}

/* The end of the input cancels a whole request, but must not cut off the last response. */
static bool reads(const struct proxy_client *c)
{
	return conn_can_read(&c->conn) && (!c->whole || !c->last || c->exchanges || c->conn.ended);
}

static void ready(void *ctx, int events)
{
	struct proxy_client *c = ctx;

	c->yielded = false;
	if (events & ENV_UV_READ && !c->paused && reads(c)) {
		if (conn_read(&c->conn) && c->proxy->ops->opened)
			c->proxy->ops->opened(c);
		c->input_ns = env_now(proxy_env(c));
		if (c->conn.eof && c->conn.guest && guest_failure(c->conn.guest))
			c->conn.dead = true;
	}
	run(c);
	if (c->conn.dead && !c->paused) {
		c->proxy->ops->closed(c);
		return;
	}
	if (!c->paused)
		conn_watch(&c->conn, reads(c), conn_sending(&c->conn));
	if (c->yielded && conn_input(&c->conn).len)
		conn_wake(&c->conn);
	phase_update(c);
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

static void end_requests(struct proxy_client *c)
{
	h1_exit(c);
	h2_exit(c);
	if (c->login)
		upstream_put(c->login, false);
	env_timer_cancel(proxy_env(c), &c->timer);
}

void proxy_client_exit(struct proxy_client *c)
{
	end_requests(c);
	conn_exit(&c->conn);
}

void proxy_client_close(struct proxy_client *c)
{
	end_requests(c);
	conn_close(&c->conn);
}
