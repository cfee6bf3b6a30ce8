// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/suspect/rtt_table.h>

#include <common/base/be.h>

/* Slots that one address may take. */
#define PROBES	  8
/* For this long after its last sample, a peer can count as the farthest. */
#define RECENT_NS (60 * ENV_SEC)

/* The slot of @peer, or else the one that it would replace. */
static uint32_t slot_of(const struct rtt_table *t, const struct xos_addr *peer)
{
	uint64_t key = be64_load(peer->ip) ^ be64_load(peer->ip + 8) ^ (uint64_t)peer->port << 16;
	uint32_t first = (uint32_t)(key * 0x9e3779b97f4a7c15ULL >> 48) % RTT_TABLE_SLOTS;
	uint32_t oldest = first;

	for (uint32_t i = 0; i < PROBES; i++) {
		uint32_t at = (first + i) % RTT_TABLE_SLOTS;

		if (xos_addr_eq(&t->slot[at].addr, peer))
			return at;
		if (t->slot[at].sampled_ns < t->slot[oldest].sampled_ns)
			oldest = at;
	}
	return oldest;
}

static const struct rtt *find(const struct rtt_table *t, const struct xos_addr *peer)
{
	const struct rtt_entry *e = t && peer ? &t->slot[slot_of(t, peer)] : NULL;

	return e && xos_addr_eq(&e->addr, peer) ? &e->rtt : NULL;
}

static uint64_t farthest_ns(const struct rtt_table *t, uint64_t now)
{
	uint64_t ns = 0;

	if (!t)
		return 0;
	for (const struct rtt_entry *e = t->slot; e < t->slot + RTT_TABLE_SLOTS; e++) {
		if (now - e->sampled_ns < RECENT_NS)
			ns = max_u64(ns, rtt_path_ns(&e->rtt));
	}
	return ns;
}

void rtt_table_add(struct rtt_table *t, const struct xos_addr *peer, uint64_t sent_ns, uint64_t now)
{
	struct rtt_entry *e = &t->slot[slot_of(t, peer)];

	if (sent_ns > now || now - sent_ns > RTT_SAMPLE_MAX_NS)
		return;
	if (!xos_addr_eq(&e->addr, peer))
		*e = (struct rtt_entry){ .addr = *peer };
	e->sampled_ns = now;
	rtt_add(&e->rtt, now - sent_ns);
}

uint64_t rtt_table_path_ns(const struct rtt_table *t, const struct xos_addr *peer, uint64_t now)
{
	const struct rtt *r = find(t, peer);

	return r ? rtt_path_ns(r) : farthest_ns(t, now);
}

uint64_t rtt_table_timeout_ns(const struct rtt_table *t, const struct xos_addr *peer, uint64_t now)
{
	const struct rtt *r = find(t, peer);

	return min_u64(r ? rtt_timeout_ns(r) : RTT_FIRST_CONTACT * farthest_ns(t, now),
		       RTT_SAMPLE_MAX_NS);
}
