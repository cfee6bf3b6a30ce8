// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/api/dht.h>

#include <kv/coordinator/read/dht_priv.h>
#include <kv/coordinator/read/group.h>
#include <kv/api/guard.h>
#include <kv/replica/line.h>
#include <kv/api/watch.h>
#include <kv/replica/pin.h>
#include <kv/replica/repair/repair.h>

/* Their numbers have 16 bits. */
static uint32_t tasks_of(const struct dht_config *cfg)
{
	uint32_t n = cfg->ops_max + 2 * cfg->ranges_max + DHT_CHUNK_READS + DHT_OWN_READS;

	xassert(cfg->ops_max && cfg->ops_max <= UINT16_MAX);
	return n < UINT16_MAX ? n : UINT16_MAX;
}

size_t dht_arena_size(const struct dht_config *cfg)
{
	xassert(cfg->ops_max && cfg->ranges_max && cfg->writes_max && cfg->cache_max);
	return sizeof(struct dht) + hints_size(cfg) + guards_size(cfg) + groups_size(cfg) +
	       tasks_of(cfg) * (sizeof(struct dht_task) + DHT_INLINE_MAX +
				RING_CLASSES_MAX * (sizeof(struct ring_route) + 16)) +
	       (cfg->ranges_max + 1) * (sizeof(struct dht_range) + 16) +
	       cfg->writes_max * (sizeof(struct dht_write) + 16) +
	       cfg->cache_max * sizeof(struct dht_cached) + 2 * PAGE_RECORD_MAX +
	       REPAIR_ARENA_SIZE + pins_size(cfg) + line_size() + heap_arena_size(cfg->heap_bytes) +
	       256;
}

struct dht *dht_init(struct arena *arena, struct env *env, struct store *store, struct ring *ring,
		     struct ring_link *link, const struct dht_config *cfg)
{
	struct dht *dht = arena_alloc(arena, sizeof(*dht));
	uint8_t *mem;

	xassert(store && ring && link);
	dht->env = env;
	dht->store = store;
	dht->ring = ring;
	dht->link = link;
	dht->cfg = *cfg;
	dht->task_n = tasks_of(cfg);
	dht->task = arena_alloc(arena, dht->task_n * sizeof(*dht->task));
	mem = arena_alloc(arena, (size_t)dht->task_n * DHT_INLINE_MAX);
	for (uint32_t i = 0; i < dht->task_n; i++)
		dht->task[i].mem = mem + (size_t)i * DHT_INLINE_MAX;
	dht_slots_init(dht);
	/* Numbers of questions of an earlier life are not met again. */
	dht->gen = env_random(env) >> 20;
	pool_init(&dht->ranges, arena, sizeof(struct dht_range), cfg->ranges_max + 1);
	dht->ranges.zeroed = offsetof(struct dht_range, out);
	pool_init(&dht->writes, arena, sizeof(struct dht_write), cfg->writes_max);
	dht->cached = arena_alloc(arena, cfg->cache_max * sizeof(*dht->cached));
	dht->record = arena_alloc(arena, PAGE_RECORD_MAX);
	dht->stored = arena_alloc(arena, PAGE_RECORD_MAX);
	heap_init(&dht->heap, arena, cfg->heap_bytes, cfg->discard);
	dht_legs_setup(dht, arena);
	repair_init(dht, arena);
	pins_init(dht, arena);
	line_init(dht, arena);
	hints_init(dht, arena);
	guards_init(dht, arena);
	groups_init(dht, arena);
	return dht;
}

void dht_start(struct dht *dht)
{
	repair_start(dht);
	pins_start(dht);
}

void dht_doubt_set(struct dht *dht, void (*doubt)(void *ctx, struct bytes key), void *ctx)
{
	xassert(doubt);
	dht->doubt = doubt;
	dht->doubt_ctx = ctx;
}

bool dht_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	xassert(from && h);
	if (h->type >> 8 != WIRE_DHT_READ >> 8)
		return false;
	if (!dht_replica_recv(dht, from, h) && !repair_recv(dht, from, h) &&
	    !dht_leg_recv(dht, from, h) && !group_recv(dht, from, h) && !hints_recv(dht, from, h))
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
