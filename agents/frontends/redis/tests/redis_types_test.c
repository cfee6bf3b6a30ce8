// SPDX-License-Identifier: GPL-2.0-or-later
/* What a comparison with Redis cannot show: costs, stored items, permissions and bad data. */
#define GRID_KEY_MAX   256
#define GRID_VALUE_MAX 3584
#include "test_grid.h"

#include <frontends/redis/rdb/rdb.h>

#define MEMBERS 350
#define ENTRIES 1500

static unsigned int requests;

static void count_request(void)
{
	requests++;
}

static __attribute__((format(printf, 1, 2))) const char *run(const char *format, ...)
{
	char line[1024];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	requests = 0;
	grid.between = count_request;
	grid_say(line);
	return grid_answer();
}

static void assert_begins(const char *text, const char *start)
{
	if (!bytes_has_prefix(bytes_str(text), bytes_str(start)))
		fail_msg("expected '%s...', got '%.200s'", start, text);
}

/* Items of collections in the grid; with @kind, only those whose field starts with it. */
static unsigned int elements(uint8_t kind)
{
	unsigned int n = 0;

	for (uint32_t i = 0; i < grid.n; i++) {
		struct bytes key = grid_key(&grid.item[i]);

		n += grid.item[i].there && key.len > REDIS_ELEM_PREFIX &&
		     key.data[1] == REDIS_ELEM && (!kind || key.data[REDIS_ELEM_PREFIX] == kind);
	}
	return n;
}

/* Members share a long prefix, so the keys of inner pages are long, and the tree is deep. */
static void zset_fill(void)
{
	for (int i = 0; i < MEMBERS; i++)
		assert_string_equal(run("ZADD z 1 %0200d", i * 37 % MEMBERS), ":1\r\n");
	assert_true(elements(TREE_PAGE) > 40);
}

static void test_zset_reads_a_path(void **state)
{
	zset_fill();
	assert_string_equal(run("ZRANK z %0200d", 321), ":321\r\n");
	assert_in_range(requests, 4, 14);
	assert_string_equal(run("ZLEXCOUNT z - (%0200d", 300), ":300\r\n");
	assert_in_range(requests, 4, 18);
	assert_begins(run("ZREVRANGEBYSCORE z 5 0 LIMIT 100 1"), "*1\r\n$200");
	assert_in_range(requests, 4, 22);
	assert_string_equal(run("ZADD z 0.5 new"), ":1\r\n");
	assert_in_range(requests, 4, 28);
}

static void test_zset_stored_in_place(void **state)
{
	zset_fill();
	run("ZADD few 5 new 2 %0200d", 7);
	run("EXPIRE z 100");
	assert_string_equal(run("ZUNIONSTORE z 2 few z WEIGHTS 3 1"), ":351\r\n");
	assert_in_range(requests, 4, 40);
	assert_string_equal(run("ZMSCORE z new %0200d", 7), "*2\r\n$2\r\n15\r\n$1\r\n7\r\n");
	assert_string_equal(run("TTL z"), ":-1\r\n");
	assert_string_equal(run("ZDIFFSTORE z 2 z few"), ":349\r\n");
	assert_in_range(requests, 4, 40);
	assert_int_equal(elements(ZSET_MEMBER), 349);
}

static void test_set_stored_in_place(void **state)
{
	for (int i = 0; i < MEMBERS; i++)
		run("SADD s %d", i);
	run("SADD few 7 new");
	assert_string_equal(run("SUNIONSTORE s few s"), ":351\r\n");
	assert_in_range(requests, 4, 20);
	assert_string_equal(run("SDIFFSTORE s s few"), ":349\r\n");
	assert_in_range(requests, 4, 20);
	assert_string_equal(run("SMISMEMBER s 7 8 new"), "*3\r\n:0\r\n:1\r\n:0\r\n");
}

static void test_stores_that_change_every_member(void **state)
{
	run("ZADD z 1 a 2 b");
	run("SADD s a b");
	run("SADD one c");
	run("ZUNIONSTORE z 1 z WEIGHTS 2");
	run("ZUNIONSTORE z 2 z z");
	assert_string_equal(run("ZSCORE z b"), "$1\r\n8\r\n");
	assert_string_equal(run("ZDIFFSTORE z 2 one z"), ":1\r\n");
	assert_string_equal(run("ZUNIONSTORE s 2 s one"), ":3\r\n");
	assert_string_equal(run("TYPE s"), "+zset\r\n");
	assert_string_equal(run("ZINTERSTORE s 2 s one"), ":1\r\n");
}

static void test_zset_leaves_nothing(void **state)
{
	zset_fill();
	for (int left = MEMBERS; left > 50; left -= 25)
		assert_string_equal(run("ZREMRANGEBYRANK z %d %d", left / 3, left / 3 + 24),
				    ":25\r\n");
	assert_int_equal(elements(ZSET_MEMBER), 50);
	for (int i = 0; i < 50; i++)
		assert_begins(run(i % 2 ? "ZPOPMIN z" : "ZPOPMAX z"), "*2\r\n");
	assert_int_equal(elements(0), 0);
}

/* The scores of the members "m000" and following, all different; 0: it is absent. */
static int score_of[MEMBERS];

static void assert_ranks(void)
{
	for (int i = 0; i < MEMBERS; i++) {
		char want[16] = "$-1\r\n";
		int rank = 0;

		for (int j = 0; j < MEMBERS; j++)
			rank += score_of[j] && score_of[j] < score_of[i];
		if (score_of[i])
			snprintf(want, sizeof(want), ":%d\r\n", rank);
		assert_string_equal(run("ZRANK z m%03d", i), want);
		snprintf(want, sizeof(want), "m%03d", i);
		if (score_of[i])
			assert_non_null(strstr(run("ZRANGE z %d %d", rank, rank), want));
	}
}

static void test_pending_keys(void **state)
{
	uint32_t seed = 1;

	for (int step = 1; step <= 3000; step++) {
		int i, low;

		seed = seed * 1103515245 + 12345;
		i = (int)(seed >> 8) % MEMBERS;
		low = (int)(seed >> 20) * 4096;
		if (step % 50 == 0) {
			run("ZREMRANGEBYSCORE z %d (%d", low, low + 500000);
			for (int j = 0; j < MEMBERS; j++)
				score_of[j] *= score_of[j] < low || score_of[j] >= low + 500000;
		} else if (step % 7 == 0) {
			assert_string_equal(run("ZREM z m%03d", i),
					    score_of[i] ? ":1\r\n" : ":0\r\n");
			score_of[i] = 0;
		} else {
			assert_string_equal(run("ZADD z %d m%03d", low + step, i),
					    score_of[i] ? ":0\r\n" : ":1\r\n");
			score_of[i] = low + step;
		}
		if (step % 500 == 0)
			assert_ranks();
	}
	assert_true(elements(TREE_PAGE) > 3);
	for (int i = 0; i < MEMBERS; i++)
		assert_string_equal(run("ZREM z m%03d", i), score_of[i] ? ":1\r\n" : ":0\r\n");
	assert_int_equal(elements(0), 0);
}

/* Pages with a version above *@seen, which becomes the latest version. */
static unsigned int pages_written(uint64_t *seen)
{
	uint64_t before = *seen;
	unsigned int n = 0;

	for (uint32_t i = 0; i < grid.n; i++) {
		struct bytes key = grid_key(&grid.item[i]);
		uint64_t counter = grid.item[i].version;

		n += counter > before && key.len == REDIS_ELEM_PREFIX + 17;
		*seen = counter > *seen ? counter : *seen;
	}
	return n;
}

static void test_most_changes_write_no_leaf(void **state)
{
	unsigned int pages = 0;
	uint64_t seen = 0;

	for (int i = 0; i < MEMBERS; i++)
		run("ZADD z %d m%03d", i * 37 % MEMBERS, i);
	pages_written(&seen);
	for (int i = 0; i < 60; i++) {
		assert_string_equal(run("ZADD z %d n%03d", i * 101 % MEMBERS, i), ":1\r\n");
		pages += pages_written(&seen);
	}
	/* The root each time, and a leaf for about every eighth member. */
	assert_in_range(pages, 60 + 4, 60 + 12);
}

static void test_small_zset_is_one_item(void **state)
{
	int n = 0;

	assert_string_equal(run("ZADD z 2 b 1 a\nEXPIRE z 100\nCOPY z copy"), ":2\r\n:1\r\n:1\r\n");
	assert_string_equal(run("ZSCAN z 0 MATCH b"),
			    "*2\r\n$1\r\n0\r\n*2\r\n$1\r\nb\r\n$1\r\n2\r\n");
	assert_int_equal(requests, 1);
	while (!elements(0))
		assert_string_equal(run("ZADD z 3 %030d", n++), ":1\r\n");
	assert_in_range(n, 45, 55);
	assert_int_equal(elements(ZSET_MEMBER), n + 2);
	assert_string_equal(run("ZSCORE z b\nZRANK z %030d", 7), "$1\r\n2\r\n:9\r\n");
	assert_string_equal(run("PERSIST z\nZCARD copy"), ":1\r\n:2\r\n");
	assert_string_equal(run("COPY z copy REPLACE\nZRANK copy %030d", 7), ":1\r\n:9\r\n");
	assert_string_equal(run("DEL z copy"), ":2\r\n");
	assert_int_equal(elements(0), 0);
}

#define TAKE \
	"EVAL \"redis.call('hset', 'q/' .. redis.call('lpop', KEYS[1]), 'a', 1, 'b', 2) return 1\" 1 "

static void test_consumers_may_reach_twice_the_quota(void **state)
{
	grid_quota = (struct acl_rule){ .right = ACL_ITEMS, .items = 6, .prefix = bytes_str("q/") };
	run("RPUSH q/jobs 1 2 3 4 5\nRPUSH elsewhere 6");
	assert_begins(run(TAKE "elsewhere"), "-QUOTA");
	assert_begins(run("EVAL \"redis.call('sadd', 'q/s', 1) redis.call('lpop', 'q/jobs')\" 0"),
		      "-QUOTA");
	assert_string_equal(run("RPOPLPUSH q/jobs q/active"), "$1\r\n5\r\n");
	assert_string_equal(run(TAKE "q/jobs\n" TAKE "q/jobs"), ":1\r\n:1\r\n");
	assert_begins(run("RPUSH q/jobs 7"), "-QUOTA");
	assert_begins(run(TAKE "q/jobs"), "-QUOTA");
	grid_quota.right = ACL_NONE;
}

static uint32_t four_peers(void *ctx, struct env_peer *out)
{
	if (out)
		memset(out, 0, 4 * sizeof(*out));
	return 4;
}

static void test_queue_that_every_node_filled_is_emptied(void **state)
{
	grid.r->config.peers = four_peers;
	grid_quota =
		(struct acl_rule){ .right = ACL_ITEMS, .items = 10, .prefix = bytes_str("q/") };
	assert_string_equal(run("RPUSH q/jobs 1 2 3 4 5\nSADD q/s 1 2 3"), ":5\r\n:3\r\n");
	/* As if each of the five nodes had accepted two items. */
	grid_quota.items = 2;
	assert_begins(run("RPUSH q/jobs 6"), "-QUOTA");
	for (int i = 0; i < 5; i++)
		assert_string_equal(run(TAKE "q/jobs"), ":1\r\n");
	assert_begins(run("EVAL \"redis.call('spop', 'q/s') redis.call('sadd', 'q/t', 1, 2)\" 0"),
		      "-QUOTA");
	grid_quota.right = ACL_NONE;
}

static void test_packed_members_count_for_quota(void **state)
{
	grid_quota = (struct acl_rule){ .right = ACL_ITEMS, .items = 4, .prefix = bytes_str("q/") };
	assert_string_equal(run("ZADD q/z 1 a 2 b"), ":2\r\n");
	assert_string_equal(run("ZADD q/z 3 c"), ":1\r\n");
	assert_begins(run("ZADD q/z 4 d"), "-QUOTA");
	grid_quota.right = ACL_NONE;
}

/* Not even a tombstone is stored for an element that one transaction pushes and pops. */
static void test_passing_element_is_not_stored(void **state)
{
	uint32_t items;

	assert_string_equal(run("RPUSH q a"), ":1\r\n");
	items = grid.n;
	assert_string_equal(run("RPUSH q b\nRPOP q"), ":2\r\n$1\r\nb\r\n");
	assert_int_equal(grid.n, items);
	assert_string_equal(run("RPOP q\nLLEN q"), "$1\r\na\r\n:0\r\n");
	assert_int_equal(elements(0), 0);
	/* The index of "b" is reused, and its stored element must go. */
	run("RPUSH q a b");
	assert_string_equal(run("RPOP q\nRPUSH q c\nRPOP q"), "$1\r\nb\r\n:2\r\n$1\r\nc\r\n");
	assert_int_equal(elements(0), 1);
}

static void test_missing_page(void **state)
{
	struct grid_item *last = NULL;

	zset_fill();
	for (uint32_t i = 0; i < grid.n; i++) {
		if (grid_key(&grid.item[i]).len == REDIS_ELEM_PREFIX + 17)
			last = &grid.item[i];
	}
	assert_non_null(last);
	last->there = false;
	assert_begins(run("ZRANGE z 0 -1"), "-ERR the key is damaged");
	assert_string_equal(run("DEL z"), ":1\r\n");
	assert_int_equal(elements(0), 0);
}

static void test_stream_stays_small(void **state)
{
	run("XGROUP CREATE s g 0 MKSTREAM");
	for (int i = 1; i <= ENTRIES; i++) {
		assert_begins(run("XADD s MAXLEN 1000 %d field %040d", i, i), "$");
		assert_in_range(requests, 4, 30);
		if (i % 50)
			continue;
		assert_begins(run("XREADGROUP GROUP g c STREAMS s >"), "*1\r\n");
		assert_string_equal(run("XGROUP DELCONSUMER s g c"), ":50\r\n");
	}
	assert_in_range(elements(TREE_PAGE), 30, 45);
	assert_begins(run("XRANGE s 1200 + COUNT 1"), "*1\r\n*2\r\n$6\r\n1200-0");
	assert_in_range(requests, 3, 8);
	run("XREADGROUP GROUP g c STREAMS s 0");
	assert_string_equal(run("XGROUP DESTROY s g\nXTRIM s MAXLEN 0"), ":1\r\n:1000\r\n");
	assert_int_equal(elements(0), 1);
	assert_string_equal(run("DEL s"), ":1\r\n");
	assert_int_equal(elements(0), 0);
}

static void test_large_set_is_sampled(void **state)
{
	bool seen[MEMBERS] = { 0 };
	int different = 0;

	grid.page = DHT_PAGE_ITEMS_MAX;
	for (int i = 0; i < MEMBERS; i++)
		run("SADD s user:%03d", i);
	for (int i = 0; i < 400; i++) {
		const char *reply = run("SRANDMEMBER s");
		long n = strtol(reply + strlen("$8\r\nuser:"), NULL, 10);

		assert_begins(reply, "$8\r\nuser:");
		different += !seen[n];
		seen[n] = true;
	}
	assert_true(different > MEMBERS / 3);
	for (int left = MEMBERS; left; left -= 5)
		assert_begins(run("SPOP s 5"), "*5\r\n");
	assert_int_equal(elements(0), 0);
}

/* Names of very different shapes: 100 with one prefix, and the others spread out. */
static void test_sample_is_uniform(void **state)
{
	int clustered = 0;

	grid.page = DHT_PAGE_ITEMS_MAX;
	for (int i = 0; i < MEMBERS; i++)
		run(i < 100 ? "SADD s m:cluster:%03d" : "SADD s %x",
		    i * (i < 100 ? 1 : 2654435761U));
	for (int i = 0; i < 1400; i++)
		clustered += strstr(run("SRANDMEMBER s"), "cluster") != NULL;
	/* 400 are expected, with a standard deviation of 17. */
	assert_in_range(clustered, 330, 470);
	assert_in_range(requests, 2, 24);
	/* The buckets follow the set when most of it is replaced at the same size. */
	for (int i = 100; i < MEMBERS - 100; i++)
		run("SREM s %x\nSADD s m:cluster:%03d", i * 2654435761U, i);
	clustered = 0;
	for (int i = 0; i < 1400; i++)
		clustered += strstr(run("SRANDMEMBER s"), "cluster") != NULL;
	assert_in_range(clustered, 930, 1070);
}

static void test_names_with_scores(void **state)
{
	run("ZADD z 1 a 2 b 3 c 4 d");
	assert_string_equal(run("ZRANGE z [b [c BYLEX"), "*2\r\n$1\r\nb\r\n$1\r\nc\r\n");
	assert_string_equal(run("ZLEXCOUNT z (a (d"), ":2\r\n");
}

static void test_approximate_trim(void **state)
{
	run("CONFIG SET stream-node-max-entries 10");
	for (int i = 0; i < 45; i++)
		run("XADD s * f v");
	assert_string_equal(run("XTRIM s MAXLEN ~ 0 LIMIT 9"), ":0\r\n");
	assert_string_equal(run("XTRIM s MAXLEN 42"), ":3\r\n");
	assert_string_equal(run("XTRIM s MAXLEN ~ 30"), ":7\r\n");
	assert_string_equal(run("XTRIM s MAXLEN ~ 0 LIMIT 25"), ":20\r\n");
	assert_string_equal(run("XTRIM s MAXLEN ~ 0"), ":15\r\n");
}

static void test_permissions(void **state)
{
	static const char *const reads[] = {
		"ZUNION 2 free z",	     "ZUNIONSTORE free2 2 free z", "SINTERCARD 1 z",
		"XREAD COUNT 1 STREAMS z 0", "SORT_RO free BY *",	   "SORT free ALPHA GET *",
	};
	static const char *const writes[] = {
		"ZUNIONSTORE z 1 free",	   "LMPOP 2 free2 z LEFT",
		"SORT free ALPHA STORE z", "COPY free z REPLACE",
		"BITOP NOT z free2",	   "GEORADIUS free 0 0 1 m STORE z",
		"RENAME z free2",	   "XREADGROUP GROUP streams c STREAMS z >",
	};

	run("ZADD z 1 a\nZADD free 1 z");
	grid.deny = ACL_READ;
	for (size_t i = 0; i < sizeof(reads) / sizeof(*reads); i++)
		assert_begins(run("%s", reads[i]), "-NOPERM");
	grid.deny = ACL_WRITE;
	for (size_t i = 0; i < sizeof(writes) / sizeof(*writes); i++)
		assert_begins(run("%s", writes[i]), "-NOPERM");
	assert_begins(run("CONFIG RESETSTAT"), "-NOPERM");
	assert_string_equal(run("ZUNIONSTORE free2 2 free z\nCOPY z free3"), ":2\r\n:1\r\n");
}

/* Send a payload with a valid checksum. */
static const char *restore(const uint8_t *payload, size_t len)
{
	uint8_t request[1024], *at = request;

	at += snprintf((char *)request, sizeof(request),
		       "*5\r\n$7\r\nRESTORE\r\n$1\r\nk\r\n$1\r\n0\r\n$%zu\r\n", len);
	at = bytes_put(at, bytes_of(payload, len - 8));
	be64_store(at, __builtin_bswap64(rdb_crc(0, bytes_of(payload, len - 8))));
	at = bytes_put(at + 8, bytes_str("\r\n$7\r\nREPLACE\r\n"));
	redis_client_feed(grid.c, request, (size_t)(at - request));
	return grid_answer();
}

/* Each payload with one wrong byte is either a valid value, or changes nothing. */
static void test_damaged_payloads(void **state)
{
	static const uint8_t wrong[] = { 0, 0x0e, 0x12, 0x7f, 0x81, 0xc3, 0xf0, 0xff };
	uint8_t payload[512];
	unsigned int refused = 0;
	char *body;
	size_t len;

	run("XADD s 1-1 a b\nXADD s 2-1 c d\nXGROUP CREATE s g 0\nXREADGROUP GROUP g c STREAMS s >");
	len = strtoul(run("DUMP s") + 1, &body, 10);
	assert_in_range(len, 100, sizeof(payload));
	memcpy(payload, body + 2, len);
	for (size_t i = 0; i < (len - RDB_FOOTER_LEN) * sizeof(wrong); i++) {
		uint8_t *byte = &payload[i / sizeof(wrong)], right = *byte;
		const char *reply;

		grid.n = 0;
		grid_put("k", "old");
		*byte = wrong[i % sizeof(wrong)];
		reply = restore(payload, len);
		*byte = right;
		if (!strcmp(reply, "+OK\r\n")) {
			assert_begins(run("DUMP k"), "$");
			continue;
		}
		assert_string_equal(reply, "-ERR Bad data format\r\n");
		assert_string_equal(run("GET k"), "$3\r\nold\r\n");
		assert_int_equal(elements(0), 0);
		refused++;
	}
	assert_true(refused > len);
}

/* A listpack of 132 ones for each of @runs, compressed to three bytes each. */
static void packed_ones_check(uint32_t runs, int status, size_t memory_max)
{
	static uint8_t data[300100];
	uint32_t len = LISTPACK_HEAD_LEN + 2 + 264 * runs + 1;
	struct work *w = work_new(grid.r);
	struct reader r = { .c = &(struct call){ .r = grid.r, .work = w },
			    .rest = bytes_of(data, sizeof(data)),
			    .bytes_left = UINT64_MAX,
			    .elements_left = 200000 };
	uint8_t *at = bytes_put(data, bytes_of("\xc3\x80....\x80....\7......\1\1", 20));
	struct entries e = { 0 };

	be32_store(data + 2, 9 + 3 * runs + 2);
	be32_store(data + 7, len);
	be32_store(data + 12, __builtin_bswap32(len));
	for (uint32_t i = 0; i < runs; i++)
		at = bytes_put(at, bytes_str("\xe0\xff\1"));
	bytes_put(at, bytes_of("\0\xff", 2));
	w->exec.pinned = true;
	rdb_listpack(&r, &e);
	assert_int_equal(w->status, status);
	assert_int_equal(e.n, status ? 0 : 132 * runs + 1);
	assert_in_range(w->mem_used, 0, memory_max);
	work_give_up(w);
}

static void test_payload_is_measured_before_it_expands(void **state)
{
	packed_ones_check(10, 0, 1 << 20);
	packed_ones_check(3000, -E2BIG, 1 << 20);
	packed_ones_check(100000, -E2BIG, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, grid_up, grid_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_zset_reads_a_path),
		TEST(test_zset_leaves_nothing),
		TEST(test_small_zset_is_one_item),
		TEST(test_passing_element_is_not_stored),
		TEST(test_missing_page),
		TEST(test_packed_members_count_for_quota),
		TEST(test_consumers_may_reach_twice_the_quota),
		TEST(test_queue_that_every_node_filled_is_emptied),
		TEST(test_stream_stays_small),
		TEST(test_large_set_is_sampled),
		TEST(test_sample_is_uniform),
		TEST(test_names_with_scores),
		TEST(test_approximate_trim),
		TEST(test_permissions),
		TEST(test_damaged_payloads),
		TEST(test_payload_is_measured_before_it_expands),
		TEST(test_pending_keys),
		TEST(test_most_changes_write_no_leaf),
		TEST(test_zset_stored_in_place),
		TEST(test_set_stored_in_place),
		TEST(test_stores_that_change_every_member),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
