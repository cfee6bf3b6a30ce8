/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The failures that one walk of the ring finds on other machines. */
#ifndef _XOS_ROSTER_FAILURES_H
#define _XOS_ROSTER_FAILURES_H

#include <common/daemon/health.h>

/* Kinds of failure that are named; the rest are counted. */
#define FAILURES_NAMED	    4
/* Bits of the set of virtual nodes. A collision hides a missing one, and never invents one. */
#define FAILURES_VNODE_BITS 65536

/**
 * struct roster_failures - zeroed before the walk
 * @n: failures found
 * @named: those of them that are in @text
 * @kinds: checksums of their names
 * @text: their descriptions
 * @vip_down: a handoffd reports that problem
 * @vnodes_unknown: a member has not listed its virtual nodes
 * @vnodes: the virtual nodes that have a replica, by the checksum of their name
 */
struct roster_failures {
	uint32_t n;
	uint32_t named;
	uint32_t kinds[FAILURES_NAMED];
	char text[HEALTH_TEXT_MAX - 96];
	bool vip_down;
	bool vnodes_unknown;
	uint8_t vnodes[FAILURES_VNODE_BITS / 8];
};

#endif
