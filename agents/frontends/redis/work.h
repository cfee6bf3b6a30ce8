/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The transaction in which commands run: what it has read and what it changes. */
#ifndef _XOS_REDIS_WORK_H
#define _XOS_REDIS_WORK_H

#include <urcu/hlist.h>

#include <common/base/bounds.h>
#include <common/base/index.h>
#include <common/base/list.h>
#include <common/net/resp/resp.h>
#include <frontends/redis/cache/cache.h>
#include <frontends/redis/redis.h>
#include <frontends/redis/sched/class.h>
#include <frontends/redis/sched/replay.h>
#include <frontends/redis/snapshot.h>
#include <frontends/redis/value.h>
#include <kv/runner/combine.h>
#include <kv/runner/contention.h>

/* Elements removed in one transaction. */
#define GARBAGE_ITEMS 64

/**
 * enum call_result - how a call of a command went
 * @CALL_DONE: the reply is written
 * @CALL_FAILED: the same, it is an error, and nothing was changed
 * @CALL_WAIT: something has to be read first; whatever was done does not count
 */
enum call_result { CALL_DONE, CALL_FAILED, CALL_WAIT };

struct cmd;
struct work;

struct chunk {
	struct chunk *next;
	size_t used;
	size_t size;
	uint8_t data[] counted_by(size);
};

/* Free chunks of 1 KiB to 256 KiB, and their bytes. */
#define CHUNK_CLASSES 9

struct chunk_cache {
	struct chunk *spare[CHUNK_CLASSES];
	size_t size;
};

/* Commands, their arguments, and the bytes of these. */
struct batch_size {
	uint32_t cmds;
	uint32_t args;
	size_t bytes;
};

/**
 * struct item - a key of the store in a transaction
 * @work: where it belongs
 * @key: key
 * @wanted: it has to be read
 * @whole: a command needs all of the value, not only its start
 * @known: it was: @found, @old, @unread, @version
 * @reading: it is being read
 * @checked: it was read again
 * @advisory: the commit does not depend on its version
 * @dirty: this transaction changes it
 * @created: this pass has written it first, knowing that the grid does not have it
 * @blind: this pass has written it, assuming that it is a string or absent
 * @touched: a client's command has used it, which delays its eviction
 * @found: it is on the grid
 * @exists: it is there, as the transaction sees it, and is @now
 * @old: value on the grid
 * @unread: bytes of that value that follow @old
 * @now: value
 * @string: the string in @now if this pass may change it in place, else NULL; see string_encode()
 * @string_cap: capacity of @string
 * @version: of what is on the grid, or was
 * @op: the reading; allocated for the first one
 * @guessed: it was taken from this node's replica, and counts only once it is validated
 * @peeked: that was tried
 * @used: it counts in struct work_replay.used
 * @in_snapshot: @version was validated when the snapshot was taken
 * @unpinned: it is the header of a collection whose elements are not read from the snapshot
 * @receipt: it is the receipt of a forwarded job
 * @writer: index of the command that changed it last
 * @index: in struct work_set.items
 * @next_dirty: in struct work_set.unsorted
 * @child: in struct work_set.sorted
 */
struct item {
	struct work *work;
	struct bytes key;
	bool wanted;
	bool whole;
	bool known;
	bool reading;
	bool checked;
	bool advisory;
	bool dirty;
	bool created;
	bool blind;
	bool used;
	bool found;
	bool exists;
	bool guessed;
	bool peeked;
	bool touched;
	bool in_snapshot;
	bool unpinned;
	bool receipt;
	uint32_t writer;
	uint32_t unread;
	uint32_t string_cap;
	struct bytes old;
	struct bytes now;
	uint8_t *string;
	struct dht_version version;
	struct dht_op *op;
	struct index_node index;
	struct item *next_dirty;
	struct item *child[2];
};

/* Length of its value, of which @now may be only the start. */
static inline size_t item_len(const struct item *item)
{
	return item->now.len + (item->dirty ? 0 : item->unread);
}

/* Must the commit write it? An item that was created and deleted again needs no tombstone. */
static inline bool item_writes(const struct item *item)
{
	return item->dirty && (item->exists || !item->created);
}

/**
 * struct span - keys in order in a transaction
 * @node: in the work
 * @work: where it belongs
 * @from: first key
 * @to: behind the last one
 * @limit: items wanted at most, 0: all
 * @known: it was read
 * @reading: it is being read
 * @mem: memory of the items
 * @n: items
 * @cap: room for items
 * @items: they, without the changes of this transaction; unless it is @advisory, a large value
 *	is cut to DHT_BRIEF_LEN bytes
 * @more: there may be more, at @resume and behind
 * @op: the reading
 * @checked: it was read again
 * @seen: items of it that were
 * @next: where to read again
 * @step: reading again inside the transaction
 * @advisory: the commit does not depend on it
 * @own: it shows the grid's own keys; set by the command before it is read, with @advisory
 * @listing: see work_list()
 * @used: it counts in struct work_replay.used
 * @filter: set by a loose command before it is read: other keys are not kept; or NULL
 * @bytes: of its keys and values
 * @stored: bytes of its values in full
 * @stored_max: set by a command before it is read: no further page is read from this @stored on; or 0
 * @index: in struct work_set.span_index
 * @unread: in struct work_reads.unread while its next page is to be requested
 */
struct span {
	struct cds_list_head node;
	struct work *work;
	struct bytes from;
	struct bytes to;
	uint32_t limit;
	bool known;
	bool reading;
	struct chunk *mem;
	uint32_t n;
	uint32_t cap;
	struct dht_item *items;
	bool more;
	struct bytes resume;
	struct dht_op op;
	bool checked;
	uint32_t seen;
	struct bytes next;
	struct txn_step step;
	bool advisory;
	bool own;
	bool listing;
	bool used;
	bool (*filter)(const struct cmd *cmd, struct bytes key);
	size_t bytes;
	size_t stored;
	size_t stored_max;
	struct index_node index;
	struct cds_list_head unread;
};

/**
 * struct watch - a key that a client watches
 * @next: the one that the client watched before
 * @index: in &redis_client.watched until EXEC; its hash reserves the key, see batch.c
 * @key: in @mem
 * @version: seen by WATCH
 * @absent: the key did not exist
 * @over: its time was over by then
 * @mem: bytes of @key
 */
struct watch {
	struct watch *next;
	struct index_node index;
	struct bytes key;
	bool over;
	bool absent;
	struct dht_version version;
	uint8_t mem[];
};

/**
 * enum work_state - what the attempt of a transaction is doing; see work_enter()
 * @WORK_IDLE: there is no attempt
 * @WORK_EXECUTING: a pass runs, or waits for CPU time or memory
 * @WORK_READING: it reads what the pass has requested
 * @WORK_COUNTING: the replicas count keys for it
 * @WORK_VALIDATING: it reads the versions again, to see that they were of one moment
 * @WORK_COMMITTING: the coordinator has its reads and writes
 */
enum work_state {
	WORK_IDLE,
	WORK_EXECUTING,
	WORK_READING,
	WORK_COUNTING,
	WORK_VALIDATING,
	WORK_COMMITTING,
};

/**
 * struct work_batch - the commands that share a transaction (batch.c)
 * @cmds_all: their number; those after struct work.cmds_n follow in later transactions
 * @size: of all commands
 * @writes: a command is declared to write a key, or an attempt has written one
 * @by_kind: a command has reserved its kind, see undeclared_hash()
 * @adds: a command may create keys or elements
 * @reserved: memory of the reservations
 */
struct work_batch {
	uint32_t cmds_all;
	struct batch_size size;
	bool writes;
	bool by_kind;
	bool adds;
	struct chunk *reserved;
};

/**
 * struct work_attempt - the current attempt (work.c)
 * @started_ns: env_now() at its start
 * @id_base: a random number
 * @restarts: earlier attempts that were abandoned because of guesses_stale()
 * @has_read: it has completed a round of reads
 * @call: it runs on another node (sched/forward.c); or NULL
 */
struct work_attempt {
	uint64_t started_ns;
	uint64_t id_base[2];
	uint32_t restarts;
	bool has_read;
	struct forward_call *call;
};

/**
 * struct work_exec - the current pass; zero at its start (work.c)
 * @effort: estimated CPU time of its commands, or of this slice; see work_spend()
 * @script_ns: the same for its scripts
 * @until_ms: the commit must precede this time, when a key that it has used expires; or 0
 * @replies: bytes of its replies
 * @nested: the command that a script is running, or NULL
 * @ids: ids that it has derived from struct work_attempt.id_base
 * @scripts: scripts that it has run
 * @missed: it has gone on without a value, so it only looks for further reads
 * @may_wait: the running command may pause for a read, see sched/replay.h
 * @pinned: the command holds a pointer to state of the node, so it must not pause
 * @damaged: it has found a collection that does not match its elements
 * @needs_slices: struct work.refusal only means that it takes too long for one event
 * @forwarded: the running command has come from another node
 * @needs_cpu: it has left out a script, which has to wait for CPU time
 */
struct work_exec {
	uint64_t effort;
	uint64_t script_ns;
	uint64_t until_ms;
	size_t replies;
	struct cmd *nested;
	uint32_t ids;
	uint32_t scripts;
	bool missed;
	bool may_wait;
	bool pinned;
	bool damaged;
	bool needs_slices;
	bool forwarded;
	bool needs_cpu;
};

/**
 * struct work_effects - what a pass does besides its writes; discarded with them (work.c)
 * @staged: messages that it publishes
 * @quotas: the item quotas that apply to it
 * @removals: times that it has deleted a key or made a collection smaller
 * @expired: keys that it removes because they have expired
 * @garbage_n: collections that it removes, in struct work.garbage
 * @position_next: see work_continue()
 * @sets_notify: it changes notify-keyspace-events
 * @cache: its change of maxmemory or the policy
 * @lookups: keys that its commands have not found, and those that they have
 * @looked_up: the argument that was counted last, since a command may load a key twice
 */
struct work_effects {
	struct cds_list_head staged;
	struct work_quota *quotas;
	uint32_t removals;
	uint32_t expired;
	uint32_t garbage_n;
	struct bytes position_next;
	bool sets_notify;
	struct cache_change cache;
	uint32_t lookups[2];
	const uint8_t *looked_up;
};

/**
 * struct work_set - the read and write set of an attempt (mem.c)
 * @items: struct work.item by hash
 * @keys_n: those of them that are keys of clients
 * @guesses: items that this pass may still take from this node's replica
 * @recent: the item that was looked up last, or NULL
 * @sorted: changed items in key order, a treap
 * @unsorted: changed items that no range has needed yet
 * @spans: its ranges
 * @span_index: the same by hash
 * @keeps_values: a command has needed the rest of a value, so item_keep() cuts no more
 */
struct work_set {
	struct index items;
	uint32_t keys_n;
	uint32_t guesses;
	struct item *recent;
	struct item *sorted;
	struct item *unsorted;
	struct cds_list_head spans;
	struct index span_index;
	bool keeps_values;
};

/**
 * struct work_reads - a round of reads (read.c)
 * @at: first item that may have to be read
 * @pending: reads in flight
 * @unread: spans whose next page is to be requested
 * @checks: those of the reads in flight that confirm several guesses
 * @changed: something that was read again has another version
 */
struct work_reads {
	uint32_t at;
	uint32_t pending;
	struct cds_list_head unread;
	struct cds_hlist_head checks;
	bool changed;
};

/**
 * struct work_commit - the commit of an attempt (commit.c)
 * @txn: the coordinator's transaction, or NULL
 * @steps: its steps
 * @steps_n: their number
 * @steps_at: those that have been started
 * @pending: those in flight
 * @reserved_keys: it uses stored scripts, or writes the receipt of a forwarded job
 * @end: its result
 */
struct work_commit {
	struct txn *txn;
	struct txn_step *steps;
	uint32_t steps_n;
	uint32_t steps_at;
	uint32_t pending;
	bool reserved_keys;
	struct txn_commit end;
};

/**
 * struct work_scan - state of commands on a whole database (scan.c, keyspace/)
 * @counts: see keys_count(); in struct work.keep
 * @searches: see list_matches_find(); in struct work.keep
 * @size_count: DBSIZE: the count by the replicas
 * @optional_writes: it stores a cursor, and can do without
 * @disk_full: it is doing without
 * @may_defer: it removes elements that it could leave to a sweep (removal/removal.h)
 * @must_defer: it does so, because it has been too large
 */
struct work_scan {
	struct db_count *counts;
	struct list_search *searches;
	struct gc_count *size_count;
	bool optional_writes;
	bool disk_full;
	bool may_defer;
	bool must_defer;
};

/**
 * struct work - a transaction: the fields that all handlers use, and a part for each stage
 * @r: the node's Redis engine
 * @node: in struct redis.works
 * @job: its keys and attempts in the runner
 * @ticket: its admission
 * @state: of the current attempt
 * @status: error that ends the attempt, or 0
 * @wait: this pass needs another one, whatever its commands return
 * @refusal: first error given to call_refuse() in this pass, or NULL
 * @cmds_n: entries of @cmd that the attempt runs
 * @at: index of the command that is running
 * @items_n: entries of @item
 * @now_us: hybrid time at the start of the attempt; its version is of that time, or later
 * @now_ms: the same in milliseconds
 * @position: where the command continues, see work_continue(); empty at first
 * @keep: memory of what was read
 * @pass: memory of one pass over the commands
 * @scratch: memory of the command that is running
 * @mem_used: bytes of the three arenas, and of the spans
 * @sliced: its passes are to run in slices
 * @slices: their state while it has a slot; else NULL
 * @slices_ns: up to when the time of such a pass has been added to the deadline
 * @cmd: its commands; this and what follows is kept when the structure is reused
 * @cmds_cap: capacity of @cmd
 * @item: its keys
 * @items_cap: capacity of @item
 * @garbage: ids of the collections removed
 * @resume_room: see struct cmd
 * @position_room: for @position
 */
struct work {
	struct redis *r;
	struct cds_list_head node;
	struct kv_job job;
	struct admit_ticket ticket;

	enum work_state state;
	int status;
	bool wait;
	const char *refusal;
	uint32_t cmds_n;
	uint32_t at;
	uint32_t items_n;
	uint64_t now_us;
	uint64_t now_ms;
	struct bytes position;
	struct chunk *keep;
	struct chunk *pass;
	struct chunk *scratch;
	size_t mem_used;

	struct work_batch batch;
	struct work_class class;
	struct work_attempt attempt;
	struct work_exec exec;
	struct work_replay replay;
	struct work_effects effects;
	struct work_set set;
	struct work_reads reads;
	struct work_snapshot snapshot;
	struct work_commit commit;
	struct work_scan scan;
	bool sliced;
	struct slices *slices;
	uint64_t slices_ns;

	struct cmd **cmd;
	uint32_t cmds_cap;
	struct item **item;
	uint32_t items_cap;
	struct redis_id garbage[GARBAGE_ITEMS];
	uint8_t resume_room[DHT_KEY_MAX];
	uint8_t position_room[DHT_KEY_MAX];
};

static inline bool work_validates(const struct work *w)
{
	return w->state == WORK_VALIDATING;
}

/* script/slices.c: long passes */
/* struct work.status of a pass whose commands take too long for one event. */
#define WORK_NEEDS_SLICES (-EINPROGRESS)
/* The same if they take too long for its size class, and the next one is full. */
#define WORK_NEEDS_CLASS  (-ERESTART)
/* Estimated CPU time of a slice, of an entry in an array or a reply, and of a lookup of an item. */
#define EFFORT_SLICE	  (2 * ENV_MS)
#define EFFORT_ENTRY	  100
#define EFFORT_ITEM	  500UL
/* CPU time of all scripts of a transaction, over all of its passes. */
#define SCRIPT_TOTAL_MS	  5000
/* Before each pass; @commands runs it. Return: 0 or -ENOMEM. */
int slices_begin(struct work *w, void (*commands)(void *work));
void slices_end(struct work *w);
/* Discard a pass that has paused. */
void slices_abandon(struct work *w);
/* End the current slice, from inside a command. */
void slices_yield(struct work *w);
/* Run the next slice. Return: true if @commands has returned. */
bool slices_run(struct work *w);
/* Call this before each command of a pass. Return: false if the pass must end. */
bool slices_continue(struct work *w);
/* Has a script run for longer than busy-reply-threshold? */
bool slices_busy(const struct redis *r);
/*
 * Account for @ns of CPU time; a byte takes about one. Other events may run meanwhile, and the client may
 * disconnect. Return: false if the pass will be discarded, so the command may return CALL_WAIT.
 */
bool work_spend(struct work *w, uint64_t ns);

/* batch.c: which commands share a transaction */
void batches_init(struct redis *r);
/* Run a command, and those that follow it by struct cmd.next. */
void work_submit(struct cmd *batch);
/* May it run in one transaction with other commands? */
bool cmd_shares(const struct cmd *cmd);
void batch_size_add(struct batch_size *size, const struct cmd *cmd);
bool batch_size_fits(const struct batch_size *size);
/*
 * The last @n commands of a transaction are about to reply. Return: true if several clients want its
 * keys. It then keeps them reserved for a moment, and calls work_give_up() itself.
 */
bool batches_linger(struct work *w, uint32_t n);
/* End a transaction that has had no effect, and submit its batches again. */
void batches_resubmit(struct work *w);
bool work_reserves(const struct work *w, struct bytes stored_key);
void batches_free(struct redis *r);

/* read.c: reads of a transaction, and back-pressure */
/* Read what the last pass requested, or during a check all that is known; then work_step(). */
void work_read(struct work *w);
/* Has the last pass requested something? To be called before work_read(). */
bool work_has_unread(struct work *w);
/* At the start of a validation: confirm the guesses in groups, as far as that is possible. */
void guesses_check(struct work *w);
void work_reads_stop(struct work *w);
void span_stop(struct span *s);

/* conflict.c */
/* May the key be overwritten unread, on the condition that it is a string or absent? */
bool work_blind(struct work *w, struct bytes key);
/* The attempt has lost, so its keys are read first for a while. */
void work_contended(struct work *w);
/* Mark the kinds that the last pass has made undeclared writes for. Return: whether there are any. */
bool undeclared_note(struct work *w);
/* Return: the hash that the command has to reserve besides its keys, or 0. */
uint64_t undeclared_hash(const struct cmd *cmd);
/* An attempt has lost: guard its keys if it is likely to lose again. */
void guard_begin(struct work *w);

/* work.c: the life of a transaction */
struct work *work_new(struct redis *r);
/* Change the state, and assert that the transition is legal. */
void work_enter(struct work *w, enum work_state state);
void work_start(struct work *w);
void work_attempt(void *ctx);
/* Stop the attempt, and free its memory. */
void work_clear(struct work *w);
void work_pass(struct work *w);
/* All reads have completed, or one has failed. */
void work_step(struct work *w);
/* The node has no room: go on with @again a little later. */
void work_stall(struct work *w, void (*again)(void *ctx));
void work_end(struct work *w, int status);
/* After the commit, run the loose command again in a new transaction, with this position. */
void work_continue(struct work *w, struct bytes position);
void work_lost(struct work *w);
void work_give_up(struct work *w);
/* Abandon all transactions. */
void works_free(struct redis *r);
/* Why the grid did not do something. */
void work_error(struct resp_reply *reply, int status);

/* commit.c: its end */
void work_commit(struct work *w);
/* Read the versions of what is known once more; then work_step(). */
void commit_validate(struct work *w);

/* chunk.c: arenas */
void *work_mem(struct work *w, struct chunk **mem, size_t len);
bool work_copy(struct work *w, struct chunk **mem, struct bytes from, struct bytes *to);
void work_mem_free(struct work *w, struct chunk **mem);
void chunks_free(struct chunk_cache *cache);

/* mem.c: what a transaction has read and changes */
struct item *work_item(struct work *w, struct bytes key);
/* Copy what is needed of @value, which is @len bytes or their start. Return: false without memory. */
bool item_keep(struct item *item, struct bytes value, uint32_t len);
/* Take an item from this node's replica, if possible. work_commit() validates it. */
void item_guess(struct work *w, struct item *item);
/* Before each command of a pass: prefetch the keys that the next ones will probably guess. */
void guesses_prefetch(struct work *w);
/* Has the replica got a newer version of a key that a writer has guessed? It would lose then. */
bool guesses_stale(struct work *w);
enum call_result work_get(struct work *w, struct bytes key, struct item **out);
/* The same if the first DHT_BRIEF_LEN bytes of the value suffice. */
enum call_result work_get_brief(struct work *w, struct bytes key, struct item **out);
/* As work_get() for an item that the commit does not depend on, unless it is also changed. */
enum call_result work_get_advisory(struct work *w, struct bytes key, struct item **out);
enum call_result work_put(struct work *w, struct bytes key, struct bytes value);
/* As work_put(), without a copy: @value must stay valid until the end of the pass. */
void item_set(struct item *item, struct bytes value);
enum call_result work_del(struct work *w, struct bytes key);
enum call_result work_range(struct work *w, struct bytes from, struct bytes to, uint32_t limit,
			    struct span **out);
/* The same if the length and the header of each value suffice. */
enum call_result work_list(struct work *w, struct bytes from, struct bytes to, uint32_t limit,
			   struct span **out);
void work_forget(struct work *w, struct span *s);
/* Begin to read a span once more, to see whether it is still the same. */
void span_again(struct span *s);
/* Behind the last key that was read of it; empty: no bound. */
struct bytes span_end(const struct span *s);
/* Is it a walk over keys of clients, where others come and go? */
bool span_is_walk(const struct span *s);
/* An item that was read again: is it the next one of those read before? */
bool span_same(struct span *s, const struct dht_item *item);
/* Is a key, with this value, over? It decides about when the transaction may commit. */
bool work_expired(struct work *w, const struct redis_value *v);
/* Need all that a transaction reads be of one moment? */
bool work_strict(const struct work *w);

/**
 * struct span_walk - where a walk over a span is; zeroed at first
 * @at: next item that was read
 * @last: key given last
 */
struct span_walk {
	uint32_t at;
	struct bytes last;
};

/* Next item of a span, with the changes of the transaction; false behind the last. */
bool work_range_next(struct work *w, const struct span *s, struct span_walk *walk,
		     struct dht_item *item);

#endif
