// SPDX-License-Identifier: GPL-2.0-or-later
/* The division of a transaction's keys by their owners, as far as the cache knows these. */
#include <kv/coordinator/bulk/request.h>

/* Find the owners of @low. Return: false unless they are known, and also own @high, if that is given. */
static bool owners_find(struct txns *t, struct bytes low, const struct bytes *high,
			struct bulk_shard *s)
{
	for (uint32_t c = 0, classes = ring_replicas(t->ring); c < classes; c++) {
		const struct ring_arc *arc;

		s->peer[c] = dht_owner_find(t->dht, (uint8_t)c, low, &arc);
		if (!s->peer[c] || (high && !ring_arc_has(arc, *high)))
			return false;
		s->epoch[c] = arc->epoch;
	}
	s->keys = 0;
	return true;
}

/* The usual case in a small grid takes one lookup. */
static bool is_one_shard(const struct txn *txn, struct bulk_shard *s)
{
	struct bytes low = txn->part->key, high = low;

	for (uint32_t i = 1; i < txn->part_n; i++) {
		if (bytes_cmp(txn->part[i].key, low) < 0)
			low = txn->part[i].key;
		else if (bytes_cmp(txn->part[i].key, high) > 0)
			high = txn->part[i].key;
	}
	return owners_find(txn->txns, low, txn->part_n > 1 ? &high : NULL, s);
}

/* Find the shard of @key among the @n so far. Return: its number; @n for a new one; negative for none. */
static int shard_of(struct txns *t, struct bytes key, struct bulk_shard *shards, uint32_t n)
{
	size_t len = ring_replicas(t->ring) * sizeof(*shards->peer);
	struct bulk_shard s;

	if (!owners_find(t, key, NULL, &s))
		return -1;
	for (uint32_t i = 0; i < n; i++) {
		if (shards[i].peer[0] == s.peer[0] && !memcmp(shards[i].peer, s.peer, len))
			return (int)i;
	}
	if (n == BULK_SHARDS_MAX) {
		t->count.bulks_full++;
		return -1;
	}
	shards[n] = s;
	return (int)n;
}

/*
 * The classes to ask, or 0 if bulk requests are of no use. Small transactions leave out owners that
 * are silent. They ask these singly afterwards, and go through their second round together.
 */
static uint32_t owners_to_ask(const struct txn *txn, const struct bulk_shard *s)
{
	struct txns *t = txn->txns;
	uint32_t classes = ring_replicas(t->ring), asked = 0;

	for (uint32_t c = 0; c < classes; c++) {
		const struct xos_id *id = &s->peer[c]->id;

		if (txn_owner_missed(t, (uint8_t)c, id))
			continue;
		if (!xos_id_eq(id, &t->link->self.id) && !ring_link_accepts(t->link, id))
			return 0;
		asked |= 1u << c;
	}
	return ring_bits(asked) >= (txn->batching ? classes : classes / 2 + 1) ? asked : 0;
}

uint32_t bulk_shards_find(struct txn *txn, struct bulk_shard shards[BULK_SHARDS_MAX])
{
	bool one = is_one_shard(txn, shards);
	uint32_t n = one;

	for (struct txn_part *p = txn->part; p < txn->part + txn->part_n; p++) {
		int i = one ? 0 : shard_of(txn->txns, p->key, shards, n);

		if (i < 0)
			return 0;
		n += (uint32_t)i == n;
		p->shard = (uint8_t)i;
		if (!shards[i].keys++)
			shards[i].len = bulk_first_len(txn);
		shards[i].len += bulk_entry_len(p);
	}
	for (struct bulk_shard *s = shards; s < shards + n; s++) {
		s->asked = owners_to_ask(txn, s);
		s->thrifty = false;
		if (!s->asked || s->len > WIRE_TXN_BULK_LEN)
			return 0;
	}
	return n;
}
