// SPDX-License-Identifier: GPL-2.0-or-later
/* A returning node transfers only what has changed (Documentation/design/copy.rst). */
#include "copy_rig.h"

#define KEYS	  3000
#define VALUE_LEN 100
#define NEWER	  100000

/* The node that goes down, its arc, and the node that takes that over. */
static uint32_t away, heir;
static struct ring_arc former;

static const char *key(uint32_t n)
{
	return key_of(n, KEYS);
}

static void go_down(uint32_t i)
{
	away = i;
	former = view_of(i).arc;
	crash(script.g, i, 0);
}

static bool heir_has_class(void)
{
	return serves(heir, former.class, "a") && serves(heir, former.class, "zz");
}

/* The only class with two nodes loses its @first or its last. */
static void lose_arc(bool first)
{
	uint32_t low = 0;

	copy_start(4);
	plant_all(KEYS, VALUE_LEN);
	while (class_of(low) != class_of(3))
		low++;
	heir = first ? 3 : low;
	go_down(first ? low : 3);
	WAIT_UNTIL(heir_has_class());
	pass(5 * ENV_SEC);
}

static void change_one_percent(void)
{
	for (uint32_t n = 99; n < KEYS; n += 100)
		plant(ALL, key(n), NEWER, VALUE_LEN);
}

static void come_back(void)
{
	boot(script.g, away);
	far_set((struct far_link){ .node = away });
}

static void assert_cheap_return(void)
{
	assert_exact_copy(away);
	assert_int_equal(class_of(away), former.class);
	assert_in_range(copy_counters(ring_at(away))->received_bytes, 1,
			node_items(node_at(away)) * VALUE_LEN * 12 / 100);
}

static void returns(bool first)
{
	lose_arc(first);
	change_one_percent();
	come_back();
	assert_cheap_return();
	settle(script.g, 4);
	assert_true(ring_arc_same(ring_arc(ring_at(away)), &former));
}

static void test_return_transfers_changes(void **state)
{
	returns(false);
}

static void test_first_arc_returns(void **state)
{
	returns(true);
}

static void test_basis_survives_restart(void **state)
{
	lose_arc(false);
	change_one_percent();
	drop(ALL, ALL, WIRE_RING_JOIN);
	come_back();
	WAIT_UNTIL(script.caught);
	pass(2 * ENV_SEC);
	restart(away);
	pass(5 * ENV_SEC);
	assert_false(serves(away, former.class, key(KEYS - 1)));
	heal();
	assert_cheap_return();
}

/* The other classes have a boundary within the arc, and report its loss in two steps. */
static void test_arc_is_lost_in_steps(void **state)
{
	copy_start(5);
	for (uint32_t n = 0; n < KEYS * 2 / 3; n++)
		plant(ALL, key(n), 1 + n, VALUE_LEN);
	boot(script.g, 5);
	settle(script.g, 6);
	for (heir = 0; class_of(heir) != class_of(5);)
		heir++;
	go_down(5);
	WAIT_UNTIL(heir_has_class());
	pass(5 * ENV_SEC);
	come_back();
	WAIT_UNTIL(ring_counters(ring_at(away))->passed);
	assert_int_equal(view_of(away).state, RING_OWNER);
	drop(NODE(away), ALL, WIRE_RING_RENEW);
	pass(2 * ENV_SEC);
	restart(away);
	pass(ENV_SEC);
	heal();
	assert_cheap_return();
	assert_true(ring_arc_same(ring_arc(ring_at(away)), &former));
}

/* Node 3 rebuilds the class of node 2. */
static void lose_class(void)
{
	heir = 3;
	go_down(2);
	boot(script.g, heir);
	WAIT_UNTIL(heir_has_class());
}

static void start_three(void)
{
	copy_start(3);
	plant_all(KEYS, VALUE_LEN);
}

static void test_return_to_rebuilt_class(void **state)
{
	start_three();
	lose_class();
	change_one_percent();
	come_back();
	assert_cheap_return();
	assert_int_equal(zones_total(ring_at(away)->store, ZONE_ANY), KEYS);
	WAIT_UNTIL(zones_total(ring_at(away)->store, ZONE_ANY) == node_items(node_at(away)));
}

/* The rest of the former range comes back later, and slowly. */
static void test_basis_outlasts_transfer(void **state)
{
	start_three();
	lose_class();
	change_one_percent();
	come_back();
	assert_exact_copy(away);
	pass(50 * ENV_SEC);
	drop(ALL, ALL, WIRE_RING_GRANT);
	assert_int_equal(node_leave(node_at(heir)), 0);
	WAIT_UNTIL(script.caught);
	pass(15 * ENV_SEC);
	heal();
	WAIT_UNTIL(serves(away, former.class, "a"));
	assert_cheap_return();
}

/* More than one batch in a row, and the last key. */
static void collect_many(void)
{
	for (uint32_t n = KEYS - 1300; n < KEYS - 100; n++)
		plant_record(ALL, key(n), NULL);
	plant_record(ALL, key(KEYS - 1), NULL);
}

static void test_collected_keys_stay_deleted(void **state)
{
	lose_arc(false);
	collect_many();
	come_back();
	assert_exact_copy(away);
}

/* The same record under a neighbouring key, which is in the same run for one of the two. */
static void test_renamed_key(void **state)
{
	char name[32];

	lose_arc(false);
	for (uint32_t n = KEYS - 42; n < KEYS; n += 21) {
		snprintf(name, sizeof(name), "%s+", key(n));
		plant_record(ALL, key(n), NULL);
		plant(ALL, name, 1 + n, VALUE_LEN);
	}
	come_back();
	assert_exact_copy(away);
}

static void return_until_ranges_requested(void)
{
	come_back();
	WAIT_UNTIL(copy_counters(ring_at(away))->ranges_fetched);
}

static void test_lost_ranges(void **state)
{
	lose_arc(false);
	change_one_percent();
	return_until_ranges_requested();
	drop(ALL, ALL, WIRE_RING_CHUNK);
	pass(100 * ENV_MS);
	heal();
	assert_exact_copy(away);
	assert_true(copy_counters(ring_at(away))->rewinds);
}

/* A range outgrows a page between its digest and its request. */
static void test_range_grows(void **state)
{
	char name[32];

	lose_arc(false);
	plant(ALL, key(KEYS / 2 + 1), NEWER, VALUE_LEN);
	return_until_ranges_requested();
	for (uint32_t i = 0; i < 4; i++) {
		snprintf(name, sizeof(name), "%s+%u", key(KEYS / 2), i);
		plant(ALL, name, NEWER, 60000);
	}
	assert_exact_copy(away);
}

/* The heir fails too. With @collected it has taken part in a collection. */
static void lose_heir(bool collected)
{
	struct ring_horizon horizon = { 0 };

	horizon.epoch[former.class] = view_of(heir).arc.epoch;
	for (uint32_t i = 0; collected && i < 2; i++)
		assert_int_equal(ring_horizon_raise(ring_at(i), &horizon), 0);
	crash(script.g, heir, 0);
	pass(5 * ENV_SEC);
}

static void takes_arc_back(bool collected)
{
	start_three();
	lose_class();
	lose_heir(collected);
	change_one_percent();
	if (collected)
		plant_record(ALL, key(7), NULL);
	come_back();
	assert_cheap_return();
}

static void test_owner_takes_arc_back(void **state)
{
	takes_arc_back(false);
}

static void test_outdated_owner_takes_arc_back(void **state)
{
	takes_arc_back(true);
}

/* The vote of an outdated owner is void, so it must be copied as that of the other classes. */
static void test_equal_vote_is_not_kept(void **state)
{
	struct wire_dht_vote vote = { NEWER, 1, .state = WIRE_DHT_VOTE_STATE_PREPARED };
	struct wire_dht_stored record = { 1, 1, .votes = { .v = &vote, .n = 1 } };
	size_t pos = 0;

	start_three();
	drop(ALL, ALL, WIRE_TXN_ASK);
	plant_record(NODE(2), "vote", &record);
	lose_class();
	lose_heir(true);
	come_back();
	WAIT_UNTIL(ring_at(away)->claim.emptied);
	plant_record(NODE(0) | NODE(1), "vote", &record);
	WAIT_UNTIL(ring_at(away)->claim.phase == CLAIM_SAVE);
	record = record_at(away, "vote");
	assert_true(wire_dht_vote_list_next(&record.votes, &pos, &vote));
	assert_int_equal(vote.state, WIRE_DHT_VOTE_STATE_HELD);
}

/* Only the second source has a write, and the leader is the slower one. */
static void test_second_source_waits(void **state)
{
	const struct ring_claim *claim;
	uint32_t leader;

	start_three();
	lose_class();
	lose_heir(true);
	come_back();
	claim = &ring_at(away)->claim;
	WAIT_UNTIL(claim->emptied && claim->cover.leader);
	leader = claim->cover.leader->class == class_of(1);
	plant(NODE(!leader), key(KEYS - 1), NEWER, VALUE_LEN);
	drop(NODE(leader), ALL, WIRE_RING_FETCH_ANSWER);
	pass(500 * ENV_MS);
	heal();
	WAIT_UNTIL(node_serving(node_at(away)));
	assert_int_equal(record_at(away, key(KEYS - 1)).counter, NEWER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_return_transfers_changes),
		SCENARIO(test_first_arc_returns),
		SCENARIO(test_basis_survives_restart),
		SCENARIO(test_arc_is_lost_in_steps),
		SCENARIO(test_return_to_rebuilt_class),
		SCENARIO(test_basis_outlasts_transfer),
		SCENARIO(test_collected_keys_stay_deleted),
		SCENARIO(test_renamed_key),
		SCENARIO(test_lost_ranges),
		SCENARIO(test_range_grows),
		SCENARIO(test_owner_takes_arc_back),
		SCENARIO(test_outdated_owner_takes_arc_back),
		SCENARIO(test_equal_vote_is_not_kept),
		SCENARIO(test_second_source_waits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
