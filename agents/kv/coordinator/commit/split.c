// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Writing large values (api/chunk.h). At commit such a value becomes a head and chunks, which are
 * further keys of the same transaction. The transaction also deletes the chunks of the value that it
 * replaces. It knows their number from its read, or else from an owner that declines to vote.
 *
 * If it has read the old value, it leaves out the chunks that stay the same. They need no lock, because
 * every writer of a chunk also writes the head.
 */
#include <kv/coordinator/txn_priv.h>

#include <common/base/be.h>

static struct bytes chunk_at(struct bytes value, uint16_t index)
{
	return bytes_of(value.data + index * DHT_CHUNK_LEN, dht_chunk_len(value.len, index));
}

static void deleted_set(struct txn *txn, struct txn_part *p, size_t len)
{
	p->deleted = (uint32_t)len;
	txn->table.write_bytes += len;
}

/* Add the next chunk of a key: a part of @value, or a tombstone if @value has no data. */
static int chunk_add(struct txn *txn, struct txn_part *head, struct bytes value)
{
	uint8_t *key = txn_mem(txn, DHT_CHUNK_KEY_LEN);
	uint16_t index = head->clears;
	struct txn_part *p = key ? txn_part_add(txn, dht_chunk_key(head->key, index, key)) : NULL;

	if (!p)
		return -E2BIG;
	head->clears++;
	txn->table.chunked = true;
	p->write = true;
	p->split = true;
	p->tombstone = !value.data;
	if (!value.data) {
		deleted_set(txn, p, DHT_CHUNK_LEN);
		return 0;
	}
	p->value = chunk_at(value, index);
	p->chunk_of = (uint32_t)value.len;
	return 0;
}

static int value_split(struct txn *txn, struct txn_part *p)
{
	struct bytes value = p->value;
	uint8_t *head = txn_mem(txn, DHT_HEAD_LEN);
	int err = head ? 0 : -E2BIG;
	uint16_t known = dht_value_chunked(p->old) ? dht_chunks(p->old.len) : 0;
	bool partial = false;

	while (!err && p->clears < dht_chunks(value.len)) {
		struct bytes chunk = chunk_at(value, p->clears);

		if (p->clears >= known || !bytes_eq(chunk, chunk_at(p->old, p->clears))) {
			err = chunk_add(txn, p, value);
			continue;
		}
		partial = true;
		p->clears++;
		txn->table.write_bytes -= chunk.len;
	}
	if (!err)
		p->value = dht_head_make(value, partial, head);
	return err;
}

/* Add the chunks that a part needs; again whenever its @old_chunks has grown. Return: 0 or -E2BIG. */
int txn_part_split(struct txn *txn, struct txn_part *p)
{
	int err = 0;

	if (!p->write)
		return 0;
	if (!p->split && dht_value_chunked(p->old))
		p->old_chunks = dht_chunks(p->old.len);
	else if (!p->split && p->tombstone)
		deleted_set(txn, p, p->old.len ?: p->deleted);
	if (!p->split && !p->tombstone && dht_value_chunked(p->value))
		err = value_split(txn, p);
	p->split = true;
	while (!err && p->clears < p->old_chunks)
		err = chunk_add(txn, p, bytes_of(NULL, 0));
	return err;
}

/* Turn all values into what is sent to their owners. Return: 0 or -E2BIG. */
int txn_split(struct txn *txn)
{
	int err = 0;

	for (uint32_t i = 0; i < txn->table.key_n && !err; i++) {
		struct txn_part *p = txn_part_at(txn, i);

		if (!p->old.len && !p->old_chunks && !p->deleted && !dht_value_chunked(p->value))
			continue;
		txn_delta_find(p);
		err = txn_part_split(txn, p);
	}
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
