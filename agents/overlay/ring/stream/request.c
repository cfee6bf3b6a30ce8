// SPDX-License-Identifier: GPL-2.0-or-later
/* When the target of a stream sends which request, and when it gives the source up. */
#include <overlay/ring/stream/stream_priv.h>

#include <common/base/rate.h>

/* Bytes of records for one digest. The first minimises the traffic if 1 % of short records differ. */
#define RUN_BYTES	 512
#define RUN_FOLLOW_BYTES 2048
/* Bounds of the time without a request after which a probe is sent. */
#define PROBE_MIN_NS	 (200 * ENV_MS)
#define PROBE_MAX_NS	 ENV_SEC
/* Both sides extend their timeouts by this many response times, up to a limit. */
#define PATIENCE_ROUNDS	 16
#define PATIENCE_MAX_NS	 (60 * ENV_SEC)
/* Time for one page from a source that responds to probes. */
#define PAGE_MAX_NS	 (120 * ENV_SEC)

static uint64_t extra_patience_ns(const struct copy_stream *s)
{
	uint64_t ns = max_u64(s->flow.worst_ns, ring_rtt_ns(s->ring, &s->task.source.addr));

	return min_u64(PATIENCE_ROUNDS * ns, PATIENCE_MAX_NS);
}

uint64_t stream_timeout_ns(const struct copy_stream *s)
{
	return s->task.patience_ns + extra_patience_ns(s);
}

static void request_send(struct copy_stream *s, struct bytes from, struct wire_copy_request *q)
{
	struct bytes encoded;

	q->sequence = s->now.sent;
	q->patience = (uint32_t)(extra_patience_ns(s) / ENV_MS);

	encoded = streams_encode(s->ring->streams, &wire_copy_request_set, q);
	s->sent_ns = env_now(s->ring->env);
	s->task.ops->send(s, from, encoded);
}

/* Return: false if the window has no space for a response of @cost bytes. */
static bool page_request(struct copy_stream *s, struct bytes from, struct wire_copy_request *q,
			 uint32_t cost)
{
	if (!flow_admits(&s->flow, cost))
		return false;
	request_send(s, from, q);
	s->requested_ns = s->sent_ns;
	if (s->now.sent == s->now.received)
		s->heard_ns = s->paged_ns = s->sent_ns;
	s->slot[s->now.sent++ % STREAM_SLOTS] =
		(struct stream_slot){ flow_sent(&s->flow, cost, s->sent_ns), q->size };
	return true;
}

static bool ranges_request(struct copy_stream *s)
{
	struct wire_copy_request q = { .kind = WIRE_COPY_KIND_RANGES, .has_ranges = true };
	struct ring_streams *all = s->ring->streams;
	uint32_t bytes;
	size_t end = diffs_select(s, &all->scratch, &bytes);

	q.ranges = streams_pack(all, &all->scratch);
	if (!all->scratch.n ||
	    !page_request(s, all->scratch.item[0].key, &q, STREAM_OVERHEAD + bytes))
		return false;
	all->count.ranges_fetched += all->scratch.n;
	s->now.diffs.requested = end;
	return true;
}

/* Return: the bytes of records for one digest, or 0 if the records themselves are needed. */
static uint32_t run_choose(struct copy_stream *s)
{
	uint32_t page = s->ring->cfg.chunk_max;

	if (s->task.mode == STREAM_TAIL)
		return 0;
	if (s->task.mode == STREAM_VERIFY)
		return page;
	if (s->task.mode == STREAM_FOLLOW)
		return RUN_FOLLOW_BYTES;
	if (s->now.comparing && !stream_has_records(s)) {
		s->now.comparing = false;
		s->now.fill = 100;
	}
	return s->now.comparing ? (uint32_t)min_u64(RUN_BYTES, page / 4 + 1) : 0;
}

bool stream_all_covered(const struct copy_stream *s)
{
	return s->now.last || !ring_arc_has(&s->task.range, ring_key_bytes(&s->now.at));
}

static bool next_request(struct copy_stream *s)
{
	struct wire_copy_request q = { .size = flow_page(&s->flow), .salt = s->now.salt };
	struct stream_attempt *now = &s->now;
	bool drained = now->applied == now->sent;

	if (stream_all_covered(s) || (!drained && (now->idle || now->held)))
		return false;
	now->released |= now->held;
	now->held = false;
	/* A mostly idle stream has measured no rate, and clients may be waiting for its end. */
	if (s->task.mode == STREAM_TAIL)
		q.size = (uint32_t)s->flow.page_max;
	q.run = run_choose(s);
	q.has_run = q.has_salt = q.run;
	q.kind = q.run ? WIRE_COPY_KIND_DIGESTS : WIRE_COPY_KIND_RECORDS;
	q.hold = !drained && !now->released && (q.run || now->diffs.queue.len);
	/* Pages exceed their size if the records are long. Only the source knows that in time. */
	q.credit = now->bytes + q.size + min_u64(2 * flow_window(&s->flow), FLOW_WINDOW_MAX);
	return page_request(s, ring_key_bytes(&now->at), &q,
			    (uint32_t)min_u64((uint64_t)q.size * now->fill / 100, PAGE_ROOM));
}

static bool may_request(const struct copy_stream *s)
{
	const struct stream_spool *spool = &s->ring->streams->spool;
	const struct stream_attempt *now = &s->now;
	uint32_t depth = now->received ? s->depth : 1;

	return now->sent - now->applied < depth &&
	       spool->pages.len - spool->head <= s->flow.window_max / 2;
}

/* Fill the window. Return: the time after which a pause ends, or UINT64_MAX. */
uint64_t stream_request(struct copy_stream *s)
{
	const struct stream_diffs *d = &s->now.diffs;

	while (may_request(s)) {
		uint64_t now = env_now(s->ring->env), wait_ns = rate_wait_ns(s->due_ns, now);
		uint64_t due_ns = max_u64(s->requested_ns + s->gap_ns, s->flow.next_ns);

		if (wait_ns || now < due_ns)
			return wait_ns ?: due_ns - now;
		if (!(d->requested < d->queue.len ? ranges_request(s) : next_request(s)))
			break;
	}
	return UINT64_MAX;
}

/*
 * A late page is not requested again, which would add to the load of a slow link. The response to
 * a probe follows it, and so shows whether it was lost. Return: the time until the next call.
 */
uint64_t stream_watch(struct copy_stream *s)
{
	uint64_t now = env_now(s->ring->env), every_ns = 2 * s->flow.worst_ns;
	struct wire_copy_request q = { .kind = WIRE_COPY_KIND_PROBE };
	bool waiting = s->now.sent != s->now.received && !stream_complete(s);

	if (waiting &&
	    (now - s->heard_ns >= stream_timeout_ns(s) || now - s->paged_ns >= PAGE_MAX_NS)) {
		s->error = -ETIMEDOUT;
		return 0;
	}
	if (s->streamed)
		every_ns = min_u64(max_u64(every_ns, PROBE_MIN_NS), PROBE_MAX_NS);
	else
		every_ns = max_u64(every_ns, max_u64(PROBE_MAX_NS, (now - s->paged_ns) / 2));
	if (now < s->sent_ns + every_ns)
		return min_u64(s->sent_ns + every_ns - now, PROBE_MAX_NS);
	if (waiting || s->streamed)
		request_send(s, ring_key_bytes(&s->task.range.start), &q);
	return min_u64(every_ns, PROBE_MAX_NS);
}
