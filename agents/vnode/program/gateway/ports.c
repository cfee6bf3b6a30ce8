// SPDX-License-Identifier: GPL-2.0-or-later
/* The listeners of a program's published ports and of its vip. */
#include "web.h"

#include <stdio.h>

#include <common/env/socket.h>
#include <common/wire/program_spec.h>

#define gateway_for_each_port(port, g)                       \
	for (__typeof__ (&(g)->ports[0])(port) = (g)->ports; \
	     (port) < (g)->ports + WIRE_PROG_PORTS_MAX; (port)++)

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	const struct gateway_port *port = ctx;
	struct gateway *g = port->gateway;
	const struct xos_addr server = gateway_address(fd, false);
	const struct destination to = { .port = port == g->ports ? 0 : port->number };

	gateway_accept(g, fd, from, &server, &to, !to.port && g->program->spec.http);
}

void ports_init(struct gateway *g)
{
	struct vnoded *d = g->program->d;
	uint64_t *failed = &d->programs.stats.accept_failed;

	gateway_for_each_port(port, g) {
		port->gateway = g;
		listener_init(&port->listener, d->agent.env, accepted, port, failed);
	}
	listener_init(&g->vip.listener, d->agent.env, accepted, g->ports, failed);
}

void ports_close(struct gateway *g)
{
	gateway_for_each_port(port, g)
		listener_close(&port->listener);
	listener_close(&g->vip.listener);
}

struct gateway_port *ports_find(struct gateway *g, uint16_t number)
{
	gateway_for_each_port(port, g) {
		if (port->number && (!number || port->number == number))
			return port;
	}
	return NULL;
}

static void configure(struct gateway *g, struct gateway_port *port,
		      const struct wire_prog_port *spec)
{
	const struct vnoded_config *config = &g->program->d->config;
	uint64_t number = spec->listen + config->program_port_offset;
	struct xos_addr addr = { .port = 0 };

	port->number = spec->port;
	port->error = 0;
	if (spec->listen) {
		port->error = number > UINT16_MAX ?
				      -ERANGE :
				      xos_addr_parse(config->program_listen, 0, &addr);
		addr.port = (uint16_t)number;
	}
	if (xos_addr_eq(&addr, &port->addr))
		return;
	port->addr = addr;
	listener_close(&port->listener);
	if (port == g->ports)
		listener_close(&g->vip.listener);
}

static bool covers(const struct xos_addr *listener, const struct xos_addr *addr)
{
	return listener->port == addr->port && socket_is_wildcard(listener) &&
	       (!socket_is_v4(listener) || socket_is_v4(addr));
}

static struct gateway_port *first_privileged(struct gateway *g)
{
	gateway_for_each_port(port, g) {
		if (port->error == -EACCES)
			return port;
	}
	return NULL;
}

int gateway_listen(struct gateway *g, struct xos_addr *addr)
{
	struct wire_prog_port wanted[WIRE_PROG_PORTS_MAX] = { 0 };
	const struct xos_addr vip = program_vip(g->program);
	const struct gateway_port *privileged;

	if (g->program->d->stopping)
		return 0;
	if (!xos_addr_eq(&vip, &g->vip.addr)) {
		listener_close(&g->vip.listener);
		rescue_close(g);
		g->vip.addr = vip;
	}
	if (vip.port && g->program->spec.http && !g->vip.service)
		rescue_open(g);
	spec_ports(&g->program->spec, wanted);
	/* Outdated listeners are closed first, because two ports may have changed places. */
	gateway_for_each_port(port, g)
		configure(g, port, &wanted[port - g->ports]);
	gateway_for_each_port(port, g) {
		if (!port->error && port->addr.port && !port->listener.at[0].poll)
			port->error = listener_move(&port->listener, false, &port->addr);
	}
	privileged = first_privileged(g);
	if (!privileged &&
	    (!vip.port || covers(&g->ports[0].addr, &vip) || g->vip.listener.at[0].poll))
		return 0;
	*addr = privileged ? privileged->addr : vip;
	return -EACCES;
}

void gateway_take_listener(struct gateway *g, int fd)
{
	struct gateway_port *port = first_privileged(g);
	struct listener *l = port ? &port->listener : &g->vip.listener;
	int err;

	listener_close(l);
	err = listener_take(l, fd);
	if (port)
		port->error = err;
}

bool gateway_listening(const struct gateway *g)
{
	gateway_for_each_port(port, g) {
		if (port->error)
			return false;
	}
	return true;
}

const char *gateway_problem(const struct gateway *g)
{
	char addr[XOS_ADDR_STR_MAX];
	static char text[PROGRAM_TEXT_MAX];

	gateway_for_each_port(port, g) {
		if (!port->error || port->error == -EACCES)
			continue;
		snprintf(text, sizeof(text), "cannot listen on %s: %s%s",
			 xos_addr_format(&port->addr, addr),
			 socket_strerror(&port->addr, port->error),
			 socket_unusable(&port->addr) ? "" : "; choose another listen port");
		return text;
	}
	return "";
}
