/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Invariants of the copies of key ranges. They hold between events. */
#ifndef _XOS_OVERLAY_RING_STREAM_TESTS_INVARIANTS_H
#define _XOS_OVERLAY_RING_STREAM_TESTS_INVARIANTS_H

#include <overlay/ring/ring_priv.h>
#include <overlay/ring/stream/stream_priv.h>

/* The window holds exactly the requests that have no response yet. */
static inline void stream_check(const struct copy_stream *s)
{
	const struct stream_attempt *a = &s->now;
	uint64_t bytes = 0;

	xassert(env_timer_armed(&s->timer) == s->active);
	if (!s->active)
		return;
	xassert(a->applied <= a->received && a->received <= a->sent);
	xassert(a->sent - a->applied <= s->depth && s->depth <= STREAM_SLOTS);
	for (uint32_t i = a->received; i < a->sent; i++)
		bytes += s->slot[i % STREAM_SLOTS].mark.cost;
	xassert(bytes == s->flow.in_flight && s->write <= s->ring->streams->spool.submitted);
	xassert(a->diffs.requested <= a->diffs.ready && a->diffs.ready <= a->diffs.queue.len);
}

/* A page in the spool waits for a write or for the timer. */
static inline void streams_check_spool(const struct stream_spool *s)
{
	uint64_t bytes = 0;

	xassert(s->submitted - s->synced <= STREAM_WRITES);
	for (uint64_t i = s->synced; i < s->submitted; i++)
		bytes += s->write[i % STREAM_WRITES].bytes;
	xassert(bytes == s->unsynced);
	if (s->head < s->pages.len)
		xassert(s->synced < s->submitted || env_timer_armed(&s->timer));
	else
		xassert(!s->head && !s->items_done);
}

static inline void streams_check(const struct ring *ring)
{
	const struct changelog *log = &ring->streams->log;

	if (ring->state == RING_FAILED)
		return;
	streams_check_spool(&ring->streams->spool);
	for (uint32_t i = 0; i < STREAMS; i++)
		stream_check(&ring->streams->stream[i]);
	/* The log has overwritten nothing that a reader may still request. */
	for (const struct changelog_reader *r = log->reader; r < log->reader + log->reader_n; r++) {
		xassert(r->base <= r->applied && r->applied <= r->read && r->read <= log->read);
		xassert(log->read <= log->end && changelog_percent(log, r->applied) <= 100);
	}
}

#endif
