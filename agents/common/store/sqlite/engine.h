/* SPDX-License-Identifier: GPL-2.0-or-later */
/* SQLite as a storage engine, and the replacement of its file by a compaction. */
#ifndef _XOS_STORE_SQLITE_ENGINE_H
#define _XOS_STORE_SQLITE_ENGINE_H

#include <limits.h>

#include <common/store/engine.h>
#include <common/store/sqlite/shrink.h>

/**
 * struct sqlite_engine - an SQLite file
 * @engine: interface; the owner sets its errors
 * @opened: set by the owner: the writer has opened the file or its replacement, which the reader
 *	does not see yet. Returns 0, or a negative errno and a reason
 * @config: of the database
 * @had_journal: see store_sqlite_had_journal()
 * @reader: the event loop's connection
 * @reading: it is in the transaction that the reads of one iteration of the loop share
 * @read_timer: ends that transaction
 * @new_reader: opened by the writer after a compaction, for the loop to take
 * @old_reader: left by the loop, for the writer to free the old file
 * @db: the writer's connection
 * @shrink: the writer's compactions
 * @switching: the replacement is not open yet
 * @linked: the old file has another name, so it must not be truncated
 * @path: the file, without symbolic links
 */
struct sqlite_engine {
	struct engine engine;
	int (*opened)(struct sqlite_engine *s, int64_t format, char *reason);
	struct store_sqlite_config config;
	bool had_journal;
	struct kv_db *reader;
	bool reading;
	struct env_timer read_timer;
	struct kv_db *_Atomic new_reader;
	struct kv_db *_Atomic old_reader;
	struct kv_db *db;
	struct shrink shrink;
	bool switching;
	bool linked;
	char path[PATH_MAX];
};

/* @s is otherwise zeroed, and must be closed in any case. Return: as store_sqlite_open(). */
int sqlite_engine_open(struct sqlite_engine *s, const struct store_sqlite_config *config,
		       char *reason);

/* On the loop, before each read: the old file lacks what was committed after a compaction. */
void sqlite_engine_follow(struct sqlite_engine *s);

/* On the loop: let the next read see all commits so far. */
void sqlite_engine_refresh(struct sqlite_engine *s);

/* On the loop: as store_sqlite_uncache(). */
void sqlite_engine_uncache(struct sqlite_engine *s);

/*
 * On the writer's thread, before a step of reclaiming: continue a replacement of the file.
 * Return: 0 if none is left, 1 if this call takes the place of that step, or an error as of a commit.
 */
[[nodiscard]] int sqlite_engine_replace(struct sqlite_engine *s);

#endif
