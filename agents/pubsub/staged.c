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
