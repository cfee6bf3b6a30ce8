// SPDX-License-Identifier: GPL-2.0-or-later
/* The request fields that a server takes for statements of its proxy, and who may send them. */
#include "internal.h"

#include <ctype.h>
#include <stdcountof.h>

#define NAME(text) { (const uint8_t *)(text), sizeof(text) - 1 }

/* Each also stands for the names that continue it after a hyphen. */
static const struct bytes names[] = {
	/* The client's address, and with "forwarded" anything else. */
	NAME("x-forwarded"),
	NAME("forwarded"),
	NAME("x-original-forwarded"),
	NAME("x-real-ip"),
	NAME("x-real-port"),
	NAME("client-ip"),
	NAME("x-client-ip"),
	NAME("x-cluster-client-ip"),
	NAME("true-client-ip"),
	NAME("x-originating-ip"),
	NAME("x-remote-ip"),
	NAME("x-remote-addr"),
	NAME("proxy-client-ip"),
	NAME("wl-proxy-client-ip"),
	NAME("cf-connecting-ip"),
	NAME("fastly-client-ip"),
	NAME("x-envoy-external-address"),
	/* The URL that it has requested. */
	NAME("x-host"),
	NAME("x-original-host"),
	NAME("x-original-uri"),
	NAME("x-original-url"),
	NAME("x-rewrite-url"),
	NAME("x-script-name"),
	NAME("script-name"),
	NAME("path-info"),
	NAME("x-scheme"),
	NAME("x-url-scheme"),
	NAME("front-end-https"),
	/* Its certificate and its login. */
	NAME("client-cert"),
	NAME("x-client-cert"),
	NAME("x-ssl-client"),
	NAME("ssl-client"),
	NAME("remote-user"),
	NAME("x-remote-user"),
};

/* CGI and WSGI servers read an underscore as a hyphen, and PHP also a dot. */
static int canonical(uint8_t c)
{
	return isalnum(c) ? tolower(c) : '-';
}

static bool begins_with(struct bytes name, struct bytes words)
{
	if (name.len < words.len)
		return false;
	for (size_t i = 0; i < words.len; i++) {
		if (canonical(name.data[i]) != words.data[i])
			return false;
	}
	return name.len == words.len || canonical(name.data[words.len]) == '-';
}

static bool is_respelt(struct bytes name)
{
	for (size_t i = 0; i < name.len; i++) {
		if (name.data[i] != '-' && canonical(name.data[i]) == '-')
			return true;
	}
	return false;
}

/* A trusted proxy replaces only the usual spelling, and passes on the others from its own client. */
static bool may_pass(struct bytes name, bool trusted)
{
	/* CGI makes it the variable HTTP_PROXY, which redirects the server's own requests. */
	if (head_is(name, "proxy"))
		return false;
	for (size_t i = 0; i < countof(names); i++) {
		if (begins_with(name, names[i]))
			return trusted && !is_respelt(name);
	}
	return true;
}

void forwarded_filter(struct head *h, bool trusted)
{
	for (uint32_t i = 0; i < h->n; i++)
		h->field[i].dropped |= !may_pass(head_get(h, h->field[i].name), trusted);
}

/* All X-Forwarded-For fields become one, because many servers read only the first. */
void forwarded_put_fields(struct buf *out, const struct proxy_client *c, const struct head *h)
{
	bool has_scheme = false;

	for (uint32_t i = 0; i < h->n; i++) {
		struct bytes name = head_get(h, h->field[i].name);

		if (h->field[i].dropped || head_is(name, "x-forwarded-for"))
			continue;
		has_scheme |= head_is(name, "x-forwarded-proto");
		http1_put_field(out, name, head_get(h, h->field[i].value));
	}
	http1_put(out, bytes_str("X-Forwarded-For: "));
	for (uint32_t i = 0; i < h->n; i++) {
		const struct head_field *f = &h->field[i];

		if (f->dropped || !f->value.len ||
		    !head_is(head_get(h, f->name), "x-forwarded-for"))
			continue;
		http1_put(out, head_get(h, f->value));
		http1_put(out, bytes_str(", "));
	}
	http1_put(out, bytes_str(c->address));
	http1_put(out, bytes_str("\r\n"));
	if (!has_scheme)
		http1_put_field(out, bytes_str("X-Forwarded-Proto"),
				bytes_str(c->conn.guest ? "https" : "http"));
}
