// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Members report their listeners and health checks, and the contact node decides whose server is
 * down. A vip may cover all ports, so the decision compares members: a closed port counts only if
 * clients use it and another member has it open.
 * Each port is judged separately, so one that is down everywhere does not affect the others.
 */
#include "internal.h"

void health_write(const struct vip *v, struct wire_ds_join *j, struct health_buffers *b)
{
	j->failing = v->health.failing;
	j->leaderless = v->health.leaderless;
	j->drain = v->health.drain;
	j->fitness = v->health.fitness;
	j->has_fitness = j->fitness;
	j->has_listening = v->health.known;
	j->has_served = v->health.known || v->health.served[0];
	j->listening = group_ports_encode(v->health.listening, GROUP_LISTENING_MAX, b->listening);
	j->served = group_ports_encode(v->health.served, GROUP_SERVED_MAX, b->served);
	j->down = group_ports_encode(v->health.down, GROUP_SERVED_MAX, b->down);
	j->has_down = j->down.len;
}

bool group_health_listens(const struct group_health *h, uint16_t port)
{
	for (uint32_t i = 0; i < GROUP_LISTENING_MAX && h->listening[i]; i++) {
		if (h->listening[i] == port)
			return true;
	}
	return false;
}

static bool is_candidate(const struct group_member *m)
{
	return group_gets_clients(m) && m->life == WIRE_DS_MEMBER_LIFE_ALIVE && m->reported &&
	       !m->health.failing && !m->unreachable;
}

/* A port that is redirected to a container works without a listener. */
enum port_state { PORT_DOWN, PORT_NO_LISTENER, PORT_UP };

static enum port_state port_state(const struct group_member *m, uint16_t port)
{
	if (group_ports_have(m->health.down, port) || group_ports_have(m->blocked, port))
		return PORT_DOWN;
	return group_health_listens(&m->health, port) ? PORT_UP : PORT_NO_LISTENER;
}

bool health_can_serve(const struct group_member *m)
{
	const struct group_health *h = &m->health;

	if (!group_gets_clients(m) || h->failing || h->leaderless || m->unreachable)
		return false;
	for (uint32_t i = 0; i < GROUP_SERVED_MAX && h->served[i]; i++) {
		/* Without a listener, the path probe blocks the port unless it is redirected. */
		if (port_state(m, h->served[i]) != PORT_DOWN)
			return true;
	}
	return false;
}

static bool others_serve_better(const struct group *g, const struct group_member *m, uint16_t port)
{
	enum port_state state = port_state(m, port);

	if (state == PORT_UP || (state == PORT_NO_LISTENER && !m->health.known))
		return false;
	for (const struct group_member *o = g->member; o < g->member + g->n; o++) {
		if (is_candidate(o) && port_state(o, port) > state)
			return true;
	}
	return false;
}

/* Fills the zeroed list @closed if the member still serves other ports. */
static bool is_unhealthy(const struct vip *v, const struct group_member *m, uint16_t *closed)
{
	const uint16_t *served = m->health.served;
	uint32_t n = 0, open = 0;

	if (m->health.failing || m->unreachable)
		return true;
	for (uint32_t i = 0; i < GROUP_SERVED_MAX && served[i]; i++) {
		if (others_serve_better(&v->group, m, served[i]))
			closed[n++] = served[i];
		else
			open += port_state(m, served[i]) != PORT_DOWN;
	}
	if (!open)
		memset(closed, 0, n * sizeof(*closed));
	return n || (served[0] && !open);
}

static const char *verdict(const struct group_member *m)
{
	if (!m->unhealthy)
		return "is healthy again";
	if (m->closed[0])
		return "gets no new clients on the ports whose server is down";
	if (m->health.failing || m->health.down[0])
		return "gets no new clients: its health check fails";
	if (m->unreachable || m->blocked[0])
		return "gets no new clients: connections through the tunnel fail";
	return "gets no new clients: its server is not listening";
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
		uint16_t closed[GROUP_SERVED_MAX] = { 0 };
		bool unhealthy = m->weight && is_unhealthy(v, m, closed);

		xassert(unhealthy || !closed[0]);
		if (!m->reported ||
		    (m->unhealthy == unhealthy && !memcmp(m->closed, closed, sizeof(closed))))
			continue;
		v->d->stats.unhealthy += unhealthy && !m->unhealthy;
		m->unhealthy = unhealthy;
		memcpy(m->closed, closed, sizeof(closed));
		changed = true;
		v->group.version++;
		if (!m->unhealthy)
			m->since = v->group.version;
		env_log(v->d->c.env, ENV_WARN, ENV_SUB_DSERVER, "member %.*s %s", (int)m->name_len,
			m->name, verdict(m));
	}
	return drain_requests(v) || changed;
}

void dserver_path_set(struct dserver *d, const struct xos_addr *vip, uint32_t number, bool works,
		      const uint16_t *blocked)
{
	static const uint16_t none[GROUP_SERVED_MAX];
	struct vip *v = vip_find(d, vip);
	struct group_member *m = v ? (struct group_member *)group_find_number(&v->group, number) :
				     NULL;

	blocked = blocked ?: none;
	if (!m || !v->group.self_contact ||
	    (m->unreachable != works && !memcmp(m->blocked, blocked, sizeof(none))))
		return;
	m->unreachable = !works;
	memcpy(m->blocked, blocked, sizeof(none));
	if (health_judge(v))
		vip_changed(v);
}

static bool health_eq(const struct group_health *a, const struct group_health *b)
{
	return a->known == b->known && a->failing == b->failing && a->drain == b->drain &&
	       a->program == b->program && a->leaderless == b->leaderless &&
	       a->no_quorum == b->no_quorum && a->fitness == b->fitness &&
	       !memcmp(a->down, b->down, sizeof(a->down)) &&
	       !memcmp(a->listening, b->listening, sizeof(a->listening)) &&
	       !memcmp(a->served, b->served, sizeof(a->served));
}

/* (contact node) Take a member's report. Return: whether the group changed. */
bool health_read(struct vip *v, struct group_member *m, const struct wire_ds_join *j)
{
	struct group_health h = { .known = j->has_listening,
				  .failing = j->failing,
				  .drain = j->drain,
				  .leaderless = j->leaderless,
				  .fitness = j->fitness };

	group_ports_decode(j->listening, h.listening);
	group_ports_decode(j->down, h.down);
	group_ports_decode(j->served, h.served);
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
