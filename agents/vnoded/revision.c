// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Replicas of different versions must execute requests alike. A vnoded of revision 1
 * ignores the secret of a group, so a group gets one only when none of its members
 * is that old, and accepts no such member afterwards.
 */
#include "vnoded.h"

#include <common/base/assert.h>

#define PROBE_NS (500 * ENV_MS)

static struct env *env_of(const struct replica *r)
{
	return env_uv_env(r->d->agent.env);
}

static bool upgraded(const struct replica *r, const struct xos_id *id)
{
	for (uint32_t i = 0; i < r->upgraded_n; i++) {
		if (xos_id_eq(&r->upgraded[i], id))
			return true;
	}
	return xos_id_eq(id, &r->d->agent.id);
}

static bool needs_secret(const struct replica *r)
{
	return r->role == ORDER_LEADER && vnode_about(r->core) && !vnode_keyed(r->core);
}

static void propose_if_all_upgraded(struct replica *r)
{
	struct order_info info;

	order_group_info(r->group, &info);
	if (!needs_secret(r) || r->change || info.changing)
		return;
	for (uint32_t i = 0; i < info.members.n; i++) {
		if (!upgraded(r, &info.members.v[i].id))
			return;
	}
	r->secret_proposed |= vnode_secret_propose(r->core);
}

static void probe(void *ctx)
{
	struct replica *r = ctx;
	struct wire_vn_probe m = { .group = r->id };
	uint8_t room[64];
	struct buf b = buf_of(room, sizeof(room));
	struct order_info info;

	if (r->role != ORDER_LEADER || vnode_keyed(r->core))
		return;
	env_timer_set(env_of(r), &r->probe, PROBE_NS);
	/* An earlier answer may be from before a rollback. */
	r->upgraded_n = 0;
	xassert(!wire_vn_probe_encode(&m, &b));
	order_group_info(r->group, &info);
	for (uint32_t i = 0; needs_secret(r) && i < info.members.n; i++) {
		if (!upgraded(r, &info.members.v[i].id))
			env_send(env_of(r), &info.members.v[i].addr, ENV_STREAM, buf_bytes(&b));
	}
	propose_if_all_upgraded(r);
}

void revision_lead(struct replica *r)
{
	r->probe.fire = probe;
	r->probe.ctx = r;
	env_timer_set(env_of(r), &r->probe, 0);
}

bool revision_admits(const struct replica *r, uint32_t revision)
{
	return revision >= WIRE_VN_REVISION ||
	       (needs_secret(r) && replica_current(r) && !r->secret_proposed);
}

static void take_probe(struct vnoded *d, const struct env_peer *from, const struct wire_vn_probe *m)
{
	struct wire_vn_probed answer = { .group = m->group, .revision = WIRE_VN_REVISION };
	const struct replica *r = replica_by_id(d, m->group);
	const char *failure = "";
	uint8_t room[512];
	struct buf b = buf_of(room, sizeof(room));

	answer.started = r && replica_started(r, &failure);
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
	if (!r || m->revision < WIRE_VN_REVISION || upgraded(r, &from->id) ||
	    r->upgraded_n == ORDER_MEMBERS_MAX)
		return;
	r->upgraded[r->upgraded_n++] = from->id;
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
