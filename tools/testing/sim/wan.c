// SPDX-License-Identifier: GPL-2.0-or-later
#include "wan.h"

#include <common/base/minmax.h>
#include <common/env/env.h>

#define SEGMENT_BYTES 1400
/* Linux adds at least this to the round-trip time for its retransmission timeout. */
#define RTO_MIN_NS    (200 * ENV_MS)
#define BACKOFFS_MAX  6

struct wan wan_reference(uint64_t seed)
{
	return (struct wan){ .sites = 3,
			     .near = seed % 2 ? 0 : 2,
			     .rtt_ms = 200,
			     .loss_ppm = CHANCE_CERTAIN / 100,
			     .kbytes_per_s = 10000 };
}

uint64_t wan_delay_ns(const struct wan *w, uint32_t from, uint32_t to, uint64_t now_ns)
{
	if (!w->sites || now_ns < w->from_ms * ENV_MS)
		return 0;
	from %= w->sites;
	to %= w->sites;
	return from == to || (from < w->near && to < w->near) ? 0 : w->rtt_ms * ENV_MS / 2;
}

uint64_t wan_stall_ns(const struct wan *w, struct rng *r, size_t len)
{
	uint64_t rtt_ns = w->rtt_ms * ENV_MS, longest_ns = 0;

	for (size_t at = 0; at < len; at += SEGMENT_BYTES) {
		uint64_t ns = 0;

		/* Later segments trigger a fast retransmission; the last one needs the timeout. */
		for (uint32_t i = 0; i < BACKOFFS_MAX && chance_hit(r, w->loss_ppm); i++)
			ns += !i && at + SEGMENT_BYTES < len ? rtt_ns : (rtt_ns + RTO_MIN_NS) << i;
		longest_ns = max_u64(longest_ns, ns);
	}
	return longest_ns;
}

uint64_t wan_transmit_ns(const struct wan *w, uint64_t *busy_ns, size_t len, uint64_t now_ns)
{
	if (!w->kbytes_per_s)
		return 0;
	*busy_ns = max_u64(*busy_ns, now_ns) + len * ENV_MS / w->kbytes_per_s;
	return *busy_ns - now_ns;
}

uint64_t wan_lossy_ns(const struct wan *w, struct rng *r, uint64_t delay_ns, bool stream,
		      size_t len)
{
	if (!delay_ns)
		return 0;
	if (stream)
		return delay_ns + wan_stall_ns(w, r, len);
	return chance_hit(r, w->loss_ppm) ? WAN_LOST : delay_ns;
}
