/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A store that is fast to write: a batch becomes durable in an append log
 * (log.h) and visible in a table in memory, and is moved to another store, the
 * *base*, later and only in its last state. A key that is written three
 * times in a moment thus costs the base one write, or none.
 *
 * Moving: the table is set aside and a new one begun. When all of the log up to
 * then is durable, what was set aside goes to the base in large batches,
 * the last of which also notes how far the log was moved. Then that part of the log
 * is trimmed. So at any moment the base, with the log behind that mark applied
 * to it, is everything that was reported, and that is what an opening does. A move
 * that did not end is harmless: the log still has all of it.
 *
 * It runs on the thread of its caller, over interfaces; the simulator runs
 * it over store_mem.h.
 */
#ifndef _XOS_STORE_JOURNAL_H
#define _XOS_STORE_JOURNAL_H

#include <common/base/counter.h>
#include <common/store/log.h>
#include <common/store/store.h>

/* Bytes of keys and values of one batch, 9 for each operation included. */
#define STORE_JOURNAL_BATCH_MAX (STORE_LOG_RECORD_MAX - 64)

struct store_journal;

/**
 * struct store_journal_config - what it stands on, and how much it keeps
 * @base: store that the items end in; nobody else uses it
 * @log: log, not replayed; nobody else uses it
 * @move_bytes: begin to move when the table has so much, or the log six times as much, or no room;
 *	0: 8 MiB
 * @table_max: bytes that are not in the base, more is refused; the largest batch must fit; 0: eight
 *	times @move_bytes and two of these
 * @may_grow: is there disk space for a batch that adds data (struct store_ticket)? NULL: always
 * @is_full: does the disk lack the space for any batch? Called after a refusal. NULL: never
 * @may_patch: does the format of the store allow patches (patch.h) in the log? NULL: never
 * @ctx: argument of these functions
 */
struct store_journal_config {
	struct store *base;
	struct store_log *log;
	uint64_t move_bytes;
	uint64_t table_max;
	bool (*may_grow)(void *ctx, uint64_t bytes);
	bool (*is_full)(void *ctx);
	bool (*may_patch)(void *ctx);
	void *ctx;
};

#define STORE_JOURNAL_COUNTERS(X)                                                             \
	X(refused, "store_refused",                                                           \
	  "Batches that the store refused because its table, its log or the disk was full."); \
	X(throttled, "store_throttled",                                                       \
	  "Batches whose acknowledgement waited for a flush to the database to catch up.")

/**
 * struct store_journal_stats - what happened since the opening
 * @batches: batches accepted
 * @items: operations in them
 * @moved: items written to the base
 * @moves: tables that were moved
 * @bytes: in memory now, an estimate
 * @unmoved: ... of which the base may not have these
 * @shut: store_journal_shut() was called
 */
struct store_journal_stats {
	uint64_t batches;
	STORE_JOURNAL_COUNTERS(COUNTER_FIELD);
	uint64_t items;
	uint64_t moved;
	uint64_t moves;
	uint64_t bytes;
	uint64_t unmoved;
	bool shut;
};

/**
 * store_journal_open() - read the log and be ready
 * @config: copied
 * @out: result
 *
 * A base that was never used with a log is taken as it is, with an empty log.
 *
 * Return: 0, -ENOMEM, -EIO from the base; -EBADMSG when the log is damaged, or when log
 * and base do not belong together: one of them was lost or is older.
 */
int store_journal_open(const struct store_journal_config *config, struct store_journal **out);

/* Return: the last record of the log that @base has; 0 if it has none or cannot be read. */
uint64_t store_journal_moved(struct store *base);

/**
 * store_journal_close() - forget the object; log and base belong to the caller
 * @j: journal; NULL is ignored
 *
 * Tickets that were not reported yet are forgotten. Log and base must not report any more.
 */
void store_journal_close(struct store_journal *j);

/**
 * store_journal_store() - the interface that cores get
 * @j: journal
 *
 * A batch has at most STORE_JOURNAL_BATCH_MAX bytes: -EINVAL.
 *
 * Return: the interface, as long as @j.
 */
struct store *store_journal_store(struct store_journal *j);

/**
 * store_journal_shut() - refuse batches (-ENOSPC), or take them again
 * @j: journal
 * @shut: refuse
 */
void store_journal_shut(struct store_journal *j, bool shut);

/* A shut journal still accepts a batch of only @key, which must stay valid, if the log has space. */
void store_journal_exempt(struct store_journal *j, struct bytes key);

/**
 * store_journal_move_at() - change the sizes at which a move begins
 * @j: journal
 * @table_bytes: size of the table
 * @log_bytes: size of the log since the last move
 */
void store_journal_move_at(struct store_journal *j, uint64_t table_bytes, uint64_t log_bytes);

/**
 * store_journal_move() - start to move the table now, unless it is empty or a move is running
 * @j: journal
 */
void store_journal_move(struct store_journal *j);

/**
 * store_journal_unthrottle() - report the durable batches that wait for a move to catch up
 * @j: journal; call this periodically, in case the base stalls, and not from a report
 */
void store_journal_unthrottle(struct store_journal *j);

/**
 * store_journal_stats() - counters
 * @j: journal
 * @out: result
 */
void store_journal_stats(const struct store_journal *j, struct store_journal_stats *out);

#endif
