/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Shared by the files of the directory. */
#ifndef _XOS_DIRECTORY_DIR_PRIV_H
#define _XOS_DIRECTORY_DIR_PRIV_H

#include <common/base/list.h>
#include <directory/deleted.h>
#include <directory/directory.h>
#include <directory/index.h>
#include <directory/kad/own.h>
#include <directory/kad/pht.h>
#include <directory/kad/saved.h>
#include <directory/ring/ordered.h>
#include <select/routing/rank.h>
#include <kv/runner/retry.h>
#include <kv/runner/forward/forward.h>

/* --- map.c: records by their numbers ------------------------------------------------------ */

#define MAP_BUCKETS 256

/**
 * struct dir_piece - a record in a map
 * @next: of the same bucket, with a higher number
 * @id: number
 * @version: version
 * @until_ns: when its time is over
 * @seen: times that this version was given
 * @gone: it was withdrawn
 * @copies: holders that it should have; 0 if not known
 * @len: bytes of @record
 * @record: the message
 */
struct dir_piece {
	struct dir_piece *next;
	uint64_t id;
	uint64_t version;
	uint64_t until_ns;
	uint32_t seen;
	bool gone;
	uint8_t copies;
	uint16_t len;
	uint8_t record[DIR_RECORD_MAX];
};

/**
 * struct dir_map - records, in the order of their numbers
 * @pool: where pieces come from
 * @n: records
 * @bucket: by the first bits of the number
 */
struct dir_map {
	struct pool *pool;
	uint32_t n;
	struct dir_piece *bucket[MAP_BUCKETS];
};

/* The record with this number, or the first one behind it; NULL at the end. */
struct dir_piece *dir_map_from(const struct dir_map *map, uint64_t id);

struct dir_piece *dir_map_find(const struct dir_map *map, uint64_t id);
/* The highest number in a map that is not empty. */
uint64_t dir_map_last(const struct dir_map *map);
/* Add a record, or replace an older version. Return: NULL if the map has a newer one. */
struct dir_piece *dir_map_put(struct dir_map *map, uint64_t id, const struct wire_dir_record *m,
			      struct bytes record, uint64_t until_ns);
void dir_map_del(struct dir_map *map, uint64_t id);
void dir_map_clear(struct dir_map *map);

/* --- held.c: records kept for others ------------------------------------------------------ */

/* Bytes of records in one answer. */
#define HELD_ANSWER_MAX (64 * 1024)

/* Notify the members that this node has started without records, so that they send theirs again. */
void held_announce(void *ctx);
void held_store(struct directory *d, const struct env_peer *from, struct bytes msg);
void held_ask(struct directory *d, const struct env_peer *from, struct bytes msg);

/* Keep a record that @provider sent. Sets the fields of the reply that depend on that. */
void held_put(struct directory *d, const struct xos_id *provider, const struct wire_dir_store *in,
	      struct wire_dir_answer *a);
/* Put a page of the records that match into a reply; they are valid until the next held_*() call. */
void held_page(struct directory *d, const struct kad_want *want, const struct query *q,
	       struct wire_dir_answer *a, struct query_notes *notes);
/* Put the load and the marks of an index bucket into a reply. */
void held_describe(const struct directory *d, uint64_t bucket, struct wire_dir_answer *a);

/* --- search.c: queries with backend kad ----------------------------------------------------- */

/**
 * struct dir_search - where a query is
 * @look: lookup in flight, or NULL
 * @stage: the part, or the index, that is being read
 * @prefix: index: the bucket is that of the first @depth digits of this
 * @depth: see @prefix
 * @children: index: marks of the buckets from the root to this one
 * @resuming: this bucket is above that of the cursor
 * @ordered: the index has the order of the query; buckets outside the page are skipped
 * @unindexed: after that index, the parts are read for records that it lacks
 * @taken: records read so far
 * @from: first record number of the window
 * @end: the number after its last; 0: the end of the bucket
 * @window: newest copy of each record in it
 * @checking: records in doubt are read again, without the condition
 * @check_from: first of these
 * @check_end: the number after the last one that all holders have returned; 0: all
 * @overflows: holders in this lookup that have refused records
 * @copies: most holders that any record had
 * @found_own: a record of this node was found
 * @found_foreign: and the user may not replace it
 * @unverified: a node that may hold the record from before a restart did not reply
 * @near_n: in @near
 * @near: the nodes nearest to the bucket
 * @silent_n: nodes that did not reply
 * @silent: the latest of these
 */
struct dir_search {
	struct kad_look *look;
	uint32_t stage;
	struct pht_key prefix;
	uint32_t depth;
	uint16_t children[PHT_DEPTH + 1];
	bool resuming;
	bool ordered;
	bool unindexed;
	uint32_t taken;
	uint64_t from;
	uint64_t end;
	struct dir_map window;
	bool checking;
	uint64_t check_from;
	uint64_t check_end;
	uint32_t overflows;
	uint32_t copies;
	bool found_own;
	bool found_foreign;
	bool unverified;
	uint32_t near_n;
	struct env_peer near[KAD_K];
	uint32_t silent_n;
	struct env_peer silent[KAD_K];
};

/* Run a query, or look for the record that a withdrawal does not know. */
void search_start(struct dir_task *t);
void search_stop(struct dir_task *t);
/* Soon after a start, the routing table may not lead to the holders: let a lookup try the members. */
void search_add_members(const struct directory *d, struct kad_look *look);

/**
 * struct dir_change - a provide or withdraw operation with backend kad (own.c)
 * @waits: it waits for holders
 * @id: number of its record
 * @part: bucket of its record
 * @stamp: entries with at least this stamp are its own
 * @pending: of these, how many are not settled
 * @saved: it is durable when this many writes of struct saved are
 * @status: first failure
 */
struct dir_change {
	bool waits;
	uint64_t id;
	uint64_t part;
	uint64_t stamp;
	uint32_t pending;
	uint64_t saved;
	int status;
};

/* --- write.c: changes of records in the key store ------------------------------------------ */

/* Changes in one transaction, each with at most WRITE_STEPS keys; transactions at once. */
#define WRITE_BATCH 7
#define WRITE_STEPS (9 + 2 * DIR_INDEX_MAX)
#define WRITERS	    4

/**
 * enum write_kind - what a change does
 * @WRITE_RECORD: what the client's operation requests
 * @WRITE_EXPIRE: remove a record if it has expired
 * @WRITE_WATCH: register this node for notifications
 * @WRITE_MIGRATE: convert a record of format 1 (migrate/record1.h)
 */
enum write_kind { WRITE_RECORD, WRITE_EXPIRE, WRITE_WATCH, WRITE_MIGRATE };

/**
 * struct dir_write - a change
 * @node: in the queue of the directory, unless a writer has it
 * @task: owner; NULL when the change is not pending, or is another node's
 * @remote: the forwarded job that it belongs to, or NULL
 * @request: WRITE_RECORD: what the client wants
 * @stamp: result: the version of a provided record
 * @kind: what it does
 * @status: result
 * @due_ms: WRITE_EXPIRE: also remove the record's key for this time from the expiry index; or 0
 * @version: of a key that is deleted without a writer (clean.c)
 * @key_len: bytes of @key
 * @key: key of the record in the store
 */
struct dir_write {
	struct cds_list_head node;
	struct dir_task *task;
	struct dir_remote *remote;
	struct wire_forward_change request;
	uint64_t stamp;
	enum write_kind kind;
	int status;
	uint64_t due_ms;
	struct dht_version version;
	uint16_t key_len;
	uint8_t key[RING_DIR_KEY_MAX];
};

/* The changes of another node, which commit together (ring/forward.c). */
struct dir_remote {
	struct forward_job *job;
	struct dir_space space;
	uint32_t n;
	struct dir_write write[WRITE_BATCH];
	struct buf results;
	uint8_t results_mem[WRITE_BATCH * 80];
	uint8_t operations[];
};

/**
 * struct dir_writer - the transaction of this node on one namespace
 * @d: directory
 * @space: the namespace
 * @n: changes in @member; 0: the writer is free
 * @member: the changes; NULL for one that was cancelled during the commit
 * @txn: the current attempt, or NULL
 * @commit: its end
 * @committing: @commit has been started, or the changes have been forwarded
 * @retry: the attempts
 * @read: reads the head
 * @reading: @read is in flight
 * @writing: all reads have ended
 * @pending: reads or steps in flight
 * @error: first failure of one of them
 * @head: the head as it will be written
 * @logged: the log has grown
 * @watchers_n: in @watcher
 * @watcher: nodes to notify
 * @steps_n: in @step
 * @step: steps of this attempt
 * @record: for each change, the step that read its record
 * @due: and the one that read its key in the expiry index, or NULL
 * @rivals: for a change with "if-absent", the one that read the key's records of all providers, or NULL.
 *	Its number is 1 if one of them exists
 * @mem: allocates from @bytes
 * @bytes: keys and values of the steps
 */
struct dir_writer {
	struct directory *d;
	struct dir_space space;
	uint32_t n;
	struct dir_write *member[WRITE_BATCH];
	struct txn *txn;
	struct txn_commit commit;
	bool committing;
	struct txn_retry retry;
	struct dht_op read;
	bool reading;
	bool writing;
	uint32_t pending;
	int error;
	struct wire_dir_head head;
	bool logged;
	uint32_t watchers_n;
	struct wire_dir_watcher watcher[WIRE_DIR_WATCHERS_MAX];
	uint32_t steps_n;
	struct txn_step step[WRITE_BATCH * (WRITE_STEPS + 5) + 2];
	struct txn_step *record[WRITE_BATCH];
	struct txn_step *due[WRITE_BATCH];
	struct txn_step *rivals[WRITE_BATCH];
	struct buf mem;
	uint8_t bytes[WRITE_BATCH * (6 * DIR_RECORD_MAX + (WRITE_STEPS + 3) * RING_DIR_KEY_MAX) +
		      4096];
};

void write_init(struct directory *d);
/* Add a change to a task. */
struct dir_write *write_add(struct dir_task *t, enum write_kind kind);
/* Queue the changes of a task; @then is called when all have a status. */
void write_start(struct dir_task *t, void (*then)(struct dir_task *t));
void write_stop(struct dir_task *t);
/* Start a step of the current attempt. Its key is copied. */
struct txn_step *writer_step(struct dir_writer *w, enum txn_kind kind, struct bytes key,
			     struct bytes value);

/* The same for a step whose key stays valid. */
struct txn_step *writer_do(struct dir_writer *w, const struct txn_step *step);
void writer_end(struct dir_writer *w, int status);
void writer_retry(struct dir_writer *w);
void write_schedule(struct directory *d);

/* --- forward.c: a namespace that several nodes write ---------------------------------------- */

/* Return: true if the changes were sent to the delegate of @head. */
bool writer_forward(struct dir_writer *w, struct bytes head);
bool writer_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations);
/* Remove the jobs that fail forward_job_valid(). */
void writer_remotes_check(struct dir_writer *w, uint64_t *until);
void writer_receipts(struct dir_writer *w);
/* After the last change of a job, respond and free it. */
void writer_respond(struct dir_writer *w, struct dir_write *m, int status);

/* --- apply.c: the steps of a change --------------------------------------------------------- */

/* A registration for notifications lasts this long, and is renewed when 60 s are left. */
#define WATCH_US       (120 * 1000000ULL)
#define WATCH_RENEW_US (60 * 1000000ULL)

/* Start the writes of change @i, whose reads have ended. Return: its status. */
int apply_change(struct dir_writer *w, uint32_t i);
/* Write and count a record with its keys in the indexes, without logging it. Return: 0 or -EMSGSIZE. */
int apply_store(struct dir_writer *w, const struct dir_write *c, const struct wire_dir_record *m);

/* --- ring.c: reads of the key store --------------------------------------------------------- */

/**
 * struct dir_ring - what a task does in the key store
 * @read: reading
 * @run: deletes keys (clean.c)
 * @reading: @read is in flight
 * @running: @run is
 * @retried: the step that may be repeated once has been
 * @probe_limit: records after which counting those of a plan stops; 0: the plan is chosen
 * @probed: records of the plan so far
 * @best: number of the plan with the fewest records so far, 0: none
 * @range_at: number of the range that is being read
 * @range: what is left of it
 * @pages: pages read
 * @last: end of the change log, or of a sweep
 * @batch: changes of the last batch of garbage
 * @swept: called at the end of a sweep
 * @written: called when all changes have a status
 * @writes_n: in @write
 * @writes_left: of these, pending
 * @write: changes
 * @step: steps of @run
 */
struct dir_ring {
	struct dht_op read;
	struct txn_run run;
	bool reading;
	bool running;
	bool retried;
	uint32_t probe_limit;
	uint32_t probed;
	uint16_t best;
	uint32_t range_at;
	struct dir_range range;
	uint32_t pages;
	uint64_t last;
	uint32_t batch;
	void (*swept)(struct dir_task *t);
	void (*written)(struct dir_task *t);
	uint32_t writes_n;
	uint32_t writes_left;
	struct dir_write write[WRITE_BATCH];
	struct txn_step step[1 + 2 * WRITE_BATCH];
};

/* Milliseconds until a record in the key store expires. */
uint32_t ring_dir_left(const struct directory *d, const struct wire_dir_record *m);
/* Read up to @limit items of @t->ring.range; with @limit 0, the key at its start. */
void ring_dir_read(struct dir_task *t, uint32_t limit, void (*done)(struct dht_op *op));
/* The task of a read that has ended; NULL if the read failed, which ends the task. */
struct dir_task *ring_dir_reader(struct dht_op *op);
/* Decode an item of a range. Return: false if it is malformed or has expired. */
bool ring_dir_record(struct dir_task *t, const struct dht_item *item, struct wire_dir_record *m,
		     struct wire_dir_held *held);
/* Read all ranges of @t->plan. */
void ring_dir_scan(struct dir_task *t);
void ring_dir_change(struct dir_task *t);
void ring_dir_query(struct dir_task *t);
void ring_dir_stop(struct dir_task *t);

/* --- clean.c: expired records, and the remains of namespaces -------------------------------- */

/* Remove the records that have expired since @from_ms, then call @then. */
void clean_sweep(struct dir_task *t, uint64_t from_ms, void (*then)(struct dir_task *t));
void clean_start(struct dir_task *t);
void clean_run(struct directory *d);

/* --- changes.c: the change log -------------------------------------------------------------- */

void changes_start(struct dir_task *t);
/* The log of a namespace has grown: notify the nodes that watch it. */
void changes_announce(struct directory *d, struct bytes space, const struct wire_dir_watcher *v,
		      uint32_t n);
void changes_recv(struct directory *d, struct bytes msg);

/* --- cursor.c: positions in a result -------------------------------------------------------- */

#define CURSOR_POS_MAX (4 + RING_DIR_KEY_MAX)

/**
 * struct dir_cursor - the last record of a page
 * @ranked: @pos is a place in the order of the query; otherwise in the order of reading
 * @keyed: records with equal values are ordered by their keys, as in an index
 * @checked: this page or an earlier one has shown that the order is not ambiguous
 * @len: bytes of @pos; 0: there is no cursor
 * @pos: meaning depends on @ranked and on the backend
 */
struct dir_cursor {
	bool ranked;
	bool keyed;
	bool checked;
	uint16_t len;
	uint8_t pos[CURSOR_POS_MAX];
};

/* Remove a final clause "after CURSOR" from @text. Return: the cursor, empty if there is none. */
struct bytes cursor_split(struct bytes *text);
/* Decode into @t->after; false if this query did not produce the text. */
[[nodiscard]] bool cursor_decode(struct dir_task *t, struct bytes text);
/* Encode @t->last as the cursor of the operation. */
void cursor_encode(struct dir_task *t);

/* --- task.c: operations -------------------------------------------------------------------- */

/**
 * struct dir_task - an operation under way
 * @d: directory
 * @op: of the client; NULL when the place is free
 * @waits: for the namespaces
 * @cleaning: the directory's own: removes expired records from the key store
 * @space: the namespace
 * @timer: the time is over, or there is something to end
 * @retry: repeats a read for which the node had no capacity
 * @query: what is wanted
 * @text: its text, without a cursor
 * @after: where the result begins
 * @last: where the page ends
 * @ranked: all records are read and the best are kept; otherwise the first ones read
 * @keyed: as in struct dir_cursor
 * @worst: no record with a higher sort key is in the page; empty until the page has overflowed
 * @ordered: reads an index in the order of the query
 * @seed: of the random order
 * @stopped: enough records have been read
 * @crowded: pruning frees no memory
 * @progress_ns: when progress was last reported
 * @record_len: bytes of @record
 * @record: the first record that a query has read
 * @plan: which intervals of indexes are read
 * @search: a query with backend kad
 * @change: a change with backend kad
 * @missing: some of the namespace was not read
 * @ended: what is left to do is to tell the client
 * @found: records that may match
 * @ring: what it does in the key store
 * @notes: flags for warnings about the query
 * @uncollected: records that match and are only counted, not kept in @found
 */
struct dir_task {
	struct directory *d;
	struct directory_op *op;
	bool waits;
	bool cleaning;
	struct dir_space space;
	struct env_timer timer;
	struct env_timer retry;
	struct query query;
	struct bytes text;
	struct dir_cursor after;
	struct dir_cursor last;
	bool ranked;
	bool keyed;
	struct found_extra worst;
	struct dir_ordered ordered;
	uint64_t seed;
	bool stopped;
	bool crowded;
	uint64_t progress_ns;
	uint16_t record_len;
	uint8_t record[DIR_RECORD_MAX];
	struct dir_plan plan;
	struct dir_search search;
	struct dir_change change;
	bool missing;
	bool ended;
	struct query_notes notes;
	uint32_t uncollected;
	struct dir_map found;
	struct dir_ring ring;
};

/* The namespaces are known, or could not be read. */
void task_ready(struct dir_task *t, int status);
void task_end(struct dir_task *t, int status);
/* The node has too many reads in flight: call @fn with the task a little later. */
void task_retry(struct dir_task *t, void (*fn)(void *ctx));
/* The task has advanced. Return: false if the client has ended it. */
bool task_progress(struct dir_task *t);
/* The record that a provide or withdraw operation stands for, without its attributes. */
struct wire_dir_record task_record(struct dir_task *t, uint64_t version);
/* May @user replace or withdraw this live record? Counts a refusal. */
bool dir_may_replace(struct directory *d, struct bytes user, const struct wire_dir_record *m);
/* Microseconds since 1970, but for each call a later one. */
uint64_t task_stamp(struct directory *d);
/* The time of the grid. */
uint64_t task_now_us(const struct directory *d);
struct dir_task *task_new(struct directory *d, struct directory_op *op);

/* --- answer.c: from what was found to what is given ----------------------------------------- */

/* Return: 0 when the query has only clauses that records know, else -EINVAL. */
int answer_check(const struct query *q, struct query_error *err);
void answer_give(struct dir_task *t);
/* Choose how the result is collected; before the first answer_take(). */
void answer_begin(struct dir_task *t);
/*
 * Keep a record if it matches; pass each record once. @pos is its place in the order of reading.
 * Sets @t->stopped when no more are needed.
 */
void answer_take(struct dir_task *t, const struct wire_dir_record *m,
		 const struct wire_dir_held *held, struct bytes pos);
/* The index that has the order of the query, or -1. */
int answer_order_index(const struct dir_task *t);
/* Discard what was taken, in order to read the records in another way. */
void answer_restart(struct dir_task *t);
/* The sort key of the cursor of a ranked result; empty on the first page. */
struct bytes answer_first_key(const struct dir_task *t);
/* After @read records: those with a higher sort key are not needed. Empty if all still are. */
struct bytes answer_last_key(struct dir_task *t, uint32_t read);
/* Pass a record to the client. @item has the fields that the record does not determine. */
void answer_item(struct dir_task *t, const struct wire_dir_record *m, struct directory_item item);
/* Describe the plan, if the query has "explain". */
void answer_explain(struct dir_task *t);

/* Fill @set with the attributes of a record, and its key as "key". */
void record_attrs(const struct wire_dir_record *m, struct attr_set *set);
/* Does a record match? Calls record_attrs(). */
bool record_matches(const struct query *q, const struct wire_dir_record *m, struct attr_set *set);

/* --- names.c: the namespaces as this node knows them ---------------------------------------- */

/**
 * struct dir_names - the namespaces
 * @all: they
 * @read: reading them
 * @reading: it is under way
 * @known: they were read, at @read_ns
 * @changed: and have changed since
 * @read_ns: when
 * @tried_ns: when the last read ended, whatever its result
 * @version: of the item that they were read from
 * @understood: no line of it was left out
 * @deleted: cutoffs of the names that were deleted
 * @deleted_read: reads them
 * @deleted_for: @version when that read began
 * @deleted_reading: it is in flight
 * @deleted_failed: it has failed for this version; operations do not wait for the retries
 */
struct dir_names {
	struct dir_spaces all;
	struct dht_op read;
	bool reading;
	bool known;
	bool changed;
	uint64_t read_ns;
	uint64_t tried_ns;
	struct dht_version version;
	bool understood;
	struct dir_deleted deleted;
	struct dht_op deleted_read;
	struct dht_version deleted_for;
	bool deleted_reading;
	bool deleted_failed;
};

/* Call task_ready() when the namespaces are known; perhaps at once. */
void names_want(struct directory *d, struct dir_task *t);
/* Have they been read since the start? If not, a read begins. */
bool names_are_known(struct directory *d);
/* Records on kad with a lower version belong to a deleted namespace of this name. */
uint64_t names_cutoff(const struct directory *d, struct bytes space);

/* --- all ----------------------------------------------------------------------------------- */

/* Records that a query holds at most: a page, and as many until they are sorted out. */
#define KEPT_MAX (2 * DIRECTORY_FOUND_MAX)

/**
 * struct directory - everything
 * @env: environment
 * @cfg: configuration
 * @kad: overlay
 * @count: counters
 * @names: namespaces
 * @incarnation: chosen at start; not 0
 * @joined_ns: until then, the routing table may lack the holders of this node's earlier records
 * @found_pool: memory of what is found
 * @held: records kept for others
 * @own: records provided with backend kad
 * @saved: their copies on disk
 * @announce: announces the restart to the members
 * @announced: times that it has
 * @task: operations; the last one is the directory's own
 * @last_stamp: last result of task_stamp()
 * @clean: next time to remove expired records
 * @clean_op: the operation that does it
 * @clean_space: namespace that is next
 * @clean_rest: it walks over all keys of the directory
 * @clean_at: where the next walk continues
 * @writes: changes that wait for a writer
 * @writes_timer: assigns them to writers
 * @writer: transactions
 * @on_change: see directory_on_change()
 * @on_change_ctx: its argument
 * @query: of who asks for records
 * @set: attributes that are looked at
 * @shown: attributes that are given
 * @piece: records in order, as rank.h wants them
 * @extra: their keys
 * @ranked: scratch of rank.h
 * @out: room for an answer
 * @held_out: records of it
 * @page: their bytes
 */
struct directory {
	struct env *env;
	struct directory_config cfg;
	struct kad kad;
	struct directory_counters count;
	struct dir_names names;
	uint64_t incarnation;
	uint64_t joined_ns;
	struct pool found_pool;
	struct table held;
	struct own own;
	struct saved saved;
	struct env_timer announce;
	uint32_t announced;
	struct dir_task task[DIRECTORY_OPS_MAX + 1];
	uint64_t last_stamp;
	struct env_timer clean;
	struct directory_op clean_op;
	uint32_t clean_space;
	bool clean_rest;
	struct dir_range clean_at;
	struct cds_list_head writes;
	struct env_timer writes_timer;
	struct dir_writer writer[WRITERS];
	void (*on_change)(void *ctx, struct bytes space);
	void *on_change_ctx;
	struct query query;
	struct attr_set set;
	struct attr_set shown;
	struct found_piece piece[KEPT_MAX / FOUND_PIECE];
	struct found_extra extra[KEPT_MAX];
	struct found *ranked[KEPT_MAX];
	uint8_t out[HELD_ANSWER_MAX + 4096];
	struct wire_dir_held held_out[WIRE_DIR_HELD_MAX];
	uint8_t page[HELD_ANSWER_MAX - 8192];
};

#endif
