// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/cache.h>

#include <errno.h>
#include <stdlib.h>

#include <common/base/crc32c.h>
#include <common/store/huge.h>

/* Slots of a bucket of the index. Colliding keys evict each other, so the hash needs no secret. */
#define WAYS		 8
/* Bytes of the buffer for each bucket. */
#define BYTES_PER_BUCKET 512
/* A slot is the position of an entry, shifted past a tag of this many bits of the hash. */
#define TAG_BITS	 8
/* struct entry.value_len of a key that does not exist. */
#define ABSENT		 UINT16_MAX

struct entry {
	uint16_t key_len;
	uint16_t value_len;
	uint8_t data[];
};

#define ENTRY_MAX (sizeof(struct entry) + STORE_KEY_MAX + STORE_CACHE_VALUE_MAX)

/*
 * Positions count the bytes ever appended. An entry is intact while @head is at most @size past
 * it. @head starts above @size, so a zeroed slot is not intact. @lap is the position at which it last
 * wrapped around, which saves a division for each lookup.
 */
struct store_cache {
	struct store store;
	struct store *base;
	uint8_t *buffer;
	size_t size;
	uint64_t head;
	uint64_t lap;
	uint64_t (*bucket)[WAYS];
	size_t bucket_n;
	bool huge;
	struct store_cache_counters stats;
};

/* The slot of a key and its entry, or else the slot to reuse and NULL. */
struct place {
	uint64_t *slot;
	struct entry *entry;
	uint8_t tag;
};

static struct store_cache *cache_of(struct store *store)
{
	return caa_container_of(store, struct store_cache, store);
}

static struct entry *entry_at(const struct store_cache *c, uint64_t position)
{
	return (struct entry *)(c->buffer +
				(position - c->lap + (position < c->lap ? c->size : 0)));
}

/* The high bits of a hash select the bucket, and the low ones are the tag. */
static uint64_t *bucket_of(const struct store_cache *c, uint32_t hash)
{
	return c->bucket[(uint64_t)hash * c->bucket_n >> 32];
}

static bool slot_matches(const struct store_cache *c, uint64_t slot, uint32_t hash)
{
	return (uint8_t)slot == (uint8_t)hash && c->head - (slot >> TAG_BITS) <= c->size;
}

static struct place find(const struct store_cache *c, struct bytes key)
{
	uint32_t hash = crc32c(0, key.data, key.len);
	uint64_t *slot = bucket_of(c, hash);
	struct place p = { .slot = slot, .tag = (uint8_t)hash };

	for (uint32_t i = 0; i < WAYS; i++) {
		struct entry *e;

		if (slot[i] < *p.slot)
			p.slot = &slot[i];
		if (!slot_matches(c, slot[i], hash))
			continue;
		e = entry_at(c, slot[i] >> TAG_BITS);
		if (bytes_eq(bytes_of(e->data, e->key_len), key))
			return (struct place){ &slot[i], e, p.tag };
	}
	return p;
}

static struct entry *append(struct store_cache *c, const struct place *p, struct bytes key,
			    size_t value_len)
{
	size_t len = (sizeof(struct entry) + key.len + value_len + 1) & ~(size_t)1;
	struct entry *e;

	if (c->head + len > c->lap + c->size)
		c->head = c->lap += c->size;
	e = entry_at(c, c->head);
	*p->slot = c->head << TAG_BITS | p->tag;
	c->head += len;
	if (!c->huge && c->head > 2 * (uint64_t)c->size + HUGE_PAGE / 2) {
		c->huge = true;
		huge_advise(c->buffer, c->size);
		huge_advise(c->bucket, c->bucket_n * sizeof(*c->bucket));
	}
	e->key_len = (uint16_t)key.len;
	if (key.len)
		memcpy(e->data, key.data, key.len);
	return e;
}

/* Record what the store has for the key at @p. */
static void update(struct store_cache *c, struct place p, const struct store_op *op)
{
	size_t len = op->del ? 0 : op->value.len;
	struct entry *e = p.entry;

	if (len > STORE_CACHE_VALUE_MAX || op->key.len > STORE_KEY_MAX) {
		if (e)
			*p.slot = 0;
		return;
	}
	if (!e || len > (e->value_len == ABSENT ? 0 : e->value_len))
		e = append(c, &p, op->key, len);
	e->value_len = op->del ? ABSENT : (uint16_t)len;
	if (len)
		memcpy(e->data + e->key_len, op->value.data, len);
}

static int cache_get(struct store *store, struct bytes key, struct buf *value)
{
	struct store_cache *c = cache_of(store);
	struct place p = find(c, key);
	const struct entry *e = p.entry;
	size_t had = value->len;
	int err;

	if (e) {
		c->stats.hits++;
		return e->value_len == ABSENT ? -ENOENT :
						buf_append(value, e->data + key.len, e->value_len);
	}
	c->stats.misses++;
	err = store_get(c->base, key, value);
	if (!err || err == -ENOENT)
		update(c, p,
		       &(struct store_op){ .key = key,
					   .value = bytes_of(value->data + had, value->len - had),
					   .del = err });
	return err;
}

static void cache_prefetch(struct store *store, const struct bytes *keys, uint32_t n)
{
	const struct store_cache *c = cache_of(store);
	uint32_t hash[STORE_PREFETCH_MAX];

	for (uint32_t i = 0; i < n; i++) {
		hash[i] = crc32c(0, keys[i].data, keys[i].len);
		__builtin_prefetch(bucket_of(c, hash[i]));
	}
	for (uint32_t i = 0; i < n; i++) {
		const uint64_t *slot = bucket_of(c, hash[i]);

		for (uint32_t way = 0; way < WAYS; way++) {
			if (slot_matches(c, slot[way], hash[i]))
				prefetch_range(entry_at(c, slot[way] >> TAG_BITS),
					       STORE_RECORD_TYPICAL);
		}
	}
}

static int cache_scan(struct store *store, struct bytes from, struct bytes to, store_visit_fn visit,
		      void *ctx)
{
	return store_scan(cache_of(store)->base, from, to, visit, ctx);
}

static int cache_submit(struct store *store, const struct store_op *ops, uint32_t n,
			struct store_ticket *ticket)
{
	struct store_cache *c = cache_of(store);
	int err = store_submit(c->base, ops, n, ticket);

	for (uint32_t i = 0; i < n && !err; i++) {
		struct place p = find(c, ops[i].key);

		if (p.entry || !ops[i].del)
			update(c, p, &ops[i]);
	}
	return err;
}

static const struct store_ops cache_ops = {
	.get = cache_get,
	.scan = cache_scan,
	.submit = cache_submit,
	.prefetch = cache_prefetch,
};

struct store_cache *store_cache_open(struct store *base, size_t bytes)
{
	struct store_cache *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->store.ops = &cache_ops;
	c->base = base;
	c->size = (bytes > ENTRY_MAX ? bytes : ENTRY_MAX) & ~(size_t)1;
	c->head = c->lap = 2 * (uint64_t)c->size;
	c->bucket_n = c->size / BYTES_PER_BUCKET;
	c->buffer = huge_alloc(c->size);
	c->bucket = huge_alloc(c->bucket_n * sizeof(*c->bucket));
	if (c->buffer && c->bucket)
		return c;
	store_cache_close(c);
	return NULL;
}

void store_cache_close(struct store_cache *c)
{
	if (!c)
		return;
	huge_free(c->buffer, c->size);
	huge_free(c->bucket, c->bucket_n * sizeof(*c->bucket));
	free(c);
}

struct store *store_cache_store(struct store_cache *c)
{
	return &c->store;
}

struct store_cache_counters store_cache_counters(const struct store_cache *c)
{
	return c->stats;
}
