/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/gc.yaml
 * by scripts/gen.
 *
 * Between the owners of keys, to remove deleted records; and from any node to the owners
 * of a range, to count its keys.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_GC_H
#define _XOS_COMMON_WIRE_GENERATED_GC_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>
#include <common/wire/generated/dht.h>

/* Greatest number of records in one round. */
#define WIRE_GC_BATCH 512

/**
 * enum wire_gc_phase - The phases of a round, in order
 * @WIRE_GC_PHASE_FENCE: Raise the horizon durably.
 * @WIRE_GC_PHASE_CHECK: Confirm the records that are durable in this version and have no
 *   votes.
 * @WIRE_GC_PHASE_REMOVE: All owners have confirmed these records; remove them.
 * @WIRE_GC_PHASE_PROBE: Would the receiver fence the absent classes in the range?
 * @WIRE_GC_PHASE_EXCLUDE: All other classes would; record the fence.
 */
enum wire_gc_phase {
	WIRE_GC_PHASE_FENCE = 0,
	WIRE_GC_PHASE_CHECK = 1,
	WIRE_GC_PHASE_REMOVE = 2,
	WIRE_GC_PHASE_PROBE = 3,
	WIRE_GC_PHASE_EXCLUDE = 4,
};

/**
 * wire_gc_phase_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_gc_phase_name(uint64_t value);

#define WIRE_GC_COLLECT_FROM_LEN_MAX	  1024
#define WIRE_GC_COLLECT_RECORDS_COUNT_MAX 512
#define WIRE_GC_COLLECT_PROGRESS_LEN_MAX  8192

/**
 * struct wire_gc_collect - One phase of a round
 * @grid: Identity of the grid
 * @op: Chosen by the collector, returned in the answer
 * @class: Replica class of the receiver (0 to 6)
 * @phase: What to do (enum wire_gc_phase)
 * @horizon: Highest counter in the records of the round
 * @from: First key of the round (at most 1024 bytes)
 * @records: Keys and tombstone versions, in key order. Version 0 is a record without an
 *   item (at most 512 elements)
 * @progress: What the sender knows of other nodes' stores, as peers in
 *   ring-progress-record (at most 8192 bytes)
 * @absent: A bit for each class that takes no part in the round
 * @range: For probe and exclude, the keys to fence; class and epoch are ignored
 * @has_progress: is @progress there?
 * @has_absent: is @absent there?
 * @has_range: is @range there?
 */
struct wire_gc_collect {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint8_t phase;
	uint64_t horizon;
	struct bytes from;
	struct wire_dht_seen_list records;
	struct bytes progress;
	uint8_t absent;
	struct wire_ring_arc range;
	bool has_progress;
	bool has_absent;
	bool has_range;
};

extern const struct wire_set wire_gc_collect_set;

#define WIRE_GC_COLLECTED_EPOCHS_LEN_MAX    56
#define WIRE_GC_COLLECTED_END_LEN_MAX	    1024
#define WIRE_GC_COLLECTED_CONFIRMED_LEN_MAX 64

/**
 * struct wire_gc_collected - Answer to gc-collect, sent when its effects are durable
 * @op: From the request
 * @status: Result (enum wire_dht_status)
 * @epochs: Epochs of the first key in all classes, 8 bytes each (at most 56 bytes)
 * @end: Where the arc or these epochs end; absent at the end of the class (at most 1024
 *   bytes)
 * @confirmed: A bit for each record, starting with the low bit of the first byte (at most
 *   64 bytes)
 * @absent: From the request. Releases before 0.3.0 check no fences, and omit it
 * @has_epochs: is @epochs there?
 * @has_end: is @end there?
 * @has_confirmed: is @confirmed there?
 * @has_absent: is @absent there?
 */
struct wire_gc_collected {
	uint64_t op;
	uint8_t status;
	struct bytes epochs;
	struct bytes end;
	struct bytes confirmed;
	uint8_t absent;
	bool has_epochs;
	bool has_end;
	bool has_confirmed;
	bool has_absent;
};

extern const struct wire_set wire_gc_collected_set;

#define WIRE_GC_COUNT_FROM_LEN_MAX 1024
#define WIRE_GC_COUNT_TO_LEN_MAX   1024

/**
 * struct wire_gc_count - Count the keys with a value in a range, as far as the arc of the
 *   receiver reaches
 * @grid: Identity of the grid
 * @op: Chosen by the sender, returned in the answer
 * @class: Replica class of the receiver (0 to 6)
 * @from: First key (at most 1024 bytes)
 * @to: First key after the range (at most 1024 bytes)
 */
struct wire_gc_count {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	struct bytes from;
	struct bytes to;
};

extern const struct wire_set wire_gc_count_set;

#define WIRE_GC_COUNTED_NEXT_LEN_MAX 1024

/**
 * struct wire_gc_counted - Answer to gc-count
 * @op: From the request
 * @status: Result (enum wire_dht_status)
 * @keys: Keys with a value, without the internal keys of the grid
 * @doubts: Keys that an undecided transaction creates or deletes
 * @next: First key that was not counted; absent at the end of the range (at most 1024
 *   bytes)
 * @expiring: Those of the keys that have an expiry time and no votes
 * @has_next: is @next there?
 * @has_expiring: is @expiring there?
 */
struct wire_gc_counted {
	uint64_t op;
	uint8_t status;
	uint64_t keys;
	uint64_t doubts;
	struct bytes next;
	uint64_t expiring;
	bool has_next;
	bool has_expiring;
};

extern const struct wire_set wire_gc_counted_set;

/* A whole gc-collect message is never longer. */
#define WIRE_GC_COLLECT_SIZE_MAX 556162

extern const struct wire_msg wire_gc_collect_msg;

/**
 * wire_gc_collect_encode() - append a whole message: One phase of a round
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gc_collect_encode(const struct wire_gc_collect *m, struct buf *out)
{
	return wire_encode(&wire_gc_collect_msg, m, out);
}

/**
 * wire_gc_collect_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_collect_decode(struct bytes in, struct wire_gc_collect *m)
{
	return wire_decode(&wire_gc_collect_msg, in, m);
}

/**
 * wire_gc_collect_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_collect_body_decode(const struct wire_header *h,
					      struct wire_gc_collect *m)
{
	return wire_body_decode(&wire_gc_collect_msg, h, m);
}

/* A whole gc-collected message is never longer. */
#define WIRE_GC_COLLECTED_SIZE_MAX 1206

extern const struct wire_msg wire_gc_collected_msg;

/**
 * wire_gc_collected_encode() - append a whole message: Answer to gc-collect, sent when
 *   its effects are durable
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gc_collected_encode(const struct wire_gc_collected *m, struct buf *out)
{
	return wire_encode(&wire_gc_collected_msg, m, out);
}

/**
 * wire_gc_collected_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_collected_decode(struct bytes in, struct wire_gc_collected *m)
{
	return wire_decode(&wire_gc_collected_msg, in, m);
}

/**
 * wire_gc_collected_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_collected_body_decode(const struct wire_header *h,
						struct wire_gc_collected *m)
{
	return wire_body_decode(&wire_gc_collected_msg, h, m);
}

/* A whole gc-count message is never longer. */
#define WIRE_GC_COUNT_SIZE_MAX 2111

extern const struct wire_msg wire_gc_count_msg;

/**
 * wire_gc_count_encode() - append a whole message: Count the keys with a value in a
 *   range, as far as the arc of the receiver reaches
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gc_count_encode(const struct wire_gc_count *m, struct buf *out)
{
	return wire_encode(&wire_gc_count_msg, m, out);
}

/**
 * wire_gc_count_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_count_decode(struct bytes in, struct wire_gc_count *m)
{
	return wire_decode(&wire_gc_count_msg, in, m);
}

/**
 * wire_gc_count_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_count_body_decode(const struct wire_header *h, struct wire_gc_count *m)
{
	return wire_body_decode(&wire_gc_count_msg, h, m);
}

/* A whole gc-counted message is never longer. */
#define WIRE_GC_COUNTED_SIZE_MAX 1109

extern const struct wire_msg wire_gc_counted_msg;

/**
 * wire_gc_counted_encode() - append a whole message: Answer to gc-count
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gc_counted_encode(const struct wire_gc_counted *m, struct buf *out)
{
	return wire_encode(&wire_gc_counted_msg, m, out);
}

/**
 * wire_gc_counted_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_counted_decode(struct bytes in, struct wire_gc_counted *m)
{
	return wire_decode(&wire_gc_counted_msg, in, m);
}

/**
 * wire_gc_counted_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gc_counted_body_decode(const struct wire_header *h,
					      struct wire_gc_counted *m)
{
	return wire_body_decode(&wire_gc_counted_msg, h, m);
}

#endif
