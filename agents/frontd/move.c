// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Releases connections for other members, and adopts theirs. While a move is undecided, both members
 * have a paused client with an open response, so whichever gets the socket can continue.
 */
#include "frontd.h"

#include <netinet/in.h>
#include <sys/param.h>

#include <common/env/socket.h>

/* A connection that cannot move within this time stays; a drain tries again. */
#define WANTED_NS      ENV_SEC
/* Each refused move stalls a download briefly, so the attempts get rarer. */
#define BACKOFF_MAX_NS (60 * ENV_SEC)

static void park(struct client *c)
{
	proxy_client_pause(&c->http);
	cds_list_add(&c->move.parked, &c->port->f->parked);
}

static struct client *find_parked(struct front_port *port, int fd)
{
	struct client *c;

	cds_list_for_each_entry(c, &port->f->parked, move.parked) {
		if (c->fd == fd)
			return c;
	}
	return NULL;
}

/* --- leaving ------------------------------------------------------------------------- */

/* Between requests, and during a response that a range request can continue. */
static bool movable(struct client *c, struct wire_svc_front *m, struct buf *request)
{
	const struct exchange *x = proxy_client_exchange(&c->http);
	const struct conn *conn = &c->http.conn;

	if (c->http.h2 || conn->eof || conn->dead ||
	    (conn->guest && (!guest_can_move(conn->guest) || guest_partial(conn->guest).len)))
		return false;
	if (!x)
		return !c->http.last;
	return c->port->f->config.move_downloads && env_now(client_env(c)) >= c->move.retry_ns &&
	       download_save(x, m, request);
}

static int encode(struct client *c, struct buf *out)
{
	static uint8_t secrets[WIRE_SVC_STATE_MAX], text[XOS_SERVICE_STATE_MAX];
	struct buf tls = buf_of(secrets, sizeof(secrets)), request = buf_of(text, sizeof(text));
	struct wire_svc_front m = { .has_tls = c->port->tls, .last = c->http.last };
	int err;

	if (!movable(c, &m, &request))
		return -EAGAIN;
	m.in = conn_input(&c->http.conn);
	m.out = conn_seal(&c->http.conn);
	err = m.has_tls ? guest_export(c->http.conn.guest, 0, &tls) : 0;
	m.tls = buf_bytes(&tls);
	if (!err)
		err = wire_svc_front_encode(&m, out);
	gnutls_memset(secrets, 0, tls.len);
	return err;
}

void move_if_wanted(struct proxy_client *http)
{
	static uint8_t state[XOS_SERVICE_STATE_MAX];
	struct buf b = buf_of(state, sizeof(state));
	struct client *c = client_of(http);

	if (!env_timer_armed(&c->move.keep) || encode(c, &b))
		return;
	env_timer_cancel(client_env(c), &c->move.keep);
	if (!xos_service_release(c->port->service, c->fd, b.data, b.len))
		park(c);
	gnutls_memset(state, 0, b.len);
}

static void keep(void *ctx)
{
	struct client *c = ctx;

	xos_service_keep(c->port->service, c->fd, -EAGAIN);
}

static ssize_t release(void *ctx, int fd, void *data, void *state, size_t max)
{
	struct client *c = data;
	const struct exchange *x = proxy_client_exchange(&c->http);
	const struct guest *tls = c->http.conn.guest;

	if (c->http.h2 || (x && x->tunnel) || (tls && guest_open(tls) && !guest_can_move(tls))) {
		proxy_client_drain(&c->http);
		return -EAGAIN;
	}
	c->move.keep.fire = keep;
	c->move.keep.ctx = c;
	env_timer_set(client_env(c), &c->move.keep, WANTED_NS);
	proxy_client_wake(&c->http);
	return XOS_SERVICE_LATER;
}

/* --- arriving ------------------------------------------------------------------------ */

/* Return: a parked client with this state, or NULL. */
static struct client *restore(struct front_port *port, int fd, struct bytes state)
{
	struct xos_addr from;
	struct wire_svc_front m;
	struct client *c;

	if (wire_svc_front_decode(state, &m) || m.has_tls != port->tls || socket_peer(fd, &from))
		return NULL;
	c = front_new(port, fd, &from);
	if (!c)
		return NULL;
	c->http.last = m.last;
	c->move.arriving = true;
	park(c);
	if ((m.has_tls && conn_tls_import(&c->http.conn, NULL, &from, m.tls)) ||
	    conn_restore(&c->http.conn, m.in, m.out) ||
	    (m.has_request && download_continue(c, &m))) {
		front_log(c, "cannot use the state of a moved connection");
		front_free(c);
		return NULL;
	}
	return c;
}

static int offer(void *ctx, int fd, const void *state, size_t len)
{
	struct front_port *port = ctx;
	struct client *c;

	if (port->f->stopping)
		return -EAGAIN;
	c = restore(port, fd, bytes_of(state, len));
	if (!c)
		return -EBADMSG;
	return c->http.exchanges ? XOS_SERVICE_LATER : 0;
}

/* The server has begun to send the rest of a download, or there is an @error. */
void move_continued(struct exchange *x, const char *error)
{
	struct client *c = client_of(x->client);

	if (error)
		exchange_fail(x, 502, error);
	if (c->move.arriving)
		xos_service_confirm(c->port->service, c->fd, error ? -EAGAIN : 0);
}

/* --- the outcome --------------------------------------------------------------------- */

static int adopt(void *ctx, int fd, const void *state, size_t len)
{
	struct client *c = find_parked(ctx, fd);
	struct client_move *m;
	int err;

	if (!c)
		c = restore(ctx, fd, bytes_of(state, len));
	if (!c)
		return -EBADMSG;
	m = &c->move;
	if (!m->arriving) {
		m->backoff_ns = MIN(2 * m->backoff_ns + ENV_SEC, BACKOFF_MAX_NS);
		m->retry_ns = env_now(client_env(c)) + m->backoff_ns;
	}
	m->arriving = false;
	cds_list_del_init(&m->parked);
	err = front_serve(c);
	if (err)
		front_free(c);
	return err;
}

static void dropped(void *ctx, int fd)
{
	struct client *c = find_parked(ctx, fd);

	if (c)
		front_free(c);
}

const struct xos_service_ops move_ops = { .release = release, .adopt = adopt };
const struct xos_service_move_ops move_checks = { .offer = offer, .dropped = dropped };
