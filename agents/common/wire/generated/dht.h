/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/dht.yaml
 * by scripts/gen.
 *
 * Between the coordinator of an operation and the owners of a key, one in each replica
 * class.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_DHT_H
#define _XOS_COMMON_WIRE_GENERATED_DHT_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>

/* Bytes of key hashes in one dht-guard. */
#define WIRE_GUARD_HASHES_LEN 8192

/* Bytes of the prefix in a dht-pin-prefix. */
#define WIRE_PIN_PREFIX_LEN 32

/* Greatest length of a value, in bytes. */
#define WIRE_DHT_VALUE_LEN 65536

/*
 * Bytes of the values in one dht-versions-answer. Any one value fits, with the lengths of
 * 64.
 */
#define WIRE_GROUP_VALUES_LEN 65792

/* Greatest length of what tells all keys of a transaction, in bytes. */
#define WIRE_DHT_SCOPE_LEN 24576

/* Greatest number of votes of one key at one owner. */
#define WIRE_DHT_VOTES 32

/**
 * enum wire_dht_vote_state - What an owner has said of a transaction
 * @WIRE_DHT_VOTE_STATE_NONE: Nothing; it has only promised, or accepted what others said.
 * @WIRE_DHT_VOTE_STATE_PREPARED: It can do its part, and holds the key for it.
 * @WIRE_DHT_VOTE_STATE_COMMITTED: It knows that all was decided, and has done its part.
 * @WIRE_DHT_VOTE_STATE_ABORTED: It knows that it was aborted, after ballots; kept until
 *   all owners know.
 * @WIRE_DHT_VOTE_STATE_HELD: Copied from owners of other classes when the arc was taken
 *   over: it holds the key, and is no vote of this owner.
 */
enum wire_dht_vote_state {
	WIRE_DHT_VOTE_STATE_NONE = 0,
	WIRE_DHT_VOTE_STATE_PREPARED = 1,
	WIRE_DHT_VOTE_STATE_COMMITTED = 2,
	WIRE_DHT_VOTE_STATE_ABORTED = 3,
	WIRE_DHT_VOTE_STATE_HELD = 4,
};

/**
 * wire_dht_vote_state_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_dht_vote_state_name(uint64_t value);

/**
 * enum wire_dht_status - How a replica answers
 * @WIRE_DHT_STATUS_OK: Done; for a write, durable.
 * @WIRE_DHT_STATUS_INCOMPLETE: The grid does not serve yet.
 * @WIRE_DHT_STATUS_NOT_OWNER: The key lies outside of the arc of the sender.
 * @WIRE_DHT_STATUS_MOVING: The key lies in a part that is being handed to another node.
 * @WIRE_DHT_STATUS_STALE: The arc has another epoch than the request says.
 * @WIRE_DHT_STATUS_BUSY: Too much is under way at the sender.
 * @WIRE_DHT_STATUS_NO_LEASE: The sender owns the key and has no lease for it now.
 * @WIRE_DHT_STATUS_RECOVERING: The sender takes the key over and has not copied it yet.
 */
enum wire_dht_status {
	WIRE_DHT_STATUS_OK = 0,
	WIRE_DHT_STATUS_INCOMPLETE = 1,
	WIRE_DHT_STATUS_NOT_OWNER = 2,
	WIRE_DHT_STATUS_MOVING = 3,
	WIRE_DHT_STATUS_STALE = 4,
	WIRE_DHT_STATUS_BUSY = 5,
	WIRE_DHT_STATUS_NO_LEASE = 6,
	WIRE_DHT_STATUS_RECOVERING = 7,
};

/**
 * wire_dht_status_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_dht_status_name(uint64_t value);

#define WIRE_DHT_RECORD_VALUE_LEN_MAX 65536

/**
 * struct wire_dht_record - A stored item
 * @counter: First part of the version
 * @writer: Second part of the version
 * @tombstone: The key was deleted; there is no value
 * @value: Value (at most 65536 bytes)
 * @has_value: is @value there?
 */
struct wire_dht_record {
	uint64_t counter;
	uint64_t writer;
	bool tombstone;
	struct bytes value;
	bool has_value;
};

extern const struct wire_set wire_dht_record_set;

#define WIRE_DHT_VOTE_VALUE_LEN_MAX 65536
#define WIRE_DHT_VOTE_END_LEN_MAX   1024
#define WIRE_DHT_VOTE_SCOPE_LEN_MAX 24576

/**
 * struct wire_dht_vote - Stored - what an owner has said of a transaction, for one key
 * @counter: First part of the transaction's identity, and of the version that it writes
 * @writer: Second part
 * @state: What was said in the first round (enum wire_dht_vote_state)
 * @age: When its client began, for who waits for whom; smaller is older
 * @round: Greatest ballot promised, its round
 * @proposer: Greatest ballot promised, who
 * @accepted_round: Greatest ballot accepted, its round
 * @accepted_proposer: Greatest ballot accepted, who
 * @abort: What was accepted is to abort
 * @write: It writes the key
 * @tombstone: It deletes the key
 * @value: What it writes (at most 65536 bytes)
 * @range: It has read a range that begins at the key
 * @end: Key behind the range; absent for all to the end (at most 1024 bytes)
 * @scope: All keys of the transaction, a txn-scope. For a thrifty transaction instead the
 *   byte 255, a bit for the class of each voter (u8), the length of spared (u8), spared
 *   and except (at most 24576 bytes)
 * @voters: Held - bit of each class whose owner had said prepared
 * @copy: Copied in a takeover - number of the attempt
 * @unsure: Copied where another owner may have forgotten that it was aborted; this owner
 *   takes part in no ballot about it
 * @managed: Committed - its manager knows that
 * @has_accepted_round: is @accepted_round there?
 * @has_accepted_proposer: is @accepted_proposer there?
 * @has_value: is @value there?
 * @has_end: is @end there?
 * @has_voters: is @voters there?
 * @has_copy: is @copy there?
 */
struct wire_dht_vote {
	uint64_t counter;
	uint64_t writer;
	uint8_t state;
	uint64_t age;
	uint64_t round;
	uint64_t proposer;
	uint64_t accepted_round;
	uint64_t accepted_proposer;
	bool abort;
	bool write;
	bool tombstone;
	struct bytes value;
	bool range;
	struct bytes end;
	struct bytes scope;
	uint8_t voters;
	uint64_t copy;
	bool unsure;
	bool managed;
	bool has_accepted_round;
	bool has_accepted_proposer;
	bool has_value;
	bool has_end;
	bool has_voters;
	bool has_copy;
};

extern const struct wire_set wire_dht_vote_set;

/**
 * struct wire_dht_vote_list - list of struct wire_dht_vote
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dht_vote_list {
	const struct wire_dht_vote *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dht_vote_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dht_vote_list_next(const struct wire_dht_vote_list *l, size_t *pos,
					   struct wire_dht_vote *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dht_vote_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DHT_STORED_VALUE_LEN_MAX	65536
#define WIRE_DHT_STORED_VOTES_COUNT_MAX 32
#define WIRE_DHT_STORED_ABORTED_LEN_MAX 512

/**
 * struct wire_dht_stored - Stored - an item and the votes for its key
 * @counter: First part of the version
 * @writer: Second part of the version
 * @tombstone: The key was deleted; there is no value
 * @value: Value (at most 65536 bytes)
 * @floor: No transaction up to this counter is voted for any more
 * @lost: Of transactions up to this counter it may have been forgotten, before all owners
 *   knew it, that they were aborted
 * @votes: Votes (at most 32 elements)
 * @aborted: Transactions of which nothing else is remembered than that they were aborted,
 *   before all owners knew it: counter and writer of each, 8 bytes each (at most 512
 *   bytes)
 * @given_up: Greatest counter of a write that this owner held and a settler aborted; the
 *   others may have committed and forgotten it
 * @has_value: is @value there?
 * @has_floor: is @floor there?
 * @has_lost: is @lost there?
 * @has_aborted: is @aborted there?
 * @has_given_up: is @given_up there?
 */
struct wire_dht_stored {
	uint64_t counter;
	uint64_t writer;
	bool tombstone;
	struct bytes value;
	uint64_t floor;
	uint64_t lost;
	struct wire_dht_vote_list votes;
	struct bytes aborted;
	uint64_t given_up;
	bool has_value;
	bool has_floor;
	bool has_lost;
	bool has_aborted;
	bool has_given_up;
};

extern const struct wire_set wire_dht_stored_set;

#define WIRE_DHT_ENTRY_KEY_LEN_MAX 1024

/**
 * struct wire_dht_entry - An item of a scan
 * @key: Key (at most 1024 bytes)
 * @record: The item
 * @unsynced: The item is not durable yet
 * @in_doubt: A transaction is about to write the key
 * @whole_len: Length of the value, if the record has only its start
 * @has_whole_len: is @whole_len there?
 */
struct wire_dht_entry {
	struct bytes key;
	struct wire_dht_record record;
	bool unsynced;
	bool in_doubt;
	uint32_t whole_len;
	bool has_whole_len;
};

extern const struct wire_set wire_dht_entry_set;

/**
 * struct wire_dht_entry_list - list of struct wire_dht_entry
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dht_entry_list {
	const struct wire_dht_entry *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dht_entry_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dht_entry_list_next(const struct wire_dht_entry_list *l, size_t *pos,
					    struct wire_dht_entry *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dht_entry_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DHT_PART_END_LEN_MAX 1024

/**
 * struct wire_dht_part - A part of a comparison
 * @end: Key behind it; absent for the end of the class (at most 1024 bytes)
 * @digest: Of keys and versions of its items, as the sender has them
 * @has_end: is @end there?
 */
struct wire_dht_part {
	struct bytes end;
	uint64_t digest;
	bool has_end;
};

extern const struct wire_set wire_dht_part_set;

/**
 * struct wire_dht_part_list - list of struct wire_dht_part
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dht_part_list {
	const struct wire_dht_part *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dht_part_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dht_part_list_next(const struct wire_dht_part_list *l, size_t *pos,
					   struct wire_dht_part *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dht_part_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DHT_SEEN_KEY_LEN_MAX 1024

/**
 * struct wire_dht_seen - An item without its value
 * @key: Key (at most 1024 bytes)
 * @counter: First part of the version
 * @writer: Second part of the version
 */
struct wire_dht_seen {
	struct bytes key;
	uint64_t counter;
	uint64_t writer;
};

extern const struct wire_set wire_dht_seen_set;

/**
 * struct wire_dht_seen_list - list of struct wire_dht_seen
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_dht_seen_list {
	const struct wire_dht_seen *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_dht_seen_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_dht_seen_list_next(const struct wire_dht_seen_list *l, size_t *pos,
					   struct wire_dht_seen *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_dht_seen_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DHT_READ_KEY_LEN_MAX 1024

/**
 * struct wire_dht_read - Read one replica of a key
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the coordinator knows it; 0 for any
 * @key: Key (at most 1024 bytes)
 * @version_only: Leave the value out
 * @at: Time of a snapshot: what was there then, as far as it was kept
 * @waits: Rather an answer a little later than one in doubt
 * @age: With waits: of the transaction that reads in order to write; these take turns
 * @chunks: The sender can read values that are stored in chunks. Without it the replica
 *   refuses the head of such a value
 * @value_max: Leave the value out if it is longer; another replica is asked for it
 * @turn_us: With age: the sender is distant, so keep the key for its write this many
 *   microseconds longer
 * @has_at: is @at there?
 * @has_age: is @age there?
 * @has_value_max: is @value_max there?
 * @has_turn_us: is @turn_us there?
 */
struct wire_dht_read {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t epoch;
	struct bytes key;
	bool version_only;
	uint64_t at;
	bool waits;
	uint64_t age;
	bool chunks;
	uint32_t value_max;
	uint32_t turn_us;
	bool has_at;
	bool has_age;
	bool has_value_max;
	bool has_turn_us;
};

extern const struct wire_set wire_dht_read_set;

#define WIRE_DHT_READ_ANSWER_EPOCHS_LEN_MAX 56

/**
 * struct wire_dht_read_answer - Answer to dht-read
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @status: How it went (enum wire_dht_status)
 * @epoch: Epoch of the arc of the sender, 0 when it has none
 * @record: The item; absent when there was never one
 * @unsynced: The item is not durable yet
 * @hint: A node nearer to the owner, when the sender is not
 * @in_doubt: A transaction is about to write the key; ask again
 * @epochs: Epochs of the key's arcs in all classes, 8 bytes each, as the sender knew them
 *   when it acted (at most 56 bytes)
 * @given_up: It has given up a newer write than it has; this answer counts only with
 *   those to later questions
 * @guarded: In doubt because an older transaction guards the key
 * @has_record: is @record there?
 * @has_hint: is @hint there?
 * @has_epochs: is @epochs there?
 */
struct wire_dht_read_answer {
	uint64_t op;
	uint8_t class;
	uint8_t status;
	uint64_t epoch;
	struct wire_dht_record record;
	bool unsynced;
	struct wire_ring_peer hint;
	bool in_doubt;
	struct bytes epochs;
	bool given_up;
	bool guarded;
	bool has_record;
	bool has_hint;
	bool has_epochs;
};

extern const struct wire_set wire_dht_read_answer_set;

#define WIRE_DHT_WRITE_KEY_LEN_MAX 1024

/**
 * struct wire_dht_write - Write one replica of a key, unless it has a newer version
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the coordinator knows it; 0 for any
 * @key: Key (at most 1024 bytes)
 * @record: The item
 */
struct wire_dht_write {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t epoch;
	struct bytes key;
	struct wire_dht_record record;
};

extern const struct wire_set wire_dht_write_set;

#define WIRE_DHT_WRITE_ANSWER_EPOCHS_LEN_MAX 56

/**
 * struct wire_dht_write_answer - Answer to dht-write, sent when the replica holds this
 *   version, or a newer one, durably
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @status: How it went (enum wire_dht_status)
 * @epoch: Epoch of the arc of the sender, 0 when it has none
 * @hint: A node nearer to the owner, when the sender is not
 * @epochs: Epochs of the key's arcs in all classes, 8 bytes each, as the sender knew them
 *   when it acted (at most 56 bytes)
 * @has_hint: is @hint there?
 * @has_epochs: is @epochs there?
 */
struct wire_dht_write_answer {
	uint64_t op;
	uint8_t class;
	uint8_t status;
	uint64_t epoch;
	struct wire_ring_peer hint;
	struct bytes epochs;
	bool has_hint;
	bool has_epochs;
};

extern const struct wire_set wire_dht_write_answer_set;

#define WIRE_DHT_SCAN_FROM_LEN_MAX 1024
#define WIRE_DHT_SCAN_TO_LEN_MAX   1024

/**
 * struct wire_dht_scan - Read keys of one replica in order
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the coordinator knows it; 0 for any
 * @from: First key wanted (at most 1024 bytes)
 * @to: First key not wanted; absent for all (at most 1024 bytes)
 * @limit: Items wanted at most
 * @room: Bytes of items wanted at most; one item comes in any case
 * @at: Time of a snapshot: what was there then, as far as it was kept
 * @chunks: The sender can read values that are stored in chunks
 * @listing: The first 48 bytes of each value suffice. Release 0.1.0 sends all
 * @repair_from: Fetch the start of the range from this class first. Releases before 0.3.0
 *   do not (0 to 6)
 * @has_to: is @to there?
 * @has_at: is @at there?
 * @has_repair_from: is @repair_from there?
 */
struct wire_dht_scan {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t epoch;
	struct bytes from;
	struct bytes to;
	uint32_t limit;
	uint32_t room;
	uint64_t at;
	bool chunks;
	bool listing;
	uint8_t repair_from;
	bool has_to;
	bool has_at;
	bool has_repair_from;
};

extern const struct wire_set wire_dht_scan_set;

#define WIRE_DHT_SCAN_ANSWER_ITEMS_COUNT_MAX 1024
#define WIRE_DHT_SCAN_ANSWER_NEXT_LEN_MAX    1024
#define WIRE_DHT_SCAN_ANSWER_EPOCHS_LEN_MAX  56

/**
 * struct wire_dht_scan_answer - Answer to dht-scan
 * @op: Chosen by the coordinator, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @status: How it went (enum wire_dht_status)
 * @epoch: Epoch of the arc of the sender, 0 when it has none
 * @items: Items in the order of their keys, tombstones included (at most 1024 elements)
 * @next: First key that the answer does not cover; absent when it covers all to the end
 *   of the class (at most 1024 bytes)
 * @hint: A node nearer to the owner, when the sender is not
 * @epochs: Epochs of the key's arcs in all classes, 8 bytes each, as the sender knew them
 *   when it acted (at most 56 bytes)
 * @has_next: is @next there?
 * @has_hint: is @hint there?
 * @has_epochs: is @epochs there?
 */
struct wire_dht_scan_answer {
	uint64_t op;
	uint8_t class;
	uint8_t status;
	uint64_t epoch;
	struct wire_dht_entry_list items;
	struct bytes next;
	struct wire_ring_peer hint;
	struct bytes epochs;
	bool has_next;
	bool has_hint;
	bool has_epochs;
};

extern const struct wire_set wire_dht_scan_answer_set;

#define WIRE_DHT_COMPARE_FROM_LEN_MAX	 1024
#define WIRE_DHT_COMPARE_PARTS_COUNT_MAX 16

/**
 * struct wire_dht_compare - Repair - has another replica class the same items?
 * @grid: Identity of the grid
 * @op: Chosen by who asks, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @seed: Goes into the digests, so that two that are equal by chance differ the next time
 * @from: Where the first part begins; each other one begins where the one before it ends
 *   (at most 1024 bytes)
 * @parts: Parts in the order of their keys (at most 16 elements)
 */
struct wire_dht_compare {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t seed;
	struct bytes from;
	struct wire_dht_part_list parts;
};

extern const struct wire_set wire_dht_compare_set;

/**
 * struct wire_dht_compare_answer - Answer to dht-compare
 * @op: Chosen by who asks, returned in the answer
 * @status: How it went (enum wire_dht_status)
 * @parts: Parts that were looked at, from the first one on; not all when they hold too
 *   much
 * @differ: Bit of each part that is not the same
 */
struct wire_dht_compare_answer {
	uint64_t op;
	uint8_t status;
	uint32_t parts;
	uint32_t differ;
};

extern const struct wire_set wire_dht_compare_answer_set;

#define WIRE_DHT_NEWER_FROM_LEN_MAX   1024
#define WIRE_DHT_NEWER_TO_LEN_MAX     1024
#define WIRE_DHT_NEWER_SEEN_COUNT_MAX 64

/**
 * struct wire_dht_newer - Repair - ask for what the sender lacks in a range, or has an
 *   older version of
 * @grid: Identity of the grid
 * @op: Chosen by who asks, returned in the answer
 * @class: Replica class that is asked (0 to 6)
 * @from: First key (at most 1024 bytes)
 * @to: Key behind the last one; absent for the end of the class (at most 1024 bytes)
 * @seen: What the sender has in the range, in the order of the keys (at most 64 elements)
 * @bytes: Bytes of records to read; at least one is. Without it, the response has at most
 *   64 items (0 to 65536)
 * @split: The sender wants splits
 * @has_to: is @to there?
 * @has_bytes: is @bytes there?
 */
struct wire_dht_newer {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	struct bytes from;
	struct bytes to;
	struct wire_dht_seen_list seen;
	uint32_t bytes;
	bool split;
	bool has_to;
	bool has_bytes;
};

extern const struct wire_set wire_dht_newer_set;

#define WIRE_DHT_NEWER_ANSWER_ITEMS_COUNT_MAX 512
#define WIRE_DHT_NEWER_ANSWER_NEXT_LEN_MAX    1024
#define WIRE_DHT_NEWER_ANSWER_SPLITS_LEN_MAX  3072

/**
 * struct wire_dht_newer_answer - Answer to dht-newer
 * @op: Chosen by who asks, returned in the answer
 * @status: How it went (enum wire_dht_status)
 * @items: Items in the order of their keys, tombstones included (at most 512 elements)
 * @next: First key that the answer does not cover; absent when it covers the range (at
 *   most 1024 bytes)
 * @splits: Keys after next at which further responses would end, each preceded by its
 *   length in 2 bytes (at most 3072 bytes)
 * @has_next: is @next there?
 * @has_splits: is @splits there?
 */
struct wire_dht_newer_answer {
	uint64_t op;
	uint8_t status;
	struct wire_dht_entry_list items;
	struct bytes next;
	struct bytes splits;
	bool has_next;
	bool has_splits;
};

extern const struct wire_set wire_dht_newer_answer_set;

/**
 * struct wire_dht_pin - For the next 30 seconds, keep items up to a time when later ones
 *   replace them
 * @grid: Identity of the grid
 * @at: Time of the snapshot, as the counter of a version
 */
struct wire_dht_pin {
	uint64_t grid;
	uint64_t at;
};

extern const struct wire_set wire_dht_pin_set;

#define WIRE_DHT_WATCH_KEY_LEN_MAX 1024

/**
 * struct wire_dht_watch - Send one dht-changed if the key has a newer version now or
 *   within 6 seconds
 * @grid: Identity of the grid
 * @key: Key (1 to 1024 bytes)
 * @counter: Counter of the version that the sender knows
 * @writer: Writer of that version
 * @absent: The key does not exist in that version, so a stored tombstone is no change
 */
struct wire_dht_watch {
	uint64_t grid;
	struct bytes key;
	uint64_t counter;
	uint64_t writer;
	bool absent;
};

extern const struct wire_set wire_dht_watch_set;

#define WIRE_DHT_CHANGED_KEY_LEN_MAX 1024

/**
 * struct wire_dht_changed - A watched key has a newer committed version
 * @grid: Identity of the grid
 * @key: Key (1 to 1024 bytes)
 * @counter: Counter of the new version
 * @writer: Writer of the new version
 */
struct wire_dht_changed {
	uint64_t grid;
	struct bytes key;
	uint64_t counter;
	uint64_t writer;
};

extern const struct wire_set wire_dht_changed_set;

#define WIRE_DHT_GUARD_HASHES_LEN_MAX 8192
#define WIRE_DHT_GUARD_FROM_LEN_MAX   1024
#define WIRE_DHT_GUARD_TO_LEN_MAX     1024

/**
 * struct wire_dht_guard - For one second from now, delay younger writers of the keys of a
 *   transaction
 * @grid: Identity of the grid
 * @hashes: Further keys, as their CRC-32C in 4 bytes each; 1 stands for 0 (at most 8192
 *   bytes)
 * @age: Age of the transaction
 * @release: End the guard instead
 * @keys: Start a guard of at most this many keys, or replace it. Without this, an unknown
 *   guard is ignored (0 to 1000000)
 * @from: First key of a further range (at most 1024 bytes)
 * @to: End of that range, exclusive; empty for none (at most 1024 bytes)
 * @all: With keys: delay older writers too. The transaction only reads
 * @has_hashes: is @hashes there?
 * @has_keys: is @keys there?
 * @has_from: is @from there?
 * @has_to: is @to there?
 */
struct wire_dht_guard {
	uint64_t grid;
	struct bytes hashes;
	uint64_t age;
	bool release;
	uint32_t keys;
	struct bytes from;
	struct bytes to;
	bool all;
	bool has_hashes;
	bool has_keys;
	bool has_from;
	bool has_to;
};

extern const struct wire_set wire_dht_guard_set;

#define WIRE_DHT_VERSIONS_KEYS_LEN_MAX	 1024
#define WIRE_DHT_VERSIONS_KEYS_COUNT_MAX 64

/**
 * struct wire_dht_versions - Request the versions of several keys
 * @grid: Identity of the grid
 * @op: Chosen by the sender, returned in the response
 * @class: Replica class that is asked (0 to 6)
 * @epoch: Epoch of the arc as the sender knows it
 * @keys: Keys (1 to 1024 bytes, at most 64 elements)
 * @with_values: The sender is not a replica, and needs the values too
 */
struct wire_dht_versions {
	uint64_t grid;
	uint64_t op;
	uint8_t class;
	uint64_t epoch;
	struct wire_bytes_list keys;
	bool with_values;
};

extern const struct wire_set wire_dht_versions_set;

#define WIRE_DHT_VERSIONS_ANSWER_EPOCHS_LEN_MAX	  56
#define WIRE_DHT_VERSIONS_ANSWER_VERSIONS_LEN_MAX 1024
#define WIRE_DHT_VERSIONS_ANSWER_VALUES_LEN_MAX	  65792

/**
 * struct wire_dht_versions_answer - Response to dht-versions
 * @op: From the request
 * @class: Replica class of the sender (0 to 6)
 * @settled: Bit N is set if the sender serves key N with these epochs, and its version is
 *   durable and not in doubt
 * @epochs: As in dht-read-answer (at most 56 bytes)
 * @versions: Counter and writer of each key, 8 bytes each; zeros if it has no item (at
 *   most 1024 bytes)
 * @values: If requested: for each key a length (4 bytes) and the value, or only 2^32 - 1
 *   if it has none or is not settled. A key whose value does not fit is not settled (at
 *   most 65792 bytes)
 * @has_values: is @values there?
 */
struct wire_dht_versions_answer {
	uint64_t op;
	uint8_t class;
	uint64_t settled;
	struct bytes epochs;
	struct bytes versions;
	struct bytes values;
	bool has_values;
};

extern const struct wire_set wire_dht_versions_answer_set;

#define WIRE_DHT_PIN_PREFIX_PREFIX_LEN_MAX 32

/**
 * struct wire_dht_pin_prefix - As dht-pin, for the keys with a prefix
 * @grid: Identity of the grid
 * @reader: Chosen by the sender; with the prefix it names the pin
 * @prefix: Start of the keys (1 to 32 bytes)
 * @at: Time of the snapshot; 0 ends the pin
 */
struct wire_dht_pin_prefix {
	uint64_t grid;
	uint64_t reader;
	struct bytes prefix;
	uint64_t at;
};

extern const struct wire_set wire_dht_pin_prefix_set;

/* A whole dht-read message is never longer. */
#define WIRE_DHT_READ_SIZE_MAX 1161

extern const struct wire_msg wire_dht_read_msg;

/**
 * wire_dht_read_encode() - append a whole message: Read one replica of a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_read_encode(const struct wire_dht_read *m, struct buf *out)
{
	return wire_encode(&wire_dht_read_msg, m, out);
}

/**
 * wire_dht_read_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_read_decode(struct bytes in, struct wire_dht_read *m)
{
	return wire_decode(&wire_dht_read_msg, in, m);
}

/**
 * wire_dht_read_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_read_body_decode(const struct wire_header *h, struct wire_dht_read *m)
{
	return wire_body_decode(&wire_dht_read_msg, h, m);
}

/* A whole dht-read-answer message is never longer. */
#define WIRE_DHT_READ_ANSWER_SIZE_MAX 66815

extern const struct wire_msg wire_dht_read_answer_msg;

/**
 * wire_dht_read_answer_encode() - append a whole message: Answer to dht-read
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_read_answer_encode(const struct wire_dht_read_answer *m, struct buf *out)
{
	return wire_encode(&wire_dht_read_answer_msg, m, out);
}

/**
 * wire_dht_read_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_read_answer_decode(struct bytes in, struct wire_dht_read_answer *m)
{
	return wire_decode(&wire_dht_read_answer_msg, in, m);
}

/**
 * wire_dht_read_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_read_answer_body_decode(const struct wire_header *h,
						   struct wire_dht_read_answer *m)
{
	return wire_body_decode(&wire_dht_read_answer_msg, h, m);
}

/* A whole dht-write message is never longer. */
#define WIRE_DHT_WRITE_SIZE_MAX 66677

extern const struct wire_msg wire_dht_write_msg;

/**
 * wire_dht_write_encode() - append a whole message: Write one replica of a key, unless it
 *   has a newer version
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_write_encode(const struct wire_dht_write *m, struct buf *out)
{
	return wire_encode(&wire_dht_write_msg, m, out);
}

/**
 * wire_dht_write_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_write_decode(struct bytes in, struct wire_dht_write *m)
{
	return wire_decode(&wire_dht_write_msg, in, m);
}

/**
 * wire_dht_write_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_write_body_decode(const struct wire_header *h, struct wire_dht_write *m)
{
	return wire_body_decode(&wire_dht_write_msg, h, m);
}

/* A whole dht-write-answer message is never longer. */
#define WIRE_DHT_WRITE_ANSWER_SIZE_MAX 1209

extern const struct wire_msg wire_dht_write_answer_msg;

/**
 * wire_dht_write_answer_encode() - append a whole message: Answer to dht-write, sent when
 *   the replica holds this version, or a newer one, durably
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_write_answer_encode(const struct wire_dht_write_answer *m,
					       struct buf *out)
{
	return wire_encode(&wire_dht_write_answer_msg, m, out);
}

/**
 * wire_dht_write_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_write_answer_decode(struct bytes in, struct wire_dht_write_answer *m)
{
	return wire_decode(&wire_dht_write_answer_msg, in, m);
}

/**
 * wire_dht_write_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_write_answer_body_decode(const struct wire_header *h,
						    struct wire_dht_write_answer *m)
{
	return wire_body_decode(&wire_dht_write_answer_msg, h, m);
}

/* A whole dht-scan message is never longer. */
#define WIRE_DHT_SCAN_SIZE_MAX 2178

extern const struct wire_msg wire_dht_scan_msg;

/**
 * wire_dht_scan_encode() - append a whole message: Read keys of one replica in order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_scan_encode(const struct wire_dht_scan *m, struct buf *out)
{
	return wire_encode(&wire_dht_scan_msg, m, out);
}

/**
 * wire_dht_scan_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_scan_decode(struct bytes in, struct wire_dht_scan *m)
{
	return wire_decode(&wire_dht_scan_msg, in, m);
}

/**
 * wire_dht_scan_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_scan_body_decode(const struct wire_header *h, struct wire_dht_scan *m)
{
	return wire_body_decode(&wire_dht_scan_msg, h, m);
}

/* A whole dht-scan-answer message is never longer. */
#define WIRE_DHT_SCAN_ANSWER_SIZE_MAX 1048576

extern const struct wire_msg wire_dht_scan_answer_msg;

/**
 * wire_dht_scan_answer_encode() - append a whole message: Answer to dht-scan
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_scan_answer_encode(const struct wire_dht_scan_answer *m, struct buf *out)
{
	return wire_encode(&wire_dht_scan_answer_msg, m, out);
}

/**
 * wire_dht_scan_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_scan_answer_decode(struct bytes in, struct wire_dht_scan_answer *m)
{
	return wire_decode(&wire_dht_scan_answer_msg, in, m);
}

/**
 * wire_dht_scan_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_scan_answer_body_decode(const struct wire_header *h,
						   struct wire_dht_scan_answer *m)
{
	return wire_body_decode(&wire_dht_scan_answer_msg, h, m);
}

/* A whole dht-compare message is never longer. */
#define WIRE_DHT_COMPARE_SIZE_MAX 17895

extern const struct wire_msg wire_dht_compare_msg;

/**
 * wire_dht_compare_encode() - append a whole message: Repair - has another replica class
 *   the same items?
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_compare_encode(const struct wire_dht_compare *m, struct buf *out)
{
	return wire_encode(&wire_dht_compare_msg, m, out);
}

/**
 * wire_dht_compare_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_compare_decode(struct bytes in, struct wire_dht_compare *m)
{
	return wire_decode(&wire_dht_compare_msg, in, m);
}

/**
 * wire_dht_compare_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_compare_body_decode(const struct wire_header *h,
					       struct wire_dht_compare *m)
{
	return wire_body_decode(&wire_dht_compare_msg, h, m);
}

/* A whole dht-compare-answer message is never longer. */
#define WIRE_DHT_COMPARE_ANSWER_SIZE_MAX 57

extern const struct wire_msg wire_dht_compare_answer_msg;

/**
 * wire_dht_compare_answer_encode() - append a whole message: Answer to dht-compare
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_compare_answer_encode(const struct wire_dht_compare_answer *m,
						 struct buf *out)
{
	return wire_encode(&wire_dht_compare_answer_msg, m, out);
}

/**
 * wire_dht_compare_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_compare_answer_decode(struct bytes in, struct wire_dht_compare_answer *m)
{
	return wire_decode(&wire_dht_compare_answer_msg, in, m);
}

/**
 * wire_dht_compare_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_compare_answer_body_decode(const struct wire_header *h,
						      struct wire_dht_compare_answer *m)
{
	return wire_body_decode(&wire_dht_compare_answer_msg, h, m);
}

/* A whole dht-newer message is never longer. */
#define WIRE_DHT_NEWER_SIZE_MAX 70223

extern const struct wire_msg wire_dht_newer_msg;

/**
 * wire_dht_newer_encode() - append a whole message: Repair - ask for what the sender
 *   lacks in a range, or has an older version of
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_newer_encode(const struct wire_dht_newer *m, struct buf *out)
{
	return wire_encode(&wire_dht_newer_msg, m, out);
}

/**
 * wire_dht_newer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_newer_decode(struct bytes in, struct wire_dht_newer *m)
{
	return wire_decode(&wire_dht_newer_msg, in, m);
}

/**
 * wire_dht_newer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_newer_body_decode(const struct wire_header *h, struct wire_dht_newer *m)
{
	return wire_body_decode(&wire_dht_newer_msg, h, m);
}

/* A whole dht-newer-answer message is never longer. */
#define WIRE_DHT_NEWER_ANSWER_SIZE_MAX 1048576

extern const struct wire_msg wire_dht_newer_answer_msg;

/**
 * wire_dht_newer_answer_encode() - append a whole message: Answer to dht-newer
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_newer_answer_encode(const struct wire_dht_newer_answer *m,
					       struct buf *out)
{
	return wire_encode(&wire_dht_newer_answer_msg, m, out);
}

/**
 * wire_dht_newer_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_newer_answer_decode(struct bytes in, struct wire_dht_newer_answer *m)
{
	return wire_decode(&wire_dht_newer_answer_msg, in, m);
}

/**
 * wire_dht_newer_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_newer_answer_body_decode(const struct wire_header *h,
						    struct wire_dht_newer_answer *m)
{
	return wire_body_decode(&wire_dht_newer_answer_msg, h, m);
}

/* A whole dht-pin message is never longer. */
#define WIRE_DHT_PIN_SIZE_MAX 44

extern const struct wire_msg wire_dht_pin_msg;

/**
 * wire_dht_pin_encode() - append a whole message: For the next 30 seconds, keep items up
 *   to a time when later ones replace them
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_pin_encode(const struct wire_dht_pin *m, struct buf *out)
{
	return wire_encode(&wire_dht_pin_msg, m, out);
}

/**
 * wire_dht_pin_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_pin_decode(struct bytes in, struct wire_dht_pin *m)
{
	return wire_decode(&wire_dht_pin_msg, in, m);
}

/**
 * wire_dht_pin_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_pin_body_decode(const struct wire_header *h, struct wire_dht_pin *m)
{
	return wire_body_decode(&wire_dht_pin_msg, h, m);
}

/* A whole dht-watch message is never longer. */
#define WIRE_DHT_WATCH_SIZE_MAX 1094

extern const struct wire_msg wire_dht_watch_msg;

/**
 * wire_dht_watch_encode() - append a whole message: Send one dht-changed if the key has a
 *   newer version now or within 6 seconds
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_watch_encode(const struct wire_dht_watch *m, struct buf *out)
{
	return wire_encode(&wire_dht_watch_msg, m, out);
}

/**
 * wire_dht_watch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_watch_decode(struct bytes in, struct wire_dht_watch *m)
{
	return wire_decode(&wire_dht_watch_msg, in, m);
}

/**
 * wire_dht_watch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_watch_body_decode(const struct wire_header *h, struct wire_dht_watch *m)
{
	return wire_body_decode(&wire_dht_watch_msg, h, m);
}

/* A whole dht-changed message is never longer. */
#define WIRE_DHT_CHANGED_SIZE_MAX 1088

extern const struct wire_msg wire_dht_changed_msg;

/**
 * wire_dht_changed_encode() - append a whole message: A watched key has a newer committed
 *   version
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_changed_encode(const struct wire_dht_changed *m, struct buf *out)
{
	return wire_encode(&wire_dht_changed_msg, m, out);
}

/**
 * wire_dht_changed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_changed_decode(struct bytes in, struct wire_dht_changed *m)
{
	return wire_decode(&wire_dht_changed_msg, in, m);
}

/**
 * wire_dht_changed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_changed_body_decode(const struct wire_header *h,
					       struct wire_dht_changed *m)
{
	return wire_body_decode(&wire_dht_changed_msg, h, m);
}

/* A whole dht-guard message is never longer. */
#define WIRE_DHT_GUARD_SIZE_MAX 10324

extern const struct wire_msg wire_dht_guard_msg;

/**
 * wire_dht_guard_encode() - append a whole message: For one second from now, delay
 *   younger writers of the keys of a transaction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_guard_encode(const struct wire_dht_guard *m, struct buf *out)
{
	return wire_encode(&wire_dht_guard_msg, m, out);
}

/**
 * wire_dht_guard_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_guard_decode(struct bytes in, struct wire_dht_guard *m)
{
	return wire_decode(&wire_dht_guard_msg, in, m);
}

/**
 * wire_dht_guard_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_guard_body_decode(const struct wire_header *h, struct wire_dht_guard *m)
{
	return wire_body_decode(&wire_dht_guard_msg, h, m);
}

/* A whole dht-versions message is never longer. */
#define WIRE_DHT_VERSIONS_SIZE_MAX 65991

extern const struct wire_msg wire_dht_versions_msg;

/**
 * wire_dht_versions_encode() - append a whole message: Request the versions of several
 *   keys
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_versions_encode(const struct wire_dht_versions *m, struct buf *out)
{
	return wire_encode(&wire_dht_versions_msg, m, out);
}

/**
 * wire_dht_versions_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_versions_decode(struct bytes in, struct wire_dht_versions *m)
{
	return wire_decode(&wire_dht_versions_msg, in, m);
}

/**
 * wire_dht_versions_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_versions_body_decode(const struct wire_header *h,
						struct wire_dht_versions *m)
{
	return wire_body_decode(&wire_dht_versions_msg, h, m);
}

/* A whole dht-versions-answer message is never longer. */
#define WIRE_DHT_VERSIONS_ANSWER_SIZE_MAX 66941

extern const struct wire_msg wire_dht_versions_answer_msg;

/**
 * wire_dht_versions_answer_encode() - append a whole message: Response to dht-versions
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_versions_answer_encode(const struct wire_dht_versions_answer *m,
						  struct buf *out)
{
	return wire_encode(&wire_dht_versions_answer_msg, m, out);
}

/**
 * wire_dht_versions_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_versions_answer_decode(struct bytes in,
						  struct wire_dht_versions_answer *m)
{
	return wire_decode(&wire_dht_versions_answer_msg, in, m);
}

/**
 * wire_dht_versions_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_versions_answer_body_decode(const struct wire_header *h,
						       struct wire_dht_versions_answer *m)
{
	return wire_body_decode(&wire_dht_versions_answer_msg, h, m);
}

/* A whole dht-pin-prefix message is never longer. */
#define WIRE_DHT_PIN_PREFIX_SIZE_MAX 96

extern const struct wire_msg wire_dht_pin_prefix_msg;

/**
 * wire_dht_pin_prefix_encode() - append a whole message: As dht-pin, for the keys with a
 *   prefix
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dht_pin_prefix_encode(const struct wire_dht_pin_prefix *m, struct buf *out)
{
	return wire_encode(&wire_dht_pin_prefix_msg, m, out);
}

/**
 * wire_dht_pin_prefix_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_pin_prefix_decode(struct bytes in, struct wire_dht_pin_prefix *m)
{
	return wire_decode(&wire_dht_pin_prefix_msg, in, m);
}

/**
 * wire_dht_pin_prefix_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dht_pin_prefix_body_decode(const struct wire_header *h,
						  struct wire_dht_pin_prefix *m)
{
	return wire_body_decode(&wire_dht_pin_prefix_msg, h, m);
}

#endif
