// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * backup run: make this machine's scheduled backup, and record the result in the grid. Each chosen
 * machine has its own directory and its own result, so machines need not agree on the choice.
 */
#include "scheduled.h"

#include <grp.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include <common/base/minmax.h>

#include "agent.h"
#include "cmd/text.h"
#include "desired.h"

/* Root acts as xosd's user, like the timer, which could otherwise not delete the files later. */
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
	if (geteuid() != agent.uid &&
	    (setgroups(0, NULL) || setgid(agent.gid) || setuid(agent.uid)))
		return fail(EXIT_REFUSED, "only root and the agent's own user may do this");
	return EXIT_OK;
}

/* Intervals are counted from 1970, so the time of day does not drift. */
static bool is_due(const struct wire_backup_schedule *s, const struct wire_backup_result *last)
{
	uint64_t now = (uint64_t)time(NULL);

	if (last->ended < s->since)
		return true;
	if (last->error.len)
		return now - last->ended >= min_u64(s->every_s, BACKUP_RETRY_S);
	return now / s->every_s != last->complete / s->every_s;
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

static int make_backup(const struct desired_state *state, const struct wire_backup_schedule *s,
		       const char *machine)
{
	struct wire_backup_result result = backups_result(state, machine);
	uint64_t began = (uint64_t)time(NULL);
	struct backup_set set = { .lock = -1 };
	int status;

	snprintf(set.parent, sizeof(set.parent), "%.*s/%s", (int)s->directory.len,
		 s->directory.data, machine);
	if (!backup_set_begin(&set))
		return fail(EXIT_REFUSED, "another backup is being written to %s", set.parent);
	backup_set_add(&set, NULL);
	desired_for_each(e, state, "vnode")
		backup_set_add(&set, e->name);
	backup_set_end(&set, began, s->keep);
	result.ended = (uint64_t)time(NULL);
	result.error = bytes_str(set.error);
	if (!*set.error) {
		result.complete = began;
		result.path = bytes_str(set.path);
	}
	status = record(machine, &result);
	if (*set.error)
		return fail(EXIT_REFUSED, "the backup is incomplete: %s", set.error);
	print_open_object(NULL);
	print_string(PRINT_ANY, "path", "%s is written and verified", set.path);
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
			return make_backup(state, s, machine);
	}
	return status;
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
	status = args_end(args) ?: become_agent_user() ?: desired_read(&state);
	if (status == EXIT_OK && backups_schedule(state, &s))
		status = (now ? make_backup : make_if_due)(state, &s, desired_local_machine());
	else if (status == EXIT_OK && now)
		status = fail(EXIT_REFUSED, "no backups are scheduled; see \"xosctl backup help\"");
	free(state);
	return status;
}
