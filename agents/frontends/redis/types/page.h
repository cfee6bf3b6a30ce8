/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The format of a page of a tree (tree.h), and changes to one page.
 *
 * The entry of a leaf in its parent may hold *pending* keys, in the form of entries without values.
 * The leaf then has the keys that are either in its page or pending, but not in both.
 */
#ifndef _XOS_REDIS_TYPES_PAGE_H
#define _XOS_REDIS_TYPES_PAGE_H

#include <frontends/redis/types/types.h>

/* The level (1 byte; 0: leaf) and, in the root, the last page number in use (8 bytes). */
#define PAGE_HEAD  9
/* The value of an entry of an inner page starts with the child's page number and its count. */
#define CHILD_LEN  16
#define VARINT_MAX 5

/* A page, and the offset of an entry in it. */
struct step {
	struct item *page;
	size_t at;
};

/* A position in a leaf: the rest of its page, and the rest of its pending keys. */
struct leaf {
	struct bytes stored;
	struct bytes pending;
};

static inline bool varint_load(struct bytes page, size_t *at, size_t *n)
{
	*n = 0;
	for (unsigned int i = 0; i < VARINT_MAX && *at < page.len; i++) {
		uint8_t byte = page.data[(*at)++];

		*n |= (size_t)(byte & 0x7f) << (7 * i);
		if (byte < 0x80)
			return true;
	}
	return false;
}

static inline unsigned int level_of(const struct item *page)
{
	return page->now.data[0];
}

/* Read the entry at *@at and advance. Return: false at the end, or if it is malformed. */
static inline bool entry_load(struct bytes data, size_t *at, size_t value_min, struct entry *e)
{
	size_t pos = *at, key, value;

	if (!varint_load(data, &pos, &key) || !varint_load(data, &pos, &value) ||
	    key + value > data.len - pos || value < value_min)
		return false;
	e->key = bytes_of(data.data + pos, key);
	e->value = bytes_of(data.data + pos + key, value);
	*at = pos + key + value;
	return true;
}

static inline bool entry_next(const struct item *page, size_t *at, struct entry *e)
{
	return entry_load(page->now, at, level_of(page) ? CHILD_LEN : 0, e);
}

static inline uint64_t child_number(const struct entry *e)
{
	return be64_load(e->value.data);
}

static inline struct bytes child_pending(const struct entry *e)
{
	return bytes_from(e->value, CHILD_LEN);
}

static inline uint64_t entry_count(const struct item *page, const struct entry *e)
{
	return level_of(page) ? be64_load(e->value.data + 8) : 1;
}

static inline struct leaf leaf_of(const struct item *page, struct bytes pending)
{
	return (struct leaf){ bytes_from(page->now, PAGE_HEAD), pending };
}

/* Read the next entry. Return: false at the end; a malformed leaf then has a rest. */
bool leaf_next(struct leaf *l, struct entry *e);
/* Return: false if there are fewer than @n entries. */
bool leaf_skip(struct leaf *l, uint64_t n);

uint64_t page_count(const struct item *page);
/* Encode an entry, which takes at most 2 * VARINT_MAX bytes more than its parts. Return: its end. */
uint8_t *entry_store(uint8_t *to, struct entry e);

/* These fail without memory. Bytes that they are given must not lie in the page. */

/* Replace @cut bytes at @at with a gap of @len bytes. Return: the gap, or NULL. */
uint8_t *page_splice(struct coll *k, struct item *page, size_t at, size_t cut, size_t len);
/* Replace @cut bytes at @at with an entry. */
bool entry_write(struct coll *k, struct item *page, size_t at, size_t cut, struct entry e);
bool child_insert(struct coll *k, struct step where, struct bytes key, uint64_t number,
		  uint64_t count);
/* Add to the count of the child at @where, and advance past it. */
bool child_adjust(struct coll *k, struct step *where, int64_t by);
/* Replace @cut bytes at offset @at of the pending keys of the child at @where. */
bool pending_splice(struct coll *k, struct step where, size_t at, size_t cut, struct bytes with);

#endif
