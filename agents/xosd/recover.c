// SPDX-License-Identifier: GPL-2.0-or-later
#include "recover.h"

#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/daemon/log.h>
#include <common/store/page_sum.h>
#include <common/store/repair/rebuild.h>
#include <common/store/sqlite/compact.h>
#include <common/store/store_disk.h>

#define DATABASE   "store.db"
#define LOG	   "store.log"
#define REBUILDING RECOVER_PENDING "/rebuilding.db"
/* Either of these commits a recovery. After a crash it is completed, so no half of a store is opened. */
#define REBUILT	   RECOVER_PENDING "/rebuilt.db"
#define DISCARDED  RECOVER_PENDING "/discarded"
#define OPEN_DIRS  4

const char *recover_path(const struct agent *a, const char *name, char *out)
{
	snprintf(out, AGENT_PATH_MAX, "%s/%s", a->config->data_dir, name);
	return out;
}

bool recover_marked(const struct agent *a, const char *name)
{
	char path[AGENT_PATH_MAX];

	return !access(recover_path(a, name, path), F_OK);
}

bool recover_mark(const struct agent *a, const char *name)
{
	char path[AGENT_PATH_MAX];

	return !mkdir(recover_path(a, name, path), 0700) || errno == EEXIST;
}

/* Sync the directory that contains @name. */
static int parent_sync(const struct agent *a, const char *name)
{
	char path[AGENT_PATH_MAX];

	return compact_sync_directory(recover_path(a, name, path));
}

/* A file that does not exist counts as moved. */
static int move(const struct agent *a, const char *from, const char *to)
{
	char old[AGENT_PATH_MAX], new[AGENT_PATH_MAX];

	if (rename(recover_path(a, from, old), recover_path(a, to, new)))
		return errno == ENOENT ? 0 : -errno;
	return parent_sync(a, DATABASE);
}

static int entry_remove(const char *path, const struct stat *file, int type, struct FTW *at)
{
	return remove(path);
}

/* The files of an earlier recovery may be all that is left of some keys, until those are repaired. */
static int pending_keep(const struct agent *a)
{
	char path[AGENT_PATH_MAX];
	int err = 0;

	if (!recover_marked(a, RECOVER_REPAIRED))
		err = move(a, RECOVER_KEPT, RECOVER_PENDING "/earlier");
	else if (nftw(recover_path(a, RECOVER_KEPT, path), entry_remove, OPEN_DIRS,
		      FTW_DEPTH | FTW_PHYS))
		err = -errno;
	return err ?: move(a, RECOVER_PENDING, RECOVER_KEPT);
}

/* Release 0.2.0 began by moving the log. */
static bool is_discarded(const struct agent *a)
{
	return recover_marked(a, DISCARDED) || recover_marked(a, RECOVER_PENDING "/" LOG);
}

static bool is_committed(const struct agent *a)
{
	return is_discarded(a) || recover_marked(a, REBUILT) ||
	       recover_marked(a, RECOVER_PENDING "/" DATABASE);
}

static int complete(const struct agent *a)
{
	static const char *const names[] = { DATABASE "-wal", DATABASE "-shm", STORE_DISK_ROCKSDB,
					     DATABASE };
	bool discarded = is_discarded(a), old = discarded || recover_marked(a, REBUILT);
	int err = parent_sync(a, REBUILT) ?: parent_sync(a, RECOVER_PENDING);
	char to[AGENT_PATH_MAX];

	if (!err && discarded)
		err = move(a, LOG, RECOVER_PENDING "/" LOG);
	for (size_t i = 0; i < sizeof(names) / sizeof(*names) && old && !err; i++) {
		snprintf(to, sizeof(to), RECOVER_PENDING "/%s", names[i]);
		err = move(a, names[i], to);
	}
	if (!err)
		err = move(a, REBUILT, DATABASE) ?: pending_keep(a);
	if (err)
		return agent_fail_errno("the damaged store cannot be set aside", err);
	log_say(ENV_WARN, "the damaged %s is in %s/" RECOVER_KEPT "; check the disk",
		discarded ? "store" : "database", a->config->data_dir);
	return 0;
}

static int discard(const struct agent *a)
{
	char path[AGENT_PATH_MAX];

	if (!recover_marked(a, RECOVER_REPLICATED)) {
		rmdir(recover_path(a, RECOVER_PENDING, path));
		return agent_fail(
			"the store is damaged",
			"with fewer than three replicas, no other node can take its keys over; restore a backup or run \"xosctl salvage\"");
	}
	log_say(ENV_ERR,
		"the store is damaged as a whole: it is replaced with copies from the other replicas");
	if (!recover_mark(a, RECOVER_PENDING) || !recover_mark(a, DISCARDED))
		return agent_fail_errno(a->config->data_dir, -errno);
	return complete(a);
}

static bool bits_correct(const struct agent *a)
{
	char path[AGENT_PATH_MAX];
	uint32_t n = page_sum_correct(recover_path(a, DATABASE, path));

	if (n)
		log_say(ENV_WARN,
			"%s was damaged: corrected one bit in each of %u pages; check the disk",
			path, n);
	return n;
}

static int rebuild(const struct agent *a)
{
	char source[AGENT_PATH_MAX], target[AGENT_PATH_MAX], reason[STORE_REASON_MAX];
	struct store_rebuild r = { .source = recover_path(a, DATABASE, source),
				   .target = recover_path(a, REBUILDING, target),
				   /* The state of the ring. */
				   .essential = { bytes_str("r/"), bytes_str("r0") } };
	int err;

	log_say(ENV_WARN, "rebuilding the damaged database from its readable rows");
	bits_correct(a);
	err = store_rebuild(&r, reason);
	if (err) {
		agent_fail(err == -ENOSPC ?
				   "the rebuild needs disk space for a copy of the database" :
				   "the rebuild failed",
			   reason);
		return err == -EBADMSG ? discard(a) : -1;
	}
	log_say(ENV_WARN, "the database is rebuilt: %llu rows kept, %u key ranges lost",
		(unsigned long long)r.rows, r.gaps);
	err = move(a, REBUILDING, REBUILT);
	return err ? agent_fail_errno(target, err) : complete(a);
}

int recover_open(struct agent *a, uint64_t table_max, uint64_t sqlite_max)
{
	int err;

	if (recover_marked(a, RECOVER_PENDING) && (is_committed(a) ? complete(a) : rebuild(a)))
		return -1;
	err = agent_disk(a, table_max, sqlite_max);
	if (err == -EBADMSG && bits_correct(a))
		err = agent_disk(a, table_max, sqlite_max);
	if (err == -EBADMSG && !discard(a))
		err = agent_disk(a, table_max, sqlite_max);
	return err ? -1 : 0;
}
