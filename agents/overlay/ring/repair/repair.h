/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Lost ranges: keys of a node's arc whose records it has lost through damage or a rollback. They
 * count towards no quorum until they have been copied again (Documentation/design/repair.rst).
 */
#ifndef _XOS_OVERLAY_REPAIR_H
#define _XOS_OVERLAY_REPAIR_H

#include <overlay/ring/repair/lost.h>

struct ring;

/**
 * struct ring_repair_status - what is lost, and the counters of repairs
 * @rolled_back: the node's hard state is outdated too; @lost then has all keys
 * @waiting: too few other classes could supply one of the ranges
 * @lost_epoch: if a fence caused the loss, the node's epoch before that fence; else 0
 * @repaired: ranges that have been repaired
 * @lost: the lost ranges
 */
struct ring_repair_status {
	bool rolled_back;
	bool waiting;
	uint64_t lost_epoch;
	uint64_t repaired;
	struct ring_lost lost;
};

const struct ring_repair_status *ring_repair_status(const struct ring *ring);

/* The administrator lets the ranges that are lost now be repaired from less than a majority. */
void ring_repair_accept_loss(struct ring *ring);

/* A lock on a range is stored under its first key. May the node have lost one that covers @key? */
bool ring_locks_lost(const struct ring *ring, struct bytes key);

#endif
