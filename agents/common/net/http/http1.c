// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/http/http1.h>

#include <sys/param.h>

#define TOO_LONG "the request header is too long"

void http1_refuse(struct http1 *p, int status, const char *why)
{
	if (p->state == HTTP1_BAD)
		return;
	p->state = HTTP1_BAD;
	p->status = status;
	p->why = why;
}

/* A callback that returns this stops http-parser. */
static int stop(struct http1 *p, int status, const char *why)
{
	http1_refuse(p, status, why);
	return -1;
}

static int extend(struct http1 *p, struct head *h, struct head_string *s, struct bytes more)
{
	if (h == p->trailer && h->text.len + more.len > p->head_max)
		return stop(p, 431, "the trailer is too long");
	return head_extend(h, s, more) ? stop(p, 503, "out of memory") : 0;
}

static int on_target(http_parser *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;
	struct head *h = p->head;

	if (!h->method.len && extend(p, h, &h->method, bytes_str(http_method_str(parser->method))))
		return -1;
	return extend(p, h, &h->target, bytes_of(text, len));
}

static int on_reason(http_parser *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;

	return extend(p, p->head, &p->head->reason, bytes_of(text, len));
}

static struct head *section(const struct http1 *p)
{
	return p->state == HTTP1_HEAD ? p->head : p->trailer;
}

static void end_field(struct head *h)
{
	if (h && h->n)
		head_trim(h, &h->field[h->n - 1].value);
}

static int on_name(http_parser *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;
	struct head *h = section(p);

	if (!h)
		return 0;
	/* http-parser accepts spaces in a name. */
	if (p->kind != HTTP1_REQUEST && memchr(text, ' ', len))
		return stop(p, 400, "the name of a header field contains a space");
	if (!h->n || h->field[h->n - 1].value.at) {
		end_field(h);
		if (h->n == p->fields_max)
			return stop(p, 431, "too many header fields");
		if (!head_new_field(h))
			return stop(p, 503, "out of memory");
	}
	return extend(p, h, &h->field[h->n - 1].name, bytes_of(text, len));
}

static int on_value(http_parser *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;
	struct head *h = section(p);

	if (!h || !h->n)
		return 0;
	/* http-parser does not check the first byte of a value. */
	if (len && (uint8_t)*text < ' ' && *text != '\t')
		return stop(p, 400, "a header field contains a control character");
	return extend(p, h, &h->field[h->n - 1].value, bytes_of(text, len));
}

/* A proxy removes the framing, so it cannot pass on other transfer codings. */
static bool coding_known(const struct http1 *p)
{
	struct bytes coding = { NULL, 0 };
	uint32_t n = head_find(p->head, "transfer-encoding", &coding);

	return n == p->chunked && (!n || head_is(coding, "chunked"));
}

static int on_head(http_parser *parser)
{
	struct http1 *p = parser->data;
	struct head *h = p->head;

	end_field(h);
	if (parser->http_major != 1)
		return stop(p, 505, "this is HTTP/1.1");
	h->version = parser->http_minor ? 11 : 10;
	h->status = parser->status_code;
	h->has_length = parser->flags & F_CONTENTLENGTH;
	h->length = h->has_length ? parser->content_length : 0;
	p->chunked = parser->flags & F_CHUNKED;
	p->upgrade = parser->upgrade;
	parser->upgrade = 0;
	if (p->kind != HTTP1_REQUEST && !coding_known(p))
		return stop(p, 501, "the transfer coding is not supported");
	p->state = HTTP1_BODY;
	http_parser_pause(parser, 1);
	/* 1: the message has no body, whatever its fields say. */
	return p->kind == HTTP1_HEAD_RESPONSE ||
	       (p->kind == HTTP1_RESPONSE &&
		(h->status < 200 || h->status == 204 || h->status == 304));
}

static int on_body(http_parser *parser, const char *data, size_t len)
{
	struct http1 *p = parser->data;

	if (len)
		p->body.write(p->body.ctx, bytes_of(data, len));
	return p->state == HTTP1_BAD;
}

static int on_end(http_parser *parser)
{
	struct http1 *p = parser->data;

	end_field(p->trailer);
	p->state = HTTP1_DONE;
	http_parser_pause(parser, 1);
	return 0;
}

static size_t execute(struct http1 *p, struct bytes in)
{
	static const http_parser_settings settings = { .on_url = on_target,
						       .on_status = on_reason,
						       .on_header_field = on_name,
						       .on_header_value = on_value,
						       .on_headers_complete = on_head,
						       .on_body = on_body,
						       .on_message_complete = on_end };
	size_t n = http_parser_execute(&p->parser, &settings, (const char *)in.data, in.len);
	enum http_errno err = HTTP_PARSER_ERRNO(&p->parser);

	if (err != HPE_OK && err != HPE_PAUSED)
		http1_refuse(p, 400, http_errno_description(err));
	return n;
}

void http1_init(struct http1 *p, enum http1_kind kind, struct head *head, struct http1_sink body)
{
	head_clear(head);
	*p = (struct http1){ .kind = kind,
			     .head = head,
			     .body = body,
			     .head_max = HEAD_MAX,
			     .fields_max = HEAD_FIELDS_MAX,
			     .in_method = kind == HTTP1_PROXY_REQUEST };
	http_parser_init(&p->parser, kind < HTTP1_RESPONSE ? HTTP_REQUEST : HTTP_RESPONSE);
	p->parser.data = p;
}

static bool is_token(uint8_t c)
{
	return (c >= 'A' && c <= 'Z') || (c > ' ' && c < 127 && !strchr("\"(),/:;<=>?@[\\]{}", c));
}

/* http-parser has a fixed list of methods. It is given GET: the framing is the same for all. */
static size_t parse_method(struct http1 *p, struct bytes in)
{
	struct head *h = p->head;
	size_t from = 0, to;

	while (!h->method.len && from < in.len && (in.data[from] == '\r' || in.data[from] == '\n'))
		from++;
	for (to = from; to < in.len && is_token(in.data[to]);)
		to++;
	if (extend(p, h, &h->method, bytes_of(in.data + from, to - from)) || to == in.len)
		return to;
	p->in_method = false;
	if (!h->method.len || in.data[to] != ' ')
		http1_refuse(p, 400, "invalid HTTP method");
	else if (head_method_is(h, "CONNECT"))
		http1_refuse(p, 501, "the method is not supported");
	else
		execute(p, bytes_str("GET"));
	return to;
}

static void check_lines(struct http1 *p, struct bytes in)
{
	uint8_t before = p->previous;

	for (size_t i = 0; i < in.len; before = in.data[i++]) {
		uint8_t c = in.data[i];

		if (c >= ' ' && before >= ' ')
			continue;
		if ((c == '\n') != (before == '\r') ||
		    (before == '\n' && (c == ' ' || c == '\t')) ||
		    (c < ' ' && c != '\t' && c != '\r' && c != '\n'))
			http1_refuse(p, 400, "a header line is malformed");
	}
	p->previous = before;
}

static size_t parse_head(struct http1 *p, struct bytes in)
{
	size_t len = MIN(in.len, (size_t)(p->head_max - p->head_len));
	size_t n = p->in_method ? parse_method(p, bytes_of(in.data, len)) : 0;

	if (n < len && p->state == HTTP1_HEAD)
		n += execute(p, bytes_of(in.data + n, len - n));
	if (p->state == HTTP1_BODY) {
		/* The pause came before the last byte of the head, which may end the message. */
		p->keep_alive = http_should_keep_alive(&p->parser);
		http_parser_pause(&p->parser, 0);
		n += execute(p, bytes_of(in.data + n, 1));
	}
	if (p->kind == HTTP1_PROXY_REQUEST)
		check_lines(p, bytes_of(in.data, n));
	p->head_len += (uint32_t)n;
	if (p->state == HTTP1_HEAD && p->head_len == p->head_max)
		http1_refuse(p, p->head->n ? 431 : 414,
			     p->head->n ? TOO_LONG : "the target is too long");
	return n;
}

size_t http1_parse(struct http1 *p, struct bytes in)
{
	if (!in.len || p->state > HTTP1_BODY)
		return 0;
	return p->state == HTTP1_HEAD ? parse_head(p, in) : execute(p, in);
}

void http1_eof(struct http1 *p)
{
	if (p->state == HTTP1_BODY)
		execute(p, bytes_str(""));
	if (p->state != HTTP1_DONE)
		http1_refuse(p, 400, "the message is incomplete");
}
