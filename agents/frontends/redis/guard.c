// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A transaction that reads much loses against every short writer of its keys. After losing, it
 * guards them at their owners (dht/watch.h): younger transactions wait before they read those keys
 * in order to write. Older ones pass, so neither side starves. A collection needs only a guard on
 * its own key, since every writer of an element reads that.
 */
#include <frontends/redis/redis_priv.h>

#include <kv/dht/watch.h>

/* Keys that one transaction guards. */
#define GUARD_KEYS_MAX	   256
/* The guards end after this time, before the writers that wait for them would fail. */
#define GUARD_MAX_NS	   (WORK_NS * 4 / 5)
#define GUARD_RENEW_NS	   (DHT_GUARD_NS / 3)
/* A writer of at most this many items relies on the keys' wait queues alone. */
#define GUARD_SMALL	   8
/* Attempts that a larger writer loses before it guards its keys. */
#define GUARD_WRITER_TRIES 3

struct guard {
	struct work *work;
	struct env_timer timer;
	uint64_t until_ns;
	uint32_t n;
	struct bytes key[GUARD_KEYS_MAX];
	uint8_t mem[];
};

static void guard_send(const struct guard *g, bool on)
{
	for (uint32_t i = 0; i < g->n; i++)
		dht_guard(g->work->r->config.dht, g->key[i], g->work->age, on);
}

static void guard_renew(void *ctx)
{
	struct guard *g = ctx;
	struct env *env = g->work->r->config.env;
	bool on = env_now(env) + GUARD_RENEW_NS < g->until_ns;

	guard_send(g, on);
	if (on)
		env_timer_set(env, &g->timer, GUARD_RENEW_NS);
}

static bool is_guarded(const struct item *item)
{
	return item->known && !item->advisory && item->key.data[0] != REDIS_HIDDEN;
}

static bool needs_guard(struct work *w)
{
	bool spans = !cds_list_empty(&w->spans);

	if (w->guard || !work_strict(w))
		return false;
	if (w->writes)
		return w->tries >= GUARD_WRITER_TRIES && w->cmds_n == 1 &&
		       (spans || w->items_n > GUARD_SMALL);
	return w->tries >= (spans ? 1 : 2);
}

void guard_begin(struct work *w)
{
	size_t bytes = 0;
	struct guard *g;
	uint8_t *to;

	if (!needs_guard(w))
		return;
	for (uint32_t i = 0, n = 0; i < w->items_n && n < GUARD_KEYS_MAX; i++) {
		n += is_guarded(w->item[i]);
		bytes += is_guarded(w->item[i]) ? w->item[i]->key.len : 0;
	}
	g = calloc(1, sizeof(*g) + bytes);
	if (!g)
		return;
	to = g->mem;
	for (uint32_t i = 0; i < w->items_n && g->n < GUARD_KEYS_MAX; i++) {
		struct bytes key = w->item[i]->key;

		if (!is_guarded(w->item[i]))
			continue;
		memcpy(to, key.data, key.len);
		g->key[g->n++] = bytes_of(to, key.len);
		to += key.len;
	}
	g->work = w;
	g->timer = (struct env_timer){ .fire = guard_renew, .ctx = g };
	g->until_ns = env_now(w->r->config.env) + GUARD_MAX_NS;
	w->guard = g;
	w->r->counters.guards++;
	if (w->deadline_ns < g->until_ns)
		w->deadline_ns = g->until_ns;
	guard_renew(g);
}

void guard_end(struct work *w)
{
	if (!w->guard)
		return;
	env_timer_cancel(w->r->config.env, &w->guard->timer);
	guard_send(w->guard, false);
	free(w->guard);
	w->guard = NULL;
}
