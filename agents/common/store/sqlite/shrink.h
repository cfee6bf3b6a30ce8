/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Gives the free pages of an SQLite database back to the file system, in steps between its writes. A few
 * are released in place. For many, or in a file of an older release, the database is compacted.
 * A conversion to another engine runs in the same steps.
 */
#ifndef _XOS_STORE_SHRINK_H
#define _XOS_STORE_SHRINK_H

#include <stdatomic.h>

#include <common/store/sqlite/compact.h>

/**
 * struct shrink_size - the size of a database
 * @used: bytes in pages that are in use
 * @free: bytes in free pages
 * @incremental: free pages can be released a few at a time; not so in files of older releases
 */
struct shrink_size {
	uint64_t used;
	uint64_t free;
	bool incremental;
};

/**
 * struct shrink - the shrinking of one database
 * @config: of the database
 * @step_ns: a step starts no further work after this time
 * @next_ns: CLOCK_MONOTONIC before which no step runs
 * @compaction: the one in progress, or NULL
 * @converting: its destination if it is a conversion, or NULL
 * @convert: the next step shall try to begin a conversion to this; any thread may set this
 * @convert_error: why the last conversion did not begin or was abandoned, or 0; any thread may read this
 * @retry_ns: none begins before this time
 * @failures: compactions that have failed in a row
 * @compacted: all that have succeeded; any thread may read this and @abandoned
 * @abandoned: all that have failed
 */
struct shrink {
	const struct store_sqlite_config *config;
	uint64_t step_ns;
	uint64_t next_ns;
	struct compaction *compaction;
	const struct compact_export *converting;
	const struct compact_export *_Atomic convert;
	_Atomic int convert_error;
	uint64_t retry_ns;
	uint32_t failures;
	_Atomic uint64_t compacted;
	_Atomic uint64_t abandoned;
};

/**
 * enum shrink_result - the outcome of a step
 * @SHRINK_OK: the step is done, or it is too early for one
 * @SHRINK_FAILED: the database is as it was
 * @SHRINK_DAMAGED: likewise, because it has a damaged page or row
 * @SHRINK_REPLACED: it is a new file; see compact_install()
 */
enum shrink_result { SHRINK_OK, SHRINK_FAILED, SHRINK_DAMAGED, SHRINK_REPLACED };

/* Return: all zero if the size cannot be read. */
struct shrink_size shrink_measure(struct kv_db *db);

/* Is a step worth its time? @eager: even for a little space. */
bool shrink_wanted(const struct shrink *s, const struct shrink_size *size, bool eager);

/*
 * Do some work and empty the write-ahead log. Calls are then ignored for a while, so that steps take a
 * quarter of the time, or two thirds if @eager.
 */
enum shrink_result shrink_step(struct shrink *s, struct kv_db *db, bool eager);

/* Call this for every batch that @db has committed. */
void shrink_committed(struct shrink *s, const struct kv_db *db, struct store_item *const *items,
		      uint32_t n);

/* Abandon the compaction, if there is one, and delete its copy. */
void shrink_abandon(struct shrink *s);

#endif
