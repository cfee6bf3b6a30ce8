// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore a backup into a grid. All checks come before the first write. */
#include "cmd/cmd.h"

#include <inttypes.h>

#include "backup/restore.h"
#include "stream.h"

static void check(struct restore *r)
{
	const struct backup_header *h = &r->index.header;

	backup_check(&r->index, &r->want, r->system, &r->report);
	if (r->status)
		return;
	if (r->report.incomplete && !r->partial && !h->partial) {
		r->status =
			fail(EXIT_REFUSED,
			     "%s: the backup has %" PRIu64 " incomplete objects%s; nothing was "
			     "restored. Add 'partial' to restore everything that it does contain",
			     r->index.name, r->report.incomplete,
			     h->version == 1 && !range_is_all(&h->range) ?
				     " (a prefix backup of format 1 has no elements)" :
				     "");
		return;
	}
	if (!r->index.moment)
		backup_notice("the keys of this backup are not all of one moment");
	restore_keys_check(r);
	restore_settings_check(r);
}

/* Permissions come first, so that no client can read restored data that they protect. */
static void apply(struct restore *r)
{
	if (r->system)
		restore_settings(r);
	restore_keys(r);
	if (r->system)
		restore_topics(r);
	if (r->status && r->grid.changed)
		backup_notice("the restore is incomplete; run it again with 'replace'");
}

static void restore_file(struct restore *r, bool keys_only)
{
	const struct backup_header *h = &r->index.header;
	char text[RANGE_TEXT_MAX];
	FILE *f;

	r->status = stream_open_input(r->index.name, &f);
	if (r->status)
		return;
	index_open(&r->index, f);
	r->system = h->system && !keys_only && range_is_all(&r->want);
	if (range_intersect(&r->want, &h->range)) {
		check(r);
		apply(r);
	} else if (!r->status) {
		r->status = fail(EXIT_REFUSED, "nothing to restore: the backup is of %s",
				 range_text(&h->range, text));
	}
	index_close(&r->index);
	fclose(f);
}

static int restore(struct args *args)
{
	static struct restore r;
	bool keys_only = false;

	r = (struct restore){ .index = { .name = args_next(args), .status = &r.status },
			      .grid.status = &r.status };
	if (!r.index.name)
		return fail(EXIT_SYNTAX, "a file is expected");
	while (args->argc && r.status == EXIT_OK) {
		if (args_match(args, "replace"))
			r.replace = true;
		else if (args_match(args, "partial"))
			r.partial = true;
		else if (args_match(args, "keys-only"))
			keys_only = true;
		else if (!backup_take_prefix(args, &r.want, &r.status))
			r.status = args_end(args);
	}
	if (r.status == EXIT_OK)
		restore_file(&r, keys_only);
	if (r.status != EXIT_OK)
		return r.status;
	print_open_object(NULL);
	print_uint(PRINT_ANY, "written", "%s keys written", r.written);
	print_uint(PRINT_ANY, "removed", ", %s removed", r.removed);
	print_close_object();
	print_nl();
	if (r.topics_skipped)
		return fail(EXIT_REFUSED,
			    "%" PRIu64 " topics already have messages and were not restored; "
			    "'replace' overwrites them",
			    r.topics_skipped);
	return EXIT_OK;
}

static const struct command commands[] = {
	{ "", "FILE [ prefix KEY ] [ replace ] [ keys-only ] [ partial ]",
	  "restore keys, permissions, namespaces and topics; 'replace' overwrites existing data "
	  "and removes what the backup lacks; 'partial' accepts incomplete objects",
	  restore },
	{ 0 },
};

const struct object object_restore = {
	.name = "restore",
	.help = "restore a backup",
	.commands = commands,
	.direct = true,
};
