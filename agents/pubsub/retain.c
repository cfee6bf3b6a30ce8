// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a topic does not keep. Who publishes removes the oldest messages when
 * there are too many. Those that are too old are looked for by the nodes that
 * own the topics in the first replica class, each its own; a topic without
 * messages and subscribers is removed after the same time.
 */
#include <pubsub/pubsub_priv.h>

#include <common/base/be.h>

/* Time between two looks, and as much again at most, drawn. */
#define LOOK_NS	      (10 * ENV_SEC)
/* Topics looked at in one. */
#define LOOK_ITEMS    64
/* Subscribers read a large message from the store, so no size limit removes it before this age. */
#define LARGE_KEEP_US (10 * ENV_SEC / 1000)

static void trim_read(struct trimmer *t);

bool topic_is_full(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	uint64_t now = txn_now(p->home.txns), old = p->cfg.keep_ns / 1000;

	return head->next - head->first > p->cfg.keep + p->cfg.keep / 8 ||
	       head->bytes > p->cfg.keep_bytes + p->cfg.keep_bytes / 8 ||
	       (head->first == head->next ? head->time : head->since) + old < now;
}

/* Is there too much of a topic as it is now, or is its oldest batch too old? */
static bool too_much(const struct pubsub *p, const struct wire_pubsub_topic *head,
		     const struct old *old)
{
	if (old->large && !p->trimmer.all && old->time + LARGE_KEEP_US > txn_now(p->home.txns))
		return false;
	return p->trimmer.all || head->next - head->first > p->cfg.keep ||
	       head->bytes > p->cfg.keep_bytes ||
	       old->time + p->cfg.keep_ns / 1000 < txn_now(p->home.txns);
}

static void trim_over(struct trimmer *t)
{
	t->all = false;
	t->busy = false;
}

static void trim_begin(struct change *c)
{
	struct trimmer *t = c->ctx;

	t->empty = false;
	t->gone = 0;
	t->messages = 0;
	change_read(c, 't', name_bytes(&t->topic), bytes_of(NULL, 0));
}

/* Take the oldest off the topic; their keys are deleted. */
static void take_old(struct trimmer *t)
{
	struct wire_pubsub_topic *head = &t->head;

	while (t->gone < t->old_n && too_much(t->p, head, &t->old[t->gone])) {
		const struct old *old = &t->old[t->gone++];

		/* Somebody else has removed it, and this is from before. */
		if (old->last < head->first)
			continue;
		t->messages += old->last + 1 - head->first;
		head->first = old->last + 1;
		head->bytes -= old->bytes < head->bytes ? old->bytes : head->bytes;
		head->since = old->time;
		change_write(&t->change,
			     key_batch(change_key(&t->change), name_bytes(&t->topic), old->last),
			     bytes_of(NULL, 0));
	}
	if (t->gone < t->old_n)
		head->since = t->old[t->gone].time;
}

static void write_head(struct trimmer *t, bool keep)
{
	struct buf text = buf_of(t->text, sizeof(t->text));
	struct bytes topic = name_bytes(&t->topic), none = { 0 };

	xassert(!wire_set_encode(&wire_pubsub_topic_set, &t->head, &text));
	change_write(&t->change, pubsub_key(change_key(&t->change), 't', topic, none),
		     keep ? buf_bytes(&text) : none);
}

/* Nobody published for long: the topic goes when nobody listens either. */
static void remove_topic(struct trimmer *t, struct bytes members)
{
	struct wire_pubsub_members all;
	struct wire_pubsub_member m;
	size_t pos = 0;

	if (wire_set_decode(&wire_pubsub_members_set, members, &all)) {
		change_give_up(&t->change, -EBADMSG);
		return;
	}
	while (wire_pubsub_member_list_next(&all.members, &pos, &m)) {
		if (m.until <= txn_now(t->p->home.txns))
			continue;
		change_give_up(&t->change, 0);
		return;
	}
	t->p->count.removed++;
	write_head(t, false);
	change_write(&t->change,
		     pubsub_key(change_key(&t->change), 'm', name_bytes(&t->topic),
				bytes_of(NULL, 0)),
		     bytes_of(NULL, 0));
	change_commit(&t->change);
}

static void trim_got(struct change *c, int status, struct bytes value)
{
	struct trimmer *t = c->ctx;

	if (t->empty) {
		remove_topic(t, value);
		return;
	}
	if (status || wire_set_decode(&wire_pubsub_topic_set, value, &t->head)) {
		change_give_up(c, status);
		return;
	}
	take_old(t);
	if (c->n) {
		write_head(t, true);
		change_commit(c);
		return;
	}
	t->empty = t->head.first == t->head.next && (t->all || topic_is_full(t->p, &t->head));
	if (t->empty)
		change_read(c, 'm', name_bytes(&t->topic), bytes_of(NULL, 0));
	else
		change_give_up(c, 0);
}

static void trim_end(struct change *c, int status)
{
	struct trimmer *t = c->ctx;

	if (!status)
		t->p->count.trimmed += t->messages;
	if (!status && t->gone && !t->empty)
		trim_read(t);
	else
		trim_over(t);
}

/* A batch in chunks has one message. Its key, length and version describe it without the chunks. */
static struct old old_large(const struct dht_item *item)
{
	struct wire_pubsub_batch empty = { .messages = { .v = &(struct bytes){ 0 }, .n = 1 } };
	uint64_t number = be64_load(item->key.data + item->key.len - sizeof(number));
	uint8_t mem[64];
	struct buf frame = buf_of(mem, sizeof(mem));

	xassert(!wire_set_encode(&wire_pubsub_batch_set, &empty, &frame));
	return (struct old){ .first = number,
			     .last = number,
			     .bytes = item->len - frame.len,
			     .time = item->version.counter,
			     .large = true };
}

static void old_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct wire_pubsub_batch b;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		trim_over(t);
		return;
	}
	t->old_n = 0;
	while (t->old_n < sizeof(t->old) / sizeof(*t->old) && dht_op_item(op, &pos, &item)) {
		struct old *old = &t->old[t->old_n];
		struct bytes data;
		size_t at = 0;

		if (item.len > DHT_INLINE_MAX) {
			t->old[t->old_n++] = old_large(&item);
			continue;
		}
		if (wire_set_decode(&wire_pubsub_batch_set, item.value, &b)) {
			t->p->count.strange++;
			break;
		}
		*old = (struct old){ .first = b.first, .time = b.time };
		old->last = b.first + b.messages.n - 1;
		while (wire_bytes_list_next(&b.messages, &at, &data))
			old->bytes += data.len;
		t->old_n++;
	}
	change_start(&t->change);
}

/* Read the oldest batches. */
static void trim_read(struct trimmer *t)
{
	struct bytes topic = name_bytes(&t->topic);

	t->op = (struct dht_op){ .done = old_read, .ctx = t, .kind = DHT_RANGE, .own = true };
	t->op.brief = true;
	t->op.limit = sizeof(t->old) / sizeof(*t->old);
	t->op.key = key_batch(t->key, topic, 0);
	t->op.to = key_batch(t->end, topic, UINT64_MAX);
	if (dht_op_start(t->p->home.dht, &t->op))
		trim_over(t);
}

void topic_trim(struct pubsub *p, struct bytes topic)
{
	struct trimmer *t = &p->trimmer;

	if (t->busy)
		return;
	t->busy = true;
	name_set(&t->topic, topic);
	trim_read(t);
}

int pubsub_delete(struct pubsub *p, struct bytes topic)
{
	if (!topic.len)
		return -EINVAL;
	if (topic.len > PUBSUB_TOPIC_MAX)
		return -EMSGSIZE;
	if (p->trimmer.busy)
		return -EBUSY;
	p->trimmer.all = true;
	topic_trim(p, topic);
	return 0;
}

/* --- topics that nobody publishes in -------------------------------------------------- */

static void look_again(struct trimmer *t, struct bytes from)
{
	struct env *env = t->p->home.env;

	t->from_len = from.len;
	if (from.len)
		memcpy(t->from, from.data, from.len);
	env_timer_set(env, &t->timer, LOOK_NS + env_random_below(env, LOOK_NS));
}

static void topics_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct wire_pubsub_topic head;
	struct dht_item item;
	size_t pos = 0;

	t->busy = false;
	if (op->status) {
		look_again(t, bytes_of(NULL, 0));
		return;
	}
	while (dht_op_item(op, &pos, &item)) {
		if (wire_set_decode(&wire_pubsub_topic_set, item.value, &head) ||
		    !topic_is_full(t->p, &head))
			continue;
		look_again(t, item.key);
		/* The next key there may be. */
		t->from[t->from_len++] = 0;
		topic_trim(t->p, pubsub_topic_of(item.key));
		return;
	}
	look_again(t, op->more ? op->resume : bytes_of(NULL, 0));
}

/* The topics that lie here, from where the last look ended. */
static bool own_topics(struct trimmer *t, struct bytes *from, struct bytes *to)
{
	const struct ring_arc *arc = ring_arc(t->p->home.ring);
	struct bytes start, end;

	memcpy(t->key, PUBSUB_PREFIX "t", PUBSUB_PREFIX_LEN + 1);
	memcpy(t->end, PUBSUB_PREFIX "u", PUBSUB_PREFIX_LEN + 1);
	*from = bytes_of(t->key, PUBSUB_PREFIX_LEN + 1);
	*to = bytes_of(t->end, PUBSUB_PREFIX_LEN + 1);
	if (!arc || arc->class || !ring_complete(t->p->home.ring))
		return false;
	start = ring_key_bytes(&arc->start);
	end = ring_key_bytes(&arc->end);
	if (bytes_cmp(start, *from) > 0)
		*from = start;
	if (!arc->open && bytes_cmp(end, *to) < 0)
		*to = end;
	if (bytes_cmp(bytes_of(t->from, t->from_len), *from) > 0)
		*from = bytes_of(t->from, t->from_len);
	return bytes_cmp(*from, *to) < 0;
}

static void look(void *ctx)
{
	struct trimmer *t = ctx;
	struct bytes from, to;

	if (t->busy || !own_topics(t, &from, &to)) {
		look_again(t, bytes_of(NULL, 0));
		return;
	}
	memmove(t->key, from.data, from.len);
	memmove(t->end, to.data, to.len);
	t->op = (struct dht_op){ .done = topics_read,
				 .ctx = t,
				 .kind = DHT_RANGE,
				 .own = true,
				 .key = bytes_of(t->key, from.len),
				 .to = bytes_of(t->end, to.len),
				 .limit = LOOK_ITEMS };
	t->busy = !dht_op_start(t->p->home.dht, &t->op);
	if (!t->busy)
		look_again(t, bytes_of(NULL, 0));
}

void trimmer_init(struct pubsub *p)
{
	struct trimmer *t = &p->trimmer;

	t->p = p;
	t->change = (struct change){
		.p = p, .begin = trim_begin, .got = trim_got, .end = trim_end, .ctx = t
	};
	t->timer = (struct env_timer){ .fire = look, .ctx = t };
}

void trimmer_start(struct pubsub *p)
{
	look_again(&p->trimmer, bytes_of(NULL, 0));
}
