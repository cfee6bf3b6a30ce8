// SPDX-License-Identifier: GPL-2.0-or-later
/* An HTTP/2 stream as an exchange. */
#include "h2.h"

#include <stdlib.h>

/* This many uploads of a connection get a receive window for long paths; the others have 64 KiB. */
#define WIDE_STREAMS 2
#define WIDE_WINDOW  (1024 * 1024)
/*
 * After an early response the rest of the request is discarded for this long, and then refused
 * (RFC 9113, section 8.1). curl 7.88 loses a response that arrives together with the RST_STREAM.
 */
#define DISCARD_NS   (2 * ENV_SEC)

/* Bytes of a body; those before @at have been passed on. */
struct body {
	struct queue q;
	size_t at;
};

/**
 * struct h2_stream - a stream
 * @x: its exchange
 * @node: in its session
 * @id: its number
 * @head_len: bytes of the request's fields, including those over the limit
 * @cookies: the Cookie fields, joined (RFC 9113, section 8.2.3)
 * @trailer: trailer fields of the request
 * @in: body of the request
 * @out: body of the response
 * @has_head: the head of the request is complete
 * @has_end: so is its body
 * @wide: it has WIDE_WINDOW
 * @discarding: the server has responded, and gets no more of the request
 * @head_due: the head of the response waits for its body
 * @deferred: nghttp2 waits for more of @out
 * @ended: the exchange has ended before the stream
 * @discard: ends the stream after an early response
 */
struct h2_stream {
	struct exchange x;
	struct cds_list_head node;
	int32_t id;
	size_t head_len;
	struct queue cookies;
	struct head trailer;
	struct body in;
	struct body out;
	bool has_head;
	bool has_end;
	bool wide;
	bool discarding;
	bool head_due;
	bool deferred;
	bool ended;
	struct env_timer discard;
};

static struct h2_stream *stream_of(struct exchange *x)
{
	return caa_container_of(x, struct h2_stream, x);
}

static nghttp2_session *ng_of(const struct h2_stream *s)
{
	return s->x.client->h2->ng;
}

static struct queue_spares *spares_of(const struct h2_stream *s)
{
	return &s->x.client->proxy->spares;
}

static size_t body_len(const struct body *b)
{
	return b->q.len - b->at;
}

static int body_add(struct h2_stream *s, struct body *b, struct bytes data)
{
	if (b->at && b->at >= body_len(b)) {
		memmove(b->q.data, b->q.data + b->at, body_len(b));
		b->q.len -= b->at;
		b->at = 0;
	}
	return data.len ? queue_add(&b->q, spares_of(s), data.data, data.len) : 0;
}

/* --- the response -------------------------------------------------------------------- */

static nghttp2_nv pair(struct bytes name, struct bytes value)
{
	return (nghttp2_nv){ (uint8_t *)name.data, (uint8_t *)value.data, name.len, value.len, 0 };
}

/* @nv has HEAD_FIELDS_MAX entries. Return: those used. */
static size_t pairs_of(const struct head *h, nghttp2_nv *nv)
{
	size_t n = 0;

	for (uint32_t i = 0; i < h->n && n < HEAD_FIELDS_MAX; i++) {
		if (!h->field[i].dropped)
			nv[n++] =
				pair(head_get(h, h->field[i].name), head_get(h, h->field[i].value));
	}
	return n;
}

static bool send_trailer(struct h2_stream *s)
{
	nghttp2_nv nv[HEAD_FIELDS_MAX];
	size_t n = pairs_of(&s->x.in.trailer, nv);

	return n && !nghttp2_submit_trailer(ng_of(s), s->id, nv, n);
}

static ssize_t provide(nghttp2_session *ng, int32_t id, uint8_t *to, size_t max, uint32_t *flags,
		       nghttp2_data_source *source, void *client)
{
	struct h2_stream *s = nghttp2_session_get_stream_user_data(ng, id);
	size_t n;

	if (!s)
		return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
	n = MIN(max, body_len(&s->out));
	if (n) {
		memcpy(to, s->out.q.data + s->out.at, n);
		s->out.at += n;
		s->x.client->data_ns = env_now(proxy_env(client));
	}
	if (s->x.state == EXCHANGE_DONE && !body_len(&s->out))
		*flags |= NGHTTP2_DATA_FLAG_EOF |
			  (send_trailer(s) ? NGHTTP2_DATA_FLAG_NO_END_STREAM : 0);
	else if (!n)
		s->deferred = true;
	return s->deferred ? NGHTTP2_ERR_DEFERRED : (ssize_t)n;
}

static size_t queued(struct exchange *x)
{
	/* Interim responses have no flow control of their own. */
	if (x->state == EXCHANGE_WAITING &&
	    nghttp2_session_get_outbound_queue_size(x->client->h2->ng) > 2 * PROXY_STREAMS_MAX)
		return PROXY_WINDOW;
	return body_len(&stream_of(x)->out);
}

static int submit_head(struct exchange *x, bool has_body)
{
	const nghttp2_data_provider body = { .read_callback = provide };
	uint8_t status[HTTP1_NUMBER_MAX], length[HTTP1_NUMBER_MAX];
	const struct head *h = &x->response;
	struct h2_stream *s = stream_of(x);
	nghttp2_nv nv[HEAD_FIELDS_MAX + 2];
	size_t n = 1 + pairs_of(h, nv + 1);
	int err;

	nv[0] = pair(bytes_str(":status"), http1_number(h->status, 10, status));
	if (h->has_length)
		nv[n++] = pair(bytes_str("content-length"), http1_number(h->length, 10, length));
	if (h->status < 200)
		err = nghttp2_submit_headers(ng_of(s), 0, s->id, NULL, nv, n, NULL);
	else
		err = nghttp2_submit_response(ng_of(s), s->id, nv, n, has_body ? &body : NULL);
	return err ? -ENOMEM : 0;
}

/*
 * On an error status, curl ends its upload short of the Content-Length, and nghttp2 then resets the
 * stream. A short refusal is therefore sent in one piece.
 */
static int send_head(struct exchange *x, bool has_body)
{
	struct h2_stream *s = stream_of(x);

	s->head_due = has_body && !s->has_end && x->request.has_length && x->response.status >= 300;
	return s->head_due ? 0 : submit_head(x, has_body);
}

static void send_body(struct exchange *x, struct bytes data)
{
	if (body_add(stream_of(x), &stream_of(x)->out, data))
		proxy_client_reset(x->client);
}

/* --- the request --------------------------------------------------------------------- */

static int add_cookie(struct h2_stream *s, struct bytes value)
{
	if (!value.len)
		return 0;
	if (s->cookies.len && queue_add(&s->cookies, spares_of(s), "; ", 2))
		return -ENOMEM;
	return queue_add(&s->cookies, spares_of(s), value.data, value.len);
}

int h2_stream_field(struct h2_stream *s, struct bytes name, struct bytes value)
{
	struct head *h = s->has_head ? &s->trailer : &s->x.request;

	s->head_len += h->n < HEAD_FIELDS_MAX ? name.len + value.len + 4 : HEAD_MAX;
	if (s->head_len > HEAD_MAX)
		return 0;
	if (s->has_head)
		return head_add(h, name, value);
	if (head_is(name, ":method"))
		return head_extend(h, &h->method, value);
	if (head_is(name, ":path"))
		return head_extend(h, &h->target, value);
	if (head_is(name, ":authority") || head_is(name, "host"))
		return head_find(h, "host", NULL) ? 0 : head_add(h, bytes_str("Host"), value);
	if (head_is(name, "cookie"))
		return add_cookie(s, value);
	if (head_is(name, "content-length")) {
		h->has_length = true;
		h->length = strtoull((const char *)value.data, NULL, 10);
	}
	return name.data[0] == ':' ? 0 : head_add(h, name, value);
}

int h2_stream_data(struct h2_stream *s, struct bytes data)
{
	return s->discarding ? 0 : body_add(s, &s->in, data);
}

void h2_stream_frame(struct h2_stream *s, bool last)
{
	s->has_head = true;
	s->has_end = last;
}

static void begin(struct h2_stream *s)
{
	struct h2_session *session = s->x.client->h2;
	struct exchange *x = &s->x;
	struct head *h = &x->request;

	h->version = 20;
	x->out.chunked = !h->has_length && (!s->has_end || body_len(&s->in));
	/* Some servers insist on a length for these. */
	if (!x->out.chunked && (head_method_is(h, "POST") || head_method_is(h, "PUT")))
		h->has_length = true;
	if (!s->has_end && session->wide < WIDE_STREAMS) {
		s->wide = !nghttp2_session_set_local_window_size(ng_of(s), 0, s->id, WIDE_WINDOW);
		session->wide += s->wide;
	}
	if (s->head_len > HEAD_MAX)
		exchange_refuse(x, 431, "the request header is too long, or has too many fields");
	else if (head_method_is(h, "CONNECT"))
		exchange_refuse(x, 501, "the method is not supported");
	else if (s->cookies.len && head_add(h, bytes_str("Cookie"), queue_bytes(&s->cookies)))
		exchange_refuse(x, 503, "out of memory");
	else
		exchange_begin(x);
	queue_drop(&s->cookies, spares_of(s));
}

static bool forward_body(struct h2_stream *s)
{
	size_t n = MIN(body_len(&s->in), proxy_request_space(&s->x));

	if (n) {
		proxy_request_body(&s->x, bytes_of(s->in.q.data + s->in.at, n));
		s->in.at += n;
		nghttp2_session_consume_stream(ng_of(s), s->id, n);
	}
	if (s->has_end && !body_len(&s->in))
		proxy_request_end(&s->x, &s->trailer);
	return n;
}

/* --- life cycle ---------------------------------------------------------------------- */

static void refuse_rest(void *ctx)
{
	struct h2_stream *s = ctx;

	nghttp2_submit_rst_stream(ng_of(s), 0, s->id, NGHTTP2_NO_ERROR);
	proxy_client_wake(s->x.client);
}

void h2_stream_responded(struct h2_stream *s)
{
	if (s->has_end || s->ended)
		return;
	s->ended = true;
	exchange_exit(&s->x);
	s->discard = (struct env_timer){ .fire = refuse_rest, .ctx = s };
	env_timer_set(proxy_env(s->x.client), &s->discard, DISCARD_NS);
}

static bool step(struct h2_stream *s)
{
	struct exchange *x = &s->x;
	bool progress;

	if (!s->has_head || s->ended)
		return false;
	if (x->state == EXCHANGE_UNUSED)
		begin(s);
	progress = !x->out.done && forward_body(s);
	progress |= exchange_step(x);
	/* A client may read no window update once it has the whole response. */
	if (x->state == EXCHANGE_DONE && !s->has_end && !s->discarding) {
		s->discarding = true;
		nghttp2_session_set_local_window_size(ng_of(s), 0, s->id, 1 << 30);
	}
	if (s->head_due && (x->state == EXCHANGE_DONE || s->has_end || !proxy_space(queued(x)))) {
		s->head_due = false;
		if (submit_head(x, true))
			x->state = EXCHANGE_BROKEN;
	}
	if (x->state == EXCHANGE_BROKEN) {
		s->ended = true;
		nghttp2_submit_rst_stream(ng_of(s), 0, s->id, NGHTTP2_INTERNAL_ERROR);
		exchange_exit(x);
	} else if (s->deferred && (body_len(&s->out) || x->state == EXCHANGE_DONE)) {
		s->deferred = false;
		nghttp2_session_resume_data(ng_of(s), s->id);
	}
	return progress;
}

bool h2_streams_step(struct h2_session *h)
{
	bool progress = false;
	struct h2_stream *s;

	cds_list_for_each_entry(s, &h->streams, node)
		progress |= step(s);
	return progress;
}

void h2_watch(struct proxy_client *c)
{
	struct h2_stream *s;

	cds_list_for_each_entry(s, &c->h2->streams, node)
		exchange_watch(&s->x);
}

struct h2_stream *h2_stream_new(struct proxy_client *c, int32_t id)
{
	static const struct downstream down = { queued, send_head, send_body };
	struct h2_stream *s = malloc(sizeof(*s));

	if (!s)
		return NULL;
	*s = (struct h2_stream){ .x = { .client = c, .down = &down }, .id = id };
	cds_list_add_tail(&s->node, &c->h2->streams);
	nghttp2_session_set_stream_user_data(c->h2->ng, id, s);
	return s;
}

void h2_stream_free(struct h2_stream *s)
{
	nghttp2_session_set_stream_user_data(ng_of(s), s->id, NULL);
	exchange_exit(&s->x);
	env_timer_cancel(proxy_env(s->x.client), &s->discard);
	s->x.client->h2->wide -= s->wide;
	cds_list_del(&s->node);
	head_clear(&s->trailer);
	queue_drop(&s->cookies, spares_of(s));
	queue_drop(&s->in.q, spares_of(s));
	queue_drop(&s->out.q, spares_of(s));
	free(s);
}

void h2_streams_free(struct h2_session *h)
{
	struct h2_stream *s, *next;

	cds_list_for_each_entry_safe(s, next, &h->streams, node)
		h2_stream_free(s);
}
