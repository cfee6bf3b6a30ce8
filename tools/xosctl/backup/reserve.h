/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Backups leave backup_reserve() free on each file system that has an agent's data directory. */
#ifndef _XOS_XOSCTL_BACKUP_RESERVE_H
#define _XOS_XOSCTL_BACKUP_RESERVE_H

#include <grid/hub/backup_plan.h>

/* Of the open file or directory @fd. */
struct backup_disk reserve_disk_of(int fd);

/* Does the directory @path take its space from the same place as @fd? */
bool reserve_is_shared(int fd, const char *path);

/* On while a backup is written. A restore or a recovery may use all space. */
void reserve_guard(bool on);

/* Call before writing @len more bytes to @fd. Return: 0, or -ENOSPC if the guard refuses them. */
[[nodiscard]] int reserve_check(int fd, uint64_t len);

/* strerror(@err), with the reserve if that has caused the error. */
const char *reserve_strerror(int err);

#endif
