// SPDX-License-Identifier: GPL-2.0-or-later
#include "relay.h"

#include <stdlib.h>
#include <sys/stat.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/env/socket.h>
#include <grid/desired/site_files.h>
#include <grid/desired/sites.h>
#include <vnode/lifecycle/lifecycle.h>

#include "web.h"

#define TICK_NS	       (20 * ENV_MS)
/* A request that a member has not accepted within this time goes to the next one. */
#define NEXT_MEMBER_NS ENV_SEC

/* @turn spreads requests over the members. */
struct relay {
	struct program program;
	struct listener listener;
	struct cds_list_head callers;
	uint32_t turn;
};

/* A connection of frontd before its vip-relay message, or of handoffd while it @drains a @vip. */
struct caller {
	struct cds_list_head node;
	struct relay *relay;
	struct env_uv_poll *poll;
	int fd;
	bool drains;
	struct xos_addr vip;
};

struct program *gateway_owner(struct vnoded *d, uint64_t group)
{
	const struct replica *r = replica_by_id(d, group);

	if (group == RELAY_GROUP && d->programs.relay)
		return &d->programs.relay->program;
	return r ? r->program : NULL;
}

static const struct desired_state *state_of(const struct relay *r)
{
	return desired_current(r->program.d->agent.desired);
}

static bool has_server(const struct site *s, const struct xos_addr *server)
{
	for (uint32_t i = 0; i < s->servers_n; i++) {
		if (!server || xos_addr_eq(&s->servers[i], server))
			return true;
	}
	return false;
}

static bool is_destination(const char *site, const struct destination *to)
{
	return !to || to->site == crc32c(0, site, strlen(site));
}

/* Without @to, any site of that server. Without @server, the site of @to if it has one. */
static bool site_of_server(const struct relay *r, const struct xos_addr *server,
			   const struct destination *to, struct site *out)
{
	struct site ports[VIP_PORTS_MAX];

	desired_for_each(e, state_of(r), SITE_KIND) {
		if (is_destination(e->name, to) && !site_decode(e->name, e->value, out) &&
		    has_server(out, server))
			return site_find(state_of(r), e->name, out);
	}
	desired_for_each(e, state_of(r), VIP_KIND) {
		for (uint32_t i = sites_of_ports(e, ports); i--;) {
			*out = ports[i];
			if (is_destination(out->name, to) && has_server(out, server))
				return true;
		}
	}
	return false;
}

/* The first of the @healthy servers from number @turn on. */
static struct xos_addr pick_server(const struct site *s, uint32_t healthy, uint32_t turn)
{
	while (!(healthy >> turn % s->servers_n & 1))
		turn++;
	return s->servers[turn % s->servers_n];
}

/*
 * Advance @to to a healthy member, and set @server to one of its servers; each pass over the members
 * takes the next one. The member's vnoded has the address of its handoffd, and our port.
 */
static bool next_member(struct relay *r, const struct site *s, struct destination *to,
			struct xos_addr *server)
{
	const struct xos_addr *self = vnoded_addr(r->program.d);
	char name[XOS_ADDR_STR_MAX];
	const struct desired_entry *e =
		desired_find(state_of(r), VIP_PLACEMENT_KIND, vip_entry_name(&to->vip, name));
	struct vip_placement p;

	if (!e || vip_placement_decode(e->value, &p) || to->refusals >= p.n * s->servers_n)
		return false;
	for (uint32_t i = 0; i < p.n; i++) {
		const struct wire_vip_member *m = &p.members[to->cursor++ % p.n];
		uint32_t healthy = site_healthy_at(state_of(r), s, m);
		struct xos_addr at = m->addr;
		struct target *t;

		at.port = self->port;
		if (xos_addr_eq(&at, self) || !healthy)
			continue;
		t = names_target(r->program.gateway->names, xos_addr_format(&at, name), &at);
		if (t) {
			to->target = t;
			*server = pick_server(s, healthy, (to->cursor - 1) / p.n);
			return true;
		}
	}
	return false;
}

bool relay_retarget(struct gateway *g, struct xos_addr *server, struct destination *to)
{
	struct relay *r = g->program->d->programs.relay;
	struct site site;

	if (g->program->replica ||
	    !(site_of_server(r, server, to, &site) || site_of_server(r, NULL, to, &site)))
		return false;
	/* After a change of the site, no member connects to its former server. */
	if (!has_server(&site, server))
		*server = site.servers[0];
	return next_member(r, &site, to, server);
}

/* A late response of the previous member must not match. */
static void restart(struct stream *s)
{
	s->sent_ns = env_now(s->gateway->program->env);
	s->term = 0;
	stream_set_id(s, 0);
}

/* Does the site of @to still exist, with a server or with the same program? */
static bool site_remains(struct relay *r, const struct destination *to)
{
	struct sites *all = sites_read_served(state_of(r));
	char name[DESIRED_NAME_MAX + 1];
	bool found = false;

	sites_for_each(s, all) {
		if (!is_destination(s->name, to))
			continue;
		snprintf(name, sizeof(name), "%.*s", (int)s->program.len, s->program.data);
		found |= !*name ||
			 to->target == names_target(r->program.gateway->names, name, NULL);
	}
	free(all);
	return found;
}

bool relay_waiting(struct stream *s, uint64_t now)
{
	const struct target *previous = s->to.target;
	const struct xos_addr server = s->server;
	struct relay *r = s->gateway->program->d->programs.relay;

	if (now < (s->sent_ns ?: s->created_ns) + NEXT_MEMBER_NS)
		return true;
	s->sent_ns = now;
	if (relay_retarget(s->gateway, &s->server, &s->to) &&
	    (s->to.target != previous || !xos_addr_eq(&s->server, &server)))
		restart(s);
	if (s->gateway->program->replica || s->to.version == state_of(r)->version)
		return true;
	s->to.version = state_of(r)->version;
	return site_remains(r, &s->to);
}

bool relay_refused(struct stream *s)
{
	s->to.refusals++;
	if (!s->to.target || !relay_retarget(s->gateway, &s->server, &s->to))
		return false;
	restart(s);
	gateway_connect(s);
	return true;
}

static void keep_ticking(struct program *p)
{
	if (!env_timer_armed(&p->tick))
		env_timer_set(p->env, &p->tick, TICK_NS);
}

static void tick(void *ctx)
{
	struct relay *r = ctx;
	struct gateway *g = r->program.gateway;

	gateway_tick(g);
	if (!cds_list_empty(&g->streams) || !cds_list_empty(&g->web->clients))
		keep_ticking(&r->program);
}

int relay_connect(struct gateway *g, const struct xos_addr *server)
{
	struct site site;
	int fd;

	if (!site_of_server(g->program->d->programs.relay, server, NULL, &site))
		return -1;
	keep_ticking(g->program);
	fd = socket_dual_stack(SOCK_STREAM | SOCK_NONBLOCK);
	if (fd < 0 || !socket_connect(fd, server) || errno == EINPROGRESS)
		return fd;
	close(fd);
	return -1;
}

/* Return: whether the gateway has taken @fd. */
static bool forward(struct relay *r, int fd, struct bytes message)
{
	struct gateway *g = r->program.gateway;
	struct destination to = { .cursor = r->turn, .version = state_of(r)->version };
	char name[DESIRED_NAME_MAX + 1];
	struct wire_vip_relay m;
	struct xos_addr server;
	struct site s;

	if (wire_vip_relay_decode(message, &m))
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)m.host.len, m.host.data);
	to.site = crc32c(0, name, strlen(name));
	if (site_names_port(m.host) ? !site_of_server(r, NULL, &to, &s) :
				      !site_find(state_of(r), name, &s))
		return false;
	snprintf(name, sizeof(name), "%.*s", (int)s.program.len, s.program.data);
	to.vip = s.vips[s.vips_n > 1 && socket_is_v4(&m.vip) != socket_is_v4(s.vips)];
	server = m.vip;
	if (*name)
		to.target = names_target(g->names, name, NULL);
	else if (next_member(r, &s, &to, &server))
		r->turn = to.cursor;
	if (!to.target)
		return false;
	gateway_accept(g, fd, &m.client, &server, &to, !m.http2);
	keep_ticking(&r->program);
	return true;
}

static bool same_vip(const struct xos_addr *a, const struct xos_addr *b)
{
	return !memcmp(a->ip, b->ip, sizeof(a->ip));
}

bool relay_draining(struct gateway *g, const struct xos_addr *vip)
{
	const struct caller *c;

	cds_list_for_each_entry(c, &g->program->d->programs.relay->callers, node) {
		if (c->drains && same_vip(&c->vip, vip))
			return true;
	}
	return false;
}

/* Return: false unless @message is vip-relay-drain, and has got its response. */
static bool drain(struct caller *c, struct bytes message)
{
	static const struct xos_addr unknown;
	uint8_t memory[WIRE_VIP_RELAY_LEFT_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct wire_vip_relay_left reply = {};
	struct wire_vip_relay_drain m;
	struct stream *s;

	if (wire_vip_relay_drain_decode(message, &m))
		return false;
	c->drains = true;
	c->vip = m.vip;
	cds_list_for_each_entry(s, &c->relay->program.gateway->streams, node) {
		if (!stream_of_program(s) || s->fd < 0 ||
		    !(same_vip(&s->to.vip, &m.vip) || same_vip(&s->to.vip, &unknown)))
			continue;
		if (m.close)
			stream_reset(s);
		reply.closed += m.close;
		reply.left += !m.close;
	}
	return !wire_vip_relay_left_encode(&reply, &b) && site_relay_send(c->fd, buf_bytes(&b));
}

static void caller_ready(void *ctx, int events)
{
	uint8_t memory[WIRE_VIP_RELAY_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct caller *c = ctx;
	int err = events ? site_relay_recv(c->fd, &b) : -EPIPE;

	if (err == -EAGAIN || (!err && drain(c, buf_bytes(&b))))
		return;
	env_uv_poll_del(c->poll);
	if (err || !forward(c->relay, c->fd, buf_bytes(&b)))
		close(c->fd);
	cds_list_del(&c->node);
	free(c);
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	struct caller *c = calloc(1, sizeof(*c));
	struct relay *r = ctx;

	xassert(c);
	c->relay = r;
	c->fd = fd;
	cds_list_add(&c->node, &r->callers);
	if (env_uv_poll_add(r->program.d->agent.env, fd, ENV_UV_READ, caller_ready, c, &c->poll))
		caller_ready(c, 0);
}

int relay_open(struct vnoded *d)
{
	const struct sockaddr_un a = site_relay_address(d->config.agent.run_dir);
	struct relay *r = calloc(1, sizeof(*r));
	int fd, err;

	xassert(r);
	d->programs.relay = r;
	r->program.d = d;
	r->program.env = env_uv_env(d->agent.env);
	r->program.spec.http = true;
	r->program.tick = (struct env_timer){ .fire = tick, .ctx = r };
	r->program.gateway = gateway_create(&r->program);
	CDS_INIT_LIST_HEAD(&r->callers);
	listener_init(&r->listener, d->agent.env, accepted, r, &d->programs.stats.accept_failed);
	unlink(a.sun_path);
	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return agent_fail_errno(a.sun_path, -errno);
	/* A caller names the client's address, so only the agents' account may connect. */
	if (fchmod(fd, 0600) || bind(fd, (const struct sockaddr *)&a, sizeof(a)) ||
	    listen(fd, SOMAXCONN))
		err = -errno;
	else
		err = listener_take(&r->listener, fd);
	close(fd);
	return err ? agent_fail_errno(a.sun_path, err) : 0;
}

void relay_close(struct vnoded *d)
{
	const struct sockaddr_un a = site_relay_address(d->config.agent.run_dir);
	struct relay *r = d->programs.relay;
	struct caller *c, *next;

	if (!r)
		return;
	d->programs.relay = NULL;
	unlink(a.sun_path);
	listener_close(&r->listener);
	cds_list_for_each_entry_safe(c, next, &r->callers, node)
		caller_ready(c, 0);
	gateway_destroy(r->program.gateway);
	env_timer_cancel(r->program.env, &r->program.tick);
	free(r);
}
