// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Expiry, eviction and the collection of tombstones have a fixed number of requests in flight. On a
 * saturated node their share therefore shrinks with every further client. While one of them runs at its
 * limit and what it deletes still grows, fewer transactions that add data may run at once.
 */
#include <frontends/redis/call.h>

#define TICK_NS	     (200 * ENV_MS)
/* A shorter burst is not slowed. */
#define BEHIND_TICKS 5
#define WINDOW_MIN   4
/* Deleted collections that may wait behind a large one. */
#define GARBAGE_FEW  8

/* The jobs work in bursts, so one counts as busy only if it was at its limit at both ends of the tick. */
static bool falls_behind(struct redis *r)
{
	struct throttle *t = &r->throttle;
	struct gc_load last = t->last, now = gc_load(r->config.gc);
	bool was_deleting = t->deleting;

	t->last = now;
	t->deleting = r->expiring >= DELETES_RUNNING || evict_busy(r) ||
		      (r->collect_more && r->garbage_n > GARBAGE_FEW);
	if (was_deleting && t->deleting && now.values > last.values)
		return true;
	/* Writers are not the cause if values only turn into tombstones. */
	return last.collecting && now.collecting && now.tombstones > last.tombstones &&
	       now.values + now.tombstones > last.values + last.tombstones;
}

static void throttle_tick(void *ctx)
{
	struct redis *r = ctx;
	struct throttle *t = &r->throttle;

	if (!falls_behind(r)) {
		t->behind -= t->behind != 0;
		t->window += (t->window + 7) / 8;
		if (t->window >= r->config.limits.works_max)
			t->window = 0;
	} else if (t->window || ++t->behind >= BEHIND_TICKS) {
		t->window = (t->window ?: r->config.limits.works_max) * 2 / 3;
		t->window = t->window > WINDOW_MIN ? t->window : WINDOW_MIN;
	}
	if (t->running || t->window || t->behind)
		env_timer_set(r->config.env, &t->timer, TICK_NS);
}

static bool is_full(const struct throttle *t)
{
	return t->window && t->running >= t->window;
}

static bool writer_start(struct work *w)
{
	struct redis *r = w->r;
	struct throttle *t = &r->throttle;

	if (is_full(t))
		return false;
	if (!env_timer_armed(&t->timer))
		env_timer_set(r->config.env, &t->timer, TICK_NS);
	t->running++;
	w->admitted = true;
	work_start(w);
	return true;
}

void throttle_enter(struct work *w)
{
	struct redis *r = w->r;

	if (!w->adds || !r->config.gc) {
		work_start(w);
	} else if (!work_queue_empty(&r->throttle.queue) || !writer_start(w)) {
		r->counters.writes_throttled++;
		work_queue_enter(&r->throttle.queue, w, writer_start);
	}
}

void throttle_leave(struct work *w)
{
	struct throttle *t = &w->r->throttle;

	t->running -= w->admitted;
	if (w->admitted && !work_queue_empty(&t->queue))
		env_timer_set(w->r->config.env, &t->queue.timer, 0);
}

void throttle_init(struct redis *r)
{
	work_queue_init(&r->throttle.queue, r);
	r->throttle.queue.patient = true;
	r->throttle.timer = (struct env_timer){ .fire = throttle_tick, .ctx = r };
}

void throttle_exit(struct redis *r)
{
	env_timer_cancel(r->config.env, &r->throttle.timer);
	env_timer_cancel(r->config.env, &r->throttle.queue.timer);
}
