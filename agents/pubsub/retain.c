// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a topic does not keep. Who publishes removes the oldest messages when
 * there are too many. Those that are too old are looked for by the nodes that
 * own the topics in the first live class, each its own (sweep.c); a topic without
 * messages and subscribers is removed after the same time.
 */
#include <pubsub/pubsub_priv.h>

#include <stdcountof.h>

#include <pubsub/group.h>

/* See struct trim_pause. */
#define PAUSE_NS  (ENV_SEC / 2)
/* No topic reaches this limit, and an eighth can be added to it. */
#define UNLIMITED (UINT64_MAX / 2)

static void trim_read(struct trimmer *t);

void pubsub_retention_set(struct pubsub *p, const struct pubsub_config *cfg, bool keep_all)
{
	p->keep_all = keep_all;
	p->cfg.keep = keep_all ? UNLIMITED : cfg->keep;
	p->cfg.keep_bytes = keep_all ? UNLIMITED : cfg->keep_bytes;
	p->cfg.keep_ns = keep_all ? UNLIMITED : cfg->keep_ns;
}

void pubsub_limits_set(struct pubsub *p, const struct pubsub_limits *limits)
{
	p->limits = *limits;
	p->limits.backlog_bytes = limits->backlog_bytes ?: UNLIMITED;
	p->limits.abandon_ns = limits->abandon_ns ?: UNLIMITED;
}

bool topic_is_full(const struct pubsub *p, const struct wire_pubsub_topic *head)
{
	uint64_t now = txn_now(p->home.txns), old = p->cfg.keep_ns / 1000;
	const struct pressure pressure = accounts_pressure(p, head);

	if (head->first < topic_oldest(head))
		return true;
	if (head->first == head->next) {
		if (pressure.recent && head->dropped)
			old = min_u64(old, EMPTY_KEEP_NS / 1000);
		/* See topic_spare(). */
		return head->since <= now && head->time + old < now;
	}
	return head->next - head->first > p->cfg.keep + p->cfg.keep / 8 ||
	       head->bytes > p->cfg.keep_bytes + p->cfg.keep_bytes / 8 || head->since + old < now ||
	       head->since < pressure.before || backlog_exceeded(p, head);
}

/* Does the retention of the topic itself remove its oldest batch? */
static bool too_much(const struct trimmer *t, const struct old *old)
{
	const struct pubsub *p = t->p;
	enum topic_hold hold = readers_hold(t, old);
	bool unheld = hold < HOLD_GROUP;
	uint64_t now = txn_now(p->home.txns);

	if (t->all)
		return old->last < t->before;
	/* Its notification does not carry it. */
	if (old->large && old->time + FRESH_US > now)
		return false;
	if (t->head.next - t->head.first > p->cfg.keep && (unheld || p->limits.fixed_messages))
		return true;
	if (t->head.bytes > p->cfg.keep_bytes && (unheld || p->limits.fixed_bytes))
		return true;
	if (old->time + p->cfg.keep_ns / 1000 < now && (unheld || p->limits.fixed_age))
		return true;
	return t->readers.has_group && backlog_exceeded(p, &t->head) && hold != HOLD_GROUP;
}

static bool reaches(const struct trimmer *t, uint64_t share)
{
	return share && topic_charge(&t->head, t->topic.len) >= share;
}

/* Does the limit of the grid or of the user remove it? */
static bool evicts(const struct trimmer *t, const struct old *old)
{
	const struct pressure pressure = accounts_pressure(t->p, &t->head);
	enum topic_hold hold = readers_hold(t, old);

	if (old->time >= pressure.before)
		return false;
	if (hold >= HOLD_GROUP)
		return hold == HOLD_SOFT && reaches(t, pressure.drop_at);
	return hold == HOLD_NONE || pressure.evicts_named;
}

/* The new value of @t->head.hold. A node leaves alone what it cannot judge. */
static enum topic_hold hold_of(const struct trimmer *t)
{
	const struct pressure pressure = accounts_pressure(t->p, &t->head);
	enum topic_hold hold;

	if (t->gone == t->old_n)
		return t->head.first == t->head.next ? HOLD_NONE : t->head.hold;
	hold = readers_hold(t, &t->old[t->gone]);
	if (hold == HOLD_NAMED && !t->readers.named && t->head.hold != HOLD_NAMED)
		return HOLD_NONE;
	if (hold == HOLD_GROUP &&
	    (pressure.known ? reaches(t, pressure.refuse_at) : t->head.hold == HOLD_OVER))
		return HOLD_OVER;
	return hold;
}

static void removal_reply(struct trimmer *t, int status)
{
	struct pubsub_removal *r = t->removal;

	t->removal = NULL;
	if (r)
		r->done(r, status == -ENOENT ? 0 : status);
}

static void trim_over(struct trimmer *t, int status)
{
	budget_return(&t->turn);
	removal_reply(t, status);
}

static void trim_begin(struct change *c)
{
	struct trimmer *t = c->ctx;

	t->empty = false;
	t->gone = 0;
	t->messages = t->evicted = t->freed = 0;
	change_read(c, 't', name_bytes(&t->topic), bytes_of(NULL, 0));
}

/* Take the oldest off the topic; their keys are deleted. */
static void take_old(struct trimmer *t)
{
	struct wire_pubsub_topic *head = &t->head;
	uint64_t size = topic_charge(head, t->topic.len);

	for (; t->gone < t->old_n; t->gone++) {
		const struct old *old = &t->old[t->gone];

		/* Somebody else has removed it, and this is from before. */
		if (old->last < head->first)
			continue;
		if (!too_much(t, old)) {
			if (!evicts(t, old))
				break;
			t->evicted += old->last + 1 - head->first;
		}
		t->messages += old->last + 1 - head->first;
		head->first = old->last + 1;
		head->bytes -= old->bytes < head->bytes ? old->bytes : head->bytes;
		head->since = old->time;
		head->dropped = min_u64(old->time, head->time);
		head->has_dropped = true;
		if (t->unmoved)
			layout1_delete(&t->change, name_bytes(&t->topic), old->last);
		if (!t->unmoved || !MUTANT(pubsub_trim_misses_move))
			change_write(&t->change,
				     batch_key(change_key(&t->change), name_bytes(&t->topic),
					       old->last),
				     bytes_of(NULL, 0));
	}
	if (t->gone < t->old_n)
		head->since = t->old[t->gone].time;
	t->freed = size - topic_charge(head, t->topic.len);
}

static void write_head(struct trimmer *t, bool keep)
{
	struct buf text = buf_of(t->text, sizeof(t->text));
	struct bytes topic = name_bytes(&t->topic), none = { 0 };

	xassert(!wire_set_encode(&wire_pubsub_topic_set, &t->head, &text));
	change_write(&t->change, pubsub_key(change_key(&t->change), 't', topic, none),
		     keep ? buf_bytes(&text) : none);
}

/* Keep an empty topic, and keep it out of the sweeps @until then, unless that is 0. */
static void topic_spare(struct trimmer *t, uint64_t until)
{
	if (!until) {
		change_give_up(&t->change, 0);
		return;
	}
	t->head.since = until;
	write_head(t, true);
	change_commit(&t->change);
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
		topic_spare(t, m.has_session ? m.until : 0);
		return;
	}
	/* A new topic would skip numbers, which a group takes for a loss. */
	if (t->readers.has_group && !t->all) {
		topic_spare(t, txn_now(t->p->home.txns) +
				       min_u64(t->p->cfg.keep_ns, LONG_LEASE_NS) / 1000);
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

/* Has a restore replaced the topic since the deletion began? */
static bool deletion_withdrawn(const struct trimmer *t)
{
	return !t->removal && t->head.first < t->before && !t->head.has_deleted;
}

/* The item records a deletion until its last message is gone, so that any trimmer continues it. */
static void deletion_adopt(struct trimmer *t)
{
	if (t->all && !t->before)
		t->before = t->head.next;
	if (t->head.first == topic_oldest(&t->head))
		return;
	t->all = true;
	t->before = max_u64(t->before, topic_oldest(&t->head));
}

static void trim_got(struct change *c, int status, struct bytes value)
{
	struct trimmer *t = c->ctx;
	uint64_t deleted;

	if (t->empty) {
		remove_topic(t, value);
		return;
	}
	if (status || wire_set_decode(&wire_pubsub_topic_set, value, &t->head)) {
		change_give_up(c, status);
		return;
	}
	if (deletion_withdrawn(t)) {
		change_give_up(c, 0);
		return;
	}
	deletion_adopt(t);
	take_old(t);
	deleted = t->head.first < t->before ? t->before : 0;
	if (c->n || t->head.hold != hold_of(t) || t->head.deleted != deleted) {
		t->head.deleted = deleted;
		t->head.has_deleted = deleted;
		t->head.hold = hold_of(t);
		t->head.has_hold = t->head.hold;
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
	struct pubsub *p = t->p;
	uint64_t hash = pubsub_hash(p, name_bytes(&t->topic));

	if (!status) {
		p->count.trimmed += t->messages - t->evicted;
		p->count.evicted += t->evicted;
		accounts_freed(p, t->head.user, t->freed);
	}
	if (!status || status == -ENOENT)
		alerts_update(t, !status);
	if (!status && !t->gone && t->old_n && (t->head.hold || topic_is_full(p, &t->head)))
		p->paused[hash % BUCKETS] =
			(struct trim_pause){ hash, env_now(p->home.env) + PAUSE_NS };
	if (status || t->empty || !t->gone || t->gone < t->old_n) {
		trim_over(t, status);
		return;
	}
	/* A long topic would take more time than a client waits. */
	if (t->head.first < t->before)
		removal_reply(t, 0);
	trim_read(t);
}

/* A batch in chunks has one message. Its key, length and version describe it without the chunks. */
static struct old old_large(const struct dht_item *item)
{
	struct wire_pubsub_batch empty = { .messages = { .v = &(struct bytes){ 0 }, .n = 1 } };
	uint64_t number = batch_key_last(item->key);
	uint8_t mem[64];
	struct buf frame = buf_of(mem, sizeof(mem));

	xassert(!wire_set_encode(&wire_pubsub_batch_set, &empty, &frame));
	return (struct old){ .first = number,
			     .last = number,
			     .bytes = item->len - frame.len,
			     .time = item->version.counter,
			     .large = true };
}

/* Return: false if the batch is malformed. */
static bool old_decode(const struct dht_item *item, struct old *old)
{
	struct wire_pubsub_batch b;
	struct bytes data;

	if (wire_set_decode(&wire_pubsub_batch_set, item->value, &b))
		return false;
	*old = (struct old){ .first = b.first, .last = b.first + b.messages.n - 1, .time = b.time };
	for (size_t at = 0; wire_bytes_list_next(&b.messages, &at, &data);)
		old->bytes += data.len;
	return true;
}

static void readers_read(struct dht_op *op);

static void readers_page(struct trimmer *t, struct bytes from, struct bytes to)
{
	struct dht_op op = { .done = readers_read, .ctx = t, .kind = DHT_RANGE, .own = true };

	op.key = bytes_of(memmove(t->key, from.data, from.len), from.len);
	op.to = to;
	queued_op_start(t->p, &t->get, &op);
}

static void readers_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct dht_item item;

	for (size_t pos = 0; !op->status && dht_op_item(op, &pos, &item);)
		readers_add(t, &item);
	if (op->status)
		trim_over(t, op->status);
	else if (op->more)
		readers_page(t, op->resume, op->to);
	else
		change_start(&t->change);
}

/* Named subscribers matter only for eviction, and there may be many. */
static void readers_start(struct trimmer *t)
{
	bool named = accounts_exceeded(t->p);
	struct bytes from = pubsub_key(t->key, 'c', name_bytes(&t->topic),
				       bytes_of(GROUP_MARK, named ? 0 : GROUP_MARK_LEN));

	t->readers = (struct readers){ .named = named ? UINT64_MAX : 0,
				       .active = { UINT64_MAX, UINT64_MAX },
				       .progress = UINT64_MAX,
				       .idle = UINT64_MAX,
				       .intact = { UINT64_MAX, UINT64_MAX } };
	readers_page(t, from, key_after(t->end, from));
}

static void old_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;
	struct dht_item item;
	size_t pos = 0;

	if (op->status) {
		trim_over(t, op->status);
		return;
	}
	t->unmoved = t->get.search.unmoved;
	/* An unmoved batch takes two keys of the change. */
	while (t->old_n < countof(t->old) / (1 + t->unmoved) && dht_op_item(op, &pos, &item)) {
		struct old *old = &t->old[t->old_n];

		if (item.len > DHT_INLINE_MAX) {
			*old = old_large(&item);
		} else if (!old_decode(&item, old)) {
			t->p->count.strange++;
			break;
		}
		if (t->old_n && old->first != old[-1].last + 1 && !MUTANT(pubsub_trim_skips_layout))
			break;
		t->old_n++;
	}
	readers_start(t);
}

/* Read the oldest batches. */
static void trim_read(struct trimmer *t)
{
	struct dht_op op = { .done = old_read, .ctx = t, .brief = true };

	op.limit = sizeof(t->old) / sizeof(*t->old);
	t->old_n = 0;
	if (t->head.first == t->head.next)
		readers_start(t);
	else
		queued_search_start(t->p, &t->get, op, name_bytes(&t->topic), t->head.first,
				    t->key);
}

static void head_read(struct dht_op *op)
{
	struct trimmer *t = op->ctx;

	if (op->status == -ENOENT)
		alerts_update(t, false);
	if (op->status || wire_set_decode(&wire_pubsub_topic_set, op->value, &t->head))
		trim_over(t, op->status);
	else
		trim_read(t);
}

/* @turn has been granted, so a trimmer is free. */
static void trim_start(struct pubsub *p, struct budget_claim *turn, struct bytes topic,
		       struct pubsub_removal *removal)
{
	struct dht_op op = { .done = head_read, .kind = DHT_GET };
	struct trimmer *t = p->trimmer;

	while (t->turn.budget)
		t++;
	*t = (struct trimmer){
		.p = p,
		.all = removal,
		.removal = removal,
		.change = { .p = p,
			    .begin = trim_begin,
			    .got = trim_got,
			    .end = trim_end,
			    .ctx = t },
	};
	budget_move(&t->turn, turn);
	name_set(&t->topic, topic);
	op.ctx = t;
	op.key = pubsub_key(t->key, TOPIC_HEAD, topic, bytes_of(NULL, 0));
	queued_op_start(p, &t->get, &op);
}

bool topic_trim(struct pubsub *p, struct bytes topic)
{
	struct budget_claim turn = { .budget = NULL };
	uint64_t hash = pubsub_hash(p, topic);
	const struct trim_pause *pause = &p->paused[hash % BUCKETS];

	if (pause->hash == hash && env_now(p->home.env) < pause->until_ns)
		return true;
	for (const struct trimmer *t = p->trimmer; t < p->trimmer + TRIMMERS_MAX; t++) {
		if (t->turn.budget && bytes_eq(name_bytes(&t->topic), topic))
			return true;
	}
	if (!budget_available(&p->trimmers, 1))
		return false;
	budget_take(&p->trimmers, &turn, 1);
	trim_start(p, &turn, topic, NULL);
	return true;
}

static void removal_start(void *ctx)
{
	struct pubsub_removal *r = ctx;

	trim_start(r->p, &r->turn, r->topic, r);
}

int pubsub_delete(struct pubsub *p, struct pubsub_removal *r)
{
	if (!r->topic.len)
		return -EINVAL;
	if (r->topic.len > PUBSUB_TOPIC_MAX)
		return -EMSGSIZE;
	r->p = p;
	r->turn = (struct budget_claim){ .granted = removal_start, .ctx = r };
	if (budget_take(&p->trimmers, &r->turn, 1))
		removal_start(r);
	return 0;
}

void pubsub_delete_stop(struct pubsub *p, struct pubsub_removal *r)
{
	budget_return(&r->turn);
	for (struct trimmer *t = p->trimmer; t < p->trimmer + TRIMMERS_MAX; t++) {
		if (t->removal == r)
			t->removal = NULL;
	}
}
