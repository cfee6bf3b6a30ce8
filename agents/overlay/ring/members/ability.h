/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The one definition of what a replica can do now, for entries of the member table and results of walks. */
#ifndef _XOS_RING_MEMBERS_ABILITY_H
#define _XOS_RING_MEMBERS_ABILITY_H

#include <overlay/ring/members/members.h>

/**
 * enum ability - what a member does for all keys of its arc; each includes those before it
 * @ABLE_NONE: it is down, has no arc, lacks a lease or repairs its data. It may still serve a part of the arc
 * @ABLE_READ: its disk hangs, so it serves only the reads that store nothing
 * @ABLE_DELETE: its disk is full, so it refuses new data, and does so at once
 * @ABLE_WRITE: it is healthy
 */
enum ability { ABLE_NONE, ABLE_READ, ABLE_DELETE, ABLE_WRITE };

static inline enum ability ability_of(bool leased, const struct ring_disk *disk)
{
	if (!leased)
		return ABLE_NONE;
	if (disk->stalled)
		return ABLE_READ;
	return disk->full ? ABLE_DELETE : ABLE_WRITE;
}

static inline bool member_is_able(const struct member *m, enum ability to)
{
	return ability_of(m->state == MEMBER_OWNER && m->leased, &m->disk) >= to;
}

static inline bool ring_member_is_able(const struct ring_member *m, enum ability to)
{
	return ability_of(m->reachable && m->leased, &m->disk) >= to;
}

#endif
