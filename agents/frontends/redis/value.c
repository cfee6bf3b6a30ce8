// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/value.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>

/* The last byte of the magic number is the format. */
#define FORMAT_AT	3
#define FORMAT		1
#define FORMAT_PACKED	2
#define FORMAT_GAPS	3
#define FORMAT_RESERVED 15
#define PACKED_HEAD_LEN (REDIS_HEAD_LEN + 8)

static const uint8_t magic[4] = { 0xf5, 'x', 'R', FORMAT };
static const uint8_t string_magic[5] = { 0xf5, 'x', 'R', FORMAT, REDIS_STRING };

const struct txn_spared redis_not_strings = { .prefix = { magic, FORMAT_AT },
					      .except = { string_magic, sizeof(string_magic) } };

/*
 * Does the value claim to have a header, of any format? Three bytes of magic alone would
 * take one in 2^24 random plain values for a header, so more must match: a reserved format
 * number, or an expiry that is a plausible time (below 2^48 ms).
 */
static bool claims_header(struct bytes raw)
{
	if (raw.len < sizeof(magic) || memcmp(raw.data, magic, FORMAT_AT))
		return false;
	if (raw.data[FORMAT_AT] >= FORMAT && raw.data[FORMAT_AT] <= FORMAT_RESERVED)
		return true;
	return raw.len >= REDIS_HEAD_LEN && !(be64_load(raw.data + 5) >> 48);
}

void redis_value_decode(struct bytes raw, struct redis_value *v)
{
	const uint8_t *at = raw.data;
	uint8_t type;
	bool gaps;

	*v = (struct redis_value){ .type = REDIS_STRING, .str = raw };
	if (!claims_header(raw) || (at[FORMAT_AT] == FORMAT && raw.len < REDIS_HEAD_LEN))
		return;
	if (at[FORMAT_AT] == FORMAT_PACKED && raw.len > PACKED_HEAD_LEN && at[4] == REDIS_ZSET) {
		*v = (struct redis_value){
			.type = REDIS_ZSET,
			.packed = true,
			.expire_ms = be64_load(at + 5),
			.count = be64_load(at + REDIS_HEAD_LEN),
			.str = bytes_of(at + PACKED_HEAD_LEN, raw.len - PACKED_HEAD_LEN),
		};
		return;
	}
	gaps = at[FORMAT_AT] == FORMAT_GAPS && raw.len > REDIS_COLL_LEN && at[4] == REDIS_LIST;
	type = at[FORMAT_AT] == FORMAT || gaps ? at[4] : REDIS_NONE;
	if (type < REDIS_STRING || type > REDIS_STREAM ||
	    (type != REDIS_STRING && raw.len != REDIS_COLL_LEN && !gaps)) {
		*v = (struct redis_value){ .type = REDIS_UNKNOWN };
		return;
	}
	v->type = type;
	v->expire_ms = be64_load(at + 5);
	at += REDIS_HEAD_LEN;
	if (type == REDIS_STRING) {
		v->str = bytes_of(at, raw.len - REDIS_HEAD_LEN);
		return;
	}
	v->str = bytes_of(gaps ? raw.data + REDIS_COLL_LEN : NULL, raw.len - REDIS_COLL_LEN);
	memcpy(v->id.b, at, REDIS_ID_LEN);
	v->count = be64_load(at + REDIS_ID_LEN);
	v->head = be64_load(at + REDIS_ID_LEN + 8);
}

int redis_string_decode(struct bytes *value, uint64_t *expires_us)
{
	struct redis_value v;

	redis_value_decode(*value, &v);
	*expires_us = v.expire_ms < UINT64_MAX / 1000 ? v.expire_ms * 1000 : 0;
	if (v.type != REDIS_STRING)
		return -ENOSTR;
	*value = v.str;
	return 0;
}

static size_t gaps_len(const struct redis_value *v)
{
	return v->type == REDIS_LIST ? v->str.len : 0;
}

bool redis_collection_valid(const struct redis_value *v)
{
	/* A value that was read without its contents has only their length. */
	size_t len = v->str.data ? gaps_len(v) : 0;
	uint64_t index = v->head, rest = v->count;

	if (!rest || rest > REDIS_COUNT_MAX || len % REDIS_GAP_LEN ||
	    len / REDIS_GAP_LEN > REDIS_GAPS_MAX)
		return false;
	for (size_t at = 0; at < len; at += REDIS_GAP_LEN) {
		uint64_t start = be64_load(v->str.data + at), n = be64_load(v->str.data + at + 8);

		if (start <= index || start - index >= rest || !n || n > UINT64_MAX - start)
			return false;
		rest -= start - index;
		index = start + n;
	}
	return index <= UINT64_MAX - rest;
}

uint64_t redis_list_index(const struct redis_value *v, uint64_t position)
{
	uint64_t index = v->head + position;

	for (size_t at = 0; at < v->str.len && be64_load(v->str.data + at) <= index;
	     at += REDIS_GAP_LEN)
		index += be64_load(v->str.data + at + 8);
	return index;
}

/* A string that lies in the map as it is: no expiry, and nobody takes it for more. */
static bool plain(const struct redis_value *v)
{
	return v->type == REDIS_STRING && !v->expire_ms && !claims_header(v->str);
}

size_t redis_value_len(const struct redis_value *v)
{
	if (v->packed)
		return PACKED_HEAD_LEN + v->str.len;
	if (v->type != REDIS_STRING)
		return REDIS_COLL_LEN + gaps_len(v);
	return v->str.len + (plain(v) ? 0 : REDIS_HEAD_LEN);
}

size_t redis_header_encode(const struct redis_value *v, uint8_t *out)
{
	xassert(v->type != REDIS_NONE && v->type != REDIS_UNKNOWN);
	if (plain(v))
		return 0;
	memcpy(out, magic, sizeof(magic));
	out[FORMAT_AT] = v->packed ? FORMAT_PACKED : gaps_len(v) ? FORMAT_GAPS : FORMAT;
	out[4] = (uint8_t)v->type;
	be64_store(out + 5, v->expire_ms);
	return REDIS_HEAD_LEN;
}

void redis_value_encode(const struct redis_value *v, uint8_t *out)
{
	out += redis_header_encode(v, out);
	if (v->packed) {
		be64_store(out, v->count);
		out += sizeof(v->count);
	}
	if (!redis_has_elements(v)) {
		if (v->str.len)
			memcpy(out, v->str.data, v->str.len);
		return;
	}
	memcpy(out, v->id.b, REDIS_ID_LEN);
	be64_store(out + REDIS_ID_LEN, v->count);
	be64_store(out + REDIS_ID_LEN + 8, v->head);
	if (gaps_len(v))
		memcpy(out + REDIS_ID_LEN + 16, v->str.data, v->str.len);
}

const char *redis_type_name(enum redis_type type)
{
	static const char *const names[] = { "none", "string", "hash",	"list",
					     "set",  "zset",   "stream" };

	xassert(type != REDIS_UNKNOWN);
	return names[type];
}
