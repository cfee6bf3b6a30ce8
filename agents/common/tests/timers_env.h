/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A test_env with its own clock, timers and generator. */
#ifndef _XOS_ENV_TIMERS_ENV_H
#define _XOS_ENV_TIMERS_ENV_H

#include <common/tests/test_env.h>

#define TIMERS_ENV_MAX 256

/* A test that needs a network sets @test.ops.send. */
struct timers_env {
	union {
		struct env env;
		struct test_env test;
	};
	struct timers timers;
	struct timers_entry heap[TIMERS_ENV_MAX + 1];
	struct rng rng;
	uint64_t now;
};

static inline void timers_env_init(struct timers_env *t, uint64_t seed, uint64_t now)
{
	*t = (struct timers_env){ .now = now };
	test_env_init(&t->test, &t->now, &t->timers, &t->rng);
	timers_init(&t->timers, t->heap, TIMERS_ENV_MAX);
	rng_seed(&t->rng, seed);
}

static inline void timers_env_pass(struct timers_env *t, uint64_t ns)
{
	timers_pass(&t->timers, &t->now, ns);
}

#endif
