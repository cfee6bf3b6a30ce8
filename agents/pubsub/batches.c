// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/batches.h>

#include <common/base/assert.h>

struct bytes batch_key(uint8_t *mem, struct bytes topic, uint64_t last)
{
	uint8_t suffix[SUBKEY_SUFFIX_LEN] = SUBKEY_MARK;

	xassert(topic.len);
	be64_store(suffix + SUBKEY_MARK_LEN, last);
	return pubsub_key(mem, TOPIC_HEAD, topic, bytes_of(suffix, sizeof(suffix)));
}

bool pubsub_key_split(struct bytes key, struct bytes *topic, struct bytes *more)
{
	const size_t at = PUBSUB_PREFIX_LEN + 1 + sizeof(uint16_t);
	size_t len = key.len < at ? 0 : be16_load(key.data + at - sizeof(uint16_t));

	if (len > PUBSUB_TOPIC_MAX || at + len > key.len)
		return false;
	*topic = bytes_of(key.data + at, len);
	*more = bytes_of(key.data + at + len, key.len - at - len);
	return true;
}

void batches_range(struct dht_op *op, struct bytes topic, uint64_t number, uint8_t *keys)
{
	op->kind = DHT_RANGE;
	op->own = true;
	op->key = batch_key(keys, topic, number);
	op->to = batch_key(keys + op->key.len, topic, UINT64_MAX);
}
