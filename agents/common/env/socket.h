/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sockets for both address families. */
#ifndef _XOS_ENV_SOCKET_H
#define _XOS_ENV_SOCKET_H

#include <netinet/in.h>
#include <sys/socket.h>

#include <common/base/addr.h>

/**
 * socket_allow_v4() - accept IPv4-mapped addresses even if net.ipv6.bindv6only is set
 * @fd: an IPv6 socket that is not bound yet, or -1
 *
 * Return: @fd.
 */
static inline int socket_allow_v4(int fd)
{
	const int off = 0;

	if (fd >= 0)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
	return fd;
}

/**
 * socket_dual_stack() - create a close-on-exec socket for IPv6 and IPv4-mapped addresses
 * @type: as for socket(2)
 *
 * Return: as socket(2).
 */
static inline int socket_dual_stack(int type)
{
	return socket_allow_v4(socket(AF_INET6, type | SOCK_CLOEXEC, 0));
}

/* Is this :: or 0.0.0.0? */
static inline bool socket_is_wildcard(const struct xos_addr *a)
{
	static const uint8_t any4[16] = { [10] = 0xff, [11] = 0xff }, any6[16];

	return !memcmp(a->ip, any4, sizeof(any4)) || !memcmp(a->ip, any6, sizeof(any6));
}

#endif
