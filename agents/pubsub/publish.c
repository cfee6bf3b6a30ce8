// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Groups messages into transactions, and stores them. Messages share a transaction if they share a
 * topic or a sender. Each topic and each sender is in at most one transaction at a time, which
 * keeps the order of both. Users take turns.
 */
#include <pubsub/forward/forward.h>

/* Waiting messages of one user that are examined at once. */
#define SCAN_MAX 16384

static struct pubsub_post *post_of(struct fair_entry *e)
{
	return caa_container_of(e, struct pubsub_post, place);
}

static struct topic_slot *slot_of(struct publisher *all, const struct pubsub_post *post)
{
	return &all->topic[post->hash % PUBLISH_SLOTS];
}

static struct lane *sender_lane(struct publisher *all, const struct pubsub_post *post)
{
	return post->sender ? &all->sender[post->sender % PUBLISH_SLOTS] :
			      &slot_of(all, post)->lane;
}

void dispatch_soon(struct pubsub *p)
{
	if (!env_timer_armed(&p->publisher->timer) &&
	    (!fair_empty(&p->publisher->waiting) || !cds_list_empty(&p->publisher->remotes)))
		env_timer_set(p->home.env, &p->publisher->timer, 0);
}

/* The next attempt would fare no better, and would overtake a message whose outcome is open. */
static void followers_take(struct outbox *o, struct fair_entry *first)
{
	struct publisher *all = o->change.p->publisher;

	fair_for_each(e, first) {
		struct pubsub_post *post = post_of(e);
		const struct lane *topic = &slot_of(all, post)->lane,
				  *sender = sender_lane(all, post);

		if ((topic->owner == o && topic->id == post->hash) ||
		    (sender->owner == o && sender->id == post->sender)) {
			fair_del(e);
			cds_list_add_tail(&post->node, &o->posts);
		}
	}
}

static void outbox_free(void *ctx)
{
	struct outbox *o = ctx;

	while (o->lanes_n)
		o->lane[--o->lanes_n]->owner = NULL;
	o->state = OUTBOX_FREE;
	o->change.p->publisher->busy--;
	dispatch_soon(o->change.p);
}

void outbox_awaited(struct outbox *o)
{
	if (o && o->state == OUTBOX_LINGERING && o->messages && !--o->messages)
		env_timer_set(o->change.p->home.env, &o->timer, 0);
}

void outbox_end(struct outbox *o, int status)
{
	struct pubsub *p = o->change.p;

	o->messages += o->remotes_n;
	if (o->linger_ns && o->messages && p->publisher->busy <= p->cfg.outboxes_max / 2) {
		o->state = OUTBOX_LINGERING;
		o->timer = (struct env_timer){ .fire = outbox_free, .ctx = o };
		env_timer_set(p->home.env, &o->timer, o->linger_ns);
	}
	if (status) {
		fair_for_each_user(first, &p->publisher->waiting)
			followers_take(o, first);
	}
	while (!cds_list_empty(&o->posts)) {
		struct pubsub_post *post =
			cds_list_first_entry(&o->posts, struct pubsub_post, node);

		pubsub_publish_stop(p, post);
		post->status = status ?: slot_of(p->publisher, post)->part->status;
		p->count.published += !post->status;
		p->count.failed += !!post->status;
		post->receivers = post->status ? 0 : slot_of(p->publisher, post)->part->receivers;
		post->done(post);
	}
	if (o->state != OUTBOX_LINGERING)
		outbox_free(o);
}

bool batch_fits(uint32_t messages, size_t bytes)
{
	return messages <= WIRE_PUBSUB_BATCH &&
	       BATCH_COST + messages * MESSAGE_COST + bytes <= DHT_INLINE_MAX;
}

int topic_open(struct pubsub *p, uint64_t now, const struct bytes *stored,
	       struct wire_pubsub_topic *head)
{
	if (!stored) {
		/* Above all numbers that a topic of this name ever had. */
		*head = (struct wire_pubsub_topic){ .first = now, .next = now, .changes = now };
	} else if (wire_set_decode(&wire_pubsub_topic_set, *stored, head)) {
		p->count.strange++;
		return -EBADMSG;
	}
	head->previous = topic_newest(head);
	head->has_previous = head->has_user = true;
	head->time = max_u64(now, head->time + 1);
	if (head->first == head->next)
		head->since = head->time;
	return 0;
}

/* Busy topics use the wait queue. Otherwise one node could win every conflict, and never forward. */
static bool takes_turns(const struct outbox *o)
{
	return o->remotes_n || o->messages >= 2 * o->parts ||
	       (o->change.retry.lost && o->parts == 1);
}

static int head_read(struct change *c, uint32_t i, const struct bytes *stored)
{
	struct part *t = &((struct outbox *)c->ctx)->part[i];
	uint64_t last = t->head.next;
	int err = topic_open(c->p, txn_now(c->p->home.txns), stored, &t->head);

	/* The stamps of forwarded messages must be above that of the topic's last commit. */
	txn_clock_learn(c->p->home.txns, c->steps.step[i].version.counter);
	if (takes_turns(c->ctx) && c->steps.step[i].version.counter > c->retry.age)
		forward_contended(forwarder_of(c->p), FORWARD_PUBLISH, t->head_key);
	if (MUTANT(pubsub_number_reused) && last)
		t->head.next = last;
	t->status = err ?: topic_admit(c->p, part_topic(t), &t->head);
	return err;
}

/* The messages of other nodes come first, and have their numbers already. */
static void part_encode(struct outbox *o, struct part *t, struct buf *mem)
{
	struct bytes v[WIRE_PUBSUB_BATCH];
	uint32_t remote = outbox_remotes_messages(o, t, v);
	struct wire_pubsub_batch b = { .first = t->head.next - remote,
				       .time = t->head.time,
				       .messages = { .v = v, .n = remote } };
	struct pubsub_post *post;

	cds_list_for_each_entry(post, &o->posts, node) {
		if (slot_of(o->change.p->publisher, post) != t->slot || t->status)
			continue;
		post->number = t->head.next++;
		t->head.bytes += post->data.len;
		t->head.user = post->place.user;
		v[b.messages.n++] = post->data;
	}
	t->batch = pubsub_encode(&wire_pubsub_batch_set, &b, mem);
	t->messages = b.messages.n;
}

void outbox_encode(struct outbox *o, struct buf *mem)
{
	struct pubsub_post *post;

	o->messages = 0;
	cds_list_for_each_entry(post, &o->posts, node) {
		struct part *t = slot_of(o->change.p->publisher, post)->part;

		if (!t->status)
			o->order[o->messages++] = t;
	}
	for (struct part *t = o->part; t < o->part + o->parts; t++)
		part_encode(o, t, mem);
}

static void batches_write(struct change *c)
{
	struct outbox *o = c->ctx;
	struct buf mem = buf_of(o->mem, sizeof(o->mem));
	uint32_t n;

	/* A refusal may commit nothing, so no vote would detect an outdated head. */
	for (const struct part *t = o->part; t < o->part + o->parts; t++) {
		if (t->status && txn_report(c->txn).guessed) {
			change_lost(c);
			return;
		}
	}
	n = outbox_remotes_number(o, o->step);
	outbox_encode(o, &mem);
	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		if (!t->messages)
			continue;
		o->step[n++] = change_step(t->head_key,
					   pubsub_encode(&wire_pubsub_topic_set, &t->head, &mem));
		o->step[n++] = change_step(batch_key(t->key_mem, batch_layout(c->p->home.env),
						     part_topic(t), t->head.next - 1),
					   t->batch);
	}
	change_commit_steps(c, o->step, n);
}

static void attempt_begin(struct change *c)
{
	struct outbox *o = c->ctx;

	if (takes_turns(o))
		txn_hint(c->txn,
			 &(struct txn_hints){ .writes = true,
					      .may_guess = o->remotes_n && !c->retry.lost });
	for (uint32_t i = 0; i < o->parts; i++)
		o->step[i] = (struct txn_step){ .kind = TXN_READ, .key = o->part[i].head_key };
	change_steps(c, o->step, o->parts, head_read, batches_write);
}

static void outbox_stored(struct change *c, int status)
{
	struct outbox *o = c->ctx;
	bool stored = !status && (o->messages || !cds_list_empty(&o->remotes));

	outbox_remotes_end(o, status);
	if (!stored) {
		outbox_end(o, status);
		return;
	}
	c->p->count.batches++;
	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		if (topic_is_full(c->p, &t->head))
			topic_trim(c->p, part_topic(t));
	}
	if (o->messages)
		outbox_announce(o);
	else
		outbox_end(o, 0);
}

struct outbox *outbox_open(struct pubsub *p)
{
	struct outbox *o = p->publisher->outbox;

	if (p->publisher->busy == p->cfg.outboxes_max)
		return NULL;
	while (o->state != OUTBOX_FREE)
		o++;
	p->publisher->busy++;
	o->state = OUTBOX_FILLING;
	o->opened_ns = env_now(p->home.env);
	o->parts = o->messages = o->remotes_n = 0;
	o->bytes = o->names_len = 0;
	o->linger_ns = 0;
	CDS_INIT_LIST_HEAD(&o->posts);
	CDS_INIT_LIST_HEAD(&o->remotes);
	change_init(&o->change, p, attempt_begin, outbox_stored, o);
	o->change.prepare = outbox_prepare;
	return o;
}

static void lane_take(struct outbox *o, struct lane *lane, uint64_t id)
{
	if (lane->owner)
		return;
	lane->owner = o;
	lane->id = id;
	o->lane[o->lanes_n++] = lane;
}

struct part *outbox_part(struct outbox *o, struct bytes topic, uint64_t hash)
{
	struct topic_slot *slot = &o->change.p->publisher->topic[hash % PUBLISH_SLOTS];
	struct part *t = o->part + o->parts;

	if (slot->lane.owner)
		return bytes_eq(part_topic(slot->part), topic) ? slot->part : NULL;
	if (!change_fits(o->parts + 1, o->names_len + topic.len))
		return NULL;
	o->parts++;
	o->names_len += topic.len;
	t->outbox = o;
	t->slot = slot;
	t->head_key = pubsub_key(t->head_key_mem, 't', topic, bytes_of(NULL, 0));
	slot->part = t;
	if (slot->lane.id != hash)
		slot_clear(o->change.p, slot);
	lane_take(o, &slot->lane, hash);
	return t;
}

/* Return: false if the message has to wait. */
static bool post_assign(struct pubsub *p, struct pubsub_post *post)
{
	struct publisher *all = p->publisher;
	struct topic_slot *slot = slot_of(all, post);
	struct lane *sender = sender_lane(all, post);
	struct outbox *o;

	if (slot->lane.blocked == all->round || sender->blocked == all->round)
		return false;
	o = slot->lane.owner ?: sender->owner ?: outbox_open(p);
	if (!o || o->state != OUTBOX_FILLING || (sender->owner && sender->owner != o) ||
	    !batch_fits(o->messages + 1, o->bytes + post->data.len) ||
	    !outbox_part(o, post->topic, post->hash))
		return false;
	lane_take(o, sender, post->sender);
	o->messages++;
	o->bytes += post->data.len;
	fair_del(&post->place);
	cds_list_add_tail(&post->node, &o->posts);
	return true;
}

/* Return: true if any message of this user was assigned. */
static bool user_assign(struct pubsub *p, struct fair_entry *first)
{
	struct publisher *all = p->publisher;
	bool any = false;
	uint32_t n = 0;

	fair_for_each(e, first) {
		if (n++ == SCAN_MAX)
			break;
		if (post_assign(p, post_of(e))) {
			any = true;
			continue;
		}
		slot_of(all, post_of(e))->lane.blocked = all->round;
		sender_lane(all, post_of(e))->blocked = all->round;
	}
	return any;
}

static void dispatch(void *ctx)
{
	struct pubsub *p = ctx;
	struct publisher *all = p->publisher;
	const struct fair_entry *served = NULL;

	if (all->busy == p->cfg.outboxes_max)
		return;
	all->round++;
	/* Either side could fill every outbox of a topic. */
	if (!cds_list_empty(&all->remotes) && env_random_below(p->home.env, 4))
		outbox_remotes_assign(p);
	fair_for_each_user(first, &all->waiting) {
		if (user_assign(p, first) && !served)
			served = first;
	}
	if (served)
		fair_move(&all->waiting, served->user, false);
	outbox_remotes_assign(p);
	for (struct outbox *o = all->outbox; o < all->outbox + p->cfg.outboxes_max; o++) {
		if (o->state != OUTBOX_FILLING)
			continue;
		o->state = OUTBOX_STORING;
		change_start(&o->change);
	}
}

size_t publisher_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct publisher) + cfg->outboxes_max * sizeof(struct outbox);
}

void publisher_init(struct pubsub *p, struct arena *arena)
{
	p->publisher = arena_alloc(arena, publisher_arena_size(&p->cfg));
	fair_init(&p->publisher->waiting);
	CDS_INIT_LIST_HEAD(&p->publisher->remotes);
	p->publisher->timer = (struct env_timer){ .fire = dispatch, .ctx = p };
}

int pubsub_publish(struct pubsub *p, struct pubsub_post *post)
{
	if (!topic_is_valid(post->topic))
		return -EINVAL;
	if (post->topic.len > PUBSUB_TOPIC_MAX || post->data.len > PUBSUB_MESSAGE_MAX)
		return -EMSGSIZE;
	if (user_admit(p, post->place.user, post->topic))
		return PUBSUB_FULL;
	post->hash = pubsub_hash(p, post->topic);
	outbox_awaited(slot_of(p->publisher, post)->lane.owner ?:
			       sender_lane(p->publisher, post)->owner);
	fair_add(&p->publisher->waiting, &post->place, false);
	dispatch_soon(p);
	return 0;
}

void pubsub_publish_stop(struct pubsub *p, struct pubsub_post *post)
{
	fair_del(&post->place);
	if (post->node.next)
		cds_list_del(&post->node);
	post->node.next = NULL;
}
