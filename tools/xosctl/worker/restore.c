// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * One attempt of a restore in place. Once the entry has a replacement, a later attempt only finishes or
 * undoes that, for which it needs no input.
 */
#include "attempt.h"

#include "backup/lack.h"
#include "failure.h"
#include "retry.h"
#include "vnode/replace.h"
#include "vnode/restore_request.h"

/* @step is the one to store. */
struct attempt {
	struct replacement x;
	const struct wire_operation_job *job;
	struct wire_operation_result *result;
	uint32_t step;
};

static const char *phase_of(const struct wire_operation_replacement *m)
{
	return scratch_printf("%s %s", wire_operation_step_name(m->step), scratch_text(m->vnode));
}

static int try_store(void *ctx)
{
	struct attempt *a = ctx;
	const struct desired_state *s;
	enum operation_permit permit;
	struct update u = {};
	struct operation op;
	int status = desired_read_latest(&s);

	if (status != EXIT_OK)
		return status;
	permit = operation_permit(s, a->job->id, a->job->attempt, &op);
	a->x.lost = permit == OPERATION_LOST;
	a->x.cancelling = permit == OPERATION_CANCELLED;
	/* An earlier update has timed out, and committed. */
	if (!a->x.lost && op.r.has_replacement &&
	    !replacement_may_enter(op.r.replacement.step, a->step)) {
		a->x.m.step = op.r.replacement.step;
		return EXIT_TIMEOUT;
	}
	if (a->x.lost || (a->x.cancelling && a->step != WIRE_OPERATION_STEP_UNDOING))
		return attempt_permit(a->job, s, &op, a->result);
	op.r.replacement = a->x.m;
	op.r.replacement.step = a->step;
	op.r.has_replacement = true;
	op.r.phase = bytes_str(phase_of(&op.r.replacement));
	op.r.abortable = a->step == WIRE_OPERATION_STEP_LOADING ||
			 a->step == WIRE_OPERATION_STEP_STARTING;
	/* For an attempt that has not seen the cause. */
	if (a->step == WIRE_OPERATION_STEP_UNDOING)
		op.r.failure = bytes_str(failure_first);
	attempt_stage(&u, &op);
	return desired_commit(&u, nullptr);
}

static int store(struct replacement *x, uint32_t step)
{
	struct attempt *a = (struct attempt *)x;

	a->step = step;
	return retry(try_store, a);
}

static int settle(struct attempt *a, struct vnode_restore *r, const struct operation *op)
{
	int status;

	a->x.m = op->r.replacement;
	a->x.cancelling = op->r.cancelling;
	r->name = a->x.m.vnode;
	snprintf(failure_first, sizeof(failure_first), "%s", scratch_text(op->r.failure));
	status = replace_settle(r, EXIT_TIMEOUT);
	if (status == EXIT_OK && a->x.m.differs)
		lack_add(&r->lacks, "%s: " REPLAY_DIFFERS, scratch_text(r->name));
	if (status == EXIT_OK || !a->x.settled)
		return status;
	if (a->x.cancelling)
		a->result->state = WIRE_OPERATION_STATE_CANCELLED;
	return fail(EXIT_REFUSED, "the restore of %s was %s", scratch_text(r->name),
		    a->x.cancelling ? "cancelled" : "interrupted, and is undone");
}

int job_restore(const struct job *job, struct wire_operation_result *result)
{
	struct attempt a = { .x.store = store, .job = &job->m, .result = result };
	struct wire_operation_submit request;
	struct vnode_restore r = {};
	const struct desired_state *s;
	struct operation op;
	int status = EXIT_OK;

	if (job->m.request.len)
		status = attempt_adopt(job, "vnode restore", &request) ?:
				 restore_request_adopt(&request, &r);
	status = status ?: desired_read_latest(&s);
	if (status != EXIT_OK)
		return status;
	r.replacement = &a.x;
	if (operation_permit(s, job->m.id, job->m.attempt, &op) != OPERATION_LOST &&
	    op.r.has_replacement)
		status = settle(&a, &r, &op);
	else
		status = attempt_permit(&job->m, s, &op, result) ?:
				 restore_request_open_backup(&r) ?:
								   vnode_restore_carry_out(&r);
	result->settled = a.x.settled;
	return status ?: restore_request_reply(&r);
}
