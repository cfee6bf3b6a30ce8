/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One-way conversions of old stored formats, one file for each. They run while a store opens. */
#ifndef _XOS_STORE_MIGRATE_H
#define _XOS_STORE_MIGRATE_H

#include <common/store/database.h>

/*
 * Replace a database without page checksums by a copy that has them. Return: 0; -EPROTO, with
 * @reason unchanged, if the file has another format; or as store_sqlite_open().
 */
[[nodiscard]] int migrate_sqlite2(const struct store_sqlite_config *config, char *reason);

/* Return: the format number that a database with the stored number @format gets. */
int64_t migrate_sqlite4(int64_t format);

/*
 * Convert the log segment @first in @dir, whose header has a correct checksum. Return: 0, -EPROTO
 * if it has another format than 1, or a negative errno.
 */
[[nodiscard]] int migrate_segment1(int dir, uint64_t first);

#endif
