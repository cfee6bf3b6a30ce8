/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Checked reads from SQLite's write-ahead log. SQLite verifies its frames only when it recovers the log, so a
 * checkpoint would copy a page that was damaged later into the file, where it gets a valid checksum.
 */
#ifndef _XOS_STORE_SQLITE_WAL_FRAME_H
#define _XOS_STORE_SQLITE_WAL_FRAME_H

#include <sqlite3.h>

/* As @plain->xRead() of committed frames. The page of a damaged frame gives SQLITE_IOERR_DATA. */
int wal_frame_read(const sqlite3_io_methods *plain, sqlite3_file *file, void *data, int len,
		   sqlite3_int64 at);

#endif
