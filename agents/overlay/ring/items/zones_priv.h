/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by zones.c (writes), zones_split.c (boundaries) and zones_read.c (queries). */
#ifndef _XOS_OVERLAY_ZONES_PRIV_H
#define _XOS_OVERLAY_ZONES_PRIV_H

#include <errno.h>

#include <common/base/key_head.h>
#include <overlay/ring/items/zones.h>

/* Most boundaries are at most this long. */
#define ZONE_KEY_SHORT	64
/* Consecutive invisible records that get a zone of their own, which scans then skip. */
#define ZONE_RUN	32
/* Summaries of recently read records, and the longest key that is cached. */
#define ZONE_RECENT	1024
#define ZONE_RECENT_KEY 111
#define ZONE_HEAD_WORDS 4

/* A copy of a boundary. */
struct zone_key {
	uint16_t len;
	uint8_t b[PAGE_KEY_MAX];
};

/* @due_us are lower bounds; the counts, and the sums of zone_weight() and zone_bytes(), are exact. */
struct zone_sum {
	uint64_t n[ZONE_KINDS];
	uint64_t weight;
	uint64_t bytes;
	uint64_t due_us[ZONE_JOBS];
};

/* @unsplit: its weight when the last attempt to split it found no boundary. */
struct zone {
	struct zone_sum sum;
	uint64_t unsplit;
	uint8_t *start;
	uint16_t start_len;
};

/* The start of a key, padded with zeros, as big-endian numbers. */
struct zone_head {
	uint64_t word[ZONE_HEAD_WORDS];
};

/* @kinds is 0 if there is no record. */
struct zone_state {
	uint32_t kinds;
	uint32_t size;
	uint32_t data;
};

/* Valid while @era is that of the map. */
struct zone_recent {
	struct zone_state state;
	uint64_t era;
	uint8_t len;
	uint8_t key[ZONE_RECENT_KEY];
};

/* What one operation of a batch does. */
struct zone_change {
	struct zone_state old;
	struct zone_facts new;
};

struct zone_view {
	struct store store;
	struct zones *zones;
	enum zone_kind kind;
};

/* See zones_track(). */
struct zone_tracked {
	uint64_t surplus;
	uint64_t bytes;
	struct bytes from;
	struct bytes to;
	uint8_t mem[2][PAGE_KEY_MAX];
};

struct zones {
	struct store store;
	struct store *base;
	struct zone_view visible;
	struct zone_view votes;
	zone_classify_fn classify;
	void *ctx;
	zones_written_fn written;
	void *written_ctx;
	zones_before_fn before;
	void *before_ctx;
	/* False: the zones are not valid, and all queries scan. */
	bool loaded;
	uint64_t weight;
	uint32_t n;
	uint32_t max;
	struct zone *zone;
	/* Memory for the starts of the zones. */
	struct pool short_keys;
	struct pool long_keys;
	/* The start of each zone once more, packed so that a search reads few cache lines. */
	struct zone_head *head;
	/* Changes when records are written without an update of @recent. */
	uint64_t era;
	struct zone_recent *last;
	struct zone_recent recent[ZONE_RECENT];
	struct zone_change *change;
	/* Hash table of the operations of a batch, to find a key that occurs twice. */
	uint16_t *slot;
	uint8_t *record;
	struct zone_tracked tracked;
};

extern const struct store_ops zones_view_ops;

static inline struct bytes zone_start(const struct zones *z, uint32_t i)
{
	static const uint8_t end = PAGE_PREFIX + 1;

	return i < z->n ? bytes_of(z->zone[i].start, z->zone[i].start_len) : bytes_of(&end, 1);
}

static inline struct bytes zone_key_set(struct zone_key *to, struct bytes key)
{
	to->len = (uint16_t)key.len;
	return bytes_of(memcpy(to->b, key.data, key.len), key.len);
}

static inline struct zone_head zone_head_of(struct bytes key)
{
	struct zone_head h;

	key_head_set(h.word, ZONE_HEAD_WORDS, key);
	return h;
}

static inline void zone_classify(const struct zones *z, struct bytes key, struct bytes record,
				 struct zone_facts *f)
{
	*f = (struct zone_facts){ .kinds = 1U << ZONE_ANY,
				  .due_us = { ZONE_NEVER, ZONE_NEVER, ZONE_NEVER } };
	z->classify(z->ctx, key, record, f);
}

/* Zones are sized by the cost of reading them. */
static inline uint64_t zone_weight(uint32_t kinds, uint32_t size)
{
	return kinds ? store_weight(size) : 0;
}

/* @key has two bytes before that of the item. */
static inline uint64_t zone_bytes(struct bytes key, uint32_t data)
{
	return data ? key.len - 2 + data - 1 : 0;
}

static inline void zone_due_add(struct zone_sum *sum, const struct zone_facts *f)
{
#pragma GCC unroll 8
	for (uint32_t j = 0; j < ZONE_JOBS; j++) {
		if (f->due_us[j] < sum->due_us[j])
			sum->due_us[j] = f->due_us[j];
	}
}

static inline void zone_sum_add(struct zone_sum *sum, struct bytes key, const struct zone_facts *f)
{
#pragma GCC unroll 8
	for (uint32_t k = 0; k < ZONE_KINDS; k++)
		sum->n[k] += f->kinds >> k & 1;
	sum->weight += zone_weight(f->kinds, f->size);
	sum->bytes += zone_bytes(key, f->data);
	zone_due_add(sum, f);
}

/* zones.c */
struct zones *zones_of(struct store *store);
uint32_t zone_find(const struct zones *z, struct bytes key);

/* zones_split.c */
uint64_t zone_target(const struct zones *z);
void zone_split(struct zones *z, struct bytes key);

#endif
