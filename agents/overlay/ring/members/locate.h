/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Where a lookup should begin, according to the member table. */
#ifndef _XOS_RING_MEMBERS_LOCATE_H
#define _XOS_RING_MEMBERS_LOCATE_H

#include <overlay/ring/members/members.h>

#define LOCATION_MEMBERS 2

/**
 * struct member_location - the first nodes to query for a position
 * @n: entries of @member; 0 if the table is of no help
 * @member: best first
 * @final: the position is amid failed nodes, and no other node should be queried
 */
struct member_location {
	uint32_t n;
	const struct member *member[LOCATION_MEMBERS];
	bool final;
};

/* @before is as in ring_route_start(). */
struct member_location members_locate(const struct ring *ring, uint8_t class, struct bytes key,
				      bool before);

/* The running owner that follows this one, or NULL if the table is of no help. */
const struct member *members_successor(const struct ring *ring);

#endif
