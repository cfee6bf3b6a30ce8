/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Which engine has the rows of a database, and their conversion from SQLite to RocksDB. The SQLite
 * file exists in both cases; its format tells them apart.
 */
#ifndef _XOS_STORE_CONVERT_H
#define _XOS_STORE_CONVERT_H

#include <common/store/engine.h>

struct engines;

/* Return: as store_sqlite_open(). */
int engines_open(const struct store_sqlite_config *config, const struct engine_errors *errors,
		 struct engines **out, char *reason);
/* @e may be NULL. */
void engines_close(struct engines *e);

/* On the writer's thread: the engine that has all committed rows. */
struct engine *engines_writer(struct engines *e);
/* Likewise: as struct engine_ops.reclaim. These steps also carry out a conversion. */
int engines_reclaim(struct engines *e, enum store_shrink effort);

/* The rest is for the event loop. Return: the engine for one read. */
struct engine *engines_reader(struct engines *e);
/* Let the next read see all commits so far. */
void engines_refresh(struct engines *e);
/* Does a conversion, or a replaced file, wait for engines_reclaim()? */
bool engines_pending(const struct engines *e);
/* Set the members of @space that describe compactions and the conversion. */
void engines_describe(const struct engines *e, struct store_sqlite_space *space);

/* As the store_sqlite_ functions of the same names. */
void engines_convert(struct engines *e);
void engines_uncache(struct engines *e);
bool engines_had_journal(const struct engines *e);

/* RocksDB as the destination of a compaction (sqlite/compact.h). */
extern const struct compact_export convert_to_rocksdb;

#endif
