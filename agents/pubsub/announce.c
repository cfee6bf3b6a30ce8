// SPDX-License-Identifier: GPL-2.0-or-later
/* After a commit: read the lists of nodes, notify those in order, and count their subscribers. */
#include <pubsub/outbox.h>

#include <common/suspect/rtt_table.h>
#include <overlay/ring/call.h>

/* Time for a node with a cover (feed/listing.c) to report its matching subscriptions. */
#define COUNT_NS       ENV_SEC
/* A cached list must stay valid this long, because the outbox may still wait for other reads. */
#define LIST_MARGIN_US (LEASE_NS / 6 / 1000)

static struct bytes patterns_of(const struct pubsub *p)
{
	return bytes_of(p->publisher->patterns.list, p->publisher->patterns.len);
}

/* One notification for each run of messages with the same topic. */
static void runs_send(struct outbox *o)
{
	size_t pos[CHANGE_TOPICS_MAX] = { 0 };
	struct wire_pubsub_batch stored[CHANGE_TOPICS_MAX];
	struct bytes v[WIRE_PUBSUB_BATCH];
	struct pubsub *p = o->change.p;

	for (uint32_t i = 0; i < o->parts; i++)
		xassert(!wire_set_decode(&wire_pubsub_batch_set, o->part[i].batch, &stored[i]));
	for (uint32_t at = 0; at < o->messages;) {
		struct part *t = o->order[at];
		struct wire_pubsub_batch *all = &stored[t - o->part], run = *all;
		struct audience to = { .topic = part_topic(t),
				       .name = part_topic(t),
				       .members = buf_bytes(&t->slot->members),
				       .patterns = patterns_of(p) };

		run.messages = (struct wire_bytes_list){ .v = v };
		for (; at < o->messages && o->order[at] == t; at++, all->first++)
			wire_bytes_list_next(&all->messages, &pos[t - o->part],
					     &v[run.messages.n++]);
		members_find(p, &to);
		members_send(p, &to, &run, o->change.commit.version.counter, t->head.previous);
		t->head.previous = run.time;
		t->receivers = to.subscribers;
	}
}

static void counts_request(struct outbox *o)
{
	struct pubsub *p = o->change.p;
	struct wire_pubsub_members list;
	struct wire_pubsub_member m;
	size_t pos = 0;

	if (env_now(p->home.env) < p->publisher->counts_paused_ns ||
	    wire_set_decode(&wire_pubsub_members_set, patterns_of(p), &list))
		return;
	o->count_op = p->session + (p->publisher->count_ops += CHANGE_TOPICS_MAX);
	while (wire_pubsub_member_list_next(&list.members, &pos, &m)) {
		for (uint32_t i = 0; m.has_covers && !member_is_own(p, &m) && i < o->parts; i++) {
			struct wire_pubsub_count q = { .grid = ring_grid(p->home.ring),
						       .op = o->count_op + i,
						       .topic = part_topic(&o->part[i]) };

			if (member_matches(p, &m, q.topic, q.topic))
				o->pending +=
					!ring_link_send(p->home.link, &wire_pubsub_count_msg, &q,
							&(struct env_peer){ m.id, m.addr }, true);
		}
	}
}

/* The entry of a dead node lasts for up to LEASE_NS, and must not delay every message. */
static void counts_late(void *ctx)
{
	struct outbox *o = ctx;
	struct pubsub *p = o->change.p;

	p->publisher->counts_paused_ns = env_now(p->home.env) + LEASE_NS / 4;
	outbox_end(o, 0);
}

void outbox_counted(struct pubsub *p, const struct wire_pubsub_counted *m)
{
	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->publisher->outbox[i];

		if (o->state != OUTBOX_COUNTING || m->op - o->count_op >= o->parts)
			continue;
		/* The cover has counted as one. */
		o->part[m->op - o->count_op].receivers += m->count - 1;
		if (--o->pending)
			return;
		env_timer_cancel(p->home.env, &o->timer);
		outbox_end(o, 0);
	}
}

static void outbox_send(struct outbox *o)
{
	runs_send(o);
	counts_request(o);
	if (!o->pending) {
		outbox_end(o, 0);
		return;
	}
	outbox_enter(o, OUTBOX_COUNTING);
	o->timer = (struct env_timer){ .fire = counts_late, .ctx = o };
	env_timer_set(o->change.p->home.env, &o->timer,
		      COUNT_NS + RTT_FIRST_CONTACT * ring_rtt_ns(o->change.p->home.ring, NULL));
}

static void patterns_await(struct outbox *o);

static void patterns_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;
	struct pattern_cache *cache = &p->publisher->patterns;
	bool valid = op->status ? op->status == -ENOENT : op->value.len <= sizeof(cache->list);

	cache->reading = false;
	if (valid) {
		cache->len = op->status ? 0 : op->value.len;
		if (cache->len)
			memcpy(cache->list, op->value.data, cache->len);
		cache->read_ns = cache->reading_ns;
	}
	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->publisher->outbox[i];

		if (o->state != OUTBOX_AWAITS_PATTERNS)
			continue;
		if (valid)
			patterns_await(o);
		else
			outbox_send(o);
	}
}

/* A new pattern expects the messages that are committed PATTERNS_NS after it was listed. */
static void patterns_await(struct outbox *o)
{
	struct pubsub *p = o->change.p;
	struct pattern_cache *cache = &p->publisher->patterns;

	if (cache->read_ns && o->stored_ns < cache->read_ns + PATTERNS_NS) {
		outbox_send(o);
		return;
	}
	outbox_enter(o, OUTBOX_AWAITS_PATTERNS);
	if (cache->reading)
		return;
	cache->reading = true;
	cache->reading_ns = env_now(p->home.env);
	cache->op = (struct dht_op){ .done = patterns_read, .ctx = p, .kind = DHT_GET };
	cache->op.key = pubsub_key(cache->key, 'p', bytes_of(NULL, 0), bytes_of(NULL, 0));
	dht_op_start(p->home.dht, &cache->op);
}

void slot_clear(struct pubsub *p, struct topic_slot *slot)
{
	slab_free(&p->memory, slot->members.data);
	slot->members = buf_of(NULL, 0);
	slot->until = 0;
}

static void slot_fill(struct pubsub *p, struct part *t, struct bytes members)
{
	void *copy;

	slot_clear(p, t->slot);
	if (members.len) {
		copy = slab_alloc(&p->memory, members.len);
		if (!copy)
			return;
		t->slot->members = buf_of(copy, members.len);
		buf_append(&t->slot->members, members.data, members.len);
	}
	t->slot->changes = t->head.changes;
	t->slot->until = members_until(members);
}

/* Without the list, the nodes find the messages by themselves (feed/fetch.c). */
static void members_read(struct dht_op *op)
{
	struct part *t = op->ctx;
	struct outbox *o = t->outbox;

	if (!op->status || op->status == -ENOENT)
		slot_fill(o->change.p, t, op->status ? bytes_of(NULL, 0) : op->value);
	if (!--o->pending)
		patterns_await(o);
}

void outbox_announce(struct outbox *o)
{
	struct pubsub *p = o->change.p;

	o->stored_ns = env_now(p->home.env);
	o->pending = 0;
	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		if (t->slot->changes == t->head.changes &&
		    t->slot->until > txn_now(p->home.txns) + LIST_MARGIN_US)
			continue;
		t->op = (struct dht_op){ .done = members_read, .ctx = t, .kind = DHT_GET };
		t->op.key = pubsub_key(t->key_mem, 'm', part_topic(t), bytes_of(NULL, 0));
		o->pending += !dht_op_start(p->home.dht, &t->op);
	}
	if (!o->pending)
		patterns_await(o);
}
