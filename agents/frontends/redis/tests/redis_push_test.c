// SPDX-License-Identifier: GPL-2.0-or-later
/* Many subscriptions, the order of messages, and CLIENT TRACKING, on whole nodes. */
#include "test_nodes.h"

#include <inttypes.h>

#include <common/base/be.h>
#include <common/wire/generated/changes.h>
#include <common/wire/generated/pubsub.h>

#define MANY	 600
/* Of a subscription. */
#define LEASE_NS (60 * ENV_SEC)

#define expect(c, text) assert_string_equal(reply(c), text)

static uint16_t dropped;

static bool is_dropped(const struct letter *l)
{
	return be16_load(l->data + WIRE_OFF_TYPE) == dropped;
}

static void drop(uint16_t type)
{
	dropped = type;
	net.g.lost = type ? is_dropped : NULL;
}

static void expect_nothing(struct conn *c)
{
	net_run(ENV_SEC);
	assert_string_equal(has_reply(c) ? reply(c) : "", "");
}

static void subscribe_many(struct conn *c, const char *command, const char *suffix)
{
	for (int i = 0; i < MANY; i++)
		say(c, "%s c:%d%s", command, i, suffix);
	for (int i = 0; i < MANY; i++)
		assert_non_null(strstr(reply(c), "subscribe c:"));
}

static uint64_t reads_of(uint32_t node)
{
	return dht_counters(node_dht(net.g.peer[node].node))->ops;
}

/* Beyond their first lease the entries depend on the session of their node. */
static void test_idle_channels_share_a_lease(void **state)
{
	struct conn *pub = conn_to(0), *sub = conn_to(1);
	uint64_t reads;

	subscribe_many(sub, "SUBSCRIBE", "");
	net_run(LEASE_NS / 2);
	reads = reads_of(1);
	net_run(LEASE_NS);
	assert_in_range(reads_of(1) - reads, 0, 2 * MANY);
	check(pub, "PUBLISH c:599 hello", "1");
	expect(sub, "[message c:599 hello]");
	check(pub, "PUBSUB NUMSUB c:0 c:599", "[c:0 1 c:599 1]");
	node_kill(1);
	net_run(LEASE_NS);
	check(pub, "PUBLISH c:599 hello", "0");
	check(pub, "PUBSUB CHANNELS", "[]");
}

static void test_many_patterns(void **state)
{
	struct conn *pub = conn_to(0), *sub = conn_to(1), *local = conn_to(1);

	subscribe_many(sub, "PSUBSCRIBE", ":*");
	check(pub, "PUBSUB NUMPAT", "600");
	check(pub, "PUBLISH c:600:x none", "0");
	check(pub, "PUBLISH c:17:x one", "1");
	expect(sub, "[pmessage c:17:* c:17:x one]");
	check(sub, "PSUBSCRIBE *:x", "[psubscribe *:x 601]");
	check(pub, "PUBLISH other:x wider", "1");
	expect(sub, "[pmessage *:x other:x wider]");
	check(pub, "PUBLISH c:5:x two", "2");
	check(local, "PUBLISH c:5:x two", "2");
	conn_close(sub);
	net_run(ENV_SEC);
	check(pub, "PUBSUB NUMPAT", "0");
}

static void test_new_pattern_gets_no_old_message(void **state)
{
	struct conn *pub = conn_to(0), *sub = conn_to(1);

	check(sub, "PSUBSCRIBE a*", "[psubscribe a* 1]");
	check(pub, "PUBLISH a 1", "1");
	expect(sub, "[pmessage a* a 1]");
	check(sub, "PUNSUBSCRIBE", "[punsubscribe a* 0]");
	net_run(ENV_SEC);
	check(pub, "PUBLISH a 2", "0");
	check(sub, "PSUBSCRIBE a*", "[psubscribe a* 1]");
	net_run(6 * ENV_SEC);
	check(pub, "PUBLISH a 3", "1");
	expect(sub, "[pmessage a* a 3]");
}

static void test_order_of_a_pipeline(void **state)
{
	struct conn *pub[] = { conn_to(0), conn_to(2), conn_to(2) }, *sub = conn_to(1);
	long next[3] = { 0 };

	subscribe_many(sub, "SUBSCRIBE", "");
	for (int i = 0; i < 3 * MANY; i++)
		say(pub[i % 3], "PUBLISH c:%d %d", (int)rng_below(&net.g.rng, 50), i);
	for (int i = 0; i < 3 * MANY; i++) {
		long n = strtol(strrchr(reply(sub), ' '), NULL, 10);

		assert_int_equal(n / 3, next[n % 3]++);
	}
}

static void test_order_behind_a_late_message(void **state)
{
	struct conn *pub = conn_to(0), *sub = conn_to(1), *other = conn_to(2);

	check(sub, "SUBSCRIBE a", "[subscribe a 1]");
	check(sub, "SUBSCRIBE b", "[subscribe b 2]");
	drop(WIRE_PUBSUB_NEWS);
	check(other, "PUBLISH a 0", "1");
	net_run(10 * ENV_MS);
	drop(0);
	say(pub, "MULTI\nPUBLISH a 1\nPUBLISH b 2\nPUBLISH a 3\nEXEC");
	expect(sub, "[message a 0]");
	expect(sub, "[message a 1]");
	expect(sub, "[message b 2]");
	expect(sub, "[message a 3]");
}

/* The node finds the messages by polling, one channel after the other. */
static void test_order_after_lost_notifications(void **state)
{
	struct conn *pub = conn_to(0), *both = conn_to(1), *one = conn_to(1);

	check(both, "SUBSCRIBE a", "[subscribe a 1]");
	check(both, "SUBSCRIBE b", "[subscribe b 2]");
	check(one, "SUBSCRIBE b", "[subscribe b 1]");
	drop(WIRE_PUBSUB_NEWS);
	check(pub, "PUBLISH a 0", "1");
	check(pub, "PUBLISH b 1", "2");
	check(pub, "PUBLISH a 2", "1");
	check(pub, "PUBLISH b 3", "2");
	net_run(10 * ENV_SEC);
	assert_true(redis_client_killed(both->client));
	expect(one, "[message b 1]");
	expect(one, "[message b 3]");
}

static void test_late_message_of_another_node_disconnects_nobody(void **state)
{
	struct conn *pub = conn_to(0), *sub = conn_to(1), *other = conn_to(2);

	check(sub, "SUBSCRIBE a", "[subscribe a 1]");
	check(sub, "SUBSCRIBE b", "[subscribe b 2]");
	drop(WIRE_PUBSUB_NEWS);
	check(other, "PUBLISH a 0", "1");
	net_run(10 * ENV_MS);
	drop(0);
	check(pub, "PUBLISH b 1", "1");
	net_run(10 * ENV_SEC);
	expect(sub, "[message b 1]");
	expect(sub, "[message a 0]");
	assert_false(redis_client_killed(sub->client));
}

static void test_many_blocked_keys(void **state)
{
	struct conn *writer = conn_to(0), *c = conn_to(1);
	char key[16];

	append(&c->in, "BLPOP", 5);
	for (int i = 0; i < 6 * MANY; i++)
		append(&c->in, key, (size_t)snprintf(key, sizeof(key), " q%d", i));
	say(c, " 0");
	net_run(20 * ENV_SEC);
	net.redis[1]->counters.wakeups = 0;
	net_run(10 * ENV_SEC);
	assert_int_equal(net.redis[1]->counters.wakeups, 0);
	check(writer, "RPUSH q3000 job", "1");
	expect(c, "[q3000 job]");
}

static struct conn *tracked(const char *options)
{
	struct conn *c = conn_to(1);

	call(c, "HELLO 3");
	assert_string_equal(call(c, "CLIENT TRACKING ON %s", options), "OK");
	return c;
}

static void test_reads_are_invalidated_once(void **state)
{
	struct conn *w = conn_to(0), *c = tracked("");

	check(w, "HSET h f 1", "1");
	check(c, "HGET h f", "1");
	expect_nothing(c);
	check(w, "HSET h f 2", "0");
	expect(c, "[invalidate [h]]");
	check(w, "HSET h f 3", "0");
	expect_nothing(c);
	check(c, "EVAL \"return redis.call('get', 'k')\" 0", "nil");
	check(c, "SET k v PX 500", "OK");
	expect(c, "[invalidate [k]]");
	check(c, "GET k", "v");
	expect(c, "[invalidate [k]]");
	check(c, "HLEN h", "1");
	check(w, "FLUSHALL", "OK");
	expect(c, "[invalidate nil]");
	expect_nothing(c);
	check(c, "GET k", "nil");
	check(c, "CLIENT TRACKING OFF", "OK");
	check(w, "SET k v", "OK");
	expect_nothing(c);
}

static void test_opting_in_and_out(void **state)
{
	struct conn *w = conn_to(0), *c[] = { tracked("OPTIN"), tracked("OPTOUT") };

	for (int i = 0; i < 2; i++) {
		check(c[i], i ? "CLIENT CACHING NO" : "CLIENT CACHING YES", "OK");
		check(c[i], "MULTI", "OK");
		check(c[i], "GET a", "QUEUED");
		check(c[i], "EXEC", "[nil]");
		check(c[i], "GET b", "nil");
	}
	check(w, "MSET a 1 b 1", "OK");
	for (int i = 0; i < 2; i++) {
		expect(c[i], i ? "[invalidate [b]]" : "[invalidate [a]]");
		expect_nothing(c[i]);
	}
}

static void test_broadcast(void **state)
{
	struct conn *w = conn_to(0), *c = tracked("BCAST PREFIX a: PREFIX b: NOLOOP");

	check(c, "CLIENT TRACKINGINFO", "[flags [on bcast noloop] redirect 0 prefixes [a: b:]]");
	assert_non_null(strstr(call(c, "CLIENT TRACKING ON BCAST PREFIX a"), "overlaps"));
	check(c, "SET a:own 1", "OK");
	check(w, "MSET b:1 1 c:1 1", "OK");
	expect(c, "[invalidate [b:1]]");
	expect_nothing(c);
	check(w, "EVAL \"return redis.call('set', 'b:' .. string.rep('x', 2000), 1)\" 0", "OK");
	expect(c, "[invalidate nil]");
}

static void test_change_before_the_reply(void **state)
{
	struct conn *w = conn_to(0), *c = tracked("");

	check(c, "GET other", "nil");
	say(c, "GET k");
	conn_feed(c);
	redis_client_pause(c->client, true);
	net_run(100 * ENV_MS);
	check(w, "SET k v", "OK");
	net_run(100 * ENV_MS);
	redis_client_pause(c->client, false);
	expect(c, "nil");
	expect(c, "[invalidate [k]]");
}

static void test_lost_report_flushes(void **state)
{
	struct conn *w = conn_to(0), *c = tracked("");

	check(c, "GET k", "nil");
	drop(WIRE_CHANGES_REPORT);
	check(w, "SET other v", "OK");
	net_run(100 * ENV_MS);
	drop(0);
	expect(c, "[invalidate nil]");
}

/* The owners of older releases behave in the same way. */
static void test_silent_owners_flush(void **state)
{
	struct conn *c = tracked("");

	drop(WIRE_CHANGES_REQUEST);
	for (int i = 0; i < 3; i++) {
		check(c, "GET k", "nil");
		net_run(4 * ENV_SEC);
		assert_true(has_reply(c));
		expect(c, "[invalidate nil]");
	}
	drop(0);
	node_kill(2);
	net_run(15 * ENV_SEC);
	check(c, "GET k", "nil");
	net_run(10 * ENV_SEC);
	expect_nothing(c);
}

static struct conn *redirected_to(struct conn *target)
{
	char option[40];

	check(target, "SUBSCRIBE __redis__:invalidate", "[subscribe __redis__:invalidate 1]");
	snprintf(option, sizeof(option), "REDIRECT %" PRIu64, target->client->id);
	return tracked(option);
}

static void test_redirect(void **state)
{
	struct conn *w = conn_to(0);

	assert_non_null(strstr(call(w, "CLIENT TRACKING ON REDIRECT 7"), "does not exist"));
	check(w, "CLIENT GETREDIR", "-1");
	for (uint32_t node = 1; node < 3; node++) {
		struct conn *target = conn_to(node), *c = redirected_to(target);

		call(c, "MGET a b");
		check(w, "SET a 1", "OK");
		expect(target, "[message __redis__:invalidate [a]]");
		conn_close(target);
		expect_nothing(c);
		check(w, "SET b 1", "OK");
		assert_non_null(strstr(reply(c), "[tracking-redir-broken "));
	}
}

static void test_redirect_is_cut_off(void **state)
{
	struct conn *target = conn_to(2), *c = redirected_to(target);

	drop(WIRE_CHANGES_INVALIDATE);
	expect(target, "[message __redis__:invalidate nil]");
	assert_true(redis_client_killed(c->client));
}

static void test_redirect_to_another_user(void **state)
{
	struct conn *c = conn_to(1);

	for (uint32_t node = 1; node < 3; node++) {
		struct redis_client *bob = conn_to(node)->client;

		assert_int_equal(redis_client_user(bob, "bob", false), 0);
		assert_non_null(strstr(call(c, "CLIENT TRACKING ON REDIRECT %" PRIu64, bob->id),
				       "does not exist"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_idle_channels_share_a_lease),
		NET_TEST(test_many_patterns),
		NET_TEST(test_new_pattern_gets_no_old_message),
		NET_TEST(test_order_of_a_pipeline),
		NET_TEST(test_order_behind_a_late_message),
		NET_TEST(test_order_after_lost_notifications),
		NET_TEST(test_late_message_of_another_node_disconnects_nobody),
		NET_TEST(test_many_blocked_keys),
		NET_TEST(test_reads_are_invalidated_once),
		NET_TEST(test_opting_in_and_out),
		NET_TEST(test_broadcast),
		NET_TEST(test_change_before_the_reply),
		NET_TEST(test_lost_report_flushes),
		NET_TEST(test_silent_owners_flush),
		NET_TEST(test_redirect),
		NET_TEST(test_redirect_is_cut_off),
		NET_TEST(test_redirect_to_another_user),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
