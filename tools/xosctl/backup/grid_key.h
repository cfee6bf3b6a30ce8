/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The age keys that xosctl makes by itself.
 *
 * The grid's backup keys encrypt the secrets in backups that have no "encrypt". They are secret
 * entries of the desired state, named by their public key. The newest one encrypts, and all decrypt.
 *
 * The account's key is a file. It encrypts what xosctl must keep when the grid may be unavailable.
 *
 * Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_GRID_KEY_H
#define _XOS_XOSCTL_BACKUP_GRID_KEY_H

#include <grid/desired/kinds.h>

#include "age.h"

#define GRID_KEY_USAGE "key export FILE [ renew ]"
#define GRID_KEY_ADVICE                                                                        \
	"the secrets in backups are encrypted to a key that would be lost with the grid; run " \
	"'xosctl backup key export FILE', and keep that file off the grid"

/* Return: the entry of the newest key, or NULL. */
const struct desired_entry *grid_key_current(const struct desired_state *s);
bool grid_key_exported(const struct desired_entry *key);

/* Do all agents run release 0.5.0 or later? */
int grid_read_upgraded(bool *out);
/* The same, for callers to whom "no" is the safe answer after an error. */
bool grid_is_upgraded();

/* Make a key, unless the grid's state @s has one that may still be used. */
int grid_key_ensure(const struct desired_state *s);

/* Would the loss of the grid also be the loss of the secrets in its backups? */
bool grid_key_needs_export(const struct desired_state *s);

/* The words after "backup key". */
int grid_key_command(struct args *args);

const char *account_key_path();
/* Get the public key; the first call makes the file. */
int account_key_recipient(char out[static AGE_RECIPIENT_SIZE]);

/* These return an identity, or NULL if there is no such key. They print nothing. */
FILE *account_key_identity();
FILE *grid_key_identity();

#endif
