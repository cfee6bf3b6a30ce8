// SPDX-License-Identifier: GPL-2.0-or-later
/* Writes a request to the server, and keeps a copy of a short one for another attempt. */
#include "internal.h"

#include <sys/socket.h>

static void emit(void *exchange, struct bytes data)
{
	struct exchange *x = exchange;
	struct queue_spares *spares = &x->client->proxy->spares;
	struct exchange_out *out = &x->out;

	if (x->upstream && !x->upstream->write_closed && !x->upstream->conn.dead) {
		if (x->upstream->grpc)
			grpc_write(x->upstream->grpc, data);
		else
			conn_write(&x->upstream->conn, data);
	}
	if (out->overflowed)
		return;
	out->overflowed = x->state != EXCHANGE_WAITING ||
			  out->replay.len + data.len > PROXY_REPLAY_MAX ||
			  queue_add(&out->replay, spares, data.data, data.len);
	if (out->overflowed)
		queue_drop(&out->replay, spares);
}

int proxy_request_head(struct exchange *x)
{
	uint8_t text[HTTP1_TEXT_MAX];
	struct buf out = buf_of(text, sizeof(text));
	struct head *h = &x->request;

	x->out.grpc = grpc_is_call(h);
	head_drop_hop_fields(h);
	forwarded_filter(h, x->client->forwarded != PROXY_FORWARDED_REPLACE);
	http1_put_start(&out, h);
	if (x->client->forwarded == PROXY_FORWARDED_KEEP)
		http1_put_fields(&out, h);
	else
		forwarded_put_fields(&out, x->client, h);
	http1_put_framing(&out, h, x->out.chunked);
	if (x->out.upgrade)
		http1_put_upgrade(&out, h);
	else if (h->version == 10)
		http1_put(&out, bytes_str("Connection: keep-alive\r\n"));
	if (http1_put_end(&out))
		return -EMSGSIZE;
	emit(x, buf_bytes(&out));
	return 0;
}

/* Return: how many bytes proxy_request_body() may be given now. */
size_t proxy_request_space(const struct exchange *x)
{
	const struct upstream *u = x->upstream;

	if (!u)
		return x->out.skipped ? PROXY_WINDOW : 0;
	/* The rest is discarded: some clients read no response until they have sent everything. */
	if (u->write_closed || u->conn.dead)
		return x->state == EXCHANGE_RESPONDING ? PROXY_WINDOW : 0;
	return proxy_space(conn_output(&u->conn).len + grpc_queued(u->grpc));
}

void proxy_request_body(void *exchange, struct bytes data)
{
	struct exchange *x = exchange;

	http1_write_body((struct http1_sink){ emit, x }, data, x->out.chunked);
}

void proxy_request_end(struct exchange *x, struct head *trailer)
{
	x->out.done = true;
	if (!x->out.chunked)
		return;
	head_drop_hop_fields(trailer);
	/* No proxy makes its statements in a trailer. */
	forwarded_filter(trailer, false);
	http1_write_last_chunk((struct http1_sink){ emit, x }, trailer);
}

bool proxy_request_step(struct exchange *x)
{
	struct upstream *u = x->upstream;
	bool progress = u->grpc && grpc_send(u->grpc);

	progress |= upstream_flush(u);
	if (x->out.shutdown && !conn_sending(&u->conn)) {
		shutdown(u->conn.fd, SHUT_WR);
		x->out.shutdown = false;
	}
	return progress;
}
