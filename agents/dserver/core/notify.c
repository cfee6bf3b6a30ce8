// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * A client that only waits for data would never notice that its member has failed. Members report
 * their connections to the contact node, which makes each client of a failed member send a segment.
 * That segment is steered to another member, whose TCP resets the connection unless it has resumed it.
 */
#include "internal.h"

/* A member reports at most one connection per this time, on average. */
#define REPORT_EACH_NS ENV_MS
/* Notifications per client, and the time between them. */
#define NOTIFY_TIMES   3
#define NOTIFY_NS      ENV_SEC
/* Notifications are sent in rounds of at most ROUND_MAX. */
#define ROUND_NS       (50 * ENV_MS)
#define ROUND_MAX      256

/**
 * struct report - a member's list, while it is being sent
 * @v: vip
 * @to: recipient
 * @self: number of this member
 * @total: connections so far
 * @n: those in @clients, which are not sent yet
 * @clients: part of the list
 */
struct report {
	struct vip *v;
	const struct xos_addr *to;
	uint32_t self;
	uint32_t total;
	uint32_t n;
	struct wire_ds_client clients[WIRE_DS_CLIENTS_MAX];
};

static void report_flush(struct report *r)
{
	struct dserver *d = r->v->d;
	struct buf out = buf_of(d->msg, MSG_BUF_LEN);
	struct wire_ds_conns m = { .vip = r->v->group.vip,
				   .first = r->n == r->total,
				   .clients = { .v = r->clients, .n = r->n } };

	if (!wire_ds_conns_encode(&m, &out))
		env_send(d->c.env, r->to, ENV_STREAM, buf_bytes(&out));
	r->n = 0;
}

static void report_add(void *arg, const struct dserver_conn *conn, bool movable)
{
	struct report *r = arg;

	if (r->total == DSERVER_REPORT_MAX) {
		r->v->d->stats.refused++;
		return;
	}
	if (r->n == WIRE_DS_CLIENTS_MAX)
		report_flush(r);
	r->clients[r->n++] = (struct wire_ds_client){ .client = conn->client,
						      .server = conn->server,
						      .member = r->self };
	r->total++;
}

/*
 * Called with each heartbeat; reports with every second one at most. The contact node reports to
 * its standby.
 */
void notify_report(struct vip *v, const struct xos_addr *to)
{
	const struct group_member *self = group_find_addr(&v->group, &v->d->c.self);
	uint64_t now = env_now(v->d->c.env);
	struct report r = { .v = v, .to = to };

	if (!self || (!self->weight && !v->reported) || now < v->report_ns ||
	    xos_addr_eq(to, &v->d->c.self))
		return;
	r.self = self->number;
	OPS(v->d, conns, &v->group.vip, report_add, &r);
	if (r.total || v->reported)
		report_flush(&r);
	v->reported = r.total;
	v->report_ns = now + DSERVER_BEAT_NS * 3 / 2 + r.total * REPORT_EACH_NS;
}

static bool is_of(const struct reported *e, const struct vip *v, uint32_t member)
{
	return e->member == member && xos_addr_eq(&e->conn.vip, &v->group.vip);
}

static void reported_del(struct dserver *d, uint32_t i)
{
	d->reported[i] = d->reported[--d->reported_n];
}

/* Drop the previous list of @member, and those of members that have been removed. */
static void reported_clear(struct vip *v, uint32_t member)
{
	struct dserver *d = v->d;
	uint32_t present = member;

	for (uint32_t i = d->reported_n; i--;) {
		const struct reported *e = &d->reported[i];

		if (!xos_addr_eq(&e->conn.vip, &v->group.vip))
			continue;
		if (e->member != member &&
		    (e->member == present || group_find_number(&v->group, e->member)))
			present = e->member;
		else
			reported_del(d, i);
	}
}

bool notify_recv(struct dserver *d, const struct env_peer *from, const struct wire_header *h)
{
	struct wire_ds_client c;
	struct wire_ds_conns m;
	uint32_t member;
	size_t pos = 0;
	struct vip *v;

	if (h->type != WIRE_DS_CONNS || wire_ds_conns_body_decode(h, &m))
		return false;
	v = vip_find(d, &m.vip);
	member = member_number(d, &m.vip, &from->addr);
	if (!member || !v->front.ours)
		return true;
	if (m.first)
		reported_clear(v, member);
	while (wire_ds_client_list_next(&m.clients, &pos, &c)) {
		if (memcmp(c.server.ip, m.vip.ip, sizeof(m.vip.ip)))
			d->stats.dropped++;
		else if (d->reported_n == DSERVER_NOTIFY_MAX)
			d->stats.refused++;
		else
			d->reported[d->reported_n++] =
				(struct reported){ { m.vip, c.server, c.client },
						   .member = member };
	}
	return true;
}

static void notify_fire(void *ctx)
{
	struct dserver *d = ctx;
	uint64_t now = env_now(d->c.env);
	uint32_t sent = 0;
	bool more = false;

	for (uint32_t i = d->reported_n; i--;) {
		struct reported *e = &d->reported[i];

		more |= e->left > 0;
		if (!e->left || e->due_ns > now || sent == ROUND_MAX)
			continue;
		OPS(d, notify, &e->conn);
		sent++;
		e->due_ns = now + NOTIFY_NS;
		if (!--e->left)
			reported_del(d, i);
	}
	d->stats.notified += sent;
	if (more)
		env_timer_set(d->c.env, &d->notify, ROUND_NS);
}

/* (contact node) From now on the kernel steers the clients of @m to other members. */
void notify_member_down(struct vip *v, const struct group_member *m)
{
	struct dserver *d = v->d;

	for (uint32_t i = 0; i < d->reported_n; i++) {
		if (is_of(&d->reported[i], v, m->number))
			d->reported[i].left = NOTIFY_TIMES;
	}
	env_timer_set(d->c.env, &d->notify, ROUND_NS);
}

void notify_init(struct dserver *d)
{
	d->reported = arena_alloc(d->c.arena, DSERVER_NOTIFY_MAX * sizeof(*d->reported));
	d->notify = (struct env_timer){ .fire = notify_fire, .ctx = d };
}
