// SPDX-License-Identifier: GPL-2.0-or-later
/* Releases connections for other members, and adopts theirs. */
#include "frontd.h"

#include <common/wire/generated/service.h>

/* A connection that cannot move within this time stays; a drain tries again. */
#define WANTED_NS ENV_SEC

/* Between requests, and during a response that a range request can continue. */
static bool movable(const struct client *c)
{
	if (c->keys || c->conn.eof || c->conn.dead ||
	    (c->conn.guest && guest_partial(c->conn.guest).len))
		return false;
	return c->x ? c->x->download.etag_len && c->x->download.left : !c->last;
}

static int encode(struct client *c, struct buf *out)
{
	static uint8_t secrets[WIRE_SVC_STATE_MAX];
	struct buf tls = buf_of(secrets, sizeof(secrets));
	struct wire_svc_front m = { .in = conn_input(&c->conn),
				    .out = conn_seal(&c->conn),
				    .has_tls = c->port->tls,
				    .last = c->last };
	int err = m.has_tls ? guest_export(c->conn.guest, 0, &tls) : 0;

	m.tls = buf_bytes(&tls);
	if (c->x) {
		const struct download *d = &c->x->download;

		m.request = bytes_of(d->request, d->request_len);
		m.etag = bytes_of(d->etag, d->etag_len);
		m.offset = d->offset;
		m.left = d->left;
		m.has_request = m.has_etag = m.has_offset = m.has_left = true;
	}
	if (!err)
		err = wire_svc_front_encode(&m, out);
	gnutls_memset(secrets, 0, tls.len);
	return err;
}

/* Return: true if @c has been released and freed. */
bool move_if_wanted(struct client *c)
{
	static uint8_t state[XOS_SERVICE_STATE_MAX];
	struct buf b = buf_of(state, sizeof(state));
	int err;

	if (!c->wanted || !movable(c) || encode(c, &b))
		return false;
	c->wanted = false;
	err = xos_service_release(c->port->service, c->conn.fd, b.data, b.len);
	gnutls_memset(state, 0, b.len);
	if (!err)
		front_free(c);
	return !err;
}

static void keep(void *ctx)
{
	struct client *c = ctx;

	c->wanted = false;
	xos_service_keep(c->port->service, c->conn.fd, -EAGAIN);
}

static ssize_t release(void *ctx, int fd, void *data, void *state, size_t max)
{
	struct client *c = data;

	c->wanted = true;
	c->keep.fire = keep;
	c->keep.ctx = c;
	env_timer_set(env_uv_env(c->port->f->env), &c->keep, WANTED_NS);
	conn_wake(&c->conn);
	return XOS_SERVICE_LATER;
}

static int adopt(void *ctx, int fd, const void *state, size_t len)
{
	struct front_port *port = ctx;
	struct wire_svc_front m;
	struct download d;
	struct client *c;

	if (wire_svc_front_decode(bytes_of(state, len), &m) || m.has_tls != port->tls ||
	    (m.has_request && (!m.left || !m.etag.len)))
		return -EBADMSG;
	c = front_new(port, fd);
	if (!c)
		return -ENOMEM;
	c->last = m.last;
	if ((m.has_tls && conn_tls_import(&c->conn, NULL, &c->from, m.tls)) ||
	    conn_restore(&c->conn, m.in, m.out)) {
		front_reset(c, "cannot use the state of a moved connection");
	} else if (m.has_request) {
		d = (struct download){ .request = (uint8_t *)m.request.data,
				       .request_len = m.request.len,
				       .etag_len = m.etag.len,
				       .offset = m.offset,
				       .left = m.left };
		memcpy(d.etag, m.etag.data, m.etag.len);
		proxy_resume(c, &d);
	}
	conn_wake(&c->conn);
	return 0;
}

const struct xos_service_ops move_ops = { .release = release, .adopt = adopt };
