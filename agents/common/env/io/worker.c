// SPDX-License-Identifier: GPL-2.0-or-later
/* An I/O thread: reads, decodes, encodes and writes for its links. It has no timers and no log. */
#include <common/env/io/io_impl.h>

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <urcu.h>

#include <common/base/assert.h>

/* Sockets that are served before the protocol thread gets their input. */
#define BATCH_EVENTS  64
/* Encoded output of a link. Only TLS responses to an end that never reads can exceed one piece. */
#define ENCODED_BYTES (8 * IO_PIECE)

static bool signalled(const struct io_link *l, enum io_kind kind)
{
	return l->socket.signalled & 1U << kind;
}

static void signal_once(struct io_link *l, enum io_kind kind)
{
	xassert(!signalled(l, kind));
	l->socket.signalled |= 1U << kind;
	mail_batch_add(&l->thread->reports, &l->signal[kind].node, true);
}

/* --- output ---------------------------------------------------------------------------- */

int io_codec_send(void *link, struct bytes data)
{
	struct io_link *l = link;

	if (l->socket.wire.len + data.len > ENCODED_BYTES)
		return -ENOBUFS;
	return queue_add(&l->socket.wire, &l->thread->spare, data.data, data.len);
}

static void output_fail(struct io_link *l, int err)
{
	if (signalled(l, IO_BROKEN))
		return;
	l->socket.write_err = err;
	signal_once(l, IO_BROKEN);
}

/* Return: 0 when the socket has taken all encoded bytes, or a negative errno. */
static int wire_send(struct io_link *l)
{
	struct io_socket *s = &l->socket;
	struct io_thread *t = l->thread;

	while (s->wire_at < s->wire.len) {
		ssize_t n = send(l->fd, s->wire.data + s->wire_at, s->wire.len - s->wire_at,
				 MSG_NOSIGNAL | MSG_DONTWAIT);

		if (n < 0)
			return -errno;
		s->wire_at += (size_t)n;
	}
	if (s->sending) {
		s->sending->wire = (uint32_t)s->wire.len;
		/* The owner of a client waits for this before it sends more or closes. */
		t->reports.urgent |= !l->owner.peer;
		io_data_return(s->sending, &t->reports, &s->deferred);
		s->sending = NULL;
	}
	s->wire_at = 0;
	queue_drop(&s->wire, &t->spare);
	return 0;
}

static void transmit(struct io_link *l)
{
	struct io_socket *s = &l->socket;
	int err = s->write_err ?: wire_send(l);

	while (!err && !cds_list_empty(&s->output)) {
		struct io_data *d = cds_list_first_entry(&s->output, struct io_data, queued);

		cds_list_del(&d->queued);
		s->sending = d;
		err = l->codec->encode(l->codec_ctx, bytes_of(d->data, d->len)) ?: wire_send(l);
	}
	if (err && err != -EAGAIN)
		output_fail(l, err);
}

/* --- input ----------------------------------------------------------------------------- */

int io_codec_deliver(void *link, struct bytes data)
{
	struct io_thread *t = ((struct io_link *)link)->thread;

	return queue_add(&t->plain, &t->spare, data.data, data.len);
}

static bool may_read(const struct io_link *l)
{
	return !signalled(l, IO_ENDED) && l->socket.ahead < io_input_max(l);
}

static int plain_report(struct io_link *l)
{
	struct io_thread *t = l->thread;
	struct io_data *d = io_data_new(l, IO_INPUT, queue_bytes(&t->plain));

	if (l->owner.peer)
		explicit_bzero(t->plain.data, t->plain.len);
	queue_drop(&t->plain, &t->spare);
	if (!d)
		return -ENOBUFS;
	l->socket.ahead += io_data_size(d);
	d->filled = !may_read(l);
	d->wire = l->socket.received;
	l->socket.received = 0;
	mail_batch_add(&t->reports, &d->message.node, true);
	return 0;
}

static void receive(struct io_link *l)
{
	struct io_socket *s = &l->socket;
	struct io_thread *t = l->thread;
	ssize_t n = recv(l->fd, t->buffer, sizeof(t->buffer), MSG_DONTWAIT);

	if (n < 0 && errno == EAGAIN)
		return;
	if (n < 0)
		s->read_err = -errno;
	if (n > 0) {
		s->received += (uint32_t)n;
		s->codec_err = l->codec->decode(l->codec_ctx, bytes_of(t->buffer, (size_t)n));
	}
	if (t->plain.len)
		s->read_err = plain_report(l);
	if (!n || s->read_err || s->codec_err)
		signal_once(l, IO_ENDED);
}

void io_codec_opened(struct io_link *l)
{
	signal_once(l, IO_OPENED);
}

/* --- events ---------------------------------------------------------------------------- */

/* A socket without events is removed, because epoll would keep reporting its errors. */
static void events_set(struct io_link *l, uint32_t events)
{
	struct epoll_event event = { .events = events, .data.ptr = l };
	int op = l->socket.events ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;

	if (events == l->socket.events)
		return;
	if (epoll_ctl(l->thread->epoll, events ? op : EPOLL_CTL_DEL, l->fd, &event))
		output_fail(l, -errno);
	else
		l->socket.events = events;
}

static void watch(struct io_link *l)
{
	uint32_t events = l->socket.wire.len && !l->socket.write_err ? EPOLLOUT : 0;

	if (may_read(l))
		events |= EPOLLIN;
	else if (!signalled(l, IO_ENDED) && !signalled(l, IO_HANGUP))
		events |= EPOLLRDHUP;
	events_set(l, events);
}

static void socket_ready(struct io_link *l, uint32_t events)
{
	if (events & ~EPOLLOUT && may_read(l))
		receive(l);
	else if (events & ~EPOLLOUT && l->socket.events & EPOLLRDHUP)
		signal_once(l, IO_HANGUP);
	transmit(l);
	watch(l);
}

static void socket_release(struct io_link *l)
{
	struct io_socket *s = &l->socket;

	/* A close_notify after discarded output would hide the truncation. */
	if (l->codec->finish && !s->write_err && cds_list_empty(&s->output))
		l->codec->finish(l->codec_ctx);
	transmit(l);
	events_set(l, 0);
	io_data_free(s->sending);
	io_data_free_all(&s->output);
	queue_drop(&s->wire, &l->thread->spare);
	signal_once(l, IO_CLOSE);
}

static void request_apply(struct io_message *m)
{
	struct io_link *l = m->link;

	switch (m->kind) {
	case IO_CLOSE:
		socket_release(l);
		return;
	case IO_INPUT:
		l->socket.ahead -= io_data_size(io_data_of(m));
		io_data_free(io_data_of(m));
		break;
	case IO_OUTPUT:
		cds_list_add_tail(&io_data_of(m)->queued, &l->socket.output);
		if (!l->socket.wire.len)
			transmit(l);
		break;
	default:
		xassert(m->kind == IO_START);
	}
	watch(l);
}

/* Return: false after IO_STOP. */
static bool requests_apply(struct io_thread *t)
{
	struct mail_batch batch;
	struct io_message *m;

	mailbox_collect(&t->mailbox, &batch);
	while ((m = io_message_next(&batch)) && m->kind != IO_STOP)
		request_apply(m);
	return !m;
}

/* Return: whether the mailbox has requests. */
static bool sockets_serve(struct io_thread *t)
{
	struct epoll_event events[BATCH_EVENTS];
	/* Acknowledgements share a batch with the input that has arrived meanwhile. */
	int n = epoll_wait(t->epoll, events, BATCH_EVENTS, t->reports.urgent ? 0 : -1);
	bool mail = false;

	for (int i = 0; i < n; i++) {
		if (events[i].data.ptr)
			socket_ready(events[i].data.ptr, events[i].events);
		else
			mail = true;
	}
	mailbox_post(&t->pool->mailbox, &t->reports);
	return mail;
}

void *io_worker_run(void *thread)
{
	struct io_thread *t = thread;

	pthread_setname_np(pthread_self(), "xos-io");
	rcu_register_thread();
	while (!sockets_serve(t) || requests_apply(t))
		;
	rcu_unregister_thread();
	mailbox_post(&t->pool->mailbox, &t->reports);
	queue_spares_free(&t->spare);
	return NULL;
}
