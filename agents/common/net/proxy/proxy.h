/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A streaming HTTP reverse proxy: HTTP/1 and HTTP/2 towards clients, HTTP/1 towards servers. Heads
 * are rewritten and bodies framed again, so both sides agree with the proxy on where a message ends.
 *
 * The owner accepts the sockets, supplies a server connection for each request, and decides on
 * retries. Apart from proxy_client_exit(), no function here frees a client or an
 * exchange or calls the owner back, so they may be called from any callback and in any loop.
 *
 * Its client side is also the agents' own HTTP server. Such an owner sets proxy_client.whole, gets
 * each HTTP/1 request with its body, and calls exchange_reply().
 */
#ifndef _XOS_PROXY_PROXY_H
#define _XOS_PROXY_PROXY_H

#include <common/env/queue.h>
#include <common/net/http/web.h>
#include <common/net/proxy/upstream.h>

/* A request can be sent again until this many of its bytes have been forwarded. */
#define PROXY_REPLAY_MAX    (192UL * 1024)
/* Concurrent requests on an HTTP/2 connection. */
#define PROXY_STREAMS_MAX   100
/* A draining connection is closed when it has been idle for this long. */
#define PROXY_DRAIN_IDLE_NS (3 * ENV_SEC)

struct exchange;
struct proxy_client;

/* What a connection waits for. Only PROXY_BUSY is not the client's doing. */
enum proxy_phase { PROXY_BUSY, PROXY_HANDSHAKE, PROXY_IDLE, PROXY_REQUEST, PROXY_REPLY };

/**
 * struct proxy_ops - the owner; only @request and @closed are required
 * @request: the head of a request has arrived. Call exchange_send() or exchange_fail(), now or later
 * @failed: the server connection ended before the final response began. Continue as for @request;
 *	see exchange_may_retry(). NULL: the client gets 502
 * @response: the head of the final response is about to be forwarded; exchange_fail() prevents that
 * @head: the head of any final response, also of a local one, is about to be sent; it may be changed
 * @ended: the exchange is about to be freed. A malformed request ends without a call of @request
 * @before_io: called after each read and before each write of the client's socket, and between two
 *	HTTP/1 requests. proxy_client_pause() prevents the write, and the next request
 * @consumed: these bytes of an HTTP/1 request are about to leave the input buffer
 * @opened: the TLS handshake is complete
 * @flushed: called after each attempt to write; @sent if the socket has taken output
 * @may_read: required for whole requests: false delays the input until proxy_client_wake()
 * @refused: required for whole requests: in place of @request, after http1_refuse()
 * @late: the time limit of c->phase has passed, and the connection is closed at once. NULL: it is
 *	closed gracefully
 * @closed: the connection has ended. Call proxy_client_exit() and close the socket
 */
struct proxy_ops {
	void (*request)(struct exchange *x);
	void (*failed)(struct exchange *x);
	void (*response)(struct exchange *x);
	void (*head)(struct exchange *x);
	void (*ended)(struct exchange *x);
	void (*before_io)(struct proxy_client *c);
	void (*consumed)(struct proxy_client *c, struct bytes data);
	void (*opened)(struct proxy_client *c);
	void (*flushed)(struct proxy_client *c, bool sent);
	bool (*may_read)(struct proxy_client *c);
	void (*refused)(struct exchange *x, const struct web_fault *f);
	void (*late)(struct proxy_client *c);
	void (*closed)(struct proxy_client *c);
};

/**
 * struct proxy_totals - events since the start
 * @requests: requests, including malformed ones
 * @malformed: requests refused as malformed, or at HEAD_MAX or HEAD_FIELDS_MAX
 * @retries: requests that were given another server connection
 * @failed: exchanges that ended with an error of the proxy
 * @timeouts: exchanges that made no progress for too long
 */
struct proxy_totals {
	uint64_t requests;
	uint64_t malformed;
	uint64_t retries;
	uint64_t failed;
	uint64_t timeouts;
};

/**
 * struct proxy - what the clients of a proxy share; the owner sets the first five fields
 * @ops: the owner
 * @idle_ns: limit for a handshake, for a request head, and between requests
 * @phase_ns: unless 0, limits the whole duration of a phase, in place of @idle_ns
 * @stall_ns: an exchange fails after this long without progress; 0: never
 * @http2: accept HTTP/2, by ALPN or, without TLS, by prior knowledge
 * @buffers: of the clients; the owner may replace their limits after proxy_init()
 * @spares: memory for queues
 * @totals: see there
 */
struct proxy {
	const struct proxy_ops *ops;
	uint64_t idle_ns;
	uint64_t phase_ns[PROXY_REPLY + 1];
	uint64_t stall_ns;
	bool http2;
	struct conn_pool buffers;
	struct queue_spares spares;
	struct proxy_totals totals;
};

/**
 * enum proxy_forwarded - what happens to X-Forwarded-For and similar fields (forwarded.c)
 * @PROXY_FORWARDED_REPLACE: the client's are removed; X-Forwarded-For and -Proto are set
 * @PROXY_FORWARDED_APPEND: the client is a trusted proxy; its address is appended
 * @PROXY_FORWARDED_KEEP: the client is a proxy of the grid that has set them
 */
enum proxy_forwarded { PROXY_FORWARDED_REPLACE, PROXY_FORWARDED_APPEND, PROXY_FORWARDED_KEEP };

/**
 * struct proxy_client - a client's connection, embedded in a structure of the owner
 * @proxy: its proxy
 * @conn: socket and buffers; the owner may add TLS before proxy_client_start()
 * @address: the client's IP address
 * @forwarded: see there; the owner may change it
 * @whole: the owner's memory for a request with its body; NULL: requests are forwarded
 * @h1: the current HTTP/1 request, from its first byte; or NULL
 * @h2: the HTTP/2 session, or NULL
 * @login: an idle server connection that only this client may use (login.c), or NULL
 * @exchanges: requests in progress
 * @timer: enforces the time limits outside exchanges
 * @phase: see there
 * @phase_ns: when that began
 * @active_ns: when the socket last took output, or an exchange ended
 * @served_ns: when an exchange last ended; 0 if none has
 * @data_ns: when an HTTP/2 stream last sent a part of its body
 * @input_ns: when input last arrived
 * @paused: see proxy_client_pause()
 * @draining: see proxy_client_drain()
 * @last: no further request is read
 * @delayed: by ops->may_read
 * @yielded: the next request waits for the next event, so that other clients are served
 * @again: there is more to do without waiting
 */
struct proxy_client {
	struct proxy *proxy;
	struct conn conn;
	char address[XOS_ADDR_STR_MAX];
	enum proxy_forwarded forwarded;
	struct web_request *whole;
	struct h1_request *h1;
	struct h2_session *h2;
	struct upstream *login;
	uint32_t exchanges;
	struct env_timer timer;
	enum proxy_phase phase;
	uint64_t phase_ns;
	uint64_t active_ns;
	uint64_t served_ns;
	uint64_t data_ns;
	uint64_t input_ns;
	bool paused;
	bool draining;
	bool last;
	bool delayed;
	bool yielded;
	bool again;
};

/**
 * enum exchange_state - how far an exchange is
 * @EXCHANGE_UNUSED: its head is incomplete, or it has ended
 * @EXCHANGE_WAITING: the client has no final response yet
 * @EXCHANGE_RESPONDING: the body of the response is being forwarded
 * @EXCHANGE_DONE: the whole response is queued for the client
 * @EXCHANGE_BROKEN: the response cannot be completed; the connection or stream is reset
 */
enum exchange_state {
	EXCHANGE_UNUSED,
	EXCHANGE_WAITING,
	EXCHANGE_RESPONDING,
	EXCHANGE_DONE,
	EXCHANGE_BROKEN
};

/**
 * struct exchange_out - the request on its way to the server (request.c)
 * @replay: all of it so far, unless @overflowed
 * @overflowed: it cannot be sent again
 * @chunked: its body is sent in chunks
 * @upgrade: it asks for another protocol
 * @grpc: it is a gRPC call, and is sent in HTTP/2
 * @done: the client has sent all of it
 * @eof: the client has closed its side of the connection
 * @shutdown: pass that on when all is sent
 * @skipped: see exchange_skip_body()
 */
struct exchange_out {
	struct queue replay;
	bool overflowed;
	bool chunked;
	bool upgrade;
	bool grpc;
	bool done;
	bool eof;
	bool shutdown;
	bool skipped;
};

/**
 * struct exchange_in - the response on its way from the server (response.c)
 * @parser: its parser
 * @trailer: its trailer fields
 * @consumed: bytes that were parsed or forwarded in all attempts
 */
struct exchange_in {
	struct http1 parser;
	struct head trailer;
	uint64_t consumed;
};

/**
 * struct exchange - a request and its response; the owner may set @data and @delivered, and read the rest
 * @client: its connection
 * @data: of the owner; NULL at first
 * @state: see there
 * @request: head of the request
 * @response: head of the response, after EXCHANGE_WAITING and in ops->response
 * @begun_ns: when the head of the request was complete
 * @body_bytes: bytes of the response's body that were queued for the client
 * @attempts: calls of exchange_send()
 * @delivered: a server may have seen the request in an attempt that has ended
 * @reused: the last attempt used a connection that had been idle
 * @tunnel: the server has switched protocols; bytes pass unchanged
 * @continued: see proxy_client_continue()
 * @error: the reason given to exchange_fail(), or NULL
 * @upstream: the server connection, or NULL
 * @unreachable: exchange_send() got no connection, and ops->failed is due
 * @down: the client's protocol
 * @timer: enforces the time limits
 * @stall_ns: see exchange_limit()
 * @connect_by_ns: unless 0, the server must have accepted the connection by then
 * @progress_ns: when bytes were last forwarded
 * @out: see there
 * @in: see there
 */
struct exchange {
	struct proxy_client *client;
	void *data;
	enum exchange_state state;
	struct head request;
	struct head response;
	uint64_t begun_ns;
	uint64_t body_bytes;
	uint32_t attempts;
	bool delivered;
	bool reused;
	bool tunnel;
	bool continued;
	const char *error;
	struct upstream *upstream;
	bool unreachable;
	const struct downstream *down;
	struct env_timer timer;
	uint64_t stall_ns;
	uint64_t connect_by_ns;
	uint64_t progress_ns;
	struct exchange_out out;
	struct exchange_in in;
};

void proxy_init(struct proxy *p, struct env_uv *env);

/* After all clients have exited. */
void proxy_exit(struct proxy *p);

/* Initialise a zeroed client. It is paused, and has no socket yet. */
void proxy_client_init(struct proxy_client *c, struct proxy *p, const struct xos_addr *from);

/* Serve the socket @fd, or continue on it after a pause. Return: 0 or a negative errno. */
int proxy_client_start(struct proxy_client *c, int fd);

/* Until proxy_client_start(): leave the socket and the buffers alone, and do not call ops->closed. */
void proxy_client_pause(struct proxy_client *c);

/* End the connection without failing a request: by "Connection: close" or GOAWAY, or when idle. */
void proxy_client_drain(struct proxy_client *c);

/* End it with a TCP reset, so that the client does not take a part of a response for all of it. */
void proxy_client_reset(struct proxy_client *c);

/* Have ops->before_io called soon. */
void proxy_client_wake(struct proxy_client *c);

/* End its exchanges and free its memory. The socket stays open. Of the callbacks, only in @closed. */
void proxy_client_exit(struct proxy_client *c);

/* The same, and close the socket. */
void proxy_client_close(struct proxy_client *c);

/* For struct slots_policy. A request that has not reached the owner leaves a connection idle. */
uint64_t proxy_client_idle_ns(void *client);

/* The exchange of an HTTP/1 connection; NULL between requests and with HTTP/2. */
struct exchange *proxy_client_exchange(const struct proxy_client *c);

/*
 * Begin an exchange on an HTTP/1 connection whose client has the head of its response from another
 * machine. Only the body is forwarded; ops->response is called even during a pause. @request has no
 * body, and is moved. Return: the exchange, for exchange_send(); NULL without memory.
 */
struct exchange *proxy_client_continue(struct proxy_client *c, struct head *request);

/* On a new connection whose request was lost: its only exchange; or NULL, and it is reset. */
struct exchange *proxy_client_lost(struct proxy_client *c);

/* The same, followed by exchange_fail(). */
void proxy_client_refuse(struct proxy_client *c, int status, const char *why);

/* Read the body without a server. After x->out.done, exchange_fail() keeps the connection open. */
void exchange_skip_body(struct exchange *x);

/* Return: an idle connection to @to for exchange_send(), at best the client's own; or NULL. */
struct upstream *exchange_idle(struct exchange *x, struct upstream_pool *p,
			       const struct xos_addr *to);

/* Send the request on @u, which is taken over. NULL counts as a connection that was refused. */
void exchange_send(struct exchange *x, struct upstream *u);

/*
 * After exchange_send(): unless 0, @stall_ns replaces that of the proxy for this exchange, and the
 * connection counts as refused if the server has not accepted it within @connect_ns.
 */
void exchange_limit(struct exchange *x, uint64_t stall_ns, uint64_t connect_ns);

/* Close the server connection, and discard its input. Continue as in ops->failed. */
void exchange_detach(struct exchange *x);

/*
 * After a failure: can the request be sent again without the risk of a second effect? It can if no
 * server has seen it, or if its method is safe (RFC 9110, section 9.2.1).
 */
bool exchange_may_retry(const struct exchange *x);

/* Add a field to a local response. @value is copied, and must not contain CR or LF. */
void exchange_field(struct exchange *x, const char *name, struct bytes value);

/* Respond without a server, in place of exchange_send(). @body is copied. */
void exchange_respond(struct exchange *x, int status, struct bytes body);

/* The same with the fields of an agent's own responses. Unless NULL, @fault replaces the data. */
void exchange_reply(struct exchange *x, struct web_reply reply, const struct web_fault *fault);

/* Continue a reply that is a stream. */
void exchange_write(struct exchange *x, struct bytes data, bool last);

/* Respond with an error, or reset a response that has begun. @why must outlive the exchange. */
void exchange_fail(struct exchange *x, int status, const char *why);

#endif
