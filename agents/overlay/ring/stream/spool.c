// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Processes the pages of all streams in the order of their arrival. A whole window may arrive at
 * once, which is more than the store accepts, so pages wait in a buffer.
 */
#include <overlay/ring/stream/stream_priv.h>

#include <common/base/rate.h>

/* Leaves half of the store's log buffer to clients. */
#define UNSYNCED_MAX (768UL * 1024)
/* All streams fail if a write is not durable after this time. */
#define SYNC_MAX_NS  (30 * ENV_SEC)
/* The time of a write, until one has been measured. */
#define SYNC_NS	     ENV_MS
/* Pause between requests to a source that waits for a vote to end. */
#define POLL_NS	     (2 * ENV_MS)
/* Pause of STREAM_TAIL at the end of the log. */
#define TAIL_NS	     (5 * ENV_MS)

/* Precedes an encoded copy-page. */
struct spooled {
	struct copy_stream *stream;
	uint64_t id;
	size_t len;
};

/* --- writing ----------------------------------------------------------------------- */

static void write_done(void *ctx, int status)
{
	struct ring *ring = ctx;
	struct stream_spool *spool = &ring->streams->spool;
	const struct stream_write *w = &spool->write[spool->synced++ % STREAM_WRITES];

	spool->unsynced -= w->bytes;
	spool->sync_ns = env_now(ring->env) - w->start_ns;
	if (status)
		ring_fail(ring, "copied items could not be stored");
	env_timer_set(ring->env, &spool->timer, 0);
}

bool stream_may_write(const struct ring *ring)
{
	const struct stream_spool *spool = &ring->streams->spool;

	return spool->submitted - spool->synced < STREAM_WRITES && spool->unsynced < UNSYNCED_MAX;
}

bool stream_spool_busy(const struct ring *ring)
{
	const struct stream_spool *spool = &ring->streams->spool;

	return spool->synced < spool->submitted || spool->head < spool->pages.len;
}

uint64_t stream_write_next(const struct ring *ring)
{
	return ring->streams->spool.submitted + 1;
}

bool stream_write_pending(const struct ring *ring, uint64_t write)
{
	return ring->streams->spool.synced < min_u64(write, ring->streams->spool.submitted);
}

bool stream_sync_overdue(const struct ring *ring)
{
	const struct stream_spool *spool = &ring->streams->spool;
	const struct stream_write *oldest = &spool->write[spool->synced % STREAM_WRITES];

	return spool->synced != spool->submitted &&
	       env_now(ring->env) - oldest->start_ns >= SYNC_MAX_NS;
}

/* The store has refused a write. *@since_ns is the time of the first refusal in a row, or 0. */
static bool may_retry(const struct copy_stream *s, uint64_t *since_ns)
{
	uint64_t now = env_now(s->ring->env);

	*since_ns = *since_ns ?: now;
	return now - *since_ns < s->task.full_max_ns;
}

/* Submit the first @n operations of the ring. Return: 0, -EAGAIN, -ENOSPC or -EIO. */
int stream_write(struct copy_stream *s, uint32_t n)
{
	struct ring *ring = s->ring;
	struct stream_spool *spool = &ring->streams->spool;
	struct stream_write *w = &spool->write[spool->submitted % STREAM_WRITES];
	int err;

	xassert(stream_may_write(ring));
	if (!n)
		return 0;
	*w = (struct stream_write){ { .done = write_done, .ctx = ring }, 0, env_now(ring->env) };
	err = store_submit(ring->store, ring->ops, n, &w->ticket);
	if (err == -ENOSPC)
		return may_retry(s, &s->full_ns) ? -EAGAIN : -ENOSPC;
	if (err)
		return -EIO;
	for (uint32_t i = 0; i < n; i++)
		w->bytes += ring->ops[i].key.len + ring->ops[i].value.len;
	s->full_ns = 0;
	spool->unsynced += w->bytes;
	spool->submitted++;
	return 0;
}

/* Merge the value of @op into @values. Return: 1, 0 if nothing changes, -EMSGSIZE or -EIO. */
static int op_merge(struct copy_stream *s, struct store_op *op, struct buf *values)
{
	struct buf out = buf_of(values->data + values->len, values->cap - values->len);
	struct buf have = buf_of(s->ring->merge_mem, PAGE_RECORD_MAX);
	int err = s->task.mode == STREAM_REPLACE ? 0 : store_get(s->ring->store, op->key, &have);

	if (err && err != -ENOENT)
		return -EIO;
	if (s->task.update)
		err = s->task.update(s, bytes_of(op->key.data + 2, op->key.len - 2),
				     buf_bytes(&have), op->value, &out);
	else
		err = s->task.ops->merge(s, buf_bytes(&have), op->value, &out);
	if (err)
		return err == -EMSGSIZE || err == -ENOBUFS ? -EMSGSIZE : -EIO;
	if (s->task.update ? !out.len : bytes_eq(buf_bytes(&have), buf_bytes(&out)))
		return 0;
	values->len += out.len;
	*op = (struct store_op){ .key = op->key, .value = buf_bytes(&out) };
	return 1;
}

/* Write a batch of the items from *@done on. Return: as stream_write(). */
static int batch_store(struct copy_stream *s, const struct page *items, uint32_t *done)
{
	struct ring *ring = s->ring;
	struct buf values = buf_of(ring->merge_mem + PAGE_RECORD_MAX, PAGE_ROOM);
	struct buf keys = buf_of(ring->page.mem, PAGE_ROOM);
	uint32_t i, n = 0;
	int err;

	for (i = *done; i < items->n; i++) {
		const struct page_item *it = &items->item[i];
		uint8_t *key = buf_reserve(&keys, it->key.len + 2);

		if (!key)
			break;
		ring->ops[n] =
			(struct store_op){ .key = page_key(s->task.range.class, it->key, key),
					   .value = it->record,
					   .del = !it->record.len };
		err = s->task.ops->merge || s->task.update ? op_merge(s, &ring->ops[n], &values) :
							     1;
		if (err == -EMSGSIZE && n)
			break;
		if (err < 0)
			return -EIO;
		n += (uint32_t)err;
	}
	err = stream_write(s, n);
	if (!err) {
		*done = i;
		*s->task.stored += n;
	}
	return err;
}

static int items_store(struct copy_stream *s, const struct page *items)
{
	uint32_t *done = &s->ring->streams->spool.items_done;
	int err = 0;

	while (!err && *done < items->n)
		err = stream_may_write(s->ring) ? batch_store(s, items, done) : -EAGAIN;
	return err;
}

/* --- pages ------------------------------------------------------------------------- */

/* A source may have lost its cursor and made another one from duplicates of old requests. */
static bool page_continues(const struct copy_stream *s, const struct wire_copy_page *page)
{
	const struct stream_attempt *now = &s->now;

	if (page->changes_from != s->task.changes)
		return false;
	if (page->kind == WIRE_COPY_KIND_RANGES)
		return now->diffs.requested && bytes_eq(page->from, diffs_first(&now->diffs));
	return !stream_page_covers(page) || MUTANT(copy_page_unchecked) ||
	       (!now->last && bytes_eq(page->from, ring_key_bytes(&now->at)));
}

static struct bytes page_end(const struct copy_stream *s, const struct wire_copy_page *page)
{
	struct bytes end = range_end(&s->task.range);

	return stream_page_covers(page) && page->next.len && key_before(page->next, end) ?
		       page->next :
		       end;
}

static bool keys_valid(const struct copy_stream *s, const struct wire_copy_page *page,
		       const struct page *items)
{
	bool covers = stream_page_covers(page);
	struct bytes from = covers ? page->from : ring_key_bytes(&s->task.first);
	struct bytes end = page_end(s, page);

	for (uint32_t i = 0; i < items->n; i++) {
		if (bytes_cmp(items->item[i].key, from) < 0 || !key_before(items->item[i].key, end))
			return false;
	}
	return !covers || (key_before(from, end) && s->task.mode != STREAM_TAIL);
}

/* Everything before @key is stored. */
static void range_advance(struct copy_stream *s, struct bytes key)
{
	if (bytes_cmp(key, ring_key_bytes(&s->task.range.start)) <= 0)
		return;
	ring_key_set(&s->task.range.start, key);
	s->depth += s->depth < STREAM_SLOTS;
	if (s->task.ops->advanced)
		s->task.ops->advanced(s);
}

/* Return: 0, or -EPIPE if the source has sent only a part of the requested ranges. */
static int position_advance(struct copy_stream *s, const struct wire_copy_page *page)
{
	struct stream_attempt *now = &s->now;

	now->applied++;
	if (page->kind != WIRE_COPY_KIND_RANGES)
		now->idle = page->kind == WIRE_COPY_KIND_CHANGES ? !page->items.len : !page->full;
	now->held |= page->kind == WIRE_COPY_KIND_HELD;
	s->task.changes = page->changes;
	s->write = s->ring->streams->spool.submitted;
	if (page->kind == WIRE_COPY_KIND_RANGES) {
		if (!page->last && !MUTANT(copy_partial_ranges_accepted)) {
			range_advance(s, page->next);
			return -EPIPE;
		}
		diffs_remove(&now->diffs, page->next);
	} else if (stream_page_covers(page)) {
		now->at_end = !page->next.len || MUTANT(ring_copy_skips_tail);
		now->last = page->last || now->at_end;
		if (!now->at_end)
			ring_key_set(&now->at, page->next);
	} else if (s->task.mode == STREAM_TAIL) {
		now->last = page->last;
		now->idle = !page->full;
		s->depth += page->full && s->depth < STREAM_SLOTS;
	}
	range_advance(s, now->diffs.queue.len && !MUTANT(copy_rewind_skips_ranges) ?
				 diffs_first(&now->diffs) :
				 ring_key_bytes(&now->at));
	return 0;
}

/* The time that both nodes have worked on a page determines the pause; its round trip does not. */
static void pace(struct copy_stream *s, const struct wire_copy_page *page, uint64_t start_ns)
{
	const struct ring_streams *all = s->ring->streams;
	const struct page *items = &all->scratch;
	uint64_t now = env_now(s->ring->env), ns = now - start_ns + page->service * 1000ULL;
	uint64_t percent = max_u64(100 * items->len / s->ring->cfg.chunk_max,
				   100 * items->n / PAGE_TRANSFER_ITEMS);

	if (s->task.mode == STREAM_TAIL) {
		s->gap_ns = page->full ? 0 : TAIL_NS;
		return;
	}
	/* Writers wait for the changes that a stream merges, so the limit would apply to them. */
	if (page->kind != WIRE_COPY_KIND_CHANGES || s->task.mode == STREAM_REPLACE)
		rate_take(&s->due_ns, now, items->len, s->task.rate);
	s->ring->count.move_waits += rate_wait_ns(s->due_ns, now) != 0;
	if (page->kind != WIRE_COPY_KIND_DIGESTS)
		ns += (all->spool.sync_ns ?: SYNC_NS) * min_u64(percent, 100) / 100;
	if (page->busy && items->n)
		s->gap_ns = ring_yield_ns(items, ns, s->task.yield_percent);
	else if (page->busy)
		s->gap_ns = POLL_NS;
	else if (items->n)
		s->gap_ns /= 2;
}

/* Return: 0; -EAGAIN call again later; -EPIPE or -ENOBUFS rewind; else the stream fails. */
static int page_process(struct copy_stream *s, struct bytes encoded)
{
	struct page *items = &s->ring->streams->scratch;
	uint64_t start_ns = env_now(s->ring->env);
	struct wire_copy_page page;
	int err = 0;

	if (wire_set_decode(&wire_copy_page_set, encoded, &page) || page_unpack(items, page.items))
		return -EBADMSG;
	if (!page_continues(s, &page))
		return -EPIPE;
	if (!keys_valid(s, &page, items))
		return -EBADMSG;
	if (s->task.mode != STREAM_VERIFY)
		err = page.kind == WIRE_COPY_KIND_DIGESTS ?
			      stream_compare(s, items, page_end(s, &page)) :
			      items_store(s, items);
	if (err)
		return err;
	pace(s, &page, start_ns);
	return position_advance(s, &page);
}

static void error_handle(struct copy_stream *s, int err)
{
	s->ring->streams->count.buffer_full += err == -ENOBUFS;
	if (err == -EPIPE || err == -ENOBUFS)
		stream_rewind(s);
	else if (err)
		stream_fail(s, err);
}

void stream_spool_drain(void *ctx)
{
	struct ring *ring = ctx;
	struct stream_spool *spool = &ring->streams->spool;

	while (spool->head < spool->pages.len && ring->state != RING_FAILED &&
	       stream_may_write(ring)) {
		const uint8_t *at = spool->pages.data + spool->head;
		struct spooled e;
		int err = 0;

		memcpy(&e, at, sizeof(e));
		if (stream_expects(e.stream, &e.stream->task.source, e.id))
			err = page_process(e.stream, bytes_of(at + sizeof(e), e.len));
		if (err == -EAGAIN) {
			env_timer_set(ring->env, &spool->timer, STREAM_FULL_NS);
			break;
		}
		error_handle(e.stream, err);
		stream_wake(e.stream);
		spool->head += sizeof(e) + e.len;
		spool->items_done = 0;
	}
	/* Moves no more bytes than were processed. */
	if (spool->head >= spool->pages.len - spool->head) {
		spool->pages.len -= spool->head;
		memmove(spool->pages.data, spool->pages.data + spool->head, spool->pages.len);
		spool->head = 0;
	}
	for (uint32_t i = 0; i < STREAMS; i++)
		stream_wake(stream_at(ring, i));
}

/* Return: 0, -ENOBUFS to request the page again, -ENOSPC or -EIO. */
static int horizon_store(struct copy_stream *s, struct bytes horizon)
{
	int err;

	if (s->task.mode == STREAM_VERIFY || !horizon.len)
		return 0;
	err = ring_horizon_adopt(s->ring, horizon);
	if (err == -ENOSPC)
		return may_retry(s, &s->horizon_full_ns) ? -ENOBUFS : -ENOSPC;
	s->horizon_full_ns = 0;
	return err ? -EIO : 0;
}

void stream_accept(struct copy_stream *s, const struct wire_copy_page *page, struct bytes horizon)
{
	struct ring_streams *all = s->ring->streams;
	struct bytes encoded = streams_encode(all, &wire_copy_page_set, page);
	int err = horizon_store(s, horizon);
	struct spooled e = { s, s->now.id, encoded.len };
	uint8_t *at = err ? NULL : buf_reserve(&all->spool.pages, sizeof(e) + e.len);

	if (!at) {
		s->gap_ns = max_u64(s->gap_ns, STREAM_FULL_NS);
		error_handle(s, err ?: -ENOBUFS);
		return;
	}
	memcpy(at, &e, sizeof(e));
	memcpy(at + sizeof(e), encoded.data, e.len);
	stream_spool_drain(s->ring);
}
