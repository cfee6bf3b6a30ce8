// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/store_disk.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#define PATH_BYTES_MAX	 512
#define TABLE_MAX	 (64ULL * 1024 * 1024)
/* Small: every agent has two of them at least. */
#define SEGMENT_BYTES	 (4ULL * 1024 * 1024)
#define LOG_BYTES_MAX	 (1024ULL * 1024 * 1024)
/* What is being moved must fit beside what comes meanwhile, in the table and six times in the log. */
#define MOVES_OF_A_TABLE 8
#define MOVE_BYTES_MAX	 (LOG_BYTES_MAX / 16)

struct store_disk {
	struct store_sqlite *base;
	struct store_log_file *log;
	struct store_journal *journal;
	char folder[PATH_BYTES_MAX];
};

static int open_base(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	struct store_sqlite_config c = { .journal = true,
					 .env = config->env,
					 .wakeup = config->wakeup,
					 .wakeup_ctx = config->wakeup_ctx };
	char path[PATH_BYTES_MAX];

	snprintf(path, sizeof(path), "%s/store.db", config->folder);
	c.path = path;
	return store_sqlite_open(&c, &d->base, reason);
}

static int open_log(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	struct store_log_file_config c = { .segment_bytes = SEGMENT_BYTES,
					   .bytes_max = LOG_BYTES_MAX,
					   .flushed = config->flushed,
					   .wakeup = config->wakeup,
					   .wakeup_ctx = config->wakeup_ctx };
	char path[PATH_BYTES_MAX];

	snprintf(path, sizeof(path), "%s/store.log", config->folder);
	c.path = path;
	return store_log_file_open(&c, &d->log, reason);
}

static int open_journal(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	uint64_t table_max = config->table_max ? config->table_max : TABLE_MAX;
	struct store_journal_config c = {
		.base = store_sqlite_store(d->base),
		.log = store_log_file_log(d->log),
		.move_bytes = table_max / MOVES_OF_A_TABLE,
		.table_max = table_max,
	};
	int err;

	if (c.move_bytes > MOVE_BYTES_MAX)
		c.move_bytes = MOVE_BYTES_MAX;
	err = store_journal_open(&c, &d->journal);
	if (err && store_sqlite_damaged(d->base))
		err = -EBADMSG;
	if (err)
		snprintf(reason, STORE_REASON_MAX, "%s/store.log: %s", config->folder,
			 err == -EBADMSG ? "damaged, or not the log of this store.db" :
					   strerror(-err));
	return err;
}

int store_disk_open(const struct store_disk_config *config, struct store_disk **out, char *reason)
{
	struct store_disk *d = calloc(1, sizeof(*d));
	int err;

	if (!d) {
		snprintf(reason, STORE_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	snprintf(d->folder, sizeof(d->folder), "%s", config->folder);
	err = open_base(d, config, reason);
	if (!err)
		err = open_log(d, config, reason);
	if (!err)
		err = open_journal(d, config, reason);
	if (err) {
		store_disk_close(d);
		return err;
	}
	*out = d;
	return 0;
}

void store_disk_close(struct store_disk *d)
{
	if (!d)
		return;
	store_log_file_close(d->log);
	store_sqlite_close(d->base);
	store_journal_close(d->journal);
	free(d);
}

struct store *store_disk_store(struct store_disk *d)
{
	return store_journal_store(d->journal);
}

void store_disk_flush(struct store_disk *d)
{
	store_log_file_flush(d->log);
}

void store_disk_poll(struct store_disk *d)
{
	store_log_file_poll(d->log);
	store_sqlite_poll(d->base);
}

bool store_disk_failed(struct store_disk *d)
{
	return store_log_file_failed(d->log) || store_sqlite_failed(d->base);
}

bool store_disk_damaged(struct store_disk *d)
{
	return store_sqlite_damaged(d->base);
}

void store_disk_look(struct store_disk *d)
{
	struct statvfs s;

	store_log_file_retry(d->log);
	if (!statvfs(d->folder, &s))
		store_journal_shut(d->journal, s.f_bavail * s.f_frsize < STORE_DISK_ROOM_MIN);
}

uint32_t store_disk_stalled(struct store_disk *d)
{
	uint32_t log = store_log_file_stalled(d->log), base = store_sqlite_stalled(d->base);

	return log > base ? log : base;
}

int store_disk_full(struct store_disk *d)
{
	struct store_journal_stats stats;

	store_journal_stats(d->journal, &stats);
	return stats.shut || store_sqlite_full(d->base) ? -ENOSPC : store_log_file_full(d->log);
}
