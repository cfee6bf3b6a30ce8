// SPDX-License-Identifier: GPL-2.0-or-later
/* Whole nodes with disks of different sizes. Capacities are given in items. */
#define NODES_MAX 9
#include <common/tests/node_rig.h>

#include <overlay/ring/placement/placement_priv.h>
#include <overlay/ring/space/classes.h>

#define ITEM_BYTES 1000ULL
#define POLL_NS	   (100 * ENV_MS)

#define AWAIT(seconds, condition)                                                        \
	for (uint64_t end_ = g->now_ns + (seconds)*ENV_SEC; !(condition); pass(POLL_NS)) \
	assert_true(g->now_ns < end_)

#define START(replicas, ...) start(replicas, (const uint64_t[NODES_MAX + 1]){ __VA_ARGS__ })

static struct grid *g;

/* With @shared, the nodes use one file system of that capacity. @refused counts writes to full disks. */
static struct disks {
	uint64_t capacity[NODES_MAX];
	bool stalled[NODES_MAX];
	uint64_t shared;
	uint64_t refused;
	uint32_t keys;
	const struct store_ops *plain;
	struct store_ops limited;
} disks;

static struct ring *ring_of(uint32_t i)
{
	return node_ring(g->peer[i].node);
}

static int class_of(uint32_t i)
{
	return g->peer[i].node && ring_arc(ring_of(i)) ? ring_arc(ring_of(i))->class : -1;
}

/* Only those with a value: a full disk also stores records without one. */
static uint64_t items(uint32_t i)
{
	return class_of(i) < 0 ? 0 : zones_data_bytes(ring_of(i)->store) / strlen("k00000v");
}

static uint64_t transfers(uint32_t i)
{
	return ring_counters(ring_of(i))->transfers_given;
}

static uint64_t refusals(uint32_t i)
{
	return placement_counters(ring_of(i))->no_space;
}

static uint64_t total(uint64_t (*of)(uint32_t i))
{
	uint64_t sum = 0;

	for (uint32_t i = 0; i < NODES_MAX; i++)
		sum += g->peer[i].node ? of(i) : 0;
	return sum;
}

static int submit_limited(struct store *store, const struct store_op *ops, uint32_t n,
			  struct store_ticket *ticket)
{
	uint32_t i = 0;

	while (store_mem_store(g->peer[i].disk) != store)
		i++;
	if (ticket->grows && items(i) >= disks.capacity[i]) {
		disks.refused++;
		return -ENOSPC;
	}
	return disks.plain->submit(store, ops, n, ticket);
}

/* Each measurement is up to 2 % too high. */
static void measure(uint32_t i)
{
	uint64_t capacity = disks.shared ? disks.shared - total(items) + items(i) :
					   disks.capacity[i];
	const struct ring_disk disk = {
		.capacity = 1 + capacity * (ITEM_BYTES + rng_below(&g->rng, ITEM_BYTES / 50)),
		.used = items(i) * ITEM_BYTES,
		.full = items(i) >= capacity,
		.stalled = disks.stalled[i],
	};

	ring_disk_set(ring_of(i), &disk);
}

static void pass(uint64_t ns)
{
	for (uint64_t end = g->now_ns + ns; g->now_ns < end; run(g, POLL_NS)) {
		for (uint32_t i = 0; i < NODES_MAX; i++) {
			if (g->peer[i].node)
				measure(i);
		}
	}
}

static void power_on(uint32_t i, uint64_t capacity)
{
	struct store *store;

	disks.capacity[i] = capacity;
	boot(g, i);
	store = store_mem_store(g->peer[i].disk);
	disks.plain = disks.plain ?: store->ops;
	disks.limited = *disks.plain;
	disks.limited.submit = submit_limited;
	store->ops = &disks.limited;
	level_input_set(ring_of(i), (struct level_input){ FEATURE_LEVEL_MAX, true });
	placement_configure(ring_of(i), 20 * ENV_SEC, true);
	measure(i);
	AWAIT(30, class_of(i) >= 0);
}

static bool three_racks;

static void rack_configure(struct node_config *cfg, uint32_t i)
{
	snprintf(cfg->rack, sizeof(cfg->rack), "r%u", i % 3);
}

static void start(uint8_t replicas, const uint64_t *capacity)
{
	uint32_t n = 0;

	disks = (struct disks){ 0 };
	g = grid_new(1);
	g->replicas = replicas;
	g->balance_min = 4;
	g->configure = three_racks ? rack_configure : NULL;
	three_racks = false;
	for (; capacity[n]; n++) {
		power_on(n, capacity[n]);
		pass(ENV_SEC);
	}
	settle(g, n);
	pass(10 * ENV_SEC);
}

/* Ascending keys, 20 a second. */
static void write_keys(uint32_t n)
{
	char key[16];

	while (n--) {
		snprintf(key, sizeof(key), "k%05u", disks.keys++);
		assert_int_equal(ask(g, 0, DHT_PUT, key, "v").op.status, 0);
		pass(n % 2 * POLL_NS);
	}
}

static bool is_replicated(void)
{
	return total(items) == (uint64_t)disks.keys * g->replicas;
}

static void assert_stable(void)
{
	uint64_t before = total(transfers);

	pass(90 * ENV_SEC);
	assert_int_equal(total(transfers), before);
	assert_true(is_replicated());
}

static uint32_t partner_of(uint32_t i)
{
	for (uint32_t k = 0; k < NODES_MAX; k++) {
		if (k != i && class_of(k) == class_of(i))
			return k;
	}
	return i;
}

/* The node at @position in the order of classes and keys. */
static uint32_t node_at(uint32_t position)
{
	return members_at(ring_of(0), position)->peer.addr.ip[15] - 1U;
}

static int teardown(void **state)
{
	grid_free(g);
	return 0;
}

static void test_small_disk_does_not_fill(void **state)
{
	for (uint32_t position = 0; position < 3; position++) {
		uint32_t small;

		if (position)
			grid_free(g);
		START(1, 2000, 2000, 2000);
		small = node_at(position);
		disks.capacity[small] = 200;
		write_keys(840);
		pass(150 * ENV_SEC);
		assert_int_equal(disks.refused, 0);
		assert_in_range(items(small), 32, 48);
		assert_stable();
	}
}

static void test_shared_file_system(void **state)
{
	START(1, 700, 700, 700);
	disks.shared = 700;
	write_keys(600);
	pass(300 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++)
		assert_in_range(items(i), 190, 210);
	assert_stable();
}

static void test_join_suits_capacity(void **state)
{
	START(1, 900);
	write_keys(400);
	power_on(1, 100);
	assert_in_range(items(1), 38, 42);
	power_on(2, 2700);
	assert_in_range(items(2), 265, 275);
}

/* Another program takes the whole disk, of either node of a class. */
static void test_full_node_sheds_missed_writes(void **state)
{
	for (int second = 0; second < 2; second++) {
		uint32_t full;

		if (second)
			grid_free(g);
		START(3, 1000, 1000, 1000, 1000);
		full = second ? 3 : partner_of(3);
		write_keys(second * 100);
		ring_balance_hold(ring_of(full), 40 * ENV_SEC);
		disks.capacity[full] = 0;
		write_keys(100);
		assert_false(is_replicated());
		ring_behind_set(ring_of(full), true);
		AWAIT(60, is_replicated() && !items(full));
		assert_stable();
		disks.capacity[full] = 1000;
		AWAIT(30, items(full) > 40);
	}
}

static void test_target_checks_space(void **state)
{
	START(1, 1000, 1000);
	write_keys(200);
	pass(30 * ENV_SEC);
	disks.capacity[0] = 150;
	measure(0);
	ring_shift_offer(ring_of(1), ring_shift_target(ring_of(1), true), ring_arc(ring_of(1)),
			 items(1));
	run(g, 10 * ENV_MS);
	assert_int_equal(refusals(0), 1);
	assert_false(ring_of(1)->give.active);
}

static void test_leave_in_parts(void **state)
{
	for (uint32_t position = 1; position <= 4; position += 3) {
		uint32_t leaving;

		if (position > 1)
			grid_free(g);
		START(1, 2000, 2000, 2000, 2000, 2000);
		write_keys(1000);
		pass(90 * ENV_SEC);
		for (uint32_t i = 0; i < 5; i++)
			disks.capacity[i] = 310;
		pass(10 * ENV_SEC);
		leaving = node_at(position);
		assert_int_equal(node_leave(g->peer[leaving].node), 0);
		AWAIT(200, node_has_left(g->peer[leaving].node));
		pass(60 * ENV_SEC);
		assert_int_equal(disks.refused, 0);
		assert_int_equal(node_leave(g->peer[0].node), -ENOSPC);
		AWAIT(10, is_replicated());
	}
}

static void test_blocked_leave_is_cancelled(void **state)
{
	START(1, 1000, 1000);
	write_keys(200);
	pass(30 * ENV_SEC);
	disks.capacity[0] = 150;
	measure(0);
	assert_int_equal(node_leave(g->peer[1].node), 0);
	AWAIT(200, node_leave(g->peer[1].node) == -ENOSPC);
	assert_int_equal(disks.refused, 0);
	assert_true(is_replicated());
}

/* The rest of the class is too small, so nodes of other classes have to move there. */
static void test_leave_waits_for_moves(void **state)
{
	START(3, 220, 220, 220, 220, 480, 480, 220, 480);
	write_keys(290);
	pass(20 * ENV_SEC);
	for (uint32_t i = 5; i >= 3; i--) {
		assert_int_equal(node_leave(g->peer[i].node), 0);
		AWAIT(60, node_has_left(g->peer[i].node));
		pass(30 * ENV_SEC);
	}
	assert_int_equal(node_leave(g->peer[2].node), -ENOSPC);
	assert_int_equal(disks.refused, 0);
	/* Balancing may continue after the last leave. */
	pass(90 * ENV_SEC);
	assert_stable();
}

static uint64_t usable(void)
{
	const struct class_space space = class_space_get(ring_of(0));

	return space.known ? space.capacity[space.limit->class] / ITEM_BYTES : 0;
}

static void test_classes_follow_capacity(void **state)
{
	START(3, 1000, 1000, 1000, 1000, 1000, 1000);
	write_keys(100);
	disks.capacity[5] = disks.capacity[partner_of(5)] = 200;
	pass(30 * ENV_SEC);
	assert_in_range(usable(), 400, 410);
	assert_int_equal(class_space_get(ring_of(0)).limit->class, class_of(5));
	AWAIT(90, usable() >= 1200);
	pass(30 * ENV_SEC);
	assert_stable();
}

static void test_rolling_restart_moves_nothing(void **state)
{
	START(3, 3000, 1000, 500, 2000, 1000, 300);
	write_keys(300);
	pass(90 * ENV_SEC);
	for (uint32_t i = 0; i < 6; i++) {
		uint64_t others = total(transfers) - transfers(i);

		crash(g, i, 0);
		pass(12 * ENV_SEC);
		power_on(i, disks.capacity[i]);
		pass(30 * ENV_SEC);
		assert_int_equal(total(transfers), others);
	}
}

/* The first or last node of a class dies, and its only neighbour cannot hold both arcs. */
static void test_balancing_makes_space_for_takeover(void **state)
{
	for (uint32_t position = 3; position <= 5; position += 2) {
		if (position > 3)
			grid_free(g);
		START(3, 900, 900, 900, 900, 900, 900, 900, 900, 900);
		write_keys(450);
		pass(40 * ENV_SEC);
		for (uint32_t i = 0; i < 9; i++)
			disks.capacity[i] = 280;
		crash(g, node_at(position), 0);
		AWAIT(120, is_replicated());
		assert_int_equal(disks.refused, 0);
	}
}

/* Of four nodes, one that is alone in its class. */
static uint32_t single_node(void)
{
	return partner_of(1) == 1 ? 1 : 2;
}

static void test_rebuild_waits_for_space(void **state)
{
	uint32_t partner;

	START(3, 1000, 1000, 1000, 100);
	partner = partner_of(3);
	write_keys(200);
	pass(10 * ENV_SEC);
	crash(g, single_node(), 0);
	pass(60 * ENV_SEC);
	assert_int_equal(class_of(3), class_of(partner));
	assert_true(total(refusals) > 0);
	disks.capacity[3] = 1000;
	AWAIT(120, is_replicated());
}

static void test_full_single_node_is_relieved(void **state)
{
	uint32_t full;

	START(3, 1000, 1000, 1000, 1000);
	full = single_node();
	write_keys(100);
	disks.capacity[full] = 0;
	AWAIT(120, !items(full) && is_replicated());
	assert_stable();
}

static void test_outgrown_rack_is_relieved(void **state)
{
	three_racks = true;
	START(3, 2000, 2000, 100, 2000, 2000);
	assert_int_equal(single_node(), 2);
	write_keys(200);
	AWAIT(180, is_replicated());
	pass(60 * ENV_SEC);
	assert_stable();
}

/* A node is full, and the neighbour of a dead one cannot hold its keys. Two replicas remain. */
static void test_blocked_rebuild_beside_full_node(void **state)
{
	uint32_t full, dead, small;

	START(3, 1000, 1000, 1000, 1000, 1000, 1000);
	full = node_at(0);
	dead = node_at(2);
	small = node_at(3);
	disks.capacity[small] = 150;
	write_keys(200);
	disks.capacity[full] = 0;
	AWAIT(30, !items(full));
	crash(g, dead, 0);
	for (int i = 0; i < 120; i++) {
		char key[16];

		pass(ENV_SEC);
		snprintf(key, sizeof(key), "k%05u", i * 37U % disks.keys);
		assert_int_equal(ask(g, full, DHT_PUT, key, "v").op.status, 0);
	}
}

static uint64_t is_moving(uint32_t i)
{
	return placement_target(ring_of(i)) != PLAN_NO_CLASS;
}

static void test_stalled_class_is_vacant(void **state)
{
	uint32_t stalled, mover;

	START(3, 1000, 1000, 1000, 1000);
	stalled = single_node();
	mover = partner_of(3);
	disks.stalled[stalled] = true;
	for (int i = 0; i < 100; i++) {
		pass(POLL_NS);
		assert_int_equal(total(is_moving), 0);
	}
	assert_int_equal(node_leave(g->peer[stalled].node), -EIO);
	AWAIT(30, total(is_moving));
	mover = is_moving(3) ? 3 : mover;
	assert_int_equal(placement_target(ring_of(mover)), class_of(stalled));
	AWAIT(60, ring_counters(ring_of(mover))->claims_done);
	assert_int_equal(transfers(stalled), 0);
	pass(30 * ENV_SEC);
	assert_int_equal(ring_of(stalled)->state, RING_SEEKING);
	disks.stalled[stalled] = false;
	AWAIT(30, class_of(stalled) >= 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_small_disk_does_not_fill, teardown),
		cmocka_unit_test_teardown(test_shared_file_system, teardown),
		cmocka_unit_test_teardown(test_join_suits_capacity, teardown),
		cmocka_unit_test_teardown(test_full_node_sheds_missed_writes, teardown),
		cmocka_unit_test_teardown(test_target_checks_space, teardown),
		cmocka_unit_test_teardown(test_leave_in_parts, teardown),
		cmocka_unit_test_teardown(test_blocked_leave_is_cancelled, teardown),
		cmocka_unit_test_teardown(test_leave_waits_for_moves, teardown),
		cmocka_unit_test_teardown(test_classes_follow_capacity, teardown),
		cmocka_unit_test_teardown(test_rolling_restart_moves_nothing, teardown),
		cmocka_unit_test_teardown(test_balancing_makes_space_for_takeover, teardown),
		cmocka_unit_test_teardown(test_rebuild_waits_for_space, teardown),
		cmocka_unit_test_teardown(test_full_single_node_is_relieved, teardown),
		cmocka_unit_test_teardown(test_outgrown_rack_is_relieved, teardown),
		cmocka_unit_test_teardown(test_blocked_rebuild_beside_full_node, teardown),
		cmocka_unit_test_teardown(test_stalled_class_is_vacant, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
