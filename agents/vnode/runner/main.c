// SPDX-License-Identifier: GPL-2.0-or-later
/* xos-runner: the privileged part of "xosctl vnode run". It mounts volumes and isolates programs. */
#include "runner.h"

#include <err.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <common/daemon/fatal.h>
#include <common/daemon/notify.h>

#define ACCEPT_PAUSE_US 200000

static int listen_at(const char *path, const struct job *j)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	struct stat old;

	if (strlen(path) >= sizeof(addr.sun_path))
		errx(1, "%s: the path is too long for a socket", path);
	memcpy(addr.sun_path, path, strlen(path));
	if (!lstat(path, &old) && S_ISSOCK(old.st_mode))
		unlink(path);
	umask(0177);
	if (fd < 0 || bind(fd, (struct sockaddr *)&addr, sizeof(addr)) ||
	    lchown(path, j->agent_uid, j->agent_gid) || listen(fd, SOMAXCONN))
		err(1, "%s", path);
	umask(022);
	return fd;
}

static bool is_agent(const struct job *j)
{
	struct ucred peer;
	socklen_t len = sizeof(peer);

	return !getsockopt(j->agent, SOL_SOCKET, SO_PEERCRED, &peer, &len) &&
	       (!peer.uid || peer.uid == j->agent_uid);
}

int main(int argc, char **argv)
{
	const struct passwd *agent;
	struct job job = { 0 };
	int listener;

	fatal_watch_agent("xos-runner");
	if (argc == 2 && !strcmp(argv[1], "--clean")) {
		dirty_reset_unused();
		return 0;
	}
	if (argc != 3)
		errx(1, "usage: xos-runner SOCKET USER, where USER is the account of vnoded");
	agent = getpwnam(argv[2]);
	if (!agent)
		errx(1, "there is no user '%s'", argv[2]);
	if (geteuid())
		errx(1, "must run as root");
	job.agent_uid = agent->pw_uid;
	job.agent_gid = agent->pw_gid;
	cgroup_prepare();
	dirty_reset_unused();
	listener = listen_at(argv[1], &job);
	signal(SIGCHLD, SIG_IGN);
	notify_send("READY=1");
	for (;;) {
		job.agent = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
		if (job.agent < 0) {
			warn("accept");
			usleep(ACCEPT_PAUSE_US);
			continue;
		}
		if (is_agent(&job) && !fork()) {
			close(listener);
			signal(SIGCHLD, SIG_DFL);
			prctl(PR_SET_PDEATHSIG, SIGKILL);
			job_serve(&job);
		}
		close(job.agent);
	}
}
