// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/staged.h>

#include <pubsub/alias.h>
#include <pubsub/pubsub_priv.h>

struct bytes pubsub_encode(const struct wire_set *set, const void *value, struct buf *mem)
{
	struct buf b = buf_of(mem->data + mem->len, mem->cap - mem->len);

	xassert(!wire_set_encode(set, value, &b));
	mem->len += b.len;
	return buf_bytes(&b);
}

static struct audience audience_of(struct pubsub *p, const struct pubsub_staged *s)
{
	struct audience a = { .topic = s->topic, .members = s->members, .patterns = s->patterns };
	struct bytes data = s->data;

	a.name = pubsub_alias_unwrap(s->topic, &data);
	members_find(p, &a);
	return a;
}

int pubsub_stage(struct pubsub *p, struct pubsub_staged *s, struct buf *mem)
{
	struct wire_pubsub_batch batch = { .messages = { .v = &s->data, .n = 1 } };
	struct wire_pubsub_topic head;

	xassert(mem->cap - mem->len >= PUBSUB_STAGE_MEM + s->data.len);
	if (topic_open(p, s->now_us, s->head.len ? &s->head : NULL, &head))
		return -EBADMSG;
	if (topic_admit(p, s->topic, &head) || user_admit(p, s->user, s->topic, s->consumes))
		return PUBSUB_FULL;
	batch.first = head.next;
	batch.time = head.time;
	topic_append(&head, s->user, 1, s->data.len);
	s->batch_key = batch_key(buf_reserve(mem, PUBSUB_KEY_MAX), s->topic, batch.first);
	s->batch = pubsub_encode(&wire_pubsub_batch_set, &batch, mem);
	s->head = pubsub_encode(&wire_pubsub_topic_set, &head, mem);
	s->receivers = audience_of(p, s).subscribers;
	return 0;
}

uint32_t pubsub_merge(const struct pubsub_staged *const *s, uint32_t n, struct buf *out)
{
	struct bytes data[WIRE_PUBSUB_BATCH];
	struct wire_pubsub_batch batch;
	uint32_t taken = 0;
	size_t bytes = 0;

	for (; taken < n && bytes_eq(s[taken]->topic, s[0]->topic); taken++) {
		bytes += s[taken]->data.len;
		if (!batch_fits(taken + 1, bytes))
			break;
		data[taken] = s[taken]->data;
	}
	if (taken < 2)
		return 1;
	xassert(!wire_set_decode(&wire_pubsub_batch_set, s[0]->batch, &batch));
	batch.messages = (struct wire_bytes_list){ .v = data, .n = taken };
	xassert(!wire_set_encode(&wire_pubsub_batch_set, &batch, out));
	return taken;
}

void pubsub_announce(struct pubsub *p, const struct pubsub_staged *s, uint64_t stamp)
{
	struct wire_pubsub_batch batch;
	struct wire_pubsub_topic head;
	struct audience to;

	/* The results of a forwarded command come from another node. */
	if (!topic_is_valid(s->topic) || s->topic.len > PUBSUB_TOPIC_MAX ||
	    wire_set_decode(&wire_pubsub_batch_set, s->batch, &batch) ||
	    wire_set_decode(&wire_pubsub_topic_set, s->head, &head)) {
		p->count.strange++;
		return;
	}
	to = audience_of(p, s);
	p->count.published++;
	p->count.batches++;
	/* A value in chunks does not fit in a notification. */
	if (s->batch.len > DHT_INLINE_MAX)
		batch.messages = (struct wire_bytes_list){ 0 };
	members_send(p, &to, &batch, stamp, head.previous);
	if (topic_is_full(p, &head))
		topic_trim(p, s->topic);
}
