// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include <common/wire/generated/control.h>
#include <common/wire/generated/desired.h>

#include "agent.h"
#include "ring_balance.h"
#include "ring_graph.h"
#include "print_json.h"
#include "space.h"
#include "text.h"

/* How often a node that leaves is asked how far it is. */
#define LEAVE_LOOK_NS	 (200 * 1000 * 1000)
/* Polls for each line of progress. */
#define LEAVE_SHOW_POLLS 10

/**
 * struct ring_ctx - what the items of an answer add up to
 * @summary: the last item
 * @has_summary: it came
 */
struct ring_ctx {
	struct wire_ctl_ring_summary summary;
	bool has_summary;
};

static const enum print_color level_colors[] = { COLOR_GOOD, COLOR_WARN, COLOR_BAD };

static void show_node(const struct wire_ctl_ring_node *m)
{
	size_t level = m->level < 3 ? m->level : 2;
	char text[CLIENT_TEXT_MAX];

	print_open_object(NULL);
	if (print_json())
		status_json_member(print_json(), m);
	print_uint(PRINT_TEXT, NULL, "class %s", m->class);
	print_string(PRINT_TEXT, NULL, "  %-10s", text_of(m->machine, text, sizeof(text)));
	print_id(PRINT_TEXT, NULL, "  %s", &m->id);
	print_addr(PRINT_TEXT, NULL, "  %-26s", &m->addr);
	print_color_string(PRINT_TEXT, level_colors[level], NULL, "  %-7s", status_level_name(m));
	print_uint(PRINT_TEXT, NULL, "  items %-7s", m->items);
	print_text("  arc [");
	if (m->has_start)
		print_bytes(PRINT_ANY, "start", "%s", m->start);
	print_text(", ");
	if (m->has_end)
		print_bytes(PRINT_ANY, "end", "%s", m->end);
	print_text(")");
	print_text("%s", m->self ? "  self" : "");
	print_text("%s%s%s", m->no_lease ? "  no lease" : "", m->claiming ? "  taking over" : "",
		   m->behind ? "  repairing" : "");
	if (print_options.details) {
		if (m->rack.len)
			print_string(PRINT_TEXT, NULL, "  rack %s",
				     text_of(m->rack, text, sizeof(text)));
		print_uint(PRINT_TEXT, NULL, "  requests %s/s", m->requests);
		print_uint(PRINT_TEXT, NULL, "  epoch %s", m->epoch);
		if (m->site.len)
			print_string(PRINT_TEXT, NULL, "  site %s",
				     text_of(m->site, text, sizeof(text)));
	}
	space_show_node(m);
	print_close_object();
	print_nl();
}

static int ring_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_ring_node m;
	struct ring_ctx *r = ctx;

	if (type == WIRE_CTL_RING_SUMMARY) {
		r->has_summary = true;
		return wire_ctl_ring_summary_decode(msg, &r->summary) ? -EPROTO : 0;
	}
	if (type != WIRE_CTL_RING_NODE || wire_ctl_ring_node_decode(msg, &m))
		return -EPROTO;
	show_node(&m);
	return 0;
}

static int show(struct args *args)
{
	struct ring_ctx ctx = { .has_summary = false };
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_open_array("nodes");
	status = AGENT_REQUEST(AGENT_XOSD, ctl_ring_show, ring_item, &ctx);
	print_close_array();
	if (ctx.has_summary && print_json()) {
		status_json_ring(print_json(), &ctx.summary);
	} else if (ctx.has_summary) {
		print_uint(PRINT_TEXT, NULL, "ring: %s nodes", ctx.summary.nodes);
		print_uint(PRINT_TEXT, NULL, ", %s replica classes, ", ctx.summary.replicas);
		print_color_string(PRINT_TEXT, ctx.summary.complete ? COLOR_GOOD : COLOR_WARN, NULL,
				   "%s", ctx.summary.complete ? "complete" : "incomplete");
		print_nl();
	}
	print_close_object();
	return status;
}

static int leaving_item(void *ctx, uint16_t type, struct bytes msg)
{
	return type != WIRE_CTL_RING_LEAVING || wire_ctl_ring_leaving_decode(msg, ctx) ? -EPROTO :
											 0;
}

/* An item that is written during the transfer is sent again. */
static void leave_progress(const struct wire_ctl_ring_leaving *m)
{
	unsigned long long sent = m->sent, items = m->items;

	if (sent <= items)
		fprintf(stderr, "leaving: %llu of %llu items sent\n", sent, items);
	else
		fprintf(stderr, "leaving: %llu items sent, including updates\n", sent);
}

static int cancel_leave(void)
{
	int status = AGENT_REQUEST(AGENT_XOSD, desired_leave_cancel, NULL, NULL);

	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_bool(PRINT_JSON, "left", NULL, false);
	print_text("the node stays in the ring");
	print_close_object();
	print_nl();
	return EXIT_OK;
}

/* The node goes on leaving when this program ends. */
static int leave(struct args *args)
{
	const struct timespec pause = { .tv_nsec = LEAVE_LOOK_NS };
	struct wire_ctl_ring_leaving m = { .left = false };
	bool cancel = args_match(args, "cancel");
	int status = args_end(args);
	uint64_t shown = UINT64_MAX;

	if (status == EXIT_OK && cancel)
		return cancel_leave();
	for (uint32_t polls = 0; status == EXIT_OK && !m.left; polls++) {
		status = AGENT_REQUEST(AGENT_XOSD, ctl_ring_leave, leaving_item, &m);
		if (status != EXIT_OK || m.left)
			break;
		if (polls % LEAVE_SHOW_POLLS == 0 && m.items && m.sent != shown) {
			leave_progress(&m);
			shown = m.sent;
		}
		nanosleep(&pause, NULL);
	}
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_bool(PRINT_JSON, "left", NULL, true);
	print_text("the node has left; its agent may be stopped and its data removed");
	print_close_object();
	print_nl();
	return status;
}

static const struct command commands[] = {
	{ "show", "", "list the nodes in ring order, with their key ranges", show },
	{ "balance", "", "show how evenly the items are distributed", ring_balance },
	{ "graph", "", "print the ring in Graphviz format", ring_graph },
	{ "leave", "[ cancel ]", "transfer this node's keys to a neighbour and leave the ring",
	  leave },
	{ 0 },
};

const struct object object_ring = {
	.name = "ring",
	.help = "the assignment of keys to nodes",
	.commands = commands,
};
