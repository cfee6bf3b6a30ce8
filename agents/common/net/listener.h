/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Sockets that clients of an agent connect to, in clear and with TLS. When there
 * is no descriptor or no memory for a client it is not asked for again at once,
 * which would keep the event loop busy: all sockets rest for a while.
 */
#ifndef _XOS_DAEMON_LISTENER_H
#define _XOS_DAEMON_LISTENER_H

#include <common/base/addr.h>
#include <common/env/env_uv.h>
#include <common/net/listener_probe.h>

/* How long nobody is taken after it failed. */
#define LISTENER_PAUSE_NS (200 * ENV_MS)

/**
 * struct listener - the two sockets
 * @env: event loop
 * @accepted: takes over the socket of a client; called in the event loop
 * @ctx: its argument
 * @failed: of the caller: how often nobody could be taken, for want of descriptors or memory
 * @again: ends the rest
 * @at: sockets; the second is for TLS
 */
struct listener {
	struct env_uv *env;
	void (*accepted)(void *ctx, int fd, const struct xos_addr *from, bool tls);
	void *ctx;
	uint64_t *failed;
	struct env_timer again;
	struct listener_socket {
		struct listener *l;
		struct env_uv_poll *poll;
		int fd;
		struct listener_probe probe;
	} at[2];
};

/**
 * listener_init() - listen nowhere
 * @l: listener
 * @env: event loop
 * @accepted: takes over the socket of a client, non-blocking and closed on exec
 * @ctx: its argument
 * @failed: counter of clients that could not be taken; must outlive the listener
 */
void listener_init(struct listener *l, struct env_uv *env,
		   void (*accepted)(void *ctx, int fd, const struct xos_addr *from, bool tls),
		   void *ctx, uint64_t *failed);

/**
 * listener_move() - close one of the sockets, and open it at another address
 * @l: listener
 * @tls: the socket for clients with TLS
 * @addr: where; with port 0 it stays closed
 *
 * Return: 0, or a negative errno with the socket closed.
 */
int listener_move(struct listener *l, bool tls, const struct xos_addr *addr);

/**
 * listener_take() - listen on a socket that somebody else has made
 * @l: listener that listens nowhere
 * @fd: listening socket, not blocking; stays the caller's, and open until listener_close()
 *
 * Return: 0 or a negative errno; listener_close() is due in any case.
 */
int listener_take(struct listener *l, int fd);

/**
 * listener_close() - listen no more
 * @l: listener, may be closed already
 */
void listener_close(struct listener *l);

#endif
