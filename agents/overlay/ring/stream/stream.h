/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The target's side of a copy of a key range from one source: several requests are in flight, and
 * records that the target has already are not transferred. Private to the ring. See
 * Documentation/design/copy.rst.
 */
#ifndef _XOS_RING_STREAM_H
#define _XOS_RING_STREAM_H

#include <common/wire/generated/copy.h>
#include <overlay/ring/ring_priv.h>
#include <overlay/ring/stream/flow.h>

/* Requests in flight. */
#define STREAM_SLOTS	128
/* A node has a stream for each class that it may fetch from, and this one. */
#define STREAM_TRANSFER RING_CLASSES_MAX

struct copy_stream;

/**
 * struct stream_ops - the user of a stream
 * @send: send @request, unless it is empty, in a message with the stream's id and the key @from
 * @merge: as in ring_merge_set(); NULL: records are stored as they come
 * @advanced: the start of the stream's range has advanced; may be NULL
 * @ended: the stream has stopped. @status: 0 all that the source has of the range is durable,
 *	-ETIMEDOUT, -ENOSPC the store stays full or does not sync, -EBADMSG or -EIO
 */
struct stream_ops {
	void (*send)(struct copy_stream *s, struct bytes from, struct bytes request);
	int (*merge)(struct copy_stream *s, struct bytes have, struct bytes other, struct buf *out);
	void (*advanced)(struct copy_stream *s);
	void (*ended)(struct copy_stream *s, int status);
};

/**
 * enum stream_mode - what happens to the target's records in the range
 * @STREAM_REPLACE: the result is as if it had none
 * @STREAM_MERGE: they are merged with the source's
 * @STREAM_FOLLOW: the same, for records that have just been copied from another source
 * @STREAM_VERIFY: nothing; the stream only shows that the source can supply the range
 * @STREAM_TAIL: they are merged with the changes since an earlier stream, until the source ends its log
 */
enum stream_mode { STREAM_REPLACE, STREAM_MERGE, STREAM_FOLLOW, STREAM_VERIFY, STREAM_TAIL };

/**
 * struct stream_task - what a stream is to do
 * @ops: its user
 * @ctx: of the user
 * @source: whom it asks
 * @range: what is left to copy
 * @first: with changes: where @range started at first
 * @growing: the user will move the end of @range; see stream_wake()
 * @mode: see enum stream_mode
 * @changes: position in the source's log of changed keys up to which they have been stored
 * @rate: bytes a second; 0: no limit
 * @yield_percent: scales the pauses for a busy source
 * @patience_ns: silence after which a near source has failed
 * @full_max_ns: the stream fails if the store refuses its writes for this long
 * @stored: counts the items that are written
 * @update: instead of stream_ops.merge, for a user that needs the key; an empty result keeps the record
 */
struct stream_task {
	const struct stream_ops *ops;
	void *ctx;
	struct env_peer source;
	struct ring_arc range;
	struct ring_key first;
	bool growing;
	enum stream_mode mode;
	uint64_t changes;
	uint64_t rate;
	uint32_t yield_percent;
	uint64_t patience_ns;
	uint64_t full_max_ns;
	uint64_t *stored;
	int (*update)(struct copy_stream *s, struct bytes key, struct bytes have,
		      struct bytes other, struct buf *out);
};

/**
 * struct stream_diffs - the queue of ranges whose digests differed (compare.c)
 * @queue: the ranges, in the order of their keys
 * @requested: bytes of @queue that have been requested
 * @ready: bytes of @queue whose local records are out of the way
 * @cleared: no local record of a range is left before this key
 */
struct stream_diffs {
	struct buf queue;
	size_t requested;
	size_t ready;
	struct ring_key cleared;
};

/**
 * struct stream_attempt - the part of a stream that a rewind discards
 * @id: query-id of all messages
 * @salt: key of the digests
 * @sent: requests sent
 * @received: responses received
 * @applied: responses processed
 * @bytes: of the responses received
 * @fill: recent size of responses, in percent of the requested size
 * @at: first key that no processed page of records or digests has covered
 * @at_end: there is none
 * @last: the source has no keys from @at on
 * @comparing: the target may have records from @at on
 * @idle: the source had nothing more to send, so one request at a time is enough
 * @held: it waits with its last page until the stream has drained
 * @released: the stream has drained since
 * @diffs: see struct stream_diffs
 */
struct stream_attempt {
	uint64_t id;
	uint64_t salt;
	uint32_t sent;
	uint32_t received;
	uint32_t applied;
	uint64_t bytes;
	uint32_t fill;
	struct ring_key at;
	bool at_end;
	bool last;
	bool comparing;
	bool idle;
	bool held;
	bool released;
	struct stream_diffs diffs;
};

/* A request in flight. @size is the size that it asks for, or 0 if it asks for ranges. */
struct stream_slot {
	struct flow_mark mark;
	uint32_t size;
};

/**
 * struct copy_stream - a copy from one source
 * @ring: the ring
 * @active: it runs
 * @error: it is about to end with this status
 * @streamed: the source has sent a copy-page
 * @depth: limit of the requests in flight; 1 after a rewind
 * @timer: sends requests and ends the stream
 * @sent_ns: time of the last message
 * @requested_ns: of the last request for a page
 * @heard_ns: of the last response
 * @paged_ns: of the last response with a page
 * @full_ns: since when the store has refused a write, or 0
 * @horizon_full_ns: the same for the source's horizon
 * @gap_ns: least time between two requests
 * @due_ns: see rate_take()
 * @write: the number of the last write that the stream relies on
 * @flow: see struct flow
 * @task: see struct stream_task
 * @now: see struct stream_attempt
 * @slot: by sequence number
 */
struct copy_stream {
	struct ring *ring;
	bool active;
	int error;
	bool streamed;
	uint32_t depth;
	struct env_timer timer;
	uint64_t sent_ns;
	uint64_t requested_ns;
	uint64_t heard_ns;
	uint64_t paged_ns;
	uint64_t full_ns;
	uint64_t horizon_full_ns;
	uint64_t gap_ns;
	uint64_t due_ns;
	uint64_t write;
	struct flow flow;
	struct stream_task task;
	struct stream_attempt now;
	struct stream_slot slot[STREAM_SLOTS];
};

/*
 * @index: a class or STREAM_TRANSFER. A user may also have streams in its own memory. These borrow the
 * buffer of STREAM_TRANSFER unless they are in STREAM_TAIL, and stream_find() does not return them.
 */
struct copy_stream *stream_at(struct ring *ring, uint32_t index);

/* Return: the stream that waits for responses with @id from @source, or NULL. */
struct copy_stream *stream_find(struct ring *ring, const struct env_peer *source, uint64_t id);

bool stream_expects(const struct copy_stream *s, const struct env_peer *source, uint64_t id);

/* The number of the write that is being prepared, and whether a write is submitted but not durable. */
uint64_t stream_write_next(const struct ring *ring);
bool stream_write_pending(const struct ring *ring, uint64_t write);

/* The silence after which either side aborts. */
uint64_t stream_timeout_ns(const struct copy_stream *s);

/* None of these three calls the user back before it returns. */
void stream_start(struct ring *ring, struct copy_stream *s, const struct stream_task *task);
void stream_stop(struct copy_stream *s);
void stream_wake(struct copy_stream *s);

/*
 * Decode the attribute "stream" of a response into @page.
 * Return: true if it is the next page, which the caller checks and passes to stream_accept().
 */
bool stream_receive(struct copy_stream *s, struct bytes attribute, struct wire_copy_page *page);

/* @horizon: the source's. */
void stream_accept(struct copy_stream *s, const struct wire_copy_page *page, struct bytes horizon);

/* Does @page describe all records of some keys? */
static inline bool stream_page_covers(const struct wire_copy_page *page)
{
	return page->kind == WIRE_COPY_KIND_RECORDS || page->kind == WIRE_COPY_KIND_DIGESTS ||
	       page->kind == WIRE_COPY_KIND_RANGES;
}

#endif
