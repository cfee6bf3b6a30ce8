/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the store of a stopped node says about its place in the ring. */
#ifndef _XOS_OVERLAY_STORED_H
#define _XOS_OVERLAY_STORED_H

#include <common/store/store.h>
#include <overlay/ring/key.h>

/**
 * struct ring_stored - the ranges that a store has a complete copy of
 * @grid: identity of the grid, 0 if the node never joined one
 * @arcs_n: number of @arcs; 0 if the node has lost ranges
 * @arcs: the node's arc, and the arc of a transfer that it had finished copying
 */
struct ring_stored {
	uint64_t grid;
	uint32_t arcs_n;
	struct ring_arc arcs[2];
};

/* Return: 0; -ENOENT for the store of a new node; -EBADMSG; -EIO. */
int ring_stored_read(struct store *store, struct ring_stored *out);

#endif
