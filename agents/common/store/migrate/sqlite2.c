// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * Format 2 is format 3 without page checksums. SQLite reserves their bytes only in a new file, so
 * the rows are copied as by a compaction. Until its rename, a crash leaves the old file in use.
 * A file of format 1 without checksums is copied likewise before it gets a journal.
 */
#include <common/store/migrate/migrate.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include <common/store/sqlite/compact.h>

static int copy_over(const struct store_sqlite_config *config, struct kv_db *old, char *reason)
{
	struct compaction *c = NULL;
	int err;

	compact_clean(config->path);
	err = compact_begin(config, NULL, &c);
	err = err ?: compact_step(c, old, UINT64_MAX);
	err = err ?: compact_install(c, old);
	err = err ?: compact_sync_directory(config->path);
	compact_end(c);
	if (!err)
		return 0;
	snprintf(reason, STORE_REASON_MAX,
		 "%.120s: cannot convert the old format, which needs disk space for a copy: %s",
		 config->path, strerror(-err));
	return err;
}

int migrate_sqlite2(const struct store_sqlite_config *config, char *reason)
{
	char path[PATH_MAX], ignored[STORE_REASON_MAX];
	struct store_sqlite_config copy = *config;
	struct kv_db *old;
	uint64_t format;
	int err = -EPROTO;

	if (!config->journal || kv_db_open(config, KV_DB_READER, &old, ignored))
		return -EPROTO;
	format = kv_db_number(old, "PRAGMA user_version");
	if (kv_db_number(old, "PRAGMA application_id") == KV_DB_APPLICATION_ID &&
	    (format == 1 || format == 2) && !kv_db_summed(old)) {
		/* Replace the file itself, not a symbolic link to it. */
		snprintf(path, sizeof(path), "%s", sqlite3_db_filename(old->sql, "main"));
		copy.path = path;
		/* The number tells a lost log from one that has never existed. */
		copy.journal = format == 2;
		err = kv_db_verify(old, path, reason) ?: copy_over(&copy, old, reason);
	}
	compact_close_old(old);
	return err;
}
