// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * An adoption skips the steps of a takeover that need a majority. The node saves the keys as a lost
 * range of its arc, and accepts the loss, so that the repair copies them from the remaining classes.
 */
#include <overlay/ring/takeover/adopt.h>

#include <overlay/ring/reconfigure/reconfigure.h>
#include <overlay/ring/ring_priv.h>

/*
 * No majority can report the epoch of the lost owner, and the member table may lack its entry. The
 * new one must be higher, so it skips more takeovers than any key goes through.
 */
#define EPOCH_LEAP (UINT64_C(1) << 48)

static uint64_t epoch_above_all(struct ring *ring)
{
	uint64_t most = ring->hard.arc.epoch;

	for (uint32_t i = 0; i < members_count(ring); i++)
		most = max_u64(most, members_at(ring, i)->epoch);
	return claim_epoch_above(ring, most + EPOCH_LEAP);
}

static bool may_adopt(const struct ring *ring, const struct ring_arc *keys)
{
	const struct ring_claim *c = &ring->claim;

	return ring->state == RING_OWNER && ring->hard.complete && ring->hard.replicas >= 3 &&
	       c->phase <= CLAIM_CHECK && !c->save.busy && !ring->hard.has_was &&
	       !ring->disk.stalled && !reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_FREEZE) &&
	       ring_gap_adjoins(ring, keys);
}

static void adopt(struct ring *ring, const struct wire_ring_arc *requested)
{
	struct ring_repair *r = &ring->repair;
	struct ring_arc keys;

	ring_arc_get(&keys, requested);
	if (!may_adopt(ring, &keys) || !ring_repair_yield(ring, &keys))
		return;
	env_log(ring->env, ENV_WARN, ENV_SUB_OVERLAY,
		"adopting keys of class %u whose majority is lost; copying what the remaining replicas have",
		keys.class);
	ring->count.adoptions++;
	if (!MUTANT(adopt_serves_empty))
		ring_lost_add(&r->status.lost, &keys);
	r->status.lost_epoch = 0;
	r->fenced = false;
	ring_repair_accept_loss(ring);
	keys.epoch = epoch_above_all(ring);
	ring_claim_impose(ring, &keys);
}

void ring_adopt_request(struct ring *ring, const struct env_peer *by,
			const struct wire_ring_arc *keys)
{
	const struct wire_ring_adopt m = { .grid = ring->hard.grid, .arc = *keys };

	if (xos_id_eq(&by->id, &ring->hard.id))
		adopt(ring, keys);
	else
		ring_link_send(ring->link, &wire_ring_adopt_msg, &m, by, true);
}

bool ring_adopt_recv(struct ring *ring, const struct wire_header *h)
{
	struct wire_ring_adopt m;

	if (h->type != WIRE_RING_ADOPT)
		return false;
	if (wire_ring_adopt_body_decode(h, &m))
		ring->count.strange++;
	else if (ring_grid_ok(ring, m.grid))
		adopt(ring, &m.arc);
	return true;
}
