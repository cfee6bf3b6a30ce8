/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the host of a service writes into memory that it shares with vnoded, so
 * that vnoded can say what was running when the service crashed or hung, and which
 * scheduler would suit it.
 */
#ifndef _XOS_VNODE_PROGRESS_H
#define _XOS_VNODE_PROGRESS_H

#include <stdint.h>

#include <vnode/container/profile.h>

#define PROGRESS_SLOTS	256
#define PROGRESS_OP_LEN 64
/* Start of the line of a host's standard error that reports why it dies. */
#define PROGRESS_FATAL	"vnode service: "

/* For reports of a request that does not finish. */
#define PROGRESS_BLOCKED_ADVICE "wait with a condition variable or a semaphore instead"
#define PROGRESS_JOINING \
	"a thread from pthread_create() outlives its request; turn off the library's thread pool"

/**
 * struct progress_slot - a request that has begun; hosts of other releases have the same layout
 * @index: its place in the log, 0 for a free slot
 * @cut: operations of its first thread after which it held no lock and had no other
 *	thread; see also WIRE_VH_CUT_WAIT
 * @computing: it is not waiting for a mutex, a condition or a time
 * @joining: it has returned and waits for threads that it started
 * @operation: its name, ended by NUL
 * @tid: kernel ID of its first thread
 */
struct progress_slot {
	_Atomic uint64_t index;
	_Atomic uint32_t cut;
	_Atomic uint32_t computing;
	_Atomic uint32_t joining;
	char operation[PROGRESS_OP_LEN];
	_Atomic uint32_t tid;
};

/**
 * struct progress - the shared memory
 * @culprit: request whose thread was hit by a signal or broke a rule, 0 for none
 * @signo: the signal
 * @slot: requests under way
 * @profile: what requests did
 */
struct progress {
	_Atomic uint64_t culprit;
	_Atomic uint32_t signo;
	struct progress_slot slot[PROGRESS_SLOTS];
	struct profile profile;
};

#endif
