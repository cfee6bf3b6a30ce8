/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Transactions that wait for capacity of the node. Overload thus delays commands and does not fail them: they
 * time out only if the queue does not move at all. Small transactions pass larger ones, but cannot starve them.
 */
#ifndef _XOS_REDIS_SCHED_QUEUE_H
#define _XOS_REDIS_SCHED_QUEUE_H

#include <common/base/list.h>
#include <common/env/env.h>

struct redis;
struct work;

/**
 * struct work_queue - a queue
 * @r: all
 * @small: transactions of CLASS_SMALL by struct work.turn, oldest first
 * @larger: the others
 * @passed: small ones that have passed the first of @larger
 * @timer: tries again, because other users of the node free capacity too
 * @progress_ns: when the first in the queue last got capacity
 * @patient: they do not time out, because those ahead may take long and have deadlines
 * @running: work_queue_run() is active
 */
struct work_queue {
	struct redis *r;
	struct cds_list_head small;
	struct cds_list_head larger;
	uint32_t passed;
	struct env_timer timer;
	uint64_t progress_ns;
	bool patient;
	bool running;
};

void work_queue_init(struct work_queue *q, struct redis *r);
/* Call @resume, now or when those ahead in the queue have had their turn, until it succeeds. */
void work_queue_enter(struct work_queue *q, struct work *w, bool (*resume)(struct work *w));
void work_queue_run(struct work_queue *q);

static inline bool work_queue_empty(struct work_queue *q)
{
	return cds_list_empty(&q->small) && cds_list_empty(&q->larger);
}

#endif
