// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/api/chunk.h>

#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/digest.h>

#define SUM_AT	       11
#define FORMAT_AT      15
#define FORMAT_PARTIAL 2

/* Random bytes; the last one is the version of the format. */
static const uint8_t head_magic[16] = { 0xf9, 0x3c, 0x8e, 0x07, 0xd1, 0x5a, 0xb4, 0x62,
					0x1d, 0xe8, 0x97, 0x40, 0xcb, 0x2f, 0x76, 0x01 };

static bool len_ok(uint32_t len)
{
	return len >= DHT_HEAD_LEN && len <= DHT_VALUE_MAX;
}

uint32_t dht_head_parse(struct bytes item)
{
	uint32_t len;

	if (memcmp(item.data, head_magic,
		   item.data[FORMAT_AT] == FORMAT_PARTIAL ? SUM_AT : sizeof(head_magic)) != 0)
		return 0;
	len = be32_load(item.data + sizeof(head_magic));
	return len_ok(len) ? len : 0;
}

bool dht_head_partial(struct bytes head, uint32_t *sum)
{
	*sum = be32_load(head.data + SUM_AT);
	return head.data[FORMAT_AT] == FORMAT_PARTIAL;
}

struct bytes dht_head_make(struct bytes value, bool partial, uint8_t *mem)
{
	xassert(len_ok((uint32_t)value.len));
	memcpy(mem, head_magic, sizeof(head_magic));
	if (partial) {
		be32_store(mem + SUM_AT, crc32c(0, value.data, value.len));
		mem[FORMAT_AT] = FORMAT_PARTIAL;
	}
	be32_store(mem + sizeof(head_magic), (uint32_t)value.len);
	memcpy(mem + DHT_HEAD_LEN - DHT_BRIEF_LEN, value.data, DHT_BRIEF_LEN);
	return bytes_of(mem, DHT_HEAD_LEN);
}

struct bytes dht_chunk_key(struct bytes key, uint16_t index, uint8_t *mem)
{
	static const uint8_t prefix[] = DHT_INTERNAL "v";
	const size_t at = sizeof(prefix) - 1;

	memcpy(mem, prefix, at);
	sha256_of(key, mem + at, DHT_CHUNK_KEY_LEN - at - 2);
	be16_store(mem + DHT_CHUNK_KEY_LEN - 2, index);
	return bytes_of(mem, DHT_CHUNK_KEY_LEN);
}

uint32_t dht_chunk_parse(struct bytes item, uint32_t index, struct bytes *data)
{
	uint32_t len;

	if (item.len < DHT_CHUNK_HEADER)
		return 0;
	len = be32_load(item.data);
	*data = bytes_of(item.data + DHT_CHUNK_HEADER, item.len - DHT_CHUNK_HEADER);
	if (!len_ok(len) || index >= dht_chunks(len) || data->len != dht_chunk_len(len, index))
		return 0;
	return len;
}
