/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the cached permissions. They hold between events. */
#ifndef _XOS_KV_ACL_TESTS_INVARIANTS_H
#define _XOS_KV_ACL_TESTS_INVARIANTS_H

#include <common/base/assert.h>
#include <kv/acl/acl_priv.h>

/* A pause follows a failed read and ends. No rules count for longer than ACL_STALE_NS. */
static inline void acl_check(const struct acl *a)
{
	xassert(a->pausing == env_timer_armed(&a->timer));
	xassert(!a->pausing || (a->failed && !a->reading));
	xassert(a->now != a->fresh && (a->known || (!a->now->n && !a->stale_ns)));
	xassert(a->stale_ns <= env_now(a->config.env) + ACL_STALE_NS);
}

#endif
