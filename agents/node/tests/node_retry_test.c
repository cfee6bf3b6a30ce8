// SPDX-License-Identifier: GPL-2.0-or-later
/* The rules that all users of struct txn_retry share. */
#include "large_rig.h"

#include <kv/runner/retry.h>

static struct txn_retry retry;
static bool resumed;

static void resume(void *ctx)
{
	resumed = true;
}

static void retry_start(uint64_t timeout_ns, bool exact)
{
	start(3);
	retry = (struct txn_retry){ .exact = exact };
	txn_retry_init(&retry, &script.g->peer[0].env, NULL);
	txn_retry_start(&retry, timeout_ns);
}

/* Begin and abort an attempt. Return: the age and the timeout that it had. */
static struct txn_options attempt(void)
{
	struct txn_options options = { 0 };
	struct txn *txn;

	assert_int_equal(txn_retry_begin(&retry, node_txns(node_at(0)), &options, &txn, resume), 0);
	options.age = txn_age_of(txn);
	txn_abort(txn);
	return options;
}

/* Return: the length of the pause. */
static uint64_t lose(void)
{
	uint64_t before = script.g->now_ns;

	resumed = false;
	assert_true(txn_retry_lost(&retry, resume));
	WAIT_UNTIL(resumed);
	return script.g->now_ns - before;
}

static void test_next_attempt_keeps_the_age_and_gets_time(void **state)
{
	uint64_t age;

	retry_start(100 * ENV_MS, false);
	age = attempt().age;
	lose();
	assert_int_equal(attempt().age, age);
	assert_int_equal(attempt().timeout_ns, TXN_RETRY_MIN_NS);
}

static void test_timeout_of_a_client_is_not_extended(void **state)
{
	retry_start(100 * ENV_MS, true);
	lose();
	assert_in_range(attempt().timeout_ns, 1, 100 * ENV_MS);
	pass(100 * ENV_MS);
	txn_retry_guarded(&retry);
	assert_false(txn_retry_lost(&retry, resume));
	assert_false(txn_retry_stall(&retry, resume));
}

static void test_backoff_grows_to_a_limit(void **state)
{
	uint64_t sum = 0;

	retry_start(0, false);
	assert_in_range(lose(), 1, TXN_BACKOFF_NS);
	for (int i = 0; i < 200; i++)
		sum += lose();
	assert_in_range(sum / 200, 24 * TXN_BACKOFF_NS, 40 * TXN_BACKOFF_NS);
}

/* A transaction of @age commits at the deadline of one of age 100. Return: does that one go on? */
static bool continues_behind(uint64_t age, uint32_t lost, bool exact)
{
	const struct txn_retry other = { .env = retry.env, .age = age, .lost = lost };
	struct txn_winner winner = { 0 };

	txn_retry_start(&retry, ENV_SEC);
	retry.age = 100;
	retry.exact = exact;
	pass(ENV_SEC);
	txn_retry_committed(&other, &winner);
	txn_retry_behind(&retry, &winner);
	return !txn_retry_expired(&retry);
}

static void test_waiting_for_older_losers_is_no_timeout(void **state)
{
	retry_start(ENV_SEC, false);
	assert_true(continues_behind(99, 1, false));
	assert_false(continues_behind(99, 1, true));
	assert_false(continues_behind(99, 0, false));
	assert_false(continues_behind(101, 1, false));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_next_attempt_keeps_the_age_and_gets_time),
		SCENARIO(test_timeout_of_a_client_is_not_extended),
		SCENARIO(test_backoff_grows_to_a_limit),
		SCENARIO(test_waiting_for_older_losers_is_no_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
