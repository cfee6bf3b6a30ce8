/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which key ranges a set of data directories has a copy of. */
#ifndef _XOS_XOSCTL_BACKUP_COVERAGE_H
#define _XOS_XOSCTL_BACKUP_COVERAGE_H

#include <common/store/store.h>
#include <overlay/ring/key.h>

#include "format.h"

/**
 * struct coverage - ranges found so far; zero at first
 * @grid: identity of the grid that the stores belong to, 0 before the first
 * @n: number of @ranges
 * @ranges: in any order, on the heap
 * @class: for each replica class, its highest fence, and the directory with its lowest epoch
 */
struct coverage {
	uint64_t grid;
	size_t n;
	struct backup_range *ranges;
	struct coverage_class {
		uint64_t fence;
		uint64_t epoch;
		const char *dir;
	} class[RING_CLASSES_MAX];
};

/*
 * Add the arc that the node of @store owned, and one that it had finished copying.
 * Return: 0; -EXDEV if the store belongs to another grid than those before; a negative errno.
 */
int coverage_add(struct coverage *c, const char *dir, struct store *store);

/* A directory in @class that the others may have collected tombstones without, or NULL. */
const char *coverage_fenced(const struct coverage *c, uint32_t class);

/* Set the gaps of @h to the ranges that are not covered. Return: 0 or a negative errno. */
int coverage_gaps(struct coverage *c, struct backup_header *h);

#endif
