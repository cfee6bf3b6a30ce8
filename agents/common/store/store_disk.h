/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The store of an agent that writes much: the journal (journal.h) over the append log
 * in files and SQLite, in one folder. "store.db" is the database and "store.log" the folder of
 * the log. A large database moves its rows to RocksDB, in "store.db.rocksdb".
 * A database of an older version, without a log, is taken as it is; the older
 * version then refuses it, as it would not see what is only in the log.
 */
#ifndef _XOS_STORE_STORE_DISK_H
#define _XOS_STORE_STORE_DISK_H

#include <common/store/cache.h>
#include <common/store/journal.h>
#include <common/store/log_file.h>
#include <common/store/repair/scrub.h>
#include <common/store/rocksdb/rocks.h>
#include <common/store/database.h>

struct store_disk;

/* The directory of a converted database. */
#define STORE_DISK_ROCKSDB  "store.db" ROCKS_SUFFIX
/* Bytes that must be free for writes to be accepted. */
#define STORE_DISK_ROOM_MIN (256 * 1024)

/**
 * struct store_disk_config - where and how much
 * @folder: exists, and nobody else uses these names in it
 * @table_max: bytes in memory that are not in the database, more is refused; 0: 64 MiB.
 *	The cache of the database gets a quarter as much again.
 * @sqlite_max: size from which a database of short rows is converted to RocksDB; 0: never
 * @segment_bytes: of the log; 0: 4 MiB
 * @env: of struct store_sqlite_config
 * @flushed: the owner calls store_disk_flush() before it waits; else each write is on its way at once
 * @wakeup: called on threads of the store: store_disk_poll() has something to do
 * @wakeup_ctx: argument of @wakeup
 */
struct store_disk_config {
	const char *folder;
	uint64_t table_max;
	uint64_t sqlite_max;
	uint64_t segment_bytes;
	struct env *env;
	bool flushed;
	void (*wakeup)(void *ctx);
	void *wakeup_ctx;
};

/**
 * store_disk_open() - open a store, or make an empty one
 * @config: copied
 * @out: result
 * @reason: at least STORE_REASON_MAX bytes: what is wrong
 *
 * Return: 0 or a negative errno of store_sqlite_open(), store_log_file_open() or
 * store_journal_open().
 */
int store_disk_open(const struct store_disk_config *config, struct store_disk **out, char *reason);

/**
 * store_disk_close() - sync what was submitted and close
 * @d: store; NULL is ignored
 *
 * Tickets that were not reported yet are forgotten.
 */
void store_disk_close(struct store_disk *d);

/**
 * store_disk_store() - the interface that cores get
 * @d: store
 *
 * Return: the interface, as long as @d.
 */
struct store *store_disk_store(struct store_disk *d);

/**
 * store_disk_cache_counters() - counters of the cache in front of the database
 * @d: store
 *
 * Return: the counters.
 */
struct store_cache_counters store_disk_cache_counters(const struct store_disk *d);

/**
 * store_disk_stats() - counters of the writes
 * @d: store
 *
 * Return: the counters.
 */
struct store_journal_stats store_disk_stats(const struct store_disk *d);

/**
 * struct store_disk_usage - the space of a store, in bytes
 * @capacity: what its data may take before the disk is full; 0 only if the file system has no size
 * @used: what its data takes; more than @capacity if other files have taken the reserve
 */
struct store_disk_usage {
	uint64_t capacity;
	uint64_t used;
};

/* Measure the space. The store's own writes do not change the capacity; those of other programs do. */
struct store_disk_usage store_disk_usage(const struct store_disk *d);

/* Accept writes of @key, which must stay valid, into the preallocated log even without free space. */
void store_disk_exempt(struct store_disk *d, struct bytes key);

/* The size of the database, and its compactions. */
struct store_sqlite_space store_disk_space(const struct store_disk *d);

const struct store_scrub *store_disk_scrub(const struct store_disk *d);

/**
 * store_disk_flush() - let all that was submitted become durable, with one sync
 * @d: store with struct store_disk_config.flushed
 */
void store_disk_flush(struct store_disk *d);

/**
 * store_disk_poll() - report what is synced; on the loop's thread, after a wakeup
 * @d: store
 */
void store_disk_poll(struct store_disk *d);

/**
 * store_disk_failed() - did a write or a sync fail? The process should end then
 * @d: store
 *
 * Return: true from the failure on.
 */
bool store_disk_failed(struct store_disk *d);

/**
 * store_disk_damaged() - has a checksum of the database been wrong?
 * @d: store
 *
 * Return: true from then on. For what is met while it opens store_disk_open() says -EBADMSG.
 */
bool store_disk_damaged(struct store_disk *d);

/* Did the log have damage, but only in records that the database has too? */
bool store_disk_log_skipped(struct store_disk *d);

/* As store_sqlite_error(), for the log too. */
bool store_disk_error(struct store_disk *d, char *reason);

/**
 * store_disk_look() - measure the free space, and give space that is not in use back
 * @d: store; the owner calls this about twice a second
 */
void store_disk_look(struct store_disk *d);

/**
 * store_disk_stalled() - sample the progress of both writers; see store_writer_stalled()
 * @d: store
 *
 * Return: the number of intervals for which the oldest current commit has been running. A slow
 * database counts only once it holds new writes back.
 */
uint32_t store_disk_stalled(struct store_disk *d);

/* Its last result. */
uint32_t store_disk_blocked(const struct store_disk *d);

/**
 * store_disk_full() - is the disk too full for batches that add data?
 * @d: store
 *
 * The last quarter of the file system, at most 64 MiB or ROCKS_RESERVE, is reserved for the others,
 * so that keys can be deleted.
 *
 * Return: as store_disk_refuses_all().
 */
int store_disk_full(struct store_disk *d);

/**
 * store_disk_refuses_all() - is the disk too full for any batch?
 * @d: store
 *
 * With less than STORE_DISK_ROOM_MIN nothing more is accepted (-ENOSPC), until there is more, nor
 * while the log has no room. What was accepted is kept.
 *
 * Return: 0 when it is not; -ENOSPC, or another reason of store_log_file_full().
 */
int store_disk_refuses_all(struct store_disk *d);

#endif
