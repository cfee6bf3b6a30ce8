// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/api/dht.h>

#include <kv/coordinator/read/dht_priv.h>
#include <kv/api/guard.h>
#include <kv/base/changes.h>

size_t dht_arena_size(const struct dht_config *cfg)
{
	xassert(cfg->ops_max && cfg->ranges_max && cfg->writes_max && cfg->cache_max);
	return sizeof(struct dht) + sizeof(struct dht_reads) + guards_size(cfg) +
	       change_streams_size(cfg) + dht_slots_size(cfg) + dht_checks_size() +
	       (cfg->ranges_max + 1) * (sizeof(struct dht_range) + 16) + dht_cache_size(cfg) +
	       replica_items_size(cfg) + heap_arena_size(cfg->heap_bytes) + 256;
}

struct dht *dht_init(struct arena *arena, struct env *env, struct store *store, struct ring *ring,
		     struct ring_link *link, const struct dht_config *cfg)
{
	struct dht *dht = arena_alloc(arena, sizeof(*dht));

	xassert(store && ring && link);
	dht->env = env;
	dht->store = store;
	dht->ring = ring;
	dht->link = link;
	dht->cfg = *cfg;
	dht->reads = arena_alloc(arena, sizeof(*dht->reads));
	dht_slots_init(dht, arena);
	dht_checks_init(dht, arena);
	/* Numbers of questions of an earlier life are not met again. */
	dht->reads->gen = env_random(env) >> 20;
	pool_init(&dht->reads->ranges, arena, sizeof(struct dht_range), cfg->ranges_max + 1);
	dht->reads->ranges.zeroed = offsetof(struct dht_range, out);
	dht_cache_init(dht, arena);
	heap_init(&dht->heap, arena, cfg->heap_bytes, cfg->discard);
	dht_legs_setup(dht, arena);
	replica_items_init(dht, arena);
	dht->streams = change_streams_init(dht, arena);
	guards_init(dht, arena);
	return dht;
}

void dht_start(struct dht *dht)
{
	replica_items_start(dht);
}

bool dht_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	xassert(from && h);
	if (h->type >> 8 != WIRE_DHT_READ >> 8)
		return false;
	if (!replica_recv(dht, from, h) && !dht_leg_recv(dht, from, h))
		dht->count.strange++;
	return true;
}

const struct ring_arc *dht_arc(const struct dht *dht)
{
	return ring_arc(dht->ring);
}

struct heap *dht_heap(struct dht *dht)
{
	return &dht->heap;
}

const struct dht_counters *dht_counters(const struct dht *dht)
{
	xassert(dht);
	return &dht->count;
}
