/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fences. A fence is an epoch that no node owns. Recorded by a majority, it supersedes a dead owner
 * as an interrupted takeover does, so that garbage collection can proceed without that owner
 * (Documentation/design/gc.rst). A set of classes has one bit for each.
 */
#ifndef _XOS_OVERLAY_FENCE_H
#define _XOS_OVERLAY_FENCE_H

#include <overlay/ring/ring.h>

/* The highest epoch with the same counter: all nodes choose it, and any later takeover exceeds it. */
static inline uint64_t ring_fence_of(uint64_t epoch)
{
	return epoch | UINT32_MAX;
}

static inline bool ring_is_fence(uint64_t epoch)
{
	return epoch == ring_fence_of(epoch);
}

/**
 * enum ring_presence - what a class does for each key of a range; several mean "any of these"
 * @RING_GRANTS: it grants this node a lease
 * @RING_HOLDS: it holds a lease from this node, as an owner or for a takeover
 * @RING_FENCED: it is fenced
 */
enum ring_presence { RING_GRANTS = 1, RING_HOLDS = 2, RING_FENCED = 4 };

/* The other classes that meet @presence in all of this node's arc; none without an arc. */
uint32_t ring_classes_present(const struct ring *ring, uint32_t presence);

/* The same for one key. */
uint32_t ring_classes_at(const struct ring *ring, struct bytes key, uint32_t presence);

/* The other classes that are fenced in any part of this node's arc. */
uint32_t ring_classes_fenced(const struct ring *ring);

/* Narrow @range to its first part in which @class holds no lease. Return: false if there is none. */
bool ring_silent_range(const struct ring *ring, uint8_t class, struct ring_arc *range);

/*
 * The keys around @key in which this node could fence @classes now. The other classes have one
 * owner each for them. Return: false if there are none.
 */
bool ring_fence_range(const struct ring *ring, uint32_t classes, struct bytes key,
		      struct ring_arc *out);

/* Fence @classes in @range, a part of a result of ring_fence_range(). Return: 0 or -ENOBUFS. */
int ring_fence_record(struct ring *ring, uint32_t classes, const struct ring_arc *range);

/*
 * Has this node durably fenced @classes, and have all leases that they had from its class expired?
 * No epoch may change within @range.
 */
bool ring_fence_holds(const struct ring *ring, uint32_t classes, const struct ring_arc *range);

/* Must this node seal one of the fences of @classes in @range before it collects there? */
bool ring_seal_needed(const struct ring *ring, uint32_t classes, const struct ring_arc *range);

/* This node has all that any quorum has stored in @range before the fences of @classes. */
void ring_seal(struct ring *ring, uint32_t classes, const struct ring_arc *range);

/* Is this node fenced or otherwise superseded, and has it not begun to copy its arc again? */
bool ring_superseded(const struct ring *ring);

#endif
