// SPDX-License-Identifier: GPL-2.0-or-later
/* Commands whose hot key is not among their arguments. */
#include <frontends/redis/tests/test_nodes.h>

#define CLIENTS 18
#define ROUNDS	4
#define CALLS	(CLIENTS * ROUNDS)

static void check_once(const char *line, const char *want)
{
	struct conn *c = conn_to(0);

	check(c, line, want);
}

static uint64_t commits(void)
{
	uint64_t n = 0;

	for (uint32_t i = 0; i < NODES; i++)
		n += txns_counters(node_txns(net.g.peer[i].node))->committed;
	return n;
}

/* Clients of all nodes repeat a request, with their number between @head and @tail. They must share commits. */
static void crowd(const char *head, const char *tail, uint32_t replies)
{
	uint64_t before = commits(), start_ns = net.g.now_ns;
	struct conn *c[CLIENTS];

	for (uint32_t i = 0; i < CLIENTS; i++)
		c[i] = conn_to(i % NODES);
	for (uint32_t round = 0; round < ROUNDS; round++) {
		for (uint32_t i = 0; i < CLIENTS; i++)
			say(c[i], "%s%u%s", head, i, tail);
		for (uint32_t i = 0; i < CLIENTS * replies; i++)
			assert_null(strstr(reply(c[i / replies]), "TRYAGAIN"));
	}
	assert_in_range(commits() - before, 1, CALLS / 2);
	assert_in_range(net.g.now_ns - start_ns, 0, ENV_SEC);
}

static void test_script_without_keys(void **state)
{
	crowd("EVAL \"redis.call('incr', 'a') redis.call('incr', 'b')\" 0 ", "", 1);
	check_once("MGET a b", "[72 72]");
}

static void test_pipelined_script_with_a_further_key(void **state)
{
	crowd("EVAL \"redis.call('incr', KEYS[1]) redis.call('incr', 'all')\" 1 user",
	      "\nGET other", 2);
	check_once("MGET user7 all", "[4 72]");
}

static struct conn *subscriber(const char *channel)
{
	struct conn *c = conn_to(1);

	assert_non_null(strstr(call(c, "SUBSCRIBE %s", channel), "subscribe"));
	net_run(2 * ENV_SEC);
	return c;
}

static void assert_messages(struct conn *c, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++)
		assert_non_null(strstr(reply(c), "message"));
	net_run(100 * ENV_MS);
	assert_false(has_reply(c));
}

static void test_publish_in_multi(void **state)
{
	struct conn *c = subscriber("news");

	crowd("MULTI\nINCR user", "\nPUBLISH news hello\nEXEC", 4);
	assert_messages(c, CALLS);
}

static void test_key_events(void **state)
{
	struct conn *c;

	check_once("CONFIG SET notify-keyspace-events E$", "OK");
	c = subscriber("__keyevent@0__:set");
	crowd("SET user", " 1", 1);
	assert_messages(c, CALLS);
}

static void test_kind_is_forgotten(void **state)
{
	const char *script = "EVAL \"return redis.call('incr', ARGV[1])\" 0";
	const struct redis_counters *count = redis_counters(net.redis[0]);
	uint64_t combined;

	for (uint32_t i = 0; i < CLIENTS; i++)
		say(conn_to(0), "%s hot", script);
	net_run(2 * ENV_SEC);
	combined = count->combined;
	assert_true(combined > 0);
	for (uint32_t i = 0; i < CLIENTS; i++)
		say(&net.conn[i], "%s user%u", script, i);
	net_run(100 * ENV_MS);
	assert_int_equal(count->combined, combined);
	check_once("MGET hot user7", "[18 1]");
}

static bool node_1_hears_nothing(const struct letter *l)
{
	return l->to == 1 && l->from == 0 && l->channel == ENV_STREAM;
}

/* One subscriber gets the announcements, and the other reads the stored items. */
static void test_messages_share_items(void **state)
{
	const struct txn_counters *owner = txns_counters(node_txns(net.g.peer[2].node));
	struct conn *reader = subscriber("c0"), *both = conn_to(0);
	uint64_t votes;
	char want[32];

	check(both, "PSUBSCRIBE c*", "[psubscribe c* 1]");
	votes = owner->votes;
	net.g.lost = node_1_hears_nothing;
	check_once("EVAL \"for i = 0, 599 do redis.call('publish', 'c' .. i % 2, i) end\" 0",
		   "nil");
	net_run(100 * ENV_MS);
	net.g.lost = NULL;
	assert_in_range(owner->votes - votes, 6, 12);
	for (uint32_t i = 0; i < 600; i += 2) {
		snprintf(want, sizeof(want), "[message c0 %u]", i);
		assert_string_equal(reply(reader), want);
	}
	assert_messages(both, 600);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_script_without_keys),
		NET_TEST(test_pipelined_script_with_a_further_key),
		NET_TEST(test_publish_in_multi),
		NET_TEST(test_key_events),
		NET_TEST(test_kind_is_forgotten),
		NET_TEST(test_messages_share_items),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
