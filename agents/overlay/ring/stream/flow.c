// SPDX-License-Identifier: GPL-2.0-or-later
#include <overlay/ring/stream/flow.h>

#include <common/base/minmax.h>
#include <common/env/env.h>

#define WINDOW_MIN     4096
#define WINDOW_INITIAL 32768
/* The first page has this size, so that its time is mostly the round trip. */
#define PAGE_MIN       2048
/* A page should occupy the link for this long. */
#define PAGE_NS	       (40 * ENV_MS)
/* The allowance for queueing is one round trip, within these bounds. */
#define QUEUE_MIN_NS   (10 * ENV_MS)
#define QUEUE_MAX_NS   (100 * ENV_MS)
/* Time between requests, if a round trip has enough of it. */
#define SPACING_NS     ENV_MS
#define PERIOD_ROUNDS  3

/* The response time at which the window is stable. */
static uint64_t target_ns(const struct flow *f)
{
	return f->least_ns + min_u64(max_u64(f->least_ns, QUEUE_MIN_NS), QUEUE_MAX_NS);
}

static uint64_t bytes_in(const struct flow *f, uint64_t ns)
{
	return max_u64(f->rate[0], f->rate[1]) * (ns / ENV_MS) / 1000;
}

static bool starting(const struct flow *f)
{
	return f->delivered && f->delivered < WINDOW_INITIAL / 2;
}

uint64_t flow_window(const struct flow *f)
{
	uint64_t least = starting(f) ? WINDOW_INITIAL : WINDOW_MIN;

	return min_u64(max_u64(bytes_in(f, target_ns(f)), least), f->window_max);
}

uint32_t flow_page(const struct flow *f)
{
	uint64_t size = starting(f) ? WINDOW_INITIAL / 4 : max_u64(bytes_in(f, PAGE_NS), PAGE_MIN);

	return (uint32_t)min_u64(size, f->page_max);
}

/* Most of a page may exceed the window. Otherwise a window of one long record could not grow. */
bool flow_admits(const struct flow *f, uint32_t cost)
{
	return !f->in_flight || f->in_flight + cost / 8 <= flow_window(f);
}

struct flow_mark flow_sent(struct flow *f, uint32_t cost, uint64_t now_ns)
{
	struct flow_mark mark = { now_ns, f->delivered, cost, f->in_flight > WINDOW_MIN };
	uint64_t share_ns = f->least_ns * min_u64(cost, flow_window(f)) / flow_window(f);

	/* Responses to simultaneous requests would travel as one batch, and arrive only at its end. */
	f->next_ns = share_ns < 4 * SPACING_NS ? 0 : now_ns + SPACING_NS;
	f->in_flight += cost;
	return mark;
}

static void period_next(struct flow *f, uint64_t now_ns)
{
	/* The copy has caused no queueing, so a longer time means that the path has changed. */
	if (!f->queued && f->period_least_ns)
		f->least_ns = f->period_least_ns;
	f->rate[1] = f->rate[0];
	f->rate[0] = 0;
	f->period_ns = now_ns;
	f->period_least_ns = 0;
	f->queued = false;
}

void flow_received(struct flow *f, const struct flow_mark *mark, uint64_t bytes, uint64_t now_ns)
{
	uint64_t ns = max_u64(now_ns - mark->sent_ns, 1000);

	if (now_ns - f->period_ns > PERIOD_ROUNDS * max_u64(target_ns(f), ns))
		period_next(f, now_ns);
	f->in_flight -= mark->cost;
	f->delivered += bytes;
	f->queued |= mark->queued;
	f->least_ns = min_u64(f->least_ns ?: ns, ns);
	f->period_least_ns = min_u64(f->period_least_ns ?: ns, ns);
	f->worst_ns = max_u64(ns, f->worst_ns - f->worst_ns / 16);
	f->rate[0] = max_u64(f->rate[0], (f->delivered - mark->delivered) * ENV_SEC / ns);
}
