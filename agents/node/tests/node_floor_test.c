// SPDX-License-Identifier: GPL-2.0-or-later
/* Recovery of a commit below an owner's low watermark ("Aborts" in Documentation/design/txn.rst). */
#include "takeover_rig.h"

enum { HOLDER, MANAGER, UNVOTED };

static struct wire_txn_answer reply;

static void reply_tap(const struct letter *l)
{
	struct wire_txn_answer a;

	if (!wire_txn_answer_decode(letter_bytes(l), &a) && a.op == 1)
		reply = a;
}

static void send_request(struct wire_txn_ask m)
{
	m.grid = ring_grid(ring_at(UNVOTED));
	m.op = m.writer = m.proposer = 1;
	m.class = class_of(UNVOTED);
	m.key = m.scope = bytes_str("k");
	m.has_scope = m.has_round = m.has_proposer = true;
	m.has_nonce = m.nonce;
	reply.op = 0;
	script.tap = reply_tap;
	inject(HOLDER, UNVOTED, &wire_txn_ask_msg, &m);
	pass(10 * ENV_MS);
}

#define REQUEST(kind, id, ...)              \
	send_request((struct wire_txn_ask){ \
		.what = WIRE_TXN_WHAT_##kind, .counter = (id), __VA_ARGS__ })

static void floor_raise(uint64_t id)
{
	REQUEST(ACCEPT, id, .round = 1, .abort = true);
	assert_int_equal(record_at(UNVOTED, "k").floor, id);
}

/* The manager commits with HOLDER and dies. Another transaction is then aborted at UNVOTED. */
static void commit_and_die(void)
{
	start_current(3);
	put_settled(MANAGER, "k", "old");
	drop(NODE(MANAGER), NODE(UNVOTED), ANY);
	drop(NODE(MANAGER), ALL, TXN(DECIDE));
	put(MANAGER, "k", "new");
	stop(MANAGER);
	floor_raise(ring_time_us(ring_at(HOLDER)) + 1);
}

static void test_commit_is_recovered_below_the_floor(void **state)
{
	commit_and_die();
	pass(4 * ENV_SEC);
	assert_reads(UNVOTED, "k", "new");
	put(UNVOTED, "k", "last");
}

static void test_only_a_holder_waives_the_floor(void **state)
{
	commit_and_die();
	drop(NODE(HOLDER), NODE(UNVOTED), TXN(ACCEPT));
	pass(60 * ENV_SEC);
	assert_true(stores(HOLDER, "k", "old"));
}

/* The first promise creates the vote that the nonce belongs to. */
static uint64_t nonce_of(uint64_t id)
{
	REQUEST(PROMISE, id, .round = 2);
	REQUEST(PROMISE, id, .round = 2);
	assert_true(reply.op && reply.shut);
	return reply.nonce;
}

static void test_nonce_ends_with_the_promise(void **state)
{
	uint64_t nonce;

	start_current(3);
	floor_raise(2000);
	nonce = nonce_of(1000);
	assert_true(nonce);
	REQUEST(DECIDE, 1000, .round = 3, .abort = true);
	REQUEST(FORGET, 1000, .round = 0);
	assert_true(nonce_of(1000));
	REQUEST(ACCEPT, 1000, .round = 2, .nonce = nonce);
	assert_true(reply.op && reply.state == WIRE_TXN_STATE_REFUSED);
}

static void test_no_nonce_for_dropped_aborts(void **state)
{
	start_current(3);
	for (uint64_t id = 1000; id < 1050; id++) {
		REQUEST(PROMISE, id, .round = 2);
		REQUEST(DECIDE, id, .round = 2, .abort = true);
	}
	assert_true(record_at(UNVOTED, "k").lost >= 1000);
	assert_int_equal(nonce_of(1000), 0);
}

/* With five replicas, a second fenced owner may still have a vote that the seal has not waited for. */
static void test_no_nonce_below_the_floor_of_a_seal(void **state)
{
	start_current(5);
	floor_raise(3000);
	assert_int_equal(
		ring_horizon_raise(ring_at(UNVOTED), &(struct ring_horizon){ .floor = 1500 }), 0);
	assert_true(nonce_of(900));
	/* As before a repair. */
	ring_at(UNVOTED)->hard.arc.epoch++;
	ring_renew_soon(ring_at(UNVOTED));
	pass(ENV_SEC);
	assert_int_equal(nonce_of(1000), 0);
	assert_true(nonce_of(2000));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_commit_is_recovered_below_the_floor),
		SCENARIO(test_only_a_holder_waives_the_floor),
		SCENARIO(test_nonce_ends_with_the_promise),
		SCENARIO(test_no_nonce_for_dropped_aborts),
		SCENARIO(test_no_nonce_below_the_floor_of_a_seal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
