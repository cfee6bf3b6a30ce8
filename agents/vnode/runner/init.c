// SPDX-License-Identifier: GPL-2.0-or-later
/* Process 1: starts the program, reaps orphans, and acts for vnoded inside the namespaces. */
#include "runner.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdcountof.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/wire/receive_fd.h>
#include <common/wire/send_fd.h>

struct init {
	const struct job *job;
	/* The main process; 0 once it has exited. */
	pid_t program;
	pid_t checker;
	pid_t follower;
	bool stopping;
	uint32_t stopping_seconds;
};

/* As after a crash on a local file system, what the program has not synced is kept. */
static _Noreturn void finish(const struct init *i)
{
	xassert(getpid() == 1);
	kill(-1, SIGKILL);
	while (wait(NULL) > 0)
		;
	mount_sync(i->job);
	_exit(0);
}

static void require_volume(const struct init *i)
{
	if (!root_lost_volume(i->job))
		return;
	kill(-1, SIGKILL);
	job_report(
		i->job,
		"the program was killed because %s was removed or moved on its machine; check that path there for its last writes",
		i->job->data);
	finish(i);
}

static void stop(struct init *i)
{
	if (i->stopping)
		return;
	i->stopping = true;
	stop_begin(i->job, i->program);
}

static void report_exit(const struct job *j, int status)
{
	if (status && cgroup_out_of_memory(j)) {
		job_count(j, WIRE_RUN_BOUND_MEMORY);
		job_report(j,
			   "the program ran out of memory and was killed; see its option 'memory'");
	} else if (WIFSIGNALED(status)) {
		job_report(j, "the program was killed by signal %d (%s)", WTERMSIG(status),
			   sigdescr_np(WTERMSIG(status)) ?: "unknown");
	} else {
		job_report(j, "the program exited with status %d%s", WEXITSTATUS(status),
			   WEXITSTATUS(status) ? "" : "; it must stay in the foreground");
	}
}

static void take_signal(struct init *i, int fd)
{
	struct signalfd_siginfo info;
	int status;
	pid_t pid;

	if (read(fd, &info, sizeof(info)) == sizeof(info) && info.ssi_signo == SIGALRM) {
		alarm(1);
		mount_report(i->job);
		i->stopping_seconds += i->stopping;
		if (!i->stopping && network_failed()) {
			job_count(i->job, WIRE_RUN_BOUND_UPLINK);
			job_report(
				i->job,
				"the program's outgoing network failed: xos-uplink has ended or hangs");
			stop(i);
		}
	}
	require_volume(i);
	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		if (pid == i->checker || pid == i->follower)
			stop(i);
		if (pid != i->program)
			continue;
		i->program = 0;
		mount_report(i->job);
		if (!i->stopping) {
			report_exit(i->job, status);
			finish(i);
		}
	}
	if (i->stopping && !stop_continue(i->job, !i->program, i->stopping_seconds))
		finish(i);
}

static void sync_volume(const struct init *i)
{
	mount_sync(i->job);
	require_volume(i);
}

static void sync_for_uplink(const struct init *i, int channel)
{
	char byte;

	if (recv(channel, &byte, 1, MSG_DONTWAIT) != 1)
		return;
	sync_volume(i);
	send(channel, &byte, 1, MSG_DONTWAIT);
}

static void take_request(struct init *i)
{
	uint8_t request[64];
	int fd;
	ssize_t len = runner_receive(i->job->agent, request, sizeof(request), &fd);
	struct wire_header h;

	if (len <= 0 || wire_header_decode(bytes_of(request, (size_t)len), &h))
		_exit(1);
	if (h.type == WIRE_RUN_EXEC && !fork())
		exec_serve(*i->job, fd);
	if (fd >= 0)
		close(fd);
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
	int fd = network_socket(j);

	if (fd < 0 || wire_send_fd(channel, bytes_str("s"), fd, 0))
		job_die(j, "cannot pass a socket to vnoded: %m");
	close(fd);
}

static void redirect_output(const struct job *j)
{
	int ends[2];

	/* The mode matters to programs that open /dev/stdout. */
	if (pipe2(ends, O_CLOEXEC) || fchmod(ends[1], 0666) || dup2(ends[1], STDOUT_FILENO) < 0 ||
	    dup2(ends[1], STDERR_FILENO) < 0 ||
	    dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO) < 0)
		job_die(j, "cannot redirect the program's output: %m");
	job_pass(j, WIRE_RUN_ROLE_OUTPUT, ends[0]);
}

void init_run(struct job *j)
{
	struct init i = { .job = j };
	int signals, channel[2];
	sigset_t set;

	redirect_output(j);
	isolate(j);
	cgroup_limit(j);
	network_start(j);
	root_build(j);
	i.follower = job_fork(j);
	if (!i.follower)
		root_follow(j);
	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigaddset(&set, SIGALRM);
	sigaddset(&set, SIGIO);
	sigprocmask(SIG_BLOCK, &set, NULL);
	signals = signalfd(-1, &set, SFD_CLOEXEC);
	if (signals < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel))
		job_die(j, "cannot create a descriptor: %m");
	job_pass(j, WIRE_RUN_ROLE_SOCKETS, channel[1]);
	i.program = isolate_fork(j);
	if (!i.program) {
		command_enter(j, j->agent);
		command_exec(j);
	}
	i.checker = job_fork(j);
	if (!i.checker)
		check_run(j);
	mount_report(j);
	alarm(1);
	for (;;) {
		struct pollfd ready[] = { { j->agent, POLLIN, 0 },
					  { signals, POLLIN, 0 },
					  { channel[0], POLLOUT, 0 },
					  { network_sync_channel(), POLLIN, 0 } };

		poll(ready, countof(ready), -1);
		if (ready[0].revents)
			take_request(&i);
		if (ready[1].revents)
			take_signal(&i, signals);
		if (ready[2].revents)
			supply_socket(j, channel[0]);
		if (ready[3].revents)
			sync_for_uplink(&i, ready[3].fd);
	}
}
