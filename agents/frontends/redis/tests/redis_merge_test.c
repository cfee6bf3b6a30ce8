// SPDX-License-Identifier: GPL-2.0-or-later
/* Pipelines of different clients that share a transaction. */
#include <frontends/redis/tests/test_nodes.h>

#define CLIENTS 24
#define KEYS	8
/* The first clients find the node idle, and the next one opens the shared transaction. */
#define MERGED	(CLIENTS - 17)

static struct conn *clients[CLIENTS];

static uint64_t merged(void)
{
	return redis_counters(net.redis[0])->batches_merged;
}

/* Node 0 knows the owners afterwards. */
static void clients_connect(void)
{
	for (uint32_t i = 0; i < CLIENTS; i++)
		clients[i] = conn_to(0);
	check(clients[0], "SET first 1", "OK");
	net_run(100 * ENV_MS);
}

/* Each client gives @command for @keys keys of its own, with its number as the value. */
static void pipelines_say(const char *command, uint32_t keys)
{
	for (uint32_t i = 0; i < CLIENTS; i++) {
		for (uint32_t k = 0; k < keys; k++)
			say(clients[i], "%s c%u:%u %u", command, i, k, i);
	}
}

static void replies_take(uint32_t n)
{
	for (uint32_t i = 0; i < CLIENTS * n; i++)
		assert_null(strstr(reply(clients[i / n]), "ERR"));
}

static void assert_stored(void)
{
	struct conn *c = conn_to(1);

	for (uint32_t i = 0; i < CLIENTS * KEYS; i++) {
		char want[16];

		snprintf(want, sizeof(want), "%u", i / KEYS);
		assert_string_equal(call(c, "GET c%u:%u", i / KEYS, i % KEYS), want);
	}
}

static void test_pipelines_share(void **state)
{
	clients_connect();
	pipelines_say("SET", KEYS);
	replies_take(KEYS);
	assert_int_equal(merged(), MERGED);
	assert_stored();
	assert_int_equal(net.redis[0]->combiner.requests, 0);
}

static void test_multi_shares(void **state)
{
	clients_connect();
	for (uint32_t i = 0; i < CLIENTS; i++)
		say(clients[i], "MULTI");
	pipelines_say("SET", KEYS);
	for (uint32_t i = 0; i < CLIENTS; i++)
		say(clients[i], "EXEC");
	replies_take(KEYS + 2);
	assert_int_equal(merged(), MERGED);
	assert_stored();
}

static void test_others_do_not(void **state)
{
	clients_connect();
	pipelines_say("SET", KEYS - 1);
	replies_take(KEYS - 1);
	net_run(100 * ENV_MS);
	pipelines_say("APPEND", KEYS);
	replies_take(KEYS);
	assert_int_equal(merged(), 0);
}

static void test_error_is_not_shared(void **state)
{
	clients_connect();
	pipelines_say("SET", KEYS);
	say(clients[CLIENTS - 2], "SET bad 1 EX never");
	replies_take(KEYS);
	assert_non_null(strstr(reply(clients[CLIENTS - 2]), "ERR"));
	assert_int_equal(merged(), MERGED);
	assert_stored();
}

/* A blind write of a collection loses. */
static void test_conflict_pauses(void **state)
{
	clients_connect();
	check(clients[0], "SADD c20:0 member", "1");
	net_run(100 * ENV_MS);
	for (int round = 0; round < 2; round++) {
		pipelines_say("SET", KEYS);
		replies_take(KEYS);
		assert_int_equal(merged(), MERGED);
	}
	assert_stored();
	net_run(MERGE_PAUSE_NS);
	pipelines_say("SET", KEYS);
	replies_take(KEYS);
	assert_int_equal(merged(), 2 * MERGED);
}

/* Make node 0 believe that another node owns the keys from @start on, in class 0. */
static void arc_split(const char *start)
{
	struct dht *dht = net.redis[0]->config.dht;
	const struct ring_arc *arc;
	struct env_peer owner = *dht_owner_find(dht, 0, bytes_str(start), &arc), other = owner;
	struct wire_ring_arc low = { .end = bytes_str(start), .has_end = true },
			     high = { .start = bytes_str(start) };

	low.epoch = high.epoch = arc->epoch + 1;
	other.id.b[0] ^= 1;
	dht_owner_learn(dht, &owner, &low);
	dht_owner_learn(dht, &other, &high);
}

static void test_owners_differ(void **state)
{
	struct dht *dht = net.redis[0]->config.dht;
	struct bytes a = bytes_str("a"), b = bytes_str("b"), y = bytes_str("y");
	uint64_t mark;

	clients_connect();
	assert_int_not_equal(dht_owners_mark(dht, a, y), 0);
	arc_split("m");
	mark = dht_owners_mark(dht, a, b);
	assert_int_not_equal(mark, 0);
	assert_int_equal(dht_owners_mark(dht, b, b), mark);
	assert_int_not_equal(dht_owners_mark(dht, y, y), 0);
	assert_int_not_equal(dht_owners_mark(dht, y, y), mark);
	assert_int_equal(dht_owners_mark(dht, a, y), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_pipelines_share), NET_TEST(test_multi_shares),
		NET_TEST(test_others_do_not),	NET_TEST(test_error_is_not_shared),
		NET_TEST(test_conflict_pauses), NET_TEST(test_owners_differ),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
