// SPDX-License-Identifier: GPL-2.0-or-later
/* Copied and moved disks, and a founder that has lost its disk. */
#include <common/tests/node_rig.h>

#include <errno.h>

/* Longer than two rounds of reports. */
#define NOTICE_NS (5 * ENV_SEC)

static struct grid *grid_of(uint32_t nodes, uint8_t replicas)
{
	struct grid *g = grid_new(nodes * 10 + replicas);

	g->replicas = replicas;
	boot_settled(g, nodes);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, 0);
	/* Also until the list of members has been stored. */
	run(g, 2 * NOTICE_NS);
	return g;
}

static struct witness_view view_of(struct grid *g, uint32_t i)
{
	struct witness_view v;

	witness_view_get(node_witness(g->peer[i].node), &v);
	return v;
}

static void on_copied(void *ctx, int status)
{
	assert_int_equal(status, 0);
}

static bool copy_item(void *ctx, struct bytes key, struct bytes value)
{
	struct store_ticket ticket = { .done = on_copied };
	const struct store_op op = { .key = key, .value = value };

	/* As a store of release 0.2.0, which only the witnesses can judge. */
	if (bytes_eq(key, bytes_str("r/progress")))
		return true;
	assert_int_equal(store_submit(store_mem_store(ctx), &op, 1, &ticket), 0);
	store_mem_sync(ctx, STORE_MEM_ALL);
	return true;
}

static void disk_wipe(struct grid *g, uint32_t i)
{
	struct store_mem_config config = { .wakeup = on_wakeup, .ctx = &g->peer[i] };

	if (g->peer[i].node)
		crash(g, i, 0);
	store_mem_destroy(g->peer[i].disk);
	g->peer[i].grid = g;
	g->peer[i].disk = store_mem_create(&config);
}

static void disk_copy(struct grid *g, uint32_t from, uint32_t to)
{
	const struct bytes all = { 0 };

	disk_wipe(g, to);
	assert_int_equal(store_scan(store_mem_store(g->peer[from].disk), all, all, copy_item,
				    g->peer[to].disk),
			 0);
}

static void assert_value(struct grid *g, uint32_t i)
{
	struct asked a = ask(g, i, DHT_GET, "k", NULL);

	assert_int_equal(a.op.status, 0);
	assert_string_equal(a.value, "v");
}

/* The node starts, never owns anything, and is refused because of machine m2. */
static void assert_refused(struct grid *g, uint32_t i, enum witness_phase phase)
{
	boot(g, i);
	for (uint64_t end = g->now_ns + NOTICE_NS; g->now_ns < end; step(g))
		assert_null(ring_arc(node_ring(g->peer[i].node)));
	assert_int_equal(view_of(g, i).phase, phase);
	assert_string_equal(view_of(g, i).other.machine, "m2");
	crash(g, i, 0);
}

static void test_copy_beside_original(void **state)
{
	struct grid *g = grid_of(3, 3);

	disk_copy(g, 2, 3);
	assert_refused(g, 3, WITNESS_DUPLICATE);
	for (uint32_t i = 0; i < 3; i++) {
		assert_string_equal(view_of(g, i).copy.machine, "m3");
		assert_string_equal(view_of(g, i).original.machine, "m2");
	}
	settle(g, 3);
	/* It does not get in later either, while the original is down. */
	crash(g, 2, 0);
	assert_refused(g, 3, WITNESS_STALE);
	grid_free(g);
}

static void seed_2(struct node_config *cfg, uint32_t i)
{
	cfg->seeds[0] = addr_of(2);
}

static void test_copy_reaches_only_its_original(void **state)
{
	struct grid *g = grid_of(3, 3);

	crash(g, 0, 0);
	crash(g, 1, 0);
	disk_copy(g, 2, 3);
	g->configure = seed_2;
	assert_refused(g, 3, WITNESS_DUPLICATE);
	grid_free(g);
}

static bool reports_of_1_lost(const struct letter *l)
{
	struct wire_header h;

	assert_int_equal(wire_header_decode(bytes_of(l->data, l->len), &h), 0);
	return l->from == 1 && h.type == WIRE_RING_DESCRIBE;
}

/* The copy replaces a witness of the original, and only the original's reports get through. */
static void test_copy_does_not_refuse_its_original(void **state)
{
	struct grid *g = grid_of(3, 3);

	disk_copy(g, 2, 1);
	g->lost = reports_of_1_lost;
	boot(g, 1);
	run(g, NOTICE_NS);
	assert_int_equal(view_of(g, 2).phase, WITNESS_RUNNING);
	assert_int_equal(view_of(g, 1).phase, WITNESS_CHECKING);
	grid_free(g);
}

static void test_copy_from_before_a_restart(void **state)
{
	struct grid *g = grid_of(3, 3);

	crash(g, 2, 0);
	disk_copy(g, 2, 3);
	boot(g, 2);
	run(g, 100 * ENV_MS);
	crash(g, 2, 0);
	assert_refused(g, 3, WITNESS_STALE);
	grid_free(g);
}

/* A machine is rolled back to a snapshot: same address, same name, and the original is gone. */
static void test_snapshot_from_before_a_write(void **state)
{
	struct grid *g = grid_of(3, 3);

	disk_copy(g, 2, 3);
	assert_int_equal(ask(g, 0, DHT_PUT, "later", "v").op.status, 0);
	run(g, NOTICE_NS);
	disk_copy(g, 3, 2);
	boot(g, 2);
	settle(g, 3);
	assert_int_equal(witness_counters(node_witness(g->peer[2].node))->rollbacks, 1);
	assert_true(ring_arc(node_ring(g->peer[2].node))->epoch > RING_EPOCH_FIRST);
	grid_free(g);
}

static bool cut_off_3(const struct letter *l)
{
	return l->from == 3 || l->to == 3;
}

static void test_copy_waits_while_cut_off(void **state)
{
	struct grid *g = grid_of(3, 3);

	disk_copy(g, 2, 3);
	g->lost = cut_off_3;
	boot(g, 3);
	run(g, 30 * ENV_SEC);
	assert_int_equal(view_of(g, 3).phase, WITNESS_CHECKING);
	g->lost = NULL;
	run(g, NOTICE_NS);
	assert_true(view_of(g, 3).phase > WITNESS_RUNNING);
	settle(g, 3);
	grid_free(g);
}

static void test_move_keeps_the_arc(void **state)
{
	struct grid *g = grid_of(3, 3);
	uint64_t epoch = ring_arc(node_ring(g->peer[2].node))->epoch;

	crash(g, 2, 0);
	disk_copy(g, 2, 3);
	boot(g, 3);
	settle(g, 3);
	assert_int_equal(ring_arc(node_ring(g->peer[3].node))->epoch, epoch);
	assert_int_equal(view_of(g, 0).copy_ns, 0);
	/* Now the old disk is the copy. */
	boot(g, 2);
	run(g, NOTICE_NS);
	assert_int_equal(view_of(g, 2).phase, WITNESS_STALE);
	assert_true(node_serving(g->peer[3].node));
	grid_free(g);
}

static void seed_3(struct node_config *cfg, uint32_t i)
{
	cfg->seeds[0] = addr_of(3);
}

static void test_whole_grid_moves(void **state)
{
	struct grid *g = grid_of(3, 3);

	g->configure = seed_3;
	for (uint32_t i = 0; i < 3; i++) {
		crash(g, i, 0);
		disk_copy(g, i, i + 3);
	}
	for (uint32_t i = 3; i < 6; i++)
		boot(g, i);
	run(g, 30 * ENV_SEC);
	for (uint32_t i = 3; i < 6; i++) {
		assert_true(node_serving(g->peer[i].node));
		assert_value(g, i);
	}
	grid_free(g);
}

static bool old_members_cut_off(const struct letter *l)
{
	return (l->from == 1 || l->from == 2) != (l->to == 1 || l->to == 2);
}

/* The founder is reinstalled while the members are cut off, and @joiners new machines join it. */
static struct grid *refounded(uint32_t joiners)
{
	struct grid *g = grid_of(3, 3);

	disk_wipe(g, 0);
	g->lost = old_members_cut_off;
	boot(g, 0);
	for (uint32_t i = 0; i < joiners; i++)
		boot(g, 3 + i);
	run(g, 2 * NOTICE_NS);
	assert_int_not_equal(ring_grid(node_ring(g->peer[0].node)),
			     ring_grid(node_ring(g->peer[1].node)));
	g->lost = NULL;
	return g;
}

static void test_wiped_founder_rejoins(void **state)
{
	for (uint32_t joiners = 0; joiners < 2; joiners++) {
		struct grid *g = refounded(joiners);

		settle(g, 3 + joiners);
		assert_value(g, 0);
		assert_value(g, 2 + joiners);
		grid_free(g);
	}
}

static void test_second_grid_stops(void **state)
{
	struct grid *g = refounded(2);

	assert_true(node_serving(g->peer[0].node));
	run(g, NOTICE_NS);
	for (uint32_t i = 0; i < 5; i++) {
		bool second = i != 1 && i != 2;

		assert_int_equal(view_of(g, i).phase,
				 second ? WITNESS_SUPERSEDED : WITNESS_RUNNING);
		assert_int_equal(ask(g, i, DHT_PUT, "k", "v").op.status, second ? -EAGAIN : 0);
	}
	grid_free(g);
}

/* After a disaster the grid is founded again, and one machine of the old grid comes back. */
static void test_stray_node_stops_nothing(void **state)
{
	struct grid *g = grid_of(3, 3);

	crash(g, 1, 0);
	disk_wipe(g, 2);
	disk_wipe(g, 0);
	boot(g, 0);
	boot(g, 2);
	boot(g, 3);
	settle(g, 3);
	boot(g, 1);
	run(g, 2 * NOTICE_NS);
	assert_int_equal(ask(g, 0, DHT_PUT, "k", "v").op.status, 0);
	assert_string_equal(view_of(g, 0).foreign.machine, "m1");
	grid_free(g);
}

static void founder_listens(struct node_config *cfg, uint32_t i)
{
	cfg->listen_ns = 2500 * ENV_MS;
}

/* With one replica a new grid would serve at once. */
static void test_founder_listens_first(void **state)
{
	struct grid *g = grid_of(2, 1);

	g->configure = founder_listens;
	disk_wipe(g, 0);
	boot(g, 0);
	run(g, NOTICE_NS);
	assert_int_equal(ring_grid(node_ring(g->peer[0].node)),
			 ring_grid(node_ring(g->peer[1].node)));
	grid_free(g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_copy_beside_original),
		cmocka_unit_test(test_copy_reaches_only_its_original),
		cmocka_unit_test(test_copy_does_not_refuse_its_original),
		cmocka_unit_test(test_copy_from_before_a_restart),
		cmocka_unit_test(test_snapshot_from_before_a_write),
		cmocka_unit_test(test_copy_waits_while_cut_off),
		cmocka_unit_test(test_move_keeps_the_arc),
		cmocka_unit_test(test_whole_grid_moves),
		cmocka_unit_test(test_wiped_founder_rejoins),
		cmocka_unit_test(test_second_grid_stops),
		cmocka_unit_test(test_stray_node_stops_nothing),
		cmocka_unit_test(test_founder_listens_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
