// SPDX-License-Identifier: GPL-2.0-or-later
/* The cost of scripts and transactions is linear at a node that has no replica of their keys. */
#define NODES 5
#include <frontends/redis/tests/test_nodes.h>

#include <frontends/redis/fiber.h>
#include <kv/api/watch.h>

#define N 2000
/* Among the stored elements of collections. */
#define ELEMENT                                   \
	(const char[])                            \
	{                                         \
		(char)REDIS_HIDDEN, REDIS_ELEM, 0 \
	}

#define EACH(body) "EVAL \"local r, s = redis.call, 0 for i = 1, 2000 do " body " end return s\" 0"
#define CHAIN_FILL EACH("r('set', 'k' .. i - 1, i)")
#define CHAIN	   EACH("s = r('get', 'k' .. s)")

/* Of the last command. */
static struct work_replay cost;

static struct redis *engine(const struct conn *c)
{
	return net.redis[c->node];
}

/* Run @fill, and connect to a node that has no replica of @key. */
static struct conn *remote(const char *key, const char *fill)
{
	struct conn *c = conn_to(0);
	struct dht_item item;

	for (uint32_t i = 0; i < NODES; i++)
		net.redis[i]->config.fibers = &ucontext_fibers;
	check(c, fill, "0");
	net_run(100 * ENV_MS);
	for (uint32_t i = 0; i < NODES; i++) {
		if (dht_peek(net.redis[i]->config.dht, bytes_str(key), 0, &item) == -EAGAIN)
			return conn_to(i);
	}
	fail();
	return NULL;
}

static const char *measured(struct conn *c, const char *command)
{
	uint64_t end = net.g.now_ns + REPLY_WAIT;
	const struct work *w;

	cost = (struct work_replay){ 0 };
	for (say(c, "%s", command); !has_reply(c); net_step()) {
		assert_true(net.g.now_ns < end);
		cds_list_for_each_entry(w, &engine(c)->works, node) {
			if (w->batch.cmds_all && w->cmd[0]->client &&
			    w->replay.spent_ns >= cost.spent_ns)
				cost = w->replay;
		}
	}
	return reply(c);
}

static void expect_batched(struct conn *c, const char *command, const char *answer)
{
	assert_string_equal(measured(c, command), answer);
	assert_in_range(cost.passes, 0, 16);
	assert_int_equal(engine(c)->counters.read_waits, 0);
}

/* With a pass for each value, the estimate would be above two seconds. */
static void expect_linear(struct conn *c, const char *command, const char *answer)
{
	assert_string_equal(measured(c, command), answer);
	assert_in_range(cost.spent_ns, 0, 400 * ENV_MS);
}

static void test_independent_values_share_round_trips(void **state)
{
	struct conn *c = remote(
		"k1",
		EACH("r('set', 'k' .. i, i) r('hset', 'kh' .. i, 'f', '[2]', 'n', -i) r('rpush', 'kl', i)"));

	expect_batched(c, EACH("s = s + r('get', 'k' .. i)"), "2001000");
	expect_batched(c, EACH("s = s + select(2, pcall(r, 'get', 'k' .. i))"), "2001000");
	expect_batched(c, EACH("s = s + cjson.decode(r('hmget', 'kh' .. i, 'f')[1])[1]"), "4000");
	expect_batched(c, EACH("s = s + r('incr', 'k' .. i)"), "2003000");
	expect_batched(c, "SORT_RO kl BY kh*->n GET k* LIMIT 0 2", "[2001 2000]");
	expect_batched(c, "SORT kl BY k* GET kh*->f STORE out", "2000");
	expect_batched(c, "LPOS kl 2000", "1999");
	expect_batched(c, "LREM kl -1 1", "1");
}

static void test_dependent_values_are_awaited(void **state)
{
	struct conn *c = remote("k1", CHAIN_FILL);

	expect_linear(c, CHAIN, "2000");
	assert_true(engine(c)->counters.read_waits > N / 2);
	expect_linear(
		c,
		EACH("pcall(function() s = redis.pcall('getset', 'k' .. s, 'x') end) r('incr', 'n')"),
		"2000");
	check(c, "MGET n k0 k1999", "[2000 x x]");
}

static void test_pages_are_awaited(void **state)
{
	struct conn *c = remote(
		ELEMENT,
		EACH("r('xadd', 'kx', i, 'f', i) r('sadd', 'ks', i) r('hset', 'kh' .. i - 1, 'next', i)"));

	expect_linear(c, EACH("s = r('xrange', 'kx', '(' .. s, '+', 'count', 1)[1][1]"), "2000-0");
	expect_linear(c, EACH("s = r('hgetall', 'kh' .. s)[2]"), "2000");
	expect_linear(c, EACH("s = s + r('spop', 'ks')"), "2001000");
	expect_linear(c,
		      "EVAL \"local p, n = {0}, 0 repeat p = redis.call('scan', p[1], 'count', 5) "
		      "n = n + #p[2] until p[1] == '0' return n\" 0",
		      "2001");
}

static void test_exec_awaits_values(void **state)
{
	struct conn *c = remote(ELEMENT, EACH("r('zadd', 'kz', i, ('x'):rep(200) .. i)"));

	check(c, "MULTI", "OK");
	for (int i = 0; i < N; i++)
		check(c, "ZPOPMIN kz", "QUEUED");
	assert_non_null(strstr(measured(c, "EXEC"), "x2000 2000]]"));
	assert_in_range(cost.spent_ns, 0, 400 * ENV_MS);
	assert_true(engine(c)->counters.read_waits);
	check(c, "EXISTS kz", "0");
}

static void until_waiting(struct conn *c, const char *command)
{
	uint64_t waits = engine(c)->counters.read_waits + 10;

	for (say(c, "%s", command); engine(c)->counters.read_waits < waits; net_step())
		assert_false(has_reply(c));
}

static void test_values_before_a_wait_are_validated(void **state)
{
	struct conn *c = remote("k1", CHAIN_FILL), *other = conn_to((c->node + 1) % NODES);

	until_waiting(c,
		      EACH("s = r('get', 'k' .. s) if i == 2000 then s = s .. r('get', 'k0') end"));
	check(other, "MSET k0 one kone 2 k1999 last", "OK");
	assert_string_equal(reply(c), "lastone");
}

static void test_waiting_script_ends_without_effect(void **state)
{
	static const char script[] = EACH("s = r('getdel', 'k' .. s)");
	struct conn *c = remote("k1", CHAIN_FILL), *other = conn_to(c->node);

	until_waiting(c, script);
	check(other, "SCRIPT KILL", "OK");
	assert_non_null(strstr(reply(c), "Script killed"));
	until_waiting(c, script);
	conn_close(c);
	net_run(ENV_SEC);
	check(other, "GET k0", "1");
	until_waiting(other, script);
	for (uint32_t i = 1; i < NODES; i++)
		node_kill((c->node + i) % NODES);
	assert_non_null(strstr(reply(other), "CLUSTERDOWN"));
	assert_int_equal(engine(c)->sliced_n, 0);
}

/* As if the read had met the guard of an older transaction. */
static void test_waiting_script_starts_again(void **state)
{
	struct conn *c = remote("k1", CHAIN_FILL);
	struct work *w;

	until_waiting(c, EACH("s = r('getdel', 'k' .. s)"));
	cds_list_for_each_entry(w, &engine(c)->works, node) {
		if (w->replay.paused)
			w->status = -EBUSY;
	}
	assert_string_equal(reply(c), "2000");
	check(c, "EXISTS k0 k1 k1999", "0");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_independent_values_share_round_trips),
		NET_TEST(test_dependent_values_are_awaited),
		NET_TEST(test_pages_are_awaited),
		NET_TEST(test_exec_awaits_values),
		NET_TEST(test_values_before_a_wait_are_validated),
		NET_TEST(test_waiting_script_ends_without_effect),
		NET_TEST(test_waiting_script_starts_again),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
