/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/overlay.yaml
 * by scripts/gen.
 *
 * The ordered ring: finding the owner of a position, keeping neighbours, joining, moving
 * an arc from its owner to a joiner, leases, and taking over.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_OVERLAY_H
#define _XOS_COMMON_WIRE_GENERATED_OVERLAY_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/*
 * Greatest length of a stored record, a value of 64 KiB, another one that a transaction
 * will write, and votes.
 */
#define WIRE_RING_RECORD_MAX 180224

/**
 * enum wire_ring_status - How a node of the ring answers a request to join or to go on
 *   with a transfer
 * @WIRE_RING_STATUS_OK: It is done, or goes on.
 * @WIRE_RING_STATUS_BUSY: The node moves another part of its arc; ask again later.
 * @WIRE_RING_STATUS_NOT_JOINED: The node has no arc itself.
 * @WIRE_RING_STATUS_WRONG_GRID: The node belongs to another grid.
 * @WIRE_RING_STATUS_NO_CLASS: The node owns nothing, or nothing that can be split, in the
 *   class asked for.
 * @WIRE_RING_STATUS_UNKNOWN: The node knows no such transfer and will never carry it out.
 * @WIRE_RING_STATUS_MEMBER: The joiner is a member already.
 * @WIRE_RING_STATUS_PASSED: The arc, or a part of it, has a greater epoch.
 * @WIRE_RING_STATUS_LEASED: Somebody else holds, or may hold, a lease for a part of the
 *   arc.
 * @WIRE_RING_STATUS_NO_LEASE: The node has no lease for its own arc, or is not a full
 *   replica yet.
 * @WIRE_RING_STATUS_LOST: The node has lost its records of these keys.
 */
enum wire_ring_status {
	WIRE_RING_STATUS_OK = 0,
	WIRE_RING_STATUS_BUSY = 1,
	WIRE_RING_STATUS_NOT_JOINED = 2,
	WIRE_RING_STATUS_WRONG_GRID = 3,
	WIRE_RING_STATUS_NO_CLASS = 4,
	WIRE_RING_STATUS_UNKNOWN = 5,
	WIRE_RING_STATUS_MEMBER = 6,
	WIRE_RING_STATUS_PASSED = 7,
	WIRE_RING_STATUS_LEASED = 8,
	WIRE_RING_STATUS_NO_LEASE = 9,
	WIRE_RING_STATUS_LOST = 10,
};

/**
 * wire_ring_status_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_ring_status_name(uint64_t value);

/**
 * enum wire_ring_verdict - A witness's verdict on the data directory of the node that
 *   reported to it
 * @WIRE_RING_VERDICT_UNKNOWN: The witness has no record of this data directory and no
 *   objection.
 * @WIRE_RING_VERDICT_CURRENT: The data directory is as recent as the witness's record of
 *   it.
 * @WIRE_RING_VERDICT_PENDING: The witness is checking whether the node still runs at its
 *   previous address.
 * @WIRE_RING_VERDICT_STALE: The witness has seen a later generation of this data
 *   directory.
 * @WIRE_RING_VERDICT_DUPLICATE: A node with the same identity runs at another address.
 */
enum wire_ring_verdict {
	WIRE_RING_VERDICT_UNKNOWN = 0,
	WIRE_RING_VERDICT_CURRENT = 1,
	WIRE_RING_VERDICT_PENDING = 2,
	WIRE_RING_VERDICT_STALE = 3,
	WIRE_RING_VERDICT_DUPLICATE = 4,
};

/**
 * wire_ring_verdict_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_ring_verdict_name(uint64_t value);

#define WIRE_RING_PEER_KEY_LEN_MAX 1024

/**
 * struct wire_ring_peer - A node and its position
 * @id: Identity of the node
 * @addr: Address and port of its peer socket
 * @class: Replica class of its position (0 to 6)
 * @key: Key of its position, the start of its arc (at most 1024 bytes)
 */
struct wire_ring_peer {
	struct xos_id id;
	struct xos_addr addr;
	uint8_t class;
	struct bytes key;
};

extern const struct wire_set wire_ring_peer_set;

/**
 * struct wire_ring_peer_list - list of struct wire_ring_peer
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_peer_list {
	const struct wire_ring_peer *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_peer_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_peer_list_next(const struct wire_ring_peer_list *l, size_t *pos,
					    struct wire_ring_peer *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_peer_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_RING_ARC_START_LEN_MAX 1024
#define WIRE_RING_ARC_END_LEN_MAX   1024

/**
 * struct wire_ring_arc - Part of the key space of one replica class
 * @class: Replica class (0 to 6)
 * @epoch: Changes when the arc is taken over without the word of its owner
 * @start: First key inside (at most 1024 bytes)
 * @end: First key behind; absent when the arc reaches the end of the class (at most 1024
 *   bytes)
 * @has_end: is @end there?
 */
struct wire_ring_arc {
	uint8_t class;
	uint64_t epoch;
	struct bytes start;
	struct bytes end;
	bool has_end;
};

extern const struct wire_set wire_ring_arc_set;

/**
 * struct wire_ring_arc_list - list of struct wire_ring_arc
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_arc_list {
	const struct wire_ring_arc *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_arc_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_arc_list_next(const struct wire_ring_arc_list *l, size_t *pos,
					   struct wire_ring_arc *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_arc_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_RING_MEMBER_MACHINE_LEN_MAX 63
#define WIRE_RING_MEMBER_RACK_LEN_MAX	 63
#define WIRE_RING_MEMBER_SITE_LEN_MAX	 63

/**
 * struct wire_ring_member - What a node says of itself
 * @peer: The node and its position
 * @arc: What it owns
 * @items: Items stored in the arc, tombstones included
 * @machine: Machine that it runs on (at most 63 bytes, UTF-8)
 * @rack: Rack of that machine (at most 63 bytes, UTF-8)
 * @custody: Bit of each class that it holds until somebody joins it
 * @moving: Part of the arc is being handed to a joiner
 * @leased: The node holds a lease for all of its arc
 * @claiming: The node is taking over keys whose owner has failed
 * @behind: It may lack newer versions of its keys, and compares them with the other
 *   classes
 * @clock: Its wall clock, in microseconds
 * @requests: Requests that the arc gets in a second
 * @level: Feature level of its software; absent: 0
 * @size: Size of the arc: each item counts 1, and 1 more for each KiB
 * @site: Site of its machine (at most 63 bytes, UTF-8)
 * @has_machine: is @machine there?
 * @has_rack: is @rack there?
 * @has_clock: is @clock there?
 * @has_requests: is @requests there?
 * @has_level: is @level there?
 * @has_size: is @size there?
 * @has_site: is @site there?
 */
struct wire_ring_member {
	struct wire_ring_peer peer;
	struct wire_ring_arc arc;
	uint64_t items;
	struct bytes machine;
	struct bytes rack;
	uint8_t custody;
	bool moving;
	bool leased;
	bool claiming;
	bool behind;
	uint64_t clock;
	uint64_t requests;
	uint8_t level;
	uint64_t size;
	struct bytes site;
	bool has_machine;
	bool has_rack;
	bool has_clock;
	bool has_requests;
	bool has_level;
	bool has_size;
	bool has_site;
};

extern const struct wire_set wire_ring_member_set;

#define WIRE_RING_EPOCH_START_LEN_MAX 1024

/**
 * struct wire_ring_epoch - Epoch of a replica class from a key on, up to the next such
 *   entry of the class
 * @class: Replica class (0 to 6)
 * @start: First key (at most 1024 bytes)
 * @epoch: Epoch of the arcs there
 */
struct wire_ring_epoch {
	uint8_t class;
	struct bytes start;
	uint64_t epoch;
};

extern const struct wire_set wire_ring_epoch_set;

/**
 * struct wire_ring_epoch_list - list of struct wire_ring_epoch
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_epoch_list {
	const struct wire_ring_epoch *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_epoch_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_epoch_list_next(const struct wire_ring_epoch_list *l, size_t *pos,
					     struct wire_ring_epoch *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_epoch_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_RING_ITEM_KEY_LEN_MAX    1024
#define WIRE_RING_ITEM_RECORD_LEN_MAX 180224

/**
 * struct wire_ring_item - One stored item, as its owner stored it
 * @key: Key (at most 1024 bytes)
 * @record: Stored record, see the dht family (at most 180224 bytes)
 */
struct wire_ring_item {
	struct bytes key;
	struct bytes record;
};

extern const struct wire_set wire_ring_item_set;

/**
 * struct wire_ring_item_list - list of struct wire_ring_item
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_item_list {
	const struct wire_ring_item *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_item_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_item_list_next(const struct wire_ring_item_list *l, size_t *pos,
					    struct wire_ring_item *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_item_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_ring_granted - Stored - an arc that was given away and whose new owner has
 *   not confirmed it
 * @transfer: Number of the transfer, drawn by the giver
 * @joiner: New owner
 * @arc: What was given
 */
struct wire_ring_granted {
	uint64_t transfer;
	struct xos_id joiner;
	struct wire_ring_arc arc;
};

extern const struct wire_set wire_ring_granted_set;

/**
 * struct wire_ring_granted_list - list of struct wire_ring_granted
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_granted_list {
	const struct wire_ring_granted *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_granted_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_granted_list_next(const struct wire_ring_granted_list *l, size_t *pos,
					       struct wire_ring_granted *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_granted_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_ring_taken - Stored - an arc that this node takes over
 * @transfer: Number of the transfer, drawn by the giver
 * @giver: Former owner
 * @addr: Where the former owner listens
 * @arc: What is taken
 */
struct wire_ring_taken {
	uint64_t transfer;
	struct xos_id giver;
	struct xos_addr addr;
	struct wire_ring_arc arc;
};

extern const struct wire_set wire_ring_taken_set;

#define WIRE_RING_RECORD_GRID_NAME_LEN_MAX	 63
#define WIRE_RING_RECORD_GRANTED_COUNT_MAX	 16
#define WIRE_RING_RECORD_MAP_COUNT_MAX		 256
#define WIRE_RING_RECORD_LOST_COUNT_MAX		 64
#define WIRE_RING_RECORD_RECONFIGURATION_LEN_MAX 1024

/**
 * struct wire_ring_record - Stored - the hard state of a ring node
 * @id: Identity of the node
 * @grid: Identity of the grid, 0 when not known
 * @grid_name: Name of the grid (at most 63 bytes, UTF-8)
 * @replicas: Replica classes, 0 when not known (0 to 7)
 * @complete: All replica classes have been given out
 * @custody: Bit of each class in custody
 * @arc: What the node owns; absent before it has joined
 * @taken: Transfer to this node that its giver has to decide or hear the end of
 * @granted: Transfers from this node that their joiners have not confirmed (at most 16
 *   elements)
 * @map: Epochs of the other classes, as far as the arc reaches (at most 256 elements)
 * @was: A part of the arc that had a lower epoch before its neighbour handed over the
 *   rest, until its owner holds a lease with the new one
 * @lost: Key ranges whose records the node has lost (at most 64 elements)
 * @rolled_back: This record is older than one that the node has acted on
 * @basis: A range whose items the node keeps even outside of its arc
 * @reconfiguration: An encoded reconfigure-stored, once the replica count changes (at
 *   most 1024 bytes)
 * @has_grid_name: is @grid_name there?
 * @has_arc: is @arc there?
 * @has_taken: is @taken there?
 * @has_was: is @was there?
 * @has_basis: is @basis there?
 * @has_reconfiguration: is @reconfiguration there?
 */
struct wire_ring_record {
	struct xos_id id;
	uint64_t grid;
	struct bytes grid_name;
	uint8_t replicas;
	bool complete;
	uint8_t custody;
	struct wire_ring_arc arc;
	struct wire_ring_taken taken;
	struct wire_ring_granted_list granted;
	struct wire_ring_epoch_list map;
	struct wire_ring_arc was;
	struct wire_ring_arc_list lost;
	bool rolled_back;
	struct wire_ring_arc basis;
	struct bytes reconfiguration;
	bool has_grid_name;
	bool has_arc;
	bool has_taken;
	bool has_was;
	bool has_basis;
	bool has_reconfiguration;
};

extern const struct wire_set wire_ring_record_set;

#define WIRE_RING_PROGRESS_RECORD_RUNS_LEN_MAX	512
#define WIRE_RING_PROGRESS_RECORD_PEERS_LEN_MAX 8192

/**
 * struct wire_ring_progress_record - Stored - the history of the node's store, and the
 *   latest known states of other nodes' stores
 * @runs: For each start of the node, its run and first position, 8 bytes each (at most
 *   512 bytes)
 * @peers: For each other node, its identity, run and position (at most 8192 bytes)
 */
struct wire_ring_progress_record {
	struct bytes runs;
	struct bytes peers;
};

extern const struct wire_set wire_ring_progress_record_set;

#define WIRE_RING_KNOWN_NODES_COUNT_MAX 1024

/**
 * struct wire_ring_known - Stored - members of the grid that the node has heard of
 * @nodes: The members (at most 1024 elements)
 */
struct wire_ring_known {
	struct wire_node_list nodes;
};

extern const struct wire_set wire_ring_known_set;

#define WIRE_RING_PLACE_MACHINE_LEN_MAX 63

/**
 * struct wire_ring_place - Where a node runs
 * @addr: Address and port of its peer socket
 * @machine: Machine name; may be empty (at most 63 bytes, UTF-8)
 */
struct wire_ring_place {
	struct xos_addr addr;
	struct bytes machine;
};

extern const struct wire_set wire_ring_place_set;

/**
 * struct wire_ring_incarnation - One run of a node on one data directory
 * @disk: Drawn when the data directory is first used
 * @nonce: Drawn at each start
 * @generation: Durable counter that rises after each start and after writes
 * @place: Where it runs
 */
struct wire_ring_incarnation {
	uint64_t disk;
	uint64_t nonce;
	uint64_t generation;
	struct wire_ring_place place;
};

extern const struct wire_set wire_ring_incarnation_set;

/**
 * struct wire_ring_report - What a node and its witnesses tell each other about
 *   themselves
 * @grid: Identity of the sender's grid; 0 if it has none
 * @self: The sender
 * @base: Generation that the sender found at its start
 * @wall: Its wall clock, in microseconds since 1970
 * @time: The time that it uses, in the same unit
 * @rank: Credibility of its clock without a majority - 2 a majority has confirmed it, 0
 *   it was set back, 1 otherwise
 * @client: The sender holds no keys, and its clock has no vote
 * @serving: The sender holds a lease for an arc of a complete grid
 * @was: Its address before this start, if that was another one
 * @superseded: The sender's grid has stopped because this member of an earlier grid
 *   contacted its founder
 * @has_was: is @was there?
 * @has_superseded: is @superseded there?
 */
struct wire_ring_report {
	uint64_t grid;
	struct wire_ring_incarnation self;
	uint64_t base;
	uint64_t wall;
	uint64_t time;
	uint8_t rank;
	bool client;
	bool serving;
	struct xos_addr was;
	struct wire_ring_place superseded;
	bool has_was;
	bool has_superseded;
};

extern const struct wire_set wire_ring_report_set;

/**
 * struct wire_ring_witnessed - Stored - the latest incarnation of another node that has
 *   reported to this one
 * @id: Identity of the node
 * @last: The incarnation
 */
struct wire_ring_witnessed {
	struct xos_id id;
	struct wire_ring_incarnation last;
};

extern const struct wire_set wire_ring_witnessed_set;

/**
 * struct wire_ring_witnessed_list - list of struct wire_ring_witnessed
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ring_witnessed_list {
	const struct wire_ring_witnessed *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ring_witnessed_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ring_witnessed_list_next(const struct wire_ring_witnessed_list *l,
						 size_t *pos, struct wire_ring_witnessed *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ring_witnessed_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_RING_WITNESS_RECORD_WITNESSES_COUNT_MAX 16
#define WIRE_RING_WITNESS_RECORD_WITNESSED_COUNT_MAX 64

/**
 * struct wire_ring_witness_record - Stored - this node's incarnation, its witnesses, and
 *   the nodes that it is a witness of
 * @self: This node
 * @time: Last checked time, in microseconds; 0 for none
 * @founded: The grid that this node founded; 0 for none
 * @witnesses: The nodes that it reports to (at most 16 elements)
 * @witnessed: The nodes that report to it (at most 64 elements)
 */
struct wire_ring_witness_record {
	struct wire_ring_incarnation self;
	uint64_t time;
	uint64_t founded;
	struct wire_node_list witnesses;
	struct wire_ring_witnessed_list witnessed;
};

extern const struct wire_set wire_ring_witness_record_set;

#define WIRE_ROSTER_ENTRY_MACHINE_LEN_MAX 63
#define WIRE_ROSTER_ENTRY_RACK_LEN_MAX	  63

/**
 * struct wire_roster_entry - A present or former member of the grid
 * @id: Identity
 * @addr: Address of its peer socket
 * @machine: Its machine; may be empty (at most 63 bytes, UTF-8)
 * @rack: Its rack; may be empty (at most 63 bytes, UTF-8)
 * @class: Its last replica class (0 to 6)
 * @missing: When it stopped responding, in seconds since 1970
 * @retired: It has left the grid or was removed
 * @has_missing: is @missing there?
 */
struct wire_roster_entry {
	struct xos_id id;
	struct xos_addr addr;
	struct bytes machine;
	struct bytes rack;
	uint8_t class;
	uint64_t missing;
	bool retired;
	bool has_missing;
};

extern const struct wire_set wire_roster_entry_set;

/**
 * struct wire_roster_entry_list - list of struct wire_roster_entry
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_roster_entry_list {
	const struct wire_roster_entry *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_roster_entry_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_roster_entry_list_next(const struct wire_roster_entry_list *l, size_t *pos,
					       struct wire_roster_entry *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_roster_entry_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_ROSTER_RECORD_ENTRIES_COUNT_MAX 1024

/**
 * struct wire_roster_record - The stored list of members
 * @entries: Members (at most 1024 elements)
 */
struct wire_roster_record {
	struct wire_roster_entry_list entries;
};

extern const struct wire_set wire_roster_record_set;

#define WIRE_ROSTER_QUERY_ABSENT_COUNT_MAX 4

/**
 * struct wire_roster_query - The detail of a ring-describe
 * @sender: The sender; absent for a client
 * @owner: The sender owns an arc
 * @absent: Members that are down, or were just retired (at most 4 elements)
 * @services: Asks for the services of the machine's other agents
 * @desired: The sender's version of the desired state
 * @has_sender: is @sender there?
 * @has_desired: is @desired there?
 */
struct wire_roster_query {
	struct wire_roster_entry sender;
	bool owner;
	struct wire_roster_entry_list absent;
	bool services;
	uint64_t desired;
	bool has_sender;
	bool has_desired;
};

extern const struct wire_set wire_roster_query_set;

#define WIRE_ROSTER_PROBLEM_NAME_LEN_MAX  63
#define WIRE_ROSTER_PROBLEM_TEXT_LEN_MAX  512
#define WIRE_ROSTER_PROBLEM_AGENT_LEN_MAX 15

/**
 * struct wire_roster_problem - A problem that a node reports about itself
 * @name: Stable name (at most 63 bytes, UTF-8)
 * @text: What is wrong and what to do (at most 512 bytes, UTF-8)
 * @critical: The node cannot do its job
 * @agent: The agent that reports it; absent for xosd (at most 15 bytes, UTF-8)
 * @has_agent: is @agent there?
 */
struct wire_roster_problem {
	struct bytes name;
	struct bytes text;
	bool critical;
	struct bytes agent;
	bool has_agent;
};

extern const struct wire_set wire_roster_problem_set;

/**
 * struct wire_roster_problem_list - list of struct wire_roster_problem
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_roster_problem_list {
	const struct wire_roster_problem *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_roster_problem_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_roster_problem_list_next(const struct wire_roster_problem_list *l,
						 size_t *pos, struct wire_roster_problem *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_roster_problem_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_ROSTER_SERVICE_NAME_LEN_MAX  127
#define WIRE_ROSTER_SERVICE_STATE_LEN_MAX 127

/**
 * struct wire_roster_service - A virtual node or a distributed server on a node's machine
 * @name: Its name or address (at most 127 bytes, UTF-8)
 * @state: Its state there, as text (at most 127 bytes, UTF-8)
 * @vnode: It is a virtual node
 * @good: It needs no attention
 */
struct wire_roster_service {
	struct bytes name;
	struct bytes state;
	bool vnode;
	bool good;
};

extern const struct wire_set wire_roster_service_set;

/**
 * struct wire_roster_service_list - list of struct wire_roster_service
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_roster_service_list {
	const struct wire_roster_service *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_roster_service_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_roster_service_list_next(const struct wire_roster_service_list *l,
						 size_t *pos, struct wire_roster_service *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_roster_service_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_ROSTER_AGENT_NAME_LEN_MAX 15
#define WIRE_ROSTER_AGENT_BUSY_LEN_MAX 199

/**
 * struct wire_roster_agent - How far an agent has followed the desired state
 * @name: Name of the agent (at most 15 bytes, UTF-8)
 * @saved: Version that it has applied and saved
 * @busy: On a drained machine, why it cannot stop yet (at most 199 bytes, UTF-8)
 * @silent: It has stopped reporting
 */
struct wire_roster_agent {
	struct bytes name;
	uint64_t saved;
	struct bytes busy;
	bool silent;
};

extern const struct wire_set wire_roster_agent_set;

/**
 * struct wire_roster_agent_list - list of struct wire_roster_agent
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_roster_agent_list {
	const struct wire_roster_agent *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_roster_agent_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_roster_agent_list_next(const struct wire_roster_agent_list *l, size_t *pos,
					       struct wire_roster_agent *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_roster_agent_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_roster_load - How busy a machine is
 * @load1: Load average of the last minute, times 1000
 * @cores: CPU cores
 * @memory: Bytes of memory
 * @memory_free: Bytes of it that are available
 */
struct wire_roster_load {
	uint32_t load1;
	uint32_t cores;
	uint64_t memory;
	uint64_t memory_free;
};

extern const struct wire_set wire_roster_load_set;

#define WIRE_ROSTER_DETAIL_VERSION_LEN_MAX	   63
#define WIRE_ROSTER_DETAIL_READS_LEN_MAX	   256
#define WIRE_ROSTER_DETAIL_COMMITS_LEN_MAX	   256
#define WIRE_ROSTER_DETAIL_PROBLEMS_COUNT_MAX	   4
#define WIRE_ROSTER_DETAIL_ABSENT_COUNT_MAX	   8
#define WIRE_ROSTER_DETAIL_SERVICES_COUNT_MAX	   32
#define WIRE_ROSTER_DETAIL_AGENTS_COUNT_MAX	   4
#define WIRE_ROSTER_DETAIL_MORE_PROBLEMS_COUNT_MAX 14
#define WIRE_ROSTER_DETAIL_VNODES_LEN_MAX	   512
#define WIRE_ROSTER_DETAIL_SETTINGS_LEN_MAX	   2048

/**
 * struct wire_roster_detail - The detail of a ring-describe-answer
 * @version: Version of xosd (at most 63 bytes, UTF-8)
 * @uptime_ms: Time since its start
 * @disk_free: Bytes available in the data directory
 * @disk_size: Size of that file system; 0 if unknown
 * @expires: Earliest expiry in its certificate chain, in seconds since 1970
 * @reads: Latency of reads, as the low 32 bits of each bucket's count (at most 256 bytes)
 * @commits: Latency of commits, likewise (at most 256 bytes)
 * @problems: Its own problems (at most 4 elements)
 * @absent: Members that are down, and those of the query that are retired (at most 8
 *   elements)
 * @services: If the query asks for them (at most 32 elements)
 * @omitted: Services that did not fit
 * @agents: The machine's agents, if the query asks for services (at most 4 elements)
 * @drained: The machine is drained
 * @more_problems: Continues problems, whose limit release 0.2.0 enforces (at most 14
 *   elements)
 * @vnodes: For each virtual node with a replica there, the low 16 bits of the CRC-32C of
 *   its name (at most 512 bytes)
 * @load: If the query asks for services
 * @settings: Only in the member table: the text of its settings-report, if it fits (at
 *   most 2048 bytes)
 * @has_expires: is @expires there?
 * @has_reads: is @reads there?
 * @has_commits: is @commits there?
 * @has_omitted: is @omitted there?
 * @has_vnodes: is @vnodes there?
 * @has_load: is @load there?
 * @has_settings: is @settings there?
 */
struct wire_roster_detail {
	struct bytes version;
	uint64_t uptime_ms;
	uint64_t disk_free;
	uint64_t disk_size;
	uint64_t expires;
	struct bytes reads;
	struct bytes commits;
	struct wire_roster_problem_list problems;
	struct wire_roster_entry_list absent;
	struct wire_roster_service_list services;
	uint32_t omitted;
	struct wire_roster_agent_list agents;
	bool drained;
	struct wire_roster_problem_list more_problems;
	struct bytes vnodes;
	struct wire_roster_load load;
	struct bytes settings;
	bool has_expires;
	bool has_reads;
	bool has_commits;
	bool has_omitted;
	bool has_vnodes;
	bool has_load;
	bool has_settings;
};

extern const struct wire_set wire_roster_detail_set;

#define WIRE_RING_FIND_KEY_LEN_MAX 1024

/**
 * struct wire_ring_find - Who owns a position, or who is the last before it?
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @class: Replica class of the position (0 to 6)
 * @key: Key of the position (at most 1024 bytes)
 * @before: Look for the last node before the position, not for its owner
 * @client: The sender is no member, and will be none
 */
struct wire_ring_find {
	uint64_t grid;
	uint64_t query_id;
	uint8_t class;
	struct bytes key;
	bool before;
	bool client;
};

extern const struct wire_set wire_ring_find_set;

#define WIRE_RING_FIND_ANSWER_NEARER_COUNT_MAX 4
#define WIRE_RING_FIND_ANSWER_SUCC_COUNT_MAX   8

/**
 * struct wire_ring_find_answer - Answer to ring-find
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @replicas: Replica classes of the grid (1 to 7)
 * @complete: All replica classes have been given out
 * @arc: The arc of the sender, when it contains the position
 * @self: The sender; absent when it has not joined
 * @nearer: Nodes nearer to the position, nearest first (at most 4 elements)
 * @last: The sender knows nobody between itself and the position
 * @succ: Successors of the sender, nearest first (at most 8 elements)
 * @other: Of a sender that has not joined - a member that it has heard of, another one
 *   each time
 * @has_arc: is @arc there?
 * @has_self: is @self there?
 * @has_other: is @other there?
 */
struct wire_ring_find_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t replicas;
	bool complete;
	struct wire_ring_arc arc;
	struct wire_ring_peer self;
	struct wire_ring_peer_list nearer;
	bool last;
	struct wire_ring_peer_list succ;
	struct wire_node other;
	bool has_arc;
	bool has_self;
	bool has_other;
};

extern const struct wire_set wire_ring_find_answer_set;

/**
 * struct wire_ring_stabilize - The sender takes the receiver for its successor
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @self: The sender
 * @complete: All replica classes have been given out
 * @items: Items in the sender's arc, tombstones included
 * @requests: Requests that the arc gets in a second
 * @size: Size of the arc: each item counts 1, and 1 more for each KiB
 * @has_items: is @items there?
 * @has_requests: is @requests there?
 * @has_size: is @size there?
 */
struct wire_ring_stabilize {
	uint64_t grid;
	uint64_t query_id;
	struct wire_ring_peer self;
	bool complete;
	uint64_t items;
	uint64_t requests;
	uint64_t size;
	bool has_items;
	bool has_requests;
	bool has_size;
};

extern const struct wire_set wire_ring_stabilize_set;

#define WIRE_RING_STABILIZE_ANSWER_SUCC_COUNT_MAX 8

/**
 * struct wire_ring_stabilize_answer - Neighbours of the sender
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @self: The sender
 * @complete: All replica classes have been given out
 * @pred: Predecessor of the sender
 * @succ: Successors of the sender, nearest first (at most 8 elements)
 * @items: Items in the sender's arc, tombstones included
 * @requests: Requests that the arc gets in a second
 * @size: Size of the arc: each item counts 1, and 1 more for each KiB
 * @has_pred: is @pred there?
 * @has_items: is @items there?
 * @has_requests: is @requests there?
 * @has_size: is @size there?
 */
struct wire_ring_stabilize_answer {
	uint64_t grid;
	uint64_t query_id;
	struct wire_ring_peer self;
	bool complete;
	struct wire_ring_peer pred;
	struct wire_ring_peer_list succ;
	uint64_t items;
	uint64_t requests;
	uint64_t size;
	bool has_pred;
	bool has_items;
	bool has_requests;
	bool has_size;
};

extern const struct wire_set wire_ring_stabilize_answer_set;

/**
 * struct wire_ring_finger - Ask for one finger
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @index: Which finger; finger i is about 2^i nodes ahead (0 to 31)
 */
struct wire_ring_finger {
	uint64_t grid;
	uint64_t query_id;
	uint8_t index;
};

extern const struct wire_set wire_ring_finger_set;

/**
 * struct wire_ring_finger_answer - Answer to ring-finger
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @finger: The finger; absent when the sender has none there
 * @has_finger: is @finger there?
 */
struct wire_ring_finger_answer {
	uint64_t grid;
	uint64_t query_id;
	struct wire_ring_peer finger;
	bool has_finger;
};

extern const struct wire_set wire_ring_finger_answer_set;

#define WIRE_RING_DESCRIBE_DETAIL_LEN_MAX 6144

/**
 * struct wire_ring_describe - Ask a node for itself and its neighbours
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @client: The sender is no member, and will be none
 * @report: Asks for a report and a verdict instead of the neighbours. Valid on streams
 *   only
 * @copy: With report - a node with the receiver's identity is starting there
 * @detail: A roster-query; asks for a detail in the answer (at most 6144 bytes)
 * @notice: A record that owners cache is about to change
 * @members: Digest of the sender's member table
 * @has_report: is @report there?
 * @has_copy: is @copy there?
 * @has_detail: is @detail there?
 * @has_members: is @members there?
 */
struct wire_ring_describe {
	uint64_t grid;
	uint64_t query_id;
	bool client;
	struct wire_ring_report report;
	struct wire_ring_place copy;
	struct bytes detail;
	bool notice;
	uint64_t members;
	bool has_report;
	bool has_copy;
	bool has_detail;
	bool has_members;
};

extern const struct wire_set wire_ring_describe_set;

#define WIRE_RING_DESCRIBE_ANSWER_SUCC_COUNT_MAX 8
#define WIRE_RING_DESCRIBE_ANSWER_DETAIL_LEN_MAX 16384

/**
 * struct wire_ring_describe_answer - Answer to ring-describe
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @replicas: Replica classes of the grid (1 to 7)
 * @complete: All replica classes have been given out
 * @member: The sender; absent when it has not joined
 * @succ: Successors of the sender, nearest first (at most 8 elements)
 * @report: Response to a report
 * @verdict: With report - verdict on the requester (enum wire_ring_verdict)
 * @original: With the verdicts stale and duplicate - where the original runs or ran
 * @remembered: With report - the sender's grid has had a member at the requester's
 *   address
 * @detail: A roster-detail (at most 16384 bytes)
 * @members: Digest of the sender's member table, if the request had one
 * @has_member: is @member there?
 * @has_report: is @report there?
 * @has_verdict: is @verdict there?
 * @has_original: is @original there?
 * @has_detail: is @detail there?
 * @has_members: is @members there?
 */
struct wire_ring_describe_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t replicas;
	bool complete;
	struct wire_ring_member member;
	struct wire_ring_peer_list succ;
	struct wire_ring_report report;
	uint8_t verdict;
	struct wire_ring_place original;
	bool remembered;
	struct bytes detail;
	uint64_t members;
	bool has_member;
	bool has_report;
	bool has_verdict;
	bool has_original;
	bool has_detail;
	bool has_members;
};

extern const struct wire_set wire_ring_describe_answer_set;

#define WIRE_RING_JOIN_GRID_NAME_LEN_MAX 63

/**
 * struct wire_ring_join - Ask the owner of an arc for a part of it
 * @query_id: Chosen by who asks, returned in the answer
 * @grid_name: Name of the grid that the joiner is configured for (at most 63 bytes,
 *   UTF-8)
 * @class: Replica class that the joiner wants to join (0 to 6)
 * @basis: The sender has outdated items of this range, and would like to get it
 * @has_basis: is @basis there?
 */
struct wire_ring_join {
	uint64_t query_id;
	struct bytes grid_name;
	uint8_t class;
	struct wire_ring_arc basis;
	bool has_basis;
};

extern const struct wire_set wire_ring_join_set;

/**
 * struct wire_ring_join_answer - Answer to ring-join
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @status: How it was decided (enum wire_ring_status)
 * @transfer: Number of the transfer, drawn by the giver
 * @replicas: Replica classes of the grid (0 to 7)
 * @arc: What the joiner will own when the transfer is through
 * @has_transfer: is @transfer there?
 * @has_replicas: is @replicas there?
 * @has_arc: is @arc there?
 */
struct wire_ring_join_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t status;
	uint64_t transfer;
	uint8_t replicas;
	struct wire_ring_arc arc;
	bool has_transfer;
	bool has_replicas;
	bool has_arc;
};

extern const struct wire_set wire_ring_join_answer_set;

#define WIRE_RING_PULL_FROM_LEN_MAX   1024
#define WIRE_RING_PULL_STREAM_LEN_MAX 16640

/**
 * struct wire_ring_pull - Ask for the next items of an arc that is being transferred
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 * @from: First key wanted (at most 1024 bytes)
 * @changes: The sender can apply changes, so the range need not be frozen yet. The value
 *   is that of the last chunk that it has stored, at first 0
 * @stream: A copy-request (at most 16640 bytes)
 * @has_changes: is @changes there?
 * @has_stream: is @stream there?
 */
struct wire_ring_pull {
	uint64_t query_id;
	uint64_t transfer;
	struct bytes from;
	uint64_t changes;
	struct bytes stream;
	bool has_changes;
	bool has_stream;
};

extern const struct wire_set wire_ring_pull_set;

#define WIRE_RING_CHUNK_ITEMS_COUNT_MAX 1024
#define WIRE_RING_CHUNK_NEXT_LEN_MAX	1024
#define WIRE_RING_CHUNK_HORIZON_LEN_MAX 256
#define WIRE_RING_CHUNK_STREAM_LEN_MAX	207104

/**
 * struct wire_ring_chunk - Items of an arc that is being transferred
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 * @status: Whether the transfer goes on (enum wire_ring_status)
 * @items: Items in the order of their keys (at most 1024 elements)
 * @next: First key that is not here; absent when all are (at most 1024 bytes)
 * @horizon: The sender's collection horizon (at most 256 bytes)
 * @changes: Position in the sender's log of changed keys after this chunk. If it has
 *   advanced, the items are changes, in any order, and an empty record removes its key
 * @busy: Clients are using the sender; pause before the next request
 * @stream: A copy-page, in place of the items, if the request had a copy-request (at most
 *   207104 bytes)
 * @has_next: is @next there?
 * @has_horizon: is @horizon there?
 * @has_changes: is @changes there?
 * @has_stream: is @stream there?
 */
struct wire_ring_chunk {
	uint64_t query_id;
	uint64_t transfer;
	uint8_t status;
	struct wire_ring_item_list items;
	struct bytes next;
	struct bytes horizon;
	uint64_t changes;
	bool busy;
	struct bytes stream;
	bool has_next;
	bool has_horizon;
	bool has_changes;
	bool has_stream;
};

extern const struct wire_set wire_ring_chunk_set;

/**
 * struct wire_ring_commit - The joiner has all items durable and asks for the arc
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 */
struct wire_ring_commit {
	uint64_t query_id;
	uint64_t transfer;
};

extern const struct wire_set wire_ring_commit_set;

#define WIRE_RING_GRANT_SUCC_COUNT_MAX	 8
#define WIRE_RING_GRANT_MAP_COUNT_MAX	 256
#define WIRE_RING_GRANT_PROGRESS_LEN_MAX 8192

/**
 * struct wire_ring_grant - The source's reply to a commit
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 * @status: ok - the arc belongs to the joiner; unknown - it does not, and will not (enum
 *   wire_ring_status)
 * @complete: All replica classes have been given out
 * @self: The giver
 * @succ: Successors of the sender, nearest first (at most 8 elements)
 * @map: Epochs of the other classes, as the giver knew them when it gave (at most 256
 *   elements)
 * @progress: What the sender knows of other nodes' stores, as peers in
 *   ring-progress-record (at most 8192 bytes)
 * @has_self: is @self there?
 * @has_progress: is @progress there?
 */
struct wire_ring_grant {
	uint64_t query_id;
	uint64_t transfer;
	uint8_t status;
	bool complete;
	struct wire_ring_peer self;
	struct wire_ring_peer_list succ;
	struct wire_ring_epoch_list map;
	struct bytes progress;
	bool has_self;
	bool has_progress;
};

extern const struct wire_set wire_ring_grant_set;

/**
 * struct wire_ring_settle - The joiner owns the arc durably; the giver may forget the
 *   transfer
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 */
struct wire_ring_settle {
	uint64_t query_id;
	uint64_t transfer;
};

extern const struct wire_set wire_ring_settle_set;

/**
 * struct wire_ring_settle_answer - The giver has forgotten the transfer
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer, drawn by the giver
 */
struct wire_ring_settle_answer {
	uint64_t query_id;
	uint64_t transfer;
};

extern const struct wire_set wire_ring_settle_answer_set;

#define WIRE_RING_RENEW_AT_LEN_MAX 1024

/**
 * struct wire_ring_renew - Ask the owner of the same keys in another class for a lease of
 *   an arc; or, with claim, for a new epoch of keys whose owner has failed
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @arc: Keys and epoch
 * @at: Key inside of the arc that the answer should begin with (at most 1024 bytes)
 * @claim: The sender takes over the arc, and is no full replica of it yet
 * @probe: Only say what the answer would be, and keep to it for a moment
 * @was: A part of the arc that had this lower epoch until its owner got the rest from a
 *   neighbour; where another one is known, somebody has taken that part over
 * @has_was: is @was there?
 */
struct wire_ring_renew {
	uint64_t grid;
	uint64_t query_id;
	struct wire_ring_arc arc;
	struct bytes at;
	bool claim;
	bool probe;
	struct wire_ring_arc was;
	bool has_was;
};

extern const struct wire_set wire_ring_renew_set;

#define WIRE_RING_RENEW_ANSWER_MAP_COUNT_MAX 256

/**
 * struct wire_ring_renew_answer - Answer to ring-renew
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @status: ok - granted, for the keys that are also in the arc of the sender (enum
 *   wire_ring_status)
 * @owned: With passed - a full replica holds a lease with the greater epoch; what was
 *   asked for is lost
 * @left: With leased - milliseconds until it is not, when nobody renews it
 * @arc: The arc of the sender
 * @map: Epochs of all classes in the keys that both arcs have (at most 256 elements)
 * @clock: What the clock shows that the sender's promises go by, in nanoseconds
 * @life: With clock - not 0, and another number after each start of the sender
 * @granted: With passed - the lease is granted for these keys, which no takeover concerns
 * @was: As in ring-renew, for the arc of the sender
 * @has_left: is @left there?
 * @has_arc: is @arc there?
 * @has_clock: is @clock there?
 * @has_life: is @life there?
 * @has_granted: is @granted there?
 * @has_was: is @was there?
 */
struct wire_ring_renew_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t status;
	bool owned;
	uint32_t left;
	struct wire_ring_arc arc;
	struct wire_ring_epoch_list map;
	uint64_t clock;
	uint64_t life;
	struct wire_ring_arc granted;
	struct wire_ring_arc was;
	bool has_left;
	bool has_arc;
	bool has_clock;
	bool has_life;
	bool has_granted;
	bool has_was;
};

extern const struct wire_set wire_ring_renew_answer_set;

#define WIRE_RING_FETCH_FROM_LEN_MAX   1024
#define WIRE_RING_FETCH_STREAM_LEN_MAX 16640

/**
 * struct wire_ring_fetch - Ask for items, to copy them into an arc that is taken over
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @arc: What is taken over, with its new epoch
 * @from: First key wanted (at most 1024 bytes)
 * @takes_horizon: The sender understands the collection horizon
 * @repair: The sender owns these keys and has lost their records
 * @survey: With repair - send no items, only the status and how far it holds
 * @stream: A copy-request (at most 16640 bytes)
 * @has_stream: is @stream there?
 */
struct wire_ring_fetch {
	uint64_t grid;
	uint64_t query_id;
	struct wire_ring_arc arc;
	struct bytes from;
	bool takes_horizon;
	bool repair;
	bool survey;
	struct bytes stream;
	bool has_stream;
};

extern const struct wire_set wire_ring_fetch_set;

#define WIRE_RING_FETCH_ANSWER_EPOCHS_LEN_MAX	56
#define WIRE_RING_FETCH_ANSWER_ITEMS_COUNT_MAX	1024
#define WIRE_RING_FETCH_ANSWER_NEXT_LEN_MAX	1024
#define WIRE_RING_FETCH_ANSWER_HORIZON_LEN_MAX	256
#define WIRE_RING_FETCH_ANSWER_PROGRESS_LEN_MAX 8192
#define WIRE_RING_FETCH_ANSWER_STREAM_LEN_MAX	207104

/**
 * struct wire_ring_fetch_answer - Answer to ring-fetch
 * @grid: Identity of the grid, drawn by its founder; 0 when the sender does not know it
 *   yet
 * @query_id: Chosen by who asks, returned in the answer
 * @status: ok - the items are complete as far as next (enum wire_ring_status)
 * @epochs: Epochs of all classes, 8 bytes each, as the sender knows them for these keys
 *   (at most 56 bytes)
 * @items: Items in the order of their keys (at most 1024 elements)
 * @next: First key that is not covered; absent when all are, to the end of the class (at
 *   most 1024 bytes)
 * @horizon: The sender's collection horizon (at most 256 bytes)
 * @busy: Clients are using the sender; pause before the next request
 * @progress: What the sender knows of other nodes' stores, as peers in
 *   ring-progress-record (at most 8192 bytes)
 * @stream: A copy-page, in place of the items, if the request had a copy-request (at most
 *   207104 bytes)
 * @has_epochs: is @epochs there?
 * @has_next: is @next there?
 * @has_horizon: is @horizon there?
 * @has_progress: is @progress there?
 * @has_stream: is @stream there?
 */
struct wire_ring_fetch_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t status;
	struct bytes epochs;
	struct wire_ring_item_list items;
	struct bytes next;
	struct bytes horizon;
	bool busy;
	struct bytes progress;
	struct bytes stream;
	bool has_epochs;
	bool has_next;
	bool has_horizon;
	bool has_progress;
	bool has_stream;
};

extern const struct wire_set wire_ring_fetch_answer_set;

/**
 * struct wire_ring_offer - To a neighbour in the same class - take this part of the
 *   sender's arc
 * @grid: Identity of the grid
 * @query_id: Chosen by who asks, returned in the answer
 * @transfer: Number of the transfer
 * @arc: What is offered
 */
struct wire_ring_offer {
	uint64_t grid;
	uint64_t query_id;
	uint64_t transfer;
	struct wire_ring_arc arc;
};

extern const struct wire_set wire_ring_offer_set;

/**
 * struct wire_ring_offer_answer - Answer to ring-offer
 * @grid: Identity of the grid
 * @query_id: Chosen by who asks, returned in the answer
 * @status: ok - the sender pulls it (enum wire_ring_status)
 */
struct wire_ring_offer_answer {
	uint64_t grid;
	uint64_t query_id;
	uint8_t status;
};

extern const struct wire_set wire_ring_offer_answer_set;

#define WIRE_RING_BATCH_MESSAGES_LEN_MAX 32768

/**
 * struct wire_ring_batch - Several stream messages to one node, which handles them in
 *   order
 * @messages: For each message an attribute whose number is its type and whose value is
 *   its attributes (at most 32768 bytes)
 */
struct wire_ring_batch {
	struct bytes messages;
};

extern const struct wire_set wire_ring_batch_set;

/* A whole ring-find message is never longer. */
#define WIRE_RING_FIND_SIZE_MAX 1093

extern const struct wire_msg wire_ring_find_msg;

/**
 * wire_ring_find_encode() - append a whole message: Who owns a position, or who is the
 *   last before it?
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_find_encode(const struct wire_ring_find *m, struct buf *out)
{
	return wire_encode(&wire_ring_find_msg, m, out);
}

/**
 * wire_ring_find_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_find_decode(struct bytes in, struct wire_ring_find *m)
{
	return wire_decode(&wire_ring_find_msg, in, m);
}

/**
 * wire_ring_find_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_find_body_decode(const struct wire_header *h, struct wire_ring_find *m)
{
	return wire_body_decode(&wire_ring_find_msg, h, m);
}

/* A whole ring-find-answer message is never longer. */
#define WIRE_RING_FIND_ANSWER_SIZE_MAX 16359

extern const struct wire_msg wire_ring_find_answer_msg;

/**
 * wire_ring_find_answer_encode() - append a whole message: Answer to ring-find
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_find_answer_encode(const struct wire_ring_find_answer *m,
					       struct buf *out)
{
	return wire_encode(&wire_ring_find_answer_msg, m, out);
}

/**
 * wire_ring_find_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_find_answer_decode(struct bytes in, struct wire_ring_find_answer *m)
{
	return wire_decode(&wire_ring_find_answer_msg, in, m);
}

/**
 * wire_ring_find_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_find_answer_body_decode(const struct wire_header *h,
						    struct wire_ring_find_answer *m)
{
	return wire_body_decode(&wire_ring_find_answer_msg, h, m);
}

/* A whole ring-stabilize message is never longer. */
#define WIRE_RING_STABILIZE_SIZE_MAX 1181

extern const struct wire_msg wire_ring_stabilize_msg;

/**
 * wire_ring_stabilize_encode() - append a whole message: The sender takes the receiver
 *   for its successor
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_stabilize_encode(const struct wire_ring_stabilize *m, struct buf *out)
{
	return wire_encode(&wire_ring_stabilize_msg, m, out);
}

/**
 * wire_ring_stabilize_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_stabilize_decode(struct bytes in, struct wire_ring_stabilize *m)
{
	return wire_decode(&wire_ring_stabilize_msg, in, m);
}

/**
 * wire_ring_stabilize_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_stabilize_body_decode(const struct wire_header *h,
						  struct wire_ring_stabilize *m)
{
	return wire_body_decode(&wire_ring_stabilize_msg, h, m);
}

/* A whole ring-stabilize-answer message is never longer. */
#define WIRE_RING_STABILIZE_ANSWER_SIZE_MAX 10982

extern const struct wire_msg wire_ring_stabilize_answer_msg;

/**
 * wire_ring_stabilize_answer_encode() - append a whole message: Neighbours of the sender
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_stabilize_answer_encode(const struct wire_ring_stabilize_answer *m,
						    struct buf *out)
{
	return wire_encode(&wire_ring_stabilize_answer_msg, m, out);
}

/**
 * wire_ring_stabilize_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_stabilize_answer_decode(struct bytes in,
						    struct wire_ring_stabilize_answer *m)
{
	return wire_decode(&wire_ring_stabilize_answer_msg, in, m);
}

/**
 * wire_ring_stabilize_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_stabilize_answer_body_decode(const struct wire_header *h,
							 struct wire_ring_stabilize_answer *m)
{
	return wire_body_decode(&wire_ring_stabilize_answer_msg, h, m);
}

/* A whole ring-finger message is never longer. */
#define WIRE_RING_FINGER_SIZE_MAX 51

extern const struct wire_msg wire_ring_finger_msg;

/**
 * wire_ring_finger_encode() - append a whole message: Ask for one finger
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_finger_encode(const struct wire_ring_finger *m, struct buf *out)
{
	return wire_encode(&wire_ring_finger_msg, m, out);
}

/**
 * wire_ring_finger_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_finger_decode(struct bytes in, struct wire_ring_finger *m)
{
	return wire_decode(&wire_ring_finger_msg, in, m);
}

/**
 * wire_ring_finger_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_finger_body_decode(const struct wire_header *h,
					       struct wire_ring_finger *m)
{
	return wire_body_decode(&wire_ring_finger_msg, h, m);
}

/* A whole ring-finger-answer message is never longer. */
#define WIRE_RING_FINGER_ANSWER_SIZE_MAX 1133

extern const struct wire_msg wire_ring_finger_answer_msg;

/**
 * wire_ring_finger_answer_encode() - append a whole message: Answer to ring-finger
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_finger_answer_encode(const struct wire_ring_finger_answer *m,
						 struct buf *out)
{
	return wire_encode(&wire_ring_finger_answer_msg, m, out);
}

/**
 * wire_ring_finger_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_finger_answer_decode(struct bytes in, struct wire_ring_finger_answer *m)
{
	return wire_decode(&wire_ring_finger_answer_msg, in, m);
}

/**
 * wire_ring_finger_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_finger_answer_body_decode(const struct wire_header *h,
						      struct wire_ring_finger_answer *m)
{
	return wire_body_decode(&wire_ring_finger_answer_msg, h, m);
}

/* A whole ring-describe message is never longer. */
#define WIRE_RING_DESCRIBE_SIZE_MAX 6670

extern const struct wire_msg wire_ring_describe_msg;

/**
 * wire_ring_describe_encode() - append a whole message: Ask a node for itself and its
 *   neighbours
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_describe_encode(const struct wire_ring_describe *m, struct buf *out)
{
	return wire_encode(&wire_ring_describe_msg, m, out);
}

/**
 * wire_ring_describe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_describe_decode(struct bytes in, struct wire_ring_describe *m)
{
	return wire_decode(&wire_ring_describe_msg, in, m);
}

/**
 * wire_ring_describe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_describe_body_decode(const struct wire_header *h,
						 struct wire_ring_describe *m)
{
	return wire_body_decode(&wire_ring_describe_msg, h, m);
}

/* A whole ring-describe-answer message is never longer. */
#define WIRE_RING_DESCRIBE_ANSWER_SIZE_MAX 29119

extern const struct wire_msg wire_ring_describe_answer_msg;

/**
 * wire_ring_describe_answer_encode() - append a whole message: Answer to ring-describe
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_describe_answer_encode(const struct wire_ring_describe_answer *m,
						   struct buf *out)
{
	return wire_encode(&wire_ring_describe_answer_msg, m, out);
}

/**
 * wire_ring_describe_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_describe_answer_decode(struct bytes in,
						   struct wire_ring_describe_answer *m)
{
	return wire_decode(&wire_ring_describe_answer_msg, in, m);
}

/**
 * wire_ring_describe_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_describe_answer_body_decode(const struct wire_header *h,
							struct wire_ring_describe_answer *m)
{
	return wire_body_decode(&wire_ring_describe_answer_msg, h, m);
}

/* A whole ring-join message is never longer. */
#define WIRE_RING_JOIN_SIZE_MAX 2193

extern const struct wire_msg wire_ring_join_msg;

/**
 * wire_ring_join_encode() - append a whole message: Ask the owner of an arc for a part of
 *   it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_join_encode(const struct wire_ring_join *m, struct buf *out)
{
	return wire_encode(&wire_ring_join_msg, m, out);
}

/**
 * wire_ring_join_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_join_decode(struct bytes in, struct wire_ring_join *m)
{
	return wire_decode(&wire_ring_join_msg, in, m);
}

/**
 * wire_ring_join_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_join_body_decode(const struct wire_header *h, struct wire_ring_join *m)
{
	return wire_body_decode(&wire_ring_join_msg, h, m);
}

/* A whole ring-join-answer message is never longer. */
#define WIRE_RING_JOIN_ANSWER_SIZE_MAX 2159

extern const struct wire_msg wire_ring_join_answer_msg;

/**
 * wire_ring_join_answer_encode() - append a whole message: Answer to ring-join
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_join_answer_encode(const struct wire_ring_join_answer *m,
					       struct buf *out)
{
	return wire_encode(&wire_ring_join_answer_msg, m, out);
}

/**
 * wire_ring_join_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_join_answer_decode(struct bytes in, struct wire_ring_join_answer *m)
{
	return wire_decode(&wire_ring_join_answer_msg, in, m);
}

/**
 * wire_ring_join_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_join_answer_body_decode(const struct wire_header *h,
						    struct wire_ring_join_answer *m)
{
	return wire_body_decode(&wire_ring_join_answer_msg, h, m);
}

/* A whole ring-pull message is never longer. */
#define WIRE_RING_PULL_SIZE_MAX 17734

extern const struct wire_msg wire_ring_pull_msg;

/**
 * wire_ring_pull_encode() - append a whole message: Ask for the next items of an arc that
 *   is being transferred
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_pull_encode(const struct wire_ring_pull *m, struct buf *out)
{
	return wire_encode(&wire_ring_pull_msg, m, out);
}

/**
 * wire_ring_pull_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_pull_decode(struct bytes in, struct wire_ring_pull *m)
{
	return wire_decode(&wire_ring_pull_msg, in, m);
}

/**
 * wire_ring_pull_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_pull_body_decode(const struct wire_header *h, struct wire_ring_pull *m)
{
	return wire_body_decode(&wire_ring_pull_msg, h, m);
}

/* A whole ring-chunk message is never longer. */
#define WIRE_RING_CHUNK_SIZE_MAX 1048576

extern const struct wire_msg wire_ring_chunk_msg;

/**
 * wire_ring_chunk_encode() - append a whole message: Items of an arc that is being
 *   transferred
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_chunk_encode(const struct wire_ring_chunk *m, struct buf *out)
{
	return wire_encode(&wire_ring_chunk_msg, m, out);
}

/**
 * wire_ring_chunk_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_chunk_decode(struct bytes in, struct wire_ring_chunk *m)
{
	return wire_decode(&wire_ring_chunk_msg, in, m);
}

/**
 * wire_ring_chunk_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_chunk_body_decode(const struct wire_header *h,
					      struct wire_ring_chunk *m)
{
	return wire_body_decode(&wire_ring_chunk_msg, h, m);
}

/* A whole ring-commit message is never longer. */
#define WIRE_RING_COMMIT_SIZE_MAX 44

extern const struct wire_msg wire_ring_commit_msg;

/**
 * wire_ring_commit_encode() - append a whole message: The joiner has all items durable
 *   and asks for the arc
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_commit_encode(const struct wire_ring_commit *m, struct buf *out)
{
	return wire_encode(&wire_ring_commit_msg, m, out);
}

/**
 * wire_ring_commit_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_commit_decode(struct bytes in, struct wire_ring_commit *m)
{
	return wire_decode(&wire_ring_commit_msg, in, m);
}

/**
 * wire_ring_commit_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_commit_body_decode(const struct wire_header *h,
					       struct wire_ring_commit *m)
{
	return wire_body_decode(&wire_ring_commit_msg, h, m);
}

/* A whole ring-grant message is never longer. */
#define WIRE_RING_GRANT_SIZE_MAX 288648

extern const struct wire_msg wire_ring_grant_msg;

/**
 * wire_ring_grant_encode() - append a whole message: The source's reply to a commit
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_grant_encode(const struct wire_ring_grant *m, struct buf *out)
{
	return wire_encode(&wire_ring_grant_msg, m, out);
}

/**
 * wire_ring_grant_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_grant_decode(struct bytes in, struct wire_ring_grant *m)
{
	return wire_decode(&wire_ring_grant_msg, in, m);
}

/**
 * wire_ring_grant_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_grant_body_decode(const struct wire_header *h,
					      struct wire_ring_grant *m)
{
	return wire_body_decode(&wire_ring_grant_msg, h, m);
}

/* A whole ring-settle message is never longer. */
#define WIRE_RING_SETTLE_SIZE_MAX 44

extern const struct wire_msg wire_ring_settle_msg;

/**
 * wire_ring_settle_encode() - append a whole message: The joiner owns the arc durably;
 *   the giver may forget the transfer
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_settle_encode(const struct wire_ring_settle *m, struct buf *out)
{
	return wire_encode(&wire_ring_settle_msg, m, out);
}

/**
 * wire_ring_settle_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_settle_decode(struct bytes in, struct wire_ring_settle *m)
{
	return wire_decode(&wire_ring_settle_msg, in, m);
}

/**
 * wire_ring_settle_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_settle_body_decode(const struct wire_header *h,
					       struct wire_ring_settle *m)
{
	return wire_body_decode(&wire_ring_settle_msg, h, m);
}

/* A whole ring-settle-answer message is never longer. */
#define WIRE_RING_SETTLE_ANSWER_SIZE_MAX 44

extern const struct wire_msg wire_ring_settle_answer_msg;

/**
 * wire_ring_settle_answer_encode() - append a whole message: The giver has forgotten the
 *   transfer
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_settle_answer_encode(const struct wire_ring_settle_answer *m,
						 struct buf *out)
{
	return wire_encode(&wire_ring_settle_answer_msg, m, out);
}

/**
 * wire_ring_settle_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_settle_answer_decode(struct bytes in, struct wire_ring_settle_answer *m)
{
	return wire_decode(&wire_ring_settle_answer_msg, in, m);
}

/**
 * wire_ring_settle_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_settle_answer_body_decode(const struct wire_header *h,
						      struct wire_ring_settle_answer *m)
{
	return wire_body_decode(&wire_ring_settle_answer_msg, h, m);
}

/* A whole ring-renew message is never longer. */
#define WIRE_RING_RENEW_SIZE_MAX 5260

extern const struct wire_msg wire_ring_renew_msg;

/**
 * wire_ring_renew_encode() - append a whole message: Ask the owner of the same keys in
 *   another class for a lease of an arc; or, with claim, for a new epoch of keys whose
 *   owner has failed
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_renew_encode(const struct wire_ring_renew *m, struct buf *out)
{
	return wire_encode(&wire_ring_renew_msg, m, out);
}

/**
 * wire_ring_renew_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_renew_decode(struct bytes in, struct wire_ring_renew *m)
{
	return wire_decode(&wire_ring_renew_msg, in, m);
}

/**
 * wire_ring_renew_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_renew_body_decode(const struct wire_header *h,
					      struct wire_ring_renew *m)
{
	return wire_body_decode(&wire_ring_renew_msg, h, m);
}

/* A whole ring-renew-answer message is never longer. */
#define WIRE_RING_RENEW_ANSWER_SIZE_MAX 276948

extern const struct wire_msg wire_ring_renew_answer_msg;

/**
 * wire_ring_renew_answer_encode() - append a whole message: Answer to ring-renew
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_renew_answer_encode(const struct wire_ring_renew_answer *m,
						struct buf *out)
{
	return wire_encode(&wire_ring_renew_answer_msg, m, out);
}

/**
 * wire_ring_renew_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_renew_answer_decode(struct bytes in, struct wire_ring_renew_answer *m)
{
	return wire_decode(&wire_ring_renew_answer_msg, in, m);
}

/**
 * wire_ring_renew_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_renew_answer_body_decode(const struct wire_header *h,
						     struct wire_ring_renew_answer *m)
{
	return wire_body_decode(&wire_ring_renew_answer_msg, h, m);
}

/* A whole ring-fetch message is never longer. */
#define WIRE_RING_FETCH_SIZE_MAX 19825

extern const struct wire_msg wire_ring_fetch_msg;

/**
 * wire_ring_fetch_encode() - append a whole message: Ask for items, to copy them into an
 *   arc that is taken over
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_fetch_encode(const struct wire_ring_fetch *m, struct buf *out)
{
	return wire_encode(&wire_ring_fetch_msg, m, out);
}

/**
 * wire_ring_fetch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_fetch_decode(struct bytes in, struct wire_ring_fetch *m)
{
	return wire_decode(&wire_ring_fetch_msg, in, m);
}

/**
 * wire_ring_fetch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_fetch_body_decode(const struct wire_header *h,
					      struct wire_ring_fetch *m)
{
	return wire_body_decode(&wire_ring_fetch_msg, h, m);
}

/* A whole ring-fetch-answer message is never longer. */
#define WIRE_RING_FETCH_ANSWER_SIZE_MAX 1048576

extern const struct wire_msg wire_ring_fetch_answer_msg;

/**
 * wire_ring_fetch_answer_encode() - append a whole message: Answer to ring-fetch
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_fetch_answer_encode(const struct wire_ring_fetch_answer *m,
						struct buf *out)
{
	return wire_encode(&wire_ring_fetch_answer_msg, m, out);
}

/**
 * wire_ring_fetch_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_fetch_answer_decode(struct bytes in, struct wire_ring_fetch_answer *m)
{
	return wire_decode(&wire_ring_fetch_answer_msg, in, m);
}

/**
 * wire_ring_fetch_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_fetch_answer_body_decode(const struct wire_header *h,
						     struct wire_ring_fetch_answer *m)
{
	return wire_body_decode(&wire_ring_fetch_answer_msg, h, m);
}

/* A whole ring-offer message is never longer. */
#define WIRE_RING_OFFER_SIZE_MAX 2145

extern const struct wire_msg wire_ring_offer_msg;

/**
 * wire_ring_offer_encode() - append a whole message: To a neighbour in the same class -
 *   take this part of the sender's arc
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_offer_encode(const struct wire_ring_offer *m, struct buf *out)
{
	return wire_encode(&wire_ring_offer_msg, m, out);
}

/**
 * wire_ring_offer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_offer_decode(struct bytes in, struct wire_ring_offer *m)
{
	return wire_decode(&wire_ring_offer_msg, in, m);
}

/**
 * wire_ring_offer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_offer_body_decode(const struct wire_header *h,
					      struct wire_ring_offer *m)
{
	return wire_body_decode(&wire_ring_offer_msg, h, m);
}

/* A whole ring-offer-answer message is never longer. */
#define WIRE_RING_OFFER_ANSWER_SIZE_MAX 51

extern const struct wire_msg wire_ring_offer_answer_msg;

/**
 * wire_ring_offer_answer_encode() - append a whole message: Answer to ring-offer
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_offer_answer_encode(const struct wire_ring_offer_answer *m,
						struct buf *out)
{
	return wire_encode(&wire_ring_offer_answer_msg, m, out);
}

/**
 * wire_ring_offer_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_offer_answer_decode(struct bytes in, struct wire_ring_offer_answer *m)
{
	return wire_decode(&wire_ring_offer_answer_msg, in, m);
}

/**
 * wire_ring_offer_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_offer_answer_body_decode(const struct wire_header *h,
						     struct wire_ring_offer_answer *m)
{
	return wire_body_decode(&wire_ring_offer_answer_msg, h, m);
}

/* A whole ring-batch message is never longer. */
#define WIRE_RING_BATCH_SIZE_MAX 32790

extern const struct wire_msg wire_ring_batch_msg;

/**
 * wire_ring_batch_encode() - append a whole message: Several stream messages to one node,
 *   which handles them in order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ring_batch_encode(const struct wire_ring_batch *m, struct buf *out)
{
	return wire_encode(&wire_ring_batch_msg, m, out);
}

/**
 * wire_ring_batch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_batch_decode(struct bytes in, struct wire_ring_batch *m)
{
	return wire_decode(&wire_ring_batch_msg, in, m);
}

/**
 * wire_ring_batch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ring_batch_body_decode(const struct wire_header *h,
					      struct wire_ring_batch *m)
{
	return wire_body_decode(&wire_ring_batch_msg, h, m);
}

#endif
