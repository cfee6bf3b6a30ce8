// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/store_disk.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <common/base/minmax.h>
#include <common/store/filter.h>
#include <common/store/space.h>

#define PATH_BYTES_MAX	512
#define TABLE_MAX	(64ULL * 1024 * 1024)
/* Small: every agent has two of them at least. */
#define SEGMENT_BYTES	(4ULL * 1024 * 1024)
#define LOG_BYTES_MAX	(1024ULL * 1024 * 1024)
/* A move begins when the table has this many eighths of its limit; the next table gets the rest. */
#define MOVE_EIGHTHS	5
/* The same with RocksDB, which gains little from large moves and has buffers of its own. */
#define ROCKS_EIGHTHS	2
/* It also begins when the log is this many times that table or the database, or this share of the free space. */
#define LOG_TABLES	6
#define LOG_DATABASES	12
#define LOG_SHARE	16
/* The log must hold the records of a running move and of what comes meanwhile. */
#define MOVE_BYTES_MAX	(LOG_BYTES_MAX / 8)
#define MOVE_LOG_MAX	(LOG_BYTES_MAX / 8 * 3)
/* Pause before a batch of a move that is ahead of the writers. */
#define MOVE_PAUSE_NS	(50 * ENV_MS)
/* Free space that only deletes may use: a quarter of the file system, up to this. */
#define RESERVE_MAX	(64ULL * 1024 * 1024)
/* A byte that is written takes space in the log, the write-ahead log and the database. */
#define COPIES		3
/* Sizes of the table and of the log for a move while space is low. */
#define MOVE_BYTES_LOW	(512ULL * 1024)
#define MOVE_LOG_LOW	(3 * MOVE_BYTES_LOW)
/* The store is idle after so many looks with so few batches each. */
#define IDLE_LOOKS	6
#define IDLE_BATCHES	8
/* After a look that found this many new items, the log keeps its free segments for this many looks. */
#define BURST_ITEMS	256
#define BURST_LOOKS	60
/* Changes reach the database within so many looks; in an idle store at once from this size on. */
#define MOVE_LOOKS	600
#define MOVE_BYTES_IDLE 4096
/* Records that the filter scans after each sync, and at each look. */
#define FILTER_POLL	256
#define FILTER_LOOK	4096
/* RocksDB rewrites a row about ten times, which for longer rows costs more than a page of SQLite. */
#define CONVERT_ROW	1024
/* A node that writes fewer keys gains nothing. */
#define CONVERT_MOVED	8192
/* Looks between two attempts. */
#define CONVERT_LOOKS	60

/**
 * struct store_disk - the store
 * @base: database
 * @filter: in front of @base
 * @cache: in front of @filter
 * @log: log
 * @journal: the journal over both
 * @table_max: limit of the journal's table
 * @sqlite_max: see struct store_disk_config
 * @segment_bytes: of @log
 * @convert_wait: looks until a conversion may be tried again
 * @credit: disk space that added data may take before the free space is measured again
 * @low: space is so low that the files are kept as small as possible
 * @batches: accepted until the last look
 * @items: their operations
 * @moves: completed until then
 * @idle: consecutive looks that found few new batches
 * @burst: looks for which another burst of writes is still expected
 * @unmoved: looks since the last move
 * @held_back: batches that had been refused or delayed when the database last made progress
 * @blocked: see store_disk_blocked()
 * @scrub: of @base
 * @folder: the directory
 */
struct store_disk {
	struct store_sqlite *base;
	struct store_filter *filter;
	struct store_cache *cache;
	struct store_log_file *log;
	struct store_journal *journal;
	uint64_t table_max;
	uint64_t sqlite_max;
	uint64_t segment_bytes;
	uint32_t convert_wait;
	uint64_t credit;
	bool low;
	uint64_t batches;
	uint64_t items;
	uint64_t moves;
	uint32_t idle;
	uint32_t burst;
	uint32_t unmoved;
	uint64_t held_back;
	uint32_t blocked;
	struct store_scrub scrub;
	char folder[PATH_BYTES_MAX];
};

/*
 * A move rewrites each page that it changes, however few of its keys, so the table gets as large as it
 * may. Keys that are written repeatedly fill only the log. That grows with the database, from the table's
 * limit on, so moves take a bounded share of the time and a small store stays small.
 */
static void move_size_set(struct store_disk *d, uint64_t free)
{
	struct store_sqlite_space space = store_sqlite_space(d->base);
	uint64_t table = min_u64(d->table_max / 8 * (space.rocksdb ? ROCKS_EIGHTHS : MOVE_EIGHTHS),
				 d->low ? MOVE_BYTES_LOW : MOVE_BYTES_MAX);
	uint64_t log = min_u64(LOG_DATABASES * space.used, free / LOG_SHARE);
	uint64_t most = min_u64(LOG_TABLES * table, d->low ? MOVE_LOG_LOW : MOVE_LOG_MAX);

	store_journal_move_at(d->journal, table,
			      min_u64(log > d->table_max ? log : d->table_max, most));
}

/*
 * Free pages of the database take new data, although they may be slow to return to the file system, or
 * need space for a compaction. On its way there the data uses part of the reserve.
 */
static uint64_t pages_credit(struct store_disk *d, uint64_t free, uint64_t reserve)
{
	uint64_t pages = store_sqlite_space(d->base).free;

	return pages > reserve / 2 && free > reserve / 2 ? reserve / 4 : 0;
}

static uint64_t reserve_of(const struct store_disk *d, struct store_space space)
{
	return min_u64(space.size / 4,
		       store_sqlite_space(d->base).rocksdb ? ROCKS_RESERVE : RESERVE_MAX);
}

static void space_measure(struct store_disk *d)
{
	struct store_journal_stats stats;
	struct store_space space = store_space_at(d->folder);
	uint64_t free = space.free, reserve;

	if (space.size == UINT64_MAX) {
		d->credit = RESERVE_MAX;
		return;
	}
	reserve = reserve_of(d, space);
	store_journal_shut(d->journal, free < STORE_DISK_ROOM_MIN);
	store_journal_stats(d->journal, &stats);
	/* What is only in the log will take space in the database. */
	free -= stats.unmoved < free ? stats.unmoved : free;
	d->credit = free > reserve ? free - reserve : 0;
	d->low = d->credit < reserve;
	d->credit += pages_credit(d, free, reserve);
	move_size_set(d, free);
	/* A new segment is filled with zeros first, so a burst without free ones writes twice as much. */
	store_log_file_shed(d->log, d->low || (d->idle >= IDLE_LOOKS && !d->burst));
}

static bool may_grow(void *ctx, uint64_t bytes)
{
	struct store_disk *d = ctx;

	if (d->credit < COPIES * bytes + STORE_DISK_ROOM_MIN)
		space_measure(d);
	if (d->credit < STORE_DISK_ROOM_MIN)
		return false;
	d->credit -= COPIES * bytes < d->credit ? COPIES * bytes : d->credit;
	return true;
}

static bool is_full(void *ctx)
{
	return store_disk_refuses_all(ctx) == -ENOSPC;
}

static bool may_patch(void *ctx)
{
	struct store_disk *d = ctx;

	return store_sqlite_converted(d->base);
}

static int open_base(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	struct store_sqlite_config c = { .journal = true,
					 .lazy_ns = MOVE_PAUSE_NS,
					 .env = config->env,
					 .wakeup = config->wakeup,
					 .wakeup_ctx = config->wakeup_ctx };
	char path[PATH_BYTES_MAX], log[PATH_BYTES_MAX];

	snprintf(path, sizeof(path), "%s/store.db", config->folder);
	snprintf(log, sizeof(log), "%s/store.log", config->folder);
	/* The log is created first, so that no crash leaves a database without one. */
	if (access(path, F_OK) && mkdir(log, 0700) && errno != EEXIST) {
		snprintf(reason, STORE_REASON_MAX, "%s/store.log: %s", config->folder,
			 strerror(errno));
		return -EIO;
	}
	c.path = path;
	return store_sqlite_open(&c, &d->base, reason);
}

static int open_log(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	struct store_log_file_config c = { .segment_bytes = config->segment_bytes ?: SEGMENT_BYTES,
					   .bytes_max = LOG_BYTES_MAX,
					   .flushed = config->flushed,
					   .wakeup = config->wakeup,
					   .wakeup_ctx = config->wakeup_ctx };
	char path[PATH_BYTES_MAX];

	snprintf(path, sizeof(path), "%s/store.log", config->folder);
	c.path = path;
	if (store_sqlite_had_journal(d->base) && access(path, F_OK) && errno == ENOENT) {
		snprintf(reason, STORE_REASON_MAX, "%s/store.log: the directory is missing",
			 config->folder);
		return -EBADMSG;
	}
	d->segment_bytes = c.segment_bytes;
	c.obsolete = store_journal_moved(store_sqlite_store(d->base));
	return store_log_file_open(&c, &d->log, reason);
}

static int open_journal(struct store_disk *d, const struct store_disk_config *config, char *reason)
{
	uint64_t table_max = config->table_max ? config->table_max : TABLE_MAX;
	struct store_journal_config c = {
		.log = store_log_file_log(d->log),
		.move_bytes = table_max / 8 < MOVE_BYTES_MAX / 2 ? table_max / 8 :
								   MOVE_BYTES_MAX / 2,
		.table_max = table_max,
		.may_grow = may_grow,
		.is_full = is_full,
		.may_patch = may_patch,
		.ctx = d,
	};
	int err;

	d->table_max = table_max;
	d->sqlite_max = config->sqlite_max;
	d->filter = store_filter_open(store_sqlite_store(d->base), table_max / 8,
				      store_sqlite_space(d->base).rows);
	if (d->filter)
		d->cache = store_cache_open(store_filter_store(d->filter), table_max / 8 * 3);
	c.base = d->cache ? store_cache_store(d->cache) : NULL;
	err = d->cache ? store_journal_open(&c, &d->journal) : -ENOMEM;
	if (!err)
		space_measure(d);
	if (err && store_sqlite_damaged(d->base))
		err = -EBADMSG;
	if (err && !store_disk_error(d, reason))
		snprintf(reason, STORE_REASON_MAX, "%s/store.log: %s", config->folder,
			 err == -EBADMSG ? "does not continue store.db; one of them has lost data" :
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
	store_cache_close(d->cache);
	store_filter_close(d->filter);
	free(d);
}

struct store *store_disk_store(struct store_disk *d)
{
	return store_journal_store(d->journal);
}

struct store_cache_counters store_disk_cache_counters(const struct store_disk *d)
{
	struct store_cache_counters c = store_cache_counters(d->cache);

	c.filtered = store_filter_answered(d->filter);
	return c;
}

struct store_journal_stats store_disk_stats(const struct store_disk *d)
{
	struct store_journal_stats stats;

	store_journal_stats(d->journal, &stats);
	return stats;
}

struct store_sqlite_space store_disk_space(const struct store_disk *d)
{
	return store_sqlite_space(d->base);
}

const struct store_scrub *store_disk_scrub(const struct store_disk *d)
{
	return &d->scrub;
}

void store_disk_flush(struct store_disk *d)
{
	store_log_file_flush(d->log);
}

void store_disk_poll(struct store_disk *d)
{
	store_log_file_poll(d->log);
	store_sqlite_poll(d->base);
	store_filter_step(d->filter, FILTER_POLL);
}

bool store_disk_failed(struct store_disk *d)
{
	return store_log_file_failed(d->log) || store_sqlite_failed(d->base);
}

bool store_disk_damaged(struct store_disk *d)
{
	return store_sqlite_damaged(d->base);
}

bool store_disk_log_skipped(struct store_disk *d)
{
	struct store_log_file_stats stats;

	store_log_file_stats(d->log, &stats);
	return stats.skipped;
}

bool store_disk_error(struct store_disk *d, char *reason)
{
	return store_log_file_error(d->log, reason) || store_sqlite_error(d->base, reason);
}

static void convert_if_large(struct store_disk *d, uint64_t moved)
{
	struct store_sqlite_space space = store_sqlite_space(d->base);

	d->convert_wait -= d->convert_wait > 0;
	if (space.rocksdb || !d->sqlite_max || space.used < d->sqlite_max || d->convert_wait)
		return;
	if (moved < CONVERT_MOVED || store_filter_keys(d->filter) < space.used / CONVERT_ROW)
		return;
	store_sqlite_convert(d->base);
	d->convert_wait = CONVERT_LOOKS;
}

void store_disk_look(struct store_disk *d)
{
	struct store_journal_stats stats;
	bool eager;

	store_journal_stats(d->journal, &stats);
	d->idle = stats.batches - d->batches < IDLE_BATCHES ? d->idle + 1 : 0;
	d->unmoved = stats.moves == d->moves ? d->unmoved + 1 : 0;
	d->burst = stats.items - d->items >= BURST_ITEMS ? BURST_LOOKS : d->burst - (d->burst > 0);
	d->batches = stats.batches;
	d->items = stats.items;
	d->moves = stats.moves;
	store_journal_unthrottle(d->journal);
	store_log_file_retry(d->log);
	store_filter_step(d->filter, FILTER_LOOK);
	store_scrub_step(&d->scrub, d->base);
	space_measure(d);
	/* Deletes free nothing before they have reached the database. */
	eager = d->low || d->idle >= IDLE_LOOKS;
	if ((eager && stats.unmoved >= MOVE_BYTES_IDLE) || d->unmoved >= MOVE_LOOKS)
		store_journal_move(d->journal);
	convert_if_large(d, stats.moved);
	if (d->credit < STORE_DISK_ROOM_MIN)
		store_sqlite_shrink(d->base, STORE_SHRINK_FULL);
	else
		store_sqlite_shrink(d->base, eager ? STORE_SHRINK_EAGER : STORE_SHRINK_ROUTINE);
}

uint32_t store_disk_stalled(struct store_disk *d)
{
	uint32_t log = store_log_file_stalled(d->log), base = store_sqlite_stalled(d->base);
	const struct store_journal_stats stats = store_disk_stats(d);
	uint32_t longest = log > base ? log : base;

	if (!base)
		d->held_back = stats.refused + stats.throttled;
	d->blocked = d->held_back == stats.refused + stats.throttled ? log : longest;
	return d->blocked;
}

uint32_t store_disk_blocked(const struct store_disk *d)
{
	return d->blocked;
}

int store_disk_refuses_all(struct store_disk *d)
{
	struct store_journal_stats stats;

	store_journal_stats(d->journal, &stats);
	if (stats.shut)
		return -ENOSPC;
	return store_sqlite_full(d->base) ?: store_log_file_full(d->log);
}

int store_disk_full(struct store_disk *d)
{
	return store_disk_refuses_all(d) ?: d->credit < STORE_DISK_ROOM_MIN ? -ENOSPC : 0;
}

void store_disk_exempt(struct store_disk *d, struct bytes key)
{
	store_journal_exempt(d->journal, key);
}

static uint64_t file_bytes(const struct store_disk *d, const char *name)
{
	char path[2 * PATH_BYTES_MAX];
	struct stat st;

	snprintf(path, sizeof(path), "%s/%s", d->folder, name);
	return stat(path, &st) ? 0 : (uint64_t)st.st_size;
}

/* The database with its free pages, and the part of both logs that is released when space is low. */
static uint64_t allocated_bytes(const struct store_disk *d, const struct store_sqlite_space *db)
{
	struct store_log_file_stats log;

	store_log_file_stats(d->log, &log);
	return (max_u64(log.segments, 1) - 1) * d->segment_bytes +
	       (db->rocksdb ? db->used : file_bytes(d, "store.db") + file_bytes(d, "store.db-wal"));
}

struct store_disk_usage store_disk_usage(const struct store_disk *d)
{
	struct store_sqlite_space db = store_sqlite_space(d->base);
	struct store_disk_usage usage = { .used = db.used + store_disk_stats(d).unmoved };
	struct store_space space = store_space_at(d->folder);
	uint64_t reserve = reserve_of(d, space), all;

	if (space.size == UINT64_MAX)
		return usage;
	all = space.free + allocated_bytes(d, &db);
	/* Without any free space, not even a delete can be stored. */
	usage.capacity = all > reserve && space.free >= STORE_DISK_ROOM_MIN ? all - reserve : 1;
	return usage;
}
