// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <common/wire/generated/control.h>
#include <grid/desired/kinds.h>
#include <grid/roster/tolerance.h>

#include "admin/members.h"
#include "agent.h"
#include "config/replicas.h"
#include "machine_names.h"
#include "operation.h"
#include "print_json.h"
#include "problems.h"
#include "space.h"
#include "text.h"

static void show_tolerance(const struct wire_ctl_tolerance *t)
{
	char text[TOLERANCE_TEXT_MAX];

	print_break();
	print_text("the grid survives %s", tolerance_text(t, text));
}

static void show_level(const struct wire_ctl_status_item *m)
{
	const char *lead = m->feature_level < m->feature_level_supported ? ", held back by " :
									   ", not supported by ";
	struct wire_ctl_level_holder h;
	char text[CLIENT_TEXT_MAX];
	size_t pos = 0;

	print_break();
	print_uint(PRINT_TEXT, NULL, "feature level %s", m->feature_level);
	print_uint(PRINT_TEXT, NULL, " of %s", m->feature_level_supported);
	for (; wire_ctl_level_holder_list_next(&m->level_holder, &pos, &h); lead = ", ") {
		print_text("%s", lead);
		print_string(PRINT_TEXT, NULL, "%s", text_of(h.machine, text, sizeof(text)));
		if (!h.machine.len)
			print_addr(PRINT_TEXT, NULL, "%s", &h.addr);
		print_text("%s", h.down ? " (down)" : "");
	}
	if (m->level_holders > m->level_holder.n)
		print_text(" and %u more", m->level_holders - m->level_holder.n);
}

static void show_node(const struct wire_ctl_status_item *m)
{
	enum print_color color = COLOR_WARN;
	char text[CLIENT_TEXT_MAX];

	print_string(PRINT_TEXT, NULL, "%s ", text_of(m->program, text, sizeof(text)));
	print_string(PRINT_TEXT, NULL, "%s", text_of(m->version, text, sizeof(text)));
	print_string(PRINT_TEXT, NULL, "  grid %s", text_of(m->grid, text, sizeof(text)));
	text_of(m->state, text, sizeof(text));
	if (!strcmp(text, "serving"))
		color = COLOR_GOOD;
	print_color_string(PRINT_TEXT, color, NULL, "  %s", text);
	print_break();
	print_string(PRINT_TEXT, NULL, "machine %s", text_of(m->machine, text, sizeof(text)));
	print_id(PRINT_TEXT, NULL, "  id %s", &m->id);
	print_addr(PRINT_TEXT, NULL, "  addr %s", &m->addr);
	print_break();
	print_uint(PRINT_TEXT, NULL, "nodes %s", m->nodes_up);
	print_uint(PRINT_TEXT, NULL, "/%s up", m->nodes_known);
	print_uint(PRINT_TEXT, NULL, "  class %s", m->class);
	print_uint(PRINT_TEXT, NULL, " of %s", m->replicas);
	print_uint(PRINT_TEXT, NULL, "  items %s", m->items);
	print_string(PRINT_TEXT, NULL, "  lookup by %s", m->kernel_lookup ? "kernel" : "agent");
	if (m->insecure) {
		print_break();
		print_color_string(
			PRINT_TEXT, COLOR_BAD, NULL, "%s",
			"INSECURE: anyone who has the group key is a member of this grid");
		print_break();
	}
	print_uint(PRINT_TEXT, NULL, m->insecure ? "up %s s" : "  up %s s", m->uptime_ms / 1000);
	if (m->has_survives)
		show_tolerance(&m->survives);
	space_show_grid(m);
	if (m->has_feature_level)
		show_level(m);
}

static void show_drain(const struct wire_ctl_status_item *m)
{
	const struct desired_state *state = print_options.json ? NULL : desired_peek(false);
	char name[CLIENT_TEXT_MAX];

	if (!state || !desired_find(state, DESIRED_DRAIN, text_of(m->machine, name, sizeof(name))))
		return;
	print_break();
	print_text("this machine is drained; to end that: xosctl node undrain %s", name);
}

static int status_item(void *ctx, uint16_t type, struct bytes msg)
{
	void *copy = memcpy(LARGE_STATIC(WIRE_CTL_MESSAGE_MAX), msg.data, msg.len);

	return wire_ctl_status_item_decode(bytes_of(copy, msg.len), ctx) ? -EPROTO : 0;
}

int counter_item(void *ctx, uint16_t type, struct bytes msg)
{
	char name[CLIENT_TEXT_MAX], fmt[CLIENT_TEXT_MAX + 8];
	struct wire_ctl_counter m;

	if (type != WIRE_CTL_COUNTER || wire_ctl_counter_decode(msg, &m))
		return -EPROTO;
	text_of(m.name, name, sizeof(name));
	if (!m.value && print_options.statistics < 2 && !print_options.json)
		return 0;
	snprintf(fmt, sizeof(fmt), "%-32s %%s", name);
	print_break();
	print_uint(PRINT_ANY, name, fmt, m.value);
	return 0;
}

static int show(struct args *args)
{
	int status = args_end(args);
	struct wire_ctl_status_item m = { 0 };
	bool shown;

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_status, status_item, &m);
	/* Problems are printed first but requested second: the status request brings them up to date. */
	shown = problems_show(status == EXIT_OK, m.nodes_known > 1);
	if (status == EXIT_OK) {
		if (shown)
			print_text("%s", print_options.oneline ? "\\" : "\n");
		shown = true;
		if (print_json())
			status_json_node(print_json(), &m);
		show_node(&m);
		replicas_show_pending();
		show_drain(&m);
		retirements_show();
		operations_show_pending();
	}
	if (status == EXIT_OK && print_options.statistics) {
		print_open_object("counters");
		status = AGENT_REQUEST(AGENT_XOSD, ctl_counters, counter_item, NULL);
		print_close_object();
	}
	print_close_object();
	if (shown)
		print_nl();
	return status;
}

static const struct command commands[] = {
	{ "show", "", "show problems and the node's state; -s adds non-zero counters, -s -s all",
	  show },
	{ 0 },
};

const struct object object_status = {
	.name = "status",
	.help = "problems and the state of this node",
	.commands = commands,
};
