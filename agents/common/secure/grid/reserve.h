/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Disk space for revocations that is allocated in advance. When the trust records cannot be written
 * again, xosd puts the revocations that their file lacks into this one, in place.
 *
 * The file has RESERVE_SLOTS slots of 32 bytes: an identity, its CRC-32C, and zeroes. A slot with
 * another checksum is free, and so is one whose revocation has reached the trust records.
 */
#ifndef _XOS_SECURE_RESERVE_H
#define _XOS_SECURE_RESERVE_H

#include <common/secure/grid/records.h>

/* In the credentials directory. */
#define RESERVE_FILE  "revocation-reserve"
#define RESERVE_SLOTS 4096

/* Each returns 0 or a negative errno. */

/* Create the file in @dir unless it exists. */
int reserve_create(const char *dir);

/* Add its revocations to @r. A missing file is no error. */
int reserve_load(struct records *r, const char *dir);

/* Durably store the revocations of @r that @saved lacks. -ENOSPC if there are too many. */
[[nodiscard]] int reserve_save(const struct records *r, const struct records *saved,
			       const char *dir);

#endif
