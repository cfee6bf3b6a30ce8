/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/vnode.yaml
 * by scripts/gen.
 *
 * Virtual nodes. Entries of their logs (vn-spec to vn-done), which are also what a
 * snapshot begins with, and what the vnoded of different machines say to each other
 * (vn-ask and what follows), on streams.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_VNODE_H
#define _XOS_COMMON_WIRE_GENERATED_VNODE_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/vnhost.h>

/* Longest name of a virtual node, in bytes. */
#define WIRE_VN_NAME_MAX 63

/* Most requests in one vn-done. */
#define WIRE_VN_DONE_MAX 512

/* Most replicas of a virtual node. */
#define WIRE_VN_MEMBERS_MAX 7

/*
 * First revision of the execution rules that agents announce. Revision 1 is implied where
 * none is sent. Revision 2 applies to the requests of a group that are ordered after its
 * secret.
 */
#define WIRE_VN_REVISION 2

/*
 * Latest revision that this version implements. Revision 3 applies to the requests after
 * a vn-revise.
 */
#define WIRE_VN_REVISION_MAX 3

/**
 * enum wire_vn_policy - Which replicas do the work
 * @WIRE_VN_POLICY_ACTIVE: All of them, each request.
 * @WIRE_VN_POLICY_WARM: The leader; the others have a process with an older state and go
 *   on from it.
 * @WIRE_VN_POLICY_COLD: The leader; the others have a snapshot and the log, no process.
 * @WIRE_VN_POLICY_SEMI_ACTIVE: All of them; what a request sees of clocks and chance the
 *   leader decides.
 * @WIRE_VN_POLICY_HOT: The leader; the others take over what its requests changed.
 * @WIRE_VN_POLICY_PROGRAM: The leader runs an unmodified program; the others store its
 *   volume.
 */
enum wire_vn_policy {
	WIRE_VN_POLICY_ACTIVE = 0,
	WIRE_VN_POLICY_WARM = 1,
	WIRE_VN_POLICY_COLD = 2,
	WIRE_VN_POLICY_SEMI_ACTIVE = 3,
	WIRE_VN_POLICY_HOT = 4,
	WIRE_VN_POLICY_PROGRAM = 5,
};

/**
 * wire_vn_policy_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_vn_policy_name(uint64_t value);

/**
 * enum wire_vn_result - What became of a call
 * @WIRE_VN_RESULT_OK: The service did it; its error stands beside.
 * @WIRE_VN_RESULT_FAILED: The service crashed or hung; the request was skipped at every
 *   replica.
 * @WIRE_VN_RESULT_NOT_LEADER: Nothing was done; another replica leads, or none.
 * @WIRE_VN_RESULT_UNKNOWN: It may have been done, or may still be; ask again with the
 *   same session and number.
 * @WIRE_VN_RESULT_BUSY: Nothing was done; over a limit.
 * @WIRE_VN_RESULT_NO_SESSION: There is no such session any more.
 * @WIRE_VN_RESULT_BAD: Nothing was done; the number does not follow, or the arguments are
 *   too long.
 * @WIRE_VN_RESULT_NO_GROUP: There is no such virtual node.
 * @WIRE_VN_RESULT_CHANGES: Nothing was done; the service does not say that the operation
 *   changes nothing.
 */
enum wire_vn_result {
	WIRE_VN_RESULT_OK = 0,
	WIRE_VN_RESULT_FAILED = 1,
	WIRE_VN_RESULT_NOT_LEADER = 2,
	WIRE_VN_RESULT_UNKNOWN = 3,
	WIRE_VN_RESULT_BUSY = 4,
	WIRE_VN_RESULT_NO_SESSION = 5,
	WIRE_VN_RESULT_BAD = 6,
	WIRE_VN_RESULT_NO_GROUP = 7,
	WIRE_VN_RESULT_CHANGES = 8,
};

/**
 * wire_vn_result_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_vn_result_name(uint64_t value);

/**
 * struct wire_vn_member - A replica
 * @id: Identity of its vnoded
 * @addr: Where it listens
 * @tag: Identity of the replica
 */
struct wire_vn_member {
	struct xos_id id;
	struct xos_addr addr;
	uint64_t tag;
};

extern const struct wire_set wire_vn_member_set;

/**
 * struct wire_vn_member_list - list of struct wire_vn_member
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_vn_member_list {
	const struct wire_vn_member *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_vn_member_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_vn_member_list_next(const struct wire_vn_member_list *l, size_t *pos,
					    struct wire_vn_member *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_vn_member_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_VN_ABOUT_NAME_LEN_MAX   63
#define WIRE_VN_ABOUT_PATH_LEN_MAX   1024
#define WIRE_VN_ABOUT_CONFIG_LEN_MAX 4096

/**
 * struct wire_vn_about - What a virtual node is
 * @name: Its name (1 to 63 bytes, UTF-8)
 * @path: File of the service (1 to 1024 bytes, UTF-8)
 * @config: Text that the service is started with (at most 4096 bytes, UTF-8)
 * @policy: Which replicas do the work (enum wire_vn_policy)
 * @scheduler: enum vsched_kind
 * @time_max_ms: Milliseconds that a request may take, 0 for any number
 * @memory_max: Bytes that a request may allocate, 0 for any number
 * @fresh_entropy: Each start of the service draws new random bytes. Needs the policy hot
 *   and revision 3
 */
struct wire_vn_about {
	struct bytes name;
	struct bytes path;
	struct bytes config;
	uint32_t policy;
	uint32_t scheduler;
	uint64_t time_max_ms;
	uint64_t memory_max;
	bool fresh_entropy;
};

extern const struct wire_set wire_vn_about_set;

#define WIRE_VN_SPEC_SECRET_LEN_MAX 32

/**
 * struct wire_vn_spec - Entry - what the virtual node is; the first one counts
 * @about: All of it
 * @secret: Key of the random number generator of the group (32 bytes)
 * @secret_since: Log index after which the secret applies; 0 or absent: from the start
 * @revision3_since: Log index after which revision 3 applies; 0: from the start; absent:
 *   not yet
 * @has_secret: is @secret there?
 * @has_secret_since: is @secret_since there?
 * @has_revision3_since: is @revision3_since there?
 */
struct wire_vn_spec {
	struct wire_vn_about about;
	struct bytes secret;
	uint64_t secret_since;
	uint64_t revision3_since;
	bool has_secret;
	bool has_secret_since;
	bool has_revision3_since;
};

extern const struct wire_set wire_vn_spec_set;

#define WIRE_VN_REQUEST_OPERATION_LEN_MAX 64
#define WIRE_VN_REQUEST_ARGS_LEN_MAX	  65536
#define WIRE_VN_REQUEST_CALLERS_COUNT_MAX 8
#define WIRE_VN_REQUEST_HTTP_LEN_MAX	  33792

/**
 * struct wire_vn_request - Entry - a request
 * @ticket: Known to the vnoded that ordered it
 * @operation: What to do (1 to 64 bytes, UTF-8)
 * @args: Arguments (at most 65536 bytes)
 * @callers: Nested calls that it is made below, the outermost first; the last one is its
 *   identity (at most 8 elements)
 * @ended_before: Requests of its caller's log before this one call no more
 * @http: A vh-http if the request came over HTTP (at most 33792 bytes)
 * @upload: The arguments are the vn-piece entries with this identifier
 * @length: Total length of these pieces
 * @has_ended_before: is @ended_before there?
 * @has_http: is @http there?
 * @has_upload: is @upload there?
 * @has_length: is @length there?
 */
struct wire_vn_request {
	uint64_t ticket;
	struct bytes operation;
	struct bytes args;
	struct wire_vh_caller_list callers;
	uint64_t ended_before;
	struct bytes http;
	uint64_t upload;
	uint32_t length;
	bool has_ended_before;
	bool has_http;
	bool has_upload;
	bool has_length;
};

extern const struct wire_set wire_vn_request_set;

/**
 * struct wire_vn_wake - Entry - the time of a waiting thread is up
 * @index: Place of its request in the log
 * @thread: Name of the thread
 * @wait: Number of its wait
 */
struct wire_vn_wake {
	uint64_t index;
	uint64_t thread;
	uint32_t wait;
};

extern const struct wire_set wire_vn_wake_set;

#define WIRE_VN_DECISIONS_MUTEXES_COUNT_MAX  1024
#define WIRE_VN_DECISIONS_THREADS_COUNT_MAX  1024
#define WIRE_VN_DECISIONS_REQUESTS_COUNT_MAX 1024
#define WIRE_VN_DECISIONS_VALUES_COUNT_MAX   1024

/**
 * struct wire_vn_decisions - Entry - who got which mutex (LSA) or which value
 *   (semi-active), in this order
 * @since: Index of the last vn-switch before them, 0 for none
 * @mutexes: Names of the mutexes, 0 for a value (at most 1024 elements)
 * @threads: Names of the threads (at most 1024 elements)
 * @requests: Places of their requests in the log (at most 1024 elements)
 * @values: The values, one for each mutex that is 0 (at most 1024 elements)
 */
struct wire_vn_decisions {
	uint64_t since;
	struct wire_u64_list mutexes;
	struct wire_u64_list threads;
	struct wire_u64_list requests;
	struct wire_u64_list values;
};

extern const struct wire_set wire_vn_decisions_set;

/**
 * struct wire_vn_noop - Entry - empty requests (PDS)
 * @since: Index of the last vn-switch before them, 0 for none
 * @count: How many (0 to 64)
 */
struct wire_vn_noop {
	uint64_t since;
	uint32_t count;
};

extern const struct wire_set wire_vn_noop_set;

/**
 * struct wire_vn_skip - Entry - a request crashed or hung; it counts up to here and no
 *   further
 * @index: Its place in the log
 * @cut: Operations that it still does, 0 for none of it
 * @checked: The leader knows that no reply was sent, and skips the request only once. A
 *   replica whose snapshot contains the request must be rebuilt
 */
struct wire_vn_skip {
	uint64_t index;
	uint32_t cut;
	bool checked;
};

extern const struct wire_set wire_vn_skip_set;

#define WIRE_VN_SWITCH_PATH_LEN_MAX 1024

/**
 * struct wire_vn_switch - Entry - another policy, scheduler or file of the service, when
 *   what was ordered before has ended
 * @policy: Which replicas do the work (enum wire_vn_policy)
 * @scheduler: enum vsched_kind
 * @path: File of the service from here on; without it the same as before (1 to 1024
 *   bytes, UTF-8)
 * @fresh_entropy: As in vn-about, 0 or 1; absent: unchanged. Hosts are restarted with
 *   their state (0 to 1)
 * @has_path: is @path there?
 * @has_fresh_entropy: is @fresh_entropy there?
 */
struct wire_vn_switch {
	uint32_t policy;
	uint32_t scheduler;
	struct bytes path;
	uint8_t fresh_entropy;
	bool has_path;
	bool has_fresh_entropy;
};

extern const struct wire_set wire_vn_switch_set;

#define WIRE_VN_DONE_INDEXES_COUNT_MAX	512
#define WIRE_VN_DONE_HASHES_COUNT_MAX	512
#define WIRE_VN_DONE_EFFECTS_COUNT_MAX	512
#define WIRE_VN_DONE_WITHHELD_COUNT_MAX 512

/**
 * struct wire_vn_done - Entry - what the leader's replica answered; a replica that
 *   answers otherwise is rebuilt
 * @indexes: Places in the log (at most 512 elements)
 * @hashes: Hashes of the replies (at most 512 elements)
 * @effects: Hashes of grants and state, as in vh-reply (at most 512 elements)
 * @withheld: Requests whose reply has not been sent, and will be only after a vn-done
 *   makes them final. Any leader may skip them until then (at most 512 elements)
 * @final_below: All requests below this index are final, as are those in indexes: they
 *   are never skipped
 * @has_final_below: is @final_below there?
 */
struct wire_vn_done {
	struct wire_u64_list indexes;
	struct wire_u64_list hashes;
	struct wire_u64_list effects;
	struct wire_u64_list withheld;
	uint64_t final_below;
	bool has_final_below;
};

extern const struct wire_set wire_vn_done_set;

#define WIRE_VN_UPDATE_OUTCOMES_COUNT_MAX 256
#define WIRE_VN_UPDATE_CHANGE_LEN_MAX	  65536

/**
 * struct wire_vn_update - Entry - a piece of what requests came to and changed (hot)
 * @maker: Identity of the host that did them
 * @piece: Number of the piece in the update
 * @last: It is the last piece; the update counts if none of its requests has an outcome
 *   yet
 * @outcomes: What requests came to (at most 256 elements)
 * @change: Bytes of what they changed (at most 65536 bytes)
 */
struct wire_vn_update {
	uint64_t maker;
	uint32_t piece;
	bool last;
	struct wire_vh_outcome_list outcomes;
	struct bytes change;
};

extern const struct wire_set wire_vn_update_set;

#define WIRE_VN_PENDING_ENTRY_LEN_MAX 102400

/**
 * struct wire_vn_pending - In a snapshot - a request behind which the snapshot is, and
 *   that has no outcome yet (hot)
 * @index: Its place in the log
 * @time_ns: Time of the log when it was ordered
 * @session: Session of the client, 0 for none
 * @number: Number of the request in its session
 * @entry: The vn-request (at most 102400 bytes)
 */
struct wire_vn_pending {
	uint64_t index;
	uint64_t time_ns;
	uint64_t session;
	uint64_t number;
	struct bytes entry;
};

extern const struct wire_set wire_vn_pending_set;

#define WIRE_VN_REPLY_DATA_LEN_MAX 61440

/**
 * struct wire_vn_reply - What a session remembers of a request
 * @result: What became of it (enum wire_vn_result)
 * @error: 0 or an errno of the service
 * @data: Reply. Empty if it is longer: it then follows the message, and is not remembered
 *   (at most 61440 bytes)
 */
struct wire_vn_reply {
	uint32_t result;
	uint32_t error;
	struct bytes data;
};

extern const struct wire_set wire_vn_reply_set;

#define WIRE_VN_ASK_NAME_LEN_MAX 63

/**
 * struct wire_vn_ask - Whoever creates a virtual node asks a vnoded to take part
 * @group: Identity of the group
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 */
struct wire_vn_ask {
	uint64_t group;
	struct bytes name;
};

extern const struct wire_set wire_vn_ask_set;

/**
 * struct wire_vn_offer - A vnoded will take part
 * @group: Identity of the group
 * @tag: Identity of its replica; 0: it will not
 * @revision: The vn-revision-max of the sender
 * @has_revision: is @revision there?
 */
struct wire_vn_offer {
	uint64_t group;
	uint64_t tag;
	uint32_t revision;
	bool has_revision;
};

extern const struct wire_set wire_vn_offer_set;

#define WIRE_VN_FOUND_MEMBERS_COUNT_MAX 7

/**
 * struct wire_vn_found - Found the group
 * @group: Identity of the group
 * @about: What it is
 * @members: Its replicas (at most 7 elements)
 * @revision: The lowest vn-revision-max among the members
 * @has_revision: is @revision there?
 */
struct wire_vn_found {
	uint64_t group;
	struct wire_vn_about about;
	struct wire_vn_member_list members;
	uint32_t revision;
	bool has_revision;
};

extern const struct wire_set wire_vn_found_set;

/**
 * struct wire_vn_founded - The replica is there
 * @group: Identity of the group
 * @error: 0 or an errno
 */
struct wire_vn_founded {
	uint64_t group;
	uint32_t error;
};

extern const struct wire_set wire_vn_founded_set;

#define WIRE_VN_CALL_OPERATION_LEN_MAX 64
#define WIRE_VN_CALL_ARGS_LEN_MAX      65536
#define WIRE_VN_CALL_CALLERS_COUNT_MAX 8
#define WIRE_VN_CALL_HTTP_LEN_MAX      33792

/**
 * struct wire_vn_call - A request of a client, sent on to the leader
 * @ticket: Number of the call at its sender
 * @group: Identity of the group
 * @kind: 0 a request, 1 a new session, 2 an entry of the container, 3 a vn-change, 4 a
 *   request if its operation changes nothing, 5 a request that only revision 2 can
 *   execute, 6 the body of a prog-request
 * @session: Session, 0 for none
 * @number: Number of the request in its session
 * @operation: What to do (at most 64 bytes, UTF-8)
 * @args: Arguments, or the entry (at most 65536 bytes)
 * @callers: As of vn-request (at most 8 elements)
 * @ended_before: As of vn-request
 * @http: As of vn-request (at most 33792 bytes)
 * @length: Length of the arguments if args is only their start. The receiver gets the
 *   rest with vn-fetch
 * @relay: The sender has no replica, so the receiver forwards the call to the leader. The
 *   value is a log index from before the first attempt
 * @repeated: An earlier attempt to relay the call may have been executed
 * @has_ended_before: is @ended_before there?
 * @has_http: is @http there?
 * @has_length: is @length there?
 * @has_relay: is @relay there?
 */
struct wire_vn_call {
	uint64_t ticket;
	uint64_t group;
	uint32_t kind;
	uint64_t session;
	uint64_t number;
	struct bytes operation;
	struct bytes args;
	struct wire_vh_caller_list callers;
	uint64_t ended_before;
	struct bytes http;
	uint32_t length;
	uint64_t relay;
	bool repeated;
	bool has_ended_before;
	bool has_http;
	bool has_length;
	bool has_relay;
};

extern const struct wire_set wire_vn_call_set;

#define WIRE_VN_ANSWER_DATA_LEN_MAX 61440

/**
 * struct wire_vn_answer - What became of a vn-call
 * @ticket: Number of the call at its sender
 * @index: Place in the log, or the session; 0 without
 * @result: What became of it (enum wire_vn_result)
 * @error: 0 or an errno of the service
 * @data: Reply (at most 61440 bytes)
 * @length: Length of the reply if data is only its start. The receiver gets the rest with
 *   vn-fetch
 * @has_length: is @length there?
 */
struct wire_vn_answer {
	uint64_t ticket;
	uint64_t index;
	uint32_t result;
	uint32_t error;
	struct bytes data;
	uint32_t length;
	bool has_length;
};

extern const struct wire_set wire_vn_answer_set;

/**
 * struct wire_vn_change - Content of a vn-call - change the replicas
 * @add: Where the vnoded of a new replica listens
 * @remove: Where the vnoded of a replica listens that goes
 * @has_add: is @add there?
 * @has_remove: is @remove there?
 */
struct wire_vn_change {
	struct xos_addr add;
	struct xos_addr remove;
	bool has_add;
	bool has_remove;
};

extern const struct wire_set wire_vn_change_set;

#define WIRE_VN_JOIN_NAME_LEN_MAX 63

/**
 * struct wire_vn_join - The leader asks a vnoded to make an empty replica
 * @group: Identity of the group
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 */
struct wire_vn_join {
	uint64_t group;
	struct bytes name;
};

extern const struct wire_set wire_vn_join_set;

/**
 * struct wire_vn_joined - The empty replica is there, also when it was before
 * @group: Identity of the group
 * @tag: Identity of the replica
 * @error: 0 or an errno
 * @revision: The vn-revision-max of the sender
 * @has_revision: is @revision there?
 */
struct wire_vn_joined {
	uint64_t group;
	uint64_t tag;
	uint32_t error;
	uint32_t revision;
	bool has_revision;
};

extern const struct wire_set wire_vn_joined_set;

/**
 * struct wire_vn_leave - A replica is no member any more, which is committed; it can be
 *   deleted
 * @group: Identity of the group
 * @tag: Identity of the replica
 */
struct wire_vn_leave {
	uint64_t group;
	uint64_t tag;
};

extern const struct wire_set wire_vn_leave_set;

#define WIRE_VN_RETURN_DATA_LEN_MAX 61440

/**
 * struct wire_vn_return - Entry - what a nested call of a request came to
 * @index: Place of its request in the log
 * @thread: Name of the thread
 * @wait: Number of its wait
 * @result: What became of it (enum wire_vn_result)
 * @error: 0 or an errno of the service that was called
 * @data: Reply (at most 61440 bytes)
 */
struct wire_vn_return {
	uint64_t index;
	uint64_t thread;
	uint32_t wait;
	uint32_t result;
	uint32_t error;
	struct bytes data;
};

extern const struct wire_set wire_vn_return_set;

/**
 * struct wire_vn_caller - In a snapshot - a group whose requests call this virtual node
 * @group: Its identity
 * @used: Place in the log of the last call
 * @ended_before: Its requests before this one call no more
 */
struct wire_vn_caller {
	uint64_t group;
	uint64_t used;
	uint64_t ended_before;
};

extern const struct wire_set wire_vn_caller_set;

#define WIRE_VN_CALLED_DATA_LEN_MAX 61440

/**
 * struct wire_vn_called - In a snapshot - a nested call that may be asked for again
 * @caller: Whose
 * @index: Its place in the log
 * @ended: It has an outcome
 * @result: What became of it (enum wire_vn_result)
 * @error: 0 or an errno of the service
 * @data: Reply (at most 61440 bytes)
 */
struct wire_vn_called {
	struct wire_vh_caller caller;
	uint64_t index;
	bool ended;
	uint32_t result;
	uint32_t error;
	struct bytes data;
};

extern const struct wire_set wire_vn_called_set;

#define WIRE_VN_FIND_NAME_LEN_MAX 63

/**
 * struct wire_vn_find - Who has a replica of this virtual node? Answered by vn-place by
 *   those that have one
 * @name: Its name (1 to 63 bytes, UTF-8)
 * @ticket: If not 0, a receiver that is sure to have no replica sends a vn-answer with
 *   this ticket and the result no-group. Revision 1 stays silent
 * @has_ticket: is @ticket there?
 */
struct wire_vn_find {
	struct bytes name;
	uint64_t ticket;
	bool has_ticket;
};

extern const struct wire_set wire_vn_find_set;

#define WIRE_VN_PLACE_NAME_LEN_MAX	63
#define WIRE_VN_PLACE_MEMBERS_COUNT_MAX 7

/**
 * struct wire_vn_place - Where a virtual node is
 * @name: Its name (1 to 63 bytes, UTF-8)
 * @group: Identity of the group
 * @members: Its replicas (at most 7 elements)
 * @applied: Last entry that the sender has applied
 * @has_applied: is @applied there?
 */
struct wire_vn_place {
	struct bytes name;
	uint64_t group;
	struct wire_vn_member_list members;
	uint64_t applied;
	bool has_applied;
};

extern const struct wire_set wire_vn_place_set;

#define WIRE_VN_HTTP_TLS_LEN_MAX 3968

/**
 * struct wire_vn_http - Not sent between vnodeds - what another one has to know of a
 *   client's HTTP connection to go on with it
 * @id: The connection, drawn at random when it began
 * @number: Number of its next request
 * @index: Last entry of the log that was applied when that request was copied; absent
 *   between requests
 * @form: Of the client's last body, in which an error is told
 * @tls: With TLS - an encoded svc-guest (at most 3968 bytes)
 * @has_index: is @index there?
 * @has_form: is @form there?
 * @has_tls: is @tls there?
 */
struct wire_vn_http {
	struct xos_id id;
	uint64_t number;
	uint64_t index;
	uint32_t form;
	struct bytes tls;
	bool has_index;
	bool has_form;
	bool has_tls;
};

extern const struct wire_set wire_vn_http_set;

/**
 * struct wire_vn_check - Is a vn-call still being done? When it is not, and its answer
 *   got lost or it never came, the answer is a vn-answer with result unknown
 * @ticket: Number of the call at its sender
 */
struct wire_vn_check {
	uint64_t ticket;
};

extern const struct wire_set wire_vn_check_set;

/**
 * struct wire_vn_delete - A member has the virtual node deleted
 * @group: Identity of the group
 * @tag: Identity of the replica of who asks
 */
struct wire_vn_delete {
	uint64_t group;
	uint64_t tag;
};

extern const struct wire_set wire_vn_delete_set;

/**
 * struct wire_vn_deleted - There is no replica here any more
 * @group: Identity of the group
 * @error: 0, or an errno: EPERM when who asks is no member any more
 */
struct wire_vn_deleted {
	uint64_t group;
	uint32_t error;
};

extern const struct wire_set wire_vn_deleted_set;

#define WIRE_VN_SECRET_SECRET_LEN_MAX 32

/**
 * struct wire_vn_secret - Entry - the secret of a group that was created without one; the
 *   first one counts
 * @secret: Key of the random number generator of the group (32 bytes)
 */
struct wire_vn_secret {
	struct bytes secret;
};

extern const struct wire_set wire_vn_secret_set;

/**
 * struct wire_vn_probe - Asks a member for its revision and whether its service has
 *   started
 * @group: Identity of the group
 */
struct wire_vn_probe {
	uint64_t group;
};

extern const struct wire_set wire_vn_probe_set;

#define WIRE_VN_PROBED_FAILURE_LEN_MAX 256

/**
 * struct wire_vn_probed - The revision of a member
 * @group: Identity of the group
 * @revision: The vn-revision-max of the sender
 * @started: The service has started here, or the policy runs none here
 * @failure: Why the service does not start (at most 256 bytes, UTF-8)
 * @start_draws: As in vh-ready
 * @has_failure: is @failure there?
 */
struct wire_vn_probed {
	uint64_t group;
	uint32_t revision;
	bool started;
	struct bytes failure;
	bool start_draws;
	bool has_failure;
};

extern const struct wire_set wire_vn_probed_set;

#define WIRE_VN_PIECE_DATA_LEN_MAX 65536

/**
 * struct wire_vn_piece - Entry - part of the arguments of a later vn-request
 * @upload: Identifier of the upload
 * @offset: Position in the arguments
 * @data: Bytes (at most 65536 bytes)
 */
struct wire_vn_piece {
	uint64_t upload;
	uint32_t offset;
	struct bytes data;
};

extern const struct wire_set wire_vn_piece_set;

/**
 * struct wire_vn_audit - Entry - replicas hash their state after the requests before this
 *   entry
 * @unused: the set has no attribute
 */
struct wire_vn_audit {
	uint8_t unused;
};

extern const struct wire_set wire_vn_audit_set;

/**
 * struct wire_vn_state - Entry - the leader's hash for a vn-audit
 * @index: Log index of the vn-audit
 * @hash: Absent if the leader has none
 * @has_hash: is @hash there?
 */
struct wire_vn_state {
	uint64_t index;
	uint64_t hash;
	bool has_hash;
};

extern const struct wire_set wire_vn_state_set;

/**
 * struct wire_vn_fetch - Requests more of the long arguments of a vn-call, or of the long
 *   reply to it
 * @ticket: Number of the call at the sender of the vn-call
 * @offset: First byte that is missing
 * @reply: Of the reply
 */
struct wire_vn_fetch {
	uint64_t ticket;
	uint32_t offset;
	bool reply;
};

extern const struct wire_set wire_vn_fetch_set;

#define WIRE_VN_PART_DATA_LEN_MAX 262144

/**
 * struct wire_vn_part - Part of long arguments or of a long reply
 * @ticket: As in the vn-fetch
 * @offset: As in the vn-fetch
 * @reply: As in the vn-fetch
 * @data: Bytes (at most 262144 bytes)
 */
struct wire_vn_part {
	uint64_t ticket;
	uint32_t offset;
	bool reply;
	struct bytes data;
};

extern const struct wire_set wire_vn_part_set;

/**
 * struct wire_vn_resume - Entry - the administrator accepts that earlier requests replay
 *   with other results than the log records
 * @unused: the set has no attribute
 */
struct wire_vn_resume {
	uint8_t unused;
};

extern const struct wire_set wire_vn_resume_set;

#define WIRE_VN_INSPECT_NAME_LEN_MAX 63

/**
 * struct wire_vn_inspect - The leader asks the vnoded of a silent member whether it still
 *   has the replica
 * @group: Identity of the group
 * @tag: Identity of the replica
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @demoted: A committed index at which the replica is no voter. The receiver may replace
 *   it by an empty one
 * @has_demoted: is @demoted there?
 */
struct wire_vn_inspect {
	uint64_t group;
	uint64_t tag;
	struct bytes name;
	uint64_t demoted;
	bool has_demoted;
};

extern const struct wire_set wire_vn_inspect_set;

/**
 * struct wire_vn_lost - To the leader - a replica is missing, damaged or rolled back
 * @group: Identity of the group
 * @tag: Identity of the replica
 * @successor: Identity of the empty replica that replaces it
 * @has_successor: is @successor there?
 */
struct wire_vn_lost {
	uint64_t group;
	uint64_t tag;
	uint64_t successor;
	bool has_successor;
};

extern const struct wire_set wire_vn_lost_set;

/**
 * struct wire_vn_revise - Entry - later requests follow this revision of the execution
 *   rules
 * @revision: A revision of the execution rules that all members implement
 */
struct wire_vn_revise {
	uint32_t revision;
};

extern const struct wire_set wire_vn_revise_set;

/* A whole vn-spec message is never longer. */
#define WIRE_VN_SPEC_SIZE_MAX 5343

extern const struct wire_msg wire_vn_spec_msg;

/**
 * wire_vn_spec_encode() - append a whole message: Entry - what the virtual node is; the
 *   first one counts
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_spec_encode(const struct wire_vn_spec *m, struct buf *out)
{
	return wire_encode(&wire_vn_spec_msg, m, out);
}

/**
 * wire_vn_spec_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_spec_decode(struct bytes in, struct wire_vn_spec *m)
{
	return wire_decode(&wire_vn_spec_msg, in, m);
}

/**
 * wire_vn_spec_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_spec_body_decode(const struct wire_header *h, struct wire_vn_spec *m)
{
	return wire_body_decode(&wire_vn_spec_msg, h, m);
}

/* A whole vn-request message is never longer. */
#define WIRE_VN_REQUEST_SIZE_MAX 99942

extern const struct wire_msg wire_vn_request_msg;

/**
 * wire_vn_request_encode() - append a whole message: Entry - a request
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_request_encode(const struct wire_vn_request *m, struct buf *out)
{
	return wire_encode(&wire_vn_request_msg, m, out);
}

/**
 * wire_vn_request_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_request_decode(struct bytes in, struct wire_vn_request *m)
{
	return wire_decode(&wire_vn_request_msg, in, m);
}

/**
 * wire_vn_request_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_request_body_decode(const struct wire_header *h,
					      struct wire_vn_request *m)
{
	return wire_body_decode(&wire_vn_request_msg, h, m);
}

/* A whole vn-wake message is never longer. */
#define WIRE_VN_WAKE_SIZE_MAX 54

extern const struct wire_msg wire_vn_wake_msg;

/**
 * wire_vn_wake_encode() - append a whole message: Entry - the time of a waiting thread is
 *   up
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_wake_encode(const struct wire_vn_wake *m, struct buf *out)
{
	return wire_encode(&wire_vn_wake_msg, m, out);
}

/**
 * wire_vn_wake_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_wake_decode(struct bytes in, struct wire_vn_wake *m)
{
	return wire_decode(&wire_vn_wake_msg, in, m);
}

/**
 * wire_vn_wake_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_wake_body_decode(const struct wire_header *h, struct wire_vn_wake *m)
{
	return wire_body_decode(&wire_vn_wake_msg, h, m);
}

/* A whole vn-decisions message is never longer. */
#define WIRE_VN_DECISIONS_SIZE_MAX 57374

extern const struct wire_msg wire_vn_decisions_msg;

/**
 * wire_vn_decisions_encode() - append a whole message: Entry - who got which mutex (LSA)
 *   or which value (semi-active), in this order
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_decisions_encode(const struct wire_vn_decisions *m, struct buf *out)
{
	return wire_encode(&wire_vn_decisions_msg, m, out);
}

/**
 * wire_vn_decisions_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_decisions_decode(struct bytes in, struct wire_vn_decisions *m)
{
	return wire_decode(&wire_vn_decisions_msg, in, m);
}

/**
 * wire_vn_decisions_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_decisions_body_decode(const struct wire_header *h,
						struct wire_vn_decisions *m)
{
	return wire_body_decode(&wire_vn_decisions_msg, h, m);
}

/* A whole vn-noop message is never longer. */
#define WIRE_VN_NOOP_SIZE_MAX 40

extern const struct wire_msg wire_vn_noop_msg;

/**
 * wire_vn_noop_encode() - append a whole message: Entry - empty requests (PDS)
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_noop_encode(const struct wire_vn_noop *m, struct buf *out)
{
	return wire_encode(&wire_vn_noop_msg, m, out);
}

/**
 * wire_vn_noop_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_noop_decode(struct bytes in, struct wire_vn_noop *m)
{
	return wire_decode(&wire_vn_noop_msg, in, m);
}

/**
 * wire_vn_noop_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_noop_body_decode(const struct wire_header *h, struct wire_vn_noop *m)
{
	return wire_body_decode(&wire_vn_noop_msg, h, m);
}

/* A whole vn-skip message is never longer. */
#define WIRE_VN_SKIP_SIZE_MAX 46

extern const struct wire_msg wire_vn_skip_msg;

/**
 * wire_vn_skip_encode() - append a whole message: Entry - a request crashed or hung; it
 *   counts up to here and no further
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_skip_encode(const struct wire_vn_skip *m, struct buf *out)
{
	return wire_encode(&wire_vn_skip_msg, m, out);
}

/**
 * wire_vn_skip_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_skip_decode(struct bytes in, struct wire_vn_skip *m)
{
	return wire_decode(&wire_vn_skip_msg, in, m);
}

/**
 * wire_vn_skip_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_skip_body_decode(const struct wire_header *h, struct wire_vn_skip *m)
{
	return wire_body_decode(&wire_vn_skip_msg, h, m);
}

/* A whole vn-switch message is never longer. */
#define WIRE_VN_SWITCH_SIZE_MAX 1073

extern const struct wire_msg wire_vn_switch_msg;

/**
 * wire_vn_switch_encode() - append a whole message: Entry - another policy, scheduler or
 *   file of the service, when what was ordered before has ended
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_switch_encode(const struct wire_vn_switch *m, struct buf *out)
{
	return wire_encode(&wire_vn_switch_msg, m, out);
}

/**
 * wire_vn_switch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_switch_decode(struct bytes in, struct wire_vn_switch *m)
{
	return wire_decode(&wire_vn_switch_msg, in, m);
}

/**
 * wire_vn_switch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_switch_body_decode(const struct wire_header *h, struct wire_vn_switch *m)
{
	return wire_body_decode(&wire_vn_switch_msg, h, m);
}

/* A whole vn-done message is never longer. */
#define WIRE_VN_DONE_SIZE_MAX 28702

extern const struct wire_msg wire_vn_done_msg;

/**
 * wire_vn_done_encode() - append a whole message: Entry - what the leader's replica
 *   answered; a replica that answers otherwise is rebuilt
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_done_encode(const struct wire_vn_done *m, struct buf *out)
{
	return wire_encode(&wire_vn_done_msg, m, out);
}

/**
 * wire_vn_done_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_done_decode(struct bytes in, struct wire_vn_done *m)
{
	return wire_decode(&wire_vn_done_msg, in, m);
}

/**
 * wire_vn_done_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_done_body_decode(const struct wire_header *h, struct wire_vn_done *m)
{
	return wire_body_decode(&wire_vn_done_msg, h, m);
}

/* A whole vn-update message is never longer. */
#define WIRE_VN_UPDATE_SIZE_MAX 1048576

extern const struct wire_msg wire_vn_update_msg;

/**
 * wire_vn_update_encode() - append a whole message: Entry - a piece of what requests came
 *   to and changed (hot)
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_update_encode(const struct wire_vn_update *m, struct buf *out)
{
	return wire_encode(&wire_vn_update_msg, m, out);
}

/**
 * wire_vn_update_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_update_decode(struct bytes in, struct wire_vn_update *m)
{
	return wire_decode(&wire_vn_update_msg, in, m);
}

/**
 * wire_vn_update_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_update_body_decode(const struct wire_header *h, struct wire_vn_update *m)
{
	return wire_body_decode(&wire_vn_update_msg, h, m);
}

/* A whole vn-pending message is never longer. */
#define WIRE_VN_PENDING_SIZE_MAX 102478

extern const struct wire_msg wire_vn_pending_msg;

/**
 * wire_vn_pending_encode() - append a whole message: In a snapshot - a request behind
 *   which the snapshot is, and that has no outcome yet (hot)
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_pending_encode(const struct wire_vn_pending *m, struct buf *out)
{
	return wire_encode(&wire_vn_pending_msg, m, out);
}

/**
 * wire_vn_pending_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_pending_decode(struct bytes in, struct wire_vn_pending *m)
{
	return wire_decode(&wire_vn_pending_msg, in, m);
}

/**
 * wire_vn_pending_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_pending_body_decode(const struct wire_header *h,
					      struct wire_vn_pending *m)
{
	return wire_body_decode(&wire_vn_pending_msg, h, m);
}

/* A whole vn-reply message is never longer. */
#define WIRE_VN_REPLY_SIZE_MAX 61482

extern const struct wire_msg wire_vn_reply_msg;

/**
 * wire_vn_reply_encode() - append a whole message: What a session remembers of a request
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_reply_encode(const struct wire_vn_reply *m, struct buf *out)
{
	return wire_encode(&wire_vn_reply_msg, m, out);
}

/**
 * wire_vn_reply_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_reply_decode(struct bytes in, struct wire_vn_reply *m)
{
	return wire_decode(&wire_vn_reply_msg, in, m);
}

/**
 * wire_vn_reply_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_reply_body_decode(const struct wire_header *h, struct wire_vn_reply *m)
{
	return wire_body_decode(&wire_vn_reply_msg, h, m);
}

/* A whole vn-ask message is never longer. */
#define WIRE_VN_ASK_SIZE_MAX 99

extern const struct wire_msg wire_vn_ask_msg;

/**
 * wire_vn_ask_encode() - append a whole message: Whoever creates a virtual node asks a
 *   vnoded to take part
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_ask_encode(const struct wire_vn_ask *m, struct buf *out)
{
	return wire_encode(&wire_vn_ask_msg, m, out);
}

/**
 * wire_vn_ask_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_ask_decode(struct bytes in, struct wire_vn_ask *m)
{
	return wire_decode(&wire_vn_ask_msg, in, m);
}

/**
 * wire_vn_ask_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_ask_body_decode(const struct wire_header *h, struct wire_vn_ask *m)
{
	return wire_body_decode(&wire_vn_ask_msg, h, m);
}

/* A whole vn-offer message is never longer. */
#define WIRE_VN_OFFER_SIZE_MAX 54

extern const struct wire_msg wire_vn_offer_msg;

/**
 * wire_vn_offer_encode() - append a whole message: A vnoded will take part
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_offer_encode(const struct wire_vn_offer *m, struct buf *out)
{
	return wire_encode(&wire_vn_offer_msg, m, out);
}

/**
 * wire_vn_offer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_offer_decode(struct bytes in, struct wire_vn_offer *m)
{
	return wire_decode(&wire_vn_offer_msg, in, m);
}

/**
 * wire_vn_offer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_offer_body_decode(const struct wire_header *h, struct wire_vn_offer *m)
{
	return wire_body_decode(&wire_vn_offer_msg, h, m);
}

/* A whole vn-found message is never longer. */
#define WIRE_VN_FOUND_SIZE_MAX 5763

extern const struct wire_msg wire_vn_found_msg;

/**
 * wire_vn_found_encode() - append a whole message: Found the group
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_found_encode(const struct wire_vn_found *m, struct buf *out)
{
	return wire_encode(&wire_vn_found_msg, m, out);
}

/**
 * wire_vn_found_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_found_decode(struct bytes in, struct wire_vn_found *m)
{
	return wire_decode(&wire_vn_found_msg, in, m);
}

/**
 * wire_vn_found_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_found_body_decode(const struct wire_header *h, struct wire_vn_found *m)
{
	return wire_body_decode(&wire_vn_found_msg, h, m);
}

/* A whole vn-founded message is never longer. */
#define WIRE_VN_FOUNDED_SIZE_MAX 40

extern const struct wire_msg wire_vn_founded_msg;

/**
 * wire_vn_founded_encode() - append a whole message: The replica is there
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_founded_encode(const struct wire_vn_founded *m, struct buf *out)
{
	return wire_encode(&wire_vn_founded_msg, m, out);
}

/**
 * wire_vn_founded_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_founded_decode(struct bytes in, struct wire_vn_founded *m)
{
	return wire_decode(&wire_vn_founded_msg, in, m);
}

/**
 * wire_vn_founded_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_founded_body_decode(const struct wire_header *h,
					      struct wire_vn_founded *m)
{
	return wire_body_decode(&wire_vn_founded_msg, h, m);
}

/* A whole vn-call message is never longer. */
#define WIRE_VN_CALL_SIZE_MAX 100000

extern const struct wire_msg wire_vn_call_msg;

/**
 * wire_vn_call_encode() - append a whole message: A request of a client, sent on to the
 *   leader
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_call_encode(const struct wire_vn_call *m, struct buf *out)
{
	return wire_encode(&wire_vn_call_msg, m, out);
}

/**
 * wire_vn_call_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_call_decode(struct bytes in, struct wire_vn_call *m)
{
	return wire_decode(&wire_vn_call_msg, in, m);
}

/**
 * wire_vn_call_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_call_body_decode(const struct wire_header *h, struct wire_vn_call *m)
{
	return wire_body_decode(&wire_vn_call_msg, h, m);
}

/* A whole vn-answer message is never longer. */
#define WIRE_VN_ANSWER_SIZE_MAX 61520

extern const struct wire_msg wire_vn_answer_msg;

/**
 * wire_vn_answer_encode() - append a whole message: What became of a vn-call
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_answer_encode(const struct wire_vn_answer *m, struct buf *out)
{
	return wire_encode(&wire_vn_answer_msg, m, out);
}

/**
 * wire_vn_answer_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_answer_decode(struct bytes in, struct wire_vn_answer *m)
{
	return wire_decode(&wire_vn_answer_msg, in, m);
}

/**
 * wire_vn_answer_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_answer_body_decode(const struct wire_header *h, struct wire_vn_answer *m)
{
	return wire_body_decode(&wire_vn_answer_msg, h, m);
}

/* A whole vn-change message is never longer. */
#define WIRE_VN_CHANGE_SIZE_MAX 64

extern const struct wire_msg wire_vn_change_msg;

/**
 * wire_vn_change_encode() - append a whole message: Content of a vn-call - change the
 *   replicas
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_change_encode(const struct wire_vn_change *m, struct buf *out)
{
	return wire_encode(&wire_vn_change_msg, m, out);
}

/**
 * wire_vn_change_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_change_decode(struct bytes in, struct wire_vn_change *m)
{
	return wire_decode(&wire_vn_change_msg, in, m);
}

/**
 * wire_vn_change_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_change_body_decode(const struct wire_header *h, struct wire_vn_change *m)
{
	return wire_body_decode(&wire_vn_change_msg, h, m);
}

/* A whole vn-join message is never longer. */
#define WIRE_VN_JOIN_SIZE_MAX 99

extern const struct wire_msg wire_vn_join_msg;

/**
 * wire_vn_join_encode() - append a whole message: The leader asks a vnoded to make an
 *   empty replica
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_join_encode(const struct wire_vn_join *m, struct buf *out)
{
	return wire_encode(&wire_vn_join_msg, m, out);
}

/**
 * wire_vn_join_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_join_decode(struct bytes in, struct wire_vn_join *m)
{
	return wire_decode(&wire_vn_join_msg, in, m);
}

/**
 * wire_vn_join_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_join_body_decode(const struct wire_header *h, struct wire_vn_join *m)
{
	return wire_body_decode(&wire_vn_join_msg, h, m);
}

/* A whole vn-joined message is never longer. */
#define WIRE_VN_JOINED_SIZE_MAX 64

extern const struct wire_msg wire_vn_joined_msg;

/**
 * wire_vn_joined_encode() - append a whole message: The empty replica is there, also when
 *   it was before
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_joined_encode(const struct wire_vn_joined *m, struct buf *out)
{
	return wire_encode(&wire_vn_joined_msg, m, out);
}

/**
 * wire_vn_joined_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_joined_decode(struct bytes in, struct wire_vn_joined *m)
{
	return wire_decode(&wire_vn_joined_msg, in, m);
}

/**
 * wire_vn_joined_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_joined_body_decode(const struct wire_header *h, struct wire_vn_joined *m)
{
	return wire_body_decode(&wire_vn_joined_msg, h, m);
}

/* A whole vn-leave message is never longer. */
#define WIRE_VN_LEAVE_SIZE_MAX 44

extern const struct wire_msg wire_vn_leave_msg;

/**
 * wire_vn_leave_encode() - append a whole message: A replica is no member any more, which
 *   is committed; it can be deleted
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_leave_encode(const struct wire_vn_leave *m, struct buf *out)
{
	return wire_encode(&wire_vn_leave_msg, m, out);
}

/**
 * wire_vn_leave_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_leave_decode(struct bytes in, struct wire_vn_leave *m)
{
	return wire_decode(&wire_vn_leave_msg, in, m);
}

/**
 * wire_vn_leave_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_leave_body_decode(const struct wire_header *h, struct wire_vn_leave *m)
{
	return wire_body_decode(&wire_vn_leave_msg, h, m);
}

/* A whole vn-return message is never longer. */
#define WIRE_VN_RETURN_SIZE_MAX 61520

extern const struct wire_msg wire_vn_return_msg;

/**
 * wire_vn_return_encode() - append a whole message: Entry - what a nested call of a
 *   request came to
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_return_encode(const struct wire_vn_return *m, struct buf *out)
{
	return wire_encode(&wire_vn_return_msg, m, out);
}

/**
 * wire_vn_return_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_return_decode(struct bytes in, struct wire_vn_return *m)
{
	return wire_decode(&wire_vn_return_msg, in, m);
}

/**
 * wire_vn_return_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_return_body_decode(const struct wire_header *h, struct wire_vn_return *m)
{
	return wire_body_decode(&wire_vn_return_msg, h, m);
}

/* A whole vn-caller message is never longer. */
#define WIRE_VN_CALLER_SIZE_MAX 58

extern const struct wire_msg wire_vn_caller_msg;

/**
 * wire_vn_caller_encode() - append a whole message: In a snapshot - a group whose
 *   requests call this virtual node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_caller_encode(const struct wire_vn_caller *m, struct buf *out)
{
	return wire_encode(&wire_vn_caller_msg, m, out);
}

/**
 * wire_vn_caller_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_caller_decode(struct bytes in, struct wire_vn_caller *m)
{
	return wire_decode(&wire_vn_caller_msg, in, m);
}

/**
 * wire_vn_caller_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_caller_body_decode(const struct wire_header *h, struct wire_vn_caller *m)
{
	return wire_body_decode(&wire_vn_caller_msg, h, m);
}

/* A whole vn-called message is never longer. */
#define WIRE_VN_CALLED_SIZE_MAX 61560

extern const struct wire_msg wire_vn_called_msg;

/**
 * wire_vn_called_encode() - append a whole message: In a snapshot - a nested call that
 *   may be asked for again
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_called_encode(const struct wire_vn_called *m, struct buf *out)
{
	return wire_encode(&wire_vn_called_msg, m, out);
}

/**
 * wire_vn_called_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_called_decode(struct bytes in, struct wire_vn_called *m)
{
	return wire_decode(&wire_vn_called_msg, in, m);
}

/**
 * wire_vn_called_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_called_body_decode(const struct wire_header *h, struct wire_vn_called *m)
{
	return wire_body_decode(&wire_vn_called_msg, h, m);
}

/* A whole vn-find message is never longer. */
#define WIRE_VN_FIND_SIZE_MAX 99

extern const struct wire_msg wire_vn_find_msg;

/**
 * wire_vn_find_encode() - append a whole message: Who has a replica of this virtual node?
 *   Answered by vn-place by those that have one
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_find_encode(const struct wire_vn_find *m, struct buf *out)
{
	return wire_encode(&wire_vn_find_msg, m, out);
}

/**
 * wire_vn_find_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_find_decode(struct bytes in, struct wire_vn_find *m)
{
	return wire_decode(&wire_vn_find_msg, in, m);
}

/**
 * wire_vn_find_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_find_body_decode(const struct wire_header *h, struct wire_vn_find *m)
{
	return wire_body_decode(&wire_vn_find_msg, h, m);
}

/* A whole vn-place message is never longer. */
#define WIRE_VN_PLACE_SIZE_MAX 575

extern const struct wire_msg wire_vn_place_msg;

/**
 * wire_vn_place_encode() - append a whole message: Where a virtual node is
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_place_encode(const struct wire_vn_place *m, struct buf *out)
{
	return wire_encode(&wire_vn_place_msg, m, out);
}

/**
 * wire_vn_place_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_place_decode(struct bytes in, struct wire_vn_place *m)
{
	return wire_decode(&wire_vn_place_msg, in, m);
}

/**
 * wire_vn_place_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_place_body_decode(const struct wire_header *h, struct wire_vn_place *m)
{
	return wire_body_decode(&wire_vn_place_msg, h, m);
}

/* A whole vn-http message is never longer. */
#define WIRE_VN_HTTP_SIZE_MAX 4050

extern const struct wire_msg wire_vn_http_msg;

/**
 * wire_vn_http_encode() - append a whole message: Not sent between vnodeds - what another
 *   one has to know of a client's HTTP connection to go on with it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_http_encode(const struct wire_vn_http *m, struct buf *out)
{
	return wire_encode(&wire_vn_http_msg, m, out);
}

/**
 * wire_vn_http_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_http_decode(struct bytes in, struct wire_vn_http *m)
{
	return wire_decode(&wire_vn_http_msg, in, m);
}

/**
 * wire_vn_http_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_http_body_decode(const struct wire_header *h, struct wire_vn_http *m)
{
	return wire_body_decode(&wire_vn_http_msg, h, m);
}

/* A whole vn-check message is never longer. */
#define WIRE_VN_CHECK_SIZE_MAX 30

extern const struct wire_msg wire_vn_check_msg;

/**
 * wire_vn_check_encode() - append a whole message: Is a vn-call still being done? When it
 *   is not, and its answer got lost or it never came, the answer is a vn-answer with
 *   result unknown
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_check_encode(const struct wire_vn_check *m, struct buf *out)
{
	return wire_encode(&wire_vn_check_msg, m, out);
}

/**
 * wire_vn_check_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_check_decode(struct bytes in, struct wire_vn_check *m)
{
	return wire_decode(&wire_vn_check_msg, in, m);
}

/**
 * wire_vn_check_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_check_body_decode(const struct wire_header *h, struct wire_vn_check *m)
{
	return wire_body_decode(&wire_vn_check_msg, h, m);
}

/* A whole vn-delete message is never longer. */
#define WIRE_VN_DELETE_SIZE_MAX 44

extern const struct wire_msg wire_vn_delete_msg;

/**
 * wire_vn_delete_encode() - append a whole message: A member has the virtual node deleted
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_delete_encode(const struct wire_vn_delete *m, struct buf *out)
{
	return wire_encode(&wire_vn_delete_msg, m, out);
}

/**
 * wire_vn_delete_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_delete_decode(struct bytes in, struct wire_vn_delete *m)
{
	return wire_decode(&wire_vn_delete_msg, in, m);
}

/**
 * wire_vn_delete_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_delete_body_decode(const struct wire_header *h, struct wire_vn_delete *m)
{
	return wire_body_decode(&wire_vn_delete_msg, h, m);
}

/* A whole vn-deleted message is never longer. */
#define WIRE_VN_DELETED_SIZE_MAX 40

extern const struct wire_msg wire_vn_deleted_msg;

/**
 * wire_vn_deleted_encode() - append a whole message: There is no replica here any more
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_deleted_encode(const struct wire_vn_deleted *m, struct buf *out)
{
	return wire_encode(&wire_vn_deleted_msg, m, out);
}

/**
 * wire_vn_deleted_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_deleted_decode(struct bytes in, struct wire_vn_deleted *m)
{
	return wire_decode(&wire_vn_deleted_msg, in, m);
}

/**
 * wire_vn_deleted_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_deleted_body_decode(const struct wire_header *h,
					      struct wire_vn_deleted *m)
{
	return wire_body_decode(&wire_vn_deleted_msg, h, m);
}

/* A whole vn-secret message is never longer. */
#define WIRE_VN_SECRET_SIZE_MAX 54

extern const struct wire_msg wire_vn_secret_msg;

/**
 * wire_vn_secret_encode() - append a whole message: Entry - the secret of a group that
 *   was created without one; the first one counts
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_secret_encode(const struct wire_vn_secret *m, struct buf *out)
{
	return wire_encode(&wire_vn_secret_msg, m, out);
}

/**
 * wire_vn_secret_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_secret_decode(struct bytes in, struct wire_vn_secret *m)
{
	return wire_decode(&wire_vn_secret_msg, in, m);
}

/**
 * wire_vn_secret_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_secret_body_decode(const struct wire_header *h, struct wire_vn_secret *m)
{
	return wire_body_decode(&wire_vn_secret_msg, h, m);
}

/* A whole vn-probe message is never longer. */
#define WIRE_VN_PROBE_SIZE_MAX 30

extern const struct wire_msg wire_vn_probe_msg;

/**
 * wire_vn_probe_encode() - append a whole message: Asks a member for its revision and
 *   whether its service has started
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_probe_encode(const struct wire_vn_probe *m, struct buf *out)
{
	return wire_encode(&wire_vn_probe_msg, m, out);
}

/**
 * wire_vn_probe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_probe_decode(struct bytes in, struct wire_vn_probe *m)
{
	return wire_decode(&wire_vn_probe_msg, in, m);
}

/**
 * wire_vn_probe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_probe_body_decode(const struct wire_header *h, struct wire_vn_probe *m)
{
	return wire_body_decode(&wire_vn_probe_msg, h, m);
}

/* A whole vn-probed message is never longer. */
#define WIRE_VN_PROBED_SIZE_MAX 314

extern const struct wire_msg wire_vn_probed_msg;

/**
 * wire_vn_probed_encode() - append a whole message: The revision of a member
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_probed_encode(const struct wire_vn_probed *m, struct buf *out)
{
	return wire_encode(&wire_vn_probed_msg, m, out);
}

/**
 * wire_vn_probed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_probed_decode(struct bytes in, struct wire_vn_probed *m)
{
	return wire_decode(&wire_vn_probed_msg, in, m);
}

/**
 * wire_vn_probed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_probed_body_decode(const struct wire_header *h, struct wire_vn_probed *m)
{
	return wire_body_decode(&wire_vn_probed_msg, h, m);
}

/* A whole vn-piece message is never longer. */
#define WIRE_VN_PIECE_SIZE_MAX 65582

extern const struct wire_msg wire_vn_piece_msg;

/**
 * wire_vn_piece_encode() - append a whole message: Entry - part of the arguments of a
 *   later vn-request
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_piece_encode(const struct wire_vn_piece *m, struct buf *out)
{
	return wire_encode(&wire_vn_piece_msg, m, out);
}

/**
 * wire_vn_piece_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_piece_decode(struct bytes in, struct wire_vn_piece *m)
{
	return wire_decode(&wire_vn_piece_msg, in, m);
}

/**
 * wire_vn_piece_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_piece_body_decode(const struct wire_header *h, struct wire_vn_piece *m)
{
	return wire_body_decode(&wire_vn_piece_msg, h, m);
}

/* A whole vn-audit message is never longer. */
#define WIRE_VN_AUDIT_SIZE_MAX 16

extern const struct wire_msg wire_vn_audit_msg;

/**
 * wire_vn_audit_encode() - append a whole message: Entry - replicas hash their state
 *   after the requests before this entry
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_audit_encode(const struct wire_vn_audit *m, struct buf *out)
{
	return wire_encode(&wire_vn_audit_msg, m, out);
}

/**
 * wire_vn_audit_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_audit_decode(struct bytes in, struct wire_vn_audit *m)
{
	return wire_decode(&wire_vn_audit_msg, in, m);
}

/**
 * wire_vn_audit_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_audit_body_decode(const struct wire_header *h, struct wire_vn_audit *m)
{
	return wire_body_decode(&wire_vn_audit_msg, h, m);
}

/* A whole vn-state message is never longer. */
#define WIRE_VN_STATE_SIZE_MAX 44

extern const struct wire_msg wire_vn_state_msg;

/**
 * wire_vn_state_encode() - append a whole message: Entry - the leader's hash for a
 *   vn-audit
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_state_encode(const struct wire_vn_state *m, struct buf *out)
{
	return wire_encode(&wire_vn_state_msg, m, out);
}

/**
 * wire_vn_state_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_state_decode(struct bytes in, struct wire_vn_state *m)
{
	return wire_decode(&wire_vn_state_msg, in, m);
}

/**
 * wire_vn_state_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_state_body_decode(const struct wire_header *h, struct wire_vn_state *m)
{
	return wire_body_decode(&wire_vn_state_msg, h, m);
}

/* A whole vn-fetch message is never longer. */
#define WIRE_VN_FETCH_SIZE_MAX 46

extern const struct wire_msg wire_vn_fetch_msg;

/**
 * wire_vn_fetch_encode() - append a whole message: Requests more of the long arguments of
 *   a vn-call, or of the long reply to it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_fetch_encode(const struct wire_vn_fetch *m, struct buf *out)
{
	return wire_encode(&wire_vn_fetch_msg, m, out);
}

/**
 * wire_vn_fetch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_fetch_decode(struct bytes in, struct wire_vn_fetch *m)
{
	return wire_decode(&wire_vn_fetch_msg, in, m);
}

/**
 * wire_vn_fetch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_fetch_body_decode(const struct wire_header *h, struct wire_vn_fetch *m)
{
	return wire_body_decode(&wire_vn_fetch_msg, h, m);
}

/* A whole vn-part message is never longer. */
#define WIRE_VN_PART_SIZE_MAX 262196

extern const struct wire_msg wire_vn_part_msg;

/**
 * wire_vn_part_encode() - append a whole message: Part of long arguments or of a long
 *   reply
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_part_encode(const struct wire_vn_part *m, struct buf *out)
{
	return wire_encode(&wire_vn_part_msg, m, out);
}

/**
 * wire_vn_part_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_part_decode(struct bytes in, struct wire_vn_part *m)
{
	return wire_decode(&wire_vn_part_msg, in, m);
}

/**
 * wire_vn_part_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_part_body_decode(const struct wire_header *h, struct wire_vn_part *m)
{
	return wire_body_decode(&wire_vn_part_msg, h, m);
}

/* A whole vn-resume message is never longer. */
#define WIRE_VN_RESUME_SIZE_MAX 16

extern const struct wire_msg wire_vn_resume_msg;

/**
 * wire_vn_resume_encode() - append a whole message: Entry - the administrator accepts
 *   that earlier requests replay with other results than the log records
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_resume_encode(const struct wire_vn_resume *m, struct buf *out)
{
	return wire_encode(&wire_vn_resume_msg, m, out);
}

/**
 * wire_vn_resume_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_resume_decode(struct bytes in, struct wire_vn_resume *m)
{
	return wire_decode(&wire_vn_resume_msg, in, m);
}

/**
 * wire_vn_resume_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_resume_body_decode(const struct wire_header *h, struct wire_vn_resume *m)
{
	return wire_body_decode(&wire_vn_resume_msg, h, m);
}

/* A whole vn-inspect message is never longer. */
#define WIRE_VN_INSPECT_SIZE_MAX 127

extern const struct wire_msg wire_vn_inspect_msg;

/**
 * wire_vn_inspect_encode() - append a whole message: The leader asks the vnoded of a
 *   silent member whether it still has the replica
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_inspect_encode(const struct wire_vn_inspect *m, struct buf *out)
{
	return wire_encode(&wire_vn_inspect_msg, m, out);
}

/**
 * wire_vn_inspect_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_inspect_decode(struct bytes in, struct wire_vn_inspect *m)
{
	return wire_decode(&wire_vn_inspect_msg, in, m);
}

/**
 * wire_vn_inspect_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_inspect_body_decode(const struct wire_header *h,
					      struct wire_vn_inspect *m)
{
	return wire_body_decode(&wire_vn_inspect_msg, h, m);
}

/* A whole vn-lost message is never longer. */
#define WIRE_VN_LOST_SIZE_MAX 58

extern const struct wire_msg wire_vn_lost_msg;

/**
 * wire_vn_lost_encode() - append a whole message: To the leader - a replica is missing,
 *   damaged or rolled back
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_lost_encode(const struct wire_vn_lost *m, struct buf *out)
{
	return wire_encode(&wire_vn_lost_msg, m, out);
}

/**
 * wire_vn_lost_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_lost_decode(struct bytes in, struct wire_vn_lost *m)
{
	return wire_decode(&wire_vn_lost_msg, in, m);
}

/**
 * wire_vn_lost_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_lost_body_decode(const struct wire_header *h, struct wire_vn_lost *m)
{
	return wire_body_decode(&wire_vn_lost_msg, h, m);
}

/* A whole vn-revise message is never longer. */
#define WIRE_VN_REVISE_SIZE_MAX 26

extern const struct wire_msg wire_vn_revise_msg;

/**
 * wire_vn_revise_encode() - append a whole message: Entry - later requests follow this
 *   revision of the execution rules
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_vn_revise_encode(const struct wire_vn_revise *m, struct buf *out)
{
	return wire_encode(&wire_vn_revise_msg, m, out);
}

/**
 * wire_vn_revise_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_revise_decode(struct bytes in, struct wire_vn_revise *m)
{
	return wire_decode(&wire_vn_revise_msg, in, m);
}

/**
 * wire_vn_revise_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_vn_revise_body_decode(const struct wire_header *h, struct wire_vn_revise *m)
{
	return wire_body_decode(&wire_vn_revise_msg, h, m);
}

#endif
