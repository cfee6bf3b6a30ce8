// SPDX-License-Identifier: GPL-2.0-or-later
/* An HTTP/2 connection: moves bytes between nghttp2 and the socket, and ends with GOAWAY. */
#include "h2.h"

#include <stdlib.h>

/* No input is read while this many frames wait for a client that does not read. */
#define FRAMES_QUEUED_MAX 1024

static struct h2_stream *stream_of(nghttp2_session *ng, int32_t id)
{
	return nghttp2_session_get_stream_user_data(ng, id);
}

static int on_begin(nghttp2_session *ng, const nghttp2_frame *f, void *client)
{
	if (f->headers.cat != NGHTTP2_HCAT_REQUEST || h2_stream_new(client, f->hd.stream_id))
		return 0;
	return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
}

static int on_field(nghttp2_session *ng, const nghttp2_frame *f, const uint8_t *name,
		    size_t name_len, const uint8_t *value, size_t value_len, uint8_t flags,
		    void *client)
{
	struct h2_stream *s = stream_of(ng, f->hd.stream_id);

	if (s && h2_stream_field(s, bytes_of(name, name_len), bytes_of(value, value_len)))
		return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
	return 0;
}

/* Only the windows of the streams limit the input, so a stalled upload does not block the others. */
static int on_data(nghttp2_session *ng, uint8_t flags, int32_t id, const uint8_t *data, size_t len,
		   void *client)
{
	struct h2_stream *s = stream_of(ng, id);

	if (nghttp2_session_consume_connection(ng, len) ||
	    (s && h2_stream_data(s, bytes_of(data, len))))
		return NGHTTP2_ERR_CALLBACK_FAILURE;
	return 0;
}

static bool is_message(const nghttp2_frame *f)
{
	return f->hd.type == NGHTTP2_HEADERS || f->hd.type == NGHTTP2_DATA;
}

static int on_frame(nghttp2_session *ng, const nghttp2_frame *f, void *client)
{
	struct h2_stream *s = stream_of(ng, f->hd.stream_id);
	struct proxy_client *c = client;

	if (s && is_message(f))
		h2_stream_frame(s, f->hd.flags & NGHTTP2_FLAG_END_STREAM);
	else if (f->hd.type == NGHTTP2_PING && f->hd.flags & NGHTTP2_FLAG_ACK && c->h2->notified)
		h2_goaway(c);
	return 0;
}

static int on_sent(nghttp2_session *ng, const nghttp2_frame *f, void *client)
{
	struct h2_stream *s = stream_of(ng, f->hd.stream_id);

	if (s && is_message(f) && f->hd.flags & NGHTTP2_FLAG_END_STREAM)
		h2_stream_responded(s);
	/* Not submitted together with the GOAWAY, because a PING overtakes other frames. */
	if (f->hd.type == NGHTTP2_GOAWAY && f->goaway.last_stream_id == INT32_MAX)
		return nghttp2_submit_ping(ng, 0, NULL);
	return 0;
}

static int on_close(nghttp2_session *ng, int32_t id, uint32_t error, void *client)
{
	struct h2_stream *s = stream_of(ng, id);

	if (s)
		h2_stream_free(s);
	return 0;
}

static int session_new(struct proxy_client *c)
{
	nghttp2_session_callbacks *cb = NULL;
	nghttp2_option *option = NULL;
	int err = nghttp2_session_callbacks_new(&cb) || nghttp2_option_new(&option);

	if (!err) {
		nghttp2_session_callbacks_set_on_begin_headers_callback(cb, on_begin);
		nghttp2_session_callbacks_set_on_header_callback(cb, on_field);
		nghttp2_session_callbacks_set_on_data_chunk_recv_callback(cb, on_data);
		nghttp2_session_callbacks_set_on_frame_recv_callback(cb, on_frame);
		nghttp2_session_callbacks_set_on_frame_send_callback(cb, on_sent);
		nghttp2_session_callbacks_set_on_stream_close_callback(cb, on_close);
		nghttp2_option_set_no_auto_window_update(option, 1);
		nghttp2_option_set_no_closed_streams(option, 1);
		nghttp2_option_set_max_send_header_block_length(option, 2 * HEAD_MAX);
		err = nghttp2_session_server_new2(&c->h2->ng, cb, c, option);
	}
	nghttp2_option_del(option);
	nghttp2_session_callbacks_del(cb);
	return err;
}

int h2_begin(struct proxy_client *c)
{
	static const nghttp2_settings_entry settings[] = {
		{ NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, PROXY_STREAMS_MAX },
	};

	c->h2 = calloc(1, sizeof(*c->h2));
	if (!c->h2)
		return -ENOMEM;
	CDS_INIT_LIST_HEAD(&c->h2->streams);
	if (session_new(c) || nghttp2_submit_settings(c->h2->ng, 0, settings, 1) ||
	    nghttp2_session_set_local_window_size(c->h2->ng, 0, 0, 1 << 30))
		return -ENOMEM;
	return 0;
}

void h2_exit(struct proxy_client *c)
{
	if (!c->h2)
		return;
	h2_streams_free(c->h2);
	nghttp2_session_del(c->h2->ng);
	free(c->h2);
	c->h2 = NULL;
}

/* Finish the streams that have arrived, and accept no others. */
void h2_goaway(struct proxy_client *c)
{
	nghttp2_session *ng = c->h2->ng;

	nghttp2_submit_goaway(ng, 0, nghttp2_session_get_last_proc_stream_id(ng), NGHTTP2_NO_ERROR,
			      NULL, 0);
}

static bool receive(struct proxy_client *c)
{
	struct bytes in = conn_input(&c->conn);

	if (!in.len && c->conn.eof)
		c->conn.dead = true;
	if (!in.len || c->last ||
	    nghttp2_session_get_outbound_queue_size(c->h2->ng) > FRAMES_QUEUED_MAX)
		return false;
	if (nghttp2_session_mem_recv(c->h2->ng, in.data, in.len) < 0)
		c->conn.dead = true;
	conn_consume(&c->conn, in.len);
	return true;
}

static bool transmit(struct proxy_client *c)
{
	bool progress = false;
	const uint8_t *data;
	ssize_t n = 0;

	while (proxy_unsent(c) < PROXY_WINDOW &&
	       (n = nghttp2_session_mem_send(c->h2->ng, &data)) > 0) {
		conn_write(&c->conn, bytes_of(data, (size_t)n));
		progress = true;
	}
	if (n < 0)
		c->conn.dead = true;
	return progress;
}

bool h2_step(struct proxy_client *c)
{
	struct h2_session *h = c->h2;
	bool progress;

	if (c->paused || c->conn.ended)
		return false;
	progress = receive(c);
	if (c->conn.dead)
		return false;
	/*
	 * Requests that cross the first GOAWAY are served; the second follows a round trip later
	 * (section 6.8). Clients treat a GOAWAY before their first request as a failure.
	 */
	if (c->draining && !h->notified && nghttp2_session_get_last_proc_stream_id(h->ng))
		h->notified = !nghttp2_submit_shutdown_notice(h->ng);
	progress |= h2_streams_step(h);
	progress |= transmit(c);
	if (!nghttp2_session_want_read(h->ng) && !nghttp2_session_want_write(h->ng)) {
		h2_streams_free(h);
		c->last = true;
	}
	return progress;
}
