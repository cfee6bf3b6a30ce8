// SPDX-License-Identifier: GPL-2.0-or-later
/* How connections begin and end as primaries come and go. */
#include "stream.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/env/socket.h>
#include <vnode/order/timing.h>

#include "relay.h"
#include "trunk.h"
#include "web.h"

/* A new client waits this long for the program, but only while this machine reaches a leader. */
#define WAIT_NS		      (30 * ENV_SEC)
#define LEADERLESS_NS	      (3 * ENV_SEC)
/* An open connection outlasts an outage through which the leader keeps its term. */
#define OPEN_LEADERLESS_NS    (6 * ENV_SEC)
/* An HTTP request outlasts a planned move, and several elections. */
#define REQUEST_WAIT_NS	      (90 * ENV_SEC)
#define REQUEST_LEADERLESS_NS (10 * ENV_SEC)
/* Round trips that are added to these, for elections between sites. */
#define LEADERLESS_TRIPS      12
/* Empty segments reveal lost ones, and that the other machine is gone. */
#define KEEPALIVE_NS	      (2 * ENV_SEC)
#define SILENCE_NS	      (10 * ENV_SEC)
/* Streams that a tick takes from one list, so that a mass reconnect delays no heartbeat. */
#define TICK_STREAMS	      512
/* TCP shows no ends of requests, so a planned stop waits briefly for a quiet moment. */
#define DRAIN_QUIET_NS	      (100 * ENV_MS)
#define DRAIN_NS	      ENV_SEC
/* No request is admitted this close to the deadline of a planned stop. */
#define DRAIN_CLOSED_NS	      (5 * ENV_SEC)

bool gateway_send(struct gateway *g, const struct env_peer *to, struct wire_gw_segment *m)
{
	static uint8_t memory[WIRE_GW_SEGMENT_SIZE_MAX];
	struct buf b = buf_of(memory, sizeof(memory));
	struct trunk *t = trunk_find(g, &to->id, m->group, m->stream ^ 1);
	struct program *p = g->program;

	if (t) {
		t->sent_ns = env_now(p->env);
		m->sequence = ++t->sent;
		m->has_sequence = true;
	}
	m->origin = gateway_group(g);
	m->has_origin = m->origin != m->group;
	if (xos_id_eq(&to->id, &p->d->agent.id)) {
		const struct program *owner = m->has_origin ? gateway_owner(p->d, m->group) : p;

		if (owner)
			gateway_recv(owner->gateway, to, m);
		return true;
	}
	if (!wire_gw_segment_encode(m, &b) && !env_send_peer(p->env, to, ENV_STREAM, buf_bytes(&b)))
		return true;
	/* A reset is not repeated, so it leaves a gap. */
	if (t && !m->reset)
		t->sent--;
	return false;
}

/* Version 1 of the PROXY protocol. */
static void announce_client(struct stream *s, const struct xos_addr *client,
			    const struct xos_addr *server)
{
	char from[INET6_ADDRSTRLEN], to[INET6_ADDRSTRLEN], line[128];
	size_t skip = socket_is_v4(client) ? SOCKET_V4_AT : 0;

	inet_ntop(skip ? AF_INET : AF_INET6, client->ip + skip, from, sizeof(from));
	inet_ntop(skip ? AF_INET : AF_INET6, server->ip + skip, to, sizeof(to));
	snprintf(line, sizeof(line), "PROXY TCP%d %s %s %u %u\r\n", skip ? 4 : 6, from, to,
		 client->port, server->port);
	stream_prepend(s, line);
}

/* Without a response the client's gateway repeats the request. */
static void connect_program(struct gateway *g, const struct env_peer *from,
			    const struct wire_gw_segment *m)
{
	struct program *p = g->program;
	bool admitted = program_serving(p) ||
			(g->admitting && p->supervisor.state == WIRE_PROG_STATE_DRAINING);
	const struct xos_addr client = source_of(&m->client, p->instance.source_client);
	struct gateway_port *port = ports_find(g, m->port);
	int fd = admitted && port ? source_connect(port, &client) : -1;
	struct stream *s = fd < 0 ? NULL : stream_create(g, fd, m->stream | 1);

	if (!s)
		return;
	s->peer = *from;
	s->group = m->origin ?: m->group;
	trunk_join(s);
	s->request = m->request;
	/* A site of release 0.4.0 gave the barrier to a program without "http", which now has "nosync". */
	s->syncs = spec_syncs(&p->spec) || (m->request && !p->spec.http && p->spec.data.len);
	if (p->instance.proxy && port == g->ports)
		announce_client(s, &client, &m->server);
	stream_flush(s, true);
}

static void connect_server(struct gateway *g, const struct env_peer *from,
			   const struct wire_gw_segment *m)
{
	int fd = relay_connect(g, &m->server);
	struct stream *s = fd < 0 ? NULL : stream_create(g, fd, m->stream | 1);

	if (!s)
		return;
	s->peer = *from;
	s->group = RELAY_GROUP;
	s->to.vip = m->vip;
	/* The response waits for the server, so that any request can still go to another member. */
	stream_flush(s, false);
}

/* Would a client of @port wait in vain? Only a primary is sure to have the latest specification. */
static bool refuses(struct gateway *g, uint16_t port)
{
	const struct program *p = g->program;

	if (p->supervisor.failures > 1 && !program_active(p) &&
	    p->supervisor.state == WIRE_PROG_STATE_FAILED)
		return true;
	return p->version && volume_state(p->volume)->term &&
	       (p->spec.stopped || !ports_find(g, port));
}

void gateway_recv(struct gateway *g, const struct env_peer *from, const struct wire_gw_segment *m)
{
	struct wire_gw_segment reset = { .group = m->origin ?: m->group,
					 .stream = m->stream ^ 1,
					 .reset = true };
	struct stream *s = stream_find(g, m->stream);
	struct trunk *t = trunk_find(g, &from->id, reset.group, m->stream);

	if (t) {
		t->gap |= m->sequence != t->received + 1;
		t->received = m->sequence;
		t->heard_ns = env_now(g->program->env);
	}
	if (s && xos_id_eq(&s->peer.id, &from->id)) {
		if (!m->has_client)
			stream_recv(s, m);
	} else if (!s && m->has_client && !g->program->replica && !relay_draining(g, &m->vip)) {
		connect_server(g, from, m);
	} else if (!s && m->has_client && g->program->replica && !refuses(g, m->port)) {
		connect_program(g, from, m);
	} else if (!m->reset) {
		gateway_send(g, from, &reset);
	}
}

bool primary_follow(struct primary *p, const struct replica *r)
{
	struct order_member leader;

	if (!order_leader(r->group, &leader))
		return false;
	*p = (struct primary){
		r->id, r->term, { leader.id, leader.addr }, env_now(r->program->env)
	};
	return true;
}

static const struct primary *primary_of(const struct stream *s)
{
	struct gateway *g = s->gateway;

	return s->to.target ? names_locate(g->names, s->to.target, !s->connected) : &g->primary;
}

static bool superseded(const struct stream *s, const struct primary *p)
{
	return s->term != p->term || s->group != p->group;
}

void gateway_connect(struct stream *s)
{
	struct wire_gw_segment m = { .client = s->client, .has_client = true, .has_server = true };
	const struct program *p = s->gateway->program;
	const struct primary *primary = primary_of(s);

	if (s->to.target ? !primary->seen_ns : !primary_follow(&s->gateway->primary, p->replica))
		return;
	/* A response of an earlier primary must not match. */
	if (!s->id || superseded(s, primary))
		stream_set_id(s, env_random(p->env) << 1);
	/* A row in a database must not outlast the file of the caller to which it refers. */
	s->syncs = s->to.target && spec_syncs(&p->spec);
	s->term = primary->term;
	s->peer = primary->peer;
	m.group = s->group = primary->group;
	m.port = s->to.port;
	m.has_port = m.port;
	m.server = s->server;
	m.vip = s->to.vip;
	m.has_vip = m.group == RELAY_GROUP;
	m.request = s->request;
	m.stream = s->id | 1;
	gateway_send(s->gateway, &s->peer, &m);
}

struct xos_addr gateway_address(int fd, bool remote)
{
	struct xos_addr addr;

	if (remote)
		socket_peer(fd, &addr);
	else
		socket_local(fd, &addr);
	return addr;
}

void gateway_accept(struct gateway *g, int fd, const struct xos_addr *from,
		    const struct xos_addr *server, const struct destination *to, bool http)
{
	struct stream *s;

	g->program->d->programs.stats.connections++;
	if (http) {
		struct web_client *c = web_accept(g->web, fd, from);

		if (c) {
			c->to = *server;
			c->destination = *to;
			/* The client is frontd, or a program of the grid, which may be a proxy. */
			if (!g->program->replica)
				c->http.forwarded = PROXY_FORWARDED_KEEP;
			else if (to->target)
				c->http.forwarded = PROXY_FORWARDED_APPEND;
		}
		return;
	}
	s = stream_create(g, fd, 0);
	if (!s)
		return;
	s->to = *to;
	s->client = *from;
	s->server = *server;
	gateway_connect(s);
}

/* Does its trunk detect every loss, so that it needs neither ticks nor keepalives of its own? */
static bool covered(const struct stream *s)
{
	return s->trunk && s->trunk->received && !s->unconfirmed && !s->blocked;
}

static void tick_stream(struct gateway *g, struct stream *s, uint64_t now)
{
	bool patient = s->request && !s->connected;
	const struct primary *primary = primary_of(s);
	/* A target is not watched while it has no connections. */
	uint64_t seen_ns = max_u64(primary->seen_ns, s->to.target ? s->created_ns : 0);
	uint64_t limit_ns = patient	 ? REQUEST_LEADERLESS_NS :
			    s->connected ? OPEN_LEADERLESS_NS :
					   LEADERLESS_NS;
	uint64_t rtt_ns = g->program->replica ? order_rtt_ns(g->program->replica->group) : 0;
	bool cut_off = now > seen_ns + limit_ns + LEADERLESS_TRIPS * rtt_ns;
	bool late = now > s->heard_ns + (patient ? REQUEST_WAIT_NS : WAIT_NS);

	if (s->trunk && (cut_off || now > s->trunk->heard_ns + SILENCE_NS ||
			 (!stream_of_program(s) && superseded(s, primary)))) {
		/* The other end gets no reset, and finds out by the gap. */
		s->trunk->sent++;
		stream_orphan(s);
	} else if (s->trunk) {
		uint64_t sent_ns = covered(s) ? s->trunk->sent_ns : s->sent_ns;

		stream_flush(s, s->blocked || now > sent_ns + KEEPALIVE_NS);
	} else if (late || (cut_off && !s->in.end_received)) {
		g->program->d->programs.stats.connections_unserved += !s->in.end_received;
		stream_reset(s);
	} else if (!s->in.end_received && !stream_of_program(s)) {
		if (relay_waiting(s, now))
			gateway_connect(s);
		else
			stream_reset(s);
	}
}

/* Whatever makes a tick end a stream also ends the older ones, so the oldest stands for all. */
static void tick_trunk(struct gateway *g, struct trunk *t, uint64_t now)
{
	struct stream *s;

	if (t->gap) {
		t->gap = false;
		cds_list_for_each_entry(s, &t->streams, in_trunk) {
			s->unconfirmed = true;
			stream_schedule(s);
		}
	}
	for (int i = 0; i < TICK_STREAMS && !cds_list_empty(&t->streams); i++) {
		s = cds_list_first_entry(&t->streams, struct stream, in_trunk);
		tick_stream(g, s, now);
		if (s->trunk)
			break;
	}
}

static void tick_pending(struct gateway *g, uint64_t now)
{
	CDS_LIST_HEAD(due);

	cds_list_splice(&g->pending, &due);
	CDS_INIT_LIST_HEAD(&g->pending);
	for (int i = 0; i < TICK_STREAMS && !cds_list_empty(&due); i++) {
		struct stream *s = cds_list_first_entry(&due, struct stream, work);

		cds_list_del_init(&s->work);
		tick_stream(g, s, now);
		if (!covered(s))
			stream_schedule(s);
	}
	cds_list_splice(&due, &g->pending);
}

static void free_closed(struct gateway *g)
{
	struct trunk *t, *next_trunk;
	struct stream *s, *next;

	cds_list_for_each_entry_safe(s, next, &g->closed, work)
		stream_free(s);
	cds_list_for_each_entry_safe(t, next_trunk, &g->trunks, node) {
		if (cds_list_empty(&t->streams)) {
			cds_list_del(&t->node);
			free(t);
		}
	}
}

uint64_t gateway_leaderless_ns(const struct gateway *g)
{
	return env_now(g->program->env) - g->primary.seen_ns;
}

void gateway_tick(struct gateway *g)
{
	uint64_t now = env_now(g->program->env);
	struct trunk *t;

	if (g->program->replica)
		primary_follow(&g->primary, g->program->replica);
	else
		g->primary.seen_ns = now;
	names_count(g->names);
	free_closed(g);
	cds_list_for_each_entry(t, &g->trunks, node)
		tick_trunk(g, t, now);
	tick_pending(g, now);
	if (!g->program->spec.http)
		web_drained(g->web);
}

bool gateway_drained(struct gateway *g, uint64_t elapsed_ns)
{
	uint64_t now = env_now(g->program->env), oldest = UINT64_MAX;
	const struct stream *s;

	cds_list_for_each_entry(s, &g->streams, node) {
		if (stream_of_program(s) && s->fd >= 0 && s->request && s->created_ns < oldest)
			oldest = s->created_ns;
	}
	g->admitting = oldest <= now - elapsed_ns &&
		       elapsed_ns < GATEWAY_DRAIN_NS - DRAIN_CLOSED_NS;
	if (oldest != UINT64_MAX)
		return elapsed_ns >= GATEWAY_DRAIN_NS;
	return elapsed_ns >= DRAIN_NS || now >= g->active_ns + DRAIN_QUIET_NS;
}

bool gateway_stopped(struct gateway *g, uint64_t elapsed_ns)
{
	bool steered_here = rescue_drain(g) && elapsed_ns < DRAIN_CLOSED_NS;

	if (steered_here || program_active(g->program))
		return false;
	ports_close(g);
	return web_drained(g->web) || elapsed_ns >= GATEWAY_DRAIN_NS + DRAIN_CLOSED_NS;
}

void gateway_disconnect(struct gateway *g)
{
	struct stream *s;

	g->admitting = false;
	cds_list_for_each_entry(s, &g->streams, node) {
		if (stream_of_program(s))
			stream_reset(s);
	}
}

void gateway_detach(struct gateway *g)
{
	struct web_client *c;
	struct stream *s;

	gateway_disconnect(g);
	names_close(g->names);
	cds_list_for_each_entry(c, &g->web->clients, node) {
		if (c->destination.target)
			proxy_client_reset(&c->http);
	}
	cds_list_for_each_entry(s, &g->streams, node) {
		if (s->to.target)
			stream_reset(s);
	}
}

struct gateway *gateway_create(struct program *p)
{
	struct gateway *g = calloc(1, sizeof(*g));

	xassert(g);
	g->program = p;
	g->primary.seen_ns = env_now(p->env);
	ports_init(g);
	g->names = names_create(g);
	g->web = web_create(g);
	CDS_INIT_LIST_HEAD(&g->streams);
	CDS_INIT_LIST_HEAD(&g->pending);
	CDS_INIT_LIST_HEAD(&g->closed);
	CDS_INIT_LIST_HEAD(&g->trunks);
	return g;
}

void gateway_destroy(struct gateway *g)
{
	struct stream *s;

	ports_close(g);
	rescue_close(g);
	web_destroy(g->web);
	cds_list_for_each_entry(s, &g->streams, node)
		stream_reset(s);
	free_closed(g);
	index_clear(&g->by_id);
	names_destroy(g->names);
	free(g);
}
