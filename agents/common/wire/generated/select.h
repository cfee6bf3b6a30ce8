/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/select.yaml
 * by scripts/gen.
 *
 * How machines find each other by their attributes: gossip that keeps the tables of the
 * overlay, and queries that are handed on from machine to machine, each answering for
 * itself from the attributes that it has at that moment.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_SELECT_H
#define _XOS_COMMON_WIRE_GENERATED_SELECT_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Longest query, in bytes. */
#define WIRE_SELECT_TEXT_MAX 4096

/* Bytes of a key. */
#define WIRE_SELECT_KEY_LEN 16

/* Bytes of the nodes in one message of the gossip. */
#define WIRE_SELECT_CONTACTS_MAX 4096

/* Machines in one answer. */
#define WIRE_SELECT_FOUND_MAX 4096

/* Bytes that a machine is ordered by. */
#define WIRE_SELECT_ORDER_MAX 48

/* Bytes of values to show. */
#define WIRE_SELECT_SHOW_MAX 96

/* Conditions whose effect is counted. */
#define WIRE_SELECT_TALLY_MAX 32

/* Bytes of the claims on one machine. */
#define WIRE_SELECT_RESERVED_BYTES 512000

/* Bytes of one bucket of the release log. */
#define WIRE_SELECT_RELEASES_BYTES 16384

/**
 * enum wire_select_gossip_kind - What a message of the gossip says
 * @WIRE_SELECT_GOSSIP_KIND_SWAP: Part of the sender's random sample.
 * @WIRE_SELECT_GOSSIP_KIND_SWAP_ANSWER: The same back.
 * @WIRE_SELECT_GOSSIP_KIND_TELL: Nodes that are useful to the receiver.
 * @WIRE_SELECT_GOSSIP_KIND_TELL_ANSWER: The same back.
 * @WIRE_SELECT_GOSSIP_KIND_HERE: News of a node; not answered.
 * @WIRE_SELECT_GOSSIP_KIND_FIND: Who is nearest to a key?
 * @WIRE_SELECT_GOSSIP_KIND_FIND_ANSWER: Nodes nearer to it, or its neighbourhood.
 */
enum wire_select_gossip_kind {
	WIRE_SELECT_GOSSIP_KIND_SWAP = 0,
	WIRE_SELECT_GOSSIP_KIND_SWAP_ANSWER = 1,
	WIRE_SELECT_GOSSIP_KIND_TELL = 2,
	WIRE_SELECT_GOSSIP_KIND_TELL_ANSWER = 3,
	WIRE_SELECT_GOSSIP_KIND_HERE = 4,
	WIRE_SELECT_GOSSIP_KIND_FIND = 5,
	WIRE_SELECT_GOSSIP_KIND_FIND_ANSWER = 6,
};

/**
 * wire_select_gossip_kind_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_select_gossip_kind_name(uint64_t value);

/**
 * enum wire_select_status - What an answer says
 * @WIRE_SELECT_STATUS_DONE: The region was covered, but for what is missing.
 * @WIRE_SELECT_STATUS_WORKING: The answer follows.
 * @WIRE_SELECT_STATUS_ELSEWHERE: The sender does not lie in the region, or cannot answer
 *   for one yet.
 */
enum wire_select_status {
	WIRE_SELECT_STATUS_DONE = 0,
	WIRE_SELECT_STATUS_WORKING = 1,
	WIRE_SELECT_STATUS_ELSEWHERE = 2,
};

/**
 * wire_select_status_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_select_status_name(uint64_t value);

#define WIRE_SELECT_FOUND_MACHINE_LEN_MAX 63
#define WIRE_SELECT_FOUND_KEY_LEN_MAX	  48
#define WIRE_SELECT_FOUND_SHOW_LEN_MAX	  96

/**
 * struct wire_select_found - A machine that matches
 * @id: Identity of its node
 * @addr: Address and port of its peer socket
 * @machine: Its name (at most 63 bytes, UTF-8)
 * @key: Its place in the order of the query, as bytes; the lowest come first (at most 48
 *   bytes)
 * @same: Hash of what has to be the same for all machines
 * @spread: Hash of what is spread
 * @show: Values to show, each with a zero behind it (at most 96 bytes)
 * @has_machine: is @machine there?
 * @has_key: is @key there?
 * @has_same: is @same there?
 * @has_spread: is @spread there?
 * @has_show: is @show there?
 */
struct wire_select_found {
	struct xos_id id;
	struct xos_addr addr;
	struct bytes machine;
	struct bytes key;
	uint64_t same;
	uint64_t spread;
	struct bytes show;
	bool has_machine;
	bool has_key;
	bool has_same;
	bool has_spread;
	bool has_show;
};

extern const struct wire_set wire_select_found_set;

/**
 * struct wire_select_found_list - list of struct wire_select_found
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_found_list {
	const struct wire_select_found *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_found_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_found_list_next(const struct wire_select_found_list *l, size_t *pos,
					       struct wire_select_found *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_found_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_AXIS_NAME_LEN_MAX	 23
#define WIRE_SELECT_AXIS_BORDERS_LEN_MAX 62

/**
 * struct wire_select_axis - An axis of the space that keys are of
 * @name: Attribute (at most 23 bytes, UTF-8)
 * @kind: How its values become codes: 0 by the logarithm, 1 by a hash, 2 as they are
 * @borders: Codes where its 32 pieces begin, but the first: 16 bits each, none below the
 *   one before (at most 62 bytes)
 * @mixed: Attributes of another type have the highest code, not 0
 * @has_borders: is @borders there?
 */
struct wire_select_axis {
	struct bytes name;
	uint8_t kind;
	struct bytes borders;
	bool mixed;
	bool has_borders;
};

extern const struct wire_set wire_select_axis_set;

/**
 * struct wire_select_axis_list - list of struct wire_select_axis
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_axis_list {
	const struct wire_select_axis *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_axis_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_axis_list_next(const struct wire_select_axis_list *l, size_t *pos,
					      struct wire_select_axis *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_axis_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_WANTED_NAME_LEN_MAX	 23
#define WIRE_SELECT_WANTED_TESTS_LEN_MAX 16

/**
 * struct wire_select_wanted - An attribute that queries test
 * @name: Attribute (at most 23 bytes, UTF-8)
 * @kind: How its values become codes, as of an axis
 * @code: Where the sender would lie on such an axis
 * @tests: Tests that leave 2 to the minus 1, 2, .. 8 of the machines over: 16 bits each
 *   (16 bytes)
 * @restless: The sender's value has changed lately
 */
struct wire_select_wanted {
	struct bytes name;
	uint8_t kind;
	uint16_t code;
	struct bytes tests;
	bool restless;
};

extern const struct wire_set wire_select_wanted_set;

/**
 * struct wire_select_wanted_list - list of struct wire_select_wanted
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_wanted_list {
	const struct wire_select_wanted *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_wanted_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_wanted_list_next(const struct wire_select_wanted_list *l,
						size_t *pos, struct wire_select_wanted *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_wanted_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_select_condition - What a condition of the query did
 * @removed: Machines for which it, and none before it, was not true
 * @untrue: Machines for which it was not true
 * @unknown: Of these, machines for which it was unknown
 */
struct wire_select_condition {
	uint32_t removed;
	uint32_t untrue;
	uint32_t unknown;
};

extern const struct wire_set wire_select_condition_set;

/**
 * struct wire_select_condition_list - list of struct wire_select_condition
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_condition_list {
	const struct wire_select_condition *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_condition_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_condition_list_next(const struct wire_select_condition_list *l,
						   size_t *pos, struct wire_select_condition *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_condition_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_TALLY_CONDITIONS_COUNT_MAX 32

/**
 * struct wire_select_tally - What removed how many machines
 * @machines: Machines that looked at themselves
 * @conditions: The conditions, in the order of the text; the last one stands for those
 *   behind it too (at most 32 elements)
 * @refused: Of those that match, refuse the job
 * @has_refused: is @refused there?
 */
struct wire_select_tally {
	uint32_t machines;
	struct wire_select_condition_list conditions;
	uint32_t refused;
	bool has_refused;
};

extern const struct wire_set wire_select_tally_set;

#define WIRE_SELECT_PART_NAME_LEN_MAX 64

/**
 * struct wire_select_part - A reserved amount of a numeric attribute
 * @name: Attribute (1 to 64 bytes)
 * @amount: Amount
 * @unit: 0 count, 1 bytes, 2 ms, 3 Hz, 4 bit/s
 */
struct wire_select_part {
	struct bytes name;
	uint64_t amount;
	uint8_t unit;
};

extern const struct wire_set wire_select_part_set;

/**
 * struct wire_select_part_list - list of struct wire_select_part
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_part_list {
	const struct wire_select_part *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_part_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_part_list_next(const struct wire_select_part_list *l, size_t *pos,
					      struct wire_select_part *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_part_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_RESERVATION_JOB_LEN_MAX	63
#define WIRE_SELECT_RESERVATION_PARTS_COUNT_MAX 4
#define WIRE_SELECT_RESERVATION_OWNER_LEN_MAX	63

/**
 * struct wire_select_reservation - The claim of a job on a machine
 * @job: Job (1 to 63 bytes)
 * @left_ms: Remaining lifetime
 * @parts: None for the whole machine (at most 4 elements)
 * @owner: The user; absent if a release before 0.3.0 made the claim (at most 63 bytes,
 *   UTF-8)
 * @stamp: Logged releases up to this number precede the claim
 * @has_owner: is @owner there?
 * @has_stamp: is @stamp there?
 */
struct wire_select_reservation {
	struct bytes job;
	uint32_t left_ms;
	struct wire_select_part_list parts;
	struct bytes owner;
	uint64_t stamp;
	bool has_owner;
	bool has_stamp;
};

extern const struct wire_set wire_select_reservation_set;

/**
 * struct wire_select_reservation_list - list of struct wire_select_reservation
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_reservation_list {
	const struct wire_select_reservation *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_reservation_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_reservation_list_next(const struct wire_select_reservation_list *l,
						     size_t *pos,
						     struct wire_select_reservation *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_reservation_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_RESERVATIONS_CLAIMS_COUNT_MAX 832

/**
 * struct wire_select_reservations - The claims on a machine
 * @claims: Claims, oldest first. A stored job has several while it is being resized (at
 *   most 832 elements)
 */
struct wire_select_reservations {
	struct wire_select_reservation_list claims;
};

extern const struct wire_set wire_select_reservations_set;

#define WIRE_SELECT_RELEASE_JOB_LEN_MAX	  63
#define WIRE_SELECT_RELEASE_OWNER_LEN_MAX 63
#define WIRE_SELECT_RELEASE_TEXT_LEN_MAX  4096

/**
 * struct wire_select_release - A release that may not have reached every machine
 * @number: Hybrid time in microseconds; increases within a bucket
 * @job: Job (1 to 63 bytes)
 * @owner: Its user (at most 63 bytes, UTF-8)
 * @text: The query (at most 4096 bytes, UTF-8)
 */
struct wire_select_release {
	uint64_t number;
	struct bytes job;
	struct bytes owner;
	struct bytes text;
};

extern const struct wire_set wire_select_release_set;

/**
 * struct wire_select_release_list - list of struct wire_select_release
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_select_release_list {
	const struct wire_select_release *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_select_release_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_select_release_list_next(const struct wire_select_release_list *l,
						 size_t *pos, struct wire_select_release *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_select_release_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_SELECT_RELEASES_RELEASES_COUNT_MAX 512

/**
 * struct wire_select_releases - Stored in the key store - a bucket of the release log
 * @releases: Oldest first (at most 512 elements)
 */
struct wire_select_releases {
	struct wire_select_release_list releases;
};

extern const struct wire_set wire_select_releases_set;

#define WIRE_SELECT_GOSSIP_TARGET_LEN_MAX   16
#define WIRE_SELECT_GOSSIP_CONTACTS_LEN_MAX 4096
#define WIRE_SELECT_GOSSIP_UNSURE_LEN_MAX   16

/**
 * struct wire_select_gossip - Nodes that the sender knows
 * @kind: What it says (enum wire_select_gossip_kind)
 * @space: The space that keys are of
 * @find_id: Of find: chosen by who asks, returned in the answer
 * @target: Of find: the key (16 bytes)
 * @last: Of find-answer: the sender is in the neighbourhood of the key, and knows all of
 *   it. Of find: the sender has found its place before
 * @contacts: At most 64 nodes, one behind the other, the sender first. Of each: a byte,
 *   whose lower 6 bits are the cycles of gossip since the node itself said this (63 for
 *   more), and whose highest bit says that the address is an IPv4 one; identity (16
 *   bytes); address (4 or 16); port (2); the upper 96 bits of its key; and a number that
 *   rises when the node starts or its key changes (6). The lower bits of the key follow
 *   from the identity. Of the sender, identity, address and port are left out (at most
 *   4096 bytes)
 * @depth: Of the last find-answer: everybody is told whose key agrees with the one looked
 *   for in so many bits (0 to 128)
 * @news: A newer space that the sender has joined
 * @unsure: Of the last find-answer: in bit b, the highest being 0, whether there may be
 *   nodes, though none is named, whose key differs from the one looked for in bit b first
 *   (16 bytes)
 * @has_find_id: is @find_id there?
 * @has_target: is @target there?
 * @has_depth: is @depth there?
 * @has_news: is @news there?
 * @has_unsure: is @unsure there?
 */
struct wire_select_gossip {
	uint8_t kind;
	uint32_t space;
	uint64_t find_id;
	struct bytes target;
	bool last;
	struct bytes contacts;
	uint8_t depth;
	uint32_t news;
	struct bytes unsure;
	bool has_find_id;
	bool has_target;
	bool has_depth;
	bool has_news;
	bool has_unsure;
};

extern const struct wire_set wire_select_gossip_set;

#define WIRE_SELECT_QUERY_REGION_LEN_MAX 16
#define WIRE_SELECT_QUERY_TEXT_LEN_MAX	 4096
#define WIRE_SELECT_QUERY_OWNER_LEN_MAX	 63

/**
 * struct wire_select_query - Cover a region
 * @query_id: The query, the same at all machines
 * @ask_id: Chosen by who asks, returned in the answer
 * @space: The space that keys are of
 * @region: Key in the region (16 bytes)
 * @bits: Bits of the key that all keys in the region begin with (0 to 128)
 * @hops: Questions since the start
 * @want: Machines wanted, 0 for all
 * @budget_ms: Milliseconds until the answer is of no use
 * @text: The query, with its clauses (at most 4096 bytes, UTF-8)
 * @owner: The user whose claims the query changes (at most 63 bytes, UTF-8)
 * @has_owner: is @owner there?
 */
struct wire_select_query {
	uint64_t query_id;
	uint64_t ask_id;
	uint32_t space;
	struct bytes region;
	uint8_t bits;
	uint8_t hops;
	uint32_t want;
	uint32_t budget_ms;
	struct bytes text;
	struct bytes owner;
	bool has_owner;
};

extern const struct wire_set wire_select_query_set;

#define WIRE_SELECT_ANSWER_FOUND_COUNT_MAX 4096
#define WIRE_SELECT_ANSWER_NOTES_LEN_MAX   64

/**
 * struct wire_select_answer - What the region has
 * @ask_id: From the question
 * @status: What it says (enum wire_select_status)
 * @missing: Regions that nobody answered for
 * @visited: Machines that looked at themselves
 * @depth: Longest way, in questions from the start
 * @found: Machines that match (at most 4096 elements)
 * @count: Machines that match, when it is not the number of those in the list
 * @tally: Of explain: what removed the others
 * @notes: Flags for warnings, 16 bits for each test of the query. Absent: the sender is
 *   of an older version, which misreads some queries (at most 64 bytes)
 * @has_missing: is @missing there?
 * @has_visited: is @visited there?
 * @has_depth: is @depth there?
 * @has_count: is @count there?
 * @has_tally: is @tally there?
 * @has_notes: is @notes there?
 */
struct wire_select_answer {
	uint64_t ask_id;
	uint8_t status;
	uint32_t missing;
	uint32_t visited;
	uint32_t depth;
	struct wire_select_found_list found;
	uint32_t count;
	struct wire_select_tally tally;
	struct bytes notes;
	bool has_missing;
	bool has_visited;
	bool has_depth;
	bool has_count;
	bool has_tally;
	bool has_notes;
};

extern const struct wire_set wire_select_answer_set;

#define WIRE_SELECT_CLAIM_TEXT_LEN_MAX	   4096
#define WIRE_SELECT_CLAIM_OWNER_LEN_MAX	   63
#define WIRE_SELECT_CLAIM_RELEASES_LEN_MAX 16384

/**
 * struct wire_select_claim - Reserve this machine for a job, or end that
 * @ask_id: Chosen by who asks, returned in the answer
 * @text: The query, with its claim (at most 4096 bytes, UTF-8)
 * @release: The job does not want the machine any more, which it got by the question of
 *   this number
 * @attempt: The same in all rounds of one client query
 * @owner: The user of the job. Releases before 0.3.0 send neither this nor the following
 *   (at most 63 bytes, UTF-8)
 * @admin: An administrator's renewal, which leaves a claim without an owner as it is
 * @token: From the machine's last response
 * @confirm: The query has succeeded: the provisional grant of this number replaces what
 *   the job held
 * @stamp: Highest number in the job's bucket of the release log; absent if that was not
 *   read
 * @releases: The job's entries in that bucket; a select-releases (at most 16384 bytes)
 * @has_attempt: is @attempt there?
 * @has_owner: is @owner there?
 * @has_token: is @token there?
 * @has_stamp: is @stamp there?
 * @has_releases: is @releases there?
 */
struct wire_select_claim {
	uint64_t ask_id;
	struct bytes text;
	bool release;
	uint64_t attempt;
	struct bytes owner;
	bool admin;
	uint64_t token;
	bool confirm;
	uint64_t stamp;
	struct bytes releases;
	bool has_attempt;
	bool has_owner;
	bool has_token;
	bool has_stamp;
	bool has_releases;
};

extern const struct wire_set wire_select_claim_set;

#define WIRE_SELECT_CLAIM_ANSWER_CLAIMS_LEN_MAX 512000

/**
 * struct wire_select_claim_answer - Whether the machine is reserved now
 * @ask_id: From the question
 * @given: It is; else it does not match, or another job has it
 * @claims: Of a listing: a select-reservations (at most 512000 bytes)
 * @token: Nothing was done; repeat the request with this token
 * @provisional: The job also keeps what it held until the grant is confirmed
 * @confirmed: The response to a confirmation
 * @has_claims: is @claims there?
 * @has_token: is @token there?
 */
struct wire_select_claim_answer {
	uint64_t ask_id;
	bool given;
	struct bytes claims;
	uint64_t token;
	bool provisional;
	bool confirmed;
	bool has_claims;
	bool has_token;
};

extern const struct wire_set wire_select_claim_answer_set;

/**
 * struct wire_select_space_ask - Which space has the receiver joined? Answered by
 *   select-space
 * @unused: the set has no attribute
 */
struct wire_select_space_ask {
	uint8_t unused;
};

extern const struct wire_set wire_select_space_ask_set;

#define WIRE_SELECT_SPACE_AXES_COUNT_MAX 16
#define WIRE_SELECT_SPACE_TURNS_LEN_MAX	 96

/**
 * struct wire_select_space - The space that the sender has joined, and through it others
 * @epoch: Rises when the borders change
 * @age_ms: Milliseconds since it was begun
 * @axes: Its axes (at most 16 elements)
 * @turns: Of each bit of a key that is one of a place, the axis whose next bit it is.
 *   Without this the axes take turns, in the order of the list (at most 96 bytes)
 * @has_turns: is @turns there?
 */
struct wire_select_space {
	uint16_t epoch;
	uint64_t age_ms;
	struct wire_select_axis_list axes;
	struct bytes turns;
	bool has_turns;
};

extern const struct wire_set wire_select_space_set;

/**
 * struct wire_select_demand_ask - What do queries test that came by the receiver?
 *   Answered by select-demand
 * @unused: the set has no attribute
 */
struct wire_select_demand_ask {
	uint8_t unused;
};

extern const struct wire_set wire_select_demand_ask_set;

#define WIRE_SELECT_DEMAND_WANTED_COUNT_MAX 16

/**
 * struct wire_select_demand - What queries test that came by the sender lately
 * @wanted: Attributes (at most 16 elements)
 */
struct wire_select_demand {
	struct wire_select_wanted_list wanted;
};

extern const struct wire_set wire_select_demand_set;

#define WIRE_SELECT_CLAIM_FILE_BOOT_LEN_MAX   36
#define WIRE_SELECT_CLAIM_FILE_CLAIMS_LEN_MAX 512000

/**
 * struct wire_select_claim_file - Stored as the file "claims" of the data directory;
 *   never sent
 * @boot: The kernel's boot id; zeros if unknown (36 bytes)
 * @uptime_ns: CLOCK_BOOTTIME when it was written
 * @claims: A select-reservations (at most 512000 bytes)
 * @checksum: CRC-32C of the three values above. Release 0.2.0 wrote none
 * @has_checksum: is @checksum there?
 */
struct wire_select_claim_file {
	struct bytes boot;
	uint64_t uptime_ns;
	struct bytes claims;
	uint32_t checksum;
	bool has_checksum;
};

extern const struct wire_set wire_select_claim_file_set;

/* A whole select-gossip message is never longer. */
#define WIRE_SELECT_GOSSIP_SIZE_MAX 4216

extern const struct wire_msg wire_select_gossip_msg;

/**
 * wire_select_gossip_encode() - append a whole message: Nodes that the sender knows
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_gossip_encode(const struct wire_select_gossip *m, struct buf *out)
{
	return wire_encode(&wire_select_gossip_msg, m, out);
}

/**
 * wire_select_gossip_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_gossip_decode(struct bytes in, struct wire_select_gossip *m)
{
	return wire_decode(&wire_select_gossip_msg, in, m);
}

/**
 * wire_select_gossip_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_gossip_body_decode(const struct wire_header *h,
						 struct wire_select_gossip *m)
{
	return wire_body_decode(&wire_select_gossip_msg, h, m);
}

/* A whole select-query message is never longer. */
#define WIRE_SELECT_QUERY_SIZE_MAX 4281

extern const struct wire_msg wire_select_query_msg;

/**
 * wire_select_query_encode() - append a whole message: Cover a region
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_query_encode(const struct wire_select_query *m, struct buf *out)
{
	return wire_encode(&wire_select_query_msg, m, out);
}

/**
 * wire_select_query_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_query_decode(struct bytes in, struct wire_select_query *m)
{
	return wire_decode(&wire_select_query_msg, in, m);
}

/**
 * wire_select_query_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_query_body_decode(const struct wire_header *h,
						struct wire_select_query *m)
{
	return wire_body_decode(&wire_select_query_msg, h, m);
}

/* A whole select-answer message is never longer. */
#define WIRE_SELECT_ANSWER_SIZE_MAX 1048576

extern const struct wire_msg wire_select_answer_msg;

/**
 * wire_select_answer_encode() - append a whole message: What the region has
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_answer_encode(const struct wire_select_answer *m, struct buf *out)
{
	return wire_encode(&wire_select_answer_msg, m, out);
}

/**
 * wire_select_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_answer_decode(struct bytes in, struct wire_select_answer *m)
{
	return wire_decode(&wire_select_answer_msg, in, m);
}

/**
 * wire_select_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_answer_body_decode(const struct wire_header *h,
						 struct wire_select_answer *m)
{
	return wire_body_decode(&wire_select_answer_msg, h, m);
}

/* A whole select-claim message is never longer. */
#define WIRE_SELECT_CLAIM_SIZE_MAX 20651

extern const struct wire_msg wire_select_claim_msg;

/**
 * wire_select_claim_encode() - append a whole message: Reserve this machine for a job, or
 *   end that
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_claim_encode(const struct wire_select_claim *m, struct buf *out)
{
	return wire_encode(&wire_select_claim_msg, m, out);
}

/**
 * wire_select_claim_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_decode(struct bytes in, struct wire_select_claim *m)
{
	return wire_decode(&wire_select_claim_msg, in, m);
}

/**
 * wire_select_claim_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_body_decode(const struct wire_header *h,
						struct wire_select_claim *m)
{
	return wire_body_decode(&wire_select_claim_msg, h, m);
}

/* A whole select-claim-answer message is never longer. */
#define WIRE_SELECT_CLAIM_ANSWER_SIZE_MAX 512068

extern const struct wire_msg wire_select_claim_answer_msg;

/**
 * wire_select_claim_answer_encode() - append a whole message: Whether the machine is
 *   reserved now
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_claim_answer_encode(const struct wire_select_claim_answer *m,
						  struct buf *out)
{
	return wire_encode(&wire_select_claim_answer_msg, m, out);
}

/**
 * wire_select_claim_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_answer_decode(struct bytes in,
						  struct wire_select_claim_answer *m)
{
	return wire_decode(&wire_select_claim_answer_msg, in, m);
}

/**
 * wire_select_claim_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_answer_body_decode(const struct wire_header *h,
						       struct wire_select_claim_answer *m)
{
	return wire_body_decode(&wire_select_claim_answer_msg, h, m);
}

/* A whole select-space-ask message is never longer. */
#define WIRE_SELECT_SPACE_ASK_SIZE_MAX 16

extern const struct wire_msg wire_select_space_ask_msg;

/**
 * wire_select_space_ask_encode() - append a whole message: Which space has the receiver
 *   joined? Answered by select-space
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_space_ask_encode(const struct wire_select_space_ask *m,
					       struct buf *out)
{
	return wire_encode(&wire_select_space_ask_msg, m, out);
}

/**
 * wire_select_space_ask_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_space_ask_decode(struct bytes in, struct wire_select_space_ask *m)
{
	return wire_decode(&wire_select_space_ask_msg, in, m);
}

/**
 * wire_select_space_ask_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_space_ask_body_decode(const struct wire_header *h,
						    struct wire_select_space_ask *m)
{
	return wire_body_decode(&wire_select_space_ask_msg, h, m);
}

/* A whole select-space message is never longer. */
#define WIRE_SELECT_SPACE_SIZE_MAX 1996

extern const struct wire_msg wire_select_space_msg;

/**
 * wire_select_space_encode() - append a whole message: The space that the sender has
 *   joined, and through it others
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_space_encode(const struct wire_select_space *m, struct buf *out)
{
	return wire_encode(&wire_select_space_msg, m, out);
}

/**
 * wire_select_space_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_space_decode(struct bytes in, struct wire_select_space *m)
{
	return wire_decode(&wire_select_space_msg, in, m);
}

/**
 * wire_select_space_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_space_body_decode(const struct wire_header *h,
						struct wire_select_space *m)
{
	return wire_body_decode(&wire_select_space_msg, h, m);
}

/* A whole select-demand-ask message is never longer. */
#define WIRE_SELECT_DEMAND_ASK_SIZE_MAX 16

extern const struct wire_msg wire_select_demand_ask_msg;

/**
 * wire_select_demand_ask_encode() - append a whole message: What do queries test that
 *   came by the receiver? Answered by select-demand
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_demand_ask_encode(const struct wire_select_demand_ask *m,
						struct buf *out)
{
	return wire_encode(&wire_select_demand_ask_msg, m, out);
}

/**
 * wire_select_demand_ask_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_demand_ask_decode(struct bytes in, struct wire_select_demand_ask *m)
{
	return wire_decode(&wire_select_demand_ask_msg, in, m);
}

/**
 * wire_select_demand_ask_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_demand_ask_body_decode(const struct wire_header *h,
						     struct wire_select_demand_ask *m)
{
	return wire_body_decode(&wire_select_demand_ask_msg, h, m);
}

/* A whole select-demand message is never longer. */
#define WIRE_SELECT_DEMAND_SIZE_MAX 1264

extern const struct wire_msg wire_select_demand_msg;

/**
 * wire_select_demand_encode() - append a whole message: What queries test that came by
 *   the sender lately
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_demand_encode(const struct wire_select_demand *m, struct buf *out)
{
	return wire_encode(&wire_select_demand_msg, m, out);
}

/**
 * wire_select_demand_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_demand_decode(struct bytes in, struct wire_select_demand *m)
{
	return wire_decode(&wire_select_demand_msg, in, m);
}

/**
 * wire_select_demand_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_demand_body_decode(const struct wire_header *h,
						 struct wire_select_demand *m)
{
	return wire_body_decode(&wire_select_demand_msg, h, m);
}

/* A whole select-claim-file message is never longer. */
#define WIRE_SELECT_CLAIM_FILE_SIZE_MAX 512088

extern const struct wire_msg wire_select_claim_file_msg;

/**
 * wire_select_claim_file_encode() - append a whole message: Stored as the file "claims"
 *   of the data directory; never sent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_select_claim_file_encode(const struct wire_select_claim_file *m,
						struct buf *out)
{
	return wire_encode(&wire_select_claim_file_msg, m, out);
}

/**
 * wire_select_claim_file_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_file_decode(struct bytes in, struct wire_select_claim_file *m)
{
	return wire_decode(&wire_select_claim_file_msg, in, m);
}

/**
 * wire_select_claim_file_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_select_claim_file_body_decode(const struct wire_header *h,
						     struct wire_select_claim_file *m)
{
	return wire_body_decode(&wire_select_claim_file_msg, h, m);
}

#endif
