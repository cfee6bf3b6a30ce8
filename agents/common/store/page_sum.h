/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A checksum in each page of an SQLite database. That of a row is not enough: with a bit
 * wrong in a key, or in a page that leads to it, the row is not found, as if it had never been written.
 */
#ifndef _XOS_STORE_PAGE_SUM_H
#define _XOS_STORE_PAGE_SUM_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stdint.h>

/* Bytes at the end of each page; only a database that has reserved just so many has checksums. */
#define PAGE_SUM_LEN 4

/* Correct the pages of a closed database that have one wrong bit. Return: their number. */
uint32_t page_sum_correct(const char *path);

/**
 * page_sum_vfs() - the file layer that writes and checks them, over SQLite's default one
 *
 * A page whose checksum is wrong is read as SQLITE_IOERR_DATA. Any thread may call.
 * The write-ahead log is buffered; see sqlite/wal_buffer.h.
 *
 * Return: its name, for sqlite3_open_v2().
 */
const char *page_sum_vfs(void);

/**
 * struct page_sum_file - what the layer and a connection share about a database file
 * @commit: number of the last commit (sqlite/commits.h); set by the connection
 * @synced: a position that the file is known to have on the disk
 * @reads: pages that were read from the file, except the first
 *
 * The header of the file has its checkpoint position: 2 * @commit - 1 from the first page that a
 * checkpoint writes, and 2 * @commit after the last.
 */
struct page_sum_file {
	uint64_t commit;
	uint64_t synced;
	uint64_t reads;
};

/* @db uses page_sum_vfs(), here and below. */
struct page_sum_file *page_sum_file(sqlite3 *db);

/* Read the position and sync it. Return: false if another program has written the header last. */
bool page_sum_position(sqlite3 *db, uint64_t *position);

#endif
