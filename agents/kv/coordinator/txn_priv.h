/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the transactions share. Nobody outside of this folder includes it. */
#ifndef _XOS_KV_COORDINATOR_TXN_PRIV_H
#define _XOS_KV_COORDINATOR_TXN_PRIV_H

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/index.h>
#include <common/base/list.h>
#include <common/base/mutant.h>
#include <kv/api/chunk.h>
#include <kv/rpc/rpc.h>
#include <kv/base/votes.h>
#include <overlay/ring/link.h>
#include <overlay/ring/route.h>
#include <kv/api/node_txn.h>
#include <kv/api/attempt.h>
#include <kv/api/txn.h>
#include <common/wire/generated/txn.h>

/* First pause before a locked key is asked for again; it doubles five times. */
#define TXN_LOCKED_NS	(2 * ENV_MS)
/* Times that a range, or a key of a run that only reads, is found locked before the attempt ends. */
#define TXN_LOCKED_MAX	5
/* Votes that are not there in this time are no longer waited for: the manager aborts. */
#define TXN_PATIENCE_NS (2 * ENV_SEC)
/* How long the decision is repeated for those who have not confirmed it. */
#define TXN_DECIDE_NS	(5 * ENV_SEC)
/* The last owner may take as long as the others took, and this much. */
#define TXN_GRACE_NS	(5 * ENV_MS)

/* Steps that a transaction can always have in flight: that of its idempotency ID, and one more. */
#define TXN_STEPS_RESERVED 2

/* Entries of the table of crowded keys. */
#define TXN_LEADS	64
/* Memory in the slot of a transaction, and what it may take from the heap besides. */
#define TXN_SLOT_BYTES	((size_t)512 * 1024)
#define TXN_MEMORY_MAX	((size_t)256 * 1024 * 1024)
/* What a run may exceed TXN_BYTES_MAX by, so that two values of the greatest length fit. */
#define TXN_BYTES_SLACK (64 * 1024)
/* Keys of a large transaction that vote at once. */
#define TXN_BATCH_KEYS	256

struct txn_part;

/**
 * struct txn_items - what a range has found
 * @n: items
 * @v: items
 */
struct txn_items {
	uint32_t n;
	struct dht_item v[];
};

/**
 * struct txn_range - a range that was read
 * @next: the one read before
 * @from: first key
 * @end: key behind the last one that was looked at, empty for no end
 * @items: what was there
 * @scanned: bytes of values that an owner reads to validate it
 */
struct txn_range {
	struct txn_range *next;
	struct bytes from;
	struct bytes end;
	struct txn_items *items;
	size_t scanned;
};

/**
 * enum txn_op_state - how far a step is
 * @TOP_QUEUED: waits for those before it
 * @TOP_READING: reads
 * @TOP_READY: its caller is told at the next firing of the timer
 */
enum txn_op_state { TOP_QUEUED, TOP_READING, TOP_READY };

/**
 * struct txn_op - a step under way
 * @node: in the list of the transaction
 * @txn: the transaction
 * @step: the step
 * @state: how far it is
 * @get: reads
 */
struct txn_op {
	struct cds_list_head node;
	struct txn *txn;
	struct txn_step *step;
	enum txn_op_state state;
	struct dht_op get;
};

/**
 * struct txn_leg - what is between a transaction and the owner of one key in one class
 * @txn: the transaction
 * @rpc: the request
 * @what: the question, enum wire_txn_what
 * @part: number of the key
 * @sent: it was asked something that it may have stored
 * @disk_full: its latest response was a refusal to vote because the disk is full
 * @open_votes: requests to vote that it has not refused; it may have voted, or may do so later
 * @locked: times that it was found locked
 * @answer: RPC_DONE: enum wire_txn_state
 * @vote: answer of the first round, or of the promise
 * @vote_epoch: epoch of the arc that it was given for
 * @accepted_round: promise: ballot accepted
 * @accepted_proposer: promise: ballot accepted
 * @abort: promise: what was accepted is to abort
 * @shut: promise: to commit will never be accepted there
 * @unvoted: promise: there is no vote, and never will be
 * @takes_final: it understands a final decision
 * @given_up: it has said so, see dht_given_up()
 * @nonce_requested: the promise has been repeated to get @nonce
 * @votes_late: the answer to a promise had a nonce; the next three are for thrifty transactions
 * @superseded: see txn-answer
 * @spares: see txn-answer
 * @latest: see txn-answer
 * @nonce: see txn-answer
 */
struct txn_leg {
	struct txn *txn;
	struct dht_rpc rpc;
	uint8_t what;
	uint16_t part;
	bool sent;
	bool disk_full;
	uint32_t open_votes;
	uint32_t locked;
	uint8_t answer;
	uint8_t vote;
	uint64_t vote_epoch;
	uint64_t accepted_round;
	uint64_t accepted_proposer;
	bool abort;
	bool shut;
	bool unvoted;
	bool takes_final;
	bool given_up;
	bool nonce_requested;
	bool votes_late;
	bool superseded;
	bool spares;
	uint64_t latest;
	uint64_t nonce;
};

/* Bytes at the start and end that a new value shares with the old one, and its CRC-32C (delta.c). */
struct txn_delta {
	uint32_t head;
	uint32_t tail;
	uint32_t sum;
};

/**
 * struct txn_part - a key, or a range, of a transaction
 * @key: key, or where the range begins
 * @read: the key must still have version @want
 * @seen: @want and @old hold: the key was read
 * @write: the key is written
 * @tombstone: ... deleted
 * @range: the range up to @end must still have the items with @digest
 * @chosen: its vote is decided
 * @refused: a majority of its owners will never accept to commit
 * @balloted: its owners may have promised or accepted something
 * @split: its value, if that is large, has been replaced by a head (split.c)
 * @epochs_differ: not all replies for it have had the same epochs
 * @clears: chunks of its value that the transaction writes or deletes
 * @old_chunks: chunks of the value that it replaces, as far as that is known
 * @chunk_of: it is a chunk of a value of this length, and @value lacks the header
 * @deleted: length of the old item, if deleted or read briefly; an owner writes that again with its vote
 * @delta: of @value; zero if the whole value is sent
 * @want: version read
 * @old: value read; data NULL: there was none. Without @seen: what the caller knows of it
 * @value: value to write
 * @spared: see struct txn_step
 * @end: range: key behind it, empty for no end
 * @digest: range: of its items
 * @of: range: as it was read
 * @leg: one a class, while there are questions
 * @by_key: in &txn_table.index; meaningless in the copy that a batch holds
 */
struct txn_part {
	struct bytes key;
	bool read;
	bool seen;
	bool write;
	bool tombstone;
	bool range;
	bool chosen;
	bool balloted;
	bool refused;
	bool split;
	bool epochs_differ;
	uint16_t clears;
	uint16_t old_chunks;
	uint32_t chunk_of;
	uint32_t deleted;
	struct txn_delta delta;
	struct dht_version want;
	struct bytes old;
	struct bytes value;
	const struct txn_spared *spared;
	struct bytes end;
	uint64_t digest;
	struct txn_range *of;
	struct txn_leg *leg[RING_CLASSES_MAX];
	struct index_node by_key;
};

/**
 * enum txn_phase - how far a transaction is
 * @TXN_OPEN: its client adds steps
 * @TXN_PAUSED: its commit goes on at the next firing of the timer
 * @TXN_LOCATE: finds where its ranges have to be cut
 * @TXN_CHECK: only read: is it all still true?
 * @TXN_PREPARE: waits for votes
 * @TXN_ACCEPT: waits until a majority of each key has accepted a ballot
 * @TXN_PROMISE: waits until a majority of each key has promised a ballot
 * @TXN_DECIDE: tells the decision
 * @TXN_DEAD: ends at the next firing of the timer
 */
enum txn_phase {
	TXN_OPEN,
	TXN_PAUSED,
	TXN_LOCATE,
	TXN_CHECK,
	TXN_PREPARE,
	TXN_ACCEPT,
	TXN_PROMISE,
	TXN_DECIDE,
	TXN_DEAD,
};

/**
 * enum txn_role - why a node decides a transaction
 * @TXN_MANAGER: its client has begun it
 * @TXN_RECOVERS: its replica has a vote that the manager has left behind
 * @TXN_CLEANS_UP: likewise, but the vote is committed and has been retained long enough to be deleted
 * @TXN_RECOVERS_ANCHORED: its replica has such votes for an anchored transaction
 */
enum txn_role { TXN_MANAGER, TXN_RECOVERS, TXN_CLEANS_UP, TXN_RECOVERS_ANCHORED };

/**
 * struct txn_exec - execution: the steps before the commit (step.c)
 * @own: the node's own: it may touch reserved keys
 * @doomed: it has seen what cannot be true at one moment
 * @patient: its client has set no timeout, so the time between successful reads does not count
 * @again: attempt of a run after the first one
 * @takes_turns: it is going to write: its reads stand in line (replica/line.h)
 * @reads_first: to stand there, it also reads a key that it only writes
 * @may_guess: it may read from this node's replica alone, because all of its steps write
 * @guessed: it has done so: what it has read holds only if it commits
 * @reads_only: it is an attempt of a run that writes nothing
 * @id_busy: @id_step is in flight
 * @repeat_only: see struct txn_hints
 * @long_len: if set, a step fails with -EFBIG rather than read a large value, and stores its length here
 * @read_ns: when a read last succeeded, if it is @patient; 0 before
 * @ops: steps that are queued or reading, in their order
 * @ready: steps whose callers are still to be told
 * @op_n: length of @ops and @ready together
 * @reading: steps that are reading
 * @queued_read: the one of these that had to wait for a slot, or NULL
 * @ops_timer: tells callers of steps that are ready
 * @id_step: sees that the idempotency id is new
 * @id_key: key of the idempotency id
 * @id_record: its value, with the digest of the steps
 */
struct txn_exec {
	bool own;
	bool doomed;
	bool patient;
	bool again;
	bool takes_turns;
	bool reads_first;
	bool may_guess;
	bool guessed;
	bool reads_only;
	bool id_busy;
	bool repeat_only;
	uint32_t *long_len;
	uint64_t read_ns;
	struct cds_list_head ops;
	struct cds_list_head ready;
	uint32_t op_n;
	uint32_t reading;
	struct txn_op *queued_read;
	struct env_timer ops_timer;
	struct txn_step id_step;
	uint8_t id_key[sizeof(TXN_OWN_ID) + TXN_ID_MAX];
	uint8_t id_record[TXN_ID_RECORD_MAX];
};

/**
 * struct txn_table - the memory of a transaction and the table of its keys (parts.c)
 * @keys_max: limit of @key_n
 * @bytes_max: limit of @key_bytes together with @read_bytes, and with @write_bytes
 * @key_bytes: bytes of the keys
 * @read_bytes: bytes that were read
 * @write_bytes: bytes of the values that it writes
 * @starved: the heap had no memory for it
 * @chunked: it writes or deletes chunks
 * @mem: keys and values: the block that is being filled
 * @heap: where further blocks come from; NULL: nowhere
 * @blocks: those blocks
 * @heap_len: their bytes
 * @key_n: parts in the table of keys, see txn_part_at()
 * @piece_n: ranges among them
 * @pages: the table, in pages of TXN_SMALL_KEYS parts; NULL: &txn.part is all of it
 * @page_n: capacity of @pages
 * @index: the parts by key; NULL while there are few
 * @ranges: ranges read, newest first
 */
struct txn_table {
	uint32_t keys_max;
	size_t bytes_max;
	size_t key_bytes;
	size_t read_bytes;
	size_t write_bytes;
	bool starved;
	bool chunked;
	struct buf mem;
	struct heap *heap;
	struct txn_block *blocks;
	size_t heap_len;
	uint32_t key_n;
	uint32_t piece_n;
	struct txn_part **pages;
	uint32_t page_n;
	struct index *index;
	struct txn_range *ranges;
};

/**
 * struct txn_admission - the place of a commit in a congestion window (commit/admit.c)
 * @queue: where its commit waits or was admitted; NULL: it needs no admission
 * @queue_bytes: what it counts there
 * @blocked_bytes: its part of &txn_queue.blocked
 * @waits: in that queue; empty once it is admitted
 */
struct txn_admission {
	struct txn_queue *queue;
	size_t queue_bytes;
	size_t blocked_bytes;
	struct cds_list_head waits;
};

/**
 * struct txn_voting - commit: the requests of the current phase (commit/manager.c)
 * @abort: what is, or is to be, decided
 * @recheck: an owner has said that it has given up a write, since all were asked
 * @regrow: an owner has reported more chunks than a part clears
 * @conflict: an owner has reported a lock of another transaction
 * @disk_full: an owner has refused a vote because its disk is full
 * @no_space: that is why the transaction aborts
 * @lazy: no client waits for the owners' responses
 * @batching: &txn.part holds a batch of the keys of a large transaction
 * @in_wave: its requests wait for the next wave (rpc_wave_join())
 * @awaited: replies that are outstanding in this phase, an estimate
 * @phase_ns: when the phase began
 * @prepare_ns: when it first asked for votes
 * @grace_ns: until when the last owners are waited for, 0: not yet
 * @slack_ns: time that the last owners get, besides what the others took
 * @patience_ns: time after which missing votes are no longer waited for
 * @limit_ns: the client's deadline, while &txn.deadline_ns is that of the decision
 * @soon_ns: when to evaluate the replies that have come; 0: there are none
 * @scope: encoded keys
 * @guarded: a key that an owner keeps for an older transaction, or empty
 */
struct txn_voting {
	bool abort;
	bool recheck;
	bool regrow;
	bool conflict;
	bool disk_full;
	bool no_space;
	bool lazy;
	bool batching;
	bool in_wave;
	int32_t awaited;
	uint64_t phase_ns;
	uint64_t prepare_ns;
	uint64_t grace_ns;
	uint64_t slack_ns;
	uint64_t patience_ns;
	uint64_t limit_ns;
	uint64_t soon_ns;
	struct bytes scope;
	struct bytes guarded;
};

/**
 * struct txn_recovery - the ballots that decide it if the first round does not (commit/settle.c)
 * @role: why this node decides it
 * @barren: the manager's own ballot has aborted it: none has ever proposed to commit it, nor will
 * @round: ballot
 * @proposer: ballot
 */
struct txn_recovery {
	enum txn_role role;
	bool barren;
	uint64_t round;
	uint64_t proposer;
};

/**
 * struct txn - a transaction that this node decides
 * @txns: all of them
 * @slot: number
 * @used: the slot is taken
 * @phase: how far it is
 * @op: number in the questions; changes with each phase
 * @id: identity, and the version that it writes
 * @age: when its client began
 * @seen: greatest counter that it must go above
 * @until: and this one it must stay below; 0: none
 * @started_ns: when the slot was taken
 * @deadline_ns: end of the time allowed
 * @extended_ns: time added to the deadline because of the transaction's size
 * @status: TXN_DEAD, TXN_DECIDE: how it ended
 * @timer: earliest deadline
 * @classes: replica classes, once it has requests
 * @majority: of these
 * @large: it is not small (large.c); NULL before its commit
 * @commit: the client, until it has been told
 * @exec: see struct txn_exec
 * @table: see struct txn_table
 * @admit: see struct txn_admission
 * @vote: see struct txn_voting
 * @recovery: see struct txn_recovery
 * @part_n: parts in @part
 * @part: the parts that owners are asked about; last, as most transactions have few
 */
struct txn {
	struct txns *txns;
	uint32_t slot;
	bool used;
	enum txn_phase phase;
	uint64_t op;
	struct dht_version id;
	uint64_t age;
	uint64_t seen;
	uint64_t until;
	uint64_t started_ns;
	uint64_t deadline_ns;
	uint64_t extended_ns;
	int status;
	struct env_timer timer;
	uint32_t classes;
	uint32_t majority;
	struct txn_large *large;
	struct txn_commit *commit;
	struct txn_exec exec;
	struct txn_table table;
	struct txn_admission admit;
	struct txn_voting vote;
	struct txn_recovery recovery;
	uint32_t part_n;
	struct txn_part part[TXN_BATCH_KEYS];
};

static inline bool txn_recovers(const struct txn *txn)
{
	return txn->recovery.role != TXN_MANAGER;
}

/**
 * struct txn_hot - a key that other nodes write too, or that many transactions read
 * @mark: its checksum
 * @until_ns: as long as that is assumed
 */
struct txn_hot {
	uint32_t mark;
	uint64_t until_ns;
};

/**
 * struct txn_missed - an owner that was waited for in vain (absent.c)
 * @id: the owner
 * @first_ns: when that first happened; 0 if it has replied since
 * @last_ns: when it last happened, within 50 ms
 */
struct txn_missed {
	struct xos_id id;
	uint64_t first_ns;
	uint64_t last_ns;
};

enum txn_queue_kind {
	TXN_QUEUE_SHORT,
	TXN_QUEUE_MEDIUM,
	TXN_QUEUE_LONG,
	TXN_QUEUE_CROWDED,
	TXN_QUEUES
};

/**
 * struct txn_queue - commits that share a limit (admit.c)
 * @waiting: those that are not admitted, oldest first
 * @bytes: of those that are
 * @blocked: of those among them that wait for a lock or for silent owners
 * @window: limit of the other @bytes, except for a commit that runs alone; 0 before the first commit
 * @progress_ns: when one last succeeded
 * @halved_ns: when @window was last halved
 * @fastest_ns: shortest time that votes have taken
 */
struct txn_queue {
	struct cds_list_head waiting;
	size_t bytes;
	size_t blocked;
	size_t window;
	uint64_t progress_ns;
	uint64_t halved_ns;
	uint64_t fastest_ns;
};

struct txns {
	struct env *env;
	struct store *store;
	struct ring *ring;
	struct ring_link *link;
	struct dht *dht;
	struct txn_config cfg;
	struct txn *txn;
	uint8_t *slot_mem;
	uint64_t hash_key[2];
	uint8_t *chunk;
	uint32_t large_n;
	uint32_t settlers[2];
	struct txn_queue queue[TXN_QUEUES];
	uint16_t *spare;
	uint32_t spare_n;
	struct waitq waiters;
	uint64_t gen;
	uint64_t clock;
	struct pool legs;
	struct dht_rpc_user rpcs;
	struct pool ops;
	struct txn_upcalls up;
	struct txn_hot crowded[TXN_LEADS];
	struct txn_missed missed[RING_CLASSES_MAX];
	struct txn_counters count;
	struct histogram latency;
};

/* Do other transactions compete for its keys? */
static inline bool txn_contended(const struct txn *txn)
{
	return txn->vote.conflict || txn->exec.again || txn->exec.reads_first;
}

static inline struct txn_part *txn_part_at(struct txn *txn, uint32_t i)
{
	return txn->table.pages ? &txn->table.pages[i / TXN_SMALL_KEYS][i % TXN_SMALL_KEYS] :
				  &txn->part[i];
}

/* delta.c */
void txn_delta_find(struct txn_part *p);
void txn_delta_put(const struct txn_delta *d, struct wire_txn_ask *m);

/* leg.c */
void txn_legs_setup(struct txns *t, struct arena *arena);
int txn_legs_get(struct txn *txn);
void txn_legs_put(struct txn *txn);
void txn_leg_ask(struct txn_leg *leg, uint8_t what);
void txn_leg_forget(const struct txn_leg *leg);
int txn_leg_final(struct txn_leg *leg);
void txn_leg_answer(struct txns *t, const struct env_peer *from, const struct wire_txn_answer *a);

/**
 * struct txn_tally - what the owners of one key have answered
 * @prepared: those who are prepared, and agree about the epochs
 * @done: those who have done what was asked, and agree
 * @refused: those who never will, and agree
 * @against: those who have answered and are not prepared
 * @committed: somebody knows that it was committed
 * @aborted: somebody knows that it was aborted
 * @overtaken: somebody has promised a higher ballot
 */
struct txn_tally {
	uint32_t prepared;
	uint32_t done;
	uint32_t refused;
	uint32_t against;
	bool committed;
	bool aborted;
	bool overtaken;
};

/* tally.c; what owners may have answered to a question for a promise, besides enum wire_txn_state */
#define TXN_PROMISED (-1)
#define TXN_UNVOTED  (-2)
uint32_t txn_agreed(const struct txn *txn, uint32_t part, int answer);
uint32_t txn_agreed_count(const struct txn *txn, uint32_t part, int answer);
struct txn_tally txn_tally(const struct txn *txn, uint32_t part);
uint32_t txn_answered(const struct txn *txn, uint32_t part);
bool txn_disagreed(struct txn_leg *leg);

/* space.c */
bool txn_space_refused(struct txn *txn, uint32_t *bad);
bool txn_space_final(const struct txn *txn, uint32_t part);
void txn_space_blame(struct txn *txn, uint32_t part);

/* absent.c */
bool txn_grace_over(struct txn *txn);
void txn_owner_present(struct txns *t, uint8_t class, const struct xos_id *id);

/* admit.c */
bool txn_admit(struct txn *txn);
void txn_admit_waits(struct txn *txn);
void txn_admit_voted(struct txn *txn);
void txn_admit_crowded(struct txn *txn, struct bytes key);
void txn_admit_end(struct txn *txn);

/* manager.c */
void txn_locate(struct txn *txn);
void txn_fire(void *ctx);
void txn_manage(struct txn *txn);
void txn_step_on(struct txn *txn);
void txn_phase_set(struct txn *txn, enum txn_phase phase);
void txn_leave_wave(struct txn *txn, bool returns);
void txn_arm(struct txn *txn);
void txn_decide(struct txn *txn, bool abort);
int txn_ask(struct txn *txn, uint8_t what);
void txn_ask_all(struct txn *txn, uint8_t what);
size_t txn_scopes_bytes(struct txn *txn);
uint64_t txn_slack_ns(const struct txn *txn);
bool txn_votes_overdue(const struct txn *txn);
void txn_replied(struct txn *txn, bool usual);

/* large.c */
int txn_large_start(struct txn *txn, bool writes);
void txn_large_resume(struct txn *txn);
void txn_large_batch_done(struct txn *txn);
void txn_large_refused(struct txn *txn, uint32_t bad);
void txn_large_release(struct txn *txn, int status);
bool txn_large_decided(const struct txn *txn, int *status);
void txn_large_late(struct txn *txn);
void txn_large_abandon(struct txn *txn);
void txn_large_settle(struct txn *txn);
bool txn_large_paced(const struct txn *txn);

/* split.c */
int txn_split(struct txn *txn);
int txn_part_split(struct txn *txn, struct txn_part *p);
struct bytes txn_part_item(struct txns *t, const struct txn_part *p);

/* settle.c */
struct replica_recovery txn_recovery_of(struct txns *t);
void txn_probe_recv(struct txns *t, const struct env_peer *from, const struct wire_txn_probe *q);
void txn_promise(struct txn *txn, uint64_t round);
void txn_promise_step(struct txn *txn);
void txn_accept(struct txn *txn, bool abort, uint32_t part);
void txn_accept_step(struct txn *txn);

/* thrifty.c */
/*
 * What a ballot may propose. @promised: a majority. @accepted: the value of the highest ballot, or -1.
 * Return: 1 to commit, 0 to abort, -1 if it is not known yet.
 */
int thrifty_value(struct txn *txn, uint32_t promised, int accepted);
/* Add the request for a late vote to a promise, if this node holds the key for the transaction. */
void thrifty_offer(const struct txn_leg *leg, struct wire_txn_ask *m);

/* step.c */
int txn_step_add(struct txn *txn, struct txn_step *step);
void txn_steps_stop(struct txn *txn);

/* parts.c */
struct txn_part *txn_part_add(struct txn *txn, struct bytes key);
int txn_parts_detach(struct txn *txn);
bool txn_is_small(const struct txn *txn);
bool txn_writes(struct txn *txn);
void txn_extend(struct txn *txn, uint64_t ns);
int txn_charge(struct txn *txn, size_t *total, size_t len);
int txn_mem_status(struct txn *txn, int status);
void txn_mem_free(struct txn *txn);
struct txn_part *txn_part_find(struct txn *txn, struct bytes key);
struct txn_part *txn_part_get(struct txn *txn, struct bytes key);
void *txn_mem(struct txn *txn, size_t len);
int txn_copy(struct txn *txn, struct bytes from, struct bytes *to);

/* value.c */
int txn_value_add(struct txn *txn, struct bytes old, int64_t *number, struct bytes *out);
int txn_value_append(struct txn *txn, struct bytes old, struct bytes elem, struct bytes *out);
int txn_value_remove(struct txn *txn, struct bytes old, struct bytes elem, struct bytes *out);

/* range.c */
void txn_range_done(struct txn *txn, struct txn_step *step, const struct dht_op *op);
bool txn_ranges_cut(struct txn *txn);

/* reconfigure.c */
void txn_reconfigure_init(struct txns *t);

/* run.c */
void txn_delete_hidden(struct txns *t, struct bytes key, uint64_t above);

/* txn.c */
void txn_commit_on(struct txn *txn);
bool txn_clock_near(const struct txns *t, uint64_t counter);
uint64_t txn_clock(struct txns *t, uint64_t above);
int txn_scope_make(struct txn *txn);
void txn_progressed(struct txn *txn);
void txn_tell(struct txn *txn, int status);
struct txn *txn_get(struct txns *t, enum txn_role role);
struct txn *txn_find(struct txns *t, const struct dht_version *id);
void txn_abandon(struct txn *txn);
void txn_put(struct txn *txn);
void txn_end(struct txn *txn, int status);
void txn_end_soon(struct txn *txn, int status);

#endif
