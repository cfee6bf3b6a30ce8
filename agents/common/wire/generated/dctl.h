/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/dctl.yaml
 * by scripts/gen.
 *
 * What xosctl and libxos say to xosd about the directory. A request carries a number; the
 * answer is any count of item messages with that number, then ctl-done.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_DCTL_H
#define _XOS_COMMON_WIRE_GENERATED_DCTL_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/control.h>

/* Longest name of a namespace, in bytes. */
#define WIRE_DCTL_SPACE_MAX 32

/* Longest key of a record, in bytes. */
#define WIRE_DCTL_KEY_MAX 128

/* Longest text of all namespaces, in bytes. */
#define WIRE_DCTL_SPACES_MAX 16384

/* Attributes of a record. */
#define WIRE_DCTL_ATTRS_MAX 64

/**
 * struct wire_dctl_spaces_show - Ask for the namespaces
 * @seq: Number of the request
 */
struct wire_dctl_spaces_show {
	uint32_t seq;
};

extern const struct wire_set wire_dctl_spaces_show_set;

#define WIRE_DCTL_SPACES_TEXT_LEN_MAX 16384

/**
 * struct wire_dctl_spaces - The namespaces
 * @seq: Number of the request
 * @text: One a line; absent: none was ever made (at most 16384 bytes)
 * @has_text: is @text there?
 */
struct wire_dctl_spaces {
	uint32_t seq;
	struct bytes text;
	bool has_text;
};

extern const struct wire_set wire_dctl_spaces_set;

#define WIRE_DCTL_SPACES_SET_OLD_LEN_MAX 16384
#define WIRE_DCTL_SPACES_SET_NEW_LEN_MAX 16384

/**
 * struct wire_dctl_spaces_set - Change the namespaces, when they are still what somebody
 *   saw
 * @seq: Number of the request
 * @old: What there is; absent: nothing (at most 16384 bytes)
 * @new: What there is from now on (at most 16384 bytes)
 * @has_old: is @old there?
 */
struct wire_dctl_spaces_set {
	uint32_t seq;
	struct bytes old;
	struct bytes new;
	bool has_old;
};

extern const struct wire_set wire_dctl_spaces_set_set;

#define WIRE_DCTL_PROVIDE_SPACE_LEN_MAX	  32
#define WIRE_DCTL_PROVIDE_KEY_LEN_MAX	  128
#define WIRE_DCTL_PROVIDE_ATTRS_COUNT_MAX 64

/**
 * struct wire_dctl_provide - Provide a record, or give one of this node new attributes
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Key (at most 128 bytes)
 * @attrs: Attributes, values as in the configuration (at most 64 elements)
 * @ttl_ms: Milliseconds that it counts; the namespace says it when absent
 * @has_ttl_ms: is @ttl_ms there?
 */
struct wire_dctl_provide {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct wire_ctl_shown_list attrs;
	uint32_t ttl_ms;
	bool has_ttl_ms;
};

extern const struct wire_set wire_dctl_provide_set;

/**
 * struct wire_dctl_provided - Where a record is
 * @seq: Number of the request
 * @holders: Nodes that hold it now
 */
struct wire_dctl_provided {
	uint32_t seq;
	uint32_t holders;
};

extern const struct wire_set wire_dctl_provided_set;

#define WIRE_DCTL_WITHDRAW_SPACE_LEN_MAX 32
#define WIRE_DCTL_WITHDRAW_KEY_LEN_MAX	 128

/**
 * struct wire_dctl_withdraw - Take a record of this node back
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Key (at most 128 bytes)
 */
struct wire_dctl_withdraw {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
};

extern const struct wire_set wire_dctl_withdraw_set;

#define WIRE_DCTL_QUERY_SPACE_LEN_MAX 32
#define WIRE_DCTL_QUERY_KEY_LEN_MAX   128
#define WIRE_DCTL_QUERY_QUERY_LEN_MAX 4096

/**
 * struct wire_dctl_query - Find records
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Only records with this key (at most 128 bytes)
 * @query: Expression and clauses (at most 4096 bytes, UTF-8)
 * @has_key: is @key there?
 * @has_query: is @query there?
 */
struct wire_dctl_query {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct bytes query;
	bool has_key;
	bool has_query;
};

extern const struct wire_set wire_dctl_query_set;

#define WIRE_DCTL_ITEM_KEY_LEN_MAX     128
#define WIRE_DCTL_ITEM_ATTRS_COUNT_MAX 64

/**
 * struct wire_dctl_item - A record
 * @seq: Number of the request
 * @key: Key (at most 128 bytes)
 * @provider: The node that provides it
 * @version: When it was provided: microseconds since 1970
 * @left_ms: Milliseconds that it still counts
 * @attrs: Its attributes (at most 64 elements)
 */
struct wire_dctl_item {
	uint32_t seq;
	struct bytes key;
	struct xos_id provider;
	uint64_t version;
	uint32_t left_ms;
	struct wire_ctl_shown_list attrs;
};

extern const struct wire_set wire_dctl_item_set;

#define WIRE_DCTL_SUMMARY_OUTCOME_LEN_MAX  64
#define WIRE_DCTL_SUMMARY_WARNINGS_LEN_MAX 2048

/**
 * struct wire_dctl_summary - Last item of the answer to dctl-query
 * @seq: Number of the request
 * @outcome: complete, partial or limit-reached (at most 64 bytes, UTF-8)
 * @found: Records found
 * @matched: Records that match, those that are not given too
 * @asked: Questions to other nodes
 * @hops: Longest way of a lookup, in questions
 * @warnings: Likely mistakes in the query, one per line (at most 2048 bytes)
 * @has_warnings: is @warnings there?
 */
struct wire_dctl_summary {
	uint32_t seq;
	struct bytes outcome;
	uint32_t found;
	uint32_t matched;
	uint32_t asked;
	uint32_t hops;
	struct bytes warnings;
	bool has_warnings;
};

extern const struct wire_set wire_dctl_summary_set;

#define WIRE_DCTL_SELECT_QUERY_LEN_MAX 4096
#define WIRE_DCTL_SELECT_SPACE_LEN_MAX 32
#define WIRE_DCTL_SELECT_WHERE_LEN_MAX 4096

/**
 * struct wire_dctl_select - Find machines by what they say of themselves, then by what
 *   the directory knows of them
 * @seq: Number of the request
 * @query: Expression over the attributes of machines (at most 4096 bytes, UTF-8)
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @where: Expression and clauses over their records (at most 4096 bytes, UTF-8)
 */
struct wire_dctl_select {
	uint32_t seq;
	struct bytes query;
	struct bytes space;
	struct bytes where;
};

extern const struct wire_set wire_dctl_select_set;

/* A whole dctl-spaces-show message is never longer. */
#define WIRE_DCTL_SPACES_SHOW_SIZE_MAX 26

extern const struct wire_msg wire_dctl_spaces_show_msg;

/**
 * wire_dctl_spaces_show_encode() - append a whole message: Ask for the namespaces
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_spaces_show_encode(const struct wire_dctl_spaces_show *m,
					       struct buf *out)
{
	return wire_encode(&wire_dctl_spaces_show_msg, m, out);
}

/**
 * wire_dctl_spaces_show_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_show_decode(struct bytes in, struct wire_dctl_spaces_show *m)
{
	return wire_decode(&wire_dctl_spaces_show_msg, in, m);
}

/**
 * wire_dctl_spaces_show_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_show_body_decode(const struct wire_header *h,
						    struct wire_dctl_spaces_show *m)
{
	return wire_body_decode(&wire_dctl_spaces_show_msg, h, m);
}

/* A whole dctl-spaces message is never longer. */
#define WIRE_DCTL_SPACES_SIZE_MAX 16416

extern const struct wire_msg wire_dctl_spaces_msg;

/**
 * wire_dctl_spaces_encode() - append a whole message: The namespaces
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_spaces_encode(const struct wire_dctl_spaces *m, struct buf *out)
{
	return wire_encode(&wire_dctl_spaces_msg, m, out);
}

/**
 * wire_dctl_spaces_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_decode(struct bytes in, struct wire_dctl_spaces *m)
{
	return wire_decode(&wire_dctl_spaces_msg, in, m);
}

/**
 * wire_dctl_spaces_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_body_decode(const struct wire_header *h,
					       struct wire_dctl_spaces *m)
{
	return wire_body_decode(&wire_dctl_spaces_msg, h, m);
}

/* A whole dctl-spaces-set message is never longer. */
#define WIRE_DCTL_SPACES_SET_SIZE_MAX 32806

extern const struct wire_msg wire_dctl_spaces_set_msg;

/**
 * wire_dctl_spaces_set_encode() - append a whole message: Change the namespaces, when
 *   they are still what somebody saw
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_spaces_set_encode(const struct wire_dctl_spaces_set *m, struct buf *out)
{
	return wire_encode(&wire_dctl_spaces_set_msg, m, out);
}

/**
 * wire_dctl_spaces_set_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_set_decode(struct bytes in, struct wire_dctl_spaces_set *m)
{
	return wire_decode(&wire_dctl_spaces_set_msg, in, m);
}

/**
 * wire_dctl_spaces_set_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_spaces_set_body_decode(const struct wire_header *h,
						   struct wire_dctl_spaces_set *m)
{
	return wire_body_decode(&wire_dctl_spaces_set_msg, h, m);
}

/* A whole dctl-provide message is never longer. */
#define WIRE_DCTL_PROVIDE_SIZE_MAX 38224

extern const struct wire_msg wire_dctl_provide_msg;

/**
 * wire_dctl_provide_encode() - append a whole message: Provide a record, or give one of
 *   this node new attributes
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_provide_encode(const struct wire_dctl_provide *m, struct buf *out)
{
	return wire_encode(&wire_dctl_provide_msg, m, out);
}

/**
 * wire_dctl_provide_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_provide_decode(struct bytes in, struct wire_dctl_provide *m)
{
	return wire_decode(&wire_dctl_provide_msg, in, m);
}

/**
 * wire_dctl_provide_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_provide_body_decode(const struct wire_header *h,
						struct wire_dctl_provide *m)
{
	return wire_body_decode(&wire_dctl_provide_msg, h, m);
}

/* A whole dctl-provided message is never longer. */
#define WIRE_DCTL_PROVIDED_SIZE_MAX 36

extern const struct wire_msg wire_dctl_provided_msg;

/**
 * wire_dctl_provided_encode() - append a whole message: Where a record is
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_provided_encode(const struct wire_dctl_provided *m, struct buf *out)
{
	return wire_encode(&wire_dctl_provided_msg, m, out);
}

/**
 * wire_dctl_provided_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_provided_decode(struct bytes in, struct wire_dctl_provided *m)
{
	return wire_decode(&wire_dctl_provided_msg, in, m);
}

/**
 * wire_dctl_provided_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_provided_body_decode(const struct wire_header *h,
						 struct wire_dctl_provided *m)
{
	return wire_body_decode(&wire_dctl_provided_msg, h, m);
}

/* A whole dctl-withdraw message is never longer. */
#define WIRE_DCTL_WITHDRAW_SIZE_MAX 198

extern const struct wire_msg wire_dctl_withdraw_msg;

/**
 * wire_dctl_withdraw_encode() - append a whole message: Take a record of this node back
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_withdraw_encode(const struct wire_dctl_withdraw *m, struct buf *out)
{
	return wire_encode(&wire_dctl_withdraw_msg, m, out);
}

/**
 * wire_dctl_withdraw_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_withdraw_decode(struct bytes in, struct wire_dctl_withdraw *m)
{
	return wire_decode(&wire_dctl_withdraw_msg, in, m);
}

/**
 * wire_dctl_withdraw_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_withdraw_body_decode(const struct wire_header *h,
						 struct wire_dctl_withdraw *m)
{
	return wire_body_decode(&wire_dctl_withdraw_msg, h, m);
}

/* A whole dctl-query message is never longer. */
#define WIRE_DCTL_QUERY_SIZE_MAX 4300

extern const struct wire_msg wire_dctl_query_msg;

/**
 * wire_dctl_query_encode() - append a whole message: Find records
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_query_encode(const struct wire_dctl_query *m, struct buf *out)
{
	return wire_encode(&wire_dctl_query_msg, m, out);
}

/**
 * wire_dctl_query_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_query_decode(struct bytes in, struct wire_dctl_query *m)
{
	return wire_decode(&wire_dctl_query_msg, in, m);
}

/**
 * wire_dctl_query_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_query_body_decode(const struct wire_header *h,
					      struct wire_dctl_query *m)
{
	return wire_body_decode(&wire_dctl_query_msg, h, m);
}

/* A whole dctl-item message is never longer. */
#define WIRE_DCTL_ITEM_SIZE_MAX 38222

extern const struct wire_msg wire_dctl_item_msg;

/**
 * wire_dctl_item_encode() - append a whole message: A record
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_item_encode(const struct wire_dctl_item *m, struct buf *out)
{
	return wire_encode(&wire_dctl_item_msg, m, out);
}

/**
 * wire_dctl_item_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_item_decode(struct bytes in, struct wire_dctl_item *m)
{
	return wire_decode(&wire_dctl_item_msg, in, m);
}

/**
 * wire_dctl_item_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_item_body_decode(const struct wire_header *h, struct wire_dctl_item *m)
{
	return wire_body_decode(&wire_dctl_item_msg, h, m);
}

/* A whole dctl-summary message is never longer. */
#define WIRE_DCTL_SUMMARY_SIZE_MAX 2190

extern const struct wire_msg wire_dctl_summary_msg;

/**
 * wire_dctl_summary_encode() - append a whole message: Last item of the answer to
 *   dctl-query
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_summary_encode(const struct wire_dctl_summary *m, struct buf *out)
{
	return wire_encode(&wire_dctl_summary_msg, m, out);
}

/**
 * wire_dctl_summary_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_summary_decode(struct bytes in, struct wire_dctl_summary *m)
{
	return wire_decode(&wire_dctl_summary_msg, in, m);
}

/**
 * wire_dctl_summary_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_summary_body_decode(const struct wire_header *h,
						struct wire_dctl_summary *m)
{
	return wire_body_decode(&wire_dctl_summary_msg, h, m);
}

/* A whole dctl-select message is never longer. */
#define WIRE_DCTL_SELECT_SIZE_MAX 8268

extern const struct wire_msg wire_dctl_select_msg;

/**
 * wire_dctl_select_encode() - append a whole message: Find machines by what they say of
 *   themselves, then by what the directory knows of them
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_select_encode(const struct wire_dctl_select *m, struct buf *out)
{
	return wire_encode(&wire_dctl_select_msg, m, out);
}

/**
 * wire_dctl_select_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_select_decode(struct bytes in, struct wire_dctl_select *m)
{
	return wire_decode(&wire_dctl_select_msg, in, m);
}

/**
 * wire_dctl_select_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_select_body_decode(const struct wire_header *h,
					       struct wire_dctl_select *m)
{
	return wire_body_decode(&wire_dctl_select_msg, h, m);
}

#endif
