// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/value.h>

#include <errno.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/minmax.h>

/* The last byte of the magic number is the format. */
#define FORMAT_AT	3
#define FORMAT		1
#define FORMAT_PACKED	2
#define FORMAT_GAPS	3
#define FORMAT_EXTENDED 4
#define FORMAT_RESERVED 15
#define PACKED_HEAD_LEN (REDIS_HEAD_LEN + 8)
/* What format 4 adds before the cursor, and its flags. */
#define EXTENSION_LEN	35
#define FLAG_LONG_NAMES 1
#define FLAG_AGAIN	2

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

static size_t gaps_count(const struct redis_value *v)
{
	/* A value that was read without its contents has only their length. */
	return v->type == REDIS_LIST && v->str.data ? v->str.len / REDIS_GAP_LEN : 0;
}

static uint64_t gap_start(const struct redis_value *v, size_t i)
{
	return be64_load(v->str.data + i * REDIS_GAP_LEN);
}

static uint64_t gap_len(const struct redis_value *v, size_t i)
{
	return be64_load(v->str.data + i * REDIS_GAP_LEN + 8);
}

/* Take the extension off the front of @v->str. A listing or a brief read has only a part of it. */
static void extension_decode(struct redis_value *v)
{
	const uint8_t *at = v->str.data;
	size_t rest = v->str.len, cursor;

	v->long_names = at[0] & FLAG_LONG_NAMES;
	v->str = bytes_of(NULL, 0);
	if (rest < EXTENSION_LEN)
		return;
	rest -= EXTENSION_LEN;
	cursor = min_u64(min_u64(be16_load(at + 33), REDIS_FIELD_MAX), rest);
	v->sweep = (struct redis_sweep){ .again = at[0] & FLAG_AGAIN,
					 .due_ms = be64_load(at + 1),
					 .low = be64_load(at + 9),
					 .high = be64_load(at + 17),
					 .pages = be64_load(at + 25),
					 .cursor = bytes_of(at + EXTENSION_LEN, cursor) };
	v->str = bytes_of(at + EXTENSION_LEN + cursor, rest - cursor);
}

static size_t extension_len(const struct redis_value *v)
{
	if (!redis_has_elements(v) || !(v->long_names || v->sweep.due_ms))
		return 0;
	return EXTENSION_LEN + v->sweep.cursor.len;
}

static void extension_encode(const struct redis_value *v, uint8_t *out)
{
	const struct redis_sweep *s = &v->sweep;

	out[0] = (v->long_names ? FLAG_LONG_NAMES : 0) | (s->again ? FLAG_AGAIN : 0);
	be64_store(out + 1, s->due_ms);
	be64_store(out + 9, s->low);
	be64_store(out + 17, s->high);
	be64_store(out + 25, s->pages);
	be16_store(out + 33, (uint16_t)s->cursor.len);
	if (s->cursor.len)
		memcpy(out + EXTENSION_LEN, s->cursor.data, s->cursor.len);
}

void redis_value_decode(struct bytes raw, struct redis_value *v)
{
	const uint8_t *at = raw.data;
	uint8_t type;
	bool longer;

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
	longer = raw.len > REDIS_COLL_LEN &&
		 ((at[FORMAT_AT] == FORMAT_GAPS && at[4] == REDIS_LIST) ||
		  (at[FORMAT_AT] == FORMAT_EXTENDED && at[4] != REDIS_STRING));
	type = at[FORMAT_AT] == FORMAT || longer ? at[4] : REDIS_NONE;
	if (type < REDIS_STRING || type > REDIS_STREAM ||
	    (type != REDIS_STRING && raw.len != REDIS_COLL_LEN && !longer)) {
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
	v->str = bytes_of(longer ? raw.data + REDIS_COLL_LEN : NULL, raw.len - REDIS_COLL_LEN);
	memcpy(v->id.b, at, REDIS_ID_LEN);
	v->count = be64_load(at + REDIS_ID_LEN);
	v->head = be64_load(at + REDIS_ID_LEN + 8);
	if (raw.data[FORMAT_AT] == FORMAT_EXTENDED)
		extension_decode(v);
	for (size_t i = 0; i < gaps_count(v); i++)
		v->skipped += gap_len(v, i);
}

int redis_string_decode(struct bytes *value, uint64_t *expires_us)
{
	struct redis_value v;

	redis_value_decode(*value, &v);
	*expires_us = v.expire_ms < UINT64_MAX / 1000 ? v.expire_ms * 1000 : 0;
	if (v.type == REDIS_UNKNOWN)
		return 0;
	if (v.type != REDIS_STRING)
		return -ENOSTR;
	*value = v.str;
	return 0;
}

void redis_garbage_mark(const struct redis_id *id, enum redis_type type, struct txn_side_write *out)
{
	static_assert(sizeof(out->mem) > REDIS_ELEM_PREFIX);
	out->mem[0] = REDIS_HIDDEN;
	out->mem[1] = REDIS_GARBAGE;
	memcpy(out->mem + 2, id->b, REDIS_ID_LEN);
	out->mem[REDIS_ELEM_PREFIX] = (uint8_t)type;
	out->key = bytes_of(out->mem, REDIS_ELEM_PREFIX);
	out->value = bytes_of(out->mem + REDIS_ELEM_PREFIX, 1);
}

/* The bytes of a collection's gaps or rules. */
static size_t tail_len(const struct redis_value *v)
{
	return v->type == REDIS_LIST || v->type == REDIS_SET ? v->str.len : 0;
}

bool redis_collection_valid(const struct redis_value *v)
{
	uint64_t index = v->head, rest = v->count;

	if (!rest || rest > REDIS_COUNT_MAX ||
	    (gaps_count(v) > REDIS_GAPS_MAX && !v->sweep.due_ms) ||
	    (v->type == REDIS_LIST && v->str.data && v->str.len % REDIS_GAP_LEN))
		return false;
	for (size_t i = 0; i < gaps_count(v); i++) {
		uint64_t start = gap_start(v, i), n = gap_len(v, i);

		if (start <= index || start - index >= rest || !n || n > UINT64_MAX - start)
			return false;
		rest -= start - index;
		index = start + n;
	}
	return index <= UINT64_MAX - rest;
}

/* The gaps are counted from the nearer end. */
uint64_t redis_list_index(const struct redis_value *v, uint64_t position)
{
	uint64_t index = v->head + position;

	if (position < v->count / 2) {
		for (size_t i = 0; i < gaps_count(v) && gap_start(v, i) <= index; i++)
			index += gap_len(v, i);
		return index;
	}
	index += v->skipped;
	for (size_t i = gaps_count(v); i-- && gap_start(v, i) + gap_len(v, i) > index;)
		index -= gap_len(v, i);
	return index;
}

uint64_t redis_list_position(const struct redis_value *v, uint64_t index)
{
	uint64_t position = index - min_u64(index, v->head);

	for (size_t i = 0; i < gaps_count(v) && gap_start(v, i) < index; i++)
		position -= min_u64(gap_len(v, i), index - gap_start(v, i));
	return min_u64(position, v->count);
}

uint64_t redis_list_run_end(const struct redis_value *v, uint64_t index)
{
	size_t low = 0, high = gaps_count(v);

	if (index < v->head)
		return index;
	/* Find the first gap that ends after @index. */
	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (gap_start(v, middle) + gap_len(v, middle) > index)
			high = middle;
		else
			low = middle + 1;
	}
	return max_u64(index,
		       low < gaps_count(v) ? gap_start(v, low) : v->head + v->count + v->skipped);
}

bool redis_list_stale(const struct redis_value *v, struct bytes field)
{
	return v->sweep.due_ms && field.len == sizeof(uint64_t) &&
	       !redis_list_has(v, be64_load(field.data));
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
		return REDIS_COLL_LEN + extension_len(v) + tail_len(v);
	return v->str.len + (plain(v) ? 0 : REDIS_HEAD_LEN);
}

size_t redis_header_encode(const struct redis_value *v, uint8_t *out)
{
	xassert(v->type != REDIS_NONE && v->type != REDIS_UNKNOWN);
	if (plain(v))
		return 0;
	memcpy(out, magic, sizeof(magic));
	if (v->packed)
		out[FORMAT_AT] = FORMAT_PACKED;
	else if (extension_len(v))
		out[FORMAT_AT] = FORMAT_EXTENDED;
	else if (tail_len(v))
		out[FORMAT_AT] = FORMAT_GAPS;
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
	out += REDIS_ID_LEN + 16;
	if (extension_len(v))
		extension_encode(v, out);
	if (tail_len(v))
		memcpy(out + extension_len(v), v->str.data, v->str.len);
}

const char *redis_type_name(enum redis_type type)
{
	static const char *const names[] = { "none", "string", "hash",	"list",
					     "set",  "zset",   "stream" };

	xassert(type != REDIS_UNKNOWN);
	return names[type];
}
