// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * llhttp has no size limits, and its versions differ in which line endings they tolerate. It is
 * therefore given one checked line, or one run of body data, at a time.
 */
#include <common/net/http/http1.h>

#include <sys/param.h>

#include <common/base/http_token.h>

#define TOO_LONG   "the request header is too long"
#define BAD_LENGTH "Content-Length or Transfer-Encoding is invalid, or there is more than one"
#define BAD_HEAD   "a header line is malformed"
#define BAD_CHUNK  "the chunked framing is malformed"

void http1_refuse(struct http1 *p, int status, const char *why)
{
	if (p->state == HTTP1_BAD)
		return;
	p->state = HTTP1_BAD;
	p->status = status;
	p->why = why;
}

/* A callback that returns this stops llhttp. */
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

static int on_reason(llhttp_t *parser, const char *text, size_t len)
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

static int on_name(llhttp_t *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;
	struct head *h = section(p);

	if (!h)
		return 0;
	if (!h->n || h->field[h->n - 1].value.at) {
		end_field(h);
		if (h->n == p->fields_max)
			return stop(p, 431, "too many header fields");
		if (!head_new_field(h))
			return stop(p, 503, "out of memory");
	}
	return extend(p, h, &h->field[h->n - 1].name, bytes_of(text, len));
}

static int on_value(llhttp_t *parser, const char *text, size_t len)
{
	struct http1 *p = parser->data;
	struct head *h = section(p);

	if (!h || !h->n)
		return 0;
	return extend(p, h, &h->field[h->n - 1].value, bytes_of(text, len));
}

/* A proxy removes the framing, so it cannot pass on other transfer codings. */
static bool coding_known(const struct http1 *p)
{
	struct bytes coding = { NULL, 0 };
	uint32_t n = head_find(p->head, "transfer-encoding", &coding);

	return n == p->chunked && (!n || head_is(coding, "chunked"));
}

static int on_head(llhttp_t *parser)
{
	struct http1 *p = parser->data;
	struct head *h = p->head;

	end_field(h);
	if (parser->http_major != 1)
		return stop(p, 505, "this is HTTP/1.1");
	h->version = parser->http_minor ? 11 : 10;
	h->status = parser->status_code;
	h->has_length = parser->flags & F_CONTENT_LENGTH;
	h->length = h->has_length ? parser->content_length : 0;
	p->chunked = parser->flags & F_CHUNKED;
	p->upgrade = parser->upgrade;
	parser->upgrade = 0;
	if (p->chunked && h->version == 10)
		return stop(p, 400, "HTTP/1.0 has no chunked coding");
	if (p->chunked ? h->has_length : !coding_known(p))
		return stop(p, 400, BAD_LENGTH);
	if (!coding_known(p))
		return stop(p, 501, "the transfer coding is not supported");
	p->state = HTTP1_BODY;
	p->keep_alive = llhttp_should_keep_alive(parser);
	if (p->chunked)
		p->part = HTTP1_CHUNKS;
	else
		p->data_left = h->has_length ? h->length : UINT64_MAX;
	/* 1: the message has no body, whatever its fields say. */
	return p->kind == HTTP1_HEAD_RESPONSE ||
	       (p->kind == HTTP1_RESPONSE &&
		(h->status < 200 || h->status == 204 || h->status == 304));
}

static int on_chunk(llhttp_t *parser)
{
	struct http1 *p = parser->data;

	p->data_left = parser->content_length;
	if (!p->data_left)
		p->part = HTTP1_FIELDS;
	return 0;
}

static int on_body(llhttp_t *parser, const char *data, size_t len)
{
	struct http1 *p = parser->data;

	if (len)
		p->body.write(p->body.ctx, bytes_of(data, len));
	return p->state == HTTP1_BAD ? -1 : 0;
}

static int on_end(llhttp_t *parser)
{
	struct http1 *p = parser->data;

	if (p->state == HTTP1_BAD)
		return -1;
	if (p->chunked && (parser->flags & F_CONTENT_LENGTH))
		return stop(p, 400, BAD_CHUNK);
	/* Only now does llhttp know that this body does not last until the connection ends. */
	if (p->kind == HTTP1_HEAD_RESPONSE)
		p->keep_alive = llhttp_should_keep_alive(parser);
	end_field(p->trailer);
	p->state = HTTP1_DONE;
	return HPE_PAUSED;
}

static void refuse_syntax(struct http1 *p)
{
	http1_refuse(p, 400, p->state == HTTP1_HEAD ? BAD_HEAD : BAD_CHUNK);
}

/* @in does not reach past the end of the message. */
static void execute(struct http1 *p, struct bytes in)
{
	llhttp_errno_t err = llhttp_execute(&p->parser, (const char *)in.data, in.len);

	if (p->state == HTTP1_HEAD &&
	    (err == HPE_INVALID_CONTENT_LENGTH || err == HPE_UNEXPECTED_CONTENT_LENGTH ||
	     err == HPE_INVALID_TRANSFER_ENCODING))
		http1_refuse(p, 400, BAD_LENGTH);
	else if (err != HPE_OK && err != HPE_PAUSED)
		refuse_syntax(p);
}

void http1_init(struct http1 *p, enum http1_kind kind, struct head *head, struct http1_sink body)
{
	static const llhttp_settings_t settings = { .on_status = on_reason,
						    .on_header_field = on_name,
						    .on_header_value = on_value,
						    .on_headers_complete = on_head,
						    .on_chunk_header = on_chunk,
						    .on_body = on_body,
						    .on_message_complete = on_end };

	head_clear(head);
	*p = (struct http1){ .kind = kind,
			     .head = head,
			     .body = body,
			     .head_max = HEAD_MAX,
			     .fields_max = HEAD_FIELDS_MAX,
			     .bare_lf = kind != HTTP1_REQUEST,
			     .part = kind == HTTP1_REQUEST ? HTTP1_METHOD : HTTP1_PROTOCOL };
	llhttp_init(&p->parser, kind == HTTP1_REQUEST ? HTTP_REQUEST : HTTP_RESPONSE, &settings);
	/* on_head() judges the version number. */
	p->parser.lenient_flags = LENIENT_VERSION;
	p->parser.data = p;
}

/* llhttp has a fixed list of methods. It is given GET: the framing is the same for all. */
static size_t parse_method(struct http1 *p, struct bytes in)
{
	struct head *h = p->head;
	size_t from = 0, to;

	while (!h->method.len && from < in.len && (in.data[from] == '\r' || in.data[from] == '\n'))
		from++;
	for (to = from; to < in.len && http_is_token_char(in.data[to]);)
		to++;
	if (extend(p, h, &h->method, bytes_of(in.data + from, to - from)) || to == in.len)
		return to;
	p->part = HTTP1_TARGET;
	if (!h->method.len || in.data[to] != ' ')
		http1_refuse(p, 400, "invalid HTTP method");
	else if (head_method_is(h, "CONNECT"))
		http1_refuse(p, 501, "the method is not supported");
	return to + 1;
}

/* llhttp refuses unescaped UTF-8 in a target, which clients such as curl send. It is given "/". */
static size_t parse_target(struct http1 *p, struct bytes in)
{
	struct head *h = p->head;
	struct bytes path, query;
	size_t n = 0;

	while (n < in.len && in.data[n] > ' ')
		n++;
	if (extend(p, h, &h->target, bytes_of(in.data, n)) || n == in.len)
		return n;
	p->part = HTTP1_PROTOCOL;
	if (in.data[n] != ' ' || !head_split_target(head_get(h, h->target), &path, &query))
		http1_refuse(p, 400, "the request target is malformed");
	else
		execute(p, bytes_str("GET / "));
	return n + 1;
}

/* In a pattern, # is a digit and $ is the end of a word. */
static bool matches(char pattern, uint8_t c)
{
	if (pattern == '#')
		return c >= '0' && c <= '9';
	return pattern == '$' ? c == ' ' || c == '\r' : c == (uint8_t)pattern;
}

/* llhttp also accepts RTSP, and llhttp 8 a status of any length. */
static size_t parse_protocol(struct http1 *p, struct bytes in)
{
	const char *pattern = p->kind == HTTP1_REQUEST ? "HTTP/" : "HTTP/#.# ###$";
	size_t n = 0;

	if (p->kind != HTTP1_REQUEST && !p->matched && (in.data[0] == '\r' || in.data[0] == '\n'))
		return 1;
	while (n < in.len && pattern[p->matched]) {
		if (!matches(pattern[p->matched++], in.data[n++])) {
			refuse_syntax(p);
			return n;
		}
	}
	if (!pattern[p->matched])
		p->part = HTTP1_FIELDS;
	execute(p, bytes_of(in.data, n));
	return n;
}

/* Return: the length of @in before any bare CR or LF, folded line, empty name or control character. */
static size_t valid_prefix(struct http1 *p, struct bytes in)
{
	uint8_t before = p->previous;
	size_t i;

	for (i = 0; i < in.len; before = in.data[i++]) {
		uint8_t c = in.data[i];

		if (c == 127)
			break;
		if (c >= ' ' && before >= ' ')
			continue;
		if ((c == '\n') != (before == '\r') ||
		    (before == '\n' && (c == ' ' || c == '\t' || c == ':')) ||
		    (c < ' ' && c != '\t' && c != '\r' && c != '\n'))
			break;
	}
	p->previous = before;
	return i;
}

/* The grammar of RFC 9112, section 7.1.1, with white space only after a semicolon. */
static enum http1_part extension_next(enum http1_part part, uint8_t c)
{
	if (part == HTTP1_EXT_BEGIN && (c == ' ' || c == '\t'))
		return part;
	if (part == HTTP1_EXT_BEGIN)
		return http_is_token_char(c) ? HTTP1_EXT_NAME : HTTP1_EXT_BAD;
	if (part == HTTP1_EXT_EQUALS && c == '"')
		return HTTP1_EXT_QUOTED;
	if (part == HTTP1_EXT_EQUALS)
		return http_is_token_char(c) ? HTTP1_EXT_TOKEN : HTTP1_EXT_BAD;
	if (part == HTTP1_EXT_QUOTED && (c == '"' || c == '\\'))
		return c == '"' ? HTTP1_EXT_END : HTTP1_EXT_ESCAPED;
	if (part == HTTP1_EXT_QUOTED || part == HTTP1_EXT_ESCAPED)
		return c == '\r' ? HTTP1_EXT_BAD : HTTP1_EXT_QUOTED;
	if (part == HTTP1_EXT_NAME && c == '=')
		return HTTP1_EXT_EQUALS;
	if (c == ';' || c == '\r')
		return c == ';' ? HTTP1_EXT_BEGIN : HTTP1_CHUNKS;
	if (part == HTTP1_PADDING)
		return c == ' ' ? part : HTTP1_EXT_BAD;
	return part != HTTP1_EXT_END && http_is_token_char(c) ? part : HTTP1_EXT_BAD;
}

/* Extensions are checked and dropped here: llhttp 8 misreads lists of them, and backslashes. */
static size_t parse_extension(struct http1 *p, uint8_t c)
{
	p->part = extension_next(p->part, c);
	if (p->part == HTTP1_EXT_BAD)
		refuse_syntax(p);
	return p->part == HTTP1_CHUNKS ? 0 : 1;
}

static size_t parse_chunk_line(struct http1 *p, struct bytes in)
{
	size_t n = 0;

	/* Some servers pad the size with spaces. */
	while (n < in.len && in.data[n] != ';' && (in.data[n] != ' ' || p->kind == HTTP1_REQUEST))
		n++;
	if (p->after_data && in.data[0] != '\r')
		refuse_syntax(p);
	else if (n)
		execute(p, bytes_of(in.data, n));
	p->after_data = false;
	if (n == in.len)
		return n;
	p->part = in.data[n] == ';' ? HTTP1_EXT_BEGIN : HTTP1_PADDING;
	return n + 1;
}

static size_t parse_part(struct http1 *p, struct bytes in)
{
	switch (p->part) {
	case HTTP1_METHOD:
		return parse_method(p, in);
	case HTTP1_TARGET:
		return parse_target(p, in);
	case HTTP1_PROTOCOL:
		return parse_protocol(p, in);
	case HTTP1_FIELDS:
		execute(p, in);
		return in.len;
	case HTTP1_CHUNKS:
		return parse_chunk_line(p, in);
	default:
		return parse_extension(p, in.data[0]);
	}
}

/* Parse up to the next LF, but at most @max bytes. Return: the bytes used. */
static size_t parse_line(struct http1 *p, struct bytes in, size_t max)
{
	const uint8_t *end = memchr(in.data, '\n', MIN(in.len, max));
	size_t len = end ? (size_t)(end - in.data) + 1 : MIN(in.len, max);
	size_t valid = valid_prefix(p, bytes_of(in.data, len));

	for (size_t at = 0; at < valid && p->state < HTTP1_DONE;)
		at += parse_part(p, bytes_of(in.data + at, valid - at));
	if (valid < len && in.data[valid] == '\n' && p->bare_lf && p->state == HTTP1_HEAD)
		parse_line(p, bytes_str("\r\n"), 2);
	else if (valid < len && p->part == HTTP1_METHOD)
		http1_refuse(p, 400, "invalid HTTP method");
	else if (valid < len)
		refuse_syntax(p);
	return len;
}

static size_t parse_head(struct http1 *p, struct bytes in)
{
	size_t n = parse_line(p, in, p->head_max - p->head_len);

	p->head_len += (uint32_t)n;
	if (p->state == HTTP1_HEAD && p->head_len == p->head_max)
		http1_refuse(p, p->head->n ? 431 : 414,
			     p->head->n ? TOO_LONG : "the target is too long");
	return n;
}

static size_t parse_body(struct http1 *p, struct bytes in)
{
	size_t n = MIN(in.len, p->data_left);

	if (n) {
		p->data_left -= n;
		p->framing_len = 0;
		p->after_data = true;
		execute(p, bytes_of(in.data, n));
		return n;
	}
	n = parse_line(p, in, HTTP1_FRAMING_MAX - p->framing_len);
	p->framing_len += n;
	if (p->state == HTTP1_BODY && p->framing_len == HTTP1_FRAMING_MAX)
		http1_refuse(p, 400, "a chunk's size line or the trailer is too long");
	return n;
}

size_t http1_parse(struct http1 *p, struct bytes in)
{
	const enum http1_state state = p->state;
	size_t at = 0;

	while (at < in.len && state < HTTP1_DONE && p->state == state) {
		struct bytes rest = bytes_of(in.data + at, in.len - at);

		at += state == HTTP1_HEAD ? parse_head(p, rest) : parse_body(p, rest);
	}
	return at;
}

void http1_eof(struct http1 *p)
{
	if (p->state == HTTP1_BODY)
		llhttp_finish(&p->parser);
	if (p->state != HTTP1_DONE)
		http1_refuse(p, 400, "the message is incomplete");
}
