// SPDX-License-Identifier: GPL-2.0-or-later
#include "job.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <frontends/control/worker/worker.h>

#include "agent.h"
#include "failure.h"
#include "scratch.h"

/* xosd never writes to the lifeline, so the only event is its end. That also reaches the job's children. */
static bool follow_lifeline(int fd)
{
	static const int signals[] = { SIGCHLD, SIGHUP, SIGINT, SIGPIPE, SIGTERM };

	for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		signal(signals[i], SIG_DFL);
	return setsid() > 0 && !fcntl(fd, F_SETSIG, SIGTERM) && !fcntl(fd, F_SETOWN, -getpid()) &&
	       !fcntl(fd, F_SETFL, O_ASYNC) &&
	       !poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, 0);
}

static bool read_input(int fd, struct wire_operation_job *out)
{
	struct stat st;
	void *data = fstat(fd, &st) ? nullptr : scratch_alloc((size_t)st.st_size);

	return data && pread(fd, data, (size_t)st.st_size, 0) == st.st_size &&
	       !wire_operation_job_decode(bytes_of(data, (size_t)st.st_size), out);
}

static bool job_send(const struct job *job, const struct wire_msg *type, const void *m)
{
	struct buf b = agent_buffer();

	return !wire_encode(type, m, &b) && write(job->output, b.data, b.len) == (ssize_t)b.len;
}

void job_run(const int *fds, uint32_t n)
{
	struct job job = { .output = fds[WORKER_OUTPUT],
			   .uploads = fds + WORKER_FDS,
			   .uploads_n = n - WORKER_FDS };
	struct wire_operation_result result = {};

	prctl(PR_SET_NAME, "xos-job");
	if (!follow_lifeline(fds[WORKER_LIFELINE]) || !read_input(fds[WORKER_INPUT], &job.m))
		_exit(EXIT_REFUSED);
	result.status = (uint32_t)job_apply(&job, &result);
	if (!result.status)
		result.state = WIRE_OPERATION_STATE_DONE;
	else if (!result.state)
		result.state = WIRE_OPERATION_STATE_FAILED;
	result.failure = bytes_str(result.status ? failure_first : "");
	fflush(nullptr);
	_exit(job_send(&job, &wire_operation_result_msg, &result) ? EXIT_OK : EXIT_REFUSED);
}
