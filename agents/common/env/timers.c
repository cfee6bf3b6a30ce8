// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/env/timers.h>

#include <common/base/assert.h>

void timers_init(struct timers *t, struct timers_entry *mem, uint32_t limit)
{
	*t = (struct timers){ .heap = mem, .limit = limit };
}

static bool before(const struct timers_entry *a, const struct timers_entry *b)
{
	if (a->deadline_ns != b->deadline_ns)
		return a->deadline_ns < b->deadline_ns;
	return a->order < b->order;
}

static void place(struct timers *t, uint32_t at, struct timers_entry e)
{
	t->heap[at] = e;
	e.timer->slot = at;
}

/* Return: where @e belongs on the way from the free position @at to the root. */
static uint32_t sift_up(struct timers *t, uint32_t at, const struct timers_entry *e)
{
	for (; at > 1 && before(e, &t->heap[at / 2]); at /= 2)
		place(t, at, t->heap[at / 2]);
	return at;
}

/* The same toward the leaves. */
static uint32_t sift_down(struct timers *t, uint32_t at, const struct timers_entry *e)
{
	for (uint32_t child; (child = at * 2) <= t->count; at = child) {
		if (child < t->count && before(&t->heap[child + 1], &t->heap[child]))
			child++;
		if (!before(&t->heap[child], e))
			break;
		place(t, at, t->heap[child]);
	}
	return at;
}

static void insert_at(struct timers *t, uint32_t at, struct timers_entry e)
{
	uint32_t up = sift_up(t, at, &e);

	place(t, up != at ? up : sift_down(t, at, &e), e);
}

void timers_set(struct timers *t, struct env_timer *timer, uint64_t deadline_ns)
{
	/* One that is armed is moved from where it is. */
	if (!timer->slot) {
		xassert(t->count < t->limit);
		timer->slot = ++t->count;
	}
	xassert(timer->slot <= t->count);
	timer->deadline_ns = deadline_ns;
	insert_at(t, timer->slot, (struct timers_entry){ timer, deadline_ns, t->order++ });
}

void timers_cancel(struct timers *t, struct env_timer *timer)
{
	uint32_t at = timer->slot;
	struct timers_entry last;

	if (!at)
		return;
	xassert(at <= t->count && t->heap[at].timer == timer);
	timer->slot = 0;
	last = t->heap[t->count--];
	if (last.timer != timer)
		insert_at(t, at, last);
}

uint64_t timers_next(const struct timers *t)
{
	return t->count ? t->heap[1].deadline_ns : UINT64_MAX;
}

struct env_timer *timers_pop(struct timers *t, uint64_t now_ns)
{
	struct env_timer *timer;

	if (timers_next(t) > now_ns)
		return NULL;
	timer = t->heap[1].timer;
	timers_cancel(t, timer);
	return timer;
}
