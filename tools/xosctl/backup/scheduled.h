/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scheduled backups. Functions that return int report their error and return an exit status. */
#ifndef _XOS_XOSCTL_BACKUP_SCHEDULED_H
#define _XOS_XOSCTL_BACKUP_SCHEDULED_H

#include <limits.h>

#include <common/wire/generated/control.h>
#include <grid/hub/backups.h>

#include "xosctl.h"

#define BACKUP_COPIES_MAX   16
#define BACKUP_SCHEDULE_MAX (12 * 1024)
#define BACKUP_SCHEDULE_USAGE                                      \
	"[ every TIME ] [ keep N ] [ copies N ] [ dir DIRECTORY ]" \
	" [ encrypt RECIPIENT ]... [ upload COMMAND ] [ where QUERY... ]"

#define SET_NAME_FORMAT "%Y%m%dT%H%M%SZ"
#define SET_NAME_LEN	16
#define SET_KEYS	"keys"
/* Added to the name of a virtual node's file: the program was still being created, and has no data. */
#define SET_UNFINISHED	"+unfinished"
#define SET_FILE_SIZE	(sizeof("vnode-") + 3UL * DESIRED_NAME_MAX)

/* The machines that make backups now. */
struct backup_machines {
	uint32_t n;
	char names[BACKUP_COPIES_MAX][WIRE_CTL_NAME_MAX + 1];
};

/* schedule.c */
int backup_schedule(struct args *args);
int backup_machines_find(const struct wire_backup_schedule *s, struct backup_machines *out);
int backup_list(void);
void backup_warn_unencrypted(void);

/*
 * Check the options in @words, and encode the schedule. Omitted options keep their value in @state,
 * or with @defaults get their default. An unchanged schedule has the same encoding.
 */
[[nodiscard]] int backup_schedule_encode(struct args *words, const struct desired_state *state,
					 bool defaults, struct buf *out);
/* Pass each option of an encoded schedule to @put, in the syntax of the command. */
void backup_schedule_options(struct bytes value,
			     void (*put)(void *ctx, const char *option, const char *text),
			     void *ctx);

/* authority.c: after a change of the schedule, add the authority to its backups, or warn. */
int backup_authority_seal(void);

/* run.c */
int backup_run(struct args *args);

/**
 * struct backup_set - a directory with the backups of keys and virtual nodes from one run
 * @schedule: set by the caller
 * @parent: the machine's directory of such sets; set by the caller
 * @lock: its descriptor, locked; -1 if that failed
 * @path: the set
 * @error: the first thing that failed; empty if nothing did
 */
struct backup_set {
	const struct wire_backup_schedule *schedule;
	char parent[PATH_MAX / 4];
	int lock;
	char path[PATH_MAX / 2];
	char error[WIRE_BACKUP_RESULT_ERROR_LEN_MAX + 1];
};

/* set.c: create an empty set. Return: false if another run is in progress. */
bool backup_set_begin(struct backup_set *set);
/* Write and verify the backup of a virtual node, or with NULL that of the keys. */
void backup_set_add(struct backup_set *set, const char *vnode);
/* Unless something failed, name the set after @time_s. An empty set is removed. */
void backup_set_end(struct backup_set *set, uint64_t time_s);
/* Run the schedule's command for each complete set that has not been uploaded. */
void backup_set_upload(struct backup_set *set);
/* Write a small file into the set. */
void backup_set_write(struct backup_set *set, const char *name, const char *text);
/* Delete the set @name in @set->parent. */
void backup_set_remove(struct backup_set *set, const char *name);
/* The name of a virtual node's file, without the suffix of encryption. Return: @out. */
const char *backup_set_file(const char *vnode, char out[SET_FILE_SIZE]);
bool backup_is_set(const char *path);
/* Find the file @name, encrypted or not, in the set @dir. */
bool backup_set_find(const char *dir, const char *name, char path[PATH_MAX]);
/* The file that the user means: @given, or if that is a set, its file of @vnode (NULL: the keys). */
int backup_set_select(const char *given, const char *vnode, char path[PATH_MAX]);

/* retention.c: visit the complete sets, the oldest first. @newer sets follow. */
void backup_sets_visit(const char *parent,
		       void (*visit)(void *ctx, const char *path, uint32_t newer), void *ctx);
void retention_record(struct backup_set *set);
/* Delete the sets that the complete @set makes obsolete. */
void retention_apply(struct backup_set *set, uint64_t now_s);

/* Fail while a machine has not finished "init from". Return: an enum xosctl_exit. */
int backup_check_restored(const struct desired_state *s);

#endif
