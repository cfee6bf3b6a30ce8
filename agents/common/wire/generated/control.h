/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/control.yaml
 * by scripts/gen.
 *
 * What xosctl and libxos say to an agent over its control socket. A request carries a
 * number; the answer is any count of item messages with that number, then ctl-done.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_CONTROL_H
#define _XOS_COMMON_WIRE_GENERATED_CONTROL_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Longest key, in bytes. */
#define WIRE_CTL_KEY_MAX 1024

/* Longest value that is one item of the store, in bytes. */
#define WIRE_CTL_VALUE_MAX 65536

/* Longest value, in bytes; 16 MiB and a header of a front end. */
#define WIRE_CTL_LARGE_MAX 0x1001000

/* Bytes of a message in one ctl-fragment. */
#define WIRE_CTL_FRAGMENT_MAX 98304

/* Longest message that is sent in fragments, in bytes. */
#define WIRE_CTL_MESSAGE_MAX 0x3800000

/* Longest piece of text for people, in bytes. */
#define WIRE_CTL_TEXT_MAX 512

/* Longest name, in bytes. */
#define WIRE_CTL_NAME_MAX 64

/* Attributes that a query wants to see of a machine. */
#define WIRE_CTL_SHOWN_MAX 8

/* Longest text of all rules, in bytes. */
#define WIRE_CTL_ACL_MAX 0x400000

/* Most steps of one transaction that every release takes. */
#define WIRE_CTL_TXN_STEPS 1024

/* Most steps of one transaction. */
#define WIRE_CTL_LARGE_STEPS 200000

/**
 * enum wire_ctl_txn_kind - What a step of a transaction does
 * @WIRE_CTL_TXN_KIND_READ: Read a key.
 * @WIRE_CTL_TXN_KIND_WRITE: Set a key.
 * @WIRE_CTL_TXN_KIND_DELETE: Remove a key.
 * @WIRE_CTL_TXN_KIND_TEST_SET: Set a key when it has the expected value.
 * @WIRE_CTL_TXN_KIND_ADD: Add to the number in a key.
 * @WIRE_CTL_TXN_KIND_APPEND: Add an element at the end of a list.
 * @WIRE_CTL_TXN_KIND_REMOVE: Remove the first element of a list that equals the value.
 * @WIRE_CTL_TXN_KIND_RANGE: Read keys in order.
 * @WIRE_CTL_TXN_KIND_EXPECT: Let the commit fail when the key has another version.
 * @WIRE_CTL_TXN_KIND_PUBLISH: Publish the value in the topic that the key names.
 * @WIRE_CTL_TXN_KIND_ACK: Acknowledge a message of the topic that the key names; the
 *   value is the consumer group.
 */
enum wire_ctl_txn_kind {
	WIRE_CTL_TXN_KIND_READ = 0,
	WIRE_CTL_TXN_KIND_WRITE = 1,
	WIRE_CTL_TXN_KIND_DELETE = 2,
	WIRE_CTL_TXN_KIND_TEST_SET = 3,
	WIRE_CTL_TXN_KIND_ADD = 4,
	WIRE_CTL_TXN_KIND_APPEND = 5,
	WIRE_CTL_TXN_KIND_REMOVE = 6,
	WIRE_CTL_TXN_KIND_RANGE = 7,
	WIRE_CTL_TXN_KIND_EXPECT = 8,
	WIRE_CTL_TXN_KIND_PUBLISH = 9,
	WIRE_CTL_TXN_KIND_ACK = 10,
};

/**
 * wire_ctl_txn_kind_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_ctl_txn_kind_name(uint64_t value);

/**
 * struct wire_ctl_tolerance - How many failure domains of one kind can be lost, whichever
 *   they are, with every key keeping a majority
 * @sites: Sites
 * @racks: Racks
 * @machines: Machines
 */
struct wire_ctl_tolerance {
	uint8_t sites;
	uint8_t racks;
	uint8_t machines;
};

extern const struct wire_set wire_ctl_tolerance_set;

#define WIRE_CTL_TXN_STEP_KEY_LEN_MAX	 1024
#define WIRE_CTL_TXN_STEP_VALUE_LEN_MAX	 16781312
#define WIRE_CTL_TXN_STEP_EXPECT_LEN_MAX 16781312
#define WIRE_CTL_TXN_STEP_TO_LEN_MAX	 1024

/**
 * struct wire_ctl_txn_step - A step of a transaction
 * @kind: What it does (enum wire_ctl_txn_kind)
 * @key: Key, or where a range begins (at most 1024 bytes)
 * @value: Value or element (at most 16781312 bytes)
 * @expect: Test-set: value that must be there; absent: the key must not exist (at most
 *   16781312 bytes)
 * @number: Add: what to add, in two's complement. Ack: the message
 * @to: Range: key behind the last; absent for no end (at most 1024 bytes)
 * @limit: Range: items at most
 * @counter: Expect: version, its first part
 * @writer: Expect: version, its second part
 * @has_value: is @value there?
 * @has_expect: is @expect there?
 * @has_number: is @number there?
 * @has_to: is @to there?
 * @has_limit: is @limit there?
 * @has_counter: is @counter there?
 * @has_writer: is @writer there?
 */
struct wire_ctl_txn_step {
	uint8_t kind;
	struct bytes key;
	struct bytes value;
	struct bytes expect;
	uint64_t number;
	struct bytes to;
	uint32_t limit;
	uint64_t counter;
	uint64_t writer;
	bool has_value;
	bool has_expect;
	bool has_number;
	bool has_to;
	bool has_limit;
	bool has_counter;
	bool has_writer;
};

extern const struct wire_set wire_ctl_txn_step_set;

/**
 * struct wire_ctl_txn_step_list - list of struct wire_ctl_txn_step
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ctl_txn_step_list {
	const struct wire_ctl_txn_step *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ctl_txn_step_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ctl_txn_step_list_next(const struct wire_ctl_txn_step_list *l, size_t *pos,
					       struct wire_ctl_txn_step *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ctl_txn_step_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_CTL_SHOWN_NAME_LEN_MAX  64
#define WIRE_CTL_SHOWN_VALUE_LEN_MAX 512

/**
 * struct wire_ctl_shown - An attribute of a machine
 * @name: Name (at most 64 bytes, UTF-8)
 * @value: Value, empty when it has none (at most 512 bytes, UTF-8)
 */
struct wire_ctl_shown {
	struct bytes name;
	struct bytes value;
};

extern const struct wire_set wire_ctl_shown_set;

/**
 * struct wire_ctl_shown_list - list of struct wire_ctl_shown
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_ctl_shown_list {
	const struct wire_ctl_shown *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_ctl_shown_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_ctl_shown_list_next(const struct wire_ctl_shown_list *l, size_t *pos,
					    struct wire_ctl_shown *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_ctl_shown_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_CTL_DONE_TEXT_LEN_MAX 512

/**
 * struct wire_ctl_done - The end of an answer
 * @seq: Number of the request
 * @error: 0, or a positive errno
 * @text: Why it was refused (at most 512 bytes, UTF-8)
 * @has_text: is @text there?
 */
struct wire_ctl_done {
	uint32_t seq;
	uint32_t error;
	struct bytes text;
	bool has_text;
};

extern const struct wire_set wire_ctl_done_set;

/**
 * struct wire_ctl_status - Ask an agent how it is
 * @seq: Number of the request
 */
struct wire_ctl_status {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_status_set;

#define WIRE_CTL_STATUS_ITEM_PROGRAM_LEN_MAX 64
#define WIRE_CTL_STATUS_ITEM_VERSION_LEN_MAX 64
#define WIRE_CTL_STATUS_ITEM_GRID_LEN_MAX    64
#define WIRE_CTL_STATUS_ITEM_MACHINE_LEN_MAX 64
#define WIRE_CTL_STATUS_ITEM_STATE_LEN_MAX   64

/**
 * struct wire_ctl_status_item - How an agent is
 * @seq: Number of the request
 * @program: Name of the program (at most 64 bytes, UTF-8)
 * @version: Its version (at most 64 bytes, UTF-8)
 * @grid: Name of the grid (at most 64 bytes, UTF-8)
 * @id: Identity of the node
 * @addr: Where it listens for peers
 * @machine: Name of its machine (at most 64 bytes, UTF-8)
 * @state: joining, serving or stopped (at most 64 bytes, UTF-8)
 * @replicas: Replica classes of the grid
 * @class: The node's replica class
 * @uptime_ms: Milliseconds since it started
 * @nodes_known: Nodes it has heard of
 * @nodes_up: Those that are not suspected, itself included
 * @items: Items it stores, tombstones included
 * @kernel_lookup: 1 when xos_lookup answers for it
 * @insecure: Peers show no certificates
 * @credentials_until: When its certificate expires, seconds since 1970
 * @survives: With the arcs that are served now
 * @planned: With all members up and in their planned classes
 * @has_credentials_until: is @credentials_until there?
 * @has_survives: is @survives there?
 * @has_planned: is @planned there?
 */
struct wire_ctl_status_item {
	uint32_t seq;
	struct bytes program;
	struct bytes version;
	struct bytes grid;
	struct xos_id id;
	struct xos_addr addr;
	struct bytes machine;
	struct bytes state;
	uint8_t replicas;
	uint8_t class;
	uint64_t uptime_ms;
	uint32_t nodes_known;
	uint32_t nodes_up;
	uint64_t items;
	uint8_t kernel_lookup;
	bool insecure;
	uint64_t credentials_until;
	struct wire_ctl_tolerance survives;
	struct wire_ctl_tolerance planned;
	bool has_credentials_until;
	bool has_survives;
	bool has_planned;
};

extern const struct wire_set wire_ctl_status_item_set;

/**
 * struct wire_ctl_ring_show - Ask for all nodes of the ring, in order
 * @seq: Number of the request
 * @all: Also list the members that are down or joining
 */
struct wire_ctl_ring_show {
	uint32_t seq;
	bool all;
};

extern const struct wire_set wire_ctl_ring_show_set;

#define WIRE_CTL_RING_NODE_MACHINE_LEN_MAX 64
#define WIRE_CTL_RING_NODE_RACK_LEN_MAX	   64
#define WIRE_CTL_RING_NODE_START_LEN_MAX   1024
#define WIRE_CTL_RING_NODE_END_LEN_MAX	   1024
#define WIRE_CTL_RING_NODE_DETAIL_LEN_MAX  16384
#define WIRE_CTL_RING_NODE_SITE_LEN_MAX	   64

/**
 * struct wire_ctl_ring_node - A node of the ring and the arc that it holds
 * @seq: Number of the request
 * @id: Identity
 * @addr: Where it listens for peers
 * @machine: Name of its machine (at most 64 bytes, UTF-8)
 * @rack: Its rack, may be empty (at most 64 bytes, UTF-8)
 * @class: Replica class
 * @level: 0 up, 1 suspect, 2 failed, as the asked node sees it
 * @self: This is the node that answers
 * @start: First key of its arc; absent for the beginning (at most 1024 bytes)
 * @end: Key behind its arc; absent for no end (at most 1024 bytes)
 * @epoch: Changes when the arc is taken over; a counter in the upper half
 * @items: Items stored, tombstones included
 * @no_lease: It holds no lease for all of its arc, and may serve nothing
 * @claiming: It is taking over keys whose owner has failed
 * @behind: It may lack newer versions of its keys, and compares them with the other
 *   replicas
 * @requests: Requests that its arc gets in a second
 * @missing: When it stopped responding, in seconds since 1970
 * @joining: It runs, but owns no arc
 * @detail: With all - the roster-detail that it has sent (at most 16384 bytes)
 * @size: Size of the arc: each item counts 1, and 1 more for each KiB
 * @site: Its site, may be empty (at most 64 bytes, UTF-8)
 * @has_start: is @start there?
 * @has_end: is @end there?
 * @has_requests: is @requests there?
 * @has_missing: is @missing there?
 * @has_detail: is @detail there?
 * @has_size: is @size there?
 * @has_site: is @site there?
 */
struct wire_ctl_ring_node {
	uint32_t seq;
	struct xos_id id;
	struct xos_addr addr;
	struct bytes machine;
	struct bytes rack;
	uint8_t class;
	uint8_t level;
	bool self;
	struct bytes start;
	struct bytes end;
	uint64_t epoch;
	uint64_t items;
	bool no_lease;
	bool claiming;
	bool behind;
	uint64_t requests;
	uint64_t missing;
	bool joining;
	struct bytes detail;
	uint64_t size;
	struct bytes site;
	bool has_start;
	bool has_end;
	bool has_requests;
	bool has_missing;
	bool has_detail;
	bool has_size;
	bool has_site;
};

extern const struct wire_set wire_ctl_ring_node_set;

/**
 * struct wire_ctl_ring_summary - Last item of the answer to ctl-ring-show
 * @seq: Number of the request
 * @nodes: Nodes that were walked
 * @replicas: Replica classes of the grid
 * @complete: 1 when the arcs of every class cover all keys and the ring closes
 */
struct wire_ctl_ring_summary {
	uint32_t seq;
	uint32_t nodes;
	uint8_t replicas;
	uint8_t complete;
};

extern const struct wire_set wire_ctl_ring_summary_set;

#define WIRE_CTL_KEY_GET_KEY_LEN_MAX 1024

/**
 * struct wire_ctl_key_get - Read a key
 * @seq: Number of the request
 * @key: Key (1 to 1024 bytes)
 */
struct wire_ctl_key_get {
	uint32_t seq;
	struct bytes key;
};

extern const struct wire_set wire_ctl_key_get_set;

#define WIRE_CTL_KEY_PUT_KEY_LEN_MAX   1024
#define WIRE_CTL_KEY_PUT_VALUE_LEN_MAX 16781312

/**
 * struct wire_ctl_key_put - Write a key
 * @seq: Number of the request
 * @key: Key (1 to 1024 bytes)
 * @value: Value (at most 16781312 bytes)
 */
struct wire_ctl_key_put {
	uint32_t seq;
	struct bytes key;
	struct bytes value;
};

extern const struct wire_set wire_ctl_key_put_set;

#define WIRE_CTL_KEY_DEL_KEY_LEN_MAX 1024

/**
 * struct wire_ctl_key_del - Remove a key
 * @seq: Number of the request
 * @key: Key (1 to 1024 bytes)
 */
struct wire_ctl_key_del {
	uint32_t seq;
	struct bytes key;
};

extern const struct wire_set wire_ctl_key_del_set;

#define WIRE_CTL_KEY_RANGE_FROM_LEN_MAX 1024
#define WIRE_CTL_KEY_RANGE_TO_LEN_MAX	1024

/**
 * struct wire_ctl_key_range - Read keys in order
 * @seq: Number of the request
 * @from: First key (at most 1024 bytes)
 * @to: Key behind the last; empty for no end (at most 1024 bytes)
 * @limit: At most so many items, 0 for all
 * @at: Read this snapshot (ctl-key-pin); ESTALE when it was not kept
 * @system: Include the reserved keys of permissions, namespaces and topics
 * @bytes: End with the item that brings keys and values to this many bytes
 * @has_at: is @at there?
 * @has_bytes: is @bytes there?
 */
struct wire_ctl_key_range {
	uint32_t seq;
	struct bytes from;
	struct bytes to;
	uint64_t limit;
	uint64_t at;
	bool system;
	uint32_t bytes;
	bool has_at;
	bool has_bytes;
};

extern const struct wire_set wire_ctl_key_range_set;

#define WIRE_CTL_KEY_ITEM_KEY_LEN_MAX	1024
#define WIRE_CTL_KEY_ITEM_VALUE_LEN_MAX 16781312

/**
 * struct wire_ctl_key_item - An item
 * @seq: Number of the request
 * @key: Key (at most 1024 bytes)
 * @value: Value (at most 16781312 bytes)
 * @version: Version counter of the value
 * @counter: The same, under its name in an expect step
 * @writer: The second part of the version. Of ranges, only those of the HTTP API have
 *   these two
 * @has_counter: is @counter there?
 * @has_writer: is @writer there?
 */
struct wire_ctl_key_item {
	uint32_t seq;
	struct bytes key;
	struct bytes value;
	uint64_t version;
	uint64_t counter;
	uint64_t writer;
	bool has_counter;
	bool has_writer;
};

extern const struct wire_set wire_ctl_key_item_set;

#define WIRE_CTL_SELECT_QUERY_LEN_MAX 4096

/**
 * struct wire_ctl_select - Find machines
 * @seq: Number of the request
 * @query: Expression and clauses (at most 4096 bytes, UTF-8)
 */
struct wire_ctl_select {
	uint32_t seq;
	struct bytes query;
};

extern const struct wire_set wire_ctl_select_set;

#define WIRE_CTL_SELECT_ITEM_MACHINE_LEN_MAX 64
#define WIRE_CTL_SELECT_ITEM_SHOWN_COUNT_MAX 8

/**
 * struct wire_ctl_select_item - A machine that answered for itself
 * @seq: Number of the request
 * @id: Identity
 * @addr: Where it listens for peers
 * @machine: Name of the machine (at most 64 bytes, UTF-8)
 * @shown: What the query wants to see of it (at most 8 elements)
 */
struct wire_ctl_select_item {
	uint32_t seq;
	struct xos_id id;
	struct xos_addr addr;
	struct bytes machine;
	struct wire_ctl_shown_list shown;
};

extern const struct wire_set wire_ctl_select_item_set;

#define WIRE_CTL_SELECT_SUMMARY_OUTCOME_LEN_MAX	 64
#define WIRE_CTL_SELECT_SUMMARY_CURSOR_LEN_MAX	 512
#define WIRE_CTL_SELECT_SUMMARY_WARNINGS_LEN_MAX 2048

/**
 * struct wire_ctl_select_summary - Last item of the answer to ctl-select
 * @seq: Number of the request
 * @outcome: complete, partial or limit-reached (at most 64 bytes, UTF-8)
 * @found: Machines found; of count and explain, machines that match
 * @visited: Machines that looked at themselves
 * @depth: Longest way that the query went, in questions
 * @missing: Regions of the space that nobody answered for
 * @matched: With an order, spread or same: machines that match, those that are not given
 *   too
 * @cursor: With an order, when there are more: what after continues with (at most 512
 *   bytes, UTF-8)
 * @refused: Of explain: machines that match, and refuse the job
 * @warnings: Likely mistakes in the query, one per line (at most 2048 bytes)
 * @has_visited: is @visited there?
 * @has_depth: is @depth there?
 * @has_missing: is @missing there?
 * @has_matched: is @matched there?
 * @has_cursor: is @cursor there?
 * @has_refused: is @refused there?
 * @has_warnings: is @warnings there?
 */
struct wire_ctl_select_summary {
	uint32_t seq;
	struct bytes outcome;
	uint32_t found;
	uint32_t visited;
	uint32_t depth;
	uint32_t missing;
	uint32_t matched;
	struct bytes cursor;
	uint32_t refused;
	struct bytes warnings;
	bool has_visited;
	bool has_depth;
	bool has_missing;
	bool has_matched;
	bool has_cursor;
	bool has_refused;
	bool has_warnings;
};

extern const struct wire_set wire_ctl_select_summary_set;

/**
 * struct wire_ctl_attr_show - Ask for the attributes of the node
 * @seq: Number of the request
 */
struct wire_ctl_attr_show {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_attr_show_set;

#define WIRE_CTL_ATTR_ITEM_NAME_LEN_MAX	      64
#define WIRE_CTL_ATTR_ITEM_TYPE_LEN_MAX	      64
#define WIRE_CTL_ATTR_ITEM_VALUE_LEN_MAX      512
#define WIRE_CTL_ATTR_ITEM_LONG_VALUE_LEN_MAX 4000

/**
 * struct wire_ctl_attr_item - An attribute of the node
 * @seq: Number of the request
 * @name: Name (at most 64 bytes, UTF-8)
 * @type: number, bytes, string, version or bool (at most 64 bytes, UTF-8)
 * @value: Value as the query language writes it (at most 512 bytes, UTF-8)
 * @axis_bits: Queries are routed by it: of the first 16 bits of a machine's key so many
 *   are of this attribute
 * @long_value: The whole value, if it is too long for value (at most 4000 bytes, UTF-8)
 * @has_axis_bits: is @axis_bits there?
 * @has_long_value: is @long_value there?
 */
struct wire_ctl_attr_item {
	uint32_t seq;
	struct bytes name;
	struct bytes type;
	struct bytes value;
	uint8_t axis_bits;
	struct bytes long_value;
	bool has_axis_bits;
	bool has_long_value;
};

extern const struct wire_set wire_ctl_attr_item_set;

#define WIRE_CTL_LOOKUP_KEY_LEN_MAX 1024

/**
 * struct wire_ctl_lookup - Find who owns a key
 * @seq: Number of the request
 * @key: Key (1 to 1024 bytes)
 * @via: Node to ask over the network; the agent looks for itself when absent
 * @has_via: is @via there?
 */
struct wire_ctl_lookup {
	uint32_t seq;
	struct bytes key;
	struct xos_addr via;
	bool has_via;
};

extern const struct wire_set wire_ctl_lookup_set;

/**
 * struct wire_ctl_lookup_owner - One owner of a key
 * @seq: Number of the request
 * @class: Replica class
 * @id: Identity of the owner
 * @addr: Where it listens for peers
 * @epoch: Epoch of its arc as the answerer knows it
 */
struct wire_ctl_lookup_owner {
	uint32_t seq;
	uint8_t class;
	struct xos_id id;
	struct xos_addr addr;
	uint64_t epoch;
};

extern const struct wire_set wire_ctl_lookup_owner_set;

#define WIRE_CTL_LOG_SET_SUBSYSTEM_LEN_MAX 64
#define WIRE_CTL_LOG_SET_LEVEL_LEN_MAX	   64

/**
 * struct wire_ctl_log_set - Change how much a part of the agent logs
 * @seq: Number of the request
 * @subsystem: Part, or all (at most 64 bytes, UTF-8)
 * @level: err, warn, info or debug (at most 64 bytes, UTF-8)
 */
struct wire_ctl_log_set {
	uint32_t seq;
	struct bytes subsystem;
	struct bytes level;
};

extern const struct wire_set wire_ctl_log_set_set;

/**
 * struct wire_ctl_log_show - Ask for the log levels
 * @seq: Number of the request
 */
struct wire_ctl_log_show {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_log_show_set;

#define WIRE_CTL_LOG_ITEM_SUBSYSTEM_LEN_MAX 64
#define WIRE_CTL_LOG_ITEM_LEVEL_LEN_MAX	    64

/**
 * struct wire_ctl_log_item - The log level of a part
 * @seq: Number of the request
 * @subsystem: Part (at most 64 bytes, UTF-8)
 * @level: err, warn, info or debug (at most 64 bytes, UTF-8)
 */
struct wire_ctl_log_item {
	uint32_t seq;
	struct bytes subsystem;
	struct bytes level;
};

extern const struct wire_set wire_ctl_log_item_set;

/**
 * struct wire_ctl_counters - Ask for all counters
 * @seq: Number of the request
 */
struct wire_ctl_counters {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_counters_set;

#define WIRE_CTL_COUNTER_NAME_LEN_MAX 64

/**
 * struct wire_ctl_counter - A counter
 * @seq: Number of the request
 * @name: Name, part first (at most 64 bytes, UTF-8)
 * @value: Value
 */
struct wire_ctl_counter {
	uint32_t seq;
	struct bytes name;
	uint64_t value;
};

extern const struct wire_set wire_ctl_counter_set;

/**
 * struct wire_ctl_monitor - Ask for events until the connection ends
 * @seq: Number of the request
 */
struct wire_ctl_monitor {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_monitor_set;

#define WIRE_CTL_EVENT_OBJECT_LEN_MAX 64
#define WIRE_CTL_EVENT_EVENT_LEN_MAX  64
#define WIRE_CTL_EVENT_TEXT_LEN_MAX   512

/**
 * struct wire_ctl_event - Something happened
 * @seq: Number of the request
 * @time_ns: Wall-clock nanoseconds since 1970
 * @object: node, ring or vnode (at most 64 bytes, UTF-8)
 * @event: exists, create, change or destroy (at most 64 bytes, UTF-8)
 * @text: What happened (at most 512 bytes, UTF-8)
 */
struct wire_ctl_event {
	uint32_t seq;
	uint64_t time_ns;
	struct bytes object;
	struct bytes event;
	struct bytes text;
};

extern const struct wire_set wire_ctl_event_set;

#define WIRE_CTL_TXN_ID_LEN_MAX	     64
#define WIRE_CTL_TXN_STEPS_COUNT_MAX 200000

/**
 * struct wire_ctl_txn - Run a transaction
 * @seq: Number of the request
 * @id: Idempotency id: what was committed under it is not done again (at most 64 bytes)
 * @timeout_ms: Time allowed; the node's default when absent
 * @strict: A step that fails ends the whole; otherwise it is left out
 * @steps: Steps (at most 200000 elements)
 * @system: All keys are reserved keys of topics. Only an administrator may write them
 * @restore: The values are from a backup, so an operator may write headers of Redis
 *   collections
 * @has_id: is @id there?
 * @has_timeout_ms: is @timeout_ms there?
 */
struct wire_ctl_txn {
	uint32_t seq;
	struct bytes id;
	uint32_t timeout_ms;
	bool strict;
	struct wire_ctl_txn_step_list steps;
	bool system;
	bool restore;
	bool has_id;
	bool has_timeout_ms;
};

extern const struct wire_set wire_ctl_txn_set;

#define WIRE_CTL_TXN_OUTCOME_ID_LEN_MAX 64

/**
 * struct wire_ctl_txn_outcome - Ask what became of an idempotency id
 * @seq: Number of the request
 * @id: Idempotency id (1 to 64 bytes)
 */
struct wire_ctl_txn_outcome {
	uint32_t seq;
	struct bytes id;
};

extern const struct wire_set wire_ctl_txn_outcome_set;

#define WIRE_CTL_TXN_RESULT_KEY_LEN_MAX	   1024
#define WIRE_CTL_TXN_RESULT_VALUE_LEN_MAX  16781312
#define WIRE_CTL_TXN_RESULT_RESUME_LEN_MAX 1024

/**
 * struct wire_ctl_txn_result - What a step has found
 * @seq: Number of the request
 * @step: Number of the step, from 0
 * @kind: What it does (enum wire_ctl_txn_kind)
 * @error: 0, or a positive errno
 * @key: Key (at most 1024 bytes)
 * @value: Value found, or the list as it is now (at most 16781312 bytes)
 * @number: Add: the sum, in two's complement. Publish: number of the message
 * @counter: Version found, its first part
 * @writer: Version found, its second part
 * @count: Items of a range
 * @resume: Range: there may be more from here on (at most 1024 bytes)
 * @has_value: is @value there?
 * @has_number: is @number there?
 * @has_resume: is @resume there?
 */
struct wire_ctl_txn_result {
	uint32_t seq;
	uint32_t step;
	uint8_t kind;
	uint32_t error;
	struct bytes key;
	struct bytes value;
	uint64_t number;
	uint64_t counter;
	uint64_t writer;
	uint32_t count;
	struct bytes resume;
	bool has_value;
	bool has_number;
	bool has_resume;
};

extern const struct wire_set wire_ctl_txn_result_set;

#define WIRE_CTL_TXN_ITEM_KEY_LEN_MAX	1024
#define WIRE_CTL_TXN_ITEM_VALUE_LEN_MAX 16781312

/**
 * struct wire_ctl_txn_item - An item of a range in a transaction
 * @seq: Number of the request
 * @step: Number of the step
 * @key: Key (at most 1024 bytes)
 * @value: Value (at most 16781312 bytes)
 */
struct wire_ctl_txn_item {
	uint32_t seq;
	uint32_t step;
	struct bytes key;
	struct bytes value;
};

extern const struct wire_set wire_ctl_txn_item_set;

/**
 * struct wire_ctl_txn_end - Last item of the answer to a transaction that was committed
 * @seq: Number of the request
 * @counter: Version of the written keys, its first part
 * @writer: Version of the written keys, its second part
 * @repeated: The id was committed before; nothing was done now
 */
struct wire_ctl_txn_end {
	uint32_t seq;
	uint64_t counter;
	uint64_t writer;
	bool repeated;
};

extern const struct wire_set wire_ctl_txn_end_set;

/**
 * struct wire_ctl_acl_show - Ask what users may do
 * @seq: Number of the request
 */
struct wire_ctl_acl_show {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_acl_show_set;

#define WIRE_CTL_ACL_TEXT_LEN_MAX 4194304

/**
 * struct wire_ctl_acl - What users may do
 * @seq: Number of the request
 * @text: Rules, one a line (at most 4194304 bytes)
 */
struct wire_ctl_acl {
	uint32_t seq;
	struct bytes text;
};

extern const struct wire_set wire_ctl_acl_set;

#define WIRE_CTL_ACL_SET_OLD_LEN_MAX 4194304
#define WIRE_CTL_ACL_SET_NEW_LEN_MAX 4194304

/**
 * struct wire_ctl_acl_set - Change what users may do, when it is still what somebody saw
 * @seq: Number of the request
 * @old: Rules that there are; absent: none (at most 4194304 bytes)
 * @new: Rules from now on (at most 4194304 bytes)
 * @widen: A user who loses all permissions gets the default ones. Otherwise the agent
 *   adds the rule none for that user
 * @has_old: is @old there?
 */
struct wire_ctl_acl_set {
	uint32_t seq;
	struct bytes old;
	struct bytes new;
	bool widen;
	bool has_old;
};

extern const struct wire_set wire_ctl_acl_set_set;

#define WIRE_CTL_SELECT_CLAUSE_TEXT_LEN_MAX 512

/**
 * struct wire_ctl_select_clause - What a condition did, in the answer to a query with
 *   explain
 * @seq: Number of the request
 * @text: The condition (at most 512 bytes, UTF-8)
 * @removed: Machines for which it, and none before it, was not true
 * @untrue: Machines for which it was not true
 * @unknown: Of these, machines for which it was unknown
 */
struct wire_ctl_select_clause {
	uint32_t seq;
	struct bytes text;
	uint32_t removed;
	uint32_t untrue;
	uint32_t unknown;
};

extern const struct wire_set wire_ctl_select_clause_set;

#define WIRE_CTL_TOPIC_LIST_TOPIC_LEN_MAX 512

/**
 * struct wire_ctl_topic_list - Ask for topics
 * @seq: Number of the request
 * @topic: One topic; absent: all (at most 512 bytes)
 * @has_topic: is @topic there?
 */
struct wire_ctl_topic_list {
	uint32_t seq;
	struct bytes topic;
	bool has_topic;
};

extern const struct wire_set wire_ctl_topic_list_set;

#define WIRE_CTL_TOPIC_ITEM_TOPIC_LEN_MAX 512

/**
 * struct wire_ctl_topic_item - A topic
 * @seq: Number of the request
 * @topic: Topic (at most 512 bytes)
 * @first: Number of the oldest message that is kept
 * @next: Number of the next message
 * @bytes: Bytes of the messages that are kept
 * @time: When the newest was published, microseconds since 1970
 */
struct wire_ctl_topic_item {
	uint32_t seq;
	struct bytes topic;
	uint64_t first;
	uint64_t next;
	uint64_t bytes;
	uint64_t time;
};

extern const struct wire_set wire_ctl_topic_item_set;

#define WIRE_CTL_TOPIC_PUBLISH_TOPIC_LEN_MAX   512
#define WIRE_CTL_TOPIC_PUBLISH_MESSAGE_LEN_MAX 61440

/**
 * struct wire_ctl_topic_publish - Publish a message
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 * @message: Message (at most 61440 bytes)
 */
struct wire_ctl_topic_publish {
	uint32_t seq;
	struct bytes topic;
	struct bytes message;
};

extern const struct wire_set wire_ctl_topic_publish_set;

/**
 * struct wire_ctl_topic_published - A message is durable
 * @seq: Number of the request
 * @number: Its number in the topic
 * @receivers: Subscribers that the grid knows of
 */
struct wire_ctl_topic_published {
	uint32_t seq;
	uint64_t number;
	uint32_t receivers;
};

extern const struct wire_set wire_ctl_topic_published_set;

#define WIRE_CTL_TOPIC_READ_TOPIC_LEN_MAX 512
#define WIRE_CTL_TOPIC_READ_NAME_LEN_MAX  128

/**
 * struct wire_ctl_topic_read - Ask for the next messages of a subscriber
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 * @name: Its name: the grid knows how far it is. Absent: it says so itself (at most 128
 *   bytes)
 * @confirm: Messages with smaller numbers are not wanted again
 * @oldest: Who is new begins with the oldest message, not with the next one
 * @wait_ms: How long to wait when there is none
 * @has_name: is @name there?
 * @has_confirm: is @confirm there?
 */
struct wire_ctl_topic_read {
	uint32_t seq;
	struct bytes topic;
	struct bytes name;
	uint64_t confirm;
	bool oldest;
	uint32_t wait_ms;
	bool has_name;
	bool has_confirm;
};

extern const struct wire_set wire_ctl_topic_read_set;

#define WIRE_CTL_TOPIC_MESSAGE_MESSAGE_LEN_MAX 16781312

/**
 * struct wire_ctl_topic_message - A message
 * @seq: Number of the request
 * @number: Its number in the topic
 * @time: When it was published, microseconds since 1970
 * @message: Message (at most 16781312 bytes)
 */
struct wire_ctl_topic_message {
	uint32_t seq;
	uint64_t number;
	uint64_t time;
	struct bytes message;
};

extern const struct wire_set wire_ctl_topic_message_set;

/**
 * struct wire_ctl_topic_next - Where a subscriber is; last item of the answer to
 *   ctl-topic-read
 * @seq: Number of the request
 * @next: What to confirm when all of this was received
 * @lost: There were messages that the topic does not keep any more
 */
struct wire_ctl_topic_next {
	uint32_t seq;
	uint64_t next;
	bool lost;
};

extern const struct wire_set wire_ctl_topic_next_set;

#define WIRE_CTL_TOPIC_DELETE_TOPIC_LEN_MAX 512

/**
 * struct wire_ctl_topic_delete - Remove all messages of a topic, and the topic when it
 *   has no subscribers
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 */
struct wire_ctl_topic_delete {
	uint32_t seq;
	struct bytes topic;
};

extern const struct wire_set wire_ctl_topic_delete_set;

#define WIRE_CTL_ATTR_SET_NAME_LEN_MAX	64
#define WIRE_CTL_ATTR_SET_VALUE_LEN_MAX 4000

/**
 * struct wire_ctl_attr_set - Give the node an attribute, which it keeps over a restart,
 *   or take one back that was given to it
 * @seq: Number of the request
 * @name: Name (at most 64 bytes, UTF-8)
 * @value: Value as configuration writes it; absent: what was given is taken back (at most
 *   4000 bytes, UTF-8)
 * @has_value: is @value there?
 */
struct wire_ctl_attr_set {
	uint32_t seq;
	struct bytes name;
	struct bytes value;
	bool has_value;
};

extern const struct wire_set wire_ctl_attr_set_set;

/**
 * struct wire_ctl_ring_leave - Let the agent's node hand over its arc and leave the ring
 * @seq: Number of the request
 */
struct wire_ctl_ring_leave {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_ring_leave_set;

/**
 * struct wire_ctl_ring_leaving - How far a node is that leaves
 * @seq: Number of the request
 * @items: Items that it still holds
 * @sent: Items of these that the neighbour has been sent in this attempt, if there is one
 * @left: A neighbour has all of it; the agent may be stopped, and its data removed
 */
struct wire_ctl_ring_leaving {
	uint32_t seq;
	uint64_t items;
	uint64_t sent;
	bool left;
};

extern const struct wire_set wire_ctl_ring_leaving_set;

#define WIRE_CTL_KEY_TRACE_KEY_LEN_MAX 1024

/**
 * struct wire_ctl_key_trace - What has each replica of a key? Answered by ctl-key-copy
 *   items
 * @seq: Number of the request
 * @key: Key (1 to 1024 bytes)
 */
struct wire_ctl_key_trace {
	uint32_t seq;
	struct bytes key;
};

extern const struct wire_set wire_ctl_key_trace_set;

#define WIRE_CTL_KEY_COPY_STATE_LEN_MAX 64

/**
 * struct wire_ctl_key_copy - What an owner has of a key
 * @seq: Number of the request
 * @class: Replica class
 * @addr: Owner; absent when none is found
 * @epoch: Epoch of its arc
 * @state: value, deleted, nothing, refused or silent (at most 64 bytes, UTF-8)
 * @version: Version counter of the value
 * @bytes: Bytes of the value
 * @unsynced: This is not durable there yet
 * @in_doubt: A transaction is about to write the key
 * @has_addr: is @addr there?
 * @has_epoch: is @epoch there?
 * @has_version: is @version there?
 * @has_bytes: is @bytes there?
 */
struct wire_ctl_key_copy {
	uint32_t seq;
	uint8_t class;
	struct xos_addr addr;
	uint64_t epoch;
	struct bytes state;
	uint64_t version;
	uint32_t bytes;
	bool unsynced;
	bool in_doubt;
	bool has_addr;
	bool has_epoch;
	bool has_version;
	bool has_bytes;
};

extern const struct wire_set wire_ctl_key_copy_set;

#define WIRE_CTL_MAY_RIGHT_LEN_MAX  64
#define WIRE_CTL_MAY_OBJECT_LEN_MAX 128

/**
 * struct wire_ctl_may - May an operator of this machine do something? Answered by
 *   ctl-done: EPERM when the rules of the grid do not allow it
 * @seq: Number of the request
 * @user: Number of the user
 * @right: Right, as in a rule (at most 64 bytes, UTF-8)
 * @object: With what (at most 128 bytes)
 */
struct wire_ctl_may {
	uint32_t seq;
	uint32_t user;
	struct bytes right;
	struct bytes object;
};

extern const struct wire_set wire_ctl_may_set;

/**
 * struct wire_ctl_packs - From now on a packet to this client may hold several messages,
 *   one behind the other
 * @seq: Number of the request; 0
 */
struct wire_ctl_packs {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_packs_set;

/**
 * struct wire_ctl_key_pin - Have a snapshot of all keys kept for the next 30 seconds
 * @seq: Number of the request
 * @at: Time of one that is kept already; 0 for a new one
 */
struct wire_ctl_key_pin {
	uint32_t seq;
	uint64_t at;
};

extern const struct wire_set wire_ctl_key_pin_set;

/**
 * struct wire_ctl_key_pinned - A snapshot can be read
 * @seq: Number of the request
 * @at: Its time
 */
struct wire_ctl_key_pinned {
	uint32_t seq;
	uint64_t at;
};

extern const struct wire_set wire_ctl_key_pinned_set;

/**
 * struct wire_ctl_problems - Request the current problems of an agent
 * @seq: Number of the request
 */
struct wire_ctl_problems {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_problems_set;

#define WIRE_CTL_PROBLEM_NAME_LEN_MAX 64
#define WIRE_CTL_PROBLEM_TEXT_LEN_MAX 512

/**
 * struct wire_ctl_problem - A problem that an administrator must see
 * @seq: Number of the request
 * @name: Stable name, such as disk_full (at most 64 bytes, UTF-8)
 * @text: What is wrong and what to do (at most 512 bytes, UTF-8)
 * @critical: The agent cannot do its job
 */
struct wire_ctl_problem {
	uint32_t seq;
	struct bytes name;
	struct bytes text;
	bool critical;
};

extern const struct wire_set wire_ctl_problem_set;

#define WIRE_CTL_NODE_REMOVE_NODE_LEN_MAX 64

/**
 * struct wire_ctl_node_remove - Retire a member that is down
 * @seq: Number of the request
 * @node: Its machine, its address, or the start of its identity (at most 64 bytes, UTF-8)
 */
struct wire_ctl_node_remove {
	uint32_t seq;
	struct bytes node;
};

extern const struct wire_set wire_ctl_node_remove_set;

#define WIRE_CTL_FRAGMENT_DATA_LEN_MAX 98304

/**
 * struct wire_ctl_fragment - A part of a message that is longer than a packet (128 KiB),
 *   in either direction
 * @seq: Number of the request
 * @total: Length of the whole message
 * @offset: Where this part begins in it
 * @data: The part (1 to 98304 bytes)
 */
struct wire_ctl_fragment {
	uint32_t seq;
	uint32_t total;
	uint32_t offset;
	struct bytes data;
};

extern const struct wire_set wire_ctl_fragment_set;

/**
 * struct wire_ctl_request_pipe - Comes with the read end of a pipe in packet mode
 * @seq: Number of the request
 */
struct wire_ctl_request_pipe {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_request_pipe_set;

/**
 * struct wire_ctl_reply_pipe - Comes with the write end of a pipe
 * @seq: Number of the request
 */
struct wire_ctl_reply_pipe {
	uint32_t seq;
};

extern const struct wire_set wire_ctl_reply_pipe_set;

/* A whole ctl-done message is never longer. */
#define WIRE_CTL_DONE_SIZE_MAX 554

extern const struct wire_msg wire_ctl_done_msg;

/**
 * wire_ctl_done_encode() - append a whole message: The end of an answer
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_done_encode(const struct wire_ctl_done *m, struct buf *out)
{
	return wire_encode(&wire_ctl_done_msg, m, out);
}

/**
 * wire_ctl_done_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_done_decode(struct bytes in, struct wire_ctl_done *m)
{
	return wire_decode(&wire_ctl_done_msg, in, m);
}

/**
 * wire_ctl_done_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_done_body_decode(const struct wire_header *h, struct wire_ctl_done *m)
{
	return wire_body_decode(&wire_ctl_done_msg, h, m);
}

/* A whole ctl-status message is never longer. */
#define WIRE_CTL_STATUS_SIZE_MAX 26

extern const struct wire_msg wire_ctl_status_msg;

/**
 * wire_ctl_status_encode() - append a whole message: Ask an agent how it is
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_status_encode(const struct wire_ctl_status *m, struct buf *out)
{
	return wire_encode(&wire_ctl_status_msg, m, out);
}

/**
 * wire_ctl_status_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_status_decode(struct bytes in, struct wire_ctl_status *m)
{
	return wire_decode(&wire_ctl_status_msg, in, m);
}

/**
 * wire_ctl_status_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_status_body_decode(const struct wire_header *h,
					      struct wire_ctl_status *m)
{
	return wire_body_decode(&wire_ctl_status_msg, h, m);
}

/* A whole ctl-status-item message is never longer. */
#define WIRE_CTL_STATUS_ITEM_SIZE_MAX 565

extern const struct wire_msg wire_ctl_status_item_msg;

/**
 * wire_ctl_status_item_encode() - append a whole message: How an agent is
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_status_item_encode(const struct wire_ctl_status_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_status_item_msg, m, out);
}

/**
 * wire_ctl_status_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_status_item_decode(struct bytes in, struct wire_ctl_status_item *m)
{
	return wire_decode(&wire_ctl_status_item_msg, in, m);
}

/**
 * wire_ctl_status_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_status_item_body_decode(const struct wire_header *h,
						   struct wire_ctl_status_item *m)
{
	return wire_body_decode(&wire_ctl_status_item_msg, h, m);
}

/* A whole ctl-ring-show message is never longer. */
#define WIRE_CTL_RING_SHOW_SIZE_MAX 32

extern const struct wire_msg wire_ctl_ring_show_msg;

/**
 * wire_ctl_ring_show_encode() - append a whole message: Ask for all nodes of the ring, in
 *   order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_ring_show_encode(const struct wire_ctl_ring_show *m, struct buf *out)
{
	return wire_encode(&wire_ctl_ring_show_msg, m, out);
}

/**
 * wire_ctl_ring_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_show_decode(struct bytes in, struct wire_ctl_ring_show *m)
{
	return wire_decode(&wire_ctl_ring_show_msg, in, m);
}

/**
 * wire_ctl_ring_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_show_body_decode(const struct wire_header *h,
						 struct wire_ctl_ring_show *m)
{
	return wire_body_decode(&wire_ctl_ring_show_msg, h, m);
}

/* A whole ctl-ring-node message is never longer. */
#define WIRE_CTL_RING_NODE_SIZE_MAX 18846

extern const struct wire_msg wire_ctl_ring_node_msg;

/**
 * wire_ctl_ring_node_encode() - append a whole message: A node of the ring and the arc
 *   that it holds
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_ring_node_encode(const struct wire_ctl_ring_node *m, struct buf *out)
{
	return wire_encode(&wire_ctl_ring_node_msg, m, out);
}

/**
 * wire_ctl_ring_node_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_node_decode(struct bytes in, struct wire_ctl_ring_node *m)
{
	return wire_decode(&wire_ctl_ring_node_msg, in, m);
}

/**
 * wire_ctl_ring_node_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_node_body_decode(const struct wire_header *h,
						 struct wire_ctl_ring_node *m)
{
	return wire_body_decode(&wire_ctl_ring_node_msg, h, m);
}

/* A whole ctl-ring-summary message is never longer. */
#define WIRE_CTL_RING_SUMMARY_SIZE_MAX 50

extern const struct wire_msg wire_ctl_ring_summary_msg;

/**
 * wire_ctl_ring_summary_encode() - append a whole message: Last item of the answer to
 *   ctl-ring-show
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_ring_summary_encode(const struct wire_ctl_ring_summary *m,
					       struct buf *out)
{
	return wire_encode(&wire_ctl_ring_summary_msg, m, out);
}

/**
 * wire_ctl_ring_summary_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_summary_decode(struct bytes in, struct wire_ctl_ring_summary *m)
{
	return wire_decode(&wire_ctl_ring_summary_msg, in, m);
}

/**
 * wire_ctl_ring_summary_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_summary_body_decode(const struct wire_header *h,
						    struct wire_ctl_ring_summary *m)
{
	return wire_body_decode(&wire_ctl_ring_summary_msg, h, m);
}

/* A whole ctl-key-get message is never longer. */
#define WIRE_CTL_KEY_GET_SIZE_MAX 1056

extern const struct wire_msg wire_ctl_key_get_msg;

/**
 * wire_ctl_key_get_encode() - append a whole message: Read a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_get_encode(const struct wire_ctl_key_get *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_get_msg, m, out);
}

/**
 * wire_ctl_key_get_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_get_decode(struct bytes in, struct wire_ctl_key_get *m)
{
	return wire_decode(&wire_ctl_key_get_msg, in, m);
}

/**
 * wire_ctl_key_get_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_get_body_decode(const struct wire_header *h,
					       struct wire_ctl_key_get *m)
{
	return wire_body_decode(&wire_ctl_key_get_msg, h, m);
}

/* A whole ctl-key-put message is never longer. */
#define WIRE_CTL_KEY_PUT_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_key_put_msg;

/**
 * wire_ctl_key_put_encode() - append a whole message: Write a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_put_encode(const struct wire_ctl_key_put *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_put_msg, m, out);
}

/**
 * wire_ctl_key_put_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_put_decode(struct bytes in, struct wire_ctl_key_put *m)
{
	return wire_decode(&wire_ctl_key_put_msg, in, m);
}

/**
 * wire_ctl_key_put_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_put_body_decode(const struct wire_header *h,
					       struct wire_ctl_key_put *m)
{
	return wire_body_decode(&wire_ctl_key_put_msg, h, m);
}

/* A whole ctl-key-del message is never longer. */
#define WIRE_CTL_KEY_DEL_SIZE_MAX 1056

extern const struct wire_msg wire_ctl_key_del_msg;

/**
 * wire_ctl_key_del_encode() - append a whole message: Remove a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_del_encode(const struct wire_ctl_key_del *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_del_msg, m, out);
}

/**
 * wire_ctl_key_del_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_del_decode(struct bytes in, struct wire_ctl_key_del *m)
{
	return wire_decode(&wire_ctl_key_del_msg, in, m);
}

/**
 * wire_ctl_key_del_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_del_body_decode(const struct wire_header *h,
					       struct wire_ctl_key_del *m)
{
	return wire_body_decode(&wire_ctl_key_del_msg, h, m);
}

/* A whole ctl-key-range message is never longer. */
#define WIRE_CTL_KEY_RANGE_SIZE_MAX 2130

extern const struct wire_msg wire_ctl_key_range_msg;

/**
 * wire_ctl_key_range_encode() - append a whole message: Read keys in order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_range_encode(const struct wire_ctl_key_range *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_range_msg, m, out);
}

/**
 * wire_ctl_key_range_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_range_decode(struct bytes in, struct wire_ctl_key_range *m)
{
	return wire_decode(&wire_ctl_key_range_msg, in, m);
}

/**
 * wire_ctl_key_range_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_range_body_decode(const struct wire_header *h,
						 struct wire_ctl_key_range *m)
{
	return wire_body_decode(&wire_ctl_key_range_msg, h, m);
}

/* A whole ctl-key-item message is never longer. */
#define WIRE_CTL_KEY_ITEM_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_key_item_msg;

/**
 * wire_ctl_key_item_encode() - append a whole message: An item
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_item_encode(const struct wire_ctl_key_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_item_msg, m, out);
}

/**
 * wire_ctl_key_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_item_decode(struct bytes in, struct wire_ctl_key_item *m)
{
	return wire_decode(&wire_ctl_key_item_msg, in, m);
}

/**
 * wire_ctl_key_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_item_body_decode(const struct wire_header *h,
						struct wire_ctl_key_item *m)
{
	return wire_body_decode(&wire_ctl_key_item_msg, h, m);
}

/* A whole ctl-select message is never longer. */
#define WIRE_CTL_SELECT_SIZE_MAX 4128

extern const struct wire_msg wire_ctl_select_msg;

/**
 * wire_ctl_select_encode() - append a whole message: Find machines
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_select_encode(const struct wire_ctl_select *m, struct buf *out)
{
	return wire_encode(&wire_ctl_select_msg, m, out);
}

/**
 * wire_ctl_select_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_decode(struct bytes in, struct wire_ctl_select *m)
{
	return wire_decode(&wire_ctl_select_msg, in, m);
}

/**
 * wire_ctl_select_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_body_decode(const struct wire_header *h,
					      struct wire_ctl_select *m)
{
	return wire_body_decode(&wire_ctl_select_msg, h, m);
}

/* A whole ctl-select-item message is never longer. */
#define WIRE_CTL_SELECT_ITEM_SIZE_MAX 4894

extern const struct wire_msg wire_ctl_select_item_msg;

/**
 * wire_ctl_select_item_encode() - append a whole message: A machine that answered for
 *   itself
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_select_item_encode(const struct wire_ctl_select_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_select_item_msg, m, out);
}

/**
 * wire_ctl_select_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_item_decode(struct bytes in, struct wire_ctl_select_item *m)
{
	return wire_decode(&wire_ctl_select_item_msg, in, m);
}

/**
 * wire_ctl_select_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_item_body_decode(const struct wire_header *h,
						   struct wire_ctl_select_item *m)
{
	return wire_body_decode(&wire_ctl_select_item_msg, h, m);
}

/* A whole ctl-select-summary message is never longer. */
#define WIRE_CTL_SELECT_SUMMARY_SIZE_MAX 2728

extern const struct wire_msg wire_ctl_select_summary_msg;

/**
 * wire_ctl_select_summary_encode() - append a whole message: Last item of the answer to
 *   ctl-select
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_select_summary_encode(const struct wire_ctl_select_summary *m,
						 struct buf *out)
{
	return wire_encode(&wire_ctl_select_summary_msg, m, out);
}

/**
 * wire_ctl_select_summary_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_summary_decode(struct bytes in, struct wire_ctl_select_summary *m)
{
	return wire_decode(&wire_ctl_select_summary_msg, in, m);
}

/**
 * wire_ctl_select_summary_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_summary_body_decode(const struct wire_header *h,
						      struct wire_ctl_select_summary *m)
{
	return wire_body_decode(&wire_ctl_select_summary_msg, h, m);
}

/* A whole ctl-attr-show message is never longer. */
#define WIRE_CTL_ATTR_SHOW_SIZE_MAX 26

extern const struct wire_msg wire_ctl_attr_show_msg;

/**
 * wire_ctl_attr_show_encode() - append a whole message: Ask for the attributes of the
 *   node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_attr_show_encode(const struct wire_ctl_attr_show *m, struct buf *out)
{
	return wire_encode(&wire_ctl_attr_show_msg, m, out);
}

/**
 * wire_ctl_attr_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_show_decode(struct bytes in, struct wire_ctl_attr_show *m)
{
	return wire_decode(&wire_ctl_attr_show_msg, in, m);
}

/**
 * wire_ctl_attr_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_show_body_decode(const struct wire_header *h,
						 struct wire_ctl_attr_show *m)
{
	return wire_body_decode(&wire_ctl_attr_show_msg, h, m);
}

/* A whole ctl-attr-item message is never longer. */
#define WIRE_CTL_ATTR_ITEM_SIZE_MAX 4697

extern const struct wire_msg wire_ctl_attr_item_msg;

/**
 * wire_ctl_attr_item_encode() - append a whole message: An attribute of the node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_attr_item_encode(const struct wire_ctl_attr_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_attr_item_msg, m, out);
}

/**
 * wire_ctl_attr_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_item_decode(struct bytes in, struct wire_ctl_attr_item *m)
{
	return wire_decode(&wire_ctl_attr_item_msg, in, m);
}

/**
 * wire_ctl_attr_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_item_body_decode(const struct wire_header *h,
						 struct wire_ctl_attr_item *m)
{
	return wire_body_decode(&wire_ctl_attr_item_msg, h, m);
}

/* A whole ctl-lookup message is never longer. */
#define WIRE_CTL_LOOKUP_SIZE_MAX 1080

extern const struct wire_msg wire_ctl_lookup_msg;

/**
 * wire_ctl_lookup_encode() - append a whole message: Find who owns a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_lookup_encode(const struct wire_ctl_lookup *m, struct buf *out)
{
	return wire_encode(&wire_ctl_lookup_msg, m, out);
}

/**
 * wire_ctl_lookup_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_lookup_decode(struct bytes in, struct wire_ctl_lookup *m)
{
	return wire_decode(&wire_ctl_lookup_msg, in, m);
}

/**
 * wire_ctl_lookup_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_lookup_body_decode(const struct wire_header *h,
					      struct wire_ctl_lookup *m)
{
	return wire_body_decode(&wire_ctl_lookup_msg, h, m);
}

/* A whole ctl-lookup-owner message is never longer. */
#define WIRE_CTL_LOOKUP_OWNER_SIZE_MAX 93

extern const struct wire_msg wire_ctl_lookup_owner_msg;

/**
 * wire_ctl_lookup_owner_encode() - append a whole message: One owner of a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_lookup_owner_encode(const struct wire_ctl_lookup_owner *m,
					       struct buf *out)
{
	return wire_encode(&wire_ctl_lookup_owner_msg, m, out);
}

/**
 * wire_ctl_lookup_owner_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_lookup_owner_decode(struct bytes in, struct wire_ctl_lookup_owner *m)
{
	return wire_decode(&wire_ctl_lookup_owner_msg, in, m);
}

/**
 * wire_ctl_lookup_owner_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_lookup_owner_body_decode(const struct wire_header *h,
						    struct wire_ctl_lookup_owner *m)
{
	return wire_body_decode(&wire_ctl_lookup_owner_msg, h, m);
}

/* A whole ctl-log-set message is never longer. */
#define WIRE_CTL_LOG_SET_SIZE_MAX 166

extern const struct wire_msg wire_ctl_log_set_msg;

/**
 * wire_ctl_log_set_encode() - append a whole message: Change how much a part of the agent
 *   logs
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_log_set_encode(const struct wire_ctl_log_set *m, struct buf *out)
{
	return wire_encode(&wire_ctl_log_set_msg, m, out);
}

/**
 * wire_ctl_log_set_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_set_decode(struct bytes in, struct wire_ctl_log_set *m)
{
	return wire_decode(&wire_ctl_log_set_msg, in, m);
}

/**
 * wire_ctl_log_set_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_set_body_decode(const struct wire_header *h,
					       struct wire_ctl_log_set *m)
{
	return wire_body_decode(&wire_ctl_log_set_msg, h, m);
}

/* A whole ctl-log-show message is never longer. */
#define WIRE_CTL_LOG_SHOW_SIZE_MAX 26

extern const struct wire_msg wire_ctl_log_show_msg;

/**
 * wire_ctl_log_show_encode() - append a whole message: Ask for the log levels
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_log_show_encode(const struct wire_ctl_log_show *m, struct buf *out)
{
	return wire_encode(&wire_ctl_log_show_msg, m, out);
}

/**
 * wire_ctl_log_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_show_decode(struct bytes in, struct wire_ctl_log_show *m)
{
	return wire_decode(&wire_ctl_log_show_msg, in, m);
}

/**
 * wire_ctl_log_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_show_body_decode(const struct wire_header *h,
						struct wire_ctl_log_show *m)
{
	return wire_body_decode(&wire_ctl_log_show_msg, h, m);
}

/* A whole ctl-log-item message is never longer. */
#define WIRE_CTL_LOG_ITEM_SIZE_MAX 166

extern const struct wire_msg wire_ctl_log_item_msg;

/**
 * wire_ctl_log_item_encode() - append a whole message: The log level of a part
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_log_item_encode(const struct wire_ctl_log_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_log_item_msg, m, out);
}

/**
 * wire_ctl_log_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_item_decode(struct bytes in, struct wire_ctl_log_item *m)
{
	return wire_decode(&wire_ctl_log_item_msg, in, m);
}

/**
 * wire_ctl_log_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_log_item_body_decode(const struct wire_header *h,
						struct wire_ctl_log_item *m)
{
	return wire_body_decode(&wire_ctl_log_item_msg, h, m);
}

/* A whole ctl-counters message is never longer. */
#define WIRE_CTL_COUNTERS_SIZE_MAX 26

extern const struct wire_msg wire_ctl_counters_msg;

/**
 * wire_ctl_counters_encode() - append a whole message: Ask for all counters
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_counters_encode(const struct wire_ctl_counters *m, struct buf *out)
{
	return wire_encode(&wire_ctl_counters_msg, m, out);
}

/**
 * wire_ctl_counters_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_counters_decode(struct bytes in, struct wire_ctl_counters *m)
{
	return wire_decode(&wire_ctl_counters_msg, in, m);
}

/**
 * wire_ctl_counters_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_counters_body_decode(const struct wire_header *h,
						struct wire_ctl_counters *m)
{
	return wire_body_decode(&wire_ctl_counters_msg, h, m);
}

/* A whole ctl-counter message is never longer. */
#define WIRE_CTL_COUNTER_SIZE_MAX 110

extern const struct wire_msg wire_ctl_counter_msg;

/**
 * wire_ctl_counter_encode() - append a whole message: A counter
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_counter_encode(const struct wire_ctl_counter *m, struct buf *out)
{
	return wire_encode(&wire_ctl_counter_msg, m, out);
}

/**
 * wire_ctl_counter_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_counter_decode(struct bytes in, struct wire_ctl_counter *m)
{
	return wire_decode(&wire_ctl_counter_msg, in, m);
}

/**
 * wire_ctl_counter_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_counter_body_decode(const struct wire_header *h,
					       struct wire_ctl_counter *m)
{
	return wire_body_decode(&wire_ctl_counter_msg, h, m);
}

/* A whole ctl-monitor message is never longer. */
#define WIRE_CTL_MONITOR_SIZE_MAX 26

extern const struct wire_msg wire_ctl_monitor_msg;

/**
 * wire_ctl_monitor_encode() - append a whole message: Ask for events until the connection
 *   ends
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_monitor_encode(const struct wire_ctl_monitor *m, struct buf *out)
{
	return wire_encode(&wire_ctl_monitor_msg, m, out);
}

/**
 * wire_ctl_monitor_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_monitor_decode(struct bytes in, struct wire_ctl_monitor *m)
{
	return wire_decode(&wire_ctl_monitor_msg, in, m);
}

/**
 * wire_ctl_monitor_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_monitor_body_decode(const struct wire_header *h,
					       struct wire_ctl_monitor *m)
{
	return wire_body_decode(&wire_ctl_monitor_msg, h, m);
}

/* A whole ctl-event message is never longer. */
#define WIRE_CTL_EVENT_SIZE_MAX 698

extern const struct wire_msg wire_ctl_event_msg;

/**
 * wire_ctl_event_encode() - append a whole message: Something happened
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_event_encode(const struct wire_ctl_event *m, struct buf *out)
{
	return wire_encode(&wire_ctl_event_msg, m, out);
}

/**
 * wire_ctl_event_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_event_decode(struct bytes in, struct wire_ctl_event *m)
{
	return wire_decode(&wire_ctl_event_msg, in, m);
}

/**
 * wire_ctl_event_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_event_body_decode(const struct wire_header *h, struct wire_ctl_event *m)
{
	return wire_body_decode(&wire_ctl_event_msg, h, m);
}

/* A whole ctl-txn message is never longer. */
#define WIRE_CTL_TXN_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_txn_msg;

/**
 * wire_ctl_txn_encode() - append a whole message: Run a transaction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_txn_encode(const struct wire_ctl_txn *m, struct buf *out)
{
	return wire_encode(&wire_ctl_txn_msg, m, out);
}

/**
 * wire_ctl_txn_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_decode(struct bytes in, struct wire_ctl_txn *m)
{
	return wire_decode(&wire_ctl_txn_msg, in, m);
}

/**
 * wire_ctl_txn_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_body_decode(const struct wire_header *h, struct wire_ctl_txn *m)
{
	return wire_body_decode(&wire_ctl_txn_msg, h, m);
}

/* A whole ctl-txn-outcome message is never longer. */
#define WIRE_CTL_TXN_OUTCOME_SIZE_MAX 96

extern const struct wire_msg wire_ctl_txn_outcome_msg;

/**
 * wire_ctl_txn_outcome_encode() - append a whole message: Ask what became of an
 *   idempotency id
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_txn_outcome_encode(const struct wire_ctl_txn_outcome *m, struct buf *out)
{
	return wire_encode(&wire_ctl_txn_outcome_msg, m, out);
}

/**
 * wire_ctl_txn_outcome_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_outcome_decode(struct bytes in, struct wire_ctl_txn_outcome *m)
{
	return wire_decode(&wire_ctl_txn_outcome_msg, in, m);
}

/**
 * wire_ctl_txn_outcome_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_outcome_body_decode(const struct wire_header *h,
						   struct wire_ctl_txn_outcome *m)
{
	return wire_body_decode(&wire_ctl_txn_outcome_msg, h, m);
}

/* A whole ctl-txn-result message is never longer. */
#define WIRE_CTL_TXN_RESULT_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_txn_result_msg;

/**
 * wire_ctl_txn_result_encode() - append a whole message: What a step has found
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_txn_result_encode(const struct wire_ctl_txn_result *m, struct buf *out)
{
	return wire_encode(&wire_ctl_txn_result_msg, m, out);
}

/**
 * wire_ctl_txn_result_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_result_decode(struct bytes in, struct wire_ctl_txn_result *m)
{
	return wire_decode(&wire_ctl_txn_result_msg, in, m);
}

/**
 * wire_ctl_txn_result_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_result_body_decode(const struct wire_header *h,
						  struct wire_ctl_txn_result *m)
{
	return wire_body_decode(&wire_ctl_txn_result_msg, h, m);
}

/* A whole ctl-txn-item message is never longer. */
#define WIRE_CTL_TXN_ITEM_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_txn_item_msg;

/**
 * wire_ctl_txn_item_encode() - append a whole message: An item of a range in a
 *   transaction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_txn_item_encode(const struct wire_ctl_txn_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_txn_item_msg, m, out);
}

/**
 * wire_ctl_txn_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_item_decode(struct bytes in, struct wire_ctl_txn_item *m)
{
	return wire_decode(&wire_ctl_txn_item_msg, in, m);
}

/**
 * wire_ctl_txn_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_item_body_decode(const struct wire_header *h,
						struct wire_ctl_txn_item *m)
{
	return wire_body_decode(&wire_ctl_txn_item_msg, h, m);
}

/* A whole ctl-txn-end message is never longer. */
#define WIRE_CTL_TXN_END_SIZE_MAX 60

extern const struct wire_msg wire_ctl_txn_end_msg;

/**
 * wire_ctl_txn_end_encode() - append a whole message: Last item of the answer to a
 *   transaction that was committed
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_txn_end_encode(const struct wire_ctl_txn_end *m, struct buf *out)
{
	return wire_encode(&wire_ctl_txn_end_msg, m, out);
}

/**
 * wire_ctl_txn_end_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_end_decode(struct bytes in, struct wire_ctl_txn_end *m)
{
	return wire_decode(&wire_ctl_txn_end_msg, in, m);
}

/**
 * wire_ctl_txn_end_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_txn_end_body_decode(const struct wire_header *h,
					       struct wire_ctl_txn_end *m)
{
	return wire_body_decode(&wire_ctl_txn_end_msg, h, m);
}

/* A whole ctl-acl-show message is never longer. */
#define WIRE_CTL_ACL_SHOW_SIZE_MAX 26

extern const struct wire_msg wire_ctl_acl_show_msg;

/**
 * wire_ctl_acl_show_encode() - append a whole message: Ask what users may do
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_acl_show_encode(const struct wire_ctl_acl_show *m, struct buf *out)
{
	return wire_encode(&wire_ctl_acl_show_msg, m, out);
}

/**
 * wire_ctl_acl_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_show_decode(struct bytes in, struct wire_ctl_acl_show *m)
{
	return wire_decode(&wire_ctl_acl_show_msg, in, m);
}

/**
 * wire_ctl_acl_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_show_body_decode(const struct wire_header *h,
						struct wire_ctl_acl_show *m)
{
	return wire_body_decode(&wire_ctl_acl_show_msg, h, m);
}

/* A whole ctl-acl message is never longer. */
#define WIRE_CTL_ACL_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_acl_msg;

/**
 * wire_ctl_acl_encode() - append a whole message: What users may do
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_acl_encode(const struct wire_ctl_acl *m, struct buf *out)
{
	return wire_encode(&wire_ctl_acl_msg, m, out);
}

/**
 * wire_ctl_acl_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_decode(struct bytes in, struct wire_ctl_acl *m)
{
	return wire_decode(&wire_ctl_acl_msg, in, m);
}

/**
 * wire_ctl_acl_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_body_decode(const struct wire_header *h, struct wire_ctl_acl *m)
{
	return wire_body_decode(&wire_ctl_acl_msg, h, m);
}

/* A whole ctl-acl-set message is never longer. */
#define WIRE_CTL_ACL_SET_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_acl_set_msg;

/**
 * wire_ctl_acl_set_encode() - append a whole message: Change what users may do, when it
 *   is still what somebody saw
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_acl_set_encode(const struct wire_ctl_acl_set *m, struct buf *out)
{
	return wire_encode(&wire_ctl_acl_set_msg, m, out);
}

/**
 * wire_ctl_acl_set_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_set_decode(struct bytes in, struct wire_ctl_acl_set *m)
{
	return wire_decode(&wire_ctl_acl_set_msg, in, m);
}

/**
 * wire_ctl_acl_set_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_acl_set_body_decode(const struct wire_header *h,
					       struct wire_ctl_acl_set *m)
{
	return wire_body_decode(&wire_ctl_acl_set_msg, h, m);
}

/* A whole ctl-select-clause message is never longer. */
#define WIRE_CTL_SELECT_CLAUSE_SIZE_MAX 574

extern const struct wire_msg wire_ctl_select_clause_msg;

/**
 * wire_ctl_select_clause_encode() - append a whole message: What a condition did, in the
 *   answer to a query with explain
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_select_clause_encode(const struct wire_ctl_select_clause *m,
						struct buf *out)
{
	return wire_encode(&wire_ctl_select_clause_msg, m, out);
}

/**
 * wire_ctl_select_clause_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_clause_decode(struct bytes in, struct wire_ctl_select_clause *m)
{
	return wire_decode(&wire_ctl_select_clause_msg, in, m);
}

/**
 * wire_ctl_select_clause_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_select_clause_body_decode(const struct wire_header *h,
						     struct wire_ctl_select_clause *m)
{
	return wire_body_decode(&wire_ctl_select_clause_msg, h, m);
}

/* A whole ctl-topic-list message is never longer. */
#define WIRE_CTL_TOPIC_LIST_SIZE_MAX 544

extern const struct wire_msg wire_ctl_topic_list_msg;

/**
 * wire_ctl_topic_list_encode() - append a whole message: Ask for topics
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_list_encode(const struct wire_ctl_topic_list *m, struct buf *out)
{
	return wire_encode(&wire_ctl_topic_list_msg, m, out);
}

/**
 * wire_ctl_topic_list_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_list_decode(struct bytes in, struct wire_ctl_topic_list *m)
{
	return wire_decode(&wire_ctl_topic_list_msg, in, m);
}

/**
 * wire_ctl_topic_list_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_list_body_decode(const struct wire_header *h,
						  struct wire_ctl_topic_list *m)
{
	return wire_body_decode(&wire_ctl_topic_list_msg, h, m);
}

/* A whole ctl-topic-item message is never longer. */
#define WIRE_CTL_TOPIC_ITEM_SIZE_MAX 600

extern const struct wire_msg wire_ctl_topic_item_msg;

/**
 * wire_ctl_topic_item_encode() - append a whole message: A topic
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_item_encode(const struct wire_ctl_topic_item *m, struct buf *out)
{
	return wire_encode(&wire_ctl_topic_item_msg, m, out);
}

/**
 * wire_ctl_topic_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_item_decode(struct bytes in, struct wire_ctl_topic_item *m)
{
	return wire_decode(&wire_ctl_topic_item_msg, in, m);
}

/**
 * wire_ctl_topic_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_item_body_decode(const struct wire_header *h,
						  struct wire_ctl_topic_item *m)
{
	return wire_body_decode(&wire_ctl_topic_item_msg, h, m);
}

/* A whole ctl-topic-publish message is never longer. */
#define WIRE_CTL_TOPIC_PUBLISH_SIZE_MAX 61990

extern const struct wire_msg wire_ctl_topic_publish_msg;

/**
 * wire_ctl_topic_publish_encode() - append a whole message: Publish a message
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_publish_encode(const struct wire_ctl_topic_publish *m,
						struct buf *out)
{
	return wire_encode(&wire_ctl_topic_publish_msg, m, out);
}

/**
 * wire_ctl_topic_publish_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_publish_decode(struct bytes in, struct wire_ctl_topic_publish *m)
{
	return wire_decode(&wire_ctl_topic_publish_msg, in, m);
}

/**
 * wire_ctl_topic_publish_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_publish_body_decode(const struct wire_header *h,
						     struct wire_ctl_topic_publish *m)
{
	return wire_body_decode(&wire_ctl_topic_publish_msg, h, m);
}

/* A whole ctl-topic-published message is never longer. */
#define WIRE_CTL_TOPIC_PUBLISHED_SIZE_MAX 50

extern const struct wire_msg wire_ctl_topic_published_msg;

/**
 * wire_ctl_topic_published_encode() - append a whole message: A message is durable
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_published_encode(const struct wire_ctl_topic_published *m,
						  struct buf *out)
{
	return wire_encode(&wire_ctl_topic_published_msg, m, out);
}

/**
 * wire_ctl_topic_published_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_published_decode(struct bytes in,
						  struct wire_ctl_topic_published *m)
{
	return wire_decode(&wire_ctl_topic_published_msg, in, m);
}

/**
 * wire_ctl_topic_published_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_published_body_decode(const struct wire_header *h,
						       struct wire_ctl_topic_published *m)
{
	return wire_body_decode(&wire_ctl_topic_published_msg, h, m);
}

/* A whole ctl-topic-read message is never longer. */
#define WIRE_CTL_TOPIC_READ_SIZE_MAX 708

extern const struct wire_msg wire_ctl_topic_read_msg;

/**
 * wire_ctl_topic_read_encode() - append a whole message: Ask for the next messages of a
 *   subscriber
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_read_encode(const struct wire_ctl_topic_read *m, struct buf *out)
{
	return wire_encode(&wire_ctl_topic_read_msg, m, out);
}

/**
 * wire_ctl_topic_read_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_read_decode(struct bytes in, struct wire_ctl_topic_read *m)
{
	return wire_decode(&wire_ctl_topic_read_msg, in, m);
}

/**
 * wire_ctl_topic_read_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_read_body_decode(const struct wire_header *h,
						  struct wire_ctl_topic_read *m)
{
	return wire_body_decode(&wire_ctl_topic_read_msg, h, m);
}

/* A whole ctl-topic-message message is never longer. */
#define WIRE_CTL_TOPIC_MESSAGE_SIZE_MAX 1048576

extern const struct wire_msg wire_ctl_topic_message_msg;

/**
 * wire_ctl_topic_message_encode() - append a whole message: A message
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_message_encode(const struct wire_ctl_topic_message *m,
						struct buf *out)
{
	return wire_encode(&wire_ctl_topic_message_msg, m, out);
}

/**
 * wire_ctl_topic_message_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_message_decode(struct bytes in, struct wire_ctl_topic_message *m)
{
	return wire_decode(&wire_ctl_topic_message_msg, in, m);
}

/**
 * wire_ctl_topic_message_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_message_body_decode(const struct wire_header *h,
						     struct wire_ctl_topic_message *m)
{
	return wire_body_decode(&wire_ctl_topic_message_msg, h, m);
}

/* A whole ctl-topic-next message is never longer. */
#define WIRE_CTL_TOPIC_NEXT_SIZE_MAX 46

extern const struct wire_msg wire_ctl_topic_next_msg;

/**
 * wire_ctl_topic_next_encode() - append a whole message: Where a subscriber is; last item
 *   of the answer to ctl-topic-read
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_next_encode(const struct wire_ctl_topic_next *m, struct buf *out)
{
	return wire_encode(&wire_ctl_topic_next_msg, m, out);
}

/**
 * wire_ctl_topic_next_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_next_decode(struct bytes in, struct wire_ctl_topic_next *m)
{
	return wire_decode(&wire_ctl_topic_next_msg, in, m);
}

/**
 * wire_ctl_topic_next_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_next_body_decode(const struct wire_header *h,
						  struct wire_ctl_topic_next *m)
{
	return wire_body_decode(&wire_ctl_topic_next_msg, h, m);
}

/* A whole ctl-topic-delete message is never longer. */
#define WIRE_CTL_TOPIC_DELETE_SIZE_MAX 544

extern const struct wire_msg wire_ctl_topic_delete_msg;

/**
 * wire_ctl_topic_delete_encode() - append a whole message: Remove all messages of a
 *   topic, and the topic when it has no subscribers
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_topic_delete_encode(const struct wire_ctl_topic_delete *m,
					       struct buf *out)
{
	return wire_encode(&wire_ctl_topic_delete_msg, m, out);
}

/**
 * wire_ctl_topic_delete_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_delete_decode(struct bytes in, struct wire_ctl_topic_delete *m)
{
	return wire_decode(&wire_ctl_topic_delete_msg, in, m);
}

/**
 * wire_ctl_topic_delete_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_topic_delete_body_decode(const struct wire_header *h,
						    struct wire_ctl_topic_delete *m)
{
	return wire_body_decode(&wire_ctl_topic_delete_msg, h, m);
}

/* A whole ctl-attr-set message is never longer. */
#define WIRE_CTL_ATTR_SET_SIZE_MAX 4102

extern const struct wire_msg wire_ctl_attr_set_msg;

/**
 * wire_ctl_attr_set_encode() - append a whole message: Give the node an attribute, which
 *   it keeps over a restart, or take one back that was given to it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_attr_set_encode(const struct wire_ctl_attr_set *m, struct buf *out)
{
	return wire_encode(&wire_ctl_attr_set_msg, m, out);
}

/**
 * wire_ctl_attr_set_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_set_decode(struct bytes in, struct wire_ctl_attr_set *m)
{
	return wire_decode(&wire_ctl_attr_set_msg, in, m);
}

/**
 * wire_ctl_attr_set_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_attr_set_body_decode(const struct wire_header *h,
						struct wire_ctl_attr_set *m)
{
	return wire_body_decode(&wire_ctl_attr_set_msg, h, m);
}

/* A whole ctl-ring-leave message is never longer. */
#define WIRE_CTL_RING_LEAVE_SIZE_MAX 26

extern const struct wire_msg wire_ctl_ring_leave_msg;

/**
 * wire_ctl_ring_leave_encode() - append a whole message: Let the agent's node hand over
 *   its arc and leave the ring
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_ring_leave_encode(const struct wire_ctl_ring_leave *m, struct buf *out)
{
	return wire_encode(&wire_ctl_ring_leave_msg, m, out);
}

/**
 * wire_ctl_ring_leave_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_leave_decode(struct bytes in, struct wire_ctl_ring_leave *m)
{
	return wire_decode(&wire_ctl_ring_leave_msg, in, m);
}

/**
 * wire_ctl_ring_leave_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_leave_body_decode(const struct wire_header *h,
						  struct wire_ctl_ring_leave *m)
{
	return wire_body_decode(&wire_ctl_ring_leave_msg, h, m);
}

/* A whole ctl-ring-leaving message is never longer. */
#define WIRE_CTL_RING_LEAVING_SIZE_MAX 60

extern const struct wire_msg wire_ctl_ring_leaving_msg;

/**
 * wire_ctl_ring_leaving_encode() - append a whole message: How far a node is that leaves
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_ring_leaving_encode(const struct wire_ctl_ring_leaving *m,
					       struct buf *out)
{
	return wire_encode(&wire_ctl_ring_leaving_msg, m, out);
}

/**
 * wire_ctl_ring_leaving_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_leaving_decode(struct bytes in, struct wire_ctl_ring_leaving *m)
{
	return wire_decode(&wire_ctl_ring_leaving_msg, in, m);
}

/**
 * wire_ctl_ring_leaving_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_ring_leaving_body_decode(const struct wire_header *h,
						    struct wire_ctl_ring_leaving *m)
{
	return wire_body_decode(&wire_ctl_ring_leaving_msg, h, m);
}

/* A whole ctl-key-trace message is never longer. */
#define WIRE_CTL_KEY_TRACE_SIZE_MAX 1056

extern const struct wire_msg wire_ctl_key_trace_msg;

/**
 * wire_ctl_key_trace_encode() - append a whole message: What has each replica of a key?
 *   Answered by ctl-key-copy items
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_trace_encode(const struct wire_ctl_key_trace *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_trace_msg, m, out);
}

/**
 * wire_ctl_key_trace_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_trace_decode(struct bytes in, struct wire_ctl_key_trace *m)
{
	return wire_decode(&wire_ctl_key_trace_msg, in, m);
}

/**
 * wire_ctl_key_trace_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_trace_body_decode(const struct wire_header *h,
						 struct wire_ctl_key_trace *m)
{
	return wire_body_decode(&wire_ctl_key_trace_msg, h, m);
}

/* A whole ctl-key-copy message is never longer. */
#define WIRE_CTL_KEY_COPY_SIZE_MAX 177

extern const struct wire_msg wire_ctl_key_copy_msg;

/**
 * wire_ctl_key_copy_encode() - append a whole message: What an owner has of a key
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_copy_encode(const struct wire_ctl_key_copy *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_copy_msg, m, out);
}

/**
 * wire_ctl_key_copy_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_copy_decode(struct bytes in, struct wire_ctl_key_copy *m)
{
	return wire_decode(&wire_ctl_key_copy_msg, in, m);
}

/**
 * wire_ctl_key_copy_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_copy_body_decode(const struct wire_header *h,
						struct wire_ctl_key_copy *m)
{
	return wire_body_decode(&wire_ctl_key_copy_msg, h, m);
}

/* A whole ctl-may message is never longer. */
#define WIRE_CTL_MAY_SIZE_MAX 240

extern const struct wire_msg wire_ctl_may_msg;

/**
 * wire_ctl_may_encode() - append a whole message: May an operator of this machine do
 *   something? Answered by ctl-done: EPERM when the rules of the grid do not allow it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_may_encode(const struct wire_ctl_may *m, struct buf *out)
{
	return wire_encode(&wire_ctl_may_msg, m, out);
}

/**
 * wire_ctl_may_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_may_decode(struct bytes in, struct wire_ctl_may *m)
{
	return wire_decode(&wire_ctl_may_msg, in, m);
}

/**
 * wire_ctl_may_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_may_body_decode(const struct wire_header *h, struct wire_ctl_may *m)
{
	return wire_body_decode(&wire_ctl_may_msg, h, m);
}

/* A whole ctl-packs message is never longer. */
#define WIRE_CTL_PACKS_SIZE_MAX 26

extern const struct wire_msg wire_ctl_packs_msg;

/**
 * wire_ctl_packs_encode() - append a whole message: From now on a packet to this client
 *   may hold several messages, one behind the other
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_packs_encode(const struct wire_ctl_packs *m, struct buf *out)
{
	return wire_encode(&wire_ctl_packs_msg, m, out);
}

/**
 * wire_ctl_packs_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_packs_decode(struct bytes in, struct wire_ctl_packs *m)
{
	return wire_decode(&wire_ctl_packs_msg, in, m);
}

/**
 * wire_ctl_packs_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_packs_body_decode(const struct wire_header *h, struct wire_ctl_packs *m)
{
	return wire_body_decode(&wire_ctl_packs_msg, h, m);
}

/* A whole ctl-key-pin message is never longer. */
#define WIRE_CTL_KEY_PIN_SIZE_MAX 40

extern const struct wire_msg wire_ctl_key_pin_msg;

/**
 * wire_ctl_key_pin_encode() - append a whole message: Have a snapshot of all keys kept
 *   for the next 30 seconds
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_pin_encode(const struct wire_ctl_key_pin *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_pin_msg, m, out);
}

/**
 * wire_ctl_key_pin_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_pin_decode(struct bytes in, struct wire_ctl_key_pin *m)
{
	return wire_decode(&wire_ctl_key_pin_msg, in, m);
}

/**
 * wire_ctl_key_pin_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_pin_body_decode(const struct wire_header *h,
					       struct wire_ctl_key_pin *m)
{
	return wire_body_decode(&wire_ctl_key_pin_msg, h, m);
}

/* A whole ctl-key-pinned message is never longer. */
#define WIRE_CTL_KEY_PINNED_SIZE_MAX 40

extern const struct wire_msg wire_ctl_key_pinned_msg;

/**
 * wire_ctl_key_pinned_encode() - append a whole message: A snapshot can be read
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_key_pinned_encode(const struct wire_ctl_key_pinned *m, struct buf *out)
{
	return wire_encode(&wire_ctl_key_pinned_msg, m, out);
}

/**
 * wire_ctl_key_pinned_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_pinned_decode(struct bytes in, struct wire_ctl_key_pinned *m)
{
	return wire_decode(&wire_ctl_key_pinned_msg, in, m);
}

/**
 * wire_ctl_key_pinned_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_key_pinned_body_decode(const struct wire_header *h,
						  struct wire_ctl_key_pinned *m)
{
	return wire_body_decode(&wire_ctl_key_pinned_msg, h, m);
}

/* A whole ctl-problems message is never longer. */
#define WIRE_CTL_PROBLEMS_SIZE_MAX 26

extern const struct wire_msg wire_ctl_problems_msg;

/**
 * wire_ctl_problems_encode() - append a whole message: Request the current problems of an
 *   agent
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_problems_encode(const struct wire_ctl_problems *m, struct buf *out)
{
	return wire_encode(&wire_ctl_problems_msg, m, out);
}

/**
 * wire_ctl_problems_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_problems_decode(struct bytes in, struct wire_ctl_problems *m)
{
	return wire_decode(&wire_ctl_problems_msg, in, m);
}

/**
 * wire_ctl_problems_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_problems_body_decode(const struct wire_header *h,
						struct wire_ctl_problems *m)
{
	return wire_body_decode(&wire_ctl_problems_msg, h, m);
}

/* A whole ctl-problem message is never longer. */
#define WIRE_CTL_PROBLEM_SIZE_MAX 620

extern const struct wire_msg wire_ctl_problem_msg;

/**
 * wire_ctl_problem_encode() - append a whole message: A problem that an administrator
 *   must see
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_problem_encode(const struct wire_ctl_problem *m, struct buf *out)
{
	return wire_encode(&wire_ctl_problem_msg, m, out);
}

/**
 * wire_ctl_problem_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_problem_decode(struct bytes in, struct wire_ctl_problem *m)
{
	return wire_decode(&wire_ctl_problem_msg, in, m);
}

/**
 * wire_ctl_problem_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_problem_body_decode(const struct wire_header *h,
					       struct wire_ctl_problem *m)
{
	return wire_body_decode(&wire_ctl_problem_msg, h, m);
}

/* A whole ctl-node-remove message is never longer. */
#define WIRE_CTL_NODE_REMOVE_SIZE_MAX 96

extern const struct wire_msg wire_ctl_node_remove_msg;

/**
 * wire_ctl_node_remove_encode() - append a whole message: Retire a member that is down
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_node_remove_encode(const struct wire_ctl_node_remove *m, struct buf *out)
{
	return wire_encode(&wire_ctl_node_remove_msg, m, out);
}

/**
 * wire_ctl_node_remove_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_node_remove_decode(struct bytes in, struct wire_ctl_node_remove *m)
{
	return wire_decode(&wire_ctl_node_remove_msg, in, m);
}

/**
 * wire_ctl_node_remove_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_node_remove_body_decode(const struct wire_header *h,
						   struct wire_ctl_node_remove *m)
{
	return wire_body_decode(&wire_ctl_node_remove_msg, h, m);
}

/* A whole ctl-fragment message is never longer. */
#define WIRE_CTL_FRAGMENT_SIZE_MAX 98356

extern const struct wire_msg wire_ctl_fragment_msg;

/**
 * wire_ctl_fragment_encode() - append a whole message: A part of a message that is longer
 *   than a packet (128 KiB), in either direction
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_fragment_encode(const struct wire_ctl_fragment *m, struct buf *out)
{
	return wire_encode(&wire_ctl_fragment_msg, m, out);
}

/**
 * wire_ctl_fragment_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_fragment_decode(struct bytes in, struct wire_ctl_fragment *m)
{
	return wire_decode(&wire_ctl_fragment_msg, in, m);
}

/**
 * wire_ctl_fragment_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_fragment_body_decode(const struct wire_header *h,
						struct wire_ctl_fragment *m)
{
	return wire_body_decode(&wire_ctl_fragment_msg, h, m);
}

/* A whole ctl-request-pipe message is never longer. */
#define WIRE_CTL_REQUEST_PIPE_SIZE_MAX 26

extern const struct wire_msg wire_ctl_request_pipe_msg;

/**
 * wire_ctl_request_pipe_encode() - append a whole message: Comes with the read end of a
 *   pipe in packet mode
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_request_pipe_encode(const struct wire_ctl_request_pipe *m,
					       struct buf *out)
{
	return wire_encode(&wire_ctl_request_pipe_msg, m, out);
}

/**
 * wire_ctl_request_pipe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_request_pipe_decode(struct bytes in, struct wire_ctl_request_pipe *m)
{
	return wire_decode(&wire_ctl_request_pipe_msg, in, m);
}

/**
 * wire_ctl_request_pipe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_request_pipe_body_decode(const struct wire_header *h,
						    struct wire_ctl_request_pipe *m)
{
	return wire_body_decode(&wire_ctl_request_pipe_msg, h, m);
}

/* A whole ctl-reply-pipe message is never longer. */
#define WIRE_CTL_REPLY_PIPE_SIZE_MAX 26

extern const struct wire_msg wire_ctl_reply_pipe_msg;

/**
 * wire_ctl_reply_pipe_encode() - append a whole message: Comes with the write end of a
 *   pipe
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_ctl_reply_pipe_encode(const struct wire_ctl_reply_pipe *m, struct buf *out)
{
	return wire_encode(&wire_ctl_reply_pipe_msg, m, out);
}

/**
 * wire_ctl_reply_pipe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_reply_pipe_decode(struct bytes in, struct wire_ctl_reply_pipe *m)
{
	return wire_decode(&wire_ctl_reply_pipe_msg, in, m);
}

/**
 * wire_ctl_reply_pipe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_ctl_reply_pipe_body_decode(const struct wire_header *h,
						  struct wire_ctl_reply_pipe *m)
{
	return wire_body_decode(&wire_ctl_reply_pipe_msg, h, m);
}

#endif
