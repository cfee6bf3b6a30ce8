// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * One attempt to apply a grid file. Each step begins with a transaction that also stores the
 * operation's entry, so none begins after the operation was cancelled, has expired or has a later attempt.
 */
#include "attempt.h"

#include <inttypes.h>

#include <grid/desired/history.h>
#include <grid/operations/record.h>
#include <validate/catalog.h>

#include "backup/scheduled.h"
#include "config/machines.h"
#include "desired.h"
#include "failure.h"
#include "gridfile/record.h"
#include "gridfile/vnodes.h"
#include "identity/deletion.h"
#include "retry.h"

/* For each request, while the entries of a failed operation are put back. */
constexpr unsigned int PUT_BACK_MS = 10'000;

/* @found is the operation as the attempt began. @result is that of the job. @stopped: no step may begin. */
struct attempt {
	const struct wire_operation_job *job;
	struct wire_operation_submit request;
	struct operation found;
	struct plan plan;
	struct name_list deleted;
	struct wire_operation_result *result;
	bool stopped;
};

/* What the entry gets besides "stored". */
struct phase {
	const char *text;
	bool creating;
	bool abortable;
	bool verifying;
};

/* Commit @u together with the @phase. */
static int commit(struct attempt *a, struct update *u, struct phase phase, uint64_t *version)
{
	const struct desired_state *s;
	struct operation op = {};
	int status = desired_read_latest(&s) ?: backup_check_restored(s);

	status = status ?: attempt_permit(a->job, s, &op, a->result);
	if (status != EXIT_OK)
		return status;
	op.r.phase = bytes_of(phase.text, strnlen(phase.text, WIRE_OPERATION_PHASE_MAX));
	op.r.creating = phase.creating;
	op.r.abortable = phase.abortable;
	op.r.stored |= !phase.verifying;
	op.r.version = a->result->version;
	if (phase.verifying)
		op.r.state = WIRE_OPERATION_STATE_VERIFYING;
	attempt_stage(u, &op);
	if (u->n > DESIRED_UPDATE_MAX)
		return fail(EXIT_REFUSED, PLAN_TOO_LARGE, u->n - 1, DESIRED_UPDATE_MAX - 1);
	return desired_commit(u, version);
}

struct phase_change {
	struct attempt *attempt;
	struct phase phase;
};

static int try_enter(void *ctx)
{
	const struct phase_change *c = ctx;

	return commit(c->attempt, &(struct update){}, c->phase, nullptr);
}

/* A conflict can only be a cancellation, which the next try reports. */
static int enter(struct attempt *a, struct phase phase)
{
	return retry(try_enter, &(struct phase_change){ a, phase });
}

static bool defines_vnode(const char *kind)
{
	return !strcmp(kind, DESIRED_PROGRAM) || !strcmp(kind, DESIRED_SERVICE);
}

/* While the operation runs, the leaders leave these entries alone. */
static struct bytes pending_definition(const struct attempt *a, struct bytes value)
{
	uint8_t memory[DEFINITION_SIZE_MAX];

	return scratch_copy(definition_for_operation(value, a->job->id, memory));
}

static int try_store(void *ctx)
{
	struct attempt *a = ctx;
	const struct changes c = plan_changes(&a->plan, NULL);
	struct update u = { .v = c.v, .n = c.n, .final = true };
	uint64_t version = 0;
	int status;

	for (uint32_t i = 0; i < u.n; i++) {
		if (defines_vnode(u.v[i].kind))
			u.v[i].value = pending_definition(a, u.v[i].value);
	}
	record_keep(0);
	plan_for_each(s, &a->plan) {
		if (!strcmp(s->kind, DESIRED_REPLICAS) &&
		    !desired_find(a->plan.state, s->kind, s->name))
			history_note(s->kind, s->name, s->before, s->after);
	}
	status = users_stage(&a->plan, &u, &a->deleted) ?:
			 commit(a, &u, (struct phase){ .text = "entries" }, &version);
	a->result->version = status == EXIT_OK ? version : 0;
	return status;
}

static int store(struct attempt *a)
{
	const struct changes settings = plan_changes(&a->plan, SETTING_KIND);
	int status = retry(try_store, a) ?: desired_await(a->result->version);

	status = status ?: users_finish_deletion(&a->deleted, a->result->version);
	if (status == EXIT_OK && settings.n)
		status = config_machines_warn(settings.v, settings.n);
	return status;
}

static const char *phase_of(const struct step *s)
{
	return scratch_printf("%s %s", history_label(s->kind), s->name);
}

static int run_step(struct attempt *a, struct step *s)
{
	/* The agents complete a change of the replica count, which can take hours. */
	int status = enter(a, (struct phase){ .text = phase_of(s),
					      .creating = !s->before,
					      .abortable = !strcmp(s->kind, DESIRED_REPLICAS) });

	if (status == EXIT_REFUSED) {
		a->stopped = true;
		return status;
	}
	status = status ?: step_call(s->run, s);
	s->tried = true;
	s->done = status == EXIT_OK;
	return status;
}

static int try_put_back(void *attempt)
{
	const struct attempt *a = attempt;
	const struct desired_state *state;
	struct update u = {};
	int status = desired_read_latest(&state);

	plan_for_each(s, &a->plan) {
		if (status == EXIT_OK && defines_vnode(s->kind) && !s->done &&
		    definition_operation(definition_find(state, s->name)) == a->job->id)
			deployed_stage(state, s->name, &u);
	}
	return status || !u.n ? status : desired_commit(&u, nullptr);
}

/* The entries that did not come into force. The leaders would do this a few seconds after the operation. */
static void put_back(struct attempt *a)
{
	const struct agent_probe before = agent_probe_begin(PUT_BACK_MS);

	retry(try_put_back, a);
	agent_probe_end(before);
}

/* If the previous attempt has made the change of its last step, that may still be undone. */
static int settle_interrupted(struct attempt *a)
{
	const struct wire_operation_record *r = &a->found.r;

	plan_for_each(s, &a->plan) {
		if (s->changes || !s->settle || !bytes_eq(r->phase, bytes_str(phase_of(s))))
			continue;
		step_enter(s);
		return step_leave(s->settle(s, r->creating));
	}
	return EXIT_OK;
}

/* A repeated change interrupts a running program again, so that one has to name what it lacks. */
static bool may_need(const struct step *failed, const struct step *s)
{
	struct fields options = { .n = 0 };
	struct bytes text;

	if (strcmp(failed->kind, DESIRED_PROGRAM) || strcmp(s->kind, DESIRED_PROGRAM) || s->before)
		return false;
	describe_definition(*failed->after, &options);
	text = fields_encode(&options);
	return !failed->before || memmem(text.data, text.len, s->name, strlen(s->name));
}

static bool is_pending(const struct step *s)
{
	return s->changes && s->run && !s->done;
}

/* After a failure, only new programs are started. Return: true if one of these did start. */
static bool run_pass(struct attempt *a, int *status)
{
	const struct step *failed = NULL;
	bool again = false;

	*failure_first = '\0';
	plan_for_each(s, &a->plan) {
		if (a->stopped || !is_pending(s))
			continue;
		if (!failed) {
			*status = run_step(a, s);
			failed = s->done ? NULL : s;
		} else if (*status == EXIT_REFUSED && may_need(failed, s)) {
			if (!print_options.json)
				fprintf(stderr, "Starting %s first, which %s may need.\n", s->name,
					failed->name);
			again |= run_step(a, s) == EXIT_OK;
		}
	}
	return again && !a->stopped;
}

static int run_steps(struct attempt *a, int status)
{
	bool changed = false;

	for (bool again = status == EXIT_OK; again;)
		again = run_pass(a, &status);
	if (status != EXIT_OK)
		put_back(a);
	plan_for_each(s, &a->plan) {
		if (!is_pending(s))
			changed |= s->changes;
		else if (!s->tried && !print_options.json)
			fprintf(stderr, "Skipped: %s.\n", phase_of(s));
	}
	if (status != EXIT_OK && !print_options.json)
		fprintf(stderr, "%s%s the file again.\n",
			changed ? "The other changes are in force. " : "",
			a->stopped ? "For the rest, apply" : "Correct the cause, and apply");
	return status;
}

/* The command has printed the warnings of its own plan. */
static int plan_quietly(struct attempt *a)
{
	struct capture warnings;
	int status = capture_begin(&warnings, stderr);

	if (status != EXIT_OK)
		return status;
	status = job_plan(&a->request, PLAN_IN_FORCE, &a->plan);
	capture_end(&warnings);
	return status ? fail(status, "%s", scratch_text(bytes_str(failure_first))) : EXIT_OK;
}

/* The entries are stored only once, so a later attempt cannot undo what other commands have changed since. */
static int change_grid(struct attempt *a)
{
	int status;

	if (a->found.r.stored)
		return run_steps(a, plan_prepare(&a->plan) ?: settle_interrupted(a));
	if (a->request.has_plan && !bytes_eq(a->request.plan, bytes_str(plan_digest(&a->plan)))) {
		a->result->state = WIRE_OPERATION_STATE_OUTDATED;
		snprintf(failure_first, sizeof(failure_first),
			 "the grid has changed since the plan was made; nothing was changed");
		return EXIT_REFUSED;
	}
	if (!plan_has_changes(&a->plan, false))
		return EXIT_OK;
	status = plan_prepare(&a->plan) ?: store(a);
	return a->result->version ? run_steps(a, status) : status;
}

int job_apply(const struct job *job, struct wire_operation_result *result)
{
	struct attempt a = { .job = &job->m, .result = result };
	const struct desired_state *s;
	int status = attempt_adopt(job, "apply", &a.request) ?: desired_read_latest(&s);

	if (status != EXIT_OK)
		return status;
	if (operation_permit(s, job->m.id, job->m.attempt, &a.found) == OPERATION_LOST)
		return fail(EXIT_REFUSED, "operation %" PRIu64 " has expired", job->m.id);
	result->version = a.found.r.version ?: a.found.r.stored ? a.found.version : 0;
	status = plan_quietly(&a);
	if (status == EXIT_OK && a.found.r.state == WIRE_OPERATION_STATE_RUNNING)
		status = change_grid(&a) ?:
					   enter(&a, (struct phase){ .text = "",
								     .abortable = true,
								     .verifying = true });
	return status ?: plan_await(&a.plan, a.request.nowait);
}
