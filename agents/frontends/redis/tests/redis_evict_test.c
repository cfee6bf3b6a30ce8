// SPDX-License-Identifier: GPL-2.0-or-later
/* Eviction on three nodes. */
#include <frontends/redis/tests/test_nodes.h>

/* Each key takes 100 bytes, and 13 more with an expiry time. */
static void keys_set(struct conn *c, char group, int n, const char *options)
{
	for (int i = 0; i < n; i++)
		say(c, "SET %c%04d %095d%s", group, i, i, options);
	for (int i = 0; i < n; i++)
		assert_string_equal(reply(c), "OK");
	net_run(5 * ENV_SEC);
}

static void test_oldest_keys_go(void **state)
{
	struct conn *c = conn_to(0), *admin = conn_to(1);

	keys_set(c, 'c', 300, "");
	keys_set(c, 'a', 300, "");
	keys_set(c, 'b', 300, "");
	check(admin, "CONFIG SET maxmemory 45000 maxmemory-policy allkeys-lru", "OK");
	net_run(3 * ENV_SEC);
	check(c, "DBSIZE", "450");
	check(c, "KEYS c*", "[]");
	check(c, "EXISTS b0000 b0150 b0299", "3");
	assert_non_null(strstr(call(admin, "INFO stats"), "evicted_keys:450"));
	assert_non_null(strstr(call(admin, "INFO memory"), "used_memory_dataset:45000"));
	keys_set(admin, 'd', 100, "");
	check(c, "DBSIZE", "450");
}

static void test_nothing_goes_without_a_policy(void **state)
{
	struct conn *c = conn_to(0);

	keys_set(c, 'a', 10, "");
	check(c, "CONFIG SET maxmemory-policy allkeys-lru", "OK");
	net_run(ENV_SEC);
	check(c, "CONFIG SET maxmemory-policy noeviction maxmemory 1", "OK");
	assert_non_null(strstr(call(c, "CONFIG SET maxmemory-policy lru"), "must be noeviction"));
	check(c, "CONFIG GET maxmemory-policy", "[maxmemory-policy noeviction]");
	net_run(ENV_SEC);
	check(c, "DBSIZE", "10");
}

static void test_volatile_policies_keep_other_keys(void **state)
{
	struct conn *c = conn_to(0);

	keys_set(c, 'a', 10, "");
	keys_set(c, 'b', 10, " EX 9000");
	keys_set(c, 'c', 10, " EX 1000");
	check(c, "CONFIG SET maxmemory 2130 maxmemory-policy volatile-ttl", "OK");
	net_run(ENV_SEC);
	check(c, "KEYS c*", "[]");
	check(c, "DBSIZE", "20");
	check(c, "CONFIG SET maxmemory 1 maxmemory-policy volatile-lru", "OK");
	net_run(ENV_SEC);
	check(c, "KEYS b*", "[]");
	check(c, "DBSIZE", "10");
}

/* The elements of the hash are still stored for a while, and must not cost further keys. */
static void test_collection_counts_with_its_elements(void **state)
{
	struct conn *c = conn_to(0), *sub = conn_to(2);

	check(c, "SELECT 3", "OK");
	for (int i = 0; i < 20000; i++)
		say(c, "HSET h f%d %0100d", i, i);
	for (int i = 0; i < 20000; i++)
		reply(c);
	net_run(5 * ENV_SEC);
	keys_set(c, 'a', 10, "");
	check(sub, "SUBSCRIBE __keyevent@3__:evicted", "[subscribe __keyevent@3__:evicted 1]");
	check(c, "CONFIG SET notify-keyspace-events Ee", "OK");
	check(c, "CONFIG SET maxmemory 100kb maxmemory-policy allkeys-lru", "OK");
	net_run(10 * ENV_SEC);
	assert_string_equal(reply(sub), "[message __keyevent@3__:evicted h]");
	check(c, "DBSIZE", "10");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_oldest_keys_go),
		NET_TEST(test_nothing_goes_without_a_policy),
		NET_TEST(test_volatile_policies_keep_other_keys),
		NET_TEST(test_collection_counts_with_its_elements),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
