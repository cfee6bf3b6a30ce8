/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The disk space that this node's arc takes, and the parts of it that fit on another disk. */
#ifndef _XOS_RING_SPACE_USAGE_H
#define _XOS_RING_SPACE_USAGE_H

#include <overlay/ring/key.h>
#include <overlay/ring/space/fit.h>

struct ring_arc;

/* Before a transfer, an arc of @size took @bytes. That ratio is an upper bound until @until_ns. */
struct ring_usage {
	uint64_t bytes;
	uint64_t size;
	uint64_t until_ns;
};

/* This node's disk without the items that it has handed over. */
struct ring_disk usage_disk(const struct ring *ring);

/* The same for a neighbour, which gets no flags: a disk that cannot write has no free space. */
struct ring_disk usage_report(const struct ring *ring);

/* A transfer from this node starts. */
void usage_transfer_starts(struct ring *ring);

/* The size of average items that take @bytes, up to the size of the arc. */
uint64_t usage_size_of(const struct ring *ring, uint64_t bytes);

/* The bytes that average items with a size of @size take. */
uint64_t usage_bytes_of(const struct ring *ring, uint64_t size);

/* Does @part, which is one end of the arc, fit on an empty disk of @capacity? */
bool usage_part_fits(struct ring *ring, const struct ring_arc *part, uint64_t capacity);

/* As ring_arc_split(), for a joining node with a disk of @capacity. */
bool usage_split(struct ring *ring, uint64_t capacity, struct ring_key *at);

#endif
