/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/reconfigure.yaml
 * by scripts/gen.
 *
 * Changing the replica count of a running grid.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_RECONFIGURE_H
#define _XOS_COMMON_WIRE_GENERATED_RECONFIGURE_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>

/**
 * enum wire_reconfigure_step - The steps of a change, in order
 * @WIRE_RECONFIGURE_STEP_NONE: Take no part, or no longer; the change is cancelled.
 * @WIRE_RECONFIGURE_STEP_CHECK: Report a ticket.
 * @WIRE_RECONFIGURE_STEP_PREPARE: Finish transfers; a node that changes its class hands
 *   over its arc.
 * @WIRE_RECONFIGURE_STEP_FREEZE: Allow no transfer, takeover or collection.
 * @WIRE_RECONFIGURE_STEP_COPY: Merge the items of a majority of the old classes.
 * @WIRE_RECONFIGURE_STEP_PAUSE: Begin no commit.
 * @WIRE_RECONFIGURE_STEP_FENCE: Cast no vote, and wait until the open votes are decided.
 * @WIRE_RECONFIGURE_STEP_SEAL: Durably stop serving, and merge the last changes.
 * @WIRE_RECONFIGURE_STEP_RESUME: Serve under the new count.
 */
enum wire_reconfigure_step {
	WIRE_RECONFIGURE_STEP_NONE = 0,
	WIRE_RECONFIGURE_STEP_CHECK = 1,
	WIRE_RECONFIGURE_STEP_PREPARE = 2,
	WIRE_RECONFIGURE_STEP_FREEZE = 3,
	WIRE_RECONFIGURE_STEP_COPY = 4,
	WIRE_RECONFIGURE_STEP_PAUSE = 5,
	WIRE_RECONFIGURE_STEP_FENCE = 6,
	WIRE_RECONFIGURE_STEP_SEAL = 7,
	WIRE_RECONFIGURE_STEP_RESUME = 8,
};

/**
 * wire_reconfigure_step_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_reconfigure_step_name(uint64_t value);

/**
 * enum wire_reconfigure_role - What a node does during a change
 * @WIRE_RECONFIGURE_ROLE_OWNER: It keeps its arc until the commit.
 * @WIRE_RECONFIGURE_ROLE_LEARNER: It hands over its arc and copies a new class.
 * @WIRE_RECONFIGURE_ROLE_SPARE: It hands over its arc, because a learner runs on its
 *   machine.
 */
enum wire_reconfigure_role {
	WIRE_RECONFIGURE_ROLE_OWNER = 0,
	WIRE_RECONFIGURE_ROLE_LEARNER = 1,
	WIRE_RECONFIGURE_ROLE_SPARE = 2,
};

/**
 * wire_reconfigure_role_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_reconfigure_role_name(uint64_t value);

#define WIRE_RECONFIGURE_PLAN_HEADS_COUNT_MAX 7

/**
 * struct wire_reconfigure_plan - One attempt to change the count
 * @change: Its random identifier (1 to 18446744073709551615)
 * @replicas: The new count (1 to 7)
 * @epoch: Epoch of all arcs after the commit
 * @recovered: For the grid record
 * @rtt_ms: Longest round trip from the change coordinator
 * @heads: The first node of each old and new class (at most 7 elements)
 */
struct wire_reconfigure_plan {
	uint64_t change;
	uint8_t replicas;
	uint64_t epoch;
	uint64_t recovered;
	uint16_t rtt_ms;
	struct wire_node_list heads;
};

extern const struct wire_set wire_reconfigure_plan_set;

#define WIRE_RECONFIGURE_STORED_RECORD_LEN_MAX 30

/**
 * struct wire_reconfigure_stored - Stored - the part of ring-record that concerns the
 *   replica count
 * @record: The grid record (at most 30 bytes)
 * @plan: The change for which the node is sealed
 * @role: Its role in that change (enum wire_reconfigure_role)
 * @class: The class of a learner (0 to 6)
 * @promised: Highest ballot promised
 * @accepted: Highest ballot accepted, or 0
 * @commit: That ballot commits the change
 * @has_plan: is @plan there?
 */
struct wire_reconfigure_stored {
	struct bytes record;
	struct wire_reconfigure_plan plan;
	uint8_t role;
	uint8_t class;
	uint64_t promised;
	uint64_t accepted;
	bool commit;
	bool has_plan;
};

extern const struct wire_set wire_reconfigure_stored_set;

/**
 * struct wire_reconfigure_notice - Carries the sender's grid record to a node of another
 *   generation
 * @grid: Identity of the grid
 */
struct wire_reconfigure_notice {
	uint64_t grid;
};

extern const struct wire_set wire_reconfigure_notice_set;

/**
 * struct wire_reconfigure_request - From the change coordinator, repeated as a heartbeat
 * @grid: Identity of the grid
 * @plan: As far as it is known
 * @step: The current step (enum wire_reconfigure_step)
 * @ticket: From the receiver's first report
 * @role: The receiver's role (enum wire_reconfigure_role)
 * @class: The class of a learner (0 to 6)
 */
struct wire_reconfigure_request {
	uint64_t grid;
	struct wire_reconfigure_plan plan;
	uint8_t step;
	uint64_t ticket;
	uint8_t role;
	uint8_t class;
};

extern const struct wire_set wire_reconfigure_request_set;

/**
 * struct wire_reconfigure_report - The response to reconfigure-request; also sent when a
 *   step is complete
 * @change: From the plan
 * @completed: The last step completed; none if the node takes no part (enum
 *   wire_reconfigure_step)
 * @ticket: Changes when the node restarts or withdraws
 * @epoch: Highest epoch of its arc and its horizon
 * @recovered: Highest counter among its votes that recovery has committed
 * @copied: Items that it has received
 */
struct wire_reconfigure_report {
	uint64_t change;
	uint8_t completed;
	uint64_t ticket;
	uint64_t epoch;
	uint64_t recovered;
	uint64_t copied;
};

extern const struct wire_set wire_reconfigure_report_set;

#define WIRE_RECONFIGURE_PULL_CURSOR_LEN_MAX 1024

/**
 * struct wire_reconfigure_pull - Request a page of items, or the items that have changed
 * @change: From the plan
 * @query_id: Returned in the response
 * @range: A part of the receiver's arc
 * @cursor: First key that is not copied yet; absent if all are (at most 1024 bytes)
 * @position: In the receiver's log of changes; absent at first
 * @page: Send the page at the cursor
 * @has_cursor: is @cursor there?
 * @has_position: is @position there?
 */
struct wire_reconfigure_pull {
	uint64_t change;
	uint64_t query_id;
	struct wire_ring_arc range;
	struct bytes cursor;
	uint64_t position;
	bool page;
	bool has_cursor;
	bool has_position;
};

extern const struct wire_set wire_reconfigure_pull_set;

#define WIRE_RECONFIGURE_ITEMS_ITEMS_COUNT_MAX 1024
#define WIRE_RECONFIGURE_ITEMS_CURSOR_LEN_MAX  1024
#define WIRE_RECONFIGURE_ITEMS_HORIZON_LEN_MAX 256

/**
 * struct wire_reconfigure_items - The response to reconfigure-pull
 * @query_id: From the request
 * @items: Current records (at most 1024 elements)
 * @cursor: For the next request (at most 1024 bytes)
 * @position: For the next request
 * @horizon: The sender's collection horizon (at most 256 bytes)
 * @pending: The log continues after that position
 * @sealed: The log gets no further entries
 * @has_cursor: is @cursor there?
 */
struct wire_reconfigure_items {
	uint64_t query_id;
	struct wire_ring_item_list items;
	struct bytes cursor;
	uint64_t position;
	struct bytes horizon;
	bool pending;
	bool sealed;
	bool has_cursor;
};

extern const struct wire_set wire_reconfigure_items_set;

/**
 * struct wire_reconfigure_ballot - Paxos for the outcome of a change; only a sealed node
 *   sends it
 * @grid: Identity of the grid
 * @change: From the plan
 * @ballot: Ballot 1 belongs to the change coordinator
 * @accept: The second phase
 * @commit: Its value
 */
struct wire_reconfigure_ballot {
	uint64_t grid;
	uint64_t change;
	uint64_t ballot;
	bool accept;
	bool commit;
};

extern const struct wire_set wire_reconfigure_ballot_set;

/**
 * struct wire_reconfigure_vote - The durable state of an acceptor
 * @change: From the request
 * @promised: Highest ballot promised
 * @accepted: Highest ballot accepted, or 0
 * @commit: That ballot commits the change
 * @cancelled: The sender knows that the change cannot commit
 */
struct wire_reconfigure_vote {
	uint64_t change;
	uint64_t promised;
	uint64_t accepted;
	bool commit;
	bool cancelled;
};

extern const struct wire_set wire_reconfigure_vote_set;

/**
 * struct wire_reconfigure_command - On the control socket of xosd
 * @seq: Number of the request
 * @replicas: The count to change to; absent to query (1 to 7)
 * @has_replicas: is @replicas there?
 */
struct wire_reconfigure_command {
	uint32_t seq;
	uint8_t replicas;
	bool has_replicas;
};

extern const struct wire_set wire_reconfigure_command_set;

#define WIRE_RECONFIGURE_STATE_TEXT_LEN_MAX 511

/**
 * struct wire_reconfigure_state - The replica count, and the last change that this node
 *   has coordinated
 * @seq: Number of the request
 * @replicas: The current count; 0 if it is not known
 * @generation: Changes since the grid was founded
 * @target: The count that is being changed to, or 0
 * @text: The progress, or why the change has failed (at most 511 bytes, UTF-8)
 */
struct wire_reconfigure_state {
	uint32_t seq;
	uint8_t replicas;
	uint32_t generation;
	uint8_t target;
	struct bytes text;
};

extern const struct wire_set wire_reconfigure_state_set;

/* A whole reconfigure-notice message is never longer. */
#define WIRE_RECONFIGURE_NOTICE_SIZE_MAX 30

extern const struct wire_msg wire_reconfigure_notice_msg;

/**
 * wire_reconfigure_notice_encode() - append a whole message: Carries the sender's grid
 *   record to a node of another generation
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_notice_encode(const struct wire_reconfigure_notice *m,
						 struct buf *out)
{
	return wire_encode(&wire_reconfigure_notice_msg, m, out);
}

/**
 * wire_reconfigure_notice_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_notice_decode(struct bytes in, struct wire_reconfigure_notice *m)
{
	return wire_decode(&wire_reconfigure_notice_msg, in, m);
}

/**
 * wire_reconfigure_notice_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_notice_body_decode(const struct wire_header *h,
						      struct wire_reconfigure_notice *m)
{
	return wire_body_decode(&wire_reconfigure_notice_msg, h, m);
}

/* A whole reconfigure-request message is never longer. */
#define WIRE_RECONFIGURE_REQUEST_SIZE_MAX 492

extern const struct wire_msg wire_reconfigure_request_msg;

/**
 * wire_reconfigure_request_encode() - append a whole message: From the change
 *   coordinator, repeated as a heartbeat
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_request_encode(const struct wire_reconfigure_request *m,
						  struct buf *out)
{
	return wire_encode(&wire_reconfigure_request_msg, m, out);
}

/**
 * wire_reconfigure_request_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_request_decode(struct bytes in,
						  struct wire_reconfigure_request *m)
{
	return wire_decode(&wire_reconfigure_request_msg, in, m);
}

/**
 * wire_reconfigure_request_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_request_body_decode(const struct wire_header *h,
						       struct wire_reconfigure_request *m)
{
	return wire_body_decode(&wire_reconfigure_request_msg, h, m);
}

/* A whole reconfigure-report message is never longer. */
#define WIRE_RECONFIGURE_REPORT_SIZE_MAX 93

extern const struct wire_msg wire_reconfigure_report_msg;

/**
 * wire_reconfigure_report_encode() - append a whole message: The response to
 *   reconfigure-request; also sent when a step is complete
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_report_encode(const struct wire_reconfigure_report *m,
						 struct buf *out)
{
	return wire_encode(&wire_reconfigure_report_msg, m, out);
}

/**
 * wire_reconfigure_report_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_report_decode(struct bytes in, struct wire_reconfigure_report *m)
{
	return wire_decode(&wire_reconfigure_report_msg, in, m);
}

/**
 * wire_reconfigure_report_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_report_body_decode(const struct wire_header *h,
						      struct wire_reconfigure_report *m)
{
	return wire_body_decode(&wire_reconfigure_report_msg, h, m);
}

/* A whole reconfigure-pull message is never longer. */
#define WIRE_RECONFIGURE_PULL_SIZE_MAX 3181

extern const struct wire_msg wire_reconfigure_pull_msg;

/**
 * wire_reconfigure_pull_encode() - append a whole message: Request a page of items, or
 *   the items that have changed
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_pull_encode(const struct wire_reconfigure_pull *m,
					       struct buf *out)
{
	return wire_encode(&wire_reconfigure_pull_msg, m, out);
}

/**
 * wire_reconfigure_pull_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_pull_decode(struct bytes in, struct wire_reconfigure_pull *m)
{
	return wire_decode(&wire_reconfigure_pull_msg, in, m);
}

/**
 * wire_reconfigure_pull_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_pull_body_decode(const struct wire_header *h,
						    struct wire_reconfigure_pull *m)
{
	return wire_body_decode(&wire_reconfigure_pull_msg, h, m);
}

/* A whole reconfigure-items message is never longer. */
#define WIRE_RECONFIGURE_ITEMS_SIZE_MAX 1048576

extern const struct wire_msg wire_reconfigure_items_msg;

/**
 * wire_reconfigure_items_encode() - append a whole message: The response to
 *   reconfigure-pull
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_items_encode(const struct wire_reconfigure_items *m,
						struct buf *out)
{
	return wire_encode(&wire_reconfigure_items_msg, m, out);
}

/**
 * wire_reconfigure_items_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_items_decode(struct bytes in, struct wire_reconfigure_items *m)
{
	return wire_decode(&wire_reconfigure_items_msg, in, m);
}

/**
 * wire_reconfigure_items_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_items_body_decode(const struct wire_header *h,
						     struct wire_reconfigure_items *m)
{
	return wire_body_decode(&wire_reconfigure_items_msg, h, m);
}

/* A whole reconfigure-ballot message is never longer. */
#define WIRE_RECONFIGURE_BALLOT_SIZE_MAX 70

extern const struct wire_msg wire_reconfigure_ballot_msg;

/**
 * wire_reconfigure_ballot_encode() - append a whole message: Paxos for the outcome of a
 *   change; only a sealed node sends it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_ballot_encode(const struct wire_reconfigure_ballot *m,
						 struct buf *out)
{
	return wire_encode(&wire_reconfigure_ballot_msg, m, out);
}

/**
 * wire_reconfigure_ballot_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_ballot_decode(struct bytes in, struct wire_reconfigure_ballot *m)
{
	return wire_decode(&wire_reconfigure_ballot_msg, in, m);
}

/**
 * wire_reconfigure_ballot_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_ballot_body_decode(const struct wire_header *h,
						      struct wire_reconfigure_ballot *m)
{
	return wire_body_decode(&wire_reconfigure_ballot_msg, h, m);
}

/* A whole reconfigure-vote message is never longer. */
#define WIRE_RECONFIGURE_VOTE_SIZE_MAX 70

extern const struct wire_msg wire_reconfigure_vote_msg;

/**
 * wire_reconfigure_vote_encode() - append a whole message: The durable state of an
 *   acceptor
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_vote_encode(const struct wire_reconfigure_vote *m,
					       struct buf *out)
{
	return wire_encode(&wire_reconfigure_vote_msg, m, out);
}

/**
 * wire_reconfigure_vote_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_vote_decode(struct bytes in, struct wire_reconfigure_vote *m)
{
	return wire_decode(&wire_reconfigure_vote_msg, in, m);
}

/**
 * wire_reconfigure_vote_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_vote_body_decode(const struct wire_header *h,
						    struct wire_reconfigure_vote *m)
{
	return wire_body_decode(&wire_reconfigure_vote_msg, h, m);
}

/* A whole reconfigure-command message is never longer. */
#define WIRE_RECONFIGURE_COMMAND_SIZE_MAX 33

extern const struct wire_msg wire_reconfigure_command_msg;

/**
 * wire_reconfigure_command_encode() - append a whole message: On the control socket of
 *   xosd
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_command_encode(const struct wire_reconfigure_command *m,
						  struct buf *out)
{
	return wire_encode(&wire_reconfigure_command_msg, m, out);
}

/**
 * wire_reconfigure_command_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_command_decode(struct bytes in,
						  struct wire_reconfigure_command *m)
{
	return wire_decode(&wire_reconfigure_command_msg, in, m);
}

/**
 * wire_reconfigure_command_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_command_body_decode(const struct wire_header *h,
						       struct wire_reconfigure_command *m)
{
	return wire_body_decode(&wire_reconfigure_command_msg, h, m);
}

/* A whole reconfigure-state message is never longer. */
#define WIRE_RECONFIGURE_STATE_SIZE_MAX 567

extern const struct wire_msg wire_reconfigure_state_msg;

/**
 * wire_reconfigure_state_encode() - append a whole message: The replica count, and the
 *   last change that this node has coordinated
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_reconfigure_state_encode(const struct wire_reconfigure_state *m,
						struct buf *out)
{
	return wire_encode(&wire_reconfigure_state_msg, m, out);
}

/**
 * wire_reconfigure_state_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_state_decode(struct bytes in, struct wire_reconfigure_state *m)
{
	return wire_decode(&wire_reconfigure_state_msg, in, m);
}

/**
 * wire_reconfigure_state_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_reconfigure_state_body_decode(const struct wire_header *h,
						     struct wire_reconfigure_state *m)
{
	return wire_body_decode(&wire_reconfigure_state_msg, h, m);
}

#endif
