/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of planner.c. */
#ifndef _XOS_HANDOFFD_PLANNER_PLANNER_PRIV_H
#define _XOS_HANDOFFD_PLANNER_PLANNER_PRIV_H

#include <grid/desired/placement.h>
#include <handoffd/planner/planner.h>

/**
 * struct tracked - a member of the placement
 * @addr: its agent
 * @down_ns: (contact node) since when it has been down; 0 if it is not
 * @missing_ns: since when searches have not found its agent; 0 if they have
 * @rejections: consecutive searches in which it ran but was not eligible
 */
struct tracked {
	struct xos_addr addr;
	uint64_t down_ns;
	uint64_t missing_ns;
	uint32_t rejections;
};

/* A search has two steps: all machines that run handoffd, then those that match the query. */
enum search_step { SEARCH_IDLE, SEARCH_RUNNING, SEARCH_MATCHING };

/**
 * struct planner - this agent's part in the placement of one vip
 * @desired: the agent's copy of the desired state
 * @env: environment
 * @name: of the vip's entries
 * @step: of the search
 * @in_flight: @search has not ended
 * @err: its result
 * @search_version: version of the spec at the start of the search
 * @searched: the same for the last complete search
 * @searched_ns: when that ended
 * @search_ns: when the next one may start
 * @ambiguous: its result was, see &placement.ambiguous
 * @machines: that run handoffd
 * @writing: @update has not ended
 * @write_ns: when the next one may start
 * @tracked: in the order of the placement
 * @used: their addresses at the start of the search
 * @candidates_n: eligible machines
 * @candidates: these
 * @names: their names
 * @search: request to the selection service
 * @update: request to the store
 */
struct planner {
	struct desired *desired;
	struct env *env;
	char name[XOS_ADDR_STR_MAX];
	enum search_step step;
	bool in_flight;
	int err;
	uint64_t search_version;
	uint64_t searched;
	uint64_t searched_ns;
	uint64_t search_ns;
	bool ambiguous;
	uint32_t machines;
	bool writing;
	uint64_t write_ns;
	struct tracked tracked[VIP_MEMBERS_MAX];
	struct xos_addr used[VIP_MEMBERS_MAX];
	uint32_t candidates_n;
	struct wire_vip_member candidates[VIP_MEMBERS_MAX];
	char names[VIP_MEMBERS_MAX][PLACEMENT_NAME_MAX];
	struct placement search;
	struct desired_update update;
};

#endif
