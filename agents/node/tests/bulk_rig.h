/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A scenario as a coordinator of release 0.2.0, which sends txn-bulk. */
#ifndef _XOS_NODE_BULK_RIG_H
#define _XOS_NODE_BULK_RIG_H

#include "large_rig.h"

#include <common/base/be.h>

/* Flags of an entry that begins a transaction and writes. */
#define FIRST_WRITE 5

static uint8_t entries_mem[512];
static struct buf entries = { .data = entries_mem, .cap = sizeof(entries_mem) };

static inline const struct txn_counters *counters_of(uint32_t i)
{
	return txns_counters(node_txns(node_at(i)));
}

static inline void add_number(struct buf *b, uint64_t v)
{
	be64_store(buf_reserve(b, 8), v);
}

static inline void add_string(struct buf *b, struct bytes s)
{
	be16_store(buf_reserve(b, 2), (uint16_t)s.len);
	assert_int_equal(buf_append(b, s.data, s.len), 0);
}

/* A transaction that writes @key, and whose outcome is that of @decider; without @value, its decision. */
static inline void entry_add_for(struct bytes decider, const char *key, uint64_t writer,
				 const char *value)
{
	struct wire_txn_part part = { .key = decider, .write = true };
	struct wire_txn_scope scope = { .parts = { .v = &part, .n = 1 } };
	uint8_t mem[256], scope_mem[64];
	struct buf b = buf_of(mem, sizeof(mem)), encoded = buf_of(scope_mem, sizeof(scope_mem));

	add_string(&b, bytes_str(key));
	*buf_reserve(&b, 1) = FIRST_WRITE;
	add_number(&b, 200 * ENV_SEC / 1000);
	add_number(&b, writer);
	if (value) {
		assert_int_equal(wire_set_encode(&wire_txn_scope_set, &scope, &encoded), 0);
		add_number(&b, 1);
		add_string(&b, buf_bytes(&encoded));
		add_string(&b, bytes_str(value));
	}
	add_string(&entries, buf_bytes(&b));
}

static inline void entry_add(const char *key, uint64_t writer, const char *value)
{
	entry_add_for(bytes_str(key), key, writer, value);
}

static inline void entries_send(uint32_t to, uint8_t what)
{
	struct wire_txn_bulk m = { .grid = ring_grid(node_ring(node_at(to))),
				   .class = class_of(to),
				   .epoch = view_of(to).arc.epoch,
				   .what = what,
				   .entries = buf_bytes(&entries) };

	inject((to + 1) % 3, to, &wire_txn_bulk_msg, &m);
	pass(10 * ENV_MS);
	entries.len = 0;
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
