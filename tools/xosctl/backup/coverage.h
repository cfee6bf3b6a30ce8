/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which key ranges a set of data directories has a copy of. */
#ifndef _XOS_XOSCTL_BACKUP_COVERAGE_H
#define _XOS_XOSCTL_BACKUP_COVERAGE_H

#include <common/store/store.h>
#include <overlay/ring/stored.h>

#include "format.h"

/**
 * struct coverage - ranges found so far; zero at first
 * @grid: identity of the grid that the stores belong to, 0 before the first
 * @n: number of @ranges
 * @ranges: in any order, on the heap
 * @collected: for each replica class, the highest epoch in any horizon
 */
struct coverage {
	uint64_t grid;
	size_t n;
	struct backup_range *ranges;
	uint64_t collected[RING_CLASSES_MAX];
};

/*
 * Add the arc that the node of @store owned, and one that it had finished copying. Fill in @stored.
 * Return: 0; -EXDEV if the store belongs to another grid than those before; a negative errno.
 */
int coverage_add(struct coverage *c, struct store *store, struct ring_stored *stored);

/* May tombstones have been collected without this node? It may also be replacing its records. */
bool coverage_outdated(const struct coverage *c, const struct ring_stored *stored);

/* Does this node have the item only as a part of its basis? */
bool coverage_in_basis(const struct ring_stored *stored, uint8_t class, struct bytes key);

/* Does any directory cover @key? */
bool coverage_has(const struct coverage *c, struct bytes key);

/* Set the gaps of @h to the ranges that are not covered. Return: 0 or a negative errno. */
int coverage_gaps(struct coverage *c, struct backup_header *h);

#endif
