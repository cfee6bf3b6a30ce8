/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Claims, topics and consumer groups. Include xos.h, which includes this file.
 *
 * A callback returns 0 to continue; any other value ends the call, which returns it.
 * Besides the errors that are named here, a call may return those of xos_get().
 */
#ifndef _XOS_SCHED_H
#define _XOS_SCHED_H

#include "xos.h"

#ifdef __cplusplus
extern "C" {
#endif

/**
 * xos_select_from() - find machines by their attributes and their records in a namespace
 * @x: handle
 * @query: expression over static attributes
 * @space: namespace; for "nodes", xos_select() with "where" in its query does the same
 * @where: expression and clauses over the records
 * @machine: called for each machine
 * @ctx: its argument
 * @answer: result; may be NULL
 *
 * Return: as xos_select().
 */
int xos_select_from(struct xos *x, const char *query, const char *space, const char *where,
		    xos_machine_fn machine, void *ctx, struct xos_answer *answer);

/**
 * struct xos_select_report - what struct xos_answer does not tell about a query for machines
 * @partial: some machines did not respond, so matches or claims may be missing
 * @warnings: likely mistakes in the query, one per line; "" if there are none
 */
struct xos_select_report {
	int partial;
	char warnings[XOS_DIR_TEXT_MAX];
};

/**
 * xos_select_report() - the report of the last query for machines or claims that has ended
 * @x: handle
 *
 * Return: the report. It is valid for as long as the text of xos_error().
 */
const struct xos_select_report *xos_select_report(const struct xos *x);

/* Attributes after "take". */
#define XOS_PARTS_MAX 4

/**
 * struct xos_claim - the claim of a job on one machine; valid during the callback
 * @job: job
 * @machine: machine
 * @left_ms: remaining lifetime
 * @parts_n: entries of @parts; 0 if it is for the whole machine
 * @parts: attributes, and amounts such as "4" or "1073741824B"
 */
struct xos_claim {
	const char *job;
	const char *machine;
	uint32_t left_ms;
	size_t parts_n;
	struct {
		const char *name;
		const char *amount;
	} parts[XOS_PARTS_MAX];
};

typedef int (*xos_claim_fn)(void *ctx, const struct xos_claim *c);

/**
 * xos_claim_owner() - the user whose job holds a claim
 * @c: the argument of an xos_claim_fn, not a copy of it
 *
 * Return: the name, valid during the callback; "" for a claim of a release before 0.3.0.
 */
const char *xos_claim_owner(const struct xos_claim *c);

/**
 * xos_claim_renew() - extend the claims that xos_select() made; takes no other machine
 * @x: handle
 * @job: job
 * @ttl_ms: new lifetime, from 1 second to 1 day
 * @min: machines that the job must hold; 0 means 1
 * @machine: called for each machine; may be NULL
 * @ctx: its argument
 * @answer: result; may be NULL
 *
 * Return: 0; -ENOENT if the job holds fewer than @min, and none is renewed; -EINVAL.
 */
int xos_claim_renew(struct xos *x, const char *job, uint32_t ttl_ms, uint32_t min,
		    xos_machine_fn machine, void *ctx, struct xos_answer *answer);

/**
 * xos_claim_release() - end the claims of a job
 * @x: handle
 * @job: job
 * @machine: only on this machine; NULL for all
 *
 * A machine that does not respond ends its claim when it returns.
 *
 * Return: 0; -ENOENT if no such claim of this user was found; -EHOSTUNREACH if the release could
 * not be stored for machines that do not respond.
 */
int xos_claim_release(struct xos *x, const char *job, const char *machine);

/**
 * xos_claim_list() - list claims
 * @x: handle
 * @job: only those of this job; NULL for all
 * @claim: called for each
 * @ctx: its argument
 * @answer: result, not complete if a machine did not respond; may be NULL
 *
 * Return: 0, or what @claim returned.
 */
int xos_claim_list(struct xos *x, const char *job, xos_claim_fn claim, void *ctx,
		   struct xos_answer *answer);

/**
 * struct xos_message - a message of a topic; valid during the callback
 * @number: its number in the topic
 * @time_us: when it was published, in microseconds since 1970
 * @deliveries: in a consumer group, 1 for the first delivery; otherwise 0
 * @data: the message
 * @len: its bytes
 */
struct xos_message {
	uint64_t number;
	uint64_t time_us;
	uint32_t deliveries;
	const void *data;
	size_t len;
};

typedef int (*xos_message_fn)(void *ctx, const struct xos_message *m);

/**
 * xos_publish() - publish a message durably
 * @x: handle
 * @topic: topic
 * @data: message
 * @len: its bytes, at most 60 KiB
 * @number: result: its number; may be NULL
 *
 * To publish exactly once, use an XOS_PUBLISH step in a transaction with an id.
 *
 * Return: 0; -EMSGSIZE; -EDQUOT if the backlog of the topic is full; -ETIMEDOUT if it may
 * or may not be published.
 */
int xos_publish(struct xos *x, const char *topic, const void *data, size_t len, uint64_t *number);

/**
 * struct xos_subscriber - a reader of all messages of a topic
 * @topic: topic
 * @name: the grid stores the position under this name; NULL: only @next has it
 * @oldest: a new subscriber starts with the oldest message instead of the next one
 * @wait_ms: how long to wait if there is none; at most half the handle's timeout is used
 * @next: 0 at first. A read sets it, and the next read confirms the messages before it
 * @lost: result: retention removed messages before this subscriber read them
 */
struct xos_subscriber {
	const char *topic;
	const char *name;
	int oldest;
	unsigned int wait_ms;
	uint64_t next;
	int lost;
};

/**
 * xos_topic_read() - read the next messages
 * @x: handle
 * @s: subscriber
 * @message: called for each, in order
 * @ctx: its argument
 *
 * Return: 0, also if there was none; or what @message returned. After an error, the next
 * read returns the same messages. -EDOM: a named subscriber's @next lies beyond the topic's end.
 */
int xos_topic_read(struct xos *x, struct xos_subscriber *s, xos_message_fn message, void *ctx);

/**
 * xos_topic_subscriber_create() - create a named subscriber before its first read, or set its option
 * @x: handle
 * @s: subscriber, with a name
 * @lossy: the topic does not keep messages for it
 *
 * Return: 0; -EACCES if it is not @lossy, and the user may not hold messages of the topic.
 */
int xos_topic_subscriber_create(struct xos *x, const struct xos_subscriber *s, int lossy);

/**
 * xos_topic_unsubscribe() - remove a named subscriber, so that the topic keeps no messages for it
 * @x: handle
 * @topic: topic
 * @name: its name
 *
 * Return: 0; -ENOENT.
 */
int xos_topic_unsubscribe(struct xos *x, const char *topic, const char *name);

/**
 * struct xos_topic - a topic; valid during the callback
 * @name: its name
 * @first: number of the oldest retained message
 * @next: number of the next message
 * @bytes: size of the retained messages
 */
struct xos_topic {
	const char *name;
	uint64_t first;
	uint64_t next;
	uint64_t bytes;
};

typedef int (*xos_topic_fn)(void *ctx, const struct xos_topic *t);

/**
 * xos_topic_list() - list all topics
 * @x: handle
 * @topic: called for each
 * @ctx: its argument
 *
 * Return: 0, or what @topic returned.
 */
int xos_topic_list(struct xos *x, xos_topic_fn topic, void *ctx);

/**
 * xos_topic_delete() - start to remove all messages of a topic
 * @x: handle
 * @topic: topic
 *
 * The removal of a long topic continues after the call. Later messages are kept.
 *
 * Return: 0; -EACCES a holding reader of another user awaits a message; or another negative errno.
 */
int xos_topic_delete(struct xos *x, const char *topic);

/**
 * struct xos_consumer - a member of a consumer group
 * @topic: topic
 * @group: the group; xos_group_create() or the first fetch creates it
 * @latest: a new group starts with the next message instead of the oldest
 * @count: most messages of one fetch, up to 256; 0 means 1
 * @wait_ms: how long to wait if there is none; at most half the handle's timeout is used
 * @ack_ms: time until an unacknowledged message is redelivered; 0 means 30 seconds
 * @lost: result: retention removed messages that the group had not acknowledged
 *
 * If the group can lose messages because its owner lacks a permission, xos_error() says so after each
 * fetch that succeeds. The same applies to a named subscriber.
 */
struct xos_consumer {
	const char *topic;
	const char *group;
	int latest;
	uint32_t count;
	unsigned int wait_ms;
	unsigned int ack_ms;
	int lost;
};

/**
 * xos_group_create() - create a group before its first fetch, or set its options
 * @x: handle
 * @c: its topic, name and start. @c->lost is set if the topic has already removed messages
 * @lossy: the topic does not keep messages for it
 * @attempts: failed deliveries after which a message goes to the dead-letter topic, up to 100;
 *	0 for never; -1 leaves the number as it is, which is 16 at first
 *
 * Return: 0; -EACCES if it is not @lossy, and the user may not hold messages of the topic.
 */
int xos_group_create(struct xos *x, struct xos_consumer *c, int lossy, int attempts);

/**
 * xos_group_fetch() - take messages that no other consumer of the group holds
 * @x: handle
 * @c: consumer
 * @message: called for each
 * @ctx: its argument
 *
 * Return: 0, also if there was none; or what @message returned.
 */
int xos_group_fetch(struct xos *x, struct xos_consumer *c, xos_message_fn message, void *ctx);

/**
 * xos_group_ack() - acknowledge messages
 * @x: handle
 * @c: consumer
 * @numbers: the messages
 * @n: 1 to 256
 *
 * Return: 0; -EALREADY if one is not pending, and then nothing has changed.
 */
int xos_group_ack(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers, size_t n);

/**
 * xos_group_retry() - give back messages that this handle has fetched, or keep them longer
 * @x: handle
 * @c: consumer
 * @numbers: the messages
 * @n: 1 to 256
 * @after_ms: time from now until they are redelivered
 *
 * With an @after_ms of 0, the delivery counts as failed.
 *
 * Return: as xos_group_ack(); -EALREADY also if one has since been delivered to another consumer.
 */
int xos_group_retry(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers, size_t n,
		    unsigned int after_ms);

/**
 * xos_group_retry_deliveries() - xos_group_retry() for messages that any handle has fetched
 * @x: handle
 * @c: consumer
 * @numbers: the messages
 * @deliveries: struct xos_message.deliveries of each
 * @n: 1 to 256
 * @after_ms: time from now until they are redelivered
 *
 * Return: as xos_group_retry().
 */
int xos_group_retry_deliveries(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers,
			       const uint32_t *deliveries, size_t n, unsigned int after_ms);

/**
 * struct xos_group - a consumer group; valid during the callback
 * @name: its name
 * @waiting: messages that were never delivered
 * @pending: messages that were delivered and not acknowledged
 * @losses: how often retention removed unacknowledged messages
 */
struct xos_group {
	const char *name;
	uint64_t waiting;
	uint32_t pending;
	uint64_t losses;
};

typedef int (*xos_group_fn)(void *ctx, const struct xos_group *g);

/**
 * xos_group_list() - list the consumer groups of a topic
 * @x: handle
 * @topic: topic
 * @group: called for each
 * @ctx: its argument
 *
 * Return: 0, or what @group returned.
 */
int xos_group_list(struct xos *x, const char *topic, xos_group_fn group, void *ctx);

/**
 * xos_group_delete() - remove a consumer group
 * @x: handle
 * @topic: topic
 * @group: group
 *
 * Return: 0; -ENOENT.
 */
int xos_group_delete(struct xos *x, const char *topic, const char *group);

/* Asynchronous variants, as in xos.h; @ctx is for @done and the other callback. */
int xos_claim_renew_async(struct xos *x, const char *job, uint32_t ttl_ms, uint32_t min,
			  xos_machine_fn machine, struct xos_answer *answer, xos_done_fn done,
			  void *ctx);
int xos_claim_release_async(struct xos *x, const char *job, const char *machine, xos_done_fn done,
			    void *ctx);
int xos_publish_async(struct xos *x, const char *topic, const void *data, size_t len,
		      uint64_t *number, xos_done_fn done, void *ctx);
int xos_topic_read_async(struct xos *x, struct xos_subscriber *s, xos_message_fn message,
			 xos_done_fn done, void *ctx);
int xos_group_fetch_async(struct xos *x, struct xos_consumer *c, xos_message_fn message,
			  xos_done_fn done, void *ctx);
int xos_group_ack_async(struct xos *x, const struct xos_consumer *c, const uint64_t *numbers,
			size_t n, xos_done_fn done, void *ctx);

#ifdef __cplusplus
}
#endif

#endif
