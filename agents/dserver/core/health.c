// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Members report their listeners and health checks, and the contact node decides whose server is
 * down. A vip may cover all ports, so the decision compares members: a closed port counts only if
 * clients use it and another member has it open.
 */
#include <common/base/be.h>

#include "internal.h"

static struct bytes ports_encode(const uint16_t *ports, uint32_t max, uint8_t *out)
{
	size_t n = 0;

	for (; n < max && ports[n]; n++)
		be16_store(out + 2 * n, ports[n]);
	return bytes_of(out, 2 * n);
}

static void ports_decode(struct bytes in, uint16_t *ports)
{
	for (size_t i = 0; i < in.len / 2; i++)
		ports[i] = be16_load(in.data + 2 * i);
}

/* @listening and @served are buffers of the attributes' greatest lengths. */
void health_write(const struct vip *v, struct wire_ds_join *j, uint8_t *listening, uint8_t *served)
{
	j->failing = v->health.failing;
	j->drain = v->health.drain;
	j->fitness = v->health.fitness;
	j->has_fitness = j->fitness;
	j->has_listening = j->has_served = v->health.known;
	j->listening = ports_encode(v->health.listening, GROUP_LISTENING_MAX, listening);
	j->served = ports_encode(v->health.served, GROUP_SERVED_MAX, served);
}

bool group_health_listens(const struct group_health *h, uint16_t port)
{
	for (uint32_t i = 0; i < GROUP_LISTENING_MAX && h->listening[i]; i++) {
		if (h->listening[i] == port)
			return true;
	}
	return false;
}

/* Has @h lost a port that it served and @other has, or has it none of those that @other serves? */
static bool worse_than(const struct group_health *h, const struct group_health *other)
{
	uint32_t wanted = 0, open = 0;

	for (uint32_t i = 0; i < GROUP_SERVED_MAX; i++) {
		if (!group_health_listens(h, h->served[i]) &&
		    group_health_listens(other, h->served[i]))
			return true;
		if (group_health_listens(other, other->served[i])) {
			wanted++;
			open += group_health_listens(h, other->served[i]);
		}
	}
	return wanted && !open;
}

static bool is_unhealthy(const struct group *g, const struct group_member *m)
{
	for (uint32_t i = 0; m->health.known && i < g->n; i++) {
		const struct group_member *o = &g->member[i];

		if (group_gets_clients(o) && o->life == WIRE_DS_MEMBER_LIFE_ALIVE &&
		    !o->health.failing && worse_than(&m->health, &o->health))
			return true;
	}
	return m->health.failing || m->unreachable;
}

/* (contact node) Return: whether the group changed. */
bool health_judge(struct vip *v)
{
	bool changed = false;

	for (uint32_t i = 0; i < v->group.n; i++) {
		struct group_member *m = &v->group.member[i];
		bool self = xos_addr_eq(&m->addr, &v->d->c.self);

		if (self)
			m->health = v->health;
		m->reported |= self;
	}
	for (uint32_t i = 0; i < v->group.n; i++) {
		struct group_member *m = &v->group.member[i];

		if (!m->reported || m->unhealthy == (m->weight && is_unhealthy(&v->group, m)))
			continue;
		m->unhealthy = !m->unhealthy;
		changed = true;
		v->group.version++;
		if (!m->unhealthy)
			m->since = v->group.version;
		v->d->stats.unhealthy += m->unhealthy;
		env_log(v->d->c.env, ENV_WARN, ENV_SUB_DSERVER, "member %.*s %s", (int)m->name_len,
			m->name,
			!m->unhealthy ? "is healthy again" :
			m->health.failing ?
					"gets no new clients: its health check fails" :
			m->unreachable ?
					"gets no new clients: connections through the tunnel fail" :
					"gets no new clients: its server is not listening");
	}
	return drain_requests(v) || changed;
}

void dserver_path_set(struct dserver *d, const struct xos_addr *vip, uint32_t number, bool works)
{
	struct vip *v = vip_find(d, vip);
	struct group_member *m = v ? (struct group_member *)group_find_number(&v->group, number) :
				     NULL;

	if (!m || !v->group.self_contact || m->unreachable != works)
		return;
	m->unreachable = !works;
	if (health_judge(v))
		vip_changed(v);
}

static bool health_eq(const struct group_health *a, const struct group_health *b)
{
	return a->known == b->known && a->failing == b->failing && a->drain == b->drain &&
	       a->fitness == b->fitness &&
	       !memcmp(a->listening, b->listening, sizeof(a->listening)) &&
	       !memcmp(a->served, b->served, sizeof(a->served));
}

/* (contact node) Take a member's report. Return: whether the group changed. */
bool health_read(struct vip *v, struct group_member *m, const struct wire_ds_join *j)
{
	struct group_health h = { .known = j->has_listening,
				  .failing = j->failing,
				  .drain = j->drain,
				  .fitness = j->fitness };

	ports_decode(j->listening, h.listening);
	ports_decode(j->served, h.served);
	if (m->reported && health_eq(&h, &m->health))
		return false;
	m->reported = true;
	m->health = h;
	return health_judge(v);
}

void dserver_health_set(struct dserver *d, const struct xos_addr *vip,
			const struct group_health *health)
{
	struct vip *v = vip_find(d, vip);

	if (!v || health_eq(health, &v->health))
		return;
	v->health = *health;
	if (!v->group.self_contact)
		vip_report(v);
	else if (health_judge(v))
		vip_changed(v);
	if (v->group.self_contact && v->front.pair && v->front.synced && health->fitness)
		front_tell(v);
}
