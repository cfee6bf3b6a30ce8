/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/deploy.yaml
 * by scripts/gen.
 *
 * The life cycle of virtual nodes. Messages with a seq travel on the control socket of
 * vnoded, the others between agents. Releases before 0.3.0 ignore them.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_DEPLOY_H
#define _XOS_COMMON_WIRE_GENERATED_DEPLOY_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/vnhost.h>
#include <common/wire/generated/vnode.h>

/* Longest placement query, in bytes. */
#define WIRE_DEPLOY_WHERE_MAX 2048

/* Bytes of a service file in one message. */
#define WIRE_DEPLOY_PART_MAX 98304

/* Longest description of a failure, in bytes. */
#define WIRE_DEPLOY_TEXT_MAX 400

#define WIRE_DEPLOY_MEMBER_MACHINE_LEN_MAX 63

/**
 * struct wire_deploy_member - A voting replica
 * @addr: Address of its vnoded
 * @machine: Name of its machine; empty if unknown (at most 63 bytes, UTF-8)
 * @in_roster: 1 if xosd has listed the machine as a member, 0 if not; absent until
 *   checked
 * @has_in_roster: is @in_roster there?
 */
struct wire_deploy_member {
	struct xos_addr addr;
	struct bytes machine;
	uint8_t in_roster;
	bool has_in_roster;
};

extern const struct wire_set wire_deploy_member_set;

/**
 * struct wire_deploy_member_list - list of struct wire_deploy_member
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_deploy_member_list {
	const struct wire_deploy_member *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_deploy_member_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_deploy_member_list_next(const struct wire_deploy_member_list *l,
						size_t *pos, struct wire_deploy_member *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_deploy_member_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_DEPLOY_ENTRY_MEMBERS_COUNT_MAX 7
#define WIRE_DEPLOY_ENTRY_WHERE_LEN_MAX	    2048

/**
 * struct wire_deploy_entry - The value of an entry of kind vnode in the desired state
 * @group: Identity of the group
 * @origin: Origin of the desired state that it was written to, or 0
 * @members: Its voters (at most 7 elements)
 * @replicas: Number of replicas to maintain; 0 if they are placed by hand (0 to 7)
 * @where: Query that selects their machines (at most 2048 bytes, UTF-8)
 * @moving: The query has changed, and replicas may still be on machines that do not match
 * @creator: The vnoded that claimed the name
 */
struct wire_deploy_entry {
	uint64_t group;
	uint64_t origin;
	struct wire_deploy_member_list members;
	uint32_t replicas;
	struct bytes where;
	bool moving;
	struct xos_addr creator;
};

extern const struct wire_set wire_deploy_entry_set;

/**
 * struct wire_deploy_tombstone - The value of an entry of kind vnode-ended
 * @origin: As in deploy-entry
 * @superseded: A restore has taken its name. Its replicas keep their data; without this
 *   flag they are deleted
 */
struct wire_deploy_tombstone {
	uint64_t origin;
	bool superseded;
};

extern const struct wire_set wire_deploy_tombstone_set;

#define WIRE_DEPLOY_PART_FILE_LEN_MAX 1024
#define WIRE_DEPLOY_PART_DATA_LEN_MAX 98304

/**
 * struct wire_deploy_part - Part of a service file
 * @file: NAME@SHA256 (at most 1024 bytes, UTF-8)
 * @size: Size of the file
 * @offset: Position of the part
 * @data: Its bytes (at most 98304 bytes)
 */
struct wire_deploy_part {
	struct bytes file;
	uint32_t size;
	uint32_t offset;
	struct bytes data;
};

extern const struct wire_set wire_deploy_part_set;

#define WIRE_DEPLOY_QUERY_NAME_LEN_MAX 63
#define WIRE_DEPLOY_QUERY_FILE_LEN_MAX 1024

/**
 * struct wire_deploy_query - Requests a deploy-status
 * @ticket: Identifies the survey
 * @group: The group to report on, or 0
 * @name: The name to report on if the receiver has no replica of that group, or empty (at
 *   most 63 bytes, UTF-8)
 * @file: A service file that the receiver needs and may fetch from the sender, or empty
 *   (at most 1024 bytes, UTF-8)
 * @load: Test that this file loads the replica's snapshot
 */
struct wire_deploy_query {
	uint64_t ticket;
	uint64_t group;
	struct bytes name;
	struct bytes file;
	bool load;
};

extern const struct wire_set wire_deploy_query_set;

#define WIRE_DEPLOY_STATUS_FAILURE_LEN_MAX 400
#define WIRE_DEPLOY_STATUS_HINTS_COUNT_MAX 7

/**
 * struct wire_deploy_status - The state of a vnoded and of one of its replicas
 * @ticket: As in the query
 * @group: Group of the replica; 0 if there is none
 * @claiming: Group for which the sender is claiming the name, or 0
 * @applied: Last entry that the replica has applied
 * @leader: The replica leads
 * @counts: It knows a leader and has lost no data
 * @started: Its service has started, or the policy runs none here
 * @runs_file: Its service has switched to the file of the query
 * @broken: Its service does not run
 * @drained: The machine is drained
 * @full: The vnoded has reached its groups-max
 * @file_error: 0 if the file is ready, EINPROGRESS, or another errno
 * @file_digest: With load - the first 8 bytes of the SHA-256 of an installed file
 * @failure: The reason for file-error or broken (at most 400 bytes)
 * @hints: Where a sender without a replica has last seen that name (at most 7 elements)
 */
struct wire_deploy_status {
	uint64_t ticket;
	uint64_t group;
	uint64_t claiming;
	uint64_t applied;
	bool leader;
	bool counts;
	bool started;
	bool runs_file;
	bool broken;
	bool drained;
	bool full;
	uint32_t file_error;
	uint64_t file_digest;
	struct bytes failure;
	struct wire_addr_list hints;
};

extern const struct wire_set wire_deploy_status_set;

#define WIRE_DEPLOY_FETCH_FILE_LEN_MAX 1024

/**
 * struct wire_deploy_fetch - Requests a deploy-data
 * @file: NAME@SHA256 (at most 1024 bytes, UTF-8)
 * @offset: First byte that is missing
 */
struct wire_deploy_fetch {
	struct bytes file;
	uint32_t offset;
};

extern const struct wire_set wire_deploy_fetch_set;

/**
 * struct wire_deploy_orphan - A replica without a leader asks whether it is still a
 *   member
 * @group: Identity of the group
 * @replica: The replica
 * @term: Its term
 * @last: Its last log index, if its log makes it a member
 * @relayed: A follower has passed the message to its leader
 * @has_last: is @last there?
 */
struct wire_deploy_orphan {
	uint64_t group;
	struct wire_vn_member replica;
	uint64_t term;
	uint64_t last;
	bool relayed;
	bool has_last;
};

extern const struct wire_set wire_deploy_orphan_set;

#define WIRE_DEPLOY_COMMAND_REQUEST_LEN_MAX 4096

/**
 * struct wire_deploy_command - A control request that the sender has authorised, for a
 *   vnoded that has a replica
 * @ticket: Identifies the command
 * @request: The request. Absent in a keepalive (at most 4096 bytes)
 * @has_request: is @request there?
 */
struct wire_deploy_command {
	uint64_t ticket;
	struct bytes request;
	bool has_request;
};

extern const struct wire_set wire_deploy_command_set;

#define WIRE_DEPLOY_RESPONSE_MESSAGE_LEN_MAX 131072

/**
 * struct wire_deploy_response - One message of the response to a deploy-command
 * @ticket: Identifies the command
 * @message: The message. Absent in the reply to a keepalive (at most 131072 bytes)
 * @has_message: is @message there?
 */
struct wire_deploy_response {
	uint64_t ticket;
	struct bytes message;
	bool has_message;
};

extern const struct wire_set wire_deploy_response_set;

/**
 * struct wire_deploy_data - Part of a service file
 * @seq: Number of the request, or 0
 * @part: The part
 */
struct wire_deploy_data {
	uint32_t seq;
	struct wire_deploy_part part;
};

extern const struct wire_set wire_deploy_data_set;

#define WIRE_DEPLOY_DOWNLOAD_NAME_LEN_MAX 63
#define WIRE_DEPLOY_DOWNLOAD_FILE_LEN_MAX 1024

/**
 * struct wire_deploy_download - Read a service file of a virtual node
 * @seq: Number of the request
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @file: NAME@SHA256 (at most 1024 bytes, UTF-8)
 * @offset: Position of the part
 * @at: As in deploy-info
 * @has_at: is @at there?
 */
struct wire_deploy_download {
	uint32_t seq;
	struct bytes name;
	struct bytes file;
	uint32_t offset;
	struct xos_addr at;
	bool has_at;
};

extern const struct wire_set wire_deploy_download_set;

#define WIRE_DEPLOY_IMPORT_NAME_LEN_MAX 63
#define WIRE_DEPLOY_IMPORT_FILE_LEN_MAX 1024

/**
 * struct wire_deploy_import - Make a file of the service directory available by its hash
 * @seq: Number of the request
 * @name: The virtual node that will use it (1 to 63 bytes, UTF-8)
 * @file: Name of the file (at most 1024 bytes, UTF-8)
 */
struct wire_deploy_import {
	uint32_t seq;
	struct bytes name;
	struct bytes file;
};

extern const struct wire_set wire_deploy_import_set;

#define WIRE_DEPLOY_CREATE_WHERE_LEN_MAX 2048

/**
 * struct wire_deploy_create - Select machines and create a virtual node on them
 * @seq: Number of the request
 * @about: Its definition
 * @replicas: Number of replicas; 0 for three, starting with fewer if need be (0 to 7)
 * @where: Query that selects the machines (at most 2048 bytes, UTF-8)
 * @wait_ms: As in vctl-create
 */
struct wire_deploy_create {
	uint32_t seq;
	struct wire_vn_about about;
	uint32_t replicas;
	struct bytes where;
	uint32_t wait_ms;
};

extern const struct wire_set wire_deploy_create_set;

#define WIRE_DEPLOY_PLACE_NAME_LEN_MAX	63
#define WIRE_DEPLOY_PLACE_WHERE_LEN_MAX 2048

/**
 * struct wire_deploy_place - Change the placement
 * @seq: Number of the request
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @replicas: Number of replicas; 0 to keep it (0 to 7)
 * @where: The query; absent to keep it (at most 2048 bytes, UTF-8)
 * @has_where: is @where there?
 */
struct wire_deploy_place {
	uint32_t seq;
	struct bytes name;
	uint32_t replicas;
	struct bytes where;
	bool has_where;
};

extern const struct wire_set wire_deploy_place_set;

/**
 * struct wire_deploy_placed - The new placement is stored
 * @seq: Number of the request
 * @version: Version of the desired state
 */
struct wire_deploy_placed {
	uint32_t seq;
	uint64_t version;
};

extern const struct wire_set wire_deploy_placed_set;

#define WIRE_DEPLOY_DESCRIBE_NAME_LEN_MAX 63

/**
 * struct wire_deploy_describe - Requests a deploy-info from the leader, or from another
 *   replica if there is no leader
 * @seq: Number of the request
 * @name: Name of the virtual node (1 to 63 bytes, UTF-8)
 * @item: Send that replica's vctl-item after it
 */
struct wire_deploy_describe {
	uint32_t seq;
	struct bytes name;
	bool item;
};

extern const struct wire_set wire_deploy_describe_set;

#define WIRE_DEPLOY_INFO_FILE_LEN_MAX	       1024
#define WIRE_DEPLOY_INFO_SNAPSHOT_FILE_LEN_MAX 1024
#define WIRE_DEPLOY_INFO_WHERE_LEN_MAX	       2048
#define WIRE_DEPLOY_INFO_FAILURE_LEN_MAX       400
#define WIRE_DEPLOY_INFO_PROBLEM_LEN_MAX       400

/**
 * struct wire_deploy_info - The files and the placement of a virtual node; also a record
 *   of a backup
 * @seq: Number of the request
 * @at: The vnoded that replies, unless it is the client's own
 * @file: The current service file (at most 1024 bytes, UTF-8)
 * @snapshot_file: The one that wrote the latest snapshot (at most 1024 bytes, UTF-8)
 * @replicas: As in deploy-entry
 * @where: As in deploy-entry (at most 2048 bytes, UTF-8)
 * @settled: The version of its entry if the replicas are placed accordingly, otherwise 0
 * @started: As in deploy-status
 * @failure: Why the service has not started (at most 400 bytes)
 * @problem: Why the replicas cannot be placed (at most 400 bytes)
 * @has_at: is @at there?
 */
struct wire_deploy_info {
	uint32_t seq;
	struct xos_addr at;
	struct bytes file;
	struct bytes snapshot_file;
	uint32_t replicas;
	struct bytes where;
	uint64_t settled;
	bool started;
	struct bytes failure;
	struct bytes problem;
	bool has_at;
};

extern const struct wire_set wire_deploy_info_set;

/**
 * struct wire_deploy_list - Requests a deploy-name for each virtual node that is
 *   registered in the grid or has a replica here
 * @seq: Number of the request
 */
struct wire_deploy_list {
	uint32_t seq;
};

extern const struct wire_set wire_deploy_list_set;

#define WIRE_DEPLOY_NAME_NAME_LEN_MAX 63

/**
 * struct wire_deploy_name - A virtual node
 * @seq: Number of the request
 * @name: Its name (1 to 63 bytes, UTF-8)
 */
struct wire_deploy_name {
	uint32_t seq;
	struct bytes name;
};

extern const struct wire_set wire_deploy_name_set;

/* A whole deploy-query message is never longer. */
#define WIRE_DEPLOY_QUERY_SIZE_MAX 1149

extern const struct wire_msg wire_deploy_query_msg;

/**
 * wire_deploy_query_encode() - append a whole message: Requests a deploy-status
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_query_encode(const struct wire_deploy_query *m, struct buf *out)
{
	return wire_encode(&wire_deploy_query_msg, m, out);
}

/**
 * wire_deploy_query_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_query_decode(struct bytes in, struct wire_deploy_query *m)
{
	return wire_decode(&wire_deploy_query_msg, in, m);
}

/**
 * wire_deploy_query_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_query_body_decode(const struct wire_header *h,
						struct wire_deploy_query *m)
{
	return wire_body_decode(&wire_deploy_query_msg, h, m);
}

/* A whole deploy-status message is never longer. */
#define WIRE_DEPLOY_STATUS_SIZE_MAX 712

extern const struct wire_msg wire_deploy_status_msg;

/**
 * wire_deploy_status_encode() - append a whole message: The state of a vnoded and of one
 *   of its replicas
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_status_encode(const struct wire_deploy_status *m, struct buf *out)
{
	return wire_encode(&wire_deploy_status_msg, m, out);
}

/**
 * wire_deploy_status_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_status_decode(struct bytes in, struct wire_deploy_status *m)
{
	return wire_decode(&wire_deploy_status_msg, in, m);
}

/**
 * wire_deploy_status_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_status_body_decode(const struct wire_header *h,
						 struct wire_deploy_status *m)
{
	return wire_body_decode(&wire_deploy_status_msg, h, m);
}

/* A whole deploy-fetch message is never longer. */
#define WIRE_DEPLOY_FETCH_SIZE_MAX 1056

extern const struct wire_msg wire_deploy_fetch_msg;

/**
 * wire_deploy_fetch_encode() - append a whole message: Requests a deploy-data
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_fetch_encode(const struct wire_deploy_fetch *m, struct buf *out)
{
	return wire_encode(&wire_deploy_fetch_msg, m, out);
}

/**
 * wire_deploy_fetch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_fetch_decode(struct bytes in, struct wire_deploy_fetch *m)
{
	return wire_decode(&wire_deploy_fetch_msg, in, m);
}

/**
 * wire_deploy_fetch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_fetch_body_decode(const struct wire_header *h,
						struct wire_deploy_fetch *m)
{
	return wire_body_decode(&wire_deploy_fetch_msg, h, m);
}

/* A whole deploy-orphan message is never longer. */
#define WIRE_DEPLOY_ORPHAN_SIZE_MAX 130

extern const struct wire_msg wire_deploy_orphan_msg;

/**
 * wire_deploy_orphan_encode() - append a whole message: A replica without a leader asks
 *   whether it is still a member
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_orphan_encode(const struct wire_deploy_orphan *m, struct buf *out)
{
	return wire_encode(&wire_deploy_orphan_msg, m, out);
}

/**
 * wire_deploy_orphan_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_orphan_decode(struct bytes in, struct wire_deploy_orphan *m)
{
	return wire_decode(&wire_deploy_orphan_msg, in, m);
}

/**
 * wire_deploy_orphan_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_orphan_body_decode(const struct wire_header *h,
						 struct wire_deploy_orphan *m)
{
	return wire_body_decode(&wire_deploy_orphan_msg, h, m);
}

/* A whole deploy-command message is never longer. */
#define WIRE_DEPLOY_COMMAND_SIZE_MAX 4132

extern const struct wire_msg wire_deploy_command_msg;

/**
 * wire_deploy_command_encode() - append a whole message: A control request that the
 *   sender has authorised, for a vnoded that has a replica
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_command_encode(const struct wire_deploy_command *m, struct buf *out)
{
	return wire_encode(&wire_deploy_command_msg, m, out);
}

/**
 * wire_deploy_command_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_command_decode(struct bytes in, struct wire_deploy_command *m)
{
	return wire_decode(&wire_deploy_command_msg, in, m);
}

/**
 * wire_deploy_command_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_command_body_decode(const struct wire_header *h,
						  struct wire_deploy_command *m)
{
	return wire_body_decode(&wire_deploy_command_msg, h, m);
}

/* A whole deploy-response message is never longer. */
#define WIRE_DEPLOY_RESPONSE_SIZE_MAX 131108

extern const struct wire_msg wire_deploy_response_msg;

/**
 * wire_deploy_response_encode() - append a whole message: One message of the response to
 *   a deploy-command
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_response_encode(const struct wire_deploy_response *m, struct buf *out)
{
	return wire_encode(&wire_deploy_response_msg, m, out);
}

/**
 * wire_deploy_response_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_response_decode(struct bytes in, struct wire_deploy_response *m)
{
	return wire_decode(&wire_deploy_response_msg, in, m);
}

/**
 * wire_deploy_response_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_response_body_decode(const struct wire_header *h,
						   struct wire_deploy_response *m)
{
	return wire_body_decode(&wire_deploy_response_msg, h, m);
}

/* A whole deploy-data message is never longer. */
#define WIRE_DEPLOY_DATA_SIZE_MAX 99392

extern const struct wire_msg wire_deploy_data_msg;

/**
 * wire_deploy_data_encode() - append a whole message: Part of a service file
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_data_encode(const struct wire_deploy_data *m, struct buf *out)
{
	return wire_encode(&wire_deploy_data_msg, m, out);
}

/**
 * wire_deploy_data_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_data_decode(struct bytes in, struct wire_deploy_data *m)
{
	return wire_decode(&wire_deploy_data_msg, in, m);
}

/**
 * wire_deploy_data_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_data_body_decode(const struct wire_header *h,
					       struct wire_deploy_data *m)
{
	return wire_body_decode(&wire_deploy_data_msg, h, m);
}

/* A whole deploy-download message is never longer. */
#define WIRE_DEPLOY_DOWNLOAD_SIZE_MAX 1159

extern const struct wire_msg wire_deploy_download_msg;

/**
 * wire_deploy_download_encode() - append a whole message: Read a service file of a
 *   virtual node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_download_encode(const struct wire_deploy_download *m, struct buf *out)
{
	return wire_encode(&wire_deploy_download_msg, m, out);
}

/**
 * wire_deploy_download_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_download_decode(struct bytes in, struct wire_deploy_download *m)
{
	return wire_decode(&wire_deploy_download_msg, in, m);
}

/**
 * wire_deploy_download_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_download_body_decode(const struct wire_header *h,
						   struct wire_deploy_download *m)
{
	return wire_body_decode(&wire_deploy_download_msg, h, m);
}

/* A whole deploy-import message is never longer. */
#define WIRE_DEPLOY_IMPORT_SIZE_MAX 1125

extern const struct wire_msg wire_deploy_import_msg;

/**
 * wire_deploy_import_encode() - append a whole message: Make a file of the service
 *   directory available by its hash
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_import_encode(const struct wire_deploy_import *m, struct buf *out)
{
	return wire_encode(&wire_deploy_import_msg, m, out);
}

/**
 * wire_deploy_import_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_import_decode(struct bytes in, struct wire_deploy_import *m)
{
	return wire_decode(&wire_deploy_import_msg, in, m);
}

/**
 * wire_deploy_import_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_import_body_decode(const struct wire_header *h,
						 struct wire_deploy_import *m)
{
	return wire_body_decode(&wire_deploy_import_msg, h, m);
}

/* A whole deploy-create message is never longer. */
#define WIRE_DEPLOY_CREATE_SIZE_MAX 7361

extern const struct wire_msg wire_deploy_create_msg;

/**
 * wire_deploy_create_encode() - append a whole message: Select machines and create a
 *   virtual node on them
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_create_encode(const struct wire_deploy_create *m, struct buf *out)
{
	return wire_encode(&wire_deploy_create_msg, m, out);
}

/**
 * wire_deploy_create_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_create_decode(struct bytes in, struct wire_deploy_create *m)
{
	return wire_decode(&wire_deploy_create_msg, in, m);
}

/**
 * wire_deploy_create_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_create_body_decode(const struct wire_header *h,
						 struct wire_deploy_create *m)
{
	return wire_body_decode(&wire_deploy_create_msg, h, m);
}

/* A whole deploy-place message is never longer. */
#define WIRE_DEPLOY_PLACE_SIZE_MAX 2159

extern const struct wire_msg wire_deploy_place_msg;

/**
 * wire_deploy_place_encode() - append a whole message: Change the placement
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_place_encode(const struct wire_deploy_place *m, struct buf *out)
{
	return wire_encode(&wire_deploy_place_msg, m, out);
}

/**
 * wire_deploy_place_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_place_decode(struct bytes in, struct wire_deploy_place *m)
{
	return wire_decode(&wire_deploy_place_msg, in, m);
}

/**
 * wire_deploy_place_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_place_body_decode(const struct wire_header *h,
						struct wire_deploy_place *m)
{
	return wire_body_decode(&wire_deploy_place_msg, h, m);
}

/* A whole deploy-placed message is never longer. */
#define WIRE_DEPLOY_PLACED_SIZE_MAX 40

extern const struct wire_msg wire_deploy_placed_msg;

/**
 * wire_deploy_placed_encode() - append a whole message: The new placement is stored
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_placed_encode(const struct wire_deploy_placed *m, struct buf *out)
{
	return wire_encode(&wire_deploy_placed_msg, m, out);
}

/**
 * wire_deploy_placed_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_placed_decode(struct bytes in, struct wire_deploy_placed *m)
{
	return wire_decode(&wire_deploy_placed_msg, in, m);
}

/**
 * wire_deploy_placed_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_placed_body_decode(const struct wire_header *h,
						 struct wire_deploy_placed *m)
{
	return wire_body_decode(&wire_deploy_placed_msg, h, m);
}

/* A whole deploy-describe message is never longer. */
#define WIRE_DEPLOY_DESCRIBE_SIZE_MAX 101

extern const struct wire_msg wire_deploy_describe_msg;

/**
 * wire_deploy_describe_encode() - append a whole message: Requests a deploy-info from the
 *   leader, or from another replica if there is no leader
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_describe_encode(const struct wire_deploy_describe *m, struct buf *out)
{
	return wire_encode(&wire_deploy_describe_msg, m, out);
}

/**
 * wire_deploy_describe_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_describe_decode(struct bytes in, struct wire_deploy_describe *m)
{
	return wire_decode(&wire_deploy_describe_msg, in, m);
}

/**
 * wire_deploy_describe_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_describe_body_decode(const struct wire_header *h,
						   struct wire_deploy_describe *m)
{
	return wire_body_decode(&wire_deploy_describe_msg, h, m);
}

/* A whole deploy-info message is never longer. */
#define WIRE_DEPLOY_INFO_SIZE_MAX 5006

extern const struct wire_msg wire_deploy_info_msg;

/**
 * wire_deploy_info_encode() - append a whole message: The files and the placement of a
 *   virtual node; also a record of a backup
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_info_encode(const struct wire_deploy_info *m, struct buf *out)
{
	return wire_encode(&wire_deploy_info_msg, m, out);
}

/**
 * wire_deploy_info_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_info_decode(struct bytes in, struct wire_deploy_info *m)
{
	return wire_decode(&wire_deploy_info_msg, in, m);
}

/**
 * wire_deploy_info_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_info_body_decode(const struct wire_header *h,
					       struct wire_deploy_info *m)
{
	return wire_body_decode(&wire_deploy_info_msg, h, m);
}

/* A whole deploy-list message is never longer. */
#define WIRE_DEPLOY_LIST_SIZE_MAX 26

extern const struct wire_msg wire_deploy_list_msg;

/**
 * wire_deploy_list_encode() - append a whole message: Requests a deploy-name for each
 *   virtual node that is registered in the grid or has a replica here
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_list_encode(const struct wire_deploy_list *m, struct buf *out)
{
	return wire_encode(&wire_deploy_list_msg, m, out);
}

/**
 * wire_deploy_list_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_list_decode(struct bytes in, struct wire_deploy_list *m)
{
	return wire_decode(&wire_deploy_list_msg, in, m);
}

/**
 * wire_deploy_list_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_list_body_decode(const struct wire_header *h,
					       struct wire_deploy_list *m)
{
	return wire_body_decode(&wire_deploy_list_msg, h, m);
}

/* A whole deploy-name message is never longer. */
#define WIRE_DEPLOY_NAME_SIZE_MAX 95

extern const struct wire_msg wire_deploy_name_msg;

/**
 * wire_deploy_name_encode() - append a whole message: A virtual node
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_deploy_name_encode(const struct wire_deploy_name *m, struct buf *out)
{
	return wire_encode(&wire_deploy_name_msg, m, out);
}

/**
 * wire_deploy_name_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_name_decode(struct bytes in, struct wire_deploy_name *m)
{
	return wire_decode(&wire_deploy_name_msg, in, m);
}

/**
 * wire_deploy_name_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_deploy_name_body_decode(const struct wire_header *h,
					       struct wire_deploy_name *m)
{
	return wire_body_decode(&wire_deploy_name_msg, h, m);
}

#endif
