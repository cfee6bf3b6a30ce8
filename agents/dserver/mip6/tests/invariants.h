/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of route optimisation. They hold between events. */
#ifndef _XOS_DSERVER_MIP6_TESTS_INVARIANTS_H
#define _XOS_DSERVER_MIP6_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <dserver/mip6/internal.h>

/* Each client has one entry, and every exchange with it has its tokens and a timeout. */
static inline void mip6_check(struct mip6 *m)
{
	for (const struct away *a = m->away; a < m->away + m->away_top; a++) {
		xassert((away_find(m, &a->pair) == a) == (a->state != AWAY_FREE));
		xassert(a->state != AWAY_SENT || (a->home.since_ns && a->care.since_ns));
		xassert(a->state != AWAY_BOUND || (a->until_ns && a->seq_known));
		xassert(a->seq_left <= MIP6_SEQ_RANGE);
		if (a->state != AWAY_BOUND && a->state != AWAY_BUSY)
			xassert(env_timer_armed(&a->timer) == (a->state != AWAY_FREE));
	}
	for (const struct home *h = m->home; h < m->home + m->home_top; h++) {
		xassert((home_find(m, &h->pair) == h) == (h->state != HOME_FREE));
		xassert(env_timer_armed(&h->timer) == (h->state != HOME_FREE));
		xassert(h->state != HOME_REMOVE || (h->remove && h->token.since_ns));
		xassert(h->state != HOME_TEST || !h->token.since_ns);
	}
}

#endif
