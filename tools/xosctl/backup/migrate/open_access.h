/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * In a backup of release 0.4.0 or earlier, a client without rules has all keys and topics, and calls
 * all services. A restore writes that down for @client, unless the grid already has a choice for it.
 */
#ifndef _XOS_XOSCTL_BACKUP_MIGRATE_OPEN_ACCESS_H
#define _XOS_XOSCTL_BACKUP_MIGRATE_OPEN_ACCESS_H

#include "backup/restore.h"

/* Convert the rules of the backup, *@saved. @current are those of the grid. Sets @r->status. */
void open_access_rules(struct restore *r, struct bytes *saved, struct bytes current);

/* When these rules are restored: do the same for "call". Sets @r->status. */
void open_access_calls(struct restore *r, struct update *u);

/* Is this entry of the grid one that such a backup stands for without having it? */
bool open_access_implies(const struct restore *r, const struct desired_entry *e);

#endif
