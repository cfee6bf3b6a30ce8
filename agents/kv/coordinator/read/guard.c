// SPDX-License-Identifier: GPL-2.0-or-later
/* The transaction's side of guards: when it gets one, and the messages to the owners. */
#include <kv/api/guard.h>

#include <common/base/be.h>
#include <kv/coordinator/read/dht_priv.h>

#define RENEW_NS     (DHT_GUARD_NS / 3)
/* A writer of at most this many keys relies on their wait queues alone. */
#define SMALL_KEYS   8
/* Writers of up to this many keys mostly win without guards, and would slow each other down with them. */
#define MEDIUM_KEYS  32
#define MEDIUM_TRIES 5
/* Others get a guard after losing this often; at once if they are large, or have read ranges slowly. */
#define GUARD_TRIES  2
#define LARGE_KEYS   256
#define SLOW_NS	     (100 * ENV_MS)
/* After this many a reader stops older writers too: all those of a node whose clock is behind seem older. */
#define ALL_TRIES    3

/* All that it has ever guarded lies in @span. */
struct dht_guard {
	struct dht *dht;
	uint64_t age;
	uint64_t until_ns;
	struct env_timer timer;
	struct guard_span span;
};

/* Without @owner it counts the @keys and widens the span. Otherwise it sends that owner its part. */
struct dht_guard_list {
	struct dht_guard *guard;
	const struct dht_cached *owner;
	uint32_t keys;
	bool all;
	bool begun;
	size_t len;
	uint8_t hashes[WIRE_GUARD_HASHES_LEN];
};

static void guard_send(const struct dht_guard *g, const struct dht_cached *to,
		       struct wire_dht_guard *m)
{
	m->grid = ring_grid(g->dht->ring);
	m->age = g->age;
	ring_link_send(g->dht->link, &wire_dht_guard_msg, m, &to->owner, true);
}

static void list_send(struct dht_guard_list *list, struct wire_dht_guard m)
{
	m.keys = list->keys;
	m.all = list->all;
	m.has_keys = !list->begun;
	m.hashes = bytes_of(list->hashes, list->len);
	m.has_hashes = list->len;
	guard_send(list->guard, list->owner, &m);
	list->begun = true;
	list->len = 0;
}

void dht_guard_key(struct dht_guard_list *list, struct bytes key)
{
	if (!list->owner) {
		list->keys++;
		guard_span_add(&list->guard->span, key, key);
	} else if (ring_arc_has(&list->owner->arc, key)) {
		be32_store(list->hashes + list->len, guard_hash(key));
		list->len += sizeof(uint32_t);
		if (list->len == sizeof(list->hashes))
			list_send(list, (struct wire_dht_guard){ 0 });
	}
}

void dht_guard_range(struct dht_guard_list *list, struct bytes from, struct bytes to)
{
	if (!list->owner)
		guard_span_add(&list->guard->span, from, to);
	else if (dht_arc_meets(&list->owner->arc, from, to))
		list_send(list, (struct wire_dht_guard){
					.from = from, .has_from = true, .to = to, .has_to = true });
}

/* The next cached owner of a part of the span; @c is NULL at first. Return: NULL after the last one. */
static const struct dht_cached *owner_next(const struct dht_guard *g, const struct dht_cached *c)
{
	if (!g->span.set)
		return NULL;
	return dht_cache_next(g->dht, c, ring_key_bytes(&g->span.start),
			      ring_key_bytes(&g->span.end));
}

static void guard_renew(void *ctx)
{
	struct dht_guard *g = ctx;
	struct env *env = g->dht->env;
	bool release = env_now(env) + RENEW_NS >= g->until_ns;

	for (const struct dht_cached *c = NULL; (c = owner_next(g, c));)
		guard_send(g, c, &(struct wire_dht_guard){ .release = release });
	if (release)
		env_timer_cancel(env, &g->timer);
	else
		env_timer_set(env, &g->timer, RENEW_NS);
}

static bool needs_guard(struct dht *dht, const struct dht_loser *loser)
{
	bool slow = env_now(dht->env) - loser->started_ns >= SLOW_NS;

	if (loser->keys > LARGE_KEYS || loser->bytes > DHT_INLINE_MAX ||
	    (loser->ranges && (slow || !loser->writes)))
		return true;
	if (!loser->writes || loser->keys > MEDIUM_KEYS)
		return loser->tries >= GUARD_TRIES;
	return loser->tries >= MEDIUM_TRIES &&
	       (loser->ranges || loser->unqueued || loser->keys > SMALL_KEYS);
}

static struct dht_guard *guard_new(struct dht *dht, const struct dht_loser *loser)
{
	struct dht_guard *g = pool_get(&dht->own_guards);

	if (!g) {
		dht->count.hints_full++;
		return NULL;
	}
	dht->count.guards++;
	g->dht = dht;
	g->age = loser->age;
	g->until_ns = env_now(dht->env) + DHT_GUARD_MAX_NS;
	g->timer = (struct env_timer){ .fire = guard_renew, .ctx = g };
	env_timer_set(dht->env, &g->timer, RENEW_NS);
	if (loser->deadline_ns && *loser->deadline_ns < g->until_ns)
		*loser->deadline_ns = g->until_ns;
	return g;
}

static void guard_announce(struct dht_guard *g, const struct dht_loser *loser)
{
	struct dht_guard_list list = { .guard = g,
				       .all = !loser->writes && loser->tries >= ALL_TRIES };

	loser->list(loser->ctx, &list);
	while ((list.owner = owner_next(g, list.owner))) {
		list.begun = false;
		loser->list(loser->ctx, &list);
		if (list.len)
			list_send(&list, (struct wire_dht_guard){ 0 });
	}
}

bool dht_guard_lost(struct dht *dht, struct dht_guard **guard, const struct dht_loser *loser)
{
	bool is_new = !*guard && needs_guard(dht, loser);

	if (is_new)
		*guard = guard_new(dht, loser);
	if (!*guard || !env_timer_armed(&(*guard)->timer))
		return false;
	guard_announce(*guard, loser);
	return is_new;
}

void dht_guard_end(struct dht_guard **guard)
{
	struct dht_guard *g = *guard;

	if (!g)
		return;
	g->until_ns = 0;
	guard_renew(g);
	pool_put(&g->dht->own_guards, g);
	*guard = NULL;
}

size_t guards_size(const struct dht_config *cfg)
{
	return (size_t)cfg->ops_max * DHT_GUARDS_PER_OP * (sizeof(struct dht_guard) + 16);
}

void guards_init(struct dht *dht, struct arena *arena)
{
	pool_init(&dht->own_guards, arena, sizeof(struct dht_guard),
		  dht->cfg.ops_max * DHT_GUARDS_PER_OP);
	CDS_INIT_LIST_HEAD(&dht->guards);
}
