// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Delivers notifications in order, across topics too.
 *
 * A publisher's node sends them in order, but one may have to wait: for an earlier message of its
 * topic, or because it is large and must be read. All later ones then queue by commit time. That
 * time rises both within a topic and within a connection, so a missing notification sorts before
 * the one that waits for it, and after those that its connection sent earlier.
 */
#include <pubsub/feed/feed.h>

/**
 * struct notice - a notification
 * @node: in the queue
 * @topic: its topic
 * @batch: its messages; none if it is from a poll, or announces a large message
 * @end: it is complete when the messages before this one have been delivered
 * @stamp: commit time
 * @previous: time of the message before @batch; UINT64_MAX if it is from a poll
 * @origin: the node that has sent it first, or 0
 * @rerouted: see struct arrival
 * @since_ns: when it arrived
 * @size: its memory
 * @sought: the search for the first message that is due to patterns has been started
 * @fetched: the missing messages have been requested from the store
 * @mem: of @topic and @batch, if it is queued
 */
struct notice {
	struct cds_list_head node;
	struct bytes topic;
	struct wire_pubsub_batch batch;
	uint64_t end;
	uint64_t stamp;
	uint64_t previous;
	uint32_t origin;
	bool rerouted;
	uint64_t since_ns;
	size_t size;
	bool sought;
	bool fetched;
	uint8_t mem[];
};

struct inbox {
	struct cds_list_head queue;
	size_t bytes;
	struct env_timer timer;
};

/* A message on its way to the subscriptions. @topic is a hash; it and @late are valid once @recorded. */
struct delivery {
	struct pubsub_message m;
	struct arrival arrival;
	uint64_t topic;
	bool late;
	bool recorded;
};

/* Return: false if a subscription that needs the order across topics must not get the message. */
static bool order_admit(struct pubsub *p, struct pubsub_sub *sub, struct delivery *d)
{
	/* Its publisher did not know of the pattern yet, and may have announced later messages. */
	if (sub->pattern && !d->arrival.announced && d->m.time_us <= sub->feed->time)
		return false;
	if (!d->recorded) {
		d->topic = pubsub_hash(p, d->m.topic);
		d->late = arrival_record(p, &d->arrival);
		d->recorded = true;
	}
	if (arrival_admit(sub->order, d->topic, &d->arrival, d->late))
		return true;
	p->count.overtaken++;
	sub->lost(sub);
	return false;
}

static void subs_deliver(struct pubsub *p, struct pubsub_feed *f, struct delivery *d)
{
	struct pubsub_sub *sub;

	cds_list_for_each_entry(sub, &f->subs, node) {
		if (sub->order && !order_admit(p, sub, d))
			continue;
		p->count.delivered++;
		sub->message(sub, &d->m);
	}
}

/* To the subscribers of @f, which may be NULL, and to those of patterns. */
static void message_deliver(struct pubsub *p, struct pubsub_feed *f, struct pubsub_message m,
			    struct arrival arrival)
{
	struct delivery d = { .m = m, .arrival = arrival };
	bool patterns = pubsub_patterns_apply(m.topic);
	struct pattern_walk walk = { 0 };

	d.m.topic = pubsub_alias_unwrap(m.topic, &d.m.data);
	if (f && m.number >= f->from)
		subs_deliver(p, f, &d);
	while (patterns && (f = patterns_next(p, d.m.topic, &walk)))
		subs_deliver(p, f, &d);
}

static struct arrival arrival_of(const struct notice *n)
{
	return (struct arrival){ .announced = true,
				 .rerouted = n->rerouted,
				 .origin = n->origin,
				 .earliest = n->stamp,
				 .stamp = n->stamp };
}

/* @n: the notification of its topic whose turn it is, or NULL. @stamp: the commit time of the batch. */
static void batch_deliver(struct pubsub *p, struct pubsub_feed *f,
			  const struct wire_pubsub_batch *b, uint64_t end, const struct notice *n,
			  uint64_t stamp)
{
	const struct arrival unannounced = { .origin = b->origin,
					     .earliest = min_u64(b->time, stamp),
					     .stamp = stamp };
	struct pubsub_message m = { .topic = feed_name(f), .number = b->first, .time_us = b->time };
	size_t pos = 0;

	feed_channel_set(p, f, b);
	for (; m.number < end && wire_bytes_list_next(&b->messages, &pos, &m.data); m.number++) {
		bool announced = n && n->batch.first <= m.number && m.number < n->end;

		if (m.number < f->next && !MUTANT(pubsub_gives_again))
			continue;
		f->next = m.number + 1;
		f->time = max_u64(f->time, b->time);
		if (!b->restored)
			message_deliver(p, f, m, announced ? arrival_of(n) : unannounced);
	}
}

/* Could a notification that is queued before @n be from the same connection? */
static bool follows_own_origin(const struct inbox *inbox, const struct notice *n)
{
	const struct notice *earlier;

	cds_list_for_each_entry(earlier, &inbox->queue, node) {
		if (earlier == n)
			break;
		if (!earlier->origin || !n->origin || earlier->origin == n->origin)
			return true;
	}
	return false;
}

/* While the messages of @f were read, notifications of other nodes may have been sorted in ahead. */
static const struct notice *notice_in_turn(const struct inbox *inbox, struct pubsub_feed *f)
{
	const struct notice *n;

	cds_list_for_each_entry(n, &inbox->queue, node) {
		if (bytes_eq(n->topic, feed_name(f)))
			return follows_own_origin(inbox, n) ? NULL : n;
	}
	return NULL;
}

void feed_deliver(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_batch *b,
		  uint64_t stamp)
{
	batch_deliver(p, f, b, f->want, notice_in_turn(p->inbox, f), stamp);
}

/* No feed has tracked these messages, so patterns have not received them. */
static void deliver_untracked(struct pubsub *p, const struct notice *n)
{
	struct pubsub_message m = { .topic = n->topic,
				    .number = n->batch.first,
				    .time_us = n->batch.time };
	size_t pos = 0;

	if (!n->batch.messages.n && n->end > n->batch.first)
		patterns_lost(p, n->topic, n->batch.time);
	for (; wire_bytes_list_next(&n->batch.messages, &pos, &m.data); m.number++)
		message_deliver(p, NULL, m, arrival_of(n));
}

/* Did the feed start after these messages although they are due? */
static bool was_overtaken(struct pubsub *p, const struct notice *n)
{
	return n->batch.time <= discovery_watermark(p) &&
	       n->batch.time > patterns_since(p, n->topic);
}

/* Return: NULL if it is complete, else the feed that lacks messages. */
static struct pubsub_feed *notice_deliver(struct pubsub *p, const struct notice *n)
{
	struct pubsub_feed *f = feed_notified(p, n->topic);

	if (!f) {
		if (patterns_since(p, n->topic) == UINT64_MAX)
			return NULL;
		discovery_discard(p, n->stamp, env_now(p->home.env));
		deliver_untracked(p, n);
		return NULL;
	}
	if (!f->first)
		feed_track(p, f, n->batch.first, n->previous);
	if (f->seeking)
		return f;
	if (n->end <= f->first) {
		if (was_overtaken(p, n))
			deliver_untracked(p, n);
		return NULL;
	}
	if (MUTANT(pubsub_gap_ignored) && n->batch.first > f->next)
		f->next = n->batch.first;
	if (n->batch.first <= f->next)
		batch_deliver(p, f, &n->batch, n->end, n, n->stamp);
	if (f->next < n->end)
		return f;
	if (f->stamp < n->stamp)
		f->stamp = n->stamp;
	f->time = max_u64(f->time, n->stamp);
	return NULL;
}

/* The topic catches up by itself from now on, without holding up the others. */
static void notice_abandon(struct pubsub *p, const struct notice *n, struct pubsub_feed *f)
{
	p->count.reordered++;
	if (f->want < n->end)
		f->want = n->end;
	feed_suspect(p, f);
}

/* Return: false if it cannot wait any longer. */
static bool notice_wait(struct pubsub *p, struct notice *n, struct pubsub_feed *f)
{
	uint64_t waited_ns = env_now(p->home.env) - n->since_ns;
	bool *requested = f->seeking ? &n->sought : &n->fetched;
	bool gap = n->batch.first > f->next;

	if (waited_ns >= INBOX_HOLD_NS || (*requested && !f->read) ||
	    p->inbox->bytes > p->cfg.memory / 8 || MUTANT(pubsub_topics_overtake))
		return false;
	if (gap && waited_ns < GAP_NS) {
		env_timer_set(p->home.env, &p->inbox->timer, GAP_NS - waited_ns);
		return true;
	}
	/* The messages that a search finds are a gap, whose notifications may be in flight. */
	if (!f->seeking && f->want < n->end)
		f->want = n->end;
	if (!*requested && feed_read(p, f)) {
		*requested = true;
		p->count.missed += gap;
	}
	env_timer_set(p->home.env, &p->inbox->timer, TICK_NS);
	return true;
}

void inbox_run(struct pubsub *p)
{
	struct notice *n, *next;

	cds_list_for_each_entry_safe(n, next, &p->inbox->queue, node) {
		struct pubsub_feed *f = notice_deliver(p, n);

		if (f && notice_wait(p, n, f))
			return;
		if (f)
			notice_abandon(p, n, f);
		cds_list_del(&n->node);
		p->inbox->bytes -= n->size;
		slab_free(&p->memory, n);
	}
}

static struct notice *notice_copy(struct pubsub *p, const struct notice *n)
{
	size_t len = n->topic.len + BATCH_COST, pos = 0;
	struct notice *copy;
	struct bytes data;
	struct buf batch;

	while (wire_bytes_list_next(&n->batch.messages, &pos, &data))
		len += MESSAGE_COST + data.len;
	copy = slab_alloc(&p->memory, sizeof(*n) + len);
	if (!copy)
		return NULL;
	*copy = *n;
	copy->size = sizeof(*n) + len;
	copy->since_ns = env_now(p->home.env);
	copy->topic.data = memcpy(copy->mem, n->topic.data, n->topic.len);
	batch = buf_of(copy->mem + n->topic.len, len - n->topic.len);
	if (!wire_set_encode(&wire_pubsub_batch_set, &n->batch, &batch) &&
	    !wire_set_decode(&wire_pubsub_batch_set, buf_bytes(&batch), &copy->batch))
		return copy;
	slab_free(&p->memory, copy);
	return NULL;
}

static void inbox_add(struct pubsub *p, const struct notice *n)
{
	struct cds_list_head *queue = &p->inbox->queue, *after = queue->prev;
	struct pubsub_feed *f;
	struct notice *copy;

	if (cds_list_empty(queue) && !notice_deliver(p, n))
		return;
	copy = notice_copy(p, n);
	if (!copy) {
		f = notice_deliver(p, n);
		if (f)
			notice_abandon(p, n, f);
		return;
	}
	if (after != queue && cds_list_first_entry(queue, struct notice, node)->stamp > n->stamp)
		after = queue;
	while (after != queue && cds_list_entry(after, struct notice, node)->stamp > n->stamp)
		after = after->prev;
	cds_list_add(&copy->node, after);
	p->inbox->bytes += copy->size;
	inbox_run(p);
}

/*
 * Until a new pattern is confirmed, only some publishers know of it. If their notifications started
 * a feed, the messages of the others would be gaps in it, for which all topics would wait.
 */
static bool is_premature(struct pubsub *p, const struct wire_pubsub_news *news)
{
	uint64_t now, since;

	if (feed_find(p, news->topic, false))
		return false;
	now = txn_now(p->home.txns);
	since = patterns_since(p, news->topic);
	/* The pattern began before the clocks were set back. */
	if (since != UINT64_MAX && since > now + DHT_AHEAD_US)
		return false;
	return since >= max_u64(now, news->batch.time);
}

void inbox_recv(struct pubsub *p, const struct wire_pubsub_news *news)
{
	bool rerouted = notification_record(p, news->origin, news->serial);

	if (is_premature(p, news))
		return;
	inbox_add(p, &(struct notice){ .topic = news->topic,
				       .batch = news->batch,
				       .previous = news->previous,
				       .origin = news->origin,
				       .rerouted = rerouted,
				       .end = news->batch.first + (news->batch.messages.n ?: 1),
				       .stamp = news->stamp });
}

void inbox_expect(struct pubsub *p, struct bytes topic, uint64_t end, uint64_t stamp)
{
	uint8_t name[PUBSUB_TOPIC_MAX];

	/* The feed that holds the name may be replaced. */
	topic.data = memcpy(name, topic.data, topic.len);
	inbox_add(p, &(struct notice){ .topic = topic,
				       .batch.first = end,
				       .end = end,
				       .stamp = stamp,
				       .previous = UINT64_MAX });
}

static void timer_fired(void *ctx)
{
	inbox_run(ctx);
}

size_t inbox_arena_size(void)
{
	return sizeof(struct inbox);
}

void inbox_init(struct pubsub *p, struct arena *arena)
{
	p->inbox = arena_alloc(arena, inbox_arena_size());
	CDS_INIT_LIST_HEAD(&p->inbox->queue);
	p->inbox->timer = (struct env_timer){ .fire = timer_fired, .ctx = p };
}
