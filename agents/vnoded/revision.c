// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replicas of different versions must execute requests alike. A vnoded ignores the entries
 * that start a revision it does not implement. So a group moves to a revision only when all
 * of its members implement it, and accepts no older member afterwards.
 */
#include "vnoded.h"

#include <common/base/assert.h>
#include <common/env/level.h>
#include <vnode/lifecycle/registry.h>

#define PROBE_NS (500 * ENV_MS)

/* Return: 0 if the member has not replied to the latest probe. */
static uint32_t revision_of(const struct replica *r, const struct xos_id *id)
{
	for (uint32_t i = 0; i < r->revisions.n; i++) {
		if (xos_id_eq(&r->revisions.member[i], id))
			return r->revisions.revision[i];
	}
	return xos_id_eq(id, &r->d->agent.id) ? WIRE_VN_REVISION_MAX : 0;
}

static bool outdated(const struct replica *r)
{
	return r->role == ORDER_LEADER && vnode_about(r->core) &&
	       vnode_revision(r->core) < WIRE_VN_REVISION_MAX;
}

/* Until the grid is upgraded, a group may need a machine of 0.3.0, and a member may return to it. */
uint32_t revision_allowed(const struct vnoded *d)
{
	bool in_grid = registry_in_use(d) || desired_current(d->agent.desired)->version;

	if (in_grid && !feature_level_reached(env_uv_env(d->agent.env), FEATURE_LEVEL_0_4))
		return REVISION_STREAMS;
	return WIRE_VN_REVISION_MAX;
}

static void propose_if_all_upgraded(struct replica *r)
{
	uint32_t lowest = revision_allowed(r->d);
	struct order_info info;

	order_group_info(r->group, &info);
	if (!outdated(r) || r->change || info.changing)
		return;
	for (uint32_t i = 0; i < info.members.n; i++) {
		uint32_t revision = revision_of(r, &info.members.v[i].id);

		if (revision < lowest)
			lowest = revision;
	}
	if (lowest <= vnode_revision(r->core))
		return;
	if (lowest > r->revisions.proposed)
		r->revisions.proposed = lowest;
	vnode_revision_propose(r->core, lowest);
}

static void probe(void *ctx)
{
	struct replica *r = ctx;
	struct order_info info;

	/* A program executes no requests, and ignores the entry that starts a revision. */
	if (r->role != ORDER_LEADER || r->program ||
	    vnode_revision(r->core) == WIRE_VN_REVISION_MAX) {
		retry_stop(&r->revisions.probe);
		return;
	}
	/* An earlier answer may be from before a rollback. */
	r->revisions.n = 0;
	order_group_info(r->group, &info);
	for (uint32_t i = 0; outdated(r) && i < info.members.n; i++) {
		if (!revision_of(r, &info.members.v[i].id))
			VNODED_SEND(r->d, &info.members.v[i].addr, vn_probe, .group = r->id);
	}
	propose_if_all_upgraded(r);
}

void revision_lead(struct replica *r)
{
	retry_start(&r->revisions.probe, r->d, PROBE_NS, probe, r);
}

bool revision_admits(const struct replica *r, uint32_t revision)
{
	return revision >= WIRE_VN_REVISION_MAX ||
	       (outdated(r) && replica_current(r) && revision >= vnode_revision(r->core) &&
		revision >= r->revisions.proposed);
}

static void take_probe(struct vnoded *d, const struct env_peer *from, const struct wire_vn_probe *m)
{
	struct wire_vn_probed answer = { .group = m->group, .revision = WIRE_VN_REVISION_MAX };
	const struct replica *r = replica_by_id(d, m->group);
	const char *failure = "";
	uint8_t room[512];
	struct buf b = buf_of(room, sizeof(room));

	answer.started = r && replica_started(r, &failure);
	answer.start_draws = r && vnode_start_draws(r->core);
	answer.failure = bytes_str(failure);
	answer.has_failure = answer.failure.len != 0;
	xassert(!wire_vn_probed_encode(&answer, &b));
	env_send(env_uv_env(d->agent.env), &from->addr, ENV_STREAM, buf_bytes(&b));
}

static void take_probed(struct vnoded *d, const struct env_peer *from,
			const struct wire_vn_probed *m)
{
	struct replica *r;

	create_probed(d, from, m);
	r = replica_by_id(d, m->group);
	if (!r || revision_of(r, &from->id) || r->revisions.n == ORDER_MEMBERS_MAX)
		return;
	r->revisions.member[r->revisions.n] = from->id;
	r->revisions.revision[r->revisions.n++] = m->revision;
	propose_if_all_upgraded(r);
}

bool revision_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_vn_probe probe;
		struct wire_vn_probed probed;
	} m;

	if (h->type == WIRE_VN_PROBE && !wire_vn_probe_body_decode(h, &m.probe))
		take_probe(d, from, &m.probe);
	else if (h->type == WIRE_VN_PROBED && !wire_vn_probed_body_decode(h, &m.probed))
		take_probed(d, from, &m.probed);
	else
		return false;
	return true;
}
