// SPDX-License-Identifier: GPL-2.0-or-later
/* Arcs of other nodes, as these said themselves. Only hints: the owner checks each request. */
#include <kv/base/context.h>

#include <common/base/crc32c.h>

/* Searches that may start in one gap within this time, unless one succeeds. */
#define GAP_SEARCHES 8
#define GAP_NS	     (100 * ENV_MS)

size_t dht_cache_size(const struct dht_config *cfg)
{
	return cfg->cache_max * (sizeof(struct dht_cached) + sizeof(struct dht_cached *)) + 32;
}

void dht_cache_init(struct dht *dht, struct arena *arena)
{
	dht->cache.entry = arena_alloc(arena, dht->cfg.cache_max * sizeof(struct dht_cached));
	dht->cache.sorted = arena_alloc(arena, dht->cfg.cache_max * sizeof(struct dht_cached *));
}

/* The position in @cache->sorted after the arcs of @class that start at or before @key. */
static uint32_t sorted_after(const struct dht_cache *cache, uint8_t class, struct bytes key)
{
	uint32_t low = cache->first[class], high = cache->first[class + 1];

	while (low < high) {
		uint32_t middle = (low + high) / 2;

		if (bytes_cmp(ring_key_bytes(&cache->sorted[middle]->arc.start), key) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Remove the free entries and @c from the index, and insert @c at its new place. */
static void sorted_insert(struct dht_cache *cache, struct dht_cached *c)
{
	uint32_t n = 0, at = 0;

	for (uint32_t next = 1; next <= RING_CLASSES_MAX; next++) {
		for (; at < cache->first[next]; at++) {
			if (cache->sorted[at]->used && cache->sorted[at] != c)
				cache->sorted[n++] = cache->sorted[at];
		}
		cache->first[next] = n;
	}
	at = sorted_after(cache, c->arc.class, ring_key_bytes(&c->arc.start));
	memmove(cache->sorted + at + 1, cache->sorted + at, (n - at) * sizeof(struct dht_cached *));
	cache->sorted[at] = c;
	for (uint32_t next = c->arc.class + 1; next <= RING_CLASSES_MAX; next++)
		cache->first[next]++;
}

const struct dht_cached *dht_cache_find(struct dht *dht, uint8_t class, struct bytes key)
{
	struct dht_cache *cache = &dht->cache;

	xassert(class < RING_CLASSES_MAX);
	/* The first candidate matches, unless the key's arc is unknown or contains a stale one. */
	for (uint32_t i = sorted_after(cache, class, key); i > cache->first[class]; i--) {
		struct dht_cached *c = cache->sorted[i - 1];

		if (!c->used || (!c->arc.open && bytes_cmp(key, ring_key_bytes(&c->arc.end)) >= 0))
			continue;
		c->used = ++cache->uses;
		return c;
	}
	return NULL;
}

/* @last: inclusive; empty for no bound. */
bool dht_arc_meets(const struct ring_arc *arc, struct bytes first, struct bytes last)
{
	return (arc->open || bytes_cmp(first, ring_key_bytes(&arc->end)) < 0) &&
	       (!last.len || bytes_cmp(ring_key_bytes(&arc->start), last) <= 0);
}

/* The cached owner after @c, which is NULL at first, of a part of a range. Return: NULL at the end. */
const struct dht_cached *dht_cache_next(const struct dht *dht, const struct dht_cached *c,
					struct bytes first, struct bytes last)
{
	for (c = c ? c + 1 : dht->cache.entry; c < dht->cache.entry + dht->cfg.cache_max; c++) {
		if (c->used && dht_arc_meets(&c->arc, first, last))
			return c;
	}
	return NULL;
}

static struct dht_gap *gap_of(struct dht *dht, uint8_t class, struct bytes key)
{
	struct dht_cache *cache = &dht->cache;

	for (uint32_t i = sorted_after(cache, class, key); i > cache->first[class]; i--) {
		struct dht_cached *c = cache->sorted[i - 1];

		if (c->used && !bytes_eq(ring_key_bytes(&c->arc.start), key))
			return &c->gap;
	}
	return &cache->first_gap[class];
}

/*
 * While an owner is down, each of its keys would start a search. These datagrams would overflow the
 * sockets of the other nodes, which also receive the probes of the failure detector.
 */
bool dht_cache_may_search(struct dht *dht, uint8_t class, struct bytes key)
{
	struct dht_gap *gap = gap_of(dht, class, key);
	uint64_t now = env_now(dht->env);

	if (now >= gap->until_ns)
		*gap = (struct dht_gap){ .until_ns = now + GAP_NS };
	if (gap->searches == GAP_SEARCHES) {
		dht->count.searches_deferred++;
		return false;
	}
	gap->searches++;
	return true;
}

static bool arcs_overlap(const struct ring_arc *a, const struct wire_ring_arc *b)
{
	return a->class == b->class &&
	       (a->open || bytes_cmp(b->start, ring_key_bytes(&a->end)) < 0) &&
	       (!b->has_end || bytes_cmp(ring_key_bytes(&a->start), b->end) < 0);
}

static bool is_cached(struct dht *dht, const struct env_peer *owner,
		      const struct wire_ring_arc *arc)
{
	const struct dht_cached *c = dht_cache_find(dht, arc->class, arc->start);

	return c && xos_id_eq(&c->owner.id, &owner->id) &&
	       xos_addr_eq(&c->owner.addr, &owner->addr) && c->arc.epoch == arc->epoch &&
	       bytes_eq(ring_key_bytes(&c->arc.start), arc->start) &&
	       (arc->has_end ? bytes_eq(ring_key_bytes(&c->arc.end), arc->end) : c->arc.open);
}

void dht_cache_add(struct dht *dht, const struct env_peer *owner, const struct wire_ring_arc *arc)
{
	struct dht_cached *c = &dht->cache.entry[0];
	bool known = is_cached(dht, owner, arc);

	xassert(owner && arc);
	dht_cache_drop(dht, &owner->id);
	for (uint32_t i = 0; i < dht->cfg.cache_max; i++) {
		/* Its owner has been replaced, and may never reply to say so. */
		if (dht->cache.entry[i].used && dht->cache.entry[i].arc.epoch < arc->epoch &&
		    arcs_overlap(&dht->cache.entry[i].arc, arc))
			dht->cache.entry[i].used = 0;
		if (dht->cache.entry[i].used < c->used)
			c = &dht->cache.entry[i];
	}
	/* Searches for keys of one arc end together. Only the first is progress in its gap. */
	if (!known)
		gap_of(dht, arc->class, arc->start)->searches = 0;
	c->gap.searches = 0;
	c->owner = *owner;
	c->used = ++dht->cache.uses;
	c->arc.class = arc->class;
	c->arc.epoch = arc->epoch;
	c->arc.open = !arc->has_end;
	ring_key_set(&c->arc.start, arc->start);
	ring_key_set(&c->arc.end, arc->has_end ? arc->end : bytes_of(NULL, 0));
	sorted_insert(&dht->cache, c);
}

static void sought(struct ring_route *route, int status, const struct env_peer *from,
		   const struct wire_ring_find_answer *a)
{
	if (!status)
		dht_cache_add(route->ctx, from, &a->arc);
}

/* Look for an owner that nobody waits for; one at a time. */
void dht_cache_seek(struct dht *dht, uint8_t class, struct bytes key)
{
	if (dht->cache.seek.active)
		return;
	ring_key_set(&dht->cache.seek_key, key);
	ring_route_init(&dht->cache.seek, dht->ring, sought, dht);
	ring_route_start(&dht->cache.seek, class, ring_key_bytes(&dht->cache.seek_key), false,
			 NULL);
}

void dht_cache_clear(struct dht *dht)
{
	for (uint32_t i = 0; i < dht->cache.first[RING_CLASSES_MAX]; i++)
		dht->cache.sorted[i]->used = 0;
}

void dht_cache_drop(struct dht *dht, const struct xos_id *owner)
{
	xassert(owner);
	for (uint32_t i = 0; i < dht->cache.first[RING_CLASSES_MAX]; i++) {
		if (xos_id_eq(&dht->cache.sorted[i]->owner.id, owner))
			dht->cache.sorted[i]->used = 0;
	}
}

const struct env_peer *dht_owner_find(struct dht *dht, uint8_t class, struct bytes key,
				      const struct ring_arc **arc)
{
	const struct dht_cached *c = dht_cache_find(dht, class, key);

	xassert(key.len <= RING_KEY_MAX);
	if (c && arc)
		*arc = &c->arc;
	return c ? &c->owner : NULL;
}

uint64_t dht_owners_mark(struct dht *dht, struct bytes low, struct bytes high)
{
	uint64_t mark = 0;

	for (uint32_t class = 0; class < ring_replicas(dht->ring); class ++) {
		const struct dht_cached *c = dht_cache_find(dht, (uint8_t) class, low);

		if (!c || !ring_arc_has(&c->arc, high))
			return 0;
		mark = mark << 1 ^
		       ((uint64_t)crc32c(0, &c->owner.id, sizeof(c->owner.id)) << 1 | 1);
	}
	return mark;
}

void dht_owner_learn(struct dht *dht, const struct env_peer *owner, const struct wire_ring_arc *arc)
{
	xassert(arc->class < RING_CLASSES_MAX);
	dht_cache_add(dht, owner, arc);
}

void dht_owner_silent(struct dht *dht, const struct xos_id *owner, uint8_t class, struct bytes key)
{
	const struct dht_cached *c;

	dht_cache_drop(dht, owner);
	while ((c = dht_cache_find(dht, class, key)))
		dht->cache.entry[c - dht->cache.entry].used = 0;
}

void dht_owner_drop(struct dht *dht, const struct xos_id *owner)
{
	xassert(owner);
	dht_cache_drop(dht, owner);
}
