/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A queue of callers that wait for a slot of a table. If they polled, the busiest one would take each
 * slot as soon as it became free. Unlike a budget, the queue does not count the slots, and its waiters
 * have deadlines. A wait counts toward the deadline only while those ahead make no progress, so overload
 * delays a caller and an outage fails it.
 */
#ifndef _XOS_ENV_WAITQ_H
#define _XOS_ENV_WAITQ_H

#include <common/base/list.h>
#include <common/env/env.h>

/**
 * struct waitq - a queue
 * @env: clock and timers
 * @slot_free: does the table have a free slot?
 * @ctx: its argument
 * @list: struct waitq_entry; the urgent ones first, otherwise in order of arrival
 * @timer: gives them the free slots
 * @serving: it is doing so
 * @progress_ns: when the holder of a slot last succeeded; the owner of the queue sets it
 */
struct waitq {
	struct env *env;
	bool (*slot_free)(const void *ctx);
	const void *ctx;
	struct cds_list_head list;
	struct env_timer timer;
	bool serving;
	uint64_t progress_ns;
};

/**
 * struct waitq_entry - a caller that waits; it sets the first four fields
 * @retry: called once, when waitq_admits() is true for the caller or the deadline has passed
 * @ctx: its argument
 * @deadline_ns: the caller's deadline, which the queue postpones, or NULL
 * @urgent: it goes before all that are not
 * @queue: NULL unless it is waiting
 * @node: in the queue
 * @timer: checks the deadline
 * @since_ns: the wait up to this time has been added to the deadline
 */
struct waitq_entry {
	void (*retry)(void *ctx);
	void *ctx;
	uint64_t *deadline_ns;
	bool urgent;
	struct waitq *queue;
	struct cds_list_head node;
	struct env_timer timer;
	uint64_t since_ns;
};

void waitq_init(struct waitq *q, struct env *env, bool (*slot_free)(const void *ctx),
		const void *ctx);

/* May the caller take a slot? It may not pass those that wait. */
static inline bool waitq_admits(struct waitq *q)
{
	return (q->serving || cds_list_empty(&q->list)) && q->slot_free(q->ctx);
}

/* Wait after waitq_admits() was false. @w is in use until its callback or waitq_leave(). */
void waitq_add(struct waitq *q, struct waitq_entry *w);

/* A slot has become free. The waiters are called from the event loop. */
void waitq_wake(struct waitq *q);

/* Leave the queue. Does nothing if @w is zeroed or no longer waits. */
void waitq_leave(struct waitq_entry *w);

/* Add the part of a wait from *@since_ns up to @progress_ns to *@deadline_ns. */
static inline void deadline_postpone(uint64_t *deadline_ns, uint64_t *since_ns,
				     uint64_t progress_ns)
{
	if (progress_ns <= *since_ns)
		return;
	*deadline_ns += progress_ns - *since_ns;
	*since_ns = progress_ns;
}

#endif
