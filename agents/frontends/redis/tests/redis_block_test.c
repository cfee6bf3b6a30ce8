// SPDX-License-Identifier: GPL-2.0-or-later
/* Blocking commands on three nodes. */
#include <frontends/redis/tests/test_nodes.h>

#include <inttypes.h>

#include <kv/api/watch.h>

/* Far less than the interval at which watches are renewed. */
#define PROMPT_NS (100 * ENV_MS)

static void block(struct conn *c, const char *line)
{
	say(c, "%s", line);
	net_run(PROMPT_NS);
	assert_false(has_reply(c));
}

static void assert_prompt(struct conn *c, const char *answer)
{
	net_run(PROMPT_NS);
	assert_true(has_reply(c));
	assert_string_equal(reply(c), answer);
}

static void test_woken_by_another_node(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(0), *c = conn_to(0), *w = conn_to(1);

	block(a, "BLPOP other q 0");
	block(b, "BLPOP q 0");
	block(c, "BLPOP q 0\nPING");
	check(w, "RPUSH q 1 2", "2");
	assert_prompt(a, "[q 1]");
	assert_prompt(b, "[q 2]");
	assert_false(has_reply(c));
	/* Neither a key of another type nor one of another database ends the wait. */
	check(w, "SET q text", "OK");
	check(w, "DEL q", "1");
	check(w, "SELECT 1", "OK");
	check(w, "RPUSH q 3", "1");
	net_run(PROMPT_NS);
	assert_false(has_reply(c));
	check(w, "MOVE q 0", "1");
	assert_prompt(c, "[q 3]");
	assert_string_equal(reply(c), "PONG");
}

/* The consumers that have waited longest reply together with the producer, before a later one. */
static void test_push_and_pop_commit_together(void **state)
{
	struct conn *a = conn_to(0), *b = conn_to(0), *w = conn_to(0), *late = conn_to(0);

	block(a, "BLPOP q 0");
	block(b, "BLMOVE q done LEFT LEFT 0");
	say(w, "RPUSH q 1\nRPUSH q 2");
	say(late, "LPOP q");
	assert_string_equal(reply(w), "1");
	assert_true(has_reply(a) && has_reply(b));
	assert_string_equal(reply(a), "[q 1]");
	assert_string_equal(reply(b), "2");
	assert_string_equal(reply(late), "nil");
	/* A write that leaves nothing to take does not end the wait. */
	block(a, "BLPOP q 0");
	check(late, "MULTI\nRPUSH q 3\nDEL q\nEXEC", "OK");
	net_run(PROMPT_NS);
	assert_false(has_reply(a));
	w = conn_to(1);
	check(w, "RPUSH q 4", "1");
	assert_prompt(a, "[q 4]");
}

static void test_waiting_is_cheap(void **state)
{
	struct conn *w = conn_to(1), *c[20];

	for (int i = 0; i < 20; i++)
		block(c[i] = conn_to(0), "BRPOP q 0");
	net_run(30 * ENV_SEC);
	assert_true(redis_counters(net.redis[0])->wakeups <= 6);
	node_kill(2);
	check(w, "LPUSH q x", "1");
	assert_prompt(c[0], "[q x]");
}

static void test_end_of_wait(void **state)
{
	struct conn *a = conn_to(0), *gone = conn_to(0), *ended = conn_to(0), *w = conn_to(0);
	uint64_t began = net.g.now_ns;

	check(a, "BLPOP q 0.5", "nil");
	assert_in_range(net.g.now_ns - began, 500 * ENV_MS, 500 * ENV_MS + PROMPT_NS);
	check(a, "MULTI\nBLPOP q 0\nEXEC", "OK");
	reply(a);
	assert_string_equal(reply(a), "[nil]");
	block(gone, "BLPOP q 0");
	block(ended, "BLPOP q 0\nSET after 1");
	block(a, "BLPOP q 0");
	assert_non_null(strstr(call(w, "INFO clients"), "blocked_clients:3"));
	conn_close(gone);
	redis_client_end(ended->client);
	assert_true(redis_client_closing(ended->client));
	assert_string_equal(call(w, "CLIENT UNBLOCK %" PRIu64 " ERROR", a->client->id), "1");
	assert_string_equal(reply(a), "UNBLOCKED client unblocked via CLIENT UNBLOCK");
	check(w, "RPUSH q x", "1");
	net_run(PROMPT_NS);
	check(w, "EXISTS q after", "1");
}

static void test_notifications_lost(void **state)
{
	struct conn *a = conn_to(0), *w = conn_to(1);

	block(a, "BZPOPMIN z 0");
	dht_watch_set(node_dht(net.g.peer[0].node), NULL, NULL);
	check(w, "ZADD z 1 m", "1");
	assert_string_equal(reply(a), "[z m 1]");
}

static struct letter *held_notice;

static bool hold_notices(const struct letter *l)
{
	struct wire_header h;

	if (wire_header_decode(bytes_of(l->data, l->len), &h) || h.type != WIRE_DHT_CHANGED)
		return false;
	if (!held_notice) {
		held_notice = malloc(sizeof(*l) + l->len);
		assert_non_null(held_notice);
		memcpy(held_notice, l, sizeof(*l) + l->len);
	}
	return true;
}

/* The notification names a version that is newer than any that a read can still find. */
static void test_notification_of_collected_key(void **state)
{
	struct conn *a = conn_to(0), *w = conn_to(1);
	struct env_peer from = { 0 };
	uint64_t wakeups;

	net.g.lost = hold_notices;
	block(a, "BLPOP q 0");
	check(w, "RPUSH q 1", "1");
	assert_string_equal(reply(a), "[q 1]");
	net_run(60 * ENV_SEC);
	assert_int_equal(node_items(net.g.peer[0].node), 0);
	block(a, "BLPOP q 0");
	wakeups = redis_counters(net.redis[0])->wakeups;
	assert_non_null(held_notice);
	from.addr = addr_of(held_notice->from);
	from.id = *node_id(net.g.peer[held_notice->from].node);
	node_recv(net.g.peer[0].node, &from, held_notice->channel,
		  bytes_of(held_notice->data, held_notice->len));
	free(held_notice);
	net.g.lost = NULL;
	net_run(ENV_SEC);
	assert_int_equal(redis_counters(net.redis[0])->wakeups, wakeups + 1);
	check(w, "RPUSH q 2", "1");
	assert_prompt(a, "[q 2]");
}

#define JOBS	  60
#define CONSUMERS 6

static bool lose_some(const struct letter *l)
{
	return rng_next(&net.g.rng) % 200 == 0;
}

/* Producers and consumers on all nodes, lost messages and a crash: no job is lost or doubled. */
static void run_queue(uint64_t seed)
{
	struct conn *c[CONSUMERS], *w, *audit;
	uint32_t got[JOBS] = { 0 }, pushed = 0;
	bool acked[JOBS] = { false };
	const char *text;

	net_start(seed);
	w = conn_to(seed % 2);
	audit = conn_to(0);
	for (uint32_t i = 0; i < CONSUMERS; i++)
		say(c[i] = conn_to(i % NODES), "BLMOVE todo done LEFT RIGHT 0");
	net.g.lost = lose_some;
	say(w, "RPUSH todo 0");
	for (uint64_t end = UINT64_MAX; net.g.now_ns < end; net_step()) {
		if (has_reply(w)) {
			acked[pushed++] = *reply(w) <= '9';
			if (pushed == 10 + seed % 40)
				node_kill(2);
			if (pushed < JOBS)
				say(w, "RPUSH todo %u", pushed);
			else
				end = net.g.now_ns + 30 * ENV_SEC;
			net.g.lost = pushed < JOBS ? lose_some : NULL;
		}
		for (uint32_t i = 0; i < CONSUMERS; i++) {
			if (!has_reply(c[i]))
				continue;
			text = reply(c[i]);
			if (*text <= '9')
				assert_int_equal(got[strtoul(text, NULL, 10)]++, 0);
			say(c[i], "BLMOVE todo done LEFT RIGHT 0");
		}
	}
	check(audit, "LLEN todo", "0");
	text = call(audit, "LRANGE done 0 -1");
	for (uint32_t job = 0; job < JOBS; job++) {
		char *end;
		bool there = strtoul(text + 1, &end, 10) == job && end > text + 1;

		assert_true(there || (!acked[job] && !got[job]));
		text = there ? end : text;
	}
	assert_string_equal(text, "]");
	net_down(NULL);
}

static void test_each_job_once(void **state)
{
	const char *seeds = getenv("XOS_SEEDS");

	for (uint64_t seed = 1; seed <= (seeds ? strtoul(seeds, NULL, 10) : 4); seed++)
		run_queue(seed);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_woken_by_another_node),
		NET_TEST(test_waiting_is_cheap),
		NET_TEST(test_end_of_wait),
		NET_TEST(test_notifications_lost),
		NET_TEST(test_notification_of_collected_key),
		NET_TEST(test_push_and_pop_commit_together),
		cmocka_unit_test(test_each_job_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
