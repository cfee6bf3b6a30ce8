// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * From a client to the grid, and to the nodes that have subscribers. Messages of
 * one topic that have come together are stored by one transaction.
 */
#include <pubsub/pubsub_priv.h>

/* What a message takes in a batch besides its bytes; what the batch takes. */
#define MESSAGE_COST 8
#define BATCH_COST   64

static void outbox_go(struct outbox *o);

/* --- messages ------------------------------------------------------------------------ */

static void post_end(struct pubsub *p, struct pubsub_post *post, int status, uint32_t receivers)
{
	cds_list_del(&post->node);
	post->node.next = NULL;
	p->posts_n--;
	p->count.published += !status;
	p->count.failed += !!status;
	post->status = status;
	post->receivers = receivers;
	post->done(post);
}

/* Those that were taken along are over; what their callers publish now comes behind. */
static void outbox_end(struct outbox *o, int status, uint32_t receivers)
{
	while (o->taken) {
		o->taken--;
		post_end(o->p, cds_list_first_entry(&o->posts, struct pubsub_post, node), status,
			 receivers);
	}
	outbox_go(o);
}

/* Also those that no attempt had come to take: the next one would not fare better. */
static void outbox_fail(struct outbox *o, int status)
{
	struct pubsub_post *post;

	if (status) {
		o->taken = 0;
		cds_list_for_each_entry(post, &o->posts, node)
			o->taken++;
	}
	outbox_end(o, status, 0);
}

/* --- storing ------------------------------------------------------------------------- */

static void outbox_begin(struct change *c)
{
	struct outbox *o = c->ctx;

	if (MUTANT(pubsub_number_reused) && o->head.next) {
		struct buf text = buf_of(o->text, sizeof(o->text));

		xassert(!wire_set_encode(&wire_pubsub_topic_set, &o->head, &text));
		c->got(c, 0, buf_bytes(&text));
		return;
	}
	change_read(c, 't', name_bytes(&o->topic), bytes_of(NULL, 0));
}

bool batch_fits(uint32_t messages, size_t bytes)
{
	return messages <= WIRE_PUBSUB_BATCH &&
	       BATCH_COST + messages * MESSAGE_COST + bytes <= DHT_INLINE_MAX;
}

/* Encode as many as fit. Returns their bytes. */
static size_t take_posts(struct outbox *o, uint64_t now)
{
	struct wire_pubsub_batch b = { .first = o->head.next, .time = now };
	struct buf out = buf_of(o->batch, sizeof(o->batch));
	struct bytes v[WIRE_PUBSUB_BATCH];
	struct pubsub_post *post;
	size_t bytes = 0;

	o->taken = 0;
	cds_list_for_each_entry(post, &o->posts, node) {
		if (!batch_fits(o->taken + 1, bytes + post->data.len))
			break;
		post->number = o->head.next + o->taken;
		bytes += post->data.len;
		v[o->taken++] = post->data;
	}
	b.messages = (struct wire_bytes_list){ .v = v, .n = o->taken };
	xassert(!wire_set_encode(&wire_pubsub_batch_set, &b, &out));
	o->batch_len = out.len;
	return bytes;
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
	head->time = now > head->time ? now : head->time;
	if (head->first == head->next)
		head->since = head->time;
	return 0;
}

static void outbox_got(struct change *c, int status, struct bytes value)
{
	struct outbox *o = c->ctx;
	struct buf text = buf_of(o->text, sizeof(o->text));
	struct wire_pubsub_topic *head = &o->head;

	if (topic_open(o->p, txn_now(o->p->home.txns), status ? NULL : &value, head)) {
		change_give_up(c, -EBADMSG);
		return;
	}
	head->bytes += take_posts(o, head->time);
	if (!o->taken) {
		change_give_up(c, 0);
		return;
	}
	head->next += o->taken;
	xassert(!wire_set_encode(&wire_pubsub_topic_set, head, &text));
	change_write(c, pubsub_key(change_key(c), 't', name_bytes(&o->topic), bytes_of(NULL, 0)),
		     buf_bytes(&text));
	change_write(c, key_batch(change_key(c), name_bytes(&o->topic), head->next - 1),
		     bytes_of(o->batch, o->batch_len));
	change_commit(c);
}

/* --- telling ------------------------------------------------------------------------- */

static void list_read(struct dht_op *op)
{
	struct pubsub *p = op->ctx;

	p->list_reading = false;
	if (!op->status || op->status == -ENOENT) {
		p->list_len = op->status ? 0 : op->value.len;
		if (p->list_len)
			memcpy(p->list, op->value.data, p->list_len);
		p->list_ns = p->list_began_ns;
	}
	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->outbox[i];

		if (!o->waits)
			continue;
		o->waits = false;
		outbox_end(o, 0, members_tell(p, o));
	}
}

/* Who publishes knows the patterns as they were lately; see chore.c for the other side. */
static bool list_is_fresh(struct pubsub *p)
{
	uint64_t now = env_now(p->home.env);

	if (p->list_ns && now - p->list_ns < PATTERNS_NS)
		return true;
	if (p->list_reading)
		return false;
	p->list_op =
		(struct dht_op){ .done = list_read, .ctx = p, .kind = DHT_GET, .key = p->list_key };
	p->list_reading = true;
	dht_op_start(p->home.dht, &p->list_op);
	p->list_began_ns = now;
	return false;
}

static void outbox_tell(struct outbox *o)
{
	if (list_is_fresh(o->p))
		outbox_end(o, 0, members_tell(o->p, o));
	else
		o->waits = true;
}

static void members_read(struct dht_op *op)
{
	struct outbox *o = op->ctx;

	if (!op->status || op->status == -ENOENT) {
		o->members_len = op->status ? 0 : op->value.len;
		if (o->members_len)
			memcpy(o->members, op->value.data, o->members_len);
		o->members_of = o->head.changes;
		o->members_until = members_until(bytes_of(o->members, o->members_len));
	}
	outbox_tell(o);
}

static void outbox_stored(struct change *c, int status)
{
	struct outbox *o = c->ctx;
	struct pubsub *p = o->p;

	if (status || !o->taken) {
		outbox_fail(o, status);
		return;
	}
	p->count.batches++;
	if (topic_is_full(p, &o->head))
		topic_trim(p, name_bytes(&o->topic));
	if (o->members_of == o->head.changes && o->members_until > txn_now(p->home.txns)) {
		outbox_tell(o);
		return;
	}
	o->op = (struct dht_op){ .done = members_read, .ctx = o, .kind = DHT_GET };
	o->op.key = pubsub_key(o->key, 'm', name_bytes(&o->topic), bytes_of(NULL, 0));
	dht_op_start(p->home.dht, &o->op);
}

/* --- outboxes ------------------------------------------------------------------------ */

static void outbox_use(struct outbox *o, struct bytes topic)
{
	xassert(!o->busy && cds_list_empty(&o->posts));
	if (bytes_eq(name_bytes(&o->topic), topic))
		return;
	name_set(&o->topic, topic);
	o->members_of = 0;
	o->head.next = 0;
	o->members_len = 0;
}

/* The outbox of a topic, or one that nobody needs; NULL: all are in use. */
static struct outbox *outbox_find(struct pubsub *p, struct bytes topic)
{
	struct outbox *idle = NULL;

	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->outbox[i];

		if (bytes_eq(name_bytes(&o->topic), topic))
			return o;
		if (!o->busy && (!idle || o->used_ns < idle->used_ns))
			idle = o;
	}
	return idle;
}

static void outbox_start(struct outbox *o)
{
	o->busy = true;
	o->used_ns = env_now(o->p->home.env);
	change_start(&o->change);
}

/* Move messages of one topic, in their order, from those that wait to an outbox. */
static void outbox_refill(struct outbox *o)
{
	struct pubsub_post *post, *next;
	struct pubsub *p = o->p;

	if (cds_list_empty(&p->waiting))
		return;
	post = cds_list_first_entry(&p->waiting, struct pubsub_post, node);
	outbox_use(o, post->topic);
	cds_list_for_each_entry_safe(post, next, &p->waiting, node) {
		if (!bytes_eq(post->topic, name_bytes(&o->topic)))
			continue;
		cds_list_del(&post->node);
		cds_list_add_tail(&post->node, &o->posts);
	}
}

/* What comes next for an outbox that has done its work. */
static void outbox_go(struct outbox *o)
{
	o->busy = false;
	if (cds_list_empty(&o->posts))
		outbox_refill(o);
	if (!cds_list_empty(&o->posts))
		outbox_start(o);
}

void outboxes_init(struct pubsub *p, struct arena *arena)
{
	p->outbox = arena_alloc(arena, p->cfg.outboxes_max * sizeof(*p->outbox));
	p->list_key = pubsub_key(p->list_mem, 'p', bytes_of(NULL, 0), bytes_of(NULL, 0));
	CDS_INIT_LIST_HEAD(&p->waiting);
	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->outbox[i];

		o->p = p;
		/* The rest of it is zero, and costs no memory until it is used. */
		o->change.p = p;
		o->change.begin = outbox_begin;
		o->change.got = outbox_got;
		o->change.end = outbox_stored;
		o->change.ctx = o;
		CDS_INIT_LIST_HEAD(&o->posts);
	}
}

int pubsub_publish(struct pubsub *p, struct pubsub_post *post)
{
	struct outbox *o;

	if (!post->topic.len)
		return -EINVAL;
	if (post->topic.len > PUBSUB_TOPIC_MAX || post->data.len > PUBSUB_MESSAGE_MAX)
		return -EMSGSIZE;
	if (p->posts_n == p->cfg.posts_max) {
		p->count.refused++;
		return -ENOBUFS;
	}
	p->posts_n++;
	o = outbox_find(p, post->topic);
	if (!o) {
		cds_list_add_tail(&post->node, &p->waiting);
		return 0;
	}
	if (!o->busy)
		outbox_use(o, post->topic);
	cds_list_add_tail(&post->node, &o->posts);
	if (!o->busy)
		outbox_start(o);
	return 0;
}

void pubsub_publish_stop(struct pubsub *p, struct pubsub_post *post)
{
	struct pubsub_post *other;

	if (!post->node.next)
		return;
	for (uint32_t i = 0; i < p->cfg.outboxes_max; i++) {
		struct outbox *o = &p->outbox[i];
		uint32_t at = 0;

		cds_list_for_each_entry(other, &o->posts, node) {
			if (at++ >= o->taken)
				break;
			o->taken -= other == post;
			if (other == post)
				break;
		}
	}
	cds_list_del(&post->node);
	post->node.next = NULL;
	p->posts_n--;
}
