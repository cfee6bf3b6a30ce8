/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The stages of a restore. restore.c runs them in order. */
#ifndef _XOS_XOSCTL_BACKUP_RESTORE_H
#define _XOS_XOSCTL_BACKUP_RESTORE_H

#include "check.h"
#include "grid.h"

/* Changed keys that are named on standard error without -d. */
#define RESTORE_KEYS_NAMED_MAX 20

/* Where changes are named: nowhere, on standard error, or as the command's result. */
enum restore_naming { NAMING_OFF, NAMING_NOTICES, NAMING_RESULT };

/**
 * struct restore - a restore
 * @status: exit status so far; after an error the stages do nothing
 * @want: the keys to restore
 * @replace: overwrite and remove what the grid has
 * @partial: restore what is left of incomplete objects
 * @system: restore permissions, namespaces and topics too
 * @new_grid: for "init from": remove nothing, and leave the desired state to restore_entries()
 * @refill: the store is new, and gets back what the grid had; that is no change for the history
 * @naming: where changes are named
 * @keys_changed: keys that are added, changed or removed
 * @keys_named: those of them that are no internal keys of the directory
 * @uncompared: some of them are collections, whose elements may be equal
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
	bool new_grid;
	bool refill;
	enum restore_naming naming;
	uint64_t keys_changed;
	uint64_t keys_named;
	bool uncompared;
	struct backup_index index;
	struct backup_report report;
	struct grid grid;
	uint64_t written;
	uint64_t removed;
	uint64_t topics_skipped;
};

/* As age_open_input(), but refuse the backup of a virtual node. */
int backup_open_keys(const char *path, FILE *identity, FILE **out);

/* Does the backup have data for all of @r? If not, a restore removes nothing there. */
bool restore_covers(const struct restore *r, const struct backup_range *range);

/* The checks change nothing, and fail if the stage would need 'replace'. */
void restore_settings_check(struct restore *r);
void restore_keys_check(struct restore *r);

/* Permissions and namespaces. Returns when every node enforces the permissions. */
void restore_settings(struct restore *r);
void restore_desired(struct restore *r);

/* In scratch memory. */
struct name_list {
	const char **v;
	uint32_t n;
};

/* The users that were deleted, or half deleted, after the backup and stay so. */
void restore_deleted_users(struct restore *r, struct name_list *deleted, struct name_list *half);
void restore_keys(struct restore *r);
void restore_topics(struct restore *r);

/* Name one change. @action is "add", "change", "overwrite" (perhaps with the same) or "remove". */
void restore_change(struct restore *r, const char *action, const char *kind, struct bytes name);
void restore_change_text(struct restore *r, const char *action, const char *kind, const char *text);
void restore_change_key(struct restore *r, const char *action, struct bytes key,
			struct bytes value);
/* Name the lines in which two texts differ. */
void restore_change_lines(struct restore *r, const char *kind, struct bytes old, struct bytes new);

/**
 * enum restore_phase - when "init from" restores an entry of the desired state
 * @RESTORE_BEFORE_DATA: limits and retention times must apply to the restored data
 * @RESTORE_AFTER_KEYS: it admits clients, which must not see a part of the keys
 * @RESTORE_AFTER_ALL: the schedule, so that no backup of half a grid displaces a whole one
 */
enum restore_phase { RESTORE_BEFORE_DATA, RESTORE_AFTER_KEYS, RESTORE_AFTER_ALL };

/* For "init from"; both can be repeated, and return an exit status. Existing entries stay. */
int restore_entries(const struct desired_state *saved, enum restore_phase phase);
int restore_into_new_grid(const char *path);
/* For "recover": the same, but with the desired state. */
int restore_into_new_store(const char *path);

#endif
