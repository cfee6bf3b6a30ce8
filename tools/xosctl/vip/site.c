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
#include "gridfile/plan.h"
#include "progress.h"
#include "retry.h"

#define POLLS_IN_S     (1000000 / VIP_POLL_US)
/* Time for the vip to be announced, then for its proxies to start, and for running ones to reload. */
#define ANNOUNCE_POLLS (45 * POLLS_IN_S)
#define START_POLLS    (15 * POLLS_IN_S)
#define RELOAD_POLLS   POLLS_IN_S

static void print_backend(const struct site *s)
{
	if (s->program.len)
		print_bytes(PRINT_ANY, "program", "  program %s", s->program);
	if (s->redirect.len)
		print_bytes(PRINT_ANY, "redirect", "  redirect %s", s->redirect);
	if (!s->servers_n)
		return;
	print_addr(PRINT_JSON, "server", NULL, s->servers);
	print_open_array("servers");
	for (uint32_t i = 0; i < s->servers_n; i++)
		print_addr(PRINT_ANY, NULL, i ? ",%s" : "  server %s", &s->servers[i]);
	print_close_array();
}

static void print_limits(const struct site *s)
{
	if (s->timeout_s)
		print_uint(PRINT_ANY, "timeout_s", "  timeout %ss", s->timeout_s);
	if (s->connect_timeout_s)
		print_uint(PRINT_ANY, "connect_timeout_s", "  connect-timeout %ss",
			   s->connect_timeout_s);
	if (!s->allow.len)
		return;
	print_text("  allow %s", scratch_text(s->allow));
	print_open_array("allow");
	for (char *rest = scratch_text(s->allow); rest;)
		print_string(PRINT_JSON, NULL, NULL, strsep(&rest, ","));
	print_close_array();
}

static void print_headers(const struct site *s)
{
	struct bytes rest = s->headers, name, value;

	if (!rest.len)
		return;
	print_open_object("headers");
	while (site_next_header(&rest, &name, &value)) {
		print_break();
		print_text("header %s: ", scratch_text(name));
		print_bytes(PRINT_ANY, scratch_text(name), "%s", value);
	}
	print_close_object();
}

/* The servers that fail on members that have another one. */
static void print_failing_servers(const struct grid_vip *v, const struct site *s)
{
	if (s->servers_n < 2)
		return;
	print_open_array("failing_servers");
	for (uint32_t i = 0; i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];
		uint32_t healthy = site_healthy_at(v->state, s, m);

		for (uint32_t n = 0; healthy && n < s->servers_n; n++) {
			if (healthy >> n & 1)
				continue;
			print_break();
			print_open_object(NULL);
			print_addr(PRINT_ANY, "server", "server %s", &s->servers[n]);
			print_bytes(PRINT_ANY, "member", " fails on %s", m->name);
			print_close_object();
		}
	}
	print_close_array();
}

/* A path whose host name has no site has no address. */
static void site_print(const struct grid_vip *v, const struct site *s)
{
	struct xos_addr at = v->addr;
	uint32_t failing = 0;

	at.port = site_port(s, &v->addr);
	print_open_object(NULL);
	print_string(PRINT_ANY, "name", "site %s", s->name);
	if (s->vips_n)
		print_addr(PRINT_ANY, "vip", site_tls(s, &at) ? "  https %s" : "  http %s", &at);
	else
		print_text("  not served: its host name has no site");
	print_bool(PRINT_JSON, "tls", NULL, site_tls(s, &at));
	print_bool(PRINT_JSON, "acme", NULL, s->acme);
	print_backend(s);
	if (s->check.len)
		print_bytes(PRINT_ANY, "check", "  check %s", s->check);
	print_limits(s);
	print_open_array("failing");
	for (uint32_t i = 0; i < v->placement.n; i++) {
		const struct wire_vip_member *m = &v->placement.members[i];

		if (site_member_reports(m) && !site_healthy_at(v->state, s, m))
			print_bytes(PRINT_ANY, NULL, failing++ ? ",%s" : "  fails on %s", m->name);
	}
	print_close_array();
	certificate_print_site(v->state, s);
	print_failing_servers(v, s);
	print_headers(s);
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

/* With @paths, a host name also stands for its paths. */
static int show(const char *name, bool paths)
{
	char host[SITE_NAME_SIZE];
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
		if (*name && strcmp(name, s->name) && (!paths || strcmp(name, site_host(s, host))))
			continue;
		for (uint32_t i = 0; i < (s->vips_n ?: 1); i++) {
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
	int status = args->argc ? site_take_prefix(args_next(args), name) : EXIT_OK;

	return status ?: args_end(args) ?: show(name, true);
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
		if (placed && s.servers_n)
			xos_addr_format(s.servers, server);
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

/* The changes of one site: that of its entry, and one that removes its certificates. */
static void begin_changes(const struct desired_state *state, const char *name,
			  struct desired_change change[2])
{
	const struct desired_entry *e = desired_find(state, SITE_KIND, name);

	name = scratch_printf("%s", name);
	change[0] = (struct desired_change){ SITE_KIND, name, .conditional = true,
					     .expected = e ? e->version : 0 };
	change[1] = (struct desired_change){ SITE_SECRET_KIND, name, .remove = true };
}

/* Read the name, and the site's entry if it has one. */
static int take_site(struct args *args, const struct desired_state **state, struct site *s,
		     struct desired_change *change)
{
	char *name = scratch_alloc(SITE_NAME_SIZE);
	int status = site_take_prefix(args_next(args) ?: "", name) ?: desired_read_latest(state);

	if (status != EXIT_OK)
		return status;
	if (!site_find(*state, name, s))
		*s = (struct site){ .vips_n = 0 };
	memcpy(s->name, name, SITE_NAME_SIZE);
	begin_changes(*state, name, change);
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
	e->given |= SITE_CERTIFICATE;
	return strcmp(chain, "none") ? site_add_certificate(e, chain, key) : EXIT_OK;
}

static int take_options(struct args *args, struct site_edit *e, bool *nowait)
{
	struct site *s = &e->site;
	const struct bytes check = s->check;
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
	/* A new server, program or redirect replaces the stored one. What was typed stays. */
	if ((e->given & SITE_SERVER && s->servers_n) ||
	    (e->given & SITE_PROGRAM && s->program.len) ||
	    (e->given & SITE_REDIRECT && s->redirect.len)) {
		s->servers_n = e->given & SITE_SERVER ? s->servers_n : 0;
		s->program.len = e->given & SITE_PROGRAM ? s->program.len : 0;
		s->redirect.len = e->given & SITE_REDIRECT ? s->redirect.len : 0;
	}
	if (!s->servers_n && s->check.data == check.data)
		s->check.len = 0;
	return status;
}

/* Fill the changes of the host name @e, which begin_changes() has begun, and add their number to @n. */
static int change_host(const struct desired_state *state, const struct site_edit *e,
		       struct desired_change change[2], uint32_t *n)
{
	const struct site *s = &e->site;
	int status = site_value(s, &change->value) ?: site_check_certificates(e);

	change[1].value = e->chains;
	change[1].remove = !s->certificates;
	*n += s->certificates && !e->chains.len ? 1 : 2;
	if (status != EXIT_OK || e->force || !site_lacks_certificate(state, s))
		return status;
	return fail(
		EXIT_REFUSED,
		"no certificate applies to site %s at port 443; add \"https yes\", \"certificate FILE\" or \"force\"",
		s->name);
}

/* The first path of a host name without a site creates one. */
static int change_path(const struct desired_state *state, const struct site_edit *e,
		       struct desired_change change[3], uint32_t *n)
{
	struct site_edit host = site_host_of(e);
	int status = site_value(&e->site, &change->value);
	struct site stored;

	*n = 1;
	if (status != EXIT_OK)
		return status;
	if (site_find(state, host.site.name, &stored))
		return site_check_host(state, e, &stored);
	if (!host.site.vips_n)
		return fail(EXIT_SYNTAX, "site %s needs \"vip\", because the grid has no site %s",
			    e->site.name, host.site.name);
	begin_changes(state, host.site.name, change + 1);
	return change_host(state, &host, change + 1, n);
}

/* Check the sites that result from @changes, and store them. */
static int store(const struct desired_state *state, struct desired_change *changes, uint32_t n,
		 bool force, uint64_t *version)
{
	const struct desired_state *planned;
	int status = changes_preview(state, (struct changes){ changes, n }, &planned);
	const struct sites *all = scratch_adopt(sites_read(planned));

	for (const struct desired_change *c = changes; c < changes + n; c++) {
		if (!c->remove && !strcmp(c->kind, SITE_KIND))
			status = status ?: site_check(state, all, sites_find(all, c->name), force);
	}
	return status ?: sites_check_redirects(state, all) ?: desired_write(changes, n, version);
}

/* Wait until the members serve @name, and show it. */
static int await_site(const char *name, uint64_t version, bool absent)
{
	const struct desired_state *state;
	int status = desired_await(version) ?: desired_read_latest(&state);
	char host[SITE_NAME_SIZE];
	struct site s;

	if (status != EXIT_OK || !site_find(state, name, &s))
		return status ?: no_site(name);
	for (uint32_t i = 0; i < s.vips_n && !absent; i++)
		status = status ?: site_await(name, &s.vips[i], true);
	if (status == EXIT_OK && s.acme && !s.certificates && !print_options.json &&
	    !desired_find(state, SITE_ACME_KIND, site_host(&s, host)))
		fprintf(stderr,
			"HTTPS needs the certificate; \"xosctl site renew %s\" waits for it.\n",
			host);
	return status ?: show(name, false);
}

/* Does @s exist only for the sake of its paths? */
static bool is_bare(const struct site *s)
{
	return !*site_path(s) && !site_has_backend(s) && !s->allow.len;
}

static int edit(struct args *args, bool add)
{
	struct desired_change changes[3] = { 0 };
	const struct desired_state *state = NULL;
	struct site_edit e = { .changing = !add };
	int status = take_site(args, &state, &e.site, changes);
	bool nowait = false, absent, exists = changes->expected && !is_bare(&e.site);
	struct site *s = &e.site;
	uint64_t version = 0;
	uint32_t n = 0;

	if (status != EXIT_OK || (!add && !changes->expected))
		return status ?: no_site(s->name);
	/* For a path, these members must show only what was typed. */
	if (*site_path(s))
		s->vips_n = s->acme = s->certificates = false;
	status = take_options(args, &e, &nowait) ?:
			 (*site_path(s) ? change_path : change_host)(state, &e, changes, &n);
	if (status != EXIT_OK)
		return status;
	if (add && exists &&
	    desired_change_alters(changes, desired_find(state, SITE_KIND, s->name)))
		return fail(EXIT_REFUSED, "site %s exists; use \"xosctl site change\"", s->name);
	absent = s->program.len && !desired_find(state, VNODE_KIND, scratch_text(s->program));
	if (absent && !e.force)
		return fail(EXIT_REFUSED,
			    "the grid has no program %s; start it first, or add \"force\"",
			    scratch_text(s->program));
	status = store(state, changes, n, e.force, &version);
	return status || nowait ? status : await_site(s->name, version, absent);
}

static int try_site_add(struct args *args)
{
	return edit(args, true);
}

static int site_add(struct args *args)
{
	return retry_command(try_site_add, args);
}

static int try_site_change(struct args *args)
{
	return edit(args, false);
}

static int site_change(struct args *args)
{
	return retry_command(try_site_change, args);
}

/* The last path takes a bare site of its host name with it. */
static int del(const struct desired_state *state, const struct site *s,
	       struct desired_change changes[4], uint64_t *version)
{
	const struct sites *all = scratch_adopt(sites_read(state));
	char name[SITE_NAME_SIZE];
	const struct site *host = sites_find(all, site_host(s, name));
	const struct site_range paths = sites_paths(all, name);

	if (!*site_path(s) && paths.first < paths.end)
		return fail(
			EXIT_REFUSED,
			"site %s has paths, such as %s; delete those first, or give it \"server none\"",
			name, paths.first->name);
	changes[0].remove = true;
	if (!*site_path(s) || !host || !is_bare(host) || paths.end - paths.first > 1)
		return store(state, changes, 2, false, version);
	begin_changes(state, name, changes + 2);
	changes[2].remove = true;
	return store(state, changes, 4, false, version);
}

static int try_site_del(struct args *args)
{
	struct desired_change changes[4] = { 0 };
	const struct desired_state *state;
	uint64_t version = 0;
	struct site s;
	int status = take_site(args, &state, &s, changes);
	bool nowait = args_match(args, "nowait");

	status = status ?: args_end(args);
	if (status != EXIT_OK || !changes->expected)
		return status ?: no_site(changes->name);
	status = del(state, &s, changes, &version);
	return status || nowait ? status : desired_await(version);
}

static int site_del(struct args *args)
{
	return retry_command(try_site_del, args);
}

#define EDIT_USAGE "HOSTNAME" SITE_WORDS(WORD_USAGE) " [ certificate FILE ... ] [ nowait ]"

static const struct command site_commands[] = {
	{ "show", "[ HOSTNAME ]", "list the sites, and the members on which they fail", site_show },
	{ "add", EDIT_USAGE,
	  "serve a host name or HOSTNAME/PATH at a vip, by servers, a program or a redirect",
	  site_add },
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
