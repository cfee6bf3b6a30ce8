// SPDX-License-Identifier: GPL-2.0-or-later
/* Batches of messages, grouped reads, and writes that read only the local replica. */
#include "script_rig.h"

#include <common/wire/generated/overlay.h>

#define MANY 6

static const char *const keys[MANY] = { "a", "b", "c", "d", "e", "f" };
static uint32_t batches_to[NODES_MAX], asks_to[NODES_MAX];

static void count_letters(const struct letter *l)
{
	batches_to[l->to] += letter_is(l, WIRE_RING_BATCH);
	asks_to[l->to] += letter_is(l, WIRE_TXN_ASK);
}

static void node_0_is_old(struct node_config *cfg, uint32_t i)
{
	cfg->batch_off = i == 0;
}

/* Node 1 can group its reads only with node 2. */
static void start_mixed(void)
{
	script.g->configure = node_0_is_old;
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

static void test_only_nodes_that_accept_get_batches(void **state)
{
	struct asked write[MANY];

	start_mixed();
	script.tap = count_letters;
	for (uint32_t i = 0; i < MANY; i++)
		op_start(&write[i], 1, DHT_PUT, keys[i], keys[i]);
	pass(50 * ENV_MS);
	for (uint32_t i = 0; i < MANY; i++) {
		assert_true(write[i].done && !write[i].op.status);
		assert_true(stores(0, keys[i], keys[i]) && stores(2, keys[i], keys[i]));
	}
	assert_int_equal(batches_to[0], 0);
	assert_int_equal(asks_to[0], 2 * MANY);
	assert_in_range(batches_to[2] + asks_to[2], 2, MANY);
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

static void test_reads_share_a_request(void **state)
{
	struct asked read[MANY];
	uint64_t before;

	start_mixed();
	for (uint32_t i = 1; i < MANY; i++)
		put_settled(1, keys[i], keys[i]);
	before = counters_of(1)->grouped_reads;
	drop(ALL, ALL, WIRE_DHT_READ);
	for (uint32_t i = 0; i < MANY; i++)
		op_start(&read[i], 1, DHT_GET, keys[i], NULL);
	node_op_cancel(node_at(1), &read[1].op);
	pass(ENV_MS);
	assert_true(read[0].done && read[0].op.status == -ENOENT);
	assert_false(read[1].done);
	for (uint32_t i = 2; i < MANY; i++)
		assert_string_equal(read[i].value, keys[i]);
	assert_int_equal(counters_of(1)->grouped_reads - before, MANY - 1);
}

static void test_grouped_read_on_lagging_replica(void **state)
{
	start_mixed();
	write_without_1("k", "new");
	pass(50 * ENV_MS);
	assert_reads(1, "k", "new");
	assert_int_equal(counters_of(1)->ungrouped_reads, 1);
}

static void test_grouped_read_waits_for_decision(void **state)
{
	struct asked settled;

	start_mixed();
	drop(NODE(0), NODE(2), TXN(DECIDE));
	write_without_1("fresh", "value");
	op_start(&settled, 1, DHT_GET, "k", NULL);
	assert_reads(1, "fresh", "value");
	assert_int_equal(counters_of(1)->ungrouped_reads, 1);
}

/* Nodes 1 and 2 miss each write. Node 1 reads with each choice of two other replicas. */
static void test_grouped_read_with_five_replicas(void **state)
{
	char key[] = "k0";

	script.g->replicas = 5;
	script.g->batches = true;
	start(5);
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(NODE(0), NODE(1) | NODE(2), WIRE_TXN_ASK);
	drop(NODE(0), NODE(1) | NODE(2), WIRE_TXN_BULK);
	drop(NODE(0), NODE(1) | NODE(2), WIRE_RING_BATCH);
	for (key[1] = 'a'; key[1] <= 'x'; key[1]++) {
		put_settled(0, key, "new");
		pass(300 * ENV_MS + rng_below(&script.g->rng, 20 * ENV_MS));
		assert_false(stores(1, key, "new") || stores(2, key, "new"));
		assert_reads(1, key, "new");
	}
	assert_true(counters_of(1)->ungrouped_reads >= 12);
}

/* The other replica has heard that the arc of node 1 was taken over. */
static void raise_epoch(const struct letter *l)
{
	struct wire_dht_versions_answer a;
	uint8_t *data = (uint8_t *)(uintptr_t)l->data;

	if (wire_dht_versions_answer_decode(letter_bytes(l), &a))
		return;
	data[a.epochs.data - l->data + 8 * (size_t)class_of(1)]++;
	wire_header_encode(WIRE_DHT_VERSIONS_ANSWER, WIRE_FLAG_BATCHES, data, l->len);
}

static void test_grouped_read_needs_equal_epochs(void **state)
{
	start_mixed();
	script.tap = raise_epoch;
	assert_reads(1, "k", "old");
	assert_int_equal(counters_of(1)->ungrouped_reads, 1);
}

static void test_grouped_read_survives_silent_replica(void **state)
{
	uint64_t since_ns;

	start_mixed();
	drop(NODE(1), NODE(2), ANY);
	since_ns = script.g->now_ns;
	assert_reads(1, "k", "old");
	assert_int_equal(counters_of(1)->ungrouped_reads, 1);
	assert_in_range(script.g->now_ns - since_ns, 0, 100 * ENV_MS);
}

static void test_groups_avoid_a_silent_replica(void **state)
{
	uint64_t grouped;

	script.g->batches = true;
	start(3);
	put_settled(1, "k", "old");
	drop(NODE(1), NODE(2), ANY);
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

	script.g->batches = true;
	start(4);
	while (serves(via, class_of(via), keys[0]))
		via++;
	for (uint32_t i = 0; i < MANY; i++) {
		assert_false(serves(via, class_of(via), keys[i]));
		put_settled(via, keys[i], keys[i]);
	}
	return via;
}

static void test_reads_of_other_arcs_share_a_request(void **state)
{
	uint32_t via = start_with_outsider();
	struct asked read[MANY], absent;

	assert_int_equal(op_run(via, DHT_DEL, keys[0], NULL).op.status, 0);
	put_settled(via, keys[2], "");
	drop(ALL, ALL, WIRE_DHT_READ);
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

/* One replica misses each write. The reads choose each pair of replicas. */
static void test_read_of_other_arc_needs_a_majority(void **state)
{
	uint32_t via = start_with_outsider(), lagging = (via + 1) % 4, writer = (via + 2) % 4;
	char key[] = "a0";

	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(NODE(writer), NODE(lagging), WIRE_TXN_ASK);
	drop(NODE(writer), NODE(lagging), WIRE_TXN_BULK);
	drop(NODE(writer), NODE(lagging), WIRE_RING_BATCH);
	for (key[1] = 'a'; key[1] <= 'x'; key[1]++) {
		put_settled(writer, key, "new");
		pass(rng_below(&script.g->rng, 20 * ENV_MS));
		assert_false(stores(lagging, key, "new"));
		assert_reads(via, key, "new");
	}
	assert_true(counters_of(via)->ungrouped_reads && counters_of(via)->grouped_reads);
}

/* The replica that sends the values has heard that the others were taken over. */
static void raise_other_epochs(const struct letter *l)
{
	struct wire_dht_versions_answer a;
	uint8_t *data = (uint8_t *)(uintptr_t)l->data;

	if (wire_dht_versions_answer_decode(letter_bytes(l), &a) || !a.has_values)
		return;
	for (size_t c = 0; c < 3; c++)
		data[a.epochs.data - l->data + 8 * c] += c != a.class;
	wire_header_encode(WIRE_DHT_VERSIONS_ANSWER, WIRE_FLAG_BATCHES, data, l->len);
}

static void test_read_of_other_arc_needs_equal_epochs(void **state)
{
	uint32_t via = start_with_outsider();

	script.tap = raise_other_epochs;
	assert_reads(via, keys[0], keys[0]);
	assert_int_equal(counters_of(via)->ungrouped_reads, 1);
}

static void on_length(struct dht_op *op)
{
	*(uint32_t *)op->ctx = op->status ? 1 : (uint32_t)op->value.len;
}

/* Read all keys at once. Return: how many of these reads were repeated singly. */
static uint64_t read_long_values(uint32_t via, uint32_t len)
{
	uint64_t before = counters_of(via)->ungrouped_reads;
	struct dht_op read[MANY];
	uint32_t got[MANY] = { 0 };

	for (uint32_t i = 0; i < MANY; i++) {
		read[i] = (struct dht_op){ .done = on_length,
					   .ctx = &got[i],
					   .kind = DHT_GET,
					   .key = bytes_str(keys[i]) };
		assert_int_equal(node_op(node_at(via), &read[i]), 0);
	}
	pass(50 * ENV_MS);
	for (uint32_t i = 0; i < MANY; i++)
		assert_int_equal(got[i], len);
	return counters_of(via)->ungrouped_reads - before;
}

static void test_values_that_exceed_a_response(void **state)
{
	uint32_t via = start_with_outsider();
	static char value[15001];

	memset(value, 'v', sizeof(value) - 1);
	for (uint32_t i = 0; i < MANY; i++)
		put_settled(via, keys[i], value);
	assert_int_equal(read_long_values(via, sizeof(value) - 1), 2);
	/* The next groups are smaller. */
	assert_int_equal(read_long_values(via, sizeof(value) - 1), 0);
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_only_nodes_that_accept_get_batches),
		SCENARIO(test_malformed_batch_is_dropped),
		SCENARIO(test_reads_share_a_request),
		SCENARIO(test_grouped_read_on_lagging_replica),
		SCENARIO(test_grouped_read_waits_for_decision),
		SCENARIO(test_grouped_read_with_five_replicas),
		SCENARIO(test_grouped_read_needs_equal_epochs),
		SCENARIO(test_grouped_read_survives_silent_replica),
		SCENARIO(test_groups_avoid_a_silent_replica),
		SCENARIO(test_reads_of_other_arcs_share_a_request),
		SCENARIO(test_read_of_other_arc_needs_a_majority),
		SCENARIO(test_read_of_other_arc_needs_equal_epochs),
		SCENARIO(test_values_that_exceed_a_response),
		SCENARIO(test_update_needs_no_read_request),
		SCENARIO(test_lagging_replica_does_not_fail_a_step),
		SCENARIO(test_lagging_replica_does_not_pass_a_step),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
