/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The source's log of keys that have changed after they were sent. A node has one, which serves either a
 * transfer or a change of the replica count. Each target reads it at its own position. Private to the ring.
 */
#ifndef _XOS_RING_STREAM_CHANGELOG_H
#define _XOS_RING_STREAM_CHANGELOG_H

#include <overlay/ring/stream/source.h>

/* Capacity in entries and in bytes of keys. */
#define CHANGELOG_ENTRIES   65536
#define CHANGELOG_KEY_BYTES (1024 * 1024)
#define CHANGELOG_READERS   128
/* Slots of the index. A key that has lost its slot is logged again. */
#define CHANGELOG_SLOTS	    2048

/**
 * struct changelog_reader - a target
 * @id: its identity
 * @base: position of the log at its first request; positions in messages count from there
 * @applied: it has stored the records before this position
 * @read: the records before this position have been read for it
 * @heard_ns: time of its last request
 * @run: pages of changes since the last page of the range
 * @covered: @sent is its whole range
 * @sent: the keys that it may have received; others need no entry
 */
struct changelog_reader {
	struct xos_id id;
	uint64_t base;
	uint64_t applied;
	uint64_t read;
	uint64_t heard_ns;
	uint32_t run;
	bool covered;
	struct ring_arc sent;
};

/* The sums of the key lengths and record weights of all earlier entries, modulo 2^32. */
struct changelog_entry {
	uint32_t offset;
	uint32_t weight;
};

/**
 * struct changelog - a circular log; only changelog.c writes it
 * @end: position of the next entry
 * @read: no entry from this position on has been read
 * @overflowed: an entry that a reader needs did not fit, so no copy may complete
 * @reader_n: readers
 * @slot: by the hash of a key, the position of its latest entry
 * @reader: the readers
 * @entry: the entries, including the one at @end
 * @keys: their keys; one that starts near the end extends beyond it
 */
struct changelog {
	uint64_t end;
	uint64_t read;
	bool overflowed;
	uint32_t reader_n;
	uint64_t slot[CHANGELOG_SLOTS];
	struct changelog_reader reader[CHANGELOG_READERS];
	struct changelog_entry entry[CHANGELOG_ENTRIES];
	uint8_t keys[CHANGELOG_KEY_BYTES + RING_KEY_MAX];
};

struct changelog *changelog_of(const struct ring *ring);

/* Discard all entries and readers. */
void changelog_reset(struct changelog *log);

/* Log a write, with the arguments of zones_written_fn, if a reader needs it. */
void changelog_written(struct changelog *log, struct bytes stored, uint32_t weight);

/*
 * Find or add the reader of @job, which copies @range and has stored the changes before @acknowledged.
 * Return: NULL if a later request has overtaken this one, or the log has overflowed.
 */
struct changelog_reader *changelog_request(const struct copy_job *job, const struct ring_arc *range,
					   uint64_t acknowledged);

/* The weight of the records from @position on, and the percentage of the log that their entries use. */
uint32_t changelog_weight(const struct changelog *log, uint64_t position);
uint32_t changelog_percent(const struct changelog *log, uint64_t position);

/* Has the stream of @job reached the end of the log? */
bool changelog_drained(const struct copy_job *job, const struct changelog_reader *r);

/* Fill @job with the current records of the next logged keys. Return: 0 or -EIO. */
int changelog_read(struct copy_job *job, struct changelog_reader *r);

/*
 * Fill @job with changes if they are due, or else as copy_job_read() does. @flush: all changes go first.
 * Return: 1 for the last page of @range, which is not marked as sent yet; else 0 or -EIO.
 */
int changelog_serve(struct copy_job *job, struct changelog_reader *r, const struct ring_arc *range,
		    bool flush);

/* That page is sent, and writes to all of @range are logged from now on. */
void changelog_cover(struct changelog_reader *r, const struct ring_arc *range);

#endif
