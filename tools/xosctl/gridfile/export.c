// SPDX-License-Identifier: GPL-2.0-or-later
/* export and history. An earlier version is the present one with the later records undone. */
#include <inttypes.h>
#include <limits.h>
#include <time.h>

#include <grid/desired/history.h>

#include "agent.h"
#include "cmd/acl.h"
#include "cmd/cmd.h"
#include "config/replicas.h"
#include "desired.h"
#include "failure.h"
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
	if (name_set_add(&o->named, scratch_printf("%s %s", kind, name)))
		*SCRATCH_PUSH(&o->changes) = (struct desired_change){
			.kind = kind, .name = name, .value = value, .remove = !exists
		};
}

static int put_earlier(struct overlay *o, const struct desired_state *s, uint64_t version)
{
	uint64_t oldest = s->version;
	struct wire_history_record r;
	struct wire_history_change c;

	desired_for_each(e, s, HISTORY_KIND) {
		if (!history_decode(e, &r))
			continue;
		oldest = e->version <= oldest ? e->version - 1 : oldest;
		for (size_t pos = 0;
		     e->version > version && wire_history_change_list_next(&r.changes, &pos, &c);)
			put(o, scratch_text(c.kind), scratch_text(c.name), c.before, c.has_before);
	}
	if (version >= oldest && version <= s->version)
		return EXIT_OK;
	return fail(EXIT_REFUSED,
		    "the history has the versions %" PRIu64 " to %" PRIu64
		    "; see \"xosctl history\"",
		    oldest, s->version);
}

/* Leaving a virtual node out is safe, because "prune" never removes one. */
static void put_recorded(struct overlay *o, const struct desired_state *s, const char *name)
{
	const char *kind = history_latest(s, PROGRAM_KIND, name).has_after ? PROGRAM_KIND :
									     SERVICE_KIND;
	struct bytes value = history_latest(s, kind, name).after;

	if (value.len)
		put(o, kind, name, value, true);
	else
		o->partial = true;
	fprintf(stderr,
		"Warning: %s does not report its definition, so it is %s; see \"xosctl vnode show %s\".\n",
		name, value.len ? "taken from the history" : "left out", name);
}

static int put_external(struct overlay *o, const struct desired_state *s)
{
	struct replicas_state replicas = { 0 };
	const struct acl_rules *rules;
	int status = replicas_read(&replicas) ?: acl_rules_get(&rules);
	struct client *vnoded;
	struct deployed d;

	if (status == EXIT_OK && desired_next(s, VNODE_KIND, NULL))
		status = agent_open(AGENT_VNODED, &vnoded);
	if (status != EXIT_OK)
		return status;
	put(o, REPLICAS_KIND, REPLICAS_SETTING, replicas_text(replicas.target ?: replicas.count),
	    true);
	for (const struct acl_rule *r = rules->v; r < rules->v + rules->n; r++) {
		if (r == rules->v || !bytes_eq(r->who, r[-1].who))
			put(o, RULES_KIND, scratch_text(r->who), acl_lines_of(rules, r->who), true);
	}
	failure_options.quiet = true;
	desired_for_each(e, s, VNODE_KIND) {
		if (deployed_read(s, e->name, &d))
			put_recorded(o, s, e->name);
		else if (d.kind)
			put(o, d.kind, e->name, d.value, true);
	}
	failure_options.quiet = false;
	return EXIT_OK;
}

static int export_file(struct args *args)
{
	bool earlier = args_match(args, "version");
	struct doc root = { .type = DOC_MAP };
	struct overlay o = { .changes.n = 0 };
	const struct desired_state *state;
	unsigned long version = 0;
	int status = earlier ? args_uint(args, "version", LONG_MAX, &version) : EXIT_OK;

	status = status ?: args_end(args) ?: revoke_read_latest(&state);
	if (status == EXIT_OK && earlier)
		status = put_earlier(&o, state, version);
	status = status ?: put_external(&o, state) ?: changes_preview(state, o.changes, &state);
	if (status != EXIT_OK)
		return status;
	for (const struct section *const *s = sections; *s; s++) {
		struct doc t = { .type = DOC_MAP, .key = (*s)->name };

		(*s)->export(state, &t);
		if (t.n)
			*SCRATCH_PUSH(&root) = t;
	}
	if (earlier)
		print_text(
			"# Version %lu. Apply it with \"prune\" to also remove what was added later.\n",
			version);
	doc_print(&root);
	if (o.partial)
		return fail(EXIT_REFUSED,
			    "the export lacks the virtual nodes that are named above");
	return EXIT_OK;
}

static void print_record(uint64_t version, const struct wire_history_record *r)
{
	const time_t when = (time_t)r->time;
	struct wire_history_change c;
	char date[64] = "";
	struct tm tm;

	if (localtime_r(&when, &tm))
		strftime(date, sizeof(date), "%F %T %Z", &tm);
	print_open_object(NULL);
	print_uint(PRINT_ANY, "version", "version %s", version);
	print_uint(PRINT_JSON, "time", NULL, r->time);
	print_text("  %s  %s", date, r->person.len ? "" : "an agent");
	print_bytes(PRINT_ANY, "person", "%s", r->person);
	print_bytes(PRINT_ANY, "machine", " on %s", r->machine);
	print_bytes(PRINT_ANY, "command", r->command.len ? ": %s\n" : "%s\n", r->command);
	print_open_array("changes");
	for (size_t pos = 0; wire_history_change_list_next(&r->changes, &pos, &c);)
		change_print(scratch_text(c.kind), scratch_text(c.name),
			     c.has_before ? &c.before : NULL, c.has_after ? &c.after : NULL);
	print_close_array();
	print_close_object();
}

/* The history is most wanted during an outage, so this machine's copy will do. */
static int history(struct args *args)
{
	unsigned long last = HISTORY_RECORDS_MAX, left = 0;
	int status = args_match(args, "last") ? args_uint(args, "last", UINT32_MAX, &last) :
						EXIT_OK;
	struct wire_history_record r;
	struct desired_state *state;

	status = status ?: args_end(args) ?: agent_need_admin() ?: desired_read(&state);
	if (status != EXIT_OK)
		return status;
	scratch_adopt(state);
	desired_for_each(e, state, HISTORY_KIND)
		left += history_decode(e, &r);
	if (!left)
		print_text("No changes are recorded.\n");
	print_open_array(NULL);
	desired_for_each(e, state, HISTORY_KIND) {
		if (!history_decode(e, &r) || left-- > last)
			continue;
		print_record(e->version, &r);
		print_text("%s", left ? "\n" : "");
	}
	print_close_array();
	return EXIT_OK;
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

static const struct command history_commands[] = {
	{ "", "[ last N ]", "list the changes of the grid's configuration, the oldest first",
	  history },
	{ 0 },
};

const struct object object_history = {
	.name = "history",
	.help = "who changed what, and when",
	.commands = history_commands,
	.direct = true,
	.exact = true,
};
