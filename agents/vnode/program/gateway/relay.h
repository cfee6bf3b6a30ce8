/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Carries the requests of this machine's frontd to the primary of a program, or to the server of
 * another member of the vip. The relay is the gateway of a program without a replica.
 */
#ifndef _XOS_VNODE_PROGRAM_RELAY_H
#define _XOS_VNODE_PROGRAM_RELAY_H

#include "stream.h"

/* Stands for the relay of a machine in gw-segment and gw-locate. */
#define RELAY_GROUP UINT64_MAX

static inline uint64_t gateway_group(const struct gateway *g)
{
	return g->program->replica ? g->program->replica->id : RELAY_GROUP;
}

/* Return: 0, or -1 after logging why not. */
int relay_open(struct vnoded *d);
void relay_close(struct vnoded *d);

/* The program here whose gateway has this @group, or NULL. */
struct program *gateway_owner(struct vnoded *d, uint64_t group);
/* Return: a socket that is connecting to @server; -1 if that is the server of no site. */
int relay_connect(struct gateway *g, const struct xos_addr *server);
/* Does this member drain @vip, and so refuse its requests? */
bool relay_draining(struct gateway *g, const struct xos_addr *vip);
/* Choose the next member for @to. Return: false if all have refused, or it is no site's server. */
bool relay_retarget(struct gateway *g, struct xos_addr *server, struct destination *to);
/* Called on the ticks of a client's stream that is not connected yet. Return: false to end it. */
bool relay_waiting(struct stream *s, uint64_t now);
/* Such a stream got a reset. Return: true if it tries the next member. */
bool relay_refused(struct stream *s);

/* names.c: the program @name, or with @member that machine's relay. Return: NULL at the limit. */
struct target *names_target(struct names *n, const char *name, const struct xos_addr *member);

#endif
