// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for anchored transactions and for values in chunks. */
#include "large_rig.h"

#define KEYS	 300
#define LAST_KEY "k0299"
#define OTHERS	 (NODE(1) | NODE(2))

static struct bulk bulk;

static void start_with_keys(void)
{
	start(3);
	bulk_write(0, KEYS, "old");
	pass(100 * ENV_MS);
}

static void assert_clean(uint32_t i, uint32_t hidden)
{
	assert_int_equal(census_of(i).votes, 0);
	assert_int_equal(census_of(i).hidden, hidden);
	assert_int_equal(dht_heap(node_dht(node_at(i)))->used, 0);
}

static uint64_t bytes_seen;

static void count_bytes(const struct letter *l)
{
	if (letter_is(l, WIRE_TXN_ASK) || letter_is(l, WIRE_TXN_ANSWER))
		bytes_seen += l->len;
}

static void test_cost_is_linear_for_few_keys(void **state)
{
	uint64_t many;

	start_with_keys();
	script.tap = count_bytes;
	bytes_seen = 0;
	bulk_write(0, 1000, "v");
	pass(ENV_SEC);
	many = bytes_seen;
	bytes_seen = 0;
	bulk_write(0, 100, "w");
	pass(ENV_SEC);
	assert_in_range(bytes_seen, many / 10, many / 8);
	assert_all(1, 100, "w");
}

static void test_cost_is_linear(void **state)
{
	uint64_t quarter;

	start(3);
	script.tap = count_bytes;
	bytes_seen = 0;
	bulk_write(0, 250, "v");
	quarter = bytes_seen;
	bytes_seen = 0;
	bulk_write(0, 1000, "w");
	assert_in_range(bytes_seen, 3 * quarter, 4 * quarter + quarter / 10);
	assert_all(1, 1000, "w");
	pass(ENV_SEC);
	for (uint32_t i = 0; i < 3; i++)
		assert_clean(i, 0);
}

static uint32_t asks[2];

static void count_lazy(const struct letter *l)
{
	struct wire_txn_ask q;

	if (l->to == 1 && !wire_txn_ask_decode(letter_bytes(l), &q) && !q.final)
		asks[q.lazy]++;
}

/* The client waits for the locks and the anchor, not for the release and the anchor's deletion. */
static void test_syncs_after_the_commit_are_deferred(void **state)
{
	script.g->ops_max = 128;
	start_with_keys();
	memset(asks, 0, sizeof(asks));
	script.tap = count_lazy;
	bulk_write(0, 200, "new");
	pass(ENV_SEC);
	assert_int_equal(asks[false], 200 + 1);
	assert_int_equal(asks[true], 200 + 1);
	assert_clean(1, 0);
}

static void test_refused_key_aborts_all(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk.step[KEYS - 1].kind = TXN_EXPECT;
	bulk.step[KEYS - 1].version = (struct dht_version){ 1, 1 };
	assert_int_equal(bulk_run(&bulk, 0), -ECANCELED);
	assert_all(1, KEYS, "old");
	assert_clean(1, 0);
}

static void test_manager_dies_before_anchor(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk_start(&bulk, 0);
	WAIT_UNTIL(votes_at(1, LAST_KEY) && votes_at(2, LAST_KEY));
	crash(script.g, 0, 0);
	assert_all(1, KEYS, "old");
}

/* Only the manager's own replica replies at once, and it refuses a version that is too old. */
static void test_refusal_beside_slow_owners_is_retried(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	delay(NODE(0), OTHERS, TXN(PREPARE));
	bulk_start(&bulk, 0);
	pass(10 * ENV_MS);
	put_settled(1, LAST_KEY, "newer");
	heal();
	deliver_delayed();
	WAIT_UNTIL(votes_at(0, bulk.key[KEYS - 2]));
	drop(OTHERS, NODE(0), WIRE_TXN_ANSWER);
	pass(ENV_SEC);
	heal();
	WAIT_UNTIL(bulk.done);
	assert_int_equal(bulk.run.status, 0);
	assert_all(1, KEYS, "new");
}

/* Pipelined writes are anchored, and must not block their keys for longer than single ones. */
static void test_few_keys_are_recovered_quickly(void **state)
{
	uint64_t since_ns;

	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, 64, "new");
	bulk_start(&bulk, 0);
	WAIT_UNTIL(votes_at(1, "k0063") && votes_at(2, "k0063"));
	assert_int_equal(txns_counters(node_txns(node_at(0)))->large, 2);
	crash(script.g, 0, 0);
	since_ns = script.g->now_ns;
	assert_reads(1, "k0031", "old");
	assert_in_range(script.g->now_ns - since_ns, 0, 1500 * ENV_MS);
	assert_all(1, 64, "old");
}

/* The first batch is applied, and the rest is only voted for. */
static void commit_first_batch(void)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk_start(&bulk, 0);
	WAIT_UNTIL(stores(1, "k0000", "new") && stores(2, "k0000", "new"));
	assert_true(stores(1, LAST_KEY, "old"));
}

static void test_manager_dies_after_anchor(void **state)
{
	commit_first_batch();
	crash(script.g, 0, 0);
	assert_all(1, KEYS, "new");
}

static void test_power_fails_after_anchor(void **state)
{
	commit_first_batch();
	for (uint32_t i = 0; i < 3; i++)
		restart(i);
	pass(15 * ENV_SEC);
	assert_all(2, KEYS, "new");
	pass(30 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(census_of(i).votes, 0);
}

static bool lose_releases(const struct letter *l)
{
	struct wire_txn_ask q;

	return !wire_txn_ask_decode(letter_bytes(l), &q) && q.release && q.key.data[2] != '0';
}

/* The manager lives, and only its requests to release the later keys are lost. */
static void test_anchor_stays_until_applied(void **state)
{
	start_with_keys();
	script.g->lost = lose_releases;
	bulk_write(0, KEYS, "new");
	script.g->lost = script_lost;
	assert_all(1, KEYS, "new");
}

static void test_slow_manager_is_not_aborted(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk_start(&bulk, 0);
	for (uint32_t i = 0; i < 3; i++) {
		WAIT_UNTIL(votes_at(1, bulk.key[100 * i]));
		drop(NODE(0), OTHERS, TXN(PREPARE));
		pass(3 * ENV_SEC);
		heal();
	}
	WAIT_UNTIL(bulk.done);
	assert_int_equal(bulk.run.status, 0);
	assert_int_equal(txns_counters(node_txns(node_at(0)))->reruns, 0);
}

static void test_abandoned_run_releases_its_locks(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk_start(&bulk, 0);
	WAIT_UNTIL(votes_at(1, "k0100"));
	txn_run_stop(node_txns(node_at(0)), &bulk.run);
	pass(100 * ENV_MS);
	assert_clean(1, 0);
	assert_all(1, KEYS, "old");
}

static void test_one_replica_down(void **state)
{
	start_with_keys();
	crash(script.g, 2, 0);
	bulk_write(0, KEYS, "new");
	assert_all(1, KEYS, "new");
	pass(10 * ENV_SEC);
	bulk_make(&bulk, TXN_WRITE, 2, "range");
	bulk.step[0].kind = TXN_RANGE;
	assert_int_equal(bulk_run(&bulk, 0), 0);
}

static void set_done(struct txn_step *step)
{
	*(bool *)step->ctx = true;
}

static void commit_done(struct txn_commit *commit)
{
	*(bool *)commit->ctx = true;
}

/* A range was read while it was empty; a large transaction has since committed a key in it. */
static void test_range_sees_anchored_lock(void **state)
{
	bool read = false, over = false;
	struct txn_step range = { .done = set_done, .ctx = &read, .kind = TXN_RANGE };
	struct txn_commit commit = { .done = commit_done, .ctx = &over };
	struct txn *txn;

	start(3);
	range.key = bytes_str("k0298~");
	assert_int_equal(txn_begin(node_txns(node_at(1)), NULL, &txn), 0);
	assert_int_equal(txn_do(txn, &range), 0);
	WAIT_UNTIL(read);
	bulk_make(&bulk, TXN_WRITE, KEYS, "new");
	bulk_start(&bulk, 0);
	WAIT_UNTIL(stores(1, "k0000", "new"));
	drop(NODE(0), OTHERS, TXN(DECIDE));
	assert_int_equal(txn_commit(txn, &commit), 0);
	pass(200 * ENV_MS);
	heal();
	WAIT_UNTIL(over);
	assert_int_equal(commit.status, -ECANCELED);
}

static struct bulk writer;
static uint32_t writes;

static void write_again(struct txn_run *run)
{
	writes += !run->status;
	if (!bulk.done)
		bulk_start(&writer, 2);
}

/* Another node writes the first and the last key together, without a pause. */
static void assert_reader_finishes(void)
{
	bulk_make(&writer, TXN_WRITE, 2, "old");
	writer.step[1].key = bytes_str(LAST_KEY);
	writer.run.done = write_again;
	writes = 0;
	bulk_start(&writer, 2);
	WAIT_UNTIL(writes > 3);
	assert_int_equal(bulk_run(&bulk, 1), 0);
	assert_true(dht_counters(node_dht(node_at(1)))->guards > 0);
	pass(ENV_SEC);
	assert_int_equal(writer.run.status, 0);
	assert_clean(0, 0);
}

static void test_reader_of_keys_is_not_starved(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_READ, KEYS, "");
	assert_reader_finishes();
	assert_int_equal(bulk.same, KEYS);
}

static void test_reader_of_range_is_not_starved(void **state)
{
	start_with_keys();
	bulk_make(&bulk, TXN_RANGE, 1, "");
	assert_reader_finishes();
	assert_int_equal(bulk.step[0].count, KEYS);
}

/* --- values ---------------------------------------------------------------------- */

#define VALUE_LEN (12 * DHT_CHUNK_LEN + 5)

static uint8_t value[2][VALUE_LEN];

/* Which of the two values a read has returned: 0, 1, or -1 for neither. */
static int which;

static void value_read(struct dht_op *op)
{
	struct dht_item item = { .value = op->value };
	size_t pos = 0;

	((struct asked *)op->ctx)->done = true;
	if (op->kind == DHT_RANGE)
		assert_true(dht_op_item(op, &pos, &item));
	which = -1;
	for (int i = 0; i < 2; i++) {
		if (item.value.len && !memcmp(item.value.data, value[i], item.value.len))
			which = i;
	}
	op->value.len = item.value.len;
}

static void read_start(struct asked *a, uint32_t via, enum dht_kind kind, bool brief)
{
	*a = (struct asked){ .op = { .done = value_read, .ctx = a, .kind = kind, .brief = brief } };
	a->op.key = bytes_str(kind == DHT_GET ? "big" : "");
	assert_int_equal(node_op(node_at(via), &a->op), 0);
}

static void assert_value(uint32_t via, enum dht_kind kind, bool brief, int i, size_t len)
{
	struct asked a;

	read_start(&a, via, kind, brief);
	WAIT_UNTIL(a.done);
	assert_int_equal(a.op.status, 0);
	assert_int_equal(a.op.value.len, len);
	assert_int_equal(which, i);
}

static int value_put(uint32_t via, int i, size_t len)
{
	struct dht_op op = { .kind = DHT_PUT, .key = bytes_str("big") };

	op.value = bytes_of(value[i], len);
	return ask_op(script.g, via, op).op.status;
}

static void start_with_value(void)
{
	for (size_t i = 0; i < VALUE_LEN; i++) {
		value[0][i] = (uint8_t)(i % 251);
		value[1][i] = (uint8_t)(i % 241 + 1);
	}
	start(3);
	assert_int_equal(value_put(0, 0, VALUE_LEN), 0);
}

static void test_value_sizes(void **state)
{
	static const size_t lens[] = { DHT_INLINE_MAX + 1, 2 * DHT_CHUNK_LEN, VALUE_LEN,
				       DHT_INLINE_MAX,	   3 * DHT_CHUNK_LEN, 1 };

	start_with_value();
	for (size_t i = 0; i < sizeof(lens) / sizeof(lens[0]); i++) {
		bool chunked = lens[i] > DHT_INLINE_MAX;

		assert_int_equal(value_put(i % 3, i % 2, lens[i]), 0);
		assert_value(2, DHT_GET, false, i % 2, lens[i]);
		assert_value(1, DHT_RANGE, false, i % 2, lens[i]);
		assert_value(0, DHT_RANGE, true, i % 2, chunked ? DHT_BRIEF_LEN : lens[i]);
		pass(100 * ENV_MS);
		assert_clean(1, chunked ? dht_chunks(lens[i]) : 0);
	}
}

static void test_blind_delete_removes_chunks(void **state)
{
	start_with_value();
	assert_int_equal(op_run(1, DHT_DEL, "big", NULL).op.status, 0);
	pass(100 * ENV_MS);
	assert_clean(2, 0);
	assert_int_equal(value_put(0, 0, VALUE_LEN), 0);
	bulk_make(&bulk, TXN_DELETE, KEYS, "");
	bulk.step[KEYS / 2].key = bytes_str("big");
	assert_int_equal(bulk_run(&bulk, 2), 0);
	pass(100 * ENV_MS);
	assert_clean(2, 0);
}

static void test_value_that_looks_like_a_head(void **state)
{
	start_with_value();
	dht_head_make(bytes_of(value[0], VALUE_LEN), false, value[1]);
	assert_int_equal(value_put(0, 1, DHT_HEAD_LEN), 0);
	assert_value(1, DHT_GET, false, 1, DHT_HEAD_LEN);
	assert_value(1, DHT_RANGE, false, 1, DHT_HEAD_LEN);
}

static void test_value_replaced_during_read(void **state)
{
	const struct dht_counters *n;
	struct asked a;

	start_with_value();
	pass(100 * ENV_MS);
	n = dht_counters(node_dht(node_at(1)));
	read_start(&a, 1, DHT_GET, false);
	/* The head, a first round of chunks, and one more. */
	WAIT_UNTIL(n->ops >= 10 && n->large_reads);
	delay(NODE(1), ALL, WIRE_DHT_READ);
	assert_int_equal(value_put(0, 1, VALUE_LEN), 0);
	assert_false(a.done);
	heal();
	deliver_delayed();
	WAIT_UNTIL(a.done);
	assert_int_equal(a.op.status, 0);
	assert_int_equal(which, 1);
}

/* The writer is wrong about the old value, so it leaves chunks that do not belong to the new one. */
static void test_stale_chunks_are_an_error(void **state)
{
	struct bytes other = bytes_of(value[1], VALUE_LEN);
	struct asked a;

	start_with_value();
	read_start(&a, 0, DHT_GET, true);
	WAIT_UNTIL(a.done);
	bulk_make(&bulk, TXN_WRITE, 2, "");
	bulk.step[0] = (struct txn_step){
		.kind = TXN_EXPECT, .key = a.op.key, .version = a.op.version, .known = other
	};
	bulk.step[1] = (struct txn_step){ .kind = TXN_WRITE, .key = a.op.key, .value = other };
	assert_int_equal(bulk_run(&bulk, 0), 0);
	read_start(&a, 1, DHT_GET, false);
	WAIT_UNTIL(a.done);
	assert_int_equal(a.op.status, -EIO);
}

static void test_value_moves_with_its_arc(void **state)
{
	start_with_value();
	bulk_write(0, KEYS, "v");
	for (uint32_t i = 3; i < 6; i++) {
		boot(script.g, i);
		settle(script.g, i + 1);
	}
	assert_value(4, DHT_GET, false, 0, VALUE_LEN);
	bulk_write(5, KEYS, "w");
	assert_all(3, KEYS, "w");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_cost_is_linear),
		SCENARIO(test_cost_is_linear_for_few_keys),
		SCENARIO(test_syncs_after_the_commit_are_deferred),
		SCENARIO(test_refused_key_aborts_all),
		SCENARIO(test_manager_dies_before_anchor),
		SCENARIO(test_refusal_beside_slow_owners_is_retried),
		SCENARIO(test_few_keys_are_recovered_quickly),
		SCENARIO(test_manager_dies_after_anchor),
		SCENARIO(test_power_fails_after_anchor),
		SCENARIO(test_anchor_stays_until_applied),
		SCENARIO(test_slow_manager_is_not_aborted),
		SCENARIO(test_abandoned_run_releases_its_locks),
		SCENARIO(test_one_replica_down),
		SCENARIO(test_range_sees_anchored_lock),
		SCENARIO(test_reader_of_keys_is_not_starved),
		SCENARIO(test_reader_of_range_is_not_starved),
		SCENARIO(test_value_sizes),
		SCENARIO(test_blind_delete_removes_chunks),
		SCENARIO(test_value_that_looks_like_a_head),
		SCENARIO(test_value_replaced_during_read),
		SCENARIO(test_stale_chunks_are_an_error),
		SCENARIO(test_value_moves_with_its_arc),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
