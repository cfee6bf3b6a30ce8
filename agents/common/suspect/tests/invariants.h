/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the failure detector. They hold between events. */
#ifndef _XOS_COMMON_SUSPECT_TESTS_INVARIANTS_H
#define _XOS_COMMON_SUSPECT_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <common/suspect/suspect.h>

/* A watched node has one slot, and the ping timer is armed. */
static inline void suspect_check(const struct suspect *s)
{
	xassert(s->watch_n <= s->watch_max);
	for (const struct suspect_watch *w = s->watch; w < s->watch + s->watch_n; w++) {
		xassert(!(w->consumers >> s->consumer_n));
		/* A new watch must start as up, or its consumer would miss the failure. */
		for (uint32_t i = 0; i < s->consumer_n; i++)
			xassert(w->consumers & 1U << i || w->state[i] == SUSPECT_UP);
		if (!w->consumers)
			continue;
		xassert(suspect_find(s, &w->id) == w && env_timer_armed(&s->timer));
		xassert(w->heard_ns <= env_now(s->env));
	}
}

#endif
