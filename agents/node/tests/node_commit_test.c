// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for the safety rules of Paxos commit (Documentation/design/txn.rst). */
#include <common/tests/script_rig.h>

#define MANAGER	 0
#define OTHERS	 (NODE(1) | NODE(2))
#define ACCEPTOR 2
#define NO_REPLY UINT8_MAX

static void start_with_keys(void)
{
	start(3);
	for (uint32_t i = 0; i < 3; i++) {
		put_settled(i, "a", "old");
		put_settled(i, "b", "old");
	}
}

/* --- one acceptor, with the test as manager and recovery coordinator -------------- */

static uint8_t reply_state;

static void note_reply(const struct letter *l)
{
	struct wire_txn_answer a;

	if (!wire_txn_answer_decode(letter_bytes(l), &a) && a.op == 1)
		reply_state = a.state;
}

/* Return: enum wire_txn_state. */
static uint8_t request(struct wire_txn_ask m)
{
	m.grid = ring_grid(node_ring(node_at(ACCEPTOR)));
	m.op = 1;
	m.class = class_of(ACCEPTOR);
	m.writer = 1;
	m.key = m.scope = bytes_str("key");
	m.has_scope = true;
	m.tombstone = m.write;
	m.proposer = m.round;
	m.has_round = m.has_proposer = m.round != 0;
	reply_state = NO_REPLY;
	script.tap = note_reply;
	inject(MANAGER, ACCEPTOR, &wire_txn_ask_msg, &m);
	WAIT_UNTIL(reply_state != NO_REPLY);
	return reply_state;
}

static uint8_t prepare(uint64_t id, bool write)
{
	return request((struct wire_txn_ask){
		.what = WIRE_TXN_WHAT_PREPARE, .counter = id, .write = write, .read = !write });
}

static uint8_t ballot(uint8_t what, uint64_t id, uint64_t round)
{
	return request((struct wire_txn_ask){ .what = what, .counter = id, .round = round });
}

static void restart_acceptor(void)
{
	restart(ACCEPTOR);
	WAIT_UNTIL(node_serving(node_at(ACCEPTOR)));
}

/* The coordinator has seen "not prepared" and may abort; a late vote could let the manager commit. */
static void test_no_vote_after_promise(void **state)
{
	start(3);
	assert_int_equal(ballot(WIRE_TXN_WHAT_PROMISE, 1000, 2), WIRE_TXN_STATE_NONE);
	assert_int_equal(prepare(1000, true), WIRE_TXN_STATE_OVERTAKEN);
	restart_acceptor();
	assert_int_equal(prepare(1000, true), WIRE_TXN_STATE_OVERTAKEN);
}

static void test_no_ballot_below_promise(void **state)
{
	start(3);
	assert_int_equal(prepare(1000, true), WIRE_TXN_STATE_PREPARED);
	assert_int_equal(ballot(WIRE_TXN_WHAT_PROMISE, 1000, 5), WIRE_TXN_STATE_PREPARED);
	assert_int_equal(ballot(WIRE_TXN_WHAT_ACCEPT, 1000, 1), WIRE_TXN_STATE_OVERTAKEN);
	restart_acceptor();
	assert_int_equal(ballot(WIRE_TXN_WHAT_PROMISE, 1000, 4), WIRE_TXN_STATE_OVERTAKEN);
	assert_int_equal(ballot(WIRE_TXN_WHAT_ACCEPT, 1000, 4), WIRE_TXN_STATE_OVERTAKEN);
	assert_int_equal(ballot(WIRE_TXN_WHAT_ACCEPT, 1000, 5), WIRE_TXN_STATE_DONE);
}

static void test_write_vote_locks_key(void **state)
{
	start(3);
	assert_int_equal(prepare(1000, true), WIRE_TXN_STATE_PREPARED);
	assert_int_equal(prepare(1001, true), WIRE_TXN_STATE_LOCKED);
	assert_int_equal(prepare(1002, false), WIRE_TXN_STATE_LOCKED);
}

static void test_read_vote_locks_out_writers(void **state)
{
	start(3);
	assert_int_equal(prepare(1000, false), WIRE_TXN_STATE_PREPARED);
	assert_int_equal(prepare(1001, false), WIRE_TXN_STATE_PREPARED);
	assert_int_equal(prepare(1002, true), WIRE_TXN_STATE_LOCKED);
}

/* --- managers that fail ---------------------------------------------------------- */

/* The manager acknowledges a write and dies before any owner has the decision. */
static void assert_write_survives_manager(struct asked *write)
{
	WAIT_UNTIL(write->done);
	assert_int_equal(write->op.status, 0);
	crash(script.g, MANAGER, 0);
	heal();
	assert_reads(1, "a", "new");
}

static void test_recovery_commits_when_all_prepared(void **state)
{
	struct asked write;

	start_with_keys();
	op_start(&write, MANAGER, DHT_PUT, "a", "new");
	assert_write_survives_manager(&write);
}

/* The survivors hold one vote, so only the accepted ballot tells them that it was committed. */
static void test_recovery_follows_accepted_ballot(void **state)
{
	struct asked write;

	start_with_keys();
	drop(ALL, NODE(2), TXN(PREPARE));
	op_start(&write, MANAGER, DHT_PUT, "a", "new");
	assert_write_survives_manager(&write);
}

static void test_manager_waits_for_accepts(void **state)
{
	struct asked write;

	start_with_keys();
	drop(ALL, NODE(2), TXN(PREPARE));
	drop(ALL, OTHERS, TXN(DECIDE));
	drop(ALL, OTHERS, TXN(ACCEPT));
	op_start(&write, MANAGER, DHT_PUT, "a", "new");
	pass(200 * ENV_MS);
	script.rule_n--;
	assert_write_survives_manager(&write);
}

/* The survivors hold one vote and no accepted ballot: a conflicting transaction may have won. */
static void test_recovery_aborts_minority(void **state)
{
	struct asked write;

	start_with_keys();
	drop(ALL, NODE(2), TXN(PREPARE));
	op_start(&write, MANAGER, DHT_PUT, "a", "new");
	WAIT_UNTIL(record_at(1, "a").votes.n);
	crash(script.g, MANAGER, 0);
	assert_reads(2, "a", "old");
}

static void test_one_vote_does_not_commit(void **state)
{
	start_with_keys();
	drop(ALL, OTHERS, TXN(PREPARE));
	assert_int_not_equal(op_run(MANAGER, DHT_PUT, "a", "new").op.status, 0);
}

/* All nodes lose power when the write is acknowledged. */
static void test_acknowledged_write_is_durable(void **state)
{
	struct asked write;

	start_with_keys();
	op_start(&write, MANAGER, DHT_PUT, "a", "new");
	WAIT_UNTIL(write.done);
	assert_int_equal(write.op.status, 0);
	for (uint32_t i = 0; i < 3; i++)
		restart(i);
	settle(script.g, 3);
	assert_reads(1, "a", "new");
}

static void test_late_decision_keeps_newer_value(void **state)
{
	start_with_keys();
	delay(ALL, NODE(2), TXN(DECIDE));
	put_settled(MANAGER, "a", "first");
	heal();
	put_settled(MANAGER, "a", "second");
	assert_true(stores(2, "a", "second"));
	deliver_delayed();
	pass(50 * ENV_MS);
	assert_true(stores(2, "a", "second"));
}

/* --- transactions of several steps ----------------------------------------------- */

static void on_step(struct txn_step *s)
{
	*(bool *)s->ctx = true;
}

static void on_commit(struct txn_commit *c)
{
	*(bool *)c->ctx = true;
}

static struct txn *begin(uint64_t until)
{
	struct txn_options options = { .until = until };
	struct txn *txn;

	assert_int_equal(txn_begin(node_txns(node_at(MANAGER)), &options, &txn), 0);
	return txn;
}

static void access_key(struct txn *txn, enum txn_kind kind, const char *key)
{
	bool done = false;
	struct txn_step s = { .done = on_step, .ctx = &done, .kind = kind, .key = bytes_str(key) };

	if (kind == TXN_WRITE)
		s.value = bytes_str("new");
	assert_int_equal(txn_do(txn, &s), 0);
	WAIT_UNTIL(done);
	assert_int_equal(s.status, 0);
}

static int commit(struct txn *txn)
{
	bool done = false;
	struct txn_commit c = { .done = on_commit, .ctx = &done };

	assert_int_equal(txn_commit(txn, &c), 0);
	WAIT_UNTIL(done);
	return c.status;
}

static struct txn *write_both_keys(void)
{
	struct txn *txn = begin(0);

	access_key(txn, TXN_WRITE, "a");
	access_key(txn, TXN_WRITE, "b");
	return txn;
}

static void test_stale_read_aborts(void **state)
{
	struct txn *txn;

	start_with_keys();
	txn = begin(0);
	access_key(txn, TXN_READ, "a");
	put_settled(1, "a", "concurrent");
	access_key(txn, TXN_WRITE, "b");
	assert_int_equal(commit(txn), -ECANCELED);
}

static void test_inconsistent_reads_abort(void **state)
{
	struct txn *txn;

	start_with_keys();
	put_settled(1, "0", "unchanged, and validated first");
	txn = begin(0);
	access_key(txn, TXN_READ, "0");
	access_key(txn, TXN_READ, "b");
	assert_int_equal(commit(write_both_keys()), 0);
	pass(50 * ENV_MS);
	access_key(txn, TXN_READ, "a");
	assert_int_equal(commit(txn), -ECANCELED);
}

static void test_phantom_aborts(void **state)
{
	struct txn *txn;

	start_with_keys();
	txn = begin(0);
	access_key(txn, TXN_RANGE, "b");
	put_settled(1, "c", "phantom");
	access_key(txn, TXN_WRITE, "a");
	assert_int_equal(commit(txn), -ECANCELED);
}

static void test_expired_transaction_aborts(void **state)
{
	struct txn *txn;

	start_with_keys();
	txn = begin(txn_now(node_txns(node_at(MANAGER))) + 1000);
	access_key(txn, TXN_WRITE, "a");
	pass(10 * ENV_MS);
	assert_int_equal(commit(txn), -ECANCELED);
}

/* The owners of "b" refuse, but only after all votes for "a" have arrived. */
static bool lose_first_requests_for_b(const struct letter *l)
{
	struct wire_txn_ask m;

	if (script.caught == 2 || wire_txn_ask_decode(letter_bytes(l), &m) ||
	    !bytes_eq(m.key, bytes_str("b")))
		return false;
	script.caught++;
	return true;
}

static void test_every_key_must_be_prepared(void **state)
{
	struct txn *txn;

	start_with_keys();
	txn = begin(0);
	access_key(txn, TXN_WRITE, "a");
	access_key(txn, TXN_READ, "b");
	put_settled(1, "b", "concurrent");
	script.g->lost = lose_first_requests_for_b;
	assert_int_equal(commit(txn), -ECANCELED);
	assert_reads(1, "a", "old");
}

/* Recovery learns the decision from the votes, so they stay until a majority has the values. */
static void test_votes_stay_until_majority_has_decision(void **state)
{
	start_with_keys();
	drop(ALL, OTHERS, TXN(DECIDE));
	assert_int_equal(commit(write_both_keys()), 0);
	pass(500 * ENV_MS);
	assert_true(stores(MANAGER, "a", "new"));
	assert_int_equal(record_at(MANAGER, "a").votes.n, 1);
	heal();
	WAIT_UNTIL(!record_at(MANAGER, "a").votes.n);
	assert_true(stores(1, "b", "new") || stores(2, "b", "new"));
}

static uint64_t write_time(uint32_t via)
{
	uint64_t since_ns = script.g->now_ns;

	put(via, "a", "new");
	return script.g->now_ns - since_ns;
}

/* In virtual time: two rounds with their syncs take 3 ms, and the wait for an owner 5 more. */
static void test_silent_owner_is_not_waited_for(void **state)
{
	start(3);
	put_settled(0, "a", "old");
	partition(NODE(2), ~NODE(2));
	assert_true(write_time(0) > 5 * ENV_MS);
	pass(100 * ENV_MS);
	assert_true(write_time(0) < 5 * ENV_MS);
	heal();
	pass(100 * ENV_MS);
	put_settled(0, "a", "old");
	assert_true(write_time(0) < 2 * ENV_MS);
}

static void test_writes_find_the_new_owner(void **state)
{
	uint32_t via = 0, lost = 3;

	start(4);
	while (!serves(lost, class_of(3), "a"))
		lost--;
	via = lost ? 0 : 1;
	put_settled(via, "a", "old");
	crash(script.g, lost, 0);
	for (uint32_t i = 0; i < 400; i++)
		put_settled(via, "a", "old");
	assert_true(write_time(via) < 2 * ENV_MS);
}

/* One of two owners has accepted a late request to commit, which the other one's watermark forbids. */
static void test_recovery_ends_when_half_refuse(void **state)
{
	struct wire_txn_part part = { .key = bytes_str("key"), .write = true };
	struct wire_txn_scope scope = { .parts = { .v = &part, .n = 1 } };
	uint8_t mem[64];
	struct buf b = buf_of(mem, sizeof(mem));
	struct wire_txn_ask m = { .what = WIRE_TXN_WHAT_ACCEPT, .key = part.key, .writer = 1 };

	script.g->replicas = 2;
	start(2);
	assert_int_equal(wire_set_encode(&wire_txn_scope_set, &scope, &b), 0);
	m.grid = ring_grid(node_ring(node_at(0)));
	m.scope = buf_bytes(&b);
	m.round = m.proposer = 1;
	m.has_scope = m.has_round = m.has_proposer = true;
	for (uint32_t i = 0; i < 2; i++) {
		m.class = class_of(i);
		m.counter = 1000 + i;
		m.abort = i;
		inject(!i, i, &wire_txn_ask_msg, &m);
	}
	WAIT_UNTIL(record_at(0, "key").votes.n && record_at(1, "key").floor == 1001);
	WAIT_UNTIL(!record_at(0, "key").votes.n && !record_at(1, "key").votes.n);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_no_vote_after_promise),
		SCENARIO(test_no_ballot_below_promise),
		SCENARIO(test_write_vote_locks_key),
		SCENARIO(test_read_vote_locks_out_writers),
		SCENARIO(test_recovery_commits_when_all_prepared),
		SCENARIO(test_recovery_follows_accepted_ballot),
		SCENARIO(test_manager_waits_for_accepts),
		SCENARIO(test_recovery_aborts_minority),
		SCENARIO(test_recovery_ends_when_half_refuse),
		SCENARIO(test_one_vote_does_not_commit),
		SCENARIO(test_acknowledged_write_is_durable),
		SCENARIO(test_late_decision_keeps_newer_value),
		SCENARIO(test_stale_read_aborts),
		SCENARIO(test_inconsistent_reads_abort),
		SCENARIO(test_phantom_aborts),
		SCENARIO(test_expired_transaction_aborts),
		SCENARIO(test_every_key_must_be_prepared),
		SCENARIO(test_votes_stay_until_majority_has_decision),
		SCENARIO(test_silent_owner_is_not_waited_for),
		SCENARIO(test_writes_find_the_new_owner),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
