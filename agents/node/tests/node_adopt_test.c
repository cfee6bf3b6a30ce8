// SPDX-License-Identifier: GPL-2.0-or-later
/* Keys whose majority is lost get new owners on request (Documentation/design/recovery.rst). */
#define NODES_MAX 6
#include "takeover_rig.h"

#include <overlay/ring/takeover/adopt.h>

#define KEYS 52

/* Node i and node i + 3 share a class. */
static void start_grid(const char *key)
{
	script.g->configure = machines_share;
	start_current(3);
	fill(script.g, KEYS);
	for (uint32_t i = 3; i < NODES_MAX; i++) {
		boot(script.g, i);
		WAIT_UNTIL(node_serving(node_at(i)));
	}
	nodes_tune(0);
	pass(30 * ENV_SEC);
	put_settled(0, key, "old");
}

/* Stop the owner of @key in the class of node @i. Return: the other node of that class. */
static uint32_t lose_owner(uint32_t i, const char *key, struct ring_arc *arc)
{
	uint32_t owner = ring_arc_has(ring_arc(ring_at(i)), bytes_str(key)) ? i : i + 3;

	*arc = view_of(owner).arc;
	stop(owner);
	return (owner + 3) % NODES_MAX;
}

static void request(uint32_t via, uint32_t by, const struct ring_arc *arc)
{
	const struct wire_ring_arc keys = ring_arc_wire(arc);

	ring_adopt_request(ring_at(via), &(struct env_peer){ *node_id(node_at(by)), addr_of(by) },
			   &keys);
	pass(100 * ENV_MS);
}

static void adopt(uint32_t via, uint32_t by, const struct ring_arc *arc)
{
	for (int i = 0; i < 100 && !ring_at(by)->count.adoptions; i++)
		request(via, by, arc);
	assert_int_equal(ring_at(by)->count.adoptions, 1);
}

static void lose_two_and_adopt(const char *key)
{
	struct ring_arc first, second;
	uint32_t a, b;

	start_grid(key);
	a = lose_owner(0, key, &first);
	b = lose_owner(1, key, &second);
	pass(30 * ENV_SEC);
	assert_int_not_equal(op_run(2, DHT_GET, key, NULL).op.status, 0);
	assert_true(ring_time_us(ring_at(2)) / 1000000 - 25 >=
		    min_u64(ring_at(2)->current_s, ring_at(5)->current_s));
	adopt(2, a, &first);
	WAIT_UNTIL(serves(a, first.class, key));
	assert_true(stores(a, key, "old"));
	/* The other class needs no request. */
	WAIT_UNTIL(serves(b, second.class, key));
	assert_reads(b, key, "old");
	assert_int_equal(op_run(a, DHT_DEL, key, NULL).op.status, 0);
	pass(10 * ENV_SEC);
	check_all(script.g, b, KEYS);
}

static void test_range_with_one_replica(void **state)
{
	lose_two_and_adopt("z");
}

static void test_first_range_with_one_replica(void **state)
{
	lose_two_and_adopt("a");
}

static void test_range_without_replica(void **state)
{
	struct ring_arc arc[3];
	uint32_t left[3];

	start_grid("z");
	put_settled(0, "a", "kept");
	for (uint32_t i = 0; i < 3; i++)
		left[i] = lose_owner(i, "z", &arc[i]);
	pass(30 * ENV_SEC);
	for (uint32_t i = 0; i < 2; i++)
		adopt(left[i], left[i], &arc[i]);
	WAIT_UNTIL(serves(left[2], arc[2].class, "z"));
	assert_int_equal(op_run(left[2], DHT_GET, "z", NULL).op.status, -ENOENT);
	assert_reads(left[2], "a", "kept");
	put(left[0], "z", "new");
}

static void test_running_owner_is_not_replaced(void **state)
{
	start_grid("z");
	for (uint32_t i = 0; i < NODES_MAX; i++) {
		const struct ring_arc arc = view_of((i + 3) % NODES_MAX).arc;

		request(0, i, &arc);
		assert_int_equal(ring_at(i)->count.adoptions, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_range_with_one_replica),
		SCENARIO(test_first_range_with_one_replica),
		SCENARIO(test_range_without_replica),
		SCENARIO(test_running_owner_is_not_replaced),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
