/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Does the clock of another node keep pace with this one's? Leases rest on it.
 *
 * A clock that was read between a question and its answer lies in an interval, and the bound on
 * drift says how that widens with time (Marzullo and Owicki, "Maintaining the time in a distributed
 * system", 1983). A later reading outside of it proves that one of the two clocks has broken the
 * bound. Slow messages only hide that; they never feign it.
 */
#ifndef _XOS_OVERLAY_DRIFT_H
#define _XOS_OVERLAY_DRIFT_H

#include <stdint.h>

/**
 * struct drift_reading - a look at the other clock; all times in nanoseconds
 * @life: not 0; another one after each start of the other node, whose clock may have begun anew
 * @asked_ns: own clock before the question was sent
 * @answered_ns: own clock after the answer has come
 * @clock_ns: what the other clock showed in between
 */
struct drift_reading {
	uint64_t life;
	uint64_t asked_ns;
	uint64_t answered_ns;
	uint64_t clock_ns;
};

/**
 * struct drift - what all readings of one clock have in common; zeros before the first
 * @life: of the readings
 * @at_ns: own clock at the last one
 * @least_ns: the other clock showed no less then
 * @most_ns: ... and no more
 */
struct drift {
	uint64_t life;
	uint64_t at_ns;
	uint64_t least_ns;
	uint64_t most_ns;
};

/**
 * drift_check() - hold a reading against those before
 * @d: what is known of the other clock; begins anew with a reading that does not fit
 * @r: the reading, answered no earlier than the one before
 * @ppm: how wrong each of the two clocks may run, in millionths; below 300,000
 *
 * Return: 0, or by how many nanoseconds at least the other clock is further ahead (positive) or
 * behind (negative) than @ppm allows.
 */
int64_t drift_check(struct drift *d, const struct drift_reading *r, uint32_t ppm);

#endif
