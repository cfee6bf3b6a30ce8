// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What differs between machines, made equal: clocks show the time of the log,
 * sleeps end by the log.
 */
#include "runtime.h"

#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S      1000000000ULL
/* A reading that advances the clock adds this, so that a loop that waits for a time ends. */
#define LOOK_NS	      1000
/*
 * Under revision 3 the first readings of a thread do not advance it. Their number differs between
 * executions: Python, for example, reads the clock when it first imports a module.
 */
#define FREE_READINGS 100000

/* The time of the group minus the monotonic clock; 0 if vnoded has not sent it. */
static _Atomic uint64_t group_offset_ns;
/* The latest result of machine_ns(). The offset varies with the delay of vnoded's messages. */
static _Atomic uint64_t latest_ns;

static uint64_t real_ns(clockid_t clock)
{
	struct timespec t;

	REAL(clock_gettime, NULL)(clock, &t);
	return (uint64_t)t.tv_sec * NS_PER_S + (uint64_t)t.tv_nsec;
}

void world_set_time(uint64_t now_ns)
{
	atomic_store(&group_offset_ns, now_ns - real_ns(CLOCK_MONOTONIC));
}

static uint64_t machine_ns(void)
{
	uint64_t offset = atomic_load(&group_offset_ns), latest = atomic_load(&latest_ns), now;

	if (!offset)
		return real_ns(CLOCK_REALTIME);
	now = offset + real_ns(CLOCK_MONOTONIC);
	while (latest < now && !atomic_compare_exchange_weak(&latest_ns, &latest, now))
		;
	return latest > now ? latest : now;
}

static uint64_t look(struct vn_thread *self, clockid_t clock)
{
	enum observe_source source = clock == CLOCK_REALTIME ? OBSERVE_WALL_CLOCK :
							       OBSERVE_OTHER_CLOCK;
	uint64_t seen = machine_ns();

	if (!revised() || ++self->readings > FREE_READINGS)
		self->now_ns += LOOK_NS;
	if (seen < self->now_ns)
		seen = self->now_ns;
	if ((self->initialising && revised()) || !observe(self, source, &seen))
		return self->now_ns;
	if (seen > self->now_ns)
		self->now_ns = seen;
	/* Extra readings of another clock may have moved now_ns beyond the leader's. */
	return revised() ? seen : self->now_ns;
}

int clock_gettime(clockid_t clock, struct timespec *t)
{
	uint64_t now;

	if (!vn_self)
		return REAL(clock_gettime, NULL)(clock, t);
	now = look(vn_self, clock);
	t->tv_sec = (time_t)(now / NS_PER_S);
	t->tv_nsec = (long)(now % NS_PER_S);
	return 0;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone)
{
	uint64_t now;

	if (!vn_self)
		return REAL(gettimeofday, NULL)(t, zone);
	now = look(vn_self, CLOCK_REALTIME);
	t->tv_sec = (time_t)(now / NS_PER_S);
	t->tv_usec = (suseconds_t)(now % NS_PER_S / 1000);
	return 0;
}

time_t time(time_t *out)
{
	time_t now;

	if (!vn_self)
		return REAL(time, NULL)(out);
	now = (time_t)(look(vn_self, CLOCK_REALTIME) / NS_PER_S);
	if (out)
		*out = now;
	return now;
}

int timespec_get(struct timespec *t, int base)
{
	if (!vn_self || base != TIME_UTC)
		return REAL(timespec_get, NULL)(t, base);
	clock_gettime(CLOCK_REALTIME, t);
	return base;
}

clock_t clock(void)
{
	if (!vn_self)
		return REAL(clock, NULL)();
	return (clock_t)((look(vn_self, CLOCK_PROCESS_CPUTIME_ID) - vn_self->request->time_ns) /
			 (NS_PER_S / CLOCKS_PER_SEC));
}

static int sleep_ns(uint64_t ns)
{
	if (vn_self->solo)
		vn_self->now_ns += ns;
	else
		runtime_sleep(vn_self, ns);
	return 0;
}

static uint64_t timespec_ns(const struct timespec *t)
{
	return (uint64_t)t->tv_sec * NS_PER_S + (uint64_t)t->tv_nsec;
}

int nanosleep(const struct timespec *t, struct timespec *left)
{
	if (!vn_self)
		return REAL(nanosleep, NULL)(t, left);
	/* libstdc++ passes one variable as both, so clearing @left cancels the sleep. */
	if (left && !rules_apply(vn_self->request, REVISION_SQLITE))
		*left = (struct timespec){ 0 };
	return sleep_ns(timespec_ns(t));
}

int clock_nanosleep(clockid_t clk, int flags, const struct timespec *t, struct timespec *left)
{
	uint64_t ns;

	if (!vn_self)
		return REAL(clock_nanosleep, NULL)(clk, flags, t, left);
	ns = timespec_ns(t);
	if (flags & TIMER_ABSTIME)
		ns = ns > vn_self->now_ns ? ns - vn_self->now_ns : 0;
	return sleep_ns(ns);
}

int usleep(useconds_t us)
{
	return vn_self ? sleep_ns((uint64_t)us * 1000) : REAL(usleep, NULL)(us);
}

unsigned int sleep(unsigned int s)
{
	return vn_self ? (unsigned int)sleep_ns(s * NS_PER_S) : REAL(sleep, NULL)(s);
}
