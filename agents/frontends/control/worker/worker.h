/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * xosd's side of xos-worker (tools/xosctl/worker), which runs each job in a process of its own.
 *
 * A job is one packet on a socket that the worker inherits. Its descriptors are those of enum
 * worker_fd, followed by the job's uploads. The job has ended when its lifeline is closed, and it gets
 * SIGTERM when xosd's end is. The worker sends one byte whenever it has started.
 */
#ifndef _XOS_CONTROL_WORKER_H
#define _XOS_CONTROL_WORKER_H

#include <common/env/env_uv.h>
#include <common/wire/generated/operation.h>

#define WORKER_PROGRAM "xos-worker"

/* The worker's descriptor of the socket. */
constexpr int WORKER_SOCKET = 3;

/* The input is an operation-job. The output has items for the client, and then an operation-result. */
enum worker_fd { WORKER_LIFELINE, WORKER_INPUT, WORKER_OUTPUT, WORKER_FDS };

constexpr size_t WORKER_FDS_MAX = WORKER_FDS + WIRE_OPERATION_UPLOADS_MAX;

/* Zeroed if there is no worker. @starts counts its bytes. */
struct worker {
	bool spawned;
	int fd;
	struct env_uv *env;
	struct env_uv_poll *poll;
	uint64_t starts;
};

/**
 * struct worker_job - zeroed but for the first two fields
 * @done: called once, later. @result is NULL if the job was killed. Both are valid during the call
 * @ctx: its argument
 * @poll: not NULL while the job runs
 * @lifeline: private
 * @output: private
 */
struct worker_job {
	void (*done)(void *ctx, const struct wire_operation_result *result, struct bytes items);
	void *ctx;
	struct env_uv_poll *poll;
	int lifeline;
	int output;
};

/* Before the first system call filter. The worker becomes @user. A failure is only logged. */
void worker_spawn(struct worker *w, const char *user, const char *run_dir);
/* From now on the event loop stops if the worker is gone for good. Return: 0 or a negative errno. */
[[nodiscard]] int worker_attach(struct worker *w, struct env_uv *env);
/* The worker then exits. Harmless for a zeroed @w. */
void worker_close(struct worker *w);

/* The caller keeps its @uploads. Return: 0; -ESRCH if there is no worker; another negative errno. */
[[nodiscard]] int worker_job_start(struct worker *w, struct worker_job *job,
				   const struct wire_operation_job *m, const int *uploads,
				   uint32_t n);
/* Kill a running job; @done follows. */
void worker_job_stop(struct worker_job *job);
/* Kill it without calling @done. Harmless if it does not run. */
void worker_job_abandon(struct worker_job *job);

#endif
