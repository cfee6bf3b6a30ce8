// SPDX-License-Identifier: GPL-2.0-or-later
/* Writes of one key that share a transaction have the results of separate ones. */
#include "large_rig.h"

/* The first commits alone, and the others together. */
#define RUNS 5
#define LAST (RUNS - 1)

static struct bulk runs[RUNS];

static void runs_start(enum txn_kind last)
{
	start(3);
	for (uint32_t i = 0; i < RUNS; i++) {
		bulk_make(&runs[i], i == LAST ? last : TXN_WRITE, 1, "value");
		bulk_start(&runs[i], 0);
	}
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
	runs_start(TXN_WRITE);
	assert_stored(LAST);
	for (uint32_t i = 2; i < RUNS; i++)
		assert_true(runs[i - 1].run.version.writer < runs[i].run.version.writer);
}

static void test_failed_step_overwrites_nothing(void **state)
{
	runs_start(TXN_TEST_SET);
	assert_stored(LAST - 1);
}

static void test_cancelled_write_still_overwrites(void **state)
{
	runs_start(TXN_WRITE);
	WAIT_UNTIL(runs[0].done);
	delay(ALL, ALL, WIRE_TXN_ANSWER);
	pass(10 * ENV_MS);
	txn_run_stop(node_txns(node_at(0)), &runs[LAST].run);
	heal();
	deliver_delayed();
	assert_stored(LAST);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_overwritten_versions_are_stale),
		SCENARIO(test_failed_step_overwrites_nothing),
		SCENARIO(test_cancelled_write_still_overwrites),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
