// SPDX-License-Identifier: GPL-2.0-or-later
/* Stores the messages of an outbox in one transaction, and replies to their publishers. */
#include <pubsub/forward/forward.h>

/* Bytes of struct pubsub_config.memory for each slot of a topic. */
#define SLOT_BYTES 8192

#define TO(state) (1U << OUTBOX_##state)
#define TO_END	  (TO(LINGERING) | TO(FREE))

static const uint32_t successors[] = {
	[OUTBOX_FREE] = TO(FILLING),
	[OUTBOX_FILLING] = TO(STORING),
	[OUTBOX_STORING] = TO(FORWARDED) | TO(AWAITS_PATTERNS) | TO(COUNTING) | TO_END,
	[OUTBOX_FORWARDED] = TO(STORING),
	[OUTBOX_AWAITS_PATTERNS] = TO(AWAITS_PATTERNS) | TO(COUNTING) | TO_END,
	[OUTBOX_COUNTING] = TO_END,
	[OUTBOX_LINGERING] = TO(FREE),
};

void outbox_enter(struct outbox *o, enum outbox_state state)
{
	xassert(successors[o->state] >> state & 1);
	o->state = state;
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
		outbox_enter(o, OUTBOX_LINGERING);
		o->timer = (struct env_timer){ .fire = outbox_free, .ctx = o };
		env_timer_set(p->home.env, &o->timer, o->linger_ns);
	}
	if (status && !cds_list_empty(&o->posts))
		outbox_take_followers(o);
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

/* A weighted majority vote (Boyer and Moore), so that a small message cannot take over a large topic. */
void topic_append(struct wire_pubsub_topic *head, uint32_t user, uint32_t messages, size_t bytes)
{
	uint64_t size = bytes + (uint64_t)messages * STORED_COST;
	uint64_t lead = min_u64(head->has_lead ? head->lead : UINT64_MAX, topic_size(head));

	if (head->user == user) {
		lead += size;
	} else if (lead >= size) {
		lead -= size;
	} else {
		lead = size - lead;
		head->user = user;
	}
	head->lead = (uint32_t)min_u64(lead, UINT32_MAX);
	head->has_lead = true;
	head->next += messages;
	head->bytes += bytes;
}

/*
 * Busy topics use the wait queue. Otherwise one node could win every conflict, and never forward.
 * On a saturated node, two messages show only that they had to wait.
 */
static bool takes_turns(const struct outbox *o)
{
	return o->remotes_n ||
	       (o->messages >= 2 * o->parts && !o->change.p->publisher->saturated) ||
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
				       .messages = { .v = v, .n = remote },
				       .origin = pubsub_origin(o->change.p),
				       .has_origin = !remote };
	struct pubsub_post *post;

	cds_list_for_each_entry(post, &o->posts, node) {
		if (slot_of(o->change.p->publisher, post) != t->slot || t->status)
			continue;
		post->number = t->head.next;
		topic_append(&t->head, post->place.user, 1, post->data.len);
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
		o->step[n++] = change_step(batch_key(t->key_mem, part_topic(t), t->head.next - 1),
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
	if (status == -ECANCELED && o->parts > 1 && !MUTANT(pubsub_pipeline_starves))
		outbox_split(o);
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
	outbox_enter(o, OUTBOX_FILLING);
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

size_t publisher_arena_size(const struct pubsub_config *cfg)
{
	return sizeof(struct publisher) + cfg->outboxes_max * sizeof(struct outbox);
}

void publisher_init(struct pubsub *p, struct arena *arena)
{
	p->publisher = arena_alloc(arena, publisher_arena_size(&p->cfg));
	p->publisher->slots =
		(uint32_t)min_u64(max_u64(p->cfg.memory / SLOT_BYTES, SENDER_SLOTS), TOPIC_SLOTS);
	fair_init(&p->publisher->waiting);
	CDS_INIT_LIST_HEAD(&p->publisher->remotes);
	p->publisher->timer = (struct env_timer){ .fire = outboxes_fill, .ctx = p };
}

int pubsub_publish(struct pubsub *p, struct pubsub_post *post)
{
	if (!topic_is_valid(post->topic))
		return -EINVAL;
	if (post->topic.len > PUBSUB_TOPIC_MAX || post->data.len > PUBSUB_MESSAGE_MAX)
		return -EMSGSIZE;
	if (user_admit(p, post->place.user, post->topic, false))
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
