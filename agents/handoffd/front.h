/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The address that a router sends the vip's packets to: the contact node has it. */
#ifndef _XOS_HANDOFFD_FRONT_H
#define _XOS_HANDOFFD_FRONT_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include <common/base/addr.h>

/**
 * struct front_address - an address and where it belongs
 * @ip: IPv6 or IPv4-mapped address, in network order
 * @length: of its prefix
 * @dev: name of the interface
 */
struct front_address {
	uint8_t ip[16];
	uint8_t length;
	char dev[IF_NAMESIZE];
};

/**
 * front_parse() - read "ADDRESS/LENGTH dev NAME"
 * @text: text
 * @out: result
 *
 * Return: 0 or -EINVAL.
 */
int front_parse(const char *text, struct front_address *out);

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
