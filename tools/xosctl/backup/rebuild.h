/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * "init from BACKUP". A new grid stores nothing until enough machines have joined, so init only
 * restores the authority, and copies the verified, decrypted backup into REBUILD_DIR. The worker
 * restores each file when it can, and then deletes it. "init resume" waits for that, or does it itself.
 *
 * Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_REBUILD_H
#define _XOS_XOSCTL_BACKUP_REBUILD_H

#include <grid/hub/backups.h>

#include "admin/setup.h"

#define REBUILD_USAGE	     "[ from BACKUP [ identity FILE ] [ partial ] ]"
#define REBUILD_RESUME_USAGE "resume [ config FILE ]"

/* Before the grid is founded, also without "from". Sets @s->replicas unless it was given. */
int rebuild_prepare(struct setup *s, const char *authority_dir);

/* Has "init from" left a backup here that is not restored yet? */
bool rebuild_is_pending(const struct setup *s);

/* Delete the copy of an attempt that founded no grid. It would overwrite the keys of another. */
int rebuild_discard(const struct setup *s);

/* The command that resumes the restore on this machine, for messages. */
const char *rebuild_resume_command(const struct setup *s);

/* With "from": print what happens next. */
void rebuild_announce(const struct setup *s);

/* Wait for any process that restores the copy in @data_dir, and restore what is left. */
int rebuild_run(const char *data_dir);
int rebuild_resume(struct args *args);
int rebuild_abandon(struct args *args);

#endif
