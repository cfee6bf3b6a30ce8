// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The keys that may grow on a full disk: the grid's settings, and what deletions and consumers of messages
 * write. They are needed to get a full grid working again. A client cannot add data through them alone, so
 * they may use the space that is reserved for deletions. The formats belong to the layers above.
 */
#include <kv/gc/gc_priv.h>

#include <kv/api/chunk.h>
#include <kv/api/subkey.h>

#define LITERAL(text) bytes_of(text, sizeof(text) - 1)

static bool is_chunk_of(struct bytes key, struct bytes owner)
{
	uint8_t mem[DHT_CHUNK_KEY_LEN];

	return key.len == DHT_CHUNK_KEY_LEN && dht_key_internal(key) &&
	       !memcmp(key.data, dht_chunk_key(owner, 0, mem).data, key.len - sizeof(uint16_t));
}

static bool is_setting(struct bytes key)
{
	const struct bytes desired = LITERAL(DHT_RESERVED "desired"),
			   rules = LITERAL(DHT_RESERVED "acl");

	return bytes_has_prefix(key, desired) || is_chunk_of(key, desired) ||
	       bytes_eq(key, rules) || is_chunk_of(key, rules) ||
	       bytes_has_prefix(key, LITERAL(DHT_RESERVED "dir"));
}

/* The Redis port's notification setting, and the record of its flushes. */
static bool is_redis_state(struct bytes key)
{
	return bytes_eq(key, LITERAL("\xffn")) || bytes_eq(key, LITERAL("\xffo"));
}

/* The head or the change log of a namespace (directory/index.c). */
static bool is_directory_log(struct bytes key)
{
	size_t at = key.len > 2 ? 3 + (size_t)key.data[2] : 0;

	return bytes_has_prefix(key, LITERAL("\377d")) && at && at < key.len &&
	       (key.data[at] == 'h' || key.data[at] == 'l');
}

/* A topic's head, its readers or their positions, but not its messages (pubsub/pubsub.h). */
static bool is_topic_state(struct bytes key)
{
	return bytes_has_prefix(key, LITERAL(DHT_RESERVED "topic/")) && !dht_key_subkey(key) &&
	       !bytes_has_prefix(key, LITERAL(DHT_RESERVED "topic/b"));
}

/* What the deletion of old idempotency records updates. */
static bool is_id_accounting(struct bytes key)
{
	return bytes_has_prefix(key, LITERAL(TXN_ID_USAGE)) ||
	       bytes_eq(key, LITERAL(TXN_ID_PERIOD));
}

bool gc_key_essential(struct bytes key)
{
	return is_setting(key) || is_redis_state(key) || is_directory_log(key) ||
	       is_topic_state(key) || is_id_accounting(key);
}
