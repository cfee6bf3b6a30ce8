/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Scheduled backups. Functions that return int report their error and return an exit status. */
#ifndef _XOS_XOSCTL_BACKUP_SCHEDULED_H
#define _XOS_XOSCTL_BACKUP_SCHEDULED_H

#include <limits.h>

#include <common/wire/generated/control.h>
#include <grid/hub/backups.h>

#include "xosctl.h"

#define BACKUP_COPIES_MAX 16

/* The machines that make backups now. */
struct backup_machines {
	uint32_t n;
	char names[BACKUP_COPIES_MAX][WIRE_CTL_NAME_MAX + 1];
};

/* schedule.c */
int backup_schedule(struct args *args);
int backup_machines_find(const struct wire_backup_schedule *s, struct backup_machines *out);

/* run.c */
int backup_run(struct args *args);

/**
 * struct backup_set - a directory with the backups of keys and virtual nodes from one run
 * @parent: the machine's directory of such sets; set by the caller
 * @lock: its descriptor, locked; -1 if that failed
 * @path: the set
 * @error: the first thing that failed; empty if nothing did
 */
struct backup_set {
	char parent[PATH_MAX / 4];
	int lock;
	char path[PATH_MAX / 2];
	char error[WIRE_BACKUP_RESULT_ERROR_LEN_MAX + 1];
};

/* set.c: create an empty set. Return: false if another run is in progress. */
bool backup_set_begin(struct backup_set *set);
/* Write and verify the backup of a virtual node, or with NULL that of the keys. */
void backup_set_add(struct backup_set *set, const char *vnode);
/* Unless something failed, name the set after @time_s and delete all but the newest @keep. */
void backup_set_end(struct backup_set *set, uint64_t time_s, uint32_t keep);

#endif
