/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Maintains the placement of one vip of the grid, from what this agent observes. */
#ifndef _XOS_HANDOFFD_PLANNER_H
#define _XOS_HANDOFFD_PLANNER_H

#include <dserver/grid/entry.h>

struct desired;
struct planner;

/**
 * struct planner_member - a member of the placement as its contact node sees it
 * @state: enum wire_vip_state
 * @fitness: enum wire_ds_fitness
 * @alive: its agent responds
 * @failed: not even its host does
 */
struct planner_member {
	uint32_t state;
	uint32_t fitness;
	bool alive;
	bool failed;
};

/**
 * struct planner_view - the input of one step
 * @spec: what is wanted
 * @spec_version: version of its entry
 * @placement: what is stored; zeroed if nothing is
 * @placement_version: version of its entry, or 0
 * @self: address of this agent
 * @serves: this agent takes part in the vip
 * @contact: it is the contact node
 * @orphaned: it does not receive from a contact node
 * @pair_lost: as in struct dserver_view
 * @generation: of the roles that it knows
 * @announced: (contact node) clients can reach the address
 * @members: (contact node) in the order of @placement
 */
struct planner_view {
	const struct vip_spec *spec;
	uint64_t spec_version;
	const struct vip_placement *placement;
	uint64_t placement_version;
	struct xos_addr self;
	bool serves;
	bool contact;
	bool orphaned;
	bool pair_lost;
	uint64_t generation;
	bool announced;
	struct planner_member members[VIP_MEMBERS_MAX];
};

/* Return: NULL without memory. */
struct planner *planner_create(struct desired *desired, const struct xos_addr *vip);
void planner_step(struct planner *p, const struct planner_view *v);

/* These accept NULL. */
void planner_destroy(struct planner *p);
/* Did the last search find no eligible machine? */
bool planner_found_none(const struct planner *p);
/* Did its result depend on whether values are decimals or versions? */
bool planner_ambiguous(const struct planner *p);
/* Does no member of @placement run? */
bool planner_abandoned(const struct planner *p, const struct vip_placement *placement);

#endif
