/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/members.yaml
 * by scripts/gen.
 *
 * Anti-entropy of the member table. Its digest travels in ring-describe and
 * ring-describe-answer.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_MEMBERS_H
#define _XOS_COMMON_WIRE_GENERATED_MEMBERS_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/overlay.h>

/* Bytes of a member's summary. */
#define WIRE_MEMBERS_SUMMARY_LEN 4096

#define WIRE_MEMBERS_ENTRY_SUMMARY_LEN_MAX 4096

/**
 * struct wire_members_entry - One member
 * @member: Its last description as an owner
 * @version: The higher one replaces the lower
 * @state: 0: owner; 1: without an arc; 2: down; 3: retired (0 to 3)
 * @expires: When the entry is deleted, in seconds since 1970; 0: never
 * @summary: A short roster-detail, or empty (at most 4096 bytes)
 */
struct wire_members_entry {
	struct wire_ring_member member;
	uint64_t version;
	uint8_t state;
	uint64_t expires;
	struct bytes summary;
};

extern const struct wire_set wire_members_entry_set;

/**
 * struct wire_members_entry_list - list of struct wire_members_entry
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_members_entry_list {
	const struct wire_members_entry *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_members_entry_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_members_entry_list_next(const struct wire_members_entry_list *l,
						size_t *pos, struct wire_members_entry *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_members_entry_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_MEMBERS_PULL_BUCKETS_LEN_MAX 4096

/**
 * struct wire_members_pull - Request the entries of the buckets that differ
 * @grid: Identity of the grid
 * @query_id: Returned in the response
 * @buckets: A hash of 4 bytes for each; their number is a power of two (at most 4096
 *   bytes)
 * @from: Lowest rank to send
 * @recent: Send only entries that changed in the last 16 rounds
 */
struct wire_members_pull {
	uint64_t grid;
	uint64_t query_id;
	struct bytes buckets;
	uint64_t from;
	bool recent;
};

extern const struct wire_set wire_members_pull_set;

#define WIRE_MEMBERS_ENTRIES_ENTRIES_COUNT_MAX 256

/**
 * struct wire_members_entries - The response to members-pull, or a change that the sender
 *   has made
 * @grid: Identity of the grid
 * @query_id: From the request
 * @entries: In the order of their ranks (at most 256 elements)
 * @next: Rank of the first entry that did not fit
 * @ready: The sender's table has been filled since its start
 * @has_query_id: is @query_id there?
 * @has_next: is @next there?
 */
struct wire_members_entries {
	uint64_t grid;
	uint64_t query_id;
	struct wire_members_entry_list entries;
	uint64_t next;
	bool ready;
	bool has_query_id;
	bool has_next;
};

extern const struct wire_set wire_members_entries_set;

/* A whole members-pull message is never longer. */
#define WIRE_MEMBERS_PULL_SIZE_MAX 4166

extern const struct wire_msg wire_members_pull_msg;

/**
 * wire_members_pull_encode() - append a whole message: Request the entries of the buckets
 *   that differ
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_members_pull_encode(const struct wire_members_pull *m, struct buf *out)
{
	return wire_encode(&wire_members_pull_msg, m, out);
}

/**
 * wire_members_pull_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_members_pull_decode(struct bytes in, struct wire_members_pull *m)
{
	return wire_decode(&wire_members_pull_msg, in, m);
}

/**
 * wire_members_pull_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_members_pull_body_decode(const struct wire_header *h,
						struct wire_members_pull *m)
{
	return wire_body_decode(&wire_members_pull_msg, h, m);
}

/* A whole members-entries message is never longer. */
#define WIRE_MEMBERS_ENTRIES_SIZE_MAX 1048576

extern const struct wire_msg wire_members_entries_msg;

/**
 * wire_members_entries_encode() - append a whole message: The response to members-pull,
 *   or a change that the sender has made
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_members_entries_encode(const struct wire_members_entries *m, struct buf *out)
{
	return wire_encode(&wire_members_entries_msg, m, out);
}

/**
 * wire_members_entries_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_members_entries_decode(struct bytes in, struct wire_members_entries *m)
{
	return wire_decode(&wire_members_entries_msg, in, m);
}

/**
 * wire_members_entries_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_members_entries_body_decode(const struct wire_header *h,
						   struct wire_members_entries *m)
{
	return wire_body_decode(&wire_members_entries_msg, h, m);
}

#endif
