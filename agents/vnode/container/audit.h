/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Comparison of the whole state between replicas; private to the container. See audit.c. */
#ifndef _XOS_VNODE_AUDIT_H
#define _XOS_VNODE_AUDIT_H

#include "vnode.h"

struct kept;

/**
 * struct vaudit_round - the latest vn-audit
 * @index: its log index, 0 for none
 * @ours: this replica proposed it as the leader and still owes the vn-state
 * @asked: the host is computing the hash
 * @done: this replica has its hash, or will get none
 * @hurry: a later entry is one that running requests may need
 * @mine: result of the local host
 */
struct vaudit_round {
	uint64_t index;
	bool ours;
	bool asked;
	bool done;
	bool hurry;
	struct wire_vh_state mine;
};

/**
 * struct vaudit - audits of a replica
 * @round: the latest one
 * @timer: limits how long it delays later entries
 * @ended: vnode.host_ended when @timer was set for a recorded audit
 * @awaited: log index of that audit, 0 for none
 * @due_ns: earliest time of the next one
 * @requests: vnode_stats.requests when the state was last hashed
 * @differences: comparisons that failed since the last one that succeeded
 * @wrong: the state differs, and no snapshot has replaced it yet
 * @repairs: rebuilds since the last comparison that succeeded
 * @repair_ns: earliest time of the next rebuild
 * @repair_max_ns: longest interval between rebuilds
 */
struct vaudit {
	struct vaudit_round round;
	struct env_timer timer;
	uint64_t ended;
	uint64_t awaited;
	uint64_t due_ns;
	uint64_t requests;
	uint32_t differences;
	bool wrong;
	uint32_t repairs;
	uint64_t repair_ns;
	uint64_t repair_max_ns;
};

void audit_start(struct vnode *v);
void audit_tick(struct vnode *v);

/* Entries of the log: a vn-audit, a vn-state, and the type of every entry. */
void audit_apply(struct vnode *v, const struct vnode_entry *e);
void audit_told(struct vnode *v, const struct wire_vn_state *m);
void audit_entry(struct vnode *v, uint16_t type);

/*
 * The host has reached a vn-audit; @in_order: it has all earlier entries.
 * Return: false if this entry and all later ones must wait.
 */
bool audit_feed(struct vnode *v, struct kept *k, bool in_order);

/* Is the host waiting at a vn-audit? */
bool audit_holds(const struct vnode *v);

/* Let the host pass the recorded audit at which it waits. */
void audit_pass(struct vnode *v);

void audit_hashed(struct vnode *v, const struct wire_vh_state *m);

/* The host ends; the role changed; a snapshot of another replica replaces the state. */
void audit_host_ends(struct vnode *v);
void audit_role(struct vnode *v);
void audit_forget(struct vnode *v);

/* Replicas may have different states: forward reads until an audit has compared them. */
void audit_distrust(struct vnode *v);

#endif
