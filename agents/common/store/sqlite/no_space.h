/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * SQLite reports a full disk only for ENOSPC from a write. A quota or a failed sync gives an I/O error,
 * and after a COMMIT sqlite3_system_errno() does not have the cause.
 */
#ifndef _XOS_STORE_NO_SPACE_H
#define _XOS_STORE_NO_SPACE_H

#include <sqlite3.h>

#include <common/store/writer.h>

/* @rc: what a write or sync of SQLite's Unix layer has just returned. */
static inline int sqlite_io_status(int rc)
{
	bool failed = rc == SQLITE_IOERR_WRITE || rc == SQLITE_IOERR_FSYNC;

	return failed && store_no_space(-errno) ? SQLITE_FULL : rc;
}

#endif
