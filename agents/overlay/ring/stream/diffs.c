// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The queue of ranges whose digests differed. A stream that replaces records deletes the local ones
 * of a range before it requests the source's, so that no key survives that the source lacks.
 */
#include <overlay/ring/stream/stream_priv.h>

/* An entry is this, followed by the two keys. */
struct diff_head {
	uint32_t bytes;
	uint32_t count;
	uint16_t from_len;
	uint16_t to_len;
};

struct diff {
	struct diff_head head;
	struct bytes from;
	struct bytes to;
	/* Position of the next entry. */
	size_t next;
};

static struct diff diff_at(const struct stream_diffs *d, size_t pos)
{
	struct diff e;

	xassert(pos < d->queue.len);
	memcpy(&e.head, d->queue.data + pos, sizeof(e.head));
	e.from = bytes_of(d->queue.data + pos + sizeof(e.head), e.head.from_len);
	e.to = bytes_of(e.from.data + e.from.len, e.head.to_len);
	e.next = pos + sizeof(e.head) + e.from.len + e.to.len;
	return e;
}

/* @size: of the source's records. Return: 0 or -ENOBUFS. */
int diffs_add(struct copy_stream *s, struct bytes from, struct bytes to,
	      const struct stream_run *size)
{
	struct diff_head head = { size->bytes, size->count, (uint16_t)from.len, (uint16_t)to.len };
	struct buf *queue = &s->now.diffs.queue;

	if (queue->cap - queue->len < sizeof(head) + from.len + to.len)
		return -ENOBUFS;
	buf_append(queue, &head, sizeof(head));
	buf_append(queue, from.data, from.len);
	buf_append(queue, to.data, to.len);
	return 0;
}

struct bytes diffs_first(const struct stream_diffs *d)
{
	return diff_at(d, 0).from;
}

/* Remove the requested ranges that start before @end. */
void diffs_remove(struct stream_diffs *d, struct bytes end)
{
	size_t pos = 0;

	while (pos < d->requested && key_before(diff_at(d, pos).from, end))
		pos = diff_at(d, pos).next;
	memmove(d->queue.data, d->queue.data + pos, d->queue.len - pos);
	d->queue.len -= pos;
	d->requested -= pos;
	d->ready -= pos;
}

/*
 * Choose the ranges of the next request. They fill at most half of a page's capacity, because
 * they may have grown. Return: the position after them.
 */
size_t diffs_select(struct copy_stream *s, struct page *ranges, uint32_t *bytes)
{
	uint64_t most = min_u64(flow_page(&s->flow), PAGE_ROOM / 2);
	const struct stream_diffs *d = &s->now.diffs;
	size_t pos = d->requested;
	uint32_t count = 0;

	*bytes = 0;
	page_clear(ranges, 0, WIRE_COPY_RANGES_LEN - PACK_OVERHEAD);
	while (pos < d->ready) {
		struct diff e = diff_at(d, pos);

		count += e.head.count;
		if ((ranges->n && (*bytes + e.head.bytes > most || count > PAGE_ITEMS_MAX / 2)) ||
		    !page_append(ranges, e.from, e.to, PACK_OVERHEAD))
			break;
		*bytes += e.head.bytes;
		pos = e.next;
	}
	return pos;
}

static bool key_collect(void *keys, struct bytes key, struct bytes value)
{
	struct page *p = keys;

	/* The store key takes the place of the record. */
	return page_append(p, bytes_of(key.data + 2, key.len - 2), key, 0);
}

/* Prepare further ranges for their request, with one batch. Return: as stream_write(). */
int diffs_clear(struct copy_stream *s)
{
	struct stream_diffs *d = &s->now.diffs;
	struct bytes cleared = ring_key_bytes(&d->cleared);
	struct ring *ring = s->ring;
	struct page *keys = &ring->page;
	size_t pos = d->ready;
	int err;

	if (s->task.mode != STREAM_REPLACE || MUTANT(copy_keeps_surplus))
		d->ready = d->queue.len;
	if (d->ready == d->queue.len)
		return 0;
	if (!stream_may_write(ring))
		return -EAGAIN;
	page_clear(keys, 0, 0);
	while (pos < d->queue.len && !keys->more) {
		struct diff e = diff_at(d, pos);

		if (page_scan(ring->store, s->task.range.class,
			      bytes_cmp(cleared, e.from) > 0 ? cleared : e.from, e.to, !e.to.len,
			      key_collect, keys))
			return -EIO;
		if (!keys->more || MUTANT(copy_clears_one_batch))
			pos = e.next;
	}
	for (uint32_t i = 0; i < keys->n; i++)
		ring->ops[i] = (struct store_op){ .key = keys->item[i].record, .del = true };
	err = stream_write(s, keys->n);
	if (err)
		return err;
	d->ready = pos;
	if (keys->more)
		d->cleared = keys->next;
	return 0;
}
