// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/space/fit.h>

#include <common/base/minmax.h>

/* Capacities that differ by no more than one part in this many are equal. */
#define EQUAL_DIV	  16
/* Shedding must gain these parts of the free space and of the capacity of the smaller disk. */
#define SHED_FREE_DIV	  8
#define SHED_CAPACITY_DIV 128

static uint64_t excess(uint64_t value, uint64_t limit)
{
	return value - min_u64(value, limit);
}

static uint64_t bytes_at(const struct ring_disk *disk, enum space_mark mark)
{
	return disk->capacity / SPACE_MARKS * mark;
}

uint64_t space_below(const struct ring_disk *disk, enum space_mark mark)
{
	if (!ring_disk_writable(disk))
		return 0;
	return disk->capacity ? excess(bytes_at(disk, mark), disk->used) : UINT64_MAX;
}

bool space_equal(uint64_t a, uint64_t b)
{
	uint64_t least = min_u64(a, b);

	return !least || max_u64(a, b) - least <= least / EQUAL_DIV;
}

static uint64_t exact_part(uint64_t amount, uint64_t capacity, uint64_t other)
{
	return space_scale(amount, capacity, capacity + min_u64(other, UINT64_MAX - capacity));
}

uint64_t space_part(uint64_t amount, uint64_t capacity, uint64_t other)
{
	return space_equal(capacity, other) ? amount / 2 : exact_part(amount, capacity, other);
}

/* The bytes after whose move both disks have the same share in use. */
static uint64_t to_even(const struct ring_disk *from, const struct ring_disk *to)
{
	if (!from->capacity || !to->capacity)
		return 0;
	return excess(from->used, exact_part(from->used + to->used, from->capacity, to->capacity));
}

uint64_t space_allowed(const struct ring_disk *from, const struct ring_disk *to)
{
	return max_u64(space_below(to, SPACE_AMPLE),
		       min_u64(to_even(from, to), space_below(to, SPACE_LIMIT) / 2));
}

/* It stops at SPACE_AMPLE, because balancing by size could return what goes beyond. */
uint64_t space_to_shed(const struct ring_disk *from, const struct ring_disk *to)
{
	uint64_t even = to_even(from, to), smaller = min_u64(from->capacity, to->capacity), free;

	if (!even || from->used <= bytes_at(from, SPACE_SHORT))
		return 0;
	free = space_scale(smaller, excess(to->capacity, to->used), to->capacity);
	if (even < max_u64(free / SHED_FREE_DIV, smaller / SHED_CAPACITY_DIV))
		return 0;
	return min_u64(min_u64(even, from->used - bytes_at(from, SPACE_AMPLE)),
		       space_allowed(from, to));
}
