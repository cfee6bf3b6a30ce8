/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Polls the stores of an agent, and reports a full or stalled disk as a problem (health.h). */
#ifndef _XOS_DAEMON_DISK_WATCH_H
#define _XOS_DAEMON_DISK_WATCH_H

#include <common/env/env.h>
#include <common/store/store_disk.h>

/* Interval between two polls. */
#define DISK_WATCH_POLL_NS  (500 * ENV_MS)
/* A disk is stalled when one commit takes this long. */
#define DISK_WATCH_STALL_NS (5 * ENV_SEC)

/**
 * struct disk_watch - the stores of one data directory; the caller sets those that it has
 * @disk: store with a journal, or NULL
 * @sqlite: plain store, or NULL
 * @log: append log, or NULL
 * @polled: called after each poll, with false if the disk is full or stalled; or NULL
 * @ctx: its argument
 * @env: private: event loop, NULL while stopped
 * @directory: private: named in reports
 * @timer: private
 * @space: private: of @disk at the last poll
 * @error: private: the last one that was logged
 */
struct disk_watch {
	struct store_disk *disk;
	struct store_sqlite *sqlite;
	struct store_log_file *log;
	void (*polled)(void *ctx, bool writable);
	void *ctx;
	struct env *env;
	const char *directory;
	struct env_timer timer;
	struct store_sqlite_space space;
	char error[STORE_REASON_MAX];
};

/**
 * disk_watch_start() - poll now, and then periodically
 * @w: watch
 * @env: event loop
 * @directory: data directory, valid until disk_watch_stop()
 */
void disk_watch_start(struct disk_watch *w, struct env *env, const char *directory);

/* Log the cause of the last error of a store, once. Each poll and disk_watch_stop() do so too. */
void disk_watch_log_error(struct disk_watch *w);

/**
 * disk_watch_stop() - stop polling, before a store is closed
 * @w: watch, started or not
 */
void disk_watch_stop(struct disk_watch *w);

#endif
