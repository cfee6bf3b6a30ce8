/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The keys of the directory that a restore does not copy as they are. */
#ifndef _XOS_XOSCTL_BACKUP_RESTORE_DIRECTORY_H
#define _XOS_XOSCTL_BACKUP_RESTORE_DIRECTORY_H

#include <directory/index.h>

#include "grid.h"

/* Is this a remnant of a deleted namespace or index? @all: the backup's namespaces, or NULL. */
bool restore_dir_is_garbage(const struct dir_spaces *all, struct bytes key, struct bytes value);
bool restore_dir_is_log(struct bytes key, struct bytes value);
bool restore_dir_is_head(struct bytes key, struct bytes value);
/* Write the head of a namespace with a new, empty log. Return: its position; 0 for other items. */
uint64_t restore_dir_put_head(struct grid *g, struct bytes key, struct bytes value);
/* Call before each key is changed, and with an empty key at the end. @at is zeroed at first. */
void restore_dir_advance(struct grid *g, struct dir_space *at, struct bytes key);

#endif
