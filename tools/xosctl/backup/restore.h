/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The stages of a restore. restore.c runs them in order. */
#ifndef _XOS_XOSCTL_BACKUP_RESTORE_H
#define _XOS_XOSCTL_BACKUP_RESTORE_H

#include "check.h"
#include "grid.h"

/**
 * struct restore - a restore
 * @status: exit status so far; after an error the stages do nothing
 * @want: the keys to restore
 * @replace: overwrite and remove what the grid has
 * @partial: restore what is left of incomplete objects
 * @system: restore permissions, namespaces and topics too
 * @index: the backup
 * @report: what it contains
 * @grid: the grid
 * @written: items written
 * @removed: items removed
 * @topics_skipped: topics that were not restored because they have messages
 */
struct restore {
	int status;
	struct backup_range want;
	bool replace;
	bool partial;
	bool system;
	struct backup_index index;
	struct backup_report report;
	struct grid grid;
	uint64_t written;
	uint64_t removed;
	uint64_t topics_skipped;
};

/* Does the backup have data for all of @r? If not, a restore removes nothing there. */
bool restore_covers(const struct restore *r, const struct backup_range *range);

/* The checks change nothing, and fail if the stage would need 'replace'. */
void restore_settings_check(struct restore *r);
void restore_keys_check(struct restore *r);

/* Permissions and namespaces. Returns when every node enforces the permissions. */
void restore_settings(struct restore *r);
void restore_desired(struct restore *r);
void restore_keys(struct restore *r);
void restore_topics(struct restore *r);

#endif
