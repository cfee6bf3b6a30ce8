/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A write buffer for SQLite's write-ahead log, which otherwise costs two system calls for each page.
 * Other connections see the data after the next sync, so it needs "PRAGMA synchronous = FULL".
 */
#ifndef _XOS_STORE_WAL_BUFFER_H
#define _XOS_STORE_WAL_BUFFER_H

#include <sqlite3.h>
#include <stdint.h>

/* SQLite's Unix layer takes less than 128 KiB in one write. */
#define WAL_BUFFER_BYTES (124 * 1024)

/*
 * @data, allocated by the first write, has @len bytes that belong at offset @at. Nothing before offset
 * @unsynced was written since the last sync; later frames may not have their checksums yet.
 */
struct wal_buffer {
	sqlite3_io_methods methods;
	const sqlite3_io_methods *plain;
	uint8_t *data;
	int len;
	sqlite3_int64 at;
	sqlite3_int64 unsynced;
};

/* Buffer the writes to @file. @b must last until the file is closed. */
void wal_buffer_attach(struct wal_buffer *b, sqlite3_file *file);

#endif
