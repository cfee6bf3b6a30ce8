// SPDX-License-Identifier: GPL-2.0-or-later
/* The data of an item: what a replica would reply to a read of the key. */
#include <kv/coordinator/hot/hot_priv.h>

#include <common/base/be.h>

/*
 * This node's share of a read. Return: false if a quorum could not count it as it is.
 * The value is valid until the next call of the dht.
 */
bool hot_copy_own(struct dht *dht, struct bytes key, struct hot_copy *out)
{
	struct wire_dht_stored s = { 0 };

	if (!dht_replica_cacheable(dht, key, &s))
		return false;
	out->said.class = ring_arc(dht->ring)->class;
	ring_epochs(dht->ring, key, &out->said.epochs);
	out->version = (struct dht_version){ s.counter, s.writer };
	out->exists = s.counter && !s.tombstone;
	out->has_value = !dht_head_len(s.value);
	out->value = out->exists && out->has_value ? s.value : bytes_of(NULL, 0);
	return true;
}

/* Return: bytes written, at most XOS_LOOKUP_DATA_MAX. */
uint32_t hot_copy_encode(const struct hot_copy *c, uint8_t *out, uint32_t *head_len)
{
	bool has_value = c->has_value && c->value.len <= HOT_VALUE_MAX;

	out[HOT_HEAD_FLAGS] = (c->exists ? HOT_EXISTS : 0) | (has_value ? HOT_HAS_VALUE : 0);
	out[HOT_HEAD_CLASS] = c->said.class;
	out[HOT_HEAD_CLASSES] = c->said.epochs.n;
	be64_store(out + HOT_HEAD_COUNTER, c->version.counter);
	be64_store(out + HOT_HEAD_WRITER, c->version.writer);
	*head_len = HOT_HEAD_EPOCHS +
		    (uint32_t)ring_epochs_put(&c->said.epochs, out + HOT_HEAD_EPOCHS).len;
	if (!has_value || !c->value.len)
		return *head_len;
	memcpy(out + *head_len, c->value.data, c->value.len);
	return *head_len + (uint32_t)c->value.len;
}

/* @whole: @in is all data of the item, not only its head. Return: false if it is malformed. */
bool hot_copy_decode(struct bytes in, bool whole, struct hot_copy *out)
{
	size_t head_len;

	if (in.len < HOT_HEAD_EPOCHS || in.data[HOT_HEAD_CLASSES] > RING_CLASSES_MAX ||
	    in.data[HOT_HEAD_CLASS] >= in.data[HOT_HEAD_CLASSES])
		return false;
	head_len = HOT_HEAD_EPOCHS + 8 * (size_t)in.data[HOT_HEAD_CLASSES];
	if (in.len < head_len)
		return false;
	out->said.class = in.data[HOT_HEAD_CLASS];
	ring_epochs_get(&out->said.epochs,
			bytes_of(in.data + HOT_HEAD_EPOCHS, head_len - HOT_HEAD_EPOCHS));
	out->version = (struct dht_version){ be64_load(in.data + HOT_HEAD_COUNTER),
					     be64_load(in.data + HOT_HEAD_WRITER) };
	out->exists = in.data[HOT_HEAD_FLAGS] & HOT_EXISTS;
	out->has_value = whole && in.data[HOT_HEAD_FLAGS] & HOT_HAS_VALUE;
	out->value = bytes_of(in.data + head_len, in.len - head_len);
	return true;
}
