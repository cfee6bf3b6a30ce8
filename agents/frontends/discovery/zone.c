// SPDX-License-Identifier: GPL-2.0-or-later
#include "zone.h"

#include <stdlib.h>
#include <strings.h>

#include <grid/desired/claims.h>
#include <grid/desired/maintenance.h>
#include <common/base/be.h>
#include <grid/desired/desired.h>
#include <common/daemon/health.h>
#include <grid/roster/detail.h>
#include <grid/roster/replicas.h>
#include <overlay/ring/members/ability.h>
#include <grid/roster/roster_priv.h>

/**
 * struct search - one lookup
 * @zone: the zone
 * @lookup: the question and the result
 * @name: the name without its subdomain
 * @port: the setting with the service's port; NULL for the port of xosd
 * @offered: hosts so far, including those that did not fit
 * @exists: the name exists, or a name below it
 */
struct search {
	struct grid_zone *zone;
	struct dns_lookup *lookup;
	struct bytes name;
	const char *port;
	uint32_t offered;
	bool exists;
};

static const struct {
	const char *name;
	const char *port;
} services[] = {
	{ "redis", "redis.port" },
	{ "rediss", "redis.tls-port" },
	{ "https", "http.tls-port" },
	{ "xos", NULL },
};

/* Is @name the one that is searched for? Names may have dots, so it can also lie below that one. */
static bool matches(struct search *s, struct bytes name)
{
	size_t extra = name.len - s->name.len;

	if (name.len < s->name.len || !name.len ||
	    strncasecmp((const char *)name.data + extra, (const char *)s->name.data, s->name.len))
		return false;
	s->exists |= !extra || name.data[extra - 1] == '.';
	return !extra;
}

/* The hosts end up in random order, and as a uniform sample if there are too many. */
static void sample(struct search *s, struct dns_host host)
{
	uint64_t at = env_random_below(s->zone->sources.env, ++s->offered);
	struct dns_lookup *l = s->lookup;

	if (l->n < DNS_HOSTS_MAX)
		l->hosts[l->n++] = l->hosts[at];
	if (at < DNS_HOSTS_MAX)
		l->hosts[at] = host;
}

static void offer_program(struct search *s, const struct machine_report *m,
			  const struct wire_prog_claim *claim)
{
	struct dns_host host = { m->machine, m->peer.addr };
	struct wire_prog_port port;
	unsigned long offset = 0;
	struct report_line line;
	size_t pos = 0;

	if (report_find(m->text, REPORT_LOCAL, "vnoded.programs.port-offset", &line))
		offset = strtoul(line.value, NULL, 10);
	host.addr.port = 0;
	while (wire_prog_port_list_next(&claim->ports, &pos, &port)) {
		if (!port.listen || port.listen + offset > UINT16_MAX ||
		    !dns_wants_port(s->lookup, port.port))
			continue;
		host.addr.port = (uint16_t)(port.listen + offset);
		sample(s, host);
	}
	if (!host.addr.port && !s->lookup->service)
		sample(s, host);
}

static void offer(struct search *s, const struct machine_report *m)
{
	struct dns_host host = { m->machine, m->peer.addr };
	struct dns_lookup *l = s->lookup;
	struct xos_addr listener;

	if (s->port) {
		bool open = report_address(m->text, REPORT_LISTENS, s->port, &listener) &&
			    !memcmp(listener.ip, host.addr.ip, sizeof(listener.ip));

		if (!open && l->service)
			return;
		host.addr.port = open ? listener.port : 0;
	}
	sample(s, host);
}

static const struct roster_member *member_of(const struct search *s, const struct machine_report *m)
{
	return roster_find(s->zone->sources.roster, &m->peer.id);
}

static bool is_available(const struct search *s, const struct machine_report *m)
{
	const struct roster_member *member = member_of(s, m);

	return (!member || member->state <= PRESENCE_JOINING) &&
	       !machine_drained(desired_current(s->zone->desired), m->machine);
}

static bool is_healthy(const struct roster_member *member)
{
	return member && member->state == PRESENCE_UP &&
	       ring_member_is_able(&member->ring, ABLE_DELETE) &&
	       !detail_is_failing(member->ring.detail);
}

uint32_t grid_zone_listeners(struct grid_zone *zone, const char *port, bool failed,
			     struct xos_addr *out, uint32_t max)
{
	struct machine_report *m;
	uint32_t n = 0;

	sources_members(&zone->sources);
	cds_list_for_each_entry(m, &zone->reports->machines, node) {
		const struct roster_member *member = roster_find(zone->sources.roster, &m->peer.id);
		struct xos_addr addr;

		if (n == max || m == &zone->reports->own || !member ||
		    !(failed ? member->state == PRESENCE_DOWN : is_healthy(member)) ||
		    machine_drained(desired_current(zone->desired), m->machine))
			continue;
		/* The loopback address of another machine is of no use here. */
		if (report_address(m->text, REPORT_LISTENS, port, &addr) &&
		    (!xos_addr_is_loopback(&addr) || xos_addr_is_loopback(&m->peer.addr)))
			out[n++] = addr;
	}
	return n;
}

/* A node that is cut off must not deny what the rest of the grid may have. */
static enum dns_result conclude(const struct search *s)
{
	if (!s->offered && (health_critical() || !desired_fresh(s->zone->desired)))
		return DNS_UNKNOWN;
	return s->exists ? DNS_FOUND : DNS_ABSENT;
}

static enum dns_result find_nodes(struct search *s)
{
	enum dns_result result = sources_members(&s->zone->sources);
	struct machine_report *m;

	if (result != DNS_FOUND)
		return result;
	s->exists = true;
	cds_list_for_each_entry(m, &s->zone->reports->machines, node) {
		if (is_available(s, m) && is_healthy(member_of(s, m)))
			offer(s, m);
	}
	return conclude(s);
}

static enum dns_result find_machine(struct search *s)
{
	struct machine_report *m;

	cds_list_for_each_entry(m, &s->zone->reports->machines, node) {
		if (matches(s, bytes_str(m->machine)))
			offer(s, m);
	}
	return conclude(s);
}

/* @deployed is the virtual node's name in the desired state, or NULL. */
static bool serves_vnode(struct search *s, const struct roster_member *member, const char *deployed)
{
	struct wire_roster_service service;
	struct wire_roster_detail detail;
	char state[REPLICA_TEXT_SIZE];
	bool found = false;
	size_t pos = 0;

	if (!member || !roster_detail_of(member, &detail))
		return false;
	while (!found && wire_roster_service_list_next(&detail.services, &pos, &service))
		found = service.vnode && matches(s, service.name);
	if (found ||
	    (deployed && detail_replica_find(&detail, bytes_str(deployed), &service, state)))
		return !bytes_has_prefix(service.state, bytes_str("down")) &&
		       !bytes_has_prefix(service.state, bytes_str("no leader"));
	/* Replicas without a state are known by hashes. After a collision, vnoded forwards. */
	for (pos = 0; deployed && detail.omitted && pos + 2 <= detail.vnodes.len; pos += 2) {
		if (be16_load(detail.vnodes.data + pos) == roster_vnode_bit(bytes_str(deployed)))
			return true;
	}
	return false;
}

static enum dns_result find_vnode(struct search *s)
{
	enum dns_result result = sources_members(&s->zone->sources);
	struct wire_prog_claim claim;
	bool program;
	const char *deployed = NULL;
	struct machine_report *m;

	desired_for_each(e, desired_current(s->zone->desired), "vnode") {
		if (matches(s, bytes_str(e->name)))
			deployed = e->name;
	}
	program = deployed && claim_find(desired_current(s->zone->desired), deployed, &claim);
	if (!program && s->lookup->service && strcasecmp(s->lookup->service, "https"))
		return DNS_ABSENT;
	if (result != DNS_FOUND)
		return result;
	s->port = "vnoded.http.tls-port";
	cds_list_for_each_entry(m, &s->zone->reports->machines, node) {
		if (!serves_vnode(s, member_of(s, m), deployed) || !is_available(s, m))
			continue;
		if (program)
			offer_program(s, m, &claim);
		else
			offer(s, m);
	}
	return conclude(s);
}

static enum dns_result find_selection(struct search *s)
{
	const struct config_pairs *all = s->zone->selections;
	const struct selection *selection;
	struct machine_report *m;
	enum dns_result result;
	uint32_t i = 0;

	while (i < all->n && !matches(s, bytes_str(all->v[i].name)))
		i++;
	if (i == all->n || !s->zone->sources.roster->count.walks)
		return conclude(s);
	result = sources_selection(&s->zone->sources, i, all->v[i].value);
	if (result != DNS_FOUND)
		return result;
	selection = s->zone->sources.selections[i];
	cds_list_for_each_entry(m, &s->zone->reports->machines, node) {
		if (selection_has(selection, &m->peer.id) && is_available(s, m))
			offer(s, m);
	}
	return !s->offered && selection->partial ? DNS_UNKNOWN : conclude(s);
}

static enum dns_result find_name(struct search *s, const char *name)
{
	static const struct {
		const char *label;
		enum dns_result (*find)(struct search *s);
	} subdomains[] = {
		{ DNS_MACHINES, find_machine },
		{ "vnode", find_vnode },
		{ "select", find_selection },
	};
	const char *dot = strrchr(name, '.');

	if (!*name || !strcasecmp(name, GRID_ZONE_NODES))
		return find_nodes(s);
	for (size_t i = 0; i < sizeof(subdomains) / sizeof(*subdomains); i++) {
		if (strcasecmp(dot ? dot + 1 : name, subdomains[i].label))
			continue;
		if (!dot)
			return DNS_FOUND;
		s->name = bytes_of(name, (size_t)(dot - name));
		return subdomains[i].find(s);
	}
	return DNS_ABSENT;
}

enum dns_result grid_zone_lookup(void *ctx, struct dns_lookup *l)
{
	struct search s = { .zone = ctx, .lookup = l };
	const char *dot = strrchr(l->name, '.');
	/* find_vnode() checks the service itself. */
	bool known = dot && !strcasecmp(dot, ".vnode");
	enum dns_result result;

	for (size_t i = 0; i < sizeof(services) / sizeof(*services) && !known; i++) {
		known = !strcasecmp(l->service ? l->service : "xos", services[i].name);
		s.port = services[i].port;
	}
	result = known ? find_name(&s, l->name) : DNS_ABSENT;
	s.zone->dns.count.sampled += s.offered > l->n;
	return result;
}
