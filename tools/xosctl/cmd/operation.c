// SPDX-License-Identifier: GPL-2.0-or-later
#include "operation.h"

#include <errno.h>
#include <limits.h>
#include <time.h>

#include <common/env/level.h>

#include "agent.h"
#include "cmd.h"
#include "scratch.h"

constexpr unsigned int PENDING_WAIT_MS = 2000;

static int operation_list_add(void *ctx, uint16_t type, struct bytes msg)
{
	struct operation_list *list = ctx;

	return wire_operation_item_decode(scratch_copy(msg), SCRATCH_PUSH(list)) ? -EPROTO : 0;
}

int operations_get(struct operation_list *out)
{
	struct client *c;
	int status = agent_open(AGENT_XOSD, &c);

	*out = (struct operation_list){};
	if (status != EXIT_OK || agent_level(AGENT_XOSD) < FEATURE_LEVEL_0_5)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, operation_show, operation_list_add, out);
}

static enum print_color color_of(uint32_t state)
{
	if (state == WIRE_OPERATION_STATE_DONE)
		return COLOR_GOOD;
	return state == WIRE_OPERATION_STATE_FAILED ? COLOR_BAD : COLOR_WARN;
}

static void print_operation(const struct wire_operation_item *m)
{
	const time_t when = (time_t)m->submitted;
	char date[64] = "";
	struct tm tm;

	if (localtime_r(&when, &tm))
		strftime(date, sizeof(date), "%F %T %Z", &tm);
	print_open_object(NULL);
	print_uint(PRINT_ANY, "id", "operation %s", m->id);
	print_uint(PRINT_JSON, "submitted", NULL, m->submitted);
	print_text("  %s", date);
	print_bytes(PRINT_ANY, "person", "  %s", m->person);
	print_bytes(PRINT_ANY, "machine", " on %s", m->machine);
	print_bytes(PRINT_ANY, "command", ": %s", m->command);
	print_color_string(PRINT_ANY, color_of(m->state), "state", "  %s",
			   wire_operation_state_name(m->state));
	print_bool(PRINT_JSON, "cancelling", NULL, m->cancelling);
	if (m->cancelling)
		print_text(", cancelling");
	if (m->has_phase)
		print_bytes(PRINT_ANY, "phase", " (%s)", m->phase);
	if (m->has_ended)
		print_uint(PRINT_JSON, "ended", NULL, m->ended);
	if (m->has_version)
		print_uint(PRINT_ANY, "version", "  version %s", m->version);
	if (m->has_failure) {
		print_break();
		print_bytes(PRINT_ANY, "failure", "%s", m->failure);
	}
	print_close_object();
}

void operations_show_pending(void)
{
	const struct agent_probe before = agent_probe_begin(PENDING_WAIT_MS);
	struct operation_list all;
	bool any = false;

	operations_get(&all);
	agent_probe_end(before);
	for (uint32_t i = 0; i < all.n; i++) {
		if (all.v[i].has_ended)
			continue;
		if (!any)
			print_open_array("operations");
		any = true;
		print_break();
		print_operation(&all.v[i]);
	}
	if (any)
		print_close_array();
}

static int print_list(const struct operation_list *list)
{
	if (!list->n)
		print_text("No operations are recorded.\n");
	print_open_array(NULL);
	for (uint32_t i = 0; i < list->n; i++) {
		print_operation(&list->v[i]);
		print_nl();
	}
	print_close_array();
	return EXIT_OK;
}

static int take_id(struct args *args, unsigned long *id)
{
	return args_positive(args, "operation", LONG_MAX, id) ?: args_end(args);
}

static int show(struct args *args)
{
	struct operation_list list = {};
	unsigned long id;

	if (!args->argc)
		return operations_get(&list) ?: print_list(&list);
	return take_id(args, &id) ?:
		       AGENT_REQUEST(AGENT_XOSD, operation_show, operation_list_add, &list, .id = id, .has_id = true) ?:
		       print_list(&list);
}

static int cancel(struct args *args)
{
	struct operation_list list = {};
	unsigned long id;

	return take_id(args, &id) ?:
		       AGENT_REQUEST(AGENT_XOSD, operation_cancel, operation_list_add, &list, .id = id) ?:
		       print_list(&list);
}

static const struct command commands[] = {
	{ "show", "[ N ]", "the latest operations, or one of them", show },
	{ "cancel", "N", "begin no further step of it; a restore is undone", cancel },
	{ 0 },
};

const struct object object_operation = {
	.name = "operation",
	.help = "changes that the grid carries out step by step",
	.commands = commands,
	.exact = true,
};
