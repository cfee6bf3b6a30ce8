/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the jobs of all operations share. Functions that return int report their error and return an exit status. */
#ifndef _XOS_XOSCTL_WORKER_ATTEMPT_H
#define _XOS_XOSCTL_WORKER_ATTEMPT_H

#include <grid/operations/record.h>

#include "desired.h"
#include "job.h"

/* Decode the request, and take over its inputs, its options and its log. @command is for the history. */
int attempt_adopt(const struct job *job, const char *command, struct wire_operation_submit *out);

/* Get the entry from @s, and fail unless @job may begin a step. A cancellation sets the state of @result. */
int attempt_permit(const struct wire_operation_job *job, const struct desired_state *s,
		   struct operation *op, struct wire_operation_result *result);

/* Add the changed entry to @u, which then commits only if the permit still holds. */
void attempt_stage(struct update *u, const struct operation *op);

#endif
