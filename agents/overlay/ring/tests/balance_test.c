// SPDX-License-Identifier: GPL-2.0-or-later
/* A busy node with an idle neighbour decides whether to move their border. */
#include <errno.h>

#include "ring_fixture.h"

static const struct store_ops *disk_ops;

static int scan_fails_once(struct store *store, struct bytes from, struct bytes to,
			   store_visit_fn visit, void *ctx)
{
	store->ops = disk_ops;
	return -EIO;
}

static void make_unbalanced(void)
{
	store_profiles();
	arc_set("m", "z");
	ring->items = ring_arc_count(ring);
	ring->map_ver = lease_for(2, "m", "z")->map_ver;
	ring->cfg.balance_min = 1;
	ring->cfg.balance_load = 1;
	ring->near.pred = peer(1, "");
	ring->near.has_pred = true;
	ring->balance.pred = (struct ring_load){ .id = ring->near.pred.id, .known = true };
	ring_requested(ring, bytes_str("user/0090/profile"));
	ring->demand.rate = 120;
	ring->demand.known = true;
}

static void test_offers_items(void **state)
{
	make_unbalanced();
	ring_balance_tick(ring);
	assert_true(ring->give.active);
}

static void test_no_offer_after_read_error(void **state)
{
	static struct store_ops failing;

	make_unbalanced();
	disk_ops = ring->store->ops;
	failing = *disk_ops;
	failing.scan = scan_fails_once;
	ring->store->ops = &failing;
	ring_balance_tick(ring);
	assert_int_equal(ring->state, RING_FAILED);
	assert_false(ring->give.active);
}

/* Both neighbours have as many items as this node, and no requests. */
static int setup_even(void **state)
{
	int err = setup(state);

	env.now = 0;
	make_unbalanced();
	ring->lease.held.v[0].until_ns = UINT64_MAX;
	ring->balance.pred.size = ring->items;
	ring->near.succ[ring->near.succ_n++] = peer(1, "z");
	ring->balance.succ = ring->balance.pred;
	ring->balance.succ.id = ring->near.succ[0].id;
	return err;
}

/* Serve @rate requests a second to @n keys from number @first on. */
static void serve(uint32_t seconds, uint32_t rate, uint32_t first, uint32_t n)
{
	char key[32];

	for (uint32_t tick = 0; tick < 2 * seconds; tick++) {
		for (uint32_t i = 0; i < rate / 2; i++) {
			snprintf(key, sizeof(key), "user/%04u/profile", first + i % n);
			ring_requested(ring, bytes_str(key));
		}
		env.now += ENV_SEC / 2;
		ring_demand_tick(ring);
		ring_balance_tick(ring);
	}
}

/* Otherwise a neighbour whose arc has just changed would seem busier under the same load. */
static void test_rate_ignores_idle_past(void **state)
{
	serve(50, 0, 0, 1);
	serve(10, 1000, 0, 100);
	assert_in_range(ring_balance_rate(ring), 900, 1000);
}

static void test_only_lasting_load_moves_keys(void **state)
{
	for (int burst = 0; burst < 10; burst++) {
		serve(20, 0, 0, 1);
		serve(2, 400, 0, 100);
	}
	assert_false(ring->give.active);
	serve(20, 400, 0, 100);
	assert_true(ring->give.active);
}

static void test_hot_key_moves_nothing(void **state)
{
	serve(120, 1000, 50, 1);
	assert_false(ring->give.active);
}

/* The successor is lighter, but too many idle keys lie between it and the load. */
static void test_load_goes_to_nearer_neighbour(void **state)
{
	ring->balance.pred.size++;
	ring->balance.pred.requests = 110;
	serve(20, 200, 0, 20);
	assert_true(ring->give.active);
	assert_true(xos_id_eq(&ring->give.t.peer.id, &ring->near.pred.id));
}

static void test_shed_load_is_reported_for_a_while(void **state)
{
	serve(20, 1000, 0, 100);
	serve(240, 0, 0, 1);
	assert_in_range(ring_balance_rate(ring), 150, 250);
	serve(120, 0, 0, 1);
	assert_int_equal(ring_balance_rate(ring), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_offers_items, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_offer_after_read_error, setup, teardown),
		cmocka_unit_test_setup_teardown(test_rate_ignores_idle_past, setup_even, teardown),
		cmocka_unit_test_setup_teardown(test_only_lasting_load_moves_keys, setup_even,
						teardown),
		cmocka_unit_test_setup_teardown(test_hot_key_moves_nothing, setup_even, teardown),
		cmocka_unit_test_setup_teardown(test_load_goes_to_nearer_neighbour, setup_even,
						teardown),
		cmocka_unit_test_setup_teardown(test_shed_load_is_reported_for_a_while, setup_even,
						teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
