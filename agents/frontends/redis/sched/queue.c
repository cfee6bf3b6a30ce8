// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/redis_priv.h>

/* A queue is tried again after this time. */
#define QUEUE_RETRY_NS (2 * ENV_MS)
/* Small transactions that are served for each larger one while both kinds wait. */
#define PASSES_MAX     16

static void list_expire(struct work_queue *q, struct cds_list_head *list)
{
	uint64_t now = env_now(q->r->config.env);

	while (!q->patient && !cds_list_empty(list) && now >= q->progress_ns + WORK_NS) {
		struct work *w = cds_list_first_entry(list, struct work, turn);

		if (now < w->queued_ns + WORK_NS)
			break;
		work_end(w, -ETIMEDOUT);
	}
}

static void queue_retry(void *ctx)
{
	struct work_queue *q = ctx;

	work_queue_run(q);
	list_expire(q, &q->small);
	list_expire(q, &q->larger);
}

void work_queue_init(struct work_queue *q, struct redis *r)
{
	*q = (struct work_queue){ .r = r, .timer = { .fire = queue_retry, .ctx = q } };
	CDS_INIT_LIST_HEAD(&q->small);
	CDS_INIT_LIST_HEAD(&q->larger);
}

static struct cds_list_head *list_next(struct work_queue *q)
{
	if (cds_list_empty(&q->larger))
		q->passed = 0;
	return cds_list_empty(&q->small) || q->passed == PASSES_MAX ? &q->larger : &q->small;
}

void work_queue_run(struct work_queue *q)
{
	struct env *env = q->r->config.env;

	if (q->running)
		return;
	q->running = true;
	while (!work_queue_empty(q)) {
		struct cds_list_head *list = list_next(q);
		struct work *w = cds_list_first_entry(list, struct work, turn);
		uint64_t now = env_now(env), waited = now - w->queued_ns;

		cds_list_del_init(&w->turn);
		w->retry.deadline_ns += waited;
		if (w->resume(w)) {
			q->progress_ns = now;
			q->passed = list == &q->small ? q->passed + 1 : 0;
			continue;
		}
		q->r->counters.node_full++;
		w->retry.deadline_ns -= waited;
		cds_list_add(&w->turn, list);
		if (!env_timer_armed(&q->timer))
			env_timer_set(env, &q->timer, QUEUE_RETRY_NS);
		break;
	}
	q->running = false;
}

void work_queue_enter(struct work_queue *q, struct work *w, bool (*resume)(struct work *w))
{
	struct cds_list_head *list = w->class.now == CLASS_SMALL ? &q->small : &q->larger;

	if (cds_list_empty(&w->turn)) {
		w->resume = resume;
		w->queued_ns = env_now(q->r->config.env);
		/* After a conflict a long wait would make its reads stale again. */
		cds_list_add(&w->turn, w->retry.lost ? list : list->prev);
	}
	work_queue_run(q);
}
