/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which scheduler suits a service: what its requests did (vnode/profile.h) is played under each
 * one, with the scheduler's own code, on so many processors, all requests there at once.
 *
 * Pure.
 */
#ifndef _XOS_VNODE_ADVISE_H
#define _XOS_VNODE_ADVISE_H

#include <stdbool.h>
#include <stddef.h>

#include <vnode/container/profile.h>
#include <vnode/sched/sched.h>

/* Who is no more than so many percent faster is no reason for another scheduler. */
#define ADVISE_GAIN 10

/**
 * struct advice - what a scheduler would make of it
 * @able: it can order all that was seen
 * @obstacle: what it cannot, when not @able
 * @rate: requests a second, while there are always some to do
 */
struct advice {
	bool able;
	enum vop obstacle;
	uint64_t rate;
};

/**
 * advise_size() - memory that advise() needs
 *
 * Return: bytes.
 */
size_t advise_size(void);

/**
 * advise() - play what was recorded
 * @p: a copy that nobody writes any more; it may hold anything
 * @processors: how many the machine has
 * @mem: advise_size() bytes, aligned to 16
 * @out: VSCHED_COUNT results
 *
 * Return: how many requests were played; 0: nothing is known, and @out means nothing.
 */
uint32_t advise(const struct profile *p, uint32_t processors, void *mem, struct advice *out);

/**
 * advise_best() - which one to take
 * @a: VSCHED_COUNT results
 * @now: the one there is
 *
 * Return: @now, unless others are more than ADVISE_GAIN percent faster; of those that are
 * about as fast the one that needs the least, which comes first in enum vsched_kind.
 */
enum vsched_kind advise_best(const struct advice *a, enum vsched_kind now);

#endif
