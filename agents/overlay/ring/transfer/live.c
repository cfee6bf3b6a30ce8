// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The chunks of a transfer source. While the target copies, the range accepts writes, and the
 * source logs the keys that change after they were sent. Chunks of changed keys alternate with
 * pages of the range. The range is frozen only to empty the log and send the last page.
 */
#include <overlay/ring/stream/source.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>

/* The backlog that is worth a chunk, and the one at which changes go before pages. */
#define BACKLOG_BATCH  512
#define BACKLOG_URGENT 4096
/* Chunks of changes after which a page is sent anyway, so that the transfer ends. */
#define RUN_MAX	       8
/* An entry of the log is the length of the key, the weight of its record, and the key. */
#define ENTRY_HEAD     4

static struct bytes entry_key(const struct ring_live *l, size_t pos)
{
	return bytes_of(l->log.data + pos + ENTRY_HEAD, be16_load(l->log.data + pos));
}

/* Is the entry at @position for @key, and is its record still to be read? */
static bool entry_covers(const struct ring_live *l, uint64_t position, struct bytes key)
{
	return position >= (MUTANT(ring_live_read_entry_reused) ? l->applied : l->read) &&
	       position < l->applied + l->log.len &&
	       bytes_eq(entry_key(l, position - l->applied), key);
}

static bool live_written_now(const struct ring *ring, struct bytes key)
{
	const struct ring_give *g = &ring->give;
	struct bytes client = bytes_of(key.data + 2, key.len - 2);

	return g->active && g->live.on && !g->live.closed && key.data[1] == g->t.arc.class &&
	       ring_arc_has(&g->t.arc, client) &&
	       bytes_cmp(client, ring_key_bytes(&g->live.sent)) < 0;
}

/* A transaction writes a record two or three times, and one entry usually serves for all. */
static void live_written(void *ctx, struct bytes stored, uint32_t weight)
{
	struct bytes key = bytes_of(stored.data + 2, stored.len - 2);
	struct ring *ring = ctx;
	struct ring_live *l = &ring->give.live;
	uint64_t *slot;
	uint8_t *at;

	if (!live_written_now(ring, stored) || MUTANT(ring_live_changes_lost))
		return;
	slot = &l->slot[crc32c(0, key.data, key.len) % RING_LIVE_SLOTS];
	if (entry_covers(l, *slot, key))
		return;
	*slot = l->applied + l->log.len;
	at = buf_reserve(&l->log, ENTRY_HEAD + key.len);
	if (!at) {
		ring_give_abort(ring);
		return;
	}
	be16_store(at, (uint16_t)key.len);
	be16_store(at + 2, (uint16_t)weight);
	memcpy(at + ENTRY_HEAD, key.data, key.len);
	l->backlog += weight;
	/* The target does not keep up. */
	if (l->log.len > l->log.cap / 2)
		l->frozen = true;
}

/* A transfer is offered. It stays frozen for a target that cannot take changes. */
void ring_live_offer(struct ring *ring)
{
	ring->give.live = (struct ring_live){ .frozen = true,
					      .log = buf_of(ring->live_mem, RING_LIVE_LOG_MAX) };
}

/* Read the current records of the next logged keys. Return: 0 or -EIO. */
static int changes_fill(struct copy_job *job)
{
	struct ring *ring = job->ring;
	struct ring_live *l = &ring->give.live;
	struct buf records = buf_of(ring->page.mem, PAGE_ROOM);
	struct page *p = &ring->page;
	uint8_t mem[PAGE_KEY_MAX];
	size_t first = job->page.changes - l->applied, pos = first;

	p->n = 0;
	while (pos < l->log.len && p->n < PAGE_ITEMS_MAX) {
		struct bytes key = entry_key(l, pos);
		size_t had = records.len;
		int err = store_get(ring->store, page_key(ring->give.t.arc.class, key, mem),
				    &records);

		if (p->n &&
		    (err == -EMSGSIZE || pos - first + key.len + records.len > job->request.size))
			break;
		if (err && err != -ENOENT)
			return -EIO;
		p->item[p->n].key = key;
		p->item[p->n++].record = bytes_of(records.data + had, records.len - had);
		if (l->applied + pos == l->read) {
			l->backlog -= be16_load(l->log.data + pos + 2);
			l->read += ENTRY_HEAD + key.len;
		}
		pos += ENTRY_HEAD + key.len;
	}
	job->page.kind = WIRE_COPY_KIND_CHANGES;
	job->page.next = job->page.from;
	job->page.changes = l->applied + pos;
	return 0;
}

/* Would a vote for a range be cut in two? */
bool ring_live_guarded(struct ring *ring, const struct ring_arc *part)
{
	const struct ring_arc *mine = &ring->hard.arc;
	bool first = bytes_eq(ring_key_bytes(&part->start), ring_key_bytes(&mine->start));

	if (!ring->guard || part->class != mine->class || (first && part->open))
		return false;
	return ring->guard(ring->guard_ctx, ring_key_bytes(first ? &part->end : &part->start));
}

/* Return: false for a request that a later one has overtaken. */
static bool live_acknowledge(struct ring *ring, const struct wire_ring_pull *q)
{
	struct ring_live *l = &ring->give.live;
	uint64_t n = q->changes - l->applied;
	size_t pos = 0;

	if (!l->on && q->has_changes && zones_watch(ring->store, live_written, ring)) {
		l->on = true;
		l->frozen = false;
	}
	if (q->changes < l->applied || q->changes > l->read)
		return false;
	while (pos < n)
		pos += ENTRY_HEAD + entry_key(l, pos).len;
	if (pos != n)
		return false;
	memmove(l->log.data, l->log.data + n, l->log.len - n);
	l->log.len -= n;
	l->applied = q->changes;
	return true;
}

/* Bytes of the log after @position. */
static uint64_t log_after(const struct ring_live *l, uint64_t position)
{
	return l->applied + l->log.len - position;
}

static bool is_behind(const struct ring_live *l)
{
	return l->backlog >= BACKLOG_URGENT || log_after(l, l->read) >= l->log.cap / 8;
}

static bool changes_due(const struct ring_live *l, uint64_t position)
{
	if (l->frozen || position < l->read)
		return log_after(l, position);
	return is_behind(l) ? l->run < RUN_MAX : !l->run && l->backlog >= BACKLOG_BATCH;
}

/* The last page goes out frozen, after all changes. Until then it is read again for each request. */
static int last_page(struct copy_job *job)
{
	struct ring_live *l = &job->ring->give.live;
	struct wire_copy_page *page = &job->page;

	if (job->request.hold && !l->frozen) {
		page->kind = WIRE_COPY_KIND_HELD;
		return 0;
	}
	if (l->on && !l->closed) {
		l->frozen = !ring_live_guarded(job->ring, &job->ring->give.t.arc);
		page->busy = !l->frozen;
		if (!l->frozen || log_after(l, page->changes))
			return changes_fill(job);
	}
	l->closed = true;
	page->last = true;
	page->next.len = 0;
	return 0;
}

/*
 * Put the items of the next chunk into the ring's page, and describe it in @job.
 * Return: 0, -EALREADY if the request needs no answer, or -EIO.
 */
int ring_live_chunk(struct copy_job *job, const struct wire_ring_pull *q)
{
	bool ranges = job->request.kind == WIRE_COPY_KIND_RANGES;
	struct wire_copy_page *page = &job->page;
	struct ring *ring = job->ring;
	struct ring_live *l = &ring->give.live;

	if (!live_acknowledge(ring, q) || page->changes < l->applied || page->changes > l->read)
		return -EALREADY;
	l->run = !ranges && changes_due(l, page->changes) ? l->run + 1 : 0;
	/* Changes must keep up with the writers, or the range is frozen. */
	page->busy = !l->frozen && !l->run && !is_behind(l) && ring_busy(ring);
	if (l->run)
		return changes_fill(job);
	if (copy_job_read(job, &ring->give.t.arc))
		return -EIO;
	if (ranges)
		return 0;
	if (!ring->page.more)
		return last_page(job);
	if (bytes_cmp(page->next, ring_key_bytes(&l->sent)) > 0)
		l->sent = ring->page.next;
	return 0;
}
