/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * libxos for servers behind a distributed server's address: accept connections
 * as always, and let live ones move to another member with their state.
 *
 *	s = xos_service_listen(...)		bind and listen on the vip
 *	fd = accept4(xos_service_listener(s), ...)
 *	xos_service_add(s, fd, data)		this connection may move
 *	xos_service_remove(s, fd); close(fd)	it ended
 *
 * When a connection is to move, ops->release is called: the program stops using
 * it and writes down what it knows about it. On the other member ops->adopt is
 * called with the socket and that state. What waits in the socket's queues
 * moves with the socket. A move that does not happen ends in ops->adopt too, on
 * the member that released it.
 *
 * A machine that dies takes its connections along, unless the program has had them
 * copied: xos_service_copy() has another member keep what it needs to go on.
 * That member also takes over when only the program dies.
 *
 * An epoll loop watches xos_service_fd() and calls xos_service_dispatch(); a
 * threaded server calls xos_service_start() once instead. All functions may be
 * called from any thread, also from inside the callbacks. Without the agent
 * handoffd the server serves as always; when the agent appears or comes back,
 * the library finds it.
 */
#ifndef _XOS_SERVICE_H
#define _XOS_SERVICE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Longest state of a connection, in bytes. */
#define XOS_SERVICE_STATE_MAX 65536

/* ops->release: xos_service_release() or xos_service_keep() follows. */
#define XOS_SERVICE_LATER (-115)

/* Bytes of a copy, @in and @out together, and of its state. */
#define XOS_SERVICE_COPY_MAX	   98304
#define XOS_SERVICE_COPY_STATE_MAX 4096

struct xos_service;

/**
 * struct xos_service_ops - what the program does
 * @release: stop using @fd and write at most @max bytes of state. From the return
 *	on neither read, write nor close it. Returns the length of the state;
 *	XOS_SERVICE_LATER; or another negative errno when the connection must stay
 * @adopt: @fd is the program's now, not blocking, with the state that release
 *	wrote; call xos_service_add() for it if it may move again. Returns 0; or a
 *	negative errno, then the library closes it
 * @copied: copy @number is safe (@err 0), or not. -EAGAIN also comes without being asked: who
 *	had the last copy may be gone, copy again. -ESTALE: the connection was taken for dead and
 *	lives elsewhere; close it. NULL for a program that copies nothing
 * @rescue: as @adopt, for a connection whose machine died, with the state of its last copy.
 *	Of what the client has sent since then @missing bytes are lost; it thinks that they
 *	were read. NULL: this program cannot go on with copies
 */
struct xos_service_ops {
	ssize_t (*release)(void *ctx, int fd, void *data, void *state, size_t max);
	int (*adopt)(void *ctx, int fd, const void *state, size_t len);
	void (*copied)(void *ctx, int fd, void *data, uint64_t number, int err);
	int (*rescue)(void *ctx, int fd, const void *state, size_t len, size_t missing);
};

/**
 * struct xos_service_config - what is served
 * @address: vip, numeric IPv4 or IPv6. Sockets are AF_INET6, with IPv4-mapped addresses;
 *	AF_INET only if the kernel has no IPv6
 * @port: port
 * @backlog: of listen(2); 0: 1024
 * @run_dir: folder of the agent's socket; NULL: $XOS_RUN_DIR or else /run/xos
 * @name: name of the program, for people; may be NULL
 * @ops: callbacks
 * @ctx: their first argument
 */
struct xos_service_config {
	const char *address;
	uint16_t port;
	int backlog;
	const char *run_dir;
	const char *name;
	const struct xos_service_ops *ops;
	void *ctx;
};

/**
 * xos_service_listen() - listen, and tell the agent
 * @config: what and how; copied, but for @config->ops and @config->ctx
 * @out: the service; xos_service_close() ends it
 *
 * Return: 0, -EINVAL for an address that is none, -ENOMEM, or a negative errno of
 * socket(2), bind(2) and so on. An agent that is not there is no error.
 */
int xos_service_listen(const struct xos_service_config *config, struct xos_service **out);

/**
 * xos_service_listen_exclusive() - listen, for connections that must never be continued twice
 * @config: as for xos_service_listen()
 * @out: as for xos_service_listen()
 *
 * Use this if the state of a connection contains cipher nonces, as with TLS. Where the agents
 * cannot prove that no other member continues from the same state, the connection ends.
 *
 * xos_service_copy() and ops->copied then report a failure, other than -EAGAIN and -ESTALE, only
 * when no member can resume an earlier copy; the program may then write without a copy. Until
 * then it must wait, even while the agent is away. It should reset a connection that has waited
 * for too long.
 *
 * Return: as xos_service_listen().
 */
int xos_service_listen_exclusive(const struct xos_service_config *config, struct xos_service **out);

/**
 * xos_service_listener() - the listening socket, not blocking
 * @s: service
 *
 * Return: descriptor; it stays the library's.
 */
int xos_service_listener(const struct xos_service *s);

/**
 * xos_service_fd() - becomes readable when xos_service_dispatch() is to be called
 * @s: service
 *
 * Return: descriptor, the same for the life of the service; the library's.
 */
int xos_service_fd(const struct xos_service *s);

/**
 * xos_service_dispatch() - do what the agent asks for; never waits
 * @s: service
 */
void xos_service_dispatch(struct xos_service *s);

/**
 * xos_service_start() - let a thread of the library dispatch
 * @s: service
 *
 * Return: 0 or a negative errno of pthread_create(3).
 */
int xos_service_start(struct xos_service *s);

/**
 * xos_service_add() - a connection may move from now on
 * @s: service
 * @fd: connected socket of the program
 * @data: given back in ops->release
 *
 * Sets TCP_NOTSENT_LOWAT, so that the socket does not take more than TCP can send
 * soon: the rest would have to move with the connection. What TCP has queued (sent
 * and not acknowledged, or received and not read) must be less than 900,000 bytes
 * for a connection to move.
 *
 * Return: 0, -ENOMEM, -EEXIST, or a negative errno of getpeername(2).
 */
int xos_service_add(struct xos_service *s, int fd, void *data);

/**
 * xos_service_remove() - a connection may not move any more
 * @s: service
 * @fd: socket
 *
 * Return: 0; -ENOENT when it is not known; -EBUSY when it was released: do not
 * close it then.
 */
int xos_service_remove(struct xos_service *s, int fd);

/**
 * struct xos_service_copy - how another machine is to go on with a connection
 * @number: above that of the copy before
 * @in: bytes that were read from the socket and are to be read again there
 * @in_len: how many
 * @out: bytes that will be written next; they are under way to the client there
 * @out_len: how many
 * @state: of the program
 * @state_len: its bytes
 */
struct xos_service_copy {
	uint64_t number;
	const void *in;
	size_t in_len;
	const void *out;
	size_t out_len;
	const void *state;
	size_t state_len;
};

/**
 * xos_service_copy() - another member is to keep a copy of a connection
 * @s: service
 * @fd: socket
 * @copy: takes the place of the copy before; used during the call
 *
 * Do not use the socket until ops->copied is called: what is in it is being copied, and to read
 * it fails with EPERM. Write nothing that is not in a copy for which ops->copied has said 0: if
 * this machine dies a client may have got it, and whoever goes on must know. The agent keeps
 * the socket open until xos_service_remove().
 *
 * Return: 0: ops->copied follows, unless the agent goes away (xos_service_connected()). Without
 * a copy the connection ends with its machine: -ENOTCONN without the agent, -ENOENT for a
 * connection that is not known, -EMSGSIZE.
 */
int xos_service_copy(struct xos_service *s, int fd, const struct xos_service_copy *copy);

/**
 * xos_service_release() - after XOS_SERVICE_LATER: the connection may go
 * @s: service
 * @fd: socket, not used any more
 * @state: its state
 * @len: bytes, at most XOS_SERVICE_STATE_MAX
 *
 * Return: 0; -ENOENT when nobody asked for it.
 */
int xos_service_release(struct xos_service *s, int fd, const void *state, size_t len);

/**
 * xos_service_keep() - after XOS_SERVICE_LATER: the connection stays
 * @s: service
 * @fd: socket
 * @err: negative errno that says why
 *
 * Return: 0; -ENOENT when nobody asked for it.
 */
int xos_service_keep(struct xos_service *s, int fd, int err);

/**
 * struct xos_service_move_ops - optional callbacks, for a program that checks a move before it commits
 * @offer: a connection is arriving with @state. @fd identifies it; use it only for getpeername(2).
 *	Returns 0 if the program can continue it; a negative errno to leave it on the old member
 *	(-EAGAIN does not count as a failure of a drain); or XOS_SERVICE_LATER, followed by
 *	xos_service_confirm() within three seconds. The client waits meanwhile. After a restart,
 *	ops->adopt may come without an offer
 * @dropped: @fd continues on another member, and the library is about to close it. Each offer and
 *	each release ends in either this or ops->adopt, with the same @fd. A program can therefore
 *	keep the resources of a connection until the outcome is known
 */
struct xos_service_move_ops {
	int (*offer)(void *ctx, int fd, const void *state, size_t len);
	void (*dropped)(void *ctx, int fd);
};

/**
 * xos_service_set_move_ops() - set these callbacks, before the first dispatch
 * @s: service
 * @ops: copied; either callback may be NULL
 */
void xos_service_set_move_ops(struct xos_service *s, const struct xos_service_move_ops *ops);

/**
 * xos_service_confirm() - after XOS_SERVICE_LATER: answer an offer
 * @s: service
 * @fd: as in the offer
 * @err: 0 or a negative errno, as the callback would have returned
 *
 * Return: 0; -ENOENT if no offer is waiting for an answer.
 */
int xos_service_confirm(struct xos_service *s, int fd, int err);

/**
 * xos_service_drain() - drain this member until the service is closed
 * @s: service
 *
 * Call this every 100 ms or so before the program exits, and keep dispatching and accepting. Its
 * connections are released as in any drain. An agent older than 0.3.0 never answers.
 *
 * Return: the agent's latest answer. 0: new clients go to other members; -EINPROGRESS: not yet;
 * -EHOSTDOWN: no other member can take them. -ENOTCONN without the agent.
 */
int xos_service_drain(struct xos_service *s);

/**
 * xos_service_connected() - is the agent there and did it accept this service?
 * @s: service
 *
 * Return: 1 or 0.
 */
int xos_service_connected(const struct xos_service *s);

/**
 * xos_service_close() - stop listening, leave the agent
 * @s: service; NULL is ignored. Connections of the program stay open, those that
 *	are parked are closed. Those that have a copy continue on another member
 */
void xos_service_close(struct xos_service *s);

#ifdef __cplusplus
}
#endif

#endif
