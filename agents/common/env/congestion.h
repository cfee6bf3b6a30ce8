/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Congestion control of the connections between agents. */
#ifndef _XOS_ENV_CONGESTION_H
#define _XOS_ENV_CONGESTION_H

#include <netinet/in.h>
#include <netinet/tcp.h>

/* From this round-trip time on, a connection uses BBR. */
#define SOCKET_DISTANT_US 10000

/*
 * Call this after the TCP handshake. On a long path, CUBIC takes each random loss for congestion and
 * leaves the link idle. If the kernel lacks BBR or does not allow it, the default stays.
 */
static inline void socket_tune_distant(int fd)
{
	struct tcp_info info;
	socklen_t len = sizeof(info);

	if (!getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) &&
	    info.tcpi_rtt >= SOCKET_DISTANT_US)
		setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, "bbr", 3);
}

#endif
