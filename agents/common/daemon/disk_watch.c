// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/daemon/disk_watch.h>

#include <errno.h>
#include <string.h>

#include <common/daemon/health.h>
#include <common/daemon/log.h>

#define STALL_POLLS (DISK_WATCH_STALL_NS / DISK_WATCH_POLL_NS)

/* Return: 0, or the negative errno for which writes are refused. */
static int poll_full(const struct disk_watch *w)
{
	if (w->disk) {
		store_disk_look(w->disk);
		return store_disk_full(w->disk);
	}
	if (w->sqlite && store_sqlite_full(w->sqlite))
		return store_sqlite_full(w->sqlite);
	if (!w->log)
		return 0;
	store_log_file_retry(w->log);
	return store_log_file_full(w->log);
}

static uint32_t poll_stalled(const struct disk_watch *w)
{
	uint32_t sqlite = w->sqlite ? store_sqlite_stalled(w->sqlite) : 0;
	uint32_t log = w->log ? store_log_file_stalled(w->log) : 0;

	if (w->disk)
		return store_disk_stalled(w->disk);
	return sqlite > log ? sqlite : log;
}

static void report_full(const struct disk_watch *w, int err)
{
	const char *cause = strerror(-err);

	if (!err) {
		health_clear(HEALTH_disk_full, "the disk has space again; writes are accepted");
		return;
	}
	if (err == -EMFILE || err == -ENFILE) {
		health_report(
			HEALTH_disk_full, HEALTH_WARNING,
			"too many open files: nothing is written to %s until some are closed; raise "
			"LimitNOFILE of the service, or fs.file-max",
			w->directory);
		return;
	}
	if (err == -ENOSPC)
		cause = "the disk is full";
	else if (err == -EFBIG)
		cause = "the log has reached its limit";
	health_report(HEALTH_disk_full, HEALTH_WARNING,
		      "%s: nothing is written to %s until there is space%s", cause, w->directory,
		      w->disk && !store_disk_refuses_all(w->disk) ? ", except to delete keys" : "");
}

static void report_stalled(const struct disk_watch *w, uint32_t polls)
{
	if (polls < STALL_POLLS) {
		health_clear(HEALTH_disk_stalled, "the disk completes writes again");
		return;
	}
	health_report(HEALTH_disk_stalled, HEALTH_CRITICAL,
		      "a disk sync in %s has not completed for %u s, so this replica stores no new "
		      "data; check the disk and the kernel log",
		      w->directory, (unsigned int)(polls * DISK_WATCH_POLL_NS / ENV_SEC));
}

static void report_conversion(struct disk_watch *w)
{
	struct store_sqlite_space now = store_disk_space(w->disk);
	const char *cause = strerror(-now.convert_error);

	if (now.rocksdb && !w->space.rocksdb)
		log_say(ENV_INFO, "the database uses RocksDB, in %s/" STORE_DISK_ROCKSDB,
			w->directory);
	if (now.convert_error == -ENOSPC)
		cause = "it needs free disk space for a copy of store.db and 1 GiB more";
	else if (now.convert_error == -ELIBACC)
		cause = "the library cannot be loaded; install librocksdb";
	if (now.convert_error && now.convert_error != w->space.convert_error)
		log_say(ENV_WARN,
			"the database has outgrown SQLite, so writes are slower, but the conversion to "
			"RocksDB is postponed: %s",
			cause);
	w->space = now;
}

void disk_watch_log_error(struct disk_watch *w)
{
	char reason[STORE_REASON_MAX];
	bool found = (w->disk && store_disk_error(w->disk, reason)) ||
		     (w->log && store_log_file_error(w->log, reason)) ||
		     (w->sqlite && store_sqlite_error(w->sqlite, reason));

	if (!found || !strcmp(reason, w->error))
		return;
	memcpy(w->error, reason, sizeof(reason));
	log_say(ENV_ERR, "store: %s", reason);
}

static void poll_disk(void *ctx)
{
	struct disk_watch *w = ctx;
	uint32_t stalled = poll_stalled(w);
	int full = poll_full(w);

	disk_watch_log_error(w);
	report_full(w, full);
	report_stalled(w, stalled);
	if (w->disk)
		report_conversion(w);
	if (w->polled)
		w->polled(w->ctx, !full && stalled < STALL_POLLS);
	env_timer_set_aligned(w->env, &w->timer, DISK_WATCH_POLL_NS);
}

void disk_watch_start(struct disk_watch *w, struct env *env, const char *directory)
{
	w->env = env;
	w->directory = directory;
	w->timer = (struct env_timer){ .fire = poll_disk, .ctx = w };
	if (w->disk && store_disk_log_skipped(w->disk))
		log_say(ENV_WARN,
			"%s/store.log is damaged, but the database has those records; check the disk",
			directory);
	poll_disk(w);
}

void disk_watch_stop(struct disk_watch *w)
{
	if (!w->env)
		return;
	disk_watch_log_error(w);
	env_timer_cancel(w->env, &w->timer);
	w->env = NULL;
}
