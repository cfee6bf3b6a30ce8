// SPDX-License-Identifier: GPL-2.0-or-later
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <common/tests/timers_env.h>
#include <vnoded/vnoded.h>

#define INTERVAL_NS (100 * ENV_MS)

static const struct xos_addr near = { .port = 1 }, far = { .port = 2 };
static struct {
	struct timers_env t;
	struct vnoded d;
	struct rtt_table rtts;
	struct retry retry;
	uint32_t attempts;
} w;

struct env *env_uv_env(struct env_uv *uv)
{
	return &w.t.env;
}

uint64_t detector_rtt_ns(const struct vnoded *d, const struct xos_addr *peer)
{
	return rtt_table_path_ns(&w.rtts, peer, w.t.now);
}

static void start(uint64_t far_ms, void (*attempt)(void *ctx))
{
	memset(&w, 0, sizeof(w));
	timers_env_init(&w.t, 1, 100 * ENV_SEC);
	if (far_ms) {
		rtt_table_add(&w.rtts, &near, w.t.now - ENV_MS, w.t.now);
		rtt_table_add(&w.rtts, &far, w.t.now - far_ms * ENV_MS, w.t.now);
	}
	retry_start(&w.retry, &w.d, INTERVAL_NS, attempt, &w.retry);
	assert_int_equal(w.attempts, 0);
}

static uint32_t attempts_in(uint64_t ms)
{
	w.attempts = 0;
	timers_env_pass(&w.t, ms * ENV_MS);
	return w.attempts;
}

static void count(void *ctx)
{
	w.attempts++;
}

static void test_interval(void **state)
{
	static const struct {
		uint64_t rtt_ms, interval_ms;
	} cases[] = { { 0, 100 }, { 2, 100 }, { 250, 250 }, { 2500, 400 } };

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		start(cases[i].rtt_ms, count);
		assert_int_equal(attempts_in(0), 1);
		assert_int_equal(attempts_in(cases[i].interval_ms - 1), 0);
		assert_int_equal(attempts_in(1), 1);
	}
}

static void expires_in(uint64_t ms, const struct xos_addr *peer, uint64_t heard_ns)
{
	attempts_in(ms - 1);
	assert_false(retry_expired(&w.retry, peer, heard_ns, ENV_SEC));
	attempts_in(1);
	assert_true(retry_expired(&w.retry, peer, heard_ns, ENV_SEC));
}

static void test_deadline(void **state)
{
	start(0, count);
	expires_in(1000, NULL, 0);
	start(200, count);
	expires_in(1800, NULL, 0);
	expires_in(1800, &far, w.t.now);
	expires_in(1004, &near, w.t.now);
}

static void test_own_pause_is_no_silence(void **state)
{
	start(0, count);
	attempts_in(500);
	w.t.now += 15 * ENV_SEC;
	assert_false(retry_expired(&w.retry, NULL, 0, ENV_SEC));
	assert_int_equal(attempts_in(0), 1);
	expires_in(RETRY_PAUSE_NS / ENV_MS, NULL, 0);
}

static void test_repeated_pauses_expire(void **state)
{
	start(0, count);
	for (int i = 0; i < 2; i++) {
		attempts_in(500);
		w.t.now += 15 * ENV_SEC;
		attempts_in(0);
	}
	assert_true(retry_expired(&w.retry, NULL, 0, ENV_SEC));
}

static void stop_and_overwrite(void *ctx)
{
	count(ctx);
	retry_stop(ctx);
	assert_false(retry_active(ctx));
	memset(ctx, 0xff, sizeof(struct retry));
}

static void restart(void *ctx)
{
	retry_start(ctx, &w.d, 5 * INTERVAL_NS, count, NULL);
}

static void test_attempt_stops_or_restarts(void **state)
{
	start(0, stop_and_overwrite);
	assert_int_equal(attempts_in(1000), 1);
	start(0, restart);
	assert_int_equal(attempts_in(1000), 3);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_interval),
		cmocka_unit_test(test_deadline),
		cmocka_unit_test(test_own_pause_is_no_silence),
		cmocka_unit_test(test_repeated_pauses_expire),
		cmocka_unit_test(test_attempt_stops_or_restarts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
