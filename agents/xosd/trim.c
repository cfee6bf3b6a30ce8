// SPDX-License-Identifier: GPL-2.0-or-later
#include "trim.h"

#include <malloc.h>

#define PERIOD_NS    (10 * ENV_SEC)
/* Steady traffic reuses this much free memory, so less is returned only every FULL_PERIODS. */
#define FREE_MAX     (32UL * 1024 * 1024)
#define FULL_PERIODS 6

static void trim_run(void *ctx)
{
	struct trim *t = ctx;

	if (++t->periods % FULL_PERIODS == 0 || mallinfo2().fordblks > FREE_MAX)
		malloc_trim(0);
	env_timer_set_aligned(t->env, &t->timer, PERIOD_NS);
}

void trim_start(struct trim *t, struct env *env)
{
	*t = (struct trim){ .env = env, .timer = { .fire = trim_run, .ctx = t } };
	env_timer_set(env, &t->timer, PERIOD_NS);
}
