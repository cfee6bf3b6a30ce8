/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Computes the next placement of a vip: its members, its contact node and the standby. */
#ifndef _XOS_DSERVER_GRID_PLAN_H
#define _XOS_DSERVER_GRID_PLAN_H

#include <common/wire/generated/dserver.h>
#include <dserver/grid/entry.h>

/**
 * struct vip_plan_facts - what is known about a member besides its state
 * @lost: it has been down for long enough to be replaced
 * @expired: and to be removed
 * @drained: its machine is in maintenance
 * @rejected: it runs, but is no longer eligible
 * @partial: another vip has the same address, and this machine is not among its members
 * @fitness: enum wire_ds_fitness
 */
struct vip_plan_facts {
	bool lost;
	bool expired;
	bool drained;
	bool rejected;
	bool partial;
	uint32_t fitness;
};

/**
 * struct vip_plan - input and result
 * @placement: the present one with current states, zeroed if there is none; then the next one
 * @facts: for each of its members; zero beyond them
 * @wanted: number of members; 0 for all candidates
 * @candidates: eligible machines, best first
 * @candidates_n: their number
 * @generation: for a new pair; above that of @placement
 */
struct vip_plan {
	struct vip_placement placement;
	struct vip_plan_facts facts[VIP_MEMBERS_MAX];
	uint32_t wanted;
	const struct wire_vip_member *candidates;
	uint32_t candidates_n;
	uint64_t generation;
};

/* Return: false if no machine can be the contact node; the pair is then unchanged. */
bool vip_plan_next(struct vip_plan *p);

#endif
