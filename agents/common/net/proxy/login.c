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

/* The scheme alone only invites a login. With a token, it is a step of one. */
static bool names_step(struct bytes text)
{
	return names_scheme(text) && memchr(text.data, ' ', text.len);
}

static bool has_part(const struct head *h, const char *field, const char *proxy_field,
		     bool (*matches)(struct bytes text))
{
	for (uint32_t i = 0; i < h->n; i++) {
		struct bytes name = head_get(h, h->field[i].name);
		struct bytes rest = head_get(h, h->field[i].value);

		if (!head_is(name, field) && !head_is(name, proxy_field))
			continue;
		while (rest.len) {
			if (matches(head_next_part(&rest, ',')))
				return true;
		}
	}
	return false;
}

static bool has_credentials(const struct exchange *x)
{
	return has_part(&x->request, "authorization", "proxy-authorization", names_scheme);
}

static bool has_challenge(const struct exchange *x, bool (*matches)(struct bytes text))
{
	return has_part(&x->response, "www-authenticate", "proxy-authenticate", matches);
}

static bool logs_in(const struct exchange *x)
{
	return has_credentials(x) || head_find(&x->response, "persistent-auth", NULL) ||
	       has_challenge(x, names_scheme);
}

/*
 * A proxy in front may send the requests of many users on one connection. It keeps a server
 * connection only between two steps of a login, so each of its requests logs in.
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
	if (!from_proxy(x))
		return true;
	return (x->response.status == 401 || x->response.status == 407) &&
	       has_challenge(x, names_step);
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
