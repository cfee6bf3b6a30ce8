// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions whose keys have different owners, in bulk requests. */
#include "bulk_rig.h"

#include <kv/coordinator/bulk/request.h>

#define NODES 4
#define KEYS  4

/* The first two keys and the last two have different owners in the class of node 3. */
static const char *const spread[KEYS] = { "\x01", "\x02", "\xfd", "\xfe" };
static struct bulk job;

static bool owns(uint32_t i, const char *key)
{
	return serves(i, class_of(i), key);
}

/* The node that has the last key, but not the first. */
static uint32_t upper_owner(void)
{
	uint32_t i = 0;

	while (owns(i, spread[0]))
		i++;
	return i;
}

/* A node that has all keys. */
static uint32_t manager(void)
{
	uint32_t i = 0;

	while (class_of(i) == class_of(NODES - 1))
		i++;
	return i;
}

static void start_spread(void)
{
	script.g->batches = true;
	start(NODES);
	for (uint32_t i = 0; i < KEYS; i++)
		put_settled(manager(), spread[i], "old");
	assert_true(owns(upper_owner(), spread[2]) && !owns(upper_owner(), spread[1]));
}

static void spread_start(const char *value)
{
	bulk_make(&job, TXN_WRITE, KEYS, value);
	for (uint32_t i = 0; i < KEYS; i++)
		job.step[i].key = bytes_str(spread[i]);
	bulk_start(&job, manager());
}

static void spread_finish(void)
{
	WAIT_UNTIL(job.done);
	assert_int_equal(job.run.status, 0);
}

static void assert_finished(const char *value)
{
	const struct txn_bulks *all = node_txns(node_at(manager()))->bulks;

	for (uint32_t i = 0; i < NODES * KEYS; i++)
		assert_true(!owns(i / KEYS, spread[i % KEYS]) ||
			    stores(i / KEYS, spread[i % KEYS], value));
	for (uint32_t i = 0; i < NODES; i++)
		assert_int_equal(census_of(i).votes, 0);
	assert_int_equal(all->free_n, all->n);
}

/* The second transaction meets the votes of the first, which are committed but not yet forgotten. */
static void test_all_steps_are_in_bulk(void **state)
{
	uint64_t before;

	start_spread();
	before = counters_of(manager())->bulk_keys;
	drop(ALL, ALL, WIRE_TXN_ASK);
	spread_start("first");
	spread_finish();
	spread_start("second");
	spread_finish();
	pass(30 * ENV_MS);
	assert_int_equal(script.caught, 0);
	assert_int_equal(counters_of(manager())->bulk_keys - before, 2 * 2 * KEYS);
	assert_finished("second");
}

static void test_large_transaction(void **state)
{
	start_spread();
	bulk_write(manager(), 300, "level");
	pass(50 * ENV_MS);
	drop(ALL, ALL, TXN(DECIDE));
	bulk_make(&job, TXN_WRITE, 300, "new");
	for (uint32_t i = 0; i < KEYS; i++)
		job.step[50 * i].key = bytes_str(spread[i]);
	assert_int_equal(bulk_run(&job, manager()), 0);
	pass(50 * ENV_MS);
	assert_int_equal(script.caught, 0);
	assert_finished("new");
}

static void test_every_shard_must_vote(void **state)
{
	start_spread();
	for (uint32_t i = 0; i < NODES; i++) {
		entry_add(spread[3], 7, "other");
		entries_send(i, WIRE_TXN_BULK_WHAT_PREPARE);
	}
	spread_start("new");
	pass(50 * ENV_MS);
	assert_false(job.done);
	assert_true(stores(manager(), spread[0], "old"));
	spread_finish();
	assert_reads(0, spread[3], "new");
}

/* Return: whether a transaction of an otherwise idle node uses bulk requests. */
static bool goes_in_bulk(void)
{
	uint64_t before = counters_of(manager())->bulk_keys;

	spread_start("new");
	spread_finish();
	pass(20 * ENV_MS);
	return counters_of(manager())->bulk_keys > before;
}

static void test_single_requests_after_a_conflict(void **state)
{
	script.g->ops_max = 128;
	start_spread();
	assert_true(goes_in_bulk());
	entry_add(spread[3], 7, "other");
	entries_send(upper_owner(), WIRE_TXN_BULK_WHAT_PREPARE);
	spread_start("first");
	spread_finish();
	assert_false(goes_in_bulk());
	pass(200 * ENV_MS);
	assert_true(goes_in_bulk());
}

static void test_silent_owner_of_one_shard(void **state)
{
	start_spread();
	drop(ALL, NODE(upper_owner()), ANY);
	spread_start("new");
	pass(50 * ENV_MS);
	assert_true(job.done);
	assert_int_equal(job.run.status, 0);
	for (uint32_t i = 0; i < KEYS; i++)
		assert_reads(manager(), spread[i], "new");
}

/* Recovery at the other owners needs the manager's committed vote. */
static void test_votes_stay_until_the_commit_is_durable(void **state)
{
	start_spread();
	spread_start("new");
	spread_finish();
	script.stalled = ALL & ~NODE(manager());
	pass(BULK_WAIT_NS + 100 * ENV_MS);
	assert_true(stores(manager(), spread[0], "new"));
	assert_int_equal(census_of(manager()).votes, KEYS);
}

static void test_lost_commit_is_repeated(void **state)
{
	start_spread();
	spread_start("new");
	spread_finish();
	drop(ALL, ALL, WIRE_TXN_BULK);
	pass(400 * ENV_MS);
	assert_true(script.caught);
	assert_finished("new");
}

static void test_forgetting_leaves_a_lock(void **state)
{
	start_spread();
	entry_add(spread[0], 7, "value");
	entries_send(manager(), WIRE_TXN_BULK_WHAT_PREPARE);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), WIRE_TXN_BULK_WHAT_FORGET);
	assert_int_equal(voter_at(manager(), spread[0]), 7);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), WIRE_TXN_BULK_WHAT_COMMIT);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), WIRE_TXN_BULK_WHAT_FORGET);
	assert_int_equal(voter_at(manager(), spread[0]), 0);
}

static void test_client_leaves_between_two_answers(void **state)
{
	start_spread();
	delay(NODE(upper_owner()), ALL, WIRE_TXN_BULK_ANSWER);
	spread_start("new");
	pass(3 * ENV_MS);
	assert_false(job.done);
	txn_run_stop(node_txns(node_at(manager())), &job.run);
	heal();
	deliver_delayed();
	pass(50 * ENV_MS);
	assert_finished("new");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_all_steps_are_in_bulk),
		SCENARIO(test_large_transaction),
		SCENARIO(test_every_shard_must_vote),
		SCENARIO(test_single_requests_after_a_conflict),
		SCENARIO(test_silent_owner_of_one_shard),
		SCENARIO(test_votes_stay_until_the_commit_is_durable),
		SCENARIO(test_lost_commit_is_repeated),
		SCENARIO(test_forgetting_leaves_a_lock),
		SCENARIO(test_client_leaves_between_two_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
