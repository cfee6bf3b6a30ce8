// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * What differs between machines, made equal: clocks show the time of the log,
 * sleeps end by the log.
 */
#include "runtime.h"

#include <errno.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000ULL
/* Each look at a clock lets this pass: whoever waits for it to move gets there. */
#define LOOK_NS	 1000
/* Everybody is process 1 of host "vnode". */
#define PID	 1
#define HOST	 "vnode"

/* --- time ---------------------------------------------------------------------------- */

static uint64_t machine_ns(void)
{
	struct timespec t;

	REAL(clock_gettime, NULL)(CLOCK_REALTIME, &t);
	return (uint64_t)t.tv_sec * NS_PER_S + (uint64_t)t.tv_nsec;
}

static uint64_t look(struct vn_thread *self)
{
	uint64_t seen = machine_ns();

	self->now_ns += LOOK_NS;
	if (observe(self, &seen) && seen > self->now_ns)
		self->now_ns = seen;
	return self->now_ns;
}

int clock_gettime(clockid_t clock, struct timespec *t)
{
	uint64_t now;

	if (!vn_self)
		return REAL(clock_gettime, NULL)(clock, t);
	now = look(vn_self);
	t->tv_sec = (time_t)(now / NS_PER_S);
	t->tv_nsec = (long)(now % NS_PER_S);
	return 0;
}

int gettimeofday(struct timeval *restrict t, void *restrict zone)
{
	uint64_t now;

	if (!vn_self)
		return REAL(gettimeofday, NULL)(t, zone);
	now = look(vn_self);
	t->tv_sec = (time_t)(now / NS_PER_S);
	t->tv_usec = (suseconds_t)(now % NS_PER_S / 1000);
	return 0;
}

time_t time(time_t *out)
{
	time_t now;

	if (!vn_self)
		return REAL(time, NULL)(out);
	now = (time_t)(look(vn_self) / NS_PER_S);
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
	return (clock_t)((look(vn_self) - vn_self->request->time_ns) / (NS_PER_S / CLOCKS_PER_SEC));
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
	if (left)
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

/* --- identity -------------------------------------------------------------------------- */

pid_t getpid(void)
{
	return vn_self ? PID : REAL(getpid, NULL)();
}

int gethostname(char *name, size_t len)
{
	if (!vn_self)
		return REAL(gethostname, NULL)(name, len);
	if (len < sizeof(HOST)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	memcpy(name, HOST, sizeof(HOST));
	return 0;
}
