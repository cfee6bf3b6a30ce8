// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Finds the messages whose notification was lost, and reads them from the store.
 *
 * The node polls its topics in turn, at a fixed rate. With many topics a turn would take too long,
 * so their owners report each change instead. If such a report may have been lost, the node polls
 * all topics once, quickly.
 */
#include <pubsub/feed/feed.h>

#include <common/base/minmax.h>
#include <kv/api/changes.h>

/* Batches in one read. */
#define FETCH_ITEMS  32
/* Polls per tick: without reports, with them, and after they were interrupted. */
#define POLLS	     8
#define POLLS_STREAM 1
#define POLLS_RESYNC 500
/* A topic whose last poll is older may lack messages that this node does not know of. */
#define POLLED_NS    (4 * POLL_NS)

/* A read of the topic or the messages of @feed; free if that is NULL. */
struct feed_read {
	struct pubsub *p;
	struct pubsub_feed *feed;
	/* The time, and the feed's members of these names, when the topic was requested. */
	uint64_t began_ns;
	uint64_t want;
	uint64_t changed;
	/* While the feed is seeking, the first message that is due is one of these or between them. */
	uint64_t low;
	uint64_t high;
	struct queued_op get;
	uint8_t keys[2 * PUBSUB_KEY_MAX];
};

/**
 * struct poller - the state
 * @turns: topics, least recently polled first
 * @suspects: topics that may have missed a notification
 * @credit: polls left in this tick
 * @resync_ns: the topics that are due until then may have missed a report
 * @changes: the reports
 * @many: the subscribed topics need them
 * @reads_n: reads in flight
 * @read: those
 */
struct poller {
	struct cds_list_head turns;
	struct cds_list_head suspects;
	uint32_t credit;
	uint64_t resync_ns;
	struct dht_changes changes;
	bool many;
	uint32_t reads_n;
	struct feed_read read[LOOKS_MAX];
};

static void read_messages(struct feed_read *r);
static void read_channel(struct feed_read *r, uint64_t number);
static void seek_step(struct feed_read *r);

static void poll_later(struct pubsub *p, struct pubsub_feed *f)
{
	f->suspect = false;
	due_set(&f->poll, &p->poller->turns, env_now(p->home.env) + POLL_NS);
}

void feed_suspect(struct pubsub *p, struct pubsub_feed *f)
{
	if (!f->suspect)
		due_set(&f->poll, &p->poller->suspects, env_now(p->home.env) + DELAY_NS);
	f->suspect = true;
}

bool feed_is_polled(const struct pubsub *p, const struct pubsub_feed *f)
{
	if (!f->first)
		return false;
	return env_now(p->home.env) < f->polled_ns + POLLED_NS ||
	       (p->poller->changes.complete && !feed_lags(f));
}

/* Return: the time after which the messages of a topic are due to patterns. */
static uint64_t due_after(struct pubsub *p, const struct pubsub_feed *f)
{
	return max_u64(f->time, patterns_since(p, feed_name(f)));
}

/* One read is left to the inbox. */
static void polls_start(struct pubsub *p)
{
	uint64_t now = env_now(p->home.env);
	struct poller *all = p->poller;

	while (all->reads_n < LOOKS_MAX - 1 && !MUTANT(pubsub_never_looks)) {
		struct due *d = due_take(&all->suspects, now);
		struct pubsub_feed *f;
		bool needed;

		if (!d && all->credit) {
			all->credit--;
			d = due_take(&all->turns, now);
		}
		if (!d)
			return;
		f = cds_list_entry(d, struct pubsub_feed, poll);
		needed = (!f->suspect && !relay_responds(f)) || feed_lags(f) ||
			 f->polled_ns + POLL_NS <= all->resync_ns;
		poll_later(p, f);
		if (needed && !feed_read(p, f))
			feed_suspect(p, f);
	}
}

static void read_release(struct feed_read *r)
{
	r->feed->read = NULL;
	r->feed = NULL;
	r->p->poller->reads_n--;
}

/* @end: the topic has the messages before this one, or 0. */
static void read_end(struct feed_read *r, uint64_t end)
{
	struct pubsub_feed *f = r->feed;
	struct pubsub *p = r->p;

	read_release(r);
	/* No notification comes for an alias whose name matches no pattern. */
	if (f->quiet && pubsub_is_alias(feed_name(f)))
		f->want = max_u64(f->want, end);
	if (feed_lags(f) || f->polled_ns + POLL_NS <= p->poller->resync_ns)
		feed_suspect(p, f);
	/* Their notifications may be in flight, and have to sort before this one. */
	if (end > f->next && end > f->want)
		inbox_expect(p, feed_name(f), end, r->get.op.version.counter + 1);
	inbox_run(p);
	polls_start(p);
}

/* The topic no longer has the next message of the feed. */
static void feed_skip(struct pubsub *p, struct pubsub_feed *f, const struct wire_pubsub_topic *head)
{
	/* Patterns do not keep an empty topic from being removed, and a new one skips numbers. */
	bool recreated = head->has_previous && !head->dropped;

	if (head->first > f->from)
		subs_lost(f);
	patterns_lost(p, feed_name(f), recreated ? 0 : head->dropped ?: UINT64_MAX);
	f->next = head->first;
}

static void seek_start(struct feed_read *r, const struct wire_pubsub_topic *head, bool exists)
{
	struct pubsub_feed *f = r->feed;

	if (!exists || head->dropped > due_after(r->p, f))
		patterns_lost(r->p, feed_name(f), head->dropped ?: UINT64_MAX);
	r->high = f->first;
	r->low = exists ? head->first : r->high;
	seek_step(r);
}

/* Skip the messages of an alias that no pattern matches. Its feed stays, to cache the name. */
static void alias_polled(struct pubsub *p, struct pubsub_feed *f, uint64_t end)
{
	if (end > f->next)
		f->since_ns = env_now(p->home.env);
	if (patterns_since(p, feed_name(f)) != UINT64_MAX)
		return;
	f->seeking = false;
	f->next = max_u64(f->next, end);
}

static void topic_read(struct dht_op *op)
{
	struct feed_read *r = op->ctx;
	struct pubsub_feed *f = r->feed;
	struct wire_pubsub_topic head = { .first = r->want, .next = r->want };
	bool trimmed;

	if (op->status ? op->status != -ENOENT :
			 wire_set_decode(&wire_pubsub_topic_set, op->value, &head)) {
		r->p->count.strange += !op->status;
		read_end(r, 0);
		return;
	}
	if (head.first < head.next && feed_lacks_channel(r->p, f)) {
		read_channel(r, head.next - 1);
		return;
	}
	if (!f->first && !op->status)
		feed_track(r->p, f, head.next, topic_newest(&head));
	if (f->quiet && pubsub_is_alias(feed_name(f)))
		alias_polled(r->p, f, head.next);
	if (f->seeking) {
		seek_start(r, &head, !op->status);
		return;
	}
	f->polled_ns = r->began_ns;
	if (f->stamp < r->changed)
		f->stamp = r->changed;
	/* A mere poll waits for the notifications, which may still carry the messages. */
	trimmed = head.first > f->next && r->want > f->next;
	if (trimmed)
		feed_skip(r->p, f, &head);
	if (f->next >= head.next)
		f->time = max_u64(f->time, topic_newest(&head));
	if (trimmed && f->want > f->next) {
		f->want = head.next;
		read_messages(r);
	} else {
		read_end(r, head.next);
	}
}

static void read_topic(struct feed_read *r)
{
	struct dht_op op = { .done = topic_read, .ctx = r, .kind = DHT_GET };

	r->want = r->feed->want;
	r->changed = r->feed->changed;
	r->began_ns = env_now(r->p->home.env);
	op.key = pubsub_key(r->keys, 't', feed_name(r->feed), bytes_of(NULL, 0));
	queued_op_start(r->p, &r->get, &op);
}

static void messages_read(struct dht_op *op)
{
	struct feed_read *r = op->ctx;
	struct pubsub_feed *f = r->feed;
	struct wire_pubsub_batch b;
	uint64_t before = f->next;
	struct dht_item item;
	size_t pos = 0;

	while (!op->status && dht_op_item(op, &pos, &item)) {
		if (wire_set_decode(&wire_pubsub_batch_set, item.value, &b)) {
			r->p->count.strange++;
			break;
		}
		if (b.first > f->next)
			break;
		feed_deliver(r->p, f, &b, item.version.counter);
	}
	if (op->status || f->next >= f->want)
		read_end(r, 0);
	else if (f->next > before)
		read_messages(r);
	else
		read_topic(r);
}

static void read_batches(struct feed_read *r, uint64_t from, uint64_t n,
			 void (*done)(struct dht_op *op))
{
	struct dht_op op = { .done = done, .ctx = r, .limit = (uint32_t)min_u64(n, FETCH_ITEMS) };

	queued_search_start(r->p, &r->get, op, feed_name(r->feed), from, r->keys);
}

static void read_messages(struct feed_read *r)
{
	read_batches(r, r->feed->next, r->feed->want - r->feed->next, messages_read);
}

static void channel_read(struct dht_op *op)
{
	struct feed_read *r = op->ctx;
	struct wire_pubsub_batch b;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		read_end(r, 0);
		return;
	}
	if (dht_op_item(op, &pos, &item) &&
	    !wire_set_decode(&wire_pubsub_batch_set, item.value, &b))
		feed_channel_set(r->p, r->feed, &b);
	r->feed->channel_read = true;
	read_topic(r);
}

static void read_channel(struct feed_read *r, uint64_t number)
{
	read_batches(r, number, 1, channel_read);
}

static void read_next(struct feed_read *r)
{
	if (r->feed->want > r->feed->next && !r->feed->seeking)
		read_messages(r);
	else
		read_topic(r);
}

/* A batch that was removed meanwhile counts as due, so that its loss is reported. */
static void seek_read(struct dht_op *op)
{
	struct feed_read *r = op->ctx;
	uint64_t middle = (r->low + r->high) / 2;
	struct wire_pubsub_batch b;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		read_end(r, 0);
		return;
	}
	if (!dht_op_item(op, &pos, &item) ||
	    wire_set_decode(&wire_pubsub_batch_set, item.value, &b))
		r->high = middle;
	else if (b.time > due_after(r->p, r->feed))
		r->high = min_u64(b.first, middle);
	else
		r->low = max_u64(b.first + b.messages.n, middle + 1);
	seek_step(r);
}

/* Binary search: the times of a topic's batches rise with their numbers. */
static void seek_step(struct feed_read *r)
{
	if (r->low < r->high) {
		read_batches(r, (r->low + r->high) / 2, 1, seek_read);
		return;
	}
	r->feed->first = r->feed->next = r->high;
	r->feed->seeking = false;
	read_next(r);
}

bool feed_read(struct pubsub *p, struct pubsub_feed *f)
{
	struct feed_read *r = p->poller->read;

	if (f->read || p->poller->reads_n == LOOKS_MAX)
		return false;
	while (r->feed)
		r++;
	p->poller->reads_n++;
	r->p = p;
	r->feed = f;
	r->get.immediate = true;
	f->read = r;
	read_next(r);
	return true;
}

void feed_track(struct pubsub *p, struct pubsub_feed *f, uint64_t first, uint64_t previous)
{
	f->seeking = previous > due_after(p, f);
	f->first = first;
	f->next = first;
	f->polled_ns = env_now(p->home.env);
	poll_later(p, f);
	if (feed_lags(f))
		feed_suspect(p, f);
}

void feed_untrack(struct pubsub *p, struct pubsub_feed *f)
{
	cds_list_del(&f->poll.node);
	if (!f->read)
		return;
	queued_op_stop(&f->read->get);
	read_release(f->read);
}

void poller_tick(struct pubsub *p)
{
	struct poller *all = p->poller;

	if (discovery_tick(p, all->changes.complete) || all->many)
		dht_changes_open(p->home.dht, &all->changes);
	else
		dht_changes_close(&all->changes);
	if (!all->changes.complete || cds_list_empty(&all->turns))
		all->credit = POLLS;
	else if (cds_list_first_entry(&all->turns, struct due, node)->due_ns <= all->resync_ns)
		all->credit = POLLS_RESYNC;
	else
		all->credit = POLLS_STREAM;
	polls_start(p);
}

void feed_changed(void *ctx, struct bytes key, const struct dht_version *version)
{
	struct bytes topic = pubsub_topic_of(key);
	struct pubsub_feed *f = feed_find(ctx, topic, false);

	if (!f && topic.len && topic.len <= PUBSUB_TOPIC_MAX &&
	    version->counter > max_u64(patterns_since(ctx, topic), discovery_watermark(ctx))) {
		f = feed_notified(ctx, topic);
		if (!f)
			patterns_lost(ctx, topic, UINT64_MAX);
	}
	if (!f || version->counter <= f->changed)
		return;
	f->changed = version->counter;
	if (feed_lags(f))
		feed_suspect(ctx, f);
}

static void reports_lost(void *ctx)
{
	struct pubsub *p = ctx;

	discovery_interrupted(p);
	if (p->poller->changes.complete)
		p->poller->resync_ns = env_now(p->home.env) + POLL_NS;
}

void poller_stream(struct pubsub *p, bool wanted)
{
	p->poller->many = wanted;
}

size_t poller_arena_size(void)
{
	return sizeof(struct poller);
}

void poller_init(struct pubsub *p, struct arena *arena)
{
	struct poller *all = p->poller = arena_alloc(arena, poller_arena_size());

	CDS_INIT_LIST_HEAD(&all->turns);
	CDS_INIT_LIST_HEAD(&all->suspects);
	all->changes =
		(struct dht_changes){ .changed = feed_changed,
				      .lost = reports_lost,
				      .ctx = p,
				      .from = bytes_of(PUBSUB_PREFIX "t", PUBSUB_PREFIX_LEN + 1),
				      .to = bytes_of(PUBSUB_PREFIX "u", PUBSUB_PREFIX_LEN + 1) };
}
