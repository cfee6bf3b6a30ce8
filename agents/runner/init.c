// SPDX-License-Identifier: GPL-2.0-or-later
/* Process 1: starts the program, reaps orphans, and acts for vnoded inside the namespaces. */
#include "runner.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/env/socket.h>
#include <common/wire/send_fd.h>

/* Between SIGTERM and SIGKILL. */
#define STOP_SECONDS 10

struct init {
	const struct job *job;
	int dir;
	pid_t program;
	pid_t checker;
	/* Seconds until the program is killed; 0 while it is not being stopped. */
	int stopping;
};

static void sync_volume(const struct init *i)
{
	if (syncfs(i->dir))
		job_die(i->job, "cannot sync the volume: %m");
}

/* As after a crash on a local file system, what the program has not synced is kept. */
static _Noreturn void finish(const struct init *i)
{
	xassert(getpid() == 1);
	kill(-1, SIGKILL);
	while (wait(NULL) > 0)
		;
	sync_volume(i);
	_exit(0);
}

static void stop(struct init *i)
{
	if (i->stopping)
		return;
	i->stopping = STOP_SECONDS + 1;
	kill(i->program, SIGTERM);
}

static void report_usage(const struct init *i)
{
	struct wire_run_usage m;
	struct statvfs fs;

	if (fstatvfs(i->dir, &fs) || fs.f_flag & ST_RDONLY)
		job_die(i->job, "the file system of the volume has failed; see the kernel's log");
	m = (struct wire_run_usage){ .available = fs.f_favail ? fs.f_bavail * fs.f_frsize : 0 };
	job_send(i->job, &wire_run_usage_msg, &m);
}

static void report_exit(const struct job *j, int status)
{
	if (WIFSIGNALED(status))
		job_report(j, "the program was killed by signal %d (%s)", WTERMSIG(status),
			   sigdescr_np(WTERMSIG(status)) ?: "unknown");
	else
		job_report(j, "the program exited with status %d%s", WEXITSTATUS(status),
			   WEXITSTATUS(status) ? "" : "; it must stay in the foreground");
}

static void take_signal(struct init *i, int fd)
{
	struct signalfd_siginfo info;
	int status;
	pid_t pid;

	if (read(fd, &info, sizeof(info)) == sizeof(info) && info.ssi_signo == SIGALRM) {
		alarm(1);
		report_usage(i);
		if (i->stopping && !--i->stopping)
			finish(i);
	}
	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		if (pid == i->checker)
			stop(i);
		if (pid != i->program)
			continue;
		report_usage(i);
		if (!i->stopping)
			report_exit(i->job, status);
		finish(i);
	}
}

static void take_request(struct init *i)
{
	uint8_t request[64];
	ssize_t len = recv(i->job->agent, request, sizeof(request), 0);
	struct wire_header h;

	if (len <= 0 || wire_header_decode(bytes_of(request, (size_t)len), &h))
		_exit(1);
	if (h.type == WIRE_RUN_STOP)
		stop(i);
	if (h.type == WIRE_RUN_SYNC) {
		sync_volume(i);
		job_send(i->job, &wire_run_sync_msg, &(struct wire_run_sync){ 0 });
	}
}

/* vnoded cannot enter the network namespace, so @channel is kept filled with sockets of it. */
static void supply_socket(const struct job *j, int channel)
{
	int fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);

	if (fd < 0 || wire_send_fd(channel, bytes_str("s"), fd, 0))
		job_die(j, "cannot pass a socket to vnoded: %m");
	close(fd);
}

static void redirect_output(const struct job *j)
{
	int ends[2];

	/* The owner matters to programs that open /dev/stdout. */
	if (pipe2(ends, O_CLOEXEC) || fchown(ends[1], j->uid, j->gid) ||
	    dup2(ends[1], STDOUT_FILENO) < 0 || dup2(ends[1], STDERR_FILENO) < 0 ||
	    dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO) < 0)
		job_die(j, "cannot redirect the program's output: %m");
	job_pass(j, WIRE_RUN_ROLE_OUTPUT, ends[0]);
}

void init_run(const struct job *j)
{
	struct init i = { .job = j };
	int signals, channel[2];
	sigset_t set;

	redirect_output(j);
	isolate(j);
	i.dir = mount_volume(j);
	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigaddset(&set, SIGALRM);
	sigprocmask(SIG_BLOCK, &set, NULL);
	signals = signalfd(-1, &set, SFD_CLOEXEC);
	if (signals < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel))
		job_die(j, "cannot create a descriptor: %m");
	job_pass(j, WIRE_RUN_ROLE_SOCKETS, channel[1]);
	i.program = job_fork(j);
	if (!i.program)
		command_exec(j);
	i.checker = job_fork(j);
	if (!i.checker)
		check_run(j);
	report_usage(&i);
	alarm(1);
	for (;;) {
		struct pollfd ready[] = { { j->agent, POLLIN, 0 },
					  { signals, POLLIN, 0 },
					  { channel[0], POLLOUT, 0 } };

		poll(ready, 3, -1);
		if (ready[0].revents)
			take_request(&i);
		if (ready[1].revents)
			take_signal(&i, signals);
		if (ready[2].revents)
			supply_socket(j, channel[0]);
	}
}
