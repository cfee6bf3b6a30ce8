// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

/* Less than the budget takes to spend, so that a node with waiting transactions is never idle. */
#define REFILL_NS (CPU_ITERATION_NS / 2)

static void refill(void *ctx)
{
	struct cpu_budget *b = ctx;

	b->used_ns = 0;
	work_queue_run(&b->queue);
}

void cpu_init(struct redis *r)
{
	r->cpu.refill = (struct env_timer){ .fire = refill, .ctx = &r->cpu };
	work_queue_init(&r->cpu.queue, r);
}

void cpu_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->cpu.refill);
	env_timer_cancel(r->config.env, &r->cpu.queue.timer);
}

void cpu_charge(struct redis *r, uint64_t ns)
{
	r->cpu.used_ns += ns;
	if (!env_timer_armed(&r->cpu.refill))
		env_timer_set(r->config.env, &r->cpu.refill, REFILL_NS);
}

static bool pass_resume(struct work *w)
{
	if (cpu_exhausted(&w->r->cpu))
		return false;
	work_pass(w);
	return true;
}

void cpu_wait(struct work *w)
{
	work_queue_enter(&w->r->cpu.queue, w, pass_resume);
}
