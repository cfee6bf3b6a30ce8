/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of selection and claims. They hold between events. */
#ifndef _XOS_SELECT_ROUTING_TESTS_INVARIANTS_H
#define _XOS_SELECT_ROUTING_TESTS_INVARIANTS_H

#include <overlay/gossip/tests/invariants.h>
#include <select/routing/select_priv.h>

/* A query either searches or waits for the machines that it has found. */
static inline void select_check_claiming(const struct claiming *k)
{
	uint32_t waiting = 0;

	xassert(k->c->claiming == k && k->plan->refs);
	xassert(env_timer_armed(&k->timer) == !k->c->visit);
	for (uint32_t i = 0; i < k->n; i++)
		waiting += k->v[i].state == CLAIM_ASKED;
	for (uint32_t i = 0; k->confirms && i < k->held_n; i++)
		waiting += k->held[i].provisional;
	xassert(waiting == k->waiting);
}

/* A claim of the whole machine excludes other jobs. A reply waits only for a write in flight. */
static inline void select_check_reserved(const struct select *s)
{
	const struct reserve_server *t = &s->server;
	const struct reservation *last = NULL;
	bool whole = false, shared = false;

	for (const struct reservation *r = s->reserved.v; r < s->reserved.v + s->reserved.n; r++) {
		if (max_u64(r->term.until_ns, r->renewal.until_ns) <= env_now(s->env))
			continue;
		whole |= !r->parts_n;
		shared |= last && !bytes_eq(bytes_of(r->job, r->job_len),
					    bytes_of(last->job, last->job_len));
		last = r;
	}
	xassert(!whole || !shared);
	xassert(!t->saving || (t->saved < t->saving && t->saving <= t->version));
	for (uint32_t i = 0; i < t->recent_n && i < RESERVE_RECENT_MAX; i++)
		xassert(!t->recent[i].version || (t->saving && t->recent[i].version > t->saved));
}

static inline void select_check(const struct select *s)
{
	const struct claiming *k;
	uint32_t claims = 0;

	cds_list_for_each_entry(k, &s->claiming, node) {
		select_check_claiming(k);
		claims++;
	}
	xassert(claims == s->claims.used);
	xassert(s->visits.used || s->queries.used ||
		!(s->plans.used + s->pieces.used + s->extras.used + s->long_extras.used));
	select_check_reserved(s);
	for (uint32_t i = 0; i < ATLAS_MAPS; i++) {
		if (s->atlas.map[i].space)
			gossip_check(&s->atlas.map[i].gossip);
	}
}

#endif
