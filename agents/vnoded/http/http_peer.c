// SPDX-License-Identifier: GPL-2.0-or-later
/* A connection of the HTTP gateway. */
#include "http.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/socket.h>

/**
 * struct http_peer - a connection
 * @node: in struct http_server.peers
 * @s: server
 * @conn: socket, TLS and buffers
 * @timer: ends what takes too long
 * @late: what that counts as
 * @since_ns: when @timer was set
 * @slot: in struct http_server.pending or .admitted
 * @user: whose quota counts; NULL: none does
 * @pace: when that user may go on
 * @from: address of the client
 * @reader: takes requests apart
 * @call: the request that is under way
 * @asking: there is one
 * @closing: to be closed when its output is sent
 * @copy: what others have to know of it, at the address of a distributed server; else NULL
 * @held: what is to be sent waits for its copy
 * @whole: a request has come that waits for its copy
 * @taken: bytes of the present request that the reader has
 */
struct http_peer {
	struct cds_list_head node;
	struct http_server *s;
	struct conn conn;
	struct env_timer timer;
	uint64_t *late;
	uint64_t since_ns;
	struct slot slot;
	struct quota_user *user;
	struct env_timer pace;
	struct xos_addr from;
	struct web_reader *reader;
	struct http_call call;
	bool asking;
	bool closing;
	struct http_copy *copy;
	bool held;
	bool whole;
	size_t taken;
};

static struct env *env_of(const struct http_peer *p)
{
	return env_uv_env(p->s->env);
}

/* All but its socket. */
static void peer_free(struct http_peer *p)
{
	env_timer_cancel(env_of(p), &p->timer);
	env_timer_cancel(env_of(p), &p->pace);
	quota_put(&p->s->users, p->user);
	http_call_end(&p->call);
	http_copy_free(p->copy);
	conn_exit(&p->conn);
	web_reader_free(p->reader);
	cds_list_del(&p->node);
	slot_release(&p->slot);
	p->s->buffered_in -= p->taken;
	free(p);
}

static void peer_close(struct http_peer *p)
{
	const struct linger at_once = { .l_onoff = 1 };
	int fd = p->conn.fd;

	if (p->copy && p->copy->gone)
		setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	if (p->copy)
		xos_service_remove(p->s->vip, fd);
	peer_free(p);
	close(fd);
}

static void peer_gone(void *ctx)
{
	struct http_peer *p = ctx;

	conn_kill(&p->conn);
}

static void say_refused(struct http_server *s, const struct xos_addr *from, const char *why)
{
	char text[XOS_ADDR_STR_MAX];

	ratelimit_refused(&s->limit, env_uv_env(s->env), xos_addr_format(from, text), why);
}

static void peer_late(void *ctx)
{
	struct http_peer *p = ctx;

	++*p->late;
	if (p->late == &p->s->counters.handshake_late)
		say_refused(p->s, &p->from, "the TLS handshake of an HTTP client took too long");
	peer_gone(p);
}

/* From now on it is given so long. */
static void peer_time(struct http_peer *p, uint64_t ns, uint64_t *late)
{
	p->late = late;
	p->since_ns = env_now(env_of(p));
	env_timer_set(env_of(p), &p->timer, ns);
}

/* --- output ---------------------------------------------------------------------------- */

/* What is in the socket is being copied: to use it now would fail, or not be in the copy. */
static bool peer_copying(const struct http_peer *p)
{
	return p->copy && (p->copy->then || p->copy->gone);
}

static void peer_flush(struct http_peer *p)
{
	if (!p->held && !peer_copying(p))
		conn_flush(&p->conn);
}

/* Another machine is to know how things are; @then is called when it does. */
static void peer_copy(struct http_peer *p, void (*then)(void *ctx))
{
	/* Output that is written from now on is not in this copy, and is held again. */
	p->held = false;
	http_copy_make(p->copy, conn_input(&p->conn), conn_seal(&p->conn), then);
}

static void peer_let_go(void *ctx)
{
	struct http_peer *p = ctx;

	conn_wake(&p->conn);
}

static void peer_say(struct http_peer *p, struct bytes data)
{
	conn_write(&p->conn, data);
	if (p->copy)
		p->held = true;
	else
		peer_flush(p);
}

static void peer_reply(void *ctx, struct bytes reply)
{
	struct http_peer *p = ctx;

	p->asking = false;
	quota_spend(&p->s->users, p->user, 0, reply.len);
	p->closing = p->closing || !p->call.reply.keep;
	peer_time(p, HTTP_REPLY_NS, &p->s->counters.reply_late);
	peer_say(p, reply);
	if (p->copy) {
		p->copy->form = p->call.reply.form;
		http_copy_answered(p->copy);
	}
	conn_wake(&p->conn);
}

/* --- requests -------------------------------------------------------------------------- */

static const char *peer_who(const struct http_peer *p)
{
	const struct cert_who *who = conn_who(&p->conn);

	if (who)
		return who->name;
	if (p->copy)
		return p->s->d->config.http_vip_certificates ? NULL : HTTP_ANYBODY;
	return p->conn.guest ? NULL : "";
}

static void peer_ask(void *ctx)
{
	struct http_peer *p = ctx;

	if (p->copy && p->copy->gone) {
		peer_gone(p);
		return;
	}
	p->whole = false;
	http_call_begin(&p->call, web_request(p->reader), peer_who(p));
	web_next(p->reader);
	p->s->buffered_in -= p->taken;
	p->taken = 0;
	/* It may be read again. */
	if (p->copy)
		conn_wake(&p->conn);
}

/* Return: true if the request is refused because of the memory that it needs. */
static bool peer_overloads(struct http_peer *p, size_t used)
{
	static const struct web_fault full = { 503,
					       "too many long requests or replies are in progress",
					       "no" };
	static const struct web_fault nobody = { 403, "a client certificate is needed", "no" };
	bool is_long = p->taken + used > WIRE_VH_ARGS_MAX + WEB_HEAD_MAX;

	p->taken += used;
	p->s->buffered_in += used;
	if (is_long && !peer_who(p)) {
		http_call_bad(&p->call, &nobody);
		return true;
	}
	if (p->s->pool.out_held <= HTTP_BUFFERED_MAX &&
	    (!is_long || p->s->buffered_in <= HTTP_BUFFERED_MAX))
		return false;
	p->s->counters.buffers_full++;
	http_call_bad(&p->call, &full);
	return true;
}

static void peer_take(struct http_peer *p, struct bytes data, size_t *used)
{
	static const char more[] = "HTTP/1.1 100 Continue\r\n\r\n";
	bool begun = web_begun(p->reader);
	enum web_result state = web_read(p->reader, data, used);

	if (p->copy)
		http_copy_input(p->copy, bytes_of(data.data, *used));
	quota_spend(&p->s->users, p->user, state == WEB_READY, *used);
	if (state != WEB_BAD && peer_overloads(p, *used))
		return;
	switch (state) {
	case WEB_MORE:
		if (!begun)
			peer_time(p, HTTP_REQUEST_NS, &p->s->counters.request_late);
		if (web_expects(p->reader))
			peer_say(p, bytes_str(more));
		break;
	case WEB_READY:
		env_timer_cancel(env_of(p), &p->timer);
		p->asking = true;
		if (!peer_who(p))
			say_refused(p->s, &p->from, "an HTTP client without a certificate");
		p->whole = true;
		if (!p->copy)
			peer_ask(p);
		break;
	case WEB_BAD:
		http_call_bad(&p->call, web_reader_fault(p->reader));
		break;
	}
}

/* Between requests: whoever has had its share waits, and what it sends with it. */
static bool peer_paced(struct http_peer *p)
{
	uint64_t wait_ns = web_begun(p->reader) ? 0 : quota_wait_ns(&p->s->users, p->user);

	if (!wait_ns)
		return false;
	if (!env_timer_armed(&p->pace)) {
		p->s->counters.quota_waits++;
		env_timer_cancel(env_of(p), &p->timer);
		env_timer_set(env_of(p), &p->pace, wait_ns);
	}
	return true;
}

static void peer_goes_on(void *ctx)
{
	struct http_peer *p = ctx;

	peer_time(p, HTTP_IDLE_NS, &p->s->counters.idle);
	conn_wake(&p->conn);
}

/* Nothing is begun, and nothing said, that another machine does not know of. */
static void peer_secure(struct http_peer *p)
{
	if (p->whole) {
		/* One that comes again was begun as early as it was copied first. */
		if (!p->copy->index)
			p->copy->index = http_call_index(&p->call, web_request(p->reader));
		peer_copy(p, peer_ask);
	} else if (p->held) {
		peer_copy(p, peer_let_go);
	}
}

/* What was read goes to the parser, a request at a time. */
static void peer_feed(struct http_peer *p)
{
	size_t used;

	while (conn_input(&p->conn).len && !p->asking && !p->closing && !p->conn.dead &&
	       !conn_sending(&p->conn) && !peer_paced(p)) {
		peer_take(p, conn_input(&p->conn), &used);
		conn_consume(&p->conn, used);
	}
	if (p->copy && !peer_copying(p))
		peer_secure(p);
}

/* --- the socket ------------------------------------------------------------------------ */

static void peer_excess(void *ctx)
{
	struct http_peer *p = ctx;

	p->s->counters.clients_full++;
	say_refused(p->s, &p->from, "too many HTTP connections; raise [http] clients");
	conn_kill(&p->conn);
}

/* A request that is still arriving has had no effect, so its connection counts as idle. */
static uint64_t peer_idle_ns(void *ctx)
{
	struct http_peer *p = ctx;

	return p->asking || conn_sending(&p->conn) ? 0 : env_now(env_of(p)) - p->since_ns + 1;
}

void http_peers_init(struct http_server *s)
{
	CDS_INIT_LIST_HEAD(&s->peers);
	slots_init(&s->pending, 0, &(struct slots_policy){ .evict = peer_excess });
	slots_init(&s->admitted, 0, &(struct slots_policy){ peer_idle_ns, 1, peer_excess });
}

/* Now it is known whose quota counts. Requests that came with the handshake have not been read. */
static bool peer_has_user(struct http_peer *p)
{
	const struct cert_who *who = conn_who(&p->conn);
	struct xos_addr machine = p->from;
	char text[XOS_ADDR_STR_MAX];
	const char *name = who ? who->name : p->copy ? text : "default";

	/* A client that lacks a required certificate takes nothing from any user. */
	if (!peer_who(p))
		return true;
	/* At the address of a distributed server each machine without a certificate is a user. */
	machine.port = 0;
	xos_addr_format(&machine, text);
	if (!who || who->role != SECURE_ROLE_ADMIN) {
		p->user = quota_get(&p->s->users, name);
		if (!p->user)
			return false;
	}
	if (slots_take(&p->s->admitted, &p->slot, bytes_str(name)))
		return true;
	peer_excess(p);
	return false;
}

static int peer_begin_tls(struct http_peer *p)
{
	peer_time(p, HTTP_HANDSHAKE_NS, &p->s->counters.handshake_late);
	return conn_tls(&p->conn, p->s->d->agent.secure, &p->from);
}

static bool peer_reads(const struct http_peer *p)
{
	return !peer_copying(p) && (!p->closing || p->conn.ended) && conn_can_read(&p->conn);
}

static void peer_read(struct http_peer *p)
{
	if (!conn_read(&p->conn))
		return;
	peer_time(p, HTTP_IDLE_NS, &p->s->counters.idle);
	if (!peer_has_user(p))
		conn_kill(&p->conn);
	/* The handshake is over: the first copy can be made. */
	p->held = p->copy != NULL;
}

static void peer_end(struct http_peer *p)
{
	conn_end(&p->conn);
	p->timer.fire = peer_gone;
	env_timer_set(env_of(p), &p->timer, HTTP_LINGER_NS);
}

static void peer_ready(void *ctx, int events)
{
	struct http_peer *p = ctx;
	bool drained = false;

	peer_flush(p);
	if (events & ENV_UV_READ && peer_reads(p))
		peer_read(p);
	peer_feed(p);
	if (conn_sending(&p->conn)) {
		peer_flush(p);
		drained = !conn_sending(&p->conn);
	}
	if (p->closing && !p->conn.ended && !p->conn.dead && !conn_sending(&p->conn) &&
	    !peer_copying(p))
		peer_end(p);
	if (p->conn.dead || (p->copy && p->copy->gone)) {
		peer_close(p);
		return;
	}
	if (!p->asking && !p->closing && !conn_sending(&p->conn) && !web_begun(p->reader) &&
	    !env_timer_armed(&p->pace) && p->late == &p->s->counters.reply_late)
		peer_time(p, HTTP_IDLE_NS, &p->s->counters.idle);
	conn_watch(&p->conn, peer_reads(p), conn_sending(&p->conn) && !p->held && !peer_copying(p));
	/* No socket event announces a request that was read while the output was pending. */
	if (drained && conn_input(&p->conn).len)
		conn_wake(&p->conn);
}

static struct http_peer *peer_new(struct http_server *s, const struct xos_addr *from, int fd)
{
	struct http_peer *p = calloc(1, sizeof(*p));

	if (p)
		p->reader = web_reader_new(WIRE_VH_BODY_MAX);
	if (!p || !p->reader) {
		free(p);
		return NULL;
	}
	p->s = s;
	conn_init(&p->conn, &s->pool, fd, peer_ready, p);
	p->from = *from;
	p->call = (struct http_call){ .s = s, .write = peer_reply, .ctx = p };
	p->timer = (struct env_timer){ .fire = peer_late, .ctx = p };
	p->pace = (struct env_timer){ .fire = peer_goes_on, .ctx = p };
	cds_list_add_tail(&p->node, &s->peers);
	peer_time(p, HTTP_IDLE_NS, &s->counters.idle);
	p->slot.ctx = p;
	if (slots_take(&s->pending, &p->slot, bytes_of(from->ip, sizeof(from->ip))))
		return p;
	peer_free(p);
	return NULL;
}

void http_peer_new(struct http_server *s, const struct xos_addr *from, int fd, bool tls)
{
	struct http_peer *p = peer_new(s, from, fd);

	if (!p) {
		close(fd);
	} else if ((tls ? peer_begin_tls(p) : !peer_has_user(p)) || conn_start(&p->conn)) {
		peer_close(p);
	} else {
		s->counters.accepted++;
	}
}

/* --- at the address of a distributed server ---------------------------------------------- */

/* Return: false if the connection cannot be served. */
static bool peer_begin_vip(struct http_peer *p, struct bytes state)
{
	struct bytes tls = bytes_of(NULL, 0);
	bool wanted = p->s->d->config.http_vip_tls;

	p->copy = http_copy_new(p->s, p->conn.fd, state, &tls);
	if (!p->copy || (state.len && wanted != (tls.len > 0)))
		return false;
	if (wanted && !state.len)
		return !peer_begin_tls(p) && !guest_movable(p->conn.guest);
	if (wanted && conn_tls_import(&p->conn, p->s->d->agent.secure, &p->from, tls))
		return false;
	return peer_has_user(p);
}

int http_peer_vip(struct http_server *s, int fd, struct bytes state, size_t missing)
{
	struct xos_addr from;
	struct http_peer *p;

	socket_peer(fd, &from);
	p = peer_new(s, &from, fd);
	if (!p) {
		close(fd);
		return -ENOMEM;
	}
	if (!peer_begin_vip(p, state) || xos_service_add(s->vip, fd, p) || conn_start(&p->conn)) {
		peer_close(p);
		return -ENOMEM;
	}
	p->copy->ctx = p;
	p->copy->guest = p->conn.guest;
	p->call.copy = p->copy;
	s->counters.accepted += !state.len;
	if (missing)
		http_call_lost(&p->call);
	else if (state.len || !p->conn.guest)
		peer_copy(p, peer_let_go);
	return 0;
}

/* Between two requests it can move. */
ssize_t http_peer_release(void *data, void *state, size_t max)
{
	struct http_peer *p = data;
	ssize_t len;

	if (p->asking || p->closing || p->conn.dead || p->copy->gone || conn_input(&p->conn).len ||
	    conn_sending(&p->conn) || web_begun(p->reader) ||
	    (p->conn.guest && guest_partial(p->conn.guest).len))
		return -EAGAIN;
	len = http_copy_state(p->copy, 0, state, max);
	if (len >= 0)
		peer_free(p);
	return len;
}

void http_peer_copied(void *data, uint64_t number, int err)
{
	struct http_peer *p = data;

	if (!http_copy_made(p->copy, number, err))
		peer_copy(p, p->copy->then ? p->copy->then : peer_let_go);
	else if (p->copy->gone)
		peer_gone(p);
}

void http_peers_close(struct http_server *s)
{
	struct http_peer *p, *next;

	/* Copies stay valid, so that other members continue those connections. */
	cds_list_for_each_entry_safe(p, next, &s->peers, node) {
		int fd = p->conn.fd;

		peer_free(p);
		close(fd);
	}
}
