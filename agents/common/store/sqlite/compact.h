/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Compaction: the rows of a database are copied to a new file in key order, a part at a time, and that
 * file then takes its name. Changes of keys that have been copied go to both files. All of it runs on
 * the writer's thread. After any error the caller ends the compaction, and the database is as it was.
 *
 * A conversion is a compaction that copies the rows to another engine. Its new file only records that.
 */
#ifndef _XOS_STORE_COMPACT_H
#define _XOS_STORE_COMPACT_H

#include <common/store/sqlite/db.h>

struct compaction;

/**
 * struct compact_sink - takes the rows of a compaction; errors are negative errnos
 * @begin: start a transaction with rows of @from; may be NULL
 * @put: add a row
 * @write: set or delete the key of an item
 * @commit: make the transaction durable
 * @bytes: size of the copy so far
 */
struct compact_sink {
	int (*begin)(void *rows, const struct kv_db *from);
	int (*put)(void *rows, const struct kv_row *row);
	int (*write)(void *rows, const struct store_item *item);
	int (*commit)(void *rows);
	uint64_t (*bytes)(void *rows);
};

/**
 * struct compact_export - the destination of a conversion
 * @sink: fills it
 * @create: make an empty one beside @file
 * @close: also after @create has failed; deletes it unless it is @installed
 * @spared: disk space that must remain besides the copy
 */
struct compact_export {
	struct compact_sink sink;
	int (*create)(const char *file, void **rows, char *reason);
	void (*close)(const char *file, void *rows, bool installed);
	uint64_t spared;
};

/* Delete the copy that a crash may have left beside the database @path. */
void compact_clean(const char *path);

/* @config must outlast the compaction. @convert may be NULL. Return: 0 or a negative errno. */
int compact_begin(const struct store_sqlite_config *config, const struct compact_export *convert,
		  struct compaction **out);

/*
 * Copy at least one row of @from, and further ones until CLOCK_MONOTONIC reaches @end_ns.
 * Return: 0 if the copy is complete, -EAGAIN if not, -EBADMSG if @from is damaged, or another error.
 */
int compact_step(struct compaction *c, struct kv_db *from, uint64_t end_ns);

/* @from has committed @items. Return: 0 or a negative errno. */
int compact_mirror(struct compaction *c, const struct kv_db *from, struct store_item *const *items,
		   uint32_t n);

/* Return: the size of the copy so far. */
uint64_t compact_bytes(struct compaction *c);

/*
 * Rename the complete copy over @from. Return: 0 or a negative errno. After 0 the caller must sync the
 * directory before it writes to the database. Connections to the old file can still read it, and must be
 * closed with compact_close_old().
 */
[[nodiscard]] int compact_install(struct compaction *c, struct kv_db *from);
void compact_close_old(struct kv_db *db);

/* Sync the directory that has the file @path. Return: 0 or a negative errno. */
[[nodiscard]] int compact_sync_directory(const char *path);

/*
 * Cut a piece off the old file of @db, its last connection. Freeing gigabytes at once would delay all
 * syncs on the disk. The file must have no other name. Return: true if only its closing remains.
 */
bool compact_trim_old(struct kv_db *db);

/* Free @c, and delete its copy unless that was installed. @c may be NULL. */
void compact_end(struct compaction *c);

#endif
