// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The queue for transaction slots. All users of a node share it: if they polled, the busiest one would
 * take each slot as soon as it became free.
 */
#include <kv/txn/txn_priv.h>

/* An eighth of the slots is reserved for recovery. */
static bool slot_free(const struct txns *t)
{
	return t->spare_n > t->cfg.txns_max / 8;
}

bool txn_slot_available(struct txns *t)
{
	return slot_free(t) && (t->waiters.serving || cds_list_empty(&t->waiters.list));
}

/* As in admit.c, the wait counts toward the deadline only while no commit succeeds. */
static void deadline_extend(const struct txns *t, struct txn_waiter *w)
{
	uint64_t progress_ns = t->waiters.progress_ns;

	if (!w->deadline_ns || progress_ns <= w->since_ns)
		return;
	*w->deadline_ns += progress_ns - w->since_ns;
	w->since_ns = progress_ns;
}

static void wait_end(const struct txns *t, struct txn_waiter *w)
{
	deadline_extend(t, w);
	txn_wait_stop(w);
	w->retry(w->ctx);
}

static void deadline_check(void *ctx)
{
	struct txn_waiter *w = ctx;
	uint64_t now = env_now(w->txns->env);

	deadline_extend(w->txns, w);
	if (now < *w->deadline_ns)
		env_timer_set(w->txns->env, &w->timer, *w->deadline_ns - now);
	else
		wait_end(w->txns, w);
}

static void waiters_serve(void *ctx)
{
	struct txns *t = ctx;

	t->waiters.serving = true;
	while (slot_free(t) && !cds_list_empty(&t->waiters.list))
		wait_end(t, cds_list_first_entry(&t->waiters.list, struct txn_waiter, node));
	t->waiters.serving = false;
}

void txn_slot_freed(struct txns *t)
{
	if (!cds_list_empty(&t->waiters.list) && !env_timer_armed(&t->waiters.timer))
		env_timer_set(t->env, &t->waiters.timer, 0);
}

static void waiter_insert(struct cds_list_head *list, struct txn_waiter *w)
{
	struct cds_list_head *before = w->urgent ? list->next : list;

	while (before != list && cds_list_entry(before, struct txn_waiter, node)->urgent)
		before = before->next;
	cds_list_add_tail(&w->node, before);
}

bool txn_wait(struct txns *t, struct txn_waiter *w)
{
	uint64_t now = env_now(t->env);

	if (txn_slot_available(t) || (w->deadline_ns && now >= *w->deadline_ns))
		return false;
	t->count.slot_waits++;
	w->txns = t;
	w->since_ns = now;
	w->timer = (struct env_timer){ .fire = deadline_check, .ctx = w };
	waiter_insert(&t->waiters.list, w);
	if (w->deadline_ns)
		env_timer_set(t->env, &w->timer, *w->deadline_ns - now);
	return true;
}

void txn_wait_stop(struct txn_waiter *w)
{
	if (!w->txns)
		return;
	env_timer_cancel(w->txns->env, &w->timer);
	cds_list_del(&w->node);
	w->txns = NULL;
}

void txn_waiters_init(struct txns *t)
{
	CDS_INIT_LIST_HEAD(&t->waiters.list);
	t->waiters.timer = (struct env_timer){ .fire = waiters_serve, .ctx = t };
}
