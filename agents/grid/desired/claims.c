// SPDX-License-Identifier: GPL-2.0-or-later
#include "claims.h"

#include <stdio.h>

#include <common/base/assert.h>
#include <common/base/crc32c.h>
#include <common/wire/program_spec.h>
#include <select/lang/usage.h>

#include "placement.h"
#include "sites.h"
#include "vnode_spec.h"

/* In the load of a machine, one CPU weighs about as much as 4 GiB. */
#define BYTES_PER_MILLICPU (4ULL << 20)

bool claim_find(const struct desired_state *s, const char *name, struct wire_prog_claim *out)
{
	const struct desired_entry *e = desired_find(s, CLAIM_KIND, name);
	struct wire_deploy_entry vnode;

	return e && !wire_set_decode(&wire_prog_claim_set, e->value, out) &&
	       vnode_entry_find(s, name, &vnode) && vnode.group == out->group;
}

bool claim_reserves(const struct wire_prog_claim *c, uint16_t port)
{
	uint32_t reserved;

	for (size_t pos = 0; wire_u32_list_next(&c->reserved, &pos, &reserved);) {
		if (reserved == port)
			return true;
	}
	return false;
}

bool secret_use_next(struct bytes *rest, struct secret_use *out)
{
	struct bytes next = *rest;
	const char *pair = bytes_next_string(&next);
	const char *equals = pair ? strchr(pair, '=') : NULL;

	if (!equals)
		return false;
	*out = (struct secret_use){ bytes_of(pair, (size_t)(equals - pair)), equals + 1 };
	*rest = next;
	return true;
}

static uint32_t secret_hash(const char *secret)
{
	return crc32c(0, secret, strlen(secret));
}

bool claim_needs_secret(const struct wire_prog_claim *c, const char *secret)
{
	uint32_t hash;

	for (size_t pos = 0; wire_u32_list_next(&c->secrets, &pos, &hash);) {
		if (hash == secret_hash(secret))
			return true;
	}
	return c->more_secrets;
}

/* The arrays of a claim that is being built. */
struct claim_lists {
	uint32_t reserved[3 * WIRE_PROG_PORTS_MAX];
	uint32_t secrets[WIRE_PROG_CLAIM_SECRETS_COUNT_MAX];
};

static void reserve(struct wire_prog_claim *c, struct claim_lists *v,
		    const struct wire_prog_spec *spec)
{
	struct bytes variables = spec->secrets, files = spec->secret_files;
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	struct secret_use use;

	for (uint32_t i = 0, n = spec_ports(spec, ports); i < n; i++) {
		if (ports[i].listen && !claim_reserves(c, ports[i].listen))
			v->reserved[c->reserved.n++] = ports[i].listen;
	}
	while (secret_use_next(&variables, &use) || secret_use_next(&files, &use)) {
		if (claim_needs_secret(c, use.secret))
			continue;
		if (c->secrets.n < WIRE_PROG_CLAIM_SECRETS_COUNT_MAX)
			v->secrets[c->secrets.n++] = secret_hash(use.secret);
		else
			c->more_secrets = true;
	}
}

struct bytes claim_encode(uint64_t group, const struct wire_prog_spec *spec,
			  const struct wire_prog_spec *next, uint8_t memory[CLAIM_SIZE_MAX])
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	struct claim_lists lists = {};
	struct wire_prog_claim c = { .group = group,
				     .ports = { .v = ports, .n = spec_ports(spec, ports) },
				     .reserved.v = lists.reserved,
				     .secrets.v = lists.secrets,
				     .memory = spec_claimed_memory(spec),
				     .cpu = spec->stopped ? 0 : spec->cpu,
				     .stopped = spec->stopped,
				     .http = spec->http,
				     .https = spec->https,
				     .has_https = spec->has_https,
				     .vip = spec->vip,
				     .has_vip = spec->has_https,
				     .hostname_unset = !spec->hostname.len };
	struct buf b = buf_of(memory, CLAIM_SIZE_MAX);
	struct wire_prog_spec fallback;
	int err;

	reserve(&c, &lists, spec);
	if (spec->fallback.len && !wire_prog_spec_decode(spec->fallback, &fallback))
		reserve(&c, &lists, &fallback);
	if (next)
		reserve(&c, &lists, next);
	err = wire_set_encode(&wire_prog_claim_set, &c, &b);
	xassert(!err);
	return buf_bytes(&b);
}

static bool has_member(const struct wire_deploy_entry *vnode, const struct xos_addr *addr)
{
	struct wire_deploy_member m;

	for (size_t pos = 0; wire_deploy_member_list_next(&vnode->members, &pos, &m);) {
		if (xos_addr_eq(&m.addr, addr))
			return true;
	}
	return false;
}

static bool placed_apart(const struct desired_state *s, const struct wire_deploy_entry *ours,
			 const char *where, const char *other)
{
	struct wire_deploy_entry theirs;
	struct wire_deploy_member m;

	if (!vnode_entry_find(s, other, &theirs) ||
	    (where && (!*where || !theirs.where.len || bytes_eq(theirs.where, bytes_str(where)))))
		return false;
	for (size_t pos = 0; ours && wire_deploy_member_list_next(&ours->members, &pos, &m);) {
		if (has_member(&theirs, &m.addr))
			return false;
	}
	return true;
}

/* Return: a program that has reserved @port and cannot share it, or NULL. @ours may be NULL. */
static const char *port_holder(const struct desired_state *s, const struct wire_deploy_entry *ours,
			       const char *where, uint16_t port)
{
	struct wire_prog_claim c;

	desired_for_each(e, s, CLAIM_KIND) {
		if (claim_find(s, e->name, &c) && claim_reserves(&c, port) &&
		    !placed_apart(s, ours, where, e->name))
			return e->name;
	}
	return NULL;
}

bool claim_conflicts(const struct desired_state *s, const char *name, const char *where,
		     const struct wire_prog_spec *spec, char why[CLAIM_WHY_SIZE])
{
	struct wire_prog_port ports[WIRE_PROG_PORTS_MAX];
	struct wire_deploy_entry ours;
	bool placed = vnode_entry_find(s, name, &ours);
	struct wire_prog_claim c;

	for (uint32_t i = 0, n = spec_ports(spec, ports); i < n; i++) {
		uint16_t port = ports[i].listen;
		const char *holder;

		if (!port || (claim_find(s, name, &c) && claim_reserves(&c, port)))
			continue;
		holder = port_holder(s, placed ? &ours : NULL, where, port);
		if (!holder)
			continue;
		snprintf(
			why, CLAIM_WHY_SIZE,
			"port %u is already in use by the program %.64s; give another with 'listen PORT', or 'listen off'",
			port, holder);
		return true;
	}
	return false;
}

bool claim_taken(const struct desired_state *s, const struct wire_deploy_kept *deleted,
		 char why[CLAIM_WHY_SIZE])
{
	char where[WIRE_DEPLOY_WHERE_MAX + 1];
	struct site ours, theirs;
	struct wire_prog_claim c;
	uint32_t port;

	if (!deleted->has_claim || wire_set_decode(&wire_prog_claim_set, deleted->claim, &c))
		return false;
	snprintf(where, sizeof(where), "%.*s", (int)deleted->entry.where.len,
		 deleted->entry.where.data);
	for (size_t pos = 0; wire_u32_list_next(&c.reserved, &pos, &port);) {
		const char *holder = port_holder(s, &deleted->entry, where, (uint16_t)port);

		if (!holder)
			continue;
		snprintf(
			why, CLAIM_WHY_SIZE,
			"its port %u is now in use by the program %.64s; change 'listen' there first",
			port, holder);
		return true;
	}
	while (site_of_program(deleted->name, &c.vip, &c.https, &ours)) {
		if (!site_find(s, ours.name, &theirs) || !theirs.claimed)
			continue;
		snprintf(
			why, CLAIM_WHY_SIZE,
			"its host name %.100s is now in use by the program %.*s; change 'https' there first",
			ours.name, (int)theirs.program.len, theirs.program.data);
		return true;
	}
	return false;
}

static bool is_on(const struct wire_deploy_entry *vnode, const char *machine)
{
	struct wire_deploy_member m;

	for (size_t pos = 0; wire_deploy_member_list_next(&vnode->members, &pos, &m);) {
		if (bytes_eq(m.machine, bytes_str(machine)))
			return true;
	}
	return false;
}

static bool is_moving(const struct desired_state *s, const char *name,
		      const struct wire_deploy_entry *vnode)
{
	struct vnode_spec spec;

	return vnode_spec_find(s, name, &spec) &&
	       (vnode->moving || !bytes_eq(vnode->where, bytes_str(spec.where)));
}

void claims_usage(const struct desired_state *s, const char *machine, bool placing,
		  struct usage *out)
{
	struct wire_deploy_entry vnode;
	struct wire_prog_claim c;

	desired_for_each(e, s, CLAIM_KIND) {
		if (!vnode_entry_find(s, e->name, &vnode) || !is_on(&vnode, machine) ||
		    !claim_find(s, e->name, &c) || c.stopped ||
		    (placing && is_moving(s, e->name, &vnode)))
			continue;
		out->jobs++;
		usage_claim(out, c.cpu, c.memory);
	}
}

static uint64_t load_of(const struct wire_prog_claim *c)
{
	return c->memory + c->cpu * BYTES_PER_MILLICPU;
}

void claims_rank(const struct desired_state *s, const struct wire_prog_claim *c,
		 struct placement_machine *v, uint32_t n)
{
	struct wire_deploy_entry vnode;
	struct wire_prog_claim other;

	if (!load_of(c))
		return;
	for (uint32_t i = 0; i < n; i++)
		v[i].rank = 0;
	desired_for_each(e, s, CLAIM_KIND) {
		if (!claim_find(s, e->name, &other) || !vnode_entry_find(s, e->name, &vnode))
			continue;
		for (uint32_t i = 0; i < n; i++)
			v[i].rank +=
				!v[i].used && has_member(&vnode, &v[i].addr) ? load_of(&other) : 0;
	}
	/* The sort is stable, so the machines in use stay first. */
	for (uint32_t i = 1, at; i < n; i++) {
		struct placement_machine m = v[i];

		for (at = i; at && v[at - 1].rank > m.rank; at--)
			v[at] = v[at - 1];
		v[at] = m;
	}
}
