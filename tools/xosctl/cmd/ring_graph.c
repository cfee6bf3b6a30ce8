// SPDX-License-Identifier: GPL-2.0-or-later
/* The ring as a drawing: text for dot(1) of Graphviz. */
#include "ring_graph.h"

#include <errno.h>
#include <stdio.h>

#include <common/base/escape.h>
#include <common/wire/generated/control.h>

#include "agent.h"
#include "scratch.h"

/**
 * struct graph - what was written so far
 * @n: nodes
 * @class: replica class of the last one
 */
struct graph {
	uint32_t n;
	int class;
};

/* Text inside of quotes. */
static void quoted(struct bytes text)
{
	struct buf b = scratch_buf(4 * text.len + 1);

	escape_text(text, ESCAPE_BACKSLASH, &b);
	for (size_t i = 0; i < b.len; i++)
		printf(b.data[i] == '"' || b.data[i] == '\\' ? "\\%c" : "%c", b.data[i]);
}

static const char *color_of(const struct wire_ctl_ring_node *m)
{
	if (m->level)
		return "firebrick";
	return m->no_lease || m->claiming ? "darkorange" : "darkgreen";
}

static int node_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_ring_node m;
	struct graph *g = ctx;

	if (type == WIRE_CTL_RING_SUMMARY)
		return 0;
	if (type != WIRE_CTL_RING_NODE || wire_ctl_ring_node_decode(msg, &m))
		return -EPROTO;
	if (m.class != g->class)
		printf("%s\tsubgraph cluster_%u {\n\t\tlabel=\"copy %u\";\n", g->n ? "\t}\n" : "",
		       m.class, m.class + 1u);
	g->class = m.class;
	printf("\t\tn%u [color=%s, label=\"", g->n++, color_of(&m));
	quoted(m.machine);
	printf("\\nfrom '");
	quoted(m.start);
	printf("'\\n%llu keys\"];\n", (unsigned long long)m.items);
	return 0;
}

int ring_graph(struct args *args)
{
	struct graph g = { .class = -1 };
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	printf("digraph ring {\n\tnode [shape=box, style=rounded];\n");
	status = AGENT_REQUEST(AGENT_XOSD, ctl_ring_show, node_item, &g);
	printf("%s", g.n ? "\t}\n" : "");
	for (uint32_t i = 0; i < g.n; i++)
		printf("\tn%u -> n%u;\n", i, (i + 1) % g.n);
	printf("}\n");
	return status;
}
