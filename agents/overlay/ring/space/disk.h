/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a node knows of its own disk. Other nodes read it in the member table. */
#ifndef _XOS_RING_SPACE_DISK_H
#define _XOS_RING_SPACE_DISK_H

#include <stdbool.h>
#include <stdint.h>

struct ring;

/**
 * struct ring_disk - the state of a node's disk
 * @capacity: bytes that the store may use, without the reserve of the file system; 0: unknown
 * @used: bytes of @capacity that are in use
 * @full: it refuses new data, but serves reads and deletes
 * @stalled: it does not complete writes
 */
struct ring_disk {
	uint64_t capacity;
	uint64_t used;
	bool full;
	bool stalled;
};

static inline bool ring_disk_writable(const struct ring_disk *d)
{
	return !d->full && !d->stalled;
}

/* The host of the node calls this periodically. */
void ring_disk_set(struct ring *ring, const struct ring_disk *disk);

const struct ring_disk *ring_disk(const struct ring *ring);

#endif
