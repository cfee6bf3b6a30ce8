// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A walk visits every node by following the successor pointers. It queries ahead the nodes that the
 * member table predicts, so it takes one round trip for WALK_QUERIES nodes.
 */
#include <overlay/ring/members/members_priv.h>

static bool walk_ahead(const struct walk *w, const struct ring_peer *p)
{
	xassert(p->class < RING_CLASSES_MAX);
	return !w->any || ring_pos_cmp(p->class, ring_key_bytes(&p->key), w->last.class,
				       ring_key_bytes(&w->last.key)) > 0;
}

static void prefetch(struct walk *w)
{
	const struct ring_peer *p = &w->next[w->at];
	const struct ring *ring = w->ring;

	for (uint32_t i = w->at + 1; i < w->next_n && walk_ahead(w, &w->next[i]); i++)
		walk_query(w, &w->next[i]);
	for (uint32_t i = members_after(ring, p->class, ring_key_bytes(&p->key));
	     i < members_count(ring); i++) {
		if (members_at(ring, i)->state == MEMBER_OWNER &&
		    walk_query_member(w, members_at(ring, i)) < 0)
			break;
	}
}

/* The query of the next node. It takes the place of a wrong prediction, or else of any other. */
static int query_next(struct walk *w)
{
	const struct ring_peer *p = &w->next[w->at];
	int i = walk_query_find(w, &p->id);

	if (i >= 0 && xos_addr_eq(&w->where[i].addr, &p->addr))
		w->where[i] = *p;
	else if (i >= 0)
		walk_query_drop(w, i);
	for (i = 0; i < WALK_QUERIES; i++) {
		if (w->used >> i & 1 && !walk_ahead(w, &w->where[i]))
			walk_query_drop(w, i);
	}
	if (walk_query(w, p) < 0)
		walk_query_drop(w, 0);
	return walk_query(w, p);
}

static void follow(struct walk *w, int i, const struct wire_ring_describe_answer *a)
{
	struct wire_ring_peer p;
	size_t pos = 0;

	ring_peer_get(&w->where[i], &a->member.peer);
	/* It has moved since the last node heard of it. */
	if (!walk_ahead(w, &w->where[i])) {
		w->at++;
		return;
	}
	w->last = w->where[i];
	w->any = true;
	w->next_n = 0;
	w->at = 0;
	while (w->next_n < RING_SUCC_MAX && wire_ring_peer_list_next(&a->succ, &pos, &p))
		ring_peer_get(&w->next[w->next_n++], &p);
	walk_visit(w, i, a);
}

/* Visit nodes as far as their queries have ended. */
void walk_step(struct walk *w)
{
	struct wire_ring_describe_answer a;

	while (w->at < w->next_n && walk_ahead(w, &w->next[w->at])) {
		int i = query_next(w);

		if (w->query[i].call.active) {
			prefetch(w);
			return;
		}
		if (member_query_response(&w->query[i], &a)) {
			follow(w, i, &a);
		} else if (w->any) {
			w->last = w->next[w->at++];
			walk_visit(w, i, NULL);
		} else {
			walk_end(w, -ETIMEDOUT);
			return;
		}
		walk_query_drop(w, i);
	}
	/* The walk has failed if none of the last node's successors has responded. */
	walk_end(w, w->at && w->at == w->next_n ? -EHOSTUNREACH : 0);
}
