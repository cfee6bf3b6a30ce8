// SPDX-License-Identifier: GPL-2.0-or-later
#include "duty.h"

#include <common/env/level.h>

#include "operations.h"

/* Most jobs only find that nothing is due. */
constexpr uint64_t DUTY_LISTED_AFTER_NS = 3 * ENV_SEC;

static void list(void *ctx)
{
	struct duty *d = ctx;

	if (d->task < 0 && !d->cancelled && feature_level_reached(d->all->env, FEATURE_LEVEL_0_5))
		operations_list_duty(d->all, d);
	env_timer_set(d->all->env, &d->timer, DUTY_LISTED_AFTER_NS);
}

static void unlist(struct duty *d, const struct wire_operation_result *result)
{
	env_timer_cancel(d->all->env, &d->timer);
	if (d->task >= 0)
		operations_end_duty(d->all, d, result);
}

static void ended(void *ctx, const struct wire_operation_result *result, struct bytes items)
{
	struct duty *d = ctx;

	unlist(d, result);
	d->done(d->ctx, d->cancelled ? DUTY_CANCELLED : result ? DUTY_ENDED : DUTY_KILLED);
}

int duty_start(struct duty *d, const struct wire_operation_job *m)
{
	int err;

	d->job = (struct worker_job){ .done = ended, .ctx = d };
	d->timer = (struct env_timer){ .fire = list, .ctx = d };
	d->kind = m->kind;
	d->task = -1;
	d->cancelled = false;
	err = worker_job_start(d->all->worker, &d->job, m, nullptr, 0);
	if (!err)
		env_timer_set(d->all->env, &d->timer, DUTY_LISTED_AFTER_NS);
	return err;
}

void duty_abandon(struct duty *d)
{
	if (duty_runs(d))
		unlist(d, nullptr);
	worker_job_abandon(&d->job);
}
