// SPDX-License-Identifier: GPL-2.0-or-later
/* When the feature level rises, that it lasts, and whom it excludes. */
#include <common/tests/script_rig.h>

#include <overlay/ring/members/level.h>
#include <overlay/ring/reconfigure/reconfigure.h>

#define OLD	  FEATURE_LEVEL_MIN
#define NEW	  FEATURE_LEVEL_MAX
#define SPREAD_NS (10 * ENV_SEC)

static struct ring *ring_at(uint32_t i)
{
	return node_ring(node_at(i));
}

static void upgrade(uint32_t nodes, bool all_listed)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (nodes & NODE(i) && script.g->peer[i].node)
			level_input_set(ring_at(i), (struct level_input){ NEW, all_listed });
	}
	pass(SPREAD_NS);
}

static uint8_t level_at(uint32_t i)
{
	return feature_level(&script.g->peer[i].env);
}

static void assert_level(uint8_t level)
{
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		if (script.g->peer[i].node)
			assert_int_equal(level_at(i), level);
	}
}

static void on_stored(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

/* @level: 0 removes it. */
static void level_write(uint32_t i, uint8_t level)
{
	const struct store_op op = { .key = bytes_str("r/level"),
				     .value = bytes_of(&level, 1),
				     .del = !level };
	struct store_ticket ticket = { .done = on_stored };

	assert_int_equal(store_submit(store_mem_store(script.g->peer[i].disk), &op, 1, &ticket), 0);
	pass(ENV_SEC);
}

/* Start a grid on the data of an earlier release, which has stored @level. */
static void start_stored(uint32_t n, uint8_t level)
{
	start(n);
	for (uint32_t i = 0; i < n; i++)
		level_write(i, level);
	for (uint32_t i = 0; i < n; i++)
		crash(script.g, i, 0);
	for (uint32_t i = 0; i < n; i++)
		boot(script.g, i);
	pass(2 * SPREAD_NS);
}

static void test_new_grid_starts_at_the_newest(void **state)
{
	boot(script.g, 0);
	WAIT_UNTIL(view_of(0).state == RING_OWNER);
	assert_level(NEW);
	boot(script.g, 1);
	WAIT_UNTIL(script.g->peer[1].env.feature_level);
	assert_level(NEW);
	restart(0);
	assert_level(NEW);
}

static void test_stopped_grid_of_any_release_rises(void **state)
{
	start_stored(3, 0);
	assert_level(OLD);
	upgrade(ALL, true);
	assert_level(NEW);
}

static void test_rises_with_the_last_member(void **state)
{
	uint64_t epoch[3];

	start_stored(3, OLD);
	upgrade(NODE(0) | NODE(1), true);
	assert_level(OLD);
	for (uint32_t i = 0; i < 3; i++)
		epoch[i] = view_of(i).arc.epoch;
	upgrade(NODE(2), true);
	assert_level(NEW);
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(reconfigure_record(ring_at(i))->generation, 0);
		assert_int_equal(view_of(i).arc.epoch, epoch[i]);
		assert_true(node_serving(node_at(i)));
	}
}

static void test_down_member_counts_until_removed(void **state)
{
	struct xos_id id;

	start_stored(3, OLD);
	pass(SPREAD_NS);
	id = *node_id(node_at(2));
	crash(script.g, 2, 0);
	upgrade(ALL, true);
	assert_int_equal(members_by_id(ring_at(0), &id)->state, MEMBER_DOWN);
	assert_level(OLD);
	members_retire(ring_at(0), &id);
	pass(SPREAD_NS);
	assert_level(NEW);
}

static void test_unlisted_member_counts(void **state)
{
	start_stored(3, OLD);
	upgrade(ALL, false);
	assert_level(OLD);
	upgrade(NODE(1), true);
	assert_level(NEW);
}

/* After their restart, the tables of nodes 0 and 1 have only these two. */
static void test_minority_does_not_raise(void **state)
{
	script.g->replicas = 5;
	start_stored(5, OLD);
	for (uint32_t i = 0; i < 5; i++)
		crash(script.g, i, 0);
	boot(script.g, 0);
	boot(script.g, 1);
	upgrade(ALL, true);
	pass(SPREAD_NS);
	assert_true(members_ready(ring_at(0)));
	assert_level(OLD);
}

static void test_never_falls(void **state)
{
	start_stored(3, OLD);
	script.stalled = NODE(1);
	upgrade(ALL, true);
	assert_int_equal(level_at(0), NEW);
	assert_int_equal(level_at(1), OLD);
	restart(1);
	pass(SPREAD_NS);
	for (uint32_t i = 0; i < 3; i++) {
		script.g->peer[i].env.feature_level = 0;
		restart(i);
		level_input_set(ring_at(i), (struct level_input){ OLD, true });
	}
	assert_level(NEW);
	pass(SPREAD_NS);
	assert_level(NEW);
}

static void node_4_is_client(struct node_config *cfg, uint32_t i)
{
	cfg->client = i == 4;
}

static void test_new_nodes_learn_it(void **state)
{
	script.g->configure = node_4_is_client;
	start_stored(3, OLD);
	boot(script.g, 3);
	boot(script.g, 4);
	pass(SPREAD_NS);
	assert_level(OLD);
	upgrade(ALL, true);
	pass(SPREAD_NS);
	assert_level(NEW);
}

/* The members run the previous release, and their grid has not reached its level. */
static void answers_lower(const struct letter *l)
{
	struct wire_ring_describe_answer a;

	if (l->to < 3 || wire_ring_describe_answer_decode(letter_bytes(l), &a) || !a.has_level)
		return;
	a.level = OLD - 1;
	letter_rewrite(l, &wire_ring_describe_answer_msg, &a);
}

static void test_new_nodes_wait_for_the_oldest_level(void **state)
{
	script.g->configure = node_4_is_client;
	start_stored(3, OLD);
	script.tap = answers_lower;
	boot(script.g, 3);
	boot(script.g, 4);
	pass(SPREAD_NS);
	for (uint32_t i = 3; i < 5; i++) {
		assert_int_equal(view_of(i).state, RING_SEEKING);
		assert_int_equal(view_of(i).obstacle, RING_OBSTACLE_LEVEL);
	}
	script.tap = NULL;
	WAIT_UNTIL(node_serving(node_at(3)) && view_of(4).state == RING_LEFT);
}

/* The founder loses its disk, and founds a second grid before it hears of the first. */
static void test_second_founder_discards_its_level(void **state)
{
	struct store_mem_config config = { .wakeup = on_wakeup, .ctx = &script.g->peer[0] };

	start_stored(3, OLD);
	crash(script.g, 0, 0);
	store_mem_destroy(script.g->peer[0].disk);
	script.g->peer[0].disk = store_mem_create(&config);
	drop(ALL, NODE(0), ANY);
	boot(script.g, 0);
	WAIT_UNTIL(level_at(0) == NEW);
	heal();
	WAIT_UNTIL(ring_grid(ring_at(0)) == ring_grid(ring_at(1)));
	pass(SPREAD_NS);
	restart(0);
	pass(SPREAD_NS);
	assert_level(OLD);
}

/* Nodes 2 and 3 run the previous release. */
static void level_lower(const struct letter *l)
{
	struct wire_ring_renew renew;
	struct wire_ring_join join;
	struct letter *lowered = NULL;

	if (l->from >= 2 && !wire_ring_renew_decode(letter_bytes(l), &renew)) {
		renew.level = OLD;
		lowered = letter_encode(l, &wire_ring_renew_msg, 0, &renew);
	} else if (l->from >= 2 && !wire_ring_join_decode(letter_bytes(l), &join)) {
		join.level = OLD;
		lowered = letter_encode(l, &wire_ring_join_msg, 0, &join);
	}
	if (!lowered)
		return;
	lowered->next = l->next;
	memcpy((void *)(uintptr_t)l, lowered, sizeof(*l) + lowered->len);
	free(lowered);
}

static void test_older_release_gets_no_lease_and_no_arc(void **state)
{
	start_stored(3, OLD);
	script.tap = level_lower;
	pass(SPREAD_NS);
	assert_true(node_serving(node_at(2)));
	upgrade(ALL, true);
	assert_false(node_serving(node_at(2)));
	put(0, "k", "value");
	crash(script.g, 2, 0);
	boot(script.g, 3);
	pass(3 * SPREAD_NS);
	assert_int_not_equal(view_of(3).state, RING_OWNER);
	script.tap = NULL;
	WAIT_UNTIL(node_serving(node_at(3)));
}

static void test_level_of_a_later_release_is_refused(void **state)
{
	start(3);
	level_write(0, NEW + 1);
	assert_int_equal(level_load(ring_at(0)), -EPROTO);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_new_grid_starts_at_the_newest),
		SCENARIO(test_stopped_grid_of_any_release_rises),
		SCENARIO(test_new_nodes_wait_for_the_oldest_level),
		SCENARIO(test_rises_with_the_last_member),
		SCENARIO(test_down_member_counts_until_removed),
		SCENARIO(test_unlisted_member_counts),
		SCENARIO(test_minority_does_not_raise),
		SCENARIO(test_never_falls),
		SCENARIO(test_new_nodes_learn_it),
		SCENARIO(test_second_founder_discards_its_level),
		SCENARIO(test_older_release_gets_no_lease_and_no_arc),
		SCENARIO(test_level_of_a_later_release_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
