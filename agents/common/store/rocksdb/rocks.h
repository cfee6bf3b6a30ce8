/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The rows of a large store, in a RocksDB database beside its SQLite file. A B-tree rewrites a page for
 * each random key once it has more pages than a flush has keys; a log-structured tree does not.
 *
 * One thread may read while another one writes. Errors are -ENOSPC, -EMFILE, -EBADMSG for damage, or -EIO.
 */
#ifndef _XOS_STORE_ROCKSDB_ROCKS_H
#define _XOS_STORE_ROCKSDB_ROCKS_H

#include <common/store/map.h>
#include <common/store/store.h>

/* The directory has the name of the SQLite file with this suffix. */
#define ROCKS_SUFFIX  ".rocksdb"
/* Free space for the output of a compaction, without which deletes cannot free any. */
#define ROCKS_RESERVE (512ULL * 1024 * 1024)

struct rocks;

/*
 * @file: the SQLite file. @create: the database must not exist yet; otherwise it must.
 * Return: also -ELIBACC without the library. An error has a message in @reason (STORE_REASON_MAX bytes).
 */
int rocks_open(const char *file, bool create, struct rocks **out, char *reason);
/* @r may be NULL. */
void rocks_close(struct rocks *r);
/* Delete the database beside @file, if there is one. It must not be open. */
void rocks_remove(const char *file);

/* Return: the cause of the calling thread's last error. */
const char *rocks_error(void);

/* As store_get() and store_scan(), for the reading thread. */
int rocks_get(struct rocks *r, struct bytes key, struct buf *value);
int rocks_scan(struct rocks *r, struct bytes from, struct bytes to, store_visit_fn visit,
	       void *ctx);

/* Changes take effect together, and durably, with rocks_commit(). If that fails, it discards them. */
void rocks_put(struct rocks *r, struct bytes key, struct bytes value);
/* Set or delete the key of @item. */
void rocks_write(struct rocks *r, const struct store_item *item);
[[nodiscard]] int rocks_commit(struct rocks *r);

/*
 * Start the background work that returns the space of deleted rows. The writing thread calls this about
 * twice a second. @eager: even for a few rows. @full: also for overwritten rows, at any cost.
 */
void rocks_reclaim(struct rocks *r, bool eager, bool full);

/* Return: the size of the table files. */
uint64_t rocks_bytes(struct rocks *r);
/* Return: an estimate. */
uint64_t rocks_rows(struct rocks *r);

#endif
