/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of a repair, and its calls for the rest of the ring. */
#ifndef _XOS_OVERLAY_REPAIR_PRIV_H
#define _XOS_OVERLAY_REPAIR_PRIV_H

#include <overlay/ring/repair/repair.h>
#include <overlay/ring/save.h>
#include <overlay/ring/transfer/pass.h>

enum ring_repair_phase { REPAIR_IDLE, REPAIR_SURVEY, REPAIR_COPY };

/**
 * struct ring_repair - repair of the lost ranges
 * @gaps: the store still has rows that @status has replaced (common/store/repair/gap.h)
 * @accepted: see ring_repair_accept_loss()
 * @fenced: the epoch has been raised since the loss
 * @phase: of @range
 * @range: the keys that are being repaired
 * @cursor: where the search for the next range continues
 * @changes: state of the arc when @range was chosen
 * @cover: the requests to the sources
 * @sources: a bit for each class that has the first key of @range
 * @sealed: those of @sources that have sealed all of @range
 * @lacking: a class has lost that key too
 * @undecided: a class has responded, but cannot tell yet
 * @map_ver: state of the epoch map when the copy began
 * @deleting: @ticket is in flight
 * @ticket: a deletion of @gaps
 * @save: write of the hard state without a range that has been repaired
 * @status: the durable part, and counters
 */
struct ring_repair {
	bool gaps;
	bool accepted;
	bool fenced;
	enum ring_repair_phase phase;
	struct ring_arc range;
	struct ring_key cursor;
	uint64_t changes;
	struct ring_cover cover;
	uint32_t sources;
	uint32_t sealed;
	bool lacking;
	bool undecided;
	uint64_t map_ver;
	bool deleting;
	struct store_ticket ticket;
	struct ring_save save;
	struct ring_repair_status status;
};

/* loss.c */
int ring_loss_load(struct ring *ring);
void ring_loss_rollback(struct ring *ring);
void ring_loss_fenced(struct ring *ring, const struct ring_arc *range);
bool ring_loss_forbids(const struct ring *ring, const struct ring_arc *keys, bool takeover);

/* repair.c */
void ring_repair_init(struct ring *ring);
void ring_repair_tick(struct ring *ring);
void ring_repair_reset(struct ring *ring);
bool ring_repair_yield(struct ring *ring, const struct ring_arc *takeover);
void ring_repair_fetched(struct ring_pass *p, const struct wire_ring_fetch_answer *a);

#endif
