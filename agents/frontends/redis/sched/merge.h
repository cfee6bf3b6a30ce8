/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A transaction of several keys has a high fixed cost. On a busy node, pipelines of SETs that arrive in
 * one event-loop iteration therefore share one. They must have the same owners, so that no client is
 * failed or delayed by a node that it does not need. Correctness does not depend on this.
 */
#ifndef _XOS_REDIS_SCHED_MERGE_H
#define _XOS_REDIS_SCHED_MERGE_H

#include <common/base/list.h>
#include <common/env/env.h>

/* A transaction starts at once when it has this many keys. */
#define MERGE_KEYS     128
/* Nothing is merged for this long after a merged transaction has lost a conflict. */
#define MERGE_PAUSE_NS ENV_SEC

struct cmd;
struct redis;
struct work;

/* @works: open transactions, by struct work.turn. @timer starts them. @batches: in all transactions. */
struct merging {
	struct cds_list_head works;
	struct env_timer timer;
	uint32_t batches;
	uint64_t paused_until_ns;
};

void merge_init(struct redis *r);
void merge_exit(struct redis *r);
/* Return: a number that stands for the owners of the keys of @batch, or 0 if it is not to be merged. */
uint64_t merge_owners(const struct cmd *batch);
/* Return: the open transaction for these owners, or NULL. */
struct work *merge_find(struct redis *r, uint64_t owners);
/* Keep a new transaction open until the end of the iteration. */
void merge_open(struct work *w, uint64_t owners);
/* A transaction has lost a conflict. */
void merge_lost(const struct work *w);

#endif
