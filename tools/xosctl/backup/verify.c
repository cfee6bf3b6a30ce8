// SPDX-License-Identifier: GPL-2.0-or-later
/* backup verify: check a file or a set without a grid. */
#include "check.h"

#include <inttypes.h>
#include <stdlib.h>

#include "age.h"
#include "authority.h"
#include "failure.h"
#include "scheduled.h"
#include "secrets.h"
#include "stream.h"
#include "vnode/vnode_backup.h"
#include "vnodes.h"

static void print_report(const struct backup_index *ix, const struct backup_report *report,
			 const char *withheld)
{
	char text[RANGE_TEXT_MAX];

	print_open_object(NULL);
	print_uint(PRINT_ANY, "format", "format %s", ix->header.version);
	print_text(", %s", range_text(&ix->header.range, text));
	print_bytes(PRINT_JSON, "prefix", NULL, backup_key_of(&ix->header.range.from));
	print_uint(PRINT_ANY, "items", ": %s items", report->items);
	print_bool(PRINT_JSON, "moment", NULL, ix->moment);
	print_text(ix->moment ? ", all from one moment" : ", not from one moment");
	print_break();
	print_bool(PRINT_JSON, "system", NULL, ix->header.system);
	if (ix->header.system) {
		print_uint(PRINT_ANY, "rules", "%s permission rules", report->rules);
		print_uint(PRINT_ANY, "namespaces", ", %s namespaces", report->namespaces);
		print_uint(PRINT_ANY, "topics", ", %s topics", report->topics);
		print_uint(PRINT_ANY, "messages", " with %s messages", report->messages);
		print_uint(PRINT_ANY, "subscriptions", ", %s subscriptions", report->subscriptions);
		print_uint(PRINT_JSON, "desired", NULL, report->desired);
		if (report->desired) {
			print_break();
			print_text("%" PRIu64 " entries of the desired state", report->desired);
		}
	} else {
		print_text("does not restore permissions, namespaces, topics or subscriptions");
	}
	if (withheld) {
		print_break();
		print_string(PRINT_ANY, "encrypted", "encrypted to the grid's backup key: %s",
			     withheld);
	}
	print_uint(PRINT_JSON, "incomplete", NULL, report->incomplete);
	print_uint(PRINT_JSON, "gaps", NULL, report->gaps);
	print_close_object();
	print_nl();
}

/* "init from" needs the sealed copy unless the backup has the authority itself. */
static int check_authority(struct backup_index *ix, FILE *identity)
{
	struct desired_state *state = check_desired(ix);
	const struct desired_entry *sealed = state ? desired_find(state, SEALED_KIND, SEALED_NAME) :
						     NULL;
	struct secure_blob archive = { NULL, 0 };
	struct backup_item item;
	int status = index_get(ix, BACKUP_KEY_ARCHIVE, &item) ?
			     archive_append(&archive, item.value) :
			     *ix->status;

	if (!status && sealed && !archive_has_authority(&archive) &&
	    authority_unseal(sealed->value, identity, &archive))
		status = fail(
			EXIT_REFUSED,
			"%s: the authority needs another key that the schedule has had; add that to the identity file. For later backups, run \"xosctl backup schedule authority\"",
			ix->name);
	if (!status && state && authority_is_retired(&archive, NULL, state))
		fprintf(stderr,
			"Warning: %s has a retired certificate authority, so \"xosctl init from\" also needs "
			"the current one.\n",
			ix->name);
	secure_blob_wipe(&archive);
	free(state);
	return status;
}

static int verify_keys(struct backup_index *ix, FILE *identity)
{
	struct backup_report report;
	const char *withheld;

	backup_check(ix, &ix->header.range, true, &report);
	withheld = secrets_withheld(ix);
	if (*ix->status)
		return *ix->status;
	print_report(ix, &report, withheld);
	if (report.incomplete || report.gaps)
		return fail(EXIT_REFUSED,
			    "%s: the backup lacks data (incomplete objects: %" PRIu64
			    ", key ranges without data: %" PRIu64 ")",
			    ix->name, report.incomplete, report.gaps);
	if (index_is_inconsistent(ix))
		return fail(EXIT_REFUSED, "%s: the backup is not consistent, and may lack writes",
			    ix->name);
	if (!identity)
		return EXIT_OK;
	if (withheld && !secrets_open(ix, identity))
		return fail(
			EXIT_REFUSED,
			"%s: the identity does not decrypt the secrets; they need the file of \"xosctl backup key export\"",
			ix->name);
	return check_authority(ix, identity);
}

static int verify_vnodes(const struct saved_vnodes *all)
{
	int status = EXIT_OK;

	for (uint32_t i = 0; i < all->n; i++) {
		char path[PATH_MAX];
		FILE *f = NULL;

		if (all->v[i].state != SAVED_UNFINISHED &&
		    (vnodes_open(all, all->v[i].name, &f, path) || vnode_backup_verify(f, path)))
			status = EXIT_REFUSED;
		stream_close(&f);
	}
	return status;
}

static int verify_grid(const char *given, FILE *f, const char *path, FILE *identity)
{
	int status = EXIT_OK, of_keys;
	struct backup_index ix = { .name = path, .status = &status };
	bool set = backup_is_set(given);
	struct saved_vnodes vnodes;

	index_open(&ix, f);
	vnodes = vnodes_list(given, &ix, identity);
	if (set)
		print_open_array(NULL);
	of_keys = verify_keys(&ix, identity);
	/* The JSON of a single file is one object. */
	print_mute(print_options.json && !set);
	status = status ?: verify_vnodes(&vnodes);
	print_mute(false);
	if (set)
		print_close_array();
	index_close(&ix);
	return of_keys ?: status;
}

int backup_verify(struct args *args)
{
	const char *given = args_next(args);
	FILE *identity = NULL, *f = NULL;
	int status = EXIT_OK;
	char path[PATH_MAX];

	if (!given)
		return fail(EXIT_SYNTAX, "a file is expected");
	if (args_match(args, "identity"))
		status = age_take_identity(args, &identity);
	status = status ?: args_end(args) ?: backup_set_select(given, NULL, path);
	status = status ?: age_open_input(path, identity, &f);
	if (status == EXIT_OK)
		status = vnode_backup_is(f) ? vnode_backup_verify(f, path) :
					      verify_grid(given, f, path, identity);
	stream_close(&f);
	stream_close(&identity);
	return status;
}
