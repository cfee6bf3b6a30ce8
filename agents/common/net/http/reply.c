// SPDX-License-Identifier: GPL-2.0-or-later
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>

#include <common/base/assert.h>
#include <common/base/json_writer.h>
#include <common/net/http/head.h>
#include <common/net/http/web.h>

static const char *const types[] = {
	[WEB_RAW] = "application/octet-stream",
	[WEB_JSON] = "application/json",
	[WEB_SOAP] = "text/xml; charset=utf-8",
};

__attribute__((format(printf, 2, 3))) static void put(struct buf *b, const char *format, ...)
{
	va_list args;
	int n;

	va_start(args, format);
	n = vsnprintf((char *)b->data + b->len, b->cap - b->len, format, args);
	va_end(args);
	xassert(n >= 0 && (size_t)n < b->cap - b->len);
	b->len += (size_t)n;
}

/* A header field, unless the reply has its own of that name. */
static void put_default(const struct web_reply *r, struct buf *out, const char *name,
			const char *value)
{
	const uint8_t *lines = r->headers.data;
	size_t len = strlen(name);

	for (size_t at = 0; at + len < r->headers.len; at++) {
		if ((!at || lines[at - 1] == '\n') && lines[at + len] == ':' &&
		    !strncasecmp((const char *)lines + at, name, len))
			return;
	}
	put(out, "%s: %s\r\n", name, value);
}

static void write_reply(const struct web_reply *r, const char *type, struct buf *out)
{
	/* These never have a body (RFC 9110, section 6.4.1). */
	bool bodiless = r->status == 204 || r->status == 304;

	put(out, "HTTP/1.1 %d %s\r\n", r->status, head_reason(r->status));
	if (!bodiless) {
		put_default(r, out, "Content-Type", type);
		put(out, "Content-Length: %zu\r\n", r->data.len);
	}
	put_default(r, out, "Cache-Control", "no-store");
	put_default(r, out, "X-Content-Type-Options", "nosniff");
	if (r->status == 405)
		put_default(r, out, "Allow", r->allow ? r->allow : "POST");
	xassert(!buf_append(out, r->headers.data, r->headers.len));
	if (r->policy)
		put(out, "Content-Security-Policy: %s\r\n", r->policy);
	if (r->retry)
		put(out, "Retry-After: %u\r\n", r->retry);
	if (r->index)
		put(out, "Xos-Index: %" PRIu64 "\r\n", r->index);
	if (r->executed)
		put(out, "Xos-Executed: %s\r\n", r->executed);
	/* An HTTP/1.0 client waits for the connection to close unless it is told otherwise. */
	put(out, "Connection: %s\r\n\r\n", r->keep ? "keep-alive" : "close");
	if (!r->bare && !bodiless)
		xassert(!buf_append(out, r->data.data, r->data.len));
}

void web_reply_write(const struct web_reply *r, struct buf *out)
{
	write_reply(r, r->type ? r->type : types[r->form], out);
}

/*
 * "Client" when the message itself is at fault. The detail says that the body was, or may
 * have been, processed; without it, it was not (SOAP 1.1, section 4.4).
 */
static void put_soap(const struct web_fault *f, struct buf *b)
{
	put(b, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
	       "<soap:Envelope xmlns:soap=\"http://schemas.xmlsoap.org/soap/envelope/\">"
	       "<soap:Body><soap:Fault>");
	put(b, "<faultcode>soap:%s</faultcode><faultstring>%s</faultstring>",
	    f->status < 500 ? "Client" : "Server", f->why);
	if (strcmp(f->executed, "no"))
		put(b,
		    "<detail><x:failure xmlns:x=\"urn:xos:virtual-node\">"
		    "<x:status>%d</x:status><x:executed>%s</x:executed></x:failure></detail>",
		    f->status, f->executed);
	put(b, "</soap:Fault></soap:Body></soap:Envelope>\n");
}

static void put_text(void *buf, struct bytes text)
{
	put(buf, "%.*s", (int)text.len, (const char *)text.data);
}

static void put_problem(const struct web_fault *f, struct buf *b)
{
	struct json_writer w = { .output = put_text, .ctx = b };

	jsonw_open(&w, NULL, '{');
	jsonw_string(&w, "title", head_reason(f->status));
	jsonw_int(&w, "status", f->status);
	jsonw_string(&w, "detail", f->why);
	jsonw_string(&w, "executed", f->executed);
	jsonw_close(&w, '}');
}

void web_fault_write(const struct web_reply *r, const struct web_fault *f, struct buf *out)
{
	char text[768];
	struct buf b = buf_of(text, sizeof(text));
	struct web_reply whole = *r;

	whole.status = f->status;
	whole.executed = f->executed;
	if (r->form == WEB_SOAP) {
		put_soap(f, &b);
		whole.status = 500;
	} else {
		put_problem(f, &b);
	}
	whole.data = buf_bytes(&b);
	write_reply(&whole, r->form == WEB_SOAP ? types[WEB_SOAP] : "application/problem+json",
		    out);
}

int web_status_of(int error)
{
	switch (error) {
	case 0:
		return 200;
	case EINVAL:
	case EDOM:
	case ERANGE:
	case EBADMSG:
		return 400;
	case EPERM:
	case EACCES:
		return 403;
	case ENOENT:
		return 404;
	case EEXIST:
		return 409;
	case ENOSYS:
	case EOPNOTSUPP:
		return 501;
	case ETIMEDOUT:
		return 504;
	case ENOSPC:
		return 507;
	default:
		return 500;
	}
}
