/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The grid record. Once the replica count has changed, each node stores it and each message carries it. */
#ifndef _XOS_RING_RECONFIGURE_RECORD_H
#define _XOS_RING_RECONFIGURE_RECORD_H

#include <common/base/be.h>

/* Encoded: big-endian numbers in the order of the structure. */
#define GRID_RECORD_LEN 30

/**
 * struct grid_record - the result of the last change of the replica count; zero before the first
 * @grid: identity of the grid
 * @change: identifier of that change
 * @recovered: recovery had committed no transaction with a higher counter shortly before a change
 * @generation: number of changes
 * @replicas: the count
 * @level: feature level that a node needs to adopt it; not the grid's level
 */
struct grid_record {
	uint64_t grid;
	uint64_t change;
	uint64_t recovered;
	uint32_t generation;
	uint8_t replicas;
	uint8_t level;
};

static inline void grid_record_encode(const struct grid_record *r, uint8_t *out)
{
	be64_store(out, r->grid);
	be64_store(out + 8, r->change);
	be64_store(out + 16, r->recovered);
	be32_store(out + 24, r->generation);
	out[28] = r->replicas;
	out[29] = r->level;
}

static inline struct grid_record grid_record_decode(const uint8_t *in)
{
	return (struct grid_record){ .grid = be64_load(in),
				     .change = be64_load(in + 8),
				     .recovered = be64_load(in + 16),
				     .generation = be32_load(in + 24),
				     .replicas = in[28],
				     .level = in[29] };
}

#endif
