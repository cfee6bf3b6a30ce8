/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the key ranges that have too few replicas, from the arcs of the nodes that respond. */
#ifndef _XOS_ROSTER_RANGES_H
#define _XOS_ROSTER_RANGES_H

#include <overlay/ring/key.h>

/* Gaps and ranges that are kept; further ones only set ranges.truncated. */
#define RANGES_MAX 32

/**
 * struct range - keys with too few replicas
 * @keys: the keys; its class and epoch are unused
 * @up: replicas of them on nodes that respond
 */
struct range {
	struct ring_arc keys;
	uint8_t up;
};

/**
 * struct ranges - zeroed before use
 * @class: class in which the next arc should start
 * @key: key at which it should start
 * @gaps_n: entries in @gaps
 * @gaps: parts of the classes that no arc covers
 * @truncated: there are more gaps or ranges than are listed
 * @n: result: entries in @v
 * @v: result: the ranges, in the order of keys
 */
struct ranges {
	uint8_t class;
	struct ring_key key;
	uint32_t gaps_n;
	struct ring_arc gaps[RANGES_MAX];
	bool truncated;
	uint32_t n;
	struct range v[RANGES_MAX];
};

/* Add the arc of a node that responds. Arcs come in the order of the ring. */
void ranges_add(struct ranges *r, const struct ring_arc *arc);

/* Compute the result after the last arc, for a grid of @replicas classes. */
void ranges_end(struct ranges *r, uint8_t replicas);

/* The first range with the fewest replicas, or NULL if all keys have all of theirs. */
const struct range *ranges_worst(const struct ranges *r);

#endif
