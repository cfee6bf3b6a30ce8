// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore a backup into a grid. All checks come before the first write. */
#include "cmd/cmd.h"

#include <inttypes.h>
#include <stdlib.h>

#include "backup/age.h"
#include "agent.h"
#include "backup/lack.h"
#include "backup/restore.h"
#include "backup/scheduled.h"
#include "backup/secrets.h"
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
	if (r->report.incomplete || r->report.gaps)
		lack_add(&r->lacks,
			 "the backup has %" PRIu64 " incomplete objects and %" PRIu64
			 " key ranges without data",
			 r->report.incomplete, r->report.gaps);
	if (index_is_inconsistent(&r->index))
		lack_add(&r->lacks, "the backup is not consistent");
	else if (!r->index.moment)
		backup_notice("the keys of this backup are not all of one moment");
	restore_keys_check(r);
	restore_settings_check(r);
	restore_vnodes_check(r);
}

static void open_secrets(struct restore *r, FILE *identity)
{
	const char *withheld = secrets_open_any(&r->index, identity);

	if (!withheld)
		return;
	/* A wrong key is a mistake, which is best corrected before anything changes. */
	if (r->secrets_only || (identity && !r->partial))
		r->status = fail(
			EXIT_REFUSED,
			"%s: cannot decrypt the secrets; nothing was restored. Give the file of \"xosctl backup key export\" as 'identity'",
			r->index.name);
	lack_add(
		&r->lacks,
		"these need the backup key of the original grid: %s (to add them, run \"xosctl restore %s secrets-only identity FILE\")",
		withheld, r->vnodes.given);
}

/* Permissions come first, so that no client can read restored data that they protect. */
static void apply(struct restore *r)
{
	if (r->secrets_only) {
		restore_desired(r, &(struct update){ .restored = true });
		return;
	}
	if (r->system)
		restore_settings(r);
	restore_keys(r);
	if (r->system) {
		restore_topics(r);
		restore_outcomes(r);
	}
	restore_vnodes(r);
	restore_changes_end(r);
	if (r->status && r->grid.changed)
		backup_notice("the restore is incomplete; run it again with 'replace'");
}

/* On a terminal, "replace" shows its changes and asks before it makes them. */
static void preview(struct restore *r)
{
	const char *lacks = r->lacks;

	if (r->status || !r->replace || r->grid.dry_run || !confirm_asks())
		return;
	r->grid.dry_run = true;
	apply(r);
	if (r->status)
		return;
	if (r->lacks)
		backup_notice("the restore will be incomplete: %s", r->lacks);
	r->status = confirm(
		"The restore removes %" PRIu64 " keys, changes %" PRIu64 " and adds %" PRIu64 ".%s",
		r->changes.keys[KEY_REMOVE], r->changes.keys[KEY_CHANGE], r->changes.keys[KEY_ADD],
		r->named.n ? " The named virtual nodes lose all changes since the backup." : "");
	r->grid.dry_run = false;
	r->naming = NAMING_OFF;
	r->previewed = true;
	r->lacks = lacks;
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

static void check_secrets_only(struct restore *r)
{
	struct desired_state *saved = check_desired(&r->index);

	r->report.desired = saved ? saved->n : 0;
	free(saved);
	r->status = r->status ?: agent_need_admin();
	if (!r->status && !r->report.desired)
		r->status = fail(EXIT_REFUSED, "%s has no secrets", r->index.name);
}

static void restore_file(struct restore *r, const char *given, FILE *identity)
{
	const struct backup_header *h = &r->index.header;
	char text[RANGE_TEXT_MAX];
	FILE *f;

	r->status = backup_open_keys(r->index.name, identity, &f);
	if (r->status)
		return;
	index_open(&r->index, f);
	r->system = h->system && !r->keys_only && range_is_all(&r->want);
	r->vnodes.given = given;
	if (r->system && !r->no_vnodes && !r->secrets_only)
		r->vnodes = vnodes_list(given, &r->index, identity);
	if (r->system && !r->refill)
		open_secrets(r, identity);
	if (range_intersect(&r->want, &h->range)) {
		if (r->secrets_only)
			check_secrets_only(r);
		else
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
			      .no_vnodes = true,
			      .refill = true,
			      .new_grid = new_grid };
	restore_file(&r, path, NULL);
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

static int take_options(struct args *args, struct restore *r, FILE **identity)
{
	int status = EXIT_OK, selections;

	while (args->argc && status == EXIT_OK) {
		if (args_match(args, "replace"))
			r->replace = true;
		else if (args_match(args, "definition"))
			r->definition = true;
		else if (args_match(args, "partial"))
			r->partial = true;
		else if (args_match(args, "keys-only"))
			r->keys_only = true;
		else if (args_match(args, "no-vnodes"))
			r->no_vnodes = true;
		else if (args_match(args, "secrets-only"))
			r->secrets_only = true;
		else if (args_match(args, "dry-run"))
			r->grid.dry_run = true;
		else if (args_match(args, "vnode"))
			*SCRATCH_PUSH(&r->named) = args_next(args);
		else if (args_match(args, "identity"))
			status = age_take_identity(args, identity);
		else if (!backup_take_prefix(args, &r->want, &status))
			status = args_end(args);
	}
	if (status != EXIT_OK)
		return status;
	selections = (r->keys_only || r->no_vnodes || !range_is_all(&r->want)) + r->secrets_only +
		     (r->named.n > 0);
	if (r->named.n && (!r->replace || !r->named.v[r->named.n - 1]))
		return fail(EXIT_SYNTAX, "'vnode' needs a name, and the option 'replace'");
	if (r->definition && !r->named.n)
		return fail(EXIT_SYNTAX, "'definition' needs \"replace vnode NAME\"");
	if (selections > 1)
		return fail(
			EXIT_SYNTAX,
			"'vnode' and 'secrets-only' go neither together nor with 'prefix', 'keys-only' or 'no-vnodes'");
	return EXIT_OK;
}

static int report_lacks(struct restore *r)
{
	const char *done = r->grid.dry_run ? "the restore would run" : "the restore has ended";

	if (r->grid.lacks)
		lack_add(&r->lacks, "%s", r->grid.lacks);
	if (r->topics_skipped)
		lack_add(
			&r->lacks,
			"%" PRIu64
			" topics already have messages and were not restored ('replace' overwrites them)",
			r->topics_skipped);
	if (!r->failed)
		return lack_report(done, r->lacks, r->partial);
	lack_report(done, r->lacks, true);
	return fail(
		EXIT_REFUSED,
		"these virtual nodes were not restored: %s. Correct the cause, and run \"xosctl vnode restore NAME %s\" for each",
		r->failed, r->vnodes.given);
}

static int restore(struct args *args)
{
	static struct restore r;
	static char path[PATH_MAX];
	const char *given = args_next(args);
	FILE *identity = NULL;

	r = (struct restore){ .index = { .name = path, .status = &r.status },
			      .grid.status = &r.status };
	if (!given)
		return fail(EXIT_SYNTAX, "a file is expected");
	r.status = take_options(args, &r, &identity) ?: backup_set_select(given, NULL, path);
	if (r.grid.dry_run || r.replace || r.secrets_only)
		r.naming = r.grid.dry_run ? NAMING_RESULT : NAMING_NOTICES;
	if (r.status == EXIT_OK)
		restore_file(&r, given, identity);
	stream_close(&identity);
	return r.status ?: report_lacks(&r);
}

static const struct command commands[] = {
	{ "",
	  "FILE [ prefix KEY ] [ replace ] [ vnode NAME ]... [ definition ] [ no-vnodes ]"
	  " [ keys-only ] [ secrets-only ] [ partial ] [ dry-run ] [ identity FILE ]",
	  "restore keys, topics, users, settings and missing virtual nodes; 'replace' overwrites "
	  "existing data and removes the keys that the backup lacks, but replaces only the named "
	  "virtual nodes: their data, and with 'definition' also their code and options; "
	  "'partial' accepts an incomplete result; 'dry-run' only lists the changes",
	  restore },
	{ 0 },
};

const struct object object_restore = {
	.name = "restore",
	.help = "restore a backup",
	.commands = commands,
	.direct = true,
};
