// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd/cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <common/nl/nl_sock.h>
#include <common/nl/generated/xos_handoff_user.h>
#include <common/wire/generated/hctl.h>
#include <dserver/core/dserver.h>

#include "agent.h"
#include "cmd/text.h"
#include "vip/grid.h"
#include "vip_kernel.h"

static const char *const state_names[] = { "active", "draining", "down" };
static const enum print_color state_colors[] = { COLOR_GOOD, COLOR_WARN, COLOR_BAD };
static const char *const life_names[] = { "alive", "suspected", "failed" };

/* The desired state, if xosd runs, and the @n vips that handoffd has listed. */
struct listing {
	struct desired_state *state;
	uint32_t n;
	struct xos_addr local[DSERVER_VIP_MAX];
};

static int vip_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct listing *l = ctx;
	struct grid_vip grid;
	struct wire_hctl_vip m;

	if (type != WIRE_HCTL_VIP || wire_hctl_vip_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_addr(PRINT_ANY, "vip", "vip %s", &m.vip);
	print_addr(PRINT_ANY, "contact", "  contact %s", &m.contact);
	print_text("%s", m.self_contact ? " (self)" : "");
	print_bool(PRINT_JSON, "self-contact", NULL, m.self_contact);
	print_uint(PRINT_ANY, "members", "  members %s", m.members);
	print_uint(PRINT_ANY, "version", "  version %s", m.version);
	print_bool(PRINT_JSON, "draining", NULL, m.draining);
	print_text("%s", m.draining ? "  draining:" : "");
	print_uint(m.draining ? PRINT_ANY : PRINT_JSON, "left", " left %s", m.left);
	print_uint(m.draining ? PRINT_ANY : PRINT_JSON, "moved", "  moved %s", m.moved);
	print_uint(m.draining ? PRINT_ANY : PRINT_JSON, "failed", "  failed %s", m.failed);
	if (m.has_closed)
		print_uint(m.draining && m.closed ? PRINT_ANY : PRINT_JSON, "closed", "  closed %s",
			   m.closed);
	print_bool(PRINT_JSON, "tunnel", NULL, m.tunnel);
	print_text("%s", m.tunnel ? "  answers by the contact node" : "");
	if (l->n < DSERVER_VIP_MAX && grid_vip_find_exact(l->state, &m.vip, &grid)) {
		grid_vip_print(&grid);
		l->local[l->n++] = m.vip;
	}
	print_close_object();
	print_nl();
	return 0;
}

static void show_remote(const struct listing *l)
{
	struct xos_addr addr;
	struct grid_vip grid;

	desired_for_each(e, l->state, VIP_KIND) {
		bool skip = xos_addr_parse(e->name, 0, &addr);

		for (uint32_t i = 0; i < l->n && !skip; i++)
			skip = xos_addr_eq(&l->local[i], &addr);
		if (!skip && grid_vip_find_exact(l->state, &addr, &grid))
			grid_vip_show(&grid);
	}
}

static bool handoffd_runs(void)
{
	struct client c;

	if (agent_connect(AGENT_HANDOFFD, xosctl.timeout_ms, &c))
		return false;
	client_close(&c);
	return true;
}

static int vip_show(struct args *args)
{
	struct listing l = { .n = 0 };
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	l.state = grid_vip_state();
	if (!l.state || !desired_next(l.state, VIP_KIND, NULL) || handoffd_runs())
		status = AGENT_REQUEST(AGENT_HANDOFFD, hctl_vip_show, vip_item, &l);
	if (l.state)
		show_remote(&l);
	free(l.state);
	print_close_array();
	return status;
}

static int agent_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_hctl_status_item m;
	char text[CLIENT_TEXT_MAX];

	if (type != WIRE_HCTL_STATUS_ITEM || wire_hctl_status_item_decode(msg, &m))
		return -EPROTO;
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "handoffd at %s", text_of(m.name, text, sizeof(text)));
	print_string(PRINT_ANY, "version", "  version %s", text_of(m.version, text, sizeof(text)));
	print_addr(PRINT_ANY, "addr", "  addr %s", &m.addr);
	print_uint(PRINT_ANY, "generation", "  generation %s", m.generation);
	print_break();
	print_uint(PRINT_ANY, "vips", "vips %s", m.vips);
	print_uint(PRINT_ANY, "services", "  services %s", m.services);
	print_uint(PRINT_ANY, "moves", "  moving %s", m.moves);
	print_uint(PRINT_ANY, "moves-out", "  moved out %s", m.moves_out);
	print_uint(PRINT_ANY, "moves-in", "  in %s", m.moves_in);
	print_uint(PRINT_ANY, "aborted", "  aborted %s", m.aborted);
	print_break();
	print_uint(PRINT_ANY, "suspected", "members suspected %s", m.suspected);
	print_uint(PRINT_ANY, "failed", "  failed %s", m.failed);
	print_uint(PRINT_ANY, "takeovers", "  takeovers %s", m.takeovers);
	print_uint(PRINT_ANY, "clients-lost", "  clients lost %s", m.clients_lost);
	if (m.has_copies) {
		print_uint(PRINT_ANY, "refused", "  refused %s", m.refused);
		print_uint(PRINT_ANY, "dropped", "  dropped %s", m.dropped);
		print_break();
		print_uint(PRINT_ANY, "copies", "copies kept %s", m.copies);
		print_uint(PRINT_ANY, "rescued", "  rescued %s", m.rescued);
		print_uint(PRINT_ANY, "unrescued", "  in vain %s", m.unrescued);
		print_uint(PRINT_ANY, "fenced", "  fenced %s", m.fenced);
		if (m.has_isolated)
			print_uint(PRINT_ANY, "isolated", "  isolated %s", m.isolated);
		if (m.has_unhealthy)
			print_uint(PRINT_ANY, "unhealthy", "  unhealthy %s", m.unhealthy);
		if (m.has_failovers)
			print_uint(PRINT_ANY, "failovers", "  failovers %s", m.failovers);
		if (m.has_retained)
			print_uint(PRINT_ANY, "retained", "  retained %s", m.retained);
		if (m.has_notified)
			print_uint(PRINT_ANY, "notified", "  notified %s", m.notified);
	}
	if (m.has_optimised) {
		print_break();
		print_uint(PRINT_ANY, "optimised", "direct paths %s", m.optimised);
		print_uint(PRINT_ANY, "optimised-ever", "  accepted %s", m.optimised_ever);
		print_uint(PRINT_ANY, "unable", "  unable %s", m.unable);
		print_uint(PRINT_ANY, "silent", "  silent %s", m.silent);
		print_uint(PRINT_ANY, "stalled", "  stalled %s", m.stalled);
		print_uint(PRINT_ANY, "lost", "  lost %s", m.lost);
	}
	print_close_object();
	print_nl();
	return 0;
}

static int vip_agent(struct args *args)
{
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_HANDOFFD, hctl_status, agent_item, NULL);
}

static const struct command vip_commands[] = {
	{ "show", "", "list the vips of the grid", vip_show },
	{ "add", "ADDRESS port N" VIP_PORT_USAGE,
	  "create a distributed server, or add a port to one", vip_add },
	{ "change", "ADDRESS [ port N ]" VIP_PORT_USAGE,
	  "change its settings; the value none removes one", vip_change },
	{ "del", "ADDRESS [ port N ] [ nowait ] [ force ]", "delete it, or one of its ports",
	  vip_del },
	{ "agent", "", "show the state and the counters of handoffd", vip_agent },
	{ "kernel", "[ flush [ force ] ]",
	  "show the tables of xos_handoff, with -s its counters; or empty them before rmmod",
	  vip_kernel },
	{ 0 },
};

const struct object object_vip = {
	.name = "vip",
	.help = "distributed servers' addresses",
	.commands = vip_commands,
};

static int member_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct wire_hctl_member m;
	char text[CLIENT_TEXT_MAX];
	uint32_t state, life;

	if (type != WIRE_HCTL_MEMBER || wire_hctl_member_decode(msg, &m))
		return -EPROTO;
	state = m.member.state < 3 ? m.member.state : 2;
	life = m.member.life < 3 ? m.member.life : 2;
	print_open_object(NULL);
	print_addr(PRINT_ANY, "vip", "vip %s", &m.vip);
	print_string(PRINT_ANY, "name", "  %-10s", text_of(m.member.name, text, sizeof(text)));
	print_addr(PRINT_ANY, "addr", "  %-26s", &m.member.addr);
	print_uint(PRINT_ANY, "weight", "  weight %s", m.member.weight);
	print_color_string(PRINT_ANY, state_colors[state], "state", "  %s", state_names[state]);
	if (m.member.has_life)
		print_color_string(PRINT_ANY, state_colors[life], "life", "  %s", life_names[life]);
	print_text("%s", m.member.unhealthy ? "  unhealthy" : "");
	print_bool(PRINT_JSON, "healthy", NULL, !m.member.unhealthy);
	if (m.has_left)
		print_uint(PRINT_ANY, "left", "  %s left", m.left);
	if (m.has_moved && m.has_rate) {
		print_uint(PRINT_ANY, "moved", "  %s moved", m.moved);
		print_uint(PRINT_ANY, "rate", "  %s/s", m.rate);
	}
	print_uint(print_options.details ? PRINT_ANY : PRINT_JSON, "number", "  number %s",
		   m.member.number);
	print_text("%s", m.member.contact ? "  contact" : "");
	print_bool(PRINT_JSON, "contact", NULL, m.member.contact);
	print_close_object();
	print_nl();
	return 0;
}

static int member_show(struct args *args)
{
	int status = args_end(args);

	if (status != EXIT_OK)
		return status;
	print_open_array(NULL);
	status = AGENT_REQUEST(AGENT_HANDOFFD, hctl_member_show, member_item, NULL);
	print_close_array();
	return status;
}

static const struct command member_commands[] = {
	{ "show", "", "members of all addresses, as this node knows them", member_show },
	{ "add", "NAME vip ADDRESS [ addr ADDRESS ] [ weight N ]",
	  "add a machine to the machines of a vip", member_add },
	{ "set", "NAME vip ADDRESS [ weight N ]", "set a member's share of new connections",
	  member_set },
	{ "drain", "NAME vip ADDRESS [ wait ] [ deadline SECONDS ]",
	  "send a member no new connections, and move its existing ones away", member_drain },
	{ "undrain", "NAME vip ADDRESS", "send a member new connections again", member_undrain },
	{ "del", "NAME vip ADDRESS", "drain a member and remove it from the machines of a vip",
	  member_del },
	{ 0 },
};

const struct object object_member = {
	.name = "member",
	.help = "servers behind an address",
	.commands = member_commands,
};
