/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The period for which the grid has all outcomes of idempotency IDs. Private to kv/runner. */
#ifndef _XOS_KV_RUNNER_PERIOD_H
#define _XOS_KV_RUNNER_PERIOD_H

#include <kv/api/outcome.h>

struct runner;

/**
 * struct id_period - what this node knows of the key TXN_ID_PERIOD
 * @stored_us: its value, which only rises; 0 if this node has not seen it
 * @level_us: when this node first saw the feature level at which all nodes maintain it; 0: not yet
 * @run: raises it
 * @step: the step of @run
 * @expect: memory of @step
 * @value: likewise
 */
struct id_period {
	uint64_t stored_us;
	uint64_t level_us;
	struct txn_run run;
	struct txn_step step;
	uint8_t expect[sizeof(uint64_t)];
	uint8_t value[sizeof(uint64_t)];
};

/* Create the key if it is missing, so that a restart of this node does not shorten the period. */
void period_record(struct runner *runner);

/* The start of the period. @stored: the value of the key, empty if it has none. */
uint64_t period_start(struct runner *runner, struct bytes stored);

#endif
