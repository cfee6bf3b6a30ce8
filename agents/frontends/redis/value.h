/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How values of the Redis protocol lie in the ordered map.
 *
 * A key of a client is a key of the map. A string without an expiry is the
 * plain value, so that other clients of the map read and write it as it is.
 * Everything else begins with a magic number:
 *
 *   magic (3) format (1) type (1) expiry (8, ms since 1970, 0: none) then
 *     string:  the bytes
 *     others:  id (16) count (8) head (8)
 *
 * That is format 1. Format 2 is a packed sorted set, whose members are in this item:
 *
 *   magic (3) format (1) type (1) expiry (8) count (8) the only page of its tree
 *
 * Format 3 is a list with gaps in its indexes. The fields of format 1 are followed by the
 * first index (8) and the length (8) of each gap, in ascending order.
 *
 * Format 4 is a collection with abbreviated fields or with stale elements. The fields of
 * format 1 are followed by flags (1), then by struct redis_sweep:
 *
 *   due (8) low (8) high (8) pages (8) length of the cursor (2) cursor
 *
 * The rest has any number of gaps of a list, or the rules of a set (removal/set_pop.c).
 *
 * 5 to 15 are reserved for later layouts. A string that could be mistaken for a
 * header is stored behind a real one.
 *
 * Elements of a collection are items of their own, so that a large one is
 * spread and changed in pieces:
 *
 *   0xff 'e' id field      hash: value of the field; set: empty
 *   0xff 'e' id index (8)  list; the first element is at head
 *   0xff 'e' id ..         sorted set, stream: see Documentation/design/redis-types.rst
 *   0xff 'g' id            the key of this collection is gone, its elements are not
 *   0xff 'd' ..            the directory's (directory/index.c)
 *
 * Numbers are big-endian. Stored keys of clients do not begin with 0xff (keyspace/name.h).
 */
#ifndef _XOS_REDIS_VALUE_H
#define _XOS_REDIS_VALUE_H

#include <common/base/bytes.h>
#include <kv/api/txn.h>

#define REDIS_ID_LEN	  16
#define REDIS_HIDDEN	  0xff
#define REDIS_ELEM	  'e'
#define REDIS_GARBAGE	  'g'
#define REDIS_ELEM_PREFIX (2 + REDIS_ID_LEN)
/* First byte of a field of a sorted set or stream: a tree's page, a member, the stream's state. */
#define TREE_PAGE	  'p'
#define ZSET_MEMBER	  'm'
#define STREAM_STATE	  's'
/* In place of TREE_PAGE: that page and those below it are to be deleted. */
#define TREE_DETACHED	  'd'
/* The flush record (keyspace/flush.h). */
#define REDIS_FLUSH_KEY	  "\xffo"
/* Followed by the id of a collection that a restore is still writing. The value is its key. */
#define UNFINISHED_PREFIX     "\xffrestore/"
#define UNFINISHED_PREFIX_LEN (sizeof(UNFINISHED_PREFIX) - 1)
/* Longest field of a hash or member of a set that is stored whole in its key. */
#define REDIS_FIELD_MAX	  (DHT_KEY_MAX - REDIS_ELEM_PREFIX)
/* Bytes before a string that is not plain. */
#define REDIS_HEAD_LEN	  13
/* Longest string. */
#define REDIS_STRING_MAX  (DHT_VALUE_MAX - REDIS_HEAD_LEN)
/* Bytes of a collection's own item. */
#define REDIS_COLL_LEN	  (REDIS_HEAD_LEN + REDIS_ID_LEN + 16)
/* Bytes that each gap of a list adds to that, and the limit. Every change of the list rewrites them. */
#define REDIS_GAPS_MAX	  64
#define REDIS_GAP_LEN	  16
/* A list begins in the middle of its indexes. */
#define REDIS_LIST_START  (UINT64_C(1) << 63)

/**
 * enum redis_type - type of a value; the numbers are stored
 *
 * REDIS_UNKNOWN is never stored: it stands for a format or type that this version
 * cannot read.
 */
enum redis_type {
	REDIS_NONE,
	REDIS_STRING,
	REDIS_HASH,
	REDIS_LIST,
	REDIS_SET,
	REDIS_ZSET,
	REDIS_STREAM,
	REDIS_UNKNOWN = 256
};

struct redis_id {
	uint8_t b[REDIS_ID_LEN];
};

/**
 * struct redis_sweep - the deletion of a collection's stale elements (removal/removal.h)
 * @due_ms: when any node may take the next step; 0: there are no stale elements
 * @low: sorted set: the lowest score of a stale member, encoded
 * @high: the highest one
 * @pages: no detached page of a tree has a greater number
 * @cursor: field at which the sweep continues; borrowed
 * @again: there may be stale elements before @cursor
 */
struct redis_sweep {
	uint64_t due_ms;
	uint64_t low;
	uint64_t high;
	uint64_t pages;
	struct bytes cursor;
	bool again;
};

/**
 * struct redis_value - a value of a client's key
 * @type: type; REDIS_NONE: there is no such key
 * @expire_ms: when it ends, wall clock in milliseconds since 1970; 0: never
 * @packed: sorted set: it has no id and no other items
 * @long_names: hash, set: some fields may be abbreviated
 * @str: string: the bytes; packed sorted set: its page; list: its gaps; set: its rules. Borrowed
 * @id: collection: part of the keys of its elements
 * @count: collection: elements
 * @head: list: index of the first element; stream: number of entries
 * @skipped: list: the indexes in its gaps
 * @sweep: collection: see there
 */
struct redis_value {
	enum redis_type type;
	bool packed;
	bool long_names;
	uint64_t expire_ms;
	struct bytes str;
	struct redis_id id;
	uint64_t count;
	uint64_t head;
	uint64_t skipped;
	struct redis_sweep sweep;
};

/* More elements than any grid can store. */
#define REDIS_COUNT_MAX (UINT64_C(1) << 48)

/* Is it a collection whose elements are items of their own? */
static inline bool redis_has_elements(const struct redis_value *v)
{
	return v->type > REDIS_STRING && v->type != REDIS_UNKNOWN && !v->packed;
}

/* Is it the stored key of an element, or the start of a range of them? */
static inline bool redis_is_element(struct bytes key)
{
	return key.len >= REDIS_ELEM_PREFIX && key.data[0] == REDIS_HIDDEN &&
	       key.data[1] == REDIS_ELEM;
}

/* The item that hands the elements of a collection to garbage collection. */
void redis_garbage_mark(const struct redis_id *id, enum redis_type type,
			struct txn_side_write *out);

/* Can a collection have this length and these indexes? */
bool redis_collection_valid(const struct redis_value *v);

/* The index of the element at @position of a valid list. */
uint64_t redis_list_index(const struct redis_value *v, uint64_t position);
/* The number of its elements with a smaller index. */
uint64_t redis_list_position(const struct redis_value *v, uint64_t index);
/* The first index from @index on that is not one of its elements. */
uint64_t redis_list_run_end(const struct redis_value *v, uint64_t index);

static inline bool redis_list_has(const struct redis_value *v, uint64_t index)
{
	return redis_list_run_end(v, index) != index;
}

/* Has a deferred removal left the element with this field behind? */
bool redis_list_stale(const struct redis_value *v, struct bytes field);

/**
 * redis_value_decode() - read a value of the map
 * @raw: value
 * @v: result; borrows @raw
 *
 * A value without a header is a plain string. One with a header that this version
 * cannot read is of type REDIS_UNKNOWN, with no expiry and no elements.
 */
void redis_value_decode(struct bytes raw, struct redis_value *v);

/**
 * redis_value_len() - bytes of a value in the map
 * @v: value that exists
 *
 * Return: the number, which may be above DHT_VALUE_MAX.
 */
size_t redis_value_len(const struct redis_value *v);

/**
 * redis_value_encode() - write a value of the map
 * @v: value that exists
 * @out: redis_value_len() bytes
 */
void redis_value_encode(const struct redis_value *v, uint8_t *out);

/* Write only the type and expiry time. Return: REDIS_HEAD_LEN, or 0 for a plain string. */
size_t redis_header_encode(const struct redis_value *v, uint8_t *out);

/**
 * redis_type_name() - as TYPE says it
 * @type: type
 *
 * Return: static text.
 */
const char *redis_type_name(enum redis_type type);

/* Is it the stored key of a Redis value, in any database? */
static inline bool redis_is_key(struct bytes key)
{
	return key.len && key.data[0] != REDIS_HIDDEN && !dht_key_reserved(key);
}

/*
 * &txn_codec.decode for clients that know only strings. A collection gives -ENOSTR. A value of an unknown
 * format is left whole: up to release 0.4.0, libxos stored binary data without a header.
 */
[[nodiscard]] int redis_string_decode(struct bytes *value, uint64_t *expires_us);

/* All values that are not strings, and a few plain strings. */
extern const struct txn_spared redis_not_strings;

#endif
