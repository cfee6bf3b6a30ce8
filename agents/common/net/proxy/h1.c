// SPDX-License-Identifier: GPL-2.0-or-later
/* HTTP/1 towards the client: one exchange at a time. */
#include "internal.h"

#include <stdlib.h>

/**
 * struct h1_request - the current request of a connection
 * @x: its exchange
 * @parser: its parser
 * @trailer: its trailer fields
 * @chunked: the response goes to the client in chunks
 */
struct h1_request {
	struct exchange x;
	struct http1 parser;
	struct head trailer;
	bool chunked;
};

static void to_client(void *conn, struct bytes data)
{
	conn_write(conn, data);
}

static size_t queued(struct exchange *x)
{
	return proxy_unsent(x->client);
}

static int send_head(struct exchange *x, bool has_body)
{
	uint8_t text[HTTP1_TEXT_MAX];
	struct buf out = buf_of(text, sizeof(text));
	const struct head *h = &x->response;
	struct proxy_client *c = x->client;
	bool old = x->request.version == 10, open_ended = has_body && !h->has_length;
	bool final = h->status >= 200 || x->tunnel;

	if (!final && old)
		return 0;
	c->h1->chunked = open_ended && !old;
	/* The rest of a request that was answered early may never be read. */
	if (final && (x->tunnel || !x->out.done || c->draining || (open_ended && old)))
		c->last = true;
	http1_put_start(&out, h);
	http1_put_fields(&out, h);
	http1_put_framing(&out, h, c->h1->chunked);
	if (x->tunnel)
		http1_put_upgrade(&out, h);
	else if (final)
		http1_put_field(&out, bytes_str("Connection"),
				bytes_str(c->last ? "close" : "keep-alive"));
	if (http1_put_end(&out))
		return -EMSGSIZE;
	conn_write(&c->conn, buf_bytes(&out));
	return 0;
}

static void send_body(struct exchange *x, struct bytes data)
{
	struct proxy_client *c = x->client;

	http1_write_body((struct http1_sink){ to_client, &c->conn }, data, c->h1->chunked);
}

static struct h1_request *request_new(struct proxy_client *c)
{
	static const struct downstream down = { queued, send_head, send_body };
	struct h1_request *r = malloc(sizeof(*r));

	if (!r)
		return NULL;
	*r = (struct h1_request){ .x = { .client = c, .down = &down } };
	c->h1 = r;
	if (c->whole) {
		web_begin(c->whole, &r->parser, &r->x.request);
		return r;
	}
	http1_init(&r->parser, HTTP1_REQUEST, &r->x.request,
		   (struct http1_sink){ proxy_request_body, &r->x });
	r->parser.trailer = &r->trailer;
	return r;
}

void h1_exit(struct proxy_client *c)
{
	if (!c->h1)
		return;
	exchange_exit(&c->h1->x);
	head_clear(&c->h1->trailer);
	if (c->whole)
		free(web_body_take(c->whole));
	free(c->h1);
	c->h1 = NULL;
}

struct exchange *proxy_client_exchange(const struct proxy_client *c)
{
	return c->h1 ? &c->h1->x : NULL;
}

struct exchange *proxy_client_continue(struct proxy_client *c, struct head *request)
{
	struct h1_request *r = request_new(c);

	if (!r)
		return NULL;
	r->x.request = *request;
	*request = (struct head){ .n = 0 };
	r->x.continued = r->x.out.done = true;
	exchange_open(&r->x);
	if (proxy_request_head(&r->x)) {
		h1_exit(c);
		return NULL;
	}
	return &r->x;
}

struct exchange *proxy_client_lost(struct proxy_client *c)
{
	if (request_new(c))
		exchange_open(&c->h1->x);
	else
		proxy_client_reset(c);
	return proxy_client_exchange(c);
}

void proxy_client_refuse(struct proxy_client *c, int status, const char *why)
{
	if (proxy_client_lost(c))
		exchange_fail(&c->h1->x, status, why);
}

static void consume(struct proxy_client *c, size_t len)
{
	if (c->proxy->ops->consumed && len)
		c->proxy->ops->consumed(c, bytes_of(conn_input(&c->conn).data, len));
	conn_consume(&c->conn, len);
}

/* A tunnel that carries HTTP/2 would let the client send its own X-Forwarded-For. */
static bool may_upgrade(const struct head *h)
{
	struct bytes rest = { NULL, 0 };

	head_find(h, "upgrade", &rest);
	while (rest.len) {
		if (head_is(head_next_part(&rest, ','), "h2c"))
			return false;
	}
	return h->version > 10;
}

static bool read_head(struct proxy_client *c, struct h1_request *r)
{
	struct bytes in = conn_input(&c->conn);
	struct http1 *p = &r->parser;
	struct exchange *x = &r->x;

	if (!in.len) {
		c->last = c->last || c->conn.eof;
		return false;
	}
	consume(c, http1_parse(p, in));
	if (p->state == HTTP1_BAD) {
		exchange_refuse(x, p->status, p->why);
	} else if (p->state != HTTP1_HEAD) {
		c->last = !p->keep_alive;
		x->out.chunked = p->chunked;
		x->out.done = p->state == HTTP1_DONE;
		x->out.upgrade = p->upgrade && x->out.done && may_upgrade(&x->request);
		exchange_begin(x);
	}
	return true;
}

static bool read_whole(struct proxy_client *c, struct h1_request *r)
{
	const struct proxy_ops *ops = c->proxy->ops;
	struct bytes in = conn_input(&c->conn);
	struct http1 *p = &r->parser;

	c->delayed = !ops->may_read(c);
	if (!in.len || c->delayed)
		return false;
	consume(c, web_read(c->whole, in));
	if (p->state < HTTP1_DONE) {
		if (c->whole->expects)
			conn_write(&c->conn, bytes_str("HTTP/1.1 100 Continue\r\n\r\n"));
		return true;
	}
	c->last = !p->keep_alive;
	c->yielded = true;
	r->x.out.done = p->state == HTTP1_DONE;
	exchange_open(&r->x);
	if (r->x.out.done)
		ops->request(&r->x);
	else
		ops->refused(&r->x, &(struct web_fault){ p->status, p->why, "no" });
	return true;
}

static bool read_body(struct proxy_client *c, struct h1_request *r)
{
	struct bytes in = conn_input(&c->conn);
	struct exchange *x = &r->x;

	if (!in.len && c->conn.eof && x->out.done)
		exchange_client_eof(x);
	else if (!in.len && c->conn.eof)
		exchange_fail(x, 400, "the body of the request is incomplete");
	if (x->out.done && !x->tunnel)
		return false;
	in.len = MIN(in.len, proxy_request_space(x));
	if (!in.len)
		return false;
	if (x->tunnel)
		proxy_request_body(x, in);
	else
		in.len = http1_parse(&r->parser, in);
	consume(c, in.len);
	if (r->parser.state == HTTP1_BAD)
		exchange_refuse(x, r->parser.status, r->parser.why);
	else if (r->parser.state == HTTP1_DONE)
		proxy_request_end(x, &r->trailer);
	return true;
}

static void finish(struct proxy_client *c, struct h1_request *r)
{
	if (r->x.state == EXCHANGE_DONE && r->chunked)
		http1_write_last_chunk((struct http1_sink){ to_client, &c->conn },
				       &r->x.in.trailer);
	if (r->x.state == EXCHANGE_BROKEN) {
		c->last = true;
		/* Where the framing shows that the rest is missing, the client gets what there is. */
		if (!r->chunked && !r->x.response.has_length)
			proxy_client_reset(c);
	}
	h1_exit(c);
}

bool h1_step(struct proxy_client *c)
{
	struct h1_request *r = c->h1;
	bool progress = false;

	if (c->paused)
		return r && exchange_step(&r->x);
	if (c->last && !c->exchanges)
		return false;
	if (!r && !conn_input(&c->conn).len) {
		c->last = c->conn.eof;
		return false;
	}
	/* A client that does not read its responses gets no more. */
	if (!r && (conn_sending(&c->conn) || c->yielded))
		return false;
	if (!r && !(r = request_new(c))) {
		proxy_client_reset(c);
		return false;
	}
	if (r->x.state == EXCHANGE_UNUSED)
		progress = c->whole ? read_whole(c, r) : read_head(c, r);
	if (r->x.state == EXCHANGE_UNUSED || c->paused)
		return progress;
	progress |= read_body(c, r);
	progress |= exchange_step(&r->x);
	if (r->x.state < EXCHANGE_DONE)
		return progress;
	finish(c, r);
	return true;
}
