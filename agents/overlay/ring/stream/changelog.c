// SPDX-License-Identifier: GPL-2.0-or-later
/* The log holds keys, not records: a page of changes has the records as they are when it is read. */
#include <overlay/ring/stream/stream_priv.h>

#include <common/base/crc32c.h>

/* The weight of unread records that is worth a page, and the one at which changes go first. */
#define BACKLOG_BATCH  512
#define BACKLOG_URGENT 4096
/* They also go first when this much of the log is unread. */
#define URGENT_PERCENT 6
/* Pages of changes after which a page of the range is sent anyway, so that the copy ends. */
#define RUN_MAX	       8

struct changelog *changelog_of(const struct ring *ring)
{
	return &ring->streams->log;
}

void changelog_reset(struct changelog *log)
{
	memset(log, 0, offsetof(struct changelog, reader));
	log->entry[0] = (struct changelog_entry){ 0 };
}

static struct changelog_entry entry_at(const struct changelog *log, uint64_t position)
{
	xassert(position <= log->end && log->end - position < CHANGELOG_ENTRIES);
	return log->entry[position % CHANGELOG_ENTRIES];
}

static uint32_t key_bytes_from(const struct changelog *log, uint64_t position)
{
	return entry_at(log, log->end).offset - entry_at(log, position).offset;
}

static struct bytes key_at(const struct changelog *log, uint64_t position)
{
	uint32_t offset = entry_at(log, position).offset;

	xassert(key_bytes_from(log, position) <= CHANGELOG_KEY_BYTES);
	return bytes_of(log->keys + offset % CHANGELOG_KEY_BYTES,
			entry_at(log, position + 1).offset - offset);
}

uint32_t changelog_weight(const struct changelog *log, uint64_t position)
{
	return entry_at(log, log->end).weight - entry_at(log, position).weight;
}

uint32_t changelog_percent(const struct changelog *log, uint64_t position)
{
	return (uint32_t)max_u64(100 * (log->end - position) / CHANGELOG_ENTRIES,
				 100 * key_bytes_from(log, position) / CHANGELOG_KEY_BYTES);
}

/* @oldest: the first position that a reader may still request. */
static void append(struct changelog *log, struct bytes key, uint32_t weight, uint64_t oldest)
{
	uint64_t *slot = &log->slot[crc32c(0, key.data, key.len) % CHANGELOG_SLOTS];
	struct changelog_entry e = entry_at(log, log->end);

	/* A transaction writes a record two or three times, and one unread entry serves for all. */
	if (*slot >= (MUTANT(ring_live_read_entry_reused) ? oldest : log->read) &&
	    *slot < log->end && bytes_eq(key_at(log, *slot), key))
		return;
	if (log->end + 1 - oldest == CHANGELOG_ENTRIES ||
	    key_bytes_from(log, oldest) + key.len > CHANGELOG_KEY_BYTES) {
		log->overflowed = true;
		return;
	}
	memcpy(log->keys + e.offset % CHANGELOG_KEY_BYTES, key.data, key.len);
	*slot = log->end++;
	log->entry[log->end % CHANGELOG_ENTRIES] =
		(struct changelog_entry){ e.offset + (uint32_t)key.len, e.weight + weight };
}

void changelog_written(struct changelog *log, struct bytes stored, uint32_t weight)
{
	struct bytes key = bytes_of(stored.data + 2, stored.len - 2);
	uint64_t oldest = log->end;
	bool needed = false;

	for (const struct changelog_reader *r = log->reader; r < log->reader + log->reader_n; r++) {
		needed = needed || (stored.data[1] == r->sent.class && ring_arc_has(&r->sent, key));
		oldest = min_u64(oldest, r->applied);
	}
	if (needed && !MUTANT(ring_live_changes_lost))
		append(log, key, weight, oldest);
}

static struct changelog_reader *reader_get(struct changelog *log, const struct xos_id *id,
					   const struct ring_arc *range)
{
	struct changelog_reader *r;

	for (r = log->reader; r < log->reader + log->reader_n; r++) {
		if (xos_id_eq(&r->id, id))
			return r;
	}
	if (log->reader_n == CHANGELOG_READERS) {
		log->overflowed = true;
		return NULL;
	}
	log->reader_n++;
	*r = (struct changelog_reader){
		.id = *id,
		.base = log->end,
		.applied = log->end,
		.read = log->end,
		.sent = { .class = range->class, .start = range->start, .end = range->start },
	};
	/* The new reader will not see the earlier entries, so none of them may serve for a later write. */
	log->read = log->end;
	return r;
}

struct changelog_reader *changelog_request(const struct copy_job *job, const struct ring_arc *range,
					   uint64_t acknowledged)
{
	struct changelog *log = changelog_of(job->ring);
	struct changelog_reader *r = reader_get(log, &job->target->id, range);

	if (!r || log->overflowed)
		return NULL;
	xassert(r->base <= r->applied && r->applied <= r->read);
	xassert(r->read <= log->read && log->read <= log->end);
	if (acknowledged < r->applied - r->base || acknowledged > job->page.changes ||
	    job->page.changes > r->read - r->base)
		return NULL;
	r->applied = r->base + acknowledged;
	r->heard_ns = env_now(job->ring->env);
	return r;
}

bool changelog_drained(const struct copy_job *job, const struct changelog_reader *r)
{
	return r->base + job->page.changes == changelog_of(job->ring)->end;
}

int changelog_read(struct copy_job *job, struct changelog_reader *r)
{
	uint64_t position = r->base + job->page.changes;
	struct ring *ring = job->ring;
	struct changelog *log = changelog_of(ring);
	uint8_t mem[PAGE_KEY_MAX];

	xassert(!log->overflowed && position >= r->applied);
	page_clear(&ring->page, 0, job->request.size);
	for (; position < log->end; position++) {
		struct buf record = buf_of(ring->merge_mem, PAGE_RECORD_MAX);
		struct bytes key = key_at(log, position);
		int err;

		if (!ring_arc_has(&r->sent, key))
			continue;
		err = store_get(ring->store, page_key(r->sent.class, key, mem), &record);
		if (err && err != -ENOENT)
			return -EIO;
		if (!page_append(&ring->page, key, buf_bytes(&record), 0))
			break;
	}
	r->read = max_u64(r->read, position);
	log->read = max_u64(log->read, position);
	job->page.kind = WIRE_COPY_KIND_CHANGES;
	job->page.next = job->page.from;
	job->page.changes = position - r->base;
	job->page.full = position < log->end;
	return 0;
}

static bool is_urgent(const struct changelog *log, const struct changelog_reader *r)
{
	return changelog_weight(log, r->read) >= BACKLOG_URGENT ||
	       changelog_percent(log, r->read) >= URGENT_PERCENT;
}

static bool changes_due(const struct copy_job *job, const struct changelog_reader *r, bool flush)
{
	const struct changelog *log = changelog_of(job->ring);

	if (flush || r->base + job->page.changes < r->read)
		return !changelog_drained(job, r);
	if (is_urgent(log, r))
		return r->run < RUN_MAX;
	return !r->run && changelog_weight(log, r->read) >= BACKLOG_BATCH;
}

int changelog_serve(struct copy_job *job, struct changelog_reader *r, const struct ring_arc *range,
		    bool flush)
{
	bool ranges = job->request.kind == WIRE_COPY_KIND_RANGES;
	struct ring *ring = job->ring;

	r->run = !ranges && changes_due(job, r, flush) ? r->run + 1 : 0;
	/* The target must not yield to clients while the changes need to keep up with them. */
	job->page.busy = !flush && !r->run && !is_urgent(changelog_of(ring), r) && ring_busy(ring);
	if (r->run)
		return changelog_read(job, r);
	if (copy_job_read(job, range))
		return -EIO;
	if (ranges)
		return 0;
	if (ring->page.more && !ring_arc_has(&r->sent, job->page.next))
		r->sent.end = ring->page.next;
	return !ring->page.more;
}

void changelog_cover(struct changelog_reader *r, const struct ring_arc *range)
{
	r->sent = *range;
	r->covered = true;
}
