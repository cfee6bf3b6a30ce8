// SPDX-License-Identifier: GPL-2.0-or-later
/* The section "sites". Those of a program's option "https" are not listed here. */
#include "plan.h"

#include <stdio.h>

#include <grid/desired/vnode_spec.h>

#include "desired.h"
#include "failure.h"
#include "vip/site.h"

void describe_site(struct bytes value, struct fields *out)
{
	struct site_edit e = { .force = false };

	if (site_decode("", value, &e.site))
		fputs("Warning: the stored entry of a site is malformed; its options are not shown.\n",
		      stderr);
	words_show(site_words, &e, out);
	if (e.site.certificates)
		fields_add(out, "certificate", CERTIFICATE_STORED);
}

static int take_certificates(const struct plan *p, struct site_edit *e, const struct doc *t)
{
	struct args chains = { 0 }, keys = { 0 };
	int status = doc_certificates(t, &chains, &keys);

	if (status == EXIT_OK && chains.argc == 1 && !strcmp(*chains.argv, CERTIFICATE_STORED)) {
		char host[SITE_NAME_SIZE];

		e->site.certificates = true;
		if (desired_find(p->state, SITE_SECRET_KIND, site_host(&e->site, host)))
			return EXIT_OK;
		return fail(EXIT_REFUSED, "certificate: the grid has none for %s; name its file",
			    e->site.name);
	}
	for (int i = 0; i < chains.argc && status == EXIT_OK; i++)
		status = site_add_certificate(e, doc_path(t, chains.argv[i]),
					      keys.argc ? doc_path(t, keys.argv[i]) : NULL);
	return status;
}

static int check_program(const struct plan *p, const struct site_edit *e)
{
	const struct doc *programs = doc_find(p->file, "programs");
	const char *name = scratch_text(e->site.program);

	if (!*name || e->force || desired_find(p->state, VNODE_KIND, name) ||
	    (programs && doc_find(programs, name)))
		return EXIT_OK;
	return fail(EXIT_REFUSED, "program: neither the file nor the grid has %s", name);
}

/* A site overrides a program's option "https", so the file must also take the name from the program. */
static int check_host_name(struct plan *p, const char *name)
{
	const struct doc *programs = doc_find(p->file, "programs");
	struct site old;

	if (!p->prune && site_find(p->state, name, &old) && old.claimed &&
	    !(programs && doc_find(programs, scratch_text(old.program))))
		return fail(EXIT_REFUSED,
			    "site %s belongs to the program %s; change its option \"https\"", name,
			    scratch_text(old.program));
	return plan_name(p, "the host name", name);
}

/* A site of the file, or one that its paths imply. @t is where it is described. */
struct listed {
	const struct doc *t;
	struct site_edit e;
	bool changed;
};

/* @program_hosts: the names in the option "https" of the file's programs, each with its program. */
struct listing {
	struct listed **v;
	uint32_t n;
	struct fields program_hosts;
};

static struct listed *list_site(struct listing *all, const struct doc *t)
{
	struct listed *l = scratch_alloc(sizeof(*l));

	l->t = t;
	*SCRATCH_PUSH(all) = l;
	return l;
}

static int read_site(const struct plan *p, struct listed *l)
{
	struct site_edit *e = &l->e;
	int status = doc_need_map(l->t) ?: site_take_prefix(l->t->key, e->site.name);

	status = status ?: doc_options(l->t, site_words, e) ?: take_certificates(p, e, l->t);
	if (status == EXIT_OK && doc_find(l->t, "allow") && !e->site.allow.len)
		return fail(EXIT_SYNTAX,
			    "allow: the list is empty; to allow all clients, remove the key");
	return status;
}

/* The section "programs" is planned later, and reports its own errors. */
static void read_program_hosts(const struct plan *p, struct listing *all)
{
	const struct doc *programs = doc_find(p->file, "programs");

	failure_options.quiet = true;
	for (uint32_t i = 0; programs && i < programs->n; i++) {
		const struct doc *https = doc_find(&programs->v[i], "https");
		char *rest = NULL, *host;

		if (!https || doc_joined(https, &rest))
			continue;
		while (rest) {
			host = scratch_alloc(SITE_NAME_SIZE);
			if (!site_take_name(strsep(&rest, ","), host))
				fields_add(&all->program_hosts, host, programs->v[i].key ?: "?");
		}
	}
	failure_options.quiet = false;
}

/* Will the host name of @path have a site after the file is applied? */
static bool has_host(const struct plan *p, const struct listing *all, const struct site *path)
{
	char host[SITE_NAME_SIZE];
	struct site old;

	site_host(path, host);
	for (uint32_t i = 0; i < all->n; i++) {
		if (!strcmp(all->v[i]->e.site.name, host))
			return true;
	}
	for (uint32_t i = 0; i < all->program_hosts.n; i++) {
		if (!strcmp(all->program_hosts.v[i].key, host))
			return true;
	}
	return site_find(p->state, host, &old) && (old.claimed || !p->prune);
}

/* A path with "vip" describes the site of its host name too, if nothing else does. */
static int imply_hosts(const struct plan *p, struct listing *all)
{
	for (uint32_t i = 0; i < all->n; i++) {
		const struct listed *l = all->v[i];

		if (*site_path(&l->e.site) && l->e.site.vips_n && !has_host(p, all, &l->e.site))
			list_site(all, l->t)->e = site_host_of(&l->e);
	}
	for (uint32_t i = 0; i < all->n; i++) {
		const struct site *s = &all->v[i]->e.site;
		struct site old;

		/* An export lists a path whose program has been deleted. */
		if (!*site_path(s) || has_host(p, all, s) ||
		    (site_find(p->state, s->name, &old) && !old.vips_n))
			continue;
		doc_blame(all->v[i]->t);
		return fail(EXIT_SYNTAX, "site %s needs \"vip\", or a site for its host name",
			    s->name);
	}
	return EXIT_OK;
}

static int plan_site(struct plan *p, struct listed *l)
{
	const struct site_edit *e = &l->e;
	const char *name = e->site.name;
	struct bytes value = { NULL, 0 };
	bool reloads = false;
	int status;
	struct step *s;

	doc_blame(l->t);
	status = plan_name(p, SITE_KIND, name) ?: site_value(&e->site, &value);
	if (status != EXIT_OK)
		return status;
	if (!*site_path(&e->site) && (e->chains.len || !e->site.certificates))
		reloads = plan_store(p, SITE_SECRET_KIND, name, e->chains.len ? &e->chains : NULL)
				  ->changes;
	if (reloads && site_check_certificates(e))
		return EXIT_REFUSED;
	s = plan_store(p, SITE_KIND, name, &value);
	l->changed = s->changes;
	s->changes |= reloads;
	return l->changed ? check_host_name(p, name) ?: check_program(p, e) : EXIT_OK;
}

/* The proxies load all sites of an address together, so it is enough to wait for one. */
static void await_sites(struct plan *p, const struct sites *all)
{
	char vip[XOS_ADDR_STR_MAX];

	for (struct step *s = p->v; s < p->v + p->n; s++) {
		const struct site *site =
			strcmp(s->kind, SITE_KIND) || !s->after ? NULL : sites_find(all, s->name);

		if (!site || !site->vips_n ||
		    !name_set_add(&p->named, scratch_printf("await %d %s", s->changes,
							    xos_addr_format(site->vips, vip))))
			continue;
		s->site = site->name;
		s->vip = site->vips;
	}
}

/* A redirect may lead to a program that the file has yet to create. */
static int check_redirects(const struct desired_state *state, const struct desired_state *planned,
			   const struct fields *program_hosts)
{
	struct changes added = { .n = 0 };
	struct name_set seen = { 0 };

	for (uint32_t i = 0; i < program_hosts->n; i++) {
		const struct field *f = &program_hosts->v[i];
		struct buf b = scratch_buf(WIRE_VIP_SITE_SIZE_MAX);

		if (name_set_add(&seen, f->key) &&
		    !site_encode(&(struct site){ .program = bytes_str(f->value) }, &b))
			*SCRATCH_PUSH(&added) = (struct desired_change){ SITE_KIND, f->key,
									 .value = buf_bytes(&b) };
	}
	return changes_preview(planned, added, &planned) ?:
		       sites_check_redirects(state, scratch_adopt(sites_read(planned)));
}

static int check_site(const struct desired_state *planned, const struct sites *all,
		      const struct listed *l)
{
	const struct site *s = sites_find(all, l->e.site.name);
	char name[SITE_NAME_SIZE];
	const struct site *host = *site_path(s) ? sites_find(all, site_host(s, name)) : NULL;
	int status;

	doc_blame(l->t);
	status = host ? site_check_host(planned, &l->e, host) : EXIT_OK;
	return status || !l->changed ? status : site_check(planned, all, s, l->e.force);
}

/* A vip that the file changes must suit its sites. One that it prunes loses only its ports and options. */
static int check_vips(struct plan *p, const struct desired_state *planned, const struct sites *all)
{
	static struct bytes bare;
	int status = EXIT_OK;
	struct xos_addr addr;
	struct grid_vip v;

	bare = site_bare_vip();
	for (struct step *s = p->v; s < p->v + p->n && status == EXIT_OK; s++) {
		if (!s->changes || strcmp(s->kind, VIP_KIND) || xos_addr_parse(s->name, 0, &addr) ||
		    addr.port)
			continue;
		if (grid_vip_find(planned, &addr, &v)) {
			status = sites_check_vip(all, &v);
		} else if (sites_at(all, &addr)) {
			s->after = &bare;
			s->changes = change_differs(VIP_KIND, s->before, s->after);
		}
	}
	return status;
}

static int plan_sites(struct plan *p, const struct doc *t)
{
	struct listing listed = { .n = 0 };
	const struct desired_state *planned = NULL;
	const struct sites *all;
	struct changes changes;
	int status = EXIT_OK;

	read_program_hosts(p, &listed);
	doc_for_each(site, t)
		status = status ?: read_site(p, list_site(&listed, site));
	status = status ?: imply_hosts(p, &listed);
	for (uint32_t i = 0; i < listed.n && status == EXIT_OK; i++)
		status = plan_site(p, listed.v[i]);
	desired_for_each(e, p->state, SITE_KIND) {
		if (!plan_prunes(p, SITE_KIND, e->name))
			continue;
		plan_store(p, SITE_KIND, e->name, NULL);
		plan_store(p, SITE_SECRET_KIND, e->name, NULL);
	}
	status = status ?: changes_preview(p->state, plan_changes(p, SITE_KIND), &planned);
	if (status != EXIT_OK)
		return status;
	all = scratch_adopt(sites_read(planned));
	doc_blame(t);
	status = check_redirects(p->state, planned, &listed.program_hosts);
	status = status									?:
			 changes_preview(p->state, plan_changes(p, VIP_KIND), &planned) ?:
			 check_vips(p, planned, all);
	changes = plan_changes(p, NULL);
	status = status ?: sites_check_level(changes.v, changes.n);
	status = status									?:
			 changes_preview(p->state, plan_changes(p, VIP_KIND), &planned) ?:
			 changes_preview(planned, plan_changes(p, SITE_SECRET_KIND), &planned);
	for (uint32_t i = 0; i < listed.n && status == EXIT_OK; i++)
		status = check_site(planned, all, listed.v[i]);
	await_sites(p, all);
	return status;
}

static void export_sites(const struct desired_state *s, struct doc *out)
{
	desired_for_each(e, s, SITE_KIND) {
		struct fields f = { .n = 0 };

		describe_site(e->value, &f);
		doc_add_fields(doc_add(out, e->name), &f);
	}
}

const struct section section_sites = { "sites", plan_sites, export_sites };
