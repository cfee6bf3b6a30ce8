// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The revision of the execution rules. A request must replay under the rules that it first ran
 * with, so the log index at which they changed is replicated state, like the secret.
 */
#include "vnode_impl.h"

uint32_t vnode_revision(const struct vnode *v)
{
	if (!vnode_keyed(v))
		return REVISION_FIRST;
	return v->rules.revision ? v->rules.revision : REVISION_SECRET;
}

uint64_t vnode_revision_since(const struct vnode *v, uint32_t revision)
{
	xassert(revision >= REVISION_STREAMS);
	return vnode_revision(v) >= revision ? v->rules.since[revision] : UINT64_MAX;
}

void vnode_revision_propose(struct vnode *v, uint32_t revision)
{
	if (!vnode_keyed(v) && !vnode_secret_propose(v))
		return;
	if (revision > REVISION_SECRET)
		PROPOSE(v, vn_revise, .revision = revision);
}

void rules_revise(struct vnode *v, uint32_t revision, uint64_t since)
{
	if (!vnode_keyed(v) || revision > WIRE_VN_REVISION_MAX)
		return;
	for (uint32_t next = vnode_revision(v) + 1; next <= revision; next++) {
		v->rules.revision = next;
		v->rules.since[next] = since;
		v->rules.host_revised = false;
	}
}

void rules_load(struct vnode *v, const struct wire_vn_spec *m)
{
	secret_set(v, m->secret, m->secret_since);
	if (m->has_revision3_since)
		rules_revise(v, REVISION_STREAMS, m->revision3_since);
	if (m->has_revision4_since)
		rules_revise(v, REVISION_SQLITE, m->revision4_since);
	if (m->has_revision5_since)
		rules_revise(v, REVISION_KEYS, m->revision5_since);
	v->rules.base_fresh = m->about.fresh_entropy;
}

void rules_save(const struct vnode *v, struct wire_vn_spec *m)
{
	secret_save(v, m);
	m->has_revision3_since = v->rules.revision && !MUTANT(vnode_revision_not_saved);
	m->revision3_since = v->rules.since[REVISION_STREAMS];
	m->has_revision4_since = v->rules.revision >= REVISION_SQLITE;
	m->revision4_since = v->rules.since[REVISION_SQLITE];
	m->has_revision5_since = v->rules.revision >= REVISION_KEYS;
	m->revision5_since = v->rules.since[REVISION_KEYS];
}

void rules_send(struct vnode *v)
{
	secret_send(v);
	if (!v->rules.revision || v->rules.host_revised)
		return;
	v->rules.host_revised = true;
	HOST_SEND(v, vh_revise, .since = v->rules.since[REVISION_STREAMS],
		  .revision4_since = v->rules.since[REVISION_SQLITE],
		  .has_revision4_since = v->rules.revision >= REVISION_SQLITE,
		  .revision5_since = v->rules.since[REVISION_KEYS],
		  .has_revision5_since = v->rules.revision >= REVISION_KEYS);
}

uint64_t rules_time(struct vnode *v)
{
	uint64_t now = v->ops->time ? v->ops->time(v->ctx) : env_wall(v->env);

	return v->applied_ns > now ? v->applied_ns : now;
}

const char *vnode_fresh_obstacle(uint32_t policy, uint32_t revision)
{
	if (policy != WIRE_VN_POLICY_HOT && !MUTANT(vnode_fresh_without_hot))
		return "entropy fresh needs the policy hot: the other policies execute requests"
		       " again, which needs entropy fixed";
	if (revision < REVISION_STREAMS)
		return "entropy fresh needs revision 3, to which the leader is moving; try again";
	return NULL;
}

const char *vnode_switch_obstacle(const struct vnode *v, const struct wire_vn_switch *m)
{
	bool fresh = m->has_fresh_entropy ? m->fresh_entropy : v->about.fresh_entropy;

	return fresh ? vnode_fresh_obstacle(m->policy, vnode_revision(v)) : NULL;
}

bool vnode_start_draws(const struct vnode *v)
{
	return v->rules.start_draws && v->about.entropy_undecided;
}

/*
 * The file that wrote the snapshot has served, and is not stopped. Its restore first runs when a
 * replica restarts, and a new version of a library may begin to draw.
 */
bool rules_need_entropy(const struct vnode *v)
{
	return vnode_start_draws(v) && (!v->base.index || v->ops->trial || upgrade_in_host(v));
}
