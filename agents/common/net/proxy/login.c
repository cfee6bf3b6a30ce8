// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * NTLM and Negotiate log in a connection, not a request (RFC 4559, section 6). A server connection
 * that has carried them never returns to the pool. It is reserved for its client, and ends with it.
 */
#include "internal.h"

#include <stdcountof.h>

static bool names_scheme(struct bytes text)
{
	static const char *const schemes[] = { "ntlm", "negotiate", "nego2", "kerberos" };

	for (size_t i = 0; i < countof(schemes); i++) {
		if (head_is(bytes_of(text.data, MIN(text.len, strlen(schemes[i]))), schemes[i]))
			return true;
	}
	return false;
}

static bool has_scheme(const struct head *h, const char *field, const char *proxy_field)
{
	for (uint32_t i = 0; i < h->n; i++) {
		struct bytes name = head_get(h, h->field[i].name);
		struct bytes rest = head_get(h, h->field[i].value);

		if (!head_is(name, field) && !head_is(name, proxy_field))
			continue;
		while (rest.len) {
			if (names_scheme(head_next_part(&rest, ',')))
				return true;
		}
	}
	return false;
}

static bool has_credentials(const struct exchange *x)
{
	return has_scheme(&x->request, "authorization", "proxy-authorization");
}

static bool logs_in(const struct exchange *x)
{
	return has_credentials(x) || head_find(&x->response, "persistent-auth", NULL) ||
	       has_scheme(&x->response, "www-authenticate", "proxy-authenticate");
}

/*
 * A proxy in front may send the requests of many users on one connection. It keeps a server
 * connection only from a challenge to the next credentials, so each of its requests logs in.
 */
static bool from_proxy(const struct exchange *x)
{
	const struct head *h = &x->request;

	return x->client->forwarded != PROXY_FORWARDED_REPLACE || head_find(h, "via", NULL) ||
	       head_find(h, "x-forwarded-for", NULL) || head_find(h, "forwarded", NULL);
}

bool login_reserve(struct exchange *x)
{
	if (!x->upstream->reserved && !logs_in(x))
		return true;
	x->upstream->reserved = &x->client->login;
	return !from_proxy(x) || x->response.status == 401 || x->response.status == 407;
}

struct upstream *exchange_idle(struct exchange *x, struct upstream_pool *p,
			       const struct xos_addr *to)
{
	struct upstream *u = x->client->login;

	if (!u || !xos_addr_eq(&u->to, to) || !u->grpc == x->out.grpc ||
	    (from_proxy(x) && !has_credentials(x)))
		return upstream_idle(p, to, x->out.grpc);
	x->client->login = NULL;
	return u;
}
