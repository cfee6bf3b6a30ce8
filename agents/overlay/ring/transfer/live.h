/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A transfer source keeps accepting writes while the target copies. Private to the ring. */
#ifndef _XOS_OVERLAY_LIVE_H
#define _XOS_OVERLAY_LIVE_H

#include <common/wire/generated/overlay.h>
#include <overlay/ring/ring.h>

struct copy_job;

/* Bytes of changed keys. At half of this the range is frozen; beyond it the transfer is aborted. */
#define RING_LIVE_LOG_MAX (512UL * 1024)
/* Slots of the index of the log. A key that has lost its slot is logged again. */
#define RING_LIVE_SLOTS	  2048

/**
 * struct ring_live - the changes to a range that is being transferred
 * @on: the target takes changes
 * @frozen: the range accepts no writes
 * @closed: the last page was sent: it stays frozen
 * @run: chunks of changes since the last page
 * @applied: bytes of the log that the target has stored, and that were discarded
 * @read: bytes of the log whose records were read for a chunk, including @applied
 * @log: the log without what was applied
 * @backlog: weight of the records in @log that have not been read
 * @slot: by the hash of a key, the position of its latest entry, including @applied
 * @sent: keys from here on have not been sent yet, and need no log entry
 */
struct ring_live {
	bool on;
	bool frozen;
	bool closed;
	uint32_t run;
	uint64_t applied;
	uint64_t read;
	struct buf log;
	uint64_t backlog;
	uint64_t slot[RING_LIVE_SLOTS];
	struct ring_key sent;
};

void ring_live_offer(struct ring *ring);
bool ring_live_guarded(struct ring *ring, const struct ring_arc *part);
int ring_live_chunk(struct copy_job *job, const struct wire_ring_pull *q);

#endif
