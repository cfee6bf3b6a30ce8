// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/proxy/upstream.h>

#include <linux/sockios.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/net/proxy/grpc.h>

static const struct conn_limits limits = { .buffer_min = CONN_READ_MAX,
					   .buffer_keep = 128UL * 1024,
					   .keep_all_max = 8UL * 1024 * 1024,
					   .in_max = 1024UL * 1024,
					   .out_max = 512UL * 1024,
					   .half_close = true };

static struct env *env_of(const struct upstream_pool *p)
{
	return env_uv_env(p->buffers.env);
}

static void leave_pool(struct upstream *u)
{
	u->pool->idle_n -= !cds_list_empty(&u->node);
	cds_list_del_init(&u->node);
}

static void upstream_close(struct upstream *u)
{
	if (u->reserved && *u->reserved == u)
		*u->reserved = NULL;
	leave_pool(u);
	grpc_free(u->grpc);
	conn_exit(&u->conn);
	close(u->conn.fd);
	free(u);
}

static void expire(void *ctx)
{
	struct upstream_pool *p = ctx;
	uint64_t now = env_now(env_of(p)), oldest = now;
	struct upstream *u, *next;

	cds_list_for_each_entry_safe(u, next, &p->idle, node) {
		if (u->generation != p->generation || now - u->idle_ns >= UPSTREAM_IDLE_NS)
			upstream_close(u);
		else
			oldest = u->idle_ns;
	}
	if (p->idle_n)
		env_timer_set(env_of(p), &p->timer, oldest + UPSTREAM_IDLE_NS - now);
}

void upstream_pool_init(struct upstream_pool *p, struct env_uv *env, uint32_t idle_max)
{
	*p = (struct upstream_pool){ .buffers = { .env = env, .limits = &limits },
				     .idle_max = idle_max,
				     .timer = { .fire = expire, .ctx = p } };
	CDS_INIT_LIST_HEAD(&p->idle);
}

void upstream_pool_flush(struct upstream_pool *p)
{
	p->generation++;
	env_timer_cancel(env_of(p), &p->timer);
	expire(p);
}

static void ready(void *ctx, int events)
{
	struct upstream *u = ctx;

	if (u->ready)
		u->ready(u->ctx, events);
	else
		upstream_close(u);
}

struct upstream *upstream_idle(struct upstream_pool *p, const struct xos_addr *to, bool grpc)
{
	struct upstream *u;

	cds_list_for_each_entry(u, &p->idle, node) {
		if (xos_addr_eq(&u->to, to) && !u->grpc == !grpc) {
			leave_pool(u);
			return u;
		}
	}
	return NULL;
}

struct upstream *upstream_adopt(struct upstream_pool *p, int fd)
{
	struct upstream *u = calloc(1, sizeof(*u));

	if (!u) {
		close(fd);
		return NULL;
	}
	u->pool = p;
	u->generation = p->generation;
	CDS_INIT_LIST_HEAD(&u->node);
	conn_init(&u->conn, &p->buffers, fd, ready, u);
	if (!conn_start(&u->conn))
		return u;
	upstream_close(u);
	return NULL;
}

struct upstream *upstream_connect(struct upstream_pool *p, const struct xos_addr *to)
{
	int fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	struct upstream *u = NULL;

	if (fd < 0)
		return NULL;
	if (!socket_connect(fd, to) || errno == EINPROGRESS)
		u = upstream_adopt(p, fd);
	else
		close(fd);
	if (u)
		u->to = *to;
	return u;
}

bool upstream_flush(struct upstream *u)
{
	size_t queued = conn_output(&u->conn).len;
	bool sent;

	if (!queued || u->write_closed || u->conn.dead)
		return false;
	sent = conn_flush(&u->conn);
	u->sent += queued - conn_output(&u->conn).len;
	/* A server may respond and close without reading the request (RFC 9112, section 9.5). */
	u->write_closed = u->conn.dead;
	u->conn.dead = false;
	return sent || u->write_closed;
}

bool upstream_delivered(const struct upstream *u)
{
	int protocol = 0, unacknowledged = 0;
	socklen_t len = sizeof(protocol);

	if (!u->sent)
		return false;
	/* A FIN that acknowledges none of the request was sent before the request arrived. */
	return !u->conn.eof || u->write_closed ||
	       getsockopt(u->conn.fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &len) ||
	       protocol != IPPROTO_TCP || ioctl(u->conn.fd, SIOCOUTQ, &unacknowledged) ||
	       (uint64_t)unacknowledged < u->sent;
}

void upstream_put(struct upstream *u, bool reusable)
{
	struct upstream_pool *p = u->pool;
	bool full = u->reserved ? !p->idle_max : p->idle_n >= p->idle_max;

	if (!reusable || u->write_closed || u->conn.eof || u->conn.dead ||
	    conn_buffered(&u->conn) || u->generation != p->generation || full) {
		upstream_close(u);
		return;
	}
	u->ready = NULL;
	u->reused = true;
	u->sent = 0;
	u->idle_ns = env_now(env_of(p));
	conn_watch(&u->conn, true, false);
	if (u->reserved) {
		if (*u->reserved)
			upstream_close(*u->reserved);
		*u->reserved = u;
		return;
	}
	cds_list_add(&u->node, &p->idle);
	p->idle_n++;
	if (!env_timer_armed(&p->timer))
		env_timer_set(env_of(p), &p->timer, UPSTREAM_IDLE_NS);
}
