/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The size classes of Redis transactions (kv/runner/admit.h). A transaction moves to a higher class when it turns
 * out to need more. If that class is full, it gives up its memory, and starts again when it has a slot.
 */
#ifndef _XOS_REDIS_SCHED_CLASS_H
#define _XOS_REDIS_SCHED_CLASS_H

#include <kv/runner/admit.h>

struct redis;
struct work;

/* Estimated CPU time of a pass in CLASS_SMALL, for each batch. */
#define CLASS_SMALL_EFFORT (ENV_MS / 5)

/* Only transactions of CLASS_LONG and above run in slices. */
enum size_class { CLASS_SMALL, CLASS_MEDIUM, CLASS_LARGE, CLASS_LONG, CLASS_HUGE, CLASSES };

/* Items that the ranges of this attempt have returned, and that those of this pass are likely to return. */
struct work_class {
	uint64_t ranged;
	uint64_t expected;
};

void classes_init(struct redis *r);

/* These raise the needed class: for a batch that joins, a large value, and the attempt's reads. */
void class_need(struct work *w, enum size_class class);
void class_need_batch(struct work *w, uint32_t args, size_t bytes);
void class_need_value(struct work *w, size_t len);
void class_need_reads(struct work *w);

/* Move to the needed class if that takes no wait. Return: true if the transaction is in it. */
bool class_reach(struct work *w);
/* The same, after raising it for the CPU time of this pass. */
bool class_allows_effort(struct work *w);
/* The same for a commit, which stores @bytes of old and new values. */
bool class_allows_commit(struct work *w, size_t bytes);
/* Abandon the attempt, if any. work_attempt() is called, now or later, with a slot of the needed class. */
void class_enter(struct work *w);
/* Call work_pass() in an event-loop iteration that has CPU time left. */
void cpu_wait(struct work *w);

#endif
