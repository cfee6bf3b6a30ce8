// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Distinguishes a failure of other nodes from a failure of this node's own link. An isolated
 * contact node declares no member failed, and an isolated standby does not take over. A standby
 * also asks the members whether they reach the contact node, as SWIM's indirect probe does.
 */
#include "internal.h"

/* Interval of probes while no router is known. */
#define ROUTER_SEARCH_NS (10 * ENV_SEC)
/* TCP's retransmission timeout grows during an outage to about its length, at most to this. */
#define BACKOFF_MAX_NS	 (120 * ENV_SEC)

static void probe_routers(struct dserver *d)
{
	uint64_t now = env_now(d->c.env), since = now - d->router_asked_ns;
	bool urgent = now - d->heard_ns >= DSERVER_SUSPECT_NS / 2;

	if (d->router_known ? !urgent || since < DSERVER_BEAT_NS / 2 :
			      d->router_asked_ns && since < ROUTER_SEARCH_NS)
		return;
	d->router_asked_ns = now;
	OPS(d, probe, NULL);
}

/*
 * Called by each vip that judges other nodes, every DSERVER_BEAT_NS. Time in which the agent did
 * not run does not count as silence; it is excused once, however many vips there are.
 */
void reach_look(struct dserver *d)
{
	uint64_t now = env_now(d->c.env);

	d->heard_ns = suspect_excuse(d->heard_ns,
				     suspect_overslept(&d->watched_ns, DSERVER_BEAT_NS, now), now);
	probe_routers(d);
}

void dserver_routers_changed(struct dserver *d)
{
	d->router_known = false;
}

/* The number of others that this node should hear. */
uint32_t reach_witnesses(const struct vip *v)
{
	uint32_t n = v->d->router_known;

	for (uint32_t i = 0; i < v->group.n; i++) {
		const struct group_member *m = &v->group.member[i];

		n += m->life != WIRE_DS_MEMBER_LIFE_FAILED && !xos_addr_eq(&m->addr, &v->d->c.self);
	}
	return n;
}

/* Update and return the state. The silence of a single witness counts as that one's failure. */
bool reach_isolated(struct vip *v)
{
	struct dserver *d = v->d;
	uint64_t now = env_now(d->c.env), outage;
	bool isolated = now - d->heard_ns >= DSERVER_SUSPECT_NS && reach_witnesses(v) >= 2 &&
			!MUTANT(dserver_isolation_ignored);

	if (isolated && !v->isolated_ns) {
		v->isolated_ns = d->heard_ns | 1;
		d->stats.isolated++;
		env_log(d->c.env, ENV_WARN, ENV_SUB_DSERVER,
			"no member and no router responds: check this node's link");
	} else if (!isolated && v->isolated_ns) {
		outage = now - v->isolated_ns;
		v->front.patient_ns = now + (outage < BACKOFF_MAX_NS ? outage : BACKOFF_MAX_NS);
		v->isolated_ns = 0;
	}
	return isolated;
}

static void send_probe(struct vip *v, const struct xos_addr *to)
{
	struct buf out = buf_of(v->d->msg, MSG_BUF_LEN);
	struct wire_ds_probe m = { .vip = v->group.vip };

	if (!wire_ds_probe_encode(&m, &out))
		env_send(v->d->c.env, to, ENV_STREAM, buf_bytes(&out));
}

static void send_alive(struct vip *v, const struct xos_addr *to, bool contact)
{
	struct buf out = buf_of(v->d->msg, MSG_BUF_LEN);
	struct wire_ds_alive m = { .vip = v->group.vip, .contact = contact };

	if (!wire_ds_alive_encode(&m, &out))
		env_send(v->d->c.env, to, ENV_STREAM, buf_bytes(&out));
}

void reach_probe_members(struct vip *v, const struct xos_addr *contact)
{
	for (uint32_t i = 0; i < v->group.n; i++) {
		const struct xos_addr *addr = &v->group.member[i].addr;

		if (xos_addr_eq(addr, &v->d->c.self))
			continue;
		OPS(v->d, probe, addr);
		if (!xos_addr_eq(addr, contact))
			send_probe(v, addr);
	}
}

/* (standby) Look for a reason not to take over from a silent contact node. */
void reach_contact_silent(struct vip *v, const struct xos_addr *contact)
{
	const struct group_member *c = group_find_addr(&v->group, contact);
	uint64_t now = env_now(v->d->c.env);
	struct front *f = &v->front;

	reach_probe_members(v, contact);
	if (reach_isolated(v))
		f->excused_ns = now;
	/* After an outage, hosts answer long before the agents' connections recover. */
	else if (c && now < f->patient_ns && c->host_ns > f->excused_ns)
		f->excused_ns = c->host_ns;
}

static void probe_recv(struct vip *v, const struct xos_addr *from)
{
	send_alive(v, from, v->group.self_contact);
	if (!v->front.ours && front_is_peer(v, from) && !xos_addr_eq(from, &v->group.contact))
		send_probe(v, &v->group.contact);
}

static void contact_alive(struct vip *v, const struct xos_addr *from)
{
	const struct xos_addr *peer = v->front.peer;

	if (v->front.ours && !MUTANT(dserver_members_unasked))
		v->front.excused_ns = env_now(v->d->c.env);
	else if (!v->front.ours && v->front.pair && xos_addr_eq(from, &v->group.contact))
		send_alive(v, &peer[xos_addr_eq(from, &peer[0])], true);
}

static struct vip *vip_of_sender(struct dserver *d, const struct xos_addr *vip,
				 const struct xos_addr *from)
{
	struct vip *v = vip_find(d, vip);

	if (v && (front_is_peer(v, from) || group_find_addr(&v->group, from)))
		return v;
	d->stats.dropped++;
	return NULL;
}

bool reach_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ds_probe probe;
	struct wire_ds_alive alive;
	struct vip *v;

	if (h->type == WIRE_DS_PROBE && !wire_ds_probe_body_decode(h, &probe)) {
		/* The sender is about to take over, and may have been replaced. */
		v = vip_find(d, &probe.vip);
		if (v)
			roles_send(v, &from->addr);
		v = vip_of_sender(d, &probe.vip, &from->addr);
		if (v)
			probe_recv(v, &from->addr);
		return true;
	}
	if (h->type != WIRE_DS_ALIVE || wire_ds_alive_body_decode(h, &alive))
		return false;
	v = vip_of_sender(d, &alive.vip, &from->addr);
	if (v && alive.contact)
		contact_alive(v, &from->addr);
	return true;
}
