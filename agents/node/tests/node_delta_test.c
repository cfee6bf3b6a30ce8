// SPDX-License-Identifier: GPL-2.0-or-later
/* Requests for votes that carry a delta instead of the value. */
#include <common/tests/script_rig.h>

#include <kv/api/node_txn.h>

#define VALUE_LEN 2000

static char old[VALUE_LEN + 1], new[2 * VALUE_LEN + 1];
static size_t longest_to[NODES_MAX];

static void measure_letters(const struct letter *l)
{
	if (letter_is(l, TXN(PREPARE)) && l->len > longest_to[l->to])
		longest_to[l->to] = l->len;
}

/* Node 1 is the manager. */
static void start_with_value(void)
{
	start(3);
	for (size_t i = 0; i < VALUE_LEN; i++)
		old[i] = (char)('a' + rng_below(&script.g->rng, 26));
	put_settled(1, "k", old);
	memset(longest_to, 0, sizeof(longest_to));
	script.tap = measure_letters;
}

/* @new becomes @old with @cut bytes at @at replaced by @text. */
static void splice(size_t at, size_t cut, const char *text)
{
	snprintf(new, sizeof(new), "%.*s%s%s", (int)at, old, text, old + at + cut);
}

static void run_done(struct txn_run *run)
{
	run->ctx = run;
}

static void run_steps(struct txn_step *steps, uint32_t n)
{
	struct txn_run run = { .done = run_done, .steps = steps, .steps_n = n, .strict = true };

	assert_int_equal(txn_run_start(node_txns(node_at(1)), &run), 0);
	WAIT_UNTIL(run.ctx);
	assert_int_equal(run.status, 0);
	pass(50 * ENV_MS);
}

/* Write @new as a front end does, which has read @known before. */
static void update(const char *known)
{
	struct wire_dht_stored have = record_at(1, "k");
	struct txn_step steps[] = {
		{ .kind = TXN_EXPECT,
		  .key = bytes_str("k"),
		  .version = { have.counter, have.writer },
		  .known = bytes_str(known) },
		{ .kind = TXN_WRITE, .key = bytes_str("k"), .value = bytes_str(new) },
	};

	run_steps(steps, 2);
}

static void assert_all_store(const char *value)
{
	for (uint32_t i = 0; i < 3; i++)
		assert_true(stores(i, "k", value));
}

static const struct txn_counters *counters_of(uint32_t i)
{
	return txns_counters(node_txns(node_at(i)));
}

static void test_other_replicas_get_deltas(void **state)
{
	struct txn_step step = { .kind = TXN_TEST_SET, .key = bytes_str("k") };

	start_with_value();
	splice(700, 3, "CHANGED");
	step.expect = bytes_str(old);
	step.value = bytes_str(new);
	run_steps(&step, 1);
	assert_all_store(new);
	assert_in_range(longest_to[2], 1, VALUE_LEN / 4);
	assert_in_range(longest_to[0], 1, VALUE_LEN / 4);
}

static void test_changes_at_any_position(void **state)
{
	static const size_t at[] = { 0, 1, 31, 32, 33, 1000, VALUE_LEN - 100 };
	static const size_t cut[] = { 0, 1, 100 };
	static const char *const text[] = { "", "X", "a longer text than one stride of 32 bytes" };

	start_with_value();
	for (uint32_t i = 0; i < 7 * 3 * 3; i++) {
		uint64_t deltas = counters_of(1)->deltas;

		splice(at[i % 7], cut[i / 7 % 3], text[i / 21]);
		update(old);
		assert_all_store(new);
		assert_true(counters_of(1)->deltas > deltas);
		put_settled(1, "k", old);
	}
	assert_int_equal(counters_of(2)->deltas_refused, 0);
}

/* The shared start and the shared end must not overlap. */
static void test_repeated_bytes(void **state)
{
	start_with_value();
	memset(old, 'a', VALUE_LEN);
	put_settled(1, "k", old);
	splice(0, 0, "aaaa");
	update(old);
	assert_all_store(new);
	assert_int_equal(counters_of(2)->deltas_refused, 0);
}

static void test_delta_of_another_value_is_refused(void **state)
{
	start_with_value();
	old[5] = '?';
	splice(700, 0, "CHANGED");
	update(old);
	assert_all_store(new);
	assert_int_equal(counters_of(2)->deltas_refused, 1);
}

static void test_delta_of_a_longer_value_is_refused(void **state)
{
	start_with_value();
	put_settled(1, "k", "short");
	splice(700, 0, "CHANGED");
	update(old);
	assert_all_store(new);
	assert_int_equal(counters_of(2)->deltas_refused, 1);
}

static void test_lagging_replica_gets_the_whole_value(void **state)
{
	start_with_value();
	drop(ALL, ALL, WIRE_DHT_COMPARE);
	drop(NODE(1), NODE(2), ANY);
	old[5] = '?';
	put_settled(1, "k", old);
	script.rule_n = 1;
	assert_false(stores(2, "k", old));
	splice(700, 0, "CHANGED");
	update(old);
	assert_all_store(new);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_other_replicas_get_deltas),
		SCENARIO(test_changes_at_any_position),
		SCENARIO(test_repeated_bytes),
		SCENARIO(test_delta_of_another_value_is_refused),
		SCENARIO(test_delta_of_a_longer_value_is_refused),
		SCENARIO(test_lagging_replica_gets_the_whole_value),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
