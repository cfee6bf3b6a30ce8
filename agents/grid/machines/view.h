/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether the grid can do without a machine, from one walk of the ring and the desired state. */
#ifndef _XOS_MACHINES_VIEW_H
#define _XOS_MACHINES_VIEW_H

#include <common/wire/generated/control.h>
#include <grid/desired/maintenance.h>
#include <grid/roster/detail.h>
#include <grid/roster/ranges.h>

#define MACHINE_REASONS_MAX 2048

/**
 * struct grid_member - one member
 * @node: as the agent sent it
 * @machine: its machine as text; empty if unknown
 * @detail: its own report, if @has_detail
 * @has_detail: false if it has not responded
 * @message: memory that @node and @detail point into
 */
struct grid_member {
	struct wire_ctl_ring_node node;
	char machine[WIRE_CTL_NAME_MAX + 1];
	struct wire_roster_detail detail;
	bool has_detail;
	void *message;
};

/* A running node that matches a query, also one with "client = yes". */
struct machine_match {
	char machine[WIRE_CTL_NAME_MAX + 1];
	struct xos_id id;
	/* Of the requested agent; the port is 0 if that does not run or takes no work. */
	struct xos_addr agent;
};

/* Return: the number of matches. *@out is valid until the next call. Silent machines are missing. */
typedef uint32_t machine_select_fn(const char *agent, struct bytes query,
				   const struct machine_match **out);

/**
 * struct machine_view - the grid as one node sees it
 * @state: the desired state
 * @members: in the order of the ring
 * @n: their number
 * @replicas: copies of each key
 * @select: queries the selection service
 */
struct machine_view {
	const struct desired_state *state;
	const struct grid_member *members;
	uint32_t n;
	uint8_t replicas;
	machine_select_fn *select;
};

#define view_for_each(m, v) \
	for (const struct grid_member *(m) = (v)->members; (m) < (v)->members + (v)->n; (m)++)

/**
 * struct machine_replica - a virtual node with a voter on a machine; zeroed before the first
 * @entry: its entry, which has its name
 * @addr: the vnoded of that voter
 * @by_hand: the grid does not replace its lost replicas
 * @voters: number of its voters
 * @up: those that run on other machines
 * @undrained: those of these whose machines are not drained
 */
struct machine_replica {
	const struct desired_entry *entry;
	struct xos_addr addr;
	bool by_hand;
	uint32_t voters;
	uint32_t up;
	uint32_t undrained;
};

/* The member of this name, preferably one that responds; or NULL. */
const struct grid_member *view_find(const struct machine_view *v, const char *machine);

/*
 * Do members that are not down use the name @machine at different IP addresses? If so, add that and
 * the remedy to @why, which has MACHINE_REASONS_MAX bytes. One machine may run several nodes.
 */
bool view_name_shared(const struct machine_view *v, const char *machine, char *why);

/* Iterate over the virtual nodes of @machine. The counts need the members of @v. */
bool view_replica_next(const struct machine_view *v, const char *machine,
		       struct machine_replica *r);

/* Do enough machines match its query to replace its voters on @machine and the retiring ones? */
bool view_replica_movable(const struct machine_view *v, const char *machine,
			  const struct machine_replica *r);

/* The running nodes of @machine that have not finished a retirement; as machine_select_fn. */
uint32_t view_unretired(const struct machine_view *v, const char *machine,
			const struct machine_match **out);

/* As view_check_agents(), for a drained machine that is no member. */
bool view_client_idle(const struct machine_view *v, const char *machine, uint64_t version);

/* The arc of a member that responds. */
struct ring_arc view_arc(const struct grid_member *m);

/*
 * The keys that lack a replica on members that respond; with @stopping, on those that can be counted
 * on without that machine. @out must be zeroed.
 */
void view_ranges(const struct machine_view *v, const char *stopping, struct ranges *out);

/* The fewest replicas of any key on members that respond. */
uint8_t view_keys_up(const struct machine_view *v);

/* Each check adds its objections to @why, which has MACHINE_REASONS_MAX bytes. */

/* Do all keys and virtual nodes keep a majority if @machine and all drained machines stop? */
void view_check_stop(const struct machine_view *v, const char *machine, char *why);
/* Can the machines that stay take everything from @machine and the retiring ones? */
void view_check_retire(const struct machine_view *v, const char *machine, char *why);
/* Do all keys have all their replicas, now that @machine is no member? */
void view_check_keys(const struct machine_view *v, const char *machine, char *why);
/* Have the agents of @machine applied @version, and finished their work? */
void view_check_agents(const struct machine_view *v, const char *machine, uint64_t version,
		       char *why);

#endif
