/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the measurement of the data and of eviction. They hold between events. */
#ifndef _XOS_REDIS_CACHE_TESTS_INVARIANTS_H
#define _XOS_REDIS_CACHE_TESTS_INVARIANTS_H

#include <frontends/redis/cache/cache_priv.h>
#include <frontends/redis/keyspace/deletes.h>

/* One measurement runs at a time, and its timer ends it, so that no client waits forever. */
static inline void cache_check_usage(const struct usage *u)
{
	bool measuring = u->started != u->ended;

	xassert(u->started == u->ended + measuring && env_timer_armed(&u->timer) == measuring);
	xassert(measuring ? u->added_before <= u->added : !u->awaited && !u->again);
	xassert(u->bytes <= u->peak && !u->resuming);
}

/* Only the evictor has a cycle, and it deletes only after a measurement without garbage. */
static inline void cache_check_evict(struct redis_cache *c)
{
	struct evict *e = &c->evict;

	xassert(e->phase == EVICT_IDLE || c->election.leading_ns);
	xassert(e->phase == EVICT_SCANNING || cds_list_empty(&e->queued));
	xassert(e->batches <= DELETES_RUNNING && e->stale <= c->usage.started);
	/* Something continues the cycle. */
	xassert((e->phase != EVICT_GARBAGE && e->phase != EVICT_SCANNING) || e->stepping ||
		e->batches || env_timer_armed(&e->timer));
}

static inline void cache_check(const struct redis *r)
{
	struct redis_cache *c = r->cache;
	const struct uses *u = &c->uses;

	cache_check_usage(&c->usage);
	cache_check_evict(c);
	xassert(!c->election.seniority == (r->policy->order == EVICT_NEVER));
	xassert(c->election.seniority ? env_timer_armed(&c->election.timer) :
					!c->election.leading_ns);
	/* uses_note_key() searches for a free slot. */
	xassert(u->pending_n < USES_SLOTS / 2 && u->taken <= u->size);
	xassert(env_timer_armed(&u->timer) == (u->pending_n || u->wrote));
}

#endif
