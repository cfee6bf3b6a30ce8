// SPDX-License-Identifier: GPL-2.0-or-later
/* One message for each destination, and when it is sent. All times are virtual. */
#include "bulk_rig.h"

#define CLIENTS 32

static struct asked ops[CLIENTS];
static char keys[CLIENTS][2];

static uint64_t batches_sent(void)
{
	return dht_counters(node_dht(node_at(0)))->batches;
}

static void ops_start(enum dht_kind kind, uint32_t from, uint32_t to)
{
	for (uint32_t i = from; i < to; i++)
		op_start(&ops[i], 0, kind, keys[i], kind == DHT_PUT ? "new" : NULL);
}

static void ops_finish(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++) {
		WAIT_UNTIL(ops[i].done);
		assert_int_equal(ops[i].op.status, 0);
	}
}

/* The keys are all over the ring, and node 0 knows their owners. A round trip takes 7 ms. */
static void start_spread(uint32_t nodes)
{
	script.g->ops_max = 128;
	start(nodes);
	script.g->peer[0].distance_ns = 3 * ENV_MS;
	for (uint32_t i = 0; i < CLIENTS; i++) {
		keys[i][0] = (char)(1 + 8 * i);
		put(0, keys[i], "old");
	}
	/* The first owners may have been dropped from the cache with arcs from before the joins. */
	put(0, keys[0], "old");
	pass(150 * ENV_MS);
}

/* All clients have just had their replies. Return: the batches so far. */
static uint64_t start_busy(uint32_t nodes)
{
	start_spread(nodes);
	ops_start(DHT_PUT, 0, CLIENTS);
	ops_finish();
	return batches_sent();
}

/* The decisions travel with the next requests for votes. */
static void test_one_message_for_each_node_and_wave(void **state)
{
	uint64_t before = start_busy(NODES_MAX);

	for (uint32_t i = 0; i < 5; i++) {
		ops_start(DHT_PUT, 0, CLIENTS);
		ops_finish();
	}
	assert_int_equal(batches_sent() - before, 5 * NODES_MAX);
	pass(20 * ENV_MS);
	for (uint32_t i = 0; i < NODES_MAX; i++)
		assert_int_equal(census_of(i).votes, 0);
	before = batches_sent();
	ops_start(DHT_GET, 0, CLIENTS);
	pass(ENV_MS);
	assert_in_range(batches_sent() - before, 2, NODES_MAX - 1);
	ops_finish();
}

static void test_only_coordinator_sends_halves(void **state)
{
	uint64_t before = start_busy(3);

	ops_start(DHT_PUT, 0, 1);
	pass(ENV_MS);
	assert_int_equal(batches_sent(), before);
	ops_start(DHT_PUT, 1, CLIENTS / 2);
	pass(DELAY_NS);
	assert_int_equal(batches_sent(), before + 3);
}

static void test_one_of_many_coordinators_waits_for_most(void **state)
{
	uint64_t before = start_busy(3);

	inject(1, 0, &wire_kv_requests_msg,
	       &(struct wire_kv_requests){ .grid = ring_grid(node_ring(node_at(0))) });
	pass(2 * DELAY_NS);
	ops_start(DHT_PUT, 0, CLIENTS / 2);
	pass(DELAY_NS);
	assert_int_equal(batches_sent(), before);
	ops_start(DHT_PUT, CLIENTS / 2, CLIENTS);
	pass(DELAY_NS);
	assert_int_equal(batches_sent(), before + 3);
}

static void test_last_client_waits_once(void **state)
{
	uint64_t since_ns;

	start_busy(3);
	pass(ENV_MS);
	put(0, keys[0], "first");
	since_ns = script.g->now_ns;
	put(0, keys[0], "second");
	assert_in_range(script.g->now_ns - since_ns, 0, 8 * ENV_MS);
}

/* A replica that usually takes longer than the others does not cost each commit a second round. */
static void test_slower_replica_is_waited_for(void **state)
{
	uint64_t before;

	start_spread(3);
	script.g->peer[2].distance_ns = 8 * ENV_MS;
	for (uint32_t i = 0; i < 10; i++)
		put_settled(0, keys[i], "new");
	before = counters_of(0)->second_rounds;
	put(0, keys[0], "newer");
	assert_int_equal(counters_of(0)->second_rounds, before);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENARIO(test_one_message_for_each_node_and_wave),
		SCENARIO(test_only_coordinator_sends_halves),
		SCENARIO(test_one_of_many_coordinators_waits_for_most),
		SCENARIO(test_last_client_waits_once),
		SCENARIO(test_slower_replica_is_waited_for),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
