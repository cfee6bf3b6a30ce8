// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Nothing deleted comes back. Once any owner has removed a tombstone, no owner may serve an older
 * value of that key. This looks at the disks, so it does not depend on a client reading the key.
 */
#include "checkers/check.h"

#include <common/wire/generated/dht.h>

#include "machine.h"

static struct wire_dht_record item_at(const struct machine *m, struct bytes stored)
{
	static uint8_t mem[PAGE_RECORD_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_dht_record r;

	if (store_get(storage_store(&m->disk), stored, &b) ||
	    wire_set_decode(&wire_dht_record_set, buf_bytes(&b), &r))
		return (struct wire_dht_record){ 0 };
	return r;
}

static void check_item(struct machine *m, uint32_t key, const struct wire_dht_record *r)
{
	uint64_t collected = m->sim->history.collected[key].counter;

	if (r->counter && !r->tombstone && r->counter < collected && !m->sim->failed)
		sim_fail(m->sim, "revived",
			 "n%02u serves version %llx of key %u after tombstone %llx was collected",
			 m->index, (unsigned long long)r->counter, key,
			 (unsigned long long)collected);
}

void check_revived(struct sim *s, uint32_t key)
{
	struct bytes name = history_key(&s->history, key);
	uint8_t at[PAGE_KEY_MAX];

	for (uint32_t i = 0; i < s->plan.nodes && s->history.collected[key].counter; i++) {
		struct machine *m = &s->machines[i];
		struct wire_dht_record r;

		if (!m->node || !node_serves(m->node, m->view.arc.class, name))
			continue;
		r = item_at(m, page_key(m->view.arc.class, name, at));
		check_item(m, key, &r);
	}
}

static void check_op(struct machine *m, uint32_t key, const struct store_op *op)
{
	struct dht_version *collected = &m->sim->history.collected[key];
	struct wire_dht_record r;

	if (!op->del) {
		if (!wire_set_decode(&wire_dht_record_set, op->value, &r))
			check_item(m, key, &r);
		return;
	}
	r = item_at(m, op->key);
	if (r.tombstone && r.counter > collected->counter) {
		*collected = (struct dht_version){ r.counter, r.writer };
		check_revived(m->sim, key);
	}
}

void check_stored(struct machine *m, const struct store_op *ops, uint32_t n)
{
	const struct history *h = &m->sim->history;

	for (const struct store_op *op = ops; m->node && op < ops + n; op++) {
		struct bytes name;

		if (op->key.len < 2 || op->key.data[0] != PAGE_PREFIX)
			continue;
		name = bytes_of(op->key.data + 2, op->key.len - 2);
		for (uint32_t key = 0; key < h->key_count; key++) {
			if (bytes_eq(history_key(h, key), name) &&
			    node_serves(m->node, op->key.data[1], name))
				check_op(m, key, op);
		}
	}
}
