// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore a backup into a grid. All checks come before the first write. */
#include "cmd/cmd.h"

#include <inttypes.h>

#include "backup/age.h"
#include "backup/restore.h"
#include "backup/scheduled.h"
#include "confirm.h"
#include "scratch.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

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
			     h->omits ? scratch_printf(" (%s)", h->omits) : "");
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
	restore_changes_end(r);
	if (r->status && r->grid.changed)
		backup_notice("the restore is incomplete; run it again with 'replace'");
}

/* On a terminal, "replace" shows its changes and asks before it makes them. */
static void preview(struct restore *r)
{
	if (r->status || !r->replace || r->grid.dry_run || !confirm_asks())
		return;
	r->grid.dry_run = true;
	apply(r);
	r->status = r->status ?:
				confirm("The restore removes %" PRIu64 " keys, changes %" PRIu64
					" and adds %" PRIu64 ".",
					r->changes.keys[KEY_REMOVE], r->changes.keys[KEY_CHANGE],
					r->changes.keys[KEY_ADD]);
	r->grid.dry_run = false;
	r->naming = NAMING_OFF;
	r->written = r->removed = 0;
	r->changes = (struct restore_changes){ 0 };
}

static void print_counts(const struct restore *r)
{
	print_uint(PRINT_ANY, "written",
		   r->grid.dry_run ? "dry run: %s keys would be written" : "%s keys written",
		   r->written);
	print_uint(PRINT_ANY, "removed", ", %s removed", r->removed);
	if (r->grid.dry_run)
		print_uint(PRINT_ANY, "differing",
			   r->changes.keys[KEY_OVERWRITE] ? "; at most %s differ" : "; %s differ",
			   r->changes.items);
}

static void run(struct restore *r)
{
	bool listing = r->naming == NAMING_RESULT;

	if (r->status)
		return;
	if (listing) {
		print_open_object(NULL);
		print_open_array("changes");
	}
	apply(r);
	if (listing)
		print_close_array();
	else if (r->status)
		return;
	else
		print_open_object(NULL);
	if (!r->status)
		print_counts(r);
	print_close_object();
	print_nl();
}

int backup_open_keys(const char *path, FILE *identity, FILE **out)
{
	int status = age_open_input(path, identity, out);

	if (status != EXIT_OK || !vnode_backup_is(*out))
		return status;
	stream_close(out);
	return fail(EXIT_REFUSED,
		    "%s is the backup of a virtual node; use \"xosctl vnode restore NAME %s\"",
		    path, path);
}

static void restore_file(struct restore *r, FILE *identity, bool keys_only)
{
	const struct backup_header *h = &r->index.header;
	char text[RANGE_TEXT_MAX];
	FILE *f;

	r->status = backup_open_keys(r->index.name, identity, &f);
	if (r->status)
		return;
	index_open(&r->index, f);
	r->system = h->system && !keys_only && range_is_all(&r->want);
	if (range_intersect(&r->want, &h->range)) {
		check(r);
		preview(r);
		run(r);
	} else if (!r->status) {
		r->status = fail(EXIT_REFUSED, "nothing to restore: the backup is of %s",
				 range_text(&h->range, text));
	}
	index_close(&r->index);
	fclose(f);
}

static int refill(const char *path, bool new_grid, int (*guard)(void))
{
	static struct restore r;

	r = (struct restore){ .index = { .name = path, .status = &r.status },
			      .grid = { .status = &r.status, .guard = guard },
			      .replace = true,
			      .partial = true,
			      .refill = true,
			      .new_grid = new_grid };
	restore_file(&r, NULL, false);
	return r.status;
}

int restore_into_new_grid(const char *path, int (*guard)(void))
{
	return refill(path, true, guard);
}

int restore_into_new_store(const char *path)
{
	return refill(path, false, NULL);
}

static int restore(struct args *args)
{
	static struct restore r;
	static char path[PATH_MAX];
	const char *given = args_next(args);
	bool keys_only = false;
	FILE *identity = NULL;

	r = (struct restore){ .index = { .name = path, .status = &r.status },
			      .grid.status = &r.status };
	if (!given)
		return fail(EXIT_SYNTAX, "a file is expected");
	while (args->argc && r.status == EXIT_OK) {
		if (args_match(args, "replace"))
			r.replace = true;
		else if (args_match(args, "partial"))
			r.partial = true;
		else if (args_match(args, "keys-only"))
			keys_only = true;
		else if (args_match(args, "dry-run"))
			r.grid.dry_run = true;
		else if (args_match(args, "identity"))
			r.status = age_take_identity(args, &identity);
		else if (!backup_take_prefix(args, &r.want, &r.status))
			r.status = args_end(args);
	}
	if (r.grid.dry_run || r.replace)
		r.naming = r.grid.dry_run ? NAMING_RESULT : NAMING_NOTICES;
	r.status = r.status ?: backup_set_select(given, NULL, path);
	if (r.status == EXIT_OK)
		restore_file(&r, identity, keys_only);
	stream_close(&identity);
	if (r.status != EXIT_OK)
		return r.status;
	if (backup_is_set(given))
		backup_notice(
			"virtual nodes stay as they are; \"xosctl vnode restore NAME %s\" restores one",
			given);
	if (r.topics_skipped)
		return fail(EXIT_REFUSED,
			    "%" PRIu64 " topics already have messages and were not restored; "
			    "'replace' overwrites them",
			    r.topics_skipped);
	return EXIT_OK;
}

static const struct command commands[] = {
	{ "",
	  "FILE [ prefix KEY ] [ replace ] [ keys-only ] [ partial ] [ dry-run ] [ identity FILE ]",
	  "restore keys, permissions, namespaces and topics; 'replace' overwrites existing data "
	  "and removes what the backup lacks; 'partial' accepts incomplete objects; 'dry-run' only "
	  "lists the changes",
	  restore },
	{ 0 },
};

const struct object object_restore = {
	.name = "restore",
	.help = "restore a backup",
	.commands = commands,
	.direct = true,
};
