/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The members of the grid as xosd lists them, for node, top and doctor. */
#ifndef _XOS_XOSCTL_MEMBERS_H
#define _XOS_XOSCTL_MEMBERS_H

#include <common/wire/generated/control.h>
#include <grid/roster/detail.h>

#include "xosctl.h"

/**
 * struct grid_member - one member
 * @node: as the agent sent it
 * @machine: its machine as text; empty if unknown
 * @detail: its own report, if @has_detail
 * @has_detail: false if it is down or runs an earlier release
 * @message: memory that @node and @detail point into
 */
struct grid_member {
	struct wire_ctl_ring_node node;
	char machine[WIRE_CTL_NAME_MAX + 1];
	struct wire_roster_detail detail;
	bool has_detail;
	void *message;
};

struct grid_members {
	uint32_t n;
	struct grid_member *v;
};

/* Ask xosd; returns an enum xosctl_exit. @out is to be given to members_free() in any case. */
int members_get(struct grid_members *out);
void members_free(struct grid_members *members);

/* "up", "suspect" or "failed", and the colour for it. */
const char *member_level(const struct grid_member *m);
enum print_color member_color(const struct grid_member *m);

/* drain.c */
int node_drain(struct args *args);
int node_undrain(struct args *args);

#endif
