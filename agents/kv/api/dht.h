/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads of the replicated, ordered map. Each key lives once in each replica
 * class; an operation needs the owners of a majority of the classes. What is
 * written, transactions write (api/txn.h). A read waits for a transaction that
 * is about to write the key, and a read that finds a version at fewer than a
 * majority writes it back first, so that a single key is linearisable.
 *
 * Questions and answers go by stream, also short ones: under load a socket buffer drops
 * datagrams by the thousand, and each costs its operation a timeout. Nothing relies on
 * their order.
 */
#ifndef _XOS_KV_API_DHT_H
#define _XOS_KV_API_DHT_H

#include <common/base/counter.h>
#include <common/base/histogram.h>
#include <common/base/arena.h>
#include <common/base/bytes.h>
#include <common/base/heap.h>
#include <common/env/env.h>
#include <common/env/waitq.h>
#include <overlay/ring/key.h>
#include <overlay/ring/ring.h>

struct dht;
struct wire_ring_arc;

#define DHT_KEY_MAX	   RING_KEY_MAX
/* Longest value: 16 MiB, and space for a header that a front end stores with it. */
#define DHT_VALUE_MAX	   (16 * 1024 * 1024 + 4096)
/* Longest value that is one item. Longer ones are stored in chunks (api/chunk.h). */
#define DHT_INLINE_MAX	   (64 * 1024)
/* Bytes of a longer value that a brief read returns. */
#define DHT_BRIEF_LEN	   256
/* Bytes of each value that a listing returns, and the stored bytes at which its page ends. */
#define DHT_LISTED_LEN	   48
#define DHT_LISTING_BYTES  ((size_t)2 * 1024 * 1024)
/* Keys that begin with this are the grid's own: no range of a client shows them. */
#define DHT_RESERVED	   "\0xos\0"
#define DHT_RESERVED_END   "\0xos\1"
#define DHT_RESERVED_LEN   5
/* Items in one page of a range. */
#define DHT_PAGE_ITEMS_MAX 1024
/* How far time follows other nodes that are ahead: as far as clocks may differ (clocks.rst). */
#define DHT_AHEAD_US	   (300 * (ENV_SEC / 1000))

/**
 * struct dht_version - which write a value comes from
 * @counter: hybrid time: greater than that of the version which it replaced
 * @writer: drawn at random for each transaction, so that no two share a version
 *
 * Compared by @counter, then @writer; both 0: never written.
 */
struct dht_version {
	uint64_t counter;
	uint64_t writer;
};

static inline int dht_version_cmp(const struct dht_version *a, const struct dht_version *b)
{
	if (a->counter != b->counter)
		return a->counter < b->counter ? -1 : 1;
	return a->writer < b->writer ? -1 : a->writer > b->writer;
}

static inline bool dht_key_reserved(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(DHT_RESERVED, DHT_RESERVED_LEN));
}

/**
 * enum dht_kind - what an operation does
 * @DHT_GET: read one key
 * @DHT_PUT: write one key; done by a transaction, see node_op()
 * @DHT_DEL: delete one key, whether it exists or not; done by a transaction
 * @DHT_RANGE: read one page of keys in order
 */
enum dht_kind { DHT_GET, DHT_PUT, DHT_DEL, DHT_RANGE };

/**
 * struct dht_item - one item of a page
 * @key: key
 * @value: value
 * @version: version of the value
 * @len: length of the whole value; above that of @value only after a brief read or a listing
 */
struct dht_item {
	struct bytes key;
	struct bytes value;
	struct dht_version version;
	uint32_t len;
};

/* The wait of an operation or a lookup for a slot (coordinator/read/start.c); it began at @since_ns. */
struct dht_wait {
	struct waitq_entry waiter;
	struct dht *dht;
	uint64_t since_ns;
	uint64_t deadline_ns;
};

/**
 * struct dht_op - one operation of a client, in memory of the caller
 * @done: called once, never from inside the call that starts the operation; of the caller
 * @ctx: of the caller
 * @timeout_ns: time allowed, 0 for the default (5 s); of the caller
 * @kind: which operation
 * @key: the key; for a range where to start (inclusive). Borrowed until @done
 * @value: put: the value, borrowed until @done; get: the result, valid during @done
 * @to: range: where to end (exclusive), empty for no bound; borrowed until @done
 * @limit: range: items wanted at most, 0 for the greatest page
 * @at: get, range: read the snapshot of this time (api/snapshot.h); 0: what is there now
 * @age: get: the key is read in order to write it, by a transaction of this age, which
 *	takes turns with others (replica/line.h); 0: it is only read
 * @known: get: a version that the caller has, or NULL. If that is the result, @value may be empty
 * @own: range: show the grid's own keys (DHT_RESERVED) too; get: may use a reserved slot. Not for clients
 * @brief: get, range: of a value above DHT_INLINE_MAX return only the first DHT_BRIEF_LEN bytes.
 *	Without it such a value is alone on its page, and extends the time allowed
 * @wants_whole: get: asked before a value above DHT_INLINE_MAX is read; false acts as @brief. May be NULL
 * @listing: range: of every value return only the first DHT_LISTED_LEN bytes
 * @shallow: range: omit subkeys (api/subkey.h)
 * @fallback: get: the result may come from a local copy (api/outage.h)
 * @copied: result: it does
 * @status: result:
 *	0;
 *	-ENOENT: get: there is no such key;
 *	-EAGAIN: the grid does not serve, because replica classes are still to be
 *	given out. Nothing was done;
 *	-EHOSTUNREACH: a majority of the owners did not answer. Nothing was done;
 *	-EBUSY: get with @age: another transaction guards the key or is slow; try again later;
 *	-ESTALE: too few owners have kept the snapshot;
 *	-EIO: a chunk of a large value is missing or stale;
 *	-ENOBUFS: no memory for a large value became free in time;
 *	-ETIMEDOUT: put and del: the time was over after the first replica was asked
 *	to write: the write may, or may not, take effect, now or later.
 *	get and range: the time was over. A range that has got anywhere by then ends
 *	well instead, with @more
 * @version: result: version read or written
 * @len: get: length of the whole value
 * @count: range: items in the page, read with dht_op_item() during @done
 * @more: range: there may be more items, at @resume and behind; valid during @done
 * @resume: range: where to go on; valid during @done
 * @state: private
 * @wait: private
 *
 * An operation in flight is given up with node_op_cancel(); @done is not called then.
 */
struct dht_op {
	void (*done)(struct dht_op *op);
	void *ctx;
	uint64_t timeout_ns;
	enum dht_kind kind;
	struct bytes key;
	struct bytes value;
	struct bytes to;
	uint32_t limit;
	uint64_t at;
	uint64_t age;
	bool (*wants_whole)(struct dht_op *op, uint32_t len);
	const struct dht_version *known;
	bool own;
	bool brief;
	bool listing;
	bool shallow;
	bool fallback;
	bool copied;
	int status;
	struct dht_version version;
	uint32_t len;
	uint32_t count;
	bool more;
	struct bytes resume;
	void *state;
	struct dht_wait wait;
};

/* Is an operation that was started still waiting for a slot? */
static inline bool dht_op_waits(const struct dht_op *op)
{
	return op->state == &op->wait;
}

/* For an operation that has waited: the time by which that has postponed its deadline. */
static inline uint64_t dht_op_postponed_ns(const struct dht_op *op)
{
	return op->wait.waiter.since_ns - op->wait.since_ns;
}

/* Ranges that a node reads at once, for a limit of @ops operations. */
static inline uint32_t dht_range_slots(uint32_t ops)
{
	return ops < 8 ? 1 : ops < 128 ? ops / 8 : 16;
}

/**
 * struct dht_copy - what an owner has of a key
 * @status: 0; -EAGAIN: it does not serve the key now; -EHOSTUNREACH: it does not answer
 * @any: there is something: the rest holds
 * @version: version of the value
 * @len: its bytes
 * @tombstone: it is deleted
 * @unsynced: this is not durable there yet
 * @in_doubt: a transaction is about to write the key (also when there is nothing)
 */
struct dht_copy {
	int status;
	bool any;
	struct dht_version version;
	uint32_t len;
	bool tombstone;
	bool unsynced;
	bool in_doubt;
};

/**
 * struct dht_lookup - find the owners of a key
 * @done: called once, never from inside the call that starts it; of the caller
 * @ctx: of the caller
 * @key: key; borrowed until @done
 * @copies: ask them what they have, too; of the caller
 * @status: 0 when at least one owner was found; -EAGAIN the replica classes are
 *	still to be given out; -EHOSTUNREACH none was found
 * @n: number of replica classes
 * @owners: one a class
 * @copy: with @copies, what each has
 * @state: private
 * @wait: private
 */
struct dht_lookup {
	void (*done)(struct dht_lookup *lookup);
	void *ctx;
	struct bytes key;
	bool copies;
	int status;
	uint32_t n;
	struct ring_owner owners[RING_CLASSES_MAX];
	struct dht_copy copy[RING_CLASSES_MAX];
	void *state;
	struct dht_wait wait;
};

/**
 * dht_op_item() - read an item of a page, during @done
 * @op: a range that succeeded
 * @pos: 0 at first, then as the call left it
 * @item: result
 *
 * Return: false behind the last item.
 */
bool dht_op_item(const struct dht_op *op, size_t *pos, struct dht_item *item);

/**
 * struct dht_config - limits and times
 * @ops_max: operations and lookups at once, at most 65535
 * @ranges_max: ranges, in addition
 * @writes_max: writes that wait for the store, as a replica
 * @cache_max: arcs of other nodes remembered
 * @op_ns: default time of an operation
 * @ask_ns: time for one answer of a replica
 * @repair_every_ns: time between two passes of repair; 0: there is none
 * @repair_rate: bytes a second that it may send and receive; 0: there is none
 * @heap_bytes: memory for large values and large transactions
 * @discard: returns freed parts of it to the system; may be NULL
 */
struct dht_config {
	uint32_t ops_max;
	uint32_t ranges_max;
	uint32_t writes_max;
	uint32_t cache_max;
	uint64_t op_ns;
	uint64_t ask_ns;
	uint64_t repair_every_ns;
	uint64_t repair_rate;
	size_t heap_bytes;
	heap_discard_fn discard;
};

#define DHT_COUNTERS(X)                                                                            \
	X(ops, "dht_ops", "Key store operations started.");                                        \
	X(ops_failed, "dht_ops_failed",                                                            \
	  "Key store operations that failed; a missing key is not a failure.");                    \
	X(ops_refused, "dht_ops_refused",                                                          \
	  "Reads that timed out while too many others were in flight.");                           \
	X(slot_waits, "dht_slot_waits", "Reads that waited because too many were in flight.");     \
	X(write_backs, "dht_write_backs",                                                          \
	  "Reads that wrote the newest version back to lagging replicas.");                        \
	X(retries, "dht_retries", "Requests to a replica that were retries.");                     \
	X(answers_late, "dht_answers_late",                                                        \
	  "Replica responses that arrived after their operation had ended.");                      \
	X(strange, "dht_strange", "Key store messages that could not be decoded.");                \
	X(replica_reads, "dht_replica_reads", "Reads served as a replica.");                       \
	X(replica_writes, "dht_replica_writes", "Writes stored as a replica.");                    \
	X(replica_scans, "dht_replica_scans", "Range scans served as a replica.");                 \
	X(replica_doubts, "dht_replica_doubts",                                                    \
	  "Replica reads that found a pending transaction on the key.");                           \
	X(line_waits, "dht_line_waits", "Reads that waited in a key's wait queue.");               \
	X(guards, "dht_guards",                                                                    \
	  "transactions that kept younger writers waiting after they had lost a conflict");        \
	X(guard_waits, "dht_guard_waits",                                                          \
	  "Reads that were delayed because an older transaction guarded the key.");                \
	X(watch_notices, "dht_watch_notices", "Notifications sent to nodes that watch a key.");    \
	X(hints_full, "dht_hints_full",                                                            \
	  "Watches and guards dropped, or guarded ranges widened, because a table was full.");     \
	X(peeks, "dht_peeks", "Keys read from this node's own replica and validated later.");      \
	X(grouped_reads, "dht_grouped_reads",                                                      \
	  "reads of clients that ended after one round trip to the replicas asked first");         \
	X(ungrouped_reads, "dht_ungrouped_reads",                                                  \
	  "requests of reads to further replicas, because the first ones were late or refused");   \
	X(checked, "dht_checked", "reads that a check of several keys' versions has settled");     \
	X(disputed, "dht_disputed", "keys that such a check has not confirmed");                   \
	X(checks_full, "dht_checks_full",                                                          \
	  "checks that were not made because too many were in flight");                            \
	X(groups_full, "dht_groups_full", "reads that found all slots for short values in use");   \
	X(batches, "dht_batches", "messages with requests that were sent to replicas");            \
	X(batch_entries, "dht_batch_entries", "requests in those messages");                       \
	X(batches_full, "dht_batches_full",                                                        \
	  "batches that were sent early because too many nodes had one");                          \
	X(searches_deferred, "dht_searches_deferred",                                              \
	  "times that a request waited because many searches for its owner had not succeeded");    \
	X(line_full, "dht_line_full",                                                              \
	  "Reads that could not wait because the key's wait queue was full.");                     \
	X(turns_unused, "dht_turns_unused",                                                        \
	  "Grants from a key's wait queue whose holder did not write the key.");                   \
	X(replica_refused, "dht_replica_refused",                                                  \
	  "Replica requests refused because the node was not the owner, was moving keys or was "   \
	  "busy, or the request was stale.");                                                      \
	X(writes_refused, "dht_writes_refused",                                                    \
	  "Replica writes refused because too many were waiting for the store.");                  \
	X(large_reads, "dht_large_reads", "Reads of values that are stored in chunks.");           \
	X(chunk_restarts, "dht_chunk_restarts",                                                    \
	  "Times that a large value was replaced while it was being read.");                       \
	X(chunks_missing, "dht_chunks_missing",                                                    \
	  "Reads that failed because a chunk of a large value was missing or stale.");             \
	X(value_refetches, "dht_value_refetches",                                                  \
	  "Reads that had to request the value from a second replica.");                           \
	X(disagreed, "dht_disagreed", "Quorums of replica responses whose epochs did not agree."); \
	X(pins_kept, "dht_pins_kept", "Old item versions retained for a snapshot.");               \
	X(pins_lost, "dht_pins_lost",                                                              \
	  "Snapshots dropped because of a limit, a wrong clock or a change of the arc.");          \
	X(repair_passes, "dht_repair_passes",                                                      \
	  "Repair passes, each of which compares the whole arc with the other replicas.");         \
	X(repair_failed, "dht_repair_failed", "Repair passes that had to skip a range.");          \
	X(repair_parts, "dht_repair_parts", "Key ranges compared by repair.");                     \
	X(repair_taken, "dht_repair_taken",                                                        \
	  "Newer items that repair received from other replicas.");                                \
	X(repair_given, "dht_repair_given", "Newer items that repair sent to other replicas.");    \
	X(repair_bytes, "dht_repair_bytes", "Bytes sent and received by repair.");                 \
	X(repair_demands, "dht_repair_demands",                                                    \
	  "Keys and ranges that this replica fetched because a request needed them.");             \
	X(repair_demands_full, "dht_repair_demands_full",                                          \
	  "Such fetches that did not start because too many were in flight.");                     \
	X(outage_refused, "dht_outage_refused",                                                    \
	  "Requests that failed at once because a majority of the replicas was down.");            \
	X(outage_table_full, "dht_outage_table_full",                                              \
	  "Unavailable ranges that were evicted from the full table of such ranges.");             \
	X(fallback_reads, "dht_fallback_reads",                                                    \
	  "Reads of system keys that were served from this node's copy.")

struct dht_counters {
	DHT_COUNTERS(COUNTER_FIELD);
};

/**
 * dht_arena_size() - memory needed
 * @cfg: limits
 *
 * Return: bytes.
 */
size_t dht_arena_size(const struct dht_config *cfg);

/**
 * dht_init() - make ready
 * @arena: memory
 * @env: environment
 * @store: store, that of the ring
 * @ring: the ring
 * @link: sends
 * @cfg: limits, copied
 *
 * Return: the dht.
 */
struct dht *dht_init(struct arena *arena, struct env *env, struct store *store, struct ring *ring,
		     struct ring_link *link, const struct dht_config *cfg);

/**
 * dht_start() - begin what is done in the background: repair, removal of old snapshots
 * @dht: dht
 */
void dht_start(struct dht *dht);

/**
 * dht_owner_find() - who owned a key when it was last heard of
 * @dht: dht
 * @class: replica class
 * @key: key
 * @arc: result: its arc then; may be NULL
 *
 * Return: the owner, valid until the next call of the dht; NULL when none is known.
 */
const struct env_peer *dht_owner_find(struct dht *dht, uint8_t class, struct bytes key,
				      const struct ring_arc **arc);

/*
 * Return: a hash of the cached owners of the keys from @low to @high, in all classes. It is 0 if one is
 * not known, or if the keys have several in a class.
 */
uint64_t dht_owners_mark(struct dht *dht, struct bytes low, struct bytes high);

/**
 * dht_grouped() - reads in flight that occupy no slot of struct dht_config.ops_max
 * @dht: dht
 *
 * Return: their number.
 */
uint32_t dht_grouped(const struct dht *dht);

/**
 * dht_cache_seek() - search for an owner in the background, unless a search is in flight
 * @dht: dht
 * @class: replica class
 * @key: key
 */
void dht_cache_seek(struct dht *dht, uint8_t class, struct bytes key);

/**
 * dht_owner_learn() - an owner has said what it owns
 * @dht: dht
 * @owner: who
 * @arc: its arc
 */
void dht_owner_learn(struct dht *dht, const struct env_peer *owner,
		     const struct wire_ring_arc *arc);

/**
 * dht_owner_silent() - an owner has not answered in time
 * @dht: dht
 * @owner: who
 * @class: replica class that it was asked for
 * @key: key that it was asked for
 *
 * Forgets all others, too, that once owned the key: each might take as long.
 */
void dht_owner_silent(struct dht *dht, const struct xos_id *owner, uint8_t class, struct bytes key);

/**
 * dht_owner_drop() - an owner has no lease, or owns something else now
 * @dht: dht
 * @owner: who
 */
void dht_owner_drop(struct dht *dht, const struct xos_id *owner);

/**
 * dht_op_start() - start an operation that reads; it waits for a slot if it has to
 * @dht: dht
 * @op: operation
 *
 * Return: as node_op().
 */
int dht_op_start(struct dht *dht, struct dht_op *op);

/**
 * dht_op_stop() - give an operation up; harmless when it is not under way
 * @dht: dht
 * @op: operation
 */
void dht_op_stop(struct dht *dht, struct dht_op *op);

/**
 * dht_lookup_start() - start a lookup
 * @dht: dht
 * @lookup: lookup
 *
 * Return: as node_lookup().
 */
int dht_lookup_start(struct dht *dht, struct dht_lookup *lookup);

/**
 * dht_lookup_stop() - give a lookup up; harmless when it is not under way
 * @dht: dht
 * @lookup: lookup
 */
void dht_lookup_stop(struct dht *dht, struct dht_lookup *lookup);

/**
 * dht_recv() - take a message of the dht family
 * @dht: dht
 * @from: sender
 * @h: decoded header
 *
 * Return: true when the message was one of this family.
 */
bool dht_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h);

/**
 * dht_arc() - the keys of which this node is a replica
 * @dht: dht
 *
 * Return: its arc, valid until the node goes on; NULL when it has none.
 */
const struct ring_arc *dht_arc(const struct dht *dht);

/**
 * dht_heap() - memory for large values and large transactions
 * @dht: dht
 *
 * Return: the heap.
 */
struct heap *dht_heap(struct dht *dht);

/**
 * dht_counters() - what has happened since start
 * @dht: dht
 *
 * Return: the counters.
 */
const struct dht_counters *dht_counters(const struct dht *dht);

/* Has repair found writes that this replica missed, and not finished yet? */
bool dht_catching_up(const struct dht *dht);

/* Durations of the quorum reads of single keys that this node has coordinated. */
const struct histogram *dht_latency(const struct dht *dht);

#endif
