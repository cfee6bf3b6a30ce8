/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A bounded set of key ranges. When it is full it grows to include more keys, never fewer. */
#ifndef _XOS_OVERLAY_LOST_H
#define _XOS_OVERLAY_LOST_H

#include <overlay/ring/key.h>

/* Limits of a set: its ranges, and the bytes of their boundaries. */
#define RING_LOST_MAX	64
#define RING_LOST_BYTES (12 * 1024UL)

/**
 * struct ring_lost - the set
 * @n: ranges
 * @merged: times that two ranges were joined because of a limit
 * @v: disjoint ranges in key order; their classes and epochs have no meaning
 */
struct ring_lost {
	uint32_t n;
	uint64_t merged;
	struct ring_arc v[RING_LOST_MAX + 1];
};

void ring_lost_add(struct ring_lost *set, const struct ring_arc *range);
void ring_lost_remove(struct ring_lost *set, const struct ring_arc *range);
/* Remove all keys outside @range. */
void ring_lost_clip(struct ring_lost *set, const struct ring_arc *range);

/* Return: the range that contains @key, or else the next one, or NULL. */
const struct ring_arc *ring_lost_from(const struct ring_lost *set, struct bytes key);

/* Does the set have a key in [@from, @to)? An empty @to is no bound. */
bool ring_lost_within(const struct ring_lost *set, struct bytes from, struct bytes to);

static inline bool ring_lost_has(const struct ring_lost *set, struct bytes key)
{
	const struct ring_arc *range = set->n ? ring_lost_from(set, key) : NULL;

	return range && ring_arc_has(range, key);
}

#endif
