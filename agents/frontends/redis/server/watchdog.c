// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/server/watchdog.h>

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <time.h>
#include <unistd.h>

#include <common/env/env.h>

static _Thread_local timer_t timer;
static _Thread_local bool opened;
static _Thread_local void (*volatile on_expiry)(void);

static void expire(int signal)
{
	void (*expired)(void) = on_expiry;

	if (expired)
		expired();
}

int watchdog_open(void)
{
	/* SA_NODEFER, because the handler may leave with longjmp(), which restores no mask. */
	const struct sigaction action = { .sa_handler = expire,
					  .sa_flags = SA_NODEFER | SA_RESTART };
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGVTALRM };

	if (opened)
		return 0;
	/* The C library has no public name for this field before version 2.41. */
	event._sigev_un._tid = gettid();
	if (sigaction(SIGVTALRM, &action, NULL) ||
	    timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer))
		return -errno;
	opened = true;
	return 0;
}

uint64_t watchdog_set(uint64_t ns, void (*expired)(void))
{
	const struct itimerspec next = { .it_value = { .tv_sec = (time_t)(ns / ENV_SEC),
						       .tv_nsec = (long)(ns % ENV_SEC) } };
	struct itimerspec left = { 0 };

	on_expiry = expired;
	timer_settime(timer, 0, &next, &left);
	return (uint64_t)left.it_value.tv_sec * ENV_SEC + (uint64_t)left.it_value.tv_nsec;
}
