// SPDX-License-Identifier: GPL-2.0-or-later
#include "cmd/cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/nl/nl_sock.h>
#include <common/nl/generated/xos_handoff_user.h>
#include <common/wire/generated/hctl.h>
#include <dserver/core/dserver.h>

#include "agent.h"
#include "progress.h"
#include "cmd/text.h"
#include "vip/grid.h"
#include "vip_kernel.h"

static const char *const state_names[] = { "active", "draining", "down" };
static const enum print_color state_colors[] = { COLOR_GOOD, COLOR_WARN, COLOR_BAD };
static const char *const life_names[] = { "alive", "suspected", "failed" };

static int take_addr(struct args *args, const char *what, uint16_t port, struct xos_addr *out)
{
	return args_address(args, what, port, true, out);
}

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
	if (!m.vip.port && l->n < DSERVER_VIP_MAX && grid_vip_find(l->state, &m.vip, &grid)) {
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
		if (!skip && grid_vip_find(l->state, &addr, &grid))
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
	{ "show", "", "list the vips of the grid and of this machine", vip_show },
	{ "add", "ADDRESS port N" VIP_PORT_USAGE,
	  "create a distributed server, or add a port to one", vip_add },
	{ "change", "ADDRESS [ port N ]" VIP_PORT_USAGE,
	  "change its settings; the value none removes one", vip_change },
	{ "del", "ADDRESS [ port N ] [ nowait ] [ force ]", "delete it, or one of its ports",
	  vip_del },
	{ "agent", "", "show the state and the counters of handoffd", vip_agent },
	{ "kernel", "", "show the tables of xos_handoff; -s adds counters", vip_kernel },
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

/* NAME vip ADDRESS, which each change of a member begins with. */
static int take_member(struct args *args, const char **name, struct xos_addr *vip)
{
	*name = args_next(args);
	if (!*name || !args_match(args, "vip"))
		return fail(EXIT_SYNTAX, "NAME vip ADDRESS is expected");
	return take_addr(args, "vip", 0, vip);
}

static int take_settings(struct args *args, struct wire_hctl_member_set *m, bool *wait)
{
	bool drain = m->state == WIRE_DS_MEMBER_STATE_DRAINING;
	int status = EXIT_OK;
	unsigned long n = 0;

	while (status == EXIT_OK && args->argc) {
		if (!m->has_state && args_match(args, "addr")) {
			status = take_addr(args, "addr", 7410, &m->addr);
			m->has_addr = true;
		} else if (!m->has_state && args_match(args, "weight")) {
			status = args_uint(args, "weight", 1000, &n);
			m->weight = (uint32_t)n;
			m->has_weight = true;
		} else if (drain && args_match(args, "deadline")) {
			status = args_uint(args, "deadline", VIP_DEADLINE_MAX_S, &n);
			m->deadline_s = (uint32_t)n;
			m->has_deadline_s = true;
		} else if (drain && args_match(args, "wait")) {
			*wait = true;
		} else {
			status = args_end(args);
		}
	}
	return status;
}

/* @latest is what the contact node knows of the member that @request names. */
struct drain_watch {
	const struct wire_hctl_member_set *request;
	struct wire_hctl_member latest;
};

static int drain_item(void *ctx, uint16_t type, struct bytes msg)
{
	struct drain_watch *w = ctx;
	struct wire_hctl_member m;

	if (type != WIRE_HCTL_MEMBER || wire_hctl_member_decode(msg, &m))
		return -EPROTO;
	if (xos_addr_eq(&m.vip, &w->request->vip) && bytes_eq(m.member.name, w->request->name))
		w->latest = m;
	return 0;
}

static int await_drained(const struct wire_hctl_member_set *m)
{
	for (;;) {
		struct drain_watch w = { .request = m };
		int status = AGENT_REQUEST(AGENT_HANDOFFD, hctl_member_show, drain_item, &w);

		if (status != EXIT_OK || (w.latest.has_left && !w.latest.left)) {
			progress_clear();
			return status;
		}
		if (w.latest.member.state != m->state ||
		    w.latest.member.life == WIRE_DS_MEMBER_LIFE_FAILED)
			return fail(EXIT_REFUSED, "%s is down or has been undrained", m->name.data);
		progress_show("%u connections left", w.latest.left);
		usleep(VIP_POLL_US);
	}
}

static int change_at_contact(const struct wire_hctl_member_set *m, bool wait)
{
	int status = AGENT_REQUEST(AGENT_HANDOFFD, hctl_member_set, NULL, NULL, .vip = m->vip,
				   .name = m->name, .addr = m->addr, .has_addr = m->has_addr,
				   .weight = m->weight, .has_weight = m->has_weight,
				   .state = m->state, .has_state = m->has_state,
				   .deadline_s = m->deadline_s,
				   .has_deadline_s = m->has_deadline_s);

	return status == EXIT_OK && wait ? await_drained(m) : status;
}

static int change_in_grid(struct grid_vip *v, const struct wire_hctl_member_set *m, bool wait)
{
	struct wire_vip_override o = vip_spec_override(&v->spec, m->name);

	if (m->has_addr)
		return fail(EXIT_REFUSED,
			    "the grid picks the members of %s; use \"xosctl vip change\"", v->name);
	o.name = m->name;
	if (m->has_weight)
		o.weight = m->weight;
	if (m->has_state) {
		o.drain = m->state == WIRE_DS_MEMBER_STATE_DRAINING;
		o.deadline_s = m->deadline_s;
		o.has_deadline_s = m->has_deadline_s;
	}
	return grid_vip_override(v, &o, wait);
}

static int member_change(struct args *args, bool has_state, uint32_t state)
{
	struct wire_hctl_member_set m = { .state = state, .has_state = has_state };
	struct desired_state *s;
	struct grid_vip grid;
	bool wait = false;
	const char *name;
	int status = take_member(args, &name, &m.vip) ?: take_settings(args, &m, &wait);

	if (status != EXIT_OK)
		return status;
	m.name = bytes_str(name);
	s = grid_vip_state();
	status = grid_vip_find(s, &m.vip, &grid) ? change_in_grid(&grid, &m, wait) :
						   change_at_contact(&m, wait);
	free(s);
	return status;
}

static int member_set(struct args *args)
{
	return member_change(args, false, 0);
}

static int member_drain(struct args *args)
{
	return member_change(args, true, WIRE_DS_MEMBER_STATE_DRAINING);
}

static int member_undrain(struct args *args)
{
	return member_change(args, true, WIRE_DS_MEMBER_STATE_ACTIVE);
}

static int member_del(struct args *args)
{
	struct xos_addr vip;
	const char *name;
	int status;

	status = take_member(args, &name, &vip);
	if (status == EXIT_OK)
		status = args_end(args);
	if (status != EXIT_OK)
		return status;
	return AGENT_REQUEST(AGENT_HANDOFFD, hctl_member_del, NULL, NULL, .vip = vip,
			     .name = bytes_str(name));
}

static const struct command member_commands[] = {
	{ "show", "", "members of all addresses, as this node knows them", member_show },
	{ "add", "NAME vip ADDRESS addr ADDRESS [ weight N ]",
	  "add a member to a vip of handoffd.conf", member_set },
	{ "set", "NAME vip ADDRESS [ addr ADDRESS ] [ weight N ]", "change a member", member_set },
	{ "drain", "NAME vip ADDRESS [ wait ] [ deadline SECONDS ]",
	  "send a member no new connections, and move its existing ones away", member_drain },
	{ "undrain", "NAME vip ADDRESS", "send a member new connections again", member_undrain },
	{ "del", "NAME vip ADDRESS", "remove a member from a vip of handoffd.conf", member_del },
	{ 0 },
};

const struct object object_member = {
	.name = "member",
	.help = "servers behind an address",
	.commands = member_commands,
};
