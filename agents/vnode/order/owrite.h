/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes to the append log and the store that are in flight; private to the order core. */
#ifndef _XOS_ORDER_OWRITE_H
#define _XOS_ORDER_OWRITE_H

#include <vnode/order/order.h>

/** enum owrite_kind - what a write was for */
enum owrite_kind {
	/** @OWRITE_RECORD: a record of the append log */
	OWRITE_RECORD,
	/** @OWRITE_MARKS: a record of the append log without a vote or entries; see rollback.c */
	OWRITE_MARKS,
	/** @OWRITE_CHUNK: a chunk of a snapshot that is made */
	OWRITE_CHUNK,
	/** @OWRITE_META: the description of one that is made */
	OWRITE_META,
	/** @OWRITE_GET: a chunk of a snapshot that is received */
	OWRITE_GET,
	/** @OWRITE_GET_META: the description of one that is received */
	OWRITE_GET_META,
	/** @OWRITE_JANITOR: chunks that were deleted */
	OWRITE_JANITOR,
};

/**
 * struct owrite - something on its way to the disk
 * @ticket: of the log or the store
 * @o: the whole
 * @group: whose; NULL for nobody's
 * @life: of the group's slot
 * @gen: of its log
 * @get_gen: generation of the snapshot transfer that it belongs to
 * @index: newest entry in it
 * @snapshot: identity of the snapshot
 * @kind: enum owrite_kind
 * @hard: promises are in it
 * @base: a base is in it, that of the group's newest snapshot
 * @gone: it ends the replica
 */
struct owrite {
	struct store_ticket ticket;
	struct order *o;
	struct order_group *group;
	uint32_t life;
	uint32_t gen;
	uint32_t get_gen;
	uint64_t index;
	uint64_t snapshot;
	uint8_t kind;
	bool hard;
	bool base;
	bool gone;
};

#endif
