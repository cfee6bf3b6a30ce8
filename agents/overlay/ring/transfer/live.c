// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The chunks of a transfer source. While the target copies, the range accepts writes, and the
 * source logs the keys that change after they were sent. Chunks of changed keys alternate with
 * pages of the range. The range is frozen only to empty the log and send the last page.
 */
#include <overlay/ring/ring_priv.h>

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

/* Read the current records of the first logged keys. Return: 0 or -EIO. */
static int changes_fill(struct ring *ring, struct wire_ring_chunk *a)
{
	struct ring_live *l = &ring->give.live;
	struct buf records = buf_of(ring->page.mem, PAGE_ROOM);
	struct page *p = &ring->page;
	uint8_t mem[PAGE_KEY_MAX];
	size_t pos = 0;

	p->n = 0;
	while (pos < l->log.len && p->n < PAGE_ITEMS_MAX) {
		struct bytes key = entry_key(l, pos);
		size_t had = records.len;
		int err = store_get(ring->store, page_key(ring->give.t.arc.class, key, mem),
				    &records);

		if (p->n && (err == -EMSGSIZE || pos + key.len + records.len > ring->cfg.chunk_max))
			break;
		if (err && err != -ENOENT)
			return -EIO;
		p->item[p->n].key = key;
		p->item[p->n++].record = bytes_of(records.data + had, records.len - had);
		pos += ENTRY_HEAD + key.len;
	}
	a->changes = l->applied + pos;
	l->read = a->changes > l->read ? a->changes : l->read;
	return 0;
}

/* Would a vote for a range be cut in two? */
static bool live_guarded(struct ring *ring)
{
	const struct ring_arc *part = &ring->give.t.arc, *mine = &ring->hard.arc;
	bool first = bytes_eq(ring_key_bytes(&part->start), ring_key_bytes(&mine->start));

	if (!ring->guard || part->class != mine->class || (first && part->open))
		return false;
	return ring->guard(ring->guard_ctx, ring_key_bytes(first ? &part->end : &part->start));
}

/* Return: false for a request that a later one has overtaken. */
static bool live_acknowledge(struct ring *ring, const struct wire_ring_pull *q)
{
	struct ring_live *l = &ring->give.live;
	uint64_t n = q->changes - l->applied, weight = 0;
	size_t pos = 0;

	if (!l->on && q->has_changes && zones_watch(ring->store, live_written, ring)) {
		l->on = true;
		l->frozen = false;
	}
	if (q->changes < l->applied || q->changes > l->read)
		return false;
	for (; pos < n; pos += ENTRY_HEAD + entry_key(l, pos).len)
		weight += be16_load(l->log.data + pos + 2);
	if (pos != n)
		return false;
	l->backlog -= weight;
	memmove(l->log.data, l->log.data + n, l->log.len - n);
	l->log.len -= n;
	l->applied = q->changes;
	return true;
}

static bool is_behind(const struct ring_live *l)
{
	return l->backlog >= BACKLOG_URGENT || l->log.len >= l->log.cap / 8;
}

static bool changes_due(const struct ring_live *l)
{
	if (l->frozen)
		return l->log.len;
	return is_behind(l) ? l->run < RUN_MAX : !l->run && l->backlog >= BACKLOG_BATCH;
}

/*
 * Put the items of the next chunk into the ring's page, and say in @a how the transfer continues.
 * Return: 0, -EALREADY if the request needs no answer, or -EIO.
 */
int ring_live_chunk(struct ring *ring, const struct wire_ring_pull *q, struct wire_ring_chunk *a)
{
	const struct ring_arc *arc = &ring->give.t.arc;
	struct ring_live *l = &ring->give.live;
	struct page *p = &ring->page;

	if (!live_acknowledge(ring, q))
		return -EALREADY;
	a->has_changes = l->on;
	a->changes = l->applied;
	a->has_next = true;
	a->next = q->from;
	l->run = changes_due(l) ? l->run + 1 : 0;
	/* Changes must keep up with the writers, or the range is frozen. */
	a->busy = !l->frozen && !l->run && !is_behind(l) && ring_busy(ring);
	if (l->run)
		return changes_fill(ring, a);
	if (page_fill(p, ring->store, arc->class, q->from, ring_key_bytes(&arc->end), arc->open,
		      PAGE_TRANSFER_ITEMS, ring->cfg.chunk_max))
		return -EIO;
	if (p->more) {
		a->next = ring_key_bytes(&p->next);
		if (bytes_cmp(a->next, ring_key_bytes(&l->sent)) > 0)
			l->sent = p->next;
		return 0;
	}
	/* The last page goes out frozen, after all changes. The target asks for it again. */
	if (l->on && !l->closed) {
		l->frozen = !live_guarded(ring);
		a->busy = !l->frozen;
		if (!l->frozen || l->log.len)
			return changes_fill(ring, a);
	}
	l->closed = true;
	a->has_next = false;
	return 0;
}
