// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writing large values (dht/chunk.h). At commit such a value becomes a head and chunks, which are
 * further keys of the same transaction. The transaction also deletes the chunks of the value that it
 * replaces. It knows their number from its read, or else from an owner that declines to vote.
 */
#include <kv/txn/txn_priv.h>

#include <common/base/be.h>

/* Add the next chunk of a key: a part of @value, or a tombstone if @value has no data. */
static int chunk_add(struct txn *txn, struct txn_part *head, struct bytes value)
{
	uint8_t *key = txn_mem(txn, DHT_CHUNK_KEY_LEN);
	uint16_t index = head->clears;
	struct txn_part *p = key ? txn_part_add(txn, dht_chunk_key(head->key, index, key)) : NULL;

	if (!p)
		return -E2BIG;
	head->clears++;
	txn->chunked = true;
	p->write = true;
	p->split = true;
	p->tombstone = !value.data;
	if (!value.data)
		return 0;
	p->value = bytes_of(value.data + index * DHT_CHUNK_LEN, dht_chunk_len(value.len, index));
	p->chunk_of = (uint32_t)value.len;
	return 0;
}

static int value_split(struct txn *txn, struct txn_part *p)
{
	struct bytes value = p->value;
	uint8_t *head = txn_mem(txn, DHT_HEAD_LEN);
	int err = head ? 0 : -E2BIG;

	while (!err && p->clears < dht_chunks(value.len))
		err = chunk_add(txn, p, value);
	if (!err)
		p->value = dht_head_make(value, head);
	return err;
}

/* Add the chunks that a part needs; again whenever its @old_chunks has grown. Return: 0 or -E2BIG. */
int txn_part_split(struct txn *txn, struct txn_part *p)
{
	int err = 0;

	if (!p->write)
		return 0;
	if (!p->split && p->seen && dht_value_chunked(p->old))
		p->old_chunks = dht_chunks(p->old.len);
	if (!p->split && !p->tombstone && dht_value_chunked(p->value))
		err = value_split(txn, p);
	p->split = true;
	while (!err && p->clears < p->old_chunks)
		err = chunk_add(txn, p, bytes_of(NULL, 0));
	return err;
}

/* The item that a part writes; that of a chunk is valid until the next call. */
struct bytes txn_part_item(struct txns *t, const struct txn_part *p)
{
	if (!p->chunk_of)
		return p->value;
	be32_store(t->chunk, p->chunk_of);
	memcpy(t->chunk + DHT_CHUNK_HEADER, p->value.data, p->value.len);
	return bytes_of(t->chunk, DHT_CHUNK_HEADER + p->value.len);
}
