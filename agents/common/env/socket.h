/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Sockets for both address families. A socket is AF_INET6 with IPv4-mapped addresses, or AF_INET if
 * the kernel has no IPv6. Callers see only struct xos_addr. The functions are inline because
 * xos-runner and libxos do not link the event loop.
 */
#ifndef _XOS_ENV_SOCKET_H
#define _XOS_ENV_SOCKET_H

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <common/base/addr.h>

/* Offset of the IPv4 address in an IPv4-mapped one. */
#define SOCKET_V4_AT 12

/* Linux accepts the size of this union as the length of either kind. */
union socket_addr {
	struct sockaddr_in6 v6;
	struct sockaddr_in v4;
	struct sockaddr any;
};

/**
 * socket_dual_stack() - create a close-on-exec socket for IPv4 and, if the kernel has it, IPv6
 * @type: as for socket(2)
 *
 * Return: as socket(2).
 */
static inline int socket_dual_stack(int type)
{
	/* Cached, because the kernel runs modprobe for each attempt. */
	static _Atomic bool v4_only;
	const int off = 0;

	if (!v4_only) {
		int fd = socket(AF_INET6, type | SOCK_CLOEXEC, 0);

		/* Overrides net.ipv6.bindv6only. */
		if (fd >= 0)
			setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
		if (fd >= 0 || errno != EAFNOSUPPORT)
			return fd;
		v4_only = true;
	}
	return socket(AF_INET, type | SOCK_CLOEXEC, 0);
}

static inline int socket_family(int fd)
{
	int family = AF_UNSPEC;
	socklen_t len = sizeof(family);

	getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &family, &len);
	return family;
}

static inline bool socket_is_v4(const struct xos_addr *a)
{
	static const uint8_t mapped[SOCKET_V4_AT] = { [10] = 0xff, [11] = 0xff };

	return !memcmp(a->ip, mapped, sizeof(mapped));
}

/* Is this :: or 0.0.0.0? */
static inline bool socket_is_wildcard(const struct xos_addr *a)
{
	static const uint8_t any4[16] = { [10] = 0xff, [11] = 0xff }, any6[16];

	return !memcmp(a->ip, any4, sizeof(any4)) || !memcmp(a->ip, any6, sizeof(any6));
}

/*
 * @a for a socket of @family. For AF_INET, :: becomes 0.0.0.0. Other IPv6 addresses stay as they
 * are, and the kernel refuses them with EAFNOSUPPORT.
 */
static inline union socket_addr socket_addr_encode(int family, const struct xos_addr *a)
{
	union socket_addr sa = { .v6 = { .sin6_family = AF_INET6, .sin6_port = htons(a->port) } };

	if (family == AF_INET && (socket_is_v4(a) || socket_is_wildcard(a))) {
		sa.v4 = (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons(a->port) };
		memcpy(&sa.v4.sin_addr, a->ip + SOCKET_V4_AT, sizeof(sa.v4.sin_addr));
	} else {
		memcpy(&sa.v6.sin6_addr, a->ip, sizeof(a->ip));
	}
	return sa;
}

/* Return: the address in a struct sockaddr; all zero if it is not an IP address. */
static inline struct xos_addr socket_addr_decode(const void *sockaddr)
{
	const union socket_addr *sa = sockaddr;
	struct xos_addr a = { .port = 0 };

	if (sa->any.sa_family == AF_INET) {
		a.ip[10] = a.ip[11] = 0xff;
		memcpy(a.ip + SOCKET_V4_AT, &sa->v4.sin_addr, sizeof(sa->v4.sin_addr));
		a.port = ntohs(sa->v4.sin_port);
	} else if (sa->any.sa_family == AF_INET6) {
		memcpy(a.ip, &sa->v6.sin6_addr, sizeof(a.ip));
		a.port = ntohs(sa->v6.sin6_port);
	}
	return a;
}

/* The next four return 0, or -1 with errno set, as their system calls do. */
static inline int socket_bind(int fd, const struct xos_addr *a)
{
	const union socket_addr sa = socket_addr_encode(socket_family(fd), a);

	return bind(fd, &sa.any, sizeof(sa));
}

static inline int socket_connect(int fd, const struct xos_addr *a)
{
	const union socket_addr sa = socket_addr_encode(socket_family(fd), a);

	return connect(fd, &sa.any, sizeof(sa));
}

static inline int socket_local(int fd, struct xos_addr *out)
{
	union socket_addr sa = { 0 };
	socklen_t len = sizeof(sa);
	int ret = getsockname(fd, &sa.any, &len);

	*out = socket_addr_decode(&sa);
	return ret;
}

static inline int socket_peer(int fd, struct xos_addr *out)
{
	union socket_addr sa = { 0 };
	socklen_t len = sizeof(sa);
	int ret = getpeername(fd, &sa.any, &len);

	*out = socket_addr_decode(&sa);
	return ret;
}

/* Does this machine lack ::1, as it does with ipv6.disable=1 or the sysctl disable_ipv6? */
static inline bool socket_ipv6_disabled(void)
{
	const struct xos_addr loopback = { .ip[15] = 1 };
	int fd = socket_dual_stack(SOCK_DGRAM);
	bool disabled;

	if (fd < 0)
		return false;
	disabled = socket_bind(fd, &loopback) && (errno == EAFNOSUPPORT || errno == EADDRNOTAVAIL);
	close(fd);
	return disabled;
}

static inline const char *socket_loopback(void)
{
	return socket_ipv6_disabled() ? "127.0.0.1" : "::1";
}

#define SOCKET_NO_IPV6 "IPv6 is disabled on this machine; use an IPv4 address"

/* Is @a an IPv6 address other than ::, on a machine that has neither ::1 nor a route to it? */
static inline bool socket_unusable(const struct xos_addr *a)
{
	bool routed;
	int fd;

	if (socket_is_v4(a) || socket_is_wildcard(a) || !socket_ipv6_disabled())
		return false;
	fd = socket_dual_stack(SOCK_DGRAM);
	if (fd < 0)
		return true;
	routed = !socket_connect(fd, a);
	close(fd);
	return !routed;
}

/* Explain the negative errno @err of binding or connecting to @a. */
static inline const char *socket_strerror(const struct xos_addr *a, int err)
{
	bool no_address = err == -EAFNOSUPPORT || err == -EADDRNOTAVAIL || err == -ENETUNREACH;

	return no_address && socket_unusable(a) ? SOCKET_NO_IPV6 : strerror(-err);
}

#endif
