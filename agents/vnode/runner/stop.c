// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A planned stop. Servers stop their own children in order, so a process gets the signal only when
 * its parent has exited. A start script may instead wait without passing the signal on, so at half
 * the deadline the other processes get it too. No process gets it twice.
 */
#include "runner.h"

#include <dirent.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/wire/program_spec.h>

/* The kernel's PID_MAX_LIMIT. */
#define PIDS (4 << 20)

/* A process that began during the stop, such as "pg_ctl stop", is a part of the stop. */
enum mark { MARK_NEW, MARK_PRESENT, MARK_SIGNALLED };

static uint8_t marks[PIDS];

static void signal_once(const struct job *j, pid_t pid)
{
	if (marks[pid] != MARK_SIGNALLED)
		kill(pid, (int)j->spec.stop_signal ?: SIGTERM);
	marks[pid] = MARK_SIGNALLED;
}

/* The runner's own processes have no session in this namespace. */
pid_t next_process(DIR *proc)
{
	for (const struct dirent *e; proc && (e = readdir(proc));) {
		pid_t pid = (pid_t)strtol(e->d_name, NULL, 10);

		if (pid > 1 && pid < PIDS && getsid(pid) > 0)
			return pid;
	}
	if (proc)
		closedir(proc);
	return 0;
}

void stop_begin(const struct job *j, pid_t program)
{
	DIR *proc = opendir("/proc");

	for (pid_t pid; (pid = next_process(proc));)
		marks[pid] = MARK_PRESENT;
	signal_once(j, program);
}

bool stop_continue(const struct job *j, bool exited, uint32_t seconds)
{
	uint32_t deadline = spec_stop_timeout(&j->spec);
	DIR *proc = opendir("/proc");
	bool running = !exited;
	siginfo_t info;

	for (pid_t pid; (pid = next_process(proc));) {
		bool orphan = exited &&
			      !waitid(P_PID, (id_t)pid, &info, WEXITED | WNOHANG | WNOWAIT);

		if (orphan || (marks[pid] == MARK_PRESENT && seconds > deadline / 2))
			signal_once(j, pid);
		running |= orphan;
	}
	if (!running || seconds <= deadline)
		return running;
	job_count(j, WIRE_RUN_BOUND_STOP);
	fprintf(stderr,
		"xos-runner: killing the program, which has not stopped in %u s; see the options stop-signal and stop-timeout\n",
		deadline);
	return false;
}
