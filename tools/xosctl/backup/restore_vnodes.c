// SPDX-License-Identifier: GPL-2.0-or-later
/* Restore the virtual nodes that the grid lacks, and replace those that the command names. */
#include "restore.h"

#include <stdlib.h>

#include "desired.h"
#include "failure.h"
#include "lack.h"
#include "scratch.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

static bool is_named(const struct restore *r, const char *name)
{
	for (uint32_t i = 0; i < r->named.n; i++) {
		if (!strcmp(r->named.v[i], name))
			return true;
	}
	return false;
}

static int check_named(struct restore *r, const char *name)
{
	char path[PATH_MAX];
	FILE *f;
	int status;

	failure_options.context = scratch_printf("virtual node %s", name);
	status = vnodes_open(&r->vnodes, name, &f, path) ?:
			 vnode_restore_check_early(name, f, path, r->definition, r->partial);
	failure_options.context = nullptr;
	stream_close(&f);
	return status;
}

void restore_vnodes_check(struct restore *r)
{
	for (uint32_t i = 0; i < r->named.n && !r->status; i++) {
		const struct saved_vnode *v = vnodes_find(&r->vnodes, r->named.v[i]);

		if (!v || v->state != SAVED_WHOLE)
			r->status =
				fail(EXIT_REFUSED,
				     "%s has no data of the virtual node %s; nothing was restored",
				     r->vnodes.given, r->named.v[i]);
		else
			r->status = check_named(r, v->name);
	}
}

static void restore_one(struct restore *r, const struct desired_state *saved, const char *name,
			bool in_place)
{
	const char *lacks = nullptr;
	char path[PATH_MAX];
	FILE *f;
	int status;

	failure_options.context = scratch_printf("virtual node %s", name);
	print_mute(true);
	status = vnodes_open(&r->vnodes, name, &f, path) ?:
			 vnode_restore_with_keys(saved, name, f, path, in_place, r->definition,
						 &lacks);
	print_mute(false);
	failure_options.context = nullptr;
	stream_close(&f);
	if (status != EXIT_OK)
		lack_add(&r->failed, "%s", name);
	else if (lacks)
		lack_add(&r->lacks, "%s", lacks);
}

static void leave(struct restore *r, const char *name)
{
	const char *text = scratch_printf(
		"virtual node %s exists and stays as it is; 'replace vnode %s' replaces it", name,
		name);

	if (r->replace)
		restore_notice(r, "%s", text);
	else
		lack_add(&r->lacks, "%s", text);
}

static void restore_all(struct restore *r, const struct desired_state *saved,
			const struct desired_state *current)
{
	bool awaited = false;

	for (const struct saved_vnode *v = r->vnodes.v; v < r->vnodes.v + r->vnodes.n; v++) {
		bool exists = desired_find(current, VNODE_KIND, v->name);

		if (v->state == SAVED_UNFINISHED || r->status)
			continue;
		/* An interrupted restore leaves a program without a definition. */
		if (exists && !is_named(r, v->name) && !vnode_is_unfinished(v->name)) {
			leave(r, v->name);
			continue;
		}
		if (v->state == SAVED_MISSING) {
			lack_add(&r->lacks, "the backup has no data of the virtual node %s",
				 v->name);
			continue;
		}
		restore_change(r, exists ? "replace" : "add", "virtual node", bytes_str(v->name));
		if (r->grid.dry_run)
			continue;
		/* A program needs the restored secrets on its machine. */
		if (!awaited)
			desired_await(current->version);
		awaited = true;
		restore_one(r, saved, v->name, exists || is_named(r, v->name));
	}
}

void restore_vnodes(struct restore *r)
{
	struct desired_state *saved, *current = nullptr;

	if (r->status || !r->vnodes.n)
		return;
	saved = check_desired(&r->index);
	r->status = r->status ?: desired_read(&current);
	if (r->status == EXIT_OK)
		restore_all(r, saved, current);
	free(saved);
	free(current);
}
