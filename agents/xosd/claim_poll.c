// SPDX-License-Identifier: GPL-2.0-or-later
#include "claim_poll.h"

#include <errno.h>

/* Pauses after the last job, after any other, and after a read that failed. */
#define PASS_NS	 (3 * ENV_SEC)
#define JOB_NS	 (50 * ENV_MS)
#define RETRY_NS (250 * ENV_MS)

static void retry(struct claim_poll *p)
{
	p->pos--;
	env_timer_set(p->env, &p->timer, RETRY_NS);
}

static void bucket_read(struct dht_op *op)
{
	struct claim_poll *p = op->ctx;

	if (!op->status)
		select_claims_catch_up(p->select, op->value);
	if (op->status && op->status != -ENOENT)
		retry(p);
	else
		env_timer_set(p->env, &p->timer, JOB_NS);
}

static void poll_next(void *ctx)
{
	struct claim_poll *p = ctx;
	struct bytes job = select_claims_job(p->select, &p->pos);

	if (!job.len) {
		p->pos = 0;
		env_timer_set_aligned(p->env, &p->timer, PASS_NS);
		return;
	}
	p->op = (struct dht_op){
		.done = bucket_read, .ctx = p, .kind = DHT_GET, .key = claim_log_key(job, p->key)
	};
	if (dht_op_start(p->dht, &p->op))
		retry(p);
}

void claim_poll_start(struct claim_poll *p, struct env *env, struct dht *dht, struct select *select)
{
	*p = (struct claim_poll){
		.env = env, .dht = dht, .select = select, .timer = { .fire = poll_next, .ctx = p }
	};
	env_timer_set(env, &p->timer, 0);
}

void claim_poll_stop(struct claim_poll *p)
{
	if (!p->env)
		return;
	env_timer_cancel(p->env, &p->timer);
	dht_op_stop(p->dht, &p->op);
}
