/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Connections from a proxy to its servers. Idle ones are kept for the next request. */
#ifndef _XOS_PROXY_UPSTREAM_H
#define _XOS_PROXY_UPSTREAM_H

#include <common/base/list.h>
#include <common/net/conn.h>

/* Shorter than the keep-alive time of common servers, so that they rarely close first. */
#define UPSTREAM_IDLE_NS ENV_SEC

/**
 * struct upstream_pool - the connections to servers; it must outlive them
 * @buffers: their buffers
 * @idle: the idle ones, most recently used first
 * @idle_n: their number
 * @idle_max: its limit; with 0, each connection carries one request
 * @generation: counts upstream_pool_flush()
 * @timer: closes idle connections
 */
struct upstream_pool {
	struct conn_pool buffers;
	struct cds_list_head idle;
	uint32_t idle_n;
	uint32_t idle_max;
	uint64_t generation;
	struct env_timer timer;
};

/**
 * struct upstream - a connection to a server
 * @conn: socket and buffers
 * @pool: its pool
 * @to: the address given to upstream_connect(), or zero
 * @grpc: its HTTP/2 session; NULL with HTTP/1
 * @node: in the pool, while it is idle
 * @reserved: unless NULL, where it is kept while it is idle, instead of the pool
 * @idle_ns: since when
 * @generation: of the pool when it was made
 * @reused: it has carried an earlier request
 * @write_closed: the server accepts no more input; its response may still be readable
 * @sent: bytes of the current request that the socket has taken
 * @ready: of its user, as in struct conn; NULL without a user
 * @ctx: its argument
 */
struct upstream {
	struct conn conn;
	struct upstream_pool *pool;
	struct xos_addr to;
	struct grpc *grpc;
	struct cds_list_head node;
	struct upstream **reserved;
	uint64_t idle_ns;
	uint64_t generation;
	bool reused;
	bool write_closed;
	uint64_t sent;
	void (*ready)(void *ctx, int events);
	void *ctx;
};

void upstream_pool_init(struct upstream_pool *p, struct env_uv *env, uint32_t idle_max);

/* Close the idle connections, and each busy one after its response. Also call this in the end. */
void upstream_pool_flush(struct upstream_pool *p);

/*
 * These three return a connection that must go to exchange_send() before the event loop continues,
 * or NULL. upstream_adopt() owns @fd, a stream socket that may still be connecting, even if it fails.
 */
struct upstream *upstream_idle(struct upstream_pool *p, const struct xos_addr *to, bool grpc);
struct upstream *upstream_connect(struct upstream_pool *p, const struct xos_addr *to);
struct upstream *upstream_adopt(struct upstream_pool *p, int fd);

/* Send the queued output. Return: whether the queue has shrunk. */
bool upstream_flush(struct upstream *u);

/* Can the server have seen any of the current request? */
bool upstream_delivered(const struct upstream *u);

/* The server is gone. What has arrived is still read, but its end does not complete a response. */
static inline void upstream_abort(struct upstream *u)
{
	u->write_closed = true;
}

/* Give it back. It is closed unless it is @reusable, and nothing is left in either direction. */
void upstream_put(struct upstream *u, bool reusable);

#endif
