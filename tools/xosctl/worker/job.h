/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The jobs of xos-worker. Each has a process of its own, reports its error and returns an exit status. */
#ifndef _XOS_XOSCTL_WORKER_JOB_H
#define _XOS_XOSCTL_WORKER_JOB_H

#include <common/wire/generated/operation.h>

#include "xosctl.h"

/* @output is the file for its messages to xosd. */
struct job {
	struct wire_operation_job m;
	int output;
	const int *uploads;
	uint32_t uploads_n;
};

/* The process of a job, with the descriptors of enum worker_fd and the uploads. */
[[noreturn]] void job_run(const int *fds, uint32_t n);

/* It may set the version of @result, and a state other than done or failed. */
int job_apply(const struct job *job, struct wire_operation_result *result);

#endif
