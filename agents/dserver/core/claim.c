// SPDX-License-Identifier: GPL-2.0-or-later
/* The contact node says who goes on with the connections of a member that was given up. */
#include "internal.h"

#include <errno.h>

/* Slots in which a claim is looked up. */
#define CLAIM_SLOTS 32

/* Does anybody keep copies who may now ask for connections of @dead? */
bool claims_expected(const struct vip *v, const struct group_member *dead)
{
	for (uint32_t i = 0; i < v->group.n; i++) {
		const struct group_member *m = &v->group.member[i];

		if (m != dead && m->life != WIRE_DS_MEMBER_LIFE_FAILED &&
		    (m->copies || (xos_addr_eq(&m->addr, &v->d->c.self) && v->d->copies_kept)))
			return true;
	}
	return false;
}

/*
 * The slot of an earlier claim of this connection, else the oldest one of its neighbourhood.
 * Return: NULL if all of these must still be remembered.
 */
static struct claim *claim_slot(struct dserver *d, const struct dserver_conn *conn,
				const struct wire_ds_claim *m, uint64_t *hash)
{
	struct claim *oldest = NULL;

	*hash = dserver_conn_hash(conn);
	*hash = ((*hash ^ m->owner) * 0x100000001b3ULL ^ m->epoch) * 0x9e3779b97f4a7c15ULL;
	for (uint32_t i = 0; i < CLAIM_SLOTS; i++) {
		struct claim *c = &d->claim[((*hash >> 32) + i) % CLAIMS_MAX];

		if (c->hash == *hash)
			return c;
		if (!oldest || c->at_ns < oldest->at_ns)
			oldest = c;
	}
	if (!oldest->member || env_now(d->c.env) - oldest->at_ns >= CLAIM_KEPT_NS)
		return oldest;
	d->stats.refused++;
	return NULL;
}

/*
 * An owner turns to another keeper only when the group says that the former one cannot keep copies. So
 * a copy is the newest one if its keeper could since it was made. The owner itself is eligible only
 * while this node remembers all claims that it has granted since it raised the epoch.
 */
static bool eligible(struct dserver *d, const struct group_member *claimant,
		     const struct group_member *owner, const struct wire_ds_claim *m)
{
	if (owner->epoch <= m->epoch)
		return false;
	if (m->retain)
		return claimant == owner && m->epoch >= owner->probes.retain_epoch &&
		       env_now(d->c.env) < owner->probes.retain_until_ns;
	return (claimant->since <= m->version || MUTANT(dserver_claim_stale)) &&
	       (group_can_keep(claimant) || MUTANT(dserver_claim_ineligible));
}

/* The first eligible claimant gets the connection. Return: positive errno. */
uint32_t claim_judge(struct dserver *d, const struct xos_addr *from, const struct wire_ds_claim *m)
{
	struct dserver_conn conn = { .vip = m->vip, .server = m->server, .client = m->client };
	const struct group_member *keeper;
	struct vip *v = vip_find(d, &m->vip);
	struct group_member *owner;
	struct claim *claim;
	uint64_t hash;

	if (!v || !v->group.self_contact)
		return ENOENT;
	keeper = group_find_addr(&v->group, from);
	owner = (struct group_member *)group_find_number(&v->group, m->owner);
	if (!keeper || !owner)
		return ENOENT;
	if (m->has_authority && m->authority != exclusive_authority(v) &&
	    m->authority != v->group.generation && !MUTANT(dserver_any_contact_grants))
		return ESTALE;
	if (!eligible(d, keeper, owner, m))
		return ESTALE;
	claim = claim_slot(d, &conn, m, &hash);
	if (!claim)
		return ENOSPC;
	if (claim->hash == hash && claim->member != keeper->number && !MUTANT(dserver_claim_twice))
		return EALREADY;
	if (!m->retain && OPS(d, client_set, &conn, keeper->number))
		return EIO;
	*claim = (struct claim){ hash, keeper->number, env_now(d->c.env) };
	if (m->retain)
		return 0;
	*front_steered(d, &conn, &hash) = hash;
	if (owner->grace_ns)
		owner->grace_ns = env_now(d->c.env) + DSERVER_GRACE_NS;
	return 0;
}

void claim_recv(struct dserver *d, const struct env_peer *from, const struct wire_ds_claim *m)
{
	struct wire_ds_claimed answer = { .vip = m->vip, .server = m->server, .client = m->client };
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);

	answer.error = claim_judge(d, &from->addr, m);
	answer.has_error = answer.error != 0;
	answer.retained = m->epoch;
	answer.has_retained = m->retain;
	if (!wire_ds_claimed_encode(&answer, &out))
		env_send(d->c.env, &from->addr, ENV_STREAM, buf_bytes(&out));
}
