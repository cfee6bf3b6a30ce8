// SPDX-License-Identifier: GPL-2.0-or-later
/* Changes in the middle of long lists, compared with an array. */
#include <frontends/redis/tests/test_nodes.h>

#include <frontends/redis/fiber.h>
#include <kv/coordinator/txn_priv.h>

#define LENGTH 3000
/* The value of every 13th element. All others are unique. */
#define COMMON 0

static struct {
	struct conn *c;
	int v[2 * LENGTH];
	int n;
	int next;
} list;

static void list_make(void)
{
	list.c = conn_to(0);
	net.redis[0]->config.fibers = &ucontext_fibers;
	assert_string_equal(
		call(list.c,
		     "EVAL \"for i = 1, %d do redis.call('rpush', 'l', i %% 13 == 0 and 0 or i) end\" 0",
		     LENGTH),
		"nil");
	for (list.n = 0; list.n < LENGTH; list.n++)
		list.v[list.n] = (list.n + 1) % 13 ? list.n + 1 : COMMON;
	list.next = LENGTH + 1;
}

static int below(int n)
{
	return (int)rng_below(&net.g.rng, (uint64_t)n);
}

static void assert_number(const char *text, int want)
{
	char *end;

	assert_int_equal(strtol(text, &end, 10), want);
	assert_true(end > text);
}

static void assert_range(const char *key, int first, int n)
{
	const char *text = call(list.c, "LRANGE %s %d %d", key, first, first + n - 1);

	for (int i = first; i < first + n && i < list.n; i++) {
		assert_number(++text, list.v[i]);
		text += strcspn(text, " ]");
	}
	assert_string_equal(text, "]");
}

static void cut(int at, int n)
{
	list.n -= n;
	memmove(list.v + at, list.v + at + n, (size_t)(list.n - at) * sizeof(*list.v));
}

/* Return: the value of the new element. */
static int add(int at)
{
	memmove(list.v + at + 1, list.v + at, (size_t)(list.n++ - at) * sizeof(*list.v));
	return list.v[at] = list.next++;
}

static void lrem(int count, int value)
{
	int removed = 0, step = count < 0 ? -1 : 1;

	for (int at = count < 0 ? list.n - 1 : 0; at >= 0 && at < list.n; at += step) {
		if (list.v[at] != value || (count && removed == abs(count)))
			continue;
		cut(at, 1);
		at -= step > 0;
		removed++;
	}
	assert_number(call(list.c, "LREM l %d %d", count, value), removed);
}

static void linsert(int at, bool after)
{
	int pivot;

	while (list.v[at] == COMMON)
		at = (at + 1) % list.n;
	pivot = list.v[at];
	say(list.c, "LINSERT l %s %d %d", after ? "AFTER" : "BEFORE", pivot, add(at + after));
	assert_number(reply(list.c), list.n);
}

static void end_change(bool left)
{
	int n = 1 + below(30);

	call(list.c, "%cPOP l %d", left ? 'L' : 'R', n);
	cut(left ? 0 : list.n - n, n);
	say(list.c, "%cPUSH l %d", left ? 'L' : 'R', add(left ? 0 : list.n));
	assert_number(reply(list.c), list.n);
}

static void random_change(void)
{
	int at = below(list.n), kind = below(20);

	if (kind < 8) {
		lrem(below(2) ? 1 : -1, list.v[at]);
	} else if (kind < 16) {
		linsert(at, below(2));
	} else if (kind < 17) {
		lrem(below(9) - 10 * below(2) + 1, COMMON);
	} else if (kind < 18) {
		list.v[at] = list.next++;
		assert_string_equal(call(list.c, "LSET l %d %d", at, list.v[at]), "OK");
	} else {
		end_change(below(2));
	}
	assert_range("l", below(list.n), 1 + below(16));
}

static void test_random_changes(void **state)
{
	list_make();
	for (int i = 0; i < 300; i++)
		random_change();
	assert_true(net.redis[0]->counters.list_gaps_closed > 20);
	assert_range("l", 0, LENGTH * 2);
	lrem(0, COMMON);
	check(list.c, "PEXPIRE l 1000000", "1");
	check(list.c, "COPY l copy", "1");
	check(list.c, "RENAME copy moved", "OK");
	assert_range("moved", 0, LENGTH * 2);
	check(list.c, "LTRIM l 500 -501", "OK");
	cut(0, 500);
	list.n -= 500;
	assert_range("l", 0, LENGTH * 2);
}

static uint64_t votes(void)
{
	return txns_counters(node_txns(net.g.peer[0].node))->votes;
}

static void test_cost_does_not_depend_on_the_ends(void **state)
{
	uint64_t before;

	list_make();
	net_run(ENV_SEC);
	before = votes();
	for (int i = 0; i < 20; i++)
		lrem(1, 13 * (100 + i) + 1);
	assert_in_range(votes() - before, 20, 200);
	linsert(LENGTH / 4, false);
	before = votes();
	for (int i = 0; i < 20; i++)
		linsert(LENGTH / 4 + i, true);
	assert_in_range(votes() - before, 20, 200);
	assert_range("l", 0, LENGTH * 2);
}

static void test_pops_pass_all_gaps(void **state)
{
	list_make();
	lrem(0, COMMON);
	for (bool left = true; list.n; left = !left) {
		int at = left ? 0 : list.n - 1;

		assert_number(call(list.c, "%cPOP l", left ? 'L' : 'R'), list.v[at]);
		cut(at, 1);
	}
	check(list.c, "EXISTS l", "0");
}

static uint8_t header_format(void)
{
	return (uint8_t)ask(&net.g, 0, DHT_GET, "l", NULL).value[3];
}

static void test_first_gap_changes_the_format(void **state)
{
	list_make();
	net_run(ENV_SEC);
	assert_int_equal(header_format(), 1);
	lrem(1, 1500);
	assert_int_equal(header_format(), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		NET_TEST(test_random_changes),
		NET_TEST(test_cost_does_not_depend_on_the_ends),
		NET_TEST(test_first_gap_changes_the_format),
		NET_TEST(test_pops_pass_all_gaps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
