/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the store of a stopped node says about its place in the ring. */
#ifndef _XOS_OVERLAY_STORED_H
#define _XOS_OVERLAY_STORED_H

#include <common/store/store.h>
#include <overlay/ring/key.h>

/* The key of the record of what the node owns. */
#define RING_RECORD_KEY "r/self"

/**
 * struct ring_stored - the ranges that a store has items of
 * @grid: identity of the grid, 0 if the node never joined one
 * @replicas: its replica count
 * @arcs_n: number of @arcs
 * @arcs: the node's arc, and the arc of a transfer that it had finished copying
 * @damaged: the node has lost ranges, so @arcs are incomplete
 * @has_basis: @basis is valid
 * @basis: its items outside @arcs are outdated or incomplete
 */
struct ring_stored {
	uint64_t grid;
	uint8_t replicas;
	uint32_t arcs_n;
	struct ring_arc arcs[2];
	bool damaged;
	bool has_basis;
	struct ring_arc basis;
};

/* Return: 0; -ENOENT for the store of a new node; -EBADMSG; -EIO. */
int ring_stored_read(struct store *store, struct ring_stored *out);

#endif
