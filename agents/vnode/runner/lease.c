// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Enforces the program's lease, also when vnoded hangs. The lease is a timer that vnoded sets ahead,
 * so a renewal wakes no process here. The program runs only while that timer does.
 */
#include "runner.h"

#include <poll.h>
#include <signal.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#define POLL_MS	      5
/* A frozen program still holds connections, and through them perhaps locks. */
#define FROZEN_MAX_MS 15000

/* Return: false if vnoded has closed the connection, or has not set the timer in time. */
static bool await_renewal(const struct job *j, int timer)
{
	struct itimerspec left;

	for (int ms = 0; ms < FROZEN_MAX_MS && !timerfd_gettime(timer, &left); ms += POLL_MS) {
		if (left.it_value.tv_sec || left.it_value.tv_nsec)
			return true;
		if (poll(&(struct pollfd){ j->agent, POLLRDHUP, 0 }, 1, POLL_MS) > 0)
			break;
	}
	return false;
}

int lease_obtain(const struct job *j)
{
	int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC), copy = timer < 0 ? -1 : dup(timer);

	if (copy < 0)
		job_die(j, "cannot create the timer of the lease: %m");
	job_pass(j, WIRE_RUN_ROLE_LEASE, copy);
	if (!await_renewal(j, timer))
		job_die(j, "vnoded got no lease for the program; see 'xosctl doctor'");
	return timer;
}

/* A child of the job is in the program's PID namespace, where it sees no parent and no other program. */
static bool signal_namespace(int signo)
{
	pid_t pid = fork();
	int status;

	if (!pid)
		_exit(getppid() || (kill(-1, signo) && errno != ESRCH));
	return pid > 0 && waitpid(pid, &status, 0) == pid && !status;
}

bool lease_suspend(const struct job *j, pid_t init, int timer)
{
	if (cgroup_freeze(j, true))
		return await_renewal(j, timer) && cgroup_freeze(j, false);
	/* Process 1 stops first, so that it starts nothing meanwhile. */
	return !kill(init, SIGSTOP) && signal_namespace(SIGSTOP) && await_renewal(j, timer) &&
	       signal_namespace(SIGCONT) && !kill(init, SIGCONT);
}
