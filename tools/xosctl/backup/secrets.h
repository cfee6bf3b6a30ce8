/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The secrets of the desired state in a backup that is not encrypted as a whole.
 *
 * Such a file has three states in the encoding of grid/desired/state.h: DESIRED_KEY lacks the secret
 * entries, BACKUP_KEY_SECRETS has them and is encrypted, and BACKUP_KEY_WITHHELD has only their names.
 *
 * Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_SECRETS_H
#define _XOS_XOSCTL_BACKUP_SECRETS_H

#include <grid/desired/state.h>

#include "index.h"

/* Is the entry encrypted in such a file? */
bool secret_is_withheld(const struct desired_entry *e);
/* Does a backup of @s need a key? */
bool secrets_exist(const struct desired_state *s);

/* Write @s, with its secrets encrypted to its newest backup key. */
int secrets_seal(struct backup_file *f, const struct desired_state *s);
/* The same for a grid that is down. Unless that key was exported, they are encrypted to the account's key. */
int secrets_seal_salvaged(struct backup_file *f, const struct desired_state *s);

/* Return: the encrypted secrets that a restore would miss, as a list in scratch memory; or NULL. */
const char *secrets_withheld(struct backup_index *ix);

/*
 * Decrypt the secrets, so that check_desired() has them. Prints nothing if the key is wrong.
 * Return: false if there are secrets that @identity, which may be NULL, does not open.
 */
bool secrets_open(struct backup_index *ix, FILE *identity);
/* The same, but also with the keys of the grid and the account. Return: secrets_withheld() or NULL. */
const char *secrets_open_any(struct backup_index *ix, FILE *identity);

#endif
