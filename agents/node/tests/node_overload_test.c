// SPDX-License-Identifier: GPL-2.0-or-later
/* Many large values at once: commits wait for admission, and repair takes short steps. */
#include "large_rig.h"

#define WRITES	     80
#define VALUE_LEN    60000
/* As many as fit into the first window, and into the largest. */
#define ADMITTED     2
#define ADMITTED_MAX 17

static struct asked writes[WRITES];
static char keys[WRITES][16], value[VALUE_LEN + 1];

static const struct txn_counters *counters_of(uint32_t i)
{
	return txns_counters(node_txns(node_at(i)));
}

static void grid_start(void)
{
	script.g->ops_max = 128;
	start(3);
	put_settled(0, "short", "old");
}

static void writes_start_with(size_t len)
{
	memset(value, 'v', len);
	value[len] = 0;
	for (uint32_t i = 0; i < WRITES; i++) {
		snprintf(keys[i], sizeof(keys[i]), "k%02u", i);
		op_start(&writes[i], 0, DHT_PUT, keys[i], value);
	}
}

static void writes_start(void)
{
	writes_start_with(VALUE_LEN);
}

static void writes_finish(uint32_t first)
{
	for (uint32_t i = first; i < WRITES; i++) {
		WAIT_UNTIL(writes[i].done);
		assert_int_equal(writes[i].op.status, 0);
	}
}

/* The first writes are admitted, and wait for their votes. */
static void writes_stall(void)
{
	grid_start();
	delay(ALL, ALL, WIRE_TXN_ANSWER);
	writes_start();
	pass(10 * ENV_MS);
	heal();
}

static void test_short_write_passes_the_queue(void **state)
{
	writes_stall();
	assert_int_equal(census_of(1).votes, ADMITTED);
	assert_int_equal(counters_of(0)->queued, WRITES - ADMITTED);
	put(0, "short", "new");
	assert_false(writes[0].done);
	deliver_delayed();
	writes_finish(0);
}

static void test_cancelled_writes_leave_the_queue(void **state)
{
	writes_stall();
	for (uint32_t i = 2 * ADMITTED; i--;)
		node_op_cancel(node_at(0), &writes[i].op);
	writes_finish(2 * ADMITTED);
}

static void test_waiting_is_no_timeout(void **state)
{
	uint64_t since_ns;

	grid_start();
	since_ns = script.g->now_ns;
	writes_start();
	for (uint32_t i = 0; i < 8 && !writes[WRITES - 1].done; i++) {
		delay(ALL, ALL, WIRE_TXN_ANSWER);
		pass(1500 * ENV_MS);
		heal();
		deliver_delayed();
		pass(DELAY_NS);
	}
	writes_finish(0);
	assert_true(script.g->now_ns - since_ns > 7 * ENV_SEC);
}

static void test_queue_fails_without_a_majority(void **state)
{
	grid_start();
	partition(NODE(0), NODE(1) | NODE(2));
	writes_start();
	pass(6 * ENV_SEC);
	for (uint32_t i = 0; i < WRITES; i++)
		assert_true(writes[i].done && writes[i].op.status);
}

/* Start all writes, and withhold the votes. Return: how many were admitted. */
static uint64_t window_fill(size_t len)
{
	uint64_t queued = counters_of(0)->queued;

	delay(ALL, ALL, WIRE_TXN_ANSWER);
	writes_start_with(len);
	pass(10 * ENV_MS);
	return WRITES - (counters_of(0)->queued - queued);
}

static void window_open(void)
{
	grid_start();
	for (uint32_t i = 0; i < 6; i++) {
		writes_start();
		writes_finish(0);
		pass(10 * ENV_MS);
	}
}

static void test_slow_votes_halve_the_window_once(void **state)
{
	uint64_t votes;

	window_open();
	assert_int_equal(window_fill(VALUE_LEN), ADMITTED_MAX);
	pass(300 * ENV_MS);
	votes = counters_of(1)->votes;
	heal();
	deliver_delayed();
	WAIT_UNTIL(writes[ADMITTED_MAX - 1].done);
	delay(ALL, ALL, WIRE_TXN_ANSWER);
	pass(100 * ENV_MS);
	assert_int_equal(counters_of(0)->slowdowns, 1);
	assert_int_equal(counters_of(1)->votes - votes, ADMITTED_MAX / 2);
}

static void test_idle_window_starts_small(void **state)
{
	window_open();
	pass(2 * ENV_SEC);
	assert_int_equal(window_fill(VALUE_LEN), ADMITTED);
}

static void test_short_values_have_a_window(void **state)
{
	grid_start();
	assert_int_equal(window_fill(6000), 20);
}

static void test_unreachable_owners_keep_the_window(void **state)
{
	window_open();
	drop(ALL, ALL, WIRE_TXN_ASK);
	op_start(&writes[0], 0, DHT_PUT, keys[0], value);
	WAIT_UNTIL(writes[0].done);
	assert_int_not_equal(writes[0].op.status, 0);
	assert_int_equal(counters_of(0)->slowdowns, 0);
}

static void test_blocked_commits_leave_the_window(void **state)
{
	grid_start();
	drop(ALL, ALL, WIRE_TXN_ASK);
	writes_start();
	pass(900 * ENV_MS);
	assert_int_equal(census_of(0).votes, ADMITTED);
	pass(200 * ENV_MS);
	assert_int_equal(census_of(0).votes, 2 * ADMITTED);
}

static struct bulk adding;

/* Two owners keep a lock, because they neither get the decision nor can recover it. */
static void add_behind_a_lock(void)
{
	grid_start();
	drop(ALL, ALL, TXN(DECIDE));
	drop(ALL, ALL, TXN(PROMISE));
	put(0, "k0000", "1");
	bulk_make(&adding, TXN_ADD, 1, "");
	adding.step[0].number = 1;
	bulk_start(&adding, 1);
}

/* The addition's node gets votes and the results of reads after a second. */
static void congest(uint32_t seconds)
{
	for (uint32_t i = 0; i < seconds; i++) {
		snprintf(keys[i], sizeof(keys[i]), "k%02u", i);
		delay(ALL, NODE(1), WIRE_TXN_ANSWER);
		delay(ALL, NODE(1), WIRE_DHT_READ_ANSWER);
		op_start(&writes[i], 1, DHT_PUT, keys[i], "v");
		pass(ENV_SEC - 10 * ENV_MS);
		script.rule_n -= 2;
		deliver_delayed();
		WAIT_UNTIL(writes[i].done);
	}
}

static void test_slow_votes_extend_the_wait_for_a_lock(void **state)
{
	add_behind_a_lock();
	congest(15);
	assert_false(adding.done);
	heal();
	WAIT_UNTIL(adding.done);
	assert_int_equal(adding.run.status, 0);
	assert_reads(2, "k0000", "2");
}

static void test_extended_wait_for_a_lock_ends(void **state)
{
	add_behind_a_lock();
	congest(40);
	assert_true(adding.done && adding.run.status);
}

static void test_wait_for_a_lock_ends_without_congestion(void **state)
{
	add_behind_a_lock();
	pass(6 * ENV_SEC);
	assert_true(adding.done && adding.run.status);
}

static uint64_t busy_since_ns;
static uint32_t votes_refused, votes_granted_max;

/* The owners have space for one more key of a batch each second. */
static void refuse_votes(const struct letter *l)
{
	uint64_t granted = min_u64((script.g->now_ns - busy_since_ns) / ENV_SEC, votes_granted_max);
	struct wire_txn_answer a;

	if (wire_txn_answer_decode(letter_bytes(l), &a) || a.what != WIRE_TXN_WHAT_PREPARE ||
	    !a.part || a.part > votes_refused || a.part <= granted)
		return;
	a.status = WIRE_DHT_STATUS_BUSY;
	letter_rewrite(l, &wire_txn_answer_msg, &a);
}

static int write_to_busy_owners(uint32_t refused, uint32_t granted_max)
{
	static struct bulk b;

	grid_start();
	busy_since_ns = script.g->now_ns;
	votes_refused = refused;
	votes_granted_max = granted_max;
	script.tap = refuse_votes;
	bulk_make(&b, TXN_WRITE, 40, "new");
	return bulk_run(&b, 0);
}

static void test_batch_waits_while_busy_owners_vote(void **state)
{
	assert_int_equal(write_to_busy_owners(8, 8), 0);
	assert_true(script.g->now_ns - busy_since_ns > 8 * ENV_SEC);
}

static void test_batch_fails_when_the_votes_stop(void **state)
{
	assert_int_not_equal(write_to_busy_owners(8, 2), 0);
	assert_true(script.g->now_ns - busy_since_ns < 9 * ENV_SEC);
}

static void test_batch_does_not_wait_for_ever(void **state)
{
	assert_int_not_equal(write_to_busy_owners(35, 35), 0);
	assert_in_range(script.g->now_ns - busy_since_ns, 20 * ENV_SEC, 27 * ENV_SEC);
}

static struct txn *open_txn[256];

static void slots_take(void)
{
	const struct txn_options options = { .timeout_ns = 60 * ENV_SEC };
	uint32_t n = 0;

	grid_start();
	while (!txn_begin(node_txns(node_at(0)), &options, &open_txn[n]))
		n++;
}

static void test_free_slot_goes_to_the_first_waiter(void **state)
{
	slots_take();
	writes_start_with(1);
	pass(ENV_SEC);
	node_op_cancel(node_at(0), &writes[0].op);
	txn_abort(open_txn[0]);
	assert_int_equal(txn_begin(node_txns(node_at(0)), NULL, &open_txn[0]), -ENOBUFS);
	writes_finish(1);
	for (uint32_t i = 2; i < WRITES; i++)
		assert_true(writes[i - 1].op.version.counter < writes[i].op.version.counter);
}

static void test_waiting_for_a_slot_is_no_timeout(void **state)
{
	slots_take();
	writes_start_with(1);
	txn_abort(open_txn[0]);
	for (uint32_t i = 0; i < 10; i++) {
		delay(ALL, ALL, WIRE_TXN_ANSWER);
		pass(900 * ENV_MS);
		heal();
		deliver_delayed();
		WAIT_UNTIL(writes[i].done);
	}
	assert_false(writes[WRITES - 1].done);
	writes_finish(0);
}

static void test_wait_for_a_slot_ends_without_progress(void **state)
{
	slots_take();
	writes_start_with(1);
	pass(5100 * ENV_MS);
	for (uint32_t i = 0; i < WRITES; i++)
		assert_true(writes[i].done && writes[i].op.status);
}

static void step_ended(struct txn_step *step)
{
}

static void test_write_succeeds_while_others_use_all_steps(void **state)
{
	static struct txn_step steps[2000];
	struct txn_step *s = steps;

	grid_start();
	partition(NODE(0), NODE(1) | NODE(2));
	assert_int_equal(txn_begin(node_txns(node_at(0)), NULL, &open_txn[0]), 0);
	do
		*s = (struct txn_step){ .done = step_ended,
					.kind = TXN_READ,
					.key = bytes_str("r") };
	while (!txn_do(open_txn[0], s++));
	pass(10 * ENV_MS);
	heal();
	put(0, "short", "new");
}

static uint32_t finds, survivor;

static void count_finds(const struct letter *l)
{
	finds += l->from == 0 && l->to == survivor && letter_is(l, WIRE_RING_FIND);
}

static void test_keys_of_a_dead_owner_share_searches(void **state)
{
	const struct env_peer *dead;
	static struct bulk b;
	struct dht *dht;

	grid_start();
	bulk_write(0, 300, "old");
	dht = node_dht(node_at(0));
	/* A search from class 0 for class 2 passes through class 1. */
	survivor = class_of(1) == 1 ? 1 : 2;
	dead = dht_owner_find(dht, 2, bytes_str("short"), NULL);
	partition(NODE(0) | NODE(survivor), NODE(3 - survivor));
	pass(10 * ENV_SEC);
	dht_owner_drop(dht, &dead->id);
	finds = 0;
	script.tap = count_finds;
	bulk_make(&b, TXN_WRITE, 300, "new");
	bulk_start(&b, 0);
	pass(90 * ENV_MS);
	assert_in_range(finds, 1, 70);
	WAIT_UNTIL(b.done);
	assert_int_equal(b.run.status, 0);
}

static char compared_to[8];

static void note_first_comparison(const struct letter *l)
{
	struct wire_dht_compare m;
	struct wire_dht_part part;
	size_t pos = 0;

	if (l->from != 1 || wire_dht_compare_decode(letter_bytes(l), &m))
		return;
	assert_true(wire_dht_part_list_next(&m.parts, &pos, &part) && part.has_end);
	snprintf(compared_to, sizeof(compared_to), "%.*s", (int)part.end.len, part.end.data);
	script.tap = NULL;
}

static void test_repair_reads_2_mib_at_once(void **state)
{
	grid_start();
	writes_start();
	writes_finish(0);
	pass(100 * ENV_MS);
	restart(1);
	script.tap = note_first_comparison;
	WAIT_UNTIL(!script.tap);
	assert_string_equal(compared_to, "k35");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_short_write_passes_the_queue),
		SCENARIO(test_cancelled_writes_leave_the_queue),
		SCENARIO(test_waiting_is_no_timeout),
		SCENARIO(test_queue_fails_without_a_majority),
		SCENARIO(test_slow_votes_halve_the_window_once),
		SCENARIO(test_idle_window_starts_small),
		SCENARIO(test_short_values_have_a_window),
		SCENARIO(test_unreachable_owners_keep_the_window),
		SCENARIO(test_blocked_commits_leave_the_window),
		SCENARIO(test_slow_votes_extend_the_wait_for_a_lock),
		SCENARIO(test_extended_wait_for_a_lock_ends),
		SCENARIO(test_wait_for_a_lock_ends_without_congestion),
		SCENARIO(test_batch_waits_while_busy_owners_vote),
		SCENARIO(test_batch_fails_when_the_votes_stop),
		SCENARIO(test_batch_does_not_wait_for_ever),
		SCENARIO(test_free_slot_goes_to_the_first_waiter),
		SCENARIO(test_waiting_for_a_slot_is_no_timeout),
		SCENARIO(test_wait_for_a_slot_ends_without_progress),
		SCENARIO(test_write_succeeds_while_others_use_all_steps),
		SCENARIO(test_keys_of_a_dead_owner_share_searches),
		SCENARIO(test_repair_reads_2_mib_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
