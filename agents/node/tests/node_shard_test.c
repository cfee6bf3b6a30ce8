// SPDX-License-Identifier: GPL-2.0-or-later
/* Transactions whose keys have different owners. */
#include "bulk_rig.h"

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
	for (uint32_t i = 0; i < NODES * KEYS; i++)
		assert_true(!owns(i / KEYS, spread[i % KEYS]) ||
			    stores(i / KEYS, spread[i % KEYS], value));
	for (uint32_t i = 0; i < NODES; i++)
		assert_int_equal(census_of(i).votes, 0);
}

/* The second transaction meets the votes of the first, which are committed but not yet forgotten. */
static void test_consecutive_transactions(void **state)
{
	start_spread();
	spread_start("first");
	spread_finish();
	spread_start("second");
	spread_finish();
	pass(30 * ENV_MS);
	assert_finished("second");
}

static void test_large_transaction(void **state)
{
	start_spread();
	bulk_write(manager(), 300, "level");
	pass(50 * ENV_MS);
	bulk_make(&job, TXN_WRITE, 300, "new");
	for (uint32_t i = 0; i < KEYS; i++)
		job.step[50 * i].key = bytes_str(spread[i]);
	assert_int_equal(bulk_run(&job, manager()), 0);
	pass(50 * ENV_MS);
	assert_finished("new");
}

static void test_every_shard_must_vote(void **state)
{
	start_spread();
	for (uint32_t i = 0; i < NODES; i++) {
		entry_add(spread[3], 7, "other");
		entries_send(i, BULK_PREPARE);
	}
	spread_start("new");
	pass(50 * ENV_MS);
	assert_false(job.done);
	assert_true(stores(manager(), spread[0], "old"));
	spread_finish();
	assert_reads(0, spread[3], "new");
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
	pass(350 * ENV_MS);
	assert_true(stores(manager(), spread[0], "new"));
	assert_int_equal(census_of(manager()).votes, KEYS);
}

static void test_lost_commit_is_repeated(void **state)
{
	start_spread();
	spread_start("new");
	spread_finish();
	drop(ALL, ALL, TXN(DECIDE));
	pass(400 * ENV_MS);
	assert_true(script.caught);
	heal();
	pass(ENV_SEC);
	assert_finished("new");
}

static void test_forgetting_leaves_a_lock(void **state)
{
	start_spread();
	entry_add(spread[0], 7, "value");
	entries_send(manager(), BULK_PREPARE);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), BULK_FORGET);
	assert_int_equal(voter_at(manager(), spread[0]), 7);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), BULK_COMMIT);
	entry_add(spread[0], 7, NULL);
	entries_send(manager(), BULK_FORGET);
	assert_int_equal(voter_at(manager(), spread[0]), 0);
}

static void test_client_leaves_between_two_answers(void **state)
{
	start_spread();
	delay(NODE(upper_owner()), ALL, WIRE_TXN_ANSWER);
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
		SCENARIO(test_consecutive_transactions),
		SCENARIO(test_large_transaction),
		SCENARIO(test_every_shard_must_vote),
		SCENARIO(test_silent_owner_of_one_shard),
		SCENARIO(test_votes_stay_until_the_commit_is_durable),
		SCENARIO(test_lost_commit_is_repeated),
		SCENARIO(test_forgetting_leaves_a_lock),
		SCENARIO(test_client_leaves_between_two_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
