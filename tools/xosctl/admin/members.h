/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The members of the grid as xosd lists them, for node, top and doctor. */
#ifndef _XOS_XOSCTL_MEMBERS_H
#define _XOS_XOSCTL_MEMBERS_H

#include <grid/machines/view.h>

#include "xosctl.h"

struct grid_members {
	uint32_t n;
	struct grid_member *v;
};

/* Ask xosd; returns an enum xosctl_exit. @out is to be given to members_free() in any case. */
int members_get(struct grid_members *out);
void members_free(struct grid_members *members);
const struct grid_member *member_by_id(const struct grid_members *members, const struct xos_id *id);

/* "up", "suspect" or "failed", and the colour for it. */
const char *member_level(const struct grid_member *m);
enum print_color member_color(const struct grid_member *m);

/* doctor.c. Return: 0 if @addr accepts a connection, or an errno. */
int tcp_error(const struct xos_addr *addr);

/* doctor.c. If xosd runs at a member that is reported as down: the likely cause. Else NULL. */
struct local_node;
const char *member_runs(const struct grid_member *m, const struct local_node *l);

/* matches.c */
machine_select_fn machines_select;

/* Zeroed before the first use. @view borrows the other fields. */
struct grid_view {
	struct machine_view view;
	struct grid_members members;
	struct desired_state *state;
	bool insecure;
	char self[WIRE_CTL_NAME_MAX + 1];
};

/* drain.c. Read or refresh @g, which is for grid_view_free() in any case. */
int grid_view_get(struct grid_view *g);
void grid_view_free(struct grid_view *g);
int node_retire(struct args *args);
int node_drain(struct args *args);
int node_undrain(struct args *args);
/* For "status": a line for each member that is being retired, with what it waits for. */
void retirements_show(void);

#endif
