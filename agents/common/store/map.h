/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Ordered map of byte strings: counted items in sorted blocks, and a sorted array of
 * the blocks, so that an insertion moves little however many items there are. The
 * in-memory store is two of them, the journal too, and the SQLite store keeps what is not yet
 * committed in one. Not thread-safe: references are taken and dropped on one thread.
 */
#ifndef _XOS_STORE_MAP_H
#define _XOS_STORE_MAP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <common/base/bytes.h>

/**
 * struct store_item - one key and what was written to it; constant but for @refs and store_map_rewrite()
 * @refs: holders
 * @key_len: bytes of the key, first in @data
 * @value_len: bytes of the value, after the key
 * @room: bytes that a value may have there; a longer one is in @overflow
 * @crc: CRC-32C of @data as it was allocated
 * @memo: instead, in an item from store_map_item(): see struct store_read
 * @del: the key was removed, there is no value
 * @seq: number of the batch that wrote it
 * @overflow: instead, in an item from store_map_item(): an item without a key, or NULL
 * @data: key, then value
 */
struct store_item {
	uint32_t refs;
	uint32_t key_len;
	uint32_t value_len;
	uint32_t room;
	union {
		uint32_t crc;
		uint32_t memo;
	};
	bool del;
	union {
		uint64_t seq;
		struct store_item *overflow;
	};
	uint8_t data[];
};

/**
 * store_item_alloc() - make an item with one reference
 * @key: key, copied
 * @value: value, copied; empty when @del
 * @del: a removal
 * @seq: number of the batch
 *
 * Return: the item, or NULL without memory.
 */
struct store_item *store_item_alloc(struct bytes key, struct bytes value, bool del, uint64_t seq);

/**
 * store_item_get() - take a reference
 * @item: item
 *
 * Return: @item.
 */
struct store_item *store_item_get(struct store_item *item);

/**
 * store_item_put() - drop a reference, the last one frees
 * @item: item; NULL is ignored
 */
void store_item_put(struct store_item *item);

/**
 * store_item_intact() - does the checksum still match
 * @item: item
 *
 * Return: true when it does.
 */
bool store_item_intact(const struct store_item *item);

static inline struct bytes store_item_key(const struct store_item *item)
{
	return bytes_of(item->data, item->key_len);
}

static inline struct bytes store_item_value(const struct store_item *item)
{
	return bytes_of(item->value_len > item->room ? item->overflow->data :
						       item->data + item->key_len,
			item->value_len);
}

/* Items of a block. */
#define STORE_BLOCK_ITEMS 64

/**
 * struct store_block - some items that follow each other
 * @n: how many, never 0 in a map
 * @prefix: all its keys agree in this many bytes
 * @next: in the list of spare ones
 * @head: the next four bytes of each key, so that a search reads few items
 * @v: items in order
 */
struct store_block {
	uint32_t n;
	uint32_t prefix;
	struct store_block *next;
	uint32_t head[STORE_BLOCK_ITEMS];
	struct store_item *v[STORE_BLOCK_ITEMS];
};

#define STORE_FENCE_WORDS 7
#define STORE_FREE_LISTS  128

/**
 * struct store_fence - a block in the array of blocks
 * @first: start of its first key, padded with zeros, as big-endian numbers
 * @block: the block
 */
struct store_fence {
	uint64_t first[STORE_FENCE_WORDS];
	struct store_block *block;
};

/**
 * struct store_place - a place in a map; good until the map is changed
 * @block: index of the block
 * @at: index in the block
 */
struct store_place {
	size_t block;
	size_t at;
};

/**
 * struct store_slot - an item in the index of a map
 * @item: NULL: the slot is free
 * @hash: of its key
 */
struct store_slot {
	struct store_item *item;
	uint32_t hash;
};

/**
 * struct store_map - items in order of their keys
 * @v: blocks in order
 * @blocks: how many
 * @cap: room in @v
 * @spare: blocks for the next insertions
 * @spares: how many
 * @n: items
 * @bytes: keys and room for values of all items
 * @index: all items by the hash of their keys, for store_map_get(): open addressing, at most half full
 * @slots: of @index, a power of two or 0
 * @hash_key: random, as others choose the keys
 * @slabs: memory of the items from store_map_item(), the newest first
 * @free: such items that are no longer used, by size, for reuse
 */
struct store_map {
	struct store_fence *v;
	size_t blocks;
	size_t cap;
	struct store_block *spare;
	size_t spares;
	size_t n;
	uint64_t bytes;
	struct store_slot *index;
	size_t slots;
	uint64_t hash_key[2];
	struct store_slab *slabs;
	struct store_item *free[STORE_FREE_LISTS];
};

/**
 * store_map_find() - place of a key
 * @map: map
 * @key: key
 * @found: set to whether the item at that place has this key; may be NULL
 *
 * Return: the place of the first item whose key is not before @key, or the end.
 */
struct store_place store_map_find(const struct store_map *map, struct bytes key, bool *found);

/**
 * store_map_get() - the item with a key
 * @map: map
 * @key: key
 *
 * Return: the item, borrowed, or NULL.
 */
struct store_item *store_map_get(struct store_map *map, struct bytes key);

/**
 * store_map_at() - the item at a place
 * @map: map
 * @p: place
 *
 * Return: the item, borrowed; NULL at the end.
 */
static inline struct store_item *store_map_at(const struct store_map *map, struct store_place p)
{
	return p.block < map->blocks ? map->v[p.block].block->v[p.at] : NULL;
}

/**
 * store_map_next() - go on to the next place
 * @map: map
 * @p: place, not the end
 */
static inline void store_map_next(const struct store_map *map, struct store_place *p)
{
	if (++p->at == map->v[p->block].block->n)
		*p = (struct store_place){ .block = p->block + 1 };
}

/**
 * store_map_reserve() - make sure that the next insertions need no memory
 * @map: map
 * @n: insertions
 *
 * Return: 0 or -ENOMEM.
 */
int store_map_reserve(struct store_map *map, size_t n);

/**
 * store_map_set() - put an item in, in place of one with the same key
 * @map: map with room reserved
 * @item: the map takes a reference of its own
 */
void store_map_set(struct store_map *map, struct store_item *item);

/* The same with a known hash. Maps with the same @hash_key have the same hashes. */
uint32_t store_map_hash(const struct store_map *map, struct bytes key);
struct store_item *store_map_get_hashed(const struct store_map *map, struct bytes key,
					uint32_t hash);
void store_map_set_hashed(struct store_map *map, struct store_item *item, uint32_t hash);

/* The two steps of a lookup, as hints to the CPU. Return: true if the map seems to have the key. */
void store_map_prefetch_slot(const struct store_map *map, uint32_t hash);
bool store_map_prefetch_item(const struct store_map *map, uint32_t hash);

/**
 * store_map_item() - make an item without a value in memory that lasts until the map is cleared
 * @map: a map that has no other items, and shares none
 * @key: key, copied
 * @room: bytes of the longest value that needs no overflow
 *
 * Return: the item, or NULL without memory. Its memory counts in @map->bytes from then on.
 */
struct store_item *store_map_item(struct store_map *map, struct bytes key, size_t room);

/* The room for a value of @len bytes that is soon replaced by one of @later bytes (0: unknown). */
size_t store_map_room(size_t len, size_t later);

/**
 * store_map_overflow() - get the memory for a value of an item from store_map_item()
 * @map: map
 * @item: item
 * @len: bytes of the value
 * @reuse: the item is not rewritten meanwhile, so its present overflow may serve
 * @overflow: result: for store_map_rewrite(); NULL if the item has enough
 *
 * Return: 0 or -ENOMEM.
 */
int store_map_overflow(struct store_map *map, const struct store_item *item, size_t len, bool reuse,
		       struct store_item **overflow);

/* Give such an item another value. The item keeps its address, and its checksum is not updated. */
void store_map_rewrite(struct store_map *map, struct store_item *item, struct store_item *overflow,
		       struct bytes value, bool del);

/**
 * store_map_remove() - take the item at a place out
 * @map: map
 * @at: place, not the end
 */
void store_map_remove(struct store_map *map, struct store_place at);

/**
 * store_map_copy() - make an empty map the same as another one; items are shared
 * @map: empty map
 * @from: map
 *
 * Return: 0 or -ENOMEM.
 */
int store_map_copy(struct store_map *map, const struct store_map *from);

/**
 * store_map_clear() - drop everything, memory included
 * @map: map
 */
void store_map_clear(struct store_map *map);

#endif
