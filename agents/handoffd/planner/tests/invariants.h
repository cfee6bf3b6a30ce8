/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of a vip's planner. They hold between events. */
#ifndef _XOS_HANDOFFD_PLANNER_TESTS_INVARIANTS_H
#define _XOS_HANDOFFD_PLANNER_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <handoffd/planner/planner_priv.h>

/* The planner waits only for requests that are in flight, and its candidates own their names. */
static inline void planner_check(const struct planner *p,
				 bool (*in_flight)(void *ctx, const struct ask *ask), void *ctx)
{
	xassert(p->in_flight == in_flight(ctx, &p->search.ask));
	xassert(p->writing == in_flight(ctx, &p->update.ask));
	xassert(!p->in_flight || (p->step != SEARCH_IDLE && !p->err));
	for (uint32_t i = 0; i < p->candidates_n; i++)
		xassert(*p->names[i] && bytes_eq(p->candidates[i].name, bytes_str(p->names[i])));
}

#endif
