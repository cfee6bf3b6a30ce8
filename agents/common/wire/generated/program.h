/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/program.yaml
 * by scripts/gen.
 *
 * Virtual nodes that run an unmodified program. Requests of xosctl (prog), messages
 * between vnoded and xos-runner (run), and client connections between gateways (gw).
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_PROGRAM_H
#define _XOS_COMMON_WIRE_GENERATED_PROGRAM_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/vnhost.h>
#include <common/wire/generated/vnode.h>
#include <common/wire/generated/volume.h>

/* Longest path, check or message, in bytes. */
#define WIRE_PROG_TEXT_MAX 1024

/* Most bytes of a command, and of its environment. */
#define WIRE_PROG_WORDS_MAX 12288

/* Most bytes of changes or output in one request or reply. */
#define WIRE_PROG_PIECE_MAX 57344

/* Unacknowledged bytes in one direction of a connection. */
#define WIRE_GW_WINDOW 262144

/**
 * enum wire_prog_state - What a replica does with its program
 * @WIRE_PROG_STATE_EMPTY: The volume is being filled.
 * @WIRE_PROG_STATE_STANDBY: This replica is not the primary.
 * @WIRE_PROG_STATE_STARTING: The program does not accept connections yet.
 * @WIRE_PROG_STATE_RUNNING: It serves.
 * @WIRE_PROG_STATE_DRAINING: Requests finish before a planned stop.
 * @WIRE_PROG_STATE_STOPPING: It was told to exit.
 * @WIRE_PROG_STATE_FAILED: It has ended and will be started again.
 */
enum wire_prog_state {
	WIRE_PROG_STATE_EMPTY = 0,
	WIRE_PROG_STATE_STANDBY = 1,
	WIRE_PROG_STATE_STARTING = 2,
	WIRE_PROG_STATE_RUNNING = 3,
	WIRE_PROG_STATE_DRAINING = 4,
	WIRE_PROG_STATE_STOPPING = 5,
	WIRE_PROG_STATE_FAILED = 6,
};

/**
 * wire_prog_state_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_prog_state_name(uint64_t value);

/**
 * enum wire_run_role - What a descriptor is for
 * @WIRE_RUN_ROLE_OUTPUT: Pipe with the program's standard output and error.
 * @WIRE_RUN_ROLE_DEVICE: FUSE connection of the volume.
 * @WIRE_RUN_ROLE_SOCKETS: Delivers TCP sockets of the program's network namespace.
 * @WIRE_RUN_ROLE_LISTENER: Listening socket with a privileged port.
 */
enum wire_run_role {
	WIRE_RUN_ROLE_OUTPUT = 0,
	WIRE_RUN_ROLE_DEVICE = 1,
	WIRE_RUN_ROLE_SOCKETS = 2,
	WIRE_RUN_ROLE_LISTENER = 3,
};

/**
 * wire_run_role_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_run_role_name(uint64_t value);

/**
 * enum wire_gw_stage - How another machine continues an HTTP connection at a vip
 * @WIRE_GW_STAGE_IDLE: The program has seen none of the input.
 * @WIRE_GW_STAGE_REQUEST: It may have seen the first request of the input.
 * @WIRE_GW_STAGE_UPLOAD: It may have seen a request that is too long to copy.
 * @WIRE_GW_STAGE_RESPONSE: A response is incomplete.
 * @WIRE_GW_STAGE_CLOSING: The last response is complete.
 */
enum wire_gw_stage {
	WIRE_GW_STAGE_IDLE = 0,
	WIRE_GW_STAGE_REQUEST = 1,
	WIRE_GW_STAGE_UPLOAD = 2,
	WIRE_GW_STAGE_RESPONSE = 3,
	WIRE_GW_STAGE_CLOSING = 4,
};

/**
 * wire_gw_stage_name() - name of a value
 * @value: value
 *
 * Return: the name, NULL when it has none.
 */
const char *wire_gw_stage_name(uint64_t value);

#define WIRE_PROG_SPEC_COMMAND_LEN_MAX 12288
#define WIRE_PROG_SPEC_ENV_LEN_MAX     12288
#define WIRE_PROG_SPEC_DATA_LEN_MAX    1024
#define WIRE_PROG_SPEC_USER_LEN_MAX    64
#define WIRE_PROG_SPEC_CHECK_LEN_MAX   1024

/**
 * struct wire_prog_spec - How a program is run
 * @command: Arguments, each ended by NUL (2 to 12288 bytes)
 * @env: NAME=VALUE pairs, each ended by NUL (at most 12288 bytes)
 * @data: Where the program sees its directory (2 to 1024 bytes, UTF-8)
 * @user: Account that runs it (1 to 64 bytes, UTF-8)
 * @port: Where the program listens
 * @listen: Where clients connect
 * @check: Shell command or HTTP path that tests it, or empty (at most 1024 bytes, UTF-8)
 * @http: Clients speak HTTP
 * @proxy: Connections begin with a PROXY protocol header
 * @vip: Distributed server at which clients also connect
 * @has_vip: is @vip there?
 */
struct wire_prog_spec {
	struct bytes command;
	struct bytes env;
	struct bytes data;
	struct bytes user;
	uint16_t port;
	uint16_t listen;
	struct bytes check;
	bool http;
	bool proxy;
	struct xos_addr vip;
	bool has_vip;
};

extern const struct wire_set wire_prog_spec_set;

#define WIRE_PROG_REQUEST_NAME_LEN_MAX 63
#define WIRE_PROG_REQUEST_BODY_LEN_MAX 65536

/**
 * struct wire_prog_request - Control request, answered by vctl-reply
 * @seq: Number of the request
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @body: A prog-query, prog-load, prog-logs, prog-move, prog-sync, vol-config or
 *   vol-fetch (at most 65536 bytes)
 * @here: For the local replica instead of the leader
 */
struct wire_prog_request {
	uint32_t seq;
	struct bytes name;
	struct bytes body;
	bool here;
};

extern const struct wire_set wire_prog_request_set;

/**
 * struct wire_prog_query - Answered by prog-status
 * @unused: the set has no attribute
 */
struct wire_prog_query {
	uint8_t unused;
};

extern const struct wire_set wire_prog_query_set;

#define WIRE_PROG_STATUS_SPEC_LEN_MAX	   32768
#define WIRE_PROG_STATUS_PROBLEM_LEN_MAX   1024
#define WIRE_PROG_STATUS_CURRENT_COUNT_MAX 16
#define WIRE_PROG_STATUS_LAGGING_COUNT_MAX 16

/**
 * struct wire_prog_status - A program as one replica sees it
 * @group: Identity of the group
 * @node: The vnoded that responds
 * @term: Term in which it is the primary, or 0
 * @state: What it does (enum wire_prog_state)
 * @state_ms: For how long
 * @version: As in vol-config
 * @started: Version that was last started here
 * @spec: The prog-spec (at most 32768 bytes)
 * @size: Bytes of the volume
 * @available: Free bytes of its file system
 * @failures: Consecutive failures of that version here
 * @problem: What is wrong, or empty (at most 1024 bytes)
 * @current: Replicas that follow the log (at most 16 elements)
 * @lagging: Replicas that are silent or are being copied (at most 16 elements)
 * @leaderless: It knows no leader
 * @syncs: Syncs that it has begun for a prog-sync
 * @port_taken: Its gateway cannot listen
 * @has_available: is @available there?
 */
struct wire_prog_status {
	uint64_t group;
	struct xos_addr node;
	uint64_t term;
	uint32_t state;
	uint64_t state_ms;
	uint64_t version;
	uint64_t started;
	struct bytes spec;
	uint64_t size;
	uint64_t available;
	uint32_t failures;
	struct bytes problem;
	struct wire_addr_list current;
	struct wire_addr_list lagging;
	bool leaderless;
	uint64_t syncs;
	bool port_taken;
	bool has_available;
};

extern const struct wire_set wire_prog_status_set;

#define WIRE_PROG_LOAD_CHANGES_LEN_MAX 57344

/**
 * struct wire_prog_load - First contents of a volume
 * @term: From prog-status. In another term the request fails with ESTALE
 * @changes: A sequence of vol-change messages (at most 57344 bytes)
 */
struct wire_prog_load {
	uint64_t term;
	struct bytes changes;
};

extern const struct wire_set wire_prog_load_set;

#define WIRE_PROG_LOGS_TEXT_LEN_MAX 57344

/**
 * struct wire_prog_logs - Requests the program's output, and is the reply
 * @source: Identifies the buffer that the position refers to
 * @position: Next byte to read
 * @text: Output (at most 57344 bytes)
 */
struct wire_prog_logs {
	uint64_t source;
	uint64_t position;
	struct bytes text;
};

extern const struct wire_set wire_prog_logs_set;

/**
 * struct wire_prog_move - Stop the program and transfer the leadership
 * @term: From prog-status. In another term nothing is done
 * @to: The vnoded of the next primary
 * @has_to: is @to there?
 */
struct wire_prog_move {
	uint64_t term;
	struct xos_addr to;
	bool has_to;
};

extern const struct wire_set wire_prog_move_set;

/**
 * struct wire_prog_sync - Commit what the program has written without syncing it
 * @term: From prog-status. In another term nothing is done
 * @syncs: From prog-status
 */
struct wire_prog_sync {
	uint64_t term;
	uint64_t syncs;
};

extern const struct wire_set wire_prog_sync_set;

#define WIRE_PROG_FILE_NAME_LEN_MAX  63
#define WIRE_PROG_FILE_WHERE_LEN_MAX 2048

/**
 * struct wire_prog_file - Start of a backup file
 * @version: Format of the file
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @replicas: As in deploy-entry
 * @where: As in deploy-entry (at most 2048 bytes, UTF-8)
 */
struct wire_prog_file {
	uint32_t version;
	struct bytes name;
	uint32_t replicas;
	struct bytes where;
};

extern const struct wire_set wire_prog_file_set;

#define WIRE_RUN_START_SPEC_LEN_MAX 32768

/**
 * struct wire_run_start - First message to xos-runner
 * @spec: The prog-spec (at most 32768 bytes)
 * @verify: Only check that this machine could run it
 * @listen: With verify - also open this listening socket
 * @has_listen: is @listen there?
 */
struct wire_run_start {
	struct bytes spec;
	bool verify;
	struct xos_addr listen;
	bool has_listen;
};

extern const struct wire_set wire_run_start_set;

/**
 * struct wire_run_descriptor - Comes with a file descriptor
 * @role: What it is for (enum wire_run_role)
 */
struct wire_run_descriptor {
	uint32_t role;
};

extern const struct wire_set wire_run_descriptor_set;

/**
 * struct wire_run_ready - The program accepts connections and has passed its check
 * @addr: Its address in its network namespace
 */
struct wire_run_ready {
	struct xos_addr addr;
};

extern const struct wire_set wire_run_ready_set;

/**
 * struct wire_run_usage - State of the file system
 * @available: Free bytes; 0 if no inode is free
 */
struct wire_run_usage {
	uint64_t available;
};

extern const struct wire_set wire_run_usage_set;

/**
 * struct wire_run_sync - Requests syncfs(2), and reports its success
 * @unused: the set has no attribute
 */
struct wire_run_sync {
	uint8_t unused;
};

extern const struct wire_set wire_run_sync_set;

/**
 * struct wire_run_stop - Have the program exit, and unmount
 * @unused: the set has no attribute
 */
struct wire_run_stop {
	uint8_t unused;
};

extern const struct wire_set wire_run_stop_set;

#define WIRE_RUN_FAILED_TEXT_LEN_MAX 1024

/**
 * struct wire_run_failed - The program cannot start or has ended
 * @text: Why (at most 1024 bytes)
 * @setup: The cause lies in this machine
 */
struct wire_run_failed {
	struct bytes text;
	bool setup;
};

extern const struct wire_set wire_run_failed_set;

#define WIRE_GW_SEGMENT_DATA_LEN_MAX 262144

/**
 * struct wire_gw_segment - Part of a client's connection, between its gateway and the
 *   primary's
 * @group: Identity of the group
 * @stream: Receiving end. The program's end has the client's number plus 1
 * @offset: Bytes sent before; the end of the stream counts as one
 * @consumed: Bytes of the other direction that were written to the socket
 * @data: Bytes (at most 262144 bytes)
 * @end: No more bytes follow
 * @reset: The sender's end no longer exists
 * @client: Requests a connection for this client
 * @server: Address to which it has connected
 * @request: The connection carries one HTTP request and has not been upgraded
 * @has_client: is @client there?
 * @has_server: is @server there?
 */
struct wire_gw_segment {
	uint64_t group;
	uint64_t stream;
	uint64_t offset;
	uint64_t consumed;
	struct bytes data;
	bool end;
	bool reset;
	struct xos_addr client;
	struct xos_addr server;
	bool request;
	bool has_client;
	bool has_server;
};

extern const struct wire_set wire_gw_segment_set;

/**
 * struct wire_gw_http - State of an HTTP connection at a vip, for a copy or a move
 * @stage: How far it is (enum wire_gw_stage)
 */
struct wire_gw_http {
	uint32_t stage;
};

extern const struct wire_set wire_gw_http_set;

/* A whole prog-spec message is never longer. */
#define WIRE_PROG_SPEC_SIZE_MAX 26786

extern const struct wire_msg wire_prog_spec_msg;

/**
 * wire_prog_spec_encode() - append a whole message: How a program is run
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_spec_encode(const struct wire_prog_spec *m, struct buf *out)
{
	return wire_encode(&wire_prog_spec_msg, m, out);
}

/**
 * wire_prog_spec_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_spec_decode(struct bytes in, struct wire_prog_spec *m)
{
	return wire_decode(&wire_prog_spec_msg, in, m);
}

/**
 * wire_prog_spec_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_spec_body_decode(const struct wire_header *h, struct wire_prog_spec *m)
{
	return wire_body_decode(&wire_prog_spec_msg, h, m);
}

/* A whole prog-request message is never longer. */
#define WIRE_PROG_REQUEST_SIZE_MAX 65643

extern const struct wire_msg wire_prog_request_msg;

/**
 * wire_prog_request_encode() - append a whole message: Control request, answered by
 *   vctl-reply
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_request_encode(const struct wire_prog_request *m, struct buf *out)
{
	return wire_encode(&wire_prog_request_msg, m, out);
}

/**
 * wire_prog_request_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_request_decode(struct bytes in, struct wire_prog_request *m)
{
	return wire_decode(&wire_prog_request_msg, in, m);
}

/**
 * wire_prog_request_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_request_body_decode(const struct wire_header *h,
						struct wire_prog_request *m)
{
	return wire_body_decode(&wire_prog_request_msg, h, m);
}

/* A whole prog-query message is never longer. */
#define WIRE_PROG_QUERY_SIZE_MAX 16

extern const struct wire_msg wire_prog_query_msg;

/**
 * wire_prog_query_encode() - append a whole message: Answered by prog-status
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_query_encode(const struct wire_prog_query *m, struct buf *out)
{
	return wire_encode(&wire_prog_query_msg, m, out);
}

/**
 * wire_prog_query_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_query_decode(struct bytes in, struct wire_prog_query *m)
{
	return wire_decode(&wire_prog_query_msg, in, m);
}

/**
 * wire_prog_query_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_query_body_decode(const struct wire_header *h,
					      struct wire_prog_query *m)
{
	return wire_body_decode(&wire_prog_query_msg, h, m);
}

/* A whole prog-status message is never longer. */
#define WIRE_PROG_STATUS_SIZE_MAX 34756

extern const struct wire_msg wire_prog_status_msg;

/**
 * wire_prog_status_encode() - append a whole message: A program as one replica sees it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_status_encode(const struct wire_prog_status *m, struct buf *out)
{
	return wire_encode(&wire_prog_status_msg, m, out);
}

/**
 * wire_prog_status_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_status_decode(struct bytes in, struct wire_prog_status *m)
{
	return wire_decode(&wire_prog_status_msg, in, m);
}

/**
 * wire_prog_status_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_status_body_decode(const struct wire_header *h,
					       struct wire_prog_status *m)
{
	return wire_body_decode(&wire_prog_status_msg, h, m);
}

/* A whole prog-load message is never longer. */
#define WIRE_PROG_LOAD_SIZE_MAX 57380

extern const struct wire_msg wire_prog_load_msg;

/**
 * wire_prog_load_encode() - append a whole message: First contents of a volume
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_load_encode(const struct wire_prog_load *m, struct buf *out)
{
	return wire_encode(&wire_prog_load_msg, m, out);
}

/**
 * wire_prog_load_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_load_decode(struct bytes in, struct wire_prog_load *m)
{
	return wire_decode(&wire_prog_load_msg, in, m);
}

/**
 * wire_prog_load_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_load_body_decode(const struct wire_header *h, struct wire_prog_load *m)
{
	return wire_body_decode(&wire_prog_load_msg, h, m);
}

/* A whole prog-logs message is never longer. */
#define WIRE_PROG_LOGS_SIZE_MAX 57394

extern const struct wire_msg wire_prog_logs_msg;

/**
 * wire_prog_logs_encode() - append a whole message: Requests the program's output, and is
 *   the reply
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_logs_encode(const struct wire_prog_logs *m, struct buf *out)
{
	return wire_encode(&wire_prog_logs_msg, m, out);
}

/**
 * wire_prog_logs_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_logs_decode(struct bytes in, struct wire_prog_logs *m)
{
	return wire_decode(&wire_prog_logs_msg, in, m);
}

/**
 * wire_prog_logs_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_logs_body_decode(const struct wire_header *h, struct wire_prog_logs *m)
{
	return wire_body_decode(&wire_prog_logs_msg, h, m);
}

/* A whole prog-move message is never longer. */
#define WIRE_PROG_MOVE_SIZE_MAX 54

extern const struct wire_msg wire_prog_move_msg;

/**
 * wire_prog_move_encode() - append a whole message: Stop the program and transfer the
 *   leadership
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_move_encode(const struct wire_prog_move *m, struct buf *out)
{
	return wire_encode(&wire_prog_move_msg, m, out);
}

/**
 * wire_prog_move_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_move_decode(struct bytes in, struct wire_prog_move *m)
{
	return wire_decode(&wire_prog_move_msg, in, m);
}

/**
 * wire_prog_move_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_move_body_decode(const struct wire_header *h, struct wire_prog_move *m)
{
	return wire_body_decode(&wire_prog_move_msg, h, m);
}

/* A whole prog-sync message is never longer. */
#define WIRE_PROG_SYNC_SIZE_MAX 44

extern const struct wire_msg wire_prog_sync_msg;

/**
 * wire_prog_sync_encode() - append a whole message: Commit what the program has written
 *   without syncing it
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_sync_encode(const struct wire_prog_sync *m, struct buf *out)
{
	return wire_encode(&wire_prog_sync_msg, m, out);
}

/**
 * wire_prog_sync_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_sync_decode(struct bytes in, struct wire_prog_sync *m)
{
	return wire_decode(&wire_prog_sync_msg, in, m);
}

/**
 * wire_prog_sync_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_sync_body_decode(const struct wire_header *h, struct wire_prog_sync *m)
{
	return wire_body_decode(&wire_prog_sync_msg, h, m);
}

/* A whole prog-file message is never longer. */
#define WIRE_PROG_FILE_SIZE_MAX 2159

extern const struct wire_msg wire_prog_file_msg;

/**
 * wire_prog_file_encode() - append a whole message: Start of a backup file
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_prog_file_encode(const struct wire_prog_file *m, struct buf *out)
{
	return wire_encode(&wire_prog_file_msg, m, out);
}

/**
 * wire_prog_file_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_file_decode(struct bytes in, struct wire_prog_file *m)
{
	return wire_decode(&wire_prog_file_msg, in, m);
}

/**
 * wire_prog_file_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_prog_file_body_decode(const struct wire_header *h, struct wire_prog_file *m)
{
	return wire_body_decode(&wire_prog_file_msg, h, m);
}

/* A whole run-start message is never longer. */
#define WIRE_RUN_START_SIZE_MAX 32820

extern const struct wire_msg wire_run_start_msg;

/**
 * wire_run_start_encode() - append a whole message: First message to xos-runner
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_start_encode(const struct wire_run_start *m, struct buf *out)
{
	return wire_encode(&wire_run_start_msg, m, out);
}

/**
 * wire_run_start_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_start_decode(struct bytes in, struct wire_run_start *m)
{
	return wire_decode(&wire_run_start_msg, in, m);
}

/**
 * wire_run_start_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_start_body_decode(const struct wire_header *h, struct wire_run_start *m)
{
	return wire_body_decode(&wire_run_start_msg, h, m);
}

/* A whole run-descriptor message is never longer. */
#define WIRE_RUN_DESCRIPTOR_SIZE_MAX 26

extern const struct wire_msg wire_run_descriptor_msg;

/**
 * wire_run_descriptor_encode() - append a whole message: Comes with a file descriptor
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_descriptor_encode(const struct wire_run_descriptor *m, struct buf *out)
{
	return wire_encode(&wire_run_descriptor_msg, m, out);
}

/**
 * wire_run_descriptor_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_descriptor_decode(struct bytes in, struct wire_run_descriptor *m)
{
	return wire_decode(&wire_run_descriptor_msg, in, m);
}

/**
 * wire_run_descriptor_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_descriptor_body_decode(const struct wire_header *h,
						  struct wire_run_descriptor *m)
{
	return wire_body_decode(&wire_run_descriptor_msg, h, m);
}

/* A whole run-ready message is never longer. */
#define WIRE_RUN_READY_SIZE_MAX 40

extern const struct wire_msg wire_run_ready_msg;

/**
 * wire_run_ready_encode() - append a whole message: The program accepts connections and
 *   has passed its check
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_ready_encode(const struct wire_run_ready *m, struct buf *out)
{
	return wire_encode(&wire_run_ready_msg, m, out);
}

/**
 * wire_run_ready_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_ready_decode(struct bytes in, struct wire_run_ready *m)
{
	return wire_decode(&wire_run_ready_msg, in, m);
}

/**
 * wire_run_ready_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_ready_body_decode(const struct wire_header *h, struct wire_run_ready *m)
{
	return wire_body_decode(&wire_run_ready_msg, h, m);
}

/* A whole run-usage message is never longer. */
#define WIRE_RUN_USAGE_SIZE_MAX 30

extern const struct wire_msg wire_run_usage_msg;

/**
 * wire_run_usage_encode() - append a whole message: State of the file system
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_usage_encode(const struct wire_run_usage *m, struct buf *out)
{
	return wire_encode(&wire_run_usage_msg, m, out);
}

/**
 * wire_run_usage_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_usage_decode(struct bytes in, struct wire_run_usage *m)
{
	return wire_decode(&wire_run_usage_msg, in, m);
}

/**
 * wire_run_usage_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_usage_body_decode(const struct wire_header *h, struct wire_run_usage *m)
{
	return wire_body_decode(&wire_run_usage_msg, h, m);
}

/* A whole run-sync message is never longer. */
#define WIRE_RUN_SYNC_SIZE_MAX 16

extern const struct wire_msg wire_run_sync_msg;

/**
 * wire_run_sync_encode() - append a whole message: Requests syncfs(2), and reports its
 *   success
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_sync_encode(const struct wire_run_sync *m, struct buf *out)
{
	return wire_encode(&wire_run_sync_msg, m, out);
}

/**
 * wire_run_sync_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_sync_decode(struct bytes in, struct wire_run_sync *m)
{
	return wire_decode(&wire_run_sync_msg, in, m);
}

/**
 * wire_run_sync_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_sync_body_decode(const struct wire_header *h, struct wire_run_sync *m)
{
	return wire_body_decode(&wire_run_sync_msg, h, m);
}

/* A whole run-stop message is never longer. */
#define WIRE_RUN_STOP_SIZE_MAX 16

extern const struct wire_msg wire_run_stop_msg;

/**
 * wire_run_stop_encode() - append a whole message: Have the program exit, and unmount
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_stop_encode(const struct wire_run_stop *m, struct buf *out)
{
	return wire_encode(&wire_run_stop_msg, m, out);
}

/**
 * wire_run_stop_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_stop_decode(struct bytes in, struct wire_run_stop *m)
{
	return wire_decode(&wire_run_stop_msg, in, m);
}

/**
 * wire_run_stop_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_stop_body_decode(const struct wire_header *h, struct wire_run_stop *m)
{
	return wire_body_decode(&wire_run_stop_msg, h, m);
}

/* A whole run-failed message is never longer. */
#define WIRE_RUN_FAILED_SIZE_MAX 1052

extern const struct wire_msg wire_run_failed_msg;

/**
 * wire_run_failed_encode() - append a whole message: The program cannot start or has
 *   ended
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_run_failed_encode(const struct wire_run_failed *m, struct buf *out)
{
	return wire_encode(&wire_run_failed_msg, m, out);
}

/**
 * wire_run_failed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_failed_decode(struct bytes in, struct wire_run_failed *m)
{
	return wire_decode(&wire_run_failed_msg, in, m);
}

/**
 * wire_run_failed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_run_failed_body_decode(const struct wire_header *h,
					      struct wire_run_failed *m)
{
	return wire_body_decode(&wire_run_failed_msg, h, m);
}

/* A whole gw-segment message is never longer. */
#define WIRE_GW_SEGMENT_SIZE_MAX 262288

extern const struct wire_msg wire_gw_segment_msg;

/**
 * wire_gw_segment_encode() - append a whole message: Part of a client's connection,
 *   between its gateway and the primary's
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gw_segment_encode(const struct wire_gw_segment *m, struct buf *out)
{
	return wire_encode(&wire_gw_segment_msg, m, out);
}

/**
 * wire_gw_segment_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gw_segment_decode(struct bytes in, struct wire_gw_segment *m)
{
	return wire_decode(&wire_gw_segment_msg, in, m);
}

/**
 * wire_gw_segment_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gw_segment_body_decode(const struct wire_header *h,
					      struct wire_gw_segment *m)
{
	return wire_body_decode(&wire_gw_segment_msg, h, m);
}

/* A whole gw-http message is never longer. */
#define WIRE_GW_HTTP_SIZE_MAX 26

extern const struct wire_msg wire_gw_http_msg;

/**
 * wire_gw_http_encode() - append a whole message: State of an HTTP connection at a vip,
 *   for a copy or a move
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_gw_http_encode(const struct wire_gw_http *m, struct buf *out)
{
	return wire_encode(&wire_gw_http_msg, m, out);
}

/**
 * wire_gw_http_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gw_http_decode(struct bytes in, struct wire_gw_http *m)
{
	return wire_decode(&wire_gw_http_msg, in, m);
}

/**
 * wire_gw_http_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_gw_http_body_decode(const struct wire_header *h, struct wire_gw_http *m)
{
	return wire_body_decode(&wire_gw_http_msg, h, m);
}

#endif
