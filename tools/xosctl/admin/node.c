// SPDX-License-Identifier: GPL-2.0-or-later
/* node: list the members of the grid, and remove dead ones. */
#include "members.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include <common/net/resolve.h>
#include <grid/machines/command.h>
#include <grid/roster/name.h>

#include "agent.h"
#include "cmd/cmd.h"
#include "cmd/problems.h"
#include "cmd/text.h"
#include "confirm.h"
#include "desired.h"
#include "identity/revoke.h"

static int member_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct grid_members *members = ctx;
	struct grid_member *m;

	if (type == WIRE_CTL_RING_SUMMARY)
		return 0;
	m = realloc(members->v, (members->n + 1) * sizeof(*m));
	if (!m)
		return -ENOMEM;
	members->v = m;
	m += members->n;
	*m = (struct grid_member){ .message = malloc(msg.len) };
	if (!m->message)
		return -ENOMEM;
	memcpy(m->message, msg.data, msg.len);
	if (type != WIRE_CTL_RING_NODE ||
	    wire_ctl_ring_node_decode(bytes_of(m->message, msg.len), &m->node)) {
		free(m->message);
		return -EPROTO;
	}
	text_of(m->node.machine, m->machine, sizeof(m->machine));
	m->has_detail = m->node.has_detail &&
			!wire_set_decode(&wire_roster_detail_set, m->node.detail, &m->detail);
	members->n++;
	return 0;
}

int members_get(struct grid_members *out)
{
	*out = (struct grid_members){ .n = 0 };
	return AGENT_REQUEST(AGENT_XOSD, ctl_ring_show, member_item, out, .all = true);
}

void members_free(struct grid_members *members)
{
	for (uint32_t i = 0; i < members->n; i++)
		free(members->v[i].message);
	free(members->v);
	*members = (struct grid_members){ .n = 0 };
}

const struct grid_member *member_by_id(const struct grid_members *members, const struct xos_id *id)
{
	for (uint32_t i = 0; i < members->n; i++) {
		if (xos_id_eq(&members->v[i].node.id, id))
			return &members->v[i];
	}
	return NULL;
}

const char *member_level(const struct grid_member *m)
{
	return m->node.level == 0 ? "up" : m->node.level == 1 ? "suspect" : "failed";
}

enum print_color member_color(const struct grid_member *m)
{
	return m->node.level == 0 ? COLOR_GOOD : m->node.level == 1 ? COLOR_WARN : COLOR_BAD;
}

static void show_busy(const struct wire_roster_detail *d)
{
	char list[MACHINE_REASONS_MAX] = "";
	struct wire_roster_agent a;
	size_t pos = 0;

	while (wire_roster_agent_list_next(&d->agents, &pos, &a)) {
		if (!a.silent && a.busy.len)
			reason_add(list, sizeof(list), "%.*s", (int)a.busy.len, a.busy.data);
	}
	if (*list)
		print_string(PRINT_ANY, "waiting-for", " (%s)", list);
}

static void show_detail(const struct wire_roster_detail *d)
{
	enum print_type where = print_options.details ? PRINT_ANY : PRINT_JSON;
	struct problem_list problems = { .after_line = true };
	char text[CLIENT_TEXT_MAX];
	struct problem p;
	size_t pos = 0;

	if (d->drained) {
		print_text("  drained");
		print_bool(PRINT_JSON, "drained", NULL, true);
		show_busy(d);
	}
	print_string(where, "version", "  version %s", text_of(d->version, text, sizeof(text)));
	print_uint(PRINT_JSON, "uptime-ms", NULL, d->uptime_ms);
	print_uint(PRINT_JSON, "disk-free", NULL, d->disk_free);
	print_uint(PRINT_JSON, "disk-size", NULL, d->disk_size);
	if (d->has_expires)
		print_uint(PRINT_JSON, "chain-until", NULL, d->expires);
	if (print_options.details)
		print_text("  free %.1f GiB", (double)d->disk_free / (1 << 30));
	if (print_options.details && d->has_expires)
		print_text("  certificate %ld days", detail_days_left(d, time(NULL)));
	while ((print_options.details || print_options.json) && detail_problem_next(d, &pos, &p))
		problem_print(&problems, &p);
	problem_list_end(&problems);
}

static void show_member(const struct grid_member *m)
{
	time_t missing = (time_t)m->node.missing;
	char text[CLIENT_TEXT_MAX];
	struct tm tm;

	print_open_object(NULL);
	print_string(PRINT_ANY, "machine", "%-12s", m->machine);
	print_id(PRINT_ANY, "id", "  %s", &m->node.id);
	print_addr(PRINT_ANY, "addr", "  %-26s", &m->node.addr);
	print_color_string(PRINT_ANY, member_color(m), "level", "  %s", member_level(m));
	if (m->node.rack.len || print_options.json)
		print_string(PRINT_ANY, "rack", "  rack %s",
			     text_of(m->node.rack, text, sizeof(text)));
	if (m->node.site.len || (m->node.has_site && print_options.json))
		print_string(PRINT_ANY, "site", "  site %s",
			     text_of(m->node.site, text, sizeof(text)));
	if (m->node.joining) {
		print_text("  joining");
		print_bool(PRINT_JSON, "joining", NULL, true);
	}
	if (m->node.has_missing && localtime_r(&missing, &tm)) {
		strftime(text, sizeof(text), "%F %T", &tm);
		print_text("  since %s", text);
		print_uint(PRINT_JSON, "missing-since", NULL, m->node.missing);
	}
	if (m->has_detail)
		show_detail(&m->detail);
	print_close_object();
	print_nl();
}

static int show(struct args *args)
{
	struct grid_members members;
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = members_get(&members);
	for (uint32_t i = 0; i < members.n; i++)
		show_member(&members.v[i]);
	print_close_array();
	members_free(&members);
	return status;
}

/* The agent knows machine names and addresses. Translate the host name of a member for it. */
static int translate_host(const char **name, char address[XOS_ADDR_STR_MAX])
{
	struct grid_members members = { 0 };
	const struct xos_addr *found = NULL;
	bool is_machine = false;
	struct resolved r = { .n = 0 };
	int status = members_get(&members);

	for (uint32_t i = 0; i < members.n; i++)
		is_machine |= !strcmp(members.v[i].machine, *name);
	if (status != EXIT_OK || is_machine || resolve(*name, 0, &r) || !r.named)
		r.n = 0;
	for (uint32_t i = 0; i < r.n; i++) {
		for (uint32_t j = 0; j < members.n; j++) {
			if (!memcmp(members.v[j].node.addr.ip, r.v[i].ip, sizeof(r.v[i].ip)))
				found = &r.v[i];
		}
	}
	if (found)
		*name = xos_addr_format(found, address);
	members_free(&members);
	return status;
}

static bool vnoded_runs(const struct xos_addr *addr)
{
	return !tcp_error(addr);
}

/* @member is NULL if no failed member matches. @needed: it may have the last copy of something. */
struct removal {
	struct grid_view g;
	const struct grid_member *member;
	bool needed;
};

/* xosd itself refuses a node that is unknown, ambiguous or running. */
static int check_removal(struct removal *r, const char *node, bool force,
			 char warnings[MACHINE_REASONS_MAX])
{
	const struct machine_view *v = &r->g.view;
	int status = grid_view_get(&r->g);

	view_for_each(m, v) {
		bool replaced;

		if (status != EXIT_OK || !m->node.level || m->node.joining ||
		    !member_has_name(m->machine, &m->node.id, &m->node.addr, node))
			continue;
		replaced = !view_find(v, m->machine)->node.level;
		r->member = m;
		r->needed = machine_may_be_needed(v, replaced ? "" : m->machine);
		if (!machine_remove_check(v, replaced ? "" : m->machine, force ? NULL : vnoded_runs,
					  warnings))
			status = fail(
				EXIT_REFUSED,
				"cannot remove %s: %s. Start its xosd and run \"xosctl node retire "
				"%s\", or stop its vnoded; if the machine hangs, add \"force\"",
				m->machine, warnings, m->machine);
	}
	return status;
}

static bool is_last_issuer(const struct removal *r, const struct records *records)
{
	view_for_each(m, &r->g.view) {
		if (m != r->member && records_has(records, RECORD_HOLDER, &m->node.id) &&
		    !records_has(records, RECORD_REVOKED, &m->node.id))
			return false;
	}
	return records_has(records, RECORD_HOLDER, &r->member->node.id);
}

/* The members would take the removal for the end of its retirement, and revoke the machine. */
static int end_retirement(const struct removal *r)
{
	const struct desired_change c = { .kind = DESIRED_RETIRE,
					  .name = r->member->machine,
					  .remove = true };

	if (!retirement_names(desired_find(r->g.state, c.kind, c.name), &r->member->node.id))
		return EXIT_OK;
	return desired_write(&c, 1, NULL);
}

static int revoke_removed(const struct removal *r, const char *name)
{
	struct local_node l = { .running = false };
	int status = local_open(&l);
	struct id_list ids = { .n = 0 };
	bool keep = r->needed || !r->member || is_last_issuer(r, &l.records);

	if (status == EXIT_OK && !keep)
		status = id_list_add(&ids, &r->member->node.id) ?: revoke_ids(&l, NULL, &ids);
	if (status != EXIT_OK || keep)
		fprintf(stderr,
			"Warning: %s %s, so it can become a member again. Once it is no longer "
			"needed, run \"xosctl vo revoke %s\".\n",
			name,
			keep ? "may have the last copy of data or of the issuer key and is not revoked" :
			       "is removed but may not be revoked",
			r->member ? r->member->machine : name);
	if (status == EXIT_OK && keep && r->member)
		status = end_retirement(r);
	local_close(&l);
	return status;
}

static int remove_member(struct args *args)
{
	const char *name = args_next(args), *node = name;
	char address[XOS_ADDR_STR_MAX], warnings[MACHINE_REASONS_MAX] = "";
	bool force = args_match(args, "force");
	struct removal r = {};
	int status;

	if (!name)
		return fail(EXIT_SYNTAX, "the node is missing: its machine, address or identity");
	status = args_end(args);
	if (status == EXIT_OK && strchr(name, '.'))
		status = translate_host(&node, address);
	status = status ?: check_removal(&r, node, force, warnings);
	if (status == EXIT_OK && *warnings)
		status = confirm_or_warn("%s.", warnings);
	if (status == EXIT_OK)
		status = AGENT_REQUEST(AGENT_XOSD, ctl_node_remove, NULL, NULL,
				       .node = bytes_str(node));
	if (status == EXIT_OK && !r.g.insecure)
		status = revoke_removed(&r, name);
	grid_view_free(&r.g);
	if (status != EXIT_OK)
		return status;
	print_open_object(NULL);
	print_string(PRINT_ANY, "removed", "%s no longer counts as a member", name);
	print_close_object();
	print_nl();
	return EXIT_OK;
}

static const struct command commands[] = {
	{ "show", "", "all members, including failed ones; -d adds version, disk and problems",
	  show },
	{ "remove", "NODE [ force ]",
	  "remove and revoke a failed node, given by machine, address or identity", remove_member },
	{ "drain", "MACHINE [ wait SECONDS ] [ force ]",
	  "move leaders and clients off a machine, and say whether it is safe to stop",
	  node_drain },
	{ "undrain", "MACHINE", "return a drained machine to service", node_undrain },
	{ "retire", "MACHINE [ wait SECONDS ] [ cancel ]",
	  "move keys, replicas, vips and the issuer key off a machine, and revoke it",
	  node_retire },
	{ 0 },
};

const struct object object_node = {
	.name = "node",
	.help = "the nodes of the grid",
	.commands = commands,
};
