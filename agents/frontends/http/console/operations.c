// SPDX-License-Identifier: GPL-2.0-or-later
/* The page of the operations. */
#include "console.h"

#include <inttypes.h>

#include <grid/operations/record.h>

static const char *class_of(uint32_t state)
{
	if (state == WIRE_OPERATION_STATE_DONE)
		return "good";
	return state == WIRE_OPERATION_STATE_FAILED ? "bad" : "warn";
}

/* Only administrators see a failure, which can quote the grid file. */
static void put_operation(FILE *f, const struct operation *op, bool admin)
{
	const struct wire_operation_item m = operation_item(op);

	fputs("<tr>", f);
	html_cell(f, "", "%" PRIu64, m.id);
	html_cell(f, "", "%.*s", BYTES_ARG(m.command));
	html_cell(f, class_of(m.state), "%s%s", wire_operation_state_name(m.state),
		  m.cancelling ? ", cancelling" : "");
	html_cell(f, "", "%s", html_time(m.submitted).text);
	html_cell(f, "", "%.*s", BYTES_ARG(m.person));
	html_link_cell(f, LINK_TO_MACHINE, m.machine);
	if (m.has_failure && admin)
		html_cell(f, "", "%.*s", BYTES_ARG(m.failure));
	else if (m.has_phase)
		html_cell(f, "", "%.*s", BYTES_ARG(m.phase));
	else if (m.has_version)
		html_cell(f, "", "version %" PRIu64, m.version);
	else
		html_cell(f, "", "%s", "");
	fputs("</tr>\n", f);
}

void console_operations(FILE *f, const struct status_view *v)
{
	static const char *const heads[] = { "Number", "Command", "State",	    "Submitted",
					     "By",     "Machine", "Step or result", nullptr };
	const char *note = "No operations are recorded.";
	struct operation op;

	html_table_begin(f, "operations", "Latest operations", heads);
	for (const struct desired_entry *e = v->desired->entries + v->desired->n;
	     e-- > v->desired->entries;) {
		if (strcmp(e->kind, OPERATION_KIND) != 0 || !operation_decode(e, &op))
			continue;
		put_operation(f, &op, v->admin);
		note = nullptr;
	}
	html_table_end(f, note);
}
