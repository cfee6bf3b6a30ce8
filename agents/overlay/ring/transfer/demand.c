// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * How many requests the node's arc gets, and where: a rate over the last few seconds, and a
 * sample of their keys (a reservoir; Vitter, 1985). Both begin anew when the arc changes.
 */
#include <overlay/ring/ring_priv.h>

#include <common/base/minmax.h>

/* After this what was counted weighs half. It is short, so that neighbours measure the same period. */
#define DEMAND_NS	   (5 * ENV_SEC)
/* A rate over less than this says nothing. */
#define DEMAND_MIN_NS	   ENV_SEC
/* Requests a second from which background work yields, and the time over which they are counted. */
#define BUSY_RATE	   100
#define BUSY_NS		   (500 * ENV_MS)
/* The pause after a page from a busy source is this many times what the page took, up to a limit. */
#define YIELD_TIMES	   4
#define YIELD_NS	   (50 * ENV_MS)
#define YIELD_LONG_PERCENT 33

void ring_requested(struct ring *ring, struct bytes key)
{
	struct ring_demand *d = &ring->demand;
	uint64_t at;

	d->count++;
	d->recent++;
	at = d->n < RING_SAMPLES ? d->n++ : rng_below(&d->rng, d->count);
	if (at < RING_SAMPLES)
		ring_key_set(&d->sample[at], key);
}

void ring_demand_tick(struct ring *ring)
{
	struct ring_demand *d = &ring->demand;
	uint64_t now = env_now(ring->env), ns = now - d->since_ns;

	xassert(ring->state == RING_OWNER);
	if (now - d->recent_ns >= BUSY_NS) {
		d->busy = d->recent * ENV_SEC / (now - d->recent_ns) >= BUSY_RATE;
		d->recent = 0;
		d->recent_ns = now;
	}
	if (d->changes != ring->changes) {
		memset(d, 0, offsetof(struct ring_demand, recent));
		d->changes = ring->changes;
		d->since_ns = now;
		rng_seed(&d->rng, now);
		return;
	}
	d->known = ns >= DEMAND_MIN_NS;
	if (d->known)
		d->rate = d->count * 1000 / (ns / ENV_MS);
	if (ns > DEMAND_NS) {
		d->since_ns += ns / 2;
		d->count /= 2;
	}
}

bool ring_busy(const struct ring *ring)
{
	return ring->state == RING_OWNER && ring->demand.busy;
}

/*
 * The time between two requests to a busy source, if @page took @service_ns. @percent scales the
 * pause. Long values get a shorter one, because their time is mostly waiting.
 */
uint64_t ring_yield_ns(const struct page *page, uint64_t service_ns, uint32_t percent)
{
	uint64_t ns = min_u64(service_ns, YIELD_NS / YIELD_TIMES), weight = 0, share;

	for (uint32_t i = 0; i < page->n; i++)
		weight += store_weight(page->item[i].record.len);
	share = weight ? (100ULL * page->n + YIELD_LONG_PERCENT * (weight - page->n)) / weight :
			 100;
	return ns + YIELD_TIMES * ns * share / 100 * percent / 100;
}

bool ring_demand_known(const struct ring *ring)
{
	return ring->demand.known && ring->demand.changes == ring->changes;
}

/* The sampled keys in their order. Return: how many. */
uint32_t ring_demand_sorted(const struct ring *ring, struct bytes out[RING_SAMPLES])
{
	const struct ring_demand *d = &ring->demand;

	for (uint32_t i = 0, at; i < d->n; i++) {
		struct bytes key = ring_key_bytes(&d->sample[i]);

		for (at = i; at && bytes_cmp(out[at - 1], key) > 0; at--)
			out[at] = out[at - 1];
		out[at] = key;
	}
	return d->n;
}
