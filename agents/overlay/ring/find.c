// SPDX-License-Identifier: GPL-2.0-or-later
/* Answers to those who look for a position or for this node. */
#include <overlay/ring/ring_priv.h>

#include <overlay/ring/reconfigure/reconfigure.h>

/* Nearer nodes in an answer. */
#define NEARER_MAX 4

static void find_answer(struct ring *ring, const struct env_peer *from,
			const struct wire_ring_find *q)
{
	struct wire_ring_peer nearer[NEARER_MAX], succ[RING_SUCC_MAX];
	struct wire_ring_find_answer a = {
		.grid = ring->hard.grid,
		.query_id = q->query_id,
		.replicas = ring->hard.replicas ? ring->hard.replicas : 1,
		.complete = ring->hard.complete,
		.nearer = { .v = nearer },
		.succ = { .v = succ },
	};
	const struct ring_peer *near[NEARER_MAX];
	struct env_peer other;
	struct ring_peer self;

	xassert(q->class < RING_CLASSES_MAX);
	ring->count.finds++;
	if (!q->client)
		members_heard(ring, &from->id, &from->addr);
	if (ring->state == RING_OWNER) {
		self = ring_self(ring);
		a.self = ring_peer_wire(&self);
		a.has_self = true;
		a.has_arc = !q->before && ring->hard.arc.class == q->class &&
			    ring_arc_has(&ring->hard.arc, q->key);
		a.arc = ring_arc_wire(&ring->hard.arc);
		if (!a.has_arc)
			a.nearer.n =
				ring_nearer(ring, q->class, q->key, q->before, near, NEARER_MAX);
		for (uint32_t i = 0; i < a.nearer.n; i++)
			nearer[i] = ring_peer_wire(near[i]);
		a.last = !a.has_arc && !a.nearer.n;
		if (a.last)
			a.succ.n = ring_succ_wire(ring, succ);
	} else if (ring_known_pick(ring, &other)) {
		/* Owners may know of nobody but this node, which has lost its disk since. */
		a.other = (struct wire_node){ .id = other.id, .addr = other.addr };
		a.has_other = true;
	}
	ring_link_send(ring->link, &wire_ring_find_answer_msg, &a, from, false);
}

/* The result borrows the memory of the ring. */
struct wire_ring_member ring_describe_self(const struct ring *ring)
{
	struct wire_ring_member self = {
		.peer = { .id = ring->hard.id,
			  .addr = ring->cfg.addr,
			  .class = ring->hard.arc.class,
			  .key = ring_key_bytes(&ring->hard.arc.start) },
		.arc = ring_arc_wire(&ring->hard.arc),
		.items = ring->items,
		.size = ring_arc_size(ring),
		.has_size = true,
		.requests = ring->demand.rate,
		.has_requests = true,
		.clock = ring_time_us(ring),
		.has_clock = true,
		.level = level_reported(ring),
		.has_level = true,
		.machine = bytes_str(ring->cfg.machine),
		.has_machine = true,
		.rack = bytes_str(ring->cfg.rack),
		.has_rack = true,
		.site = bytes_str(ring->cfg.site),
		.has_site = true,
		.custody = ring->hard.custody,
		.moving = ring->give.active,
		.leased = ring_leased(ring) && !ring->repair.status.lost.n,
		.claiming = ring->claim.phase != CLAIM_NONE,
		.behind = ring->behind,
		.current = ring->current_s,
		.has_current = ring->current_s,
	};

	ring_disk_wire(&ring->disk, &self);
	return self;
}

static void describe_answer(struct ring *ring, const struct env_peer *from,
			    const struct wire_ring_describe *q)
{
	struct wire_ring_peer succ[RING_SUCC_MAX];
	struct wire_ring_describe_answer a = {
		.grid = ring->hard.grid,
		.query_id = q->query_id,
		.replicas = ring->hard.replicas ? ring->hard.replicas : 1,
		.complete = ring->hard.complete,
		.succ = { .v = succ },
		.members = ring_members_digest(ring),
		.has_members = q->has_members,
		.level = level_of_grid(ring),
		.has_level = level_of_grid(ring),
	};

	xassert(from);
	if (!q->client)
		members_heard(ring, &from->id, &from->addr);
	if (ring->state == RING_OWNER) {
		a.has_member = true;
		a.member = ring_describe_self(ring);
		/* A node with the same member table would learn nothing from them. */
		if (!q->members || q->members != a.members)
			a.succ.n = ring_succ_wire(ring, succ);
	}
	if (q->notice)
		ring_notice_take(ring);
	if (q->has_detail && ring->hooks.detail) {
		a.detail = ring->hooks.detail(ring->hooks.detail_ctx, from, q->detail);
		a.has_detail = a.detail.len;
	}
	ring_link_send(ring->link, &wire_ring_describe_answer_msg, &a, from, false);
	if (q->has_members && !q->client)
		ring_members_compare(ring, from, q->grid, q->members);
	if (q->client)
		reconfigure_inform(ring, from);
}

void ring_detail_set(struct ring *ring,
		     struct bytes (*respond)(void *ctx, const struct env_peer *from,
					     struct bytes query),
		     void *ctx)
{
	ring->hooks.detail = respond;
	ring->hooks.detail_ctx = ctx;
}

bool ring_find_recv(struct ring *ring, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ring_describe describe;
	struct wire_ring_find_answer a;
	struct wire_ring_find find;

	xassert(from && h);
	switch (h->type) {
	case WIRE_RING_FIND:
		if (wire_ring_find_body_decode(h, &find))
			ring->count.strange++;
		else if (ring_grid_ok(ring, find.grid))
			find_answer(ring, from, &find);
		return true;
	case WIRE_RING_FIND_ANSWER:
		if (wire_ring_find_answer_body_decode(h, &a))
			ring->count.strange++;
		else if (ring_grid_ok(ring, a.grid)) {
			ring_complete_heard(ring, a.complete);
			if (a.has_other && ring->state == RING_OWNER && !ring->near.succ_n)
				members_heard(ring, &a.other.id, &a.other.addr);
			ring_call_answer(ring, a.query_id, h->type, from, &a);
		}
		return true;
	case WIRE_RING_DESCRIBE:
		if (wire_ring_describe_body_decode(h, &describe))
			ring->count.strange++;
		else if (ring_grid_ok(ring, describe.grid))
			describe_answer(ring, from, &describe);
		return true;
	default:
		return false;
	}
}
