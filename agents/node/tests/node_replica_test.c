// SPDX-License-Identifier: GPL-2.0-or-later
/* Directed scenarios for reads, snapshots and repair when replicas differ (Documentation/design/dht.rst). */
#include <common/tests/script_rig.h>

#include <kv/api/snapshot.h>

static void start_with_key(void)
{
	start(3);
	for (uint32_t i = 0; i < 3; i++)
		put_settled(i, "k", "old");
}

/* Write, or with NULL delete, a key without node @lagging, which then gets no repair either. */
static void write_without(uint32_t lagging, const char *key, const char *value)
{
	drop(ALL, NODE(lagging), WIRE_TXN_ASK);
	assert_int_equal(op_run(!lagging, value ? DHT_PUT : DHT_DEL, key, value).op.status, 0);
	pass(6 * ENV_SEC);
	heal();
	drop(ALL, ALL, WIRE_DHT_COMPARE);
}

static void test_read_waits_for_majority(void **state)
{
	struct asked read;

	start_with_key();
	write_without(2, "k", "new");
	delay(ALL, ~NODE(2), WIRE_DHT_READ);
	op_start(&read, 2, DHT_GET, "k", NULL);
	pass(100 * ENV_MS);
	heal();
	deliver_delayed();
	WAIT_UNTIL(read.done);
	assert_string_equal(read.value, "new");
}

static void test_read_waits_for_decision(void **state)
{
	start_with_key();
	drop(NODE(0), ALL, TXN(DECIDE));
	drop(ALL, NODE(0), WIRE_DHT_READ);
	put(0, "k", "new");
	assert_reads(1, "k", "new");
}

static void test_late_write_back_keeps_newer_value(void **state)
{
	struct asked read;

	start_with_key();
	write_without(2, "k", "first");
	drop(ALL, NODE(0), WIRE_DHT_READ);
	delay(ALL, NODE(2), WIRE_DHT_WRITE);
	op_start(&read, 1, DHT_GET, "k", NULL);
	WAIT_UNTIL(script.delayed);
	put_settled(0, "k", "second");
	assert_true(stores(2, "k", "second"));
	heal();
	deliver_delayed();
	pass(50 * ENV_MS);
	assert_true(stores(2, "k", "second"));
	WAIT_UNTIL(read.done);
}

/* Each node in turn misses the delete, and is then part of the majority that is read. */
static void assert_deleted_stays_deleted(enum dht_kind kind, uint32_t request)
{
	start(3);
	for (uint32_t lagging = 0; lagging < 3; lagging++) {
		struct asked read;

		put_settled(0, "k", "old");
		write_without(lagging, "k", NULL);
		drop(ALL, NODE((lagging + 1) % 3), request);
		read = op_run(0, kind, "k", NULL);
		assert_int_equal(read.op.status, kind == DHT_GET ? -ENOENT : 0);
		assert_int_equal(read.items, 0);
		heal();
	}
}

static void test_get_prefers_tombstone(void **state)
{
	assert_deleted_stays_deleted(DHT_GET, WIRE_DHT_READ);
}

static void test_range_prefers_tombstone(void **state)
{
	assert_deleted_stays_deleted(DHT_RANGE, WIRE_DHT_SCAN);
}

static void on_pinned(struct dht_snapshot *s)
{
	s->ctx = s;
}

static void test_snapshot_waits_for_decision(void **state)
{
	struct dht_snapshot s = { .done = on_pinned };
	struct dht_op get = { .kind = DHT_GET, .key = bytes_str("k") };

	start_with_key();
	drop(NODE(0), ALL, TXN(DECIDE));
	drop(ALL, NODE(0), WIRE_DHT_READ);
	put(0, "k", "new");
	assert_int_equal(dht_snapshot_start(node_dht(node_at(1)), &s), 0);
	WAIT_UNTIL(s.ctx);
	assert_int_equal(s.status, 0);
	get.at = s.at;
	assert_string_equal(ask_op(script.g, 1, get).value, "new");
}

/* The lagging node is alone in its class; both other classes have two arcs. */
/* Collection spreads tombstones too. */
static void without_collection(struct node_config *cfg, uint32_t i)
{
	cfg->collect_off = true;
}

static void test_repair_covers_all_arcs_and_deletes(void **state)
{
	uint32_t lagging = 0;

	script.g->configure = without_collection;
	start(5);
	while (class_of(lagging) == class_of(3) || class_of(lagging) == class_of(4))
		lagging++;
	put_settled(0, "a", "old");
	put_settled(0, "z", "old");
	write_without(lagging, "a", NULL);
	write_without(lagging, "z", "new");
	assert_true(stores(lagging, "a", "old") && stores(lagging, "z", "old"));
	heal();
	restart(lagging);
	WAIT_UNTIL(record_at(lagging, "a").tombstone && stores(lagging, "z", "new"));
}

/* The permissions are read in this way. */
static void test_own_read_has_a_slot(void **state)
{
	static struct asked clients[80], own;

	start_with_key();
	delay(ALL, ALL, WIRE_DHT_READ);
	for (uint32_t i = 0; i < 80; i++) {
		clients[i].op = (struct dht_op){ .done = on_done,
						 .ctx = &clients[i],
						 .key = bytes_str("k") };
		assert_int_equal(node_op(node_at(0), &clients[i].op), 0);
	}
	own.op =
		(struct dht_op){ .done = on_done, .ctx = &own, .key = bytes_str("k"), .own = true };
	assert_int_equal(node_op(node_at(0), &own.op), 0);
	assert_true(dht_op_waits(&clients[79].op));
	assert_false(dht_op_waits(&own.op));
	heal();
	deliver_delayed();
	WAIT_UNTIL(own.done);
	assert_string_equal(own.value, "old");
}

#define MANY_READS 32

/* Start many reads through node 0 at once. Return: the number that replicas have served. */
static uint64_t read_many(uint64_t within_ns)
{
	static struct asked read[MANY_READS];
	uint64_t served = 0;

	for (uint32_t i = 0; i < 3; i++)
		served -= dht_counters(node_dht(node_at(i)))->replica_reads;
	for (uint32_t i = 0; i < MANY_READS; i++)
		op_start(&read[i], 0, DHT_GET, "k", NULL);
	pass(within_ns);
	for (uint32_t i = 0; i < MANY_READS; i++) {
		assert_true(read[i].done);
		assert_string_equal(read[i].value, "old");
	}
	for (uint32_t i = 0; i < 3; i++)
		served += dht_counters(node_dht(node_at(i)))->replica_reads;
	return served;
}

static void test_read_asks_a_majority(void **state)
{
	script.g->ops_max = 2 * MANY_READS;
	start_with_key();
	assert_in_range(read_many(ENV_MS), 2 * MANY_READS, 2 * MANY_READS + 8);
	/* Whichever replica is silent, it costs one short delay. */
	for (uint32_t silent = 1; silent < 3; silent++) {
		drop(ALL, NODE(silent), WIRE_DHT_READ);
		for (uint32_t i = 0; i < 4; i++)
			read_many(7 * ENV_MS);
		read_many(ENV_MS);
		heal();
		pass(ENV_SEC);
	}
}

/* In a rolling restart, node 2 stops before node 0 has connected to node 1 again. */
static void test_unsent_requests_are_repeated_soon(void **state)
{
	struct asked read, write;

	start(3);
	put_settled(0, "read", "v");
	crash(script.g, 2, 0);
	script.g->unconnected = NODE(1);
	op_start(&read, 0, DHT_GET, "read", NULL);
	op_start(&write, 0, DHT_PUT, "written", "v");
	pass(50 * ENV_MS);
	assert_false(read.done || write.done);
	script.g->unconnected = 0;
	pass(400 * ENV_MS);
	assert_true(read.done && !read.op.status);
	assert_true(write.done && !write.op.status);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_read_waits_for_majority),
		SCENARIO(test_read_waits_for_decision),
		SCENARIO(test_late_write_back_keeps_newer_value),
		SCENARIO(test_get_prefers_tombstone),
		SCENARIO(test_range_prefers_tombstone),
		SCENARIO(test_snapshot_waits_for_decision),
		SCENARIO(test_repair_covers_all_arcs_and_deletes),
		SCENARIO(test_own_read_has_a_slot),
		SCENARIO(test_read_asks_a_majority),
		SCENARIO(test_unsent_requests_are_repeated_soon),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
