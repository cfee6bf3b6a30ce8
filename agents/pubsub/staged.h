/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Publish a message as a part of the caller's transaction. The caller reads the topic's items,
 * lets pubsub_stage() compute the writes, commits them with its own (txn_own_begin()), and then
 * calls pubsub_announce(). If the commit fails, nothing was published.
 */
#ifndef _XOS_PUBSUB_STAGED_H
#define _XOS_PUBSUB_STAGED_H

#include <common/base/buf.h>
#include <pubsub/pubsub.h>

/* Patterns do not match topics with this prefix. */
#define PUBSUB_EXACT	 "\0xos\0="
#define PUBSUB_EXACT_LEN 6

static inline bool pubsub_is_exact(struct bytes topic)
{
	return bytes_has_prefix(topic, bytes_of(PUBSUB_EXACT, PUBSUB_EXACT_LEN));
}

/* Bytes that pubsub_stage() needs in addition to the length of the message. */
#define PUBSUB_STAGE_MEM (PUBSUB_KEY_MAX + 256)

/**
 * struct pubsub_staged - a message; the caller keeps all bytes until pubsub_announce()
 * @topic: 1 to PUBSUB_TOPIC_MAX bytes
 * @data: at most PUBSUB_LARGE_MAX bytes
 * @now_us: hybrid time; the same in repeated calls, since the key of the batch may depend on it
 * @user: from fair_user(): the publisher, or 0
 * @consumes: its transaction also acknowledges a message, so a higher limit applies to @user
 * @members: the item 'm' of the topic, read after @head; empty if there is none
 * @patterns: the item 'p'; empty if there is none. Neither needs validation at commit
 * @head: the item 't', empty if there is none; result: the value to write there
 * @batch_key: result: another key to write
 * @batch: result: its value
 * @receivers: result: as in struct pubsub_post
 */
struct pubsub_staged {
	struct bytes topic;
	struct bytes data;
	uint64_t now_us;
	uint32_t user;
	bool consumes;
	struct bytes members;
	struct bytes patterns;
	struct bytes head;
	struct bytes batch_key;
	struct bytes batch;
	uint32_t receivers;
};

/* Compute the results in @mem; nothing is published. Return: 0, PUBSUB_FULL, or -EBADMSG for a damaged topic. */
int pubsub_stage(struct pubsub *p, struct pubsub_staged *s, struct buf *mem);

/**
 * pubsub_merge() - let consecutive messages of a topic share an item
 * @s: staged messages of one transaction, in the order of their @batch_key
 * @n: their number, at least 1
 * @out: DHT_INLINE_MAX bytes
 *
 * Return: how many of the first messages fit. If that is more than one, the caller writes @out under the
 * @batch_key of the last of them, instead of their own batches. Each is still announced.
 */
uint32_t pubsub_merge(const struct pubsub_staged *const *s, uint32_t n, struct buf *out);

/* Notify the nodes that have subscribers. @stamp is the counter of the commit's version. */
void pubsub_announce(struct pubsub *p, const struct pubsub_staged *s, uint64_t stamp);

/*
 * The subscribers of a topic in the whole grid, from its item 'm' and the item 'p'. They include
 * those of the patterns that match @name, if that has data. Another node's cover counts as one.
 */
uint32_t pubsub_subscribers(struct pubsub *p, struct bytes topic, struct bytes name,
			    struct bytes members, struct bytes patterns);

/*
 * The next pattern with subscribers in the item 'p', once for each node. @pos is 0 at first.
 * Return: the number of patterns that it stands for; 0 at the end.
 */
uint32_t pubsub_pattern_next(struct pubsub *p, struct bytes patterns, size_t *pos,
			     struct bytes *pattern);

#endif
