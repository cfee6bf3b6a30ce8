/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The horizon: what a node keeps in place of the records that garbage collection has removed
 * (Documentation/design/gc.rst). It is durable, and it accompanies every copy of items to another
 * node, so the next owner of a key rejects what the previous owner would have rejected.
 */
#ifndef _XOS_OVERLAY_HORIZON_H
#define _XOS_OVERLAY_HORIZON_H

#include <overlay/ring/ring.h>

/* Encoded: big-endian numbers in the order of struct ring_horizon. */
#define RING_HORIZON_LEN (16 + 8 * RING_CLASSES_MAX)

/**
 * struct ring_horizon - bounds on what may have been collected; all start at 0
 * @floor: no transaction up to this counter gets a vote, and no value up to it creates a key
 * @removed: no record with a higher counter has been removed
 * @epoch: for each class, no owner with a higher epoch has taken part in a collection
 */
struct ring_horizon {
	uint64_t floor;
	uint64_t removed;
	uint64_t epoch[RING_CLASSES_MAX];
};

#define RING_HORIZON_WRITES 4

/* Private to the ring: the horizon as stored, as last submitted, and the writes in between. */
struct ring_horizons {
	struct ring_horizon durable;
	struct ring_horizon latest;
	struct ring_horizon_write {
		struct ring *ring;
		struct store_ticket ticket;
		struct ring_horizon value;
	} write[RING_HORIZON_WRITES];
};

struct ring_horizon ring_horizon_decode(struct bytes in);
struct bytes ring_horizon_wire(const struct ring *ring, uint8_t *mem);
int ring_horizon_adopt(struct ring *ring, struct bytes theirs);
int ring_horizon_load(struct ring *ring);

/* The horizon in a store. Return: 0, -EBADMSG or -EIO. */
int ring_horizon_read(struct store *store, struct ring_horizon *out);

/* The horizon that is durable. */
const struct ring_horizon *ring_horizon(const struct ring *ring);

/* May a record later than @at_us have been removed, even if that is not durable yet? */
bool ring_horizon_removed(const struct ring *ring, uint64_t at_us);

/*
 * Raise each bound to that of @to. The result is durable before any batch that is submitted
 * later. Return: 0, or a negative errno if the store cannot take it now.
 */
int ring_horizon_raise(struct ring *ring, const struct ring_horizon *to);

/* Lower the counters to @now_us, after the clocks of the grid were set back. Return: as above. */
int ring_horizon_rewind(struct ring *ring, uint64_t now_us);

#endif
