// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The standby's fast failure detector. It runs only while the reply to a
 * heartbeat is overdue, so an idle pair has no further wake-ups. It probes the contact node's
 * kernel, which answers however busy its agent is: by an echo request, and for the address on the
 * clients' network. Rounds are counted, not timed, and only those in which a witness has answered.
 */
#include "internal.h"

/* Rounds after which the former contact node is declared failed, so that its clients reconnect. */
#define FAIL_ROUNDS (2 * DSERVER_PROBES)

static bool is_third(const struct vip *v, const struct group_member *m)
{
	return m->life == WIRE_DS_MEMBER_LIFE_ALIVE && !xos_addr_eq(&m->addr, &v->d->c.self) &&
	       !xos_addr_eq(&m->addr, &v->takeover.contact);
}

/* A router counts only if there is no third member: this node may be the one that is cut off. */
static bool witnessed(const struct vip *v)
{
	bool third = false;

	for (const struct group_member *m = v->group.member; m < v->group.member + v->group.n;
	     m++) {
		if (is_third(v, m) && m->host_ns >= v->takeover.round_ns)
			return true;
		third |= is_third(v, m);
	}
	return !third && v->d->heard_ns >= v->takeover.round_ns;
}

static bool contact_answered(const struct vip *v)
{
	const struct takeover *t = &v->takeover;

	return t->answered_ns >= t->since_ns || v->front.heard_ns >= t->since_ns ||
	       v->front.excused_ns >= t->since_ns;
}

/* Copied connections are not reset: failover.c lets their backups take over. */
static void fail_former(struct vip *v, struct group_member *former)
{
	for (const struct group_member *m = v->group.member; m < v->group.member + v->group.n;
	     m++) {
		if (is_third(v, m) && !m->reported)
			return;
	}
	if (former->life != WIRE_DS_MEMBER_LIFE_SUSPECTED || former->probes.fired ||
	    claims_expected(v, former))
		return;
	watch_set(v, former, WIRE_DS_MEMBER_LIFE_FAILED);
	vip_changed(v);
}

static void probe_round(struct vip *v)
{
	struct takeover *t = &v->takeover;
	/* Most often the agent is only busy, and one echo shows that. */
	bool first = !t->round_ns;

	t->round_ns = env_now(v->d->c.env);
	env_timer_set(v->d->c.env, &t->timer, v->d->c.probe_ns);
	if (first) {
		OPS(v->d, probe, &t->contact);
		return;
	}
	reach_probe_members(v, &t->contact);
	OPS(v->d, locate, &v->group.vip);
}

static void round_fire(void *ctx)
{
	struct vip *v = ctx;
	struct takeover *t = &v->takeover;
	struct group_member *m = (struct group_member *)group_find_addr(&v->group, &t->contact);

	if (!m || contact_answered(v) || (!v->group.self_contact && !v->front.synced))
		return;
	/* The first round has no witness, so a round without one resets the count to it. */
	t->unanswered = t->round_ns && witnessed(v) ? t->unanswered + 1 : t->round_ns != 0;
	if (v->group.self_contact && t->unanswered <= DSERVER_PROBES)
		return;
	if (t->unanswered == FAIL_ROUNDS) {
		if (v->group.self_contact)
			fail_former(v, m);
		return;
	}
	if (t->unanswered == DSERVER_PROBES) {
		xassert(t->round_ns - t->since_ns >= (DSERVER_PROBES - 1) * v->d->c.probe_ns);
		front_contact_dead(v);
		m->probes = (struct group_probes){ .answers = true, .unanswered = DSERVER_PROBES };
		failover_watch(v);
	}
	probe_round(v);
}

/* (standby) It is sending a heartbeat to @contact. */
void takeover_expect(struct vip *v, const struct xos_addr *contact)
{
	struct takeover *t = &v->takeover;

	if (!v->d->c.probe_ns || v->front.waiting || !v->front.synced ||
	    v->health.fitness == WIRE_DS_FITNESS_NO_UPLINK || env_timer_armed(&t->timer))
		return;
	if (!xos_addr_eq(&t->contact, contact))
		*t = (struct takeover){ .timer = { .fire = round_fire, .ctx = v },
					.contact = *contact };
	/* Silence means nothing if a firewall drops the probes. */
	if (!t->answered_ns) {
		OPS(v->d, probe, contact);
		return;
	}
	t->since_ns = env_now(v->d->c.env);
	t->round_ns = 0;
	env_timer_set(v->d->c.env, &t->timer, v->d->c.probe_ns);
}

void takeover_cancel(struct vip *v)
{
	env_timer_cancel(v->d->c.env, &v->takeover.timer);
}

void takeover_host_answers(struct vip *v, const struct group_member *m)
{
	if (xos_addr_eq(&m->addr, &v->takeover.contact))
		v->takeover.answered_ns = env_now(v->d->c.env);
}

void dserver_address_answers(struct dserver *d, const struct xos_addr *vip)
{
	struct vip *v = vip_find(d, vip);

	if (v)
		takeover_cancel(v);
}
