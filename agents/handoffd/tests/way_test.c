// SPDX-License-Identifier: GPL-2.0-or-later
/* Which way answers take, as the connections get on. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <handoffd/way.h>

#define DAY_S (24 * 3600)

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
	/* One that is stuck there does not matter. The direct way is tried after five minutes. */
	assert_int_equal(look(&w, &now, 300, (struct way_seen){ .stuck = 1, .open = 3 }), 299);
	assert_int_equal(w.state, WAY_DIRECT);
	/* There is still a filter: the next time it takes twenty minutes. */
	assert_int_equal(look(&w, &now, 2, (struct way_seen){ .stuck = 4, .open = 0 }), 1);
	assert_int_equal(look(&w, &now, 1200, (struct way_seen){ .open = 4 }), 1200);
	assert_int_equal(look(&w, &now, 1, (struct way_seen){ .open = 4 }), 0);
}

/* Nothing gets through, and the outage ends during the trial: the tunnel seems to have helped. */
static void outage(struct way *w, uint64_t *now)
{
	assert_int_equal(look(w, now, 2, (struct way_seen){ .stuck = 3 }), 1);
	assert_int_equal(look(w, now, 1, (struct way_seen){ .open = 3 }), 1);
	assert_int_equal(w->state, WAY_TUNNEL);
}

static void expect_retry_after(struct way *w, uint64_t *now, uint32_t seconds)
{
	uint32_t n = 1;

	while (n < 2 * DAY_S && look(w, now, 1, (struct way_seen){ .open = 3 }))
		n++;
	assert_int_equal(n, seconds);
}

static void test_short_outage(void **state)
{
	struct way w = { 0 };
	uint64_t now = 0;

	outage(&w, &now);
	expect_retry_after(&w, &now, 300);
	assert_int_equal(look(&w, &now, 3600, (struct way_seen){ .open = 3 }), 0);
}

static void test_retries_back_off(void **state)
{
	static const uint32_t delay_s[] = { 300, 1200, 4800, 19200, 76800, DAY_S, DAY_S };
	struct way w = { 0 };
	uint64_t now = 0;

	for (size_t i = 0; i < sizeof(delay_s) / sizeof(*delay_s); i++) {
		outage(&w, &now);
		expect_retry_after(&w, &now, delay_s[i]);
	}
}

/* After one outage, the direct path is quiet for @quiet_s, and then has @open connections. */
static void expect_second_delay(uint32_t quiet_s, uint32_t open, uint32_t delay_s)
{
	struct way w = { 0 };
	uint64_t now = 0;

	outage(&w, &now);
	expect_retry_after(&w, &now, 300);
	look(&w, &now, quiet_s, (struct way_seen){ .open = 3 });
	look(&w, &now, 1, (struct way_seen){ .open = open });
	outage(&w, &now);
	expect_retry_after(&w, &now, delay_s);
}

static void test_backoff_reset(void **state)
{
	expect_second_delay(600, 4, 300);
	expect_second_delay(DAY_S, 3, 300);
	/* The handshake may have used the tunnel. */
	expect_second_delay(1, 4, 1200);
	/* An idle member may still have a filter. */
	expect_second_delay(3600, 3, 1200);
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
		cmocka_unit_test(test_short_outage),
		cmocka_unit_test(test_retries_back_off),
		cmocka_unit_test(test_backoff_reset),
		cmocka_unit_test(test_slow),
		cmocka_unit_test(test_lost_clients),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
