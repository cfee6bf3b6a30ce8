/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Latency histograms. All have the same buckets, so that those of different nodes can be added. */
#ifndef _XOS_BASE_HISTOGRAM_H
#define _XOS_BASE_HISTOGRAM_H

#include <stdint.h>

/* The last bucket has no upper bound. */
#define HISTOGRAM_BUCKETS 17

/**
 * struct histogram - durations observed since the start
 * @bucket: observations up to each bound and above the previous one
 * @sum_ns: their total duration
 */
struct histogram {
	uint64_t bucket[HISTOGRAM_BUCKETS];
	uint64_t sum_ns;
};

/* Upper bound of bucket @i, which is not the last one. */
static inline uint64_t histogram_bound_ns(int i)
{
	static const uint32_t us[HISTOGRAM_BUCKETS - 1] = {
		100,   250,    500,    1000,   2500,	5000,	 10000,	  25000,
		50000, 100000, 250000, 500000, 1000000, 2500000, 5000000, 10000000,
	};

	return us[i] * 1000ULL;
}

static inline void histogram_add(struct histogram *h, uint64_t ns)
{
	int i = 0;

	while (i < HISTOGRAM_BUCKETS - 1 && ns > histogram_bound_ns(i))
		i++;
	h->bucket[i]++;
	h->sum_ns += ns;
}

#endif
