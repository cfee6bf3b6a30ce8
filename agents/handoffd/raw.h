/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Helpers for raw sockets, which do not accept IPv4-mapped addresses. */
#ifndef _XOS_HANDOFFD_RAW_H
#define _XOS_HANDOFFD_RAW_H

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <common/base/be.h>
#include <common/net/resolve.h>

/* Offset of the IPv4 address in its mapped form. */
#define RAW_V4_AT 12

/* The Internet checksum (RFC 1071) of an even number of bytes, added to @sum. */
static inline uint16_t raw_checksum(uint32_t sum, const uint8_t *p, size_t len)
{
	for (size_t i = 0; i < len; i += 2)
		sum += be16_load(p + i);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return (uint16_t)~sum;
}

/* @fd has the family of @to; @scope is for link-local IPv6. Return: 0 or a negative errno. */
static inline int raw_send(int fd, const struct xos_addr *to, unsigned int scope,
			   const void *packet, size_t len)
{
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_scope_id = scope };
	struct sockaddr_in v4 = { .sin_family = AF_INET };
	ssize_t n;

	memcpy(&v6.sin6_addr, to->ip, sizeof(v6.sin6_addr));
	memcpy(&v4.sin_addr, to->ip + RAW_V4_AT, sizeof(v4.sin_addr));
	if (resolve_is_v4(to))
		n = sendto(fd, packet, len, MSG_DONTWAIT, (struct sockaddr *)&v4, sizeof(v4));
	else
		n = sendto(fd, packet, len, MSG_DONTWAIT, (struct sockaddr *)&v6, sizeof(v6));
	return n < 0 ? -errno : 0;
}

#endif
