/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The passes of many transactions must not add up to a long pause of the event loop. Scripts, and passes above
 * CLASS_SMALL, share a budget of CPU time for each iteration, and queue when it is used up.
 */
#ifndef _XOS_REDIS_SCHED_CPU_H
#define _XOS_REDIS_SCHED_CPU_H

#include <frontends/redis/sched/queue.h>

#define CPU_ITERATION_NS (2 * ENV_MS)

/**
 * struct cpu_budget - the budget of a node
 * @used_ns: estimated CPU time in this iteration
 * @refill: resets it
 * @queue: transactions that wait for that
 */
struct cpu_budget {
	uint64_t used_ns;
	struct env_timer refill;
	struct work_queue queue;
};

void cpu_init(struct redis *r);
void cpu_exit(struct redis *r);
void cpu_charge(struct redis *r, uint64_t ns);
/* work_pass() is called at the transaction's turn. */
void cpu_wait(struct work *w);

static inline bool cpu_exhausted(const struct cpu_budget *b)
{
	return b->used_ns >= CPU_ITERATION_NS;
}

#endif
