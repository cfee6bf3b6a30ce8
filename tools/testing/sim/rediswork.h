/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Redis clients that run scripts, EXEC and BLMOVE. They log the list-append workload of txnwork.h,
 * so that the same checker decides whether their history is strictly serialisable.
 */
#ifndef _XOS_SIM_REDISWORK_H
#define _XOS_SIM_REDISWORK_H

#include "sim.h"

struct machine;

/* Make the plan's clients. Without any, the other functions do nothing. */
void rediswork_init(struct sim *s);
void rediswork_exit(struct sim *s);
void rediswork_start(struct sim *s);

/* Is it a key of these clients, or an item of one of their lists? */
bool rediswork_own(const struct sim *s, struct bytes key);

/* Check the invariants of a machine's Redis engine, if it has one. */
void rediswork_check_engine(const struct machine *m);

/* Stop the Redis engine of a machine, without a message. Its commands have unknown outcomes. */
void rediswork_machine_died(struct machine *m);

/* In a healed grid, check that a blocked client gets a new job, then check the whole history. */
void check_redis(struct sim *s);

#endif
