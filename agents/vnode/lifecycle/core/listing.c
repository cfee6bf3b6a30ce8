// SPDX-License-Identifier: GPL-2.0-or-later
#include "listing.h"

#include <errno.h>
#include <stdio.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <grid/desired/claims.h>
#include <grid/desired/maintenance.h>

static constexpr size_t ENTRY_SIZE = 2 * WIRE_DEPLOY_WHERE_MAX;

void string_set(char *to, size_t size, struct bytes from)
{
	size_t len = min_u64(from.len, size - 1);

	if (len)
		memcpy(to, from.data, len);
	to[len] = '\0';
}

static const char *tombstone_name(uint64_t group, char out[GROUP_DIGITS + 1])
{
	snprintf(out, GROUP_DIGITS + 1, "%016llx", (unsigned long long)group);
	return out;
}

bool listing_foreign(const struct desired *d, uint64_t origin)
{
	return origin && origin != desired_current(d)->origin;
}

static const struct desired_entry *tombstone_find(const struct desired *d, uint64_t group,
						  struct wire_deploy_tombstone *out)
{
	char name[GROUP_DIGITS + 1];
	const struct desired_entry *e =
		desired_find(desired_current(d), TOMBSTONE_KIND, tombstone_name(group, name));

	if (!e || wire_set_decode(&wire_deploy_tombstone_set, e->value, out) ||
	    listing_foreign(d, out->origin))
		return NULL;
	return e;
}

enum registry_fate listing_fate(const struct desired *d, uint64_t group)
{
	struct wire_deploy_tombstone m;

	if (!tombstone_find(d, group, &m))
		return REGISTRY_LIVE;
	return m.superseded ? REGISTRY_SUPERSEDED : REGISTRY_DELETED;
}

/* The members get no machines, which the leader looks up again. */
bool listing_find_deleted(const struct desired *d, uint64_t group, struct listing *out)
{
	struct wire_deploy_tombstone m;
	const struct desired_entry *e = tombstone_find(d, group, &m);
	struct wire_deploy_member member;
	size_t pos = 0;

	if (!e || !m.has_kept)
		return false;
	*out = (struct listing){ .version = e->version,
				 .group = group,
				 .deleted_s = m.kept.time,
				 .replicas = m.kept.entry.replicas,
				 .moving = m.kept.entry.moving };
	string_set(out->name, sizeof(out->name), m.kept.name);
	string_set(out->where, sizeof(out->where), m.kept.entry.where);
	while (wire_deploy_member_list_next(&m.kept.entry.members, &pos, &member))
		out->members[out->n++].addr = member.addr;
	return true;
}

bool listing_purged(const struct desired *d, uint64_t group)
{
	struct wire_deploy_tombstone m;

	return tombstone_find(d, group, &m) && !m.superseded && !m.has_kept;
}

const char *listing_undelete_obstacle(const struct desired *d, uint64_t group)
{
	static char why[CLAIM_WHY_SIZE];
	struct wire_deploy_tombstone m;

	if (!tombstone_find(d, group, &m) || !m.has_kept)
		return NULL;
	return claim_taken(desired_current(d), &m.kept, why) ? why : NULL;
}

bool listing_find(const struct desired *d, struct bytes name, struct listing *out)
{
	struct wire_deploy_member member;
	const struct desired_entry *e;
	struct wire_deploy_entry m;
	struct vnode_spec spec;
	size_t pos = 0;

	memset(out, 0, sizeof(*out));
	string_set(out->name, sizeof(out->name), name);
	e = desired_find(desired_current(d), VNODE_KIND, out->name);
	if (!e)
		return false;
	out->version = e->version;
	if (wire_set_decode(&wire_deploy_entry_set, e->value, &m))
		return false;
	out->ended = listing_fate(d, m.group) != REGISTRY_LIVE;
	if (out->ended)
		return false;
	out->group = m.group;
	out->origin = m.origin;
	vnode_spec_find(desired_current(d), out->name, &spec);
	out->replicas = spec.replicas;
	out->moving = !bytes_eq(m.where, bytes_str(spec.where));
	out->outdated = out->moving || m.replicas != spec.replicas;
	out->moving |= m.moving;
	out->creator = m.creator;
	memcpy(out->where, spec.where, sizeof(out->where));
	while (wire_deploy_member_list_next(&m.members, &pos, &member)) {
		struct listing_member *to = &out->members[out->n++];

		to->addr = member.addr;
		to->checked = member.has_in_roster;
		to->in_roster = member.in_roster;
		string_set(to->machine, sizeof(to->machine), member.machine);
	}
	return true;
}

const char *listing_name(const struct desired *d, uint64_t group)
{
	struct wire_deploy_entry m;

	desired_for_each(e, desired_current(d), VNODE_KIND) {
		if (!wire_set_decode(&wire_deploy_entry_set, e->value, &m) && m.group == group)
			return e->name;
	}
	return "";
}

static struct wire_deploy_entry entry_of(const struct desired *d, const struct listing *l,
					 struct wire_deploy_member members[WIRE_VN_MEMBERS_MAX])
{
	for (uint32_t i = 0; i < l->n; i++) {
		const struct listing_member *from = &l->members[i];

		members[i] = (struct wire_deploy_member){ .addr = from->addr,
							  .machine = bytes_str(from->machine),
							  .in_roster = from->in_roster,
							  .has_in_roster = from->checked };
	}
	return (struct wire_deploy_entry){ .group = l->group,
					   .origin = desired_current(d)->origin,
					   .members = { .v = members, .n = l->n },
					   .replicas = l->replicas,
					   .where = bytes_str(l->where),
					   .moving = l->moving,
					   .creator = l->creator,
					   .follows_spec = true };
}

static int encode(const struct desired *d, const struct listing *l, struct buf *out)
{
	struct wire_deploy_member members[WIRE_VN_MEMBERS_MAX];
	const struct wire_deploy_entry m = entry_of(d, l, members);

	return wire_set_encode(&wire_deploy_entry_set, &m, out);
}

/* A tombstone to store. @kept may be NULL. */
struct ending {
	uint64_t group;
	bool superseded;
	const struct listing *kept;
};

static struct bytes claim_of(const struct desired_state *s, const struct listing *l)
{
	struct wire_prog_claim c;

	if (!claim_find(s, l->name, &c) || c.group != l->group)
		return bytes_of(NULL, 0);
	return desired_find(s, CLAIM_KIND, l->name)->value;
}

static int encode_tombstone(const struct desired *d, struct ending end, struct buf *out)
{
	struct wire_deploy_tombstone m = { .origin = desired_current(d)->origin,
					   .superseded = end.superseded,
					   .has_kept = end.kept };
	struct wire_deploy_member members[WIRE_VN_MEMBERS_MAX];

	if (end.kept) {
		struct bytes claim = claim_of(desired_current(d), end.kept);

		m.kept = (struct wire_deploy_kept){ .name = bytes_str(end.kept->name),
						    .time = end.kept->deleted_s,
						    .entry = entry_of(d, end.kept, members),
						    .claim = claim,
						    .has_claim = claim.len };
	}
	return wire_set_encode(&wire_deploy_tombstone_set, &m, out);
}

static const struct desired_entry *surplus_tombstone(const struct desired *d)
{
	const struct desired_entry *oldest = NULL;
	uint32_t n = 0;

	desired_for_each(e, desired_current(d), TOMBSTONE_KIND) {
		if (!oldest || e->version < oldest->version)
			oldest = e;
		n++;
	}
	return n >= REGISTRY_TOMBSTONES_MAX ? oldest : NULL;
}

/* It has no effect, but fails the update if the entry exists. */
static struct desired_change expect_absent(const char *kind, const char *name)
{
	return (struct desired_change){
		.kind = kind, .name = name, .remove = true, .conditional = true
	};
}

/* It fails the update if a purge has changed the tombstone that this agent knows. */
static struct desired_change tombstone_removal(const struct desired *d, const char *name)
{
	const struct desired_entry *e = desired_find(desired_current(d), TOMBSTONE_KIND, name);
	struct desired_change c = expect_absent(TOMBSTONE_KIND, name);

	c.expected = e ? e->version : 0;
	return c;
}

static uint32_t expect_undrained(const struct listing *l, struct desired_change *out)
{
	uint32_t n = 0;

	for (const struct listing_member *m = l->members; m < l->members + l->n; m++) {
		const struct listing_member *first = l->members;

		/* Machines can share a name, and an update names an entry only once. */
		while (strcmp(first->machine, m->machine))
			first++;
		if (first != m || !*m->machine)
			continue;
		out[n++] = expect_absent(DESIRED_DRAIN, m->machine);
		out[n++] = expect_absent(DESIRED_RETIRE, m->machine);
	}
	return n;
}

static int update(struct desired *d, struct desired_update *u, const struct listing *l,
		  struct ending end, bool undrained)
{
	const struct desired_entry *surplus = end.group ? surplus_tombstone(d) : NULL;
	uint8_t entry_memory[ENTRY_SIZE], tombstone_memory[ENTRY_SIZE + CLAIM_SIZE_MAX + 256];
	struct buf tombstone = buf_of(tombstone_memory, sizeof(tombstone_memory));
	struct buf entry = buf_of(entry_memory, sizeof(entry_memory));
	struct desired_change changes[4 + 2 * WIRE_VN_MEMBERS_MAX];
	uint8_t spec_memory[VNODE_SPEC_SIZE_MAX];
	uint32_t n = l && undrained ? expect_undrained(l, changes) : 0;
	char group[GROUP_DIGITS + 1];

	if ((l && l->group && encode(d, l, &entry)) || encode_tombstone(d, end, &tombstone))
		return -EINVAL;
	if (l)
		changes[n++] = (struct desired_change){ .kind = VNODE_KIND,
							.name = l->name,
							.value = buf_bytes(&entry),
							.remove = !l->group,
							.conditional = true,
							.expected = l->version };
	if (l) {
		struct vnode_spec spec = { .replicas = l->group ? l->replicas : 0 };

		memcpy(spec.where, l->where, sizeof(spec.where));
		changes[n++] = vnode_spec_change(desired_current(d), l->name, &spec, spec_memory);
	}
	if (end.group)
		changes[n++] = (struct desired_change){ .kind = TOMBSTONE_KIND,
							.name = tombstone_name(end.group, group),
							.value = buf_bytes(&tombstone) };
	else if (l && l->deleted_s)
		changes[n++] = tombstone_removal(d, tombstone_name(l->group, group));
	if (surplus && strcmp(surplus->name, group))
		changes[n++] = (struct desired_change){ .kind = TOMBSTONE_KIND,
							.name = surplus->name,
							.remove = true };
	return desired_update(d, u, changes, n);
}

int listing_update(struct desired *d, struct desired_update *u, const struct listing *l,
		   uint64_t superseded)
{
	return update(d, u, l, (struct ending){ superseded, true, NULL }, false);
}

int listing_delete(struct desired *d, struct desired_update *u, const struct listing *l,
		   const struct listing *gone)
{
	xassert(gone->group && (!l || !l->group));
	return update(d, u, l, (struct ending){ gone->group, false, gone->deleted_s ? gone : NULL },
		      false);
}

int listing_purge(struct desired *d, struct desired_update *u, const struct listing *gone)
{
	uint8_t memory[64];
	struct buf tombstone = buf_of(memory, sizeof(memory));
	char group[GROUP_DIGITS + 1];
	struct desired_change change = { .kind = TOMBSTONE_KIND,
					 .name = tombstone_name(gone->group, group),
					 .conditional = true,
					 .expected = gone->version };

	if (encode_tombstone(d, (struct ending){ .group = gone->group }, &tombstone))
		return -EINVAL;
	change.value = buf_bytes(&tombstone);
	return desired_update(d, u, &change, 1);
}

int listing_deploy(struct desired *d, struct desired_update *u, const struct listing *l)
{
	return update(d, u, l, (struct ending){ .group = 0 }, !MUTANT(deploy_ignores_drain));
}

bool listing_drained(const struct desired *d, const struct listing *l)
{
	for (uint32_t i = 0; i < l->n; i++) {
		if (machine_drained(desired_current(d), l->members[i].machine))
			return true;
	}
	return false;
}

int listing_observe(struct desired *d, struct desired_update *u, const struct listing *l,
		    bool guarded)
{
	uint8_t entry_memory[ENTRY_SIZE];
	struct buf entry = buf_of(entry_memory, sizeof(entry_memory));
	struct desired_change changes[2] = {
		{ .kind = VNODE_KIND, .name = l->name, .conditional = true, .expected = l->version }
	};
	uint8_t guard_memory[sizeof(uint64_t)];
	uint32_t n = 1;

	if (encode(d, l, &entry))
		return -EINVAL;
	changes[0].value = buf_bytes(&entry);
	if (guarded)
		changes[n++] = maintenance_guard(desired_current(d), guard_memory);
	return desired_update(d, u, changes, n);
}

struct listing_member *listing_member(struct listing *l, const struct xos_addr *addr)
{
	for (uint32_t i = 0; i < l->n; i++) {
		if (xos_addr_eq(&l->members[i].addr, addr))
			return &l->members[i];
	}
	return NULL;
}

bool listing_set_members(struct listing *l, const struct order_members *members)
{
	struct listing before = *l;
	bool added = false;

	l->n = 0;
	for (uint32_t i = 0; i < members->n && l->n < WIRE_VN_MEMBERS_MAX; i++) {
		const struct order_member *m = &members->v[i];
		const struct listing_member *known = listing_member(&before, &m->addr);

		if (!(m->roles & ORDER_VOTER))
			continue;
		l->members[l->n++] = known ? *known : (struct listing_member){ .addr = m->addr };
		added |= !known;
	}
	return added || l->n != before.n;
}
