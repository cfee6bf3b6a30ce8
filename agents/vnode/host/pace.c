// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * When requests that may begin get a thread. With more threads than processors those that hold a mutex,
 * or whose turn it is, wait for a processor, and all others for them. So the next one begins when one
 * ends or waits, as in the kernel's workqueues. No scheduler's order depends on that.
 */
#include "runtime.h"

#include <sched.h>
#include <urcu/arch.h>

/* A read that takes no longer costs less than to wake a thread for the next one. */
#define READ_SHORT_NS 50000
/* About what it takes to put one thread to sleep, and to wake another on an idle processor. */
#define SPIN_NS	      50000
/* When none has begun for so long, those that run compute for long or wait unseen: all may begin. */
#define STALL_NS      2000000

/**
 * struct line - requests without a thread, the oldest first
 * @first: NULL when there is none
 * @end: where the next one is linked
 * @running: those that have one, and do not wait for the scheduler
 * @taken_ns: when one was taken last, or came while there was no other
 */
struct line {
	struct vn_request *first;
	struct vn_request **end;
	uint32_t running;
	uint64_t taken_ns;
};

static struct line ordered = { .end = &ordered.first }, reads = { .end = &reads.first };

static uint32_t processors(void)
{
	static uint32_t n;
	cpu_set_t set;

	if (!n)
		n = sched_getaffinity(0, sizeof(set), &set) ? 1 : (uint32_t)CPU_COUNT(&set);
	return n;
}

static uint64_t clock_ns(void)
{
	struct timespec t;

	REAL(clock_gettime, NULL)(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

static struct line *line_of(const struct vn_request *rq)
{
	return rq->read ? &reads : &ordered;
}

void pace_add(struct vn_request *rq)
{
	struct line *l = line_of(rq);

	if (!l->first && !l->running)
		l->taken_ns = clock_ns();
	*l->end = rq;
	l->end = &rq->next_held;
}

void pace_runs(struct vn_request *rq, bool runs)
{
	line_of(rq)->running += (uint32_t)(runs - rq->runs);
	rq->runs = runs;
}

static struct vn_request *take(struct line *l)
{
	struct vn_request *rq = l->first;

	l->first = rq->next_held;
	if (!l->first)
		l->end = &l->first;
	l->taken_ns = clock_ns();
	pace_runs(rq, true);
	return rq;
}

/* Short reads are done by one thread, one after the other. */
static uint32_t width(const struct line *l)
{
	return l == &reads && clock_ns() - l->taken_ns <= READ_SHORT_NS ? 1 : processors();
}

static void line_go(struct line *l, void (*begin)(struct vn_request *rq))
{
	uint32_t most = l->first ? width(l) : 0;

	while (l->first && l->running < most)
		begin(take(l));
}

void pace_go(void (*begin)(struct vn_request *rq))
{
	line_go(&ordered, begin);
	line_go(&reads, begin);
}

void pace_spin(_Atomic uint32_t *go)
{
	uint64_t end;

	/* Only under load, and when who is waited for may be on a processor. */
	if (atomic_load(go) || !ordered.first || ordered.running < 2 ||
	    ordered.running > processors())
		return;
	runtime_unlock();
	end = clock_ns() + SPIN_NS;
	while (!atomic_load(go) && clock_ns() < end)
		caa_cpu_relax();
	runtime_lock();
}

static void line_watch(struct line *l, void (*begin)(struct vn_request *rq))
{
	line_go(l, begin);
	if (!l->first || clock_ns() - l->taken_ns <= STALL_NS)
		return;
	while (l->first)
		begin(take(l));
}

bool pace_watch(void (*begin)(struct vn_request *rq))
{
	line_watch(&ordered, begin);
	line_watch(&reads, begin);
	return ordered.first || reads.first;
}
