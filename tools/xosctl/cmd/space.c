// SPDX-License-Identifier: GPL-2.0-or-later
#include "space.h"

#include "agent.h"
#include "text.h"

static void show_bytes(const char *label, uint64_t bytes)
{
	const char *unit = "MGTP";
	double value = (double)bytes / (1 << 20);

	for (; value >= 1024 && unit[1]; unit++)
		value /= 1024;
	print_text("%s %.1f %ciB", label, value, *unit);
}

void space_show_grid(const struct wire_ctl_status_item *m)
{
	char text[CLIENT_TEXT_MAX];

	if (!m->has_space_usable)
		return;
	print_break();
	show_bytes("usable space", m->space_usable);
	show_bytes("  used", m->space_used);
	print_string(PRINT_TEXT, NULL, "  limited by %s",
		     text_of(m->space_machine, text, sizeof(text)));
	print_uint(PRINT_TEXT, NULL, " in class %s", m->space_class);
}

void space_show_node(const struct wire_ctl_ring_node *m)
{
	if (!m->has_capacity || !print_options.details)
		return;
	show_bytes("  used", m->used);
	show_bytes(" of", m->capacity);
}
