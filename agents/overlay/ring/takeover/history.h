/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What became of the epochs in a node's map. A recorded epoch only stops the previous owner. Whether
 * that owner can resume, and with its own records, depends on these two further maps. They are part
 * of the hard state and move with the keys. Private to the ring.
 */
#ifndef _XOS_RING_TAKEOVER_HISTORY_H
#define _XOS_RING_TAKEOVER_HISTORY_H

#include <common/wire/generated/overlay.h>
#include <overlay/ring/ring.h>

/**
 * struct ring_history - confirmations and seals
 * @kept: the maps are in use. Otherwise every known epoch counts as confirmed
 * @ver: counts their changes
 * @synced: the @ver that is durable
 * @confirmed: no takeover with a higher epoch has this replica's confirmation
 * @sealed: this replica has all that a quorum has stored together with an owner below this epoch
 */
struct ring_history {
	bool kept;
	uint64_t ver;
	uint64_t synced;
	struct ring_map confirmed;
	struct ring_map sealed;
};

/* Memory for both maps in a message. */
struct history_wire {
	struct wire_ring_epoch confirmed[RING_SEGS_MAX];
	struct wire_ring_epoch sealed[RING_SEGS_MAX];
};

void ring_history_init(struct ring *ring, struct arena *arena);

/* Begin to keep the history if the grid has three or more replicas. */
void ring_history_tick(struct ring *ring);

const struct ring_map *ring_history_confirmed(const struct ring *ring);

/* The highest epoch with which a successor of an owner in @a may have served or collected. */
uint64_t ring_history_highest(const struct ring *ring, const struct ring_arc *a);

/* The lowest seal in @a. */
uint64_t ring_history_sealed(const struct ring *ring, const struct ring_arc *a);

/* These take the class and the epoch from @a. */
void ring_history_confirm(struct ring *ring, const struct ring_arc *a);
void ring_history_withdraw(struct ring *ring, const struct ring_arc *a, uint64_t earlier);
void ring_history_seal(struct ring *ring, const struct ring_arc *a);

/* This node takes over @a, and cannot know what the previous owner has confirmed. */
void ring_history_assume(struct ring *ring, const struct ring_arc *a);

/* Add the history of @a from a grant or from the hard state. The epoch map has been merged. */
void ring_history_import(struct ring *ring, const struct ring_arc *a,
			 const struct wire_ring_epoch_list *confirmed,
			 const struct wire_ring_epoch_list *sealed);

/* The list for one of the two maps. @mem: RING_SEGS_MAX entries. */
struct wire_ring_epoch_list ring_history_export(const struct ring *ring, const struct ring_map *m,
						struct wire_ring_epoch *mem);

/* Raise @m in @a, and in its class, to the epochs that @list has for @class. Return: 0 or -ENOBUFS. */
int ring_history_merge(struct ring_map *m, const struct wire_ring_epoch_list *list, uint8_t class,
		       const struct ring_arc *a);

/* Discard what lies outside the node's arc. */
void ring_history_trim(struct ring *ring);

#endif
