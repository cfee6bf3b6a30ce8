// SPDX-License-Identifier: GPL-2.0-or-later
#include <stdlib.h>

#include <common/net/http/http1.h>
#include <common/net/http/web.h>

/**
 * struct web_reader - requests of one connection
 * @parser: of the current request
 * @head: its head
 * @q: the request; it points into @head and @body
 * @fault: what is wrong, after WEB_BAD
 * @taken: bytes taken since the request began
 * @body: body, from the heap
 * @body_len: bytes of it
 * @body_cap: bytes of that memory
 * @body_max: bytes that are allowed
 * @expects: the client waits for a word before it sends the body
 */
struct web_reader {
	struct http1 parser;
	struct head head;
	struct web_request q;
	struct web_fault fault;
	size_t taken;
	uint8_t *body;
	size_t body_len;
	size_t body_cap;
	size_t body_max;
	bool expects;
};

static const char *const field_names[WEB_FIELDS] = {
	[WEB_HOST] = "Host",
	[WEB_ORIGIN] = "Origin",
	[WEB_CONTENT_TYPE] = "Content-Type",
	[WEB_ACCEPT] = "Accept",
	[WEB_EXPECT] = "Expect",
	[WEB_KEY] = "Idempotency-Key",
	[WEB_SOAP_ACTION] = "SOAPAction",
};

/* The first fault of a request counts. */
static void bad(struct web_reader *r, int status, const char *why)
{
	http1_refuse(&r->parser, status, why);
}

static void take_field(struct web_reader *r, struct bytes name, struct bytes value)
{
	enum web_field at = 0;

	if (name.len > WEB_FIELD_MAX)
		bad(r, 431, "the name of a header field is too long");
	while (at < WEB_FIELDS && !head_is(name, field_names[at]))
		at++;
	if (at == WEB_FIELDS)
		return;
	/* the first one of a list counts; two of anything else contradict each other */
	if (r->q.has[at]) {
		if (at != WEB_ACCEPT)
			bad(r, 400, "a header field is duplicated");
		return;
	}
	if (value.len > WEB_FIELD_MAX) {
		/* what it accepts is a wish, and browsers have many */
		if (at != WEB_ACCEPT)
			bad(r, 431, "a header field is too long");
		value.len = WEB_FIELD_MAX;
	}
	r->q.has[at] = true;
	r->q.field[at] = value;
}

static void take_verb(struct web_reader *r)
{
	static const char *const verbs[] = {
		[WEB_GET] = "GET",	   [WEB_HEAD] = "HEAD",	    [WEB_POST] = "POST",
		[WEB_PUT] = "PUT",	   [WEB_DELETE] = "DELETE", [WEB_PATCH] = "PATCH",
		[WEB_OPTIONS] = "OPTIONS",
	};

	for (size_t i = 0; i < sizeof(verbs) / sizeof(*verbs); i++) {
		if (!head_method_is(&r->head, verbs[i]))
			continue;
		r->q.verb = (enum web_verb)i;
		r->q.method = verbs[i];
		return;
	}
	bad(r, 501, "the method is not supported");
}

static void take_head(struct web_reader *r)
{
	const struct head *h = &r->head;
	size_t first = h->n ? h->field[0].name.at : h->text.len;
	const char *host_fault = head_host_fault(h);

	r->q.keep = r->parser.keep_alive;
	r->q.target = head_get(h, h->target);
	r->q.headers = bytes_of(h->text.data + first, h->text.len - first);
	for (int i = 0; i < WEB_FIELDS; i++)
		r->q.field[i] = bytes_str("");
	for (uint32_t i = 0; i < h->n; i++)
		take_field(r, head_get(h, h->field[i].name), head_get(h, h->field[i].value));
	if (host_fault)
		bad(r, 400, host_fault);
	if (h->length > r->body_max)
		bad(r, 413, "the body is too long");
	take_verb(r);
	r->expects = r->q.has[WEB_EXPECT] && h->version > 10;
	if (r->expects && !head_is(r->q.field[WEB_EXPECT], "100-continue"))
		bad(r, 417, "the only supported Expect value is 100-continue");
}

static bool body_room(struct web_reader *r, size_t len)
{
	size_t cap = r->body_cap ? r->body_cap : 512;
	uint8_t *body;

	while (cap < r->body_len + len)
		cap *= 2;
	if (cap == r->body_cap)
		return true;
	body = realloc(r->body, cap);
	if (!body)
		return false;
	r->body = body;
	r->body_cap = cap;
	return true;
}

static void on_body(void *ctx, struct bytes data)
{
	struct web_reader *r = ctx;

	if (data.len > r->body_max - r->body_len) {
		bad(r, 413, "the body is too long");
	} else if (!body_room(r, data.len)) {
		bad(r, 503, "out of memory");
	} else {
		memcpy(r->body + r->body_len, data.data, data.len);
		r->body_len += data.len;
	}
}

struct web_reader *web_reader_new(size_t body_max)
{
	struct web_reader *r = calloc(1, sizeof(*r));

	if (!r)
		return NULL;
	r->body_max = body_max;
	web_next(r);
	return r;
}

void web_reader_free(struct web_reader *r)
{
	if (!r)
		return;
	head_clear(&r->head);
	free(r->body);
	free(r);
}

/* A piece at a time, so that no limit is passed by more than that. */
static size_t read_piece(struct web_reader *r, const uint8_t *data, size_t len)
{
	struct http1 *p = &r->parser;
	bool in_head = p->state == HTTP1_HEAD;
	size_t n = http1_parse(p, bytes_of(data, len));

	r->taken += n;
	if (r->head.target.len > WEB_TARGET_MAX)
		bad(r, 414, "the target is too long");
	if (in_head && (p->state == HTTP1_BODY || p->state == HTTP1_DONE))
		take_head(r);
	if (p->state == HTTP1_BODY && r->taken - p->head_len > r->body_max + WEB_CHUNKING_MAX)
		bad(r, 413, "the body is too long");
	return n;
}

enum web_result web_read(struct web_reader *r, struct bytes data, size_t *used)
{
	*used = 0;
	while (r->parser.state < HTTP1_DONE && *used < data.len) {
		size_t len = data.len - *used;

		*used += read_piece(r, data.data + *used, len < 4096 ? len : 4096);
	}
	if (r->parser.state == HTTP1_BAD) {
		r->fault = (struct web_fault){ r->parser.status, r->parser.why, "no" };
		return WEB_BAD;
	}
	if (r->parser.state != HTTP1_DONE)
		return WEB_MORE;
	r->q.body = bytes_of(r->body, r->body_len);
	return WEB_READY;
}

void *web_body_take(struct web_reader *r)
{
	void *body = r->body;

	r->q.body = bytes_of(NULL, 0);
	r->body = NULL;
	r->body_len = 0;
	r->body_cap = 0;
	return body;
}

void web_next(struct web_reader *r)
{
	http1_init(&r->parser, HTTP1_REQUEST, &r->head, (struct http1_sink){ on_body, r });
	r->parser.bare_lf = true;
	r->parser.head_max = WEB_HEAD_MAX;
	r->parser.fields_max = WEB_FIELDS_MAX;
	r->q = (struct web_request){ .keep = false };
	r->taken = 0;
	r->expects = false;
	free(web_body_take(r));
}

bool web_begun(const struct web_reader *r)
{
	return r->taken != 0;
}

size_t web_body_bound(const struct web_reader *r)
{
	return r->head.has_length && r->head.length < r->body_max ? r->head.length : r->body_max;
}

bool web_expects(struct web_reader *r)
{
	bool expects = r->expects && !r->body_len;

	r->expects = false;
	return expects;
}

const struct web_request *web_request(const struct web_reader *r)
{
	return &r->q;
}

const struct web_fault *web_reader_fault(const struct web_reader *r)
{
	return &r->fault;
}
