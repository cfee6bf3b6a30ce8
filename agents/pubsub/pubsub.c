// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/pubsub_priv.h>

#include <common/base/siphash.h>

uint32_t pubsub_bucket(const struct pubsub *p, struct bytes name)
{
	return siphash(p->hash_key, name.data, name.len) % BUCKETS;
}

size_t pubsub_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct pubsub) + cfg->outboxes_max * sizeof(struct outbox) +
	       cfg->feeds_max * (sizeof(struct pubsub_feed) + 16) +
	       cfg->reads_max * (sizeof(struct reading) + 16) +
	       cfg->cursors_max * (sizeof(struct change) + 16) + 256;
}

struct pubsub *pubsub_init(struct arena *arena, const struct pubsub_home *home,
			   const struct pubsub_config *cfg)
{
	struct pubsub *p = arena_alloc(arena, sizeof(*p));

	xassert(cfg->outboxes_max && cfg->posts_max && cfg->feeds_max && cfg->reads_max);
	p->home = *home;
	p->cfg = *cfg;
	for (int i = 0; i < 2; i++)
		p->hash_key[i] = env_random(home->env);
	outboxes_init(p, arena);
	feeds_init(p, arena);
	chores_init(p);
	budget_init(&p->trimmers, home->env, TRIMMERS_MAX, &p->count.queued);
	pool_init(&p->readings, arena, sizeof(struct reading), cfg->reads_max);
	pool_init(&p->cursors, arena, sizeof(struct change), cfg->cursors_max);
	budget_init(&p->cursor_turns, home->env, cfg->cursors_max, &p->count.queued);
	budget_init(&p->gets, home->env, LOOKS_MAX, &p->count.queued);
	budget_init(&p->ranges, home->env, cfg->ranges_max, &p->count.queued);
	for (uint32_t i = 0; i < BUCKETS; i++) {
		CDS_INIT_LIST_HEAD(&p->rounds[i]);
		budget_init(&p->items[i].turns, home->env, 1, &p->count.queued);
	}
	return p;
}

void pubsub_start(struct pubsub *p)
{
	sweep_start(p);
}

/* Tell others first: they are further away from who published. */
static void pass_on(struct pubsub *p, struct wire_pubsub_news *news)
{
	struct wire_node_list pass = news->pass;
	size_t pos = 0;
	uint32_t n = 0;

	while (n < WIRE_PUBSUB_NODES && wire_node_list_next(&pass, &pos, &p->told[n]))
		n++;
	p->count.passed += n;
	news_send(p, news, p->told, n);
}

bool pubsub_recv(struct pubsub *p, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_pubsub_news news;

	xassert(from);
	if (h->type != WIRE_PUBSUB_NEWS)
		return false;
	if (wire_pubsub_news_body_decode(h, &news) || news.grid != ring_grid(p->home.ring)) {
		p->count.strange++;
		return true;
	}
	p->count.heard++;
	pass_on(p, &news);
	feeds_take(p, news.topic, &news.batch);
	return true;
}

const struct pubsub_counters *pubsub_counters(const struct pubsub *p)
{
	return &p->count;
}
