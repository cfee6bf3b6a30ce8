/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The round-trip time estimator of RFC 6298. No safety property depends on an estimate. */
#ifndef _XOS_BASE_RTT_H
#define _XOS_BASE_RTT_H

#include <common/base/minmax.h>

/**
 * struct rtt - an estimate; all zero before the first sample
 * @mean_ns: moving average (SRTT)
 * @deviation_ns: moving average of the differences from it (RTTVAR)
 * @last_ns: latest sample
 */
struct rtt {
	uint64_t mean_ns;
	uint64_t deviation_ns;
	uint64_t last_ns;
};

static inline void rtt_add(struct rtt *r, uint64_t ns)
{
	uint64_t error_ns = max_u64(ns, r->mean_ns) - min_u64(ns, r->mean_ns);

	r->deviation_ns = r->last_ns ? (3 * r->deviation_ns + error_ns) / 4 : ns / 2;
	r->mean_ns = r->last_ns ? (7 * r->mean_ns + ns) / 8 : ns;
	r->last_ns = max_u64(ns, 1);
}

/* The time within which nearly all responses arrive (RTO, without its lower bound). */
static inline uint64_t rtt_bound_ns(const struct rtt *r)
{
	return r->mean_ns + 4 * r->deviation_ns;
}

/* The delay of the path itself. One fast response proves that earlier slow ones had another cause. */
static inline uint64_t rtt_path_ns(const struct rtt *r)
{
	return min_u64(r->mean_ns, r->last_ns);
}

/* When to give a request up: rtt_bound_ns() with a margin on a steady path, and without past stalls. */
static inline uint64_t rtt_timeout_ns(const struct rtt *r)
{
	return min_u64(max_u64(rtt_bound_ns(r), r->mean_ns * 3 / 2), 3 * r->last_ns);
}

#endif
