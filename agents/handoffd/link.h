/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Queries about this machine's network interfaces. */
#ifndef _XOS_HANDOFFD_LINK_H
#define _XOS_HANDOFFD_LINK_H

#include <common/base/addr.h>

/* Return: the index of the interface, other than loopback, that has the address @self; or 0. */
unsigned int link_of(const struct xos_addr *self);

/* Does any interface have this address? */
bool link_is_local(const struct xos_addr *addr);

/**
 * link_source() - choose the address with which this machine is a client of a vip
 * @self: address of this agent
 * @vip: the vip
 * @out: the previous choice, which stays if the machine still has it; then the result
 *
 * The result is @self or, for a vip of the other family, an address of the same interface, or
 * else of the one with the default route. It is all zero if there is none.
 */
void link_source(const struct xos_addr *self, const struct xos_addr *vip, struct xos_addr *out);

/* Return: the interface of the default route, or 0. */
unsigned int link_default(bool v4);

/* Find the default gateway of an interface. Return: whether it has one. */
bool link_gateway(unsigned int index, bool v4, struct xos_addr *out);

/* Is the interface up, with a carrier? @fd is any socket. */
bool link_is_running(unsigned int index, int fd);

#endif
