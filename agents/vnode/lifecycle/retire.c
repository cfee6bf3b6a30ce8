// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Ends a replica that was replaced, deleted or superseded while its machine was away, so that the
 * machine forwards calls instead. Data is deleted only on the word of the group's leader or of a
 * tombstone, never because an entry is absent.
 */
#include <stdio.h>

#include "core/plan.h"
#include "registry.h"

#define ASK_NS ENV_SEC

static void ask_leader(struct replica *r, const struct order_info *info)
{
	struct wire_deploy_orphan m = {
		.group = r->id,
		.replica = { .id = r->d->agent.id, .addr = *vnoded_addr(r->d), .tag = info->tag },
		.term = info->term,
		.last = info->last,
	};
	struct peer_set peers;

	for (uint32_t i = 0; i < info->members.n; i++)
		m.has_last |= info->members.v[i].tag == info->tag;
	place_peers(r->d, bytes_str(listing_name(r->d->agent.desired, r->id)), &peers);
	for (uint32_t i = 0; i < peers.n; i++)
		vnoded_send(r->d, &peers.v[i], &wire_deploy_orphan_msg, &m);
}

/* It may have requests that the backup lacks, so it only loses its name. */
static void supersede(struct replica *r)
{
	char number[GROUP_DIGITS + 1];

	snprintf(
		r->grid.problem, sizeof(r->grid.problem),
		"a restore has replaced it; run 'xosctl vnode delete %s here' when its data is not needed",
		group_format(r->id, number));
	memcpy(r->grid.alias, number, sizeof(number));
}

void retire_poll(struct replica *r)
{
	enum registry_fate fate = registry_fate(r->d, r->id);
	uint64_t now = vnoded_now(r->d);
	struct order_info info;
	struct listing l;

	if (fate == REGISTRY_DELETED && !r->removal) {
		delete_replica(r->d, r->id,
			       bytes_str(listing_find_deleted(r->d->agent.desired, r->id, &l) ?
						 l.name :
						 ""));
		return;
	}
	if (fate == REGISTRY_SUPERSEDED)
		supersede(r);
	order_group_info(r->group, &info);
	/* After a conflict this replica has requests that the others have lost. */
	if (info.leader || info.fence == ORDER_CONFLICT || !r->grid.orphan_ns) {
		r->grid.orphan_ns = now + ASK_NS;
	} else if (now >= r->grid.orphan_ns) {
		r->grid.orphan_ns = now + ASK_NS;
		ask_leader(r, &info);
	}
}

bool retire_recv(struct vnoded *d, const struct wire_header *h)
{
	struct wire_deploy_orphan m;
	struct order_member leader;
	struct order_info info;
	struct replica *r;

	if (h->type != WIRE_DEPLOY_ORPHAN || wire_deploy_orphan_body_decode(h, &m))
		return false;
	r = replica_by_id(d, m.group);
	if (!r)
		return true;
	order_group_info(r->group, &info);
	/* An empty replica may be the one that a change is about to add. */
	if (plan_may_retire(&info, &m) && (m.has_last || !r->change)) {
		VNODED_SEND(d, &m.replica.addr, vn_leave, .group = m.group, .tag = m.replica.tag);
		place_tell(r, &m.replica.addr);
	} else if (!m.relayed && r->role != ORDER_LEADER && order_leader(r->group, &leader)) {
		m.relayed = true;
		vnoded_send(d, &leader.addr, &wire_deploy_orphan_msg, &m);
	}
	return true;
}
