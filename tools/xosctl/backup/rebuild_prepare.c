// SPDX-License-Identifier: GPL-2.0-or-later
/* Verify a backup, copy it into the data directory, and restore its authority. */
#include "rebuild.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/secure/server/server.h>
#include <grid/desired/vnode_spec.h>

#include "age.h"
#include "authority.h"
#include "check.h"
#include "confirm.h"
#include "failure.h"
#include "lack.h"
#include "program/program.h"
#include "restore.h"
#include "scheduled.h"
#include "secrets.h"
#include "stream.h"
#include "vnode/vnode_backup.h"

/**
 * struct rebuild - the preparation
 * @setup: the command line
 * @identity: the private key, or NULL
 * @dir: the copy
 * @saved: the backup's desired state
 * @withheld: its secrets could not be decrypted
 * @archive: the backup's authority
 */
struct rebuild {
	struct setup *setup;
	FILE *identity;
	char dir[SECURE_PATH_MAX];
	struct desired_state *saved;
	bool withheld;
	struct secure_blob archive;
};

static int create(const struct rebuild *b, const char *name, FILE **out)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", b->dir, name);
	*out = fopen(path, "w+xe");
	return *out ? EXIT_OK : fail(EXIT_REFUSED, "%s: %s", path, strerror(errno));
}

static int finish(const struct rebuild *b, FILE *f, int err)
{
	if (err || fflush(f) || fsync(fileno(f)))
		return fail(EXIT_REFUSED, "cannot copy the backup to %s: %s", b->dir,
			    strerror(err ?: errno));
	return EXIT_OK;
}

static int stage(const struct rebuild *b, const char *name, FILE *from)
{
	FILE *to;
	int status = create(b, name, &to);

	rewind(from);
	status = status ?: finish(b, to, stream_copy(from, to));
	stream_close(&to);
	return status;
}

/* The agents' user reads the copy, which must therefore lack the authority. */
static int stage_items(const struct rebuild *b, struct backup_index *ix)
{
	struct backup_file to = { .sum = 0 };
	int err, status = create(b, SET_KEYS, &to.f);
	struct backup_item item;

	if (status != EXIT_OK)
		return status;
	err = format_write_header(&to, &ix->header);
	index_for_each(ix, &ix->header.range, item) {
		const struct bytes key = backup_key_of(&item.key);

		if (!err && !bytes_eq(key, BACKUP_KEY_ARCHIVE) && !vnodes_own_key(key))
			err = format_write_item(&to, key, item.value);
	}
	status = *ix->status ?: finish(b, to.f, -(err ?: format_write_end(&to, ix->moment)));
	fclose(to.f);
	return status;
}

static int read_keys(struct rebuild *b, struct backup_index *ix, const struct backup_report *report)
{
	static char replicas[2];
	struct backup_item item;

	if ((report->incomplete || report->gaps || !range_is_all(&ix->header.range)) &&
	    !b->setup->partial)
		return fail(EXIT_REFUSED,
			    "%s has only a part of the keys; add 'partial' to accept that",
			    ix->name);
	if (!b->setup->replicas && index_get(ix, BACKUP_KEY_REPLICAS, &item) &&
	    item.value.len == 1) {
		*replicas = (char)*item.value.data;
		b->setup->replicas = replicas;
	}
	b->saved = check_desired(ix);
	if (!b->saved)
		backup_notice(
			"the backup has no desired state, so the grid gets none of its users, "
			"settings and services, and only the revocations in the authority");
	if (!b->saved && desired_state_decode(bytes_str(""), &b->saved))
		return fail(EXIT_REFUSED, "out of memory");
	return index_get(ix, BACKUP_KEY_ARCHIVE, &item) ? archive_append(&b->archive, item.value) :
							  EXIT_OK;
}

static int stage_vnode(struct rebuild *b, const struct saved_vnodes *all, const char *vnode)
{
	const struct saved_vnode *v = vnodes_find(all, vnode);
	char name[SET_FILE_SIZE], path[PATH_MAX];
	const char *secret = NULL;
	int status;
	FILE *f;

	if (v && v->state == SAVED_UNFINISHED)
		return EXIT_OK;
	backup_set_file(vnode, name);
	if (!v || v->state == SAVED_MISSING) {
		if (!b->setup->partial)
			return fail(
				EXIT_REFUSED,
				"the backup lacks the virtual node %s; give a directory "
				"that also has the file %s, or add 'partial' to continue without it",
				vnode, name);
		backup_notice("the backup lacks the virtual node %s", vnode);
		return EXIT_OK;
	}
	status = vnodes_open(all, vnode, &f, path) ?: vnode_backup_check(f, path);
	if (status == EXIT_OK && b->withheld)
		secret = program_backup_missing_secret(f, b->saved);
	if (secret)
		lack_add(&b->setup->lacks,
			 "program %s is restored stopped, because it needs the secret %s", vnode,
			 secret);
	status = status ?: stage(b, name, f);
	stream_close(&f);
	return status;
}

static int stage_vnodes(struct rebuild *b, struct backup_index *ix)
{
	const struct saved_vnodes all = vnodes_list(b->setup->from, ix, b->identity);
	int status = *ix->status;

	desired_for_each(e, b->saved, VNODE_KIND)
		status = status ?: stage_vnode(b, &all, e->name);
	return status;
}

static int open_secrets(struct rebuild *b, struct backup_index *ix)
{
	const char *withheld = secrets_open_any(ix, b->identity);

	b->withheld = withheld;
	if (!withheld)
		return *ix->status;
	if (b->identity && !b->setup->partial)
		return fail(
			EXIT_REFUSED,
			"the identity does not decrypt the secrets; give the file of \"xosctl backup key export\", or add 'partial' to continue without them");
	lack_add(
		&b->setup->lacks,
		"these need the backup key of the old grid: %s (to add them later, run \"xosctl restore %s secrets-only identity FILE\")",
		withheld, b->setup->from);
	return confirm("Without 'identity' and the exported backup key, the grid does not get: %s.",
		       withheld);
}

static int stage_backup(struct rebuild *b)
{
	char path[PATH_MAX];
	int status;
	struct backup_index ix = { .name = path, .status = &status };
	struct backup_report report;
	FILE *f;

	status = backup_set_select(b->setup->from, NULL, path) ?:
			 backup_open_keys(path, b->identity, &f);
	if (status != EXIT_OK)
		return status;
	index_open(&ix, f);
	backup_check(&ix, &ix.header.range, true, &report);
	status = status ?: open_secrets(b, &ix) ?: read_keys(b, &ix, &report);
	status = status ?: stage_items(b, &ix) ?: stage_vnodes(b, &ix);
	index_close(&ix);
	fclose(f);
	return status;
}

static int stage_state(const struct rebuild *b)
{
	FILE *f = age_memory_file(b->saved->encoded);
	int status = f ? stage(b, REBUILD_STATE, f) : EXIT_REFUSED;

	stream_close(&f);
	return status;
}

/* The new grid's backups must not contain an authority that is not its own. */
static int drop_sealed(struct rebuild *b)
{
	const struct desired_change c = { .kind = SEALED_KIND,
					  .name = SEALED_NAME,
					  .remove = true };
	struct desired_state *next;

	if (desired_state_apply(b->saved, &c, 1, b->saved->origin, &next))
		return fail(EXIT_REFUSED, "out of memory");
	free(b->saved);
	b->saved = next;
	return EXIT_OK;
}

static int unseal_authority(struct rebuild *b)
{
	const struct desired_entry *sealed = desired_find(b->saved, SEALED_KIND, SEALED_NAME);
	int status;

	if (!sealed || archive_has_authority(&b->archive))
		return EXIT_OK;
	failure_options.quiet = b->setup->partial;
	status = authority_unseal(sealed->value, b->identity, &b->archive);
	failure_options.quiet = false;
	if (status == EXIT_OK)
		return EXIT_OK;
	if (!b->setup->partial)
		return fail(EXIT_REFUSED,
			    "the authority may need an earlier key of the schedule; add that to "
			    "the identity file, or add 'partial' to continue without it");
	backup_notice("cannot decrypt the certificate authority; continuing without it");
	return drop_sealed(b);
}

/* A grid on a retired authority would accept everything that it has signed. */
static int skip_retired(struct rebuild *b, const char *dir, bool present)
{
	if (present)
		return fail(
			EXIT_REFUSED,
			"the grid had retired the authority in %s; put the current copy there, or "
			"move this one away",
			dir);
	if (!b->setup->partial)
		return fail(
			EXIT_REFUSED,
			"the grid had retired the authority that the backup contains; copy the current "
			"one to %s, or add 'partial' to continue with a new one",
			dir);
	backup_notice(
		"the backup's certificate authority is retired; the grid gets a new one, and TLS clients need new files from \"xosctl user renew\"");
	return drop_sealed(b);
}

static int restore_authority(struct rebuild *b, const char *dir)
{
	char path[SECURE_PATH_MAX];
	size_t own = b->archive.len;
	int status = unseal_authority(b);
	bool present;

	if (status != EXIT_OK)
		return status;
	present = !access(secure_path(path, dir, "authority.pem"), F_OK);
	if (authority_is_retired(&b->archive, dir, b->saved)) {
		/* The sealed root for browsers is as old, and may be stolen too. */
		if (own < b->archive.len)
			explicit_bzero(b->archive.data + own, b->archive.len - own);
		b->archive.len = own;
		return skip_retired(b, dir, present);
	}
	if (archive_has_authority(&b->archive))
		return authority_install(&b->archive, dir);
	if (!present)
		return confirm_or_warn(
			"Neither the backup nor %s has the certificate authority. The grid "
			"gets a new one, and TLS clients need new files from \"xosctl user renew\".",
			dir);
	backup_notice("the backup has no certificate authority; using the one in %s", dir);
	return EXIT_OK;
}

static int prepare(struct rebuild *b, const char *authority_dir)
{
	struct setup *s = b->setup;
	int status = setup_data_dir(s);

	if (status == EXIT_OK && s->identity)
		status =
			age_take_identity(&(struct args){ 1, (char **)&s->identity }, &b->identity);
	if (status == EXIT_OK && mkdir(b->dir, 0700))
		status = fail(EXIT_REFUSED, "%s: %s", b->dir, strerror(errno));
	status = status ?: stage_backup(b) ?: restore_authority(b, authority_dir);
	status =
		status ?:
			 authority_install_trust(&b->archive, b->saved, s->config.agent.credentials);
	return status ?: stage_state(b) ?: machine_give(b->dir, &s->user);
}

static bool is_within(const char *path, const char *dir)
{
	char inner[PATH_MAX], outer[PATH_MAX];

	return realpath(path, inner) && realpath(dir, outer) &&
	       bytes_has_prefix(bytes_str(inner), bytes_str(outer)) &&
	       strchr("/", inner[strlen(outer)]);
}

bool rebuild_is_pending(const struct setup *s)
{
	char path[SECURE_PATH_MAX];

	return !access(secure_path(path, s->config.agent.data_dir, REBUILD_DIR "/" REBUILD_STATE),
		       F_OK);
}

int rebuild_discard(const struct setup *s)
{
	char dir[SECURE_PATH_MAX], path[SECURE_PATH_MAX];

	if (setup_has_data(s) ||
	    access(secure_path(dir, s->config.agent.data_dir, REBUILD_DIR), F_OK))
		return EXIT_OK;
	unlink(secure_path(path, s->config.agent.credentials, SERVER_ROOT_FILE));
	return stream_remove_tree(dir) ? fail(EXIT_REFUSED, "%s: %s", dir, strerror(errno)) :
					 EXIT_OK;
}

int rebuild_prepare(struct setup *s, const char *authority_dir)
{
	struct rebuild b = { .setup = s };
	int status;

	if (!s->from && (s->identity || s->partial))
		return fail(EXIT_SYNTAX, "'identity' and 'partial' need \"from BACKUP\"");
	secure_path(b.dir, s->config.agent.data_dir, REBUILD_DIR);
	if (s->from && is_within(s->from, b.dir))
		return fail(EXIT_REFUSED, "%s is for temporary files; move the backup elsewhere",
			    b.dir);
	status = rebuild_discard(s);
	if (status != EXIT_OK || !s->from)
		return status;
	status = prepare(&b, authority_dir);
	if (status != EXIT_OK)
		rebuild_discard(s);
	secure_blob_wipe(&b.archive);
	stream_close(&b.identity);
	free(b.saved);
	return status;
}
