// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Whether the contact node of a vip announces the address. A partition of the grid's
 * network can leave two contact nodes on the clients' network. They compare their beacons there,
 * and the lesser one withdraws. A minority that cannot serve a program withdraws without a beacon.
 */
#include "internal.h"

/* Three beacons in a row may be lost. */
#define BEACON_VALID_NS (4 * DSERVER_BEAT_NS)
/* A predecessor that is cut off may repeat its announcement until it withdraws. */
#define INSIST_NS	(3 * DSERVER_TAKEOVER_NS)
/* A member's connections follow its first heartbeat within this time. */
#define LISTS_NS	(DSERVER_BEAT_NS / 2)

static bool is_self(const struct vip *v, const struct group_member *m)
{
	return xos_addr_eq(&m->addr, &v->d->c.self);
}

/* Members report only to the contact node, so the others count the hosts that answer probes. */
static bool reaches(const struct vip *v, const struct group_member *m)
{
	if (!v->group.self_contact)
		return env_now(v->d->c.env) - m->host_ns < DSERVER_SUSPECT_NS;
	return m->reported && env_now(v->d->c.env) - m->heard_ns < 3 * DSERVER_BEAT_NS;
}

/* For the same reason they rely on the contact node's last verdict on the health of a member. */
static bool can_serve(const struct vip *v, const struct group_member *m)
{
	if (v->group.self_contact || is_self(v, m))
		return health_can_serve(m);
	return group_gets_clients(m) && m->life == WIRE_DS_MEMBER_LIFE_ALIVE &&
	       (!m->unhealthy || m->closed[0]) && !v->health.leaderless;
}

static struct wire_ds_beacon own_beacon(const struct vip *v)
{
	struct wire_ds_beacon b = { .vip = v->group.vip,
				    .holds = v->announce.holds,
				    .quorum = !v->health.no_quorum,
				    .generation = v->front.generation,
				    .term = (uint32_t)(v->group.version >> TERM_SHIFT),
				    .sender = v->d->c.self };

	for (uint32_t i = 0; i < v->group.n; i++) {
		struct group_member m = v->group.member[i];

		if (is_self(v, &m))
			m.health = v->health;
		else if (!reaches(v, &m))
			continue;
		b.reached++;
		b.serves |= can_serve(v, &m);
	}
	b.serves &= v->health.fitness != WIRE_DS_FITNESS_NO_UPLINK;
	return b;
}

static uint64_t merit(const struct wire_ds_beacon *b)
{
	return (uint64_t)b->serves << 33 | (uint64_t)b->quorum << 32 | b->reached;
}

/* A strict total order, so that exactly one of two contact nodes yields. */
static bool outranks(const struct wire_ds_beacon *a, const struct wire_ds_beacon *b)
{
	if (merit(a) != merit(b))
		return merit(a) > merit(b);
	if (a->generation != b->generation)
		return a->generation > b->generation;
	if (a->term != b->term)
		return a->term > b->term;
	return memcmp(a->sender.ip, b->sender.ip, sizeof(a->sender.ip)) < 0;
}

static bool has_rival(const struct vip *v)
{
	return env_now(v->d->c.env) < v->announce.rival_until_ns;
}

static enum dserver_withdrawal decide(const struct vip *v)
{
	const struct wire_ds_beacon own = own_beacon(v), *rival = &v->announce.rival;

	if (has_rival(v) && rival->holds && outranks(rival, &own)) {
		xassert(!outranks(&own, rival));
		/* The only side that can serve never yields. */
		xassert(rival->serves || !own.serves);
		return DSERVER_YIELDED;
	}
	/* A majority keeps the address through an election, for the requests that wait. */
	if (v->health.program && !own.serves && 2 * own.reached <= v->group.n)
		return DSERVER_MINORITY;
	return DSERVER_NOT_WITHDRAWN;
}

static void send_beacon(struct vip *v)
{
	const struct wire_ds_beacon b = own_beacon(v);
	uint8_t mem[WIRE_DS_BEACON_SIZE_MAX];
	struct buf out = buf_of(mem, sizeof(mem));

	if (!wire_ds_beacon_encode(&b, &out))
		OPS(v->d, beacon, &v->group.vip, buf_bytes(&out));
}

/* (contact node) Its kernel is ready to steer: announce the address, or withdraw it. */
void announce_now(struct vip *v)
{
	enum dserver_withdrawal next = decide(v);
	struct announce *a = &v->announce;

	if (next && !a->withdrawn) {
		v->d->stats.withdrawals++;
		env_log(v->d->c.env, ENV_WARN, ENV_SUB_DSERVER, "withdrawing the address: %s",
			next == DSERVER_YIELDED ?
				"another contact node serves it" :
				"this side of a partition cannot serve its program");
	}
	a->withdrawn = next;
	a->holds = !next;
	send_beacon(v);
	OPS(v->d, front, &v->group.vip, a->holds);
}

static bool misses_member(const struct vip *v)
{
	for (const struct group_member *m = v->group.member; m < v->group.member + v->group.n;
	     m++) {
		if (!is_self(v, m) && !reaches(v, m))
			return true;
	}
	return false;
}

/* A new contact node does not wait for the connections of members that are with its rival. */
static void shorten_wait(struct vip *v)
{
	if (!has_rival(v) || own_beacon(v).reached + v->announce.rival.reached != v->group.n)
		return;
	for (struct group_member *m = v->group.member; m < v->group.member + v->group.n; m++) {
		if (!m->reported && m->life == WIRE_DS_MEMBER_LIFE_ALIVE)
			watch_set(v, m, WIRE_DS_MEMBER_LIFE_SUSPECTED);
	}
	vip_changed(v);
	env_timer_set(v->d->c.env, &v->front.report, LISTS_NS);
}

/* (contact node) Every DSERVER_BEAT_NS. It sends nothing while all members report. */
void announce_review(struct vip *v)
{
	bool recent = env_now(v->d->c.env) - v->front.contact_ns < INSIST_NS;

	xassert(v->group.self_contact && !(v->announce.holds && v->announce.withdrawn));
	if (env_timer_armed(&v->front.report))
		shorten_wait(v);
	else if (decide(v) != v->announce.withdrawn || has_rival(v) || (recent && misses_member(v)))
		announce_now(v);
	else if (misses_member(v))
		send_beacon(v);
}

/* (standby) Does a contact node that it cannot reach serve at least as well as this node could? */
bool announce_defers(const struct vip *v)
{
	const struct wire_ds_beacon own = own_beacon(v), *rival = &v->announce.rival;

	return has_rival(v) && rival->holds && rival->serves && merit(rival) >= merit(&own);
}

/* (member) Every DSERVER_BEAT_NS: are both of the pair on a smaller and worse side than this node? */
void announce_watch_pair(struct vip *v)
{
	const struct wire_ds_beacon *rival = &v->announce.rival;
	struct wire_ds_beacon own;
	bool lost = env_now(v->d->c.env) - v->front.heard_ns >= DSERVER_SUSPECT_NS;

	v->announce.lost_generation = 0;
	if (v->front.ours || !has_rival(v) || 2 * rival->reached >= v->group.n)
		return;
	own = own_beacon(v);
	for (const struct group_member *m = v->group.member; m < v->group.member + v->group.n;
	     m++) {
		lost &= !front_is_peer(v, &m->addr) || !reaches(v, m);
		if (!is_self(v, m))
			OPS(v->d, probe, &m->addr);
	}
	if (lost && 2 * own.reached > v->group.n && merit(&own) > merit(rival))
		v->announce.lost_generation = rival->generation;
}

void dserver_beacon_recv(struct dserver *d, struct bytes msg)
{
	struct wire_ds_beacon b, *rival;
	struct vip *v = wire_ds_beacon_decode(msg, &b) ? NULL : vip_find(d, &b.vip);

	if (!v || xos_addr_eq(&b.sender, &d->c.self))
		return;
	d->heard_ns = env_now(d->c.env);
	rival = &v->announce.rival;
	/* Of several rivals, the best one that has the address counts. */
	if (has_rival(v) && !xos_addr_eq(&b.sender, &rival->sender) && rival->holds &&
	    (!b.holds || outranks(rival, &b)))
		return;
	*rival = b;
	v->announce.rival_until_ns = d->heard_ns + BEACON_VALID_NS;
}
