// SPDX-License-Identifier: GPL-2.0-or-later
/* apply and diff. */
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <grid/desired/history.h>
#include <validate/catalog.h>

#include "cmd/cmd.h"
#include "config/machines.h"
#include "confirm.h"
#include "desired.h"
#include "failure.h"
#include "identity/deletion.h"
#include "lock.h"
#include "record.h"
#include "retry.h"
#include "stream.h"
#include "vnodes.h"

/* Exit status of "diff". */
#define EXIT_DIFFERS 5

struct job {
	struct doc *file;
	bool prune;
	bool nowait;
	struct plan plan;
	struct apply_lock lock;
	struct name_list deleted;
	uint64_t version;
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
	return doc_read(path, j->file);
}

static bool has_changes(const struct plan *p, bool removals)
{
	for (uint32_t i = 0; i < p->n; i++) {
		if (p->v[i].changes && !(removals && p->v[i].after))
			return true;
	}
	return false;
}

static void print_plan(const struct plan *p)
{
	print_bool(PRINT_JSON, "changed", NULL, has_changes(p, false));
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
	int status = begin(args, false, &j) ?: plan_make(j.file, j.prune, &j.plan);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_plan(&j.plan);
	print_close_object();
	return has_changes(&j.plan, false) ? EXIT_DIFFERS : EXIT_OK;
}

/* The plan stays valid if taking the lock was the only update since it was made. */
static int take_lock(struct job *j)
{
	const struct desired_state *seen = j->plan.state;
	uint64_t version = 0;
	int status;

	if (!has_changes(&j->plan, false) && !lock_is_taken(seen))
		return EXIT_OK;
	status = lock_take(&j->lock, &version);
	if (status != EXIT_OK || (version == seen->version + 1 && !lock_is_taken(seen)))
		return status;
	return plan_make(j->file, j->prune, &j->plan);
}

static int try_store(void *ctx)
{
	struct job *j = ctx;
	const struct changes c = plan_changes(&j->plan, NULL);
	struct update u = { .v = c.v, .n = c.n, .final = true };
	int status = lock_check(&j->lock) ?: users_stage(&j->plan, &u, &j->deleted);

	if (status == EXIT_OK && u.n > DESIRED_UPDATE_MAX)
		return fail(EXIT_REFUSED, PLAN_TOO_LARGE, u.n, DESIRED_UPDATE_MAX);
	return status ?: desired_commit(&u, &j->version);
}

/* The record precedes the step, so that a crash loses no earlier value. A repeat adds no second one. */
static int note_intent(struct job *j, const struct step *s)
{
	struct wire_history_change last = history_latest(j->plan.state, s->kind, s->name);

	if (change_differs(s->kind, s->before, last.has_before ? &last.before : NULL) ||
	    change_differs(s->kind, s->after, last.has_after ? &last.after : NULL))
		history_note(s->kind, s->name, s->before, s->after);
	return desired_write(NULL, 0, &j->version);
}

/* The history lists this step as done. Correct it by what the grid has now. */
static void note_outcome(const struct step *s)
{
	const struct desired_state *state;
	struct deployed now;

	failure_options.quiet = true;
	if (!strcmp(s->kind, REPLICAS_KIND) || desired_read_latest(&state) ||
	    deployed_read(state, s->name, &now))
		history_note(s->kind, s->name, s->after, s->before);
	else
		history_note(s->kind, s->name, s->after, now.kind ? &now.value : NULL);
	failure_options.quiet = false;
}

static int call(int (*fn)(const struct step *s), const struct step *s)
{
	int status;

	failure_options.context = scratch_printf("%s %s", history_label(s->kind), s->name);
	print_mute(true);
	status = fn(s);
	print_mute(false);
	failure_options.context = NULL;
	return status;
}

static int run_noted(const struct step *s)
{
	int status = call(s->run, s);

	if (status != EXIT_OK)
		note_outcome(s);
	record_flush();
	return status;
}

/*
 * The child shares the lock. It completes the step and corrects its record even if the command is
 * killed. For the undo of a program's change it only waits, unless the primary cannot do that.
 */
static int run_detached(const struct step *s)
{
	int status;
	pid_t pid;

	fflush(stdout);
	signal(SIGCHLD, SIG_DFL);
	pid = fork();
	if (!pid) {
		setsid();
		signal(SIGPIPE, SIG_IGN);
		agent_disconnect_all();
		status = run_noted(s);
		fflush(stdout);
		_exit(status);
	}
	if (pid > 0 && waitpid(pid, &status, 0) == pid && WIFEXITED(status))
		return WEXITSTATUS(status);
	note_outcome(s);
	return fail(EXIT_REFUSED, "the process that changes %s failed: %s", s->name,
		    pid < 0 ? strerror(errno) : "it was killed");
}

static int run_step(struct job *j, const struct step *s)
{
	int status = s->prepare ? call(s->prepare, s) : EXIT_OK;

	status = status ?: lock_check(&j->lock);
	if (status != EXIT_OK)
		return status;
	status = note_intent(j, s);
	if (status != EXIT_OK) {
		note_outcome(s);
		return status;
	}
	/* The agents complete a change of the replica count, which can take hours. */
	return strcmp(s->kind, REPLICAS_KIND) ? run_detached(s) : run_noted(s);
}

/* A repeated change interrupts a running program again, so that one has to name what it lacks. */
static bool may_need(const struct step *failed, const struct step *s)
{
	return !strcmp(failed->kind, PROGRAM_KIND) && !strcmp(s->kind, PROGRAM_KIND) &&
	       !s->before &&
	       (!failed->before ||
		memmem(failed->after->data, failed->after->len, s->name, strlen(s->name)));
}

static bool is_pending(const struct step *s)
{
	return s->changes && s->run && s->type == STEP_NOTED && !s->done;
}

/* After a failure, only new programs are started. Return: true if one of these did start. */
static bool run_pass(struct job *j, int *status)
{
	const struct step *failed = NULL;
	bool again = false;

	for (struct step *s = j->plan.v; s < j->plan.v + j->plan.n; s++) {
		if (is_pending(s) && !failed) {
			*status = run_step(j, s);
			s->tried = true;
			s->done = *status == EXIT_OK;
			failed = s->done ? NULL : s;
		} else if (is_pending(s) && *status == EXIT_REFUSED && may_need(failed, s)) {
			if (!print_options.json)
				fprintf(stderr, "Starting %s first, which %s may need.\n", s->name,
					failed->name);
			s->done = run_step(j, s) == EXIT_OK;
			s->tried = true;
			again |= s->done;
		}
	}
	return again;
}

static int run_steps(struct job *j, int status)
{
	bool changed = false;

	for (bool again = status == EXIT_OK; again;)
		again = run_pass(j, &status);
	for (const struct step *s = j->plan.v; s < j->plan.v + j->plan.n; s++) {
		if (!is_pending(s))
			changed |= s->changes;
		else if (!s->tried && !print_options.json)
			fprintf(stderr, "Skipped: %s %s.\n", history_label(s->kind), s->name);
	}
	if (status != EXIT_OK && !print_options.json)
		fprintf(stderr, "%sCorrect the cause, and apply the file again.\n",
			changed ? "The other changes are in force. " : "");
	return status;
}

static int carry_out(struct job *j)
{
	const struct changes settings = plan_changes(&j->plan, SETTING_KIND);
	int status = stream_flush_stdout();

	if (status == EXIT_OK && j->prune && has_changes(&j->plan, true))
		status = confirm("This removes the entries that are marked with '-'.");
	for (const struct step *s = j->plan.v; s < j->plan.v + j->plan.n; s++) {
		if (s->changes && s->asks)
			status = status ?: confirm("The change of %s %s.", s->name, s->effect);
	}
	status = status ?: retry(try_store, j);
	if (status != EXIT_OK)
		return status;
	/* These come first, because a repeated command finds their entries unchanged. */
	for (const struct step *s = j->plan.v; s < j->plan.v + j->plan.n; s++) {
		if (s->changes && s->run && s->type == STEP_STORED)
			status = call(s->run, s) ?: status;
	}
	status = status ?: desired_await(j->version);
	status = status ?: users_finish_deletion(&j->deleted, j->version);
	if (status == EXIT_OK && settings.n)
		status = config_machines_warn(settings.v, settings.n);
	return run_steps(j, status);
}

static int apply(struct args *args)
{
	struct job j = { .prune = false };
	int status = begin(args, true, &j);

	if (status != EXIT_OK)
		return status;
	status = plan_make(j.file, j.prune, &j.plan) ?: take_lock(&j);
	if (status == EXIT_OK && !print_options.json)
		print_plan(&j.plan);
	if (status == EXIT_OK && has_changes(&j.plan, false))
		status = carry_out(&j);
	lock_release(&j.lock);
	for (const struct step *s = j.plan.v; s < j.plan.v + j.plan.n && status == EXIT_OK; s++) {
		if (s->await)
			status = call(s->await, s);
		if (status == EXIT_OK && s->vip && !j.nowait)
			status = call(vip_await_serving, s);
	}
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	if (print_options.json)
		print_plan(&j.plan);
	if (j.version)
		print_uint(PRINT_ANY, "version", "Applied as version %s.\n", j.version);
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
