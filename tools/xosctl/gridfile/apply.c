// SPDX-License-Identifier: GPL-2.0-or-later
/* apply and diff. The worker makes the changes (worker/apply.c), if its own plan is the one that was shown here. */
#include <inttypes.h>
#include <unistd.h>
#include <uv.h>

#include "agent.h"
#include "cmd/cmd.h"
#include "cmd/operation.h"
#include "confirm.h"
#include "desired.h"
#include "inputs.h"
#include "plan.h"
#include "stream.h"
#include "submit.h"

/* Exit status of "diff". */
#define EXIT_DIFFERS 5

/* Plans of one command that other commands may outdate. */
constexpr int PLANS_MAX = 20;
constexpr uint64_t WAIT_NS = 600 * 1'000'000'000ULL;
constexpr useconds_t WAIT_POLL_US = 250'000;

struct job {
	struct doc_source source;
	struct doc *file;
	bool prune;
	bool nowait;
	struct plan plan;
};

static int begin(struct args *args, bool applies, struct job *j)
{
	const char *path = NULL;

	while (args->argc) {
		if (args_match(args, "prune"))
			j->prune = true;
		else if (applies && args_match(args, "nowait"))
			j->nowait = true;
		else if (path)
			return args_end(args);
		else
			path = args_next(args);
	}
	if (!path)
		return fail(EXIT_SYNTAX, "a file is expected, or '-' for standard input");
	j->file = scratch_alloc(sizeof(*j->file));
	return doc_load(path, &j->source) ?: doc_parse(j->source, j->file);
}

static void print_plan(const struct plan *p)
{
	print_bool(PRINT_JSON, "changed", NULL, plan_has_changes(p, false));
	print_open_array("changes");
	for (uint32_t i = 0; i < p->n; i++) {
		const struct step *s = &p->v[i];

		if (s->changes)
			change_print_effect(s->kind, s->name, s->before, s->after, s->effect);
	}
	print_close_array();
	print_open_array("kept");
	for (uint32_t i = 0; i < p->kept.n; i++)
		print_string(PRINT_ANY, NULL,
			     "%s holds data and is not pruned; see \"xosctl vnode delete\".\n",
			     p->kept.v[i].value);
	print_close_array();
}

static int diff(struct args *args)
{
	struct job j = { .prune = false };
	int status = begin(args, false, &j) ?: plan_make(j.file, j.prune, PLAN_ENTRIES, &j.plan);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_plan(&j.plan);
	print_close_object();
	return plan_has_changes(&j.plan, false) ? EXIT_DIFFERS : EXIT_OK;
}

/* A plan that is made during another operation would soon be outdated. */
static int await_others(void)
{
	const uint64_t began = uv_hrtime();
	struct operation_list all;
	uint64_t shown = 0;
	int status;

	for (; !(status = agent_need_admin() ?: operations_get(&all)); usleep(WAIT_POLL_US)) {
		const struct wire_operation_item *m = all.v;

		while (m < all.v + all.n && !operation_excludes(m->state, m->duty))
			m++;
		if (m == all.v + all.n)
			break;
		if (uv_hrtime() - began > WAIT_NS)
			return fail(
				EXIT_TIMEOUT,
				"operation %" PRIu64
				" has not ended, so nothing was changed; see \"xosctl operation\"",
				m->id);
		if (m->id != shown && (status = desired_check_store()))
			break;
		if (m->id != shown && !print_options.json)
			fprintf(stderr,
				"Waiting: %s on %s is applying a file (operation %" PRIu64 ").\n",
				scratch_text(m->person), scratch_text(m->machine), m->id);
		shown = m->id;
	}
	return status;
}

static int confirm_plan(const struct job *j)
{
	int status = stream_flush_stdout();

	if (status == EXIT_OK && j->prune && plan_has_changes(&j->plan, true))
		status = confirm("This removes the entries that are marked with '-'.");
	plan_for_each(s, &j->plan) {
		if (s->changes && s->asks)
			status = status ?: confirm("The change of %s %s.", s->name, s->effect);
	}
	return status;
}

/* *@out is unchanged unless an operation has ended. */
static int try_plan(struct job *j, struct wire_operation_item *out)
{
	struct wire_operation_submit m = { .document = j->source.raw,
					   .path = bytes_str(j->source.name),
					   .has_path = true,
					   .prune = j->prune,
					   .nowait = j->nowait,
					   .has_plan = true };
	int status;

	inputs_reset(INPUTS_RECORDED);
	status = await_others() ?: plan_make(j->file, j->prune, PLAN_IN_FORCE, &j->plan);
	if (status == EXIT_OK && !print_options.json)
		print_plan(&j->plan);
	if (status != EXIT_OK || !plan_has_changes(&j->plan, false))
		return status ?: plan_await(&j->plan, j->nowait);
	m.plan = bytes_str(plan_digest(&j->plan));
	status = confirm_plan(j);
	plan_for_each(s, &j->plan) {
		if (status == EXIT_OK && s->changes)
			status = step_call(s->upload, s);
	}
	return status ?: submit_and_wait(m, out);
}

static int carry_out(struct job *j, struct wire_operation_item *result)
{
	for (int i = 0; i < PLANS_MAX; i++) {
		int status;

		if (i && !print_options.json)
			fputs("Another command has changed the grid meanwhile, so the file is compared again.\n",
			      stderr);
		*result = (struct wire_operation_item){};
		status = try_plan(j, result);
		if (result->state != WIRE_OPERATION_STATE_OUTDATED)
			return status;
	}
	return fail(EXIT_REFUSED,
		    "other commands keep changing the grid; nothing was done, try again");
}

static int apply(struct args *args)
{
	struct wire_operation_item result = {};
	struct job j = { .prune = false };
	int status = begin(args, true, &j) ?: carry_out(&j, &result);

	inputs_reset(INPUTS_LOCAL);
	/* The entries are stored even if a later step has failed. */
	plan_for_each(s, &j.plan) {
		if (s->changes ? result.has_version : status == EXIT_OK)
			status = step_call(s->local, s) ?: status;
	}
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	if (print_options.json)
		print_plan(&j.plan);
	if (result.has_version)
		print_uint(PRINT_ANY, "version", "Applied as version %s.\n", result.version);
	else
		print_text("No changes.\n");
	print_close_object();
	return EXIT_OK;
}

static const struct command apply_commands[] = {
	{ "", "FILE [ prune ] [ nowait ]",
	  "make the grid agree with a YAML file; 'prune' removes what it lacks, except for data",
	  apply },
	{ 0 },
};

const struct object object_apply = {
	.name = "apply",
	.help = "make the grid agree with a file",
	.commands = apply_commands,
	.direct = true,
	.exact = true,
};

static const struct command diff_commands[] = {
	{ "", "FILE [ prune ]",
	  "show what apply would change; the exit status is 5 if there is anything", diff },
	{ 0 },
};

const struct object object_diff = {
	.name = "diff",
	.help = "compare a file with the grid",
	.commands = diff_commands,
	.direct = true,
	.exact = true,
};
