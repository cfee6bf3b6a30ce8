/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/desired.yaml
 * by scripts/gen.
 *
 * Requests to xosd about the grid's desired state. A request carries a number; the
 * response is any count of item messages with that number, then ctl-done.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_DESIRED_H
#define _XOS_COMMON_WIRE_GENERATED_DESIRED_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

#define WIRE_DESIRED_CHANGE_KIND_LEN_MAX  31
#define WIRE_DESIRED_CHANGE_NAME_LEN_MAX  255
#define WIRE_DESIRED_CHANGE_VALUE_LEN_MAX 98304

/**
 * struct wire_desired_change - Sets or removes one entry
 * @kind: Kind of the entry (at most 31 bytes, UTF-8)
 * @name: Its name (at most 255 bytes, UTF-8)
 * @value: Its new value; absent to remove it (at most 98304 bytes)
 * @expected: Version that the entry must have; 0 if it must not exist
 * @has_value: is @value there?
 * @has_expected: is @expected there?
 */
struct wire_desired_change {
	struct bytes kind;
	struct bytes name;
	struct bytes value;
	uint64_t expected;
	bool has_value;
	bool has_expected;
};

extern const struct wire_set wire_desired_change_set;

/**
 * struct wire_desired_change_list - list of struct wire_desired_change
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_desired_change_list {
	const struct wire_desired_change *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_desired_change_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_desired_change_list_next(const struct wire_desired_change_list *l,
						 size_t *pos, struct wire_desired_change *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_desired_change_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_BACKUP_SCHEDULE_DIRECTORY_LEN_MAX 512
#define WIRE_BACKUP_SCHEDULE_WHERE_LEN_MAX     2048

/**
 * struct wire_backup_schedule - The value of the entry "schedule" of the kind "backup"
 * @every_s: Interval (1 to 4294967295)
 * @keep: Complete backups that each machine retains
 * @copies: Machines that make backups
 * @directory: Has a subdirectory for each machine (at most 512 bytes, UTF-8)
 * @where: Query for the machines (at most 2048 bytes, UTF-8)
 * @since: Last change, in seconds since 1970
 */
struct wire_backup_schedule {
	uint32_t every_s;
	uint32_t keep;
	uint32_t copies;
	struct bytes directory;
	struct bytes where;
	uint64_t since;
};

extern const struct wire_set wire_backup_schedule_set;

#define WIRE_BACKUP_RESULT_ERROR_LEN_MAX 300
#define WIRE_BACKUP_RESULT_PATH_LEN_MAX	 2048

/**
 * struct wire_backup_result - The value of a machine's entry of the kind "backup-result"
 * @ended: End of the last attempt
 * @error: Why it failed; empty if it did not (at most 300 bytes)
 * @complete: Start of the last complete backup; 0 for none
 * @path: Its directory (at most 2048 bytes)
 */
struct wire_backup_result {
	uint64_t ended;
	struct bytes error;
	uint64_t complete;
	struct bytes path;
};

extern const struct wire_set wire_backup_result_set;

/**
 * struct wire_desired_read - Compare xosd's copy with the store
 * @seq: Number of the request
 */
struct wire_desired_read {
	uint32_t seq;
};

extern const struct wire_set wire_desired_read_set;

#define WIRE_DESIRED_FOLLOW_AGENT_LEN_MAX 15
#define WIRE_DESIRED_FOLLOW_BUSY_LEN_MAX  199

/**
 * struct wire_desired_follow - An agent reports its status, and waits up to a second for
 *   a later version
 * @seq: Number of the request
 * @agent: Name of the agent (at most 15 bytes, UTF-8)
 * @addr: Where it listens for peers
 * @origin: Origin of its copy
 * @version: Version of its copy
 * @saved: Version in its data directory
 * @busy: On a drained machine, why it cannot stop yet (at most 199 bytes, UTF-8)
 */
struct wire_desired_follow {
	uint32_t seq;
	struct bytes agent;
	struct xos_addr addr;
	uint64_t origin;
	uint64_t version;
	uint64_t saved;
	struct bytes busy;
};

extern const struct wire_set wire_desired_follow_set;

#define WIRE_DESIRED_HEAD_MACHINE_LEN_MAX 63

/**
 * struct wire_desired_head - Describes xosd's copy
 * @seq: Number of the request
 * @origin: Its origin
 * @version: Its version
 * @machine: Name of this machine (at most 63 bytes, UTF-8)
 * @fresh: It has just been compared with the store
 */
struct wire_desired_head {
	uint32_t seq;
	uint64_t origin;
	uint64_t version;
	struct bytes machine;
	bool fresh;
};

extern const struct wire_set wire_desired_head_set;

#define WIRE_DESIRED_PART_DATA_LEN_MAX 49152

/**
 * struct wire_desired_part - The next bytes of the encoded state
 * @seq: Number of the request
 * @data: The bytes (at most 49152 bytes)
 */
struct wire_desired_part {
	uint32_t seq;
	struct bytes data;
};

extern const struct wire_set wire_desired_part_set;

#define WIRE_DESIRED_UPDATE_CHANGES_COUNT_MAX 64

/**
 * struct wire_desired_update - Apply all changes or none; for administrators
 * @seq: Number of the request
 * @changes: The changes (at most 64 elements)
 */
struct wire_desired_update {
	uint32_t seq;
	struct wire_desired_change_list changes;
};

extern const struct wire_set wire_desired_update_set;

#define WIRE_DESIRED_SELECT_AGENT_LEN_MAX 15
#define WIRE_DESIRED_SELECT_QUERY_LEN_MAX 4000

/**
 * struct wire_desired_select - Find machines for a service
 * @seq: Number of the request
 * @agent: Name of the agent (at most 15 bytes, UTF-8)
 * @query: It must not change claims (at most 4000 bytes, UTF-8)
 */
struct wire_desired_select {
	uint32_t seq;
	struct bytes agent;
	struct bytes query;
};

extern const struct wire_set wire_desired_select_set;

/**
 * struct wire_desired_ranked - Precedes the machines of a desired-select whose query
 *   orders them
 * @seq: Number of the request
 */
struct wire_desired_ranked {
	uint32_t seq;
};

extern const struct wire_set wire_desired_ranked_set;

/* A whole desired-read message is never longer. */
#define WIRE_DESIRED_READ_SIZE_MAX 26

extern const struct wire_msg wire_desired_read_msg;

/**
 * wire_desired_read_encode() - append a whole message: Compare xosd's copy with the store
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_read_encode(const struct wire_desired_read *m, struct buf *out)
{
	return wire_encode(&wire_desired_read_msg, m, out);
}

/**
 * wire_desired_read_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_read_decode(struct bytes in, struct wire_desired_read *m)
{
	return wire_decode(&wire_desired_read_msg, in, m);
}

/**
 * wire_desired_read_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_read_body_decode(const struct wire_header *h,
						struct wire_desired_read *m)
{
	return wire_body_decode(&wire_desired_read_msg, h, m);
}

/* A whole desired-follow message is never longer. */
#define WIRE_DESIRED_FOLLOW_SIZE_MAX 318

extern const struct wire_msg wire_desired_follow_msg;

/**
 * wire_desired_follow_encode() - append a whole message: An agent reports its status, and
 *   waits up to a second for a later version
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_follow_encode(const struct wire_desired_follow *m, struct buf *out)
{
	return wire_encode(&wire_desired_follow_msg, m, out);
}

/**
 * wire_desired_follow_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_follow_decode(struct bytes in, struct wire_desired_follow *m)
{
	return wire_decode(&wire_desired_follow_msg, in, m);
}

/**
 * wire_desired_follow_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_follow_body_decode(const struct wire_header *h,
						  struct wire_desired_follow *m)
{
	return wire_body_decode(&wire_desired_follow_msg, h, m);
}

/* A whole desired-head message is never longer. */
#define WIRE_DESIRED_HEAD_SIZE_MAX 129

extern const struct wire_msg wire_desired_head_msg;

/**
 * wire_desired_head_encode() - append a whole message: Describes xosd's copy
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_head_encode(const struct wire_desired_head *m, struct buf *out)
{
	return wire_encode(&wire_desired_head_msg, m, out);
}

/**
 * wire_desired_head_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_head_decode(struct bytes in, struct wire_desired_head *m)
{
	return wire_decode(&wire_desired_head_msg, in, m);
}

/**
 * wire_desired_head_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_head_body_decode(const struct wire_header *h,
						struct wire_desired_head *m)
{
	return wire_body_decode(&wire_desired_head_msg, h, m);
}

/* A whole desired-part message is never longer. */
#define WIRE_DESIRED_PART_SIZE_MAX 49184

extern const struct wire_msg wire_desired_part_msg;

/**
 * wire_desired_part_encode() - append a whole message: The next bytes of the encoded
 *   state
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_part_encode(const struct wire_desired_part *m, struct buf *out)
{
	return wire_encode(&wire_desired_part_msg, m, out);
}

/**
 * wire_desired_part_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_part_decode(struct bytes in, struct wire_desired_part *m)
{
	return wire_decode(&wire_desired_part_msg, in, m);
}

/**
 * wire_desired_part_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_part_body_decode(const struct wire_header *h,
						struct wire_desired_part *m)
{
	return wire_body_decode(&wire_desired_part_msg, h, m);
}

/* A whole desired-update message is never longer. */
#define WIRE_DESIRED_UPDATE_SIZE_MAX 1048576

extern const struct wire_msg wire_desired_update_msg;

/**
 * wire_desired_update_encode() - append a whole message: Apply all changes or none; for
 *   administrators
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_update_encode(const struct wire_desired_update *m, struct buf *out)
{
	return wire_encode(&wire_desired_update_msg, m, out);
}

/**
 * wire_desired_update_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_update_decode(struct bytes in, struct wire_desired_update *m)
{
	return wire_decode(&wire_desired_update_msg, in, m);
}

/**
 * wire_desired_update_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_update_body_decode(const struct wire_header *h,
						  struct wire_desired_update *m)
{
	return wire_body_decode(&wire_desired_update_msg, h, m);
}

/* A whole desired-select message is never longer. */
#define WIRE_DESIRED_SELECT_SIZE_MAX 4053

extern const struct wire_msg wire_desired_select_msg;

/**
 * wire_desired_select_encode() - append a whole message: Find machines for a service
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_select_encode(const struct wire_desired_select *m, struct buf *out)
{
	return wire_encode(&wire_desired_select_msg, m, out);
}

/**
 * wire_desired_select_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_select_decode(struct bytes in, struct wire_desired_select *m)
{
	return wire_decode(&wire_desired_select_msg, in, m);
}

/**
 * wire_desired_select_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_select_body_decode(const struct wire_header *h,
						  struct wire_desired_select *m)
{
	return wire_body_decode(&wire_desired_select_msg, h, m);
}

/* A whole desired-ranked message is never longer. */
#define WIRE_DESIRED_RANKED_SIZE_MAX 26

extern const struct wire_msg wire_desired_ranked_msg;

/**
 * wire_desired_ranked_encode() - append a whole message: Precedes the machines of a
 *   desired-select whose query orders them
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_desired_ranked_encode(const struct wire_desired_ranked *m, struct buf *out)
{
	return wire_encode(&wire_desired_ranked_msg, m, out);
}

/**
 * wire_desired_ranked_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_ranked_decode(struct bytes in, struct wire_desired_ranked *m)
{
	return wire_decode(&wire_desired_ranked_msg, in, m);
}

/**
 * wire_desired_ranked_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_desired_ranked_body_decode(const struct wire_header *h,
						  struct wire_desired_ranked *m)
{
	return wire_body_decode(&wire_desired_ranked_msg, h, m);
}

#endif
