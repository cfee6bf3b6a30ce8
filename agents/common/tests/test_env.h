/* SPDX-License-Identifier: GPL-2.0-or-later */
/* env.h for tests: virtual time and seeded random numbers. */
#ifndef _XOS_TESTS_ENV_H
#define _XOS_TESTS_ENV_H

#include <stdio.h>

#include <common/base/rng.h>
#include <common/tests/timers_pass.h>

/* Nodes may share their clock, timers and generator. A test sets @ops.send, and may replace other operations. */
struct test_env {
	struct env env;
	struct env_ops ops;
	const uint64_t *now_ns;
	struct timers *timers;
	struct rng *rng;
	/* The wall clock minus *@now_ns. */
	uint64_t wall_ns;
	/* Lines logged. */
	uint32_t lines;
};

static inline uint64_t test_clock(struct env *env)
{
	return *((struct test_env *)env)->now_ns;
}

static inline uint64_t test_wall_clock(struct env *env)
{
	return env_now(env) + ((struct test_env *)env)->wall_ns;
}

static inline uint64_t test_random(struct env *env)
{
	return rng_next(((struct test_env *)env)->rng);
}

static inline void test_timer_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	timers_set(((struct test_env *)env)->timers, timer, test_clock(env) + delay_ns);
}

static inline void test_timer_cancel(struct env *env, struct env_timer *timer)
{
	timers_cancel(((struct test_env *)env)->timers, timer);
}

/* The line is formatted, so that the sanitizers check its arguments. */
static inline void test_log(struct env *env, enum env_level level, enum env_subsys subsys,
			    const char *fmt, va_list args)
{
	char line[256];

	vsnprintf(line, sizeof(line), fmt, args);
	((struct test_env *)env)->lines++;
}

/* Leaves the log levels, the feature level and @t->wall_ns as they are. */
static inline void test_env_init(struct test_env *t, const uint64_t *now_ns, struct timers *timers,
				 struct rng *rng)
{
	t->env.ops = &t->ops;
	t->ops = (struct env_ops){ .now = test_clock,
				   .wall = test_wall_clock,
				   .random = test_random,
				   .timer_set = test_timer_set,
				   .timer_cancel = test_timer_cancel,
				   .log = test_log };
	t->now_ns = now_ns;
	t->timers = timers;
	t->rng = rng;
}

#endif
