/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/pubsub.yaml
 * by scripts/gen.
 *
 * Topics: what of them lies on the grid, and how nodes with subscribers hear of what was
 * published.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_PUBSUB_H
#define _XOS_COMMON_WIRE_GENERATED_PUBSUB_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>

/* Greatest length of a topic or a pattern, in bytes. */
#define WIRE_PUBSUB_TOPIC_LEN 512

/* Greatest length of a message, in bytes. */
#define WIRE_PUBSUB_MESSAGE_LEN 0x1000000

/* Greatest number of messages that lie together. */
#define WIRE_PUBSUB_BATCH 256

/* Greatest number of nodes that are told of what is published in a topic. */
#define WIRE_PUBSUB_NODES 512

/* Greatest length of a stored name of an alias, in bytes. */
#define WIRE_PUBSUB_LABEL_LEN 8192

#define WIRE_PUBSUB_MEMBER_PATTERN_LEN_MAX 512

/**
 * struct wire_pubsub_member - A node with subscribers
 * @id: Identity of the node
 * @addr: Where it listens for peers
 * @until: Hybrid time, in microseconds, up to which this holds
 * @count: Subscribers there
 * @pattern: Of the list of patterns - topics that they want (at most 512 bytes)
 * @session: Incarnation of the node. The entry of a topic that has it is valid only while
 *   the list of patterns has an entry of the node with this number and without a pattern
 * @covers: The pattern stands for this many patterns, which the node matches itself
 * @has_pattern: is @pattern there?
 * @has_session: is @session there?
 * @has_covers: is @covers there?
 */
struct wire_pubsub_member {
	struct xos_id id;
	struct xos_addr addr;
	uint64_t until;
	uint32_t count;
	struct bytes pattern;
	uint64_t session;
	uint32_t covers;
	bool has_pattern;
	bool has_session;
	bool has_covers;
};

extern const struct wire_set wire_pubsub_member_set;

/**
 * struct wire_pubsub_member_list - list of struct wire_pubsub_member
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_pubsub_member_list {
	const struct wire_pubsub_member *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_pubsub_member_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_pubsub_member_list_next(const struct wire_pubsub_member_list *l,
						size_t *pos, struct wire_pubsub_member *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_pubsub_member_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

/**
 * struct wire_pubsub_topic - Stored - a topic
 * @first: Number of the oldest message that is kept
 * @next: Number of the next message
 * @bytes: Bytes of the messages that are kept
 * @time: Hybrid time of the newest message, in microseconds
 * @changes: Changes whenever a node is added to, or leaves, the list of nodes
 * @since: No message that is kept is older than this hybrid time, in microseconds. An
 *   empty topic is kept until then
 */
struct wire_pubsub_topic {
	uint64_t first;
	uint64_t next;
	uint64_t bytes;
	uint64_t time;
	uint64_t changes;
	uint64_t since;
};

extern const struct wire_set wire_pubsub_topic_set;

#define WIRE_PUBSUB_MEMBERS_MEMBERS_COUNT_MAX 512
#define WIRE_PUBSUB_MEMBERS_LABEL_LEN_MAX     8192

/**
 * struct wire_pubsub_members - Stored - the nodes with subscribers of a topic, or of
 *   patterns
 * @members: The nodes (at most 512 elements)
 * @label: If the topic is an alias, the name that it stands for (at most 8192 bytes)
 * @has_label: is @label there?
 */
struct wire_pubsub_members {
	struct wire_pubsub_member_list members;
	struct bytes label;
	bool has_label;
};

extern const struct wire_set wire_pubsub_members_set;

#define WIRE_PUBSUB_BATCH_MESSAGES_LEN_MAX   16777216
#define WIRE_PUBSUB_BATCH_MESSAGES_COUNT_MAX 256

/**
 * struct wire_pubsub_batch - Stored - messages that were published together, under the
 *   number of the last one
 * @first: Number of the first message
 * @time: Hybrid time at which they were published, in microseconds
 * @messages: The messages (at most 16777216 bytes, at most 256 elements)
 */
struct wire_pubsub_batch {
	uint64_t first;
	uint64_t time;
	struct wire_bytes_list messages;
};

extern const struct wire_set wire_pubsub_batch_set;

/**
 * struct wire_pubsub_pending - A message that a consumer group has been given and has not
 *   acknowledged
 * @back: The group's next number minus the number of the message
 * @until: Hybrid time of its redelivery, in microseconds
 * @deliveries: How often it was delivered
 */
struct wire_pubsub_pending {
	uint64_t back;
	uint64_t until;
	uint32_t deliveries;
};

extern const struct wire_set wire_pubsub_pending_set;

/**
 * struct wire_pubsub_pending_list - list of struct wire_pubsub_pending
 * @v: elements to encode; NULL in a decoded list
 * @n: number of elements
 * @raw: where the elements of a decoded list are
 * @attr: attribute number of the elements in @raw
 */
struct wire_pubsub_pending_list {
	const struct wire_pubsub_pending *v;
	uint32_t n;
	struct bytes raw;
	uint16_t attr;
};

/**
 * wire_pubsub_pending_list_next() - the next element
 * @l: list, to encode or decoded
 * @pos: 0 before the first; opaque
 * @out: the element; borrows what the list borrows
 *
 * Return: true and an element, or false at the end.
 */
static inline bool wire_pubsub_pending_list_next(const struct wire_pubsub_pending_list *l,
						 size_t *pos, struct wire_pubsub_pending *out)
{
	static const struct wire_field elem = {
		.kind = WIRE_K_NEST,
		.set = &wire_pubsub_pending_set,
	};

	return wire_list_next(l, pos, &elem, out);
}

#define WIRE_PUBSUB_CURSOR_PENDING_COUNT_MAX 1024
#define WIRE_PUBSUB_CURSOR_OWNER_LEN_MAX     63
#define WIRE_PUBSUB_CURSOR_PACKED_LEN_MAX    409600

/**
 * struct wire_pubsub_cursor - Stored - how far a subscriber with a name has come in a
 *   topic
 * @next: Number of the first message that it has not confirmed; of a group, that was
 *   never delivered
 * @pending: Of a consumer group - its unacknowledged messages, oldest first (at most 1024
 *   elements)
 * @losses: Of a consumer group - how often retention removed unacknowledged messages
 * @owner: The user who created it. Releases before 0.3.0 omit it (at most 63 bytes,
 *   UTF-8)
 * @packed: Of a consumer group with more than 1024 unacknowledged messages - three LEB128
 *   numbers for each, newest first. They are the distance from the previous message, the
 *   zigzag-encoded change of the redelivery time in milliseconds, and the deliveries. The
 *   attribute pending then has one entry with back 0, so that release 0.2.0 refuses the
 *   group instead of dropping them (at most 409600 bytes)
 * @packed_count: The number of messages in packed
 * @new_first: Of a consumer group - the next fetch prefers new messages to overdue ones
 * @has_losses: is @losses there?
 * @has_owner: is @owner there?
 * @has_packed: is @packed there?
 * @has_packed_count: is @packed_count there?
 */
struct wire_pubsub_cursor {
	uint64_t next;
	struct wire_pubsub_pending_list pending;
	uint64_t losses;
	struct bytes owner;
	struct bytes packed;
	uint32_t packed_count;
	bool new_first;
	bool has_losses;
	bool has_owner;
	bool has_packed;
	bool has_packed_count;
};

extern const struct wire_set wire_pubsub_cursor_set;

#define WIRE_PUBSUB_NEWS_TOPIC_LEN_MAX	512
#define WIRE_PUBSUB_NEWS_PASS_COUNT_MAX 512

/**
 * struct wire_pubsub_news - Messages were published
 * @grid: Identity of the grid
 * @topic: Topic (1 to 512 bytes)
 * @batch: The messages. If there are none, the first one is too large and must be read
 *   from the store
 * @pass: Nodes that the receiver is to tell (at most 512 elements)
 * @stamp: Commit time. Releases before 0.3.0 omit it
 * @has_stamp: is @stamp there?
 */
struct wire_pubsub_news {
	uint64_t grid;
	struct bytes topic;
	struct wire_pubsub_batch batch;
	struct wire_node_list pass;
	uint64_t stamp;
	bool has_stamp;
};

extern const struct wire_set wire_pubsub_news_set;

#define WIRE_PUBSUB_COUNT_TOPIC_LEN_MAX 512

/**
 * struct wire_pubsub_count - To a node whose listed pattern stands for others
 * @grid: Identity of the grid
 * @op: Returned in the response
 * @topic: Topic (at most 512 bytes)
 */
struct wire_pubsub_count {
	uint64_t grid;
	uint64_t op;
	struct bytes topic;
};

extern const struct wire_set wire_pubsub_count_set;

/**
 * struct wire_pubsub_counted - The response
 * @op: From the request
 * @count: Subscriptions
 */
struct wire_pubsub_counted {
	uint64_t op;
	uint32_t count;
};

extern const struct wire_set wire_pubsub_counted_set;

/* A whole pubsub-news message is never longer. */
#define WIRE_PUBSUB_NEWS_SIZE_MAX 1048576

extern const struct wire_msg wire_pubsub_news_msg;

/**
 * wire_pubsub_news_encode() - append a whole message: Messages were published
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_pubsub_news_encode(const struct wire_pubsub_news *m, struct buf *out)
{
	return wire_encode(&wire_pubsub_news_msg, m, out);
}

/**
 * wire_pubsub_news_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_news_decode(struct bytes in, struct wire_pubsub_news *m)
{
	return wire_decode(&wire_pubsub_news_msg, in, m);
}

/**
 * wire_pubsub_news_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_news_body_decode(const struct wire_header *h,
					       struct wire_pubsub_news *m)
{
	return wire_body_decode(&wire_pubsub_news_msg, h, m);
}

/* A whole pubsub-count message is never longer. */
#define WIRE_PUBSUB_COUNT_SIZE_MAX 562

extern const struct wire_msg wire_pubsub_count_msg;

/**
 * wire_pubsub_count_encode() - append a whole message: To a node whose listed pattern
 *   stands for others
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_pubsub_count_encode(const struct wire_pubsub_count *m, struct buf *out)
{
	return wire_encode(&wire_pubsub_count_msg, m, out);
}

/**
 * wire_pubsub_count_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_count_decode(struct bytes in, struct wire_pubsub_count *m)
{
	return wire_decode(&wire_pubsub_count_msg, in, m);
}

/**
 * wire_pubsub_count_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_count_body_decode(const struct wire_header *h,
						struct wire_pubsub_count *m)
{
	return wire_body_decode(&wire_pubsub_count_msg, h, m);
}

/* A whole pubsub-counted message is never longer. */
#define WIRE_PUBSUB_COUNTED_SIZE_MAX 40

extern const struct wire_msg wire_pubsub_counted_msg;

/**
 * wire_pubsub_counted_encode() - append a whole message: The response
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_pubsub_counted_encode(const struct wire_pubsub_counted *m, struct buf *out)
{
	return wire_encode(&wire_pubsub_counted_msg, m, out);
}

/**
 * wire_pubsub_counted_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_counted_decode(struct bytes in, struct wire_pubsub_counted *m)
{
	return wire_decode(&wire_pubsub_counted_msg, in, m);
}

/**
 * wire_pubsub_counted_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_pubsub_counted_body_decode(const struct wire_header *h,
						  struct wire_pubsub_counted *m)
{
	return wire_body_decode(&wire_pubsub_counted_msg, h, m);
}

#endif
