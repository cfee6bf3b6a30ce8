// SPDX-License-Identifier: GPL-2.0-or-later
/* node drain, undrain and retire. grid/machines decides, and the agents do the work. */
#include "members.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <uv.h>

#include <common/base/minmax.h>
#include <grid/desired/messages.h>
#include <grid/hub/backups.h>
#include <grid/machines/command.h>
#include <grid/users/retired.h>

#include "agent.h"
#include "cmd/text.h"
#include "desired.h"
#include "failure.h"
#include "machine_names.h"

#define SECOND_NS     1000000000ULL
#define DRAIN_WAIT_S  60
#define WAIT_MAX_S    (7 * 86400)
/* A machine that has just joined is ready to take over within this time. */
#define ADMISSION_S   10
/* Between two lines of progress in a log. */
#define PROGRESS_NS   (2 * SECOND_NS)
#define POLL_US	      500000
/* Updates that may lose against other commands after the waiting time. */
#define CONFLICTS_MAX 20

#define JOIN_AGAIN \
	"To use it again, stop its agents, move their data directories (/var/lib/xos*) away, run \"xosctl invite\" on a member, and paste that line on the machine"

static int status_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_status_item m;
	struct grid_view *g = ctx;

	if (type == WIRE_CTL_STATUS_ITEM && !wire_ctl_status_item_decode(msg, &m)) {
		g->view.replicas = m.replicas;
		g->insecure = m.insecure;
		text_of(m.machine, g->self, sizeof(g->self));
	}
	return 0;
}

/* Updates are conditional, so an old copy of the state needs no warning. */
int grid_view_get(struct grid_view *g)
{
	struct desired_response r = { .len = 0 };
	int status = EXIT_OK;

	grid_view_free(g);
	if (!g->view.replicas)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_status, status_item, g);
	status = status ?: AGENT_REQUEST(AGENT_XOSD, desired_read, desired_response_add, &r);
	if (status == EXIT_OK && desired_state_decode(bytes_of(r.data, r.len), &g->state))
		status = fail(EXIT_UNREACHABLE, "cannot decode the desired state from xosd");
	free(r.data);
	status = status ?: members_get(&g->members);
	g->view.select = machines_select;
	g->view.state = g->state;
	g->view.members = g->members.v;
	g->view.n = g->members.n;
	return status;
}

void grid_view_free(struct grid_view *g)
{
	members_free(&g->members);
	free(g->state);
	g->state = NULL;
}

/* A machine that has left the grid may still have an entry of @kind. */
static int view_of_machine(struct grid_view *g, const char *machine, const char *kind)
{
	int status = grid_view_get(g);
	const struct machine_match *found;

	if (status == EXIT_OK && !view_find(&g->view, machine) &&
	    !desired_find(g->state, kind, machine) && !view_unretired(&g->view, machine, &found))
		return fail(EXIT_REFUSED,
			    "the grid has no machine \"%s\"; see \"xosctl node show\"", machine);
	return status;
}

static void show_progress(const struct machine_command *c, bool log)
{
	static char shown[MACHINE_REASONS_MAX];
	static uint64_t shown_ns;

	/* The list is too long for a line that is overwritten. */
	if (print_options.json || !(log || isatty(STDERR_FILENO)) || !*c->why ||
	    !strcmp(shown, c->why) || uv_hrtime() - shown_ns < PROGRESS_NS)
		return;
	fprintf(stderr, "%s: %s\n", c->machine, c->why);
	memcpy(shown, c->why, sizeof(shown));
	shown_ns = uv_hrtime();
}

/* The agents cannot see the authority, so the grid does not know which machine has it. */
static void name_remaining_files(const struct grid_view *g, const char *machine)
{
	const struct wire_backup_result last = backups_result(g->state, machine);
	char path[WIRE_BACKUP_RESULT_PATH_LEN_MAX + 1];

	if (!g->insecure)
		fprintf(stderr,
			"Warning: if \"xosctl init\" ran on %s, /root/.xos/vo there may be the only copy of the certificate authority; copy it before you erase the machine.\n",
			machine);
	if (last.complete)
		fprintf(stderr,
			"Warning: the scheduled backups on %s were not moved; copy those that you need. The newest is %s.\n",
			machine, text_of(last.path, path, sizeof(path)));
}

static bool is_revoked(const struct grid_view *g, const char *machine)
{
	return retired_is_revoked(g->state, desired_find(g->state, DESIRED_RETIRE, machine));
}

/* Unless the retirement is still in force and the machine revoked, set @verdict to wait. */
static int revoke_retired(const struct grid_view *g, const char *machine,
			  enum machine_verdict *verdict)
{
	bool self = !strcmp(machine, g->self), conflict = false, timed_out = false;
	struct retired_update u;
	uint64_t version;
	int status;

	retired_update_make(g->state, desired_find(g->state, DESIRED_RETIRE, machine), &u);
	if (g->insecure || !u.n)
		return EXIT_OK;
	status = desired_try_write(u.changes, u.n, &version, &conflict, &timed_out);
	/* The update cuts this machine off. If it was lost instead, the members make it. */
	if (conflict || (timed_out && !self))
		*verdict = MACHINE_WAIT;
	else if (status == EXIT_OK && !self)
		status = desired_await(version);
	return status;
}

static int run(struct machine_command *c, bool retire, unsigned long wait_s,
	       enum machine_verdict *verdict)
{
	machine_step_fn *step = retire ? machine_retire_step : machine_drain_step;
	struct grid_view g = { .state = NULL };
	uint64_t start_ns = uv_hrtime(), version;
	int status = view_of_machine(&g, c->machine, retire ? DESIRED_RETIRE : DESIRED_DRAIN);
	uint32_t conflicts = 0;
	/* An update that timed out may still be stored, until a later one changes the guard. */
	bool in_doubt = false;

	for (; status == EXIT_OK; status = grid_view_get(&g)) {
		uint64_t limit_s = retire && !c->version ? min_u64(wait_s, ADMISSION_S) : wait_s;
		bool expired = uv_hrtime() - start_ns >= limit_s * SECOND_NS;
		bool conflict = false, timed_out = false, stored;

		/* A revoked machine no longer sees the grid. */
		if (retire && !strcmp(c->machine, g.self) && is_revoked(&g, c->machine))
			*verdict = MACHINE_DONE;
		else
			*verdict = step(c, &g.view, expired);
		if (retire && *verdict == MACHINE_DONE)
			status = revoke_retired(&g, c->machine, verdict);
		if (*verdict == MACHINE_WAIT) {
			show_progress(c, retire && c->version);
			usleep(POLL_US);
		} else if (*verdict == MACHINE_WRITE) {
			status = desired_try_write(c->changes, c->n, &version,
						   conflicts < CONFLICTS_MAX ? &conflict : NULL,
						   expired || c->changes->remove ? NULL :
										   &timed_out);
			conflicts += conflict && expired;
			stored = status == EXIT_OK && !conflict && !timed_out;
			in_doubt = !stored && (in_doubt || timed_out);
			*verdict = stored ? machine_command_stored(c, version) : MACHINE_WAIT;
		}
		if (status != EXIT_OK || *verdict != MACHINE_WAIT)
			break;
	}
	if (in_doubt && *verdict == MACHINE_REFUSED)
		status = fail(EXIT_TIMEOUT,
			      "%s is not safe to stop: %s. An update timed out and may be in "
			      "force; see \"xosctl status\"",
			      c->machine, c->why);
	if (retire && *verdict == MACHINE_DONE)
		name_remaining_files(&g, c->machine);
	grid_view_free(&g);
	return status;
}

/* MACHINE [ wait SECONDS ] [ @flag ] */
static int parse(struct args *args, struct machine_command *c, unsigned long *wait_s,
		 const char *flag, bool *flagged)
{
	c->machine = args_next(args);
	if (!c->machine)
		return fail(EXIT_SYNTAX, "the machine's name is missing");
	*flagged = args_match(args, flag);
	if (args_match(args, "wait") && args_uint(args, "wait", WAIT_MAX_S, wait_s))
		return EXIT_SYNTAX;
	*flagged = *flagged || args_match(args, flag);
	return args_end(args);
}

static int print_result(const char *key, const char *fmt, const char *machine, bool safe)
{
	print_open_object(NULL);
	print_string(PRINT_ANY, key, fmt, machine);
	if (safe)
		print_bool(PRINT_JSON, "safe", NULL, true);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

int node_drain(struct args *args)
{
	struct machine_command c = { .machine = NULL };
	enum machine_verdict verdict = MACHINE_WAIT;
	unsigned long wait_s = DRAIN_WAIT_S;
	int status = parse(args, &c, &wait_s, "force", &c.force) ?:
								   run(&c, false, wait_s, &verdict);

	if (status != EXIT_OK)
		return status;
	if (verdict == MACHINE_REFUSED)
		return fail(
			EXIT_REFUSED,
			"%s is not safe to stop: %s. The drain is not in force: try again later, "
			"or add \"force\" to accept an outage",
			c.machine, c.why);
	if (verdict == MACHINE_UNFINISHED)
		return fail(
			EXIT_REFUSED,
			"%s is not safe to stop: %s. It stays drained: repeat the command to wait "
			"longer, or run \"xosctl node undrain %s\"",
			c.machine, c.why, c.machine);
	return print_result("drained", "%s is drained and safe to stop", c.machine, true);
}

static int unmark(const char *kind, const char *machine)
{
	const struct desired_change c = { .kind = kind, .name = machine, .remove = true };
	uint64_t version;

	return desired_write(&c, 1, &version) ?: desired_await(version);
}

int node_undrain(struct args *args)
{
	const char *machine = args_next(args);
	struct grid_view g = { .state = NULL };
	int status;

	if (!machine)
		return fail(EXIT_SYNTAX, "the machine's name is missing");
	status = args_end(args) ?: view_of_machine(&g, machine, DESIRED_DRAIN);
	if (status == EXIT_OK && view_find(&g.view, machine) && machine_retiring(g.state, machine))
		status = fail(EXIT_REFUSED,
			      "%s is being retired; run \"xosctl node retire %s cancel\" first",
			      machine, machine);
	grid_view_free(&g);
	status = status ?: unmark(DESIRED_DRAIN, machine);
	return status ?: print_result("undrained", "%s is in service", machine, false);
}

static int cancel_retirement(const char *machine)
{
	struct grid_view g = { .state = NULL };
	int status = view_of_machine(&g, machine, DESIRED_RETIRE);
	const char *result;
	bool member;

	if (status == EXIT_OK && !view_find(&g.view, machine) && is_revoked(&g, machine))
		status = fail(EXIT_REFUSED, "%s is retired and revoked. " JOIN_AGAIN, machine);
	else if (status == EXIT_OK && !strcmp(machine, g.self) && !g.insecure &&
		 machine_retiring(g.state, machine) && desired_store_is_down())
		status = fail(EXIT_REFUSED,
			      "%s cannot reach the grid, which revokes a machine when its "
			      "retirement is complete. " JOIN_AGAIN,
			      machine);
	status = status ?: unmark(DESIRED_RETIRE, machine) ?: grid_view_get(&g);
	member = status == EXIT_OK && view_find(&g.view, machine);
	grid_view_free(&g);
	if (status != EXIT_OK)
		return status;
	if (member)
		result = "%s stays in the grid";
	else if (!strcmp(machine, g.self))
		result = "%s is outside the ring; if it is to store keys, restart its xosd";
	else
		result =
			"%s is outside the ring; if it is to store keys, repeat this command there and restart its xosd";
	return print_result("cancelled", result, machine, false);
}

void retirements_show(void)
{
	const struct desired_state *state = print_options.json ? NULL : desired_peek(false);
	struct grid_view g = { .state = NULL };

	failure_options.quiet = true;
	if (state && desired_next(state, DESIRED_RETIRE, NULL) && !grid_view_get(&g)) {
		desired_for_each(e, g.state, DESIRED_RETIRE) {
			struct machine_command c = { .machine = e->name, .version = e->version };

			if (!view_find(&g.view, e->name))
				continue;
			machine_retire_step(&c, &g.view, true);
			print_break();
			print_color_string(PRINT_TEXT, COLOR_WARN, NULL, "retiring %s", e->name);
			print_text(" (%s); to cancel: xosctl node retire %s cancel", c.why,
				   e->name);
		}
	}
	failure_options.quiet = false;
	grid_view_free(&g);
}

int node_retire(struct args *args)
{
	struct machine_command c = { .machine = NULL };
	enum machine_verdict verdict = MACHINE_WAIT;
	unsigned long wait_s = WAIT_MAX_S;
	bool cancel = false;
	int status = parse(args, &c, &wait_s, "cancel", &cancel);

	if (status == EXIT_OK && cancel)
		return cancel_retirement(c.machine);
	status = status ?: run(&c, true, wait_s, &verdict);
	if (status != EXIT_OK)
		return status;
	if (verdict == MACHINE_REFUSED)
		return fail(EXIT_REFUSED, "cannot retire %s: %s", c.machine, c.why);
	if (verdict == MACHINE_UNFINISHED)
		return fail(EXIT_TIMEOUT,
			    "%s is not retired yet: %s. The grid continues: repeat the command to "
			    "wait, or run \"xosctl node retire %s cancel\"",
			    c.machine, c.why, c.machine);
	return print_result(
		"retired",
		"%s is retired; its agents may be disabled and their data directories removed",
		c.machine, true);
}
