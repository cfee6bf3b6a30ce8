/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The disk of a machine: what agents/common/daemon puts together of files and threads
 * for the key store, here of the same journal over a log and a base in memory. Each
 * of the two syncs when it likes, in virtual time, and may fail.
 */
#ifndef _XOS_SIM_STORAGE_H
#define _XOS_SIM_STORAGE_H

#include <common/store/journal.h>
#include <common/tests/store_mem.h>

struct machine;

/**
 * struct storage_part - log or base
 * @m: machine
 * @is_log: which
 * @syncing: batches in the sync under way, 0 when none is
 */
struct storage_part {
	struct machine *m;
	bool is_log;
	uint32_t syncing;
};

/**
 * struct storage - survives everything
 * @log: of the journal
 * @base: of the journal
 * @journal: as after the last crash
 * @part: log and base
 * @seen: the journal as the node gets it
 * @rot: which keys the node cannot read, until it ends; 0: none
 */
struct storage {
	struct store_mem_log *log;
	struct store_mem *base;
	struct store_journal *journal;
	struct storage_part part[2];
	struct store seen;
	uint32_t rot;
};

/**
 * storage_init() - an empty disk
 * @m: machine whose disk it is
 */
void storage_init(struct machine *m);

/**
 * storage_exit() - throw it away
 * @d: disk
 */
void storage_exit(struct storage *d);

/**
 * storage_store() - what a checker finds, also when the node is down
 * @d: disk
 *
 * Return: the store, until the next crash.
 */
static inline struct store *storage_store(const struct storage *d)
{
	return store_journal_store(d->journal);
}

/**
 * storage_is_syncing() - is a sync under way?
 * @d: disk
 *
 * Return: true when log or base are in one.
 */
static inline bool storage_is_syncing(const struct storage *d)
{
	return d->part[0].syncing || d->part[1].syncing;
}

/**
 * storage_crash() - the node ends here; some of what is unsynced turns out to be durable
 * @m: machine
 */
void storage_crash(struct machine *m);

/* Leave the disk of a stopped machine as a rebuild does when [@from, @to) was unreadable. */
void storage_lose_range(struct machine *m, struct bytes from, struct bytes to);

#endif
