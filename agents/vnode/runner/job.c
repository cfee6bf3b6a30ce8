// SPDX-License-Identifier: GPL-2.0-or-later
/* The process that serves one connection of vnoded. It stays outside the program's namespaces. */
#include "runner.h"

#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <common/env/socket.h>
#include <common/wire/program_spec.h>
#include <common/wire/send_fd.h>

#include "oci.h"

static void send_with(const struct job *j, const struct wire_msg *type, const void *m, int fd)
{
	uint8_t memory[WIRE_RUN_FAILED_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));

	if (wire_encode(type, m, &b) || wire_send_fd(j->agent, buf_bytes(&b), fd, 0))
		_exit(1);
}

void job_send(const struct job *j, const struct wire_msg *type, const void *m)
{
	send_with(j, type, m, -1);
}

void job_count(const struct job *j, enum wire_run_bound reached)
{
	job_send(j, &wire_run_warning_msg,
		 &(struct wire_run_warning){
			 .text = bytes_str(""), .has_bound = true, .bound = reached });
}

void job_pass(const struct job *j, enum wire_run_role role, int fd)
{
	send_with(j, &wire_run_descriptor_msg, &(struct wire_run_descriptor){ .role = role }, fd);
	close(fd);
}

static void report(const struct job *j, bool setup, const char *fmt, va_list args)
{
	char text[WIRE_PROG_TEXT_MAX];

	vsnprintf(text, sizeof(text), fmt, args);
	if (j->agent < 0) {
		fprintf(stderr, "%s\n", text);
		_exit(127);
	}
	job_send(j, &wire_run_failed_msg,
		 &(struct wire_run_failed){ .text = bytes_str(text), .setup = setup });
}

void job_report(const struct job *j, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	report(j, false, fmt, args);
	va_end(args);
}

void job_warn(const struct job *j, const char *fmt, ...)
{
	char text[WIRE_PROG_TEXT_MAX];
	va_list args;

	va_start(args, fmt);
	vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	fprintf(stderr, "xos-runner: %s\n", text);
	job_send(j, &wire_run_warning_msg, &(struct wire_run_warning){ .text = bytes_str(text) });
}

void job_die(const struct job *j, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	report(j, true, fmt, args);
	va_end(args);
	_exit(1);
}

pid_t job_fork(const struct job *j)
{
	pid_t pid = fork();

	if (pid < 0)
		job_die(j, "cannot create a process: %m");
	return pid;
}

/* A vip may not be assigned to this machine yet. */
static void open_listener(const struct job *j, const struct xos_addr *addr)
{
	int fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK), on = 1;

	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) ||
	    setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on)) || socket_bind(fd, addr) ||
	    listen(fd, SOMAXCONN))
		job_die(j, "cannot listen on port %u: %m", addr->port);
	job_pass(j, WIRE_RUN_ROLE_LISTENER, fd);
}

static void verify(const struct job *j)
{
	const char *name = (const char *)j->spec.command.data;
	char path[PATH_MAX];

	if ((*j->data || j->image) &&
	    (access("/dev/fuse", F_OK) || access("/dev/loop-control", F_OK)))
		job_die(j,
			"/dev/fuse or /dev/loop-control is missing; load the modules fuse and loop");
	if (j->image)
		return;
	/* The command may be in the volume, which is not mounted here. */
	if (*name == '/' ? *j->data && bytes_has_prefix(j->spec.command, j->spec.data) :
			   strchr(name, '/') != NULL)
		return;
	command_become_user(j);
	command_find_file(j, path);
}

/*
 * The end of process 1 kills the others. The kernel then destroys the namespaces, which unmounts
 * the volume and frees the loop device. vnoded sees its connection close only after that.
 */
static void run(struct job *j, bool leased)
{
	struct pollfd wait[] = { { j->agent, POLLRDHUP, 0 },
				 { -1, POLLIN, 0 },
				 { leased ? lease_obtain(j) : -1, POLLIN, 0 } };
	bool expired = false;
	pid_t init;

	if (unshare(CLONE_NEWPID))
		job_die(j, "cannot create a PID namespace: %m");
	dirty_prepare(j);
	cgroup_create(j);
	init = job_fork(j);
	if (!init) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		init_run(j);
	}
	wait[1].fd = (int)syscall(SYS_pidfd_open, init, 0);
	while (wait[1].fd >= 0 && !wait[0].revents && !wait[1].revents && !expired)
		expired = poll(wait, 3, -1) > 0 && wait[2].revents &&
			  !lease_suspend(j, init, wait[2].fd);
	kill(init, SIGKILL);
	cgroup_kill(j);
	waitpid(init, NULL, 0);
	cgroup_remove(j);
	dirty_reset();
	if (!expired)
		return;
	job_count(j, WIRE_RUN_BOUND_FROZEN);
	job_report(
		j,
		"the program was killed because its lease ended: vnoded was stalled or reached no majority");
}

static bool terminated(struct bytes words)
{
	return !words.len || !words.data[words.len - 1];
}

void job_serve(struct job *j)
{
	static uint8_t request[WIRE_RUN_START_SIZE_MAX];
	ssize_t len = recv(j->agent, request, sizeof(request), 0);
	struct wire_run_start m;

	if (len <= 0 || wire_run_start_decode(bytes_of(request, (size_t)len), &m) ||
	    spec_load(m.spec, &j->spec) || !terminated(j->spec.command) ||
	    !terminated(j->spec.env) || !terminated(m.files) ||
	    (j->spec.data.len && j->spec.data.data[0] != '/'))
		job_die(j, "xos-runner cannot decode the request; check that the versions match");
	memcpy(j->data, j->spec.data.data, j->spec.data.len);
	memcpy(j->user, j->spec.user.data, j->spec.user.len);
	j->files = m.files;
	if (m.has_listen)
		open_listener(j, &m.listen);
	oci_defaults(j);
	if (!j->spec.command.len)
		job_die(j, "the program has no command; give one after '--'");
	if (!j->image)
		account_of_machine(j);
	if (m.verify)
		verify(j);
	else
		run(j, m.lease);
	_exit(0);
}
