// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * backup run: make this machine's scheduled backup, and record the result in the grid. Each chosen
 * machine has its own directory and its own result, so machines need not agree on the choice.
 */
#include "scheduled.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <grid/hub/backup_status.h>

#include "agent.h"
#include "authority.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "desired.h"
#include "failure.h"
#include "scratch.h"

void backup_reset_environment(uid_t uid)
{
	const struct passwd *account = getpwuid(uid);
	const char *path = getenv("PATH"), *temp = getenv("TMPDIR");

	/* This does not free the strings. */
	clearenv();
	setenv("HOME", account ? account->pw_dir : "/", 1);
	if (path)
		setenv("PATH", path, 1);
	if (temp)
		setenv("TMPDIR", temp, 1);
}

/* Root acts as xosd's user, like the worker, which could otherwise not delete the files later. */
static int become_agent_user(void)
{
	struct ucred agent;
	socklen_t len = sizeof(agent);
	struct client *c;
	int status = agent_open(AGENT_XOSD, &c);

	if (status != EXIT_OK)
		return status;
	if (getsockopt(c->fd, SOL_SOCKET, SO_PEERCRED, &agent, &len))
		return fail(EXIT_UNREACHABLE, "cannot identify xosd: %s", strerror(errno));
	if (geteuid() == agent.uid)
		return EXIT_OK;
	backup_reset_environment(agent.uid);
	if (setgroups(0, NULL) || setgid(agent.gid) || setuid(agent.uid))
		return fail(EXIT_REFUSED, "only root and the agent's own user may do this");
	return EXIT_OK;
}

/* Each machine keeps the time at which it was first recorded. If the query fails, the list stays. */
static struct wire_backup_chosen_list find_chosen(const struct desired_state *state,
						  const struct wire_backup_schedule *s)
{
	struct backup_machines *found = scratch_alloc(sizeof(*found));
	struct wire_backup_chosen *v = scratch_alloc(BACKUP_COPIES_MAX * sizeof(*v));
	const struct wire_backup_chosen_list recorded = backup_chosen(state);
	uint64_t now = (uint64_t)time(NULL);
	int status;

	failure_options.quiet = true;
	status = backup_machines_find(s, found);
	failure_options.quiet = false;
	if (status != EXIT_OK)
		return recorded;
	for (uint32_t i = 0; i < found->n; i++) {
		v[i].machine = bytes_str(found->names[i]);
		v[i].since = backup_chosen_since(&recorded, v[i].machine);
		if (!v[i].since || v[i].since > now)
			v[i].since = now;
	}
	return (struct wire_backup_chosen_list){ .v = v, .n = found->n };
}

static bool same_machines(const struct wire_backup_chosen_list *a,
			  const struct wire_backup_chosen_list *b)
{
	struct wire_backup_chosen m;

	for (size_t pos = 0; wire_backup_chosen_list_next(a, &pos, &m);) {
		if (!backup_chosen_since(b, m.machine))
			return false;
	}
	return a->n == b->n;
}

/* With @unless_changed, the result of a run that has ended since @state was read stays. */
static int record(const struct desired_state *state, struct wire_backup_result r,
		  bool unless_changed)
{
	const char *machine = desired_local_machine();
	const struct desired_entry *e = desired_find(state, BACKUP_RESULT_KIND, machine);
	struct desired_change c = { .kind = BACKUP_RESULT_KIND,
				    .name = machine,
				    .touch = true,
				    .conditional = unless_changed,
				    .expected = e ? e->version : 0 };
	struct buf b = scratch_buf(2UL * PATH_MAX);
	bool conflict;

	r.has_retained = r.has_pruned = r.has_uploaded = r.has_uploads_due = true;
	r.has_upload_ended = r.has_upload_error = true;
	if (wire_set_encode(&wire_backup_result_set, &r, &b))
		return fail(EXIT_REFUSED, "cannot encode the result of the backup");
	c.value = buf_bytes(&b);
	return desired_try_write(&c, 1, NULL, unless_changed ? &conflict : NULL, NULL);
}

/* The grid continues without a revoked machine, whose stale data would pass for the latest backup. */
static void refuse_revoked(void *ctx, const struct problem *p)
{
	const char *text = scratch_text(p->text);
	int *status = ctx;

	if (!*status && p->critical && bytes_eq(p->name, bytes_str("certificate")) &&
	    bytes_has_prefix(p->text, bytes_str("node ")) && strstr(text, " is revoked"))
		*status = fail(EXIT_REFUSED, "no scheduled backup is made here: %s", text);
}

/* RUN_UPKEEP makes no new backup. */
enum run_kind { RUN_NOW, RUN_DUE, RUN_UPKEEP };

static int report(const struct backup_run *run, enum run_kind kind)
{
	if (*run->error)
		return fail(EXIT_REFUSED, "%s: %s",
			    kind == RUN_UPKEEP ? "cannot maintain the backups" :
						 "the backup is incomplete",
			    run->error);
	if (*run->upload_error)
		return fail(EXIT_REFUSED, "the backup is written, but not copied off the grid: %s",
			    run->upload_error);
	if (kind == RUN_UPKEEP)
		return EXIT_OK;
	if (run->schedule->recipients.len)
		authority_check_sealed();
	else
		backup_warn_unencrypted();
	print_open_object(NULL);
	print_string(PRINT_ANY, "path", "%s is written and verified",
		     scratch_text(run->result.path));
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static int perform(const struct desired_state *state, struct backup_run *run, enum run_kind kind)
{
	const struct wire_backup_schedule *s = run->schedule;
	struct wire_backup_result *r = &run->result;
	int status = EXIT_OK;

	if (kind != RUN_UPKEEP)
		problems_visit(true, refuse_revoked, &status);
	if (status != EXIT_OK)
		return status;
	/* The worker and a "backup run due" from cron may find the same work. */
	if (!backup_sets_open(run))
		return kind != RUN_NOW ? EXIT_OK :
					 fail(EXIT_REFUSED, "another backup is being written to %s",
					      run->parent);
	if (kind == RUN_UPKEEP) {
		backup_sets_shrink(run);
	} else {
		backup_sets_add(run, state, kind == RUN_DUE);
		r->ended = (uint64_t)time(NULL);
		r->error = bytes_str(run->error);
	}
	r->chosen = find_chosen(state, s);
	if (kind == RUN_UPKEEP ? backup_upload_is_due(s, r, (uint64_t)time(NULL)) : s->upload.len) {
		/* An upload can take hours. It matters most when the grid cannot record anything. */
		if (kind != RUN_UPKEEP && r->uploads_due)
			record(state, *r, false);
		backup_sets_upload(run);
	}
	status = record(state, *r, false);
	if (run->lock >= 0)
		close(run->lock);
	return report(run, kind) ?: status;
}

static int run_if_due(const struct desired_state *state, struct backup_run *run)
{
	const struct wire_backup_chosen_list recorded = backup_chosen(state);
	const struct bytes machine = bytes_str(desired_local_machine());
	const struct wire_backup_schedule *s = run->schedule;
	struct wire_backup_result *r = &run->result;
	uint64_t now = (uint64_t)time(NULL);
	bool due = backup_is_due(s, r, now);

	/* The recorded machines keep the list current, also between their backups. */
	r->chosen = due || backup_chosen_since(&recorded, machine) ? find_chosen(state, s) :
								     recorded;
	if (due && backup_chosen_since(&r->chosen, machine))
		return perform(state, run, RUN_DUE);
	if (backup_upload_is_due(s, r, now) || backup_sets_must_shrink(run))
		return perform(state, run, RUN_UPKEEP);
	if (r->chosen.n && backup_chosen_since(&recorded, machine) &&
	    !same_machines(&recorded, &r->chosen))
		return record(state, *r, true);
	return EXIT_OK;
}

static int run_schedule(const struct desired_state *state, const struct wire_backup_schedule *s,
			bool now)
{
	const char *machine = desired_local_machine();
	struct backup_run run = { .schedule = s,
				  .parent = stored_parent(s, machine),
				  .result = backups_result(state, machine) };

	return now ? perform(state, &run, RUN_NOW) : run_if_due(state, &run);
}

int backup_check_restored(const struct desired_state *s)
{
	const struct desired_entry *e = backups_pending_restore(s);

	if (!e)
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"%s has not finished restoring the backup; wait with \"xosctl init resume\" there, "
		"or run \"xosctl init abandon\" if that machine is lost",
		e->name);
}

int backup_run_here(bool now)
{
	struct desired_state *state = NULL;
	struct wire_backup_schedule s;
	int status = desired_read(&state);

	/* This is no failed attempt, which would delay the first backup after the restore. */
	if (state && backups_pending_restore(state))
		status = now ? backup_check_restored(state) : EXIT_OK;
	else if (status == EXIT_OK && backups_schedule(state, &s))
		status = run_schedule(state, &s, now);
	else if (status == EXIT_OK && now)
		status = fail(EXIT_REFUSED, "no backups are scheduled; see \"xosctl backup help\"");
	free(state);
	return status;
}

int backup_run(struct args *args)
{
	bool now = args_match(args, "now");
	int status;

	if (!now && !args_match(args, "due"))
		return fail(EXIT_SYNTAX, "'now' or 'due' is expected");
	if (xosctl.batch)
		return fail(EXIT_SYNTAX,
			    "'backup run' changes the user and cannot be part of a batch");
	status = args_end(args);
	/* Only root can read the authority. A backup without it is better than none. */
	if (status == EXIT_OK && now)
		authority_seal(NULL);
	return status ?: become_agent_user() ?: backup_run_here(now);
}
