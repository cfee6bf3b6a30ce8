// SPDX-License-Identifier: GPL-2.0-or-later
#include <frontends/redis/server/watchdog.h>

#include <errno.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include <common/env/env.h>

#define TICK_NS (4 * ENV_MS)

static _Thread_local timer_t timer;
static _Thread_local bool opened;
/* NULL while the timer is stopped. */
static _Thread_local bool (*volatile on_tick)(uint64_t ns);

static void timer_repeat(long ns)
{
	const struct itimerspec every = { .it_value.tv_nsec = ns, .it_interval.tv_nsec = ns };

	timer_settime(timer, 0, &every, NULL);
}

static void expire(int signal, siginfo_t *info, void *context)
{
	bool (*tick)(uint64_t ns) = on_tick;
	int saved = errno;

	if (tick && !tick((1 + (uint64_t)info->si_overrun) * TICK_NS)) {
		timer_repeat(0);
		on_tick = NULL;
	}
	errno = saved;
}

int watchdog_open(void)
{
	/* SA_NODEFER, because the handler may leave with longjmp(), which restores no mask. */
	const struct sigaction action = { .sa_sigaction = expire,
					  .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART };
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

void watchdog_start(bool (*tick)(uint64_t ns))
{
	if (on_tick)
		return;
	on_tick = tick;
	timer_repeat(TICK_NS);
}
