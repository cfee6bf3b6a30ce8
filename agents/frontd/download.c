// SPDX-License-Identifier: GPL-2.0-or-later
/* Continues a response on another member, with a range request for its rest. */
#include "frontd.h"

#include <inttypes.h>

/* Return: whether a range request can fetch parts of this very response. */
static bool range_of(const struct head *response, struct range *r, struct bytes *etag)
{
	struct bytes unit = { NULL, 0 };

	*r = (struct range){ .len = response->length };
	if (!response->has_length || head_find(response, "etag", etag) != 1 ||
	    !bytes_has_prefix(*etag, bytes_str("\"")))
		return false;
	if (response->status == 200)
		return head_find(response, "accept-ranges", &unit) && head_is(unit, "bytes");
	return response->status == 206 && head_range(response, &r->first);
}

/* Describe the rest of a response in @m, with memory of @request. Return: whether it can continue. */
bool download_save(const struct exchange *x, struct wire_svc_front *m, struct buf *request)
{
	struct range r;

	if (x->state != EXCHANGE_RESPONDING || !head_method_is(&x->request, "GET") ||
	    x->request.length || x->out.chunked || !range_of(&x->response, &r, &m->etag))
		return false;
	http1_put_start(request, &x->request);
	http1_put_fields(request, &x->request);
	if (http1_put_end(request))
		return false;
	m->request = buf_bytes(request);
	m->offset = r.first + x->body_bytes;
	m->left = r.len - x->body_bytes;
	m->has_request = m->has_etag = m->has_offset = m->has_left = true;
	return true;
}

static int range_request(const struct wire_svc_front *m, struct head *h)
{
	static const char *const replaced[] = {
		"range",	 "if-range",	      "if-match",
		"if-none-match", "if-modified-since", "if-unmodified-since"
	};
	struct http1 parser;
	char range[64];

	http1_init(&parser, HTTP1_REQUEST, h, (struct http1_sink){ NULL, NULL });
	http1_parse(&parser, m->request);
	if (parser.state != HTTP1_DONE || !m->left || !m->etag.len)
		return -EBADMSG;
	for (size_t i = 0; i < sizeof(replaced) / sizeof(*replaced); i++)
		head_drop(h, bytes_str(replaced[i]));
	snprintf(range, sizeof(range), "bytes=%" PRIu64 "-%" PRIu64, m->offset,
		 m->offset + m->left - 1);
	if (head_add(h, bytes_str("Range"), bytes_str(range)))
		return -ENOMEM;
	return head_add(h, bytes_str("If-Match"), m->etag);
}

/* Request the rest from the local server. Return: 0, and move_continued() follows; or an errno. */
int download_continue(struct client *c, const struct wire_svc_front *m)
{
	struct head request = { .n = 0 };
	int err = range_request(m, &request);
	struct exchange *x = err ? NULL : proxy_client_continue(&c->http, &request);

	head_clear(&request);
	if (!x)
		return err ? err : -ENOMEM;
	request_of(x)->wanted = (struct range){ m->offset, m->left };
	front_forward(x);
	return 0;
}

/* Is this the rest of the very response that the client has the beginning of? */
bool download_matches(const struct exchange *x)
{
	struct bytes etag = { NULL, 0 }, wanted_etag = etag;
	const struct range *wanted = &((const struct front_request *)x->data)->wanted;
	struct range r;

	return range_of(&x->response, &r, &etag) && r.first == wanted->first &&
	       r.len == wanted->len && head_find(&x->request, "if-match", &wanted_etag) &&
	       bytes_eq(etag, wanted_etag);
}
