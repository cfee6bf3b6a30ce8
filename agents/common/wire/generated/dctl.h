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

/* Longest cursor, in characters. */
#define WIRE_DCTL_CURSOR_MAX 1024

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
#define WIRE_DCTL_PROVIDE_USER_LEN_MAX	  63

/**
 * struct wire_dctl_provide - Provide a record, or give one of this node new attributes
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Key (at most 128 bytes)
 * @attrs: Attributes, values as in the configuration (at most 64 elements)
 * @ttl_ms: Milliseconds that it counts; the namespace says it when absent
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @has_ttl_ms: is @ttl_ms there?
 * @has_user: is @user there?
 */
struct wire_dctl_provide {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct wire_ctl_shown_list attrs;
	uint32_t ttl_ms;
	struct bytes user;
	bool has_ttl_ms;
	bool has_user;
};

extern const struct wire_set wire_dctl_provide_set;

/**
 * struct wire_dctl_provided - Where a record is
 * @seq: Number of the request
 * @holders: Nodes that hold it now
 * @version: Version of the record that was written
 * @has_version: is @version there?
 */
struct wire_dctl_provided {
	uint32_t seq;
	uint32_t holders;
	uint64_t version;
	bool has_version;
};

extern const struct wire_set wire_dctl_provided_set;

#define WIRE_DCTL_WITHDRAW_SPACE_LEN_MAX 32
#define WIRE_DCTL_WITHDRAW_KEY_LEN_MAX	 128
#define WIRE_DCTL_WITHDRAW_USER_LEN_MAX	 63

/**
 * struct wire_dctl_withdraw - Take a record of this node back
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Key (at most 128 bytes)
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @has_user: is @user there?
 */
struct wire_dctl_withdraw {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct bytes user;
	bool has_user;
};

extern const struct wire_set wire_dctl_withdraw_set;

#define WIRE_DCTL_QUERY_SPACE_LEN_MAX 32
#define WIRE_DCTL_QUERY_KEY_LEN_MAX   128
#define WIRE_DCTL_QUERY_QUERY_LEN_MAX 4096
#define WIRE_DCTL_QUERY_USER_LEN_MAX  63
#define WIRE_DCTL_QUERY_AFTER_LEN_MAX 1024

/**
 * struct wire_dctl_query - Find records
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Only records with this key (at most 128 bytes)
 * @query: Expression and clauses (at most 4096 bytes, UTF-8)
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @after: Continue after this cursor, from the summary of the same query (at most 1024
 *   bytes, UTF-8)
 * @progress: Send a dctl-progress every second during a long query
 * @has_key: is @key there?
 * @has_query: is @query there?
 * @has_user: is @user there?
 * @has_after: is @after there?
 */
struct wire_dctl_query {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct bytes query;
	struct bytes user;
	struct bytes after;
	bool progress;
	bool has_key;
	bool has_query;
	bool has_user;
	bool has_after;
};

extern const struct wire_set wire_dctl_query_set;

#define WIRE_DCTL_ITEM_KEY_LEN_MAX     128
#define WIRE_DCTL_ITEM_ATTRS_COUNT_MAX 64
#define WIRE_DCTL_ITEM_OWNER_LEN_MAX   63
#define WIRE_DCTL_ITEM_EVENT_LEN_MAX   16

/**
 * struct wire_dctl_item - A record
 * @seq: Number of the request
 * @key: Key (at most 128 bytes)
 * @provider: The node that provides it
 * @version: When it was provided: microseconds since 1970
 * @left_ms: Milliseconds that it still counts
 * @attrs: Its attributes (at most 64 elements)
 * @owner: The user that owns it; provider is then a hash of that name (at most 63 bytes,
 *   UTF-8)
 * @permanent: It does not expire; left-ms has no meaning
 * @event: In a watch: exists, create, change or destroy (at most 16 bytes, UTF-8)
 * @position: In a watch on backend ring: resume after this to get the next change
 * @has_owner: is @owner there?
 * @has_event: is @event there?
 * @has_position: is @position there?
 */
struct wire_dctl_item {
	uint32_t seq;
	struct bytes key;
	struct xos_id provider;
	uint64_t version;
	uint32_t left_ms;
	struct wire_ctl_shown_list attrs;
	struct bytes owner;
	bool permanent;
	struct bytes event;
	uint64_t position;
	bool has_owner;
	bool has_event;
	bool has_position;
};

extern const struct wire_set wire_dctl_item_set;

#define WIRE_DCTL_SUMMARY_OUTCOME_LEN_MAX  64
#define WIRE_DCTL_SUMMARY_WARNINGS_LEN_MAX 2048
#define WIRE_DCTL_SUMMARY_CURSOR_LEN_MAX   1024
#define WIRE_DCTL_SUMMARY_PLAN_LEN_MAX	   1024

/**
 * struct wire_dctl_summary - Last item of the answer to dctl-query
 * @seq: Number of the request
 * @outcome: complete, partial or limit-reached (at most 64 bytes, UTF-8)
 * @found: Records found
 * @matched: Records that match, those that are not given too
 * @asked: Questions to other nodes
 * @hops: Longest way of a lookup, in questions
 * @warnings: Likely mistakes in the query, one per line (at most 2048 bytes)
 * @cursor: More records match; pass this as after (at most 1024 bytes, UTF-8)
 * @at_least: The query stopped early, so matched is a lower bound
 * @examined: Records read by this node
 * @plan: With explain: how records are found, one step per line (at most 1024 bytes)
 * @has_warnings: is @warnings there?
 * @has_cursor: is @cursor there?
 * @has_examined: is @examined there?
 * @has_plan: is @plan there?
 */
struct wire_dctl_summary {
	uint32_t seq;
	struct bytes outcome;
	uint32_t found;
	uint32_t matched;
	uint32_t asked;
	uint32_t hops;
	struct bytes warnings;
	struct bytes cursor;
	bool at_least;
	uint64_t examined;
	struct bytes plan;
	bool has_warnings;
	bool has_cursor;
	bool has_examined;
	bool has_plan;
};

extern const struct wire_set wire_dctl_summary_set;

#define WIRE_DCTL_SELECT_QUERY_LEN_MAX 4096
#define WIRE_DCTL_SELECT_SPACE_LEN_MAX 32
#define WIRE_DCTL_SELECT_WHERE_LEN_MAX 4096
#define WIRE_DCTL_SELECT_USER_LEN_MAX  63

/**
 * struct wire_dctl_select - Find machines by what they say of themselves, then by what
 *   the directory knows of them
 * @seq: Number of the request
 * @query: Expression over the attributes of machines (at most 4096 bytes, UTF-8)
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @where: Expression and clauses over their records (at most 4096 bytes, UTF-8)
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @has_user: is @user there?
 */
struct wire_dctl_select {
	uint32_t seq;
	struct bytes query;
	struct bytes space;
	struct bytes where;
	struct bytes user;
	bool has_user;
};

extern const struct wire_set wire_dctl_select_set;

#define WIRE_DCTL_UPDATE_SPACE_LEN_MAX	 32
#define WIRE_DCTL_UPDATE_KEY_LEN_MAX	 128
#define WIRE_DCTL_UPDATE_ATTRS_COUNT_MAX 64
#define WIRE_DCTL_UPDATE_OWNER_LEN_MAX	 63
#define WIRE_DCTL_UPDATE_USER_LEN_MAX	 63

/**
 * struct wire_dctl_update - Provide or withdraw a record, with the options that need
 *   backend ring
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @key: Key (at most 128 bytes)
 * @attrs: Attributes, values as in the configuration (at most 64 elements)
 * @ttl_ms: Lifetime in milliseconds; absent: that of the namespace
 * @permanent: The record does not expire
 * @withdraw: Delete the record
 * @owned: The record belongs to the requesting user instead of this node
 * @owner: It belongs to this user; only administrators may name another user (at most 63
 *   bytes, UTF-8)
 * @if_version: Only if the record has this version; 0: only if it does not exist
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @has_ttl_ms: is @ttl_ms there?
 * @has_owner: is @owner there?
 * @has_if_version: is @if_version there?
 * @has_user: is @user there?
 */
struct wire_dctl_update {
	uint32_t seq;
	struct bytes space;
	struct bytes key;
	struct wire_ctl_shown_list attrs;
	uint32_t ttl_ms;
	bool permanent;
	bool withdraw;
	bool owned;
	struct bytes owner;
	uint64_t if_version;
	struct bytes user;
	bool has_ttl_ms;
	bool has_owner;
	bool has_if_version;
	bool has_user;
};

extern const struct wire_set wire_dctl_update_set;

#define WIRE_DCTL_WATCH_SPACE_LEN_MAX 32
#define WIRE_DCTL_WATCH_QUERY_LEN_MAX 4096
#define WIRE_DCTL_WATCH_USER_LEN_MAX  63

/**
 * struct wire_dctl_watch - Report the records that match as dctl-item messages with the
 *   event exists, then a dctl-progress with synced, then every change
 * @seq: Number of the request
 * @space: Namespace (at most 32 bytes, UTF-8)
 * @query: Expression (at most 4096 bytes, UTF-8)
 * @after: Backend ring: report only the changes after this position
 * @period_ms: Backend kad: time between two reads; default 1000
 * @user: Check permissions for this user instead of the client; only administrators may
 *   set it (at most 63 bytes, UTF-8)
 * @has_query: is @query there?
 * @has_after: is @after there?
 * @has_period_ms: is @period_ms there?
 * @has_user: is @user there?
 */
struct wire_dctl_watch {
	uint32_t seq;
	struct bytes space;
	struct bytes query;
	uint64_t after;
	uint32_t period_ms;
	struct bytes user;
	bool has_query;
	bool has_after;
	bool has_period_ms;
	bool has_user;
};

extern const struct wire_set wire_dctl_watch_set;

/**
 * struct wire_dctl_unwatch - End a watch of this connection
 * @seq: Number of the request
 * @watch: Number of the dctl-watch
 */
struct wire_dctl_unwatch {
	uint32_t seq;
	uint32_t watch;
};

extern const struct wire_set wire_dctl_unwatch_set;

#define WIRE_DCTL_PROGRESS_WARNINGS_LEN_MAX 2048

/**
 * struct wire_dctl_progress - A watch or a long query is still running
 * @seq: Number of the request
 * @synced: Watch: all existing records have been reported. Sent once
 * @position: Watch on backend ring: all changes up to here have been reported
 * @warnings: With synced: likely mistakes in the query, one per line (at most 2048 bytes)
 * @has_position: is @position there?
 * @has_warnings: is @warnings there?
 */
struct wire_dctl_progress {
	uint32_t seq;
	bool synced;
	uint64_t position;
	struct bytes warnings;
	bool has_position;
	bool has_warnings;
};

extern const struct wire_set wire_dctl_progress_set;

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
#define WIRE_DCTL_PROVIDE_SIZE_MAX 38293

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
#define WIRE_DCTL_PROVIDED_SIZE_MAX 50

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
#define WIRE_DCTL_WITHDRAW_SIZE_MAX 267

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
#define WIRE_DCTL_QUERY_SIZE_MAX 5405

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
#define WIRE_DCTL_ITEM_SIZE_MAX 38333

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
#define WIRE_DCTL_SUMMARY_SIZE_MAX 4270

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
#define WIRE_DCTL_SELECT_SIZE_MAX 8337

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

/* A whole dctl-update message is never longer. */
#define WIRE_DCTL_UPDATE_SIZE_MAX 38394

extern const struct wire_msg wire_dctl_update_msg;

/**
 * wire_dctl_update_encode() - append a whole message: Provide or withdraw a record, with
 *   the options that need backend ring
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_update_encode(const struct wire_dctl_update *m, struct buf *out)
{
	return wire_encode(&wire_dctl_update_msg, m, out);
}

/**
 * wire_dctl_update_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_update_decode(struct bytes in, struct wire_dctl_update *m)
{
	return wire_decode(&wire_dctl_update_msg, in, m);
}

/**
 * wire_dctl_update_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_update_body_decode(const struct wire_header *h,
					       struct wire_dctl_update *m)
{
	return wire_body_decode(&wire_dctl_update_msg, h, m);
}

/* A whole dctl-watch message is never longer. */
#define WIRE_DCTL_WATCH_SIZE_MAX 4259

extern const struct wire_msg wire_dctl_watch_msg;

/**
 * wire_dctl_watch_encode() - append a whole message: Report the records that match as
 *   dctl-item messages with the event exists, then a dctl-progress with synced, then
 *   every change
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_watch_encode(const struct wire_dctl_watch *m, struct buf *out)
{
	return wire_encode(&wire_dctl_watch_msg, m, out);
}

/**
 * wire_dctl_watch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_watch_decode(struct bytes in, struct wire_dctl_watch *m)
{
	return wire_decode(&wire_dctl_watch_msg, in, m);
}

/**
 * wire_dctl_watch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_watch_body_decode(const struct wire_header *h,
					      struct wire_dctl_watch *m)
{
	return wire_body_decode(&wire_dctl_watch_msg, h, m);
}

/* A whole dctl-unwatch message is never longer. */
#define WIRE_DCTL_UNWATCH_SIZE_MAX 36

extern const struct wire_msg wire_dctl_unwatch_msg;

/**
 * wire_dctl_unwatch_encode() - append a whole message: End a watch of this connection
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_unwatch_encode(const struct wire_dctl_unwatch *m, struct buf *out)
{
	return wire_encode(&wire_dctl_unwatch_msg, m, out);
}

/**
 * wire_dctl_unwatch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_unwatch_decode(struct bytes in, struct wire_dctl_unwatch *m)
{
	return wire_decode(&wire_dctl_unwatch_msg, in, m);
}

/**
 * wire_dctl_unwatch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_unwatch_body_decode(const struct wire_header *h,
						struct wire_dctl_unwatch *m)
{
	return wire_body_decode(&wire_dctl_unwatch_msg, h, m);
}

/* A whole dctl-progress message is never longer. */
#define WIRE_DCTL_PROGRESS_SIZE_MAX 2100

extern const struct wire_msg wire_dctl_progress_msg;

/**
 * wire_dctl_progress_encode() - append a whole message: A watch or a long query is still
 *   running
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_dctl_progress_encode(const struct wire_dctl_progress *m, struct buf *out)
{
	return wire_encode(&wire_dctl_progress_msg, m, out);
}

/**
 * wire_dctl_progress_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_progress_decode(struct bytes in, struct wire_dctl_progress *m)
{
	return wire_decode(&wire_dctl_progress_msg, in, m);
}

/**
 * wire_dctl_progress_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_dctl_progress_body_decode(const struct wire_header *h,
						 struct wire_dctl_progress *m)
{
	return wire_body_decode(&wire_dctl_progress_msg, h, m);
}

#endif
