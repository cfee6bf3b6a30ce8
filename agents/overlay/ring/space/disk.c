// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/ring_priv.h>

void ring_disk_set(struct ring *ring, const struct ring_disk *disk)
{
	ring->disk = *disk;
}

const struct ring_disk *ring_disk(const struct ring *ring)
{
	return &ring->disk;
}

struct ring_disk ring_disk_of(const struct wire_ring_member *w)
{
	return (struct ring_disk){ w->capacity, w->used, w->full, w->stalled };
}

void ring_disk_wire(const struct ring_disk *d, struct wire_ring_member *w)
{
	w->capacity = d->capacity;
	w->has_capacity = d->capacity;
	w->used = d->used;
	w->has_used = d->used;
	w->full = d->full;
	w->stalled = d->stalled;
}
