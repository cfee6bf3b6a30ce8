// SPDX-License-Identifier: GPL-2.0-or-later
/* Long strings: a command costs what it reads or changes, and still sees one version. */
#include <frontends/redis/tests/test_nodes.h>

#include <common/base/be.h>
#include <kv/api/chunk.h>
#include <kv/api/node_txn.h>

#define LEN    (20 * DHT_CHUNK_LEN)
#define LAG_NS (20 * ENV_MS)

static const struct dht_counters *reads_of(uint32_t node)
{
	return dht_counters(node_dht(net.g.peer[node].node));
}

static const struct txn_counters *commits_of(uint32_t node)
{
	return txns_counters(node_txns(net.g.peer[node].node));
}

/* The key "s" gets LEN bytes: zeros, then "end". */
static struct conn *with_string(void)
{
	struct conn *c = conn_to(0);

	assert_int_equal(strtoul(call(c, "SETRANGE s %zu end", LEN - 3), NULL, 10), LEN);
	net_run(100 * ENV_MS);
	return c;
}

static void test_short_replies_do_not_read_the_value(void **state)
{
	struct conn *c = with_string();

	check(c, "EXISTS s", "1");
	check(c, "TYPE s", "string");
	check(c, "TTL s", "-1");
	check(c, "STRLEN s", "1228800");
	check(c, "MEMORY USAGE s", "1228801");
	check(c, "GETRANGE s -3 -1", "end");
	check(c, "GETBIT s 9830397", "1");
	check(c, "BITCOUNT s -3 -1", "12");
	check(c, "BITFIELD s GET u8 #1228799 GET u16 #614399 GET u8 9830396", "[100 28260 64]");
	check(c, "SET s short NX", "nil");
	check(c, "WATCH s", "OK");
	check(c, "MULTI", "OK");
	check(c, "DEL s", "QUEUED");
	check(c, "EXEC", "[1]");
	assert_int_equal(reads_of(0)->large_reads, 0);
	assert_int_equal(commits_of(1)->behind, 0);
}

static void test_value_is_read_when_a_later_pass_needs_it(void **state)
{
	struct conn *c = with_string();

	check(c,
	      "EVAL \"if redis.call('exists','s') == 1 then return #redis.call('get','s') end\" 0",
	      "1228800");
}

static void test_small_change_writes_one_chunk(void **state)
{
	struct conn *c = with_string();
	uint64_t votes = commits_of(1)->votes;

	check(c, "SETBIT s 5000000 1", "0");
	check(c, "APPEND s !", "1228801");
	net_run(100 * ENV_MS);
	assert_int_equal(commits_of(1)->votes - votes, 4);
	c = conn_to(2);
	check(c, "BITCOUNT s", "15");
}

/* A copy for each command would exceed the memory of a transaction. */
static void test_many_changes_in_one_transaction(void **state)
{
	static const char *const commands[] = { "BITFIELD s SET u1 0 0 GET u1 ",
						"BITFIELD s INCRBY u32 0 ", "APPEND s ",
						"EXPIRE s 100" };
	struct conn *c = with_string();

	for (size_t k = 0; k < sizeof(commands) / sizeof(*commands); k++) {
		check(c, "MULTI", "OK");
		for (int i = 0; i < 600; i++)
			assert_string_equal(call(c, "%s%d", commands[k], i), "QUEUED");
		assert_int_equal(*call(c, "EXEC"), '[');
	}
	check(c, "BITFIELD s GET u32 0", "[179700]");
	check(c, "GETRANGE s -6 -1", "598599");
}

static void test_replaced_string_is_still_returned(void **state)
{
	struct conn *c = conn_to(0);

	check(c, "EVAL \"redis.call('append','s','old') return redis.call('getset','s','new')\" 0",
	      "old");
}

/* Positions near the boundaries of chunks, with and without a header before the string. */
static size_t position(void)
{
	return (1 + rng_below(&net.g.rng, 4)) * DHT_CHUNK_LEN - 20 + rng_below(&net.g.rng, 24);
}

static void test_random_changes(void **state)
{
	struct conn *conn[] = { conn_to(0), conn_to(1), conn_to(2) };
	static char model[5 * DHT_CHUNK_LEN];
	size_t len = 0;

	for (int i = 100; i < 400; i++) {
		struct conn *c = conn[i % 3], *other = conn[(i + 1) % 3];
		size_t at = position();
		char text[12];

		if (i % 20 == 0) {
			call(c, "DEL s");
			memset(model, 0, len);
			len = 0;
		}
		call(c, i % 7 < 4 ? "EXPIRE s 1000" : "PERSIST s");
		snprintf(text, sizeof(text), "%d", i);
		call(c, "SETRANGE s %zu %s", at, text);
		memcpy(model + at, text, 3);
		len = at + 3 > len ? at + 3 : len;
		assert_string_equal(call(other, "GETRANGE s %zu %zu", at, at + 2), text);
		call(other, "GET s");
		assert_int_equal(other->text.len, len);
		assert_memory_equal(other->text.data, model, len);
	}
}

/* Requests of node 0 are postponed to the next multiple of LAG_NS, so other nodes win each race. */
static bool postpone(const struct letter *l)
{
	uint16_t type = be16_load(l->data + WIRE_OFF_TYPE);
	struct letter *copy;

	if (l->from || !(l->due_ns % LAG_NS) || (type != WIRE_DHT_READ && type != WIRE_TXN_ASK))
		return false;
	copy = malloc(sizeof(*l) + l->len);
	if (!copy)
		abort();
	memcpy(copy, l, sizeof(*l) + l->len);
	copy->due_ns += LAG_NS - l->due_ns % LAG_NS;
	letter_queue(&net.g, copy);
	return true;
}

/* Run one command of @c while @writers repeat another one without a pause. */
static const char *beside(struct conn *c, const char *command, struct conn *writers[2],
			  const char *write)
{
	uint64_t end = net.g.now_ns + 3 * ENV_SEC;

	net.g.lost = postpone;
	for (say(c, "%s", command); !has_reply(c); net_step()) {
		assert_true(net.g.now_ns < end);
		for (int i = 0; i < 2; i++) {
			if (!has_reply(writers[i]))
				continue;
			reply(writers[i]);
			say(writers[i], "%s", write);
		}
	}
	return reply(c);
}

/* Both counters are always equal. */
static void test_readers_beside_writers(void **state)
{
	static const char write[] = "BITFIELD s INCRBY u8 #1000 1 INCRBY u8 #1200000 1";
	struct conn *c = with_string(), *writers[] = { conn_to(1), conn_to(2) };

	say(writers[0], "PING");
	say(writers[1], "PING");
	for (int i = 0; i < 5; i++) {
		const char *value = beside(c, "GET s", writers, write);

		assert_int_equal(c->text.len, LEN);
		assert_int_equal(value[1000], value[1200000]);
	}
	assert_true(reads_of(0)->chunk_restarts > 0);
}

/* The first counter is in the head, the second one only in a chunk. */
static void test_parts_beside_writers(void **state)
{
	static const char write[] = "BITFIELD s INCRBY u8 #0 1 INCRBY u8 #70000 1";
	static const char read[] = "BITFIELD_RO s GET u8 #0 GET u8 #70000";
	struct conn *c = conn_to(0), *writers[] = { conn_to(1), conn_to(2) };
	long last = 0, changes = 0;

	say(writers[0], "PING");
	say(writers[1], "PING");
	for (int i = 0; i < 1000 && changes < 20; i++) {
		char *second;
		long first = strtol(beside(c, read, writers, write) + 1, &second, 10);

		assert_int_equal(first, strtol(second, NULL, 10));
		changes += first != last;
		last = first;
	}
	assert_int_equal(changes, 20);
}

/* The string changes after its chunk was read, and before the script's reads are validated. */
static void test_part_is_read_again_after_a_conflict(void **state)
{
	struct conn *c = with_string(), *writer = conn_to(1);
	uint64_t reads = reads_of(0)->ops;

	/* The count must not include a read of the flush record. */
	net.redis[0]->flush.until_ns = UINT64_MAX;
	net.g.lost = postpone;
	say(c, "EVAL \"redis.call('get','x') return redis.call('getrange','s',-3,-1)\" 0");
	while (reads_of(0)->ops < reads + 3)
		net_step();
	call(writer, "SETRANGE s %zu new", LEN - 3);
	assert_string_equal(reply(c), "new");
}

static void test_flush_beside_writers(void **state)
{
	struct conn *c = conn_to(0), *writers[] = { conn_to(1), conn_to(2) };

	for (int i = 0; i < 30; i++)
		call(c, "SETRANGE k%d 60000 x", i);
	say(writers[0], "INCR z");
	say(writers[1], "INCR z");
	net_run(100 * ENV_MS);
	assert_string_equal(beside(c, "FLUSHALL", writers, "INCR z"), "OK");
	check(c, "EXISTS k0 k29", "0");
}

/* Each transaction deletes one of the values, in batches. */
static void assert_deleted_singly(struct conn *c, const char *command)
{
	uint64_t large = 0;

	call(c, "EXPIRE s 10");
	check(c, "COPY s t", "1");
	check(c, "COPY s u", "1");
	check(c, "COPY s v", "1");
	for (uint32_t i = 0; i < NODES; i++)
		large -= commits_of(i)->large;
	call(c, "%s", command);
	net_run(14 * ENV_SEC);
	for (uint32_t i = 0; i < NODES; i++)
		large += commits_of(i)->large;
	assert_int_equal(large, 4);
	check(c, "DBSIZE", "0");
}

static void test_flush_is_bounded_by_bytes(void **state)
{
	assert_deleted_singly(with_string(), "FLUSHALL");
}

static void test_expiry_is_bounded_by_bytes(void **state)
{
	assert_deleted_singly(with_string(), "PING");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_short_replies_do_not_read_the_value),
		NET_TEST(test_value_is_read_when_a_later_pass_needs_it),
		NET_TEST(test_small_change_writes_one_chunk),
		NET_TEST(test_many_changes_in_one_transaction),
		NET_TEST(test_replaced_string_is_still_returned),
		NET_TEST(test_random_changes),
		NET_TEST(test_readers_beside_writers),
		NET_TEST(test_parts_beside_writers),
		NET_TEST(test_part_is_read_again_after_a_conflict),
		NET_TEST(test_flush_beside_writers),
		NET_TEST(test_flush_is_bounded_by_bytes),
		NET_TEST(test_expiry_is_bounded_by_bytes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
