/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Backups of virtual nodes, as files. */
#ifndef _XOS_XOSCTL_VNODE_BACKUP_H
#define _XOS_XOSCTL_VNODE_BACKUP_H

#include <stdio.h>

#include <common/base/bytes.h>

#include "xosctl.h"

/**
 * vnode_snapshot() - have the replica here make a snapshot, and print its place in the log
 * @name: of the virtual node
 *
 * Return: an enum xosctl_exit, when the snapshot is durable.
 */
int vnode_snapshot(struct bytes name);

/**
 * vnode_backup() - write a consistent snapshot of a virtual node into a file
 * @name: its name
 * @path: file; taken away again when it does not get complete
 * @rest: further words
 *
 * Return: an enum xosctl_exit.
 */
int vnode_backup(struct bytes name, const char *path, struct args *rest);

/**
 * vnode_restore() - make a virtual node of one replica from such a file
 * @name: its name, the one it had
 * @path: file; checked whole before anything is made
 * @rest: options of a program
 *
 * Return: an enum xosctl_exit.
 */
int vnode_restore(struct bytes name, const char *path, struct args *rest);

/* Does the file begin as the backup of a virtual node? */
bool vnode_backup_is(FILE *f);

/* Check such a file without an agent. Return: an enum xosctl_exit. */
int vnode_backup_verify(FILE *f, const char *path);

/* Accept a replay that differs from the log. @restored: it is no error if it does not differ. */
int vnode_resume(struct bytes name, bool restored);

#endif
