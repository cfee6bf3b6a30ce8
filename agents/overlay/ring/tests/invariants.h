/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the ring. They hold between events. */
#ifndef _XOS_OVERLAY_RING_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_RING_TESTS_INVARIANTS_H

#include <overlay/ring/members/members_priv.h>
#include <overlay/ring/reconfigure/reconfigure.h>
#include <overlay/ring/ring_priv.h>

/* The state agrees with the hard state, except while a new arc is being stored. */
static inline void ring_check_state(const struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;
	const struct ring_arc *a = &h->arc;

	xassert(env_timer_armed(&ring->round.tick) && !ring->stopped);
	xassert(!h->custody || !h->complete);
	xassert(!ring->purge.active || ring->purge.busy || env_timer_armed(&ring->purge.timer));
	/* ring_rejoin() stops neither of these, so none of its callers may meet one. */
	if (ring->join.walk.state || ring->join.call.active)
		xassert(ring->state == RING_SEEKING && !h->has_arc &&
			!reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_PREPARE));
	if (ring->state == RING_OWNER)
		xassert(h->has_arc && env_timer_armed(&ring->lease.timer));
	else if (h->has_arc)
		xassert(ring->misc.busy || ring->take.save.busy || ring->claim.phase == CLAIM_SAVE);
	if (!h->has_arc) {
		xassert(!h->has_was && !ring->lease.renew.running);
		return;
	}
	xassert(h->grid && a->class < h->replicas && !(h->custody >> a->class & 1));
	xassert(a->epoch >= RING_EPOCH_FIRST && ring_arc_has(a, ring_key_bytes(&a->start)));
	xassert(!h->has_was || (h->was.class == a->class && h->was.epoch < a->epoch));
}

/* The source owns a range until it grants it. The target stores its record before it requests that. */
static inline void ring_check_transfer(const struct ring *ring)
{
	const struct ring_give *g = &ring->give;
	const struct ring_hard *h = &ring->hard;
	struct ring_arc both;

	xassert(g->active + (ring->take.phase != TAKE_NONE) + (ring->claim.phase != CLAIM_NONE) <=
		1);
	xassert(env_timer_armed(&g->timer) == (g->active && !g->granting));
	xassert(!g->granting || (g->active && g->save.busy && g->live.frozen));
	if (g->active && h->has_arc && g->t.arc.class == h->arc.class) {
		xassert(ring_arc_cut(&g->t.arc, &h->arc, &both) == !g->granting);
		xassert(g->granting ||
			(ring_arc_same(&both, &g->t.arc) && both.epoch == h->arc.epoch));
	}
	xassert(ring->take.phase == TAKE_NONE || ring->state == RING_OWNER);
	if (ring->take.save.busy)
		return;
	if (ring->state == RING_PENDING || ring->take.phase == TAKE_PENDING)
		xassert(h->has_taken &&
			(ring->take.call.active || env_timer_armed(&ring->join.timer)));
	else if (h->has_taken)
		xassert(ring->state == RING_OWNER && ring_taken_whole(ring) &&
			ring->take.call.active);
}

static inline void ring_check_cover(const struct ring_cover *c)
{
	uint32_t running = 0;

	for (const struct ring_pass *p = c->pass; p < c->pass + RING_CLASSES_MAX; p++) {
		running += p->active;
		if (p->active && c->what != COVER_FETCH)
			xassert(p->class != c->arc.class && p->call.active != p->route.active);
	}
	xassert(running == c->running);
}

/* A takeover and a repair exclude each other, and each waits for something that ends. */
static inline void ring_check_takeover(const struct ring *ring)
{
	const struct ring_claim *c = &ring->claim;
	struct ring_arc both;

	xassert((ring->repair.phase == REPAIR_IDLE) == !ring->repair.cover.running);
	xassert(!c->confirming || c->phase == CLAIM_CONFIRM || c->phase == CLAIM_PAUSE);
	if (c->phase == CLAIM_NONE) {
		xassert(!c->cover.running);
		return;
	}
	ring_check_cover(&c->cover);
	xassert(ring->hard.replicas >= 3 && ring->repair.phase == REPAIR_IDLE);
	xassert(ring->state == RING_OWNER || ring->state == RING_COPYING);
	xassert(c->phase == CLAIM_SAVE ? c->save.busy :
					 c->cover.running || env_timer_armed(&c->timer));
	if (!ring->hard.has_arc || c->phase == CLAIM_SAVE)
		return;
	xassert(c->arc.class == ring->hard.arc.class);
	xassert(ring_arc_cut(&c->arc, &ring->hard.arc, &both) == c->own);
	xassert(c->phase < CLAIM_NOTE || c->arc.epoch > ring->hard.arc.epoch);
}

/* No lease outlasts its length. The map has the epochs of each class from the empty key on. */
static inline void ring_check_leases(const struct ring *ring)
{
	const struct ring_leases *held = &ring->lease.held, *given = &ring->grantor.given;
	const struct ring_map *m = &ring->map;
	uint64_t now = env_now(ring->env);
	uint32_t bytes = 0, classes = 0;

	ring_check_cover(&ring->lease.renew);
	for (const struct ring_lease *l = held->v; l < held->v + held->n; l++)
		xassert(l->until_ns <= now + ring->cfg.lease_ns && l->map_ver <= ring->map_ver);
	for (const struct ring_lease *l = given->v; l < given->v + given->n; l++)
		xassert(ring->hard.has_arc && l->class != ring->hard.arc.class);
	for (const struct ring_seg *s = m->seg; s < m->seg + m->n; s++) {
		classes += !s->start.len;
		bytes += s->start.len;
		xassert(s->class + 1U == classes);
		xassert(!s->start.len ||
			bytes_cmp(ring_key_bytes(&s[-1].start), ring_key_bytes(&s->start)) < 0);
	}
	xassert(classes == ring->hard.replicas && bytes == m->bytes &&
		ring->map_synced <= ring->map_ver);
}

/* Both orders have the same entries, and the digest that nodes compare is theirs. */
static inline void ring_check_members(const struct member_table *t)
{
	uint64_t by_rank = 0, by_position = 0;

	for (uint32_t i = 0; i < t->n; i++) {
		const struct member *m = t->by_position[i], *before = t->by_position[i ? i - 1 : 0];

		xassert(t->ranks[i] == t->by_rank[i]->rank &&
			(!i || t->ranks[i - 1] < t->ranks[i]));
		xassert(ring_pos_cmp(before->class, member_bytes(before, MEMBER_START), m->class,
				     member_bytes(m, MEMBER_START)) <= 0);
		by_rank ^= t->by_rank[i]->hash;
		by_position ^= m->hash;
	}
	xassert(by_rank == t->digest && by_position == t->digest);
}

/* Each entry has a record, gossip does not override silence, and no suspect stays so for ever. */
static inline void ring_check_records(const struct ring *ring)
{
	const struct member_record *r;

	for (uint32_t i = 0; i < members_count(ring) && !ring->members->count.full; i++) {
		const struct member *m = members_at(ring, i);

		r = members_record(ring, &m->peer.id);
		xassert(m->state == MEMBER_RETIRED || (r && r->presence != PRESENCE_CONTACT));
	}
	for (uint32_t i = 0; i < members_known(ring); i++) {
		r = members_record_at(ring, i);
		xassert(r->presence > PRESENCE_JOINING || (!r->silent && !r->missing_s));
		xassert(r->presence != PRESENCE_SUSPECT || ring->members->records.unsettled);
	}
}

static inline void ring_check(const struct ring *ring)
{
	if (ring->state == RING_IDLE || ring->state == RING_FAILED)
		return;
	ring_check_state(ring);
	ring_check_transfer(ring);
	ring_check_takeover(ring);
	ring_check_leases(ring);
	ring_check_members(&ring->members->table);
	ring_check_records(ring);
}

#endif
