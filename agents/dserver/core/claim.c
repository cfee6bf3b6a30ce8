// SPDX-License-Identifier: GPL-2.0-or-later
/* The contact node says who goes on with the connections of a member that was given up. */
#include "internal.h"

#include <errno.h>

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

static struct claim *claim_slot(struct dserver *d, const struct dserver_conn *conn,
				const struct wire_ds_claim *m, uint64_t *hash)
{
	front_steered(d, conn, hash);
	*hash = (*hash ^ m->owner) * 0x100000001b3ULL ^ m->epoch;
	return &d->claim[*hash % CLAIMS_MAX];
}

/*
 * An owner turns to another keeper only when the group says that the former one cannot keep copies. So
 * a copy is the newest one if its keeper could since it was made. Return: positive errno.
 */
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
	if (owner->epoch <= m->epoch ||
	    (keeper->since > m->version && !MUTANT(dserver_claim_stale)))
		return ESTALE;
	claim = claim_slot(d, &conn, m, &hash);
	if (claim->hash == hash && claim->member != keeper->number)
		return EALREADY;
	if (OPS(d, client_set, &conn, keeper->number))
		return EIO;
	*claim = (struct claim){ .hash = hash, .member = keeper->number };
	*front_steered(d, &conn, &hash) = hash;
	if (owner->grace_ns)
		owner->grace_ns = env_now(d->c.env) + DSERVER_GRACE_NS;
	return 0;
}
