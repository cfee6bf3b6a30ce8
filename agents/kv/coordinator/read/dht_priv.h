/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the dht share. Nobody outside of this folder includes it. */
#ifndef _XOS_KV_COORDINATOR_READ_DHT_PRIV_H
#define _XOS_KV_COORDINATOR_READ_DHT_PRIV_H

#include <common/base/prefetch.h>
#include <kv/rpc/rpc.h>

/* First pause before a replica in doubt is asked again; it doubles five times. */
#define DHT_DOUBT_NS  (2 * ENV_MS)
/* Numbers of questions: the slot in the low bits finds the task. */
#define DHT_SLOT_BITS 16
/* Time of a lookup. */
#define DHT_LOOKUP_NS (2 * ENV_SEC)

/* Slots for reads of short values, as a multiple of struct dht_config.ops_max. */
#define DHT_SHORT_PER_OP 8
/* Chunks of large values that a node reads at once. */
#define DHT_CHUNK_READS	 32
/* Reads of the node itself that start although clients use all their slots. */
#define DHT_OWN_READS	 4
/* A value up to this length is short: to get it twice is cheaper than a second request. */
#define DHT_EAGER_MAX	 1024

/**
 * enum dht_slots - which slots a task may take; nested reads have their own, so that they cannot deadlock
 * @DHT_SLOTS_CLIENTS: single-key reads and lookups
 * @DHT_SLOTS_PAGES: range reads
 * @DHT_SLOTS_RANGES: single-key reads within a range read
 * @DHT_SLOTS_CHUNKS: reads of chunks
 * @DHT_SLOTS_OWN: reads with struct dht_op.own, when the clients' slots are in use
 * @DHT_SLOTS_SHORT: further single-key reads; their buffers take only DHT_EAGER_MAX bytes
 */
enum dht_slots {
	DHT_SLOTS_CLIENTS,
	DHT_SLOTS_PAGES,
	DHT_SLOTS_RANGES,
	DHT_SLOTS_CHUNKS,
	DHT_SLOTS_OWN,
	DHT_SLOTS_SHORT,
	DHT_SLOT_KINDS
};

/**
 * struct dht_slot_set - slots of one kind
 * @task: the first one
 * @n: their number
 * @used: those in use
 * @made: those that have ever been; the memory of the others is untouched
 * @free: list of the free ones among them
 * @value_max: bytes of each slot's buffer
 * @mem: the buffers
 * @queue: the operations that wait for one
 */
struct dht_slot_set {
	struct dht_task *task;
	uint32_t n;
	uint32_t used;
	uint32_t made;
	struct dht_task *free;
	uint32_t value_max;
	uint8_t *mem;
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
 * @version_only: without @fetch: it is not asked for a short value either
 * @spare: RPC_WAIT: it is asked only if the others are late
 * @unable: its last response was that it lacks the lease or the data
 * @repair_from: 1 + the class that the replica fetches from before its next scan, or 0
 * @doubts: how often it was in doubt
 */
struct dht_leg {
	struct dht_task *task;
	struct dht_rpc rpc;
	struct dht_version version;
	bool unsynced;
	bool given_up;
	bool fetch;
	bool version_only;
	bool spare;
	bool unable;
	uint8_t repair_from;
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
 * @class: its class
 * @len: bytes used
 * @pos: next entry
 * @open: covers everything to the end of the class
 * @next: else: first key not covered
 * @mem: entries
 */
struct dht_page_leg {
	uint8_t class;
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
 * @repaired: the replicas were told to repair this subrange
 * @singly: too few of its keys differ for that
 * @in_vain: repairs after which the first key still differed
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
	bool repaired;
	bool singly;
	uint32_t in_vain;
	struct dht_item large;
	size_t scanned;
	size_t out_len;
	uint8_t out[DHT_PAGE_ROOM];
	struct dht_page_leg page[QUORUM_MAX];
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
	bool changing;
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
 * @copy_ns: when to look for a local copy of the key next (&dht_op.fallback), or 0
 * @status: with @dead: how it ended before it began
 * @dead: ends at the next firing of the timer
 * @incomplete: a replica said that the grid does not serve yet
 * @wrote: a replica was asked to write
 * @reread: a replica has said that it has given up a write, since all were asked
 * @restart: a replica has refused the write-back, so @best may have been deleted
 * @unkept: replicas that have not kept the snapshot which is read
 * @replicas: legs
 * @best: greatest version read
 * @tombstone: ... is a tombstone
 * @value: value of @best, or the value to write
 * @bare: no replica has sent the value of @best yet
 * @mem: buffer of the slot
 * @gather: the chunks of a large value are being read
 * @large: buffer for that value, from the heap
 * @missed: version of the last head whose chunks did not match it
 * @guard: of the key from then on, or NULL
 * @extended: chunks for which the deadline has been extended
 * @range: for a range
 * @step: called after each answer
 * @next_free: in the list of its set; while in use, the task that probably started after it
 * @armed_ns: when @timer fires, if it is armed
 * @in_wave: its requests wait for the next wave (rpc_wave_join())
 * @turn_us: see dht-read
 * @leg: legs; only @replicas of them are initialised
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
	uint64_t copy_ns;
	int status;
	bool dead;
	bool incomplete;
	bool wrote;
	bool reread;
	bool restart;
	uint32_t unkept;
	uint32_t replicas;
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
	struct dht_task *next_free;
	uint64_t armed_ns;
	bool in_wave;
	uint32_t turn_us;
	struct dht_leg leg[RING_CLASSES_MAX];
};

/**
 * struct dht_reads - the reads that a node coordinates
 * @slots: the sets that @task is divided into
 * @task_n: slots in all sets
 * @task: slots
 * @tasks_used: those in use
 * @long_until_ns: DHT_SLOTS_SHORT is avoided until then, because a value was too long for it
 * @rpcs: the sender of their requests
 * @gen: counts their phases
 * @ranges: struct dht_range
 * @latency: of reads of single keys
 * @checks: see check.c
 */
struct dht_reads {
	struct dht_slot_set slots[DHT_SLOT_KINDS];
	uint32_t task_n;
	struct dht_task *task;
	uint32_t tasks_used;
	uint64_t long_until_ns;
	struct dht_rpc_user rpcs;
	uint64_t gen;
	struct pool ranges;
	struct histogram latency;
	struct dht_checks *checks;
};

static inline size_t dht_task_size(uint32_t replicas)
{
	return offsetof(struct dht_task, leg) + replicas * sizeof(struct dht_leg);
}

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
/* The value does not fit into the buffer of @task: free it, and start again in a slot for any value. */
void dht_op_enlarge(struct dht_task *task);

/* @task->copy_ns has come. Return: true if the task has ended with the local copy. */
bool dht_op_copy(struct dht_task *task);

/* gather.c */
void dht_gather_begin(struct dht_task *task, uint32_t len);
void dht_gather_stop(struct dht_task *task);

/* task.c */
size_t dht_slots_size(const struct dht_config *cfg);
void dht_slots_init(struct dht *dht, struct arena *arena);
void dht_task_leave_wave(struct dht_task *task);
/* Return: NULL if there is no free slot, or others wait for one. */
struct dht_task *dht_task_get(struct dht *dht, enum dht_slots slots);
void dht_reads_unreachable(struct dht *dht, const struct env_peer *node);
void dht_task_put(struct dht_task *task);
void dht_task_end(struct dht_task *task, int status);
/* Fail a read that would only wait for its deadline. Return: true if it has ended. */
bool dht_task_end_if_stuck(struct dht_task *task);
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
void dht_leg_read_answer(struct dht *dht, const struct env_peer *from,
			 const struct wire_dht_read_answer *a);
bool dht_leg_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/* check.c */
size_t dht_checks_size(void);
void dht_checks_init(struct dht *dht, struct arena *arena);
uint32_t dht_checks_used(const struct dht *dht);
void dht_check_answer(struct dht *dht, const struct env_peer *from,
		      const struct wire_kv_check_answer *a);

/* choose.c; a replica that a read may ask. @cached is NULL if its owner is unknown. */
struct dht_candidate {
	const struct dht_cached *cached;
	uint8_t class;
	uint64_t distance_ns;
	uint64_t timeout_ns;
};

/* Sort the @replicas of @key by distance, and stop once @quorum are near. Return: how many are in @c. */
uint32_t dht_candidates_sort(struct dht *dht, struct bytes key, uint32_t replicas, uint32_t quorum,
			     struct dht_candidate *c);
/* Send the requests of a read to the nearest majority, or to @all replicas. */
void dht_read_ask(struct dht_task *task, bool all);
/* The first choice does not suffice: ask the other replicas too. */
void dht_read_widen(struct dht_task *task);

/* quorum.c */
void dht_read_begin(struct dht_task *task);
void dht_read_restart(struct dht_task *task);
void dht_read_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a);

/* range.c */
void dht_range_begin(struct dht_task *task);
void dht_range_restart(struct dht_task *task);
void dht_range_late(struct dht_task *task, int status);
void dht_range_answer(struct dht_leg *leg, const struct wire_dht_scan_answer *a);

/* owners.c */
void dht_copies_begin(struct dht_task *task);
void dht_copies_answer(struct dht_leg *leg, const struct wire_dht_read_answer *a);
void dht_owners_begin(struct dht_task *task);
void dht_owners_late(struct dht_task *task);

#endif
