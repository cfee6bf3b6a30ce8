// SPDX-License-Identifier: GPL-2.0-or-later
/* Arcs of other nodes, as these said themselves. Only hints: the owner checks each request. */
#include <kv/coordinator/read/dht_priv.h>

#include <common/base/crc32c.h>

/* Searches that may start in one gap within this time, unless one succeeds. */
#define GAP_SEARCHES 64
#define GAP_NS	     (100 * ENV_MS)

const struct dht_cached *dht_cache_find(struct dht *dht, uint8_t class, struct bytes key)
{
	xassert(class < RING_CLASSES_MAX);
	for (uint32_t i = 0; i < dht->cfg.cache_max; i++) {
		struct dht_cached *c = &dht->cached[i];

		if (!c->used || c->arc.class != class || !ring_arc_has(&c->arc, key))
			continue;
		c->used = ++dht->cache_use;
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
	for (c = c ? c + 1 : dht->cached; c < dht->cached + dht->cfg.cache_max; c++) {
		if (c->used && dht_arc_meets(&c->arc, first, last))
			return c;
	}
	return NULL;
}

static struct dht_gap *gap_of(struct dht *dht, uint8_t class, struct bytes key)
{
	struct dht_gap *gap = &dht->first_gap[class];
	struct bytes best = bytes_of(NULL, 0);

	for (struct dht_cached *c = dht->cached; c < dht->cached + dht->cfg.cache_max; c++) {
		struct bytes start;

		if (!c->used || c->arc.class != class)
			continue;
		start = ring_key_bytes(&c->arc.start);
		if (bytes_cmp(start, key) < 0 && bytes_cmp(start, best) >= 0) {
			best = start;
			gap = &c->gap;
		}
	}
	return gap;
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

void dht_cache_add(struct dht *dht, const struct env_peer *owner, const struct wire_ring_arc *arc)
{
	struct dht_cached *c = &dht->cached[0];

	xassert(owner && arc);
	dht_cache_drop(dht, &owner->id);
	for (uint32_t i = 0; i < dht->cfg.cache_max; i++) {
		/* Its owner has been replaced, and may never reply to say so. */
		if (dht->cached[i].used && dht->cached[i].arc.epoch < arc->epoch &&
		    arcs_overlap(&dht->cached[i].arc, arc))
			dht->cached[i].used = 0;
		if (dht->cached[i].used < c->used)
			c = &dht->cached[i];
	}
	gap_of(dht, arc->class, arc->start)->searches = 0;
	c->gap.searches = 0;
	c->owner = *owner;
	c->used = ++dht->cache_use;
	c->arc.class = arc->class;
	c->arc.epoch = arc->epoch;
	c->arc.open = !arc->has_end;
	ring_key_set(&c->arc.start, arc->start);
	ring_key_set(&c->arc.end, arc->has_end ? arc->end : bytes_of(NULL, 0));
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
	if (dht->seek.active)
		return;
	ring_key_set(&dht->seek_key, key);
	ring_route_init(&dht->seek, dht->ring, sought, dht);
	ring_route_start(&dht->seek, class, ring_key_bytes(&dht->seek_key), false, NULL);
}

void dht_cache_drop(struct dht *dht, const struct xos_id *owner)
{
	xassert(owner);
	for (uint32_t i = 0; i < dht->cfg.cache_max; i++) {
		if (dht->cached[i].used && xos_id_eq(&dht->cached[i].owner.id, owner))
			dht->cached[i].used = 0;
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
		dht->cached[c - dht->cached].used = 0;
}

void dht_owner_drop(struct dht *dht, const struct xos_id *owner)
{
	xassert(owner);
	dht_cache_drop(dht, owner);
}
