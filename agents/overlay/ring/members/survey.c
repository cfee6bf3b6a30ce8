// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A survey lists the owners like a walk, but queries at most WALK_QUERIES nodes: a sample, and those
 * of their successors that the member table does not have as owners. The table supplies the others.
 */
#include <overlay/ring/members/members_priv.h>

/* How long a survey waits for the table to be filled, and how often it checks. */
#define FILL_NS (15 * ENV_SEC)
#define POLL_NS (50 * ENV_MS)

static bool is_listed(const struct walk *w, const struct member *m)
{
	return m && m->state == MEMBER_OWNER && members_alive(w->ring, m) &&
	       (!w->ring->hard.replicas || m->class < w->ring->hard.replicas);
}

static bool is_before(const struct ring_peer *p, uint8_t class, struct bytes key)
{
	return ring_pos_cmp(p->class, ring_key_bytes(&p->key), class, key) <= 0;
}

static uint32_t sort_queries(const struct walk *w, int order[WALK_QUERIES])
{
	uint32_t n = 0;

	for (int i = 0; i < WALK_QUERIES; i++) {
		const struct ring_peer *p = &w->where[i];
		uint32_t at = n;

		if (!(w->used >> i & 1))
			continue;
		for (;
		     at && !is_before(&w->where[order[at - 1]], p->class, ring_key_bytes(&p->key));
		     at--)
			order[at] = order[at - 1];
		order[at] = i;
		n++;
	}
	return n;
}

static void visit_queried(struct walk *w, int i)
{
	struct wire_ring_describe_answer a;

	if (!w->query[i].body.len)
		walk_visit(w, i, NULL);
	else if (member_query_response(&w->query[i], &a) &&
		 xos_id_eq(&a.member.peer.id, &w->where[i].id))
		walk_visit(w, i, &a);
}

static void visit_all(struct walk *w)
{
	int order[WALK_QUERIES];
	uint32_t n = sort_queries(w, order), at = 0;

	for (uint32_t i = 0; i < members_count(w->ring); i++) {
		const struct member *m = members_at(w->ring, i);

		if (!is_listed(w, m) || walk_query_find(w, &m->peer.id) >= 0 ||
		    xos_id_eq(&m->peer.id, &w->ring->hard.id))
			continue;
		while (at < n &&
		       is_before(&w->where[order[at]], m->class, member_bytes(m, MEMBER_START)))
			visit_queried(w, order[at++]);
		walk_visit_cached(w, m);
	}
	while (at < n)
		visit_queried(w, order[at++]);
}

static void survey_step(void *ctx)
{
	struct walk *w = ctx;

	for (int i = 0; i < WALK_QUERIES; i++) {
		if (w->query[i].call.active)
			return;
	}
	if (!w->any && !w->routed) {
		w->used = 0;
		walk_route(w);
	} else if (w->any && (!w->overflow || members_ready(w->ring))) {
		visit_all(w);
		walk_end(w, 0);
	} else if (w->any && env_now(w->ring->env) - w->started_ns < FILL_NS) {
		env_timer_set(w->ring->env, &w->timer, POLL_NS);
	} else {
		walk_end(w, -ETIMEDOUT);
	}
}

static bool sample_full(const struct walk *w)
{
	return ring_bits(w->used) >= w->pub->sample;
}

void survey_responded(struct walk *w, int i, const struct wire_ring_describe_answer *a)
{
	struct wire_ring_peer succ;
	struct ring_peer p;
	size_t pos = 0;

	if (a && a->has_member && xos_id_eq(&a->member.peer.id, &w->where[i].id)) {
		w->any = true;
		ring_peer_get(&w->where[i], &a->member.peer);
	}
	while (a && wire_ring_peer_list_next(&a->succ, &pos, &succ)) {
		if (walk_query_find(w, &succ.id) >= 0)
			continue;
		ring_peer_get(&p, &succ);
		w->overflow |= (sample_full(w) && is_listed(w, members_by_id(w->ring, &p.id))) ||
			       walk_query(w, &p) < 0;
	}
	survey_step(w);
}

static void sample_add(struct walk *w, const struct member *m)
{
	if (!sample_full(w) && is_listed(w, m))
		walk_query_member(w, m);
}

/*
 * The sample is the gossip peers, and the members that follow in rank. Long responses need a stream,
 * so a sample that changed each time would keep opening connections.
 */
void survey_start(struct walk *w)
{
	struct ring *ring = w->ring;
	const struct member_table *t = &ring->members->table;
	uint32_t first = member_table_seek(t, member_rank(&ring->hard.id));
	struct env_peer peers[MEMBERS_PEERS_MAX];

	w->timer = (struct env_timer){ .fire = survey_step, .ctx = w };
	if (ring->state == RING_OWNER) {
		const struct ring_peer self = ring_self(ring);

		walk_query(w, &self);
	}
	for (uint32_t n = members_peers(ring, peers); n--;)
		sample_add(w, members_by_id(ring, &peers[n].id));
	for (uint32_t i = 0; i < t->n && !sample_full(w); i++)
		sample_add(w, t->by_rank[(first + i) % t->n]);
	if (!w->used)
		walk_route(w);
}
