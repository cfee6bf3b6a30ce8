/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The HTTP gateway: requests of HTTP clients become calls of virtual nodes
 * (agents/common/net/proxy is the server).
 *
 * There are two ports: one without encryption, on a loopback address only, and one with
 * TLS, where a client shows a certificate (secure/guest.h). A connection has one request
 * at a time; the next one is read when it was answered.
 *
 * A third one is at the address of a distributed server. Its connections outlive
 * the machine: before a request is begun, and before anything is said to the client, another member
 * has a copy of what that changes (http_copy.c).
 */
#ifndef _XOS_VNODED_HTTP_H
#define _XOS_VNODED_HTTP_H

#include <common/base/counter.h>
#include <common/base/list.h>
#include <common/net/listener.h>
#include <common/env/quota.h>
#include <libxos/xos_service.h>
#include <common/env/slots.h>
#include <common/net/proxy/proxy.h>

#include <vnoded/vnoded.h>

/* A handshake takes at most so long, a request from its first byte to its last, a reply. */
#define HTTP_HANDSHAKE_NS (10 * ENV_SEC)
#define HTTP_REQUEST_NS	  (30 * ENV_SEC)
#define HTTP_REPLY_NS	  (60 * ENV_SEC)
/* A TLS connection is reset if its copy is neither replaced nor revoked within this time. */
#define HTTP_COPY_NS	  (20 * ENV_SEC)
/* A connection without a request is closed after this. */
#define HTTP_IDLE_NS	  (120 * ENV_SEC)
/* Bytes that are taken while a request is under way: two records of TLS fit. */
#define HTTP_AHEAD_MAX	  (40 * 1024)
/* Bytes for a client: a reply, what TLS adds, and its handshake. */
#define HTTP_OUTPUT_MAX	  (2 * WIRE_VH_BODY_MAX)
/* Bytes of long requests, and of long replies, in the buffers of all connections; then 503. */
#define HTTP_BUFFERED_MAX (256 * 1024 * 1024)
/* The name of a client without a certificate at the address of a distributed server. */
#define HTTP_ANYBODY	  "(anybody)"

#define HTTP_COUNTERS(X)                                                                          \
	X(accepted, "http_accepted", "HTTP connections accepted.");                               \
	X(clients_full, "http_clients_full", "HTTP connections closed at the connection limit."); \
	X(buffers_full, "http_buffers_full",                                                      \
	  "HTTP requests refused at the limit of buffered bytes.");                               \
	X(accept_failed, "http_accept_failed",                                                    \
	  "Failures to accept an HTTP connection, for lack of descriptors or memory.");           \
	X(handshake_late, "http_handshake_late",                                                  \
	  "HTTP connections closed because the TLS handshake timed out.");                        \
	X(request_late, "http_request_late",                                                      \
	  "HTTP connections closed because a request did not arrive in time.");                   \
	X(reply_late, "http_reply_late",                                                          \
	  "HTTP connections closed because the client did not read its response in time.");       \
	X(idle, "http_idle", "HTTP connections closed because they were idle.");                  \
	X(gone, "http_gone", "HTTP requests whose client disconnected before the response.");     \
	X(requests, "http_requests", "Well-formed HTTP requests.");                               \
	X(malformed, "http_malformed",                                                            \
	  "HTTP connections closed because a request was malformed or exceeded a limit.");        \
	X(refused, "http_refused",                                                                \
	  "HTTP requests that named no operation or were not permitted.");                        \
	X(anonymous, "http_anonymous",                                                            \
	  "HTTP requests refused because they came over TLS without a client certificate.");      \
	X(quota_connections, "http_quota_connections",                                            \
	  "HTTP connections closed at their user's connection quota.");                           \
	X(quota_waits, "http_quota_waits",                                                        \
	  "Times that an HTTP connection was throttled by its user's quota.");                    \
	X(keyed, "http_keyed", "HTTP requests with an Idempotency-Key header.");                  \
	X(answered, "http_answered", "HTTP requests to which a service replied.");                \
	X(failed, "http_failed", "HTTP requests to which no service replied.");                   \
	X(copies, "http_copies", "Backup copies of HTTP connections stored on other members.");   \
	X(uncopied, "http_uncopied",                                                              \
	  "Times that an HTTP connection continued without a backup copy.");                      \
	X(copy_timeouts, "http_copy_timeouts",                                                    \
	  "HTTPS connections reset because their backup copy could be neither replaced nor "      \
	  "revoked in time.");                                                                    \
	X(rescued, "http_rescued", "HTTP connections taken over from a failed machine.");         \
	X(lost, "http_lost",                                                                      \
	  "Requests on recovered HTTP connections that were lost and are known not to have run.")

struct http_counters {
	HTTP_COUNTERS(COUNTER_FIELD);
};

/**
 * struct http_server - all connections, and the sockets that they come from
 * @d: daemon
 * @env: event loop
 * @users: those behind the connections, and what they have taken
 * @listener: sockets
 * @vip: the address of a distributed server, NULL without
 * @vip_tls: it was opened for HTTPS
 * @vip_poll: watches what its agent says
 * @vip_listener: its socket
 * @peers: connections
 * @pending: slots of those whose user is not known
 * @admitted: slots of the others
 * @buffered_in: bytes of the requests that are being read
 * @proxy: serves the connections
 * @limit: for lines about those that are refused
 * @counters: counters
 */
struct http_server {
	struct vnoded *d;
	struct env_uv *env;
	struct quota_users users;
	struct listener listener;
	struct xos_service *vip;
	bool vip_tls;
	struct env_uv_poll *vip_poll;
	struct listener vip_listener;
	struct cds_list_head peers;
	struct slots pending;
	struct slots admitted;
	size_t buffered_in;
	struct proxy proxy;
	struct ratelimit limit;
	struct http_counters counters;
};

/* --- http_server.c ------------------------------------------------------------------ */

/* No port is open yet. Return: NULL without memory. */
struct http_server *http_server_create(struct vnoded *d);

/* Take the limits from the configuration. */
void http_server_configure(struct http_server *s);

/* Serve the configured vip, unless @port is 0. Leaving a vip closes all connections. */
int http_server_move_vip(struct http_server *s, uint16_t port);

/**
 * http_server_destroy() - close all
 * @s: server; NULL is ignored
 */
void http_server_destroy(struct http_server *s);

/* --- http_copy.c -------------------------------------------------------------------- */

/**
 * struct http_copy - what another machine has to know of a connection
 * @env: environment
 * @vip: the service that has the connection
 * @counters: of the server
 * @fd: socket
 * @id: the connection, drawn at random
 * @number: of its next request
 * @index: of the log when that request was copied; 0 between requests
 * @form: of the client's last body
 * @at: number of the last copy
 * @raw: what came of the request under way; from the heap
 * @raw_len: bytes of it
 * @raw_cap: bytes of that memory
 * @look: looks whether there is still somebody who could answer
 * @until_ns: with TLS: when the wait for @then ends in a reset
 * @then: called when the copy is safe, there can be none, or @gone is set; until then the socket is
 *	not used; NULL: no copy is being made
 * @ctx: argument of @then
 * @gone: the connection may live elsewhere; nothing more is sent
 * @guest: its TLS; NULL without
 */
struct http_copy {
	struct env *env;
	struct xos_service *vip;
	struct http_counters *counters;
	int fd;
	struct xos_id id;
	uint64_t number;
	uint64_t index;
	enum web_form form;
	uint64_t at;
	uint8_t *raw;
	size_t raw_len;
	size_t raw_cap;
	struct env_timer look;
	uint64_t until_ns;
	void (*then)(void *ctx);
	void *ctx;
	bool gone;
	const struct guest *guest;
};

/**
 * http_copy_new() - a connection whose copies others keep
 * @s: server
 * @fd: socket
 * @state: what another machine knew of it; empty for a new one
 * @tls: result: the TLS state in @state, or empty
 *
 * Return: its state, or NULL without memory, or when @state makes no sense.
 */
struct http_copy *http_copy_new(struct http_server *s, int fd, struct bytes state,
				struct bytes *tls);

/* The same at any vip, for an owner that has its own state and uses http_copy_send(). */
struct http_copy *http_copy_create(struct http_server *s, struct xos_service *vip, int fd);

/* The connection is closed, or given away. NULL is ignored. */
void http_copy_free(struct http_copy *c);

/* Bytes of the request under way, as they came. */
void http_copy_input(struct http_copy *c, struct bytes data);

/* It was answered, or the next one begins anew. */
void http_copy_answered(struct http_copy *c);

/*
 * What another machine has to know, if it first reads @clear bytes that are already decrypted.
 * Return: bytes of it, or a negative errno.
 */
ssize_t http_copy_state(const struct http_copy *c, size_t clear, void *state, size_t max);

/**
 * http_copy_make() - have another machine keep how things are
 * @c: copy
 * @ahead: what was read behind the request under way
 * @out: what will be written next
 * @then: see struct http_copy; may be called at once
 */
void http_copy_make(struct http_copy *c, struct bytes ahead, struct bytes out,
		    void (*then)(void *ctx));

/* The same with this @state. */
void http_copy_send(struct http_copy *c, struct bytes state, struct bytes ahead, struct bytes out,
		    void (*then)(void *ctx));

/* What became of a copy. Return: false when it has to be made again. */
bool http_copy_made(struct http_copy *c, uint64_t number, int err);

/* --- http_peer.c -------------------------------------------------------------------- */

/* For the connections at a vip; the context is the server. */
extern const struct xos_service_ops http_peer_moves;

/* Close all connections. */
void http_peers_close(struct http_server *s);

void http_peers_init(struct http_server *s);

/* --- http_call.c -------------------------------------------------------------------- */

/**
 * struct http_call - a request on its way to a virtual node
 * @s: server
 * @call: under way; NULL: not
 * @reply: what is known of the reply
 * @keyed: it has an Idempotency-Key
 * @group: with a key: virtual node
 * @index: with a key: last entry that was applied here before
 * @copy: it comes again if this machine dies; NULL: it does not
 * @admin: the client has a certificate with the role admin
 */
struct http_call {
	struct http_server *s;
	struct call *call;
	struct web_reply reply;
	bool keyed;
	uint64_t group;
	uint64_t index;
	const struct http_copy *copy;
	bool admin;
};

/* Send @c->reply, or the fault @f unless it is NULL (http_peer.c). */
void http_call_reply(struct http_call *c, const struct web_fault *f);

/**
 * http_call_begin() - ask
 * @c: call; @s is set; http_call_reply() is called once, perhaps at once
 * @q: request
 * @who: name in the client's certificate; "" at the port for this machine, NULL for nobody
 */
void http_call_begin(struct http_call *c, const struct web_request *q, const char *who);

/**
 * http_status_serve() - reply to a request for /healthz or /metrics
 * @c: call, as for http_call_begin()
 * @q: request
 * @who: as for http_call_begin()
 *
 * Return: false if @q is not for one of them, or the client may not read it.
 */
bool http_status_serve(struct http_call *c, const struct web_request *q, const char *who);

/* How far the log of the virtual node is that @q is for; 0 when there is none. */
uint64_t http_call_index(struct http_call *c, const struct web_request *q);

/* The reply to a request that was lost with another machine, before it was begun. */
void http_call_lost(struct http_call *c);

/* The reply to what is no request. */
void http_call_bad(struct http_call *c, const struct web_fault *f);

/* The client went away. */
void http_call_end(struct http_call *c);

#endif
