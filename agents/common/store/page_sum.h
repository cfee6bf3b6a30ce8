/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A checksum in each page of an SQLite database. That of a row is not enough: with a bit
 * wrong in a key, or in a page that leads to it, the row is not found, as if it had never been written.
 */
#ifndef _XOS_STORE_PAGE_SUM_H
#define _XOS_STORE_PAGE_SUM_H

/* Bytes at the end of each page; only a database that has reserved just so many has checksums. */
#define PAGE_SUM_LEN 4

/**
 * page_sum_vfs() - the file layer that writes and checks them, over SQLite's default one
 *
 * A page whose checksum is wrong is read as SQLITE_IOERR_DATA. Any thread may call.
 * The write-ahead log is buffered; see sqlite/wal_buffer.h.
 *
 * Return: its name, for sqlite3_open_v2().
 */
const char *page_sum_vfs(void);

#endif
