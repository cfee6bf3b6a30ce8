/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of this directory. */
#ifndef _XOS_GC_GC_PRIV_H
#define _XOS_GC_GC_PRIV_H

#include <errno.h>

#include <common/base/mutant.h>
#include <common/wire/generated/gc.h>
#include <kv/api/outcome.h>
#include <kv/gc/gc.h>
#include <overlay/ring/items/fence.h>
#include <overlay/ring/items/horizon.h>
#include <overlay/ring/items/zones.h>
#include <overlay/ring/route.h>

/* Bytes of the keys of one round. */
#define GC_KEY_BYTES (32 * 1024)
/* Answers that wait for the store. */
#define GC_REPLIES   8
/* Idempotency records deleted in one transaction. */
#define GC_IDS	     32

/* Pause between two passes of a sweep. */
#define GC_PASS_NS (500 * ENV_MS)

/**
 * struct gc_record - what the collector needs to know of a stored record
 * @version: of the item; 0 if there is none
 * @live: the item is a value
 * @value: that value
 * @votes: the record has votes
 * @doubt: an undecided one creates or deletes the key
 * @given_up: see dht_given_up()
 * @size: 1 + the length of the longest value in the item or a vote; 0 without any
 * @latest: highest counter anywhere in the record, except in its votes
 */
struct gc_record {
	struct dht_version version;
	bool live;
	struct bytes value;
	bool votes;
	bool doubt;
	bool given_up;
	uint32_t size;
	uint64_t latest;
};

/**
 * struct gc_call - a request to the owner of a key in one class
 * @gc: collector
 * @class: the class
 * @send: sends the request with @op to @owner
 * @failed: no owner was found, or it did not answer
 * @key: the key; borrowed
 * @route: search for the owner
 * @timer: end of the time for an answer
 * @owner: the node that was asked
 * @op: number of the request; 0 if none is in flight
 */
struct gc_call {
	struct gc *gc;
	uint8_t class;
	void (*send)(struct gc_call *call);
	void (*failed)(struct gc_call *call);
	struct bytes key;
	struct ring_route route;
	struct env_timer timer;
	struct env_peer owner;
	uint64_t op;
};

/**
 * struct gc_round - the batch of records that this node is collecting
 * @timer: next step of the search, the second check, or the start after a fence
 * @sweep: the search
 * @call: one for each class
 * @said: the epochs in their answers to a check
 * @absent: a bit for each class that is left out
 * @range: the keys in which those are being fenced
 * @waiting: classes that have not answered
 * @phase: enum wire_gc_phase
 * @checks: check phases of this round
 * @fails: rounds in a row that failed
 * @pause_ns: what the search has cost since the last pause
 * @horizon: highest counter in the batch
 * @first: first record of the round; earlier ones lay in other arcs
 * @end: the record after the last one of the round
 * @n: records in the batch
 * @full: the batch takes no more
 * @record: the batch
 * @confirmed: a bit for each record of the round that all answers so far have confirmed
 * @keys: memory of the keys
 */
struct gc_round {
	struct env_timer timer;
	struct zone_sweep sweep;
	struct gc_call call[RING_CLASSES_MAX];
	struct ring_said said[RING_CLASSES_MAX];
	uint32_t absent;
	struct ring_arc range;
	uint32_t waiting;
	uint8_t phase;
	uint32_t checks;
	uint32_t fails;
	uint64_t pause_ns;
	uint64_t horizon;
	uint32_t first;
	uint32_t end;
	uint32_t n;
	bool full;
	struct wire_dht_seen record[WIRE_GC_BATCH];
	uint8_t confirmed[WIRE_GC_BATCH / 8];
	struct buf keys;
};

/* An answer that waits for the store. Free while @gc is NULL. */
struct gc_reply {
	struct gc *gc;
	struct store_ticket ticket;
	struct env_peer to;
	struct wire_gc_collected answer;
	uint8_t epochs[RING_EPOCHS_LEN];
	uint8_t confirmed[WIRE_GC_BATCH / 8];
	struct ring_key end;
};

/* The transaction that deletes idempotency records. @deferred: one is above txn_ids_deletable(). */
struct gc_ids {
	struct env_timer timer;
	struct zone_sweep sweep;
	uint64_t pause_ns;
	uint64_t deletable;
	bool deferred;
	struct txn_run run;
	uint32_t n;
	struct txn_step step[2 * GC_IDS];
	uint8_t key[GC_IDS][DHT_KEY_MAX];
};

/* The count of one class, which walks along its arcs. */
struct gc_tally {
	struct gc_call call;
	struct ring_key at;
	uint32_t tries;
	bool done;
	uint64_t keys;
	uint64_t doubts;
	uint64_t expiring;
};

/**
 * struct gc_census - counts, served one range at a time
 * @waiting: requests that have not started
 * @served: requests for the range that is being counted
 * @timer: starts an attempt, or ends the wait for a minority of the classes
 * @running: classes that are still counting
 * @attempts: made for this range
 * @before: sum of the counts in the previous attempt
 * @moving: the counts changed between attempts, or keys were in doubt
 * @from: the range
 * @to: its end
 * @tally: one for each class
 */
struct gc_census {
	struct cds_list_head waiting;
	struct cds_list_head served;
	struct env_timer timer;
	uint32_t running;
	uint32_t attempts;
	uint64_t before;
	bool moving;
	struct ring_key from;
	struct ring_key to;
	struct gc_tally tally[RING_CLASSES_MAX];
};

#define GC_SILENCES_MAX 16

/* For at least @ns, @class has held no lease for any key of @range. */
struct gc_silence {
	uint8_t class;
	uint64_t ns;
	struct ring_arc range;
};

/**
 * struct gc_absence - the classes that request no lease for some unfenced keys of this node's arc
 * @timer: next update
 * @overdue: a bit for each class that may be fenced at some keys
 * @n: entries of @silence
 * @silence: oldest first; the ranges may overlap
 */
struct gc_absence {
	struct env_timer timer;
	uint32_t overdue;
	uint32_t n;
	struct gc_silence silence[GC_SILENCES_MAX];
};

enum gc_seal_step { SEAL_IDLE, SEAL_INSPECT, SEAL_FLOOR, SEAL_DRAIN, SEAL_REPAIR };

/**
 * struct gc_seal - the fenced range that this node is sealing
 * @step: how far it is
 * @timer: continues or repeats the step
 * @range: keys with the same epochs
 * @epochs: these epochs
 * @absent: the classes that are fenced there
 * @call: request to the owner of @at in one of the others
 * @at: the step has covered the keys before it in that class
 * @highest: bound on the counters of the transactions from before the fence
 * @drained_ns: when the last of their votes was found to be gone
 * @tries: failures in a row
 */
struct gc_seal {
	enum gc_seal_step step;
	struct env_timer timer;
	struct ring_arc range;
	struct ring_epochs epochs;
	uint32_t absent;
	struct gc_call call;
	struct ring_key at;
	uint64_t highest;
	uint64_t drained_ns;
	uint32_t tries;
};

struct gc {
	struct txn_home home;
	struct txns *txns;
	struct gc_config cfg;
	bool keep_all;
	uint64_t op;
	struct env_timer tick;
	/* Consecutive ticks at which the horizon lay in the future. */
	uint32_t ahead;
	struct gc_absence absence;
	struct gc_round round;
	struct gc_seal seal;
	struct gc_reply reply[GC_REPLIES];
	struct gc_ids ids;
	gc_expiry_fn expiry;
	struct zone_sweep expired;
	struct gc_census census;
	struct store_op ops[WIRE_GC_BATCH];
	struct gc_counters count;
};

static inline struct bytes gc_item_key(struct bytes stored)
{
	return bytes_of(stored.data + 2, stored.len - 2);
}

/* absent.c */
void gc_absence_start(struct gc *gc);
bool gc_class_awaited(const struct gc *gc);
bool gc_fence_range(const struct gc *gc, uint32_t classes, struct bytes key, struct ring_arc *out);
bool gc_fence_pays(struct gc *gc);
uint32_t gc_absent_at(const struct gc *gc, struct bytes key);
int gc_exclude_serve(struct gc *gc, const struct wire_gc_collect *q);

/* call.c */
void gc_call_init(struct gc_call *call, struct gc *gc, uint8_t class,
		  void (*send)(struct gc_call *call), void (*failed)(struct gc_call *call));
void gc_call_start(struct gc_call *call, struct bytes key);
void gc_call_stop(struct gc_call *call);
bool gc_call_answered(struct gc_call *call, const struct env_peer *from, uint64_t op,
		      uint8_t status);

/* collect.c */
void gc_round_init(struct gc *gc);
void gc_round_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_collected *a);

/* count.c */
void gc_census_init(struct gc *gc);
void gc_census_serve(struct gc *gc, const struct env_peer *from, const struct wire_gc_count *q);
void gc_census_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_counted *a);

/* expire.c */
void gc_ids_init(struct gc *gc);

/* gc.c */
bool gc_owns(const struct gc *gc, struct bytes stored);
bool gc_ready(const struct gc *gc);
uint64_t gc_sweep(struct gc *gc, struct zone_sweep *s);

/* owner.c */
void gc_owner_serve(struct gc *gc, const struct env_peer *from, const struct wire_gc_collect *q);

/* essential.c */
bool gc_key_essential(struct bytes key);

/* record.c */
bool gc_record_parse(struct bytes in, struct gc_record *r);
void gc_classify(void *ctx, struct bytes key, struct bytes record, struct zone_facts *out);

/* seal.c */
void gc_seal_init(struct gc *gc);
void gc_seal_start(struct gc *gc, struct bytes key);
void gc_seal_answer(struct gc *gc, const struct env_peer *from, const struct wire_gc_collected *a);
int gc_seal_serve(struct gc *gc, struct gc_reply *reply, const struct wire_gc_collect *q);

#endif
