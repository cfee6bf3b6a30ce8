/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How much fits on a disk, and how two disks share a range. See "Capacity" in design/ring.rst. */
#ifndef _XOS_RING_SPACE_FIT_H
#define _XOS_RING_SPACE_FIT_H

#include <overlay/ring/space/disk.h>

/* Marks on a disk, in sixteenths of its capacity. */
enum space_mark {
	/* Balancing by size and load fills a disk further only up to the share of the source. */
	SPACE_AMPLE = 10,
	/* Above this a node sheds keys to a neighbour that has a smaller share in use. */
	SPACE_SHORT = 12,
	/* A leave or a change of class starts only if the classes stay below this. */
	SPACE_PLANNED = 14,
	/* No transfer fills a disk further. The rest is for the writes that arrive meanwhile. */
	SPACE_LIMIT = 15,
	SPACE_MARKS
};

/* @value * @num / @den, without overflow of the product. */
static inline uint64_t space_scale(uint64_t value, uint64_t num, uint64_t den)
{
	double result = (double)value * (double)num / (double)den;

	return result < (double)INT64_MAX ? (uint64_t)result : INT64_MAX;
}

/* Bytes that @disk takes until it reaches @mark; UINT64_MAX if its capacity is unknown. */
uint64_t space_below(const struct ring_disk *disk, enum space_mark mark);

/* Are two capacities equal within the error of measurement, or is one of them unknown? */
bool space_equal(uint64_t a, uint64_t b);

/* The part of @amount that is due to a disk of @capacity if it shares it with one of @other. */
uint64_t space_part(uint64_t amount, uint64_t capacity, uint64_t other);

/* The most bytes that balancing may move between two disks. */
uint64_t space_allowed(const struct ring_disk *from, const struct ring_disk *to);

/* The bytes that should move because @from is short of space, whatever the sizes and loads are. */
uint64_t space_to_shed(const struct ring_disk *from, const struct ring_disk *to);

#endif
