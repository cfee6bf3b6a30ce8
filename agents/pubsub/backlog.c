// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The backlog of a topic: the messages that its holding readers await. A trimmer reads their positions,
 * and records in the topic's item whether they have stopped it. Publishers need only that item.
 */
#include <pubsub/pubsub_priv.h>

#include <pubsub/group.h>
#include <pubsub/migrate/reader1.h>

/* How often the topic of an alert is examined. */
#define FULL_RECHECK_NS	 ENV_SEC
#define OTHER_RECHECK_NS (10 * ENV_SEC)

bool pubsub_long_ago(const struct pubsub *p, uint64_t time_us)
{
	return !p->keep_all && time_us + p->limits.abandon_ns / 1000 < txn_now(p->home.txns);
}

static void slowest_add(struct slowest *s, uint64_t number, struct bytes name)
{
	if (number >= s->number)
		return;
	s->number = number;
	name_set(&s->name, name);
}

static void pending_mark(struct trimmer *t, uint64_t number)
{
	if (!t->old_n || number > t->old[t->old_n - 1].last)
		return;
	for (struct old *old = t->old; old < t->old + t->old_n; old++)
		old->pending |= old->first <= number && number <= old->last;
}

static void holder_add(struct trimmer *t, struct bytes name, const struct wire_pubsub_cursor *c,
		       uint64_t written_us)
{
	uint64_t now = txn_now(t->p->home.txns), oldest = c->next, due = c->next, pending = 0;
	struct pending_walk walk = { 0 };
	const struct pubsub_user user = { .name = name_bytes(&t->user), .shares = !t->user.len };
	struct readers *r = &t->readers;
	struct group_pending m;

	while (group_pending_next(c, &walk, &m)) {
		pending_mark(t, m.number);
		pending += m.number >= t->head.first;
		oldest = min_u64(oldest, m.number);
		if (m.until_us <= now)
			due = min_u64(due, m.number);
	}
	r->keep_topic = true;
	r->next = min_u64(r->next, c->next);
	r->pending = max_u64(r->pending, pending);
	slowest_add(&r->oldest, oldest, name);
	if (!pubsub_may_use(&user, c->owner))
		r->foreign = min_u64(r->foreign, oldest);
	if (pubsub_long_ago(t->p, written_us))
		slowest_add(&r->idle, due, name);
	if (c->dead_letters)
		slowest_add(&r->dead_letters, oldest, name);
}

static void reader_add(struct trimmer *t, const struct dht_item *item)
{
	struct bytes topic = name_bytes(&t->topic), name = reader_of_key(item->key, topic);
	struct wire_pubsub_cursor c;

	t->readers.keep_topic |= reader_is_group(name);
	if (!name.len || name.len > PUBSUB_NAME_MAX ||
	    reader_decode(item->value, reader_is_group(name), &c)) {
		t->p->count.strange++;
		return;
	}
	if (!t->all && c.next < t->head.first && reader1_overrun(t->p, topic, name, &c))
		return;
	if (reader_unheld(topic, &c))
		slowest_add(&t->readers.unheld, c.losses ? 0 : group_oldest(&c), name);
	if (reader_holds(topic, &c) && !MUTANT(pubsub_backlog_trimmed))
		holder_add(t, name, &c, item->version.counter);
}

static void page_read(struct dht_op *op);

static void page_start(struct trimmer *t, struct bytes from, struct bytes to)
{
	struct dht_op op = { .done = page_read, .ctx = t, .kind = DHT_RANGE, .own = true };

	op.key = bytes_of(memmove(t->key, from.data, from.len), from.len);
	op.to = to;
	queued_op_start(t->p, &t->get, &op);
}

static void page_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct dht_item item;

	for (size_t pos = 0; !op->status && dht_op_item(op, &pos, &item);)
		reader_add(t, &item);
	if (op->status) {
		trim_over(t, op->status);
	} else if (op->more) {
		page_start(t, op->resume, op->to);
	} else {
		t->readers.known = true;
		change_start(&t->change);
	}
}

void readers_read(struct trimmer *t)
{
	const struct readers *r = &t->readers;
	struct bytes from;

	/* Readers only advance, so what none of them awaited before is still not awaited. */
	if (r->known && r->generation == t->head.readers && t->old_n &&
	    t->old[t->old_n - 1].last < r->oldest.number) {
		change_start(&t->change);
		return;
	}
	t->readers = (struct readers){ .generation = t->head.readers,
				       .next = UINT64_MAX,
				       .foreign = UINT64_MAX,
				       .oldest.number = UINT64_MAX,
				       .idle.number = UINT64_MAX,
				       .dead_letters.number = UINT64_MAX,
				       .unheld.number = UINT64_MAX };
	from = pubsub_key(t->key, TOPIC_CURSOR, name_bytes(&t->topic), bytes_of(NULL, 0));
	page_start(t, from, key_after(t->end, from));
}

bool old_is_awaited(const struct trimmer *t, const struct old *old)
{
	xassert(t->readers.known);
	return old->pending || old->last >= t->readers.next;
}

bool backlog_exceeded(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	return !p->keep_all && topic_size(head) > p->limits.backlog_bytes;
}

static bool refuses(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	return head->hold == HOLD_OVER || (head->hold == HOLD_READER && backlog_exceeded(p, head));
}

static void recheck(void *ctx)
{
	struct alert *a = ctx;

	env_timer_set(a->p->home.env, &a->timer, a->recheck_ns);
	topic_trim(a->p, name_bytes(&a->topic));
}

/* Return: the alert of @topic, or NULL. The empty topic finds a free one. */
static struct alert *alert_find(struct pubsub *p, enum pubsub_alert which, struct bytes topic)
{
	for (struct alert *a = p->alert[which]; a < p->alert[which] + PUBSUB_ALERT_TOPICS; a++) {
		if (bytes_eq(name_bytes(&a->topic), topic))
			return a;
	}
	return NULL;
}

/* Report @topic, whose item is @head. Return: its alert, or NULL if too many topics are reported. */
static struct alert *alert_raise(struct pubsub *p, enum pubsub_alert which, struct bytes topic,
				 const struct wire_pubsub_topic *head)
{
	struct alert *a = alert_find(p, which, topic) ?: alert_find(p, which, bytes_str(""));

	if (!a) {
		p->count.alerts_full++;
		return NULL;
	}
	if (which == PUBSUB_ALERT_FULL)
		p->refusing[a - p->alert[which]] = *head;
	if (a->topic.len)
		return a;
	p->count.abandoned += which == PUBSUB_ALERT_ABANDONED;
	a->p = p;
	a->timer = (struct env_timer){ .fire = recheck, .ctx = a };
	a->recheck_ns = which == PUBSUB_ALERT_FULL ? FULL_RECHECK_NS : OTHER_RECHECK_NS;
	name_set(&a->topic, topic);
	env_timer_set(p->home.env, &a->timer, 0);
	return a;
}

/* @cause: the reader, or NULL if the topic does not have this problem. */
static void alert_update(struct trimmer *t, enum pubsub_alert which, const struct slowest *cause)
{
	struct bytes topic = name_bytes(&t->topic);
	struct alert *a = cause ? alert_raise(t->p, which, topic, &t->head) :
				  alert_find(t->p, which, topic);

	if (!a)
		return;
	if (cause) {
		a->reader = cause->name;
		return;
	}
	env_timer_cancel(t->p->home.env, &a->timer);
	a->topic.len = a->reader.len = 0;
}

/* A reader is not written while it has nothing to read, so the message must be old too. */
static bool is_abandoned(const struct trimmer *t)
{
	const struct old *oldest = &t->old[t->gone];

	return t->gone < t->old_n && oldest->last >= t->readers.idle.number &&
	       pubsub_long_ago(t->p, oldest->time);
}

void alerts_update(struct trimmer *t, bool exists)
{
	const struct readers *r = &t->readers;
	bool dead_letters = !topic_is_empty(&t->head) && r->dead_letters.number < t->head.next;
	struct pubsub *p = t->p;

	alert_update(t, PUBSUB_ALERT_ABANDONED, exists && is_abandoned(t) ? &r->idle : NULL);
	alert_update(t, PUBSUB_ALERT_DEAD_LETTERS,
		     exists && dead_letters ? &r->dead_letters : NULL);
	alert_update(t, PUBSUB_ALERT_FULL, exists && refuses(p, &t->head) ? &r->oldest : NULL);
	alert_update(t, PUBSUB_ALERT_LOSING,
		     exists && r->known && r->unheld.number < t->head.first ? &r->unheld : NULL);
}

struct bytes pubsub_alert(const struct pubsub *p, enum pubsub_alert which, uint32_t slot)
{
	return name_bytes(&p->alert[which][slot].topic);
}

struct bytes pubsub_alert_reader(const struct pubsub *p, enum pubsub_alert which, uint32_t slot)
{
	return name_bytes(&p->alert[which][slot].reader);
}

struct pubsub_refusal pubsub_refusal(const struct pubsub *p, uint32_t slot)
{
	const struct wire_pubsub_topic *head = &p->refusing[slot];

	if (head->hold == HOLD_OVER)
		return accounts_refusal(p, head->user);
	return (struct pubsub_refusal){ .setting = "topics.backlog-mib",
					.value = p->limits.backlog_bytes,
					.used = topic_size(head),
					.allowed = p->limits.backlog_bytes,
					.user = head->user };
}

int topic_admit(struct pubsub *p, struct bytes topic, const struct wire_pubsub_topic *head)
{
	if (!refuses(p, head))
		return 0;
	p->count.full++;
	alert_raise(p, PUBSUB_ALERT_FULL, topic, head);
	/* Its readers may have caught up. */
	topic_trim(p, topic);
	return PUBSUB_FULL;
}
