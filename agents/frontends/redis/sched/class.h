/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Size classes. A transaction needs a slot of its class to run, so it waits only behind others of similar cost.
 * It moves to a higher class when it turns out to need more. If that class is full, it gives up its slot, its
 * memory and its guards, and starts again at its turn.
 */
#ifndef _XOS_REDIS_SCHED_CLASS_H
#define _XOS_REDIS_SCHED_CLASS_H

#include <common/env/budget.h>

struct redis;
struct work;

/* Estimated CPU time of a pass in CLASS_SMALL, for each batch. */
#define CLASS_SMALL_EFFORT (ENV_MS / 5)

/* Only transactions of CLASS_LONG and above run in slices. */
enum size_class { CLASS_SMALL, CLASS_MEDIUM, CLASS_LARGE, CLASS_LONG, CLASS_HUGE, CLASSES };

/**
 * struct size_classes - the classes of a node
 * @slots: of each class
 * @succeeded_ns: when a transaction last succeeded
 * @outage: since then, and for a while, transactions have only failed for want of a response
 */
struct size_classes {
	struct budget slots[CLASSES];
	uint64_t succeeded_ns;
	bool outage;
};

/**
 * struct work_class - the class of a transaction
 * @now: the class of @slot
 * @needed: the class that it has to be in before it goes on
 * @slot: granted or awaited; the node's own jobs limit themselves and take none
 * @batches: clients' batches that share it; its size is divided among them
 * @ranged: items that the ranges of this attempt have returned
 * @expected: items that the ranges of this pass are likely to return
 */
struct work_class {
	enum size_class now;
	enum size_class needed;
	struct budget_claim slot;
	uint32_t batches;
	uint64_t ranged;
	uint64_t expected;
};

void classes_init(struct redis *r);
/* A transaction has ended with @status. */
void classes_note_end(struct redis *r, int status);

/* These raise struct work_class.needed: for a batch that joins, a large value, and the attempt's reads. */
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

#endif
