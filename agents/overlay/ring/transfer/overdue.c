// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A pass renews the leases of a class one after the other. Distant grantors, lost datagrams or one
 * dead grantor can make it take longer than a lease lasts. A lease that is half used is therefore
 * requested directly, in parallel with the others, until its grantor responds. Finding grantors and
 * handling refusals remain the job of the pass.
 */
#include <overlay/ring/ring_priv.h>

static bool is_own_arc(const struct ring *ring, const struct ring_arc *a)
{
	const struct ring_arc *own = &ring->hard.arc;

	return a->class == own->class && a->epoch == own->epoch && ring_arc_same(a, own);
}

static bool is_renewing(const struct ring *ring)
{
	return ring->state == RING_OWNER && ring->hard.has_arc && ring_may_renew(ring) &&
	       is_own_arc(ring, &ring->lease.renew.arc) &&
	       is_own_arc(ring, &ring->lease.overdue.arc);
}

static bool is_overdue(const struct ring *ring, const struct ring_lease *l, uint64_t now)
{
	if (l->claim || l->partial || l->until_ns <= now || MUTANT(ring_renews_in_sequence))
		return false;
	return l->until_ns - now < ring->cfg.lease_ns / 2 || !ring_lease_counts(ring, l);
}

static void check(void *ctx)
{
	struct ring *ring = ctx;
	struct ring_overdue *o = &ring->lease.overdue;
	uint64_t now = env_now(ring->env), id = ++ring->calls.seq;

	if (ring->state != RING_OWNER)
		return;
	env_timer_set_aligned(ring->env, &o->timer, ring->cfg.lease_ns / OVERDUE_ROUNDS);
	if (!is_renewing(ring))
		return;
	o->round[o->next].id = id;
	o->round[o->next].sent_ns = now;
	o->next = (o->next + 1) % OVERDUE_ROUNDS;
	for (const struct ring_lease *l = ring->lease.held.v;
	     l < ring->lease.held.v + ring->lease.held.n; l++) {
		struct ring_arc both;

		if (is_overdue(ring, l, now) && ring_arc_cut(&o->arc, &l->arc, &both))
			ring_renew_send(&ring->lease.renew, &both.start, &l->peer, id);
	}
}

void ring_overdue_restart(struct ring *ring)
{
	struct ring_overdue *o = &ring->lease.overdue;

	env_timer_cancel(ring->env, &o->timer);
	*o = (struct ring_overdue){ .timer = { .fire = check, .ctx = ring },
				    .arc = ring->hard.arc };
	env_timer_set(ring->env, &o->timer, ring->cfg.lease_ns / OVERDUE_ROUNDS);
}

bool ring_overdue_recv(struct ring *ring, const struct env_peer *from,
		       const struct wire_ring_renew_answer *a)
{
	const struct ring_overdue *o = &ring->lease.overdue;
	struct ring_arc arc, both;
	uint32_t i = 0;

	while (i < OVERDUE_ROUNDS && o->round[i].id != a->query_id)
		i++;
	if (i == OVERDUE_ROUNDS || !a->query_id)
		return false;
	if (a->status != WIRE_RING_STATUS_OK || !a->has_arc || !is_renewing(ring))
		return true;
	ring_arc_get(&arc, &a->arc);
	if (arc.class < ring->hard.replicas && ring_arc_cut(&o->arc, &arc, &both))
		ring_renewed(&ring->lease.renew, o->round[i].sent_ns, from, a, &both);
	return true;
}
