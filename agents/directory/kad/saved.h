/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The records that this node provides with backend kad, as rows of its local store. Holders keep
 * records only in memory, and accept them only from their provider, so it must outlast a restart.
 */
#ifndef _XOS_DIRECTORY_SAVED_H
#define _XOS_DIRECTORY_SAVED_H

#include <common/env/env.h>
#include <common/store/store.h>

struct directory;

/* Writes that are not yet durable; further changes fail and are counted as directory_unsaved. */
#define SAVED_WRITES_MAX 256
/* Rows that a sweep handles before other events get their turn. */
#define SAVED_BATCH	 32

/**
 * struct saved - the state of the rows
 * @timer: continues the sweep, which restores records and deletes the rows of expired ones
 * @from: number of the record at which it continues
 * @rows: the current sweep has left a row, or one was written since it began
 * @deferred: it has left one whose record could not be restored
 * @restoring: some row may have a record from before the restart that is not provided yet
 * @starting: the first sweep has not ended, or its records have not reached their holders
 * @swept: the first sweep has ended
 * @submitted: writes so far
 * @synced: of these, how many are durable
 * @ticket: of the others, by their number
 */
struct saved {
	struct env_timer timer;
	uint64_t from;
	bool rows;
	bool deferred;
	bool restoring;
	bool starting;
	bool swept;
	uint64_t submitted;
	uint64_t synced;
	struct store_ticket ticket[SAVED_WRITES_MAX];
};

/* Begin to restore the records from before the restart. */
void saved_run(struct directory *d);

/*
 * Write the row of a record, or delete it if @record is empty. It is durable once @synced has
 * reached the present @submitted. Return: 0 or a negative errno.
 */
int saved_write(struct directory *d, uint64_t id, struct bytes record);

/* Must an operation wait, because it could miss a record that is being restored? */
bool saved_is_restoring(struct directory *d);

#endif
