// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xos-worker carries out what xosd may not, because it starts no processes and never waits
 * (Documentation/design/operations.rst). The first process only restarts the second, which forks for each job.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/daemon/fatal.h>
#include <common/daemon/log.h>
#include <common/daemon/privs.h>
#include <common/daemon/version.h>
#include <frontends/control/worker/worker.h>

#include "backup/scheduled.h"
#include "job.h"
#include "vip/certificates.h"

constexpr int RESTART_MS = 1000;

struct xosctl xosctl = { .timeout_ms = XOSCTL_TIMEOUT_MS };

/* Return: the number of descriptors of the next job, or -1 when xosd has gone. */
static int receive(int fds[static WORKER_FDS_MAX])
{
	union {
		char mem[CMSG_SPACE(WORKER_FDS_MAX * sizeof(int))];
		struct cmsghdr head;
	} control = {};
	char byte;
	struct msghdr m = { .msg_iov = &(struct iovec){ .iov_base = &byte, .iov_len = 1 },
			    .msg_iovlen = 1,
			    .msg_control = control.mem,
			    .msg_controllen = CMSG_LEN(WORKER_FDS_MAX * sizeof(int)) };
	ssize_t len = recvmsg(WORKER_SOCKET, &m, MSG_CMSG_CLOEXEC);
	size_t size;

	if (len <= 0)
		return len < 0 && errno == EINTR ? 0 : -1;
	size = m.msg_controllen ? control.head.cmsg_len - CMSG_LEN(0) : 0;
	memcpy(fds, control.mem + CMSG_LEN(0), size);
	return (int)(size / sizeof(int));
}

[[noreturn]] static void serve(void)
{
	int fds[WORKER_FDS_MAX], n;

	prctl(PR_SET_NAME, WORKER_PROGRAM);
	signal(SIGCHLD, SIG_IGN);
	send(WORKER_SOCKET, "s", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
	while ((n = receive(fds)) >= 0) {
		if (n >= WORKER_FDS && !fork()) {
			close(WORKER_SOCKET);
			job_run(fds, (uint32_t)n);
		}
		while (n)
			close(fds[--n]);
	}
	_exit(EXIT_OK);
}

static void supervise(void)
{
	prctl(PR_SET_NAME, "xosd-keeper");
	do {
		pid_t pid = fork();
		int status;

		if (!pid)
			serve();
		if (pid > 0 && waitpid(pid, &status, 0) == pid && !status)
			return;
		log_say(ENV_WARN, WORKER_PROGRAM " has died; starting it again");
	} while (!poll(&(struct pollfd){ .fd = WORKER_SOCKET }, 1, RESTART_MS));
}

/* What xosd has inherited, and what systemd tells only xosd, is not for the programs of a job. */
static void detach_from_agent(void)
{
	static const int signals[] = { SIGHUP, SIGINT, SIGPIPE, SIGTERM };
	int null;

	closefrom(WORKER_SOCKET + 1);
	null = open("/dev/null", O_RDWR);
	dup2(null, STDIN_FILENO);
	dup2(null, STDOUT_FILENO);
	if (null > STDERR_FILENO)
		close(null);
	unsetenv("NOTIFY_SOCKET");
	/* These also come for the whole unit or from a terminal. xosd stops in order, and then this. */
	for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		signal(signals[i], SIG_IGN);
	signal(SIGCHLD, SIG_DFL);
}

int main(int argc, char **argv)
{
	char reason[PRIVS_REASON_MAX];
	struct privs privs;

	if (getenv(UACME_HOOK_ENV))
		return uacme_hook(&(struct args){ argc - 1, argv + 1 });
	if (argc == 2 && !strcmp(argv[1], "--version")) {
		version_print(WORKER_PROGRAM);
		return EXIT_OK;
	}
	if (argc != 3 || fcntl(WORKER_SOCKET, F_SETFD, FD_CLOEXEC))
		return fail(EXIT_SYNTAX, "only xosd starts " WORKER_PROGRAM "; see xos-worker(8)");
	xosctl.run_dir = argv[1];
	detach_from_agent();
	fatal_watch_signals(WORKER_PROGRAM);
	if (privs_find(argv[2], &privs, reason) ||
	    privs_become(&privs, (const int[]){ -1 }, reason)) {
		log_say(ENV_ERR, WORKER_PROGRAM ": %s", reason);
		return EXIT_REFUSED;
	}
	if (privs.change)
		backup_reset_environment(privs.uid);
	umask(077);
	supervise();
	return EXIT_OK;
}
