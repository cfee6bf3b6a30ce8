/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Access to the authority's directory for other commands. An int is an enum xosctl_exit. */
#ifndef _XOS_XOSCTL_VO_H
#define _XOS_XOSCTL_VO_H

#include "identity/local.h"
#include "passphrase.h"

/* If the authority's directory has this file, it is read instead of asking for the passphrase. */
#define VO_PASSPHRASE_FILE "passphrase"

/* The authority's default directory, in the home directory. */
#define VO_HOME_PARENT ".xos"
#define VO_HOME_DIR    VO_HOME_PARENT "/vo"

/* Write ~/.xos/vo into SECURE_PATH_MAX bytes, and create its parent. */
int vo_default_dir(char *dir);

/* Open a directory with its key; @passphrase_fd is -1 if none was given. */
int vo_open(const char *dir, int passphrase_fd, struct authority *a);

/* Before a command signs: refuse a retired copy, and ask before a retirement is passed on. */
int vo_check_signing(const struct local_node *l, const struct authority *a);

/* After a command that has signed: update what the store has of @a. A failure is only a warning. */
void vo_store_copies(const struct local_node *l, const struct authority *a);

#endif
