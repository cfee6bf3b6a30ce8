/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The keys of the batches of a topic, and how to find the batch of a message. */
#ifndef _XOS_PUBSUB_BATCHES_H
#define _XOS_PUBSUB_BATCHES_H

#include <common/base/be.h>
#include <kv/api/subkey.h>
#include <pubsub/key_kinds.h>

/* The most bytes of the key of a batch besides its topic. */
#define BATCH_KEY_EXTRA (PUBSUB_PREFIX_LEN + 1 + SUBKEY_SUFFIX_LEN)

/**
 * enum batch_layout - where a batch is stored. Each batch of a topic may have either
 * @BATCH_SEPARATE: under TOPIC_BATCH; written below feature level 3, and by a restore
 * @BATCH_SUBKEY: as a subkey of the topic's item
 */
enum batch_layout { BATCH_SEPARATE, BATCH_SUBKEY };

/* The layout of the batches that this node writes. */
enum batch_layout batch_layout(const struct env *env);

/* @last: the number of the last message of the batch. */
struct bytes batch_key(uint8_t *mem, enum batch_layout layout, struct bytes topic, uint64_t last);

static inline uint64_t batch_key_last(struct bytes key)
{
	return be64_load(key.data + key.len - sizeof(uint64_t));
}

/* Undo pubsub_key() for any letter but TOPIC_HEAD. Return: false if @key is malformed. */
bool pubsub_key_split(struct bytes key, struct bytes *topic, struct bytes *more);

/* Return: the topic of a batch of BATCH_SUBKEY; empty for any other key. */
struct bytes subkey_topic(struct bytes key);

/* The number of the first message of a stored batch, which may have been read briefly. */
uint64_t batch_first(const struct dht_item *item);

/**
 * struct batch_search - finds the batch with a message, or else the next later one
 * @topic: borrowed
 * @number: of the message
 * @keys: memory for two keys of a batch
 * @layout: the one to try first; afterwards, that of the result
 * @reads: private
 * @found_later: private
 *
 * The result is a page of one layout. Where its numbers have a gap, the caller must search again.
 */
struct batch_search {
	struct bytes topic;
	uint64_t number;
	uint8_t *keys;
	enum batch_layout layout;
	uint8_t reads;
	bool found_later;
};

/* Make @op the first read. The caller sets its callback and limit, and starts it. */
void batch_search_first(struct batch_search *s, struct dht_op *op);
/* A read has ended. Return: false if @ended is the result; otherwise the caller starts @next. */
bool batch_search_next(struct batch_search *s, const struct dht_op *ended, struct dht_op *next);

#endif
