/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Do not edit directly, auto-generated from:
 *	Documentation/wire/sctl.yaml
 * by scripts/gen.
 *
 * Requests of schedulers to xosd: claims and consumer groups. A request carries a number;
 * the response is any count of item messages with that number, then ctl-done.
 */
#ifndef _XOS_COMMON_WIRE_GENERATED_SCTL_H
#define _XOS_COMMON_WIRE_GENERATED_SCTL_H

#include <common/wire/wire.h>
#include <common/wire/generated/common.h>
#include <common/wire/generated/control.h>

/* Longest name of a job, in bytes. */
#define WIRE_SCTL_JOB_MAX 63

/* Longest name of a consumer group, in bytes. */
#define WIRE_SCTL_GROUP_MAX 126

/* Most messages of one fetch or acknowledgement. */
#define WIRE_SCTL_FETCH_MAX 256

#define WIRE_SCTL_CLAIM_RENEW_JOB_LEN_MAX   63
#define WIRE_SCTL_CLAIM_RENEW_OWNER_LEN_MAX 63

/**
 * struct wire_sctl_claim_renew - Extend the claims of a job without taking other machines
 * @seq: Number of the request
 * @job: Job (at most 63 bytes, UTF-8)
 * @ttl_ms: New lifetime, from now
 * @min: Fail with ENOENT if fewer machines are renewed; default 1
 * @owner: For administrators: the user of the job (at most 63 bytes, UTF-8)
 * @has_min: is @min there?
 * @has_owner: is @owner there?
 */
struct wire_sctl_claim_renew {
	uint32_t seq;
	struct bytes job;
	uint32_t ttl_ms;
	uint32_t min;
	struct bytes owner;
	bool has_min;
	bool has_owner;
};

extern const struct wire_set wire_sctl_claim_renew_set;

#define WIRE_SCTL_CLAIM_RELEASE_JOB_LEN_MAX	63
#define WIRE_SCTL_CLAIM_RELEASE_MACHINE_LEN_MAX 64
#define WIRE_SCTL_CLAIM_RELEASE_OWNER_LEN_MAX	63

/**
 * struct wire_sctl_claim_release - End the claims of a job
 * @seq: Number of the request
 * @job: Job (at most 63 bytes, UTF-8)
 * @machine: Only on this machine (at most 64 bytes, UTF-8)
 * @owner: For administrators: the user of the job (at most 63 bytes, UTF-8)
 * @has_machine: is @machine there?
 * @has_owner: is @owner there?
 */
struct wire_sctl_claim_release {
	uint32_t seq;
	struct bytes job;
	struct bytes machine;
	struct bytes owner;
	bool has_machine;
	bool has_owner;
};

extern const struct wire_set wire_sctl_claim_release_set;

#define WIRE_SCTL_CLAIM_LIST_JOB_LEN_MAX 63

/**
 * struct wire_sctl_claim_list - List claims
 * @seq: Number of the request
 * @job: Only those of this job (at most 63 bytes, UTF-8)
 * @has_job: is @job there?
 */
struct wire_sctl_claim_list {
	uint32_t seq;
	struct bytes job;
	bool has_job;
};

extern const struct wire_set wire_sctl_claim_list_set;

#define WIRE_SCTL_CLAIM_JOB_LEN_MAX	63
#define WIRE_SCTL_CLAIM_MACHINE_LEN_MAX 64
#define WIRE_SCTL_CLAIM_PARTS_COUNT_MAX 4
#define WIRE_SCTL_CLAIM_OWNER_LEN_MAX	63

/**
 * struct wire_sctl_claim - A claim on one machine
 * @seq: Number of the request
 * @job: Job (at most 63 bytes)
 * @machine: Machine (at most 64 bytes, UTF-8)
 * @left_ms: Remaining lifetime
 * @parts: The reserved amounts; none for the whole machine (at most 4 elements)
 * @owner: The user of the job; absent if a release before 0.3.0 made the claim (at most
 *   63 bytes, UTF-8)
 * @has_owner: is @owner there?
 */
struct wire_sctl_claim {
	uint32_t seq;
	struct bytes job;
	struct bytes machine;
	uint32_t left_ms;
	struct wire_ctl_shown_list parts;
	struct bytes owner;
	bool has_owner;
};

extern const struct wire_set wire_sctl_claim_set;

#define WIRE_SCTL_GROUP_FETCH_TOPIC_LEN_MAX 512
#define WIRE_SCTL_GROUP_FETCH_GROUP_LEN_MAX 126

/**
 * struct wire_sctl_group_fetch - Take messages as a member of a consumer group, which is
 *   created if necessary
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 * @group: Group (1 to 126 bytes)
 * @count: Most messages to take; default 1
 * @wait_ms: How long to wait if there is none; at most 30 s
 * @ack_ms: Time until an unacknowledged message is redelivered; default 30 s
 * @latest: A new group starts with the next message, not the oldest
 * @has_count: is @count there?
 * @has_wait_ms: is @wait_ms there?
 * @has_ack_ms: is @ack_ms there?
 */
struct wire_sctl_group_fetch {
	uint32_t seq;
	struct bytes topic;
	struct bytes group;
	uint32_t count;
	uint32_t wait_ms;
	uint32_t ack_ms;
	bool latest;
	bool has_count;
	bool has_wait_ms;
	bool has_ack_ms;
};

extern const struct wire_set wire_sctl_group_fetch_set;

#define WIRE_SCTL_GROUP_MESSAGE_MESSAGE_LEN_MAX 16781312

/**
 * struct wire_sctl_group_message - A message that must be acknowledged
 * @seq: Number of the request
 * @number: Its number in the topic
 * @time: When it was published, microseconds since 1970
 * @deliveries: 1 for the first delivery
 * @message: Message (at most 16781312 bytes)
 */
struct wire_sctl_group_message {
	uint32_t seq;
	uint64_t number;
	uint64_t time;
	uint32_t deliveries;
	struct bytes message;
};

extern const struct wire_set wire_sctl_group_message_set;

/**
 * struct wire_sctl_group_fetched - Last item of the response to sctl-group-fetch
 * @seq: Number of the request
 * @lost: Retention removed messages that the group had not acknowledged
 */
struct wire_sctl_group_fetched {
	uint32_t seq;
	bool lost;
};

extern const struct wire_set wire_sctl_group_fetched_set;

#define WIRE_SCTL_GROUP_ACK_TOPIC_LEN_MAX     512
#define WIRE_SCTL_GROUP_ACK_GROUP_LEN_MAX     126
#define WIRE_SCTL_GROUP_ACK_NUMBERS_COUNT_MAX 256

/**
 * struct wire_sctl_group_ack - Acknowledge messages, or set the time of their redelivery
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 * @group: Group (1 to 126 bytes)
 * @numbers: Messages (at most 256 elements)
 * @retry_ms: Do not acknowledge: redeliver after this time
 * @has_retry_ms: is @retry_ms there?
 */
struct wire_sctl_group_ack {
	uint32_t seq;
	struct bytes topic;
	struct bytes group;
	struct wire_u64_list numbers;
	uint32_t retry_ms;
	bool has_retry_ms;
};

extern const struct wire_set wire_sctl_group_ack_set;

#define WIRE_SCTL_GROUP_LIST_TOPIC_LEN_MAX 512

/**
 * struct wire_sctl_group_list - List the groups of a topic
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 */
struct wire_sctl_group_list {
	uint32_t seq;
	struct bytes topic;
};

extern const struct wire_set wire_sctl_group_list_set;

#define WIRE_SCTL_GROUP_GROUP_LEN_MAX 126

/**
 * struct wire_sctl_group - A consumer group
 * @seq: Number of the request
 * @group: Name (at most 126 bytes)
 * @waiting: Messages that were never delivered
 * @pending: Messages delivered and not acknowledged
 * @losses: How often retention removed unacknowledged messages
 */
struct wire_sctl_group {
	uint32_t seq;
	struct bytes group;
	uint64_t waiting;
	uint32_t pending;
	uint64_t losses;
};

extern const struct wire_set wire_sctl_group_set;

#define WIRE_SCTL_GROUP_DELETE_TOPIC_LEN_MAX 512
#define WIRE_SCTL_GROUP_DELETE_GROUP_LEN_MAX 126

/**
 * struct wire_sctl_group_delete - Remove a consumer group
 * @seq: Number of the request
 * @topic: Topic (1 to 512 bytes)
 * @group: Group (1 to 126 bytes)
 */
struct wire_sctl_group_delete {
	uint32_t seq;
	struct bytes topic;
	struct bytes group;
};

extern const struct wire_set wire_sctl_group_delete_set;

/* A whole sctl-claim-renew message is never longer. */
#define WIRE_SCTL_CLAIM_RENEW_SIZE_MAX 184

extern const struct wire_msg wire_sctl_claim_renew_msg;

/**
 * wire_sctl_claim_renew_encode() - append a whole message: Extend the claims of a job
 *   without taking other machines
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_claim_renew_encode(const struct wire_sctl_claim_renew *m,
					       struct buf *out)
{
	return wire_encode(&wire_sctl_claim_renew_msg, m, out);
}

/**
 * wire_sctl_claim_renew_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_renew_decode(struct bytes in, struct wire_sctl_claim_renew *m)
{
	return wire_decode(&wire_sctl_claim_renew_msg, in, m);
}

/**
 * wire_sctl_claim_renew_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_renew_body_decode(const struct wire_header *h,
						    struct wire_sctl_claim_renew *m)
{
	return wire_body_decode(&wire_sctl_claim_renew_msg, h, m);
}

/* A whole sctl-claim-release message is never longer. */
#define WIRE_SCTL_CLAIM_RELEASE_SIZE_MAX 234

extern const struct wire_msg wire_sctl_claim_release_msg;

/**
 * wire_sctl_claim_release_encode() - append a whole message: End the claims of a job
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_claim_release_encode(const struct wire_sctl_claim_release *m,
						 struct buf *out)
{
	return wire_encode(&wire_sctl_claim_release_msg, m, out);
}

/**
 * wire_sctl_claim_release_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_release_decode(struct bytes in, struct wire_sctl_claim_release *m)
{
	return wire_decode(&wire_sctl_claim_release_msg, in, m);
}

/**
 * wire_sctl_claim_release_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_release_body_decode(const struct wire_header *h,
						      struct wire_sctl_claim_release *m)
{
	return wire_body_decode(&wire_sctl_claim_release_msg, h, m);
}

/* A whole sctl-claim-list message is never longer. */
#define WIRE_SCTL_CLAIM_LIST_SIZE_MAX 95

extern const struct wire_msg wire_sctl_claim_list_msg;

/**
 * wire_sctl_claim_list_encode() - append a whole message: List claims
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_claim_list_encode(const struct wire_sctl_claim_list *m, struct buf *out)
{
	return wire_encode(&wire_sctl_claim_list_msg, m, out);
}

/**
 * wire_sctl_claim_list_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_list_decode(struct bytes in, struct wire_sctl_claim_list *m)
{
	return wire_decode(&wire_sctl_claim_list_msg, in, m);
}

/**
 * wire_sctl_claim_list_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_list_body_decode(const struct wire_header *h,
						   struct wire_sctl_claim_list *m)
{
	return wire_body_decode(&wire_sctl_claim_list_msg, h, m);
}

/* A whole sctl-claim message is never longer. */
#define WIRE_SCTL_CLAIM_SIZE_MAX 2620

extern const struct wire_msg wire_sctl_claim_msg;

/**
 * wire_sctl_claim_encode() - append a whole message: A claim on one machine
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_claim_encode(const struct wire_sctl_claim *m, struct buf *out)
{
	return wire_encode(&wire_sctl_claim_msg, m, out);
}

/**
 * wire_sctl_claim_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_decode(struct bytes in, struct wire_sctl_claim *m)
{
	return wire_decode(&wire_sctl_claim_msg, in, m);
}

/**
 * wire_sctl_claim_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_claim_body_decode(const struct wire_header *h,
					      struct wire_sctl_claim *m)
{
	return wire_body_decode(&wire_sctl_claim_msg, h, m);
}

/* A whole sctl-group-fetch message is never longer. */
#define WIRE_SCTL_GROUP_FETCH_SIZE_MAX 712

extern const struct wire_msg wire_sctl_group_fetch_msg;

/**
 * wire_sctl_group_fetch_encode() - append a whole message: Take messages as a member of a
 *   consumer group, which is created if necessary
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_fetch_encode(const struct wire_sctl_group_fetch *m,
					       struct buf *out)
{
	return wire_encode(&wire_sctl_group_fetch_msg, m, out);
}

/**
 * wire_sctl_group_fetch_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_fetch_decode(struct bytes in, struct wire_sctl_group_fetch *m)
{
	return wire_decode(&wire_sctl_group_fetch_msg, in, m);
}

/**
 * wire_sctl_group_fetch_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_fetch_body_decode(const struct wire_header *h,
						    struct wire_sctl_group_fetch *m)
{
	return wire_body_decode(&wire_sctl_group_fetch_msg, h, m);
}

/* A whole sctl-group-message message is never longer. */
#define WIRE_SCTL_GROUP_MESSAGE_SIZE_MAX 1048576

extern const struct wire_msg wire_sctl_group_message_msg;

/**
 * wire_sctl_group_message_encode() - append a whole message: A message that must be
 *   acknowledged
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_message_encode(const struct wire_sctl_group_message *m,
						 struct buf *out)
{
	return wire_encode(&wire_sctl_group_message_msg, m, out);
}

/**
 * wire_sctl_group_message_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_message_decode(struct bytes in, struct wire_sctl_group_message *m)
{
	return wire_decode(&wire_sctl_group_message_msg, in, m);
}

/**
 * wire_sctl_group_message_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_message_body_decode(const struct wire_header *h,
						      struct wire_sctl_group_message *m)
{
	return wire_body_decode(&wire_sctl_group_message_msg, h, m);
}

/* A whole sctl-group-fetched message is never longer. */
#define WIRE_SCTL_GROUP_FETCHED_SIZE_MAX 32

extern const struct wire_msg wire_sctl_group_fetched_msg;

/**
 * wire_sctl_group_fetched_encode() - append a whole message: Last item of the response to
 *   sctl-group-fetch
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_fetched_encode(const struct wire_sctl_group_fetched *m,
						 struct buf *out)
{
	return wire_encode(&wire_sctl_group_fetched_msg, m, out);
}

/**
 * wire_sctl_group_fetched_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_fetched_decode(struct bytes in, struct wire_sctl_group_fetched *m)
{
	return wire_decode(&wire_sctl_group_fetched_msg, in, m);
}

/**
 * wire_sctl_group_fetched_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_fetched_body_decode(const struct wire_header *h,
						      struct wire_sctl_group_fetched *m)
{
	return wire_body_decode(&wire_sctl_group_fetched_msg, h, m);
}

/* A whole sctl-group-ack message is never longer. */
#define WIRE_SCTL_GROUP_ACK_SIZE_MAX 4270

extern const struct wire_msg wire_sctl_group_ack_msg;

/**
 * wire_sctl_group_ack_encode() - append a whole message: Acknowledge messages, or set the
 *   time of their redelivery
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_ack_encode(const struct wire_sctl_group_ack *m, struct buf *out)
{
	return wire_encode(&wire_sctl_group_ack_msg, m, out);
}

/**
 * wire_sctl_group_ack_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_ack_decode(struct bytes in, struct wire_sctl_group_ack *m)
{
	return wire_decode(&wire_sctl_group_ack_msg, in, m);
}

/**
 * wire_sctl_group_ack_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_ack_body_decode(const struct wire_header *h,
						  struct wire_sctl_group_ack *m)
{
	return wire_body_decode(&wire_sctl_group_ack_msg, h, m);
}

/* A whole sctl-group-list message is never longer. */
#define WIRE_SCTL_GROUP_LIST_SIZE_MAX 544

extern const struct wire_msg wire_sctl_group_list_msg;

/**
 * wire_sctl_group_list_encode() - append a whole message: List the groups of a topic
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_list_encode(const struct wire_sctl_group_list *m, struct buf *out)
{
	return wire_encode(&wire_sctl_group_list_msg, m, out);
}

/**
 * wire_sctl_group_list_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_list_decode(struct bytes in, struct wire_sctl_group_list *m)
{
	return wire_decode(&wire_sctl_group_list_msg, in, m);
}

/**
 * wire_sctl_group_list_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_list_body_decode(const struct wire_header *h,
						   struct wire_sctl_group_list *m)
{
	return wire_body_decode(&wire_sctl_group_list_msg, h, m);
}

/* A whole sctl-group message is never longer. */
#define WIRE_SCTL_GROUP_SIZE_MAX 196

extern const struct wire_msg wire_sctl_group_msg;

/**
 * wire_sctl_group_encode() - append a whole message: A consumer group
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_encode(const struct wire_sctl_group *m, struct buf *out)
{
	return wire_encode(&wire_sctl_group_msg, m, out);
}

/**
 * wire_sctl_group_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_decode(struct bytes in, struct wire_sctl_group *m)
{
	return wire_decode(&wire_sctl_group_msg, in, m);
}

/**
 * wire_sctl_group_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_body_decode(const struct wire_header *h,
					      struct wire_sctl_group *m)
{
	return wire_body_decode(&wire_sctl_group_msg, h, m);
}

/* A whole sctl-group-delete message is never longer. */
#define WIRE_SCTL_GROUP_DELETE_SIZE_MAX 676

extern const struct wire_msg wire_sctl_group_delete_msg;

/**
 * wire_sctl_group_delete_encode() - append a whole message: Remove a consumer group
 * @m: its contents
 * @out: where to; unchanged on failure
 *
 * Return: as wire_encode().
 */
static inline int wire_sctl_group_delete_encode(const struct wire_sctl_group_delete *m,
						struct buf *out)
{
	return wire_encode(&wire_sctl_group_delete_msg, m, out);
}

/**
 * wire_sctl_group_delete_decode() - decode a whole message
 * @in: exactly one message; @m borrows it
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_delete_decode(struct bytes in, struct wire_sctl_group_delete *m)
{
	return wire_decode(&wire_sctl_group_delete_msg, in, m);
}

/**
 * wire_sctl_group_delete_body_decode() - decode a message whose header is decoded
 * @h: from wire_header_decode(); @m borrows its body
 * @m: result; undefined on failure
 *
 * Return: as wire_decode().
 */
static inline int wire_sctl_group_delete_body_decode(const struct wire_header *h,
						     struct wire_sctl_group_delete *m)
{
	return wire_body_decode(&wire_sctl_group_delete_msg, h, m);
}

#endif
