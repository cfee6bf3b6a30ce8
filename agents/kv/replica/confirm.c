// SPDX-License-Identifier: GPL-2.0-or-later
/* A replica's part of a check of versions (kv/api/check.h). */
#include <kv/replica/items.h>

#include <overlay/ring/items/zones.h>
#include <overlay/ring/transfer/page.h>

static bool record_confirms(const struct dht *dht, const struct store_read *read,
			    const struct dht_check_key *k)
{
	struct wire_dht_stored s;

	/* A record that cannot be read is not the same as an absent one. */
	if (read->err)
		return read->err == -ENOENT && !k->version.counter;
	return !wire_set_decode(&wire_dht_stored_set, read->value, &s) &&
	       (txn_id_eq(&(struct dht_version){ s.counter, s.writer }, &k->version) ||
		MUTANT(check_any_version)) &&
	       (replica_settled(dht, k->key, &s) || MUTANT(check_unsettled));
}

static uint64_t round_confirm(struct dht *dht, uint8_t class, const struct dht_check_key *keys,
			      uint32_t n)
{
	struct buf copies = buf_of(dht->record, PAGE_RECORD_MAX);
	uint8_t key_mem[REPLICA_ROUND_MAX * PAGE_KEY_MAX], *mem = key_mem;
	struct store_read reads[REPLICA_ROUND_MAX];
	uint64_t holds = 0;

	for (uint32_t i = 0; i < n; i++) {
		reads[i].key = page_key(class, keys[i].key, mem);
		mem += reads[i].key.len;
	}
	store_read(zones_base(dht->store), reads, n, &copies);
	for (uint32_t i = 0; i < n; i++) {
		holds |= (uint64_t)record_confirms(dht, &reads[i], &keys[i]) << i;
		ring_requested(dht->ring, keys[i].key);
	}
	return holds;
}

uint64_t replica_confirm(struct dht *dht, uint8_t class, const struct dht_check_key *keys,
			 uint32_t n, struct ring_epochs *epochs)
{
	struct replica_span span = {};
	uint64_t holds = 0;

	xassert(n <= DHT_CHECK_KEYS_MAX);
	for (uint32_t i = 0; i < n; i++)
		replica_span_add(&span, keys[i].key);
	replica_span_check(&span, dht->ring, class);
	*epochs = span.epochs;
	if (!span.uniform)
		return 0;
	dht->count.replica_reads += n;
	for (uint32_t at = 0; at < n; at += REPLICA_ROUND_MAX)
		holds |= round_confirm(dht, class, keys + at,
				       (uint32_t)min_u64(n - at, REPLICA_ROUND_MAX))
			 << at;
	return holds;
}
