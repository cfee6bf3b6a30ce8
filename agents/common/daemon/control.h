/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Control socket of an agent: UNIX SOCK_SEQPACKET, a wire message a packet. A
 * request carries a number; the answer is any count of items with that number,
 * then ctl-done. Who may connect: root, the agent's own user, members of one
 * group, and accounts that are mapped to users of the grid. The peer's credentials are checked.
 * A busy client may add a pipe for each direction, which costs half as much per message.
 *
 * Everything runs on the thread of the event loop.
 */
#ifndef _XOS_DAEMON_CONTROL_H
#define _XOS_DAEMON_CONTROL_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include <common/base/buf.h>
#include <common/base/bytes.h>
#include <common/base/counter.h>
#include <common/base/list.h>
#include <common/base/user.h>
#include <common/env/client_memory.h>
#include <common/env/env_uv.h>
#include <common/wire/wire.h>

/* Clients at once; their users share the limit (env/slots.h). */
#define CONTROL_CLIENTS_MAX 1024
/* Pipes of all clients; further clients use only their socket. */
#define CONTROL_PIPES_MAX   512
/* How long nobody is taken after there was no descriptor for it. */
#define CONTROL_PAUSE_NS    (200 * ENV_MS)
/* Longest message. */
#define CONTROL_MSG_MAX	    (128 * 1024)
/* Bytes queued to a client that does not read; then it is closed and counted. */
#define CONTROL_QUEUE_MAX   (4 * 1024 * 1024)
/* The same after control_large_answer(). */
#define CONTROL_LARGE_MAX   ((size_t)256 * 1024 * 1024)
/* Longest text of a ctl-done. */
#define CONTROL_TEXT_MAX    512
/* Size of control_client_state(). */
#define CONTROL_STATE_BYTES 160

struct control_server;
struct control_client;

/**
 * typedef control_request_fn - a request arrived
 * @ctx: from the configuration
 * @client: who asks; valid during the call, longer with control_client_get()
 * @type: message type
 * @msg: whole message, its checksum is right; valid during the call
 * @fd: descriptor that came with it, to be closed by the handler, or -1
 */
typedef void (*control_request_fn)(void *ctx, struct control_client *client, uint16_t type,
				   struct bytes msg, int fd);

/**
 * struct control_config - a control socket
 * @path: where; what is there and is a socket is replaced
 * @gid: group that may connect; (gid_t)-1 for none
 * @accounts: also admit mapped accounts, whose requests @request must check; may be NULL
 * @request: called for each request
 * @closed: called when a client is gone, before its last reference is put; may be NULL
 * @ctx: argument of both
 */
struct control_config {
	const char *path;
	gid_t gid;
	struct control_accounts *accounts;
	control_request_fn request;
	void (*closed)(void *ctx, struct control_client *client);
	void *ctx;
};

#define CONTROL_COUNTERS(X)                                                                      \
	X(accepted, "control_accepted", "Control connections accepted.");                        \
	X(refused_credentials, "control_refused_credentials",                                    \
	  "Control connections refused because the local user has no access.");                  \
	X(refused_limit, "control_refused_limit",                                                \
	  "Control connections refused at the connection limit.");                               \
	X(accept_failed, "control_accept_failed",                                                \
	  "Failures to accept a control connection, for lack of descriptors or memory.");        \
	X(requests, "control_requests", "Control messages received.");                           \
	X(malformed, "control_malformed",                                                        \
	  "Control connections closed because a message could not be decoded.");                 \
	X(overflow, "control_overflow",                                                          \
	  "Control connections closed because the client did not read its replies.");            \
	X(large_waits, "control_large_waits", "Large control requests that waited for memory."); \
	X(pipes, "control_pipes", "Pipes that control clients added to their connections.");     \
	X(pipes_refused, "control_pipes_refused",                                                \
	  "Pipes of control clients refused at the limit. These clients use only their socket.")

struct control_counters {
	CONTROL_COUNTERS(COUNTER_FIELD);
};

/**
 * control_server_create() - open the socket
 * @env: event loop, must outlive the server
 * @config: copied, but for the strings, which must live as long
 * @out: result
 *
 * Return: 0 or a negative errno of socket(2), bind(2), chown(2); -ENAMETOOLONG; -ENOMEM.
 */
int control_server_create(struct env_uv *env, const struct control_config *config,
			  struct control_server **out);

/**
 * control_server_destroy() - close all clients and the socket, remove the file
 * @s: server; NULL is ignored. References to clients that are still held stay
 *	valid until they are put
 */
void control_server_destroy(struct control_server *s);

/**
 * control_counters() - counters
 * @s: server
 *
 * Return: the counters, as long as @s.
 */
const struct control_counters *control_counters(const struct control_server *s);

/**
 * control_local_open() - a client inside the agent, such as a front end for another protocol
 * @s: server
 * @account: of the connection that it stands for; used until control_local_shut()
 * @sink: gets each message that is sent to the client; must not close it
 * @ctx: its argument
 *
 * It is an administrator, so the front end checks permissions. It passes requests to the
 * agent's handler itself.
 *
 * Return: the client, until control_local_close(); NULL without memory.
 */
struct control_client *control_local_open(struct control_server *s, struct account *account,
					  void (*sink)(void *ctx, struct bytes msg), void *ctx);

/* A local client acts for this user from now on. control_client_admin() stays true. */
void control_local_set_user(struct control_client *c, const char *name, bool admin);

/* The user for whom a client acts. Valid as long as @c. */
const struct xos_user *control_client_user(struct control_client *c);

/* For an account that is mapped to a user of the grid, &control_config.accounts; otherwise NULL. */
const struct control_accounts *control_client_mapped(const struct control_client *c);

/* Was it made by control_local_open()? */
bool control_client_local(const struct control_client *c);

/* While a local client is paused, control_on_drain() waits. */
void control_local_pause(struct control_client *c, bool paused);

/* Return the claim of a request that ends. A local client still has the answer, and keeps it until it is closed. */
void control_claim_return(struct control_client *c, struct budget_claim *claim);

/* Send a local client nothing more; it counts as disconnected. Its sink may call this. */
void control_local_shut(struct control_client *c);

/* Disconnect a local client, before its server is destroyed. */
void control_local_close(struct control_client *c);

/**
 * control_client_get() - keep a client beyond the call
 * @c: client
 *
 * Return: @c, to be given back with control_client_put().
 */
struct control_client *control_client_get(struct control_client *c);

/**
 * control_client_put() - give a client back
 * @c: client
 */
void control_client_put(struct control_client *c);

/* Memory for the agent's state of this client: zero at first, and valid as long as @c. */
void *control_client_state(struct control_client *c);

/**
 * control_client_open() - is it still connected?
 * @c: client
 *
 * Return: false when all that is sent to it is dropped.
 */
bool control_client_open(const struct control_client *c);

/**
 * control_client_admin() - may it change the agent itself?
 * @c: client
 *
 * Return: true for root and the agent's own user; members of the group use the grid only.
 */
bool control_client_admin(const struct control_client *c);

/**
 * control_client_who() - who it was when it connected
 * @c: client
 * @uid: result: user
 * @pid: result: process, as this process sees it
 */
void control_client_who(const struct control_client *c, uid_t *uid, pid_t *pid);

/**
 * control_audit() - write a line of the audit: who asked for what
 * @env: log
 * @c: client
 * @what: what it asks for, without secrets
 * @name: of what; escaped, cut off when it is long. Empty: of nothing
 * @done: it may; false: it is refused
 */
void control_audit(struct env *env, const struct control_client *c, const char *what,
		   struct bytes name, bool done);

/**
 * control_send() - send a message, or queue it
 * @c: client
 * @msg: whole message, copied
 *
 * After a failure the event loop closes the client, so the caller's request stays valid.
 *
 * Return: 0; -ECONNRESET when the client is gone or will be closed.
 */
int control_send(struct control_client *c, struct bytes msg);

/**
 * control_large_answer() - large answers may follow
 * @c: client; from now on, CONTROL_LARGE_MAX bytes may wait for it
 */
void control_large_answer(struct control_client *c);

/* account_admits() for a reply to this client. */
bool control_client_admits(struct control_client *c, size_t bytes);

/* Do more than CONTROL_QUEUE_MAX bytes wait for it, or any while memory is tight? Its requests are not read meanwhile. */
bool control_client_behind(const struct control_client *c);

/**
 * control_room() - room to encode a message in, valid until it is asked for again
 *
 * For the thread of the event loop.
 *
 * Return: an empty buffer that fits a message with a value of the greatest length.
 */
struct buf control_room(void);

/**
 * CONTROL_SAY() - encode a message and send it
 * @client: client
 * @number: of the request that it answers
 * @msg: name of the message, as in wire_NAME_encode()
 * @...: its fields
 *
 * What does not fit into a message is not said. For the thread of the event loop, see
 * control_room().
 */
#define CONTROL_SAY(client, number, msg, ...)                            \
	do {                                                             \
		struct buf _b = control_room();                          \
		struct wire_##msg _m = { .seq = (number), __VA_ARGS__ }; \
                                                                         \
		if (!wire_##msg##_encode(&_m, &_b))                      \
			control_send(client, buf_bytes(&_b));            \
	} while (0)

/**
 * control_send_fd() - send a message with a descriptor beside it, at once
 * @c: client
 * @msg: whole message
 * @fd: descriptor; stays the caller's
 *
 * Return: 0; -EAGAIN when the client has to read first (nothing is queued);
 * -ECONNRESET when it is gone, or takes its replies from a pipe.
 */
int control_send_fd(struct control_client *c, struct bytes msg, int fd);

/**
 * control_done() - end an answer
 * @c: client
 * @seq: number of the request
 * @error: 0 or a negative errno
 * @fmt: why, for people; NULL for what strerror(3) says
 */
__attribute__((format(printf, 4, 5))) void control_done(struct control_client *c, uint32_t seq,
							int error, const char *fmt, ...);

/**
 * control_number() - the number of any request
 * @msg: whole message, maybe of a type that is not known or with nonsense in it
 *
 * Return: the number, 0 when there is none.
 */
uint32_t control_number(struct bytes msg);

/**
 * control_undecoded() - refuse a request that cannot be decoded
 * @c: client
 * @msg: whole message
 */
void control_undecoded(struct control_client *c, struct bytes msg);

/**
 * struct control_wait - somebody who waits until a client has taken what was sent to it
 * @node: private; zero at first
 * @drained: called once when what is queued has been sent, or the client was closed instead;
 *	may wait again
 * @ctx: its argument
 */
struct control_wait {
	struct cds_list_head node;
	void (*drained)(void *ctx);
	void *ctx;
};

/**
 * control_on_drain() - wait until what is queued has been sent
 * @c: client
 * @w: in memory of the caller, until it was called or stopped; does not wait yet
 *
 * For long answers: produce a page, wait, produce the next. Any number may wait for one client.
 * They are called from the event loop, but for a client that is closed already: then at once.
 */
void control_on_drain(struct control_client *c, struct control_wait *w);

/**
 * control_wait_stop() - wait no longer; harmless when it does not
 * @w: see control_on_drain()
 */
void control_wait_stop(struct control_wait *w);

/* Read no request of an open client until control_release(). @w is called only if it is closed first. */
void control_hold(struct control_client *c, struct control_wait *w);

/* End a hold, if @w has one. */
void control_release(struct control_client *c, struct control_wait *w);

#endif
