/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scheduled backups in the desired state. "xosctl backup run" makes them; xosd reports their state. */
#ifndef _XOS_DESIRED_BACKUPS_H
#define _XOS_DESIRED_BACKUPS_H

#include <grid/desired/state.h>
#include <common/wire/generated/desired.h>

#define BACKUP_SCHEDULE_KIND	 "backup"
#define BACKUP_SCHEDULE_NAME	 "schedule"
/* One entry for each machine that has tried a backup. */
#define BACKUP_RESULT_KIND	 "backup-result"
/* While "xosctl init from" restores a backup: its progress as text, by machine. */
#define BACKUP_RESTORE_KIND	 "backup-restore"
/* Its final value after "xosctl init abandon". The restore then begins no further write. */
#define BACKUP_RESTORE_ABANDONED "abandoned"
/* In the data directory of that machine, and its file with the backup's desired state. */
#define REBUILD_DIR		 "pending-restore"
#define REBUILD_STATE		 "state"
/* Created there when all is restored, before the entry is removed. */
#define REBUILD_DONE		 "done"
/* Begins the error of an upload. */
#define SET_UPLOAD_FAILED	 "the upload command"

/* Return: false if backups are not scheduled. */
bool backups_schedule(const struct desired_state *s, struct wire_backup_schedule *out);

/* Return: @out, with @s seconds in the largest unit that divides them. */
const char *backups_interval(uint32_t s, char *out, size_t size);

/* All zero if the machine has no result. */
struct wire_backup_result backups_result(const struct desired_state *s, const char *machine);

struct health_table;

/* Report or clear the problem "backup". @unrestored: this machine, if no process restores its REBUILD_DIR. */
void backups_report(struct health_table *health, const struct desired_state *s,
		    const char *unrestored, uint64_t now_s);

/* An unfinished restore on this machine, with or without a process. */
enum local_restore { LOCAL_RESTORE_NONE, LOCAL_RESTORE_RUNNING, LOCAL_RESTORE_STOPPED };

/* Return: whether the state needs @out, which reports the restore on @machine. */
bool backups_restore_change(const struct desired_state *s, const char *machine,
			    enum local_restore local, struct desired_change *out);

/* The report of a machine that has not finished "init from", or NULL. */
const struct desired_entry *backups_pending_restore(const struct desired_state *s);
/* @e is of BACKUP_RESTORE_KIND, or NULL. */
bool backups_restore_abandoned(const struct desired_entry *e);

#endif
