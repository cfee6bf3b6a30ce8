// SPDX-License-Identifier: GPL-2.0-or-later
/* Compares a page of digests with the target's records, and queues the runs that differ. */
#include <overlay/ring/stream/stream_priv.h>

/**
 * struct comparison - a scan along the runs of a page
 * @s: the stream
 * @runs: the source's
 * @end: of the last one
 * @i: the current run
 * @local: the target's records in it so far
 * @differs: the run differs, whatever follows
 * @first: the runs from this one to before @i differ, and are not queued yet
 * @pending: their size at the source
 * @err: -ENOBUFS if the queue is full
 */
struct comparison {
	struct copy_stream *s;
	const struct page *runs;
	struct bytes end;
	uint32_t i;
	struct stream_run local;
	bool differs;
	uint32_t first;
	struct stream_run pending;
	int err;
};

static bool record_found(void *found, struct bytes key, struct bytes value)
{
	*(bool *)found = true;
	return false;
}

/* May the target have records among the keys that no page has covered? */
bool stream_has_records(struct copy_stream *s)
{
	const struct ring_arc *range = &s->task.range;
	bool found = false;

	return page_scan(s->ring->store, range->class, ring_key_bytes(&s->now.at), range_end(range),
			 range->open, record_found, &found) ||
	       found;
}

static struct bytes run_start(const struct comparison *c, uint32_t i)
{
	return i < c->runs->n ? c->runs->item[i].key : c->end;
}

static struct stream_run run_remote(const struct comparison *c)
{
	const uint8_t *at = c->runs->item[c->i].record.data;

	return (struct stream_run){ be64_load(at), be32_load(at + 8), be16_load(at + 12) };
}

static void pending_flush(struct comparison *c)
{
	if (c->first < c->i && !c->err)
		c->err = diffs_add(c->s, run_start(c, c->first), run_start(c, c->i), &c->pending);
	c->first = c->i;
	c->pending = (struct stream_run){ 0 };
}

static void run_end(struct comparison *c)
{
	struct stream_run remote = run_remote(c);

	if (!c->differs && c->local.count == remote.count && c->local.digest == remote.digest) {
		pending_flush(c);
		c->first++;
		c->s->ring->streams->count.items_matched += remote.count;
	} else {
		if (c->pending.bytes + remote.bytes > flow_page(&c->s->flow) / 2 ||
		    c->pending.count + remote.count > PAGE_ITEMS_MAX / 2)
			pending_flush(c);
		c->pending.bytes += remote.bytes;
		c->pending.count += remote.count;
	}
	c->i++;
	c->local = (struct stream_run){ 0 };
	c->differs = false;
}

/* Would the same record from the source leave @record as it is? A merge rewrites votes. */
static bool is_stable(struct copy_stream *s, struct bytes record)
{
	struct bytes have = s->task.mode == STREAM_REPLACE ? bytes_of(NULL, 0) : record;
	struct buf out = buf_of(s->ring->merge_mem, PAGE_RECORD_MAX);

	if (!s->task.ops->merge || MUTANT(copy_matches_votes))
		return true;
	return !s->task.ops->merge(s, have, record, &out) && bytes_eq(buf_bytes(&out), record);
}

/* Stops at a surplus record, of which a run may have any number. */
static bool record_visit(void *ctx, struct bytes stored, struct bytes record)
{
	struct bytes key = bytes_of(stored.data + 2, stored.len - 2);
	struct comparison *c = ctx;

	while (!key_before(key, run_start(c, c->i + 1)))
		run_end(c);
	c->differs = c->local.count == run_remote(c).count || !is_stable(c->s, record);
	if (!c->differs)
		run_add(&c->local, c->s->now.salt, key, record);
	return !c->differs;
}

static bool runs_valid(const struct comparison *c)
{
	for (uint32_t i = 0; i < c->runs->n; i++) {
		if (c->runs->item[i].record.len != STREAM_RUN_LEN ||
		    (i && bytes_cmp(run_start(c, i - 1), run_start(c, i)) >= 0))
			return false;
	}
	return c->runs->n && bytes_eq(run_start(c, 0), ring_key_bytes(&c->s->now.at));
}

/* All @runs start before @end. Return: 0, -ENOBUFS the queue is full, -EBADMSG or -EIO. */
int stream_compare(struct copy_stream *s, const struct page *runs, struct bytes end)
{
	struct comparison c = { .s = s, .runs = runs, .end = end };

	if (!runs_valid(&c))
		return -EBADMSG;
	while (c.i < runs->n) {
		if (page_scan(s->ring->store, s->task.range.class, run_start(&c, c.i), end,
			      !end.len, record_visit, &c))
			return -EIO;
		if (!c.differs)
			break;
		run_end(&c);
	}
	while (c.i < runs->n)
		run_end(&c);
	pending_flush(&c);
	return c.err;
}
