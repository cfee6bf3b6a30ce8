/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A restore in place deletes the virtual node, and with it the grid's record of its placement.
 * A file beside the saved state keeps that for the command that repeats an interrupted restore.
 */
#ifndef _XOS_XOSCTL_VNODE_SAVED_PLACEMENT_H
#define _XOS_XOSCTL_VNODE_SAVED_PLACEMENT_H

#include "vnode_backup.h"

/* The name of the saved state in its directory. */
#define SAVED_STATE "previous"

/* Replace any earlier file with one in @dir. Return: an exit status. */
[[nodiscard]] int saved_placement_write(const struct vnode_restore *r, const char *dir);
/* Set the placement and the hosts of @r. Return: false if there is no file for its grid and name. */
bool saved_placement_read(struct vnode_restore *r);
/* Return: the path of the state beside that file, or NULL. */
const char *saved_state_find(const struct vnode_restore *r);
void saved_placement_remove(const struct vnode_restore *r);

#endif
