// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Streams of the libuv environment. A connection lives in these steps:
 * connecting (outgoing only), greeting (the guard authenticates), open, closed.
 * Its memory goes in the close callback of its socket, which is never inside a
 * call of a core.
 */
#include <common/env/env_uv_impl.h>

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/env/congestion.h>
#include <common/env/descriptors.h>
#include <common/env/io/link.h>
#include <common/env/io/threads.h>
#include <common/env/socket.h>

#define TCP_USER_TIMEOUT_MS  10000
/* A connection that carries datagrams' keys only must notice that its peer started anew. */
#define TCP_KEEPALIVE_S	     5
#define CORK_MAX	     (16 * 1024)
/* An incoming connection stays longer: the end that opened it closes it. */
#define IDLE_INCOMING_FACTOR 2

#define TOO_MANY "refused: there are too many connections"

enum net_state { NET_CONNECTING, NET_GREETING, NET_OPEN, NET_CLOSED };

/**
 * struct waiting - a message that waits until a connection is open
 * @len: bytes of it, which follow
 * @meant: who shall get it; zero: whoever is there
 */
struct waiting {
	size_t len;
	struct xos_id meant;
};

/**
 * struct net_conn - a connection
 * @node: in env_uv.conns
 * @flush: in env_uv.flush when @flushing
 * @e: environment
 * @tcp: socket
 * @connect: request of an outgoing one
 * @write: request; @written belongs to it
 * @state: step
 * @handshake: in env_uv.handshakes
 * @outgoing: opened by this agent
 * @flushing: @out has to be written before the loop waits
 * @writing: @write is under way
 * @mismatch_logged: a message for another node than @peer has been logged
 * @session: the guard's end
 * @link: an I/O thread has the socket and encrypts @out; or NULL
 * @slot: peer whose messages go here; NULL: only receives
 * @addr: the address it was opened to or came from
 * @peer: who it is, when open
 * @timer: for authentication, then for idleness
 * @used_ns: last traffic
 * @wait: messages for an open connection, each after its struct waiting
 * @wait_n: messages in @wait
 * @out: sealed bytes to be written
 * @written: sealed bytes being written
 * @kept: messages of this turn of the loop, to be sealed together
 */
struct net_conn {
	struct cds_list_head node;
	struct cds_list_head flush;
	struct env_uv *e;
	uv_tcp_t tcp;
	uv_connect_t connect;
	uv_write_t write;
	enum net_state state;
	struct slot handshake;
	bool outgoing;
	bool flushing;
	bool writing;
	bool mismatch_logged;
	struct env_session *session;
	struct io_link *link;
	struct net_peer *slot;
	struct xos_addr addr;
	struct env_peer peer;
	struct env_timer timer;
	uint64_t used_ns;
	struct queue wait;
	uint32_t wait_n;
	struct queue out;
	struct queue written;
	struct queue kept;
};

/* --- life of a connection ---------------------------------------------------- */

static void conn_freed(uv_handle_t *handle)
{
	struct net_conn *c = handle->data;

	if (c->session)
		c->e->guard->ops->session_free(c->session);
	cds_list_del(&c->node);
	free(c->wait.data);
	free(c->kept.data);
	free(c->out.data);
	free(c->written.data);
	free(c);
}

static void conn_release(void *ctx)
{
	struct net_conn *c = ctx;

	uv_close((uv_handle_t *)&c->tcp, conn_freed);
}

/* What is queued goes out, too, if there is room for it. */
static void try_write(struct net_conn *c)
{
	uv_buf_t out = uv_buf_init((char *)c->out.data, (unsigned int)c->out.len);

	if (c->link)
		io_link_send(c->link, queue_bytes(&c->out));
	else if (c->out.len && !c->writing)
		uv_try_write((uv_stream_t *)&c->tcp, &out, 1);
}

static int conn_uncork(struct net_conn *c)
{
	int err;

	if (!c->kept.len)
		return 0;
	err = c->e->guard->ops->session_write(c->session, queue_bytes(&c->kept));
	queue_drop(&c->kept, &c->e->spare);
	return err;
}

static void conn_close(struct net_conn *c)
{
	struct env_uv *e = c->e;

	if (c->state == NET_CLOSED)
		return;
	if (c->state == NET_OPEN) {
		conn_uncork(c);
		e->guard->ops->session_close(c->session);
		try_write(c);
	}
	e->counters.connect_failed += c->state != NET_OPEN && c->outgoing;
	slot_release(&c->handshake);
	e->conns_n--;
	if (c->slot) {
		c->slot->conn = NULL;
		if (c->state != NET_OPEN)
			env_peer_failed(e, c->slot);
		c->slot = NULL;
	}
	e->counters.msgs_lost += c->wait_n;
	c->state = NET_CLOSED;
	env_timer_cancel(&e->env, &c->timer);
	if (c->flushing)
		cds_list_del(&c->flush);
	c->flushing = false;
	if (c->link)
		io_link_close(c->link);
	else
		conn_release(c);
}

static void conn_fail(struct net_conn *c, const char *what, int err)
{
	enum env_level level = ENV_WARN;

	if (c->state == NET_CLOSED)
		return;
	/* A peer that stays away is reported once; one that only went is not. */
	if (c->state == NET_OPEN || (c->slot && c->slot->failures) ||
	    (err == -ECONNRESET && !c->outgoing))
		level = ENV_DEBUG;
	env_net_log(c->e, level, &c->addr, what, err);
	conn_close(c);
}

static void conn_timer(void *ctx)
{
	struct net_conn *c = ctx;
	struct env *env = &c->e->env;
	uint64_t idle_ns = c->e->config.idle_timeout_ms * ENV_MS;
	uint64_t now = env_now(env);

	if (c->state != NET_OPEN) {
		c->e->counters.timeouts++;
		conn_fail(c,
			  c->state == NET_CONNECTING ? "the connection attempt timed out" :
						       "authentication timed out",
			  0);
		return;
	}
	if (!c->outgoing)
		idle_ns *= IDLE_INCOMING_FACTOR;
	if (c->e->guard->ops->session_needed(c->session))
		c->used_ns = now;
	if (now - c->used_ns < idle_ns) {
		env_timer_set(env, &c->timer, idle_ns - (now - c->used_ns));
		return;
	}
	c->e->counters.idle_closed++;
	conn_close(c);
}

static void flush_later(struct net_conn *c)
{
	if (c->flushing)
		return;
	c->flushing = true;
	cds_list_add_tail(&c->flush, &c->e->flush);
}

static int on_output(void *ctx, struct bytes data)
{
	struct net_conn *c = ctx;
	int err;

	if (c->state == NET_CLOSED)
		return -EPIPE;
	err = queue_add(&c->out, &c->e->spare, data.data, data.len);
	if (err)
		return err;
	flush_later(c);
	return 0;
}

/* Is the other end of an open connection who was meant? */
static bool is_meant(const struct net_conn *c, const struct xos_id *meant)
{
	return xos_id_is_zero(meant) || xos_id_eq(meant, &c->peer.id);
}

/* After a machine is reinstalled, retries for its previous identity continue for many minutes. */
static void not_meant(struct net_conn *c)
{
	static const char text[] = "a message is not sent: it is for another node. "
				   "This is normal if that machine was reinstalled";

	c->e->counters.wrong_peer++;
	if (!c->mismatch_logged)
		c->mismatch_logged =
			env_net_log_by(&c->e->limit_meant, c->e, ENV_WARN, &c->addr, text, 0);
}

/* Messages that waited for the connection go first. */
static int wait_send(struct net_conn *c)
{
	const struct env_guard_ops *ops = c->e->guard->ops;
	struct waiting w;
	size_t at = 0;
	int err;

	while (at < c->wait.len) {
		memcpy(&w, c->wait.data + at, sizeof(w));
		at += sizeof(w);
		if (is_meant(c, &w.meant)) {
			err = ops->session_write(c->session, bytes_of(c->wait.data + at, w.len));
			if (err)
				return err;
			c->e->counters.msgs_out++;
		} else {
			not_meant(c);
		}
		at += w.len;
		c->wait_n--;
	}
	queue_drop(&c->wait, &c->e->spare);
	return 0;
}

static int on_opened(void *ctx, const struct env_peer *peer)
{
	struct net_conn *c = ctx;
	struct env_uv *e = c->e;
	struct net_peer *p = c->slot;

	if (c->state != NET_GREETING)
		return -EPROTO;
	c->state = NET_OPEN;
	c->peer = *peer;
	/* One that takes no streams is answered on this connection, under its own address. */
	if (!peer->addr.port)
		c->peer.addr = c->addr;
	c->used_ns = env_now(&e->env);
	env_timer_set(&e->env, &c->timer, e->config.idle_timeout_ms * ENV_MS);
	if (c->outgoing) {
		e->counters.connected++;
	} else {
		slot_release(&c->handshake);
		p = env_peer_find(e, &c->peer.addr);
		if (!p)
			p = env_peer_add(e, &c->peer.addr);
		if (p && !p->conn) {
			p->conn = c;
			c->slot = p;
		}
	}
	if (p) {
		p->failures = 0;
		p->retry_ns = 0;
	}
	return wait_send(c);
}

static int on_input(void *ctx, struct bytes msg)
{
	struct net_conn *c = ctx;

	if (c->state != NET_OPEN)
		return -EPIPE;
	c->e->counters.msgs_in++;
	env_uv_deliver(c->e, &c->peer, ENV_STREAM, msg);
	return c->state == NET_OPEN ? 0 : -EPIPE;
}

static void on_end(void *ctx)
{
	conn_fail(ctx, "closed by the security layer", -EACCES);
}

static void link_ready(void *ctx)
{
	struct net_conn *c = ctx;
	const struct io_status *status = io_link_status(c->link);
	struct bytes in = io_link_input(c->link);

	if (in.len) {
		int err = c->e->guard->ops->session_feed(c->session, in);

		c->used_ns = env_now(&c->e->env);
		if (err)
			conn_fail(c, "connection refused", err);
		else if (c->state == NET_OPEN)
			io_link_consume(c->link, in.len);
	} else if (status->ended) {
		c->e->guard->ops->session_cut(c->session);
		conn_fail(c, "connection ended", status->read_err);
	} else if (status->write_err) {
		conn_fail(c, "cannot write", status->write_err);
	}
}

static void conn_write(struct net_conn *c);

/* Move an open connection to an I/O thread, once the socket has taken all that was encrypted here. */
static void conn_offload(struct net_conn *c)
{
	const struct io_owner owner = { link_ready, conn_release, c, .peer = true };
	uv_os_fd_t fd;

	if (!c->e->io || c->state != NET_OPEN || c->writing)
		return;
	if (c->out.len)
		conn_write(c);
	if (c->state != NET_OPEN || c->writing || uv_fileno((uv_handle_t *)&c->tcp, &fd))
		return;
	c->link = io_link_new(c->e, fd, &owner);
	if (!c->link)
		return;
	uv_read_stop((uv_stream_t *)&c->tcp);
	c->e->guard->ops->session_offload(c->session, c->link);
}

static void conn_alloc(uv_handle_t *handle, size_t suggested, uv_buf_t *buf)
{
	struct net_conn *c = handle->data;

	*buf = uv_buf_init((char *)c->e->read_buf, sizeof(c->e->read_buf));
}

static void conn_read(uv_stream_t *stream, ssize_t len, const uv_buf_t *buf)
{
	struct net_conn *c = stream->data;
	int err;

	if (!len || c->state == NET_CLOSED)
		return;
	if (len < 0) {
		c->e->guard->ops->session_cut(c->session);
		conn_fail(c, "connection ended", len == UV_EOF ? 0 : (int)len);
		return;
	}
	c->used_ns = env_now(&c->e->env);
	c->e->counters.bytes_in += (uint64_t)len;
	err = c->e->guard->ops->session_feed(c->session, bytes_of(buf->base, (size_t)len));
	if (!err) {
		conn_offload(c);
		env_uv_slice_check(c->e);
		return;
	}
	/* An alert that says why goes out if it can. */
	if (c->state != NET_CLOSED && c->state != NET_OPEN)
		try_write(c);
	conn_fail(c, "connection refused", err);
}

static int conn_greet(struct net_conn *c)
{
	const struct env_guard_ops *ops = c->e->guard->ops;
	const struct env_session_owner owner = {
		.output = on_output,
		.opened = on_opened,
		.input = on_input,
		.end = on_end,
		.ctx = c,
	};
	unsigned int ms = TCP_USER_TIMEOUT_MS;
	uv_os_fd_t fd;
	int err;

	uv_tcp_nodelay(&c->tcp, 1);
	uv_tcp_keepalive(&c->tcp, 1, TCP_KEEPALIVE_S);
	if (!uv_fileno((uv_handle_t *)&c->tcp, &fd)) {
		setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof(ms));
		socket_tune_distant(fd);
	}
	c->state = NET_GREETING;
	err = ops->session_new(c->e->guard, c->outgoing, &c->e->self, &c->addr, &owner,
			       &c->session);
	if (!err)
		err = ops->session_start(c->session);
	if (!err)
		err = uv_read_start((uv_stream_t *)&c->tcp, conn_alloc, conn_read);
	return err;
}

static struct net_conn *conn_new(struct env_uv *e, bool outgoing)
{
	struct net_conn *c;

	if (e->conns_n >= e->config.conns_max)
		return NULL;
	c = calloc(1, sizeof(*c));
	if (!c)
		return NULL;
	c->e = e;
	c->outgoing = outgoing;
	c->timer = (struct env_timer){ .fire = conn_timer, .ctx = c };
	if (uv_tcp_init(&e->loop, &c->tcp)) {
		free(c);
		return NULL;
	}
	c->tcp.data = c;
	e->conns_n++;
	cds_list_add_tail(&c->node, &e->conns);
	env_timer_set(&e->env, &c->timer, e->config.connect_timeout_ms * ENV_MS);
	return c;
}

static void refused_closed(uv_handle_t *handle)
{
	free(handle);
}

/* Over a limit: take the connection from the backlog and close it. */
static void accept_refuse(struct env_uv *e)
{
	uv_tcp_t *tcp = malloc(sizeof(*tcp));
	struct sockaddr_storage sa;
	int len = sizeof(sa);
	struct xos_addr addr;

	e->counters.accept_refused++;
	if (!tcp || uv_tcp_init(&e->loop, tcp)) {
		free(tcp);
		return;
	}
	if (!uv_accept((uv_stream_t *)&e->tcp, (uv_stream_t *)tcp) &&
	    !uv_tcp_getpeername(tcp, (struct sockaddr *)&sa, &len)) {
		addr = socket_addr_decode(&sa);
		env_net_log_by(&e->limit_refused, e, ENV_WARN, &addr, TOO_MANY, 0);
	}
	uv_close((uv_handle_t *)tcp, refused_closed);
}

static uint64_t handshake_age_ns(void *ctx)
{
	struct net_conn *c = ctx;

	return env_now(&c->e->env) - c->used_ns;
}

static void handshake_refuse(void *ctx)
{
	struct net_conn *c = ctx;

	c->e->counters.accept_refused++;
	env_net_log_by(&c->e->limit_refused, c->e, ENV_WARN, &c->addr, TOO_MANY, 0);
	conn_close(c);
}

void env_stream_accept(uv_stream_t *listener, int status)
{
	struct env_uv *e = listener->data;
	struct sockaddr_storage sa;
	int len = sizeof(sa);
	struct net_conn *c;
	int err, fd;

	if (status)
		return;
	if (!uv_fileno((uv_handle_t *)listener, &fd) && !descriptors_admit(fd, DESCRIPTORS_PEER)) {
		accept_refuse(e);
		return;
	}
	e->counters.accepted++;
	c = conn_new(e, false);
	if (!c) {
		accept_refuse(e);
		return;
	}
	c->state = NET_GREETING;
	c->handshake.ctx = c;
	c->used_ns = env_now(&e->env);
	err = uv_accept(listener, (uv_stream_t *)&c->tcp);
	err = err ?: uv_tcp_getpeername(&c->tcp, (struct sockaddr *)&sa, &len);
	if (!err) {
		c->addr = socket_addr_decode(&sa);
		if (slots_take(&e->handshakes, &c->handshake,
			       bytes_of(c->addr.ip, sizeof(c->addr.ip))))
			err = conn_greet(c);
		else
			handshake_refuse(c);
	}
	if (err)
		conn_fail(c, "cannot accept", err);
}

static void conn_connected(uv_connect_t *req, int status)
{
	struct net_conn *c = req->data;

	if (c->state == NET_CLOSED)
		return;
	if (!status)
		status = conn_greet(c);
	if (status)
		conn_fail(c, "cannot connect", status);
}

/*
 * Leave from the address that this agent listens at, as its datagrams do: the machine may have
 * others, at which a certificate that is bound to this one is refused. Where that leads nowhere,
 * or the address is gone for the moment, the system chooses.
 */
static void conn_leave_from(struct net_conn *c, int fd, const struct xos_addr *self)
{
	static const uint8_t any[16];
	struct xos_addr from = *self;
	union socket_addr sa;
	int on = 1;

	if (!memcmp(from.ip, any, sizeof(any)) || socket_is_v4(&from) != socket_is_v4(&c->addr) ||
	    (xos_addr_is_loopback(&from) && !xos_addr_is_loopback(&c->addr)))
		return;
	/* The port is chosen with the other end known: else each connection uses one up. */
	setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof(on));
	from.port = 0;
	sa = socket_addr_encode(socket_family(fd), &from);
	uv_tcp_bind(&c->tcp, &sa.any, 0);
}

static struct net_conn *conn_open(struct env_uv *e, struct net_peer *p)
{
	struct net_conn *c = conn_new(e, true);
	union socket_addr sa;
	int err, fd;

	if (!c)
		return NULL;
	fd = env_tcp_open(&c->tcp);
	/* A lack of descriptors is not the peer's failure, and starts no backoff. */
	if (fd < 0) {
		conn_close(c);
		return NULL;
	}
	c->addr = p->addr;
	c->slot = p;
	p->conn = c;
	conn_leave_from(c, fd, &e->source);
	sa = socket_addr_encode(socket_family(fd), &p->addr);
	c->connect.data = c;
	err = uv_tcp_connect(&c->connect, &c->tcp, &sa.any, conn_connected);
	if (err) {
		conn_fail(c, "cannot connect", err);
		return NULL;
	}
	return c;
}

/* --- output ------------------------------------------------------------------ */

static void conn_written(uv_write_t *req, int status)
{
	struct net_conn *c = req->data;

	c->writing = false;
	queue_drop(&c->written, &c->e->spare);
	if (c->state == NET_CLOSED)
		return;
	if (status)
		conn_fail(c, "cannot write", status);
	else if (c->out.len)
		conn_write(c);
	conn_offload(c);
}

static void link_write(struct net_conn *c)
{
	int err = io_link_send(c->link, queue_bytes(&c->out));

	c->used_ns = env_now(&c->e->env);
	explicit_bzero(c->out.data, c->out.len);
	queue_drop(&c->out, &c->e->spare);
	if (err)
		conn_fail(c, "cannot write", err);
}

static void conn_write(struct net_conn *c)
{
	uv_buf_t buf = uv_buf_init((char *)c->out.data, (unsigned int)c->out.len);
	struct queue out = c->out;
	int err;

	c->used_ns = env_now(&c->e->env);
	c->e->counters.bytes_out += out.len;
	/* Nearly always there is room for all of it: then the loop has nothing to watch. */
	err = uv_try_write((uv_stream_t *)&c->tcp, &buf, 1);
	if (err == (int)out.len) {
		queue_drop(&c->out, &c->e->spare);
		return;
	}
	if (err > 0) {
		buf.base += err;
		buf.len -= (size_t)err;
	}
	c->out = c->written;
	c->written = out;
	c->writing = true;
	c->write.data = c;
	err = uv_write(&c->write, (uv_stream_t *)&c->tcp, &buf, 1, conn_written);
	if (err) {
		c->writing = false;
		conn_fail(c, "cannot write", err);
	}
}

void env_stream_flush(struct env_uv *e)
{
	while (!cds_list_empty(&e->flush)) {
		struct net_conn *c = cds_list_first_entry(&e->flush, struct net_conn, flush);
		int err = conn_uncork(c);

		if (err) {
			conn_fail(c, "cannot send", err);
			continue;
		}
		cds_list_del(&c->flush);
		c->flushing = false;
		if (c->link && c->out.len)
			link_write(c);
		else if (!c->writing && c->out.len)
			conn_write(c);
	}
	io_threads_flush(e);
}

/* Short messages are sealed together, those of a turn of the loop; a long one has nothing to gain. */
static int conn_cork(struct net_conn *c, struct bytes msg)
{
	int err = c->kept.len + msg.len > CORK_MAX ? conn_uncork(c) : 0;

	if (err)
		return err;
	if (msg.len > CORK_MAX)
		return c->e->guard->ops->session_write(c->session, msg);
	flush_later(c);
	return queue_add(&c->kept, &c->e->spare, msg.data, msg.len);
}

static int conn_send(struct net_conn *c, const struct xos_id *meant, struct bytes msg)
{
	struct waiting w = { .len = msg.len, .meant = *meant };
	struct env_uv *e = c->e;
	size_t queued = c->wait.len + c->kept.len + c->out.len + c->written.len;
	int err;

	if (c->link)
		queued += io_link_status(c->link)->unsent;
	if (queued + msg.len > e->config.send_queue_max) {
		e->counters.queue_full++;
		return -ENOBUFS;
	}
	if (c->state == NET_OPEN) {
		err = conn_cork(c, msg);
		if (err) {
			conn_fail(c, "cannot send", err);
			return -EHOSTUNREACH;
		}
		e->counters.msgs_out++;
		return 0;
	}
	err = queue_add(&c->wait, &c->e->spare, &w, sizeof(w));
	if (!err) {
		err = queue_add(&c->wait, &c->e->spare, msg.data, msg.len);
		if (err)
			c->wait.len -= sizeof(w);
	}
	if (!err)
		c->wait_n++;
	return err;
}

/*
 * The connection for messages to a peer; NULL when one has to be opened. Somebody may have
 * opened one and claimed an address that is not its own: then nobody sends on it any more.
 */
static struct net_conn *conn_for(struct net_peer *p, const struct xos_id *meant)
{
	struct net_conn *c = p ? p->conn : NULL;

	if (!c || c->outgoing || c->state != NET_OPEN || is_meant(c, meant))
		return c;
	c->slot = NULL;
	p->conn = NULL;
	return NULL;
}

int env_stream_send(struct env_uv *e, const struct env_peer *to, struct bytes msg)
{
	struct net_peer *p = env_peer_find(e, &to->addr);
	struct net_conn *c = conn_for(p, &to->id);

	if (c && c->state == NET_OPEN && !is_meant(c, &to->id)) {
		not_meant(c);
		return -EHOSTUNREACH;
	}
	if (c)
		return conn_send(c, &to->id, msg);
	if (!p)
		p = env_peer_add(e, &to->addr);
	if (!p || e->conns_n >= e->config.conns_max) {
		e->counters.peers_full++;
		return -ENOBUFS;
	}
	if (p->retry_ns > env_now(&e->env)) {
		e->counters.unreachable++;
		return -EHOSTUNREACH;
	}
	if (!conn_open(e, p)) {
		e->counters.unreachable++;
		return -EHOSTUNREACH;
	}
	return conn_send(p->conn, &to->id, msg);
}

void env_stream_meet(struct env_uv *e, const struct xos_addr *to)
{
	uint64_t now_ns = env_now(&e->env);
	struct net_peer *p = env_peer_find(e, to);

	if (now_ns < e->meet_ns || (p && (p->conn || p->retry_ns > now_ns)))
		return;
	e->meet_ns = now_ns + ENV_MEET_NS;
	if (!p)
		p = env_peer_add(e, to);
	if (p && conn_open(e, p))
		e->counters.met++;
}

int env_stream_setup(struct env_uv *e)
{
	const struct slots_policy policy = { handshake_age_ns, ENV_SEC, handshake_refuse };

	slots_init(&e->handshakes, e->config.handshakes_max, &policy);
	return env_peers_setup(e);
}

void env_stream_teardown(struct env_uv *e)
{
	struct net_conn *c;

	cds_list_for_each_entry(c, &e->conns, node)
		conn_close(c);
}
