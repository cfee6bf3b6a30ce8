// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The life of a stream at its target. Responses count only in the order of their requests. After
 * a gap the stream rewinds: it continues under a new id from the first key that is not stored.
 */
#include <overlay/ring/stream/stream_priv.h>

/* Measurements of a source are reused for this long. */
#define FLOW_VALID_NS (10 * ENV_SEC)
/* With a rate limit, the window holds at most this fraction of a second. */
#define RATE_DIV      4

static size_t window_max(const struct ring_config *cfg)
{
	return min_u64(FLOW_WINDOW_MAX, 20ULL * cfg->chunk_max);
}

static size_t spool_size(const struct ring_config *cfg)
{
	return 3 * window_max(cfg) + 2 * STREAM_PAGE_MAX;
}

/* Enough for the runs of several pages, however long their keys are. */
static size_t diffs_size(const struct ring_config *cfg)
{
	return 2 * (size_t)cfg->chunk_max + 8 * RING_KEY_MAX;
}

size_t ring_streams_size(const struct ring_config *cfg)
{
	return sizeof(struct ring_streams) + PAGE_ARENA_SIZE + spool_size(cfg) +
	       STREAMS * diffs_size(cfg) + 64;
}

void ring_streams_init(struct ring *ring, struct arena *arena)
{
	struct ring_streams *all = arena_alloc(arena, sizeof(*all));
	size_t size = spool_size(&ring->cfg);

	page_init(&all->scratch, arena);
	all->diffs_mem = arena_alloc(arena, STREAMS * diffs_size(&ring->cfg));
	all->spool.pages = buf_of(arena_alloc(arena, size), size);
	all->spool.timer = (struct env_timer){ .fire = stream_spool_drain, .ctx = ring };
	ring->streams = all;
}

const struct copy_counters *copy_counters(const struct ring *ring)
{
	return &ring->streams->count;
}

struct copy_stream *stream_at(struct ring *ring, uint32_t index)
{
	xassert(index < STREAMS);
	return &ring->streams->stream[index];
}

bool stream_complete(const struct copy_stream *s)
{
	return stream_all_covered(s) && (s->now.last || !s->task.growing) &&
	       (!s->now.diffs.queue.len || MUTANT(copy_ends_before_ranges));
}

bool stream_expects(const struct copy_stream *s, const struct env_peer *source, uint64_t id)
{
	return s->active && s->now.id == id && xos_id_eq(&s->task.source.id, &source->id) &&
	       !s->error && !stream_complete(s);
}

struct copy_stream *stream_find(struct ring *ring, const struct env_peer *source, uint64_t id)
{
	for (uint32_t i = 0; i < STREAMS; i++) {
		struct copy_stream *s = stream_at(ring, i);

		if (stream_expects(s, source, id))
			return s;
	}
	return NULL;
}

void stream_wake(struct copy_stream *s)
{
	if (s->active)
		env_timer_set(s->ring->env, &s->timer, 0);
}

void stream_stop(struct copy_stream *s)
{
	if (s->active)
		env_timer_cancel(s->ring->env, &s->timer);
	s->active = false;
}

void stream_fail(struct copy_stream *s, int err)
{
	s->ring->count.strange += err == -EBADMSG;
	s->error = err;
	stream_wake(s);
}

/* Return: the argument of stream_at(), or STREAMS for a stream in its user's memory. */
static uint32_t index_of(const struct copy_stream *s)
{
	uint32_t i = 0;

	while (i < STREAMS && s != stream_at(s->ring, i))
		i++;
	return i;
}

static void attempt_start(struct copy_stream *s)
{
	struct ring *ring = s->ring;
	size_t size = diffs_size(&ring->cfg), index = min_u64(index_of(s), STREAM_TRANSFER);

	xassert(index_of(s) < STREAMS || !stream_at(ring, STREAM_TRANSFER)->active);
	s->now = (struct stream_attempt){
		.id = ++ring->calls.seq,
		.salt = env_random(ring->env),
		.fill = 100,
		.at = s->task.range.start,
		.comparing = true,
		.diffs.queue = buf_of(ring->streams->diffs_mem + index * size, size),
	};
	s->flow.in_flight = 0;
	stream_wake(s);
}

/* A single request at a time makes progress even if the network reorders all messages. */
void stream_rewind(struct copy_stream *s)
{
	s->ring->streams->count.rewinds++;
	s->depth = 1;
	attempt_start(s);
}

static void stream_fire(void *ctx)
{
	struct copy_stream *s = ctx;
	struct ring *ring = s->ring;
	uint64_t wait_ns;
	int err;

	if (ring->state == RING_FAILED)
		return;
	if (s->error || (stream_complete(s) && ring->streams->spool.synced >= s->write)) {
		stream_stop(s);
		s->task.ops->ended(s, s->error);
		return;
	}
	err = stream_sync_overdue(ring) ? -ENOSPC : diffs_clear(s);
	if (err && err != -EAGAIN) {
		stream_fail(s, err);
	} else {
		/* The spool does not know the streams of users, so these poll while it is busy. */
		bool poll = err || (index_of(s) == STREAMS && stream_spool_busy(ring));

		wait_ns = min_u64(stream_request(s), poll ? STREAM_FULL_NS : UINT64_MAX);
		env_timer_set(ring->env, &s->timer, min_u64(wait_ns, stream_watch(s)));
	}
}

void stream_start(struct ring *ring, struct copy_stream *s, const struct stream_task *task)
{
	uint64_t now = env_now(ring->env);

	stream_stop(s);
	if (!xos_id_eq(&s->task.source.id, &task->source.id) || now - s->paged_ns > FLOW_VALID_NS) {
		s->flow = (struct flow){ 0 };
		s->streamed = false;
		s->gap_ns = 0;
	}
	s->flow.window_max = min_u64(window_max(&ring->cfg), task->rate / RATE_DIV ?: UINT64_MAX);
	s->flow.page_max = min_u64(ring->cfg.chunk_max, s->flow.window_max);
	s->ring = ring;
	s->task = *task;
	s->active = true;
	s->error = 0;
	s->depth = STREAM_SLOTS;
	s->timer = (struct env_timer){ .fire = stream_fire, .ctx = s };
	s->sent_ns = s->heard_ns = s->paged_ns = now;
	s->full_ns = s->horizon_full_ns = 0;
	attempt_start(s);
}

static void page_measure(struct copy_stream *s, const struct wire_copy_page *page)
{
	const struct stream_slot *slot = &s->slot[s->now.received++ % STREAM_SLOTS];
	uint64_t bytes = STREAM_OVERHEAD + page->items.len;

	s->paged_ns = s->heard_ns;
	s->now.bytes += bytes;
	s->ring->streams->count.received_bytes += page->items.len;
	flow_received(&s->flow, &slot->mark, bytes, s->heard_ns);
	if (slot->size && page->items.len) {
		uint64_t fill = 100 * bytes / slot->size + 1;

		s->now.fill = (uint32_t)max_u64(fill, (fill + s->now.fill) / 2);
	}
}

bool stream_receive(struct copy_stream *s, struct bytes attribute, struct wire_copy_page *page)
{
	struct stream_attempt *now = &s->now;

	s->heard_ns = env_now(s->ring->env);
	s->streamed = true;
	if (wire_set_decode(&wire_copy_page_set, attribute, page)) {
		stream_fail(s, -EBADMSG);
		return false;
	}
	if (page->sequence > now->received || page->kind == WIRE_COPY_KIND_BROKEN) {
		stream_rewind(s);
		return false;
	}
	if (page->kind == WIRE_COPY_KIND_PROBE || page->sequence < now->received ||
	    now->received == now->sent)
		return false;
	page_measure(s, page);
	return true;
}
