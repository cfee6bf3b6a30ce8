// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/env/timers.h>
#include <common/tests/test_env.h>

#define N 200

static void test_order(void **state)
{
	struct timers_entry mem[N + 1];
	struct env_timer tm[N] = { 0 };
	uint64_t last = 0, last_i = 0;
	struct env_timer *got;
	struct timers t;
	struct rng r;
	int fired = 0;

	rng_seed(&r, 1);
	timers_init(&t, mem, N);
	for (int i = 0; i < N; i++)
		timers_set(&t, &tm[i], 50);
	for (int i = 0; i < N; i++)
		timers_set(&t, &tm[i], 1 + rng_below(&r, 20));
	for (int i = 0; i < N; i += 3)
		timers_cancel(&t, &tm[i]);
	assert_null(timers_pop(&t, timers_next(&t) - 1));
	while ((got = timers_pop(&t, 100))) {
		uint64_t i = (uint64_t)(got - tm);

		assert_true(i % 3 != 0);
		assert_false(env_timer_armed(got));
		assert_true(got->deadline_ns > last || (got->deadline_ns == last && i > last_i) ||
			    !fired);
		last = got->deadline_ns;
		last_i = i;
		fired++;
	}
	assert_int_equal(fired, N - (N + 2) / 3);
	assert_true(timers_next(&t) == UINT64_MAX);
}

static void test_aligned(void **state)
{
	const uint64_t period = 2 * ENV_TICK_NS;
	struct env_timer timer = { 0 };
	struct timers_entry mem[2];
	struct test_env e = { 0 };
	struct timers t;
	uint64_t now = 7;

	timers_init(&t, mem, 1);
	test_env_init(&e, &now, &t, NULL);
	assert_int_equal(env_timer_set_aligned(&e.env, &timer, period), period);
	e.env.tick_phase = 100;
	assert_int_equal(env_timer_set_aligned(&e.env, &timer, 0), 0);
	assert_int_equal(env_timer_set_aligned(&e.env, &timer, period + 1), period + 1);
	/* However late within a tick the callback runs, the timer keeps its phase and its rate. */
	for (uint64_t i = 0; i < 6; i++) {
		assert_in_range(env_timer_set_aligned(&e.env, &timer, period), ENV_TICK_NS + 1,
				period);
		assert_int_equal(timers_next(&t), (i + 1) * period - e.env.tick_phase);
		now = timers_next(&t) + i * (ENV_TICK_NS - 1) / 4;
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_order),
					    cmocka_unit_test(test_aligned) };

	return cmocka_run_group_tests_name("timers", tests, NULL, NULL);
}
