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

#include <common/base/minmax.h>

#include "agent.h"
#include "authority.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "desired.h"
#include "scratch.h"

/* The upload command must neither see nor depend on the credentials in root's environment. */
static void reset_environment(const char *home)
{
	const char *path = getenv("PATH"), *temp = getenv("TMPDIR");

	/* This does not free the strings. */
	clearenv();
	setenv("HOME", home, 1);
	if (path)
		setenv("PATH", path, 1);
	if (temp)
		setenv("TMPDIR", temp, 1);
}

/* Root acts as xosd's user, like the timer, which could otherwise not delete the files later. */
static int become_agent_user(void)
{
	const struct passwd *account;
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
	account = getpwuid(agent.uid);
	reset_environment(account ? account->pw_dir : "/");
	if (setgroups(0, NULL) || setgid(agent.gid) || setuid(agent.uid))
		return fail(EXIT_REFUSED, "only root and the agent's own user may do this");
	return EXIT_OK;
}

/* Intervals are counted from 1970, so the time of day does not drift. */
static bool interval_has_backup(const struct wire_backup_schedule *s,
				const struct wire_backup_result *last)
{
	return (uint64_t)time(NULL) / s->every_s == last->complete / s->every_s;
}

static bool upload_failed(const struct wire_backup_result *r)
{
	return bytes_has_prefix(r->error, bytes_str(SET_UPLOAD_FAILED));
}

static bool is_due(const struct wire_backup_schedule *s, const struct wire_backup_result *last)
{
	if (last->ended < s->since)
		return true;
	if (last->error.len)
		return (uint64_t)time(NULL) - last->ended >= min_u64(s->every_s, BACKUP_RETRY_S);
	return !interval_has_backup(s, last) || last->complete < s->since;
}

static int record(const char *machine, const struct wire_backup_result *r)
{
	uint8_t mem[2 * PATH_MAX];
	struct buf b = buf_of(mem, sizeof(mem));
	struct desired_change c = { .kind = BACKUP_RESULT_KIND, .name = machine };

	if (wire_set_encode(&wire_backup_result_set, r, &b))
		return fail(EXIT_REFUSED, "cannot encode the result of the backup");
	c.value = buf_bytes(&b);
	return desired_write(&c, 1, NULL);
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

/* The timer deletes old backups once in an interval, however often the schedule changes. */
static int make_backup(const struct desired_state *state, const struct wire_backup_schedule *s,
		       const char *machine, bool timer)
{
	struct wire_backup_result result = backups_result(state, machine);
	bool repeated = timer && interval_has_backup(s, &result);
	bool only_upload = repeated && upload_failed(&result) && result.complete >= s->since;
	struct backup_set set = { .schedule = s, .lock = -1 };
	uint64_t began = (uint64_t)time(NULL);
	char path[PATH_MAX];
	int status = EXIT_OK;

	problems_visit(true, refuse_revoked, &status);
	if (status != EXIT_OK)
		return status;
	snprintf(set.parent, sizeof(set.parent), "%.*s/%s", (int)s->directory.len,
		 s->directory.data, machine);
	if (!backup_set_begin(&set))
		return fail(EXIT_REFUSED, "another backup is being written to %s", set.parent);
	if (!only_upload) {
		backup_set_add(&set, NULL);
		desired_for_each(e, state, "vnode")
			backup_set_add(&set, e->name);
	}
	backup_set_end(&set, began);
	if (!*set.error && !only_upload) {
		result.complete = began;
		result.path = bytes_str(set.path);
	}
	if (!*set.error && !repeated)
		retention_apply(&set, began);
	backup_set_upload(&set);
	result.ended = (uint64_t)time(NULL);
	result.error = bytes_str(set.error);
	status = record(machine, &result);
	if (set.lock >= 0)
		close(set.lock);
	if (*set.error)
		return fail(EXIT_REFUSED, "the backup is %s: %s",
			    upload_failed(&result) ? "written, but not copied off the grid" :
						     "incomplete",
			    set.error);
	if (s->recipients.len)
		authority_check_sealed();
	else
		backup_warn_unencrypted();
	print_open_object(NULL);
	print_string(PRINT_ANY, "path", "%s is written and verified",
		     text_of(result.path, path, sizeof(path)));
	print_close_object();
	print_nl();
	return status;
}

static int make_if_due(const struct desired_state *state, const struct wire_backup_schedule *s,
		       const char *machine)
{
	const struct wire_backup_result last = backups_result(state, machine);
	struct backup_machines chosen = { .n = 0 };
	int status = is_due(s, &last) ? backup_machines_find(s, &chosen) : EXIT_OK;

	for (uint32_t i = 0; i < chosen.n; i++) {
		if (!strcmp(chosen.names[i], machine))
			return make_backup(state, s, machine, true);
	}
	return status;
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

int backup_run(struct args *args)
{
	bool now = args_match(args, "now");
	struct desired_state *state = NULL;
	struct wire_backup_schedule s;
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
	status = status ?: become_agent_user() ?: desired_read(&state);
	/* This is no failed attempt, which would delay the first backup after the restore. */
	if (state && backups_pending_restore(state))
		status = now ? backup_check_restored(state) : EXIT_OK;
	else if (status == EXIT_OK && backups_schedule(state, &s))
		status = now ? make_backup(state, &s, desired_local_machine(), false) :
			       make_if_due(state, &s, desired_local_machine());
	else if (status == EXIT_OK && now)
		status = fail(EXIT_REFUSED, "no backups are scheduled; see \"xosctl backup help\"");
	free(state);
	return status;
}
