// SPDX-License-Identifier: GPL-2.0-or-later
/* Long readers see collections as of one moment, while writers go on. Node 0 has the reader. */
#include <frontends/redis/tests/test_nodes.h>

#include <kv/api/snapshot.h>

#define FIELDS 3000

static struct conn *reader, *writer;
/* What the network does to the reader's node. */
static bool loses_pins, loses_scans, loses_reads;

static bool lost(const struct letter *l)
{
	struct wire_header h;

	if (l->from || wire_header_decode(bytes_of(l->data, l->len), &h))
		return false;
	return (loses_pins && h.type == WIRE_DHT_PIN_PREFIX) ||
	       (loses_reads && h.type == WIRE_DHT_READ) || (loses_scans && h.type == WIRE_DHT_SCAN);
}

static void hash_fill(const char *key)
{
	for (int i = 0; i < FIELDS; i++)
		say(writer, "HSET %s f%04d 0", key, i);
	for (int i = 0; i < FIELDS; i++)
		assert_string_equal(reply(writer), "1");
}

static int setup(void **state)
{
	net_up(state);
	net.redis[0]->config.limits.snapshot_bytes = 1;
	net.g.lost = lost;
	loses_pins = loses_scans = loses_reads = false;
	reader = conn_to(0);
	writer = conn_to(1);
	hash_fill("h");
	check(reader, "HLEN h", "3000");
	return 0;
}

static const struct redis_counters *counters(void)
{
	return redis_counters(net.redis[0]);
}

/* Run until the reader has a snapshot, and keep it from reading pages. */
static void reader_pause(void)
{
	uint64_t before = counters()->snapshots;

	loses_scans = true;
	for (uint64_t end = net.g.now_ns + ENV_SEC; counters()->snapshots == before; net_step())
		assert_true(net.g.now_ns < end);
}

/* Run commands as one transaction of the writer, which must not wait for the reader. */
static void write_now(const char *first, const char *second)
{
	uint64_t start_ns = net.g.now_ns;

	say(writer, "MULTI\n%s\n%s\nEXEC", first, second);
	for (int i = 0; i < 3; i++)
		reply(writer);
	assert_int_equal(*reply(writer), '[');
	assert_true(net.g.now_ns - start_ns < 50 * ENV_MS);
}

/* Return: the reply to the reader's transaction of two commands. */
static const char *reader_exec(void)
{
	loses_scans = false;
	for (int i = 0; i < 3; i++)
		reply(reader);
	return reply(reader);
}

static uint32_t occurrences(const char *text, const char *part)
{
	uint32_t n = 0;

	for (; (text = strstr(text, part)); text++)
		n++;
	return n;
}

static void test_writers_do_not_wait(void **state)
{
	const char *all;

	check(writer, "SET s old", "OK");
	net_run(100 * ENV_MS);
	say(reader, "MULTI\nGET s\nHGETALL h\nEXEC");
	reader_pause();
	write_now("SET s new", "HSET h f0000 new f2999 new f1500a new");
	write_now("HDEL h f2000", "HSET h f2999 newer");
	all = reader_exec();
	assert_int_equal(occurrences(all, "new"), 0);
	assert_int_equal(occurrences(all, " 0"), FIELDS);
	assert_non_null(strstr(all, "f2000 0"));
	assert_int_equal(counters()->conflicts, 0);
	assert_int_equal(occurrences(call(reader, "HVALS h"), "new"), 3);
}

static void test_collection_is_deleted(void **state)
{
	say(reader, "MULTI\nHLEN h\nHVALS h\nEXEC");
	reader_pause();
	write_now("DEL h", "HSET h f0000 new");
	net_run(ENV_SEC);
	assert_int_equal(occurrences(reader_exec(), " 0"), FIELDS - 1);
	assert_int_equal(counters()->conflicts, 0);
}

/* The pages of a tree are read singly, and at first from the reader's own replica. */
static void test_sorted_set(void **state)
{
	const char *all;

	for (int i = 0; i < 2 * FIELDS; i++)
		say(writer, "ZADD z %d member%0900d", i, i);
	for (int i = 0; i < 2 * FIELDS; i++)
		assert_string_equal(reply(writer), "1");
	net_run(100 * ENV_MS);
	say(reader, "MULTI\nZCARD z\nZRANGE z 0 -1\nEXEC");
	reader_pause();
	loses_reads = true;
	write_now("ZADD z 5999.5 new", "ZREMRANGEBYRANK z 5980 5989");
	loses_reads = false;
	all = reader_exec();
	assert_int_equal(occurrences(all, "member"), 2 * FIELDS);
	assert_non_null(strstr(all, "05999]"));
	assert_int_equal(counters()->conflicts, 0);
}

/* A write comes between the first reads and their validation. */
static void test_keys_of_one_moment(void **state)
{
	check(writer, "SET s old", "OK");
	net_run(100 * ENV_MS);
	loses_reads = true;
	say(reader, "MULTI\nGET s\nHVALS h\nEXEC");
	net_run(10 * ENV_MS);
	assert_true(dht_pins_any(node_dht(net.g.peer[2].node)));
	write_now("SET s new", "HSET h f0000 new f2999 new");
	loses_reads = false;
	assert_int_equal(occurrences(reader_exec(), "new"), 3);
}

static void test_key_read_after_the_snapshot(void **state)
{
	check(writer, "SET s old", "OK");
	say(reader,
	    "EVAL_RO \"local v = redis.call('hvals', 'h') return {v[1], redis.call('get', 's')}\" 0");
	reader_pause();
	write_now("SET s new", "HSET h f0000 new");
	loses_scans = false;
	assert_string_equal(reply(reader), "[new new]");
	assert_int_equal(counters()->snapshots_lost, 1);
}

/* An owner may have collected tombstones that are later than the header of an idle collection. */
static void test_idle_collection_is_validated(void **state)
{
	hash_fill("idle");
	net_run(20 * ENV_SEC);
	check(writer, "HSET h f0000 0", "0");
	net_run(100 * ENV_MS);
	say(reader, "MULTI\nHVALS h\nHVALS idle\nEXEC");
	reader_pause();
	write_now("HSET h f2999 new", "HSET idle f2999 new");
	assert_int_equal(occurrences(reader_exec(), "new"), 2);
}

static void test_idle_collection_needs_none(void **state)
{
	net_run(20 * ENV_SEC);
	assert_int_equal(occurrences(call(reader, "HVALS h"), " 0"), FIELDS - 1);
	assert_int_equal(counters()->snapshots, 0);
}

static void test_pins_are_lost(void **state)
{
	loses_pins = true;
	say(reader, "MULTI\nHLEN h\nHVALS h\nEXEC");
	reader_pause();
	write_now("HSET h f0000 new", "HSET h f2999 new");
	assert_int_equal(occurrences(reader_exec(), "new"), 2);
	assert_int_equal(counters()->snapshots_lost, 1);
}

static void test_pins_end_with_the_reader(void **state)
{
	struct dht *owner = node_dht(net.g.peer[2].node);

	say(reader, "HVALS h");
	reader_pause();
	assert_true(dht_pins_any(owner));
	conn_close(reader);
	loses_scans = false;
	net_run(2 * ENV_SEC);
	assert_false(dht_pins_any(owner));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, net_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_writers_do_not_wait),
		TEST(test_collection_is_deleted),
		TEST(test_sorted_set),
		TEST(test_keys_of_one_moment),
		TEST(test_key_read_after_the_snapshot),
		TEST(test_idle_collection_is_validated),
		TEST(test_idle_collection_needs_none),
		TEST(test_pins_are_lost),
		TEST(test_pins_end_with_the_reader),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
