/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the owner of a key keeps of transactions: records and votes. Private to kv/replica. */
#ifndef _XOS_KV_REPLICA_OWNER_H
#define _XOS_KV_REPLICA_OWNER_H

#include <common/base/index.h>
#include <kv/replica/items.h>
#include <overlay/ring/repair/repair.h>
#include <overlay/ring/transfer/page.h>

/* Aborted transactions that the record of a key remembers until all owners know... */
#define TXN_ABORTED_MAX	    8
/* ... and of which it remembers nothing but their identity. */
#define TXN_ENDED_MAX	    32
/*
 * Votes of a key that only ballots may add, and an eighth of those in memory: a transaction
 * cannot be aborted, either, where nobody has room to say so.
 */
#define TXN_BALLOTS	    8
/* What a new vote leaves free of a record: for later ballots of the votes that are there... */
#define TXN_SPARE	    2048
/* ... and, when it is one of the first round, for a vote that a ballot adds. */
#define TXN_SPARE_VOTE	    (TXN_SPARE + WIRE_DHT_SCOPE_LEN)
/* Buckets of the index of votes by key. */
#define TXN_HELD_BUCKETS    4096
/* Anchored transactions that an owner has votes for at once. */
#define TXN_GROUPS_MAX	    256
/* Bytes of keys that it remembers for each; with more, recovery searches the store. */
#define TXN_GROUP_KEY_BYTES 4096
/* How often votes are looked through. */
#define TXN_SWEEP_NS	    (200 * ENV_MS)
/* Keys that an owner reserves for waiting writers at once. */
#define TXN_WRITERS_MAX	    64

/**
 * struct txn_record - a stored record, taken apart
 * @class: replica class
 * @key: key
 * @exists: it is in the store
 * @stored: the bytes that it was parsed from
 * @spare: bytes that a vote which was added has to leave free; 0: none was added
 * @item: item and floor; its votes are in @vote
 * @vote_n: votes
 * @vote: votes; borrow the buffer of the loaded record
 * @ended_n: transactions in @ended
 * @ended: aborted before all owners knew, and forgotten but for this; the newest last
 */
struct txn_record {
	uint8_t class;
	struct bytes key;
	bool exists;
	struct bytes stored;
	size_t spare;
	struct wire_dht_stored item;
	uint32_t vote_n;
	struct wire_dht_vote vote[WIRE_DHT_VOTES];
	uint32_t ended_n;
	struct dht_version ended[TXN_ENDED_MAX];
};

/**
 * struct txn_merge - one record of two
 * @majority: of the classes
 * @copy: where @other comes from
 * @have: what is here, and the result
 * @other: copy of the owner in another class; its votes are changed
 * @unsure: result: votes that may have been forgotten to be aborted
 */
struct txn_merge {
	uint32_t majority;
	struct ring_copy copy;
	struct txn_record *have;
	struct txn_record *other;
	uint64_t unsure;
};

/**
 * struct txn_held - a vote of this node, as kept in memory
 * @id: transaction
 * @age: when its client began
 * @due_ns: when to take over, or to forget
 * @nonce: see txn_held_nonce(); 0 until one is needed
 * @reading: when it was last met in the store, see replica.held_reading
 * @state: enum wire_dht_vote_state
 * @awaited: a request has waited for it since recovery last began
 * @managed: it is committed, and its manager knows that
 * @write: the key is written
 * @range: the range up to @end was read
 * @key: key of the record that it lies in
 * @end: with @range; empty: no end
 */
struct txn_held {
	struct dht_version id;
	uint64_t age;
	uint64_t due_ns;
	uint64_t nonce;
	uint32_t reading;
	uint8_t state;
	bool awaited;
	bool managed;
	bool write;
	bool range;
	struct ring_key key;
	struct ring_key end;
};

/**
 * struct txn_range_sum - what an owner has in a range
 * @id: the transaction that asks
 * @digest: of the items
 * @given_up: dht_given_up() holds for one of its keys
 * @locked: another transaction is about to write one of them; @digest is then incomplete
 * @holder_age: age of that transaction
 * @holder_writer: second part of its identity
 */
struct txn_range_sum {
	struct dht_version id;
	uint64_t digest;
	bool given_up;
	bool locked;
	uint64_t holder_age;
	uint64_t holder_writer;
};

/**
 * struct txn_group - this node's votes for one anchored transaction
 * @id: transaction
 * @age: when its client began
 * @votes: number of votes
 * @due_ns: when to probe the manager, or to begin recovery
 * @may_probe: @manager is known, and has replied to the last probe
 * @awaited: a request may be waiting for one of its keys
 * @manager: the node that requested the votes
 * @keys_len: bytes of all keys in the form of @keys, which has them only if they fit
 * @first: no vote has a lower key
 * @last: no vote has a higher key
 * @keys: the keys, each after its length
 */
struct txn_group {
	struct dht_version id;
	uint64_t age;
	uint32_t votes;
	uint64_t due_ns;
	bool may_probe;
	bool awaited;
	struct env_peer manager;
	size_t keys_len;
	struct ring_key first;
	struct ring_key last;
	uint8_t keys[TXN_GROUP_KEY_BYTES];
};

/**
 * struct txn_writer - a key that a writer has found locked by readers (writers.c)
 * @age: of the writer
 * @since_ns: when that first happened since the key was last written
 * @until_ns: the key is reserved until then
 * @key: key
 */
struct txn_writer {
	uint64_t age;
	uint64_t since_ns;
	uint64_t until_ns;
	struct ring_key key;
};

struct replica {
	struct env *env;
	struct store *store;
	struct ring *ring;
	struct dht *dht;
	struct txn_config cfg;
	struct txn_counters *count;
	struct replica_recovery recovery;

	/* serve.c; the tables below do not include the @staged records of the round yet. */
	struct txn_round *round;
	uint32_t staged;

	/* held.c */
	struct txn_held *held;
	/* Parallel to @held, so that a lookup touches few cache lines. */
	struct index_node *held_node;
	struct index held_index;
	uint32_t held_n;
	uint32_t held_ranges;
	uint32_t held_reading;
	uint32_t held_swept;
	bool held_for;
	uint64_t held_changes;
	uint8_t held_class;
	bool held_full;
	struct env_timer sweep;
	/* The least distance to the farthest peer in this window and the previous one; when this one ends. */
	uint64_t least_ns[2];
	uint64_t window_end_ns;
	/* When the sweep is due next. */
	uint64_t sweep_ns;

	/* anchored.c */
	struct txn_group *group;
	uint32_t group_n;
	uint32_t group_last;
	bool groups_full;

	/* writers.c */
	struct txn_writer *writer;
	uint32_t writer_n;

	/* Buffers: a value made from a delta, a record, and two parsed records. */
	uint8_t *patched;
	uint8_t *in;
	struct txn_record record;
	struct txn_record other;
};

/* What a change of a record means for the counters and for struct txn_group. */
enum txn_effect { TXN_VOTE_CAST = 1, TXN_GROUP_JOINED = 2, TXN_GROUP_LEFT = 4 };

/* serve.c */
size_t txn_round_size(const struct txn_config *cfg);
void txn_round_init(struct replica *rp, struct arena *arena);
/* Add @rp->record to the round's write, for which the result then waits. Return: 0, -EMSGSIZE, -ENOBUFS. */
int txn_stage(struct replica *rp, uint32_t effects);
/* The same. Return: @state, or txn_answer_busy(). */
uint8_t txn_answer_stored(struct replica *rp, struct wire_txn_answer *a, uint8_t state);
uint8_t txn_answer_busy(struct wire_txn_answer *a);

/* vote.c, ballot.c, decide.c: the rules for a request about @rp->record. Return: enum wire_txn_state. */
uint8_t txn_owner_prepare(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a);
uint8_t txn_owner_promise(struct replica *rp, const struct wire_txn_ask *q,
			  struct wire_txn_answer *a);
uint8_t txn_owner_accept(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a);
uint8_t txn_owner_decide(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a);
uint8_t txn_owner_forget(struct replica *rp, const struct wire_txn_ask *q,
			 struct wire_txn_answer *a);

bool txn_owner_vote(struct replica *rp, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		    struct bytes value, bool grouped);
void txn_owner_shut(struct replica *rp, const struct wire_txn_ask *q);

/* record.c */
int txn_record_parse(struct txn_record *r, struct bytes in);
int txn_record_take(struct replica *rp, const struct store_read *read, struct txn_record *r);
int txn_record_op(struct txn_record *r, struct buf *out, struct store_op *op);
void txn_record_count(struct replica *rp, bool existed, const struct store_op *op);
int txn_record_load(struct replica *rp, uint8_t class, struct bytes key, struct txn_record *r);
struct wire_dht_vote *txn_record_vote(struct txn_record *r, const struct dht_version *id);
struct wire_dht_vote *txn_record_add(struct txn_record *r, const struct dht_version *id);
void txn_vote_commit(struct wire_dht_vote *v, bool managed);
void txn_record_drop(struct txn_record *r, struct wire_dht_vote *v);
struct wire_dht_vote *txn_record_aborted(struct txn_record *r, uint32_t *n);
void txn_record_shut(struct txn_record *r, struct wire_dht_vote *v);
void txn_record_lose(struct txn_record *r, struct wire_dht_vote *v);
bool txn_record_ended(const struct txn_record *r, const struct dht_version *id);
void txn_record_end(struct txn_record *r, const struct dht_version *id);
void txn_record_unend(struct txn_record *r, const struct dht_version *id);
uint8_t txn_record_outcome(const struct txn_record *r, const struct wire_dht_vote *v,
			   const struct dht_version *id);
[[nodiscard]] int txn_record_encode(struct txn_record *r, struct buf *out);

/* merge.c */
bool txn_vote_counts(uint32_t majority, const struct wire_dht_vote *v);
int txn_merge(struct txn_merge *m);
int txn_record_merge(void *ctx, const struct ring_copy *copy, struct bytes have, struct bytes other,
		     struct buf *out);

/* held.c */
void txn_held_sync(struct replica *rp);
void txn_held_follow(struct replica *rp, struct bytes key, const struct wire_dht_vote *votes,
		     uint32_t n);
const struct txn_held *txn_held_youngest(const struct replica *rp, const struct bytes *key);
const struct txn_held *txn_held_conflict(const struct replica *rp, const struct wire_txn_ask *q);
uint64_t txn_held_nonce(struct replica *rp, struct bytes key, const struct dht_version *id);
void txn_held_init(struct replica *rp);
/* What distance adds to the time after which a transaction is recovered. */
uint64_t txn_manager_delay_ns(const struct replica *rp);
void txn_held_crowded(struct replica *rp);

/* judge.c */
uint8_t txn_answer_locked(struct replica *rp, struct wire_txn_answer *a, uint64_t age,
			  uint64_t writer);
uint8_t txn_owner_judge(struct replica *rp, const struct wire_txn_ask *q,
			const struct txn_record *r, struct wire_txn_answer *a);

/* digest.c */
int txn_range_sum(struct replica *rp, const struct wire_txn_ask *q, struct txn_range_sum *sum);

/* writers.c */
void txn_writer_blocked(struct replica *rp, const struct wire_txn_ask *q);
void txn_writer_done(struct replica *rp, struct bytes key);
/* Return: the age of an older writer that the read lock of @q would keep out, or 0. */
uint64_t txn_writer_ahead(struct replica *rp, const struct wire_txn_ask *q);
void txn_writers_sweep(struct replica *rp);

/* anchored.c */
bool txn_scope_anchored(struct bytes key, struct bytes encoded);
bool txn_groups_full(struct replica *rp, const struct dht_version *id);
void txn_group_add(struct replica *rp, struct bytes key, const struct dht_version *id, uint64_t age,
		   const struct env_peer *manager);
void txn_group_drop(struct replica *rp, const struct dht_version *id);
void txn_groups_reset(struct replica *rp);
void txn_groups_prune(struct replica *rp);
void txn_groups_doubt(struct replica *rp, struct bytes key);
void txn_groups_sweep(struct replica *rp);

/* thrifty.c */
/* Complete the answer to a promise about @v in rp->record, and cast a late vote if @q allows one. */
void thrifty_promise(struct replica *rp, const struct wire_txn_ask *q, struct wire_dht_vote *v,
		     struct wire_txn_answer *a);
/* The voters that a copy of @v from @class shows to have voted, besides that class itself. */
uint8_t thrifty_copied_voters(const struct wire_dht_vote *v, uint8_t class);

#endif
