// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Forwards a request to the local server, and its response to the client. Heads are rewritten and
 * bodies framed again, so both sides agree with frontd on where a message ends.
 */
#include "frontd.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <common/env/socket.h>

#define LAST_CHUNK "0\r\n\r\n"
/* Fields that a client must not set, because the server trusts them. */
#define FORWARDED  "x-forwarded-for", "x-forwarded-proto", "forwarded"

void proxy_end(struct client *c)
{
	if (!c->x)
		return;
	conn_exit(&c->x->server);
	close(c->x->server.fd);
	free(c->x->download.request);
	free(c->x);
	c->x = NULL;
}

/* End the connection with an error response, or with a reset if a response has begun. */
void proxy_fail(struct client *c, int status, const char *why)
{
	bool responding = c->x && c->x->responding, bare = c->x && c->x->head_only;
	uint8_t text[512];
	struct buf b = buf_of(text, sizeof(text));

	proxy_end(c);
	c->last = true;
	if (responding) {
		front_reset(c, why);
		return;
	}
	if (status > 501)
		front_log(c, why);
	head_printf(&b,
		    "HTTP/1.1 %d %s\r\nContent-Type: text/plain\r\nContent-Length: %zu\r\n"
		    "Connection: close\r\n\r\n%s%s",
		    status, http_status_str((enum http_status)status), strlen(why) + 1,
		    bare ? "" : why, bare ? "" : "\n");
	conn_write(&c->conn, buf_bytes(&b));
}

/* --- parsing ------------------------------------------------------------------------- */

/* Trailer fields are dropped. */
static int on_name(http_parser *p, const char *text, size_t len)
{
	struct head *h = ((struct client *)p->data)->x->head;

	return h && head_add(h, bytes_of(text, len));
}

static int on_value(http_parser *p, const char *text, size_t len)
{
	struct head *h = ((struct client *)p->data)->x->head;

	if (h)
		head_set_value(h, bytes_of(text, len));
	return 0;
}

static int on_head(http_parser *p)
{
	const struct exchange *x = ((struct client *)p->data)->x;

	/* 1: the message has no body, whatever its fields say. */
	return p == &x->response && (x->head_only || p->status_code < 200 ||
				     p->status_code == 204 || p->status_code == 304);
}

static int on_body(http_parser *p, const char *data, size_t len)
{
	uint8_t framed[FRONT_PIECE + 32];
	struct buf b = buf_of(framed, sizeof(framed));
	struct client *c = p->data;
	struct exchange *x = c->x;
	struct bytes out = bytes_of(data, len);

	if (p == &x->request ? x->chunk_request : x->chunk_response) {
		if (head_printf(&b, "%zx\r\n", len) || buf_append(&b, data, len) ||
		    buf_append(&b, "\r\n", 2))
			return -1;
		out = buf_bytes(&b);
	}
	if (p == &x->request) {
		conn_write(&x->server, out);
		return 0;
	}
	conn_write(&c->conn, out);
	x->download.offset += len;
	x->download.left -= len;
	return 0;
}

static int on_end(http_parser *p)
{
	struct client *c = p->data;
	struct exchange *x = c->x;

	if (p == &x->request && x->chunk_request)
		conn_write(&x->server, bytes_str(LAST_CHUNK));
	if (p == &x->response && x->chunk_response)
		conn_write(&c->conn, bytes_str(LAST_CHUNK));
	*(p == &x->request ? &x->request_done : &x->response_done) = true;
	http_parser_pause(p, 1);
	return 0;
}

/* Return: bytes that belong to the message, or -1 if it is malformed. Empty input is its end. */
static ssize_t feed(http_parser *p, struct bytes in)
{
	static const http_parser_settings settings = { .on_header_field = on_name,
						       .on_header_value = on_value,
						       .on_headers_complete = on_head,
						       .on_body = on_body,
						       .on_message_complete = on_end };
	size_t n = http_parser_execute(p, &settings, (const char *)in.data, in.len);

	return p->http_errno == HPE_OK || p->http_errno == HPE_PAUSED ? (ssize_t)n : -1;
}

/* Parse @raw, which head_length() has delimited, into @h. Return: whether it is valid. */
static bool feed_head(struct exchange *x, http_parser *p, struct bytes raw, struct head *h)
{
	bool valid;

	head_init(h, raw);
	x->head = h;
	valid = feed(p, raw) == (ssize_t)raw.len;
	x->head = NULL;
	return valid;
}

static struct bytes piece_of(struct bytes in)
{
	return bytes_of(in.data, in.len < FRONT_PIECE ? in.len : FRONT_PIECE);
}

/* Return: whether the body has no transfer coding other than chunked. */
static bool coding_known(const struct head *h)
{
	struct bytes coding = { NULL, 0 };
	uint32_t n = head_find(h, "transfer-encoding", &coding);

	return !n || (n == 1 && head_is(coding, "chunked"));
}

/* The fields that frame the body and end the head. */
static int put_framing(const struct head *h, bool chunks, const char *connection, struct buf *b)
{
	struct bytes v = { NULL, 0 };
	int err = 0;

	if (chunks)
		err = head_printf(b, "Transfer-Encoding: chunked\r\n");
	else if (head_find(h, "content-length", &v))
		err = head_printf(b, "Content-Length: %.*s\r\n", (int)v.len, v.data);
	if (!err && !strcmp(connection, "upgrade") && head_find(h, "upgrade", &v))
		err = head_printf(b, "Upgrade: %.*s\r\n", (int)v.len, v.data);
	return err ? err : head_printf(b, "Connection: %s\r\n\r\n", connection);
}

/* --- the request --------------------------------------------------------------------- */

static void server_ready(void *ctx, int events)
{
	struct client *c = ctx;

	if (events & ENV_UV_READ && conn_can_read(&c->x->server))
		conn_read(&c->x->server);
	front_run(c);
}

/* Return: false if the client has been given an error. */
static bool exchange_begin(struct client *c, bool responding)
{
	struct frontd *f = c->port->f;
	struct sockaddr_in6 to = { .sin6_family = AF_INET6, .sin6_port = htons(f->server.port) };
	struct exchange *x = calloc(1, sizeof(*x));
	int fd = x ? socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK) : -1;

	if (fd < 0) {
		free(x);
		front_reset(c, "out of memory or file descriptors");
		return false;
	}
	c->x = x;
	x->responding = responding;
	http_parser_init(&x->request, HTTP_REQUEST);
	x->request.data = c;
	conn_init(&x->server, &f->pool, fd, server_ready, c);
	memcpy(&to.sin6_addr, f->server.ip, sizeof(f->server.ip));
	if ((connect(fd, (struct sockaddr *)&to, sizeof(to)) && errno != EINPROGRESS) ||
	    conn_start(&x->server)) {
		proxy_fail(c, 502, "cannot connect to the server");
		return false;
	}
	return true;
}

/* Send the head to the server; when a download continues, as a request for its rest. */
static int request_forward(struct client *c, const struct head *h)
{
	static const char *const own[] = { FORWARDED, NULL };
	static const char *const own_and_conditions[] = { FORWARDED,
							  "range",
							  "if-range",
							  "if-match",
							  "if-none-match",
							  "if-modified-since",
							  "if-unmodified-since",
							  NULL };
	const struct download *d = &c->x->download;
	uint8_t text[FRONT_HEAD_MAX];
	struct buf b = buf_of(text, sizeof(text));
	char from[INET6_ADDRSTRLEN];

	if (head_printf(&b, "%.*s\r\n", (int)h->start.len, h->start.data) ||
	    head_copy(h, c->x->responding ? own_and_conditions : own, &b) ||
	    head_printf(&b, "X-Forwarded-For: %s\r\nX-Forwarded-Proto: %s\r\n",
			inet_ntop(AF_INET6, c->from.ip, from, sizeof(from)),
			c->port->tls ? "https" : "http") ||
	    (c->x->responding &&
	     head_printf(&b, "Range: bytes=%" PRIu64 "-%" PRIu64 "\r\nIf-Match: %.*s\r\n",
			 d->offset, d->offset + d->left - 1, (int)d->etag_len, d->etag)) ||
	    put_framing(h, c->x->chunk_request, c->x->upgrade ? "upgrade" : "close", &b))
		return -EMSGSIZE;
	conn_write(&c->x->server, buf_bytes(&b));
	return 0;
}

static void download_keep(struct download *d, struct bytes request)
{
	d->request = malloc(request.len);
	d->request_len = request.len;
	if (d->request)
		memcpy(d->request, request.data, request.len);
}

/* Return: the status with which the request is refused, or 0. */
static int request_check(struct client *c, struct bytes raw)
{
	struct exchange *x = c->x;
	const http_parser *p = &x->request;
	struct head h;

	if (!feed_head(x, &x->request, raw, &h))
		return h.n == HEAD_FIELDS_MAX ? 431 : 400;
	if (p->http_major != 1 || head_find(&h, "host", NULL) > 1)
		return 400;
	x->head_only = p->method == HTTP_HEAD;
	x->old_client = !p->http_minor;
	x->chunk_request = p->flags & F_CHUNKED;
	if (p->method == HTTP_CONNECT || !coding_known(&h))
		return 501;
	if (x->chunk_request && x->old_client)
		return 400;
	x->upgrade = p->upgrade && x->request_done && !x->old_client;
	c->last = !http_should_keep_alive(p);
	if (p->method == HTTP_GET && x->request_done && c->port->f->config.move_downloads)
		download_keep(&x->download, raw);
	return request_forward(c, &h) ? 431 : 0;
}

/* Return: whether anything happened. */
static bool request_begin(struct client *c)
{
	struct bytes in = conn_input(&c->conn);
	ssize_t len = in.data ? head_length(in) : 0;
	int status = len == -EMSGSIZE ? 431 : 400;

	/* A client that does not read its responses gets no more. */
	if (!len || conn_sending(&c->conn))
		return false;
	if (len > 0 && !exchange_begin(c, false))
		return true;
	if (len > 0)
		status = request_check(c, bytes_of(in.data, (size_t)len));
	if (status)
		proxy_fail(c, status, "the request is malformed, too long or not supported");
	else
		conn_consume(&c->conn, (size_t)len);
	return true;
}

static bool request_body(struct client *c)
{
	struct bytes in = piece_of(conn_input(&c->conn));
	struct exchange *x = c->x;
	ssize_t n = (ssize_t)in.len;

	if ((x->request_done && !x->tunnel) || conn_sending(&x->server))
		return false;
	if (!in.len && c->conn.eof && x->tunnel)
		shutdown(x->server.fd, SHUT_WR);
	if (!in.len && (!c->conn.eof || x->tunnel))
		return false;
	if (x->tunnel)
		conn_write(&x->server, in);
	else
		n = in.len ? feed(&x->request, in) : -1;
	if (n < 0)
		proxy_fail(c, 400, "the body of the request is malformed or incomplete");
	else
		conn_consume(&c->conn, (size_t)n);
	return true;
}

/* Continue a download that another member has begun. */
void proxy_resume(struct client *c, const struct download *d)
{
	struct bytes request = bytes_of(d->request, d->request_len);
	struct head h;

	if (!exchange_begin(c, true))
		return;
	c->x->download = *d;
	download_keep(&c->x->download, request);
	if (head_length(request) <= 0 || !feed_head(c->x, &c->x->request, request, &h) ||
	    request_forward(c, &h))
		proxy_fail(c, 502, "cannot request the rest of a download");
}

/* --- the response -------------------------------------------------------------------- */

/* Note the position and the validator of a response that a range request can continue. */
static void download_begin(struct exchange *x, const struct head *h)
{
	struct download *d = &x->download;
	struct bytes etag = { NULL, 0 }, unit = etag;
	bool ranges = x->response.status_code == 200 ?
			      head_find(h, "accept-ranges", &unit) && head_is(unit, "bytes") :
			      x->response.status_code == 206 && head_range(h, &d->offset);

	if (!d->request || !ranges || !(x->response.flags & F_CONTENTLENGTH) ||
	    head_find(h, "etag", &etag) != 1 || !etag.len || etag.len > sizeof(d->etag) ||
	    etag.data[0] != '"')
		return;
	memcpy(d->etag, etag.data, etag.len);
	d->etag_len = etag.len;
	d->left = x->response.content_length;
}

/* Is this the rest of the very response that the client has the beginning of? */
static bool download_matches(const struct exchange *x, const struct head *h)
{
	const struct download *d = &x->download;
	struct bytes etag = { NULL, 0 };
	uint64_t first;

	return x->response.status_code == 206 && x->response.flags & F_CONTENTLENGTH &&
	       x->response.content_length == d->left && head_range(h, &first) &&
	       first == d->offset && head_find(h, "etag", &etag) == 1 &&
	       bytes_eq(etag, bytes_of(d->etag, d->etag_len));
}

static int response_forward(struct client *c, const struct head *h)
{
	static const char *const none[] = { NULL };
	const size_t version = strlen("HTTP/1.1");
	uint8_t text[FRONT_HEAD_MAX];
	struct buf b = buf_of(text, sizeof(text));
	struct exchange *x = c->x;
	bool open_ended = x->in_body && !x->tunnel && !x->response_done &&
			  !(x->response.flags & F_CONTENTLENGTH);

	if (!x->in_body && x->old_client)
		return 0;
	x->chunk_response = open_ended && !x->old_client;
	/* The rest of a request that was answered early is not read. */
	if (x->in_body && (x->tunnel || !x->request_done || (open_ended && x->old_client)))
		c->last = true;
	if (head_printf(&b, "HTTP/1.1%.*s\r\n", (int)(h->start.len - version),
			h->start.data + version) ||
	    head_copy(h, none, &b) ||
	    put_framing(h, x->chunk_response,
			x->tunnel	      ? "upgrade" :
			c->last && x->in_body ? "close" :
						"keep-alive",
			&b))
		return -EMSGSIZE;
	conn_write(&c->conn, buf_bytes(&b));
	x->responding = x->in_body;
	return 0;
}

/* Return: NULL, or what is wrong. */
static const char *response_head(struct client *c, struct bytes raw)
{
	struct exchange *x = c->x;
	http_parser *p = &x->response;
	struct head h;

	http_parser_init(p, HTTP_RESPONSE);
	p->data = c;
	if (!feed_head(x, p, raw, &h) || h.start.len < strlen("HTTP/1.1 200") ||
	    !coding_known(&h) || (p->status_code == 101 && !x->upgrade))
		return "the response of the server is malformed";
	x->tunnel = p->status_code == 101;
	x->in_body = x->tunnel || p->status_code >= 200;
	x->response_done = x->response_done && p->status_code >= 200;
	if (x->responding)
		return !x->in_body || download_matches(x, &h) ?
			       NULL :
			       "cannot continue a download: this member's ETag for it differs";
	if (x->in_body)
		download_begin(x, &h);
	return response_forward(c, &h) ? "the head of the response is too long" : NULL;
}

static bool response_step(struct client *c)
{
	const char *why = "the server failed, or its response is malformed";
	struct exchange *x = c->x;
	struct bytes in = conn_input(&x->server);
	bool ended = x->server.eof || x->server.dead;
	ssize_t n;

	if (conn_sending(&c->conn))
		return false;
	if (!x->in_body) {
		n = head_length(in);
		if (n > 0 && (why = response_head(c, bytes_of(in.data, (size_t)n))))
			n = -1;
	} else if (x->tunnel) {
		n = (ssize_t)piece_of(in).len;
		conn_write(&c->conn, piece_of(in));
		x->response_done = !n && ended;
	} else {
		n = in.len || (x->server.eof && !x->server.dead) ?
			    feed(&x->response, piece_of(in)) :
			    0;
	}
	if (n >= 0 && x->response_done)
		proxy_end(c);
	else if (n > 0)
		conn_consume(&x->server, (size_t)n);
	else if (n < 0 || ended)
		proxy_fail(c, 502, why);
	else
		return false;
	return true;
}

/* Return: whether anything happened. */
bool proxy_step(struct client *c)
{
	if (!c->x)
		return request_begin(c);
	return (!c->x->server.dead && conn_flush(&c->x->server)) || response_step(c) ||
	       request_body(c);
}
