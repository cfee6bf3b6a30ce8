/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Accepts a program's clients on every replica, and connects them to the program on the primary. */
#ifndef _XOS_VNODED_PROGRAM_GATEWAY_H
#define _XOS_VNODED_PROGRAM_GATEWAY_H

#include <common/env/env.h>
#include <common/wire/generated/program.h>

/* Sockets of one program's gateway. A client of the primary's own gateway takes two. */
#define GATEWAY_STREAMS_MAX 16384

struct gateway;
struct program;

struct gateway *gateway_create(struct program *p);
void gateway_destroy(struct gateway *g);

/* Listen as the specification says, which is at @addr. Called periodically. Return: 0 or -errno. */
int gateway_listen(struct gateway *g, struct xos_addr *addr);
/* After -EACCES: listen on a copy of this socket. */
void gateway_take_listener(struct gateway *g, int fd);
bool gateway_listening(const struct gateway *g);
/* Why clients cannot connect here, or "". */
const char *gateway_problem(const struct gateway *g);

/* Take over a non-blocking stream socket. Nothing is read from it until the program is connected. */
void gateway_attach(struct gateway *g, int fd, const struct xos_addr *client);

void gateway_recv(struct gateway *g, const struct env_peer *from, const struct wire_gw_segment *m);
void gateway_tick(struct gateway *g);

/* A planned stop began @elapsed_ns ago, and new connections wait. May the program be stopped? */
bool gateway_drained(struct gateway *g, uint64_t elapsed_ns);
/* Reset all connections to the program here. */
void gateway_disconnect(struct gateway *g);

#endif
