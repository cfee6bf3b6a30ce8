// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Release 0.4.0 ignores the entry that starts revision 5, and would then execute requests
 * differently. In a grid, the feature level shows that it no longer runs. Machines without xosd
 * have no level, so there the leader probes the members.
 */
#include "vnoded.h"

#include <common/env/level.h>
#include <vnode/container/revision.h>
#include <vnode/lifecycle/registry.h>

constexpr uint64_t REVISE_NS = 100 * ENV_MS;

static bool in_grid(const struct vnoded *d)
{
	return env_uv_env(d->agent.env)->feature_level || registry_in_use(d) ||
	       desired_current(d->agent.desired)->version;
}

uint32_t revision_allowed(const struct vnoded *d, bool all_upgraded)
{
	if (in_grid(d))
		all_upgraded = feature_level_reached(env_uv_env(d->agent.env), FEATURE_LEVEL_0_5);
	return all_upgraded ? REVISION_KEYS : REVISION_SQLITE;
}

static bool upgraded(const struct replica *r, const struct xos_id *id)
{
	for (uint32_t i = 0; i < r->revision.upgraded_n; i++) {
		if (xos_id_eq(&r->revision.upgraded[i], id))
			return true;
	}
	return xos_id_eq(id, &r->d->agent.id);
}

static void propose(struct replica *r)
{
	struct order_info info;
	uint32_t revision;
	bool all;

	order_group_info(r->group, &info);
	all = !r->change && !info.changing;
	for (uint32_t i = 0; i < info.members.n; i++)
		all = all && upgraded(r, &info.members.v[i].id);
	revision = revision_allowed(r->d, all);
	if (!vnode_about(r->core) || revision <= vnode_revision(r->core))
		return;
	r->revision.proposed |= revision == REVISION_KEYS;
	vnode_revision_propose(r->core, revision);
}

static void attempt(void *ctx)
{
	struct replica *r = ctx;
	struct order_info info;

	/* A program executes no requests, and ignores the entry that starts a revision. */
	if (r->role != ORDER_LEADER || r->program || vnode_revision(r->core) == REVISION_KEYS) {
		retry_stop(&r->revision.retry);
		return;
	}
	/* An earlier response may be from before a member went back to its previous release. */
	r->revision.upgraded_n = 0;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; i < info.members.n && vnode_about(r->core) && !in_grid(r->d); i++) {
		if (!upgraded(r, &info.members.v[i].id))
			VNODED_SEND(r->d, &info.members.v[i].addr, vn_probe, .group = r->id);
	}
	propose(r);
}

void revision_lead(struct replica *r)
{
	r->revision.proposed = false;
	retry_start(&r->revision.retry, r->d, REVISE_NS, attempt, r);
}

void revision_probed(struct vnoded *d, const struct env_peer *from, const struct wire_vn_probed *m)
{
	struct replica *r = replica_by_id(d, m->group);

	if (!r || !retry_active(&r->revision.retry) || r->role != ORDER_LEADER ||
	    m->revision < REVISION_KEYS || upgraded(r, &from->id) ||
	    r->revision.upgraded_n == ORDER_MEMBERS_MAX)
		return;
	r->revision.upgraded[r->revision.upgraded_n++] = from->id;
	propose(r);
}

bool revision_pending(const struct replica *r)
{
	return vnode_revision(r->core) < REVISION_KEYS &&
	       (r->revision.proposed || !vnode_about(r->core) || !replica_current(r) ||
		revision_allowed(r->d, false) == REVISION_KEYS);
}

bool revision_admits(const struct replica *r, uint32_t revision)
{
	return revision >= REVISION_KEYS || r->program ||
	       (vnode_revision(r->core) < REVISION_KEYS && !r->revision.proposed);
}

bool revision_keeps_keys(const struct replica *r, uint64_t index)
{
	return vnode_revision_since(r->core, REVISION_KEYS) <= index;
}
