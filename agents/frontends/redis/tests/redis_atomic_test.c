// SPDX-License-Identifier: GPL-2.0-or-later
/* A failure that Redis does not have commits nothing, and damaged collections get a reply. */
#include <frontends/redis/tests/test_grid.h>

#define ABORTED "-" EXEC_ABORTED
#define DAMAGED "-ERR the key is damaged"
#define LONG	70000

static void assert_begins(const char *text, const char *start)
{
	if (!bytes_has_prefix(bytes_str(text), bytes_str(start)))
		fail_msg("expected '%s...', got '%s'", start, text);
}

/* Send a command. The word "@N" stands for an argument of N bytes. */
static void send_command(const char *line)
{
	static char request[2 * LONG + DHT_VALUE_MAX];
	char words[256], *save = NULL;
	size_t len = 0, argc = 1;

	for (const char *c = line; *c; c++)
		argc += *c == ' ';
	snprintf(words, sizeof(words), "%s", line);
	len += (size_t)snprintf(request, sizeof(request), "*%zu\r\n", argc);
	for (char *w = strtok_r(words, " ", &save); w; w = strtok_r(NULL, " ", &save)) {
		size_t n = *w == '@' ? strtoul(w + 1, NULL, 10) : strlen(w);

		len += (size_t)snprintf(request + len, sizeof(request) - len, "$%zu\r\n", n);
		for (size_t i = 0; i < n; i++)
			request[len++] = *w == '@' ? 'x' : w[i];
		request[len++] = '\r';
		request[len++] = '\n';
	}
	assert_int_equal(redis_client_feed(grid.c, (uint8_t *)request, len), len);
}

static const char *reply_to(const char *line)
{
	send_command(line);
	return grid_answer();
}

static int setup(void **state)
{
	grid_up(state);
	grid_put("future", "\xf5xR\x02 of a later release");
	grid.r->config.limits.request_max = 2 * LONG + DHT_VALUE_MAX;
	grid.r->config.limits.multi_bytes_max = 32 * 1024 * 1024;
	grid_answers("SET old 1\nHSET h f 1 g 2\nRPUSH l a b\nSADD s x y",
		     "+OK\r\n:2\r\n:2\r\n:2\r\n");
	return 0;
}

static void test_exec_limits(void **state)
{
	static const char *const refused[] = {
		"SET new @16800000",	"SET h @16800000",    "MSET a 1 b @16800000",
		"APPEND s2 @16800000",	"HSET h f @16800000", "HSET h @1048577 v",
		"RPUSH l @16800000",	"SADD s @1048577",    "SET @1048577 v",
		"GET @1048577",		"DEL s @1048577",     "KEYS @1048577",
		"SCAN 12345",		"CONFIG SET a b",     "CLIENT PAUSE 1",
		"CLIENT SETNAME @256",	"MEMORY DOCTOR",      "PUBSUB NOTHING",
		"RANGE a b COUNT 5000", "GET future",	      "PUBLISH news @16800000",
		"PUBLISH @131073 m",
	};
	uint64_t version = grid.version;
	size_t n = sizeof(refused) / sizeof(*refused);

	for (size_t i = 0; i < n; i++) {
		grid_answers("MULTI\nDEL old l", "+OK\r\n+QUEUED\r\n");
		assert_string_equal(reply_to(refused[i]), "+QUEUED\r\n");
		grid_answers("SET after 1", "+QUEUED\r\n");
		assert_begins(reply_to("EXEC"), ABORTED "ERR ");
		assert_int_equal(grid.version, version);
	}
	assert_int_equal(redis_counters(grid.r)->aborted, n);
	grid_answers("LRANGE l 0 0", "*1\r\n$1\r\na\r\n");
}

/* The client gets an error instead of the reply, so the writes must not happen. */
static void test_exec_reply_too_long(void **state)
{
	grid_answers("MULTI\nDEL old", "+OK\r\n+QUEUED\r\n");
	grid.r->config.limits.reply_max = 4 * LONG;
	for (int i = 0; i < 5; i++)
		reply_to("ECHO @70000");
	assert_begins(reply_to("EXEC"), "-ERR this is too large");
	grid_answers("EXISTS old", ":1\r\n");
}

static void test_exec_publish(void **state)
{
	const char *queued = "+OK\r\n+QUEUED\r\n+QUEUED\r\n";
	uint64_t version = grid.version;

	grid_answers("MULTI\nPUBLISH news 1\nGET future", queued);
	assert_begins(reply_to("EXEC"), ABORTED);
	grid.status = -EHOSTUNREACH;
	grid_answers("MULTI\nPUBLISH news 2\nSET old 2", queued);
	assert_begins(reply_to("EXEC"), "-CLUSTERDOWN");
	grid.status = 0;
	assert_int_equal(grid.version, version);
	assert_int_equal(grid.announced, 0);

	/* A client that disconnects after EXEC still publishes. */
	grid.commits = 0;
	grid_answers("MULTI\nPUBLISH news 3\nSET old 3", queued);
	grid_say("EXEC");
	redis_client_free(grid.c);
	grid.c = grid_client();
	grid_answers("PING", "+PONG\r\n");
	assert_int_equal(grid.announced, 1);
	assert_int_equal(grid.commits, 1);
	grid_answers("GET old", "$1\r\n3\r\n");
}

static void test_exec_rights_changed(void **state)
{
	grid_answers("MULTI\nSET free 1\nDEL old", "+OK\r\n+QUEUED\r\n+QUEUED\r\n");
	grid.deny = ACL_WRITE;
	assert_begins(reply_to("EXEC"), ABORTED "NOPERM this user");
	grid.deny = ACL_NONE;
	grid_answers("EXISTS free\nEXISTS old", ":0\r\n:1\r\n");
}

static void test_one_command(void **state)
{
	/* The first SET occupies the key, so the commands after it share a transaction. */
	struct redis_client *other[3] = { grid_client(), grid_client(), grid_client() };

	assert_begins(reply_to("DEL old h @1048577"), "-ERR the key is longer");
	grid_answers("EXISTS old h", ":2\r\n");
	grid_say("SET old 5");
	grid_say_as(other[0], "INCR old");
	grid_say_as(other[1], "DEL old future");
	grid_say_as(other[2], "INCR old");
	assert_string_equal(
		grid_answer(),
		"+OK\r\n:6\r\n-ERR the value has an unknown format, probably from a newer version; upgrade this node, or use xosctl key get or del\r\n:7\r\n");
	for (int i = 0; i < 3; i++)
		redis_client_free(other[i]);
}

static void exec_fails_once(void)
{
	grid_answers("MULTI\nDEL old\nEXEC",
		     "+OK\r\n+QUEUED\r\n" ABORTED "a previous WATCH failed\r\n");
	grid_answers("MULTI\nEXISTS old\nEXEC", "+OK\r\n+QUEUED\r\n*1\r\n:1\r\n");
}

static void test_watch_refused(void **state)
{
	char line[32];

	for (int i = 0; i <= WATCH_MAX; i++) {
		snprintf(line, sizeof(line), "WATCH k%d", i);
		assert_begins(reply_to(line), i < WATCH_MAX ? "+OK" : "-ERR too many");
	}
	exec_fails_once();

	assert_begins(reply_to("WATCH @1048577"), "-ERR the key is longer");
	grid_answers("WATCH k", "+OK\r\n");
	exec_fails_once();

	grid.deny = ACL_READ;
	assert_begins(reply_to("WATCH old"), "-NOPERM");
	grid.deny = ACL_NONE;
	exec_fails_once();

	assert_begins(reply_to("WATCH @1048577"), "-ERR");
	grid_answers("UNWATCH\nMULTI\nDEL old\nEXEC", "+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n");
}

static void set_count(const char *key, uint64_t count)
{
	const struct grid_item *item = grid_find(bytes_str(key));
	uint8_t raw[REDIS_COLL_LEN];
	struct redis_value v;

	redis_value_decode(bytes_of(item->value, item->value_len), &v);
	v.count = count;
	redis_value_encode(&v, raw);
	grid_set(bytes_str(key), bytes_of(raw, sizeof(raw)));
}

static void test_damaged(void **state)
{
	static const char *const reads[] = { "HGETALL h",  "HKEYS h",	    "HVALS h",
					     "SMEMBERS s", "LRANGE l 0 -1", "LINDEX l -1",
					     "RPOP l",	   "LPOP l 3" };
	static const uint64_t counts[] = { 3, 0, UINT64_C(1) << 63, UINT64_MAX };

	for (size_t k = 0; k < sizeof(counts) / sizeof(*counts); k++) {
		set_count("h", counts[k]);
		set_count("l", counts[k]);
		set_count("s", counts[k]);
		for (size_t i = 0; i < sizeof(reads) / sizeof(*reads); i++)
			assert_begins(reply_to(reads[i]), DAMAGED);
	}
	set_count("h", 1);
	assert_begins(reply_to("HGETALL h"), DAMAGED);
	assert_begins(reply_to("HDEL h f g"), DAMAGED);
	grid_answers("MULTI\nDEL old\nHGETALL h", "+OK\r\n+QUEUED\r\n+QUEUED\r\n");
	assert_begins(reply_to("EXEC"), ABORTED "ERR the key is damaged");
	assert_int_equal(redis_counters(grid.r)->damaged, 35);
	grid_answers("DEL h l s old\nDBSIZE", ":4\r\n:1\r\n");
}

/* A node may still have an id queued after another node removed its elements and its mark. */
static void test_collect_needs_mark(void **state)
{
	const struct grid_item *item = grid_find(bytes_str("h"));
	struct redis_value v;

	redis_value_decode(bytes_of(item->value, item->value_len), &v);
	garbage_add(grid.r, &v.id);
	grid_run(ENV_SEC);
	assert_int_equal(grid.r->garbage_n, 0);
	grid_answers("HVALS h", "*2\r\n$1\r\n1\r\n$1\r\n2\r\n");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, grid_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_exec_limits),		TEST(test_exec_reply_too_long),
		TEST(test_exec_rights_changed), TEST(test_one_command),
		TEST(test_watch_refused),	TEST(test_damaged),
		TEST(test_collect_needs_mark),	TEST(test_exec_publish),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
