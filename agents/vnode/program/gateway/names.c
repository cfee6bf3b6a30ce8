// SPDX-License-Identifier: GPL-2.0-or-later
/* The names and addresses of other programs in this program's network, and where their primaries are. */
#include "web.h"

#include <arpa/inet.h>
#include <linux/netfilter_ipv4.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include <common/base/assert.h>
#include <common/base/be.h>
#include <common/base/crc32c.h>
#include <common/env/socket.h>
#include <common/net/dns/server.h>
#include <grid/desired/claims.h>
#include <common/wire/program_net.h>
#include <vnode/lifecycle/registry.h>

#include "relay.h"

/* Names that one program has resolved; a further one gets SERVFAIL. */
#define TARGETS_MAX	(NET_PROGRAMS_SIZE / 2)
/* Short, because it also applies to the name of a program that is about to be created. */
#define TTL_S		1
/* How often the replicas of a target are queried while a connection waits, and while one is open. */
#define LOCATE_WAIT_NS	(40 * ENV_MS)
#define LOCATE_WATCH_NS (250 * ENV_MS)

/* A program that this one has resolved. It keeps @addr as long as the gateway exists. */
struct target {
	struct cds_list_head node;
	char name[WIRE_VN_NAME_MAX + 1];
	struct xos_addr addr;
	/* Unless zero, the target is the relay of the vnoded at this address. */
	struct xos_addr member;
	struct primary primary;
	uint64_t asked_ns;
};

/* @dns and @listener are open while the program has processes here. */
struct names {
	struct gateway *gateway;
	struct vnoded *d;
	struct dns_zone zone;
	struct dns_server *dns;
	struct listener listener;
	struct cds_list_head targets;
	uint32_t target_count;
};

/* The same on every machine, unless one program uses two names with the same hash. */
static struct xos_addr address_of(const char *name, uint32_t collisions)
{
	struct xos_addr a = { .ip = { [10] = 0xff, [11] = 0xff } };

	be32_store(a.ip + SOCKET_V4_AT,
		   ntohl(inet_addr(NET_PROGRAMS)) +
			   (crc32c(0, name, strlen(name)) + collisions) % NET_PROGRAMS_SIZE);
	return a;
}

static struct target *target_at(struct names *n, const struct xos_addr *addr)
{
	struct target *t;

	cds_list_for_each_entry(t, &n->targets, node) {
		if (!memcmp(t->addr.ip, addr->ip, sizeof(addr->ip)))
			return t;
	}
	return NULL;
}

static struct target *target_named(struct names *n, const char *name)
{
	uint32_t collisions = 0;
	struct xos_addr addr;
	struct target *t;

	do {
		addr = address_of(name, collisions++);
		t = target_at(n, &addr);
	} while (t && strcmp(t->name, name));
	if (t || n->target_count == TARGETS_MAX)
		return t;
	t = calloc(1, sizeof(*t));
	xassert(t);
	snprintf(t->name, sizeof(t->name), "%s", name);
	t->addr = addr;
	cds_list_add_tail(&t->node, &n->targets);
	n->target_count++;
	return t;
}

struct target *names_target(struct names *n, const char *name, const struct xos_addr *member)
{
	struct target *t = strlen(name) <= WIRE_VN_NAME_MAX ? target_named(n, name) : NULL;

	if (t && member) {
		t->member = *member;
		t->primary.group = RELAY_GROUP;
	}
	return t;
}

/* The program may have stored an address that it resolved on another machine. */
static struct target *target_unresolved(struct names *n, const struct xos_addr *addr)
{
	const char *name = NULL;

	desired_for_each(e, desired_current(n->d->agent.desired), CLAIM_KIND) {
		const struct xos_addr own = address_of(e->name, 0);

		if (memcmp(own.ip, addr->ip, sizeof(own.ip)))
			continue;
		if (name)
			return NULL;
		name = e->name;
	}
	return name ? target_named(n, name) : NULL;
}

static void add_hosts_line(struct dns_lookup *l, char *line, size_t name_len)
{
	const char *address = hosts_next_word(&line), *name;

	while ((name = hosts_next_word(&line)) && l->n < DNS_HOSTS_MAX) {
		if (strlen(name) != name_len || strncasecmp(name, l->name, name_len))
			continue;
		l->hosts[l->n] = (struct dns_host){ .machine = l->name };
		l->n += !xos_addr_parse(address, 0, &l->hosts[l->n].addr);
	}
}

/* The program's search list has NET_HOSTS after the programs. */
static enum dns_result lookup_hosts(struct dns_lookup *l)
{
	size_t name_len = strcspn(l->name, "."), size = 0;
	FILE *in = strcasecmp(l->name + name_len, "." NET_HOSTS) ? NULL : fopen("/etc/hosts", "re");
	char *line = NULL;

	if (!in)
		return DNS_ABSENT;
	while (getline(&line, &size, in) > 0)
		add_hosts_line(l, line, name_len);
	free(line);
	fclose(in);
	return l->n ? DNS_FOUND : DNS_ABSENT;
}

static enum dns_result lookup(void *ctx, struct dns_lookup *l)
{
	const struct desired_entry *found = NULL;
	struct wire_prog_claim claim;
	struct wire_prog_port port;
	const struct target *t;
	struct names *n = ctx;
	size_t pos = 0;

	desired_for_each(e, desired_current(n->d->agent.desired), CLAIM_KIND) {
		if (!(found ? strcmp(e->name, l->name) : strcasecmp(e->name, l->name)))
			found = e;
	}
	if (!found || !claim_find(desired_current(n->d->agent.desired), found->name, &claim))
		return *l->name ? lookup_hosts(l) : DNS_FOUND;
	t = target_named(n, found->name);
	n->d->programs.stats.names_full += !t;
	if (!t)
		return DNS_UNKNOWN;
	while (wire_prog_port_list_next(&claim.ports, &pos, &port)) {
		l->hosts[l->n] = (struct dns_host){ t->name, t->addr };
		l->hosts[l->n].addr.port = port.port;
		l->n += dns_wants_port(l, port.port);
	}
	if (!l->n && !l->service)
		l->hosts[l->n++] = (struct dns_host){ t->name, t->addr };
	return l->n ? DNS_FOUND : DNS_ABSENT;
}

static struct xos_addr original_destination(int fd)
{
	union socket_addr addr = { 0 };

	getsockopt(fd, IPPROTO_IP, SO_ORIGINAL_DST, &addr, &(socklen_t){ sizeof(addr) });
	return socket_addr_decode(&addr);
}

static void accepted(void *ctx, int fd, const struct xos_addr *from, bool tls)
{
	const struct xos_addr server = original_destination(fd);
	struct names *n = ctx;
	struct xos_addr self = address_of(replica_name(n->gateway->program->replica), 0);
	struct target *t = target_at(n, &server) ?: target_unresolved(n, &server);
	struct wire_prog_port first = { .port = 0 };
	struct wire_prog_claim claim;

	if (!t && server.port == NET_DNS_PORT && n->dns) {
		dns_server_accept(n->dns, fd, from);
	} else if (t && claim_find(desired_current(n->d->agent.desired), t->name, &claim)) {
		wire_prog_port_list_next(&claim.ports, &(size_t){ 0 }, &first);
		self.port = from->port;
		gateway_accept(n->gateway, fd, &self, &server,
			       &(struct destination){ .target = t, .port = server.port },
			       claim.http && server.port == first.port);
	} else {
		n->d->programs.stats.connections_unserved++;
		setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){ .l_onoff = 1 },
			   sizeof(struct linger));
		close(fd);
	}
}

const struct primary *names_locate(struct names *n, struct target *t, bool waiting)
{
	uint64_t now = vnoded_now(n->d);
	const struct replica *r;
	struct listing l;

	if (now < t->asked_ns + (waiting ? LOCATE_WAIT_NS : LOCATE_WATCH_NS))
		return &t->primary;
	t->asked_ns = now;
	if (t->member.port) {
		VNODED_SEND(n->d, &t->member, gw_locate, .group = RELAY_GROUP,
			    .origin = RELAY_GROUP);
		return &t->primary;
	}
	if (!registry_find(n->d, bytes_str(t->name), &l))
		l.group = l.n = 0;
	if (l.group != t->primary.group)
		t->primary = (struct primary){ .group = l.group };
	r = replica_by_id(n->d, l.group);
	if (r && r->program && primary_follow(&t->primary, r))
		return &t->primary;
	for (uint32_t i = 0; i < l.n; i++) {
		if (!xos_addr_eq(&l.members[i].addr, vnoded_addr(n->d)))
			VNODED_SEND(n->d, &l.members[i].addr, gw_locate, .group = l.group,
				    .origin = gateway_group(n->gateway));
	}
	return &t->primary;
}

void gateway_recv_locate(struct gateway *g, const struct env_peer *from,
			 const struct wire_gw_locate *m)
{
	const struct replica *r = g->program->replica;
	struct target *t;

	if (!m->term && (!r || r->role == ORDER_LEADER))
		VNODED_SEND(g->program->d, &from->addr, gw_locate, .group = m->origin,
			    .origin = m->group, .term = r ? r->term : 1);
	cds_list_for_each_entry(t, &g->names->targets, node) {
		if (t->member.port && !xos_addr_eq(&t->member, &from->addr))
			continue;
		if (m->term && t->primary.group == m->origin && m->term >= t->primary.term)
			t->primary = (struct primary){ m->origin, m->term, *from,
						       vnoded_now(g->program->d) };
	}
}

int gateway_take_socket(struct gateway *g, enum wire_run_role role, int fd)
{
	struct names *n = g->names;
	int err;

	if (role == WIRE_RUN_ROLE_DNS) {
		n->zone.short_names = g->program->spec.hostname.len;
		n->dns = n->dns ?: dns_server_create(n->d->agent.env, &n->zone);
		xassert(n->dns);
		return dns_server_take(n->dns, fd);
	}
	listener_close(&n->listener);
	err = listener_take(&n->listener, fd);
	close(fd);
	return err;
}

void names_count(struct names *n)
{
	n->d->programs.stats.lookups_failed += n->zone.count.failed + n->zone.count.dropped;
	n->zone.count.failed = n->zone.count.dropped = 0;
}

void names_close(struct names *n)
{
	listener_close(&n->listener);
	dns_server_destroy(n->dns);
	n->dns = NULL;
}

struct names *names_create(struct gateway *g)
{
	struct names *n = calloc(1, sizeof(*n));

	xassert(n);
	n->gateway = g;
	n->d = g->program->d;
	n->zone = (struct dns_zone){ NET_DOMAIN, "gateway", TTL_S, lookup, n, .resolver = true };
	listener_init(&n->listener, n->d->agent.env, accepted, n,
		      &n->d->programs.stats.accept_failed);
	CDS_INIT_LIST_HEAD(&n->targets);
	return n;
}

void names_destroy(struct names *n)
{
	struct target *t, *next;

	names_close(n);
	cds_list_for_each_entry_safe(t, next, &n->targets, node)
		free(t);
	free(n);
}
