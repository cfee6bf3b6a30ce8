// SPDX-License-Identifier: GPL-2.0-or-later
#include "request.h"

#include <stdlib.h>

#include <common/base/assert.h>

#include "frontd.h"

struct front_request *request_of(struct exchange *x)
{
	if (!x->data)
		x->data = calloc(1, sizeof(struct front_request));
	xassert(x->data);
	return x->data;
}

void request_set_sites(struct exchange *x, const struct site_match *m)
{
	struct front_request *q = request_of(x);
	size_t len = 0;

	stpcpy(q->site, m->n && !m->v[0]->of_port ? m->v[0]->name : "");
	for (uint32_t i = 0; i < m->n; i++)
		len += m->v[i]->headers.len;
	free(q->headers.data);
	q->headers = buf_of(len ? malloc(len) : nullptr, len);
	xassert(q->headers.data || !len);
	for (uint32_t i = m->n; i--;) {
		if (m->v[i]->headers.len)
			buf_append(&q->headers, m->v[i]->headers.data, m->v[i]->headers.len);
	}
}

void request_add_headers(struct exchange *x)
{
	struct bytes rest = buf_bytes(&request_of(x)->headers), name, value;

	while (site_next_header(&rest, &name, &value)) {
		/* Each cookie has a field of its own (RFC 6265, section 3). */
		if (!head_is(name, "set-cookie"))
			head_drop(&x->response, name);
		if (head_add(&x->response, name, value))
			proxy_client_reset(x->client);
	}
}

struct xos_addr request_origin(const struct exchange *x)
{
	const struct client *c = client_of(x->client);
	struct xos_addr origin = c->from;

	if (c->http.forwarded == PROXY_FORWARDED_APPEND)
		front_origin(&c->port->f->config.trusted, &x->request, &origin);
	return origin;
}

void request_free(struct exchange *x)
{
	struct front_request *q = x->data;

	if (q)
		free(q->headers.data);
	free(q);
	x->data = nullptr;
}
