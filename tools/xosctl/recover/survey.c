// SPDX-License-Identifier: GPL-2.0-or-later
/* What a recovery checks and shows before it changes anything. */
#include "recover.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <common/base/hex.h>
#include <common/secure/pki/credentials.h>
#include <common/secure/pki/lifetime.h>
#include <common/wire/generated/deploy.h>
#include <common/wire/generated/vctl.h>
#include <grid/agent/service.h>
#include <grid/desired/vnode_spec.h>

#include "admin/members.h"
#include "agent.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "confirm.h"
#include "identity/local.h"

/* An xosd that has just started has not met the other members yet. */
#define UPTIME_MIN_MS 5000
#define SURVEYS_MAX   60
#define LEVEL_SUSPECT 1
/* A replica names its leader for some seconds after the majority has failed. */
#define LEADER_POLLS  15

static int status_item(void *ctx, uint16_t type, struct bytes msg)
{
	return type == WIRE_CTL_STATUS_ITEM && wire_ctl_status_item_decode(msg, ctx) ? -EPROTO : 0;
}

static int check_members(const struct grid_members *all, uint8_t replicas)
{
	const struct grid_member *other = NULL;
	uint32_t up = 1;

	for (const struct grid_member *m = all->v; m < all->v + all->n; m++) {
		if (m->node.self || (m->node.level && !m->node.joining))
			continue;
		other = m;
		up++;
	}
	if (other && up > all->n / 2)
		return fail(
			EXIT_REFUSED,
			"a majority responds (%u of %u machines), so nothing was changed. Replace dead "
			"machines with \"xosctl node remove\". If some keys have lost most of "
			"their replicas, run \"xosctl recover ranges\"",
			up, all->n);
	if (other)
		return fail(
			EXIT_REFUSED,
			"machine %s still responds. To keep it, try \"xosctl recover ranges\". Otherwise back up "
			"the virtual nodes that have no replica here, "
			"stop its agents, and give a copy of its data directory with \"from DIRECTORY\"",
			other->machine);
	if (all->n == 1 && replicas == 1 && !all->v->node.has_start && !all->v->node.has_end)
		return fail(EXIT_REFUSED,
			    "there is nothing to recover: this machine is the whole grid; "
			    "\"xosctl invite\" adds others");
	return EXIT_OK;
}

static int replica_item(void *name, uint16_t type, struct bytes msg)
{
	struct wire_vctl_item m;

	if (!wire_vctl_item_decode(msg, &m) && m.voters > 1 && (m.leader || m.has_leader_addr))
		text_of(m.name, name, CLIENT_TEXT_MAX);
	return 0;
}

/* The other machines may have lost only their xosd. */
static int check_groups(void)
{
	char name[CLIENT_TEXT_MAX];

	if (!agents_running(AGENT_VNODED))
		return EXIT_OK;
	for (int i = 0; i < LEADER_POLLS; i++) {
		int status;

		*name = '\0';
		status = AGENT_REQUEST(AGENT_VNODED, vctl_show, replica_item, name);
		if (status != EXIT_OK || !*name)
			return status;
		sleep(1);
	}
	return fail(EXIT_REFUSED,
		    "a majority of virtual node %s responds, so other machines still run; start "
		    "xosd there, or stop vnoded too",
		    name);
}

/* A machine that has missed a rotation, or gets no UDP, sees a serving grid as down. */
static int check_none_runs(const struct grid_members *all)
{
	struct local_node l = { .running = false };
	char addr[XOS_ADDR_STR_MAX];
	int status = EXIT_OK;

	local_peek(&l);
	for (const struct grid_member *m = all->v; m < all->v + all->n && !status; m++) {
		const char *why = m->node.self ? NULL : member_runs(m, &l);

		if (why)
			status = fail(
				EXIT_REFUSED,
				"nothing was changed, because the grid may be serving on %s. Its "
				"xosd runs at %s but is not in contact: %s",
				m->machine, xos_addr_format(&m->node.addr, addr), why);
	}
	local_close(&l);
	return status;
}

/* Such a node sees no other member, although the grid may be serving. */
static void check_certificate(void *ctx, const struct problem *p)
{
	int *status = ctx;

	if (*status == EXIT_OK && p->critical && bytes_eq(p->name, bytes_str("certificate")))
		*status = fail(EXIT_REFUSED, "cannot recover here: %.*s", (int)p->text.len,
			       p->text.data);
}

static bool any_suspect(const struct grid_members *all)
{
	for (const struct grid_member *m = all->v; m < all->v + all->n; m++) {
		if (!m->node.self && m->node.level == LEVEL_SUSPECT && !m->node.joining)
			return true;
	}
	return false;
}

int survey_members(struct grid_members *members, uint8_t *replicas)
{
	for (int i = 0; i < SURVEYS_MAX; i++) {
		struct wire_ctl_status_item self = { .uptime_ms = 0 };
		int status = AGENT_REQUEST(AGENT_XOSD, ctl_status, status_item, &self);

		*replicas = self.replicas;
		problems_visit(true, check_certificate, &status);
		members_free(members);
		status = status ?: members_get(members);
		if (status != EXIT_OK || (!any_suspect(members) && self.uptime_ms >= UPTIME_MIN_MS))
			return status;
		sleep(1);
	}
	return fail(EXIT_TIMEOUT,
		    "some machines are neither up nor down; see \"xosctl node show\"");
}

static int check_alone(struct recovery *r, struct grid_members *members)
{
	int status = survey_members(members, &r->replicas) ?: check_members(members, r->replicas);

	return status ?: check_none_runs(members) ?: check_groups();
}

void survey_show_age(const struct grid_member *survivor)
{
	int64_t at_s = (int64_t)survivor->node.current, age_s = time(NULL) - at_s;
	int64_t unit_s = age_s >= 2 * LIFETIME_DAY_S ? LIFETIME_DAY_S :
			 age_s >= 7200		     ? 3600 :
			 age_s >= 120		     ? 60 :
						       1;
	char date[LIFETIME_DATE_MAX];

	if (!at_s) {
		fprintf(stderr,
			"    the age of the data on %s is unknown; its log shows whether it was down\n",
			survivor->machine);
		return;
	}
	fprintf(stderr, "    the data on %s is from %s, %lld %s ago; later changes are lost\n",
		survivor->machine, lifetime_date(at_s, date),
		(long long)(age_s > 0 ? age_s / unit_s : 0),
		unit_s == 1    ? "s" :
		unit_s == 60   ? "minutes" :
		unit_s == 3600 ? "hours" :
				 "days");
}

/* A member without a machine name may be this one. */
static bool has_replica(const struct recovery *r, const struct desired_entry *e)
{
	struct wire_deploy_member member;
	struct wire_deploy_entry m;
	size_t pos = 0;

	if (!r->has_vnoded || wire_set_decode(&wire_deploy_entry_set, e->value, &m))
		return false;
	while (wire_deploy_member_list_next(&m.members, &pos, &member)) {
		if (!member.machine.len ||
		    bytes_eq(member.machine, bytes_str(r->setup.config.machine)))
			return true;
	}
	return false;
}

static void show_clients(const struct desired_state *state, const struct grid_members *all)
{
	const struct user_view view = { state, NULL };
	char name[CLIENT_TEXT_MAX];

	client_node_for_each(c, view) {
		if (!member_by_id(all, &c.id))
			fprintf(stderr, " %s", text_of(c.value.machine, name, sizeof(name)));
	}
}

/* The kernel accepts connections for an xosd that is stopped or blocked. */
void survey_show_hung(const struct grid_members *all)
{
	char addr[XOS_ADDR_STR_MAX];

	for (const struct grid_member *m = all->v; m < all->v + all->n; m++) {
		if (!m->node.self && !tcp_error(&m->node.addr))
			fprintf(stderr,
				"%s is NOT off: it accepts connections at %s, and its xosd may hang. "
				"If that resumes, it serves old data.\n",
				m->machine, xos_addr_format(&m->node.addr, addr));
	}
}

/* The trust records have only identities. The name is in the machine's certificate. */
static bool show_source(const struct recovery *r, const struct xos_id *id)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	bool found = false;

	for (int i = 0; i < r->from_n && !found; i++) {
		struct credentials c;

		if (credentials_load_node(secure_path(path, r->from[i], "credentials"), time(NULL),
					  &c, reason))
			continue;
		found = xos_id_eq(&c.who.id, id);
		if (found)
			fprintf(stderr, " %s", c.who.name);
		credentials_exit(&c);
	}
	return found;
}

/* Machines that have got a certificate, but that the survivor has not seen as members. */
static void show_joined(const struct recovery *r, const struct desired_state *state,
			const struct grid_members *all)
{
	char id[ID_TEXT_MAX], reason[SECURE_REASON_MAX];
	const struct user_view view = { state, NULL };
	struct records records = { .n = 0 };

	records_load(&records, r->setup.config.agent.credentials, reason);
	records_for_each(i, &records, RECORD_JOINED) {
		const struct xos_id *joined = &records.v[i].id;
		bool shown = member_by_id(all, joined) ||
			     records_has(&records, RECORD_REVOKED, joined);

		client_node_for_each(c, view)
			shown |= xos_id_eq(&c.id, joined);
		if (!shown && !show_source(r, joined))
			fprintf(stderr, " %s (a machine that had just joined)",
				hex_format(joined->b, XOS_ID_LEN, id));
	}
	records_exit(&records);
}

static void show_losses(const struct recovery *r, const struct grid_members *all)
{
	struct desired_state *state;

	if (desired_load(r->setup.config.agent.data_dir, &state))
		state = NULL;
	fprintf(stderr, "The grid will continue on %s alone. All other machines will be revoked:",
		r->setup.config.machine);
	for (uint32_t i = 0; i < all->n; i++) {
		if (!all->v[i].node.self)
			fprintf(stderr, " %s", all->v[i].machine);
	}
	if (state) {
		show_clients(state, all);
		show_joined(r, state, all);
	}
	fputs("\nWhat may be lost:\n"
	      "  keys, topics, users, settings: acknowledged changes that had not reached this machine;"
	      " transactions may be partial\n",
	      stderr);
	for (const struct grid_member *m = all->v; m < all->v + all->n; m++) {
		/* With fewer replicas, every write needs all of them. */
		if (m->node.self && r->replicas >= 3)
			survey_show_age(m);
		if (m->node.self && (m->node.has_start || m->node.has_end))
			fputs("  keys outside this machine's range: EVERYTHING that no \"from\" directory "
			      "has; the command accepts such a loss only with \"partial\"\n",
			      stderr);
	}
	if (!state)
		return;
	desired_for_each(e, state, VNODE_KIND)
		fprintf(stderr, "  virtual node %s: %s\n", e->name,
			has_replica(r, e) ?
				"acknowledged requests that had not reached this machine" :
				"EVERYTHING, because it has no replica here; afterwards delete it and restore its backup");
	if (!r->has_vnoded && desired_next(state, VNODE_KIND, NULL))
		fprintf(stderr,
			"If vnoded has data here, but does not use %s, give \"vnoded-config FILE\".\n",
			r->vnoded_path);
	free(state);
}

int recover_survey(struct recovery *r)
{
	struct grid_members members = { .n = 0 };
	int status = EXIT_OK;

	if (!agents_running(AGENT_XOSD))
		status = setup_has_units(&r->setup) ? agents_start_units() : agents_spawn(r, NULL);
	status = status ?: check_alone(r, &members);
	if (status == EXIT_OK) {
		show_losses(r, &members);
		survey_show_hung(&members);
		status =
			confirm_required("All other machines must be off, and stay off until their "
					 "data is erased.");
	}
	/* A machine may have returned while the question was open. */
	status = status ?: check_alone(r, &members);
	members_free(&members);
	return status;
}
