// SPDX-License-Identifier: GPL-2.0-or-later
/* xosctl site. */
#include "site.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <grid/desired/vnode_spec.h>

#include "certificates.h"
#include "cmd/cmd.h"
#include "desired.h"
#include "progress.h"

#define POLLS_IN_S     (1000000 / VIP_POLL_US)
/* Time for the vip to be announced, then for its proxies to start, and for running ones to reload. */
#define ANNOUNCE_POLLS (45 * POLLS_IN_S)
#define START_POLLS    (15 * POLLS_IN_S)
#define RELOAD_POLLS   POLLS_IN_S

static void site_print(const struct grid_vip *v, const struct site *s)
{
	struct xos_addr at = v->addr;
	uint32_t failing = 0;

	at.port = site_port(s, &v->addr);
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "site %s", s->name);
	print_addr(PRINT_ANY, "vip", site_tls(s, &at) ? "  https %s" : "  http %s", &at);
	print_bool(PRINT_JSON, "tls", NULL, site_tls(s, &at));
	print_bool(PRINT_JSON, "acme", NULL, s->acme);
	if (s->program.len)
		print_bytes(PRINT_ANY, "program", "  program %s", s->program);
	else
		print_addr(PRINT_ANY, "server", "  server %s", &s->server);
	if (s->check.len)
		print_bytes(PRINT_ANY, "check", "  check %s", s->check);
	print_open_array("failing");
	for (uint32_t i = 0; i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];

		if (m->state != WIRE_VIP_STATE_STARTING && m->state < WIRE_VIP_STATE_DOWN &&
		    !site_healthy_at(v->state, s, m))
			print_bytes(PRINT_ANY, NULL, failing++ ? ",%s" : "  fails on %s", m->name);
	}
	print_close_array();
	certificate_print_site(v->state, s);
	print_close_object();
}

void sites_print(const struct grid_vip *v)
{
	const struct sites *all = scratch_adopt(sites_read(v->state));

	print_open_array("sites");
	sites_for_each(s, all) {
		if (v->addr.port || !site_port(s, &v->addr))
			continue;
		print_break();
		site_print(v, s);
	}
	print_close_array();
}

static int no_site(const char *name)
{
	return fail(EXIT_REFUSED, "the grid has no site %s; see \"xosctl site show\"", name);
}

static int show(const char *name)
{
	struct desired_state *state;
	int status = desired_read(&state);
	const struct sites *all;
	struct grid_vip v;

	if (status != EXIT_OK)
		return status;
	all = scratch_adopt(sites_read(scratch_adopt(state)));
	if (*name && !site_find(state, name, &(struct site){ .vips_n = 0 }))
		return no_site(name);
	print_open_array(NULL);
	sites_for_each(s, all) {
		for (uint32_t i = 0; i < s->vips_n && (!*name || !strcmp(name, s->name)); i++) {
			grid_vip_find(state, &s->vips[i], &v);
			site_print(&v, s);
			print_nl();
		}
	}
	print_close_array();
	return EXIT_OK;
}

static int site_show(struct args *args)
{
	char name[SITE_NAME_SIZE] = "";
	int status = args->argc ? site_take_name(args_next(args), name) : EXIT_OK;

	return status ?: args_end(args) ?: show(name);
}

int site_await(const char *name, const struct xos_addr *vip, bool changed)
{
	int announced = 0, ready = 0;
	uint32_t serving = 0;
	char server[XOS_ADDR_STR_MAX] = "";

	for (int i = 0; i < ANNOUNCE_POLLS + announced && announced < START_POLLS; i++) {
		struct desired_state *state = grid_vip_state();
		uint32_t pending = 0;
		struct grid_vip v;
		struct site s;
		bool placed = grid_vip_find(state, vip, &v) && site_find(state, name, &s) &&
			      site_port(&s, vip) && v.placement.announced &&
			      v.placement.applied >= v.version;

		serving = 0;
		if (placed && s.server.port)
			xos_addr_format(&s.server, server);
		for (uint32_t m = 0; placed && m < v.placement.n; m++) {
			pending += v.placement.members[m].state == WIRE_VIP_STATE_STARTING;
			if (!site_healthy_at(state, &s, &v.placement.members[m]))
				continue;
			serving += v.placement.members[m].state == WIRE_VIP_STATE_SERVING;
			pending += v.placement.members[m].state != WIRE_VIP_STATE_SERVING;
		}
		free(state);
		announced += placed;
		ready = serving && !pending ? ready + 1 : 0;
		if (changed ? ready > RELOAD_POLLS : serving > 0)
			break;
		progress_show("waiting for the members of %s", v.name);
		usleep(VIP_POLL_US);
	}
	progress_clear();
	return serving ?
		       EXIT_OK :
		       fail(EXIT_TIMEOUT,
			    "site %s is stored, but no member serves it yet; %ssee \"xosctl doctor\"",
			    name,
			    *server ? scratch_printf("check its server %s, and ", server) : "");
}

/* Read the name, and the site's entry if it has one. */
static int take_site(struct args *args, const struct desired_state **state, struct site *s,
		     struct desired_change *change)
{
	char *name = scratch_alloc(SITE_NAME_SIZE);
	int status = site_take_name(args_next(args) ?: "", name) ?: desired_read_latest(state);
	const struct desired_entry *e;

	if (status != EXIT_OK)
		return status;
	if (!site_find(*state, name, s))
		*s = (struct site){ .vips_n = 0 };
	memcpy(s->name, name, SITE_NAME_SIZE);
	e = desired_find(*state, SITE_KIND, name);
	change[0] = (struct desired_change){ SITE_KIND, name, .conditional = true,
					     .expected = e ? e->version : 0 };
	change[1] = (struct desired_change){ SITE_SECRET_KIND, name, .remove = true };
	if (!s->claimed)
		return EXIT_OK;
	return fail(EXIT_REFUSED, "site %s belongs to the program %s; change its option \"https\"",
		    name, scratch_text(s->program));
}

static int take_certificate(struct args *args, struct site_edit *e)
{
	const char *chain = args_next(args);
	const char *key = args_match(args, "key") ? args_next(args) ?: "" : NULL;

	if (!chain || (key && !*key))
		return fail(EXIT_SYNTAX, "certificate: a file is missing");
	e->site.certificates = false;
	return strcmp(chain, "none") ? site_add_certificate(e, chain, key) : EXIT_OK;
}

static int take_options(struct args *args, struct site_edit *e, bool *nowait)
{
	const struct site old = e->site;
	int status = EXIT_OK;

	while (status == EXIT_OK && args->argc) {
		if (args_match(args, "nowait"))
			*nowait = true;
		else if (args_match(args, "certificate"))
			status = take_certificate(args, e);
		else if (args_match(args, "port"))
			status = fail(EXIT_SYNTAX, "port: give it as \"vip ADDRESS:PORT\"");
		else
			status = words_take(site_words, args, e);
	}
	/* A new server replaces the stored program, and the reverse. What was typed stays. */
	if (e->site.server.port && e->site.program.data == old.program.data)
		e->site.program.len = 0;
	if (old.server.port && e->site.program.len && xos_addr_eq(&e->site.server, &old.server)) {
		e->site.server = (struct xos_addr){ .port = 0 };
		if (e->site.check.data == old.check.data)
			e->site.check.len = 0;
	}
	return status;
}

static int edit(struct args *args, bool add)
{
	struct desired_change changes[2] = { 0 };
	const struct desired_state *state = NULL;
	struct site_edit e = { .force = false };
	int status = take_site(args, &state, &e.site, changes);
	const struct site *s = &e.site;
	bool nowait = false, absent;
	uint64_t version = 0;

	if (status != EXIT_OK || (!add && !changes->expected))
		return status ?: no_site(s->name);
	status = take_options(args, &e, &nowait) ?: site_value(s, &changes->value);
	status = status ?: site_check_certificates(&e);
	if (status != EXIT_OK)
		return status;
	if (add && changes->expected &&
	    desired_change_alters(changes, desired_find(state, SITE_KIND, s->name)))
		return fail(EXIT_REFUSED, "site %s exists; use \"xosctl site change\"", s->name);
	absent = s->program.len && !desired_find(state, VNODE_KIND, scratch_text(s->program));
	if (absent && !e.force)
		return fail(EXIT_REFUSED,
			    "the grid has no program %s; start it first, or add \"force\"",
			    scratch_text(s->program));
	if (!e.force && site_lacks_certificate(state, s))
		return fail(
			EXIT_REFUSED,
			"no certificate applies to site %s at port 443; add \"https yes\", \"certificate FILE\" or \"force\"",
			s->name);
	changes[1].value = e.chains;
	changes[1].remove = !s->certificates;
	status = site_check(state, scratch_adopt(sites_read(state)), s, e.force);
	status = status ?:
			  desired_write(changes, s->certificates && !e.chains.len ? 1 : 2, &version);
	if (status != EXIT_OK || nowait)
		return status;
	status = desired_await(version);
	for (uint32_t i = 0; i < s->vips_n && !absent; i++)
		status = status ?: site_await(s->name, &s->vips[i], true);
	if (status == EXIT_OK && s->acme && !s->certificates && !print_options.json &&
	    !desired_find(state, SITE_ACME_KIND, s->name))
		fprintf(stderr,
			"HTTPS needs the certificate; \"xosctl site renew %s\" waits for it.\n",
			s->name);
	return status ?: show(s->name);
}

static int site_add(struct args *args)
{
	return edit(args, true);
}

static int site_change(struct args *args)
{
	return edit(args, false);
}

static int site_del(struct args *args)
{
	struct desired_change changes[2] = { 0 };
	const struct desired_state *state;
	uint64_t version = 0;
	struct site s;
	int status = take_site(args, &state, &s, changes);
	bool nowait = args_match(args, "nowait");

	status = status ?: args_end(args);
	if (status != EXIT_OK || !changes->expected)
		return status ?: no_site(changes->name);
	changes->remove = true;
	status = desired_write(changes, 2, &version);
	return status || nowait ? status : desired_await(version);
}

#define EDIT_USAGE "HOSTNAME" SITE_WORDS(WORD_USAGE) " [ certificate FILE ... ] [ nowait ]"

static const struct command site_commands[] = {
	{ "show", "[ HOSTNAME ]", "list the sites, and the members on which they fail", site_show },
	{ "add", EDIT_USAGE, "serve a host name at a vip, by a server or a program", site_add },
	{ "change", EDIT_USAGE, "change its settings; the value none removes one", site_change },
	{ "del", "HOSTNAME [ nowait ]", "delete it", site_del },
	{ "renew", "HOSTNAME [ force ]", "order its certificate by ACME, unless it is new",
	  site_renew },
	{ 0 },
};

const struct object object_site = {
	.name = "site",
	.help = "host names that share a vip",
	.commands = site_commands,
};
