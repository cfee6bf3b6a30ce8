/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cache of the owners of arcs. */
#ifndef _XOS_KV_BASE_CACHE_H
#define _XOS_KV_BASE_CACHE_H

#include <kv/api/dht.h>
#include <overlay/ring/route.h>

/* A part of the key space between cached arcs: the searches in it that have not succeeded, until a time. */
struct dht_gap {
	uint32_t searches;
	uint64_t until_ns;
};

/**
 * struct dht_cached - the arc of another node as it said itself
 * @owner: who
 * @used: number of the last use, 0: free
 * @gap: the keys that follow the arc
 * @arc: what it owned then
 */
struct dht_cached {
	struct env_peer owner;
	uint64_t used;
	struct dht_gap gap;
	struct ring_arc arc;
};

/**
 * struct dht_cache - all cached arcs
 * @entry: &dht_config.cache_max entries
 * @sorted: the entries in use, by class and first key, and those freed since the last insertion
 * @first: position in @sorted at which each class begins, and the last one ends
 * @uses: counts the lookups that succeeded
 * @first_gap: for each class, the keys before its first cached arc
 * @seek: a search that no request waits for
 * @seek_key: its key
 */
struct dht_cache {
	struct dht_cached *entry;
	struct dht_cached **sorted;
	uint32_t first[RING_CLASSES_MAX + 1];
	uint64_t uses;
	struct dht_gap first_gap[RING_CLASSES_MAX];
	struct ring_route seek;
	struct ring_key seek_key;
};

size_t dht_cache_size(const struct dht_config *cfg);
void dht_cache_init(struct dht *dht, struct arena *arena);
const struct dht_cached *dht_cache_find(struct dht *dht, uint8_t class, struct bytes key);
bool dht_arc_meets(const struct ring_arc *arc, struct bytes first, struct bytes last);
const struct dht_cached *dht_cache_next(const struct dht *dht, const struct dht_cached *c,
					struct bytes first, struct bytes last);
void dht_cache_add(struct dht *dht, const struct env_peer *owner, const struct wire_ring_arc *arc);
bool dht_cache_may_search(struct dht *dht, uint8_t class, struct bytes key);
void dht_cache_clear(struct dht *dht);
void dht_cache_drop(struct dht *dht, const struct xos_id *owner);

#endif
