// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/map.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/base/siphash.h>

#define MAP_CAP_MIN 8
#define SLOTS_MIN   32
/* So much of an item's memory may be unused: a vote and its decision differ by less, when values are short. */
#define ROOM_SPARE  256

struct store_item *store_item_alloc(struct bytes key, struct bytes value, bool del, uint64_t seq)
{
	size_t value_len = del ? 0 : value.len;
	struct store_item *item;

	item = malloc(sizeof(*item) + key.len + value_len);
	if (!item)
		return NULL;
	*item = (struct store_item){
		.refs = 1,
		.key_len = (uint32_t)key.len,
		.value_len = (uint32_t)value_len,
		.room = (uint32_t)value_len,
		.del = del,
		.seq = seq,
	};
	if (key.len)
		memcpy(item->data, key.data, key.len);
	if (value_len)
		memcpy(item->data + key.len, value.data, value_len);
	item->crc = crc32c(0, item->data, key.len + value_len);
	return item;
}

struct store_item *store_item_get(struct store_item *item)
{
	xassert(item->refs && item->refs < UINT32_MAX);
	item->refs++;
	return item;
}

void store_item_put(struct store_item *item)
{
	if (!item)
		return;
	xassert(item->refs);
	if (!--item->refs)
		free(item);
}

void store_item_rewrite(struct store_item *item, struct bytes value, bool del)
{
	item->value_len = del ? 0 : (uint32_t)value.len;
	item->del = del;
	xassert(item->refs == 1 && item->value_len <= item->room);
	if (item->value_len)
		memcpy(item->data + item->key_len, value.data, item->value_len);
}

bool store_item_intact(const struct store_item *item)
{
	return crc32c(0, item->data, (size_t)item->key_len + item->value_len) == item->crc;
}

/* Index of the first item of a block whose key is not before @key. */
static size_t block_find(const struct store_block *b, struct bytes key)
{
	size_t lo = 0, hi = b->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;

		if (bytes_cmp(store_item_key(b->v[mid]), key) < 0)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

/* Index of the last block that does not begin behind @key; 0 when all do, or there is none. */
static size_t map_block(const struct store_map *map, struct bytes key)
{
	size_t lo = 0, hi = map->blocks;

	while (hi - lo > 1) {
		size_t mid = lo + (hi - lo) / 2;

		if (bytes_cmp(store_item_key(map->v[mid]->v[0]), key) <= 0)
			lo = mid;
		else
			hi = mid;
	}
	return lo;
}

struct store_place store_map_find(const struct store_map *map, struct bytes key, bool *found)
{
	struct store_place p = { .block = map_block(map, key) };
	const struct store_item *item;

	if (p.block < map->blocks) {
		p.at = block_find(map->v[p.block], key);
		if (p.at == map->v[p.block]->n)
			p = (struct store_place){ .block = p.block + 1 };
	}
	if (found) {
		item = store_map_at(map, p);
		*found = item && bytes_eq(store_item_key(item), key);
	}
	return p;
}

/* --- index ------------------------------------------------------------------------- */

static uint32_t hash_of(const struct store_map *map, struct bytes key)
{
	return (uint32_t)siphash(map->hash_key, key.data, key.len);
}

/* The slot of the item with this key, or the free one that it would get. */
static struct store_slot *slot_of(const struct store_map *map, struct bytes key, uint32_t hash)
{
	size_t at = hash & (map->slots - 1);

	for (;; at = (at + 1) & (map->slots - 1)) {
		struct store_slot *s = &map->index[at];

		if (!s->item || (s->hash == hash && bytes_eq(store_item_key(s->item), key)))
			return s;
	}
}

/* Who lies behind the slot, and could not have it, moves up: a search ends at the first free one. */
static void slot_free(struct store_map *map, struct store_slot *s)
{
	size_t mask = map->slots - 1, hole = (size_t)(s - map->index);

	for (size_t at = (hole + 1) & mask; map->index[at].item; at = (at + 1) & mask) {
		size_t way = (at - map->index[at].hash) & mask;

		if (way < ((at - hole) & mask))
			continue;
		map->index[hole] = map->index[at];
		hole = at;
	}
	map->index[hole].item = NULL;
}

static int index_reserve(struct store_map *map, size_t n)
{
	size_t slots = map->slots ? map->slots : SLOTS_MIN;
	struct store_map more = { 0 };

	while (slots < 2 * n)
		slots *= 2;
	if (slots == map->slots)
		return 0;
	if (!map->slots &&
	    getrandom(map->hash_key, sizeof(map->hash_key), 0) != sizeof(map->hash_key))
		return -ENOMEM;
	more.index = calloc(slots, sizeof(*more.index));
	if (!more.index)
		return -ENOMEM;
	more.slots = slots;
	for (size_t i = 0; i < map->slots; i++) {
		struct store_slot *s = &map->index[i];

		if (s->item)
			*slot_of(&more, store_item_key(s->item), s->hash) = *s;
	}
	free(map->index);
	map->index = more.index;
	map->slots = slots;
	return 0;
}

struct store_item *store_map_get(struct store_map *map, struct bytes key)
{
	map->got = map->n ? slot_of(map, key, hash_of(map, key))->item : NULL;
	return map->got;
}

struct store_item *store_map_fits(const struct store_map *map, struct bytes key, size_t len)
{
	struct store_item *item = map->got;

	if (!item || !bytes_eq(store_item_key(item), key))
		return NULL;
	return len <= item->room && item->room - len <= ROOM_SPARE ? item : NULL;
}

/* --- changes ------------------------------------------------------------------------- */

/* In the worst case each insertion meets another block that is full. */
int store_map_reserve(struct store_map *map, size_t n)
{
	size_t most = map->blocks + n / (STORE_BLOCK_ITEMS / 2) + 1;
	size_t want = n < most ? n : most;
	size_t cap = map->cap ? map->cap : MAP_CAP_MIN;
	struct store_block **v, *b;

	while (cap - map->blocks < want)
		cap *= 2;
	if (cap != map->cap) {
		v = realloc(map->v, cap * sizeof(*v));
		if (!v)
			return -ENOMEM;
		map->v = v;
		map->cap = cap;
	}
	for (; map->spares < want; map->spares++) {
		b = malloc(sizeof(*b));
		if (!b)
			return -ENOMEM;
		b->n = 0;
		b->next = map->spare;
		map->spare = b;
	}
	return index_reserve(map, map->n + n);
}

/* Put an empty block in at an index. */
static struct store_block *block_add(struct store_map *map, size_t at)
{
	struct store_block *b = map->spare;

	xassert(b && map->blocks < map->cap);
	map->spare = b->next;
	map->spares--;
	b->n = 0;
	memmove(map->v + at + 1, map->v + at, (map->blocks - at) * sizeof(*map->v));
	map->v[at] = b;
	map->blocks++;
	return b;
}

/* The block is full: cut it in two. What comes in order leaves full ones behind. */
static void block_split(struct store_map *map, size_t at, size_t cut)
{
	struct store_block *b = map->v[at], *next;

	if (at + 1 < map->blocks || cut < b->n)
		cut = STORE_BLOCK_ITEMS / 2;
	next = block_add(map, at + 1);
	next->n = b->n - (uint32_t)cut;
	memcpy(next->v, b->v + cut, next->n * sizeof(*b->v));
	b->n = (uint32_t)cut;
}

static uint64_t item_bytes(const struct store_item *item)
{
	return (uint64_t)item->key_len + item->room;
}

/* An item with the same key is there already. */
static void item_replace(struct store_map *map, struct store_slot *slot, struct store_item *item)
{
	struct store_place p = store_map_find(map, store_item_key(item), NULL);
	struct store_item *old = slot->item;

	xassert(store_map_at(map, p) == old);
	map->v[p.block]->v[p.at] = slot->item = item;
	map->bytes -= item_bytes(old);
	store_item_put(old);
}

void store_map_set(struct store_map *map, struct store_item *item)
{
	uint32_t hash = hash_of(map, store_item_key(item));
	struct store_slot *slot = slot_of(map, store_item_key(item), hash);
	size_t block, at = 0;
	struct store_block *b;

	store_item_get(item);
	map->bytes += item_bytes(item);
	map->got = item;
	if (slot->item) {
		item_replace(map, slot, item);
		return;
	}
	*slot = (struct store_slot){ item, hash };
	block = map_block(map, store_item_key(item));
	b = block < map->blocks ? map->v[block] : block_add(map, 0);
	if (b->n)
		at = block_find(b, store_item_key(item));
	if (b->n == STORE_BLOCK_ITEMS) {
		block_split(map, block, at);
		if (at >= b->n) {
			at -= b->n;
			b = map->v[block + 1];
		}
	}
	memmove(b->v + at + 1, b->v + at, (b->n - at) * sizeof(*b->v));
	b->v[at] = item;
	b->n++;
	map->n++;
}

void store_map_remove(struct store_map *map, struct store_place at)
{
	struct store_item *item = store_map_at(map, at);
	struct store_block *b;

	xassert(item);
	slot_free(map, slot_of(map, store_item_key(item), hash_of(map, store_item_key(item))));
	map->got = NULL;
	map->bytes -= item_bytes(item);
	store_item_put(item);
	map->n--;
	b = map->v[at.block];
	b->n--;
	memmove(b->v + at.at, b->v + at.at + 1, (b->n - at.at) * sizeof(*b->v));
	if (b->n)
		return;
	free(b);
	map->blocks--;
	memmove(map->v + at.block, map->v + at.block + 1,
		(map->blocks - at.block) * sizeof(*map->v));
}

int store_map_copy(struct store_map *map, const struct store_map *from)
{
	struct store_place p = { 0 };
	struct store_item *item;

	xassert(!map->n);
	for (; (item = store_map_at(from, p)); store_map_next(from, &p)) {
		if (store_map_reserve(map, 1))
			return -ENOMEM;
		store_map_set(map, item);
	}
	return 0;
}

void store_map_clear(struct store_map *map)
{
	struct store_block *b;

	for (size_t i = 0; i < map->blocks; i++) {
		b = map->v[i];
		for (uint32_t k = 0; k < b->n; k++)
			store_item_put(b->v[k]);
		free(b);
	}
	while (map->spare) {
		b = map->spare;
		map->spare = b->next;
		free(b);
	}
	free(map->v);
	free(map->index);
	*map = (struct store_map){ 0 };
}
