// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The evictor is the serving node that has had the policy for longest, so a node that restarts
 * without its record of uses does not take over. Its measurements are its heartbeats. No invariant
 * depends on there being only one: two evictors delete at most twice the excess.
 */
#include <frontends/redis/cache/cache_priv.h>

#define HEARTBEAT_NS ENV_SEC
#define SILENT_NS    (4 * ENV_SEC)
#define CAMPAIGN_NS  (200 * ENV_MS)
/* Random low bits of a seniority, which break ties. */
#define TIE_BITS     20

uint64_t election_seniority(const struct redis *r)
{
	return dht_arc(r->config.dht) && node_state(r).serving ? r->cache->election.seniority : 0;
}

const struct env_peer *election_other(const struct redis *r)
{
	const struct election *e = &r->cache->election;

	return e->other_seniority && env_now(r->config.env) - e->heard_ns < SILENT_NS ? &e->other :
											NULL;
}

void election_heard(struct redis *r, const struct env_peer *from, uint64_t seniority,
		    bool exhausted)
{
	struct election *e = &r->cache->election;

	if (election_other(r) && !xos_id_eq(&from->id, &e->other.id) &&
	    (!seniority || seniority > e->other_seniority))
		return;
	e->other = *from;
	e->other_seniority = seniority;
	e->other_exhausted = exhausted;
	e->heard_ns = env_now(r->config.env);
}

bool election_leads(const struct redis *r)
{
	uint64_t own = election_seniority(r);

	return own && (!election_other(r) || own < r->cache->election.other_seniority);
}

bool election_won(struct redis *r)
{
	struct election *e = &r->cache->election;
	uint64_t now = env_now(r->config.env);

	if (!election_leads(r)) {
		if (e->leading_ns)
			evict_reset(r);
		e->leading_ns = 0;
		return false;
	}
	e->leading_ns = e->leading_ns ?: now;
	if (now - e->leading_ns >= CAMPAIGN_NS)
		return true;
	election_wake(r, CAMPAIGN_NS);
	return false;
}

void election_wake(struct redis *r, uint64_t ns)
{
	struct election *e = &r->cache->election;
	uint64_t due_ns = env_now(r->config.env) + ns;

	if (env_timer_armed(&e->timer) && e->due_ns <= due_ns)
		return;
	e->due_ns = due_ns;
	env_timer_set(r->config.env, &e->timer, ns);
}

/* A node that is no member gets no heartbeats, and finds the evictor by a measurement of its own. */
static void election_tick(void *ctx)
{
	struct redis *r = ctx;
	struct election *e = &r->cache->election;

	if (!e->seniority)
		return;
	election_wake(r, HEARTBEAT_NS);
	if (election_won(r) || e->leading_ns || !election_other(r) ||
	    env_now(r->config.env) - e->heard_ns > SILENT_NS / 2)
		usage_measure(r);
}

void election_restart(struct redis *r)
{
	struct election *e = &r->cache->election;

	e->other_exhausted = false;
	if (r->policy->order == EVICT_NEVER) {
		e->seniority = e->leading_ns = 0;
		return;
	}
	if (!e->seniority)
		e->seniority = txn_now(r->config.txns) / US_IN_MS << TIE_BITS |
			       r->run_id[1] >> (64 - TIE_BITS);
	election_wake(r, 0);
}

void election_init(struct redis *r)
{
	r->cache->election.timer = (struct env_timer){ .fire = election_tick, .ctx = r };
}
