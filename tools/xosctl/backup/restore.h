/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The stages of a restore. restore.c runs them in order. */
#ifndef _XOS_XOSCTL_BACKUP_RESTORE_H
#define _XOS_XOSCTL_BACKUP_RESTORE_H

#include "check.h"
#include "desired.h"
#include "grid.h"
#include "vnodes.h"

/* Keys that are named on standard error without -d, for each kind of change. */
#define RESTORE_KEYS_NAMED_MAX 20

/* What a restore does to a key. After KEY_OVERWRITE its content may or may not be the same. */
enum key_change { KEY_REMOVE, KEY_CHANGE, KEY_ADD, KEY_OVERWRITE, KEY_SAME };

/**
 * struct restore_changes - what one pass of a restore has found
 * @items: items that are, or may be, added, changed or removed
 * @keys: those of them that are no internal keys of the directory, by enum key_change
 * @topics: topics that are overwritten, perhaps with the same content
 * @last_keys: overwritten keys, to be named after all known differences
 * @last_topics: the same for topics
 */
struct restore_changes {
	uint64_t items;
	uint64_t keys[KEY_SAME];
	uint64_t topics;
	struct name_list last_keys;
	struct name_list last_topics;
};

/* Where changes are named: nowhere, on standard error, or as the command's result. */
enum restore_naming { NAMING_OFF, NAMING_NOTICES, NAMING_RESULT };

/**
 * struct restore - a restore
 * @status: exit status so far; after an error the stages do nothing
 * @want: the keys to restore
 * @replace: overwrite and remove what the grid has
 * @partial: restore what is left of incomplete objects
 * @keys_only: the command leaves out all but the keys
 * @no_vnodes: it leaves out the virtual nodes
 * @secrets_only: it leaves out all but the entries of secret_is_withheld()
 * @named: the virtual nodes to replace
 * @definition: they get the definitions of the backup too
 * @system: restore permissions, namespaces and topics too
 * @new_grid: for "init from": remove nothing, and leave the desired state to restore_entries()
 * @refill: the store is new, and gets back what the grid had; that is no change for the history
 * @namespaces: those of the grid before the restore, or NULL if they are not known
 * @naming: where changes are named
 * @changes: what changes
 * @index: the backup
 * @report: what it contains
 * @grid: the grid
 * @written: items written
 * @removed: items removed
 * @topics_skipped: topics that were not restored because they have messages
 * @vnodes: those of the backup
 * @previewed: a dry run has shown the changes and the notices
 * @lacks: see lack.h
 * @failed: in the same form, the virtual nodes whose restore has failed
 */
struct restore {
	int status;
	struct backup_range want;
	bool replace;
	bool partial;
	bool keys_only;
	bool no_vnodes;
	bool secrets_only;
	struct name_list named;
	bool definition;
	bool system;
	bool new_grid;
	bool refill;
	const struct dir_spaces *namespaces;
	enum restore_naming naming;
	struct restore_changes changes;
	struct backup_index index;
	struct backup_report report;
	struct grid grid;
	uint64_t written;
	uint64_t removed;
	uint64_t topics_skipped;
	struct saved_vnodes vnodes;
	bool previewed;
	const char *lacks;
	const char *failed;
};

/* As age_open_input(), but refuse the backup of a virtual node. */
int backup_open_keys(const char *path, FILE *identity, FILE **out);

/* Does the backup have data for all of @r? If not, a restore removes nothing there. */
bool restore_covers(const struct restore *r, const struct backup_range *range);

/* The checks change nothing, and fail if the stage would need 'replace'. */
void restore_settings_check(struct restore *r);
void restore_keys_check(struct restore *r);
void restore_vnodes_check(struct restore *r);

/* Permissions, namespaces and entries. Returns when every node enforces the permissions. */
void restore_settings(struct restore *r);
/* Add the entries to @u, which may have texts, and commit it. */
void restore_desired(struct restore *r, struct update *u);

/**
 * struct changed_users - names that no longer belong to the users of the backup
 * @deleted: deleted after the backup, and they stay so
 * @reused: they exist, but none of their credentials in the backup is valid
 */
struct changed_users {
	struct name_list deleted;
	struct name_list reused;
};

struct changed_users restore_changed_users(struct restore *r);
void restore_keys(struct restore *r);
void restore_topics(struct restore *r);
void restore_outcomes(struct restore *r);
void restore_vnodes(struct restore *r);

/* As backup_notice(), for what a dry run finds too: it is not repeated after the question. */
#define restore_notice(r, ...) ((r)->previewed ? (void)0 : backup_notice(__VA_ARGS__))

/* Name one change. @action is "add", "change" or "remove". */
void restore_change(struct restore *r, const char *action, const char *kind, struct bytes name);
void restore_change_text(struct restore *r, const char *action, const char *kind, const char *text);
void restore_change_key(struct restore *r, enum key_change change, struct bytes key,
			struct bytes value);
void restore_overwrite_topic(struct restore *r, struct bytes topic);
/* Name or count what the calls above have left out. */
void restore_changes_end(struct restore *r);
/* Compare the values of @key in the backup and in the grid. Only a dry run reads elements. */
enum key_change restore_compare(struct restore *r, struct bytes key, struct bytes saved,
				struct bytes current);
/* Name the lines in which two texts differ. With @named, the first word identifies a line. */
void restore_change_lines(struct restore *r, const char *kind, bool named, struct bytes old,
			  struct bytes new);

/**
 * enum restore_phase - when "init from" restores an entry of the desired state
 * @RESTORE_BEFORE_DATA: limits and retention times must apply to the restored data
 * @RESTORE_AFTER_KEYS: it admits clients, which must not see a part of the keys
 * @RESTORE_AFTER_ALL: the schedule, so that no backup of half a grid displaces a whole one
 */
enum restore_phase { RESTORE_BEFORE_DATA, RESTORE_AFTER_KEYS, RESTORE_AFTER_ALL };

/* For "init from"; both can be repeated, and return an exit status. Existing entries stay. */
int restore_entries(const struct desired_state *saved, enum restore_phase phase);
/* @guard: see struct grid. */
int restore_into_new_grid(const char *path, int (*guard)(void));
/* For "recover": the same, but with the desired state. */
int restore_into_new_store(const char *path);

#endif
