/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The address that a router sends the vip's packets to: the contact node has it. */
#ifndef _XOS_HANDOFFD_FRONT_H
#define _XOS_HANDOFFD_FRONT_H

#include <common/base/addr.h>

/**
 * front_announce() - tell the neighbours that this machine has an address
 * @a: the address
 * @index: the interface that has it
 *
 * Sends ARP announcements (RFC 5227, section 2.3) or unsolicited neighbour advertisements
 * (RFC 4861, section 7.2.6).
 *
 * Return: 0 or a negative errno.
 */
int front_announce(const struct xos_addr *a, unsigned int index);

#endif
