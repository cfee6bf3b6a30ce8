/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands of "xosctl vnode" for unmodified programs. All return an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_PROGRAM_H
#define _XOS_XOSCTL_PROGRAM_H

#include <stdio.h>

#include "vnode/vnode_backup.h"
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
int program_backup(struct bytes name, const char *path, const char *recipients, uint32_t replicas,
		   struct bytes where);
/* Does the file begin as the backup of a program? */
bool program_backup_is(FILE *f);
int program_backup_verify(FILE *f, const char *path);
int program_backup_check(FILE *f, const char *path);
int program_backup_restore(const struct vnode_restore *from, enum vnode_restore_step step);
/* A program gets its definition when its volume is complete. */
int program_is_defined(struct bytes name, bool *defined);
/*
 * Store a program's vip without its owner. It then keeps its options while the program is absent,
 * and the restored program takes it over.
 */
int program_vip_release(const struct desired_entry *vip);

#endif
