// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Preloaded before libfaketime, which takes the absolute time of every timerfd for wall-clock time
 * and shifts it. The agents' timer runs on a clock that the tests do not move.
 */
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int timerfd_settime(int fd, int flags, const struct itimerspec *value, struct itimerspec *old)
{
	return (int)syscall(SYS_timerfd_settime, fd, flags, value, old);
}
