// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/net/resolve.h>

#include <ctype.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/env/socket.h>

#define HOST_MAX 254

bool resolve_is_v4(const struct xos_addr *a)
{
	return socket_is_v4(a);
}

/* A name that ends in a number is a mistyped address; getaddrinfo(3) reads 10.1 as 10.0.0.1. */
static bool is_host_name(const char *host)
{
	const char *last = host;
	char *end;

	for (const char *p = host; *p; p++) {
		if (*p == '.' && p > last) {
			last = p[1] ? p + 1 : last;
			continue;
		}
		if (!isalnum((unsigned char)*p) && *p != '_' && (*p != '-' || p == last))
			return false;
	}
	(void)strtoull(last, &end, strncasecmp(last, "0x", 2) ? 10 : 16);
	return *end && *end != '.';
}

static bool split(const char *text, char *host, uint16_t *port)
{
	size_t len = strcspn(text, ":");
	char numeric[XOS_ADDR_STR_MAX];
	struct xos_addr a;

	snprintf(numeric, sizeof(numeric), "0.0.0.0%s", text + len);
	if (len >= HOST_MAX || xos_addr_parse(numeric, *port, &a))
		return false;
	memcpy(host, text, len);
	host[len] = 0;
	*port = a.port;
	return is_host_name(host);
}

bool resolve_syntax_ok(const char *text)
{
	struct xos_addr a = { .port = 0 };
	char host[HOST_MAX];

	return !xos_addr_parse(text, 0, &a) || split(text, host, &a.port);
}

static int rank(const struct xos_addr *a)
{
	return 2 * xos_addr_is_loopback(a) + !resolve_is_v4(a);
}

static int by_preference(const void *a, const void *b)
{
	return rank(a) != rank(b) ? rank(a) - rank(b) : xos_addr_cmp(a, b);
}

static void add(struct resolved *r, const struct addrinfo *info, uint16_t port)
{
	struct xos_addr a = { .ip = { [10] = 0xff, [11] = 0xff }, .port = port };
	struct sockaddr_in6 sin6;
	struct sockaddr_in sin;

	if (info->ai_family == AF_INET) {
		memcpy(&sin, info->ai_addr, sizeof(sin));
		memcpy(a.ip + 12, &sin.sin_addr, 4);
	} else {
		memcpy(&sin6, info->ai_addr, sizeof(sin6));
		/* struct xos_addr has no interface index. */
		if (IN6_IS_ADDR_LINKLOCAL(&sin6.sin6_addr))
			return;
		memcpy(a.ip, &sin6.sin6_addr, sizeof(a.ip));
	}
	for (uint32_t i = 0; i < r->n; i++) {
		if (xos_addr_eq(&r->v[i], &a))
			return;
	}
	if (r->n < RESOLVE_MAX)
		r->v[r->n++] = a;
}

const char *resolve(const char *text, uint16_t port, struct resolved *out)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *all;
	char host[HOST_MAX];
	int err;

	*out = (struct resolved){ .n = 1 };
	if (!xos_addr_parse(text, port, &out->v[0]))
		return NULL;
	*out = (struct resolved){ .named = true };
	if (!split(text, host, &port))
		return "not an IP address or a host name";
	err = getaddrinfo(host, NULL, &hints, &all);
	if (err)
		return err == EAI_SYSTEM ? strerror(errno) : gai_strerror(err);
	for (const struct addrinfo *info = all; info; info = info->ai_next)
		add(out, info, port);
	freeaddrinfo(all);
	qsort(out->v, out->n, sizeof(out->v[0]), by_preference);
	return out->n ? NULL : "it has only link-local addresses";
}

void resolve_prefer(struct resolved *r, bool v4)
{
	uint32_t n = 0;

	/* Names such as localhost have IPv6 addresses even where these cannot be used. */
	v4 = v4 || (r->n > 1 && socket_ipv6_disabled());
	for (uint32_t i = 0; i < r->n; i++) {
		if (resolve_is_v4(&r->v[i]) == v4)
			r->v[n++] = r->v[i];
	}
	r->n = n ? n : r->n;
}
