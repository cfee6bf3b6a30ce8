// SPDX-License-Identifier: GPL-2.0-or-later
/* Two clocks, one of which reads the other each second, over a network of uneven delay. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/base/rng.h>
#include <common/env/env.h>
#include <overlay/ring/drift.h>

#define BOUND_PPM 1000

struct pair {
	struct drift drift;
	struct rng rng;
	uint64_t now_ns;
	uint64_t delay_ns;
	uint64_t life;
	int64_t own_ppm;
	int64_t other_ppm;
	int64_t other_ahead_ns;
};

static uint64_t shows(uint64_t ns, int64_t ppm)
{
	return ns + (uint64_t)((int64_t)ns * ppm / 1000000);
}

static int64_t look(struct pair *p)
{
	struct drift_reading r = { .life = p->life + 1 };

	p->now_ns += ENV_SEC;
	r.asked_ns = shows(p->now_ns, p->own_ppm);
	p->now_ns += rng_below(&p->rng, p->delay_ns + 1);
	r.clock_ns = shows(p->now_ns, p->other_ppm) + (uint64_t)p->other_ahead_ns;
	p->now_ns += rng_below(&p->rng, p->delay_ns + 1);
	r.answered_ns = shows(p->now_ns, p->own_ppm);
	return drift_check(&p->drift, &r, BOUND_PPM);
}

/* The first complaint of so many readings, or 0. */
static int64_t watch(struct pair *p, uint32_t readings)
{
	int64_t off = 0;

	while (readings-- && !off)
		off = look(p);
	return off;
}

static void test_within_the_bound(void **state)
{
	for (uint64_t delay = 0; delay < 10 * ENV_SEC; delay = delay * 10 + 1) {
		for (int64_t sign = -1; sign <= 1; sign += 2) {
			struct pair p = { .delay_ns = delay, .own_ppm = sign * BOUND_PPM };

			p.other_ppm = -p.own_ppm;
			rng_seed(&p.rng, delay);
			assert_int_equal(watch(&p, 1000), 0);
		}
	}
}

/* It gains 0.1 ms a second too much, far less than a message takes: no two neighbours show it. */
static void test_just_beyond(void **state)
{
	for (int64_t sign = -1; sign <= 1; sign += 2) {
		struct pair p = { .delay_ns = 20 * ENV_MS };

		p.other_ppm = sign * (2 * BOUND_PPM + 100);
		rng_seed(&p.rng, 1);
		assert_true(watch(&p, 100) * sign > 0);
	}
}

/* A machine that was frozen together with its clock. */
static void test_stood_still(void **state)
{
	struct pair p = { .delay_ns = ENV_MS };

	rng_seed(&p.rng, 1);
	assert_int_equal(watch(&p, 100), 0);
	p.other_ahead_ns = -50 * (int64_t)ENV_MS;
	assert_in_range(-look(&p), 44 * ENV_MS, 50 * ENV_MS);
	assert_int_equal(watch(&p, 100), 0);
}

static void test_restart(void **state)
{
	struct pair p = { .delay_ns = ENV_MS };

	rng_seed(&p.rng, 1);
	assert_int_equal(watch(&p, 100), 0);
	p.other_ahead_ns = -(int64_t)p.now_ns;
	p.life++;
	assert_int_equal(watch(&p, 100), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_within_the_bound),
		cmocka_unit_test(test_just_beyond),
		cmocka_unit_test(test_stood_still),
		cmocka_unit_test(test_restart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
