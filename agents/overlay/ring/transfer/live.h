/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A transfer source keeps accepting writes while the target copies. Private to the ring. */
#ifndef _XOS_OVERLAY_LIVE_H
#define _XOS_OVERLAY_LIVE_H

#include <common/wire/generated/overlay.h>
#include <overlay/ring/ring.h>

struct copy_job;

/**
 * struct ring_live - the changes to a range that is being transferred
 * @on: the target takes changes
 * @frozen: the range accepts no writes
 * @closed: the last page was sent: it stays frozen
 */
struct ring_live {
	bool on;
	bool frozen;
	bool closed;
};

void ring_live_offer(struct ring *ring);
bool ring_live_guarded(struct ring *ring, const struct ring_arc *part);
int ring_live_chunk(struct copy_job *job, const struct wire_ring_pull *q);

#endif
