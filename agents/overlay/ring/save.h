/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes of the hard state (record.c). Private to the ring. */
#ifndef _XOS_RING_SAVE_H
#define _XOS_RING_SAVE_H

#include <overlay/ring/ring.h>

/**
 * struct ring_save - a write of the hard state under way
 * @ticket: of the store
 * @ring: the ring
 * @busy: under way
 * @map_ver: state of the map that is written
 * @history_ver: the same for struct ring_history
 * @done: called when it is durable; a store that fails fails the ring first
 */
struct ring_save {
	struct store_ticket ticket;
	struct ring *ring;
	bool busy;
	uint64_t map_ver;
	uint64_t history_ver;
	void (*done)(struct ring *ring);
};

[[nodiscard]] int ring_save_start(struct ring *ring, struct ring_save *save,
				  void (*done)(struct ring *ring));
void ring_save_misc(struct ring *ring);

#endif
