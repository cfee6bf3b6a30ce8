/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Stored format of a value above DHT_INLINE_MAX. The item of its key is a head: a magic number, the
 * length and the first DHT_BRIEF_LEN bytes. The value itself is in chunks, which are items of hidden
 * keys, so repair, transfers and snapshots treat them like any other item.
 *
 * One transaction writes the head and the chunks that change. If those are all chunks, the head has
 * format 1. Otherwise it has format 2, and a checksum of the value replaces four bytes of the magic number.
 *
 * A client's value that looks like a head is stored in chunks too, so a stored head is never ambiguous.
 */
#ifndef _XOS_KV_API_CHUNK_H
#define _XOS_KV_API_CHUNK_H

#include <kv/api/dht.h>

/* Hidden keys of large values and large transactions, and the first key after them. */
#define DHT_INTERNAL	  DHT_RESERVED "big/"
#define DHT_INTERNAL_END  DHT_RESERVED "big0"
#define DHT_INTERNAL_LEN  (DHT_RESERVED_LEN + 4)
/* Start of the key of an anchor (coordinator/commit/large.c). */
#define DHT_ANCHOR	  DHT_INTERNAL "a"
/* Key of a chunk: DHT_INTERNAL, 'v', 20 bytes of the SHA-256 of the value's key, the chunk's index. */
#define DHT_CHUNK_KEY_LEN (DHT_INTERNAL_LEN + 1 + 20 + 2)
/* Item of a chunk: the length that the value had (big-endian), then up to DHT_CHUNK_LEN bytes. */
#define DHT_CHUNK_HEADER  4
#define DHT_CHUNK_LEN	  ((size_t)60 * 1024)
#define DHT_CHUNKS_MAX	  ((DHT_VALUE_MAX + DHT_CHUNK_LEN - 1) / DHT_CHUNK_LEN)
#define DHT_HEAD_LEN	  (16 + 4 + DHT_BRIEF_LEN)

static inline bool dht_key_internal(struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(DHT_INTERNAL, DHT_INTERNAL_LEN));
}

/* Number of chunks for a value of @len bytes. */
static inline uint16_t dht_chunks(size_t len)
{
	return (uint16_t)((len + DHT_CHUNK_LEN - 1) / DHT_CHUNK_LEN);
}

/* Bytes of such a value that are in chunk @index. */
static inline size_t dht_chunk_len(size_t len, uint32_t index)
{
	size_t left = len - index * DHT_CHUNK_LEN;

	return left < DHT_CHUNK_LEN ? left : DHT_CHUNK_LEN;
}

/* dht_head_len() of an item of DHT_HEAD_LEN bytes. */
uint32_t dht_head_parse(struct bytes item);

/**
 * dht_head_len() - is a stored item a head?
 * @item: value of the item
 *
 * Return: the length of the value that it stands for; 0 if it is an ordinary value.
 */
static inline uint32_t dht_head_len(struct bytes item)
{
	return item.len == DHT_HEAD_LEN ? dht_head_parse(item) : 0;
}

/* The start of the value, from its head. */
static inline struct bytes dht_head_brief(struct bytes head)
{
	return bytes_of(head.data + DHT_HEAD_LEN - DHT_BRIEF_LEN, DHT_BRIEF_LEN);
}

/* The head that dht_head_brief() was called for. */
static inline struct bytes dht_head_of_brief(struct bytes brief)
{
	return bytes_of(brief.data + DHT_BRIEF_LEN - DHT_HEAD_LEN, DHT_HEAD_LEN);
}

/* What a listing shows of an item above DHT_LISTED_LEN bytes. *@len: the length of its value. */
static inline struct bytes dht_item_listed(struct bytes item, uint32_t *len)
{
	*len = dht_head_len(item);
	if (*len)
		item = dht_head_brief(item);
	else
		*len = (uint32_t)item.len;
	return bytes_of(item.data, DHT_LISTED_LEN);
}

/* Bytes that a replica reads when it scans over a value of @len bytes. */
static inline size_t dht_scanned_len(size_t len)
{
	return len > (size_t)DHT_INLINE_MAX ? DHT_HEAD_LEN : len;
}

/* Is a client's value stored in chunks? */
static inline bool dht_value_chunked(struct bytes value)
{
	return value.len > DHT_INLINE_MAX || dht_head_len(value);
}

/**
 * dht_head_make() - encode the head of a value
 * @value: a value for which dht_value_chunked() holds
 * @partial: some of its chunks are not written
 * @mem: DHT_HEAD_LEN bytes
 *
 * Return: the head, in @mem.
 */
struct bytes dht_head_make(struct bytes value, bool partial, uint8_t *mem);

/* May chunks be older than this head? Then *@sum is the CRC-32C of the value. */
bool dht_head_partial(struct bytes head, uint32_t *sum);

/**
 * dht_chunk_key() - the hidden key of a chunk
 * @key: key of the value
 * @index: number of the chunk, from 0
 * @mem: DHT_CHUNK_KEY_LEN bytes
 *
 * Return: the key, in @mem.
 */
struct bytes dht_chunk_key(struct bytes key, uint16_t index, uint8_t *mem);

/**
 * dht_chunk_parse() - check and take apart the item of a chunk
 * @item: value of the item
 * @index: number of the chunk
 * @data: result: its part of the value
 *
 * Return: the length of the whole value when the chunk was written; 0 if the item is malformed.
 */
uint32_t dht_chunk_parse(struct bytes item, uint32_t index, struct bytes *data);

#endif
