// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Where virtual nodes are that have no replica here. When a service or a client calls one, this
 * vnoded asks the members in the grid's registry, and the vnodeds that share a virtual node with it.
 * Any of them that has a replica reports where all replicas are.
 */
#include "vnoded.h"

#include <stdlib.h>
#include <string.h>

#include <common/base/assert.h>
#include <vnode/lifecycle/registry.h>

bool place_name_valid(struct bytes name)
{
	uint8_t message[256];
	struct buf b = buf_of(message, sizeof(message));

	return !wire_vn_find_encode(&(struct wire_vn_find){ .name = name }, &b);
}

struct place *place_by_name(struct vnoded *d, struct bytes name)
{
	struct place *p;

	cds_list_for_each_entry(p, &d->places, node) {
		if (bytes_eq(bytes_str(p->name), name))
			return p;
	}
	return NULL;
}

struct place *place_by_group(struct vnoded *d, uint64_t group)
{
	struct place *p;

	cds_list_for_each_entry(p, &d->places, node) {
		if (p->group == group)
			return p;
	}
	return NULL;
}

bool place_choose(struct place *p, uint64_t since_ns)
{
	for (uint32_t i = 0; i < p->n; i++, p->at = (p->at + 1) % p->n) {
		if (p->heard_ns[p->at] && p->heard_ns[p->at] >= since_ns)
			return true;
	}
	return false;
}

void place_forget(struct vnoded *d, struct place *p)
{
	cds_list_del(&p->node);
	d->place_count--;
	free(p);
}

void places_end(struct vnoded *d)
{
	struct place *p, *next;

	cds_list_for_each_entry_safe(p, next, &d->places, node)
		place_forget(d, p);
}

/* --- questions --------------------------------------------------------------------------- */

void peer_set_add(struct peer_set *set, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < set->n; i++) {
		if (xos_addr_eq(&set->v[i], addr))
			return;
	}
	if (set->n < VNODED_PEERS_MAX)
		set->v[set->n++] = *addr;
}

static void add_other(struct vnoded *d, struct peer_set *set, const struct xos_addr *addr)
{
	if (!xos_addr_eq(addr, vnoded_addr(d)))
		peer_set_add(set, addr);
}

static void add_cached(struct vnoded *d, struct peer_set *set, const struct place *p)
{
	for (uint32_t i = 0; p && i < p->n; i++)
		add_other(d, set, &p->member[i]);
}

void place_peers(struct vnoded *d, struct bytes name, struct peer_set *out)
{
	struct order_info info;
	struct replica *r;
	struct listing l;

	out->n = 0;
	registry_find(d, name, &l);
	for (uint32_t i = 0; i < l.n; i++)
		add_other(d, out, &l.members[i].addr);
	add_cached(d, out, place_by_name(d, name));
	cds_list_for_each_entry(r, &d->replicas, node) {
		order_group_info(r->group, &info);
		for (uint32_t i = 0; i < info.members.n; i++)
			add_other(d, out, &info.members.v[i].addr);
	}
}

bool place_registered(struct vnoded *d, struct bytes name)
{
	struct listing l;

	return registry_find(d, name, &l);
}

bool place_uncertain(struct vnoded *d, struct bytes name)
{
	return replica_unnamed(d) && !place_registered(d, name);
}

uint32_t place_ask(struct vnoded *d, struct bytes name, uint64_t ticket)
{
	struct place *p = place_by_name(d, name);
	struct peer_set peers = { .n = 0 };

	if (p)
		p->asked_ns = vnoded_now(d);
	/* While one member responds, it reports any change of the members. */
	for (uint32_t i = 0; p && i < p->n && !peers.n; i++) {
		if (p->heard_ns[i] && p->asked_ns - p->heard_ns[i] < ENV_SEC)
			add_cached(d, &peers, p);
	}
	if (!peers.n)
		place_peers(d, name, &peers);
	for (uint32_t i = 0; i < peers.n; i++)
		VNODED_SEND(d, &peers.v[i], vn_find, .name = name, .ticket = ticket,
			    .has_ticket = ticket != 0);
	return peers.n + (!ticket && registry_in_use(d));
}

/* --- answers ----------------------------------------------------------------------------- */

void place_tell(const struct replica *r, const struct xos_addr *to)
{
	struct wire_vn_member v[WIRE_VN_MEMBERS_MAX];
	struct order_member leader = { .tag = 0 };
	struct order_info info;
	uint32_t n = 0;

	order_group_info(r->group, &info);
	order_leader(r->group, &leader);
	for (uint32_t i = 0; i < info.members.n && n < WIRE_VN_MEMBERS_MAX; i++) {
		const struct order_member *o =
			info.members.v[i].tag == leader.tag ? &leader : &info.members.v[i];

		if (o->roles & ORDER_VOTER)
			v[n++] = (struct wire_vn_member){ .id = o->id,
							  .addr = o->addr,
							  .tag = o->tag };
	}
	if (n)
		VNODED_SEND(r->d, to, vn_place, .name = bytes_str(replica_name(r)), .group = r->id,
			    .members = { .v = v, .n = n }, .applied = info.applied,
			    .has_applied = true);
}

static void take_find(struct vnoded *d, const struct env_peer *from, const struct wire_vn_find *m)
{
	struct replica *r = replica_by_name(d, m->name);

	if (!r && m->ticket && !replica_unnamed(d))
		VNODED_SEND(d, &from->addr, vn_answer, .ticket = m->ticket,
			    .result = WIRE_VN_RESULT_NO_GROUP);
	if (r && r->group)
		place_tell(r, &from->addr);
}

static struct place *place_new(struct vnoded *d, struct bytes name, uint64_t group)
{
	struct place *p = calloc(1, sizeof(*p));

	xassert(p);
	if (d->place_count == VNODED_PLACES_MAX)
		place_forget(d, cds_list_first_entry(&d->places, struct place, node));
	memcpy(p->name, name.data, name.len);
	p->group = group;
	cds_list_add_tail(&p->node, &d->places);
	d->place_count++;
	return p;
}

struct place *place_note(struct vnoded *d, struct bytes name, uint64_t group,
			 const struct order_members *members)
{
	struct place *p = place_by_name(d, name), before;

	if (p && p->group != group) {
		place_forget(d, p);
		p = NULL;
	}
	if (!p)
		p = place_new(d, name, group);
	before = *p;
	p->n = 0;
	for (uint32_t i = 0; i < members->n && p->n < WIRE_VN_MEMBERS_MAX; i++) {
		if (!(members->v[i].roles & ORDER_VOTER))
			continue;
		p->member[p->n] = members->v[i].addr;
		p->heard_ns[p->n] = 0;
		for (uint32_t j = 0; j < before.n; j++) {
			if (xos_addr_eq(&before.member[j], &p->member[p->n]))
				p->heard_ns[p->n] = before.heard_ns[j];
		}
		p->n++;
	}
	if (!p->n) {
		place_forget(d, p);
		return NULL;
	}
	p->at %= p->n;
	return p;
}

static void take_place(struct vnoded *d, const struct env_peer *from, const struct wire_vn_place *m)
{
	struct order_members members = { .n = 0 };
	struct wire_vn_member v;
	struct place *p;
	size_t pos = 0;

	if (registry_fate(d, m->group) != REGISTRY_LIVE)
		return;
	while (wire_vn_member_list_next(&m->members, &pos, &v))
		members.v[members.n++] =
			(struct order_member){ .addr = v.addr, .roles = ORDER_VOTER };
	p = place_note(d, m->name, m->group, &members);
	if (!p)
		return;
	p->applied = m->applied > p->applied ? m->applied : p->applied;
	for (uint32_t i = 0; i < p->n; i++) {
		if (xos_addr_eq(&p->member[i], &from->addr))
			p->heard_ns[i] = env_now(env_uv_env(d->agent.env));
	}
}

bool place_recv(struct vnoded *d, const struct env_peer *from, const struct wire_header *h)
{
	union {
		struct wire_vn_find find;
		struct wire_vn_place place;
	} m;

	if (h->type == WIRE_VN_FIND && !wire_vn_find_body_decode(h, &m.find))
		take_find(d, from, &m.find);
	else if (h->type == WIRE_VN_PLACE && !wire_vn_place_body_decode(h, &m.place) &&
		 m.place.members.raw.len)
		take_place(d, from, &m.place);
	else
		return false;
	return true;
}
