// SPDX-License-Identifier: GPL-2.0-or-later
#include <kv/api/watch.h>

#include <common/base/siphash.h>
#include <kv/replica/items.h>
#include <kv/api/guard.h>
#include <kv/replica/watch/watch_priv.h>

static uint64_t hint_hash(const struct dht *dht, struct bytes key)
{
	const uint64_t secret[2] = { ring_grid(dht->ring), 0 };

	return siphash(secret, key.data, key.len);
}

static void hint_drop(struct dht_hints *all, struct hint *h)
{
	index_del(&all->by_key, &h->by_key);
	cds_list_del(&h->node);
	pool_put(&all->pool, h);
}

/* Drop the expired watches. Return: true if others are left. */
static bool hints_expire(struct dht *dht)
{
	struct cds_list_head *list = &dht->hints->watches;

	while (!cds_list_empty(list)) {
		struct hint *h = cds_list_first_entry(list, struct hint, node);

		if (h->until_ns > env_now(dht->env))
			return true;
		hint_drop(dht->hints, h);
	}
	return false;
}

static void hint_remove(struct dht *dht, const struct env_peer *from, uint64_t hash)
{
	struct hint *h;

	index_for_each_hash(h, &dht->hints->by_key, hash, by_key) {
		if (xos_id_eq(&h->from.id, &from->id)) {
			hint_drop(dht->hints, h);
			return;
		}
	}
}

static struct hint *hint_add(struct dht *dht, const struct env_peer *from, uint64_t hash)
{
	struct dht_hints *all = dht->hints;
	struct hint *h;

	hints_expire(dht);
	h = pool_get(&all->pool);
	if (!h) {
		dht->count.hints_full++;
		return NULL;
	}
	*h = (struct hint){ .from = *from, .until_ns = env_now(dht->env) + DHT_WATCH_NS };
	index_link(&all->by_key, &h->by_key, hash);
	cds_list_add_tail(&h->node, &all->watches);
	return h;
}

static void changed_send(struct dht *dht, const struct env_peer *to, struct bytes key,
			 const struct dht_version *version)
{
	struct wire_dht_changed m = { .grid = ring_grid(dht->ring),
				      .key = key,
				      .counter = version->counter,
				      .writer = version->writer };

	dht->count.watch_notices++;
	ring_link_send(dht->link, &wire_dht_changed_msg, &m, to, true);
}

void hints_offer(struct dht *dht, struct bytes key, const struct dht_version *version)
{
	struct dht_hints *all = dht->hints;
	uint64_t hash;

	reporter_offer(dht->reporter, key, version);
	if (!hints_expire(dht))
		return;
	hash = hint_hash(dht, key);
	for (struct index_node *at = index_find(&all->by_key, hash, NULL); at;) {
		struct hint *h = caa_container_of(at, struct hint, by_key);

		at = index_find(&all->by_key, hash, at);
		if (dht_version_cmp(version, &h->version) <= 0)
			continue;
		changed_send(dht, &h->from, key, version);
		hint_drop(all, h);
	}
}

static void watch_recv(struct dht *dht, const struct env_peer *from, const struct wire_dht_watch *q)
{
	struct dht_version known = { q->counter, q->writer }, have = { 0 };
	uint64_t hash = hint_hash(dht, q->key);
	struct wire_dht_stored r;
	struct hint *h;

	hint_remove(dht, from, hash);
	if (!dht_replica_own(dht, q->key, &r) && !(r.tombstone && q->absent))
		have = (struct dht_version){ r.counter, r.writer };
	if (dht_version_cmp(&have, &known) > 0) {
		changed_send(dht, from, q->key, &have);
		return;
	}
	h = hint_add(dht, from, hash);
	if (h)
		h->version = known;
}

bool hints_recv(struct dht *dht, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_dht_watch watch;
		struct wire_dht_changed changed;
		struct wire_dht_guard guard;
	} m;
	uint64_t grid = ring_grid(dht->ring);
	int err;

	switch (h->type) {
	case WIRE_DHT_WATCH:
		err = wire_dht_watch_body_decode(h, &m.watch);
		if (!err && m.watch.grid == grid)
			watch_recv(dht, from, &m.watch);
		break;
	case WIRE_DHT_CHANGED:
		err = wire_dht_changed_body_decode(h, &m.changed);
		if (!err && m.changed.grid == grid && dht->hints->changed)
			dht->hints->changed(dht->hints->ctx, m.changed.key,
					    &(struct dht_version){ m.changed.counter,
								   m.changed.writer });
		break;
	case WIRE_DHT_GUARD:
		err = wire_dht_guard_body_decode(h, &m.guard);
		if (!err && m.guard.grid == grid && m.guard.age)
			guard_recv(dht, from, &m.guard);
		break;
	default:
		return false;
	}
	dht->count.strange += err != 0;
	return true;
}

void dht_watch(struct dht *dht, struct bytes key, const struct dht_version *version, bool absent)
{
	struct wire_dht_watch m = { .grid = ring_grid(dht->ring),
				    .key = key,
				    .counter = version->counter,
				    .writer = version->writer,
				    .absent = absent };

	for (uint8_t class = 0; class < ring_replicas(dht->ring); class ++) {
		const struct env_peer *owner = dht_owner_find(dht, class, key, NULL);

		if (owner)
			ring_link_send(dht->link, &wire_dht_watch_msg, &m, owner, true);
	}
}

void dht_watch_set(struct dht *dht, dht_changed_fn changed, void *ctx)
{
	dht->hints->changed = changed;
	dht->hints->ctx = ctx;
}

size_t hints_size(const struct dht_config *cfg)
{
	return sizeof(struct dht_hints) + 32 + reporter_size(cfg) +
	       (size_t)cfg->ops_max * DHT_HINTS_PER_OP * (sizeof(struct hint) + 16);
}

void hints_init(struct dht *dht, struct arena *arena)
{
	dht->hints = arena_alloc(arena, sizeof(*dht->hints));
	pool_init(&dht->hints->pool, arena, sizeof(struct hint),
		  dht->cfg.ops_max * DHT_HINTS_PER_OP);
	index_init(&dht->hints->by_key, dht->hints->bucket, HINT_BUCKETS);
	CDS_INIT_LIST_HEAD(&dht->hints->watches);
	dht->reporter = reporter_init(dht, arena);
}
