/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The keys of the batches of a topic. Each is a subkey of the topic's item. */
#ifndef _XOS_PUBSUB_BATCHES_H
#define _XOS_PUBSUB_BATCHES_H

#include <common/base/be.h>
#include <kv/api/subkey.h>
#include <pubsub/key_kinds.h>

/* The most bytes of the key of a batch besides its topic. */
#define BATCH_KEY_EXTRA (PUBSUB_PREFIX_LEN + 1 + SUBKEY_SUFFIX_LEN)

/* @last: the number of the last message of the batch. */
struct bytes batch_key(uint8_t *mem, struct bytes topic, uint64_t last);

static inline uint64_t batch_key_last(struct bytes key)
{
	return be64_load(key.data + key.len - sizeof(uint64_t));
}

/* Undo pubsub_key() for any letter but TOPIC_HEAD. Return: false if @key is malformed. */
bool pubsub_key_split(struct bytes key, struct bytes *topic, struct bytes *more);

/* Let @op read the batches of @topic from that with message @number on. @keys is memory for two keys. */
void batches_range(struct dht_op *op, struct bytes topic, uint64_t number, uint8_t *keys);

#endif
