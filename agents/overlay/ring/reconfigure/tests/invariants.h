/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of a change of the replica count. They hold between events. */
#ifndef _XOS_OVERLAY_RING_RECONFIGURE_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_RING_RECONFIGURE_TESTS_INVARIANTS_H

#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/reconfigure/state.h>
#include <overlay/ring/stream/tests/invariants.h>

/* A step begins only after all nodes have completed the previous one. */
static inline void reconfigure_check_coordinator(const struct change_coordinator *c)
{
	const struct reconfigure_status *s = &c->status;
	bool refounding = c->proposed && !s->step;
	uint64_t copied = 0;

	xassert(env_timer_armed(&c->timer) == (s->running && !refounding));
	xassert(!c->walk.state || (s->running && (!s->step || s->step == STEP(FREEZE))));
	if (!s->running || !s->step)
		return;
	for (const struct change_node *n = c->roster.node; n < c->roster.node + c->roster.n; n++) {
		xassert(n->completed >= (c->proposed ? STEP(SEAL) : s->step - 1));
		copied += n->copied;
	}
	xassert(copied == s->copied && (!c->proposed || s->step == STEP(SEAL)));
}

/* First passes share one buffer, so only the last feed may be in its first pass. */
static inline void reconfigure_check_feeds(const struct change_feeds *all)
{
	xassert(!all->route.active || all->classes);
	for (const struct feed *f = all->feed; f < all->feed + all->n; f++) {
		bool first_pass = f->state == CHANGE_COPY_PAGES;

		stream_check(&f->stream);
		xassert(f->stream.active == (first_pass || f->state == CHANGE_COPY_FOLLOWS));
		xassert(!first_pass || (f == all->feed + all->n - 1 && !all->route.active));
	}
}

static inline void reconfigure_check(const struct ring *ring)
{
	const struct ring_reconfigure *rc = ring->reconfigure;
	const struct change_part *p = &rc->part;
	bool deciding = env_timer_armed(&rc->decision->timer);

	if (ring->state == RING_FAILED)
		return;
	reconfigure_check_coordinator(rc->coordinator);
	reconfigure_check_feeds(rc->feeds);
	/* A participant polls its step, or is sealed and finds the outcome. */
	xassert((p->step != STEP(NONE)) == (deciding || env_timer_armed(&rc->timer)));
	xassert(rc->decision->request.change == (deciding ? p->plan.change : 0));
	xassert(p->step == STEP(SEAL) || (!deciding && !p->promised && !p->seal_saving));
	xassert(p->completed <= p->step && p->requested <= p->completed + 1);
	xassert(p->completed < STEP(SEAL) || p->seal_durable);
	xassert(p->step >= STEP(COPY) || (!rc->feeds->n && !rc->feeds->classes));
	xassert(!p->parked || (p->step && !ring->hard.has_arc));
	/* A node that has restarted with a seal has accepted no request. */
	xassert(ring->placement->paused == (p->requested != STEP(NONE)));
}

#endif
