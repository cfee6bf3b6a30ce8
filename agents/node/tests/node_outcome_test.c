// SPDX-License-Identifier: GPL-2.0-or-later
/* The outcomes of idempotency IDs: how long they last, whose share they use, and what they match. */
#include <common/tests/script_rig.h>

#include <common/env/level.h>
#include <node/tune.h>

constexpr uint64_t ALICE = 1;
constexpr uint64_t BOB = 2;
/* A result of pay(), beside its statuses. */
constexpr int REPEATED = 1;
/* Time in which a node stores its counts. */
constexpr uint64_t COUNTED_NS = 3 * ENV_SEC;

static void tune(uint64_t retention_ns, uint64_t share)
{
	const struct node_config cfg = { .ids_ns = retention_ns, .ids_share = share };

	for (uint32_t i = 0; i < 3; i++)
		node_tune(node_at(i), &cfg, false);
}

static uint64_t now_us(void)
{
	return txn_now(node_txns(node_at(0)));
}

static void on_run(struct txn_run *run)
{
	run->ctx = run;
}

static int run_step(uint32_t via, struct txn_step step, struct txn_options options)
{
	struct txn_run run = {
		.done = on_run, .options = options, .steps = &step, .steps_n = 1, .strict = true
	};

	assert_int_equal(txn_run_start(node_txns(node_at(via)), &run), 0);
	WAIT_UNTIL(run.ctx);
	return run.status ?: run.repeated;
}

static int pay(uint32_t via, uint64_t user, const char *id, int64_t amount)
{
	return run_step(
		via, (struct txn_step){ .kind = TXN_ADD, .key = bytes_str("n"), .number = amount },
		(struct txn_options){ .id = bytes_str(id), .id_digest = amount, .id_user = user });
}

static void on_outcome(struct txn_outcome *o)
{
	o->ctx = o;
}

static struct txn_outcome query(uint32_t via, uint64_t user, const char *id)
{
	struct txn_outcome o = { .done = on_outcome, .id = bytes_str(id), .user = user };

	assert_int_equal(txn_outcome_start(node_txns(node_at(via)), &o), 0);
	WAIT_UNTIL(o.ctx);
	return o;
}

static void test_outcome_outlasts_ten_minutes(void **state)
{
	start(3);
	assert_int_equal(pay(0, ALICE, "a", 5), 0);
	pass(700 * ENV_SEC);
	assert_int_equal(query(1, ALICE, "a").status, 0);
	assert_int_equal(pay(2, ALICE, "a", 5), REPEATED);
	assert_reads(0, "n", "5");
}

static void test_period_excludes_deleted_outcomes(void **state)
{
	uint64_t before_us, committed_us;
	struct txn_outcome o;

	start(3);
	tune(20 * ENV_SEC, 0);
	pass(2 * ENV_SEC);
	before_us = now_us();
	assert_int_equal(pay(0, ALICE, "a", 5), 0);
	committed_us = now_us();
	o = query(1, ALICE, "b");
	assert_int_equal(o.status, -ENOENT);
	assert_in_range(o.since_us, 1, before_us);
	pass(30 * ENV_SEC);
	/* A longer retention does not bring the outcome back. */
	tune(86400 * ENV_SEC, 0);
	o = query(2, ALICE, "a");
	assert_int_equal(o.status, -ENOENT);
	assert_in_range(o.since_us, committed_us, now_us() - 20 * ENV_SEC / 1000);
}

static void test_other_steps_are_refused(void **state)
{
	const struct txn_step create = { .kind = TXN_TEST_SET,
					 .key = bytes_str("n"),
					 .absent = true };

	start(3);
	assert_int_equal(pay(0, ALICE, "a", 5), 0);
	assert_int_equal(pay(1, ALICE, "a", 6), -ENOTUNIQ);
	/* Its step fails before the commit. */
	assert_int_equal(run_step(2, create, (struct txn_options){ .id = bytes_str("a") }),
			 -ENOTUNIQ);
	assert_reads(0, "n", "5");
}

static void test_previous_level_stores_no_digest(void **state)
{
	start(3);
	script.g->peer[0].env.feature_level = FEATURE_LEVEL_0_4;
	assert_int_equal(pay(0, ALICE, "a", 5), 0);
	assert_int_equal(pay(1, ALICE, "a", 6), REPEATED);
}

static void test_share_refuses_only_new_ids_of_its_user(void **state)
{
	start(3);
	tune(60 * ENV_SEC, 3);
	assert_int_equal(pay(0, ALICE, "a", 1), 0);
	assert_int_equal(pay(0, ALICE, "b", 1), 0);
	assert_int_equal(pay(0, ALICE, "b", 1), REPEATED);
	pass(COUNTED_NS);
	assert_int_equal(pay(1, ALICE, "c", 1), 0);
	pass(COUNTED_NS);
	assert_int_equal(pay(1, ALICE, "d", 1), -EUSERS);
	assert_int_equal(pay(1, ALICE, "a", 1), REPEATED);
	assert_int_equal(pay(1, BOB, "e", 1), 0);
	/* Queries may use a second share. */
	assert_int_equal(query(1, ALICE, "f").status, -ENOENT);
	assert_int_equal(query(1, ALICE, "g").status, -ENOENT);
	assert_int_equal(query(1, ALICE, "h").status, -ENOENT);
	assert_int_equal(query(1, ALICE, "i").status, -EUSERS);
	assert_int_equal(query(1, ALICE, "a").status, 0);
	pass(65 * ENV_SEC);
	assert_int_equal(pay(1, ALICE, "d", 1), 0);
	assert_reads(0, "n", "5");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_outcome_outlasts_ten_minutes),
		SCENARIO(test_period_excludes_deleted_outcomes),
		SCENARIO(test_other_steps_are_refused),
		SCENARIO(test_previous_level_stores_no_digest),
		SCENARIO(test_share_refuses_only_new_ids_of_its_user),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
