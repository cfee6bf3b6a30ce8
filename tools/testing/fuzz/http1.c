// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * HTTP/1 messages as a proxy reads and rewrites them. The result must not depend on how the input
 * is split, and the next hop must read it as exactly the same one message.
 */
#include <sys/param.h>

#include <common/base/assert.h>
#include <common/net/http/http1.h>

#define INPUT_MAX 8192

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void collect(void *out, struct bytes data)
{
	http1_put(out, data);
}

/* Return: the length of the first message of @in, which is written to @out; 0 if there is none. */
static size_t rewrite(enum http1_kind kind, struct bytes in, size_t piece, struct buf *out)
{
	struct head head = { .n = 0 }, trailer = head;
	const struct http1_sink sink = { collect, out };
	uint8_t memory[INPUT_MAX];
	struct buf body = buf_of(memory, sizeof(memory));
	struct http1 p;
	uint64_t first;
	size_t at = 0;

	http1_init(&p, kind, &head, (struct http1_sink){ collect, &body });
	p.trailer = &trailer;
	while (at < in.len && p.state < HTTP1_DONE)
		at += http1_parse(&p, bytes_of(in.data + at, MIN(piece, in.len - at)));
	http1_eof(&p);
	head_range(&head, &first);
	head_drop_hop_fields(&head);
	head_drop_hop_fields(&trailer);
	http1_put_start(out, &head);
	http1_put_fields(out, &head);
	http1_put_framing(out, &head, p.chunked);
	http1_put_end(out);
	http1_write_body(sink, buf_bytes(&body), p.chunked);
	if (p.chunked)
		http1_write_last_chunk(sink, &trailer);
	head_clear(&head);
	head_clear(&trailer);
	return p.state == HTTP1_DONE ? at : 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static uint8_t memory[2][2 * INPUT_MAX];
	struct buf a = buf_of(memory[0], sizeof(*memory)), b = buf_of(memory[1], sizeof(*memory));
	struct bytes in = bytes_of(data, MIN(size, INPUT_MAX));
	size_t len = rewrite(HTTP1_REQUEST, in, in.len, &a), split, again;

	split = rewrite(HTTP1_REQUEST, in, 1 + size % 7, &b);
	xassert(!len || !split || (len == split && bytes_eq(buf_bytes(&a), buf_bytes(&b))));
	b.len = 0;
	again = rewrite(HTTP1_REQUEST, buf_bytes(&a), a.len, &b);
	xassert(!len || (again == a.len && bytes_eq(buf_bytes(&a), buf_bytes(&b))));
	b.len = 0;
	rewrite(HTTP1_RESPONSE, in, 1 + size % 7, &b);
	return 0;
}
