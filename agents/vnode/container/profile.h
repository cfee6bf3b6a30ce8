/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the threads of some requests asked for, and how long they computed in between. The host
 * of a service writes it into the memory that it shares with vnoded; vnode/advise.h plays it
 * under each scheduler.
 */
#ifndef _XOS_VNODE_PROFILE_H
#define _XOS_VNODE_PROFILE_H

#include <stdint.h>

/* Threads that are remembered, the latest ones. */
#define PROFILE_THREADS 128
/* Operations of one that are; who does more is left out. */
#define PROFILE_STEPS	64
/* When so many threads are there, one request is recorded for each of these times of the log. */
#define PROFILE_GAP_NS	(20 * 1000000ULL)

/**
 * struct profile_step - some computing, and the operation after it
 * @object: name of its mutex; of the thread that it begins (VOP_SPAWN)
 * @compute_ns: time of the processor that the thread took before it
 * @wait_us: what it waited for came after so long: a time that was up, another virtual node
 * @cond: which condition variable of this process, 0 for none
 * @op: enum vop; what a VOP_TRYLOCK did not get is not there, what it got is a VOP_LOCK
 * @timed: the wait had a time limit
 */
struct profile_step {
	uint64_t object;
	uint32_t compute_ns;
	uint32_t wait_us;
	uint32_t cond;
	uint8_t op;
	uint8_t timed;
};

/**
 * struct profile_thread - a thread that ended
 * @turn: odd while it is written; 0: nothing was
 * @steps: how many; the last one is VOP_END
 * @name: of the thread
 * @request: place of its request in the log
 * @child: another thread of the request began it
 * @step: what it did
 */
struct profile_thread {
	_Atomic uint32_t turn;
	uint32_t steps;
	uint64_t name;
	uint64_t request;
	uint32_t child;
	struct profile_step step[PROFILE_STEPS];
};

/**
 * struct profile - of a host, since it began
 * @written: threads that were recorded; the next one goes to @written % PROFILE_THREADS
 * @declares: the service says which mutexes a request locks
 * @thread: them
 * @too_long: threads that were left out for their number of operations
 */
struct profile {
	_Atomic uint32_t written;
	_Atomic uint32_t declares;
	struct profile_thread thread[PROFILE_THREADS];
	_Atomic uint64_t too_long;
};

#endif
