// SPDX-License-Identifier: GPL-2.0-or-later
/* An earlier version is the present one with the later records undone. */
#include <inttypes.h>
#include <limits.h>

#include "agent.h"
#include "cmd/acl.h"
#include "cmd/cmd.h"
#include "config/replicas.h"
#include "desired.h"
#include "failure.h"
#include "history.h"
#include "identity/revoke.h"
#include "vnodes.h"

/* Changes to the present state. Of several for one entry, the first counts. @partial: an entry is missing. */
struct overlay {
	struct changes changes;
	struct name_set named;
	bool partial;
};

static void put(struct overlay *o, const char *kind, const char *name, struct bytes value,
		bool exists)
{
	struct fields f = { .n = 0 };

	/* The history has definitions in two forms. */
	if (!strcmp(kind, DESIRED_PROGRAM) || !strcmp(kind, DESIRED_SERVICE)) {
		describe_definition(value, &f);
		kind = history_label(kind);
		value = fields_encode(&f);
	}
	if (name_set_add(&o->named, scratch_printf("%s %s", kind, name)))
		*SCRATCH_PUSH(&o->changes) = (struct desired_change){
			.kind = kind, .name = name, .value = value, .remove = !exists
		};
}

/* An agent adds the entry of a virtual node that exists already, as after an upgrade. */
static void put_before(struct overlay *o, const struct wire_history_record *r,
		       const struct wire_history_change *c)
{
	const char *kind = scratch_text(c->kind);
	bool adopted = !r->person.len && !c->has_before &&
		       desired_kind_find(kind)->class == KIND_DEFINITION;

	put(o, kind, scratch_text(c->name), adopted ? c->after : c->before,
	    adopted || c->has_before);
}

static int put_earlier(struct overlay *o, const struct desired_state *s, uint64_t version)
{
	struct wire_history_change c;
	struct history h;
	/* The message about an unknown version names the oldest one. */
	int status = history_read(s, version <= s->version ? version : 0, UINT32_MAX, &h);
	uint64_t oldest = h.n ? h.v[h.n - 1].version - 1 : s->version;

	if (status != EXIT_OK)
		return status;
	for (uint32_t i = h.n; i--;) {
		for (size_t pos = 0;
		     h.v[i].version > version &&
		     wire_history_change_list_next(&h.v[i].record.changes, &pos, &c);)
			put_before(o, &h.v[i].record, &c);
	}
	if (version >= oldest && version <= s->version)
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "the history has the versions %" PRIu64 " to %" PRIu64
		    "; see \"xosctl history\"",
		    oldest, s->version);
}

/* Leaving a virtual node out is safe, because "prune" never removes one. */
static void put_definitions(struct overlay *o, const struct desired_state *s)
{
	struct deployed d;

	desired_for_each(e, s, DESIRED_PROGRAM)
		put(o, e->kind, e->name, e->value, true);
	desired_for_each(e, s, DESIRED_SERVICE)
		put(o, e->kind, e->name, e->value, true);
	failure_options.quiet = true;
	desired_for_each(e, s, VNODE_KIND) {
		if (definition_find(s, e->name))
			continue;
		if (deployed_read(s, e->name, &d)) {
			fprintf(stderr,
				"Warning: %s does not report its definition, so it is left out; see \"xosctl vnode show %s\".\n",
				e->name, e->name);
			o->partial = true;
		} else if (d.kind) {
			put(o, d.kind, e->name, d.value, true);
		}
	}
	failure_options.quiet = false;
}

static int put_present(struct overlay *o, const struct desired_state *s)
{
	struct replicas_state replicas = { 0 };
	const struct acl_rules *rules;
	int status = replicas_read(&replicas) ?: acl_rules_get(&rules);

	if (status != EXIT_OK)
		return status;
	if (!desired_find(s, DESIRED_REPLICAS, REPLICAS_SETTING))
		put(o, DESIRED_REPLICAS, REPLICAS_SETTING,
		    replicas_text(replicas.target ?: replicas.count), true);
	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		if (r == rules->v || !bytes_eq(r->who, r[-1].who))
			put(o, RULES_KIND, scratch_text(r->who), acl_lines_of(rules, r->who), true);
	}
	put_definitions(o, s);
	return EXIT_OK;
}

int export_print(bool earlier, uint64_t version)
{
	struct doc root = { .type = DOC_MAP };
	struct overlay o = { .changes.n = 0 };
	const struct desired_state *state;
	int status = revoke_read_latest(&state);

	if (status == EXIT_OK && earlier)
		status = put_earlier(&o, state, version);
	status = status ?: put_present(&o, state) ?: changes_preview(state, o.changes, &state);
	if (status != EXIT_OK)
		return status;
	for (const struct section *const *s = sections; *s; s++) {
		struct doc t = { .type = DOC_MAP, .key = (*s)->name };

		(*s)->export(state, &t);
		/* "prune" withdraws grants only if the file has their section. */
		if (t.n || *s == &section_acl)
			*SCRATCH_PUSH(&root) = t;
	}
	if (earlier)
		print_text("# Version %" PRIu64
			   ". Apply it with \"prune\" to also remove what was added later.\n",
			   version);
	doc_print(&root);
	if (o.partial)
		return fail(EXIT_REFUSED,
			    "the export lacks the virtual nodes that are named above");
	return EXIT_OK;
}

static int export_file(struct args *args)
{
	bool earlier = args_match(args, "version");
	unsigned long version = 0;
	int status = earlier ? args_uint(args, "version", LONG_MAX, &version) : EXIT_OK;

	return status ?: args_end(args) ?: export_print(earlier, version);
}

static const struct command export_commands[] = {
	{ "", "[ version N ]",
	  "print the grid as a file for apply; an earlier version is the rollback", export_file },
	{ 0 },
};

const struct object object_export = {
	.name = "export",
	.help = "print the grid's configuration as a file",
	.commands = export_commands,
	.direct = true,
	.exact = true,
};
