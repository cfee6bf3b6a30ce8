// SPDX-License-Identifier: GPL-2.0-or-later
#include "attempt.h"

#include <inttypes.h>
#include <unistd.h>

#include "gridfile/inputs.h"
#include "gridfile/record.h"
#include "gridfile/submit.h"
#include "stream.h"

int attempt_adopt(const struct job *job, const char *command, struct wire_operation_submit *out)
{
	FILE *log;
	int status;

	if (wire_operation_submit_decode(job->m.request, out) ||
	    !inputs_adopt(out, job->m.remote, job->uploads, job->uploads_n))
		return fail(EXIT_REFUSED, "the worker cannot decode the request; restart xosd");
	if (out->timeout_ms)
		xosctl.timeout_ms = out->timeout_ms;
	print_options.json = out->json;
	record_as(job->m.person, command);
	/* The output of programs does not belong in the log of xosd. */
	status = job->m.remote ? stream_memory_file(&log) : input_open(SUBMIT_LOG, &log);
	if (status == EXIT_OK)
		dup2(fileno(log), STDERR_FILENO);
	return status;
}

int attempt_permit(const struct wire_operation_job *job, const struct desired_state *s,
		   struct operation *op, struct wire_operation_result *result)
{
	switch (operation_permit(s, job->id, job->attempt, op)) {
	case OPERATION_PROCEED:
		return EXIT_OK;
	case OPERATION_CANCELLED:
		result->state = WIRE_OPERATION_STATE_CANCELLED;
		return fail(EXIT_REFUSED, "operation %" PRIu64 " was cancelled", job->id);
	default:
		return fail(EXIT_REFUSED, "operation %" PRIu64 " has expired", job->id);
	}
}

void attempt_stage(struct update *u, const struct operation *op)
{
	struct operation_update *entry = scratch_alloc(sizeof(*entry));

	operation_put(entry, op);
	*SCRATCH_PUSH(u) = entry->v[0];
}
