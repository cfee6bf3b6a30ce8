// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/alias.h>

#include <common/base/be.h>
#include <common/base/digest.h>
#include <kv/api/receipt.h>
#include <pubsub/pubsub_priv.h>

bool name_is_marked(struct bytes name)
{
	if (name.len && memmem(name.data, name.len, SUBKEY_MARK, SUBKEY_MARK_LEN))
		return true;
	return name.len >= RECEIPT_MARK_LEN &&
	       !memcmp(name.data + name.len - RECEIPT_MARK_LEN, RECEIPT_MARK, RECEIPT_MARK_LEN);
}

struct bytes pubsub_topic_for(struct bytes name, bool exact, uint8_t mem[static PUBSUB_TOPIC_MAX])
{
	struct buf topic = { .data = mem, .len = PUBSUB_EXACT_LEN, .cap = PUBSUB_TOPIC_MAX };

	memcpy(mem, PUBSUB_EXACT, topic.len);
	if (name.len && !pubsub_is_exact(name) && !name_is_marked(name)) {
		if (!exact && name.len <= PUBSUB_TOPIC_MAX)
			return name;
		if (exact && !buf_append(&topic, name.data, name.len))
			return buf_bytes(&topic);
	}
	buf_append(&topic, PUBSUB_EXACT, PUBSUB_EXACT_LEN);
	buf_append(&topic, &(uint8_t){ !exact }, 1);
	sha256_of(name, buf_reserve(&topic, SHA256_DIGEST_SIZE), SHA256_DIGEST_SIZE);
	return buf_bytes(&topic);
}

struct bytes pubsub_alias_wrap(struct bytes name, struct bytes data, uint8_t *mem)
{
	struct buf b = buf_of(mem + PUBSUB_ALIAS_HEAD, name.len + data.len);

	be32_store(mem, (uint32_t)name.len);
	buf_append(&b, name.data, name.len);
	buf_append(&b, data.data, data.len);
	return bytes_of(mem, PUBSUB_ALIAS_HEAD + b.len);
}

struct bytes pubsub_alias_unwrap(struct bytes topic, struct bytes *data)
{
	struct bytes name;

	if (!pubsub_is_alias(topic) || data->len < PUBSUB_ALIAS_HEAD ||
	    be32_load(data->data) > data->len - PUBSUB_ALIAS_HEAD)
		return topic;
	name = bytes_of(data->data + PUBSUB_ALIAS_HEAD, be32_load(data->data));
	*data = bytes_of(name.data + name.len, data->len - PUBSUB_ALIAS_HEAD - name.len);
	return name;
}
