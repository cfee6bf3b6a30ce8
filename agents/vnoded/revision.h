/* SPDX-License-Identifier: GPL-2.0-or-later */
/* When a group moves to the latest revision of the execution rules, and what that changes for calls. */
#ifndef _XOS_VNODED_REVISION_H
#define _XOS_VNODED_REVISION_H

#include <common/wire/generated/vnode.h>
#include <vnode/order/order.h>

#include "retry.h"

struct replica;

/**
 * struct replica_revision - a leader's attempt to move its group; zeroed before the first use
 * @retry: repeats it
 * @upgraded: nodes that have reported the latest revision since the last repetition
 * @upgraded_n: how many
 * @proposed: the latest revision has been proposed in this term
 */
struct replica_revision {
	struct retry retry;
	struct xos_id upgraded[ORDER_MEMBERS_MAX];
	uint32_t upgraded_n;
	bool proposed;
};

/* The latest revision for a group. @all_upgraded: each of its members implements that of this release. */
uint32_t revision_allowed(const struct vnoded *d, bool all_upgraded);

/* The replica has become the leader. */
void revision_lead(struct replica *r);

/* A member has responded to a probe. */
void revision_probed(struct vnoded *d, const struct env_peer *from, const struct wire_vn_probed *m);

/* At the leader: may the log have the latest revision, or get it soon, although it is not applied? */
bool revision_pending(const struct replica *r);

/* At the leader: may a vnoded that implements @revision become a member? */
bool revision_admits(const struct replica *r, uint32_t revision);

/* Do clients' keys get a lifetime, and their sessions an owner, in all entries after @index? */
bool revision_keeps_keys(const struct replica *r, uint64_t index);

#endif
