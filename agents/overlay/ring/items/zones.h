/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A zone map over the item records of a store. The key space is divided into a bounded number of
 * zones. Each zone counts its records by kind and knows when the first of them needs attention.
 * Counting, splitting an arc, skipping tombstones and finding garbage then read a few zones
 * instead of the whole arc.
 *
 * The map is a layer in front of the store, so it sees every write. It is kept in memory and is
 * built by one scan at start. The functions that take a store also accept one without a map, and
 * then scan. All keys are store keys (page_key()).
 */
#ifndef _XOS_OVERLAY_ZONES_H
#define _XOS_OVERLAY_ZONES_H

#include <overlay/ring/transfer/page.h>

/**
 * enum zone_kind - what is counted; a record can be of several kinds
 * @ZONE_ANY: every record
 * @ZONE_VISIBLE: a range read must see it
 * @ZONE_LIVE: it has a value
 * @ZONE_VOTES: it has votes
 * @ZONE_DOUBT: an undecided transaction creates or deletes the key
 * @ZONE_EXPIRING: its value has an expiry time, and it has no votes
 */
enum zone_kind {
	ZONE_ANY,
	ZONE_VISIBLE,
	ZONE_LIVE,
	ZONE_VOTES,
	ZONE_DOUBT,
	ZONE_EXPIRING,
	ZONE_KINDS
};

/**
 * enum zone_job - why a record may need attention later
 * @ZONE_COLLECT: it has no value and can be removed
 * @ZONE_FORGET: it is an idempotency record that is no longer needed
 * @ZONE_EXPIRE: its value has expired
 */
enum zone_job { ZONE_COLLECT, ZONE_FORGET, ZONE_EXPIRE, ZONE_JOBS };

#define ZONE_NEVER UINT64_MAX
#define ZONES_MIN  128

/**
 * struct zone_facts - summary of a record
 * @kinds: a bit for each enum zone_kind
 * @size: a write that increases this needs more disk space; see struct store_ticket
 * @data: 1 + the length of its value if that is a client's data, else 0; usually @size
 * @essential: a full disk accepts it even if @size increases
 * @due_us: when each job is due, or ZONE_NEVER
 */
struct zone_facts {
	uint32_t kinds;
	uint32_t size;
	uint32_t data;
	bool essential;
	uint64_t due_us[ZONE_JOBS];
};

/* @out is preset for a record of ZONE_ANY only. All but @due_us depends only on @key and @record. */
typedef void (*zone_classify_fn)(void *ctx, struct bytes key, struct bytes record,
				 struct zone_facts *out);

/**
 * struct zone_sweep - a pass over the records for which a job is due
 * @job: the job
 * @visit: sees each such record; returns false to see it again in the next step
 * @ctx: argument of @visit
 * @idle: result of a step: store_weight() of the records read for which the job was not due
 * @len: bytes of @at; 0 before and after a pass
 * @at: where the next step starts
 */
struct zone_sweep {
	enum zone_job job;
	store_visit_fn visit;
	void *ctx;
	uint32_t idle;
	size_t len;
	uint8_t at[PAGE_KEY_MAX];
};

size_t zones_arena_size(uint32_t zones_max);

/* Return: a store that forwards to @base. Nothing else may write items to @base from then on. */
struct store *zones_init(struct arena *arena, struct store *base, uint32_t zones_max,
			 zone_classify_fn classify, void *ctx);

/* Return: the store below the map. It is cheaper for reads that no write follows. */
struct store *zones_base(struct store *store);

/* Build the map if it is missing: at start, and after a read error. Return: 0 or -EIO. */
int zones_load(struct store *store);

/*
 * Return: a store for scans only that may leave out records that are not of @kind, which is
 * ZONE_VISIBLE or ZONE_VOTES. A visitor must still handle such records.
 */
struct store *zones_view(struct store *store, enum zone_kind kind);

/* Count the records of each kind in [@from, @to). Without a map only ZONE_ANY. Return: 0 or -EIO. */
int zones_count(struct store *store, struct bytes from, struct bytes to, uint64_t n[ZONE_KINDS]);

/* Return: all records of a kind, or 0 without a map. */
uint64_t zones_total(struct store *store, enum zone_kind kind);

/* The weight of a record is the store_weight() of its size, or 1 without a map. */
uint64_t zones_weight_of(struct store *store, struct bytes key, struct bytes record);

/* Add up the weights of the records in [@from, @to). Return: 0 or -EIO. */
int zones_weigh(struct store *store, struct bytes from, struct bytes to, uint64_t *weight);

/* Count the records in [@from, @to), and make it the range of zones_surplus(). Return: 0 or -EIO. */
int zones_track(struct store *store, struct bytes from, struct bytes to, uint64_t *records);

/* Return: the current weight of the tracked range minus the number of its records. It reads nothing. */
uint64_t zones_surplus(struct store *store);

/* Return: the bytes of the clients' keys and values in the tracked range. It reads nothing. */
uint64_t zones_data_bytes(struct store *store);

/*
 * Advance @from past records that weigh at most @most, without reading more than one zone. The new
 * key is valid until the next call of the store. Return: the weight passed.
 */
uint64_t zones_skip(struct store *store, struct bytes *from, uint64_t most);

/*
 * One bounded step of a pass. A record that was visited is due again at @again_us if it is still
 * there. Return: 0 or -EIO.
 */
int zones_sweep(struct store *store, struct zone_sweep *s, uint64_t now_us, uint64_t again_us);

/* The due times of @job have changed: the next pass reads all zones. */
void zones_review(struct store *store, enum zone_job job);

/* @weight: see zones_weight_of(); 1 for a removal. */
typedef void (*zones_written_fn)(void *ctx, struct bytes key, uint32_t weight);

/* Call @written for each item key that is written or removed. Return: false without a map. */
bool zones_watch(struct store *store, zones_written_fn written, void *ctx);

/* @key is that of the item, without prefix and class. @record is empty for a removal. */
typedef void (*zones_before_fn)(void *ctx, struct bytes key, struct bytes record);

/* Call @before for each item of a batch, before the batch is submitted. @store must have a map. */
void zones_before_write(struct store *store, zones_before_fn before, void *ctx);

#endif
