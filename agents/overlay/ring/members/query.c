// SPDX-License-Identifier: GPL-2.0-or-later
/* Asking one node to describe itself. Every response and every silence updates the member table. */
#include <overlay/ring/members/members_priv.h>

struct response {
	struct wire_ring_describe_answer decoded;
	struct bytes body;
};

static void query_send(struct member_query *q)
{
	struct ring *ring = q->call.ring;
	struct wire_ring_describe *m = &q->request;

	q->tries--;
	m->grid = ring->hard.grid;
	m->client = ring->cfg.client;
	/* A walk only requests the digest. It needs the successors even if the tables are equal. */
	m->members = q->body.cap ? 0 : ring_members_digest(ring);
	m->query_id = ring_call_to(&q->call, WIRE_RING_DESCRIBE_ANSWER, &q->peer.addr);
	ring_link_send(ring->link, &wire_ring_describe_msg, m, &q->peer, false);
}

static void query_ended(struct ring_call *call, const struct env_peer *from, const void *answer)
{
	const struct response *r = answer;
	struct member_query *q = call->ctx;
	bool responded = r && xos_id_eq(&from->id, &q->peer.id);

	if (!r && q->tries) {
		query_send(q);
		return;
	}
	if (!responded)
		members_missed(call->ring, &q->peer.id);
	member_presence_queried(call->ring, q, responded ? &r->decoded : NULL);
	if (r && r->body.len <= q->body.cap) {
		memcpy(q->body.data, r->body.data, r->body.len);
		q->body.len = r->body.len;
	}
	q->ended_ns = env_now(call->ring->env);
	q->done(q, r ? &r->decoded : NULL);
}

/* The caller has set all but @q->call. */
void member_query_start(struct ring *ring, struct member_query *q)
{
	q->started_ns = env_now(ring->env);
	ring_call_init(&q->call, ring, query_ended, q);
	query_send(q);
}

/* Decode the response that @q has kept. Return: false unless it is that of an owner. */
bool member_query_response(const struct member_query *q, struct wire_ring_describe_answer *a)
{
	return q->body.len &&
	       !wire_set_decode(wire_ring_describe_answer_msg.set, buf_bytes(&q->body), a) &&
	       a->has_member;
}

void member_query_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct response r = { .body = h->body };
	const struct wire_ring_describe_answer *a = &r.decoded;

	if (wire_ring_describe_answer_body_decode(h, &r.decoded)) {
		ring->count.strange++;
		return;
	}
	if (!ring_grid_ok(ring, a->grid))
		return;
	ring_complete_heard(ring, a->complete);
	level_heard(ring, a->grid, a->level);
	if (!xos_id_eq(&from->id, &ring->hard.id) && member_table_bind(ring, a->grid)) {
		members_observed(ring, from, a);
		if (a->has_members)
			ring_members_compare(ring, from, a->grid, a->members);
		if (!ring->members->pull.active)
			members_discover(ring, &a->succ);
	}
	ring_call_answer(ring, a->query_id, h->type, from, &r);
}
