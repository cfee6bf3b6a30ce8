// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Subscriptions of this node. Those of one topic or pattern share a feed. A topic that only
 * patterns want gets a quiet feed with its first message, so that later ones are not missed.
 * All work comes from queues; nothing visits an idle feed.
 */
#include <pubsub/feed/feed.h>

/* A quiet feed is discarded after this time without a message. */
#define QUIET_NS       (60 * ENV_SEC)
/* The names behind aliases take at most one in this many bytes of the memory. */
#define CHANNELS_SHARE 8

/**
 * struct feeds - all feeds
 * @by_name: finds and counts them
 * @quiet_n: the number of quiet ones
 * @quiet: those, least recently used first
 * @channel_bytes: of all struct pubsub_feed.channel
 * @touched: feeds to examine now
 * @delayed: and after DELAY_NS
 * @soon: for @touched
 * @tick: for the other queues, while there are feeds
 * @bucket: of @by_name
 */
struct feeds {
	struct index by_name;
	uint32_t quiet_n;
	struct cds_list_head quiet;
	size_t channel_bytes;
	struct cds_list_head touched;
	struct cds_list_head delayed;
	struct env_timer soon;
	struct env_timer tick;
	struct index_node *bucket[];
};

struct pubsub_feed *feed_find(struct pubsub *p, struct bytes name, bool pattern)
{
	struct pubsub_feed *f;

	index_for_each_hash(f, &p->feeds->by_name, pubsub_hash(p, name), by_name) {
		if (f->pattern == pattern && bytes_eq(feed_name(f), name))
			return f;
	}
	return NULL;
}

bool feed_lacks_channel(const struct pubsub *p, const struct pubsub_feed *f)
{
	return !f->channel_read && pubsub_is_alias(feed_name(f)) &&
	       pubsub_patterns_apply(feed_name(f)) && listing_oldest(p);
}

void feed_channel_set(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b)
{
	struct bytes data, name;
	uint8_t *mem = NULL;
	size_t pos = 0;

	if (!feed_lacks_channel(p, f) || !wire_bytes_list_next(&b->messages, &pos, &data))
		return;
	f->channel_read = true;
	name = pubsub_alias_unwrap(feed_name(f), &data);
	if (name.len <= PUBSUB_CHANNEL_MAX &&
	    p->feeds->channel_bytes + name.len <= p->cfg.memory / CHANNELS_SHARE)
		mem = subscriber_alloc(p, name.len ?: 1);
	p->count.loose += !mem;
	if (!mem)
		return;
	f->channel = buf_of(mem, name.len);
	buf_append(&f->channel, name.data, name.len);
	p->feeds->channel_bytes += name.len;
}

static void quiet_end(struct pubsub *p, struct pubsub_feed *f)
{
	if (!f->quiet)
		return;
	f->quiet = false;
	p->feeds->quiet_n--;
	cds_list_del_init(&f->lease.node);
}

static void feed_free(struct pubsub *p, struct pubsub_feed *f)
{
	xassert(!f->registering && !f->subs_n && !f->listed && !f->parent && !f->children.next);
	if (f->pattern) {
		patterns_remove(p, f);
		listing_remove(p, f);
	}
	quiet_end(p, f);
	feed_untrack(p, f);
	cds_list_del(&f->check.node);
	index_del(&p->feeds->by_name, &f->by_name);
	p->feeds->channel_bytes -= f->channel.len;
	if (f->channel.data)
		slab_free(&p->memory, f->channel.data);
	slab_free(&p->memory, f);
}

static void quiet_discard(struct pubsub *p, struct pubsub_feed *f)
{
	discovery_discard(p, f->time, f->since_ns);
	feed_free(p, f);
}

static void quiet_evict(struct pubsub *p)
{
	struct pubsub_feed *f =
		cds_list_first_entry(&p->feeds->quiet, struct pubsub_feed, lease.node);

	p->count.loose++;
	if (feed_lags(f))
		patterns_lost(p, feed_name(f), UINT64_MAX);
	quiet_discard(p, f);
}

/* Discarding a feed raises the watermark, so all earlier messages must have been found. */
static void quiet_expire(struct pubsub *p, struct pubsub_feed *f)
{
	if (feed_lags(f) || discovery_checked_ns(p) < f->since_ns + QUIET_NS / 2)
		due_set(&f->lease, &p->feeds->quiet, env_now(p->home.env) + QUIET_NS);
	else
		quiet_discard(p, f);
}

static void quiet_renew(struct pubsub *p, struct pubsub_feed *f)
{
	if (!f->quiet && p->feeds->quiet_n == p->cfg.quiet_max)
		quiet_evict(p);
	p->feeds->quiet_n += !f->quiet;
	f->quiet = true;
	f->since_ns = env_now(p->home.env);
	due_set(&f->lease, &p->feeds->quiet, f->since_ns + QUIET_NS);
}

static struct pubsub_feed *feed_new(struct pubsub *p, struct bytes name, bool pattern)
{
	struct pubsub_feed *f;

	while (!(f = subscriber_alloc(p, sizeof(*f) + name.len)) && p->feeds->quiet_n)
		quiet_evict(p);
	if (!f)
		return NULL;
	f->pattern = pattern;
	f->time = pattern ? UINT64_MAX : discovery_watermark(p);
	f->len = (uint32_t)name.len;
	if (name.len)
		memcpy(f->name, name.data, name.len);
	f->since_ns = env_now(p->home.env);
	CDS_INIT_LIST_HEAD(&f->subs);
	CDS_INIT_LIST_HEAD(&f->waiting);
	CDS_INIT_LIST_HEAD(&f->queued);
	CDS_INIT_LIST_HEAD(&f->check.node);
	CDS_INIT_LIST_HEAD(&f->lease.node);
	CDS_INIT_LIST_HEAD(&f->poll.node);
	index_link(&p->feeds->by_name, &f->by_name, pubsub_hash(p, name));
	if (pattern) {
		patterns_add(p, f);
		listing_add(p, f);
	}
	if (!env_timer_armed(&p->feeds->tick))
		env_timer_set(p->home.env, &p->feeds->tick, TICK_NS);
	return f;
}

/* Has a pattern wanted the topic since @since_ns? An alias does not show its name, so any may. */
static bool wanted_since(struct pubsub *p, struct bytes topic, uint64_t since_ns)
{
	const struct pubsub_feed *pattern = listing_oldest(p);
	struct pattern_walk walk = { 0 };

	if (!pattern || !pubsub_patterns_apply(topic))
		return false;
	if (pubsub_is_alias(topic))
		return pattern->since_ns <= since_ns;
	while ((pattern = patterns_next(p, topic, &walk)) && pattern->since_ns > since_ns)
		;
	return pattern;
}

/* A quiet feed that has outlived its patterns would give old messages to new subscribers. */
static struct pubsub_feed *feed_current(struct pubsub *p, struct bytes name, bool pattern)
{
	struct pubsub_feed *f = feed_find(p, name, pattern);

	if (!f || !f->quiet || wanted_since(p, name, f->since_ns))
		return f;
	feed_free(p, f);
	return NULL;
}

struct pubsub_feed *feed_notified(struct pubsub *p, struct bytes topic)
{
	struct pubsub_feed *f = feed_current(p, topic, false);
	bool quiet = !f || f->quiet;

	if (!f && wanted_since(p, topic, UINT64_MAX)) {
		f = feed_new(p, topic, false);
		p->count.loose += !f;
	}
	if (f && quiet)
		quiet_renew(p, f);
	return f;
}

void feed_check(struct pubsub *p, struct pubsub_feed *f, bool delayed)
{
	struct feeds *all = p->feeds;

	if (!delayed) {
		due_set(&f->check, &all->touched, 0);
		if (!env_timer_armed(&all->soon))
			env_timer_set(p->home.env, &all->soon, 0);
	} else if (cds_list_empty(&f->check.node)) {
		due_set(&f->check, &all->delayed, env_now(p->home.env) + DELAY_NS);
	}
}

void sub_begin(struct pubsub *p, struct pubsub_sub *sub, int status)
{
	sub->begun = true;
	cds_list_del(&sub->node);
	cds_list_add_tail(&sub->node, &sub->feed->subs);
	if (status)
		pubsub_leave(p, sub);
	sub->ready(sub, status);
}

void subs_begin(struct pubsub *p, struct cds_list_head *waiting, uint64_t last, int status)
{
	while (!cds_list_empty(waiting)) {
		struct pubsub_sub *sub = cds_list_first_entry(waiting, struct pubsub_sub, node);

		if (sub->serial > last)
			return;
		sub_begin(p, sub, status);
	}
}

void subs_lost(struct pubsub_feed *f)
{
	struct pubsub_sub *sub;

	cds_list_for_each_entry(sub, &f->subs, node) {
		if (sub->lost)
			sub->lost(sub);
	}
}

static bool may_begin(struct pubsub_feed *f)
{
	if (cds_list_empty(&f->waiting))
		return false;
	if (!f->listed)
		return MUTANT(pubsub_begins_early);
	return f->subs_n == f->listed ||
	       !cds_list_first_entry(&f->waiting, struct pubsub_sub, node)->counted;
}

static void topic_examine(struct pubsub *p, struct pubsub_feed *f)
{
	if (f->registering)
		return;
	while (may_begin(f))
		sub_begin(p, cds_list_first_entry(&f->waiting, struct pubsub_sub, node), 0);
	if (f->subs_n != f->listed || f->stale) {
		registrar_add(p, f);
		return;
	}
	cds_list_del_init(&f->queued);
	if (f->subs_n)
		return;
	if ((f->first || feed_lags(f)) && wanted_since(p, feed_name(f), UINT64_MAX))
		quiet_renew(p, f);
	else
		feed_free(p, f);
}

static void feeds_examine(void *ctx)
{
	struct pubsub *p = ctx;
	uint64_t now = env_now(p->home.env);
	struct due *d;

	while ((d = due_take(&p->feeds->touched, now) ?: due_take(&p->feeds->delayed, now)))
		topic_examine(p, cds_list_entry(d, struct pubsub_feed, check));
	registrar_run(p);
}

static void tick(void *ctx)
{
	struct pubsub *p = ctx;
	struct due *d;

	while ((d = due_take(&p->feeds->quiet, env_now(p->home.env))))
		quiet_expire(p, cds_list_entry(d, struct pubsub_feed, lease));
	relays_tick(p);
	feeds_examine(p);
	poller_tick(p);
	if (p->feeds->by_name.n)
		env_timer_set(p->home.env, &p->feeds->tick, TICK_NS);
}

size_t feeds_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct feeds) + feed_buckets(cfg) * sizeof(struct index_node *);
}

void feeds_init(struct pubsub *p, struct arena *arena)
{
	struct feeds *all = p->feeds = arena_alloc(arena, feeds_arena_size(&p->cfg));

	index_init(&all->by_name, all->bucket, feed_buckets(&p->cfg));
	CDS_INIT_LIST_HEAD(&all->quiet);
	CDS_INIT_LIST_HEAD(&all->touched);
	CDS_INIT_LIST_HEAD(&all->delayed);
	all->soon = (struct env_timer){ .fire = feeds_examine, .ctx = p };
	all->tick = (struct env_timer){ .fire = tick, .ctx = p };
}

int pubsub_follow(struct pubsub *p, struct pubsub_sub *sub)
{
	struct pubsub_feed *f;

	if (!sub->pattern && !topic_is_valid(sub->topic))
		return -EINVAL;
	if (sub->topic.len > (sub->pattern ? PUBSUB_CHANNEL_MAX : PUBSUB_TOPIC_MAX))
		return -EMSGSIZE;
	f = feed_current(p, sub->topic, sub->pattern) ?: feed_new(p, sub->topic, sub->pattern);
	if (!f) {
		p->count.refused++;
		return -ENOBUFS;
	}
	sub->begun = false;
	sub->feed = f;
	sub->serial = ++p->serial;
	f->subs_n++;
	if (f->pattern) {
		listing_changed(p, sub);
		return 0;
	}
	quiet_end(p, f);
	cds_list_add_tail(&sub->node, &f->waiting);
	feed_check(p, f, false);
	return 0;
}

void pubsub_leave(struct pubsub *p, struct pubsub_sub *sub)
{
	struct pubsub_feed *f = sub->feed;

	if (!f)
		return;
	cds_list_del(&sub->node);
	sub->feed = NULL;
	f->subs_n--;
	if (!f->pattern) {
		feed_check(p, f, sub->lingers);
		return;
	}
	listing_changed(p, NULL);
	if (!f->subs_n)
		feed_free(p, f);
}
