/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Brings the members of the groups that a vnoded leads into agreement with the desired state. */
#ifndef _XOS_LIFECYCLE_RECONCILE_H
#define _XOS_LIFECYCLE_RECONCILE_H

#include <common/wire/generated/vnode.h>
#include <grid/desired/vnode_spec.h>
#include <vnode/order/order.h>

#define GROUP_DIGITS 16

struct desired;
struct listing;
struct reconciler;

/**
 * struct replica_grid - the state that lifecycle/ keeps for a replica
 * @turn_ns: earliest time of its next turn in the reconciler
 * @attempts: machines or successors that were tried since the voters last changed
 * @hand_over_ns: when it last tried to transfer the leadership
 * @lookup_ns: earliest time to look up the machines of its members again
 * @lookups: how often that was done
 * @orphan_ns: when it next asks whether it is still a member
 * @drain: NULL unless the machine is drained
 * @restored: the placement that a restore has asked for
 * @unregistered: the registry may lack @restored
 * @alias: replaces its name after a restore has superseded the group; otherwise empty
 * @problem: why it is not placed as desired, or empty
 */
struct replica_grid {
	uint64_t turn_ns;
	uint32_t attempts;
	uint64_t hand_over_ns;
	uint64_t lookup_ns;
	uint32_t lookups;
	uint64_t orphan_ns;
	struct drain *drain;
	struct vnode_spec restored;
	bool unregistered;
	char alias[GROUP_DIGITS + 1];
	char problem[256];
};

/**
 * struct reconcile_group - a local replica at this moment
 * @grid: its state
 * @name: its name; empty while that is unknown
 * @leads: it is the leader
 * @occupied: a change of members, an upgrade or its deletion is in progress
 * @info: its log
 */
struct reconcile_group {
	struct replica_grid *grid;
	const char *name;
	bool leads;
	bool occupied;
	struct order_info info;
};

/**
 * struct reconcile_ops - what the reconciler needs from vnoded
 * @next: describe the replica after @g->grid, or the first for NULL. Returns false after the last
 * @suspected: the failure detector has not decided about this node yet
 * @change: begin a change of members; with @repair it replaces a lost replica
 * @hand_over: try to make the voter with @tag the leader
 * @claim: take the name from the entry of another group, then call reconciler_claimed()
 */
struct reconcile_ops {
	bool (*next)(void *ctx, struct reconcile_group *g);
	bool (*suspected)(void *ctx, const struct xos_id *node);
	void (*change)(void *ctx, struct replica_grid *grid, const struct wire_vn_change *m,
		       bool repair);
	void (*hand_over)(void *ctx, struct replica_grid *grid, uint64_t tag);
	void (*claim)(void *ctx, const struct listing *l);
};

/* @self is the address of vnoded. The options may change. */
struct reconcile_config {
	const struct reconcile_ops *ops;
	void *ctx;
	struct desired *desired;
	struct xos_addr self;
	const uint64_t *replace_after_s;
	const uint64_t *replace_drained_after_s;
};

/* Return: NULL without memory. */
struct reconciler *reconciler_create(const struct reconcile_config *config);
void reconciler_destroy(struct reconciler *c);
/* A few times a second. */
void reconciler_poll(struct reconciler *c);
void reconciler_claimed(struct reconciler *c, int err);

#endif
