/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of reconcile.c. */
#ifndef _XOS_LIFECYCLE_RECONCILE_PRIV_H
#define _XOS_LIFECYCLE_RECONCILE_PRIV_H

#include "listing.h"
#include "plan.h"

/**
 * struct reconciler - the current turn
 * @config: from reconciler_create()
 * @host: the agent
 * @busy: a turn is in progress
 * @group: whose
 * @listing: its entry
 * @dirty: @listing has to be stored
 * @new_spec: its placement has to be stored too
 * @leaving: the voter that is removed once @listing is stored without it, or PLAN_NONE
 * @members: its members when the turn began
 * @addrs: their addresses
 * @machines: their machines; empty if unknown
 * @sites: their sites
 * @racks: their racks
 * @found: the selection service has found their machines
 * @in_roster: for each member of @listing
 * @roster_known: @in_roster is valid
 * @swept: version of the desired state that has no obsolete entries
 * @placement: query for machines
 * @roster: query for the members of the grid
 * @update: stores @listing
 */
struct reconciler {
	struct reconcile_config config;
	struct grid_host *host;
	bool busy;
	uint64_t group;
	struct listing listing;
	bool dirty;
	bool new_spec;
	int leaving;
	struct order_members members;
	struct xos_addr addrs[ORDER_MEMBERS_MAX];
	char machines[ORDER_MEMBERS_MAX][PLACEMENT_NAME_MAX];
	char sites[ORDER_MEMBERS_MAX][PLACEMENT_NAME_MAX];
	char racks[ORDER_MEMBERS_MAX][PLACEMENT_NAME_MAX];
	bool found[ORDER_MEMBERS_MAX];
	bool in_roster[WIRE_VN_MEMBERS_MAX];
	bool roster_known;
	uint64_t swept;
	struct placement placement;
	struct ask roster;
	struct desired_update update;
};

#endif
