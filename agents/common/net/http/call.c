// SPDX-License-Identifier: GPL-2.0-or-later
/* What a request asks of which virtual node, or which page. */
#include <strings.h>

#include <common/base/hex.h>
#include <common/net/http/head.h>
#include <common/net/http/web.h>

static bool wrong(struct web_fault *f, int status, const char *why)
{
	*f = (struct web_fault){ status, why, "no" };
	return false;
}

/* Is this the media type, whatever its parameters? */
static bool is_type(struct bytes field, const char *type)
{
	size_t n = strlen(type);

	return field.len >= n && !strncasecmp((const char *)field.data, type, n) &&
	       (field.len == n || field.data[n] == ';' || field.data[n] == ' ');
}

static enum web_form form_of(const struct web_request *q)
{
	if (q->verb == WEB_POST &&
	    (q->has[WEB_SOAP_ACTION] || is_type(q->field[WEB_CONTENT_TYPE], "text/xml")))
		return WEB_SOAP;
	if (is_type(q->field[WEB_CONTENT_TYPE], "application/json") ||
	    is_type(q->field[WEB_ACCEPT], "application/json"))
		return WEB_JSON;
	return WEB_RAW;
}

bool web_unescape(struct bytes text, uint8_t *room, size_t size, struct bytes *out)
{
	size_t n = 0;

	for (size_t i = 0; i < text.len; i++) {
		int hi, lo;

		if (n == size)
			return false;
		room[n] = text.data[i];
		if (text.data[i] == '%') {
			hi = i + 2 < text.len ? hex_digit(text.data[i + 1]) : -1;
			lo = i + 2 < text.len ? hex_digit(text.data[i + 2]) : -1;
			if (hi < 0 || lo < 0)
				return false;
			room[n] = (uint8_t)(hi << 4 | lo);
			i += 2;
		}
		n++;
	}
	*out = bytes_of(room, n);
	return true;
}

/* "/NAME/OPERATION" or "/NAME". */
static bool take_path(struct bytes path, struct web_call_room *room, struct web_call *c)
{
	struct bytes name = bytes_of(path.data + 1, path.len ? path.len - 1 : 0);
	const uint8_t *slash = name.len ? memchr(name.data, '/', name.len) : NULL;
	struct bytes operation = bytes_of(NULL, 0);

	if (!path.len)
		return false;
	if (slash) {
		operation = bytes_of(slash + 1, (size_t)(name.data + name.len - slash - 1));
		c->path = bytes_of(slash, operation.len + 1);
		name.len = (size_t)(slash - name.data);
	}
	return web_unescape(name, room->name, sizeof(room->name), &c->name) &&
	       web_unescape(operation, room->operation, sizeof(room->operation), &c->operation);
}

static void shorten(struct web_call *c)
{
	const uint8_t *slash;

	if (c->operation.len <= WEB_OPERATION_MAX)
		return;
	slash = memchr(c->operation.data, '/', WEB_OPERATION_MAX);
	if (!slash)
		return;
	c->operation.len = (size_t)(slash + 1 - c->operation.data);
	c->long_path = true;
}

static bool is_wsdl(const struct web_call *c)
{
	return c->read_only && c->query.len == 4 &&
	       !strncasecmp((const char *)c->query.data, "wsdl", 4);
}

struct bytes web_unquoted(struct bytes text)
{
	if (text.len >= 2 && text.data[0] == '"' && text.data[text.len - 1] == '"')
		return bytes_of(text.data + 1, text.len - 2);
	return text;
}

static struct bytes action(struct bytes field)
{
	struct bytes text = web_unquoted(field);
	size_t from = text.len;

	while (from && !memchr("#/:", text.data[from - 1], 3))
		from--;
	return bytes_of(text.data + from, text.len - from);
}

/* An address, or "localhost"; with or without a port. */
static bool is_here(struct bytes host)
{
	static const char name[] = "localhost";
	const uint8_t *colon = host.len ? memchr(host.data, ':', host.len) : NULL;

	if (!host.len || host.data[0] == '[')
		return true;
	if (colon)
		host.len = (size_t)(colon - host.data);
	if (host.len == sizeof(name) - 1 && !strncasecmp((const char *)host.data, name, host.len))
		return true;
	for (size_t i = 0; i < host.len; i++) {
		if (host.data[i] != '.' && (host.data[i] < '0' || host.data[i] > '9'))
			return false;
	}
	return true;
}

/*
 * A page of a browser can have it send requests anywhere; its Origin gives it away. It
 * says none when the page came from the same name: one that was made to lead here.
 */
static bool browses(const struct web_request *q, bool local)
{
	return q->has[WEB_ORIGIN] || (local && !is_here(q->field[WEB_HOST]));
}

bool web_call_of(const struct web_request *q, bool local, struct web_call_room *room,
		 struct web_call *c, struct web_fault *f)
{
	struct bytes path;

	memset(c, 0, sizeof(*c));
	c->form = form_of(q);
	c->read_only = q->verb == WEB_GET || q->verb == WEB_HEAD;
	c->args = q->body;
	if (browses(q, local))
		return wrong(f, 403, "requests from web pages are not allowed on this port");
	if (!head_split_target(q->target, &path, &c->query) || !take_path(path, room, c))
		return wrong(f, 400, "the request target is malformed");
	c->has_query = c->query.len > 0;
	shorten(c);
	if (!c->operation.len && is_wsdl(c))
		c->operation = bytes_str("wsdl");
	if (!c->operation.len && c->form == WEB_SOAP)
		c->operation = action(q->field[WEB_SOAP_ACTION]);
	if (!c->name.len || !c->operation.len)
		return wrong(f, 404, "a target is /NAME/OPERATION");
	if (c->read_only && q->body.len)
		return wrong(f, 400, "GET has no body; arguments are the query");
	if (c->read_only && !web_unescape(c->query, room->args, sizeof(room->args), &c->args))
		return wrong(f, 400, "the query cannot be decoded");
	if (!q->has[WEB_KEY])
		return true;
	c->key = web_unquoted(q->field[WEB_KEY]);
	if (!c->key.len)
		return wrong(f, 400, "the Idempotency-Key is empty");
	return true;
}

bool web_page_of(const struct web_request *q, bool local, struct bytes *path, struct web_fault *f)
{
	struct bytes query;

	if (browses(q, local))
		return wrong(f, 403, "requests from another origin are not allowed");
	if (q->verb != WEB_GET && q->verb != WEB_HEAD)
		return wrong(f, 405, "only GET and HEAD are supported");
	if (!head_split_target(q->target, path, &query))
		return wrong(f, 400, "the request target is malformed");
	return true;
}

static bool is_same_origin(const struct web_request *q, bool tls)
{
	struct bytes scheme = bytes_str(tls ? "https://" : "http://"),
		     origin = q->field[WEB_ORIGIN];

	return bytes_has_prefix(origin, scheme) &&
	       bytes_eq(bytes_of(origin.data + scheme.len, origin.len - scheme.len),
			q->field[WEB_HOST]);
}

bool web_api_of(const struct web_request *q, bool tls, struct bytes *path, struct web_fault *f)
{
	struct web_request page = *q;

	page.verb = WEB_GET;
	page.has[WEB_ORIGIN] = q->has[WEB_ORIGIN] && !is_same_origin(q, tls);
	if (browses(&page, !tls))
		return wrong(
			f, 403,
			"a page of another origin may not use the API; without TLS, the host must be an address or localhost");
	return web_page_of(&page, !tls, path, f);
}

bool web_has_type(const struct web_request *q, const char *type)
{
	return is_type(q->field[WEB_CONTENT_TYPE], type);
}
