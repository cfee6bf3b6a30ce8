// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Holders fail independently at a rate L, and the provider restores r replicas every T seconds.
 * All are lost t seconds later with a probability below (Lt)^r. Averaged over the period, a
 * record is unavailable for less than (LT)^r / (r + 1) of the time.
 */
#include <directory/kad/churn.h>

#include <directory/spaces.h>

/* Before any observation, a holder is assumed to fail once in this time. */
#define PRIOR_S	       1800.0
/* Observations are halved when they exceed either amount. */
#define FAILURES_MAX   16.0
#define EXPOSURE_MAX_S 21600.0
#define SHRINK_MARGIN  2.0

void churn_observe(struct churn *c, double failures, double exposure_s)
{
	c->failures += failures;
	c->exposure_s += exposure_s;
	if (c->failures > FAILURES_MAX || c->exposure_s > EXPOSURE_MAX_S) {
		c->failures /= 2;
		c->exposure_s /= 2;
	}
}

uint8_t churn_replicas(const struct churn *c, uint64_t period_ns, uint32_t loss_ppb,
		       uint8_t current)
{
	double x = (c->failures + 1) / (c->exposure_s + PRIOR_S) * ((double)period_ns / 1e9);
	double all_lost = 1;
	uint8_t r;

	for (r = 1; r < DIR_REPLICAS_MAX; r++) {
		all_lost *= x;
		if (r >= CHURN_REPLICAS_MIN &&
		    all_lost / (r + 1) * (r < current ? SHRINK_MARGIN : 1) * 1e9 <= loss_ppb)
			break;
	}
	return r;
}
