// SPDX-License-Identifier: GPL-2.0-or-later
/* Timers, descriptors, wake-ups and signals of the event loop. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>

#include <common/env/env_uv_impl.h>

/* --- without a network ------------------------------------------------------- */

static struct order {
	struct env_uv *e;
	struct env_timer timer[3];
	int fired;
	int ready;
	int fds[2];
	struct env_uv_poll *poll;
	struct env_uv_async *async;
} o;

static void fire_second(void *ctx)
{
	assert_int_equal(o.fired++, 0);
	env_timer_set(env_uv_env(o.e), &o.timer[2], 0);
}

static void fire_third(void *ctx)
{
	assert_int_equal(o.fired++, 1);
	assert_int_equal(write(o.fds[1], "x", 1), 1);
}

static void fire_never(void *ctx)
{
	fail();
}

static void woken(void *ctx)
{
	env_uv_async_del(o.async);
	env_uv_stop(o.e, 42);
}

static void pipe_ready(void *ctx, int events)
{
	assert_int_equal(events, ENV_UV_READ);
	env_uv_poll_del(o.poll);
	env_uv_async_send(o.async);
}

static void test_loop(void **state)
{
	struct env_uv_config config = { 0 };
	struct env *env;
	uint64_t before;

	assert_int_equal(env_uv_create(&config, &o.e), 0);
	env = env_uv_env(o.e);
	assert_int_equal(pipe(o.fds), 0);
	assert_int_equal(env_uv_poll_add(o.e, o.fds[0], ENV_UV_READ, pipe_ready, NULL, &o.poll), 0);
	assert_int_equal(env_uv_async_add(o.e, woken, NULL, &o.async), 0);
	o.timer[0].fire = fire_never;
	o.timer[1].fire = fire_second;
	o.timer[2].fire = fire_third;
	env_timer_set(env, &o.timer[0], 1000 * ENV_SEC);
	env_timer_set(env, &o.timer[1], 3 * ENV_MS);
	before = env_now(env);
	assert_int_equal(env_uv_run(o.e), 42);
	assert_true(env_now(env) - before >= 3 * ENV_MS);
	assert_int_equal(o.fired, 2);
	assert_true(env_random(env) != env_random(env));
	assert_true(env_wall(env) > 1600000000ULL * ENV_SEC);
	close(o.fds[0]);
	close(o.fds[1]);
	env_uv_destroy(o.e);
}

/* As the start of the current slice: it never ends, however long the test is preempted. */
#define NO_SLICES (UINT64_MAX / 2)
#define READY_FDS (2 * ENV_UV_FLUSH_EVENTS)

struct crowd {
	struct env_uv *e;
	struct env_uv_poll *poll[READY_FDS];
	struct env_timer timer;
	int events;
};

static void crowd_ready(void *ctx, int events)
{
	struct crowd *c = ctx;

	if (!c->events++)
		env_timer_set(env_uv_env(c->e), &c->timer, 0);
}

static void crowd_remove(void *ctx)
{
	struct crowd *c = ctx;

	for (int i = 0; i < READY_FDS; i++)
		env_uv_poll_del(c->poll[i]);
	env_uv_stop(c->e, 0);
}

/* A timer does not wait for all ready descriptors, and may remove those that are still to come. */
static void test_timer_between_events(void **state)
{
	struct crowd c = { .timer = { .fire = crowd_remove, .ctx = &c } };
	int fd[READY_FDS];

	assert_int_equal(env_uv_create(&(struct env_uv_config){ 0 }, &c.e), 0);
	c.e->slice_ns = NO_SLICES;
	for (int i = 0; i < READY_FDS; i++) {
		fd[i] = eventfd(1, 0);
		assert_int_equal(
			env_uv_poll_add(c.e, fd[i], ENV_UV_READ, crowd_ready, &c, &c.poll[i]), 0);
	}
	env_uv_run(c.e);
	assert_int_equal(c.events, ENV_UV_FLUSH_EVENTS);
	env_uv_destroy(c.e);
	for (int i = 0; i < READY_FDS; i++)
		close(fd[i]);
}

struct sliced {
	struct env_uv *e;
	struct env_timer timer;
	int slices;
	int seen;
};

static void slice_run(void *ctx)
{
	struct sliced *s = ctx;

	env_timer_set(env_uv_env(s->e), &s->timer, ENV_MS / 10);
	usleep(2000);
	s->slices++;
}

static void slice_count(void *ctx, int events)
{
	struct sliced *s = ctx;

	assert_in_range(s->slices - s->seen, 0, 1);
	s->seen = s->slices;
	if (s->seen >= 10)
		env_uv_stop(s->e, 0);
}

static void test_descriptors_between_slices(void **state)
{
	struct sliced s = { .timer = { .fire = slice_run, .ctx = &s } };
	struct env_uv_poll *poll;
	int fd = eventfd(1, 0);

	assert_int_equal(env_uv_create(&(struct env_uv_config){ 0 }, &s.e), 0);
	s.e->slice_ns = NO_SLICES;
	assert_int_equal(env_uv_poll_add(s.e, fd, ENV_UV_READ, slice_count, &s, &poll), 0);
	env_timer_set(env_uv_env(s.e), &s.timer, 0);
	env_uv_run(s.e);
	env_timer_cancel(env_uv_env(s.e), &s.timer);
	env_uv_poll_del(poll);
	env_uv_destroy(s.e);
	close(fd);
}

static void test_ratelimit(void **state)
{
	struct ratelimit r = { 0 };
	uint64_t now = 1000 * ENV_SEC;
	uint32_t held;
	int ok = 0;

	for (int i = 0; i < 100; i++)
		ok += ratelimit_ok(&r, now, &held);
	assert_int_equal(ok, RATELIMIT_BURST);
	assert_true(ratelimit_ok(&r, now + RATELIMIT_EACH_SEC * ENV_SEC, &held));
	assert_int_equal(held, 100 - RATELIMIT_BURST);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_loop),
		cmocka_unit_test(test_timer_between_events),
		cmocka_unit_test(test_descriptors_between_slices),
		cmocka_unit_test(test_ratelimit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
