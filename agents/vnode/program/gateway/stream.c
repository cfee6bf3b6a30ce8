// SPDX-License-Identifier: GPL-2.0-or-later
/* Moves bytes between a socket and the other end, with flow control and the output barrier. */
#include "stream.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>

#include "relay.h"
#include "trunk.h"
#include "web.h"

/* Further rounds of the barrier for which the start of an HTTP response is held. */
#define GATHER_ROUNDS 2

static uint8_t read_buffer[WIRE_GW_WINDOW];

/* Idle connections keep no buffers. */
static void queue_append(struct buf *q, struct bytes data)
{
	if (!data.len)
		return;
	q->cap = q->len + data.len;
	q->data = realloc(q->data, q->cap);
	xassert(q->data);
	buf_append(q, data.data, data.len);
}

static void queue_consume(struct buf *q, size_t len)
{
	q->len -= len;
	if (q->len) {
		memmove(q->data, q->data + len, q->len);
		return;
	}
	free(q->data);
	*q = buf_of(NULL, 0);
}

static void stream_close(struct stream *s)
{
	struct wire_gw_segment m = { .group = s->group, .stream = s->id ^ 1, .reset = true };

	barrier_cancel(&s->out.barrier);
	env_uv_poll_del(s->poll);
	close(s->fd);
	s->fd = -1;
	if (s->id)
		index_del(&s->gateway->by_id, &s->by_id);
	cds_list_move(&s->work, &s->gateway->closed);
	trunk_leave(s);
	s->gateway->stream_count--;
	if (s->owner)
		web_stream_closed(s->owner);
	if (s->connected)
		gateway_send(s->gateway, &s->peer, &m);
}

void stream_reset(struct stream *s)
{
	const struct linger abort = { .l_onoff = 1 };

	if (s->fd < 0)
		return;
	setsockopt(s->fd, SOL_SOCKET, SO_LINGER, &abort, sizeof(abort));
	stream_close(s);
}

void stream_free(struct stream *s)
{
	cds_list_del(&s->node);
	cds_list_del(&s->work);
	free(s->in.queue.data);
	free(s->out.queue.data);
	free(s);
}

static size_t readable_bytes(const struct stream *s)
{
	if (!s->connected || s->out.end_read || s->out.queue.len)
		return 0;
	return WIRE_GW_WINDOW - min_u64(s->out.sent - s->out.consumed, WIRE_GW_WINDOW);
}

/* A socket is seldom readable while its output waits, so reading stays enabled until it is. */
static void watch(struct stream *s, bool keep_reading)
{
	int events = s->in.queue.len || stream_connecting(s) ? ENV_UV_WRITE : 0;

	if (readable_bytes(s) || (keep_reading && s->events & ENV_UV_READ))
		events |= ENV_UV_READ;
	if (events != s->events)
		env_uv_poll_events(s->poll, events);
	s->events = events;
}

static void send_segment(struct stream *s, bool always)
{
	struct wire_gw_segment m = { .group = s->group,
				     .stream = s->id ^ 1,
				     .offset = s->out.sent };
	__typeof__(s->out) before = s->out;
	uint64_t reported = s->in.reported;

	m.request = s->request;
	/* The first segment is usually answered by data. */
	m.probe = always && s->unconfirmed && s->sent_ns;
	m.consumed = s->in.received - min_u64(s->in.queue.len, s->in.received);
	if (!barrier_waiting(&s->out.barrier)) {
		m.data = buf_bytes(&s->out.queue);
		m.end = s->out.end_read && !s->out.end_sent;
	}
	if (!always && !m.data.len && !m.end && m.consumed - reported < WIRE_GW_WINDOW / 4)
		return;
	/* The state changes first, because a local end responds from inside gateway_send(). */
	s->in.reported = m.consumed;
	s->out.sent += m.data.len + m.end;
	s->out.end_sent |= m.end;
	if (m.data.len)
		s->out.queue = buf_of(NULL, 0);
	s->blocked = !gateway_send(s->gateway, &s->peer, &m);
	if (s->blocked) {
		stream_schedule(s);
		s->out = before;
		s->in.reported = reported;
		return;
	}
	s->sent_ns = env_now(s->gateway->program->env);
	if (m.data.len)
		free(before.queue.data);
}

void stream_flush(struct stream *s, bool always)
{
	if (s->fd >= 0 && s->connected)
		send_segment(s, always);
	if (s->fd < 0)
		return;
	if (s->in.end_received && !s->in.queue.len && !s->in.end_written) {
		s->in.end_written = true;
		shutdown(s->fd, SHUT_WR);
	}
	if (s->out.end_sent && (s->in.end_written || s->broken))
		stream_close(s);
	else
		watch(s, true);
}

void stream_orphan(struct stream *s)
{
	trunk_leave(s);
	stream_schedule(s);
	/* The time for writing the rest begins now: its trunk has received the keepalives. */
	s->heard_ns = env_now(s->gateway->program->env);
	s->connected = false;
	s->out.end_sent = true;
	if (s->in.end_received)
		stream_flush(s, false);
	else
		stream_reset(s);
}

void stream_finish(struct stream *s)
{
	s->broken = s->out.end_read = true;
	stream_flush(s, false);
}

/*
 * Servers often write the head and the body separately. If both leave together, a failover cannot
 * cut a short response in two. Return: true if more was read, and waits for the barrier.
 */
static bool gather_response(struct stream *s)
{
	size_t space = WIRE_GW_WINDOW - s->out.queue.len;
	int pending = 0;
	ssize_t n;

	if (!s->request || s->to.target || s->out.sent || s->out.gathered++ >= GATHER_ROUNDS ||
	    ioctl(s->fd, FIONREAD, &pending) || !pending)
		return false;
	n = recv(s->fd, read_buffer, space, 0);
	if (n <= 0)
		return false;
	queue_append(&s->out.queue, bytes_of(read_buffer, (size_t)n));
	barrier_enter(&s->gateway->program->barrier, &s->out.barrier, s->syncs);
	return true;
}

static void barrier_done(void *ctx, bool passed)
{
	if (!passed)
		stream_reset(ctx);
	else if (!gather_response(ctx))
		stream_flush(ctx, false);
}

/* After an error the bytes are discarded, while what the socket has received is still read. */
static size_t write_socket(struct stream *s, struct bytes data)
{
	ssize_t n = s->broken ? 0 : send(s->fd, data.data, data.len, MSG_NOSIGNAL);

	s->broken |= n < 0 && errno != EAGAIN;
	if (s->broken)
		return data.len;
	return n < 0 ? 0 : (size_t)n;
}

static void read_socket(struct stream *s)
{
	struct program *p = s->gateway->program;
	ssize_t n = recv(s->fd, read_buffer, readable_bytes(s), 0);

	if (n < 0 && errno == EAGAIN)
		return;
	/* An aborted upload must not look complete to the program. */
	if (n < 0 && !stream_of_program(s)) {
		stream_reset(s);
		return;
	}
	s->broken |= n < 0;
	s->out.end_read = n <= 0;
	if (n > 0)
		queue_append(&s->out.queue, bytes_of(read_buffer, (size_t)n));
	/* Calls to other programs are output too: a deposed primary must make none. */
	if (!p->replica || (!stream_of_program(s) && !s->to.target))
		return;
	s->gateway->active_ns = env_now(p->env);
	if (s->syncs || (s->request && !s->to.target && !s->out.sent) ||
	    !barrier_leased(&p->barrier))
		barrier_enter(&p->barrier, &s->out.barrier, s->syncs);
}

static void socket_ready(void *ctx, int events)
{
	struct stream *s = ctx;

	if (stream_connecting(s)) {
		trunk_join(s);
		if (gateway_address(s->fd, true).port)
			stream_flush(s, true);
		else
			stream_reset(s);
		return;
	}
	if (events & ENV_UV_WRITE && s->in.queue.len)
		queue_consume(&s->in.queue, write_socket(s, buf_bytes(&s->in.queue)));
	if (events & ENV_UV_READ && readable_bytes(s))
		read_socket(s);
	else if (events & ENV_UV_READ)
		watch(s, false);
	stream_flush(s, false);
}

void stream_prepend(struct stream *s, const char *text)
{
	queue_append(&s->in.queue, bytes_str(text));
}

void stream_recv(struct stream *s, const struct wire_gw_segment *m)
{
	size_t written = 0;

	/* After stream_orphan() it only writes the rest to its socket. */
	if (!s->connected && s->in.end_received)
		return;
	if (m->reset) {
		if (s->connected || !relay_refused(s))
			stream_orphan(s);
		return;
	}
	if (s->owner && !s->connected)
		web_stream_connected(s->owner);
	trunk_join(s);
	s->unconfirmed = false;
	s->request &= m->request;
	/* Segments are lost when the connection between the machines breaks. */
	if (m->offset != s->in.received || s->in.queue.len > 2 * WIRE_GW_WINDOW) {
		stream_reset(s);
		return;
	}
	s->heard_ns = env_now(s->gateway->program->env);
	if (m->data.len) {
		if (!s->in.queue.len)
			written = write_socket(s, m->data);
		queue_append(&s->in.queue, bytes_of(m->data.data + written, m->data.len - written));
		s->gateway->active_ns = s->heard_ns;
	}
	s->in.received += m->data.len + m->end;
	s->in.end_received |= m->end;
	s->out.consumed = m->consumed;
	stream_flush(s, m->probe);
}

struct stream *stream_find(struct gateway *g, uint64_t id)
{
	struct stream *s;

	index_for_each_hash(s, &g->by_id, id >> 1, by_id) {
		if (s->id == id)
			return s;
	}
	return NULL;
}

void stream_set_id(struct stream *s, uint64_t id)
{
	if (s->id)
		index_del(&s->gateway->by_id, &s->by_id);
	s->id = id;
	if (id)
		index_add(&s->gateway->by_id, &s->by_id, id >> 1);
}

struct stream *stream_create(struct gateway *g, int fd, uint64_t id)
{
	struct stream *s = g->stream_count < GATEWAY_STREAMS_MAX ? calloc(1, sizeof(*s)) : NULL;
	struct program *p = g->program;
	const int on = 1;

	if (!s || env_uv_poll_add(p->d->agent.env, fd, 0, socket_ready, s, &s->poll)) {
		p->d->programs.stats.connections_full++;
		close(fd);
		free(s);
		return NULL;
	}
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	s->gateway = g;
	s->fd = fd;
	s->created_ns = s->heard_ns = env_now(p->env);
	s->out.barrier = (struct barrier_wait){ .done = barrier_done, .ctx = s };
	s->unconfirmed = true;
	cds_list_add_tail(&s->work, &g->pending);
	stream_set_id(s, id);
	cds_list_add_tail(&s->node, &g->streams);
	g->stream_count++;
	return s;
}
