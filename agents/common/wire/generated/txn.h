/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/txn.yaml
 * by scripts/gen.
 *
 * Between who decides a transaction (its manager, or an owner that takes over) and the
 * owners of its keys.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_TXN_H
#define _XOS_COMMON_WIRE_GENERATED_TXN_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>
#include <common/wire/generated/dht.h>

/* Greatest number of keys in the scope of a vote. */
#define WIRE_TXN_KEYS 128

/* Greatest length of the entries of a txn-bulk. */
#define WIRE_TXN_BULK_LEN 196608

/**
 * enum wire_txn_bulk_what - What an owner is asked for in bulk
 * @WIRE_TXN_BULK_WHAT_PREPARE: Vote in the first round, and hold the key.
 * @WIRE_TXN_BULK_WHAT_FINAL: Commit a transaction of one key; no answer.
 * @WIRE_TXN_BULK_WHAT_RELEASE: Commit a key of an anchored transaction.
 * @WIRE_TXN_BULK_WHAT_COMMIT: Commit a key of a small transaction for its manager, and
 *   keep the vote.
 * @WIRE_TXN_BULK_WHAT_FORGET: Delete such a vote; no answer.
 * @WIRE_TXN_BULK_WHAT_INSTALL: Store the result of a thrifty transaction; each refused
 *   key gets a txn-answer.
 */
enum wire_txn_bulk_what {
	WIRE_TXN_BULK_WHAT_PREPARE = 0,
	WIRE_TXN_BULK_WHAT_FINAL = 1,
	WIRE_TXN_BULK_WHAT_RELEASE = 2,
	WIRE_TXN_BULK_WHAT_COMMIT = 3,
	WIRE_TXN_BULK_WHAT_FORGET = 4,
	WIRE_TXN_BULK_WHAT_INSTALL = 5,
};

/**
 * wire_txn_bulk_what_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_txn_bulk_what_name(uint64_t value);

/**
 * enum wire_txn_what - What an owner is asked for
 * @WIRE_TXN_WHAT_CHECK: Is what was read still true? Nothing is stored.
 * @WIRE_TXN_WHAT_PREPARE: Vote in the first round, and hold the key.
 * @WIRE_TXN_WHAT_PROMISE: Accept nothing below this ballot, and tell what was voted and
 *   accepted.
 * @WIRE_TXN_WHAT_ACCEPT: Accept this ballot's value for the vote of this key.
 * @WIRE_TXN_WHAT_DECIDE: This is the decision.
 * @WIRE_TXN_WHAT_FORGET: Everybody needed has the decision; no answer.
 */
enum wire_txn_what {
	WIRE_TXN_WHAT_CHECK = 0,
	WIRE_TXN_WHAT_PREPARE = 1,
	WIRE_TXN_WHAT_PROMISE = 2,
	WIRE_TXN_WHAT_ACCEPT = 3,
	WIRE_TXN_WHAT_DECIDE = 4,
	WIRE_TXN_WHAT_FORGET = 5,
};

/**
 * wire_txn_what_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_txn_what_name(uint64_t value);

/**
 * enum wire_txn_state - What an owner answers
 * @WIRE_TXN_STATE_NONE: It has not voted.
 * @WIRE_TXN_STATE_PREPARED: It can do its part and will.
 * @WIRE_TXN_STATE_REFUSED: It can not, and never will.
 * @WIRE_TXN_STATE_BEHIND: It can not, because it lacks what was written before.
 * @WIRE_TXN_STATE_LOCKED: Another transaction holds the key.
 * @WIRE_TXN_STATE_OVERTAKEN: It has promised a higher ballot.
 * @WIRE_TXN_STATE_COMMITTED: It knows that the transaction was committed.
 * @WIRE_TXN_STATE_DONE: What was asked for is done and durable.
 * @WIRE_TXN_STATE_ABORTED: It knows that the transaction was aborted.
 */
enum wire_txn_state {
	WIRE_TXN_STATE_NONE = 0,
	WIRE_TXN_STATE_PREPARED = 1,
	WIRE_TXN_STATE_REFUSED = 2,
	WIRE_TXN_STATE_BEHIND = 3,
	WIRE_TXN_STATE_LOCKED = 4,
	WIRE_TXN_STATE_OVERTAKEN = 5,
	WIRE_TXN_STATE_COMMITTED = 6,
	WIRE_TXN_STATE_DONE = 7,
	WIRE_TXN_STATE_ABORTED = 8,
};

/**
 * wire_txn_state_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_txn_state_name(uint64_t value);

#define WIRE_TXN_PART_KEY_LEN_MAX 1024

/**
 * struct wire_txn_part - A key of a transaction
 * @key: Key (at most 1024 bytes)
 * @write: The key is written
 */
struct wire_txn_part {
	struct bytes key;
	bool write;
};

extern const struct wire_set wire_txn_part_set;

/**
 * struct wire_txn_part_list - list of struct wire_txn_part
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_txn_part_list {
	const struct wire_txn_part *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_txn_part_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_txn_part_list_next(const struct wire_txn_part_list *l, size_t *pos,
					   struct wire_txn_part *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_txn_part_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_TXN_SCOPE_PARTS_COUNT_MAX 128

/**
 * struct wire_txn_scope - Stored with each vote - all keys of a transaction
 * @parts: The keys (at most 128 elements)
 */
struct wire_txn_scope {
	struct wire_txn_part_list parts;
};

extern const struct wire_set wire_txn_scope_set;

#define WIRE_TXN_ASK_KEY_LEN_MAX    1024
#define WIRE_TXN_ASK_VALUE_LEN_MAX  65536
#define WIRE_TXN_ASK_END_LEN_MAX    1024
#define WIRE_TXN_ASK_SCOPE_LEN_MAX  24576
#define WIRE_TXN_ASK_DELTA_LEN_MAX  65536
#define WIRE_TXN_ASK_SPARED_LEN_MAX 8
#define WIRE_TXN_ASK_EXCEPT_LEN_MAX 8

/**
 * struct wire_txn_ask - Ask an owner for its share in the decision of a transaction
 * @grid: Identity of the grid
 * @op: Chosen by the sender, returned in the answer
 * @part: Number of the key in the transaction, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the sender knows it; 0 for any
 * @what: What is asked for (enum wire_txn_what)
 * @counter: First part of the transaction's identity, and of the version that it writes
 * @writer: Second part
 * @key: Key (at most 1024 bytes)
 * @age: When its client began
 * @round: Ballot of promise and accept, its round
 * @proposer: Ballot of promise and accept, who
 * @abort: Accept, decide - it is to be aborted
 * @read: The version of the key must be the wanted one
 * @want_counter: Version wanted, its first part
 * @want_writer: Version wanted, its second part
 * @write: The key is written
 * @tombstone: The key is deleted
 * @value: What is written (at most 65536 bytes)
 * @range: The items of a range that begins at the key must be the wanted ones
 * @end: Key behind the range; absent for all to the end (at most 1024 bytes)
 * @digest: Digest of keys and versions in the range
 * @scope: The scope, as in dht-vote (at most 24576 bytes)
 * @barren: Decide, with abort - no ballot has ever proposed to commit it, and none will
 * @final: Decide, without abort - nothing follows. The owner writes what it has voted
 *   for, forgets the vote and does not answer. Only for who has said that it takes this
 * @managed: Decide - it is the manager that says so
 * @clears: Prepare - the transaction replaces or deletes this many chunks of the key's
 *   value. The owner does not vote if its value has more
 * @release: Decide, for a key of an anchored transaction - apply the decision and delete
 *   the vote
 * @lazy: No client waits for the response, so the owner may defer its sync
 * @delta: Prepare, instead of value - the bytes between those that are kept of the value
 *   at the wanted version (at most 65536 bytes)
 * @delta_head: With delta - bytes kept at the start
 * @delta_tail: With delta - bytes kept at the end
 * @delta_sum: With delta - CRC-32C of the new value
 * @takes_more: The manager understands an answer with more-parts
 * @spared: Prepare - the key was not read, and the owner does not vote if its value
 *   starts with this. The request also has read and version 0, which only an older owner
 *   heeds (at most 8 bytes)
 * @except: With spared - a value that starts with this may be replaced all the same (at
 *   most 8 bytes)
 * @install: Decide, for an owner that was no voter of a thrifty transaction - store the
 *   value. Only a refusal is answered
 * @nonce: Promise, with the value of a thrifty transaction - vote late if this is still
 *   the nonce of the answers
 * @has_age: is @age there?
 * @has_round: is @round there?
 * @has_proposer: is @proposer there?
 * @has_want_counter: is @want_counter there?
 * @has_want_writer: is @want_writer there?
 * @has_value: is @value there?
 * @has_end: is @end there?
 * @has_digest: is @digest there?
 * @has_scope: is @scope there?
 * @has_clears: is @clears there?
 * @has_delta: is @delta there?
 * @has_delta_head: is @delta_head there?
 * @has_delta_tail: is @delta_tail there?
 * @has_delta_sum: is @delta_sum there?
 * @has_spared: is @spared there?
 * @has_except: is @except there?
 * @has_nonce: is @nonce there?
 */
struct wire_txn_ask {
	uint64_t grid;
	uint64_t op;
	uint16_t part;
	uint8_t class;
	uint64_t epoch;
	uint8_t what;
	uint64_t counter;
	uint64_t writer;
	struct bytes key;
	uint64_t age;
	uint64_t round;
	uint64_t proposer;
	bool abort;
	bool read;
	uint64_t want_counter;
	uint64_t want_writer;
	bool write;
	bool tombstone;
	struct bytes value;
	bool range;
	struct bytes end;
	uint64_t digest;
	struct bytes scope;
	bool barren;
	bool final;
	bool managed;
	uint16_t clears;
	bool release;
	bool lazy;
	struct bytes delta;
	uint32_t delta_head;
	uint32_t delta_tail;
	uint32_t delta_sum;
	bool takes_more;
	struct bytes spared;
	struct bytes except;
	bool install;
	uint64_t nonce;
	bool has_age;
	bool has_round;
	bool has_proposer;
	bool has_want_counter;
	bool has_want_writer;
	bool has_value;
	bool has_end;
	bool has_digest;
	bool has_scope;
	bool has_clears;
	bool has_delta;
	bool has_delta_head;
	bool has_delta_tail;
	bool has_delta_sum;
	bool has_spared;
	bool has_except;
	bool has_nonce;
};

extern const struct wire_set wire_txn_ask_set;

#define WIRE_TXN_ANSWER_EPOCHS_LEN_MAX 56

/**
 * struct wire_txn_answer - Answer to txn-ask; what it says is durable
 * @op: Chosen by the asker
 * @part: Number of the key in the transaction
 * @class: Replica class of the sender (0 to 6)
 * @status: Can the sender act for this key? Only with ok does the rest hold (enum
 *   wire_dht_status)
 * @epoch: Epoch of the arc of the sender, 0 when it has none
 * @what: What was asked for (enum wire_txn_what)
 * @state: The answer (enum wire_txn_state)
 * @seen: Refused - a counter that the transaction should have been above
 * @holder_age: Locked - age of the transaction that holds the key
 * @holder_writer: Locked - second part of its identity; 0 if the key is only guarded or
 *   reserved for it
 * @round: Overtaken - ballot promised, its round
 * @accepted_round: Promise - ballot accepted, its round
 * @accepted_proposer: Promise - ballot accepted, who
 * @abort: Promise - what was accepted is to abort
 * @shut: Promise - it will never accept that the transaction commits
 * @hint: A node nearer to the owner, when the sender is not
 * @epochs: Epochs of the key's arcs in all classes, 8 bytes each, as the sender knew them
 *   when it acted; of a range of several, digests of them (at most 56 bytes)
 * @unvoted: Promise - it has not voted for the transaction, and never will; with busy:
 *   nor has it room for a ballot
 * @takes_final: Prepared - the sender understands a final decision
 * @given_up: It has given up a newer write than it has; this answer counts only with
 *   those to later questions
 * @chunks: Behind - the value here has this many chunks, more than the request clears
 * @more_parts: The same answer holds for this many of the following parts
 * @crowded: Locked or busy - the key has no space for another read lock
 * @nonce: Promise for a thrifty transaction, as all below - the sender votes late if a
 *   request repeats this; 0 until it has stored a promise
 * @superseded: It has a later version of the key
 * @latest: Counter of the latest write that it knows of
 * @spares: The transaction must not replace the value of that write
 * @has_seen: is @seen there?
 * @has_holder_age: is @holder_age there?
 * @has_holder_writer: is @holder_writer there?
 * @has_round: is @round there?
 * @has_accepted_round: is @accepted_round there?
 * @has_accepted_proposer: is @accepted_proposer there?
 * @has_hint: is @hint there?
 * @has_epochs: is @epochs there?
 * @has_chunks: is @chunks there?
 * @has_more_parts: is @more_parts there?
 * @has_nonce: is @nonce there?
 * @has_latest: is @latest there?
 */
struct wire_txn_answer {
	uint64_t op;
	uint16_t part;
	uint8_t class;
	uint8_t status;
	uint64_t epoch;
	uint8_t what;
	uint8_t state;
	uint64_t seen;
	uint64_t holder_age;
	uint64_t holder_writer;
	uint64_t round;
	uint64_t accepted_round;
	uint64_t accepted_proposer;
	bool abort;
	bool shut;
	struct wire_ring_peer hint;
	struct bytes epochs;
	bool unvoted;
	bool takes_final;
	bool given_up;
	uint16_t chunks;
	uint16_t more_parts;
	bool crowded;
	uint64_t nonce;
	bool superseded;
	uint64_t latest;
	bool spares;
	bool has_seen;
	bool has_holder_age;
	bool has_holder_writer;
	bool has_round;
	bool has_accepted_round;
	bool has_accepted_proposer;
	bool has_hint;
	bool has_epochs;
	bool has_chunks;
	bool has_more_parts;
	bool has_nonce;
	bool has_latest;
};

extern const struct wire_set wire_txn_answer_set;

/**
 * struct wire_txn_probe - An owner asks the manager of an anchored transaction whether it
 *   is still working on it
 * @counter: First part of the transaction's identity
 * @writer: Second part
 */
struct wire_txn_probe {
	uint64_t counter;
	uint64_t writer;
};

extern const struct wire_set wire_txn_probe_set;

/**
 * struct wire_txn_probe_answer - Answer to txn-probe
 * @counter: First part of the transaction's identity
 * @writer: Second part
 * @active: The manager is still working on it
 */
struct wire_txn_probe_answer {
	uint64_t counter;
	uint64_t writer;
	bool active;
};

extern const struct wire_set wire_txn_probe_answer_set;

#define WIRE_TXN_BULK_ENTRIES_LEN_MAX 196608

/**
 * struct wire_txn_bulk - The same request for many keys, of one or several transactions
 * @grid: Identity of the grid
 * @op: Chosen by the sender, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the sender knows it
 * @what: What is asked for (enum wire_txn_bulk_what)
 * @lazy: No client waits for the response, so the owner may defer its sync
 * @entries: Up to 256 entries, with big-endian numbers. Each is a byte string that has a
 *   key and flags (u8: 1 first, 2 read, 4 write, 8 tombstone, 16 delta, 32 spared). With
 *   first, which begins a transaction, counter and writer (u64) follow. A prepare
 *   continues, in this order and with the meanings of txn-ask: with first, age (u64) and
 *   scope; with read, the wanted counter and writer (u64); with spared, spared and
 *   except; with delta, its head, tail and sum (u32); with write and without tombstone,
 *   the value or the delta. An install continues with the value, unless it has tombstone.
 *   Each byte string follows its length (u16) (at most 196608 bytes)
 */
struct wire_txn_bulk {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t epoch;
	uint8_t what;
	bool lazy;
	struct bytes entries;
};

extern const struct wire_set wire_txn_bulk_set;

#define WIRE_TXN_BULK_ANSWER_EPOCHS_LEN_MAX 56
#define WIRE_TXN_BULK_ANSWER_DONE_LEN_MAX   32

/**
 * struct wire_txn_bulk_answer - Answer to txn-bulk, except to final, forget and install;
 *   what it says is durable
 * @op: Chosen by the asker
 * @class: Replica class of the sender (0 to 6)
 * @epochs: As in txn-answer, for all entries that are done. Empty if the sender serves
 *   none of the keys (at most 56 bytes)
 * @done: A bit for each entry, the lowest of each byte first - prepared, committed or
 *   released. Nothing was stored for the others (at most 32 bytes)
 */
struct wire_txn_bulk_answer {
	uint64_t op;
	uint8_t class;
	struct bytes epochs;
	struct bytes done;
};

extern const struct wire_set wire_txn_bulk_answer_set;

/* A whole txn-ask message is never longer. */
#define WIRE_TXN_ASK_SIZE_MAX 158070

extern const struct wire_msg wire_txn_ask_msg;

/**
 * wire_txn_ask_encode() - append a whole message: Ask an owner for its share in the
 *   decision of a transaction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_ask_encode(const struct wire_txn_ask *m, struct buf *out)
{
	return wire_encode(&wire_txn_ask_msg, m, out);
}

/**
 * wire_txn_ask_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_ask_decode(struct bytes in, struct wire_txn_ask *m)
{
	return wire_decode(&wire_txn_ask_msg, in, m);
}

/**
 * wire_txn_ask_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_ask_body_decode(const struct wire_header *h, struct wire_txn_ask *m)
{
	return wire_body_decode(&wire_txn_ask_msg, h, m);
}

/* A whole txn-answer message is never longer. */
#define WIRE_TXN_ANSWER_SIZE_MAX 1407

extern const struct wire_msg wire_txn_answer_msg;

/**
 * wire_txn_answer_encode() - append a whole message: Answer to txn-ask; what it says is
 *   durable
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_answer_encode(const struct wire_txn_answer *m, struct buf *out)
{
	return wire_encode(&wire_txn_answer_msg, m, out);
}

/**
 * wire_txn_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_answer_decode(struct bytes in, struct wire_txn_answer *m)
{
	return wire_decode(&wire_txn_answer_msg, in, m);
}

/**
 * wire_txn_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_answer_body_decode(const struct wire_header *h,
					      struct wire_txn_answer *m)
{
	return wire_body_decode(&wire_txn_answer_msg, h, m);
}

/* A whole txn-probe message is never longer. */
#define WIRE_TXN_PROBE_SIZE_MAX 44

extern const struct wire_msg wire_txn_probe_msg;

/**
 * wire_txn_probe_encode() - append a whole message: An owner asks the manager of an
 *   anchored transaction whether it is still working on it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_probe_encode(const struct wire_txn_probe *m, struct buf *out)
{
	return wire_encode(&wire_txn_probe_msg, m, out);
}

/**
 * wire_txn_probe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_probe_decode(struct bytes in, struct wire_txn_probe *m)
{
	return wire_decode(&wire_txn_probe_msg, in, m);
}

/**
 * wire_txn_probe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_probe_body_decode(const struct wire_header *h, struct wire_txn_probe *m)
{
	return wire_body_decode(&wire_txn_probe_msg, h, m);
}

/* A whole txn-probe-answer message is never longer. */
#define WIRE_TXN_PROBE_ANSWER_SIZE_MAX 50

extern const struct wire_msg wire_txn_probe_answer_msg;

/**
 * wire_txn_probe_answer_encode() - append a whole message: Answer to txn-probe
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_probe_answer_encode(const struct wire_txn_probe_answer *m,
					       struct buf *out)
{
	return wire_encode(&wire_txn_probe_answer_msg, m, out);
}

/**
 * wire_txn_probe_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_probe_answer_decode(struct bytes in, struct wire_txn_probe_answer *m)
{
	return wire_decode(&wire_txn_probe_answer_msg, in, m);
}

/**
 * wire_txn_probe_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_probe_answer_body_decode(const struct wire_header *h,
						    struct wire_txn_probe_answer *m)
{
	return wire_body_decode(&wire_txn_probe_answer_msg, h, m);
}

/* A whole txn-bulk message is never longer. */
#define WIRE_TXN_BULK_SIZE_MAX 196692

extern const struct wire_msg wire_txn_bulk_msg;

/**
 * wire_txn_bulk_encode() - append a whole message: The same request for many keys, of one
 *   or several transactions
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_bulk_encode(const struct wire_txn_bulk *m, struct buf *out)
{
	return wire_encode(&wire_txn_bulk_msg, m, out);
}

/**
 * wire_txn_bulk_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_bulk_decode(struct bytes in, struct wire_txn_bulk *m)
{
	return wire_decode(&wire_txn_bulk_msg, in, m);
}

/**
 * wire_txn_bulk_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_bulk_body_decode(const struct wire_header *h, struct wire_txn_bulk *m)
{
	return wire_body_decode(&wire_txn_bulk_msg, h, m);
}

/* A whole txn-bulk-answer message is never longer. */
#define WIRE_TXN_BULK_ANSWER_SIZE_MAX 137

extern const struct wire_msg wire_txn_bulk_answer_msg;

/**
 * wire_txn_bulk_answer_encode() - append a whole message: Answer to txn-bulk, except to
 *   final, forget and install; what it says is durable
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_txn_bulk_answer_encode(const struct wire_txn_bulk_answer *m, struct buf *out)
{
	return wire_encode(&wire_txn_bulk_answer_msg, m, out);
}

/**
 * wire_txn_bulk_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_bulk_answer_decode(struct bytes in, struct wire_txn_bulk_answer *m)
{
	return wire_decode(&wire_txn_bulk_answer_msg, in, m);
}

/**
 * wire_txn_bulk_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_txn_bulk_answer_body_decode(const struct wire_header *h,
						   struct wire_txn_bulk_answer *m)
{
	return wire_body_decode(&wire_txn_bulk_answer_msg, h, m);
}

#endif
