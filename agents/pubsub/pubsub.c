// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/feed/feed.h>

#include <common/base/siphash.h>
#include <pubsub/forward/forward.h>
#include <pubsub/migrate/reader1.h>

uint64_t pubsub_hash(const struct pubsub *p, struct bytes name)
{
	return siphash(p->hash_key, name.data, name.len);
}

uint32_t pubsub_bucket(const struct pubsub *p, struct bytes name)
{
	return pubsub_hash(p, name) % BUCKETS;
}

void *subscriber_alloc(struct pubsub *p, size_t len)
{
	return slab_alloc_within(&p->memory, len, p->cfg.memory / 4 * 3);
}

size_t pubsub_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct pubsub) + heap_arena_size(cfg->memory) + publisher_arena_size(cfg) +
	       feeds_arena_size(cfg) + registrar_arena_size() + patterns_arena_size(cfg) +
	       listing_arena_size() + inbox_arena_size() + poller_arena_size() +
	       discovery_arena_size() + accounts_arena_size() + overdrawn_arena_size() +
	       layout1_arena_size() + reader1_arena_size() + origins_arena_size() +
	       cfg->cursors_max * (sizeof(struct change) + 16) + 320;
}

struct pubsub *pubsub_init(struct arena *arena, const struct pubsub_home *home,
			   const struct pubsub_config *cfg)
{
	struct pubsub *p = arena_alloc(arena, sizeof(*p));

	xassert(cfg->outboxes_max && cfg->quiet_max);
	p->home = *home;
	p->cfg = *cfg;
	for (int i = 0; i < 2; i++)
		p->hash_key[i] = env_random(home->env);
	p->session = pubsub_hash(p, bytes_str("session"));
	slab_init(&p->memory, arena, cfg->memory, cfg->discard);
	publisher_init(p, arena);
	feeds_init(p, arena);
	registrar_init(p, arena);
	patterns_init(p, arena);
	listing_init(p, arena);
	inbox_init(p, arena);
	poller_init(p, arena);
	layout1_init(p, arena);
	p->discovery = arena_alloc(arena, discovery_arena_size());
	p->accounts = arena_alloc(arena, accounts_arena_size());
	p->overdrawn = arena_alloc(arena, overdrawn_arena_size());
	p->reader1 = arena_alloc(arena, reader1_arena_size());
	p->origins = arena_alloc(arena, origins_arena_size());
	p->listed_max = NEWS_FAN;
	CDS_INIT_LIST_HEAD(&p->parents);
	CDS_INIT_LIST_HEAD(&p->children);
	pubsub_limits_set(p, &(struct pubsub_limits){ 0 });
	budget_init(&p->trimmers, home->env, TRIMMERS_MAX, &p->count.queued);
	pool_init(&p->cursors, arena, sizeof(struct change), cfg->cursors_max);
	budget_init(&p->cursor_turns, home->env, cfg->cursors_max, &p->count.queued);
	budget_init(&p->gets, home->env, LOOKS_MAX, &p->count.queued);
	budget_init(&p->ranges, home->env, cfg->ranges_max, &p->count.queued);
	for (uint32_t i = 0; i < BUCKETS; i++) {
		CDS_INIT_LIST_HEAD(&p->rounds[i]);
		budget_init(&p->items[i].turns, home->env, 1, &p->count.queued);
	}
	forward_register(forwarder_of(p), FORWARD_PUBLISH, outbox_serve, p);
	forward_register(forwarder_of(p), FORWARD_GROUP, group_serve, p);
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

static bool count_recv(struct pubsub *p, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_pubsub_counted response;
	struct wire_pubsub_count request;

	if (h->type == WIRE_PUBSUB_COUNTED && !wire_pubsub_counted_body_decode(h, &response)) {
		outbox_counted(p, &response);
		return true;
	}
	if (h->type != WIRE_PUBSUB_COUNT || wire_pubsub_count_body_decode(h, &request) ||
	    request.grid != ring_grid(p->home.ring))
		return false;
	response = (struct wire_pubsub_counted){ .op = request.op,
						 .count = patterns_count(p, request.topic) };
	ring_link_send(p->home.link, &wire_pubsub_counted_msg, &response, from, true);
	return true;
}

bool pubsub_recv(struct pubsub *p, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_pubsub_news news;

	xassert(from);
	if (h->type != WIRE_PUBSUB_NEWS)
		return relay_recv(p, from, h) || count_recv(p, from, h);
	if (wire_pubsub_news_body_decode(h, &news) || news.grid != ring_grid(p->home.ring)) {
		p->count.strange++;
		return true;
	}
	p->count.heard++;
	pass_on(p, &news);
	relay_news(p, &news);
	inbox_recv(p, &news);
	return true;
}

const struct pubsub_counters *pubsub_counters(const struct pubsub *p)
{
	return &p->count;
}
