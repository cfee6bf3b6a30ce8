/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A trunk has the connected streams from the clients of one gateway to the program of another. Its
 * segments are numbered, so one keepalive shows that none of its streams has lost a segment.
 */
#ifndef _XOS_VNODE_PROGRAM_TRUNK_H
#define _XOS_VNODE_PROGRAM_TRUNK_H

#include "stream.h"

struct trunk {
	struct cds_list_head node;
	/* Oldest first. All have this @peer and @group, and are at this end. */
	struct cds_list_head streams;
	struct xos_id peer;
	uint64_t group;
	bool of_program;
	/* Number and time of the last segment in each direction; @received is 0 if it had none. */
	uint64_t sent, sent_ns;
	uint64_t received, heard_ns;
	/* A number was skipped since the last tick. */
	bool gap;
};

/* @stream is the ID of a local end, which need not exist. Return: NULL if there is none. */
struct trunk *trunk_find(struct gateway *g, const struct xos_id *peer, uint64_t group,
			 uint64_t stream);
/* Both may be repeated. The next tick frees an empty trunk. */
void trunk_join(struct stream *s);
void trunk_leave(struct stream *s);

#endif
