// SPDX-License-Identifier: GPL-2.0-or-later
#include <pubsub/staged.h>

#include <pubsub/pubsub_priv.h>

static struct bytes encode(const struct wire_set *set, const void *value, struct buf *mem)
{
	struct buf b = buf_of(mem->data + mem->len, mem->cap - mem->len);

	xassert(!wire_set_encode(set, value, &b));
	mem->len += b.len;
	return buf_bytes(&b);
}

int pubsub_stage(struct pubsub *p, struct pubsub_staged *s, struct buf *mem)
{
	struct wire_pubsub_batch batch = { .messages = { .v = &s->data, .n = 1 } };
	struct wire_pubsub_topic head;
	uint32_t nodes;

	xassert(mem->cap - mem->len >= PUBSUB_STAGE_MEM + s->data.len);
	if (topic_open(p, s->now_us, s->head.len ? &s->head : NULL, &head))
		return -EBADMSG;
	batch.first = head.next++;
	batch.time = head.time;
	head.bytes += s->data.len;
	s->batch_key = key_batch(buf_reserve(mem, PUBSUB_KEY_MAX), s->topic, batch.first);
	s->batch = encode(&wire_pubsub_batch_set, &batch, mem);
	s->head = encode(&wire_pubsub_topic_set, &head, mem);
	s->receivers = members_find(p, s->topic, s->members, s->patterns, &nodes);
	return 0;
}

void pubsub_announce(struct pubsub *p, const struct pubsub_staged *s)
{
	struct wire_pubsub_topic head;
	uint32_t nodes;

	p->count.published++;
	p->count.batches++;
	members_find(p, s->topic, s->members, s->patterns, &nodes);
	members_send(p, s->topic, s->batch, nodes);
	xassert(!wire_set_decode(&wire_pubsub_topic_set, s->head, &head));
	if (topic_is_full(p, &head))
		topic_trim(p, s->topic);
}
