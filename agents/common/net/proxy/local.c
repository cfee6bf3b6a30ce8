// SPDX-License-Identifier: GPL-2.0-or-later
/* Responses that the owner or the proxy itself makes, without a server. */
#include "internal.h"

#define LENGTH_UNKNOWN UINT64_MAX

void exchange_field(struct exchange *x, const char *name, struct bytes value)
{
	if (head_add(&x->response, bytes_str(name), value))
		x->state = EXCHANGE_BROKEN;
}

static void begin(struct exchange *x, int status, uint64_t length)
{
	/* These never have a body (RFC 9110, section 6.4.1). */
	bool bodiless = status == 204 || status == 304;
	bool has_body = !bodiless && !head_method_is(&x->request, "HEAD");
	struct head *h = &x->response;

	exchange_detach(x);
	proxy_client_wake(x->client);
	if (x->state != EXCHANGE_WAITING || x->continued) {
		x->state = EXCHANGE_BROKEN;
		return;
	}
	h->status = (unsigned int)status;
	h->has_length = !bodiless && length != LENGTH_UNKNOWN;
	h->length = h->has_length ? length : 0;
	if (x->client->proxy->ops->head)
		x->client->proxy->ops->head(x);
	if (head_extend(h, &h->reason, bytes_str(head_reason(status))) ||
	    x->down->head(x, has_body))
		x->state = EXCHANGE_BROKEN;
	else
		x->state = has_body ? EXCHANGE_RESPONDING : EXCHANGE_DONE;
}

void exchange_write(struct exchange *x, struct bytes data, bool last)
{
	if (x->state != EXCHANGE_RESPONDING)
		return;
	x->body_bytes += data.len;
	x->down->body(x, data);
	if (last)
		x->state = EXCHANGE_DONE;
	proxy_client_wake(x->client);
}

void exchange_respond(struct exchange *x, int status, struct bytes body)
{
	begin(x, status, body.len);
	exchange_write(x, body, true);
}

void exchange_reply(struct exchange *x, struct web_reply reply, const struct web_fault *fault)
{
	uint8_t text[WEB_REPLY_MAX];
	struct buf b = buf_of(text, sizeof(text));

	if (fault)
		web_fault_write(&reply, fault, &b);
	if (web_reply_fields(&reply, &x->response))
		x->state = EXCHANGE_BROKEN;
	begin(x, reply.status, reply.stream ? LENGTH_UNKNOWN : reply.data.len);
	exchange_write(x, reply.data, !reply.stream);
}

void exchange_fail(struct exchange *x, int status, const char *why)
{
	if (x->state != EXCHANGE_WAITING && x->state != EXCHANGE_RESPONDING)
		return;
	x->error = why;
	x->client->proxy->totals.failed++;
	if (x->state == EXCHANGE_WAITING && !x->continued) {
		head_clear(&x->response);
		exchange_field(x, "Content-Type", bytes_str("text/plain"));
	}
	begin(x, status, strlen(why) + 1);
	exchange_write(x, bytes_str(why), false);
	exchange_write(x, bytes_str("\n"), true);
}
