// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The contact node's fast failure detector (section 4.3 of the paper). It raises the epoch of a
 * member whose host misses DSERVER_PROBES probes, so that the backups take over its copied
 * connections. A mistake loses no connection: the member keeps those that have no copy, and each
 * copied one goes to whoever claims it first, the backup or the member itself.
 */
#include "internal.h"

static void raise_epoch(struct vip *v, struct group_member *m)
{
	uint64_t now = env_now(v->d->c.env);

	/* Raises in quick succession share one period, because the member may miss some. */
	if (now + CLAIM_KEPT_NS / 4 >= m->probes.retain_until_ns) {
		m->probes.retain_epoch = m->epoch;
		m->probes.retain_until_ns = now + CLAIM_KEPT_NS / 2;
	}
	m->epoch++;
	m->probes.raised = true;
	v->group.version++;
	v->d->stats.failovers++;
}

/* A program of @m has died in @epoch. Return: whether the group changed. */
bool failover_requested(struct vip *v, struct group_member *m, uint32_t epoch)
{
	if (epoch != m->epoch)
		return false;
	env_log(v->d->c.env, ENV_WARN, ENV_SUB_DSERVER,
		"a server of member %.*s has died; backups take over its connections",
		(int)m->name_len, m->name);
	raise_epoch(v, m);
	return true;
}

void failover_heard(struct group_member *m)
{
	m->probes.unanswered = 0;
	m->probes.fired = false;
}

/* Return: whether the group changed. */
static bool judge(struct vip *v, struct group_member *m)
{
	if (m->probes.unanswered < DSERVER_PROBES || m->probes.fired || !m->weight ||
	    !claims_expected(v, m))
		return false;
	m->probes.fired = true;
	raise_epoch(v, m);
	if (m->life == WIRE_DS_MEMBER_LIFE_ALIVE)
		watch_set(v, m, WIRE_DS_MEMBER_LIFE_SUSPECTED);
	return true;
}

/* Probes are counted, not timed, so a contact node that did not run suspects nobody. */
static void probe_fire(void *ctx)
{
	struct vip *v = ctx;
	struct dserver *d = v->d;
	bool on = claims_expected(v, NULL), changed = false, missing = false;
	/* Silence says nothing about a member while this node hears no one at all. */
	bool connected = env_now(d->c.env) - d->heard_ns <= 3 * d->c.probe_ns ||
			 reach_witnesses(v) < 2;

	for (uint32_t i = 0; i < v->group.n; i++) {
		struct group_member *m = &v->group.member[i];

		if (!on || !connected)
			m->probes.unanswered = 0;
		if (!on || !m->probes.answers || m->life == WIRE_DS_MEMBER_LIFE_FAILED)
			continue;
		changed |= judge(v, m);
		missing |= m->probes.unanswered && !m->probes.fired;
		m->probes.unanswered++;
		OPS(d, probe, &m->addr);
	}
	if (missing && d->router_known)
		OPS(d, probe, NULL);
	if (on)
		env_timer_set(d->c.env, &v->probe, d->c.probe_ns);
	if (changed)
		vip_changed(v);
}

/* (contact node) Start probing if a member keeps copies. */
void failover_watch(struct vip *v)
{
	if (!v->d->c.probe_ns || env_timer_armed(&v->probe) || !claims_expected(v, NULL))
		return;
	v->probe = (struct env_timer){ .fire = probe_fire, .ctx = v };
	env_timer_set(v->d->c.env, &v->probe, 0);
}
