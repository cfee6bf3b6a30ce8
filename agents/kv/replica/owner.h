/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the owner of a key keeps of transactions: records, votes, and answers that wait for the store. */
#ifndef _XOS_KV_REPLICA_OWNER_H
#define _XOS_KV_REPLICA_OWNER_H

#include <common/wire/generated/txn.h>
#include <kv/base/votes.h>
#include <kv/api/txn.h>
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
/* The holder of a key that is guarded or reserved, and not locked. Those of transactions are odd. */
#define TXN_RESERVED	    0
/* Keys that an owner reserves for waiting writers at once. */
#define TXN_WRITERS_MAX	    64

/**
 * struct txn_write - a change of a record that waits for the store
 * @ticket: of the store
 * @txns: transactions
 * @to: who asked
 * @answer: what it gets to hear
 * @epochs: memory of the answer
 * @silent: nothing
 */
struct txn_write {
	struct store_ticket ticket;
	struct txns *txns;
	struct env_peer to;
	struct wire_txn_answer answer;
	uint8_t epochs[RING_EPOCHS_LEN];
	bool silent;
};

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
 * @reading: when it was last met in the store, see txns.held_reading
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

#endif
