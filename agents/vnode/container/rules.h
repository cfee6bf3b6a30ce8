/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a service sees of clocks and random numbers; private to the container. See rules.c. */
#ifndef _XOS_VNODE_RULES_H
#define _XOS_VNODE_RULES_H

#include "vnode.h"

/**
 * struct vrules - execution rules of a group beyond its secret
 * @revision: the current one if it is at least 3, else 0
 * @since: for each revision from 3 to @revision, the log index after which it applies
 * @host_revised: the host has been notified of @revision
 * @base_fresh: the group had fresh entropy at the last snapshot
 * @host_fresh: the host has it
 * @start_draws: the latest host drew fixed random bytes while it started
 * @replies_vary: its service has XOS_VNODE_REPLIES_VARY
 */
struct vrules {
	uint32_t revision;
	uint64_t since[WIRE_VN_REVISION_MAX + 1];
	bool host_revised;
	bool base_fresh;
	bool host_fresh;
	bool start_draws;
	bool replies_vary;
};

/* The secret and the revision in a vn-spec: the first entry, or the head of a snapshot. */
void rules_load(struct vnode *v, const struct wire_vn_spec *m);
void rules_save(const struct vnode *v, struct wire_vn_spec *m);

/* A vn-revise at log index @since. */
void rules_revise(struct vnode *v, uint32_t revision, uint64_t since);

/* Send the host the secret and the revision, unless it has them. */
void rules_send(struct vnode *v);

/* Must the host that has just started be stopped, until an administrator chooses the entropy? */
bool rules_need_entropy(const struct vnode *v);

/* The current time of the group. */
uint64_t rules_time(struct vnode *v);

#endif
