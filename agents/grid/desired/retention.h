/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Where the records of the history are kept, and for how long. The recent ones are entries of the
 * desired state, so every machine has them. Older ones move to archives: values under keys of their
 * own, which are listed in the state and never change.
 */
#ifndef _XOS_DESIRED_RETENTION_H
#define _XOS_DESIRED_RETENTION_H

#include <grid/desired/history.h>

/* By the version of its latest record: the history-summary of an archive. */
#define HISTORY_ARCHIVE_KIND DESIRED_SECRET "history-archive"

/* Recent records, and their total size. The latest one stays in the state even if it is larger. */
#define HISTORY_RECORDS_MAX  256
#define HISTORY_BYTES_MAX    (512UL * 1024)
/* An archive expires at this age, if HISTORY_RECORDS_MAX later records exist. */
#define HISTORY_DAYS	     90
/* Beyond these limits the oldest archives expire at any age. They hold the largest "apply". */
#define HISTORY_ARCHIVES_MAX 512
#define HISTORY_ARCHIVED_MAX (64UL * 1024 * 1024)
/* One archive. A record can have the old and the new values of the whole state. */
#define HISTORY_ARCHIVE_MAX  (2 * DESIRED_STATE_MAX)

/**
 * enum history_mode - what becomes of the records beyond the limits
 * @HISTORY_DROP: a node of release 0.4.0 may write the state. It would drop records, and leave a gap
 * @HISTORY_ARCHIVE: they move to an archive
 * @HISTORY_POSTPONE: they stay for now, because the disks have no space for an archive
 */
enum history_mode { HISTORY_DROP, HISTORY_ARCHIVE, HISTORY_POSTPONE };

struct history_archive {
	char name[HISTORY_NAME_SIZE];
	struct buf records;
	uint8_t summary[64];
};

/**
 * struct history_update - what one transaction writes
 * @state: the next version; NULL if there is nothing to commit
 * @added: new archives. The recent records fit into one, and the new record into another
 * @added_n: their number
 * @expired: the number of archives to delete, which are the first ones of the previous version
 * @archived: records in @added
 * @dropped: records that are lost
 */
struct history_update {
	struct desired_state *state;
	struct history_archive added[2];
	uint32_t added_n;
	uint32_t expired;
	uint32_t archived;
	uint32_t dropped;
};

/**
 * history_apply() - as desired_state_apply(), and record the changes
 * @s: the current version
 * @changes: each for a different entry
 * @n: their number
 * @origin: used if @s is the empty state
 * @author: as for history_encode(); NULL to record nothing
 * @mode: for old records
 * @out: result, for history_update_free(); zeroed after an error
 *
 * Return: as desired_state_apply(); -EFBIG if the record exceeds HISTORY_ARCHIVE_MAX.
 */
int history_apply(const struct desired_state *s, const struct desired_change *changes, uint32_t n,
		  uint64_t origin, const struct wire_history_record *author, enum history_mode mode,
		  struct history_update *out);
void history_update_free(struct history_update *u);

#define HISTORY_COUNTERS(X)                                                            \
	X(archived, "history_archived",                                                \
	  "Records of the history that updates through this node moved to archives."); \
	X(dropped, "history_dropped",                                                  \
	  "Records of the history that updates through this node removed because of its limits.")

struct history_counters {
	HISTORY_COUNTERS(COUNTER_FIELD);
};

#endif
