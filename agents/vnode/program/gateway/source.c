// SPDX-License-Identifier: GPL-2.0-or-later
/* Connects to the program on its loopback interface, from the address that it is to see. */
#include "stream.h"

#include <poll.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/env/socket.h>
#include <common/wire/program_net.h>

/* The result of a connection on loopback is known at once, unless the kernel defers the packets. */
#define FIRST_CONNECT_MS 2
/* 240.0.0.0/5 is reserved, so no access rule trusts it. */
#define HASHED_NETWORK	 0xf0000000
#define HASHED_LEN	 5

struct xos_addr source_of(const struct xos_addr *client, bool own)
{
	struct xos_addr a = *client;

	if (own && (xos_addr_is_loopback(client) || socket_is_wildcard(client)))
		xos_addr_parse(socket_is_v4(client) ? NET_MACHINE : NET_MACHINE6, client->port, &a);
	return a;
}

/* A link-local address has no meaning on another interface, so it gets a stand-in too. */
static struct xos_addr in_family(const struct xos_addr *client, bool v4)
{
	static const uint8_t nat64[SOCKET_V4_AT] = { 0, 0x64, 0xff, 0x9b };
	struct xos_addr a = *client;

	if (!socket_is_v4(&a) && (v4 || (be16_load(a.ip) & 0xffc0) == 0xfe80)) {
		a = (struct xos_addr){ .ip = { [10] = 0xff, [11] = 0xff } };
		be32_store(a.ip + SOCKET_V4_AT,
			   HASHED_NETWORK |
				   crc32c(0, client->ip, sizeof(client->ip)) >> HASHED_LEN);
	}
	if (!v4 && socket_is_v4(&a))
		memcpy(a.ip, nat64, sizeof(nat64));
	a.port = 0;
	return a;
}

/* A connection may stay pending, as with a full backlog, only where the program is known to listen. */
static bool connect_to(int fd, struct gateway_port *port, bool loopback, bool v4)
{
	static const char *const hosts[2][2] = { { NET_SERVER6, NET_SERVER },
						 { "::1", "127.0.0.1" } };
	struct pollfd result = { .fd = fd, .events = POLLOUT };
	bool *accepts = &port->accepts[loopback][v4];
	struct xos_addr addr;

	xos_addr_parse(hosts[loopback][v4], port->number, &addr);
	if (socket_connect(fd, &addr) && errno != EINPROGRESS)
		return false;
	if (poll(&result, 1, *accepts ? 0 : FIRST_CONNECT_MS) > 0)
		*accepts = result.revents == POLLOUT;
	return *accepts;
}

/* Loopback comes last: RabbitMQ trusts a connection whose destination it is, whatever the source. */
static bool connect_socket(int fd, struct gateway_port *port, const struct xos_addr *client,
			   bool v4)
{
	struct xos_addr addr;

	if (client) {
		addr = in_family(client, v4);
		setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){ 1 }, sizeof(int));
		if (socket_bind(fd, &addr))
			return false;
		if (connect_to(fd, port, false, v4))
			return true;
		/* This collects the error, after which the socket can connect again. */
		if (!socket_connect(fd, &addr) || errno != ECONNREFUSED)
			return false;
	}
	return connect_to(fd, port, true, v4);
}

int source_connect(struct gateway_port *port, const struct xos_addr *client)
{
	const struct program *p = port->gateway->program;
	const struct instance *i = &p->instance;
	bool v4 = socket_is_v4(i->source_client ? client : &i->addr);

	/* A client that has not reached a frozen program can still try its successor. */
	if (env_now(p->env) >= volume_lease_end(p->volume))
		return -1;
	for (int tries = 0; tries < 2; tries++, v4 = !v4) {
		char byte;
		int fd;

		runner_receive(i->sockets, &byte, 1, &fd);
		if (fd < 0 || connect_socket(fd, port, i->source_client ? client : NULL, v4))
			return fd;
		close(fd);
	}
	return -1;
}
