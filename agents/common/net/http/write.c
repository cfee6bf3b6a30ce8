// SPDX-License-Identifier: GPL-2.0-or-later
/* Writes HTTP/1 messages. */
#include <common/net/http/http1.h>

#define CRLF bytes_str("\r\n")

struct bytes http1_number(uint64_t n, unsigned int base, uint8_t digits[HTTP1_NUMBER_MAX])
{
	size_t at = HTTP1_NUMBER_MAX;

	do {
		digits[--at] = (uint8_t) "0123456789abcdef"[n % base];
		n /= base;
	} while (n);
	return bytes_of(digits + at, HTTP1_NUMBER_MAX - at);
}

void http1_put(struct buf *out, struct bytes text)
{
	if (buf_append(out, text.data, text.len))
		out->len = out->cap;
}

void http1_put_field(struct buf *out, struct bytes name, struct bytes value)
{
	http1_put(out, name);
	http1_put(out, bytes_str(": "));
	http1_put(out, value);
	http1_put(out, CRLF);
}

void http1_put_start(struct buf *out, const struct head *h)
{
	uint8_t digits[HTTP1_NUMBER_MAX];

	if (h->method.len) {
		http1_put(out, head_get(h, h->method));
		http1_put(out, bytes_str(" "));
		http1_put(out, head_get(h, h->target));
		http1_put(out, bytes_str(h->version == 10 ? " HTTP/1.0" : " HTTP/1.1"));
	} else {
		http1_put(out, bytes_str("HTTP/1.1 "));
		http1_put(out, http1_number(h->status, 10, digits));
		http1_put(out, bytes_str(" "));
		http1_put(out, head_get(h, h->reason));
	}
	http1_put(out, CRLF);
}

void http1_put_fields(struct buf *out, const struct head *h)
{
	for (uint32_t i = 0; i < h->n; i++) {
		const struct head_field *f = &h->field[i];

		if (!f->dropped)
			http1_put_field(out, head_get(h, f->name), head_get(h, f->value));
	}
}

void http1_put_framing(struct buf *out, const struct head *h, bool chunked)
{
	uint8_t digits[HTTP1_NUMBER_MAX];

	if (chunked)
		http1_put(out, bytes_str("Transfer-Encoding: chunked\r\n"));
	else if (h->has_length)
		http1_put_field(out, bytes_str("Content-Length"),
				http1_number(h->length, 10, digits));
}

void http1_put_upgrade(struct buf *out, const struct head *h)
{
	struct bytes protocol;

	http1_put(out, bytes_str("Connection: Upgrade\r\n"));
	if (head_find(h, "upgrade", &protocol))
		http1_put_field(out, bytes_str("Upgrade"), protocol);
}

int http1_put_end(struct buf *out)
{
	return buf_append(out, "\r\n", 2);
}

void http1_write_body(struct http1_sink to, struct bytes data, bool chunked)
{
	uint8_t digits[HTTP1_NUMBER_MAX];

	if (!data.len)
		return;
	if (chunked) {
		to.write(to.ctx, http1_number(data.len, 16, digits));
		to.write(to.ctx, CRLF);
	}
	to.write(to.ctx, data);
	if (chunked)
		to.write(to.ctx, CRLF);
}

void http1_write_last_chunk(struct http1_sink to, const struct head *trailer)
{
	uint8_t text[HTTP1_TEXT_MAX];
	struct buf out = buf_of(text, sizeof(text));

	http1_put(&out, bytes_str("0\r\n"));
	http1_put_fields(&out, trailer);
	to.write(to.ctx, http1_put_end(&out) ? bytes_str("0\r\n\r\n") : buf_bytes(&out));
}
