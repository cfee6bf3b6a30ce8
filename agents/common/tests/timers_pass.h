/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Time of tests: it stands still until they let it pass. */
#ifndef _XOS_ENV_TIMERS_PASS_H
#define _XOS_ENV_TIMERS_PASS_H

#include <common/env/timers.h>

/* Fire the next timer if it is due by @end_ns, and advance the clock to it. Return: whether it was. */
static inline bool timers_step(struct timers *t, uint64_t *now_ns, uint64_t end_ns)
{
	struct env_timer *timer = timers_pop(t, end_ns);

	if (!timer)
		return false;
	if (timer->deadline_ns > *now_ns)
		*now_ns = timer->deadline_ns;
	timer->fire(timer->ctx);
	return true;
}

/**
 * timers_pass() - let a time pass, and fire what becomes due, each at its time
 * @t: heap; what is fired may arm and cancel timers in it
 * @now_ns: the clock; it never goes back
 * @ns: how long
 */
static inline void timers_pass(struct timers *t, uint64_t *now_ns, uint64_t ns)
{
	uint64_t end = *now_ns + ns;

	while (timers_step(t, now_ns, end))
		continue;
	*now_ns = end;
}

#endif
