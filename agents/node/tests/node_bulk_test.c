// SPDX-License-Identifier: GPL-2.0-or-later
/* Commits that share messages, and the recovery of many votes. */
#include "bulk_rig.h"

#define MANY 6

static const char *const keys[MANY] = { "a", "b", "c", "d", "e", "f" };
static struct asked writes[MANY];

/* Node 0 knows the owners afterwards. */
static void start_bulk(uint32_t nodes)
{
	start(nodes);
	for (uint32_t i = 0; i < MANY; i++)
		put_settled(0, keys[i], "old");
}

static void writes_start(void)
{
	for (uint32_t i = 0; i < MANY; i++)
		op_start(&writes[i], 0, DHT_PUT, keys[i], "new");
}

static void writes_finish(void)
{
	for (uint32_t i = 0; i < MANY; i++) {
		WAIT_UNTIL(writes[i].done);
		assert_int_equal(writes[i].op.status, 0);
	}
}

static void test_answer_waits_for_sync(void **state)
{
	start_bulk(3);
	script.stalled = NODE(1) | NODE(2);
	writes_start();
	pass(100 * ENV_MS);
	assert_true(voter_at(1, "a") && voter_at(2, "a"));
	assert_false(writes[0].done);
}

static void test_refused_key_fails_alone(void **state)
{
	start_bulk(3);
	for (uint32_t i = 1; i < 3; i++) {
		entry_add("c", 7, "other");
		entries_send(i, BULK_PREPARE);
	}
	writes_start();
	pass(5 * ENV_MS);
	for (uint32_t i = 0; i < MANY; i++)
		assert_int_equal(writes[i].done, i != 2);
	writes_finish();
	assert_reads(1, "c", "new");
}

static void test_silent_owner_costs_milliseconds(void **state)
{
	uint64_t since_ns;

	start_bulk(3);
	drop(NODE(0), NODE(2), ANY);
	since_ns = script.g->now_ns;
	writes_start();
	writes_finish();
	assert_in_range(script.g->now_ns - since_ns, 0, 20 * ENV_MS);
	/* Once it is known to be silent it is not waited for. */
	pass(100 * ENV_MS);
	since_ns = script.g->now_ns;
	writes_start();
	writes_finish();
	assert_in_range(script.g->now_ns - since_ns, 0, 4 * ENV_MS);
	assert_reads(1, "f", "new");
}

static void test_majority_needs_a_second_round(void **state)
{
	start_bulk(3);
	drop(NODE(0), NODE(2), ANY);
	writes_start();
	writes_finish();
	pass(100 * ENV_MS);
	drop(ALL, ALL, TXN(ACCEPT));
	op_start(&writes[0], 0, DHT_PUT, "a", "newer");
	pass(100 * ENV_MS);
	assert_true(voter_at(1, "a"));
	assert_false(writes[0].done);
}

static void test_lost_request_is_repeated(void **state)
{
	start_bulk(3);
	drop(ALL, ALL, TXN(PREPARE));
	writes_start();
	pass(ENV_MS);
	heal();
	node_op_cancel(node_at(0), &writes[MANY - 1].op);
	WAIT_UNTIL(writes[0].done && writes[MANY - 2].done);
	assert_false(writes[0].op.status || writes[MANY - 1].done);
	assert_reads(2, "a", "new");
}

static void test_acknowledged_writes_survive_power_loss(void **state)
{
	start_bulk(3);
	writes_start();
	writes_finish();
	for (uint32_t i = 0; i < 3; i++)
		restart(i);
	settle(script.g, 3);
	for (uint32_t i = 0; i < MANY; i++)
		assert_reads(1, keys[i], "new");
}

/* Node 1 has heard that the arc of node 2 was taken over. */
static void raise_epoch(const struct letter *l)
{
	uint8_t *data = (uint8_t *)(uintptr_t)l->data;
	struct wire_txn_answer a;

	if (l->from != 1 || wire_txn_answer_decode(letter_bytes(l), &a))
		return;
	data[a.epochs.data - l->data + 8 * (size_t)class_of(2)]++;
	wire_header_encode(WIRE_TXN_ANSWER, 0, data, l->len);
}

static void test_answers_need_equal_epochs(void **state)
{
	uint64_t before;

	start_bulk(3);
	script.tap = raise_epoch;
	before = counters_of(0)->second_rounds;
	writes_start();
	writes_finish();
	assert_in_range(counters_of(0)->second_rounds - before, MANY, 2 * MANY);
}

static void test_one_request_locks_a_key_once(void **state)
{
	uint64_t before;

	start_bulk(3);
	before = counters_of(1)->votes;
	entry_add("a", 7, "first");
	entry_add("b", 9, "between");
	entry_add("a", 11, "second");
	entries_send(1, BULK_PREPARE);
	assert_int_equal(voter_at(1, "a"), 7);
	assert_int_equal(counters_of(1)->votes - before, 2);
}

static void test_decision_needs_its_own_vote(void **state)
{
	start_bulk(3);
	entry_add("a", 7, "first");
	entries_send(1, BULK_PREPARE);
	entry_add("a", 9, NULL);
	entries_send(1, BULK_FINAL);
	assert_true(stores(1, "a", "old"));
	entry_add("a", 7, NULL);
	entries_send(1, BULK_FINAL);
	assert_true(stores(1, "a", "first"));
}

static void test_key_of_another_arc_gets_no_vote(void **state)
{
	const char *own, *other;

	start_bulk(4);
	own = serves(3, class_of(3), "\x01") ? "\x01" : "\xfe";
	other = *own == 1 ? "\xfe" : "\x01";
	assert_true(serves(3, class_of(3), own) && !serves(3, class_of(3), other));
	entry_add(own, 7, "value");
	entry_add(own, 8, "value");
	entry_add(other, 9, "value");
	entries_send(3, BULK_PREPARE);
	assert_int_equal(voter_at(3, own), 7);
	assert_int_equal(voter_at(3, other), 0);
}

static void test_malformed_entries_store_nothing(void **state)
{
	struct bytes whole;

	start_bulk(3);
	entry_add("a", 7, "value");
	whole = entries_encode(1, BULK_PREPARE);
	for (size_t cut = 1; cut < whole.len; cut++) {
		entries_inject(1, bytes_of(whole.data, cut));
		assert_int_equal(voter_at(1, "a"), 0);
	}
	assert_int_equal(counters_of(1)->strange, whole.len - 1);
}

/* A manager has left more transactions than an owner has slots, and recovery is slow. */
static void recovery_leaves_slots(bool anchored)
{
	static const char anchor[TXN_ANCHOR_LEN] = TXN_ANCHOR;
	struct txn *txn;
	char key[16];

	script.g->ops_max = 16;
	start_bulk(3);
	script.stalled = NODE(1) | NODE(2);
	for (uint32_t i = 1; i <= 20; i++) {
		snprintf(key, sizeof(key), "left%u", i);
		entry_add_for(anchored ? bytes_of(anchor, sizeof(anchor)) : bytes_str(key), key, i,
			      "value");
		entries_send(0, BULK_PREPARE);
	}
	pass(3 * ENV_SEC);
	assert_int_equal(voter_at(0, key), 20);
	assert_int_equal(txn_begin(node_txns(node_at(0)), NULL, &txn), 0);
	txn_abort(txn);
	script.stalled = 0;
	restart(1);
	restart(2);
	pass(20 * ENV_SEC);
	for (uint32_t i = 1; i <= 20; i++) {
		snprintf(key, sizeof(key), "left%u", i);
		assert_int_equal(voter_at(0, key), 0);
	}
}

static void test_anchored_recovery_leaves_slots(void **state)
{
	recovery_leaves_slots(true);
}

static void test_small_recovery_leaves_slots(void **state)
{
	recovery_leaves_slots(false);
}

/* Node 2 is silent, and a manager has left 100 votes at each of the first @voters nodes. */
static void backlog_make(uint32_t voters)
{
	char key[16];

	script.g->ops_max = 16;
	start_bulk(3);
	drop(ALL, NODE(2), WIRE_TXN_ASK);
	for (uint32_t i = 0; i < 100 * voters; i++) {
		snprintf(key, sizeof(key), "left%u", i / voters);
		entry_add(key, 1 + i / voters, "value");
		entries_send(i % voters, BULK_PREPARE);
	}
}

static void test_awaited_vote_is_recovered_first(void **state)
{
	backlog_make(1);
	partition(NODE(0) | NODE(1), NODE(2));
	pass(3 * ENV_SEC);
	assert_int_equal(op_run(0, DHT_GET, "left99", NULL).op.status, -ENOENT);
	assert_int_equal(op_run(0, DHT_GET, "left50", NULL).op.status, -ENOENT);
}

static void test_recovery_does_not_wait_for_a_dead_owner(void **state)
{
	char key[16];

	backlog_make(2);
	pass(8 * ENV_SEC);
	for (uint32_t i = 0; i < 100; i++) {
		snprintf(key, sizeof(key), "left%u", i);
		assert_true(stores(0, key, "value"));
	}
}

/* The cache of node 0 names a former owner of its own arc, which no longer replies. */
static void test_recovery_reaches_its_own_replica(void **state)
{
	const struct env_peer *self;
	struct wire_ring_arc arc = { 0 };
	struct env_peer former;
	struct dht *dht;

	start_bulk(3);
	for (uint32_t i = 0; i < 3; i++) {
		entry_add("left", 1, "value");
		entries_send(i, BULK_PREPARE);
	}
	for (uint32_t i = 1; i < 3; i++) {
		entry_add("left", 1, NULL);
		entries_send(i, BULK_FINAL);
	}
	dht = node_dht(node_at(0));
	arc.class = class_of(0);
	self = dht_owner_find(dht, arc.class, bytes_str("left"), NULL);
	former = *dht_owner_find(dht, class_of(1), bytes_str("left"), NULL);
	former.id.b[0] ^= 1;
	dht_owner_drop(dht, &self->id);
	dht_owner_learn(dht, &former, &arc);
	pass(6 * ENV_SEC);
	assert_true(stores(0, "left", "value"));
}

/* Node 1 gets one message with a write of "y" and a lock of the empty range from "x". One must wait. */
static void range_meets_write(uint32_t range_at)
{
	struct entry_context last = { 0 };
	uint8_t mem[512];
	struct buf entries = buf_of(mem, sizeof(mem));

	start_bulk(3);
	for (uint32_t i = 0; i < 2; i++) {
		struct wire_txn_ask q = { .what = WIRE_TXN_WHAT_PREPARE,
					  .class = class_of(1),
					  .counter = txn_now(node_txns(node_at(1))),
					  .writer = 1 + i,
					  .key = bytes_str(i == range_at ? "x" : "y"),
					  .scope = bytes_str("scope"),
					  .range = i == range_at };

		q.write = q.tombstone = !q.range;
		entry_put(&entries, &last, ENTRY_ASK, &q);
	}
	entries_inject(1, buf_bytes(&entries));
	assert_int_equal(voter_at(1, "x") + voter_at(1, "y"), 1);
}

static void test_write_sees_range_of_its_batch(void **state)
{
	range_meets_write(0);
}

static void test_range_sees_write_of_its_batch(void **state)
{
	range_meets_write(1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_answer_waits_for_sync),
		SCENARIO(test_refused_key_fails_alone),
		SCENARIO(test_silent_owner_costs_milliseconds),
		SCENARIO(test_majority_needs_a_second_round),
		SCENARIO(test_anchored_recovery_leaves_slots),
		SCENARIO(test_awaited_vote_is_recovered_first),
		SCENARIO(test_recovery_does_not_wait_for_a_dead_owner),
		SCENARIO(test_recovery_reaches_its_own_replica),
		SCENARIO(test_small_recovery_leaves_slots),
		SCENARIO(test_lost_request_is_repeated),
		SCENARIO(test_acknowledged_writes_survive_power_loss),
		SCENARIO(test_answers_need_equal_epochs),
		SCENARIO(test_one_request_locks_a_key_once),
		SCENARIO(test_decision_needs_its_own_vote),
		SCENARIO(test_key_of_another_arc_gets_no_vote),
		SCENARIO(test_malformed_entries_store_nothing),
		SCENARIO(test_write_sees_range_of_its_batch),
		SCENARIO(test_range_sees_write_of_its_batch),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
