// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/map.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/base/key_head.h>
#include <common/base/siphash.h>
#include <common/store/huge.h>
#include <common/store/store.h>

#define MAP_CAP_MIN 8
#define SLOTS_MIN   32
/* Size of the first slab of a map. Each further one has twice the size, up to a huge page. */
#define SLAB_MIN    ((size_t)4096)
/* Items in slabs have a multiple of this size. */
#define SLAB_GRAIN  ((size_t)32)
/* Memory above this size is not reused for another key. */
#define REUSED_MAX  ((STORE_FREE_LISTS - 4) * SLAB_GRAIN)

/* @size and @used include this header. */
struct store_slab {
	struct store_slab *next;
	size_t size;
	size_t used;
};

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

bool store_item_intact(const struct store_item *item)
{
	return crc32c(0, item->data, (size_t)item->key_len + item->value_len) == item->crc;
}

static struct store_slab *slab_add(struct store_map *map, size_t len)
{
	struct store_slab *last = map->slabs, *s;
	size_t size = !last ? SLAB_MIN : last->size < HUGE_PAGE / 2 ? 2 * last->size : HUGE_PAGE;
	/* A large item gets a slab of its own, and the current one stays in use. */
	bool own = len > size / 8;

	size = own ? sizeof(*s) + len : size;
	s = huge_alloc(size);
	if (!s)
		return NULL;
	huge_advise(s, size);
	*s = (struct store_slab){ .size = size, .used = sizeof(*s) };
	s->next = own && last ? last->next : last;
	*(own && last ? &last->next : &map->slabs) = s;
	return s;
}

/* Return: NULL for a size that is not reused. */
static struct store_item **free_list(struct store_map *map, size_t len)
{
	return len / SLAB_GRAIN < STORE_FREE_LISTS ? &map->free[len / SLAB_GRAIN] : NULL;
}

static struct store_item *slab_take(struct store_map *map, size_t len)
{
	struct store_item **list = free_list(map, len), *item = list ? *list : NULL;
	struct store_slab *s = map->slabs;

	if (item) {
		memcpy(list, (void *)item, sizeof(*list));
		return item;
	}
	if (!s || len > s->size - s->used)
		s = slab_add(map, len);
	if (!s)
		return NULL;
	s->used += len;
	map->bytes += len - sizeof(*item);
	return (struct store_item *)((uint8_t *)s + s->used - len);
}

static void slab_return(struct store_map *map, struct store_item *item)
{
	struct store_item **list = free_list(map, sizeof(*item) + item->key_len + item->room);

	if (!list)
		return;
	memcpy((void *)item, list, sizeof(*list));
	*list = item;
}

struct store_item *store_map_item(struct store_map *map, struct bytes key, size_t room)
{
	size_t len = (sizeof(struct store_item) + key.len + room + SLAB_GRAIN - 1) & -SLAB_GRAIN;
	struct store_item *item = slab_take(map, len);

	if (!item)
		return NULL;
	*item = (struct store_item){ .key_len = (uint32_t)key.len,
				     .room = (uint32_t)(len - sizeof(*item) - key.len) };
	if (key.len)
		memcpy(item->data, key.data, key.len);
	return item;
}

/* Small overflows are exchanged at each write, which keeps the few that are in use in the CPU cache. */
int store_map_overflow(struct store_map *map, const struct store_item *item, size_t len, bool reuse,
		       struct store_item **overflow)
{
	const struct store_item *have = reuse ? item->overflow : NULL;

	*overflow = NULL;
	if (len <= item->room || (have && len <= have->room && have->room > REUSED_MAX))
		return 0;
	/* A value that has grown is likely to grow again. */
	*overflow = store_map_item(map, bytes_of(NULL, 0), len > REUSED_MAX ? len + len / 8 : len);
	return *overflow ? 0 : -ENOMEM;
}

void store_map_rewrite(struct store_map *map, struct store_item *item, struct store_item *overflow,
		       struct bytes value, bool del)
{
	if (overflow || (item->overflow && item->overflow->room <= REUSED_MAX)) {
		if (item->overflow)
			slab_return(map, item->overflow);
		item->overflow = overflow;
	}
	item->value_len = del ? 0 : (uint32_t)value.len;
	item->del = del;
	xassert(item->value_len <= item->room ||
		(item->overflow && item->value_len <= item->overflow->room));
	if (item->value_len)
		memcpy((void *)(uintptr_t)store_item_value(item).data, value.data, item->value_len);
}

size_t store_map_room(size_t len, size_t later)
{
	return later && later < len && len <= REUSED_MAX ? later : len;
}

/* --- order ------------------------------------------------------------------------- */

/* Four bytes of @key from @at on, padded with zeros. If two heads differ, they order their keys. */
static uint32_t head_of(struct bytes key, size_t at)
{
	uint32_t head = 0;

	if (at + 4 <= key.len)
		return be32_load(key.data + at);
	for (size_t i = at; i < at + 4; i++)
		head = head << 8 | (i < key.len ? key.data[i] : 0);
	return head;
}

static uint32_t common_len(struct bytes a, struct bytes b, uint32_t most)
{
	uint32_t n = 0;

	while (n < most && n < a.len && n < b.len && a.data[n] == b.data[n])
		n++;
	return n;
}

static void block_reindex(struct store_block *b)
{
	b->prefix = common_len(store_item_key(b->v[0]), store_item_key(b->v[b->n - 1]), UINT32_MAX);
	for (uint32_t i = 0; i < b->n; i++)
		b->head[i] = head_of(store_item_key(b->v[i]), b->prefix);
}

static bool block_shares(const struct store_block *b, struct bytes key)
{
	return bytes_has_prefix(key, bytes_of(b->v[0]->data, b->prefix));
}

/* Index of the first item of a block whose key is not before @key. */
static size_t block_find(const struct store_block *b, struct bytes key)
{
	uint32_t head = head_of(key, b->prefix);
	size_t lo = 0, hi = b->n;

	if (!block_shares(b, key))
		return bytes_cmp(key, store_item_key(b->v[0])) < 0 ? 0 : b->n;
	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;

		if (b->head[mid] != head ? b->head[mid] < head :
					   bytes_cmp(store_item_key(b->v[mid]), key) < 0)
			lo = mid + 1;
		else
			hi = mid;
	}
	return lo;
}

/* The first item of a block has changed. */
static void fence_update(struct store_fence *f)
{
	key_head_set(f->first, STORE_FENCE_WORDS, store_item_key(f->block->v[0]));
}

static bool fence_after(const struct store_fence *f, const uint64_t *words, struct bytes key)
{
	int order = key_head_cmp(f->first, words, STORE_FENCE_WORDS);

	return order ? order > 0 : bytes_cmp(store_item_key(f->block->v[0]), key) > 0;
}

/* Index of the last block that does not begin behind @key; 0 when all do, or there is none. */
static size_t map_block(const struct store_map *map, struct bytes key)
{
	uint64_t words[STORE_FENCE_WORDS];
	size_t lo = 0, hi = map->blocks;

	key_head_set(words, STORE_FENCE_WORDS, key);
	while (hi - lo > 1) {
		size_t mid = lo + (hi - lo) / 2;

		if (fence_after(&map->v[mid], words, key))
			hi = mid;
		else
			lo = mid;
	}
	return lo;
}

struct store_place store_map_find(const struct store_map *map, struct bytes key, bool *found)
{
	struct store_place p = { .block = map_block(map, key) };
	const struct store_item *item;

	if (p.block < map->blocks) {
		p.at = block_find(map->v[p.block].block, key);
		if (p.at == map->v[p.block].block->n)
			p = (struct store_place){ .block = p.block + 1 };
	}
	if (found) {
		item = store_map_at(map, p);
		*found = item && bytes_eq(store_item_key(item), key);
	}
	return p;
}

/* --- index ------------------------------------------------------------------------- */

uint32_t store_map_hash(const struct store_map *map, struct bytes key)
{
	return (uint32_t)siphash13(map->hash_key, key.data, key.len);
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
	struct store_slot *index;

	while (slots < 2 * n)
		slots *= 2;
	if (slots == map->slots)
		return 0;
	if (!map->hash_key[0] &&
	    getrandom(map->hash_key, sizeof(map->hash_key), 0) != sizeof(map->hash_key))
		return -ENOMEM;
	index = huge_alloc(slots * sizeof(*index));
	if (!index)
		return -ENOMEM;
	huge_advise(index, slots * sizeof(*index));
	for (size_t i = 0; i < map->slots; i++) {
		size_t at = map->index[i].hash & (slots - 1);

		if (!map->index[i].item)
			continue;
		while (index[at].item)
			at = (at + 1) & (slots - 1);
		index[at] = map->index[i];
	}
	huge_free(map->index, map->slots * sizeof(*map->index));
	map->index = index;
	map->slots = slots;
	return 0;
}

struct store_item *store_map_get_hashed(const struct store_map *map, struct bytes key,
					uint32_t hash)
{
	return map->n ? slot_of(map, key, hash)->item : NULL;
}

void store_map_prefetch_slot(const struct store_map *map, uint32_t hash)
{
	if (map->n)
		__builtin_prefetch(&map->index[hash & (map->slots - 1)]);
}

bool store_map_prefetch_item(const struct store_map *map, uint32_t hash)
{
	for (size_t at = hash; map->n && map->index[at & (map->slots - 1)].item; at++) {
		const struct store_slot *s = &map->index[at & (map->slots - 1)];

		if (s->hash != hash)
			continue;
		prefetch_range(s->item, STORE_RECORD_TYPICAL);
		return true;
	}
	return false;
}

struct store_item *store_map_get(struct store_map *map, struct bytes key)
{
	return map->n ? slot_of(map, key, store_map_hash(map, key))->item : NULL;
}

/* --- changes ------------------------------------------------------------------------- */

/* In the worst case each insertion meets another block that is full. */
int store_map_reserve(struct store_map *map, size_t n)
{
	size_t most = map->blocks + n / (STORE_BLOCK_ITEMS / 2) + 1;
	size_t want = n < most ? n : most;
	size_t cap = map->cap ? map->cap : MAP_CAP_MIN;
	struct store_fence *v;
	struct store_block *b;

	if (n <= map->spares && n <= map->cap - map->blocks && 2 * (map->n + n) <= map->slots)
		return 0;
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
	map->v[at].block = b;
	map->blocks++;
	return b;
}

/* The block is full: cut it in two. What comes in order leaves full ones behind. */
static void block_split(struct store_map *map, size_t at, size_t cut)
{
	struct store_block *b = map->v[at].block, *next;

	if (at + 1 < map->blocks || cut < b->n)
		cut = STORE_BLOCK_ITEMS / 2;
	next = block_add(map, at + 1);
	next->n = b->n - (uint32_t)cut;
	memcpy(next->v, b->v + cut, next->n * sizeof(*b->v));
	b->n = (uint32_t)cut;
	block_reindex(b);
	if (!next->n)
		return;
	block_reindex(next);
	fence_update(&map->v[at + 1]);
}

static void block_insert(struct store_fence *f, size_t at, struct store_item *item)
{
	struct store_block *b = f->block;
	bool shares = b->n && block_shares(b, store_item_key(item));

	memmove(b->v + at + 1, b->v + at, (b->n - at) * sizeof(*b->v));
	memmove(b->head + at + 1, b->head + at, (b->n - at) * sizeof(*b->head));
	b->v[at] = item;
	b->n++;
	if (shares)
		b->head[at] = head_of(store_item_key(item), b->prefix);
	else
		block_reindex(b);
	if (!at)
		fence_update(f);
}

/* Items in slabs have no references, and are counted when they are made. */
static void item_hold(struct store_map *map, struct store_item *item)
{
	if (map->slabs)
		return;
	store_item_get(item);
	map->bytes += (uint64_t)item->key_len + item->room;
}

static void item_release(struct store_map *map, struct store_item *item)
{
	if (map->slabs) {
		slab_return(map, item);
		return;
	}
	map->bytes -= (uint64_t)item->key_len + item->room;
	store_item_put(item);
}

/* An item with the same key is there already. */
static void item_replace(struct store_map *map, struct store_slot *slot, struct store_item *item)
{
	struct store_place p = store_map_find(map, store_item_key(item), NULL);
	struct store_item *old = slot->item;

	xassert(store_map_at(map, p) == old);
	map->v[p.block].block->v[p.at] = slot->item = item;
	item_release(map, old);
}

void store_map_set_hashed(struct store_map *map, struct store_item *item, uint32_t hash)
{
	struct store_slot *slot = slot_of(map, store_item_key(item), hash);
	size_t block, at = 0;
	struct store_block *b;

	item_hold(map, item);
	if (slot->item) {
		item_replace(map, slot, item);
		return;
	}
	*slot = (struct store_slot){ item, hash };
	block = map_block(map, store_item_key(item));
	b = block < map->blocks ? map->v[block].block : block_add(map, 0);
	if (b->n)
		at = block_find(b, store_item_key(item));
	if (b->n == STORE_BLOCK_ITEMS) {
		block_split(map, block, at);
		if (at >= b->n) {
			at -= b->n;
			block++;
		}
	}
	block_insert(&map->v[block], at, item);
	map->n++;
}

void store_map_set(struct store_map *map, struct store_item *item)
{
	store_map_set_hashed(map, item, store_map_hash(map, store_item_key(item)));
}

void store_map_remove(struct store_map *map, struct store_place at)
{
	struct store_item *item = store_map_at(map, at);
	struct store_block *b;

	xassert(item);
	slot_free(map,
		  slot_of(map, store_item_key(item), store_map_hash(map, store_item_key(item))));
	item_release(map, item);
	map->n--;
	b = map->v[at.block].block;
	b->n--;
	memmove(b->v + at.at, b->v + at.at + 1, (b->n - at.at) * sizeof(*b->v));
	memmove(b->head + at.at, b->head + at.at + 1, (b->n - at.at) * sizeof(*b->head));
	if (b->n && !at.at)
		fence_update(&map->v[at.block]);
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
		b = map->v[i].block;
		for (uint32_t k = 0; k < b->n && !map->slabs; k++)
			store_item_put(b->v[k]);
		free(b);
	}
	while (map->spare) {
		b = map->spare;
		map->spare = b->next;
		free(b);
	}
	while (map->slabs) {
		struct store_slab *s = map->slabs;

		map->slabs = s->next;
		huge_free(s, s->size);
	}
	free(map->v);
	huge_free(map->index, map->slots * sizeof(*map->index));
	*map = (struct store_map){ 0 };
}
