// SPDX-License-Identifier: GPL-2.0-or-later
#include "group.h"

#include <common/base/assert.h>
#include <common/base/be.h>

bool group_ports_have(const uint16_t *ports, uint16_t port)
{
	for (uint32_t i = 0; i < GROUP_SERVED_MAX && ports[i]; i++) {
		if (ports[i] == port)
			return true;
	}
	return false;
}

struct bytes group_ports_encode(const uint16_t *ports, uint32_t max, uint8_t *out)
{
	size_t n = 0;

	for (; n < max && ports[n]; n++)
		be16_store(out + 2 * n, ports[n]);
	return bytes_of(out, 2 * n);
}

void group_ports_decode(struct bytes in, uint16_t *ports)
{
	for (size_t i = 0; i < in.len / 2; i++)
		ports[i] = be16_load(in.data + 2 * i);
}

const struct group_member *group_find(const struct group *g, struct bytes name)
{
	for (uint32_t i = 0; i < g->n; i++) {
		if (bytes_eq(group_member_name(&g->member[i]), name))
			return &g->member[i];
	}
	return NULL;
}

const struct group_member *group_find_addr(const struct group *g, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < g->n; i++) {
		if (xos_addr_eq(&g->member[i].addr, addr))
			return &g->member[i];
	}
	return NULL;
}

const struct group_member *group_find_number(const struct group *g, uint32_t number)
{
	for (uint32_t i = 0; i < g->n; i++) {
		if (g->member[i].number == number)
			return &g->member[i];
	}
	return NULL;
}

static bool serves_no_port(const struct group_member *m)
{
	return m->unhealthy && !m->closed[0];
}

/* Is there anybody for new clients of whom nothing bad is known? */
static bool has_alive(const struct group *g, bool healthy)
{
	for (uint32_t i = 0; i < g->n; i++) {
		const struct group_member *m = &g->member[i];

		if (group_gets_clients(m) && m->life == WIRE_DS_MEMBER_LIFE_ALIVE &&
		    !(healthy && serves_no_port(m)))
			return true;
	}
	return false;
}

uint32_t group_given(const struct group *g, const struct group_member *m)
{
	/* While others take over what it had, its clients get no reset. */
	if (m->life == WIRE_DS_MEMBER_LIFE_FAILED && m->grace_ns && has_alive(g, false))
		return WIRE_DS_MEMBER_STATE_DRAINING;
	if (m->life == WIRE_DS_MEMBER_LIFE_FAILED)
		return WIRE_DS_MEMBER_STATE_DOWN;
	if ((m->life == WIRE_DS_MEMBER_LIFE_SUSPECTED || serves_no_port(m)) &&
	    m->state == WIRE_DS_MEMBER_STATE_ACTIVE && has_alive(g, true))
		return WIRE_DS_MEMBER_STATE_DRAINING;
	return m->state;
}

static int member_add(struct group *g, const struct group_member *m)
{
	xassert(g->n <= GROUP_MEMBER_MAX);
	if (g->n == GROUP_MEMBER_MAX)
		return -ENOSPC;
	if (group_find_addr(g, &m->addr))
		return -EEXIST;
	g->member[g->n] = *m;
	g->member[g->n++].number = g->next_number++;
	g->version++;
	return 1;
}

int group_member_set(struct group *g, const struct group_member *m, unsigned int fields)
{
	const struct group_member *old = group_find(g, group_member_name(m));
	const struct group_member *other;
	struct group_member new;

	if (!m->name_len || m->weight > 1000)
		return -EINVAL;
	if (!old)
		return fields & GROUP_SET_ADDR ? member_add(g, m) : -ENOENT;
	new = *old;
	if (fields & GROUP_SET_ADDR) {
		other = group_find_addr(g, &m->addr);
		if (other && other != old)
			return -EEXIST;
		new.addr = m->addr;
	}
	if (fields & GROUP_SET_WEIGHT)
		new.weight = m->weight;
	if (fields & GROUP_SET_STATE) {
		new.state = m->state;
		new.self_drained = m->self_drained;
		new.has_left &= new.state == old->state;
	}
	if (fields & GROUP_SET_DEADLINE)
		new.deadline_s = m->deadline_s;
	if (new.weight == old->weight &&new.state == old->state &&
	    old->self_drained == new.self_drained &&
	    old->deadline_s == new.deadline_s &&xos_addr_eq(&new.addr, &old->addr))
		return 0;
	g->version++;
	if (!group_gets_clients(old) && group_gets_clients(&new))
		new.since = g->version;
	g->member[old - g->member] = new;
	return 1;
}

int group_member_del(struct group *g, struct bytes name)
{
	const struct group_member *m = group_find(g, name);
	uint32_t i;

	if (!m)
		return -ENOENT;
	if (m->contact)
		return -EBUSY;
	i = (uint32_t)(m - g->member);
	xassert(i < g->n);
	memmove(&g->member[i], &g->member[i + 1], (g->n - i - 1) * sizeof(*m));
	g->n--;
	g->version++;
	return 0;
}

bool group_booted(struct group *g, uint32_t number, uint64_t boot)
{
	const struct group_member *m = group_find_number(g, number);
	struct group_member *changed;

	if (!m || m->boot == boot)
		return false;
	changed = &g->member[m - g->member];
	changed->boot = boot;
	changed->since = ++g->version;
	return true;
}

int group_encode(const struct group *g, struct buf *out)
{
	uint8_t closed[GROUP_MEMBER_MAX][WIRE_DS_SERVED_MAX];
	struct wire_ds_member v[GROUP_MEMBER_MAX];
	struct wire_ds_group m = {
		.vip = g->vip,
		.version = g->version,
		.next_number = g->next_number,
		.generation = g->generation,
		.has_generation = g->generation != 0,
		.members = { .v = v, .n = g->n },
	};

	for (uint32_t i = 0; i < g->n; i++) {
		const struct group_member *gm = &g->member[i];

		v[i] = (struct wire_ds_member){
			.number = gm->number,
			.name = group_member_name(gm),
			.addr = gm->addr,
			.weight = gm->weight,
			.state = gm->state,
			.contact = gm->contact,
			.life = gm->life,
			.has_life = gm->life != WIRE_DS_MEMBER_LIFE_ALIVE,
			.epoch = gm->epoch,
			.has_epoch = gm->epoch != 0,
			.since = gm->since,
			.has_since = gm->since != 0,
			.boot = gm->boot,
			.has_boot = gm->boot != 0,
			.unhealthy = gm->unhealthy,
			.closed = group_ports_encode(gm->closed, GROUP_SERVED_MAX, closed[i]),
			.has_closed = gm->closed[0] != 0,
			.self_drained = gm->self_drained,
			.deadline_s = gm->deadline_s,
			.has_deadline_s = gm->deadline_s != 0,
		};
	}
	return wire_ds_group_encode(&m, out);
}

/* Fill @g->member from a message; false when it contradicts itself. */
static bool members_decode(struct group *g, const struct wire_ds_group *m)
{
	struct wire_ds_member wm;
	size_t pos = 0;

	g->n = 0;
	while (wire_ds_member_list_next(&m->members, &pos, &wm)) {
		struct group_member *gm = &g->member[g->n];

		if (g->n == GROUP_MEMBER_MAX || group_find(g, wm.name) ||
		    group_find_addr(g, &wm.addr))
			return false;
		for (uint32_t i = 0; i < g->n; i++) {
			if (g->member[i].number == wm.number)
				return false;
		}
		*gm = (struct group_member){
			.number = wm.number,
			.name_len = (uint8_t)wm.name.len,
			.contact = wm.contact,
			.addr = wm.addr,
			.weight = wm.weight,
			.state = wm.state,
			.life = wm.has_life ? wm.life : WIRE_DS_MEMBER_LIFE_ALIVE,
			.epoch = wm.epoch,
			.since = wm.since,
			.boot = wm.boot,
			.unhealthy = wm.unhealthy,
			.self_drained = wm.self_drained,
			.deadline_s = wm.deadline_s,
		};
		memcpy(gm->name, wm.name.data, wm.name.len);
		group_ports_decode(wm.closed, gm->closed);
		g->n++;
	}
	return true;
}

int group_apply(struct group *g, const struct wire_ds_group *m)
{
	struct group new = *g;

	xassert(xos_addr_eq(&g->vip, &m->vip));
	if (m->version <= g->version)
		return 0;
	new.version = m->version;
	new.generation = m->generation;
	new.next_number = m->next_number;
	if (!members_decode(&new, m))
		return -EBADMSG;
	*g = new;
	return 1;
}
