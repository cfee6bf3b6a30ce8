/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Does a host live whose agent is silent? Its kernel answers echo requests
 * (RFC 792; RFC 4443, section 4).
 */
#ifndef _XOS_HANDOFFD_ECHO_H
#define _XOS_HANDOFFD_ECHO_H

#include <common/base/addr.h>
#include <common/env/env_uv.h>

#define ECHO_COOKIE_LEN 16

/**
 * struct echo_route - the link's default route in one family
 * @gateway: the last one; zero if the link has never had such a route
 * @left: the route has left the link. Its routers then count as hosts: an answer still shows that
 *	the link works, but they may be switched off at any time
 */
struct echo_route {
	struct xos_addr gateway;
	bool left;
};

/**
 * struct echo - requests and answers
 * @env: environment
 * @answered: called with the address of a host that answered, 16 bytes; NULL for a router
 * @routers_changed: called when the routers that have answered need no longer do so
 * @ctx: first argument of both
 * @fd: raw socket, -1 when closed
 * @poll: watches @fd
 * @fd4: raw socket for IPv4
 * @poll4: watches @fd4
 * @cookie: in each request, so that only who saw one can answer
 * @seq: of the last request
 * @interface: of the link whose routers are probed; 0 if it is not known
 * @route4: its default route for IPv4
 * @route6: and for IPv6
 */
struct echo {
	struct env_uv *env;
	void (*answered)(void *ctx, const uint8_t *ip);
	void (*routers_changed)(void *ctx);
	void *ctx;
	int fd;
	struct env_uv_poll *poll;
	int fd4;
	struct env_uv_poll *poll4;
	uint8_t cookie[ECHO_COOKIE_LEN];
	uint16_t seq;
	unsigned int interface;
	struct echo_route route4;
	struct echo_route route6;
};

/**
 * echo_open() - begin
 * @e: @env, both functions and @ctx are set, the rest is zero; needs CAP_NET_RAW
 *
 * Return: 0 or a negative errno.
 */
int echo_open(struct echo *e);

/**
 * echo_close() - end
 * @e: echo; harmless when it was never opened
 */
void echo_close(struct echo *e);

/**
 * echo_ask() - ask a host
 * @e: open echo
 * @host: its address; the port does not count. NULL: the link's IPv6 routers and IPv4 gateway
 *
 * A request may get lost, or be refused by the network: ask again.
 */
void echo_ask(struct echo *e, const struct xos_addr *host);

#endif
