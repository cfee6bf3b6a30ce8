// SPDX-License-Identifier: GPL-2.0-or-later
#include "view.h"

#include <stdlib.h>

#include <common/base/assert.h>
#include <common/base/minmax.h>
#include <common/base/mutant.h>
#include <dserver/grid/entry.h>
#include <grid/desired/machines.h>
#include <grid/desired/vnode_spec.h>
#include <grid/hub/backups.h>
#include <grid/roster/ranges.h>
#include <overlay/ring/quorum.h>

#define OBJECT(why, ...) reason_add(why, MACHINE_REASONS_MAX, __VA_ARGS__)

const struct grid_member *view_find(const struct machine_view *v, const char *machine)
{
	const struct grid_member *found = NULL;

	view_for_each(m, v) {
		if (!strcmp(m->machine, machine) && (!found || m->node.level < found->node.level))
			found = m;
	}
	return found;
}

bool view_name_shared(const struct machine_view *v, const char *machine, char *why)
{
	char one[XOS_ADDR_STR_MAX], other[XOS_ADDR_STR_MAX];
	const struct xos_addr *first = NULL;

	view_for_each(m, v) {
		if (!*machine || m->node.level > 1 || strcmp(m->machine, machine))
			continue;
		first = first ?: &m->node.addr;
		if (!memcmp(first->ip, m->node.addr.ip, sizeof(first->ip)))
			continue;
		OBJECT(why,
		       "the machines at %s and %s are both named %s (on the one that joined last, set "
		       "another [node] machine in xosd.conf and restart its agents)",
		       xos_addr_format(first, one), xos_addr_format(&m->node.addr, other), machine);
		return true;
	}
	return false;
}

static uint32_t select_nodes(const struct machine_view *v, const char *machine,
			     const char *condition, const struct machine_match **out)
{
	char query[WIRE_CTL_NAME_MAX + 128];

	if (strlen(machine) > WIRE_CTL_NAME_MAX || strchr(machine, '"'))
		return 0;
	snprintf(query, sizeof(query), "machine == \"%s\" and %s", machine, condition);
	return v->select("vnoded", bytes_str(query), out);
}

uint32_t view_unretired(const struct machine_view *v, const char *machine,
			const struct machine_match **out)
{
	return select_nodes(v, machine, "not has retired", out);
}

bool view_client_idle(const struct machine_view *v, const char *machine, uint64_t version)
{
	const struct machine_match *found;
	char condition[64];

	snprintf(condition, sizeof(condition), "drained.version >= %llu",
		 (unsigned long long)version);
	return select_nodes(v, machine, condition, &found) >=
	       (view_unretired(v, machine, &found) ?: 1);
}

static bool takes_work(const struct machine_view *v, const struct machine_match *m,
		       const char *leaving)
{
	return m->agent.port && strcmp(m->machine, leaving) &&
	       !machine_drained(v->state, m->machine);
}

/* --- keys -------------------------------------------------------------------------------- */

static bool has_bad_disk(const struct grid_member *m)
{
	struct problem p;
	size_t pos = 0;

	while (m->has_detail && detail_problem_next(&m->detail, &pos, &p)) {
		if (bytes_eq(p.agent, bytes_str("xosd")) &&
		    (bytes_eq(p.name, bytes_str("disk_full")) ||
		     bytes_eq(p.name, bytes_str("disk_stalled"))))
			return true;
	}
	return false;
}

/* Why @m cannot be counted on, or NULL. An administrator may stop a drained machine at any time. */
static const char *absence(const struct machine_view *v, const struct grid_member *m)
{
	if (machine_drained(v->state, m->machine) && !MUTANT(drain_counts_drained))
		return machine_retiring(v->state, m->machine) ? "being retired" : "drained";
	if (m->node.level)
		return m->node.joining ? "joining" : m->node.level > 1 ? "down" : "suspect";
	if (m->node.no_lease)
		return "not serving";
	return has_bad_disk(m) ? "unable to write to its disk" : NULL;
}

struct ring_arc view_arc(const struct grid_member *m)
{
	struct ring_arc arc = { .class = m->node.class, .open = !m->node.has_end };

	ring_key_set(&arc.start, m->node.start);
	ring_key_set(&arc.end, m->node.end);
	return arc;
}

void view_ranges(const struct machine_view *v, const char *stopping, struct ranges *out)
{
	view_for_each(m, v) {
		const struct ring_arc arc = view_arc(m);

		if (!m->node.level &&
		    !(stopping && (!strcmp(m->machine, stopping) || absence(v, m))))
			ranges_add(out, &arc);
	}
	ranges_end(out, v->replicas);
}

/* The fewest replicas of any key; @stopping is as for view_ranges(). */
static uint8_t fewest_replicas(const struct machine_view *v, const char *stopping, bool *truncated)
{
	struct ranges *ranges = calloc(1, sizeof(*ranges));
	uint8_t left;

	*truncated = !ranges;
	if (!ranges)
		return 0;
	view_ranges(v, stopping, ranges);
	left = ranges->n ? ranges_worst(ranges)->up : v->replicas;
	*truncated = ranges->truncated;
	free(ranges);
	xassert(left <= v->replicas);
	return left;
}

uint8_t view_keys_up(const struct machine_view *v)
{
	bool truncated;

	return fewest_replicas(v, NULL, &truncated);
}

/* --- virtual nodes ----------------------------------------------------------------------- */

static bool runs_vnoded(const struct grid_member *m)
{
	struct wire_roster_agent a;
	size_t pos = 0;

	while (m->has_detail && wire_roster_agent_list_next(&m->detail.agents, &pos, &a)) {
		if (bytes_eq(a.name, bytes_str("vnoded")))
			return !a.silent;
	}
	return false;
}

/* A leader records the machine of a new voter a moment after its address. */
static void machine_of(const struct machine_view *v, const struct wire_deploy_member *voter,
		       char out[WIRE_CTL_NAME_MAX + 1])
{
	struct bytes name = voter->machine;
	uint32_t matches = 0;

	view_for_each(m, v) {
		if (!voter->machine.len &&
		    !memcmp(m->node.addr.ip, voter->addr.ip, sizeof(voter->addr.ip)))
			name = bytes_str(matches++ ? "" : m->machine);
	}
	snprintf(out, WIRE_CTL_NAME_MAX + 1, "%.*s", (int)name.len,
		 name.len ? (const char *)name.data : "");
}

/* Return: whether @machine has one of the voters. */
static bool count_voters(const struct machine_view *v, const char *machine,
			 const struct wire_deploy_entry *entry, struct machine_replica *r)
{
	char name[WIRE_CTL_NAME_MAX + 1];
	struct wire_deploy_member voter;
	struct vnode_spec spec;
	bool found = false;
	size_t pos = 0;

	while (wire_deploy_member_list_next(&entry->members, &pos, &voter)) {
		const struct grid_member *m;
		bool up;

		machine_of(v, &voter, name);
		r->voters++;
		if (*name && !strcmp(name, machine)) {
			r->addr = voter.addr;
			found = true;
			continue;
		}
		m = *name ? view_find(v, name) : NULL;
		/* Only the vnodeds know how a machine is that was never a member. */
		up = m ? runs_vnoded(m) : !voter.in_roster;
		r->up += up;
		r->undrained += up && !machine_drained(v->state, name);
	}
	r->by_hand = !vnode_spec_find(v->state, r->entry->name, &spec);
	xassert(r->undrained <= r->up && r->up + found <= r->voters);
	return found;
}

bool view_replica_next(const struct machine_view *v, const char *machine, struct machine_replica *r)
{
	const struct desired_entry *e = r->entry;
	struct wire_deploy_entry entry;

	while ((e = desired_next(v->state, VNODE_KIND, e))) {
		*r = (struct machine_replica){ .entry = e };
		/* An entry from the backup of another grid is about that grid's machines. */
		if (!wire_set_decode(&wire_deploy_entry_set, e->value, &entry) &&
		    (!entry.origin || entry.origin == v->state->origin) &&
		    count_voters(v, machine, &entry, r))
			return true;
	}
	return false;
}

static bool is_voter(const struct desired_entry *e, const struct xos_addr *addr)
{
	struct wire_deploy_member voter;

	for (size_t pos = 0; desired_replica_next(e, &pos, &voter);) {
		if (xos_addr_eq(&voter.addr, addr))
			return true;
	}
	return false;
}

bool view_replica_movable(const struct machine_view *v, const char *machine,
			  const struct machine_replica *r)
{
	char name[WIRE_CTL_NAME_MAX + 1];
	const struct machine_match *found;
	struct wire_deploy_member voter;
	struct vnode_spec spec;
	uint32_t places = 0;

	for (size_t pos = 0; desired_replica_next(r->entry, &pos, &voter);) {
		machine_of(v, &voter, name);
		places += strcmp(name, machine) && !machine_retiring(v->state, name) &&
			  (!voter.in_roster || view_find(v, name));
	}
	vnode_spec_find(v->state, r->entry->name, &spec);
	for (uint32_t i = v->select("vnoded", bytes_str(spec.where), &found); i--;)
		places += takes_work(v, &found[i], machine) && !is_voter(r->entry, &found[i].agent);
	return places >= min_u64(r->voters, spec.replicas ?: r->voters);
}

/* --- vips -------------------------------------------------------------------------------- */

static bool vip_needs(const struct machine_view *v, const struct desired_entry *vip,
		      const char *machine)
{
	const struct desired_entry *e = desired_find(v->state, VIP_PLACEMENT_KIND, vip->name);
	const struct machine_match *found;
	struct vip_placement placement;
	struct vip_spec spec;
	bool member = false;

	/* The vip of a program follows its replicas. */
	if (!e || vip_placement_decode(e->value, &placement) ||
	    vip_spec_decode(vip->value, &spec) || spec.owner.len)
		return false;
	for (uint32_t i = 0; i < placement.n; i++)
		member |= bytes_eq(vip_member_machine(&placement.members[i]), bytes_str(machine));
	if (!member)
		return false;
	for (uint32_t i = v->select("handoffd", spec.query, &found); i--;) {
		if (takes_work(v, &found[i], machine) &&
		    vip_spec_allows(&spec, bytes_str(found[i].machine), &found[i].agent))
			return false;
	}
	return true;
}

/* --- checks ------------------------------------------------------------------------------ */

static void name_absent(const struct machine_view *v, const char *machine, char *why)
{
	view_for_each(m, v) {
		const char *how = absence(v, m);

		if (*why && how && strcmp(m->machine, machine))
			OBJECT(why, "%s is %s", m->machine, how);
	}
}

void view_check_stop(const struct machine_view *v, const char *machine, char *why)
{
	struct machine_replica r = { .entry = NULL };
	bool truncated;
	uint8_t left = fewest_replicas(v, machine, &truncated);

	if (left < quorum_majority(v->replicas))
		OBJECT(why, "some keys would have %u of %u replicas and be unavailable", left,
		       v->replicas);
	else if (truncated)
		OBJECT(why, "too many key ranges lack a replica");
	while (view_replica_next(v, machine, &r)) {
		if (r.undrained <= r.voters / 2 && !MUTANT(drain_ignores_vnodes))
			OBJECT(why, "virtual node %s would lose its majority (%u of %u replicas)",
			       r.entry->name, r.undrained, r.voters);
	}
	name_absent(v, machine, why);
}

void view_check_retire(const struct machine_view *v, const char *machine, char *why)
{
	const struct desired_entry *restore = desired_find(v->state, BACKUP_RESTORE_KIND, machine);
	struct machine_replica r = { .entry = NULL };
	uint32_t staying = 0, serving = 0;

	view_for_each(m, v) {
		if (m->node.level || !strcmp(m->machine, machine))
			continue;
		staying += !machine_retiring(v->state, m->machine) ||
			   MUTANT(retire_counts_retiring);
		serving += !machine_drained(v->state, m->machine);
	}
	if (staying < v->replicas)
		OBJECT(why,
		       "the keys need %u running machine%s, and %u would remain (join another one first)",
		       v->replicas, v->replicas == 1 ? "" : "s", staying);
	else if (!serving)
		OBJECT(why, "no machine would serve clients (undrain one first)");
	if (restore && !backups_restore_abandoned(restore))
		OBJECT(why, "it has not finished restoring the backup (see \"xosctl status\")");
	while (view_replica_next(v, machine, &r)) {
		if (!view_replica_movable(v, machine, &r))
			OBJECT(why,
			       "no other machine can take the replica of virtual node %s (start vnoded "
			       "on one that matches its query, or see \"xosctl vnode place\")",
			       r.entry->name);
	}
	desired_for_each(e, v->state, VIP_KIND) {
		if (vip_needs(v, e, machine))
			OBJECT(why,
			       "no other machine can serve vip %s (start handoffd on one that it allows, or see \"xosctl vip change\")",
			       e->name);
	}
	name_absent(v, machine, why);
}

/* A node stops being a member when it grants its last range, before the target has recorded that. */
void view_check_keys(const struct machine_view *v, const char *machine, char *why)
{
	uint8_t up = view_keys_up(v);

	if (up < v->replicas)
		OBJECT(why, "some keys have only %u of %u replicas on the other machines", up,
		       v->replicas);
	name_absent(v, machine, why);
}

void view_check_agents(const struct machine_view *v, const char *machine, uint64_t version,
		       char *why)
{
	view_for_each(m, v) {
		struct wire_roster_agent a;
		size_t pos = 0;

		while (m->has_detail && !strcmp(m->machine, machine) &&
		       wire_roster_agent_list_next(&m->detail.agents, &pos, &a)) {
			struct bytes busy =
				a.saved < version ? bytes_str("has not begun to drain") : a.busy;

			if (!a.silent && busy.len)
				OBJECT(why, "%.*s: %.*s", (int)a.name.len, a.name.data,
				       (int)busy.len, busy.data);
		}
	}
}
