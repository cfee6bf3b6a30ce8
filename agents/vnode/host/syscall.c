// SPDX-License-Identifier: GPL-2.0-or-later
/* System calls that bypass the replaced functions of the C library, and the IDs of threads. */
#include "runtime.h"

#include <errno.h>
#include <sched.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <unistd.h>

#define ARGS_MAX 6
/* Thread IDs fit the owner field of a futex (FUTEX_TID_MASK) and differ from the process ID. */
#define TID_MIN	 2
#define TID_SPAN 0x3ffffff0

static bool replaced(void)
{
	return vn_self && request_keyed(vn_self->request);
}

pid_t gettid(void)
{
	if (!replaced() || runtime.service->abi < ABI_HTTP)
		return REAL(gettid, NULL)();
	return (pid_t)(TID_MIN + vn_self->t.name % TID_SPAN);
}

static long with_errno(long result)
{
	return result == -1 ? -errno : result;
}

long syscall_emulate(const void *caller, long number, const long *a)
{
	switch (replaced() ? number : -1) {
	case SYS_futex:
		return blocking_futex(a);
	case SYS_getrandom:
		random_seed_fill(caller, (void *)a[0], (size_t)a[1]);
		return a[1];
	case SYS_getpid:
		return getpid();
	case SYS_getppid:
		return getppid();
	case SYS_getuid:
		return getuid();
	case SYS_geteuid:
		return geteuid();
	case SYS_getgid:
		return getgid();
	case SYS_getegid:
		return getegid();
	case SYS_uname:
		return with_errno(uname((struct utsname *)a[0]));
	case SYS_gettid:
		return gettid();
	case SYS_clock_gettime:
		return clock_gettime((clockid_t)a[0], (struct timespec *)a[1]);
	case SYS_gettimeofday:
		return a[0] ? gettimeofday((struct timeval *)a[0], NULL) : 0;
#ifdef SYS_time
	case SYS_time:
		return time((time_t *)a[0]);
#endif
	case SYS_nanosleep:
		return nanosleep((const struct timespec *)a[0], (struct timespec *)a[1]);
	case SYS_clock_nanosleep:
		return -clock_nanosleep((clockid_t)a[0], (int)a[1], (const struct timespec *)a[2],
					(struct timespec *)a[3]);
	case SYS_sched_yield:
		return sched_yield();
	default:
		return with_errno(REAL(syscall, NULL)(number, a[0], a[1], a[2], a[3], a[4], a[5]));
	}
}

long syscall(long number, ...)
{
	long args[ARGS_MAX], result;
	int before = errno;
	va_list list;

	va_start(list, number);
	for (int i = 0; i < ARGS_MAX; i++)
		args[i] = va_arg(list, long);
	va_end(list);
	result = syscall_emulate(CALLER, number, args);
	/* The kernel's error numbers are -4095 to -1. */
	if (result >= 0 || result < -4095) {
		errno = before;
		return result;
	}
	errno = (int)-result;
	return -1;
}
