// SPDX-License-Identifier: GPL-2.0-or-later
/* The copies of the data directories, and the marker that commits a recovery. */
#include "recover.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <grid/agent/service.h>
#include <grid/desired/state.h>

#include "cmd/salvage.h"
#include "scratch.h"

bool marker_exists(const char *dir, const char *name)
{
	char path[SECURE_PATH_MAX];

	return !access(secure_path(path, dir, name), F_OK);
}

int marker_write(const char *dir, const char *name, const char *text)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];

	if (secure_file_write(secure_path(path, dir, name), 0644, text, strlen(text), reason))
		return fail(EXIT_REFUSED, "%s", reason);
	return EXIT_OK;
}

/* The agent's user can write the marker, so it has only a number and no path. */
int originals_find(struct recovery *r)
{
	char path[SECURE_PATH_MAX], reason[SECURE_REASON_MAX];
	struct secure_blob text;
	int err;

	secure_path(path, r->setup.config.agent.data_dir, RECOVERY_MARKER);
	err = secure_file_read(path, false, &text, reason);
	if (err)
		return err == -ENOENT ? EXIT_OK : fail(EXIT_REFUSED, "%s", reason);
	snprintf(r->kept, sizeof(r->kept), "%s.%lu", r->prefix,
		 strtoul((const char *)text.data, NULL, 10));
	secure_blob_wipe(&text);
	if (marker_exists(r->kept, "keys"))
		return EXIT_OK;
	return fail(
		EXIT_REFUSED,
		"a recovery was interrupted, but %s/keys is missing; give the same \"dir\" as before",
		r->kept);
}

static int copy(const char *from, const char *dir, const char *name)
{
	char source[SECURE_PATH_MAX], target[SECURE_PATH_MAX];

	if (RUN("cp", "-a", "--reflink=auto", "--", secure_path(source, from, "."),
		secure_path(target, dir, name)) == EXIT_OK)
		return EXIT_OK;
	return fail(EXIT_REFUSED, "cannot keep a copy of %s; free space, or give \"dir DIRECTORY\"",
		    from);
}

/* Opening a store changes its files, and a failure here must leave the agent's own directory as it was. */
static int salvage_copy(struct recovery *r, const char *dir)
{
	char own[SECURE_PATH_MAX], keys[SECURE_PATH_MAX], partial[] = "partial";
	char *words[RECOVER_FROM_MAX + 2] = { own };
	struct args args = { 1 + r->from_n + r->partial, words };
	struct desired_state *state = NULL;
	uint64_t version;

	secure_path(own, dir, "xosd");
	memcpy(words + 1, r->from, sizeof(r->from));
	words[1 + r->from_n] = partial;
	version = desired_load(own, &state) ? 0 : state->version;
	free(state);
	return salvage_for_recovery(secure_path(keys, dir, "keys"), &args, version);
}

/* A revocation that was made without a quorum may be only in another machine's trust records. */
static int keep_records(const struct recovery *r, const char *dir)
{
	char reason[SECURE_REASON_MAX];
	struct records records = { .n = 0 };
	int err;

	for (int i = 0; i < r->from_n; i++)
		salvage_records(&records, r->from[i]);
	err = records_save(&records, dir, reason);
	records_exit(&records);
	return err ? fail(EXIT_REFUSED, "%s", reason) : EXIT_OK;
}

static int commit(struct recovery *r, const char *pending)
{
	char kept[SECURE_PATH_MAX], number[16];
	unsigned int n = 0;
	int status;

	do {
		snprintf(number, sizeof(number), "%u", ++n);
		snprintf(kept, sizeof(kept), "%s.%s", r->prefix, number);
	} while (!access(kept, F_OK));
	if (rename(pending, kept))
		return fail(EXIT_REFUSED, "%s: %s", kept, strerror(errno));
	status = RUN("sync", "-f", kept) ?:
			 marker_write(r->setup.config.agent.data_dir, RECOVERY_MARKER, number);
	return status ?: originals_find(r);
}

int originals_keep(struct recovery *r)
{
	char pending[SECURE_PATH_MAX];
	int status;

	snprintf(pending, sizeof(pending), "%s.new", r->prefix);
	status = RUN("rm", "-rf", "--", pending);
	if (status == EXIT_OK && mkdir(pending, 0700))
		return fail(EXIT_REFUSED, "%s: %s", pending, strerror(errno));
	status = status ?: copy(r->setup.config.agent.data_dir, pending, "xosd");
	status = status ?: salvage_copy(r, pending) ?: keep_records(r, pending);
	if (status == EXIT_OK && r->has_vnoded)
		status = copy(r->vnoded.agent.data_dir, pending, "vnoded");
	status = status ?:
			  marker_write(pending, REPLICAS_MARKER, scratch_printf("%u", r->replicas));
	status = status ?: commit(r, pending);
	if (status != EXIT_OK)
		RUN("rm", "-rf", "--", pending);
	return status;
}
