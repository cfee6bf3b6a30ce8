// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What a topic does not keep. No setting removes a message that a holding reader awaits (backlog.c).
 * Of the others, a publisher removes the oldest messages when
 * there are too many. Those that are too old are looked for by the nodes that
 * own the topics in the first live class, each its own (sweep.c); a topic without
 * messages and subscribers is removed after the same time.
 */
#include <pubsub/pubsub_priv.h>

#include <stdcountof.h>

/* See struct trim_pause. */
#define PAUSE_NS  (ENV_SEC / 2)
/* No topic reaches this limit, and an eighth can be added to it. */
#define UNLIMITED (UINT64_MAX / 2)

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
	/* The readers may have caught up. Notice that before the topic refuses a message. */
	if (topic_is_held(head) && topic_size(head) > p->limits.backlog_bytes / 2)
		return true;
	return head->next - head->first > p->cfg.keep + p->cfg.keep / 8 ||
	       head->bytes > p->cfg.keep_bytes + p->cfg.keep_bytes / 8 || head->since + old < now ||
	       head->since < pressure.before || backlog_exceeded(p, head);
}

/* Do the topic's own limits remove its oldest batch, unless that is awaited? */
static bool too_much(const struct trimmer *t, const struct old *old)
{
	const struct pubsub *p = t->p;
	uint64_t now = txn_now(p->home.txns);

	/* Its notification does not carry it. */
	if (old->large && old->time + FRESH_US > now && !old->pending)
		return false;
	return t->head.next - t->head.first > p->cfg.keep || t->head.bytes > p->cfg.keep_bytes ||
	       old->time + p->cfg.keep_ns / 1000 < now ||
	       (t->readers.oldest.name.len && backlog_exceeded(p, &t->head));
}

/* The new value of @t->head.hold. A node leaves alone what it cannot judge. */
static enum topic_hold hold_of(const struct trimmer *t)
{
	const struct pressure pressure = accounts_pressure(t->p, &t->head);
	bool over = pressure.refuse_at &&
		    topic_charge(&t->head, t->topic.len) >= pressure.refuse_at;

	if (t->gone == t->old_n && t->head.first < t->head.next)
		return t->head.hold;
	if (t->gone < t->old_n ? !old_is_awaited(t, &t->old[t->gone]) : !t->head.pinned)
		return HOLD_NONE;
	if (!pressure.known)
		over = t->head.hold == HOLD_OVER;
	return over ? HOLD_OVER : HOLD_READER;
}

static void removal_reply(struct trimmer *t, int status)
{
	struct pubsub_removal *r = t->removal;

	t->removal = NULL;
	if (r)
		r->done(r, status == -ENOENT ? 0 : status);
}

void trim_over(struct trimmer *t, int status)
{
	budget_return(&t->turn);
	removal_reply(t, status);
}

static void trim_begin(struct change *c)
{
	struct trimmer *t = c->ctx;

	t->empty = false;
	t->gone = t->pins = 0;
	t->messages = t->evicted = t->freed = 0;
	change_read(c, 't', name_bytes(&t->topic), bytes_of(NULL, 0));
}

void old_delete(struct trimmer *t, const struct old *old)
{
	struct bytes topic = name_bytes(&t->topic);

	xassert(t->all || !old_is_awaited(t, old));
	t->messages += old->last + 1 - old->first;
	if (t->unmoved)
		layout1_delete(&t->change, topic, old->last);
	if (!t->unmoved || !MUTANT(pubsub_trim_misses_move))
		change_write(&t->change, batch_key(change_key(&t->change), topic, old->last),
			     bytes_of(NULL, 0));
}

/* Delete or pin the oldest batch. Return: false if it stays the oldest. */
static bool take_batch(struct trimmer *t, const struct old *old)
{
	bool evicts;

	if (t->all) {
		if (old->last < t->before)
			old_delete(t, old);
		return old->last < t->before;
	}
	evicts = !too_much(t, old);
	if (old->last >= t->readers.next ||
	    (evicts && old->time >= accounts_pressure(t->p, &t->head).before))
		return false;
	if (!old->pending) {
		t->evicted += evicts ? old->last + 1 - old->first : 0;
		old_delete(t, old);
		return true;
	}
	if (!pinning_wanted(t))
		return false;
	t->head.pinned += old_size(old);
	t->pins++;
	return true;
}

/* Take the oldest batches off the topic. */
static void take_old(struct trimmer *t)
{
	struct wire_pubsub_topic *head = &t->head;
	uint64_t size = topic_charge(head, t->topic.len);

	for (; t->gone < t->old_n; t->gone++) {
		const struct old *old = &t->old[t->gone];

		/* Somebody else has removed it, and this is from before. */
		if (old->last < head->first)
			continue;
		if (!take_batch(t, old))
			break;
		head->first = old->last + 1;
		head->bytes -= old->bytes < head->bytes ? old->bytes : head->bytes;
		head->since = old->time;
		head->dropped = min_u64(old->time, head->time);
		head->has_dropped = true;
	}
	if (t->gone < t->old_n)
		head->since = t->old[t->gone].time;
	t->freed = size - min_u64(size, topic_charge(head, t->topic.len));
}

static void write_head(struct trimmer *t, bool keep)
{
	struct buf text = buf_of(t->text, sizeof(t->text));
	struct bytes topic = name_bytes(&t->topic), none = { 0 };

	xassert(!wire_set_encode(&wire_pubsub_topic_set, &t->head, &text));
	change_write(&t->change, pubsub_key(change_key(&t->change), 't', topic, none),
		     keep ? buf_bytes(&text) : none);
}

void trim_commit(struct trimmer *t)
{
	t->head.has_pinned = t->head.pinned;
	write_head(t, true);
	change_commit(&t->change);
}

/* Keep an empty topic, and keep it out of the sweeps @until then, unless that is 0. */
static void topic_spare(struct trimmer *t, uint64_t until)
{
	if (!until) {
		change_give_up(&t->change, 0);
		return;
	}
	t->head.since = until;
	trim_commit(t);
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
	/* A new topic would skip numbers, which a reader takes for a loss. */
	if (t->readers.keep_topic && !t->all) {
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

/* Would the deletion remove a message that a holding reader of another user awaits? */
static bool deletion_refused(const struct trimmer *t)
{
	return !topic_is_empty(&t->head) && t->readers.foreign < (t->before ?: t->head.next);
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
	/* A reader has been created since the others were read, and may await these batches. */
	if (t->head.readers != t->readers.generation) {
		change_give_up(c, -ESTALE);
		return;
	}
	if (deletion_refused(t)) {
		change_give_up(c, PUBSUB_FOREIGN);
		return;
	}
	if (t->pinned.active) {
		pinned_release(t);
		return;
	}
	if (deletion_withdrawn(t)) {
		change_give_up(c, 0);
		return;
	}
	deletion_adopt(t);
	take_old(t);
	deleted = t->head.first < t->before ? t->before : 0;
	if (c->n || t->pins || t->head.hold != hold_of(t) || t->head.deleted != deleted) {
		t->head.deleted = deleted;
		t->head.has_deleted = deleted;
		t->head.hold = hold_of(t);
		t->head.has_hold = t->head.hold;
		trim_commit(t);
		return;
	}
	t->empty = topic_is_empty(&t->head) && (t->all || topic_is_full(t->p, &t->head));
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

	if (status == -ESTALE && t->head.readers != t->readers.generation) {
		readers_read(t);
		return;
	}
	if (!status) {
		p->count.pinned += t->pins;
		p->count.trimmed += t->messages - t->evicted;
		p->count.evicted += t->evicted;
		accounts_freed(p, t->head.user, t->freed);
	}
	if (!status && t->pinned.active) {
		pinned_page_end(t);
		return;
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

bool old_decode(const struct dht_item *item, struct old *old)
{
	struct wire_pubsub_batch b;
	struct bytes data;

	if (item->len > DHT_INLINE_MAX) {
		*old = old_large(item);
		return true;
	}
	if (wire_set_decode(&wire_pubsub_batch_set, item->value, &b))
		return false;
	*old = (struct old){ .first = b.first, .last = b.first + b.messages.n - 1, .time = b.time };
	for (size_t at = 0; wire_bytes_list_next(&b.messages, &at, &data);)
		old->bytes += data.len;
	return true;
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

		if (!old_decode(&item, old)) {
			t->p->count.strange++;
			break;
		}
		if (t->old_n && old->first != old[-1].last + 1 && !MUTANT(pubsub_trim_skips_layout))
			break;
		t->old_n++;
	}
	readers_read(t);
}

/* Read the oldest batches. */
void trim_read(struct trimmer *t)
{
	struct dht_op op = { .done = old_read, .ctx = t, .brief = true };

	op.limit = sizeof(t->old) / sizeof(*t->old);
	t->old_n = 0;
	if (t->head.first == t->head.next)
		readers_read(t);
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
	else if (!pinned_pass_start(t))
		trim_read(t);
}

/* @turn has been granted, so a trimmer is free. */
static void trim_start(struct pubsub *p, struct budget_claim *turn, struct bytes topic,
		       struct pubsub_removal *removal, struct bytes user)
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
	if (user.len)
		name_set(&t->user, user);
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
	trim_start(p, &turn, topic, NULL, bytes_of(NULL, 0));
	return true;
}

static void removal_start(void *ctx)
{
	struct pubsub_removal *r = ctx;

	trim_start(r->p, &r->turn, r->topic, r, bytes_of(NULL, 0));
}

static void user_removal_start(void *ctx)
{
	struct pubsub_user_removal *r = ctx;

	trim_start(r->removal.p, &r->removal.turn, r->removal.topic, &r->removal, r->user);
}

static int removal_queue(struct pubsub *p, struct pubsub_removal *r, void (*start)(void *ctx),
			 void *ctx)
{
	if (!r->topic.len)
		return -EINVAL;
	if (r->topic.len > PUBSUB_TOPIC_MAX)
		return -EMSGSIZE;
	r->p = p;
	r->turn = (struct budget_claim){ .granted = start, .ctx = ctx };
	if (budget_take(&p->trimmers, &r->turn, 1))
		start(ctx);
	return 0;
}

int pubsub_delete(struct pubsub *p, struct pubsub_removal *r)
{
	return removal_queue(p, r, removal_start, r);
}

int pubsub_delete_as(struct pubsub *p, struct pubsub_user_removal *r)
{
	return removal_queue(p, &r->removal, user_removal_start, r);
}

void pubsub_delete_stop(struct pubsub *p, struct pubsub_removal *r)
{
	budget_return(&r->turn);
	for (struct trimmer *t = p->trimmer; t < p->trimmer + TRIMMERS_MAX; t++) {
		if (t->removal == r)
			t->removal = NULL;
	}
}
