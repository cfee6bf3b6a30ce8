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

/**
 * struct progress_slot - a request under way
 * @index: its place in the log, 0 for a free slot
 * @cut: operations of its first thread after which it held no mutex; UINT32_MAX
 *	when it cannot be cut (it has more threads)
 * @computing: it is not waiting for a mutex, a condition or a time
 * @queued: it did not begin: others are before it
 * @operation: its name, ended by NUL
 */
struct progress_slot {
	_Atomic uint64_t index;
	_Atomic uint32_t cut;
	_Atomic uint32_t computing;
	_Atomic uint32_t queued;
	char operation[PROGRESS_OP_LEN];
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
