// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica's side of grouped reads. */
#include <kv/coordinator/read/group.h>

#include <common/base/be.h>
#include <overlay/ring/items/prefetch.h>

_Static_assert(DHT_INLINE_MAX + 4 * GROUP_KEYS <= WIRE_GROUP_VALUES_LEN, "any one value fits");
_Static_assert(WIRE_GROUP_VALUES_LEN <= PAGE_RECORD_MAX, "they are collected in a record's buffer");

void group_prefetch(struct dht *dht, uint8_t class, const struct bytes *keys, size_t n)
{
	struct page_prefetch ahead;

	page_prefetch_init(&ahead);
	for (size_t k = 0; k < n && k < STORE_PREFETCH_MAX; k++)
		page_prefetch_add(&ahead, class, keys[k]);
	page_prefetch_run(&ahead, dht->store);
}

/*
 * Append the entry of a key, and leave space for the lengths of @later more. @item: NULL if the key is
 * not settled. Return: false if it is not, or its value does not fit.
 */
static bool value_put(struct buf *out, const struct wire_dht_stored *item, size_t later)
{
	bool found = item && item->counter && !item->tombstone;
	bool fits = found && item->value.len + 4 * (1 + later) <= out->cap - out->len;

	be32_store(buf_reserve(out, 4), fits ? (uint32_t)item->value.len : GROUP_NO_VALUE);
	if (fits)
		buf_append(out, item->value.data, item->value.len);
	return item && (fits || !found || MUTANT(dht_group_omits_value));
}

void group_serve(struct dht *dht, const struct env_peer *from, const struct wire_dht_versions *q)
{
	struct wire_dht_versions_answer a = { .op = q->op, .class = q->class };
	struct buf values = buf_of(dht->stored, WIRE_GROUP_VALUES_LEN);
	uint8_t versions[16 * GROUP_KEYS], epochs[RING_EPOCHS_LEN];
	struct ring_epochs first = { 0 };
	struct dht_settled s;
	struct bytes keys[GROUP_KEYS];
	size_t pos = 0, n = 0;

	while (n < GROUP_KEYS && wire_bytes_list_next(&q->keys, &pos, &keys[n]))
		n++;
	for (size_t i = 0; i < n; i++) {
		bool ok;

		if (i % STORE_PREFETCH_MAX == 0)
			group_prefetch(dht, q->class, keys + i, n - i);
		ok = dht_replica_settled(dht, q->class, keys[i], dht->record, &s) &&
		     s.epochs.v[q->class] == q->epoch;
		if (ok && !a.settled)
			first = s.epochs;
		ok = ok && !memcmp(first.v, s.epochs.v, sizeof(first.v));
		if (q->with_values)
			ok = value_put(&values, ok ? &s.item : NULL, n - 1 - i);
		a.settled |= (uint64_t)ok << i;
		be64_store(versions + 16 * i, ok ? s.item.counter : 0);
		be64_store(versions + 16 * i + 8, ok ? s.item.writer : 0);
	}
	a.versions = bytes_of(versions, 16 * n);
	a.epochs = ring_epochs_put(&first, epochs);
	a.values = buf_bytes(&values);
	a.has_values = q->with_values;
	ring_link_send(dht->link, &wire_dht_versions_answer_msg, &a, from, true);
}
