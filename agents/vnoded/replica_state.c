// SPDX-License-Identifier: GPL-2.0-or-later
/* Finding a replica, and reading its name and state. */
#include "vnoded.h"

#include <stdio.h>

struct replica *replica_by_id(struct vnoded *d, uint64_t id)
{
	struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		if (r->id == id)
			return r;
	}
	return NULL;
}

const char *replica_name(const struct replica *r)
{
	const struct vnode_about *a = vnode_about(r->core);

	if (*r->grid.alias)
		return r->grid.alias;
	return a ? a->name : r->about.name;
}

const char *group_format(uint64_t group, char out[GROUP_DIGITS + 1])
{
	snprintf(out, GROUP_DIGITS + 1, "%016llx", (unsigned long long)group);
	return out;
}

bool replica_started(const struct replica *r, const char **failure)
{
	const struct vnode_about *a = vnode_about(r->core);

	if (r->program) {
		*failure = program_obstacle(r->program);
		return !**failure;
	}
	*failure = vnode_described(r->core) ? "" : vnode_failure(r->core);
	return vnode_described(r->core) ||
	       (a && a->policy == WIRE_VN_POLICY_COLD && r->role != ORDER_LEADER && !**failure);
}

uint64_t replica_applied(const struct replica *r)
{
	struct order_info info;

	order_group_info(r->group, &info);
	return info.applied;
}

struct replica *replica_by_name(struct vnoded *d, struct bytes name)
{
	struct replica *r;

	cds_list_for_each_entry(r, &d->replicas, node) {
		if (bytes_eq(bytes_str(replica_name(r)), name))
			return r;
	}
	return NULL;
}

bool replica_unnamed(struct vnoded *d)
{
	return !d->store || replica_by_name(d, bytes_str("")) != NULL;
}
