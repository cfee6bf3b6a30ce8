// SPDX-License-Identifier: GPL-2.0-or-later
/* The protocol thread's side of a link. */
#include <common/env/io/io_impl.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/env/env_uv_impl.h>

_Static_assert(IO_PIECE < IO_CLIENT_INPUT_MAX, "deferred returns alone cannot stop the input");

static const struct io_codec cleartext = { io_codec_deliver, io_codec_send, NULL };

struct io_data *io_data_new(struct io_link *l, enum io_kind kind, struct bytes data)
{
	struct io_data *d = malloc(sizeof(*d) + data.len);

	if (!d)
		return NULL;
	*d = (struct io_data){ .message = { .link = l, .kind = kind }, .len = (uint32_t)data.len };
	memcpy(d->data, data.data, data.len);
	return d;
}

void io_data_free(struct io_data *d)
{
	if (d && d->message.link->owner.peer)
		explicit_bzero(d->data, d->len);
	free(d);
}

void io_data_free_all(struct cds_list_head *list)
{
	struct io_data *d, *next;

	cds_list_for_each_entry_safe(d, next, list, queued)
		io_data_free(d);
}

void io_data_return(struct io_data *d, struct mail_batch *b, size_t *deferred)
{
	*deferred += io_data_size(d);
	mail_batch_add(b, &d->message.node, *deferred >= IO_PIECE);
	if (b->urgent)
		*deferred = 0;
}

struct io_link *io_link_new(struct env_uv *e, int fd, const struct io_owner *owner)
{
	struct io_link *l = calloc(1, sizeof(*l));

	if (!l)
		return NULL;
	l->thread = e->io->thread[0];
	for (uint32_t i = 1; i < e->io->n; i++) {
		if (e->io->thread[i]->links < l->thread->links)
			l->thread = e->io->thread[i];
	}
	l->thread->links++;
	l->owner = *owner;
	l->fd = fd;
	for (enum io_kind kind = 0; kind < IO_SIGNALS; kind++)
		l->signal[kind] = (struct io_message){ .link = l, .kind = kind };
	CDS_INIT_LIST_HEAD(&l->input);
	CDS_INIT_LIST_HEAD(&l->socket.output);
	e->counters.io_connections++;
	return l;
}

static void request(struct io_link *l, struct io_message *m)
{
	xassert(!l->closed);
	mail_batch_add(&l->thread->requests, &m->node, true);
}

void io_link_start(struct io_link *l, const struct io_codec *codec, void *ctx)
{
	l->codec = codec ?: &cleartext;
	l->codec_ctx = codec ? ctx : l;
	request(l, &l->signal[IO_START]);
}

void io_link_close(struct io_link *l)
{
	request(l, &l->signal[IO_CLOSE]);
	l->closed = true;
	l->thread->links--;
}

const struct io_status *io_link_status(const struct io_link *l)
{
	return &l->status;
}

struct bytes io_link_input(const struct io_link *l)
{
	const struct io_data *d;

	if (!l->status.unread)
		return bytes_of(NULL, 0);
	d = cds_list_first_entry(&l->input, struct io_data, queued);
	return bytes_of(d->data + l->input_at, d->len - l->input_at);
}

void io_link_consume(struct io_link *l, size_t len)
{
	struct io_data *d = cds_list_first_entry(&l->input, struct io_data, queued);

	xassert(!l->closed && l->status.unread && len <= d->len - l->input_at);
	l->input_at += len;
	if (l->input_at < d->len)
		return;
	l->input_at = 0;
	l->status.unread -= io_data_size(d);
	cds_list_del(&d->queued);
	io_data_return(d, &l->thread->requests, &l->deferred);
}

int io_link_send(struct io_link *l, struct bytes data)
{
	for (size_t at = 0; at < data.len; at += IO_PIECE) {
		struct bytes piece = bytes_of(data.data + at, min_u64(data.len - at, IO_PIECE));
		struct io_data *d = io_data_new(l, IO_OUTPUT, piece);

		if (!d)
			return -ENOBUFS;
		l->status.unsent += io_data_size(d);
		request(l, &d->message);
	}
	return 0;
}

static void input_arrived(struct env_uv *e, struct io_link *l, struct io_data *d)
{
	cds_list_add_tail(&d->queued, &l->input);
	l->status.unread += io_data_size(d);
	e->counters.io_input_waits += d->filled;
	if (l->owner.peer)
		e->counters.bytes_in += d->wire;
}

static void output_returned(struct env_uv *e, struct io_link *l, struct io_data *d)
{
	l->status.unsent -= io_data_size(d);
	l->status.sent += d->wire;
	if (l->owner.peer)
		e->counters.bytes_out += d->wire;
	io_data_free(d);
}

void io_link_report(struct env_uv *e, struct io_message *m)
{
	struct io_link *l = m->link;

	switch (m->kind) {
	case IO_INPUT:
		input_arrived(e, l, io_data_of(m));
		break;
	case IO_OUTPUT:
		output_returned(e, l, io_data_of(m));
		if (l->owner.peer)
			return;
		break;
	case IO_OPENED:
		l->status.opened = true;
		break;
	case IO_ENDED:
		l->status.ended = true;
		l->status.read_err = l->socket.read_err;
		l->status.codec_err = l->socket.codec_err;
		break;
	case IO_HANGUP:
		l->status.hangup = true;
		break;
	case IO_BROKEN:
		l->status.write_err = l->socket.write_err;
		break;
	default:
		xassert(m->kind == IO_CLOSE && l->closed);
		io_data_free_all(&l->input);
		l->owner.released(l->owner.ctx);
		free(l);
		return;
	}
	if (l->closed)
		return;
	env_uv_event(e, true);
	l->owner.ready(l->owner.ctx);
	env_uv_socket_served(e);
}
