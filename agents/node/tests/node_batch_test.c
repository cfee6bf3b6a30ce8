// SPDX-License-Identifier: GPL-2.0-or-later
/* Batches of messages, reads of a majority, and writes that read only the local replica. */
#include <common/tests/script_rig.h>

#include <common/wire/generated/overlay.h>

#define MANY 6

static const char *const keys[MANY] = { "a", "b", "c", "d", "e", "f" };

static void node_0_is_unbatched(struct node_config *cfg, uint32_t i)
{
	cfg->unbatched |= !i;
}

static void start_mixed(void)
{
	script.g->configure = node_0_is_unbatched;
	start(3);
	for (uint32_t i = 0; i < 3; i++)
		put_settled(i, "k", "old");
}

static const struct dht_counters *counters_of(uint32_t i)
{
	return dht_counters(node_dht(node_at(i)));
}

/* Node 1 misses a write, and is not repaired. */
static void write_without_1(const char *key, const char *value)
{
	partition(NODE(0), NODE(1));
	put(0, key, value);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
}

static void test_batched_and_single_requests(void **state)
{
	struct asked write[MANY];

	start_mixed();
	for (uint32_t i = 0; i < MANY; i++)
		op_start(&write[i], 1, DHT_PUT, keys[i], keys[i]);
	pass(50 * ENV_MS);
	for (uint32_t i = 0; i < MANY; i++) {
		assert_true(write[i].done && !write[i].op.status);
		assert_true(stores(0, keys[i], keys[i]) && stores(2, keys[i], keys[i]));
	}
}

static void test_malformed_batch_is_dropped(void **state)
{
	static const uint8_t cut[] = { WIRE_TXN_ASK >> 8, WIRE_TXN_ASK & 0xff, 0, 0, 0, 9, 1 };
	static const uint8_t nested[] = { WIRE_RING_BATCH >> 8, WIRE_RING_BATCH & 0xff, 0, 0, 0, 0 };
	struct wire_ring_batch m = { .messages = bytes_of(cut, sizeof(cut)) };

	start_mixed();
	inject(2, 1, &wire_ring_batch_msg, &m);
	m.messages = bytes_of(nested, sizeof(nested));
	inject(2, 1, &wire_ring_batch_msg, &m);
	put(1, "k", "new");
	assert_reads(2, "k", "new");
}

static void test_read_on_lagging_replica(void **state)
{
	start_mixed();
	write_without_1("k", "new");
	pass(50 * ENV_MS);
	assert_reads(1, "k", "new");
}

static void test_read_waits_for_decision(void **state)
{
	struct asked settled;

	start_mixed();
	drop(NODE(0), NODE(2), TXN(DECIDE));
	write_without_1("fresh", "value");
	op_start(&settled, 1, DHT_GET, "k", NULL);
	assert_reads(1, "fresh", "value");
}

/* Nodes 1 and 2 miss each write. */
static void test_read_with_five_replicas(void **state)
{
	char key[] = "k0";

	script.g->replicas = 5;
	start(5);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(NODE(0), NODE(1) | NODE(2), WIRE_TXN_ASK);
	for (key[1] = 'a'; key[1] <= 'c'; key[1]++) {
		put_settled(0, key, "new");
		pass(300 * ENV_MS + rng_below(&script.g->rng, 20 * ENV_MS));
		assert_false(stores(1, key, "new") || stores(2, key, "new"));
		assert_reads(1, key, "new");
	}
}

/* The other replica has heard that the arc of node 1 was taken over. */
static void raise_epoch(const struct letter *l)
{
	struct wire_dht_read_answer a;
	uint8_t *data = (uint8_t *)(uintptr_t)l->data;

	if (wire_dht_read_answer_decode(letter_bytes(l), &a))
		return;
	data[a.epochs.data - l->data + 8 * (size_t)class_of(1)]++;
	wire_header_encode(WIRE_DHT_READ_ANSWER, 0, data, l->len);
}

static void test_read_needs_equal_epochs(void **state)
{
	start_mixed();
	script.tap = raise_epoch;
	drop(ALL, NODE(0), WIRE_DHT_READ);
	assert_int_not_equal(op_run(1, DHT_GET, "k", NULL).op.status, 0);
}

static void test_reads_avoid_a_silent_replica(void **state)
{
	uint64_t grouped;

	start(3);
	put_settled(1, "k", "old");
	drop(NODE(1), class_of(2) == (class_of(1) + 1) % 3 ? NODE(2) : NODE(0), ANY);
	grouped = counters_of(1)->grouped_reads;
	for (uint32_t i = 0; i < 50; i++) {
		assert_reads(1, "k", "old");
		pass(2 * ENV_MS);
	}
	assert_int_equal(counters_of(1)->grouped_reads - grouped, 49);
}

/* Start four nodes. Return: the one that is not a replica of the keys, and now knows those that are. */
static uint32_t start_with_outsider(void)
{
	uint32_t via = 0;

	start(4);
	while (serves(via, class_of(via), keys[0]))
		via++;
	for (uint32_t i = 0; i < MANY; i++) {
		assert_false(serves(via, class_of(via), keys[i]));
		put_settled(via, keys[i], keys[i]);
	}
	return via;
}

static void test_reads_of_other_arcs(void **state)
{
	uint32_t via = start_with_outsider();
	struct asked read[MANY], absent;

	assert_int_equal(op_run(via, DHT_DEL, keys[0], NULL).op.status, 0);
	put_settled(via, keys[2], "");
	op_start(&absent, via, DHT_GET, "aa", NULL);
	for (uint32_t i = 0; i < MANY; i++)
		op_start(&read[i], via, DHT_GET, keys[i], NULL);
	pass(0);
	node_op_cancel(node_at(via), &read[1].op);
	pass(2 * ENV_MS);
	assert_true(absent.done && absent.op.status == -ENOENT);
	assert_true(read[0].done && read[0].op.status == -ENOENT);
	assert_true(read[2].done && !read[2].op.status && !read[2].op.len);
	for (uint32_t i = 3; i < MANY; i++)
		assert_string_equal(read[i].value, keys[i]);
}

/* One replica misses each write. */
static void test_read_of_other_arc_needs_a_majority(void **state)
{
	uint32_t via = start_with_outsider(), lagging = (via + 1) % 4, writer = (via + 2) % 4;
	char key[] = "a0";

	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(NODE(writer), NODE(lagging), WIRE_TXN_ASK);
	for (key[1] = 'a'; key[1] <= 'c'; key[1]++) {
		put_settled(writer, key, "new");
		pass(rng_below(&script.g->rng, 20 * ENV_MS));
		assert_false(stores(lagging, key, "new"));
		assert_reads(via, key, "new");
	}
}

static void on_length(struct dht_op *op)
{
	*(uint32_t *)op->ctx = op->status ? 1 : (uint32_t)op->value.len;
}

static void on_run(struct txn_run *run)
{
	run->ctx = run;
}

static int test_and_set(uint32_t via, const char *expect, const char *value)
{
	struct txn_step step = { .kind = TXN_TEST_SET,
				 .key = bytes_str("k"),
				 .expect = bytes_str(expect),
				 .value = bytes_str(value) };
	struct txn_run run = { .done = on_run, .steps = &step, .steps_n = 1, .strict = true };

	assert_int_equal(txn_run_start(node_txns(node_at(via)), &run), 0);
	WAIT_UNTIL(run.ctx);
	return run.status;
}

static void test_update_needs_no_read_request(void **state)
{
	start_mixed();
	drop(ALL, ALL, WIRE_DHT_READ);
	assert_int_equal(test_and_set(1, "old", "new"), 0);
	assert_int_equal(script.caught, 0);
}

static void test_lagging_replica_does_not_fail_a_step(void **state)
{
	start_mixed();
	write_without_1("k", "new");
	pass(50 * ENV_MS);
	assert_int_equal(test_and_set(1, "new", "newer"), 0);
}

static void test_lagging_replica_does_not_pass_a_step(void **state)
{
	start_mixed();
	write_without_1("k", "new");
	pass(50 * ENV_MS);
	assert_int_equal(test_and_set(1, "old", "wrong"), -EEXIST);
	assert_reads(2, "k", "new");
}

/* Most of these reads begin in slots for short values. */
static void test_many_reads_of_long_values(void **state)
{
	static const uint32_t lens[] = { 1024, 1025, 40000, 70000 };
	uint32_t via = start_with_outsider(), got[30];
	static struct dht_op read[30];
	static char value[70001];

	for (uint32_t k = 0; k < 4; k++) {
		memset(value, 'v', lens[k]);
		value[lens[k]] = 0;
		put_settled(via, "a", value);
		for (uint32_t i = 0; i < 30; i++) {
			got[i] = 0;
			read[i] = (struct dht_op){ .done = on_length,
						   .ctx = &got[i],
						   .key = bytes_str("a") };
			assert_int_equal(node_op(node_at(via), &read[i]), 0);
		}
		assert_true(dht_grouped(node_dht(node_at(via))));
		pass(200 * ENV_MS);
		for (uint32_t i = 0; i < 30; i++)
			assert_int_equal(got[i], lens[k]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_batched_and_single_requests),
		SCENARIO(test_malformed_batch_is_dropped),
		SCENARIO(test_read_on_lagging_replica),
		SCENARIO(test_read_waits_for_decision),
		SCENARIO(test_read_with_five_replicas),
		SCENARIO(test_read_needs_equal_epochs),
		SCENARIO(test_reads_avoid_a_silent_replica),
		SCENARIO(test_reads_of_other_arcs),
		SCENARIO(test_read_of_other_arc_needs_a_majority),
		SCENARIO(test_update_needs_no_read_request),
		SCENARIO(test_lagging_replica_does_not_fail_a_step),
		SCENARIO(test_lagging_replica_does_not_pass_a_step),
		SCENARIO(test_many_reads_of_long_values),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
