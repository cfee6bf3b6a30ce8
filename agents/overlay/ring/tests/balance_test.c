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
	ring->pred = peer(1, "");
	ring->has_pred = true;
	ring->balance.pred = (struct ring_load){ .id = ring->pred.id, .known = true };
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

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_offers_items, setup, teardown),
		cmocka_unit_test_setup_teardown(test_no_offer_after_read_error, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
