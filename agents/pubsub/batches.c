// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * No item records the layout of a batch: nodes learn of a feature level at different times, and
 * release 0.3.0 would drop such an attribute. A reader tries the other layout if the first lacks its message.
 */
#include <pubsub/batches.h>

#include <common/env/level.h>
#include <pubsub/pubsub_priv.h>

enum batch_layout batch_layout(const struct env *env)
{
	return feature_level_reached(env, FEATURE_LEVEL_0_4) ? BATCH_SUBKEY : BATCH_SEPARATE;
}

struct bytes batch_key(uint8_t *mem, enum batch_layout layout, struct bytes topic, uint64_t last)
{
	uint8_t suffix[SUBKEY_SUFFIX_LEN] = SUBKEY_MARK;

	xassert(topic.len);
	be64_store(suffix + SUBKEY_MARK_LEN, last);
	if (layout == BATCH_SUBKEY)
		return pubsub_key(mem, TOPIC_HEAD, topic, bytes_of(suffix, sizeof(suffix)));
	return pubsub_key(mem, TOPIC_BATCH, topic,
			  bytes_of(suffix + SUBKEY_MARK_LEN, sizeof(last)));
}

bool pubsub_key_split(struct bytes key, struct bytes *topic, struct bytes *more)
{
	const size_t at = PUBSUB_PREFIX_LEN + 1 + sizeof(uint16_t);
	size_t len = key.len < at ? 0 : be16_load(key.data + at - sizeof(uint16_t));

	if (len > PUBSUB_TOPIC_MAX || at + len > key.len)
		return false;
	*topic = bytes_of(key.data + at, len);
	*more = bytes_of(key.data + at + len, key.len - at - len);
	return true;
}

struct bytes subkey_topic(struct bytes key)
{
	if (!dht_key_subkey(key) || key.len > BATCH_KEY_EXTRA + PUBSUB_TOPIC_MAX ||
	    !bytes_has_prefix(subkey_parent(key),
			      bytes_of(PUBSUB_PREFIX "t", PUBSUB_PREFIX_LEN + 1)))
		return bytes_of(NULL, 0);
	return pubsub_topic_of(subkey_parent(key));
}

/* A batch in chunks has one message. */
uint64_t batch_first(const struct dht_item *item)
{
	struct wire_pubsub_batch b;

	if (item->len > DHT_INLINE_MAX || wire_set_decode(&wire_pubsub_batch_set, item->value, &b))
		return batch_key_last(item->key);
	return b.first;
}

static void range_set(struct batch_search *s, struct dht_op *op, uint64_t end)
{
	s->reads++;
	op->kind = DHT_RANGE;
	op->own = true;
	op->key = batch_key(s->keys, s->layout, s->topic, s->number);
	op->to = batch_key(s->keys + op->key.len, s->layout, s->topic, end);
}

void batch_search_first(struct batch_search *s, struct dht_op *op)
{
	s->reads = 0;
	range_set(s, op, UINT64_MAX);
}

bool batch_search_next(struct batch_search *s, const struct dht_op *ended, struct dht_op *next)
{
	uint64_t end = UINT64_MAX;
	struct dht_item item;
	size_t pos = 0;
	bool found;

	if (ended->status || MUTANT(pubsub_one_layout))
		return false;
	found = dht_op_item(ended, &pos, &item);
	/* A page that timed out early proves nothing. */
	if (!found && ended->more)
		return false;
	if (s->reads == 1) {
		if (found && batch_first(&item) <= s->number)
			return false;
		s->found_later = found;
		end = found ? batch_key_last(item.key) : end;
	} else if (s->reads > 2 || found || !s->found_later) {
		return false;
	}
	*next = (struct dht_op){ .done = ended->done,
				 .ctx = ended->ctx,
				 .limit = ended->limit,
				 .at = ended->at,
				 .brief = ended->brief };
	s->layout = s->layout == BATCH_SUBKEY ? BATCH_SEPARATE : BATCH_SUBKEY;
	range_set(s, next, end);
	return true;
}
