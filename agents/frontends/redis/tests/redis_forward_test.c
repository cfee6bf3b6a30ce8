// SPDX-License-Identifier: GPL-2.0-or-later
/* Clients of three distant nodes write one key. All times are virtual. */
#include "test_nodes.h"

#include <common/env/level.h>
#include <common/wire/generated/pubsub.h>
#include <frontends/control/system_keys.h>
#include <kv/api/receipt.h>
#include <kv/runner/forward/forward.h>
#include <overlay/ring/transfer/page.h>
#include <pubsub/staged.h>

/* The next message of @type is withheld, in @letter. */
static struct {
	uint16_t type;
	struct letter *letter;
} withheld;

static bool withhold(const struct letter *l)
{
	struct wire_header h;

	if (wire_header_decode(letter_bytes(l), &h) || h.type != withheld.type)
		return false;
	withheld.type = 0;
	withheld.letter = malloc(sizeof(*l) + l->len);
	if (withheld.letter)
		memcpy(withheld.letter, l, sizeof(*l) + l->len);
	return true;
}

static void release(void)
{
	assert_int_equal(withheld.type, 0);
	withheld.letter->due_ns = net.g.now_ns;
	letter_queue(&net.g, withheld.letter);
	net_run(ENV_SEC);
}

static const struct forwarder_counters *forwards(const struct conn *c)
{
	return forward_counters(net.redis[c->node]->forwarder);
}

/* Count "n" up to 30. Return: a client whose node forwards that key. */
static struct conn *contend_in(int db, uint64_t distance_ns)
{
	struct conn *origin = net.conn;

	net.g.lost = withhold;
	for (uint32_t i = 0; i < NODES; i++) {
		net.g.peer[i].distance_ns = distance_ns;
		conn_to(i);
		assert_string_equal(call(&net.conn[i], "SELECT %d", db), "OK");
	}
	net_run(15 * ENV_SEC);
	for (uint32_t round = 0; round < 10; round++) {
		for (uint32_t i = 0; i < NODES; i++)
			say(&net.conn[i], "INCR n");
		for (uint32_t i = 0; i < NODES; i++)
			assert_in_range(strtol(reply(&net.conn[i]), NULL, 10), 3 * round + 1,
					3 * round + 3);
	}
	for (uint32_t i = 1; i < NODES; i++)
		origin = forwards(&net.conn[i])->sent > forwards(origin)->sent ? &net.conn[i] :
										 origin;
	return origin;
}

static struct conn *contend(void)
{
	return contend_in(2, 15 * ENV_MS);
}

static void test_replies(void **state)
{
	struct conn *c = contend();
	struct forwarder_counters before = *forwards(c);

	check(c, "INCR n\nLPUSH n x\nGETDEL n", "31");
	assert_non_null(strstr(reply(c), "WRONGTYPE"));
	assert_string_equal(reply(c), "31");
	check(c, "MULTI", "OK");
	check(c, "RPUSH n a b", "QUEUED");
	check(c, "EXPIRE n 100", "QUEUED");
	check(c, "EXEC", "[2 1]");
	check(c, "LPOP n 2", "[a b]");
	call(c, "HELLO 3");
	check(c, "ZINCRBY n 1.5 m", "1.5");
	assert_int_equal(c->out.data[0], ',');
	assert_int_equal(forwards(c)->sent, before.sent + 4);
	assert_int_equal(forwards(c)->revoked, before.revoked);
	check(c, "SELECT 0", "OK");
	check(c, "EXISTS n", "0");
}

static void test_long_reply_is_made_locally(void **state)
{
	struct conn *c = contend();
	uint64_t revoked = forwards(c)->revoked;

	check(c, "SETRANGE n 70000 x", "70001");
	call(c, "GETSET n short");
	assert_int_equal(c->text.len, 70001);
	assert_int_equal(forwards(c)->revoked, revoked + 1);
}

static void test_script_with_several_keys(void **state)
{
	static const char script[] =
		"redis.call('incr', ARGV[1]) return redis.call('incr', KEYS[2])";
	struct conn *c = contend();
	struct forwarder_counters before = *forwards(c);
	const char *sha = "f9ac9ad12861d0c3891a2f25e8c3f86fbaf25867";

	assert_non_null(strstr(call(c, "EVALSHA %s 2 a n b", sha), "NOSCRIPT"));
	/* Only the origin gets to know the script. */
	assert_string_equal(call(c, "EVAL \"%s\" 2 a a b", script), "1");
	assert_string_equal(call(c, "EVALSHA %s 2 a n b", sha), "31");
	assert_string_equal(call(c, "EVALSHA %s 2 a n b", sha), "32");
	assert_int_equal(forwards(c)->sent, before.sent + 2);
	assert_int_equal(forwards(c)->revoked, before.revoked);
	for (uint32_t i = 1; i < NODES; i++)
		check(&net.conn[(c->node + i) % NODES], "SCRIPT FLUSH", "OK");
	assert_string_equal(call(c, "EVALSHA %s 2 a n b", sha), "33");
	check(c, "GET b", "4");
}

static void rules_written(struct txn_run *run)
{
	assert_int_equal(run->status, 0);
}

static void test_script_has_its_permissions(void **state)
{
	struct txn_step write = { .kind = TXN_WRITE,
				  .key = bytes_of(ACL_KEY, ACL_KEY_LEN),
				  .value = bytes_str("default write n\n") };
	struct txn_run rules = { .done = rules_written, .steps = &write, .steps_n = 1 };
	struct conn *c;
	uint64_t sent;

	assert_int_equal(txn_own_start(net.redis[0]->config.txns, &rules), 0);
	c = contend();
	sent = forwards(c)->sent;
	check(c, "EVAL \"return redis.call('incr', 'near')\" 1 n", "1");
	assert_non_null(strstr(call(c, "EVAL \"return redis.call('incr', 'far')\" 1 n"), "NOPERM"));
	assert_int_equal(forwards(c)->sent, sent + 2);
}

static void test_origin_announces_messages(void **state)
{
	struct conn *c = contend(), *subscriber = conn_to((c->node + 1) % NODES);
	uint64_t sent = forwards(c)->sent;

	check(subscriber, "SUBSCRIBE news", "[subscribe news 1]");
	check(c, "EVAL \"return redis.call('publish', 'news', redis.call('incr', 'n'))\" 1 n", "1");
	assert_string_equal(reply(subscriber), "[message news 31]");
	assert_int_equal(forwards(c)->sent, sent + 1);
	assert_int_equal(pubsub_counters(net.redis[c->node]->config.pubsub)->told, 1);
}

static uint64_t stamp_of(struct conn *c, const char *line)
{
	struct wire_pubsub_news news;

	withheld.type = WIRE_PUBSUB_NEWS;
	check(c, line, "1");
	net_run(20 * ENV_MS);
	assert_int_equal(withheld.type, 0);
	assert_int_equal(wire_pubsub_news_decode(letter_bytes(withheld.letter), &news), 0);
	free(withheld.letter);
	return news.stamp;
}

/* The third node, whose clock is ahead, publishes without the delegate. Then @line is forwarded. */
static void assert_stamps_ascend(const char *line)
{
	struct conn *c = contend_in(0, 0), *third = &net.conn[(c->node + 1) % NODES];
	struct conn *delegate = &net.conn[(c->node + 2) % NODES];
	uint64_t sent = forwards(c)->sent, stamp;
	uint8_t key[PUBSUB_KEY_MAX];
	struct txns *txns;

	if (forwards(third)->served > forwards(delegate)->served) {
		delegate = third;
		third = &net.conn[(c->node + 2) % NODES];
	}
	check(delegate, "SUBSCRIBE news", "[subscribe news 1]");
	for (uint32_t i = 0; i < 3; i++)
		forward_contended(net.redis[c->node]->forwarder, FORWARD_PUBLISH,
				  pubsub_key(key, 't', bytes_str("news"), bytes_of(NULL, 0)));
	net_run(100 * ENV_MS);
	txns = net.redis[third->node]->config.txns;
	txn_clock_learn(txns, txn_now(txns) + 200000);
	stamp = stamp_of(third, "PUBLISH news 1");
	assert_true(stamp_of(c, line) > stamp);
	assert_int_equal(forwards(c)->sent, sent + 1);
}

static void test_stamp_of_publication(void **state)
{
	assert_stamps_ascend("PUBLISH news 2");
}

static void test_stamp_of_script(void **state)
{
	assert_stamps_ascend("EVAL \"return redis.call('publish', 'news', 2)\" 1 n");
}

static bool receipt_visit(void *receipts, struct bytes stored, struct bytes record)
{
	struct bytes key = bytes_of(stored.data + 2, stored.len - 2);

	*(uint32_t *)receipts += dht_key_receipt(key);
	assert_int_equal(key_in_backup(key, true), bytes_eq(key, bytes_str("n")));
	return true;
}

/* "xosctl salvage" reads the stores directly. */
static void test_receipts_are_not_salvaged(void **state)
{
	uint32_t receipts = 0;

	contend_in(0, 0);
	page_scan(store_mem_store(net.g.peer[0].disk), 0, bytes_str("n"), bytes_str("o"), false,
		  receipt_visit, &receipts);
	assert_true(receipts);
}

static void test_receipts_are_hidden(void **state)
{
	struct conn *c = contend();

	check(c, "DBSIZE", "1");
	check(c, "MULTI", "OK");
	check(c, "KEYS *", "QUEUED");
	check(c, "INCR n", "QUEUED");
	check(c, "EXEC", "[[n] 31]");
}

static void increment_without(uint16_t type)
{
	struct conn *c = contend();

	withheld.type = type;
	check(c, "INCR n", "31");
	release();
	check(c, "GET n", "31");
}

static void test_late_request(void **state)
{
	increment_without(WIRE_FORWARD_REQUEST);
}

static void test_late_response(void **state)
{
	increment_without(WIRE_FORWARD_RESPONSE);
}

static bool duplicate(const struct letter *l)
{
	withhold(l);
	return false;
}

/* The copy has not expired yet, so only the receipt stops it. */
static void test_duplicate_request(void **state)
{
	struct conn *c = contend();

	net.g.lost = duplicate;
	withheld.type = WIRE_FORWARD_REQUEST;
	check(c, "INCR n", "31");
	release();
	check(c, "GET n", "31");
}

/* The delegate refuses the job, in one transaction with a command of its own client. */
static void test_expired_request_fails_alone(void **state)
{
	struct conn *c = contend(), *local[2];

	withheld.type = WIRE_FORWARD_REQUEST;
	check(c, "INCR n", "31");
	net_run(11 * ENV_SEC);
	for (int i = 0; i < 2; i++) {
		local[i] = conn_to(withheld.letter->to);
		check(local[i], "SELECT 2", "OK");
		check(local[i], "GET n", "31");
	}
	for (int i = 0; i < 2; i++) {
		say(local[i], "INCR n");
		conn_feed(local[i]);
	}
	release();
	assert_string_equal(reply(local[0]), "32");
	assert_string_equal(reply(local[1]), "33");
}

static void test_client_disconnects(void **state)
{
	struct conn *c = contend();

	say(c, "INCR n");
	net_run(10 * ENV_MS);
	conn_close(c);
	net_run(ENV_SEC);
	check(&net.conn[(c->node + 1) % NODES], "GET n", "31");
}

static void test_reserved_name_fails_alone(void **state)
{
	struct conn *c[] = { conn_to(0), conn_to(0), conn_to(0), conn_to(0) };

	check(c[2], "MULTI", "OK");
	check(c[2], "INCR n", "QUEUED");
	append(&c[2]->in, "*2\r\n$3\r\nGET\r\n$26\r\n0123456789" RECEIPT_MARK "\r\n", 46);
	assert_string_equal(reply(c[2]), "QUEUED");
	for (int i = 0; i < 4; i++)
		say(c[i], i == 2 ? "EXEC" : "INCR n");
	assert_string_equal(reply(c[1]), "2");
	assert_non_null(strstr(reply(c[2]), "reserved"));
	assert_string_equal(reply(c[3]), "3");
}

static void test_quota_is_granted_once(void **state)
{
	static const char add[] = "EVAL \"return redis.call('rpush', 'q', 1, 2, 3)\"";
	struct txn_step write = { .kind = TXN_WRITE,
				  .key = bytes_of(ACL_KEY, ACL_KEY_LEN),
				  .value = bytes_str("default items=5 q\n") };
	struct txn_run rules = { .done = rules_written, .steps = &write, .steps_n = 1 };
	struct conn *c;
	uint64_t sent;

	assert_int_equal(txn_own_start(net.redis[0]->config.txns, &rules), 0);
	c = contend_in(0, 15 * ENV_MS);
	sent = forwards(c)->sent;
	check(c, "MSET n 1 q1 1", "OK");
	assert_int_equal(forwards(c)->sent, sent);
	assert_string_equal(call(c, "%s 1 n", add), "3");
	assert_int_equal(forwards(c)->sent, sent + 1);
	assert_non_null(strstr(call(c, "%s 1 n", add), "QUOTA"));
}

static void test_polling_ends_forwarding(void **state)
{
	struct conn *c = contend();
	uint64_t end = net.g.now_ns + 8 * ENV_SEC, sent;

	do {
		sent = forwards(c)->sent;
		for (uint32_t i = 0; i < NODES; i++)
			check(&net.conn[i], "SET n 1 NX", "nil");
	} while (net.g.now_ns < end);
	assert_int_equal(forwards(c)->sent, sent);
}

static void test_consumers_are_forwarded(void **state)
{
	struct conn *c = contend();
	struct forwarder_counters before = *forwards(c);

	check(c, "DEL n", "1");
	check(c, "RPUSH n a", "1");
	check(c, "BLPOP n 0", "[n a]");
	check(c, "XGROUP CREATE n g 0 MKSTREAM", "OK");
	check(c, "XREADGROUP GROUP g c STREAMS n >", "nil");
	check(c, "XADD n 1-1 f v", "1-1");
	check(c, "XREADGROUP GROUP g c BLOCK 0 STREAMS n >", "[[n [[1-1 [f v]]]]]");
	assert_int_equal(forwards(c)->sent, before.sent + 7);
	assert_int_equal(forwards(c)->revoked, before.revoked);
}

/* @line has two commands, of which the second blocks. */
static void assert_blocks(struct conn *c, const char *line, const char *push, const char *result)
{
	struct conn *other = &net.conn[(c->node + 1) % NODES];
	uint64_t sent = forwards(c)->sent;

	call(c, "%s", line);
	net_run(300 * ENV_MS);
	assert_non_null(c->client->blocked_cmd);
	assert_int_equal(forwards(c)->sent, sent + 1);
	call(other, "%s", push);
	assert_string_equal(reply(c), result);
	assert_int_equal(forwards(c)->sent, sent + 2);
}

static void test_consumer_blocks_at_its_origin(void **state)
{
	struct conn *c = contend();

	assert_blocks(c, "DEL n\nBLPOP n 0", "RPUSH n a", "[n a]");
	assert_blocks(c, "DEL n\nBRPOPLPUSH n m 0", "RPUSH n b", "b");
	check(c, "BLPOP n 0.1", "nil");
	call(c, "HELLO 3");
	assert_blocks(c, "XGROUP CREATE n g 0 MKSTREAM\nXREADGROUP GROUP g c BLOCK 0 STREAMS n >",
		      "XADD n 1-1 f v", "[n [[1-1 [f v]]]]");
}

/* It is woken by a list that is empty again, and then by a string. */
static void test_woken_consumer_blocks_again(void **state)
{
	static const char *const write[] = { "RPUSH n 1\nLPOP n", "SET n 1\nINCR n" };
	struct conn *c = contend(), *other = conn_to(c->node);

	check(other, "SELECT 2", "OK");
	for (uint32_t i = 0; i < 2; i++) {
		uint64_t sent = forwards(c)->sent;

		call(c, "DEL n\nBRPOPLPUSH n m 1");
		net_run(300 * ENV_MS);
		call(other, "%s", write[i]);
		reply(other);
		net_run(400 * ENV_MS);
		assert_false(has_reply(c));
		assert_in_range(forwards(c)->sent, sent + 2, sent + 3);
		assert_true(redis_counters(net.redis[c->node])->wakeups > i);
		assert_string_equal(reply(c), "nil");
		assert_int_equal(c->out.data[0], '*');
	}
}

static void test_cached_key_is_written_locally(void **state)
{
	struct conn *c = contend();
	uint64_t sent = forwards(c)->sent;

	call(c, "HELLO 3");
	check(c, "CLIENT TRACKING ON", "OK");
	check(c, "INCR n", "31");
	check(c, "INCR n\nGET n", "32");
	assert_string_equal(reply(c), "32");
	assert_string_equal(reply(c), "[invalidate [n]]");
	check(c, "GET n", "32");
	call(c, "INCR n");
	assert_int_equal(forwards(c)->sent, sent + 1);
}

static uint32_t isolated;

/* The origin's own replica would report the write too. */
static bool drop_reports(const struct letter *l)
{
	return l->to == isolated && be16_load(l->data + WIRE_OFF_TYPE) != WIRE_FORWARD_RESPONSE;
}

static void test_origin_invalidates_without_report(void **state)
{
	struct conn *c = contend(), *reader[] = { conn_to(c->node), conn_to(c->node) };
	uint64_t sent = forwards(c)->sent;

	for (int i = 0; i < 2; i++) {
		call(reader[i], "HELLO 3");
		check(reader[i], "SELECT 2", "OK");
		check(reader[i], i ? "CLIENT TRACKING ON BCAST" : "CLIENT TRACKING ON", "OK");
	}
	check(reader[0], "GET n", "30");
	isolated = c->node;
	net.g.lost = drop_reports;
	check(c, "INCR n", "31");
	net_run(ENV_MS);
	assert_int_equal(forwards(c)->sent, sent + 1);
	for (int i = 0; i < 2; i++)
		check(reader[i], "PING", "[invalidate [n]]");
}

/* Two origins that start half a commit apart would otherwise alternate for ever. */
static void test_delegate_waits_for_origins(void **state)
{
	struct conn *c[NODES];
	const struct redis_counters *count;
	uint64_t combined;
	uint32_t delegate = 0;

	contend_in(0, 0);
	for (uint32_t i = 0; i < NODES; i++)
		delegate = forwards(&net.conn[i])->served ? i : delegate;
	count = redis_counters(net.redis[delegate]);
	combined = count->combined;
	for (uint32_t i = 0; i < 2; i++) {
		c[i] = &net.conn[(delegate + 1 + i) % NODES];
		say(c[i], "INCR n");
		net_run(2 * DELAY_NS);
	}
	for (uint32_t replies = 0; replies < 40; net_step()) {
		for (uint32_t i = 0; i < 2; i++) {
			if (!has_reply(c[i]))
				continue;
			reply(c[i]);
			say(c[i], "INCR n");
			replies++;
		}
	}
	assert_in_range(count->combined - combined, 18, 21);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_replies),
		NET_TEST(test_long_reply_is_made_locally),
		NET_TEST(test_script_with_several_keys),
		NET_TEST(test_script_has_its_permissions),
		NET_TEST(test_origin_announces_messages),
		NET_TEST(test_stamp_of_publication),
		NET_TEST(test_stamp_of_script),
		NET_TEST(test_receipts_are_not_salvaged),
		NET_TEST(test_receipts_are_hidden),
		NET_TEST(test_late_request),
		NET_TEST(test_late_response),
		NET_TEST(test_duplicate_request),
		NET_TEST(test_client_disconnects),
		NET_TEST(test_expired_request_fails_alone),
		NET_TEST(test_reserved_name_fails_alone),
		NET_TEST(test_quota_is_granted_once),
		NET_TEST(test_polling_ends_forwarding),
		NET_TEST(test_consumers_are_forwarded),
		NET_TEST(test_consumer_blocks_at_its_origin),
		NET_TEST(test_woken_consumer_blocks_again),
		NET_TEST(test_cached_key_is_written_locally),
		NET_TEST(test_origin_invalidates_without_report),
		NET_TEST(test_delegate_waits_for_origins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
