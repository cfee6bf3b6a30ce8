// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Forwarded publications. The delegate stores the messages of other nodes before its own. Each origin
 * then announces its messages itself, which keeps those of one sender in order across topics.
 *
 * Two nodes may be each other's delegates, so a job of another node never waits for a forwarded outbox.
 */
#include <pubsub/forward/forward.h>

/* Bytes of the result for one topic. */
#define HEAD_COST	256
/* Several topics are split after this many conflicts. Forwarding starts earlier, but they may have different delegates. */
#define SPLIT_CONFLICTS 6

/**
 * struct outbox_remote - the messages of another node; in struct pubsub.memory
 * @node: in struct publisher.remotes, then in its outbox
 * @job: the job
 * @n: its topics
 * @topic: each with the bytes of its messages and, in an outbox, its part
 * @messages: in all topics
 * @bytes: their size
 * @results: of the current attempt
 * @mem: the request, then @results
 */
struct outbox_remote {
	struct cds_list_head node;
	struct forward_job *job;
	uint32_t n;
	struct remote_topic {
		struct bytes name;
		uint64_t hash;
		struct wire_bytes_list messages;
		size_t bytes;
		uint32_t user;
		struct part *part;
	} topic[CHANGE_TOPICS_MAX];
	uint32_t messages;
	size_t bytes;
	struct buf results;
	uint8_t mem[];
};

/* Make the batch of a topic ready to be announced: drop @skip messages, and let the rest end at its head. */
static void batch_rebase(struct part *t, uint32_t skip)
{
	uint8_t mem[DHT_INLINE_MAX], *to = t->outbox->mem + (t->batch.data - t->outbox->mem);
	struct buf copy = buf_of(mem, sizeof(mem));
	struct bytes v[WIRE_PUBSUB_BATCH];
	struct wire_pubsub_batch b;
	int err = wire_set_decode(&wire_pubsub_batch_set, t->batch, &b);
	size_t pos = 0;

	xassert(!err && skip <= b.messages.n);
	for (uint32_t i = 0; i < b.messages.n; i++)
		wire_bytes_list_next(&b.messages, &pos, &v[i]);
	b.messages = (struct wire_bytes_list){ .v = v + skip, .n = b.messages.n - skip };
	b.first = t->head.next - b.messages.n;
	b.time = t->head.time;
	pubsub_encode(&wire_pubsub_batch_set, &b, &copy);
	xassert(copy.len <= t->batch.len);
	t->batch = bytes_of(memcpy(to, mem, copy.len), copy.len);
}

/* --- the origin ----------------------------------------------------------------- */

/* The messages were numbered from 0. */
static int results_decode(struct outbox *o, struct bytes results)
{
	struct pubsub_post *post;
	struct bytes stamp;
	size_t at = 0;

	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		uint64_t n = t->head.next;

		if (!forward_list_decode(results, &at, &wire_pubsub_topic_set, &t->head))
			return -ETIMEDOUT;
		batch_rebase(t, 0);
		cds_list_for_each_entry(post, &o->posts, node) {
			if (post->hash == t->slot->lane.id)
				post->number += t->head.next - n;
		}
	}
	if (txn_list_next(results, &at, &stamp) != 1 || stamp.len != sizeof(uint64_t))
		return -ETIMEDOUT;
	o->change.commit.version.counter = be64_load(stamp.data);
	return 0;
}

static void forwarded(void *ctx, int status, struct bytes results, struct dht_version version)
{
	struct change *c = ctx;
	struct outbox *o = c->ctx;

	xassert(o->state == OUTBOX_FORWARDED);
	outbox_enter(o, OUTBOX_STORING);
	c->p->publisher->forwarded--;
	if (status == -ECANCELED) {
		change_lost(c);
		return;
	}
	change_stop(c);
	status = status ?: results_decode(o, results);
	if (status)
		outbox_end(o, status);
	else
		outbox_announce(o);
}

static bool outbox_forward(struct outbox *o, struct bytes key)
{
	uint8_t mem[WIRE_FORWARD_LIST_LEN];
	struct buf list = buf_of(mem, sizeof(mem)), batches = buf_of(o->mem, sizeof(o->mem));
	struct txn_retry *retry = &o->change.retry;
	struct pubsub *p = o->change.p;

	/* The last outbox is left for the jobs of other nodes. */
	if (p->publisher->forwarded + 1 == p->cfg.outboxes_max)
		return false;
	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		t->head = (struct wire_pubsub_topic){ 0 };
		t->status = 0;
	}
	outbox_encode(o, &batches);
	for (struct part *t = o->part; t < o->part + o->parts; t++) {
		const struct wire_forward_publication m = { .topic = part_topic(t),
							    .batch = t->batch,
							    .user = t->head.user };

		if (!forward_list_encode(&list, &wire_forward_publication_set, &m))
			return false;
	}
	o->linger_ns = forward_linger_ns(forwarder_of(p), FORWARD_PUBLISH, key);
	if (!forward_send(forwarder_of(p), FORWARD_PUBLISH, key, buf_bytes(&list), retry,
			  retry->deadline_ns, forwarded))
		return false;
	outbox_enter(o, OUTBOX_FORWARDED);
	p->publisher->forwarded++;
	if (!cds_list_empty(&p->publisher->remotes))
		dispatch_soon(p);
	return true;
}

/* --- the delegate --------------------------------------------------------------- */

/* @version is NULL unless it has been committed. */
static void remote_end(struct pubsub *p, struct outbox_remote *r, const struct dht_version *version)
{
	forward_respond(forwarder_of(p), r->job,
			bytes_of(r->results.data, version ? r->results.len : 0),
			version ? *version : (struct dht_version){ 0 });
	cds_list_del(&r->node);
	slab_free(&p->memory, r);
}

bool outbox_prepare(struct change *c, uint64_t *until)
{
	struct forwarder *f = forwarder_of(c->p);
	struct outbox_remote *r, *next;
	struct outbox *o = c->ctx;
	struct bytes key = { 0 };

	if (o->parts > 1 && c->retry.lost >= SPLIT_CONFLICTS && !MUTANT(pubsub_pipeline_starves)) {
		change_give_up(c, -ECANCELED);
		return false;
	}
	cds_list_for_each_entry_safe(r, next, &o->remotes, node) {
		if (!forward_job_valid(f, r->job, until))
			remote_end(c->p, r, NULL);
	}
	for (const struct part *t = o->part; t < o->part + o->parts; t++) {
		if (c->retry.lost)
			forward_contended(f, FORWARD_PUBLISH, t->head_key);
		if (forward_active(f) && forward_routed(f, FORWARD_PUBLISH, t->head_key) &&
		    (!key.len || bytes_cmp(t->head_key, key) < 0))
			key = t->head_key;
	}
	return !key.len || cds_list_empty(&o->posts) || !forward_wanted(f, FORWARD_PUBLISH, key) ||
	       !cds_list_empty(&o->remotes) || !outbox_forward(o, key);
}

static bool remote_decode(struct pubsub *p, struct outbox_remote *r, struct bytes list)
{
	size_t at = 0;

	for (; at < list.len && r->n < CHANGE_TOPICS_MAX; r->n++) {
		struct remote_topic *t = &r->topic[r->n];
		struct wire_forward_publication m;
		struct wire_pubsub_batch b;
		struct bytes data;

		if (!forward_list_decode(list, &at, &wire_forward_publication_set, &m) ||
		    !m.topic.len || wire_set_decode(&wire_pubsub_batch_set, m.batch, &b))
			return false;
		*t = (struct remote_topic){ .name = m.topic,
					    .hash = pubsub_hash(p, m.topic),
					    .messages = b.messages,
					    .user = m.user };
		for (size_t pos = 0; wire_bytes_list_next(&b.messages, &pos, &data);)
			t->bytes += data.len;
		r->messages += b.messages.n;
		r->bytes += t->bytes;
	}
	return r->n && at == list.len && batch_fits(r->messages, r->bytes);
}

static struct lane *lane_of(struct pubsub *p, const struct remote_topic *t)
{
	return &slot_at(p->publisher, t->hash)->lane;
}

bool outbox_serve(void *ctx, struct forward_job *job, struct bytes key, struct bytes operations)
{
	size_t results_len = HEAD_COST;
	struct pubsub *p = ctx;
	struct outbox_remote *r;
	struct bytes element;

	for (size_t at = 0; txn_list_next(operations, &at, &element) == 1;)
		results_len += HEAD_COST;
	r = slab_alloc(&p->memory, sizeof(*r) + operations.len + results_len);
	if (!r)
		return false;
	r->job = job;
	r->results = buf_of(r->mem + operations.len, results_len);
	operations.data = memcpy(r->mem, operations.data, operations.len);
	if (!remote_decode(p, r, operations)) {
		p->count.strange++;
		slab_free(&p->memory, r);
		return false;
	}
	cds_list_add_tail(&r->node, &p->publisher->remotes);
	outbox_awaited(lane_of(p, r->topic)->owner);
	dispatch_soon(p);
	return true;
}

/* All messages of a job need one outbox. Return: false if it has to wait. */
static bool remote_assign(struct pubsub *p, struct outbox_remote *r)
{
	struct outbox *o = NULL;

	for (const struct remote_topic *t = r->topic; t < r->topic + r->n; t++) {
		const struct lane *lane = lane_of(p, t);

		if (lane->blocked == p->publisher->round || (o && lane->owner && lane->owner != o))
			return false;
		o = o ?: lane->owner;
	}
	o = o ?: outbox_open(p);
	if (!o || o->state != OUTBOX_FILLING || o->remotes_n == FORWARD_JOBS_MAX ||
	    !batch_fits(o->messages + r->messages, o->bytes + r->bytes))
		return false;
	for (struct remote_topic *t = r->topic; t < r->topic + r->n; t++) {
		t->part = outbox_part(o, t->name, t->hash);
		if (t->part)
			continue;
		if (o->messages)
			return false;
		/* Two of its own topics share a slot. */
		remote_end(p, r, NULL);
		return true;
	}
	o->remotes_n++;
	o->messages += r->messages;
	o->bytes += r->bytes;
	cds_list_del(&r->node);
	cds_list_add_tail(&r->node, &o->remotes);
	return true;
}

static bool awaits_forwarded(struct pubsub *p, const struct outbox_remote *r)
{
	for (uint32_t i = 0; i < r->n && !MUTANT(forward_publish_deadlocks); i++) {
		const struct outbox *o = lane_of(p, &r->topic[i])->owner;

		if (o && o->state == OUTBOX_FORWARDED)
			return true;
	}
	return false;
}

void outbox_remotes_assign(struct pubsub *p)
{
	struct outbox_remote *r, *next;

	cds_list_for_each_entry_safe(r, next, &p->publisher->remotes, node) {
		if (awaits_forwarded(p, r)) {
			remote_end(p, r, NULL);
			continue;
		}
		if (remote_assign(p, r))
			continue;
		for (uint32_t i = 0; i < r->n; i++)
			lane_of(p, &r->topic[i])->blocked = p->publisher->round;
	}
}

static bool remote_refused(const struct outbox_remote *r)
{
	for (uint32_t i = 0; i < r->n; i++) {
		if (r->topic[i].part->status)
			return true;
	}
	return false;
}

/* Subscribers sort notifications by their stamps, so each job gets its own, below that of the commit. */
uint32_t outbox_remotes_number(struct outbox *o, struct txn_step *step)
{
	struct outbox_remote *r, *next;
	uint32_t n = 0;

	cds_list_for_each_entry_safe(r, next, &o->remotes, node) {
		uint8_t stamp[sizeof(uint64_t)];
		bool fits = true;

		if (remote_refused(r)) {
			remote_end(o->change.p, r, NULL);
			continue;
		}
		r->results.len = 0;
		for (const struct remote_topic *t = r->topic; t < r->topic + r->n; t++) {
			struct wire_pubsub_topic *head = &t->part->head;

			topic_append(head, t->user, t->messages.n, t->bytes);
			fits &= forward_list_encode(&r->results, &wire_pubsub_topic_set, head);
			if (t->messages.n)
				head->previous = head->time;
		}
		be64_store(stamp, txn_age(o->change.p->home.txns));
		fits &= forward_list_add(&r->results, bytes_of(stamp, sizeof(stamp)));
		xassert(fits);
		forward_receipt_steps(r->job, buf_bytes(&r->results), step + n);
		n += MUTANT(forward_publish_unfenced) ? 0 : 2;
	}
	return n;
}

uint32_t outbox_remotes_messages(struct outbox *o, const struct part *part, struct bytes *v)
{
	const struct outbox_remote *r;
	uint32_t n = 0;

	cds_list_for_each_entry(r, &o->remotes, node) {
		for (const struct remote_topic *t = r->topic; t < r->topic + r->n; t++) {
			for (size_t i = 0, pos = 0; t->part == part && i < t->messages.n; i++)
				wire_bytes_list_next(&t->messages, &pos, &v[n++]);
		}
	}
	return n;
}

void outbox_remotes_end(struct outbox *o, int status)
{
	struct bytes v[WIRE_PUBSUB_BATCH];
	struct outbox_remote *r, *next;

	if (!status && o->remotes_n)
		o->linger_ns = delegate_linger_ns(o->change.p, o->opened_ns);
	for (uint32_t i = 0; !status && o->remotes_n && i < o->parts; i++)
		batch_rebase(&o->part[i], outbox_remotes_messages(o, &o->part[i], v));
	cds_list_for_each_entry_safe(r, next, &o->remotes, node)
		remote_end(o->change.p, r, status ? NULL : &o->change.commit.version);
}
