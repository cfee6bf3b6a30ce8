// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replacement of a replica that is missing, damaged or rolled back by a new one on the same machine.
 *
 * 1. The leader queries a silent member (vn-inspect), or the member reports the loss (vn-lost).
 * 2. The leader demotes it to a learner. That commits only with a healthy majority.
 * 3. Only then the member deletes what it has and creates an empty replica with a new tag.
 * 4. The leader makes that a learner, and a voter when it has caught up.
 *
 * Each step follows from the membership, so a new leader continues the repair.
 */
#include "vnoded.h"

#include <stdio.h>
#include <unistd.h>

#include <common/daemon/datadir.h>
#include <common/daemon/health_summary.h>
#include <common/daemon/log.h>
#include <common/secure/file_batch.h>
#include <vnode/lifecycle/trash.h>
#include <vnode/lifecycle/registry.h>
#include <vnode/order/replay.h>
#include <grid/desired/machines.h>

#define POLL_NS	   (250 * ENV_MS)
#define SILENCE_NS ENV_SEC
/* A file of this name records that the administrator has deleted the replica of a group. */
#define TOMBSTONE  "%016llx.del"

/* All other tags are odd, so that any leader knows which learners to promote. */
static bool is_successor(uint64_t tag)
{
	return !(tag & 1);
}

/* --- reports ---------------------------------------------------------------------------- */

#define REMEDY                                                                                \
	", so it does not count; a healthy majority replaces it, otherwise run 'xosctl vnode" \
	" backup' at the most recent replica and restore that"

const char *repair_reason(const struct order_info *info)
{
	if (info->damaged)
		return "the snapshot of this replica is damaged or missing" REMEDY;
	if (info->fence == ORDER_ROLLED_BACK)
		return "this replica was rolled back to an older state" REMEDY;
	if (info->fence)
		return "the other replicas were rolled back and have lost requests that this one has;"
		       " save them with 'xosctl vnode backup' here, then 'vnode delete NAME here' (if placed by hand: remove and add this replica)";
	return NULL;
}

static void report_health(struct vnoded *d)
{
	struct health_summary s = { 0 };

	for (uint64_t id = 0; (id = order_group_next(d->order, id));) {
		struct replica *r = replica_by_id(d, id);
		struct order_info info = { .damaged = order_group_unreadable(d->order, id) };
		const char *reason, *name = r ? replica_name(r) : "";
		char group[32];

		if (r)
			order_group_info(r->group, &info);
		reason = r && order_rebuild_stuck(r->group) ? vnode_failure(r->core) :
							      repair_reason(&info);
		if (!reason)
			continue;
		snprintf(group, sizeof(group), "group %016llx", (unsigned long long)id);
		health_summary_add(&s, *name ? name : group, "%s (%s): %s",
				   *name ? name : "virtual node", group, reason);
	}
	if (*s.text)
		health_report(HEALTH_vnode_replica, HEALTH_WARNING, "%s", s.text);
	else
		health_clear(HEALTH_vnode_replica,
			     "no replica here is excluded or stopped any more");
}

/* --- the leader ------------------------------------------------------------------------- */

static bool may_change(const struct replica *r, const struct order_info *info)
{
	return info->role == ORDER_LEADER && !info->changing && !r->change && !r->removal &&
	       *replica_name(r);
}

static void ignore_outcome(struct order_op *op, enum order_status status, uint64_t index,
			   struct bytes reply)
{
}

/* The next poll finds the outcome in the membership. */
static bool change_member(struct replica *r, struct order_members members, uint32_t i,
			  struct order_member to, const char *event)
{
	struct order_op op = { .done = ignore_outcome };
	char addr[PLACE_TEXT_MAX];

	members.v[i] = to;
	if (order_change(r->group, &members, &op) != ORDER_OK)
		return false;
	order_cancel(&op);
	log_say(to.roles ? ENV_INFO : ENV_WARN, "%s: the replica at %s %s", replica_name(r),
		desired_place(desired_current(r->d->agent.desired), &to.addr, addr), event);
	return true;
}

static void poll_members(struct replica *r, const struct order_info *info)
{
	for (uint32_t i = 0; i < info->members.n; i++) {
		struct order_member m = info->members.v[i];
		struct wire_vn_inspect query = { .group = r->id,
						 .tag = m.tag,
						 .name = bytes_str(replica_name(r)),
						 .demoted = info->commit,
						 .has_demoted = !m.roles };

		if (info->heard_ns[i] >= SILENCE_NS) {
			vnoded_send(r->d, &m.addr, &wire_vn_inspect_msg, &query);
		} else if (!m.roles && is_successor(m.tag) && info->match[i]) {
			m.roles = ORDER_VOTER;
			r->d->repaired += change_member(r, info->members, i, m, "is repaired");
		}
	}
}

static void take_lost(struct vnoded *d, const struct env_peer *from, const struct wire_vn_lost *m)
{
	struct order_member learner = { .id = from->id, .addr = from->addr, .tag = m->tag };
	struct replica *r = replica_by_id(d, m->group);
	struct order_info info;

	if (!r)
		return;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n && may_change(r, &info); i++) {
		const struct order_member *was = &info.members.v[i];

		/* A member that responds is not lost; the report is from a copy of it. */
		if (was->tag != m->tag || info.heard_ns[i] < SILENCE_NS)
			continue;
		if (was->roles) {
			change_member(r, info.members, i, learner,
				      "has lost data and no longer counts");
		} else if (m->has_successor) {
			learner.tag = m->successor;
			change_member(r, info.members, i, learner, "is being copied from this one");
		}
	}
}

/* --- the member ------------------------------------------------------------------------- */

static const char *tombstone_path(const struct vnoded *d, uint64_t group, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/" TOMBSTONE, d->config.agent.data_dir,
		 (unsigned long long)group);
	return out;
}

/* Tombstones that are being written, and may not be visible yet. */
static uint32_t forbidding;

static void forbidden(void *ctx, int err, const char *reason)
{
	forbidding--;
	if (err)
		log_say(ENV_WARN, "the leader may recreate the deleted replica: %s", reason);
}

void repair_forbid(struct vnoded *d, uint64_t group)
{
	char path[AGENT_PATH_MAX];

	forbidding++;
	file_write_later(tombstone_path(d, group, path), 0600, bytes_str(""), forbidden, NULL);
}

static bool is_forbidden(const struct vnoded *d, uint64_t group)
{
	char path[AGENT_PATH_MAX];

	return forbidding || !access(tombstone_path(d, group, path), F_OK);
}

void repair_allow(struct vnoded *d, uint64_t group)
{
	char path[AGENT_PATH_MAX];

	if (is_forbidden(d, group))
		file_remove_later(tombstone_path(d, group, path), NULL, NULL);
}

static bool has_lost_data(const struct order_info *info)
{
	return info->damaged || info->fence == ORDER_ROLLED_BACK;
}

/* Return: the tag of an empty replica that replaces @r, which may be NULL; 0 if there is none yet. */
static uint64_t create_successor(struct vnoded *d, struct replica *r,
				 const struct wire_vn_inspect *m)
{
	uint64_t tag = env_random(vnoded_env(d)) << 2 | 2;
	struct order_info info;

	if (r) {
		order_group_info(r->group, &info);
		if (!info.last && !has_lost_data(&info) && is_successor(info.tag))
			return info.tag;
		/* A deposed leader must not delete a replica that joined after its time. */
		if (info.tag == m->tag || info.last <= m->demoted)
			replica_close(r, true);
		return 0;
	}
	if (!storage_renew(d))
		return 0;
	if (order_group_next(d->order, m->group - 1) == m->group) {
		trash_erase(d, m->group);
		return 0;
	}
	log_say(ENV_WARN, "%.*s: the replica here has lost data; copying it from the leader",
		(int)m->name.len, (const char *)m->name.data);
	return replica_join(d, m->group, tag, m->name) ? 0 : tag;
}

static void take_inspect(struct vnoded *d, const struct env_peer *from,
			 const struct wire_vn_inspect *m)
{
	struct wire_vn_lost lost = { .group = m->group, .tag = m->tag };
	struct replica *r = replica_by_id(d, m->group);
	struct order_info info;

	if (r) {
		order_group_info(r->group, &info);
		if ((info.tag == m->tag && !has_lost_data(&info)) || info.fence == ORDER_CONFLICT)
			return;
	} else if (replica_by_name(d, m->name) || registry_fate(d, m->group) == REGISTRY_DELETED ||
		   is_forbidden(d, m->group)) {
		return;
	}
	if (m->has_demoted)
		report_health(d);
	lost.successor = m->has_demoted ? create_successor(d, r, m) : 0;
	lost.has_successor = lost.successor != 0;
	vnoded_send(d, &from->addr, &wire_vn_lost_msg, &lost);
}

/* The leader's queries do not reach a copy that runs at another address. */
static void announce_loss(struct replica *r, const struct order_info *info)
{
	struct wire_vn_lost lost = { .group = r->id, .tag = info->tag };

	for (uint32_t i = 0; i < info->members.n; i++) {
		if (info->members.v[i].tag != info->tag)
			vnoded_send(r->d, &info->members.v[i].addr, &wire_vn_lost_msg, &lost);
	}
}

bool repairs_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_vn_inspect inspect;
	struct wire_vn_lost lost;

	if (h->type == WIRE_VN_INSPECT && !wire_vn_inspect_body_decode(h, &inspect))
		take_inspect(d, from, &inspect);
	else if (h->type == WIRE_VN_LOST && !wire_vn_lost_body_decode(h, &lost))
		take_lost(d, from, &lost);
	else
		return false;
	return true;
}

static void poll_replicas(void *ctx)
{
	struct vnoded *d = ctx;
	struct order_info info;
	struct replica *r;

	report_health(d);
	cds_list_for_each_entry(r, &d->replicas, node) {
		order_group_info(r->group, &info);
		if (has_lost_data(&info))
			announce_loss(r, &info);
		else if (may_change(r, &info))
			poll_members(r, &info);
	}
}

void repairs_begin(struct vnoded *d)
{
	retry_start(&d->repair, d, POLL_NS, poll_replicas, d);
	report_health(d);
}

void repairs_end(struct vnoded *d)
{
	retry_stop(&d->repair);
}
