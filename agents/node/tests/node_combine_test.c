// SPDX-License-Identifier: GPL-2.0-or-later
/* Runs on the same key do not share their versions, timeouts or cancellations. */
#include "large_rig.h"

/* The first commits alone, and the others together. */
#define RUNS 5
#define LAST (RUNS - 1)
#define NONE RUNS

static struct bulk runs[RUNS];

/* Run @hasty has a timeout that ends during batch_stall(). */
static void runs_start(enum txn_kind last, uint32_t hasty)
{
	static const char *const value[RUNS] = { "0", "1", "2", "3", "4" };

	start(3);
	for (uint32_t i = 0; i < RUNS; i++) {
		bulk_make(&runs[i], i == LAST ? last : TXN_WRITE, 1, value[i]);
		runs[i].run.options.timeout_ns = i == hasty ? 50 * ENV_MS : 0;
		bulk_start(&runs[i], 0);
	}
}

/* The second transaction waits for its votes. */
static void batch_stall(void)
{
	WAIT_UNTIL(runs[0].done);
	delay(ALL, ALL, WIRE_TXN_ANSWER);
	pass(100 * ENV_MS);
}

static void batch_resume(void)
{
	heal();
	deliver_delayed();
}

static void cancel(uint32_t i)
{
	txn_run_stop(node_txns(node_at(0)), &runs[i].run);
}

static void assert_succeed_from(uint32_t first)
{
	for (uint32_t i = first; i < RUNS; i++) {
		WAIT_UNTIL(runs[i].done);
		assert_int_equal(runs[i].run.status, 0);
	}
	assert_reads(1, "k0000", "4");
}

/* Exactly the version of run @stored satisfies an expectation. */
static void assert_stored(uint32_t stored)
{
	static struct bulk b;

	WAIT_UNTIL(runs[1].done);
	assert_int_equal(txns_counters(node_txns(node_at(0)))->combined, RUNS - 2);
	for (uint32_t i = 0; i < RUNS && runs[i].done; i++) {
		assert_int_equal(runs[i].run.status, 0);
		bulk_make(&b, TXN_EXPECT, 1, "");
		b.step[0].version = runs[i].run.version;
		assert_int_equal(bulk_run(&b, 1), i == stored ? 0 : -ECANCELED);
	}
}

static void test_overwritten_versions_are_stale(void **state)
{
	runs_start(TXN_WRITE, NONE);
	assert_stored(LAST);
	for (uint32_t i = 2; i < RUNS; i++)
		assert_true(runs[i - 1].run.version.writer < runs[i].run.version.writer);
}

static void test_failed_step_overwrites_nothing(void **state)
{
	runs_start(TXN_TEST_SET, NONE);
	assert_stored(LAST - 1);
}

static void test_cancelled_write_still_overwrites(void **state)
{
	runs_start(TXN_WRITE, NONE);
	batch_stall();
	cancel(LAST);
	batch_resume();
	assert_stored(LAST);
}

static void test_commit_outlives_its_leaders(void **state)
{
	runs_start(TXN_WRITE, NONE);
	batch_stall();
	cancel(1);
	cancel(2);
	batch_resume();
	assert_succeed_from(3);
}

static void test_batch_keeps_its_order_without_its_leader(void **state)
{
	runs_start(TXN_WRITE, NONE);
	WAIT_UNTIL(runs[0].done);
	cancel(1);
	assert_succeed_from(2);
}

static void one_times_out(uint32_t hasty)
{
	runs_start(TXN_WRITE, hasty);
	batch_stall();
	assert_true(runs[hasty].done);
	assert_int_equal(runs[hasty].run.status, -ETIMEDOUT);
	batch_resume();
	assert_succeed_from(hasty + 1);
}

static void test_leader_times_out_alone(void **state)
{
	one_times_out(1);
}

static void test_follower_times_out_alone(void **state)
{
	one_times_out(2);
}

/* A transaction has locked two keys when its client times out or, without a timeout, cancels. */
static void abandon(uint64_t timeout_ns)
{
	uint64_t since_ns;

	start(3);
	bulk_write(0, 2, "old");
	pass(ENV_SEC);
	bulk_make(&runs[0], TXN_WRITE, 2, "new");
	runs[0].run.options.timeout_ns = timeout_ns;
	delay(ALL, ALL, WIRE_TXN_ANSWER);
	bulk_start(&runs[0], 0);
	pass(20 * ENV_MS);
	assert_int_equal(census_of(1).votes, 2);
	assert_int_equal(runs[0].done, timeout_ns != 0);
	cancel(0);
	pass(ENV_MS);
	batch_resume();
	since_ns = script.g->now_ns;
	assert_all(1, 2, "old");
	assert_in_range(script.g->now_ns - since_ns, 0, 100 * ENV_MS);
}

static void test_cancelled_commit_unlocks_its_keys(void **state)
{
	abandon(0);
}

static void test_late_commit_unlocks_its_keys(void **state)
{
	abandon(10 * ENV_MS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_overwritten_versions_are_stale),
		SCENARIO(test_failed_step_overwrites_nothing),
		SCENARIO(test_cancelled_write_still_overwrites),
		SCENARIO(test_commit_outlives_its_leaders),
		SCENARIO(test_batch_keeps_its_order_without_its_leader),
		SCENARIO(test_leader_times_out_alone),
		SCENARIO(test_follower_times_out_alone),
		SCENARIO(test_cancelled_commit_unlocks_its_keys),
		SCENARIO(test_late_commit_unlocks_its_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
