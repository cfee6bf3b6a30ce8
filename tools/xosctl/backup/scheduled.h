/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scheduled backups. Functions that return int report their error and return an exit status. */
#ifndef _XOS_XOSCTL_BACKUP_SCHEDULED_H
#define _XOS_XOSCTL_BACKUP_SCHEDULED_H

#include <limits.h>
#include <sys/types.h>

#include <common/wire/generated/control.h>
#include <grid/hub/backup_plan.h>
#include <grid/hub/backups.h>

#include "backup.h"
#include "xosctl.h"

#define BACKUP_DIRECTORY    "/var/backups/xos"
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
/* In a set: its schedule's interval in seconds and "keep", as text. */
#define SET_POLICY	".retention"
/* An empty file in each set that has to be uploaded. */
#define SET_UPLOAD_DUE	".upload"
#define SET_ERROR_SIZE	(WIRE_BACKUP_RESULT_ERROR_LEN_MAX + 1)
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
/* As xosd's user: do what is due on this machine, or with @now make a backup. */
int backup_run_here(bool now);
/* Keep only PATH and TMPDIR. The upload command must neither see nor depend on the credentials in root's environment. */
void backup_reset_environment(uid_t uid);

/* key_backup.c: the file of a set that has everything but the virtual nodes. @recipients may be empty. */
int backup_keys_strictly(const char *path, const char *recipients);

/**
 * struct backup_run - this machine's work on its sets, each a directory with one backup
 * @schedule: set by the caller
 * @parent: the directory of the sets; set by the caller
 * @result: the machine's entry; set by the caller, and updated here
 * @lock: the descriptor of @parent, locked; -1 if that failed
 * @path: the set that is being written
 * @error: the first thing that failed, except an upload; empty if nothing did
 * @upload_error: the same for uploads
 */
struct backup_run {
	const struct wire_backup_schedule *schedule;
	const char *parent;
	struct wire_backup_result result;
	int lock;
	const char *path;
	char error[SET_ERROR_SIZE];
	char upload_error[SET_ERROR_SIZE];
};

/* set.c: lock the sets. Return: false if another run is in progress. */
bool backup_sets_open(struct backup_run *run);
/* Write a set with the keys and the virtual nodes of @state, and delete the obsolete ones. */
void backup_sets_add(struct backup_run *run, const struct desired_state *state, bool timer);
/* Do they take space that the store needs, and can one be deleted? This needs no lock. */
bool backup_sets_must_shrink(const struct backup_run *run);
void backup_sets_shrink(struct backup_run *run);
/* Run the schedule's command for each set that has not been uploaded. */
void backup_sets_upload(struct backup_run *run);
/* The name of a virtual node's file, without the suffix of encryption. Return: @out. */
const char *backup_set_file(const char *vnode, char out[SET_FILE_SIZE]);
bool backup_is_set(const char *path);
/* Find the file @name, encrypted or not, in the set @dir. */
bool backup_set_find(const char *dir, const char *name, char path[PATH_MAX]);
/* The file that the user means: @given, or if that is a set, its file of @vnode (NULL: the keys). */
int backup_set_select(const char *given, const char *vnode, char path[PATH_MAX]);

/* stored.c; the results are in scratch memory. */
const char *stored_parent(const struct wire_backup_schedule *s, const char *machine);
struct backup_sets stored_list(const char *parent, const struct wire_backup_schedule *s);
const char *stored_path(const char *parent, const struct backup_stored *set);
/* Add the files in @dir to the counts of @set. */
void stored_measure(const char *dir, struct backup_stored *set);

/* Fail while a machine has not finished "init from". Return: an enum xosctl_exit. */
int backup_check_restored(const struct desired_state *s);

#endif
