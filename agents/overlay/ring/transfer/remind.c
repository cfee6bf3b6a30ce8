// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Recovery of a "granted" record that its target no longer acknowledges. A target stops repeating
 * ring-settle after RING_PENDING_NS, because the source may have left for good. With fewer than three
 * replica classes the record may be all that gives the range an owner, so a source that returns must
 * prove that the target is no longer pending before it deletes the record.
 */
#include <overlay/ring/ring_priv.h>

#define REMIND_NS (5 * ENV_SEC)

static void owner_found(struct ring_route *route, int status, const struct env_peer *owner,
			const struct wire_ring_find_answer *a)
{
	struct ring *ring = route->ctx;
	const struct ring_transfer *t = &ring->remind.t;
	struct wire_ring_grant m = { .transfer = t->id, .status = WIRE_RING_STATUS_OK };

	if (status)
		return;
	/*
	 * A third node can have the range only from the target. The target itself reports it before its
	 * record is durable, so it must acknowledge.
	 */
	if (!xos_id_eq(&owner->id, &t->peer.id) || MUTANT(ring_grant_dropped_early))
		ring_granted_drop(ring, t->id, &t->peer.id);
	else
		ring_link_send(ring->link, &wire_ring_grant_msg, &m, owner, false);
}

void ring_remind_tick(struct ring *ring)
{
	const struct ring_hard *h = &ring->hard;
	struct ring_remind *r = &ring->remind;
	uint64_t now = env_now(ring->env);

	if (!h->granted_n || h->replicas >= 3 || ring->give.granting || r->route.active) {
		r->due_ns = now + REMIND_NS;
		return;
	}
	if (now < r->due_ns)
		return;
	r->due_ns = now + REMIND_NS;
	r->t = h->granted[r->next++ % h->granted_n];
	ring_route_init(&r->route, ring, owner_found, ring);
	ring_route_start(&r->route, r->t.arc.class, ring_key_bytes(&r->t.arc.start), false, NULL);
}

/* At the target: a grant has come, perhaps unrequested. */
void ring_reminded(struct ring *ring, const struct env_peer *source, uint64_t transfer)
{
	struct wire_ring_settle m = { .transfer = transfer };

	if (ring->state == RING_OWNER && !(ring->hard.has_taken && ring->hard.taken.id == transfer))
		ring_link_send(ring->link, &wire_ring_settle_msg, &m, source, false);
}
