// SPDX-License-Identifier: GPL-2.0-or-later
/* A client's connection on an I/O thread. To its owner it behaves as a level-triggered socket. */
#include <common/net/conn_impl.h>

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/env/io/link.h>

/**
 * struct conn_link - outlives its connection until the I/O thread has released the socket
 * @conn: the connection
 * @io: the link
 * @status: of @io
 * @guest: TLS, or NULL
 * @fd: socket
 * @sent: @status->sent at the last conn_flush()
 * @admitted: conn_read() has handled the end of the handshake
 */
struct conn_link {
	struct conn *conn;
	struct io_link *io;
	const struct io_status *status;
	struct guest *guest;
	int fd;
	uint64_t sent;
	bool admitted;
};

/* Data in transit counts as buffers of the connection. */
static void account(struct conn *c, const struct io_status *status)
{
	c->pool->in_held += status->unread - c->unread;
	c->pool->out_held += status->unsent - c->unsent;
	c->unread = status->unread;
	c->unsent = status->unsent;
}

int conn_link_events(const struct conn *c)
{
	const struct io_status *s = c->link->status;
	bool readable = s->unread || s->ended || (s->opened && !c->link->admitted);

	return (readable ? ENV_UV_READ : 0) | (s->unsent ? 0 : ENV_UV_WRITE) |
	       (s->hangup || s->ended ? ENV_UV_HANGUP : 0);
}

static void link_ready(void *ctx)
{
	struct conn_link *l = ctx;
	struct conn *c = l->conn;

	account(c, l->status);
	c->dead = c->dead || l->status->write_err;
	c->ready(c->ctx, conn_link_events(c));
}

static void link_released(void *ctx)
{
	struct conn_link *l = ctx;

	guest_free(l->guest);
	close(l->fd);
	free(l);
}

int conn_link_start(struct conn *c)
{
	struct conn_link *l = calloc(1, sizeof(*l));
	const struct io_owner owner = { .ready = link_ready, .released = link_released, .ctx = l };

	if (l && (!c->guest || !guest_prepare_link(c->guest)))
		l->io = io_link_new(c->pool->env, c->fd, &owner);
	if (!l || !l->io) {
		free(l);
		return -ENOMEM;
	}
	l->conn = c;
	l->status = io_link_status(l->io);
	l->guest = c->guest;
	l->fd = c->fd;
	c->link = l;
	if (c->guest)
		guest_start_link(c->guest, l->io);
	else
		io_link_start(l->io, NULL, NULL);
	return 0;
}

void conn_link_close(struct conn *c)
{
	account(c, &(struct io_status){ 0 });
	if (c->guest)
		guest_disown(c->guest);
	io_link_close(c->link->io);
	c->guest = NULL;
	c->link = NULL;
}

bool conn_link_flush(struct conn *c)
{
	struct conn_link *l = c->link;
	struct bytes out = conn_output(c);
	bool sent = l->sent != l->status->sent;

	l->sent = l->status->sent;
	/* Refilling from half of the limit keeps the pieces large. */
	if (c->dead || !out.len || c->unsent > IO_CLIENT_OUTPUT_MAX / 2)
		return sent;
	out.len = min_u64(out.len, IO_CLIENT_OUTPUT_MAX - c->unsent);
	c->dead = io_link_send(l->io, out);
	conn_output_consume(c, out.len);
	account(c, l->status);
	return sent;
}

static void input_end(struct conn *c, const struct io_status *s)
{
	if (c->guest && !c->ended)
		guest_report(c->guest);
	if (s->read_err || (s->codec_err && s->codec_err != -ECONNRESET))
		c->dead = true;
	else
		conn_input_ended(c);
}

bool conn_link_read(struct conn *c)
{
	struct conn_link *l = c->link;
	struct bytes in = io_link_input(l->io);

	if (l->status->opened && !l->admitted) {
		l->admitted = true;
		c->dead = guest_admit(c->guest);
		return !c->dead;
	}
	if (!in.len) {
		if (l->status->ended)
			input_end(c, l->status);
		return false;
	}
	if (!c->ended) {
		in.len = min_u64(in.len, c->pool->limits->in_max - conn_input(c).len);
		conn_input_add(c, in);
	}
	io_link_consume(l->io, in.len);
	account(c, l->status);
	return false;
}
