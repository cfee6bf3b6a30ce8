/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The certificate authority in encrypted backups.
 *
 * Only root on one machine can read the authority, but any machine makes scheduled backups. Root
 * therefore encrypts it to the schedule's keys, and stores that sealed copy in the desired state.
 *
 * Functions that return int print their error and return an exit status.
 */
#ifndef _XOS_XOSCTL_BACKUP_AUTHORITY_H
#define _XOS_XOSCTL_BACKUP_AUTHORITY_H

#include <stdio.h>

#include <common/secure/file.h>
#include <common/secure/pki/cert.h>
#include <grid/desired/state.h>

#define SEALED_KIND DESIRED_SECRET "authority"
#define SEALED_NAME "sealed"

/*
 * An archive is a sequence of files: name, NUL, length (4 bytes, big-endian), contents. It has
 * files of the authority's directory and of a node's credentials. Free it with secure_blob_wipe().
 */

/* Return: @dir, or for NULL the default directory in @path. */
const char *authority_dir(const char *dir, char path[SECURE_PATH_MAX]);

/* Archive what this user can read here, and warn if the backup will lack the authority. */
int authority_archive(struct secure_blob *out);

/* The user has named @keys. authority_seal() uses only these, or those that it used last. */
void authority_approve(struct bytes keys);
/* Update the sealed copy if this grid's authority is in @dir; NULL is the default directory. */
int authority_seal(const char *dir);
/* Fail if it is not. */
int authority_check_directory(const char *dir);

/* Do scheduled backups get a sealed copy from before a rotation or a retirement in @grid? */
bool authority_sealed_is_old(const struct desired_state *state, const struct trust *grid);
/* Return: why the schedule's keys do not open a current sealed copy, or NULL. */
const char *authority_sealed_fault(const struct desired_state *state, const struct trust *grid);
/* Warn of that in a secure grid. */
void authority_check_sealed(void);

/* Append the files of the sealed copy to @archive. */
int authority_unseal(struct bytes sealed, FILE *identity, struct secure_blob *archive);

int archive_append(struct secure_blob *archive, struct bytes data);
bool archive_has_authority(const struct secure_blob *archive);

/* Does @saved revoke the authority in @dir, which may be NULL, or without one that of @archive? */
bool authority_is_retired(const struct secure_blob *archive, const char *dir,
			  const struct desired_state *saved);

/* Write the authority to @dir. One that is there already stays, and must be of the same grid. */
[[nodiscard]] int authority_install(const struct secure_blob *archive, const char *dir);

/* Give a new node the browsers' root, and the revocations of @archive and of @saved. */
[[nodiscard]] int authority_install_trust(const struct secure_blob *archive,
					  const struct desired_state *saved,
					  const char *credentials);

#endif
