// SPDX-License-Identifier: GPL-2.0-or-later
#include "echo.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include "link.h"
#include "raw.h"

/* Answers read in one go, so that a flood leaves time for the rest. */
#define READ_MAX 64

/* The layout is the same in ICMP. */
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
			e->answered(e->ctx, p.head.icmp6_id && !e->route6.left ?
						    NULL :
						    from.sin6_addr.s6_addr);
	}
}

static void echo_ready4(void *ctx, int events)
{
	uint8_t from[16] = { [10] = 0xff, [11] = 0xff };
	struct echo *e = ctx;
	struct {
		struct iphdr ip;
		struct echo_packet echo;
	} p;

	for (int i = 0; i < READ_MAX; i++) {
		ssize_t n = recv(e->fd4, &p, sizeof(p), MSG_DONTWAIT);

		if (n < 0)
			return;
		if (n != sizeof(p) || p.echo.head.icmp6_type != ICMP_ECHOREPLY ||
		    memcmp(p.echo.cookie, e->cookie, sizeof(e->cookie)))
			continue;
		memcpy(from + RAW_V4_AT, &p.ip.saddr, sizeof(p.ip.saddr));
		e->answered(e->ctx, p.echo.head.icmp6_id && !e->route4.left ? NULL : from);
	}
}

static int open_v6(struct echo *e)
{
	struct icmp6_filter filter;
	const int off = 0;

	ICMP6_FILTER_SETBLOCKALL(&filter);
	ICMP6_FILTER_SETPASS(ICMP6_ECHO_REPLY, &filter);
	e->fd = socket(AF_INET6, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMPV6);
	if (e->fd < 0)
		return errno == EAFNOSUPPORT ? 0 : -errno;
	if (setsockopt(e->fd, IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter)))
		return -errno;
	/* This node may be a router itself, and must not answer its own probe. */
	if (setsockopt(e->fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &off, sizeof(off)))
		return -errno;
	return env_uv_poll_add(e->env, e->fd, ENV_UV_READ, echo_ready, e, &e->poll);
}

int echo_open(struct echo *e)
{
	int err;

	e->fd = e->fd4 = -1;
	if (getrandom(e->cookie, sizeof(e->cookie), 0) != sizeof(e->cookie))
		return -EIO;
	e->fd4 = socket(AF_INET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_ICMP);
	if (e->fd4 < 0)
		return -errno;
	e->interface = link_of(&env_uv_self(e->env)->addr);
	err = env_uv_poll_add(e->env, e->fd4, ENV_UV_READ, echo_ready4, e, &e->poll4);
	return err ? err : open_v6(e);
}

void echo_close(struct echo *e)
{
	if (!e->answered)
		return;
	env_uv_poll_del(e->poll);
	if (e->fd >= 0)
		close(e->fd);
	env_uv_poll_del(e->poll4);
	if (e->fd4 >= 0)
		close(e->fd4);
	e->answered = NULL;
}

static void echo_send(struct echo *e, const struct xos_addr *to, bool router)
{
	bool v4 = resolve_is_v4(to);
	struct echo_packet p = { .head.icmp6_type = v4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST };
	int err;

	p.head.icmp6_id = router;
	p.head.icmp6_seq = htons(++e->seq);
	memcpy(p.cookie, e->cookie, sizeof(p.cookie));
	if (v4)
		p.head.icmp6_cksum = htons(raw_checksum(0, (const uint8_t *)&p, sizeof(p)));
	err = raw_send(v4 ? e->fd4 : e->fd, to, router ? e->interface : 0, &p, sizeof(p));
	if (err)
		env_log(env_uv_env(e->env), ENV_DEBUG, ENV_SUB_DSERVER, "echo request: %s",
			strerror(-err));
}

static void route_follow(struct echo *e, struct echo_route *r, bool v4)
{
	struct xos_addr gateway;
	bool routed = link_gateway(e->interface, v4, &gateway);
	bool changed;

	/* A link that fails may lose its routes; that is the fault which the probes have to find. */
	if (!routed &&
	    (xos_addr_is_zero(&r->gateway) || r->left || !link_is_running(e->interface, e->fd4)))
		return;
	/* Linux alternates between IPv6 routers that fail, and the probe goes to all of them. */
	changed = !routed ||
		  (v4 && !xos_addr_is_zero(&r->gateway) && !xos_addr_eq(&gateway, &r->gateway));
	r->left = !routed;
	if (routed)
		r->gateway = gateway;
	if (changed)
		e->routers_changed(e->ctx);
}

void echo_ask(struct echo *e, const struct xos_addr *host)
{
	static const struct xos_addr all_routers = { .ip = { 0xff, 0x02, [15] = 2 } };

	if (host) {
		echo_send(e, host, false);
	} else if (e->interface) {
		route_follow(e, &e->route4, true);
		route_follow(e, &e->route6, false);
		if (e->fd >= 0)
			echo_send(e, &all_routers, true);
		if (!xos_addr_is_zero(&e->route4.gateway))
			echo_send(e, &e->route4.gateway, true);
	}
}
