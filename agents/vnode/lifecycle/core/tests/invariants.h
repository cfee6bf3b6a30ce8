/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the reconciler. They hold between events. */
#ifndef _XOS_VNODE_LIFECYCLE_CORE_TESTS_INVARIANTS_H
#define _XOS_VNODE_LIFECYCLE_CORE_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <vnode/lifecycle/core/reconcile_priv.h>

/* A turn waits for exactly one request. A claim of a contested name is not covered. */
static inline void reconciler_check(const struct reconciler *c,
				    bool (*in_flight)(void *ctx, const struct ask *ask), void *ctx)
{
	int queries = in_flight(ctx, &c->placement.ask) + in_flight(ctx, &c->roster);

	xassert(queries + in_flight(ctx, &c->update.ask) == c->busy);
	xassert(!c->busy || (c->group ? c->listing.group == c->group : c->listing.ended));
	xassert(!queries || (c->group && c->placement.used_n == c->members.n));
}

#endif
