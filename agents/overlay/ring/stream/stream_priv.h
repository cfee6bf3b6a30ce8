/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of this directory share. */
#ifndef _XOS_RING_STREAM_PRIV_H
#define _XOS_RING_STREAM_PRIV_H

#include <common/base/be.h>
#include <common/base/minmax.h>
#include <common/base/siphash.h>
#include <overlay/ring/stream/changelog.h>
#include <overlay/ring/stream/counters.h>
#include <overlay/ring/stream/pack.h>
#include <overlay/ring/stream/stream.h>

#define STREAMS		(STREAM_TRANSFER + 1)
/* Targets that a source streams to at once. */
#define STREAM_CURSORS	32
/* Batches that wait for the store. */
#define STREAM_WRITES	32
/* An encoded copy-page. */
#define STREAM_PAGE_MAX (WIRE_COPY_ITEMS_LEN + 2 * RING_KEY_MAX + 256)
/* About what a response needs besides its items. */
#define STREAM_OVERHEAD 300
/* Pause after the store has refused a write. */
#define STREAM_FULL_NS	(5 * ENV_MS)
/* The record of a run in a page of digests. */
#define STREAM_RUN_LEN	14

/* Consecutive records. */
struct stream_run {
	uint64_t digest;
	uint32_t bytes;
	uint32_t count;
};

/**
 * struct copy_cursor - the position of a stream at its source
 * @target: who requests
 * @id: the stream
 * @used_ns: time of the last request
 * @sequence: of the next request
 * @bytes: sent so far
 * @changes: position in the log of changed keys
 * @last: the last page has been sent
 * @at: first key of the next page
 */
struct copy_cursor {
	struct xos_id target;
	uint64_t id;
	uint64_t used_ns;
	uint32_t sequence;
	uint64_t bytes;
	uint64_t changes;
	bool last;
	struct ring_key at;
};

/**
 * struct stream_spool - received pages on their way to the store (spool.c)
 * @pages: each after a struct spooled
 * @head: bytes of @pages that have been processed
 * @items_done: items of the first page that have been written
 * @timer: continues
 * @submitted: batches so far
 * @synced: those of them that are durable
 * @unsynced: bytes of the others
 * @sync_ns: time that the last one took
 * @write: by their numbers
 */
struct stream_spool {
	struct buf pages;
	size_t head;
	uint32_t items_done;
	struct env_timer timer;
	uint64_t submitted;
	uint64_t synced;
	uint64_t unsynced;
	uint64_t sync_ns;
	struct stream_write {
		struct store_ticket ticket;
		uint64_t bytes;
		uint64_t start_ns;
	} write[STREAM_WRITES];
};

/**
 * struct ring_streams - all copies to and from a node
 * @count: counters
 * @scratch: the items, runs or ranges of the message that is being handled
 * @diffs_mem: the queues of all streams
 * @spool: see struct stream_spool
 * @stream: copies to this node
 * @cursor: copies from it
 * @log: the keys that change during those
 * @packed: the packed form of a page
 * @encoded: a copy-page or copy-request
 */
struct ring_streams {
	struct copy_counters count;
	struct page scratch;
	uint8_t *diffs_mem;
	struct stream_spool spool;
	struct copy_stream stream[STREAMS];
	struct copy_cursor cursor[STREAM_CURSORS];
	struct changelog log;
	uint8_t packed[WIRE_COPY_ITEMS_LEN];
	uint8_t encoded[STREAM_PAGE_MAX];
};

/* An empty end is no bound. */
static inline struct bytes range_end(const struct ring_arc *a)
{
	return bytes_of(a->end.b, a->open ? 0 : a->end.len);
}

static inline bool key_before(struct bytes key, struct bytes end)
{
	return !end.len || bytes_cmp(key, end) < 0;
}

static inline void run_add(struct stream_run *run, uint64_t salt, struct bytes key,
			   struct bytes record)
{
	uint64_t chain[2] = { salt, run->digest };

	chain[1] = siphash(chain, key.data, MUTANT(copy_digest_without_keys) ? 0 : key.len);
	run->digest =
		siphash(chain, record.data, MUTANT(copy_digest_without_records) ? 0 : record.len);
	run->bytes += (uint32_t)(key.len + record.len);
	run->count++;
}

/* Valid until the next call. */
static inline struct bytes streams_pack(struct ring_streams *all, const struct page *p)
{
	struct buf out = buf_of(all->packed, sizeof(all->packed));

	page_pack(p, &out);
	return buf_bytes(&out);
}

/* Valid until the next call. */
static inline struct bytes streams_encode(struct ring_streams *all, const struct wire_set *set,
					  const void *in)
{
	struct buf out = buf_of(all->encoded, sizeof(all->encoded));
	int err = wire_set_encode(set, in, &out);

	xassert(!err);
	return buf_bytes(&out);
}

/* stream.c */
bool stream_complete(const struct copy_stream *s);
void stream_rewind(struct copy_stream *s);
void stream_fail(struct copy_stream *s, int err);

/* request.c */
uint64_t stream_request(struct copy_stream *s);
uint64_t stream_watch(struct copy_stream *s);
bool stream_all_covered(const struct copy_stream *s);

/* spool.c */
void stream_spool_drain(void *ctx);
bool stream_may_write(const struct ring *ring);
bool stream_spool_busy(const struct ring *ring);
bool stream_sync_overdue(const struct ring *ring);
int stream_write(struct copy_stream *s, uint32_t n);

/* compare.c */
bool stream_has_records(struct copy_stream *s);
int stream_compare(struct copy_stream *s, const struct page *runs, struct bytes end);

/* diffs.c */
int diffs_add(struct copy_stream *s, struct bytes from, struct bytes to,
	      const struct stream_run *size);
struct bytes diffs_first(const struct stream_diffs *d);
int diffs_clear(struct copy_stream *s);
size_t diffs_select(struct copy_stream *s, struct page *ranges, uint32_t *bytes);
void diffs_remove(struct stream_diffs *d, struct bytes end);

#endif
