/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How often holders fail, and how many replicas a record therefore needs. */
#ifndef _XOS_DIRECTORY_CHURN_H
#define _XOS_DIRECTORY_CHURN_H

#include <stdint.h>

/* With one replica, a reader could not tell a holder that missed an update from a current one. */
#define CHURN_REPLICAS_MIN 2

/**
 * struct churn - what a provider has observed of its holders; old observations fade
 * @failures: holders that stopped replying or lost their records
 * @exposure_s: time for which holders were observed, summed over all of them
 */
struct churn {
	double failures;
	double exposure_s;
};

void churn_observe(struct churn *c, double failures, double exposure_s);

/**
 * churn_replicas() - the fewest replicas that meet a target
 * @c: observations
 * @period_ns: time between two repairs of the replicas
 * @loss_ppb: fraction of the time for which all replicas may be lost, in billionths
 * @current: replicas now; the result is lower only if that meets the target with a margin
 *
 * Return: from CHURN_REPLICAS_MIN to DIR_REPLICAS_MAX.
 */
uint8_t churn_replicas(const struct churn *c, uint64_t period_ns, uint32_t loss_ppb,
		       uint8_t current);

#endif
