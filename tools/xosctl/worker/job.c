// SPDX-License-Identifier: GPL-2.0-or-later
#include "job.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/landlock.h>
#include <frontends/control/worker/worker.h>
#include <vnode/runner/loop.h>

#include "agent.h"
#include "backup/rebuild.h"
#include "backup/scheduled.h"
#include "failure.h"
#include "scratch.h"
#include "stream.h"
#include "vip/certificates.h"

constexpr unsigned int DUTY_TIMEOUT_MS = 60'000;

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

/* Return: the bytes of a file, or none after an error. */
static struct bytes contents(int fd)
{
	struct stat st;
	void *data = fstat(fd, &st) ? nullptr : scratch_alloc((size_t)st.st_size);

	if (!data || pread(fd, data, (size_t)st.st_size, 0) != st.st_size)
		return bytes_str("");
	return bytes_of(data, (size_t)st.st_size);
}

int capture_begin(struct capture *c, FILE *stream)
{
	int status = stream_memory_file(&c->file);

	if (status != EXIT_OK)
		return status;
	fflush(stream);
	c->stream = stream;
	c->saved = fcntl(fileno(stream), F_DUPFD_CLOEXEC, 0);
	dup2(fileno(c->file), fileno(stream));
	return EXIT_OK;
}

struct bytes capture_end(struct capture *c)
{
	struct bytes text;

	fflush(c->stream);
	dup2(c->saved, fileno(c->stream));
	close(c->saved);
	text = contents(fileno(c->file));
	fclose(c->file);
	return text;
}

int job_send(const struct job *job, const struct wire_msg *type, const void *m)
{
	struct buf b = agent_buffer();

	if (wire_encode(type, m, &b))
		return fail(EXIT_REFUSED, "the response is too large; use xosctl on a machine");
	if (write(job->output, b.data, b.len) != (ssize_t)b.len)
		return fail(EXIT_REFUSED, "out of memory");
	return EXIT_OK;
}

int job_plan(const struct wire_operation_submit *m, enum plan_basis basis, struct plan *out)
{
	const struct doc_source source = { m->has_path ? scratch_text(m->path) : "document",
					   m->document };
	struct doc *file = scratch_alloc(sizeof(*file));
	int status = doc_parse(source, file) ?: plan_make(file, m->prune, basis, out);

	failure_options.context = nullptr;
	return status;
}

/*
 * No word of a submitted file is a path (gridfile/inputs.h). If a bug made one so, a job for HTTP would
 * still find no environment, and could open only the system's programs and what resolves names.
 */
static int confine(void)
{
	static const char *const readable[] = { "/bin",
						"/sbin",
						"/lib",
						"/lib64",
						"/usr",
						"/dev/urandom",
						"/etc/gai.conf",
						"/etc/group",
						"/etc/host.conf",
						"/etc/hosts",
						"/etc/ld.so.cache",
						"/etc/localtime",
						"/etc/mke2fs.conf",
						"/etc/nsswitch.conf",
						"/etc/passwd",
						"/etc/resolv.conf",
						"/run/systemd/userdb",
						nullptr };
	char reason[LANDLOCK_REASON_MAX];
	int err = landlock_restrict(readable, "/dev/null", reason);

	clearenv();
	setenv("PATH", LOOP_SEARCH_PATH, true);
	return err && err != -EOPNOTSUPP ? fail(EXIT_UNREACHABLE, "%s", reason) : EXIT_OK;
}

/* No client waits for such a job, so it prints to the log of xosd, and it is patient. */
static void begin_duty(void)
{
	dup2(STDERR_FILENO, STDOUT_FILENO);
	xosctl.timeout_ms = DUTY_TIMEOUT_MS;
}

static int dispatch(const struct job *job, struct wire_operation_result *result)
{
	switch (job->m.kind) {
	case WIRE_OPERATION_JOB_KIND_APPLY:
		return job_apply(job, result);
	case WIRE_OPERATION_JOB_KIND_RESTORE:
		return job_restore(job, result);
	case WIRE_OPERATION_JOB_KIND_QUERY:
		return job_query(job);
	case WIRE_OPERATION_JOB_KIND_BACKUP:
		begin_duty();
		return backup_run_here(false);
	case WIRE_OPERATION_JOB_KIND_CERTIFICATE:
		dup2(STDERR_FILENO, STDOUT_FILENO);
		return certificate_run_job(job->m.request);
	case WIRE_OPERATION_JOB_KIND_REBUILD:
		return rebuild_run(scratch_text(job->m.request));
	default:
		return fail(EXIT_REFUSED, "the worker does not know this job; restart xosd");
	}
}

void job_run(const int *fds, uint32_t n)
{
	struct job job = { .output = fds[WORKER_OUTPUT],
			   .uploads = fds + WORKER_FDS,
			   .uploads_n = n - WORKER_FDS };
	struct wire_operation_result result = {};

	prctl(PR_SET_NAME, "xos-job");
	if (!follow_lifeline(fds[WORKER_LIFELINE]) ||
	    wire_operation_job_decode(contents(fds[WORKER_INPUT]), &job.m))
		_exit(EXIT_REFUSED);
	result.status = (uint32_t)((job.m.remote ? confine() : EXIT_OK) ?: dispatch(&job, &result));
	if (!result.status)
		result.state = WIRE_OPERATION_STATE_DONE;
	else if (!result.state)
		result.state = WIRE_OPERATION_STATE_FAILED;
	result.failure = bytes_str(result.status ? failure_first : "");
	fflush(nullptr);
	_exit(job_send(&job, &wire_operation_result_msg, &result));
}
