/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands of "xosctl vnode" for unmodified programs. All return an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_PROGRAM_H
#define _XOS_XOSCTL_PROGRAM_H

#include <stdio.h>

#include "xosctl.h"

#define PROGRAM_USAGE                                                                      \
	"[ user USER ] [ listen PORT ] [ size SIZE ] [ env NAME=VALUE ]... [ check TEXT ]" \
	" [ http ] [ proxy ] [ vip ADDRESS ]"

int program_run_cmd(struct args *args);
int program_restart_cmd(struct args *args);
int program_grow_cmd(struct args *args);
int program_move_cmd(struct args *args);
int program_status_cmd(struct args *args);
int program_logs_cmd(struct args *args);
int program_export_cmd(struct args *args);

/* @replicas and @where are recorded for a restore. */
int program_backup(struct bytes name, const char *path, uint32_t replicas, struct bytes where);
/* Does the file begin as the backup of a program? */
bool program_backup_is(FILE *f);
int program_backup_verify(FILE *f, const char *path);
/* @args may override the recorded options. */
int program_backup_restore(struct bytes name, FILE *f, const char *path, struct args *args);

#endif
