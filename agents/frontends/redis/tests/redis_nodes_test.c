// SPDX-License-Identifier: GPL-2.0-or-later
/* Three nodes answer as one server: order, load, databases, cursors and channels. */
#include <frontends/redis/tests/test_nodes.h>

#include <overlay/ring/transfer/page.h>

/* A reader of the flag and then of the data, pipelined too, never sees the flag first. */
static void test_pipeline_order(void **state)
{
	struct conn *w = conn_to(0), *r = conn_to(1);

	for (int round = 1; round <= 5; round++) {
		long flag;

		for (int i = 0; i < 20; i++)
			say(w, "RPUSH data x");
		say(w, "SET flag %d", round);
		do {
			flag = strtol(call(r, "GET flag\nLLEN data"), NULL, 10);
			assert_true(strtol(reply(r), NULL, 10) >= 20 * flag);
		} while (flag < round);
		for (int i = 0; i < 21; i++)
			reply(w);
	}
	assert_true(redis_counters(net.redis[0])->combined >= 5 * 20UL);
}

/* Commands that share a transaction do not share a refusal. */
static void test_batch_refusal(void **state)
{
	struct conn *c = conn_to(0);

	check(c, "INCR a\nINCR a\nSETRANGE b 20000000 x\nINCR a\nGET b", "1");
	assert_string_equal(reply(c), "2");
	assert_string_equal(reply(c), "ERR the string would be longer than XOS can store");
	assert_string_equal(reply(c), "3");
	assert_string_equal(reply(c), "nil");
}

/* Both EXECs wait for the key and then share a transaction; the first invalidates the second. */
static void test_watch_in_shared_transaction(void **state)
{
	struct conn *holder = conn_to(0), *c[2] = { conn_to(0), conn_to(0) };

	for (int i = 0; i < 2; i++) {
		check(c[i], "WATCH w", "OK");
		check(c[i], "MULTI", "OK");
		check(c[i], "INCR w", "QUEUED");
		check(c[i], "INCR hot", "QUEUED");
	}
	say(holder, "INCR hot");
	say(c[0], "EXEC");
	check(c[1], "EXEC", "nil");
	assert_string_equal(reply(c[0]), "[1 2]");
	assert_int_equal(redis_counters(net.redis[0])->combined, 1);
}

/* As in Redis, a write that reaches the node after EXEC does not abort it. */
static void test_exec_precedes_later_write(void **state)
{
	struct conn *watcher = conn_to(0), *writer = conn_to(0);

	check(writer, "MSET w 1 other 2", "OK");
	/* A range read keeps EXEC busy until the write has reached the replicas. */
	check(writer, "RPUSH list a b c d e f g h i j k l", "12");
	net_run(100 * ENV_MS);
	check(watcher, "WATCH w", "OK");
	check(watcher, "MULTI", "OK");
	check(watcher, "LRANGE list 0 -1", "QUEUED");
	check(watcher, "GET other", "QUEUED");
	say(watcher, "EXEC");
	check(writer, "SET w 3", "OK");
	assert_string_equal(reply(watcher), "[[a b c d e f g h i j k l] 2]");
}

static bool cut_off_node_0(const struct letter *l)
{
	return l->to == 0 && l->channel == ENV_STREAM && l->from == 1;
}

/* Node 0 misses a write, and reads its own replica first. */
static void test_stale_replica_is_not_believed(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1);
	uint64_t peeks;

	check(b, "MSET k 1 j 1", "OK");
	net_run(100 * ENV_MS);
	net.g.lost = cut_off_node_0;
	check(b, "MSET k 5 j 5 n 5", "OK");
	net.g.lost = NULL;
	peeks = dht_counters(node_dht(net.g.peer[0].node))->peeks;
	check(a, "SETNX j 9", "0");
	check(a, "EXISTS n n", "2");
	check(a, "INCR k", "6");
	assert_true(dht_counters(node_dht(net.g.peer[0].node))->peeks >= peeks + 3);
}

/* Clients that repeat a command on one key end up in one transaction, not in two that alternate. */
static void test_hot_key_gathers_clients(void **state)
{
	enum { CLIENTS = 40, COMMANDS = 10 * CLIENTS };
	const struct redis_counters *count = redis_counters(net.redis[0]);
	uint32_t sent = 0, done = 0;
	struct conn *c[CLIENTS];

	for (uint32_t i = 0; i < CLIENTS; i++) {
		say(c[i] = conn_to(0), "RPUSH q %u", sent++);
		if (i == CLIENTS / 2)
			net_step();
	}
	for (; done < COMMANDS; net_step()) {
		for (uint32_t i = 0; i < CLIENTS; i++) {
			if (!has_reply(c[i]))
				continue;
			assert_in_range(strtol(reply(c[i]), NULL, 10), 1, COMMANDS);
			done++;
			if (sent < COMMANDS)
				say(c[i], "RPUSH q %u", sent++);
		}
	}
	check(c[0], "LLEN q", "400");
	assert_in_range(COMMANDS - count->combined, 10, 13);
}

static bool silence_node_0(const struct letter *l)
{
	return l->from == 0 && l->to != 0;
}

/* A key changes while its writer reads a range. It begins again without trying to commit. */
static void test_stale_guess_restarts(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1);

	check(a, "HSET h f v", "1");
	/* Node 1 could not find node 0 once that is silent. */
	check(b, "SET other v", "OK");
	net_run(100 * ENV_MS);
	net.g.lost = silence_node_0;
	say(a, "INCR n\nHGETALL h");
	check(b, "INCR n", "1");
	net_run(20 * ENV_MS);
	net.g.lost = NULL;
	assert_string_equal(reply(a), "2");
	assert_int_equal(redis_counters(net.redis[0])->restarts, 1);
	assert_int_equal(redis_counters(net.redis[0])->conflicts, 0);
}

/* The key's time to live is shorter than the reads of the transaction that sets it. */
static void test_short_expiry_in_batch(void **state)
{
	struct conn *c = conn_to(0);

	check(c, "SET k v PX 1\nGET k\nEXISTS a b c d", "OK");
	assert_string_equal(reply(c), "v");
	assert_string_equal(reply(c), "0");
	assert_int_equal(redis_counters(net.redis[0])->conflicts, 0);
}

static bool lose_some(const struct letter *l)
{
	return rng_next(&net.g.rng) % 100 == 0;
}

/* Return: false if the transaction failed. */
static bool exec_reply(struct conn *c, uint32_t queued, const char **text)
{
	for (uint32_t i = 0; i <= queued; i++)
		reply(c);
	*text = reply(c);
	return **text == '[';
}

/*
 * Each transfer also counts itself. While messages are lost, an audit on any node sees a constant
 * sum, and all transfers that were acknowledged before it began.
 */
static void test_transfers_are_serialisable(void **state)
{
	struct conn *w[NODES] = { conn_to(0), conn_to(1), conn_to(2) };
	struct conn *r[NODES] = { conn_to(0), conn_to(1), conn_to(2) };
	long acked = 0, audits = 0, sum, count;
	const char *text;
	char *at;

	check(w[0], "HSET bank a 100 b 100", "2");
	check(w[0], "MSET c 100 count 0", "OK");
	net.g.lost = lose_some;
	for (uint32_t round = 0; round < 40; round++) {
		for (uint32_t i = 0; i < NODES; i++)
			say(w[i], "MULTI\nHINCRBY bank %c -%u\nINCRBY c %u\nINCR count\nEXEC",
			    'a' + (round + i) % 2, i + 1, i + 1);
		say(r[round % NODES], "MULTI\nGET count\nGET c\nHGET bank a\nHGET bank b\nEXEC");
		if (exec_reply(r[round % NODES], 4, &text)) {
			count = strtol(text + 1, &at, 10);
			for (sum = 0; *at == ' ';)
				sum += strtol(at, &at, 10);
			assert_int_equal(sum, 300);
			assert_in_range(count, acked, (round + 1) * NODES);
			audits++;
		}
		for (uint32_t i = 0; i < NODES; i++)
			acked += exec_reply(w[i], 3, &text);
	}
	assert_true(audits > 20 && acked > 60);
}

static bool lose_checks(const struct letter *l)
{
	return l->kind == ENTRY_CHECK;
}

/* Far more reads than the node has slots for: all are answered, and none overtakes for long. */
static void test_overload(void **state)
{
	struct conn *c[40];

	/* The reads take slots only once their checks have failed. */
	net.g.lost = lose_checks;
	for (int i = 0; i < 40; i++) {
		c[i] = conn_to(0);
		for (int k = 0; k < 16; k++)
			say(c[i], "GET k%d.%d", i, k);
	}
	for (int i = 0; i < 40 * 16; i++)
		assert_string_equal(reply(c[i / 16]), "nil");
	assert_true(redis_counters(net.redis[0])->node_full > 0);
}

static void test_reader_is_not_starved(void **state)
{
	struct conn *r = conn_to(0), *w[2] = { conn_to(1), conn_to(2) };
	uint32_t writes = 0;

	for (int i = 0; i < 1000; i++)
		say(r, "HSET h f%04d 0", i);
	for (int i = 0; i < 1000; i++)
		assert_string_equal(reply(r), "1");
	for (int round = 0; round < 3; round++) {
		const char *all;

		for (int i = 0; i < 2; i++)
			say(w[i], "HSET h f0000 0 f0999 0");
		for (say(r, "HVALS h"); !has_reply(r); net_step()) {
			for (int i = 0; i < 2; i++) {
				if (!has_reply(w[i]))
					continue;
				assert_string_equal(reply(w[i]), "0");
				writes++;
				say(w[i], "HSET h f0000 %u f0999 %u", writes, writes);
			}
		}
		all = reply(r);
		assert_int_equal(*all, '[');
		assert_int_equal(strtol(all + 1, NULL, 10), strtol(strrchr(all, ' '), NULL, 10));
		for (int i = 0; i < 2; i++)
			assert_string_equal(reply(w[i]), "0");
	}
	assert_true(redis_counters(net.redis[0])->guards > 0);
}

/* SET does not read its key first, and these keys are the last of many. */
static void test_reader_of_many_keys_is_not_starved(void **state)
{
	struct conn *r = conn_to(0), *w = conn_to(1);

	say(w, "SET k599 0");
	say(r, "MULTI");
	assert_string_equal(reply(r), "OK");
	for (int i = 0; i < 600; i++) {
		say(r, "EXISTS k%d", i);
		assert_string_equal(reply(r), "QUEUED");
	}
	for (say(r, "EXEC"); !has_reply(r); net_step()) {
		if (!has_reply(w))
			continue;
		assert_string_equal(reply(w), "OK");
		say(w, "SET k599 0");
	}
	assert_int_equal(*reply(r), '[');
	assert_string_equal(reply(w), "OK");
	assert_int_equal(redis_counters(net.redis[0])->guards, 1);
}

static void test_request_too_large(void **state)
{
	struct conn *c = conn_to(0);
	static const char head[] = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$70000\r\n";

	append(&c->in, head, strlen(head));
	for (int i = 0; i < 7000; i++) {
		append(&c->in, "0123456789", 10);
		conn_feed(c);
	}
	check(c, "\r\nEXISTS k",
	      "ERR the command is too large: the limits are 4096 arguments and 64 KiB");
	assert_string_equal(reply(c), "0");
}

/* More keys than a pass guesses, and a value that is stored in chunks. */
static void test_large(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1);

	check(a, "MULTI", "OK");
	for (int i = 0; i < 2100; i++)
		say(a, "INCR k%d", i);
	for (int i = 0; i < 2100; i++)
		reply(a);
	assert_int_equal(strlen(call(a, "EXEC")), 2 * 2100 + 1);
	check(b, "GET k2099", "1");
	check(a, "SETRANGE large 99999 x", "100000");
	check(b, "KEYS l*", "[large]");
	call(b, "RANGE l m");
	assert_int_equal(b->text.len, strlen("[nil [large ]]") + 100000);
	check(b, "APPEND large y", "100001");
}

static void test_databases(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1);

	check(a, "SET k zero", "OK");
	check(b, "SELECT 3", "OK");
	check(b, "GET k", "nil");
	check(b, "HSET k f three", "1");
	check(b, "SET gone 1 PX 100", "OK");
	net_run(120 * ENV_SEC);
	check(a, "KEYS *", "[k]");
	check(b, "SCAN 0", "[0 [k]]");
	check(b, "DBSIZE", "1");
	check(b, "RANDOMKEY", "k");
	check(b, "MEMORY USAGE k", "70");
	assert_string_equal(ask(&net.g, 2, DHT_GET, "k", NULL).value, "zero");
	check(a, "WATCH k", "OK");
	check(b, "SWAPDB 0 3", "OK");
	check(a, "MULTI\nEXEC", "OK");
	assert_string_equal(reply(a), "nil");
	check(a, "HGET k f", "three");
	check(b, "GET k", "zero");
	check(a, "MULTI\nSELECT 3\nGET k\nEXEC", "OK");
	reply(a);
	reply(a);
	assert_string_equal(reply(a), "[OK zero]");
	check(a, "GET k", "zero");
	check(a, "FLUSHDB", "OK");
	check(b, "DBSIZE", "0");
	check(b, "SELECT 0", "OK");
	check(b, "DBSIZE", "1");
	for (int i = 0; i < 1100; i++)
		say(a, "SET k%d v", i);
	for (int i = 0; i < 1100; i++)
		reply(a);
	assert_int_equal(*call(a, "RANDOMKEY"), 'k');
	check(b, "FLUSHALL", "OK");
	check(a, "KEYS *", "[]");
	check(b, "KEYS *", "[]");
	check(b, "SELECT 16", "ERR DB index is out of range");
}

static void test_xread_keeps_its_place_among_writes(void **state)
{
	struct conn *before = conn_to(0), *reader = conn_to(0), *after = conn_to(0);

	check(before, "XADD s 1 f v", "1-0");
	say(before, "XADD s 2 f v");
	say(reader, "XREAD BLOCK 0 STREAMS s $");
	say(after, "XADD s 3 f v");
	assert_string_equal(reply(reader), "[[s [[3-0 [f v]]]]]");
}

static uint64_t reads_of(uint32_t node)
{
	const struct dht_counters *n = dht_counters(net.redis[node]->config.dht);

	return n->peeks + n->ops;
}

static void test_set_does_not_read(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1);
	uint64_t reads;

	check(a, "MSET k 1 l 1", "OK");
	check(a, "SET k 2 EX 100", "OK");
	/* The count must not include a read of the flush record. */
	net.redis[0]->flush.until_ns = UINT64_MAX;
	reads = reads_of(0);
	check(a, "SET k 3", "OK");
	check(a, "MSET k 4 l 4 new 4", "OK");
	assert_int_equal(reads_of(0), reads);
	check(b, "MGET k l new", "[4 4 4]");
	check(a, "TTL k", "-1");
}

static bool count_element(void *ctx, struct bytes key, struct bytes value)
{
	struct wire_dht_stored s;

	assert_int_equal(wire_set_decode(&wire_dht_stored_set, value, &s), 0);
	*(uint32_t *)ctx += key.len > 4 && key.data[2] == REDIS_HIDDEN &&
			    key.data[3] == REDIS_ELEM && s.has_value;
	return true;
}

static uint32_t stored_elements(void)
{
	const uint8_t from = PAGE_PREFIX, to = PAGE_PREFIX + 1;
	uint32_t n = 0;

	net_run(10 * ENV_SEC);
	store_scan(store_mem_store(net.g.peer[1].disk), bytes_of(&from, 1), bytes_of(&to, 1),
		   count_element, &n);
	return n;
}

static void test_set_replaces_a_collection_whole(void **state)
{
	struct conn *a = conn_to(0);

	check(a, "HSET h f 1 g 2", "2");
	check(a, "RPUSH l a b", "2");
	assert_int_equal(stored_elements(), 4);
	check(a, "SET h v", "OK");
	assert_int_equal(stored_elements(), 2);
	say(a, "SET l v");
	say(a, "GET l");
	assert_string_equal(reply(a), "OK");
	assert_string_equal(reply(a), "v");
	assert_int_equal(stored_elements(), 0);
}

/* Each page is requested from another node than the one that returned the cursor. */
static void test_cursor_on_any_node(void **state)
{
	struct conn *c[NODES] = { conn_to(0), conn_to(1), conn_to(2) };
	char cursor[CURSOR_TEXT_MAX] = "0", first[CURSOR_TEXT_MAX], keys[64] = "";

	check(c[0], "MSET a 1 b 1 c 1 d 1 e 1", "OK");
	for (uint32_t i = 0; !i || strcmp(cursor, "0"); i++) {
		const char *page = call(c[i % NODES], "SCAN %s COUNT 2", cursor);

		assert_int_equal(sscanf(page, "[%23s [%8[^]]", cursor, keys + strlen(keys)), 2);
		if (!i)
			memcpy(first, cursor, sizeof(first));
	}
	assert_string_equal(keys, "a bc de");
	assert_non_null(strstr(call(c[2], "SCAN %s COUNT 2", first), "[c d]"));
}

static void test_subscribers_of_all_nodes(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(1), *second = conn_to(1), *c = conn_to(2);

	check(a, "SUBSCRIBE x", "[subscribe x 1]");
	check(b, "SUBSCRIBE y x", "[subscribe y 1]");
	assert_string_equal(reply(b), "[subscribe x 2]");
	check(second, "SUBSCRIBE x", "[subscribe x 1]");
	check(c, "PUBSUB NUMSUB x y z", "[x 3 y 1 z 0]");
	check(c, "PUBSUB CHANNELS", "[x y]");
	check(c, "PUBSUB CHANNELS y*", "[y]");
	check(a, "PSUBSCRIBE *", "[psubscribe * 2]");
	check(b, "PSUBSCRIBE *", "[psubscribe * 3]");
	check(c, "PUBSUB NUMPAT", "1");
	check(second, "SSUBSCRIBE x", "[ssubscribe x 1]");
	check(c, "PUBSUB SHARDNUMSUB x", "[x 1]");
	check(c, "PUBSUB SHARDCHANNELS", "[x]");
	check(c, "SPUBLISH x shard", "1");
	check(c, "PUBLISH x plain", "5");
	assert_string_equal(reply(second), "[smessage x shard]");
	assert_string_equal(reply(a), "[message x plain]");
	assert_string_equal(reply(a), "[pmessage * x plain]");
	conn_close(b);
	net_run(200 * ENV_MS);
	check(c, "PUBSUB NUMSUB x y", "[x 2 y 0]");
}

static void test_notifications(void **state)
{
	struct conn *sub = conn_to(0), *admin = conn_to(1), *w = conn_to(2);

	check(w, "SELECT 2", "OK");
	check(sub, "SUBSCRIBE __keyevent@2__:expired", "[subscribe __keyevent@2__:expired 1]");
	check(admin, "CONFIG SET notify-keyspace-events Ex", "OK");
	check(w, "CONFIG GET notify*", "[notify-keyspace-events xE]");
	check(w, "SET k v PX 1500", "OK");
	net_run(60 * ENV_SEC);
	assert_string_equal(reply(sub), "[message __keyevent@2__:expired k]");
	assert_false(has_reply(sub));
}

static void test_clients(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(0);

	redis_client_local(a->client, "[fd00::1]:6379");
	check(a, "SENTINEL GET-MASTER-ADDR-BY-NAME any", "[fd00::1 6379]");
	check(b, "CLIENT SETNAME worker", "OK");
	assert_non_null(strstr(call(a, "CLIENT LIST"), " name=worker "));
	check(a, "CLIENT REPLY SKIP\nECHO one\nECHO two", "two");
	check(a, "CLIENT KILL TYPE normal", "1");
	assert_true(redis_client_killed(b->client));
	assert_false(redis_client_killed(a->client));
	check(a, "CONFIG SET maxmemory 1", "OK");
	check(a, "SET k v", "OOM command not allowed when used memory > 'maxmemory'.");
	check(a, "DEL k", "0");
	check(a, "COMMAND GETKEYS MSET a 1 b 2", "[a b]");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_pipeline_order),
		NET_TEST(test_batch_refusal),
		NET_TEST(test_watch_in_shared_transaction),
		NET_TEST(test_exec_precedes_later_write),
		NET_TEST(test_stale_replica_is_not_believed),
		NET_TEST(test_stale_guess_restarts),
		NET_TEST(test_hot_key_gathers_clients),
		NET_TEST(test_short_expiry_in_batch),
		NET_TEST(test_transfers_are_serialisable),
		NET_TEST(test_overload),
		NET_TEST(test_reader_is_not_starved),
		NET_TEST(test_reader_of_many_keys_is_not_starved),
		NET_TEST(test_request_too_large),
		NET_TEST(test_large),
		NET_TEST(test_databases),
		NET_TEST(test_xread_keeps_its_place_among_writes),
		NET_TEST(test_set_does_not_read),
		NET_TEST(test_set_replaces_a_collection_whole),
		NET_TEST(test_cursor_on_any_node),
		NET_TEST(test_subscribers_of_all_nodes),
		NET_TEST(test_notifications),
		NET_TEST(test_clients),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
