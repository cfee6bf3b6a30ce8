// SPDX-License-Identifier: GPL-2.0-or-later
/* The section "sites". Those of a program's option "https" are not listed here. */
#include "plan.h"

#include <stdio.h>

#include <grid/desired/vnode_spec.h>

#include "desired.h"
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
		e->site.certificates = true;
		if (desired_find(p->state, SITE_SECRET_KIND, e->site.name))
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

static int plan_site(struct plan *p, const struct doc *t, struct site_edit *e, bool *changed)
{
	const char *name = e->site.name;
	struct bytes value = { NULL, 0 };
	int status = doc_need_map(t) ?: site_take_name(t->key, e->site.name);
	bool reloads = false;
	struct step *s;

	status = status ?: plan_name(p, SITE_KIND, name);
	status = status ?: doc_options(t, site_words, e) ?: take_certificates(p, e, t);
	status = status ?: site_value(&e->site, &value);
	if (status != EXIT_OK)
		return status;
	if (e->chains.len || !e->site.certificates)
		reloads = plan_store(p, SITE_SECRET_KIND, name, e->chains.len ? &e->chains : NULL)
				  ->changes;
	if (reloads && site_check_certificates(e))
		return EXIT_REFUSED;
	s = plan_store(p, SITE_KIND, name, &value);
	*changed = s->changes;
	s->changes |= reloads;
	/* The proxies load all sites of an address together, so it is enough to wait for one. */
	if (name_set_add(&p->named,
			 scratch_printf("await %d %s", s->changes,
					xos_addr_format(e->site.vips,
							scratch_alloc(XOS_ADDR_STR_MAX))))) {
		s->site = name;
		s->vip = e->site.vips;
	}
	return *changed ? check_host_name(p, name) ?: check_program(p, e) : EXIT_OK;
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
	struct site_edit *edits = scratch_alloc(t->n * sizeof(*edits));
	bool *changed = scratch_alloc(t->n);
	const struct desired_state *planned = NULL;
	const struct sites *all;
	int status = EXIT_OK;

	for (uint32_t i = 0; i < t->n && status == EXIT_OK; i++)
		status = plan_site(p, &t->v[i], &edits[i], &changed[i]);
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
	status = changes_preview(p->state, plan_changes(p, VIP_KIND), &planned) ?:
			 check_vips(p, planned, all);
	status = status ?: changes_preview(p->state, plan_changes(p, VIP_KIND), &planned);
	for (uint32_t i = 0; i < t->n && status == EXIT_OK; i++) {
		doc_blame(&t->v[i]);
		if (changed[i])
			status = site_check(planned, all, &edits[i].site, edits[i].force);
	}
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
