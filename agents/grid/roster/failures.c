// SPDX-License-Identifier: GPL-2.0-or-later
/* Makes a failure anywhere in the grid a problem of every node. */
#include "roster_priv.h"

#include <stdio.h>

#include <grid/hub/hub.h>

#include "detail.h"

/* A virtual node or a vip may have no machine for this long while it is deployed or restarted. */
#define MISSING_NS (12 * ENV_SEC)

static void add_failure(struct roster_failures *f, const char *machine, const struct problem *p)
{
	struct bytes facts = problem_facts(p);
	uint32_t kind = crc32c(0, p->name.data, p->name.len);
	size_t len = strlen(f->text);

	f->n++;
	for (uint32_t i = 0; i < f->named; i++) {
		if (f->kinds[i] == kind)
			return;
	}
	if (f->named == FAILURES_NAMED)
		return;
	f->kinds[f->named++] = kind;
	snprintf(f->text + len, sizeof(f->text) - len, "%s%.*s on %s reports \"%.*s\"",
		 len ? "; " : "", (int)p->agent.len, (const char *)p->agent.data, machine,
		 (int)facts.len, (const char *)facts.data);
}

void roster_failures_add(struct roster *r, struct roster_failures *f, const struct ring_member *m)
{
	struct wire_roster_detail d;
	struct problem p;
	size_t pos = 0;

	if (!m->detail.len || wire_set_decode(&wire_roster_detail_set, m->detail, &d))
		return;
	f->vnodes_unknown |= !d.has_vnodes;
	for (size_t i = 0; i + 2 <= d.vnodes.len; i += 2) {
		uint16_t bit = be16_load(d.vnodes.data + i);

		f->vnodes[bit / 8] |= 1U << bit % 8;
	}
	while (detail_problem_next(&d, &pos, &p)) {
		f->vip_down |= bytes_eq(p.name, bytes_str(health_name(HEALTH_vip_down)));
		if (!roster_is_self(r, &m->id) && problem_is_failure(&p))
			add_failure(f, m->machine, &p);
	}
}

/* Has a @fault lasted for MISSING_NS? Until then, walks are repeated. */
static bool persists(struct roster *r, uint64_t *since_ns, bool fault)
{
	uint64_t now = env_now(roster_env(r));

	if (!fault || !*since_ns)
		*since_ns = fault ? now : 0;
	if (fault && now - *since_ns >= MISSING_NS)
		return true;
	r->urgent |= fault;
	return false;
}

static void report_missing(struct roster *r, const struct roster_failures *f)
{
	char names[HEALTH_TEXT_MAX / 2] = "";

	desired_for_each(e, desired_current(r->config.hub->desired), "vnode") {
		uint16_t bit = roster_vnode_bit(bytes_str(e->name));

		if (!(f->vnodes[bit / 8] & 1U << bit % 8))
			health_list_add(names, sizeof(names), e->name);
	}
	if (!*names)
		health_unset(roster_health(r), HEALTH_deployment_failing,
			     "all deployed virtual nodes have replicas");
	if (persists(r, &r->missing_ns, *names))
		health_set(
			roster_health(r), HEALTH_deployment_failing, HEALTH_WARNING,
			"no machine that responds has a replica of virtual node %s; check xosd and "
			"vnoded on its machines, and restore it from a backup only if they are "
			"lost; if it is no longer needed, delete it",
			names);
}

/* handoffd reports the faults of vips, but a grid may have no handoffd at all. */
static void report_unplaced(struct roster *r, const struct roster_failures *f)
{
	const struct desired_state *s = desired_current(r->config.hub->desired);
	char names[HEALTH_TEXT_MAX / 2] = "";

	desired_for_each(e, s, "vip") {
		if (!f->vip_down && !desired_find(s, "vip-placement", e->name))
			health_list_add(names, sizeof(names), e->name);
	}
	if (persists(r, &r->unplaced_ns, *names))
		health_set(
			roster_health(r), HEALTH_vip_down, HEALTH_WARNING,
			"no machine serves vip %s; start handoffd on its machines, or delete the vip",
			names);
	else
		health_unset(roster_health(r), HEALTH_vip_down, "no vip waits for a handoffd");
}

void roster_failures_report(struct roster *r, const struct roster_failures *f)
{
	if (!f->vnodes_unknown)
		report_missing(r, f);
	report_unplaced(r, f);
	if (f->n)
		health_set(roster_health(r), HEALTH_peer_failure, HEALTH_WARNING,
			   "%s; \"xosctl doctor\" lists the %u failure%s on other machines",
			   f->text, f->n, f->n > 1 ? "s" : "");
	else
		health_unset(roster_health(r), HEALTH_peer_failure,
			     "no other machine reports a failure");
}
