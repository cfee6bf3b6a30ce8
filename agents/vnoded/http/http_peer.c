// SPDX-License-Identifier: GPL-2.0-or-later
/* A connection of the HTTP gateway. */
#include "http.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <grid/desired/desired.h>

/**
 * struct http_peer - a connection
 * @http: socket, TLS and buffers; paused while a copy is being made
 * @node: in struct http_server.peers
 * @s: server
 * @slot: in struct http_server.pending or .admitted
 * @user: whose quota counts; NULL: none does
 * @pace: when that user may go on
 * @request: the current request
 * @call: its call
 * @copy: what others have to know of it, at the address of a distributed server; else NULL
 * @held: what is to be sent waits for its copy
 * @taken: its part of struct http_server.buffered_in
 */
struct http_peer {
	struct proxy_client http;
	struct cds_list_head node;
	struct http_server *s;
	struct slot slot;
	struct quota_user *user;
	struct env_timer pace;
	struct web_request request;
	struct http_call call;
	struct http_copy *copy;
	bool held;
	size_t taken;
};

static struct http_peer *peer_of(struct proxy_client *http)
{
	return caa_container_of(http, struct http_peer, http);
}

static struct env *env_of(const struct http_peer *p)
{
	return env_uv_env(p->s->env);
}

static void peer_drop_body(struct http_peer *p)
{
	free(web_body_take(&p->request));
	p->s->buffered_in -= p->taken;
	p->taken = 0;
}

/* Return: its socket, which stays open. */
static int peer_free(struct http_peer *p)
{
	int fd = p->http.conn.fd;

	env_timer_cancel(env_of(p), &p->pace);
	quota_put(&p->s->users, p->user);
	http_call_end(&p->call);
	http_copy_free(p->copy);
	peer_drop_body(p);
	proxy_client_exit(&p->http);
	cds_list_del(&p->node);
	slot_release(&p->slot);
	free(p);
	return fd;
}

static void peer_close(struct proxy_client *http)
{
	struct http_peer *p = peer_of(http);

	if (p->copy)
		xos_service_remove(p->s->vip, http->conn.fd);
	close(peer_free(p));
}

static void say_refused(struct http_peer *p, const char *why)
{
	ratelimit_refused(&p->s->limit, env_of(p), p->http.address, why);
}

static void peer_late(struct proxy_client *http)
{
	struct http_counters *c = &peer_of(http)->s->counters;

	c->handshake_late += http->phase == PROXY_HANDSHAKE;
	c->idle += http->phase == PROXY_IDLE;
	c->request_late += http->phase == PROXY_REQUEST;
	c->reply_late += http->phase == PROXY_REPLY;
	if (http->phase == PROXY_HANDSHAKE)
		say_refused(peer_of(http), "the TLS handshake of an HTTP client took too long");
}

/* --- output ---------------------------------------------------------------------------- */

/* Another machine is to know how things are; @then is called when it does. */
static void peer_copy(struct http_peer *p, void (*then)(void *ctx))
{
	/* Output that is written from now on is not in this copy, and is held again. */
	p->held = false;
	proxy_client_pause(&p->http);
	http_copy_make(p->copy, conn_input(&p->http.conn), conn_seal(&p->http.conn), then);
}

static void peer_let_go(void *ctx)
{
	struct http_peer *p = ctx;

	if (p->copy->gone)
		proxy_client_reset(&p->http);
	proxy_client_start(&p->http, p->http.conn.fd);
}

static void peer_before_io(struct proxy_client *http)
{
	struct http_peer *p = peer_of(http);

	if (p->copy && p->held)
		peer_copy(p, peer_let_go);
}

void http_call_reply(struct http_call *c, const struct web_fault *f)
{
	struct http_peer *p = caa_container_of(c, struct http_peer, call);

	exchange_reply(proxy_client_exchange(&p->http), c->reply, f);
	quota_spend(&p->s->users, p->user, 0, conn_output(&p->http.conn).len);
	if (!p->copy) {
		conn_flush(&p->http.conn);
		return;
	}
	p->held = true;
	p->copy->form = c->reply.form;
	http_copy_answered(p->copy);
}

/* --- requests -------------------------------------------------------------------------- */

static const char *peer_who(const struct http_peer *p)
{
	const struct cert_who *who = conn_who(&p->http.conn);

	if (who)
		return who->name;
	if (p->copy)
		return p->s->d->config.http_vip_certificates ? NULL : HTTP_ANYBODY;
	return p->http.conn.guest ? NULL : "";
}

static void peer_ask(void *ctx)
{
	struct http_peer *p = ctx;
	const struct cert_who *who = conn_who(&p->http.conn);

	p->call.admin = who && who->role == SECURE_ROLE_ADMIN;
	if (p->copy)
		peer_let_go(p);
	if (!p->http.conn.dead)
		http_call_begin(&p->call, &p->request, peer_who(p));
	peer_drop_body(p);
}

static void peer_request(struct exchange *x)
{
	struct http_peer *p = peer_of(x->client);

	if (!peer_who(p))
		say_refused(p, "an HTTP client without a certificate");
	if (!p->copy) {
		/* Clients of a drained machine should reconnect elsewhere; those of a vip are moved. */
		p->http.last |= desired_drained(p->s->d->agent.desired);
		peer_ask(p);
		return;
	}
	/* One that comes again was begun as early as it was copied first. */
	if (!p->copy->index)
		p->copy->index = http_call_index(&p->call, &p->request);
	peer_copy(p, peer_ask);
}

static void peer_malformed(struct exchange *x, const struct web_fault *f)
{
	peer_drop_body(peer_of(x->client));
	http_call_bad(&peer_of(x->client)->call, f);
}

static void peer_consumed(struct proxy_client *http, struct bytes data)
{
	struct http_peer *p = peer_of(http);
	struct http1 *parser = p->request.parser;
	bool is_long = p->request.taken > WIRE_VH_ARGS_MAX + WEB_HEAD_MAX;

	if (p->copy)
		http_copy_input(p->copy, data);
	p->held |= p->request.expects;
	quota_spend(&p->s->users, p->user, parser->state == HTTP1_DONE, data.len);
	p->taken += data.len;
	p->s->buffered_in += data.len;
	if (is_long && !peer_who(p)) {
		http1_refuse(parser, 403, "a client certificate is needed");
	} else if (p->s->proxy.buffers.out_held > HTTP_BUFFERED_MAX ||
		   (is_long && p->s->buffered_in > HTTP_BUFFERED_MAX)) {
		p->s->counters.buffers_full += parser->state != HTTP1_BAD;
		http1_refuse(parser, 503, "too many long requests or replies are in progress");
	}
}

/* Between requests: whoever has had its share waits, and what it sends with it. */
static bool peer_may_read(struct proxy_client *http)
{
	struct http_peer *p = peer_of(http);
	uint64_t wait_ns = p->request.taken ? 0 : quota_wait_ns(&p->s->users, p->user);

	if (wait_ns && !env_timer_armed(&p->pace)) {
		p->s->counters.quota_waits++;
		env_timer_set(env_of(p), &p->pace, wait_ns);
	}
	return !wait_ns;
}

static void peer_goes_on(void *http)
{
	proxy_client_wake(http);
}

/* --- connections ----------------------------------------------------------------------- */

static void peer_excess(void *http)
{
	struct http_peer *p = peer_of(http);

	p->s->counters.clients_full++;
	say_refused(p, "too many HTTP connections; raise [http] clients");
	conn_kill(&p->http.conn);
}

/* Now it is known whose quota counts. Requests that came with the handshake have not been read. */
static bool peer_has_user(struct http_peer *p)
{
	const struct cert_who *who = conn_who(&p->http.conn);
	/* At the address of a distributed server each machine without a certificate is a user. */
	const char *name = who ? who->name : p->copy ? p->http.address : "default";

	/* A client that lacks a required certificate takes nothing from any user. */
	if (!peer_who(p))
		return true;
	if (!who || who->role != SECURE_ROLE_ADMIN) {
		p->user = quota_get(&p->s->users, name);
		if (!p->user)
			return false;
	}
	if (slots_take(&p->s->admitted, &p->slot, bytes_str(name)))
		return true;
	peer_excess(&p->http);
	return false;
}

static void peer_opened(struct proxy_client *http)
{
	if (!peer_has_user(peer_of(http)))
		conn_kill(&http->conn);
	/* The handshake is over: the first copy can be made. */
	peer_of(http)->held = true;
}

/* Closes @fd if it returns NULL. */
static struct http_peer *peer_new(struct http_server *s, const struct xos_addr *from, int fd)
{
	struct http_peer *p = calloc(1, sizeof(*p));

	if (!p) {
		close(fd);
		return NULL;
	}
	p->s = p->call.s = s;
	proxy_client_init(&p->http, &s->proxy, from);
	p->http.conn.fd = fd;
	p->http.whole = &p->request;
	p->request.body_max = WIRE_VH_BODY_MAX;
	p->pace = (struct env_timer){ .fire = peer_goes_on, .ctx = &p->http };
	cds_list_add_tail(&p->node, &s->peers);
	p->slot.ctx = &p->http;
	if (slots_take(&s->pending, &p->slot, bytes_of(from->ip, sizeof(from->ip))))
		return p;
	close(peer_free(p));
	return NULL;
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct http_peer *p = peer_new(ctx, from, fd);

	if (!p)
		return;
	if ((tls ? conn_tls(&p->http.conn, p->s->d->agent.secure, from) : !peer_has_user(p)) ||
	    proxy_client_start(&p->http, fd))
		peer_close(&p->http);
	else
		p->s->counters.accepted++;
}

/* --- at the address of a distributed server ---------------------------------------------- */

/* Return: false if the connection cannot be served. */
static bool peer_begin_vip(struct http_peer *p, const struct xos_addr *from, struct bytes state)
{
	struct bytes tls = bytes_of(NULL, 0);
	bool wanted = p->s->d->config.http_vip_tls;
	struct conn *c = &p->http.conn;

	p->copy = http_copy_new(p->s, c->fd, state, &tls);
	if (!p->copy || (state.len && wanted != (tls.len > 0)))
		return false;
	if (wanted && !state.len)
		return !conn_tls(c, p->s->d->agent.secure, from) && !guest_movable(c->guest);
	if (wanted && conn_tls_import(c, p->s->d->agent.secure, from, tls))
		return false;
	return peer_has_user(p);
}

/* @state is empty for a new connection. @missing bytes of a request were lost with its machine. */
static void peer_vip(struct http_server *s, int fd, struct bytes state, size_t missing)
{
	struct xos_addr from;
	struct http_peer *p;

	socket_peer(fd, &from);
	p = peer_new(s, &from, fd);
	if (!p)
		return;
	if (!peer_begin_vip(p, &from, state) || xos_service_add(s->vip, fd, p) ||
	    proxy_client_start(&p->http, fd) || (missing && !proxy_client_lost(&p->http))) {
		peer_close(&p->http);
		return;
	}
	p->copy->ctx = p;
	p->copy->guest = p->http.conn.guest;
	p->call.copy = p->copy;
	s->counters.accepted += !state.len;
	if (missing)
		http_call_lost(&p->call);
	else if (state.len || !p->http.conn.guest)
		peer_copy(p, peer_let_go);
}

static void accepted_vip(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	peer_vip(ctx, fd, bytes_of(NULL, 0), 0);
}

static int adopt(void *ctx, int fd, const void *state, size_t len)
{
	peer_vip(ctx, fd, bytes_of(state, len), 0);
	return 0;
}

static int rescue(void *ctx, int fd, const void *state, size_t len, size_t missing)
{
	struct http_server *s = ctx;

	s->counters.rescued++;
	peer_vip(s, fd, bytes_of(state, len), missing);
	return 0;
}

/* Between two requests it can move. */
static ssize_t release(void *ctx, int fd, void *data, void *state, size_t max)
{
	struct http_peer *p = data;
	const struct conn *c = &p->http.conn;
	ssize_t len;

	if (p->http.h1 || p->http.last || c->dead || conn_buffered(c) ||
	    (c->guest && guest_partial(c->guest).len))
		return -EAGAIN;
	len = http_copy_state(p->copy, 0, state, max);
	if (len >= 0)
		peer_free(p);
	return len;
}

static void copied(void *ctx, int fd, void *data, uint64_t number, int err)
{
	struct http_peer *p = data;

	if (!http_copy_made(p->copy, number, err))
		peer_copy(p, p->copy->then ? p->copy->then : peer_let_go);
	else if (p->copy->gone)
		peer_let_go(p);
}

const struct xos_service_ops http_peer_moves = { release, adopt, copied, rescue };

void http_peers_init(struct http_server *s)
{
	static const struct proxy_ops ops = { .request = peer_request,
					      .before_io = peer_before_io,
					      .consumed = peer_consumed,
					      .opened = peer_opened,
					      .may_read = peer_may_read,
					      .refused = peer_malformed,
					      .late = peer_late,
					      .closed = peer_close };

	s->proxy.ops = &ops;
	listener_init(&s->listener, s->env, accepted, s, &s->counters.accept_failed);
	listener_init(&s->vip_listener, s->env, accepted_vip, s, &s->counters.accept_failed);
	CDS_INIT_LIST_HEAD(&s->peers);
	slots_init(&s->pending, 0, &(struct slots_policy){ .evict = peer_excess });
	slots_init(&s->admitted, 0, &(struct slots_policy){ proxy_client_idle_ns, 1, peer_excess });
}

void http_peers_close(struct http_server *s)
{
	struct http_peer *p, *next;

	/* Copies stay valid, so that other members continue those connections. */
	cds_list_for_each_entry_safe(p, next, &s->peers, node)
		close(peer_free(p));
}
