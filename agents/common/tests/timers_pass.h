/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Time of tests: it stands still until they let it pass. */
#ifndef _XOS_ENV_TIMERS_PASS_H
#define _XOS_ENV_TIMERS_PASS_H

#include <common/env/timers.h>

/**
 * timers_pass() - let a time pass, and fire what becomes due, each at its time
 * @t: heap; what is fired may arm and cancel timers in it
 * @now_ns: the clock; it never goes back
 * @ns: how long
 */
static inline void timers_pass(struct timers *t, uint64_t *now_ns, uint64_t ns)
{
	uint64_t end = *now_ns + ns;
	struct env_timer *timer;

	while (timers_next(t) <= end) {
		if (timers_next(t) > *now_ns)
			*now_ns = timers_next(t);
		timer = timers_pop(t, *now_ns);
		timer->fire(timer->ctx);
	}
	*now_ns = end;
}

#endif
