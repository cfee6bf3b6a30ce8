/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A scenario as a coordinator that sends several entries in one message. */
#ifndef _XOS_NODE_BULK_RIG_H
#define _XOS_NODE_BULK_RIG_H

#include "large_rig.h"

enum bulk_what { BULK_PREPARE, BULK_COMMIT, BULK_FINAL, BULK_FORGET };

/* The entries for the next message. They borrow their keys and values. */
static struct {
	uint32_t n;
	struct wire_txn_ask ask[4];
	uint8_t scope[4][64];
} bulk;

static inline const struct txn_counters *counters_of(uint32_t i)
{
	return txns_counters(node_txns(node_at(i)));
}

/* A transaction that writes @key, and whose outcome is that of @decider; without @value, its decision. */
static inline void entry_add_for(struct bytes decider, const char *key, uint64_t writer,
				 const char *value)
{
	struct wire_txn_part part = { .key = decider, .write = true };
	struct wire_txn_scope scope = { .parts = { .v = &part, .n = 1 } };
	struct buf encoded = buf_of(bulk.scope[bulk.n], sizeof(*bulk.scope));

	assert_true(bulk.n < sizeof(bulk.ask) / sizeof(*bulk.ask));
	if (value)
		assert_int_equal(wire_set_encode(&wire_txn_scope_set, &scope, &encoded), 0);
	bulk.ask[bulk.n++] = (struct wire_txn_ask){ .key = bytes_str(key),
						    .write = true,
						    .counter = 200 * ENV_SEC / 1000,
						    .writer = writer,
						    .age = 1,
						    .scope = buf_bytes(&encoded),
						    .has_scope = value,
						    .value = bytes_str(value ?: ""),
						    .has_value = value,
						    .has_clears = value };
}

static inline void entry_add(const char *key, uint64_t writer, const char *value)
{
	entry_add_for(bytes_str(key), key, writer, value);
}

/* The result is valid until the next call. */
static inline struct bytes entries_encode(uint32_t to, enum bulk_what what)
{
	static uint8_t mem[1024];
	struct buf entries = buf_of(mem, sizeof(mem));
	struct entry_context last = { 0 };

	for (struct wire_txn_ask *q = bulk.ask; q < bulk.ask + bulk.n; q++) {
		q->class = class_of(to);
		q->epoch = what == BULK_FORGET ? 0 : view_of(to).arc.epoch;
		q->what = what == BULK_PREPARE ? WIRE_TXN_WHAT_PREPARE :
			  what == BULK_FORGET  ? WIRE_TXN_WHAT_FORGET :
						 WIRE_TXN_WHAT_DECIDE;
		q->final = what == BULK_FINAL;
		q->managed = what == BULK_COMMIT;
		entry_put(&entries, &last, ENTRY_ASK, q);
	}
	bulk.n = 0;
	return buf_bytes(&entries);
}

static inline void entries_inject(uint32_t to, struct bytes entries)
{
	const struct wire_kv_requests m = { .grid = ring_grid(node_ring(node_at(to))),
					    .entries = entries };

	inject((to + 1) % 3, to, &wire_kv_requests_msg, &m);
	pass(10 * ENV_MS);
}

static inline void entries_send(uint32_t to, enum bulk_what what)
{
	entries_inject(to, entries_encode(to, what));
}

static inline uint64_t voter_at(uint32_t i, const char *key)
{
	struct wire_dht_stored record = record_at(i, key);
	struct wire_dht_vote v = { 0 };
	size_t pos = 0;

	wire_dht_vote_list_next(&record.votes, &pos, &v);
	return v.writer;
}

#endif
