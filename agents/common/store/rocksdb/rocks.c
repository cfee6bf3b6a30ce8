// SPDX-License-Identifier: GPL-2.0-or-later
#include <common/store/rocksdb/rocks.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <common/env/descriptors.h>
#include <common/store/priority.h>
#include <common/store/rocksdb/chain.h>
#include <common/store/rocksdb/library.h>
#include <common/store/space.h>
#include <common/store/database.h>

/* A file with this many deletes among twice as many adjacent rows is compacted, level by level. */
#define DELETES_DENSE 128
/* Scans step over the deletes in the memtable, so it is flushed when it has this many. */
#define DELETES_FLUSH 4096
/* Under load, a compaction that deletes have caused is followed by a pause this many times as long, */
#define PAUSE_TIMES   4
/* until this much was written since none was pending. That is less than fills the first level. */
#define PAUSE_BYTES   (40ULL * 1024 * 1024)
/* What a row takes in the memtable besides its key and value. */
#define ROW_BYTES     24
/* Free space that a commit leaves for a flush of the memtable. */
#define COMMIT_BYTES  (16ULL * 1024 * 1024)
/* Opening writes files, and perhaps the memtables. On a full disk it uses the space of this file. */
#define SPARE_NAME    "/spare-space"
#define SPARE_BYTES   (20ULL * 1024 * 1024)
#define OPEN_BYTES    (1024ULL * 1024)
#define LEVELS	      7
/* Descriptors that must be free before a database is closed to open it again. */
#define REOPEN_FILES  8
/* This empty file records that the first link of the chain is in a table file. */
#define CHAINED_NAME  "/chained"

/* clang-format off */
static const char tuning[] =
	/* Small buffers and files bound the memory, and the space that a compaction needs. */
	"write_buffer_size=8M;max_write_buffer_number=2;"
	"target_file_size_base=16M;max_compaction_bytes=320M;"
	"level_compaction_dynamic_level_bytes=true;"
	"max_bytes_for_level_base=192M;max_bytes_for_level_multiplier=10;"
	/* Writes slow down long before they stop, because a stop looks like a hung disk. */
	"level0_file_num_compaction_trigger=8;"
	"level0_slowdown_writes_trigger=24;level0_stop_writes_trigger=256;"
	/* Nearly every write reads a row, which would decompress a block. */
	"compression=kNoCompression;"
	/* Output reaches the disk gradually, or its sync would delay those of the journal. */
	"bytes_per_sync=1M;"
	/* The store's own Bloom filter answers for absent keys, so the last level needs none. */
	"optimize_filters_for_hits=true;"
	"memtable_whole_key_filtering=true;memtable_prefix_bloom_size_ratio=0.02;"
	/* Indexes stay with their open files: in the block cache they would make a read twice as expensive. */
	"block_based_table_factory={block_cache=4M;index_block_restart_interval=8;"
		"filter_policy=bloomfilter:10:false};"
	/* Opening needs almost no disk space. */
	"avoid_flush_during_recovery=true;allow_fallocate=false;"
	/* A damaged write-ahead log ends there. The journal replays the rest, or detects the gap. */
	"wal_recovery_mode=kPointInTimeRecovery;"
	"max_manifest_file_size=4M;"
	/* Each shard rounds its share of the open files up. */
	"table_cache_numshardbits=2;"
	/* Debian's build of 7.8 aborts if it cannot write its file LOG, so only the start goes there. */
	"info_log_level=HEADER_LEVEL;keep_log_file_num=1;"
	"stats_dump_period_sec=0;stats_persist_period_sec=0";
/* clang-format on */

/**
 * struct backlog - what was written since no compaction was pending
 * @bytes: its size
 * @deletes: its deleted rows
 * @pause: calls of rocks_reclaim() until compactions may start again
 */
struct backlog {
	uint64_t bytes;
	uint64_t deletes;
	uint32_t pause;
};

/**
 * struct rocks - an open database
 * @lib: the library
 * @db: its handle; NULL after db_reopen() has failed
 * @db_lock: held by a reader, and by the writing thread while it replaces @db
 * @getting: options of a point read
 * @scanning: options of a scan; the members below belong to the writing thread
 * @writing: options of a commit
 * @flushing: options of a flush
 * @batch: changes since the last commit, or NULL
 * @batch_bytes: its keys and values
 * @chain: links the commits
 * @created: the database is still being filled in key order, and links would make its files overlap
 * @deletes: rows deleted since rocks_reclaim() last flushed the memtable
 * @changes: rows changed since it last began to compact all levels
 * @levels_left: rounds that this compaction may still need
 * @backlog: decides about @paused
 * @paused: no compaction starts
 * @spare: SPARE_NAME has its space
 * @directory: of the database
 * @spare_path: of SPARE_NAME
 * @chained_path: of CHAINED_NAME
 */
struct rocks {
	const struct rocksdb_library *lib;
	rocksdb_t *db;
	pthread_rwlock_t db_lock;
	rocksdb_readoptions_t *getting;
	rocksdb_readoptions_t *scanning;
	rocksdb_writeoptions_t *writing;
	rocksdb_flushoptions_t *flushing;
	rocksdb_writebatch_t *batch;
	uint64_t batch_bytes;
	struct chain chain;
	bool created;
	uint64_t deletes;
	uint64_t changes;
	uint32_t levels_left;
	struct backlog backlog;
	bool paused;
	bool spare;
	char directory[PATH_MAX];
	char spare_path[PATH_MAX + sizeof(SPARE_NAME)];
	char chained_path[PATH_MAX + sizeof(CHAINED_NAME)];
};

static _Thread_local char last_error[STORE_REASON_MAX];

const char *rocks_error(void)
{
	return last_error;
}

/* The C interface reports a status only as text, which this frees. */
static int status_take(const struct rocks *r, char *status)
{
	/* The first match counts: RocksDB also reports a file that it may not open as corruption. */
	static const struct {
		const char *text;
		int err;
	} causes[] = {
		{ "Too many open files", -EMFILE },
		{ "Permission denied", -EIO },
		{ "Operation not permitted", -EIO },
		{ "Cannot allocate memory", -EIO },
		{ "No space left on device", -ENOSPC },
		{ "Corruption:", -EBADMSG },
		{ "No such file or directory", -EBADMSG },
		{ "does not exist", -EBADMSG },
		{ "While pread", -EBADMSG },
		{ "", -EIO },
	};
	size_t i = 0;

	if (!status)
		return 0;
	while (!strstr(status, causes[i].text))
		i++;
	if (strstr(status, r->directory))
		snprintf(last_error, sizeof(last_error), "%s", status);
	else
		snprintf(last_error, sizeof(last_error), "%.120s: %s", r->directory, status);
	r->lib->free(status);
	/* Damage to an unfinished copy is not damage to the store. */
	return r->created && causes[i].err == -EBADMSG ? -EIO : causes[i].err;
}

static const char *chars(struct bytes b)
{
	return b.len ? (const char *)b.data : "";
}

static bool disk_lacks(const char *directory, uint64_t bytes)
{
	return store_space_at(directory).free < bytes;
}

static uint64_t property(struct rocks *r, const char *name)
{
	uint64_t value = 0;

	return !r->db || r->lib->property_int(r->db, name, &value) ? 0 : value;
}

/* --- reading ----------------------------------------------------------------------- */

static int row_get(struct rocks *r, struct bytes key, struct buf *value)
{
	char *status = NULL;
	rocksdb_pinnableslice_t *found =
		r->lib->get_pinned(r->db, r->getting, chars(key), key.len, &status);
	const char *data;
	size_t len;
	int err;

	if (!found)
		return status_take(r, status) ?: -ENOENT;
	data = r->lib->pinnableslice_value(found, &len);
	err = buf_append(value, data, len);
	r->lib->pinnableslice_destroy(found);
	return err;
}

static int rows_scan(struct rocks *r, struct bytes from, struct bytes to, store_visit_fn visit,
		     void *ctx)
{
	const struct rocksdb_library *lib = r->lib;
	rocksdb_iterator_t *it;
	char *status = NULL;

	if (to.len && bytes_cmp(from, to) >= 0)
		return 0;
	/* With a bound, the search for the next row does not step over deleted rows beyond it. */
	lib->readoptions_set_iterate_upper_bound(r->scanning, to.len ? chars(to) : NULL, to.len);
	it = lib->create_iterator(r->db, r->scanning);
	for (lib->iter_seek(it, chars(from), from.len); lib->iter_valid(it); lib->iter_next(it)) {
		struct bytes key, value;

		key.data = (const uint8_t *)lib->iter_key(it, &key.len);
		value.data = (const uint8_t *)lib->iter_value(it, &value.len);
		if (!chain_is_link(key) && !visit(ctx, key, value))
			break;
	}
	lib->iter_get_error(it, &status);
	lib->iter_destroy(it);
	return status_take(r, status);
}

/* Return: 0, or an error while the database is closed. The lock is held in both cases. */
static int read_lock(struct rocks *r)
{
	pthread_rwlock_rdlock(&r->db_lock);
	if (r->db)
		return 0;
	snprintf(last_error, sizeof(last_error), "%.120s: %s", r->directory, strerror(EMFILE));
	return -EMFILE;
}

int rocks_get(struct rocks *r, struct bytes key, struct buf *value)
{
	int err = read_lock(r) ?: row_get(r, key, value);

	pthread_rwlock_unlock(&r->db_lock);
	return err;
}

int rocks_scan(struct rocks *r, struct bytes from, struct bytes to, store_visit_fn visit, void *ctx)
{
	int err = read_lock(r) ?: rows_scan(r, from, to, visit, ctx);

	pthread_rwlock_unlock(&r->db_lock);
	return err;
}

/* --- writing ----------------------------------------------------------------------- */

static rocksdb_writebatch_t *batch_for_change(struct rocks *r, size_t bytes)
{
	if (!r->batch)
		r->batch = r->lib->writebatch_create();
	r->batch_bytes += bytes;
	r->backlog.bytes += bytes + ROW_BYTES;
	r->changes++;
	return r->batch;
}

void rocks_put(struct rocks *r, struct bytes key, struct bytes value)
{
	r->lib->writebatch_put(batch_for_change(r, key.len + value.len), chars(key), key.len,
			       chars(value), value.len);
}

void rocks_write(struct rocks *r, const struct store_item *item)
{
	struct bytes key = store_item_key(item);

	if (!item->del) {
		rocks_put(r, key, store_item_value(item));
		return;
	}
	r->lib->writebatch_delete(batch_for_change(r, key.len), chars(key), key.len);
	r->deletes++;
	r->backlog.deletes++;
}

/* A change of options writes to the manifest, which needs space as a commit does. */
static void compactions_pause(struct rocks *r, bool pause)
{
	const char *name = "disable_auto_compactions", *value = pause ? "true" : "false";
	char *status = NULL;

	if (pause == r->paused || disk_lacks(r->directory, COMMIT_BYTES))
		return;
	r->lib->set_options(r->db, 1, &name, &value, &status);
	/* After an error the option may have either value, so the next call clears it. */
	r->paused = status_take(r, status) || pause;
}

static bool descriptors_available(const struct rocks *r)
{
	int fds[REOPEN_FILES], n = 0;

	while (n < REOPEN_FILES && (fds[n] = open(r->directory, O_RDONLY | O_CLOEXEC)) >= 0)
		n++;
	for (int i = 0; i < n; i++)
		close(fds[i]);
	return n == REOPEN_FILES;
}

static int db_open(struct rocks *r, bool create);

/* Once RocksDB has failed to create a file, it refuses all writes, and its C interface cannot resume them. */
static int db_reopen(struct rocks *r)
{
	int err;

	if (r->created || !descriptors_available(r))
		return -EMFILE;
	pthread_rwlock_wrlock(&r->db_lock);
	if (r->db)
		r->lib->close(r->db);
	r->db = NULL;
	r->paused = false;
	err = db_open(r, false);
	pthread_rwlock_unlock(&r->db_lock);
	return err;
}

static int batch_write(struct rocks *r)
{
	char *status = NULL;

	if (!r->db)
		return -EMFILE;
	if (!r->created)
		chain_extend(&r->chain, r->lib, r->batch);
	r->lib->write(r->db, r->writing, r->batch, &status);
	if (!r->created && !status)
		chain_committed(&r->chain);
	return status_take(r, status);
}

/* RocksDB 7.8 cannot always recover from a failed write to its log, so the space is checked first. */
int rocks_commit(struct rocks *r)
{
	int err;

	if (!r->batch)
		return 0;
	if (r->backlog.bytes >= PAUSE_BYTES)
		compactions_pause(r, false);
	err = disk_lacks(r->directory, r->batch_bytes + COMMIT_BYTES) ? -ENOSPC : batch_write(r);
	r->lib->writebatch_destroy(r->batch);
	r->batch = NULL;
	r->batch_bytes = 0;
	return err == -EMFILE ? db_reopen(r) ?: err : err;
}

/* --- reclaiming space -------------------------------------------------------------- */

/* RocksDB keeps a lasting error for the next commit, so reclaiming needs no results of these calls. */
static int memtable_flush(struct rocks *r)
{
	char *status = NULL;

	r->lib->flush(r->db, r->flushing, &status);
	r->deletes = 0;
	return status_take(r, status);
}

static void levels_compact_once(struct rocks *r)
{
	char *status = NULL;

	r->lib->suggest_compact_range(r->db, NULL, 0, NULL, 0, &status);
	status_take(r, status);
	r->levels_left--;
}

static void spare_allocate(struct rocks *r)
{
	int fd;

	if (r->spare || disk_lacks(r->directory, 4 * SPARE_BYTES))
		return;
	fd = open(r->spare_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	r->spare = !posix_fallocate(fd, 0, SPARE_BYTES);
	close(fd);
}

/*
 * Each memtable with many deletes starts a compaction of all that it overlaps, so a purge would keep
 * a CPU busy. After a pause, one compaction takes several of them. Return: true if there is work left.
 */
static bool compactions_pace(struct rocks *r, bool eager)
{
	bool running = property(r, "rocksdb.num-running-compactions");
	bool pending = running || property(r, "rocksdb.compaction-pending");
	struct backlog *b = &r->backlog;

	if (eager || b->bytes >= PAUSE_BYTES)
		b->pause = 0;
	else if (running && b->deletes >= DELETES_FLUSH)
		b->pause += PAUSE_TIMES;
	else if (b->pause)
		b->pause--;
	compactions_pause(r, b->pause);
	if (!pending)
		*b = (struct backlog){ .deletes = r->deletes, .pause = b->pause };
	return pending;
}

void rocks_reclaim(struct rocks *r, bool eager, bool full)
{
	if (!r->db)
		return;
	spare_allocate(r);
	/*
	 * A file that overlaps no other moves to the last level with its deletes. RocksDB looks for
	 * such files only when a snapshot is released.
	 */
	r->lib->release_snapshot(r->db, r->lib->create_snapshot(r->db));
	/* A flush would wait for compactions that are behind. */
	if (compactions_pace(r, eager || full))
		return;
	if (r->levels_left) {
		levels_compact_once(r);
	} else if (full && r->changes >= DELETES_DENSE) {
		memtable_flush(r);
		r->changes = 0;
		r->levels_left = LEVELS - 1;
	} else if (r->deletes >= (eager ? DELETES_DENSE : DELETES_FLUSH)) {
		memtable_flush(r);
	}
}

uint64_t rocks_bytes(struct rocks *r)
{
	return property(r, "rocksdb.total-sst-files-size");
}

uint64_t rocks_rows(struct rocks *r)
{
	return property(r, "rocksdb.estimate-num-keys");
}

/* --- opening and closing ----------------------------------------------------------- */

static void *compactor_create(void *rocks)
{
	const struct rocksdb_library *lib = ((struct rocks *)rocks)->lib;
	rocksdb_env_t *env = lib->create_default_env();

	store_priority_set(STORE_PRIORITY_COMPACTION);
	lib->env_set_low_priority_background_threads(env, 1);
	lib->env_destroy(env);
	return NULL;
}

/*
 * The process has one thread for compactions, which inherits the priority of its creator. No thread can
 * raise its priority again, so the creator is a temporary one. If that fails, opening creates the thread.
 */
static void compactor_start(struct rocks *r)
{
	pthread_t creator;

	if (!pthread_create(&creator, NULL, compactor_create, r))
		pthread_join(creator, NULL);
}

/* Opening for writing would delete the files that a damaged manifest no longer lists. */
static int db_verify(struct rocks *r, const rocksdb_options_t *options)
{
	char *status = NULL;
	rocksdb_t *db = r->lib->open_for_read_only(options, r->directory, false, &status);
	bool whole;

	if (!db)
		return status_take(r, status);
	whole = chain_read(&r->chain, r->lib, db, &status);
	r->lib->close(db);
	if (status || (whole && (r->chain.last || access(r->chained_path, F_OK))))
		return status_take(r, status);
	snprintf(
		last_error, sizeof(last_error),
		"%.120s: synced commits are missing from the MANIFEST or a write-ahead log (*.log)",
		r->directory);
	return -EBADMSG;
}

/* The flush puts all earlier rows where they cannot be lost without the first link. A full disk defers it. */
static void chain_start(struct rocks *r)
{
	int fd;

	if (r->created || !access(r->chained_path, F_OK))
		return;
	batch_for_change(r, 0);
	if (rocks_commit(r) || memtable_flush(r))
		return;
	fd = open(r->chained_path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd >= 0)
		close(fd);
}

/* The library's threads inherit the signal mask. */
static int db_open(struct rocks *r, bool create)
{
	const struct rocksdb_library *lib = r->lib;
	rocksdb_options_t *defaults = lib->options_create(), *options = lib->options_create();
	char *status = NULL;
	sigset_t all, old;
	int err = 0;

	lib->get_options_from_string(defaults, tuning, options, &status);
	lib->options_add_compact_on_deletion_collector_factory(options, 2 * (size_t)DELETES_DENSE,
							       DELETES_DENSE);
	/* This also bounds the memory for their indexes, about 50 KiB each. */
	lib->options_set_max_open_files(options, (int)descriptors_reserve(descriptors_limit()) / 2);
	lib->options_set_create_if_missing(options, create);
	lib->options_set_error_if_exists(options, create);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	compactor_start(r);
	if (!status && !create)
		err = db_verify(r, options);
	if (!status && !err)
		r->db = lib->open(options, r->directory, &status);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	lib->options_destroy(options);
	lib->options_destroy(defaults);
	return err ?: status_take(r, status);
}

static int db_setup(struct rocks *r, const char *file, bool create, char *reason)
{
	int err;

	r->created = create;
	snprintf(r->directory, sizeof(r->directory), "%s" ROCKS_SUFFIX, file);
	snprintf(r->spare_path, sizeof(r->spare_path), "%s" SPARE_NAME, r->directory);
	snprintf(r->chained_path, sizeof(r->chained_path), "%s" CHAINED_NAME, r->directory);
	if (disk_lacks(r->directory, SPARE_BYTES))
		unlink(r->spare_path);
	if (disk_lacks(r->directory, OPEN_BYTES)) {
		snprintf(reason, STORE_REASON_MAX,
			 "%s" ROCKS_SUFFIX ": the disk is full; free 1 MiB to open it", file);
		return -ENOSPC;
	}
	err = db_open(r, create);
	if (err)
		snprintf(reason, STORE_REASON_MAX, "%s", last_error);
	return err;
}

int rocks_open(const char *file, bool create, struct rocks **out, char *reason)
{
	const struct rocksdb_library *lib = rocksdb_library_load(reason);
	struct rocks *r;
	int err;

	if (!lib)
		return -ELIBACC;
	r = calloc(1, sizeof(*r));
	if (!r) {
		snprintf(reason, STORE_REASON_MAX, "out of memory");
		return -ENOMEM;
	}
	r->lib = lib;
	err = db_setup(r, file, create, reason);
	if (err) {
		free(r);
		return err;
	}
	pthread_rwlock_init(&r->db_lock, NULL);
	r->getting = lib->readoptions_create();
	r->scanning = lib->readoptions_create();
	r->writing = lib->writeoptions_create();
	r->flushing = lib->flushoptions_create();
	/* The store caches single rows itself. */
	lib->readoptions_set_fill_cache(r->getting, false);
	lib->writeoptions_set_sync(r->writing, true);
	/* The log may have brought changes back into the memtable. */
	r->deletes = property(r, "rocksdb.num-deletes-active-mem-table");
	r->changes = DELETES_DENSE;
	chain_start(r);
	*out = r;
	return 0;
}

void rocks_close(struct rocks *r)
{
	if (!r)
		return;
	if (r->db)
		r->lib->close(r->db);
	pthread_rwlock_destroy(&r->db_lock);
	if (r->batch)
		r->lib->writebatch_destroy(r->batch);
	r->lib->readoptions_destroy(r->getting);
	r->lib->readoptions_destroy(r->scanning);
	r->lib->writeoptions_destroy(r->writing);
	r->lib->flushoptions_destroy(r->flushing);
	free(r);
}

void rocks_remove(const char *file)
{
	char path[PATH_MAX];
	const struct dirent *entry;
	DIR *directory;

	snprintf(path, sizeof(path), "%s" ROCKS_SUFFIX, file);
	directory = opendir(path);
	if (!directory)
		return;
	while ((entry = readdir(directory)))
		unlinkat(dirfd(directory), entry->d_name, 0);
	closedir(directory);
	rmdir(path);
}
