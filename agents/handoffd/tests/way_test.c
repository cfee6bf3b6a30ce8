// SPDX-License-Identifier: GPL-2.0-or-later
/* Which way answers take, as the connections get on. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <handoffd/way.h>

/* Look every second for a while. Return: at how many looks answers went by the tunnel. */
static uint32_t look(struct way *w, uint64_t *now, uint32_t times, struct way_seen seen)
{
	uint32_t tunnelled = 0;

	for (uint32_t i = 0; i < times; i++, *now += ENV_SEC)
		tunnelled += way_look(w, &seen, *now);
	return tunnelled;
}

static void test_nothing_wrong(void **state)
{
	struct way w = { .state = WAY_DIRECT };
	uint64_t now = ENV_SEC;

	assert_int_equal(look(&w, &now, 100, (struct way_seen){ 0 }), 0);
	/* Some clients are gone, others go on. */
	assert_int_equal(look(&w, &now, 100, (struct way_seen){ .stuck = 5, .moving = 1 }), 0);
	/* Connections open all the time, each for a moment. */
	for (uint32_t i = 0; i < 100; i++)
		assert_int_equal(look(&w, &now, 1, (struct way_seen){ .stuck = 1, .open = i + 1 }),
				 0);
}

static void test_filter(void **state)
{
	struct way w = { .state = WAY_DIRECT };
	uint64_t now = ENV_SEC;

	/* Handshakes get no further; after two looks the tunnel is tried, and helps. */
	assert_int_equal(look(&w, &now, 3, (struct way_seen){ .stuck = 3, .open = 1 }), 1);
	assert_int_equal(w.state, WAY_TRIAL);
	assert_int_equal(look(&w, &now, 3, (struct way_seen){ .stuck = 3, .open = 1 }), 3);
	assert_int_equal(look(&w, &now, 1, (struct way_seen){ .stuck = 1, .open = 3 }), 1);
	assert_int_equal(w.state, WAY_TUNNEL);
	/* One that is stuck there does not matter. The direct way is tried after an hour. */
	assert_int_equal(look(&w, &now, 3600, (struct way_seen){ .stuck = 1, .open = 3 }), 3599);
	assert_int_equal(w.state, WAY_DIRECT);
	/* There is still a filter: the next time it takes two hours. */
	assert_int_equal(look(&w, &now, 2, (struct way_seen){ .stuck = 4, .open = 0 }), 1);
	assert_int_equal(look(&w, &now, 7200, (struct way_seen){ .open = 4 }), 7200);
	assert_int_equal(look(&w, &now, 1, (struct way_seen){ .open = 4 }), 0);
}

/* A client that is far away, or on a busy host: TCP waits for long before it sends anything again. */
static void test_slow(void **state)
{
	struct way w = { .state = WAY_DIRECT };
	struct way_seen seen = { .stuck = 1, .again_ns = 16 * ENV_SEC };
	uint64_t now = ENV_SEC;

	assert_int_equal(look(&w, &now, 2, seen), 1);
	assert_int_equal(look(&w, &now, 17, seen), 17);
	assert_int_equal(look(&w, &now, 1, (struct way_seen){ .open = 1 }), 1);
	assert_int_equal(w.state, WAY_TUNNEL);
}

static void test_lost_clients(void **state)
{
	struct way w = { .state = WAY_DIRECT };
	uint64_t now = ENV_SEC;

	/* The only client is gone: the tunnel does not help, new clients prove nothing. */
	assert_int_equal(look(&w, &now, 2, (struct way_seen){ .stuck = 1 }), 1);
	assert_int_equal(look(&w, &now, 10, (struct way_seen){ .stuck = 1, .open = 2 }), 9);
	assert_int_equal(w.state, WAY_DIRECT);
	/* Trials become rare. */
	assert_int_equal(look(&w, &now, 59, (struct way_seen){ .stuck = 1, .open = 2 }), 0);
	assert_int_equal(look(&w, &now, 11, (struct way_seen){ .stuck = 1, .open = 2 }), 10);
	assert_int_equal(look(&w, &now, 119, (struct way_seen){ .stuck = 1, .open = 2 }), 0);
	assert_int_equal(look(&w, &now, 1, (struct way_seen){ .stuck = 1, .open = 2 }), 1);
}

/* A drain takes the connections away before the trial shows that the tunnel works. */
static void test_drained_during_trial(void **state)
{
	struct way w = { 0 };
	uint64_t now = 0;

	assert_int_equal(look(&w, &now, 2, (struct way_seen){ .stuck = 2 }), 1);
	assert_int_equal(look(&w, &now, 12, (struct way_seen){ 0 }), 9);
	assert_int_equal(look(&w, &now, 2, (struct way_seen){ .stuck = 2 }), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_drained_during_trial),
		cmocka_unit_test(test_nothing_wrong),
		cmocka_unit_test(test_filter),
		cmocka_unit_test(test_slow),
		cmocka_unit_test(test_lost_clients),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
