// SPDX-License-Identifier: GPL-2.0-or-later
/* A node whose disk, or whole machine, returns to an earlier state. */
#include <common/tests/script_rig.h>

#include <malloc.h>

#include <overlay/ring/repair/repair.h>

/* The node that is rolled back. */
#define OLD 2

static struct store_mem *snapshot(uint32_t i)
{
	struct store_mem *copy = store_mem_create(NULL);

	WAIT_UNTIL(!store_mem_pending(script.g->peer[i].disk));
	store_mem_copy(copy, script.g->peer[i].disk);
	return copy;
}

static void roll_back(uint32_t i, struct store_mem *copy)
{
	if (node_at(i))
		crash(script.g, i, 0);
	store_mem_copy(script.g->peer[i].disk, copy);
	store_mem_destroy(copy);
	boot(script.g, i);
}

static bool rolled_back(uint32_t i)
{
	return ring_repair_status(node_ring(node_at(i)))->rolled_back;
}

static void never_serves_old_value(void)
{
	if (node_at(OLD) && serves(OLD, class_of(OLD), "k"))
		assert_false(stores(OLD, "k", "old"));
}

/* Node 1 misses the new value. Return: the disk of OLD from before it. */
static struct store_mem *overwritten(void)
{
	struct store_mem *copy;

	start(3);
	put_settled(0, "k", "old");
	pass(5 * ENV_SEC);
	crash(script.g, 1, 0);
	copy = snapshot(OLD);
	/* Only the stamps are left to show the rollback. */
	drop(NODE(OLD), ALL, WIRE_RING_DESCRIBE);
	put(0, "k", "new");
	crash(script.g, OLD, 0);
	heal();
	script.invariant = never_serves_old_value;
	return copy;
}

static void assert_repaired(void)
{
	WAIT_UNTIL(rolled_back(OLD));
	boot(script.g, 1);
	WAIT_UNTIL(node_serving(node_at(OLD)) && view_of(1).leases == 2);
	pass(5 * ENV_SEC);
	crash(script.g, 0, 0);
	assert_reads(1, "k", "new");
}

static void test_rollback_of_the_last_write(void **state)
{
	roll_back(OLD, overwritten());
	assert_repaired();
}

static void test_peer_knows_after_its_restart(void **state)
{
	struct store_mem *copy = overwritten();

	pass(ENV_SEC);
	restart(0);
	roll_back(OLD, copy);
	assert_repaired();
}

/* Each start writes, so the store gets further than it was. The peer hears of that first. */
static void test_restarts_do_not_hide_a_rollback(void **state)
{
	struct store_mem *copy = overwritten();

	drop(ALL, NODE(OLD), ANY);
	roll_back(OLD, copy);
	for (int i = 0; i < 8; i++) {
		restart(OLD);
		pass(3 * ENV_SEC);
	}
	heal();
	assert_repaired();
}

static void accept_copy(struct node_config *cfg, uint32_t i)
{
	cfg->accept_copy = i == OLD;
}

/* The only node that knows better is down. */
static void test_accepted_copy_is_replaced(void **state)
{
	struct store_mem *copy = overwritten();

	crash(script.g, 0, 0);
	script.g->configure = accept_copy;
	roll_back(OLD, copy);
	boot(script.g, 1);
	pass(10 * ENV_SEC);
	boot(script.g, 0);
	WAIT_UNTIL(node_serving(node_at(OLD)) && stores(OLD, "k", "new"));
}

static void test_data_stays_without_a_majority(void **state)
{
	roll_back(OLD, overwritten());
	pass(10 * ENV_SEC);
	restart(OLD);
	pass(30 * ENV_SEC);
	assert_true(stores(OLD, "k", "old"));
	assert_true(ring_repair_status(node_ring(node_at(OLD)))->waiting);
	assert_false(view_of(0).leased);
	assert_repaired();
}

/* A virtual machine resumes from a snapshot, with its clock and with a lease that seems valid. */
static void test_rollback_with_memory(void **state)
{
	struct peer *p = &script.g->peer[OLD];
	static struct peer saved;
	struct store_mem *copy;
	uint64_t saved_ns;
	void *memory;
	size_t size;

	start(3);
	put_settled(0, "k", "old");
	copy = snapshot(OLD);
	size = malloc_usable_size(p->memory);
	memory = test_malloc(size);
	memcpy(memory, p->memory, size);
	saved = *p;
	saved_ns = script.g->now_ns;
	partition(NODE(0), NODE(1));
	put(0, "k", "new");
	pass(1500 * ENV_MS);
	partition(NODE(0), NODE(OLD));
	drop(ALL, NODE(OLD), WIRE_RING_RENEW);
	drop(ALL, NODE(OLD), WIRE_RING_RENEW_ANSWER);

	store_mem_copy(p->disk, copy);
	store_mem_destroy(copy);
	memcpy(p->memory, memory, size);
	test_free(memory);
	*p = saved;
	p->frozen_ns = script.g->now_ns - saved_ns;
	assert_true(serves(OLD, class_of(OLD), "k") && stores(OLD, "k", "old"));
	assert_int_not_equal(op_run(1, DHT_GET, "k", NULL).op.status, 0);
	assert_int_equal(witness_phase(node_witness(node_at(OLD))), WITNESS_ROLLED_BACK);
}

static void collect_soon(struct node_config *cfg, uint32_t i)
{
	cfg->collect_ns = ENV_SEC;
	cfg->repair_every_ns = 2 * ENV_SEC;
}

static void stays_deleted(void)
{
	for (uint32_t i = 0; i < NODES_MAX; i++)
		assert_false(i != OLD && node_at(i) && stores(i, "k", "old"));
}

/* Return: the disk of OLD from before the delete. */
static struct store_mem *collected(uint32_t nodes)
{
	struct store_mem *copy;

	script.g->configure = collect_soon;
	start(nodes);
	put_settled(0, "k", "old");
	put_settled(0, "kept", "v");
	copy = snapshot(OLD);
	assert_int_equal(op_run(0, DHT_DEL, "k", NULL).op.status, 0);
	pass(20 * ENV_SEC);
	assert_int_equal(record_at(0, "k").counter, 0);
	crash(script.g, OLD, 0);
	script.invariant = stays_deleted;
	return copy;
}

static void test_accepted_loss_revives_nothing(void **state)
{
	struct store_mem *copy = collected(3);

	crash(script.g, 1, 0);
	roll_back(OLD, copy);
	WAIT_UNTIL(ring_repair_status(node_ring(node_at(OLD)))->waiting);
	ring_repair_accept_loss(node_ring(node_at(OLD)));
	WAIT_UNTIL(node_serving(node_at(OLD)));
	pass(10 * ENV_SEC);
	assert_int_equal(op_run(OLD, DHT_GET, "k", NULL).op.status, -ENOENT);
	assert_reads(OLD, "kept", "v");
}

static void beside_node_0(struct node_config *cfg, uint32_t i)
{
	collect_soon(cfg, i);
	if (i == 3)
		snprintf(cfg->machine, sizeof(cfg->machine), "m0");
	if (i == OLD)
		cfg->seeds[0] = addr_of(3);
}

/* The only peer that the old disk reaches has never met its later state. */
static void test_new_owner_knows(void **state)
{
	struct store_mem *copy = collected(3);

	script.g->configure = beside_node_0;
	boot(script.g, 3);
	WAIT_UNTIL(node_serving(node_at(3)) && !node_leave(node_at(0)));
	WAIT_UNTIL(node_has_left(node_at(0)));
	crash(script.g, 0, 0);
	crash(script.g, 1, 0);
	roll_back(OLD, copy);
	pass(30 * ENV_SEC);
	assert_true(rolled_back(OLD));
}

static void test_five_nodes(void **state)
{
	roll_back(OLD, collected(5));
	WAIT_UNTIL(rolled_back(OLD));
	settle(script.g, 5);
	pass(10 * ENV_SEC);
	assert_int_equal(op_run(OLD, DHT_GET, "k", NULL).op.status, -ENOENT);
	assert_reads(OLD, "kept", "v");
}

static void accept_all(struct node_config *cfg, uint32_t i)
{
	cfg->accept_copy = true;
}

static void test_two_replicas_need_the_administrator(void **state)
{
	struct store_mem *copy;

	script.g->replicas = 2;
	start(2);
	put_settled(0, "k", "old");
	copy = snapshot(1);
	put_settled(0, "k", "new");
	roll_back(1, copy);
	WAIT_UNTIL(witness_phase(node_witness(node_at(1))) == WITNESS_STALE);
	script.g->configure = accept_all;
	restart(1);
	WAIT_UNTIL(node_serving(node_at(1)));
	assert_true(stores(1, "k", "new"));
}

static void test_all_nodes_rolled_back(void **state)
{
	start(3);
	put_settled(0, "k", "v");
	script.g->configure = accept_all;
	for (uint32_t i = 0; i < 3; i++)
		restart(i);
	pass(20 * ENV_SEC);
	for (uint32_t i = 0; i < 3; i++) {
		assert_true(rolled_back(i));
		ring_repair_accept_loss(node_ring(node_at(i)));
	}
	settle(script.g, 3);
	assert_reads(0, "k", "v");
}

static void test_idle_nodes_write_nothing(void **state)
{
	uint64_t before;

	start(3);
	pass(20 * ENV_SEC);
	before = store_mem_stats(script.g->peer[0].disk)->submitted;
	pass(20 * ENV_SEC);
	assert_int_equal(store_mem_stats(script.g->peer[0].disk)->submitted, before);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_rollback_of_the_last_write),
		SCENARIO(test_peer_knows_after_its_restart),
		SCENARIO(test_restarts_do_not_hide_a_rollback),
		SCENARIO(test_accepted_copy_is_replaced),
		SCENARIO(test_data_stays_without_a_majority),
		SCENARIO(test_rollback_with_memory),
		SCENARIO(test_accepted_loss_revives_nothing),
		SCENARIO(test_new_owner_knows),
		SCENARIO(test_five_nodes),
		SCENARIO(test_two_replicas_need_the_administrator),
		SCENARIO(test_all_nodes_rolled_back),
		SCENARIO(test_idle_nodes_write_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
