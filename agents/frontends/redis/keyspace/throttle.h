/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Back-pressure on writers while background deletion falls behind. */
#ifndef _XOS_REDIS_KEYSPACE_THROTTLE_H
#define _XOS_REDIS_KEYSPACE_THROTTLE_H

#include <frontends/redis/work.h>
#include <kv/gc/gc.h>

/**
 * struct throttle - the limit on the writing transactions of clients
 * @queue: those that wait to start
 * @timer: adjusts @window; armed while there are writers
 * @running: those that have started
 * @window: how many may run; 0: any number
 * @behind: recent ticks at which deletion was falling behind, less the others
 * @last: the store at the previous tick
 * @deleting: a job that deletes values was at its limit then
 */
struct throttle {
	struct work_queue queue;
	struct env_timer timer;
	uint32_t running;
	uint32_t window;
	uint32_t behind;
	struct gc_load last;
	bool deleting;
};

void throttle_init(struct redis *r);
void throttle_exit(struct redis *r);
/* Call work_start(), now or at the transaction's turn. */
void throttle_enter(struct work *w);
void throttle_leave(struct work *w);

#endif
