// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * The grid picks the members, the contact node and the standby. Each pair has a generation. Agents
 * also pass the latest pair on to each other, so that a node with an outdated copy of the desired
 * state neither takes over nor ignores the contact node.
 */
#include "internal.h"

void roles_send(struct vip *v, const struct xos_addr *to)
{
	uint8_t mem[WIRE_DS_ROLES_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));
	const struct wire_ds_roles m = { .vip = v->group.vip,
					 .generation = v->front.generation,
					 .contact = v->front.peer[0],
					 .standby = v->front.peer[1],
					 .has_standby = v->front.pair };

	if (!wire_ds_roles_encode(&m, &out))
		env_send(v->d->c.env, to, ENV_STREAM, buf_bytes(&out));
}

static void roles_adopt(struct vip *v, const struct dserver_roles *r)
{
	if (r->generation > v->front.generation || MUTANT(dserver_old_roles_accepted))
		front_replace(v, r);
}

bool roles_recv(struct dserver *d, const struct wire_header *h)
{
	struct wire_ds_roles m;
	struct vip *v;

	if (h->type != WIRE_DS_ROLES || wire_ds_roles_body_decode(h, &m))
		return false;
	v = vip_find(d, &m.vip);
	if (v)
		roles_adopt(v, &(struct dserver_roles){ m.generation, m.contact, m.standby });
	return true;
}

int dserver_roles_set(struct dserver *d, const struct xos_addr *vip, const struct dserver_roles *r)
{
	struct vip *v = vip_find(d, vip);

	xassert(r->generation);
	if (!v)
		return vip_create(d, vip, r);
	roles_adopt(v, r);
	return 0;
}

struct dserver_view dserver_view(struct dserver *d, const struct xos_addr *vip)
{
	const struct vip *v = vip_find(d, vip);
	const struct front *f = &v->front;
	struct dserver_view view = { .roles = { .generation = f->generation,
						.contact = f->peer[0] },
				     .ours = f->ours,
				     .waiting = f->waiting,
				     .isolated = f->ours && v->isolated_ns,
				     .withdrawn = v->group.self_contact ? v->announce.withdrawn : 0,
				     .silent_ns = env_now(d->c.env) - f->heard_ns };

	view.pair_lost = v->announce.lost_generation == f->generation;
	if (f->pair)
		view.roles.standby = f->peer[1];
	return view;
}

static bool is_listed(const struct group_member *m, const struct group_member *list, uint32_t n)
{
	for (uint32_t i = 0; i < n; i++) {
		if (xos_addr_eq(&list[i].addr, &m->addr))
			return true;
	}
	return false;
}

static void member_ensure(struct group *g, const struct group_member *wanted)
{
	struct group_member *old = (struct group_member *)group_find_addr(g, &wanted->addr);
	unsigned int fields = GROUP_SET_ADDR | GROUP_SET_WEIGHT | GROUP_SET_DEADLINE;
	struct group_member m = *wanted;

	/* The node that founded the group has entered itself under its host name. */
	if (old && !group_find(g, group_member_name(&m))) {
		memcpy(old->name, m.name, m.name_len);
		old->name_len = m.name_len;
		g->version++;
	}
	if (!old || !old->self_drained || m.state != WIRE_DS_MEMBER_STATE_ACTIVE)
		fields |= GROUP_SET_STATE;
	/* A new member gets clients when its agent has reported. */
	m.life = WIRE_DS_MEMBER_LIFE_SUSPECTED;
	if (old == group_find(g, group_member_name(&m)))
		group_member_set(g, &m, fields);
}

void dserver_members_set(struct dserver *d, const struct xos_addr *vip,
			 const struct group_member *list, uint32_t n)
{
	struct vip *v = vip_find(d, vip);
	struct group *g = &v->group;
	uint64_t version = g->version;

	xassert(g->self_contact);
	for (uint32_t i = g->n; i--;) {
		if (!is_listed(&g->member[i], list, n))
			group_member_del(g, group_member_name(&g->member[i]));
	}
	for (uint32_t i = 0; i < n; i++)
		member_ensure(g, &list[i]);
	if (g->version != version)
		vip_changed(v);
}
