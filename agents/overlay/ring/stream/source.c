// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The source's side of a copy. A cursor lets the target request a page before it knows where the
 * previous one ends. Each page states its position, so losing a cursor costs only time.
 */
#include <overlay/ring/stream/source.h>

#include <overlay/ring/stream/stream_priv.h>

/* A cursor that was used within this time is probably still needed. */
#define CURSOR_ACTIVE_NS (2 * ENV_SEC)
/* About the size of a packed run. */
#define RUN_PACKED	 16
/* A run is at least this many times as long as the key that starts the next one. */
#define RUN_KEYS	 8

/* Return: the cursor of @target, or else the one that has been unused longest. */
static struct copy_cursor *cursor_find(struct ring_streams *all, const struct xos_id *target)
{
	struct copy_cursor *oldest = all->cursor;

	for (struct copy_cursor *c = all->cursor; c < all->cursor + STREAM_CURSORS; c++) {
		if (xos_id_eq(&c->target, target))
			return c;
		if (c->used_ns < oldest->used_ns)
			oldest = c;
	}
	return oldest;
}

/* Return: 0, -EALREADY for a duplicate, or -EPIPE if an earlier request is missing. */
static int cursor_take(struct copy_job *job)
{
	struct ring_streams *all = job->ring->streams;
	struct copy_cursor *c = cursor_find(all, &job->target->id);
	bool own = xos_id_eq(&c->target, &job->target->id);

	if (!own || c->id != job->id) {
		if (job->request.sequence)
			return -EPIPE;
		all->count.cursors_evicted += !own && c->used_ns && !c->last &&
					      job->start_ns - c->used_ns < CURSOR_ACTIVE_NS;
		*c = (struct copy_cursor){ job->target->id, job->id, .changes = job->page.changes };
		ring_key_set(&c->at, job->page.from);
	}
	if (job->request.sequence != c->sequence)
		return job->request.sequence < c->sequence ? -EALREADY : -EPIPE;
	c->used_ns = job->start_ns;
	job->cursor = c;
	job->page.changes_from = job->page.changes = c->changes;
	if (job->request.kind != WIRE_COPY_KIND_RANGES)
		job->page.from = ring_key_bytes(&c->at);
	return 0;
}

/* Unpack the requested ranges. Return: true if they ascend from the position of the job. */
static bool ranges_load(const struct copy_job *job)
{
	struct page *ranges = &job->ring->streams->scratch;

	if (page_unpack(ranges, job->request.ranges) || !ranges->n)
		return false;
	for (uint32_t i = 0; i < ranges->n; i++) {
		const struct page_item *r = &ranges->item[i];

		if (r->record.len > RING_KEY_MAX || !key_before(r->key, r->record) ||
		    (i && key_before(r->key, r[-1].record)))
			return false;
	}
	return bytes_eq(ranges->item[0].key, job->page.from);
}

int copy_job_begin(struct copy_job *job, struct bytes request)
{
	struct wire_copy_request *q = &job->request;
	struct ring *ring = job->ring;
	int err;

	job->start_ns = env_now(ring->env);
	job->page.kind = WIRE_COPY_KIND_EMPTY;
	if (wire_set_decode(&wire_copy_request_set, request, q) || q->kind > WIRE_COPY_KIND_PROBE ||
	    (q->kind == WIRE_COPY_KIND_RANGES && !ranges_load(job))) {
		ring->count.strange++;
		return -EBADMSG;
	}
	q->size = (uint32_t)min_u64(q->size, ring->cfg.chunk_max);
	job->page.sequence = q->sequence;
	if (q->kind == WIRE_COPY_KIND_PROBE) {
		job->page.kind = WIRE_COPY_KIND_PROBE;
		return 0;
	}
	err = cursor_take(job);
	if (err) {
		job->page.kind = WIRE_COPY_KIND_BROKEN;
		return err == -EPIPE ? 0 : err;
	}
	return q->kind == WIRE_COPY_KIND_RANGES ||
	       (!job->cursor->last && job->cursor->bytes < q->credit);
}

static int ranges_read(struct copy_job *job, const struct ring_arc *part)
{
	const struct page *ranges = &job->ring->streams->scratch;
	struct bytes end = range_end(part);
	struct page *p = &job->ring->page;

	page_clear(p, 0, 0);
	for (uint32_t i = 0; i < ranges->n; i++) {
		struct bytes to = ranges->item[i].record;
		bool cut = end.len && key_before(end, to);

		to = cut ? end : to;
		if (page_extend(p, job->ring->store, part->class, ranges->item[i].key, to, !to.len))
			return -EIO;
		job->page.next = p->more ? ring_key_bytes(&p->next) : to;
		if (cut || p->more)
			return 0;
	}
	job->page.last = true;
	return 0;
}

int copy_job_read(struct copy_job *job, const struct ring_arc *part)
{
	const struct wire_copy_request *q = &job->request;
	struct ring *ring = job->ring;
	uint32_t items = ring_busy(ring) ? PAGE_TRANSFER_ITEMS : PAGE_ITEMS_MAX;
	struct page *p = &ring->page;
	uint64_t size = q->size;
	int err;

	job->page.kind = q->kind;
	if (q->kind == WIRE_COPY_KIND_RANGES)
		return ranges_read(job, part);
	if (q->kind == WIRE_COPY_KIND_DIGESTS)
		size = min_u64(size * q->run / RUN_PACKED, ring->cfg.chunk_max);
	err = page_fill(p, ring->store, part->class, job->page.from, range_end(part), part->open,
			items, size);
	job->page.next = p->more ? ring_key_bytes(&p->next) : range_end(part);
	job->page.full = p->more;
	return err;
}

static void run_append(struct page *runs, struct bytes start, const struct stream_run *run)
{
	uint8_t mem[STREAM_RUN_LEN];

	be64_store(mem, run->digest);
	be32_store(mem + 8, run->bytes);
	be16_store(mem + 12, (uint16_t)run->count);
	page_append(runs, start, bytes_of(mem, sizeof(mem)), 0);
	xassert(!runs->more);
}

/* Divide the keys that the ring's page covers into runs. */
static const struct page *runs_make(const struct copy_job *job)
{
	struct page *runs = &job->ring->streams->scratch;
	const struct page *p = &job->ring->page;
	struct bytes start = job->page.from;
	struct stream_run run = { 0 };

	page_clear(runs, 0, 0);
	for (const struct page_item *it = p->item; it < p->item + p->n; it++) {
		if (run.count && run.bytes >= max_u64(job->request.run, RUN_KEYS * it->key.len)) {
			run_append(runs, start, &run);
			run = (struct stream_run){ 0 };
			start = it->key;
		}
		run_add(&run, job->request.salt, it->key, it->record);
	}
	run_append(runs, start, &run);
	return runs;
}

static void cursor_advance(struct copy_cursor *c, const struct wire_copy_page *page)
{
	c->sequence++;
	c->bytes += STREAM_OVERHEAD + page->items.len;
	c->changes = page->changes;
	if (page->kind == WIRE_COPY_KIND_RECORDS || page->kind == WIRE_COPY_KIND_DIGESTS) {
		c->last = page->last;
		ring_key_set(&c->at, page->next);
	}
}

static int page_send(const struct copy_job *job, const struct copy_envelope *e, bool stream)
{
	*e->stream = streams_encode(job->ring->streams, &wire_copy_page_set, &job->page);
	*e->has_stream = true;
	return ring_link_send(job->ring->link, e->type, e->message, job->target, stream);
}

uint32_t copy_job_respond(struct copy_job *job, const struct copy_envelope *envelope)
{
	struct wire_copy_page *page = &job->page;
	bool digests = page->kind == WIRE_COPY_KIND_DIGESTS;
	bool filled = stream_page_covers(page) || page->kind == WIRE_COPY_KIND_CHANGES;
	struct ring *ring = job->ring;
	uint32_t n = filled && !digests ? ring->page.n : 0;

	ring->count.items_sent += n;
	if (filled)
		page->items = streams_pack(ring->streams, digests ? runs_make(job) : &ring->page);
	page->service = (uint32_t)((env_now(ring->env) - job->start_ns) / 1000);
	if (!page_send(job, envelope, true) && job->cursor)
		cursor_advance(job->cursor, page);
	/* A datagram overtakes a long page on a slow link, and shows that this node is alive. */
	if (page->kind == WIRE_COPY_KIND_PROBE) {
		*page = (struct wire_copy_page){ .kind = WIRE_COPY_KIND_PROBE };
		page_send(job, envelope, false);
	}
	return n;
}
