// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/serving.h>

#include <overlay/ring/ring_priv.h>
#include <overlay/ring/quorum.h>
#include <overlay/ring/reconfigure/reconfigure.h>

void ring_serving_watch(struct ring *ring, ring_serving_fn changed, void *ctx)
{
	ring->hooks.serving = changed;
	ring->hooks.serving_ctx = ctx;
}

void ring_serving_notify(struct ring *ring, bool revoked)
{
	if (ring->hooks.serving)
		ring->hooks.serving(ring->hooks.serving_ctx, revoked);
}

/*
 * The time until which enough classes have granted a lease at a key. @end: the first key after it
 * at which one of those leases ends, or NULL.
 */
static uint64_t leased_until(const struct ring *ring, struct bytes at, const struct ring_key **end)
{
	uint64_t until[RING_CLASSES_MAX] = { 0 }, best = 0;

	*end = NULL;
	for (const struct ring_lease *l = ring->lease.held.v;
	     l < ring->lease.held.v + ring->lease.held.n; l++) {
		if (!ring_lease_counts(ring, l) || !ring_arc_has(&l->arc, at))
			continue;
		if (l->until_ns > until[l->class])
			until[l->class] = l->until_ns;
		if (!l->arc.open &&
		    (!*end || bytes_cmp(ring_key_bytes(&l->arc.end), ring_key_bytes(*end)) < 0))
			*end = &l->arc.end;
	}
	for (uint32_t i = 0; i < RING_CLASSES_MAX; i++) {
		uint32_t classes = 0;

		for (uint32_t k = 0; k < RING_CLASSES_MAX; k++)
			classes += until[k] >= until[i];
		if (classes >= quorum_others(ring->hard.replicas) && until[i] > best)
			best = until[i];
	}
	return best;
}

uint64_t ring_serving_until(const struct ring *ring)
{
	const struct ring_arc *arc = &ring->hard.arc;
	const struct ring_key *at = &arc->start;
	uint64_t least = UINT64_MAX;

	if (ring->state != RING_OWNER || !ring->hard.has_arc || !ring->hard.complete ||
	    reconfigure_reached(ring, WIRE_RECONFIGURE_STEP_SEAL))
		return 0;
	while (ring->hard.replicas >= 3 && at && ring_arc_has(arc, ring_key_bytes(at))) {
		uint64_t until = leased_until(ring, ring_key_bytes(at), &at);

		least = until < least ? until : least;
	}
	return least;
}
