// SPDX-License-Identifier: GPL-2.0-or-later
/* The problems vip_down and vip_degraded, and the reasons why a drained machine is still needed. */
#include "local.h"

#include <stdio.h>

#include <common/daemon/health.h>
#include <common/daemon/place.h>
#include <grid/desired/maintenance.h>
#include <grid/desired/placement.h>

/* Shorter faults are part of a start or a handover. */
#define REPORT_AFTER_NS (4 * ENV_SEC)
#define TEXT_MAX	320

constexpr uint32_t JUDGES = 3;
constexpr size_t ALL_TEXT_MAX = JUDGES * (TEXT_MAX + sizeof("; "));

#define FOUND(level, ...) (snprintf(text, TEXT_MAX, __VA_ARGS__), level)

static enum health_level judge_members(const struct local_vip *v, char *text)
{
	const struct group_member *bad = NULL;
	uint32_t weighted = 0, serving = 0;
	char name[PLACE_MACHINE_MAX], place[PLACE_TEXT_MAX];

	for (uint32_t i = 0; i < v->group->n; i++) {
		const struct group_member *m = &v->group->member[i];

		weighted += m->weight > 0;
		if (m->state != WIRE_DS_MEMBER_STATE_ACTIVE)
			continue;
		if (local_member_fault(v, m) &&
		    (!bad || local_port_fault(v, bad) || !local_port_fault(v, m)))
			bad = m;
		if (!local_member_fault(v, m) || local_port_fault(v, m))
			serving += m->weight > 0;
	}
	if (bad) {
		snprintf(name, sizeof(name), "%.*s", (int)bad->name_len, bad->name);
		if (local_port_fault(v, bad))
			return FOUND(HEALTH_WARNING, "port %u: %s %s", local_port_fault(v, bad),
				     place_text(name, &bad->addr, place),
				     local_member_fault(v, bad));
		return FOUND(serving ? HEALTH_WARNING : HEALTH_CRITICAL,
			     "%u of %u members serve: %s %s", serving, weighted,
			     place_text(name, &bad->addr, place), local_member_fault(v, bad));
	}
	if (!serving)
		return FOUND(
			HEALTH_CRITICAL,
			"all members are drained or have weight 0; see \"xosctl member show\"");
	if (planner_ambiguous(v->planner))
		return FOUND(HEALTH_WARNING, "%s with \"xosctl vip change\"", PLACEMENT_AMBIGUOUS);
	if (planner_found_none(v->planner))
		return FOUND(HEALTH_WARNING, "no machine matches, so the previous members stay; "
					     "correct it with \"xosctl vip change\"");
	if (v->group->n < v->spec.members)
		return FOUND(HEALTH_WARNING, "only %u of %u members; add eligible machines",
			     v->group->n, v->spec.members);
	for (uint32_t i = 0; i < v->spec.ports_n; i++) {
		if (paths_port_answers(v, i, true))
			return FOUND(HEALTH_WARNING,
				     "port %u: the firewalls drop test connections on the uplink, "
				     "and perhaps clients; admit the members' addresses there",
				     v->spec.ports[i].port);
	}
	return HEALTH_OK;
}

static enum health_level judge_self(const struct local_vip *v, bool in_pair, char *text)
{
	struct xos_addr at = v->addr;

	if (v->address_error)
		return FOUND(HEALTH_WARNING, "cannot add it to lo: %s", v->address_error);
	if (*v->uplink.fault && (in_pair || v->uplink.address.index))
		return FOUND(HEALTH_WARNING, "%s", v->uplink.fault);
	for (uint32_t i = 0; i < v->spec.ports_n && !desired_drained(v->all->agent->desired); i++) {
		at.port = v->spec.ports[i].port;
		if (port_has_proxy(&v->spec.ports[i]) && !apps_serves(v->all->apps, &at) &&
		    !v->taken[0])
			return FOUND(HEALTH_WARNING,
				     "frontd does not serve port %u; check that no other program "
				     "listens there, and see \"journalctl -u frontd-sites\"",
				     at.port);
	}
	return HEALTH_OK;
}

static enum health_level judge(const struct local_vip *v, char *text)
{
	char mac[LAN_MAC_TEXT_MAX];
	struct dserver_view view;

	if (v->join_error)
		return FOUND(HEALTH_WARNING, "this machine has too many vips to serve it");
	if (!local_serves(v) && v->spec_version && planner_abandoned(v->planner, &v->placement))
		return FOUND(HEALTH_CRITICAL,
			     "no eligible machine runs handoffd; see \"xosctl vip show\"");
	if (!local_serves(v))
		return HEALTH_OK;
	view = dserver_view(v->all->core, &v->addr);
	if (view.isolated)
		return FOUND(HEALTH_CRITICAL,
			     "no member and no router responds; check this machine's link");
	if (v->group->self_contact && *v->uplink.fault)
		return FOUND(HEALTH_CRITICAL, "clients cannot reach the contact node: %s",
			     v->uplink.fault);
	if (view.withdrawn == DSERVER_YIELDED)
		return FOUND(HEALTH_WARNING, "this machine is cut off from the one that serves the "
					     "address; check the grid's network");
	if (view.withdrawn)
		return FOUND(HEALTH_CRITICAL,
			     "this machine cannot reach the program and has withdrawn "
			     "the address; check the other members and the grid's network");
	if (v->uplink.held && lan_conflict(&v->uplink.lan, 2 * VIP_CONFLICT_NS, mac))
		return FOUND(
			HEALTH_WARNING,
			"the host %s has the same address and may get its clients; remove it there",
			mac);
	if (v->group->self_contact)
		return judge_members(v, text) ?: judge_self(v, true, text);
	if (view.silent_ns > VIP_ORPHANED_NS)
		return FOUND(HEALTH_CRITICAL,
			     "its contact node does not respond; see \"xosctl vip show\"");
	return judge_self(v, view.ours, text);
}

static enum health_level judge_sites(const struct local_vip *v, char *text)
{
	const struct site_status *s = &v->sites;

	if (!local_serves(v) || desired_drained(v->all->agent->desired))
		return HEALTH_OK;
	if (v->hung && !s->lost)
		return FOUND(HEALTH_WARNING,
			     "frontd at port %u does not respond; kill that process", v->hung);
	if (v->taken[0] && !s->lost)
		return FOUND(HEALTH_WARNING,
			     "another program listens on port %u, so frontd cannot; "
			     "restrict that program to 127.0.0.1",
			     v->taken[0]);
	if (s->no_program)
		return FOUND(
			HEALTH_WARNING,
			"the program of site %.160s does not exist%s; start it, or delete the site",
			s->worst, s->failing_n > 1 ? ", and other sites fail too" : "");
	if (s->of_port)
		return FOUND(s->lost ? HEALTH_CRITICAL : HEALTH_WARNING,
			     "the server of port %u fails its check on %s%s; start or repair it",
			     s->of_port, s->lost ? "all members" : "this member",
			     s->failing_n > 1 ? ", and other servers fail too" : "");
	if (s->failing_n)
		return FOUND(
			s->lost ? HEALTH_CRITICAL : HEALTH_WARNING,
			"the server of site %.160s fails its check on %s%s; see \"xosctl site show\"",
			s->worst, s->lost ? "all members" : "this member",
			s->failing_n > 1 ? ", and other sites fail too" : "");
	if (s->no_relay)
		return FOUND(
			HEALTH_WARNING,
			"this member cannot reach the programs of its sites; start or restart vnoded");
	return HEALTH_OK;
}

static enum health_level judge_import(const struct local_vip *v, char *text)
{
	if (v->from_file && v->group && file_vip_obstacle(&v->addr, v->group))
		return FOUND(HEALTH_WARNING,
			     "it cannot be imported from handoffd.conf, because %s; to replace it, "
			     "remove the option on all machines and run \"xosctl vip add\"",
			     file_vip_obstacle(&v->addr, v->group));
	if (v->from_file && !desired_fresh(v->all->agent->desired))
		return FOUND(
			HEALTH_WARNING,
			"it cannot be imported from handoffd.conf, and its members cannot change, "
			"until xosd runs on this machine and reaches the grid");
	return HEALTH_OK;
}

static enum health_level judge_module(const struct local_vip *v, char *text)
{
	if (!local_serves(v) || !v->exposed)
		return HEALTH_OK;
	return FOUND(HEALTH_WARNING,
		     "this machine's xos_handoff is too old to close the unlisted ports; "
		     "upgrade xos-dkms, then drain and reboot the machine");
}

/* No kind of fault hides another. A vip has no sites before its import. */
static enum health_level judge_all(const struct local_vip *v, char text[ALL_TEXT_MAX])
{
	typeof(judge) *const judges[JUDGES] = { judge, judge_module,
						v->from_file ? judge_import : judge_sites };
	enum health_level worst = HEALTH_OK;
	char one[TEXT_MAX], *end = text;

	for (uint32_t i = 0; i < JUDGES; i++) {
		enum health_level level = judges[i](v, one);

		if (level)
			end = stpcpy(stpcpy(end, worst ? "; " : ""), one);
		worst = level > worst ? level : worst;
	}
	return worst;
}

/* The first vip is described, and the others are named. */
static void append(char *list, const struct local_vip *v, const char *text)
{
	size_t len = strlen(list);

	if (!len)
		snprintf(list, HEALTH_TEXT_MAX, "vip %s: %.*s", v->name,
			 HEALTH_TEXT_MAX - XOS_ADDR_STR_MAX - 8, text);
	else if (len + sizeof(v->name) + 8 < HEALTH_TEXT_MAX)
		sprintf(list + len, "; also %s", v->name);
}

void problems_report(struct vips *all)
{
	char down[HEALTH_TEXT_MAX] = "", degraded[HEALTH_TEXT_MAX] = "", text[ALL_TEXT_MAX];
	uint64_t now = env_now(all->env);
	struct local_vip *v;

	cds_list_for_each_entry(v, &all->list, node) {
		enum health_level level = judge_all(v, text);

		if (!level || !v->failing_ns)
			v->failing_ns = level ? now : 0;
		v->broken = level && now - v->failing_ns >= REPORT_AFTER_NS;
		if (v->broken)
			append(level == HEALTH_CRITICAL ? down : degraded, v, text);
	}
	if (*down)
		health_report(HEALTH_vip_down, HEALTH_CRITICAL, "%s", down);
	else
		health_clear(HEALTH_vip_down, "no vip is down any more");
	if (*degraded)
		health_report(HEALTH_vip_degraded, HEALTH_WARNING, "%s", degraded);
	else
		health_clear(HEALTH_vip_degraded, "no vip is degraded any more");
}

static void vip_busy(const struct local_vip *v, char why[DESIRED_BUSY_MAX])
{
	const struct group_member *self = group_find_addr(v->group, &v->all->kernel->self);
	const struct dserver_drain *drain = dserver_drain(v->all->core, &v->addr);

	if (self && !drain->on)
		reason_add(why, DESIRED_BUSY_MAX, "no other member takes the clients of vip %s yet",
			   v->name);
	else if (self && drain->left)
		reason_add(why, DESIRED_BUSY_MAX, "vip %s has %u connection%s here", v->name,
			   drain->left, drain->left == 1 ? "" : "s");
	else if (v->group->self_contact || v->uplink.held)
		reason_add(why, DESIRED_BUSY_MAX, "no standby has taken over vip %s yet", v->name);
}

bool problems_busy(void *ctx, char why[DESIRED_BUSY_MAX])
{
	struct dserver_move_info move;
	struct vips *all = ctx;
	struct local_vip *v;
	uint32_t pos = 0;

	why[0] = '\0';
	cds_list_for_each_entry(v, &all->list, node) {
		if (local_serves(v))
			vip_busy(v, why);
	}
	while (dserver_move_next(all->core, &pos, &move)) {
		if (!strcmp(move.state, "lingering"))
			continue;
		reason_add(why, DESIRED_BUSY_MAX, "a connection is still moving");
		break;
	}
	return *why;
}
