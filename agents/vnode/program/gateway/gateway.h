/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Accepts a program's clients on every replica, and connects them to the program on the primary. */
#ifndef _XOS_VNODE_PROGRAM_GATEWAY_H
#define _XOS_VNODE_PROGRAM_GATEWAY_H

#include <common/env/env.h>
#include <common/wire/generated/program.h>

/* Sockets of one program's gateway. A client of the primary's own gateway takes two. */
#define GATEWAY_STREAMS_MAX 262144
/* HTTP clients of one gateway. At the limit, a new one replaces an idle one. */
#define GATEWAY_CLIENTS_MAX 65536
/* A planned stop waits this long for HTTP requests. */
#define GATEWAY_DRAIN_NS    (30 * ENV_SEC)

struct gateway;
struct program;

struct gateway *gateway_create(struct program *p);
void gateway_destroy(struct gateway *g);

/* Listen as the specification says. Called periodically. -EACCES: xos-runner has to open @addr. */
int gateway_listen(struct gateway *g, struct xos_addr *addr);
/* After -EACCES: listen on a copy of this socket. */
void gateway_take_listener(struct gateway *g, int fd);
bool gateway_listening(const struct gateway *g);
/* Time since this machine last knew the program's leader. */
uint64_t gateway_leaderless_ns(const struct gateway *g);
/* Why clients cannot connect here, or "". */
const char *gateway_problem(const struct gateway *g);

void gateway_recv(struct gateway *g, const struct env_peer *from, const struct wire_gw_segment *m);
void gateway_recv_locate(struct gateway *g, const struct env_peer *from,
			 const struct wire_gw_locate *m);
void gateway_tick(struct gateway *g);

/* A planned stop began @elapsed_ns ago. May the program be stopped? */
bool gateway_drained(struct gateway *g, uint64_t elapsed_ns);
/* vnoded began to stop @elapsed_ns ago. Have the HTTP clients of this machine been served? */
bool gateway_stopped(struct gateway *g, uint64_t elapsed_ns);
/* Reset all connections to the program here. */
void gateway_disconnect(struct gateway *g);

/* Takes a socket of the role dns or calls from xos-runner. Return: 0 or a negative errno. */
int gateway_take_socket(struct gateway *g, enum wire_run_role role, int fd);
/* The program has ended: close these sockets, and reset the connections to it and from it. */
void gateway_detach(struct gateway *g);

#endif
