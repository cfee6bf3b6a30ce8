// SPDX-License-Identifier: GPL-2.0-or-later
/* Expired keys and the elements of deleted collections leave the stores of whole nodes. */
#include <frontends/redis/tests/test_nodes.h>

#include <common/base/be.h>

#define KEYS	600
#define WRITERS 16

static uint64_t range_reads(void)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < NODES; i++)
		n += dht_counters(node_dht(net.g.peer[i].node))->replica_scans;
	return n;
}

static void expect(struct conn *c, const char *command, const char *want)
{
	say(c, "%s", command);
	assert_string_equal(reply(c), want);
}

static void test_expired_keys_go(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);
	uint64_t reads;

	expect(other, "SELECT 3", "OK");
	expect(other, "SET short v PX 3000", "OK");
	expect(c, "SET stays v", "OK");
	expect(c, "SET later v EX 1000", "OK");
	for (uint32_t i = 0; i < KEYS; i++)
		say(c, "SET key%u v PX 3000", i);
	for (uint32_t i = 0; i < KEYS; i++)
		assert_string_equal(reply(c), "OK");
	reads = range_reads();
	expect(c, "DBSIZE", "602");
	expect(other, "DBSIZE", "1");
	assert_int_equal(range_reads(), reads);
	expect(c, "PERSIST key7", "1");
	net_run(5 * ENV_SEC);
	expect(c, "DBSIZE", "3");
	expect(other, "DBSIZE", "0");
	net_run(40 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		assert_int_equal(node_items(net.g.peer[i].node), 3);
}

/* A client sets the key again after the search has found it, at each step of the deletion. */
static void test_key_set_again_stays(void **state)
{
	for (uint32_t delay = 0; delay < 12; delay++) {
		uint32_t node = 0;
		struct conn *c = conn_to(0);

		expect(c, "SET k old PX 1000", "OK");
		conn_close(c);
		for (uint32_t steps = 0; !net.redis[node]->expiring; node = (node + 1) % NODES) {
			assert_true(steps++ < 100000);
			if (!node)
				net_step();
		}
		for (uint32_t i = 0; i < delay; i++)
			net_step();
		c = conn_to((node + 1) % NODES);
		expect(c, "SET k new", "OK");
		net_run(2 * ENV_SEC);
		expect(c, "GET k", "new");
		conn_close(c);
	}
}

/* More collections at once than a node can remember. */
static void test_elements_go(void **state)
{
	struct conn *c = conn_to(0);

	for (uint32_t i = 0; i < KEYS; i++)
		say(c, "HSET h%u a 1 b 2\nPEXPIRE h%u 3000", i, i);
	for (uint32_t i = 0; i < 2 * KEYS; i++)
		assert_string_equal(reply(c), i % 2 ? "1" : "2");
	expect(c, "HSET stays a 1", "1");
	net_run(55 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		assert_int_equal(node_items(net.g.peer[i].node), 2);
}

static void test_watch_survives_collection(void **state)
{
	struct conn *c = conn_to(0);

	expect(c, "SET k v", "OK");
	expect(c, "DEL k", "1");
	expect(c, "WATCH k", "OK");
	net_run(40 * ENV_SEC);
	assert_int_equal(node_items(net.g.peer[0].node), 0);
	expect(c, "MULTI", "OK");
	expect(c, "SET k w", "QUEUED");
	expect(c, "EXEC", "[OK]");
}

/* Ten times a second, all writers create a hash that expires. Return: the most that ran at once. */
static uint32_t hashes_write(uint32_t seconds)
{
	uint32_t most = 0;

	for (uint32_t round = 0; round < 10 * seconds; round++) {
		for (uint32_t i = 0; i < WRITERS; i++)
			say(&net.conn[i],
			    "EVAL \"redis.call('hset', KEYS[1], 1, 1) return redis.call('pexpire', KEYS[1], 100)\" 1 h%u.%llu",
			    i, (unsigned long long)net.g.now_ns);
		for (uint64_t end = net.g.now_ns + 100 * ENV_MS; net.g.now_ns < end; net_step()) {
			if (net.redis[0]->admit.writers > most)
				most = net.redis[0]->admit.writers;
		}
		for (uint32_t i = 0; i < WRITERS; i++)
			assert_string_equal(reply(&net.conn[i]), "1");
	}
	return most;
}

static bool is_scan(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == WIRE_DHT_SCAN;
}

static void test_writers_wait_when_deletion_falls_behind(void **state)
{
	for (uint32_t i = 0; i < WRITERS; i++)
		conn_to(0);
	assert_int_equal(hashes_write(5), WRITERS);
	assert_int_equal(net.redis[0]->counters.writes_throttled, 0);
	/* The elements cannot be found now. */
	net.g.lost = is_scan;
	hashes_write(6);
	assert_in_range(hashes_write(1), 4, WRITERS / 2);
	net.g.lost = NULL;
	hashes_write(6);
	assert_int_equal(hashes_write(1), WRITERS);
}

static void test_writers_wait_for_another_node(void **state)
{
	for (uint32_t i = 0; i < WRITERS; i++)
		conn_to(0);
	/* As on a node that owns none of the keys. */
	env_timer_cancel(net.redis[0]->config.env, &net.redis[0]->expire_timer);
	net.g.lost = is_scan;
	hashes_write(8);
	assert_in_range(hashes_write(1), 4, WRITERS / 2);
	assert_false(net.redis[0]->throttle.lagging);
	net.g.lost = NULL;
	hashes_write(10);
	assert_int_equal(hashes_write(1), WRITERS);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, net_up, net_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_expired_keys_go),
		TEST(test_key_set_again_stays),
		TEST(test_elements_go),
		TEST(test_writers_wait_when_deletion_falls_behind),
		TEST(test_writers_wait_for_another_node),
		TEST(test_watch_survives_collection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
