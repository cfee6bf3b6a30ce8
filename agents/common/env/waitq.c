// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/waitq.h>

static void wait_end(const struct waitq *q, struct waitq_entry *w)
{
	if (w->deadline_ns)
		deadline_postpone(w->deadline_ns, &w->since_ns, q->progress_ns);
	waitq_leave(w);
	w->retry(w->ctx);
}

static void deadline_check(void *ctx)
{
	struct waitq_entry *w = ctx;
	struct waitq *q = w->queue;
	uint64_t now = env_now(q->env);

	deadline_postpone(w->deadline_ns, &w->since_ns, q->progress_ns);
	if (now < *w->deadline_ns)
		env_timer_set(q->env, &w->timer, *w->deadline_ns - now);
	else
		wait_end(q, w);
}

static void waiters_serve(void *ctx)
{
	struct waitq *q = ctx;

	q->serving = true;
	while (q->slot_free(q->ctx) && !cds_list_empty(&q->list))
		wait_end(q, cds_list_first_entry(&q->list, struct waitq_entry, node));
	q->serving = false;
}

void waitq_init(struct waitq *q, struct env *env, bool (*slot_free)(const void *ctx),
		const void *ctx)
{
	*q = (struct waitq){ .env = env, .slot_free = slot_free, .ctx = ctx };
	q->timer = (struct env_timer){ .fire = waiters_serve, .ctx = q };
	CDS_INIT_LIST_HEAD(&q->list);
}

void waitq_add(struct waitq *q, struct waitq_entry *w)
{
	struct cds_list_head *before = w->urgent ? q->list.next : &q->list;
	uint64_t now = env_now(q->env);

	while (before != &q->list && cds_list_entry(before, struct waitq_entry, node)->urgent)
		before = before->next;
	cds_list_add_tail(&w->node, before);
	w->queue = q;
	w->since_ns = now;
	w->timer = (struct env_timer){ .fire = deadline_check, .ctx = w };
	if (w->deadline_ns)
		env_timer_set(q->env, &w->timer, *w->deadline_ns > now ? *w->deadline_ns - now : 0);
}

void waitq_wake(struct waitq *q)
{
	if (!cds_list_empty(&q->list) && !env_timer_armed(&q->timer))
		env_timer_set(q->env, &q->timer, 0);
}

void waitq_leave(struct waitq_entry *w)
{
	if (!w->queue)
		return;
	env_timer_cancel(w->queue->env, &w->timer);
	cds_list_del(&w->node);
	w->queue = NULL;
}
