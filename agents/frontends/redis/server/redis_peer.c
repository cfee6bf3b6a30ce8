// SPDX-License-Identifier: GPL-2.0-or-later
#include "redis_peer.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/env/socket.h>

/* Time for a client that is sent away to finish its transaction or pipeline. */
#define LEAVE_NS  (2 * ENV_SEC)
/* After its last reply, its input is discarded for this long: a reset could destroy that reply. */
#define LINGER_NS ENV_SEC
/* The node has hung if a check that is due every TICK_NS is HANG_NS late. */
#define TICK_NS	  (ENV_SEC / 2)
#define HANG_NS	  (2 * ENV_SEC)

static const char too_many[] = "-ERR max number of clients reached\r\n";

/**
 * struct redis_peer - a connection
 * @node: in struct redis_server.peers
 * @s: server
 * @client: what it talks to
 * @conn: socket, TLS and buffers
 * @timer: closes who takes too long for its handshake, or to say who it is
 * @paused: does not read its replies
 * @accepted_ns: when it connected
 * @dismissed_ns: since when it is being sent away; 0 if it is not
 */
struct redis_peer {
	struct cds_list_head node;
	struct redis_server *s;
	struct redis_client *client;
	struct conn conn;
	struct env_timer timer;
	bool paused;
	uint64_t accepted_ns;
	uint64_t dismissed_ns;
};

static void peer_close(struct redis_peer *p)
{
	env_timer_cancel(env_uv_env(p->s->env), &p->timer);
	redis_client_free(p->client);
	conn_close(&p->conn);
	cds_list_del(&p->node);
	free(p);
}

static size_t pause_bytes(const struct redis_peer *p)
{
	return p->s->pool.out_held > REDIS_OUTPUT_SCARCE ? CONN_READ_MAX : REDIS_OUTPUT_PAUSE;
}

static void peer_pause(struct redis_peer *p)
{
	if (p->paused || conn_output(&p->conn).len < pause_bytes(p))
		return;
	p->paused = true;
	p->s->counters.paused++;
	redis_client_pause(p->client, true);
}

static void peer_charge(struct redis_peer *p, bool sent)
{
	redis_client_buffers(p->client, conn_buffered(&p->conn),
			     conn_sending(&p->conn) || p->paused, sent);
}

static void peer_abort(void *ctx)
{
	struct redis_peer *p = ctx;

	conn_abort(&p->conn);
}

static void peer_output(void *ctx, struct bytes data)
{
	struct redis_peer *p = ctx;

	if (p->conn.dead)
		return;
	conn_write(&p->conn, data);
	/* One event can copy a message to every subscriber. */
	if (data.len > CLIENT_MEMORY_UNIT)
		peer_charge(p, false);
	peer_pause(p);
	conn_wake(&p->conn);
}

static void peer_takes(void *ctx)
{
	struct redis_peer *p = ctx;

	conn_wake(&p->conn);
}

static void peer_pace(struct redis_peer *p)
{
	if (p->paused && conn_output(&p->conn).len < pause_bytes(p) / 2) {
		p->paused = false;
		redis_client_pause(p->client, false);
	}
}

static bool peer_stopped(const struct redis_peer *p)
{
	return p->conn.dead || p->paused || redis_client_blocked(p->client);
}

static bool peer_reads(const struct redis_peer *p)
{
	if (!conn_can_read(&p->conn))
		return false;
	if (p->paused)
		return conn_input(&p->conn).len < REDIS_AHEAD_MAX &&
		       p->s->pool.in_held < REDIS_AHEAD_ALL_MAX &&
		       redis_client_authenticated(p->client);
	return !peer_stopped(p);
}

static void peer_feed(struct redis_peer *p)
{
	struct bytes in = conn_input(&p->conn);
	ssize_t n;

	if (peer_stopped(p) || !in.len)
		return;
	n = redis_client_feed(p->client, conn_input_writable(&p->conn), in.len);
	/* What cannot be understood: its answer is on its way, nothing is read any more. */
	conn_consume(&p->conn, n < 0 ? in.len : (size_t)n);
}

static void peer_late(struct redis_peer *p, const char *why)
{
	ratelimit_refused(&p->s->late, env_uv_env(p->s->env), "client of the Redis protocol", why);
	conn_kill(&p->conn);
}

static void handshake_late(void *ctx)
{
	struct redis_peer *p = ctx;

	p->s->counters.handshake_late++;
	peer_late(p, "its handshake took too long");
}

static void login_late(void *ctx)
{
	struct redis_peer *p = ctx;

	if (redis_client_authenticated(p->client))
		return;
	p->s->counters.login_late++;
	peer_late(p, "it did not authenticate in time");
}

static void peer_time(struct redis_peer *p, void (*late)(void *ctx), uint64_t ns)
{
	env_timer_cancel(env_uv_env(p->s->env), &p->timer);
	p->timer = (struct env_timer){ .fire = late, .ctx = p };
	env_timer_set(env_uv_env(p->s->env), &p->timer, ns);
}

static void handshake_done(struct redis_peer *p)
{
	const struct cert_who *who = conn_who(&p->conn);

	peer_time(p, login_late, REDIS_LOGIN_NS);
	if (redis_client_user(p->client, who ? who->name : NULL,
			      who && who->role == SECURE_ROLE_ADMIN)) {
		peer_output(p, bytes_str(too_many));
		conn_flush(&p->conn);
		p->conn.dead = true;
	}
}

static void peer_read(struct redis_peer *p)
{
	if (conn_read(&p->conn))
		handshake_done(p);
	peer_feed(p);
}

static void linger_over(void *ctx)
{
	struct redis_peer *p = ctx;

	conn_kill(&p->conn);
}

static void peer_leave(struct redis_peer *p)
{
	bool late = env_now(env_uv_env(p->s->env)) - p->dismissed_ns >= LEAVE_NS;

	if (p->s->dismissal == DISMISS_NONE)
		p->dismissed_ns = 0;
	else if (p->s->dismissal == DISMISS_OUTAGE)
		redis_client_abandon(p->client);
	else if (late || (redis_client_at_rest(p->client) && !conn_input(&p->conn).len))
		redis_client_end(p->client);
}

/* Return: true if the connection is to be closed now. */
static bool peer_finish(struct redis_peer *p)
{
	if (p->conn.dead || redis_client_killed(p->client))
		return true;
	if (!redis_client_closing(p->client) || conn_sending(&p->conn))
		return false;
	if (!p->dismissed_ns || p->conn.eof)
		return true;
	if (!p->conn.ended) {
		conn_end(&p->conn);
		peer_time(p, linger_over, LINGER_NS);
	}
	return false;
}

/*
 * A client that closed its connection during a hang has probably continued at another node. Its
 * commands would overwrite newer writes. The end of the input follows them, so query the TCP state.
 */
static void peer_drop_if_abandoned(struct redis_peer *p)
{
	uint64_t since_ns = env_now(env_uv_env(p->s->env)) - p->s->resumed_ns;
	struct tcp_info tcp;
	socklen_t len = sizeof(tcp);

	if (!p->s->resumed_ns || p->conn.dead || p->conn.ended ||
	    getsockopt(p->conn.fd, IPPROTO_TCP, TCP_INFO, &tcp, &len))
		return;
	if (tcp.tcpi_state == TCP_ESTABLISHED || tcp.tcpi_last_data_recv < since_ns / ENV_MS)
		return;
	p->s->counters.abandoned++;
	conn_kill(&p->conn);
}

/* After a hang, the event loop may serve a socket before the timer. */
static void hang_check(struct redis_server *s)
{
	uint64_t now = env_now(env_uv_env(s->env));
	bool hung = s->checked_ns && now >= s->checked_ns + TICK_NS + HANG_NS;
	struct redis_peer *p;

	s->checked_ns = now;
	if (!hung)
		return;
	s->resumed_ns = now;
	cds_list_for_each_entry(p, &s->peers, node)
		peer_drop_if_abandoned(p);
}

void redis_peers_tick(void *server)
{
	struct redis_server *s = server;

	hang_check(s);
	env_timer_set_aligned(env_uv_env(s->env), &s->tick, TICK_NS);
}

static void peer_ready(void *ctx, int events)
{
	struct redis_peer *p = ctx;
	bool sent = conn_flush(&p->conn);

	hang_check(p->s);
	if (events & ENV_UV_HANGUP) {
		p->conn.wants_hangup = false;
		redis_client_hangup(p->client);
	}
	peer_pace(p);
	peer_feed(p);
	if (events & ENV_UV_READ && peer_reads(p))
		peer_read(p);
	/* Most replies can go at once. */
	if (!p->conn.dead && conn_sending(&p->conn))
		sent |= conn_flush(&p->conn);
	peer_charge(p, sent);
	/* All whole requests are taken. */
	if (p->conn.eof && !peer_stopped(p)) {
		redis_client_end(p->client);
		redis_client_hangup(p->client);
	}
	if (p->dismissed_ns)
		peer_leave(p);
	if (peer_finish(p)) {
		peer_close(p);
		return;
	}
	/* Who is paused goes on here when all is sent. */
	conn_watch(&p->conn, peer_reads(p), conn_sending(&p->conn) || p->paused);
}

static void refuse(int fd, bool tls)
{
	if (!tls && send(fd, too_many, sizeof(too_many) - 1, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		errno = 0;
	close(fd);
}

static bool peer_begin_tls(struct redis_peer *p, const struct xos_addr *from)
{
	if (conn_tls(&p->conn, p->s->secure, from))
		return false;
	peer_time(p, handshake_late, REDIS_HANDSHAKE_NS);
	return true;
}

static void peer_local(struct redis_peer *p)
{
	char text[XOS_ADDR_STR_MAX];
	struct xos_addr addr = { 0 };

	if (socket_local(p->conn.fd, &addr))
		return;
	redis_client_local(p->client, xos_addr_format(&addr, text));
}

void redis_peer_new(struct redis_server *s, int fd, const struct xos_addr *from, bool tls)
{
	struct redis_peer *p = calloc(1, sizeof(*p));
	struct redis_owner owner = {
		.output = peer_output, .ready = peer_takes, .abort = peer_abort, .ctx = p
	};
	char text[XOS_ADDR_STR_MAX];

	if (p)
		p->client = redis_client_new(s->redis, &owner, xos_addr_format(from, text),
					     tls || s->exposed);
	if (!p || !p->client) {
		refuse(fd, tls);
		free(p);
		return;
	}
	p->s = s;
	p->accepted_ns = env_now(env_uv_env(s->env));
	conn_init(&p->conn, &s->pool, fd, peer_ready, p);
	p->conn.wants_hangup = true;
	cds_list_add_tail(&p->node, &s->peers);
	peer_local(p);
	if (!tls)
		peer_time(p, login_late, REDIS_LOGIN_NS);
	if ((tls && !peer_begin_tls(p, from)) || conn_start(&p->conn)) {
		peer_close(p);
		return;
	}
	s->counters.accepted++;
	peer_drop_if_abandoned(p);
}

void redis_peers_recheck(struct redis_server *s)
{
	struct redis_peer *p;

	cds_list_for_each_entry(p, &s->peers, node) {
		const struct xos_id *id = redis_client_credential(p->client);

		if (!xos_id_is_zero(id) && user_view_revoked(users_view(s->users), id))
			conn_abort(&p->conn);
	}
}

uint32_t redis_server_dismiss(struct redis_server *s, enum dismissal how)
{
	uint64_t now = env_now(env_uv_env(s->env));
	uint32_t remaining = 0;
	struct redis_peer *p;

	s->dismissal = how;
	if (how == DISMISS_NONE)
		return 0;
	cds_list_for_each_entry(p, &s->peers, node) {
		if (p->conn.ended || redis_client_discovers(p->client))
			continue;
		remaining++;
		if (now - p->accepted_ns < DISMISS_MIN_AGE_NS)
			continue;
		if (!p->dismissed_ns) {
			p->dismissed_ns = now;
			s->counters.dismissed++;
		}
		conn_wake(&p->conn);
	}
	return remaining;
}

void redis_peers_close(struct redis_server *s)
{
	struct redis_peer *p, *next;

	cds_list_for_each_entry_safe(p, next, &s->peers, node)
		peer_close(p);
}
