/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A key backup of format 1 (release 0.1.0) lacks the first line of format.h. It has no gaps and no
 * system keys, and a backup of a prefix lacks the elements of its collections.
 */
#ifndef _XOS_XOSCTL_BACKUP_MIGRATE_FORMAT1_H
#define _XOS_XOSCTL_BACKUP_MIGRATE_FORMAT1_H

#include "backup/format.h"

/* As format_read_header(), for a file that does not start with the magic string. */
int format1_read_header(struct backup_file *f, struct backup_header *h);

#endif
