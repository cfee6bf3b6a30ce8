// SPDX-License-Identifier: GPL-2.0-or-later
/* One wrong wall clock among whole nodes. */
#include <common/tests/node_rig.h>

#include <errno.h>

#define HOUR_S	  3600
/* Where the right clocks begin, so that there is a past to set a clock back to. */
#define EPOCH_S	  1800000000LL
/* Longer than two rounds of reports. */
#define NOTICE_NS (5 * ENV_SEC)

static void clock_set(struct grid *g, uint32_t i, int64_t ahead_s)
{
	g->peer[i].ahead_ns = (uint64_t)(EPOCH_S + ahead_s) * ENV_SEC;
}

static struct grid *grid_of(uint32_t nodes, uint8_t replicas)
{
	struct grid *g = grid_new(nodes * 10 + replicas);

	g->replicas = replicas;
	for (uint32_t i = 0; i < NODES_MAX; i++)
		clock_set(g, i, 0);
	boot_settled(g, nodes);
	run(g, NOTICE_NS);
	return g;
}

static struct witness_view view_of(struct grid *g, uint32_t i)
{
	struct witness_view v;

	witness_view_get(node_witness(g->peer[i].node), &v);
	return v;
}

/* By how many seconds the time that the node uses is ahead. */
static int64_t error_s(struct grid *g, uint32_t i)
{
	int64_t right_us = EPOCH_S * 1000000 + (int64_t)(g->now_ns / 1000);

	return ((int64_t)txn_now(node_txns(g->peer[i].node)) - right_us) / 1000000;
}

static int put(struct grid *g, uint32_t i)
{
	return ask(g, i, DHT_PUT, "k", "v").op.status;
}

/* At no moment may a node that coordinates use a wrong time. */
static void run_checked(struct grid *g, uint64_t ns)
{
	for (uint64_t end = g->now_ns + ns; g->now_ns < end; step(g)) {
		for (uint32_t i = 0; i < NODES_MAX; i++) {
			const struct ring *ring = g->peer[i].node ? node_ring(g->peer[i].node) :
								    NULL;

			if (ring && ring_complete(ring) && !ring_time_status(ring))
				assert_int_equal(error_s(g, i), 0);
		}
	}
}

static void assert_named(struct grid *g, uint32_t at, const char *machine, int64_t ahead_s)
{
	struct witness_view v = view_of(g, at);

	assert_int_equal(v.clock, RING_CLOCK_OK);
	assert_int_equal(v.clocks_n, 1);
	assert_string_equal(v.clocks[0].place.machine, machine);
	assert_true(llabs(v.clocks[0].ahead_us - ahead_s * 1000000) < 1000000);
}

static void assert_wrong_then_correct(struct grid *g, uint32_t wrong, int64_t ahead_s)
{
	const char machine[] = { 'm', (char)('0' + wrong), 0 };
	uint32_t right = !wrong;

	run_checked(g, NOTICE_NS);
	assert_int_equal(view_of(g, wrong).clock, RING_CLOCK_WRONG);
	assert_int_equal(put(g, wrong), -ETIME);
	assert_int_equal(put(g, right), 0);
	assert_named(g, right, machine, ahead_s);
	clock_set(g, wrong, 0);
	run_checked(g, NOTICE_NS);
	assert_int_equal(put(g, wrong), 0);
	assert_int_equal(view_of(g, right).clocks_n, 0);
}

static void test_step_while_running(void **state)
{
	for (uint32_t nodes = 2; nodes <= 5; nodes++) {
		struct grid *g = grid_of(nodes, nodes < 3 ? 2 : 3);

		for (int64_t by = -HOUR_S; by <= HOUR_S; by += 2LL * HOUR_S) {
			clock_set(g, 1, by);
			assert_wrong_then_correct(g, 1, by);
		}
		grid_free(g);
	}
}

static bool answers_lost(const struct letter *l)
{
	struct wire_header h;

	return !wire_header_decode(bytes_of(l->data, l->len), &h) && l->to == 0 &&
	       h.type == WIRE_RING_DESCRIBE_ANSWER;
}

/* The node could reach a quorum before it has any sample of another clock. */
static void test_wrong_at_start(void **state)
{
	struct grid *g = grid_of(3, 3);

	for (int64_t by = -HOUR_S; by <= HOUR_S; by += 2LL * HOUR_S) {
		crash(g, 0, 0);
		clock_set(g, 0, by);
		g->lost = answers_lost;
		boot(g, 0);
		run_checked(g, ENV_SEC);
		assert_int_equal(put(g, 0), -EHOSTUNREACH);
		g->lost = NULL;
		assert_wrong_then_correct(g, 0, by);
	}
	grid_free(g);
}

/* No majority, and neither clock has been confirmed since the start. */
static void test_two_nodes_restart(void **state)
{
	struct grid *g = grid_of(2, 2);

	for (int64_t by = -HOUR_S; by <= HOUR_S; by += 2LL * HOUR_S) {
		crash(g, 0, 0);
		crash(g, 1, 0);
		clock_set(g, 1, by);
		boot(g, 0);
		boot(g, 1);
		assert_wrong_then_correct(g, 1, by);
	}
	grid_free(g);
}

static void test_small_skew_uses_majority(void **state)
{
	struct grid *g = grid_of(3, 3);

	clock_set(g, 2, 120);
	run_checked(g, NOTICE_NS);
	assert_int_equal(view_of(g, 2).clock, RING_CLOCK_SKEWED);
	assert_int_equal(put(g, 2), 0);
	assert_int_equal(put(g, 0), 0);
	run_checked(g, NOTICE_NS);
	assert_named(g, 0, "m2", 120);
	grid_free(g);
}

static void test_scattered_clocks_converge(void **state)
{
	struct grid *g = grid_of(3, 3);

	clock_set(g, 0, -100);
	clock_set(g, 1, 10);
	clock_set(g, 2, 100);
	run(g, NOTICE_NS);
	for (uint32_t i = 0; i < 3; i++) {
		assert_in_range(error_s(g, i), 9, 10);
		assert_int_equal(put(g, i), 0);
	}
	grid_free(g);
}

/* Also in a grid of one node, where no other clock can object. */
static void test_all_clocks_step(void **state)
{
	for (uint8_t nodes = 1; nodes <= 3; nodes++) {
		struct grid *g = grid_of(nodes, nodes);

		for (uint32_t i = 0; i < nodes; i++)
			clock_set(g, i, -HOUR_S);
		run(g, NOTICE_NS);
		for (uint32_t i = 0; i < nodes; i++) {
			assert_int_equal(error_s(g, i), -HOUR_S);
			assert_int_equal(put(g, i), 0);
		}
		grid_free(g);
	}
}

static void clocks_set(struct grid *g, int64_t ahead_s)
{
	for (uint32_t i = 0; i < 3; i++) {
		clock_set(g, i, ahead_s);
		run_checked(g, NOTICE_NS);
	}
}

static void test_jump_ahead_is_held(void **state)
{
	struct grid *g = grid_of(3, 3);

	clocks_set(g, 2 * HOUR_S);
	crash(g, 1, 0);
	boot(g, 1);
	run_checked(g, 2 * NOTICE_NS);
	assert_true(view_of(g, 1).held);
	assert_int_equal(put(g, 1), 0);
	clocks_set(g, 0);
	assert_false(view_of(g, 1).held);
	/* A jump that lasts is a correction. */
	clocks_set(g, HOUR_S);
	run(g, RING_CLOCK_HOLD_US * 1000);
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(error_s(g, i), HOUR_S);
		assert_int_equal(view_of(g, i).clock, RING_CLOCK_OK);
	}
	grid_free(g);
}

/* A node whose witness is down stays unchecked for longer, and responds to reports meanwhile. */
static void test_restart_keeps_the_hold(void **state)
{
	for (uint64_t offset_ms = 0; offset_ms < 2000; offset_ms += 125) {
		for (int both = 0; both < 2; both++) {
			struct grid *g = grid_of(3, 3);

			clocks_set(g, 2 * HOUR_S);
			crash(g, 2, 0);
			run_checked(g, offset_ms * ENV_MS);
			crash(g, 1, 0);
			boot(g, 1);
			if (both)
				boot(g, 2);
			run_checked(g, 2 * NOTICE_NS);
			assert_true(view_of(g, 0).held && view_of(g, 1).held);
			grid_free(g);
		}
	}
}

/* The only seed of the new node has just restarted. */
static void seed_is_one(struct node_config *cfg, uint32_t i)
{
	cfg->seeds[0] = addr_of(1);
	cfg->seeds_n = i != 1;
}

static void test_new_node_keeps_the_hold(void **state)
{
	struct grid *g = grid_of(3, 3);

	clocks_set(g, 2 * HOUR_S);
	clock_set(g, 3, 2 * HOUR_S);
	crash(g, 1, 0);
	g->configure = seed_is_one;
	boot(g, 3);
	boot(g, 1);
	run(g, 2 * NOTICE_NS);
	for (uint32_t i = 0; i < 4; i++)
		assert_int_equal(error_s(g, i), 0);
	grid_free(g);
}

static void clients_from_one(struct node_config *cfg, uint32_t i)
{
	cfg->client = i > 0;
}

static void test_clients_have_no_vote(void **state)
{
	struct grid *g = grid_of(1, 1);

	g->configure = clients_from_one;
	for (uint32_t i = 1; i < 3; i++) {
		clock_set(g, i, HOUR_S);
		boot(g, i);
	}
	run_checked(g, NOTICE_NS);
	assert_int_equal(put(g, 0), 0);
	assert_int_equal(put(g, 2), -ETIME);
	clock_set(g, 2, 0);
	run_checked(g, NOTICE_NS);
	assert_wrong_then_correct(g, 1, HOUR_S);
	grid_free(g);
}

static bool client_to_others(const struct letter *l)
{
	return l->from == 3 && l->to != 0;
}

/* The client reaches only a member whose own clock is off. */
static void test_client_takes_corrected_time(void **state)
{
	struct grid *g = grid_of(3, 3);

	clock_set(g, 0, 60);
	run(g, NOTICE_NS);
	g->configure = clients_from_one;
	g->lost = client_to_others;
	boot(g, 3);
	run(g, NOTICE_NS);
	assert_int_equal(view_of(g, 3).clock, RING_CLOCK_OK);
	grid_free(g);
}

static void three_on_one_machine(struct node_config *cfg, uint32_t i)
{
	if (i > 2)
		strcpy(cfg->machine, "m2");
}

static void test_one_vote_a_machine(void **state)
{
	struct grid *g = grid_of(3, 3);

	g->configure = three_on_one_machine;
	boot(g, 3);
	boot(g, 4);
	settle(g, 5);
	run(g, NOTICE_NS);
	for (uint32_t i = 2; i < 5; i++)
		clock_set(g, i, HOUR_S);
	run_checked(g, NOTICE_NS);
	for (uint32_t i = 0; i < 5; i++)
		assert_int_equal(put(g, i), i < 2 ? 0 : -ETIME);
	grid_free(g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_step_while_running),
		cmocka_unit_test(test_wrong_at_start),
		cmocka_unit_test(test_two_nodes_restart),
		cmocka_unit_test(test_small_skew_uses_majority),
		cmocka_unit_test(test_scattered_clocks_converge),
		cmocka_unit_test(test_all_clocks_step),
		cmocka_unit_test(test_jump_ahead_is_held),
		cmocka_unit_test(test_restart_keeps_the_hold),
		cmocka_unit_test(test_new_node_keeps_the_hold),
		cmocka_unit_test(test_clients_have_no_vote),
		cmocka_unit_test(test_client_takes_corrected_time),
		cmocka_unit_test(test_one_vote_a_machine),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
