/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which key ranges a set of data directories has a copy of. */
#ifndef _XOS_XOSCTL_BACKUP_COVERAGE_H
#define _XOS_XOSCTL_BACKUP_COVERAGE_H

#include <common/store/store.h>
#include <overlay/ring/stored.h>

#include "format.h"

/* The arc of a data directory. */
struct coverage_range {
	struct backup_range keys;
	uint8_t class;
};

/**
 * struct coverage - ranges found so far; zero at first
 * @grid: identity of the grid that the stores belong to, 0 before the first
 * @replicas: the highest replica count in any of them
 * @n: number of @ranges
 * @ranges: in any order, on the heap
 * @removed: the highest counter of a tombstone that any of them has collected
 * @collected: for each replica class, the highest epoch in any horizon
 */
struct coverage {
	uint64_t grid;
	uint8_t replicas;
	size_t n;
	struct coverage_range *ranges;
	uint64_t removed;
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

/* Is this node the owner of @key in @class? */
bool coverage_owns(const struct ring_stored *stored, uint8_t class, struct bytes key);

/* Return: a bit for each replica class in which a directory covers @key. */
uint32_t coverage_classes(const struct coverage *c, struct bytes key);

/* Is some key covered, but in less than a majority of the classes? */
bool coverage_minority(const struct coverage *c);

/* Set the gaps of @h to the ranges that are not covered. Return: 0 or a negative errno. */
int coverage_gaps(struct coverage *c, struct backup_header *h);

#endif
