// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The heads of HTTP requests and responses, as a service sees them. Only the host knows which
 * file executes a request, so it also refuses the requests that this file would misunderstand.
 */
#include "runtime.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include <common/base/assert.h>
#include <common/base/http_token.h>

#define FIELDS_MAX   64
/* Bytes of a vh-response besides its header lines. */
#define RESPONSE_LEN 64
#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/**
 * struct vn_http - the HTTP side of a request
 * @head: what the service sees
 * @fields: memory of @head
 * @long_path: the operation has lost the end of the path
 * @responds: the response has a head
 * @refused: the service was not invoked
 * @status: of the response, 0 if it is not set
 * @headers_len: bytes of @headers
 * @headers: header lines of the response
 * @text: memory of @head, and of the arguments of a GET
 */
struct vn_http {
	struct xos_vnode_http head;
	struct xos_vnode_field fields[FIELDS_MAX];
	bool long_path;
	bool responds;
	bool refused;
	int status;
	size_t headers_len;
	char headers[WIRE_VH_HEADERS_MAX + 1];
	char text[];
};

static bool current_abi(void)
{
	return runtime.service->abi >= ABI_HTTP;
}

static bool serves_http(void)
{
	return current_abi() && runtime.service->flags & XOS_VNODE_HTTP;
}

static bool is_get(const struct vn_http *h)
{
	return !strcmp(h->head.method, "GET") || !strcmp(h->head.method, "HEAD");
}

/* --- the request ------------------------------------------------------------------------ */

static const char *keep(char **at, struct bytes text)
{
	char *start = *at;

	if (text.len)
		memcpy(start, text.data, text.len);
	start[text.len] = '\0';
	*at += text.len + 1;
	return start;
}

static void take_fields(struct vn_http *h, const char *at, size_t len)
{
	const char *end = at + len;

	h->head.fields = h->fields;
	while (at < end && at + strlen(at) < end && h->head.field_count < FIELDS_MAX) {
		const char *value = at + strlen(at) + 1;

		h->fields[h->head.field_count++] = (struct xos_vnode_field){ at, value };
		at = value + strlen(value) + 1;
	}
}

static bool is_parameter_list(const char *query)
{
	return query[strspn(query, ALPHANUMERIC "_.-~[]%")] == '=' && *query != '=' &&
	       !memmem(query, strcspn(query, "="), "%20", 3);
}

/* Decode all escapes but those that would change how the list is split and decoded. */
static size_t decode_parameters(const char *query, char *out)
{
	size_t len = 0;

	for (; *query; query++) {
		char c = *query;

		if (c == '%' && isxdigit((unsigned char)query[1]) &&
		    isxdigit((unsigned char)query[2]))
			c = (char)strtol((char[]){ query[1], query[2], '\0' }, NULL, 16);
		if (!c || strchr("&=+;%", c)) {
			out[len++] = *query;
			continue;
		}
		query += *query == '%' ? 2 : 0;
		out[len++] = c;
	}
	return len;
}

void http_begin(struct vn_request *rq, struct bytes head)
{
	struct wire_vh_http m;
	struct vn_http *h;
	char *at;

	if (wire_vh_http_decode(head, &m))
		return;
	h = malloc(sizeof(*h) + head.len + m.query.len);
	xassert(h);
	memset(h, 0, offsetof(struct vn_http, headers));
	at = h->text;
	h->head.method = keep(&at, m.method);
	h->head.path = keep(&at, m.path);
	h->head.query = m.has_query ? keep(&at, m.query) : NULL;
	h->head.user = m.has_user ? keep(&at, m.user) : NULL;
	take_fields(h, keep(&at, m.headers), m.headers.len);
	h->long_path = m.long_path;
	rq->http = h;
	if (!current_abi())
		return;
	rq->call.http = &h->head;
	if (serves_http())
		rq->operation[strcspn(rq->operation, "/")] = '\0';
	if (is_get(h) && h->head.query && is_parameter_list(h->head.query)) {
		rq->call.args = at;
		rq->call.len = decode_parameters(h->head.query, at);
	}
}

static int refuse(struct vn_request *rq, int status, int error, const char *why)
{
	rq->http->responds = rq->http->refused = true;
	rq->http->status = status;
	reply_insert(rq, 0, bytes_str(why));
	return error;
}

int http_refuse(struct vn_request *rq)
{
	const struct vn_http *h = rq->http;

	if (!h || serves_http())
		return 0;
	if (h->long_path)
		return refuse(rq, 404, ENOENT, "the name of the operation is too long");
	if (!is_get(h) && strcmp(h->head.method, "POST") != 0)
		return refuse(rq, 405, EOPNOTSUPP, "the service supports only GET, HEAD and POST");
	if (current_abi() && !is_get(h) && h->head.query && *h->head.query)
		return refuse(rq, 400, EINVAL, "the service does not read the query of a POST");
	if (!current_abi() && rq->call.len > WIRE_VH_ARGS_MAX)
		return refuse(
			rq, 413, EMSGSIZE,
			"the service is built for interface version 3 and takes at most 64 KiB");
	return 0;
}

const char *xos_vnode_header(const char *name)
{
	const struct xos_vnode_http *head = vn_self ? vn_self->request->call.http : NULL;

	for (size_t i = 0; head && i < head->field_count; i++) {
		if (!strcasecmp(head->fields[i].name, name))
			return head->fields[i].value;
	}
	return NULL;
}

/* --- the response ----------------------------------------------------------------------- */

bool http_fits(const struct vn_request *rq, size_t body, size_t headers)
{
	const struct vn_http *h = rq->call.http ? rq->http : NULL;
	size_t head = h && (h->responds || headers) ? RESPONSE_LEN + h->headers_len + headers : 0;

	if (body > WIRE_VH_BODY_MAX)
		return false;
	/* Under hot a reply is part of a log entry. */
	if (h && (rq->read || !changes_kept()))
		return rq->reply_len + body <= WIRE_VH_BODY_MAX;
	return head + rq->reply_len + body <= WIRE_VH_REPLY_MAX;
}

int xos_vnode_set_status(int status)
{
	struct vn_request *rq = replying();

	if (!rq || status < 200 || status > 599)
		return -EINVAL;
	if (!rq->call.http)
		return 0;
	if (!http_fits(rq, 0, 1))
		return -EMSGSIZE;
	rq->http->responds = true;
	rq->http->status = status;
	return 0;
}

static int check_field(const char *name, const char *value)
{
	static const char *const reserved[] = { "Content-Length", "Transfer-Encoding", "Connection",
						"Keep-Alive",	  "Upgrade",	       "Trailer" };

	if (!http_is_token(name))
		return -EINVAL;
	for (const unsigned char *c = (const unsigned char *)value; *c; c++) {
		if ((*c < ' ' && *c != '\t') || *c == 0x7f)
			return -EINVAL;
	}
	for (size_t i = 0; i < sizeof(reserved) / sizeof(*reserved); i++) {
		if (!strcasecmp(name, reserved[i]))
			return -EPERM;
	}
	return strncasecmp(name, "Xos-", 4) ? 0 : -EPERM;
}

int xos_vnode_set_header(const char *name, const char *value)
{
	struct vn_request *rq = replying();
	int err = rq && name && value ? check_field(name, value) : -EINVAL;
	struct vn_http *h;
	size_t len;

	if (err || !rq->call.http)
		return err;
	h = rq->http;
	len = strlen(name) + strlen(value) + strlen(": \r\n");
	if (len > WIRE_VH_HEADERS_MAX - h->headers_len || !http_fits(rq, 0, len))
		return -EMSGSIZE;
	snprintf(h->headers + h->headers_len, len + 1, "%s: %s\r\n", name, value);
	h->headers_len += len;
	h->responds = true;
	return 0;
}

void http_finish(struct vn_request *rq)
{
	uint8_t head[RESPONSE_LEN + WIRE_VH_HEADERS_MAX];
	struct buf b = buf_of(head, sizeof(head));
	const struct vn_http *h = rq->http;
	struct wire_vh_response m;

	if (h)
		rq->error &= WIRE_VH_ERROR_RESPONSE - 1;
	if (!h || !h->responds)
		return;
	m = (struct wire_vh_response){ .status = (uint32_t)h->status,
				       .headers = bytes_of(h->headers, h->headers_len),
				       .refused = h->refused };
	xassert(!wire_vh_response_encode(&m, &b));
	reply_insert(rq, 0, buf_bytes(&b));
	rq->error |= WIRE_VH_ERROR_RESPONSE;
}
