/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The payload of DUMP and RESTORE: one value in Redis's RDB format, the format's version
 * (2 bytes), and a CRC-64 (8 bytes), both little-endian. Payloads can be exchanged with Redis.
 */
#ifndef _XOS_REDIS_RDB_RDB_H
#define _XOS_REDIS_RDB_RDB_H

#include <frontends/redis/stream/stream.h>
#include <frontends/redis/types/zset.h>

/* That of Redis 7.0. */
#define RDB_VERSION    10
#define RDB_FOOTER_LEN 10

enum rdb_type {
	RDB_STRING,
	RDB_LIST,
	RDB_SET,
	RDB_ZSET_TEXT,
	RDB_HASH,
	RDB_ZSET,
	RDB_LIST_ZIPLIST = 10,
	RDB_SET_INTSET,
	RDB_ZSET_ZIPLIST,
	RDB_HASH_ZIPLIST,
	RDB_LIST_ZIPLISTS,
	RDB_STREAM_OLD,
	RDB_HASH_LISTPACK,
	RDB_ZSET_LISTPACK,
	RDB_LIST_LISTPACKS,
	RDB_STREAM,
	RDB_SET_LISTPACK,
	/* Consumers also have the time of their last successful read. */
	RDB_STREAM_ACTIVE,
	/* Redis and Valkey assign the higher numbers differently. */
	RDB_TYPES
};

/* First bytes of lengths of 32 and 64 bits, and of listpack elements. */
#define RDB_LENGTH_32	   0x80
#define RDB_LENGTH_64	   0x81
#define LISTPACK_STRING_32 0xf0
#define LISTPACK_INT_64	   0xf4
#define LISTPACK_END	   0xff
#define LISTPACK_HEAD_LEN  6

/* Bytes that follow a listpack element of @len bytes, for walking backwards. */
static inline size_t listpack_trailer_len(size_t len)
{
	size_t n = 1;

	while (n < 5 && len >= ((size_t)1 << 7 * n) - (n > 1))
		n++;
	return n;
}

uint64_t rdb_crc(struct bytes data);

/* Input. Once @bad is set, all functions return zeros and empty strings. */
struct reader {
	struct call *c;
	struct bytes rest;
	bool bad;
};

struct bytes rdb_bytes(struct reader *r, uint64_t len);
uint64_t rdb_le(struct reader *r, size_t len);
uint64_t rdb_length(struct reader *r);
/* A length that counts things which take at least one byte each. */
uint64_t rdb_count(struct reader *r);
struct bytes rdb_string(struct reader *r);
/* Each reads a string, and appends the elements that are packed in it to @out as keys. */
void rdb_listpack(struct reader *r, struct entries *out);
void rdb_ziplist(struct reader *r, struct entries *out);
void rdb_intset(struct reader *r, struct entries *out);

/* Fill the new stream @s. */
enum call_result stream_restore(struct reader *r, enum rdb_type type, struct stream *s);

#endif
