// SPDX-License-Identifier: GPL-2.0-or-later
/* Starting and stopping the agents of this machine, with or without systemd. */
#include "recover.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent.h"

/* vnoded takes snapshots for up to a minute before it exits. */
#define STOP_POLLS (90 * 1000000 / RECOVER_POLL_US)

int recover_run(const char *const *argv)
{
	char output[2 * CLIENT_TEXT_MAX];

	if (machine_run(argv, output, sizeof(output)))
		return fail(EXIT_REFUSED, "%s failed: %s", argv[0], output);
	return EXIT_OK;
}

/* Return: -1 if the agent does not run, 0 if it is in another PID namespace. */
static pid_t pid_of(const char *name)
{
	struct ucred peer = { .pid = 0 };
	socklen_t len = sizeof(peer);
	struct client c;

	if (agent_connect(name, xosctl.timeout_ms, &c))
		return -1;
	getsockopt(c.fd, SOL_SOCKET, SO_PEERCRED, &peer, &len);
	client_close(&c);
	return peer.pid;
}

bool agents_running(const char *name)
{
	return pid_of(name) >= 0;
}

int agents_spawn(struct recovery *r, const char *option)
{
	const char *const argv[] = { "xosd", "--config", r->setup.path, option, NULL };
	char line[2 * CLIENT_TEXT_MAX];

	r->child_log = tmpfile();
	r->child = r->child_log ? machine_spawn(argv, fileno(r->child_log), r->lock) : -1;
	if (r->child < 0)
		return fail(EXIT_REFUSED, "cannot start xosd: %s", strerror(errno));
	/* A start may read the whole database, so it has no time limit. */
	while (!waitpid(r->child, NULL, WNOHANG)) {
		if (agents_running(AGENT_XOSD))
			return EXIT_OK;
		usleep(RECOVER_POLL_US);
	}
	r->child = 0;
	rewind(r->child_log);
	while (fgets(line, sizeof(line), r->child_log))
		fputs(line, stderr);
	return fail(EXIT_REFUSED, "xosd does not start; its log is above");
}

void agents_reap(struct recovery *r)
{
	agent_disconnect_all();
	if (r->child > 0 && !kill(r->child, SIGTERM))
		waitpid(r->child, NULL, 0);
	if (r->child_log)
		fclose(r->child_log);
	r->child = 0;
	r->child_log = NULL;
}

int agents_start_units(void)
{
	RUN("systemctl", "start", "--no-block", "vnoded");
	return RUN("systemctl", "start", "xosd");
}

static int stop_one(const char *name, const char *data_dir, int *lock)
{
	char path[SECURE_PATH_MAX];
	pid_t signalled = 0;

	*lock = open(secure_path(path, data_dir, "lock"), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	if (*lock < 0)
		return fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
	for (int i = 0; flock(*lock, LOCK_EX | LOCK_NB); i++) {
		pid_t pid = signalled ? 0 : pid_of(name);

		if (i == STOP_POLLS)
			return fail(EXIT_TIMEOUT, "%s still uses %s; stop it, and try again", name,
				    data_dir);
		if (pid > 0 && !kill(pid, SIGTERM))
			signalled = pid;
		usleep(RECOVER_POLL_US);
	}
	return EXIT_OK;
}

int agents_stop(struct recovery *r, int locks[2])
{
	int status = EXIT_OK;

	locks[0] = locks[1] = -1;
	agents_reap(r);
	if (setup_has_units(&r->setup))
		status = RUN("systemctl", "stop", "vnoded", "xosd");
	if (status == EXIT_OK && r->has_vnoded)
		status = stop_one(AGENT_VNODED, r->vnoded.agent.data_dir, &locks[1]);
	return status ?: stop_one(AGENT_XOSD, r->setup.config.agent.data_dir, &locks[0]);
}
