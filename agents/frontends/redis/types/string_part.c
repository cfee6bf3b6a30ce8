// SPDX-License-Identifier: GPL-2.0-or-later
/* Reading and changing a part of a string without reading or copying all of it each time. */
#include <frontends/redis/types/types.h>

#include <kv/api/chunk.h>

enum call_result string_edit(struct call *c, struct bytes key, struct redis_value *v, uint64_t len,
			     uint8_t **data)
{
	struct item *item = key_item(c, key);
	uint8_t *raw;

	if (len > REDIS_PROTOCOL_STRING_MAX)
		return call_error(c,
				  "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
	if (len > REDIS_STRING_MAX)
		return call_refuse(c, "ERR the string would be longer than XOS can store");
	len = len > v->str.len ? len : v->str.len;
	v->type = REDIS_STRING;
	raw = string_encode(item, v, len);
	if (!raw)
		return CALL_WAIT;
	/* The next command finds the buffer even if this one changes nothing. */
	item->now = bytes_of(raw, redis_value_len(v));
	*data = item->string;
	memset(*data + v->str.len, 0, len - v->str.len);
	v->str = bytes_of(*data, len);
	return CALL_DONE;
}

/*
 * Read the chunk with byte @at of an item whose head is known. A chunk that is read after the head and is
 * not newer belongs to it (coordinator/read/gather.c). *@rest: from that byte on; empty if the value has changed.
 */
static enum call_result chunk_read(struct item *head, size_t at, struct bytes *rest)
{
	uint16_t index = (uint16_t)(at / DHT_CHUNK_LEN);
	uint8_t key[DHT_CHUNK_KEY_LEN];
	struct item *chunk;
	struct bytes data;

	if (work_get_advisory(head->work, dht_chunk_key(head->key, index, key), &chunk))
		return CALL_WAIT;
	if (dht_version_cmp(&chunk->version, &head->version) <= 0 &&
	    dht_chunk_parse(chunk->old, index, &data) && at % DHT_CHUNK_LEN < data.len)
		*rest = bytes_from(data, at % DHT_CHUNK_LEN);
	return CALL_DONE;
}

enum call_result string_part(struct call *c, struct bytes key, const struct redis_value *v,
			     uint64_t first, uint64_t n, struct bytes *part)
{
	struct item *item = key_item(c, key);
	struct bytes rest = NO_BYTES;
	size_t at;

	*part = NO_BYTES;
	if (first >= v->str.len || !n)
		return CALL_DONE;
	n = min_u64(n, v->str.len - first);
	at = item_len(item) - v->str.len + first;
	if (at + n <= item->now.len)
		rest = bytes_from(item->now, at);
	else if (!item->whole && item_len(item) > (size_t)DHT_INLINE_MAX &&
		 at % DHT_CHUNK_LEN + n <= DHT_CHUNK_LEN && chunk_read(item, at, &rest))
		return CALL_WAIT;
	if (rest.len < n)
		return work_get(c->work, item->key, &item);
	*part = bytes_of(rest.data, n);
	return CALL_DONE;
}
