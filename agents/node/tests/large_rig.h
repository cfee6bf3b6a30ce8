/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Large transactions and large values for scripted scenarios. */
#ifndef _XOS_NODE_LARGE_RIG_H
#define _XOS_NODE_LARGE_RIG_H

#include <common/tests/script_rig.h>

#include <kv/api/chunk.h>
#include <kv/api/node_txn.h>

#define BULK_MAX 1024

/* A run with one step for each of the keys "k0000", "k0001" and so on. */
struct bulk {
	struct txn_run run;
	bool done;
	/* Steps that read the value which the first one read. */
	uint32_t same;
	struct txn_step step[BULK_MAX];
	char key[BULK_MAX][8];
};

static inline void bulk_done(struct txn_run *run)
{
	struct bulk *b = run->ctx;

	b->done = true;
	for (uint32_t i = 0; !run->status && i < run->steps_n; i++)
		b->same += b->step[i].result.data && bytes_eq(b->step[i].result, b->step[0].result);
}

static inline void bulk_make(struct bulk *b, enum txn_kind kind, uint32_t n, const char *value)
{
	b->done = false;
	b->same = 0;
	b->run = (struct txn_run){ .done = bulk_done, .ctx = b, .steps = b->step, .steps_n = n };
	for (uint32_t i = 0; i < n; i++) {
		snprintf(b->key[i], sizeof(b->key[i]), "k%04u", i % BULK_MAX);
		b->step[i] = (struct txn_step){ .kind = kind, .key = bytes_str(b->key[i]) };
		b->step[i].value = bytes_str(value);
	}
}

static inline void bulk_start(struct bulk *b, uint32_t via)
{
	assert_int_equal(txn_run_start(node_txns(node_at(via)), &b->run), 0);
}

static inline int bulk_run(struct bulk *b, uint32_t via)
{
	bulk_start(b, via);
	WAIT_UNTIL(b->done);
	return b->run.status;
}

static inline void bulk_write(uint32_t via, uint32_t n, const char *value)
{
	static struct bulk b;

	bulk_make(&b, TXN_WRITE, n, value);
	assert_int_equal(bulk_run(&b, via), 0);
}

/* All @n keys have @value, in one transaction. */
static inline void assert_all(uint32_t via, uint32_t n, const char *value)
{
	static struct bulk b;

	bulk_make(&b, TXN_READ, n, "");
	b.run.options.timeout_ns = 60 * ENV_SEC;
	assert_int_equal(bulk_run(&b, via), 0);
	assert_int_equal(b.same, n);
	assert_reads(via, "k0000", value);
}

/* What the store of a node has: votes, and live items of hidden keys. */
struct census {
	uint32_t votes;
	uint32_t hidden;
};

static inline bool census_visit(void *ctx, struct bytes key, struct bytes value)
{
	struct census *c = ctx;
	struct wire_dht_stored s;

	assert_int_equal(wire_set_decode(&wire_dht_stored_set, value, &s), 0);
	c->votes += s.votes.n;
	c->hidden += s.has_value && dht_key_internal(bytes_of(key.data + 2, key.len - 2));
	return true;
}

static inline struct census census_of(uint32_t i)
{
	struct census c = { 0 };

	assert_int_equal(store_scan(store_mem_store(script.g->peer[i].disk), bytes_str("i"),
				    bytes_str("j"), census_visit, &c),
			 0);
	return c;
}

static inline uint32_t votes_at(uint32_t i, const char *key)
{
	return record_at(i, key).votes.n;
}

#endif
