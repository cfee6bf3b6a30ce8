/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the dht share. Nobody outside of this folder includes it. */
#ifndef _XOS_KV_COORDINATOR_READ_DHT_PRIV_H
#define _XOS_KV_COORDINATOR_READ_DHT_PRIV_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/mutant.h>
#include <kv/api/chunk.h>
#include <kv/api/dht.h>
#include <kv/rpc/rpc.h>
#include <kv/base/votes.h>
#include <overlay/ring/call.h>
#include <overlay/ring/link.h>
#include <overlay/ring/route.h>
#include <common/wire/generated/dht.h>

/* A majority of the replica classes, at most. */
#define DHT_QUORUM_MAX (RING_CLASSES_MAX / 2 + 1)
/* Classes of keys whose unsynced writes are counted together. */
#define DHT_BUCKETS    256
/* Pause before a replica that could not answer is asked again. */
#define DHT_AGAIN_NS   (60 * ENV_MS)
/* First pause before a replica in doubt is asked again; it doubles five times. */
#define DHT_DOUBT_NS   (2 * ENV_MS)
/* Keys and records of a scan's answer, in bytes: any single item fits. */
#define DHT_PAGE_ROOM  (DHT_INLINE_MAX + RING_KEY_MAX + 4096)
/* Before the bytes of an entry: key length, value length, flags, version. */
#define DHT_ENTRY_HEAD (2 + 4 + 1 + 16)
/* Time of a lookup. */
#define DHT_LOOKUP_NS  (2 * ENV_SEC)

/* From this many operations in flight, a read asks only a majority at first. */
#define DHT_BUSY_TASKS 8
/* It asks the other replicas after this time, and all reads then do so at once for a while. */
#define DHT_HEDGE_NS   (5 * ENV_MS)
#define DHT_WIDE_NS    (250 * ENV_MS)

/* Chunks of large values that a node reads at once. */
#define DHT_CHUNK_READS 32
/* Reads of the node itself that start although clients use all their slots. */
#define DHT_OWN_READS	4
/* A value up to this length comes from every replica; that is cheaper than a second request. */
#define DHT_EAGER_MAX	1024

/**
 * enum dht_slots - which slots a task may take; nested reads have their own, so that they cannot deadlock
 * @DHT_SLOTS_CLIENTS: single-key reads and lookups
 * @DHT_SLOTS_PAGES: range reads
 * @DHT_SLOTS_RANGES: single-key reads within a range read
 * @DHT_SLOTS_CHUNKS: reads of chunks
 * @DHT_SLOTS_OWN: reads with struct dht_op.own, when the clients' slots are in use
 */
enum dht_slots {
	DHT_SLOTS_CLIENTS,
	DHT_SLOTS_PAGES,
	DHT_SLOTS_RANGES,
	DHT_SLOTS_CHUNKS,
	DHT_SLOTS_OWN,
	DHT_SLOT_KINDS
};

/* The @n tasks from @first on, of which @used are in use, and the operations that wait for one. */
struct dht_slot_set {
	uint32_t first;
	uint32_t n;
	uint32_t used;
	struct waitq queue;
};

/**
 * struct dht_leg - the part of an operation that concerns one replica class
 * @task: the operation
 * @rpc: the request
 * @version: what it has answered, read phase
 * @unsynced: it said that this is not durable yet
 * @given_up: it has said so, see dht_given_up()
 * @fetch: this replica is asked for the value, whatever its length
 * @spare: RPC_WAIT: it is asked only if the others are late
 * @doubts: how often it was in doubt
 */
struct dht_leg {
	struct dht_task *task;
	struct dht_rpc rpc;
	struct dht_version version;
	bool unsynced;
	bool given_up;
	bool fetch;
	bool spare;
	uint32_t doubts;
};

/**
 * enum dht_phase - what the legs are asked
 * @PHASE_READ: version and value
 * @PHASE_WRITE: to store a version
 * @PHASE_SCAN: a page
 * @PHASE_OWNER: nothing; their finding is the result
 * @PHASE_COPY: version and value, whatever they are
 */
enum dht_phase { PHASE_READ, PHASE_WRITE, PHASE_SCAN, PHASE_OWNER, PHASE_COPY };

/**
 * struct dht_page_leg - page of one replica class in a range
 * @n: entries
 * @len: bytes used
 * @pos: next entry
 * @open: covers everything to the end of the class
 * @next: else: first key not covered
 * @mem: entries
 */
struct dht_page_leg {
	uint32_t n;
	size_t len;
	size_t pos;
	bool open;
	struct ring_key next;
	uint8_t mem[DHT_PAGE_ROOM];
};

/**
 * struct dht_range - what a range needs besides
 * @task: the operation
 * @page_n: pages received for this subrange
 * @cursor: where the subrange begins
 * @sub: read of a key that the pages disagree about
 * @sub_key: that key
 * @busy: @sub is under way
 * @large: the only item of the result, if it is too long for @out
 * @scanned: stored bytes of the values that are cut in @out
 * @out_len: bytes in @out
 * @out: entries of the result; this and what follows is not zeroed
 * @page: the pages
 */
struct dht_range {
	struct dht_task *task;
	uint32_t page_n;
	struct ring_key cursor;
	struct dht_op sub;
	struct ring_key sub_key;
	bool busy;
	struct dht_item large;
	size_t scanned;
	size_t out_len;
	uint8_t out[DHT_PAGE_ROOM];
	struct dht_page_leg page[DHT_QUORUM_MAX];
};

/**
 * struct dht_entry - an entry of a page in memory
 */
struct dht_entry {
	struct bytes key;
	struct bytes value;
	struct dht_version version;
	/* If not 0, @value is the first DHT_LISTED_LEN of so many bytes. */
	uint32_t whole_len;
	bool tombstone;
	bool unsynced;
};

/**
 * struct dht_task - an operation or a lookup under way
 * @dht: dht
 * @slot: number of the task
 * @set: the set that it belongs to
 * @used: the slot is taken
 * @id: number in the questions of this phase; its low 16 bits are @slot
 * @phase: what the legs are asked
 * @op: the operation, or NULL
 * @lookup: the lookup, or NULL
 * @key: the key; for a range: where the subrange begins
 * @timer: earliest of the deadlines
 * @started_ns: when the slot was taken
 * @deadline_ns: end of the time allowed
 * @status: with @dead: how it ended before it began
 * @dead: ends at the next firing of the timer
 * @incomplete: a replica said that the grid does not serve yet
 * @wrote: a replica was asked to write
 * @reread: a replica has said that it has given up a write, since all were asked
 * @restart: a replica has refused the write-back, so @best may have been deleted
 * @unkept: replicas that have not kept the snapshot which is read
 * @replicas: legs
 * @leg: legs
 * @best: greatest version read
 * @tombstone: ... is a tombstone
 * @value: value of @best, or the value to write
 * @bare: no replica has sent the value of @best yet
 * @mem: DHT_INLINE_MAX bytes of the slot
 * @gather: the chunks of a large value are being read
 * @large: buffer for that value, from the heap
 * @missed: version of the last head whose chunks did not match it
 * @guard: of the key from then on, or NULL
 * @extended: chunks for which the deadline has been extended
 * @range: for a range
 * @step: called after each answer
 */
struct dht_task {
	struct dht *dht;
	uint32_t slot;
	struct dht_slot_set *set;
	bool used;
	uint64_t id;
	enum dht_phase phase;
	struct dht_op *op;
	struct dht_lookup *lookup;
	struct bytes key;
	struct env_timer timer;
	uint64_t started_ns;
	uint64_t deadline_ns;
	int status;
	bool dead;
	bool incomplete;
	bool wrote;
	bool reread;
	bool restart;
	uint32_t unkept;
	uint32_t replicas;
	struct dht_leg leg[RING_CLASSES_MAX];
	struct dht_version best;
	bool tombstone;
	struct bytes value;
	bool bare;
	uint8_t *mem;
	struct dht_gather *gather;
	uint8_t *large;
	struct dht_version missed;
	struct dht_guard *guard;
	uint32_t extended;
	struct dht_range *range;
	void (*step)(struct dht_task *task);
};

/**
 * struct dht_write - a write that waits for the store
 * @ticket: of the store
 * @dht: dht
 * @to: who asked
 * @answer: what it gets to hear
 * @bucket: where it counts as unsynced
 * @epochs: memory of the answer
 */
struct dht_write {
	struct store_ticket ticket;
	struct dht *dht;
	struct env_peer to;
	struct wire_dht_write_answer answer;
	uint32_t bucket;
	uint8_t epochs[RING_EPOCHS_LEN];
};

/* A part of the key space between cached arcs: the searches in it that have not succeeded, until a time. */
struct dht_gap {
	uint32_t searches;
	uint64_t until_ns;
};

/**
 * struct dht_cached - the arc of another node as it said itself
 * @owner: who
 * @arc: what it owned then
 * @used: number of the last use, 0: free
 * @gap: the keys that follow the arc
 */
struct dht_cached {
	struct env_peer owner;
	struct ring_arc arc;
	uint64_t used;
	struct dht_gap gap;
};

struct dht {
	struct env *env;
	struct store *store;
	struct ring *ring;
	struct ring_link *link;
	struct dht_config cfg;
	struct dht_slot_set slots[DHT_SLOT_KINDS];
	uint32_t task_n;
	struct dht_task *task;
	uint32_t tasks_used;
	struct dht_rpc_user rpcs;
	uint64_t wide_until_ns;
	uint64_t gen;
	struct heap heap;
	struct pool ranges;
	struct pool writes;
	uint32_t bucket[DHT_BUCKETS];
	uint32_t unsynced;
	struct dht_cached *cached;
	uint64_t cache_use;
	struct dht_gap first_gap[RING_CLASSES_MAX];
	/* A search for the cache alone, and its key. */
	struct ring_route seek;
	struct ring_key seek_key;
	uint8_t *record;
	uint8_t *stored;
	void (*doubt)(void *ctx, struct bytes key);
	void *doubt_ctx;
	struct dht_repair *repair;
	struct dht_pins *pins;
	struct dht_line *line;
	struct dht_hints *hints;
	/* The guards of this node's transactions, and those that it keeps as an owner. */
	struct pool own_guards;
	struct cds_list_head guards;
	uint32_t guard_n;
	struct dht_groups *groups;
	struct hot *hot;
	struct dht_counters count;
	struct histogram latency;
};

/* Time of the snapshot that is read, 0: none. */
static inline uint64_t dht_task_at(const struct dht_task *task)
{
	return task->op ? task->op->at : 0;
}

/* Is a version too late for it? */
static inline bool dht_task_past(const struct dht_task *task, uint64_t counter)
{
	return dht_task_at(task) && counter > dht_task_at(task) &&
	       !MUTANT(dht_snapshot_takes_later);
}

/* start.c */
/* Begin a read that is part of another one. Return: as node_op(), or -ENOBUFS without a free slot. */
int dht_op_begin(struct dht *dht, struct dht_op *op, enum dht_slots slots);
/* Begin a valid read outside of a group, now or when it gets a slot. Its time runs from @since_ns. */
void dht_op_submit(struct dht *dht, struct dht_op *op, uint64_t since_ns);

/* gather.c */
void dht_gather_begin(struct dht_task *task, uint32_t len);
void dht_gather_stop(struct dht_task *task);

/* task.c */
void dht_slots_init(struct dht *dht);
/* Return: NULL if there is no free slot, or others wait for one. */
struct dht_task *dht_task_get(struct dht *dht, enum dht_slots slots);
void dht_task_put(struct dht_task *task);
void dht_task_end(struct dht_task *task, int status);
void dht_task_phase(struct dht_task *task, enum dht_phase phase,
		    void (*step)(struct dht_task *task));
void dht_task_arm(struct dht_task *task);
uint32_t dht_task_done(const struct dht_task *task);
uint32_t dht_task_quorum(const struct dht_task *task);
bool dht_task_agreed(struct dht_task *task);

/* leg.c */
void dht_legs_setup(struct dht *dht, struct arena *arena);
void dht_leg_init(struct dht_task *task, uint32_t n);
void dht_leg_start(struct dht_leg *leg);
void dht_leg_ask(struct dht_leg *leg);
void dht_leg_due(struct dht_leg *leg);
bool dht_leg_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* cache.c */
const struct dht_cached *dht_cache_find(struct dht *dht, uint8_t class, struct bytes key);
bool dht_arc_meets(const struct ring_arc *arc, struct bytes first, struct bytes last);
const struct dht_cached *dht_cache_next(const struct dht *dht, const struct dht_cached *c,
					struct bytes first, struct bytes last);
void dht_cache_add(struct dht *dht, const struct env_peer *owner, const struct wire_ring_arc *arc);
bool dht_cache_may_search(struct dht *dht, uint8_t class, struct bytes key);
void dht_cache_drop(struct dht *dht, const struct xos_id *owner);

/* quorum.c */
void dht_read_begin(struct dht_task *task);
void dht_read_restart(struct dht_task *task);
void dht_read_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a);

/* range.c */
void dht_range_begin(struct dht_task *task);
void dht_range_late(struct dht_task *task, int status);
void dht_range_answer(struct dht_leg *leg, const struct wire_dht_scan_answer *a);

/* owners.c */
void dht_copies_begin(struct dht_task *task);
void dht_copies_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a);
void dht_owners_begin(struct dht_task *task);
void dht_owners_late(struct dht_task *task);

/* A record that is durable and not in doubt, and the epochs of its key. @item is zero without one. */
struct dht_settled {
	struct wire_dht_stored item;
	struct ring_epochs epochs;
};

/* replica.c */
bool dht_replica_settled(struct dht *dht, uint8_t class, struct bytes key, uint8_t *mem,
			 struct dht_settled *out);
struct wire_dht_record dht_stored_item(const struct wire_dht_stored *s);
bool dht_replica_cacheable(struct dht *dht, struct bytes key, struct wire_dht_stored *s);
void dht_replica_read(struct dht *dht, const struct env_peer *from, const struct wire_dht_read *q);
bool dht_replica_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

#endif
