// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Subscriptions of this node. All that want the same topic share a feed, which
 * knows the number of the next message. A topic that only patterns want gets a
 * feed when the first message comes, so that later ones are not missed.
 */
#include <pubsub/pubsub_priv.h>

#include <common/net/resp/resp.h>
#include <pubsub/staged.h>

/* A topic that only patterns want is forgotten when nothing has come for so long. */
#define QUIET_NS  (60 * ENV_SEC)
/* A reader that waits for messages usually asks again at once; its topic stays registered so long. */
#define LINGER_NS (500 * ENV_MS)

static struct cds_list_head *bucket_of(struct pubsub *p, struct bytes topic)
{
	return &p->bucket[pubsub_bucket(p, topic)];
}

static struct pubsub_feed *feed_find(struct pubsub *p, struct bytes name, bool pattern)
{
	struct cds_list_head *list = pattern ? &p->patterns : bucket_of(p, name);
	struct pubsub_feed *f;

	cds_list_for_each_entry(f, list, node) {
		if (bytes_eq(name_bytes(&f->name), name))
			return f;
	}
	return NULL;
}

uint32_t feed_subscribers(struct pubsub *p, struct bytes name, bool pattern)
{
	const struct pubsub_feed *f = feed_find(p, name, pattern);

	return f ? f->subs_n : 0;
}

static struct pubsub_feed *feed_new(struct pubsub *p, struct bytes name, bool pattern)
{
	struct pubsub_feed *f = pool_get(&p->feeds);

	if (!f)
		return NULL;
	f->p = p;
	f->pattern = pattern;
	name_set(&f->name, name);
	CDS_INIT_LIST_HEAD(&f->subs);
	cds_list_add_tail(&f->node, pattern ? &p->patterns : bucket_of(p, name));
	if (!env_timer_armed(&p->tick))
		env_timer_set(p->home.env, &p->tick, TICK_NS);
	return f;
}

static void feed_free(struct pubsub *p, struct pubsub_feed *f)
{
	xassert(!f->chore && cds_list_empty(&f->subs));
	feed_look_stop(p, f);
	cds_list_del(&f->node);
	pool_put(&p->feeds, f);
}

/* --- messages ------------------------------------------------------------------------ */

static void give(struct pubsub *p, struct pubsub_feed *f, const struct pubsub_message *m)
{
	struct pubsub_sub *sub;

	cds_list_for_each_entry(sub, &f->subs, node) {
		if (!sub->begun || m->number < sub->from)
			continue;
		p->count.delivered++;
		sub->message(sub, m);
	}
}

static void give_patterns(struct pubsub *p, const struct pubsub_message *m)
{
	struct pubsub_feed *f;

	cds_list_for_each_entry(f, &p->patterns, node) {
		if (!pubsub_is_exact(m->topic) && resp_glob(name_bytes(&f->name), m->topic))
			give(p, f, m);
	}
}

bool feed_deliver(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b)
{
	struct pubsub_message m = { .topic = name_bytes(&f->name),
				    .number = b->first,
				    .time_us = b->time };
	size_t pos = 0;

	if (b->first > f->next && !MUTANT(pubsub_gap_ignored))
		return false;
	for (; wire_bytes_list_next(&b->messages, &pos, &m.data); m.number++) {
		if (m.number < f->next && !MUTANT(pubsub_gives_again))
			continue;
		f->next = m.number + 1;
		give(p, f, &m);
		give_patterns(p, &m);
	}
	return true;
}

/* There is no room to follow a topic: patterns get its messages as they come. */
static void deliver_loose(struct pubsub *p, struct bytes topic, const struct wire_pubsub_batch *b)
{
	struct pubsub_message m = { .topic = topic, .number = b->first, .time_us = b->time };
	size_t pos = 0;

	p->count.lost += !b->messages.n;
	for (; wire_bytes_list_next(&b->messages, &pos, &m.data); m.number++) {
		p->count.loose++;
		give_patterns(p, &m);
	}
}

static bool wanted_by_pattern(struct pubsub *p, struct bytes topic)
{
	struct pubsub_feed *f;

	cds_list_for_each_entry(f, &p->patterns, node) {
		if (!pubsub_is_exact(topic) && resp_glob(name_bytes(&f->name), topic))
			return true;
	}
	return false;
}

void feeds_take(struct pubsub *p, struct bytes topic, const struct wire_pubsub_batch *b)
{
	struct pubsub_feed *f = feed_find(p, topic, false);
	bool pattern = wanted_by_pattern(p, topic);
	/* A batch without messages announces one large message. */
	uint64_t end = b->first + (b->messages.n ? b->messages.n : 1);

	if (!f && pattern)
		f = feed_new(p, topic, false);
	if (!f) {
		if (pattern)
			deliver_loose(p, topic, b);
		return;
	}
	f->heard_ns = env_now(p->home.env);
	if (!f->known && pattern) {
		f->known = true;
		f->next = b->first;
	}
	if (f->known && feed_deliver(p, f, b) && f->next >= end)
		return;
	/* It is found on the grid, with what is missing before it. */
	if (end > f->want)
		f->want = end;
	if (!f->known)
		return;
	p->count.missed += b->first > f->next;
	f->fetching = f->fetching || !f->looking;
	feed_look(p, f);
}

/* --- subscriptions --------------------------------------------------------------------- */

static void sub_drop(struct pubsub_feed *f, struct pubsub_sub *sub)
{
	cds_list_del(&sub->node);
	sub->feed = NULL;
	f->subs_n--;
}

/*
 * Tell those who wait that it has begun, or that it cannot. They may subscribe anew.
 * A counted subscription waits unless it is among the first @listed.
 */
static void subs_ready(struct pubsub_feed *f, int status, uint64_t from, uint32_t listed)
{
	struct pubsub_sub *sub;
	bool again = true;

	while (again) {
		uint32_t at = 0;

		again = false;
		cds_list_for_each_entry(sub, &f->subs, node) {
			if ((at++ >= listed && sub->counted) || sub->begun)
				continue;
			sub->begun = true;
			sub->from = from;
			if (status)
				sub_drop(f, sub);
			sub->ready(sub, status);
			again = true;
			break;
		}
	}
}

static bool has_begun(const struct pubsub_feed *f)
{
	return f->said && (f->pattern ? env_now(f->p->home.env) >= f->begins_ns : f->known);
}

void feed_said(struct pubsub *p, struct pubsub_feed *f, int status, const struct chore *k)
{
	/* What only a pattern wanted so far may still bring messages of before. */
	uint64_t from = f->said || f->pattern ? 0 : k->head.next;

	/* Publishers cache the list of patterns. */
	if (f->pattern && !f->said)
		f->begins_ns = env_now(p->home.env) + PATTERNS_NS + PATTERNS_NS / 8;
	if (!status) {
		f->said = k->count;
		f->said_ns = env_now(p->home.env);
	}
	if (!status && p->chores_wait)
		env_timer_set(p->home.env, &p->tick, 0);
	if (!status && !f->pattern && !f->known) {
		f->known = true;
		f->next = k->head.next;
	}
	if (status && !f->said)
		subs_ready(f, status, 0, UINT32_MAX);
	else if (has_begun(f))
		subs_ready(f, 0, from, status ? UINT32_MAX : f->said);
}

/* With many feeds the polls get rarer, because a tick starts at most LOOKS_MAX of them. */
static uint64_t poll_ns(const struct pubsub *p)
{
	uint64_t ns = 2 * TICK_NS * p->feeds.used / LOOKS_MAX;

	return ns > POLL_NS ? ns : POLL_NS;
}

/* What is to be done for a feed now. Returns false when it is not needed any more. */
static bool feed_tend(struct pubsub *p, struct pubsub_feed *f)
{
	uint64_t now = env_now(p->home.env);
	bool renew = f->said && now - f->said_ns > LEASE_NS / 3;

	if (f->chore || (!f->subs_n && now < f->linger_ns))
		return true;
	if (has_begun(f) || MUTANT(pubsub_begins_early))
		subs_ready(f, 0, 0, has_begun(f) ? f->said : UINT32_MAX);
	if (f->subs_n != f->said || renew)
		p->chores_wait |= !chore_start(p, f);
	else if (!f->subs_n && (f->pattern || now - f->heard_ns > QUIET_NS ||
				!wanted_by_pattern(p, name_bytes(&f->name))))
		return false;
	if (f->known && !f->pattern && !MUTANT(pubsub_never_looks) &&
	    (f->want > f->next || now - f->looked_ns > poll_ns(p)))
		feed_look(p, f);
	return true;
}

static uint32_t list_tend(struct pubsub *p, struct cds_list_head *list)
{
	struct pubsub_feed *f, *next;
	uint32_t n = 0;

	cds_list_for_each_entry_safe(f, next, list, node) {
		if (feed_tend(p, f))
			n++;
		else
			feed_free(p, f);
	}
	return n;
}

static uint64_t tick_delay_ns(const struct pubsub *p)
{
	uint64_t now = env_now(p->home.env), delay_ns = TICK_NS;
	const struct pubsub_feed *f;

	cds_list_for_each_entry(f, &p->patterns, node) {
		if (f->begins_ns > now && f->begins_ns - now < delay_ns)
			delay_ns = f->begins_ns - now;
	}
	return delay_ns;
}

static void tick(void *ctx)
{
	struct pubsub *p = ctx;
	uint32_t n;

	p->chores_wait = false;
	p->first_bucket++;
	n = list_tend(p, &p->patterns);
	for (uint32_t i = 0; i < BUCKETS; i++)
		n += list_tend(p, &p->bucket[(p->first_bucket + i) % BUCKETS]);
	if (n)
		env_timer_set(p->home.env, &p->tick, tick_delay_ns(p));
}

void feeds_init(struct pubsub *p, struct arena *arena)
{
	pool_init(&p->feeds, arena, sizeof(struct pubsub_feed), p->cfg.feeds_max);
	CDS_INIT_LIST_HEAD(&p->patterns);
	for (uint32_t i = 0; i < BUCKETS; i++)
		CDS_INIT_LIST_HEAD(&p->bucket[i]);
	p->tick = (struct env_timer){ .fire = tick, .ctx = p };
}

int pubsub_follow(struct pubsub *p, struct pubsub_sub *sub)
{
	struct pubsub_feed *f;

	if (!sub->topic.len)
		return -EINVAL;
	if (sub->topic.len > PUBSUB_TOPIC_MAX)
		return -EMSGSIZE;
	f = feed_find(p, sub->topic, sub->pattern);
	if (!f)
		f = feed_new(p, sub->topic, sub->pattern);
	if (!f) {
		p->count.refused++;
		return -ENOBUFS;
	}
	sub->begun = false;
	sub->feed = f;
	f->subs_n++;
	cds_list_add_tail(&sub->node, &f->subs);
	/* The first one does not wait for the tick. */
	env_timer_set(p->home.env, &p->tick, 0);
	return 0;
}

void pubsub_leave(struct pubsub *p, struct pubsub_sub *sub)
{
	if (!sub->feed)
		return;
	sub->feed->linger_ns = sub->lingers ? env_now(p->home.env) + LINGER_NS : 0;
	sub_drop(sub->feed, sub);
	/* Other nodes count it until the list has changed. */
	if (sub->counted)
		env_timer_set(p->home.env, &p->tick, 0);
}
