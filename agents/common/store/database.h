/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A durable store over a storage engine (engine.h). A thread of its own commits, in one transaction,
 * all batches that were submitted during its last commit. Until then they are in a map in front of
 * the engine, so that reads see them.
 *
 * Every database begins with SQLite. One with a journal can be converted to RocksDB (convert.h).
 */
#ifndef _XOS_STORE_DATABASE_H
#define _XOS_STORE_DATABASE_H

#include <common/base/counter.h>
#include <common/env/env.h>
#include <common/store/store.h>

#define STORE_REASON_MAX 256

/* Suffix of a file that belongs to a database without a journal, as the one with "-wal" does. */
#define STORE_SQLITE_DURABLE "-durable"

struct store_sqlite;

/**
 * struct store_sqlite_config - where and how much
 * @path: database file; its directory exists and nobody else uses it
 * @vfs: SQLite's name of a file system layer; NULL: the usual one
 * @journal: a log belongs to the database: it becomes one that is refused without this, as
 *	whoever does not know the log must not use it
 * @pending_bytes_max: unsynced keys and values, more is refused; 0: 16 MiB
 * @lazy_ns: the time that a lazy batch waits for one that is not; 0: 5 ms
 * @env: reads of one turn of its loop take one lock together; NULL: each takes its own
 * @wakeup: called on the writer's thread: store_sqlite_poll() has something to do
 * @wakeup_ctx: argument of @wakeup
 */
struct store_sqlite_config {
	const char *path;
	const char *vfs;
	bool journal;
	uint64_t pending_bytes_max;
	uint64_t lazy_ns;
	struct env *env;
	void (*wakeup)(void *ctx);
	void *wakeup_ctx;
};

/**
 * store_sqlite_open() - open a database, or make an empty one
 * @config: copied
 * @out: result
 * @reason: at least STORE_REASON_MAX bytes: what is wrong
 *
 * Return: 0, -ENOMEM, -EPROTO for a database of something else or another
 * format, -EBADMSG if a file is damaged, missing or older than the others, -EIO for everything else.
 */
int store_sqlite_open(const struct store_sqlite_config *config, struct store_sqlite **out,
		      char *reason);

/**
 * store_sqlite_close() - sync what was submitted and close
 * @s: store; NULL is ignored
 *
 * Tickets that were not reported yet are forgotten.
 */
void store_sqlite_close(struct store_sqlite *s);

/* Did a journal belong to the database before it was opened? */
bool store_sqlite_had_journal(const struct store_sqlite *s);

/**
 * store_sqlite_store() - the interface that cores get
 * @s: store
 *
 * Return: the interface, as long as @s.
 */
struct store *store_sqlite_store(struct store_sqlite *s);

/* Empty the page cache of the reading connection, so that reads check the file again. */
void store_sqlite_uncache(struct store_sqlite *s);

/**
 * store_sqlite_poll() - report what is synced; on the loop's thread, after a wakeup
 * @s: store
 */
void store_sqlite_poll(struct store_sqlite *s);

/**
 * store_sqlite_failed() - did a commit fail? The process should end then
 * @s: store
 *
 * Return: true from the failure on.
 */
bool store_sqlite_failed(struct store_sqlite *s);

/**
 * store_sqlite_damaged() - was something read that is not what was written?
 * @s: store
 *
 * What met it got -EIO; store_sqlite_open() says -EBADMSG instead.
 *
 * Return: true from the first wrong checksum or broken page on.
 */
bool store_sqlite_damaged(struct store_sqlite *s);

/* Copy the file and cause of the last error to @reason (STORE_REASON_MAX bytes). Return: is there one? */
bool store_sqlite_error(struct store_sqlite *s, char *reason);

/**
 * store_sqlite_full() - is the disk full?
 * @s: store; struct store_sqlite_config.wakeup is called when this changes
 *
 * What was submitted is kept, read, and tried again until there is room; nothing more is
 * accepted meanwhile (-ENOSPC).
 *
 * Return: 0, -ENOSPC, or -EMFILE if the store lacks file descriptors instead.
 */
int store_sqlite_full(struct store_sqlite *s);

/**
 * enum store_shrink - how much a store is to do for space
 * @STORE_SHRINK_ROUTINE: return large amounts
 * @STORE_SHRINK_EAGER: also small ones, and the write-ahead log
 * @STORE_SHRINK_FULL: all that it can, because writes are refused
 */
enum store_shrink { STORE_SHRINK_ROUTINE, STORE_SHRINK_EAGER, STORE_SHRINK_FULL };

/**
 * store_sqlite_shrink() - let the writer give free pages back to the file system, one step
 * @s: store with struct store_sqlite_config.journal
 * @effort: how much
 */
void store_sqlite_shrink(struct store_sqlite *s, enum store_shrink effort);

/**
 * store_sqlite_convert() - try once to move the rows to RocksDB
 * @s: store with struct store_sqlite_config.journal
 *
 * The work is done in the steps of store_sqlite_shrink(), while reads and writes continue.
 */
void store_sqlite_convert(struct store_sqlite *s);

#define STORE_SQLITE_SPACE_COUNTERS(X)                                                        \
	X(compactions, "store_compactions",                                                   \
	  "Times that the database was replaced by a compact copy or converted to RocksDB."); \
	X(compactions_failed, "store_compactions_failed",                                     \
	  "Compactions and conversions that were abandoned, usually for lack of disk space.")

/**
 * struct store_sqlite_space - the file of a store with a journal, as of the last commit
 * @used: bytes of the pages in use, or of RocksDB's tables
 * @free: bytes of the other pages
 * @rows: a rough estimate
 * @rocksdb: the rows are in RocksDB
 * @convert_error: why the last conversion failed: -ENOSPC, -ELIBACC or another error; or 0
 */
struct store_sqlite_space {
	uint64_t used;
	uint64_t free;
	uint64_t rows;
	STORE_SQLITE_SPACE_COUNTERS(COUNTER_FIELD);
	bool rocksdb;
	int convert_error;
};

struct store_sqlite_space store_sqlite_space(struct store_sqlite *s);

/* Does the database durably have a format that allows patches in its journal? */
bool store_sqlite_converted(struct store_sqlite *s);

/**
 * store_sqlite_stalled() - sample the writer's progress; see store_writer_stalled()
 * @s: store
 *
 * Return: the number of intervals for which the current commit has been running.
 */
uint32_t store_sqlite_stalled(struct store_sqlite *s);

/**
 * store_sqlite_groups() - transactions that were committed
 * @s: store
 *
 * Return: the number, for metrics.
 */
uint64_t store_sqlite_groups(struct store_sqlite *s);

#endif
