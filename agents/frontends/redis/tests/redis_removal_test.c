// SPDX-License-Identifier: GPL-2.0-or-later
/* Deferred removals and FLUSHALL ASYNC: what clients see before, during and after the deletion. */
#include <frontends/redis/tests/test_nodes.h>

#include <common/base/be.h>
#include <kv/gc/gc.h>
#include <overlay/ring/notice.h>

#include "old_flush.h"

#define ELEMENTS 1500

static void removals_defer(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		net.redis[i]->config.limits.defer_items = 8;
}

/* A node that seems busy starts no sweep. */
static void sweeps_pause(bool paused)
{
	for (uint32_t i = 0; i < NODES; i++)
		net.redis[i]->sweeper.len = paused;
}

/* Send @format with each number below @n in place of #. */
static void repeat(struct conn *c, uint32_t n, const char *format)
{
	for (uint32_t i = 0; i < n; i++) {
		char line[256], number[16];
		size_t len = 0;

		snprintf(number, sizeof(number), "%u", i);
		for (const char *at = format; *at; at++)
			len += (size_t)sprintf(line + len, "%.*s", *at == '#' ? 15 : 1,
					       *at == '#' ? number : at);
		say(c, "%s", line);
	}
	for (uint32_t i = 0; i < n; i++)
		assert_null(strstr(reply(c), "ERR"));
}

static uint64_t stored(void)
{
	return gc_load(node_gc(net.g.peer[2].node)).values;
}

static void stored_becomes(uint64_t items)
{
	for (int i = 0; i < 120 && stored() > items; i++)
		net_run(ENV_SEC / 2);
	net_run(2 * ENV_SEC);
	assert_in_range(stored(), 0, items);
}

static void test_list_ends(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);

	removals_defer();
	sweeps_pause(true);
	repeat(c, ELEMENTS, "RPUSH l #");
	check(c, "LTRIM l 1100 1109", "OK");
	check(other, "LPUSH l b a", "12");
	check(other, "RPUSH l z", "13");
	check(other, "SORT l BY nosort LIMIT 0 3", "[a b 1100]");
	check(c, "RENAME l m", "OK");
	assert_true(stored() > ELEMENTS);
	sweeps_pause(false);
	node_kill(0);
	stored_becomes(14);
	check(other, "LRANGE m 0 -1", "[a b 1100 1101 1102 1103 1104 1105 1106 1107 1108 1109 z]");
}

static void test_list_with_many_gaps(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);
	char *before;

	removals_defer();
	sweeps_pause(true);
	repeat(c, ELEMENTS, "RPUSH l # x");
	check(c, "LREM l -1400 x", "1400");
	check(other, "LRANGE l 198 208", "[99 x 100 101 102 103 104 105 106 107 108]");
	check(other, "LREM l 0 x", "100");
	check(other, "LINSERT l AFTER 700 y", "1501");
	check(other, "LREM l 1 702", "1");
	check(c, "RPOP l 2", "[1499 1498]");
	check(c, "LRANGE l 700 703", "[700 y 701 703]");
	before = strdup(call(c, "LRANGE l 0 -1"));
	assert_true(stored() > 2 * ELEMENTS - 10);
	sweeps_pause(false);
	for (int i = 0; i < 4; i++)
		check(c, "LRANGE l 0 -1", before);
	stored_becomes(ELEMENTS - 1);
	check(other, "LRANGE l 0 -1", before);
	free(before);
}

static void test_sorted_set(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);

	removals_defer();
	sweeps_pause(true);
	repeat(c, ELEMENTS, "ZADD z # m#");
	check(c, "ZREMRANGEBYSCORE z 10 1489", "1480");
	check(other, "ZADD z 500 m500 7.5 m600", "2");
	check(other, "ZREM z m700", "0");
	assert_true(stored() > ELEMENTS);
	sweeps_pause(false);
	for (int i = 0; i < 2; i++) {
		check(other, "ZMSCORE z m9 m10 m500 m600 m1489 m1490", "[9 nil 500 7.5 nil 1490]");
		check(other, "ZSCAN z 0 COUNT 2000 MATCH m50*", "[0 [m500 500]]");
		stored_becomes(22 + 4);
	}
}

static void test_set(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);
	long popped;

	removals_defer();
	sweeps_pause(true);
	repeat(c, ELEMENTS, "SADD s #");
	popped = strtol(call(c, "SPOP s 700") + 1, NULL, 10);
	call(c, "SPOP s 700");
	assert_string_equal(call(other, "SISMEMBER s %ld", popped), "0");
	assert_string_equal(call(other, "SADD s %ld", popped), "1");
	check(c, "SINTERCARD 1 s", "101");
	assert_true(stored() > ELEMENTS);
	sweeps_pause(false);
	stored_becomes(102);
	assert_string_equal(call(other, "SISMEMBER s %ld", popped), "1");
	check(c, "SINTERCARD 1 s", "101");
}

static void stream_fill(struct conn *c, uint32_t first, uint32_t n)
{
	for (uint32_t i = first; i < first + n; i++)
		say(c, "XADD x %u-0 f %0900u", i, i);
	while (n--)
		assert_null(strstr(reply(c), "ERR"));
}

/* The pages of new entries must not be taken for detached ones. */
static void test_stream(void **state)
{
	struct conn *c = conn_to(0);

	removals_defer();
	sweeps_pause(true);
	stream_fill(c, 1, 500);
	check(c, "XTRIM x MAXLEN 0", "500");
	stream_fill(c, 1000, 10);
	assert_true(stored() > 250);
	sweeps_pause(false);
	stored_becomes(8);
	assert_non_null(strstr(call(c, "XRANGE x - +"), "1009-0"));
}

static void test_last_element_takes_stale_ones(void **state)
{
	struct conn *c = conn_to(0);

	removals_defer();
	sweeps_pause(true);
	repeat(c, 20, "RPUSH l #");
	check(c, "LTRIM l 19 19", "OK");
	check(c, "LPOP l", "19");
	stored_becomes(0);
}

static void flush_record_cache(struct conn *c)
{
	net_run(RING_NOTICE_NS);
	check(c, "GET absent", "nil");
}

static void test_flush_async(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1), *watcher = conn_to(2);

	repeat(c, ELEMENTS, "SET k# v");
	check(c, "RPUSH list a b", "2");
	check(c, "SET other v", "OK");
	check(c, "MOVE other 1", "1");
	flush_record_cache(other);
	check(other, "INCRBY n 5", "5");
	check(watcher, "WATCH k999", "OK");
	/* The node dies before it deletes the keys. */
	net.redis[0]->flush.deleting = true;
	old_flush(net.redis[0]);
	node_kill(0);
	check(other, "INCR n", "1");
	check(other, "SET k998 new", "OK");
	check(other, "EXISTS k997", "0");
	check(other, "KEYS *", "[k998 n]");
	check(other, "DBSIZE", "2");
	check(watcher, "MULTI", "OK");
	check(watcher, "EXEC", "nil");
	assert_true(stored() > 400);
	stored_becomes(3);
	check(watcher, "MGET n k998", "[1 new]");
	check(watcher, "SELECT 1", "OK");
	check(watcher, "GET other", "v");
}

static void test_busy_node_keeps_flush_lease(void **state)
{
	struct conn *c = conn_to(0);

	ring_notice_take(net.redis[0]->config.ring);
	check(c, "GET k", "nil");
	for (uint64_t end = net.g.now_ns + ENV_SEC; net.g.now_ns < end;) {
		check(c, "GET k", "nil");
		assert_true(net.redis[0]->flush.until_ns > net.g.now_ns);
	}
}

static void test_busy_node_keeps_notify_setting(void **state)
{
	struct conn *c = conn_to(0);

	for (int i = 0; i < 30; i++) {
		check(c, "SET k v", "OK");
		net_run(100 * ENV_MS);
		assert_true(net.redis[0]->notify_until_us > txn_now(net.redis[0]->config.txns));
	}
}

static void test_owner_keeps_empty_flush_record(void **state)
{
	struct conn *c = conn_to(0);
	uint64_t until_ns;

	flush_record_cache(c);
	until_ns = net.redis[0]->flush.until_ns;
	net_run(10 * ENV_SEC);
	check(c, "SET k v", "OK");
	check(c, "GET k", "v");
	assert_int_equal(net.redis[0]->flush.until_ns, until_ns);
}

static bool lose_notices(const struct letter *l)
{
	return l->to == 2 && be16_load(l->data + WIRE_OFF_TYPE) == WIRE_RING_DESCRIBE;
}

/* The node serves clients, so no flush may rely on a notice that it has not got. */
static void test_flush_without_notice(void **state)
{
	flush_record_cache(conn_to(2));
	net.g.lost = lose_notices;
	assert_int_equal(old_flush_notice(net.redis[0]), -EHOSTUNREACH);
}

/* Other interfaces read the store, so a flushed key must not remain there. */
static void test_flush_async_deletes_before_reply(void **state)
{
	struct conn *c = conn_to(0);

	repeat(c, ELEMENTS, "SET k# v");
	net.redis[0]->flush.deleting = true;
	check(c, "FLUSHALL ASYNC", "OK");
	net_run(100 * ENV_MS);
	assert_int_equal(stored(), 0);
}

static bool lose_all(const struct letter *l)
{
	return (l->to == 2) != (l->from == 2);
}

/* Its arc may have been taken over, and a walk would then be complete without it. */
static void test_cut_off_owner_expects_no_notice(void **state)
{
	struct ring *ring = net.redis[2]->config.ring;

	net_run(RING_NOTICE_NS);
	assert_true(ring_notice_none(ring, net.g.now_ns));
	net.g.lost = lose_all;
	net_run(10 * ENV_SEC);
	assert_false(ring_notice_none(ring, net.g.now_ns));
}

/* A key that another node keeps rewriting is flushed exactly once. */
static void test_flush_resets_busy_counter(void **state)
{
	struct conn *c = conn_to(0), *other = conn_to(1);
	long last = 1000, resets = 0;

	repeat(c, ELEMENTS, "SET k# v");
	check(other, "SET n 1000", "OK");
	say(c, "FLUSHALL ASYNC");
	for (int after = 0; after < 20; after += has_reply(c)) {
		long n = strtol(call(other, "INCR n"), NULL, 10);

		resets += n == 1;
		assert_true((n == 1 || n == last + 1) && (resets || !after));
		last = n;
	}
	assert_int_equal(resets, 1);
	stored_becomes(1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_list_ends),
		NET_TEST(test_list_with_many_gaps),
		NET_TEST(test_sorted_set),
		NET_TEST(test_set),
		NET_TEST(test_stream),
		NET_TEST(test_last_element_takes_stale_ones),
		NET_TEST(test_flush_async),
		NET_TEST(test_flush_async_deletes_before_reply),
		NET_TEST(test_busy_node_keeps_flush_lease),
		NET_TEST(test_busy_node_keeps_notify_setting),
		NET_TEST(test_owner_keeps_empty_flush_record),
		NET_TEST(test_flush_without_notice),
		NET_TEST(test_cut_off_owner_expects_no_notice),
		NET_TEST(test_flush_resets_busy_counter),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
