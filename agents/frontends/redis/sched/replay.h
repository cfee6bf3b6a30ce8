/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a script or an EXEC does when it needs a value that has not been read.
 *
 * It can go on without the value and run again later, which reads many values in one round trip, but costs
 * N passes for N values that depend on each other. Or it can wait for the value on its own stack
 * (script/slices.c). Passes have a budget that grows with the values used, so the total cost is linear.
 */
#ifndef _XOS_REDIS_SCHED_REPLAY_H
#define _XOS_REDIS_SCHED_REPLAY_H

#include <stdbool.h>
#include <stdint.h>

struct item;
struct work;

/**
 * struct work_replay - the passes of an attempt
 * @passes: those that have ended for want of a value
 * @used: items and spans that a pass has used before its first missing value
 * @spent_ns: estimated CPU time of the passes, and of the reads that they requested
 * @script_ns: the part of it that counts towards SCRIPT_TOTAL_MS
 * @awaited: the item that a paused pass waits for; NULL if it waits for spans
 * @paused: the pass continues after the current round of reads
 * @predicted: a script has gone on with a predicted reply, so it may have requested items in vain
 * @no_predictions: an earlier attempt has done so, and became too large
 */
struct work_replay {
	uint32_t passes;
	uint32_t used;
	uint64_t spent_ns;
	uint64_t script_ns;
	struct item *awaited;
	bool paused;
	bool predicted;
	bool no_predictions;
};

/* A pass, or a slice of it, has ended. */
void replay_charge(struct work *w);

/*
 * The running command needs @item, or with NULL the spans that it has requested. Return: true if they have
 * been read meanwhile, like other events; false if the command has to return CALL_WAIT.
 */
bool replay_await(struct work *w, struct item *item);

#endif
