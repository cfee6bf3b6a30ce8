// SPDX-License-Identifier: GPL-2.0-or-later
#include "kernel.h"

#include <errno.h>
#include <netinet/tcp.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/net/resolve.h>
#include <common/nl/generated/xos_handoff_user.h>

#include "link.h"

/* How long a connection that has moved may be idle. */
#define MOVED_TIMEOUT_S (48 * 3600)

static int said(struct kernel *k, int err, const char *what)
{
	if (!err)
		return 0;
	k->refused++;
	env_log(k->env, ENV_WARN, ENV_SUB_KERNEL, "%s: %s", what, xnl_error_text(k->sock));
	return err;
}

/* Modules before 0.4.0 reject this attribute. Later ones report that there is no such vip. */
static bool module_too_old(struct kernel *k)
{
	static const uint8_t none[16];
	struct xos_handoff_vip m = { .generation = 0 };

	xos_handoff_vip_put_generation(&m, k->generation);
	xos_handoff_vip_put_addr(&m, none);
	xos_handoff_vip_put_ingress_label(&m, 1);
	return xos_handoff_vip_set(k->sock, &m) == -EINVAL;
}

int kernel_open(struct kernel *k)
{
	struct xos_handoff_writer req = { .generation = 0 }, rep;
	int err = xnl_open(&xos_handoff_family, NULL, &k->sock);

	if (err)
		return err;
	err = xos_handoff_writer_claim(k->sock, &req, &rep);
	if (err) {
		said(k, err, "writer");
		kernel_close(k);
		return err;
	}
	k->generation = rep.generation;
	if (!module_too_old(k))
		return 0;
	kernel_close(k);
	return -EPROTONOSUPPORT;
}

void kernel_configure(struct kernel *k, const struct kernel_settings *s)
{
	static const struct kernel_settings defaults = {
		.clients_max = XOS_HANDOFF_CLIENTS_DEFAULT,
		.gates_max = XOS_HANDOFF_GATES_DEFAULT,
		.bindings_max = XOS_HANDOFF_BINDINGS_DEFAULT,
		.hold_packets_max = XOS_HANDOFF_HOLD_PACKETS_DEFAULT,
		.hold_bytes_max = XOS_HANDOFF_HOLD_BYTES_DEFAULT,
		.hold_bytes_all_max = XOS_HANDOFF_HOLD_BYTES_ALL_DEFAULT,
	};
	struct xos_handoff_settings m = {};
	int err;

	xos_handoff_settings_put_generation(&m, k->generation);
	xos_handoff_settings_put_clients_max(&m, (uint32_t)s->clients_max);
	xos_handoff_settings_put_gates_max(&m, (uint32_t)s->gates_max);
	xos_handoff_settings_put_bindings_max(&m, (uint32_t)s->bindings_max);
	xos_handoff_settings_put_hold_packets_max(&m, (uint32_t)s->hold_packets_max);
	xos_handoff_settings_put_hold_bytes_max(&m, (uint32_t)s->hold_bytes_max);
	xos_handoff_settings_put_hold_bytes_all_max(&m, (uint32_t)s->hold_bytes_all_max);
	err = xos_handoff_settings_set(k->sock, &m);
	if (err != -EOPNOTSUPP)
		said(k, err, "settings");
	else if (memcmp(s, &defaults, sizeof(defaults)))
		env_log(k->env, ENV_WARN, ENV_SUB_KERNEL,
			"the options of [kernel] have no effect, because the loaded xos_handoff is that of "
			"release 0.4.0; its module parameters apply until you load the new module");
}

void kernel_close(struct kernel *k)
{
	xnl_close(k->events);
	xnl_close(k->sock);
	k->sock = k->events = NULL;
}

static void put_conn(struct kernel *k, struct xos_handoff_gate *m, const struct dserver_conn *conn)
{
	xos_handoff_gate_put_generation(m, k->generation);
	xos_handoff_gate_put_addr(m, conn->server.ip);
	xos_handoff_gate_put_port(m, conn->server.port);
	xos_handoff_gate_put_client_addr(m, conn->client.ip);
	xos_handoff_gate_put_client_port(m, conn->client.port);
}

static const uint32_t gates[] = {
	[DSERVER_LOCAL] = XOS_HANDOFF_GATE_IN_LOCAL,
	[DSERVER_HOLD] = XOS_HANDOFF_GATE_IN_HOLD,
	[DSERVER_DIVERT] = XOS_HANDOFF_GATE_IN_DIVERT,
	[DSERVER_DROP] = XOS_HANDOFF_GATE_IN_DROP,
};

int kernel_gate_set(struct kernel *k, const struct dserver_conn *conn, enum dserver_gate in,
		    bool pass, uint32_t member)
{
	struct xos_handoff_gate m = { .generation = 0 };

	put_conn(k, &m, conn);
	xos_handoff_gate_put_in(&m, gates[in]);
	xos_handoff_gate_put_out(&m, pass ? XOS_HANDOFF_GATE_OUT_PASS : XOS_HANDOFF_GATE_OUT_DROP);
	if (in == DSERVER_DIVERT)
		xos_handoff_gate_put_member_id(&m, member);
	return said(k, xos_handoff_gate_set(k->sock, &m), "gate");
}

int kernel_gate_del(struct kernel *k, const struct dserver_conn *conn)
{
	struct xos_handoff_gate m = { .generation = 0 };
	int err;

	put_conn(k, &m, conn);
	err = xos_handoff_gate_del(k->sock, &m);
	return err == -ENOENT ? 0 : said(k, err, "gate");
}

/* Who wants to see gates. */
struct gate_seer {
	dserver_gate_fn fn;
	void *arg;
};

static int see_gate(void *arg, const struct xos_handoff_gate *g)
{
	const struct gate_seer *s = arg;
	struct dserver_conn conn = { .vip.port = 0 };

	if (!g)
		return 0; /* once more from the beginning */
	memcpy(conn.server.ip, g->addr, sizeof(conn.server.ip));
	conn.server.port = g->port;
	memcpy(conn.client.ip, g->client_addr, sizeof(conn.client.ip));
	conn.client.port = g->client_port;
	for (enum dserver_gate in = DSERVER_LOCAL; in <= DSERVER_DROP; in++) {
		if (gates[in] == g->in)
			s->fn(s->arg, &conn, in);
	}
	return 0;
}

int kernel_gates(struct kernel *k, dserver_gate_fn fn, void *arg)
{
	struct gate_seer s = { fn, arg };

	return said(k, xos_handoff_gate_get_dump(k->sock, see_gate, &s), "gates");
}

int kernel_client_set(struct kernel *k, const struct dserver_conn *conn, uint32_t member)
{
	struct xos_handoff_client m = { .generation = 0 };

	xos_handoff_client_put_generation(&m, k->generation);
	xos_handoff_client_put_vip_addr(&m, conn->vip.ip);
	xos_handoff_client_put_vip_port(&m, conn->vip.port);
	xos_handoff_client_put_addr(&m, conn->client.ip);
	if (conn->client.port) {
		xos_handoff_client_put_port(&m, conn->client.port);
		xos_handoff_client_put_server_port(&m, conn->server.port);
	}
	if (!member) {
		int err = xos_handoff_client_del(k->sock, &m);

		return err == -ENOENT ? 0 : said(k, err, "client");
	}
	xos_handoff_client_put_member_id(&m, member);
	return said(k, xos_handoff_client_set(k->sock, &m), "client");
}

/* What both dumps and events of the client table tell. */
struct seen {
	dserver_client_fn fn;
	void *arg;
};

static int see_client(void *arg, const struct xos_handoff_client *c)
{
	struct dserver_conn conn = { .vip.port = 0 };
	const struct seen *s = arg;

	if (!c)
		return 0; /* once more from the beginning */
	/* A standby derives these from the hash. */
	if (c->implicit)
		return 0;
	memcpy(conn.vip.ip, c->vip_addr, sizeof(conn.vip.ip));
	conn.vip.port = c->vip_port;
	memcpy(conn.client.ip, c->addr, sizeof(conn.client.ip));
	conn.client.port = c->has_port ? c->port : 0;
	memcpy(conn.server.ip, c->vip_addr, sizeof(conn.server.ip));
	conn.server.port = c->has_server_port ? c->server_port : c->vip_port;
	s->fn(s->arg, &conn, c->member_id);
	return 0;
}

int kernel_clients(struct kernel *k, const struct xos_addr *vip, dserver_client_fn fn, void *arg)
{
	struct xos_handoff_client req = { .generation = 0 };
	struct seen s = { fn, arg };

	xos_handoff_client_put_vip_addr(&req, vip->ip);
	xos_handoff_client_put_vip_port(&req, vip->port);
	return said(k, xos_handoff_client_get_dump(k->sock, &req, see_client, &s), "clients");
}

int kernel_events_open(struct kernel *k)
{
	int err = xnl_open(&xos_handoff_family, NULL, &k->events);

	return err ? err : xnl_join(k->events, "clients");
}

int kernel_events_fd(const struct kernel *k)
{
	return xnl_fd(k->events);
}

static void take_event(void *arg, const struct xnl_event *ev)
{
	struct xos_handoff_client c;
	const struct seen *s = arg;

	if (!ev) {
		s->fn(s->arg, NULL, 0);
	} else if (!xos_handoff_client_ntf_parse(ev, &c)) {
		see_client(arg, &c);
	} else if (!xos_handoff_client_del_ntf_parse(ev, &c)) {
		c.member_id = 0;
		see_client(arg, &c);
	}
}

void kernel_events(struct kernel *k, dserver_client_fn fn, void *arg)
{
	struct seen s = { fn, arg };

	said(k, xnl_events(k->events, take_event, &s), "events");
}

static void put_options(struct kernel *k, const struct group *g, struct xos_handoff_vip *m)
{
	struct xos_addr source;

	kernel_source(k, &g->vip, &source);
	link_source(&k->self, &g->vip, &source);
	xos_handoff_vip_put_source(m, source.ip);
	xos_handoff_vip_put_moved_timeout(m, MOVED_TIMEOUT_S);
	m->flags |= (k->udp ? XOS_HANDOFF_VIP_FLAGS_UDP : 0) |
		    (k->per_client ? 0 : XOS_HANDOFF_VIP_FLAGS_PER_CONNECTION);
}

static int set_vip(struct kernel *k, const struct group *g, uint32_t flags)
{
	struct xos_handoff_vip m = { .generation = 0 };
	int err;

	xos_handoff_vip_put_generation(&m, k->generation);
	xos_handoff_vip_put_addr(&m, g->vip.ip);
	xos_handoff_vip_put_port(&m, g->vip.port);
	xos_handoff_vip_put_flags(&m, flags);
	xos_handoff_vip_put_seed(&m, k->seed);
	put_options(k, g, &m);
	for (uint32_t i = 0; i < g->n; i++) {
		if (g->member[i].contact)
			xos_handoff_vip_put_contact_id(&m, g->member[i].number);
	}
	err = xos_handoff_vip_new(k->sock, &m);
	if (err == -EEXIST)
		err = xos_handoff_vip_set(k->sock, &m);
	return said(k, err, "vip");
}

static void put_member(struct kernel *k, struct xos_handoff_member *m, const struct group *g,
		       uint32_t number)
{
	xos_handoff_member_put_generation(m, k->generation);
	xos_handoff_member_put_vip_addr(m, g->vip.ip);
	xos_handoff_member_put_vip_port(m, g->vip.port);
	xos_handoff_member_put_id(m, number);
}

static int change_member(struct kernel *k, const uint16_t *closed, struct xos_handoff_member m)
{
	uint8_t mem[WIRE_DS_SERVED_MAX];

	if (closed[0] && m.state == XOS_HANDOFF_MEMBER_STATE_ACTIVE)
		xos_handoff_member_put_closed_ports(&m, group_ports_encode(closed, GROUP_SERVED_MAX,
									   mem));
	return xos_handoff_member_set(k->sock, &m);
}

static void set_member(struct kernel *k, const struct group *g, const struct group_member *from)
{
	static const uint32_t states[] = {
		[WIRE_DS_MEMBER_STATE_ACTIVE] = XOS_HANDOFF_MEMBER_STATE_ACTIVE,
		[WIRE_DS_MEMBER_STATE_DRAINING] = XOS_HANDOFF_MEMBER_STATE_DRAINING,
		[WIRE_DS_MEMBER_STATE_DOWN] = XOS_HANDOFF_MEMBER_STATE_DOWN,
	};
	struct xos_handoff_member m = { .generation = 0 };
	int err;

	put_member(k, &m, g, from->number);
	xos_handoff_member_put_weight(&m, from->weight);
	xos_handoff_member_put_state(&m, states[group_given(g, from)]);
	err = change_member(k, from->closed, m);
	if (err == -ENOENT) {
		const struct xos_handoff_member change = m;

		xos_handoff_member_put_care_of(&m, from->addr.ip);
		if (!memcmp(from->addr.ip, k->self.ip, sizeof(k->self.ip)))
			xos_handoff_member_put_flags(&m, XOS_HANDOFF_MEMBER_FLAGS_LOCAL);
		err = xos_handoff_member_new(k->sock, &m);
		if (!err && from->closed[0])
			err = change_member(k, from->closed, change);
	}
	said(k, err, "member");
}

/* Numbers of members that the kernel has and the group has not. */
struct strangers {
	const struct group *group;
	uint32_t n;
	uint32_t number[GROUP_MEMBER_MAX];
};

static int find_stranger(void *arg, const struct xos_handoff_member *m)
{
	struct strangers *s = arg;

	if (!m) {
		s->n = 0;
		return 0;
	}
	for (uint32_t i = 0; i < s->group->n; i++) {
		const struct group_member *known = &s->group->member[i];

		if (known->number == m->id && !memcmp(known->addr.ip, m->care_of, 16))
			return 0;
	}
	if (s->n < GROUP_MEMBER_MAX)
		s->number[s->n++] = m->id;
	return 0;
}

static void drop_strangers(struct kernel *k, const struct group *g)
{
	struct xos_handoff_member req = { .generation = 0 };
	struct strangers s = { .group = g };

	xos_handoff_member_put_vip_addr(&req, g->vip.ip);
	xos_handoff_member_put_vip_port(&req, g->vip.port);
	if (said(k, xos_handoff_member_get_dump(k->sock, &req, find_stranger, &s), "members"))
		return;
	for (uint32_t i = 0; i < s.n; i++) {
		struct xos_handoff_member m = { .generation = 0 };

		put_member(k, &m, g, s.number[i]);
		said(k, xos_handoff_member_del(k->sock, &m), "member");
	}
}

void kernel_group(struct kernel *k, const struct group *g, bool tunnel)
{
	uint32_t flags = (g->self_contact ? XOS_HANDOFF_VIP_FLAGS_CONTACT : 0) |
			 (group_find_addr(g, &k->self) ? XOS_HANDOFF_VIP_FLAGS_MEMBER : 0) |
			 (tunnel ? XOS_HANDOFF_VIP_FLAGS_REVERSE : 0);

	if (set_vip(k, g, flags))
		return;
	drop_strangers(k, g);
	for (uint32_t i = 0; i < g->n; i++)
		set_member(k, g, &g->member[i]);
}

static void put_sock(struct xos_handoff_sock *m, const struct dserver_conn *conn)
{
	xos_handoff_sock_put_addr(m, conn->server.ip);
	xos_handoff_sock_put_port(m, conn->server.port);
	xos_handoff_sock_put_client_addr(m, conn->client.ip);
	xos_handoff_sock_put_client_port(m, conn->client.port);
}

bool kernel_tied(struct kernel *k, const struct dserver_conn *conn)
{
	struct xos_handoff_sock req = { .generation = 0 }, rep;

	put_sock(&req, conn);
	return !xos_handoff_sock_get(k->sock, &req, &rep) && rep.tied;
}

void kernel_tune(struct kernel *k, const struct dserver_conn *conn, struct bytes record)
{
	struct xos_handoff_sock req = { .generation = 0 }, rep;
	struct wire_ds_tcp tcp;

	if (wire_ds_tcp_decode(record, &tcp))
		return;
	xos_handoff_sock_put_generation(&req, k->generation);
	put_sock(&req, conn);
	if (tcp.cwnd && tcp.cwnd <= 65535)
		xos_handoff_sock_put_cwnd(&req, tcp.cwnd);
	if (tcp.ssthresh >= 2)
		xos_handoff_sock_put_ssthresh(&req, tcp.ssthresh);
	req.ecn = tcp.options & TCPI_OPT_ECN;
	said(k, xos_handoff_sock_tune(k->sock, &req, &rep), "socket");
}

void kernel_served(struct kernel *k, const struct xos_addr *vip, struct group_health *out)
{
	struct xos_handoff_vip req = { .generation = 0 }, rep;

	xos_handoff_vip_put_addr(&req, vip->ip);
	xos_handoff_vip_put_port(&req, vip->port);
	if (xos_handoff_vip_get(k->sock, &req, &rep))
		return;
	for (size_t i = 0; i < rep.served_ports.len / 2 && i < GROUP_SERVED_MAX; i++)
		out->served[i] = be16_load(rep.served_ports.data + 2 * i);
}

static void put_binding(struct kernel *k, struct xos_handoff_binding *m, const struct xos_addr *vip,
			const uint8_t *client)
{
	xos_handoff_binding_put_generation(m, k->generation);
	xos_handoff_binding_put_vip_addr(m, vip->ip);
	xos_handoff_binding_put_vip_port(m, vip->port);
	xos_handoff_binding_put_addr(m, client);
}

void kernel_binding(struct kernel *k, const struct xos_addr *vip, const uint8_t *client,
		    uint64_t lifetime_ns)
{
	struct xos_handoff_binding m = { .generation = 0 };
	uint64_t ms = lifetime_ns / ENV_MS;
	int err;

	put_binding(k, &m, vip, client);
	if (ms) {
		xos_handoff_binding_put_lifetime_ms(&m, (uint32_t)ms);
		err = xos_handoff_binding_set(k->sock, &m);
	} else {
		err = xos_handoff_binding_del(k->sock, &m);
	}
	if (err != -ENOENT || ms)
		said(k, err, "binding");
}

/* Some of the bindings that the kernel has. */
struct found {
	uint32_t n;
	struct xos_handoff_binding v[64];
};

static int find_binding(void *arg, const struct xos_handoff_binding *b)
{
	struct found *f = arg;

	if (!b)
		f->n = 0;
	else if (f->n < sizeof(f->v) / sizeof(f->v[0]))
		f->v[f->n++] = *b;
	return 0;
}

void kernel_bindings_forget(struct kernel *k)
{
	struct xos_addr vip;
	struct found f;

	do {
		f.n = 0;
		if (said(k, xos_handoff_binding_get_dump(k->sock, find_binding, &f), "bindings"))
			return;
		for (uint32_t i = 0; i < f.n; i++) {
			memcpy(vip.ip, f.v[i].vip_addr, sizeof(vip.ip));
			vip.port = f.v[i].vip_port;
			kernel_binding(k, &vip, f.v[i].addr, 0);
		}
	} while (f.n == sizeof(f.v) / sizeof(f.v[0]));
}

bool kernel_source(struct kernel *k, const struct xos_addr *vip, struct xos_addr *out)
{
	struct xos_handoff_vip req = { .generation = 0 }, rep;

	*out = (struct xos_addr){ .port = 0 };
	xos_handoff_vip_put_addr(&req, vip->ip);
	xos_handoff_vip_put_port(&req, vip->port);
	if (!xos_handoff_vip_get(k->sock, &req, &rep))
		memcpy(out->ip, rep.source, sizeof(out->ip));
	return !xos_addr_is_zero(out);
}

/* The module lists each open port once, in its own order. */
static bool same_ports(struct bytes open, const uint16_t *ports, uint32_t n)
{
	uint32_t found = 0;

	for (size_t at = 0; at + 1 < open.len; at += 2) {
		for (uint32_t i = 0; i < n; i++)
			found += be16_load(open.data + at) == ports[i];
	}
	return found == n && open.len == 2 * (size_t)n;
}

int kernel_ports(struct kernel *k, const struct xos_addr *vip, const uint16_t *ports, uint32_t n)
{
	struct xos_handoff_vip get = {}, set, rep;
	uint8_t mem[XOS_HANDOFF_OPEN_PORTS_LEN];
	int err;

	xassert(n <= sizeof(mem) / 2);
	xos_handoff_vip_put_addr(&get, vip->ip);
	xos_handoff_vip_put_port(&get, vip->port);
	set = get;
	xos_handoff_vip_put_generation(&set, k->generation);
	err = xos_handoff_vip_get(k->sock, &get, &rep);
	if (err == -ENOENT)
		err = xos_handoff_vip_new(k->sock, &set) ?:
							   xos_handoff_vip_get(k->sock, &get, &rep);
	if (err)
		return said(k, err, "ports");
	if (!rep.has_open_ports)
		return -EOPNOTSUPP;
	if (same_ports(rep.open_ports, ports, n))
		return 0;
	for (size_t i = 0; i < n; i++)
		be16_store(mem + 2 * i, ports[i]);
	xos_handoff_vip_put_open_ports(&set, bytes_of(mem, 2 * (size_t)n));
	return said(k, xos_handoff_vip_set(k->sock, &set), "ports");
}

void kernel_uplink(struct kernel *k, const struct xos_addr *vip, uint32_t ifindex,
		   const struct xos_addr *source, bool ingress_label)
{
	struct xos_handoff_vip req = { .generation = 0 }, rep;

	xos_handoff_vip_put_addr(&req, vip->ip);
	xos_handoff_vip_put_port(&req, vip->port);
	if (xos_handoff_vip_get(k->sock, &req, &rep))
		return;
	/* Members expect every source but a care-of address on their uplink. */
	if (resolve_is_v4(vip) != resolve_is_v4(&k->self) && !xos_addr_is_zero(source) &&
	    memcmp(rep.source, source->ip, sizeof(source->ip)))
		xos_handoff_vip_put_source(&req, source->ip);
	else if (rep.ifindex == ifindex && rep.ingress_label == ingress_label)
		return;
	xos_handoff_vip_put_generation(&req, k->generation);
	xos_handoff_vip_put_ifindex(&req, ifindex);
	xos_handoff_vip_put_ingress_label(&req, ingress_label);
	said(k, xos_handoff_vip_set(k->sock, &req), "uplink");
}

/* Vips and some of the gates that the module has, and for which @core has no group. */
struct leftovers {
	const struct dserver *core;
	uint32_t vips_n;
	struct xos_addr vips[DSERVER_VIP_MAX];
	uint32_t gates_n;
	struct dserver_conn gates[256];
};

static int find_leftover_vip(void *arg, const struct xos_handoff_vip *m)
{
	struct leftovers *l = arg;

	if (!m) {
		l->vips_n = 0;
	} else if (l->vips_n < DSERVER_VIP_MAX) {
		struct xos_addr *vip = &l->vips[l->vips_n];

		memcpy(vip->ip, m->addr, sizeof(vip->ip));
		vip->port = m->port;
		l->vips_n += !dserver_group(l->core, vip);
	}
	return 0;
}

static void find_leftover_gate(void *arg, const struct dserver_conn *conn, enum dserver_gate in)
{
	struct leftovers *l = arg;

	if (l->gates_n < sizeof(l->gates) / sizeof(l->gates[0]) &&
	    !dserver_vip_find(l->core, &conn->server))
		l->gates[l->gates_n++] = *conn;
}

int kernel_prune(struct kernel *k, const struct dserver *core)
{
	struct leftovers l = { .core = core };
	int err = xos_handoff_vip_get_dump(k->sock, find_leftover_vip, &l);

	if (err || !l.vips_n)
		return err;
	kernel_gates(k, find_leftover_gate, &l);
	for (uint32_t i = 0; i < l.gates_n; i++) {
		kernel_gate_set(k, &l.gates[i], DSERVER_DROP, false, 0);
		kernel_gate_del(k, &l.gates[i]);
	}
	for (uint32_t i = 0; i < l.vips_n; i++) {
		struct xos_handoff_vip m = { .generation = 0 };

		xos_handoff_vip_put_generation(&m, k->generation);
		xos_handoff_vip_put_addr(&m, l.vips[i].ip);
		xos_handoff_vip_put_port(&m, l.vips[i].port);
		err = xos_handoff_vip_del(k->sock, &m);
		if (err != -EBUSY)
			said(k, err, "vip");
	}
	return 0;
}
