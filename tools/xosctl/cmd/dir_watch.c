// SPDX-License-Identifier: GPL-2.0-or-later
/* xosctl dir watch: print the events that the agent sends. */
#include "dir_watch.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>

#include "agent.h"
#include "select_where.h"
#include "text.h"

static void print_event(const struct wire_dctl_item *m)
{
	print_open_object(NULL);
	print_bytes(PRINT_ANY, "event", "%-8s", m->event);
	if (m->has_position)
		print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "position", "%s  ",
			   m->position);
	dir_print_record(m);
	print_close_object();
	print_nl();
	print_flush_line();
}

static void warn(struct bytes lines)
{
	char text[CLIENT_TEXT_MAX];

	for (size_t start = 0, end = 0; end < lines.len; end++) {
		if (lines.data[end] != '\n')
			continue;
		text_of(bytes_of(lines.data + start, end - start), text, sizeof(text));
		(void)fprintf(stderr, "Warning: %s\n", text);
		start = end + 1;
	}
}

/* Programs written for the first release expect records only, so this event needs -d. */
static void print_synced(const struct wire_dctl_progress *m)
{
	if (!print_options.details) {
		warn(m->warnings);
		return;
	}
	print_open_object(NULL);
	print_string(PRINT_ANY, "event", "%-8s", "synced");
	if (m->has_position)
		print_uint(PRINT_ANY, "position", "%s", m->position);
	select_warn(m->warnings);
	print_close_object();
	print_nl();
	print_flush_line();
}

static int take_event(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_dctl_progress progress;
	struct wire_dctl_item item;

	if (type == WIRE_DCTL_ITEM && !wire_dctl_item_decode(msg, &item))
		print_event(&item);
	else if (type != WIRE_DCTL_PROGRESS || wire_dctl_progress_decode(msg, &progress))
		return -EPROTO;
	else if (progress.synced)
		print_synced(&progress);
	return 0;
}

int dir_watch(struct args *args)
{
	struct wire_dctl_query m = { .has_key = false };
	unsigned long seconds = 1, position = 0;
	const char *name = args_next(args);
	char query[QUERY_MAX];
	int status = EXIT_OK;

	if (!name)
		return fail(EXIT_SYNTAX, "a namespace is expected");
	if (args_match(args, "every"))
		status = args_uint(args, "every", 3600, &seconds);
	if (status == EXIT_OK && args_match(args, "after"))
		status = args_uint(args, "after", ULONG_MAX, &position);
	status = status == EXIT_OK ? dir_take_query(args, query, &m) : status;
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_XOSD, dctl_watch, take_event, NULL, .space = bytes_str(name),
			     .query = m.query, .has_query = m.has_query, .after = position,
			     .has_after = position != 0, .period_ms = (uint32_t)seconds * 1000,
			     .has_period_ms = seconds != 0);
}
