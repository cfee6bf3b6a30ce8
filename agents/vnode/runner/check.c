// SPDX-License-Identifier: GPL-2.0-or-later
/* Whether the program serves: it accepts connections, and passes the administrator's check. */
#include "runner.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <common/env/socket.h>

#define PORT_POLL_US	   10000
#define FIRST_RETRY_US	   20000
#define CHECK_INTERVAL_S   2
#define CHECK_TIMEOUT_MS   5000
#define CHECK_FAILURES_MAX 3
/* A program without a port has started when it has not exited for this long. */
#define PORTLESS_START_S   1

/* Fields of a stat file, as numbered in proc(5). */
enum { STAT_STATE = 3, STAT_UTIME = 14, STAT_CSTIME = 17 };

static int connect_to(const struct xos_addr *addr)
{
	int fd = socket_dual_stack(SOCK_STREAM);

	if (fd < 0 || !socket_connect(fd, addr))
		return fd;
	close(fd);
	return -1;
}

/* Includes the children that the process has waited for. */
static uint64_t cpu_ticks(pid_t pid)
{
	char path[32], text[1024], *at;
	uint64_t ticks = 0;

	snprintf(path, sizeof(path), "/proc/%d/stat", pid);
	at = file_get(AT_FDCWD, path, text, sizeof(text)) ? strrchr(text, ')') : NULL;
	for (int field = STAT_STATE; field <= STAT_CSTIME && at && (at = strchr(at + 1, ' '));
	     field++)
		ticks += field >= STAT_UTIME ? strtoull(at, NULL, 10) : 0;
	return ticks;
}

/* The cgroup's CPU time would include that of the checks. */
static void report_progress(const struct job *j)
{
	struct wire_run_progress m = { .cpu_ms = 0 };
	static time_t reported;
	DIR *proc;

	if (reported == time(NULL))
		return;
	reported = time(NULL);
	proc = opendir("/proc");
	for (pid_t pid; (pid = next_process(proc));)
		m.cpu_ms += cpu_ticks(pid) * 1000 / (uint64_t)sysconf(_SC_CLK_TCK);
	job_send(j, &wire_run_progress_msg, &m);
}

static void await_port(const struct job *j, struct xos_addr *addr)
{
	int fd = -1;

	for (bool v4 = true; fd < 0; v4 = !v4) {
		if (v4)
			usleep(PORT_POLL_US);
		xos_addr_parse(v4 ? "127.0.0.1" : "::1", j->spec.port, addr);
		report_progress(j);
		fd = connect_to(addr);
	}
	close(fd);
}

static bool http_succeeds(const struct job *j, const struct xos_addr *addr, const char *path)
{
	char head[sizeof("HTTP/1.1 2") - 1], rest[4096];
	int fd = connect_to(addr);

	if (fd < 0 ||
	    dprintf(fd, "%sGET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
		    j->spec.proxy ? "PROXY UNKNOWN\r\n" : "", path) < 0 ||
	    recv(fd, head, sizeof(head), MSG_WAITALL) != sizeof(head))
		return false;
	while (read(fd, rest, sizeof(rest)) > 0)
		;
	return !strncmp(head, "HTTP/1.", strlen("HTTP/1.")) &&
	       (head[sizeof(head) - 1] == '2' || head[sizeof(head) - 1] == '3');
}

static _Noreturn void check_once(const struct job *j, const struct xos_addr *addr)
{
	char check[WIRE_PROG_TEXT_MAX + 1] = "", as_dir[sizeof(check) + 1];

	memcpy(check, j->spec.check.data, j->spec.check.len);
	snprintf(as_dir, sizeof(as_dir), "%s/", check);
	command_enter(j, j->agent);
	if (*check == '/' && !strchr(check, ' ') && (access(check, X_OK) || !access(as_dir, F_OK)))
		_exit(!http_succeeds(j, addr, check));
	dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDOUT_FILENO);
	execl("/bin/sh", "sh", "-c", check, NULL);
	_exit(127);
}

static bool passes(const struct job *j, const struct xos_addr *addr)
{
	struct pollfd ended = { .events = POLLIN };
	int status = -1;
	pid_t pid;

	if (!j->spec.check.len)
		return true;
	pid = job_fork(j);
	if (!pid)
		check_once(j, addr);
	ended.fd = (int)syscall(SYS_pidfd_open, pid, 0);
	poll(&ended, 1, CHECK_TIMEOUT_MS);
	close(ended.fd);
	kill(pid, SIGKILL);
	kill(-pid, SIGKILL);
	waitpid(pid, &status, 0);
	return !status;
}

void check_run(const struct job *j)
{
	useconds_t pause_us = FIRST_RETRY_US;
	struct wire_run_ready m;

	xos_addr_parse("127.0.0.1", 0, &m.addr);
	if (j->spec.port)
		await_port(j, &m.addr);
	else
		sleep(PORTLESS_START_S);
	while (!passes(j, &m.addr)) {
		report_progress(j);
		usleep(pause_us);
		if (pause_us < CHECK_INTERVAL_S * 1000000 / 4)
			pause_us += pause_us / 4;
	}
	job_send(j, &wire_run_ready_msg, &m);
	for (int failures = 0; failures < CHECK_FAILURES_MAX;) {
		sleep(CHECK_INTERVAL_S);
		failures = passes(j, &m.addr) ? 0 : failures + 1;
		if (failures)
			fputs("xos-runner: the check has failed or timed out\n", stderr);
	}
	job_report(j, "the program failed its check %d times in a row", CHECK_FAILURES_MAX);
	_exit(1);
}
