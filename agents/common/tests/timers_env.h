/* SPDX-License-Identifier: GPL-2.0-or-later */
/* For tests: an environment with virtual time and seeded random numbers. */
#ifndef _XOS_ENV_TIMERS_ENV_H
#define _XOS_ENV_TIMERS_ENV_H

#include <common/base/rng.h>
#include <common/tests/timers_pass.h>

#define TIMERS_ENV_MAX 256

/* A test that needs a network sets @ops.send. */
struct timers_env {
	struct env env;
	struct env_ops ops;
	struct timers timers;
	struct timers_entry heap[TIMERS_ENV_MAX + 1];
	struct rng rng;
	uint64_t now;
};

static inline uint64_t timers_env_now(struct env *env)
{
	return ((struct timers_env *)env)->now;
}

static inline uint64_t timers_env_random(struct env *env)
{
	return rng_next(&((struct timers_env *)env)->rng);
}

static inline void timers_env_set(struct env *env, struct env_timer *timer, uint64_t delay_ns)
{
	timers_set(&((struct timers_env *)env)->timers, timer, timers_env_now(env) + delay_ns);
}

static inline void timers_env_cancel(struct env *env, struct env_timer *timer)
{
	timers_cancel(&((struct timers_env *)env)->timers, timer);
}

static inline void timers_env_init(struct timers_env *t, uint64_t seed, uint64_t now)
{
	*t = (struct timers_env){ .env.ops = &t->ops, .now = now };
	t->ops = (struct env_ops){ .now = timers_env_now,
				   .wall = timers_env_now,
				   .random = timers_env_random,
				   .timer_set = timers_env_set,
				   .timer_cancel = timers_env_cancel };
	timers_init(&t->timers, t->heap, TIMERS_ENV_MAX);
	rng_seed(&t->rng, seed);
}

static inline void timers_env_pass(struct timers_env *t, uint64_t ns)
{
	timers_pass(&t->timers, &t->now, ns);
}

#endif
