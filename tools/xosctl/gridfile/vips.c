// SPDX-License-Identifier: GPL-2.0-or-later
/* The section "vips". Weights and drains of members are not in the file, and stay as they are. */
#include "plan.h"

#include <stdlib.h>

#include "desired.h"
#include "large.h"
#include "vip/edit.h"
#include "vip/site.h"

static int port_order(const void *a, const void *b)
{
	return ((const struct wire_vip_port *)a)->port - ((const struct wire_vip_port *)b)->port;
}

static void describe_port(const struct wire_vip_port *p, struct fields *out)
{
	const char *path = scratch_printf("port" FIELD_NEST "%u", p->port);

	if (p->has_server)
		fields_add(out, scratch_printf("%s" FIELD_NEST "server", path),
			   xos_addr_format(&p->server, scratch_alloc(XOS_ADDR_STR_MAX)));
	else if (p->sites)
		fields_add(out, scratch_printf("%s" FIELD_NEST "server", path), "sites");
	else
		fields_add(out, scratch_printf("%s" FIELD_EMPTY, path), "direct");
	if (p->tls)
		fields_add(out, scratch_printf("%s" FIELD_NEST "certificate", path),
			   CERTIFICATE_STORED);
	if (port_is_plain_443(p))
		fields_add(out, scratch_printf("%s" FIELD_NEST "plain-http", path), "yes");
	for (char *rest = scratch_text(p->options); rest && *rest;)
		fields_add(out, scratch_printf("%s" FIELD_NEST "option" FIELD_LIST, path),
			   strsep(&rest, "\n"));
}

/* Return: the spec, until the next call. */
static const struct vip_spec *describe_options(struct bytes value, struct fields *out)
{
	struct edit *e = LARGE_STATIC(sizeof(*e));
	struct vip_spec *s = &e->vip.spec;

	if (vip_spec_decode(value, s))
		*s = (struct vip_spec){ .ports_n = 0 };
	if (s->owner.len)
		s->machines.len = 0;
	qsort(s->ports, s->ports_n, sizeof(*s->ports), port_order);
	for (uint32_t i = 0; i < s->ports_n; i++)
		describe_port(&s->ports[i], out);
	words_show(vip_words, e, out);
	return s;
}

void describe_vip(struct bytes value, struct fields *out)
{
	const struct vip_spec *s = describe_options(value, out);

	for (const struct wire_vip_override *o = s->overrides; o < s->overrides + s->overrides_n;
	     o++)
		fields_add(out, scratch_printf("member %s", scratch_text(o->name)),
			   scratch_printf("weight %u%s", o->weight, o->drain ? ", drained" : ""));
}

static int keep_certificates(struct edit *e)
{
	for (uint32_t i = 0; i < e->old.spec.ports_n; i++)
		e->port->tls |= e->old.spec.ports[i].port == e->port->port &&
				e->old.spec.ports[i].tls;
	if (e->port->tls)
		return EXIT_OK;
	return fail(EXIT_REFUSED, "certificate: the grid has none for port %u; name its file",
		    e->port->port);
}

int doc_certificates(const struct doc *t, struct args *chains, struct args *keys)
{
	const struct doc *chain = doc_find(t, "certificate"), *key = doc_find(t, "key");

	if ((key && doc_texts(key, keys)) || (chain && doc_texts(chain, chains)))
		return EXIT_SYNTAX;
	if (key && keys->argc != chains->argc)
		return fail(EXIT_SYNTAX, "key: one file for each certificate is expected");
	return EXIT_OK;
}

static int take_certificates(struct edit *e, const struct doc *t)
{
	struct args chains = { 0 }, keys = { 0 };
	int status = doc_certificates(t, &chains, &keys);

	if (status != EXIT_OK)
		return status;
	if (chains.argc == 1 && !strcmp(*chains.argv, CERTIFICATE_STORED))
		return keep_certificates(e);
	for (int i = 0; i < chains.argc && status == EXIT_OK; i++)
		status = edit_certificate(e, doc_path(t, chains.argv[i]),
					  keys.argc ? doc_path(t, keys.argv[i]) : NULL);
	return status;
}

static int take_port(struct plan *p, struct edit *e, const char *text)
{
	char *word = scratch_text(bytes_str(text));
	unsigned long port;

	if (args_uint(&(struct args){ 1, &word }, "port", UINT16_MAX, &port))
		return EXIT_SYNTAX;
	return plan_name(p, "port", scratch_printf("%lu of %s", port, e->vip.name)) ?:
		       edit_port(e, port);
}

static int take_ports(struct plan *p, struct edit *e, const struct doc *t)
{
	struct args numbers = { 0 };
	int status = t->type == DOC_MAP ? EXIT_OK : doc_texts(t, &numbers);

	while (status == EXIT_OK && numbers.argc)
		status = take_port(p, e, args_next(&numbers));
	for (uint32_t i = 0; t->type == DOC_MAP && i < t->n && status == EXIT_OK; i++) {
		const struct doc *port = &t->v[i];

		doc_blame(port);
		status = take_port(p, e, port->key) ?: doc_options(port, vip_port_words, e);
		status = status ?: take_certificates(e, port);
	}
	return status;
}

static int take_spec(struct plan *p, struct edit *e, const struct doc *t)
{
	const struct doc *ports = doc_find(t, "port"), *force = doc_find(t, "force");
	const struct vip_spec *was = &e->old.spec;
	struct vip_spec *is = &e->vip.spec;
	int status = ports ? take_ports(p, e, ports) : EXIT_OK;

	doc_for_each(child, t) {
		if (status != EXIT_OK || is->ports_n == 1 ||
		    !words_find(vip_port_words, child->key))
			continue;
		doc_blame(child);
		return fail(EXIT_SYNTAX, "%s belongs to one port; write 'port: {80: {%s: ...}}'",
			    child->key, child->key);
	}
	status = status ?: doc_options(t, vip_words, e) ?: take_certificates(e, t);
	if (status == EXIT_OK && force)
		status = doc_flag(force, &e->force);
	doc_blame(t);
	/* Sites bring their own ports, so other options are enough. */
	if (status != EXIT_OK || (!is->ports_n && t->n == (uint32_t)(!!ports + !!force)))
		return status ?: fail(EXIT_SYNTAX, "vip %s: 'port' is missing", e->vip.name);
	is->overrides_n = was->overrides_n;
	memcpy(is->overrides, was->overrides, sizeof(is->overrides));
	if (!was->owner.len)
		return EXIT_OK;
	is->owner = was->owner;
	is->machines = was->machines;
	if ((is->ports_n == 1 || is->ports_n == was->ports_n) && !is->ports->has_server)
		return EXIT_OK;
	return fail(EXIT_REFUSED, "vip %s belongs to the program %s; remove it there first",
		    e->vip.name, scratch_text(was->owner));
}

int vip_await_serving(const struct step *s)
{
	const struct desired_state *state;
	struct grid_vip v;
	int status;

	if (s->site)
		return site_await(s->site, s->vip, s->changes);
	status = grid_vip_await(s->vip, UINT64_MAX) ?: desired_read_latest(&state);
	if (status != EXIT_OK)
		return status;
	grid_vip_select(state, s->vip, &v);
	for (uint32_t i = 0; i < v.placement.n; i++) {
		if (v.placement.members[i].state == WIRE_VIP_STATE_SERVING)
			return EXIT_OK;
	}
	return fail(EXIT_TIMEOUT,
		    "the vip is stored, but no member serves it; see \"xosctl vip show\"");
}

static int add_steps(struct plan *p, struct edit *e)
{
	struct desired_change changes[EDIT_CHANGES_MAX];
	uint32_t n = 0, first = p->n;
	int status = edit_changes(e, p->state, changes, &n);

	if (status != EXIT_OK)
		return status;
	/* handoffd removes the placement of a deleted vip. */
	for (const struct desired_change *c = changes; c < changes + n; c++) {
		if (strcmp(c->kind, VIP_PLACEMENT_KIND) != 0)
			plan_store(p, c->kind, c->name, c->remove ? NULL : &c->value);
	}
	p->v[first].changes |= changes->touch;
	p->v[first].vip = changes->remove ? NULL : &e->vip.addr;
	return EXIT_OK;
}

/* Only a vip that changes is checked against the machines, some of which may be down. */
static int check_vip(struct plan *p, struct edit *e)
{
	const struct desired_entry *old = desired_find(p->state, VIP_KIND, e->vip.name);
	const struct desired_state *planned;
	struct desired_change c;
	int status = grid_vip_change(&e->vip, e->encoded, &c);

	if (status != EXIT_OK || (old && !change_differs(VIP_KIND, &old->value, &c.value)))
		return status;
	status = changes_preview(p->state, plan_changes(p, VIP_KIND), &planned);
	return status				      ?:
		       vip_validate(&e->vip, planned) ?:
							vip_preflight(&e->vip, &e->old, e->force);
}

static struct edit *edit_new(const struct plan *p, const struct xos_addr *addr, enum edit_kind kind)
{
	struct edit *e = scratch_alloc(sizeof(*e));

	e->kind = kind;
	grid_vip_select(p->state, addr, &e->old);
	grid_vip_find_exact(NULL, &e->old.addr, &e->vip);
	return e;
}

static int plan_vip(struct plan *p, const struct doc *t)
{
	char *name = scratch_text(bytes_str(t->key));
	struct xos_addr addr;
	int status = doc_need_map(t) ?:
			     args_address(&(struct args){ 1, &name }, "vip", 0, false, &addr);
	struct edit *e;

	if (status != EXIT_OK)
		return status;
	e = edit_new(p, &addr, EDIT_ADD);
	status = plan_name(p, VIP_KIND, e->vip.name);
	if (status == EXIT_OK && addr.port)
		status = take_port(p, e, scratch_printf("%u", addr.port));
	return status			   ?:
		       take_spec(p, e, t)  ?:
		       edit_check_plain(e) ?:
		       check_vip(p, e)	   ?:
					     add_steps(p, e);
}

static int plan_vips(struct plan *p, const struct doc *t)
{
	int status = EXIT_OK;
	struct xos_addr addr;

	doc_for_each(child, t)
		status = status ?: plan_vip(p, child);
	desired_for_each(entry, p->state, VIP_KIND) {
		if (status == EXIT_OK && plan_prunes(p, VIP_KIND, entry->name) &&
		    !xos_addr_parse(entry->name, 0, &addr)) {
			struct edit *e = edit_new(p, &addr, EDIT_DEL);
			struct fields options = { .n = 0 };

			/* One without options exists only for its sites. */
			if (!describe_options(entry->value, &options)->owner.len && options.n)
				status = add_steps(p, e);
		}
	}
	return status;
}

/* The vip of a program is listed only if it has more options than its port, or to confirm port 443. */
static void export_vips(const struct desired_state *s, struct doc *out)
{
	desired_for_each(e, s, VIP_KIND) {
		struct fields f = { .n = 0 };
		const struct vip_spec *spec = describe_options(e->value, &f);
		bool implied = spec->owner.len && spec->ports->port != SITE_HTTPS_PORT;
		struct xos_addr addr;

		if (implied ? f.n <= 1 : !f.n)
			continue;
		/* A name with a port takes the place of the first field. */
		if (!xos_addr_parse(e->name, 0, &addr) && addr.port)
			f = (struct fields){ .v = f.v + 1, .n = f.n - 1 };
		doc_add_fields(doc_add(out, e->name), &f);
	}
}

const struct section section_vips = { "vips", plan_vips, export_vips };
