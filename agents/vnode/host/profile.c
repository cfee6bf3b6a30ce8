// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What threads ask for and how long they compute, of one request every PROFILE_GAP_NS. Who is not
 * recorded pays for looking at a pointer. Who is pays for the clock of its thread, a system call that
 * may take longer than the request.
 */
#include "runtime.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* The machine's own clocks, not those that services are shown. */
static uint64_t clock_ns(clockid_t clock)
{
	struct timespec t = { 0 };

	REAL(syscall, NULL)(SYS_clock_gettime, clock, &t);
	return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

static uint32_t capped(uint64_t n)
{
	return n < UINT32_MAX ? (uint32_t)n : UINT32_MAX;
}

/* Only the thread that reads messages begins requests. */
static bool is_due(const struct profile *p, uint64_t time_ns)
{
	static uint64_t next_ns;

	if (p->written + p->too_long >= PROFILE_THREADS && time_ns < next_ns)
		return false;
	next_ns = time_ns + PROFILE_GAP_NS;
	return true;
}

void profile_new(struct vn_thread *th, const struct vn_thread *parent)
{
	struct profile *p = runtime.progress ? &runtime.progress->profile : NULL;

	if (!p || !(parent ? parent->profile != NULL : is_due(p, th->now_ns)))
		return;
	th->profile = calloc(1, sizeof(*th->profile));
	if (th->profile)
		th->profile->child = parent != NULL;
}

void profile_begin(struct vn_thread *self)
{
	if (self->profile)
		self->ran_ns = clock_ns(CLOCK_THREAD_CPUTIME_ID);
}

static void give_up(struct vn_thread *self)
{
	free(self->profile);
	self->profile = NULL;
}

void profile_ask(struct vn_thread *self, enum vop op)
{
	struct profile_thread *p = self->profile;
	struct profile_step *s;

	if (!p)
		return;
	/* The last one is for the end. */
	if (p->steps == PROFILE_STEPS - 1 && op != VOP_END) {
		runtime.progress->profile.too_long++;
		give_up(self);
		return;
	}
	s = &p->step[p->steps];
	s->compute_ns = capped(s->compute_ns + clock_ns(CLOCK_THREAD_CPUTIME_ID) - self->ran_ns);
	s->op = (uint8_t)op;
	s->timed = op == VOP_WAIT && self->t.timed;
	s->object = 0;
	if (op == VOP_SPAWN)
		s->object = self->t.child->name;
	/* At the end that of the last operation may be gone, and its place another's. */
	else if (op != VOP_END && self->t.mutex)
		s->object = self->t.mutex->name;
	s->cond = (uint32_t)((uintptr_t)self->t.cond / sizeof(struct vcond));
	if (op == VOP_EXTERN || s->timed)
		self->asked_ns = clock_ns(CLOCK_MONOTONIC);
}

void profile_go_on(struct vn_thread *self)
{
	struct profile_thread *p = self->profile;
	struct profile_step *s;

	if (!p)
		return;
	s = &p->step[p->steps];
	if (s->op == VOP_EXTERN || (s->timed && self->t.result == -ETIMEDOUT))
		s->wait_us = capped((clock_ns(CLOCK_MONOTONIC) - self->asked_ns) / 1000);
	/* What was not there to be had is no step; the computing before it goes to the next one. */
	if (s->op != VOP_TRYLOCK || !self->t.result)
		p->steps++;
	if (s->op == VOP_TRYLOCK)
		s->op = VOP_LOCK;
	self->ran_ns = clock_ns(CLOCK_THREAD_CPUTIME_ID);
}

void profile_end(struct vn_thread *self)
{
	struct profile *all;
	struct profile_thread *to;

	if (!self->profile)
		return;
	profile_ask(self, VOP_END);
	self->profile->steps++;
	self->profile->name = self->t.name;
	self->profile->request = self->t.request;
	all = &runtime.progress->profile;
	runtime_lock();
	to = &all->thread[all->written % PROFILE_THREADS];
	self->profile->turn = to->turn + 1;
	*to = *self->profile;
	to->turn++;
	all->written++;
	runtime_unlock();
	give_up(self);
}
