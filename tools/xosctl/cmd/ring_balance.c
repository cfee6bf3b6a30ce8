// SPDX-License-Identifier: GPL-2.0-or-later
/* How evenly items and requests lie on nodes: a line for each replica class, which is balanced by itself. */
#include "ring_balance.h"

#include <errno.h>

#include <common/wire/generated/control.h>

#include "agent.h"
#include "select_where.h"
#include "text.h"

/* So many per cent of the mean are much: borders move between neighbours before that. */
#define UNEVEN 150

/**
 * struct balance - one class, as far as its nodes were seen
 * @partial: a node of this class or of an earlier one did not respond
 * @class: which
 * @nodes: its nodes
 * @items: items of all of them
 * @most: of the one that has most
 * @least: of the one that has least
 * @most_machine: who that is
 * @least_machine: who that is
 * @size: of all of them; an item counts 1, and 1 more for each KiB
 * @largest: size of the largest
 * @capacity: of all their disks
 * @densest: the highest size of a node for each byte of its disk
 * @requests: that all of them get in a second
 * @busiest: of the one that gets most
 * @busiest_machine: who that is
 */
struct balance {
	uint8_t class;
	uint64_t nodes;
	uint64_t items;
	uint64_t most;
	uint64_t least;
	char most_machine[CLIENT_TEXT_MAX];
	char least_machine[CLIENT_TEXT_MAX];
	uint64_t size;
	uint64_t largest;
	uint64_t capacity;
	double densest;
	uint64_t requests;
	uint64_t busiest;
	char busiest_machine[CLIENT_TEXT_MAX];
	bool partial;
};

static uint64_t percent_of_mean(uint64_t part, uint64_t sum, uint64_t n)
{
	return sum ? part * n * 100 / sum : 100;
}

static void show_class(const struct balance *b)
{
	uint64_t mean, largest;
	bool uneven;

	if (!b->nodes)
		return;
	mean = b->items / b->nodes;
	largest = percent_of_mean(b->largest, b->size, b->nodes);
	uneven = b->capacity ? b->densest * (double)b->capacity * 100 > (double)b->size * UNEVEN :
			       largest > UNEVEN;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "class", "class %s", b->class);
	print_uint(PRINT_ANY, "nodes", "  nodes %-4s", b->nodes);
	print_uint(PRINT_ANY, "items", "  items %-9s", b->items);
	print_uint(PRINT_ANY, "mean", "  mean %-8s", mean);
	print_uint(PRINT_ANY, "least", "  least %s", b->least);
	print_string(PRINT_ANY, "least-machine", " (%s)", b->least_machine);
	print_uint(PRINT_ANY, "most", "  most %s", b->most);
	print_string(PRINT_ANY, "most-machine", " (%s)", b->most_machine);
	print_uint(PRINT_ANY, "most-percent", ", %s %% of the mean",
		   percent_of_mean(b->most, b->items, b->nodes));
	print_color_string(PRINT_TEXT, uneven ? COLOR_WARN : COLOR_GOOD, NULL, "  %s",
			   uneven ? "uneven" : "even");
	print_uint(PRINT_ANY, "requests", "  requests %s/s", b->requests);
	print_uint(PRINT_ANY, "busiest", ", most %s", b->busiest);
	print_string(PRINT_ANY, "busiest-machine", " (%s)", b->busiest_machine);
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "size", "  size %s", b->size);
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "largest-percent",
		   ", largest %s %% of the mean", largest);
	print_close_object();
	print_nl();
}

/* Nodes come class by class. */
static int node_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_ctl_ring_node m;
	struct balance *b = ctx;

	if (type == WIRE_CTL_RING_SUMMARY)
		return 0;
	if (type != WIRE_CTL_RING_NODE || wire_ctl_ring_node_decode(msg, &m))
		return -EPROTO;
	if (b->nodes && m.class != b->class) {
		show_class(b);
		*b = (struct balance){ .partial = b->partial };
	}
	b->class = m.class;
	b->partial |= m.level != 0;
	if (!b->nodes || m.items > b->most) {
		b->most = m.items;
		text_of(m.machine, b->most_machine, sizeof(b->most_machine));
	}
	if (!b->nodes || m.items < b->least) {
		b->least = m.items;
		text_of(m.machine, b->least_machine, sizeof(b->least_machine));
	}
	if (!b->nodes || m.requests > b->busiest) {
		b->busiest = m.requests;
		text_of(m.machine, b->busiest_machine, sizeof(b->busiest_machine));
	}
	if (!m.has_size)
		m.size = m.items;
	b->largest = m.size > b->largest ? m.size : b->largest;
	b->size += m.size;
	b->capacity += m.capacity;
	if (m.capacity && (double)m.size > b->densest * (double)m.capacity)
		b->densest = (double)m.size / (double)m.capacity;
	b->requests += m.requests;
	b->nodes++;
	b->items += m.items;
	return 0;
}

int ring_balance(struct args *args)
{
	struct balance b = { .class = 0 };
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_XOSD, ctl_ring_show, node_item, &b);
	show_class(&b);
	print_close_array();
	return select_verdict(status, b.partial);
}
