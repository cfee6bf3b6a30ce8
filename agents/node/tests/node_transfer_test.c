// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Directed scenarios for the safety rules of joining and leaving. Most have one replica class, so
 * that neither a lease nor another replica hides a mistake.
 */
#include <common/tests/script_rig.h>

#define ITEMS 52
/* In the part that a joining node gets. */
#define KEY   "z"
#define SENT  "o!"

static void one_owner(void)
{
	assert_false(serves(0, 0, KEY) && serves(1, 0, KEY));
}

static void start_one_class(uint32_t n)
{
	char key[32], value[32];

	script.g->replicas = 1;
	start(n);
	for (uint32_t i = 0; i < ITEMS; i++) {
		key_name(key, sizeof(key), i);
		snprintf(value, sizeof(value), "value-%u", i);
		put(0, key, value);
	}
	pass(ENV_SEC);
	script.invariant = one_owner;
}

/* Node 1 has copied its part, in several chunks, and its commit request is delayed. */
static void join_until_commit(void)
{
	start_one_class(1);
	delay(ALL, ALL, WIRE_RING_COMMIT);
	boot(script.g, 1);
	WAIT_UNTIL(script.delayed);
	heal();
}

static void test_join_moves_all_items(void **state)
{
	join_until_commit();
	WAIT_UNTIL(serves(1, 0, KEY));
	pass(ENV_SEC);
	check_all(script.g, 0, ITEMS);
}

static void test_write_during_join_is_kept(void **state)
{
	struct asked write;

	join_until_commit();
	op_start(&write, 0, DHT_PUT, KEY, "acknowledged");
	pass(100 * ENV_MS);
	deliver_delayed();
	WAIT_UNTIL(write.done && serves(1, 0, KEY));
	assert_int_equal(write.op.status, 0);
	assert_reads(1, KEY, "acknowledged");
}

/* The source refuses the write until the commit, and then names the new owner. */
static void test_write_follows_the_commit_soon(void **state)
{
	struct asked write;

	join_until_commit();
	op_start(&write, 0, DHT_PUT, KEY, "acknowledged");
	pass(10 * ENV_MS);
	assert_false(write.done);
	deliver_delayed();
	pass(55 * ENV_MS);
	assert_true(write.done && !write.op.status);
}

static uint64_t items_sent(void)
{
	return ring_counters(node_ring(node_at(0)))->items_sent;
}

/* Pass the delayed requests to the source one at a time, until it sends items. */
static void next_chunk(void)
{
	for (uint64_t sent = items_sent(); sent == items_sent();) {
		struct letter *l;

		WAIT_UNTIL(script.delayed);
		l = script.delayed;
		script.delayed = l->next;
		receive(script.g, l);
		free(l);
	}
}

/* The keys that start with SENT have been sent, and the next requests are delayed. */
static void join_until_copying(void)
{
	start_one_class(1);
	delay(ALL, ALL, WIRE_RING_PULL);
	boot(script.g, 1);
	for (int chunk = 0; chunk < 3; chunk++)
		next_chunk();
	assert_true(view_of(0).moving);
}

static void join_finish(void)
{
	heal();
	deliver_delayed();
	WAIT_UNTIL(serves(1, 0, KEY));
}

/* The only replica takes writes during the copy, to keys that were sent already and to others. */
static void test_writes_during_copy(void **state)
{
	join_until_copying();
	for (char key[] = "a!"; key[0] <= 'z'; key[0]++)
		put(0, key, "during");
	join_finish();
	for (char key[] = "a!"; key[0] <= 'z'; key[0]++)
		assert_reads(1, key, "during");
	assert_int_equal(ring_counters(node_ring(node_at(0)))->transfers_aborted, 0);
}

/* Write 50 KiB to each of @n keys that have been sent. */
static void put_long(uint32_t n)
{
	static char value[50 * 1024 + 1];
	char key[16];

	memset(value, 'v', sizeof(value) - 1);
	for (uint32_t i = 0; i < n; i++) {
		snprintf(key, sizeof(key), SENT "%u", i);
		put(0, key, value);
	}
}

static void test_changed_key_is_sent_once(void **state)
{
	join_until_copying();
	for (int i = 0; i < 50; i++)
		put(0, SENT, i % 2 ? "odd" : "even");
	join_finish();
	assert_reads(1, SENT, "odd");
	assert_int_equal(items_sent(), ITEMS / 2 + 1);
}

/* Few keys with long values are worth a chunk before the range is frozen. */
static void test_write_while_change_is_sent(void **state)
{
	uint64_t sent;

	join_until_copying();
	put(0, SENT, "first");
	put_long(12);
	sent = items_sent();
	next_chunk();
	assert_int_equal(items_sent(), sent + 1);
	put(0, SENT, "second");
	join_finish();
	assert_reads(1, SENT, "second");
}

/* The same keys change faster than they are sent, so the log neither empties nor grows. */
static void test_transfer_outruns_writers(void **state)
{
	uint64_t most = 0;

	join_until_copying();
	put_long(90);
	for (uint32_t chunk = 0; chunk < 12 && most < 2; chunk++) {
		uint64_t sent = items_sent();

		next_chunk();
		most = items_sent() - sent;
		put_long(12);
	}
	/* Only a page has several items. */
	assert_true(most > 1);
	join_finish();
	assert_int_equal(ring_counters(node_ring(node_at(0)))->transfers_aborted, 0);
}

static void test_source_crashes_before_grant_is_durable(void **state)
{
	join_until_commit();
	script.stalled = NODE(0);
	deliver_delayed();
	pass(100 * ENV_MS);
	restart(0);
	WAIT_UNTIL(serves(0, 0, KEY));
	WAIT_UNTIL(serves(1, 0, KEY));
}

/* The new owner knows the epochs that the source has recorded before it talks to any other class. */
static void test_epochs_move_with_keys(void **state)
{
	struct ring_epochs known, given;

	start(3);
	ring_epochs(node_ring(node_at(0)), bytes_str(KEY), &known);
	drop(NODE(3), ALL, WIRE_RING_RENEW);
	drop(ALL, NODE(3), WIRE_RING_RENEW);
	boot(script.g, 3);
	WAIT_UNTIL(view_of(3).state == RING_OWNER);
	ring_epochs(node_ring(node_at(3)), bytes_str(KEY), &given);
	for (uint32_t c = 0; c < 3; c++) {
		assert_int_not_equal(known.v[c], 0);
		assert_int_equal(given.v[c], known.v[c]);
	}
}

/* Node 1 leaves while the first message of a kind is lost; its disk is removed when it has left. */
static void leave_losing(uint32_t kind)
{
	start_one_class(2);
	drop(ALL, ALL, kind);
	assert_int_equal(node_leave(node_at(1)), 0);
	WAIT_UNTIL(script.caught || node_has_left(node_at(1)));
	heal();
	WAIT_UNTIL(node_has_left(node_at(1)));
	crash(script.g, 1, 0);
	check_all(script.g, 0, ITEMS);
}

static void test_leave_with_lost_commit(void **state)
{
	leave_losing(WIRE_RING_COMMIT);
}

static void test_leave_with_lost_grant(void **state)
{
	leave_losing(WIRE_RING_GRANT);
}

/* Node 1 has handed its arc over, and goes down before it hears the acknowledgement. Return: the target. */
static uint32_t leave_unacknowledged(void)
{
	char key[32] = "";
	struct ring_arc arc;

	start_one_class(3);
	arc = view_of(1).arc;
	assert_in_range(ring_key_bytes(&arc.start).len, 1, sizeof(key) - 1);
	memcpy(key, ring_key_bytes(&arc.start).data, ring_key_bytes(&arc.start).len);
	drop(ALL, ALL, WIRE_RING_SETTLE);
	assert_int_equal(node_leave(node_at(1)), 0);
	WAIT_UNTIL(script.caught);
	crash(script.g, 1, STORE_MEM_ALL);
	heal();
	pass(40 * ENV_SEC);
	return serves(0, 0, key) ? 0 : 2;
}

static void test_target_leaves_without_its_source(void **state)
{
	uint32_t target = leave_unacknowledged();

	assert_int_equal(node_leave(node_at(target)), 0);
	WAIT_UNTIL(node_has_left(node_at(target)));
	crash(script.g, target, 0);
	boot(script.g, 1);
	WAIT_UNTIL(view_of(1).state == RING_OWNER);
	check_all(script.g, 1, ITEMS);
}

static void test_source_returns_late(void **state)
{
	leave_unacknowledged();
	boot(script.g, 1);
	WAIT_UNTIL(view_of(1).state == RING_OWNER);
	check_all(script.g, 1, ITEMS);
}

/* The target reports the range as its own for longer than the source waits, and then loses that. */
static void test_target_crashes_after_reminder(void **state)
{
	start_one_class(2);
	delay(ALL, ALL, WIRE_RING_GRANT);
	assert_int_equal(node_leave(node_at(1)), 0);
	WAIT_UNTIL(script.delayed);
	script.stalled = NODE(0);
	heal();
	deliver_delayed();
	pass(20 * ENV_SEC);
	assert_false(node_has_left(node_at(1)));
	script.stalled = 0;
	restart(0);
	WAIT_UNTIL(node_has_left(node_at(1)));
	check_all(script.g, 0, ITEMS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_join_moves_all_items),
		SCENARIO(test_write_during_join_is_kept),
		SCENARIO(test_write_follows_the_commit_soon),
		SCENARIO(test_writes_during_copy),
		SCENARIO(test_changed_key_is_sent_once),
		SCENARIO(test_write_while_change_is_sent),
		SCENARIO(test_transfer_outruns_writers),
		SCENARIO(test_source_crashes_before_grant_is_durable),
		SCENARIO(test_epochs_move_with_keys),
		SCENARIO(test_leave_with_lost_commit),
		SCENARIO(test_leave_with_lost_grant),
		SCENARIO(test_target_leaves_without_its_source),
		SCENARIO(test_source_returns_late),
		SCENARIO(test_target_crashes_after_reminder),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
