/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Detects a gap in the commits of a RocksDB database. RocksDB opens without an error when a write-ahead log
 * or the end of its manifest is lost, and applies the later logs to what is left.
 *
 * Commit N adds the row "link N" and deletes link N - 1; commit 1 adds link 0 instead. A database with
 * all commits up to some point thus has link 0 and one more. A gap leaves a third one, or lacks link 0.
 */
#ifndef _XOS_STORE_ROCKSDB_CHAIN_H
#define _XOS_STORE_ROCKSDB_CHAIN_H

#include <common/base/bytes.h>
#include <common/store/rocksdb/library.h>

/**
 * struct chain - the links of a database
 * @last: number of the last one; 0 in a database of release 0.2.0, or after a conversion
 * @written_once: it is known to have been written only once
 * @attempts: batches that have had the next one
 */
struct chain {
	uint64_t last;
	bool written_once;
	uint32_t attempts;
};

/* Links are not rows of the store. */
bool chain_is_link(struct bytes key);
/* Return: false if there is a gap. A read error sets *@status. */
bool chain_read(struct chain *c, const struct rocksdb_library *lib, rocksdb_t *db, char **status);
/* Add the next link to @batch. Call chain_committed() if the batch has been written. */
void chain_extend(struct chain *c, const struct rocksdb_library *lib, rocksdb_writebatch_t *batch);
void chain_committed(struct chain *c);

#endif
