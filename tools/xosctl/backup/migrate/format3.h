/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Key backups of format 3 (release 0.3.0) have the batches of topics in layout 1
 * (pubsub/migrate/layout1.h). Format 2 (release 0.2.0) differs from that only in lacking the desired state.
 * A file of format 4 has such batches too if its grid had not moved them yet.
 */
#ifndef _XOS_XOSCTL_BACKUP_MIGRATE_FORMAT3_H
#define _XOS_XOSCTL_BACKUP_MIGRATE_FORMAT3_H

#include "backup/backup.h"

struct sqlite3;

/* The keys of layout 1: of @topic, or of all topics if that is empty. */
void format3_batches(struct backup_range *r, struct bytes topic);

/* Give the batches in the table "item" of index.c their current keys. Return: an SQLite result code. */
int format3_convert(struct sqlite3 *db);

#endif
