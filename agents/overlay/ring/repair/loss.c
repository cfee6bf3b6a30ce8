// SPDX-License-Identifier: GPL-2.0-or-later
/* How ranges become lost, and what the node must not do while they are. */
#include <overlay/ring/ring_priv.h>

#include <common/store/repair/gap.h>
#include <overlay/ring/reconfigure/reconfigure.h>

const struct ring_repair_status *ring_repair_status(const struct ring *ring)
{
	return &ring->repair.status;
}

bool ring_locks_lost(const struct ring *ring, struct bytes key)
{
	const struct ring_lost *lost = &ring->repair.status.lost;

	return lost->n && bytes_cmp(ring_key_bytes(&lost->v[0].start), key) <= 0 &&
	       !MUTANT(repair_lost_locks_ignored);
}

/*
 * A node that was rolled back has forgotten epochs, so it grants nothing. One that lacks keys
 * of a takeover could not supply them, and the recorded epoch would only obstruct their owner.
 */
bool ring_loss_forbids(const struct ring *ring, const struct ring_arc *keys, bool takeover)
{
	const struct ring_repair_status *s = &ring->repair.status;

	if (s->rolled_back)
		return !MUTANT(repair_rolled_back_grants);
	return takeover &&
	       ring_lost_within(&s->lost, ring_key_bytes(&keys->start),
				keys->open ? bytes_of(NULL, 0) : ring_key_bytes(&keys->end));
}

/* The other replicas may have collected deleted keys of @range while this node was fenced. */
void ring_loss_fenced(struct ring *ring, const struct ring_arc *range)
{
	struct ring_repair_status *s = &ring->repair.status;
	const struct ring_arc *lost = ring_lost_from(&s->lost, ring_key_bytes(&range->start));
	struct ring_arc both;

	/* If it has not served the range since an earlier fence, the seals of that fence still suffice. */
	if (s->lost_epoch && lost && ring_arc_cut(range, lost, &both) &&
	    ring_arc_same(&both, range))
		return;
	ring_lost_add(&s->lost, range);
	s->lost_epoch = ring->hard.arc.epoch;
	ring->repair.accepted = false;
	ring->repair.fenced = false;
}

/* The store is an earlier state of this node. */
void ring_loss_rollback(struct ring *ring)
{
	struct ring_repair_status *s = &ring->repair.status;

	reconfigure_damaged(ring, true);
	if (!ring->hard.has_arc && !ring->hard.has_taken)
		return;
	ring_repair_reset(ring);
	ring_lost_add(&s->lost, &(struct ring_arc){ .open = true });
	s->rolled_back = true;
	if (ring->claim.phase != CLAIM_SAVE)
		ring_claim_stop(ring);
	if (ring->give.active && !ring->give.granting)
		ring_give_abort(ring);
	ring->changes++;
	ring->misc_dirty = true;
	ring_serving_notify(ring, true);
}

/* Return: negative if @key of the store is before the items of @class, positive if after them. */
static int bound_get(struct bytes key, uint8_t class, struct ring_key *out)
{
	const uint8_t prefix[] = { PAGE_PREFIX, class };
	int cmp = bytes_cmp(bytes_of(key.data, key.len < 2 ? key.len : 2), bytes_of(prefix, 2));

	if (!cmp)
		ring_key_set(out, bytes_of(key.data + 2,
					   (key.len < PAGE_KEY_MAX ? key.len : PAGE_KEY_MAX) - 2));
	return cmp;
}

static bool gap_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct ring *ring = ctx;
	const struct ring_hard *h = &ring->hard;
	uint8_t class = h->has_arc ? h->arc.class : h->taken.arc.class;
	struct store_gap gap = store_gap_decode(value);
	struct ring_arc range = { 0 };
	/* A shortened end would leave a lost key out. */
	int end = gap.to.len && gap.to.len <= PAGE_KEY_MAX ? bound_get(gap.to, class, &range.end) :
							     1;

	reconfigure_damaged(ring, false);
	ring->repair.gaps = true;
	/* The node may have served these keys since the fence, so a seal does not cover them. */
	if (!MUTANT(seal_covers_damage))
		ring->repair.status.lost_epoch = 0;
	ring->misc_dirty = true;
	range.open = end > 0;
	if (end >= 0 && bound_get(gap.from, class, &range.start) <= 0)
		ring_lost_add(&ring->repair.status.lost, &range);
	return true;
}

/* Add the gaps that a rebuild of the store has recorded. Return: 0 or -EIO. */
int ring_loss_load(struct ring *ring)
{
	return store_scan(ring->store, STORE_GAPS_FROM, STORE_GAPS_TO, gap_visit, ring);
}
