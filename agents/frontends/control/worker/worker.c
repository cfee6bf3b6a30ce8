// SPDX-License-Identifier: GPL-2.0-or-later
#include "worker.h"

#include <errno.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/assert.h>
#include <common/daemon/log.h>

/* Bytes of an operation-job besides its request. */
constexpr size_t JOB_FIXED_SIZE = 512;

/* The worker is installed beside xosd. Return: 0 or an errno. */
static int spawn(char path[static PATH_MAX], const char *user, const char *run_dir, int fd)
{
	const char *const argv[] = { WORKER_PROGRAM, run_dir, user, nullptr };
	ssize_t len = readlink("/proc/self/exe", path, PATH_MAX - sizeof(WORKER_PROGRAM));
	char *slash = len > 0 ? memrchr(path, '/', (size_t)len) : nullptr;
	posix_spawn_file_actions_t actions;
	int err = posix_spawn_file_actions_init(&actions);
	pid_t pid;

	memcpy(slash ? slash + 1 : path, WORKER_PROGRAM, sizeof(WORKER_PROGRAM));
	if (err)
		return err;
	err = slash ? posix_spawn_file_actions_adddup2(&actions, fd, WORKER_SOCKET) : ENOENT;
	err = err ?: posix_spawn(&pid, path, &actions, nullptr, (char *const *)argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	return err;
}

void worker_spawn(struct worker *w, const char *user, const char *run_dir)
{
	char path[PATH_MAX] = WORKER_PROGRAM;
	int ends[2], err;

	*w = (struct worker){};
	err = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) ? errno : 0;
	if (!err) {
		err = spawn(path, user, run_dir, ends[1]);
		close(ends[1]);
		if (err)
			close(ends[0]);
	}
	if (err)
		log_say(ENV_ERR, "cannot run %s: %s; install it, and restart xosd", path,
			strerror(err));
	else
		*w = (struct worker){ .spawned = true, .fd = ends[0] };
}

/* The sandbox forbids a new process. A worker that has never started would not start next time either. */
static void worker_ready(void *ctx, int events)
{
	struct worker *w = ctx;
	char byte;
	ssize_t len = recv(w->fd, &byte, 1, MSG_DONTWAIT);

	w->starts += len > 0;
	if (len > 0 || (len < 0 && errno == EAGAIN))
		return;
	if (w->starts) {
		log_say(ENV_ERR, WORKER_PROGRAM " and the process that restarts it died; stopping");
		env_uv_stop(w->env, 1);
	} else {
		log_say(ENV_ERR, WORKER_PROGRAM " does not start; correct that, and restart xosd");
	}
	worker_close(w);
}

int worker_attach(struct worker *w, struct env_uv *env)
{
	w->env = env;
	return w->spawned ? env_uv_poll_add(env, w->fd, ENV_UV_READ, worker_ready, w, &w->poll) : 0;
}

void worker_close(struct worker *w)
{
	env_uv_poll_del(w->poll);
	if (w->spawned)
		close(w->fd);
	*w = (struct worker){};
}

/* Return: a descriptor, or a negative errno. */
static int input_file(const struct wire_operation_job *m)
{
	const size_t size = m->request.len + JOB_FIXED_SIZE;
	struct buf b = buf_of(malloc(size), size);
	int fd = b.data ? wire_operation_job_encode(m, &b) : -ENOMEM;

	if (!fd) {
		fd = memfd_create("job", MFD_CLOEXEC);
		fd = fd < 0 ? -errno : fd;
	}
	if (fd >= 0 && write(fd, b.data, b.len) != (ssize_t)b.len) {
		close(fd);
		fd = -ENOMEM;
	}
	if (b.data)
		explicit_bzero(b.data, b.len);
	free(b.data);
	return fd;
}

static int send_fds(int sock, const int *fds, uint32_t n)
{
	union {
		char mem[CMSG_SPACE(WORKER_FDS_MAX * sizeof(int))];
		struct cmsghdr head;
	} control = {};
	const struct msghdr m = { .msg_iov = &(struct iovec){ .iov_base = "j", .iov_len = 1 },
				  .msg_iovlen = 1,
				  .msg_control = control.mem,
				  .msg_controllen = CMSG_SPACE(n * sizeof(int)) };

	control.head = (struct cmsghdr){ .cmsg_len = CMSG_LEN(n * sizeof(int)),
					 .cmsg_level = SOL_SOCKET,
					 .cmsg_type = SCM_RIGHTS };
	memcpy(control.mem + CMSG_LEN(0), fds, n * sizeof(int));
	return sendmsg(sock, &m, MSG_DONTWAIT | MSG_NOSIGNAL) < 0 ? -errno : 0;
}

/* Take the result from the end of *@output. Return: false if it has none. */
static bool take_result(struct bytes *output, struct wire_operation_result *out)
{
	for (size_t at = 0, len; at < output->len; at += len) {
		const struct bytes rest = bytes_of(output->data + at, output->len - at);

		if (wire_local_frame_len(rest, &len) || len > rest.len)
			break;
		if (len == rest.len && !wire_operation_result_decode(rest, out)) {
			output->len = at;
			return true;
		}
	}
	return false;
}

static void job_ended(void *ctx, int events)
{
	struct worker_job *job = ctx;
	struct wire_operation_result result;
	struct stat st = {};
	void *data = fstat(job->output, &st) ? nullptr : malloc((size_t)st.st_size + 1);
	struct bytes items = bytes_of(data, (size_t)st.st_size);
	const bool complete = data && pread(job->output, data, items.len, 0) == st.st_size &&
			      take_result(&items, &result);

	worker_job_abandon(job);
	job->done(job->ctx, complete ? &result : nullptr, complete ? items : bytes_str(""));
	free(data);
}

int worker_job_start(struct worker *w, struct worker_job *job, const struct wire_operation_job *m,
		     const int *uploads, uint32_t n)
{
	int fds[WORKER_FDS_MAX], ends[2], err;

	xassert(!job->poll && n <= WIRE_OPERATION_UPLOADS_MAX);
	if (!w->poll)
		return -ESRCH;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends))
		return -errno;
	job->lifeline = ends[0];
	fds[WORKER_LIFELINE] = ends[1];
	fds[WORKER_INPUT] = input_file(m);
	fds[WORKER_OUTPUT] = job->output = memfd_create("output", MFD_CLOEXEC);
	for (uint32_t i = 0; i < n; i++)
		fds[WORKER_FDS + i] = uploads[i];
	err = job->output < 0 ? -errno : fds[WORKER_INPUT] < 0 ? fds[WORKER_INPUT] : 0;
	err = err ?: send_fds(w->fd, fds, WORKER_FDS + n);
	err = err ?: env_uv_poll_add(w->env, ends[0], ENV_UV_READ, job_ended, job, &job->poll);
	close(ends[1]);
	if (fds[WORKER_INPUT] >= 0)
		close(fds[WORKER_INPUT]);
	if (err)
		close(ends[0]);
	if (err && job->output >= 0)
		close(job->output);
	return err;
}

void worker_job_stop(struct worker_job *job)
{
	xassert(job->poll);
	shutdown(job->lifeline, SHUT_WR);
}

void worker_job_abandon(struct worker_job *job)
{
	if (!job->poll)
		return;
	env_uv_poll_del(job->poll);
	job->poll = nullptr;
	close(job->lifeline);
	close(job->output);
}
