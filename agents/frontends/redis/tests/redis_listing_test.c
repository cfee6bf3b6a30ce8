// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands on many keys or elements neither fetch nor keep values that they do not use. */
#include <frontends/redis/tests/test_nodes.h>

#include <common/base/be.h>
#include <frontends/redis/fiber.h>
#include <kv/api/node_txn.h>

#define MIB (1024UL * 1024)

/* Bytes in replies to scans, and the most memory that a transaction of node 0 had at a message. */
static size_t scan_bytes, memory_peak;

static bool observe(const struct letter *l)
{
	const struct work *w;

	if (be16_load(l->data + WIRE_OFF_TYPE) == WIRE_DHT_SCAN_ANSWER)
		scan_bytes += l->len;
	cds_list_for_each_entry(w, &net.redis[0]->works, node)
		memory_peak = w->mem_used > memory_peak ? w->mem_used : memory_peak;
	return false;
}

/* Call redis.call(@args) for i from 1 to @n, where v is i repeated to @len bytes. */
static struct conn *filled(const char *args, int n, int len)
{
	int batch = len > 1000 ? 5 : 100;
	struct conn *c = conn_to(0);

	net.redis[0]->config.fibers = &ucontext_fibers;
	for (int i = 1; i <= n; i += batch)
		assert_string_equal(
			call(c,
			     "EVAL \"for i = %d, %d do local v = string.rep(string.format('%%010d', i), %d) redis.call(%s) end\" 0",
			     i, i + batch - 1, len / 10, args),
			"nil");
	net_run(ENV_SEC);
	scan_bytes = memory_peak = 0;
	net.g.lost = observe;
	return c;
}

static void test_key_listings_leave_out_values(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v, 'ex', 1000", 200, 30000);

	check(c, "HSET h77 f v", "1");
	check(c, "KEYS *77", "[h77 k177 k77]");
	check(c, "SCAN 0 COUNT 1000 MATCH *77 TYPE string", "[0 [k177 k77]]");
	assert_non_null(strstr(call(c, "INFO keyspace"), "keys=201,expires=200"));
	assert_in_range(scan_bytes, 1, MIB / 2);
	assert_int_equal(strlen(call(c, "RANGE k77 k78")), strlen("[nil [k77 ]]") + 30000);
}

/* The keys with an expiry time come after the first page. */
static void test_info_keyspace_does_not_scan(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 8000, 10);

	check(c, "EVAL \"for i = 1, 700 do redis.call('set', 'z' .. i, 1, 'ex', 999) end\" 0",
	      "nil");
	check(c, "PERSIST z1", "1");
	check(c, "DEL z2", "1");
	check(c, "EXPIRE k7999 999", "1");
	net_run(100 * ENV_MS);
	scan_bytes = 0;
	assert_non_null(strstr(call(c, "INFO keyspace"), "db0:keys=8699,expires=699,"));
	assert_in_range(scan_bytes, 1, MIB / 2);
}

/* With whole values these are more pages than a transaction may lock. */
static void test_script_deletes_by_pattern(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 520, 40000);
	const struct txn_counters *n = txns_counters(node_txns(net.g.peer[0].node));
	uint64_t large = n->large;

	check(c, "EVAL \"return redis.call('del', unpack(redis.call('keys', '*77')))\" 0", "5");
	check(c, "KEYS *77", "[]");
	/* The owners have validated the 20 MB in batches. */
	assert_int_equal(n->large, large + 1);
}

static void test_flush_lists_each_key_about_once(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 500, 40000);
	size_t once;

	check(c, "KEYS *x", "[]");
	once = scan_bytes;
	check(c, "FLUSHDB", "OK");
	assert_in_range(scan_bytes - once, 1, 2 * once);
	check(c, "KEYS *", "[]");
}

static void test_keys_keeps_only_matches(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 5000, 50);

	check(c, "KEYS *4999", "[k4999]");
	assert_in_range(memory_peak, 1, MIB / 4);
}

static void test_listings_skip_topics(void **state)
{
	struct conn *sub = conn_to(1), *c;

	check(sub, "SUBSCRIBE t", "[subscribe t 1]");
	c = filled("'publish', 't', v", 200, 30000);
	check(c, "MSET \"\\x00a\" 1 \"\\x00xos\\x01\" 2 z 3", "OK");
	check(c, "EVAL \"return #redis.call('keys', '*')\" 0", "3");
	assert_in_range(scan_bytes, 1, 4096);
}

static void test_field_listings_leave_out_values(void **state)
{
	struct conn *c = filled("'hset', 'h', i, v", 20, 100000);

	check(c, "EVAL \"return #redis.call('hkeys', 'h')\" 0", "20");
	check(c, "HSTRLEN h 7", "100000");
	assert_in_range(strtol(call(c, "HRANDFIELD h"), NULL, 10), 1, 20);
	assert_in_range(strtol(call(c, "MEMORY USAGE h"), NULL, 10), 2000000, 2001000);
	assert_int_equal(dht_counters(node_dht(net.g.peer[0].node))->large_reads, 0);
	check(c,
	      "EVAL \"local r = redis.call('hrandfield', 'h', 1, 'withvalues') "
	      "return r[2] == redis.call('hget', 'h', r[1])\" 0",
	      "1");
	check(c, "EVAL \"redis.call('hkeys', 'h') return #redis.call('hvals', 'h')[1]\" 0",
	      "100000");
}

static void test_unused_values_are_not_kept(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 300, 30000);

	check(c,
	      "EVAL \"local n = 0 for i = 1, 300 do n = n + redis.call('strlen', 'k' .. i) end return n\" 0",
	      "9000000");
	assert_in_range(memory_peak, 1, 3 * MIB);
	check(c,
	      "EVAL \"for i = 1, 300 do redis.call('ttl', 'k' .. i) end "
	      "return {redis.call('getrange', 'k200', -3, -1), redis.call('append', 'k201', '!')}\" 0",
	      "[200 30001]");
	check(c, "GETRANGE k201 -4 -1", "201!");
}

static uint64_t commits(void)
{
	return txns_counters(node_txns(net.g.peer[0].node))->committed;
}

static void test_flush_takes_large_steps(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 5000, 10);
	uint64_t before = commits();

	check(c, "FLUSHALL", "OK");
	assert_in_range(commits() - before, 5, 20);
	check(c, "KEYS *", "[]");
}

static void test_long_values_are_evicted_in_steps(void **state)
{
	struct conn *c = filled("'set', 'k' .. i, v", 50, 200000);
	uint64_t before = commits();

	/* Only this node has the policy, so it is the evictor. */
	redis_cache_set(net.redis[c->node], 1, "allkeys-lru");
	net_run(3 * ENV_SEC);
	assert_int_equal(net.redis[0]->counters.evicted, 50);
	assert_in_range(commits() - before, 5, 12);
}

static void test_long_elements_are_deleted_in_steps(void **state)
{
	struct conn *c = filled("'rpush', 'l', v", 50, 200000);
	uint64_t before = commits();

	check(c, "DEL l", "1");
	net_run(3 * ENV_SEC);
	assert_int_equal(net.redis[0]->counters.collected, 50);
	assert_in_range(commits() - before, 6, 12);
	assert_int_equal(dht_counters(node_dht(net.g.peer[0].node))->large_reads, 0);
}

static void test_count_stops_at_its_limit(void **state)
{
	struct conn *c =
		filled("'sadd', 'a', v) redis.call('sadd', 'b', i > 3990 and v or i", 4000, 10);

	check(c, "SINTERCARD 2 a a LIMIT 5", "5");
	assert_in_range(scan_bytes, 1, 65536);
	check(c, "SINTERCARD 2 a b LIMIT 5", "5");
	check(c, "SINTERCARD 2 a b LIMIT 50", "10");
}

static void test_search_for_any_stops_early(void **state)
{
	struct conn *c = filled("'geoadd', 'g', 10 + i / 10000, 40, v", 5000, 50);

	check(c,
	      "EVAL \"return #redis.call('georadius', 'g', 10, 40, 900, 'km', 'count', 3, 'any')\" 0",
	      "3");
	assert_in_range(memory_peak, 1, MIB / 8);
	check(c,
	      "EVAL \"return #redis.call('georadius', 'g', 10, 40, 900, 'km', 'count', 6000, 'any')\" 0",
	      "5000");
}

static bool is_scan(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == WIRE_DHT_SCAN;
}

static void test_reads_do_not_wait_behind_ranges(void **state)
{
	struct conn *c = filled("'set', i, i", 100, 10);

	net.g.lost = is_scan;
	for (int i = 0; i < 5; i++)
		say(conn_to(0), "KEYS *");
	net_run(100 * ENV_MS);
	say(c, "GET 7");
	net_run(100 * ENV_MS);
	assert_true(has_reply(c));
	assert_string_equal(reply(c), "7");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_key_listings_leave_out_values),
		NET_TEST(test_info_keyspace_does_not_scan),
		NET_TEST(test_script_deletes_by_pattern),
		NET_TEST(test_flush_lists_each_key_about_once),
		NET_TEST(test_keys_keeps_only_matches),
		NET_TEST(test_listings_skip_topics),
		NET_TEST(test_field_listings_leave_out_values),
		NET_TEST(test_unused_values_are_not_kept),
		NET_TEST(test_flush_takes_large_steps),
		NET_TEST(test_long_values_are_evicted_in_steps),
		NET_TEST(test_long_elements_are_deleted_in_steps),
		NET_TEST(test_count_stops_at_its_limit),
		NET_TEST(test_search_for_any_stops_early),
		NET_TEST(test_reads_do_not_wait_behind_ranges),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
