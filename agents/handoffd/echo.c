// SPDX-License-Identifier: GPL-2.0-or-later
#include "echo.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

/* Answers read in one go, so that a flood leaves time for the rest. */
#define READ_MAX 64

struct echo_packet {
	struct icmp6_hdr head;
	uint8_t cookie[ECHO_COOKIE_LEN];
};

static void echo_ready(void *ctx, int events)
{
	struct echo *e = ctx;
	struct echo_packet p;
	struct sockaddr_in6 from;
	socklen_t len;
	ssize_t n;

	for (int i = 0; i < READ_MAX; i++) {
		len = sizeof(from);
		n = recvfrom(e->fd, &p, sizeof(p), MSG_DONTWAIT, (struct sockaddr *)&from, &len);
		if (n < 0)
			return;
		/* Answers to others' requests come here, too. */
		if (n == sizeof(p) && p.head.icmp6_type == ICMP6_ECHO_REPLY &&
		    !memcmp(p.cookie, e->cookie, sizeof(p.cookie)))
			e->answered(e->ctx, p.head.icmp6_id ? NULL : from.sin6_addr.s6_addr);
	}
}

/* Return: the interface that has this agent's address, or 0. */
static unsigned int own_interface(const struct echo *e)
{
	const uint8_t *ip = env_uv_self(e->env)->addr.ip;
	unsigned int index = 0;
	struct ifaddrs *all;

	if (getifaddrs(&all))
		return 0;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next) {
		const struct sockaddr_in6 *sa = (const struct sockaddr_in6 *)a->ifa_addr;

		if (sa && sa->sin6_family == AF_INET6 && !(a->ifa_flags & IFF_LOOPBACK) &&
		    !memcmp(&sa->sin6_addr, ip, sizeof(sa->sin6_addr)))
			index = if_nametoindex(a->ifa_name);
	}
	freeifaddrs(all);
	return index;
}

int echo_open(struct echo *e)
{
	struct icmp6_filter filter;
	const int off = 0;

	ICMP6_FILTER_SETBLOCKALL(&filter);
	ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &filter);
	if (getrandom(e->cookie, sizeof(e->cookie), 0) != sizeof(e->cookie))
		return -EIO;
	e->fd = socket(AF_INET6, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMPV6);
	if (e->fd < 0 || setsockopt(e->fd, IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter)))
		return -errno;
	/* This node may be a router itself, and must not answer its own probe. */
	if (setsockopt(e->fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &off, sizeof(off)))
		return -errno;
	e->interface = own_interface(e);
	return env_uv_poll_add(e->env, e->fd, ENV_UV_READ, echo_ready, e, &e->poll);
}

void echo_close(struct echo *e)
{
	if (!e->answered)
		return;
	env_uv_poll_del(e->poll);
	if (e->fd >= 0)
		close(e->fd);
	e->answered = NULL;
}

void echo_ask(struct echo *e, const struct xos_addr *host)
{
	static const uint8_t all_routers[16] = { 0xff, 0x02, [15] = 2 };
	struct sockaddr_in6 to = { .sin6_family = AF_INET6 };
	struct echo_packet p = { .head.icmp6_type = ICMP6_ECHO_REQUEST };

	if (!host && !e->interface)
		return;
	memcpy(&to.sin6_addr, host ? host->ip : all_routers, sizeof(to.sin6_addr));
	to.sin6_scope_id = host ? 0 : e->interface;
	p.head.icmp6_id = !host;
	memcpy(p.cookie, e->cookie, sizeof(p.cookie));
	p.head.icmp6_seq = htons(++e->seq);
	if (sendto(e->fd, &p, sizeof(p), MSG_DONTWAIT, (struct sockaddr *)&to, sizeof(to)) < 0)
		env_log(env_uv_env(e->env), ENV_DEBUG, ENV_SUB_DSERVER, "echo request: %s",
			strerror(errno));
}
