/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The counters of the probes, and of the front ends that send clients away. */
#ifndef _XOS_HEALTH_COUNTERS_H
#define _XOS_HEALTH_COUNTERS_H

#include <stdint.h>

/**
 * struct health_counters - since start
 * @probes: Requests that the node has made to check its own services.
 * @probes_failed: Health probes that failed.
 * @waits_ended: Waiting requests that were ended because the node could not serve or was drained.
 */
struct health_counters {
	uint64_t probes;
	uint64_t probes_failed;
	uint64_t waits_ended;
};

#endif
