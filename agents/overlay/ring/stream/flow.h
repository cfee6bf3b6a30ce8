/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Flow control of a copy. The window is the highest recent delivery rate times the sum of the
 * least round-trip time and an allowance for queueing. It grows until the copy fills the link, and
 * then delays other messages on the connection by that allowance.
 */
#ifndef _XOS_RING_STREAM_FLOW_H
#define _XOS_RING_STREAM_FLOW_H

#include <stdbool.h>
#include <stdint.h>

/* Leaves a quarter of the source's send queue to other messages. */
#define FLOW_WINDOW_MAX (3UL * 1024 * 1024)

/**
 * struct flow - what the target has measured; all zero at first, except for the two limits
 * @window_max: limit of the window
 * @page_max: limit of a page
 * @in_flight: expected bytes of the outstanding responses
 * @delivered: bytes received
 * @least_ns: round-trip time without queueing
 * @worst_ns: a decaying maximum of the response times
 * @rate: highest delivery rate in this period and the previous one, in bytes a second
 * @next_ns: no request before this time
 * @period_ns: start of this period
 * @period_least_ns: shortest response time in it
 * @queued: a response of this period may have waited for others
 */
struct flow {
	uint64_t window_max;
	uint64_t page_max;
	uint64_t in_flight;
	uint64_t delivered;
	uint64_t least_ns;
	uint64_t worst_ns;
	uint64_t rate[2];
	uint64_t next_ns;
	uint64_t period_ns;
	uint64_t period_least_ns;
	bool queued;
};

/* The state of the flow when a request was sent, and the expected bytes of its response. */
struct flow_mark {
	uint64_t sent_ns;
	uint64_t delivered;
	uint32_t cost;
	bool queued;
};

uint64_t flow_window(const struct flow *f);

/* The size of the next page. */
uint32_t flow_page(const struct flow *f);

/* Is there space in the window for a response of @cost bytes? */
bool flow_admits(const struct flow *f, uint32_t cost);

struct flow_mark flow_sent(struct flow *f, uint32_t cost, uint64_t now_ns);
void flow_received(struct flow *f, const struct flow_mark *mark, uint64_t bytes, uint64_t now_ns);

#endif
