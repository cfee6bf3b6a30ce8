/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A notice tells all owners that a rarely written record is about to change. An owner can therefore
 * cache such a record without renewing it, and does not depend on its replicas.
 */
#ifndef _XOS_RING_NOTICE_H
#define _XOS_RING_NOTICE_H

#include <overlay/ring/ring.h>

/* A notice is in force for this long. */
#define RING_NOTICE_NS (4 * ENV_SEC)

/**
 * struct ring_notice - the notices that a node gets and gives
 * @until_ns: the end of the last notice that it has got, or may have missed
 * @kept: keys that it has owned ever since it last may have missed one
 * @serving_ns: an earlier result of ring_serving_until()
 * @walk: gives a notice
 * @begun_ns: when @walk began
 * @unleased: @walk has met an owner that may have been replaced
 * @given_ns: until then the last notice has at least half of its time left on all owners
 * @failed_ns: until then the failure of the last walk is reported
 */
struct ring_notice {
	uint64_t until_ns;
	struct ring_arc kept;
	uint64_t serving_ns;
	struct ring_walk walk;
	uint64_t begun_ns;
	bool unleased;
	uint64_t given_ns;
	uint64_t failed_ns;
};

/**
 * ring_notice_give() - notify all owners
 * @ring: the ring
 *
 * Return: 0 if a notice stays in force on all of them for half of RING_NOTICE_NS; -EINPROGRESS to be
 * called again; -EHOSTUNREACH if an owner was not reached in time.
 */
int ring_notice_give(struct ring *ring);

/* Is it certain that no notice has been in force since @since_ns? Never on a node without a lease. */
bool ring_notice_none(struct ring *ring, uint64_t since_ns);

/* For the ring: a notice has arrived or may have been missed; the arc may have changed. */
void ring_notice_take(struct ring *ring);
void ring_notice_arc(struct ring *ring);

#endif
