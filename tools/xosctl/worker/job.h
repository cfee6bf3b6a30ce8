/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The jobs of xos-worker. Each has a process of its own, reports its error and returns an exit status. */
#ifndef _XOS_XOSCTL_WORKER_JOB_H
#define _XOS_XOSCTL_WORKER_JOB_H

#include <stdio.h>

#include <common/wire/generated/operation.h>

#include "gridfile/plan.h"

/* @output is the file for its messages to xosd. */
struct job {
	struct wire_operation_job m;
	int output;
	const int *uploads;
	uint32_t uploads_n;
};

/* The process of a job, with the descriptors of enum worker_fd and the uploads. */
[[noreturn]] void job_run(const int *fds, uint32_t n);

/* Append a message to the output. */
int job_send(const struct job *job, const struct wire_msg *type, const void *m);
/* After inputs_adopt(): make the plan for the document of @m. */
int job_plan(const struct wire_operation_submit *m, enum plan_basis basis, struct plan *out);

/* Diverts a standard stream into memory. */
struct capture {
	FILE *stream;
	FILE *file;
	int saved;
};

int capture_begin(struct capture *c, FILE *stream);
/* Return: what was written, in scratch memory. */
struct bytes capture_end(struct capture *c);

int job_query(const struct job *job);
/* These may set the version of @result, its flag, and a state other than done or failed. */
int job_apply(const struct job *job, struct wire_operation_result *result);
int job_restore(const struct job *job, struct wire_operation_result *result);

#endif
